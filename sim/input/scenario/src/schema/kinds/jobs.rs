//! Reads the scenario of jobs: those of a workload, or those that a facet brings.

use huddle_problem::metric::Metric;
use huddle_problem::parameter::WorkKinds;
use huddle_problem::plan::{MAX_RUN_TIME, Plan};
use huddle_problem::workload::{Until, Workload};

use super::Reading;
use crate::Specs;
use crate::schema::prelude::*;
use crate::schema::workload::worth;
use crate::schema::{
    bidding, event, out_of_range, read_expect, resources, time_limit, unused, workload,
};

pub struct Jobs;

impl Reading for Jobs {
    fn name(&self) -> WorkKinds {
        WorkKinds::Jobs
    }

    fn keys(&self) -> &'static [&'static str] {
        &[
            "workload",
            "link_cost",
            "bidding.bid",
            "bidding.payment",
            "bidding.per",
            "network.retransmit_after",
            "network.detector",
            "events.attributes",
            "events.drain",
        ]
    }

    fn hint(&self, key: &str) -> Option<&'static str> {
        Some(match key {
            "request" => "a scenario has either one request or jobs",
            "mapping" | "conditions" => "each kind of `workload.jobs` has its own",
            "capacity" => "use `resources`, and give each job a `demand`",
            "routes" => "for tasks that come over time, use a `mission`",
            "solvers" => "solvers stitch a request; the yardstick for jobs is `central`",
            "validate" => "jobs have no finished stitching to validate",
            "bidding.auction" | "bidding.gossip_interval" | "bidding.start" => {
                "each job has an auction of its own, which begins when it arrives"
            }
            "network.channel" => super::ONLY_ROBOTS_SHARE_A_CHANNEL,
            "events.request" => "the jobs that come later are those of the `workload`",
            "run.threads" => "one thread simulates jobs; several seeds run in parallel",
            _ => return None,
        })
    }

    fn default_strategy(&self, _: &Node) -> &'static str {
        "central"
    }

    fn meets_used_links(&self) -> bool {
        true
    }

    fn has_metric(&self, metric: Option<&Metric>, _: &Plan) -> bool {
        metric.is_some_and(|metric| metric.section.is_none_or(|section| section.is_of_jobs))
    }

    fn read(&self, at: &Cursor, specs: &Specs, plan: Plan) -> Option<Plan> {
        read_jobs(at, specs, plan)
    }

    fn check(&self, scenario: &Cursor, plan: &mut Plan) -> Option<()> {
        let bid = plan.bidding.formula();
        out_of_range::check_jobs(scenario, plan.workload()?, bid, &plan.instance.container);
        Some(())
    }
}

fn read_jobs(at: &Cursor, specs: &Specs, mut plan: Plan) -> Option<Plan> {
    // Without a limit, a run goes on until all jobs have ended.
    plan.run.until.time = time_limit(at).unwrap_or(MAX_RUN_TIME);
    let own = at.optional("workload", workload::read);
    let is_valid = own.is_some() || !at.has("workload");
    let without_jobs = || Workload {
        resources: at.resources.unwrap_or_default().to_vec(),
        until: Until {
            jobs: Some(0),
            ..Until::default()
        },
        ..Workload::default()
    };
    plan.work = own.unwrap_or_else(without_jobs).into();
    for facet in &specs.format.facets {
        facet.read_keys(at, &mut plan);
    }
    if let (Some(at), Some(workload)) = (at.get("workload"), plan.workload()) {
        workload::check_warm_up(&at, workload, plan.run.seed, plan.run.until.time);
    }
    // What refers to a workload with mistakes is not checked.
    let mut workload = is_valid.then(|| plan.workload_mut());
    if let (Some(credits), Some(workload)) = (at.get("credits"), &mut workload) {
        if credits.is_mapping() && !at.has("workload") {
            credits.refuse("a learned table is for the jobs of a `workload`", None);
        }
        workload.rule = workload::read_rule(&credits, workload).unwrap_or_default();
    } else if let Some(workload) = &mut workload {
        workload.rule = workload.default_rule();
    }
    let bidding = bidding::read(at);
    let faults = at
        .optional("events", |at| event::read(at, None))
        .unwrap_or_default();
    if let Some((events, workload)) = at.get("events").zip(workload.as_ref()) {
        event::check_running(&events, &faults, &workload.kinds);
    }
    resources::check(at, &faults);
    if let Some(workload) = &workload {
        workload::warn_about_overfull_nodes(at, workload);
        let bid = bidding.as_ref().and_then(|it| it.formula());
        worth::check_formulas(at, workload, bid);
        worth::check_path_costs(at, workload);
        unused::warning(at, workload, bid);
    }
    if let Some(network) = at.get("network")
        && let Some(detector) = network.get("detector")
        && plan.side_protocol().is_none()
    {
        let hint = "set `lease` of `contract_net`, or `not_ready_after` of `central`";
        detector
            .on_key()
            .refuse("strategies for jobs have their own failure detection", hint);
    }
    let expect = read_expect(at, specs, &plan);
    is_valid.then_some(Plan {
        bidding: bidding?,
        faults,
        expect,
        ..plan
    })
}

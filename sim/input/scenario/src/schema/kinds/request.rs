//! Reads the scenario of a request, with or without routes.

use std::sync::Arc;

use huddle_problem::metric::Metric;
use huddle_problem::model::{Instance, Tender};
use huddle_problem::outcome::Verdict;
use huddle_problem::parameter::WorkKinds;
use huddle_problem::plan::{MAX_RUN_TIME, Plan};

use super::Reading;
use crate::Specs;
use crate::schema::prelude::*;
use crate::schema::{
    bidding, event, formula, node_table, out_of_range, pairs, read_conditioned, read_expect,
    request, resources, routes, time_limit, unused, validate,
};

pub struct Request;

impl Reading for Request {
    fn name(&self) -> WorkKinds {
        WorkKinds::Request
    }

    fn keys(&self) -> &'static [&'static str] {
        &[
            "request",
            "mapping",
            "conditions",
            "link_cost",
            "capacity",
            "routes",
            "solvers",
            "validate",
            "bidding.auction",
            "bidding.gossip_interval",
            "bidding.start",
            "bidding.bid",
            "bidding.payment",
            "network.retransmit_after",
            "network.detector",
            "events.attributes",
            "events.request",
            "run.threads",
        ]
    }

    fn hint(&self, key: &str) -> Option<&'static str> {
        match key {
            "network.channel" => Some(super::ONLY_ROBOTS_SHARE_A_CHANNEL),
            "events.drain" => Some("only jobs can be evicted; use `leave`"),
            "bidding.per" => Some("a request node has no run time, so it is paid for once"),
            _ => None,
        }
    }

    fn default_strategy(&self, scenario: &Node) -> &'static str {
        if scenario.get("routes").is_some() {
            "exchange"
        } else {
            "coalition"
        }
    }

    fn has_time_limit(&self) -> bool {
        true
    }

    fn verdicts(&self) -> &'static [Verdict] {
        &[
            Verdict::Converged,
            Verdict::Disagreement,
            Verdict::Oscillating,
            Verdict::Exhausted,
        ]
    }

    fn has_metric(&self, metric: Option<&Metric>, _: &Plan) -> bool {
        let section = metric.and_then(|metric| metric.section);
        section.is_none_or(|section| !section.is_of_jobs)
    }

    fn read(&self, at: &Cursor, specs: &Specs, plan: Plan) -> Option<Plan> {
        read_sections(at, specs, plan, |at, plan| {
            if at.has("routes") {
                routes::check_joins(at, &plan.faults);
            }
            let tender = &mut Arc::make_mut(&mut plan.instance).tender;
            request::reserves::prepare(at, tender, &mut plan.faults);
        })
    }

    fn check(&self, scenario: &Cursor, plan: &mut Plan) -> Option<()> {
        pairs::check_number(scenario, plan)?;
        Arc::make_mut(&mut plan.instance).find_places();
        out_of_range::check_request(scenario, &plan.instance, &plan.faults);
        out_of_range::check_bids(scenario, plan);
        pairs::check(scenario, &plan.instance);
        Some(())
    }
}

/// Reads the sections about a request into a plan. `finish` does what depends on how it is carried
/// out, before facets read their keys.
pub(super) fn read_sections(
    at: &Cursor,
    specs: &Specs,
    mut plan: Plan,
    finish: fn(&Cursor, &mut Plan),
) -> Option<Plan> {
    let (mut problem, names) = read_conditioned(at);
    let at = Cursor {
        requests: names.as_ref(),
        ..*at
    };
    let bidding = bidding::read(&at);
    let solvers = at
        .optional("solvers", bidding::read_solvers)
        .unwrap_or_default();
    let mut faults = at
        .optional("events", |at| {
            event::read(at, names.as_ref().map(|_| problem.clone()))
        })
        .unwrap_or_default();
    plan.run.is_time_given = time_limit(&at).is_some();
    if !plan.run.is_time_given {
        let limit = faults.end().saturating_add(plan.run.until.time);
        plan.run.until.time = limit.min(MAX_RUN_TIME);
    }
    let credits = at.optional("credits", formula::read_credits);
    let mut capacity = at.optional("capacity", Readable::read);
    let routes = at.optional("routes", |at| {
        routes::read(at, bidding.as_ref(), &mut problem, &mut faults)
    });
    resources::check(&at, &faults);
    let validators = at.optional("validate", validate::read).unwrap_or_default();
    let last = names.as_ref().map(|names| names.at_the_end(&faults));
    let conditions = event::in_force(&problem);
    let request = problem.request;
    if let Some(formula) = &credits {
        unused::warn_about_base(&at, formula, &request, &conditions);
    }
    let later = faults.requests().flat_map(|change| &change.request.nodes);
    let unread = formula::check_request_attributes(
        &at,
        "request",
        request::NODE.form,
        request.nodes.iter().chain(later),
        credits
            .iter()
            .chain(bidding.iter().filter_map(|it| it.formula())),
    );
    let container = Container::default();
    let mut resources = at.resources.unwrap_or_default().to_vec();
    let limits = routes::fleet::apply(&at, &request, &unread, &mut resources, &mut capacity);
    node_table::check_columns(&at, &limits);
    let instance = Arc::new(Instance {
        container,
        tender: Tender {
            request,
            conditions,
            credits,
            bid: None,
            resources,
            capacity,
            validators,
            routes,
        },
    });
    let is_valid = bidding.is_some() && at.resources.is_some();
    let mut plan = Plan {
        instance,
        bidding: bidding.unwrap_or_default(),
        solvers,
        faults,
        ..plan
    };
    finish(&at, &mut plan);
    for facet in &specs.format.facets {
        facet.read_keys(&at, &mut plan);
    }
    let at = Cursor {
        requests: last.as_ref(),
        ..at
    };
    plan.expect = read_expect(&at, specs, &plan);
    is_valid.then_some(plan)
}

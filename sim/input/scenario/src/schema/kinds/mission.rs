//! Reads the scenario of a mission: a request with routes, which robots carry out while they bid. The
//! section `mission` itself is that of a facet.

use huddle_problem::metric::Metric;
use huddle_problem::parameter::WorkKinds;
use huddle_problem::plan::{Plan, Work};

use super::request::{Request, read_sections};
use super::{Reading, entries};
use crate::Specs;
use crate::schema::prelude::*;
use crate::schema::request::reserves;
use crate::schema::routes::teams;

const ONLY_PLANNED_ROUTES_PAY: &str =
    "without `mission`, robots agree on routes before they set off, and can pay for them";

const NO_PATHS: &str = "its tasks have no edges, so nothing needs a path";

pub struct Mission;

impl Reading for Mission {
    fn name(&self) -> WorkKinds {
        WorkKinds::World
    }

    fn keys(&self) -> &'static [&'static str] {
        &[
            "request",
            "mapping",
            "conditions",
            "capacity",
            "routes",
            "solvers",
            "bidding.gossip_interval",
            "bidding.bid",
            "network.channel",
        ]
    }

    fn hint(&self, key: &str) -> Option<&'static str> {
        Some(match key {
            "link_cost" => NO_PATHS,
            "validate" => "a mission has no finished stitching to validate",
            "bidding.auction" => "robots announce their plans at once",
            "bidding.start" => "all robots start at once; a late one has an event `join`",
            "bidding.payment" | "bidding.per" => ONLY_PLANNED_ROUTES_PAY,
            "network.retransmit_after" | "network.detector" => {
                "its strategies cope with loss and crashes by themselves; `mission.beacon` tunes that"
            }
            "events.attributes" | "events.request" => {
                "events cannot change robots or tasks; a task that comes later has `appears`"
            }
            "events.drain" => "only jobs can be evicted; use `leave`",
            "run.threads" => "one thread simulates a mission; several seeds run in parallel",
            _ => return None,
        })
    }

    fn default_strategy(&self, _: &Node) -> &'static str {
        "exchange"
    }

    fn has_moving_nodes(&self) -> bool {
        true
    }

    fn has_metric(&self, metric: Option<&Metric>, plan: &Plan) -> bool {
        metric.is_some_and(|metric| metric.section.is_none_or(|section| (section.applies)(plan)))
    }

    fn read(&self, at: &Cursor, specs: &Specs, plan: Plan) -> Option<Plan> {
        let plan = Plan {
            work: Work::Mission,
            ..plan
        };
        refuse_idle_parts(at);
        read_sections(at, specs, plan, |at, plan| {
            // Teams may come from a table, so the text of the scenario does not show them.
            let names_strategy = at.get("bidding").is_some_and(|it| it.has("strategy"));
            if !names_strategy && teams::are_needed(&plan.instance.request) {
                "ssi".clone_into(&mut plan.bidding.strategy);
            }
            let mut tasks = plan.instance.request.nodes.iter();
            if let Some(task) = tasks.find(|task| task.reserve().is_some()) {
                let name = quoted(&task.name);
                let message = format!("{name} has a `reserve`, but a mission has no payments");
                reserves::refuse(at, &task.name, message, ONLY_PLANNED_ROUTES_PAY);
            }
        })
    }

    fn check(&self, scenario: &Cursor, plan: &mut Plan) -> Option<()> {
        Request.check(scenario, plan)?;
        if scenario.context.is_empty() && !scenario.context.is_stored {
            teams::check_fleet(scenario, &plan.instance);
        }
        Some(())
    }
}

/// Refuses what a mission has no use for in the sections that it reads.
fn refuse_idle_parts(scenario: &Cursor) {
    for solver in scenario.get("solvers").iter().flat_map(entries) {
        if solver.key() != "local_search" {
            let message = format!(
                "the solver {} does not apply to a mission",
                quoted(solver.key())
            );
            solver
                .on_key()
                .refuse(message, "`central` plans with `local_search`");
        }
    }
    for resource in scenario.get("resources").iter().flat_map(entries) {
        if let Some(of) = resource
            .get("of")
            .filter(|of| of.node.text() == Some("edges"))
        {
            of.refuse("resources of edges do not apply to a mission", NO_PATHS);
        }
    }
}

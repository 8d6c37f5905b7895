//! Bids and demands that depend on the pair, and required and optional request nodes, under the
//! strategies that have no search to rely on, and in the bids on jobs.

use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::missions::log::MissionLog;
use huddle_sim::model::{ContainerId, Credits, Necessity, RequestId};
use huddle_sim::outcome::Verdict;
use huddle_sim::parameter::WorkKinds;
use huddle_sim::plan::Plan;

use crate::support::{outcome, plan_of_text, run, stitches};

const CLASSIC: [&str; 2] = ["classic", "classic_sync"];

fn two_robots(strategy: &str, sections: &str) -> Plan {
    let text = format!(
        "version: 1\nname: pairs\ncontainer: {{nodes: {{A: {{type: a}}, B: {{type: a}}}}, edges: \
         [[A, B]]}}\nmapping: {{t: a}}\nbidding: {{strategy: {strategy}}}\n{sections}"
    );
    plan_of_text("pairs", &text)
}

#[test]
fn under_classic_a_node_never_holds_a_less_necessary_request_node_in_place_of_one_that_is_left() {
    let mix = Mix {
        compositions: 0..=0,
        further: 0..=0,
        disconnected: 0.0,
        ..Mix::pairs()
    };
    let mut displaced = 0;
    for seed in 0..300 {
        let mut plan = Plan::new("random", instances::random(seed, &mix));
        plan.bidding.strategy = "classic".to_owned();
        let instance = &plan.instance;
        let necessity = |id: RequestId| instance.request.nodes[id.index()].necessity;
        let outcome = outcome(&plan, None);
        assert_eq!(outcome.verdict, Verdict::Converged, "seed {seed}");
        let stitching = outcome.stitching();
        assert!(instance.is_valid(stitching), "seed {seed}");

        for (request, node) in stitching.stitches() {
            let gains = instance.base_credits(node, request).unwrap() > Credits::ZERO;
            assert!(
                gains || necessity(request) != Necessity::Optional,
                "seed {seed}"
            );
        }
        for left in instance.request.missing(stitching) {
            for node in instance.container.nodes() {
                let ahead = stitching
                    .stitches()
                    .filter(|(held, holder)| *holder == node && necessity(*held) <= necessity(left))
                    .map(|(held, _)| held);
                if instance.base_credits(node, left).is_ok() {
                    assert!(!instance.holds(node, ahead.chain([left])), "seed {seed}");
                    displaced += 1;
                }
            }
        }
    }
    assert!(displaced > 10, "{displaced}");
}

#[test]
fn under_classic_a_required_request_node_beats_a_more_valuable_one() {
    let request = "request: {nodes: {rich: {type: t, only: A, scores: {A: 9}}, vital: {type: t, \
                   only: A, required: true}}}";
    for strategy in CLASSIC {
        for limit in ["capacity: 1", "conditions: [diff: {nodes: [rich, vital]}]"] {
            let summary = run(&two_robots(strategy, &format!("{request}\n{limit}")));
            assert_eq!(stitches(&summary), [("vital", "A")], "{strategy}, {limit}");
            assert!(!summary.request().complete);
        }
    }
}

#[test]
fn a_stitching_without_its_optional_request_nodes_is_complete_even_if_it_is_empty() {
    let request = "request: {nodes: {loss: {type: t, optional: true, scores: {A: -1, B: 0}}}}";
    for strategy in CLASSIC {
        let summary = run(&two_robots(strategy, request));
        assert_eq!(summary.verdict, "converged", "{strategy}");
        assert_eq!(summary.request().unstitched, ["loss"], "{strategy}");
        assert!(summary.request().complete);
    }
}

#[test]
fn under_classic_an_optional_request_node_is_taken_at_a_loss_if_another_needs_it() {
    let sections = "request: {nodes: {app: {type: t, only: A}, proxy: {type: t, optional: true, \
                    scores: {A: -1, B: -1}}}}\nconditions: [same: {nodes: [app, proxy]}]";
    let summary = run(&two_robots("classic", sections));
    assert_eq!(stitches(&summary), [("app", "A"), ("proxy", "A")]);
}

#[test]
fn q_routing_refuses_the_keys_that_a_route_cannot_honour() {
    let plan = two_robots("q_routing", "request: {nodes: {B: {type: t, only: A}}}");
    let refusal = Registry::default().can_run(&plan).unwrap_err().to_string();
    assert!(refusal.contains("does not take `only`"), "{refusal}");
}

/// Two nodes compete for one piece of work. A is the better one, but bids less than B.
#[test]
fn under_every_strategy_a_bid_changes_who_gets_the_work_or_is_refused() {
    let request = "mapping: {t: a}\nrequest: {nodes: {B: {type: t, x: 1, y: 0}}}";
    let routes = format!("{request}\nroutes: {{objective: reward, discount: 0.999}}");
    let mission = format!("{routes}\nmission: {{}}");
    let jobs = "resources: {cpu: {}}\nworkload: {jobs: {job: {demand: {cpu: 1}}}, arrivals: \
                {interval: 1s}, lifetime: 1s, until: {jobs: 1}}";
    let registry = Registry::default();
    let mut refused = Vec::new();
    for spec in registry.specs().strategies {
        let work = match spec.takes {
            WorkKinds::Request if spec.plans_routes => &routes,
            WorkKinds::Request => request,
            WorkKinds::Jobs => jobs,
            WorkKinds::World => &mission,
        };
        let plan = |bid: &str| {
            let text = format!(
                "version: 1\nname: bids\ncontainer:\n  edges: [[A, B]]\n  nodes:
    A: {{type: a, value: 9, cpu: 1, x: 0, y: 0, speed: 1}}
    B: {{type: a, value: 5, cpu: 1, x: 3, y: 0, speed: 1}}
credits: value\nbidding: {{strategy: {}, bid: {bid}}}\n{work}",
                spec.name
            );
            plan_of_text("bids", &text)
        };
        let (truthful, lying) = (plan("credits"), plan("7 - credits"));
        if let Err(refusal) = registry.can_run(&lying) {
            assert_eq!(refusal.field(), "bidding.bid", "{refusal}");
            refused.push(spec.name);
            continue;
        }
        let winner = |plan: &Plan| {
            let outcome = outcome(plan, None);
            match spec.takes {
                WorkKinds::Request => outcome.stitching().get(RequestId(0)),
                WorkKinds::Jobs => Some(outcome.jobs().jobs[0].places[0].node),
                WorkKinds::World => {
                    let log = outcome.sections.get::<MissionLog>().unwrap();
                    log.done().next().map(|visit| visit.robot)
                }
            }
        };
        let expected = [0, 1].map(|node| Some(ContainerId(node)));
        assert_eq!([winner(&truthful), winner(&lying)], expected, "{spec:?}");
    }
    assert_eq!(refused, ["q_routing"]);
}

#[test]
fn nobody_pays_under_a_strategy_without_bids() {
    let plan = two_robots(
        "q_routing, payment: first_price",
        "request: {nodes: {B: {type: t}}}",
    );
    let refusal = Registry::default().can_run(&plan).unwrap_err();
    assert_eq!(refusal.field(), "bidding.payment", "{refusal}");
}

#[test]
fn the_formula_for_jobs_reads_the_attributes_and_the_demand_of_each_task() {
    for strategy in ["central", "contract_net"] {
        let text = format!(
            "version: 1\nname: tasks
container: {{nodes: {{west: {{cpu: 9, x: 0}}, east: {{cpu: 9, x: 10}}}}, edges: [[west, east]]}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{survey: {{request: {{nodes: {{far: {{x: 6, cpu: 2}}, near: {{x: 6, cpu: 1}}, home: {{x: 1, cpu: 1}}}}}}}}}}
  until: {{jobs: 1}}
credits: 100 - abs(x - request.x * demand.cpu / 2)
bidding: {{strategy: {strategy}}}"
        );
        let plan = plan_of_text("tasks", &text);
        assert_eq!(plan.warnings, [""; 0]);
        let outcome = outcome(&plan, None);
        let places = outcome.jobs().jobs[0].places.iter();
        let nodes: Vec<_> = places
            .map(|place| plan.instance.container.name(place.node))
            .collect();
        assert_eq!(nodes, ["east", "west", "west"], "{strategy}");
    }
}

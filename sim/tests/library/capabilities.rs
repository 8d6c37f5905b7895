//! A strategy is treated by what it says about itself, whatever its name.

use huddle_sim::Registry;
use huddle_sim::missions::log::MissionLog;
use huddle_sim::missions::{self, Gossip, Policy, Turn};
use huddle_sim::model::bidder::{Bidder, BidderSpec, Lot, Seat};
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::Plan;
use huddle_sim::runtime::{Control, Describe};
use huddle_sim::scenario::{Overrides, load_text};

use crate::support::{plan_of_text, run};

/// Takes the task with the highest score, which is by default that furthest to the left.
struct Best;

impl Policy for Best {
    type State = ();
    type Unicast = ();

    fn decide(&self, (): &mut (), Turn { robot, .. }: &mut Turn) {
        if robot.route().is_empty() {
            let score = |task| robot.score(task, -robot.details(task).unwrap().place.x);
            let tasks = robot.open_tasks();
            let best = tasks.max_by(|one, other| score(*one).total_cmp(&score(*other)));
            robot.set_route(Vec::from_iter(best)).unwrap();
        }
    }
}

impl Describe for Best {
    fn takes_scores(&self) -> bool {
        true
    }

    fn follows_objective(&self) -> bool {
        false
    }
}

struct Contrary;

impl Bidder for Contrary {
    fn score(&mut self, _: &Lot, built_in: f64, _: &mut Seat) -> Result<f64, String> {
        Ok(-built_in)
    }
}

/// A registry with `best`, which is not described yet, and `contrary`.
fn registry() -> Registry {
    let spec = StrategySpec {
        name: "best".to_owned(),
        summary: String::new(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: true,
        finds_paths: false,
        takes: WorkKinds::World,
    };
    let mut registry = Registry::default();
    missions::register(&mut registry, spec, |setup| Gossip::new(setup, Best));
    registry.register_bidder(BidderSpec {
        bids: false,
        scores: true,
        ..BidderSpec::new("contrary", |_| Contrary)
    });
    registry
}

fn three_tasks(registry: &Registry, rest: &str) -> Plan {
    let text = format!(
        "version: 1
name: three-tasks
container:
  nodes: {{A: {{type: r, x: 0, y: 0, speed: 1}}}}
request:
  nodes: {{a: {{type: t, x: 1, y: 0}}, b: {{type: t, x: 2, y: 5}}, c: {{type: t, x: 3, y: 0}}}}
mapping: {{t: r}}
routes: {{}}
{rest}"
    );
    let specs = registry.specs();
    load_text(&text, "it.yaml".as_ref(), &Overrides::default(), &specs).unwrap()
}

const PLAIN: &str = "mission: {}\nbidding: {strategy: best}";
const SCORED: &str = "mission: {}\nbidding: {strategy: best, bid: {bidder: contrary}}";

#[test]
fn an_own_mission_strategy_takes_the_score_of_a_bidder_if_it_says_so() {
    let mut registry = registry();
    let refusal = registry.can_run(&three_tasks(&registry, SCORED));
    assert_eq!(refusal.unwrap_err().field(), "bidding.bid");

    registry.describe("best", Best);
    let order = |rest| -> Vec<usize> {
        let plan = three_tasks(&registry, rest);
        let outcome = registry.run(&plan, 0, None, &Control::default()).unwrap();
        let log: &MissionLog = outcome.sections.get().unwrap();
        log.done().map(|visit| visit.task.index()).collect()
    };
    assert_eq!(order(PLAIN), [0, 1, 2]);
    assert_eq!(order(SCORED), [2, 1, 0]);
}

#[test]
fn a_score_is_refused_outside_a_mission_whatever_the_strategy_says() {
    let mut registry = registry();
    registry.describe("cbba", Best);
    let plan = three_tasks(
        &registry,
        "bidding: {strategy: cbba, bid: {bidder: contrary}}",
    );
    let refusal = registry.can_run(&plan).unwrap_err().to_string();
    assert!(refusal.contains("only counts in a mission"), "{refusal}");
}

#[test]
fn a_missing_objective_is_no_concern_of_a_strategy_that_follows_none() {
    let warns = |registry: &Registry, rest| {
        let warnings = three_tasks(registry, rest).warnings;
        warnings.iter().any(|it| it.contains("`objective`"))
    };
    let mut registry = registry();
    assert!(warns(&registry, PLAIN));
    assert!(!warns(
        &registry,
        "mission: {}\nbidding: {strategy: nearest}"
    ));
    registry.describe("best", Best);
    assert!(!warns(&registry, PLAIN));
}

#[test]
fn a_dutch_auction_is_only_named_if_the_strategy_has_a_clock() {
    let strategies = [
        ("coalition", ", Dutch auction"),
        ("classic", ", Dutch auction"),
        ("classic_sync", ", Dutch auction"),
        ("cbba", ", Dutch auction"),
        ("contract_net", ""),
        ("prices", ""),
    ];
    for (strategy, auction) in strategies {
        for clock in ["duration: 1s", "duration: 1s, start: 5"] {
            let text = format!(
                "version: 1
name: pair
container: {{nodes: {{A: {{type: h}}, B: {{type: h}}}}, edges: [[A, B]]}}
request: {{nodes: {{x: {{type: t}}}}}}
mapping: {{t: h}}
bidding: {{strategy: {strategy}, auction: {{dutch: {{{clock}}}}}}}"
            );
            let summary = run(&plan_of_text("pair", &text));
            assert_eq!(summary.strategy_in_words(), format!("{strategy}{auction}"));
        }
    }
}

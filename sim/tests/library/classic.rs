//! Counts how often `classic` and `classic_sync` agree, oscillate and find the optimum on random
//! feasible instances.
//!
//! `HUDDLE_INSTANCES` sets the number of instances. Run with `--nocapture` to see the rates.

use std::collections::BTreeSet;

use huddle_samples::instances::{self, Mix};
use huddle_sim::event::{Event, EventKind, Observer};
use huddle_sim::model::{ContainerId, Instance, Stitching, Value};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::faults::{Fault, FaultEvent};
use huddle_sim::plan::{
    Auction, Distribution, Latency, Limits, MILLISECOND, Nanos, Plan, SECOND, Start,
};
use huddle_sim::solver::exhaustive;
use itertools::Itertools;

use crate::support::{
    Dice, cases, copy_nodes, from_environment, outcome_of_seed, plan_with, shipped_file,
    varied_latency,
};

const ORDERS: u64 = 5;

fn instances_tried() -> u64 {
    cases("HUDDLE_INSTANCES", 60)
}

fn run(instance: &Instance, strategy: &str, order: u64) -> Outcome {
    outcome_of_seed(&plan(instance, strategy, order), order, None)
}

fn plan(instance: &Instance, strategy: &str, order: u64) -> Plan {
    let mut plan = Plan::new("random", instance.clone());
    plan.bidding.strategy = strategy.to_owned();
    plan.bidding.gossip_interval = MILLISECOND;
    // With constant latencies a state can recur exactly; with varied ones it hardly can.
    plan.network.latency = match order {
        0 => Latency::Sampled(Distribution::Constant(5 * MILLISECOND)),
        _ => varied_latency(),
    };
    plan.run.until = Limits {
        time: 600 * SECOND,
        messages: 20_000,
    };
    plan
}

/// Counts over all instances and orders.
#[derive(Debug, Default)]
struct Rates {
    runs: u64,
    quiescent: u64,
    agreed: u64,
    oscillating: u64,
    oscillating_at_constant_latency: u64,
    exhausted: u64,
    valid: u64,
    optimal: u64,
    instances: u64,
    /// Instances whose runs all end in one stitching.
    same_under_all_orders: u64,
}

fn rates(strategy: &str) -> Rates {
    let mut rates = Rates::default();
    // With fewer instances, the rates would depend too much on chance.
    for seed in 0..from_environment("HUDDLE_INSTANCES", 60) {
        let instance = instances::feasible(seed, &Mix::small());
        let best = exhaustive::best(&instance);
        let mut outcomes: BTreeSet<Stitching> = BTreeSet::new();
        for order in 0..ORDERS {
            let outcome = run(&instance, strategy, order);
            rates.runs += 1;
            rates.quiescent += u64::from(outcome.request().quiescent_at.is_some());
            rates.agreed += u64::from(outcome.verdict == Verdict::Converged);
            rates.oscillating += u64::from(outcome.verdict == Verdict::Oscillating);
            rates.oscillating_at_constant_latency +=
                u64::from(order == 0 && outcome.verdict == Verdict::Oscillating);
            rates.exhausted += u64::from(outcome.verdict == Verdict::Exhausted);
            rates.valid += u64::from(instance.is_valid(outcome.stitching()));
            rates.optimal += u64::from(outcome.stitching() == best.stitching());
            outcomes.insert(outcome.stitching().clone());
        }
        rates.instances += 1;
        rates.same_under_all_orders += u64::from(outcomes.len() == 1);
    }
    println!("{strategy}: {rates:?}");
    rates
}

#[test]
fn classic_agrees_in_most_runs_but_can_oscillate_and_miss_the_optimum() {
    let rates = rates("classic");
    assert!(
        rates.oscillating > 0,
        "no run was found to oscillate: {rates:?}"
    );
    assert_eq!(
        rates.oscillating, rates.oscillating_at_constant_latency,
        "a run with varied latencies was found to oscillate: {rates:?}"
    );
    assert!(
        rates.agreed * 10 > rates.runs * 8,
        "too few runs agreed: {rates:?}"
    );
    assert!(
        rates.optimal < rates.runs,
        "every run found the optimum: {rates:?}"
    );
    assert!(
        rates.same_under_all_orders < rates.instances,
        "no outcome depended on the message order: {rates:?}"
    );
}

/// A small problem with a random topology, network, auction and start, and without faults.
fn random_plan(seed: u64) -> Plan {
    let mut dice = Dice { seed, thrown: 0 };
    let mix = Mix {
        nodes: 2..=7,
        requests: 2..=3,
        // From trees to almost complete graphs.
        edge_density: [0.0, 0.0, 0.2, 0.8][dice.below(4)],
        disconnected: 0.1,
        compositions: 1..=2,
        capacity: 0.2,
        scores: 0.5,
        ..Mix::small()
    };
    let mut plan = Plan::new("random", instances::random(seed, &mix));
    let container = &plan.instance.container;

    let wide = Distribution::Uniform(MILLISECOND, 50 * MILLISECOND);
    plan.network.latency = match dice.below(4) {
        // A fixed latency keeps a link FIFO.
        0 => Latency::Sampled(Distribution::Constant(5 * MILLISECOND)),
        1 => {
            let links = 0..container.directed_links();
            let latencies = links.map(|_| (1 + dice.below(50) as Nanos) * MILLISECOND);
            Latency::PerLink(latencies.collect())
        }
        _ => Latency::Sampled(wide),
    };
    plan.bidding.strategy = "classic".to_owned();
    plan.bidding.gossip_interval = [0, 1, 5, 20][dice.below(4)] * MILLISECOND;
    if dice.below(4) == 0 {
        plan.bidding.auction = Auction::Dutch {
            duration: 100 * MILLISECOND,
            start: None,
        };
    }
    plan.bidding.start = match dice.below(3) {
        0 => Start::default(),
        1 => Start::All(wide),
        _ => Start::Nodes(vec![ContainerId::at(dice.below(container.len()))]),
    };
    plan.run.until.messages = 2_000;
    plan
}

/// `just classic` tries 10,000 problems.
#[test]
fn without_faults_no_run_ends_in_disagreement() {
    let problems = from_environment("HUDDLE_PROBLEMS", 500);
    let mut converged = 0;
    let mut disagreed = Vec::new();
    for seed in 0..problems {
        match outcome_of_seed(&random_plan(seed), seed, None).verdict {
            Verdict::Converged => converged += 1,
            Verdict::Disagreement => disagreed.push(seed),
            _ => {}
        }
    }
    println!("{converged} of {problems} runs converged");
    assert!(disagreed.is_empty(), "seeds {disagreed:?}");
    assert!(converged * 2 > problems, "only {converged} runs converged");
}

#[test]
fn the_published_example_ends_with_the_better_group_whatever_the_latencies() {
    let settings = [
        ("bidding.strategy", "classic"),
        ("network.latency", "{uniform: [1ms, 50ms]}"),
    ];
    let plan = plan_with(&shipped_file("for-the-greater-good"), &settings);
    let best = exhaustive::best(&plan.instance);
    for seed in 0..1_000 {
        let outcome = outcome_of_seed(&plan, seed, None);
        assert_eq!(outcome.verdict, Verdict::Converged, "seed {seed}");
        assert_eq!(outcome.stitching(), best.stitching(), "seed {seed}");
    }
}

#[test]
fn a_run_with_the_verdict_oscillating_never_falls_silent() {
    let mut oscillating = 0;
    for seed in 0..instances_tried() * 4 {
        let instance = instances::feasible(seed, &Mix::small());
        if run(&instance, "classic", 0).verdict != Verdict::Oscillating {
            continue;
        }
        oscillating += 1;
        // With this many more nodes, the run is not watched for recurring states, so it goes on to
        // its limit.
        let mut crowd = copy_nodes(&instance.container, |_| true);
        for edge in instance.container.edges() {
            crowd.edge(edge.clone());
        }
        for node in 0..2_001 {
            crowd.node(format!("idle {node}"));
        }
        let crowded = Instance {
            container: crowd.build(),
            ..instance
        };
        let outcome = run(&crowded, "classic", 0);
        assert_eq!(
            (outcome.verdict, outcome.request().quiescent_at),
            (Verdict::Exhausted, None),
            "seed {seed}"
        );
    }
    assert!(oscillating > 0);
}

/// The views of all nodes, reconstructed from the events of a run.
struct Views {
    now: Nanos,
    /// By node; `None` while it is down.
    views: Vec<Option<Vec<Option<ContainerId>>>>,
    before: Vec<Option<Vec<Option<ContainerId>>>>,
    holders: Vec<Option<ContainerId>>,
    instance: Instance,
    reassignments: u64,
    last_change: Nanos,
}

impl Views {
    fn new(instance: &Instance) -> Self {
        let empty = vec![None; instance.request.len()];
        let views = vec![Some(empty.clone()); instance.container.len()];
        Self {
            now: 0,
            before: views.clone(),
            views,
            holders: empty,
            instance: instance.clone(),
            reassignments: 0,
            last_change: 0,
        }
    }

    /// Compares the views after all events of one instant.
    fn settle(&mut self) {
        if self.views != self.before {
            self.last_change = self.now;
            self.before.clone_from(&self.views);
        }
        let stitchings = self
            .views
            .iter()
            .flatten()
            .map(|view| Stitching::from(view.clone()));
        let counts = stitchings.filter(|view| view.stitched() > 0).counts();
        let leading = counts.iter().min_by_key(|(view, nodes)| {
            (
                std::cmp::Reverse(**nodes),
                view.rank(self.instance.objective(view)),
            )
        });
        for (request, holder) in leading.iter().flat_map(|(view, _)| view.stitches()) {
            let latest = self.holders[request.index()].replace(holder);
            self.reassignments += u64::from(latest.is_some_and(|latest| latest != holder));
        }
    }
}

impl Observer for Views {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        if event.at > self.now {
            self.settle();
            self.now = event.at;
        }
        let view = &mut self.views[event.node.index()];
        match &event.kind {
            EventKind::Assigned {
                request, holder, ..
            } => {
                view.as_mut().expect("a node that is down assigns nothing")[request.index()] =
                    *holder;
            }
            EventKind::Stopped => *view = None,
            EventKind::Restarted { .. } => *view = Some(vec![None; self.holders.len()]),
            _ => {}
        }
        Ok(())
    }
}

#[test]
fn reassignments_and_convergence_time_match_the_events_of_the_run() {
    let mut long = 0;
    let mut converged = 0;
    let mut faulty = 0;
    let mut check = |plan: &Plan, order: u64, case: &str| {
        let mut views = Views::new(&plan.instance);
        let outcome = outcome_of_seed(plan, order, Some(&mut views));
        views.settle();
        assert_eq!(
            outcome.request().reassignments,
            views.reassignments,
            "{case}"
        );
        if let Some(at) = outcome.request().converged_at {
            assert_eq!(at, views.last_change, "{case}");
            converged += 1;
        }
        long += u64::from(outcome.request().time_series.interval > 0);
        faulty += u64::from(!plan.faults.events.is_empty());
    };
    // So many crashes change more views than a time series has samples.
    let mut churn = plan_with(&shipped_file("triangle"), &[("bidding.strategy", "cbba")]);
    churn.run.until.time = 600 * SECOND;
    for crash in 1..=300 {
        churn.faults.events.push(FaultEvent {
            at: crash * SECOND,
            fault: Fault::Crash(ContainerId(0)),
            lasts: Some(500 * MILLISECOND),
        });
    }
    check(&churn, 0, "churn");
    for seed in 0..instances_tried() * 2 {
        let instance = instances::feasible(seed, &Mix::small());
        for (strategy, order) in [("classic", 0), ("classic", 1), ("classic", 2), ("cbba", 1)] {
            let mut plan = plan(&instance, strategy, order);
            if seed.is_multiple_of(3) {
                let fault =
                    Fault::Crash(ContainerId(seed as u32 % instance.container.len() as u32));
                let lasts = Some(30 * MILLISECOND);
                plan.faults.events.push(FaultEvent {
                    at: 40 * MILLISECOND,
                    fault,
                    lasts,
                });
            }
            check(
                &plan,
                order,
                &format!("{strategy}, seed {seed}, order {order}"),
            );
        }
    }
    assert!(
        long > 0 && converged > 0 && faulty > 0,
        "{long} long, {converged} converged, {faulty} faulty"
    );
}

#[test]
fn no_node_holds_more_than_it_has_capacity_for_once_all_agree() {
    let mix = Mix {
        requests: 3..=5,
        capacity: 0.8,
        demands: 0.5,
        promoted: 0.4,
        ..Mix::small()
    };
    let mut agreed = 0;
    for seed in 0..instances_tried() * 5 {
        let instance = instances::random(7_000_000 + seed, &mix);
        for (strategy, order) in [
            ("classic", 0),
            ("classic", 1),
            ("classic", 2),
            ("classic_sync", 0),
        ] {
            let outcome = run(&instance, strategy, order);
            if outcome.verdict != Verdict::Converged {
                continue;
            }
            agreed += u64::from(instance.has_capacity_limits());
            for node in instance.container.nodes() {
                let held = outcome
                    .stitching()
                    .stitches()
                    .filter(|(_, holder)| *holder == node);
                let fits = instance.holds(node, held.map(|(request, _)| request));
                assert!(
                    fits,
                    "{strategy}, seed {seed}, order {order}: {node} holds too much"
                );
            }
        }
    }
    assert!(
        agreed * 2 > instances_tried() * 5 * 4,
        "only {agreed} runs agreed under a limit"
    );
}

#[test]
fn the_synchronous_walk_ends_the_same_under_every_latency() {
    let rates = rates("classic_sync");
    // An endless walk stops at the limit, with a different outcome each time.
    assert!(
        rates.same_under_all_orders >= rates.instances - rates.exhausted - rates.oscillating,
        "{rates:?}"
    );
    // Like the tool that it follows, the walk need not end under `diff`.
    assert!(
        rates.quiescent * 10 >= rates.runs * 8,
        "too few walks ended: {rates:?}"
    );
}

#[test]
fn the_synchronous_walk_begins_at_the_node_that_starts_by_itself() {
    let instance = instances::feasible(3, &Mix::small());
    for start in instance.container.nodes() {
        let mut plan = Plan::new("walk", instance.clone());
        plan.bidding.strategy = "classic_sync".to_owned();
        plan.bidding.start = Start::Nodes(vec![start]);
        let outcome = outcome_of_seed(&plan, 0, None);
        assert!(outcome.messages > 0, "from {start}");
        assert!(outcome.stitching().stitched() > 0, "from {start}");
    }
}

#[test]
fn the_synchronous_walk_begins_at_the_node_that_its_parameter_names() {
    let instance = instances::feasible(3, &Mix::small());
    for start in instance.container.nodes() {
        let mut plan = Plan::new("walk", instance.clone());
        plan.bidding.strategy = "classic_sync".to_owned();
        plan.bidding.parameters.insert(
            "start".to_owned(),
            Value::text(instance.container.name(start)),
        );
        let mut first = FirstStart(None);
        outcome_of_seed(&plan, 0, Some(&mut first));
        assert_eq!(first.0, Some(start));
    }
}

/// The first node that started.
struct FirstStart(Option<ContainerId>);

impl Observer for FirstStart {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        if event.kind == EventKind::Started {
            self.0.get_or_insert(event.node);
        }
        Ok(())
    }
}

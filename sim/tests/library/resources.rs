//! Judges what nodes hold from outside: by sums, and by trying every unit for every part. Shares no
//! code with what places request nodes.
//!
//! `HUDDLE_INSTANCES` sets the number of instances. A failure names the seed.

use std::sync::Arc;

use huddle_catalogue::requests as strategies;
use huddle_samples::instances::{self, Mix};
use huddle_sim::agent::{Decision, Effects, Footprint, Input, Inspect, Protocol, Strategy};
use huddle_sim::model::Local;
use huddle_sim::model::{
    Capacity, ContainerId, Credits, Instance, RequestId, Stitching, Tender, Value, WHOLE,
};
use huddle_sim::plan::{Limits as RunLimits, MILLISECOND, Nanos, Plan, SECOND};
use huddle_sim::runtime::{Control, virtual_time};
use huddle_sim::solver::{Limits, Status, exact};

use crate::support::{cases, varied_latency};

/// Instances in which most nodes hold only one or two request nodes.
fn scarce() -> Mix {
    Mix {
        nodes: 2..=6,
        requests: 2..=4,
        compositions: 0..=3,
        capacity: 0.3,
        demands: 1.0,
        ..Mix::small()
    }
}

/// What a node has of something, in millionths; `None` without the attribute.
fn amount(instance: &Instance, node: ContainerId, attribute: &str) -> Option<u64> {
    let number = instance
        .container
        .attribute(node, attribute)
        .and_then(Value::number)?;
    Some((number * WHOLE as f64) as u64)
}

/// Whether a node has enough of everything for these request nodes.
fn suffices(instance: &Instance, node: ContainerId, requests: &[RequestId]) -> bool {
    let slots = match &instance.capacity {
        None => None,
        Some(Capacity::Uniform(slots)) => Some(u64::from(*slots) * WHOLE),
        Some(Capacity::Attribute(attribute)) => amount(instance, node, attribute),
    };
    let enough = |position: usize| {
        let resource = &instance.resources[position];
        let has = amount(instance, node, &resource.name).unwrap_or(0);
        let wanted = requests.iter().map(|request| {
            instance.request.nodes[request.index()]
                .demand
                .fixed()
                .unwrap()[position]
        });
        if !resource.in_units {
            wanted.sum::<u64>() <= has
        } else {
            can_hand_out(
                &mut vec![WHOLE; (has / WHOLE) as usize],
                &wanted.collect::<Vec<u64>>(),
            )
        }
    };
    slots.is_none_or(|slots| requests.len() as u64 * WHOLE <= slots)
        && (0..instance.resources.len()).all(enough)
}

/// Whether units with these rests can be handed out as wanted: a part of one, or several whole
/// ones.
fn can_hand_out(rests: &mut [u64], wanted: &[u64]) -> bool {
    let Some((first, others)) = wanted.split_first() else {
        return true;
    };
    if *first == 0 {
        return can_hand_out(rests, others);
    }
    let (now, later) = if *first > WHOLE {
        (WHOLE, first - WHOLE)
    } else {
        (*first, 0)
    };
    let left: Vec<u64> = [later].iter().chain(others).copied().collect();
    (0..rests.len()).any(|unit| {
        rests[unit] >= now && {
            rests[unit] -= now;
            let fits = can_hand_out(rests, &left);
            rests[unit] += now;
            fits
        }
    })
}

/// A node of a stitching that holds more than it has.
fn overfull(instance: &Instance, stitching: &Stitching) -> Option<ContainerId> {
    instance
        .container
        .nodes()
        .find(|node| !suffices(instance, *node, &held(stitching, *node)))
}

fn held(stitching: &Stitching, node: ContainerId) -> Vec<RequestId> {
    stitching
        .stitches()
        .filter(|(_, holder)| *holder == node)
        .map(|(request, _)| request)
        .collect()
}

/// Calls `visit` with every stitching to nodes that could take the request nodes if all had enough
/// of everything.
fn for_all(
    instance: &Instance,
    nodes: &[ContainerId],
    visit: &mut impl FnMut(&Stitching, Credits),
) {
    let mut plentiful = Instance {
        tender: Tender {
            resources: Vec::new(),
            capacity: None,
            ..instance.tender.clone()
        },
        ..instance.clone()
    };
    for request in &mut plentiful.request.nodes {
        request.demand = Default::default();
    }
    let bids = |request: RequestId| {
        let bid =
            |node: &ContainerId| Some((Some(*node), plentiful.base_credits(*node, request).ok()?));
        nodes
            .iter()
            .filter_map(bid)
            .chain([(None, Credits::ZERO)])
            .collect()
    };
    let bids: Vec<Vec<(Option<ContainerId>, Credits)>> = instance.request.ids().map(bids).collect();
    for number in 0..bids.iter().map(Vec::len).product::<usize>() {
        let mut rest = number;
        let mut credits = Credits::ZERO;
        let mut stitching = Stitching::empty(bids.len());
        for (request, bids) in bids.iter().enumerate() {
            let (node, bid) = bids[rest % bids.len()];
            rest /= bids.len();
            credits = credits + bid;
            stitching.set(RequestId::at(request), node);
        }
        visit(&stitching, credits);
    }
}

#[test]
fn the_exact_solver_finds_the_best_of_all_stitchings_that_nodes_have_enough_for() {
    let mut decisive = 0;
    for seed in 0..cases("HUDDLE_INSTANCES", 400) {
        let instance = instances::random(seed, &scarce());
        let solved = exact::solve(&instance, Limits::NONE);
        for (part, nodes) in solved
            .components
            .iter()
            .zip(instance.container.components())
        {
            let mut best = None;
            let mut without_limits = None;
            for_all(&instance, nodes, &mut |stitching, credits| {
                let mut conditions = instance.composition_conditions();
                if conditions.any(|(_, condition)| {
                    condition
                        .broken_by(stitching, &instance.container)
                        .is_some()
                }) {
                    return;
                }
                let rank = Some((
                    stitching.rank(instance.request.objective(stitching, credits)),
                    credits,
                ));
                let is_better = |best: &Option<_>| best.is_none() || rank < *best;
                if is_better(&best) && overfull(&instance, stitching).is_none() {
                    best.clone_from(&rank);
                }
                if is_better(&without_limits) {
                    without_limits.clone_from(&rank);
                }
            });
            assert_eq!(part.status, Status::Optimal { lowest: true }, "seed {seed}");
            assert_eq!(
                Some((part.stitching.rank(part.objective), part.objective.welfare)),
                best,
                "seed {seed}"
            );
            decisive += u64::from(best != without_limits);
        }
    }
    assert!(decisive > 0, "no optimum depends on what nodes have");
}

#[test]
fn a_stitching_is_invalid_if_a_node_holds_more_than_it_has() {
    for seed in 0..cases("HUDDLE_INSTANCES", 100) {
        let instance = instances::random(
            seed,
            &Mix {
                compositions: 0..=0,
                ..scarce()
            },
        );
        let all: Vec<ContainerId> = instance.container.nodes().collect();
        for_all(&instance, &all, &mut |stitching, _| {
            let violations = instance.violations(stitching);
            assert_eq!(
                violations.is_empty(),
                overfull(&instance, stitching).is_none(),
                "seed {seed}: {violations:?}"
            );
        });
    }
}

/// Looks at the view of a node after each of its steps.
struct Watched<S> {
    strategy: S,
    instance: Arc<Instance>,
    /// Whether what nodes believe about others must fit, too.
    all: bool,
}

impl<S: Inspect> Protocol for Watched<S> {
    type Agent = (ContainerId, S::Agent);
    type Message = S::Message;

    fn agent(&self, local: &Local, incarnation: u16) -> Self::Agent {
        (local.id, self.strategy.agent(local, incarnation))
    }

    fn step<E: Effects<S::Message>>(
        &self,
        (node, agent): &mut Self::Agent,
        input: Input<S::Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        self.strategy.step(agent, input, now, effects);
        let view = self
            .strategy
            .decide(&self.strategy.snapshot(agent))
            .stitching;
        let own = held(&view, *node);
        assert!(
            suffices(&self.instance, *node, &own),
            "at {now} ns, {node} holds {own:?}"
        );
        let overfull = if self.all {
            overfull(&self.instance, &view)
        } else {
            None
        };
        assert_eq!(
            overfull, None,
            "at {now} ns, {node} believes that this node holds more than it has"
        );
    }

    fn wire_bytes(&self, message: &S::Message) -> u32 {
        self.strategy.wire_bytes(message)
    }
}

impl<S: Inspect> Strategy for Watched<S> {
    type Snapshot = S::Snapshot;

    fn fingerprint(&self, agent: &Self::Agent) -> u64 {
        self.strategy.fingerprint(&agent.1)
    }

    fn snapshot(&self, agent: &Self::Agent) -> S::Snapshot {
        self.strategy.snapshot(&agent.1)
    }

    fn decide(&self, snapshot: &S::Snapshot) -> Decision {
        self.strategy.decide(snapshot)
    }

    fn footprint(&self, agent: &Self::Agent) -> Footprint {
        self.strategy.footprint(&agent.1)
    }
}

impl<S: Inspect> Inspect for Watched<S> {}

/// Runs a plan under watch, and returns how many request nodes are stitched at the end.
fn watch<S: Inspect>(strategy: S, plan: &Plan, seed: u64, all: bool) -> usize {
    let watched = Watched {
        strategy,
        instance: Arc::clone(&plan.instance),
        all,
    };
    let control = Control::default();
    let outcome = virtual_time::run_event_by_event(&watched, plan, seed, None, &control, |_| {});
    outcome.expect("the run is possible").stitching().stitched()
}

#[test]
fn at_no_moment_does_a_node_hold_more_than_it_has() {
    let mut stitched = [0; 4];
    for seed in 0..cases("HUDDLE_INSTANCES", 200) {
        println!("seed {seed}");
        let mix = Mix {
            nodes: 6..=12,
            requests: 3..=5,
            ..scarce()
        };
        let mut plan = Plan::new("random", instances::random(seed, &mix));
        plan.network.latency = varied_latency();
        plan.bidding.gossip_interval = seed % 2 * MILLISECOND;
        plan.run.until = RunLimits {
            time: 10 * SECOND,
            messages: 5_000,
        };
        let instance = &plan.instance;
        let bidding = &plan.bidding;
        stitched[0] += watch(strategies::coalition(instance, bidding), &plan, seed, true);
        stitched[1] += watch(strategies::cbba(instance, bidding), &plan, seed, false);
        stitched[2] += watch(strategies::classic(instance, bidding), &plan, seed, false);
        stitched[3] += watch(
            strategies::classic_sync(instance, bidding),
            &plan,
            seed,
            false,
        );
    }
    assert!(
        stitched.iter().all(|stitched| *stitched > 0),
        "{stitched:?}"
    );
}

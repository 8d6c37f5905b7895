//! Checks the bounds that `cbba::gossip` proves for fixed gains and equal demands: however messages
//! are delayed and overtake each other, beliefs only rise, and the run ends in the sequential greedy
//! assignment within the proven number of messages and time.
//!
//! `HUDDLE_INSTANCES` sets the number of instances. A failure names the seed and the order of
//! messages.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_catalogue::requests as strategies;
use huddle_samples::instances::{self, Mix};
use huddle_sim::agent::strategy::cbba::{Beliefs, Cbba, CbbaAgent};
use huddle_sim::agent::{Effects, Input, JobEvent, JobId, Protocol, Timer};
use huddle_sim::event::EventKind;
use huddle_sim::model::{Capacity, Container, ContainerId, Instance, Ordering, Value};
use huddle_sim::plan::{Bidding, MILLISECOND, Nanos, Network, Start};
use huddle_sim::random::{Purpose, stream};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::{cases, greedy, outcome_of_seed, plain, plan};
use crate::support::sketch::{Sketch, soft};

/// A run with more deliveries counts as endless. The longest known run has less than a hundredth of
/// them.
const MAX_DELIVERIES: usize = 1_000_000;

/// What happens next.
#[derive(Clone, Copy, Debug)]
enum Order {
    /// Any pending event, all equally likely.
    Any,
    /// The event that was added last.
    Newest,
    /// The event that was added first.
    Oldest,
    /// Messages of this node only if nothing else is pending.
    Starved(ContainerId),
    /// Each link has its own speed, and all messages on faster links come first.
    Speeds,
}

enum Pending {
    Start(ContainerId),
    Timer(ContainerId, Timer),
    Message {
        from: ContainerId,
        to: ContainerId,
        message: Beliefs,
    },
}

impl Pending {
    fn link(&self) -> Option<(ContainerId, ContainerId)> {
        match self {
            Self::Message { from, to, .. } => Some((*from, *to)),
            Self::Start(_) | Self::Timer(..) => None,
        }
    }
}

/// The world of one node during a step.
struct NodeWorld<'a> {
    node: ContainerId,
    container: &'a Container,
    pending: &'a mut Vec<Pending>,
}

impl Effects<Beliefs> for NodeWorld<'_> {
    fn send(&mut self, neighbour: usize, message: Beliefs) {
        let to = self.container.neighbours(self.node)[neighbour];
        self.pending.push(Pending::Message {
            from: self.node,
            to,
            message,
        });
    }

    fn wake_after(&mut self, _delay: Nanos, timer: Timer) {
        self.pending.push(Pending::Timer(self.node, timer));
    }

    fn start_task(&mut self, _job: JobId, _task: u16) {}

    fn stop_task(&mut self, _job: JobId, _task: u16) {}

    fn note(&mut self, _what: EventKind) {}

    fn report(&mut self, _job: JobId, _event: JobEvent) {}
}

/// Runs until nothing is pending, and checks that beliefs only rise. Returns the agents and the
/// number of messages per link.
fn run_by(
    strategy: &Cbba,
    instance: &Instance,
    bidding: &Bidding,
    order: Order,
    source: &mut ChaCha8Rng,
) -> (Vec<CbbaAgent>, BTreeMap<(ContainerId, ContainerId), usize>) {
    let container = &instance.container;
    let mut agents: Vec<CbbaAgent> = container
        .nodes()
        .map(|node| strategy.agent(&Network::default().local(container, node), 0))
        .collect();
    let mut pending: Vec<Pending> = match &bidding.start {
        Start::All(_) => container.nodes().map(Pending::Start).collect(),
        Start::Nodes(_) => container
            .components()
            .iter()
            .map(|nodes| Pending::Start(nodes[0]))
            .collect(),
    };
    let mut carried = BTreeMap::new();
    let speeds: Vec<u32> = (0..997)
        .map(|_| source.random_range(0..1_000_000))
        .collect();
    let speed = |pending: &Pending| match pending.link() {
        Some((from, to)) => speeds[(from.index() * 31 + to.index()) % speeds.len()],
        None => 500_000,
    };
    for _ in 0..MAX_DELIVERIES {
        if pending.is_empty() {
            return (agents, carried);
        }
        let any = source.random_range(0..pending.len() as u32) as usize;
        let position = match order {
            Order::Any => any,
            Order::Newest => pending.len() - 1,
            Order::Oldest => 0,
            Order::Starved(node) => {
                let free = |one: &Pending| one.link().is_none_or(|(from, _)| from != node);
                (any..pending.len())
                    .chain(0..any)
                    .find(|position| free(&pending[*position]))
                    .unwrap_or(any)
            }
            Order::Speeds => (0..pending.len())
                .max_by_key(|position| speed(&pending[*position]))
                .unwrap_or(any),
        };
        let (node, input) = match pending.remove(position) {
            Pending::Start(node) => (node, Input::Start),
            Pending::Timer(node, timer) => (node, Input::Timer(timer)),
            Pending::Message { from, to, message } => {
                let neighbour = container
                    .neighbours(to)
                    .binary_search(&from)
                    .expect("they are neighbours");
                (to, Input::Message { neighbour, message })
            }
        };
        let before = agents[node.index()].beliefs().clone();
        let sent = pending.len();
        let mut world = NodeWorld {
            node,
            container,
            pending: &mut pending,
        };
        strategy.step(&mut agents[node.index()], input, 0, &mut world);
        for (held, now) in before
            .claims()
            .iter()
            .zip(agents[node.index()].beliefs().claims())
        {
            assert!(
                now >= held,
                "{order:?}: {} falls from {held:?} to {now:?}",
                container.name(node)
            );
        }
        for link in pending[sent..].iter().filter_map(Pending::link) {
            *carried.entry(link).or_default() += 1;
        }
    }
    panic!(
        "{} messages are pending after {MAX_DELIVERIES} deliveries",
        pending.len()
    );
}

/// The diameter of a part in hops.
fn diameter(container: &Container, nodes: &[ContainerId]) -> u32 {
    let farthest = |start: &ContainerId| {
        let mut reached = vec![*start];
        let mut next = 0;
        let mut hops = vec![0; container.len()];
        while next < reached.len() {
            for neighbour in container.neighbours(reached[next]) {
                if !reached.contains(neighbour) {
                    hops[neighbour.index()] = hops[reached[next].index()] + 1;
                    reached.push(*neighbour);
                }
            }
            next += 1;
        }
        hops.into_iter().max().unwrap_or(0)
    };
    nodes.iter().map(farthest).max().unwrap_or(0)
}

/// Checks that quiescent agents hold the greedy assignment.
fn judge(instance: &Instance, agents: &[CbbaAgent], case: &str) {
    for nodes in instance.container.components() {
        let expected = greedy(instance, nodes);
        for node in nodes {
            let view = agents[node.index()].beliefs().view();
            assert_eq!(
                view,
                expected,
                "{case}, node {}",
                instance.container.name(*node)
            );
        }
    }
}

/// The number of bids that some nodes can make.
fn bids(instance: &Instance, nodes: &[ContainerId]) -> usize {
    let of = |node: &ContainerId| {
        instance
            .request
            .ids()
            .filter(|request| instance.base_credits(*node, *request).is_ok())
            .count()
    };
    nodes.iter().map(of).sum()
}

/// Nodes with random scores for all request nodes and capacity for one to three, on a tree with a
/// few more edges. Claims are made, lost and given up all the time.
fn contended(seed: u64) -> Instance {
    let mut source = stream(seed, Purpose::Sampling, 78);
    let nodes = source.random_range(4..=9_u32);
    let requests = source.random_range(4..=12_u32);
    let scores: Vec<String> = (0..requests)
        .map(|request| format!("score{request}"))
        .collect();
    let name = |position: u32| format!("n{position}");
    let mut sketch = Sketch::default();
    for position in 0..nodes {
        let slots = Value::from(i64::from(source.random_range(1..=3_u32)));
        let mut attributes = vec![("slots", slots)];
        for score in &scores {
            attributes.push((
                score.as_str(),
                Value::from(i64::from(source.random_range(0..20_u32))),
            ));
        }
        sketch = sketch.node(&name(position), "host", &attributes);
        // The trees are mostly long and thin.
        let parent = position.saturating_sub(source.random_range(1..=2_u32));
        if position > 0 {
            sketch = sketch.path(&[&name(parent), &name(position)]);
        }
        if position > 3 && source.random_bool(0.15) {
            sketch = sketch.path(&[&name(source.random_range(0..parent)), &name(position)]);
        }
    }
    for score in &scores {
        sketch = sketch
            .request(score, &["host"])
            .test(score, score, soft(Ordering::Gte, 0.0));
    }
    sketch
        .capacity(Capacity::Attribute("slots".to_owned()))
        .build()
}

fn scarce() -> Mix {
    Mix {
        nodes: 6..=16,
        requests: 3..=8,
        capacity: 1.0,
        missing: 0.0,
        edge_density: 0.1,
        ..plain()
    }
}

#[test]
fn beliefs_only_rise_to_the_greedy_assignment_within_the_proven_number_of_messages_in_any_order() {
    let mut most = 0;
    for seed in 5_000_000..5_000_000 + cases("HUDDLE_INSTANCES", 600) {
        let drawn = if seed % 4 == 0 {
            instances::random(seed, &scarce())
        } else {
            contended(seed)
        };
        let instance = Arc::new(drawn);
        let mut source = stream(seed, Purpose::Sampling, 77);
        let starved = ContainerId(source.random_range(0..instance.container.len() as u32));
        let orders = [
            Order::Any,
            Order::Newest,
            Order::Oldest,
            Order::Starved(starved),
            Order::Speeds,
            Order::Speeds,
        ];
        for (number, order) in orders.into_iter().enumerate() {
            let bidding = Bidding {
                gossip_interval: if (seed + number as u64).is_multiple_of(3) {
                    0
                } else {
                    MILLISECOND
                },
                start: match seed % 4 {
                    0 => Start::Nodes(vec![ContainerId(0)]),
                    _ => Start::default(),
                },
                ..Bidding::default()
            };
            let strategy = strategies::cbba(&instance, &bidding);
            let (agents, carried) = run_by(&strategy, &instance, &bidding, order, &mut source);
            let case = format!("seed {seed}, {order:?}");
            judge(&instance, &agents, &case);
            for ((from, to), messages) in carried {
                let part = instance
                    .container
                    .component_of(from)
                    .expect("no node is lost");
                let part = &instance.container.components()[part];
                let bound = bids(&instance, part) + 1;
                assert!(
                    messages <= bound,
                    "{case}: {messages} messages from {from:?} to {to:?}, bound {bound}"
                );
                most = most.max(messages);
            }
        }
    }
    assert!(most > 5, "the busiest link carried only {most} messages");
}

#[test]
fn runs_converge_within_the_proven_time() {
    let latency_most = 10 * MILLISECOND;
    for seed in 6_000_000..6_000_000 + cases("HUDDLE_INSTANCES", 150) {
        let instance = if seed % 2 == 0 {
            instances::random(seed, &scarce())
        } else {
            contended(seed)
        };
        for order in 0..20 {
            let plan = plan(&instance, order);
            let case = format!("seed {seed}, order {order}");
            let outcome = outcome_of_seed(&plan, order, None);
            let hop = latency_most + plan.bidding.gossip_interval;
            let container = &instance.container;
            let most = container.components().iter().map(|nodes| {
                let hops = u64::from(diameter(container, nodes)) * hop;
                let begun = match plan.bidding.start {
                    Start::Nodes(_) => hops,
                    Start::All(_) => 80 * MILLISECOND * u64::from(order % 5 == 3),
                };
                let fallen = 50 * MILLISECOND * u64::from(order % 4 == 1);
                // A node acts on the last news after one more interval.
                plan.bidding.gossip_interval
                    + begun.max(fallen)
                    + greedy(&instance, nodes).stitched() as u64 * hops
            });
            let most = most.max().unwrap_or(0);
            let at = outcome
                .request()
                .converged_at
                .unwrap_or_else(|| panic!("{case}: {:?}", outcome.verdict));
            assert!(
                at <= most,
                "{case}: converged at {at} ns, at most {most} ns are allowed"
            );
        }
    }
}

//! Superseded messages: at a slow node, the live runtime replaces an unread message by a later one
//! of the same neighbour. At quiescence, every node must still hold the same set as without that.
//!
//! The test has its own runtime, which delivers messages late and in random order, so that many are
//! superseded.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use huddle_catalogue::requests as strategies;
use huddle_samples::instances::{self, Mix};
use huddle_sim::agent::strategy::Coalition;
use huddle_sim::agent::strategy::coalition::{BidId, CoalitionAgent};
use huddle_sim::agent::{Input, Outbox, Protocol, Timer};
use huddle_sim::model::Container;
use huddle_sim::model::{ContainerId, Value};
use huddle_sim::plan::{Auction, Bidding, MILLISECOND, Network, Start};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::support::scaled;

type Message = <Coalition as Protocol>::Message;

/// All agents and their unread messages.
struct SlowRuntime<'a> {
    strategy: &'a Coalition,
    container: &'a Container,
    agents: Vec<CoalitionAgent>,
    /// By node, the positions of senders among its neighbours, and their messages.
    unread: Vec<VecDeque<(usize, Message)>>,
    /// Starts (`None`) and timers.
    pending: Vec<(usize, Option<Timer>)>,
    superseded: u64,
    /// By its ends, the members of all sets that a link has seen in either direction.
    seen: BTreeMap<[ContainerId; 2], BTreeSet<BidId>>,
}

impl SlowRuntime<'_> {
    fn step(&mut self, node: usize, input: Input<Message>) {
        let mut effects = Outbox::default();
        self.strategy
            .step(&mut self.agents[node], input, 0, &mut effects);
        self.pending.extend(
            effects
                .timers
                .into_iter()
                .map(|(_, timer)| (node, Some(timer))),
        );
        for (neighbour, message) in effects.sent {
            self.post(ContainerId(node as u32), neighbour, message);
        }
    }

    fn post(&mut self, from: ContainerId, neighbour: usize, message: Message) {
        let container = self.container;
        let target = container.neighbours(from)[neighbour];
        let back = container
            .neighbours(target)
            .iter()
            .position(|node| *node == from)
            .unwrap();
        let seen = self
            .seen
            .entry([from.min(target), from.max(target)])
            .or_default();
        let ids = message.retained.ids().into_iter();
        let unseen = ids.filter(|id| seen.insert(*id)).count();
        assert!(
            self.strategy.wire_bytes(&message) as usize >= 16 + 20 * unseen,
            "a message is too small for the {unseen} bids that its receiver lacks"
        );

        // What matters at quiescence is the last message on each link.
        let supersedes =
            |later: &Message, earlier: &Message| later.header.sequence > earlier.header.sequence;
        let unread = &mut self.unread[target.index()];
        match unread
            .iter_mut()
            .find(|(sender, earlier)| *sender == back && supersedes(&message, earlier))
        {
            Some(place) => {
                place.1 = message;
                self.superseded += 1;
            }
            None => unread.push_back((back, message)),
        }
    }

    /// Runs until nothing is pending, in random order. The higher `reluctance`, the later messages
    /// are read.
    fn run(&mut self, draw: &mut ChaCha8Rng, reluctance: u32) {
        loop {
            let full: Vec<usize> = (0..self.unread.len())
                .filter(|node| !self.unread[*node].is_empty())
                .collect();
            if self.pending.is_empty() && full.is_empty() {
                return;
            }
            let reads = !full.is_empty()
                && (self.pending.is_empty() || draw.random_range(0..=reluctance) == 0);
            if reads {
                let node = full[draw.random_range(0..full.len())];
                let (neighbour, message) = self.unread[node].pop_front().unwrap();
                self.step(node, Input::Message { neighbour, message });
            } else {
                let (node, timer) = self
                    .pending
                    .swap_remove(draw.random_range(0..self.pending.len()));
                self.step(node, timer.map_or(Input::Start, Input::Timer));
            }
        }
    }
}

/// Runs an instance with one message order, checks it, and returns the number of superseded
/// messages.
fn check(seed: u64, mix: &Mix, order: u64) -> u64 {
    let instance = Arc::new(instances::random(seed, mix));
    let mut bidding = Bidding {
        gossip_interval: [0, MILLISECOND][order as usize % 2],
        ..Bidding::default()
    };
    if order % 3 == 1 {
        bidding.auction = Auction::Dutch {
            duration: 50 * MILLISECOND,
            start: None,
        };
    }
    if order >= 2 {
        // A superseded difference is missed, and must be repaired.
        let key = "whole_set_bytes".to_owned();
        bidding.parameters.insert(key, Value::Integer(0));
    }
    if order % 5 == 2 {
        bidding.start = Start::Nodes(Vec::new());
    }
    let strategy = strategies::coalition(&instance, &bidding);
    let container = &instance.container;
    let starts: Vec<usize> = match bidding.start {
        Start::Nodes(_) => container
            .components()
            .iter()
            .map(|part| part[0].index())
            .collect(),
        _ => (0..container.len()).collect(),
    };
    let mut runtime = SlowRuntime {
        strategy: &strategy,
        container,
        agents: container
            .nodes()
            .map(|node| strategy.agent(&Network::default().local(container, node), 0))
            .collect(),
        unread: vec![VecDeque::new(); container.len()],
        pending: starts.into_iter().map(|node| (node, None)).collect(),
        superseded: 0,
        seen: BTreeMap::new(),
    };
    runtime.run(
        &mut ChaCha8Rng::seed_from_u64(seed ^ (order << 32)),
        [1, 8, 64][order as usize % 3],
    );
    for nodes in container.components() {
        let wanted = strategy.retained_of(nodes);
        for node in nodes {
            let held = runtime.agents[node.index()].retained();
            assert_eq!(
                held.ids(),
                wanted.ids(),
                "seed {seed}, order {order}: node {node} at quiescence"
            );
        }
    }
    runtime.superseded
}

#[test]
fn superseded_messages_do_not_change_the_set_that_nodes_hold_at_quiescence() {
    let mut superseded = 0;
    for seed in 0..scaled(400) {
        for mix in [Mix::small(), Mix::coupled(), Mix::everything()] {
            superseded += (0..6)
                .map(|order| check(9_000_000 + seed, &mix, order))
                .sum::<u64>();
        }
    }
    assert!(
        superseded > scaled(10_000),
        "only {superseded} messages were superseded"
    );
}

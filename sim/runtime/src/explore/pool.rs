//! Stores each local state of a node once, so that a system state takes one small number per node.
//!
//! What can happen next at a node is computed once per local state, however many system states share it. It is a set of *bursts*: the
//! events at the node up to and including its next message.
//!
//! ```text
//! events of a node    receive, receive, timer + send │ receive + send │ receive, receive
//!                     └─────────── burst ──────────┘   └─── burst ──┘   └──── rest ────┘
//! ```
//!
//! An event that sends nothing is invisible to other nodes, so it commutes with everything that happens elsewhere. Every run can
//! therefore be reordered into bursts, with what a node receives after its last message at the very end. Each node sees the same
//! events in both orders, so both runs end alike, or neither ends. It is enough to explore runs made of bursts and, from each
//! state, to bring every node to rest without a further message where that is possible.

use std::collections::VecDeque;
use std::rc::Rc;

use huddle_agent::{Insight, Strategy};
use huddle_problem::model::ContainerId;
use indexmap::IndexMap;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::{SmallVec, smallvec};

use super::agents::Agents;
use super::faults::FaultCount;
use super::key::{Key, Signature, key};
use super::local::{InFlight, Local};
use crate::schedule::{Step, StepKind};

/// Position of a local state in the pool.
pub type LocalId = u32;

/// Position of a message in flight in the pool.
type MessageId = u32;

/// An event at a node, and which of the messages that it sends are lost.
#[derive(Clone)]
pub struct Move {
    /// The event, and then the losses as steps at the receivers.
    pub steps: SmallVec<[Step; 1]>,
    pub after: LocalId,
    /// The messages that are in flight now, each with its receiver.
    pub sent: SmallVec<[(ContainerId, MessageId); 2]>,
}

/// Steps at one node that send nothing.
pub type Silent = Rc<[Step]>;

/// What can happen next at a node.
#[derive(Default)]
pub struct Bursts {
    /// Ways to the node's next message.
    pub bursts: Vec<(Silent, Move)>,
    /// Ways to rest without a further message, and the node at rest: the shortest for each view that the node can end with.
    pub rests: Vec<(Silent, LocalId)>,
    /// The shortest way to a state in which the agent cannot go on, and why.
    pub failure: Option<(Silent, String)>,
    /// Bursts that a run cannot afford after so many faults are left out. This, and making signatures only when
    /// they are asked for, saves a quarter of the time of a check with faults.
    spent: FaultCount,
}

pub struct Pool<'a> {
    pub agents: Agents<'a>,
    /// Whether the strategy could describe every state so far.
    pub is_described: bool,
    pub locals: Vec<Local>,
    /// By local state, once they were asked for. They lie apart from the rest, since each transition reads one for every node.
    signatures: Vec<Option<Signature>>,
    /// Likewise, with the most messages that one of them may lose.
    moves: Vec<Option<(u8, Rc<[Move]>)>>,
    bursts: Vec<Option<Rc<Bursts>>>,
    ids: FxHashMap<u128, LocalId>,
    /// By the number of the content, and the arrival.
    messages: IndexMap<(u64, Step), InFlight, FxBuildHasher>,
    expected: FxHashMap<(LocalId, MessageId), LocalId>,
}

impl<'a> Pool<'a> {
    pub fn new(agents: Agents<'a>) -> Self {
        let (locals, signatures, moves, bursts, ids, messages, expected) = Default::default();
        Self { agents, is_described: true, locals, signatures, moves, bursts, ids, messages, expected }
    }

    /// The key of the state in which the nodes have these local states.
    pub fn key(&mut self, locals: &[LocalId]) -> Key {
        for id in locals {
            self.signatures[*id as usize].get_or_insert_with(|| {
                let description = self.locals[*id as usize].describe(self.agents.rules);
                self.is_described &= description.is_some();
                description.map(Signature::from).unwrap_or_default()
            });
        }
        key(locals.iter().flat_map(|id| &self.signatures[*id as usize]))
    }

    /// The position of a local state, which is added if it is new.
    pub fn enter(&mut self, local: Local) -> LocalId {
        *self.ids.entry(local.identity()).or_insert_with(|| {
            self.signatures.push(None);
            self.moves.push(None);
            self.bursts.push(None);
            self.locals.push(local);
            self.locals.len() as LocalId - 1
        })
    }

    fn keep(&mut self, in_flight: InFlight) -> MessageId {
        self.messages.insert_full((in_flight.message.id, in_flight.arrival), in_flight).0 as MessageId
    }

    /// The local state with one more message in flight to the node.
    pub fn expect(&mut self, id: LocalId, message: MessageId) -> LocalId {
        if let Some(after) = self.expected.get(&(id, message)) {
            return *after;
        }
        let mut local = self.locals[id as usize].clone();
        local.expect(&mut self.agents, self.messages[message as usize].clone());
        let after = self.enter(local);
        self.expected.insert((id, message), after);
        after
    }

    /// An event in which no message is lost; `None` if it cannot happen in this state.
    pub fn step(&mut self, id: LocalId, kind: StepKind) -> Option<Move> {
        let mut local = self.locals[id as usize].clone();
        let (sent, _) = local.step(&mut self.agents, kind, 0)?;
        let sent = sent.into_iter().map(|in_flight| (in_flight.arrival.node, self.keep(in_flight))).collect();
        Some(Move { steps: smallvec![Step { node: local.node, kind }], after: self.enter(local), sent })
    }

    /// What can happen next in a local state, in a run that has had these faults. It may include bursts with too many.
    pub fn bursts(&mut self, id: LocalId, faults: FaultCount) -> Rc<Bursts> {
        let spent = match &self.bursts[id as usize] {
            Some(known) if known.spent.losses <= faults.losses && known.spent.crashes <= faults.crashes => {
                return Rc::clone(known);
            }
            Some(known) => known.spent.least(faults),
            None => faults,
        };
        let found = Rc::new(self.find_bursts(id, spent));
        Rc::clone(self.bursts[id as usize].insert(found))
    }

    /// Without pruning, every event is a burst of its own.
    fn find_bursts(&mut self, from: LocalId, spent: FaultCount) -> Bursts {
        let rules = self.agents.rules;
        let mut found = Bursts { spent, ..Bursts::default() };
        let (mut seen, mut views) = (FxHashSet::default(), FxHashSet::default());
        // Breadth first, so that the shortest way to each outcome comes first.
        let mut open = VecDeque::from([(from, Silent::default())]);
        while let Some((id, silent)) = open.pop_front() {
            let local = &self.locals[id as usize];
            if let Some(reason) = rules.strategy.failure(&local.agent.value) {
                return Bursts { failure: Some((silent, reason)), ..found };
            }
            if local.is_at_rest(rules) && views.insert(rules.strategy.fingerprint(&local.agent.value)) {
                found.rests.push((Rc::clone(&silent), id));
            }
            for next in self.moves(id, rules.budget().losses - spent.losses).iter() {
                if !self.agents.pruned || !next.sent.is_empty() || next.steps.len() > 1 {
                    found.bursts.push((Rc::clone(&silent), next.clone()));
                } else if seen.insert(next.after) {
                    open.push_back((next.after, silent.iter().chain(&next.steps).copied().collect()));
                }
            }
        }
        // A node crashes before any event that would send nothing, because the crash would erase its effect.
        if rules.budget().crashes > spent.crashes {
            found.bursts.extend(self.step(from, StepKind::Crash).map(|crash| (Silent::default(), crash)));
        }
        found.bursts.shrink_to_fit();
        found.rests.shrink_to_fit();
        found
    }

    /// Every single event that can happen next in a local state, except a crash. A message that will be lost is lost when it is sent, because
    /// nobody can tell the difference. They include all that lose up to so many messages.
    fn moves(&mut self, id: LocalId, losses: u8) -> Rc<[Move]> {
        if let Some((_, moves)) = self.moves[id as usize].as_ref().filter(|(known, _)| *known >= losses) {
            return Rc::clone(moves);
        }
        let (rules, local) = (self.agents.rules, &self.locals[id as usize]);
        let mut moves = Vec::new();
        for kind in local.events(rules, rules.order).into_iter().chain(local.suspicions(rules)) {
            let first = moves.len();
            moves.push(self.step(id, kind).expect("the event is pending"));
            for (_, message) in moves[first].sent.clone() {
                for known in first..moves.len() {
                    if moves[known].steps.len() <= losses.into() {
                        moves.extend(self.lose(&moves[known], message).into_iter().flatten());
                    }
                }
            }
        }
        Rc::clone(&self.moves[id as usize].insert((losses, moves.into())).1)
    }

    /// A move with the loss of one of its messages, and with the loss of the acknowledgement. `None` if the sender does not wait for one.
    fn lose(&mut self, whole: &Move, message: MessageId) -> Option<[Move; 2]> {
        let in_flight = &self.messages[message as usize];
        let (losses, timeout) = (in_flight.losses(), in_flight.timeout(&mut self.agents)?);
        let timeout = self.keep(timeout);
        let after = self.expect(whole.after, timeout);
        let [mut lost, unacknowledged] = losses.map(|loss| {
            let steps = whole.steps.iter().copied().chain([loss]).collect();
            Move { steps, after, sent: whole.sent.clone() }
        });
        lost.sent.retain(|(_, other)| *other != message);
        Some([lost, unacknowledged])
    }
}

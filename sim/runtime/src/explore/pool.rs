//! Stores each local state of a node once, so that a system state takes one small number per node.
//!
//! What can happen next at a node is computed once per local state, however many system states share it.

use std::rc::Rc;

use huddle_agent::Insight;
use huddle_problem::model::ContainerId;
use indexmap::IndexMap;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::{SmallVec, smallvec};

use super::agents::Agents;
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

pub struct Pool<'a, S: Insight> {
    pub agents: Agents<'a, S>,
    /// Whether the strategy could describe every state so far.
    pub is_described: bool,
    pub locals: Vec<Local<S>>,
    /// By local state. They lie apart from the rest, since each transition reads one for every node.
    signatures: Vec<Signature>,
    /// By local state, once they were asked for.
    moves: Vec<Option<Rc<[Move]>>>,
    ids: FxHashMap<u128, LocalId>,
    /// By the number of the content, and the arrival.
    messages: IndexMap<(u64, Step), InFlight<S::Message>, FxBuildHasher>,
    expected: FxHashMap<(LocalId, MessageId), LocalId>,
}

impl<'a, S: Insight> Pool<'a, S> {
    pub fn new(agents: Agents<'a, S>) -> Self {
        let (locals, signatures, moves, ids, messages, expected) = Default::default();
        Self { agents, is_described: true, locals, signatures, moves, ids, messages, expected }
    }

    /// The key of the state in which the nodes have these local states.
    pub fn key(&self, locals: &[LocalId]) -> Key {
        key(locals.iter().map(|local| &self.signatures[*local as usize]))
    }

    /// The position of a local state, which is added if it is new.
    pub fn enter(&mut self, local: Local<S>) -> LocalId {
        *self.ids.entry(local.identity()).or_insert_with(|| {
            let description = local.describe(self.agents.rules);
            self.is_described &= description.is_some();
            self.signatures.push(description.map(Signature::from).unwrap_or_default());
            self.moves.push(None);
            self.locals.push(local);
            self.locals.len() as LocalId - 1
        })
    }

    fn keep(&mut self, in_flight: InFlight<S::Message>) -> MessageId {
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

    /// Everything that can happen next in a local state, except a crash. A message that will be lost is lost when it is sent, because
    /// nobody can tell the difference.
    pub fn moves(&mut self, id: LocalId) -> Rc<[Move]> {
        if let Some(moves) = &self.moves[id as usize] {
            return Rc::clone(moves);
        }
        let (rules, local) = (self.agents.rules, &self.locals[id as usize]);
        let mut moves = Vec::new();
        for kind in local.events(rules, rules.order).into_iter().chain(local.suspicions(rules)) {
            let first = moves.len();
            moves.push(self.step(id, kind).expect("the event is pending"));
            for (_, message) in moves[first].sent.clone() {
                for known in first..moves.len() {
                    if moves[known].steps.len() <= rules.budget().losses.into() {
                        moves.extend(self.lose(&moves[known], message).into_iter().flatten());
                    }
                }
            }
        }
        Rc::clone(self.moves[id as usize].insert(moves.into()))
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

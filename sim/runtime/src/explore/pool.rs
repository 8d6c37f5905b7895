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
//!
//! A check with faults has millions of bursts. So local states, bursts and their steps are all kept as numbers, and of bursts that end
//! alike only one is followed. For a triangle with a loss and a crash, that saves a quarter of the time and more than half of the memory.
//! Most local states differ only in their inboxes, so what an event does is remembered for the *bare* node, without its inbox. That saves
//! another seventh of the time.

use std::collections::VecDeque;
use std::rc::Rc;

use huddle_agent::{Insight, Strategy};
use huddle_problem::model::ContainerId;
use huddle_problem::order::Order;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::{SmallVec, smallvec};

use super::agents::Agents;
use super::faults::FaultCount;
use super::key::{Key, Signature, key};
use super::local::{Local, Packed};
use crate::schedule::{Step, StepKind};

/// The most states that one node may reach without sending anything. A node that counts the ticks of a timer reaches ever more.
pub const MOST_SILENT: usize = 100_000;

/// Position of a local state in the pool.
pub type LocalId = u32;

/// The number of a message in flight.
type MessageId = u32;

/// Position of a bare node in the pool.
type BareId = u32;

/// The messages in flight to a node, in ascending order.
type Inbox = SmallVec<[MessageId; 6]>;

/// An event at a node, and which of the messages that it sends are lost. Many local states have the same.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Action {
    /// The event, and then the losses as steps at the receivers.
    pub steps: SmallVec<[Step; 1]>,
    /// The faults among these steps.
    pub faults: FaultCount,
    /// The messages that are in flight now, each with its receiver.
    sent: SmallVec<[(ContainerId, MessageId); 2]>,
}

/// An action, and the local state after it.
#[derive(Clone, Copy)]
pub struct Move {
    action: u32,
    after: LocalId,
}

/// The single events that can happen next in a local state.
#[derive(Clone)]
struct Moves {
    /// The most messages that one of them may lose.
    losses: u8,
    /// Whether the node is at rest, or cannot go on.
    stops: bool,
    all: Rc<[Move]>,
}

/// What is known of a bare node, in sorted lists. With one hash table for all nodes, each look would wait for memory.
#[derive(Default)]
struct Memory {
    /// Messages, each with the result of [`Pool::absorb`].
    absorbed: Vec<(MessageId, Option<BareId>)>,
    /// Events, each with its action and the node afterwards.
    reactions: Vec<(Cause, (u32, BareId))>,
}

/// An event, and the message that arrives in it.
type Cause = (Option<MessageId>, StepKind);

/// What a sorted list has for a key, or else the position for it.
fn look_up<K: Ord, V: Copy>(list: &[(K, V)], key: &K) -> Result<V, usize> {
    list.binary_search_by(|(other, _)| other.cmp(key)).map(|position| list[position].1)
}

/// Steps at one node that send nothing.
#[derive(Clone, Copy, Default)]
pub struct Silent {
    pub length: u32,
    /// The position of the last one among the trails.
    last: u32,
}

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
    /// Whether a node could do so much without sending anything that its bursts are incomplete.
    pub is_too_large: bool,
    bare: IndexSet<Packed, FxBuildHasher>,
    /// By bare node.
    memories: Vec<Memory>,
    pub locals: IndexSet<(BareId, Inbox), FxBuildHasher>,
    /// By local state, once they were asked for. They lie apart from the rest, since each transition reads one for every node.
    signatures: Vec<Option<Signature>>,
    moves: Vec<Option<Moves>>,
    bursts: Vec<Option<Rc<Bursts>>>,
    actions: IndexSet<Action, FxBuildHasher>,
    /// The actions of silent steps, each with the position of the one before it.
    trails: Vec<(u32, u32)>,
    /// The time-out if a message is lost.
    timeouts: FxHashMap<MessageId, Option<MessageId>>,
    expected: FxHashMap<(LocalId, MessageId), LocalId>,
}

impl<'a> Pool<'a> {
    pub fn new(agents: Agents<'a>) -> Self {
        let (locals, signatures, moves, bursts, actions, trails, timeouts, expected) = Default::default();
        let (bare, memories) = Default::default();
        Self {
            agents,
            is_described: true,
            is_too_large: false,
            bare,
            memories,
            locals,
            signatures,
            moves,
            bursts,
            actions,
            trails,
            timeouts,
            expected,
        }
    }

    /// The key of the state in which the nodes have these local states.
    pub fn key(&mut self, locals: &[LocalId]) -> Key {
        key(locals.iter().map(|id| &self.signatures[*id as usize])).unwrap_or_else(|| {
            locals.iter().for_each(|id| self.sign(*id));
            self.key(locals)
        })
    }

    /// Makes the signature of a local state, if it has none yet.
    fn sign(&mut self, id: LocalId) {
        if self.signatures[id as usize].is_none() {
            let description = self.local(id).describe(self.agents.rules);
            self.is_described &= description.is_some();
            self.signatures[id as usize] = Some(description.map(Signature::from).unwrap_or_default());
        }
    }

    /// A local state in full.
    pub fn local(&mut self, id: LocalId) -> Local {
        let (bare, inbox) = &self.locals[id as usize];
        let mut local = Local::unpack(&self.agents, &self.bare[*bare as usize], inbox);
        local.arrange(&mut self.agents, 0);
        local
    }

    /// The position of a local state, which is added if it is new.
    pub fn enter(&mut self, local: &Local) -> LocalId {
        let mut inbox: Inbox = local.inbox().map(|in_flight| in_flight.id as MessageId).collect();
        inbox.order();
        let bare = self.bare(local);
        self.join(bare, inbox)
    }

    /// The position of a node without its inbox, which is added if it is new.
    fn bare(&mut self, local: &Local) -> BareId {
        let (id, _) = self.bare.insert_full(local.pack());
        self.memories.resize_with(self.bare.len(), Memory::default);
        id as BareId
    }

    /// The local state of a bare node with those of these messages that still have an effect.
    fn join(&mut self, mut bare: BareId, mut inbox: Inbox) -> LocalId {
        while let Some((position, after)) =
            inbox.iter().enumerate().find_map(|(position, one)| Some((position, self.absorb(bare, *one)?)))
        {
            inbox.remove(position);
            bare = after;
        }
        let (id, is_new) = self.locals.insert_full((bare, inbox));
        if is_new {
            self.signatures.push(None);
            self.moves.push(None);
            self.bursts.push(None);
        }
        id as LocalId
    }

    /// A bare node after a message that has no effect any more; `None` if it has one.
    fn absorb(&mut self, bare: BareId, message: MessageId) -> Option<BareId> {
        let position = match look_up(&self.memories[bare as usize].absorbed, &message) {
            Ok(known) => return known,
            Err(position) => position,
        };
        let mut local = Local::unpack(&self.agents, &self.bare[bare as usize], &[]);
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        local.expect(&mut self.agents, in_flight);
        let after = local.inbox().next().is_none().then(|| self.bare(&local));
        self.memories[bare as usize].absorbed.insert(position, (message, after));
        after
    }

    pub fn action(&self, of: Move) -> &Action {
        &self.actions[of.action as usize]
    }

    /// The position of an action, which is added if it is new.
    fn enter_action(&mut self, action: Action) -> u32 {
        self.actions.insert_full(action).0 as u32
    }

    /// Silent steps one by one, and then those of a move.
    pub fn steps(&self, Silent { length, mut last }: Silent, then: Option<Move>) -> Vec<Step> {
        let mut steps = Vec::new();
        for _ in 0..length {
            let action;
            (action, last) = self.trails[last as usize];
            steps.push(self.actions[action as usize].steps[0]);
        }
        steps.reverse();
        steps.extend(then.iter().flat_map(|then| &self.action(*then).steps));
        steps
    }

    /// Changes the local states of all nodes by a move.
    pub fn apply(&mut self, next: Move, locals: &mut [LocalId]) {
        let Action { steps, sent, .. } = self.action(next);
        locals[steps[0].node.index()] = next.after;
        for position in 0..sent.len() {
            let (to, message) = self.action(next).sent[position];
            locals[to.index()] = self.expect(locals[to.index()], message);
        }
    }

    /// The local state with one more message in flight to the node.
    fn expect(&mut self, id: LocalId, message: MessageId) -> LocalId {
        if let Some(after) = self.expected.get(&(id, message)) {
            return *after;
        }
        let (bare, mut inbox) = self.locals[id as usize].clone();
        inbox.insert(inbox.partition_point(|other| *other < message), message);
        let after = self.join(bare, inbox);
        self.expected.insert((id, message), after);
        after
    }

    /// An event in which no message is lost; `None` if it cannot happen in this state.
    pub fn step(&mut self, id: LocalId, kind: StepKind) -> Option<Move> {
        let mut local = self.local(id);
        let action = self.act(&mut local, kind)?;
        Some(Move { action, after: self.enter(&local) })
    }

    /// Lets an event happen, and returns the position of its action.
    fn act(&mut self, local: &mut Local, kind: StepKind) -> Option<u32> {
        let (sent, _) = local.step(&mut self.agents, kind)?;
        let sent = sent.iter().map(|in_flight| (in_flight.arrival.node, in_flight.id as MessageId)).collect();
        let (steps, faults) = (smallvec![Step { node: local.node, kind }], FaultCount::default().after(kind));
        Some(self.enter_action(Action { steps, faults, sent }))
    }

    /// A pending event that is no loss and no crash. It takes at most its own message from the inbox.
    fn react(&mut self, id: LocalId, kind: StepKind) -> Move {
        let (bare, inbox) = &self.locals[id as usize];
        let (bare, mut inbox) = (*bare, Inbox::from_slice(inbox));
        let position = inbox.iter().position(|one| self.agents.in_flight[*one].arrival.kind == kind);
        let message = position.map(|position| inbox.remove(position));
        let known = look_up(&self.memories[bare as usize].reactions, &(message, kind));
        let (action, after) = known.unwrap_or_else(|position| {
            let mut local = Local::unpack(&self.agents, &self.bare[bare as usize], message.as_slice());
            let action = self.act(&mut local, kind).expect("the event is pending");
            let reaction = (action, self.bare(&local));
            self.memories[bare as usize].reactions.insert(position, ((message, kind), reaction));
            reaction
        });
        Move { action, after: self.join(after, inbox) }
    }

    /// What can happen next in a local state, in a run that has had these faults. It may include bursts with too many. Of
    /// those that end alike, it has only the first.
    pub fn bursts(&mut self, id: LocalId, faults: FaultCount) -> Rc<Bursts> {
        let spent = match &self.bursts[id as usize] {
            Some(known) if known.spent.losses <= faults.losses && known.spent.crashes <= faults.crashes => {
                return Rc::clone(known);
            }
            Some(known) => known.spent.least(faults),
            None => faults,
        };
        let mut found = self.all_bursts(id, spent);
        // More than half of them end like a shorter one.
        let mut ends = FxHashSet::with_capacity_and_hasher(found.bursts.len(), FxBuildHasher);
        found.bursts.retain(|(_, last)| {
            ends.insert((last.after, self.action(*last).faults, &self.action(*last).sent))
        });
        found.bursts.shrink_to_fit();
        found.rests.shrink_to_fit();
        Rc::clone(self.bursts[id as usize].insert(Rc::new(found)))
    }

    /// The same with all bursts. Without pruning, every event is a burst of its own.
    pub fn all_bursts(&mut self, from: LocalId, spent: FaultCount) -> Bursts {
        let rules = self.agents.rules;
        let mut found = Bursts { spent, ..Bursts::default() };
        let (mut seen, mut views) = (FxHashSet::default(), FxHashSet::default());
        // Breadth first, so that the shortest way to each outcome comes first.
        let mut open = VecDeque::from([(from, Silent::default())]);
        while let Some((id, silent)) = open.pop_front() {
            self.is_too_large |= seen.len() > MOST_SILENT;
            if self.is_too_large {
                break;
            }
            let moves = self.moves(id, rules.budget().losses - spent.losses);
            if moves.stops {
                let agent = self.local(id).agent;
                if let Some(reason) = rules.strategy.failure(&agent.value) {
                    return Bursts { failure: Some((silent, reason)), ..found };
                }
                found
                    .rests
                    .extend(views.insert(rules.strategy.fingerprint(&agent.value)).then_some((silent, id)));
            }
            for next in moves.all.iter() {
                let Action { steps, sent, .. } = self.action(*next);
                if !self.agents.pruned || !sent.is_empty() || steps.len() > 1 {
                    found.bursts.push((silent, *next));
                } else if seen.insert(next.after) {
                    let last = self.trails.len() as u32;
                    self.trails.push((next.action, silent.last));
                    open.push_back((next.after, Silent { length: silent.length + 1, last }));
                }
            }
        }
        // A node crashes before any event that would send nothing, because the crash would erase its effect.
        if rules.budget().crashes > spent.crashes {
            let crash = self.step(from, StepKind::Crash);
            found.bursts.extend(crash.map(|crash| (Silent::default(), crash)));
        }
        found
    }

    /// Every single event that can happen next in a local state, except a crash. A message that will be lost is lost when it is sent, because
    /// nobody can tell the difference. They include all that lose up to so many messages.
    fn moves(&mut self, id: LocalId, losses: u8) -> Moves {
        if let Some(known) = self.moves[id as usize].as_ref().filter(|known| known.losses >= losses) {
            return known.clone();
        }
        let (rules, local) = (self.agents.rules, self.local(id));
        let has_failed = rules.strategy.failure(&local.agent.value).is_some();
        let events = local.events(rules, rules.order);
        let mut moves = SmallVec::<[Move; 32]>::new();
        for kind in events.iter().chain(&local.suspicions(rules)).filter(|_| !has_failed) {
            let first = moves.len();
            moves.push(self.react(id, *kind));
            for (_, message) in self.action(moves[first]).sent.clone() {
                for known in first..moves.len() {
                    if self.action(moves[known]).faults.losses < losses {
                        moves.extend(self.lose(moves[known], message).into_iter().flatten());
                    }
                }
            }
        }
        let stops = has_failed || local.is_at_rest(rules);
        self.moves[id as usize].insert(Moves { losses, stops, all: moves[..].into() }).clone()
    }

    /// A move with the loss of one of its messages, and with the loss of the acknowledgement. `None` if the sender does not wait for one.
    fn lose(&mut self, whole: Move, message: MessageId) -> Option<[Move; 2]> {
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        let timeout = || in_flight.timeout(&mut self.agents).map(|timeout| timeout.id as MessageId);
        let timeout = (*self.timeouts.entry(message).or_insert_with(timeout))?;
        let after = self.expect(whole.after, timeout);
        let [mut lost, unacknowledged] = in_flight.losses().map(|loss| {
            let mut action = self.action(whole).clone();
            action.steps.push(loss);
            action.faults = action.faults.after(loss.kind);
            action
        });
        lost.sent.retain(|(_, other)| *other != message);
        Some([lost, unacknowledged].map(|action| Move { action: self.enter_action(action), after }))
    }
}

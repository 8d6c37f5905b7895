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
//! state, to bring every node to rest without a further message where that is possible. A node can also stay busy for ever without
//! sending anything, so a timer on a cycle of silent events ends a burst, too.
//!
//! A check with faults has millions of bursts. So local states, bursts and their steps are all kept as numbers, and of bursts that end
//! alike only one is followed. For a triangle with a loss and a crash, that saves a quarter of the time and more than half of the memory.
//! Most local states differ only in their inboxes, so what an event does is remembered for the *bare* node, without its inbox. That saves
//! another seventh of the time. The states in the middle of a burst are not stored, since working them out again is faster than waiting
//! for memory. Together with [`Keys`], that saves a fifth.

use std::collections::VecDeque;
use std::mem::replace;
use std::rc::Rc;

use huddle_agent::{Insight, Strategy};
use huddle_problem::model::ContainerId;
use huddle_problem::order::Order;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::{SmallVec, smallvec};

use super::agents::Agents;
use super::cycle::on_cycles;
use super::fairness::Alike;
use super::faults::FaultCount;
use super::key::{Keys, Signature};
use super::local::{Awaited, Local, Packed};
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

/// A node without its inbox, and what is known of it. With one table for all nodes, each look would wait for memory.
struct Bare {
    local: Local,
    /// Why its agent cannot go on.
    failure: Option<Box<str>>,
    suspicions: Vec<StepKind>,
    fates: FxHashMap<MessageId, Fate>,
    /// What the events without a message do.
    own_events: SmallVec<[(StepKind, BareMove); 1]>,
    /// Its local states.
    locals: FxHashMap<Inbox, LocalId>,
}

impl Bare {
    /// The messages of a [settled](Pool::settle) inbox, in the order of [`Local::inbox`].
    fn awaited(&self, inbox: &[MessageId]) -> SmallVec<[Awaited; 7]> {
        let mut all = SmallVec::new();
        for message in inbox {
            if let Fate::Awaited(awaited, _) = &self.fates[message] {
                all.push(awaited.clone());
            }
        }
        all.order_by(Awaited::compare);
        all
    }

    fn with_inbox(&self, inbox: &[MessageId]) -> Local {
        Local { inbox: self.awaited(inbox).into_vec(), ..self.local.clone() }
    }

    /// What an event does, if that is known.
    fn known_move(&self, kind: StepKind, message: Option<MessageId>) -> Option<BareMove> {
        match message.map(|message| &self.fates[&message]) {
            Some(Fate::Awaited(_, arrival)) => *arrival,
            _ => self.own_events.iter().find(|(event, _)| *event == kind).map(|(_, known)| *known),
        }
    }
}

/// What becomes of a message in flight to a bare node.
enum Fate {
    /// It has no effect any more. This is the node afterwards.
    Absorbed(BareId),
    /// It waits in the inbox. The move is that of its arrival, once this has been tried.
    Awaited(Awaited, Option<BareMove>),
}

/// The action of an event, and the bare node afterwards.
type BareMove = (u32, BareId);

/// The time-out for a message of an action, and that action with the loss of the message and with the loss of its acknowledgement.
type Loss = (MessageId, [u32; 2]);

/// What is known of a local state.
#[derive(Default)]
struct Known {
    bursts: Option<Rc<Bursts>>,
    /// The local state with one more message in flight to it, in the order of these messages.
    expected: Vec<(MessageId, LocalId)>,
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
    pub rests: Vec<(Silent, BareId)>,
    /// Why the agent cannot go on.
    pub failure: Option<String>,
    /// Bursts that a run cannot afford after so many faults are left out.
    spent: FaultCount,
}

pub struct Pool<'a> {
    pub agents: Agents<'a>,
    /// Whether the strategy could describe every state so far.
    pub is_described: bool,
    /// Whether a node could do so much without sending anything that its bursts are incomplete.
    pub is_too_large: bool,
    bare: Vec<Bare>,
    bare_ids: FxHashMap<Packed, BareId>,
    pub locals: Vec<(BareId, Inbox)>,
    pub keys: Keys,
    /// By local state.
    known: Vec<Known>,
    actions: IndexSet<Action, FxBuildHasher>,
    /// The actions of silent steps, each with the position of the one before it.
    trails: Vec<(u32, u32)>,
    /// By action and message; `None` if the sender waits for no acknowledgement.
    losses: FxHashMap<(u32, MessageId), Option<Loss>>,
}

impl<'a> Pool<'a> {
    pub fn new(agents: Agents<'a>) -> Self {
        let (bare, bare_ids, locals, keys, known, actions, trails, losses) = Default::default();
        Self {
            agents,
            is_described: true,
            is_too_large: false,
            bare,
            bare_ids,
            locals,
            keys,
            known,
            actions,
            trails,
            losses,
        }
    }

    /// A local state in full.
    pub fn local(&self, id: LocalId) -> Local {
        let (bare, inbox) = &self.locals[id as usize];
        self.bare[*bare as usize].with_inbox(inbox)
    }

    pub fn without_inbox(&self, bare: BareId) -> &Local {
        &self.bare[bare as usize].local
    }

    /// Whether the node in this local state is down for good.
    pub fn is_gone(&self, id: LocalId) -> bool {
        self.without_inbox(self.locals[id as usize].0).is_gone(self.agents.rules)
    }

    /// The position of a local state, which is added if it is new.
    pub fn enter(&mut self, local: Local) -> LocalId {
        let mut inbox: Inbox = local.inbox().map(|in_flight| in_flight.id as MessageId).collect();
        inbox.order();
        let bare = self.bare(local);
        self.join(bare, inbox)
    }

    /// The position of a node without its inbox, which is added if it is new.
    fn bare(&mut self, mut local: Local) -> BareId {
        let rules = self.agents.rules;
        *self.bare_ids.entry(local.pack()).or_insert_with(|| {
            local.inbox = Vec::new();
            let failure = rules.strategy.failure(&local.agent.value).map(Box::from);
            let (suspicions, (fates, own_events, locals)) = (local.suspicions(rules), Default::default());
            self.bare.push(Bare { local, failure, suspicions, fates, own_events, locals });
            self.bare.len() as BareId - 1
        })
    }

    /// The local state of a bare node with those of these messages that still have an effect.
    fn join(&mut self, bare: BareId, mut inbox: Inbox) -> LocalId {
        let bare = self.settle(bare, &mut inbox);
        let node = &mut self.bare[bare as usize];
        if let Some(known) = node.locals.get(&inbox) {
            return *known;
        }
        let id = self.locals.len() as LocalId;
        let description = node.local.describe(&node.awaited(&inbox), self.agents.rules);
        self.is_described &= description.is_some();
        self.keys.add(node.local.node, &description.unwrap_or_default());
        node.locals.insert(Inbox::from_slice(&inbox), id);
        self.locals.push((bare, inbox));
        self.known.push(Known::default());
        id
    }

    /// Takes the messages that have no effect any more out of an inbox. Returns the node afterwards.
    fn settle(&mut self, mut bare: BareId, inbox: &mut Inbox) -> BareId {
        let mut position = 0;
        while let Some(&message) = inbox.get(position) {
            match self.bare[bare as usize].fates.get(&message) {
                None => self.find_fate(bare, message),
                Some(Fate::Awaited(..)) => position += 1,
                Some(&Fate::Absorbed(after)) => {
                    inbox.remove(position);
                    // The other messages may have another fate at a changed node.
                    if after != bare {
                        (bare, position) = (after, 0);
                    }
                }
            }
        }
        bare
    }

    fn find_fate(&mut self, bare: BareId, message: MessageId) {
        let mut local = self.without_inbox(bare).clone();
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        local.expect(&mut self.agents, in_flight);
        let fate = match local.inbox.pop() {
            Some(awaited) => Fate::Awaited(awaited, None),
            None => Fate::Absorbed(self.bare(local)),
        };
        self.bare[bare as usize].fates.insert(message, fate);
    }

    #[inline]
    pub fn action(&self, of: Move) -> &Action {
        &self.actions[of.action as usize]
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

    /// The messages to one node, and whether a burst leaves them as they are. `before` and `after` are the local states of that node.
    pub fn waiting(&self, [before, after]: [LocalId; 2], steps: &[Step], last: Move) -> Vec<(Alike, bool)> {
        let [before, after] = [before, after].map(|local| self.local(local));
        let is_left = |one: &Awaited| {
            // A copy of the message must not be taken for the message itself.
            let is_sent = self.action(last).sent.iter().any(|(_, sent)| u64::from(*sent) == one.in_flight.id);
            let is_same =
                |it: &Awaited| it.in_flight.id == one.in_flight.id && it.effect.plain() == one.effect.plain();
            !is_sent && !steps.contains(&one.in_flight.arrival) && after.inbox.iter().any(is_same)
        };
        let alike = before.inbox.chunk_by(|one, other| one.effect.plain() == other.effect.plain());
        alike.map(|all| ((before.node, all[0].effect.plain()), all.iter().all(is_left))).collect()
    }

    /// Changes the local states of all nodes, and their signature, by a move.
    #[inline(always)]
    pub fn apply(&mut self, next: Move, locals: &mut [LocalId], sum: &mut Signature) {
        let Action { steps, sent, .. } = self.action(next);
        self.keys.replace(sum, replace(&mut locals[steps[0].node.index()], next.after), next.after);
        for position in 0..sent.len() {
            let (to, message) = self.action(next).sent[position];
            let after = self.expect(locals[to.index()], message);
            self.keys.replace(sum, replace(&mut locals[to.index()], after), after);
        }
    }

    /// The local state with one more message in flight to the node.
    #[inline(always)]
    fn expect(&mut self, id: LocalId, message: MessageId) -> LocalId {
        let known = &self.known[id as usize].expected;
        match known.binary_search_by_key(&message, |(other, _)| *other) {
            Ok(position) => known[position].1,
            Err(position) => self.expect_anew(id, message, position),
        }
    }

    /// The same for a message that is not among the expected ones yet, and belongs at this position.
    fn expect_anew(&mut self, id: LocalId, message: MessageId, position: usize) -> LocalId {
        let (bare, mut inbox) = self.locals[id as usize].clone();
        inbox.insert(inbox.partition_point(|other| *other < message), message);
        let after = self.join(bare, inbox);
        self.known[id as usize].expected.insert(position, (message, after));
        after
    }

    /// An event in which no message is lost; `None` if it cannot happen in this state.
    pub fn step(&mut self, id: LocalId, kind: StepKind) -> Option<Move> {
        let mut local = self.local(id);
        let action = self.act(&mut local, kind)?;
        Some(Move { action, after: self.enter(local) })
    }

    /// Lets an event happen, and returns the position of its action.
    fn act(&mut self, local: &mut Local, kind: StepKind) -> Option<u32> {
        let (sent, _) = local.step(&mut self.agents, kind)?;
        let sent = sent.iter().map(|in_flight| (in_flight.arrival.node, in_flight.id as MessageId)).collect();
        let (steps, faults) = (smallvec![Step { node: local.node, kind }], FaultCount::default().after(kind));
        Some(self.actions.insert_full(Action { steps, faults, sent }).0 as u32)
    }

    /// A pending event that is no loss and no crash. It takes its message, if it has one, out of the inbox.
    fn react(&mut self, bare: BareId, inbox: &mut Inbox, kind: StepKind) -> BareMove {
        let position = inbox.iter().position(|one| self.agents.in_flight[*one].arrival.kind == kind);
        let (node, message) = (&self.bare[bare as usize], position.map(|position| inbox.remove(position)));
        if let Some(known) = node.known_move(kind, message) {
            return known;
        }
        let mut local = node.with_inbox(message.as_slice());
        let found = (self.act(&mut local, kind).expect("the event is pending"), self.bare(local));
        let node = &mut self.bare[bare as usize];
        match message.and_then(|message| node.fates.get_mut(&message)) {
            Some(Fate::Awaited(_, arrival)) => *arrival = Some(found),
            _ => node.own_events.push((kind, found)),
        }
        found
    }

    /// What can happen next in a local state, in a run that has had these faults. It may include bursts with too many. Of
    /// those that end alike, it has only the first.
    pub fn bursts(&mut self, id: LocalId, faults: FaultCount) -> Rc<Bursts> {
        let spent = match &self.known[id as usize].bursts {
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
        Rc::clone(self.known[id as usize].bursts.insert(Rc::new(found)))
    }

    /// The same with all bursts. Without pruning, every event is a burst of its own.
    pub fn all_bursts(&mut self, from: LocalId, spent: FaultCount) -> Bursts {
        let rules = self.agents.rules;
        let mut found = Bursts { spent, ..Bursts::default() };
        if let Some(reason) = &self.bare[self.locals[from as usize].0 as usize].failure {
            return Bursts { failure: Some(reason.to_string()), ..found };
        }
        let (mut seen, mut views, mut ticks) = (FxHashMap::default(), FxHashSet::default(), Vec::new());
        // Breadth first, so that the shortest way to each outcome comes first.
        let mut open = VecDeque::from([(0, self.locals[from as usize].clone(), Silent::default())]);
        while let Some((position, (bare, inbox), silent)) = open.pop_front() {
            self.is_too_large |= seen.len() > MOST_SILENT;
            if self.is_too_large {
                break;
            }
            let node @ Bare { local, .. } = &self.bare[bare as usize];
            if inbox.is_empty()
                && local.is_at_rest(rules)
                && views.insert(rules.strategy.fingerprint(&local.agent.value))
            {
                found.rests.push((silent, bare));
            }
            let mut events = local.events(&node.awaited(&inbox), rules, rules.order);
            node.suspicions.iter().for_each(|suspicion| events.push(*suspicion));
            for kind in &events {
                let mut inbox = Inbox::from_slice(&inbox);
                let (action, after) = self.react(bare, &mut inbox, *kind);
                // A failure ends a burst, so that the search comes to the nearest one first.
                let fails = self.bare[after as usize].failure.is_some();
                if !self.agents.pruned || fails || !self.actions[action as usize].sent.is_empty() {
                    let last = Move { action, after: self.join(after, inbox) };
                    self.add_with_losses(&mut found, silent, last);
                    continue;
                }
                let after = self.settle(after, &mut inbox);
                let new = seen.len() as u32 + 1;
                let to = *seen.entry((after, Inbox::from_slice(&inbox))).or_insert(new);
                if matches!(kind, StepKind::Timer(_)) {
                    ticks.push(((position, to), silent, action, after, Inbox::from_slice(&inbox)));
                }
                if to == new {
                    let last = self.trails.len() as u32;
                    self.trails.push((action, silent.last));
                    open.push_back((to, (after, inbox), Silent { length: silent.length + 1, last }));
                }
            }
        }
        // Timers can keep a node busy for ever without a message. As bursts, they make a cycle in the graph.
        for (_, silent, action, after, inbox) in on_cycles(ticks, |tick| tick.0).into_iter().flatten() {
            found.bursts.push((silent, Move { action, after: self.join(after, inbox) }));
        }
        // A node crashes before any event that would send nothing, because the crash would erase its effect.
        if rules.budget().crashes > spent.crashes {
            let crash = self.step(from, StepKind::Crash);
            found.bursts.extend(crash.map(|crash| (Silent::default(), crash)));
        }
        found
    }

    /// Adds a burst, and the same with every choice of losses that a run can still afford. A message that will be lost is lost when it is
    /// sent, because nobody can tell the difference.
    fn add_with_losses(&mut self, found: &mut Bursts, silent: Silent, whole: Move) {
        let (first, losses) = (found.bursts.len(), self.agents.rules.budget().losses - found.spent.losses);
        found.bursts.push((silent, whole));
        if losses == 0 {
            return;
        }
        for (_, message) in self.action(whole).sent.clone() {
            for known in first..found.bursts.len() {
                let (_, known) = found.bursts[known];
                if self.action(known).faults.losses < losses
                    && let Some((timeout, actions)) = self.lose(known.action, message)
                {
                    let after = self.expect(known.after, timeout);
                    found.bursts.extend(actions.map(|action| (silent, Move { action, after })));
                }
            }
        }
    }

    /// How a message of an action can be lost; `None` if the sender waits for no acknowledgement.
    fn lose(&mut self, whole: u32, message: MessageId) -> Option<Loss> {
        *self.losses.entry((whole, message)).or_insert_with(|| {
            let in_flight = Rc::clone(&self.agents.in_flight[message]);
            let timeout = in_flight.timeout(&mut self.agents)?.id as MessageId;
            let [mut lost, unacknowledged] = in_flight.losses().map(|loss| {
                let mut action = self.actions[whole as usize].clone();
                action.steps.push(loss);
                action.faults = action.faults.after(loss.kind);
                action
            });
            // The action may send an equal message, too.
            lost.sent.remove(lost.sent.iter().position(|(_, other)| *other == message)?);
            Some((timeout, [lost, unacknowledged].map(|action| self.actions.insert_full(action).0 as u32)))
        })
    }
}

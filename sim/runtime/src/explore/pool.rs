//! Stores each local state of a node once, so that a system state takes one small number per node.
//!
//! A local state is a [bare node](super::bare) and an inbox. Its key is the sum of their keys. So
//! the state after an event can be found without building its inbox: until it proves to be new, it
//! is only a [`Draft`]. Together with [batches](super::batch), that saves more than a third of the
//! time for a triangle with a loss and a crash.

mod bursts;

use std::ops::Range;
use std::rc::Rc;

use huddle_agent::Description;
use huddle_problem::model::ContainerId;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::{SmallVec, smallvec};

pub use self::bursts::{Burst, Bursts, MAX_SILENT, Silent};
use self::bursts::{Loss, Walk};
use super::agents::Agents;
use super::bare::{Arrival, Bare, BareId, Fate, MessageId};
use super::fairness::Alike;
use super::faults::FaultCount;
use super::key::{Described, Key};
use super::local::{Awaited, Local, Packed};
use super::table::Table;
use crate::schedule::{Step, StepKind};

/// Position of a local state in the pool.
pub type LocalId = u32;

/// Messages, each with its receiver.
type Sent = SmallVec<[(ContainerId, MessageId); 2]>;

/// An event at a node, and which of the messages that it sends are lost. Many local states have the
/// same.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Action {
    /// The event, and then the losses as steps at the receivers.
    pub steps: SmallVec<[Step; 1]>,
    /// The faults among these steps.
    pub faults: FaultCount,
    /// The messages that are in flight now.
    pub sent: Sent,
}

/// An action, and the local state after it.
#[derive(Clone, Copy)]
pub struct Move {
    action: u32,
    pub after: LocalId,
}

/// A local state that may not be stored yet.
#[derive(Clone)]
struct Draft {
    key: Key,
    bare: BareId,
    /// Its part of [`Pool::inboxes`]. The messages are in any order, and some may be spent.
    inbox: Range<usize>,
}

pub struct Pool<'a> {
    pub agents: Agents<'a>,
    /// Whether the strategy could describe every state so far.
    pub is_described: bool,
    /// Whether a node could do so much without sending anything that its bursts are incomplete.
    pub is_too_large: bool,
    bare: Vec<Bare>,
    bare_ids: FxHashMap<Packed, BareId>,
    /// By message, what it adds to the key of a local state.
    message_keys: Vec<Key>,
    pub locals: Vec<(BareId, SmallVec<[MessageId; 6]>)>,
    ids: Table<Key, LocalId>,
    /// The local states that the [keys](super::key::Keys) do not know yet.
    pub described: Described,
    /// By local state and message, the local state with that message in flight to it, too.
    expected: Table<u64, LocalId>,
    /// By local state.
    bursts: Vec<Option<Bursts>>,
    /// Ways to rest without a further message, and the node at rest. A local state has the shortest
    /// for each view that it can end with.
    pub rests: Vec<(Silent, BareId)>,
    actions: IndexSet<Action, FxBuildHasher>,
    /// The actions of silent steps, each with the position of the one before it.
    trails: Vec<(u32, u32)>,
    /// By action and message; `None` if the sender waits for no acknowledgement.
    losses: FxHashMap<(u32, MessageId), Option<Loss>>,
    /// What the last events of bursts do outside their nodes.
    outputs: IndexSet<(FaultCount, Sent), FxBuildHasher>,
    /// The messages of drafts.
    inboxes: Vec<MessageId>,
    /// The arrivals of the local state that was added last. The next one reuses the memory.
    arrivals: Vec<Arrival>,
    walk: Option<Box<Walk>>,
}

/// A key for a number, which differs for each `kind` of thing that is numbered.
fn key_of(kind: u64, number: usize) -> Key {
    let mut key = Description::default();
    key.words([kind, number as u64]);
    key.plain()
}

/// A key that no other pair has, since the factor is odd. It is never 0.
#[inline]
fn pair(id: LocalId, message: MessageId) -> u64 {
    (u64::from(message + 1) << 32 | u64::from(id))
        .wrapping_mul(0x9e37_79b9_7f4a_7c15)
        .rotate_left(28)
}

impl<'a> Pool<'a> {
    pub fn new(agents: Agents<'a>) -> Self {
        let (bare, bare_ids, message_keys, locals, ids, described, expected) = Default::default();
        let (bursts, rests, actions, trails, losses, outputs, inboxes) = Default::default();
        Self {
            agents,
            is_described: true,
            is_too_large: false,
            bare,
            bare_ids,
            message_keys,
            locals,
            ids,
            described,
            expected,
            bursts,
            rests,
            actions,
            trails,
            losses,
            outputs,
            inboxes,
            arrivals: Vec::new(),
            walk: None,
        }
    }

    /// A local state in full.
    pub fn local(&self, id: LocalId) -> Local {
        let (bare, inbox) = &self.locals[id as usize];
        let node = &self.bare[*bare as usize];
        let mut arrivals = Vec::new();
        node.list_arrivals(inbox, &mut arrivals);
        Local {
            inbox: node.awaited(&arrivals).cloned().collect(),
            ..node.local.clone()
        }
    }

    pub fn without_inbox(&self, bare: BareId) -> &Local {
        &self.bare[bare as usize].local
    }

    /// Whether the node in this local state is down for good.
    pub fn is_gone(&self, id: LocalId) -> bool {
        self.without_inbox(self.locals[id as usize].0)
            .is_gone(self.agents.rules)
    }

    /// Why the agent in this local state cannot go on.
    pub fn failure(&self, id: LocalId) -> Option<&str> {
        self.bare[self.locals[id as usize].0 as usize]
            .failure
            .as_deref()
    }

    /// The position of a local state, which is added if it is new.
    pub fn enter(&mut self, local: Local) -> LocalId {
        let first = self.inboxes.len();
        self.inboxes
            .extend(local.inbox().map(|in_flight| in_flight.id as MessageId));
        let bare = self.bare(local);
        let draft = self.draft(bare, first..self.inboxes.len());
        self.store(draft)
    }

    /// The position of a node without its inbox, which is added if it is new.
    fn bare(&mut self, local: Local) -> BareId {
        *self.bare_ids.entry(local.pack()).or_insert_with(|| {
            self.bare.push(Bare::new(
                local,
                key_of(0, self.bare.len()),
                self.agents.rules,
            ));
            self.bare.len() as BareId - 1
        })
    }

    /// The position of the local state of a draft, which is added if it is new.
    #[inline]
    fn store(&mut self, draft: Draft) -> LocalId {
        self.ids.get(draft.key).unwrap_or_else(|| self.add(draft))
    }

    #[inline(never)]
    fn add(&mut self, Draft { key, bare, inbox }: Draft) -> LocalId {
        let node = &self.bare[bare as usize];
        let arrivals = &mut self.arrivals;
        node.list_arrivals(&self.inboxes[inbox], arrivals);
        let description = node
            .local
            .describe(node.awaited(arrivals), self.agents.rules);
        self.is_described &= description.is_some();
        self.described
            .push(node.local.node, &description.unwrap_or_default());
        self.ids.add(key, self.locals.len() as LocalId);
        self.locals
            .push((bare, arrivals.iter().map(|(_, message)| *message).collect()));
        self.bursts.push(None);
        self.locals.len() as LocalId - 1
    }

    /// A stored local state, perhaps with one more message in flight to it.
    fn draft_of(&mut self, id: LocalId, message: Option<MessageId>) -> Draft {
        let (bare, inbox) = &self.locals[id as usize];
        let first = self.inboxes.len();
        self.inboxes.extend(inbox.iter().copied().chain(message));
        self.draft(*bare, first..self.inboxes.len())
    }

    /// The local state of a bare node with those of these messages that still have an effect.
    #[inline(always)]
    fn draft(&mut self, mut bare: BareId, mut inbox: Range<usize>) -> Draft {
        loop {
            match self.bare[bare as usize]
                .key_with(&self.inboxes[inbox.clone()], &self.message_keys)
            {
                Some(key) => return Draft { key, bare, inbox },
                None => (bare, inbox) = self.absorb(bare, inbox),
            }
        }
    }

    /// Lets a node absorb the messages that have no effect any more. Returns the node afterwards,
    /// and the other messages.
    #[inline(never)]
    fn absorb(&mut self, mut bare: BareId, inbox: Range<usize>) -> (BareId, Range<usize>) {
        let first = self.inboxes.len();
        self.inboxes.extend_from_within(inbox);
        self.inboxes[first..].sort();
        let mut position = first;
        while let Some(&message) = self.inboxes.get(position) {
            match self.bare[bare as usize].fate(message) {
                None => self.find_fate(bare, message),
                Some(Fate::Awaited) => position += 1,
                Some(Fate::Spent) => _ = self.inboxes.remove(position),
                Some(Fate::Absorbed(after)) => {
                    self.inboxes.remove(position);
                    // The other messages may have another fate at a changed node.
                    bare = after;
                    position = first;
                }
            }
        }
        (bare, first..position)
    }

    fn find_fate(&mut self, bare: BareId, message: MessageId) {
        self.message_keys
            .extend((self.message_keys.len()..=message as usize).map(|new| key_of(1, new)));
        let mut local = self.without_inbox(bare).clone();
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        local.expect(&mut self.agents, in_flight);
        let fate = match local.inbox.pop() {
            Some(awaited) => {
                self.bare[bare as usize].add_arrival(awaited);
                Fate::Awaited
            }
            None => Some(self.bare(local))
                .filter(|after| *after != bare)
                .map_or(Fate::Spent, Fate::Absorbed),
        };
        self.bare[bare as usize].add_fate(message, fate);
    }

    #[inline]
    pub fn action(&self, of: Move) -> &Action {
        &self.actions[of.action as usize]
    }

    /// The messages to one node, and whether a burst leaves them as they are. `before` and `after`
    /// are the local states of that node.
    pub fn waiting(
        &self,
        [before, after]: [LocalId; 2],
        steps: &[Step],
        last: Move,
    ) -> Vec<(Alike, bool)> {
        let [before, after] = [before, after].map(|local| self.local(local));
        let is_left = |one: &Awaited| {
            // A copy of the message must not be taken for the message itself.
            let is_sent = self
                .action(last)
                .sent
                .iter()
                .any(|(_, sent)| u64::from(*sent) == one.in_flight.id);
            let is_same = |it: &Awaited| {
                it.in_flight.id == one.in_flight.id && it.effect.plain() == one.effect.plain()
            };
            !is_sent && !steps.contains(&one.in_flight.arrival) && after.inbox.iter().any(is_same)
        };
        let alike = before
            .inbox
            .chunk_by(|one, other| one.effect.plain() == other.effect.plain());
        alike
            .map(|all| {
                (
                    (before.node, all[0].effect.plain()),
                    all.iter().all(is_left),
                )
            })
            .collect()
    }

    /// The local state with one more message in flight to the node.
    #[inline(always)]
    pub fn expect(&mut self, id: LocalId, message: MessageId) -> LocalId {
        let key = pair(id, message);
        self.expected
            .get(key)
            .unwrap_or_else(|| self.expect_anew(id, message, key))
    }

    #[inline(never)]
    fn expect_anew(&mut self, id: LocalId, message: MessageId, key: u64) -> LocalId {
        let draft = self.draft_of(id, Some(message));
        let after = self.store(draft);
        self.expected.add(key, after);
        after
    }

    /// An event in which no message is lost; `None` if it cannot happen in this state.
    pub fn step(&mut self, id: LocalId, kind: StepKind) -> Option<Move> {
        let mut local = self.local(id);
        let action = self.act(&mut local, kind)?;
        Some(Move {
            action,
            after: self.enter(local),
        })
    }

    /// Lets an event happen, and returns the position of its action.
    fn act(&mut self, local: &mut Local, kind: StepKind) -> Option<u32> {
        let (sent, _) = local.step(&mut self.agents, kind)?;
        let sent = sent
            .iter()
            .map(|in_flight| (in_flight.arrival.node, in_flight.id as MessageId))
            .collect();
        let steps = smallvec![Step {
            node: local.node,
            kind
        }];
        let faults = FaultCount::default().after(kind);
        Some(
            self.actions
                .insert_full(Action {
                    steps,
                    faults,
                    sent,
                })
                .0 as u32,
        )
    }
}

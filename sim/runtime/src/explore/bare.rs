//! A *bare* node is a local state without its inbox.
//!
//! Most local states differ only in their inboxes: a triangle with a loss and a crash has 350,000,
//! but only 9,000 bare nodes. So what becomes of a message, and what an event does, are remembered
//! here.

use std::hint::select_unpredictable;
use std::ops::Range;

use huddle_agent::Inspect;
use rustc_hash::FxHashMap;

use super::agents::Rules;
use super::key::Key;
use super::local::{Awaited, Local};
use crate::schedule::StepKind;

/// Position of a bare node in the pool.
pub type BareId = u32;

/// The number of a message in flight.
pub type MessageId = u32;

/// The position of an arrival among the events of a bare node, and its message.
pub type Arrival = (u32, MessageId);

/// What becomes of a message in flight to a bare node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    /// It has no effect any more.
    Spent,
    /// It waits in the inbox.
    Awaited,
    /// It only changes the node's bookkeeping. This is the node afterwards.
    Absorbed(BareId),
}

/// Only the first messages get [short fates](Bare::short_fates). Without a limit, these could take
/// more memory than the nodes.
const MAX_SHORT_FATES: usize = 2_048;

/// Something that can happen to a bare node.
pub struct Event {
    pub kind: StepKind,
    /// The message that arrives.
    pub awaited: Option<Awaited>,
}

/// What an event does to a bare node.
#[derive(Clone, Copy)]
pub struct BareMove {
    pub action: u32,
    pub after: BareId,
    pub kind: MoveKind,
}

/// Whether an event ends a burst.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MoveKind {
    /// Other nodes notice nothing, so the burst goes on.
    Silent,
    /// A silent timer. It can be part of a cycle.
    Tick,
    /// The burst ends. Events that send the same messages and have the same faults have the same
    /// number here.
    Sent(u32),
}

/// A bare node, and what is known of it.
#[repr(C, align(64))]
pub struct Bare {
    /// The key of its local state with an empty inbox.
    key: Key,
    /// Two bits for each message: 1 if it is spent, 2 if it is awaited, and else 0.
    short_fates: Vec<u8>,
    /// By event, what it does, once it has been tried.
    pub moves: Vec<Option<BareMove>>,
    /// By awaited message, the position of its arrival among the events.
    positions: FxHashMap<MessageId, u32>,
    /// The positions of all arrivals. They are in the order of [`Local::inbox`].
    pub arrivals: Range<usize>,
    /// A copy from `local`, which lies in another cache line.
    pub is_down: bool,
    /// The fates that are not among the short ones.
    other_fates: FxHashMap<MessageId, Fate>,
    /// In the order in which they are tried: its start and timers, arrivals, and wrong suspicions.
    pub events: Vec<Event>,
    /// Why its agent cannot go on.
    pub failure: Option<Box<str>>,
    pub local: Local,
}

impl Bare {
    pub fn new(mut local: Local, key: Key, rules: &Rules<'_>) -> Self {
        local.inbox = Vec::new();
        let own = local.events(rules, rules.order);
        let arrivals = own.len()..own.len();
        let kinds = own.into_iter().chain(local.suspicions(rules));
        let events = Vec::from_iter(kinds.map(|kind| Event {
            kind,
            awaited: None,
        }));
        let failure = rules.strategy.failure(&local.agent.value).map(Box::from);
        let moves = vec![None; events.len()];
        let is_down = local.is_down;
        let (short_fates, positions, other_fates) = Default::default();
        Self {
            key,
            short_fates,
            moves,
            positions,
            arrivals,
            is_down,
            other_fates,
            events,
            failure,
            local,
        }
    }

    /// What becomes of a message; `None` if that is not known yet.
    #[inline(always)]
    pub fn fate(&self, message: MessageId) -> Option<Fate> {
        match self
            .short_fates
            .get(message as usize / 4)
            .map_or(0, |four| four >> (message % 4 * 2) & 3)
        {
            0 => self.other_fates.get(&message).copied(),
            bits => Some(select_unpredictable(bits == 1, Fate::Spent, Fate::Awaited)),
        }
    }

    pub fn add_fate(&mut self, message: MessageId, fate: Fate) {
        if let (index @ ..MAX_SHORT_FATES, Fate::Spent | Fate::Awaited) = (message as usize, fate) {
            self.short_fates
                .resize(self.short_fates.len().max(index / 4 + 1), 0);
            self.short_fates[index / 4] |=
                if fate == Fate::Spent { 1 } else { 2 } << (index % 4 * 2);
        } else {
            self.other_fates.insert(message, fate);
        }
    }

    /// Adds the arrival of a message to the events.
    pub fn add_arrival(&mut self, awaited: Awaited) {
        let is_before = |other: &Event| {
            other
                .awaited
                .as_ref()
                .is_some_and(|it| it.compare(&awaited).is_le())
        };
        let position =
            self.arrivals.start + self.events[self.arrivals.clone()].partition_point(is_before);
        for other in self.positions.values_mut() {
            *other += u32::from(*other as usize >= position);
        }
        self.positions
            .insert(awaited.in_flight.id as MessageId, position as u32);
        self.events.insert(
            position,
            Event {
                kind: awaited.in_flight.arrival.kind,
                awaited: Some(awaited),
            },
        );
        self.moves.insert(position, None);
        self.arrivals.end += 1;
    }

    /// Lists the arrivals of those messages that are not spent, in the order of the events. The
    /// fates of all must be known.
    #[inline]
    pub fn list_arrivals(&self, inbox: &[MessageId], arrivals: &mut Vec<Arrival>) {
        arrivals.clear();
        for message in inbox {
            if let Some(position) = self.positions.get(message) {
                arrivals.push((*position, *message));
            }
        }
        arrivals.sort_by_key(|(position, _)| *position);
    }

    pub fn awaited(&self, arrivals: &[Arrival]) -> impl Iterator<Item = &Awaited> + Clone {
        arrivals
            .iter()
            .filter_map(|(position, _)| self.events[*position as usize].awaited.as_ref())
    }

    /// The key of the local state with these messages: the sum of the node's key and the `keys` of
    /// those that are not spent. `None` if one of them changes the node, or if its fate is not
    /// known yet.
    #[inline(always)]
    pub fn key_with(&self, inbox: &[MessageId], keys: &[Key]) -> Option<Key> {
        let mut sum = self.key;
        for &message in inbox {
            let fate = self
                .fate(message)
                .filter(|fate| !matches!(fate, Fate::Absorbed(_)))?;
            // With a mask, there is no branch to mispredict.
            sum = sum.wrapping_add(
                keys[message as usize] & Key::from(fate == Fate::Awaited).wrapping_neg(),
            );
        }
        Some(sum)
    }
}

//! A *bare* node is a local state without its inbox.
//!
//! Most local states differ only in their inboxes: a triangle with a loss and a crash has 350,000, but only 9,000 bare nodes. So what
//! becomes of a message, and what an event does, are remembered here.

use std::hint::select_unpredictable;
use std::ops::Range;

use huddle_agent::Insight;
use huddle_problem::order::Order;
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
#[derive(Clone, Copy)]
pub enum Fate {
    /// It has no effect any more.
    Spent,
    /// It waits in the inbox. This is the position of its arrival among the events.
    Awaited(u32),
    /// It only changes the node's bookkeeping. This is the node afterwards.
    Absorbed(BareId),
}

/// Something that can happen to a bare node.
pub struct Event {
    pub kind: StepKind,
    /// The message that arrives.
    pub awaited: Option<Awaited>,
    /// What it does, once it has been tried.
    pub known: Option<BareMove>,
}

/// What an event does to a bare node.
#[derive(Clone, Copy)]
pub struct BareMove {
    pub action: u32,
    pub after: BareId,
    /// Events that send the same messages and have the same faults have the same number here; `None` if the burst goes on.
    pub output: Option<u32>,
}

/// A bare node, and what is known of it. What every step reads comes first, in one cache line.
#[repr(C, align(64))]
pub struct Bare {
    /// The key of its local state with an empty inbox.
    key: Key,
    pub fates: FxHashMap<MessageId, Fate>,
    /// The positions of the arrivals among the events. They are in the order of [`Local::inbox`].
    pub arrivals: Range<usize>,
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
        let (arrivals, kinds) = (own.len()..own.len(), own.into_iter().chain(local.suspicions(rules)));
        let events = kinds.map(|kind| Event { kind, awaited: None, known: None }).collect();
        let failure = rules.strategy.failure(&local.agent.value).map(Box::from);
        Self { key, fates: FxHashMap::default(), arrivals, events, failure, local }
    }

    /// Adds the arrival of a message to the events, and returns its position.
    pub fn add_arrival(&mut self, awaited: Awaited) -> u32 {
        let is_before = |other: &Event| other.awaited.as_ref().is_some_and(|it| it.compare(&awaited).is_le());
        let position = self.arrivals.start + self.events[self.arrivals.clone()].partition_point(is_before);
        let kind = awaited.in_flight.arrival.kind;
        self.events.insert(position, Event { kind, awaited: Some(awaited), known: None });
        self.arrivals.end += 1;
        for fate in self.fates.values_mut() {
            if let Fate::Awaited(other) = fate {
                *other += u32::from(*other as usize >= position);
            }
        }
        position as u32
    }

    /// Lists the arrivals of those messages that are not spent, in the order of the events. The fates of all must be known.
    #[inline]
    pub fn list_arrivals(&self, inbox: &[MessageId], arrivals: &mut Vec<Arrival>) {
        arrivals.clear();
        for message in inbox {
            if let Fate::Awaited(position) = self.fates[message] {
                arrivals.push((position, *message));
            }
        }
        arrivals.order_by_key(|(position, _)| *position);
    }

    pub fn awaited(&self, arrivals: &[Arrival]) -> impl Iterator<Item = &Awaited> + Clone {
        arrivals.iter().filter_map(|(position, _)| self.events[*position as usize].awaited.as_ref())
    }

    /// The key of the local state with these messages: the sum of the node's key and the `keys` of those that are not spent. `None` if one
    /// of them changes the node, or if its fate is not known yet.
    #[inline(always)]
    pub fn key_with(&self, inbox: &[MessageId], keys: &[Key]) -> Option<Key> {
        let mut sum = self.key;
        for message in inbox {
            let fate = self.fates.get(message).filter(|fate| !matches!(fate, Fate::Absorbed(_)))?;
            sum = sum.wrapping_add(select_unpredictable(
                matches!(fate, Fate::Spent),
                0,
                keys[*message as usize],
            ));
        }
        Some(sum)
    }
}

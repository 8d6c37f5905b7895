//! A *bare* node is a local state without its inbox.
//!
//! Most local states differ only in their inboxes: a triangle with a loss and a crash has 350,000,
//! but only 9,000 bare nodes. So what becomes of a message, and what an event does, are memoised
//! per bare node.

use huddle_problem::model::order::OrderSlice;
use huddle_protocol::Protocol;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::{ActionId, MessageId};
use crate::agents::Rules;
use crate::local::{LocalState, Queued};
use huddle_runtime::schedule::StepKind;

/// Position of a bare node in the pool.
pub type BareId = u32;

/// What becomes of a message in flight to a bare node.
pub enum Fate {
    /// It can never have an effect, and is dropped.
    Spent,
    /// It only changes the node's bookkeeping, so it is taken at once. This is the node afterwards.
    Absorbed(BareId),
    /// It waits in the inbox.
    Queued(Queued),
}

/// Something that can happen to a bare node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Event {
    /// A start, a restart, a timer or a false suspicion.
    Spontaneous(StepKind),
    Arrival(MessageId),
}

/// What an event does to a bare node.
#[derive(Clone, Copy)]
pub struct Reaction {
    pub action: ActionId,
    pub after: BareId,
    pub visibility: Visibility,
}

/// Whether other nodes can notice an event.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Visibility {
    Invisible,
    /// Invisible, and a timer. Only these can form a cycle, since the others use something up.
    InvisibleTimer,
    /// Events that send the same messages and have the same faults have the same number here.
    Visible(u32),
}

pub struct BareNode {
    /// Its inbox is empty.
    pub local: LocalState,
    /// Its pending start, restart and timers.
    pub pending: SmallVec<StepKind, 8>,
    /// The false suspicions that it can have.
    pub suspicions: Vec<StepKind>,
    /// Why its agent cannot go on.
    pub failure: Option<String>,
    pub fates: FxHashMap<MessageId, Fate>,
    pub reactions: FxHashMap<Event, Reaction>,
}

impl BareNode {
    pub fn new(mut local: LocalState, rules: &Rules<'_>) -> Self {
        local.inbox = Vec::new();
        Self {
            pending: local.events(rules, rules.order),
            suspicions: local.suspicions(rules),
            failure: rules.strategy.failure(&local.agent.value),
            fates: FxHashMap::default(),
            reactions: FxHashMap::default(),
            local,
        }
    }

    /// These messages in the order of [`LocalState::inbox`]. All must be known to be queued.
    pub fn inbox(&self, messages: &[MessageId]) -> SmallVec<&Queued, 8> {
        let queued = |message| match &self.fates[message] {
            Fate::Queued(queued) => queued,
            Fate::Spent | Fate::Absorbed(_) => unreachable!("inboxes are normalised"),
        };
        let mut inbox: SmallVec<&Queued, 8> = messages.iter().map(queued).collect();
        inbox.order_by(|one, other| one.compare(other));
        inbox
    }

    /// The whole local state with these messages in its inbox.
    pub fn with_inbox(&self, messages: &[MessageId]) -> LocalState {
        LocalState {
            inbox: self.inbox(messages).into_iter().cloned().collect(),
            ..self.local.clone()
        }
    }
}

//! Faults in explored runs.
//!
//! The number of faults in one run is limited. What follows from a fault is not limited: the
//! time-out that retransmits a lost message, the moment at which a neighbour notices a crash, and
//! the probe by which a node that was falsely suspected is found again. They happen at any
//! later time, and always happen.

pub use huddle_problem::faults::FaultBudget;
use huddle_protocol::AnyValue;

use super::key::Key;
use huddle_runtime::schedule::StepKind;

/// The faults of a run so far.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct FaultCount {
    /// Messages and acknowledgements lost.
    pub losses: u8,
    pub crashes: u8,
    pub false_alarms: u8,
}

impl FaultCount {
    /// The count after one more event.
    pub fn after(mut self, event: StepKind) -> Self {
        let count = match event {
            StepKind::Loss { .. } | StepKind::Unacknowledged { .. } => &mut self.losses,
            StepKind::Crash => &mut self.crashes,
            StepKind::Suspicion { .. } => &mut self.false_alarms,
            _ => return self,
        };
        *count = count.saturating_add(1);
        self
    }

    pub fn plus(self, other: Self) -> Self {
        Self {
            losses: self.losses.saturating_add(other.losses),
            crashes: self.crashes.saturating_add(other.crashes),
            false_alarms: self.false_alarms.saturating_add(other.false_alarms),
        }
    }

    /// Of each kind, the smaller number.
    pub fn least(self, other: Self) -> Self {
        Self {
            losses: self.losses.min(other.losses),
            crashes: self.crashes.min(other.crashes),
            false_alarms: self.false_alarms.min(other.false_alarms),
        }
    }

    pub fn fits(self, most: FaultBudget) -> bool {
        self.losses <= most.losses
            && self.crashes <= most.crashes
            && self.false_alarms <= most.false_alarms
    }

    /// The key of a state that was reached with these faults. A cycle must not use up the same
    /// faults again and again.
    pub fn key_of(self, nodes: Key) -> Key {
        nodes
            ^ Key::from(u32::from_le_bytes([
                self.losses,
                self.crashes,
                self.false_alarms,
                0,
            ]))
    }
}

/// The faults to explore, and the signals by which nodes learn of them.
pub struct Faults {
    pub budget: FaultBudget,
    /// Tells the sender of a lost message to retransmit it; `None` if it does not wait for an
    /// acknowledgement.
    pub overdue: fn(&AnyValue) -> Option<AnyValue>,
    /// Whether two messages on one link are copies of the same packet, or time-outs of the same
    /// packet.
    pub is_copy: fn(&AnyValue, &AnyValue) -> bool,
    /// Tells a neighbour that this incarnation of a node has crashed.
    pub crashed: fn(u16) -> AnyValue,
    /// The incarnation in such a signal; `None` for anything else.
    pub crash_in: fn(&AnyValue) -> Option<u16>,
    /// Makes a node suspect a neighbour.
    pub suspicion: AnyValue,
    /// Makes a living node probe a neighbour that has suspected it.
    pub suspected: AnyValue,
}

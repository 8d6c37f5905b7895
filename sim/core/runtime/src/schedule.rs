//! Schedules: the events of one run in order, without times.
//!
//! `huddle check` writes a schedule for each counterexample, and a replay turns it into a run with
//! a full recording. In a file it is YAML with one step per line, explained in a comment:
//!
//! ```text
//! - {node: "A", start: true}            # 1. A starts; sends to B
//! - {node: "B", from: "A", message: 1}  # 2. B hears A (message 1)
//! ```
//!
//! A schedule only fits the scenario and the strategy that it was written for: others send
//! different messages.

mod error;
mod file;

use std::sync::Arc;

use huddle_problem::model::{Components, Container, ContainerId, Instance};
use huddle_problem::plan::Plan;
use huddle_protocol::Timer;

use huddle_problem::faults::FaultBudget;
use huddle_problem::faults::surviving_problem;

pub use error::{ScheduleError, StepError};

/// An event at a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum StepKind {
    /// It starts by itself.
    Start,
    /// A timer that it set expires.
    Timer(Timer),
    /// A message arrives.
    Delivery {
        /// Position of the sender among the node's neighbours.
        neighbour: u32,
        /// Number of the message on its directed link, from 1.
        number: u32,
    },
    /// A message in flight to it is lost.
    Loss {
        /// Position of the sender among the node's neighbours.
        neighbour: u32,
        /// Number of the message on its directed link, from 1.
        number: u32,
    },
    /// The acknowledgement of a message in flight to it will be lost, so that the sender
    /// retransmits the message.
    Unacknowledged {
        /// Position of the sender among the node's neighbours.
        neighbour: u32,
        /// Number of the message on its directed link, from 1.
        number: u32,
    },
    /// A message that it sent was not acknowledged in time, so it retransmits the message.
    Timeout {
        /// Position of the receiver among the node's neighbours.
        neighbour: u32,
        /// Number of the message on its directed link, from 1.
        number: u32,
    },
    /// It notices that a neighbour has crashed.
    Detection {
        /// Position of the crashed node among the node's neighbours.
        neighbour: u32,
        /// Which of its incarnations ended, from 1.
        incarnation: u32,
    },
    /// It falsely suspects a neighbour.
    Suspicion {
        /// Position of the neighbour among the node's neighbours.
        neighbour: u32,
    },
    /// It probes a neighbour that has suspected it, and is found again.
    Probe {
        /// Position of the neighbour among the node's neighbours.
        neighbour: u32,
    },
    /// It crashes.
    Crash,
    /// It restarts after a crash, without memory.
    Restart,
}

impl StepKind {
    /// Whether the network or a node fails here.
    pub fn is_fault(self) -> bool {
        matches!(
            self,
            Self::Loss { .. } | Self::Unacknowledged { .. } | Self::Suspicion { .. } | Self::Crash
        )
    }

    /// The position of the neighbour that it is about, if there is one.
    pub fn neighbour(self) -> Option<u32> {
        match self {
            Self::Delivery { neighbour, .. }
            | Self::Loss { neighbour, .. }
            | Self::Unacknowledged { neighbour, .. }
            | Self::Timeout { neighbour, .. }
            | Self::Detection { neighbour, .. }
            | Self::Suspicion { neighbour }
            | Self::Probe { neighbour } => Some(neighbour),
            Self::Start | Self::Timer(_) | Self::Crash | Self::Restart => None,
        }
    }

    /// The number of the timer, message or incarnation that it is about; 0 if there is none.
    pub fn number(self) -> u32 {
        match self {
            Self::Timer(Timer(number))
            | Self::Delivery { number, .. }
            | Self::Loss { number, .. }
            | Self::Unacknowledged { number, .. }
            | Self::Timeout { number, .. }
            | Self::Detection {
                incarnation: number,
                ..
            } => number,
            _ => 0,
        }
    }
}

/// One step of a schedule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Step {
    /// Where the event happens; for a message, its receiver.
    pub node: ContainerId,
    /// Neighbours in it are positions among those of `node`.
    pub kind: StepKind,
}

impl Step {
    /// The name of the node, and that of the neighbour that the event is about, which is empty if
    /// there is none.
    /// The name of its node, and that of the neighbour, if it has one.
    pub fn names(self, container: &Container) -> (&str, &str) {
        let neighbour = self
            .kind
            .neighbour()
            .map(|position| container.neighbours(self.node)[position as usize]);
        (
            container.name(self.node),
            neighbour.map_or("", |neighbour| container.name(neighbour)),
        )
    }

    /// What happens, for people.
    pub fn in_words(self, container: &Container) -> String {
        let (name, other) = self.names(container);
        let number = self.kind.number();
        match self.kind {
            StepKind::Start => format!("{name} starts"),
            StepKind::Timer(_) => format!("{name}'s timer {number} expires"),
            StepKind::Delivery { .. } => format!("{name} hears {other} (message {number})"),
            StepKind::Loss { .. } => {
                format!("the message from {other} to {name} (message {number}) is lost")
            }
            StepKind::Unacknowledged { .. } => {
                format!("{name}'s acknowledgement to {other} (of message {number}) will be lost")
            }
            StepKind::Timeout { .. } => {
                format!("{name} has received no acknowledgement from {other} (of message {number})")
            }
            StepKind::Detection { .. } => format!("{name} notices that {other} has crashed"),
            StepKind::Suspicion { .. } => {
                format!("{name} falsely suspects {other}")
            }
            StepKind::Probe { .. } => format!("{name} probes {other}"),
            StepKind::Crash => format!("{name} crashes"),
            StepKind::Restart => format!("{name} restarts without memory"),
        }
    }
}

/// A schedule for a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Replay {
    /// The scenario's name.
    pub scenario: String,
    /// The strategy's name.
    pub strategy: String,
    /// In the order in which they are taken.
    pub steps: Vec<Step>,
    /// For a run that ends in a cycle: the numbers of steps after which each round begins, and the
    /// last one ends. Otherwise empty.
    pub rounds: Vec<usize>,
    /// One line of explanation for each step; may be empty.
    pub trace: Vec<String>,
    /// Whether nodes use resilient gossip, as in runs with faults. Message numbers depend on it.
    pub resilient: bool,
}

impl Replay {
    /// A schedule for a plan.
    pub fn new(plan: &Plan, steps: Vec<Step>, rounds: Vec<usize>, trace: Vec<String>) -> Self {
        let scenario = plan.name.clone();
        let strategy = plan.bidding.strategy.clone();
        Self {
            scenario,
            strategy,
            steps,
            rounds,
            trace,
            resilient: false,
        }
    }

    /// The nodes that are up after the last step, and the problem that has only these.
    pub fn judged(&self, problem: &Arc<Instance>) -> (Components, Arc<Instance>) {
        let count = |node, kind| {
            self.steps
                .iter()
                .filter(|step| **step == Step { node, kind })
                .count()
        };
        let is_up = |node| count(node, StepKind::Crash) <= count(node, StepKind::Restart);
        surviving_problem(problem, is_up, |_| true)
    }

    /// The faults that a replay must allow.
    pub fn faults(&self) -> FaultBudget {
        let restarts = self.steps.iter().any(|step| step.kind == StepKind::Restart);
        FaultBudget {
            losses: u8::MAX,
            crashes: u8::MAX,
            restarts,
            false_alarms: u8::MAX,
        }
    }

    /// Number of messages delivered.
    pub fn deliveries(&self) -> usize {
        self.steps
            .iter()
            .filter(|step| matches!(step.kind, StepKind::Delivery { .. }))
            .count()
    }
}

//! Why a schedule cannot be read or replayed. Names from the file are escaped, since they end up on
//! a terminal.

use huddle_problem::diagnostic::escaped;
use itertools::Itertools;

use super::Step;
use super::file::VERSION;

/// What is wrong with a schedule.
#[derive(Debug, thiserror::Error)]
pub enum ScheduleError {
    /// The text is not YAML, or has other keys than a schedule.
    #[error("{}", .0.to_string().lines().map(escaped).join("\n"))]
    Syntax(serde_yaml::Error),
    /// The file has a version of the format that this build cannot read.
    #[error(
        "version {0} is unknown; expected version {VERSION}. A later release of Huddle may read it"
    )]
    UnknownVersion(u32),
    /// The schedule was written for another scenario or strategy.
    #[error("it is for the {key} `{}`, not `{expected}`", escaped(.found))]
    OtherPlan {
        /// `scenario` or `strategy`.
        key: &'static str,
        /// The name in the file.
        found: String,
        /// The name in the plan.
        expected: String,
    },
    /// The rounds of a cycle do not lie within the steps.
    #[error("`rounds` must be ascending and at most {steps}, the number of steps")]
    InvalidRounds {
        /// The length of the schedule.
        steps: usize,
    },
    /// One step is wrong.
    #[error("step {number}: {error}")]
    Step {
        /// Counted from 1, as in the comments of the file.
        number: usize,
        /// What is wrong with it.
        error: StepError,
    },
}

/// What is wrong with one step of a schedule.
#[derive(Clone, Debug, thiserror::Error)]
pub enum StepError {
    /// It names a node that the container does not have.
    #[error("the container has no node `{}`", escaped(.0))]
    UnknownNode(String),
    /// It needs a link that the container does not have.
    #[error("`{}` is not a neighbour of `{}`", escaped(.other), escaped(.node))]
    NotANeighbour {
        /// The node that takes the step.
        node: String,
        /// The other end of the missing link.
        other: String,
    },
    /// Its keys describe no event.
    #[error(
        "beside `node`, a step needs one of `start: true`, `timer: N`, `from` with `message`, \
         `from` with `message` and `lost: true`, `from` with `unacknowledged`, `to` with \
         `timeout`, `notices` with `incarnation`, `suspects`, `probes`, `crash: true`, `restart: \
         true`"
    )]
    InvalidKeys,
    /// Its event cannot happen after the steps before it.
    #[error(
        "{explanation}; the schedule does not fit the strategy as it is, with these options. \
         `huddle check` finds a new one"
    )]
    NotEnabled {
        /// The step that was to be replayed.
        step: Step,
        /// Why it cannot happen, with the names of the nodes.
        explanation: String,
    },
}

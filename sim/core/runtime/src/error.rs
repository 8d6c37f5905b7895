//! Why a run, a replay or a check ends without a result.

use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{MILLISECOND, Nanos, Plan};

use crate::checkpoints::CheckpointError;
use crate::peers::PeerError;
use crate::schedule::{Replay, ScheduleError, Step};
use crate::unsupported::Unsupported;
use huddle_problem::faults::FaultError;

/// Why a runtime has no result. A run that reaches a limit or is cancelled is not an error: its
/// outcome says so.
#[derive(Debug, thiserror::Error)]
pub enum RuntimeError {
    /// The plan asks for something that its strategy, its runtime or the model checker cannot do.
    #[error(transparent)]
    Unsupported(#[from] Unsupported),
    /// The plan's faults cannot be simulated.
    #[error(transparent)]
    Faults(#[from] FaultError),
    /// The schedule to replay does not fit the plan.
    #[error(transparent)]
    Schedule(#[from] ScheduleError),
    /// An agent reported that it cannot go on.
    #[error(transparent)]
    AgentFailed(#[from] Box<AgentFailure>),
    /// An agent panicked in a live run. In simulated time, the panic reaches the caller.
    #[error("the agent of node {node} panicked: {message}")]
    AgentPanicked {
        /// The name of the node.
        node: String,
        /// The payload of the panic, if it is a string.
        message: String,
    },
    /// An observer has failed, or the files that it records into cannot be written.
    #[error(transparent)]
    Observer(#[from] io::Error),
    /// The operating system refused a thread or an event loop for a live run.
    #[error("cannot start the live runtime: {0}")]
    Spawn(io::Error),
    /// Another process of the run is lost.
    #[error(transparent)]
    Peer(#[from] PeerError),
    /// A checkpoint cannot be written or resumed.
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
}

impl RuntimeError {
    /// Whether the cause lies in the input, so that trying again with the same input is of no use.
    pub fn is_invalid_input(&self) -> bool {
        match self {
            Self::Unsupported(_)
            | Self::Faults(_)
            | Self::Schedule(_)
            | Self::Checkpoint(CheckpointError::Inconsistent { .. }) => true,
            Self::Observer(error) | Self::Checkpoint(CheckpointError::Io(error)) => {
                error.kind() == io::ErrorKind::InvalidInput
            }
            Self::AgentFailed(_)
            | Self::AgentPanicked { .. }
            | Self::Spawn(_)
            | Self::Peer(_)
            | Self::Checkpoint(CheckpointError::Damaged { .. }) => false,
        }
    }
}

/// For callers that write files as they run. `io::Error::downcast` returns the original error,
/// except that the observer's own error is passed on as it is.
impl From<RuntimeError> for io::Error {
    fn from(error: RuntimeError) -> Self {
        match error {
            RuntimeError::Observer(error) => error,
            error if error.is_invalid_input() => Self::new(io::ErrorKind::InvalidInput, error),
            error => Self::other(error),
        }
    }
}

/// An agent could not go on, as [`Protocol::failure`](huddle_protocol::Protocol::failure) says.
#[derive(Debug, thiserror::Error)]
#[error(
    "`{strategy}` failed at node `{node}` after {} ms: {reason}",
    *.at as f64 / MILLISECOND as f64
)]
pub struct AgentFailure {
    /// The scenario's name.
    pub scenario: String,
    /// The strategy's name.
    pub strategy: String,
    /// The name of the node.
    pub node: String,
    /// Time since the start of the run.
    pub at: Nanos,
    /// The strategy's own explanation.
    pub reason: String,
    /// The text of a schedule that leads to it. `None` if there were too many events, or faults
    /// that no schedule can have.
    pub schedule: Option<String>,
}

impl AgentFailure {
    /// The failure of a node after these steps.
    pub fn error(
        plan: &Plan,
        (node, at): (ContainerId, Nanos),
        reason: String,
        steps: Option<Vec<Step>>,
    ) -> RuntimeError {
        let container = &plan.instance.container;
        let scenario = plan.name.clone();
        let strategy = plan.bidding.strategy.clone();
        let node = container.name(node).to_owned();
        let remark = format!(
            "`{node}` fails in the last step. To replay it: huddle run SCENARIO --schedule FILE"
        );
        let write =
            |steps| Replay::new(plan, steps, Vec::new(), Vec::new()).write(container, &remark);
        let schedule = steps.map(write);
        RuntimeError::AgentFailed(Box::new(Self {
            scenario,
            strategy,
            node,
            at,
            reason,
            schedule,
        }))
    }
}

//! Why the faults of a plan cannot be simulated.

use super::churn::{MAX_CUT_OFF, MAX_GENERATED};

/// Why a plan has no [`FaultTimeline`](super::FaultTimeline).
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum FaultError {
    /// Churn generates too many faults.
    #[error("`events` generate more than {MAX_GENERATED} events; use a lower rate")]
    TooManyEvents,
    /// Churn generates partitions with too many nodes in total.
    #[error("`events` put more than {MAX_CUT_OFF} nodes into partitions; use a lower rate")]
    TooManyPartitionedNodes,
    /// Each change makes a copy of the problem, and there would be too many.
    #[error(
        "`events` change the problem at more than {limit} moments, the limit for {nodes} \
         container nodes; drains count, too, so in an upgrade, raise `at_once`"
    )]
    TooManyChanges {
        /// The number of changes that fit into memory.
        limit: usize,
        /// The size of the container.
        nodes: usize,
    },
    /// The incarnation number of the named node would overflow.
    #[error("`events` restart `{0}` without memory more than {max} times", max = u16::MAX)]
    TooManyRestarts(String),
    /// Every node is down at the end of a run of a request.
    #[error("no container node is alive at the end of `events`: there is nothing to judge")]
    NoSurvivor,
    /// One of the other errors in a plan with churn, where another seed may not have it.
    #[error("with seed {seed}, {error}")]
    WithSeed {
        /// The seed of the run.
        seed: u64,
        /// What is wrong with the faults that it generates.
        error: Box<Self>,
    },
}

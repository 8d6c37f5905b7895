//! Combinations of work, strategy and runtime that cannot be run or checked.

/// What a plan asks for that cannot be done. Each message says what to change.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Unsupported {
    /// The registry has no strategy of this name for the work of the plan.
    #[error("no strategy for {work} is registered as `{strategy}`; these are: {able}")]
    UnknownStrategy {
        /// The name.
        strategy: String,
        /// The kind of work, in words.
        work: &'static str,
        /// The names of the strategies for that work.
        able: String,
    },
    /// Jobs in several processes, or with checkpoints.
    #[error(
        "only the run of a single request can be divided among processes or checkpointed: jobs \
         send few messages at a time, so the processes would mostly wait for each other; to \
         divide many runs, use `huddle sweep --shard`"
    )]
    JobsInSeveralProcesses,
    /// A world in several processes, or with checkpoints.
    #[error(
        "this run cannot be divided among processes or checkpointed, since all its nodes act on \
         one world; to divide many runs, use `huddle sweep --shard`"
    )]
    WorldInSeveralProcesses,
    /// Edges that need paths, under a strategy that finds none.
    #[error(
        "`{strategy}` places request nodes only, and cannot find paths for edges with a demand, a \
         latency limit or a `link_cost`; these can: {able}"
    )]
    StrategyWithoutPaths {
        /// Its name.
        strategy: String,
        /// The names of the strategies that find paths.
        able: String,
    },
    /// A check or a replay of the named scenario, which would ignore its faults.
    #[error(
        "`{0}` has faults (`events`, or losses in `network`), which cannot be explored or \
         replayed from a schedule. Remove them, and explore faults at any time with `huddle check \
         --losses N --crashes N`"
    )]
    TimedFaults(String),
    /// A check with faults of a strategy that is not restarted after them.
    #[error(
        "faults can only be explored for a strategy that is restarted after them; try `huddle run` \
         with `events` and `--seeds`"
    )]
    CheckOfOwnRecovery,
    /// A check of jobs with FIFO links.
    #[error(
        "messages about jobs are explored in any order, which includes that of `--delivery fifo`"
    )]
    CheckOfJobsWithFifo,
    /// A check of jobs with false suspicions.
    #[error(
        "false alarms are not explored for jobs; try `huddle run` with an event `partition` or \
         `link_down`"
    )]
    CheckOfJobsWithFalseAlarms,
    /// A kind of work, a source of jobs or a protocol refuses the plan.
    #[error("{reason}")]
    Custom {
        /// The field of the scenario that is the cause.
        field: &'static str,
        /// Why, and what to change.
        reason: String,
    },
}

impl Unsupported {
    /// A refusal that points to a field of the scenario. The reason should say what to change.
    pub fn at(field: &'static str, reason: impl Into<String>) -> Self {
        Self::Custom {
            field,
            reason: reason.into(),
        }
    }

    /// A refusal that points to the strategy.
    pub fn by_strategy(reason: impl Into<String>) -> Self {
        Self::at("bidding.strategy", reason)
    }

    /// The field of the scenario that a diagnostic should point to.
    pub fn field(&self) -> &'static str {
        match self {
            Self::TimedFaults(_) => "events",
            Self::Custom { field, .. } => field,
            _ => "bidding.strategy",
        }
    }
}

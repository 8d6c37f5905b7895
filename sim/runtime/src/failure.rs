//! What a run ends with if an agent cannot go on.

use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{MILLISECOND, Nanos, Plan};

use crate::schedule::{Replay, Step};

/// An agent could not go on, as [`Inspect::failure`](huddle_agent::Inspect::failure) says.
#[derive(Debug, thiserror::Error)]
#[error("`{strategy}` failed at node `{node}` after {} ms: {reason}", *.at as f64 / MILLISECOND as f64)]
pub struct AgentFailure {
    /// The scenario's name.
    pub scenario: String,
    /// The strategy's name.
    pub strategy: String,
    /// The name of the node.
    pub node: String,
    /// The time of the run.
    pub at: Nanos,
    /// What the strategy says.
    pub reason: String,
    /// The text of a schedule that leads to it. `None` if there were too many events, or faults
    /// that no schedule can have.
    pub schedule: Option<String>,
}

impl AgentFailure {
    /// The failure of a node after these steps.
    pub(crate) fn error(
        plan: &Plan,
        (node, at): (ContainerId, Nanos),
        reason: String,
        steps: Option<Vec<Step>>,
    ) -> io::Error {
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
        io::Error::other(Self {
            scenario,
            strategy,
            node,
            at,
            reason,
            schedule,
        })
    }
}

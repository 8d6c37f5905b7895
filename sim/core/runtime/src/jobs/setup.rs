//! What a protocol for jobs is built from.

use std::sync::Arc;

use huddle_problem::model::Container;
use huddle_problem::parameter::Parameters;
use huddle_problem::plan::{Network, Plan, Transport};
use huddle_problem::workload::{Kind, Scoring, WhenFull, Workload};
use huddle_protocol::JobSpec;

use super::JobTable;
use huddle_problem::faults::FaultBudget;

/// What an operator knows before a run, and may derive the settings of a protocol from: the
/// container, the network and the mix of jobs. It has neither the arrivals nor the faults to come.
pub struct JobSetup<'a> {
    /// The parameters of the strategy. They have been checked against its spec.
    pub parameters: &'a Parameters,
    /// The nodes and links before any event.
    pub container: &'a Container,
    /// Latencies, loss and bandwidth.
    pub network: &'a Network,
    /// Whether the scenario asks for retransmission and failure detection. This matters to a
    /// protocol that [provides them itself](huddle_protocol::JobProtocol::has_own_transport).
    pub transport: Transport,
    /// The seed of the run, for the random choices of nodes.
    pub seed: u64,
    /// The kinds of jobs, by [`JobSpec::kind_id`].
    pub kinds: &'a [Arc<Kind>],
    /// What should happen to a job for which there is no free capacity.
    pub when_full: WhenFull,
    /// The jobs that run from the start.
    pub running: &'a [Arc<JobSpec>],
    /// The faults that the model checker explores, if the protocol is built for it. Messages take
    /// no time there, or arbitrarily long.
    pub explored: Option<FaultBudget>,
    /// For the time-outs that follow from the network.
    #[doc(hidden)]
    pub plan: &'a Plan,
    #[doc(hidden)]
    pub workload: &'a Arc<Workload>,
}

impl<'a> JobSetup<'a> {
    #[doc(hidden)]
    pub fn new(
        plan: &'a Plan,
        seed: u64,
        table: &'a JobTable,
        explored: Option<FaultBudget>,
    ) -> Self {
        let workload = plan.workload().expect("the plan has a workload");
        let transport = match explored {
            Some(faults) if faults.is_empty() => Transport::Raw,
            Some(_) => Transport::Reliable,
            None => plan.transport(),
        };
        Self {
            parameters: &plan.bidding.parameters,
            container: &plan.instance.container,
            network: &plan.network,
            transport,
            seed,
            kinds: &table.kinds,
            when_full: workload.when_full,
            running: &table.running,
            explored,
            plan,
            workload,
        }
    }

    /// The resources that jobs need, and the scenario's rule for what a job is worth to a node.
    pub fn scoring(&self) -> Arc<Scoring> {
        self.workload
            .scoring(self.kinds, self.container, self.plan, self.seed)
    }
}

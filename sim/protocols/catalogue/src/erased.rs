//! What builds a protocol for a request or for jobs. Every protocol has its own types for agents and
//! messages; these hide them, so that a plan can choose its protocol by name.

use std::sync::Arc;

use huddle_agent::{AnyJobProtocol, AnyStrategy, Inspect, JobProtocol};
use huddle_problem::model::Instance;
use huddle_problem::plan::{Bidding, Plan};
use huddle_problem::workload::Workload;
use huddle_runtime::Unsupported;
use huddle_runtime::jobs::JobSetup;

type MakeStrategy = dyn Fn(&Arc<Instance>, &Bidding) -> AnyStrategy + Send + Sync;

type MakeJobProtocol = dyn Fn(&JobSetup<'_>) -> AnyJobProtocol + Send + Sync;

type Supports = dyn Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync;

/// Builds a strategy for requests.
pub struct ForRequests {
    /// Builds it for a problem as it is bid on.
    pub make: Box<MakeStrategy>,
}

impl ForRequests {
    /// Erases the type of the strategies that `make` builds.
    pub fn new<S: Inspect>(
        make: impl Fn(&Arc<Instance>, &Bidding) -> S + Send + Sync + 'static,
    ) -> Self {
        Self {
            make: Box::new(move |problem, bidding| AnyStrategy::new(make(problem, bidding))),
        }
    }
}

/// Builds a protocol for jobs.
pub struct ForJobs {
    /// Refuses the plans that it cannot run.
    pub supports: Box<Supports>,
    /// Builds it for one run or check.
    pub make: Box<MakeJobProtocol>,
}

impl ForJobs {
    /// Erases the type of the protocols that `make` builds.
    pub fn new<P: JobProtocol>(
        supports: impl Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync + 'static,
        make: impl Fn(&JobSetup<'_>) -> P + Send + Sync + 'static,
    ) -> Self {
        Self {
            supports: Box::new(supports),
            make: Box::new(move |setup| AnyJobProtocol::new(make(setup))),
        }
    }
}

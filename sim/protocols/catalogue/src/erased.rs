//! What builds a protocol for a request or for jobs. Every protocol has its own types for agents and
//! messages; these hide them, so that a plan can choose its protocol by name.

use std::sync::Arc;

use huddle_agent::{AnyJobProtocol, AnyStrategy, Hints, Inspect, JobProtocol};
use huddle_problem::event::Observer;
use huddle_problem::model::Instance;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Bidding, Plan};
use huddle_problem::run::Run;
use huddle_problem::workload::Workload;
use huddle_runtime::client::Client;
use huddle_runtime::jobs::{self, JobSetup, Served};
use huddle_runtime::{Control, RuntimeError, Unsupported, virtual_time};

type MakeStrategy = dyn Fn(&Arc<Instance>, &Bidding) -> AnyStrategy + Send + Sync;

type MakeJobProtocol = dyn Fn(&JobSetup<'_>) -> AnyJobProtocol + Send + Sync;

type Supports = dyn Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync;

type Stitch = dyn Fn(&Arc<Run>, Option<&mut dyn Observer>, &Control) -> Result<Outcome, RuntimeError>
    + Send
    + Sync;

type Place = dyn Fn(
        &Arc<Run>,
        Vec<Box<dyn Client>>,
        Option<&mut dyn Observer>,
        &Control,
    ) -> Result<Served, RuntimeError>
    + Send
    + Sync;

/// Builds a strategy for requests.
pub struct ForRequests {
    /// Builds it for a problem as it is bid on.
    pub make: Box<MakeStrategy>,
    /// Simulates a run under the raw transport, with an engine that is compiled for this strategy.
    pub fast_path: Option<Box<Stitch>>,
}

impl ForRequests {
    /// Erases the type of the strategies that `make` builds.
    pub fn new<S: Inspect>(
        make: impl Fn(&Arc<Instance>, &Bidding) -> S + Send + Sync + 'static,
    ) -> Self {
        Self {
            make: Box::new(move |problem, bidding| AnyStrategy::new(make(problem, bidding))),
            fast_path: None,
        }
    }

    /// The same with a fast path. Runs are then somewhat faster and can use [`Hints`], but the
    /// program takes much longer to build, so only a release build has it.
    pub(crate) fn fast<S: Hints>(make: fn(&Arc<Instance>, &Bidding) -> S) -> Self {
        let mut erased = Self::new(make);
        if cfg!(fast_paths) {
            erased.fast_path = Some(Box::new(move |run, observer, control| {
                let strategy = make(&run.as_bid, &run.plan.bidding);
                virtual_time::run_resolved(&strategy, run, observer, control)
            }));
        }
        erased
    }
}

/// Builds a protocol for jobs.
pub struct ForJobs {
    /// Refuses the plans that it cannot run.
    pub supports: Box<Supports>,
    /// Builds it for one run or check.
    pub make: Box<MakeJobProtocol>,
    /// Simulates a run with an engine that is compiled for this protocol.
    pub fast_path: Option<Box<Place>>,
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
            fast_path: None,
        }
    }

    /// The same with a fast path, for a protocol that has its own transport.
    pub(crate) fn fast<P: JobProtocol>(
        supports: fn(&Plan, &Workload) -> Result<(), Unsupported>,
        make: fn(&JobSetup<'_>) -> P,
    ) -> Self {
        let mut erased = Self::new(supports, make);
        if cfg!(fast_paths) {
            erased.fast_path = Some(Box::new(move |run, clients, observer, control| {
                jobs::simulate(&make, run, clients, observer, control)
            }));
        }
        erased
    }
}

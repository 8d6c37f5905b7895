//! A plan: a problem with every setting of a run.
//!
//! Scenario files are turned into plans. In Rust, start from the defaults:
//!
//! ```
//! use huddle_problem::model::Instance;
//! use huddle_problem::plan::{Distribution, Latency, MILLISECOND, Plan};
//!
//! let mut plan = Plan::new("slow", Instance::default());
//! assert!(!plan.depends_on_seed()); // all runs are equal
//! plan.network.latency =
//!     Latency::Sampled(Distribution::Uniform(5 * MILLISECOND, 50 * MILLISECOND));
//! assert!(plan.depends_on_seed());
//! ```
//!
//! A plan specifies distributions. Each run samples them from its seed.

mod expect;
pub mod faults;
mod work;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use crate::model::{Container, ContainerId, Instance, LinkId, Local, LocalLink};
use crate::sections::Sections;
use crate::workload::Workload;
use faults::{Faults, Impairment};

pub use expect::*;
pub use huddle_model::bidding::{Auction, Bidding, Payment, Per, Start};
pub use huddle_model::parameter::Parameters;
pub use huddle_model::time::{Distribution, MILLISECOND, Nanos, SECOND};
pub use work::{Clients, Jobs, Work};

/// The time limit of jobs if their scenario has none: almost 300 years. After that, sums of times
/// could overflow.
pub const MAX_RUN_TIME: Nanos = Nanos::MAX / 2;

/// A checked scenario.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The name of the scenario and of its output folder.
    pub name: String,
    /// One line for readers.
    pub description: String,
    /// The settings that options have changed, such as `network.loss=0.3`, for the name of the
    /// run's folder; empty if there are none.
    pub variant: String,
    /// The text of the scenario, with `--set` and other overrides applied.
    pub source: Arc<str>,
    /// The other files that the scenario was read from: a graph, lists of jobs, traces, a learned
    /// table.
    pub files: Vec<PathBuf>,
    /// For each of these that is a table, a line that says how it was read.
    pub tables: Vec<String>,
    /// The problem.
    pub instance: Arc<Instance>,
    /// What nodes bid on.
    pub work: Work,
    /// The settings of the facets that the scenario uses.
    pub sections: Sections,
    /// How nodes bid.
    pub bidding: Bidding,
    /// Parameters of solvers, by the name of the solver.
    pub solvers: BTreeMap<String, Parameters>,
    /// How messages travel.
    pub network: Network,
    /// What happens to nodes, links and the problem during a run.
    pub faults: Faults,
    /// Runtime, seeds and limits.
    pub run: RunSettings,
    /// The expected outcome.
    pub expect: Expectations,
    /// Warnings for the user, one sentence each.
    pub warnings: Vec<String>,
}

impl Plan {
    /// A plan with default settings.
    pub fn new(name: &str, instance: Instance) -> Self {
        Self {
            name: name.to_owned(),
            instance: Arc::new(instance),
            ..Self::default()
        }
    }

    /// Jobs that come and go, if there are any.
    pub fn jobs(&self) -> Option<&Jobs> {
        self.work.jobs()
    }

    /// What jobs need and when they arrive, if there are any.
    pub fn workload(&self) -> Option<&Arc<Workload>> {
        self.jobs().map(|jobs| &jobs.workload)
    }

    /// What jobs need and when they arrive, to be changed. A plan without jobs gets an empty
    /// workload.
    pub fn workload_mut(&mut self) -> &mut Workload {
        Arc::make_mut(&mut self.work.jobs_mut().workload)
    }

    /// Who submits the jobs, if they do not arrive by themselves.
    pub fn clients(&self) -> Option<&Clients> {
        self.jobs()?.clients.as_ref()
    }

    /// The protocol that runs [beside the jobs](Jobs::side_protocol), if there is one.
    pub fn side_protocol(&self) -> Option<&'static str> {
        self.jobs()?.side_protocol
    }

    /// What a log or a table calls each job of a run; empty if that is not known.
    pub fn job_ids(&self) -> &[Box<str>] {
        self.workload().map_or(&[], |workload| &workload.ids)
    }

    /// Whether messages only have latency, and nothing happens to nodes, links or the problem.
    pub fn is_fault_free(&self) -> bool {
        self.network.impairment.is_absent() && self.faults.is_empty()
    }

    /// Whether runs with different seeds may differ. This includes all live runs, which depend on
    /// real time.
    pub fn depends_on_seed(&self) -> bool {
        let is_fixed = !matches!(self.bidding.start, Start::All(time) if !time.is_constant())
            && self.network.latency.is_constant()
            && self.network.processing.is_constant()
            && !self.network.impairment.is_unreliable()
            && self.network.impairment.reordering_delay().is_none()
            && self.network.impairment.channel.is_none()
            && self
                .network
                .impairment
                .links
                .values()
                .flat_map(|link| link.latency)
                .all(|it| it.is_constant())
            && self.faults.churn.is_empty();
        !is_fixed || self.work.is_random() || self.run.runtime == RuntimeKind::Live
    }

    /// Whether messages can be lost or duplicated, or events happen.
    pub fn has_faults(&self) -> bool {
        self.network.impairment.is_unreliable() || !self.faults.is_empty()
    }

    /// Whether there are faults, and a raw transport that makes up for none of them.
    pub fn has_unrepaired_faults(&self) -> bool {
        self.transport() == Transport::Raw && self.has_faults()
    }

    /// The transport of a run: that of the network, or else a reliable one if there are faults.
    pub fn transport(&self) -> Transport {
        match self.network.transport {
            Some(transport) => transport,
            None if self.has_faults() => Transport::Reliable,
            None => Transport::Raw,
        }
    }
}

/// How messages travel.
#[derive(Clone, Debug, Default)]
pub struct Network {
    /// The time from sending to receiving a message.
    pub latency: Latency,
    /// The time that a node needs to process a message.
    pub processing: Distribution,
    /// Whether the live runtime adds `latency` to the real delays. True if the scenario has
    /// `network.latency`: the default latency only gives simulated time a scale.
    pub injected: bool,
    /// Loss, duplication, reordering and bandwidth.
    pub impairment: Impairment,
    /// What nodes do about faults. For the default, see [`Plan::transport`].
    pub transport: Option<Transport>,
    /// The time until the first retransmission of a message; by default, a long round trip.
    pub retransmit_after: Option<Nanos>,
}

named! {
    /// What lies between a protocol and the network. Faults happen under both.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Transport {
        /// Nothing: a lost message stays lost, nobody sends heartbeats, and nobody is restarted.
        Raw = "raw",
        /// Acknowledgements, retransmission and a failure detector (for jobs: heartbeats and
        /// leases), from the first moment to the last.
        Reliable = "reliable",
    }
}

impl Network {
    /// Whether nodes take time to process a message.
    pub fn has_processing(&self) -> bool {
        self.processing != Distribution::Constant(0)
    }

    /// What a node knows about itself: its name, its attributes and its links in this network.
    pub fn local(&self, container: &Container, node: ContainerId) -> Local {
        let links = container.links(node).map(|link| LocalLink {
            neighbour: container.target(link),
            is_shortcut: container.is_shortcut(link),
            latency: self.latency_on(link).mean() as Nanos,
            loss: self.impairment.loss_on(link),
        });
        Local {
            id: node,
            name: container.name(node).into(),
            attributes: container.shared_attributes(node),
            incoming: container.incoming(node),
            links: links.collect(),
            offers: container.link_offers_at(node).cloned().collect(),
        }
    }

    /// The longest time that a message takes on a directed link, if it has one.
    pub fn max_latency(&self, link: LinkId) -> Option<Nanos> {
        self.latency_on(link).most()
    }

    fn latency_on(&self, link: LinkId) -> Distribution {
        let differs = self
            .impairment
            .links
            .get(&link)
            .and_then(|differs| differs.latency);
        differs.unwrap_or_else(|| self.latency.on(link))
    }
}

/// The time that a message takes from a node to its neighbour.
#[derive(Clone, Debug)]
pub enum Latency {
    /// Sampled for each message.
    Sampled(Distribution),
    /// Fixed for each directed link, by [`LinkId`]: from an edge attribute, or from the distance on
    /// a map.
    PerLink(Arc<[Nanos]>),
    /// Different on edges and shortcuts.
    Overlaid {
        /// The latency of edges. If it is per link, its values for shortcuts are possible values of
        /// `shortcuts`.
        edges: Box<Latency>,
        /// The latency of shortcuts, sampled for each message.
        shortcuts: Distribution,
        /// For each directed link, whether it is a shortcut.
        is_shortcut: Arc<[bool]>,
    },
}

impl Default for Latency {
    fn default() -> Self {
        Self::Sampled(Distribution::Constant(MILLISECOND))
    }
}

impl Latency {
    /// The latency of a directed link.
    pub fn on(&self, link: LinkId) -> Distribution {
        match self {
            Self::Sampled(distribution) => *distribution,
            Self::PerLink(latencies) => Distribution::Constant(latencies[link as usize]),
            Self::Overlaid {
                shortcuts,
                is_shortcut,
                ..
            } if is_shortcut[link as usize] => *shortcuts,
            Self::Overlaid { edges, .. } => edges.on(link),
        }
    }

    /// Whether all messages on a link take the same time.
    pub fn is_constant(&self) -> bool {
        match self {
            Self::Sampled(distribution) => distribution.is_constant(),
            Self::PerLink(_) => true,
            Self::Overlaid {
                edges, shortcuts, ..
            } => edges.is_constant() && shortcuts.is_constant(),
        }
    }
}

named! {
    /// The runtime that drives the agents.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
    pub enum RuntimeKind {
        /// Discrete-event simulation. Reproducible.
        #[default]
        Virtual = "virtual",
        /// Actors in wall-clock time.
        Live = "live",
    }
}

/// Runtime, seeds and limits.
#[derive(Clone, Debug)]
pub struct RunSettings {
    /// Simulated or wall-clock time.
    pub runtime: RuntimeKind,
    /// The seed of a run. Generated containers have a seed of their own.
    pub seed: u64,
    /// Number of runs, with the seeds `seed`, `seed + 1`, ...
    pub repeat: u32,
    /// Number of threads of a virtual run.
    pub threads: u32,
    /// When to stop a run.
    pub until: Limits,
    /// Whether the scenario itself sets the time limit.
    pub is_time_given: bool,
}

impl Default for RunSettings {
    fn default() -> Self {
        Self {
            runtime: RuntimeKind::Virtual,
            seed: 0,
            repeat: 1,
            threads: 1,
            until: Limits::default(),
            is_time_given: false,
        }
    }
}

/// When to stop a run that does not become quiescent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// Simulated time, or wall-clock time in the live runtime.
    pub time: Nanos,
    /// The maximum number of delivered messages, apart from heartbeats. A run also ends if as many
    /// are lost or still on their way.
    pub messages: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            time: 60 * SECOND,
            messages: 100_000_000,
        }
    }
}

/// How much of a run to record.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum RecordLevel {
    /// The summary, the graphs and the scenario.
    Summary,
    /// Also the time series of the run, in `timeline.csv`.
    Metrics,
    /// Also every event.
    #[default]
    Events,
}

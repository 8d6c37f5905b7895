//! What can be measured: settings (a problem on a graph with a strategy), and subjects, such as a
//! runtime or its floor.

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::topology::KDL_NODES;

/// A kind of graph.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, ValueEnum)]
pub enum Topology {
    /// Barabási–Albert, m = 2
    BarabasiAlbert,
    /// Random regular, degree 4
    RandomRegular,
    /// A square grid
    Grid,
    /// 754 nodes and 895 links; the file that HUDDLE_KDL names, if it is set
    Kdl,
}

impl Topology {
    /// Its number of nodes, if that is fixed.
    pub fn own_size(self) -> Option<u32> {
        (self == Self::Kdl).then_some(KDL_NODES)
    }

    /// Its name in tables.
    pub fn name(self) -> &'static str {
        match self {
            Self::BarabasiAlbert => "Barabási–Albert",
            Self::RandomRegular => "random regular",
            Self::Grid => "grid",
            Self::Kdl => "Kdl-sized",
        }
    }
}

/// A request with five nodes, and its conditions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, ValueEnum)]
pub enum Problem {
    /// `diff` over two, `share` over the three others, 30 groups
    #[value(name = "groups-30")]
    Groups30,
    /// The same over 1,000 groups
    #[value(name = "groups-1000")]
    Groups1000,
    /// `diff` over two, no `share`
    #[value(name = "no-share")]
    NoShare,
    /// `diff` over three and `share` over three, one of them in both, 30 groups
    Overlapping,
    /// Ten jobs for each node, which come and go
    Jobs,
}

impl Problem {
    /// Its name in tables.
    pub fn name(self) -> &'static str {
        match self {
            Self::Groups30 => "30 groups",
            Self::Groups1000 => "1,000 groups",
            Self::NoShare => "no share",
            Self::Overlapping => "overlapping",
            Self::Jobs => "jobs",
        }
    }
}

/// A runtime.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Virtual,
    Live,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Virtual => "virtual",
            Self::Live => "live",
        }
    }
}

/// What to measure in a setting.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, ValueEnum)]
pub enum Subject {
    /// The virtual runtime on one thread
    #[value(name = "virtual-1")]
    Virtual1,
    /// The virtual runtime on two threads
    #[value(name = "virtual-2")]
    Virtual2,
    /// A bare event loop: the floor of the virtual runtime
    Floor,
    /// The live runtime
    Live,
    /// Bare actix actors: the floor of the live runtime
    Actix,
}

impl Subject {
    /// All subjects. Each comes after the one that it follows.
    pub const ALL: [Self; 5] = [
        Self::Virtual1,
        Self::Virtual2,
        Self::Floor,
        Self::Live,
        Self::Actix,
    ];

    /// The runtime that it belongs to.
    pub fn kind(self) -> Kind {
        match self {
            Self::Live | Self::Actix => Kind::Live,
            _ => Kind::Virtual,
        }
    }

    /// The subject whose number of messages it delivers too, if any.
    pub fn follows(self) -> Option<Self> {
        match self {
            Self::Floor => Some(Self::Virtual1),
            Self::Actix => Some(Self::Live),
            _ => None,
        }
    }

    /// What its time per delivery is compared with.
    pub fn floor(self) -> Self {
        match self.kind() {
            Kind::Live => Self::Actix,
            Kind::Virtual => Self::Floor,
        }
    }

    /// Its name in messages.
    pub fn name(self) -> &'static str {
        match self {
            Self::Virtual1 => "virtual, 1 thread",
            Self::Virtual2 => "virtual, 2 threads",
            Self::Floor => "bare loop",
            Self::Live => "live",
            Self::Actix => "bare actix",
        }
    }
}

/// One cell of the grid.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Setting {
    pub topology: Topology,
    pub nodes: u32,
    pub problem: Problem,
    pub strategy: String,
}

impl Setting {
    /// The setting in one line.
    pub fn describe(&self) -> String {
        let topology = self.topology.name();
        let problem = self.problem.name();
        format!(
            "{topology}, {} nodes, {problem}, {}",
            self.nodes, self.strategy
        )
    }

    /// Whether both differ at most in size.
    pub fn is_alike(&self, other: &Self) -> bool {
        Self {
            nodes: 0,
            ..self.clone()
        } == Self {
            nodes: 0,
            ..other.clone()
        }
    }
}

/// The result of one process.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct Measurement {
    /// Wall-clock seconds.
    pub seconds: f64,
    pub deliveries: u64,
    /// Jobs that arrived; 0 if there was one request.
    pub jobs: u64,
    /// Nodes and links of the graph.
    pub nodes: usize,
    pub links: usize,
    /// Peak memory of the process in bytes, with the graph and the problem; 0 if the system does
    /// not report it.
    pub peak_bytes: u64,
    /// How the run ended; empty if there was no run.
    pub verdict: String,
    /// Milliseconds until every node held its final view, or until half of the jobs had started;
    /// simulated in virtual time.
    pub agreed_ms: Option<f64>,
}

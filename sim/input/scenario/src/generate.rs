//! Generates container graphs from a topology and a seed.
//!
//! The scenario asks for a topology under `container.generate`. The same topology and seed give the
//! same graph on every machine: each purpose has its own random stream, and all functions return
//! the same bits everywhere. Time and memory grow with nodes plus edges.

mod limits;
mod neighbours;
mod random;
mod range;
mod regular;
mod shortcuts;

use std::fmt;

use huddle_problem::model::{ContainerBuilder, ContainerId};
use huddle_problem::random::{Purpose, stream};

pub use limits::{Limits, TopologyError};
pub use range::{has_more_pairs_than, within_range};
pub use shortcuts::{MAX_SHORTCUTS, shortcuts};

/// Undirected edges by the numbers of their nodes, each pair at most once.
type Edges = Vec<(u32, u32)>;

/// Declares topologies with their names and numbers, which are keys of `container.generate`.
macro_rules! topologies {
    ($($(#[doc = $about:literal])+ $topology:ident($name:literal) { $($key:ident: $type:ty),+ },)+) => {
        /// A rule by which a container graph is made. All edges are undirected; there are no
        /// self-loops and no parallel edges. Nodes are named `n0`, `n1`, ... but for the fat tree.
        #[derive(Clone, Copy, PartialEq, Debug)]
        #[allow(missing_docs, reason = "the reference page explains the numbers, which have the same names there")]
        pub enum Topology {
            $($(#[doc = $about])+ $topology { $($key: $type),+ },)+
        }

        impl Topology {
            /// The name of each topology, with the keys of its numbers.
            pub const ALL: &[(&str, &[&str])] = &[$(($name, &[$(stringify!($key)),+])),+];

            /// The topology of a name with these numbers; `None` if there is no such name.
            pub fn named(name: &str, number: impl Fn(&str) -> f64) -> Option<Self> {
                match name {
                    $($name => Some(Self::$topology { $($key: number(stringify!($key)) as $type),+ }),)+
                    _ => None,
                }
            }
        }

        /// As in `container.generate`.
        impl fmt::Display for Topology {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$topology { $($key),+ } => {
                        write!(formatter, "topology: {}", $name)?;
                        $(write!(formatter, ", {}: {}", stringify!($key), $key)?;)+
                    })+
                }
                Ok(())
            }
        }
    };
}

topologies! {
    /// Each node joined to the next, the last to the first; at least 3 nodes.
    Ring("ring") { nodes: u32 },
    /// Each node joined to the next.
    Path("path") { nodes: u32 },
    /// `n0` joined to every other node.
    Star("star") { nodes: u32 },
    /// Every two nodes joined.
    Complete("complete") { nodes: u32 },
    /// A rectangle of nodes, each joined to those beside, above and below; attributes `row` and
    /// `column`, from 0.
    Grid("grid") { rows: u32, columns: u32 },
    /// A grid whose opposite borders are joined as well; at least 3 rows and 3 columns.
    Torus("torus") { rows: u32, columns: u32 },
    /// Every two nodes joined with one probability, independently (Gilbert's G(n, p)).
    ErdosRenyi("erdos_renyi") { nodes: u32, probability: f64 },
    /// Nodes come one by one and join `m` earlier ones, those with many edges preferred.
    BarabasiAlbert("barabasi_albert") { nodes: u32, m: u32 },
    /// A ring of `k` near neighbours, an even number, some of whose edges are rewired.
    WattsStrogatz("watts_strogatz") { nodes: u32, k: u32, rewire: f64 },
    /// Nodes at random points of the unit square, joined up to a distance; attributes `x` and `y`,
    /// from 0 to 1.
    RandomGeometric("random_geometric") { nodes: u32, radius: f64 },
    /// Nodes at random points of the unit square. Two at a distance d are joined with the
    /// probability `beta` · exp(−d / (`alpha` · L)), where L is the largest distance; attributes `x`
    /// and `y`, from 0 to 1.
    Waxman("waxman") { nodes: u32, alpha: f64, beta: f64 },
    /// The three layers of switches of a data centre, each with `k` ports, over its hosts;
    /// attributes `layer` and, below the core, `pod`.
    FatTree("fat_tree") { k: u32 },
    /// A random graph in which every node has the same number of neighbours.
    RandomRegular("random_regular") { nodes: u32, degree: u32 },
}

/// Makes a graph. With `connected`, the components of a random graph are joined by extra edges.
/// These are sampled from a stream of their own, so that the other edges are the same either way.
///
/// # Panics
/// When [`Topology::check`] does not pass.
pub fn generate(topology: &Topology, connected: bool, seed: u64) -> ContainerBuilder {
    generate_named(topology, Vec::new(), connected, seed)
}

/// Like [`generate`], with these names for the nodes in place of those of the topology, unless
/// there are none.
///
/// # Panics
/// As [`generate`].
pub fn generate_named(
    topology: &Topology,
    names: Vec<String>,
    connected: bool,
    seed: u64,
) -> ContainerBuilder {
    topology
        .check_within(Limits::NONE)
        .expect("a topology is checked before it is made");
    let count = topology.nodes() as u32;
    let mut builder = ContainerBuilder::default();
    match *topology {
        _ if !names.is_empty() => {
            for name in &names {
                builder.node(name);
            }
        }
        Topology::FatTree { k } => {
            for (name, ..) in regular::fat_tree_nodes(k) {
                builder.node(name);
            }
        }
        _ => {
            for number in 0..count {
                builder.node(format!("n{number}"));
            }
        }
    }
    let draws = &mut stream(seed, Purpose::Topology, 0);
    let mut edges = match *topology {
        Topology::Ring { nodes } => (0..nodes).map(|node| (node, (node + 1) % nodes)).collect(),
        Topology::Path { nodes } => (1..nodes).map(|node| (node - 1, node)).collect(),
        Topology::Star { nodes } => (1..nodes).map(|node| (0, node)).collect(),
        Topology::Complete { nodes } => regular::all_pairs(nodes).collect(),
        Topology::Grid { rows, columns } => regular::grid(rows, columns, false, &mut builder),
        Topology::Torus { rows, columns } => regular::grid(rows, columns, true, &mut builder),
        Topology::FatTree { k } => regular::fat_tree(k, &mut builder),
        Topology::ErdosRenyi { nodes, probability } => {
            random::erdos_renyi(nodes, probability, draws)
        }
        Topology::BarabasiAlbert { nodes, m } => random::barabasi_albert(nodes, m, draws),
        Topology::WattsStrogatz { nodes, k, rewire } => {
            random::watts_strogatz(nodes, k, rewire, draws)
        }
        Topology::RandomGeometric { nodes, radius } => {
            random::geometric(nodes, radius, draws, &mut builder)
        }
        Topology::Waxman { nodes, alpha, beta } => {
            random::waxman(nodes, alpha, beta, draws, &mut builder)
        }
        Topology::RandomRegular { nodes, degree } => random::regular(nodes, degree, draws),
    };
    if connected {
        random::join_components(count, &mut edges, &mut stream(seed, Purpose::Topology, 1));
    }
    for (from, to) in edges {
        builder.undirected(ContainerId(from), ContainerId(to));
    }
    builder
}

#[cfg(test)]
mod tests;

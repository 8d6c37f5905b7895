//! How the nodes of a run are divided into shards, and these among processes. The outcome does not depend on it.

use std::ops::Range;
use std::time::Duration;

use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::{Nanos, Plan};

use super::cycle::MOST_WATCHED_NODES;
use crate::durations::Durations;
use crate::peers::Peers;
use crate::tracker::GRID;

/// Shorter windows do not pay.
const SHORTEST: Nanos = 1 << 10;

/// Most shards of a run in windows, whatever the number of threads and processes.
const SHARDS: usize = 64;

/// Fewest nodes in a shard, unless the container has fewer.
const SMALLEST_SHARD: usize = 1 << 10;

/// Why a run cannot use windows, if there is a reason.
pub fn obstacle(plan: &Plan) -> Option<&'static str> {
    if plan.instance.container.len() <= MOST_WATCHED_NODES {
        Some("the container is too small to share among threads")
    } else if !plan.runs_smoothly() {
        Some("the scenario has faults")
    } else if plan.network.has_processing() {
        Some("nodes take time to process messages")
    } else if Windows::of(plan).width < SHORTEST {
        Some("messages can arrive within a microsecond")
    } else {
        None
    }
}

/// Large runs go on in turns of a fixed length, the *windows*. Within a window, a shard is simulated node by node instead of in time
/// order, which keeps the data of a node in the cache.
#[derive(Clone, Copy, Debug)]
pub struct Windows {
    /// In nanoseconds: a power of two, so that samples fall between windows, and no longer than the shortest latency.
    pub width: Nanos,
    /// Nodes in a shard.
    pub shard: usize,
    /// After a window that took less time than this, one thread handles the next: waking the others would not pay. The number of
    /// events would be a poor guide, since a single one can make a hub merge thousands of sets.
    pub quick: Duration,
}

impl Windows {
    /// The widest windows possible.
    pub fn of(plan: &Plan) -> Self {
        let least = Durations::new(0, &plan.network).least().clamp(1, GRID);
        let shard = plan.instance.container.len().div_ceil(SHARDS).max(SMALLEST_SHARD).next_power_of_two();
        Self { width: 1 << least.ilog2(), shard, quick: Duration::from_micros(250) }
    }
}

/// The shards of a run. Without windows, every process has one at most.
pub struct Division {
    pub windows: Option<Windows>,
    /// The shards of this process.
    pub own: Range<usize>,
    /// The first node of each shard, and the number of all nodes.
    first_nodes: Vec<usize>,
    /// The first shard of each process, and the number of all shards.
    first_shards: Vec<usize>,
}

impl Division {
    /// Divides the nodes so that every process has about as much work. A node counts like two of its links, since it also has timers and
    /// memory of its own.
    pub fn new(container: &Container, windows: Option<Windows>, peers: Option<&dyn Peers>) -> Self {
        let (own, processes) = peers.map_or((0, 1), |peers| (peers.own(), peers.count()));
        let (nodes, block) = (container.len(), windows.map_or(1, |windows| windows.shard));
        let load_before = |node: usize| match node.checked_sub(1) {
            None => 0,
            Some(last) => 2 * node + container.links(ContainerId::at(last)).end as usize,
        };
        let blocks: Vec<usize> = (0..nodes).step_by(block).chain([nodes]).collect();
        let first_node = |process: usize| {
            let load = process * load_before(nodes) / processes;
            blocks[blocks.partition_point(|start| load_before(*start) < load)]
        };
        let bounds: Vec<usize> = (0..=processes).map(first_node).collect();
        let mut first_nodes = if windows.is_some() { blocks } else { bounds.clone() };
        first_nodes.dedup();
        let first_shard = |bound: &usize| first_nodes.partition_point(|first| first < bound);
        let first_shards: Vec<usize> = bounds.iter().map(first_shard).collect();
        Self { windows, own: first_shards[own]..first_shards[own + 1], first_nodes, first_shards }
    }

    /// The number of shards of all processes.
    pub fn shards(&self) -> usize {
        self.first_nodes.len() - 1
    }

    pub fn shards_of(&self, process: usize) -> Range<usize> {
        self.first_shards[process]..self.first_shards[process + 1]
    }

    /// The positions of the nodes of a shard.
    pub fn nodes_of(&self, shard: usize) -> Range<usize> {
        self.first_nodes[shard]..self.first_nodes[shard + 1]
    }

    #[inline]
    pub fn shard_of(&self, node: ContainerId) -> usize {
        match self.windows {
            Some(windows) => (node.0 / windows.shard as u32) as usize,
            None => self.first_nodes.partition_point(|first| *first <= node.index()) - 1,
        }
    }

    /// Whether this process simulates a node.
    pub fn holds(&self, node: ContainerId) -> bool {
        self.own.contains(&self.shard_of(node))
    }
}

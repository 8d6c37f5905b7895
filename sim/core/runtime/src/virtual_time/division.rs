//! How the nodes of a run are divided into shards, and these among processes. The outcome does not
//! depend on it.

use std::ops::Range;
use std::time::Duration;

use huddle_problem::grouping::group_by_index;
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::{Nanos, Plan, Transport};

use super::cycle::MAX_WATCHED_NODES;
use super::partition::{by_neighbours, in_ranges};
use crate::durations::Durations;
use crate::environment::Slots;
use crate::peers::Peers;
use crate::tracker::GRID;

/// Shorter windows do not pay.
const SHORTEST: Nanos = 1 << 10;

/// Most shards of a run in windows, whatever the number of threads. Each further process can add
/// one.
const SHARDS: usize = 64;

/// Fewest nodes in a shard, unless the container has fewer.
const SMALLEST_SHARD: usize = 1 << 10;

/// Why a run cannot use windows, if there is a reason.
pub fn obstacle(plan: &Plan) -> Option<&'static str> {
    if plan.instance.container.len() <= MAX_WATCHED_NODES {
        Some("the container is too small to share among threads")
    } else if !plan.is_fault_free() {
        Some("the scenario has faults")
    } else if plan.transport() == Transport::Reliable {
        Some("the transport is reliable")
    } else if plan.network.has_processing() {
        Some("nodes take time to process messages")
    } else if Windows::of(plan).width < SHORTEST {
        Some("messages can arrive within a microsecond")
    } else {
        None
    }
}

/// Large runs go on in turns of a fixed length, the *windows*. Within a window, a shard is
/// simulated node by node instead of in time order, which keeps the data of a node in the cache.
#[derive(Clone, Copy, Debug)]
pub struct Windows {
    /// In nanoseconds: a power of two, so that samples fall between windows, and no longer than the
    /// shortest latency.
    pub width: Nanos,
    /// Nodes in a shard.
    pub shard: usize,
    /// After a window that took less time than this, one thread handles the next: waking the others
    /// would not pay. The number of events would be a poor guide, since a single one can make a hub
    /// merge thousands of sets.
    pub quick: Duration,
}

impl Windows {
    /// The widest windows possible.
    pub fn of(plan: &Plan) -> Self {
        let least = Durations::new(0, &plan.network).least().clamp(1, GRID);
        let shard = plan
            .instance
            .container
            .len()
            .div_ceil(SHARDS)
            .max(SMALLEST_SHARD)
            .next_power_of_two();
        Self {
            width: 1 << least.ilog2(),
            shard,
            quick: Duration::from_micros(250),
        }
    }
}

/// The shards of a run. Without windows, every process has one at most.
pub struct Division {
    pub windows: Option<Windows>,
    /// The shards of this process.
    pub own: Range<usize>,
    /// In windows, the slots of each shard begin at a multiple of [`Windows::shard`].
    pub slots: Slots,
    /// All nodes, by process and then in their order.
    nodes: Vec<ContainerId>,
    /// Where each shard begins in that list, and where the last one ends.
    first_nodes: Vec<usize>,
    /// The first shard of each process, and the number of all shards.
    first_shards: Vec<usize>,
}

impl Division {
    /// Divides the nodes so that every process has about as much work. Without windows, each gets a
    /// range.
    pub fn new(container: &Container, windows: Option<Windows>, peers: Option<&dyn Peers>) -> Self {
        let (own, processes) = peers.map_or((0, 1), |peers| (peers.own(), peers.count()));
        let grouped = |owners: Vec<u32>| {
            group_by_index(
                processes,
                owners.iter().copied().zip((0..).map(ContainerId)),
            )
        };
        let (bounds, nodes) = match (processes, windows) {
            (1, _) => (vec![0, container.len() as u32], container.nodes().collect()),
            (_, None) => grouped(in_ranges(container, processes)),
            (_, Some(_)) => grouped(by_neighbours(container, processes)),
        };
        let size = windows.map_or(usize::MAX, |windows| windows.shard);
        let mut first_nodes = Vec::new();
        let mut first_shards = vec![0];
        for process in bounds.windows(2) {
            first_nodes.extend((process[0] as usize..process[1] as usize).step_by(size));
            first_shards.push(first_nodes.len());
        }
        first_nodes.push(nodes.len());
        let mut slots = Vec::new();
        if processes > 1 && windows.is_some() {
            slots.resize(nodes.len(), 0);
            for (shard, bounds) in first_nodes.windows(2).enumerate() {
                for (node, slot) in nodes[bounds[0]..bounds[1]].iter().zip(shard * size..) {
                    slots[node.index()] = slot as u32;
                }
            }
        }
        let own = first_shards[own]..first_shards[own + 1];
        let slots = Slots(slots.into());
        Self {
            windows,
            own,
            slots,
            nodes,
            first_nodes,
            first_shards,
        }
    }

    /// The number of shards of all processes.
    pub fn shards(&self) -> usize {
        self.first_nodes.len() - 1
    }

    pub fn shards_of(&self, process: usize) -> Range<usize> {
        self.first_shards[process]..self.first_shards[process + 1]
    }

    /// The nodes of a shard, in their order.
    pub fn nodes_of(&self, shard: usize) -> &[ContainerId] {
        &self.nodes[self.first_nodes[shard]..self.first_nodes[shard + 1]]
    }

    pub fn shard_of(&self, node: ContainerId) -> usize {
        self.shard_at(self.slots.of(node))
    }

    /// The shard of the node in a slot.
    #[inline]
    pub fn shard_at(&self, slot: u32) -> usize {
        match self.windows {
            Some(windows) => (slot / windows.shard as u32) as usize,
            None => {
                self.first_nodes
                    .partition_point(|first| *first <= slot as usize)
                    - 1
            }
        }
    }

    /// Whether this process simulates a node.
    pub fn holds(&self, node: ContainerId) -> bool {
        self.own.contains(&self.shard_of(node))
    }
}

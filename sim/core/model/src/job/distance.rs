//! How far each node is from the entry of a job. Nodes are told this as a routing table would tell
//! them, from the container as it starts.

use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use rustc_hash::FxHashMap;

use crate::ContainerId;
use crate::time::{MILLISECOND, Nanos};

/// The most distances that are cached. All pairs of a large container would not fit into memory.
const MAX_CACHED: usize = 2_000_000;

/// From one node to another. The two numbers may belong to different paths.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Distance {
    /// The fewest hops.
    pub hops: u32,
    /// The least sum of mean latencies.
    pub latency: Nanos,
}

impl Distance {
    /// Stands in where no entry is given. It is not 0, since formulas may divide by it.
    pub const TYPICAL: Self = Self {
        hops: 1,
        latency: MILLISECOND,
    };
}

/// By node, its distance from one entry; `None` if no path leads there.
type FromEntry = Arc<[Option<Distance>]>;

/// The distances from all entries. Those from one are computed when they are first read.
pub struct Distances {
    compute: Box<dyn Fn(ContainerId) -> FromEntry + Send + Sync>,
    cache: Mutex<FxHashMap<ContainerId, FromEntry>>,
}

impl Distances {
    /// `compute` gives the distance of each node from an entry, or `None` if no path leads there.
    pub fn new(compute: impl Fn(ContainerId) -> FromEntry + Send + Sync + 'static) -> Self {
        Self {
            compute: Box::new(compute),
            cache: Mutex::default(),
        }
    }

    /// The distance from an entry to a node; `None` if no path leads there.
    pub fn between(&self, entry: ContainerId, node: ContainerId) -> Option<Distance> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = cache.get(&entry) {
            return known[node.index()];
        }
        let found = (self.compute)(entry);
        if cache.len() * found.len() > MAX_CACHED {
            cache.clear();
        }
        cache.entry(entry).or_insert(found)[node.index()]
    }
}

impl fmt::Debug for Distances {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Distances").finish_non_exhaustive()
    }
}

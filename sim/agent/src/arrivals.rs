//! Which jobs arrive at each node, and when.

use std::sync::Arc;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use rustc_hash::FxHashMap;

/// The jobs of a run by the node at which they arrive. Each node counts how many have.
pub struct Arrivals {
    jobs: Arc<[Job]>,
    /// The positions of jobs, by time.
    entering: FxHashMap<ContainerId, Vec<u32>>,
}

impl Arrivals {
    /// Leaves out jobs that arrive on demand.
    pub fn new(jobs: &Arc<[Job]>) -> Self {
        let mut entering: FxHashMap<ContainerId, Vec<u32>> = FxHashMap::default();
        for (number, job) in jobs
            .iter()
            .enumerate()
            .filter(|(_, job)| job.arrives < Job::ON_DEMAND)
        {
            entering.entry(job.entry).or_default().push(number as u32);
        }
        Self {
            jobs: Arc::clone(jobs),
            entering,
        }
    }

    fn at(&self, node: ContainerId) -> &[u32] {
        self.entering.get(&node).map_or(&[], Vec::as_slice)
    }

    /// When the last job arrives.
    pub fn last(&self) -> Option<Nanos> {
        self.jobs
            .iter()
            .map(|job| job.arrives)
            .filter(|at| *at < Job::ON_DEMAND)
            .max()
    }

    /// How many jobs arrive at a node before a moment.
    pub fn before(&self, node: ContainerId, at: Nanos) -> usize {
        self.at(node)
            .partition_point(|job| self.jobs[*job as usize].arrives < at)
    }

    /// The next job at a node at which so many have arrived, and when it does.
    pub fn next(&self, node: ContainerId, arrived: usize) -> Option<(u32, Nanos)> {
        let job = *self.at(node).get(arrived)?;
        Some((job, self.jobs[job as usize].arrives))
    }
}

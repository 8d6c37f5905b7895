//! Frameworks: each has a queue of jobs, takes hosts from what nodes offer, runs its jobs on them,
//! and gives them back.
//!
//! ```text
//! workload ──▶ queue ──▶ Controller::hosts ──▶ hosts are taken, or given back
//!                ▲                                      │
//!                ╰──── jobs run on idle hosts ◀─────────╯
//! ```
//!
//! A *host* is a part of a container node. To the cluster it is a job that runs until the framework
//! gives it back, so it finds its node as every other job does. How many hosts to hold is up to a
//! [`Controller`].

mod controller;
mod outcome;

use std::sync::Arc;

use crate::model::{Container, ContainerId, Demand};
use crate::plan::{Distribution, Nanos};
use crate::random::{Purpose, draw};
use crate::workload::{Job, Workload};

pub use controller::{Backlog, Controller, Fixed, Greedy, Pid, Proportional, Queue, Ratio, Windup};
pub use outcome::{FrameworkOutcome, Moment, QueuedJob, RatioSeries, Stint};

/// A framework.
#[derive(Clone, Debug)]
pub struct Framework {
    /// Its name.
    pub name: Arc<str>,
    /// Its jobs. They come first, and are served first. Each needs as many hosts as its demand
    /// fills.
    pub workload: Arc<Workload>,
    /// The node at which its queue is.
    pub entry: ContainerId,
    /// What it takes from an offer: an amount of each resource.
    pub host: Demand,
    /// A host that no job needs is given back after this time.
    pub idle: Nanos,
    /// The time from taking a host until jobs can run on it.
    pub startup: Distribution,
    /// Says how many hosts to hold.
    pub controller: Arc<dyn Controller>,
}

impl Framework {
    /// How many hosts a job of a kind needs: as many as its demand fills.
    pub fn hosts_for(&self, kind: usize) -> u32 {
        let kind = &self.workload.kinds[kind];
        let hosts = self.host.iter().enumerate().map(|(resource, amount)| {
            let needed = kind.total(resource);
            if needed == 0 {
                0
            } else {
                needed.div_ceil((*amount).max(1))
            }
        });
        hosts.max().unwrap_or(0).clamp(1, u32::MAX.into()) as u32
    }

    /// Its jobs in a run with this seed, by time of arrival. `number` is its position among all
    /// frameworks, which get different jobs.
    pub fn jobs(&self, number: usize, container: &Container, seed: u64) -> Vec<Job> {
        self.workload
            .jobs(container, draw(seed, Purpose::Framework, number as u64, 0))
    }
}

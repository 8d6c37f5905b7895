//! Two-level scheduling, as in Mesos: each framework has a job queue, acquires hosts from the
//! offers of nodes, runs its jobs on them, and releases them.
//!
//! ```text
//! workload ──▶ queue ──▶ Controller::hosts ──▶ hosts are acquired or released
//!                ▲                                      │
//!                ╰──── jobs run on idle hosts ◀─────────╯
//! ```
//!
//! A *host* is a part of a container node. To the cluster it is a job that runs until the framework
//! releases it, so it is placed like any other job. How many hosts to hold is up to a
//! [`Controller`].

mod controller;
mod outcome;

use std::sync::Arc;

use huddle_problem::model::{Container, ContainerId, Demand};
use huddle_problem::plan::{Clients, Distribution, Jobs, Nanos, Plan, Work};
use huddle_problem::random::{Purpose, draw};
use huddle_problem::workload::{Job, Kind, Resource, Until, Workload};

pub use controller::{
    AntiWindup, Backlog, Controller, Fixed, Greedy, Pid, Proportional, Queue, Ratio,
};
pub use outcome::{FrameworkOutcome, FrameworkSample, QueuedExecution, QueuedJob, RatioStatistics};

/// A job queue, with the controller that scales its hosts.
#[derive(Clone, Debug)]
pub struct Framework {
    /// Its key under `frameworks`, in the scenario and in the summary.
    pub name: Arc<str>,
    /// Its jobs, which are served first come, first served.
    pub workload: Arc<Workload>,
    /// The node that keeps its queue.
    pub entry: ContainerId,
    /// The size of one host: an amount of each resource, in millionths.
    pub host: Demand,
    /// The idle timeout, after which an unused host is released.
    pub idle: Nanos,
    /// The delay from acquiring a host until jobs can run on it.
    pub startup: Distribution,
    /// Decides how many hosts to hold.
    pub controller: Arc<dyn Controller>,
}

impl Framework {
    /// How many hosts a job of a kind needs to cover its demand on every resource; at least 1.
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
            .jobs(container, draw(seed, Purpose::ClientJobs, number as u64, 0))
    }
}

/// The frameworks that the jobs of a plan come from, if there are any.
pub fn frameworks_of(plan: &Plan) -> &[Framework] {
    let frameworks = plan.sections.get::<Vec<Framework>>();
    frameworks.map_or(&[], Vec::as_slice)
}

/// Lets frameworks share the container of a plan. Its jobs are then their hosts.
pub fn add_frameworks(plan: &mut Plan, frameworks: Vec<Framework>, resources: &[Resource]) {
    let clients = Clients {
        field: "frameworks",
        noun: "framework",
        job_noun: "host",
        why_unchecked: "frameworks replace lost hosts, and the check does not follow their queues",
        entries: frameworks.iter().map(|framework| framework.entry).collect(),
    };
    plan.work = Work::Jobs(Jobs {
        workload: Arc::new(hosts(&frameworks, resources)),
        clients: Some(clients),
        side_protocol: None,
    });
    plan.sections.insert(frameworks);
}

/// What the cluster sees of frameworks: a kind of job for the hosts of each. No such job arrives by
/// itself.
fn hosts(frameworks: &[Framework], resources: &[Resource]) -> Workload {
    Workload {
        resources: resources.to_vec(),
        kinds: frameworks
            .iter()
            .map(|one| Kind::single(&one.name, one.host.iter().copied()))
            .collect(),
        until: Until {
            jobs: Some(0),
            ..Until::default()
        },
        ..Workload::default()
    }
}

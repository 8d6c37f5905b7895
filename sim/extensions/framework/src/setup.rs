//! What is fixed before a run: the jobs of each framework, and how many hosts it can get.

use std::sync::Arc;

use crate::framework::{Framework, frameworks_of};
use huddle_problem::model::{Container, ContainerId, LinkId};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::workload::{FreeCapacity, Job};

use crate::hosts::WorkingHosts;
use huddle_problem::faults::FaultTimeline;

/// The frameworks of a run, with their jobs.
#[derive(Default)]
pub struct Frameworks {
    pub all: Arc<[Framework]>,
    /// For each framework, its jobs and how many hosts each needs.
    pub queues: Vec<Arc<[(Job, u32)]>>,
    /// For each framework, how many hosts there would be if all nodes in reach were empty, and as
    /// large as they ever get.
    pub most: Vec<u32>,
    /// The same for the nodes and links as they are after the last fault; no limit without faults.
    pub most_in_the_end: Vec<u32>,
    pub seed: u64,
    /// For each framework, which hosts work; empty if nothing fails, or if frameworks know of it at
    /// once.
    pub working: Vec<WorkingHosts>,
    /// When the last fault begins or ends.
    pub last_event: Nanos,
}

impl Frameworks {
    /// When the jobs of all other frameworks would be over if they ran one after the other on new
    /// hosts, and after all faults. Jobs without an end do not count.
    pub fn others_end_at(&self, number: usize) -> Nanos {
        let others = self
            .all
            .iter()
            .zip(&self.queues)
            .enumerate()
            .filter(|(other, _)| *other != number);
        others.fold(self.last_event, |end, (_, (framework, jobs))| {
            let startup = framework
                .startup
                .most()
                .unwrap_or(framework.startup.mean() as Nanos);
            jobs.iter().fold(end, |end, (job, _)| {
                end.max(job.arrives)
                    .saturating_add(startup)
                    .saturating_add(job.runs.unwrap_or(0))
            })
        })
    }

    /// Those of a plan. Offers come from nodes up to `reach` hops away from the entry. Without a
    /// reach, frameworks notice `faults` at once.
    pub fn new(
        plan: &Plan,
        seed: u64,
        reach: Option<u8>,
        faults: Option<&FaultTimeline>,
    ) -> Arc<Self> {
        let problems = faults.map_or(
            std::slice::from_ref(&plan.instance),
            FaultTimeline::problems,
        );
        let container = &plan.instance.container;
        let queue = |(number, framework): (usize, &Framework)| {
            let jobs = framework.jobs(number, container, seed).into_iter();
            jobs.map(|job| (job, framework.hosts_for(job.kind as usize)))
                .collect()
        };
        // Only auctions need links.
        let in_reach = |framework: &Framework, works: &dyn Fn(LinkId) -> bool| match reach {
            Some(reach) => {
                let near = container
                    .by_hops(framework.entry, works)
                    .take_while(|(_, hops)| *hops <= reach.into());
                near.map(|(node, _)| node).collect()
            }
            None => container.nodes().collect::<Vec<_>>(),
        };
        let most = |framework| {
            let hosts = |node| {
                problems
                    .iter()
                    .map(|it| hosts_on(framework, &it.container, node))
                    .max()
            };
            in_reach(framework, &|_| true)
                .into_iter()
                .filter_map(hosts)
                .fold(0, u32::saturating_add)
        };
        let most_in_the_end = |framework: &Framework| {
            let (Some(faults), end) = (faults, FaultTimeline::END) else {
                return u32::MAX;
            };
            let works = |link| faults.carries(container, link, end);
            let left = in_reach(framework, &works)
                .into_iter()
                .filter(|node| !faults.is_down(*node, end));
            left.map(|node| hosts_on(framework, &faults.final_problem().container, node))
                .fold(0, u32::saturating_add)
        };
        let most_in_the_end = frameworks_of(plan).iter().map(most_in_the_end).collect();
        let last_event = faults.map_or(0, FaultTimeline::last);
        let faults = faults
            .filter(|_| reach.is_some() && !frameworks_of(plan).is_empty())
            .cloned()
            .map(Arc::new);
        let working = |framework| {
            Some(WorkingHosts::new(
                framework,
                &plan.instance,
                faults.as_ref()?,
            ))
        };
        Arc::new(Self {
            queues: frameworks_of(plan).iter().enumerate().map(queue).collect(),
            most: frameworks_of(plan).iter().map(most).collect(),
            all: frameworks_of(plan).into(),
            most_in_the_end,
            seed,
            last_event,
            working: frameworks_of(plan).iter().filter_map(working).collect(),
        })
    }

    /// A host of a framework, as a job of the cluster. Its kind is the position of the framework.
    pub fn host(&self, framework: usize) -> Job {
        let entry = self.all[framework].entry;
        Job {
            arrives: Job::ON_DEMAND,
            runs: None,
            estimate: None,
            worth: None,
            patience: None,
            entry,
            kind: framework as u32,
        }
    }
}

/// How many hosts an empty node can give.
fn hosts_on(framework: &Framework, container: &Container, node: ContainerId) -> u32 {
    let mut free = FreeCapacity::of(&framework.workload.resources, container.attributes_of(node));
    let mut hosts = 0;
    while free.fits(&framework.host) && hosts < MAX_HOSTS_ON_NODE {
        free.take(&framework.host, None);
        hosts += 1;
    }
    hosts
}

/// Nobody divides a node into more hosts.
const MAX_HOSTS_ON_NODE: u32 = 100_000;

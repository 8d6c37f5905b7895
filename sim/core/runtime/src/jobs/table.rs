//! The jobs of a run as the driver knows them, and the part of that which it tells nodes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::workload::{Job, Kind, initial_placements};
use huddle_protocol::{Ends, JobId, JobSpec, Running};
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::trace::Traced;

/// The ground truth about jobs. No node ever sees it.
pub struct JobTable {
    /// The kinds as nodes get them.
    pub kinds: Vec<Arc<Kind>>,
    /// For each kind, the first coordinator of its group.
    homes: Vec<Option<ContainerId>>,
    /// The jobs of the workload, by time of arrival. Empty if clients bring their own.
    pub listed: Arc<[Job]>,
    /// Those of them that run from the start, in the same order.
    pub running: Vec<Arc<JobSpec>>,
    /// The same, by the nodes that are told of them.
    running_by_node: FxHashMap<ContainerId, Vec<Arc<JobSpec>>>,
    /// The jobs whose auctions are recorded.
    pub traced: Traced,
    /// Whether nodes are told how long jobs run.
    tells_lifetimes: bool,
    next_id: AtomicU32,
}

impl JobTable {
    /// The table for a plan with a workload. A job cannot run from the start on a node that is not
    /// present then. `traced` is the job whose auction is asked for, if any.
    pub fn new(
        plan: &Plan,
        seed: u64,
        listed: Vec<Job>,
        is_present: impl Fn(ContainerId) -> bool,
        traced: Option<JobId>,
    ) -> Self {
        let workload = plan.workload().expect("the plan has a workload");
        let container = &plan.instance.container;
        // A constant lifetime would tell a node how long a job really takes.
        let without_lifetime = |kind| {
            Arc::new(Kind {
                lifetime: None,
                ..Arc::unwrap_or_clone(kind)
            })
        };
        let kinds = workload.resolved_kinds(container);
        let mut table = Self {
            kinds: kinds.into_iter().map(without_lifetime).collect(),
            homes: workload.homes(container, seed),
            running: Vec::new(),
            running_by_node: FxHashMap::default(),
            traced: Traced::new(listed.len(), traced),
            tells_lifetimes: workload.tells_lifetimes(&plan.bidding),
            next_id: AtomicU32::new(listed.len() as u32),
            listed: listed.into(),
        };
        if workload.kinds.iter().all(|kind| kind.running.is_empty()) {
            return table;
        }

        let scorer = workload.scorer(container, plan, seed);
        let workload = workload.with_counts();
        let placements: Vec<_> = initial_placements(&workload, &table.listed, container, &scorer)
            .filter(|(_, place)| is_present(place.node))
            .collect();
        for (id, place) in placements {
            let job = &table.listed[id as usize];
            // Had it been placed in the run, the neighbours of its node would know it by now.
            let neighbours = container.neighbours(place.node).iter().copied();
            let told = neighbours.chain([place.node, table.home(job)]).unique();
            let attributes = container.shared_attributes(place.node);
            let spec = Arc::new(JobSpec {
                running: Some(Running { place, attributes }),
                start_by: None,
                ..Arc::unwrap_or_clone(table.spec(id, job))
            });
            for node in told {
                let known = table.running_by_node.entry(node).or_default();
                known.push(Arc::clone(&spec));
            }
            table.running.push(spec);
        }
        table
    }

    /// What nodes are told about a job.
    pub fn spec(&self, id: JobId, job: &Job) -> Arc<JobSpec> {
        let ends = if job.arrives == Job::ON_DEMAND {
            Ends::WhenWithdrawn
        } else if self.run_time(id).is_some() {
            Ends::ByItself
        } else {
            Ends::Never
        };
        Arc::new(JobSpec {
            id,
            kind: Arc::clone(&self.kinds[job.kind as usize]),
            kind_id: job.kind,
            estimate: job.estimate,
            worth: job.worth,
            lifetime: job.runs.filter(|_| self.tells_lifetimes),
            start_by: job.start_by(),
            entry: job.entry,
            home: self.home(job),
            ends,
            running: None,
        })
    }

    fn home(&self, job: &Job) -> ContainerId {
        self.homes[job.kind as usize].unwrap_or(job.entry)
    }

    /// How long the tasks of a job really take; `None` if they do not end by themselves.
    pub fn run_time(&self, job: JobId) -> Option<Nanos> {
        self.listed.get(job as usize)?.runs
    }

    /// The listed jobs that do not run from the start.
    pub fn to_arrive(&self) -> impl Iterator<Item = (JobId, &Job)> {
        let is_running = |id| self.running.binary_search_by_key(&id, |job| job.id).is_ok();
        (0..)
            .zip(&*self.listed)
            .filter(move |(id, _)| !is_running(*id))
    }

    /// The jobs that run from the start on a node or on a neighbour of it, or whose home it is.
    pub fn running_known_to(&self, node: ContainerId) -> &[Arc<JobSpec>] {
        self.running_by_node.get(&node).map_or(&[], Vec::as_slice)
    }

    /// The number for a job that is not listed.
    pub fn next_id(&self) -> JobId {
        self.next_id.fetch_add(1, Ordering::Relaxed)
    }
}

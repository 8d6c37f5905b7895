//! One scheduler that sees all nodes at once and sends no messages: the yardstick for nodes that
//! place jobs by themselves.
//!
//! ```
//! use huddle_problem::model::{ContainerBuilder, Instance};
//! use huddle_problem::plan::{Distribution, Plan, SECOND};
//! use huddle_problem::workload::outcome::JobState;
//! use huddle_problem::workload::{Kind, Resource, Until, WHOLE, Workload};
//! use huddle_runtime::Control;
//!
//! let mut container = ContainerBuilder::default();
//! let node = container.node("A");
//! container.attribute(node, "cpu", 3);
//! let workload = Workload {
//!     resources: vec![Resource {
//!         name: "cpu".into(),
//!         in_units: false,
//!     }],
//!     kinds: vec![Kind::single("web", [2 * WHOLE])],
//!     arrivals: Some(Distribution::Constant(SECOND)),
//!     until: Until {
//!         jobs: Some(2),
//!         ..Until::default()
//!     },
//!     ..Workload::default()
//! };
//! let instance = Instance {
//!     container: container.build(),
//!     ..Instance::default()
//! };
//! let mut plan = Plan::new("two", instance);
//! plan.work = workload.into();
//!
//! let outcome = huddle_central::run(&plan, 42, &Control::default())?;
//! let jobs = &outcome.jobs().jobs;
//! assert_eq!(jobs[0].state, JobState::Running);
//! assert_eq!(jobs[1].state, JobState::NoCapacity); // one core is left
//!     
//! # Ok::<(), huddle_runtime::RuntimeError>(())
//! ```
#![forbid(unsafe_code)]

mod backfill;
mod clients;
mod events;
mod fit;
pub mod grc;
mod links;
mod market;
mod preemption;
mod sizes;
mod waiting;

pub use events::events;

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, VecDeque};
use std::sync::Arc;

use huddle_agent::control_plane::ControlPlane;
use huddle_problem::model::job::Queue;
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{ContainerId, Instance, LinkOffer, Paths};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::sections::Sections;
use huddle_problem::workload::affinity::{Tally, TieBreak};
use huddle_problem::workload::initial_placements;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Nodes, Refusal};
use huddle_problem::workload::{
    BidCache, Deal, FreeCapacity, Job, JobRef, NoDeal, Rule, Scorer, WhenFull, Workload,
};
use huddle_search::placement::{Best, Place, Shape, best_deal_of_all, best_of_all};

use rustc_hash::FxHashMap;

use clients::Clients;
use fit::Fit;
use huddle_problem::faults::{FaultError, NodeStep, Step};
use huddle_problem::run::{Characteristics, Run};
use huddle_runtime::RuntimeError;
use huddle_runtime::client::Client;
use huddle_runtime::job_tracker::{JobTracker, full_capacities};
use huddle_runtime::{Control, Progress, follow};
use links::Links;
use sizes::{Needs, Spare};
use waiting::Line;

/// The description of this scheduler, which plans can name as their strategy.
pub fn spec() -> StrategySpec {
    StrategySpec {
        name: "central".to_owned(),
        summary: "one scheduler: it sees all nodes at once and sends no messages, as a yardstick; \
                  or it runs on a node, as in Kubernetes"
            .to_owned(),
        parameters: ControlPlane::parameters(),
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::Jobs,
    }
}

/// What this scheduler says about itself.
pub fn characteristics() -> Characteristics {
    Characteristics {
        is_oracle: true,
        ..Characteristics::default()
    }
}

fn resolve(plan: &Plan, seed: u64) -> Result<Arc<Run>, FaultError> {
    let mut run = Run::new(plan, seed)?;
    run.protocol = characteristics();
    Ok(Arc::new(run))
}

/// Places the jobs of a plan with a workload. It does not look for the links that were full.
///
/// # Errors
/// If the plan's faults are impossible: see [`Run::new`].
///
/// # Panics
/// When the plan has no workload.
pub fn run(plan: &Plan, seed: u64, control: &Control) -> Result<Outcome, RuntimeError> {
    let (outcome, _) = run_with_clients(&resolve(plan, seed)?, Vec::new(), control);
    Ok(outcome)
}

/// Places the jobs of these clients, and returns the clients in the same order. Without any, the
/// jobs are those of the plan's workload.
///
/// # Panics
/// When the plan has no workload.
pub fn run_with_clients(
    run: &Arc<Run>,
    clients: Vec<Box<dyn Client>>,
    control: &Control,
) -> (Outcome, Vec<Box<dyn Client>>) {
    let mut central = Central::new(run, clients.is_empty());
    let mut clients = Clients::new(clients);
    central.start_clients(&mut clients);
    let outcome = central.finish(&mut clients, run.plan.run.until.time, control);
    (outcome, clients.all)
}

/// A run in which nothing more happens by itself. It can go on many times, each time without other
/// nodes.
pub struct Snapshot(Central);

impl Snapshot {
    /// Places the jobs of a plan as [`run`] does, but without a time limit.
    ///
    /// # Errors
    /// As [`run`].
    ///
    /// # Panics
    /// When the plan has no workload.
    pub fn new(plan: &Plan, seed: u64, control: &Control) -> Result<Self, RuntimeError> {
        let mut central = Central::new(&resolve(plan, seed)?, true);
        central.place_all(&mut Clients::default(), Nanos::MAX, control);
        Ok(Self(central))
    }

    /// The outcome of the whole run if these nodes crash at a moment after its last event.
    ///
    /// # Panics
    /// When that moment is not after the last event.
    pub fn without(&self, nodes: &[ContainerId], at: Nanos, control: &Control) -> Outcome {
        assert!(
            at > self.0.job_tracker.load.at,
            "a snapshot cannot change its past"
        );
        let mut central = self.0.clone();
        central.steps.extend(nodes.iter().map(|&node| NodeStep {
            at,
            node,
            step: Step::Down { leaves: false },
        }));
        central.finish(&mut Clients::default(), Nanos::MAX, control)
    }
}

/// Where a job can run, and on which terms.
struct Found {
    places: Vec<Place>,
    paths: Paths,
    deal: Option<Arc<Deal>>,
}

impl Found {
    /// Places without paths or payments.
    fn at(places: Vec<Place>) -> Self {
        Self {
            places,
            paths: Paths::new(),
            deal: None,
        }
    }
}

#[derive(Clone)]
struct Central {
    run: Arc<Run>,
    workload: Arc<Workload>,
    seed: u64,
    instance: Arc<Instance>,
    scorer: Arc<Scorer>,
    shapes: Arc<[Shape]>,
    /// For each kind of several tasks, what these need.
    needs: Arc<[Option<Needs>]>,
    job_tracker: JobTracker,
    /// What nodes have free now, and what they have when nothing runs.
    free_capacities: Vec<FreeCapacity>,
    empty: Vec<FreeCapacity>,
    /// Jobs that run when the run starts, and where.
    settled: FxHashMap<u32, Place>,
    is_up: Vec<bool>,
    links: Links,
    /// What will happen to nodes.
    steps: VecDeque<NodeStep>,
    /// The problem at the start and after each change, and the position of the present one.
    problems: Vec<Arc<Instance>>,
    problem: u32,
    bids: BidCache,
    /// For each kind, whether it fits on empty nodes, also on those that are down now; `None` until
    /// that matters.
    fit_if_empty: Vec<Option<Fit>>,
    /// Where jobs run, as the conditions of each kind see it.
    tallies: Vec<Tally>,
    /// The jobs that run on each node.
    tenants: Vec<Vec<u32>>,
    /// How many jobs of each kind run.
    running: Vec<u32>,
    /// For each kind, why no node took its jobs.
    refusals: Vec<Option<Refusal>>,
    /// When running jobs end.
    ends: BinaryHeap<Reverse<(Nanos, u32)>>,
    /// With backfilling: when their users expect it. Jobs that never end are not among these.
    expected_ends: BTreeSet<(Nanos, usize)>,
    /// Jobs that wait, by priority and then first come first; with `overtaking`, or if new jobs are
    /// refused, they are in the queue.
    waiting: BTreeMap<Line, VecDeque<u32>>,
    /// The line of each kind.
    lines: Vec<Line>,
    /// Jobs that wait although no node is left for them. They hold up no others.
    aside: Vec<u32>,
    queue: Queue,
    /// How many jobs have joined that queue.
    queued: u64,
    /// For each job that may be abandoned in that queue, the order with which it has joined.
    orders: FxHashMap<usize, u64>,
    /// With `overtaking`: when the next job that waits is looked at.
    next_in_queue: Option<Nanos>,
    /// Jobs that had to leave for others of a higher priority, and have not been placed again yet.
    preempted: Vec<usize>,
    /// Jobs that have lost their node, by the time at which they are submitted again.
    restarts: BTreeSet<(Nanos, usize)>,
    truncated_searches: u64,
    /// How many jobs the workload lists. Later ones are those of clients.
    listed: usize,
}

impl Central {
    /// The state before anything has happened, with the jobs of the workload or without any.
    fn new(run: &Arc<Run>, has_list: bool) -> Self {
        let plan = &run.plan;
        let seed = run.seed;
        let timeline = run.faults();
        let workload = plan.workload().expect("the plan has a workload");
        let container = &plan.instance.container;
        let counted = workload.with_counts();
        let empty = full_capacities(&counted, container);
        let jobs = if has_list {
            workload.jobs(container, seed)
        } else {
            Vec::new()
        };
        let scorer = counted.scorer(container, plan, seed);
        let settled: FxHashMap<u32, Place> =
            initial_placements(&counted, &jobs, container, &scorer).collect();
        let mut free_capacities = empty.clone();
        let mut tallies = scorer.affinities().tallies();
        for (job, place) in &settled {
            let kind = jobs[*job as usize].kind as usize;
            free_capacities[place.node.index()]
                .take_held(&counted.kinds[kind].demands[0], &place.held);
            scorer
                .affinities()
                .count(&mut tallies, kind, place.node, true);
        }
        let is_up = |node| timeline.is_none_or(|timeline| timeline.is_present_at_start(node));
        let bids = BidCache::new(&scorer, workload.kinds.len(), free_capacities.iter());
        let queue = Queue::new(workload.kinds.len(), scorer.scoring());
        Self {
            run: Arc::clone(run),
            seed,
            instance: Arc::clone(&plan.instance),
            scorer: scorer.into(),
            shapes: workload.kinds.iter().map(Shape::of).collect(),
            needs: counted.kinds.iter().map(Needs::of).collect(),
            job_tracker: JobTracker::new(workload, container, &jobs),
            is_up: container.nodes().map(is_up).collect(),
            links: Links::new(container, timeline),
            steps: timeline
                .map(|timeline| timeline.steps().iter().copied().collect())
                .unwrap_or_default(),
            problems: timeline
                .map(|timeline| timeline.problems().to_vec())
                .unwrap_or_default(),
            problem: 0,
            free_capacities,
            settled,
            empty,
            bids,
            fit_if_empty: vec![None; workload.kinds.len()],
            tallies,
            tenants: vec![Vec::new(); container.len()],
            running: vec![0; workload.kinds.len()],
            refusals: vec![None; workload.kinds.len()],
            ends: BinaryHeap::new(),
            expected_ends: BTreeSet::new(),
            waiting: BTreeMap::new(),
            lines: waiting::lines(&counted),
            aside: Vec::new(),
            queue,
            queued: 0,
            orders: FxHashMap::default(),
            next_in_queue: None,
            preempted: Vec::new(),
            restarts: BTreeSet::new(),
            truncated_searches: 0,
            listed: jobs.len(),
            workload: counted,
        }
    }

    /// Runs to the end.
    fn finish(mut self, clients: &mut Clients, until: Nanos, control: &Control) -> Outcome {
        let verdict = self.place_all(clients, until, control);
        control.end_jobs(|| self.job_tracker.glimpse());
        self.explain_waiting();
        let Self {
            job_tracker,
            mut free_capacities,
            truncated_searches,
            refusals,
            ..
        } = self;
        for free in &mut free_capacities {
            free.truncate(job_tracker.load.allocated.len());
        }
        let found = job_tracker.finish();
        let jobs = JobsOutcome {
            free_capacities,
            truncated_searches,
            refusals,
            ..found
        };
        Outcome {
            run: self.run,
            verdict,
            partial: control.is_cancelled(),
            ended_at: jobs.ended_at,
            messages: 0,
            acknowledgements: 0,
            heartbeats_per_second: 0.0,
            delivered: 0,
            lost: 0,
            duplicated: 0,
            bytes: 0,
            request: None,
            jobs: Some(Box::new(jobs)),
            sections: Sections::default(),
            bytes_per_node: 0.0,
            warnings: Vec::new(),
        }
    }

    /// Lets jobs arrive and leave until nothing more happens, or the time is over.
    fn place_all(&mut self, clients: &mut Clients, until: Nanos, control: &Control) -> Verdict {
        const JOBS_PER_REPORT: usize = 256;
        let mut next = self.job_tracker.load.arrived as usize;
        loop {
            let arrival = (next < self.listed).then(|| self.job_tracker.jobs[next].job.arrives);
            let end = self.next_end().map(|(at, _)| at);
            let step = self.next_change();
            let timer = clients.next_timer();
            let next_in_queue = self.next_in_queue;
            let restart = self.restarts.first().copied();
            let times = arrival
                .into_iter()
                .chain(end)
                .chain(step)
                .chain(timer.map(|(at, _)| at))
                .chain(next_in_queue)
                .chain(restart.map(|(at, _)| at));
            let next_event = times.min();
            // Jobs get their last chance before they are abandoned.
            if next_event.is_none() && self.queue.priced_out.give_last_chance() {
                self.admit_waiting();
                self.place_preempted();
                self.job_tracker.sample();
                continue;
            }
            let abandonment = self.job_tracker.next_abandonment();
            let times = next_event.into_iter().chain(abandonment.map(|(at, _)| at));
            let Some(now) = times.min() else {
                return Verdict::Completed;
            };
            if now > until {
                self.job_tracker.pass_time(until);
                return Verdict::Exhausted;
            }
            control.pass_jobs(follow::PausePoint::Between, now, |_| {
                self.job_tracker.glimpse()
            });
            let bidders = self.run.plan.bidding.bidders();
            if control.is_cancelled() || bidders.is_some_and(|it| it.failure().is_some()) {
                return Verdict::Exhausted;
            }
            if let Some(bidders) = bidders {
                bidders.advance(now);
            }
            self.job_tracker.pass_time(now);
            // Jobs that end free their capacity for those that arrive at the same moment. Jobs that
            // run from the start are there before any fault.
            if end == Some(now) {
                self.end_jobs(now);
            } else if step == Some(now) && self.settled.is_empty() {
                self.change(clients, now);
            } else if next_in_queue == Some(now) {
                self.next_in_queue = None;
                self.start_next();
                self.admit_waiting();
                self.place_preempted();
            } else if let Some((_, job)) = restart.filter(|(at, _)| *at == now) {
                self.restarts.pop_first();
                self.wait(job);
                self.admit_waiting();
            } else if let Some((_, job)) = abandonment.filter(|(at, _)| *at == now) {
                self.abandon(job);
            } else if let Some((_, client)) = timer.filter(|(at, _)| *at == now) {
                self.wake_client(clients, client);
                control.report(Progress {
                    at: now,
                    delivered: 0,
                    in_flight: 0,
                });
                control.pass_jobs(follow::PausePoint::Sample, now, |_| {
                    self.job_tracker.glimpse()
                });
                continue;
            } else {
                self.arrive(next);
                next += 1;
                if next.is_multiple_of(JOBS_PER_REPORT) {
                    control.report(Progress {
                        at: now,
                        delivered: 0,
                        in_flight: 0,
                    });
                }
            }
            self.job_tracker.sample();
            control.pass_jobs(follow::PausePoint::Sample, now, |_| {
                self.job_tracker.glimpse()
            });
        }
    }

    /// When something happens to a node or a link next.
    fn next_change(&self) -> Option<Nanos> {
        let of_nodes = self.steps.front().map(|step| step.at);
        of_nodes.into_iter().chain(self.links.next_change()).min()
    }

    fn arrive(&mut self, job: usize) {
        self.job_tracker.arrived(job);
        if let Some(place) = self.settled.remove(&(job as u32)) {
            return self.run(job, Found::at(vec![place]));
        }
        let waits = self.workload.when_full != WhenFull::Refuse;
        if !waits && !self.is_up[self.job_tracker.jobs[job].job.entry.index()] {
            return self.job_tracker.refused(job, JobState::EntryDown);
        }
        let kind = self.kind_of(job);
        let is_first = self
            .first()
            .is_none_or(|first| self.priority(first) < self.priority(job as u32));
        let must_queue = self.next_in_queue.is_some()
            && self
                .queue
                .next()
                .is_some_and(|(next, _)| self.priority(next) >= self.priority(job as u32));
        let may_pass = !waits
            || is_first && self.queue.is_empty()
            || self.workload.overtaking && !self.queue.is_stuck(kind) && !must_queue;
        if may_pass {
            match self.start(job) {
                Ok(()) => {
                    self.admit_waiting();
                    return self.place_preempted();
                }
                Err(NoDeal::NoPlacement) => {}
                Err(why) if waits => return self.price_out(job, why),
                Err(why) => {
                    self.award(job, &[], None);
                    self.job_tracker.failed(job, why);
                    return self.job_tracker.refused(job, JobState::TooExpensive);
                }
            }
        }
        if waits && (self.workload.overtaking || self.fits_empty(kind)) {
            self.wait(job);
            if self.start_needed() {
                self.admit_waiting();
            }
            self.backfill();
            return self.place_preempted();
        }
        let may_fit_if_empty = self.fit_if_empty(kind) != Fit::No || !self.has_candidates(kind);
        self.refuse(
            job,
            if may_fit_if_empty {
                JobState::NoCapacity
            } else {
                JobState::TooLarge
            },
        );
    }

    /// A job finds no place, and will not be tried again. The first one of a kind says why.
    fn refuse(&mut self, job: usize, state: JobState) {
        let kind = self.kind_of(job);
        // Jobs with paths are explained when the run is over.
        if self.refusals[kind].is_none() && !self.workload.kinds[kind].needs_links() {
            self.refusals[kind] = Some(self.refusal(kind, false));
        }
        self.award(job, &[], None);
        self.job_tracker.refused(job, state);
    }

    /// What is wrong with all nodes for a kind now. Only a job that `waits` can be held up by
    /// others.
    fn refusal(&self, kind: usize, waits: bool) -> Refusal {
        let nodes = Nodes {
            at: self.job_tracker.load.at,
            container: &self.instance.container,
            before: &self.problems.first().unwrap_or(&self.instance).container,
            free_capacities: &self.free_capacities,
            is_up: &|node| self.is_up[node.index()],
        };
        let refusal = Refusal::new(
            &self.workload,
            &self.scorer,
            kind,
            &nodes,
            &self.tallies[kind],
        );
        let is_behind = waits
            && self
                .first()
                .is_some_and(|first| self.kind_of(first as usize) != kind);
        let has_tasks = self.workload.kinds[kind].demands.len() > 1;
        let links = self.links.working(&self.is_up);
        match has_tasks.then(|| {
            self.search(
                JobRef::ANY,
                kind,
                &self.free_capacities,
                &self.is_up,
                &links,
            )
        }) {
            found if is_behind && found.as_ref().is_none_or(|found| found.places.is_some()) => {
                refusal.with_open_nodes("with capacity, but an earlier job comes first")
            }
            None => refusal,
            Some(found) if found.is_undecided() => refusal.undecided(),
            _ => refusal.with_open_nodes("with capacity for a task, but the tasks do not all fit"),
        }
    }

    /// Whether an entry of `ends` still holds: its job has not lost its node since.
    fn will_end(&self, (at, job): (Nanos, u32)) -> bool {
        let JobRecord {
            state,
            started,
            job: Job { runs, .. },
            ..
        } = &self.job_tracker.jobs[job as usize];
        let ends = started
            .zip(*runs)
            .map(|(started, runs)| started.saturating_add(runs));
        *state == JobState::Running && ends == Some(at)
    }

    /// When the next job ends, and which one.
    fn next_end(&mut self) -> Option<(Nanos, u32)> {
        while !self.will_end(self.ends.peek()?.0) {
            self.ends.pop();
        }
        self.ends.peek().map(|Reverse(end)| *end)
    }

    /// All jobs that end at one moment have ended before another one starts.
    fn end_jobs(&mut self, now: Nanos) {
        while let Some((_, job)) = self.next_end().filter(|(at, _)| *at == now) {
            self.ends.pop();
            self.job_tracker.finished(job as usize);
            self.release_capacity(job as usize);
        }
        // If nodes change in this moment, waiting jobs start after that.
        if self.next_change().is_none_or(|at| at > now) {
            self.admit_waiting();
            self.place_preempted();
        }
    }

    /// Jobs that lose a node are placed again, by priority and then in the order of their arrival.
    /// Returns them.
    fn change_nodes(&mut self, now: Nanos) -> Vec<usize> {
        let mut leaving = Vec::new();
        while let Some(NodeStep { node, step, .. }) = self.steps.pop_front_if(|step| step.at == now)
        {
            let mut here: Vec<usize> = self.tenants[node.index()]
                .iter()
                .map(|job| *job as usize)
                .collect();
            here.order();
            here.dedup();
            let mut resized = None;
            match step {
                Step::Up { .. } => {
                    self.is_up[node.index()] = true;
                    here.clear();
                }
                Step::Down { .. } => self.is_up[node.index()] = false,
                Step::ProblemChanged(problem) => {
                    self.adopt(problem);
                    let mut free = self.workload.capacity(&self.instance.container, node);
                    self.empty[node.index()] = free.clone();
                    let mut own = free.clone();
                    own.truncate(self.job_tracker.load.allocated.len());
                    self.job_tracker.resized(now, node, own);
                    here = self.refill(node, &mut free, here.into_iter());
                    resized = Some(free);
                }
            }
            for job in &here {
                self.release_capacity(*job);
                self.job_tracker.interrupt(*job);
            }
            if let Some(free) = resized {
                self.free_capacities[node.index()] = free;
            }
            self.bids.changed(node, &self.free_capacities[node.index()]);
            leaving.extend(here);
        }
        leaving.extend(self.change_links(now));
        leaving.order();
        self.queue.priced_out.note_release();
        self.set_aside_unplaceable();
        if let Some(delays) = &self.workload.restart_delays {
            let restarts = leaving
                .iter()
                .filter_map(|job| Some((now + delays[*job]?, *job)));
            self.restarts.extend(restarts);
            // Those that wait already are not delayed.
            self.place_again(&[]);
        } else {
            self.place_again(&leaving);
        }
        leaving
    }

    /// Looks for other places for jobs that have lost theirs.
    fn place_again(&mut self, jobs: &[usize]) {
        if self.workload.when_full != WhenFull::Refuse {
            for job in jobs {
                self.wait(*job);
            }
        } else {
            for job in jobs
                .iter()
                .copied()
                .ordered_by_key(|job| Reverse(self.priority(*job as u32)))
            {
                match self.serve(job) {
                    true => {}
                    // Its client decides what to do next.
                    false if job >= self.listed => self.refuse(job, JobState::Lost),
                    // Only new jobs are refused. This one was accepted, so it waits, but holds up
                    // no others.
                    false => self.enqueue(job),
                }
            }
        }
        self.queue.set_all_free();
        self.admit_waiting();
        self.place_preempted();
    }

    /// Those that had to leave for others are placed again after them. This ends, since they only
    /// ever preempt lower priorities.
    fn place_preempted(&mut self) {
        if !self.preempted.is_empty() {
            let preempted = std::mem::take(&mut self.preempted);
            self.place_again(&preempted);
        }
    }

    /// From now on, nodes have what this problem says.
    fn adopt(&mut self, problem: u32) {
        if std::mem::replace(&mut self.problem, problem) != problem {
            self.instance = Arc::clone(&self.problems[problem as usize]);
            self.scorer = self
                .workload
                .scorer(&self.instance.container, &self.run.plan, self.seed)
                .into();
            self.bids.forget(&self.scorer);
            self.tallies = self.scorer.affinities().tallies();
            for (node, tenants) in self.tenants.iter().enumerate() {
                for job in tenants {
                    let kind = self.job_tracker.jobs[*job as usize].job.kind as usize;
                    self.scorer.affinities().count(
                        &mut self.tallies,
                        kind,
                        ContainerId::at(node),
                        true,
                    );
                }
            }
        }
    }

    /// [`FreeCapacity::refill`] with what these jobs hold on a node.
    fn refill(
        &self,
        node: ContainerId,
        free: &mut FreeCapacity,
        jobs: impl Iterator<Item = usize>,
    ) -> Vec<usize> {
        free.refill(jobs.map(|job| {
            let here = self.tasks(job).filter(move |(place, _)| place.node == node);
            (
                job,
                self.priority(job as u32),
                here.map(|(place, demand)| (demand, &place.held)),
            )
        }))
    }

    fn kind_of(&self, job: usize) -> usize {
        self.job_tracker.jobs[job].job.kind as usize
    }

    fn priority(&self, job: u32) -> i64 {
        self.workload.kinds[self.kind_of(job as usize)].priority
    }

    /// Which of equally good nodes a job gets.
    fn ties(&self, job: usize) -> TieBreak {
        if self.workload.breaks_ties_randomly || self.scorer.scoring().is_market() {
            TieBreak::of_job(self.seed, job as u32)
        } else {
            TieBreak::default()
        }
    }

    fn reference(&self, job: usize) -> JobRef {
        self.job_tracker.jobs[job].job.reference(job)
    }

    /// Starts a job if there is capacity, or if it can preempt others.
    fn start(&mut self, job: usize) -> Result<(), NoDeal> {
        let kind = self.kind_of(job);
        let found = if self.is_auctioned(kind) {
            self.auction(job, true)
        } else {
            match self.find(job, kind) {
                Err(NoDeal::NoPlacement) => self.preempt_for(job, kind),
                found => found,
            }
        };
        self.run(job, found?);
        // Jobs that wait for others like this one may have a place now.
        for watcher in self.scorer.affinities().watchers(kind) {
            self.queue.set_free(watcher);
        }
        Ok(())
    }

    fn run(
        &mut self,
        job: usize,
        Found {
            places,
            paths,
            deal,
        }: Found,
    ) {
        let kind = self.kind_of(job);
        self.links
            .take(job, &self.workload.kinds[kind].request.edges, &paths);
        self.running[kind] += 1;
        self.queue.priced_out.note_change();
        for place in &places {
            self.tenants[place.node.index()].push(job as u32);
        }
        self.award(job, &places, deal.as_ref());
        self.job_tracker.started(job, places, paths, deal);
        self.expected_ends.extend(self.planned_end(job));
        if let Some(runs) = self.job_tracker.jobs[job].job.runs {
            self.ends.push(Reverse((
                self.job_tracker.load.at.saturating_add(runs),
                job as u32,
            )));
        }
    }

    /// Finds the best nodes and paths for a job, and takes what it needs from the nodes.
    fn find(&mut self, job: usize, kind: usize) -> Result<Found, NoDeal> {
        if matches!(self.workload.rule, Rule::Grc) {
            let links = self.links.working(&self.is_up);
            let found = grc::embed(
                &self.scorer,
                kind,
                &self.free_capacities,
                &self.is_up,
                &links,
            );
            let (places, paths) = found.map_err(|_| NoDeal::NoPlacement)?;
            self.take_places(kind, &places);
            return Ok(Found {
                paths,
                ..Found::at(places)
            });
        }
        if self.is_auctioned(kind) {
            return self.auction(job, false);
        }
        if self.workload.kinds[kind].demands.len() == 1 {
            let node = self.find_node(job, kind).ok_or(NoDeal::NoPlacement)?;
            return Ok(Found::at(vec![self.take(kind, node)]));
        }
        let links = self.links.working(&self.is_up);
        let (found, is_truncated) = self.find_among(job, &self.is_up, &links)?;
        // With paths, the search hardly ever proves that an embedding is the best.
        self.truncated_searches += u64::from(is_truncated && found.paths.is_empty());
        self.take_places(kind, &found.places);
        Ok(found)
    }

    /// The best node for a job of one task, outside a market.
    fn find_node(&mut self, job: usize, kind: usize) -> Option<ContainerId> {
        let wanted = (self.reference(job), kind);
        let tally = &self.tallies[kind];
        let is_up = |node: ContainerId| self.is_up[node.index()];
        let most = self
            .scorer
            .affinities()
            .max_nodes_to_score(self.free_capacities.len());
        let ties = self.ties(job);
        self.bids
            .best(&self.scorer, wanted, tally, is_up, most, ties)
    }

    /// The best places for a job on the nodes that `is_open` marks, and whether the search was cut
    /// short. Takes nothing.
    fn find_among(
        &self,
        job: usize,
        is_open: &[bool],
        links: &[LinkOffer],
    ) -> Result<(Found, bool), NoDeal> {
        let reference = self.reference(job);
        let kind = self.kind_of(job);
        let free = &self.free_capacities;
        let (best, deal) = if self.scorer.scoring().is_market() {
            let wanted = (reference, kind, &self.shapes[kind]);
            let hosts = &self.instance.container;
            let (best, deal) = best_deal_of_all(wanted, &self.scorer, hosts, free, is_open, links)?;
            (best, Some(deal))
        } else {
            (self.search(reference, kind, free, is_open, links), None)
        };
        let found = Found {
            places: best.places.ok_or(NoDeal::NoPlacement)?,
            paths: best.paths,
            deal,
        };
        Ok((found, best.is_truncated))
    }

    /// Takes the places that a search has found.
    fn take_places(&mut self, kind: usize, places: &[Place]) {
        for (place, demand) in places.iter().zip(&self.workload.kinds[kind].demands) {
            self.free_capacities[place.node.index()].take_held(demand, &place.held);
            self.bids
                .changed(place.node, &self.free_capacities[place.node.index()]);
        }
        if let [place] = places {
            self.scorer
                .affinities()
                .count(&mut self.tallies, kind, place.node, true);
        }
    }

    /// Takes what a job of one task needs from a node that has it.
    fn take(&mut self, kind: usize, node: ContainerId) -> Place {
        let held = self
            .scorer
            .take(kind, 0, node, &mut self.free_capacities[node.index()]);
        self.bids.changed(node, &self.free_capacities[node.index()]);
        self.scorer
            .affinities()
            .count(&mut self.tallies, kind, node, true);
        Place { node, held }
    }

    fn search(
        &self,
        job: JobRef,
        kind: usize,
        free_capacities: &[FreeCapacity],
        is_up: &[bool],
        links: &[LinkOffer],
    ) -> Best {
        best_of_all(
            (job, kind, &self.shapes[kind]),
            &self.scorer,
            &self.instance.container,
            free_capacities,
            is_up,
            links,
        )
    }

    /// Releases what a job has.
    fn release_capacity(&mut self, job: usize) {
        let kind = self.kind_of(job);
        let places = self.job_tracker.jobs[job].places.clone();
        let edges = &self.workload.kinds[kind].request.edges;
        self.links
            .release(job, edges, &self.job_tracker.jobs[job].paths);
        self.running[kind] -= 1;
        self.queue.priced_out.note_release();
        if let Some(end) = self.planned_end(job) {
            self.expected_ends.remove(&end);
        }
        for place in &places {
            self.tenants[place.node.index()].retain(|tenant| *tenant as usize != job);
        }
        self.return_places(kind, &places);
        let spare = OnceCell::new();
        for stuck in self.queue.stuck() {
            if self.is_ruled_out(stuck, &spare) {
                continue;
            }
            // With `overtaking`, a try takes time even if it fails, so no other may be left out.
            if self.workload.overtaking
                || places.iter().any(|place| self.may_gain(stuck, place.node))
            {
                self.queue.set_free(stuck);
            }
        }
    }

    /// Whether a kind of several tasks cannot fit, by its size alone. `spare` remembers what nodes
    /// have free, and must not outlast a change of that.
    fn is_ruled_out(&self, kind: usize, spare: &OnceCell<Spare>) -> bool {
        let spare = || spare.get_or_init(|| Spare::of(&self.free_capacities));
        self.needs[kind]
            .as_ref()
            .is_some_and(|needs| needs.exceed(spare()))
    }

    /// Whether a kind that has found no capacity may find some now that a job has left this node.
    fn may_gain(&self, kind: usize, node: ContainerId) -> bool {
        // A search for several tasks may have been cut short, and can end differently the next
        // time.
        let [demand] = &self.workload.kinds[kind].demands[..] else {
            return true;
        };
        let is_lower = |job: &u32| self.is_below(self.kind_of(*job as usize), kind);
        let may_preempt =
            self.workload.kinds[kind].preempts && self.tenants[node.index()].iter().any(is_lower);
        let free_capacities = if may_preempt {
            &self.empty
        } else {
            &self.free_capacities
        };
        !self.scorer.affinities().is_plain(kind) || free_capacities[node.index()].fits(demand)
    }

    fn return_places(&mut self, kind: usize, places: &[Place]) {
        for (place, demand) in places.iter().zip(&self.workload.kinds[kind].demands) {
            self.free_capacities[place.node.index()].release(demand, &place.held);
            self.bids
                .changed(place.node, &self.free_capacities[place.node.index()]);
        }
        if let [place] = places {
            self.scorer
                .affinities()
                .count(&mut self.tallies, kind, place.node, false);
        }
    }
}

//! Follows the jobs of a run: what became of each, and the load of all nodes over time.

mod bids;
mod links;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Container, ContainerId, Instance, Paths};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::{
    Execution, JobRecord, JobState, JobsOutcome, LoadSample, Reservation, ReservationCounts,
};
use huddle_problem::workload::{
    Deal, Demand, FreeCapacity, Job, MeasurementPeriod, NoDeal, Workload, no_demand,
};
use huddle_protocol::{JobEvent, Tasks};
use rustc_hash::{FxHashMap, FxHashSet};

use self::bids::BidTracker;
use self::links::LinkTracker;
use crate::follow::{JobsSnapshot, Move};
use crate::time_series::{State, TimeSeries};
use huddle_problem::faults::{FaultTimeline, NodeStep, Step};

#[derive(Clone)]
pub struct JobTracker {
    workload: Arc<Workload>,
    pub jobs: Vec<JobRecord>,
    pub load: LoadSample,
    time_series: TimeSeries<LoadSample>,
    pub period: MeasurementPeriod,
    /// The allocated amount of each resource, integrated over that period so far.
    allocated_time: Vec<u128>,
    /// What each node has free, by what nodes report; with faults, what it has when nothing runs.
    free_capacities: Vec<FreeCapacity>,
    links: LinkTracker,
    bids: BidTracker,
    /// The jobs that are about to be refused for lack of an answer.
    unanswered: FxHashSet<usize>,
    /// The jobs that wait for their first start and have a patience, by when that ends.
    impatient: BTreeSet<(Nanos, usize)>,
    /// The deals that nodes have reported for the jobs that they are about to start.
    deals: FxHashMap<(usize, ContainerId), Arc<Deal>>,
    awards: ReservationCounts,
    /// Without faults, how many tasks have reservations.
    reserved_tasks: usize,
    /// How often a job has started.
    starts: u32,
    amounts: Vec<(Nanos, ContainerId, Demand)>,
    interrupted: Vec<Execution>,
    forgotten: Vec<(u32, ContainerId, Nanos)>,
    reruns: Vec<Execution>,
    /// Which nodes look after a job that waits.
    waiting: BTreeSet<(u32, ContainerId)>,
    /// The jobs in `interrupted`, each with the position of its last stay.
    has_run: FxHashMap<u32, usize>,
    /// Whether the jobs are those of clients.
    are_on_demand: bool,
    faults: Option<Faults>,
}

/// What is needed in runs with faults.
#[derive(Clone)]
struct Faults {
    /// When nodes get other amounts: those of the problem at this position.
    changes: VecDeque<(Nanos, ContainerId, u32)>,
    problems: Vec<Arc<Instance>>,
    reservations: Vec<Reservation>,
    /// The reservations that nodes hold, by job and node.
    open: FxHashMap<(u32, ContainerId), usize>,
    /// The moments at which nodes stop and lose their memory.
    memory_losses: FxHashSet<(ContainerId, Nanos)>,
    /// When each node crashed last.
    crashes: FxHashMap<ContainerId, Nanos>,
}

impl JobTracker {
    /// The state of a run before the first of these jobs has arrived.
    pub fn new(workload: &Arc<Workload>, container: &Container, jobs: &[Job]) -> Self {
        let nothing = vec![0; workload.resources.len()];
        let load = LoadSample {
            requested: vec![0; nothing.len()],
            allocated: nothing,
            ..LoadSample::default()
        };
        Self {
            workload: Arc::clone(workload),
            jobs: jobs.iter().map(waiting).collect(),
            time_series: TimeSeries::new(&load, JobsOutcome::MAX_SAMPLES),
            period: workload.measurement_period(jobs),
            allocated_time: vec![0; workload.resources.len()],
            load,
            free_capacities: full_capacities(workload, container),
            links: LinkTracker::default(),
            bids: BidTracker::default(),
            unanswered: FxHashSet::default(),
            impatient: BTreeSet::new(),
            deals: FxHashMap::default(),
            awards: ReservationCounts::default(),
            reserved_tasks: 0,
            starts: 0,
            amounts: Vec::new(),
            interrupted: Vec::new(),
            forgotten: Vec::new(),
            reruns: Vec::new(),
            waiting: BTreeSet::new(),
            has_run: FxHashMap::default(),
            are_on_demand: false,
            faults: None,
        }
    }

    /// Follows these faults, too, and lists all reservations.
    pub fn expect_faults(&mut self, timeline: &FaultTimeline) {
        let mut changes = VecDeque::new();
        let mut memory_losses = FxHashSet::default();
        for (position, &NodeStep { at, node, step }) in timeline.steps().iter().enumerate() {
            if let Step::ProblemChanged(problem) = step {
                changes.push_back((at, node, problem));
            } else if timeline.loses_memory(position) {
                memory_losses.insert((node, at));
            }
        }
        self.faults = Some(Faults {
            changes,
            problems: timeline.problems().to_vec(),
            reservations: Vec::new(),
            open: FxHashMap::default(),
            memory_losses,
            crashes: FxHashMap::default(),
        });
    }

    /// Enters the jobs that run when the run starts. They are there before any fault.
    pub fn begin_with<'p>(&mut self, settled: impl Iterator<Item = (u32, &'p Place)>) {
        for (job, place) in settled {
            let tasks = std::iter::once((0, place.held.clone())).collect();
            self.enter(0, place.node, job as usize, JobEvent::Reserved(tasks));
            self.enter(
                0,
                place.node,
                job as usize,
                JobEvent::Started(vec![place.clone()]),
            );
        }
    }

    /// Enters what a node reports about a job. Reports must come in the order of time. A protocol
    /// may use numbers beyond those of jobs for its own purposes.
    pub fn enter(&mut self, now: Nanos, node: ContainerId, job: usize, event: JobEvent) {
        if job >= self.jobs.len() {
            return;
        }
        if self.are_on_demand && matches!(event, JobEvent::Finished) {
            self.release(job, now);
        }
        self.follow(now);
        // A live client that is late submits a job after others that arrive later.
        while self.are_on_demand && self.load.arrived as usize <= job {
            self.arrived(self.load.arrived as usize);
        }
        match event {
            JobEvent::Reserved(tasks) => return self.reserved(now, node, job, tasks),
            JobEvent::Released(tasks) => return self.returned(now, node, job, &tasks),
            JobEvent::LinksReserved(loads) => {
                return self.links.reserved(now, node, job as u32, loads);
            }
            JobEvent::LinksReleased => return self.returned_links(now, node, job),
            JobEvent::Routed(paths) => {
                self.links.routed.insert((job, node), paths);
                return;
            }
            JobEvent::Deal(deal) => {
                self.deals.insert((job, node), deal);
                return;
            }
            JobEvent::NoDeal(why) => return self.failed(job, why),
            JobEvent::Denied => return self.awards.refused += 1,
            JobEvent::Outbid => return self.awards.outbid += 1,
            JobEvent::Unanswered => {
                self.unanswered.insert(job);
                return;
            }
            JobEvent::Answering(auction) => return self.bids.answering(job as u32, auction, node),
            JobEvent::Closed { auction, bidders } => return self.closed(job, auction, &bidders),
            // Its owner has left by itself, whenever nodes notice that.
            JobEvent::Abandoned => return,
            JobEvent::Preempted => return self.preempted(job, node),
            // Nodes tell by themselves which reservations are gone.
            JobEvent::Interrupted => return,
            JobEvent::Pending => {
                self.waiting.insert((job as u32, node));
                return;
            }
            JobEvent::Relinquished => {
                self.waiting.remove(&(job as u32, node));
                return;
            }
            _ => self.pass_time(now),
        }
        let is_running = self.jobs[job].state == JobState::Running;
        match event {
            JobEvent::Started(places) => {
                let paths = self.links.routed.remove(&(job, node)).unwrap_or_default();
                let deal = self.deals.remove(&(job, node));
                match self.jobs[job].state {
                    JobState::Waiting => {}
                    JobState::Running => self.interrupt(job),
                    JobState::Finished => {
                        return self.reruns.push(Execution {
                            job: job as u32,
                            started: now,
                            ended: Nanos::MAX,
                            places,
                            paths,
                            deal,
                            ..Execution::default()
                        });
                    }
                    // On the other side of a partition it was given up.
                    _ => self.load.waiting += 1,
                }
                let has_links = self.links.holds(job, &paths, Nanos::MAX);
                self.started(job, places, paths, deal);
                if !has_links || !self.is_whole(job, &self.jobs[job].places, Nanos::MAX) {
                    // Its holder does not know yet.
                    self.interrupt(job);
                }
            }
            // The first node of a job reports the end, too, in case that the entry is gone.
            // After a partition, it may be that of an earlier stay.
            JobEvent::Finished if is_running && self.is_due(job) => self.finished(job),
            JobEvent::Refused if self.jobs[job].state == JobState::Waiting => {
                let has_run = self.has_run.contains_key(&(job as u32));
                self.refused(
                    job,
                    if has_run {
                        JobState::Lost
                    } else if self.unanswered.contains(&job) {
                        JobState::NoAnswer
                    } else if self.jobs[job].is_priced_out() {
                        JobState::TooExpensive
                    } else {
                        JobState::NoCapacity
                    },
                );
            }
            _ => return,
        }
        self.sample();
    }

    /// A node decides an auction on the bids of these nodes. Beyond a partition, the job may run
    /// all the same.
    fn closed(&mut self, job: usize, auction: u64, bidders: &[ContainerId]) {
        let record = &mut self.jobs[job];
        if record.state == JobState::Waiting {
            record.bids_received = Some(bidders.len() as u32);
            self.bids.closed(job as u32, auction, bidders);
        }
    }

    fn is_due(&self, job: usize) -> bool {
        let JobRecord { started, job, .. } = &self.jobs[job];
        started
            .zip(job.runs)
            .is_some_and(|(started, runs)| started.saturating_add(runs) <= self.load.at)
    }

    /// Whether all of these places of a job still hold the reservation for it that they had when it
    /// started.
    fn is_whole(&self, job: usize, places: &[Place], started: Nanos) -> bool {
        places
            .iter()
            .enumerate()
            .all(|(task, place)| self.is_reserved(job, (task, place), started))
    }

    fn is_reserved(&self, job: usize, (task, place): (usize, &Place), started: Nanos) -> bool {
        let Some(faults) = &self.faults else {
            return true;
        };
        let held = faults
            .open
            .get(&(job as u32, place.node))
            .map(|position| &faults.reservations[*position]);
        held.is_some_and(|it| {
            it.from <= started && it.tasks.iter().any(|(own, _)| usize::from(*own) == task)
        })
    }

    /// A place of a job has released the reservation that it had held since a moment.
    fn lost_reservation(&mut self, job: usize, node: ContainerId, since: Nanos) {
        let record = &self.jobs[job];
        if record.state == JobState::Finished {
            return;
        }
        if record.state != JobState::Running
            || !record.places.iter().any(|place| place.node == node)
        {
            return self.lost_reservation_of_copy(job, node, since);
        }
        self.stop(job);
    }

    /// A node has released what a job had on its links.
    fn returned_links(&mut self, now: Nanos, node: ContainerId, job: usize) {
        self.links.released(now, node, job as u32);
        let record = &self.jobs[job];
        if record.state == JobState::Running && !self.links.holds(job, &record.paths, Nanos::MAX) {
            self.pass_time(now);
            self.stop(job);
            self.sample();
        }
    }

    /// A running job no longer has all that it needs.
    fn stop(&mut self, job: usize) {
        if self.is_due(job) {
            return self.finished(job);
        }
        self.interrupt(job);
        // After a partition, it may still run elsewhere.
        let others = self.interrupted.iter().rposition(|execution| {
            execution.job as usize == job
                && self.is_whole(job, &execution.places, execution.started)
                && self.links.holds(job, &execution.paths, execution.started)
        });
        match others {
            Some(other) => self.go_back(other),
            None if self.has_lost_its_entry(job) => self.give_up(job),
            None => {}
        }
    }

    /// Whether a job is bound to an entry that has crashed since it arrived. Nobody looks for
    /// another place for it.
    fn has_lost_its_entry(&self, job: usize) -> bool {
        let Job { entry, arrives, .. } = self.jobs[job].job;
        let crashed = self
            .faults
            .as_ref()
            .and_then(|faults| faults.crashes.get(&entry));
        self.are_on_demand && crashed.is_some_and(|crashed| *crashed > arrives)
    }

    /// Nobody looks after a job that waits.
    fn give_up(&mut self, job: usize) {
        let has_run = self.has_run.contains_key(&(job as u32));
        self.jobs[job].state = if has_run {
            JobState::Lost
        } else {
            JobState::EntryDown
        };
        self.stop_waiting(job);
    }

    /// A job waits no longer, so its patience has no effect any more.
    fn stop_waiting(&mut self, job: usize) {
        self.load.waiting -= 1;
        if let Some(last) = self.jobs[job].job.start_by() {
            self.impatient.remove(&(last, job));
        }
    }

    /// When the patience of a waiting job ends next, and that job.
    pub fn next_abandonment(&self) -> Option<(Nanos, usize)> {
        self.impatient.first().copied()
    }

    /// When the patience of the last waiting job ends, if any has one.
    pub fn last_abandonment(&self) -> Option<Nanos> {
        self.impatient.last().map(|(at, _)| *at)
    }

    /// The patience of a waiting job ends.
    pub fn abandon(&mut self, job: usize) {
        let record = &mut self.jobs[job];
        record.state = JobState::Abandoned;
        record.ended = record.job.start_by();
        self.stop_waiting(job);
    }

    /// An earlier copy of a job has lost its reservation. If it ran to its end, the job is
    /// finished, even if a later copy still runs beyond a partition.
    fn lost_reservation_of_copy(&mut self, job: usize, node: ContainerId, since: Nanos) {
        let runs = self.jobs[job].job.runs;
        let now = self.load.at;
        let is_due = |execution: &Execution| {
            runs.is_some_and(|runs| execution.started.saturating_add(runs) <= now)
        };
        let was_whole = |execution: &Execution| {
            let mut tasks = execution.places.iter().enumerate();
            since <= execution.started
                && self.links.holds(job, &execution.paths, execution.started)
                && execution.places.iter().any(|place| place.node == node)
                && tasks.all(|(task, place)| {
                    place.node == node || self.is_reserved(job, (task, place), execution.started)
                })
        };
        let ended = self.interrupted.iter().rposition(|execution| {
            execution.job as usize == job && is_due(execution) && was_whole(execution)
        });
        let Some(ended) = ended else { return };
        match self.jobs[job].state {
            JobState::Waiting => {}
            JobState::Running => self.interrupt(job),
            _ => self.load.waiting += 1,
        }
        self.go_back(ended);
        self.finished(job);
    }

    /// A job still runs where it was thought to be interrupted.
    fn go_back(&mut self, position: usize) {
        let Execution {
            job,
            started,
            places,
            paths,
            deal,
            ..
        } = self.interrupted.remove(position);
        self.has_run = self
            .interrupted
            .iter()
            .enumerate()
            .map(|(position, execution)| (execution.job, position))
            .collect();
        self.started(job as usize, places, paths, deal);
        self.jobs[job as usize].started = Some(started);
    }

    /// Lets jobs arrive, patience end and amounts change until `now`.
    pub fn follow(&mut self, now: Nanos) {
        loop {
            let next = self.load.arrived as usize;
            let arrival = self.jobs.get(next).map(|record| record.job.arrives);
            let change = self
                .faults
                .as_ref()
                .and_then(|faults| Some(faults.changes.front()?.0));
            // A job may still start in the last moment of its patience.
            let abandonment = self.next_abandonment().filter(|(at, _)| *at < now);
            let Some(at) = arrival
                .into_iter()
                .chain(change)
                .chain(abandonment.map(|(at, _)| at))
                .min()
                .filter(|at| *at <= now)
            else {
                return;
            };
            self.pass_time(at);
            if change == Some(at) {
                self.change();
            } else if let Some((_, job)) = abandonment.filter(|(last, _)| *last == at) {
                self.abandon(job);
            } else {
                self.arrived(next);
            }
            self.sample();
        }
    }

    /// A node gets other amounts.
    fn change(&mut self) {
        let Some(faults) = &mut self.faults else {
            return;
        };
        let Some((at, node, problem)) = faults.changes.pop_front() else {
            return;
        };
        let free = FreeCapacity::of(
            &self.workload.resources,
            faults.problems[problem as usize]
                .container
                .attributes_of(node),
        );
        self.resized(at, node, free);
    }

    /// A node has stopped, which ends its reservations. It may return and stop again in one moment,
    /// so this must come in order with its reports.
    pub fn stopped(&mut self, at: Nanos, node: ContainerId) {
        // Faults come before the arrivals of the same moment.
        if let Some(before) = at.checked_sub(1) {
            self.follow(before);
        }
        self.pass_time(at);
        let Some(faults) = &mut self.faults else {
            return;
        };
        if faults.memory_losses.contains(&(node, at)) {
            faults.crashes.insert(node, at);
            let waiting = self.waiting.extract_if(.., |(_, holder)| *holder == node);
            self.forgotten
                .extend(waiting.map(|(job, _)| (job, node, at)));
        }
        let mut held: Vec<(u32, usize)> = faults
            .open
            .iter()
            .filter(|((_, on), _)| *on == node)
            .map(|((job, _), it)| (*job, *it))
            .collect();
        held.order();
        for (job, position) in &held {
            faults.open.remove(&(*job, node));
            faults.reservations[*position].to = Some(at);
        }
        let since = held
            .iter()
            .map(|(job, position)| (*job, faults.reservations[*position].from));
        let held: Vec<(u32, Nanos)> = since.collect();
        for (job, since) in &held {
            self.lost_reservation(*job as usize, node, *since);
        }
        for job in self.links.tenants(node) {
            self.returned_links(at, node, job as usize);
        }
        self.sample();
    }

    fn reserved(&mut self, now: Nanos, node: ContainerId, job: usize, tasks: Tasks) {
        self.awards.made += 1;
        if let Some(faults) = &mut self.faults {
            faults
                .open
                .insert((job as u32, node), faults.reservations.len());
            let job = job as u32;
            let tasks = tasks.into_vec();
            return faults.reservations.push(Reservation {
                job,
                node,
                tasks,
                from: now,
                to: None,
            });
        }
        let demands = &self.workload.kinds[self.jobs[job].job.kind as usize].demands;
        self.reserved_tasks += tasks.len();
        for (task, held) in &tasks {
            self.free_capacities[node.index()].take_held(&demands[usize::from(*task)], held);
        }
    }

    fn returned(&mut self, now: Nanos, node: ContainerId, job: usize, tasks: &Tasks) {
        if let Some(faults) = &mut self.faults {
            if let Some(position) = faults.open.remove(&(job as u32, node)) {
                faults.reservations[position].to = Some(now);
                let since = faults.reservations[position].from;
                self.pass_time(now);
                let before = self.jobs[job].state;
                self.lost_reservation(job, node, since);
                if self.jobs[job].state != before {
                    self.sample();
                }
            }
            return;
        }
        let demands = &self.workload.kinds[self.jobs[job].job.kind as usize].demands;
        self.reserved_tasks = self.reserved_tasks.saturating_sub(tasks.len());
        for (task, held) in tasks {
            self.free_capacities[node.index()].release(&demands[usize::from(*task)], held);
        }
    }

    /// A client submits a job, which arrives now. Returns its position.
    pub fn take(&mut self, job: Job, now: Nanos) -> usize {
        self.are_on_demand = true;
        self.jobs.push(waiting(&Job {
            arrives: now,
            ..job
        }));
        self.jobs.len() - 1
    }

    /// A client submits the job at this position: a listed one, or one of its own.
    pub fn submitted(&mut self, position: usize, job: Job, now: Nanos) {
        if self.are_on_demand && position < self.jobs.len() {
            // A live client was overtaken, and another job has stood in for this one.
            let job = Job {
                arrives: now,
                ..job
            };
            let stand_in = std::mem::replace(&mut self.jobs[position].job, job);
            let [old, new] = [stand_in, job].map(|job| &self.workload.kinds[job.kind as usize]);
            for (resource, requested) in self.load.requested.iter_mut().enumerate() {
                *requested += u128::from(new.total(resource));
                *requested -= u128::from(old.total(resource));
            }
        }
        while self.jobs.len() <= position {
            self.take(job, now);
        }
        self.follow(now);
    }

    /// The entry of a job is down when it arrives.
    pub fn unheard(&mut self, job: usize, now: Nanos) {
        self.pass_time(now);
        if self.jobs[job].state == JobState::Waiting {
            self.refused(job, JobState::EntryDown);
            self.sample();
        }
    }

    /// A client withdraws a job, which then ran as long as it should.
    pub fn release(&mut self, job: usize, now: Nanos) {
        let record = &mut self.jobs[job];
        record.job.runs = record.started.map(|started| now - started);
    }

    /// Lets time pass until `now`, unless it is later already.
    pub fn pass_time(&mut self, now: Nanos) {
        self.time_series.pass(&self.load, now);
        let measured = u128::from(self.period.overlap(self.load.at, now));
        for (sum, allocated) in self.allocated_time.iter_mut().zip(&self.load.allocated) {
            *sum += measured * u128::from(*allocated);
        }
        self.load.at = now.max(self.load.at);
    }

    pub fn arrived(&mut self, job: usize) {
        let kind = &self.workload.kinds[self.jobs[job].job.kind as usize];
        if let Some(last) = self.jobs[job].job.start_by() {
            self.impatient.insert((last, job));
        }
        self.load.arrived += 1;
        self.load.waiting += 1;
        for (resource, requested) in self.load.requested.iter_mut().enumerate() {
            *requested += u128::from(kind.total(resource));
        }
    }

    /// The last stay of a job that has lost a node and waits for another.
    fn last_stay(&mut self, job: usize) -> Option<&mut Execution> {
        let position = *self.has_run.get(&(job as u32))?;
        (self.jobs[job].state == JobState::Waiting).then(|| &mut self.interrupted[position])
    }

    /// A message about a job is sent. This counts for one that has lost a node.
    pub fn sent_about(&mut self, now: Nanos, job: usize) {
        self.follow(now);
        if let Some(execution) = self.last_stay(job) {
            execution.messages += 1;
        }
    }

    /// An attempt to place a job has failed. Beyond a partition, it may run all the same.
    pub fn failed(&mut self, job: usize, why: NoDeal) {
        let record = &mut self.jobs[job];
        if record.state == JobState::Waiting {
            record.deal = match why {
                NoDeal::NoPlacement => None,
                NoDeal::TooExpensive(deal) => Some(deal),
            };
        }
    }

    pub fn started(
        &mut self,
        job: usize,
        places: Vec<Place>,
        paths: Paths,
        deal: Option<Arc<Deal>>,
    ) {
        let now = self.load.at;
        let last = self
            .has_run
            .get(&(job as u32))
            .map(|position| &mut self.interrupted[*position]);
        if let Some(execution) = last.filter(|execution| execution.next.is_empty()) {
            execution.settled = Some(now);
            execution.next = places.clone();
        }
        let record = &mut self.jobs[job];
        record.state = JobState::Running;
        // It may have been refused on the other side of a partition.
        record.started = Some(now);
        record.ended = None;
        record.turns = self.starts..self.starts + 1;
        self.starts += 1;
        record.places = places;
        record.paths = paths;
        record.deal = deal;
        self.stop_waiting(job);
        self.load.running += 1;
        for resource in 0..self.load.allocated.len() {
            self.load.allocated[resource] += self.held_under_limits(&self.jobs[job], resource);
        }
    }

    /// What a running job holds of a resource on the nodes that have a limit for it.
    fn held_under_limits(&self, record: &JobRecord, resource: usize) -> u64 {
        let kind = &self.workload.kinds[record.job.kind as usize];
        let tasks = record.places.iter().zip(&kind.demands);
        let unlimited = tasks
            .filter(|(place, _)| self.free_capacities[place.node.index()].is_unlimited(resource))
            .map(|(_, demand)| demand[resource]);
        kind.total(resource) - unlimited.sum::<u64>()
    }

    pub fn finished(&mut self, job: usize) {
        let record = &mut self.jobs[job];
        record.state = JobState::Finished;
        // Nodes that paused report it late.
        record.ended = record
            .started
            .zip(record.job.runs)
            .map(|(started, runs)| started + runs);
        if record.ended == record.started {
            record.turns.end = self.starts;
        }
        self.left(job);
    }

    /// A running job lost a node, and waits for another place.
    pub fn interrupt(&mut self, job: usize) {
        self.left(job);
        let ended = self.load.at;
        let record = &mut self.jobs[job];
        record.state = JobState::Waiting;
        if let Some(started) = record.started.take() {
            let places = std::mem::take(&mut record.places);
            let job = job as u32;
            self.has_run.insert(job, self.interrupted.len());
            self.interrupted.push(Execution {
                job,
                started,
                ended,
                turns: record.turns.start..self.starts,
                places,
                paths: std::mem::take(&mut record.paths),
                deal: record.deal.take(),
                ..Execution::default()
            });
        }
        self.load.waiting += 1;
    }

    /// A job has just left a node for one of a higher priority.
    pub fn preempted(&mut self, job: usize, node: ContainerId) {
        let Some(position) = self.has_run.get(&(job as u32)) else {
            return;
        };
        let execution = &mut self.interrupted[*position];
        // After a partition, it may have been an earlier copy.
        execution.is_preempted |=
            execution.ended == self.load.at && execution.places[0].node == node;
    }

    fn left(&mut self, job: usize) {
        self.load.running -= 1;
        for resource in 0..self.load.allocated.len() {
            self.load.allocated[resource] -= self.held_under_limits(&self.jobs[job], resource);
        }
    }

    pub fn refused(&mut self, job: usize, state: JobState) {
        let now = self.load.at;
        if let Some(execution) = self.last_stay(job) {
            execution.settled = Some(now);
        }
        self.jobs[job].state = state;
        self.jobs[job].ended = state.is_refused().then_some(now);
        self.stop_waiting(job);
    }

    /// Whether all jobs have arrived, and none of them runs or waits.
    pub fn are_over(&self) -> bool {
        self.load.arrived == self.jobs.len() as u64 && self.load.running + self.load.waiting == 0
    }

    /// Whether some node holds capacity for a job.
    pub fn has_reservations(&self) -> bool {
        match &self.faults {
            _ if !self.links.is_idle() => true,
            Some(faults) => !faults.open.is_empty(),
            None => self.reserved_tasks > 0,
        }
    }

    /// Adds the present load to the time series of the run.
    pub fn sample(&mut self) {
        self.time_series.sample(&self.load);
    }

    /// The present state, for those who follow the run.
    pub fn glimpse(&self) -> JobsSnapshot {
        let nothing = no_demand(self.workload.resources.len());
        let mut seen = JobsSnapshot {
            time_series: self.time_series.rows(&self.load, JobsSnapshot::MAX_LOADS),
            at: self.load.at,
            arrived: self.load.arrived,
            running: self.load.running,
            used: vec![nothing; self.free_capacities.len()],
            ..JobsSnapshot::default()
        };
        for (number, record) in self
            .jobs
            .iter()
            .enumerate()
            .take(self.load.arrived as usize)
        {
            match record.state {
                JobState::Running => {
                    let demands = &self.workload.kinds[record.job.kind as usize].demands;
                    for (place, demand) in record.places.iter().zip(demands) {
                        let used = seen.used[place.node.index()].iter_mut();
                        for (used, amount) in used.zip(demand) {
                            *used += amount;
                        }
                    }
                }
                JobState::Waiting if self.has_run.contains_key(&(number as u32)) => {
                    seen.moving += 1;
                }
                JobState::Waiting => seen.waiting += 1,
                JobState::Finished => seen.finished += 1,
                JobState::Lost => seen.lost += 1,
                JobState::Abandoned => seen.abandoned += 1,
                _ => {
                    seen.refused.push(record.job.arrives);
                    seen.refusals
                        .extend(record.ended.map(|at| (at, record.state)));
                }
            }
            seen.deals.extend(record.started.zip(record.deal.clone()));
        }
        let earlier = self.interrupted.iter();
        seen.deals
            .extend(earlier.filter_map(|it| Some((it.started, it.deal.clone()?))));
        let first = self
            .interrupted
            .len()
            .saturating_sub(JobsSnapshot::MAX_MOVES);
        for Execution {
            job,
            ended: lost,
            places,
            settled,
            next,
            ..
        } in &self.interrupted[first..]
        {
            let task = places
                .iter()
                .zip(next)
                .position(|(from, to)| from.node != to.node)
                .unwrap_or(0);
            let from = places[task].node;
            let to = next.get(task).map(|place| place.node);
            seen.moves.push(Move {
                job: *job,
                lost: *lost,
                settled: *settled,
                from,
                to,
            });
        }
        seen.outages = self
            .interrupted
            .iter()
            .map(|execution| (execution.ended, execution.resumed()))
            .collect();
        seen
    }

    /// Nothing happens after `until`. Jobs still wait if a node looks after them, or if it is not
    /// certain that they are `gone`. The second argument of `gone` says whether a node crashed
    /// while it looked after the job.
    pub fn forget(&mut self, until: Nanos, gone: impl Fn(&Job, bool) -> bool) {
        self.follow(until);
        let forgotten: FxHashSet<usize> = self
            .forgotten
            .iter()
            .map(|(job, ..)| *job as usize)
            .collect();
        for job in 0..self.load.arrived as usize {
            let is_held = self.waiting.range((job as u32, ContainerId(0))..).next();
            let is_held = is_held.is_some_and(|(held, _)| *held as usize == job);
            let record = &self.jobs[job];
            if record.state == JobState::Waiting
                && !is_held
                && gone(&record.job, forgotten.contains(&job))
            {
                self.give_up(job);
            }
        }
    }

    /// From a moment on, a node has this when nothing runs.
    pub fn resized(&mut self, at: Nanos, node: ContainerId, free: FreeCapacity) {
        if free == self.free_capacities[node.index()] {
            return;
        }
        let resources = 0..self.workload.resources.len();
        let amounts = resources.clone().map(|resource| free.amount(resource));
        self.amounts.push((at, node, amounts.collect()));
        let before = std::mem::replace(&mut self.free_capacities[node.index()], free);
        for resource in resources {
            // The jobs on a node begin or cease to count when it gains or loses its limit.
            if before.is_unlimited(resource)
                != self.free_capacities[node.index()].is_unlimited(resource)
            {
                let running = self.jobs.iter().filter(|it| it.state == JobState::Running);
                self.load.allocated[resource] =
                    running.map(|it| self.held_under_limits(it, resource)).sum();
            }
        }
    }

    /// With faults, takes what is still reserved from what nodes have.
    fn settle(&mut self) -> Vec<Reservation> {
        let Some(faults) = self.faults.take() else {
            return Vec::new();
        };
        for ((job, node), position) in &faults.open {
            let demands = &self.workload.kinds[self.jobs[*job as usize].job.kind as usize].demands;
            let tasks = faults.reservations[*position].tasks.iter();
            self.free_capacities[node.index()]
                .keep(tasks.map(|(task, held)| (&demands[usize::from(*task)], held)));
        }
        faults.reservations
    }

    /// The outcome.
    pub fn finish(mut self) -> JobsOutcome {
        let ended_at = self.load.at;
        let reservations = self.settle();
        let time_series = self.time_series.rows(&self.load, JobsOutcome::MAX_SAMPLES);
        let measured = self.period.overlap(0, ended_at).max(1) as f64;
        let mean_allocated = self.allocated_time.iter().map(|sum| *sum as f64 / measured);
        let mut jobs = self.jobs;
        jobs.truncate(self.load.arrived as usize);
        JobsOutcome {
            jobs,
            are_on_demand: self.are_on_demand,
            interrupted: self.interrupted,
            forgotten: self.forgotten,
            reruns: self.reruns,
            reservations,
            link_reservations: self.links.reservations,
            amounts: self.amounts,
            time_series,
            free_capacities: self.free_capacities,
            period: self.period,
            mean_allocated: mean_allocated.collect(),
            ended_at,
            awards: self.awards,
            late_bidders: self.bids.late_bidders(),
            ..JobsOutcome::default()
        }
    }
}

impl State for LoadSample {
    fn at(&self) -> Nanos {
        self.at
    }

    fn values(&self) -> impl Iterator<Item = u64> {
        [self.running, self.waiting]
            .into_iter()
            .chain(self.allocated.iter().copied())
    }

    fn with_means(&self, means: &[f64]) -> Self {
        Self {
            mean_running: means[0],
            mean_waiting: means[1],
            mean_allocated: means[2..].to_vec(),
            ..self.clone()
        }
    }
}

/// A job that has not started yet.
fn waiting(job: &Job) -> JobRecord {
    JobRecord {
        job: *job,
        state: JobState::Waiting,
        started: None,
        turns: 0..0,
        ended: None,
        places: Vec::new(),
        paths: Paths::new(),
        deal: None,
        bids_received: None,
    }
}

/// What nodes have when nothing runs.
pub fn full_capacities(workload: &Workload, container: &Container) -> Vec<FreeCapacity> {
    container
        .nodes()
        .map(|node| workload.capacity(container, node))
        .collect()
}

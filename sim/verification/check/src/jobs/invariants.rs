//! What must hold for jobs: no node or link exceeds its capacity, no task is reserved twice, and
//! every job ends whole or not at all.
//!
//! After two kinds of faults, nodes need time to *settle*, and a task may be reserved twice until
//! then:
//!
//! - A crash can split the network, and then each side may run the job. A restart that joins the
//!   sides gives them a lease.
//! - If a job has lost one of its nodes, the others may keep their reservations until their leases
//!   end. That gives them two leases.
//!
//! Jobs that may run at most once get no such time, and must not be reserved on two sides either.
//!
//! A single crash may lose a job only if its entry crashes before it has handed the job over, or if
//! it ran from the start on a node without neighbours.
//!
//! A job with a patience does not start for the first time after that, and need not start at all.
//!
//! This is judged from outside, by what nodes report.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use huddle_problem::model::{Components, Container, ContainerId, Credits, LinkOffer, RequestId};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Place;
use huddle_problem::workload::{HeldUnits, Job, Kind, Resource, WHOLE, WhenFull, Workload};
use huddle_protocol::{JobEvent, LinkLoads, Tasks};
use smallvec::SmallVec;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Fate {
    Waits,
    Runs,
    IsOver,
}

/// How far a job has ever come. Unlike its fate, this never goes back when another copy starts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Stage {
    New,
    /// Some node has let go of it.
    HandedOver,
    /// It has ended, or no other node could know it.
    MayBeLost,
}

/// What has become of the jobs and nodes of a run.
#[derive(Clone)]
pub struct Invariants<'a> {
    workload: &'a Workload,
    container: &'a Container,
    jobs: &'a [Job],
    lease: Nanos,
    /// The tasks of each job that a node reserved capacity for.
    held: BTreeMap<(u32, ContainerId), Tasks>,
    /// What each job has on the links that a node owns.
    links: BTreeMap<(u32, ContainerId), LinkLoads>,
    /// By job.
    fates: SmallVec<Fate, 8>,
    /// By job.
    stages: SmallVec<Stage, 8>,
    /// The jobs that were preempted, in rising order.
    preempted: SmallVec<u32, 4>,
    /// The jobs with a patience that have started, in rising order.
    in_time: SmallVec<u32, 4>,
    /// The nodes that look after each job while it waits.
    keepers: SmallVec<(u32, ContainerId), 4>,
    /// By node, its incarnation and whether it is down.
    nodes: SmallVec<(u16, bool), 4>,
    /// Until then, a task may be reserved twice.
    settles_until: Option<Nanos>,
}

/// Leaves out what follows from the states of the nodes.
impl Hash for Invariants<'_> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (
            &self.fates,
            &self.stages,
            &self.preempted,
            &self.in_time,
            self.settles_until,
        )
            .hash(state);
        for (_, is_down) in &self.nodes {
            is_down.hash(state);
        }
    }
}

impl<'a> Invariants<'a> {
    pub fn new(
        workload: &'a Workload,
        container: &'a Container,
        jobs: &'a [Job],
        lease: Nanos,
    ) -> Self {
        let fates = SmallVec::from_elem(Fate::Waits, jobs.len());
        let nodes = SmallVec::from_elem((0, false), container.len());
        let stages = SmallVec::from_elem(Stage::New, jobs.len());
        Self {
            workload,
            container,
            jobs,
            lease,
            held: BTreeMap::new(),
            links: BTreeMap::new(),
            fates,
            stages,
            preempted: SmallVec::new(),
            in_time: SmallVec::new(),
            keepers: SmallVec::new(),
            nodes,
            settles_until: None,
        }
    }

    /// Enters a job that runs from the start. The neighbours of its node know it, so it must not be
    /// lost.
    pub fn begin_with(&mut self, job: u32, place: &Place) {
        self.held.insert(
            (job, place.node),
            std::iter::once((0, place.held.clone())).collect(),
        );
        self.fates[job as usize] = Fate::Runs;
        let is_alone = self.container.neighbours(place.node).is_empty();
        self.stages[job as usize] = if is_alone {
            Stage::MayBeLost
        } else {
            Stage::HandedOver
        };
    }

    /// Enters the arrival of a job. Its entry looks after it from then on.
    pub fn submit(&mut self, job: u32) {
        self.keepers.push((job, self.jobs[job as usize].entry));
    }

    pub fn has_waiting_jobs(&self) -> bool {
        self.fates.contains(&Fate::Waits)
    }

    pub fn is_down(&self, id: ContainerId) -> bool {
        self.nodes[id.index()].1
    }

    /// Enters a crash. Returns the incarnation that ends.
    pub fn crash(&mut self, id: ContainerId, now: Nanos) -> u16 {
        // A path may lead through any node.
        let is_needed = |(job, node): &(u32, ContainerId)| {
            let kind = self.kind(*job);
            *node == id && kind.demands.len() > 1 || kind.needs_links()
        };
        if self.held.keys().any(is_needed) {
            self.settles_until = self.settles_until.max(Some(now + 2 * self.lease));
        }
        self.held.retain(|(_, node), _| *node != id);
        self.links.retain(|(_, node), _| *node != id);
        self.keepers.retain(|(_, node)| *node != id);
        self.interrupt_jobs();
        self.nodes[id.index()].1 = true;
        self.nodes[id.index()].0
    }

    /// Enters a restart. Returns the incarnation that begins.
    pub fn restart(&mut self, id: ContainerId, now: Nanos) -> u16 {
        let incarnation = self.nodes[id.index()].0 + 1;
        let sides = self.sides().all().len();
        self.nodes[id.index()] = (incarnation, false);
        if self.sides().all().len() < sides {
            self.settles_until = self.settles_until.max(Some(now + self.lease));
        }
        incarnation
    }

    /// Whether the time to settle is up.
    pub fn must_have_settled(&self, now: Nanos) -> bool {
        self.settles_until.is_some_and(|until| until <= now)
    }

    /// Allows no second copies from now on. The violation if one is left.
    pub fn end_settling(&mut self) -> Option<String> {
        self.settles_until = None;
        let double_reservation = self
            .held
            .keys()
            .find_map(|(job, node)| self.double_reservation(*node, *job))?;
        Some(format!("{double_reservation}, long after the last fault"))
    }

    /// Enters what a node reports about a job. Returns the invariant that this violates.
    pub fn note(
        &mut self,
        id: ContainerId,
        job: u32,
        event: &JobEvent,
        now: Nanos,
    ) -> Option<String> {
        match event {
            // The coordinator of a group is no job of the workload.
            _ if job as usize >= self.jobs.len() => {}
            JobEvent::Reserved(tasks) => {
                self.held.insert((job, id), tasks.clone());
                return self
                    .overcommitment(id)
                    .or_else(|| self.double_reservation(id, job));
            }
            JobEvent::Released(_) => {
                self.held.remove(&(job, id));
                self.interrupt_jobs();
            }
            JobEvent::LinksReserved(loads) => {
                self.links.insert((job, id), loads.clone());
                return self.overcommitted_link(loads);
            }
            JobEvent::LinksReleased => {
                self.links.remove(&(job, id));
            }
            JobEvent::Routed(paths) => {
                for link in paths.values().flat_map(|path| &path.links) {
                    let owner = self.container.link_offer(*link).map(LinkOffer::owner);
                    let mut reserved = self.links.iter().filter(|((other, _), _)| *other == job);
                    let is_reserved =
                        reserved.any(|(_, loads)| loads.iter().any(|(other, _)| other == link));
                    // The holder may not know yet that the owner has crashed.
                    if !is_reserved && !owner.is_some_and(|owner| self.has_crashed(owner)) {
                        return Some(format!(
                            "job {job} starts although not all of its links are reserved"
                        ));
                    }
                }
            }
            JobEvent::Deal(deal) => {
                let worth = self.jobs[job as usize].worth;
                if worth.is_some_and(|worth| worth + deal.payment() < Credits::ZERO) {
                    return Some(format!("job {job} starts at a price above its worth"));
                }
                if deal.shares.iter().any(|share| share.payment > share.bid) {
                    return Some(format!("a node gets less for job {job} than it asked"));
                }
            }
            JobEvent::Started(places) => {
                self.fates[job as usize] = Fate::Runs;
                if let Some(last) = self.jobs[job as usize].start_by()
                    && let Err(position) = self.in_time.binary_search(&job)
                {
                    if now > last {
                        return Some(format!("job {job} starts after its patience has ended"));
                    }
                    self.in_time.insert(position, job);
                }
                // The holder may not know yet that a node has crashed.
                if !places.iter().zip(0..).all(|(place, task)| {
                    self.has_crashed(place.node) || self.holds(place.node, job, task)
                }) {
                    return Some(format!(
                        "job {job} starts although not all of its tasks are reserved"
                    ));
                }
            }
            JobEvent::Finished | JobEvent::Refused => {
                self.fates[job as usize] = Fate::IsOver;
                self.stages[job as usize] = Stage::MayBeLost;
            }
            // Its holder may not have heard of a start, and then the job is lost with its node.
            JobEvent::Abandoned => self.stages[job as usize] = Stage::MayBeLost,
            JobEvent::Pending if !self.keepers.contains(&(job, id)) => {
                self.keepers.push((job, id));
            }
            JobEvent::Relinquished => {
                self.keepers.retain(|keeper| *keeper != (job, id));
                self.stages[job as usize] = self.stages[job as usize].max(Stage::HandedOver);
            }
            JobEvent::Preempted => {
                if let Err(position) = self.preempted.binary_search(&job) {
                    self.preempted.insert(position, job);
                }
            }
            JobEvent::Pending
            | JobEvent::Denied
            | JobEvent::Interrupted
            | JobEvent::Outbid
            | JobEvent::Unanswered
            | JobEvent::Answering(_)
            | JobEvent::Closed { .. }
            | JobEvent::NoDeal(_) => {}
        }
        None
    }

    /// What is wrong with a run that ends here.
    pub fn wrong_end(&self, crashes: u8) -> Option<String> {
        let sides = self.sides();
        self.fates.iter().zip(0..).find_map(|(fate, job)| {
            let held = self.tasks_held(job, |_| true);
            let wanted = self.kind(job).demands.len();
            let on_side_of = |node| self.tasks_held(job, |other| sides.of(other) == sides.of(node));
            Some(match fate {
                _ if self.hosts(job).any(|(node, _)| on_side_of(node) != wanted) => {
                    format!("job {job} ends with reservations for {held} of its {wanted} tasks")
                }
                Fate::Waits | Fate::IsOver if held > 0 => {
                    format!("job {job} does not run, and still holds a reservation")
                }
                Fate::Waits | Fate::IsOver if self.links.keys().any(|(other, _)| *other == job) => {
                    format!("job {job} does not run, and still holds a link")
                }
                Fate::Runs if held == 0 => {
                    format!("job {job} counts as running, but holds no reservation")
                }
                Fate::Waits if self.is_abandoned_in_the_end(job) => return None,
                Fate::Waits if crashes == 1 && self.is_lost(job) => format!("job {job} is lost"),
                Fate::Waits if crashes == 0 && !self.may_wait(job) => {
                    format!("job {job} waits for ever")
                }
                _ => return None,
            })
        })
    }

    fn is_abandoned_in_the_end(&self, job: u32) -> bool {
        self.jobs[job as usize].patience.is_some() && !self.in_time.contains(&job)
    }

    fn has_crashed(&self, node: ContainerId) -> bool {
        self.nodes[node.index()] != (0, false)
    }

    /// Whether nobody looks after a job that waits, although it was accepted and has never ended.
    fn is_lost(&self, job: u32) -> bool {
        let must_be_kept = match self.stages[job as usize] {
            Stage::New => !self.has_crashed(self.jobs[job as usize].entry),
            Stage::HandedOver => true,
            Stage::MayBeLost => false,
        };
        must_be_kept && self.keepers.iter().all(|(other, _)| *other != job)
    }

    /// Whether a job may wait for ever: the workload lets jobs wait or it was preempted, and it is
    /// not plain that the node where it waits or a neighbour of that would take it.
    fn may_wait(&self, job: u32) -> bool {
        let keeper = self
            .keepers
            .iter()
            .find(|(other, _)| *other == job)
            .map(|(_, node)| *node);
        let kind = self.kind(job);
        let keeper = keeper.unwrap_or(self.jobs[job as usize].entry);
        let needs_units =
            |(number, resource): (usize, &Resource)| resource.in_units && kind.total(number) > 0;
        let is_plain = kind.conditions.is_empty()
            && kind.relations.is_empty()
            && kind.held.is_none()
            && !self.workload.rule.may_decline()
            && !self.workload.resources.iter().enumerate().any(needs_units);
        let tasks = || 0..kind.demands.len() as u16;
        let has_capacity = |node: &ContainerId| {
            let mut with_job = self.clone();
            with_job.held.insert(
                (job, *node),
                tasks().map(|task| (task, HeldUnits::new())).collect(),
            );
            tasks().all(|task| {
                kind.request.nodes[usize::from(task)].admits(*node)
                    && kind
                        .request
                        .fits_task(self.container.attributes_of(*node), RequestId(task.into()))
            }) && with_job.overcommitment(*node).is_none()
        };
        let mut near = self.container.neighbours(keeper).iter().chain([&keeper]);
        (self.workload.when_full != WhenFull::Refuse || self.preempted.contains(&job))
            && !(is_plain && near.any(has_capacity))
    }

    fn kind(&self, job: u32) -> &Kind {
        &self.workload.kinds[self.jobs[job as usize].kind as usize]
    }

    /// The nodes that reserved capacity for a job, and for which of its tasks.
    fn hosts(&self, job: u32) -> impl Iterator<Item = (ContainerId, &Tasks)> {
        self.held
            .iter()
            .filter(move |((other, _), _)| *other == job)
            .map(|((_, node), tasks)| (*node, tasks))
    }

    fn holds(&self, node: ContainerId, job: u32, task: u16) -> bool {
        self.held
            .get(&(job, node))
            .is_some_and(|tasks| tasks.iter().any(|(held, _)| *held == task))
    }

    /// How many tasks of a job are reserved on the nodes that count.
    fn tasks_held(&self, job: u32, counts: impl Fn(ContainerId) -> bool) -> usize {
        self.hosts(job)
            .filter(|(node, _)| counts(*node))
            .map(|(_, tasks)| tasks.len())
            .sum()
    }

    /// Which nodes can reach each other. A crash may split the network for ever, and then each side
    /// runs the job.
    fn sides(&self) -> Components {
        Components::survivors(self.container, |node| !self.is_down(node), |_| true)
    }

    /// Jobs wait again if some of their tasks are no longer reserved.
    fn interrupt_jobs(&mut self) {
        for job in 0..self.jobs.len() as u32 {
            if self.fates[job as usize] == Fate::Runs
                && self.tasks_held(job, |_| true) < self.kind(job).demands.len()
            {
                self.fates[job as usize] = Fate::Waits;
            }
        }
    }

    /// The violation if a node exceeds its capacity.
    fn overcommitment(&self, id: ContainerId) -> Option<String> {
        self.workload
            .resources
            .iter()
            .enumerate()
            .find_map(|(number, resource)| {
                let mut taken = 0;
                let mut units = BTreeMap::<u16, u64>::new();
                for ((job, _), tasks) in self.held.iter().filter(|((_, node), _)| *node == id) {
                    for (task, held) in tasks {
                        let amount = self.kind(*job).demands[usize::from(*task)][number];
                        taken += amount;
                        for (_, unit) in held
                            .iter()
                            .filter(|(resource, _)| usize::from(*resource) == number)
                        {
                            *units.entry(*unit).or_default() += amount.min(WHOLE);
                        }
                    }
                }
                let has = self.workload.amount(number, self.container, id);
                let exceeds_total_capacity =
                    taken > has || units.values().any(|taken| *taken > WHOLE);
                exceeds_total_capacity.then(|| {
                    format!(
                        "{} exceeds its capacity of {}",
                        self.container.name(id),
                        resource.name
                    )
                })
            })
    }

    /// The violation if one of these links exceeds its capacity.
    fn overcommitted_link(&self, loads: &LinkLoads) -> Option<String> {
        for (link, _) in loads {
            let offer = self.container.link_offer(*link)?;
            let all = self.links.values().flatten();
            let on_link = all.filter(|(other, _)| other == link);
            for (number, resource) in self.container.link_resources().iter().enumerate() {
                let taken = on_link.clone().filter_map(|(_, load)| load.get(number));
                if taken.sum::<u64>() > offer.free[number] {
                    let name = self.container.link_name(*link);
                    return Some(format!(
                        "the link {name} exceeds its capacity of {resource}"
                    ));
                }
            }
        }
        None
    }

    /// The violation if a task is reserved on this node and on another one, unless that is allowed
    /// now.
    fn double_reservation(&self, id: ContainerId, job: u32) -> Option<String> {
        let (other, _) = self.hosts(job).find(|(node, tasks)| {
            // Capacity is hardly ever given twice, so only then it matters who can reach whom.
            let is_twice = *node != id && tasks.iter().any(|(task, _)| self.holds(id, job, *task));
            let can_reach = || self.sides().of(*node) == self.sides().of(id);
            is_twice && (self.kind(job).at_most_once || self.settles_until.is_none() && can_reach())
        })?;
        let [name, other] = [id, other].map(|node| self.container.name(node));
        Some(format!(
            "job {job} has the same task reserved on {name} and on {other}"
        ))
    }
}

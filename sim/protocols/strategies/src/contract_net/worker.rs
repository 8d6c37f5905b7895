//! Capacity for the tasks of a job, seen from both sides: the holder of the job reserves it, and
//! the nodes that give it note what they gave.
//!
//! The holder runs the first tasks itself. Nodes that run the others lease their capacity: the
//! holder renews the lease, and they free their capacity if it falls silent. If one of them is
//! lost, the job has stopped, and its holder looks for new nodes.
//!
//! All holders ask nodes in ascending order. In any other order, two jobs could refuse each other
//! until both give up. Only if that takes so long that leases could run out, a holder asks all
//! remaining nodes at once.

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_model::event::MessageKind;
use huddle_model::job::preemption::{PreemptibleNode, Victims};
use huddle_model::job::{Deal, Kind};
use huddle_model::order::OrderSlice;
use huddle_model::time::Nanos;
use huddle_model::{
    Attributes, Composition, ContainerId, Credits, Enforce, FreeCapacity, HeldUnits, Paths,
};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::links::{load_bytes, path_bytes};
use super::packet::{Content, Reserve, Route};
use super::{Alarm, ContractNet, Job, JobEvent, JobId, Node, Shared, Step, Tasks};
use crate::LinkLoads;
use crate::wire::AMOUNT;

/// The ranges of priorities and of numbers of jobs in [`last_resort`].
const PRIORITIES: i64 = 1 << 32;
const JOBS: i64 = 1 << 8;

/// The highest bid of a node that other jobs would have to leave.
pub(super) const BEST_LAST_RESORT: Credits =
    Credits::from_micros(8 * PRIORITIES * JOBS - Credits::LIMIT.micros());

/// A node that runs tasks of a job, or owns links on its paths.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Worker {
    pub node: ContainerId,
    /// Its incarnation when it bid.
    pub incarnation: u16,
    /// The route to it; `None` if it must be searched for.
    pub route: Option<Route>,
    /// The positions of the tasks.
    pub tasks: SmallVec<u16, 1>,
    /// What the paths of the job take of its links.
    pub links: LinkLoads,
    /// The paths of the job, if it has any and this node is its holder.
    pub paths: Option<Arc<Paths>>,
    /// What it pays for its tasks, in a market.
    pub payment: Option<Credits>,
    /// The deal behind all payments, if this node is the holder. It is only reported.
    pub deal: Option<Arc<Deal>>,
    /// Whether the tasks may preempt other jobs. Otherwise the node refuses if the capacity that
    /// it bid with is gone.
    pub preempts: bool,
    /// Whether it has confirmed its reservation.
    pub is_reserved: bool,
    /// The units that each task got.
    pub held: SmallVec<HeldUnits, 1>,
    /// Since when it owes an answer.
    pub since: Option<Nanos>,
    /// The last time that it told, and when that was heard. Only jobs with a quorum lease need it.
    pub clock: Option<(Nanos, Nanos)>,
}

impl Worker {
    pub(super) fn wire_bytes(&self) -> usize {
        7 + self.route.as_ref().map_or(0, SmallVec::len) * 2
            + self.tasks.len() * 2
            + load_bytes(&self.links)
            + self.payment.map_or(0, |_| AMOUNT)
            + self.paths.as_deref().map_or(0, path_bytes)
    }
}

/// Capacity that a node has reserved for a job.
#[derive(Clone, Hash)]
pub struct Tenancy {
    job: Arc<Job>,
    pub tasks: Tasks,
    pub links: LinkLoads,
    /// The holder of the job, and the route to it.
    holder: (ContainerId, Route),
    /// The version of the job with which its holder began to reserve capacity.
    version: u32,
    until: Nanos,
    is_running: bool,
}

impl Tenancy {
    /// A reservation for a job that its own node holds.
    pub fn own(job: Arc<Job>, holder: ContainerId, tasks: Tasks) -> Self {
        Self {
            job,
            tasks,
            links: LinkLoads::new(),
            holder: (holder, Route::new()),
            version: 1,
            until: Nanos::MAX,
            is_running: true,
        }
    }
}

impl ContractNet {
    /// Whether a job may preempt any others.
    pub(super) fn may_preempt(&self, job: &Job) -> bool {
        job.kind.preempts && job.kind.priority > self.lowest_priority
    }

    /// The jobs of lower priorities that must be preempted on a node so that it can take a job of
    /// one task. `None` if there is capacity, or if that is no help. A node does not know how many
    /// jobs of a kind run elsewhere, and takes it that all `replicas` do, or else only those that
    /// it runs itself.
    pub(super) fn victims(&self, node: &Node, job: &Job) -> Option<Victims> {
        let kind = &*job.kind;
        let has_place = || node.own.bidder.has_place(kind, &node.free_capacity);
        if !job.has_one_task() || !self.may_preempt(job) || has_place() {
            return None;
        }
        // Whoever must run near others, or may not break a spread, does not preempt them.
        let hard = || {
            kind.relations.iter().filter(|relation| {
                relation.enforce == Enforce::Hard
                    && !matches!(relation.composition, Composition::AtMost { .. })
            })
        };
        let is_lower = |other: &&Job| {
            other.kind.priority < kind.priority
                && other.has_one_task()
                && !hard().any(|relation| relation.kinds.contains(&other.kind_id))
        };
        let tenants = node.tenancies.values().map(|tenancy| &*tenancy.job);
        let mut lower: Vec<&Job> = tenants.filter(is_lower).collect();
        lower.order_by_key(|other| (Reverse(other.kind.priority), other.id));
        let spare = |kind_id: usize| {
            let here: Vec<&&Job> = lower
                .iter()
                .filter(|other| other.kind_id as usize == kind_id)
                .collect();
            let kind = &here[0].kind;
            let running = kind.replicas.max(here.len() as u32);
            running.saturating_sub(kind.available)
        };
        let mut candidate = Candidate {
            node,
            free_capacity: node.free_capacity.clone(),
            kind,
        };
        let jobs: Vec<_> = lower
            .iter()
            .map(|other| (other.id, other.kind_id as usize))
            .collect();
        Victims::among(&mut candidate, &jobs, spare)
    }
}

/// A bid that preempts jobs on a node. It is lower than all others, and the lower the more is lost:
/// one step for each of their number, more for their highest priority, and most for those that
/// their kind would miss.
pub(super) fn last_resort(node: &Node, victims: &Victims) -> Credits {
    let (missed, highest, _, jobs) = victims.cost(|job| node.tenancies[&job].job.kind.priority);
    let highest = highest
        .unwrap_or_default()
        .clamp(i32::MIN.into(), i32::MAX.into())
        - i64::from(i32::MIN);
    let missed = missed.min(7) as i64;
    let jobs = jobs.min(JOBS as usize - 1) as i64;
    let loss = (missed * PRIORITIES + highest) * JOBS + jobs;
    Credits::from_micros(BEST_LAST_RESORT.micros() - loss)
}

impl Node {
    /// What it would have free if these jobs left.
    pub(super) fn free_capacity_without(&self, victims: &Victims) -> FreeCapacity {
        let mut free_capacity = self.free_capacity.clone();
        for job in &victims.jobs {
            let tenancy = &self.tenancies[job];
            for (_, held) in &tenancy.tasks {
                free_capacity.release(&tenancy.job.kind.demands[0], held);
            }
        }
        free_capacity
    }
}

/// A node that may have to preempt jobs for one of this kind.
struct Candidate<'n> {
    node: &'n Node,
    free_capacity: FreeCapacity,
    kind: &'n Kind,
}

impl PreemptibleNode for Candidate<'_> {
    fn set_aside(&mut self, job: JobId, is_aside: bool) {
        let tenancy = &self.node.tenancies[&job];
        let demand = &tenancy.job.kind.demands[0];
        for (_, held) in &tenancy.tasks {
            if is_aside {
                self.free_capacity.release(demand, held);
            } else {
                self.free_capacity.take_held(demand, held);
            }
        }
    }

    fn has_place(&self) -> bool {
        self.node
            .own
            .bidder
            .has_place(self.kind, &self.free_capacity)
    }
}

impl Step<'_> {
    /// Reserves capacity for tasks if all of them fit, or renews the lease.
    pub(super) fn reserve(
        &mut self,
        (from, back): (ContainerId, Route),
        job: JobId,
        version: u32,
        reserve: &Reserve,
    ) {
        let id = self.node.id;
        let earlier = self
            .node
            .tenancies
            .get(&job)
            .filter(|tenancy| tenancy.holder.0 != from);
        let earlier = earlier.map(|tenancy| (tenancy.holder.clone(), tenancy.version));
        let answer = match self.capacity_for((from, &back), job, version, reserve) {
            Some(held) => Content::Reserved(held, reserve.counts_from.map(|_| self.now)),
            None => Content::Refused(id),
        };
        let kind = match answer {
            Content::Reserved(..) if reserve.is_renewal() => MessageKind::Heartbeat,
            _ => answer.kind(),
        };
        self.post_as(kind, from, Some(back), job, version, answer);
        let Some(((holder, route), version)) = earlier else {
            return;
        };
        if self
            .node
            .tenancies
            .get(&job)
            .is_none_or(|tenancy| tenancy.holder.0 != holder)
        {
            // After a cut, two holders can want the same capacity. The first one must not believe
            // that it still has it.
            self.post(holder, Some(route), job, version, Content::Refused(id));
        }
    }

    fn capacity_for(
        &mut self,
        (from, back): (ContainerId, &Route),
        job: JobId,
        version: u32,
        reserve: &Reserve,
    ) -> Option<SmallVec<HeldUnits, 1>> {
        let until = reserve
            .counts_from
            .unwrap_or(self.now)
            .saturating_add(reserve.lease);
        if let Some(tenancy) = self.node.tenancies.get_mut(&job) {
            let is_same_holder = tenancy.holder.0 == from;
            if is_same_holder && tenancy.version == version {
                tenancy.until = tenancy.until.max(until);
                tenancy.is_running |= reserve.is_renewal();
                tenancy.holder.1 = back.clone();
                let held = tenancy.tasks.iter().map(|(_, held)| held.clone()).collect();
                self.expect_renewal(job);
                return Some(held);
            }
            if tenancy.version > version || tenancy.is_running && !is_same_holder {
                return None;
            }
            // The message that releases the capacity may still be on its way.
            self.free(job);
        }
        let is_released = self
            .node
            .released
            .get(&(job, from))
            .is_some_and(|((last, _), _)| *last >= version);
        let is_late = is_released || until <= self.now;
        if is_late || reserve.incarnation != self.node.incarnation {
            return None;
        }
        // A lease that has ended cannot be renewed.
        let wanted = reserve.job.as_ref()?;
        let kind = &*wanted.kind;
        // The attributes of the node may have changed since its bid.
        let may_run = reserve
            .tasks
            .iter()
            .all(|task| self.node.own.bidder.may_run(kind, usize::from(*task)));
        let victims = (may_run && reserve.preempts)
            .then(|| self.net.victims(self.node, wanted))
            .flatten();
        let victims = victims.into_iter().flat_map(|victims| victims.jobs);
        let victims: Vec<_> = victims.filter_map(|victim| self.stop(victim)).collect();
        // A node that keeps capacity for better jobs may have won other auctions since its bid.
        let has_links = self.node.can_carry(&reserve.links);
        let bidder = &self.node.own.bidder;
        let free_capacity = &mut self.node.free_capacity;
        let is_willing = may_run
            && has_links
            && (!wanted.has_one_task() || bidder.has_place(kind, free_capacity));
        let held = is_willing.then(|| bidder.take_all(kind, &reserve.tasks, free_capacity));
        let Some(held) = held.flatten() else {
            self.effects.report(job, JobEvent::Denied);
            // If a copy of the question got capacity, this refusal could arrive last and stop the
            // job.
            if self.net.repeats() && from != self.node.id {
                self.note_release((job, from), (version, false));
            }
            return None;
        };
        let tasks: Tasks = reserve.tasks.iter().copied().zip(held).collect();
        if !tasks.is_empty() {
            self.effects.report(job, JobEvent::Reserved(tasks.clone()));
        }
        self.take_links(job, &reserve.links);
        let held = tasks.iter().map(|(_, held)| held.clone()).collect();
        let holder = (from, back.clone());
        self.node.tenancies.insert(
            job,
            Tenancy {
                job: Arc::clone(wanted),
                tasks,
                links: reserve.links.clone(),
                holder,
                version,
                until,
                is_running: false,
            },
        );
        self.expect_renewal(job);
        // They look for other places only now, so that they do not take back this one.
        for (victim, holder, version) in victims {
            self.evict(victim, holder, version);
        }
        Some(held)
    }

    fn expect_renewal(&mut self, job: JobId) {
        let until = self.node.tenancies.get(&job).map(|tenancy| tenancy.until);
        if let Some(until) = until.filter(|until| *until < Nanos::MAX) {
            self.set(until, Alarm::Tenancy(job));
        }
    }

    /// A lease may have ended.
    pub(super) fn check_lease(&mut self, job: JobId) {
        if self
            .node
            .tenancies
            .get(&job)
            .is_some_and(|tenancy| tenancy.until <= self.now)
        {
            self.note_loss(job);
            self.free(job);
        }
    }

    /// A job of another holder is about to lose its reservation here. If a late copy of the first
    /// question got the reservation again, the job would seem never to have lost it.
    fn note_loss(&mut self, job: JobId) {
        let Some(&Tenancy {
            holder: (holder, _),
            version,
            ..
        }) = self.node.tenancies.get(&job)
        else {
            return;
        };
        if self.net.repeats() && holder != self.node.id {
            self.note_release((job, holder), (version, false));
        }
    }

    /// Remembers with which version a holder's reservation was released or denied, and whether the
    /// job had it until then. An earlier entry is replaced, and its time starts again.
    fn note_release(&mut self, key: (u32, ContainerId), value: (u32, bool)) {
        let now = self.now;
        let span = self.net.recall_time();
        self.node
            .released
            .forget(now, span, |(_, at)| now.saturating_sub(*at) <= span);
        self.node
            .released
            .insert(now, Nanos::MAX, key, (value, now));
    }

    /// The holder of a job releases its capacity.
    pub(super) fn on_release(
        &mut self,
        (from, back): (ContainerId, Route),
        job: JobId,
        version: u32,
    ) {
        let is_its = |tenancy: &Tenancy| tenancy.holder.0 == from && tenancy.version <= version;
        let mut lasted = self.node.tenancies.get(&job).is_some_and(is_its);
        if lasted {
            self.free(job);
        }
        if self.net.repeats() && from != self.node.id {
            let known = self
                .node
                .released
                .get(&(job, from))
                .map(|(known, _)| *known);
            // A repeated message gets the same answer.
            lasted |= known == Some((version, true));
            let latest = known.max(Some((version, lasted))).unwrap_or_default();
            self.note_release((job, from), latest);
            self.post(from, Some(back), job, version, Content::Released { lasted });
        }
    }

    /// Frees what a job held.
    fn free(&mut self, job: JobId) {
        let Some(tenancy) = self.node.tenancies.remove(&job) else {
            return;
        };
        let kind = &tenancy.job.kind;
        for (task, held) in &tenancy.tasks {
            self.node
                .free_capacity
                .release(&kind.demands[usize::from(*task)], held);
        }
        if !tenancy.tasks.is_empty() {
            self.effects.report(job, JobEvent::Released(tenancy.tasks));
        }
        self.release_links(job, &tenancy.links);
    }

    /// The node has other attributes from now on. Jobs for which its amounts are too small must go.
    pub(super) fn adapt(&mut self, attributes: Attributes) {
        let before = self.node.own.clone();
        let mut own = self.net.own(self.node.id, before.links.clone(), attributes);
        own.had_resources |= before.had_resources;
        self.node.own = Shared::new(own);
        if self.node.own.labels != before.labels {
            self.relabel();
        }

        let mut free_capacity = self.node.own.bidder.capacity();
        let too_many = free_capacity.refill(self.tenants().into_iter().map(|job| {
            let tenancy = &self.node.tenancies[&job];
            let kind = &tenancy.job.kind;
            let tasks = tenancy.tasks.iter();
            (
                job,
                kind.priority,
                tasks.map(|(task, held)| (&kind.demands[usize::from(*task)], held)),
            )
        }));
        self.node.free_capacity = free_capacity;
        let mut stopped = Vec::new();
        for job in too_many {
            self.note_loss(job);
            // Its reservation is gone already.
            let Some(tenancy) = self.node.tenancies.remove(&job) else {
                continue;
            };
            self.effects.report(job, JobEvent::Released(tenancy.tasks));
            self.release_links(job, &tenancy.links);
            stopped.push((job, tenancy.holder, tenancy.version));
        }
        // They look for places only now, so that none counts on the capacity of another.
        for (job, holder, version) in stopped {
            self.evict(job, holder, version);
        }
        if self.is_drained() {
            self.watch_again();
        }
    }

    /// A neighbour is lost. The jobs whose paths lead to it must be placed again.
    pub(super) fn lose_links_to(&mut self, neighbour: ContainerId) {
        let mut stopped = Vec::new();
        for job in self.tenants() {
            let tenancy = &self.node.tenancies[&job];
            if self.node.links.leads_to(&tenancy.links, neighbour) {
                stopped.push((job, tenancy.holder.clone(), tenancy.version));
                self.note_loss(job);
                self.free(job);
            }
        }
        for (job, holder, version) in stopped {
            self.evict(job, holder, version);
        }
    }

    /// Preempts a job for one of a higher priority. It must then be evicted: returns its holder and
    /// its version.
    fn stop(&mut self, job: JobId) -> Option<(u32, (ContainerId, Route), u32)> {
        let tenancy = self.node.tenancies.get(&job)?;
        let stopped = (job, tenancy.holder.clone(), tenancy.version);
        self.free(job);
        self.effects.report(job, JobEvent::Preempted);
        Some(stopped)
    }

    /// After a pause: everything that ran here has stopped.
    pub(super) fn stop_all(&mut self) {
        for job in self.tenants() {
            self.note_loss(job);
            self.free(job);
        }
    }

    /// The jobs that have reservations here, those that arrived first first.
    fn tenants(&self) -> Vec<u32> {
        let mut jobs: Vec<u32> = self.node.tenancies.keys().copied().collect();
        jobs.order();
        jobs
    }

    /// A job that had a reservation here must go.
    fn evict(&mut self, job: JobId, (holder, route): (ContainerId, Route), version: u32) {
        let is_bound = self.node.held.get(&job).is_some_and(|it| it.job().is_bound);
        if holder == self.node.id && !is_bound {
            return self.place_again(job);
        }
        let refusal = Content::Refused(self.node.id);
        self.notify(holder, Some(route), job, version, refusal);
    }

    /// Releases what a job has on other nodes, and here.
    pub(super) fn release_all(
        &mut self,
        job: JobId,
        version: u32,
        workers: impl IntoIterator<Item = Worker>,
    ) {
        for worker in workers {
            if !worker.is_reserved && worker.since.is_none() {
                continue;
            }
            self.post_until_acknowledged(worker.node, worker.route, job, version, Content::Release);
        }
    }
}

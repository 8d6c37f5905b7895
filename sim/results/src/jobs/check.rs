//! The invariants of a run of jobs. The checks look only at the records of the run and at the
//! capacities of nodes, and share no code with any scheduler.
//!
//! | invariant | applies | what holds |
//! |---|---|---|
//! | `not_oversubscribed` | always | the tasks on a node never need more than its capacity, unit by unit |
//! | `one_state` | always | every job ends in one state, and its times and nodes fit that state |
//! | `nothing_leaks` | always | at the end, exactly what running jobs hold is allocated; beyond a partition that never heals, a job may have another copy |
//! | `placed_whole` | if nodes report reservations | when a job starts, each of its tasks has a reservation |
//! | `never_twice` | if nodes report reservations, or nothing fails | once the cluster has settled after a fault, no task is reserved on two nodes, and a task of an at-most-once job never is; reservations of failed attempts do not count. If nothing fails, no job starts after it has finished; under `contract_net`, an at-most-once job only does if its end was not confirmed or is forgotten |
//! | `stays_put` | always | a running job is interrupted only if a node of it fails or shrinks, if it is preempted, if another copy runs, or if nodes that it depends on may be unreachable. Under `contract_net`, a job of one task stops only for an older copy, or without a majority of its quorum |
//! | `none_is_lost` | except under the oracle with faults | a running or waiting job is lost only with most of the nodes that knew it; under `contract_net`, only if its node has no neighbour that stays up, and not with its zone alone |
//! | `none_is_stranded` | under `contract_net`, if all faults have ended and the run has ended by itself | no job of one task waits while a node would take it |
//! | `fits_others` | with hard conditions between jobs | a job starts only where these allow it, unless the cluster has not settled after a fault |
//! | `links_not_oversubscribed` | if jobs need links | the paths over a link never need more than it has |
//! | `paths_valid` | if jobs need links | when a job starts, each edge that needs a path has one between its hosts, within its limit on latency, and reserved |
//! | `links_released` | if nodes reserve links | at the end, only the paths of running jobs hold links; beyond a partition that never heals, a job may have another copy |
//! | `leaves_failed_links` | if jobs need links, and something fails | no job stays on a link that is down, or leads to a node that is down, for more than two leases; under the oracle, not at all |
//! | `jobs_on_own_hosts` | with frameworks | the jobs of a framework run on its own hosts |
//!
//! Nodes report their reservations in runs with faults, except under the oracle `central`. A check
//! that must skip part of what its invariant covers still reports violations in the rest, but
//! otherwise says "not checked", never "holds".

mod links;
mod promises;

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap, VecDeque};

use fixedbitset::FixedBitSet;
use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::{
    Composition, Container, ContainerId, Enforce, LinkId, RequestId, Value,
};
use huddle_problem::plan::{Nanos, Plan, RuntimeKind, SECOND, Transport};
use huddle_problem::run::Run;
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::{Execution, JobRecord, JobState, JobsOutcome, Reservation};
use huddle_problem::workload::{Job, Kind, Relation, WHOLE, Workload};
use huddle_record::InvariantSummary;
use huddle_runtime::timing::{lease, long_round_trip, slow_hop};
use itertools::Itertools;

use self::promises::Promises;
use super::disruption::used_reservations;
use crate::frameworks::jobs_on_own_hosts;
use crate::invariant::{self, Status};

/// A node and a resource; for one unit its position, too.
type Supply = (ContainerId, usize, Option<u16>);

/// The verdicts on all invariants that apply to a run. `quiet_for` is how long after its end
/// nothing is known to have happened to jobs. It is complete if no limit has ended it.
pub fn invariants(
    run: &Run,
    outcome: &JobsOutcome,
    quiet_for: Nanos,
    is_complete: bool,
) -> Vec<InvariantSummary> {
    let plan = &run.plan;
    let workload = super::workload(plan);
    let network = Network::new(run);
    // Releases may still be in flight, and a partitioned node keeps a reservation until its lease
    // expires.
    let is_at_rest = quiet_for >= SECOND + network.patience;
    let checker = Checker {
        run,
        plan,
        workload,
        outcome,
        reservations: outcome.all_reservations(),
        network,
    };
    let cut_at = if is_at_rest {
        Nanos::MAX
    } else {
        outcome.ended_at
    };
    // An entry detects the loss of a host only after a delay.
    let own_hosts = jobs_on_own_hosts(plan.frameworks(), outcome, checker.network.patience);
    // These need every message to arrive once, or a transport that makes up for it.
    let is_unprotected = plan.has_unrepaired_faults();
    let if_promised = |status| match status {
        Status::Violated(_) if is_unprotected => Status::NotChecked(
            "it does not hold in this run, but the raw transport does not promise it under faults",
        ),
        status => status,
    };
    invariant::summarise([
        ("not_oversubscribed", checker.not_oversubscribed()),
        ("one_state", one_state(&outcome.jobs)),
        (
            "nothing_leaks",
            if_promised(checker.nothing_leaks(is_at_rest)),
        ),
        ("placed_whole", checker.placed_whole()),
        ("never_twice", if_promised(checker.never_twice(cut_at))),
        ("stays_put", checker.stays_put()),
        ("none_is_lost", if_promised(checker.none_is_lost())),
        (
            "none_is_stranded",
            if_promised(checker.none_is_stranded(is_complete)),
        ),
        ("fits_others", if_promised(checker.fits_others(cut_at))),
        (
            "links_not_oversubscribed",
            checker.links_not_oversubscribed(),
        ),
        ("paths_valid", checker.paths_valid()),
        (
            "links_released",
            if_promised(checker.links_released(is_at_rest)),
        ),
        ("leaves_failed_links", checker.leaves_failed_links()),
        ("jobs_on_own_hosts", if_promised(own_hosts)),
    ])
}

/// A time in whole milliseconds, for messages.
fn ms(time: Nanos) -> u64 {
    time / 1_000_000
}

/// Whether a job of a higher priority got a reservation on a node of an execution when that ended.
/// `all` are the reservations, in time order.
fn is_preempted_by_priority(
    workload: &Workload,
    outcome: &JobsOutcome,
    all: &[Reservation],
    execution: &Execution,
) -> bool {
    let priority = |job: u32| workload.kinds[outcome.jobs[job as usize].job.kind as usize].priority;
    let is_higher = |other: &Reservation| {
        priority(other.job) > priority(execution.job)
            && execution
                .places
                .iter()
                .any(|place| place.node == other.node)
    };
    let later = &all[all.partition_point(|it| it.from < execution.ended)..];
    workload.has_priorities()
        && later
            .iter()
            .take_while(|it| it.from <= execution.ended + PATIENCE)
            .any(is_higher)
}

struct Checker<'a> {
    run: &'a Run,
    plan: &'a Plan,
    workload: &'a Workload,
    outcome: &'a JobsOutcome,
    reservations: Cow<'a, [Reservation]>,
    network: Network<'a>,
}

impl Checker<'_> {
    fn name(&self, node: ContainerId) -> &str {
        self.plan.instance.container.name(node)
    }

    /// What a node has of a resource at the start, in millionths.
    fn amount(&self, node: ContainerId, resource: usize) -> u64 {
        let value = self
            .plan
            .instance
            .container
            .attribute(node, &self.workload.resources[resource].name);
        if value.is_some_and(Value::is_unlimited) {
            return huddle_problem::model::UNLIMITED;
        }
        (value.and_then(Value::number).unwrap_or(0.0) * WHOLE as f64).round() as u64
    }

    /// What a job takes from where.
    fn taken(&self, reservation: &Reservation) -> Vec<(Supply, u64)> {
        let node = reservation.node;
        let mut taken = Vec::new();
        for (task, held) in &reservation.tasks {
            let demand = &self.kind(reservation.job).demands[usize::from(*task)];
            let amounts = demand.iter().enumerate().filter(|(_, amount)| **amount > 0);
            taken.extend(amounts.map(|(resource, amount)| ((node, resource, None), *amount)));
            for (resource, unit) in held {
                let resource = usize::from(*resource);
                taken.push(((node, resource, Some(*unit)), demand[resource].min(WHOLE)));
            }
        }
        taken
    }

    fn not_oversubscribed(&self) -> Status {
        // At one moment, jobs that ran leave first, then amounts change, then others start.
        #[derive(PartialEq, Eq, PartialOrd, Ord)]
        enum Change {
            Ends(usize),
            Resizes(usize),
            Starts(usize),
        }
        let mut changes: Vec<(Nanos, Change)> = Vec::new();
        for (number, Reservation { from, to, .. }) in self.reservations.iter().enumerate() {
            if *to != Some(*from) {
                changes.push((*from, Change::Starts(number)));
                changes.extend(to.map(|to| (to, Change::Ends(number))));
            }
        }
        let resized = self.outcome.amounts.iter().enumerate();
        changes.extend(resized.map(|(number, (at, ..))| (*at, Change::Resizes(number))));
        changes.sort_unstable();
        let mut amounts: HashMap<(ContainerId, usize), u64> = HashMap::new();
        let mut used: HashMap<Supply, u64> = HashMap::new();
        for (at, change) in changes {
            let mut touched: Vec<Supply> = Vec::new();
            match change {
                Change::Ends(number) => {
                    for (supply, amount) in self.taken(&self.reservations[number]) {
                        *used.entry(supply).or_default() -= amount;
                    }
                }
                Change::Starts(number) => {
                    for (supply, amount) in self.taken(&self.reservations[number]) {
                        *used.entry(supply).or_default() += amount;
                        touched.push(supply);
                    }
                }
                Change::Resizes(number) => {
                    let (_, node, now) = &self.outcome.amounts[number];
                    amounts.extend(
                        (0..)
                            .map(|resource| (*node, resource))
                            .zip(now.iter().copied()),
                    );
                    touched.extend(used.keys().filter(|supply| supply.0 == *node));
                }
            }
            for (node, resource, unit) in touched {
                let has = *amounts
                    .entry((node, resource))
                    .or_insert_with(|| self.amount(node, resource));
                let most = match unit {
                    None => has,
                    Some(unit) if (u64::from(unit) + 1) * WHOLE <= has => WHOLE,
                    Some(_) => 0,
                };
                if used[&(node, resource, unit)] > most {
                    let name = self.name(node);
                    let resource = &self.workload.resources[resource].name;
                    return Status::Violated(format!(
                        "at {} ms, {name} gives more {resource} than it has",
                        ms(at)
                    ));
                }
            }
        }
        Status::Holds
    }

    fn nothing_leaks(&self, is_at_rest: bool) -> Status {
        if !is_at_rest {
            return Status::NotChecked("the run ended while releases could still be in flight");
        }
        if self.outcome.free_capacities.len() < self.plan.instance.container.len() {
            return Status::NotChecked("not all nodes reported their free capacity");
        }
        let running = self.reservations.iter().filter(|it| {
            let job = &self.outcome.jobs[it.job as usize];
            let runs_there = job.state == JobState::Running
                && job.places.iter().any(|place| place.node == it.node);
            it.to.is_none_or(|to| to == Nanos::MAX) && (runs_there || self.is_copy_beyond_cut(it))
        });
        let held = running
            .flat_map(|reservation| self.taken(reservation))
            .into_grouping_map()
            .sum();
        let resized = self
            .outcome
            .amounts
            .iter()
            .map(|(_, node, amounts)| (*node, amounts));
        let last: HashMap<ContainerId, _> = resized.collect();
        for (node, capacity) in (0..).map(ContainerId).zip(&self.outcome.free_capacities) {
            for resource in 0..self.workload.resources.len() {
                let held = held.get(&(node, resource, None)).copied().unwrap_or(0);
                let has = last
                    .get(&node)
                    .map_or_else(|| self.amount(node, resource), |now| now[resource]);
                if capacity.amount(resource) + held != has {
                    let name = self.name(node);
                    let resource = &self.workload.resources[resource].name;
                    return Status::Violated(format!(
                        "what {name} has free of {resource} does not match the jobs that run there"
                    ));
                }
            }
        }
        Status::Holds
    }

    /// Whether a job started on this reservation, and the run ends with the node out of reach of
    /// where the job started last.
    fn is_copy_beyond_cut(&self, &Reservation { job, node, .. }: &Reservation) -> bool {
        let mut executions = self
            .outcome
            .interrupted
            .iter()
            .filter(|execution| execution.job == job);
        let is_apart =
            |last: &Place| !self.network.side_at(node, FaultTimeline::END)[last.node.index()];
        executions.any(|execution| execution.places.iter().any(|place| place.node == node))
            && self.outcome.jobs[job as usize]
                .places
                .first()
                .is_some_and(is_apart)
    }

    fn placed_whole(&self) -> Status {
        if self.outcome.reservations.is_empty() {
            return Status::NotApplicable;
        }
        let by_job = self
            .reservations
            .iter()
            .into_group_map_by(|reservation| reservation.job);
        let have_run = self
            .outcome
            .executions()
            .filter(|execution| execution.ended > execution.started);
        for Execution {
            job,
            started,
            places,
            ..
        } in have_run
        {
            let all = by_job.get(&job).map_or(&[][..], Vec::as_slice);
            for (task, place) in places.iter().enumerate() {
                // A node can stop while its answer is in flight.
                let lasts = |to: Nanos| to >= started || self.network.is_down(place.node, to);
                let is_reserved = all.iter().any(|reservation| {
                    reservation.node == place.node
                        && reservation.from <= started
                        && reservation.to.is_none_or(lasts)
                        && reservation
                            .tasks
                            .contains(&(task as u16, place.held.clone()))
                });
                if !is_reserved {
                    let name = self.name(place.node);
                    return Status::Violated(format!(
                        "job {job} starts, but {name} has no reservation for its task {task}"
                    ));
                }
            }
        }
        Status::Holds
    }

    /// A reservation that is not released is known to last until `end`.
    fn never_twice(&self, end: Nanos) -> Status {
        let has_losses = self.plan.network.impairment.worst_loss() > 0.0;
        // Lost heartbeats can make nodes give up a job at any time, and its node may not hear of
        // that for long.
        let misses_heartbeats = self.has_servers() && has_losses;
        let has_events =
            |schedule: &FaultTimeline| schedule.has_outages() || schedule.problems().len() > 1;
        let may_repeat = self.network.schedule.is_some_and(has_events) || has_losses;
        if let Some((job, at)) = self.outcome.started_again.filter(|_| !may_repeat) {
            return Status::Violated(format!(
                "at {} ms, job {job} starts again, although it has finished",
                ms(at)
            ));
        }
        // Reservations that are derived from the records of jobs cannot overlap.
        if may_repeat && self.outcome.reservations.is_empty() {
            return Status::NotApplicable;
        }
        let mut status = self
            .promises()
            .map_or(Status::Holds, |promises| promises.finishes_once());
        if matches!(status, Status::Violated(_)) {
            return status;
        }
        let lasting =
            used_reservations(self.workload, self.outcome).filter(|it| it.to != Some(it.from));
        let tasks =
            lasting.flat_map(|it| it.tasks.iter().map(move |(task, _)| ((it.job, *task), it)));
        for ((job, task), mut all) in tasks
            .into_group_map()
            .into_iter()
            .sorted_by_key(|(task, _)| *task)
        {
            all.sort_by_key(|reservation| reservation.from);
            let is_strict = self.kind(job).at_most_once;
            if !is_strict && misses_heartbeats {
                status = Status::NotChecked(
                    "with message loss, a scheduler on a node may evict a job that keeps running",
                );
                continue;
            }
            for (position, one) in all.iter().enumerate() {
                let until = one.to.unwrap_or(Nanos::MAX);
                for other in all[position + 1..]
                    .iter()
                    .take_while(|other| other.from < until)
                {
                    let both = (other.from, until.min(other.to.unwrap_or(end)));
                    let broken = if is_strict {
                        Some(both.0)
                    } else {
                        self.network.settled_between(both)
                    };
                    let Some(at) = broken.map(ms) else {
                        // Both copies last to the end, so it is open whether one of them would have
                        // stopped.
                        if one.to.is_none() && other.to.is_none() {
                            status = Status::NotChecked(
                                "a job had two copies when the run ended, before the cluster had \
                                 settled",
                            );
                        }
                        continue;
                    };
                    let one = self.name(one.node);
                    let two = self.name(other.node);
                    return Status::Violated(format!(
                        "at {at} ms, task {task} of job {job} is reserved on {one} and on {two}"
                    ));
                }
            }
        }
        status
    }

    fn kind(&self, job: u32) -> &Kind {
        &self.workload.kinds[self.outcome.jobs[job as usize].job.kind as usize]
    }

    fn stays_put(&self) -> Status {
        let mut status = Status::Holds;
        let by_job = self
            .outcome
            .reservations
            .iter()
            .into_group_map_by(|reservation| reservation.job);
        let promises = self.promises();
        let promises_for = |job| {
            let has_one_task = self.kind(job).demands.len() == 1;
            promises.as_ref().filter(|_| has_one_task)
        };
        let stopped = promises.iter().flat_map(Promises::stopped_copies);
        let stopped = stopped.collect_vec();
        let interrupted = self.outcome.interrupted.iter();
        let others = interrupted.filter(|execution| promises_for(execution.job).is_none());
        for execution @ &Execution {
            job,
            ended,
            ref places,
            ..
        } in others.chain(&stopped)
        {
            let kind = self.kind(job);
            let nodes = places.iter().map(|place| place.node).collect_vec();
            let since = ended.saturating_sub(self.network.patience);
            let is_resized =
                |(at, node, _): &(_, _, _)| nodes.contains(node) && (since..=ended).contains(at);
            let mut elsewhere = by_job
                .get(&job)
                .into_iter()
                .flatten()
                .filter(|it| !nodes.contains(&it.node));
            let has_copy =
                elsewhere.any(|it| it.from <= ended && it.to.is_none_or(|to| to >= since));
            // Hosts of frameworks, tasks on several nodes, quorum leases, and jobs that exclude
            // each other need others, who may be out of reach. So does every job under a scheduler
            // on a node, which evicts what it does not hear of.
            let is_host = !self.plan.frameworks().is_empty();
            let has_leases = is_host || kind.demands.len() > 1 || kind.at_most_once;
            let needs_others = has_leases || self.has_servers() || !kind.relations.is_empty();
            let has_reason = nodes.iter().any(|node| self.network.was_down(*node, ended))
                || self.outcome.amounts.iter().any(is_resized)
                || is_preempted_by_priority(
                    self.workload,
                    self.outcome,
                    &self.reservations,
                    execution,
                )
                || self.has_lost_disks(ended)
                || match promises_for(job) {
                    Some(promises) => promises.may_stop(execution, &by_job[&job]),
                    None => !self.network.is_settled(ended) && (needs_others || has_copy),
                }
                || self.is_separated(execution);
            if has_reason {
                continue;
            }
            let has_losses = self.plan.network.impairment.worst_loss() > 0.0;
            if has_losses && (has_leases || has_copy || self.has_servers())
                || has_leases && self.has_unreliable_links()
            {
                // Lost renewals or heartbeats can end a job at any time, and leave no record.
                status = Status::NotChecked(
                    "a job was interrupted, possibly because messages were lost or late",
                );
            } else {
                return Status::Violated(format!(
                    "at {} ms, job {job} is interrupted for no reason",
                    ms(ended)
                ));
            }
        }
        status
    }

    /// Whether an execution ended on a node where it violates anti-affinity, which an outage can
    /// cause. The job moves only once there is capacity elsewhere, which may be much later.
    fn is_separated(&self, execution: &Execution) -> bool {
        use Composition::{AtMost, Diff, Nshare};
        let kind = self.kind(execution.job);
        let number = self.outcome.jobs[execution.job as usize].job.kind;
        let others = |kinds: &[u32]| {
            // Another one may have ended while the order to move was in flight.
            let since = execution.ended.saturating_sub(self.network.patience);
            let runs = |it: &Reservation| {
                it.job != execution.job
                    && it.from <= execution.ended
                    && it.to.is_none_or(|to| to > since)
            };
            let is_counted =
                |it: &Reservation| kinds.contains(&self.outcome.jobs[it.job as usize].job.kind);
            self.reservations
                .iter()
                .filter(|it| runs(it) && is_counted(it))
                .map(|it| it.node)
                .collect()
        };
        let view = Neighbours {
            container: self.network.container_at(execution.ended),
            kinds: &self.workload.kinds,
            number,
            node: execution.places[0].node,
            others: &others,
            overtaking: &|_| Vec::new(),
            uncertain: &|_| Vec::new(),
            in_reach: None,
            is_down: &|_| false,
        };
        let keeps_away = |it: &&Relation| {
            it.enforce == Enforce::Hard
                && matches!(it.composition, Diff | Nshare(_) | AtMost { .. })
        };
        let was_settled = self
            .network
            .settled
            .iter()
            .any(|(from, to)| *from <= execution.started && execution.ended < *to);
        !was_settled
            && kind
                .relations
                .iter()
                .filter(keeps_away)
                .any(|relation| !view.allows(relation, &[]))
    }

    fn none_is_lost(&self) -> Status {
        if !self.plan.frameworks().is_empty() {
            return Status::NotChecked(
                "frameworks replace lost hosts, and the check does not follow their queues",
            );
        }
        if self.outcome.reservations.is_empty() && self.network.schedule.is_some() {
            // The oracle forgets nothing. For it, a job is lost if no other node has capacity.
            return if self.run.protocol.is_oracle {
                Status::NotApplicable
            } else {
                Status::NotChecked("no node reported a reservation")
            };
        }
        if self.has_lost_disks(Nanos::MAX) {
            return Status::NotChecked("most servers lost their disks, so any job may be lost");
        }
        let executions = self
            .outcome
            .interrupted
            .iter()
            .into_group_map_by(|execution| execution.job);
        let promises = self.promises();
        let waits = self
            .outcome
            .forgotten
            .iter()
            .map(|&(job, node, at)| (job, (node, at)))
            .into_group_map();
        for (record, job) in self.outcome.jobs.iter().zip(0..) {
            // The lowest node looks after a job that runs.
            let holder = |execution: &&Execution| {
                Some((
                    execution.places.iter().map(|place| place.node).min()?,
                    execution.ended,
                ))
            };
            let Job { entry, arrives, .. } = record.job;
            let mut losses = waits.get(&job).cloned().unwrap_or_default();
            match record.state {
                JobState::Lost => losses.extend(
                    executions
                        .get(&job)
                        .into_iter()
                        .flatten()
                        .max_by_key(|it| it.ended)
                        .and_then(holder),
                ),
                JobState::EntryDown if !self.network.fails_soon(entry, arrives) => {
                    losses.extend(
                        self.network
                            .stops(entry)
                            .filter(|at| *at > arrives)
                            .map(|at| (entry, at)),
                    );
                }
                _ => continue,
            }
            // Neighbours need a moment to hear of a job that has just arrived. Until then, only its
            // entry may know it.
            let is_new = |node, at: Nanos| {
                (node == entry || self.network.fails_soon(entry, arrives))
                    && at < arrives.saturating_add(self.network.moment)
            };
            // While no server leads, only its entry knows a new job.
            let is_unconfirmed = |node| {
                let has_waited =
                    record.state == JobState::EntryDown && !self.network.is_settled(arrives);
                node == entry && has_waited && self.has_servers()
            };
            let may_be_lost = |&(node, at): &(ContainerId, Nanos)| {
                let may_forget = match &promises {
                    Some(promises) => promises.may_lose(node, at, arrives),
                    None => self.network.may_forget(node, at),
                };
                is_new(node, at) || is_unconfirmed(node) || may_forget
            };
            // A node that never stops has no excuse, whatever happens to the other nodes of its
            // job.
            losses.retain(|(node, _)| {
                self.has_servers() || self.network.stops(*node).next().is_some()
            });
            if !losses.iter().any(may_be_lost) {
                return Status::Violated(match losses.into_iter().max_by_key(|(_, at)| *at) {
                    Some((node, at)) => {
                        let name = self.name(node);
                        let at = ms(at);
                        format!(
                            "job {job} is lost at {at} ms with {name}, though other nodes knew it"
                        )
                    }
                    None => format!("job {job} is lost, though no node that held it has failed"),
                });
            }
        }
        Status::Holds
    }

    fn has_servers(&self) -> bool {
        self.run.protocol.has_servers()
    }

    /// Whether most servers of a control plane have stopped until a moment, and do not return with
    /// what they knew. One that joins late knows nothing either.
    fn has_lost_disks(&self, at: Nanos) -> bool {
        let servers = &self.run.protocol.servers;
        let Some(schedule) = &self.network.schedule else {
            return false;
        };
        let has_lost_disk = |server: &&ContainerId| {
            let mut steps = schedule
                .steps()
                .iter()
                .enumerate()
                .take_while(|(_, it)| it.at <= at);
            !schedule.is_present_at_start(**server)
                || steps
                    .any(|(position, it)| it.node == **server && schedule.loses_memory(position))
        };
        servers.iter().filter(has_lost_disk).count() * 2 > servers.len()
    }

    /// The jobs that ran when the run started: nobody placed them.
    fn settled(&self) -> BTreeSet<u32> {
        let mut nodes = self
            .workload
            .kinds
            .iter()
            .map(|kind| kind.running.iter())
            .collect_vec();
        let first = self
            .outcome
            .jobs
            .iter()
            .zip(0..)
            .filter(|(record, _)| record.job.arrives == 0);
        first
            .filter_map(|(record, job)| nodes[record.job.kind as usize].next().map(|_| job))
            .collect()
    }

    /// If nodes auction jobs: how long the news of an end can take to the node that places jobs, and
    /// how long an award from there.
    fn delays(&self) -> Option<[Nanos; 2]> {
        let plan = self.plan;
        let network = &self.network;
        let hops = network.reach.unwrap_or(network.container.len()) as u64;
        let least = if plan.run.runtime == RuntimeKind::Live {
            PATIENCE
        } else {
            0
        };
        let news = slow_hop(plan).saturating_mul(hops).max(least);
        // A lost award is repeated.
        let award = if plan.network.impairment.worst_loss() > 0.0 {
            news.max(START_DELAY)
        } else {
            news
        };
        self.run.protocol.reach.map(|_| [news, award])
    }

    fn fits_others(&self, cut_at: Nanos) -> Status {
        let kinds = &self.workload.kinds;
        let mut relations = kinds.iter().flat_map(|kind| &kind.relations);
        if !relations.any(|relation| relation.enforce == Enforce::Hard) {
            return Status::NotApplicable;
        }
        let mut status = Status::Holds;
        let mut has_judged = false;
        let mut has_exempted = false;
        let settled = self.settled();
        // A scheduler on a node knows nothing of components without it.
        let sees_all = !self.has_servers() || self.plan.instance.container.components().len() == 1;
        // If messages are late, it may not have heard of some nodes yet. It surely knows those that
        // it has given a job.
        let is_late =
            self.plan.network.has_processing() || !self.plan.network.impairment.is_absent();
        let may_miss_nodes = self.has_servers() && is_late;
        let mut used = FixedBitSet::with_capacity(self.plan.instance.container.len());
        let delays = self.delays();
        let has_queues = self.plan.network.has_processing()
            || self.plan.network.impairment.min_bandwidth().is_some();
        let all = self
            .outcome
            .executions()
            .sorted_by_key(|execution| (execution.started, execution.turns.start))
            .collect_vec();
        // For each kind, the earlier executions that may still last, and all executions by their
        // end.
        let mut by_end: Vec<Vec<&Execution>> = vec![Vec::new(); kinds.len()];
        for execution in all.iter().sorted_by_key(|execution| execution.ended) {
            by_end[self.outcome.jobs[execution.job as usize].job.kind as usize].push(execution);
        }
        let mut earlier: Vec<Vec<&Execution>> = vec![Vec::new(); kinds.len()];
        for (
            position,
            execution @ Execution {
                job,
                started,
                places,
                turns,
                ..
            },
        ) in all.iter().enumerate()
        {
            let Job {
                kind: number,
                entry,
                arrives,
                ..
            } = self.outcome.jobs[*job as usize].job;
            let kind = self.kind(*job);
            let is_placed = *started > 0 || !settled.contains(job);
            used.grow_and_insert(places[0].node.index());

            let delay = if self.has_servers() || kind.at_most_once {
                START_DELAY
            } else {
                0
            };
            let hard = kind
                .relations
                .iter()
                .filter(|relation| relation.enforce == Enforce::Hard)
                .collect_vec();
            if !is_placed || hard.is_empty() {
                // No decision of a scheduler, or no condition on it.
            } else if !self.network.is_settled(*started) {
                // Failure detection takes time, so nodes may count jobs that are gone.
                has_exempted = true;
            } else if !sees_all {
                status = Status::NotChecked(
                    "a scheduler on a node cannot see the other components of the container",
                );
            } else if self.network.is_narrow_and_fails() {
                status = Status::NotChecked(
                    "with faults and a limited `reach`, it is not known which nodes heard of a job",
                );
            } else {
                has_judged = true;
                let running = |kinds: &[u32]| {
                    let executions = kinds.iter().flat_map(|kind| &earlier[*kind as usize]);
                    let runs =
                        |it: &&&Execution| it.ended > *started || it.turns.contains(&turns.start);
                    executions
                        .filter(|it| it.job != *job)
                        .filter(runs)
                        .copied()
                        .collect_vec()
                };
                let unheard_since = delays.map_or(Nanos::MAX, |[news, award]| {
                    arrives
                        .max(started.saturating_sub(award))
                        .saturating_sub(news)
                });
                // Queues have no limit. If a job has waited long, its award may have been as slow,
                // and so may the news before it.
                let queued = if has_queues {
                    started.saturating_sub(arrives).saturating_mul(2)
                } else {
                    0
                };
                let view = Neighbours {
                    container: self.network.container_at(*started),
                    kinds,
                    number,
                    node: places[0].node,
                    others: &|kinds: &[u32]| {
                        running(kinds).iter().map(|it| it.places[0].node).collect()
                    },
                    overtaking: &|kinds: &[u32]| {
                        let is_recent = |it: &&Execution| {
                            it.started >= arrives && *started - it.started < delay
                        };
                        running(kinds)
                            .into_iter()
                            .filter(is_recent)
                            .map(|it| it.places[0].node)
                            .collect()
                    },
                    uncertain: &|kinds: &[u32]| {
                        let may_count = |it: &&&Execution| {
                            *started - it.ended < delay.max(queued) || it.ended >= unheard_since
                        };
                        let before = kinds.iter().filter(|_| delay > 0 || delays.is_some());
                        let ended =
                            before
                                .map(|kind| &by_end[*kind as usize])
                                .flat_map(|executions| {
                                    executions
                                        [..executions.partition_point(|it| it.ended <= *started)]
                                        .iter()
                                        .rev()
                                        .take_while(may_count)
                                });
                        let next = all[position..]
                            .iter()
                            .take_while(|it| it.started - *started < delay);
                        let next = next.filter(|it| {
                            kinds.contains(&self.outcome.jobs[it.job as usize].job.kind)
                        });
                        ended
                            .copied()
                            .chain(next)
                            .filter(|it| it.job != *job)
                            .map(|it| it.places[0].node)
                            .collect()
                    },
                    in_reach: if may_miss_nodes {
                        Some(used.clone())
                    } else {
                        self.network.in_reach(entry)
                    },
                    is_down: &|node| self.network.is_down(node, *started),
                };
                // Where orders get lost, the starts of jobs do not tell in which order a scheduler
                // on a node counted them.
                let is_blurred =
                    self.has_servers() && self.plan.network.impairment.worst_loss() > 0.0;
                // Jobs that were counted before this one may start only after the run is cut.
                let lacks_later = started.saturating_add(delay) > cut_at;
                for relation in &hard {
                    let key = relation.composition.key();
                    if key == "spread" && is_blurred {
                        status = Status::NotChecked(
                            "with message loss, the order of a scheduler's decisions is not known",
                        );
                    } else if matches!(key, "spread" | "same" | "share") && lacks_later {
                        status =
                            Status::NotChecked("the run ended while jobs could still be starting");
                    } else if !view.allows(relation, &hard) {
                        let name = self.name(view.node);

                        return Status::Violated(format!(
                            "job {job} starts on {name}, which `{key}` rules out"
                        ));
                    }
                }
            }
            // Executions that are over are dropped whenever the list would have to grow.
            let own = &mut earlier[number as usize];
            if own.len() == own.capacity() {
                own.retain(|it| it.ended >= *started);
                own.reserve(own.len());
            }
            own.push(execution);
        }
        if has_exempted && !has_judged {
            return Status::NotChecked("no job started while the cluster was settled");
        }
        status
    }
}

/// Within this time after a job was preempted, the preempting job starts.
const PATIENCE: Nanos = SECOND;

/// Within this time a job starts for which a scheduler on a node has chosen a place, or which must
/// wait for a quorum lease.
const START_DELAY: Nanos = 10 * SECOND;

/// What the entry of a job knew when it started.
struct Neighbours<'a> {
    container: &'a Container,
    kinds: &'a [Kind],
    /// The position of its own kind.
    number: u32,
    node: ContainerId,
    /// The nodes that run other jobs of some kinds.
    others: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes of those among them that may have got their places after this job, though they
    /// started first.
    overtaking: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes of those that may have counted as running, since they have just ended or are about
    /// to start.
    uncertain: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes that the entry asks; `None` for all.
    in_reach: Option<FixedBitSet>,
    is_down: &'a dyn Fn(ContainerId) -> bool,
}

impl Neighbours<'_> {
    fn place(&self, relation: &Relation, node: ContainerId) -> Option<String> {
        match relation.composition.attribute() {
            Some(attribute) => self
                .container
                .attribute(node, attribute)
                .map(Value::to_string),
            None => Some(self.container.name(node).to_owned()),
        }
    }

    fn allows(&self, relation: &Relation, all: &[&Relation]) -> bool {
        let here = self.place(relation, self.node);
        let places = |relation: &Relation| {
            (self.others)(&relation.kinds)
                .into_iter()
                .filter_map(|node| self.place(relation, node))
                .collect()
        };
        let elsewhere: Vec<String> = places(relation);
        let beside = elsewhere
            .iter()
            .filter(|place| Some(*place) == here.as_ref())
            .count();
        let own = usize::from(relation.kinds.contains(&self.number));
        let is_here = |node: &ContainerId| self.place(relation, *node) == here;
        // Jobs of kinds without this condition need not keep it, so they can have filled the place
        // since.
        let is_same = |it: &Relation| {
            it.kinds == relation.kinds
                && it.composition == relation.composition
                && it.enforce == Enforce::Hard
        };
        let is_free =
            |kind: &u32| own == 0 || !self.kinds[*kind as usize].relations.iter().any(is_same);
        let overtaking =
            (self.overtaking)(&relation.kinds.iter().copied().filter(is_free).collect_vec());
        let later = overtaking.iter().filter(|node| is_here(node)).count();
        let is_near =
            |it: &&&Relation| matches!(it.composition, Composition::Same | Composition::Share(_));
        match &relation.composition {
            Composition::Same | Composition::Share(_) => {
                let mut of_like = all
                    .iter()
                    .filter(is_near)
                    .filter(|other| other.kinds == relation.kinds);
                let were_all_later = !overtaking.is_empty()
                    && (self.overtaking)(&relation.kinds).len()
                        == (self.others)(&relation.kinds).len();
                let is_first =
                    own == 1 && (were_all_later || of_like.all(|other| places(other).is_empty()));
                here.is_some()
                    && (beside > 0
                        || is_first
                        || (self.uncertain)(&relation.kinds).iter().any(is_here))
            }
            Composition::Diff | Composition::Nshare(_) => beside == 0,
            Composition::AtMost { count, .. } => {
                here.is_none() || beside + own <= *count as usize + later
            }
            Composition::Spread {
                skew,
                values,
                among,
                ..
            } if values.is_empty() => {
                let fits = |node: &ContainerId| match among.nodes.is_empty() {
                    _ if (self.is_down)(*node) => false,
                    true => self.kinds[self.number as usize]
                        .base(self.container.attributes_of(*node), RequestId(0))
                        .is_some(),
                    false => among.nodes.contains(node),
                };
                let place = |node| self.place(relation, node);
                let others = (self.others)(&relation.kinds)
                    .into_iter()
                    .filter(fits)
                    .counts_by(place);
                let uncertain = (self.uncertain)(&relation.kinds)
                    .into_iter()
                    .counts_by(place);
                let count = |jobs: &HashMap<_, usize>, place: &Option<String>| {
                    *jobs.get(place).unwrap_or(&0)
                };
                // A job that runs from the start may be out of reach. It counts, but its place only
                // if nodes in reach are there, too.
                let is_known = |node: &ContainerId| {
                    self.in_reach
                        .as_ref()
                        .is_none_or(|known| known.contains(node.index()))
                };
                let nodes = || self.container.nodes().filter(fits);
                let has_enough =
                    among.count <= 1 || nodes().filter_map(place).unique().count() >= among.count;
                let places = nodes()
                    .filter(is_known)
                    .filter_map(place)
                    .unique()
                    .map(Some);
                let least = places
                    .map(|it| count(&others, &it) + count(&uncertain, &it))
                    .min()
                    .filter(|_| has_enough);
                here.is_some()
                    && count(&others, &here) + own <= least.unwrap_or(0) + *skew as usize + later
            }
            _ => true,
        }
    }
}

/// What failed when, and which nodes could reach each other.
struct Network<'a> {
    container: &'a Container,
    schedule: Option<&'a FaultTimeline>,
    /// How many hops from its entry a job is announced, if not everywhere.
    reach: Option<usize>,
    /// An upper bound on the time to detect a failure.
    patience: Nanos,
    /// Within this time neighbours hear of a new job: a few round trips.
    moment: Nanos,
    /// Times in which nothing failed for long, and all nodes that were up could reach each other.
    /// By then every job has settled.
    settled: Vec<(Nanos, Nanos)>,
}

/// So many leases after a fault every job runs once, or waits.
const LEASES_TO_SETTLE: u64 = 6;

/// It takes longer if the holder of a job never returns, nor any of its neighbours.
const LEASES_WITHOUT_NEIGHBOURS: u64 = 36;

/// The neighbours that replicate a job. It may be lost if so many fail together with its holder.
const GUARDS: usize = 2;

impl<'a> Network<'a> {
    fn new(run: &'a Run) -> Self {
        let plan = &run.plan;
        let schedule = run.faults();
        let is_reliable = plan.transport() == Transport::Reliable;
        let times = is_reliable.then(|| (lease(run), long_round_trip(plan)));
        let (lease, round_trip) = times.unwrap_or_default();
        let moment = PATIENCE.max(4 * round_trip);
        let container = &plan.instance.container;
        let patience = 2 * lease;
        let reach = run
            .protocol
            .reach
            .map(|reach| usize::from(reach.hops))
            .filter(|hops| *hops < container.len() || container.components().len() > 1);
        let mut network = Self {
            container,
            schedule,
            reach,
            patience,
            moment,
            settled: Vec::new(),
        };
        network.settled = network.find_settled(lease);
        network
    }

    fn find_settled(&self, lease: Nanos) -> Vec<(Nanos, Nanos)> {
        let Some(schedule) = &self.schedule else {
            return vec![(0, Nanos::MAX)];
        };
        let steps = schedule.steps().iter().map(|step| step.at);
        let changes: BTreeSet<Nanos> = steps
            .chain(schedule.link_changes().into_keys())
            .chain([0])
            .collect();
        let mut settled = Vec::new();
        for (from, to) in changes.into_iter().chain([Nanos::MAX]).tuple_windows() {
            let settles = |leases: u64| from.saturating_add(lease.saturating_mul(leases));
            if settles(LEASES_TO_SETTLE) >= to {
                continue;
            }
            let up = self
                .container
                .nodes()
                .filter(|node| !schedule.is_down(*node, from))
                .collect_vec();
            let are_all_up = up.len() == self.container.len();
            let leases = if are_all_up {
                LEASES_TO_SETTLE
            } else {
                LEASES_WITHOUT_NEIGHBOURS
            };
            if up
                .first()
                .is_some_and(|first| self.side_at(*first, from).count_ones(..) == up.len())
            {
                settled.push((
                    if from == 0 && are_all_up {
                        0
                    } else {
                        settles(leases)
                    },
                    to,
                ));
            }
        }
        settled.retain(|(from, to)| from < to);
        settled
    }

    /// The nodes that a node can reach at a moment.
    fn side_at(&self, node: ContainerId, at: Nanos) -> FixedBitSet {
        let is_cut = |link| {
            self.schedule
                .is_some_and(|it| it.is_cut(self.container, link, at, at))
        };
        self.reached(node, usize::MAX, |link| {
            !self.is_down(self.container.target(link), at) && !is_cut(link)
        })
    }

    /// The first moment of a time at which every job must have settled.
    fn settled_between(&self, (from, to): (Nanos, Nanos)) -> Option<Nanos> {
        let mut moments = self
            .settled
            .iter()
            .map(|(begins, ends)| (from.max(*begins), to.min(*ends)));
        // A release may be in flight for a while.
        moments
            .find(|(from, to)| from.saturating_add(self.patience) < *to)
            .map(|(from, _)| from)
    }

    /// The nodes as events had left them at a moment.
    fn container_at(&self, at: Nanos) -> &Container {
        self.schedule
            .map_or(self.container, |schedule| &schedule.problem(at).container)
    }

    /// Whether jobs are not announced everywhere, and other nodes than their entries may have
    /// placed them.
    fn is_narrow_and_fails(&self) -> bool {
        self.schedule.is_some() && self.reach.is_some()
    }

    /// The nodes that an entry asks; `None` for all.
    fn in_reach(&self, entry: ContainerId) -> Option<FixedBitSet> {
        self.reach.map(|hops| self.reached(entry, hops, |_| true))
    }

    fn is_settled(&self, at: Nanos) -> bool {
        self.settled
            .iter()
            .any(|(from, to)| (*from..*to).contains(&at))
    }

    fn is_down(&self, node: ContainerId, at: Nanos) -> bool {
        self.schedule
            .is_some_and(|schedule| schedule.is_down(node, at))
    }

    /// Whether a node was down shortly before `at`.
    fn was_down(&self, node: ContainerId, at: Nanos) -> bool {
        let from = at.saturating_sub(self.patience);
        self.schedule
            .is_some_and(|schedule| schedule.is_down_during(node, from, at))
    }

    /// Whether a node is down until a moment, or so soon after it that its neighbours may not have
    /// heard from it.
    fn fails_soon(&self, node: ContainerId, at: Nanos) -> bool {
        let mut outages = self
            .schedule
            .iter()
            .flat_map(|schedule| schedule.outages(node));
        outages.any(|(from, to)| at <= to && from <= at.saturating_add(self.patience))
    }

    /// The moments at which a node stops.
    fn stops(&self, node: ContainerId) -> impl Iterator<Item = Nanos> {
        let steps = self
            .schedule
            .iter()
            .flat_map(|schedule| schedule.steps())
            .filter(move |step| step.node == node);
        steps
            .filter(move |it| matches!(it.step, Step::Down { .. }) || self.is_down(node, it.at))
            .map(|it| it.at)
    }

    /// Whether the jobs of a node may be lost with it: too many of those that knew them failed at
    /// about the same time, or none could hear of them.
    fn may_forget(&self, node: ContainerId, at: Nanos) -> bool {
        let Some(schedule) = &self.schedule else {
            return false;
        };
        let from = at.saturating_sub(self.patience);
        let to = at.saturating_add(self.patience);
        let failed = |link: &LinkId| {
            let other = self.container.target(*link);
            schedule.is_down_during(other, from, to)
                || schedule.is_cut(self.container, *link, from, to)
        };
        let links = self.container.links(node);
        let count = links.clone().filter(failed).count();
        count >= GUARDS || count == links.count()
    }

    /// The nodes that are at most so many hops away, over links that work.
    fn reached(
        &self,
        from: ContainerId,
        hops: usize,
        works: impl Fn(LinkId) -> bool,
    ) -> FixedBitSet {
        let mut reached = FixedBitSet::with_capacity(self.container.len());
        reached.insert(from.index());
        let mut open = VecDeque::from([(from, 0)]);
        while let Some((node, distance)) = open.pop_front().filter(|(_, distance)| *distance < hops)
        {
            for link in self.container.links(node) {
                let next = self.container.target(link);
                if !reached[next.index()] && works(link) {
                    reached.insert(next.index());
                    open.push_back((next, distance + 1));
                }
            }
        }
        reached
    }
}

fn one_state(jobs: &[JobRecord]) -> Status {
    for (
        number,
        JobRecord {
            job,
            state,
            started,
            ended,
            places,
            ..
        },
    ) in jobs.iter().enumerate()
    {
        let fits = match (state, started, ended) {
            (JobState::Finished, Some(from), Some(to)) => {
                !places.is_empty() && job.runs.is_some_and(|runs| from + runs == *to)
            }
            (JobState::Running, Some(_), None) => !places.is_empty(),
            (JobState::Finished | JobState::Running, ..) => false,
            _ => started.is_none(),
        };
        if !fits {
            return Status::Violated(format!(
                "job {number} is {}, but its times are those of another state",
                state.name()
            ));
        }
    }
    Status::Holds
}

#[cfg(test)]
mod tests;

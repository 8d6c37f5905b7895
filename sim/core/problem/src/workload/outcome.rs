//! The results of a run of jobs.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::Place;
use super::refusal::Refusal;
use super::{
    Deal, Demand, FreeCapacity, HeldUnits, Job, MeasurementPeriod, TotalCapacity, Workload, Worth,
};
pub use crate::event::AuctionStep;
use crate::model::order::{OrderItems, OrderSlice};
use crate::model::{Container, ContainerId, Credits, EdgeId, Paths, link_loads};
use crate::plan::Nanos;

named! {
    /// The state in which a job ended.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum JobState {
        /// It ran to completion.
        Finished = "finished",
        /// It was still running at the end.
        Running = "running",
        /// It was still waiting when a limit ended the run.
        Waiting = "waiting",
        /// No node had capacity for it.
        NoCapacity = "refused: no room",
        /// It would not fit even if nothing else ran.
        TooLarge = "refused: too large",
        /// The node at which it arrived was down, or went down before any node had capacity for it.
        EntryDown = "refused: entry down",
        /// A node that ran it went down, and no other place was found.
        Lost = "lost",
        /// The best bids asked for more than it is worth.
        TooExpensive = "refused: too expensive",
        /// No answer to its announcements or to its award has arrived before the deadline.
        NoAnswer = "refused: no answer",
        /// Its patience ended before it had started.
        Abandoned = "abandoned",
    }
}

impl JobState {
    /// Whether the job was refused.
    pub const fn is_refused(self) -> bool {
        matches!(
            self,
            Self::NoCapacity
                | Self::TooLarge
                | Self::EntryDown
                | Self::TooExpensive
                | Self::NoAnswer
        )
    }

    /// Whether nodes were asked for the job, and it has no place all the same.
    pub const fn has_no_place(self) -> bool {
        matches!(
            self,
            Self::Waiting
                | Self::Lost
                | Self::NoCapacity
                | Self::TooLarge
                | Self::TooExpensive
                | Self::NoAnswer
                | Self::Abandoned
        )
    }
}

/// A job and what became of it.
#[derive(Clone, Debug)]
pub struct JobRecord {
    /// Its kind, arrival and run time.
    pub job: Job,
    /// Its state at the end.
    pub state: JobState,
    /// The time of its last start.
    pub started: Option<Nanos>,
    /// The sequence number of that start, which orders starts at the same simulated time. If the
    /// job ended at that same time, the range also covers the jobs that started before it ended.
    pub turns: std::ops::Range<u32>,
    /// When it finished, was refused or was abandoned.
    pub ended: Option<Nanos>,
    /// Where each task ran; empty if it never did.
    pub places: Vec<Place>,
    /// The paths of its edges between these places.
    pub paths: Paths,
    /// In a market, the deal for these places. Without any, the deal that was too expensive in the
    /// last attempt, if one was.
    pub deal: Option<Arc<Deal>>,
    /// How many nodes had their bids in time in its last auction; `None` if no node has closed one.
    pub bids_received: Option<u32>,
}

impl JobRecord {
    /// Whether the job has no place because of what nodes ask.
    pub fn is_priced_out(&self) -> bool {
        self.state == JobState::TooExpensive
            || self.state == JobState::Waiting && self.deal.is_some()
    }
}

/// One uninterrupted execution of a job on its nodes.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Execution {
    /// An index into [`JobsOutcome::jobs`].
    pub job: u32,
    /// When it started to run there.
    pub started: Nanos,
    /// When it was interrupted or finished; [`Nanos::MAX`] if it is still running.
    pub ended: Nanos,
    /// Its own [turn](JobRecord::turns), and those of the jobs that started before it was
    /// interrupted.
    pub turns: std::ops::Range<u32>,
    /// Where each task ran.
    pub places: Vec<Place>,
    /// The paths of its edges between these places.
    pub paths: Paths,
    /// In a market, the deal for these places.
    pub deal: Option<Arc<Deal>>,
    /// When it ran again, or was given up; `None` if it still waited at the end, or nobody looked
    /// for a place any more.
    pub settled: Option<Nanos>,
    /// Messages about it between `ended` and `settled`.
    pub messages: u64,
    /// Where each task ran next; empty if the job never ran again.
    pub next: Vec<Place>,
    /// Whether it was preempted by a job of a higher priority.
    pub is_preempted: bool,
}

impl Execution {
    /// When the job ran again, if it did.
    pub fn resumed(&self) -> Option<Nanos> {
        self.settled.filter(|_| !self.next.is_empty())
    }
}

/// Capacity that a node reserved for tasks of a job.
#[derive(Clone, PartialEq, Debug)]
pub struct Reservation {
    /// An index into [`JobsOutcome::jobs`].
    pub job: u32,
    /// The node that granted it.
    pub node: ContainerId,
    /// The tasks, and the units that each had.
    pub tasks: Vec<(u16, HeldUnits)>,
    /// When it was granted.
    pub from: Nanos,
    /// When it was released, or the node went down; `None` if it was held until the end.
    pub to: Option<Nanos>,
}

/// Capacity that a job held on a link.
#[derive(Clone, PartialEq, Debug)]
pub struct LinkReservation {
    /// An index into [`JobsOutcome::jobs`].
    pub job: u32,
    /// The link.
    pub link: EdgeId,
    /// What all edges of the job took of it, by link resource, in millionths.
    pub amounts: Demand,
    /// When it was granted.
    pub from: Nanos,
    /// When it was released, or its owner went down; [`Nanos::MAX`] if it was held until the end.
    pub to: Nanos,
}

/// One sample of the load on the cluster.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct LoadSample {
    /// Nanoseconds since the start of the run.
    pub at: Nanos,
    /// The jobs that had arrived.
    pub arrived: u64,
    /// The jobs that ran.
    pub running: u64,
    /// The jobs that waited.
    pub waiting: u64,
    /// The demands of all jobs that had arrived, by resource, in millionths.
    pub requested: Vec<u128>,
    /// What the jobs that ran held on nodes with a limit, by resource, in millionths.
    pub allocated: Vec<u64>,
    /// The time-weighted mean of `running` until the next sample.
    pub mean_running: f64,
    /// The same for `waiting`.
    pub mean_waiting: f64,
    /// The same for `allocated`.
    pub mean_allocated: Vec<f64>,
}

/// Reservations that the entries of jobs asked other nodes for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ReservationCounts {
    /// Granted.
    pub made: u64,
    /// Denied, since another job had reserved the capacity first.
    pub refused: u64,
    /// Jobs that were refused after this had happened in their last attempt.
    pub outbid: u64,
}

/// The messages that placed one job, from its arrival until it started or was refused.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Auction {
    /// The position of the job.
    pub job: u32,
    /// The messages, by the time when they were sent; at most [`Auction::MAX_MESSAGES`].
    pub messages: Vec<AuctionMessage>,
}

impl Auction {
    /// Later messages are not kept.
    pub const MAX_MESSAGES: usize = 2_000;
}

/// A message between neighbours about a job.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AuctionMessage {
    /// The sender.
    pub from: ContainerId,
    /// The receiver.
    pub to: ContainerId,
    /// When it was sent.
    pub sent: Nanos,
    /// When it was received; `None` if it was lost or the run ended first.
    pub received: Option<Nanos>,
    /// The phase of the auction that it belongs to.
    pub step: AuctionStep,
}

/// What became of all jobs.
#[derive(Clone, Debug, Default)]
pub struct JobsOutcome {
    /// Every job, by time of arrival.
    pub jobs: Vec<JobRecord>,
    /// Whether clients submitted them and withdrew them, in place of a workload that lists them.
    pub are_on_demand: bool,
    /// The executions that were interrupted, in the order of their ends.
    pub interrupted: Vec<Execution>,
    /// Jobs that waited on a node when it lost its memory, each with that node and the time.
    pub forgotten: Vec<(u32, ContainerId, Nanos)>,
    /// The starts of jobs that had already finished, in time order. The records of these jobs do not
    /// show them, and only the reservations tell when they ended.
    pub reruns: Vec<Execution>,
    /// All reservations, in runs with faults.
    pub reservations: Vec<Reservation>,
    /// The reservations on links that nodes have reported, in time order.
    pub link_reservations: Vec<LinkReservation>,
    /// The amounts that nodes have from a moment on, by resource in millionths, where events change
    /// them.
    pub amounts: Vec<(Nanos, ContainerId, Demand)>,
    /// The time series of the run: at most [`JobsOutcome::MAX_SAMPLES`] moments, and the last one.
    pub time_series: Vec<LoadSample>,
    /// What each node had free at the end.
    pub free_capacities: Vec<FreeCapacity>,
    /// The time and the jobs that means and shares describe.
    pub period: MeasurementPeriod,
    /// The mean allocated amount over that period, by resource, in millionths.
    pub mean_allocated: Vec<f64>,
    /// When the run ended.
    pub ended_at: Nanos,
    /// How many searches found a placement, but used up their budget before proving it the best.
    pub truncated_searches: u64,
    /// Reservations that jobs asked for.
    pub awards: ReservationCounts,
    /// The auctions of up to [`JobsOutcome::MAX_AUCTIONS`] jobs, evenly over all that arrive, if
    /// nodes hold auctions.
    pub auctions: Vec<Auction>,
    /// By job, the nodes that missed the deadline of its last auction, if any did: their bids were
    /// late or lost, or they heard of it too late.
    pub late_bidders: BTreeMap<u32, Vec<ContainerId>>,
    /// For each kind, why no node took its jobs; `None` if all of them ran. It is what is wrong at
    /// the end, or what was wrong when one of them was refused.
    pub refusals: Vec<Option<Refusal>>,
    /// The jobs that have a reason of their own in place of their kind's: a lost message has
    /// stranded them, or links were full for a while.
    pub own_refusals: BTreeMap<u32, Arc<Refusal>>,
    /// The jobs of which no node has reported progress since a message about them was lost for
    /// good; `None` if no message at all was.
    pub stalled: Option<BTreeSet<u32>>,
    /// The link with the most traffic in the measurement period, if there was any.
    pub busiest_link: Option<LinkTraffic>,
    /// The bytes on all links in the measurement period, including heartbeats.
    pub bytes: u64,
    /// The protocol's messages about the jobs of the warm-up, and those about no job during it.
    pub warm_up_messages: u64,
    /// When the last message of the run was sent.
    pub last_message_at: Nanos,
}

/// What was sent on a link in one direction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkTraffic {
    /// The sender.
    pub from: ContainerId,
    /// The receiver.
    pub to: ContainerId,
    /// The total size of its messages on the wire.
    pub bytes: u64,
}

impl JobsOutcome {
    /// For each resource, what its shares refer to.
    pub fn total_capacities(
        &self,
        workload: &Workload,
        container: &Container,
    ) -> Vec<TotalCapacity> {
        let changes = self
            .amounts
            .iter()
            .map(|(_, node, amounts)| (*node, amounts));
        TotalCapacity::of(workload, container, changes)
    }

    /// For each node, its peak capacity of each resource over the run, in millionths.
    pub fn peak_amounts(&self, workload: &Workload, container: &Container) -> Vec<Demand> {
        let at_start = |node| {
            (0..workload.resources.len())
                .map(|it| workload.amount(it, container, node))
                .collect()
        };
        let mut most: Vec<Demand> = container.nodes().map(at_start).collect();
        for (_, node, amounts) in &self.amounts {
            for (most, amount) in most[node.index()].iter_mut().zip(amounts) {
                *most = *amount.max(most);
            }
        }
        most
    }

    /// Whether some job that ran has a run time. Then the mean over time tells how full nodes were,
    /// and otherwise the end does.
    pub fn has_run_times(&self) -> bool {
        let interrupted = self
            .interrupted
            .iter()
            .map(|execution| &self.jobs[execution.job as usize]);
        self.jobs
            .iter()
            .filter(|job| job.started.is_some())
            .chain(interrupted)
            .any(|job| job.job.runs.is_some())
    }

    /// Lets the run last until a later time. Nothing changes for jobs meanwhile.
    pub fn extend_to(&mut self, end: Nanos) {
        let added = self.period.overlap(self.ended_at, end);
        if let Some(last) = self.time_series.last()
            && added > 0
        {
            let weight = added as f64 / self.period.overlap(0, end) as f64;
            for (mean, last) in self.mean_allocated.iter_mut().zip(&last.allocated) {
                *mean += (*last as f64 - *mean) * weight;
            }
        }
        self.ended_at = end;
    }

    /// Longer time series are downsampled.
    pub const MAX_SAMPLES: usize = 2_048;

    /// How many auctions are recorded.
    pub const MAX_AUCTIONS: usize = 5;

    /// All reservations in time order: as nodes reported them, or else derived from where jobs ran.
    pub fn all_reservations(&self) -> Cow<'_, [Reservation]> {
        if !self.reservations.is_empty() {
            return Cow::Borrowed(&self.reservations);
        }
        let mut all = Vec::new();
        for Execution {
            job,
            started,
            ended,
            places,
            ..
        } in self
            .executions()
            .ordered_by_key(|execution| execution.started)
        {
            for (place, task) in places.into_iter().zip(0..) {
                let tasks = vec![(task, place.held)];
                all.push(Reservation {
                    job,
                    node: place.node,
                    tasks,
                    from: started,
                    to: Some(ended),
                });
            }
        }
        Cow::Owned(all)
    }

    /// All reservations on links in time order: as nodes reported them, or else derived from the
    /// paths of jobs.
    pub fn all_link_reservations(&self, workload: &Workload) -> Cow<'_, [LinkReservation]> {
        if !self.link_reservations.is_empty() {
            return Cow::Borrowed(&self.link_reservations);
        }
        let mut all = Vec::new();
        for execution in self.executions() {
            let kind = &workload.kinds[self.jobs[execution.job as usize].job.kind as usize];
            for (link, amounts) in link_loads(&kind.request.edges, &execution.paths) {
                all.push(LinkReservation {
                    job: execution.job,
                    link,
                    amounts,
                    from: execution.started,
                    to: execution.ended,
                });
            }
        }
        all.order_by_key(|reservation| reservation.from);
        Cow::Owned(all)
    }

    /// All executions of all jobs. Those that are still running end at [`Nanos::MAX`].
    pub fn executions(&self) -> impl Iterator<Item = Execution> {
        let last = self.jobs.iter().enumerate().filter_map(|(job, record)| {
            let started = record.started?;
            let ended = record.ended.unwrap_or(Nanos::MAX);
            Some(Execution {
                job: job as u32,
                started,
                ended,
                turns: record.turns.clone(),
                places: record.places.clone(),
                paths: record.paths.clone(),
                deal: record.deal.clone(),
                ..Execution::default()
            })
        });
        last.chain(self.interrupted.iter().cloned())
    }

    /// Why a job did not run; `None` if it did, if its entry was down, or if that is not known.
    pub fn refusal(&self, job: usize) -> Option<&Refusal> {
        if let Some(reason) = self.own_refusals.get(&(job as u32)) {
            return Some(reason);
        }
        let record = &self.jobs[job];
        self.refusals
            .get(record.job.kind as usize)?
            .as_ref()
            .filter(|_| record.state.has_no_place())
    }

    /// The jobs that count in means and shares: those that arrive after the warm-up.
    pub fn measured_jobs(&self) -> impl Iterator<Item = &JobRecord> {
        self.jobs
            .iter()
            .filter(|record| self.period.includes(&record.job))
    }

    /// The worth of the measured jobs that ran, as a share of the worth of all measured jobs. A
    /// job that states none counts 1, or nothing in a market.
    pub fn earned(&self, workload: &Workload, is_market: bool) -> f64 {
        let unstated = if is_market { 0.0 } else { 1.0 };
        let worth =
            |JobRecord { job, .. }: &JobRecord| match workload.kinds[job.kind as usize].worth {
                // That of a job is rounded to millionths.
                Some(Worth::Constant(worth)) => worth,
                _ => job.worth.map_or(unstated, Credits::to_f64),
            };
        let ran = |job: &&JobRecord| matches!(job.state, JobState::Finished | JobState::Running);
        let all: f64 = self.measured_jobs().map(worth).sum();
        let earned: f64 = self.measured_jobs().filter(ran).map(worth).sum();
        if all > 0.0 { earned / all } else { 0.0 }
    }

    /// When the run became quiescent. After the last change of a job, nodes may still restart and
    /// exchange heartbeats.
    pub fn quiescent_at(&self) -> Nanos {
        self.ended_at.max(self.last_message_at)
    }
}

//! The log of a run of jobs. All results come from its entries, in the order of time; nothing looks
//! inside a node.

use std::collections::BTreeSet;

use huddle_problem::event::{AuctionStep, TrafficClass};
use huddle_problem::model::{ContainerId, LinkId};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_problem::workload::outcome::{AuctionMessage, JobsOutcome};
use huddle_protocol::{JobEvent, JobId};

use super::JobTable;
use super::end_rule::NoChange;
use super::links::LinkCounts;
use super::trace::{AuctionTrace, Traced};
use crate::control::Control;
use crate::ending::{Ended, Ending};
use crate::environment::Environment;
use crate::follow::{JobsSnapshot, PausePoint};
use crate::job_tracker::JobTracker;
use crate::quiescence::EndRule;
use huddle_problem::run::Run;

const IDLE_AT_LIMIT: &str = "All jobs had ended before the time limit, but nodes were still \
                             watching each other. Raise `run.until.time` to see that no job runs \
                             again.";

/// Something that has happened at a node.
pub enum Entry {
    /// The timer of a client has expired. The run lasts at least so long.
    ClientWoke,
    /// A client has submitted a job.
    Submitted(JobId, Job),
    /// The node was down then, so no node will ever hear of the job.
    Unheard(JobId),
    /// What became of a job, as the node knows it.
    Reported(JobId, JobEvent),
    /// The node has stopped, or takes its last step before it leaves.
    Stopped,
    /// A message was sent on this link: its size, and the job that it is about.
    Sent {
        link: LinkId,
        class: TrafficClass,
        bytes: u32,
        about: Option<JobId>,
    },
    /// A message to the node was lost, and the transport repeats none: the job that it was about.
    LostForGood(Option<JobId>),
    /// A message that was sent belongs to an auction that is traced, and has this number on its link.
    Said {
        job: JobId,
        to: ContainerId,
        number: u32,
        step: AuctionStep,
    },
    /// Such a message has arrived.
    Heard {
        job: JobId,
        from: ContainerId,
        number: u32,
    },
}

/// An entry, and when and where it was made.
pub type Dated = (Nanos, ContainerId, Entry);

/// What the entries so far add up to.
pub struct JobLog {
    tracker: JobTracker,
    links: LinkCounts,
    traced: Traced,
    trace: AuctionTrace,
    /// See [`huddle_protocol::JobProtocol::hands_over_safely`].
    hands_over_safely: bool,
    /// Whether jobs can be interrupted, so that the messages for placing them again are counted.
    has_faults: bool,
    /// See [`JobsOutcome::stalled`].
    stalled: Option<BTreeSet<JobId>>,
    /// See [`JobsOutcome::warm_up_messages`].
    warm_up_messages: u64,
}

impl JobLog {
    /// The log of a run that has yet to begin.
    pub fn new(run: &Run, table: &JobTable, hands_over_safely: bool) -> Self {
        let container = &run.plan.instance.container;
        let workload = run.plan.workload().expect("the plan has a workload");
        let mut tracker = JobTracker::new(workload, container, &table.listed);
        // With priorities, jobs may have to leave as if their node were lost.
        if run.plan.has_faults() || workload.has_priorities() {
            tracker.expect_faults(run.timeline());
        }
        let running = table.running.iter();
        tracker.begin_with(running.filter_map(|job| Some((job.id, &job.running.as_ref()?.place))));
        Self {
            links: LinkCounts::new(container, NoChange.quiet_period(run), tracker.period),
            tracker,
            traced: table.traced,
            trace: AuctionTrace::default(),
            hands_over_safely,
            has_faults: run.plan.has_faults(),
            stalled: None,
            warm_up_messages: 0,
        }
    }

    /// Enters what has happened in simulated time. A follower may hold the run before each entry,
    /// and after each one that decides a job.
    pub fn enter_followed(&mut self, entries: Vec<Dated>, control: &Control) {
        for (at, node, entry) in entries {
            let is_news = matches!(
                entry,
                Entry::Reported(
                    _,
                    JobEvent::Started(_)
                        | JobEvent::Refused
                        | JobEvent::Abandoned
                        | JobEvent::Finished
                )
            );
            self.show(PausePoint::Between, at, control);
            self.enter((at, node, entry));
            if is_news {
                self.show(PausePoint::Sample, at, control);
            }
        }
    }

    /// Shows the run to its follower. All entries before this moment must have been entered.
    #[inline]
    pub fn show(&mut self, place: PausePoint, now: Nanos, control: &Control) {
        control.pass_jobs(place, now, |at| {
            self.tracker.follow(at);
            self.snapshot(at)
        });
    }

    fn snapshot(&self, at: Nanos) -> JobsSnapshot {
        JobsSnapshot {
            at,
            messages: self.links.messages,
            ..self.tracker.glimpse()
        }
    }

    pub fn enter(&mut self, (now, node, entry): Dated) {
        match entry {
            Entry::ClientWoke => {
                self.tracker.follow(now);
                self.tracker.pass_time(now);
            }
            Entry::Submitted(id, job) => self.tracker.submitted(id as usize, job, now),
            Entry::Unheard(job) => self.tracker.unheard(job as usize, now),
            Entry::Reported(job, event) => {
                let is_decided = matches!(
                    event,
                    JobEvent::Started(_) | JobEvent::Refused | JobEvent::Abandoned
                );
                if is_decided {
                    self.links.count_until(now);
                }
                if is_decided && self.traced.contains(job) {
                    self.trace.ended(job);
                }
                let goes_on = is_decided || matches!(event, JobEvent::Pending);
                if goes_on && let Some(stalled) = &mut self.stalled {
                    stalled.remove(&job);
                }
                self.tracker.enter(now, node, job as usize, event);
            }
            Entry::LostForGood(about) => self.stalled.get_or_insert_default().extend(about),
            Entry::Stopped => self.tracker.stopped(now, node),
            Entry::Sent {
                link,
                class,
                bytes,
                about,
            } => {
                self.links.add(link, class, bytes, now);
                if class == TrafficClass::Protocol && self.belongs_to_warm_up(about, now) {
                    self.warm_up_messages += 1;
                }
                if let Some(job) = about.filter(|_| self.has_faults) {
                    self.tracker.sent_about(now, job as usize);
                }
            }
            Entry::Said {
                job,
                to,
                number,
                step,
            } => {
                let message = AuctionMessage {
                    from: node,
                    to,
                    sent: now,
                    received: None,
                    step,
                };
                self.trace.sent(job, message, number);
            }
            Entry::Heard { job, from, number } => self.trace.heard(job, (from, node), number, now),
        }
    }

    /// Whether a message that is sent now, perhaps about a job, is left out of the messages per job.
    fn belongs_to_warm_up(&self, about: Option<JobId>, now: Nanos) -> bool {
        let record = about.and_then(|job| self.tracker.jobs.get(job as usize));
        let since = record.map_or(now, |record| record.job.arrives);
        since < self.tracker.period.from
    }

    /// Whether any job has no place.
    pub fn has_waiting_jobs(&self) -> bool {
        self.tracker.load.waiting > 0
    }

    /// When the patience of the last waiting job ends, if any has one.
    pub fn last_abandonment(&self) -> Option<Nanos> {
        self.tracker.last_abandonment()
    }

    /// Whether every job so far is over, and all capacity is given back.
    pub fn is_drained(&self) -> bool {
        self.tracker.are_over() && !self.tracker.has_reservations()
    }

    /// The outcome of the run.
    pub fn finish(
        mut self,
        mut ended: Ended,
        environment: &Environment,
        control: &Control,
    ) -> Outcome {
        let is_complete = self.close(&mut ended, environment);
        control.end_jobs(|| self.snapshot(ended.at));
        ended
            .warnings
            .extend(environment.run.protocol.warnings.iter().cloned());

        // Heartbeats and fruitless retries after the last change do not count.
        self.links.count_until(ended.at);
        let jobs = JobsOutcome {
            stalled: self.stalled,
            warm_up_messages: self.warm_up_messages,
            last_message_at: self.links.last_at,
            bytes: self.links.bytes(),
            busiest_link: self.links.busiest(environment.container()),
            auctions: self.trace.close(),
            ..self.tracker.finish()
        };
        ended.at = jobs.ended_at;
        let verdict = if is_complete {
            Verdict::Completed
        } else {
            Verdict::Exhausted
        };
        Outcome {
            jobs: Some(Box::new(jobs)),
            ..ended.into_outcome(verdict)
        }
    }

    /// Gives up the jobs that nobody looks after, and lets time pass to the end of the run. Returns
    /// whether the run is complete.
    fn close(&mut self, ended: &mut Ended, environment: &Environment) -> bool {
        let limits = environment.plan.run.until;
        // The return of a node changes no job, but is part of the run.
        let last_fault = environment.node_faults().last().map_or(0, |step| step.at);
        let is_time_up = ended.ending == Ending::Limit && ended.traffic.delivered < limits.messages;
        let is_idle = is_time_up && !ended.has_work_left && last_fault <= limits.time;
        // Clients that have withdrawn all their jobs and want no more are done, whatever nodes do.
        let are_clients_done =
            is_idle && environment.job_table().listed.is_empty() && self.tracker.load.running == 0;
        if ended.ending == Ending::Quiescent || are_clients_done {
            self.tracker.forget(limits.time, |_, _| true);
            self.tracker.pass_time(last_fault.min(limits.time));
            return true;
        }

        // Jobs run and wait until the time limit, however long ago the last message came.
        let end = if is_time_up { limits.time } else { ended.at };
        // A live node that lags may not have got to the jobs that arrived while it was down. Those
        // that run from the start need no entry.
        let is_unheard = |job: &Job| {
            job.arrives > 0
                && environment
                    .run
                    .faults()
                    .is_some_and(|it| it.is_down(job.entry, job.arrives))
        };
        self.tracker.forget(end, |job, is_forgotten| {
            is_forgotten && self.hands_over_safely || is_unheard(job)
        });
        if is_idle && self.tracker.are_over() {
            // The idle time after the last job would lower all means, although it does not count in
            // a run that is completed.
            self.tracker.pass_time(last_fault);
            ended.warnings.push(IDLE_AT_LIMIT.to_owned());
        } else {
            self.tracker.pass_time(end);
        }
        false
    }
}

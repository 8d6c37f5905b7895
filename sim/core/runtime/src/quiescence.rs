//! When a run is over. Nodes do not know that there is an end: they send heartbeats and retry
//! waiting jobs for ever. So the simulator decides, alike in simulated time and in live runs.
//! Each kind of work has an [`EndRule`].
//!
//! ```text
//! ──── something is pending ────┤ idle: heartbeats and fruitless retries ├──▶ time
//!                          last change                            + quiet period
//!                          (the end that is reported)             (the simulator stops)
//! ```
//!
//! | | keeps the run from being idle | is a change |
//! |---|---|---|
//! | request | a fault, start, timer or message to come, apart from heartbeats | any of these, or a new state |
//! | jobs | a fault or an arrival to come, or a task that will end | a fault, or a new state of a job |
//!
//! The [quiet period](EndRule::quiet_period) is long enough to detect any fault and to retry any waiting
//! job. If a protocol for jobs states none, or has longer pauses, the run also waits for the long
//! timers that its nodes set. A run in which no event at all is pending is over at once.

use huddle_problem::plan::{Limits, Nanos, Plan};
use huddle_problem::run::Run;
use serde::{Deserialize, Serialize};

use crate::ending::time_limit_warning;
use crate::environment::Environment;
use crate::timing::time_to_detect;
use crate::traffic::Traffic;
use huddle_problem::faults::FaultTimeline;

/// What some nodes have done that keeps a run going.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Activity {
    /// The time of the last step that was more than a heartbeat.
    pub last_step: Nanos,
    /// Starts and timers that were scheduled, less those that have expired. Timers of heartbeats do
    /// not count.
    pub timers: i64,
    /// Tasks that will end and timers of clients that were set, less those that are over.
    pub work: i64,
    /// The time of the last step that changed a job or stopped a node, and the traffic up to it.
    pub last_change: Option<(Nanos, Traffic)>,
}

impl Activity {
    /// Adds later activity, whose traffic is counted on top of `before`.
    pub fn add(&mut self, later: &Self, before: &Traffic) {
        self.last_step = self.last_step.max(later.last_step);
        self.timers += later.timers;
        self.work += later.work;
        if let Some((at, since)) = &later.last_change {
            let mut traffic = *before;
            traffic.add(since);
            self.last_change = Some((*at, traffic));
        }
    }
}

/// A timer that a node has set.
#[derive(Clone, Copy)]
pub struct LongTimer {
    pub set_at: Nanos,
    pub delay: Nanos,
}

impl LongTimer {
    /// Joins a list of ever longer timers, if it is longer than those.
    pub fn join(self, timers: &mut Vec<Self>) {
        if timers
            .last()
            .is_none_or(|longest| longest.delay < self.delay)
        {
            timers.push(self);
        }
    }
}

/// The state of a whole run, as far as its end depends on it.
#[derive(Clone, Copy, Default)]
pub struct Standing {
    pub activity: Activity,
    pub traffic: Traffic,
    /// Whether any job has no place, whether or not a node knows of it.
    pub has_waiting_jobs: bool,
    /// When the patience of the last of these jobs ends, if any has one.
    pub last_abandonment: Option<Nanos>,
}

impl Standing {
    /// Whether a job has yet to arrive, or a task to end.
    pub fn has_work_left(&self) -> bool {
        self.activity.work > 0
    }
}

/// What keeps a run of one kind of work going.
pub trait EndRule: Sync {
    /// For how long nothing must change before the run is over. No node knows this time.
    fn quiet_period(&self, run: &Run) -> Nanos;

    /// Whether something is still to come that the run must wait for.
    fn is_pending(&self, run: &Standing) -> bool;

    /// The time of the last change so far.
    fn changed_at(&self, run: &Standing) -> Nanos;

    /// The traffic that counts if the run ends after its quiet period.
    fn counted_traffic(&self, run: &Standing) -> Traffic;

    /// Whether a run that is idle when it reaches a limit is over, and not cut short.
    fn may_end_at_limit(&self) -> bool;

    /// What is said of a run that has reached its time limit.
    fn time_limit_warning(&self, plan: &Plan) -> Option<String>;
}

/// A run is over once its nodes are silent, and have had the time to detect any fault.
pub struct Silence;

impl EndRule for Silence {
    fn quiet_period(&self, run: &Run) -> Nanos {
        let stated = run.protocol.quiet_period;
        stated.unwrap_or_else(|| time_to_detect(&run.plan))
    }

    fn is_pending(&self, run: &Standing) -> bool {
        run.activity.timers > 0 || run.traffic.in_flight() > 0
    }

    fn changed_at(&self, run: &Standing) -> Nanos {
        run.activity.last_step
    }

    fn counted_traffic(&self, run: &Standing) -> Traffic {
        run.traffic
    }

    fn may_end_at_limit(&self) -> bool {
        true
    }

    fn time_limit_warning(&self, plan: &Plan) -> Option<String> {
        Some(time_limit_warning(plan))
    }
}

/// Decides on the end of one run.
pub struct Quiescence {
    rule: &'static dyn EndRule,
    /// `Nanos::MAX` if the run goes on until its time limit.
    pub quiet_period: Nanos,
    /// The same while any job has no place.
    quiet_period_while_jobs_wait: Nanos,
    /// Whether timers only matter as the pauses of waiting jobs.
    has_long_pauses: bool,
    /// The time of the last fault of a node or a link, if there is any.
    last_fault: Option<Nanos>,
    limits: Limits,
    /// Each timer that was longer than all before it.
    long_timers: Vec<LongTimer>,
}

impl Quiescence {
    pub fn new(environment: &Environment) -> Self {
        let plan = &environment.plan;
        let timeline = environment.faults.as_deref();
        let quiet_period = if environment.outlasts_silence {
            Nanos::MAX
        } else {
            environment.end_rule.quiet_period(&environment.run)
        };
        let while_jobs_wait = environment.run.protocol.quiet_period_while_jobs_wait;
        Self {
            rule: environment.end_rule,
            quiet_period,
            quiet_period_while_jobs_wait: quiet_period.max(while_jobs_wait.unwrap_or(0)),
            has_long_pauses: environment.run.protocol.has_long_pauses,
            last_fault: timeline
                .filter(|_| !plan.faults.is_empty())
                .map(FaultTimeline::last),
            limits: plan.run.until,
            long_timers: Vec::new(),
        }
    }

    /// Enters timers that nodes have set, in the order of time.
    pub fn note_timers(&mut self, timers: &[LongTimer]) {
        for timer in timers {
            timer.join(&mut self.long_timers);
        }
    }

    /// How long a run waits for timers: two periods of the longest one that was set until this
    /// moment. Later timers do not count, so that a back-off without end cannot keep it going.
    fn wait_for_timers(&self, until: Nanos) -> Nanos {
        let longest = self.long_timers.iter().rfind(|timer| timer.set_at <= until);
        longest.map_or(0, |timer| timer.delay.saturating_mul(2))
    }

    /// Whether the run only waits to see that nothing changes any more.
    fn is_idle(&self, run: &Standing) -> bool {
        !self.rule.is_pending(run) && self.quiet_period < Nanos::MAX
    }

    /// The moment after which the run is over, unless something changes until then. `None` while
    /// something is pending.
    pub fn deadline(&self, run: &Standing) -> Option<Nanos> {
        if !self.is_idle(run) {
            return None;
        }
        let since = self.rule.changed_at(run).max(self.last_fault.unwrap_or(0));
        let quiet_at = since.saturating_add(if run.has_waiting_jobs {
            self.quiet_period_while_jobs_wait
        } else {
            self.quiet_period
        });
        let for_timers = self.wait_for_timers(quiet_at);
        let deadline = match (self.has_long_pauses, run.has_waiting_jobs) {
            (false, _) => quiet_at.saturating_add(for_timers),
            (true, true) => quiet_at.max(since.saturating_add(for_timers)),
            (true, false) => quiet_at,
        };
        // Once all faults have been detected, an idle request only waits in case of a false alarm.
        // That is no reason to call its run unfinished.
        let detected_at = self
            .last_fault
            .map_or(0, |at| at.saturating_add(self.quiet_period));
        if self.rule.may_end_at_limit() && detected_at <= self.limits.time {
            return Some(deadline.min(self.limits.time));
        }
        Some(deadline)
    }

    /// Whether the run is over if nothing happens before `next`.
    pub fn is_over(&self, run: &Standing, next: Nanos) -> bool {
        self.deadline(run)
            .is_some_and(|deadline| deadline < next && deadline <= self.limits.time)
    }

    /// How many more messages may be delivered before the limit must be looked at again; 0 if it is
    /// reached. What an idle run sends is in vain unless it leads to a change, and only counts then.
    pub fn messages_left(&self, run: &Standing) -> u64 {
        let delivered = run.traffic.delivered;
        let limit = self.limits.messages;
        if delivered < limit {
            return limit - delivered;
        }
        let counted = self.rule.counted_traffic(run).delivered;
        let has_room = counted < limit || self.rule.may_end_at_limit() && counted == limit;
        // Messages without latency could keep time from ever reaching the deadline.
        let has_allowance = delivered - counted < limit.max(Limits::default().messages);
        // One at a time, so that the run stops at its next change.
        u64::from(self.is_idle(run) && has_room && has_allowance)
    }

    /// Whether as many messages as the limit allows have not been delivered: they were lost, or
    /// are still on their way. Without this, a run whose network delivers nothing would have no
    /// limit. Heartbeats and fruitless retries count only while they pile up.
    pub fn has_too_many_undelivered(&self, run: &Standing) -> bool {
        let lost = if self.is_idle(run) {
            0
        } else {
            run.traffic.lost
        };
        lost + run.traffic.all_in_flight() >= self.limits.messages
    }

    /// The time and the traffic that are reported for a run that is over. If it `has_waited` for a
    /// quiet period, they are those of its last change; otherwise its nodes have fallen silent.
    pub fn end(&self, run: &Standing, has_waited: bool) -> (Nanos, Traffic) {
        let (at, traffic) = if has_waited {
            (self.rule.changed_at(run), self.rule.counted_traffic(run))
        } else {
            (run.activity.last_step, run.traffic)
        };
        // The fault of a link is no step of any node.
        let last_fault = self.last_fault.filter(|at| *at <= self.limits.time);
        (at.max(last_fault.unwrap_or(0)), traffic)
    }
}

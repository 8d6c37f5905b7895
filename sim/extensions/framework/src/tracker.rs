//! Follows a framework: what became of its jobs, and how its queue and hosts went over time.

use std::sync::Arc;

use crate::framework::{
    FrameworkOutcome, FrameworkSample, Queue, QueuedExecution, QueuedJob, RatioStatistics,
};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::JobState;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::setup::Frameworks;
use huddle_problem::faults::FaultTimeline;
use huddle_runtime::time_series::{State, TimeSeries};

/// What the scheduler of a framework reports.
pub enum Note {
    /// A job is at its entry. If it does not fit, it is refused.
    Arrived { job: u32, fits: bool },
    /// A job runs on these hosts.
    Started { job: u32, hosts: Vec<u32> },
    /// A job has run as long as it should.
    Finished(u32),
    /// A job has lost a host, and waits again.
    Interrupted(u32),
    /// A waiting job needs more hosts than there will ever be again. It is refused, or lost if it
    /// has run before.
    TooLarge(u32),
    /// The state from now on.
    State {
        queue: Queue,
        held: u32,
        wanted: u32,
    },
}

/// The results of one framework so far.
pub struct FrameworkTracker {
    frameworks: Arc<Frameworks>,
    number: usize,
    jobs: Vec<QueuedJob>,
    executions: Vec<QueuedExecution>,
    /// The present stint of each running job.
    open: FxHashMap<u32, usize>,
    /// The jobs that have lost a host while they ran.
    disturbed: FxHashSet<u32>,
    time_series: TimeSeries<Row>,
    last: FrameworkSample,
    ratio: Ratio,
}

/// The ratio so far.
#[derive(Default)]
struct Ratio {
    /// What it was from when until when. It only changes with a job, so this grows no faster than
    /// their list.
    spans: Vec<(Nanos, Nanos, f64)>,
    /// The time of all spans.
    time: f64,
    /// How much of that time had passed when it was last outside the band around its target.
    outside: f64,
    time_series: RatioStatistics,
}

impl FrameworkTracker {
    /// The state of the framework at this position before its first job has arrived.
    pub fn new(
        frameworks: &Arc<Frameworks>,
        number: usize,
        timeline: Option<&FaultTimeline>,
    ) -> Self {
        let framework = &frameworks.all[number];
        let is_down = |at| timeline.is_some_and(|it| it.is_down(framework.entry, at));
        let mut jobs = Vec::new();
        for &(job, needs) in frameworks.queues[number].iter() {
            // A node does not receive a job in the moment of its return. Other jobs count as
            // waiting, since a live run may reach its limit before the framework has seen them.
            let state = if is_down(job.arrives) || is_down(job.arrives.saturating_sub(1)) {
                JobState::EntryDown
            } else {
                JobState::Waiting
            };
            jobs.push(QueuedJob {
                job,
                needs,
                state,
                started: None,
                ended: None,
            });
        }
        Self {
            frameworks: Arc::clone(frameworks),
            number,
            jobs,
            executions: Vec::new(),
            open: FxHashMap::default(),
            disturbed: FxHashSet::default(),
            time_series: TimeSeries::new(&Row::default(), FrameworkOutcome::MAX_SAMPLES),
            last: FrameworkSample::default(),
            ratio: Ratio {
                time_series: RatioStatistics {
                    last_outside: framework.controller.target().map(|_| 0),
                    ..RatioStatistics::default()
                },
                ..Ratio::default()
            },
        }
    }

    /// Enters what the scheduler reports.
    pub fn enter(&mut self, now: Nanos, note: Note) {
        match note {
            Note::Arrived { job, fits } => {
                self.jobs[job as usize].state = if fits {
                    JobState::Waiting
                } else {
                    JobState::TooLarge
                };
            }
            Note::Started { job, hosts } => self.started(job, hosts, now),
            Note::Finished(job) => self.finished(job),
            Note::Interrupted(job) => self.interrupted(job, now),
            Note::TooLarge(job) => {
                self.jobs[job as usize].state = if self.disturbed.contains(&job) {
                    JobState::Lost
                } else {
                    JobState::TooLarge
                };
            }
            Note::State {
                queue,
                held,
                wanted,
            } => self.sample(now, &queue, held, wanted),
        }
    }

    /// The entry has stopped, and so has the framework.
    pub fn stopped(&mut self, at: Nanos) {
        // As everywhere, jobs end before the faults of the same moment. If hosts may be gone
        // unnoticed, only their framework could tell.
        let is_due = |job: &u32| {
            let job = &self.jobs[*job as usize];
            job.started
                .zip(job.job.runs)
                .is_some_and(|(started, runs)| started.saturating_add(runs) == at)
        };
        if self.frameworks.working.is_empty() {
            let due: Vec<u32> = self.open.keys().copied().filter(is_due).collect();
            for job in due {
                self.finished(job);
            }
        }
        let arrived = self.jobs.iter_mut().take_while(|job| job.job.arrives <= at);
        for (job, number) in arrived.zip(0..) {
            job.state = match job.state {
                JobState::Running => JobState::Lost,
                JobState::Waiting if self.disturbed.contains(&number) => JobState::Lost,
                JobState::Waiting => JobState::EntryDown,
                state => state,
            };
        }
        for stint in std::mem::take(&mut self.open).into_values() {
            self.executions[stint].to = Some(at);
        }
        self.sample(at, &Queue::default(), 0, 0);
    }

    /// The state from `now` on.
    fn sample(&mut self, now: Nanos, queue: &Queue, held: u32, wanted: u32) {
        let controller = &self.frameworks.all[self.number].controller;
        let moment = FrameworkSample {
            at: now,
            waiting: queue.waiting,
            running: queue.running,
            held,
            wanted,
            ratio: controller.ratio().of(queue),
            ..FrameworkSample::default()
        };
        let unchanged = FrameworkSample {
            at: now,
            ..self.last
        };
        if moment == unchanged && !self.time_series.is_empty() {
            return;
        }
        self.ratio.pass(&self.last, now, controller.target());
        self.time_series.pass(&Row(self.last), now);
        self.time_series.sample(&Row(moment));
        self.last = moment;
    }

    /// What became of the framework.
    pub fn close(mut self, ended_at: Nanos) -> FrameworkOutcome {
        let target = self.frameworks.all[self.number].controller.target();
        self.ratio.pass(&self.last, ended_at, target);
        // A job that was lost while it waited to run again keeps its last start.
        for execution in &self.executions {
            let job = &mut self.jobs[execution.job as usize];
            if job.state == JobState::Lost {
                job.started = Some(execution.from);
            }
        }
        let arrived = self.jobs.partition_point(|job| job.job.arrives <= ended_at);
        self.jobs.truncate(arrived);

        let rows = self
            .time_series
            .rows(&Row(self.last), FrameworkOutcome::MAX_SAMPLES);
        let mut time_series: Vec<FrameworkSample> = rows.into_iter().map(|row| row.0).collect();
        let mut until = ended_at;
        for moment in time_series.iter_mut().rev() {
            moment.mean_ratio = self.ratio.mean(moment.at, until).or(moment.ratio);
            until = moment.at;
        }
        let ratio = RatioStatistics {
            mean: self.ratio.mean(0, ended_at),
            late: self.ratio.mean(ended_at / 4 * 3, ended_at),
            ..self.ratio.time_series
        };
        FrameworkOutcome {
            jobs: self.jobs,
            executions: self.executions,
            time_series,
            ratio,
        }
    }

    fn started(&mut self, job: u32, hosts: Vec<u32>, now: Nanos) {
        let record = &mut self.jobs[job as usize];
        record.state = JobState::Running;
        record.started = Some(now);
        self.open.insert(job, self.executions.len());
        self.executions.push(QueuedExecution {
            job,
            hosts,
            from: now,
            to: None,
        });
    }

    fn finished(&mut self, job: u32) {
        let record = &mut self.jobs[job as usize];
        record.state = JobState::Finished;
        record.ended = record
            .started
            .zip(record.job.runs)
            .map(|(started, runs)| started + runs);
        if let Some(stint) = self.open.remove(&job) {
            self.executions[stint].to = record.ended;
        }
    }

    fn interrupted(&mut self, job: u32, now: Nanos) {
        let record = &mut self.jobs[job as usize];
        record.state = JobState::Waiting;
        record.started = None;
        self.disturbed.insert(job);
        if let Some(stint) = self.open.remove(&job) {
            self.executions[stint].to = Some(now);
        }
    }
}

impl Ratio {
    /// The ratio was that of the last moment until `now`.
    fn pass(&mut self, last: &FrameworkSample, now: Nanos, target: Option<f64>) {
        let Some(ratio) = last.ratio else { return };
        let passed = now.saturating_sub(last.at);
        match self.spans.last_mut() {
            Some((_, until, same)) if (*until, *same) == (last.at, ratio) => {
                *until = now.max(last.at);
            }
            _ => self.spans.push((last.at, now.max(last.at), ratio)),
        }
        self.time += passed as f64;
        if let Some(target) = target.filter(|_| passed > 0) {
            if (ratio - target).abs() > target * RatioStatistics::BAND {
                self.time_series.last_outside = Some(now);
                self.outside = self.time;
            }
            if ratio >= target {
                self.time_series.highest = Some(
                    self.time_series
                        .highest
                        .map_or(ratio, |highest| highest.max(ratio)),
                );
            }
            // A ratio that swings can be near its target by chance when the run ends.
            self.time_series.has_settled = self.outside <= self.time * 0.9;
        }
    }

    /// Its mean between two times; `None` if nothing was pending.
    fn mean(&self, from: Nanos, to: Nanos) -> Option<f64> {
        let first = self.spans.partition_point(|(_, end, _)| *end <= from);
        let mut sum = 0.0;
        let mut time = 0.0;
        for (start, end, ratio) in self.spans[first..]
            .iter()
            .take_while(|(start, ..)| *start < to)
        {
            let passed = to.min(*end).saturating_sub(from.max(*start)) as f64;
            sum += ratio * passed;
            time += passed;
        }
        (time > 0.0).then(|| sum / time)
    }
}

/// A sample, as a row of a time series.
#[derive(Clone, PartialEq, Default)]
struct Row(FrameworkSample);

impl State for Row {
    fn at(&self) -> Nanos {
        self.0.at
    }

    fn values(&self) -> impl Iterator<Item = u64> {
        [self.0.waiting, self.0.running, self.0.held, self.0.wanted]
            .into_iter()
            .map(u64::from)
    }

    fn with_means(&self, means: &[f64]) -> Self {
        Self(FrameworkSample {
            means: std::array::from_fn(|position| means[position]),
            ..self.0
        })
    }
}

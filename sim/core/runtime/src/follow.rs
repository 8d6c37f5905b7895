//! Watch, pause and step a run while it is under way.
//!
//! ```text
//!                     ╭── pause, step, resume, set_pace ◀── user
//! runtime ──▶ Follower
//!                     ╰── Snapshot, at most every 50 ms ──▶ callback
//! ```
//!
//! The runtime calls its follower at every sample, and now and then in between, so a run that
//! nobody follows pays nothing. The callback runs on the thread of the run, and a slow callback
//! slows the run down. It should only store what it gets, for others to read.

mod jobs;

use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex, MutexGuard};

pub use self::jobs::{JobsSnapshot, Move};
use huddle_problem::outcome::TimeSeries;
use huddle_problem::plan::Nanos;
use huddle_problem::sections::Sections;

use super::traffic::Traffic;

/// The shortest time between two snapshots, unless the run is held.
const SNAPSHOT_INTERVAL: Duration = Duration::from_millis(50);

/// After a snapshot with the history, which is long in large runs, the next ones leave it out for
/// this many times as long as that one took.
const RUN_PER_HISTORY: u32 = 10;

/// After any snapshot, the run goes on for at least this many times as long as that took.
const RUN_PER_SNAPSHOT: u32 = 3;

/// How often a waiting run checks whether it was cancelled, and a world moves on.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The run of a request so far.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// Messages so far.
    pub traffic: Traffic,
    /// Its history, unless it would slow the run to make that so often. A run that is held always
    /// has it.
    pub time_series: Option<TimeSeries>,
    /// Whether the run is held at this moment.
    pub is_held: bool,
}

/// A run in a [world](crate::world) so far.
#[derive(Clone, Debug)]
pub struct WorldSnapshot {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// Messages so far.
    pub traffic: Traffic,
    /// What has happened in the world, as in the sections of an outcome.
    pub sections: Sections,
    /// Whether the run is held at this moment.
    pub is_held: bool,
}

/// Where a runtime calls its follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PausePoint {
    /// A sample was just taken.
    Sample,
    /// Between two samples.
    Between,
    /// In a live run, which cannot be held.
    Unstoppable,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Mode {
    Running,
    /// Running to the next sample, and held there.
    Stepping,
    Held,
}

/// What the user asked for.
#[derive(Debug)]
struct Steering {
    mode: Mode,
    /// Simulated time per second of wall-clock time.
    pace: Option<Nanos>,
    /// When the current pace began, in wall-clock and in simulated time.
    since: Option<(Instant, Nanos)>,
    /// Simulated time at the last call.
    passed: Nanos,
    /// How far the pace had come when a pause last ended a wait.
    waited: Nanos,
}

enum Callback {
    Request(Box<dyn Fn(Snapshot) + Send + Sync>),
    Jobs(Box<dyn Fn(JobsSnapshot, bool) + Send + Sync>),
    World(Box<dyn Fn(WorldSnapshot) + Send + Sync>),
}

/// Follows one run: shows it to a callback, and can pause and step it.
///
/// Live runs cannot be held. They ignore pauses, steps and the pace.
pub struct Follower {
    steering: Mutex<Steering>,
    steered: Condvar,
    /// The time and the traffic of a request's run at the last call.
    last: Mutex<Option<(Nanos, Traffic)>>,
    /// When the next snapshot is due.
    next_snapshot: Mutex<Option<Instant>>,
    /// When a snapshot may have the history again.
    next_history: Mutex<Option<Instant>>,
    see: Callback,
}

impl Follower {
    /// Follows one run. `see` is called on the thread of the run. If `is_held`, the run waits
    /// before its first event.
    pub fn new(is_held: bool, see: impl Fn(Snapshot) + Send + Sync + 'static) -> Self {
        Self::seeing(is_held, Callback::Request(Box::new(see)))
    }

    /// The same for a run of jobs. `see` gets its state, and whether it is held.
    pub fn of_jobs(
        is_held: bool,
        see: impl Fn(JobsSnapshot, bool) + Send + Sync + 'static,
    ) -> Self {
        Self::seeing(is_held, Callback::Jobs(Box::new(see)))
    }

    /// The same for a run in a world. The time before it `begins` passes at once, at any pace.
    pub fn of_world(
        is_held: bool,
        begins: Nanos,
        see: impl Fn(WorldSnapshot) + Send + Sync + 'static,
    ) -> Self {
        let follower = Self::seeing(is_held, Callback::World(Box::new(see)));
        follower.steering.lock().waited = begins;
        follower
    }

    fn seeing(is_held: bool, see: Callback) -> Self {
        let mode = if is_held { Mode::Held } else { Mode::Running };
        Self {
            steering: Mutex::new(Steering {
                mode,
                pace: None,
                since: None,
                passed: 0,
                waited: 0,
            }),
            steered: Condvar::new(),
            last: Mutex::default(),
            next_snapshot: Mutex::default(),
            next_history: Mutex::default(),
            see,
        }
    }

    /// Holds the run as soon as possible.
    pub fn pause(&self) {
        self.ask(Mode::Held);
    }

    /// Lets the run continue to its next sample, and holds it there.
    pub fn step(&self) {
        self.ask(Mode::Stepping);
    }

    /// Lets the run continue.
    pub fn resume(&self) {
        self.ask(Mode::Running);
    }

    /// Limits the simulated time that passes per second; `None` removes the limit.
    pub fn set_pace(&self, pace: Option<Nanos>) {
        let mut steering = self.steering.lock();
        steering.pace = pace;
        steering.since = None;
        self.steered.notify_all();
    }

    fn ask(&self, mode: Mode) {
        let mut steering = self.steering.lock();
        steering.mode = mode;
        steering.since = None;
        self.steered.notify_all();
    }

    /// Called by a run of a request. `time_series` gives its history up to a moment.
    pub(crate) fn pass(
        &self,
        place: PausePoint,
        at: Nanos,
        traffic: Traffic,
        is_cancelled: impl Fn() -> bool,
        time_series: impl Fn(Nanos) -> TimeSeries,
    ) {
        let Callback::Request(see) = &self.see else {
            return;
        };
        let show = |(at, traffic), is_held| {
            let begun = Instant::now();
            let has_history = is_held || self.next_history.lock().is_none_or(|due| due <= begun);
            see(Snapshot {
                at,
                traffic,
                time_series: has_history.then(|| time_series(at)),
                is_held,
            });
            if has_history {
                *self.next_history.lock() = Some(begun + begun.elapsed() * RUN_PER_HISTORY);
            }
        };
        // Until the pace allows this time, the run is shown where it was at the last call.
        let last = self.last.lock().replace((at, traffic));
        let show_last = |is_held| {
            if let Some(last) = last {
                show(last, is_held);
            }
        };
        while self.keep_pace(place, at, &is_cancelled, |_| show_last(false)) != at {
            self.show_and_hold(PausePoint::Between, &is_cancelled, show_last);
        }
        self.show_and_hold(place, is_cancelled, |is_held| show((at, traffic), is_held));
    }

    /// Called by a run of jobs. Something happened to a job at a `Sample`; otherwise something is
    /// about to happen. `snapshot` gets the time to show: while the run waits for its pace, that is
    /// still the time of the last call.
    pub(crate) fn pass_jobs(
        &self,
        place: PausePoint,
        at: Nanos,
        is_cancelled: impl Fn() -> bool,
        mut snapshot: impl FnMut(Nanos) -> JobsSnapshot,
    ) {
        let Callback::Jobs(see) = &self.see else {
            return;
        };
        loop {
            let reached = self.keep_pace(place, at, &is_cancelled, |before| {
                see(snapshot(before), false);
            });
            self.show_and_hold(place, &is_cancelled, |is_held| {
                see(snapshot(reached), is_held);
            });
            if reached == at {
                return;
            }
        }
    }

    /// Called by a run in a world, which also moves between events. So it is shown, and can be held,
    /// at any moment up to `at`. Returns the moment that it has reached, which is earlier only if it
    /// was cancelled.
    pub(crate) fn pass_world(
        &self,
        place: PausePoint,
        at: Nanos,
        traffic: Traffic,
        is_cancelled: impl Fn() -> bool,
        snapshot: impl Fn(Nanos) -> Sections,
    ) -> Nanos {
        let Callback::World(see) = &self.see else {
            return at;
        };
        loop {
            let frame = self.next_frame(place, at);
            let reached = self.keep_pace(place, frame, &is_cancelled, |_| {});
            self.show_and_hold(place, &is_cancelled, |is_held| {
                see(WorldSnapshot {
                    at: reached,
                    traffic,
                    sections: snapshot(reached),
                    is_held,
                });
            });
            if reached == at || is_cancelled() {
                return reached;
            }
        }
    }

    /// How far a world moves on its way to `at` before it is looked at again.
    fn next_frame(&self, place: PausePoint, at: Nanos) -> Nanos {
        let steering = self.steering.lock();
        let frame = match (place, steering.mode, steering.pace) {
            (PausePoint::Between, Mode::Held, _) => steering.passed,
            (PausePoint::Between, Mode::Running, Some(pace)) => {
                let length = (pace as f64 * POLL_INTERVAL.as_secs_f64()).ceil() as Nanos;
                steering.passed.max(steering.waited).saturating_add(length)
            }
            _ => at,
        };
        frame.min(at)
    }

    /// Shows the run if a snapshot is due, and waits while it is held. `show` is told whether it
    /// is.
    fn show_and_hold(
        &self,
        place: PausePoint,
        is_cancelled: impl Fn() -> bool,
        mut show: impl FnMut(bool),
    ) {
        if place != PausePoint::Unstoppable && self.is_held_at(place) && !is_cancelled() {
            show(true);
            self.wait(&is_cancelled);
        } else if self
            .next_snapshot
            .lock()
            .is_some_and(|due| Instant::now() < due)
        {
            return;
        }
        let begun = Instant::now();
        show(false);
        let interval = SNAPSHOT_INTERVAL.max(begun.elapsed() * RUN_PER_SNAPSHOT);
        *self.next_snapshot.lock() = Some(Instant::now() + interval);
    }

    /// Shows the end of a run of jobs.
    pub(crate) fn end_jobs(&self, snapshot: JobsSnapshot) {
        if let Callback::Jobs(see) = &self.see {
            see(snapshot, false);
        }
    }

    /// Whether to hold the run here. A step ends at a sample.
    fn is_held_at(&self, place: PausePoint) -> bool {
        let mut steering = self.steering.lock();
        if steering.mode == Mode::Stepping && place == PausePoint::Sample {
            steering.mode = Mode::Held;
        }
        steering.mode == Mode::Held
    }

    /// Waits while the run is held and not cancelled.
    fn wait(&self, is_cancelled: &impl Fn() -> bool) {
        let mut steering = self.steering.lock();
        while steering.mode == Mode::Held && !is_cancelled() {
            self.steered.wait_for(&mut steering, POLL_INTERVAL);
        }
    }

    /// Waits until the pace allows this simulated time. Before a long wait, `show` gets the time of
    /// the last call. Returns that time if a pause has ended the wait, and otherwise `at`.
    fn keep_pace(
        &self,
        place: PausePoint,
        at: Nanos,
        is_cancelled: &impl Fn() -> bool,
        show: impl FnOnce(Nanos),
    ) -> Nanos {
        let mut steering = self.steering.lock();
        let mut show = Some(show);
        let mut reached = at;
        while place != PausePoint::Unstoppable
            && let (Mode::Running, Some(pace)) = (steering.mode, steering.pace)
        {
            let passed = steering.passed;
            let waited = steering.waited;
            let (since, from) = *steering
                .since
                .get_or_insert_with(|| (Instant::now(), passed.max(waited)));
            let seconds = at.saturating_sub(from) as f64 / pace.max(1) as f64;
            let due = Duration::try_from_secs_f64(seconds).unwrap_or(Duration::MAX);
            let rest = due.saturating_sub(since.elapsed());
            if rest.is_zero() || is_cancelled() {
                break;
            }
            match show.take_if(|_| rest > SNAPSHOT_INTERVAL) {
                Some(show) => MutexGuard::unlocked(&mut steering, || show(passed)),
                None => drop(
                    self.steered
                        .wait_for(&mut steering, rest.min(POLL_INTERVAL)),
                ),
            }
            if steering.mode == Mode::Held {
                let paced = (since.elapsed().as_secs_f64() * pace as f64) as Nanos;
                reached = passed;
                steering.waited = from.saturating_add(paced).min(at);
            }
        }
        steering.passed = reached;
        reached
    }
}

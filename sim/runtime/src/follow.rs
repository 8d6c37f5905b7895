//! Watch, pause and step a run while it is under way.
//!
//! ```text
//!                     ╭── pause, step, resume, set_pace ◀── user
//! runtime ──▶ Follower
//!                     ╰── Sight, at most every 50 ms ──▶ callback
//! ```
//!
//! The runtime calls its follower at every sample, and now and then in between, so a run that
//! nobody follows pays nothing. The callback runs on the thread of the run, and a slow callback
//! slows the run down. It should only store what it gets, for others to read.

mod jobs;
mod reassignments;
mod trail;

use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex, MutexGuard};

pub use self::jobs::{JobsSnapshot, Move};
pub use self::reassignments::Reassignments;
pub use self::trail::{Point, Trail};
use huddle_problem::model::{ContainerId, Credits};
use huddle_problem::outcome::{Outcome, Placed};
use huddle_problem::plan::Nanos;

use super::traffic::Traffic;

/// Shortest time between two sights, unless the run is held.
const SIGHT_INTERVAL: Duration = Duration::from_millis(50);

/// How often a waiting run checks whether it was cancelled.
const PATIENCE: Duration = Duration::from_millis(20);

/// The state of a run at one moment. Views are as of the last sample, messages as of now. In a very
/// large container, only some of the nodes are watched.
#[derive(Clone, Debug)]
pub struct RequestSnapshot {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// Watched nodes that are up.
    pub live: u32,
    /// How many of these hold the most common view of their part, if that view stitches anything.
    pub agreeing: u32,
    /// Welfare of the most common view.
    pub welfare: Credits,
    /// Number of request nodes stitched in the most common view.
    pub stitched: usize,
    /// The holder of each request node: the container node that most views name, if any.
    pub holders: Vec<Option<ContainerId>>,
    /// Messages so far.
    pub traffic: Traffic,
}

impl RequestSnapshot {
    /// The share of live nodes that hold the most common view of their part, if that view stitches
    /// anything. (Agreement with the *final* stitching is known only at the end.)
    pub fn agreement(&self) -> f64 {
        f64::from(self.agreeing) / f64::from(self.live.max(1))
    }
}

/// What the callback gets.
#[derive(Debug)]
pub struct Snapshot<'a> {
    /// The state of the run.
    pub glimpse: &'a RequestSnapshot,
    /// Whether the run is held at this moment.
    pub is_held: bool,
    /// The last reassignments of request nodes.
    pub hands: &'a Reassignments,
    /// The time series of the run so far.
    pub trail: &'a Trail,
}

/// Where a runtime calls its follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum PausePoint {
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

#[derive(Debug, Default)]
struct Seen {
    hands: Reassignments,
    trail: Trail,
    /// The run at the last call.
    last: Option<RequestSnapshot>,
}

enum Callback {
    Request(Box<dyn Fn(Snapshot<'_>) + Send + Sync>),
    Jobs(Box<dyn Fn(JobsSnapshot, bool) + Send + Sync>),
}

/// Follows one run: shows it to a callback, and can pause and step it.
///
/// Live runs cannot be held. They ignore pauses, steps and the pace.
pub struct Follower {
    steering: Mutex<Steering>,
    steered: Condvar,
    seen: Mutex<Seen>,
    last_sight: Mutex<Option<Instant>>,
    see: Callback,
}

impl Follower {
    /// Follows one run. `see` is called on the thread of the run. If `is_held`, the run waits
    /// before its first event.
    pub fn new(is_held: bool, see: impl Fn(Snapshot<'_>) + Send + Sync + 'static) -> Self {
        Self::seeing(is_held, Callback::Request(Box::new(see)))
    }

    /// The same for a run of jobs. `see` gets its state, and whether it is held.
    pub fn of_jobs(
        is_held: bool,
        see: impl Fn(JobsSnapshot, bool) + Send + Sync + 'static,
    ) -> Self {
        Self::seeing(is_held, Callback::Jobs(Box::new(see)))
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
            seen: Mutex::default(),
            last_sight: Mutex::default(),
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

    /// The last reassignments of a finished run, including those after the last sight.
    pub fn hands(&self, outcome: &Outcome) -> Reassignments {
        let mut seen = self.seen.lock();
        if let Placed::Request(request) = &outcome.placed
            && let Some(last) = request.time_series.samples.last()
        {
            seen.hands.note(last.at, &last.holders);
        }
        seen.hands.clone()
    }

    fn ask(&self, mode: Mode) {
        let mut steering = self.steering.lock();
        steering.mode = mode;
        steering.since = None;
        self.steered.notify_all();
    }

    /// Called by a run of a request.
    pub(crate) fn pass(
        &self,
        place: PausePoint,
        at: Nanos,
        holders: &[Option<ContainerId>],
        is_cancelled: impl Fn() -> bool,
        glimpse: impl Fn() -> RequestSnapshot,
    ) {
        let Callback::Request(see) = &self.see else {
            return;
        };
        let Seen { hands, trail, last } = &mut *self.seen.lock();
        // Until the pace allows this time, the run is where it was at the last call.
        let show_last = |is_held| {
            for glimpse in last.iter() {
                see(Snapshot {
                    glimpse,
                    is_held,
                    hands,
                    trail,
                });
            }
        };
        while self.keep_pace(place, at, &is_cancelled, |_| show_last(false)) != at {
            self.show_and_hold(PausePoint::Between, &is_cancelled, show_last);
        }
        let glimpse = &*last.insert(glimpse());
        hands.note(at, holders);
        if place == PausePoint::Sample {
            trail.add(glimpse);
        }
        self.show_and_hold(place, is_cancelled, |is_held| {
            if place == PausePoint::Unstoppable || trail.points().is_empty() {
                trail.add(glimpse);
            }
            see(Snapshot {
                glimpse,
                is_held,
                hands,
                trail,
            });
        });
    }

    /// Called by a run of jobs. Something happened to a job at a `Sample`; otherwise something is
    /// about to happen. `glimpse` gets the time to show: while the run waits for its pace, that is
    /// still the time of the last call.
    pub(crate) fn pass_jobs(
        &self,
        place: PausePoint,
        at: Nanos,
        is_cancelled: impl Fn() -> bool,
        glimpse: impl Fn(Nanos) -> JobsSnapshot,
    ) {
        let Callback::Jobs(see) = &self.see else {
            return;
        };
        loop {
            let reached = self.keep_pace(place, at, &is_cancelled, |before| {
                see(glimpse(before), false);
            });
            self.show_and_hold(place, &is_cancelled, |is_held| {
                see(glimpse(reached), is_held);
            });
            if reached == at {
                return;
            }
        }
    }

    /// Shows the run if a sight is due, and waits while it is held. `show` is told whether it is.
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
            .last_sight
            .lock()
            .is_some_and(|last| last.elapsed() < SIGHT_INTERVAL)
        {
            return;
        }
        show(false);
        *self.last_sight.lock() = Some(Instant::now());
    }

    /// Shows the end of a run of jobs.
    pub(crate) fn end_jobs(&self, glimpse: JobsSnapshot) {
        if let Callback::Jobs(see) = &self.see {
            see(glimpse, false);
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
            self.steered.wait_for(&mut steering, PATIENCE);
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
            match show.take_if(|_| rest > SIGHT_INTERVAL) {
                Some(show) => MutexGuard::unlocked(&mut steering, || show(passed)),
                None => drop(self.steered.wait_for(&mut steering, rest.min(PATIENCE))),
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

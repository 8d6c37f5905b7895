//! Watch, pause and cancel a run while it is under way.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use huddle_problem::plan::Nanos;

use super::follow::{Follower, JobsSnapshot, PausePoint};
use super::peers::{Peers, gather};
use super::tracker::ViewTracker;
use super::traffic::Traffic;
use super::virtual_time::Windows;
use crate::error::RuntimeError;
use crate::world::SharedWorld;

/// The progress of a run.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// Messages delivered so far.
    pub delivered: u64,
    /// Messages in flight.
    pub in_flight: u64,
}

impl Progress {
    pub(crate) fn of(at: Nanos, traffic: &Traffic) -> Self {
        Self {
            at,
            delivered: traffic.delivered,
            in_flight: traffic.in_flight(),
        }
    }
}

/// A callback for progress reports.
pub type Watcher = Arc<dyn Fn(Progress) + Send + Sync>;

/// A callback that may cancel a run.
pub type Poll = Arc<dyn Fn() + Send + Sync>;

/// Lets others watch, follow and cancel a run.
#[derive(Clone, Default)]
pub struct Control {
    cancelled: Arc<AtomicBool>,
    watcher: Option<Watcher>,
    poll: Option<Poll>,
    follower: Option<Arc<Follower>>,
    peers: Option<Arc<dyn Peers>>,
    traced: Option<u32>,
    pub(crate) windows: Option<Option<Windows>>,
}

impl Control {
    /// A handle that reports progress to `watcher` several times per second of wall-clock time.
    pub fn watched(watcher: Watcher) -> Self {
        Self {
            watcher: Some(watcher),
            ..Self::default()
        }
    }

    /// A handle for another run, with its own watcher. Both runs share one cancel flag.
    pub fn with_watcher(&self, watcher: Watcher) -> Self {
        Self {
            watcher: Some(watcher),
            ..self.clone()
        }
    }

    /// The same handle, which calls `poll` whenever the run asks whether it is cancelled. This is for a
    /// program that only learns of an interrupt on the thread of the run.
    pub fn polled(self, poll: Option<Poll>) -> Self {
        Self { poll, ..self }
    }

    /// A handle that lets `follower` see and pause the run. Every run needs its own follower.
    pub fn followed(follower: Arc<Follower>) -> Self {
        Self {
            follower: Some(follower),
            ..Self::default()
        }
    }

    /// A handle that records the auction of this job, numbered from 0 by time of arrival, instead
    /// of some evenly over all.
    pub fn tracing(job: u32) -> Self {
        Self {
            traced: Some(job),
            ..Self::default()
        }
    }

    /// The job whose auction is recorded, if one is asked for.
    pub(crate) fn traced(&self) -> Option<u32> {
        self.traced
    }

    /// The same handle for a run in simulated time that several processes simulate together.
    pub fn with_peers(self, peers: Arc<dyn Peers>) -> Self {
        Self {
            peers: Some(peers),
            ..self
        }
    }

    /// The same handle with other windows than the run would choose, or with none. For tests, since
    /// no result depends on them.
    #[doc(hidden)]
    pub fn in_windows(self, windows: Option<Windows>) -> Self {
        Self {
            windows: Some(windows),
            ..self
        }
    }

    /// The processes that simulate the run, if there are several, or if it is checkpointed.
    pub fn peers(&self) -> Option<&dyn Peers> {
        self.peers
            .as_deref()
            .filter(|peers| peers.count() > 1 || peers.checkpoints().is_some())
    }

    /// The flag that cancels the run. A cancelled run still returns what it has reached, marked as
    /// partial.
    pub fn cancel_flag(&self) -> Arc<AtomicBool> {
        Arc::clone(&self.cancelled)
    }

    /// Cancels the run. Where several processes simulate it, this is how the others hear of it.
    pub fn cancel(&self) {
        self.cancelled.store(true, Ordering::Relaxed);
    }

    /// Whether the run was cancelled.
    pub fn is_cancelled(&self) -> bool {
        if let Some(poll) = &self.poll {
            poll();
        }
        self.cancelled.load(Ordering::Relaxed)
    }

    /// Reports progress to the watcher, if there is one.
    pub fn report(&self, progress: Progress) {
        if let Some(watcher) = &self.watcher {
            watcher(progress);
        }
    }

    /// A handle without the follower, for the runtime below a run of jobs.
    pub fn unfollowed(&self) -> Self {
        Self {
            follower: None,
            ..self.clone()
        }
    }

    /// Cancels the run if any process was cancelled, and returns whether one was. All must call it.
    ///
    /// # Errors
    /// If a process is lost.
    pub fn cancel_together(&self) -> Result<bool, RuntimeError> {
        let is_cancelled = match self.peers() {
            Some(peers) => gather(peers, || self.is_cancelled())?.contains(&true),
            None => self.is_cancelled(),
        };
        self.cancelled.fetch_or(is_cancelled, Ordering::Relaxed);
        Ok(is_cancelled)
    }

    /// Shows a run of jobs to its follower, which may hold it here.
    #[doc(hidden)]
    pub fn pass_jobs(
        &self,
        place: PausePoint,
        at: Nanos,
        glimpse: impl FnMut(Nanos) -> JobsSnapshot,
    ) {
        if let Some(follower) = &self.follower {
            follower.pass_jobs(place, at, || self.is_cancelled(), glimpse);
        }
    }

    /// Shows the end of a run of jobs to its follower.
    #[doc(hidden)]
    pub fn end_jobs(&self, glimpse: impl FnOnce() -> JobsSnapshot) {
        if let Some(follower) = &self.follower {
            follower.end_jobs(glimpse());
        }
    }

    /// Whether the run has a follower.
    pub(crate) fn is_followed(&self) -> bool {
        self.follower.is_some()
    }

    /// Shows a world to its follower, which may hold it on the way to `at`. Returns how far it has come.
    pub(crate) fn pass_world(
        &self,
        place: PausePoint,
        at: Nanos,
        shared: &SharedWorld,
        traffic: Traffic,
    ) -> Nanos {
        let Some(follower) = &self.follower else {
            return at;
        };
        let snapshot = |until| shared.world.lock().snapshot(until);
        follower.pass_world(place, at, traffic, || self.is_cancelled(), snapshot)
    }

    /// Shows the run to its follower, which may hold it here.
    pub(crate) fn pass(
        &self,
        place: PausePoint,
        at: Nanos,
        tracker: &ViewTracker,
        traffic: Traffic,
    ) {
        if let Some(follower) = &self.follower {
            let time_series = |until| tracker.time_series(until);
            follower.pass(place, at, traffic, || self.is_cancelled(), time_series);
        }
    }
}

//! Clients submit jobs at an entry node, and hear what becomes of them.
//!
//! ```text
//!           submit, withdraw
//!  Client ───────────────────▶ entry node ── any strategy for jobs
//!         ◀───────────────────
//!           ClientInput::Job
//! ```
//!
//! A client is no protocol: it sends no messages, and belongs to the simulator as the faults do.
//! It stands beside its entry and outlives the crashes of that node, so it can keep its own
//! results. [`jobs::run`](crate::jobs::run) hands it back after
//! the run.

use std::any::Any;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_protocol::job::{JobEvent, JobId};

/// A source of jobs that reacts to the cluster.
pub trait Client: Any + Send {
    /// The node at which its jobs enter.
    fn entry(&self) -> ContainerId;

    /// One step. What it asks for in `effects` is done afterwards, in the same order.
    fn step(&mut self, input: ClientInput<'_>, now: Nanos, effects: &mut dyn ClientEffects);
}

/// Something that happens to a client.
#[derive(Clone, Copy, Debug)]
pub enum ClientInput<'a> {
    /// The run begins, whether the entry is up or not.
    Start,
    /// Its timer expires, whether the entry is up or not.
    Timer,
    /// What the entry has learned about one of its jobs.
    Job(JobId, &'a JobEvent),
    /// The entry has crashed, left or paused.
    EntryDown,
    /// The entry is back.
    EntryUp {
        /// Whether it still knows what it knew before.
        memory: bool,
    },
}

/// The cluster, as a client sees it.
pub trait ClientEffects {
    /// The number for a new job, which is its position among the jobs of the outcome. It must be
    /// submitted in the same step.
    fn next_id(&mut self) -> JobId;

    /// Submits a job at the entry. One that arrives [on demand](Job::ON_DEMAND) runs until it is
    /// withdrawn, and is bound to its entry: it ends if that node fails.
    fn submit(&mut self, id: JobId, job: Job);

    /// Ends one of its jobs, if that runs.
    fn withdraw(&mut self, id: JobId);

    /// Sets its only timer, to this moment or a later one. The run lasts at least so long.
    fn wake_at(&mut self, at: Nanos);

    /// Clears its timer.
    fn cancel_wake(&mut self);

    /// Whether the entry is up.
    fn is_entry_up(&self) -> bool;
}

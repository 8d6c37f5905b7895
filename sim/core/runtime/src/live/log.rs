//! What the nodes of a run have done, in one order.

use std::any::Any;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use huddle_problem::plan::Nanos;
use huddle_protocol::{AnyValue, Footprint};
use parking_lot::{Condvar, Mutex};

use crate::ending::Footprints;
use crate::error::RuntimeError;
use crate::nodes::{NumberedClient, Report};
use crate::quiescence::Activity;
use crate::traffic::Traffic;

/// Entries that may wait for the recorder. If there are more, nodes wait: a slow observer slows the
/// run down, but misses nothing.
const MAX_WAITING: usize = 1 << 16;

/// Every node writes down here what it does, before its messages leave. So each message is sent
/// before it arrives.
#[derive(Default)]
pub struct Log {
    is_closed: AtomicBool,
    state: Mutex<State>,
    /// Wakes the recorder when there is much to read or nothing left to do, and nodes when there is
    /// capacity again.
    changed: Condvar,
}

#[derive(Default)]
struct State {
    entries: Vec<LoggedReport>,
    status: Status,
    failure: Option<RuntimeError>,
    /// The clients of the actors that have stopped.
    clients: Vec<NumberedClient>,
}

/// A report that an observer or the tracker must know, and a snapshot of its node if that has
/// changed. The report is no earlier than the one before it, and has all traffic of the run so far.
pub type LoggedReport = (Report, Option<AnyValue>);

/// The state of a run after its last entry.
#[derive(Clone, Copy, Default)]
pub struct Status {
    /// Messages, timers, starts and faults that nodes still have to handle. At 0, the run is
    /// silent.
    pub pending: usize,
    /// Time of the last step.
    pub at: Nanos,
    pub traffic: Traffic,
    pub activity: Activity,
    /// The memory of the agents that have stopped.
    pub footprints: Footprints,
}

impl Log {
    /// Counts starts and faults that nodes will have to handle.
    pub fn expect(&self, starts: usize, faults: usize) {
        let status = &mut self.state.lock().status;
        status.pending += starts + faults;
        status.activity.timers += starts as i64;
    }

    /// Counts off arrivals that a node no longer has to handle.
    pub fn cancel(&self, arrivals: usize) {
        self.state.lock().status.pending -= arrivals;
        self.changed.notify_all();
    }

    /// Enters what a node has done with an arrival, and how many events it has `scheduled`. Call
    /// this before these leave.
    pub fn enter(&self, report: Report, snapshot: Option<AnyValue>, scheduled: usize) {
        let mut state = self.state.lock();
        while state.entries.len() >= MAX_WAITING && !self.is_closed() {
            self.changed.wait(&mut state);
        }
        let State {
            entries, status, ..
        } = &mut *state;
        status.pending = status.pending + scheduled - 1;
        status.activity.add(&report.activity, &status.traffic);
        status.traffic.add(&report.traffic);
        status.at = status.at.max(report.latest);
        // A step that was late is recorded at the time of the one before it.
        if report.activity.last_step > 0 {
            status.activity.last_step = status.at;
        }
        let has_news = !report.notes.is_empty() || !report.jobs.is_empty();
        if has_news || !report.long_timers.is_empty() || snapshot.is_some() {
            entries.push((
                Report {
                    latest: status.at,
                    traffic: status.traffic,
                    ..report
                },
                snapshot,
            ));
        }
        if status.pending == 0 || entries.len() == MAX_WAITING {
            self.changed.notify_all();
        }
    }

    /// Adds the memory of an agent that has stopped.
    pub fn leave(&self, footprint: &Footprint) {
        self.state.lock().status.footprints.add(footprint);
    }

    /// Keeps the clients of an actor that has stopped.
    pub fn return_clients(&self, clients: Vec<NumberedClient>) {
        self.state.lock().clients.extend(clients);
    }

    /// All clients, once the actors have stopped.
    pub fn take_clients(&self) -> Vec<NumberedClient> {
        std::mem::take(&mut self.state.lock().clients)
    }

    /// Ends the run with an error, because the agent of a node panicked.
    pub fn panicked(&self, node: &str, panic: &(dyn Any + Send)) {
        let text = panic.downcast_ref::<&str>().copied();
        let text = text.or_else(|| panic.downcast_ref::<String>().map(String::as_str));
        let text = text.unwrap_or("without a message");
        self.fail(RuntimeError::AgentPanicked {
            node: node.to_owned(),
            message: text.to_owned(),
        });
    }

    /// Ends the run with an error.
    pub fn fail(&self, failure: RuntimeError) {
        self.state.lock().failure.get_or_insert(failure);
        self.changed.notify_all();
    }

    /// Takes all new entries. Waits for some time if the run is under way and there are few.
    ///
    /// # Errors
    /// Fails if an agent has failed or panicked.
    pub fn read(&self, patience: Duration) -> Result<(Vec<LoggedReport>, Status), RuntimeError> {
        let mut state = self.state.lock();
        if state.status.pending > 0 && state.failure.is_none() && state.entries.len() < MAX_WAITING
        {
            self.changed.wait_for(&mut state, patience);
        }
        let entries = std::mem::take(&mut state.entries);
        if entries.len() >= MAX_WAITING {
            self.changed.notify_all();
        }
        match state.failure.take() {
            Some(failure) => Err(failure),
            None => Ok((entries, state.status)),
        }
    }

    /// Ends the run: nodes do nothing any more, and do not wait.
    pub fn close(&self) {
        let _state = self.state.lock();
        self.is_closed.store(true, Ordering::Relaxed);
        self.changed.notify_all();
    }

    pub fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Relaxed)
    }
}

//! Does work outside of Python, shows its progress, and stops it at Ctrl-C. Python notices signals only
//! when its main thread asks for them.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use huddle::Caller;
use huddle_sim::runtime::Poll;
use pyo3::prelude::*;

use crate::agent::Session;
use crate::memory;

/// How often signals and progress are polled.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// After Ctrl-C, work gets this many polls to stop by itself, before its classes are interrupted.
const POLLS_OF_GRACE: u32 = 3;

/// A class that is still in a method after this many interrupts is left behind. It waits outside of
/// Python, or catches them.
const MAX_POLLS_IN_VAIN: u32 = 10;

/// Gives `show` the progress: runs done and all runs, and a text.
fn show_progress(py: Python<'_>, show: Option<&Py<PyAny>>, caller: &Caller) -> PyResult<()> {
    match show.zip(caller.progress()) {
        Some((show, progress)) => show.call1(py, progress).map(drop),
        None => Ok(()),
    }
}

/// Does work that calls its [`Poll`] often.
pub fn on_this_thread<T: Send>(
    py: Python<'_>,
    show: Option<Py<PyAny>>,
    work: impl FnOnce(&Caller, Poll) -> T + Send,
) -> PyResult<T> {
    let caller = Caller::default();
    let state = Arc::new(Mutex::new((Instant::now(), None::<PyErr>)));
    let (stopped, shared) = (caller.clone(), Arc::clone(&state));
    let poll = move || {
        // Another thread of the work may be polling.
        let Ok(mut state) = shared.try_lock() else {
            return;
        };
        let (polled, interrupt) = &mut *state;
        if polled.elapsed() < POLL_INTERVAL || interrupt.is_some() {
            return;
        }
        let ask = |py: Python<'_>| {
            py.check_signals()
                .and_then(|()| show_progress(py, show.as_ref(), &stopped))
        };
        *interrupt = Python::attach(ask).err();
        *polled = Instant::now();
        if interrupt.is_some() {
            stopped.stop();
        }
    };
    let result = py.detach(|| memory::released_after(|| work(&caller, Arc::new(poll))));
    let interrupt = state
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .1
        .take();
    interrupt.map_or(Ok(result), Err)
}

/// Does any work, while this thread waits for it. Ctrl-C stops it, and a second one leaves it behind.
pub fn on_another_thread<T: Send + 'static>(
    py: Python<'_>,
    show: Option<Py<PyAny>>,
    session: &Session,
    work: impl FnOnce(&Caller) -> T + Send + 'static,
) -> PyResult<T> {
    let caller = Caller::default();
    let (sender, mut receiver) = channel();
    let called = caller.clone();
    std::thread::Builder::new().spawn(move || {
        let run = || memory::released_after(|| work(&called));
        // While it is attached once, a thread attaches again much faster.
        let result = Python::attach(|py| py.detach(|| catch_unwind(AssertUnwindSafe(run))));
        // Once it is left behind, nobody waits for the result.
        let _ = sender.send(result);
    })?;
    // The thread sends a result, whatever happens. A receiver can only go to another thread by a
    // unique reference.
    let mut wait = || {
        let receiver = &mut receiver;
        let result = py.detach(move || receiver.recv_timeout(POLL_INTERVAL));
        let result = result.ok()?;
        Some(result.unwrap_or_else(|panic| resume_unwind(panic)))
    };
    let interrupt = loop {
        if let Some(result) = wait() {
            return Ok(result);
        }
        let shown = show_progress(py, show.as_ref(), &caller);
        if let Err(error) = py.check_signals().and(shown) {
            break error;
        }
    };
    caller.stop();
    stop_classes(py, session, || wait().is_some())?;
    Err(interrupt)
}

/// Waits for work that has been told to stop. It notices that only between the steps of a run, so
/// not while bids are asked before the run, or a class is in an endless loop.
fn stop_classes(
    py: Python<'_>,
    session: &Session,
    mut has_ended: impl FnMut() -> bool,
) -> PyResult<()> {
    if (0..POLLS_OF_GRACE).any(|_| has_ended()) {
        return Ok(());
    }
    session.interrupt();
    let command = py.import("huddle.command")?;
    let mut polls_in_vain = 0;
    while polls_in_vain < MAX_POLLS_IN_VAIN {
        // Work that is in no class may be saving its results, and is waited for.
        if command.call_method0("interrupt_nodes")?.is_truthy()? {
            polls_in_vain += 1;
        }
        if has_ended() {
            break;
        }
        py.check_signals()?;
    }
    Ok(())
}

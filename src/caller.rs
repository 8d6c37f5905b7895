//! Another program that runs commands within its own process, in place of a terminal.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;

thread_local! {
    /// Who called the command on this thread.
    static CALLER: RefCell<Option<Caller>> = const { RefCell::new(None) };
}

/// Follows a command, and can stop it. Clones stand for the same command.
#[derive(Clone, Default)]
pub struct Caller(Arc<Mutex<Call>>);

#[derive(Default)]
struct Call {
    /// What the command looks at to find out whether it is to stop.
    is_stopped: Arc<AtomicBool>,
    runs: Option<(u64, u64)>,
    text: Option<String>,
}

impl Caller {
    /// The caller of the command on this thread, if it is not a terminal.
    pub(crate) fn current() -> Option<Self> {
        CALLER.with_borrow(Clone::clone)
    }

    /// Runs a command on this thread for the caller.
    pub(crate) fn during<T>(&self, command: impl FnOnce() -> T) -> T {
        let before = CALLER.replace(Some(self.clone()));
        let result = command();
        CALLER.set(before);
        result
    }

    /// Stops the command, as the first Ctrl-C in a terminal does.
    pub fn stop(&self) {
        self.0.lock().is_stopped.store(true, Ordering::SeqCst);
    }

    /// Takes the flag that stops the command, and sets it if the command has been stopped already.
    pub(crate) fn watch(&self, flag: Arc<AtomicBool>) {
        let mut call = self.0.lock();
        flag.fetch_or(call.is_stopped.load(Ordering::SeqCst), Ordering::SeqCst);
        call.is_stopped = flag;
    }

    /// How far the command is, once it has said so: the runs done and all runs, and a text.
    pub fn progress(&self) -> Option<(Option<(u64, u64)>, String)> {
        let call = self.0.lock();
        Some((call.runs, call.text.clone()?))
    }

    pub(crate) fn tell(&self, runs: Option<(u64, u64)>, text: String) {
        let mut call = self.0.lock();
        call.runs = runs.or(call.runs);
        call.text = Some(text);
    }
}

//! Lets a very long computation within one step notice that its run is cancelled.
//!
//! Drivers look at their flag only between steps, and protocols know of none. So the flag of a run
//! also stays with the threads that simulate it. Whoever installs it must treat the outcome of a
//! cancelled run as partial, since a step may have been cut short.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

thread_local! {
    static FLAG: RefCell<Option<Arc<AtomicBool>>> = const { RefCell::new(None) };
}

/// Puts the earlier flag back, also after a panic.
struct Restore(Option<Arc<AtomicBool>>);

impl Drop for Restore {
    fn drop(&mut self) {
        FLAG.set(self.0.take());
    }
}

/// Does some work on this thread, which may be interrupted by this flag.
pub fn with_flag<T>(flag: Option<Arc<AtomicBool>>, work: impl FnOnce() -> T) -> T {
    let _restore = Restore(FLAG.replace(flag));
    work()
}

/// The flag of this thread, to hand on to others.
pub fn flag() -> Option<Arc<AtomicBool>> {
    FLAG.with_borrow(Clone::clone)
}

/// Whether the work of this thread should end.
pub fn is_requested() -> bool {
    flag().is_some_and(|flag| flag.load(Ordering::Relaxed))
}

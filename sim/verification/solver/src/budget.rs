//! Counts the work of solvers, so that they end alike on every machine.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// A watcher hears of the progress after this much work.
const REPORTED_EVERY: u64 = 1 << 22;

/// An amount of work, which several searches can share: its clones and parts draw on one account.
///
/// A unit is about one look at one bid, and takes some ten nanoseconds. Unlike a step, it takes
/// about as long in a large problem as in a small one.
#[derive(Clone)]
pub struct Budget {
    spent: Arc<AtomicU64>,
    /// It is exhausted once so much is spent.
    end: u64,
    watcher: Option<Arc<dyn Fn(f64) + Send + Sync>>,
}

impl Budget {
    /// About one second of work.
    pub const SECOND: u64 = 100_000_000;

    /// A budget of so many units.
    pub fn new(work: u64) -> Self {
        Self {
            spent: Arc::default(),
            end: work,
            watcher: None,
        }
    }

    /// The same budget, which tells `watcher` many times per second which share of it is spent.
    #[must_use]
    pub fn watched(self, watcher: Arc<dyn Fn(f64) + Send + Sync>) -> Self {
        Self {
            watcher: Some(watcher),
            ..self
        }
    }

    /// One of so many parts of what is left. What it does not use stays in this budget.
    #[must_use]
    pub fn part(&self, parts: u64) -> Self {
        Self {
            end: self.spent() + self.left() / parts,
            ..self.clone()
        }
    }

    /// The work so far.
    pub fn spent(&self) -> u64 {
        self.spent.load(Ordering::Relaxed)
    }

    /// The work that may still be done.
    pub fn left(&self) -> u64 {
        self.end.saturating_sub(self.spent())
    }

    pub(crate) fn spend(&self, work: u64) {
        let before = self.spent.fetch_add(work, Ordering::Relaxed);
        let after = before + work;
        if let Some(watcher) = &self.watcher
            && before / REPORTED_EVERY != after / REPORTED_EVERY
        {
            watcher((after as f64 / self.end as f64).min(1.0));
        }
    }
}

impl fmt::Debug for Budget {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Budget({} left)", self.left())
    }
}

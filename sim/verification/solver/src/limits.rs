//! Limits on the work of a solver.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::budget::Budget;

/// Limits on the work of a solver.
#[derive(Clone, Debug)]
pub struct Limits {
    /// The most steps. Each solver defines what a step is.
    pub steps: u64,
    /// The work that [`exact`](crate::exact) may do, whatever its steps cost.
    pub budget: Option<Budget>,
    /// The longest wall-clock time. A solver that reaches it may give another result on another
    /// machine.
    pub time: Option<Duration>,
    /// A flag that another thread sets to end the work, as if the time were up.
    pub cancelled: Option<Arc<AtomicBool>>,
}

impl Limits {
    /// No limits.
    pub const NONE: Self = Self::steps(u64::MAX);

    /// Limits the number of steps.
    pub const fn steps(steps: u64) -> Self {
        Self {
            steps,
            budget: None,
            time: None,
            cancelled: None,
        }
    }

    /// Limits the time.
    pub const fn time(time: Duration) -> Self {
        Self {
            steps: u64::MAX,
            budget: None,
            time: Some(time),
            cancelled: None,
        }
    }

    /// Limits the work.
    pub fn work(budget: Budget) -> Self {
        Self {
            budget: Some(budget),
            ..Self::NONE
        }
    }

    /// The same limits, which are also reached once this flag is set.
    pub fn until(self, cancelled: Arc<AtomicBool>) -> Self {
        Self {
            cancelled: Some(cancelled),
            ..self
        }
    }
}

impl Default for Limits {
    fn default() -> Self {
        Self::NONE
    }
}

/// Counts steps and work against limits. Clones share the count of work.
#[derive(Clone, Debug)]
pub struct Meter {
    steps: u64,
    most: u64,
    budget: Option<Budget>,
    /// Whether some work was too much for the budget, which ends the search.
    is_refused: Arc<AtomicBool>,
    deadline: Option<Instant>,
    cancelled: Option<Arc<AtomicBool>>,
}

impl Meter {
    /// Starts counting now.
    pub fn new(limits: Limits) -> Self {
        // A deadline beyond the range of `Instant` is no limit.
        let deadline = limits
            .time
            .and_then(|time| Instant::now().checked_add(time));
        Self {
            steps: 0,
            most: limits.steps,
            budget: limits.budget,
            is_refused: Arc::default(),
            deadline,
            cancelled: limits.cancelled,
        }
    }

    /// Counts a step, unless a limit is reached. Returns whether the solver may go on.
    pub fn step(&mut self) -> bool {
        let may_go_on = self.steps < self.most && !self.is_over();
        self.steps += u64::from(may_go_on);
        may_go_on
    }

    /// Counts work that is done.
    pub fn charge(&self, work: usize) {
        if let Some(budget) = &self.budget {
            budget.spend(work as u64);
        }
    }

    /// Whether the budget covers work that cannot be stopped once it has begun. If not, the budget
    /// counts as spent.
    pub fn can_afford(&self, work: usize) -> bool {
        if self
            .budget
            .as_ref()
            .is_some_and(|it| it.left() < work as u64)
        {
            self.is_refused.store(true, Ordering::Relaxed);
        }
        !self.is_spent()
    }

    /// Whether the budget is spent, or the work is cancelled.
    pub fn is_spent(&self) -> bool {
        self.is_refused.load(Ordering::Relaxed)
            || self.budget.as_ref().is_some_and(|it| it.left() == 0)
            || self.is_cancelled()
    }

    /// Whether that is so, or the time is up.
    pub fn is_over(&self) -> bool {
        self.is_spent() || self.time_left() == Some(Duration::ZERO)
    }

    /// The same meter without limits on steps and time, for the least that a result needs.
    pub fn of_work_alone(&self) -> Self {
        Self {
            steps: 0,
            most: u64::MAX,
            deadline: None,
            ..self.clone()
        }
    }

    /// The same meter without any limit but that the work is cancelled.
    pub fn until_cancelled(&self) -> Self {
        Self::new(Limits {
            cancelled: self.cancelled.clone(),
            ..Limits::NONE
        })
    }

    /// The time until the deadline; none is left once the work is cancelled. `None` if there is no
    /// limit.
    pub fn time_left(&self) -> Option<Duration> {
        if self.is_cancelled() {
            Some(Duration::ZERO)
        } else {
            Some(self.deadline?.saturating_duration_since(Instant::now()))
        }
    }

    /// Whether another thread has ended the work.
    pub fn is_cancelled(&self) -> bool {
        self.cancelled
            .as_ref()
            .is_some_and(|flag| flag.load(Ordering::Relaxed))
    }

    /// Counts this many steps at once, unless they exceed the limit on steps. Returns whether the
    /// solver may take them.
    pub fn take(&mut self, steps: u128) -> bool {
        let may_take = steps <= u128::from(self.most - self.steps);
        self.steps += if may_take { steps as u64 } else { 0 };
        may_take
    }

    /// The steps so far.
    pub fn steps(&self) -> u64 {
        self.steps
    }
}

//! Counts steps, so that a search ends alike on every machine.

use huddle_model::interruption;

/// An interruptible search looks whether it is to end after this many steps.
const STEPS_PER_LOOK: u64 = 1 << 16;

/// The steps that a search may take, and those that it has taken.
#[derive(Debug)]
pub struct Budget {
    limit: u64,
    spent: u64,
    /// Whether it is exhausted as soon as the run is cancelled.
    is_interruptible: bool,
}

impl Budget {
    pub fn new(limit: u64) -> Self {
        Self {
            limit,
            spent: 0,
            is_interruptible: false,
        }
    }

    pub fn interruptible(self, is_interruptible: bool) -> Self {
        Self {
            is_interruptible,
            ..self
        }
    }

    pub fn spend(&mut self, steps: usize) {
        let before = self.spent;
        self.spent += steps as u64;
        if self.is_interruptible
            && before / STEPS_PER_LOOK != self.spent / STEPS_PER_LOOK
            && interruption::is_requested()
        {
            self.limit = 0;
        }
    }

    pub fn spent(&self) -> u64 {
        self.spent
    }

    pub fn left(&self) -> u64 {
        self.limit.saturating_sub(self.spent)
    }

    pub fn is_exhausted(&self) -> bool {
        self.spent >= self.limit
    }

    /// Lets `work` spend at most `steps` of this budget.
    pub fn lend<R>(&mut self, steps: u64, work: impl FnOnce(&mut Self) -> R) -> R {
        self.grant(steps.min(self.left()), work)
    }

    /// Lets `work` spend at most `steps`, even if this budget has fewer left.
    pub fn grant<R>(&mut self, steps: u64, work: impl FnOnce(&mut Self) -> R) -> R {
        let mut part = Self::new(steps).interruptible(self.is_interruptible);
        let result = work(&mut part);
        self.spend(part.spent as usize);
        result
    }
}

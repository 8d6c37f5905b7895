//! The measurement period: the part of a run that means and shares describe.
//!
//! A stream of generated jobs stands for one that never ends. The cluster starts empty and empties
//! again after the last arrival, and neither phase says anything about its steady state.
//!
//! ```text
//! load      ╭──────────────────────────╮
//!        ╭──╯                          ╰──╮
//!     ───╯    ├─── measurement period ─┤  ╰───
//!     0    warm-up               last arrival
//! ```

use super::{Job, Workload};
use crate::plan::Nanos;

/// The time over which means are taken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MeasurementPeriod {
    /// The end of the warm-up.
    pub from: Nanos,
    /// The last generated arrival; [`Nanos::MAX`] for the end of the run.
    pub until: Nanos,
}

impl MeasurementPeriod {
    /// From the start of a run to its end.
    pub const WHOLE_RUN: Self = Self {
        from: 0,
        until: Nanos::MAX,
    };

    /// Whether a moment lies in it.
    pub fn contains(self, at: Nanos) -> bool {
        (self.from..self.until).contains(&at)
    }

    /// How much of the time between two moments lies in it.
    pub fn overlap(self, from: Nanos, to: Nanos) -> Nanos {
        to.min(self.until).saturating_sub(from.max(self.from))
    }

    /// Whether a job counts in the means and shares of jobs.
    pub fn includes(self, job: &Job) -> bool {
        job.arrives >= self.from
    }

    /// Whether the warm-up leaves no time to measure in a run that ends at this moment.
    pub fn is_all_warm_up(self, end: Nanos) -> bool {
        self.from > 0 && self.overlap(0, end) == 0
    }
}

impl Default for MeasurementPeriod {
    fn default() -> Self {
        Self::WHOLE_RUN
    }
}

impl Workload {
    /// The measurement period of a run with these jobs, which are sorted by time of arrival.
    ///
    /// It lasts to the end of the run for a trace and for a batch that arrives at once, since
    /// working them off is what they measure. So it does if no job ends: nothing empties then.
    pub fn measurement_period(&self, jobs: &[Job]) -> MeasurementPeriod {
        if let Some(period) = self.fixed_period {
            return period;
        }
        let last_arrival = jobs.last().map_or(0, |job| job.arrives);
        let is_stream = self.arrivals.is_some() && last_arrival > 0;
        let empties = jobs.iter().any(|job| job.runs.is_some());
        MeasurementPeriod {
            from: self.warm_up,
            until: if is_stream && empties {
                last_arrival
            } else {
                Nanos::MAX
            },
        }
    }
}

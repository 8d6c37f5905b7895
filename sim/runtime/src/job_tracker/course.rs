//! The load of a run over time, in a bounded number of rows.
//!
//! A long run keeps only some of its changes. Changes come in bursts, so the load at those moments says little about the time between
//! them. Each row therefore also has the mean until the next one.

use huddle_problem::plan::Nanos;
use huddle_problem::thinned::Thinned;
use huddle_problem::workload::outcome::{JobsOutcome, Load};

/// The load of a run over time.
pub struct Course {
    /// The load at some moments, each with `allocated_time` until then.
    samples: Thinned<(Load, Vec<u128>)>,
    /// The allocated amount summed over time, by resource.
    pub allocated_time: Vec<u128>,
}

impl Course {
    /// The course of a run with this many resources, before it begins.
    pub fn new(resources: usize) -> Self {
        Self { samples: Thinned::new(JobsOutcome::MOST_LOADS), allocated_time: vec![0; resources] }
    }

    /// A load has lasted for this long.
    pub fn last_for(&mut self, load: &Load, time: Nanos) {
        for (sum, allocated) in self.allocated_time.iter_mut().zip(&load.allocated) {
            *sum += u128::from(time) * u128::from(*allocated);
        }
    }

    /// The load has changed.
    pub fn sample(&mut self, load: &Load) {
        self.samples.push_with(|| (load.clone(), self.allocated_time.clone()));
    }

    /// At most `most` earlier loads, and the present one.
    pub fn rows(&self, now: &Load, most: usize) -> Vec<Load> {
        // With a power of two, the rows stay the same while the run goes on, so that a live chart does not flicker.
        let every = self.samples.items().len().div_ceil(most).next_power_of_two();
        let mut samples: Vec<_> = self.samples.items().iter().step_by(every).collect();
        let last = (now.clone(), self.allocated_time.clone());
        if samples.last() != Some(&&last) {
            samples.push(&last);
        }
        let next = samples.iter().copied().skip(1).chain([&last]);
        let with_mean = |((load, before), (next, after)): (&(Load, Vec<u128>), &(Load, Vec<u128>))| {
            let mean_allocated = match u128::from(next.at - load.at) {
                0 => load.allocated.clone(),
                time => {
                    before.iter().zip(after).map(|(before, after)| ((after - before) / time) as u64).collect()
                }
            };
            Load { mean_allocated, ..load.clone() }
        };
        samples.iter().copied().zip(next).map(with_mean).collect()
    }
}

//! The samples of a run, downsampled so that their number stays bounded.

use std::sync::Arc;

use huddle_problem::outcome::{Sample, TimeSeries};
use huddle_problem::plan::Nanos;

use super::holders::Leading;
use crate::time_series::longer_span;

/// Large containers are sampled when time passes a multiple of this, or of this times a power of
/// two. Since it is a power of two itself, the windows of large runs fit between two samples.
pub const GRID: Nanos = 1 << 18;

/// A [`Sample`] whose leading view is not judged yet.
pub struct TakenSample {
    pub at: Nanos,
    pub agreement: Option<f64>,
    pub views: usize,
    pub leading: Arc<Leading>,
    /// Whether all nodes and links that the leading view uses are up.
    pub is_up: bool,
    pub messages: u64,
    pub bytes: u64,
    pub in_flight: u64,
}

impl TakenSample {
    /// Whether the leading view is valid.
    pub fn is_valid(&self) -> bool {
        self.is_up && self.leading.judgement().is_valid
    }

    pub fn judged(&self) -> Sample {
        let leading = &self.leading;
        Sample {
            at: self.at,
            agreement: self.agreement,
            views: self.views,
            holders: leading.stitching.entries().to_vec(),
            paths: leading.stitching.paths().clone(),
            welfare: leading.judgement().welfare,
            is_valid: self.is_valid(),
            reassignments: leading.reassignments.clone(),
            messages: self.messages,
            bytes: self.bytes,
            in_flight: self.in_flight,
        }
    }
}

pub struct Samples {
    /// Whether the container is so small that it is sampled at every moment at which a state
    /// changed.
    is_exact: bool,
    /// The time between two samples; 0 to sample after every change.
    pub interval: Nanos,
    /// Only the last sample in each span of this length is kept; 0 keeps all. Reassignments and the
    /// time of convergence do not depend on it.
    kept_every: Nanos,
    samples: Vec<TakenSample>,
    /// Whether the last sample shows the same views as the one before, so that the next one can
    /// replace it. Most changes of a node's state leave its view as it is.
    is_last_redundant: bool,
}

impl Samples {
    /// For a container of so many nodes.
    pub fn new(nodes: usize) -> Self {
        let is_exact = nodes <= TimeSeries::EXACT_NODES;
        Self {
            is_exact,
            interval: if is_exact { 0 } else { GRID },
            kept_every: 0,
            samples: Vec::new(),
            is_last_redundant: false,
        }
    }

    /// The samples in time order.
    pub fn all(&self) -> &[TakenSample] {
        &self.samples
    }

    /// The shortest time between two samples that are kept.
    pub fn resolution(&self) -> Nanos {
        self.interval.max(self.kept_every)
    }

    /// Whether a container that is usually sampled at every change is not any more.
    pub fn has_become_coarse(&self) -> bool {
        self.is_exact && self.interval > 0
    }

    pub fn last_at(&self) -> Option<Nanos> {
        self.samples.last().map(|last| last.at)
    }

    /// Adds a sample. `peak` is the most messages that were in flight since the last one, and
    /// `is_news` says whether a view or the problem has changed since then.
    pub fn push(&mut self, mut sample: TakenSample, peak: u64, is_news: bool) {
        if self.is_exact {
            sample.in_flight = sample.in_flight.max(peak);
        }
        if self.is_last_redundant {
            self.replace_last(&mut sample);
        }
        let is_first = self.samples.is_empty();
        let has_replaced = self.keep(sample);
        self.is_last_redundant = !is_news && !is_first && !has_replaced;
        if self.samples.len() >= TimeSeries::MAX_SAMPLES {
            self.downsample();
        }
    }

    /// Adds a sample, in place of an earlier one in the same span. The very first one stays.
    /// Returns whether one was replaced.
    fn keep(&mut self, mut sample: TakenSample) -> bool {
        let span = |at: Nanos| at.checked_div(self.kept_every);
        let is_same_span = match &self.samples[..] {
            [_, .., last] => self.kept_every > 0 && span(last.at) == span(sample.at),
            _ => false,
        };
        if is_same_span {
            self.replace_last(&mut sample);
        }
        self.samples.push(sample);
        is_same_span
    }

    /// Removes the last sample in favour of a new one, which inherits its peak of messages in
    /// flight.
    fn replace_last(&mut self, new: &mut TakenSample) {
        if let Some(last) = self.samples.pop()
            && self.is_exact
        {
            new.in_flight = new.in_flight.max(last.in_flight);
        }
    }

    /// Keeps fewer samples, also from now on. Small containers are still sampled at every change.
    fn downsample(&mut self) {
        self.kept_every = longer_span(self.kept_every, self.samples.iter().map(|sample| sample.at));
        for sample in std::mem::take(&mut self.samples) {
            self.keep(sample);
        }
        self.is_last_redundant = false;
        if !self.is_exact {
            let even = self.last_at().unwrap_or(0) / TimeSeries::MAX_SAMPLES as Nanos;
            self.interval = (self.interval * 2).max(even.next_power_of_two());
        }
    }
}

//! The state of a cluster or a client over time, in a bounded number of rows.
//!
//! A long run keeps only some of its changes. Changes come in bursts, so the state at those moments
//! says little about the time between them. Each row therefore also has the means until the next
//! one.

use huddle_problem::plan::Nanos;
use huddle_problem::thinned::Thinned;
use itertools::Itertools;

/// The state of something at one moment.
pub trait State: Clone + PartialEq {
    /// The moment.
    fn at(&self) -> Nanos;

    /// The numbers that get means.
    fn values(&self) -> impl Iterator<Item = u64>;

    /// The same state with these means of its values.
    fn with_means(&self, means: &[f64]) -> Self;
}

/// A state, and the sums until then.
type Sample<T> = (T, Vec<u128>);

/// States over time.
#[derive(Clone)]
pub struct TimeSeries<T> {
    /// The first state, and the last one of each span of time with a change.
    samples: Vec<Sample<T>>,
    /// The length of these spans. It grows whenever there are `max` samples.
    span: Nanos,
    max: usize,
    /// The states at time 0: to study packing, all jobs may arrive then.
    at_start: Thinned<Sample<T>>,
    /// Each value summed over time.
    sums: Vec<u128>,
    /// Whether the state has changed since the last sample.
    is_changed: bool,
}

impl<T: State> TimeSeries<T> {
    /// An empty time series of at most `max` states like this one.
    pub fn new(like: &T, max: usize) -> Self {
        let sums = like.values().map(|_| 0).collect();
        Self {
            samples: Vec::new(),
            span: 1,
            max,
            at_start: Thinned::new(max),
            sums,
            is_changed: false,
        }
    }

    /// Whether no state was sampled yet.
    pub fn is_empty(&self) -> bool {
        self.samples.is_empty() && !self.is_changed
    }

    /// A state has lasted until `now`.
    pub fn pass(&mut self, state: &T, now: Nanos) {
        let time = u128::from(now.saturating_sub(state.at()));
        // Spans are powers of two, so two times are in the same one if only their lower bits
        // differ.
        let ends_span = (state.at() ^ now) >= self.span || self.samples.is_empty();
        if time > 0 && ends_span && std::mem::take(&mut self.is_changed) {
            self.samples.push((state.clone(), self.sums.clone()));
            if self.samples.len() >= self.max {
                self.span = thin(&mut self.samples, self.span, |(state, _)| state.at());
            }
        }
        for (sum, value) in self.sums.iter_mut().zip(state.values()) {
            *sum += time * u128::from(value);
        }
    }

    /// The state has changed.
    pub fn sample(&mut self, state: &T) {
        self.is_changed = true;
        if state.at() == 0 {
            self.at_start
                .push_with(|| (state.clone(), self.sums.clone()));
        }
    }

    /// At most `max` earlier states and the present one, each with its means.
    pub fn rows(&self, now: &T, max: usize) -> Vec<T> {
        let at_start = self.at_start.items();
        let later = &self.samples;
        let mut samples = Vec::from_iter(some_of(
            at_start,
            max.saturating_sub(later.len()).max(max / 4),
        ));
        samples.pop_if(|last| later.first() == Some(*last));
        let mut later = Vec::from_iter(later);
        let mut span = self.span;
        while later.len() > max - samples.len() {
            span = thin(&mut later, span, |(state, _)| state.at());
        }
        samples.append(&mut later);
        let last = (now.clone(), self.sums.clone());
        if samples.last() != Some(&&last) {
            samples.push(&last);
        }
        let next = samples.iter().copied().skip(1).chain([&last]);
        let with_means = |((state, before), (next, after)): (&Sample<T>, &Sample<T>)| {
            let means: Vec<f64> = match next.at().saturating_sub(state.at()) {
                0 => state.values().map(|value| value as f64).collect(),
                time => before
                    .iter()
                    .zip(after)
                    .map(|(from, to)| (to - from) as f64 / time as f64)
                    .collect(),
            };
            state.with_means(&means)
        };
        samples.iter().copied().zip(next).map(with_means).collect()
    }
}

/// A length of time that doubles `span` as often as it takes for these ascending times to fall into
/// at most three quarters as many spans.
///
/// States over time are thinned out by keeping the last one of each span. To keep every second
/// change would make brief states look as long as lasting ones, and a busy hour would crowd out
/// quiet weeks.
pub(crate) fn longer_span(
    span: Nanos,
    times: impl ExactSizeIterator<Item = Nanos> + Clone,
) -> Nanos {
    let longer = std::iter::successors(Some(span.saturating_mul(2).max(1)), |span| {
        span.checked_mul(2)
    });
    let mut fitting = longer
        .filter(|span| times.clone().map(|at| at / span).dedup().count() * 4 <= times.len() * 3);
    fitting.next().unwrap_or(Nanos::MAX)
}

/// Keeps the first sample, and the last one of each [longer span](longer_span). Returns the length
/// of these.
fn thin<S>(samples: &mut Vec<S>, span: Nanos, at: impl Fn(&S) -> Nanos) -> Nanos {
    let span = longer_span(span, samples.iter().map(&at));
    for sample in samples.split_off(1) {
        let is_first = samples.len() == 1;
        samples.pop_if(|last| !is_first && at(last) / span == at(&sample) / span);
        samples.push(sample);
    }
    span
}

/// At most so many of some items, evenly. With a power of two between them, they stay the same
/// while the run goes on, so that a live chart does not flicker.
fn some_of<T>(items: &[T], max: usize) -> impl Iterator<Item = &T> {
    items
        .iter()
        .step_by(items.len().div_ceil(max.max(1)).next_power_of_two())
}

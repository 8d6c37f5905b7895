//! The samples of a run. Each has a log of how many nodes of each component hold which view, so
//! that its agreement can be computed later.
//!
//! Whenever nodes crash or return, the problem changes, or the container splits for good, a *phase*
//! ends. Nodes agree if they hold the view that most nodes of their component hold at the end of
//! the phase: what survivors settle on counts, not what they settle on once the others are back.
//!
//! Only changes are logged. In components of more than 4,096 nodes, views held by fewer than one
//! node in 4,096 are left out. Otherwise a million nodes that each start with their own view would
//! fill the log.

use huddle_problem::outcome::{Sample, TimeSeries};
use huddle_problem::plan::Nanos;
use huddle_problem::random::combine;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::time_series::longer_span;

/// Large containers are sampled when time passes a multiple of this, or of this times a power of
/// two. Since it is a power of two itself, the windows of large runs fit between two samples.
pub const GRID: Nanos = 1 << 18;

/// In large components, only views that more than one in this many nodes hold are logged.
const RESOLUTION: u32 = 4096;

/// A hash of a component and a view.
type ViewKey = u64;

pub struct Samples {
    /// Whether the container is so small that it is sampled at every moment at which a state
    /// changed.
    is_exact: bool,
    /// Time between two samples; 0 to sample after every change.
    pub interval: Nanos,
    /// Only the last sample in each span of this length is kept; 0 keeps all. Holders and times do
    /// not depend on it.
    kept_every: Nanos,
    /// The number of watched nodes in each component.
    sizes: Vec<u32>,
    logged: FxHashSet<ViewKey>,
    /// The counts that changed since the last sample.
    changes: FxHashMap<ViewKey, u32>,
    samples: Vec<LoggedSample>,
    /// For each phase that has ended, the views that most nodes of each component then held.
    phases: Vec<FxHashSet<ViewKey>>,
}

struct LoggedSample {
    sample: Sample,
    /// Position of its phase.
    phase: usize,
    /// Nodes that were up.
    live: u32,
    /// The counts that changed since the previous sample.
    changes: Vec<(ViewKey, u32)>,
}

impl LoggedSample {
    /// Takes the place of the sample before it, too. An exact sample shows the most messages in
    /// flight since the last one that is kept.
    fn absorb(&mut self, earlier: Self, is_exact: bool) {
        if is_exact {
            self.sample.in_flight = self.sample.in_flight.max(earlier.sample.in_flight);
        }
        let latest: FxHashMap<ViewKey, u32> = earlier
            .changes
            .into_iter()
            .chain(self.changes.drain(..))
            .collect();
        self.changes.extend(latest);
    }
}

impl Samples {
    /// For a container of so many `nodes`, all of which hold the view with this hash.
    pub fn new(nodes: usize, sizes: Vec<u32>, view: u64) -> Self {
        let is_exact = nodes <= TimeSeries::EXACT_NODES;
        let mut samples = Self {
            is_exact,
            interval: if is_exact { 0 } else { GRID },
            kept_every: 0,
            sizes: sizes.clone(),
            logged: FxHashSet::default(),
            changes: FxHashMap::default(),
            samples: Vec::new(),
            phases: Vec::new(),
        };
        for (component, size) in (0..).zip(sizes) {
            samples.count(component, view, size);
        }
        samples
    }

    /// Logs how many nodes of a component now hold the view with this hash.
    pub fn count(&mut self, component: u32, view: u64, holders: u32) {
        let key = combine(view, component.into());
        let size = self.sizes[component as usize];
        if holders > size / RESOLUTION || size <= RESOLUTION {
            self.logged.insert(key);
            self.changes.insert(key, holders);
        } else if self.logged.remove(&key) {
            self.changes.insert(key, 0);
        }
    }

    pub fn last_at(&self) -> Option<Nanos> {
        self.samples.last().map(|last| last.sample.at)
    }

    /// Adds a sample in which `live` nodes are up. `peak` is the most messages that were in flight
    /// since the last one.
    pub fn push(&mut self, mut sample: Sample, peak: u64, live: u32) {
        if self.is_exact {
            sample.in_flight = sample.in_flight.max(peak);
        }
        let changes = self.changes.drain().collect();
        self.keep(LoggedSample {
            sample,
            phase: self.phases.len(),
            live,
            changes,
        });
        if self.samples.len() >= TimeSeries::MAX_SAMPLES {
            self.thin();
        }
    }

    /// Adds a sample, in place of an earlier one in the same span. The very first one stays.
    fn keep(&mut self, mut new: LoggedSample) {
        let span = new
            .sample
            .at
            .checked_div(self.kept_every)
            .filter(|_| self.samples.len() > 1);
        if let Some(last) = self
            .samples
            .pop_if(|last| span.is_some_and(|span| last.sample.at / self.kept_every == span))
        {
            new.absorb(last, self.is_exact);
        }
        self.samples.push(new);
    }

    /// Keeps fewer samples, also from now on. Small containers are still sampled at every change.
    fn thin(&mut self) {
        self.kept_every = longer_span(self.kept_every, self.samples.iter().map(|it| it.sample.at));
        for sample in std::mem::take(&mut self.samples) {
            self.keep(sample);
        }
        if !self.is_exact {
            let even = self.last_at().unwrap_or(0) / TimeSeries::MAX_SAMPLES as Nanos;
            self.interval = (self.interval * 2).max(even.next_power_of_two());
        }
    }

    /// Ends a phase. `leading` gives the components with the hash of the view that most of their
    /// nodes hold.
    pub fn end_phase(&mut self, leading: impl FnOnce() -> Vec<(u32, u64)>) {
        // Several nodes can crash at once; a phase without samples needs no views.
        if self
            .samples
            .last()
            .is_some_and(|sample| sample.phase == self.phases.len())
        {
            self.phases.push(
                leading()
                    .into_iter()
                    .map(|(component, view)| combine(view, component.into()))
                    .collect(),
            );
        }
    }

    /// The time series of a run whose last phase has ended. Agreement is the share of live nodes
    /// that held the view in which their phase ended.
    pub fn time_series(self) -> TimeSeries {
        let mut counts: FxHashMap<ViewKey, u32> = FxHashMap::default();
        let mut present_phase = None;
        let mut holding = 0;
        let mut samples = Vec::new();
        for LoggedSample {
            sample,
            phase,
            live,
            changes,
        } in self.samples
        {
            let wanted = &self.phases[phase];
            if present_phase.replace(phase) != Some(phase) {
                holding = wanted.iter().filter_map(|key| counts.get(key)).sum();
            }
            for (key, count) in changes {
                let before = counts.insert(key, count).unwrap_or(0);
                if wanted.contains(&key) {
                    holding = holding + count - before;
                }
            }
            samples.push(Sample {
                agreement: f64::from(holding) / f64::from(live.max(1)),
                ..sample
            });
        }
        TimeSeries {
            interval: self.interval.max(self.kept_every),
            watched: None,
            samples,
        }
    }
}

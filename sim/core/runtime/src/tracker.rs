//! Tracks which node holds which view, and samples the run over time.
//!
//! ```text
//! runtime ── ViewChange ──▶ ViewTracker ── sample ──▶ decide the views of changed nodes
//!                                                   ├─▶ Views: who holds what now
//!                                                   ├─▶ Holders, Samples: the leading view
//!                                                   ├─▶ Recoveries, SplitBrainMeter: faults
//!                                                   └─▶ ViewLog: every change
//! ```
//!
//! Memory stays bounded however long the run is, and equal states are decided only once.
//!
//! In a very large container, the time series follows a fixed random sample, the *watched* nodes.
//! But the result, and the time of the last view change, must cover all nodes. While few nodes
//! agree, views change so fast that deciding them all would cost much and show little. So the
//! others are decided once more than half of the watched ones hold the same view, and at the end at
//! the latest.

mod cuts;
mod decided;
mod holders;
mod outcome;
mod recovery;
mod samples;
mod split_brain;
#[cfg(test)]
mod tests;
mod view_log;
mod views;

use std::collections::VecDeque;
use std::sync::Arc;

use huddle_problem::model::{Components, Container, ContainerId, Instance, Stitching};
use huddle_problem::outcome::{Holdings, MessageHistogram, TimeSeries};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::random::mix;
use huddle_protocol::{Decision, Inspect};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use self::cuts::Cuts;
use self::decided::DecidedView;
use self::holders::Holders;
use self::recovery::Recoveries;
pub use self::samples::GRID;
use self::samples::{Samples, TakenSample};
use self::split_brain::SplitBrainMeter;
use self::view_log::ViewLog;
use self::views::Views;
use crate::error::RuntimeError;
use huddle_problem::faults::FaultTimeline;

use crate::timing::time_to_detect;
use crate::traffic::Traffic;

/// Most decisions cached by fingerprint.
pub const MAX_DECISIONS: usize = 200_000;

/// Search steps for the decisions of one sample. Only the last decision may exceed them.
pub const SAMPLE_STEPS: u64 = 2_000_000;

/// Search steps for the decisions of all samples together, before samples become rarer.
const PASSING_STEPS: u64 = 20_000_000;

/// More are allowed for each message, which takes about as long to simulate, and for each fault or
/// change, after which the views move again.
const STEPS_PER_MESSAGE: u64 = 100;
const STEPS_PER_DISRUPTION: u64 = 5_000_000;

/// Whenever new views with so many request nodes together have been judged, samples become rarer.
/// In an auction, every bid gives each node a new view.
const JUDGED_PER_INTERVAL: usize = 2_000_000;

/// If more nodes are judged, only some are watched.
const MAX_WATCHED: usize = 16_384;

/// About this many nodes are watched then.
const WATCHED: u64 = 8_192;

/// Separates the random choice of watched nodes from other hashes of their positions.
const WATCH: u64 = 0x6a09_e667_f3bc_c908;

/// What happens to the view of a node.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum ViewChange {
    /// It has a new state, with this fingerprint.
    State(u64),
    /// It went down, and so holds no view.
    Gone,
    /// It is up again, in the state with this fingerprint. Its view is empty until the next sample.
    Back(u64),
}

/// The present state of a node that has changed since it was sampled.
#[derive(Clone, Copy, Debug)]
pub struct ChangedState {
    pub node: ContainerId,
    pub fingerprint: u64,
}

/// Decides the view that follows from the first of some states. The sample will look at the others
/// next.
pub type Decide<'a> = &'a mut dyn FnMut(&[ChangedState]) -> Result<Decision, RuntimeError>;

/// What the tracker knows about a node.
#[derive(Clone, Default)]
struct TrackedNode {
    /// Its view when it was last sampled; `None` if it is down.
    view: Option<Arc<DecidedView>>,
    fingerprint: u64,
    /// When its state last changed.
    changed_at: Nanos,
    /// Whether it did so since it was sampled.
    is_changed: bool,
    /// The component in which its agreement is measured.
    component: u32,
    /// Whether it counts for the outcome: it is not down at the end.
    is_judged: bool,
    is_watched: bool,
    /// Whether its view comes from a search that ran out of budget.
    is_unsure: bool,
}

impl TrackedNode {
    fn is_up(&self) -> bool {
        self.view.is_some()
    }

    fn stitching(&self) -> Option<&Stitching> {
        self.view.as_ref().map(|view| &view.stitching)
    }
}

/// Follows the views of all nodes as they change.
pub struct ViewTracker {
    /// The problem at the end of the run.
    instance: Arc<Instance>,
    /// The problems before that one, each with the time at which it ends.
    earlier: Vec<(Nanos, Arc<Instance>)>,
    /// The last problem with all its links. Views are judged by it, as they may be older than the
    /// failure of a link.
    last_intact: Arc<Instance>,
    /// When links are down; empty unless they carry paths.
    cuts: Cuts,
    /// How many problems had ended at the last sample, and how often links had changed.
    changes_seen: usize,
    /// The first of these two numbers.
    problems_seen: usize,
    judged: Components,
    /// Whether each node knows only its own part, so that samples show what all of them hold.
    views_are_local: bool,
    /// Whether nodes may agree although they lack bids, or have outdated ones.
    may_miss_bids: bool,
    nodes: Vec<TrackedNode>,
    /// The number of watched nodes that are up.
    live: u32,
    /// The views of the watched nodes.
    views: Views,
    /// Whether only some nodes are watched, and samples cover the others, too.
    covers_unwatched: bool,
    /// The nodes that the next sample looks at: those that are watched, and the others.
    changed: Vec<ContainerId>,
    changed_unwatched: Vec<ContainerId>,
    /// Whether a node has gone or come back, or a watched view has changed, since the last sample.
    has_news: bool,
    decisions: FxHashMap<u64, Arc<DecidedView>>,
    /// The search steps of all decisions so far.
    steps: u64,
    /// The request nodes of all new views since the interval last grew.
    judged_in_interval: usize,
    /// How often a node has gone or come back.
    faults_seen: usize,
    holders: Holders,
    samples: Samples,
    log: ViewLog,
    recoveries: Recoveries,
    /// `None` if the container is never partitioned.
    split_brain: Option<SplitBrainMeter>,
    messages: MessageHistogram,
    /// The number of messages in that histogram.
    counted_messages: u64,
    last_view_change: Nanos,
    view_changes: u64,
}

impl ViewTracker {
    /// A tracker for nodes that have not started yet, so that their views are empty. Nodes that are
    /// not `judged`, because they are down at the end, count only for the time series.
    pub fn new(instance: &Arc<Instance>, judged: Components) -> Self {
        let container = &instance.container;
        let bound = (container.len() > MAX_WATCHED)
            .then(|| (u64::MAX / container.len() as u64).saturating_mul(WATCHED));
        let empty = Arc::new(DecidedView::empty(instance));
        let components = nearest_components(container, &judged);
        let last_component = components.iter().max().map_or(0, |last| *last as usize);
        let mut views = Views::new(instance, last_component + 1);
        let mut log = ViewLog::default();
        let mut nodes = Vec::with_capacity(container.len());
        let mut live = 0;
        for (node, component) in container.nodes().zip(components) {
            let is_watched = bound.is_none_or(|bound| mix(u64::from(node.0) ^ WATCH) < bound);
            if is_watched {
                live += 1;
                views.count(&empty, component, 1);
                log.push(0, node, Some(Arc::clone(&empty)));
            }
            nodes.push(TrackedNode {
                view: Some(Arc::clone(&empty)),
                component,
                is_judged: judged.of(node).is_some(),
                is_watched,
                ..TrackedNode::default()
            });
        }
        let is_partitioned = judged.all().len() > 1;
        Self {
            instance: Arc::clone(instance),
            earlier: Vec::new(),
            last_intact: Arc::clone(instance),
            cuts: Cuts::default(),
            changes_seen: 0,
            problems_seen: 0,
            judged,
            views_are_local: false,
            may_miss_bids: false,
            nodes,
            live,
            views,
            covers_unwatched: false,
            changed: Vec::new(),
            changed_unwatched: Vec::new(),
            has_news: false,
            decisions: FxHashMap::default(),
            steps: 0,
            judged_in_interval: 0,
            faults_seen: 0,
            holders: Holders::new(instance),
            samples: Samples::new(container.len()),
            log,
            recoveries: Recoveries::default(),
            split_brain: is_partitioned.then(|| SplitBrainMeter::new(instance, None)),
            messages: MessageHistogram::default(),
            counted_messages: 0,
            last_view_change: 0,
            view_changes: 0,
        }
    }

    /// The same for a run in which nodes go down, although it has no timeline of faults.
    #[must_use]
    pub fn with_crashes(self) -> Self {
        Self {
            split_brain: Some(SplitBrainMeter::new(&self.instance, None)),
            ..self
        }
    }

    /// The same for a run of a plan with faults and changes of the problem.
    #[must_use]
    pub fn changing(mut self, faults: &Arc<FaultTimeline>, plan: &Plan) -> Self {
        let end = plan.run.until.time;
        self.recoveries = Recoveries::of(faults, &self.instance.container, time_to_detect(plan));
        if faults.has_outages() {
            self.split_brain = Some(SplitBrainMeter::new(&self.instance, Some(faults)));
        }
        let earlier = faults
            .problem_changes()
            .iter()
            .copied()
            .zip(faults.problems().iter().cloned())
            .take_while(|(at, _)| *at <= end)
            .collect();
        let last = faults.problem(end);
        if !last.container.has_link_offers() {
            return Self { earlier, ..self };
        }
        Self {
            earlier,
            last_intact: Arc::clone(last),
            cuts: Cuts::of(faults, &last.container),
            ..self
        }
    }

    /// The same for the views of this strategy.
    #[must_use]
    pub fn of_strategy(self, strategy: &impl Inspect) -> Self {
        let views_are_local = strategy.views_are_local();
        Self {
            views_are_local,
            // No sample of nodes knows what the others hold.
            covers_unwatched: views_are_local,
            ..self
        }
    }

    /// The same for a run in which nothing makes up for lost messages, faults and changes.
    #[must_use]
    pub fn without_repair(self) -> Self {
        Self {
            may_miss_bids: true,
            ..self
        }
    }

    /// How many problems have given way to another one by some moment.
    fn problems_ended_by(&self, at: Nanos) -> usize {
        self.earlier.partition_point(|(until, _)| *until <= at)
    }

    /// How often something has changed by some moment that can make a view invalid.
    fn changes_by(&self, at: Nanos) -> usize {
        self.problems_ended_by(at) + self.cuts.changes_by(at)
    }

    fn problem_at(&self, at: Nanos) -> &Arc<Instance> {
        let earlier = self.earlier.get(self.problems_ended_by(at));
        earlier.map_or(&self.last_intact, |(_, problem)| problem)
    }

    /// Records a change.
    pub fn enter(&mut self, at: Nanos, node: ContainerId, change: ViewChange) {
        let TrackedNode {
            is_judged,
            is_watched,
            is_changed,
            ..
        } = self.nodes[node.index()];
        let is_up = self.nodes[node.index()].is_up();
        match change {
            // Deciding a view is costly, so that is left to the next sample.
            ViewChange::State(fingerprint) if is_up => {
                let tracked = &mut self.nodes[node.index()];
                tracked.fingerprint = fingerprint;
                tracked.changed_at = at;
                tracked.is_changed = true;
                if !is_changed {
                    self.list(node);
                }
            }
            ViewChange::Gone if is_up => {
                self.nodes[node.index()].is_changed = false;
                self.set_view(at, node, None);
                self.live -= u32::from(is_watched);
                self.faults_seen += 1;
                self.has_news = true;
                // A node that is down cannot be asked for its view.
                if is_changed {
                    self.changed.retain(|changed| *changed != node);
                    self.changed_unwatched.retain(|changed| *changed != node);
                }
            }
            ViewChange::Back(fingerprint) if !is_up => {
                let empty = Arc::new(DecidedView::empty(&self.instance));
                self.set_view(at, node, Some(empty));
                self.live += u32::from(is_watched);
                self.faults_seen += 1;
                self.has_news = true;
                if is_watched && is_judged {
                    self.last_view_change = self.last_view_change.max(at);
                }
                self.enter(at, node, ViewChange::State(fingerprint));
            }
            _ => {}
        }
    }

    /// Notes how many messages have been sent in all by `now`, the time of the last event. `next`
    /// is the time of the next one.
    pub fn count_messages(&mut self, now: Nanos, next: Nanos, sent: u64) {
        // Threads and processes stop at different events, but all of them where a sample can be
        // due. Counting only there gives the same histogram however a run is divided.
        if next >= self.next_due(now) {
            self.add_messages(now, sent);
        }
    }

    fn add_messages(&mut self, at: Nanos, sent: u64) {
        self.messages
            .add(at, sent.saturating_sub(self.counted_messages));
        self.counted_messages = self.counted_messages.max(sent);
    }

    /// Adds a node to the next sample, if its view counts.
    fn list(&mut self, node: ContainerId) {
        if self.nodes[node.index()].is_watched {
            self.changed.push(node);
        } else if self.covers_unwatched {
            self.changed_unwatched.push(node);
        }
    }

    /// Sets the view of a node; `None` if it is down. Returns whether the view changed.
    fn set_view(&mut self, at: Nanos, node: ContainerId, view: Option<Arc<DecidedView>>) -> bool {
        let tracked = &mut self.nodes[node.index()];
        let before = std::mem::replace(&mut tracked.view, view);
        let before = before.as_ref();
        let after = tracked.view.as_ref();
        let is_changed = before != after;
        if is_changed && let Some(split_brain) = &mut self.split_brain {
            let [before, after] = [before, after].map(|view| Some(&view?.stitching));
            split_brain.change_view(at, node, before, after);
        }
        if is_changed && tracked.is_watched {
            if let Some(after) = after {
                self.views.count(after, tracked.component, 1);
            }
            if let Some(before) = before {
                self.views.count(before, tracked.component, -1);
            }
            self.log.push(at, node, tracked.view.clone());
        }
        self.has_news |= is_changed && (tracked.is_watched || self.views_are_local);
        is_changed
    }

    /// Whether to sample between the last event, at `now`, and the next one. That is so if
    /// something changed and time passes a multiple of the interval.
    pub fn is_due(&self, now: Nanos, next: Nanos) -> bool {
        let is_new_problem = self.changes_by(now) > self.changes_seen;
        (self.has_changes() || self.has_news || is_new_problem) && next >= self.next_due(now)
    }

    /// The earliest time of a next event before which a sample can be due, if something changes at
    /// `now`.
    pub fn next_due(&self, now: Nanos) -> Nanos {
        let interval = self.samples.interval.max(1);
        (now / interval + 1) * interval
    }

    /// Whether a sample would find a changed state.
    pub fn has_changes(&self) -> bool {
        !self.changed.is_empty() || !self.changed_unwatched.is_empty()
    }

    /// The holder of each request node in the leading view, as of the last sample.
    pub fn holders(&self) -> &[Option<ContainerId>] {
        self.holders.leading.stitching.entries()
    }

    /// Number of view changes that samples have found.
    pub fn view_changes(&self) -> u64 {
        self.view_changes
    }

    /// The history of the run up to a moment.
    pub fn time_series(&self, until: Nanos) -> TimeSeries {
        let samples = self
            .samples
            .all()
            .iter()
            .take_while(|sample| sample.at <= until);
        let watched = self.nodes.iter().filter(|node| node.is_watched).count();
        let mut messages = self.messages.clone();
        messages
            .sent
            .truncate((until / messages.width) as usize + 1);
        TimeSeries {
            interval: self.samples.resolution(),
            watched: (watched < self.nodes.len()).then_some(watched),
            samples: samples.map(TakenSample::judged).collect(),
            views: self.log.history(until, |at| self.problem_at(at)),
            routes: match self.instance.routes {
                Some(_) => self.log.route_changes(until),
                None => Vec::new(),
            },
            messages,
        }
    }

    /// Takes a sample of the present states.
    ///
    /// # Errors
    /// Those of `decide`.
    pub fn sample(
        &mut self,
        at: Nanos,
        traffic: Traffic,
        decide: Decide<'_>,
    ) -> Result<(), RuntimeError> {
        self.look(at, SAMPLE_STEPS, decide)?;
        let changes = self.changes_by(at);
        if changes > self.changes_seen {
            self.changes_seen = changes;
            self.has_news = true;
        }
        let problems = self.problems_ended_by(at);
        if problems > self.problems_seen {
            self.problems_seen = problems;
            self.log_all_views(at);
        }
        let problem = Arc::clone(self.problem_at(at));
        self.holders.judge_by(&problem);
        if !self.views_are_local {
            let leading = self.views.leading();
            self.holders.update(leading.map(|held| held.view));
            if leading.is_some_and(|held| held.nodes > self.live / 2) {
                self.look_at_all(at, SAMPLE_STEPS, decide)?;
            }
        } else if self.has_news {
            let holdings = Holdings::of(&problem, self.views_of(problem.container.nodes()));
            self.holders.show(&holdings);
        }
        let agreement = f64::from(self.views.agreeing()) / f64::from(self.live.max(1));
        let sample = TakenSample {
            at,
            agreement: (!self.views_are_local).then_some(agreement),
            views: self.views.distinct(),
            leading: Arc::clone(&self.holders.leading),
            is_up: self.is_up(&self.holders.leading.stitching, at),
            messages: traffic.sent,
            bytes: traffic.bytes,
            in_flight: traffic.in_flight(),
        };
        if self.recoveries.are_needed() {
            let is_agreed = sample.agreement.is_none_or(|share| share == 1.0);
            // Partitions that never heal agree each by itself, but may contradict each other.
            let mut is_split = || self.split_brain.as_mut().is_some_and(|it| it.is_split(at));
            let view = &sample.leading.stitching;
            let agreed = is_agreed.then(|| (view, sample.is_valid() && !is_split()));
            self.recoveries.observe(at, agreed);
        }
        let is_news = std::mem::take(&mut self.has_news);
        self.samples.push(sample, traffic.peak_in_flight, is_news);
        Ok(())
    }

    /// Whether all nodes and links that a stitching uses are up.
    fn is_up(&self, stitching: &Stitching, at: Nanos) -> bool {
        let paths = || stitching.paths().values();
        let holders = stitching.stitches().map(|(_, holder)| holder);
        let mut nodes = holders.chain(paths().flat_map(|path| path.nodes.iter().copied()));
        (self.faults_seen == 0 || nodes.all(|node| self.nodes[node.index()].is_up()))
            && !paths().any(|path| self.cuts.interrupt(path, at))
    }

    /// Logs the views of the watched nodes again, since they may be worth something else in a new
    /// problem.
    fn log_all_views(&mut self, at: Nanos) {
        for (node, tracked) in self.instance.container.nodes().zip(&self.nodes) {
            if tracked.is_watched {
                self.log.push(at, node, tracked.view.clone());
            }
        }
        self.log.end_sample(at);
    }

    /// Those of some nodes that are up, each with its view as of the last sample.
    fn views_of(
        &self,
        nodes: impl IntoIterator<Item = ContainerId>,
    ) -> impl Iterator<Item = (ContainerId, &Stitching)> {
        let nodes = nodes.into_iter();
        nodes.filter_map(|node| Some((node, self.nodes[node.index()].stitching()?)))
    }

    /// Decides the views of changed nodes until `steps` search steps are spent. Nodes whose state
    /// is still undecided keep their old view until the next sample. The interval then grows, as
    /// it does once the budget of the run is spent, so that passing views do not dominate it.
    fn look(&mut self, at: Nanos, steps: u64, decide: Decide<'_>) -> Result<(), RuntimeError> {
        // The order in which changes were reported depends on how the run is divided, and must not
        // decide which nodes are left for the next sample.
        self.changed.sort_unstable();
        self.changed_unwatched.sort_unstable();

        let state = |node: ContainerId| ChangedState {
            node,
            fingerprint: self.nodes[node.index()].fingerprint,
        };
        let states: Vec<_> = self
            .changed
            .drain(..)
            .chain(self.changed_unwatched.drain(..))
            .map(state)
            .collect();
        let mut spent = 0;
        for (position, &ChangedState { node, fingerprint }) in states.iter().enumerate() {
            if !self.decisions.contains_key(&fingerprint) {
                if spent > steps {
                    self.list(node);
                    continue;
                }
                if self.decisions.len() >= MAX_DECISIONS {
                    self.decisions.clear();
                }
                let decision = decide(&states[position..])?;
                spent += decision.steps;
                self.judged_in_interval += decision.stitching.entries().len();
                let last = self.nodes[node.index()].view.as_ref();
                let last = last.expect("nodes that are down are not sampled");
                let view = last.followed_by(decision, &self.instance);
                self.decisions.insert(fingerprint, Arc::new(view));
            }
            let view = Arc::clone(&self.decisions[&fingerprint]);
            let tracked = &mut self.nodes[node.index()];
            tracked.is_unsure = view.is_unsure;
            tracked.is_changed = false;
            let is_judged = tracked.is_judged;
            if self.set_view(at, node, Some(view)) && is_judged {
                self.last_view_change = self
                    .last_view_change
                    .max(self.nodes[node.index()].changed_at);
                self.view_changes += 1;
            }
        }
        self.log.end_sample(at);
        self.steps += spent;
        let is_over_budget = spent > 0 && self.steps > self.budget();
        if self.has_changes() || is_over_budget || self.judged_in_interval > JUDGED_PER_INTERVAL {
            self.judged_in_interval = 0;
            // One decision may take many times the steps of a sample.
            let factor = if spent > 4 * SAMPLE_STEPS { 4 } else { 2 };
            self.samples.interval = (self.samples.interval * factor).max(GRID);
        }
        Ok(())
    }

    /// The search steps that passing views may have taken by now.
    fn budget(&self) -> u64 {
        let disruptions = (self.changes_seen + self.faults_seen) as u64;
        PASSING_STEPS
            + self.counted_messages * STEPS_PER_MESSAGE
            + disruptions * STEPS_PER_DISRUPTION
    }

    /// From now on, looks at all nodes of a very large container.
    fn look_at_all(
        &mut self,
        at: Nanos,
        steps: u64,
        decide: Decide<'_>,
    ) -> Result<(), RuntimeError> {
        if self.covers_unwatched || self.nodes.len() <= MAX_WATCHED {
            return Ok(());
        }
        let is_missing = |node: &ContainerId| {
            self.nodes[node.index()].is_changed && !self.nodes[node.index()].is_watched
        };
        self.changed_unwatched = self.instance.container.nodes().filter(is_missing).collect();
        self.covers_unwatched = true;
        self.look(at, steps, decide)
    }
}

/// For each node, the component in which its agreement is measured. A node that is down at the end
/// is in none, so it counts for that of the nearest survivor while it is up.
fn nearest_components(container: &Container, judged: &Components) -> Vec<u32> {
    let mut components: Vec<_> = container.nodes().map(|node| judged.of(node)).collect();
    if judged.nodes() < container.len() {
        let mut reached: VecDeque<_> = judged.all().iter().flatten().copied().collect();
        while let Some(node) = reached.pop_front() {
            for neighbour in container.neighbours(node) {
                if components[neighbour.index()].is_none() {
                    components[neighbour.index()] = components[node.index()];
                    reached.push_back(*neighbour);
                }
            }
        }
    }
    let without_survivors = judged.all().len();
    components
        .into_iter()
        .map(|component| component.unwrap_or(without_survivors) as u32)
        .collect()
}

//! Tracks which nodes hold which view, and samples the time series of a run.
//!
//! ```text
//! runtime ── ViewChange ──▶ Tracker ── sample ──▶ decide the views of changed nodes ──▶ count them ── finish ──▶ Outcome
//! ```
//!
//! Memory stays bounded however long the run is. Equal states are decided once. Equal views are
//! counted, not stored per node. Agreement is computed at the end, from the recorded counts.
//!
//! In a very large container, the time series follows a fixed random selection, the *watched*
//! nodes. But the result, and the time of the last view change, must cover all nodes. While few
//! nodes agree, views change so fast that counting them all would cost much and show little. So
//! samples cover all nodes once more than half of the watched ones hold the same view, and at the
//! end at the latest.

mod holders;
mod samples;
#[cfg(test)]
mod tests;
mod views;

use std::collections::VecDeque;
use std::sync::Arc;

use huddle_agent::Decision;
use huddle_problem::model::{Components, ContainerId, Credits, Instance, Stitching};
use huddle_problem::outcome::{ComponentOutcome, Outcome, Placed, RequestOutcome, Sample, Verdict};
use huddle_problem::plan::Nanos;
use huddle_problem::random::mix;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use self::holders::Holders;
pub use self::samples::GRID;
use self::samples::Samples;
use self::views::{View, Views, hash_of};
use crate::ending::{Ended, Ending};
use crate::error::RuntimeError;
use crate::faults::FaultTimeline;
use crate::follow::RequestSnapshot;
use crate::traffic::Traffic;

/// Most decisions cached by fingerprint.
pub const MAX_DECISIONS: usize = 200_000;

/// Search steps for the decisions of one sample. Only the last decision may exceed them.
pub const SAMPLE_STEPS: u64 = 2_000_000;

/// The same for the sample at the end of a run, for each component.
const FINAL_STEPS: u64 = 20_000_000;

/// This many decisions may take all steps of a sample before samples become rarer. Together they
/// take some seconds.
const MAX_COSTLY: u32 = 100;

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
    /// Its view when it was last sampled; `None` if it is down, or not judged.
    view: Option<Arc<Decision>>,
    fingerprint: u64,
    /// When its state last changed.
    changed_at: Nanos,
    /// Whether it did so since it was sampled.
    is_changed: bool,
    /// The component in which it is judged.
    component: u32,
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
pub struct Tracker {
    instance: Arc<Instance>,
    /// The problems before that one that have not ended yet, each with its end.
    earlier: VecDeque<(Nanos, Arc<Instance>)>,
    judged: Components,
    nodes: Vec<TrackedNode>,
    /// Number of watched nodes that are up.
    live: u32,
    /// The views of the watched nodes.
    views: Views,
    /// Whether only some nodes are watched, and samples cover the others, too.
    covers_unwatched: bool,
    /// The nodes that the next sample looks at: those that are watched, and the others.
    changed: Vec<ContainerId>,
    changed_unwatched: Vec<ContainerId>,
    /// When links between components fail for good, from the next such moment on.
    splits: VecDeque<Nanos>,
    /// Whether a phase has ended since the last sample, so that other views may count now.
    is_new_phase: bool,
    decisions: FxHashMap<u64, Arc<Decision>>,
    /// How many decisions took all steps of a sample.
    costly: u32,
    holders: Holders,
    samples: Samples,
    last_view_change: Nanos,
    view_changes: u64,
}

impl Tracker {
    /// A tracker for nodes that have not started yet, so that their views are empty. Nodes that are
    /// not judged, because they are down at the end, are ignored throughout. `instance` defines the
    /// welfare.
    pub fn new(instance: &Arc<Instance>, judged: Components) -> Self {
        let count = judged.nodes();
        let bound =
            (count > MAX_WATCHED).then(|| (u64::MAX / count as u64).saturating_mul(WATCHED));
        let mut nodes = vec![TrackedNode::default(); instance.container.len()];
        let mut views = Views::new(instance);
        let mut sizes = Vec::new();
        let empty = empty_view(instance);
        for (component, members) in (0..).zip(judged.all()) {
            let mut size = 0;
            for node in members {
                let is_watched = bound.is_none_or(|bound| mix(u64::from(node.0) ^ WATCH) < bound);
                let view = Some(Arc::clone(&empty));
                nodes[node.index()] = TrackedNode {
                    view,
                    component,
                    is_judged: true,
                    is_watched,
                    ..TrackedNode::default()
                };
                size += u32::from(is_watched);
            }
            views.count(&empty.stitching, component, size as i32);
            sizes.push(size);
        }
        Self {
            instance: Arc::clone(instance),
            earlier: VecDeque::new(),
            judged,
            nodes,
            live: sizes.iter().sum(),
            samples: Samples::new(instance.container.len(), sizes, hash_of(&empty.stitching)),
            views,
            covers_unwatched: false,
            changed: Vec::new(),
            changed_unwatched: Vec::new(),
            splits: VecDeque::new(),
            is_new_phase: false,
            decisions: FxHashMap::default(),
            costly: 0,
            holders: Holders::new(&instance.request, instance.request.len()),
            last_view_change: 0,
            view_changes: 0,
        }
    }

    /// The same for a run whose problem and links may change before it ends, at `end` at the
    /// latest.
    #[must_use]
    pub fn changing(self, faults: &FaultTimeline, end: Nanos) -> Self {
        let problems = faults.problems();
        let earlier = faults
            .problem_changes()
            .iter()
            .copied()
            .zip(problems.iter().cloned());
        let earlier = earlier.take_while(|(at, _)| *at <= end).collect();
        let holders = Holders::new(&problems[0].request, self.instance.request.len());
        Self {
            holders,
            earlier,
            splits: faults.splits(end).into(),
            ..self
        }
    }

    /// The problem at a moment, if it is not yet the last one.
    fn earlier_at(&self, at: Nanos) -> Option<&Instance> {
        self.earlier
            .iter()
            .find(|(until, _)| at < *until)
            .map(|(_, problem)| &**problem)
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
        self.pass_time(at);
        if !matches!(change, ViewChange::State(_)) {
            self.end_phase();
        }
        match change {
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
                self.set_view(node, None);
                self.live -= u32::from(is_watched);
                if is_changed {
                    self.changed.retain(|changed| *changed != node);
                    self.changed_unwatched.retain(|changed| *changed != node);
                }
            }
            ViewChange::Back(fingerprint) if is_judged && !is_up => {
                self.set_view(node, Some(empty_view(&self.instance)));
                if is_watched {
                    self.live += 1;
                    self.last_view_change = self.last_view_change.max(at);
                }
                self.enter(at, node, ViewChange::State(fingerprint));
            }
            _ => {}
        }
    }

    /// Takes note of what has happened to the problem and to links until a moment.
    fn pass_time(&mut self, at: Nanos) {
        while self
            .earlier
            .pop_front_if(|(until, _)| *until <= at)
            .is_some()
        {
            self.holders.change(
                &self
                    .earlier
                    .front()
                    .map_or(&self.instance, |(_, problem)| problem)
                    .request,
            );
            self.end_phase();
        }
        while self.splits.pop_front_if(|split| *split <= at).is_some() {
            self.end_phase();
        }
    }

    /// What most nodes have settled on counts, before nodes crash or return, the container splits,
    /// or the problem changes.
    fn end_phase(&mut self) {
        self.samples.end_phase(|| self.views.leading_hashes());
        self.is_new_phase = true;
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
    fn set_view(&mut self, node: ContainerId, view: Option<Arc<Decision>>) -> bool {
        let tracked = &mut self.nodes[node.index()];
        let before = std::mem::replace(&mut tracked.view, view);
        let before = before.as_ref().map(|view| &view.stitching);
        let after = tracked.stitching();
        let is_changed = before != after;
        if is_changed && tracked.is_watched {
            self.holders.replace(before, after);
            for (view, change) in after
                .map(|view| (view, 1))
                .into_iter()
                .chain(before.map(|view| (view, -1)))
            {
                let holders = self.views.count(view, tracked.component, change);
                self.samples
                    .count(tracked.component, hash_of(view), holders);
            }
        }
        is_changed
    }

    /// Whether to sample between the last event, at `now`, and the next one. That is so if
    /// something changed and time passes a multiple of the interval.
    pub fn is_due(&self, now: Nanos, next: Nanos) -> bool {
        let is_split = self.splits.front().is_some_and(|split| *split <= now);
        (self.has_changes() || self.is_new_phase || is_split) && next >= self.next_due(now)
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

    /// The holder of each request node as of the last sample: the container node that most views
    /// name.
    pub fn holders(&self) -> &[Option<ContainerId>] {
        &self.holders.present
    }

    /// Number of view changes that samples have found.
    pub fn view_changes(&self) -> u64 {
        self.view_changes
    }

    /// The state of the run: views as of the last sample, messages as of now.
    pub fn glimpse(&self, at: Nanos, traffic: Traffic) -> RequestSnapshot {
        let (welfare, stitched, _) = self.views.leading(self.earlier_at(at));
        let leading = self.views.leading_by_component().into_values();
        let agreeing = leading
            .filter(|(view, _)| view.stitching.stitched() > 0)
            .map(|(_, count)| count)
            .sum();
        let live = self.live;
        let holders = self.holders().to_vec();
        RequestSnapshot {
            at,
            live,
            agreeing,
            welfare,
            stitched,
            holders,
            traffic,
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
        self.pass_time(at);
        self.look(SAMPLE_STEPS, decide)?;
        self.is_new_phase = false;
        self.holders.settle();
        let (welfare, stitched, leading) = self.views.leading(self.earlier_at(at));
        if stitched > 0 && leading > self.live / 2 {
            self.look_at_all(SAMPLE_STEPS, decide)?;
        }
        let sample = Sample {
            at,
            agreement: 0.0,
            views: self.views.distinct(),
            welfare,
            stitched,
            messages: traffic.sent,
            bytes: traffic.bytes,
            in_flight: traffic.in_flight(),
            holders: self.holders.present.clone(),
            reassignments: self.holders.reassignments.clone(),
        };
        self.samples.push(sample, traffic.most_in_flight, self.live);
        Ok(())
    }

    /// Decides the views of changed nodes until `steps` search steps are spent. Nodes whose state
    /// is still undecided keep their old view until the next sample. The interval then doubles, as
    /// it does after many costly decisions, so that they do not dominate a run.
    fn look(&mut self, steps: u64, decide: Decide<'_>) -> Result<(), RuntimeError> {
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
        let costly_before = self.costly;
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
                self.costly += u32::from(decision.steps >= SAMPLE_STEPS);
                self.decisions.insert(fingerprint, Arc::new(decision));
            }
            let decision = Arc::clone(&self.decisions[&fingerprint]);
            let tracked = &mut self.nodes[node.index()];
            tracked.is_unsure = decision.budget_exhausted;
            tracked.is_changed = false;
            if self.set_view(node, Some(decision)) {
                self.last_view_change = self
                    .last_view_change
                    .max(self.nodes[node.index()].changed_at);
                self.view_changes += 1;
            }
        }
        if self.has_changes() || self.costly > costly_before.max(MAX_COSTLY) {
            self.samples.interval = (self.samples.interval * 2).max(GRID);
        }
        Ok(())
    }

    /// From now on, looks at all nodes of a very large container.
    fn look_at_all(&mut self, steps: u64, decide: Decide<'_>) -> Result<(), RuntimeError> {
        if self.covers_unwatched || self.judged.nodes() <= MAX_WATCHED {
            return Ok(());
        }
        let is_missing = |node: &ContainerId| {
            self.nodes[node.index()].is_changed && !self.nodes[node.index()].is_watched
        };
        self.changed_unwatched = self.instance.container.nodes().filter(is_missing).collect();
        self.covers_unwatched = true;
        self.look(steps, decide)
    }

    /// Takes the last sample and computes the outcome of the run.
    ///
    /// # Errors
    /// Those of `decide`.
    pub fn finish(mut self, ended: Ended, decide: Decide<'_>) -> Result<Outcome, RuntimeError> {
        let Ended {
            ending,
            at,
            traffic,
            footprints,
            cycle,
            warnings,
        } = ended;
        let steps = FINAL_STEPS.saturating_mul(self.judged.all().len().max(1) as u64);
        self.look_at_all(steps, decide)?;
        if self.has_changes() || self.samples.last_at() != Some(at) {
            self.look(steps, decide)?;
            // If even this budget is too small, some nodes are left with an outdated view.
            for node in self.changed.iter().chain(&self.changed_unwatched) {
                self.nodes[node.index()].is_unsure = true;
            }
            self.sample(at, traffic, decide)?;
        }
        let (components, live): (Vec<ComponentOutcome>, Vec<usize>) =
            self.components().into_iter().unzip();
        let agreed: f64 = components
            .iter()
            .zip(&live)
            .map(|(component, live)| component.agreement * *live as f64)
            .sum();
        let agreement = agreed / live.iter().sum::<usize>().max(1) as f64;
        self.samples.end_phase(|| {
            (0..)
                .zip(&components)
                .map(|(number, component)| (number, hash_of(&component.stitching)))
                .collect()
        });
        let mut time_series = self.samples.time_series();
        if let Some(last) = time_series
            .samples
            .last_mut()
            .filter(|_| self.covers_unwatched)
        {
            last.agreement = agreement;
            time_series.watched = Some(self.live as usize);
        }
        let is_any_left = !components.is_empty() || self.nodes.is_empty();
        let verdict = match ending {
            Ending::Silent
                if is_any_left
                    && components
                        .iter()
                        .all(|component| component.agreement == 1.0) =>
            {
                Verdict::Converged
            }
            Ending::Silent => Verdict::Disagreement,
            Ending::Oscillating => Verdict::Oscillating,
            Ending::Limit | Ending::Cancelled => Verdict::Exhausted,
        };
        let rank = |position: &usize| {
            components[*position]
                .stitching
                .rank(components[*position].welfare)
        };
        let request = RequestOutcome {
            problem: self.instance,
            headline: (0..components.len()).min_by_key(rank).unwrap_or(0),
            components,
            hops: traffic.hops,
            reassignments: self
                .holders
                .are_counted
                .then(|| self.holders.reassignments.iter().sum()),
            agreement,
            converged_at: (verdict == Verdict::Converged).then_some(self.last_view_change),
            quiescent_at: (ending == Ending::Silent).then_some(at),
            retained_max: footprints.bids_max,
            retention_capped: footprints.capped,
            ceiling_budget_exhausted: footprints.pruning_incomplete,
            decision_budget_exhausted: self.nodes.iter().any(|node| node.is_unsure),
            cycle,
            time_series,
        };
        Ok(Outcome {
            verdict,
            partial: ending == Ending::Cancelled,
            ended_at: at,
            messages: traffic.sent,
            delivered: traffic.delivered,
            lost: traffic.lost,
            doubled: traffic.doubled,
            bytes: traffic.bytes,
            placed: Placed::Request(Box::new(request)),
            bytes_per_node: footprints.bytes as f64 / footprints.agents.max(1) as f64,
            warnings,
        })
    }

    /// For each component, the view that most of its nodes hold, and how many of its nodes are up.
    fn components(&self) -> Vec<(ComponentOutcome, usize)> {
        let mut views = Views::new(&self.instance);
        for equal in self
            .nodes
            .chunk_by(|a, b| (a.component, &a.view) == (b.component, &b.view))
        {
            if let Some(view) = equal[0].stitching() {
                views.count(view, equal[0].component, equal.len() as i32);
            }
        }
        let leading = views.leading_by_component();
        let outcome = |(component, members): (u32, &Vec<ContainerId>)| {
            let (view, count): (Option<&View>, _) = leading.get(&component).copied().unzip();
            let live = members
                .iter()
                .filter(|node| self.nodes[node.index()].is_up())
                .count();
            let outcome = ComponentOutcome {
                lowest: members[0],
                nodes: members.len(),
                stitching: view.map_or_else(
                    || Stitching::empty(self.instance.request.len()),
                    |it| it.stitching.clone(),
                ),
                welfare: view.map_or_else(Credits::default, |view| view.welfare),
                agreement: f64::from(count.unwrap_or(0)) / live.max(1) as f64,
            };
            (outcome, live)
        };
        (0..).zip(self.judged.all()).map(outcome).collect()
    }
}

/// The view of a node that has not started yet.
fn empty_view(instance: &Instance) -> Arc<Decision> {
    Arc::new(Decision::of(Stitching::empty(instance.request.len())))
}

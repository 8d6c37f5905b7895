//! How explored runs end: the view of each node when nothing is pending.

use std::collections::BTreeMap;

use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{Components, Container, Stitching};
use huddle_problem::plan::Plan;
use huddle_protocol::{AnyStrategy, Inspect, Strategy};
use indexmap::IndexMap;
use rustc_hash::FxHashMap;

use super::agents::Rules;
use super::graph::StateId;
use super::local::LocalState;
use super::prices::Quote;
use super::{Conclusion, FinalViews, IntactEnd};
use huddle_runtime::schedule::{Replay, Step};

/// The most outcomes that a result lists for the same surviving nodes.
const MAX_SHOWN: usize = 5;

/// The view of each node, as a position among all views; `None` if the node crashed and did not
/// restart.
pub type Views = Vec<Option<usize>>;

/// The first run found among the shortest to an end.
#[derive(Clone)]
pub struct Ending {
    pub views: Views,
    /// Number of events of the whole run. Of a random schedule, its index.
    pub cost: u64,
    /// A state of the graph, and the steps from there.
    pub state: StateId,
    pub steps: Vec<Step>,
}

/// The run to an end in which no node is gone.
pub struct Witness {
    pub ending: Ending,
    /// Is made once no shorter run can be found.
    pub schedule: Option<Replay>,
}

/// The ends found so far.
#[derive(Default)]
pub struct Endings {
    stitchings: Vec<Stitching>,
    of_fingerprint: FxHashMap<u64, usize>,
    /// In the order in which they were found.
    pub found: IndexMap<Views, Ending>,
    /// Those in which no node is gone, told apart by their quotes too.
    pub intact: IndexMap<(Views, Vec<Quote>), Witness>,
    /// Whether a decision used up its search budget.
    pub budget_exhausted: bool,
}

impl Endings {
    /// The view of a node. Equal fingerprints are decided only once.
    pub fn view(&mut self, strategy: &AnyStrategy, local: &LocalState) -> Option<usize> {
        if local.is_down {
            return None;
        }
        let agent = &local.agent.value;
        let fingerprint = strategy.fingerprint(agent);
        if let Some(view) = self.of_fingerprint.get(&fingerprint) {
            return Some(*view);
        }
        let decision = strategy.decide(&strategy.snapshot(agent));
        self.budget_exhausted |= decision.is_budget_exhausted();
        let known = self
            .stitchings
            .iter()
            .position(|known| *known == decision.stitching);
        let view = known.unwrap_or_else(|| {
            self.stitchings.push(decision.stitching);
            self.stitchings.len() - 1
        });
        self.of_fingerprint.insert(fingerprint, view);
        Some(view)
    }

    /// Records an end of these nodes, unless a run to it is known that costs no more.
    pub fn record<'l>(&mut self, ending: Ending, nodes: impl Iterator<Item = &'l LocalState>) {
        if let Some(quotes) = self.quotes(&ending.views, nodes) {
            let key = (ending.views.clone(), quotes);
            let is_better =
                |known: &Witness| known.schedule.is_none() && ending.cost < known.ending.cost;
            if self.intact.get(&key).is_none_or(is_better) {
                let witness = Witness {
                    ending: ending.clone(),
                    schedule: None,
                };
                self.intact.insert(key, witness);
            }
        }
        let known = self.found.get(&ending.views);
        if known.is_none_or(|known| ending.cost < known.cost) {
            self.found.insert(ending.views.clone(), ending);
        }
    }

    /// What these nodes have quoted, if they end with these views; `None` if any is gone.
    fn quotes<'l>(
        &self,
        views: &Views,
        nodes: impl Iterator<Item = &'l LocalState>,
    ) -> Option<Vec<Quote>> {
        let mut quotes = Vec::new();
        for (local, view) in nodes.zip(views) {
            let view = &self.stitchings[(*view)?];
            quotes.extend(local.agent.summary.prices.in_view(view));
        }
        Some(quotes)
    }

    /// Takes the ends in which no node is gone, those of short runs first.
    pub fn take_intact(&mut self) -> Vec<IntactEnd> {
        let intact = std::mem::take(&mut self.intact).into_iter();
        let ends = intact.map(|((views, quotes), witness)| IntactEnd {
            views: self.end(&views),
            quotes,
            schedule: witness.schedule,
        });
        let steps = |end: &IntactEnd| end.schedule.as_ref().map(|it| it.steps.len());
        ends.ordered_by_key(steps).collect()
    }

    /// The cheapest counterexample: an end in which connected nodes disagree, or two ends that
    /// differ although the same nodes remain. The last of its ends costs most.
    pub fn counterexample(&self, rules: &Rules<'_>) -> Option<(Conclusion, Vec<Ending>)> {
        let has_parts = has_parts(rules.strategy, rules.plan);
        let disagrees = |end: &&Ending| {
            if has_parts {
                let parts = self.end(&end.views).holdings(&rules.plan.instance);
                return parts.iter().any(|part| !part.held_twice.is_empty());
            }
            !rules.strategy.views_are_local() && !agree(rules.container(), &end.views)
        };
        let disagreements = self
            .found
            .values()
            .filter(disagrees)
            .map(|end| (Conclusion::Disagreement, vec![end]));
        if rules.strategy.outcome_may_vary() {
            let is_flawed =
                |end: &&Ending| self.end(&end.views).flaw(&rules.plan.instance).is_some();
            let flawed = self.found.values().filter(is_flawed);
            let flawed = flawed.map(|end| (Conclusion::Violated, vec![end]));
            let all = disagreements.chain(flawed);
            let (conclusion, ends) = all.min_by_key(|(_, ends)| ends[0].cost)?;
            return Some((conclusion, vec![ends[0].clone()]));
        }
        let differ = |one: &Ending, other: &Ending| {
            let holdings = |end: &Ending| self.end(&end.views).holdings(&rules.plan.instance);
            // What such nodes believe of others does not matter.
            !has_parts || holdings(one) != holdings(other)
        };
        let pairs = self.by_nodes_gone().filter_map(|mut ends| {
            ends.order_by_key(|end| end.cost);
            let other = ends[1..].iter().find(|other| differ(ends[0], other))?;
            Some((Conclusion::SeveralOutcomes, vec![ends[0], other]))
        });
        let (conclusion, ends) = disagreements
            .chain(pairs)
            .min_by_key(|(_, ends)| ends[ends.len() - 1].cost)?;
        Some((conclusion, ends.into_iter().cloned().collect()))
    }

    /// The first end for each set of nodes that can be gone, or the first few if outcomes may vary.
    pub fn outcomes(&self, rules: &Rules<'_>) -> Vec<FinalViews> {
        let shown = if rules.strategy.outcome_may_vary() {
            MAX_SHOWN
        } else {
            1
        };
        let ends = self
            .by_nodes_gone()
            .flat_map(|ends| ends.into_iter().take(shown));
        ends.map(|end| self.end(&end.views)).collect()
    }

    pub fn end(&self, views: &Views) -> FinalViews {
        FinalViews {
            views: views
                .iter()
                .map(|view| view.map(|view| self.stitchings[view].clone()))
                .collect(),
        }
    }

    /// The ends, grouped by the nodes that are gone. Those in which all remain come first.
    fn by_nodes_gone(&self) -> impl Iterator<Item = Vec<&Ending>> {
        let mut groups: BTreeMap<Vec<usize>, Vec<&Ending>> = BTreeMap::new();
        for (views, ending) in &self.found {
            let gone = (0..views.len()).filter(|node| views[*node].is_none());
            groups.entry(gone.collect()).or_default().push(ending);
        }
        groups.into_values()
    }
}

/// Whether the ends of a strategy are judged by what its nodes hold, and not by their views.
pub fn has_parts(strategy: &AnyStrategy, plan: &Plan) -> bool {
    // Several nodes may fill a standing role.
    strategy.views_are_local() && plan.work.is_one_request()
}

/// Whether the remaining nodes agree on one view in each component that they form.
pub fn agree(container: &Container, views: &Views) -> bool {
    let left = Components::survivors(container, |node| views[node.index()].is_some(), |_| true);
    left.all().iter().all(|nodes| {
        nodes
            .iter()
            .all(|node| views[node.index()] == views[nodes[0].index()])
    })
}

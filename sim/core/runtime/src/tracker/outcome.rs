//! The end of the run of a request: the last views, the verdict on them, and what the nodes hold.

use huddle_problem::model::{ContainerId, Gap, Stitching};
use huddle_problem::outcome::{ComponentOutcome, Holdings, Outcome, RequestOutcome, Verdict};

use super::recovery::Agreement;
use super::views::Views;
use super::{Decide, TrackedNode, ViewTracker};
use crate::ending::{Ended, Ending};
use crate::error::RuntimeError;

/// Search steps for the decisions of the sample at the end of a run, for each component.
const FINAL_STEPS: u64 = 10 * 20_000_000;

const SAMPLED: &str = "To search every passing view would take too long, so views were sampled. The \
                       time of convergence may be too late, and reassignments may be missing.";

/// What the nodes of a component believe at the end.
struct Belief {
    leading_view: Stitching,
    /// How many nodes have that view.
    agreeing: usize,
    /// How many are up.
    live: usize,
}

impl ViewTracker {
    /// Takes the last sample and computes the outcome of the run.
    ///
    /// # Errors
    /// Those of `decide`.
    pub fn finish(mut self, mut ended: Ended, decide: Decide<'_>) -> Result<Outcome, RuntimeError> {
        let Ended {
            ending,
            at,
            traffic,
            footprints,
            ..
        } = ended;
        let steps = FINAL_STEPS.saturating_mul(self.judged.all().len().max(1) as u64);
        self.look_at_all(at, steps, decide)?;
        if self.has_changes() || self.has_news || self.samples.last_at() != Some(at) {
            self.look(at, steps, decide)?;
            self.sample(at, traffic, decide)?;
        }
        // If even this budget is too small, some nodes are left with an outdated view.
        let is_checked = !self.has_changes();
        for node in self.changed.iter().chain(&self.changed_unwatched) {
            self.nodes[node.index()].is_unsure = true;
        }

        let beliefs = self.beliefs();
        let agreeing: usize = beliefs.iter().map(|belief| belief.agreeing).sum();
        let live: usize = beliefs.iter().map(|belief| belief.live).sum();
        let agreement = self.agreement(agreeing, live);
        let holdings_of = |nodes: &mut dyn Iterator<Item = ContainerId>| {
            let views = self.views_of(nodes).map(|(node, own)| {
                let leading = self.judged.of(node).map(|it| &beliefs[it].leading_view);
                match leading {
                    Some(leading) if !is_checked && !self.views_are_local => (node, leading),
                    _ => (node, own),
                }
            });
            Holdings::of(&self.instance, views)
        };
        let holdings = holdings_of(&mut self.instance.container.nodes());
        let mut is_agreed = !beliefs.is_empty() || self.nodes.is_empty();
        let mut components = Vec::with_capacity(beliefs.len());
        for (members, belief) in self.judged.all().iter().zip(&beliefs) {
            let own = holdings_of(&mut members.iter().copied());
            is_agreed &= if self.views_are_local {
                own.held_twice.is_empty()
            } else {
                belief.live > 0 && belief.agreeing == belief.live
            };
            components.push(ComponentOutcome {
                lowest: members[0],
                nodes: members.len(),
                stitching: own.stitching,
                welfare: own.welfare,
                leading_view: belief.leading_view.clone(),
                agreement: self.agreement(belief.agreeing, belief.live),
            });
        }

        let verdict = match ending {
            Ending::Quiescent if is_agreed => Verdict::Converged,
            Ending::Quiescent => Verdict::Disagreement,
            Ending::Oscillating => Verdict::Oscillating,
            Ending::Limit | Ending::Undelivered | Ending::Cancelled => Verdict::Exhausted,
        };
        let converged_at = (verdict == Verdict::Converged).then_some(self.last_view_change);
        if converged_at.is_some() && self.samples.has_become_coarse() {
            ended.warnings.push(SAMPLED.to_owned());
        }
        self.add_messages(at, traffic.sent);
        let mut time_series = self.time_series(at);
        // Only now is it known whether an empty view is a result, and what the nodes that are not
        // watched ended with.
        let settled_at = converged_at.unwrap_or(at);
        for sample in &mut time_series.samples {
            if sample.at >= settled_at {
                sample.agreement = agreement;
            }
        }
        // A bound is for the bids that a node holds. It says something about the problem only if
        // these are all that matter, and are the true credits.
        let is_truthful = ended.run.plan.bidding.bid.is_none();
        let has_all_bids = !footprints.capped && !self.may_miss_bids && is_truthful;
        let gap = if converged_at.is_some() && is_checked && has_all_bids {
            self.gap(&holdings, &components)
        } else {
            None
        };
        let last_agreement = converged_at.map(|since| Agreement {
            since,
            is_valid: time_series.samples.last().is_some_and(|it| it.is_valid)
                && holdings.held_twice.is_empty(),
        });
        let split_brain = self.split_brain.map(|meter| meter.finish(at));
        let request = RequestOutcome {
            problem: self.instance,
            holdings,
            is_checked,
            components,
            hops: traffic.hops,
            reassignments: self.holders.leading.reassignments.iter().sum(),
            agreement,
            converged_at,
            quiescent_at: (ending == Ending::Quiescent).then_some(at),
            retained_max: footprints.bids_max,
            retention_capped: footprints.capped,
            decision_budget_exhausted: self
                .nodes
                .iter()
                .any(|node| node.is_judged && node.is_unsure),
            gap,
            cycle: ended.cycle.take(),
            recoveries: self.recoveries.finish(at, last_agreement),
            split_brain: split_brain.unwrap_or_default(),
            time_series,
        };
        Ok(Outcome {
            request: Some(Box::new(request)),
            ..ended.into_outcome(verdict)
        })
    }

    fn agreement(&self, agreeing: usize, live: usize) -> Option<f64> {
        (!self.views_are_local).then(|| agreeing as f64 / live.max(1) as f64)
    }

    /// The bound that nodes have found for the holdings. They can only have one for their own view.
    fn gap(&self, holdings: &Holdings, components: &[ComponentOutcome]) -> Option<Gap> {
        let component = components
            .iter()
            .find(|component| component.leading_view == holdings.stitching)?;
        let gap = self.nodes[component.lowest.index()].view.as_ref()?.gap?;
        holdings
            .violations(&self.instance)
            .is_empty()
            .then_some(gap)
    }

    /// What each component believes.
    fn beliefs(&self) -> Vec<Belief> {
        let mut views = Views::new(&self.instance, self.judged.all().len());
        let is_alike = |one: &TrackedNode, other: &TrackedNode| {
            (one.is_judged, one.component, &one.view)
                == (other.is_judged, other.component, &other.view)
        };
        for alike in self.nodes.chunk_by(is_alike) {
            if alike[0].is_judged
                && let Some(view) = &alike[0].view
            {
                views.count(view, alike[0].component, alike.len() as i32);
            }
        }
        let leading = views.most_common_by_component();
        let belief = |(component, members): (u32, &Vec<ContainerId>)| {
            let held = leading.get(&component);
            Belief {
                leading_view: held.map_or_else(
                    || Stitching::empty(self.instance.request.len()),
                    |held| held.view.stitching.clone(),
                ),
                agreeing: held.map_or(0, |held| held.nodes as usize),
                live: self.views_of(members.iter().copied()).count(),
            }
        };
        (0..).zip(self.judged.all()).map(belief).collect()
    }
}

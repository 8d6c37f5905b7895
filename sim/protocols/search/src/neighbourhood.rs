//! Large neighbourhood search: frees some copies of the incumbent, and places them anew by branch
//! and bound. See P. Shaw, "Using constraint programming and local search methods to solve vehicle
//! routing problems", CP 1998.
//!
//! Depth-first search in a large tree never returns to its first decisions. This does.

use huddle_model::order::OrderSlice;
use huddle_model::random::{combine, unit};

use crate::assignment::Assignment;
use crate::branch::Branch;
use crate::budget::Budget;
use crate::component::{Component, OfferId};
use crate::incumbent::Incumbent;
use crate::prove::{Stage, Tree};

/// A neighbourhood may take this many steps, and some more in a large problem.
const MIN_STEPS: u64 = 100_000;

/// A series of neighbourhoods. Their size adapts to what can be searched quickly.
pub struct Neighbourhoods<'c> {
    component: &'c Component<'c>,
    stage: Stage,
    /// The branch in which everything is open, with good prices.
    root: Branch,
    /// By offer, the reduced cost of the best other choice for its task, less its own.
    regrets: Vec<f64>,
    /// The number of copies to free.
    size: usize,
    /// The number of neighbourhoods so far, which seeds the random choices of the next.
    round: u64,
}

impl<'c> Neighbourhoods<'c> {
    /// The relaxation of `root` must have been evaluated.
    pub fn new(component: &'c Component<'c>, root: Branch, stage: Stage) -> Self {
        let mut regrets = vec![0.0; component.offers.len()];
        for open in &root.open {
            let candidates = root.candidates_of(open);
            let left_out = (!open.is_needed).then_some(open.loss_if_left_out);
            let mut losses: Vec<f64> = candidates
                .iter()
                .map(|it| it.loss)
                .chain(left_out)
                .collect();
            losses.order_by(f64::total_cmp);
            let second = losses.get(1).copied().unwrap_or(f64::MAX);
            for candidate in candidates {
                let other = if candidate.loss == losses[0] {
                    second
                } else {
                    losses[0]
                };
                regrets[candidate.offer] = other - candidate.loss;
            }
        }
        Self {
            component,
            stage,
            root,
            regrets,
            size: 8,
            round: 0,
        }
    }

    /// Searches neighbourhoods until the budget is exhausted.
    pub fn explore(&mut self, incumbent: &mut Incumbent, budget: &mut Budget) {
        while !budget.is_exhausted() {
            self.round += 1;
            let mut tree = self.next_tree(incumbent, budget);
            let steps = MIN_STEPS + 10 * self.root.candidates.len() as u64;
            if budget.lend(steps, |budget| tree.explore(incumbent, budget)) {
                self.size = (self.size + 1).min(incumbent.offers.len());
            } else {
                self.size = self.size.saturating_sub(1).max(2);
            }
        }
    }

    fn next_tree(&self, incumbent: &Incumbent, budget: &mut Budget) -> Tree<'c> {
        budget.spend(self.root.candidates.len() + 20 * incumbent.offers.len());
        let offers = self.order(&incumbent.offers);
        let kept = &offers[self.size.min(offers.len())..];
        let assignment = Assignment::of(self.component, kept);
        let mut branch = self.root.clone();
        for open in &mut branch.open {
            let placed = self.component.tasks[open.task].copies() - assignment.unplaced(open.task);
            open.copies = open.copies.saturating_sub(placed);
        }
        Tree::new(assignment, branch, self.stage)
    }

    /// Orders the copies of a solution, those to free first. Copies can only trade places with
    /// those that they compete with, so hosts are freed in a random order or, every other round,
    /// rules and edges. Within these, copies that have a good alternative tend to come first.
    fn order(&self, offers: &[OfferId]) -> Vec<OfferId> {
        let component = self.component;
        let random =
            |salt: u64, index: usize| unit(combine(combine(self.round, salt), index as u64));
        let mut by_regret = offers.to_vec();
        by_regret.order_by(|left, right| self.regrets[*left].total_cmp(&self.regrets[*right]));
        let key = |(rank, offer): (usize, OfferId)| {
            let of_host = random(0, component.offers[offer].host);
            let task = component.task_of(offer);
            let of_edges = task.edges.iter().map(|edge| random(3, *edge));
            let of_rules = task.memberships.iter().map(|it| random(1, it.rule));
            let of_rules = of_rules.chain(of_edges);
            let of_group = match of_rules.reduce(|left, right| left * right) {
                Some(of_rules) if self.round.is_multiple_of(2) => of_rules,
                _ => of_host,
            };
            let of_copy = random(2, rank) * rank as f64 / offers.len() as f64;
            (of_group + of_copy / 2.0, offer)
        };
        let mut keyed: Vec<_> = by_regret.into_iter().enumerate().map(key).collect();
        keyed.order_by(|left, right| left.0.total_cmp(&right.0));
        keyed.into_iter().map(|(_, offer)| offer).collect()
    }
}

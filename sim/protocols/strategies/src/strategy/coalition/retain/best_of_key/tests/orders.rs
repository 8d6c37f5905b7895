//! Tries all orders in which ties can take an item's best bid: the definition that counting and
//! covers are compared with.

use huddle_problem::model::ContainerId;
use rustc_hash::FxHashSet;

use crate::strategy::coalition::problem::{AttributeId, Bid, Problem, Symbol};

/// What a tie takes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Target {
    Node(ContainerId),
    Value(AttributeId, Symbol),
}

/// Repeatedly takes the node or a value of the best bid that is left. Each set of targets is tried
/// once.
pub struct Orders<'a> {
    problem: &'a Problem,
    bids: &'a [Bid],
    kept: Vec<bool>,
    node_ties: usize,
    value_ties: Vec<(AttributeId, usize)>,
    forbidden: Vec<Target>,
    seen: FxHashSet<Vec<Target>>,
}

impl<'a> Orders<'a> {
    /// `bids` are rivals, best first; `value_ties` has the number of ties by attribute.
    pub fn new(
        problem: &'a Problem,
        node_ties: usize,
        value_ties: &[(AttributeId, usize)],
        bids: &'a [Bid],
    ) -> Self {
        let kept = vec![false; bids.len()];
        let value_ties = value_ties.to_vec();
        Self {
            problem,
            bids,
            kept,
            node_ties,
            value_ties,
            forbidden: Vec::new(),
            seen: FxHashSet::default(),
        }
    }

    /// By bid, whether some order makes it the best.
    pub fn kept(mut self) -> Vec<bool> {
        self.branch();
        self.kept
    }

    fn branch(&mut self) {
        let Some(best) = self.bids.iter().position(|bid| self.is_allowed(bid)) else {
            return;
        };
        self.kept[best] = true;
        let bid = self.bids[best];
        if self.node_ties > 0 {
            self.node_ties -= 1;
            self.forbid(Target::Node(bid.node));
            self.node_ties += 1;
        }
        for kind in 0..self.value_ties.len() {
            let (attribute, spare) = self.value_ties[kind];
            if spare > 0 {
                self.value_ties[kind].1 -= 1;
                self.forbid(Target::Value(
                    attribute,
                    self.problem.symbol(&bid, attribute),
                ));
                self.value_ties[kind].1 += 1;
            }
        }
    }

    fn forbid(&mut self, target: Target) {
        self.forbidden.push(target);
        let mut set = self.forbidden.clone();
        set.sort_unstable();
        if self.seen.insert(set) {
            self.branch();
        }
        self.forbidden.pop();
    }

    fn is_allowed(&self, bid: &Bid) -> bool {
        self.forbidden.iter().all(|target| match target {
            Target::Node(node) => bid.node != *node,
            Target::Value(attribute, value) => self.problem.symbol(bid, *attribute) != *value,
        })
    }
}

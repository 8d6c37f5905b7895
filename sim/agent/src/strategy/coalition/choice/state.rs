//! The candidates and groups that are still possible at one point of the search.

use itertools::Itertools;

use super::super::problem::{Bid, Constraint};
use super::Contest;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GroupStatus {
    Open,
    Filled,
    LeftOut,
}

/// What is still possible in a contest.
#[derive(Clone)]
pub struct Options<'a> {
    contest: &'a Contest<'a>,
    /// By candidate.
    pub alive: Vec<bool>,
    /// By group.
    pub status: Vec<GroupStatus>,
}

impl<'a> Options<'a> {
    /// All candidates are possible, and all groups have this status.
    pub fn new(contest: &'a Contest<'a>, status: GroupStatus) -> Self {
        Self {
            contest,
            alive: vec![true; contest.candidates.len()],
            status: vec![status; contest.groups.len()],
        }
    }

    /// The status of a slot's group.
    pub fn status_of(&self, slot: usize) -> GroupStatus {
        self.status[self.contest.slots[slot].group]
    }

    /// The candidates left for a slot, best first.
    pub fn candidates_of(&self, slot: usize) -> impl Iterator<Item = usize> {
        self.contest.slots[slot]
            .candidates
            .clone()
            .filter(|candidate| self.alive[*candidate])
    }

    /// The bid that a slot has in every choice, if there is one.
    pub fn settled(&self, slot: usize) -> Option<&'a Bid> {
        let only = self.candidates_of(slot).exactly_one().ok()?;
        (self.status_of(slot) == GroupStatus::Filled).then(|| self.contest.bid(only))
    }

    /// Excludes the candidates of a slot that fail a test.
    pub fn keep(&mut self, slot: usize, passes: impl Fn(&Bid) -> bool) {
        for candidate in self.contest.slots[slot].candidates.clone() {
            self.alive[candidate] = self.alive[candidate] && passes(self.contest.bid(candidate));
        }
    }

    /// Chooses a candidate: fills its group and excludes all candidates that are incompatible with
    /// it.
    pub fn fix(&mut self, candidate: usize) {
        self.require(candidate, Constraint::DifferentNode);
    }

    /// Gives the candidate's slot the node or value that a tie compares, fills its group, and
    /// excludes what is incompatible with that.
    pub fn require(&mut self, candidate: usize, tie: Constraint) {
        let contest = self.contest;
        let problem = self.contest.problem;
        let chosen = contest.bid(candidate);
        let slot = contest.candidates[candidate].slot;
        self.status[contest.slots[slot].group] = GroupStatus::Filled;
        self.keep(slot, |bid| !problem.satisfies(chosen, bid, tie));
        // With the node, all its values are known.
        let is_fixed = tie == Constraint::DifferentNode;
        for (constraint, other) in &problem.items[chosen.item].constraints {
            if let Some(slot) = contest
                .slot_of(*other)
                .filter(|_| is_fixed || *constraint == tie)
            {
                self.keep(slot, |bid| problem.satisfies(chosen, bid, *constraint));
            }
        }
        if is_fixed && problem.capacities.are_limited() {
            let settled = (0..contest.slots.len()).filter_map(|slot| self.settled(slot));
            let on_node = settled
                .filter(|bid| bid.node == chosen.node)
                .copied()
                .collect_vec();
            let fits = |bid: &Bid| {
                bid.node != chosen.node
                    || on_node.contains(bid)
                    || problem.has_capacity(&on_node, bid)
            };
            for slot in 0..contest.slots.len() {
                self.keep(slot, fits);
            }
        }
    }
}

//! Cliques: slots that all need different nodes, or different values of one attribute.
//!
//! The slots of a clique together are worth at most the best assignment of nodes, or values, to
//! them. Slots that exclude each other mostly want the same ones, so this is a far better bound
//! than the sum of each slot's best candidate.

use huddle_problem::model::ContainerId;
use itertools::Itertools;

use super::super::problem::Constraint;
use super::Contest;

/// Slots of which any two have the same tie. Every slot is in exactly one clique, which may have no
/// other slots.
#[derive(Default)]
pub struct Clique {
    /// `None` if the slots only compete for capacity.
    tie: Option<Constraint>,
    /// Ascending.
    pub slots: Vec<usize>,
}

impl Clique {
    /// Whether an assignment to this clique keeps a tie between two slots.
    fn keeps(&self, left: usize, right: usize, constraint: Constraint) -> bool {
        self.tie
            .is_some_and(|tie| constraint == tie || constraint == Constraint::DifferentNode)
            && [left, right]
                .iter()
                .all(|slot| self.slots.binary_search(slot).is_ok())
    }
}

impl<'a> Contest<'a> {
    /// Divides the slots into cliques, the largest first, and lists the ties that remain as
    /// clashes. If capacity is limited, slots without ties compete for capacity; if most nodes have
    /// capacity for one item only, all slots do.
    pub(super) fn form_cliques(&mut self) {
        let mut free = (0..self.slots.len()).collect_vec();
        let capacity = self.capacity_for(&free);
        let alone = self
            .candidates
            .iter()
            .filter(|candidate| capacity(candidate.bid.node) == 1)
            .count();
        let attributes = self
            .slots
            .iter()
            .flat_map(|slot| &self.problem.items[slot.item].nshare);
        let ties = attributes.map(|(attribute, _)| Constraint::DifferentValue(*attribute));
        let ties = ties
            .chain([Constraint::DifferentNode])
            .sorted()
            .dedup()
            .collect_vec();
        while !free.is_empty() {
            let mut clique = self.largest_clique(&ties, &free);
            if self.problem.capacities.are_limited()
                && (clique.slots.len() == 1 || alone * 2 > self.candidates.len())
            {
                clique = Clique {
                    tie: None,
                    slots: free.clone(),
                };
            }
            free.retain(|slot| clique.slots.binary_search(slot).is_err());
            self.set_targets(&clique);
            self.cliques.push(clique);
        }
        for (left, slot) in self.slots.iter().enumerate() {
            for (tie, other) in self.problem.items[slot.item]
                .constraints
                .iter()
                .filter(|(it, _)| it.is_tie())
            {
                let is_clash = |right: &usize| {
                    left < *right && !self.cliques.iter().any(|it| it.keeps(left, *right, *tie))
                };
                self.clashes.extend(
                    self.slot_of(*other)
                        .filter(is_clash)
                        .map(|right| (left, right, *tie)),
                );
            }
        }
    }

    /// Grows a clique from each free slot with every later one that fits, and returns the largest;
    /// of several, the last. So those over values are preferred: slots that differ in a value also
    /// differ in the node.
    fn largest_clique(&self, ties: &[Constraint], free: &[usize]) -> Clique {
        let mut largest = Clique::default();
        for (tie, first) in ties.iter().cartesian_product(0..free.len()) {
            if free.len() - first < largest.slots.len() {
                continue;
            }
            let mut slots: Vec<usize> = Vec::new();
            for slot in &free[first..] {
                let is_tied = |other: &usize| {
                    self.problem.items[self.slots[*other].item]
                        .is_tied(*tie, self.slots[*slot].item)
                };
                if slots.iter().all(is_tied) {
                    slots.push(*slot);
                }
            }
            if slots.len() >= largest.slots.len() {
                largest = Clique {
                    tie: Some(*tie),
                    slots,
                };
            }
        }
        largest
    }

    /// Notes the node or value that each candidate of a clique takes.
    fn set_targets(&mut self, clique: &Clique) {
        let capacity = self.capacity_for(&clique.slots);
        for slot in &clique.slots {
            for candidate in &mut self.candidates[self.slots[*slot].candidates.clone()] {
                candidate.target = match clique.tie {
                    Some(tie) => (self.problem.target(&candidate.bid, tie), 1),
                    None => (
                        candidate.bid.node.0,
                        capacity(candidate.bid.node).clamp(1, clique.slots.len()),
                    ),
                };
            }
        }
    }

    /// For any node, how many of these slots it has capacity for at most.
    fn capacity_for(&self, slots: &[usize]) -> impl Fn(ContainerId) -> usize + use<'a> {
        let items = slots
            .iter()
            .map(|slot| &*self.problem.items[self.slots[*slot].item].requests);
        self.problem.capacities.capacity_for(items.collect())
    }
}

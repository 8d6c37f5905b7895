//! Assigns targets (nodes or values) to slots so that their total worth is highest. The capacity of
//! a target is the number of slots that can take it.
//!
//! This is the Hungarian method with potentials and shortest augmenting paths, one slot at a time:
//! O(slots² · targets). See J. Munkres, "Algorithms for the assignment and transportation
//! problems", J. SIAM 5(1), 1957, in the form of E. Lawler, "Combinatorial Optimization", 1976,
//! ch. 5. Crates that implement it need a complete table of numbers, which cliques do not have.

use std::iter::repeat_n;

use super::Worth;

/// What the targets are worth to a slot.
pub struct Offers {
    /// Whether it stays empty rather than take a target of negative worth.
    pub may_stay_empty: bool,
    /// By target; `None` if the slot cannot take it.
    pub worths: Vec<Option<Worth>>,
}

/// The best assignment: by slot, its target. `None` if there are too few targets for the slots that
/// must have one.
pub fn assign(slots: &[Offers], capacities: &[usize]) -> Option<Vec<Option<usize>>> {
    if let Some(taken) = all_their_best(slots, capacities) {
        return Some(taken);
    }
    // Each target has one column per unit of its capacity. In addition, each slot has a column of
    // its own, which means that it stays empty.
    let targets = capacities
        .iter()
        .enumerate()
        .flat_map(|(target, count)| repeat_n(target, *count));
    let targets: Vec<usize> = targets.collect();
    let cost = |slot: usize, column: usize| match targets.get(column) {
        Some(target) => slots[slot].worths[*target].map(|worth| Worth::default() - worth),
        None => (column - targets.len() == slot && slots[slot].may_stay_empty).then(Worth::default),
    };
    let mut columns = vec![Column::default(); targets.len() + slots.len()];
    let mut potentials = vec![Worth::default(); slots.len()];
    (0..slots.len()).try_for_each(|slot| augment(slot, &mut columns, &mut potentials, cost))?;
    let mut taken = vec![None; slots.len()];
    for (target, column) in targets.into_iter().zip(columns) {
        if let Some(slot) = column.slot {
            taken[slot] = Some(target);
        }
    }
    Some(taken)
}

/// Gives each slot its best target, if the capacities allow it.
fn all_their_best(slots: &[Offers], capacities: &[usize]) -> Option<Vec<Option<usize>>> {
    let mut left = capacities.to_vec();
    let take_best = |slot: &Offers| {
        let best = slot
            .worths
            .iter()
            .enumerate()
            .filter_map(|(target, worth)| Some(((*worth)?, target)))
            .max();
        let Some((_, target)) =
            best.filter(|(worth, _)| *worth >= Worth::default() || !slot.may_stay_empty)
        else {
            return slot.may_stay_empty.then_some(None);
        };
        left[target] = left[target].checked_sub(1)?;
        Some(Some(target))
    };
    slots.iter().map(take_best).collect()
}

/// A column of the assignment so far, and of the search for a path.
#[derive(Clone, Copy, Default)]
struct Column {
    slot: Option<usize>,
    /// With the potentials of the slots, it proves that the assignment is the best.
    potential: Worth,
    distance: Option<Worth>,
    previous: Option<usize>,
    visited: bool,
}

/// Adds a slot by the shortest augmenting path from it to a free column; `None` if there is none.
fn augment(
    added: usize,
    columns: &mut [Column],
    potentials: &mut [Worth],
    cost: impl Fn(usize, usize) -> Option<Worth>,
) -> Option<()> {
    for column in columns.iter_mut() {
        *column = Column {
            slot: column.slot,
            potential: column.potential,
            ..Column::default()
        };
    }
    let mut next_slot = Some(added);
    let mut last = None;
    while let Some(slot) = next_slot {
        let unvisited = columns
            .iter_mut()
            .enumerate()
            .filter(|(_, column)| !column.visited);
        let distances = unvisited.filter_map(|(position, column)| {
            let reduced =
                cost(slot, position).map(|cost| cost - potentials[slot] - column.potential);
            if reduced.is_some_and(|reduced| column.distance.is_none_or(|least| reduced < least)) {
                column.distance = reduced;
                column.previous = last;
            }
            Some((column.distance?, position))
        });
        let (step, nearest) = distances.min()?;
        potentials[added] += step;
        for column in columns.iter_mut() {
            if let Some(slot) = column.slot.filter(|_| column.visited) {
                column.potential = column.potential - step;
                potentials[slot] += step;
            } else if let Some(distance) = &mut column.distance {
                *distance = *distance - step;
            }
        }
        columns[nearest].visited = true;
        next_slot = columns[nearest].slot;
        last = Some(nearest);
    }
    while let Some(position) = last {
        last = columns[position].previous;
        columns[position].slot = last.map_or(Some(added), |previous| columns[previous].slot);
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The most merit, by trying everything; `None` if no assignment is possible.
    fn most(slots: &[(bool, Vec<Option<i128>>)], left: &[usize]) -> Option<i128> {
        let Some(((may_stay_empty, first), rest)) = slots.split_first() else {
            return Some(0);
        };
        let targets = first
            .iter()
            .enumerate()
            .filter(|(target, _)| left[*target] > 0);
        let taking = targets.filter_map(|(target, worth)| {
            let mut left = left.to_vec();
            left[target] -= 1;
            Some((*worth)? + most(rest, &left)?)
        });
        let none = if *may_stay_empty {
            most(rest, left)
        } else {
            None
        };
        taking.chain(none).max()
    }

    proptest! {
        #[test]
        fn no_assignment_is_worth_more(
            capacities in prop::collection::vec(1_usize..3, 5),
            slots in (0_usize..6).prop_flat_map(|targets| {
                let worth = prop::option::weighted(0.8, -3_i128..20);
                prop::collection::vec((any::<bool>(), prop::collection::vec(worth, targets)), 0..6)
            }),
        ) {
            let targets = slots.first().map_or(0, |(_, worths)| worths.len());
            let offers = slots.iter().map(|(may_stay_empty, merits)| Offers {
                may_stay_empty: *may_stay_empty,
                worths: merits
                    .iter()
                    .map(|merit| {
                        merit.map(|merit| Worth {
                            merit,
                            tie_break: 0,
                        })
                    })
                    .collect(),
            });
            let taken = assign(&offers.collect::<Vec<_>>(), &capacities[..targets]);
            if let Some(taken) = &taken {
                for (target, capacity) in capacities.iter().enumerate() {
                    prop_assert!(
                        taken.iter().filter(|taken| **taken == Some(target)).count() <= *capacity
                    );
                }
                prop_assert!(
                    taken
                        .iter()
                        .zip(&slots)
                        .all(|(target, slot)| target.is_some() || slot.0)
                );
            }
            let worth = taken.map(|taken| {
                let pairs = slots
                    .iter()
                    .zip(&taken)
                    .filter_map(|(slot, taken)| Some((slot, (*taken)?)));
                pairs
                    .map(|((_, worths), target)| {
                        worths[target].expect("what is taken can be taken")
                    })
                    .sum()
            });
            prop_assert_eq!(worth, most(&slots, &capacities));
        }
    }
}

//! Whether demands fit into units: a bin packing problem.
//!
//! Demands for whole units take free ones, which are all alike. Parts of a unit go, largest first,
//! to the fullest unit that fits, or else to the emptiest one. If both fail, a backtracking search
//! tries all other packings. It is long only where 20 or more parts of different sizes would fill
//! their units almost completely. After [`MAX_TRIED`] dead ends, some tens of milliseconds, such
//! parts count as too many.

use rustc_hash::FxHashSet;
use smallvec::SmallVec;

use super::WHOLE;
use crate::order::OrderSlice;

/// Parts of a unit, or the rests of units, in millionths.
type Sizes = SmallVec<u32, 8>;

const MAX_TRIED: usize = 10_000;
/// With more parts than this, there is no search.
const MAX_SEARCHED: usize = 64;

/// Whether units with these rests can take all demands, which are above 0.
pub fn holds(units: &[u32], wanted: impl Iterator<Item = u64> + Clone) -> bool {
    let whole = wanted
        .clone()
        .filter(|wanted| *wanted >= WHOLE)
        .fold(0, u64::saturating_add)
        / WHOLE;
    let free = units
        .iter()
        .filter(|rest| u64::from(**rest) == WHOLE)
        .count() as u64;
    if whole > free {
        return false;
    }
    let mut parts: Sizes = wanted
        .filter(|wanted| *wanted < WHOLE)
        .map(|wanted| wanted as u32)
        .collect();
    parts.order_by(|left, right| right.cmp(left));
    let mut rests = Sizes::from(units);
    rests.order_by(|left, right| right.cmp(left));
    rests.drain(..whole as usize);
    // If some units are enough, so are as many of the largest.
    rests.truncate(parts.len());
    let place_all = |to_fullest: bool| {
        let mut rests = rests.clone();
        parts.iter().all(|part| {
            let fitting = rests.partition_point(|rest| rest >= part);
            fitting > 0 && {
                take(&mut rests, if to_fullest { fitting - 1 } else { 0 }, *part);
                true
            }
        })
    };
    place_all(true)
        || place_all(false)
        || parts.len() <= MAX_SEARCHED
            && PackingSearch {
                parts,
                failed: FxHashSet::default(),
            }
            .place(0, rests)
}

/// Units for demands that these units [hold](holds) together: for each demand, the positions of
/// those that it takes.
pub fn assigned(units: &[u32], wanted: &[u64]) -> Vec<SmallVec<usize, 1>> {
    let mut rests = Sizes::from(units);
    let mut assigned = vec![SmallVec::new(); wanted.len()];
    // Whole units are all alike.
    let mut order: Vec<usize> = (0..wanted.len()).filter(|one| wanted[*one] > 0).collect();
    order.order_by_key(|one| std::cmp::Reverse(wanted[*one]));
    for (done, one) in order.iter().enumerate() {
        let part = wanted[*one].min(WHOLE) as u32;
        let others = order[done + 1..].iter().map(|other| wanted[*other]);
        for _ in 0..wanted[*one].div_ceil(WHOLE) {
            let leaves_room = |unit: &usize| {
                let mut next = rests.clone();
                next[*unit] -= part;
                part == WHOLE as u32 || holds(&next, others.clone())
            };
            let unit = (0..rests.len())
                .filter(|unit| rests[*unit] >= part)
                .find(leaves_room);
            let unit = unit.expect("the units hold all demands");
            rests[unit] -= part;
            assigned[*one].push(unit);
        }
    }
    assigned
}

/// Takes a part from one of the units, whose rests are in descending order.
fn take(rests: &mut Sizes, unit: usize, part: u32) {
    let left = rests.remove(unit) - part;
    rests.insert(rests.partition_point(|rest| *rest > left), left);
}

struct PackingSearch {
    /// Largest first.
    parts: Sizes,
    /// The number of parts placed, and the rests then, from which the others cannot be placed.
    failed: FxHashSet<(usize, Sizes)>,
}

impl PackingSearch {
    /// Whether the parts from `first` on fit into these rests, given in descending order.
    fn place(&mut self, first: usize, mut rests: Sizes) -> bool {
        let Some(min) = self.parts[first..].last() else {
            return true;
        };
        // What is too small for every part is lost.
        rests.truncate(rests.partition_point(|rest| rest >= min));
        let part = self.parts[first];
        let fitting = rests.partition_point(|rest| *rest >= part);
        if fitting >= self.parts.len() - first {
            return true;
        }
        if exceeds(&self.parts[first..], &rests) || self.failed.len() >= MAX_TRIED {
            return false;
        }
        let state = (first, rests);
        if self.failed.contains(&state) {
            return false;
        }
        let rests = &state.1;
        // The fullest unit first. Of equal ones, one is tried; nothing is better than one that is
        // filled exactly.
        for unit in (0..fitting).rev() {
            if rests.get(unit + 1) == Some(&rests[unit]) {
                continue;
            }
            let mut next = rests.clone();
            take(&mut next, unit, part);
            if self.place(first + 1, next) {
                return true;
            }
            if rests[unit] == part {
                break;
            }
        }
        self.failed.insert(state);
        false
    }
}

/// Whether parts are certainly too much for units, both given in descending order: in sum, or
/// because there are more parts of some size than the units can take.
fn exceeds(parts: &[u32], rests: &[u32]) -> bool {
    let sum = |sizes: &[u32]| sizes.iter().map(|size| u64::from(*size)).sum::<u64>();
    let most_of = |size: u32| {
        rests
            .iter()
            .map(|rest| (rest / size) as usize)
            .sum::<usize>()
    };
    sum(parts) > sum(rests)
        || parts
            .iter()
            .enumerate()
            .any(|(larger, part)| larger >= most_of(*part))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Tries every unit for every demand, in the order given.
    fn tried(units: &mut [u32], wanted: &[u64]) -> bool {
        let Some((first, others)) = wanted.split_first() else {
            return true;
        };
        if *first > WHOLE {
            let mut all = vec![WHOLE; (*first / WHOLE) as usize];
            all.extend(others);
            return tried(units, &all);
        }
        (0..units.len()).any(|unit| {
            if u64::from(units[unit]) < *first {
                return false;
            }
            units[unit] -= *first as u32;
            let fits = tried(units, others);
            units[unit] += *first as u32;
            fits
        })
    }

    proptest! {
        #[test]
        fn the_answer_is_that_of_trying_every_unit(
            units in prop::collection::vec(prop_oneof![Just(10_u32), 0..=10_u32], 0..4),
            wanted in prop::collection::vec(prop_oneof![4 => 1..10_u64, 1 => (1..3_u64).prop_map(|whole| 10 * whole)], 0..7),
        ) {
            let mut units: Vec<u32> = units.iter().map(|rest| rest * 100_000).collect();
            let wanted: Vec<u64> = wanted.iter().map(|wanted| wanted * 100_000).collect();
            let packed = holds(&units, wanted.iter().copied());
            prop_assert_eq!(packed, tried(&mut units, &wanted));
            if packed {
                for (wanted, taken) in wanted.iter().zip(assigned(&units, &wanted)) {
                    prop_assert_eq!(taken.len() as u64, wanted.div_ceil(WHOLE));
                    for unit in taken {
                        prop_assert!(u64::from(units[unit]) >= (*wanted).min(WHOLE));
                        units[unit] -= (*wanted).min(WHOLE) as u32;
                    }
                }
            }
        }
    }

    #[test]
    fn the_order_in_which_parts_come_does_not_matter() {
        // Placed one after another where they fit best, 0.4 and 0.4 would share a unit.
        let units = [1_000_000; 2];
        let parts = [400_000, 400_000, 600_000, 600_000];
        assert!(holds(&units, parts.into_iter()));
        assert!(
            !holds(&units, [600_000; 3].into_iter()),
            "1.8 units are asked for, but no two parts share one"
        );
    }

    #[test]
    fn the_search_ends_even_if_sixty_parts_would_fill_their_units_almost_completely() {
        let parts = || (0..60_u64).map(|part| 207_994 + 137 * part * part % 99_991);
        assert_eq!(parts().sum::<u64>(), 14_999_049);
        assert!(
            !holds(&[1_000_000; 15], parts()),
            "after hours, the answer might be another"
        );
        assert!(holds(&[1_000_000; 16], parts()));
    }

    #[test]
    fn forty_different_parts_are_decided_quickly() {
        let parts = || (0..40_u64).map(|part| 250_001 + 137 * part * part % 9_973);
        assert!(
            !holds(&[1_000_000; 13], parts()),
            "four of these do not fit into one unit"
        );
        assert!(holds(&[1_000_000; 14], parts()));
    }
}

//! Finds small sets that share a member with each of some given sets.
//!
//! The search takes the smallest set without a chosen member, and tries its members one after the
//! other. It gives up a branch if more disjoint sets are left than members may still be chosen.

use huddle_problem::model::order::OrderItems;
use itertools::Itertools;

use crate::limits::Meter;

/// The work of one step of the search.
const WORK_PER_CHOICE: usize = 100;

/// A limit was reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LimitReached;

/// Sets of numbers below `count`, each ascending.
#[derive(Clone, Debug)]
pub struct HittingSet {
    count: usize,
    sets: Vec<Vec<usize>>,
}

/// Whether a number is a member of the hitting set.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Membership {
    Open,
    Chosen,
    Excluded,
}

impl HittingSet {
    /// A collection without sets.
    pub fn new(count: usize) -> Self {
        Self {
            count,
            sets: Vec::new(),
        }
    }

    /// Adds a set. Supersets of other sets are not needed, and are dropped.
    pub fn add(&mut self, set: Vec<usize>) {
        if self.sets.iter().any(|other| is_within(other, &set)) {
            return;
        }
        self.sets.retain(|other| !is_within(&set, other));
        self.sets.push(set);
    }

    /// Whether `member` is the only one of `members` in some set.
    pub fn needs(&self, member: usize, members: &[usize]) -> bool {
        let only = |set: &Vec<usize>| set.iter().filter(|one| members.contains(one)).eq([&member]);
        self.sets.iter().any(only)
    }

    /// A hitting set of at most `size` numbers, ascending; `None` if there is none.
    ///
    /// # Errors
    /// When a limit is reached.
    pub fn of_size(
        &self,
        size: usize,
        meter: &mut Meter,
    ) -> Result<Option<Vec<usize>>, LimitReached> {
        let mut states = vec![Membership::Open; self.count];
        let found = self.choose(&mut states, size, meter)?;
        Ok(found.then(|| {
            (0..self.count)
                .filter(|number| states[*number] == Membership::Chosen)
                .collect()
        }))
    }

    /// Chooses at most `more` further numbers so that all sets are hit, if that is possible.
    fn choose(
        &self,
        states: &mut Vec<Membership>,
        more: usize,
        meter: &mut Meter,
    ) -> Result<bool, LimitReached> {
        meter.charge(WORK_PER_CHOICE);
        if !meter.step() {
            return Err(LimitReached);
        }
        let undecided = |set: &Vec<usize>| {
            set.iter()
                .copied()
                .filter(|it| states[*it] == Membership::Open)
                .collect_vec()
        };
        let missed = self
            .sets
            .iter()
            .filter(|set| set.iter().all(|it| states[*it] != Membership::Chosen));
        let open = missed.map(undecided).ordered_by_key(Vec::len).collect_vec();
        let Some(narrowest) = open.first().cloned() else {
            return Ok(true);
        };
        if disjoint(&open) > more {
            return Ok(false);
        }
        for number in &narrowest {
            states[*number] = Membership::Chosen;
            if self.choose(states, more - 1, meter)? {
                return Ok(true);
            }
            states[*number] = Membership::Excluded;
        }
        for number in &narrowest {
            states[*number] = Membership::Open;
        }
        Ok(false)
    }
}

/// A number of disjoint sets, found greedily. Each needs a member of its own.
fn disjoint(sets: &[Vec<usize>]) -> usize {
    let mut taken: Vec<&Vec<usize>> = Vec::new();
    for set in sets {
        if taken
            .iter()
            .all(|other| !set.iter().any(|number| other.contains(number)))
        {
            taken.push(set);
        }
    }
    taken.len()
}

/// Whether an ascending set is a subset of another.
fn is_within(set: &[usize], other: &[usize]) -> bool {
    set.iter().all(|member| other.binary_search(member).is_ok())
}

#[cfg(test)]
mod tests {
    use rand::RngExt;

    use super::*;
    use crate::Limits;
    use huddle_problem::random::{Purpose, stream};

    fn hits(sets: &[Vec<usize>], chosen: u32) -> bool {
        sets.iter()
            .all(|set| set.iter().any(|number| chosen >> number & 1 == 1))
    }

    #[test]
    fn no_hitting_set_is_smaller_than_the_smallest_and_it_hits_every_set() {
        for seed in 0..500 {
            let mut source = stream(seed, Purpose::Sampling, 9);
            let count = source.random_range(1..=10_usize);
            let sets: Vec<Vec<usize>> = (0..source.random_range(0..=12_u32))
                .map(|_| {
                    let must = source.random_range(0..count as u32) as usize;
                    (0..count)
                        .filter(|number| *number == must || source.random_bool(0.3))
                        .collect()
                })
                .collect();
            let mut hitting = HittingSet::new(count);
            for set in &sets {
                hitting.add(set.clone());
            }
            let all = (0..1_u32 << count).filter(|chosen| hits(&sets, *chosen));
            let least = all
                .map(u32::count_ones)
                .min()
                .expect("all numbers hit every set");
            let mut meter = Meter::new(Limits::NONE);
            for size in 0..=count {
                let found = hitting.of_size(size, &mut meter).unwrap();
                assert_eq!(
                    found.is_some(),
                    size >= least as usize,
                    "seed {seed}, size {size}: {sets:?}"
                );
                if let Some(found) = found {
                    assert!(found.len() <= size, "seed {seed}, size {size}: {found:?}");
                    assert!(
                        hits(&sets, found.iter().map(|number| 1 << number).sum()),
                        "seed {seed}: {found:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_limit_ends_the_search() {
        let mut hitting = HittingSet::new(4);
        hitting.add(vec![0, 1]);
        hitting.add(vec![2, 3]);
        assert_eq!(
            hitting.of_size(2, &mut Meter::new(Limits::steps(2))),
            Err(LimitReached)
        );
    }
}

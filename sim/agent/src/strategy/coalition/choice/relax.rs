//! The bound of the search: the best choice if clashes between cliques are ignored.
//!
//! Slots of a class must agree in a value, but cliques treat slots one by one. So for each value,
//! the best sum that the whole class can get is divided equally among its slots, and each slot's
//! candidates are adjusted to their part. Then every slot prefers the value that is best for the
//! class, unless its clique makes it lose more.

use std::cmp::Reverse;

use itertools::Itertools;

use super::matching::{self, Offers};
use super::state::{GroupStatus, Options};
use super::{ClassMember, Contest, SlotClass, SlotGroup, Steps, Worth};

/// A bound, and by slot the candidate it comes from.
pub struct Relaxed {
    pub worth: Worth,
    pub choice: Vec<Option<usize>>,
}

/// Computes bounds for one contest.
pub struct Relaxer<'a> {
    pub contest: &'a Contest<'a>,
    /// By candidate.
    pub worths: Vec<Worth>,
}

impl Relaxer<'_> {
    /// Bounds some options; `None` if they allow no choice. First it excludes values that not all
    /// slots of a class can have and, if there is only one group, values that cannot `beat` the
    /// best so far.
    pub fn bound(
        &self,
        options: &mut Options<'_>,
        beat: Option<Worth>,
        steps: &mut Steps,
    ) -> Option<Relaxed> {
        let contest = self.contest;
        let mut adjusted = self.worths.clone();
        for (position, group) in contest.groups.iter().enumerate() {
            steps.take(group.slots.len());
            if options.status[position] == GroupStatus::LeftOut {
                continue;
            }
            let mut is_possible = exclude_unsupported(options, group);
            if let Some(beat) = beat.filter(|_| is_possible && contest.groups.len() == 1) {
                for class in &group.classes {
                    self.exclude_values_below(options, group, class, beat);
                }
                is_possible = exclude_unsupported(options, group);
            }
            match (is_possible, options.status[position]) {
                (true, _) => self.adjust(options, group, &mut adjusted),
                (false, GroupStatus::Filled) => return None,
                (false, _) => options.status[position] = GroupStatus::LeftOut,
            }
        }
        let mut relaxed = Relaxed {
            worth: Worth::default(),
            choice: vec![None; contest.slots.len()],
        };
        for clique in &contest.cliques {
            let slots = clique
                .slots
                .iter()
                .copied()
                .filter(|slot| options.status_of(*slot) != GroupStatus::LeftOut);
            for candidate in self.assign(options, &adjusted, &slots.collect_vec(), steps)? {
                relaxed.worth += adjusted[candidate];
                relaxed.choice[contest.candidates[candidate].slot] = Some(candidate);
            }
        }
        Some(relaxed)
    }

    /// Value by value, the worth of the best candidate left for each slot of a class.
    fn best_by_value(&self, options: &Options<'_>, class: &SlotClass) -> Vec<Option<Worth>> {
        let mut best = vec![None; class.values * class.slots.len()];
        for member in class
            .candidates
            .iter()
            .filter(|member| options.alive[member.candidate])
        {
            let best = &mut best[member.value * class.slots.len() + member.nth];
            *best = Some(self.worths[member.candidate]).max(*best);
        }
        best
    }

    /// Excludes the values of a class with which no choice can beat a worth.
    fn exclude_values_below(
        &self,
        options: &mut Options<'_>,
        group: &SlotGroup,
        class: &SlotClass,
        beat: Worth,
    ) {
        let best_of = |slot: &usize| {
            options
                .candidates_of(*slot)
                .map(|candidate| self.worths[candidate])
                .max()
        };
        let outside = group
            .slots
            .iter()
            .filter(|slot| class.slots.binary_search(slot).is_err());
        let needed = beat - outside.filter_map(best_of).sum();
        let best = self.best_by_value(options, class);
        let suffices = best
            .chunks(class.slots.len())
            .map(|best| best.iter().flatten().copied().sum::<Worth>() > needed);
        let suffices = suffices.collect_vec();
        for member in &class.candidates {
            options.alive[member.candidate] &= suffices[member.value];
        }
    }

    /// Adjusts the worths of the candidates in the first class of a group that still has several
    /// values.
    fn adjust(&self, options: &Options<'_>, group: &SlotGroup, worths: &mut [Worth]) {
        let is_alive = |member: &&ClassMember| options.alive[member.candidate];
        let is_undecided = |class: &&SlotClass| {
            !class
                .candidates
                .iter()
                .filter(is_alive)
                .map(|it| it.value)
                .all_equal()
        };
        let Some(class) = group.classes.iter().find(is_undecided) else {
            return;
        };
        let mut added = self.best_by_value(options, class);
        let count = class.slots.len() as i128;
        for best in added
            .chunks_mut(class.slots.len())
            .filter(|best| best[0].is_some())
        {
            let mut rest: Worth = best.iter().flatten().copied().sum();
            let each = Worth {
                merit: rest.merit.div_euclid(count),
                tie_break: rest.tie_break.div_euclid(count),
            };
            for best in best[1..].iter_mut().flatten() {
                *best = each - *best;
                rest = rest - each;
            }
            // The first slot gets what the division leaves.
            best[0] = best[0].map(|best| rest - best);
        }
        for member in class.candidates.iter().filter(is_alive) {
            worths[member.candidate] +=
                added[member.value * class.slots.len() + member.nth].unwrap_or_default();
        }
    }

    /// The best candidates for the slots of a clique that take different nodes or values. `None` if
    /// not all slots that must be filled can be.
    fn assign(
        &self,
        options: &Options<'_>,
        worths: &[Worth],
        slots: &[usize],
        steps: &mut Steps,
    ) -> Option<Vec<usize>> {
        let target_of = |candidate: &usize| self.contest.candidates[*candidate].target;
        let rank = |candidate: &usize| (Reverse(worths[*candidate]), *candidate);
        steps.take(slots.len().pow(3));
        let wanted = slots.iter().map(|slot| {
            let mut candidates = options.candidates_of(*slot).collect_vec();
            steps.take(candidates.len());
            if slots.len() == 1 {
                return Vec::from_iter(candidates.into_iter().min_by_key(rank));
            }
            candidates.sort_unstable_by_key(rank);
            // The best candidate for each target. The other slots take one target each, so a few
            // targets are enough.
            let mut best = Vec::new();
            let mut capacity = 0;
            for candidate in candidates {
                if capacity < slots.len()
                    && best
                        .iter()
                        .all(|known| target_of(known) != target_of(&candidate))
                {
                    capacity += target_of(&candidate).1;
                    best.push(candidate);
                }
            }
            best
        });
        let wanted = wanted.collect_vec();
        let targets = wanted
            .iter()
            .flatten()
            .map(target_of)
            .sorted()
            .dedup()
            .collect_vec();
        let position_of =
            |candidate: &usize| targets.partition_point(|target| *target < target_of(candidate));
        let offers = slots.iter().zip(&wanted).map(|(slot, wanted)| {
            let may_stay_empty = options.status_of(*slot) == GroupStatus::Open;
            let mut offers = Offers {
                may_stay_empty,
                worths: vec![None; targets.len()],
            };
            for candidate in wanted {
                offers.worths[position_of(candidate)] = Some(worths[*candidate]);
            }
            offers
        });
        let capacities = targets
            .iter()
            .map(|(_, capacity)| slots.len().min(*capacity))
            .collect_vec();
        let taken = matching::assign(&offers.collect_vec(), &capacities)?
            .into_iter()
            .zip(wanted);
        Some(
            taken
                .filter_map(|(taken, wanted)| {
                    wanted
                        .into_iter()
                        .find(|it| Some(target_of(it)) == taken.map(|at| targets[at]))
                })
                .collect(),
        )
    }
}

/// Excludes candidates with a value that another slot of the class cannot have. Returns whether
/// every slot of the group has a candidate left.
fn exclude_unsupported(options: &mut Options<'_>, group: &SlotGroup) -> bool {
    let mut changed = true;
    while std::mem::take(&mut changed) {
        for class in &group.classes {
            // By value, how many slots from the first on can have it.
            let mut counts = vec![0; class.values];
            for member in class
                .candidates
                .iter()
                .filter(|member| options.alive[member.candidate])
            {
                counts[member.value] += usize::from(counts[member.value] == member.nth);
            }
            for member in class
                .candidates
                .iter()
                .filter(|member| counts[member.value] < class.slots.len())
            {
                changed |= std::mem::take(&mut options.alive[member.candidate]);
            }
        }
    }
    group
        .slots
        .iter()
        .all(|slot| options.candidates_of(*slot).next().is_some())
}

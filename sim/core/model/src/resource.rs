//! Resources: the free capacity of a container node, and its allocations.

mod packing;

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::AttributesRef;
use crate::order::OrderItems;

/// One of anything. Amounts are whole millionths, so that sums are exact.
pub const WHOLE: u64 = 1_000_000;

/// The amount, in millionths, that stands for an unlimited resource. It exceeds any amount that a
/// scenario can give as a number, so sums over nodes must saturate.
pub const UNLIMITED: u64 = 1 << 62;

/// `free` as a share of `largest`, the largest limited amount on any node. An unlimited resource is
/// always entirely free.
pub fn free_share(free: u64, largest: f64) -> f64 {
    if free > UNLIMITED / 2 {
        1.0
    } else {
        free as f64 / largest
    }
}

/// Something that a container node has a limited amount of. The amount is the node's attribute of
/// that name; without the attribute it is 0.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Resource {
    /// Its name.
    pub name: Arc<str>,
    /// Whether it comes in units, as GPUs do. A demand is then a part of one unit, or a number of
    /// free units.
    pub in_units: bool,
}

/// An amount of each resource, in millionths, in the order of the resources. What is missing at the
/// end is 0.
pub type Demand = SmallVec<u64, 4>;

/// Nothing of each of so many resources.
pub fn no_demand(resources: usize) -> Demand {
    SmallVec::from_elem(0, resources)
}

/// The free amount of one resource.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Free {
    /// In millionths.
    Amount(u64),
    /// The rest of each unit, in millionths.
    Units(SmallVec<u32, 8>),
}

/// What a node has free of each resource.
#[derive(PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct FreeCapacity(SmallVec<Free, 2>);

/// Backfilling clones the free capacity of all nodes for each event. Compared with the derived
/// copy, this saves two fifths of its time on 3,000 nodes.
impl Clone for FreeCapacity {
    #[inline]
    fn clone(&self) -> Self {
        let amounts =
            |both: [u64; 2]| SmallVec::inline_with_length(both.map(Free::Amount), self.0.len());
        Self(match self.0[..] {
            [Free::Amount(only)] => amounts([only, 0]),
            [Free::Amount(first), Free::Amount(second)] => amounts([first, second]),
            _ => self.0.clone(),
        })
    }
}

/// The units that a task got: positions of a resource and of one of its units.
pub type HeldUnits = SmallVec<(u8, u16), 1>;

impl FreeCapacity {
    /// The maximum number of units of a resource on one node.
    pub const MAX_UNITS: u64 = 1_024;

    /// All that a node has.
    pub fn of(resources: &[Resource], node: AttributesRef) -> Self {
        let free = resources.iter().map(|resource| {
            let amount = node.amount(&resource.name);
            if resource.in_units {
                Free::Units(SmallVec::from_elem(WHOLE as u32, (amount / WHOLE) as usize))
            } else {
                Free::Amount(amount)
            }
        });
        Self(free.collect())
    }

    /// The number of resources.
    pub fn resources(&self) -> usize {
        self.0.len()
    }

    /// What is free of a resource.
    pub fn free(&self, resource: usize) -> &Free {
        &self.0[resource]
    }

    /// The free amount of a resource, in millionths.
    pub fn amount(&self, resource: usize) -> u64 {
        match &self.0[resource] {
            Free::Amount(amount) => *amount,
            Free::Units(units) => units.iter().map(|rest| u64::from(*rest)).sum(),
        }
    }

    /// Whether the node has no limit for a resource.
    pub fn is_unlimited(&self, resource: usize) -> bool {
        matches!(self.0[resource], Free::Amount(amount) if amount > UNLIMITED / 2)
    }

    /// Whether the free capacity covers a demand.
    pub fn fits(&self, demand: &Demand) -> bool {
        self.0.iter().zip(demand).all(|(free, wanted)| match free {
            _ if *wanted == 0 => true,
            Free::Amount(amount) => wanted <= amount,
            Free::Units(units) if *wanted < WHOLE => {
                units.iter().any(|rest| u64::from(*rest) >= *wanted)
            }
            Free::Units(units) => whole_units(units).count() as u64 * WHOLE >= *wanted,
        })
    }

    /// How many tasks with this demand fit together; `u64::MAX` if they need nothing.
    pub fn slots(&self, demand: &Demand) -> u64 {
        let slots = self.0.iter().zip(demand).map(|(free, wanted)| match free {
            _ if *wanted == 0 => u64::MAX,
            Free::Amount(amount) => amount / wanted,
            Free::Units(units) if *wanted < WHOLE => {
                units.iter().map(|rest| u64::from(*rest) / wanted).sum()
            }
            Free::Units(units) => whole_units(units).count() as u64 * WHOLE / wanted,
        });
        slots.min().unwrap_or(u64::MAX)
    }

    /// How much is missing of a resource for one task that wants so much, in millionths. A part of
    /// a unit must come from one unit.
    pub fn shortage(&self, resource: usize, wanted: u64) -> u64 {
        wanted.saturating_sub(match &self.0[resource] {
            Free::Amount(amount) => *amount,
            Free::Units(units) if wanted < WHOLE => units.iter().copied().max().unwrap_or(0).into(),
            Free::Units(units) => whole_units(units).count() as u64 * WHOLE,
        })
    }

    /// Forgets all resources after the first ones.
    pub fn truncate(&mut self, resources: usize) {
        self.0.truncate(resources);
    }

    /// Adds an amount of one more resource, in millionths.
    pub fn push(&mut self, amount: u64) {
        self.0.push(Free::Amount(amount));
    }

    /// The positions of the resources of which there is too little for all these demands together,
    /// in whatever order they come. Parts of a unit may share it.
    pub fn lacking<'a>(
        &'a self,
        demands: impl Iterator<Item = &'a Demand> + Clone + 'a,
    ) -> impl Iterator<Item = usize> + 'a {
        let wanted = move |resource: usize| {
            demands.clone().filter_map(move |demand| {
                demand.get(resource).copied().filter(|wanted| *wanted > 0)
            })
        };
        let holds = move |(resource, free): &(usize, &Free)| match free {
            Free::Amount(amount) => wanted(*resource).fold(0, u64::saturating_add) <= *amount,
            Free::Units(units) => packing::holds(units, wanted(*resource)),
        };
        self.0
            .iter()
            .enumerate()
            .filter(move |free| !holds(free))
            .map(|(resource, _)| resource)
    }

    /// Whether the free capacity covers all these demands together.
    pub fn holds<'a>(&'a self, demands: impl Iterator<Item = &'a Demand> + Clone + 'a) -> bool {
        self.lacking(demands).next().is_none()
    }

    /// Takes what several tasks need together, and says what each holds; `None` if there is too
    /// little for all of them, in whatever order they come.
    pub fn take_together(&mut self, demands: &[&Demand]) -> Option<Vec<HeldUnits>> {
        if !self.holds(demands.iter().copied()) {
            return None;
        }
        let mut held = vec![HeldUnits::new(); demands.len()];
        for (resource, free) in self.0.iter().enumerate() {
            let Free::Units(units) = free else { continue };
            let wanted: Vec<u64> = demands.iter().map(|demand| demand[resource]).collect();
            for (held, taken) in held.iter_mut().zip(packing::assigned(units, &wanted)) {
                held.extend(taken.into_iter().map(|unit| (resource as u8, unit as u16)));
            }
        }
        for (demand, held) in demands.iter().zip(&held) {
            self.take_held(demand, held);
        }
        Some(held)
    }

    /// Takes what a task needs; it must [fit](Self::fits). A part of a unit comes from the fullest
    /// one that fits, unless `preferred` names its resource and another unit.
    pub fn take(&mut self, demand: &Demand, preferred: Option<(usize, u16)>) -> HeldUnits {
        let mut held = HeldUnits::new();
        for (resource, (free, wanted)) in self.0.iter_mut().zip(demand).enumerate() {
            match free {
                _ if *wanted == 0 => {}
                Free::Amount(amount) => *amount -= wanted,
                Free::Units(units) if *wanted < WHOLE => {
                    let fits = |unit: &usize| u64::from(units[*unit]) >= *wanted;
                    let fullest = || {
                        (0..units.len())
                            .filter(fits)
                            .min_by_key(|unit| units[*unit])
                    };
                    let preferred = preferred.filter(|(of, _)| *of == resource);
                    let unit = preferred
                        .map(|(_, unit)| usize::from(unit))
                        .or_else(fullest)
                        .expect("the demand fits");
                    units[unit] -= *wanted as u32;
                    held.push((resource as u8, unit as u16));
                }
                Free::Units(units) => {
                    let taken: SmallVec<usize, 8> = whole_units(units)
                        .take((*wanted / WHOLE) as usize)
                        .collect();
                    for unit in taken {
                        units[unit] = 0;
                        held.push((resource as u8, unit as u16));
                    }
                }
            }
        }
        held
    }

    /// Takes what several tasks hold if there is enough for all of them, and returns whether there
    /// was.
    pub fn keep<'d>(&mut self, tasks: impl Iterator<Item = (&'d Demand, &'d HeldUnits)>) -> bool {
        let mut rest = self.clone();
        for (demand, held) in tasks {
            let has_unit = |(resource, unit): &(u8, u16)| match &rest.0[usize::from(*resource)] {
                Free::Units(units) => {
                    let wanted = demand[usize::from(*resource)].min(WHOLE);
                    units
                        .get(usize::from(*unit))
                        .is_some_and(|rest| u64::from(*rest) >= wanted)
                }
                Free::Amount(_) => false,
            };
            let has_amount = |(free, wanted): (&Free, &u64)| match free {
                Free::Amount(amount) => wanted <= amount,
                Free::Units(_) => true,
            };
            if !rest.0.iter().zip(demand).all(has_amount) || !held.iter().all(has_unit) {
                return false;
            }
            rest.take_held(demand, held);
        }
        *self = rest;
        true
    }

    /// Re-admits the jobs of a node whose capacity has changed, each with its priority and
    /// its tasks, in the order of their arrival. Returns those for which it is too small: the jobs
    /// of the lowest priority, and of these the ones that arrived last.
    pub fn refill<'d, J, T>(&mut self, jobs: impl Iterator<Item = (J, i64, T)>) -> Vec<J>
    where
        T: Iterator<Item = (&'d Demand, &'d HeldUnits)>,
    {
        let by_priority = jobs.ordered_by_key(|(_, priority, _)| Reverse(*priority));
        by_priority
            .filter_map(|(job, _, tasks)| (!self.keep(tasks)).then_some(job))
            .collect()
    }

    /// Takes what a task needs, from these units.
    pub fn take_held(&mut self, demand: &Demand, held: &HeldUnits) {
        for (free, wanted) in self.0.iter_mut().zip(demand) {
            if let Free::Amount(amount) = free {
                *amount -= wanted;
            }
        }
        for (resource, unit) in held {
            if let Free::Units(units) = &mut self.0[usize::from(*resource)] {
                units[usize::from(*unit)] -= demand[usize::from(*resource)].min(WHOLE) as u32;
            }
        }
    }

    /// Releases a task's allocation.
    pub fn release(&mut self, demand: &Demand, held: &HeldUnits) {
        for (free, wanted) in self.0.iter_mut().zip(demand) {
            if let Free::Amount(amount) = free {
                *amount += wanted;
            }
        }
        for (resource, unit) in held {
            if let Free::Units(units) = &mut self.0[usize::from(*resource)] {
                units[usize::from(*unit)] += demand[usize::from(*resource)].min(WHOLE) as u32;
            }
        }
    }
}

/// The positions of units that are free as a whole.
fn whole_units(units: &[u32]) -> impl Iterator<Item = usize> {
    units
        .iter()
        .enumerate()
        .filter(|(_, rest)| u64::from(**rest) == WHOLE)
        .map(|(unit, _)| unit)
}

#[cfg(test)]
mod tests {
    use smallvec::SmallVec;

    use super::*;

    fn free(cpu: u64, units: &[u32]) -> FreeCapacity {
        FreeCapacity(SmallVec::from([
            Free::Amount(cpu),
            Free::Units(SmallVec::from(units)),
        ]))
    }

    #[test]
    fn a_copy_equals_its_room_for_any_number_of_resources() {
        let plain =
            (0..4).map(|resources| FreeCapacity((1..=resources).map(Free::Amount).collect()));
        for free in plain.chain([free(5, &[1, 2])]) {
            assert_eq!(free.clone(), free);
        }
    }

    #[test]
    fn every_unit_keeps_its_own_rest() {
        let mut free = free(10, &[1_000_000, 1_000_000]);
        let task: Demand = SmallVec::from([1, 600_000]);
        assert_eq!(free.take(&task, None).as_slice(), [(1, 0)]);
        assert_eq!(free.take(&task, None).as_slice(), [(1, 1)]);
        assert!(
            !free.fits(&SmallVec::from([0, 500_000])),
            "two rests of 0.4 cannot hold 0.5"
        );
        assert!(
            free.fits(&SmallVec::from([0, 400_000])) && !free.fits(&SmallVec::from([0, 1_000_000]))
        );
    }

    #[test]
    fn a_part_of_a_unit_goes_to_the_fullest_unit_that_fits_and_returns_to_it() {
        let start = free(5, &[1_000_000, 300_000, 700_000]);
        let mut free = start.clone();
        let task: Demand = SmallVec::from([5, 500_000]);
        let held = free.take(&task, None);
        assert_eq!(held.as_slice(), [(1, 2)]);
        assert!(!free.fits(&task), "no cpu is left");
        free.release(&task, &held);
        assert_eq!(free, start);
    }

    #[test]
    fn a_room_has_as_many_slots_as_tasks_can_take_from_it() {
        let start = free(12, &[1_000_000, 300_000, 1_000_000, 999_999, 1_000_000]);
        for (cpu, gpu) in
            itertools::iproduct!([1, 5, 13], [0, 300_000, 400_000, 500_000, WHOLE, 2 * WHOLE])
        {
            let mut free = start.clone();
            let task = SmallVec::from([cpu, gpu]);
            let taken = std::iter::from_fn(|| free.fits(&task).then(|| free.take(&task, None)));
            assert_eq!(start.slots(&task), taken.count() as u64, "{task:?}");
        }
    }

    #[test]
    fn whole_units_must_be_free() {
        let start = free(0, &[1_000_000, 999_999, 1_000_000]);
        let mut free = start.clone();
        let two: Demand = SmallVec::from([0, 2_000_000]);
        assert!(free.fits(&two) && !free.fits(&SmallVec::from([0, 3_000_000])));
        let held = free.take(&two, None);
        assert_eq!(held.as_slice(), [(1, 0), (1, 2)]);
        assert_eq!(free.amount(1), 999_999);
        free.release(&two, &held);
        assert_eq!(free, start);
    }
}

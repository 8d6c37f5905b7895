//! Fragmentation: free units that popular jobs cannot use.
//!
//! After Weng et al., "Beware of Fragmentation: Scheduling GPU-Sharing Workloads with Fragmentation
//! Gradient Descent", USENIX ATC 2023. The fragments of a node are F = Σ p_k f_k over the kinds k
//! of tasks that make up the most popular 95% of the workload, with shares p_k. If k cannot run on
//! the node, or needs no unit, f_k is all that is idle of its units; otherwise it is the sum of
//! those rests of units that are too small for k.
//!
//! The credits for a job are F before − F after taking it. Many nodes then tie. To fill some nodes
//! before others are begun, a small share of what the node has free is subtracted, measured in
//! units.

use std::borrow::Borrow;

use indexmap::{IndexMap, IndexSet};
use smallvec::SmallVec;

use super::{best_unit, units};
use crate::job::{Kind, Mix};
use crate::order::OrderSlice;
use crate::{Demand, FreeCapacity, UNLIMITED, WHOLE};

/// The share of the workload whose kinds count.
const POPULAR: f64 = 0.95;

/// The weight of what a node has free. On the default trace of the study, 0 allocates 90.1% of all
/// GPUs, 0.001 95.0%, and 0.003 95.5%.
const FREE_WEIGHT: f64 = 0.003;

pub struct Fragments {
    /// The position of the resource in units.
    resource: usize,
    /// The different demands of popular tasks.
    demands: Vec<Demand>,
    /// For each popular task, the position of its demand and its share.
    popular: Vec<(usize, f64)>,
    /// The value of each resource in units: so much of it comes with a unit on the median node.
    per_unit: Vec<f64>,
}

/// The popular tasks, as nodes see them that may run the same ones.
#[derive(Default)]
pub struct Class {
    /// The share of tasks that no such node can run, or that need no unit.
    useless: f64,
    /// The other tasks by the position of their demand, each with its share.
    popular: Vec<(usize, f64)>,
}

impl Fragments {
    /// `None` if no resource comes in units. `amounts` has what each node has.
    pub fn new(mix: &Mix, popular: &[PopularTask], amounts: &[Demand]) -> Option<Self> {
        let resource = mix
            .resources
            .iter()
            .position(|resource| resource.in_units)?;
        let mut demands = IndexSet::new();
        let popular = popular
            .iter()
            .map(|((kind, task), share)| {
                let (position, _) = demands.insert_full(&mix.kinds[*kind].demands[*task]);
                (position, *share)
            })
            .collect();
        let per_unit = (0..mix.resources.len()).map(|other| {
            let with_units = amounts
                .iter()
                .filter(|amount| amount[resource] > 0 && amount[other] != UNLIMITED);
            let mut ratios: Vec<f64> = with_units
                .map(|amount| amount[other] as f64 / amount[resource] as f64)
                .collect();
            ratios.order_by(f64::total_cmp);
            ratios.get(ratios.len() / 2).copied().unwrap_or(0.0)
        });
        Some(Self {
            resource,
            demands: demands.into_iter().cloned().collect(),
            popular,
            per_unit: per_unit.collect(),
        })
    }

    /// The class of the nodes that may run exactly these of the popular tasks.
    pub fn class(&self, may_run: &[bool]) -> Class {
        let mut useless = 0.0;
        let mut shares: IndexMap<usize, f64> = IndexMap::new();
        for ((demand, share), may_run) in self.popular.iter().zip(may_run) {
            if *may_run && self.demands[*demand][self.resource] > 0 {
                *shares.entry(*demand).or_default() += share;
            } else {
                useless += share;
            }
        }
        Class {
            useless,
            popular: shares.into_iter().collect(),
        }
    }

    /// The bid of a node with the free capacity `before`, for a task that leaves `after` fragments.
    pub fn credits(&self, class: &Class, before: &FreeCapacity, after: f64) -> f64 {
        let worth = |(resource, per_unit): (usize, &f64)| match *per_unit {
            0.0 => 0.0,
            // An unlimited resource is never stranded.
            _ if before.amount(resource) > UNLIMITED / 2 => 0.0,
            per_unit => before.amount(resource) as f64 / per_unit,
        };
        let free: f64 = self.per_unit.iter().enumerate().map(worth).sum();
        (self.of(class, before) - after - FREE_WEIGHT * free) / WHOLE as f64
    }

    /// The fewest fragments that a task can leave, and the unit from which it then takes a part of
    /// one. The task must fit.
    pub fn after(
        &self,
        class: &Class,
        capacity: &FreeCapacity,
        demand: &Demand,
    ) -> (f64, Option<(usize, u16)>) {
        let divided = (1..WHOLE)
            .contains(&demand[self.resource])
            .then_some(self.resource);
        let (worth, unit) = best_unit(capacity, demand, divided, |after| -self.of(class, after));
        (-worth, unit)
    }

    /// The fragments of a node, in millionths of a unit.
    pub fn of(&self, class: &Class, capacity: &FreeCapacity) -> f64 {
        let mut idle = 0;
        let mut whole = 0;
        let mut rests: SmallVec<u64, 8> = SmallVec::new();
        for rest in units(capacity, self.resource) {
            let rest = u64::from(*rest);
            idle += rest;
            match rest {
                WHOLE => whole += WHOLE,
                0 => {}
                _ => rests.push(rest),
            }
        }
        // The most that one task can get: free units, or else the largest rest.
        let most = if whole > 0 {
            whole
        } else {
            rests.iter().copied().max().unwrap_or(0)
        };
        let mut free: Demand = (0..self.per_unit.len())
            .map(|resource| capacity.amount(resource))
            .collect();
        free[self.resource] = most;
        let mut fragments = class.useless * idle as f64;
        let rests = &rests[..];
        let free = &free[..];
        for (demand, share) in &class.popular {
            let demand = &self.demands[*demand][..];
            let wanted = demand[self.resource];
            let is_full = demand.iter().zip(free).any(|(wanted, free)| wanted > free);
            let lost = if is_full {
                idle
            } else {
                rests.iter().filter(|rest| **rest < wanted).sum()
            };
            fragments += share * lost as f64;
        }
        fragments
    }
}

/// The positions of a kind and of one of its tasks, and the share of that task in all jobs.
pub type PopularTask = ((usize, usize), f64);

/// The tasks of the kinds with the largest shares.
pub fn popular_tasks(all: &[impl Borrow<Kind>], shares: &[f64]) -> Vec<PopularTask> {
    let mut kinds: Vec<(usize, f64)> = shares.iter().copied().enumerate().collect();
    kinds.order_by(|(left, left_share), (right, right_share)| {
        right_share.total_cmp(left_share).then(left.cmp(right))
    });
    let mut sum = 0.0;
    let count = kinds.iter().take_while(|(_, share)| {
        let is_needed = sum < POPULAR;
        sum += share;
        is_needed
    });
    let count = count.count();
    let tasks = kinds[..count].iter().flat_map(|(kind, share)| {
        let tasks = all[*kind].borrow().demands.len();
        (0..tasks).map(move |task| ((*kind, task), share / tasks as f64))
    });
    tasks.collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::job::{Rule, WhenFull};
    use crate::{Attributes, Resource};

    /// One node with 10 cores and two units. `kinds` has weights, and demands of cores and units in
    /// millionths.
    fn fragments(kinds: &[(f64, u64, u64)]) -> (Fragments, Class, FreeCapacity) {
        let node = Attributes::from_iter([("cpu", 10.into()), ("gpu", 2.into())]);
        let resource = |name: &str, in_units| Resource {
            name: name.into(),
            in_units,
        };
        let total: f64 = kinds.iter().map(|(weight, ..)| weight).sum();
        let shares: Vec<f64> = kinds.iter().map(|(weight, ..)| weight / total).collect();
        let kinds: Vec<Arc<Kind>> = kinds
            .iter()
            .map(|(_, cpu, gpu)| Arc::new(Kind::single("k", [*cpu, *gpu])))
            .collect();
        let mix = Mix {
            rule: &Rule::Fragmentation,
            resources: &[resource("cpu", false), resource("gpu", true)],
            kinds: &kinds,
            shares: &shares,
            when_full: WhenFull::Refuse,
        };
        let popular = popular_tasks(&kinds, &shares);
        let amounts = [[10 * WHOLE, 2 * WHOLE].into_iter().collect()];
        let fragments = Fragments::new(&mix, &popular, &amounts).unwrap();
        let class = fragments.class(&vec![true; popular.len()]);
        (
            fragments,
            class,
            FreeCapacity::of(mix.resources, node.as_ref()),
        )
    }

    #[test]
    fn rests_that_are_too_small_are_fragments_and_all_is_if_other_resources_are_missing() {
        let half = WHOLE / 2;
        let (fragments, class, mut capacity) =
            fragments(&[(1.0, WHOLE, WHOLE), (1.0, 9 * WHOLE, half), (2.0, WHOLE, 0)]);
        // The kind without units cannot use either unit: half of 2.
        assert_eq!(fragments.of(&class, &capacity), 0.5 * 2e6);
        capacity.take(&[2 * WHOLE, half].into_iter().collect(), None);
        // 1.5 units are idle: useless for half of all jobs; the rest of 0.5 is too small for a
        // quarter; another quarter lacks cores.
        assert_eq!(
            fragments.of(&class, &capacity),
            0.5 * 1.5e6 + 0.25 * 0.5e6 + 0.25 * 1.5e6
        );
    }

    #[test]
    fn a_part_of_a_unit_goes_where_it_destroys_the_least() {
        let (fragments, class, mut capacity) = fragments(&[(1.0, 0, WHOLE), (1.0, 0, WHOLE / 2)]);
        let quarter: Demand = [0, WHOLE / 4].into_iter().collect();
        capacity.take(&quarter, None);
        assert_eq!(fragments.after(&class, &capacity, &quarter).1, Some((1, 0)));
        assert_eq!(
            fragments
                .after(&class, &capacity, &[0, WHOLE].into_iter().collect())
                .1,
            None
        );
    }
}

//! What soft conditions between jobs cost: their `weight` for each breach that a job would add.
//!
//! A job adds a breach on each node that the same condition would rule out if it were hard. So
//! copies that are placed one after the other pay together what they would as the tasks of one job
//! ([`Composition::breaches`]). For that, a job that fills the emptiest place of a `spread` gets back
//! the weight of each breach that it ends.
//!
//! The rules of Kubernetes have scores of their own instead (`points`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{NOWHERE, Sort, View};
use crate::job::{Kind, Relation};
use crate::{Composition, ContainerId, Credits, Enforce};

/// The soft conditions of other kinds that count the jobs of one kind.
#[derive(Clone, Default)]
pub(super) struct Mirrored {
    pub list: Vec<Relation>,
    /// For those that hold only where jobs of their own kind run, the position of the entry that
    /// counts these.
    pub owners: BTreeMap<usize, usize>,
}

/// For each kind, what its jobs pay for breaching the soft conditions of others. Otherwise it would
/// depend on the order of arrival whether a condition counts.
pub(super) fn mirrored(kinds: &[Arc<Kind>]) -> Vec<Mirrored> {
    let mut all = vec![Mirrored::default(); kinds.len()];
    for (owner, kind) in (0..).zip(kinds) {
        for relation in &kind.relations {
            if relation.enforce == Enforce::Hard {
                continue;
            }
            for other in relation.kinds.iter().filter(|other| **other != owner) {
                all[*other as usize].add(relation, owner);
            }
        }
    }
    all
}

impl Mirrored {
    fn add(&mut self, relation: &Relation, owner: u32) {
        match Sort::of(&relation.composition) {
            Some(Sort::Near | Sort::Apart) => self.list.push(Relation {
                kinds: vec![owner],
                ..relation.clone()
            }),
            // A limit is about the number of other jobs, and about where its owners are.
            Some(Sort::AtMost(_) | Sort::Spread(_)) => {
                let composition = match relation.composition.attribute() {
                    Some(attribute) => Composition::Nshare(attribute.to_owned()),
                    None => Composition::Diff,
                };
                self.owners.insert(self.list.len(), self.list.len() + 1);
                self.list.push(relation.clone());
                self.list.push(Relation {
                    kinds: vec![owner],
                    composition,
                    enforce: Enforce::Soft(Credits::ZERO),
                });
            }
            None => {}
        }
    }
}

/// The soft conditions of a job, prepared to look at many nodes.
pub(super) struct Costs<'v> {
    view: &'v View<'v>,
    conditions: Vec<Soft>,
}

struct Soft {
    position: usize,
    weight: f64,
    /// The place in which the job would end breaches of a `spread`, and their number.
    relief: Option<(u32, usize)>,
}

impl<'v> Costs<'v> {
    pub fn new(view: &'v View<'v>, is_there: impl Fn(ContainerId) -> bool) -> Self {
        let mut conditions = Vec::new();
        for (position, affinity) in view.affinities.iter().enumerate() {
            if let Enforce::Soft(weight) = affinity.enforce {
                conditions.push(Soft {
                    position,
                    weight: weight.to_f64(),
                    relief: relief(view, position, &is_there),
                });
            }
        }
        Self { view, conditions }
    }

    /// What the job would pay on a node, in credits. It is negative if breaches end.
    pub fn on(&self, node: ContainerId) -> f64 {
        let mut cost = 0.0;
        for soft in &self.conditions {
            let affinity = &self.view.affinities[soft.position];
            let place = affinity.places.of(node);
            let is_excused = place == NOWHERE && !affinity.needs_place;
            if self.view.is_breached(soft.position, node)
                && holds_in(self.view, soft.position, place)
                && !is_excused
            {
                cost += soft.weight;
            }
            if let Some((_, ended)) = soft.relief.filter(|(emptiest, _)| *emptiest == place) {
                cost -= soft.weight * ended as f64;
            }
        }
        cost
    }
}

/// Whether a condition is the job's own, or that of a job in this place.
fn holds_in(view: &View, position: usize, place: u32) -> bool {
    view.affinities[position].owners.is_none_or(|owners| {
        let count = view.counts[owners].get(place as usize);
        count.is_some_and(|count| *count > 0)
    })
}

/// If a `spread` has one emptiest place, a job there lets all other places have one more. Returns
/// that place, and how many have too many now.
fn relief(
    view: &View,
    position: usize,
    is_there: &impl Fn(ContainerId) -> bool,
) -> Option<(u32, usize)> {
    let affinity = &view.affinities[position];
    let Sort::Spread(skew) = affinity.sort else {
        return None;
    };
    let places: BTreeSet<u32> = affinity.counted_places(is_there).collect();
    if !affinity.counts_itself || places.len() < affinity.places_min {
        return None;
    }
    let count = |place: &u32| view.counts[position][*place as usize];
    let least = places.iter().map(count).min()?;
    let mut emptiest = places.iter().filter(|place| count(place) == least);
    let (Some(place), None) = (emptiest.next(), emptiest.next()) else {
        return None;
    };
    let too_full = places.iter().filter(|place| {
        count(place) > least.saturating_add(skew) && holds_in(view, position, **place)
    });
    Some((*place, too_full.count()))
}

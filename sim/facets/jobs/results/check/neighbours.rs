//! Which other jobs a job has beside it, and whether its conditions allow that.

use std::collections::HashMap;

use fixedbitset::FixedBitSet;
use huddle_problem::model::{Composition, Container, ContainerId, Enforce, RequestId, Value};
use huddle_problem::workload::{Kind, Relation};
use itertools::Itertools;

/// What the entry of a job knew when it started.
pub(super) struct Neighbours<'a> {
    pub container: &'a Container,
    pub kinds: &'a [Kind],
    /// The position of its own kind.
    pub number: u32,
    pub node: ContainerId,
    /// The nodes that run other jobs of some kinds.
    pub others: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes of those among them that may have got their places after this job, though they
    /// started first.
    pub overtaking: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes of those that may have counted as running, since they have just ended or are about
    /// to start.
    pub uncertain: &'a dyn Fn(&[u32]) -> Vec<ContainerId>,
    /// The nodes that the entry asks; `None` for all.
    pub in_reach: Option<FixedBitSet>,
    pub is_down: &'a dyn Fn(ContainerId) -> bool,
}

impl Neighbours<'_> {
    fn place(&self, relation: &Relation, node: ContainerId) -> Option<String> {
        match relation.composition.attribute() {
            Some(attribute) => self
                .container
                .attribute(node, attribute)
                .map(Value::to_string),
            None => Some(self.container.name(node).to_owned()),
        }
    }

    pub fn allows(&self, relation: &Relation, all: &[&Relation]) -> bool {
        let here = self.place(relation, self.node);
        let places = |relation: &Relation| {
            (self.others)(&relation.kinds)
                .into_iter()
                .filter_map(|node| self.place(relation, node))
                .collect()
        };
        let elsewhere: Vec<String> = places(relation);
        let beside = elsewhere
            .iter()
            .filter(|place| Some(*place) == here.as_ref())
            .count();
        let own = usize::from(relation.kinds.contains(&self.number));
        let is_here = |node: &ContainerId| self.place(relation, *node) == here;
        // Jobs of kinds without this condition need not keep it, so they can have filled the place
        // since.
        let is_same = |it: &Relation| {
            it.kinds == relation.kinds
                && it.composition == relation.composition
                && it.enforce == Enforce::Hard
        };
        let is_free =
            |kind: &u32| own == 0 || !self.kinds[*kind as usize].relations.iter().any(is_same);
        let overtaking =
            (self.overtaking)(&relation.kinds.iter().copied().filter(is_free).collect_vec());
        let later = overtaking.iter().filter(|node| is_here(node)).count();
        let is_near =
            |it: &&&Relation| matches!(it.composition, Composition::Same | Composition::Share(_));
        match &relation.composition {
            Composition::Same | Composition::Share(_) => {
                let mut of_like = all
                    .iter()
                    .filter(is_near)
                    .filter(|other| other.kinds == relation.kinds);
                let were_all_later = !overtaking.is_empty()
                    && (self.overtaking)(&relation.kinds).len()
                        == (self.others)(&relation.kinds).len();
                let is_first =
                    own == 1 && (were_all_later || of_like.all(|other| places(other).is_empty()));
                here.is_some()
                    && (beside > 0
                        || is_first
                        || (self.uncertain)(&relation.kinds).iter().any(is_here))
            }
            Composition::Diff | Composition::Nshare(_) => beside == 0,
            Composition::AtMost { count, .. } => {
                here.is_none() || beside + own <= *count as usize + later
            }
            Composition::Spread {
                skew,
                values,
                among,
                ..
            } if values.is_empty() => {
                let fits = |node: &ContainerId| match among.nodes.is_empty() {
                    _ if (self.is_down)(*node) => false,
                    true => self.kinds[self.number as usize]
                        .base(self.container.attributes_of(*node), RequestId(0))
                        .is_some(),
                    false => among.nodes.contains(node),
                };
                let place = |node| self.place(relation, node);
                let others = (self.others)(&relation.kinds)
                    .into_iter()
                    .filter(fits)
                    .counts_by(place);
                let uncertain = (self.uncertain)(&relation.kinds)
                    .into_iter()
                    .counts_by(place);
                let count = |jobs: &HashMap<_, usize>, place: &Option<String>| {
                    *jobs.get(place).unwrap_or(&0)
                };
                // A job that runs from the start may be out of reach. It counts, but its place only
                // if nodes in reach are there, too.
                let is_known = |node: &ContainerId| {
                    self.in_reach
                        .as_ref()
                        .is_none_or(|known| known.contains(node.index()))
                };
                let nodes = || self.container.nodes().filter(fits);
                let has_enough =
                    among.count <= 1 || nodes().filter_map(place).unique().count() >= among.count;
                let places = nodes()
                    .filter(is_known)
                    .filter_map(place)
                    .unique()
                    .map(Some);
                let least = places
                    .map(|it| count(&others, &it) + count(&uncertain, &it))
                    .min()
                    .filter(|_| has_enough);
                here.is_some()
                    && count(&others, &here) + own <= least.unwrap_or(0) + *skew as usize + later
            }
            _ => true,
        }
    }
}

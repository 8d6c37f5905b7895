//! The conditions of one kind towards other jobs, for a node that knows only some of the cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::breaches::{self, Mirrored};
use super::points::{self, Preference};
use super::{Affinities, Affinity, Peer, Sort, TieBreak, View};
use crate::job::{Kind, Offers, Relation, Rule};
use crate::{AttributesRef, Composition, ContainerId, Credits, Enforce, Value};

/// All that decides between the bids on a job of one task, besides their credits: its conditions
/// towards other jobs, their soft ones towards it and, under the rules of Kubernetes, its
/// preferences.
///
/// [`Affinities`] gives the same answers for a whole cluster. Here the caller names the nodes that
/// it has heard of, with their attributes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Relations {
    /// The position of the kind, by which conditions refer to it.
    pub(super) kind_id: u32,
    pub(super) list: Vec<Relation>,
    /// For conditions of other kinds that hold only where these run, the entry of the list that
    /// counts their jobs.
    pub(super) owners: BTreeMap<usize, usize>,
    pub(super) has_points: bool,
    pub(super) has_preferences: bool,
}

/// The equivalence class of a node for a kind: nodes of one class differ only in their bids.
#[derive(PartialEq, Eq, Hash)]
pub struct NodeClass {
    /// The node, if a condition tells nodes apart.
    node: Option<ContainerId>,
    values: SmallVec<Option<Value>, 2>,
    is_counted: SmallVec<bool, 8>,
    preference: Preference,
}

impl Relations {
    /// Those of each kind of a mix.
    pub fn of_all(kinds: &[Arc<Kind>], rule: &Rule) -> Vec<Self> {
        let has_points = rule.is_kubernetes();
        let mirrored = if has_points {
            let everywhere = |list| Mirrored {
                list,
                owners: BTreeMap::new(),
            };
            points::mirrored(kinds)
                .into_iter()
                .map(everywhere)
                .collect()
        } else {
            breaches::mirrored(kinds)
        };
        let mut all = Vec::with_capacity(kinds.len());
        for (kind_id, (kind, mirrored)) in kinds.iter().zip(mirrored).enumerate() {
            let mut list = kind.relations.clone();
            list.retain(|relation| Sort::of(&relation.composition).is_some());
            let own = list.len();
            let owners = mirrored.owners.iter();
            let owners = owners.map(|(limit, owners)| (own + limit, own + owners));
            list.extend(mirrored.list);
            let has_soft_conditions = points::soft_conditions(kind).next().is_some();
            all.push(Self {
                kind_id: kind_id as u32,
                list,
                owners: owners.collect(),
                has_points,
                has_preferences: has_points && kind.demands.len() == 1 && has_soft_conditions,
            });
        }
        all
    }

    /// The conditions: first those of the kind itself.
    pub fn conditions(&self) -> &[Relation] {
        &self.list
    }

    /// The same conditions for a node that may not have heard of every place. A hard `spread` then
    /// allows only what it would if one of those had no job.
    pub fn with_unseen_places(&self) -> Self {
        let mut cautious = self.clone();
        for relation in &mut cautious.list {
            // One that lists its values knows by itself whether it has seen all.
            if let Composition::Spread { values, among, .. } = &mut relation.composition
                && relation.enforce == Enforce::Hard
                && values.is_empty()
            {
                among.count = usize::MAX;
            }
        }
        cautious
    }

    /// Whether the best node is simply the one that bids most.
    pub fn is_plain(&self) -> bool {
        self.list.is_empty() && !self.has_preferences
    }

    /// The attributes of other nodes that must be known to place a job of this kind, also for
    /// conditions between its tasks. Names may repeat.
    pub fn compared_attributes<'a>(&'a self, kind: &'a Kind) -> Vec<&'a str> {
        let between_jobs = self.list.iter().map(|it| &it.composition);
        let between_tasks = kind.between_tasks().map(|it| &it.composition);
        let mut names: Vec<&str> = between_jobs
            .chain(between_tasks)
            .filter_map(Composition::attribute)
            .collect();
        // A spread counts only the nodes on which the job may run.
        if self.has_preferences || self.spreads().next().is_some() {
            names.extend(kind.tested_attributes());
        }
        names
    }

    fn spreads(&self) -> impl Iterator<Item = &Composition> {
        let compositions = self.list.iter().map(|relation| &relation.composition);
        compositions.filter(|it| matches!(it, Composition::Spread { .. }))
    }

    /// For each `spread`, whether it counts the place of a node. That node need not be one that may
    /// run the job.
    pub fn spreads_over(&self, kind: &Kind, node: Peer) -> impl Iterator<Item = bool> {
        self.spreads().map(move |spread| {
            super::is_listed(spread, node)
                .unwrap_or_else(|| kind.may_run(node.id, node.attributes, 0))
        })
    }

    /// The equivalence class of a node.
    pub fn class_of(&self, kind: &Kind, node: Peer) -> NodeClass {
        let mut class = NodeClass {
            node: None,
            values: SmallVec::new(),
            is_counted: self.spreads_over(kind, node).collect(),
            preference: Preference::default(),
        };
        for relation in &self.list {
            match relation.composition.attribute() {
                Some(name) => class.values.push(node.attributes.get(name).cloned()),
                None => class.node = Some(node.id),
            }
        }
        if self.has_preferences {
            class.preference = points::preference(kind, node.attributes);
        }
        class
    }

    /// Whether anti-affinity excludes a node. `others` has the kind and the node of running jobs.
    pub fn keeps_away(&self, node: Peer, others: &[(u32, Peer)]) -> bool {
        let mut hard = self.list.iter().filter(|it| it.enforce == Enforce::Hard);
        hard.any(|relation| {
            let own = u32::from(relation.kinds.contains(&self.kind_id));
            let allowed = match Sort::of(&relation.composition) {
                Some(Sort::Apart) => 0,
                Some(Sort::AtMost(count)) => count.saturating_sub(own),
                _ => return false,
            };
            let is_in_same_place = |other: &Peer| match relation.composition.attribute() {
                Some(name) => {
                    let value = node.attributes.get(name);
                    value.is_some() && value == other.attributes.get(name)
                }
                None => other.id == node.id,
            };
            let rivals = others
                .iter()
                .filter(|(kind, other)| relation.kinds.contains(kind) && is_in_same_place(other));
            rivals.count() > allowed as usize
        })
    }

    /// The best node for a job: among the `preferred` offers with soft conditions, or else among
    /// the `fallback` ones by their credits alone. Hard conditions hold for both. Ties go to the
    /// lowest node.
    ///
    /// `present` has all nodes that are known to be up, with those that made an offer. Only their
    /// places count for a `spread`. `others` has the kind and the node of running jobs.
    pub fn best(
        &self,
        kind: &Kind,
        present: &[Peer],
        others: &[(u32, Peer)],
        preferred: &[(ContainerId, Credits)],
        fallback: &[(ContainerId, Credits)],
    ) -> Option<ContainerId> {
        let cluster = Cluster::new(self, kind, present, others);
        let view = cluster.view(others);
        let is_there = |node| cluster.is_there(node);
        let ties = TieBreak::default();
        let best = cluster
            .affinities
            .best(0, &view, is_there, cluster.open(&view, preferred), ties)
            .or_else(|| {
                let offers = cluster.open(&view, fallback).into_iter();
                let best = offers.max_by_key(|(node, credits)| (*credits, ties.rank(*node)));
                best.map(|(node, _)| node)
            })?;
        Some(cluster.nodes[best.index()].id)
    }

    /// In a market, those of these bids that the hard conditions allow: see [`View::offers`]. The
    /// other arguments are those of [`best`](Self::best).
    pub fn offers(
        &self,
        kind: &Kind,
        present: &[Peer],
        others: &[(u32, Peer)],
        bids: &[(ContainerId, Credits)],
    ) -> Offers {
        let cluster = Cluster::new(self, kind, present, others);
        let view = cluster.view(others);
        let mut offers = view.offers(|node| cluster.is_there(node), cluster.open(&view, bids));
        for offer in &mut offers {
            offer.node = cluster.nodes[offer.node.index()].id;
        }
        offers
    }

    fn compile(&self, kind: &Kind, nodes: &[Peer]) -> Affinities {
        let may_run = || {
            let may_run = nodes
                .iter()
                .map(|node| kind.may_run(node.id, node.attributes, 0));
            Some(may_run.collect())
        };
        let conditions = Affinity::compile(self, nodes, &mut FxHashMap::default(), may_run);
        let preferences = self
            .has_preferences
            .then(|| points::preferences(kind, nodes));
        Affinities {
            kinds: vec![conditions],
            watching: Vec::new(),
            preferences: vec![preferences.flatten()],
            has_points: self.has_points,
        }
    }
}

/// The nodes that one node knows of, as a small cluster of their own with one kind of jobs to place.
/// They are numbered by their positions.
struct Cluster<'p> {
    nodes: Vec<Peer<'p>>,
    is_present: Vec<bool>,
    affinities: Affinities,
}

impl<'p> Cluster<'p> {
    fn new(
        relations: &Relations,
        kind: &Kind,
        present: &[Peer<'p>],
        others: &[(u32, Peer<'p>)],
    ) -> Self {
        // What a node has just said about itself overrides what is known from its jobs.
        let mut known: BTreeMap<ContainerId, (AttributesRef, bool)> = BTreeMap::new();
        known.extend(others.iter().map(|(_, it)| (it.id, (it.attributes, false))));
        known.extend(present.iter().map(|it| (it.id, (it.attributes, true))));
        let is_present = known.values().map(|(_, is_present)| *is_present).collect();
        let nodes: Vec<Peer> = known
            .into_iter()
            .map(|(id, (attributes, _))| Peer { id, attributes })
            .collect();
        Self {
            affinities: relations.compile(kind, &nodes),
            nodes,
            is_present,
        }
    }

    fn position(&self, id: ContainerId) -> ContainerId {
        ContainerId::at(self.nodes.partition_point(|it| it.id < id))
    }

    fn is_there(&self, position: ContainerId) -> bool {
        self.is_present[position.index()]
    }

    /// What the conditions allow beside these running jobs.
    fn view(&self, others: &[(u32, Peer)]) -> View<'_> {
        let others: Vec<_> = others
            .iter()
            .map(|(kind, node)| (*kind, self.position(node.id)))
            .collect();
        let tally = self.affinities.tally(0, &others);
        self.affinities.view(0, &tally, |node| self.is_there(node))
    }

    /// The bids of feasible nodes, by position.
    fn open(&self, view: &View, bids: &[(ContainerId, Credits)]) -> Vec<(ContainerId, Credits)> {
        let bids = bids.iter().map(|(id, bid)| (self.position(*id), *bid));
        bids.filter(|(node, _)| view.is_open(*node)).collect()
    }
}

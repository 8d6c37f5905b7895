//! The bids of many nodes, for a scheduler that knows their attributes.

use std::sync::Arc;

use indexmap::IndexSet;
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::{Affinities, Bidder, JobRef, Kind, Loss, Offer, Rule, Scoring};
use crate::{
    Attributes, Bid, Condition, ContainerId, Credits, Expression, FreeCapacity, HeldUnits,
    RequestId,
};

/// A [`Bidder`] for each node, and tables that spare a scheduler most of its questions to them.
/// Kinds and nodes are given by their positions.
pub struct Scorer {
    scoring: Arc<Scoring>,
    kinds: Vec<Arc<Kind>>,
    bidders: Vec<Bidder>,
    /// For each kind and task, which nodes it may run on; `None` for all.
    may_run: Vec<Vec<Option<Arc<[bool]>>>>,
    /// For each kind and task, what each node is worth by soft conditions; `None` if there are
    /// none.
    preferences: Vec<Vec<Option<Arc<[f64]>>>>,
    /// For each kind, the first kind to whose single task all nodes bid the same, wherever they bid
    /// for both.
    alike: Vec<usize>,
    affinities: Affinities,
}

impl Scorer {
    /// Prepares bids on the kinds of the mix that `scoring` was made for. `nodes` has the
    /// attributes of each node, by id.
    pub fn new(scoring: &Arc<Scoring>, kinds: &[Arc<Kind>], nodes: &[Attributes]) -> Self {
        let sharing = Sharing::new(kinds);
        let may_run = sharing.map(|kind| may_run(kind, nodes));
        let preferences = sharing.map(|kind| {
            if scoring.rule.adds_preferences(kind) {
                preferences(kind, nodes)
            } else {
                vec![None]
            }
        });
        let affinities = Affinities::new(kinds, &scoring.rule, nodes, &sharing, |kind| {
            may_run[kind][0].clone()
        });

        let mut classes = FxHashMap::default();
        let mut bidders = Vec::with_capacity(nodes.len());
        for (node, attributes) in nodes.iter().enumerate() {
            let runs_expected: Vec<bool> = scoring
                .expected
                .iter()
                .map(|it| may_run[it.kind_id][it.task].as_ref())
                .map(|nodes| nodes.is_none_or(|nodes| nodes[node]))
                .collect();
            let class = classes
                .entry(runs_expected)
                .or_insert_with_key(|runs| Arc::new(scoring.class(runs)));
            bidders.push(Bidder::of_class(
                scoring,
                ContainerId::at(node),
                attributes.clone(),
                Arc::clone(class),
            ));
        }

        Self {
            scoring: Arc::clone(scoring),
            kinds: kinds.to_vec(),
            bidders,
            may_run,
            alike: alike(kinds, &scoring.rule, &preferences),
            preferences,
            affinities,
        }
    }

    /// Whether a node may run a task, however full it is.
    #[inline]
    pub fn may_run(&self, kind: usize, task: usize, node: ContainerId) -> bool {
        self.may_run[kind][task]
            .as_ref()
            .is_none_or(|nodes| nodes[node.index()])
    }

    /// The settings that all nodes share.
    pub fn scoring(&self) -> &Scoring {
        &self.scoring
    }

    /// The kind at a position.
    pub fn kind(&self, kind: usize) -> &Kind {
        &self.kinds[kind]
    }

    /// The bidder of a node.
    pub fn bidder(&self, node: ContainerId) -> &Bidder {
        &self.bidders[node.index()]
    }

    /// What kinds ask of the places of other jobs.
    pub fn affinities(&self) -> &Affinities {
        &self.affinities
    }

    /// The first kind for whose single task every node bids as much as for that of `kind`, if it
    /// may run both.
    pub(super) fn alike(&self, kind: usize) -> usize {
        self.alike[kind]
    }

    /// For each node, the number of its class. Nodes of one class bid the same if they have the
    /// same free capacity.
    pub(super) fn classes(&self) -> Vec<u32> {
        // Kinds of one group have the same lists: see `Sharing`.
        let sets = self
            .may_run
            .iter()
            .flatten()
            .flatten()
            .unique_by(|set| set.as_ptr())
            .collect_vec();
        let preferences = self
            .preferences
            .iter()
            .flatten()
            .flatten()
            .unique_by(|worth| worth.as_ptr())
            .collect_vec();
        let key = |node: usize| -> Vec<u64> {
            let runs = sets.iter().map(|nodes| u64::from(nodes[node]));
            let worth = preferences.iter().map(|nodes| nodes[node].to_bits());
            let bidder = &self.bidders[node];
            let others = match &self.scoring.rule {
                _ if self.scoring.varies_by_node() => vec![node as u64],
                Rule::Formula(formula) => self.inputs(formula, bidder.attributes()),
                Rule::Spread | Rule::LeastAllocated | Rule::MostAllocated => {
                    bidder.amounts().to_vec()
                }
                _ => Vec::new(),
            };
            runs.chain(worth).chain(others).collect()
        };
        let mut keys = IndexSet::new();
        (0..self.bidders.len())
            .map(|node| keys.insert_full(key(node)).0 as u32)
            .collect()
    }

    /// The bits of all numbers that a formula can read from a node, apart from what is free.
    fn inputs(&self, formula: &Expression, node: &Attributes) -> Vec<u64> {
        let formulas = [formula]
            .into_iter()
            .chain(self.scoring.bid.as_ref().and_then(Bid::formula));
        let attributes = formulas
            .flat_map(Expression::attributes)
            .map(|name| node.get(name)?.in_formula());
        let kinds = self.kinds.iter().filter(|kind| !kind.conditions.is_empty());
        let is_market = self.scoring.is_market();
        let bases = kinds.flat_map(|kind| {
            kind.request.ids().flat_map(move |task| {
                let penalty = is_market.then(|| kind.penalty(node.as_ref(), task.index()));
                [kind.base(node.as_ref(), task), penalty]
            })
        });
        attributes
            .chain(bases)
            .map(|number| number.map_or(u64::MAX, f64::to_bits))
            .collect()
    }

    /// See [`Scoring::varies_by_job`].
    pub fn varies_by_job(&self) -> bool {
        self.scoring.varies_by_job()
    }

    /// See [`Bidder::has_place`].
    pub fn has_place(&self, kind: usize, node: ContainerId, capacity: &FreeCapacity) -> bool {
        self.bidder(node).has_place(self.kind(kind), capacity)
    }

    /// See [`Bidder::bid`].
    pub fn bid(
        &self,
        job: JobRef,
        kind: usize,
        tasks: &[u16],
        node: ContainerId,
        capacity: &FreeCapacity,
    ) -> Option<Credits> {
        self.bidder(node).bid(job, self.kind(kind), tasks, capacity)
    }

    /// A bid of a node on tasks of a kind in a market, with its [penalty](Bidder::penalty).
    pub fn offer(&self, kind: usize, tasks: &[u16], node: ContainerId, bid: Credits) -> Offer {
        Offer {
            task: tasks[0],
            penalty: self.bidder(node).penalty(self.kind(kind), tasks),
            ..Offer::new(node, bid)
        }
    }

    /// What the only task of a job is truly worth to a node that has bid on it with this capacity.
    ///
    /// # Panics
    /// When the node would not bid.
    pub fn value(
        &self,
        (job, kind): (JobRef, usize),
        node: ContainerId,
        capacity: &FreeCapacity,
    ) -> Credits {
        let value = self
            .bidder(node)
            .value(job, self.kind(kind), &[0], capacity);
        value.expect("a node that bids has a value")
    }

    /// See [`Bidder::worth`].
    pub fn worth(&self, node: ContainerId, capacity: &FreeCapacity) -> Option<f64> {
        self.bidder(node).worth(capacity)
    }

    /// See [`Bidder::losses`].
    pub fn losses(&self, kind: usize, node: ContainerId, capacity: &FreeCapacity) -> Vec<Loss> {
        self.bidder(node).losses(self.kind(kind), capacity)
    }

    /// See [`Bidder::take_all`].
    pub fn take_all(
        &self,
        kind: usize,
        tasks: &[u16],
        node: ContainerId,
        capacity: &mut FreeCapacity,
    ) -> Option<Vec<HeldUnits>> {
        self.bidder(node).take_all(self.kind(kind), tasks, capacity)
    }

    /// See [`Bidder::take`].
    pub fn take(
        &self,
        kind: usize,
        task: u16,
        node: ContainerId,
        capacity: &mut FreeCapacity,
    ) -> HeldUnits {
        self.bidder(node).take(self.kind(kind), task, capacity)
    }
}

/// Groups the kinds that ask the same of the types and attributes of nodes.
///
/// Thousands of kinds fall into a few groups. Looking at all nodes once for each group saves about
/// half the work of `ask pending` on 5,000 nodes.
pub(super) struct Sharing<'k> {
    /// The first kind of each group.
    firsts: Vec<&'k Kind>,
    /// The group of each kind.
    groups: Vec<usize>,
}

impl<'k> Sharing<'k> {
    fn new(kinds: &'k [Arc<Kind>]) -> Self {
        let mut keys = IndexSet::new();
        let mut firsts = Vec::new();
        let mut groups = Vec::with_capacity(kinds.len());
        for kind in kinds {
            // Patterns and thresholds cannot be hashed, but their text can.
            let tests = kind
                .conditions
                .iter()
                .filter_map(Condition::as_attribute)
                .map(|it| format!("{it:?}"));
            let hosts = kind
                .request
                .nodes
                .iter()
                .map(|task| (&task.fits, &task.only));
            let (group, is_new) = keys.insert_full((
                kind.held.is_some(),
                hosts.collect_vec(),
                tests.collect_vec(),
            ));
            if is_new {
                firsts.push(&**kind);
            }
            groups.push(group);
        }
        Self { firsts, groups }
    }

    /// For each kind, what `compute` gives for the first one of its group.
    pub fn map<T: Clone>(&self, compute: impl Fn(&Kind) -> T) -> Vec<T> {
        let computed = self.firsts.iter().copied().map(compute).collect_vec();
        self.groups
            .iter()
            .map(|group| computed[*group].clone())
            .collect()
    }
}

/// For each task of a kind, which nodes it may run on; `None` for all.
fn may_run(kind: &Kind, nodes: &[Attributes]) -> Vec<Option<Arc<[bool]>>> {
    let has_tests = kind.conditions.iter().any(|it| it.as_attribute().is_some());
    let of_task = |task: RequestId| {
        let wanted = &kind.request.nodes[task.index()];
        let names_hosts = !wanted.fits.is_empty() || wanted.only.is_some();
        let is_restricted = names_hosts || has_tests || kind.held.is_some();
        let may_run = |(id, node): (usize, &Attributes)| {
            kind.may_run(ContainerId::at(id), node.as_ref(), task.index())
        };
        is_restricted.then(|| nodes.iter().enumerate().map(may_run).collect())
    };
    kind.request.ids().map(of_task).collect()
}

/// For each task of a kind, the weights of the soft conditions that each node meets; `None` if
/// there are none.
fn preferences(kind: &Kind, nodes: &[Attributes]) -> Vec<Option<Arc<[f64]>>> {
    let of_task = |task: usize| {
        let preference = |node: &Attributes| kind.preference(node.as_ref(), task);
        let has_any = kind.soft_conditions(task).next().is_some();
        has_any.then(|| nodes.iter().map(preference).collect())
    };
    (0..kind.request.len()).map(of_task).collect()
}

fn alike(kinds: &[Arc<Kind>], rule: &Rule, preferences: &[Vec<Option<Arc<[f64]>>>]) -> Vec<usize> {
    let depends_on_kind = match rule {
        Rule::Learned(table) => table.price.is_some(),
        rule => matches!(rule, Rule::Formula(_)),
    };
    let mut first = FxHashMap::default();
    let kinds = kinds.iter().enumerate();
    kinds
        .map(|(position, kind)| match kind.demands.as_slice() {
            [demand] if !depends_on_kind && preferences[position][0].is_none() => {
                *first.entry(demand).or_insert(position)
            }
            _ => position,
        })
        .collect()
}

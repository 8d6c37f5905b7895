//! A view as the tracker keeps it.
//!
//! In an auction, each bid gives every node a new view that differs from its last in a holder or two.
//! So the hash and the value of a view follow from those of the last one, and from what has changed.

use std::cmp::Ordering;
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::OnceLock;

use huddle_problem::model::{ContainerId, Gap, Instance, Objective, RequestId, Stitching};
use huddle_problem::random::mix;
use huddle_protocol::Decision;
use rustc_hash::FxBuildHasher;

/// A view that a node has decided. Two are equal if their stitchings are.
#[derive(Debug)]
pub struct DecidedView {
    pub stitching: Stitching,
    /// See [`Decision::gap`].
    pub gap: Option<Gap>,
    /// Whether it comes from a search that ran out of budget.
    pub is_unsure: bool,
    stitches: Stitches,
    /// A hash of the stitching, in which unstitched request nodes do not count.
    digest: u64,
    /// In the problem at the end of the run. Only a tie between views needs it.
    objective: OnceLock<Objective>,
}

/// Sums over the stitches of a view.
#[derive(Clone, Copy, Debug, Default)]
struct Stitches {
    count: usize,
    digest: u64,
    /// What they add to the objective. It stays 0 with routes, where that depends on their order.
    objective: Objective,
}

impl Stitches {
    fn add(&mut self, instance: &Instance, request: RequestId, node: ContainerId) {
        self.count += 1;
        self.digest ^= digest(request, node);
        self.objective = self.objective + objective(instance, request, node);
    }

    fn remove(&mut self, instance: &Instance, request: RequestId, node: ContainerId) {
        self.count -= 1;
        self.digest ^= digest(request, node);
        let removed = objective(instance, request, node);
        self.objective = Objective {
            required: self.objective.required - removed.required,
            non_optional: self.objective.non_optional - removed.non_optional,
            welfare: self.objective.welfare - removed.welfare,
        };
    }
}

fn digest(request: RequestId, node: ContainerId) -> u64 {
    mix((request.index() as u64 + 1) << 32 | u64::from(node.0))
}

fn objective(instance: &Instance, request: RequestId, node: ContainerId) -> Objective {
    if instance.routes.is_some() {
        return Objective::default();
    }
    let necessity = instance.request.nodes[request.index()].necessity;
    necessity.objective(instance.welfare_of_stitch(request, node))
}

impl DecidedView {
    /// The view of a node that has not started yet.
    pub fn empty(instance: &Instance) -> Self {
        let nothing = Decision::of(Stitching::empty(instance.request.len()));
        Self::new(nothing, Stitches::default())
    }

    /// The view of a decision. Any view can be followed; the more alike the two are, the less it costs.
    pub fn followed_by(&self, decision: Decision, instance: &Instance) -> Self {
        let mut stitches = self.stitches;
        let mut replace = |position, old: Option<ContainerId>, new: Option<ContainerId>| {
            if let Some(node) = old {
                stitches.remove(instance, RequestId::at(position), node);
            }
            if let Some(node) = new {
                stitches.add(instance, RequestId::at(position), node);
            }
        };
        let before = self.stitching.entries();
        let after = decision.stitching.entries();
        for (position, (old, new)) in before.iter().zip(after).enumerate() {
            if old != new {
                replace(position, *old, *new);
            }
        }
        // Views of different problems can have different numbers of request nodes.
        for (position, old) in before.iter().enumerate().skip(after.len()) {
            replace(position, *old, None);
        }
        for (position, new) in after.iter().enumerate().skip(before.len()) {
            replace(position, None, *new);
        }
        Self::new(decision, stitches)
    }

    fn new(decision: Decision, stitches: Stitches) -> Self {
        let is_unsure = decision.is_budget_exhausted();
        let Decision { stitching, gap, .. } = decision;
        Self {
            digest: stitches.digest
                ^ FxBuildHasher.hash_one((stitching.order(), stitching.paths())),
            stitching,
            gap,
            is_unsure,
            stitches,
            objective: OnceLock::new(),
        }
    }

    /// Whether it stitches nothing.
    pub fn is_empty(&self) -> bool {
        self.stitches.count == 0
    }

    /// Orders views as [`Stitching::rank`] does: the better one is less.
    pub fn compare(&self, other: &Self, instance: &Instance) -> Ordering {
        let (own, others) = (self.objective(instance), other.objective(instance));
        let by_rank = || self.stitching.rank(own).cmp(&other.stitching.rank(others));
        // A rank is as large as the request, so it is made only for equal objectives.
        others.cmp(&own).then_with(by_rank)
    }

    fn objective(&self, instance: &Instance) -> Objective {
        *self.objective.get_or_init(|| {
            if instance.routes.is_some() {
                return instance.objective(&self.stitching);
            }
            let Stitches { objective, .. } = self.stitches;
            Objective {
                welfare: objective.welfare - instance.costs(&self.stitching),
                ..objective
            }
        })
    }
}

impl PartialEq for DecidedView {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
            || self.digest == other.digest && self.stitching == other.stitching
    }
}

impl Eq for DecidedView {}

impl Hash for DecidedView {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

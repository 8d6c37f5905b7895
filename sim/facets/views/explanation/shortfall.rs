//! Finds the demands that conflict when an unstitched request node is added to a stitching.

use std::collections::BTreeSet;

use huddle_problem::model::{
    Composition, Instance, Necessity, RESERVE_ATTRIBUTE, RequestId, Stitching,
};
use huddle_solver::Limits;
use huddle_solver::conflict::{self, Demand, Feasibility};
use serde::Serialize;

use super::obstacle::tied;
use super::reserve::Reserves;
use crate::views::summary::names;

/// Why a request node is unstitched.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case", tag = "kind")]
pub enum Shortfall {
    /// These demands cannot be met together if it is stitched in addition to the others.
    Conflict {
        /// The demands, in the words of the scenario format.
        demands: Vec<String>,
        /// Whether no smaller set of demands conflicts.
        smallest: bool,
        /// The other unstitched request nodes without which it cannot be stitched.
        tied_to: Vec<String>,
    },
    /// It could be stitched in addition to the others: the stitching is not the best.
    Possible,
    /// It could be stitched if less necessary request nodes gave way: the stitching is not the best.
    Displaced,
    /// It could be stitched in addition to the others, but it is optional: the welfare decides.
    Optional,
    /// Nothing but its reserve, or those of its group, keeps it out.
    Reserve {
        /// In a sentence.
        why: String,
    },
    /// A limit was reached before either was proven.
    Unknown,
}

impl Shortfall {
    /// The conflict if the stitches that are at least as necessary fill every slot. That needs no
    /// search, and is the answer for each request node of an assignment with too few container nodes.
    pub(super) fn of_full_container(
        instance: &Instance,
        stitching: &Stitching,
        request: RequestId,
    ) -> Option<Self> {
        let container = &instance.container;
        let live = container.components().iter().flatten();
        let slots = live.map(|node| Some(instance.capacity_of(container.host(*node))? as usize));
        let slots: usize = slots.sum::<Option<_>>()?;
        let necessity = |id: RequestId| instance.request.nodes[id.index()].necessity;
        let kept = stitching
            .stitches()
            .filter(|(other, _)| necessity(*other) <= necessity(request));
        (kept.count() >= slots && !instance.is_in_group(request)).then(|| Self::Conflict {
            demands: vec![Demand::Capacity.describe(instance)],
            smallest: true,
            tied_to: Vec::new(),
        })
    }

    /// Why a stitching leaves out this request node.
    pub(super) fn of(
        instance: &Instance,
        reserves: &Reserves,
        stitching: &Stitching,
        request: RequestId,
        limits: Limits,
    ) -> Self {
        let necessity = instance.request.nodes[request.index()].necessity;
        let stitched = stitching.stitches().map(|(other, _)| other).collect();
        let Narrowed {
            problem,
            tied_to,
            has_yielding,
        } = Narrowed::to_add(instance, &stitched, request);
        match conflict::find(&problem, limits) {
            Feasibility::Feasible if let Some(reserve) = reserves.in_words(request) => {
                let why = format!(
                    "it could be stitched in addition to the others, but the bids must meet \
                     {reserve}, and the welfare must not fall"
                );
                Self::Reserve { why }
            }
            Feasibility::Feasible if necessity == Necessity::Optional => Self::Optional,
            Feasibility::Feasible if !has_yielding => Self::Possible,
            Feasibility::Feasible => Self::Displaced,
            Feasibility::Unknown => Self::Unknown,
            Feasibility::Conflict(conflict) => Self::Conflict {
                smallest: conflict.is_smallest(),
                tied_to: names(instance, tied_to),
                demands: conflict
                    .demands
                    .iter()
                    .map(|demand| demand.describe(instance))
                    .collect(),
            },
        }
    }
}

/// The question whether a request node can be stitched in addition to the others, at any price.
pub(super) struct Narrowed {
    /// It has a complete stitching if the answer is yes.
    pub problem: Instance,
    /// The other unstitched request nodes without which it cannot be stitched.
    tied_to: Vec<RequestId>,
    /// Whether some stitched ones are less necessary, and so are no excuse for leaving it out.
    has_yielding: bool,
}

impl Narrowed {
    pub fn to_add(instance: &Instance, stitched: &BTreeSet<RequestId>, request: RequestId) -> Self {
        let necessity = |id: RequestId| instance.request.nodes[id.index()].necessity;
        let (kept, yielding): (Vec<_>, Vec<_>) = stitched
            .iter()
            .copied()
            .partition(|other| necessity(*other) <= necessity(request));
        let wanted = tied(
            instance,
            kept.into_iter().chain([request]).collect(),
            Composition::all_or_none,
        );
        let mut problem = instance.clone();
        for (id, node) in instance.request.ids().zip(&mut problem.request.nodes) {
            node.attributes.remove(RESERVE_ATTRIBUTE);
            if wanted.contains(&id) {
                node.necessity = Necessity::Normal;
            } else if stitched.contains(&id) {
                node.necessity = Necessity::Optional;
            } else {
                node.withdraw();
            }
        }
        let added = wanted.difference(stitched).copied();
        Self {
            problem,
            tied_to: added.filter(|other| *other != request).collect(),
            has_yielding: !yielding.is_empty(),
        }
    }
}

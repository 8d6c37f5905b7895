//! Finds the demands that conflict when an unstitched request node is added to a stitching.

use huddle_problem::model::{
    Composition, Instance, Necessity, RESERVE_ATTRIBUTE, RequestId, Stitching,
};
use huddle_solver::Limits;
use huddle_solver::conflict::{self, Feasibility};
use serde::Serialize;

use super::obstacle::tied;
use super::reserve::Reserves;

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
    /// Why a stitching leaves out this request node.
    pub(super) fn of(
        instance: &Instance,
        reserves: &Reserves,
        stitching: &Stitching,
        request: RequestId,
        limits: Limits,
    ) -> Self {
        let necessity = |id: RequestId| instance.request.nodes[id.index()].necessity;
        // Less necessary request nodes are no excuse for leaving this one out.
        let (kept, yielding): (Vec<_>, Vec<_>) = stitching
            .stitches()
            .map(|(other, _)| other)
            .partition(|other| necessity(*other) <= necessity(request));
        let wanted = tied(
            instance,
            kept.into_iter().chain([request]).collect(),
            Composition::all_or_none,
        );
        let added = wanted
            .iter()
            .filter(|other| **other != request && stitching.get(**other).is_none());
        let mut narrowed = instance.clone();
        for (id, node) in instance.request.ids().zip(&mut narrowed.request.nodes) {
            // The question is what could be stitched at any price.
            node.attributes.remove(RESERVE_ATTRIBUTE);
            if wanted.contains(&id) {
                node.necessity = Necessity::Normal;
            } else if stitching.get(id).is_some() {
                node.necessity = Necessity::Optional;
            } else {
                node.withdraw();
            }
        }
        match conflict::find(&narrowed, limits) {
            Feasibility::Feasible if let Some(reserve) = reserves.in_words(request) => {
                let why = format!(
                    "it could be stitched in addition to the others, but the bids must meet \
                     {reserve}, and the welfare must not fall"
                );
                Self::Reserve { why }
            }
            Feasibility::Feasible if necessity(request) == Necessity::Optional => Self::Optional,
            Feasibility::Feasible if yielding.is_empty() => Self::Possible,
            Feasibility::Feasible => Self::Displaced,
            Feasibility::Unknown => Self::Unknown,
            Feasibility::Conflict(conflict) => Self::Conflict {
                smallest: conflict.is_smallest(),
                tied_to: added
                    .map(|other| instance.request.name(*other).to_owned())
                    .collect(),
                demands: conflict
                    .demands
                    .iter()
                    .map(|demand| demand.describe(instance))
                    .collect(),
            },
        }
    }
}

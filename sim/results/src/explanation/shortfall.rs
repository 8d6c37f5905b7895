//! Finds the demands that conflict when an unstitched request node is added to a stitching.

use std::time::Duration;

use huddle_problem::model::{Composition, Instance, RequestId, Stitching};
use huddle_solver::Limits;
use huddle_solver::conflict::{self, Feasibility};
use serde::Serialize;

use super::obstacle::tied;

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
    /// The time limit was reached before either was proven.
    Unknown,
}

impl Shortfall {
    /// Why a stitching leaves out this request node.
    pub fn of(
        instance: &Instance,
        stitching: &Stitching,
        request: RequestId,
        time: Duration,
    ) -> Self {
        let stitched = stitching.stitches().map(|(request, _)| request);
        let wanted = tied(
            instance,
            stitched.chain([request]).collect(),
            Composition::all_or_none,
        );
        let added = wanted
            .iter()
            .filter(|other| **other != request && stitching.get(**other).is_none());
        let mut narrowed = instance.clone();
        for id in instance.request.ids().filter(|id| !wanted.contains(id)) {
            narrowed.request.nodes[id.index()].withdraw();
        }
        match conflict::find(&narrowed, Limits::time(time)) {
            Feasibility::Feasible => Self::Possible,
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

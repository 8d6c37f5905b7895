//! Finds the demands that conflict when an unstitched request node is added to a stitching.

use std::time::Duration;

use huddle_problem::model::{Composition, Enforce, Instance, RequestId, Stitching};
use huddle_solver::Limits;
use huddle_solver::conflict::{self, Finding};
use itertools::Itertools;
use serde::Serialize;

use super::obstacle::{Requests, tied};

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
    },
    /// It could be stitched in addition to the others: the stitching is not the best.
    Possible,
    /// The time limit was reached before either was proven.
    Unknown,
}

impl Shortfall {
    /// Why a stitching leaves out this request node.
    pub fn of(instance: &Instance, stitching: &Stitching, request: RequestId, time: Duration) -> Self {
        let stitched = stitching.stitches().map(|(request, _)| request);
        let asked: Requests = stitched.chain([request]).collect();
        let wanted = tied(instance, asked.clone(), Composition::all_or_none);
        // The search takes for granted that request nodes come along, so it does not name the conditions that make them.
        let ties = instance.composition_conditions().filter(|(_, condition)| {
            let is_added = |node: &RequestId| wanted.contains(node) && !asked.contains(node);
            condition.enforce == Enforce::Hard
                && condition.composition.all_or_none()
                && condition.nodes.iter().any(is_added)
        });
        let ties = ties.map(|(position, _)| instance.describe_condition(position));
        let mut narrowed = instance.clone();
        for id in instance.request.ids().filter(|id| !wanted.contains(id)) {
            narrowed.request.nodes[id.index()].fits.clear();
        }
        match conflict::find(&narrowed, Limits::time(time)) {
            Finding::Completable => Self::Possible,
            Finding::Unknown => Self::Unknown,
            Finding::Conflict(conflict) => {
                let found = conflict.demands.iter().map(|demand| demand.describe(instance)).collect_vec();
                let ties = ties.filter(|tie| !found.is_empty() && !found.contains(tie)).dedup().collect_vec();
                Self::Conflict {
                    smallest: conflict.is_smallest() && ties.is_empty(),
                    demands: [found, ties].concat(),
                }
            }
        }
    }
}

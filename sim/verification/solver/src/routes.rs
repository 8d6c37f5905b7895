//! Solvers for problems with [routes](huddle_problem::model::route): the yardsticks of strategies.
//!
//! `exact` and `greedy` schedule whole routes by the rules of the model, and share no code with any
//! strategy. `local_search` is no such judge: it has the planner of `exchange`.

pub mod exact;
pub mod greedy;
pub mod local_search;

use std::cmp::Reverse;

use huddle_problem::model::{ContainerId, Instance};
use itertools::Itertools;

use crate::limits::{Limits, Meter};
use crate::solved::{Solved, SolvedComponent};

/// Solves each connected component. The headline is that with the best routes.
fn by_component(
    instance: &Instance,
    limits: Limits,
    mut solve: impl FnMut(&[ContainerId], &mut Meter) -> SolvedComponent,
) -> Solved {
    let meter = Meter::new(limits);
    let mut solved = Solved::by_component(&instance.container, meter, |_, nodes, meter| {
        solve(nodes, meter)
    });
    let rank = |it: &SolvedComponent| Reverse(instance.route_score(&it.stitching));
    solved.headline = solved
        .components
        .iter()
        .map(rank)
        .position_min()
        .unwrap_or(0);
    solved
}

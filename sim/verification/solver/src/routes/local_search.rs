//! Plans all routes together by [ruin and recreate](planner). The result is the best known, and
//! nothing is proven about it.

use huddle_problem::model::route::Bidder;
use huddle_problem::model::route::planner::{self, Search};
use huddle_problem::model::{Instance, RequestId, Stitching};
use huddle_problem::parameter::{self, ParameterSpec, Parameters};
use huddle_problem::random::{Purpose, draw};

use crate::limits::Limits;
use crate::solved::{Solved, SolvedComponent};
use crate::solver::whole;

/// The default of the parameter `effort`.
const EFFORT: u64 = 500;

/// Each step takes longer with more tasks, so more than these bring no further steps.
const MAX_COUNTED_TASKS: usize = 200;

/// Its parameters.
pub fn parameters() -> Vec<ParameterSpec> {
    let summary = "the number of steps per task, for up to 200 tasks";
    vec![whole("effort", 0, 1_000_000_000, EFFORT, summary)]
}

/// The search that these settings ask for, if so many tasks need a place.
pub fn search(settings: &Parameters, instance: &Instance, tasks: usize, seed: u64) -> Search {
    let effort = parameter::whole(settings, "effort", EFFORT);
    let search = Search::new(
        instance.route_objective(),
        effort * tasks.min(MAX_COUNTED_TASKS) as u64,
        draw(seed, Purpose::Solving, 0, 0),
    );
    Search {
        start: instance.start_of_routes(),
        ..search
    }
}

/// Solves each connected component. A step is one change that is tried.
pub fn solve(settings: &Parameters, instance: &Instance, seed: u64, limits: Limits) -> Solved {
    let tasks = instance.request.len();
    let search = search(settings, instance, tasks, seed);
    super::by_component(instance, limits, |nodes, meter| {
        let bidder = |node| {
            Some((
                node,
                Bidder::of_all(instance, instance.container.host(node))?,
            ))
        };
        let (robots, bidders): (Vec<_>, Vec<_>) = nodes.iter().copied().filter_map(bidder).unzip();
        let empty = vec![Vec::new(); robots.len()];
        let routes = planner::improve(instance.travel(), &bidders, &empty, search, || meter.step())
            .unwrap_or(empty);
        let named = |route: Vec<usize>| route.into_iter().map(RequestId::at).collect();
        let routes = robots.into_iter().zip(routes.into_iter().map(named));
        SolvedComponent::judged(instance, Stitching::from_routes(tasks, routes))
    })
}

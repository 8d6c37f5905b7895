//! The paths of a stitching by name, the load of links, and the invariants about both.
//!
//! | invariant | applies | what holds in the leading view of each component at the end |
//! |---|---|---|
//! | `links_within_capacity` | if an edge has a demand | no link gives more than it has |
//! | `latency_limits_hold` | if an edge has a latency limit | no path takes longer than its edge allows |
//!
//! They need no events, so they are checked however little a run records. Paths of different views
//! can still overload a link together. That makes the outcome invalid, but it is no bug.

use std::time::Duration;

use huddle_problem::model::{Container, Instance, Stitching, WHOLE, link_loads};
use huddle_problem::outcome::RequestOutcome;
use huddle_problem::plan::{Nanos, Plan};
use huddle_record::{InvariantSummary, LinkLoadSummary, LinkResource, PathSummary};
use indexmap::IndexMap;

use crate::invariant::{self, Status};
use crate::milliseconds;

fn in_units(amount: u64) -> f64 {
    amount as f64 / WHOLE as f64
}

/// The paths of a stitching; `None` if no edge of the request needs one.
pub fn paths_by_name(instance: &Instance, stitching: &Stitching) -> Option<Vec<PathSummary>> {
    let container = &instance.container;
    let mut paths = Vec::new();
    for (position, edge) in instance.request.edges_with_paths() {
        let Some(path) = stitching.path(position) else {
            continue;
        };
        let resources = container.link_resources().iter().zip(&edge.demand);
        let demand: IndexMap<String, f64> = resources
            .map(|(name, amount)| (name.to_string(), in_units(*amount)))
            .collect();
        let nodes = path.nodes.iter();
        let latency = instance.path_latency(path);
        paths.push(PathSummary {
            from: instance.request.name(edge.from).to_owned(),
            to: instance.request.name(edge.to).to_owned(),
            path: nodes.map(|it| container.name(*it).to_owned()).collect(),
            edge: position,
            links: path.links.iter().map(|link| link.0).collect(),
            demand,
            latency_ms: (latency < Nanos::MAX).then(|| milliseconds(latency)),
            cost: instance.path_cost(edge, path).to_f64(),
        });
    }
    instance.request.has_paths().then_some(paths)
}

/// What the paths of a stitching take of each resource of each link, where that is anything.
pub(crate) fn loads(instance: &Instance, stitching: &Stitching) -> Vec<LinkLoadSummary> {
    let container = &instance.container;
    let resources = LinkResource::all_of(instance);
    let mut loads = Vec::new();
    for (link, amounts) in link_loads(&instance.request.edges, stitching.paths()) {
        let edge = &container.edges()[link.index()];
        for (resource, amount) in resources.iter().zip(amounts) {
            if amount > 0 {
                loads.push(LinkLoadSummary {
                    from: container.name(edge.from).to_owned(),
                    to: container.name(edge.to).to_owned(),
                    link: link.0,
                    resource: resource.name.clone(),
                    load: in_units(amount),
                    capacity: resource.capacities[link.index()],
                });
            }
        }
    }
    loads
}

/// The verdicts on the invariants in the table above, as far as they apply.
pub(crate) fn invariants(plan: &Plan, outcome: &RequestOutcome) -> Vec<InvariantSummary> {
    let problem = &*outcome.problem;
    let edges = &problem.request.edges;
    let views = || outcome.components.iter().map(|it| &it.leading_view);
    let status = |applies: bool, violation: Option<String>| match violation {
        _ if !applies => Status::NotApplicable,
        Some(counterexample) => Status::Violated(counterexample),
        None => Status::Holds,
    };
    // The container of the plan still has the links that have failed.
    let intact = &plan.instance.container;
    invariant::summarise([
        (
            "links_within_capacity",
            status(
                edges.iter().any(|edge| !edge.demand.is_empty()),
                views().find_map(|view| overload(problem, view)),
            ),
        ),
        (
            "latency_limits_hold",
            status(
                edges.iter().any(|edge| edge.max_latency.is_some()),
                views().find_map(|view| slow_path(problem, intact, view)),
            ),
        ),
    ])
}

fn overload(problem: &Instance, view: &Stitching) -> Option<String> {
    if view.paths().is_empty() {
        return None;
    }
    loads(problem, view).into_iter().find_map(|it| {
        let capacity = it.capacity.filter(|capacity| it.load > *capacity)?;
        Some(format!(
            "the link from {} to {} has {capacity} {}, but gives {}",
            it.from, it.to, it.resource, it.load
        ))
    })
}

fn slow_path(problem: &Instance, intact: &Container, view: &Stitching) -> Option<String> {
    problem
        .request
        .edges_with_paths()
        .find_map(|(position, edge)| {
            let hops = view.path(position)?.hops();
            let latencies = hops
                .filter_map(|(start, link, _)| Some(intact.link_offer(link)?.latency_from(start)));
            let latency = latencies.fold(0, u64::saturating_add);
            (latency > edge.max_latency?).then(|| {
                format!(
                    "the path of {} takes {:?}",
                    problem.describe_edge(position),
                    Duration::from_nanos(latency)
                )
            })
        })
}

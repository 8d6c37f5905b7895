//! Explains the paths of a request node's edges, and finds new ones if the node moves.

use std::collections::BTreeSet;
use std::time::Duration;

use huddle_problem::model::{Instance, Paths, RequestId, Stitching, WHOLE};
use huddle_problem::wording::list;
use huddle_solver::router::{Connection, Obstacle, Routed, Router};
use itertools::Itertools;
use serde::Serialize;

/// The path of an edge at the request node that is explained.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct EdgePath {
    /// The edge with what it asks for, such as `camera → store (bw 8)`.
    pub edge: String,
    /// The container nodes on its path.
    pub path: Vec<String>,
    /// What the path costs, in credits.
    pub cost: f64,
    /// The full link that keeps it from a cheaper path, in words.
    pub detour: Option<String>,
}

/// The paths of the edges at a request node.
pub fn paths_at(
    instance: &Instance,
    router: &Router,
    stitching: &Stitching,
    request: RequestId,
) -> Vec<EdgePath> {
    let mut paths = Vec::new();
    for connection in connections_at(instance, router, stitching, &[request].into()) {
        let Some(path) = stitching.path(connection.edge) else {
            continue;
        };
        let edge = &instance.request.edges[connection.edge];
        let nodes = path.nodes.iter().map(|node| instance.container.name(*node));
        paths.push(EdgePath {
            edge: instance.describe_edge(connection.edge),
            path: nodes.map(str::to_owned).collect(),
            cost: instance.path_cost(edge, path).to_f64(),
            detour: obstacle(instance, router, connection, stitching.paths(), &[]),
        });
    }
    paths
}

/// What became of the edges of request nodes that have moved.
#[derive(Default)]
pub struct Rerouted {
    /// Those that found no path, each with the reason.
    pub blocked: Vec<String>,
    /// Those that must avoid a full link, each with that link.
    pub detours: Vec<String>,
}

/// Finds new paths for the edges of request nodes that have moved. All other paths stay.
pub fn reroute(
    instance: &Instance,
    router: &Router,
    stitching: &mut Stitching,
    moved: &BTreeSet<RequestId>,
) -> Rerouted {
    let connections = connections_at(instance, router, stitching, moved);
    let mut paths = stitching.paths().clone();
    for connection in &connections {
        paths.remove(&connection.edge);
    }
    let routed = router.best(&connections, &paths);
    let is_undecided = matches!(routed, Routed::Unknown);
    let routing = match routed {
        Routed::Best(routing) => routing,
        Routed::Impossible | Routed::Unknown => router.one_by_one(&connections, &paths),
    };
    paths.extend(routing.paths);

    let mut rerouted = Rerouted::default();
    for &connection in &connections {
        let Some(why) = obstacle(instance, router, connection, &paths, &connections) else {
            continue;
        };
        if paths.contains_key(&connection.edge) {
            let edge = instance.edge_name(connection.edge);
            let detour = format!("{edge} would take a detour, since {why}");
            rerouted.detours.push(detour);
        } else {
            let edge = instance.describe_edge(connection.edge);
            rerouted.blocked.push(if is_undecided {
                format!("may leave {edge} without a path: the search ran out of steps, and {why}")
            } else {
                format!("leaves {edge} without a path, since {why}")
            });
        }
    }
    stitching.set_paths(paths);
    rerouted
}

/// The edges that need a path and have one of some request nodes at an end.
fn connections_at(
    instance: &Instance,
    router: &Router,
    stitching: &Stitching,
    requests: &BTreeSet<RequestId>,
) -> Vec<Connection> {
    let mut connections = router.connections(stitching);
    connections.retain(|connection| {
        let edge = &instance.request.edges[connection.edge];
        requests.contains(&edge.from) || requests.contains(&edge.to)
    });
    connections
}

/// What keeps an edge from its cheapest path, beside the paths of all others. Of these, those of the
/// `moved` edges are only what would be.
fn obstacle(
    instance: &Instance,
    router: &Router,
    connection: Connection,
    paths: &Paths,
    moved: &[Connection],
) -> Option<String> {
    let container = &instance.container;
    let from = container.name(connection.from);
    let to = container.name(connection.to);
    let in_units = |amount: u64| amount as f64 / WHOLE as f64;
    let capacity = |link, resource| Some(in_units(container.link_offer(link)?.free_of(resource)));
    Some(match router.obstacle(connection, paths)? {
        Obstacle::TooNarrow { link, resource } => format!(
            "the link {} is too narrow ({} {})",
            container.link_name(link),
            container.link_resources()[resource],
            capacity(link, resource)?
        ),
        Obstacle::Full {
            link,
            resource,
            free,
        } => {
            let is_on_link =
                |edge: &usize| paths.get(edge).is_some_and(|it| it.links.contains(&link));
            let others = moved
                .iter()
                .map(|it| it.edge)
                .filter(|edge| *edge != connection.edge);
            let newcomers = others
                .filter(is_on_link)
                .map(|edge| instance.edge_name(edge));
            let state = match &newcomers.collect_vec()[..] {
                [] => "is full".to_owned(),
                edges => format!("would have to carry {} as well", list(edges)),
            };
            format!(
                "the link {} {state} ({} {} of {} left)",
                container.link_name(link),
                container.link_resources()[resource],
                in_units(free),
                capacity(link, resource)?
            )
        }
        Obstacle::TooSlow(latency) => format!(
            "the fastest one from {from} to {to} takes {:?}",
            Duration::from_nanos(latency)
        ),
        Obstacle::Unreachable => format!("no links lead from {from} to {to}"),
    })
}

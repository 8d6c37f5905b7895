//! What the nodes do: each holds the request nodes that its own view gives to itself.
//!
//! ```text
//! view of A:  x → A, y → B        A holds x
//! view of B:  x → B, y → B   ──▶  B holds x and y   ──▶  x is held twice, so the outcome is invalid
//! view of C:  x → A, y → B        C holds nothing
//! ```
//!
//! If all nodes agree, the union of their holdings is their common view, less what that gives to
//! nodes that are down.

use std::borrow::Cow;
use std::collections::BTreeMap;

use itertools::Itertools;

use crate::model::route::Route;
use crate::model::{Bid, ContainerId, Credits, Instance, Paths, RequestId, Stitching, Violation};
use crate::wording::list;

/// A violation names at most this many holders.
const MAX_NAMED: usize = 12;

/// The union of what some nodes hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holdings {
    /// The request nodes of each container node that holds any; with routes, in the order in which
    /// it visits them.
    pub by_node: BTreeMap<ContainerId, Vec<RequestId>>,
    /// The request nodes that have several holders, with these in the order of the container.
    pub held_twice: BTreeMap<RequestId, Vec<ContainerId>>,
    /// Each request node with its most valuable holder; of equal ones, the first in the container.
    /// An edge has a path if the holders of both ends name the same one.
    pub stitching: Stitching,
    /// What that stitching is worth. A robot is delayed by all tasks on its route, also by those
    /// that count for another one.
    pub welfare: Credits,
}

impl Holdings {
    /// The holdings of live nodes, each given with its own view. A view may belong to an earlier
    /// problem, with fewer request nodes.
    pub fn of<'v>(
        problem: &Instance,
        views: impl IntoIterator<Item = (ContainerId, &'v Stitching)>,
    ) -> Self {
        let mut by_node = BTreeMap::new();
        let mut view_of = BTreeMap::new();
        let views = views.into_iter();
        // Nodes that agree share one view, which a million of them need not each read through.
        for (_, alike) in &views.chunk_by(|(_, view)| std::ptr::from_ref(*view)) {
            let mut routes = None;
            for (node, view) in alike {
                let routes = routes.get_or_insert_with(|| view.routes());
                let mut held = routes.remove(&node).unwrap_or_default();
                held.retain(|request| request.index() < problem.request.len());
                if !held.is_empty() {
                    by_node.insert(node, held);
                    view_of.insert(node, view);
                }
            }
        }

        let mut held_twice = holders(&by_node);
        held_twice.retain(|_, holders| holders.len() > 1);
        let mut stitching = most_valuable(problem, &by_node);
        stitching.set_paths(common_paths(problem, &stitching, &view_of));
        let mut holdings = Self {
            by_node,
            held_twice,
            stitching,
            welfare: Credits::ZERO,
        };
        holdings.welfare = match problem.routes {
            Some(_) => holdings.worth_of_routes(problem),
            None => problem.welfare(&holdings.stitching),
        };
        holdings
    }

    /// The holdings of nodes that all have this view.
    pub fn agreed(problem: &Instance, view: &Stitching) -> Self {
        let holders = view.routes().into_keys();
        Self::of(problem, holders.map(|node| (node, view)))
    }

    /// The route that each robot drives, with its times; none if the problem has no routes. An invalid
    /// route ends where there is no way on.
    pub fn routes(&self, problem: &Instance) -> impl Iterator<Item = (ContainerId, Route)> {
        let held = self.by_node.iter();
        held.filter_map(|(robot, tasks)| {
            Some((*robot, problem.schedule(*robot, tasks)?.drivable()))
        })
    }

    /// The rules that these holdings break, first those against several holders. Reserves are
    /// left to [`violations_as_bid`](Self::violations_as_bid).
    pub fn violations(&self, problem: &Instance) -> Vec<Violation> {
        let mut violations = Vec::new();
        for (request, holders) in &self.held_twice {
            let named = holders.iter().take(MAX_NAMED);
            let mut names = named
                .map(|holder| problem.container.name(*holder).to_owned())
                .collect_vec();
            if holders.len() > MAX_NAMED {
                names.push("others".to_owned());
            }
            violations.push(Violation {
                condition: None,
                rule: Violation::HELD_TWICE.to_owned(),
                nodes: vec![*request],
                message: format!("it is held by {}", list(&names)),
            });
        }
        violations.extend(problem.violations_with(&self.stitching, &self.by_node));
        violations
    }

    /// The same with the reserves that are missed, if nodes bid this way or else their
    /// credits. Empty if the holdings are valid.
    pub fn violations_as_bid(&self, problem: &Instance, bid: Option<&Bid>) -> Vec<Violation> {
        let mut violations = self.violations(problem);
        if problem.request.has_reserves() {
            let mut as_bid = Cow::Borrowed(problem);
            if bid.is_some() {
                as_bid.to_mut().bid = bid.cloned();
            }
            violations.extend(as_bid.reserve_violations(&self.by_node));
        }
        violations
    }

    fn worth_of_routes(&self, problem: &Instance) -> Credits {
        let mut welfare = Credits::ZERO;
        for (robot, mut route) in self.routes(problem) {
            let visits = &mut route.visits;
            visits.retain(|visit| self.stitching.get(visit.task.request) == Some(robot));
            welfare = welfare + problem.welfare_of_route(&route);
        }
        welfare
    }
}

/// The holders of each request node that has any, in the order of the container.
fn holders(
    by_node: &BTreeMap<ContainerId, Vec<RequestId>>,
) -> BTreeMap<RequestId, Vec<ContainerId>> {
    let mut holders: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (node, held) in by_node {
        for request in held {
            holders.entry(*request).or_default().push(*node);
        }
    }
    holders
}

/// Gives each request node to the first of its most valuable holders.
fn most_valuable(problem: &Instance, by_node: &BTreeMap<ContainerId, Vec<RequestId>>) -> Stitching {
    let mut holders = vec![None; problem.request.len()];
    let mut best = vec![None; problem.request.len()];
    for (node, held) in by_node {
        for (request, worth) in problem.worths(*node, held) {
            // A holder without a bid counts only if there is no other.
            if holders[request.index()].is_none() || worth > best[request.index()] {
                holders[request.index()] = Some(*node);
                best[request.index()] = worth;
            }
        }
    }

    let mut order = Vec::new();
    if problem.routes.is_some() {
        for (node, held) in by_node {
            order.extend(held.iter().filter(|it| holders[it.index()] == Some(*node)));
        }
    }
    let mut stitching = Stitching::from(holders);
    stitching.set_order(order);
    stitching
}

/// The paths that the holders of both ends of an edge name alike.
fn common_paths(
    problem: &Instance,
    stitching: &Stitching,
    view_of: &BTreeMap<ContainerId, &Stitching>,
) -> Paths {
    let mut paths = Paths::new();
    for (position, edge) in problem.request.edges_with_paths() {
        let named_at = |end| view_of[&stitching.get(end)?].path(position);
        if let Some(path) = named_at(edge.from)
            && named_at(edge.to) == Some(path)
        {
            paths.insert(position, path.clone());
        }
    }
    paths
}

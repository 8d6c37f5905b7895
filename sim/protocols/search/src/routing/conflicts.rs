//! Branch and bound over the links that edges avoid.
//!
//! Each edge takes its cheapest path regardless of the others. If that overloads a link, one of the
//! edges on it must avoid it, and each of them is tried. This is conflict-based search: G. Sharon,
//! R. Stern, A. Felner and N. R. Sturtevant, "Conflict-based search for optimal multi-agent
//! pathfinding", Artificial Intelligence 219, 2015. It is exact, but its tree grows exponentially
//! with the conflicts.

use huddle_model::Demand;
use huddle_model::order::{OrderItems, OrderSlice};

use super::{Connection, Findings, IMPOSSIBLE, Wanted, cost_of};
use crate::budget::Budget;
use crate::network::{LinkId, Network, Residual, Route};

/// The depth at which the search gives up, so that the stack suffices.
const MAX_DEPTH: usize = 500;

/// Searches all routes of interest. The findings are settled afterwards, unless the budget ends.
pub fn search(
    network: &Network,
    connections: &[Connection],
    wanted: Wanted,
    findings: &mut Findings,
    budget: &mut Budget,
) {
    let mut tree = Tree {
        network,
        connections,
        wanted,
        findings,
        is_truncated: false,
        decisions: vec![Vec::new(); connections.len()],
    };
    let mut residual = network.residual();
    let mut routes = Vec::with_capacity(connections.len());
    for position in 0..connections.len() {
        let Some(route) = tree.cheapest_route(position, None) else {
            return findings.raise_least_cost(IMPOSSIBLE);
        };
        residual.take(&route, tree.demand(position));
        routes.push(route);
    }
    tree.findings.raise_least_cost(cost_of(&routes));
    tree.resolve(&mut routes, &mut residual, 0, budget);

    // A search that stops at routes which are good enough proves nothing about cheaper ones.
    if !tree.is_truncated && !findings.settle(wanted) {
        findings.raise_least_cost(findings.cutoff(wanted));
    }
}

struct Tree<'r> {
    network: &'r Network<'r>,
    connections: &'r [Connection],
    wanted: Wanted,
    findings: &'r mut Findings,
    is_truncated: bool,
    /// By connection, what the present branch has decided about links.
    decisions: Vec<Vec<(LinkId, Decision)>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Decision {
    Avoids,
    /// The solutions in which the connection avoids the link belong to another branch.
    Keeps,
}

impl Tree<'_> {
    /// Searches all solutions that follow the decisions. `routes` are the cheapest that do.
    fn resolve(
        &mut self,
        routes: &mut [Route],
        residual: &mut Residual,
        depth: usize,
        budget: &mut Budget,
    ) {
        self.network.charge(budget);
        budget.spend(20 + 3 * routes.len());
        if cost_of(&*routes) >= self.findings.cutoff(self.wanted)
            || self.findings.settle(self.wanted)
        {
            return;
        }
        let Some((link, rivals)) = self.find_conflict(routes, residual) else {
            return self.findings.consider(routes);
        };
        if budget.is_exhausted() || depth == MAX_DEPTH {
            self.is_truncated = true;
            return;
        }

        let mut detours = Vec::new();
        for rival in rivals {
            if !self.decisions[rival].contains(&(link, Decision::Keeps))
                && let Some(route) = self.cheapest_route(rival, Some(link))
            {
                detours.push((rival, route));
            }
        }
        detours.order_by_key(|(rival, route)| route.cost - routes[*rival].cost);
        for (rival, route) in &mut detours {
            self.decisions[*rival].push((link, Decision::Avoids));
            self.exchange(*rival, &mut routes[*rival], route, residual);
            self.resolve(routes, residual, depth + 1, budget);
            self.exchange(*rival, &mut routes[*rival], route, residual);
            self.decisions[*rival].pop();
            self.decisions[*rival].push((link, Decision::Keeps));
        }
        for (rival, _) in &detours {
            self.decisions[*rival].pop();
        }
    }

    /// An overloaded link, and as few of its connections as overload it by themselves.
    fn find_conflict(&self, routes: &[Route], residual: &Residual) -> Option<(LinkId, Vec<usize>)> {
        let mut links = routes.iter().flat_map(|route| &route.links);
        let (link, (resource, mut excess)) =
            links.find_map(|link| Some((*link, residual.overload(*link as usize)?)))?;
        let amount = |position: &usize| i128::from(self.demand(*position)[resource]);
        let users = (0..routes.len()).filter(|position| routes[*position].links.contains(&link));
        let mut rivals = Vec::new();
        for user in users.ordered_by_key(amount) {
            if amount(&user) < excess {
                excess -= amount(&user);
            } else {
                rivals.push(user);
            }
        }
        Some((link as usize, rivals))
    }

    /// The cheapest route of a connection that follows the decisions, and avoids one more link.
    fn cheapest_route(&self, position: usize, avoided: Option<LinkId>) -> Option<Route> {
        let Connection { traffic, ends } = self.connections[position];
        let decisions = &self.decisions[position];
        self.network.cheapest_route(traffic, ends, |link| {
            Some(link) != avoided && !decisions.contains(&(link, Decision::Avoids))
        })
    }

    /// Swaps the route of a connection with another one.
    fn exchange(
        &self,
        position: usize,
        own: &mut Route,
        other: &mut Route,
        residual: &mut Residual,
    ) {
        residual.release(own, self.demand(position));
        std::mem::swap(own, other);
        residual.take(own, self.demand(position));
    }

    fn demand(&self, position: usize) -> &Demand {
        &self.network.traffic[self.connections[position].traffic].demand
    }
}

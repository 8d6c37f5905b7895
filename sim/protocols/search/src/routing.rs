//! Finds paths for edges whose ends are placed: the unsplittable multi-commodity flow problem.
//!
//! First the edges take their turns, the widest first, on what the earlier ones have left. Unless
//! that is good enough, two methods alternate, in turns that grow longer:
//!
//! | module | what it does | where it succeeds |
//! |---|---|---|
//! | `conflicts` | branch and bound | a few edges block each other |
//! | `negotiation` | reroutes edges while overloaded links get dearer | many do |
//!
//! The negotiation is guided by the `prices` of links, which also bound the cost from below.

mod conflicts;
mod negotiation;
mod prices;

use std::cmp::Reverse;

use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::{ContainerId, Credits, Demand, LinkOffer, Paths, RequestEdge};
use rustc_hash::FxHashMap;

use self::negotiation::Negotiation;
use crate::budget::Budget;
use crate::network::{Network, Route, TrafficId, VertexId};
use crate::{DEFAULT_BUDGET, credits};

/// How often the edges take their turns anew, with the one that was blocked in front.
const MAX_ORDERS: usize = 3;

/// The steps of the first turn of branch and bound. They settle most small problems.
pub const FIRST_TURN: u64 = 8_000;

/// A turn of the negotiation is so many times as long as one of branch and bound.
const NEGOTIATION_SHARE: u64 = 7;

/// The least cost of connections that do not fit the links together.
const IMPOSSIBLE: i128 = i128::MAX;

/// Not all edges got a path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Blocked {
    /// The position of an edge that got none: one that has no path even alone, if there is such an
    /// edge, or else one that the others have left too little.
    pub edge: usize,
}

/// Finds the paths that cost least together, and their cost, for the edges that need one. `hosts`
/// has the container node of each request node; edges with an end that has none are skipped.
///
/// If very many edges block each other, the search ends after a twentieth of the
/// [default budget](DEFAULT_BUDGET), with the best paths so far.
///
/// # Errors
/// When no paths are found that fit the links together.
pub fn find_paths(
    edges: &[RequestEdge],
    hosts: &[Option<ContainerId>],
    links: &[LinkOffer],
) -> Result<(Paths, Credits), Blocked> {
    let network = Network::new(edges, links, hosts.iter().flatten().copied());
    let mut starts = Vec::new();
    let mut connections = Vec::new();
    for (position, (edge, traffic)) in edges.iter().zip(&network.traffic_of).enumerate() {
        let nodes = [edge.from, edge.to].map(|end| *hosts.get(end.index())?);
        if let (Some(traffic), [Some(start), Some(end)]) = (*traffic, nodes) {
            let ends = [start, end].map(|node| network.vertex(node).expect("it is a host"));
            starts.push((position, start));
            connections.push(Connection { traffic, ends });
        }
    }

    let wanted = Wanted {
        at_most: i128::MAX,
        good_enough: 0,
    };
    let budget = &mut Budget::new(DEFAULT_BUDGET / 20);
    let routed = Router::new(connections.clone()).route(&network, wanted, budget);
    let Some(routes) = routed.routes else {
        let is_cut_off = |it: &Connection| {
            let alone = network.cheapest_route(it.traffic, it.ends, |_| true);
            alone.is_none()
        };
        let cut_off = connections.iter().position(is_cut_off);
        let order = widest_first(&network, &connections);
        let blocked = cut_off.or_else(|| route_in_turn(&network, &connections, &order).err());
        return Err(Blocked {
            edge: starts[blocked.unwrap_or(0)].0,
        });
    };
    let paths = starts.iter().zip(&routes);
    let paths = paths.map(|((edge, start), route)| (*edge, network.path(*start, route)));
    Ok((paths.collect(), credits(cost_of(&routes))))
}

/// An edge whose ends are placed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Connection {
    pub traffic: TrafficId,
    pub ends: [VertexId; 2],
}

/// Which total costs are of interest.
#[derive(Clone, Copy)]
pub struct Wanted {
    pub at_most: i128,
    /// The search ends as soon as routes cost no more than this.
    pub good_enough: i128,
}

/// The outcome of routing.
pub struct Routed {
    /// By connection, the cheapest routes that were found among those of interest.
    pub routes: Option<Vec<Route>>,
    /// Whether the budget ended, so that there may be better ones.
    pub is_truncated: bool,
    /// No routes that fit the links together cost less.
    pub least_cost: i128,
}

/// The search for routes that fit the links together. It can be interrupted and resumed.
pub struct Router {
    connections: Vec<Connection>,
    findings: Findings,
    /// The steps of the next turn of branch and bound; 0 before the search has begun.
    turn: u64,
    /// The steps that the negotiation has left before that turn.
    negotiation_steps: u64,
    negotiation: Option<Negotiation>,
}

/// What is known about the routes of some connections.
#[derive(Default)]
struct Findings {
    /// The cheapest routes so far that fit the links together.
    routes: Option<Vec<Route>>,
    /// What they cost.
    cost: Option<i128>,
    /// No routes that fit cost less.
    least_cost: i128,
}

impl Router {
    pub fn new(connections: Vec<Connection>) -> Self {
        Self {
            connections,
            findings: Findings::default(),
            turn: 0,
            negotiation_steps: 0,
            negotiation: None,
        }
    }

    pub fn connections(&self) -> &[Connection] {
        &self.connections
    }

    /// Searches until it has what is wanted, knows that there is no such thing, or the budget ends.
    pub fn route(&mut self, network: &Network, wanted: Wanted, budget: &mut Budget) -> Routed {
        budget.spend(4 * self.connections.len());
        if self.turn == 0 {
            self.begin(network);
        }
        while !self.findings.settle(wanted) {
            self.take_turn(network, wanted, budget);
            if budget.is_exhausted() {
                break;
            }
        }
        network.charge(budget);

        let findings = &self.findings;
        let is_of_interest = findings.cost.is_some_and(|cost| cost <= wanted.at_most);
        Routed {
            routes: if is_of_interest {
                findings.routes.clone()
            } else {
                None
            },
            is_truncated: !findings.settle(wanted),
            least_cost: findings.least_cost,
        }
    }

    /// Runs the method whose turn it is.
    fn take_turn(&mut self, network: &Network, wanted: Wanted, budget: &mut Budget) {
        let connections = &self.connections;
        let findings = &mut self.findings;
        if self.negotiation_steps == 0 {
            budget.lend(self.turn, |budget| {
                conflicts::search(network, connections, wanted, findings, budget);
            });
            self.negotiation_steps = NEGOTIATION_SHARE * self.turn;
            self.turn *= 2;
            return;
        }
        let negotiation = self
            .negotiation
            .get_or_insert_with(|| Negotiation::new(network, connections));
        let spent = budget.lend(self.negotiation_steps, |budget| {
            negotiation.resume(network, connections, wanted, findings, budget);
            budget.spent()
        });
        self.negotiation_steps = self.negotiation_steps.saturating_sub(spent);
    }

    /// Routes the connections one after the other.
    fn begin(&mut self, network: &Network) {
        self.turn = FIRST_TURN;
        if overloads_a_vertex(network, &self.connections) {
            self.findings.least_cost = IMPOSSIBLE;
            return;
        }
        let mut order = widest_first(network, &self.connections);
        for _ in 0..MAX_ORDERS {
            match route_in_turn(network, &self.connections, &order) {
                Ok(routes) => return self.findings.consider(&routes),
                Err(blocked) if blocked == order[0] => return,
                Err(blocked) => order.order_by_key(|position| *position != blocked),
            }
        }
    }
}

impl Findings {
    /// Keeps routes that fit the links together, if they are the cheapest so far.
    fn consider(&mut self, routes: &[Route]) {
        let cost = cost_of(routes);
        if self.cost.is_none_or(|best| cost < best) {
            self.cost = Some(cost);
            self.routes = Some(routes.to_vec());
        }
    }

    /// Notes that no routes cost less.
    fn raise_least_cost(&mut self, cost: i128) {
        self.least_cost = self.least_cost.max(cost);
    }

    /// From this cost on, further routes are of no interest.
    fn cutoff(&self, wanted: Wanted) -> i128 {
        let cutoff = wanted.at_most.saturating_add(1);
        self.cost.map_or(cutoff, |cost| cost.min(cutoff))
    }

    /// Whether the routes are good enough, or it is proven that no others are of interest.
    fn settle(&self, wanted: Wanted) -> bool {
        let enough = wanted.good_enough.min(wanted.at_most);
        self.cost.is_some_and(|cost| cost <= enough) || self.least_cost >= self.cutoff(wanted)
    }
}

/// What routes cost together.
pub fn cost_of<'r>(routes: impl IntoIterator<Item = &'r Route>) -> i128 {
    routes.into_iter().map(|route| i128::from(route.cost)).sum()
}

/// Whether the connections at some vertex need more than all its links have. Branching would take
/// long to find that out.
fn overloads_a_vertex(network: &Network, connections: &[Connection]) -> bool {
    let mut needs: FxHashMap<VertexId, Demand> = FxHashMap::default();
    for Connection { traffic, ends } in connections.iter().filter(|it| it.ends[0] != it.ends[1]) {
        for end in ends {
            let total = needs.entry(*end).or_default();
            total.resize(network.resources, 0);
            for (sum, amount) in total.iter_mut().zip(&network.traffic[*traffic].demand) {
                *sum = sum.saturating_add(*amount);
            }
            if !network.has_throughput(*end, total) {
                return true;
            }
        }
    }
    false
}

fn widest_first(network: &Network, connections: &[Connection]) -> Vec<usize> {
    let width = |position: &usize| network.traffic[connections[*position].traffic].width();
    (0..connections.len())
        .ordered_by_key(|position| Reverse(width(position)))
        .collect()
}

/// Routes each connection on what the earlier ones have left. Fails with the first that is blocked.
fn route_in_turn(
    network: &Network,
    connections: &[Connection],
    order: &[usize],
) -> Result<Vec<Route>, usize> {
    let mut residual = network.residual();
    let mut routes = vec![Route::default(); connections.len()];
    for &position in order {
        let Connection { traffic, ends } = connections[position];
        let demand = &network.traffic[traffic].demand;
        let route = network.cheapest_route(traffic, ends, |link| residual.fits(link, demand));
        routes[position] = route.ok_or(position)?;
        residual.take(&routes[position], demand);
    }
    Ok(routes)
}

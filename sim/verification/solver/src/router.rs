//! Finds paths for the edges of a request whose nodes are placed.
//!
//! - [`Router::one_by_one`] gives each edge in turn the cheapest path that the earlier ones have
//!   left. The heuristic solvers use it.
//! - [`Router::best`] finds the cheapest paths together, with a proof. Each edge first takes its
//!   cheapest path as if it were alone. If that overloads a link, one of the edges on it must avoid
//!   it, and each choice is a subproblem; the cheapest subproblem is looked at next. This is
//!   conflict-based search: G. Sharon, R. Stern, A. Felner, N. Sturtevant, "Conflict-based search
//!   for optimal multi-agent pathfinding", Artificial Intelligence 219, 2015.
//! - [`Router::obstacle`] says what keeps an edge from its cheapest path.
//!
//! Like all solvers, it shares no code with the search of the strategies.

mod labels;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    ContainerId, Credits, EdgeId, Instance, LinkOffer, Path, Paths, RequestEdge, Stitching,
};
use huddle_problem::plan::Nanos;

use self::labels::Labels;
use crate::limits::{Limits, Meter};

/// The work of a look at a link in a search for a path.
pub(crate) const WORK_PER_HOP: usize = 5;

/// The work for each path of a subproblem of [`Router::best`], which is copied and checked.
const WORK_PER_PATH: usize = 40;

/// The most subproblems of one call of [`Router::best`].
const MAX_SUBPROBLEMS: usize = 20_000;

/// A request edge with the hosts of its ends.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Connection {
    /// The position of the edge in the request.
    pub edge: usize,
    /// The host of its start.
    pub from: ContainerId,
    /// The host of its end.
    pub to: ContainerId,
}

/// Paths, and what they cost together.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Routing {
    /// By the position of their edge.
    pub paths: Paths,
    /// In credits.
    pub cost: Credits,
}

/// The result of [`Router::best`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Routed {
    /// No paths are cheaper than these.
    Best(Routing),
    /// Not all edges can have a path.
    Impossible,
    /// The search ended at its limit.
    Unknown,
}

/// What keeps an edge from the path that it would take if links had no capacities.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The first link on that path that has too little of a resource even if it is idle.
    TooNarrow {
        /// The link.
        link: EdgeId,
        /// The position of the resource among those of links.
        resource: usize,
    },
    /// Otherwise, the first one of which other edges leave too little.
    Full {
        /// The link.
        link: EdgeId,
        /// The position of the resource among those of links.
        resource: usize,
        /// What the other edges leave of it, in millionths.
        free: u64,
    },
    /// Every path exceeds the limit on latency. The fastest one takes this long.
    TooSlow(Nanos),
    /// No links lead from one host to the other.
    Unreachable,
}

/// The links of a container, and the edges of a request.
#[derive(Debug)]
pub struct Router {
    edges: Vec<RequestEdge>,
    /// By id, ascending.
    links: Vec<LinkOffer>,
    /// Each direction in which a path may take a link.
    hops: Vec<Hop>,
    /// By node, the positions of the hops that leave it.
    exits: Vec<Vec<usize>>,
    /// By edge and hop, what it costs; `None` if the formula has no value there.
    costs: Vec<OnceLock<Vec<Option<Credits>>>>,
    meter: Meter,
}

/// A link in one direction.
#[derive(Clone, Copy, Debug)]
struct Hop {
    /// The position of the link.
    link: usize,
    from: ContainerId,
    to: ContainerId,
    latency: Nanos,
}

/// The edges that use each link.
type Users = BTreeMap<EdgeId, Vec<usize>>;

impl Router {
    /// The router of a problem; `None` if no edge of its request needs a path.
    pub fn of(instance: &Instance) -> Option<Self> {
        if !instance.request.has_paths() {
            return None;
        }
        let edges = instance.request.edges.clone();
        let links = instance.container.link_offers().to_vec();
        let mut exits = vec![Vec::new(); instance.container.len()];
        let mut hops = Vec::new();
        for (position, link) in links.iter().enumerate() {
            for from in link.starts() {
                exits[from.index()].push(hops.len());
                hops.push(Hop {
                    link: position,
                    from,
                    to: link.other_end(from),
                    latency: link.latency_from(from),
                });
            }
        }
        Some(Self {
            costs: vec![OnceLock::new(); edges.len()],
            edges,
            links,
            hops,
            exits,
            meter: Meter::new(Limits::NONE),
        })
    }

    /// The same router, whose work counts on a meter. Once its budget is spent, [`Router::best`]
    /// gives up.
    pub(crate) fn metered(self, meter: &Meter) -> Self {
        Self {
            meter: meter.clone(),
            ..self
        }
    }

    pub(crate) fn meter(&self) -> &Meter {
        &self.meter
    }

    /// The edges that need a path in a stitching.
    pub fn connections(&self, stitching: &Stitching) -> Vec<Connection> {
        let mut connections = Vec::new();
        for (position, edge) in self.edges.iter().enumerate() {
            if let (Some(from), Some(to)) = (stitching.get(edge.from), stitching.get(edge.to))
                && edge.needs_path()
            {
                connections.push(Connection {
                    edge: position,
                    from,
                    to,
                });
            }
        }
        connections
    }

    /// Routes edges in their order, beside `fixed` paths of other edges. An edge that finds no path
    /// is left out.
    pub fn one_by_one(&self, connections: &[Connection], fixed: &Paths) -> Routing {
        let mut users = users_of(fixed);
        let mut routing = Routing::default();
        for connection in connections {
            if let Some((cost, path)) = self.cheapest(*connection, &users, &BTreeSet::new()) {
                for link in &path.links {
                    users.entry(*link).or_default().push(connection.edge);
                }
                routing.cost = routing.cost + cost;
                routing.paths.insert(connection.edge, path);
            }
        }
        routing
    }

    /// The cheapest paths for all these edges together, beside `fixed` paths of other edges.
    pub fn best(&self, connections: &[Connection], fixed: &Paths) -> Routed {
        let fixed_users = users_of(fixed);
        let mut alone = Vec::new();
        for connection in connections {
            match self.cheapest(*connection, &fixed_users, &BTreeSet::new()) {
                Some(found) => alone.push(found),
                None => return Routed::Impossible,
            }
        }

        // A subproblem is a set of bans: pairs of an edge and a link that it must avoid. Of equally
        // cheap ones, that with the most bans is the closest to an answer.
        let total = |found: &[(Credits, Path)]| found.iter().map(|(cost, _)| *cost).sum();
        let mut seen = BTreeSet::new();
        let mut open = BTreeMap::from([((total(&alone), Reverse(0), BTreeSet::new()), alone)]);
        while let Some(((cost, _, bans), found)) = open.pop_first() {
            let edges = connections.iter().map(|connection| connection.edge);
            let paths: Paths = edges.zip(found.iter().map(|it| it.1.clone())).collect();
            let Some((link, rivals)) = self.conflict(&paths, &fixed_users) else {
                return Routed::Best(Routing { paths, cost });
            };
            self.meter
                .charge((rivals.len() + 1) * paths.len() * WORK_PER_PATH);
            if seen.len() > MAX_SUBPROBLEMS || self.meter.is_spent() {
                return Routed::Unknown;
            }
            for (position, connection) in connections.iter().enumerate() {
                if !rivals.contains(&connection.edge) {
                    continue;
                }
                let mut bans = bans.clone();
                bans.insert((connection.edge, link));
                if seen.insert(bans.clone())
                    && let Some(detour) = self.cheapest(*connection, &fixed_users, &bans)
                {
                    let mut found = found.clone();
                    found[position] = detour;
                    open.insert((total(&found), Reverse(bans.len()), bans), found);
                }
            }
        }
        Routed::Impossible
    }

    /// What keeps an edge from its cheapest path, beside the paths of the `others`; `None` if
    /// nothing does.
    pub fn obstacle(&self, connection: Connection, others: &Paths) -> Option<Obstacle> {
        let Connection { edge, from, to } = connection;
        let costs = self.costs(edge);
        let limit = self.edges[edge].max_latency;
        let ideal = Labels::search(self, from, Some(to), limit, |hop| costs[hop]);
        let Some((ideal_cost, path)) = ideal.path_to(to) else {
            let delay = |hop: usize| {
                let latency = i64::try_from(self.hops[hop].latency).unwrap_or(i64::MAX);
                costs[hop].map(|_| Credits::from_micros(latency))
            };
            let fastest = Labels::search(self, from, Some(to), None, delay).path_to(to);
            return Some(fastest.map_or(Obstacle::Unreachable, |(latency, _)| {
                Obstacle::TooSlow(latency.micros() as Nanos)
            }));
        };

        let mut users = users_of(others);
        for edges in users.values_mut() {
            edges.retain(|other| *other != edge);
        }
        let possible = self.cheapest(connection, &users, &BTreeSet::new());
        if possible.is_some_and(|(cost, _)| cost == ideal_cost) {
            return None;
        }
        let first_lacking = |users: &Users| {
            let mut links = path.links.iter().filter_map(|id| self.link(*id));
            links.find_map(|link| Some((link, self.lacking(link, edge, users)?)))
        };
        if let Some((link, resource)) = first_lacking(&Users::new()) {
            let link = link.id;
            return Some(Obstacle::TooNarrow { link, resource });
        }
        let (link, resource) = first_lacking(&users)?;
        Some(Obstacle::Full {
            link: link.id,
            resource,
            free: self.left(link, resource, &users),
        })
    }

    /// What the cheapest path of an edge from a host to each other one costs if it is alone. Hosts
    /// that it cannot reach are left out.
    pub(crate) fn costs_from(
        &self,
        edge: usize,
        from: ContainerId,
    ) -> impl Fn(ContainerId) -> Option<Credits> + use<> {
        let costs = self.costs(edge);
        let nobody = Users::new();
        let cost = |hop: usize| {
            let link = &self.links[self.hops[hop].link];
            costs[hop].filter(|_| self.lacking(link, edge, &nobody).is_none())
        };
        let labels = Labels::search(self, from, None, self.edges[edge].max_latency, cost);
        move |to| labels.cost_to(to)
    }

    /// The cheapest path of an edge that has capacity beside `users`, and avoids the links from
    /// which the edge is banned.
    fn cheapest(
        &self,
        Connection { edge, from, to }: Connection,
        users: &Users,
        bans: &BTreeSet<(usize, EdgeId)>,
    ) -> Option<(Credits, Path)> {
        let costs = self.costs(edge);
        let cost = |position: usize| {
            let link = &self.links[self.hops[position].link];
            let is_open =
                self.lacking(link, edge, users).is_none() && !bans.contains(&(edge, link.id));
            costs[position].filter(|_| is_open)
        };
        Labels::search(self, from, Some(to), self.edges[edge].max_latency, cost).path_to(to)
    }

    /// A link that some paths overload beside the fixed ones, with as few of their edges as
    /// overload it.
    fn conflict(&self, paths: &Paths, fixed: &Users) -> Option<(EdgeId, Vec<usize>)> {
        for (id, edges) in users_of(paths) {
            let link = self.link(id)?;
            for resource in 0..link.free.len() {
                let demand = |edge: &usize| self.edges[*edge].demand_of(resource);
                let mut left = self.left(link, resource, fixed);
                let mut rivals = Vec::new();
                for edge in edges.iter().ordered_by_key(|edge| Reverse(demand(edge))) {
                    rivals.push(*edge);
                    match left.checked_sub(demand(edge)) {
                        Some(rest) => left = rest,
                        None => return Some((id, rivals)),
                    }
                }
            }
        }
        None
    }

    /// The first resource of which a link has too little left for an edge.
    fn lacking(&self, link: &LinkOffer, edge: usize, users: &Users) -> Option<usize> {
        let mut demands = self.edges[edge].demand.iter().enumerate();
        demands.position(|(resource, demand)| *demand > self.left(link, resource, users))
    }

    /// What the users of a link leave of a resource.
    fn left(&self, link: &LinkOffer, resource: usize, users: &Users) -> u64 {
        let mut left = link.free.get(resource).copied().unwrap_or(0);
        for edge in users.get(&link.id).into_iter().flatten() {
            left = left.saturating_sub(self.edges[*edge].demand_of(resource));
        }
        left
    }

    fn link(&self, id: EdgeId) -> Option<&LinkOffer> {
        let position = self.links.binary_search_by_key(&id, |link| link.id).ok()?;
        Some(&self.links[position])
    }

    fn costs(&self, edge: usize) -> &[Option<Credits>] {
        self.costs[edge].get_or_init(|| {
            let cost = |hop: &Hop| {
                self.edges[edge]
                    .cost_on(&self.links[hop.link], hop.from)
                    .ok()
            };
            self.hops.iter().map(cost).collect()
        })
    }
}

fn users_of(paths: &Paths) -> Users {
    let mut users = Users::new();
    for (edge, path) in paths {
        for link in &path.links {
            users.entry(*link).or_default().push(*edge);
        }
    }
    users
}

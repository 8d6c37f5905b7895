//! The graph of the link offers, and what it costs the edges of a request to cross it.
//!
//! Edges with the same demand, limit and formula are one kind of [`Traffic`]. Its *distance* from
//! one vertex to another is the cost of the cheapest path that keeps its limit, as if no other edge
//! of the request used any link. So it is a lower bound, and exact unless edges block each other.

mod shortest;

use std::cell::{Cell, OnceCell, RefCell};
use std::cmp::Reverse;
use std::sync::Arc;

use huddle_model::grouping::group_by_index;
use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Demand, LinkOffer, Path, RequestEdge, no_demand};
use itertools::Itertools;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

pub use self::shortest::Fare;
use self::shortest::Labels;
use crate::budget::Budget;
use crate::score::gcd;

pub type VertexId = usize;
pub type LinkId = usize;
pub type TrafficId = usize;

/// The cost of a link that cannot be taken, and the distance of a vertex that cannot be reached.
pub const NO_PATH: i64 = i64::MAX;

/// The steps that it takes to evaluate a formula.
const FORMULA_STEPS: usize = 8;

/// The links that were offered.
#[derive(Default)]
pub struct Network<'a> {
    /// In ascending order of their ids, so that the order of the offers does not matter.
    links: Vec<&'a LinkOffer>,
    vertex_of: FxHashMap<ContainerId, VertexId>,
    /// By [`Direction`]. There is only one if all links are undirected and symmetric.
    arcs: Vec<Arcs>,
    /// The number of resources that edges need.
    pub resources: usize,
    /// By vertex and resource, what all links at the vertex have free together.
    throughput: Vec<u64>,
    pub traffic: Vec<Traffic>,
    /// By edge of the request, its traffic; `None` if it needs no path.
    pub traffic_of: Vec<Option<TrafficId>>,
    /// Whether some link cannot carry all edges together. If not, every edge gets its distance.
    pub is_contended: bool,
    labels: RefCell<Labels>,
    /// Steps that no budget was charged with yet.
    steps: Cell<usize>,
}

/// Whether a search follows links from the start of a path, or from its end.
#[derive(Clone, Copy)]
pub enum Direction {
    Forwards,
    Backwards,
}

/// For each vertex, its arcs and where they lead. Those with more free capacity come first, and so
/// win ties. The arc `2 * link` takes a link from its `from`, and `2 * link + 1` from its `to`.
struct Arcs {
    starts: Vec<u32>,
    heads: Vec<(u32, u32)>,
}

/// What edges that are alike need of links.
pub struct Traffic {
    /// By resource, in millionths.
    pub demand: Demand,
    max_latency: Option<Nanos>,
    /// By arc, in millionths of a credit; [`NO_PATH`] if it cannot carry even one such edge.
    costs: Vec<i64>,
    /// The cost of the cheapest link; 0 if there is none.
    pub least_cost: i64,
    /// The mean cost of the links that it can take; 0 if there is none.
    pub mean_cost: f64,
    /// A number that divides all costs; 0 if they are all 0.
    pub granularity: u64,
    /// Whether all links that it can take cost the same.
    is_uniform: bool,
    /// By direction and vertex. They are found when they are first needed.
    distances: Vec<OnceCell<Distances>>,
}

/// The distances from one vertex to all others, or from all others to it.
pub struct Distances {
    /// By vertex.
    pub costs: Vec<i64>,
    /// The vertices that have a path.
    pub reached: Vec<u32>,
}

/// A path for some traffic.
#[derive(Clone, Default, Debug)]
pub struct Route {
    pub links: SmallVec<u32, 4>,
    pub cost: i64,
}

/// What links have left beside some routes.
#[derive(Clone)]
pub struct Residual {
    resources: usize,
    /// By link and resource. It is negative on a link that is overloaded.
    free: Vec<i128>,
}

impl<'a> Network<'a> {
    /// The network for these edges. It also has a vertex for each of the `hosts`.
    pub fn new(
        edges: &[RequestEdge],
        links: &'a [LinkOffer],
        hosts: impl Iterator<Item = ContainerId>,
    ) -> Self {
        let mut network = Self::default();
        if !edges.iter().any(RequestEdge::needs_path) {
            return network;
        }
        network.resources = edges.iter().map(|it| it.demand.len()).max().unwrap_or(0);
        network.links = links.iter().ordered_by_key(|link| link.id).collect();
        network.lay_arcs(hosts);

        let mut known = FxHashMap::default();
        let mut total = no_demand(network.resources);
        for edge in edges {
            let formula = edge.link_cost.as_ref().map(Arc::as_ptr);
            let key = (&edge.demand, edge.max_latency, formula);
            let traffic = edge.needs_path().then(|| {
                *known
                    .entry(key)
                    .or_insert_with(|| network.add_traffic(edge))
            });
            network.traffic_of.push(traffic);
            for (sum, amount) in total.iter_mut().zip(&edge.demand) {
                *sum = sum.saturating_add(*amount);
            }
        }
        network.is_contended = links.iter().any(|link| !link.fits(&total));
        network
    }

    fn lay_arcs(&mut self, hosts: impl Iterator<Item = ContainerId>) {
        let mut vertex = |node| {
            let next = self.vertex_of.len();
            *self.vertex_of.entry(node).or_insert(next) as u32
        };
        let ends = self
            .links
            .iter()
            .map(|it| [it.from, it.to].map(&mut vertex));
        let ends = ends.collect_vec();
        for host in hosts {
            vertex(host);
        }

        self.throughput = vec![0; self.vertices() * self.resources];
        for (link, ends) in self.links.iter().zip(&ends) {
            for (end, resource) in itertools::iproduct!(ends, 0..self.resources) {
                let sum = &mut self.throughput[*end as usize * self.resources + resource];
                *sum = sum.saturating_add(link.free_of(resource));
            }
        }

        let mut widest_first = (0..self.links.len()).collect_vec();
        widest_first.order_by_cached_key(|link| Reverse(sum(&self.links[*link].free)));
        let is_symmetric = |link: &&LinkOffer| !link.directed && link.is_symmetric();
        for tail in 0..1 + usize::from(!self.links.iter().all(is_symmetric)) {
            let mut arcs = Vec::with_capacity(2 * ends.len());
            for &link in &widest_first {
                let from = ends[link][tail];
                let to = ends[link][1 - tail];
                arcs.push((from, (2 * link as u32, to)));
                if !self.links[link].directed {
                    arcs.push((to, (2 * link as u32 + 1, from)));
                }
            }
            let (starts, heads) = group_by_index(self.vertices(), arcs.iter().copied());
            self.arcs.push(Arcs { starts, heads });
        }
    }

    fn add_traffic(&mut self, edge: &RequestEdge) -> TrafficId {
        let mut costs = Vec::with_capacity(2 * self.links.len());
        let mut least_cost = NO_PATH;
        let mut highest_cost = 0;
        let mut granularity = 0;
        let mut latest = None;
        let arcs = self
            .links
            .iter()
            .flat_map(|link| [(link, link.from), (link, link.to)]);
        for (link, start) in arcs {
            if start == link.to && link.is_symmetric() {
                // The arc before this one is its opposite.
                costs.push(costs[costs.len() - 1]);
                continue;
            }
            if !link.fits(&edge.demand) || !edge.is_within_limit(link, start) {
                costs.push(NO_PATH);
                continue;
            }
            // Without a formula, all links cost the same.
            if latest.is_none() || edge.link_cost.is_some() {
                latest = edge.cost_on(link, start).ok().map(|cost| cost.micros());
                if let Some(cost) = latest {
                    least_cost = least_cost.min(cost);
                    highest_cost = highest_cost.max(cost);
                    granularity = gcd(cost.unsigned_abs(), granularity);
                }
            }
            costs.push(latest.unwrap_or(NO_PATH));
        }
        if edge.link_cost.is_some() {
            self.spend(FORMULA_STEPS * self.links.len());
        }
        let least_cost = least_cost.min(highest_cost);
        let is_uniform = least_cost == highest_cost;
        let mean_cost = if is_uniform {
            least_cost as f64
        } else {
            let usable = costs.iter().filter(|cost| **cost != NO_PATH);
            usable.clone().map(|cost| *cost as f64).sum::<f64>() / usable.count() as f64
        };
        let mut demand = edge.demand.clone();
        demand.resize(self.resources, 0);
        let rows = self.arcs.len() * self.vertices();
        self.traffic.push(Traffic {
            demand,
            max_latency: edge.max_latency,
            costs,
            least_cost,
            mean_cost,
            granularity,
            is_uniform,
            distances: std::iter::repeat_with(OnceCell::new).take(rows).collect(),
        });
        self.traffic.len() - 1
    }

    #[inline]
    pub fn vertices(&self) -> usize {
        self.vertex_of.len()
    }

    /// The vertex of a node; `None` if no edge needs a path.
    pub fn vertex(&self, node: ContainerId) -> Option<VertexId> {
        self.vertex_of.get(&node).copied()
    }

    /// By resource, what all links at a vertex have free together.
    #[inline]
    pub fn throughput(&self, vertex: VertexId) -> &[u64] {
        &self.throughput[vertex * self.resources..][..self.resources]
    }

    /// Whether the links at a vertex have this much free together.
    #[inline]
    pub fn has_throughput(&self, vertex: VertexId, demand: &Demand) -> bool {
        let mut amounts = demand.iter().zip(self.throughput(vertex));
        amounts.all(|(wanted, free)| wanted <= free)
    }

    /// The distances from a vertex, or backwards those to it.
    #[inline]
    pub fn distances(&self, traffic: TrafficId, at: VertexId, direction: Direction) -> &Distances {
        let row = self.arcs_in(direction) * self.vertices() + at;
        self.traffic[traffic].distances[row]
            .get_or_init(|| self.distances_over(traffic, at, direction, |_| true))
    }

    /// About how many steps it takes at most to find the distances of one vertex.
    pub fn steps_per_search(&self) -> usize {
        2 * self.vertices() + self.links.len() / 2
    }

    /// The links before any route takes from them.
    pub fn residual(&self) -> Residual {
        self.spend(self.links.len() * self.resources / 4);
        let mut free = Vec::with_capacity(self.links.len() * self.resources);
        for link in &self.links {
            free.extend((0..self.resources).map(|resource| i128::from(link.free_of(resource))));
        }
        Residual {
            resources: self.resources,
            free,
        }
    }

    /// A route as the path that begins at a node.
    pub fn path(&self, start: ContainerId, route: &Route) -> Path {
        let mut path = Path::at(start);
        let mut node = start;
        for link in &route.links {
            let link = self.links[*link as usize];
            node = link.other_end(node);
            path.nodes.push(node);
            path.links.push(link.id);
        }
        path
    }

    /// Charges a budget with the searches since the last call. Distances are found where they are
    /// first needed, and there is not always a budget at hand.
    pub fn charge(&self, budget: &mut Budget) {
        budget.spend(self.steps.take());
    }

    /// Notes steps with which the next budget is charged.
    #[inline]
    pub fn spend(&self, steps: usize) {
        self.steps.set(self.steps.get() + steps);
    }

    /// A position in `arcs`.
    #[inline]
    fn arcs_in(&self, direction: Direction) -> usize {
        (direction as usize).min(self.arcs.len() - 1)
    }
}

impl Arcs {
    /// The arcs of a vertex, each with the vertex that it leads to.
    #[inline]
    fn of(&self, vertex: VertexId) -> &[(u32, u32)] {
        &self.heads[self.starts[vertex] as usize..self.starts[vertex + 1] as usize]
    }
}

impl Traffic {
    /// The sum of its demands, by which edges are wider or narrower.
    pub fn width(&self) -> u64 {
        sum(&self.demand)
    }
}

impl Residual {
    /// By link and then by resource, what is left; negative where a link is overloaded.
    #[inline]
    pub fn free(&self) -> &[i128] {
        &self.free
    }

    /// Whether a link has a demand left.
    #[inline]
    pub fn fits(&self, link: LinkId, demand: &Demand) -> bool {
        let mut amounts = demand.iter().zip(&self.free[link * self.resources..]);
        amounts.all(|(wanted, free)| i128::from(*wanted) <= *free)
    }

    /// A resource of which a link gives more than it has, and by how much.
    pub fn overload(&self, link: LinkId) -> Option<(usize, i128)> {
        let free = &self.free[link * self.resources..][..self.resources];
        let resource = free.iter().position(|free| *free < 0)?;
        Some((resource, -free[resource]))
    }

    /// Takes a demand from the links of a route, whether it fits or not.
    pub fn take(&mut self, route: &Route, demand: &Demand) {
        self.add(route, demand, -1);
    }

    /// Gives back what was taken.
    pub fn release(&mut self, route: &Route, demand: &Demand) {
        self.add(route, demand, 1);
    }

    fn add(&mut self, route: &Route, demand: &Demand, sign: i128) {
        for link in &route.links {
            let free = &mut self.free[*link as usize * self.resources..];
            for (free, amount) in free.iter_mut().zip(demand) {
                *free += sign * i128::from(*amount);
            }
        }
    }
}

/// The sum of amounts of all resources.
#[inline]
pub fn sum(amounts: &[u64]) -> u64 {
    amounts.iter().copied().fold(0, u64::saturating_add)
}

//! Global resource capacity (GRC), a baseline of virtual network embedding.
//!
//! L. Gong, Y. Wen, Z. Zhu and T. Lee, "Toward profit-seeking virtual network embedding algorithm
//! via global resource capacity", INFOCOM 2014, as the benchmark Virne runs it (Wang et al., arXiv
//! 2507.19234):
//!
//! 1. **Rank** the tasks by their demands and the container nodes by what they have free, both with
//!    a random walk as in PageRank.
//! 2. **Match** them in that order: each task takes the best node that has capacity and no other
//!    task of the job.
//! 3. **Route** the edges in their order. Each takes the first of the ten shortest paths that has
//!    capacity. The ten are chosen by their hops, regardless of load.
//!
//! Nothing is tried twice: a job is refused as soon as a task finds no node, or an edge no path.

use std::collections::BTreeMap;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Demand, LinkOffer, Path, Paths, RequestEdge};
use huddle_problem::workload::{FreeCapacity, Place, Scorer};
use pathfinding::directed::yen::yen;

/// The share of a node's rank that comes from its neighbours.
const DAMPING: f64 = 0.85;

/// Ranks are final when a step changes them by less than this, in the Euclidean norm.
const TOLERANCE: f64 = 1e-5;

/// How many paths an edge tries.
const PATHS: usize = 10;

/// Why GRC refuses a job.
pub enum Failure {
    /// A task found no node, or an edge no path even regardless of load.
    NoPlace,
    /// None of the shortest paths of this edge has capacity. The link is the first one that is too
    /// full, with what the job's earlier edges have left of it.
    FullLink(usize, LinkOffer),
}

/// The places and paths of a job of a kind. `links` are those that work.
pub fn embed(
    scorer: &Scorer,
    kind: usize,
    free_capacities: &[FreeCapacity],
    is_up: &[bool],
    links: &[LinkOffer],
) -> Result<(Vec<Place>, Paths), Failure> {
    let places = match_nodes(scorer, kind, free_capacities, is_up, links);
    let places = places.ok_or(Failure::NoPlace)?;
    let mut router = Router::new(free_capacities.len(), links);
    let mut paths = Paths::new();
    for (position, edge) in scorer.kind(kind).request.edges_with_paths() {
        let ends = [edge.from, edge.to].map(|task| places[task.index()].node);
        let path = router.route(edge, ends).map_err(|full| match full {
            Some(link) => Failure::FullLink(position, link),
            None => Failure::NoPlace,
        })?;
        paths.insert(position, path);
    }
    Ok((places, paths))
}

fn match_nodes(
    scorer: &Scorer,
    number: usize,
    free_capacities: &[FreeCapacity],
    is_up: &[bool],
    links: &[LinkOffer],
) -> Option<Vec<Place>> {
    let kind = scorer.kind(number);
    let demands = kind
        .demands
        .iter()
        .map(|demand| sum(demand.iter().copied()));
    let edges = kind.request.edges.iter();
    let edges = edges.map(|it| (it.from.index(), it.to.index(), &it.demand));
    let tasks = by_rank(demands.collect(), &edges.collect::<Vec<_>>());

    let mut free = vec![0.0; free_capacities.len()];
    for (node, capacity) in free_capacities.iter().enumerate() {
        if is_up[node] {
            free[node] = sum((0..capacity.resources()).map(|it| capacity.amount(it)));
        }
    }
    let links = links.iter();
    let links = links.map(|it| (it.from.index(), it.to.index(), &it.free));
    let mut nodes = by_rank(free, &links.collect::<Vec<_>>());

    let mut places = BTreeMap::new();
    for task in tasks {
        let best = nodes.iter().position(|node| {
            is_up[*node]
                && scorer.may_run(number, task, ContainerId::at(*node))
                && free_capacities[*node].fits(&kind.demands[task])
        })?;
        let node = ContainerId::at(nodes.remove(best));
        let mut capacity = free_capacities[node.index()].clone();
        let held = scorer.take(number, task as u16, node, &mut capacity);
        places.insert(task, Place { node, held });
    }
    Some(places.into_values().collect())
}

fn sum(amounts: impl Iterator<Item = u64>) -> f64 {
    amounts.map(|amount| amount as f64).sum()
}

/// The nodes of a graph, the highest rank first. `own` is what each node has, and `edges` are the
/// ends of each edge with what it has.
///
/// The ranks r solve r = (1 − d) · c + d · M r. Here c is each node's share of all resources, and M
/// passes the rank of a node on to its neighbours in proportion to the edges that join them.
fn by_rank(mut own: Vec<f64>, edges: &[(usize, usize, &Demand)]) -> Vec<usize> {
    let total: f64 = own.iter().sum();
    if total > 0.0 {
        for share in &mut own {
            *share /= total;
        }
    }
    let steps = transitions(own.len(), edges);
    let mut ranks = own.clone();
    loop {
        let mut next: Vec<f64> = own.iter().map(|share| (1.0 - DAMPING) * share).collect();
        for (from, to, probability) in &steps {
            next[*to] += DAMPING * ranks[*from] * probability;
        }
        let changes = next.iter().zip(&ranks).map(|(new, old)| new - old);
        let change: f64 = changes.map(|change| change * change).sum();
        ranks = next;
        if change.sqrt() < TOLERANCE {
            break;
        }
    }
    let mut nodes: Vec<usize> = (0..ranks.len()).collect();
    nodes.order_by(|one, other| ranks[*other].total_cmp(&ranks[*one]));
    nodes
}

/// The entries of M: from, to, and probability. With several link resources, M is their mean.
fn transitions(nodes: usize, edges: &[(usize, usize, &Demand)]) -> Vec<(usize, usize, f64)> {
    let resources = edges.iter().map(|edge| edge.2.len()).max().unwrap_or(0);
    let mut steps = Vec::new();
    for resource in 0..resources {
        let first = steps.len();
        let mut around = vec![0.0; nodes];
        for &(one, other, amounts) in edges {
            let amount = amounts.get(resource).copied().unwrap_or(0) as f64;
            if amount > 0.0 {
                around[one] += amount;
                around[other] += amount;
                steps.extend([(one, other, amount), (other, one, amount)]);
            }
        }
        for (from, _, amount) in &mut steps[first..] {
            *amount /= around[*from] * resources as f64;
        }
    }
    steps
}

/// Gives the edges of one job their paths, one after the other.
struct Router {
    /// What the earlier edges have left.
    links: Vec<LinkOffer>,
    /// For each node, the positions of the links to each neighbour.
    adjacent: Vec<BTreeMap<ContainerId, Vec<usize>>>,
}

impl Router {
    fn new(nodes: usize, links: &[LinkOffer]) -> Self {
        let mut adjacent = vec![BTreeMap::<_, Vec<usize>>::new(); nodes];
        for (position, link) in links.iter().enumerate() {
            for (from, to) in [(link.from, link.to), (link.to, link.from)] {
                if link.leads(from, to) {
                    adjacent[from.index()].entry(to).or_default().push(position);
                }
            }
        }
        Self {
            links: links.to_vec(),
            adjacent,
        }
    }

    /// Takes the first of the shortest paths that can carry an edge. The error is the first link
    /// that was too full, if any was.
    fn route(
        &mut self,
        edge: &RequestEdge,
        [from, to]: [ContainerId; 2],
    ) -> Result<Path, Option<LinkOffer>> {
        let mut full = None;
        // The very shortest path mostly has capacity, and the others take much longer to find.
        for count in [1, PATHS] {
            let next = |node: &ContainerId| self.adjacent[node.index()].keys().map(|it| (*it, 1));
            for (nodes, _) in yen(&from, next, |node| *node == to, count) {
                let Some(positions) = self.links_along(edge, &nodes, &mut full) else {
                    continue;
                };
                let mut links = Vec::with_capacity(positions.len());
                for position in positions {
                    self.links[position].take(&edge.demand);
                    links.push(self.links[position].id);
                }
                return Ok(Path { nodes, links });
            }
        }
        Err(full)
    }

    /// The positions of links between these nodes that can carry an edge, within its limit on
    /// latency. Notes in `full` the first link that is too full.
    fn links_along(
        &self,
        edge: &RequestEdge,
        nodes: &[ContainerId],
        full: &mut Option<LinkOffer>,
    ) -> Option<Vec<usize>> {
        let mut positions = Vec::new();
        let mut latency = 0_u64;
        for hop in nodes.windows(2) {
            let parallel = &self.adjacent[hop[0].index()][&hop[1]];
            let mut allowed = parallel
                .iter()
                .filter(|position| edge.cost_on(&self.links[**position], hop[0]).is_ok())
                .peekable();
            let first = **allowed.peek()?;
            let Some(position) = allowed.find(|it| self.links[**it].fits(&edge.demand)) else {
                full.get_or_insert_with(|| self.links[first].clone());
                return None;
            };
            latency = latency.saturating_add(self.links[*position].latency_from(hop[0]));
            positions.push(*position);
        }
        let is_in_time = edge.max_latency.is_none_or(|limit| latency <= limit);
        is_in_time.then_some(positions)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_node_between_large_ones_outranks_them() {
        let wide = Demand::from([10]);
        let narrow = Demand::from([1]);
        let star = [(0, 1, &narrow), (0, 2, &wide), (0, 3, &narrow)];
        assert_eq!(by_rank(vec![1.0, 9.0, 8.0, 7.0], &star), [0, 2, 1, 3]);
        assert_eq!(by_rank(vec![1.0, 9.0, 8.0, 7.0], &[]), [1, 2, 3, 0]);
    }
}

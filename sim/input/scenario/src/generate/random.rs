//! Random graphs.

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerBuilder, ContainerId};
use huddle_problem::random;
use indexmap::IndexMap;
use itertools::{Itertools, iproduct};
use petgraph::unionfind::UnionFind;
use rand_chacha::rand_core::Rng;
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::Edges;
use super::neighbours::{Neighbours, ordered};
use super::regular::all_pairs;

/// A number uniform in `0..bound`.
pub(super) fn draw_below(bound: usize, stream: &mut impl Rng) -> usize {
    random::below(bound as u64, stream.next_u64()) as usize
}

/// A number uniform in the open interval (0, 1).
fn draw_unit(stream: &mut impl Rng) -> f64 {
    random::unit(stream.next_u64())
}

/// Erdős–Rényi graphs: every pair of nodes is an edge with one probability.
///
/// Instead of asking each pair, the number of pairs to the next edge is sampled, which is
/// geometric; so the time grows with the edges, not with the pairs (Batagelj, Brandes: "Efficient
/// generation of large random networks", Physical Review E 71, 036113, 2005, algorithm 1).
pub(super) fn erdos_renyi(nodes: u32, probability: f64, stream: &mut impl Rng) -> Edges {
    if probability <= 0.0 || probability >= 1.0 {
        return all_pairs(if probability > 0.0 { nodes } else { 0 }).collect();
    }
    // Pairs come in the order (0, 1), (0, 2), (1, 2), (0, 3), ...
    let log_missing = libm::log1p(-probability);
    let mut lower = 0_u64;
    let mut upper = 1;
    let mut edges = Vec::new();
    loop {
        // The conversion saturates at the largest number, which is more pairs than there are.
        lower = lower.saturating_add((libm::log(draw_unit(stream)) / log_missing).floor() as u64);
        while lower >= u64::from(upper) && upper < nodes {
            lower -= u64::from(upper);
            upper += 1;
        }
        if upper >= nodes {
            return edges;
        }
        edges.push((lower as u32, upper));
        lower += 1;
    }
}

/// Barabási–Albert graphs: new nodes prefer nodes that have many edges.
///
/// The list of edges holds every node once per edge end, so that a uniform draw of an end is a draw
/// by degree (Batagelj, Brandes: "Efficient generation of large random networks", Physical Review E
/// 71, 036113, 2005, algorithm 5). As in networkx, the start is a star of `m` + 1 nodes and a new
/// node's `m` ends are different ones, which gives m · (nodes − m) edges and always one component.
pub(super) fn barabasi_albert(nodes: u32, m: u32, stream: &mut impl Rng) -> Edges {
    let mut edges: Edges = (1..=m).map(|leaf| (0, leaf)).collect();
    // Which new node last chose this one; no node is chosen by itself.
    let mut chosen_by: Vec<u32> = (0..nodes).collect();
    for newcomer in m + 1..nodes {
        let known = edges.len();
        while edges.len() < known + m as usize {
            let end = draw_below(2 * known, stream);
            let target = <[u32; 2]>::from(edges[end / 2])[end % 2];
            if std::mem::replace(&mut chosen_by[target as usize], newcomer) != newcomer {
                edges.push((target, newcomer));
            }
        }
    }
    edges
}

/// Watts–Strogatz graphs: a ring of near neighbours, a share of whose edges is rewired at random.
///
/// The procedure of Watts and Strogatz ("Collective dynamics of 'small-world' networks", Nature
/// 393, 1998, methods of figure 1): lap by lap, nearest neighbours first, each edge keeps its near
/// end and with the given probability gets a new far end, uniform over the nodes that are not yet
/// neighbours. The number of edges stays nodes · k / 2.
pub(super) fn watts_strogatz(nodes: u32, k: u32, rewire: f64, stream: &mut impl Rng) -> Edges {
    let mut edges: Edges = iproduct!(1..=k / 2, 0..nodes)
        .map(|(lap, node)| (node, (node + lap) % nodes))
        .collect();
    if rewire > 0.0 {
        let mut neighbours = Neighbours::of(nodes, &edges);
        for (near, far) in &mut edges {
            if draw_unit(stream) < rewire
                && let Some(end) = neighbours.free_end(*near, stream)
            {
                neighbours.move_end(*near, std::mem::replace(far, end), end);
            }
        }
    }
    edges
}

/// Random geometric graphs: points uniform in the unit square, joined when no farther apart than
/// the radius.
///
/// The square is cut into cells no narrower than the radius, so that the neighbours of a point lie
/// in its cell or the eight around it; with the points listed by cell, the time grows with nodes
/// and edges. Edges come in the order of the cells, which keeps neighbouring points together in
/// memory.
pub(super) fn geometric(
    nodes: u32,
    radius: f64,
    stream: &mut impl Rng,
    builder: &mut ContainerBuilder,
) -> Edges {
    // More cells than points would only cost memory.
    let side = (1.0 / radius)
        .floor()
        .clamp(1.0, f64::from(nodes).sqrt().ceil()) as usize;
    let line = |coordinate: f64| ((coordinate * side as f64) as usize).min(side - 1);
    let mut cells = vec![Vec::new(); side * side];
    for node in 0..nodes {
        let x = draw_unit(stream);
        let y = draw_unit(stream);
        builder.attribute(ContainerId(node), "x", x);
        builder.attribute(ContainerId(node), "y", y);
        cells[line(y) * side + line(x)].push((node, x, y));
    }
    let near =
        |coordinate: f64| line(coordinate).saturating_sub(1)..(line(coordinate) + 2).min(side);
    let mut edges = Vec::new();
    for &(node, x, y) in cells.iter().flatten() {
        for &(other, other_x, other_y) in near(y)
            .flat_map(|row| &cells[row * side..][near(x)])
            .flatten()
        {
            let right = other_x - x;
            let up = other_y - y;
            edges.extend(
                (other > node && right * right + up * up <= radius * radius)
                    .then_some((node, other)),
            );
        }
    }
    edges
}

/// Waxman graphs: points uniform in the unit square, joined the less often the farther apart they
/// are (Waxman: "Routing of multipoint connections", IEEE Journal on Selected Areas in
/// Communications 6(9), 1988). `alpha` and `beta` mean what they do in networkx.
///
/// Pairs are first chosen with the probability `beta`, and then thinned out by distance, so that
/// the others are never looked at.
pub(super) fn waxman(
    nodes: u32,
    alpha: f64,
    beta: f64,
    stream: &mut impl Rng,
    builder: &mut ContainerBuilder,
) -> Edges {
    let mut points = Vec::with_capacity(nodes as usize);
    for node in 0..nodes {
        let x = draw_unit(stream);
        let y = draw_unit(stream);
        builder.attribute(ContainerId(node), "x", x);
        builder.attribute(ContainerId(node), "y", y);
        points.push([x, y]);
    }
    let scale = alpha * largest_distance(&points);
    let mut edges = erdos_renyi(nodes, beta, stream);
    edges.retain(|(from, to)| {
        let length = distance(points[*from as usize], points[*to as usize]);
        draw_unit(stream) < libm::exp(-length / scale)
    });
    edges
}

fn distance(one: [f64; 2], other: [f64; 2]) -> f64 {
    libm::hypot(one[0] - other[0], one[1] - other[1])
}

/// The largest distance between two points of the unit square.
fn largest_distance(points: &[[f64; 2]]) -> f64 {
    // No point is farther from this one than the opposite corner is.
    let bound = |[x, y]: [f64; 2]| libm::hypot(x.max(1.0 - x), y.max(1.0 - y));
    let mut outermost_first = points.to_vec();
    outermost_first.order_by(|one, other| bound(*other).total_cmp(&bound(*one)));
    let mut largest = 0.0_f64;
    for (position, point) in outermost_first.iter().enumerate() {
        if bound(*point) <= largest {
            break;
        }
        for other in &outermost_first[..position] {
            largest = largest.max(distance(*point, *other));
        }
    }
    largest
}

/// Random regular graphs: every node has the same number of neighbours.
///
/// The procedure of Steger and Wormald ("Generating random regular graphs quickly", Combinatorics,
/// Probability and Computing 8, 1999): each node has as many free ends as neighbours; two random
/// ends are joined if they belong to different nodes that are not neighbours yet. If no such pair
/// is left, all begins anew. For few neighbours the graphs are almost uniformly distributed.
pub(super) fn regular(nodes: u32, degree: u32, stream: &mut impl Rng) -> Edges {
    // With many neighbours, the few pairs that are not joined are easier to find.
    if degree > (nodes - 1) / 2 {
        let missing = FxHashSet::from_iter(regular(nodes, nodes - 1 - degree, stream));
        return all_pairs(nodes)
            .filter(|pair| !missing.contains(pair))
            .collect();
    }
    std::iter::repeat_with(|| try_regular(nodes, degree, stream))
        .flatten()
        .next()
        .expect("attempts never end")
}

/// One attempt at a regular graph; the lower node of each pair comes first.
fn try_regular(nodes: u32, degree: u32, stream: &mut impl Rng) -> Option<Edges> {
    let mut ends: Vec<u32> = (0..nodes)
        .flat_map(|node| std::iter::repeat_n(node, degree as usize))
        .collect();
    let mut joined = FxHashSet::default();
    let mut edges = Vec::new();
    let mut failures = 0;
    while !ends.is_empty() {
        let one = draw_below(ends.len(), stream);
        let other = draw_below(ends.len(), stream);
        let pair = ordered(ends[one], ends[other]);
        failures += 1;
        if pair.0 != pair.1 && joined.insert(pair) {
            failures = 0;
            edges.push(pair);
            ends.swap_remove(one.max(other));
            ends.swap_remove(one.min(other));
        }
        // After many failures few ends are left: whether any pair fits is quickly seen.
        let fits =
            |[one, other]: [&u32; 2]| one != other && !joined.contains(&ordered(*one, *other));
        if failures > 100 && !ends.iter().array_combinations().any(fits) {
            return None;
        }
    }
    Some(edges)
}

/// Adds one edge for each component but the first, in the order of their lowest nodes: from a node
/// of the component to a node of any earlier one, both uniform. So the components form a random
/// recursive tree, whose depth grows only with the logarithm of their number.
pub(super) fn join_components(nodes: u32, edges: &mut Edges, stream: &mut impl Rng) {
    let mut union = UnionFind::new(nodes as usize);
    for &(from, to) in edges.iter() {
        union.union(from, to);
    }
    let mut components: IndexMap<u32, Vec<u32>, FxBuildHasher> = IndexMap::default();
    for node in 0..nodes {
        components
            .entry(union.find_mut(node))
            .or_default()
            .push(node);
    }
    let mut joined = Vec::new();
    for component in components.into_values() {
        if !joined.is_empty() {
            edges.push((
                joined[draw_below(joined.len(), stream)],
                component[draw_below(component.len(), stream)],
            ));
        }
        joined.extend(component);
    }
}

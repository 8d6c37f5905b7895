//! The neighbours of nodes, for laying out graphs and for choosing what to show of large ones.

use std::mem::replace;

use huddle_problem::model::order::OrderSlice;

/// The positions of two nodes.
pub type Edge = (u32, u32);

/// The neighbours of each node in rising order, without self-loops and parallel edges.
pub struct Adjacency(pub Vec<Vec<usize>>);

impl Adjacency {
    /// Ignores edges to nodes that do not exist.
    pub fn of(nodes: usize, edges: &[Edge]) -> Self {
        let mut neighbours = vec![Vec::new(); nodes];
        for (from, to) in renumbered(edges, |node| {
            Some(node).filter(|node| (*node as usize) < nodes)
        }) {
            neighbours[from as usize].push(to as usize);
            neighbours[to as usize].push(from as usize);
        }
        Self(neighbours)
    }

    /// Each pair of neighbours once.
    pub fn pairs(&self) -> Vec<(usize, usize)> {
        let pairs = self
            .0
            .iter()
            .enumerate()
            .flat_map(|(from, all)| all.iter().map(move |to| (from, *to)));
        pairs.filter(|(from, to)| from < to).collect()
    }

    /// Breadth-first search over the nodes that are not yet `reached`. Returns them in that order,
    /// each with the node from which it was found; a start is found from itself.
    pub fn search(&self, starts: &[usize], reached: &mut [bool]) -> Vec<(usize, usize)> {
        let starts = starts
            .iter()
            .filter(|start| !replace(&mut reached[**start], true));
        let mut found = Vec::from_iter(starts.map(|start| (*start, *start)));
        let mut next = 0;
        while let Some((node, _)) = found.get(next).copied() {
            for target in &self.0[node] {
                if !replace(&mut reached[*target], true) {
                    found.push((*target, node));
                }
            }
            next += 1;
        }
        found
    }
}

/// The edges between the nodes that have a new number: in rising order, each pair once, without
/// self-loops.
pub fn renumbered(edges: &[Edge], number: impl Fn(u32) -> Option<u32>) -> Vec<Edge> {
    let ends = edges
        .iter()
        .filter_map(|(from, to)| number(*from).zip(number(*to)))
        .filter(|(from, to)| from != to);
    let mut edges: Vec<Edge> = ends
        .map(|(from, to)| (from.min(to), from.max(to)))
        .collect();
    edges.order();
    edges.dedup();
    edges
}

/// An even sample of at most so many items.
pub fn evenly_sampled<T>(items: &[T], max: usize) -> impl Iterator<Item = &T> + Clone {
    items.iter().step_by(items.len().div_ceil(max).max(1))
}

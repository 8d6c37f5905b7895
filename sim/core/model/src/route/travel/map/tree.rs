//! The shortest paths from all nodes to one target, by Dijkstra's algorithm on the reversed edges.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;

use super::Map;

/// A shortest-path tree. Both lists are by node.
pub struct Tree {
    /// How far the target is; infinite if there is no way.
    distances: Box<[f64]>,
    /// The next node on the way. The target has itself.
    next: Box<[u32]>,
}

impl Tree {
    /// Searches the whole map, or only until the path from one node is known.
    #[cold]
    pub fn grow(map: &Map, target: u32, until: Option<u32>) -> Self {
        let mut distances = vec![f64::INFINITY; map.node_count()].into_boxed_slice();
        let mut next = vec![target; map.node_count()].into_boxed_slice();
        distances[target as usize] = 0.0;
        // Distances are not negative, so their bits have the same order.
        let entry = |distance: f64, node: u32| {
            Reverse(u128::from(distance.to_bits()) << 64 | u128::from(node))
        };
        let mut frontier = BinaryHeap::from([entry(0.0, target)]);
        while let Some(Reverse(nearest)) = frontier.pop() {
            let (distance, node) = (f64::from_bits((nearest >> 64) as u64), nearest as u32);
            if distance > distances[node as usize] {
                // A shorter path has been found since this entry was made.
                continue;
            }
            if until == Some(node) {
                break;
            }
            let edges = map.incoming(node);
            for (source, length) in map.sources[edges.clone()].iter().zip(&map.lengths[edges]) {
                let further = distance + length;
                if further < distances[*source as usize] {
                    distances[*source as usize] = further;
                    next[*source as usize] = node;
                    frontier.push(entry(further, *source));
                }
            }
        }
        Self { distances, next }
    }

    #[inline]
    pub fn distance(&self, from: u32) -> f64 {
        self.distances[from as usize]
    }

    pub fn path(&self, from: u32) -> Option<Vec<u32>> {
        let onward = |node: &u32| Some(self.next[*node as usize]).filter(|next| next != node);
        let nodes = successors(Some(from), onward);
        self.distance(from).is_finite().then(|| nodes.collect())
    }
}

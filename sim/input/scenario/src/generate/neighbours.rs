//! The neighbours in a graph that is being generated, and random choices among the other nodes.

use rand_chacha::rand_core::Rng;
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::random::draw_below;

/// The neighbours of every node.
pub(super) struct Neighbours {
    degrees: Vec<u32>,
    pairs: Pairs,
}

enum Pairs {
    /// Joined pairs: for graphs in which a blind draw soon meets a free node.
    Sparse(FxHashSet<(u32, u32)>),
    /// A row of bits per node, one bit per possible neighbour; where more than every eighth pair is
    /// joined this is smaller than the set. A node counts as joined to itself.
    Dense(Vec<Vec<u64>>),
}

impl Neighbours {
    /// The neighbours by these edges.
    pub fn of(nodes: u32, edges: &[(u32, u32)]) -> Self {
        let row = |node: u32| {
            (0..nodes.div_ceil(64))
                .map(|word| u64::from(word == node / 64) << (node % 64))
                .collect()
        };
        let pairs = if edges.len() as u64 * 16 > u64::from(nodes).pow(2) {
            Pairs::Dense((0..nodes).map(row).collect())
        } else {
            Pairs::Sparse(FxHashSet::with_capacity_and_hasher(
                edges.len(),
                FxBuildHasher,
            ))
        };
        let mut neighbours = Self {
            degrees: vec![0; nodes as usize],
            pairs,
        };
        for &(from, to) in edges {
            neighbours.set(from, to, true);
        }
        neighbours
    }

    /// A node uniform among those that `node` is not joined to; none when it is joined to all.
    pub fn free_end(&self, node: u32, stream: &mut impl Rng) -> Option<u32> {
        let free = self.degrees.len() - 1 - self.degrees[node as usize] as usize;
        match &self.pairs {
            _ if free == 0 => None,
            Pairs::Sparse(pairs) => {
                let mut draws =
                    std::iter::repeat_with(|| draw_below(self.degrees.len(), stream) as u32);
                draws.find(|end| *end != node && !pairs.contains(&ordered(node, *end)))
            }
            Pairs::Dense(rows) => {
                let row = &rows[node as usize];
                let mut word = 0;
                let mut before = draw_below(free, stream);
                while let Some(rest) = before.checked_sub(row[word].count_zeros() as usize) {
                    before = rest;
                    word += 1;
                }
                (0..64)
                    .filter(|bit| row[word] & (1 << bit) == 0)
                    .nth(before)
                    .map(|bit| word as u32 * 64 + bit)
            }
        }
    }

    /// Gives an edge of `node` another end.
    pub fn move_end(&mut self, node: u32, from: u32, to: u32) {
        self.set(node, from, false);
        self.set(node, to, true);
    }

    /// Joins two nodes that are not joined, or parts two that are.
    fn set(&mut self, one: u32, other: u32, joined: bool) {
        for (node, end) in [
            (one as usize, other as usize),
            (other as usize, one as usize),
        ] {
            self.degrees[node] = if joined {
                self.degrees[node] + 1
            } else {
                self.degrees[node] - 1
            };
            if let Pairs::Dense(rows) = &mut self.pairs {
                rows[node][end / 64] ^= 1 << (end % 64);
            }
        }
        if let Pairs::Sparse(pairs) = &mut self.pairs {
            _ = if joined {
                pairs.insert(ordered(one, other))
            } else {
                pairs.remove(&ordered(one, other))
            };
        }
    }
}

/// A pair with the lower node first.
pub(super) fn ordered(one: u32, other: u32) -> (u32, u32) {
    (one.min(other), one.max(other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_problem::random::{Purpose, stream};
    use std::collections::BTreeMap;

    /// How often each end is sampled for node 0 of a star whose leaves are 1, 2 and 70, in a graph
    /// of this many nodes.
    fn drawn(nodes: u32, edges: &[(u32, u32)]) -> BTreeMap<u32, u32> {
        let neighbours = Neighbours::of(nodes, edges);
        let mut stream = stream(3, Purpose::Sampling, 0);
        let mut counts = BTreeMap::new();
        for _ in 0..20_000 {
            *counts
                .entry(neighbours.free_end(0, &mut stream).expect("some are free"))
                .or_insert(0) += 1;
        }
        counts
    }

    #[test]
    fn free_ends_are_uniform_whether_few_or_many_pairs_are_joined() {
        let few = [(0, 1), (2, 0), (0, 70)];
        let many: Vec<_> = (0..80)
            .flat_map(|to| (1..to).map(move |from| (from, to)))
            .chain(few)
            .collect();
        for edges in [&few[..], &many] {
            let counts = drawn(80, edges);
            assert_eq!(counts.len(), 76);
            assert!(
                [0, 1, 2, 70]
                    .iter()
                    .all(|taken| !counts.contains_key(taken))
            );
            assert!(
                counts.values().all(|count| (180..350).contains(count)),
                "{counts:?}"
            );
        }
    }

    #[test]
    fn a_moved_end_frees_the_old_one_and_takes_the_new_one() {
        for edges in [vec![(0, 1)], (1..20).map(|to| (0, to)).collect()] {
            let mut neighbours = Neighbours::of(21, &edges);
            neighbours.move_end(0, 1, 20);
            let mut stream = stream(3, Purpose::Sampling, 0);
            let ends: Vec<_> = (0..500)
                .filter_map(|_| neighbours.free_end(0, &mut stream))
                .collect();
            assert!(ends.contains(&1) && !ends.contains(&20));
        }
        assert_eq!(
            Neighbours::of(2, &[(0, 1)]).free_end(0, &mut stream(3, Purpose::Sampling, 0)),
            None
        );
    }
}

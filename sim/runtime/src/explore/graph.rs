//! The graph of states. The nearest open states are expanded first, so that short counterexamples are found first.
//!
//! A state is kept only until it is expanded. What remains is its key, its edges, and how it was reached.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use indexmap::IndexMap;
use indexmap::map::Entry;
use rustc_hash::FxBuildHasher;

use super::Explored;
use super::key::Key;
use super::search::Model;

/// Position of a state in the graph; the start is 0.
pub type StateId = u32;

/// A state, as a model hands it to the graph.
pub struct Reached<T> {
    pub key: Key,
    /// How far it is from the start, in the model's own measure. It never falls along a run.
    pub distance: u64,
    pub state: T,
}

struct Vertex {
    distance: u64,
    /// The state before it on the shortest way, and its position among the successors of that one.
    origin: (StateId, u32),
    /// Its part of the edges; empty until it is expanded.
    edges: Range<u32>,
}

pub struct Graph<T> {
    /// In the order in which they were found. Most transitions lead to a recent state, which is then still in the processor's cache.
    /// Keys are split in halves, since the alignment of `u128` would make each entry larger.
    vertices: IndexMap<(u64, u64), Vertex, FxBuildHasher>,
    edges: Vec<StateId>,
    /// The states to expand, by distance.
    open: BTreeMap<u64, VecDeque<(StateId, T)>>,
    expanded: u64,
}

impl<T> Graph<T> {
    pub fn new(start: Reached<T>) -> Self {
        let (vertices, edges, open) = Default::default();
        let mut graph = Self { vertices, edges, open, expanded: 0 };
        graph.enter(start, (0, 0));
        graph
    }

    pub fn explored(&self) -> Explored {
        Explored {
            states: self.vertices.len() as u64,
            expanded: self.expanded,
            transitions: self.edges.len() as u64,
            whole: self.open.is_empty(),
            ..Explored::default()
        }
    }

    pub fn find(&self, key: Key) -> Option<StateId> {
        self.vertices.get_index_of(&halves(key)).map(|id| id as StateId)
    }

    pub fn distance(&self, state: StateId) -> u64 {
        self.vertices[state as usize].distance
    }

    /// The distance of the next state to expand; `None` if all are expanded.
    pub fn next_distance(&self) -> Option<u64> {
        self.open.keys().next().copied()
    }

    /// The known successors of a state.
    pub fn successors(&self, state: StateId) -> &[StateId] {
        let Range { start, end } = self.vertices[state as usize].edges;
        &self.edges[start as usize..end as usize]
    }

    /// The shortest way to a state: from the start on, the position of each state among the successors of the one before.
    pub fn way_to(&self, mut state: StateId) -> Vec<usize> {
        let mut way = Vec::new();
        while state != 0 {
            let (before, position) = self.vertices[state as usize].origin;
            way.push(position as usize);
            state = before;
        }
        way.reverse();
        way
    }

    /// Expands up to `most` open states of the least distance. Stops at the first violation, and returns it with its state.
    pub fn expand<M: Model<State = T>>(
        &mut self,
        model: &mut M,
        most: usize,
    ) -> Option<(StateId, M::Violation)> {
        let mut nearest = self.open.first_entry()?;
        let (distance, count) = (*nearest.key(), most.min(nearest.get().len()));
        let states: Vec<_> = nearest.get_mut().drain(..count).collect();
        if nearest.get().is_empty() {
            nearest.remove();
        }
        let (mut successors, mut targets) = (Vec::new(), Vec::new());
        for (id, state) in states {
            // It was reached again on a shorter way, and is already expanded.
            if self.distance(id) < distance {
                continue;
            }
            if let Some(violation) = model.expand(id, &state, &mut successors) {
                return Some((id, violation));
            }
            let numbered = successors.drain(..).zip(0..);
            targets.extend(numbered.map(|(reached, position)| self.enter(reached, (id, position))));
            targets.sort_unstable();
            targets.dedup();
            let first = self.edges.len() as u32;
            self.edges.append(&mut targets);
            self.vertices[id as usize].edges = first..self.edges.len() as u32;
            self.expanded += 1;
        }
        None
    }

    fn enter(&mut self, Reached { key, distance, state }: Reached<T>, origin: (StateId, u32)) -> StateId {
        let entry = self.vertices.entry(halves(key));
        let id = entry.index() as StateId;
        if matches!(&entry, Entry::Occupied(known) if known.get().distance <= distance) {
            return id;
        }
        entry.insert_entry(Vertex { distance, origin, edges: 0..0 });
        self.open.entry(distance).or_default().push_back((id, state));
        id
    }
}

fn halves(key: Key) -> (u64, u64) {
    ((key >> 64) as u64, key as u64)
}

//! The state graph of a model, and the frontier of its search.
//!
//! A state is kept only while it is in the frontier. Once it is expanded, its key, its edges and
//! its parent remain. That is enough to find cycles, and to rebuild any state from the initial one.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use rustc_hash::FxHashMap;

use super::SearchStats;
use super::key::Key;

/// States are numbered in the order of their discovery.
pub type StateId = u32;

pub const INITIAL: StateId = 0;

/// A state as a model hands it to the graph.
pub struct Reached<S> {
    /// States with equal keys are the same vertex.
    pub key: Key,
    /// The length of the run that led here, in the model's own measure. It never falls along a run.
    pub distance: u64,
    pub state: S,
}

struct Vertex {
    /// The length of the shortest known path from the initial state.
    distance: u64,
    /// The state before this one on that path.
    parent: StateId,
    /// The position of this state among the successors that the model listed for its parent.
    choice: u32,
    /// Its part of [`Graph::edges`]; empty until it is expanded.
    edges: Range<u32>,
}

pub struct Graph<S> {
    /// The number of each state, and its [distance](Vertex::distance).
    known: FxHashMap<Key, (StateId, u64)>,
    vertices: Vec<Vertex>,
    /// The targets of all edges, grouped by their source.
    edges: Vec<StateId>,
    /// The states that have yet to be expanded, by distance and then first in, first out.
    frontier: BTreeMap<u64, VecDeque<(StateId, S)>>,
    expanded: u64,
}

impl<S> Graph<S> {
    pub fn new(initial: Reached<S>) -> Self {
        let mut graph = Self {
            known: FxHashMap::default(),
            vertices: Vec::new(),
            edges: Vec::new(),
            frontier: BTreeMap::new(),
            expanded: 0,
        };
        graph.relax(INITIAL, 0, initial);
        graph
    }

    /// Takes up to `limit` states from the frontier, all with the least distance.
    pub fn pop_nearest(&mut self, limit: usize) -> Vec<(StateId, S)> {
        let Some(mut nearest) = self.frontier.first_entry() else {
            return Vec::new();
        };
        let distance = *nearest.key();
        let queue = nearest.get_mut();
        let mut states: Vec<_> = queue.drain(..limit.min(queue.len())).collect();
        if queue.is_empty() {
            nearest.remove();
        }
        // A state that was later reached on a shorter path has been expanded from there.
        states.retain(|(id, _)| self.distance(*id) == distance);
        states
    }

    /// Records all successors of a state, which then counts as expanded.
    pub fn add_successors(&mut self, source: StateId, successors: Vec<Reached<S>>) {
        // Nine in ten successors are known, on a path that is no longer. They only need an edge.
        let known: Vec<Option<StateId>> = successors
            .iter()
            .map(|successor| self.find_within(successor))
            .collect();
        let mut targets = Vec::with_capacity(successors.len());
        for (choice, successor) in successors.into_iter().enumerate() {
            targets.push(match known[choice] {
                Some(id) => id,
                None => self.relax(source, choice as u32, successor),
            });
        }
        targets.sort_unstable();
        targets.dedup();

        let first = self.edges.len() as u32;
        self.edges.extend(targets);
        self.vertices[source as usize].edges = first..self.edges.len() as u32;
        self.expanded += 1;
    }

    /// The number of a state, if a path to it is known that is no longer than this one.
    fn find_within(&self, reached: &Reached<S>) -> Option<StateId> {
        let &(id, distance) = self.known.get(&reached.key)?;
        (distance <= reached.distance).then_some(id)
    }

    /// Puts a state into the frontier if it is new, or if this path to it is the shortest so far.
    fn relax(&mut self, parent: StateId, choice: u32, reached: Reached<S>) -> StateId {
        // An earlier successor of the same parent may have added it.
        if let Some(id) = self.find_within(&reached) {
            return id;
        }
        let vertex = Vertex {
            distance: reached.distance,
            parent,
            choice,
            edges: 0..0,
        };
        let id = match self.find(reached.key) {
            // Transitions differ in length, so the first path need not be the shortest. No edges
            // are lost: states are expanded nearest first, so this one has none yet.
            Some(id) => {
                self.vertices[id as usize] = vertex;
                id
            }
            None => {
                self.vertices.push(vertex);
                self.vertices.len() as StateId - 1
            }
        };
        self.known.insert(reached.key, (id, reached.distance));
        let queue = self.frontier.entry(reached.distance).or_default();
        queue.push_back((id, reached.state));
        id
    }

    pub fn stats(&self) -> SearchStats {
        SearchStats {
            states: self.vertices.len() as u64,
            expanded: self.expanded,
            transitions: self.edges.len() as u64,
            is_complete: self.frontier.is_empty(),
            ..SearchStats::default()
        }
    }

    pub fn states(&self) -> Range<StateId> {
        0..self.vertices.len() as StateId
    }

    pub fn find(&self, key: Key) -> Option<StateId> {
        self.known.get(&key).map(|(id, _)| *id)
    }

    pub fn distance(&self, state: StateId) -> u64 {
        self.vertices[state as usize].distance
    }

    /// The least distance in the frontier; `None` if the graph is complete.
    pub fn next_distance(&self) -> Option<u64> {
        self.frontier.keys().next().copied()
    }

    /// In ascending order and without duplicates; empty until the state is expanded.
    pub fn successors(&self, state: StateId) -> &[StateId] {
        let edges = &self.vertices[state as usize].edges;
        &self.edges[edges.start as usize..edges.end as usize]
    }

    /// The shortest path to a state: from the initial state on, which of the successors that the
    /// model lists comes next.
    pub fn path_to(&self, mut state: StateId) -> Vec<usize> {
        let mut path = Vec::new();
        while state != INITIAL {
            let vertex = &self.vertices[state as usize];
            path.push(vertex.choice as usize);
            state = vertex.parent;
        }
        path.reverse();
        path
    }
}

//! The graph of states. The nearest open states are expanded first, so that short counterexamples
//! are found first.
//!
//! A state is kept only until it is expanded. What remains is its key, its edges, and how it was
//! reached.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use super::SearchStats;
use super::key::Key;
use super::search::Model;
use super::table::Table;

/// Position of a state in the graph; the start is 0.
pub type StateId = u32;

/// Groups of states that are expanded together, in their order.
pub type Strides<T> = VecDeque<Vec<(StateId, T)>>;

/// The most strides that a model is offered at once.
const MAX_STRIDES: usize = 128;

/// What the graph must know of a state to find out whether it is new.
#[derive(Clone, Copy)]
pub struct Reached {
    pub key: Key,
    /// How far it is from the start, in the model's own measure. It never falls along a run.
    pub distance: u64,
}

/// A graph with so many states reserves room for many more. That takes no memory until it is used,
/// whereas a list that doubles leaves its old memory behind. A small graph would waste most of a
/// huge page.
const LARGE: usize = 1 << 16;

/// What every transition to a state reads.
#[repr(align(32))]
struct Vertex {
    key: Key,
    distance: u64,
    /// The last state that got an edge to it.
    source: StateId,
}

pub struct Graph<T> {
    vertices: Vec<Vertex>,
    /// By some bits of their keys.
    ids: Table<u32, StateId>,
    /// By state, the one before it on the shortest way, and its position among the successors of
    /// that one.
    origins: Vec<(StateId, u32)>,
    /// By state, its part of the edges; empty until it is expanded.
    outgoing: Vec<Range<u32>>,
    edges: Vec<StateId>,
    /// The states to expand, by distance.
    open: BTreeMap<u64, VecDeque<(StateId, T)>>,
    /// The next states to expand, which have left `open` already, and their distance.
    strides: Strides<T>,
    stride_distance: u64,
    /// The states that were expanded, in that order.
    pub expanded: Vec<StateId>,
}

impl<T> Graph<T> {
    pub fn new((start, state): (Reached, T)) -> Self {
        let (vertices, ids, origins, outgoing, edges, open, strides, expanded) = Default::default();
        let mut graph = Self {
            vertices,
            ids,
            origins,
            outgoing,
            edges,
            open,
            strides,
            stride_distance: 0,
            expanded,
        };
        let id = graph.add(start);
        graph.open(id, start.distance, (0, 0), state);
        graph
    }

    pub fn stats(&self) -> SearchStats {
        SearchStats {
            states: self.vertices.len() as u64,
            expanded: self.expanded.len() as u64,
            transitions: self.edges.len() as u64,
            is_complete: self.next_distance().is_none(),
            ..SearchStats::default()
        }
    }

    pub fn find(&self, key: Key) -> Option<StateId> {
        self.ids
            .find(bits(key), |id| self.vertices[id as usize].key == key)
    }

    pub fn distance(&self, state: StateId) -> u64 {
        self.vertices[state as usize].distance
    }

    /// The distance of the next state to expand; `None` if all are expanded.
    pub fn next_distance(&self) -> Option<u64> {
        if self.strides.is_empty() {
            self.open.keys().next().copied()
        } else {
            Some(self.stride_distance)
        }
    }

    /// The known successors of a state, each once.
    pub fn successors(&self, state: StateId) -> &[StateId] {
        let Range { start, end } = self.outgoing[state as usize];
        &self.edges[start as usize..end as usize]
    }

    /// The shortest way to a state: from the start on, the position of each state among the
    /// successors of the one before.
    pub fn way_to(&self, mut state: StateId) -> Vec<usize> {
        let mut way = Vec::new();
        while state != 0 {
            let (before, position) = self.origins[state as usize];
            way.push(position as usize);
            state = before;
        }
        way.reverse();
        way
    }

    /// Lets a model [expand](Model::expand) open states of the least distance, in strides of up to
    /// `length` states. Stops at the first violation, and returns it with its state.
    pub fn expand<M: Model<State = T>>(
        &mut self,
        model: &mut M,
        length: usize,
        may_go_on: impl Fn(u64) -> bool,
    ) -> Option<(StateId, M::Violation)> {
        if self.strides.is_empty() {
            let mut nearest = self.open.first_entry()?;
            self.stride_distance = *nearest.key();
            let states = nearest.get_mut();
            // The rest waits, since the strides before it may lead to more states of this distance.
            for _ in 0..(states.len() / length).clamp(1, MAX_STRIDES) {
                let mut stride = Vec::from_iter(states.drain(..length.min(states.len())));
                // A state that was reached again on a shorter way is already expanded.
                stride
                    .retain(|(id, _)| self.vertices[*id as usize].distance == self.stride_distance);
                self.strides.push_back(stride);
            }
            if states.is_empty() {
                nearest.remove();
            }
        }
        let mut strides = std::mem::take(&mut self.strides);
        let violation = model.expand(&mut strides, self, may_go_on);
        self.strides = strides;
        violation
    }

    /// Enters the successors of some states. `ends` says where those of each state end. `state`
    /// makes the successor at a position, which is needed only if this is the shortest way to it so
    /// far. Entering many at once lets the waits for memory overlap.
    pub fn enter(
        &mut self,
        successors: &[Reached],
        ends: &[(StateId, usize)],
        mut state: impl FnMut(usize) -> T,
    ) {
        let likely = Vec::from_iter(
            successors
                .iter()
                .map(|next| self.ids.get(bits(next.key)).unwrap_or(0)),
        );
        let mut start = 0;
        for &(source, end) in ends {
            let first = self.edges.len() as u32;
            for position in start..end {
                let reached = &successors[position];
                let mut id = likely[position];
                let known = self.vertices.len();
                if self.vertices[id as usize].key != reached.key {
                    id = self.find(reached.key).unwrap_or_else(|| self.add(*reached));
                }
                if std::mem::replace(&mut self.vertices[id as usize].source, source) != source {
                    self.edges.push(id);
                }
                if id as usize == known || reached.distance < self.distance(id) {
                    self.open(
                        id,
                        reached.distance,
                        (source, (position - start) as u32),
                        state(position),
                    );
                }
            }
            self.outgoing[source as usize] = first..self.edges.len() as u32;
            self.expanded.push(source);
            start = end;
        }
    }

    /// Adds a state that has yet to be opened.
    fn add(&mut self, Reached { key, distance }: Reached) -> StateId {
        if self.vertices.len() == LARGE {
            self.vertices.reserve(32 * LARGE);
            self.edges.reserve(256 * LARGE);
        }
        let id = self.vertices.len() as StateId;
        self.ids.add(bits(key), id);
        self.vertices.push(Vertex {
            key,
            distance,
            source: StateId::MAX,
        });
        self.origins.push((0, 0));
        self.outgoing.push(0..0);
        id
    }

    /// Enters the shortest way to a state so far.
    #[inline]
    fn open(&mut self, id: StateId, distance: u64, origin: (StateId, u32), state: T) {
        self.vertices[id as usize].distance = distance;
        self.origins[id as usize] = origin;
        self.open
            .entry(distance)
            .or_default()
            .push_back((id, state));
    }
}

fn bits(key: Key) -> u32 {
    ((key ^ key >> 64) as u32).max(1)
}

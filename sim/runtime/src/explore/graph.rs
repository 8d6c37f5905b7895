//! The graph of states. The nearest open states are expanded first, so that short counterexamples are found first.
//!
//! A state is kept only until it is expanded. What remains is its key, its edges, and how it was reached.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use huddle_problem::prefetch::{BATCH, prefetch};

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

/// A place in the table of states: some bits of a key, and its state.
type Slot = (u32, StateId);

/// A slot without a state.
const FREE: Slot = (0, StateId::MAX);

/// A graph with so many states reserves room for many more. That takes no memory until it is used, whereas a list that doubles leaves its
/// old memory behind. A small graph would waste most of a huge page.
const LARGE: usize = 1 << 16;

struct Vertex {
    /// In halves, since the alignment of `u128` would make each vertex larger.
    key: (u64, u64),
    distance: u64,
    /// The state before it on the shortest way, and its position among the successors of that one.
    origin: (StateId, u32),
    /// Its part of the edges; empty until it is expanded.
    edges: Range<u32>,
}

pub struct Graph<T> {
    vertices: Vec<Vertex>,
    /// A hash table of the states with linear probing, at most half full. Unlike a `HashMap`, it can prefetch. Waiting for a
    /// `HashMap` took a third of the check in `benches/check.yaml`.
    slots: Vec<Slot>,
    edges: Vec<StateId>,
    /// The states to expand, by distance.
    open: BTreeMap<u64, VecDeque<(StateId, T)>>,
    expanded: u64,
}

impl<T> Graph<T> {
    pub fn new(start: Reached<T>) -> Self {
        let (vertices, edges, open) = Default::default();
        let mut graph = Self { vertices, slots: vec![FREE; 16], edges, open, expanded: 0 };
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
        Some(self.slots[self.slot(key)]).filter(|slot| *slot != FREE).map(|(_, id)| id)
    }

    fn wrap(&self, slot: usize) -> usize {
        slot & (self.slots.len() - 1)
    }

    /// The first slot with these bits whose state is the right one, or else the first free one.
    fn slot_where(&self, bits: u32, is_right: impl Fn(StateId) -> bool) -> usize {
        let ends = |slot: Slot| slot == FREE || (slot.0 == bits && is_right(slot.1));
        let mut slots = (bits as usize..).map(|slot| self.wrap(slot));
        slots.find(|slot| ends(self.slots[*slot])).expect("most slots are free")
    }

    /// The slot of the state with a key, or the one that it would get.
    fn slot(&self, key: Key) -> usize {
        self.slot_where(bits(key), |id| self.vertices[id as usize].key == halves(key))
    }

    fn grow(&mut self) {
        if (LARGE..2 * LARGE).contains(&self.vertices.len()) {
            self.vertices.reserve(32 * LARGE);
            self.edges.reserve(256 * LARGE);
        }
        let larger = vec![FREE; self.slots.len() * 2];
        for slot in std::mem::replace(&mut self.slots, larger).into_iter().filter(|slot| *slot != FREE) {
            let free = self.slot_where(slot.0, |_| false);
            self.slots[free] = slot;
        }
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
        let mut states = Vec::from_iter(nearest.get_mut().drain(..count)).into_iter();
        if nearest.get().is_empty() {
            nearest.remove();
        }
        let (mut successors, mut counts, mut violation) = (Vec::new(), Vec::new(), None);
        while let Some((id, state)) = states.next() {
            model.prefetch(states.as_slice());
            if let Some((next, _)) = states.as_slice().first() {
                prefetch(&self.vertices[*next as usize]);
            }
            // A state that was reached again on a shorter way is already expanded.
            if self.distance(id) != distance {
                continue;
            }
            let first = successors.len();
            violation = model.expand(id, state, &mut successors).map(|violation| (id, violation));
            if violation.is_some() {
                break;
            }
            counts.push((id, successors.len() - first));
            if successors.len() >= BATCH {
                self.enter_all(&mut successors, &mut counts);
            }
        }
        self.enter_all(&mut successors, &mut counts);
        violation
    }

    /// Enters the successors of some states, and empties both lists. `counts` says how many of them belong to each state. Entering many
    /// at once lets the waits for their slots overlap.
    fn enter_all(&mut self, successors: &mut Vec<Reached<T>>, counts: &mut Vec<(StateId, usize)>) {
        successors.iter().for_each(|next| prefetch(&self.slots[self.wrap(bits(next.key) as usize)]));
        let likely = successors.iter().map(|next| self.slots[self.slot_where(bits(next.key), |_| true)].1);
        likely.filter_map(|id| self.vertices.get(id as usize)).for_each(prefetch);
        let (mut listed, mut targets) = (successors.drain(..), Vec::new());
        for (id, count) in counts.drain(..) {
            let numbered = listed.by_ref().take(count).zip(0..);
            targets.extend(numbered.map(|(reached, position)| self.enter(reached, (id, position))));
            targets.sort_unstable();
            targets.dedup();
            let first = self.edges.len() as u32;
            self.edges.append(&mut targets);
            self.vertices[id as usize].edges = first..self.edges.len() as u32;
            self.expanded += 1;
        }
    }

    #[inline(always)]
    fn enter(&mut self, Reached { key, distance, state }: Reached<T>, origin: (StateId, u32)) -> StateId {
        if self.vertices.len() * 2 >= self.slots.len() {
            self.grow();
        }
        let vertex = Vertex { key: halves(key), distance, origin, edges: 0..0 };
        let slot = self.slot(key);
        let id = self.slots[slot].1.min(self.vertices.len() as StateId);
        match self.vertices.get_mut(id as usize) {
            Some(known) if known.distance <= distance => return id,
            Some(known) => *known = vertex,
            None => self.vertices.push(vertex),
        }
        self.slots[slot] = (bits(key), id);
        self.open.entry(distance).or_default().push_back((id, state));
        id
    }
}

fn bits(key: Key) -> u32 {
    (key ^ key >> 64) as u32
}

fn halves(key: Key) -> (u64, u64) {
    ((key >> 64) as u64, key as u64)
}

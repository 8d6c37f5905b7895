//! Cycles in the graph of states. A finite graph has an infinite run exactly if it has a cycle.

use std::collections::VecDeque;
use std::mem::replace;

use itertools::Itertools;
use petgraph::algo::{kosaraju_scc, tarjan_scc};
use petgraph::graph::DiGraph;
use rustc_hash::{FxHashMap, FxHashSet};

use super::graph::{Graph, StateId};

/// What is known of the cycles of a growing graph. A new cycle has a state that was expanded since
/// the last look.
#[derive(Default)]
pub struct Cycles {
    /// The number of expanded states at the last look.
    expanded: usize,
    /// States on cycles: at least one of each component.
    states: FxHashSet<StateId>,
}

/// The strongly connected components that contain a cycle. The nearest come first, and so do the
/// nearest states in each.
pub fn components<T>(graph: &Graph<T>, known: &mut Cycles) -> Vec<Vec<StateId>> {
    let candidates = on_or_behind_cycles(graph, known);
    let mut digraph: DiGraph<StateId, ()> = DiGraph::new();
    let nodes: FxHashMap<StateId, _> = candidates
        .iter()
        .map(|state| (*state, digraph.add_node(*state)))
        .collect();
    for state in &candidates {
        for target in graph
            .successors(*state)
            .iter()
            .sorted()
            .filter_map(|target| nodes.get(target))
        {
            digraph.add_edge(nodes[state], *target, ());
        }
    }
    let mut components: Vec<Vec<StateId>> = tarjan_scc(&digraph)
        .into_iter()
        .filter(|component| {
            component.len() > 1 || digraph.contains_edge(component[0], component[0])
        })
        .map(|component| component.into_iter().map(|node| digraph[node]).collect())
        .collect();
    for component in &mut components {
        component.sort_by_key(|state| (graph.distance(*state), *state));
    }
    components.sort_by_key(|component| graph.distance(component[0]));
    components
}

/// The states with successors that can be reached from a cycle. Most graphs have none.
fn on_or_behind_cycles<T>(graph: &Graph<T>, known: &mut Cycles) -> Vec<StateId> {
    let states = 0..graph.stats().states as StateId;
    let mut is_seen = vec![false; states.len()];
    let mut is_done = vec![true; states.len()];
    for state in &graph.expanded {
        is_done[*state as usize] = false;
    }
    let mut path = Vec::new();
    // A depth-first search meets its own path at least once in each component with a cycle. Most
    // edges lead to later states, so from the last state backwards it seldom goes deep, and reads
    // memory in order.
    for &root in graph.expanded[replace(&mut known.expanded, graph.expanded.len())..]
        .iter()
        .rev()
    {
        let mut next = Some(root).filter(|root| !is_done[*root as usize]);
        loop {
            match next {
                Some(state) if replace(&mut is_seen[state as usize], true) => {
                    _ = known.states.insert(state);
                }
                Some(state) => path.push((state, graph.successors(state).iter())),
                None => {
                    if let Some((state, _)) = path.pop() {
                        is_done[state as usize] = true;
                    }
                }
            }
            let Some((_, targets)) = path.last_mut() else {
                break;
            };
            next = targets.find(|target| !is_done[**target as usize]).copied();
        }
    }
    let mut is_behind = vec![false; states.len()];
    let mut open = Vec::from_iter(known.states.iter().copied());
    while let Some(state) = open.pop() {
        if !replace(&mut is_behind[state as usize], true) {
            open.extend(graph.successors(state));
        }
    }
    states
        .filter(|state| is_behind[*state as usize] && !graph.successors(*state).is_empty())
        .collect()
}

/// The edges that lie on cycles, grouped by their strongly connected component. `ends` tells the
/// numbers of their two states.
pub fn on_cycles<T>(edges: Vec<T>, ends: fn(&T) -> (u32, u32)) -> Vec<Vec<T>> {
    // The pool asks for every local state, and nearly always no edge leads back.
    if edges.iter().map(ends).all(|(from, to)| from < to) {
        return Vec::new();
    }
    let graph = DiGraph::<(), ()>::from_edges(edges.iter().map(ends));
    let components = kosaraju_scc(&graph);
    let mut component_of = vec![0; graph.node_count()];
    for (position, states) in components.iter().enumerate() {
        for state in states {
            component_of[state.index()] = position;
        }
    }
    let mut parts = Vec::from_iter(components.iter().map(|_| Vec::new()));
    for edge in edges {
        let (from, to) = ends(&edge);
        if component_of[from as usize] == component_of[to as usize] {
            parts[component_of[from as usize]].push(edge);
        }
    }
    parts.retain(|part| !part.is_empty());
    parts
}

/// The states after `entry` on a shortest way back to it within a component.
pub fn shortest_cycle<T>(
    graph: &Graph<T>,
    component: &[StateId],
    entry: StateId,
) -> Option<Vec<StateId>> {
    let mut unseen: FxHashSet<StateId> = component.iter().copied().collect();
    let mut before: FxHashMap<StateId, StateId> = FxHashMap::default();
    let mut open = VecDeque::from([entry]);
    while unseen.contains(&entry) {
        let state = open.pop_front()?;
        for target in graph
            .successors(state)
            .iter()
            .sorted()
            .filter(|target| unseen.remove(*target))
        {
            before.insert(*target, state);
            open.push_back(*target);
        }
    }
    let back = std::iter::successors(Some(entry), |state| {
        Some(before[state]).filter(|state| *state != entry)
    });
    let mut cycle: Vec<StateId> = back.collect();
    cycle.reverse();
    Some(cycle)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::collection::vec;
    use proptest::prelude::*;
    use rand_chacha::ChaCha8Rng;

    use super::*;
    use crate::control::Control;
    use crate::explore::CheckResult;
    use crate::explore::graph::{Reached, Strides};
    use crate::explore::search::Model;

    /// A model whose transitions are listed.
    struct Listed(Vec<(u8, u8)>);

    impl Listed {
        fn after(&self, state: u8) -> impl Iterator<Item = u8> {
            self.0
                .iter()
                .filter(move |(from, _)| *from == state)
                .map(|(_, to)| *to)
        }

        /// The states that can be reached in one step or more.
        fn behind(&self, state: u8) -> BTreeSet<u8> {
            let mut seen = BTreeSet::new();
            let mut open = vec![state];
            while let Some(state) = open.pop() {
                open.extend(self.after(state).filter(|next| seen.insert(*next)));
            }
            seen
        }
    }

    impl Model for Listed {
        type State = u8;
        type Violation = ();

        fn start(&mut self) -> (Reached, u8) {
            (
                Reached {
                    key: 0,
                    distance: 0,
                },
                0,
            )
        }

        fn expand(
            &mut self,
            strides: &mut Strides<u8>,
            graph: &mut Graph<u8>,
            _: impl Fn(u64) -> bool,
        ) -> Option<(StateId, ())> {
            for (id, state) in strides.pop_front()? {
                let found = Vec::from_iter(self.after(state).map(|next| Reached {
                    key: next.into(),
                    distance: 0,
                }));
                graph.enter(&found, &[(id, found.len())], |position| {
                    found[position].key as u8
                });
            }
            None
        }

        fn refute(&mut self, _: &[usize], (): (), _: &mut CheckResult) {}

        fn conclude(&mut self, _: &Graph<u8>, _: bool, _: &mut CheckResult) -> bool {
            false
        }

        fn sample(&mut self, _: u64, _: ChaCha8Rng, _: &Control, _: &mut CheckResult) -> bool {
            true
        }
    }

    proptest! {
            #[test]
            fn the_states_that_remain_are_those_on_or_behind_a_cycle(
                forward in vec((0_u8..12, 1_u8..12), 0..50),
                any in vec((0_u8..24, 0_u8..24), 0..3),
                stride in 1_usize..20,
            ) {
                let mut model = Listed(forward.into_iter().map(|(from, by)| (from, from + by)).chain(any).collect());
                let mut graph = Graph::new(model.start());
    let mut known = Cycles::default();
                while !graph.stats().is_complete {
                    on_or_behind_cycles(&graph, &mut known);
                    graph.expand(&mut model, stride, |_| false);
                }
                let on_cycles = model.behind(0).into_iter().filter(|state| model.behind(*state).contains(state));
                let expected = on_cycles.flat_map(|state| model.behind(state)).filter(|it| model.after(*it).count() > 0);
                let expected: BTreeSet<_> = expected.filter_map(|state| graph.find(state.into())).collect();
                prop_assert_eq!(on_or_behind_cycles(&graph, &mut known), Vec::from_iter(expected));
            }
        }
}

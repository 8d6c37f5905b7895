//! Cycles in the graph of states. A finite graph has an infinite run exactly if it has a cycle.

use std::collections::VecDeque;

use huddle_problem::model::order::OrderSlice;
use petgraph::algo::{kosaraju_scc, tarjan_scc};
use petgraph::graph::DiGraph;
use rustc_hash::{FxHashMap, FxHashSet};

use super::graph::{Graph, StateId};

/// The strongly connected components that contain a cycle. The nearest come first, and so do the
/// nearest states in each.
pub fn components<T>(graph: &Graph<T>) -> Vec<Vec<StateId>> {
    let candidates = on_or_behind_cycles(graph);
    let mut digraph: DiGraph<StateId, ()> = DiGraph::new();
    let nodes: FxHashMap<StateId, _> = candidates
        .iter()
        .map(|state| (*state, digraph.add_node(*state)))
        .collect();
    for state in &candidates {
        for target in graph
            .successors(*state)
            .iter()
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
        component.order_by_key(|state| (graph.distance(*state), *state));
    }
    components.order_by_key(|component| graph.distance(component[0]));
    components
}

/// The states with successors that can be reached from a cycle. Most graphs have none, so this
/// spares them the search for components, which needs a copy of the graph.
///
/// States without incoming edges are removed until none is left, as in Kahn's topological sort.
fn on_or_behind_cycles<T>(graph: &Graph<T>) -> Vec<StateId> {
    let mut incoming = vec![0_u32; graph.states().len()];
    for state in graph.states() {
        for target in graph.successors(state) {
            incoming[*target as usize] += 1;
        }
    }
    let mut removable: VecDeque<StateId> = graph
        .states()
        .filter(|state| incoming[*state as usize] == 0)
        .collect();
    while let Some(state) = removable.pop_front() {
        for &target in graph.successors(state) {
            incoming[target as usize] -= 1;
            if incoming[target as usize] == 0 {
                removable.push_back(target);
            }
        }
    }
    graph
        .states()
        .filter(|state| incoming[*state as usize] > 0 && !graph.successors(*state).is_empty())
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
    let mut parts: Vec<Vec<T>> = components.iter().map(|_| Vec::new()).collect();
    for edge in edges {
        let (from, to) = ends(&edge);
        if component_of[from as usize] == component_of[to as usize] {
            parts[component_of[from as usize]].push(edge);
        }
    }
    parts.retain(|part| !part.is_empty());
    parts
}

/// The states after `entry` on a shortest path back to it within a component.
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

    use super::*;
    use crate::graph::Reached;

    /// A transition system, given by its edges.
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

    fn reached(state: u8) -> Reached<u8> {
        Reached {
            key: state.into(),
            distance: 0,
            state,
        }
    }

    proptest! {
        #[test]
        fn the_states_that_remain_are_those_on_or_behind_a_cycle(
            forward in vec((0_u8..12, 1_u8..12), 0..50),
            any in vec((0_u8..24, 0_u8..24), 0..3),
        ) {
            let forward = forward.into_iter().map(|(from, by)| (from, from + by));
            let model = Listed(forward.chain(any).collect());
            let mut graph = Graph::new(reached(0));
            while let Some((id, state)) = graph.pop_nearest(1).pop() {
                graph.add_successors(id, model.after(state).map(reached).collect());
            }
            let expected: BTreeSet<_> = model
                .behind(0)
                .into_iter()
                .filter(|state| model.behind(*state).contains(state))
                .flat_map(|state| model.behind(state))
                .filter(|state| model.after(*state).count() > 0)
                .filter_map(|state| graph.find(state.into()))
                .collect();
            prop_assert_eq!(on_or_behind_cycles(&graph), Vec::from_iter(expected));
        }
    }
}

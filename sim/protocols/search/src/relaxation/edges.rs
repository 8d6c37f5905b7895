//! Tightens the relaxation along the edges of the request.
//!
//! By itself, each task would take its best host, however far that is from those of its neighbours.
//! On a spanning forest of the edges, dynamic programming finds the best hosts that go
//! together: one pass from the leaves to the roots, and one back. This is the max-sum algorithm;
//! see R. Dechter, "Constraint Processing", 2003, section 13.3. It is exact for chains and trees,
//! unless tasks or paths compete for capacity. An edge outside of the forest counts with the least
//! that it costs anywhere.
//!
//! Afterwards, the best values of the tasks add up to the best total of the forest, and any other
//! candidate falls short by as much as the best total that uses it.

use std::collections::VecDeque;

use huddle_model::order::OrderItems;

use crate::assignment::Assignment;
use crate::branch::{Branch, Candidate, DeadEnd, Open};
use crate::budget::Budget;
use crate::component::{Component, EdgeId};
use crate::score::Level;

/// An edge is left out while the candidates of its parent, times the hosts, are more than this.
/// Forward checking reduces the candidates as soon as a neighbour is placed.
const MAX_PAIRS: usize = 100_000;

/// An edge between two open tasks, which are given by their positions in the branch.
struct Edge {
    parent: usize,
    child: usize,
    /// The candidates of parent and child that go together, by position within their task, and
    /// what the edge then costs beyond its least cost.
    pairs: Vec<(u32, u32, f64)>,
    /// By candidate of the parent, the best value of the child that goes with it.
    support: Vec<f64>,
}

/// Edges without a cycle; the edge to a task comes before those to its children.
pub struct Forest(Vec<Edge>);

impl Forest {
    /// Spans the edges between needed tasks, breadth first, as far as the budget allows.
    pub fn new(
        assignment: &Assignment,
        branch: &Branch,
        level: Level,
        budget: &mut Budget,
    ) -> Self {
        let component = assignment.component;
        let mut edges = Vec::new();
        if component.edges.is_empty() {
            return Self(edges);
        }
        // By task, its position in the branch while it may still join the forest.
        let mut waiting = vec![None; component.tasks.len()];
        for (position, open) in branch.open.iter().enumerate() {
            waiting[open.task] = chooses_freely(component, open).then_some(position);
        }
        // Tasks with few candidates come first, since edges from them are cheap.
        for root in branch.open.iter().ordered_by_key(|it| it.candidates.len()) {
            let mut queue = VecDeque::from_iter(waiting[root.task].take());
            while let Some(parent) = queue.pop_front() {
                let open = &branch.open[parent];
                let candidates = open.candidates.len();
                let steps = candidates * component.network.steps_per_search();
                for &edge in &component.tasks[open.task].edges {
                    if candidates * component.hosts.len() > MAX_PAIRS
                        || steps as u64 > budget.left()
                    {
                        break;
                    }
                    if let Some(child) = waiting[component.edges[edge].other_end(open.task)].take()
                    {
                        let ends = [parent, child];
                        edges.push(Edge::new(assignment, branch, edge, ends, level, budget));
                        queue.push_back(child);
                    }
                }
            }
        }
        Self(edges)
    }

    /// Lowers the values of candidates by what their neighbours lose through them.
    pub fn propagate(&mut self, branch: &mut Branch, budget: &mut Budget) -> Result<(), DeadEnd> {
        for edge in self.0.iter_mut().rev() {
            budget.spend(edge.pairs.len());
            let [parent, child] = edge.ends(branch);
            let best_of_child = best_value(child)?;
            edge.support.fill(f64::NEG_INFINITY);
            for &(left, right, cost) in &edge.pairs {
                let support = &mut edge.support[left as usize];
                *support = support.max(child[right as usize].value - cost);
            }
            for (candidate, support) in parent.iter_mut().zip(&edge.support) {
                candidate.value += support - best_of_child;
            }
        }
        for edge in &self.0 {
            let [parent, child] = edge.ends(branch);
            let shift = best_value(child)? - best_value(parent)?;
            // By candidate of the child, the best that the rest of the tree reaches beside it.
            let mut rest = vec![f64::NEG_INFINITY; child.len()];
            for &(left, right, cost) in &edge.pairs {
                let value = parent[left as usize].value;
                if value.is_finite() {
                    let rest = &mut rest[right as usize];
                    *rest = rest.max(value - edge.support[left as usize] - cost);
                }
            }
            for (candidate, rest) in child.iter_mut().zip(rest) {
                candidate.value += rest + shift;
            }
        }
        Ok(())
    }
}

impl Edge {
    fn new(
        assignment: &Assignment,
        branch: &Branch,
        edge: EdgeId,
        [parent, child]: [usize; 2],
        level: Level,
        budget: &mut Budget,
    ) -> Self {
        let component = assignment.component;
        let of_parent = branch.candidates_of(&branch.open[parent]);
        let of_child = branch.candidates_of(&branch.open[child]);
        let network = component.network;
        let edge = &component.edges[edge];
        let direction = edge.towards(branch.open[child].task);
        let mut child_on = vec![None; network.vertices()];
        for (position, candidate) in of_child.iter().enumerate() {
            child_on[component.vertex_of(candidate.offer)] = Some(position);
        }
        let mut pairs = Vec::new();
        for (left, candidate) in of_parent.iter().enumerate() {
            let own = component.vertex_of(candidate.offer);
            let distances = network.distances(edge.traffic, own, direction);
            budget.spend(distances.reached.len());
            for vertex in distances.reached.iter().map(|vertex| *vertex as usize) {
                if let Some(right) = child_on[vertex]
                    && (vertex != own
                        || assignment.has_capacity_for_both(candidate.offer, of_child[right].offer))
                {
                    let cost = match level {
                        Level::Welfare => distances.costs[vertex] - edge.least_cost,
                        _ => 0,
                    };
                    pairs.push((left as u32, right as u32, cost as f64));
                }
            }
        }
        network.charge(budget);
        Self {
            parent,
            child,
            pairs,
            support: vec![0.0; of_parent.len()],
        }
    }

    /// The candidates of parent and child.
    fn ends<'b>(&self, branch: &'b mut Branch) -> [&'b mut [Candidate]; 2] {
        let ranges = [self.parent, self.child].map(|end| branch.open[end].candidates.clone());
        branch
            .candidates
            .get_disjoint_mut(ranges)
            .expect("the ends are different tasks")
    }
}

/// What the edges between needed tasks cost at least, wherever these go.
pub fn least_cost(component: &Component, branch: &Branch) -> i128 {
    if component.edges.is_empty() {
        return 0;
    }
    let mut is_needed = vec![false; component.tasks.len()];
    for open in &branch.open {
        is_needed[open.task] = open.is_needed;
    }
    let edges = component.edges.iter();
    let needed = edges.filter(|edge| edge.ends.iter().all(|end| is_needed[*end]));
    needed.map(|edge| i128::from(edge.least_cost)).sum()
}

/// Whether a task takes exactly one offer, and is free to choose it.
fn chooses_freely(component: &Component, open: &Open) -> bool {
    let block = component.tasks[open.task].block;
    open.is_needed && open.copies == 1 && block.is_none_or(|it| component.rules[it].rows.len() == 1)
}

fn best_value(candidates: &[Candidate]) -> Result<f64, DeadEnd> {
    let best = candidates
        .iter()
        .map(|it| it.value)
        .fold(f64::NEG_INFINITY, f64::max);
    if best.is_finite() {
        Ok(best)
    } else {
        Err(DeadEnd)
    }
}

//! The transportation problem, of which the linear assignment problem is a case.
//!
//! If all copies take equal amounts and each offer uses one row, the best solution is a
//! minimum-cost flow from tasks through rows. Successive shortest paths find it in polynomial time,
//! while the subgradient method would only approach its prices: R. K. Ahuja, T. L. Magnanti and J.
//! B. Orlin, "Network Flows", 1993, section 9.7. The flow algorithms of `petgraph` know no costs.
//!
//! An offer with several rows keeps only the most contested. That is a relaxation, so a flow that
//! happens to meet all other constraints is still optimal.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::{Component, NO_LIMIT, OfferId};

/// Whether the flow is sure to be a solution, since it relaxes nothing.
pub fn is_exact(component: &Component) -> bool {
    let uses_one_row = |offer: OfferId| {
        let rows = component
            .uses(offer)
            .iter()
            .map(|it| &component.rows[it.row]);
        rows.filter(|row| row.limit != NO_LIMIT).count() <= 1
    };
    component.edges.is_empty()
        && component.rules.is_empty()
        && component.rows.iter().all(|row| row.scale == 1)
        && (0..component.offers.len()).all(uses_one_row)
}

/// An optimal solution, if the flow is one.
pub fn solve<'c>(component: &'c Component<'c>, budget: &mut Budget) -> Option<Assignment<'c>> {
    let has_costly_edge = component.edges.iter().any(|edge| edge.least_cost > 0);
    if has_costly_edge || component.rows.iter().any(|row| row.scale > 1) {
        return None;
    }
    let mut network = Network::of(component);
    for (id, task) in component.tasks.iter().enumerate() {
        let mut supply = i64::from(task.copies());
        while supply > 0 {
            if budget.is_exhausted() {
                return None;
            }
            supply -= network.augment(id, supply, budget);
        }
    }

    let mut assignment = Assignment::new(component);
    for offer in 0..component.offers.len() {
        for _ in 0..network.flow(offer) {
            if !assignment.admits(offer) {
                return None;
            }
            assignment.place(offer);
        }
    }
    let is_free = assignment.penalty() == 0 && assignment.distance() == 0;
    (assignment.is_valid() && is_free).then_some(assignment)
}

/// An arc of the residual network. Arcs come in pairs: the reverse of arc `i` is `i ^ 1`.
struct Arc {
    head: usize,
    capacity: i64,
    cost: i128,
}

/// The vertices are the tasks, then the rows, then the sink. The first arcs are those of the
/// offers.
struct Network {
    arcs: Vec<Arc>,
    /// By vertex.
    outgoing: Vec<Vec<usize>>,
    /// By vertex. They keep all reduced costs non-negative, as Dijkstra's algorithm needs it.
    potentials: Vec<i128>,
}

impl Network {
    fn of(component: &Component) -> Self {
        let first_row = component.tasks.len();
        let sink = first_row + component.rows.len();
        let mut network = Self {
            arcs: Vec::new(),
            outgoing: vec![Vec::new(); sink + 1],
            potentials: vec![0; sink + 1],
        };
        let mut users = vec![0; component.rows.len()];
        for used in (0..component.offers.len()).flat_map(|offer| component.uses(offer)) {
            users[used.row] += 1;
        }
        let worth = scalar_worth(component);
        for (id, offer) in component.offers.iter().enumerate() {
            let rows = component.uses(id).iter().map(|used| used.row);
            let limited = rows.filter(|row| component.rows[*row].limit != NO_LIMIT);
            let row = limited.max_by_key(|row| users[*row] / component.rows[*row].limit.max(1));
            let head = row.map_or(sink, |row| first_row + row);
            network.add_arc(offer.task, head, offer.max_copies.into(), -worth(id));
            network.potentials[offer.task] = network.potentials[offer.task].max(worth(id));
        }
        // Copies that are left out go straight to the sink.
        for task in 0..component.tasks.len() {
            network.add_arc(task, sink, i64::MAX, 0);
        }
        for (id, row) in component.rows.iter().enumerate() {
            network.add_arc(first_row + id, sink, row.limit, 0);
        }
        network
    }

    fn add_arc(&mut self, tail: usize, head: usize, capacity: i64, cost: i128) {
        self.outgoing[tail].push(self.arcs.len());
        self.arcs.push(Arc {
            head,
            capacity,
            cost,
        });
        self.outgoing[head].push(self.arcs.len());
        self.arcs.push(Arc {
            head: tail,
            capacity: 0,
            cost: -cost,
        });
    }

    fn flow(&self, offer: OfferId) -> i64 {
        self.arcs[2 * offer + 1].capacity
    }

    /// Sends up to `supply` from a task to the sink along a shortest path. Returns how much.
    fn augment(&mut self, source: usize, supply: i64, budget: &mut Budget) -> i64 {
        let sink = self.outgoing.len() - 1;
        budget.spend(sink);
        let mut distances = vec![i128::MAX; sink + 1];
        let mut arc_to = vec![0; sink + 1];
        distances[source] = 0;
        // Of equally distant vertices, the sink comes first.
        let mut queue = BinaryHeap::from([(Reverse(0), source)]);
        while let Some((Reverse(distance), vertex)) = queue.pop() {
            if vertex == sink {
                break;
            }
            if distance > distances[vertex] {
                continue;
            }
            budget.spend(self.outgoing[vertex].len());
            for id in &self.outgoing[vertex] {
                let arc = &self.arcs[*id];
                if arc.capacity == 0 {
                    continue;
                }
                let through =
                    distance + arc.cost + self.potentials[vertex] - self.potentials[arc.head];
                if through < distances[arc.head] {
                    distances[arc.head] = through;
                    arc_to[arc.head] = *id;
                    queue.push((Reverse(through), arc.head));
                }
            }
        }
        for (potential, distance) in self.potentials.iter_mut().zip(&distances) {
            *potential += (*distance).min(distances[sink]) - distances[sink];
        }

        let mut path = Vec::new();
        let mut vertex = sink;
        while vertex != source {
            path.push(arc_to[vertex]);
            vertex = self.arcs[arc_to[vertex] ^ 1].head;
        }
        let amount = path
            .iter()
            .map(|id| self.arcs[*id].capacity)
            .fold(supply, i64::min);
        for id in path {
            self.arcs[id].capacity -= amount;
            self.arcs[id ^ 1].capacity += amount;
        }
        amount
    }
}

/// The score of an offer as one number, in which each level outweighs all later ones.
fn scalar_worth(component: &Component) -> impl Fn(OfferId) -> i128 {
    let largest = component
        .offers
        .iter()
        .map(|offer| i128::from(offer.credits).abs())
        .max()
        .unwrap_or(0);
    let mut per_request = 1;
    let mut requests = 1;
    for task in &component.tasks {
        per_request += 2 * largest * i128::from(task.copies());
        requests += i128::from(task.counts[1]) * i128::from(task.copies());
    }
    move |offer| {
        let [required, non_optional, credits] = component.score_of(offer).0;
        (required * requests + non_optional) * per_request + credits
    }
}

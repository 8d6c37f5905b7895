//! The edges of the request that join the tasks of a component.

use std::cmp::Reverse;

use huddle_model::order::OrderSlice;
use huddle_model::{Demand, no_demand};

use super::{Component, OfferId, TaskId};
use crate::decompose::Copies;
use crate::network::{Direction, Traffic, TrafficId, VertexId};

pub type EdgeId = usize;

/// An edge that needs a path between two tasks. Each of them has only one copy.
pub struct Edge {
    /// Its position among the edges of the request.
    pub position: usize,
    /// The tasks at its start and at its end.
    pub ends: [TaskId; 2],
    pub traffic: TrafficId,
    /// Whether no host can take both its ends, so that its path has a link.
    pub is_apart: bool,
    /// What its path costs at least, wherever its ends are.
    pub least_cost: i64,
}

impl Edge {
    #[inline]
    pub fn other_end(&self, task: TaskId) -> TaskId {
        self.ends[usize::from(self.ends[0] == task)]
    }

    /// The direction that leads from the other end to this task.
    #[inline]
    pub fn towards(&self, task: TaskId) -> Direction {
        if self.ends[1] == task {
            Direction::Forwards
        } else {
            Direction::Backwards
        }
    }
}

impl Component<'_> {
    /// Adds the edges of a part whose tasks have been added. `ends` has the items of each edge.
    pub(super) fn add_edges(&mut self, part: &[Copies], ends: &[Option<[usize; 2]>]) {
        let task_of = |item: usize| part.partition_point(|copies| copies.items[0] < item);
        let mut offer_on = vec![None; self.hosts.len()];
        for (start, copies) in part
            .iter()
            .enumerate()
            .filter(|(_, it)| !it.edges.is_empty())
        {
            offer_on.fill(None);
            for offer in self.tasks[start].offers.clone() {
                offer_on[self.offers[offer].host] = Some(offer);
            }
            for &position in &copies.edges {
                let end = task_of(ends[position].expect("the edge joins two items")[1]);
                let traffic = self.network.traffic_of[position].expect("the edge needs a path");
                let can_share_host = |offer: OfferId| {
                    offer_on[self.offers[offer].host].is_some_and(|it| self.holds_both(it, offer))
                };
                let is_apart = !self.tasks[end].offers.clone().any(can_share_host);
                self.edges.push(Edge {
                    position,
                    ends: [start, end],
                    traffic,
                    is_apart,
                    least_cost: self.network.traffic[traffic].least_cost * i64::from(is_apart),
                });
            }
        }
        let traffic = &self.network.traffic;
        self.edges
            .order_by_key(|edge| (Reverse(traffic[edge.traffic].width()), edge.position));
        for (id, edge) in self.edges.iter().enumerate() {
            for end in edge.ends {
                self.tasks[end].edges.push(id);
            }
        }
    }

    /// Whether the rows that two offers have in common hold both, if nothing else is placed.
    fn holds_both(&self, first: OfferId, second: OfferId) -> bool {
        let mut pairs = itertools::iproduct!(self.uses(first), self.uses(second));
        pairs.all(|(one, other)| {
            one.row != other.row || other.amount <= self.rows[one.row].limit - one.amount
        })
    }

    #[inline]
    pub fn traffic_of(&self, edge: EdgeId) -> &Traffic {
        &self.network.traffic[self.edges[edge].traffic]
    }

    /// The vertex of an offer's host, in a component that has edges.
    #[inline]
    pub fn vertex_of(&self, offer: OfferId) -> VertexId {
        self.hosts[self.offers[offer].host].vertex
    }

    /// What the links of a task's host must carry at least, if these of its neighbours are placed.
    pub fn outflow(&self, task: TaskId, is_placed: impl Fn(TaskId) -> bool) -> Demand {
        let mut total = no_demand(self.network.resources);
        for &id in &self.tasks[task].edges {
            let edge = &self.edges[id];
            if edge.is_apart && is_placed(edge.other_end(task)) {
                for (sum, amount) in total.iter_mut().zip(&self.traffic_of(id).demand) {
                    *sum = sum.saturating_add(*amount);
                }
            }
        }
        total
    }
}

//! What a link offers to the paths of a request.
//!
//! Each edge of the container is one link, so parallel edges have separate capacities. A link is a
//! resource of one of its ends, its *owner*, which tells others of it in its bids.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::time::Nanos;
use crate::{ContainerId, Demand, EdgeId, Value};

/// What a bid says of one link.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct LinkOffer {
    /// Its edge in the container.
    pub id: EdgeId,
    /// Its owner: the start of a directed edge, or the lower end of an undirected one.
    pub from: ContainerId,
    /// Its other end.
    pub to: ContainerId,
    /// Whether paths may only take it from `from` to `to`. Otherwise both directions share its
    /// capacity.
    pub directed: bool,
    /// The upper bound of its latency from `from` to `to`.
    pub latency: Nanos,
    /// The same from `to` to `from`. It equals `latency` if the link is directed.
    pub reverse_latency: Nanos,
    /// What it has free, in millionths, in the order of the resources of links.
    pub free: Demand,
    /// Those of its attributes that the formula for its cost reads.
    pub attributes: Arc<[(Arc<str>, Value)]>,
}

impl LinkOffer {
    /// The node that offers the link, and keeps its reservations.
    pub fn owner(&self) -> ContainerId {
        self.from
    }

    /// The end that is opposite to one of its ends.
    pub fn other_end(&self, end: ContainerId) -> ContainerId {
        if end == self.from { self.to } else { self.from }
    }

    /// Whether a path may take it from one node to another.
    pub fn leads(&self, from: ContainerId, to: ContainerId) -> bool {
        let is_forwards = self.from == from && self.to == to;
        let is_backwards = self.from == to && self.to == from;
        is_forwards || (is_backwards && !self.directed)
    }

    /// Whether its latency is the same in both directions.
    pub fn is_symmetric(&self) -> bool {
        self.latency == self.reverse_latency
    }

    /// The upper bound of its latency for a path that enters it at one of its ends.
    pub fn latency_from(&self, start: ContainerId) -> Nanos {
        if start == self.from {
            self.latency
        } else {
            self.reverse_latency
        }
    }

    /// The ends at which a path may enter it.
    pub fn starts(&self) -> impl Iterator<Item = ContainerId> + use<> {
        std::iter::once(self.from).chain((!self.directed).then_some(self.to))
    }

    /// The value of an attribute, if the offer has it.
    pub fn attribute(&self, name: &str) -> Option<&Value> {
        let (_, value) = self.attributes.iter().find(|(own, _)| **own == *name)?;
        Some(value)
    }

    /// What it has free of one resource, in millionths.
    pub fn free_of(&self, resource: usize) -> u64 {
        self.free.get(resource).copied().unwrap_or(0)
    }

    /// Whether its free capacity covers a demand.
    pub fn fits(&self, demand: &Demand) -> bool {
        let mut amounts = demand.iter().enumerate();
        amounts.all(|(resource, wanted)| *wanted <= self.free_of(resource))
    }

    /// Takes a demand that [fits](Self::fits).
    pub fn take(&mut self, demand: &Demand) {
        for (free, wanted) in self.free.iter_mut().zip(demand) {
            *free -= wanted;
        }
    }

    /// Gives back a demand that was taken.
    pub fn release(&mut self, demand: &Demand) {
        for (free, wanted) in self.free.iter_mut().zip(demand) {
            *free += wanted;
        }
    }
}

//! An edge of a request: what it needs of the links on its path, and what these cost.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::time::Nanos;
use crate::{ContainerId, Credits, Demand, LinkCost, LinkCostError, LinkOffer, RequestId};

/// An edge of a request. If it has a demand, a limit or a cost, it is stitched to a
/// [`Path`](crate::Path) from the container node of `from` to that of `to`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestEdge {
    /// The request node at its start.
    pub from: RequestId,
    /// The request node at its end.
    pub to: RequestId,
    /// What it takes of each link on its path, in millionths, in the order of the resources of
    /// links. It is empty if no demand is stated.
    pub demand: Demand,
    /// The maximum sum of the latencies on its path.
    pub max_latency: Option<Nanos>,
    /// What each link on its path costs; `None` for the sum of its demands.
    pub link_cost: Option<Arc<LinkCost>>,
}

impl RequestEdge {
    /// An edge that restricts nothing.
    pub fn plain(from: RequestId, to: RequestId) -> Self {
        Self {
            from,
            to,
            demand: Demand::new(),
            max_latency: None,
            link_cost: None,
        }
    }

    /// Whether it has a demand (even one of 0), a limit or a cost. Its ends can then both be
    /// stitched only if there is a path for it.
    pub fn needs_path(&self) -> bool {
        !self.demand.is_empty() || self.max_latency.is_some() || self.link_cost.is_some()
    }

    /// Whether its limit or its cost depends on the latency of links.
    pub fn reads_latency(&self) -> bool {
        let cost = self.link_cost.as_deref();
        self.max_latency.is_some() || cost.is_some_and(LinkCost::reads_latency)
    }

    /// What it takes of one resource of each link on its path, in millionths.
    pub fn demand_of(&self, resource: usize) -> u64 {
        self.demand.get(resource).copied().unwrap_or(0)
    }

    /// Whether a link alone keeps its limit on latency, on a path that enters it at `start`.
    pub fn is_within_limit(&self, link: &LinkOffer, start: ContainerId) -> bool {
        let latency = link.latency_from(start);
        self.max_latency.is_none_or(|limit| latency <= limit)
    }

    /// What a link costs on a path that enters it at `start`, whether or not the link has the
    /// capacity.
    ///
    /// # Errors
    /// When the formula gives no valid cost. The link cannot carry the edge then.
    pub fn cost_on(&self, link: &LinkOffer, start: ContainerId) -> Result<Credits, LinkCostError> {
        match &self.link_cost {
            Some(formula) => formula.evaluate(&self.demand, link, start),
            // Both demands and credits are in millionths.
            None => Ok(self
                .demand
                .iter()
                .map(|amount| Credits::from_micros(*amount as i64))
                .sum()),
        }
    }
}

//! Reserves: the lowest bids that the owners of request nodes accept.
//!
//! A request node with a reserve is optional, and adds its credits less the reserve to the welfare.
//! So strategies and solvers need no rule of their own for it: they rank its bids by their
//! [surplus](Tender::surplus). Request nodes that are stitched all or none are judged by their sum,
//! so one of them may get less than its own reserve.

use crate::{
    Composition, Condition, Credits, Enforce, Host, NoBid, Request, RequestId, RequestNode, Tender,
};

/// The attribute of a request node that holds its reserve.
pub const RESERVE_ATTRIBUTE: &str = "reserve";

impl RequestNode {
    /// The lowest bid that its owner accepts: 50 for a sale, −45 for a purchase of at most 45.
    pub fn reserve(&self) -> Option<Credits> {
        Credits::from_f64(self.attribute(RESERVE_ATTRIBUTE)?.number()?)
    }

    /// What a bid must exceed to be a gain: 0, or a millionth less than the reserve. Optional
    /// request nodes that gain nothing stay out, but a bid at the reserve is accepted.
    pub fn threshold(&self) -> Credits {
        let below = |reserve| reserve - Credits::from_micros(1);
        self.reserve().map_or(Credits::ZERO, below)
    }
}

impl Request {
    /// Whether any request node has a reserve.
    pub fn has_reserves(&self) -> bool {
        self.nodes.iter().any(|node| node.reserve().is_some())
    }

    /// The [reserve](RequestNode::reserve) of a request node.
    pub fn reserve(&self, request: RequestId) -> Option<Credits> {
        self.nodes[request.index()].reserve()
    }

    /// The sum of the reserves that these request nodes have.
    pub fn total_reserve(&self, requests: impl IntoIterator<Item = RequestId>) -> Credits {
        let requests = requests.into_iter();
        requests.filter_map(|request| self.reserve(request)).sum()
    }

    /// The sum of the [thresholds](RequestNode::threshold) of these request nodes.
    pub fn threshold(&self, requests: &[RequestId]) -> Credits {
        let nodes = requests.iter().map(|request| &self.nodes[request.index()]);
        nodes.map(RequestNode::threshold).sum()
    }
}

impl Tender {
    /// What a bid counts for when stitchings are compared: the [base credits](Self::base_credits)
    /// less the [threshold](RequestNode::threshold).
    ///
    /// # Errors
    /// The first reason not to bid.
    pub fn surplus(&self, node: Host, request: RequestId) -> Result<Credits, NoBid> {
        Ok(self.base_credits(node, request)? - self.request.threshold(&[request]))
    }

    /// The request nodes with reserves, in the sets that are judged by their sum. One that is tied
    /// to no other is a set by itself.
    pub fn reserve_groups(&self) -> Vec<Vec<RequestId>> {
        if !self.request.has_reserves() {
            return Vec::new();
        }
        let mut groups =
            Condition::groups(&self.conditions, &self.request, Composition::all_or_none);
        groups.retain(|group| self.request.reserve(group[0]).is_some());
        groups
    }

    /// Whether a request node is stitched only together with others.
    pub fn is_in_group(&self, request: RequestId) -> bool {
        self.composition_conditions().any(|(_, condition)| {
            condition.enforce == Enforce::Hard
                && condition.composition.all_or_none()
                && condition.nodes.len() > 1
                && condition.nodes.contains(&request)
        })
    }
}

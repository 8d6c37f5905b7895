//! Finds credits that no node can bid, because they are not finite or too large.

use std::collections::HashMap;

use super::{ContainerId, Credits, Enforce, Instance, NoBid, RequestId, Test};

/// A pair without a bid because of [`NoBid::OutOfRange`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OutOfRange {
    /// The request node.
    pub request: RequestId,
    /// The container node.
    pub node: ContainerId,
}

impl Instance {
    /// The first pair whose credits are out of range, by request node and then by container node.
    ///
    /// Computes bids only for request nodes where that is possible: with a credits expression, or
    /// with large numbers in scores or ordered comparisons.
    pub fn out_of_range(&self) -> Option<OutOfRange> {
        let scores = self
            .request
            .nodes
            .iter()
            .map(|node| node.scores.values().map(|score| score.abs()));
        let mut max: Vec<f64> = scores.map(|scores| scores.fold(1.0, f64::max)).collect();
        let mut magnitudes = HashMap::new();
        for (_, condition) in self.attribute_conditions() {
            if let Enforce::Soft(weight) = condition.enforce {
                max[condition.node.index()] += weight.to_f64();
            }
            if let Test::Compare { threshold, .. } = condition.test {
                let numbers = self
                    .container
                    .values(&condition.attribute)
                    .filter_map(|(_, value)| value.number());
                let largest = || numbers.map(f64::abs).fold(0.0, f64::max);
                max[condition.node.index()] += *magnitudes
                    .entry(&condition.attribute)
                    .or_insert_with(largest)
                    + threshold.abs();
            }
        }
        let can_be_out = |request: &RequestId| {
            self.credits.is_some()
                || self.bid.is_some()
                || max[request.index()] > Credits::LIMIT.to_f64()
        };
        let of_request = |request: RequestId| {
            let credits = self.base_credits_for(request);
            let is_out = |node: &ContainerId| credits(*node) == Err(NoBid::OutOfRange);
            let node = self.container.nodes().find(is_out)?;
            Some(OutOfRange { request, node })
        };
        self.request
            .requested()
            .filter(can_be_out)
            .find_map(of_request)
    }
}

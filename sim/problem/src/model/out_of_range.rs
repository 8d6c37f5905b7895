//! Finds bids that are ignored because their credits are not finite or too large.

use std::collections::HashMap;

use super::{ContainerId, Credits, Enforce, Instance, NoBid, RequestId, Test};

/// The container nodes that do not bid on a request node because of [`NoBid::OutOfRange`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OutOfRange {
    /// The request node that this is about.
    pub request: RequestId,
    /// Their number.
    pub nodes: usize,
    /// The first one.
    pub first: ContainerId,
}

impl Instance {
    /// The request nodes on which some of the first `looked_at` container nodes bid out of range.
    ///
    /// Computes bids only for request nodes where that is possible: with a credits expression, or
    /// with large numbers in scores or ordered comparisons.
    pub fn out_of_range(&self, looked_at: usize) -> Vec<OutOfRange> {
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
            self.credits.is_some() || max[request.index()] > Credits::LIMIT.to_f64()
        };
        let of_request = |request: RequestId| {
            let is_out =
                |node: &ContainerId| self.base_credits(*node, request) == Err(NoBid::OutOfRange);
            let mut nodes = self.container.nodes().take(looked_at).filter(is_out);
            nodes.next().map(|first| OutOfRange {
                request,
                nodes: 1 + nodes.count(),
                first,
            })
        };
        self.request
            .requested()
            .filter(can_be_out)
            .filter_map(of_request)
            .collect()
    }
}

//! Judges whether the bids on what is held meet the reserves.

use std::collections::BTreeMap;

use super::{ContainerId, Credits, Instance, RequestId, Violation};

impl Instance {
    /// A violation for each request node that is held for less than its reserve, and for each
    /// group whose bids miss the sum of its reserves. `held` is in the order of routes.
    ///
    /// An owner sees only bids, so a run is judged by the problem [as it is bid on](Self::as_bid).
    pub fn reserve_violations(
        &self,
        held: &BTreeMap<ContainerId, Vec<RequestId>>,
    ) -> Vec<Violation> {
        let groups = self.reserve_groups();
        if groups.is_empty() {
            return Vec::new();
        }
        let mut bids = BTreeMap::new();
        for (node, requests) in held {
            bids.append(&mut self.worths(*node, requests));
        }

        let mut violations = Vec::new();
        for nodes in groups {
            let bid: Option<Credits> = nodes.iter().map(|request| *bids.get(request)?).sum();
            // A group that is not whole breaks its own condition.
            let Some(bid) = bid else { continue };
            if bid >= self.request.threshold(&nodes) {
                continue;
            }
            let reserve = self.request.total_reserve(nodes.iter().copied());
            let message = match nodes.len() {
                1 => format!("the bid of {bid} is below the reserve of {reserve}"),
                _ => format!("the bids sum to {bid}, below the reserves of {reserve}"),
            };
            violations.push(Violation {
                condition: None,
                rule: "reserve".to_owned(),
                nodes,
                message,
            });
        }
        violations
    }
}

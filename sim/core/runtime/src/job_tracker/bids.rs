//! Finds out which nodes have missed the deadline of a job's last auction. The deciding node cannot
//! know that: it never hears of a bid that is lost.

use std::collections::BTreeMap;

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderSlice;
use rustc_hash::FxHashMap;

#[derive(Clone, Default)]
pub struct BidTracker {
    /// By job and auction, the nodes that answer and were not in time so far.
    missing: FxHashMap<(u32, u64), Vec<ContainerId>>,
    /// By job, its last auction that has closed.
    last: FxHashMap<u32, u64>,
}

impl BidTracker {
    /// A node answers, which may be after the auction has closed.
    pub fn answering(&mut self, job: u32, auction: u64, node: ContainerId) {
        self.missing.entry((job, auction)).or_default().push(node);
    }

    /// An auction has closed with the bids of these nodes, which are in ascending order.
    pub fn closed(&mut self, job: u32, auction: u64, in_time: &[ContainerId]) {
        if let Some(earlier) = self.last.insert(job, auction) {
            self.missing.remove(&(job, earlier));
        }
        if let Some(mut nodes) = self.missing.remove(&(job, auction)) {
            nodes.retain(|node| in_time.binary_search(node).is_err());
            if !nodes.is_empty() {
                self.missing.insert((job, auction), nodes);
            }
        }
    }

    /// See [`JobsOutcome::late_bidders`](huddle_problem::workload::outcome::JobsOutcome::late_bidders).
    pub fn late_bidders(self) -> BTreeMap<u32, Vec<ContainerId>> {
        let mut late = BTreeMap::new();
        for ((job, auction), mut nodes) in self.missing {
            if self.last.get(&job) == Some(&auction) {
                nodes.order();
                nodes.dedup();
                late.insert(job, nodes);
            }
        }
        late
    }
}

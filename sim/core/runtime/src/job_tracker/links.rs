//! Follows the reservations on links that nodes report.

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Paths};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::LinkReservation;
use huddle_protocol::LinkLoads;
use rustc_hash::FxHashMap;

#[derive(Clone, Default)]
pub struct LinkTracker {
    /// All reservations so far, in time order.
    pub reservations: Vec<LinkReservation>,
    /// By job, the reservations that are not released: their owners, and their positions above.
    open: FxHashMap<u32, Vec<(ContainerId, usize)>>,
    /// The paths of the starts that nodes are about to report, by job and node.
    pub routed: FxHashMap<(usize, ContainerId), Paths>,
}

impl LinkTracker {
    pub fn reserved(&mut self, now: Nanos, owner: ContainerId, job: u32, loads: LinkLoads) {
        let open = self.open.entry(job).or_default();
        for (link, amounts) in loads {
            open.push((owner, self.reservations.len()));
            self.reservations.push(LinkReservation {
                job,
                link,
                amounts,
                from: now,
                to: Nanos::MAX,
            });
        }
    }

    pub fn released(&mut self, now: Nanos, owner: ContainerId, job: u32) {
        let Some(open) = self.open.get_mut(&job) else {
            return;
        };
        for (_, position) in open.extract_if(.., |(node, _)| *node == owner) {
            self.reservations[position].to = now;
        }
        if open.is_empty() {
            self.open.remove(&job);
        }
    }

    /// The jobs that have reservations on the links of a node, in ascending order.
    pub fn tenants(&self, owner: ContainerId) -> Vec<u32> {
        let mut jobs = Vec::new();
        for (job, open) in &self.open {
            if open.iter().any(|(node, _)| *node == owner) {
                jobs.push(*job);
            }
        }
        jobs.order();
        jobs
    }

    /// Whether all links of these paths have been reserved for a job since a moment, or longer.
    pub fn holds(&self, job: usize, paths: &Paths, since: Nanos) -> bool {
        paths.values().flat_map(|path| &path.links).all(|link| {
            let open = self.open.get(&(job as u32)).into_iter().flatten();
            let mut open = open.map(|(_, position)| &self.reservations[*position]);
            open.any(|it| it.link == *link && it.from <= since)
        })
    }

    /// Whether no link is reserved.
    pub fn is_idle(&self) -> bool {
        self.open.is_empty()
    }
}

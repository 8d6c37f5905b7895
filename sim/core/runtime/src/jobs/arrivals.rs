//! A plain workload as clients: each submits the jobs of one entry at their times.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_protocol::JobId;

use super::JobTable;
use crate::client::{Client, ClientEffects, ClientInput};

/// The jobs that have yet to arrive at one node.
pub struct Arrivals {
    entry: ContainerId,
    listed: Arc<[Job]>,
    /// Positions in that list, by time of arrival.
    left: VecDeque<JobId>,
}

impl Arrivals {
    /// One client for each node at which listed jobs arrive. Those that run from the start need
    /// none.
    pub fn of(table: &JobTable) -> Vec<Box<dyn Client>> {
        let mut by_entry: BTreeMap<ContainerId, VecDeque<JobId>> = BTreeMap::new();
        for (id, job) in table.to_arrive() {
            by_entry.entry(job.entry).or_default().push_back(id);
        }
        let client = |(entry, left)| -> Box<dyn Client> {
            let listed = Arc::clone(&table.listed);
            Box::new(Self {
                entry,
                listed,
                left,
            })
        };
        by_entry.into_iter().map(client).collect()
    }
}

impl Client for Arrivals {
    fn entry(&self) -> ContainerId {
        self.entry
    }

    fn step(&mut self, input: ClientInput<'_>, _now: Nanos, effects: &mut dyn ClientEffects) {
        match input {
            ClientInput::Start => {}
            ClientInput::Timer => {
                if let Some(id) = self.left.pop_front() {
                    effects.submit(id, self.listed[id as usize]);
                }
            }
            // Jobs arrive whatever becomes of earlier ones.
            _ => return,
        }
        if let Some(next) = self.left.front() {
            effects.wake_at(self.listed[*next as usize].arrives);
        }
    }
}

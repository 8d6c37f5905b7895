//! Who leads whom over time.

use std::collections::VecDeque;
use std::io;

use huddle_agent::AnyStrategy;
use huddle_agent::election::Election;
use huddle_problem::event::{Event, EventKind, Observer};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::order::Order;
use huddle_problem::plan::{Nanos, Plan};

use crate::faults::FaultTimeline;
use crate::{Control, virtual_time};

/// The leader of each node, from the start and after each change.
#[derive(Default)]
pub struct History {
    pub at_start: Vec<Option<ContainerId>>,
    /// By time. Changes while the first leaders were elected are left out.
    pub changes: Vec<Change>,
    pub messages: u64,
    pub bytes: u64,
}

/// A node has another leader.
#[derive(Clone, Copy, Debug)]
pub struct Change {
    pub at: Nanos,
    pub node: ContainerId,
    pub leader: Option<ContainerId>,
}

impl History {
    /// Every node belongs to the nearest of these leaders; of equally near ones, to the first.
    pub fn given(container: &Container, leaders: &[ContainerId]) -> Self {
        let mut leader_of = vec![None; container.len()];
        let mut next: VecDeque<ContainerId> = VecDeque::new();
        for leader in leaders {
            leader_of[leader.index()] = Some(*leader);
            next.push_back(*leader);
        }
        while let Some(node) = next.pop_front() {
            for neighbour in container.neighbours(node) {
                if leader_of[neighbour.index()].is_none() {
                    leader_of[neighbour.index()] = leader_of[node.index()];
                    next.push_back(*neighbour);
                }
            }
        }
        Self { at_start: leader_of, ..Self::default() }
    }

    /// Whom the nodes elect. Entities set out when the first leaders have been elected, which is so at the time `settled`.
    pub fn elected(
        election: &AnyStrategy,
        (plan, seed): (&Plan, u64),
        settled: Nanos,
        control: &Control,
    ) -> io::Result<Self> {
        let mut log = Log::default();
        let outcome =
            virtual_time::run_event_by_event(election, plan, seed, Some(&mut log), control, |_| {})?;
        let changes = log.0.split_off(log.0.partition_point(|change| change.at < settled));
        let mut at_start = vec![None; plan.instance.container.len()];
        log.0.iter().for_each(|change| at_start[change.node.index()] = change.leader);
        Ok(Self { at_start, changes, messages: outcome.messages, bytes: outcome.bytes })
    }

    /// When each node leads although another leader is within so many hops.
    pub fn rivals(
        &self,
        container: &Container,
        schedule: &FaultTimeline,
        hops: u8,
        ends: Nanos,
    ) -> Vec<Vec<(Nanos, Nanos)>> {
        let mut spans = vec![Vec::new(); container.len()];
        let mut times: Vec<Nanos> = self.changes.iter().map(|change| change.at).collect();
        times.extend(schedule.link_changes().into_keys().chain(schedule.steps().iter().map(|step| step.at)));
        times.order();
        times.dedup();
        let mut leader_of = self.at_start.clone();
        let mut changes = self.changes.iter().peekable();
        for (position, from) in times.iter().enumerate().filter(|(_, from)| **from < ends) {
            while let Some(change) = changes.next_if(|change| change.at <= *from) {
                leader_of[change.node.index()] = change.leader;
            }
            let to = times.get(position + 1).copied().unwrap_or(ends).min(ends);
            let leads =
                |node: ContainerId| leader_of[node.index()] == Some(node) && !schedule.is_down(node, *from);
            let is_open = |link| {
                !schedule.is_down(container.target(link), *from)
                    && !schedule.is_cut(container, link, *from, *from)
            };
            for node in container.nodes().filter(|node| leads(*node)) {
                let mut near = container.by_hops(node, is_open).take_while(|(_, far)| *far <= hops.into());
                if near.any(|(other, _)| other != node && leads(other)) {
                    spans[node.index()].push((*from, to));
                }
            }
        }
        spans
    }
}

/// Every change of a leader.
#[derive(Default)]
struct Log(Vec<Change>);

impl Observer for Log {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let EventKind::Assigned { request: Election::ROLE, holder, .. } = event.kind {
            self.0.push(Change { at: event.at, node: event.node, leader: holder });
        }
        Ok(())
    }
}

//! Which cluster head each node has over time.

use std::collections::VecDeque;
use std::io;

use crate::election::{Election, Elector};
use huddle_problem::event::{Event, EventKind, Observer};
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::faults::{Fault, FaultEvent, Faults};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::wording::counted;

use huddle_problem::faults::FaultTimeline;
use huddle_runtime::RuntimeError;
use huddle_runtime::virtual_time::run_event_by_event;
use huddle_runtime::{Control, Unsupported};

use crate::fast_forward::{FastForward, Spans};

/// The cluster head of each node, from the start and after each change.
#[derive(Default)]
pub struct History {
    pub at_start: Vec<Option<ContainerId>>,
    /// By time.
    pub changes: Vec<Change>,
    pub messages: u64,
}

/// A node has another cluster head.
#[derive(Clone, Copy, Debug)]
pub struct Change {
    pub at: Nanos,
    pub node: ContainerId,
    pub leader: Option<ContainerId>,
}

impl History {
    /// Every node belongs to the nearest of these cluster heads; of equally near ones, to the
    /// first.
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
        Self {
            at_start: leader_of,
            ..Self::default()
        }
    }

    /// Whom the nodes elect: before entities set out, and then again after faults. Only the `spans`
    /// of that later time are simulated.
    pub fn elected(
        plan: &Plan,
        seed: u64,
        election: &Election,
        timeline: &FaultTimeline,
        spans: Spans,
        control: &Control,
    ) -> Result<Self, RuntimeError> {
        let (memory, mut messages) = first_election(plan, seed, election, timeline, control)?;
        let at_start = memory
            .iter()
            .map(|elector| elector.as_ref()?.head())
            .collect();
        let mut log = Log::default();
        if !spans.is_empty() {
            let later = FastForward {
                election: election.clone(),
                spans,
                memory,
            };
            // Nodes watch each other for as long as entities move.
            let mut plan = plan.clone();
            plan.run.until.messages = u64::MAX;
            let outcome = run_event_by_event(&later, &plan, seed, Some(&mut log), control, |_| {})?;
            messages += outcome.messages;
        }
        Ok(Self {
            at_start,
            changes: log.0,
            messages,
        })
    }

    /// When each node leads although another cluster head is within so many hops.
    pub fn rivals(
        &self,
        container: &Container,
        timeline: &FaultTimeline,
        hops: u8,
        ends: Nanos,
    ) -> Vec<Vec<(Nanos, Nanos)>> {
        let mut spans = vec![Vec::new(); container.len()];
        let mut times: Vec<Nanos> = self.changes.iter().map(|change| change.at).collect();
        times.extend(
            timeline
                .link_changes()
                .into_keys()
                .chain(timeline.steps().iter().map(|step| step.at)),
        );
        times.order();
        times.dedup();
        let mut leader_of = self.at_start.clone();
        let mut changes = self.changes.iter().peekable();
        for (position, from) in times.iter().enumerate().filter(|(_, from)| **from < ends) {
            while let Some(change) = changes.next_if(|change| change.at <= *from) {
                leader_of[change.node.index()] = change.leader;
            }
            let to = times.get(position + 1).copied().unwrap_or(ends).min(ends);
            let leads = |node: ContainerId| {
                leader_of[node.index()] == Some(node) && !timeline.is_down(node, *from)
            };
            let is_open = |link| timeline.carries(container, link, *from);
            for node in container.nodes().filter(|node| leads(*node)) {
                let mut near = container
                    .by_hops(node, is_open)
                    .take_while(|(_, far)| *far <= hops.into());
                if near.any(|(other, _)| other != node && leads(other)) {
                    spans[node.index()].push((*from, to));
                }
            }
        }
        spans
    }
}

/// The first election is over before entities set out, however long it takes. It is held among the
/// nodes and links that work at time 0, and loses no message, so it needs no heartbeats. Returns
/// the state of each of these nodes, and the number of messages.
fn first_election(
    plan: &Plan,
    seed: u64,
    election: &Election,
    timeline: &FaultTimeline,
    control: &Control,
) -> Result<(Vec<Option<Elector>>, u64), RuntimeError> {
    let container = &plan.instance.container;
    let mut first = Plan {
        faults: Faults::default(),
        ..plan.clone()
    };
    first.run.until.time = Nanos::MAX;
    first.network.impairment.loss = 0.0;
    for link in first.network.impairment.links.values_mut() {
        link.loss = None;
    }
    for node in container.nodes() {
        for link in container.links(node) {
            let other = container.target(link);
            let is_closed = timeline.is_down(node, 0)
                || timeline.is_down(other, 0)
                || timeline.is_cut(container, link, 0, 0);
            if is_closed && node < other {
                first.faults.events.push(FaultEvent {
                    at: 0,
                    fault: Fault::LinkDown(node, other),
                    lasts: None,
                });
            }
        }
    }

    let protocol = FastForward {
        election: Election {
            heartbeat: None,
            ..election.clone()
        },
        spans: Spans::always(),
        memory: Vec::new(),
    };
    let mut memory = Vec::new();
    let outcome = run_event_by_event(&protocol, &first, seed, None, control, |electors| {
        for (node, elector) in container.nodes().zip(electors) {
            memory.push((!timeline.is_down(node, 0)).then(|| Elector::clone(elector)));
        }
    })?;
    if outcome.has_reached_message_limit(plan.run.until.messages) {
        return Err(unfinished(outcome.delivered).into());
    }
    Ok((memory, outcome.messages))
}

fn unfinished(delivered: u64) -> Unsupported {
    Unsupported::Custom {
        field: "run.until.messages",
        reason: format!(
            "the first election had not ended after {}; raise `run.until.messages`, or lower \
             `clusters.hops`",
            counted(delivered, "message")
        ),
    }
}

/// Every change of a cluster head.
#[derive(Default)]
struct Log(Vec<Change>);

impl Observer for Log {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let EventKind::Assigned {
            request: Election::ROLE,
            holder,
            ..
        } = event.kind
        {
            self.0.push(Change {
                at: event.at,
                node: event.node,
                leader: holder,
            });
        }
        Ok(())
    }
}

//! What a node needs to know comes in messages.

use std::collections::VecDeque;

use huddle_model::event::MessageKind;
use huddle_model::time::Nanos;

use super::case::{Between, Case, LEASE, Mode, Spec, draw};
use crate::contract_net::{ContractNet, Message, Node, Settings};
use crate::{Input, JobEvent, JobId, Outbox, Protocol, Timer};

/// Three nodes on a path under the raw transport. Jobs enter at node 0, which has no cores. The
/// others have two, and are in zones of their own unless there is only one.
struct Path {
    case: Case,
    nets: Vec<ContractNet>,
    nodes: Vec<Node>,
    now: Nanos,
    timers: Vec<(usize, Timer)>,
    starts: Vec<(JobId, usize)>,
    sent: Vec<(MessageKind, u32)>,
}

impl Path {
    /// Two jobs of one core, which must be in different zones if they are a group.
    fn new(is_grouped: bool, zones: usize) -> Self {
        let job = Spec {
            runs: Some(LEASE),
            is_grouped,
            ..Spec::default()
        };
        let case = Case {
            edges: vec![(0, 1), (1, 2)],
            cores: vec![0, 2, 2],
            jobs: vec![job; 2],
            between: Between::OtherZones,
            zones,
            ..draw(0, Mode::Calm)
        };
        let nets: Vec<ContractNet> = (0..3).map(|_| case.net()).collect();
        Self {
            nodes: (0..3)
                .map(|it| nets[it].agent(&case.local(it), 0))
                .collect(),
            nets,
            case,
            now: 0,
            timers: Vec::new(),
            starts: Vec::new(),
            sent: Vec::new(),
        }
    }

    /// Gives a node an input, and delivers all messages that follow, as bytes.
    fn tell(&mut self, node: usize, input: Input<Message>) {
        let mut inputs = VecDeque::from([(node, input)]);
        while let Some((node, input)) = inputs.pop_front() {
            let net = &self.nets[node];
            let mut outbox = Outbox::default();
            net.step(&mut self.nodes[node], input, self.now, &mut outbox);
            for (job, event) in outbox.reports {
                if matches!(event, JobEvent::Started(_)) {
                    self.starts.push((job, node));
                }
            }
            let timers = outbox.timers.into_iter();
            self.timers.extend(timers.map(|(_, timer)| (node, timer)));
            for (position, message) in outbox.sent {
                let kind = net.topic(&message).kind;
                self.sent.push((kind, net.wire_bytes(&message)));
                let bytes = postcard::to_vec(&message).unwrap();
                let message = postcard::from_bytes(&bytes).unwrap();
                let to = self.case.neighbours(node)[position];
                let neighbour = self.case.neighbours(to).binary_search(&node).unwrap();
                inputs.push_back((to, Input::Message { neighbour, message }));
            }
        }
    }

    fn submit(&mut self, job: usize) {
        self.tell(0, Input::Submit(self.case.job(&self.nets[0], job)));
    }

    /// Lets the longest pause of a waiting job pass.
    fn retry(&mut self) {
        self.now += 2 * LEASE;
        for (node, timer) in std::mem::take(&mut self.timers) {
            self.tell(node, Input::Timer(timer));
        }
    }
}

#[test]
fn a_node_runs_a_job_of_a_kind_that_its_settings_do_not_have() {
    let mut path = Path::new(false, 3);
    for net in &mut path.nets[1..] {
        *net = ContractNet::new(Settings {
            kinds: Vec::new(),
            ..net.settings.clone()
        });
    }
    path.submit(0);
    assert_eq!(path.starts, [(0, 1)]);
}

#[test]
fn a_coordinator_learns_zones_from_bids_and_claims() {
    let mut path = Path::new(true, 3);
    path.submit(0);
    path.submit(1);
    // Best fit alone would put both on node 1.
    assert_eq!(path.starts, [(0, 1), (1, 2)]);
}

#[test]
fn a_job_waits_until_its_coordinator_is_told_that_its_rival_has_ended() {
    let mut path = Path::new(true, 1);
    path.submit(0);
    path.submit(1);
    // Time alone tells it nothing, and it does not give up.
    for _ in 0..100 {
        path.retry();
    }
    assert_eq!(path.starts, [(0, 1)]);
    path.tell(1, Input::TaskEnded { job: 0, task: 0 });
    path.retry();
    assert_eq!(path.starts, [(0, 1), (1, 1)]);
}

#[test]
fn conditions_between_jobs_cost_bytes_in_announcements_bids_and_awards() {
    let [plain, grouped] = [false, true].map(|is_grouped| {
        let mut path = Path::new(is_grouped, 3);
        path.submit(0);
        path.sent
    });
    assert_eq!(plain.len(), grouped.len());
    for ((kind, plain), (_, grouped)) in plain.into_iter().zip(grouped) {
        assert!(plain < grouped, "{kind:?}: {plain} and {grouped} bytes");
    }
}

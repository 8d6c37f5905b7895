//! Late awards, and late messages about quorum leases that were released. Random schedules hardly
//! ever have these orders.

use std::sync::Arc;

use huddle_model::job::Place;
use huddle_model::time::{MILLISECOND, Nanos};
use huddle_model::{Attributes, ContainerId};
use smallvec::SmallVec;

use super::case::{Case, LEASE, Mode, Spec, draw};
use crate::contract_net::packet::Award;
use crate::contract_net::worker::Worker;
use crate::contract_net::{
    Claim, Configuration, Content, ContractNet, ForMetrics, Job, LeaseDecision, LeaseReply,
    LeaseRequest, Message, Node, Packet, Phase, Revision, Route,
};
use crate::{Input, JobEvent, JobSpec, Outbox, Protocol, Running, TaskCommand};

/// One of two nodes. Node 0 is the only member of all quorums of a job that must never run twice.
struct Party(ContractNet, Node, Arc<Job>);

impl Party {
    fn new(node: usize) -> Self {
        let job = Spec {
            is_at_most_once: true,
            ..Spec::default()
        };
        let case = Case {
            edges: vec![(0, 1)],
            cores: vec![1, 1],
            jobs: vec![job],
            ..draw(0, Mode::Once)
        };
        let mut net = case.net();
        let member = ContainerId(0);
        let quorum = SmallVec::from([(member, SmallVec::from([0]))]);
        net.settings.quorums.insert(ContainerId(1), quorum);
        let node = net.agent(&case.local(node), 0);
        let job = net.job(&case.job(&net, 0), SmallVec::from([(member, 0)]));
        Self(net, node, job)
    }

    fn step(&mut self, ms: Nanos, input: Input<Message>) -> Outbox<Message> {
        let mut outbox = Outbox::default();
        self.0
            .step(&mut self.1, input, ms * MILLISECOND, &mut outbox);
        outbox
    }

    /// Hands the job to node 1.
    fn award(&self) -> Content {
        let node = ContainerId::at(1);
        let route = Some(SmallVec::from([0]));
        let held = SmallVec::new();
        let worker = Worker {
            node,
            incarnation: 0,
            route,
            tasks: SmallVec::from([0]),
            links: Vec::new(),
            paths: None,
            payment: None,
            deal: None,
            preempts: false,
            is_reserved: false,
            held,
            since: None,
            clock: None,
        };
        Content::Award(Box::new(Award {
            job: Arc::clone(&self.2),
            incarnation: 0,
            is_claimed: false,
            workers: SmallVec::from([worker]),
        }))
    }

    fn hear(&mut self, ms: Nanos, from: usize, version: u32, content: Content) -> Outbox<Message> {
        let packet = Packet {
            from: ContainerId::at(from),
            job: 0,
            version,
            kind: ForMetrics(content.kind()),
            content,
            route: Route::new(),
            back: Route::new(),
        };
        let message = Message::Packet(Box::new(packet));
        self.step(
            ms,
            Input::Message {
                neighbour: 0,
                message,
            },
        )
    }

    /// What it replies if a node asks for its lease.
    fn ask(
        &mut self,
        from: usize,
        sent: Nanos,
        store: Option<(Revision, Configuration)>,
    ) -> LeaseReply {
        let request = Content::RequestLease(Box::new(LeaseRequest { sent, store }));
        let outbox = self.hear(50, from, 0, request);
        match &outbox.sent[..] {
            [(_, Message::Packet(packet))] => match &packet.content {
                Content::LeaseReply(reply) => LeaseReply::clone(reply),
                other => panic!("{other:?}"),
            },
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn a_quorum_member_stores_nothing_that_was_sent_before_another_node_had_its_lease() {
    let stores = |is_interrupted: bool| {
        let mut member = Party::new(0);
        let revision = member.ask(1, 10, None).revision;
        if is_interrupted {
            member.hear(50, 1, 0, Content::ReleaseLease(20));
            member.ask(2, 30, None);
            member.hear(50, 2, 0, Content::ReleaseLease(40));
        }
        let reply = member.ask(1, 15, Some((revision, Configuration::default())));
        reply.configuration.is_some()
    };
    assert_eq!([false, true].map(stores), [true, false]);
}

#[test]
fn a_quorum_member_keeps_a_lease_that_was_requested_after_its_release() {
    let has_granted_another = |released_at: Nanos| {
        let mut member = Party::new(0);
        // The earlier question arrives last.
        for asked in [30, 10] {
            member.ask(1, asked, None);
        }
        member.hear(50, 1, 0, Content::ReleaseLease(released_at));
        member.ask(2, 60, None).decision == LeaseDecision::Granted
    };
    assert_eq!([20, 30].map(has_granted_another), [false, true]);
}

#[test]
fn a_job_does_not_start_with_a_lease_that_its_node_has_released() {
    let holder = &mut Party::new(1);
    let starts = |holder: &mut Party, ms, asked: Nanos| {
        let reply = Content::LeaseReply(Box::new(LeaseReply {
            sent: asked * MILLISECOND,
            decision: LeaseDecision::Granted,
            revision: (0, 0),
            configuration: None,
        }));
        let told = holder.hear(ms, 0, 0, reply).reports;
        told.iter()
            .any(|(_, event)| matches!(event, JobEvent::Started(_)))
    };

    holder.hear(10, 0, 4, holder.award());
    assert!(starts(holder, 20, 10));
    // The node is drained for a moment, and then gets the job again.
    for (ms, cores) in [(30, 0), (40, 1)] {
        let attributes = Attributes::from_iter([("cpu", cores.into())]);
        holder.step(ms, Input::AttributesChanged(attributes));
    }
    holder.hear(50, 0, 20, holder.award());
    assert!(!starts(holder, 60, 10) && starts(holder, 70, 50));
}

#[test]
fn a_copy_of_an_award_that_comes_many_leases_later_is_refused() {
    let is_taken = |outbox: Outbox<Message>| {
        let mut events = outbox.reports.iter();
        events.any(|(_, event)| matches!(event, JobEvent::Pending))
    };
    let node = &mut Party::new(1);
    assert!(is_taken(node.hear(10, 0, 4, node.award())));
    // Another node runs the job after all.
    let other = Claim::new(
        &node.2,
        7,
        Phase::Running,
        ContainerId(0),
        &node.1.own.labels,
    );
    node.hear(20, 0, 7, Content::Accepted(other));

    let late = 100 * LEASE / MILLISECOND;
    // A new award makes the node forget old ones, if it ever does.
    assert!(is_taken(node.hear(late, 0, 10, node.award())));
    let other = Claim::new(
        &node.2,
        13,
        Phase::Running,
        ContainerId(0),
        &node.1.own.labels,
    );
    node.hear(late + 10, 0, 13, Content::Accepted(other));
    assert!(!is_taken(node.hear(late + 20, 0, 4, node.award())));
}

#[test]
fn a_job_that_runs_from_the_start_stops_without_grants_before_a_claim_could_start_another_copy() {
    let holder = &mut Party::new(1);
    let running = Running {
        place: Place {
            node: ContainerId(1),
            held: SmallVec::new(),
        },
        attributes: Attributes::default(),
    };
    let spec = JobSpec {
        id: 0,
        kind: Arc::clone(&holder.2.kind),
        kind_id: 0,
        estimate: None,
        worth: None,
        lifetime: None,
        start_by: None,
        entry: ContainerId(0),
        home: ContainerId(0),
        ends: crate::Ends::Never,
        running: Some(running),
    };
    let mut timers = holder.step(0, Input::Submit(Arc::new(spec))).timers;
    let stops_at = loop {
        let (at, timer) = timers.pop().expect("it asks for a quorum");
        let outbox = holder.step(at / MILLISECOND, Input::Timer(timer));
        if outbox.tasks.contains(&(TaskCommand::Stop, 0, 0)) {
            break at;
        }
        timers.extend(
            outbox
                .timers
                .into_iter()
                .map(|(delay, timer)| (at + delay, timer)),
        );
    };
    assert!((LEASE / 8..LEASE / 4).contains(&stops_at), "{stops_at}");
}

//! Timers that are due just when something else happens.

use huddle_model::ContainerId;
use huddle_model::time::Nanos;

use super::case::{Case, Mode, Spec, draw};
use crate::contract_net::{AuctionId, ContractNet, ForMetrics, Message, Node};
use crate::{Input, JobEvent, Outbox, Protocol};

/// The first of two nodes, which has the only core, and a job for it.
fn first_of_two() -> (Case, ContractNet, Node) {
    let job = Spec::default();
    let case = Case {
        edges: vec![(0, 1)],
        cores: vec![1, 0],
        jobs: vec![job],
        loss: 0,
        ..draw(0, Mode::Mixed)
    };
    let net = case.net();
    let node = net.agent(&case.local(0), 0);
    (case, net, node)
}

fn step(net: &ContractNet, node: &mut Node, now: Nanos, input: Input<Message>) -> Outbox<Message> {
    let mut outbox = Outbox::default();
    net.step(node, input, now, &mut outbox);
    outbox
}

#[test]
fn a_message_that_arrives_just_when_a_heartbeat_is_due_does_not_put_it_off() {
    let (_, net, mut node) = first_of_two();
    let (due, timer) = step(&net, &mut node, 0, Input::Start).timers[0];
    let message = Message::Answer {
        is_partial: false,
        auction: AuctionId {
            job: 0,
            by: ContainerId(1),
            number: 0,
        },
        hops: 0,
        bids: Box::default(),
        is_repeated: ForMetrics(false),
    };
    let neighbour = 0;
    step(&net, &mut node, due, Input::Message { neighbour, message });
    let sent = step(&net, &mut node, due, Input::Timer(timer)).sent;
    assert!(matches!(sent[..], [(0, Message::Heartbeat(_))]));
}

#[test]
fn an_auction_that_ends_when_its_node_goes_on_after_a_pause_starts_no_job() {
    let (case, net, mut node) = first_of_two();
    step(&net, &mut node, 0, Input::Start);
    let timers = step(&net, &mut node, 0, Input::Submit(case.job(&net, 0))).timers;
    // The neighbour is silent, and has been asked for the last time when the pause begins.
    let (due, timer) = timers[0];
    step(&net, &mut node, due, Input::Timer(timer));
    let reports = step(&net, &mut node, 2 * due, Input::Resumed).reports;
    let mut events = reports.iter();
    assert!(!events.any(|(_, event)| matches!(event, JobEvent::Started(_))));
}

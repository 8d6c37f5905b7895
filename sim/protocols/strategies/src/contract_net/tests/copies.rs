//! How many copies of a packet cross a link that loses messages.

use huddle_model::ContainerId;
use huddle_model::event::{EventKind, MessageKind};
use huddle_model::time::Nanos;

use super::case::{Case, Mode, draw};
use crate::contract_net::{Content, ForMetrics, Message, Packet, Route};
use crate::{Effects, Input, JobEvent, JobId, Protocol, Timer};

/// A link that keeps what is sent over it.
struct Link {
    busy_until: Nanos,
    sent: Vec<Message>,
}

impl Effects<Message> for Link {
    fn send(&mut self, _: usize, message: Message) {
        self.sent.push(message);
    }

    fn busy_until(&self, _: usize) -> Nanos {
        self.busy_until
    }

    fn wake_after(&mut self, _: Nanos, _: Timer) {}
    fn start_task(&mut self, _: JobId, _: u16) {}
    fn stop_task(&mut self, _: JobId, _: u16) {}
    fn note(&mut self, _: EventKind) {}
    fn report(&mut self, _: JobId, _: JobEvent) {}
}

/// What a node passes on of a packet whose route has ten hops, on links that lose 20%.
fn passed_on(is_reliable: bool, busy_until: Nanos) -> Vec<MessageKind> {
    let case = Case {
        loss: 20,
        is_reliable,
        ..draw(0, Mode::Mixed)
    };
    let net = case.net();
    let packet = Packet {
        from: ContainerId(1),
        job: 0,
        version: 1,
        content: Content::Release,
        route: smallvec::SmallVec::from_elem(0, 9),
        back: Route::new(),
        kind: ForMetrics(MessageKind::Release),
    };
    let input = Input::Message {
        neighbour: 0,
        message: Message::Packet(Box::new(packet)),
    };
    let mut link = Link {
        busy_until,
        sent: Vec::new(),
    };
    net.step(&mut net.agent(&case.local(0), 0), input, 0, &mut link);
    link.sent.iter().map(|it| net.topic(it).kind).collect()
}

#[test]
fn spare_copies_cross_only_a_free_link_and_count_as_retransmissions() {
    use MessageKind::{Release, Retransmission};
    assert_eq!(
        passed_on(true, 0),
        [Release, Retransmission, Retransmission]
    );
    assert_eq!(passed_on(true, 1), [Release]);
    assert_eq!(passed_on(false, 0), [Release]);
}

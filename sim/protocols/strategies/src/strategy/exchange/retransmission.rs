//! Delivers each message once, also under the raw transport: it is numbered, and repeated until it is
//! acknowledged. Messages may still overtake each other. Where nothing can be lost, as under the
//! reliable transport, they are only passed on.

use std::collections::VecDeque;
use std::sync::Arc;

use huddle_model::route::RouteObjective;
use huddle_model::time::Nanos;
use serde::{Deserialize, Serialize};

use super::message::Message;
use crate::resilient::Received;
use crate::wire::{AMOUNT, HEADER};

/// The most messages that are repeated at once on one link.
const MAX_REPEATED: usize = 16;

/// After so many attempts in a row, the pauses grow: the neighbour is probably gone.
const QUICK_ATTEMPTS: u32 = 20;

/// They double at most so often.
const MAX_DOUBLINGS: u32 = 4;

/// A message of `exchange` on its link, or an acknowledgement alone.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Packet {
    /// From 1 on its link; 0 if it need not be acknowledged.
    number: u32,
    /// What the sender has received on this link.
    received: Received,
    pub(super) is_repeated: bool,
    pub(super) message: Option<Arc<Message>>,
}

impl Packet {
    /// The header has both numbers. Only gaps in what was received take more.
    pub(super) fn bytes(&self, objective: RouteObjective) -> usize {
        let gaps = if self.received.beyond == 0 { 0 } else { AMOUNT };
        let message = self.message.as_ref();
        HEADER + gaps + message.map_or(0, |message| message.bytes(objective))
    }
}

/// One end of a link.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Channel {
    sent: u32,
    received: Received,
    owes_acknowledgement: bool,
    unacknowledged: VecDeque<Unacknowledged>,
    /// Retransmissions since the neighbour was last heard.
    attempts: u32,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Unacknowledged {
    number: u32,
    message: Arc<Message>,
    due: Nanos,
}

impl Channel {
    /// The packet for a new message. `due` is when to repeat it, if it can be lost.
    pub fn send(&mut self, message: Message, due: Option<Nanos>) -> Packet {
        let message = Arc::new(message);
        let mut number = 0;
        if let Some(due) = due {
            self.sent += 1;
            number = self.sent;
            self.unacknowledged.push_back(Unacknowledged {
                number,
                message: Arc::clone(&message),
                due,
            });
        }
        self.packet(number, Some(message))
    }

    /// The message in a packet, unless it has arrived before.
    pub fn receive(&mut self, packet: Packet) -> Option<Arc<Message>> {
        self.attempts = 0;
        self.unacknowledged
            .retain(|sent| !packet.received.contains(sent.number));
        if packet.number > 0 {
            self.owes_acknowledgement = true;
            if !self.received.insert(packet.number) {
                return None;
            }
        }
        packet.message
    }

    pub fn owes_acknowledgement(&self) -> bool {
        self.owes_acknowledgement
    }

    /// A packet that only acknowledges.
    pub fn acknowledge(&mut self) -> Packet {
        self.packet(0, None)
    }

    /// When the next message must be repeated.
    pub fn due(&self) -> Option<Nanos> {
        let oldest = self.unacknowledged.iter().take(MAX_REPEATED);
        oldest.map(|sent| sent.due).min()
    }

    /// Repeats nothing before this time.
    pub fn postpone(&mut self, until: Nanos) {
        for sent in &mut self.unacknowledged {
            sent.due = sent.due.max(until);
        }
    }

    /// Repeats what is overdue at `now`, and waits for `timeout` again.
    pub fn repeat(&mut self, now: Nanos, timeout: Nanos) -> Vec<Packet> {
        let doublings = self.attempts.saturating_sub(QUICK_ATTEMPTS);
        let pause = timeout.saturating_mul(1 << doublings.min(MAX_DOUBLINGS));
        let mut overdue = Vec::new();
        for sent in self.unacknowledged.iter_mut().take(MAX_REPEATED) {
            if sent.due <= now {
                sent.due = now.saturating_add(pause);
                overdue.push(sent.clone());
            }
        }
        self.attempts += u32::from(!overdue.is_empty());
        let repeated = overdue.into_iter().map(|sent| Packet {
            is_repeated: true,
            ..self.packet(sent.number, Some(sent.message))
        });
        repeated.collect()
    }

    fn packet(&mut self, number: u32, message: Option<Arc<Message>>) -> Packet {
        self.owes_acknowledgement = false;
        Packet {
            number,
            received: self.received,
            is_repeated: false,
            message,
        }
    }
}

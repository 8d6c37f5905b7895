//! A node's links: what each neighbour lacks, and the letters that wait to go there.

use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, RequestId};
use serde::{Deserialize, Serialize};

use super::ledger::{Entry, Ledger};
use super::message::{Greeting, Letter, Message};
use super::retransmission::{Channel, Packet};
use crate::{Effects, Timer};

/// The timer after which messages are repeated.
pub const RETRANSMIT: Timer = Timer(2);

/// All links of one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Links {
    greeting: Arc<Greeting>,
    /// In the order of [`Local::links`].
    pub all: Vec<Link>,
    /// When an acknowledgement is overdue; `None` if nothing is lost.
    timeout: Option<Nanos>,
    retransmit_at: Option<Nanos>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Link {
    pub is_greeted: bool,
    /// The tasks whose claim or release the neighbour may lack.
    pub unsent: BTreeSet<RequestId>,
    /// They leave at the end of the step.
    letters: Vec<Letter>,
    channel: Channel,
}

impl Link {
    fn has_news(&self) -> bool {
        !self.is_greeted || !self.unsent.is_empty()
    }
}

impl Links {
    pub fn new(local: &Local, is_robot: bool, timeout: Option<Nanos>) -> Self {
        let neighbours = local.links.iter().map(|link| link.neighbour).collect();
        Self {
            greeting: Arc::new(Greeting {
                is_robot,
                neighbours,
            }),
            all: vec![Link::default(); local.links.len()],
            timeout,
            retransmit_at: None,
        }
    }

    /// The node at the far end of a link.
    pub fn neighbour(&self, link: usize) -> ContainerId {
        self.greeting.neighbours[link]
    }

    /// The link to a node, if that is a neighbour.
    pub fn find(&self, node: ContainerId) -> Option<usize> {
        self.greeting.neighbours.binary_search(&node).ok()
    }

    /// Whether a neighbour lacks anything, or waits for an acknowledgement.
    pub fn have_news(&self) -> bool {
        let mut links = self.all.iter();
        links.any(|link| link.has_news() || link.channel.owes_acknowledgement())
    }

    /// Notes that neighbours must learn of a claim or a release.
    pub fn spread(&mut self, task: RequestId, entry: Entry) {
        for link in &mut self.all {
            link.unsent.insert(task);
        }
        // The author of a claim knows it.
        if let Some(link) = entry.claim.and_then(|claim| self.find(claim.author())) {
            self.all[link].unsent.remove(&task);
        }
    }

    pub fn post(&mut self, link: usize, letter: Letter) {
        self.all[link].letters.push(letter);
    }

    /// The message in a packet, unless it has arrived before.
    pub fn receive(&mut self, link: usize, packet: Packet) -> Option<Arc<Message>> {
        self.all[link].channel.receive(packet)
    }

    /// Sends the letters, each with all else that is due on its link. If it `flushes`, it also
    /// serves the other links.
    pub fn send(
        &mut self,
        ledger: &Ledger,
        flushes: bool,
        now: Nanos,
        effects: &mut impl Effects<Packet>,
    ) {
        let due = self.timeout.map(|timeout| now.saturating_add(timeout));
        for (position, link) in self.all.iter_mut().enumerate() {
            if !link.letters.is_empty() || flushes && link.has_news() {
                let was_greeted = std::mem::replace(&mut link.is_greeted, true);
                let unsent = std::mem::take(&mut link.unsent).into_iter();
                let message = Message {
                    greeting: (!was_greeted).then(|| Arc::clone(&self.greeting)),
                    entries: unsent.map(|task| (task, ledger.of(task))).collect(),
                    letters: std::mem::take(&mut link.letters),
                };
                effects.send(position, link.channel.send(message, due));
            } else if flushes && link.channel.owes_acknowledgement() {
                effects.send(position, link.channel.acknowledge());
            }
        }

        if let Some(due) = self.all.iter().filter_map(|it| it.channel.due()).min()
            && self.retransmit_at.is_none_or(|at| due < at)
        {
            self.retransmit_at = Some(due);
            effects.wake_after(due.saturating_sub(now), RETRANSMIT);
        }
    }

    /// Repeats the messages that are overdue.
    pub fn retransmit(&mut self, now: Nanos, effects: &mut impl Effects<Packet>) {
        self.retransmit_at.take_if(|at| *at <= now);
        let timeout = self.timeout.unwrap_or(0);
        for (position, link) in self.all.iter_mut().enumerate() {
            let busy_until = effects.busy_until(position);
            if busy_until > now {
                // What is still leaving cannot have been acknowledged.
                link.channel.postpone(busy_until.saturating_add(timeout));
            }
            for packet in link.channel.repeat(now, timeout) {
                effects.send(position, packet);
            }
        }
    }
}

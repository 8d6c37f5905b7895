//! What became of each message of a mission, from the events of its run.

use std::collections::VecDeque;
use std::io;

use huddle_problem::event::{Event, EventKind, Observer};
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;

use crate::FacetObserver;

/// Later messages are not kept.
const MAX_MESSAGES: usize = 5_000_000;

/// A message that has arrived, or would have.
#[derive(Clone, Copy, Debug)]
pub struct Message {
    /// The number of its transmission.
    pub transmission: u32,
    pub sent: Nanos,
    /// When it was delivered, or lost.
    pub at: Nanos,
    pub fate: Fate,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    Delivered,
    /// Another frame on the shared channel destroyed it.
    Collided,
    /// It was lost in any other way.
    Lost,
}

/// The messages of one directed link.
#[derive(Debug, Default)]
struct Link {
    /// In the order of their arrivals.
    messages: Vec<Message>,
    /// When each was sent that is still on its way, and the number of its transmission.
    in_flight: VecDeque<(Nanos, u32)>,
}

/// The section of an outcome.
#[derive(Debug, Default)]
pub struct Messages {
    /// By sender and receiver.
    links: FxHashMap<[ContainerId; 2], Link>,
    kept: usize,
    /// From when messages are missing, if there were too many.
    pub missing_from: Option<Nanos>,
}

impl Messages {
    /// Those from one node to another, in the order of their arrivals.
    pub fn between(&self, from: ContainerId, to: ContainerId) -> &[Message] {
        let link = self.links.get(&[from, to]);
        link.map_or(&[], |link| &link.messages)
    }

    /// When each delivered message has arrived, with its sender and its receiver, in any order.
    pub fn deliveries(&self) -> impl Iterator<Item = (Nanos, [ContainerId; 2])> {
        self.links.iter().flat_map(|(ends, link)| {
            let delivered = link.messages.iter().filter(|it| it.fate == Fate::Delivered);
            delivered.map(|it| (it.at, *ends))
        })
    }

    fn arrive(&mut self, ends: [ContainerId; 2], at: Nanos, transmission: u32, fate: Fate) {
        if self.kept == MAX_MESSAGES {
            self.missing_from = Some(at);
            return;
        }
        let link = self.links.entry(ends).or_default();
        let position = link
            .in_flight
            .iter()
            .position(|(_, number)| *number == transmission);
        let departure = position.and_then(|position| link.in_flight.remove(position));
        let sent = departure.map_or(at, |(sent, _)| sent);
        link.messages.push(Message {
            transmission,
            sent,
            at,
            fate,
        });
        self.kept += 1;
    }
}

impl Observer for Messages {
    fn observe(&mut self, &Event { at, node, kind }: &Event) -> io::Result<()> {
        let Some(number) = kind.transmission().filter(|_| self.missing_from.is_none()) else {
            return Ok(());
        };
        match kind {
            EventKind::Sent { to, .. } | EventKind::Duplicated { to, .. } => {
                let link = self.links.entry([node, to]).or_default();
                link.in_flight.push_back((at, number));
            }
            EventKind::Delivered { from, .. } => {
                self.arrive([from, node], at, number, Fate::Delivered);
            }
            EventKind::Lost {
                to, is_collision, ..
            } => {
                let fate = if is_collision {
                    Fate::Collided
                } else {
                    Fate::Lost
                };
                self.arrive([node, to], at, number, fate);
            }
            _ => {}
        }
        Ok(())
    }
}

impl FacetObserver for Messages {
    fn finish(self: Box<Self>, outcome: &mut Outcome) {
        outcome.sections.insert(*self);
    }
}

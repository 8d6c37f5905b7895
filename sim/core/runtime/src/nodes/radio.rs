//! Transmissions, in a run with a [world](crate::world).
//!
//! ```text
//!            ╭─ links of their own ─────────────────────────────╮
//! message ───┤                                                  ├─▶ latency, loss ──▶ receivers
//!            ╰─ a frame: the world's queue ──▶ began ──▶ ended ─╯
//! ```

use huddle_problem::event::EventKind;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_protocol::Protocol;

use super::links::Envelope;
use super::{Driven, NodeEffects, Nodes};
use crate::environment::Environment;
use crate::world::{AirEvent, Departure, Frame, Reception, SharedWorld, Transmission};

impl<S: Protocol> Nodes<S> {
    /// Reports the frames that have gone on the air, and gives those that have ended to their links.
    /// A run with a channel has all its nodes here.
    pub(super) fn follow_channel(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        now: Nanos,
    ) {
        let (Some(shared), Some(_)) = (
            &environment.world,
            environment.plan.network.impairment.channel,
        ) else {
            return;
        };
        let events = shared.world.lock().take_air_events();
        for event in events {
            let sender = match &event {
                AirEvent::Began { transmission, .. } => transmission.sender,
                AirEvent::Ended { frame, .. } => frame.transmission.sender,
            };
            let key = environment.own_key(now, sender);
            let (_, mut effects) = self.effects(protocol.protocol, environment, key);
            match event {
                AirEvent::Began {
                    transmission,
                    receivers,
                } => {
                    let Transmission {
                        number,
                        bytes,
                        topic,
                        ..
                    } = transmission;
                    for to in receivers {
                        effects.report_sent(to, topic, bytes, Some(number));
                    }
                }
                AirEvent::Ended {
                    frame,
                    began,
                    receptions,
                } => {
                    effects.end_frame(&frame, began, &receptions);
                }
            }
        }
    }
}

impl<S: Protocol> NodeEffects<'_, S> {
    /// Sends one transmission to some neighbours. `to` is the only one, unless it is a broadcast.
    pub(super) fn transmit(
        &mut self,
        shared: &SharedWorld,
        to: Option<ContainerId>,
        neighbours: &[usize],
        message: S::Message,
    ) {
        let number = shared.next_transmission();
        let envelope = Envelope {
            transmission: Some(number),
            ..self.envelope(&message)
        };
        let transmission = Transmission {
            number,
            sender: self.node,
            queued_at: self.now,
            bytes: envelope.bytes,
            topic: envelope.topic,
        };
        if self.environment.plan.network.impairment.channel.is_some() {
            return shared.world.lock().transmit(Frame {
                transmission,
                to,
                hops: envelope.hops,
                message: Box::new(message),
            });
        }

        let mut departures = Vec::with_capacity(neighbours.len());
        for neighbour in neighbours {
            let link = self.state.first_link + *neighbour as u32;
            let begins = self.links.busy_until(link).max(self.now);
            self.send_on(link, envelope, message.clone());
            departures.push(Departure {
                begins,
                ends: self.links.busy_until(link).max(self.now),
                is_stranded: self.links.is_stranded(self.environment, link, self.now),
            });
        }
        shared
            .world
            .lock()
            .note_transmission(transmission, departures);
    }

    /// A frame of this node has ended.
    fn end_frame(&mut self, frame: &Frame, began: Nanos, receptions: &[(ContainerId, Reception)]) {
        let Transmission {
            number,
            bytes,
            topic,
            ..
        } = frame.transmission;
        let message: &S::Message = frame
            .message
            .downcast_ref()
            .expect("the engine made this frame");
        let envelope = Envelope {
            topic,
            bytes,
            hops: frame.hops,
            transmission: Some(number),
            sent_at: began,
        };
        let container = self.environment.container();
        for &(to, reception) in receptions {
            if reception == Reception::Intact {
                let id = container
                    .link(self.node, to)
                    .expect("a receiver is linked to the sender");
                let link = self.state.first_link + (id - container.links(self.node).start);
                self.carry(link, envelope, message.clone());
                continue;
            }
            self.report.traffic.lose(topic.kind);
            self.report.mark_message(self.now, topic.kind);
            let lost = EventKind::Lost {
                to,
                bytes,
                kind: topic.kind,
                transmission: Some(number),
                is_collision: reception == Reception::Collided,
            };
            self.report
                .note(self.environment, self.now, self.node, lost);
        }
    }
}

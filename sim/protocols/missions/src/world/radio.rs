//! What the radios of a mission send: on a link for each pair of robots, or on one shared
//! [channel](super::medium). Only what has left its queue counts as sent.

use std::collections::VecDeque;

use huddle_model::ContainerId;
use huddle_model::time::Nanos;
use huddle_runtime::Traffic;
use huddle_runtime::world::{Departure, Transmission};

use super::MissionWorld;
use super::medium::{Audience, Listener, Medium};
use crate::log::RadioLog;

/// Follows the transmissions on links. The engine counts a message when it is queued.
#[derive(Default)]
pub struct LinkQueues {
    /// The transmissions that are not counted yet, the oldest first.
    waiting: VecDeque<(Transmission, Vec<Departure>)>,
    log: RadioLog,
    /// What the engine has counted too much.
    excess: Traffic,
}

impl LinkQueues {
    pub fn new(nodes: usize) -> Self {
        Self {
            log: RadioLog::new(nodes),
            ..Self::default()
        }
    }

    pub fn enter(&mut self, transmission: Transmission, departures: Vec<Departure>) {
        let now = transmission.queued_at;
        self.waiting.push_back((transmission, departures));
        let is_over =
            |(_, departures): &mut (_, Vec<Departure>)| departures.iter().all(|it| it.ends <= now);
        while let Some((transmission, departures)) = self.waiting.pop_front_if(is_over) {
            self.count(transmission, &departures, now);
        }
    }

    /// What has left by the end of a mission. The rest is taken out of the engine's counts.
    pub fn finish(mut self, end: Nanos, traffic: &mut Traffic) -> RadioLog {
        while let Some((transmission, departures)) = self.waiting.pop_front() {
            // On live actors, a robot can be a little ahead of the world.
            self.count(transmission, &departures, end.max(transmission.queued_at));
        }
        traffic.sent = traffic.sent.saturating_sub(self.excess.sent);
        traffic.bytes = traffic.bytes.saturating_sub(self.excess.bytes);
        self.log
    }

    fn count(&mut self, transmission: Transmission, departures: &[Departure], until: Nanos) {
        let bytes = u64::from(transmission.bytes);
        let mut has_left = false;
        for departure in departures {
            if departure.ends > until {
                self.excess.sent += 1;
                self.excess.bytes += bytes;
            } else if departure.is_stranded {
                // It remains a message, since it is reported as lost.
                self.excess.bytes += bytes;
            } else {
                has_left = true;
            }
            self.log
                .note_delay(departure.ends.min(until) - transmission.queued_at);
        }
        if has_left {
            self.log.count(transmission);
        } else {
            self.log.unsent_bytes += bytes;
        }
    }
}

impl MissionWorld {
    /// Acts on the shared channel, if there is one, and tells the robots whose queues that changes.
    pub(super) fn use_medium(&mut self, act: impl FnOnce(&mut Medium, Audience)) {
        let Some(medium) = &mut self.medium else {
            return;
        };
        let container = &self.briefing.instance.container;
        let audience = |sender: ContainerId| {
            let mut listeners = Vec::new();
            for link in container.links(sender) {
                let node = container.target(link);
                if self.linked.contains(link as usize) && self.bodies[node.index()].is_up {
                    let hears = self.faults.carries(container, link, self.now);
                    listeners.push(Listener { node, hears });
                }
            }
            listeners
        };
        act(medium, &audience);
        for node in medium.take_changed() {
            self.notify(node);
        }
    }

    /// Enters what the radios have sent until now into the log, and corrects the engine's counts.
    pub(super) fn close_radio_log(&mut self, traffic: &mut Traffic) {
        let radio = match self.medium.take() {
            Some(medium) => {
                let (radio, channel) = medium.finish(self.now);
                self.log.channel = Some(channel);
                radio
            }
            None => std::mem::take(&mut self.link_queues).finish(self.now, traffic),
        };
        self.log.transmissions = radio.transmissions_by_node.iter().sum();
        self.log.radio = radio;
    }
}

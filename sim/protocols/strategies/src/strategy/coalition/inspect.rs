//! Describes states and messages for the model checker, and summarises messages for people.
//!
//! A node never returns to a set that it held before: the highest bids only rise; while they stay,
//! ceilings only rise; while both stay, the set only grows. A link remembers two fingerprints, and
//! both belong to sets that the node held or merged. So it only matters whether they are the node's
//! present set.
//!
//! If no bundle has a ceiling, selection is a *join*, and more follows. Later messages of a node
//! contain everything in its earlier ones. So a message without news will never have any. It has no
//! effect, now or later, unless it tells a node that was about to gossip that its neighbour knows
//! already. A message with news is described by the set that results from merging it, and by
//! whether the sender held exactly this set. Message numbers do not matter, since they only tell a
//! neighbour that fell behind from one whose message was overtaken.
//!
//! That holds while sets are sent whole. A difference waits for the message before it, so where sets
//! can be large enough for that, messages are described in full. So they are where nodes gather bids
//! first, since even a message without news then has an effect.

use huddle_model::ContainerId;
use huddle_model::order::OrderItems;

use super::channel::{Backlog, Channel};
use super::gathering::Phase;
use super::{Coalition, CoalitionAgent, CoalitionMessage, Retained};
use crate::{Description, DutchClock, Inspect};

impl Inspect for Coalition {
    fn dutch_clock(&self) -> Option<DutchClock> {
        self.clock
    }

    /// Describes everything except the node's own bids, which never change. This also works with
    /// a Dutch clock: whatever its duration, any node may be the first that it reaches.
    fn describe(&self, node: ContainerId, agent: &CoalitionAgent, state: &mut Description) -> bool {
        state.words([agent.has_flushed, agent.started, agent.flush_pending]);
        state.words([agent.bids_made, agent.scheduled_bid.unwrap_or(u32::MAX)]);
        if self.gather_hops > 0 {
            state.word(agent.gathering.is_some().into());
        }
        if let Some(gathering) = &agent.gathering {
            gathering.describe(state);
        }
        describe_set(agent.retained(), state);
        let present = agent.retained().fingerprint();
        state.aside(agent.told.fingerprint());
        for (position, channel) in agent.channels.iter().enumerate() {
            let link = &channel.link;
            link.set_aside(state);
            if self.is_join() {
                state.word(u64::from(link.needs_sync(present)));
            } else {
                state.words([link.last_received() == present, link.last_sent() == present]);
                link.describe(node, channel.neighbour, state);
            }
            if self.sends_differences {
                self.describe_backlog((node, agent), position, state);
            }
        }
        // The messages of the inbox are merged at once, so their order does not matter.
        for (neighbour, message) in agent
            .inbox
            .iter()
            .ordered_by_key(|(from, message)| (*from, message.header.sequence))
        {
            state.word(*neighbour as u64);
            self.describe_message((node, agent), *neighbour, message, state);
        }
        true
    }

    fn describe_message(
        &self,
        (node, receiver): (ContainerId, &CoalitionAgent),
        neighbour: usize,
        message: &CoalitionMessage,
        state: &mut Description,
    ) {
        if self.describe_phase(message, state) == Phase::Probe {
            return;
        }
        message.header.set_aside(state);
        if self.is_join() {
            let all = [
                message.retained.ids(),
                receiver.retained().ids(),
                receiver.own_bids(&self.problem).to_vec(),
            ];
            let merged = Retained::select(&self.problem, all.concat()).fingerprint();
            state.words([merged, u64::from(merged == message.retained.fingerprint())]);
        } else {
            let Channel {
                link,
                neighbour: sender,
                ..
            } = &receiver.channels[neighbour];
            describe_set(&message.retained, state);
            link.describe_header(node, *sender, message.header, state);
            self.describe_difference((*sender, node), message, state);
        }
    }

    /// Message numbers only matter if selection is not a join.
    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        message: &CoalitionMessage,
        state: &mut Description,
    ) {
        if self.describe_phase(message, state) == Phase::Probe {
            return;
        }
        describe_set(&message.retained, state);
        message.header.set_aside(state);
        if !self.is_join() {
            message.header.describe(link, state);
            self.describe_difference(link, message, state);
        }
    }

    fn is_spent(
        &self,
        receiver: &CoalitionAgent,
        neighbour: usize,
        message: &CoalitionMessage,
    ) -> bool {
        if !receiver.started || receiver.gathering.is_some() {
            return false;
        }
        let channel = &receiver.channels[neighbour];
        if message.phase == Phase::Probe || channel.is_outdated(message) {
            return true;
        }
        let held = receiver.retained();
        let said = &message.retained;
        // A message without news still has an effect if it saves the receiver from sending.
        let may_silence_link =
            said.fingerprint() == held.fingerprint() && channel.link.needs_sync(held.fingerprint());
        self.is_join() && !may_silence_link && !held.admits_some_of(&self.problem, said)
    }
}

impl Coalition {
    /// Whether selection is a join, that is, no bundle has a ceiling, and every message is gossip
    /// that can be read.
    fn is_join(&self) -> bool {
        !self.has_ceilings && !self.sends_differences && self.gather_hops == 0
    }

    /// Describes the phase of a message if there are several, and returns it.
    fn describe_phase(&self, message: &CoalitionMessage, state: &mut Description) -> Phase {
        if self.gather_hops > 0 {
            state.word(message.phase as u64);
        }
        message.phase
    }

    /// What a message from the first node to the second waits for, and what it asks for.
    fn describe_difference(
        &self,
        link: (ContainerId, ContainerId),
        message: &CoalitionMessage,
        state: &mut Description,
    ) {
        state.aside(message.carried_bytes.into());
        state.word(message.wanted.map_or(0, u64::from));
        state.word(message.is_difference.into());
        if message.is_difference {
            message.header.describe_predecessor(link, state);
        }
    }

    /// The messages of a neighbour that wait, and what is owed to it. No link is ever busy in a check.
    fn describe_backlog(
        &self,
        (node, agent): (ContainerId, &CoalitionAgent),
        neighbour: usize,
        state: &mut Description,
    ) {
        let none = Backlog::default();
        let backlog = agent.channels[neighbour].backlog().unwrap_or(&none);
        let is_wanted = backlog.wanted == Some(agent.retained().fingerprint());
        state.words([
            backlog.is_overdue,
            backlog.must_ask,
            is_wanted,
            is_wanted && backlog.must_repair,
        ]);
        state.word(backlog.early.len() as u64);
        for message in &backlog.early {
            self.describe_message((node, agent), neighbour, message, state);
        }
    }
}

/// A set and its ceilings, which decide about further bids.
fn describe_set(set: &Retained, state: &mut Description) {
    state.word(set.fingerprint());
    for (_, total) in set.ceilings() {
        state.word(total.credits.micros() as u64);
        state.words(total.nodes.0.iter().map(|node| node.0));
    }
}

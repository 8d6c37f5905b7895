//! Writes down states and messages so that exhaustive exploration can compare them, and messages in
//! words.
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

use huddle_problem::event::{MessageKind, Topic};
use huddle_problem::model::ContainerId;
use itertools::Itertools;

use super::ceiling::CeilingRule;
use super::{Coalition, CoalitionAgent, CoalitionMessage, Retained};
use crate::{Description, DutchClock, Inspect};

impl Inspect for Coalition {
    /// Writes down everything except the node's own bids, which never change. This also works with
    /// a Dutch clock: whatever its duration, any node may be the first that it reaches.
    fn describe(&self, node: ContainerId, agent: &CoalitionAgent, state: &mut Description) -> bool {
        state.words([agent.has_gossiped, agent.started, agent.flush_pending]);
        state.words([agent.announced, agent.awaited]);
        describe_set(agent.retained(), state);
        let present = agent.retained().fingerprint();
        for (link, neighbour) in agent
            .links
            .iter()
            .zip(self.problem.instance().container.neighbours(node))
        {
            link.set_aside(state);
            if self.is_join() {
                state.word(u64::from(link.is_restless(present)));
            } else {
                state.words([link.heard() == present, link.told() == present]);
                link.describe(node, *neighbour, state);
            }
        }
        // Unread messages are merged at once, so their order does not matter.
        for (neighbour, message) in agent
            .unread
            .iter()
            .sorted_by_key(|(from, message)| (*from, message.stamp.number))
        {
            state.word(u64::from(*neighbour));
            self.describe_message((node, agent), *neighbour as usize, message, state);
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
        message.stamp.set_aside(state);
        if self.is_join() {
            let all = [
                message.retained.ids(),
                receiver.retained().ids(),
                receiver.announced_bids(&self.problem),
            ];
            let merged = Retained::select(&self.problem, all.concat()).fingerprint();
            state.words([merged, u64::from(merged == message.retained.fingerprint())]);
        } else {
            let sender = self.problem.instance().container.neighbours(node)[neighbour];
            describe_set(&message.retained, state);
            receiver.links[neighbour].describe_stamp(node, sender, message.stamp, state);
        }
    }

    /// Message numbers only matter if selection is not a join.
    fn describe_content(
        &self,
        way: (ContainerId, ContainerId),
        message: &CoalitionMessage,
        state: &mut Description,
    ) {
        describe_set(&message.retained, state);
        message.stamp.set_aside(state);
        if !self.is_join() {
            message.stamp.describe(way, state);
        }
    }

    fn is_spent(
        &self,
        receiver: &CoalitionAgent,
        neighbour: usize,
        message: &CoalitionMessage,
    ) -> bool {
        let held = receiver.retained();
        let said = &message.retained;
        let may_calm = said.fingerprint() == held.fingerprint()
            && receiver.links[neighbour].is_restless(held.fingerprint());
        receiver.started && self.is_join() && !may_calm && !held.admits_some_of(&self.problem, said)
    }

    fn topic(&self, message: &CoalitionMessage) -> Topic {
        // The bids are in the order of their items.
        let ends = [
            message.retained.ids().first(),
            message.retained.ids().last(),
        ];
        let only = ends
            .into_iter()
            .flatten()
            .map(|id| self.problem.bid(*id).item)
            .all_equal_value()
            .ok();
        let about =
            only.and_then(|item| self.problem.items[item].requests.iter().exactly_one().ok());
        Topic {
            kind: MessageKind::Bids,
            about: about.map(|request| request.0),
        }
    }

    fn summarise(&self, message: &CoalitionMessage) -> String {
        message.retained.tell(&self.problem)
    }

    fn warnings(&self) -> Vec<String> {
        let impossible = self
            .problem
            .bundles
            .iter()
            .filter(|bundle| bundle.impossible)
            .map(|bundle| {
                let names = bundle
                    .items
                    .iter()
                    .flat_map(|item| self.problem.names(*item))
                    .join(", ");
                format!("{names} can never be stitched: their conditions contradict each other.")
            });
        impossible
            .chain(self.clock.iter().map(DutchClock::warning))
            .collect()
    }
}

impl Coalition {
    /// Whether selection is a join, that is, no bundle has a ceiling.
    fn is_join(&self) -> bool {
        self.problem
            .bundles
            .iter()
            .all(|bundle| matches!(bundle.rule, CeilingRule::None))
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

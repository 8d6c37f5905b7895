//! Describes states and messages for the model checker, and recognises runs that go in a cycle.
//!
//! Time stamps only rise and are only compared, so nothing but their order matters.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use huddle_model::ContainerId;
use huddle_model::random::mix;
use rustc_hash::FxHasher;

use super::belief::{Beliefs, Claim};
use super::{Cbba, CbbaAgent};
use crate::DutchClock;
use crate::description::{Description, counter};
use crate::strategy::Inspect;

impl Inspect for Cbba {
    fn dutch_clock(&self) -> Option<DutchClock> {
        self.clock
    }

    fn notes_assignments(&self) -> bool {
        true
    }

    fn recurrence(
        &self,
        agents: &[&CbbaAgent],
        messages: &[(ContainerId, usize, &Beliefs)],
    ) -> Option<u64> {
        // Each stamp is replaced by how far it is behind the latest one of its bidder.
        let mut latest = BTreeMap::new();
        for (node, stamp) in agents.iter().flat_map(|agent| agent.heard.stamps()) {
            let latest = latest.entry(*node).or_insert(0);
            *latest = u32::max(*latest, *stamp);
        }
        let hash_beliefs = |beliefs: &Beliefs, hasher: &mut FxHasher| {
            beliefs.claims().hash(hasher);
            for word in beliefs.link_words() {
                word.hash(hasher);
            }
            for (node, latest) in &latest {
                (node, latest.wrapping_sub(beliefs.stamp(*node))).hash(hasher);
            }
        };

        let mut hasher = FxHasher::default();
        for agent in agents {
            hash_beliefs(&agent.beliefs, &mut hasher);
            hash_beliefs(&agent.heard, &mut hasher);
            (&agent.bundle, &agent.unsent, agent.flush_pending).hash(&mut hasher);
            agent.rebroadcasts_left.hash(&mut hasher);
        }
        for (receiver, neighbour, message) in messages {
            hash_beliefs(message, &mut hasher);
            (receiver, neighbour).hash(&mut hasher);
        }
        Some(mix(hasher.finish()))
    }

    /// This does not work with a Dutch clock, because a node's bids then depend on the time.
    fn describe(&self, _node: ContainerId, agent: &CbbaAgent, state: &mut Description) -> bool {
        state.words([agent.started, agent.flush_pending]);
        state.word(agent.rebroadcasts_left.into());
        state.words(agent.unsent.iter().copied());
        describe_beliefs(&agent.heard, state);
        // With warping, the next bundle and view follow from what the node has heard.
        if !self.warps {
            describe_beliefs(&agent.beliefs, state);
            state.words(agent.bundle.iter().map(|pick| pick.request.0));
            state.word(u64::MAX);
        }
        self.clock.is_none()
    }

    /// What is outdated at the receiver stays so, and is left out.
    fn describe_message(
        &self,
        (_, receiver): (ContainerId, &CbbaAgent),
        _neighbour: usize,
        message: &Beliefs,
        state: &mut Description,
    ) {
        let held = &receiver.heard;
        for claim in message.claims() {
            describe_claim(claim.filter(|it| !held.outdates(it, message)), state);
        }
        for &(node, stamp) in message.stamps() {
            if stamp >= held.stamp(node) {
                describe_stamp(node, stamp, state);
            }
        }
        state.word(u64::MAX);
        state.words(message.link_words());
    }

    fn describe_content(
        &self,
        _link: (ContainerId, ContainerId),
        message: &Beliefs,
        state: &mut Description,
    ) {
        describe_beliefs(message, state);
    }
}

fn describe_beliefs(beliefs: &Beliefs, state: &mut Description) {
    for claim in beliefs.claims() {
        describe_claim(*claim, state);
    }
    for &(node, stamp) in beliefs.stamps() {
        describe_stamp(node, stamp, state);
    }
    state.word(u64::MAX);
    state.words(beliefs.link_words());
}

fn describe_claim(claim: Option<Claim>, state: &mut Description) {
    state.word(u64::from(claim.is_some()));
    if let Some(claim) = claim {
        state.words([claim.node.0, claim.stop.unwrap_or(0)]);
        let bid = claim.bid;
        state.words([bid.credits.micros() as u64, bid.makespan, bid.distance]);
    }
}

fn describe_stamp(node: ContainerId, stamp: u32, state: &mut Description) {
    state.reading(counter(3, u64::from(node.0), 0), u64::from(stamp));
}

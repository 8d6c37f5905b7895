//! Describes states and messages for the model checker. Nothing is retransmitted there, so numbers
//! of packets play no role. Revisions of routes only rise and are only compared, so nothing but their
//! order matters.

use huddle_model::ContainerId;

use super::message::{Letter, Message, Offer, Proposal};
use super::trading::Pending;
use super::{Exchange, ExchangeAgent, Packet};
use crate::description::{Description, counter};
use crate::strategy::Inspect;

impl Inspect for Exchange {
    fn views_are_local(&self) -> bool {
        true
    }

    fn outcome_may_vary(&self) -> bool {
        true
    }

    fn describe(&self, node: ContainerId, agent: &ExchangeAgent, state: &mut Description) -> bool {
        state.serialized(&(&agent.ledger, &agent.route, &agent.progress));
        describe_pending(agent.pending.as_ref(), state);
        describe_revision(node, agent.revision, state);
        for link in &agent.links.all {
            state.serialized(&(link.is_greeted, &link.unsent));
        }
        for (other, it) in &agent.partners {
            let flags = [
                it.is_introduced,
                it.is_offered,
                it.is_outdated,
                it.profile.is_some(),
            ];
            state.serialized(&(other, it.via, flags));
            describe_offer(*other, it.offer.as_ref(), state);
            describe_proposal(node, it.proposal.as_ref(), state);
        }
        self.retransmit_after.is_none()
    }

    /// What is outdated at the receiver stays so, and is left out.
    fn describe_message(
        &self,
        (_, receiver): (ContainerId, &ExchangeAgent),
        neighbour: usize,
        packet: &Packet,
        state: &mut Description,
    ) {
        describe(&news(receiver, neighbour, packet), state);
    }

    fn describe_content(
        &self,
        _link: (ContainerId, ContainerId),
        packet: &Packet,
        state: &mut Description,
    ) {
        if let Some(message) = &packet.message {
            describe(message, state);
        }
    }

    fn is_spent(&self, receiver: &ExchangeAgent, neighbour: usize, packet: &Packet) -> bool {
        let news = news(receiver, neighbour, packet);
        let is_empty =
            news.greeting.is_none() && news.entries.is_empty() && news.letters.is_empty();
        receiver.progress.started && is_empty
    }
}

/// The parts of a message that can still have an effect.
fn news(receiver: &ExchangeAgent, link: usize, packet: &Packet) -> Message {
    let mut message = packet.message.as_deref().cloned().unwrap_or_default();
    let unsent = &receiver.links.all[link].unsent;
    message.entries.retain(|(task, entry)| {
        let known = receiver.ledger.of(*task);
        *entry > known || entry.origin() == known.origin() && unsent.contains(task)
    });
    message.letters.retain_mut(|letter| {
        if letter.to == receiver.node()
            && let Some(partner) = receiver.partners.get(&letter.from)
        {
            letter.offer.take_if(|offer| !partner.is_newer(offer));
        }
        let is_about_a_trade = letter.proposal.is_some() || letter.answer.is_some();
        letter.profile.is_some() || letter.offer.is_some() || is_about_a_trade
    });
    message
}

fn describe(message: &Message, state: &mut Description) {
    state.serialized(&(message.greeting.is_some(), &message.entries));
    for letter in &message.letters {
        let Letter { from, to, .. } = *letter;
        state.serialized(&(from, to, letter.profile.is_some(), &letter.answer));
        describe_offer(from, letter.offer.as_ref(), state);
        describe_proposal(to, letter.proposal.as_ref(), state);
    }
}

fn describe_pending(pending: Option<&Pending>, state: &mut Description) {
    state.serialized(&pending.map(|it| (&it.route, &it.entries, &it.interim)));
    let lead = pending.and_then(|it| it.lead.as_ref());
    state.serialized(&lead.map(|it| (&it.group, it.planned, it.accepted, it.proposals.len())));
    for (partner, proposal) in lead.iter().flat_map(|it| &it.proposals) {
        state.serialized(partner);
        describe_proposal(*partner, Some(proposal), state);
    }
}

fn describe_offer(sender: ContainerId, offer: Option<&Offer>, state: &mut Description) {
    state.serialized(&offer.map(|offer| &offer.route));
    if let Some(offer) = offer {
        describe_revision(sender, offer.revision, state);
    }
}

fn describe_proposal(receiver: ContainerId, proposal: Option<&Proposal>, state: &mut Description) {
    state.serialized(&proposal.map(|it| (&it.route, &it.wanted, &it.entries)));
    if let Some(proposal) = proposal {
        describe_revision(receiver, proposal.revision, state);
    }
}

fn describe_revision(node: ContainerId, revision: u32, state: &mut Description) {
    state.reading(counter(2, u64::from(node.0), 0), u64::from(revision));
}

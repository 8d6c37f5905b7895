//! Offers, proposals and answers among robots that are at most two hops from the lowest of them.
//!
//! Higher robots offer their routes, and the lowest plans. It then asks them one by one, from the
//! lowest up. All but the last *reserve* their routes, which they keep unchanged until they hear the
//! outcome, as the proposer does. The trade takes place at the moment at which the last one accepts:
//! a two-phase commit in which the last participant decides.
//!
//! ```text
//!  A                          B                C
//!  plans ───── proposal ────▶ reserves
//!        ◀──── answer ───────
//!        ───── proposal ─────────────────────▶ takes its new route
//!  takes its new route ◀───────── answer ─────
//!        ───── answer ──────▶ takes its new route
//! ```

use std::sync::Arc;

use huddle_model::route::Travel;
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::groups::Group;
use super::ledger::{Entries, Entry};
use super::message::{Answer, Greeting, Letter, Offer, Profile, Proposal};
use super::planning::Trade;
use super::{Exchange, ExchangeAgent};

/// A robot offers its route to at most so many nodes behind each neighbour, which may be a hub.
const MAX_BEHIND_NEIGHBOUR: usize = 16;

/// What a robot knows of a node that it can trade with.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Partner {
    /// The link on which its letters come and go.
    pub via: usize,
    /// Of a lower partner: whether it has been sent this robot's profile, and its present route.
    pub is_introduced: bool,
    pub is_offered: bool,
    /// Of a lower partner: its proposal, until this robot is free to answer.
    pub proposal: Option<Proposal>,
    /// Of a higher partner: its profile, and its latest offer.
    pub profile: Option<Arc<Profile>>,
    pub offer: Option<Offer>,
    /// Whether a trade with this robot has changed the offered route.
    pub is_outdated: bool,
}

impl Partner {
    pub fn is_newer(&self, offer: &Offer) -> bool {
        let known = self.offer.as_ref();
        known.is_none_or(|known| known.revision < offer.revision)
    }
}

/// A trade whose outcome the robot does not know yet.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Pending {
    /// The robot's route if the trade takes place, and the entries of the trade that it knows.
    pub route: Vec<RequestId>,
    pub entries: Entries,
    /// Its present route with the tasks that it will get, as far as they fit. Their holders drop
    /// them before it hears of that, so they would be on no route for a while.
    pub interim: Vec<RequestId>,
    /// `None` if the trade is another robot's.
    pub lead: Option<Lead>,
}

/// What the proposer keeps of its trade.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Lead {
    /// With whom it has planned, and the fingerprint of their situation after the trade.
    pub group: Group,
    pub planned: u64,
    /// The partners whose routes change, in ascending order. The first few have `accepted`.
    pub proposals: Vec<(ContainerId, Proposal)>,
    pub accepted: usize,
}

impl ExchangeAgent {
    /// Finds the lower nodes to offer the route to: a neighbour, and those behind it.
    pub(super) fn meet(&mut self, strategy: &Exchange, via: usize, greeting: &Greeting) {
        self.progress.has_company |= greeting.is_robot;
        let node = self.node();
        let neighbour = self.links.neighbour(via);
        let mut found = Vec::new();
        if greeting.is_robot && neighbour < node {
            found.push(neighbour);
        }
        if strategy.reach > 1 {
            let lower = greeting.neighbours.iter().rev().filter(|it| **it < node);
            let behind = lower.filter(|it| self.links.find(**it).is_none());
            found.extend(behind.take(MAX_BEHIND_NEIGHBOUR));
        }
        for partner in found {
            self.partners.entry(partner).or_insert_with(|| {
                self.progress.may_plan = true;
                Partner {
                    via,
                    ..Partner::default()
                }
            });
        }
    }

    /// Acts on a letter to this node.
    pub(super) fn read(&mut self, travel: &Travel, via: usize, letter: &Letter) {
        if self.bidder.is_none() {
            return;
        }
        self.progress.has_company = true;
        let partner = self.partners.entry(letter.from).or_default();
        partner.via = via;
        if letter.profile.is_some() {
            partner.profile.clone_from(&letter.profile);
            self.progress.may_plan = true;
        }
        if let Some(offer) = &letter.offer
            && partner.is_newer(offer)
        {
            if partner
                .offer
                .as_ref()
                .is_some_and(|it| it.route != offer.route)
            {
                self.progress.attempts.reopen(letter.from);
            }
            partner.is_outdated = false;
            partner.offer = Some(offer.clone());
            self.progress.may_plan = true;
        }
        if letter.proposal.is_some() {
            partner.proposal.clone_from(&letter.proposal);
        }

        if let Some(answer) = &letter.answer
            && let Some(mut pending) = self.pending.take()
        {
            self.progress.may_plan = true;
            match pending.lead.take() {
                Some(lead) => self.continue_trade(travel, pending, lead, answer),
                None => {
                    self.conclude(travel, pending, answer);
                    if answer.is_accepted {
                        // The proposer waits for a new offer, even if all that came was lost since.
                        self.revision += 1;
                        self.offer(letter.from, None);
                    }
                }
            }
        }
    }

    /// Proposes a trade that the robot has planned with a group.
    pub(super) fn propose(&mut self, travel: &Travel, group: Group, trade: Trade, planned: u64) {
        let new_holder = |task: &RequestId| {
            let party = trade.routes.iter().position(|it| it.contains(task))?;
            Some(group.members[party])
        };
        let mut proposals = Vec::new();
        for (node, route) in group.members.iter().zip(&trade.routes).skip(1) {
            if let Some(offer) = &self.partners[node].offer
                && offer.route != *route
            {
                let leaving = offer.route.iter().filter(|task| !route.contains(task));
                let wanted = leaving.filter_map(|task| Some((*task, new_holder(task)?)));
                let proposal = Proposal {
                    revision: offer.revision,
                    route: route.clone(),
                    wanted: wanted.collect(),
                    entries: None,
                };
                proposals.push((*node, proposal));
            }
        }
        let Trade {
            mut routes,
            entries,
        } = trade;
        let route = routes.swap_remove(0);
        if proposals.is_empty() {
            // No other route changes, so nobody need be asked.
            self.merge(&entries, None);
            self.take_route(travel, route);
            self.progress.attempts.settle(&group, planned);
            return;
        }
        let lead = Lead {
            group,
            planned,
            proposals,
            accepted: 0,
        };
        self.ask_next(self.pending_for(travel, route, entries), lead);
    }

    fn pending_for(&self, travel: &Travel, route: Vec<RequestId>, entries: Entries) -> Pending {
        let mut interim = self.route.clone();
        let is_coming =
            |task: &RequestId| !self.route.contains(task) && !self.ledger.of(*task).is_free();
        self.insert_into(
            travel,
            &mut interim,
            route.iter().copied().filter(is_coming),
        );
        Pending {
            route,
            entries,
            interim,
            lead: None,
        }
    }

    /// Sends the first proposal that is not accepted yet.
    fn ask_next(&mut self, pending: Pending, lead: Lead) {
        let (to, mut proposal) = lead.proposals[lead.accepted].clone();
        if lead.accepted + 1 == lead.proposals.len() {
            proposal.entries = Some(pending.entries.clone());
        }
        let letter = Letter {
            proposal: Some(proposal),
            ..Letter::new(self.node(), to)
        };
        self.links.post(self.partners[&to].via, letter);
        self.pending = Some(Pending {
            lead: Some(lead),
            ..pending
        });
    }

    /// Acts on the answer to a proposal of this robot.
    fn continue_trade(
        &mut self,
        travel: &Travel,
        mut pending: Pending,
        mut lead: Lead,
        answer: &Answer,
    ) {
        if answer.is_accepted && lead.accepted + 1 < lead.proposals.len() {
            pending.entries.extend(&answer.entries);
            lead.accepted += 1;
            self.ask_next(pending, lead);
            return;
        }

        for (node, proposal) in &lead.proposals[..lead.accepted] {
            let partner = self.partners.entry(*node).or_default();
            let mut entries = answer.entries.clone();
            if answer.is_accepted {
                entries.extend(&pending.entries);
                entries.retain(|(_, entry)| entry.holder == Some(*node));
                // With the new route in place, its offer will not call for another plan.
                if let Some(offer) = &mut partner.offer {
                    offer.route.clone_from(&proposal.route);
                }
                partner.is_outdated = true;
            }
            let letter = Letter {
                answer: Some(Answer { entries, ..*answer }),
                ..Letter::new(self.profile.node, *node)
            };
            self.links.post(partner.via, letter);
        }
        self.conclude(travel, pending, answer);
        if answer.is_accepted {
            self.progress.attempts.settle(&lead.group, lead.planned);
        }
    }

    /// Takes the route that the outcome of a trade gives the robot.
    fn conclude(&mut self, travel: &Travel, pending: Pending, outcome: &Answer) {
        let mut route = self.route.clone();
        if outcome.is_accepted {
            self.merge(&pending.entries, None);
            route = pending.route;
        }
        self.merge(&outcome.entries, None);
        self.take_route(travel, route);
    }

    /// Answers the proposals that have come, unless the robot waits for the outcome of a trade.
    pub(super) fn answer_proposals(&mut self, travel: &Travel) {
        while self.pending.is_none() {
            let mut partners = self.partners.iter_mut();
            let next = partners.find_map(|(node, it)| Some((*node, it.proposal.take()?)));
            let Some((proposer, proposal)) = next else {
                return;
            };
            let answer = self.answer(travel, proposer, proposal);
            self.offer(proposer, Some(answer));
        }
    }

    /// Accepts its part in a trade, unless that was planned with what no longer holds.
    fn answer(&mut self, travel: &Travel, proposer: ContainerId, proposal: Proposal) -> Answer {
        let known = |(task, _): &(RequestId, Entry)| (*task, self.ledger.of(*task));
        let proposed = proposal.entries.iter().flatten();
        let entries = proposed
            .filter(|it| known(it) > **it)
            .map(known)
            .collect_vec();
        if proposal.revision != self.revision || !entries.is_empty() {
            return Answer {
                is_accepted: false,
                entries,
            };
        }

        let mut written = Entries::new();
        for &task in self.route.iter().filter(|it| !proposal.route.contains(it)) {
            let entry = self.ledger.of(task);
            match proposal.wanted.iter().find(|(wanted, _)| *wanted == task) {
                Some((_, holder)) => written.push((task, entry.handed_to(*holder))),
                None => written.push((task, entry.released())),
            }
        }
        match proposal.entries {
            Some(entries) => {
                self.merge(&entries, self.links.find(proposer));
                self.merge(&written, None);
                self.take_route(travel, proposal.route);
                // Releases are gossiped anyway.
                written.retain(|(_, entry)| !entry.is_free());
            }
            None => self.pending = Some(self.pending_for(travel, proposal.route, written.clone())),
        }
        Answer {
            is_accepted: true,
            entries: written,
        }
    }

    /// Sends the route to a lower partner.
    fn offer(&mut self, to: ContainerId, answer: Option<Answer>) {
        let mut letter = Letter::new(self.node(), to);
        let partner = self.partners.entry(to).or_default();
        if !partner.is_introduced {
            letter.profile = Some(Arc::clone(&self.profile));
        }
        partner.is_introduced = true;
        partner.is_offered = true;
        letter.offer = Some(Offer {
            revision: self.revision,
            route: self.route.clone(),
        });
        self.links.post(partner.via, Letter { answer, ..letter });
    }

    /// Offers the route to the lower partners that do not know it.
    pub(super) fn publish_route(&mut self) {
        let lower = self.partners.range(..self.node());
        let uninformed = lower.filter(|(_, it)| !it.is_offered).map(|(it, _)| *it);
        for partner in uninformed.collect_vec() {
            self.offer(partner, None);
        }
    }
}

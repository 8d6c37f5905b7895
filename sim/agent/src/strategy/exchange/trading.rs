//! Offers, proposals and answers between two robots that are at most two hops apart.
//!
//! The higher robot offers its route, and the lower one plans. The trade takes place at the moment
//! at which the higher one accepts; the lower one keeps its route unchanged until it hears of that.

use std::sync::Arc;

use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::ledger::{Entries, Entry};
use super::message::{Answer, Greeting, Letter, Offer, Profile, Proposal};
use super::planning::{Party, Situation, Trade, last_stage};
use super::{Exchange, ExchangeAgent};

/// The most trades of two robots in each stage. Trades that compete for free tasks can undo each
/// other's gains, so improving alone would not guarantee an end.
const TRADES_PER_STAGE: u8 = 24;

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
    pub attempts: Attempts,
}

impl Partner {
    pub fn is_newer(&self, offer: &Offer) -> bool {
        let known = self.offer.as_ref();
        known.is_none_or(|known| known.revision < offer.revision)
    }
}

/// What a robot has tried with one partner, or alone.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Attempts {
    /// The fingerprint of the last situation that needs no more planning.
    pub planned: Option<u64>,
    /// The number of plans that were carried out.
    trades: u8,
}

/// A proposal that has no answer yet.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Pending {
    /// The robot's route and entries if the trade is accepted.
    route: Vec<RequestId>,
    entries: Entries,
    /// The fingerprint of the situation after the trade.
    planned: u64,
    /// Its present route with the tasks that it asks for, as far as they fit. The partner drops
    /// them before its answer arrives, so they would be on no route for a while.
    pub interim: Vec<RequestId>,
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
    pub(super) fn read(&mut self, via: usize, letter: &Letter) {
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
                partner.attempts.planned = None;
            }
            partner.offer = Some(offer.clone());
            self.progress.may_plan = true;
        }
        if letter.proposal.is_some() {
            partner.proposal.clone_from(&letter.proposal);
        }

        if let Some(answer) = &letter.answer
            && let Some(pending) = self.pending.take()
        {
            let mut route = self.route.clone();
            if answer.is_accepted {
                self.merge(&pending.entries, None);
                route = pending.route;
            }
            self.merge(&answer.entries, None);
            self.take_route(route);
            self.progress.may_plan = true;
            if answer.is_accepted {
                let attempts = &mut self.partners.entry(letter.from).or_default().attempts;
                attempts.planned = Some(pending.planned);
                attempts.trades += 1;
            }
        }
    }

    /// Answers the proposals that have come, unless the robot waits for an answer itself.
    pub(super) fn answer_proposals(&mut self) {
        if self.pending.is_some() {
            return;
        }
        let partners = self.partners.iter_mut();
        let proposals = partners.filter_map(|(node, it)| Some((*node, it.proposal.take()?)));
        for (proposer, proposal) in proposals.collect_vec() {
            let answer = self.answer(proposer, proposal);
            self.offer(proposer, Some(answer));
        }
    }

    /// Accepts a trade, unless it was planned with what no longer holds.
    fn answer(&mut self, proposer: ContainerId, proposal: Proposal) -> Answer {
        let known = |(task, _): &(RequestId, Entry)| (*task, self.ledger.of(*task));
        let outdated = proposal.entries.iter().filter(|it| known(it) > **it);
        let entries = outdated.map(known).collect_vec();
        if proposal.revision != self.revision || !entries.is_empty() {
            return Answer {
                is_accepted: false,
                entries,
            };
        }

        let mut handovers = Entries::new();
        let mut releases = Entries::new();
        for &task in self.route.iter().filter(|it| !proposal.route.contains(it)) {
            let entry = self.ledger.of(task);
            if proposal.wanted.contains(&task) {
                handovers.push((task, entry.handed_to(proposer)));
            } else {
                releases.push((task, entry.released()));
            }
        }
        self.merge(&proposal.entries, self.links.find(proposer));
        self.merge(&handovers, None);
        self.merge(&releases, None);
        self.take_route(proposal.route);
        Answer {
            is_accepted: true,
            entries: handovers,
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

    /// Looks for a trade with each higher partner in turn, until it has one to propose. If it has
    /// none, the route will stand for now, and is offered to the lower partners.
    pub(super) fn plan(&mut self, strategy: &Exchange) {
        let node = self.node();
        let mut higher = self.partners.range(node..).map(|(it, _)| *it).collect_vec();
        let done = higher.partition_point(|it| Some(*it) <= self.progress.last_partner);
        higher.rotate_left(done);
        let last = last_stage(self.objective);
        loop {
            let mut has_planned = !self.progress.has_company && self.plan_alone(strategy);
            for partner in &higher {
                has_planned |= self.plan_with(strategy, *partner);
                if self.pending.is_some() {
                    self.progress.last_partner = Some(*partner);
                    return;
                }
            }
            // The next stage begins once a whole pause has brought nothing to plan.
            let plans = !higher.is_empty() || !self.progress.has_company;
            self.progress.may_plan = plans && self.progress.stage < last;
            if has_planned || !self.progress.may_plan {
                break;
            }
            self.progress.stage += 1;
        }

        let lower = self.partners.range(..node);
        let uninformed = lower.filter(|(_, it)| !it.is_offered).map(|(it, _)| *it);
        for partner in uninformed.collect_vec() {
            self.offer(partner, None);
        }
    }

    /// The robot's situation with a partner or alone; `None` if they have traded enough.
    fn situation<'a>(
        &'a self,
        partner: Option<Party<'a>>,
        attempts: Attempts,
    ) -> Option<Situation<'a>> {
        let own = Party {
            profile: &self.profile,
            route: &self.route,
        };
        let stage = self.progress.stage.max(attempts.trades / TRADES_PER_STAGE);
        (stage <= last_stage(self.objective)).then(|| Situation {
            parties: [own].into_iter().chain(partner).collect(),
            ledger: &self.ledger,
            stage,
        })
    }

    /// Returns whether there was anything to plan.
    fn plan_alone(&mut self, strategy: &Exchange) -> bool {
        let attempts = self.progress.alone;
        let Some(situation) = self.situation(None, attempts) else {
            return false;
        };
        let mut planned = situation.fingerprint();
        if attempts.planned == Some(planned) {
            return false;
        }
        if let Some(mut trade) = situation.plan(strategy, 1) {
            planned = situation.fingerprint_after(&trade);
            self.merge(&trade.entries, None);
            self.take_route(trade.routes.swap_remove(0));
            self.progress.alone.trades += 1;
        }
        self.progress.alone.planned = Some(planned);
        true
    }

    /// Proposes a trade to a higher partner if it finds one. Returns whether there was anything to
    /// plan.
    fn plan_with(&mut self, strategy: &Exchange, node: ContainerId) -> bool {
        let partner = &self.partners[&node];
        let (Some(profile), Some(offer)) = (&partner.profile, &partner.offer) else {
            return false;
        };
        let route = &offer.route;
        let Some(situation) = self.situation(Some(Party { profile, route }), partner.attempts)
        else {
            return false;
        };
        let fingerprint = situation.fingerprint();
        if partner.attempts.planned == Some(fingerprint) {
            return false;
        }
        let Some(trade) = situation.plan(strategy, self.partners.len()) else {
            self.partners.entry(node).or_default().attempts.planned = Some(fingerprint);
            return true;
        };

        let planned = situation.fingerprint_after(&trade);
        let Trade { routes, entries } = trade;
        let wanted = routes[0].iter().filter(|task| offer.route.contains(task));
        let wanted = wanted.copied().collect_vec();
        let mut interim = self.route.clone();
        self.insert_into(&mut interim, wanted.iter().copied());
        let letter = Letter {
            proposal: Some(Proposal {
                revision: offer.revision,
                route: routes[1].clone(),
                wanted,
                entries: entries.clone(),
            }),
            ..Letter::new(self.node(), node)
        };
        self.links.post(partner.via, letter);
        self.pending = Some(Pending {
            route: routes[0].clone(),
            entries,
            planned,
            interim,
        });
        true
    }
}

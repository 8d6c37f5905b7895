//! Asks all nodes in reach of an entry for bids, and knows when all have answered.
//!
//! Every node has a *level* in an auction: the hops that were left when it heard of the job, the
//! most if it heard several times. The entry has the level `reach`. A node asks its neighbours with
//! its level − 1, and waits for their answers before it answers the neighbour that it heard from,
//! its *parent*.
//!
//! - A node that hears of the job with more hops left than before asks again, with the new level,
//!   and has a new parent. It lets the old one go. Without this rule, a message that arrives early
//!   after many hops would keep nodes within reach from being asked.
//! - Two neighbours that ask each other at the same time need no answers, unless one of them has a
//!   much higher level: the other one will then ask again.
//! - Whoever is asked and has nothing new to ask answers at once.
//!
//! A node waits only for nodes with a lower level than its own, so no circle of nodes can wait for
//! each other.
//!
//! Under the reliable transport, a node repeats its questions, and answers repeated ones in the
//! same way. A neighbour that answers none of several counts as gone: nodes still ask it, but do
//! not wait for it until they hear from it again.
//!
//! A node with a higher level waits longer before it repeats a question, since the others may have to
//! wait for their own neighbours. But a level only says how far the auction may go, not how far it
//! does. So beyond [`EXPECTED_HOPS`], a node waits longer only for neighbours that say, when they are
//! asked again, that their answer will follow.
//!
//! With a deadline, nobody waits for all answers: see [`deadline`].

mod deadline;

use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_model::event::MessageKind;
use huddle_model::random::{Purpose, draw};
use huddle_model::time::{Nanos, SECOND};
use itertools::Itertools;
use smallvec::SmallVec;

use super::bids::{Bidders, Bids, Sampling, keep_best, own_bids};

use super::heartbeat::Neighbour;
use super::packet::{Content, Route};
use super::{
    Alarm, AuctionId, Bid, ForMetrics, Job, JobEvent, Message, Node, Reliability, Ring, Rule, Step,
    Table,
};

/// For so long a node remembers an auction, unless it knows more about the network. An announcement
/// that arrives later makes it ask its neighbours again. That costs messages, and a neighbour that
/// still waits for this node may never answer it.
pub const MEMORY: Nanos = 2 * SECOND;

/// For at most so many hops, a node allows time without having heard that the auction goes so far.
const EXPECTED_HOPS: u8 = 3;

/// The auctions that a node takes part in.
#[derive(Clone, Hash)]
pub struct Auctions {
    all: Ring<AuctionId, Auction>,
    /// Whether each neighbour seems to be gone.
    is_gone: SmallVec<bool, 8>,
    /// Auctions with open questions, by the number of their timer. Only if nodes retransmit.
    asking: Table<u32, AuctionId>,
    /// When auctions reach their half-time, or close if this node has opened them.
    deadlines: BTreeSet<(Nanos, AuctionId)>,
}

/// An auction, as one node sees it.
#[derive(Clone, Hash)]
struct Auction {
    job: Arc<Job>,
    level: u8,
    /// The position of the neighbour that gets the answer; `None` at the entry, or when it has the
    /// answer.
    parent: Option<u16>,
    /// The neighbour that got the answer.
    answered: Option<u16>,
    links: SmallVec<Link, 4>,
    waiting: u32,
    /// How often open questions were repeated.
    tries: u32,
    /// How many round trips it waits before it repeats them.
    patience: u8,
    /// Whether it has a reason to wait longer after the next try: the last one had to queue, or a
    /// neighbour has said since that its answer will follow.
    is_put_off: bool,
    bids: Bids,
    bidders: ForMetrics<Bidders>,
    /// When it closes; [`Nanos::MAX`] without a deadline.
    closes: Nanos,
    /// Whether this node has opened it.
    is_own: bool,
    /// Whether this node has closed it at its deadline, while answers were missing or partial.
    lacks_answers: bool,
    /// Whether it is decided.
    is_over: bool,
    /// The route to the holder of the job, if this node has opened the auction for it.
    client: Option<Box<Route>>,
}

/// What a node knows of a neighbour.
#[derive(Clone, Copy, Default, Hash)]
struct Link {
    /// The level of the neighbour, plus 1; 0 if it is not known.
    level: u8,
    /// Whether an answer is expected.
    is_asked: bool,
    /// Whether it has said during the present tries that its answer will follow.
    is_waiting: bool,
}

impl Auctions {
    pub fn new(neighbours: usize) -> Self {
        Self {
            all: Ring::default(),
            is_gone: SmallVec::from_elem(false, neighbours),
            asking: Table::default(),
            deadlines: BTreeSet::new(),
        }
    }

    /// A neighbour said something.
    pub fn is_heard(&mut self, neighbour: u16) {
        self.is_gone[usize::from(neighbour)] = false;
    }

    /// Whether a neighbour has left its last questions unanswered.
    pub fn is_gone(&self, neighbour: usize) -> bool {
        self.is_gone[neighbour]
    }

    /// Forgets auctions that have ended, and are older than `memory`.
    pub fn forget(&mut self, now: Nanos, memory: Nanos) {
        // The timer that closes an auction may be late.
        let is_open = |it: &Auction| it.waiting > 0 && (it.is_own || now < it.closes);
        self.all.forget(now, memory, is_open);
    }
}

impl Auction {
    /// The question to a neighbour.
    fn announcement(&self, id: AuctionId, is_repeated: bool) -> Message {
        Message::Announce {
            auction: id,
            job: Arc::clone(&self.job),
            hops: self.level - 1,
            closes: self.closes,
            is_repeated: ForMetrics(is_repeated),
        }
    }

    /// The answer to its parent.
    fn answer(&self, id: AuctionId, is_repeated: bool) -> Message {
        Message::Answer {
            auction: id,
            hops: self.level,
            bids: self.bidders.0.with(&self.bids).into(),
            is_partial: self.waiting > 0 && self.parent.is_some(),
            is_repeated: ForMetrics(is_repeated),
        }
    }

    /// What it has come to, for the holder for which this node has opened it.
    fn result(&self) -> Content {
        if self.lacks_answers && self.bids.is_empty() {
            return Content::NoAnswer;
        }
        Content::Bids {
            bids: self.bidders.0.with(&self.bids),
            lacks_answers: self.lacks_answers,
        }
    }
}

/// The answer to a neighbour that is not the parent.
fn empty_answer(auction: AuctionId, hops: u8) -> Message {
    Message::Answer {
        auction,
        hops,
        bids: Box::default(),
        is_partial: false,
        is_repeated: ForMetrics(false),
    }
}

impl Step<'_> {
    /// Begins an auction at the entry.
    pub(super) fn open(&mut self, id: AuctionId, job: Arc<Job>, reach: u8) {
        let position = self.join(id, job, self.closing_time());
        self.ask(position, None, reach);
    }

    /// Begins an auction for a holder at the end of this route. If it asks again, the bids may have
    /// been lost.
    pub(super) fn open_for(&mut self, client: Route, id: AuctionId, job: Arc<Job>, reach: u8) {
        let known = self.node.auctions.all.position(&id);
        let position = known.unwrap_or_else(|| self.join(id, job, self.closing_time()));
        let (_, auction) = self.node.auctions.all.at(position);
        if known.is_none() {
            auction.client = Some(Box::new(client));
            self.ask(position, None, reach);
        } else if auction.is_over {
            let result = auction.result();
            let kind = MessageKind::Retransmission;
            self.post_as(kind, id.by, Some(client), id.job, id.number, result);
        }
    }

    /// Takes part in an auction, with bids of its own. Returns its position among the auctions of
    /// the node.
    fn join(&mut self, id: AuctionId, job: Arc<Job>, closes: Nanos) -> usize {
        let held = self.net.is_reliable().then(|| self.node.held.get(&job.id));
        let mut bids = match held.flatten().filter(|holding| holding.runs()) {
            // Somebody believes that it does not run.
            Some(holding) => {
                self.publish(holding.claim.clone());
                Bids::new()
            }
            None if job.is_at_most_once() && self.now < self.node.abstains_until => Bids::new(),
            None => own_bids(self.net, self.node, &job, self.may_bid(id)),
        };
        let mut bidders = Bidders::default();
        bidders.add(&mut bids);
        let has_deadline = closes < Nanos::MAX;
        if has_deadline && !bidders.is_empty() {
            self.effects.report(id.job, JobEvent::Answering(id.key()));
        }
        let auctions = &mut self.node.auctions;
        let auction = Auction {
            job,
            level: 0,
            parent: None,
            answered: None,
            links: SmallVec::from_elem(Link::default(), auctions.is_gone.len()),
            waiting: 0,
            tries: 0,
            patience: 0,
            is_put_off: false,
            bids,
            lacks_answers: false,
            bidders: ForMetrics(bidders),
            closes,
            is_own: false,
            is_over: false,
            client: None,
        };
        auctions.all.push(self.now, id, auction)
    }

    /// Whether this node may bid in an auction. For a job that was claimed, it must have known that
    /// claim for long enough to have heard an objection. The claimant has waited too, but perhaps
    /// behind a cut that has just healed, so that nobody could tell it that the job runs or is done.
    fn may_bid(&self, id: AuctionId) -> bool {
        if id.number & AuctionId::CLAIMED == 0 || !self.net.follows(Rule::Listen) {
            return true;
        }
        let since = self.node.claims.held_since(id.job, id.by);
        since.is_some_and(|since| since + self.net.lease / 8 <= self.now)
    }

    /// Asks all neighbours that can learn something new.
    fn ask(&mut self, position: usize, parent: Option<u16>, level: u8) {
        let auctions = &mut self.node.auctions;
        let (id, auction) = auctions.all.at(position);
        auction.level = level;
        auction.parent = parent;
        auction.is_own = parent.is_none();
        auction.answered = None;
        auction.waiting = 0;
        auction.tries = 0;
        auction.patience = level.min(EXPECTED_HOPS);
        for neighbour in 0..auction.links.len() {
            let link = &mut auction.links[neighbour];
            // A neighbour with this level or a higher one would ask nobody again.
            let is_new = link.level < level && parent != Some(neighbour as u16);
            link.is_asked = is_new && !auctions.is_gone[neighbour];
            auction.waiting += u32::from(link.is_asked);
            if is_new {
                let question = auction.announcement(id, false);
                self.net
                    .send_or_drop(self.effects, self.now, neighbour as u16, question);
            }
        }
        if auction.waiting > 0 && self.net.is_reliable() {
            let is_free = |number: &u32| !auctions.asking.contains_key(number);
            let number = (0..u32::MAX >> 2)
                .find(is_free)
                .expect("there are fewer auctions");
            auctions.asking.insert(number, id);
            self.set_question(number, position);
        }
        self.expect_deadline(position);
        self.answer_if_complete(position);
    }

    /// Sets the timer by which the open questions of an auction are repeated.
    fn set_question(&mut self, number: u32, position: usize) {
        let Some(reliability) = self.net.reliability else {
            return;
        };
        let (_, auction) = self.node.auctions.all.at(position);
        let round_trip = reliability.round_trip_with(auction.job.auction_bytes());
        // Where questions queue, answers are late rather than lost, and each repetition makes them
        // later. So the node allows for such queues further on, and backs off.
        let asked = auction.links.iter().positions(|link| link.is_asked);
        let free_at = asked.map(|it| self.effects.busy_until(it)).max();
        let queue = free_at.unwrap_or(0).saturating_sub(self.now);
        auction.is_put_off = queue > round_trip / 8;

        let wait = (round_trip + 4 * queue) * u64::from(auction.patience);
        let longest = round_trip * u64::from(auction.level);
        self.set(self.now + wait.min(longest), Alarm::Auction(number));
    }

    /// Goes on with the auctions whose timers were lost in a pause. Otherwise the node would tell
    /// its parent for ever that its answer will follow.
    pub(super) fn resume_auctions(&mut self) {
        let mut numbers: Vec<u32> = self.node.auctions.asking.keys().copied().collect();
        numbers.sort_unstable();
        for number in numbers {
            self.ask_again(number);
        }
    }

    /// Repeats the questions of an auction that are still open, or gives them up.
    pub(super) fn ask_again(&mut self, number: u32) {
        let Node {
            auctions,
            neighbours,
            ..
        } = &mut *self.node;
        let (Some(reliability), Some(id)) =
            (self.net.reliability, auctions.asking.get(&number).copied())
        else {
            return;
        };
        let found = auctions
            .all
            .position(&id)
            .map(|position| (position, auctions.all.at(position).1));
        let is_open = |auction: &Auction| auction.waiting > 0 && self.now < auction.closes;
        let Some((position, auction)) = found.filter(|(_, auction)| is_open(auction)) else {
            auctions.asking.remove(&number);
            return;
        };
        auction.tries += 1;
        // The wait grows with the time that answers really take, which keeps a deep auction from
        // filling its links with questions.
        let patience = if auction.is_put_off {
            auction.patience.saturating_mul(2)
        } else {
            EXPECTED_HOPS
        };
        auction.patience = patience.min(auction.level);
        let tries = auction.tries;
        let is_over = auction.tries >= reliability.attempts;
        for neighbour in 0..auction.links.len() {
            let link = &mut auction.links[neighbour];
            if !link.is_asked {
                continue;
            }
            // `attempts` is chosen for the worst link, and can be in the hundreds. A neighbour that
            // was silent for a lease needs only two.
            let is_lost = tries >= 2 && neighbours.get(neighbour).is_some_and(Neighbour::is_lost);
            if (is_over || is_lost) && !std::mem::take(&mut link.is_waiting) {
                link.is_asked = false;
                auction.waiting -= 1;
                auctions.is_gone[neighbour] = true;
            } else {
                let question = auction.announcement(id, true);
                self.net
                    .send_or_drop(self.effects, self.now, neighbour as u16, question);
            }
        }
        if auction.waiting == 0 {
            auctions.asking.remove(&number);
            return self.answer_if_complete(position);
        }
        auction.tries %= reliability.attempts;
        self.set_question(number, position);
    }

    /// A neighbour asks for bids.
    pub(super) fn announced(
        &mut self,
        from: u16,
        id: AuctionId,
        job: Arc<Job>,
        hops: u8,
        closes: Nanos,
    ) {
        let known = self.node.auctions.all.position(&id);
        if self.now >= closes {
            if known.is_none() {
                self.effects.report(id.job, JobEvent::Answering(id.key()));
            }
            return;
        }
        let position = known.unwrap_or_else(|| self.join(id, job, closes));
        let (_, auction) = self.node.auctions.all.at(position);
        let link = &mut auction.links[usize::from(from)];
        link.level = link.level.max(hops + 2);
        let is_asked = link.is_asked;
        if known.is_none() || hops > auction.level {
            let old = auction.parent.take().filter(|old| *old != from);
            if let Some(old) = old {
                // The route with fewer hops may be too slow for a deadline.
                let answer = match self.net.deadline {
                    Some(_) => auction.answer(id, false),
                    None => empty_answer(id, auction.level),
                };
                self.effects.send(old.into(), answer);
            }
            return self.ask(position, Some(from), hops);
        }
        if hops == auction.level && auction.parent == Some(from) {
            if self.net.is_reliable() && self.now >= self.net.half_time(closes) {
                return self.effects.send(from.into(), auction.answer(id, true));
            }
            // A repeated question. The answer follows when it is complete. Losses on a long route
            // add up, and may take longer than the parent waits. So may a deep auction.
            let may_be_late = |it: Reliability| it.has_losses() || hops >= EXPECTED_HOPS;
            if self.net.reliability.is_some_and(may_be_late) {
                self.net
                    .send_or_drop(self.effects, self.now, from, Message::Wait(id));
            }
            return;
        }
        if hops == auction.level && auction.answered == Some(from) {
            // Under the raw transport, this can only be a duplicate.
            if self.net.is_reliable() {
                self.effects.send(from.into(), auction.answer(id, true));
            }
            return;
        }
        if !is_asked {
            return self.effects.send(from.into(), empty_answer(id, hops));
        }
        // Both ask each other. The neighbour has the level hops + 1; it will ask again if this
        // node's question has more hops left.
        if auction.level <= hops + 2 {
            auction.links[usize::from(from)].is_asked = false;
            auction.waiting -= 1;
            self.answer_if_complete(position);
        }
    }

    /// A neighbour will answer later.
    pub(super) fn wait_longer(&mut self, from: u16, id: AuctionId) {
        let Some(position) = self.node.auctions.all.position(&id) else {
            return;
        };
        let (_, auction) = self.node.auctions.all.at(position);
        let link = &mut auction.links[usize::from(from)];
        link.is_waiting = link.is_asked;
        auction.is_put_off |= link.is_asked;
    }

    /// A neighbour answers.
    pub(super) fn collect(
        &mut self,
        from: u16,
        id: AuctionId,
        hops: u8,
        mut bids: Box<[Bid]>,
        is_partial: bool,
    ) {
        let Some(position) = self.node.auctions.all.position(&id) else {
            return;
        };
        let (_, auction) = self.node.auctions.all.at(position);
        let link = &mut auction.links[usize::from(from)];
        // An answer to an earlier question is followed by another, but perhaps not in time.
        let is_outdated = hops + 1 != auction.level;
        if !link.is_asked
            || is_outdated && self.net.deadline.is_none()
            || self.now >= auction.closes
        {
            return;
        }
        if is_partial || is_outdated {
            link.is_waiting = true;
        } else {
            link.is_asked = false;
            auction.waiting -= 1;
        }

        if !bids.is_empty() {
            auction.bidders.0.add(&mut bids);
            auction
                .bids
                .extend(bids.into_iter().map(|bid| bid.through(from)));
            let sampling = (id.number & AuctionId::RANDOM_FLAGS != 0).then(|| Sampling {
                seed: draw(
                    self.net.seed,
                    Purpose::BidSample,
                    id.job.into(),
                    id.number.into(),
                ),
                is_for_ties: id.number & AuctionId::RANDOM_TIES != 0,
            });
            keep_best(self.net, &mut auction.bids, &auction.job, sampling);
            self.pass_on_after_half_time(position);
        }
        self.answer_if_complete(position);
    }

    fn answer_if_complete(&mut self, position: usize) {
        let (id, auction) = self.node.auctions.all.at(position);
        if auction.waiting > 0 {
            return;
        }
        if let Some(parent) = auction.parent.take() {
            auction.answered = Some(parent);
            self.effects.send(parent.into(), auction.answer(id, false));
        } else if auction.is_own && !auction.is_over {
            self.close(position);
        }
    }

    /// Ends an auction that this node has opened, with the bids that it has.
    fn close(&mut self, position: usize) {
        let (id, auction) = self.node.auctions.all.at(position);
        let lacks_answers = auction.waiting > 0;
        auction.lacks_answers = lacks_answers;
        auction.is_over = true;
        auction.waiting = 0;
        if let Some(client) = auction.client.take() {
            let result = auction.result();
            self.post(id.by, Some(*client), id.job, id.number, result);
        } else if lacks_answers && auction.bids.is_empty() {
            self.unanswered(id.job, id.number);
        } else {
            let bids = std::mem::take(&mut auction.bids).into_vec();
            let bidders = std::mem::take(&mut auction.bidders.0);
            let job = Arc::clone(&auction.job);
            self.award(&job, id.number, bids, &bidders, lacks_answers);
        }
    }
}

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
//! On an unreliable network, a node repeats its questions, and answers repeated ones in the same
//! way. A neighbour that answers none of several counts as gone: nodes still ask it, but do not
//! wait for it until they hear from it again. A node with a higher level waits longer, since the
//! others may have to wait for their own neighbours. If messages get lost, a node that still waits
//! says so when it is asked again.

use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::random::{Purpose, draw};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::bids::{Bids, Sampling, keep_best};
use super::coordinator::keep_best_of_places;
use super::heartbeat::Neighbour;
use super::{Alarm, AuctionId, Bid, Message, Node, Ring, Step, Table};

/// For so long a node remembers an auction, unless it knows more about the network. An announcement
/// that arrives later makes it ask its neighbours again. That costs messages, and a neighbour that
/// still waits for this node may never answer it.
pub const MEMORY: Nanos = 2 * SECOND;

/// The auctions that a node takes part in.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Auctions {
    all: Ring<AuctionId, Auction>,
    /// Whether each neighbour seems to be gone.
    is_gone: SmallVec<[bool; 8]>,
    /// Auctions with open questions, by the number of their timer. Only on an unreliable network.
    asking: Table<u32, AuctionId>,
}

/// An auction, as one node sees it.
#[derive(Clone, Hash, Serialize, Deserialize)]
struct Auction {
    level: u8,
    /// The position of the neighbour that gets the answer; `None` at the entry, or when it has the
    /// answer.
    parent: Option<u16>,
    /// The neighbour that got the answer.
    answered: Option<u16>,
    links: SmallVec<[Link; 4]>,
    waiting: u32,
    /// How often open questions were repeated.
    tries: u32,
    bids: Bids,
    retry_hint: RetryHint,
    /// Whether its holder has all answers.
    is_over: bool,
}

/// What a node knows of a neighbour.
#[derive(Clone, Copy, Default, Hash, Serialize, Deserialize)]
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
        }
    }

    /// A neighbour said something.
    pub fn is_heard(&mut self, neighbour: u16) {
        self.is_gone[usize::from(neighbour)] = false;
    }

    /// Forgets auctions that have ended, and are older than `memory`.
    pub fn forget(&mut self, now: Nanos, memory: Nanos) {
        self.all.forget(now, memory, |auction| auction.waiting > 0);
    }
}

/// Whether another auction may find a place that this one has not.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum RetryHint {
    /// Nothing will change.
    Pointless,
    /// A node has not answered, but may be there.
    MoreAnswers,
    /// A node may have more free capacity later, such as when a job there ends.
    MoreCapacity,
}

impl RetryHint {
    /// The outlook without the answer of a neighbour. Where nothing fails, neighbours are not
    /// watched, and are surely there.
    fn without(self, watched: Option<&Neighbour>) -> Self {
        if watched.is_some_and(Neighbour::is_lost) {
            self
        } else {
            self.max(Self::MoreAnswers)
        }
    }
}

impl Step<'_> {
    /// Begins an auction at the entry.
    pub(super) fn open(&mut self, id: AuctionId) {
        let position = self.join(id);
        self.ask(position, None, self.net.reach);
    }

    /// Takes part in an auction, with bids of its own. Returns its position among the auctions of
    /// the node.
    fn join(&mut self, id: AuctionId) -> usize {
        let own = if self.net.has_outages() {
            self.node.held.get(&id.job)
        } else {
            None
        };
        let runs_here = own.filter(|holding| holding.runs());
        let bids = match runs_here.map(|holding| holding.claim) {
            // Somebody believes that it does not run.
            Some(claim) => {
                self.publish(id.job, claim);
                Bids::new()
            }
            None => self.net.own_bids(self.node, id.job),
        };
        // Even a node that bids may have insufficient capacity for all tasks, or be ruled out by
        // other jobs.
        let retry_hint = if self.may_gain_capacity() {
            RetryHint::MoreCapacity
        } else {
            RetryHint::Pointless
        };
        let auctions = &mut self.node.auctions;
        let auction = Auction {
            level: 0,
            parent: None,
            answered: None,
            links: SmallVec::from_elem(Link::default(), auctions.is_gone.len()),
            waiting: 0,
            tries: 0,
            bids,
            retry_hint,
            is_over: false,
        };
        auctions.all.push(self.now, id, auction)
    }

    /// Whether there may be more free capacity here later, since a job ends or does not start after
    /// all. Only jobs that wait for free capacity need to know.
    fn may_gain_capacity(&self) -> bool {
        self.net.has_waiting_jobs()
            && self.node.tenancies.iter().any(|(job, tenancy)| {
                self.net.job(*job).runs.is_some() || tenancy.unsure_until > self.now
            })
    }

    /// Asks all neighbours that can learn something new.
    fn ask(&mut self, position: usize, parent: Option<u16>, level: u8) {
        let Node {
            auctions,
            neighbours,
            ..
        } = &mut *self.node;
        let (id, auction) = auctions.all.at(position);
        auction.level = level;
        auction.parent = parent;
        auction.answered = None;
        auction.waiting = 0;
        auction.tries = 0;
        for (neighbour, link) in auction.links.iter_mut().enumerate() {
            // A neighbour with this level or a higher one would ask nobody again.
            let is_new = link.level < level;
            link.is_asked = level > 0 && is_new && parent != Some(neighbour as u16);
            if link.is_asked {
                link.is_asked = !auctions.is_gone[neighbour];
                if !link.is_asked {
                    auction.retry_hint = auction.retry_hint.without(neighbours.get(neighbour));
                }
                auction.waiting += u32::from(link.is_asked);
                let question = Message::Announce {
                    auction: id,
                    hops: level - 1,
                };
                self.net
                    .send_or_drop(self.world, self.now, neighbour as u16, question);
            }
        }
        // If messages are only duplicated, every answer arrives, however long it takes.
        if auction.waiting > 0
            && self
                .net
                .reliability
                .is_some_and(|it| it.drops_any || it.has_outages)
        {
            let is_free = |number: &u32| !auctions.asking.contains_key(number);
            let number = (0..u32::MAX >> 2)
                .find(is_free)
                .expect("there are fewer auctions");
            auctions.asking.insert(number, id);
            self.set_question(number, level);
        }
        self.answer_if_complete(position);
    }

    fn set_question(&mut self, number: u32, level: u8) {
        if let Some(reliability) = self.net.reliability {
            self.set(
                self.now + reliability.round_trip * u64::from(level),
                Alarm::Auction(number),
            );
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
        let Some((position, auction)) = found.filter(|(_, auction)| auction.waiting > 0) else {
            auctions.asking.remove(&number);
            return;
        };
        auction.tries += 1;
        let level = auction.level;
        let tries = auction.tries;
        let is_over = auction.tries >= reliability.attempts;
        for (neighbour, link) in auction
            .links
            .iter_mut()
            .enumerate()
            .filter(|(_, link)| link.is_asked)
        {
            // `attempts` is chosen for the worst link, and can be in the hundreds. A neighbour that
            // was silent for a lease needs only two.
            let is_lost = tries >= 2 && neighbours.get(neighbour).is_some_and(Neighbour::is_lost);
            if (is_over || is_lost) && !std::mem::take(&mut link.is_waiting) {
                link.is_asked = false;
                auction.waiting -= 1;
                auctions.is_gone[neighbour] = true;
                auction.retry_hint = auction.retry_hint.without(neighbours.get(neighbour));
            } else {
                let question = Message::Announce {
                    auction: id,
                    hops: level - 1,
                };
                self.net
                    .send_or_drop(self.world, self.now, neighbour as u16, question);
            }
        }
        if auction.waiting == 0 {
            auctions.asking.remove(&number);
            return self.answer_if_complete(position);
        }
        auction.tries %= reliability.attempts;
        self.set_question(number, level);
    }

    /// A neighbour asks for bids.
    pub(super) fn announced(&mut self, from: u16, id: AuctionId, hops: u8) {
        let known = self.node.auctions.all.position(&id);
        let position = known.unwrap_or_else(|| self.join(id));
        let (_, auction) = self.node.auctions.all.at(position);
        let link = &mut auction.links[usize::from(from)];
        link.level = link.level.max(hops + 2);
        if known.is_none() || hops > auction.level {
            let old = auction.parent.take().filter(|old| *old != from);
            if let Some(old) = old {
                self.world.send(
                    old,
                    Message::Answer {
                        auction: id,
                        hops: auction.level,
                        bids: Box::default(),
                        retry_hint: RetryHint::Pointless,
                    },
                );
            }
            return self.ask(position, Some(from), hops);
        }
        if hops == auction.level && auction.parent == Some(from) {
            // A repeated question. The answer follows when it is complete. Losses on a long route
            // add up, and may take longer than the parent waits.
            if self
                .net
                .reliability
                .is_some_and(|reliability| reliability.has_losses())
            {
                self.net
                    .send_or_drop(self.world, self.now, from, Message::Wait(id));
            }
            return;
        }
        if hops == auction.level && auction.answered == Some(from) {
            let bids = auction.bids[..].into();
            let retry_hint = auction.retry_hint;
            return self.world.send(
                from,
                Message::Answer {
                    auction: id,
                    hops,
                    bids,
                    retry_hint,
                },
            );
        }
        if !link.is_asked {
            return self.world.send(
                from,
                Message::Answer {
                    auction: id,
                    hops,
                    bids: Box::default(),
                    retry_hint: RetryHint::Pointless,
                },
            );
        }
        // Both ask each other. The neighbour has the level hops + 1; it will ask again if this
        // node's question has more hops left.
        if auction.level <= hops + 2 {
            link.is_asked = false;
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
    }

    /// A neighbour answers.
    pub(super) fn collect(
        &mut self,
        from: u16,
        (id, hops): (AuctionId, u8),
        bids: Box<[Bid]>,
        retry_hint: RetryHint,
    ) {
        let Some(position) = self.node.auctions.all.position(&id) else {
            return;
        };
        let (_, auction) = self.node.auctions.all.at(position);
        let link = &mut auction.links[usize::from(from)];
        if !link.is_asked || hops + 1 != auction.level {
            return;
        }
        link.is_asked = false;
        auction.waiting -= 1;
        auction.retry_hint = auction.retry_hint.max(retry_hint);
        if !bids.is_empty() {
            auction
                .bids
                .extend(bids.into_iter().map(|bid| bid.through(from)));
            let kind = self.net.job(id.job).kind as usize;
            let shape = &self.net.shapes[kind];
            let container = self.net.container(self.node.problem);
            let affinities = self.net.scorer(self.node.problem).affinities();
            let sampling = (id.number & AuctionId::RANDOM_FLAGS != 0).then(|| Sampling {
                seed: draw(
                    self.net.seed,
                    Purpose::BidSample,
                    id.job.into(),
                    id.number.into(),
                ),
                is_for_ties: id.number & AuctionId::RANDOM_TIES != 0,
            });
            if affinities.is_plain(kind) {
                keep_best(
                    &mut auction.bids,
                    &self.net.workload.kinds[kind],
                    shape,
                    container,
                    sampling,
                );
            } else {
                keep_best_of_places(&mut auction.bids, kind, affinities, sampling);
            }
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
            let hops = auction.level;
            let bids = auction.bids[..].into();
            let retry_hint = auction.retry_hint;
            self.world.send(
                parent,
                Message::Answer {
                    auction: id,
                    hops,
                    bids,
                    retry_hint,
                },
            );
        } else if id.by == self.node.id && !std::mem::replace(&mut auction.is_over, true) {
            let bids = std::mem::take(&mut auction.bids).into_vec();
            let retry_hint = auction.retry_hint;
            self.award(id.job, id.number, bids, retry_hint);
        }
    }
}

//! One end of the link to a neighbour: what a message must carry, and when it can be read.
//!
//! A message stands for its sender's whole set, but carries only the *difference*: the members that
//! were not in the previous message, nor in the neighbour's last set. The receiver has the others
//! already, provided that it has read that previous message. So a message that overtakes another
//! waits for it. These are the delta intervals of P. S. Almeida, A. Shoker and C. Baquero, "Delta
//! state replicated data types".
//!
//! The receiver cannot tell a late message from a lost one. After a while, it asks for the set that
//! it cannot read, by its fingerprint. If the sender still holds that set, it sends a *repair*, which
//! builds on no earlier message. If not, a later message is on its way, and is asked for in turn.
//!
//! ```text
//! A ── 1: a ─────────────▶ B
//! A ── 2: b ──╳
//! A ── 3: c ─────────────▶ B   waits for 2
//! A ◀── has a, wants abc ─ B
//! A ── 4: bc ────────────▶ B   a repair
//! ```
//!
//! A small set is sent whole, and so never waits. So is every set on a link that is known to lose
//! messages for good, where a repair would need two more of them to arrive.

use std::cell::OnceCell;
use std::num::NonZeroU64;

use huddle_model::ContainerId;
use huddle_model::time::Nanos;
use serde::{Deserialize, Serialize};

use super::Coalition;
use super::gathering::Phase;
use super::problem::Problem;
use super::retain::{Difference, Retained};
use crate::anti_entropy::{Link, LinkHeader};

/// A message to a neighbour.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CoalitionMessage {
    /// The whole set that the sender held when it sent this. In memory, a reference to it stands
    /// for the members that the message carries and those that its receiver has already.
    pub retained: Retained,
    /// The fingerprint of that set, a sequence number and an acknowledgement.
    pub header: LinkHeader,
    /// The wire size of the members that it carries.
    pub carried_bytes: u32,
    /// Whether it can only be read after the previous message on its link.
    pub is_difference: bool,
    /// The fingerprint of a set of the receiver that the sender could not read.
    pub wanted: Option<NonZeroU64>,
    /// Whether it is gossip, or helps to gather bids before that.
    pub phase: Phase,
}

impl CoalitionMessage {
    /// A probe. It has no sequence number, and no [`Channel`] reads it.
    pub(super) fn probe(problem: &Problem) -> Self {
        let retained = problem.empty_set().clone();
        Self {
            header: LinkHeader {
                fingerprint: retained.fingerprint(),
                sequence: 0,
                acknowledged: 0,
            },
            retained,
            carried_bytes: 0,
            is_difference: false,
            wanted: None,
            phase: Phase::Probe,
        }
    }
}

/// What a node remembers about one neighbour.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Channel {
    pub link: Link,
    /// By its id, the model checker matches the two ends of a link.
    pub neighbour: ContainerId,
    /// The sequence number of the newest message that was read. It may still be in the inbox.
    read: u32,
    /// Whether the link has a probability of loss.
    is_lossy: bool,
    /// The neighbour's newest set, until the next message to it has left out its members.
    heard: Option<Retained>,
    backlog: Option<Box<Backlog>>,
}

/// What is only needed while messages are late, or the link is slow.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Backlog {
    /// Differences that wait for an earlier message, by ascending sequence number.
    pub early: Vec<CoalitionMessage>,
    /// Whether they have waited for so long that the earlier message may be lost.
    pub is_overdue: bool,
    /// Whether the neighbour has yet to be asked for the last of these sets.
    pub must_ask: bool,
    /// The fingerprint of the own set that the neighbour has asked for.
    pub wanted: Option<u64>,
    /// Whether that set has yet to be sent.
    pub must_repair: bool,
    /// If the link was busy: the last set that the neighbour was told.
    told: Option<Retained>,
    /// When the timer expires that waits for the link.
    wakes_at: Nanos,
}

/// What a node has to tell at the end of a gossip interval.
pub struct News<'a> {
    strategy: &'a Coalition,
    set: &'a Retained,
    /// The set at the end of the previous interval.
    told: &'a Retained,
    difference: OnceCell<Difference>,
}

impl<'a> News<'a> {
    pub fn new(strategy: &'a Coalition, set: &'a Retained, told: &'a Retained) -> Self {
        Self {
            strategy,
            set,
            told,
            difference: OnceCell::new(),
        }
    }

    fn since(&self, known: &Retained) -> Difference {
        Difference::new(&self.strategy.problem, self.set, known)
    }
}

impl Channel {
    pub fn new(link: Link, neighbour: ContainerId, is_lossy: bool) -> Self {
        Self {
            link,
            neighbour,
            read: 0,
            is_lossy,
            heard: None,
            backlog: None,
        }
    }

    pub fn backlog(&self) -> Option<&Backlog> {
        self.backlog.as_deref()
    }

    /// Whether a node whose set has this fingerprint must send a message.
    pub fn must_send(&self, fingerprint: u64) -> bool {
        let is_owed = |backlog: &Backlog| {
            backlog.must_ask || (backlog.must_repair && backlog.wanted == Some(fingerprint))
        };
        self.link.needs_sync(fingerprint) || self.backlog().is_some_and(is_owed)
    }

    /// Whether the link is known to lose messages for good. `is_reliable` says that the transport
    /// makes up for losses.
    pub fn loses_messages(&self, is_reliable: bool) -> bool {
        self.is_lossy && !is_reliable
    }

    /// Whether a message waits for an earlier one.
    pub fn is_waiting(&self) -> bool {
        self.backlog().is_some_and(|it| !it.early.is_empty())
    }

    /// Asks for a repair from now on, if a message still waits.
    pub fn lose_patience(&mut self) {
        if let Some(backlog) = &mut self.backlog
            && !backlog.early.is_empty()
            && !backlog.is_overdue
        {
            backlog.is_overdue = true;
            backlog.must_ask = true;
        }
    }

    /// Whether a message can be neither read nor of any use, since a later one was read.
    pub fn is_outdated(&self, message: &CoalitionMessage) -> bool {
        message.is_difference && message.header.sequence <= self.read
    }

    /// Takes a message that has arrived at a node whose set has this fingerprint, and returns it if
    /// it can be read now.
    pub fn accept(
        &mut self,
        message: CoalitionMessage,
        fingerprint: u64,
    ) -> Option<CoalitionMessage> {
        if self.is_outdated(&message) {
            return None;
        }
        if message.wanted.map(u64::from) == Some(fingerprint) {
            let backlog = self.backlog.get_or_insert_default();
            // One repair is enough for all messages that ask for it.
            backlog.must_repair |= backlog.wanted != Some(fingerprint);
            backlog.wanted = Some(fingerprint);
        }

        let header = message.header;
        let has_gap = message.is_difference && header.sequence > self.read + 1;
        if !has_gap || header.fingerprint == fingerprint {
            self.read = self.read.max(header.sequence);
            return Some(message);
        }
        let backlog = self.backlog.get_or_insert_default();
        let wanted_before = backlog.missing();
        let early = &mut backlog.early;
        if let Err(position) = early.binary_search_by_key(&header.sequence, |it| it.header.sequence)
        {
            early.insert(position, message);
        }
        backlog.must_ask |= backlog.missing() != wanted_before;
        None
    }

    /// The next waiting message, if the gap before it has closed.
    pub fn release(&mut self) -> Option<CoalitionMessage> {
        let backlog = self.backlog.as_mut()?;
        backlog.early.retain(|it| it.header.sequence > self.read);
        let mut next = None;
        if backlog.early.first().map(|it| it.header.sequence) == Some(self.read + 1) {
            self.read += 1;
            next = Some(backlog.early.remove(0));
        }
        if backlog.early.is_empty() {
            backlog.stop_waiting();
            if backlog.is_idle() {
                self.backlog = None;
            }
        }
        next
    }

    /// Records a message that was read. `fingerprint` is that of the node's set after merging it.
    pub fn record(&mut self, message: CoalitionMessage, fingerprint: u64, has_news: bool) {
        // Without news, the set has nothing that the next difference could leave out.
        if self.link.is_newest(message.header) && (has_news || self.backlog.is_some()) {
            self.heard = Some(message.retained);
        }
        self.link.record_received(message.header, fingerprint);
    }

    /// Stops waiting if the node has got the missing set from other neighbours.
    pub fn catch_up(&mut self, fingerprint: u64) {
        if let Some(backlog) = &mut self.backlog
            && let Some(last) = backlog.early.last()
            && last.header.fingerprint == fingerprint
        {
            self.read = last.header.sequence;
            self.link.record_received(last.header, fingerprint);
            backlog.stop_waiting();
        }
    }

    /// Puts off the news until the link is free. Returns whether a timer must be set for that.
    pub fn postpone(&mut self, news: &News, free_at: Nanos, now: Nanos) -> bool {
        let backlog = self.backlog.get_or_insert_default();
        backlog.told.get_or_insert_with(|| news.told.clone());
        let needs_timer = backlog.wakes_at <= now;
        if needs_timer {
            backlog.wakes_at = free_at;
        }
        needs_timer
    }

    /// The message that brings the neighbour up to date.
    pub fn message(&mut self, news: &News, is_reliable: bool) -> CoalitionMessage {
        let problem = &news.strategy.problem;
        let fingerprint = news.set.fingerprint();
        let heard = self.heard.as_ref();
        let backlog = self.backlog();

        let is_whole = news.set.wire_bytes() <= news.strategy.whole_set_bytes
            || self.loses_messages(is_reliable);
        let is_repair = backlog.is_some_and(|it| it.wanted == Some(fingerprint));
        let carried_bytes = if is_whole {
            news.set.wire_bytes()
        } else if is_repair {
            news.since(problem.empty_set()).wire_bytes(problem, heard)
        } else if let Some(told) = backlog.and_then(|it| it.told.as_ref()) {
            news.since(told).wire_bytes(problem, heard)
        } else {
            // Most neighbours were told the same set last.
            let difference = news.difference.get_or_init(|| news.since(news.told));
            difference.wire_bytes(problem, heard)
        };
        CoalitionMessage {
            retained: news.set.clone(),
            carried_bytes,
            is_difference: !is_whole && !is_repair,
            wanted: backlog.and_then(Backlog::missing).and_then(NonZeroU64::new),
            header: self.link.record_sent(fingerprint),
            phase: Phase::Gossip,
        }
    }

    /// Records that the neighbour holds the set with this fingerprint, or was sent it.
    pub fn settle(&mut self, fingerprint: u64) {
        self.heard = None;
        let Some(backlog) = &mut self.backlog else {
            return;
        };
        backlog.must_ask = false;
        backlog.must_repair = false;
        backlog.told = None;
        backlog.wanted.take_if(|wanted| *wanted != fingerprint);
        if backlog.is_idle() {
            self.backlog = None;
        }
    }
}

impl Backlog {
    /// The fingerprint of the neighbour's newest set, if that needs a repair.
    fn missing(&self) -> Option<u64> {
        let last = self.early.last()?;
        self.is_overdue.then_some(last.header.fingerprint)
    }

    fn stop_waiting(&mut self) {
        self.early.clear();
        self.is_overdue = false;
        self.must_ask = false;
    }

    fn is_idle(&self) -> bool {
        self.early.is_empty() && self.wanted.is_none() && self.told.is_none()
    }
}

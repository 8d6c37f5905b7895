//! What `coalition`, `classic` and `cbba` have in common.

use huddle_model::bidding::{Bidding, Start};
use huddle_model::random::mix;
use huddle_model::time::Nanos;
use huddle_model::{Composition, CompositionCondition, ContainerId, Enforce};
use serde::{Deserialize, Serialize};

use crate::anti_entropy::Link;
use crate::{Effects, Timer};

/// The timer that ends a gossip interval.
pub const FLUSH: Timer = Timer(0);

/// The timer of the Dutch clock.
pub const CLOCK: Timer = Timer(1);

/// Whether a composition is one of the four in the published rule: a hard `same`, `diff`, `share`
/// or `nshare`.
pub fn is_basic(condition: &CompositionCondition) -> bool {
    use Composition::{Diff, Nshare, Same, Share};
    condition.enforce == Enforce::Hard
        && matches!(condition.composition, Same | Diff | Share(_) | Nshare(_))
}

/// The settings that decide when nodes send.
#[derive(Debug)]
pub struct GossipSettings {
    /// How long a node collects changes before it sends them; with 0 it sends each at once.
    pub interval: Nanos,
    /// Whether only some nodes start by themselves, so that the others need a message.
    pub wakes_others: bool,
}

impl GossipSettings {
    pub fn new(bidding: &Bidding) -> Self {
        Self {
            interval: bidding.gossip_interval,
            wakes_others: matches!(bidding.start, Start::Nodes(_)),
        }
    }

    /// A link on which nothing was sent yet. `nothing` is the fingerprint of a node that knows of
    /// no bid. If all nodes start by themselves, that is what silence means. Otherwise neighbours
    /// must be woken.
    pub fn link(&self, nothing: u64) -> Link {
        Link::new((!self.wakes_others).then_some(nothing), nothing)
    }
}

/// A node's timer for the Dutch clock.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct ClockTimer {
    /// When it expires, or expired last.
    due: Nanos,
    /// How far the clock has come under the model checker, which has no time: `now` is always 0.
    reached: Nanos,
}

impl ClockTimer {
    /// Makes sure that the timer expires at `next`, or before.
    pub fn set<M>(&mut self, next: Nanos, now: Nanos, effects: &mut impl Effects<M>) {
        // A running timer that expires earlier is enough, since the node then looks again.
        if self.due <= self.time(now) || next < self.due {
            self.due = next;
            effects.wake_after(next - now, CLOCK);
        }
    }

    /// Records that the timer has expired. Only under the model checker can that be at time 0.
    pub fn expire(&mut self, now: Nanos) {
        if now == 0 {
            self.reached = self.due;
        }
    }

    /// The time to compare with [`DutchClock::reaches`](crate::DutchClock::reaches).
    pub fn time(&self, now: Nanos) -> Nanos {
        now.max(self.reached)
    }
}

/// The fingerprint of a view, given by the holder of each request node.
pub fn view_fingerprint(holders: impl Iterator<Item = Option<ContainerId>>) -> u64 {
    holders.fold(0, |sum, holder| {
        mix(sum ^ holder.map_or(u64::MAX, |node| u64::from(node.0)))
    })
}

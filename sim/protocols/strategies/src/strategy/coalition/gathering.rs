//! Before they gossip, nodes can gather all bids along a spanning tree.
//!
//! Under gossip, each node merges and sends a new set in every round, until the best bids have
//! crossed the container. If sets are large, those merges are most of the work. The echo algorithm
//! (E. J. H. Chang, "Echo algorithms: depth parallel operations on general graphs", 1982) needs one
//! for each node with children:
//!
//! ```text
//! probes   spread from the root. A node's parent is the sender of its first probe.
//! echoes   return. A node that has heard from all neighbours sends its parent the merged set.
//! gossip   begins at the root, and spreads its set. A node joins in with the first such message.
//! ```
//!
//! Gathering only delays gossip, so the outcome does not depend on it. A loss, a crash or a
//! partition can leave an echo out. Nodes therefore also begin to gossip at a deadline.

use huddle_model::time::Nanos;
use serde::{Deserialize, Serialize};

use crate::Description;

/// Timers cannot be cancelled, and one for the whole wait would keep the run going long after
/// agreement. So the deadline is counted in ticks of this many hops.
const HOPS_PER_TICK: u64 = 3;

/// What a message is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Phase {
    /// It spreads the tree, and has no set.
    Probe,
    /// It has the set of a subtree.
    Echo,
    /// Its sender no longer gathers, or never has.
    Gossip,
}

/// The state of a node that does not gossip yet.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Gathering {
    role: Role,
    /// By neighbour, whether its probe or echo has arrived. The network may duplicate either.
    has_answered: Vec<bool>,
    /// The number of neighbours that have not answered.
    missing: usize,
    tick: Nanos,
    ticks_left: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum Role {
    /// No probe has arrived.
    Unreached,
    Root,
    /// It owes an echo to the neighbour at this position.
    Child(usize),
    /// It has sent its echo.
    Done,
}

/// What a node does once all its neighbours have answered.
pub enum Completion {
    /// It sends its set to the neighbour at this position.
    Echo(usize),
    /// It is the root, and has the bids of all nodes.
    Gossip,
}

impl Gathering {
    /// For a node with so many links that starts `now`; `None` if the deadline has passed.
    ///
    /// The deadline is `hops` times the duration of a `hop` after the start of the run. So agents
    /// that a later fault replaces do not wait again, for a root that may be gone.
    pub fn new(is_root: bool, links: usize, hops: u64, hop: Nanos, now: Nanos) -> Option<Self> {
        // A tick is added to the current time, which no scenario lets exceed `Nanos::MAX / 4`.
        let tick = hop.saturating_mul(HOPS_PER_TICK).clamp(1, Nanos::MAX / 4);
        let ticks_left = hops.div_ceil(HOPS_PER_TICK).saturating_sub(now / tick);
        (links > 0 && ticks_left > 0).then(|| Self {
            role: if is_root { Role::Root } else { Role::Unreached },
            has_answered: vec![false; links],
            missing: links,
            tick,
            ticks_left,
        })
    }

    /// The time from one tick to the next.
    pub fn tick(&self) -> Nanos {
        self.tick
    }

    /// Counts a tick. Returns whether the node goes on waiting.
    pub fn count_tick(&mut self) -> bool {
        self.ticks_left -= 1;
        self.ticks_left > 0
    }

    /// Records the probe or echo of a neighbour. Returns whether that has become the parent, so
    /// that all others must be probed.
    pub fn record(&mut self, neighbour: usize) -> bool {
        if !std::mem::replace(&mut self.has_answered[neighbour], true) {
            self.missing -= 1;
        }
        let is_first = self.role == Role::Unreached;
        if is_first {
            self.role = Role::Child(neighbour);
        }
        is_first
    }

    /// What is due if all neighbours have answered. An echo is due only once.
    pub fn complete(&mut self) -> Option<Completion> {
        match self.role {
            Role::Root if self.missing == 0 => Some(Completion::Gossip),
            Role::Child(parent) if self.missing == 0 => {
                self.role = Role::Done;
                Some(Completion::Echo(parent))
            }
            _ => None,
        }
    }

    /// Describes it for the model checker.
    pub fn describe(&self, state: &mut Description) {
        state.word(match self.role {
            Role::Unreached => 0,
            Role::Root => 1,
            Role::Done => 2,
            Role::Child(parent) => 3 + parent as u64,
        });
        state.word(self.ticks_left);
        state.words(self.has_answered.iter().copied());
    }
}

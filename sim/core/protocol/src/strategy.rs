//! Strategies: the protocols that stitch one request.
//!
//! Each node of such a protocol holds a *view*, the stitching that it believes in. A view is a pure
//! function of the node's state, so an observer computes it when it needs it, and once for equal
//! states.
//!
//! - [`Strategy`]: the four methods that a [`Protocol`] needs for that.
//! - [`Inspect`]: optional. It lets `huddle check` compare states and the virtual runtime detect
//!   endless cycles.
//!
//! `sim/examples/own_strategy.rs` is a complete strategy in one file.

use huddle_model::{ContainerId, Gap, Stitching};
use serde::{Deserialize, Serialize};

use crate::{Description, DutchClock, Protocol, Serializable};

/// What a node decides from its state.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Decision {
    /// The node's view. It may be incomplete.
    pub stitching: Stitching,
    /// How much better the best stitching of the bids that the node knows can be at most. It is 0
    /// if a search has proven this one optimal, and `None` if nothing is known.
    pub gap: Option<Gap>,
    /// Search steps taken. Runtimes look at views less often where decisions are expensive.
    pub steps: u64,
}

impl Decision {
    /// A stitching that took no search.
    pub fn of(stitching: Stitching) -> Self {
        Self {
            stitching,
            gap: None,
            steps: 0,
        }
    }

    /// Whether a search used up its budget, so that the stitching may not be the best. An auction
    /// has a gap without any search.
    pub fn is_budget_exhausted(&self) -> bool {
        self.steps > 0 && self.gap.is_some_and(|gap| gap != Gap::default())
    }
}

/// The size of an agent's memory.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Footprint {
    /// Bids in its shared state.
    pub bids: usize,
    /// Whether a cap removed bids that would otherwise be kept.
    pub capped: bool,
    /// Bytes of the agent, its links, and its share of what it holds together with other agents.
    pub bytes: usize,
}

/// A protocol that stitches one request, and is made for it. Its agents can be serialized, so that
/// several processes can simulate a run together, and continue it later.
pub trait Strategy: Protocol<Agent: Serializable> {
    /// What a view is decided from. It must be cheap to take.
    type Snapshot: Serializable;

    /// Fingerprint of the state that a view is decided from. Equal states have equal fingerprints.
    fn fingerprint(&self, agent: &Self::Agent) -> u64;

    /// A copy of the state that the node's view is decided from.
    fn snapshot(&self, agent: &Self::Agent) -> Self::Snapshot;

    /// The view that follows from a snapshot. Equal snapshots give equal views on every node.
    fn decide(&self, snapshot: &Self::Snapshot) -> Decision;

    /// The size of the agent's memory.
    fn footprint(&self, agent: &Self::Agent) -> Footprint;
}

/// Lets others look inside a strategy. Every method has a default, so
/// `impl Inspect for MyStrategy {}` is enough to start with: `huddle check` then tries single
/// schedules only, and endless cycles are not detected.
pub trait Inspect: Strategy {
    /// A hash of the state of all agents and of the messages in flight. Versions and times are
    /// normalised, so that a run that repeats itself shows the same hash again. `None` if the
    /// strategy cannot run in cycles.
    ///
    /// `messages` are (receiver, position of the sender among the receiver's neighbours, message)
    /// in delivery order.
    fn recurrence(
        &self,
        agents: &[&Self::Agent],
        messages: &[(ContainerId, usize, &Self::Message)],
    ) -> Option<u64> {
        let _ = (agents, messages);
        None
    }

    /// Describes everything in a node's state that can influence what it ever does or decides.
    /// Numbers that only rise are written as readings of counters. Returns `false` if the strategy
    /// cannot do this, or if its steps depend on the time.
    fn describe(&self, node: ContainerId, agent: &Self::Agent, state: &mut Description) -> bool {
        let _ = (node, agent, state);
        false
    }

    /// Describes the effect that a message in flight can still have on its receiver. `neighbour`
    /// is the position of the sender among the receiver's neighbours. By default, messages count as
    /// equal only if they are serialized alike.
    fn describe_message(
        &self,
        (node, receiver): (ContainerId, &Self::Agent),
        neighbour: usize,
        message: &Self::Message,
        state: &mut Description,
    ) {
        let _ = (node, receiver, neighbour);
        state.serialized(message);
    }

    /// Describes the whole content of a message, whatever its receiver knows. `link` is its sender
    /// and its receiver. The default is that of [`describe_message`](Self::describe_message).
    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        message: &Self::Message,
        state: &mut Description,
    ) {
        let _ = link;
        state.serialized(message);
    }

    /// Whether a message in flight has no effect on its receiver, whenever it arrives.
    fn is_spent(&self, receiver: &Self::Agent, neighbour: usize, message: &Self::Message) -> bool {
        let _ = (receiver, neighbour, message);
        false
    }

    /// Enters a [spent](Self::is_spent) message in the agent's own bookkeeping, before the
    /// exploration drops it.
    fn absorb(&self, receiver: &mut Self::Agent, neighbour: usize, message: &Self::Message) {
        let _ = (receiver, neighbour, message);
    }

    /// Whether agents note [`Assigned`](huddle_model::event::EventKind::Assigned) whenever they name
    /// another holder, so that views can be read off a recording.
    fn notes_assignments(&self) -> bool {
        false
    }

    /// Whether a reliable transport replaces all agents by new ones when a node loses or finds a
    /// neighbour. Otherwise that node only gets [`NeighbourDown`](crate::Input::NeighbourDown) and
    /// [`NeighbourUp`](crate::Input::NeighbourUp), and the strategy must recover by itself.
    fn restarts_after_faults(&self) -> bool {
        true
    }

    /// The clock by which nodes announce their bids, in a Dutch auction.
    fn dutch_clock(&self) -> Option<DutchClock> {
        None
    }

    /// Whether each node knows only its own part: what it holds, and the paths of those request
    /// nodes. Then nothing is wrong with views that differ. A run has converged once it is silent,
    /// and no two nodes of a component hold the same request node.
    fn views_are_local(&self) -> bool {
        false
    }

    /// Whether a check accepts that the outcome depends on the order of messages. It then proves of
    /// every outcome that it is valid and, with routes, that no robot could add a task that nobody has.
    fn outcome_may_vary(&self) -> bool {
        false
    }
}

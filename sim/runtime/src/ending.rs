//! How a run ended. All runtimes end here, and the tracker makes the outcome of it.

use huddle_agent::Footprint;
use huddle_problem::outcome::Cycle;
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::wording::counted;
use serde::{Deserialize, Serialize};

use super::traffic::Traffic;

/// With more messages on their way than this for each link, a network counts as overloaded.
const LONG_QUEUE: u64 = 100;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ending {
    /// No message is in flight, and no timer or start is pending.
    Silent,
    /// The state of agents and messages recurred.
    Oscillating,
    /// The run reached its limit of time or messages.
    Limit,
    Cancelled,
}

impl Ending {
    /// Says so if the limit of messages has ended the run, or if it stopped with long queues. For jobs, the summary adds a notice about
    /// the time limit.
    pub fn notices(self, traffic: &Traffic, plan: &Plan) -> impl Iterator<Item = String> {
        let (Plan { network, run, instance, .. }, is_cut_short) = (plan, self == Self::Limit);
        let limit = (is_cut_short && traffic.delivered >= run.until.messages).then(|| {
            let limit = counted(run.until.messages, "message");
            format!("The run stopped at its limit of {limit}. Raise `run.until.messages` to see the rest.")
        });
        let is_long = traffic.in_flight() > LONG_QUEUE * instance.container.directed_links() as u64;
        let overload = (is_cut_short && network.has_queues() && is_long).then(|| {
            format!(
                "At the end, {} still waited for a link or a node. The network is overloaded, so the run may never end.",
                counted(traffic.in_flight(), "message")
            )
        });
        limit.into_iter().chain(overload)
    }
}

/// The memory of all agents together.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Footprints {
    pub agents: usize,
    pub bids_max: usize,
    pub bytes: usize,
    pub capped: bool,
    pub pruning_incomplete: bool,
}

impl Footprints {
    pub fn add(&mut self, footprint: &Footprint) {
        let Footprint { bids, capped, pruning_incomplete, bytes } = *footprint;
        *self = self.join(Self { agents: 1, bids_max: bids, bytes, capped, pruning_incomplete });
    }

    pub fn join(self, other: Self) -> Self {
        Self {
            agents: self.agents + other.agents,
            bids_max: self.bids_max.max(other.bids_max),
            bytes: self.bytes + other.bytes,
            capped: self.capped || other.capped,
            pruning_incomplete: self.pruning_incomplete || other.pruning_incomplete,
        }
    }
}

/// What a runtime knows at the end of a run.
#[derive(Debug)]
pub struct Ended {
    pub ending: Ending,
    /// Time of the last event.
    pub at: Nanos,
    pub traffic: Traffic,
    pub footprints: Footprints,
    /// One period of an oscillation, if it was recorded.
    pub cycle: Option<Cycle>,
    /// What the user should know about the run.
    pub notices: Vec<String>,
}

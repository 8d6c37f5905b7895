//! What a strategy for missions is built from.

use std::sync::Arc;

use huddle_model::parameter::Parameters;
use huddle_model::time::{Nanos, SECOND};
use huddle_problem::plan::faults::{Channel, Impairment};
use huddle_problem::run::Run;
use huddle_runtime::timing::long_round_trip;

use crate::{Briefing, Mission};

/// The bytes of a long bulletin and its answer.
const EXCHANGE_BYTES: usize = 500;

/// A beacon has time for this many robots on a shared channel. A larger fleet is mostly spread out,
/// and where it is not, robots see how long they wait.
const MAX_CONTENDERS: usize = 10;

/// What every robot is told before a mission. It has neither the tasks nor the faults to come, nor
/// how much the radio loses.
pub struct MissionSetup<'a> {
    /// The parameters of the strategy. They have been checked against its spec.
    pub parameters: &'a Parameters,
    /// The seed of the run, for the random choices of robots.
    pub seed: u64,
    /// The number of container nodes: robots, and those that only relay messages.
    pub nodes: usize,
    /// The section `mission` of the scenario.
    pub mission: &'a Mission,
    /// Whether a `capacity` limits the tasks that a robot can plan.
    pub has_capacity: bool,
    /// How long a robot waits for further messages before it decides.
    pub gossip_interval: Nanos,
    /// A long time for a message and its answer.
    pub round_trip: Nanos,
    pub(crate) bandwidth: Bandwidth,
    /// The mean time that a robot needs for a message that it receives.
    pub(crate) processing: Nanos,
    /// For bindings to other languages, which need the names of all tasks.
    #[doc(hidden)]
    pub briefing: &'a Arc<Briefing>,
}

impl<'a> MissionSetup<'a> {
    pub(crate) fn new(run: &'a Run, briefing: &'a Arc<Briefing>) -> Self {
        let plan = &run.plan;
        Self {
            parameters: &plan.bidding.parameters,
            seed: run.seed,
            nodes: plan.instance.container.len(),
            mission: &briefing.mission,
            has_capacity: plan.instance.capacity.is_some(),
            gossip_interval: plan.bidding.gossip_interval,
            round_trip: long_round_trip(plan),
            bandwidth: Bandwidth::of(&plan.network.impairment),
            processing: plan.network.processing.mean() as Nanos,
            briefing,
        }
    }

    /// `mission.beacon`, or the time for a long message and its answer if the radio is slower than that.
    /// On a shared channel, these may have to wait for the messages of other robots.
    pub(crate) fn beacon(&self) -> Nanos {
        let senders = match self.bandwidth {
            Bandwidth::Shared(_) => self.nodes.min(MAX_CONTENDERS) as u64,
            _ => 1,
        };
        let sending = self
            .bandwidth
            .time_for(EXCHANGE_BYTES)
            .saturating_mul(senders);
        let exchange = self.round_trip.saturating_add(sending);
        self.mission.beacon.max(exchange)
    }
}

/// How fast a radio sends.
#[derive(Clone, Copy)]
pub(crate) enum Bandwidth {
    Unlimited,
    /// The bytes per second of the slowest link.
    PerLink(u64),
    Shared(Channel),
}

impl Bandwidth {
    fn of(impairment: &Impairment) -> Self {
        let per_link = impairment
            .min_bandwidth()
            .map_or(Self::Unlimited, Self::PerLink);
        impairment.channel.map_or(per_link, Self::Shared)
    }

    /// How long a message of this size takes to leave, once it has begun to.
    pub fn time_for(self, bytes: usize) -> Nanos {
        match self {
            Self::Unlimited => 0,
            Self::PerLink(rate) => (bytes as u64).saturating_mul(SECOND).div_ceil(rate),
            Self::Shared(channel) => channel.airtime(bytes as u64),
        }
    }
}

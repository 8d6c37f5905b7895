//! What a strategy for missions is built from.

use std::sync::Arc;

use huddle_model::parameter::Parameters;
use huddle_model::time::Nanos;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_runtime::timing::{long_round_trip, rounds};

use crate::{Briefing, Mission};

/// The most times that a message is repeated.
const MAX_REPEATS: u64 = 20;

/// The loss that robots reckon with under fading, whose true loss changes as they move.
const FADING_LOSS: f64 = 0.5;

/// What every robot is told before a mission. It has neither the tasks nor the faults to come.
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
    /// How often a robot repeats a message, so that it arrives with a probability of 99%.
    pub(crate) repeats: u64,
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
            repeats: repeats(plan),
            briefing,
        }
    }
}

fn repeats(plan: &Plan) -> u64 {
    let impairment = &plan.network.impairment;
    let mut loss = impairment.worst_loss();
    if impairment.fading.is_some() {
        loss = impairment.loss.max(FADING_LOSS);
    }
    (rounds(loss, 0.01) - 1).min(MAX_REPEATS)
}

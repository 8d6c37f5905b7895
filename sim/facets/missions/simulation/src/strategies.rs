//! The strategies that come with missions.
//!
//! All but `central` share one way of talking, `gossip`: a robot broadcasts what it knows of tasks,
//! and the latest plan of each robot, which its `board` keeps. They differ only in their *policy*,
//! which chooses a route from that. So a comparison shows the effect of the policy alone.

pub mod board;
mod cbba;
mod exchange;
pub mod gossip;
mod nearest;
pub mod planning;

use huddle_model::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::Plan;
use huddle_runtime::Unsupported;
use huddle_strategies::Registry;

use self::cbba::Cbba;
use self::exchange::Exchange;
use self::gossip::Gossip;
use self::nearest::Nearest;
use crate::{MissionEvent, MissionStrategy, Onboard, Radio, register};

pub const CENTRAL: &str = "central";

/// Adds `exchange`, `cbba`, `nearest` and `central` for missions.
pub fn register_built_in(registry: &mut Registry) {
    // The other names also stand for strategies outside missions, whose specs stay.
    let spec = |name: &str| StrategySpec {
        name: name.to_owned(),
        summary: "each robot takes the nearest task that no neighbour is known to want; only for \
                  missions"
            .to_owned(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::World,
    };
    register(registry, spec("nearest"), |setup| {
        Gossip::new(setup, Nearest)
    });
    register(registry, spec("cbba"), |setup| {
        Gossip::new(setup, Cbba::new(setup))
    });
    register(registry, spec("exchange"), |setup| {
        Gossip::new(setup, Exchange::new(setup))
    });
    register(registry, spec(CENTRAL), |_| Obedient);
}

/// Refuses the parameters that a built-in strategy has only outside missions.
pub fn check_parameters(plan: &Plan) -> Result<(), Unsupported> {
    let strategy = plan.bidding.strategy.as_str();
    let (read, hint) = match strategy {
        "cbba" => ("warping", "`mission.beacon` and `mission.bundle` tune it"),
        "exchange" => ("effort", "robots trade with their neighbours"),
        CENTRAL => ("", "`solvers.local_search` tunes it"),
        _ => return Ok(()),
    };
    match plan.bidding.parameters.keys().find(|name| *name != read) {
        Some(name) => Err(Unsupported::by_strategy(format!(
            "in a mission, `{strategy}` has no parameter `{name}`; {hint}"
        ))),
        None => Ok(()),
    }
}

/// The robots of `central`, whose routes the world's oracle sets.
struct Obedient;

impl MissionStrategy for Obedient {
    type Memory = ();
    type Message = ();

    fn memory(&self, _: &Onboard) {}

    fn step(&self, (): &mut (), _: &mut Onboard, _: MissionEvent<()>, _: &mut Radio<()>) {}

    fn wire_bytes(&self, (): &()) -> u32 {
        0
    }
}

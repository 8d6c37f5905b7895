//! Missions: robots drive their routes while they bid.
//!
//! ```text
//!                 percepts                      events
//!  world ─────────────────────▶ pilot ─────────────────────▶ MissionStrategy
//!    │   ◀─────────────────────       ◀─────────────────────
//!    ▼             routes       Onboard     routes, messages
//! MissionLog
//! ```
//!
//! The *world* knows where everything is: it moves the robots, lets tasks appear and expire, and
//! says who can hear whom. The *pilot* of a robot is its agent in the engine. It keeps what the
//! robot knows, [`Onboard`], and calls its [`MissionStrategy`].

#![forbid(unsafe_code)]

#[macro_use(named)]
extern crate huddle_model;

mod area;
mod leg;
pub mod log;
mod mission;
mod onboard;
mod percept;
mod pilot;
mod setup;
mod strategies;
mod strategy;
mod world;

use std::sync::Arc;

use huddle_check::{CheckResult, Settings};
use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Plan, Transport};
use huddle_problem::run::Run;
use huddle_protocol::AnyProtocol;
use huddle_runtime::{Control, RuntimeError, Unsupported};
use huddle_strategies::{Extension, Registry};

pub use self::area::Area;
pub use self::mission::{Briefing, Discovery, Idle, Mission, mission_of};
pub use self::onboard::{Onboard, RouteError, TaskNews};
use self::pilot::Pilot;
pub use self::setup::MissionSetup;
pub use self::strategies::board::{Board, Claim, Intent};
pub use self::strategies::gossip::{Gossip, Policy, Turn};
pub use self::strategies::planning::next_visit;
pub use self::strategies::register_built_in;
pub use self::strategy::{MissionEvent, MissionStrategy, Radio};
use self::world::MissionWorld;

/// Adds a strategy for missions under the name in its spec. `make` builds it for one run.
///
/// If a strategy for other work has that name, its spec stays, and the name stands for both.
pub fn register<S: MissionStrategy>(
    registry: &mut Registry,
    spec: StrategySpec,
    make: impl Fn(&MissionSetup<'_>) -> S + Send + Sync + 'static,
) {
    registry.register_for_world(spec, move |run| {
        let briefing = Briefing::new(&run.plan);
        let strategy = make(&MissionSetup::new(run, &briefing));
        AnyProtocol::of(Pilot::new(strategy, briefing))
    });
}

/// Runs plans that have a [`Mission`], and adds a [`log::MissionLog`] to the sections of the outcome.
pub struct MissionExtension;

impl Extension for MissionExtension {
    fn can_run(&self, plan: &Plan) -> Result<(), Unsupported> {
        if plan.transport() == Transport::Reliable {
            return Err(Unsupported::at(
                "network.transport",
                "in a mission, strategies cope with loss by themselves; use `raw`",
            ));
        }
        strategies::check_parameters(plan)
    }

    fn run(
        &self,
        registry: &Registry,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let protocol = registry.protocol_for_world(run)?;
        let world = Box::new(MissionWorld::new(run, control));
        huddle_runtime::world::run(protocol, world, run, observer, control)
    }

    fn can_check(&self, _: &Plan) -> Result<(), Unsupported> {
        Err(cannot_be_checked())
    }

    fn check(&self, _: &Plan, _: &Settings, _: &Control) -> Result<CheckResult, Unsupported> {
        Err(cannot_be_checked())
    }
}

fn cannot_be_checked() -> Unsupported {
    Unsupported::at(
        "mission",
        "a check explores the orders of messages without a clock, but in a mission the time decides \
         where robots are and whom they hear; try `huddle run --seeds`, or remove `mission` to check \
         how routes are planned",
    )
}

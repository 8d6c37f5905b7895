//! What sets the routes in a mission, and the run of one.

use std::sync::Arc;

use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::run::Run;
use huddle_protocol::AnyProtocol;
use huddle_runtime::{Control, RuntimeError};

use crate::pilot::Pilot;
use crate::world::{MissionWorld, Oracle};
use crate::{Briefing, MissionEvent, MissionSetup, MissionStrategy, Onboard, Radio};

type MakePilots = dyn Fn(&MissionSetup<'_>) -> AnyProtocol + Send + Sync;

/// Builds a strategy for missions, whatever its type.
pub struct Steering {
    make: Box<MakePilots>,
    has_oracle: bool,
}

impl Steering {
    /// Each robot follows the strategy that `make` builds.
    pub fn by_robots<S: MissionStrategy>(
        make: impl Fn(&MissionSetup<'_>) -> S + Send + Sync + 'static,
    ) -> Self {
        let make = move |setup: &MissionSetup<'_>| {
            AnyProtocol::of(Pilot::new(make(setup), Arc::clone(setup.briefing)))
        };
        Self {
            make: Box::new(make),
            has_oracle: false,
        }
    }

    /// One planner sees everything, and sets all routes without a radio.
    pub(crate) fn by_oracle() -> Self {
        Self {
            has_oracle: true,
            ..Self::by_robots(|_| OracleFollower)
        }
    }

    /// Carries out a run that has its [`Briefing`]. The outcome has a
    /// [`MissionLog`](crate::log::MissionLog) among its sections.
    ///
    /// # Errors
    /// If a robot or the observer fails, or several processes should simulate the run.
    pub fn run(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let pilots = (self.make)(&MissionSetup::new(run, Briefing::of(run)));
        let oracle = self.has_oracle.then(|| Oracle::new(run, control));
        let world = Box::new(MissionWorld::new(run, oracle));
        huddle_runtime::world::run(pilots, world, run, observer, control)
    }
}

/// A robot whose route the oracle sets.
struct OracleFollower;

impl MissionStrategy for OracleFollower {
    type Memory = ();
    type Message = ();

    fn memory(&self, _: &Onboard) {}

    fn step(&self, (): &mut (), _: &mut Onboard, _: MissionEvent<()>, _: &mut Radio<()>) {}

    fn wire_bytes(&self, (): &()) -> u32 {
        0
    }
}

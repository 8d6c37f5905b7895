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
mod steering;
mod strategies;
mod strategy;
mod territory;
mod world;

pub use huddle_problem::plan::faults::Channel;

pub use self::area::Area;
pub use self::mission::{Briefing, Discovery, Idle, Mission, mission_of};
pub use self::onboard::{Onboard, RouteError, TaskNews};
pub use self::setup::MissionSetup;
pub use self::steering::Steering;
pub use self::strategies::board::{Board, Claim, Intent};
pub use self::strategies::built_in;
pub use self::strategies::gossip::{Gossip, Policy, Relays, Turn};
pub use self::strategies::planning::next_visit;
pub use self::strategy::{MissionEvent, MissionStrategy, Radio};

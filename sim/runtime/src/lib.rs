//! Runtimes drive the agents, deliver their messages and track the nodes' views.
//!
//! - [`virtual_time`]: a deterministic discrete-event simulation.
//! - [`live`]: one actor per node, in wall-clock time.
//! - [`explore`]: every interleaving of a small run; [`schedule`] replays one of them.
//! - [`central`]: a scheduler without agents, for comparison.
//! - [`clusters`]: entities that move, and the leaders that they obey.
//!
//! The others drive the same agents through [`huddle_agent::Strategy::step`] and report the same
//! events. A run ends in a [`huddle_problem::outcome::Outcome`]. [`Registry`] finds the strategy
//! and the runtime that a plan names.
#![forbid(unsafe_code)]

pub mod auctions;
pub mod central;
mod checkpoints;
pub mod clusters;
mod control;
mod durations;
mod ending;
mod environment;
pub mod explore;
mod failure;
pub mod faults;
pub mod follow;
mod frameworks;
mod job_tracker;
pub mod live;
mod log;
mod nodes;
mod peers;
mod refusals;
mod registry;
pub mod schedule;
mod time_series;
mod tracker;
mod traffic;
pub mod virtual_time;

pub use checkpoints::Checkpoints;
pub use control::{Control, Progress, Watcher};
pub use ending::time_is_up;
pub use failure::AgentFailure;
pub use peers::{Peers, Saved, Threads};
pub use refusals::refusal_at;
pub use registry::Registry;
pub use traffic::Traffic;

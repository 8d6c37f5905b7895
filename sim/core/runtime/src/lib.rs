//! The engine: it drives the agents of any protocol through a run.
//!
//! ```text
//!                 inputs                         reports
//!  Environment ───────────▶ nodes (Protocol) ───────────▶ observers ──▶ Outcome
//!  faults, clients          drivers: virtual_time, live
//! ```
//!
//! - [`requests`] and [`jobs`] set up a [`Run`](huddle_problem::run::Run) under either contract,
//!   and hand it to the driver that it names.
//! - [`world`] does the same for nodes that act on a world, which reacts.
//! - [`virtual_time`]: a deterministic discrete-event simulation.
//! - [`live`]: one actor per node, in wall-clock time.
//! - [`client`]: who submits jobs while a run goes on.
//! - [`timing`]: time-outs, and when a run is over.
//!
//! Both drivers step the same agents through [`huddle_protocol::Protocol::step`], and report the
//! same events. [`RuntimeError`] says why a run has no outcome. The hidden modules serve the other
//! drivers: the model checker and the oracle.
#![forbid(unsafe_code)]

mod checkpoints;
pub mod client;
mod control;
#[doc(hidden)]
pub mod durations;
#[doc(hidden)]
pub mod ending;
mod environment;
mod error;
pub mod follow;
#[doc(hidden)]
pub mod job_tracker;
pub mod jobs;
pub mod live;
mod log;
mod nodes;
mod observers;
mod peers;
mod problems;
mod quiescence;
pub mod requests;
pub mod schedule;
mod settings;
pub mod time_series;
pub mod timing;
#[doc(hidden)]
pub mod tracker;
mod traffic;
mod unsupported;
pub mod virtual_time;
pub mod world;

pub use checkpoints::{CheckpointError, Checkpoints};
pub use control::{Control, Poll, Progress, Watcher};
pub use ending::time_limit_warning;
pub use error::{AgentFailure, RuntimeError};
pub use peers::{Checkpointed, PeerError, Peers, ThreadPeers};
pub use settings::{derived_settings, detector_settings};
pub use traffic::Traffic;
pub use unsupported::Unsupported;

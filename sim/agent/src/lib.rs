//! Agents: one pure state machine per container node.
//!
//! A [`strategy`] gives agents their rules, and [`resilient`] wraps any strategy for runs in which
//! messages are lost or nodes fail. Runtimes drive the agents; agents know nothing of runtimes.
//! [`election`] is a strategy for nodes that choose leaders, and [`obey`] the rule by which
//! entities that move choose among these.
#![forbid(unsafe_code)]

mod any;
mod arrivals;
mod clock;
pub mod contract_net;
pub mod control_plane;
pub mod description;
pub mod election;
mod link;
pub mod obey;
pub mod resilient;
pub mod strategy;

pub use any::{AnyStrategy, AnyValue, to_bytes};
pub use clock::DutchClock;
pub use description::{Description, Reading};
pub use link::{Link, Stamp};
pub use resilient::{HEADER_BYTES, Packet, Resilient, ResilientAgent, TIMELESS, Timing};
pub use strategy::{
    Decision, Disturbance, Footprint, Hints, Input, Inspect, Serializable, Strategy, Timer, World,
};

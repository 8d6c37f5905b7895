//! Agents: one pure state machine per container node.
//!
//! Runtimes drive the agents; agents know nothing of runtimes.
//!
//! | module | what it is for |
//! |---|---|
//! | [`strategy`] | the traits of a strategy, and the strategies for a request |
//! | [`resilient`] | retransmission, failure detection and epochs around any strategy |
//! | [`contract_net`] | placing jobs by auctions, without a scheduler |
//! | [`control_plane`] | placing jobs by a replicated scheduler, as in Kubernetes |
//! | [`election`] | electing cluster heads |
//! | [`handover`] | attaching moving entities to cluster heads |
//! | [`description`] | how agents describe their states to the model checker |
#![forbid(unsafe_code)]

mod anti_entropy;
mod any;
mod arrivals;
mod clock;
pub mod contract_net;
pub mod control_plane;
pub mod description;
pub mod election;
pub mod handover;
pub mod resilient;
pub mod strategy;

pub use anti_entropy::{Link, LinkHeader};
pub use any::{AnyStrategy, AnyValue, to_bytes};
pub use clock::DutchClock;
pub use description::{Description, Reading};
pub use resilient::{HEADER_BYTES, Packet, Resilient, ResilientAgent, TIMELESS, Timing};
pub use strategy::{
    Decision, Disruption, Footprint, Hints, Input, Inspect, Serializable, Strategy, Timer, World,
};

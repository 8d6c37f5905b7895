//! What a protocol is. The engine knows protocols only through this crate, so it cannot tell the
//! built-in ones from anybody else's.
//!
//! | module | what it is for |
//! |---|---|
//! | [`protocol`] | the one trait that all agents follow, with its inputs and effects |
//! | [`strategy`] | the contract for requests: each node holds a view |
//! | [`job`] | the contract for jobs: nodes run tasks, and report what becomes of them |
//! | [`resilient`] | retransmission, failure detection and epochs around any protocol |
//! | [`description`] | how agents describe their states to the model checker |
//! | [`serialize`] | agents and messages as bytes |
#![forbid(unsafe_code)]

mod any;
pub mod clock;
pub mod description;
pub mod job;
pub mod protocol;
pub mod resilient;
pub mod serialize;
pub mod strategy;

pub use any::{AnyAgent, AnyJobProtocol, AnyProtocol, AnyStrategy, AnyValue};
pub use clock::DutchClock;
pub use description::{Description, Reading};
pub use job::{Ends, JobEvent, JobId, JobProtocol, JobSpec, LinkLoads, Running, Tasks};
pub use protocol::{Effects, Input, Outbox, Protocol, Serializable, Signal, TaskCommand, Timer};
pub use resilient::{HEADER_BYTES, Packet, Resilient, ResilientAgent, TIMELESS, Timing};
pub use serialize::to_bytes;
pub use strategy::{Decision, Footprint, Inspect, Strategy};

//! The protocols that come with Huddle: one pure state machine per container node. This crate also
//! has all names of [`huddle_protocol`], which says what a protocol is.
//!
//! | module | what it is for |
//! |---|---|
//! | [`protocol`] | the one trait that all agents follow, with its inputs and effects |
//! | [`strategy`] | views, and the protocols that stitch a request |
//! | [`job`] | jobs as nodes know them, and what nodes report about them |
//! | [`resilient`] | retransmission, failure detection and epochs around any protocol |
//! | [`contract_net`] | placing jobs by auctions, without a scheduler |
//! | [`control_plane`] | placing jobs by a replicated scheduler, as in Kubernetes |
//! | [`description`] | how agents describe their states to the model checker |
#![forbid(unsafe_code)]

mod anti_entropy;
pub mod contract_net;
pub mod control_plane;
pub mod strategy;
mod wire;

pub use anti_entropy::{Link, LinkHeader};
pub use huddle_protocol::*;

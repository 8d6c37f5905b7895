//! The vocabulary of the bidding: everything that a single node may know.
//!
//! ```text
//! Local (its attributes and links) ─┐
//!                                   ├──▶ Credits (its bids) ──▶ gossip ──▶ Stitching
//! Tender (request and conditions) ──┘
//! ```
//!
//! Protocols are built on this crate alone. It has no container graph, no plan, no list of arrivals
//! and no faults, so a node cannot know what it was not told. These are in `huddle-problem`.
//!
//! - [`Local`] and [`Attributes`]: what a node knows about itself.
//! - [`Tender`]: a [`Request`] with its [`Condition`]s, and what a node bids on it.
//! - [`Stitching`]: which container node holds each request node, and [`Objective`]: how good that
//!   is.
//! - [`RequestEdge`], [`LinkOffer`] and [`Path`]: what edges need, what links offer, and which links
//!   an edge is stitched to.
//! - [`route`]: robots, tasks at places, and what a route through them is worth.
//! - [`bidding`] and [`parameter`]: the settings of protocols.
//! - [`event`]: what a run reports while it is going on.
//! - [`time`], [`random`] and [`wording`]: durations, seeded random numbers, and numbers for people.
#![forbid(unsafe_code)]

#[macro_use]
mod named;

mod attributes;
pub mod bidder;
pub mod bidding;
mod capacity;
mod column;
mod condition;
mod credits;
mod demand;
mod edge;
pub mod event;
mod expression;
mod gap;
pub mod grouping;
mod id;
pub mod interruption;
pub mod job;
mod link;
mod link_cost;
mod local;
pub mod motion;
mod names;
mod objective;
pub mod order;
pub mod parameter;
mod path;
mod payment;
pub mod random;
mod request;
mod reserve;
mod resource;
pub mod route;
mod stitching;
mod tender;
pub mod time;
mod validator;
mod value;
pub mod wording;

pub use attributes::{AttributeTable, Attributes, AttributesRef, TYPE_ATTRIBUTE};
pub use bidder::Bid;
pub use capacity::Capacity;
pub use column::Column;
pub use condition::*;
pub use credits::Credits;
pub use demand::{Amount, DemandError, DemandSpec, MAX_DEMAND};
pub use edge::RequestEdge;
pub use expression::{Bounds, Expression, ExpressionError, Variable};
pub use gap::Gap;
pub use id::{ContainerId, EdgeId, RequestId};
pub use link::LinkOffer;
pub use link_cost::{LinkCost, LinkCostError, UnknownResource};
pub use local::{Host, Local, LocalLink};
pub use names::NodeNames;
pub use objective::{Necessity, Objective};
pub use path::{Path, Paths, link_loads};
pub use payment::{Limit, apportion};
pub use request::{Request, RequestNode};
pub use reserve::RESERVE_ATTRIBUTE;
pub use resource::{
    Demand, Free, FreeCapacity, HeldUnits, Resource, UNLIMITED, WHOLE, free_share, no_demand,
};
pub use stitching::Stitching;
pub use tender::{NoBid, Tender};
pub use validator::Validator;
pub use value::Value;

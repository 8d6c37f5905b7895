//! The problem, the plan of a run, and the results of a run. Everything else in Huddle builds on
//! this crate.
//!
//! ```text
//! model ──▶ plan ──▶ (a run) ──▶ event, outcome
//! ```
//!
//! - [`model`]: container, request, conditions, credits and stitchings. Start here.
//! - [`plan`]: a problem with every setting of a run.
//! - [`event`]: what a run reports while it is going on.
//! - [`outcome`]: the result of a run.
//! - [`workload`]: streams of jobs, in place of one request.
//! - [`metric`]: the metrics of a run.
//! - [`mobility`]: mobile entities, and the cluster heads that they attach to.
//! - [`framework`]: two-level scheduling: job queues that acquire hosts from the cluster.
//! - [`parameter`]: settings of strategies and solvers.
//! - [`diagnostic`]: mistakes in a user's file, with their place.
//! - [`random`]: random streams, all split from one seed.
//! - [`wording`]: human-readable numbers and units.
#![forbid(unsafe_code)]

#[macro_use]
mod named;

pub mod diagnostic;
pub mod event;
pub mod framework;
pub mod grouping;
pub mod metric;
pub mod mobility;
pub mod model;
pub mod outcome;
pub mod parameter;
pub mod plan;
pub mod random;
pub mod thinned;
pub mod wording;
pub mod workload;

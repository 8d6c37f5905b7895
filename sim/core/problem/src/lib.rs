//! The problem, the plan of a run, and the results of a run. This is the view of the simulator,
//! which sees all nodes and the future. What a single node may know is in [`huddle_model`].
//!
//! ```text
//! model ──▶ plan ──▶ (a run) ──▶ event, outcome
//! ```
//!
//! - [`model`]: container, request, conditions, credits and stitchings. Start here.
//! - [`plan`]: a problem with every setting of a run.
//! - [`run`]: a plan with its seed, its [`faults`] and what its protocol says about itself.
//! - [`event`]: what a run reports while it is going on.
//! - [`outcome`]: the result of a run.
//! - [`workload`]: streams of jobs, in place of one request.
//! - [`metric`]: how metrics are declared.
//! - [`sections`]: what facets add to plans and outcomes.
//! - [`parameter`]: settings of strategies and solvers.
//! - [`diagnostic`]: mistakes in a user's file, with their place.
//! - [`random`]: random streams, all split from one seed.
//! - [`wording`]: human-readable numbers and units.
#![forbid(unsafe_code)]

#[macro_use(named)]
extern crate huddle_model;

pub use huddle_model::{event, grouping, parameter, random, wording};

pub mod diagnostic;
pub mod faults;
pub mod metric;
pub mod model;
pub mod outcome;
pub mod plan;
pub mod run;
pub mod sections;
pub mod thinned;
pub mod workload;

//! Judges runs: one by one, side by side, and why one ended as it did.
//!
//! ```text
//! conditions, property, expectation ──▶ summarise ──▶ writer ──▶ experiment    many runs, compared
//!   what holds for a run's outcome      one run       its files  explanation   why a node holds a request node
//! ```
//!
//! Each module uses only modules to its left. [`summarise`](summarise()) is enough for a single run:
//!
//! ```
//! use huddle_problem::plan::Plan;
//! use huddle_record::Measured;
//! use huddle_runtime::{Control, Registry};
//! use huddle_samples::instances::{self, Mix};
//!
//! let plan = Plan::new("first", instances::feasible(7, &Mix::small()));
//! let outcome = Registry::default().run(&plan, 42, None, &Control::default())?;
//! let summary = huddle_results::summarise(&plan, 42, &outcome, Measured::default());
//! assert!(summary.request().valid && summary.request().complete);
//! # Ok::<(), std::io::Error>(())
//! ```
#![forbid(unsafe_code)]

mod begun;
mod conditions;
pub mod expectation;
pub mod experiment;
pub mod explanation;
mod files;
mod frameworks;
mod jobs;
mod mobility;
pub mod parallel;
pub mod property;
pub mod question;
mod scope;
mod summarise;
mod writer;

pub use begun::begun;
pub use jobs::auctions;
pub use scope::{Scope, UnknownNode};
pub use summarise::{summarise, summarise_by};
pub use writer::RunWriter;

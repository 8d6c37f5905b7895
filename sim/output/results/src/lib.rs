//! Judges runs, one by one and side by side. What a run is about comes from its
//! [facets](huddle_facets).
//!
//! ```text
//! expectation ──────────────▶ summarise ──▶ writer ──▶ experiment
//! what the scenario expects   one run       its files  many runs, compared
//! ```
//!
//! Each module uses only modules to its left. [`summarise`](summarise()) is enough for a single
//! run:
//!
//! ```
//! use huddle_problem::plan::Plan;
//! use huddle_record::Measured;
//! use huddle_facets::Registry;
//! use huddle_runtime::Control;
//! use huddle_samples::instances::{self, Mix};
//!
//! let plan = Plan::new("first", instances::feasible(7, &Mix::small()));
//! let outcome = Registry::default().run(&plan, 42, None, &Control::default())?;
//! let summary = huddle_results::summarise(&plan, 42, &outcome, Measured::default());
//! assert!(summary.request().is_valid() && summary.request().complete);
//! # Ok::<(), std::io::Error>(())
//! ```
#![forbid(unsafe_code)]

pub mod expectation;
pub mod experiment;
pub mod parallel;
mod scope;
mod summarise;
mod unrecorded;
mod writer;

pub use scope::{Scope, UnknownNode};
pub use summarise::{begun, summarise, summarise_by};
pub use unrecorded::run_unrecorded;
pub use writer::RunWriter;

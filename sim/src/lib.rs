//! The simulator behind Huddle, as one library.
//!
//! ```text
//! scenario ──▶ plan ──▶ agent ◀──▶ runtime ──▶ results ──▶ record ──▶ report
//!  (YAML)   (checked)   (bids)     (drives)    (judges)   (files)    (charts)
//! ```
//!
//! A [`plan::Plan`] is made from YAML by [`scenario`] or by hand, run by
//! [`Registry::run`] with the strategy and the runtime that it names, and
//! ends in an [`outcome::Outcome`]:
//!
//! ```
//! use huddle_sim::Registry;
//! use huddle_sim::outcome::Verdict;
//! use huddle_sim::runtime::Control;
//! use huddle_sim::scenario::{Overrides, load};
//!
//! let registry = Registry::default();
//! let plan = load(
//!     "../scenarios/strategies/triangle.yaml".as_ref(),
//!     &Overrides::default(),
//!     &registry.specs(),
//! )?;
//! let outcome = registry.run(&plan, 42, None, &Control::default())?;
//! assert_eq!(outcome.verdict, Verdict::Converged);
//! assert!(outcome.stitching().is_complete());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
#![forbid(unsafe_code)]

pub mod recorder;

pub use huddle_agent as agent;
pub use huddle_chart as chart;
pub use huddle_facets as facets;
pub use huddle_facets::{Registry, framework, missions, mobility};
pub use huddle_learning as learning;
pub use huddle_problem::{
    diagnostic, event, metric, model, outcome, parameter, plan, random, run, workload,
};
pub use huddle_profile as profile;
pub use huddle_record as record;
pub use huddle_report as report;
pub use huddle_results as results;
pub use huddle_scenario as scenario;
pub use huddle_screen as screen;
pub use huddle_solver as solver;

/// What drives a run: simulated time, live actors and the model checker.
pub mod runtime {
    pub use huddle_catalogue::{Describe, RecordsPrices, Scheduling};
    pub use huddle_check as explore;
    pub use huddle_runtime::*;
}

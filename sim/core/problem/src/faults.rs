//! The faults of one run, computed from the plan and the seed before the run begins.
//!
//! ```text
//! plan::faults ──▶ churn (random) ──▶ FaultTimeline ──▶ engine, actors
//!                                     (outages, problems, survivors)
//! ```
//!
//! A [`FaultTimeline`] knows every outage in advance. Runtimes ask it whether a link is cut,
//! whether a node is down, and which nodes remain at the end. What happens to single messages is
//! sampled when they are sent.

mod annotations;
mod budget;
mod builder;
mod churn;
mod error;
mod outages;
mod partitions;
mod timeline;

pub use annotations::{FaultAnnotation, annotations, partitions};
pub use budget::FaultBudget;
pub use builder::surviving_problem;
pub use error::FaultError;
pub use partitions::cut_off;
pub use timeline::{FaultTimeline, NodeStep, Step};

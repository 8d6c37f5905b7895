//! Central solvers: they see the whole problem at once. The results of bidding are compared with
//! theirs.
//!
//! ```text
//! instance ──▶ exact, exhaustive             optimum with proof ──┐
//!          ──▶ evolutionary, repair, greedy  heuristics ──────────┴──▶ Solved: stitching, status, bound
//!          ──▶ conflict                      conditions that cannot be met together
//! ```
//!
//! All of them find the paths of request edges with the [`router`].
//!
//! Each connected part of a container is solved separately, as its nodes cannot gossip with others.
//!
//! ```
//! use huddle_samples::instances::{self, Mix};
//! use huddle_solver::{Limits, Status, by_name};
//!
//! let instance = instances::feasible(7, &Mix::small());
//! let exact = by_name("exact")
//!     .expect("it is there")
//!     .solve(&instance, 0, Limits::NONE);
//! let greedy = by_name("greedy")
//!     .expect("it is there")
//!     .solve(&instance, 0, Limits::NONE);
//! assert_eq!(exact.status(), Status::Optimal { lowest: true });
//! assert!(greedy.objective() <= exact.objective());
//! ```
#![forbid(unsafe_code)]

mod bidders;
mod budget;
pub mod conflict;
pub mod evolutionary;
pub mod exact;
pub mod exhaustive;
pub mod greedy;
pub mod instances;
mod limits;
pub mod repair;
pub mod router;
pub mod routes;
mod solved;
mod solver;

pub use budget::Budget;
pub use limits::Limits;
pub use solved::{Solved, SolvedComponent, Status};
pub use solver::{ExactMethod, Solver, all, by_name, with_parameters};

#[cfg(test)]
mod tests;

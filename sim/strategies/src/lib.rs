//! Strategies by name. The [`Registry`] resolves a plan into a run, and hands that to the engine, the
//! model checker or the oracle.
//!
//! The built-in protocols are registered like anybody's. Here are their settings, which an operator
//! would derive from the container, and what each [says about itself](Describe).
#![forbid(unsafe_code)]

pub mod ascending;
mod builtin;
mod central;
pub mod contract_net;
mod describe;
mod extension;
pub mod prices;
mod registry;
pub mod requests;
mod routes;
mod size;
mod support;
mod time_limit;

pub use describe::{Describe, RecordsPrices, unused};
pub use extension::Extension;
pub use registry::Registry;

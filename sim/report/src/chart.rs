//! The charts of a run and of repeated runs, each composed as a scene.

pub mod candidates;
pub mod captions;
pub mod convergence;
mod disturbances;
pub mod ecdf;
pub mod holders;
pub mod seeds;
pub mod stability;
pub mod stitching;

/// The title of charts over time if all nodes have stopped for good.
const NO_NODE_LEFT: &str = "No node is left at the end, and this chart shows only survivors";

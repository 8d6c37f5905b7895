//! The charts of repeated runs and of candidates, each composed as a scene.

pub mod candidates;
pub mod ecdf;
pub mod seeds;

//! How far a stitching may be from the optimum.

use serde::{Deserialize, Serialize};

use crate::Credits;

/// How much better than a stitching the best one can be at most, after a search that did not prove
/// it optimal. Each number assumes that the best stitching is no better in those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug, Serialize, Deserialize)]
pub struct Gap {
    /// Required request nodes.
    pub required: usize,
    /// Request nodes that are not optional, including the required ones.
    pub non_optional: usize,
    /// Welfare. It is not given as a share, since a welfare can be negative.
    pub welfare: Credits,
}

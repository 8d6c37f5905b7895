//! What makes one stitching better than another.

use std::iter::Sum;
use std::ops::Add;

use serde::{Deserialize, Serialize};

use crate::Credits;

/// How much it matters that a request node is stitched. The most important comes first.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
pub enum Necessity {
    /// It is never left out in favour of request nodes that are not required.
    Required,
    /// It is stitched if it can be, whatever that does to the welfare.
    #[default]
    Normal,
    /// It is stitched only if that raises the welfare. A request node with a reserve is of this kind.
    Optional,
}

impl Necessity {
    /// What a stitch of such a request node adds to the objective, if its bid is worth `credits`.
    pub fn objective(self, credits: Credits) -> Objective {
        Objective {
            required: usize::from(self == Self::Required),
            non_optional: usize::from(self != Self::Optional),
            welfare: credits,
        }
    }
}

/// The value of a stitching. It is compared lexicographically, in the order of its fields, and the
/// greater one is better.
///
/// ```
/// use huddle_model::{Credits, Necessity};
///
/// let fortune = Necessity::Optional.objective(Credits::LIMIT);
/// let loss = Necessity::Normal.objective(Credits::ZERO - Credits::ONE);
/// assert!(loss > fortune);
/// assert!(Necessity::Required.objective(Credits::ZERO) > loss + loss + fortune);
/// ```
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
pub struct Objective {
    /// The number of required request nodes that are stitched.
    pub required: usize,
    /// The number of stitched request nodes that are not optional, the required ones included.
    pub non_optional: usize,
    /// The sum of the bids, less the reserves and what soft compositions cost.
    pub welfare: Credits,
}

impl Add for Objective {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            required: self.required + other.required,
            non_optional: self.non_optional + other.non_optional,
            welfare: self.welfare + other.welfare,
        }
    }
}

impl Sum for Objective {
    fn sum<I: Iterator<Item = Self>>(objectives: I) -> Self {
        objectives.fold(Self::default(), Add::add)
    }
}

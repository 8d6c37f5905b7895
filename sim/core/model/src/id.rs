//! Positions of nodes and edges. Separate types keep them apart.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Position of a container node, from 0, in the order of the scenario or graph file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct ContainerId(pub u32);

/// Position of a request node, from 0, in the order of the scenario.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct RequestId(pub u32);

/// Position of a container edge, from 0, in the order of the scenario or graph file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct EdgeId(pub u32);

macro_rules! position {
    ($name:ident) => {
        impl $name {
            /// The position as an index into a slice.
            #[inline]
            pub fn index(self) -> usize {
                self.0 as usize
            }

            /// The id at a slice index.
            ///
            /// # Panics
            /// When `index` does not fit into 32 bits. Graphs are never that large.
            #[inline]
            pub fn at(index: usize) -> Self {
                Self(
                    u32::try_from(index)
                        .expect("graphs are limited to 2^32 nodes when they are built"),
                )
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(formatter, "#{}", self.0)
            }
        }
    };
}

position!(ContainerId);
position!(RequestId);
position!(EdgeId);

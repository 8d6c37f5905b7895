//! Serialization of retained sets, for other processes and for checkpoints.
//!
//! Most messages carry a set that others carry, too. A set is written in full only the first time,
//! and then by its number. Those who read it share its memory.

use std::hash::BuildHasher;

use huddle_protocol::serialize::with_seen;
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use triomphe::ThinArc;

use super::{Head, Retained};

#[derive(Serialize, Deserialize)]
enum Encoded<Set> {
    New(Set),
    /// The position among the sets that were written before.
    Reference(usize),
}

/// The sets so far, in their order.
#[derive(Default)]
struct Seen {
    /// Hashes of their heads. After a change of the request, sets with the same bids and the same
    /// fingerprint can differ in the rest.
    written: IndexSet<u64, FxBuildHasher>,
    read: Vec<Retained>,
}

impl Serialize for Retained {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let key = FxBuildHasher.hash_one(self.head());
        let (position, is_new) = with_seen(|seen: &mut Seen| seen.written.insert_full(key));
        let written = if is_new {
            Encoded::New((self.head(), self.words()))
        } else {
            Encoded::Reference(position)
        };
        written.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Retained {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = Encoded::<(Head, Vec<u32>)>::deserialize(deserializer)?;
        with_seen(|Seen { read, .. }: &mut Seen| {
            let position = match written {
                Encoded::Reference(position) => position,
                Encoded::New((head, words)) => {
                    read.push(Self(ThinArc::from_header_and_slice(head, &words)));
                    read.len() - 1
                }
            };
            read.get(position)
                .cloned()
                .ok_or_else(|| D::Error::custom("a set is named before it is written"))
        })
    }
}

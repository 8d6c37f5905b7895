//! Sets that are written down, for other processes and for checkpoints.
//!
//! Most messages carry a set that others carry, too. Within [`sets_once`] a set is written in full only the first time. Sets that are read
//! share their memory with equal ones that were read lately.

use std::cell::RefCell;
use std::hash::BuildHasher;

use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use serde::de::{Deserialize, Deserializer, Error};
use serde::ser::{Serialize, Serializer};
use triomphe::ThinArc;

use super::{BidId, Head, Retained};

/// Sets that are remembered after they were read.
const MOST_READ: usize = 100_000;

thread_local! {
    /// The keys of the sets that were written within [`sets_once`]; `None` outside.
    static WRITTEN: RefCell<Option<FxHashSet<u64>>> = const { RefCell::new(None) };
    /// The sets that were read lately, by key.
    static READ: RefCell<FxHashMap<u64, Retained>> = RefCell::default();
}

/// Writes, or reads, many things together, so that each set is written only once. What is written within one call must be read within one
/// call, in the same order.
pub fn sets_once<R>(work: impl FnOnce() -> R) -> R {
    READ.with_borrow_mut(|read| {
        if read.len() > MOST_READ {
            read.clear();
        }
    });
    with_written(Some(FxHashSet::default()), work)
}

/// Writes something so that it can be read by itself, whatever is written around it.
pub fn apart<R>(work: impl FnOnce() -> R) -> R {
    with_written(None, work)
}

fn with_written<R>(written: Option<FxHashSet<u64>>, work: impl FnOnce() -> R) -> R {
    let before = WRITTEN.replace(written);
    let result = work();
    WRITTEN.set(before);
    result
}

impl Serialize for Retained {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // After a change of the request, sets with the same bids and the same fingerprint can differ in the rest.
        let key = FxBuildHasher.hash_one(self.head());
        let is_first =
            WRITTEN.with_borrow_mut(|written| written.as_mut().is_none_or(|written| written.insert(key)));
        (key, is_first.then(|| (self.head(), self.ids()))).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Retained {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (key, contents) = <(u64, Option<(Head, Vec<BidId>)>)>::deserialize(deserializer)?;
        READ.with_borrow_mut(|read| {
            if let Some(known) = read.get(&key) {
                return Ok(known.clone());
            }
            let (head, ids) =
                contents.ok_or_else(|| D::Error::custom("a set is named before it is written"))?;
            Ok(read.entry(key).or_insert(Self(ThinArc::from_header_and_slice(head, &ids))).clone())
        })
    }
}

//! Affinity, anti-affinity and topology spread between a job and running jobs: replicas spread over
//! zones, a cache on the node of its application.
//!
//! The rules are those of the [Kubernetes
//! scheduler](https://kubernetes.io/docs/concepts/scheduling-eviction/) for affinity between pods
//! and for topology spread constraints. A condition looks at the jobs of some kinds, and at the
//! *place* of each: its container node, or the value that this node has of an attribute.
//!
//! | condition | a job may run |
//! |---|---|
//! | `same`, `share` | where another one runs; anywhere if none does and the job itself is of such a kind |
//! | `diff`, `nshare` | where no other one runs |
//! | `at_most` | where, with this one, no more than `count` run |
//! | `spread` | where, with this one, no more than `skew` more run than in the place with the fewest |
//!
//! The job itself counts only if it is of one of the kinds that the condition names.
//!
//! Of several conditions that ask for the same jobs nearby, a job may start as the first of its
//! group only if none of them sees another one.
//!
//! A soft condition rules nothing out. It costs `weight` credits on each node that it would rule out
//! if it were hard, and a job that evens out a `spread` gets that back. It holds both ways: a job
//! also pays for breaching the soft conditions of jobs that run. Where credits are those of
//! Kubernetes, so are soft conditions ([`Affinities`](super::Affinities)).

use std::borrow::Borrow;

use serde::{Deserialize, Serialize};

use super::Kind;
use crate::{Composition, Enforce};

/// A condition between a job and others that run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Relation {
    /// The positions of the kinds whose jobs count.
    pub kinds: Vec<u32>,
    /// What must hold.
    pub composition: Composition,
    /// Whether it must be met.
    pub enforce: Enforce,
}

/// For each kind, the first one of its group: kinds that conditions relate to each other. `None`
/// for kinds that none relates.
pub fn groups(kinds: &[impl Borrow<Kind>]) -> Vec<Option<u32>> {
    let mut groups: Vec<Option<u32>> = vec![None; kinds.len()];
    for (number, kind) in kinds.iter().enumerate() {
        let relations = &kind.borrow().relations;
        for other in relations.iter().flat_map(|relation| &relation.kinds) {
            let [one, other] =
                [number, *other as usize].map(|kind| groups[kind].unwrap_or(kind as u32));
            let first = one.min(other);
            let joined = [one, other].map(Some);
            for group in groups.iter_mut().filter(|group| joined.contains(group)) {
                *group = Some(first);
            }
            groups[one as usize] = Some(first);
            groups[other as usize] = Some(first);
        }
    }
    groups
}

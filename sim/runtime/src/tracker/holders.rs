//! Which container node most views name as the holder of each request node, and how often that changed.

use std::cmp::Reverse;

use huddle_problem::model::{ContainerId, Request, Stitching};
use rustc_hash::FxHashMap;

/// Everything is by request node.
#[derive(Debug)]
pub struct Holders {
    /// How many views name each container node.
    named: Vec<FxHashMap<ContainerId, u32>>,
    /// The holders at the last call of [`settle`](Self::settle).
    pub present: Vec<Option<ContainerId>>,
    pub flips: Vec<u64>,
    /// Whether a request node is removed before the end of the run.
    leaves: Vec<bool>,
    /// Whether such a node has had a holder, so that a full placement does not wait for it.
    is_done: Vec<bool>,
    /// Whether flips are counted: all request nodes that are not done have had a holder at the same time.
    pub are_counted: bool,
}

impl Holders {
    /// `request` is that at the end of the run.
    pub fn new(request: &Request) -> Self {
        let requests = request.len();
        let (named, mut leaves) = (vec![FxHashMap::default(); requests], vec![true; requests]);
        request.requested().for_each(|stays| leaves[stays.index()] = false);
        let (present, is_done) = (vec![None; requests], vec![false; requests]);
        Self { named, present, flips: vec![0; requests], leaves, is_done, are_counted: false }
    }

    /// Updates the counts when the view of a node changes. A node that is down has none.
    pub fn replace(&mut self, before: Option<&Stitching>, after: Option<&Stitching>) {
        for (request, named) in self.named.iter_mut().enumerate() {
            let [before, after] = [before, after].map(|view| *view?.entries().get(request)?);
            if before == after {
                continue;
            }
            if let Some(node) = after {
                *named.entry(node).or_default() += 1;
            }
            if let Some(node) = before {
                let count = named.get_mut(&node).expect("every node that a view names has a count");
                *count -= 1;
                if *count == 0 {
                    named.remove(&node);
                }
            }
        }
    }

    /// Updates the holders: the container nodes that most views name; ties go to the lowest node. Each change counts as a flip.
    pub fn settle(&mut self) {
        for ((named, holder), flips) in self.named.iter().zip(&mut self.present).zip(&mut self.flips) {
            let most =
                named.iter().max_by_key(|(node, count)| (**count, Reverse(**node))).map(|(node, _)| *node);
            *flips += u64::from(self.are_counted && most != *holder);
            *holder = most;
        }
        let mut is_full = true;
        for ((holder, leaves), is_done) in self.present.iter().zip(&self.leaves).zip(&mut self.is_done) {
            *is_done |= *leaves && holder.is_some();
            is_full &= *is_done || holder.is_some();
        }
        self.are_counted |= is_full;
    }
}

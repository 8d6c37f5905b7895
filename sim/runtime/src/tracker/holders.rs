//! Which container node most views name as the holder of each request node, and how often that
//! changed.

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
    pub reassignments: Vec<u64>,
    /// Whether a request node is not requested now.
    is_absent: Vec<bool>,
    /// Whether a request node is added after the start of the run.
    comes: Vec<bool>,
    /// Whether a request node has had a holder since it was requested.
    was_held: Vec<bool>,
    /// Whether reassignments are counted: all request nodes have had a holder at the same time,
    /// except for those that come or have left.
    pub are_counted: bool,
}

impl Holders {
    /// For a run that starts with this request, and has so many request nodes in all.
    pub fn new(first: &Request, requests: usize) -> Self {
        let named = vec![FxHashMap::default(); requests];
        let present = vec![None; requests];
        let is_absent = absent(first, requests);
        let was_held = vec![false; requests];
        let comes = is_absent.clone();
        Self {
            named,
            present,
            reassignments: vec![0; requests],
            is_absent,
            comes,
            was_held,
            are_counted: false,
        }
    }

    /// The request changes. A request node that is removed needs no holder any more, and losing it
    /// is not a reassignment.
    pub fn change(&mut self, request: &Request) {
        self.is_absent = absent(request, self.is_absent.len());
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
                let count = named
                    .get_mut(&node)
                    .expect("every node that a view names has a count");
                *count -= 1;
                if *count == 0 {
                    named.remove(&node);
                }
            }
        }
    }

    /// Updates the holders: the container nodes that most views name; ties go to the lowest node.
    /// Each change counts as a reassignment.
    pub fn settle(&mut self) {
        let mut is_full = true;
        for (request, named) in self.named.iter().enumerate() {
            let most = named
                .iter()
                .max_by_key(|(node, count)| (**count, Reverse(**node)))
                .map(|(node, _)| *node);
            let is_requested = !self.is_absent[request];
            let was_held = self.was_held[request] && is_requested;
            self.reassignments[request] +=
                u64::from(self.are_counted && was_held && most != self.present[request]);
            self.present[request] = most;
            self.was_held[request] = was_held || is_requested && most.is_some();
            is_full &= most.is_some() || self.comes[request] || !is_requested;
        }
        self.are_counted |= is_full;
    }
}

/// For each of so many request nodes, whether a request leaves it out.
fn absent(request: &Request, requests: usize) -> Vec<bool> {
    let mut is_absent = vec![true; requests];
    for there in request.requested() {
        is_absent[there.index()] = false;
    }
    is_absent
}

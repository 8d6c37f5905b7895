//! The holders in the leading view, and how often they have changed.

use std::sync::{Arc, OnceLock};

use huddle_problem::model::{ContainerId, Credits, Instance, Stitching};
use huddle_problem::outcome::Holdings;

use super::decided::DecidedView;

/// What a view is worth in a problem, and whether it is valid there.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Judgement {
    pub welfare: Credits,
    pub is_valid: bool,
}

/// The leading view, for as long as it and the problem stay the same. Samples share it.
#[derive(Clone, Debug)]
pub struct Leading {
    pub stitching: Stitching,
    /// By request node, how often it has passed from one holder to another so far.
    pub reassignments: Vec<u64>,
    problem: Arc<Instance>,
    /// Most samples of a long run are dropped again, so only those that stay are judged.
    judgement: OnceLock<Judgement>,
}

impl Leading {
    pub fn judgement(&self) -> Judgement {
        *self
            .judgement
            .get_or_init(|| judge(&self.problem, &self.stitching))
    }
}

/// Follows the leading view from sample to sample.
#[derive(Debug)]
pub struct Holders {
    /// As of the last sample.
    pub leading: Arc<Leading>,
    /// The view from which that was taken.
    source: Option<Arc<DecidedView>>,
    /// By request node, its latest holder. That outlasts a time without one, so that neither the
    /// first placement nor a return to the same holder is a reassignment.
    latest: Vec<Option<ContainerId>>,
}

impl Holders {
    /// No request node has a holder yet. `last` is the problem at the end of the run.
    pub fn new(last: &Arc<Instance>) -> Self {
        let requests = last.request.len();
        Self {
            leading: Arc::new(Leading {
                stitching: Stitching::empty(requests),
                reassignments: vec![0; requests],
                problem: Arc::clone(last),
                judgement: OnceLock::new(),
            }),
            source: None,
            latest: vec![None; requests],
        }
    }

    /// Takes over the leading view; `None` if no view stitches anything.
    pub fn update(&mut self, view: Option<&Arc<DecidedView>>) {
        if view != self.source.as_ref() {
            self.source = view.cloned();
            self.replace(view.map(|view| view.stitching.clone()).unwrap_or_default());
        }
    }

    /// Takes over what all nodes hold, in place of a leading view.
    pub fn show(&mut self, holdings: &Holdings) {
        self.replace(holdings.stitching.clone());
        let leading = Arc::make_mut(&mut self.leading);
        leading.judgement = OnceLock::from(Judgement {
            welfare: holdings.welfare,
            is_valid: holdings.violations(&leading.problem).is_empty(),
        });
    }

    /// Has the leading view judged by this problem from now on.
    pub fn judge_by(&mut self, problem: &Arc<Instance>) {
        if !Arc::ptr_eq(problem, &self.leading.problem) {
            let leading = Arc::make_mut(&mut self.leading);
            leading.problem = Arc::clone(problem);
            leading.judgement = OnceLock::new();
        }
    }

    fn replace(&mut self, mut stitching: Stitching) {
        // Views of an earlier problem lack the request nodes that were added since.
        stitching.resize(self.latest.len());
        let mut reassignments = self.leading.reassignments.clone();
        for (request, holder) in stitching.stitches() {
            let latest = self.latest[request.index()].replace(holder);
            if latest.is_some_and(|latest| latest != holder) {
                reassignments[request.index()] += 1;
            }
        }
        self.leading = Arc::new(Leading {
            stitching,
            reassignments,
            problem: Arc::clone(&self.leading.problem),
            judgement: OnceLock::new(),
        });
    }
}

/// The welfare of a view in a problem, and whether it is valid there. The view may belong to an
/// earlier or a later problem, with fewer or more request nodes.
pub fn judge(problem: &Instance, view: &Stitching) -> Judgement {
    let mut stitching = view.clone();
    stitching.resize(problem.request.len());
    Judgement {
        welfare: problem.welfare(&stitching),
        is_valid: problem.placement_violations(&stitching).is_empty(),
    }
}

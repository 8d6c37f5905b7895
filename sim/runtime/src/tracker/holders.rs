//! The holders in the leading view, and how often they have changed.

use huddle_problem::model::{ContainerId, Credits, Instance, Stitching};
use huddle_problem::outcome::Holdings;

/// What a view is worth in a problem, and whether it is valid there.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Judgement {
    pub welfare: Credits,
    pub is_valid: bool,
}

/// Follows the leading view from sample to sample.
#[derive(Debug)]
pub struct Holders {
    /// The leading view at the last sample.
    pub leading: Stitching,
    /// By request node, how often it has passed from one holder to another.
    pub reassignments: Vec<u64>,
    /// By request node, its latest holder. That outlasts a time without one, so that neither the
    /// first placement nor a return to the same holder is a reassignment.
    latest: Vec<Option<ContainerId>>,
    /// The welfare and the validity of `leading`, until it or the problem changes.
    judgement: Option<Judgement>,
}

impl Holders {
    /// None of so many request nodes has a holder yet.
    pub fn new(requests: usize) -> Self {
        Self {
            leading: Stitching::empty(requests),
            reassignments: vec![0; requests],
            latest: vec![None; requests],
            judgement: None,
        }
    }

    /// Takes over the leading view; `None` if no view stitches anything.
    pub fn update(&mut self, leading: Option<&Stitching>) {
        // Views of an earlier problem lack the request nodes that were added since.
        let mut leading = leading.cloned().unwrap_or_default();
        leading.resize(self.latest.len());
        if leading == self.leading {
            return;
        }
        for (request, holder) in leading.entries().iter().enumerate() {
            let Some(holder) = *holder else { continue };
            if self.latest[request]
                .replace(holder)
                .is_some_and(|latest| latest != holder)
            {
                self.reassignments[request] += 1;
            }
        }
        self.leading = leading;
        self.judgement = None;
    }

    /// Takes over what all nodes hold, in place of a leading view.
    pub fn show(&mut self, problem: &Instance, holdings: &Holdings) {
        self.update(Some(&holdings.stitching));
        self.judgement = Some(Judgement {
            welfare: holdings.welfare,
            is_valid: holdings.violations(problem).is_empty(),
        });
    }

    /// The welfare of the leading view in the current problem, and whether it is valid there.
    pub fn judge(&mut self, problem: &Instance) -> Judgement {
        *self
            .judgement
            .get_or_insert_with(|| judge(problem, &self.leading))
    }

    /// Forgets what the leading view was worth.
    pub fn problem_changed(&mut self) {
        self.judgement = None;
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

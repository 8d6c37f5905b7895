//! The payments of Vickrey, Clarke and Groves: a node pays the best total of the others' bids without
//! its own, less their total in the outcome. If the outcome is the best for the bids, no node can gain
//! by bidding anything but its credits.

use std::sync::Arc;

use huddle_problem::model::{Credits, Instance, Stitching, TYPE_ATTRIBUTE};
use huddle_solver::{Budget, Limits, exact};

use super::payments::{Charges, Holder};

/// The work of the search for one holder, and of those for all together.
const WORK_PER_HOLDER: u64 = 3 * Budget::SECOND;
const WORK: u64 = 60 * Budget::SECOND;

/// What the holders of a stitching pay. The credits of the problem are the bids.
pub fn charges(
    problem: &Arc<Instance>,
    stitching: &Stitching,
    holders: &[Holder],
) -> Result<Charges, &'static str> {
    let total = problem.welfare(stitching);
    let work = WORK_PER_HOLDER.min(WORK / holders.len().max(1) as u64);
    let mut without = Arc::unwrap_or_clone(problem.undivided());
    let mut charges = Charges {
        amounts: Vec::new(),
        gap: Some(Credits::ZERO),
    };
    for &Holder { node, bid, .. } in holders {
        // A node without a type takes nothing, but its links stay.
        without.container.set_attribute(node, TYPE_ATTRIBUTE, None);
        let solved = exact::any_optimum(&without, Limits::work(Budget::new(work)));
        let kind = problem.container.attribute(node, TYPE_ATTRIBUTE).cloned();
        without.container.set_attribute(node, TYPE_ATTRIBUTE, kind);

        let Some(bound) = solved.bound() else {
            return Err(
                "the problem is too large to be solved again without each holder, as `vcg` needs",
            );
        };
        let best = solved.objective();
        charges.amounts.push(best.welfare - (total - bid));
        // A stitching of more request nodes could have any welfare.
        let has_most = (best.required, best.non_optional) == (bound.required, bound.non_optional);
        charges.gap = match charges.gap {
            Some(gap) if has_most => Some(gap + (bound.welfare - best.welfare)),
            _ => None,
        };
    }
    Ok(charges)
}

/// Says how far payments may be off, unless they are exact.
pub fn warning(gap: Option<Credits>) -> Option<String> {
    let how_far = match gap {
        Some(Credits::ZERO) => return None,
        Some(gap) => format!("together, they may be up to {gap} credits too low"),
        None => "they may be off by any amount".to_owned(),
    };
    Some(format!(
        "Not all optima behind the payments were proven: {how_far}."
    ))
}

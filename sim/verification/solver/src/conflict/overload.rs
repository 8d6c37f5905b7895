//! Finds the links that are to blame if no stitching is complete.

use huddle_problem::model::{Instance, Stitching};

use crate::exact::{self, Completion};
use crate::limits::{Limits, Meter};

/// Demands are scaled in this many steps.
const STEPS: u64 = 32;

/// For a problem without a complete stitching, one that would be valid if links were wider, by about
/// as small a factor as possible. Its most overloaded link is a bottleneck, and not merely on a path
/// that was badly chosen.
///
/// `None` if wider links would not help, or at a limit.
pub fn least_overload(instance: &Instance, limits: Limits) -> Option<Stitching> {
    let mut meter = Meter::new(limits);
    let mut scaled = instance.clone();
    let mut complete_at = |share: u64| {
        for (edge, whole) in scaled.request.edges.iter_mut().zip(&instance.request.edges) {
            for (amount, whole) in edge.demand.iter_mut().zip(&whole.demand) {
                *amount = whole / STEPS * share;
            }
        }
        match exact::complete(&scaled, &mut meter) {
            Completion::Possible(stitching) => Some(stitching),
            Completion::Impossible | Completion::Unknown => None,
        }
    };

    let mut best = complete_at(0)?;
    let mut possible = 0;
    let mut impossible = STEPS;
    while impossible - possible > 1 {
        let share = possible.midpoint(impossible);
        match complete_at(share) {
            Some(stitching) => (best, possible) = (stitching, share),
            None => impossible = share,
        }
    }
    Some(best)
}

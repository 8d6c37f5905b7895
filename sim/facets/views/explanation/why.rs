//! Says in one sentence why a container node does not hold a request node.

use std::cmp::Ordering::{Equal, Greater, Less};

use huddle_problem::model::{Condition, ContainerId, Credits, Enforce, Necessity, RequestId};
use huddle_problem::wording::list;

use super::obstacle::together;
use super::swap::Swap;
use super::{Alternative, Explainer};
use crate::views::summary::names;

const NOT_BEST: &str = "this stitching is not the best";
const NOT_VALID: &str = "this stitching is not valid";

impl Explainer<'_> {
    /// The effect of moving the request node to this node. If that is not valid, also the value of
    /// the best stitching in which the node holds it.
    pub(super) fn why(
        &self,
        request: RequestId,
        node: ContainerId,
        swap: &Swap,
        best: Option<Alternative>,
    ) -> String {
        let breaks = swap.breaks.join("; ");
        let fixes = swap.fixes.join(", ");
        let mut still_broken = swap.still_broken.clone();
        // A move sees only one holder of each request node, so it says nothing about the others.
        if self.recording.summary.request().is_any_held_twice() {
            still_broken.push("the rule of one holder".to_owned());
        }
        let still_broken = still_broken.join(", ");
        let direct = match (
            swap.gain.map(difference),
            fixes.is_empty(),
            still_broken.is_empty(),
        ) {
            (None, true, _) => breaks,
            (None, false, _) => format!("{breaks}, though it would fix {fixes}"),
            (Some(worth), false, true) => {
                format!("would fix {fixes} and be valid, {worth}: {NOT_VALID}")
            }
            (Some(worth), false, false) => {
                format!("would fix {fixes}, {worth}, but {still_broken} stays broken")
            }
            (Some(worth), true, false) => format!("{worth}, and {still_broken} stays broken"),
            (Some(_), true, true) => {
                self.compare_valid(request, node, swap.gain.unwrap_or(Credits::ZERO))
            }
        };
        let direct = match swap.detours.as_slice() {
            [_, ..] if swap.breaks.is_empty() => format!("{direct}; {}", swap.detours.join("; ")),
            _ => direct,
        };
        let others = together(&self.instance, request)
            .into_iter()
            .filter(|other| *other != request);
        let direct = match &names(&self.instance, others)[..] {
            [] => direct,
            others => format!("together with {}: {direct}", list(others)),
        };
        match best {
            Some(best) if !swap.is_valid() => {
                format!("{direct}; {}", self.compare_best(request, best))
            }
            _ => direct,
        }
    }

    /// Compares the run's valid stitching with the valid one after the move.
    fn compare_valid(&self, request: RequestId, node: ContainerId, gain: Credits) -> String {
        let is_soft = |condition: &Condition| {
            condition
                .as_composition()
                .is_some_and(|it| it.enforce != Enforce::Hard)
        };
        let is_optional = |moved: RequestId| {
            self.instance.request.nodes[moved.index()].necessity == Necessity::Optional
        };
        let can_stay_out = together(&self.instance, request)
            .into_iter()
            .all(is_optional);
        match self.stitching.get(request) {
            None if can_stay_out && gain <= Credits::ZERO => {
                format!(
                    "optional, and with it the stitching is {}",
                    difference(gain)
                )
            }
            None => format!("free to take it: {NOT_BEST}"),
            Some(_) if gain > Credits::ZERO => format!("{}: {NOT_BEST}", difference(gain)),
            Some(_) if gain < Credits::ZERO => difference(gain),
            // With such conditions or with paths, ties are not decided by the order of nodes.
            Some(_) if self.instance.conditions.iter().any(is_soft) || self.router.is_some() => {
                "worth as much".to_owned()
            }
            Some(holder) if node < holder => {
                format!("worth as much and earlier in the order of nodes: {NOT_BEST}")
            }
            Some(_) => "worth as much, but later in the order of nodes".to_owned(),
        }
    }

    /// Compares the run's stitching with the best one in which the rival holds the request node.
    fn compare_best(&self, request: RequestId, best: Alternative) -> String {
        let Alternative {
            stitched,
            welfare,
            holds,
            proven,
            objective,
        } = best;
        let name = self.instance.request.name(request);
        let before = self.instance.objective(&self.stitching);
        let with_it = if proven {
            "the best stitching with it"
        } else {
            "a stitching with it"
        };
        let gain = objective.welfare - before.welfare;
        // The first count in which the two differ decides.
        let (found, own, which) = if objective.required == before.required {
            (objective.non_optional, before.non_optional, "")
        } else {
            (objective.required, before.required, " of the required")
        };
        match (found.cmp(&own), gain.cmp(&Credits::ZERO)) {
            _ if !holds && proven => {
                format!("giving it {name} is impossible, or no better than leaving {name} out")
            }
            _ if !holds => "no stitching with it was found".to_owned(),
            _ if !self.is_valid => {
                let all = self.instance.request.requested().count();
                format!(
                    "{with_it} is valid, stitches {stitched} of {all} and is worth {welfare}: \
                     {NOT_VALID}"
                )
            }
            (Less, _) => format!("{with_it} leaves {} more{which} unstitched", own - found),
            (Greater, _) => {
                format!(
                    "{with_it} stitches {} more{which}: this one is not the best",
                    found - own
                )
            }
            (Equal, Less) => format!("{with_it} is {}", difference(gain)),
            (Equal, Equal) => format!("{with_it} is worth as much"),
            (Equal, Greater) => format!(
                "{with_it} is {}: this one is not the best",
                difference(gain)
            ),
        }
    }
}

fn difference(gain: Credits) -> String {
    match gain.cmp(&Credits::ZERO) {
        Less => format!("worth {} less", Credits::ZERO - gain),
        Equal => "worth as much".to_owned(),
        Greater => format!("worth {gain} more"),
    }
}

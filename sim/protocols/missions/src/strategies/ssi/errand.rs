//! The task for which a robot sets off while it has no award.

use huddle_model::RequestId;
use huddle_model::route::{Task, Visit};
use itertools::{Itertools, chain};

use super::decision::Decision;

/// The task of its best bid, unless that would cost another one which fits in before it. Without a radio,
/// the robot would win both at once, and put that one first.
pub fn choose(decision: &Decision, unawarded: &[RequestId]) -> Option<RequestId> {
    let offers = unawarded.iter();
    let mut offers = offers
        .filter_map(|task| decision.offer_at_once(*task))
        .collect_vec();
    let mut route = vec![decision.favourite(offers.iter().copied())?.visit.task];
    loop {
        let first = route[0];
        offers.retain(|offer| offer.visit.task.request != first.request);
        let urgent = offers.iter().filter(|offer| {
            let task = offer.visit.task;
            task.latest.is_some()
                && !is_feasible(decision, [first, task])
                && is_feasible(decision, chain([task], route.iter().copied()))
        });
        match decision.favourite(urgent.copied()) {
            Some(offer) => route.insert(0, offer.visit.task),
            None => return Some(first.request),
        }
    }
}

/// Whether the robot can do these tasks in this order after its work.
fn is_feasible(decision: &Decision, tasks: impl IntoIterator<Item = Task>) -> bool {
    let (travel, robot) = (decision.robot.travel(), &decision.free);
    let mut last: Option<Visit> = None;
    tasks.into_iter().all(|task| {
        let visit = robot.visit(travel, last.as_ref(), task);
        last = Some(visit);
        !visit.is_late() && robot.allows(robot.finish(travel, &visit))
    })
}

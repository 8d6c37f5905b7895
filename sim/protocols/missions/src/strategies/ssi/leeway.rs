//! How long awards can be put off for an urgent task.
//!
//! A robot that is late for a team also delays the later tasks of the other members, and their teams.
//! So this goes backwards through the sheets of all robots (the critical path method).

use std::cell::LazyCell;
use std::cmp::Reverse;

use huddle_model::RequestId;
use huddle_model::order::OrderItems;
use huddle_model::route::Task;
use huddle_model::time::Nanos;

use super::sheet::Award;
use crate::Onboard;
use crate::strategies::auction::last_start;
use crate::strategies::board::Board;

/// By task, the latest start at which all routes stay feasible.
pub struct Leeway(Vec<Nanos>);

/// Most decisions have no urgent task, and do not need it.
pub type LazyLeeway<'a> = LazyCell<Leeway, Box<dyn FnOnce() -> Leeway + 'a>>;

impl Leeway {
    /// By the robot's own awards and the sheets of others. A team with a member that cannot be told
    /// of a delay has only `unannounced`.
    pub fn new(robot: &Onboard, own: &[Award], board: &Board, unannounced: Nanos) -> Self {
        let briefing = &robot.briefing;
        let mut stops = Vec::new();
        for node in briefing.instance.container.nodes() {
            let awards = match board.of(node).and_then(|plan| plan.sheet.as_ref()) {
                _ if node == robot.id() => own,
                Some(sheet) => &sheet.awards,
                None => continue,
            };
            let mut next = None;
            for award in awards.iter().rev().filter(|it| robot.is_open(it.task)) {
                stops.push((node, award, next.replace(award.task)));
            }
        }

        let mut starts = vec![Nanos::MAX; briefing.tasks.len()];
        let last_first = stops.iter().ordered_by_key(|(_, it, _)| Reverse(it.starts));
        for &(node, award, next) in last_first {
            let Some(member) = briefing.robot(node) else {
                continue;
            };
            // The award has the trip of a delivery in its duration.
            let task = briefing.tasks[award.task.index()];
            let task = Task {
                place: task.last_place(),
                destination: None,
                duration: award.duration,
                ..task
            };
            let travel = briefing.travel();
            let mut latest =
                last_start(travel, &member, &task).min(task.latest.unwrap_or(Nanos::MAX));
            if let Some(next) = next {
                let way = travel.distance(task.place, briefing.tasks[next.index()].place);
                let takes = member.travel_time(way).saturating_add(task.duration);
                latest = latest.min(starts[next.index()].saturating_sub(takes));
            }
            if !award.is_within_earshot(robot) && award.member(robot.id()).is_some() {
                latest = latest.min(award.starts.saturating_add(unannounced));
            }
            let start = &mut starts[award.task.index()];
            *start = latest.min(*start);
        }
        Self(starts)
    }

    pub fn latest_start(&self, task: RequestId) -> Nanos {
        self.0[task.index()]
    }
}

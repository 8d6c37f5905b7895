//! When a mission without a time limit is given up.
//!
//! Robots that explore, or that set timer after timer, would go on for ever. But they may also have
//! good reasons to do no task for long: they wait for a window, for a slow answer or for the claim
//! of a crashed robot to lapse, or they search a wide area.

use huddle_model::route::{Place, Route, Task};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{ContainerId, RequestId};
use huddle_problem::run::Run;
use huddle_runtime::timing::{long_round_trip, slow_hop};
use itertools::{Itertools, chain};

use super::MissionWorld;
use super::driving::Goal;
use crate::Briefing;
use crate::percept::TaskState;
use crate::strategies::gossip::BACK_OFF_BEACONS;
use crate::strategies::scale::Scale;

/// Patience lasts for this many crossings of the area, and at least for as long as robots repeat
/// themselves to a silent neighbour.
const CROSSINGS: f64 = 100.0;

/// Robots that have lost touch pick their meeting place at random in each time slot. With this many
/// slots for each task that they can pick in vain, they all but surely pick another.
const SLOTS_PER_BLOCKED_TASK: u64 = 25;

pub struct Patience {
    /// For how long there may be no progress if no robot waits for anything.
    period: Nanos,
    /// The longest route that a robot has planned, or timer that it has set. Others may wait as long.
    longest_wait: Nanos,
    progressed_at: Nanos,
    /// When the earliest shift begins.
    start: Nanos,
    /// Further time for robots that wait for teams which cannot form; it ends with any progress.
    allowance: Nanos,
}

impl Patience {
    pub fn new(run: &Run, briefing: &Briefing) -> Self {
        Self {
            period: period(run, briefing),
            longest_wait: 0,
            allowance: 0,
            progressed_at: last_opportunity(run, briefing),
            start: briefing.instance.start_of_routes(),
        }
    }

    pub fn ends_at(&self) -> Nanos {
        let waits = self.longest_wait.saturating_mul(2);
        self.progressed_at
            .saturating_add(self.period)
            .saturating_add(waits)
            .saturating_add(self.allowance)
    }

    pub fn note_progress(&mut self, at: Nanos) {
        self.progressed_at = self.progressed_at.max(at);
        self.allowance = 0;
    }

    /// Waits that begin long after the last progress do not count, so that a back-off without end
    /// cannot keep a mission going.
    pub fn note_wait(&mut self, now: Nanos, wait: Nanos) {
        if now <= self.progressed_at.saturating_add(self.period) {
            // Under dates, the time before the first shift is decades.
            let wait = wait.saturating_sub(self.start.saturating_sub(now));
            self.longest_wait = self.longest_wait.max(wait);
        }
    }
}

impl MissionWorld {
    /// How long a robot needs for a route, at most.
    pub(super) fn time_for(&self, node: ContainerId, route: &[RequestId]) -> Nanos {
        let body = &self.bodies[node.index()];
        let Some(robot) = body.robot else {
            return 0;
        };
        let tasks = route.iter().map(|task| self.briefing.tasks[task.index()]);
        let route = Route::new(
            self.briefing.travel(),
            body.status.leg.robot_at(robot, self.now),
            tasks,
        );
        let finish = route.finish();
        if finish.length.is_finite() {
            return finish.ends.saturating_sub(self.now);
        }
        // It will stop where the map has no way.
        let reached = route.visits.iter().rfind(|it| it.travelled.is_finite());
        reached.map_or(0, |last| last.ends().saturating_sub(self.now))
    }

    /// Prolongs the patience if tasks whose teams can no longer form may have kept robots from others.
    /// Returns whether it has.
    pub(super) fn allow_for_blocked_teams(&mut self) -> bool {
        let open = self.open_team_tasks();
        let blocked = open.filter(|task| !self.is_possible(*task)).count() as u64;
        if blocked == 0 || self.patience.allowance > 0 {
            return false;
        }
        let slot = Scale::of(&self.briefing, self.briefing.instance.request.ids()).slot();
        self.patience.allowance = slot.saturating_mul(SLOTS_PER_BLOCKED_TASK * (blocked + 1));
        true
    }

    /// Whether a robot explores that will sooner or later come across a task that it can do.
    pub(super) fn is_search_promising(&self) -> bool {
        let container = &self.briefing.instance.container;
        for (node, body) in container.nodes().zip(&self.bodies) {
            if !matches!(body.goal, Some(Goal::Waypoint(_))) {
                continue;
            }
            let can_find = |task: RequestId| {
                self.tasks[task.index()] == TaskState::Open
                    && body.seen[task.index()] == TaskState::Hidden
                    && self.would_find(node, task) == Some(true)
                    && self.can_do(node, task)
            };
            if body.status.leg.is_moving() && self.briefing.instance.request.ids().any(can_find) {
                return true;
            }
        }
        false
    }
}

fn period(run: &Run, briefing: &Briefing) -> Nanos {
    let mission = &briefing.mission;
    if !mission.can_stall {
        return Nanos::MAX;
    }
    let nodes = briefing.instance.container.nodes();
    let robots = nodes.filter_map(|node| briefing.robot(node)).collect_vec();
    let span = if briefing.is_on_map() {
        briefing
            .fleet
            .span(briefing, briefing.instance.request.ids())
    } else {
        Place::diagonal(chain!(
            robots.iter().map(|robot| robot.place),
            briefing.tasks.iter().flat_map(Task::places),
            mission.area.iter().flat_map(|area| area.corners())
        ))
    };
    let speeds = robots.iter().map(|robot| robot.speed);
    let crossing = span / speeds.fold(f64::INFINITY, f64::min) * SECOND as f64;
    let exchange = mission
        .beacon
        .max(long_round_trip(&run.plan))
        .max(slow_hop(&run.plan));
    let back_off = exchange.saturating_mul(2 * u64::from(BACK_OFF_BEACONS));
    back_off.max((CROSSINGS * crossing) as Nanos)
}

/// The last moment at which a window opens, a shift begins or a fault happens.
fn last_opportunity(run: &Run, briefing: &Briefing) -> Nanos {
    let nodes = briefing.instance.container.nodes();
    let robots = nodes.filter_map(|node| briefing.robot(node));
    let moments = chain!(
        briefing.tasks.iter().map(|task| task.earliest),
        robots.map(|robot| robot.earliest),
        run.events().map(|events| events.last())
    );
    moments.max().unwrap_or(0)
}

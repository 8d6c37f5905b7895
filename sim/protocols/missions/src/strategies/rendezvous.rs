//! How robots form teams without an agreement.
//!
//! The clock is all that robots share without a radio. It divides the mission into *slots*, in each of
//! which every robot can get to any task. Each slot has its own random order of the tasks, the same for
//! all robots, and a robot goes to the first one that it believes to be open. So nobody waits in a
//! circle, and a task whose team can no longer form holds up the others only until the slot ends.

use huddle_model::RequestId;
use huddle_model::random::{combine, mix};
use huddle_model::route::Task;
use huddle_model::time::Nanos;

use super::auction::last_start;
use super::planning::next_visit;
use super::scale::Scale;
use crate::{Discovery, Idle, Onboard};

/// Robots that must find their tasks explore in one of this many slots, and wait for no team.
const SLOTS_PER_SEARCH: u64 = 4;

/// Whether a robot could still join the team of any of these tasks. If not, it must not wake in slot
/// after slot: it may never see that such a task is over, and the mission would not come to rest.
pub fn can_join(robot: &Onboard, mut tasks: impl Iterator<Item = RequestId>) -> bool {
    tasks.any(|task| robot.briefing.needs_team(task) && next_visit(robot, task).is_some())
}

/// The present slot.
#[derive(Clone, Copy)]
pub struct Slot {
    number: u64,
    pub begins: Nanos,
    pub ends: Nanos,
}

/// Where a robot waits for a team, and until when at most.
#[derive(Clone, Copy)]
pub struct Meeting {
    pub task: RequestId,
    pub until: Nanos,
}

impl Slot {
    /// The first slot begins with the earliest shift.
    pub fn of(robot: &Onboard, scale: Scale) -> Self {
        let start = robot.briefing.instance.start_of_routes();
        let length = scale.slot();
        let number = robot.now().saturating_sub(start) / length;
        let ends = (number + 1).saturating_mul(length).saturating_add(start);
        Self {
            number,
            begins: if number == 0 { 0 } else { ends - length },
            ends,
        }
    }

    /// Of some tasks, the first in this slot whose team the robot can join.
    pub fn meeting(
        self,
        robot: &Onboard,
        tasks: impl Iterator<Item = RequestId>,
    ) -> Option<Meeting> {
        let mission = &robot.briefing.mission;
        let must_search = mission.tasks == Discovery::Discovered && mission.idle == Idle::Explore;
        if must_search && (self.number + 1).is_multiple_of(SLOTS_PER_SEARCH) {
            return None;
        }
        let free = robot.when_free()?;
        let meeting = |task: RequestId| {
            let visit = next_visit(robot, task)?;
            // Any robot may join, so the work may take as long as for the slowest.
            let until = last_start(robot.travel(), &free, &robot.briefing.tasks[task.index()]);
            let until = until.min(self.ends);
            let is_in_time = visit.task.earliest < until && robot.now() < until;
            let is_on_duty = visit.starts < until || until == self.ends;
            (is_in_time && is_on_duty).then_some((self.rank(&visit.task), Meeting { task, until }))
        };
        let tasks = tasks.filter(|task| robot.briefing.needs_team(*task));
        let (_, first) = tasks.filter_map(meeting).min_by_key(|(rank, _)| *rank)?;
        Some(first)
    }

    /// Tasks that expire in this slot come first.
    fn rank(self, task: &Task) -> (Nanos, u64) {
        let expires = task.latest.unwrap_or(Nanos::MAX).min(self.ends);
        (expires, combine(mix(self.number), task.request.0.into()))
    }
}

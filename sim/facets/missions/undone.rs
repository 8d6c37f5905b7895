//! Says why each task of a mission is not done.

mod history;
mod shifts;
mod team;

use huddle_missions::Briefing;
use huddle_missions::log::{MissionLog, Obstacle, Visit};
use huddle_problem::model::{ContainerId, RequestId};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::wording::{count, list};
use huddle_screen::wording::at_most;
use indexmap::IndexMap;
use itertools::Itertools;

use crate::routes::limits::RouteLimits;

/// More robots are only counted.
const MAX_NAMED: usize = 4;

/// Each task that is not done, with the reason.
pub fn reasons(briefing: &Briefing, log: &MissionLog, run: &Run) -> IndexMap<String, String> {
    let problem = &briefing.instance;
    let reasons = log.undone.iter().map(|&(task, obstacle)| {
        let undone = Undone {
            briefing,
            log,
            run,
            limits: RouteLimits { problem },
            task,
        };
        let reason = if briefing.needs_team(task) {
            undone.reason_of_team(obstacle)
        } else {
            undone.reason_of_robot(obstacle)
        };
        (problem.request.name(task).to_owned(), reason)
    });
    reasons.collect()
}

/// A task that is not done.
struct Undone<'a> {
    briefing: &'a Briefing,
    log: &'a MissionLog,
    run: &'a Run,
    limits: RouteLimits<'a>,
    task: RequestId,
}

impl Undone<'_> {
    fn reason_of_robot(&self, obstacle: Obstacle) -> String {
        if let Some(state) = self.work_under_way().or_else(|| self.wait_for_window()) {
            return state;
        }
        if obstacle == Obstacle::Down {
            let back = |robot| Some((self.comes_back(robot, self.log.ended_at)?, robot));
            if let Some((at, robot)) = self.candidates().filter_map(back).min() {
                let (name, at) = (self.name(robot), self.limits.moment(at));
                return format!("{}, but {name} is back at {at}", in_words(obstacle));
            }
        }
        if obstacle == Obstacle::OutOfReach {
            let nodes = self.briefing.instance.container.nodes();
            let alone = nodes.filter_map(|it| Some((it, self.briefing.route_to(it, self.task)?)));
            if let Some(reason) = self.limits.why_infeasible(self.task, alone) {
                return reason;
            }
        }
        self.in_words(obstacle).to_owned()
    }

    /// The visits of the robots that are at the task, or carry it, when the run ends.
    fn present(&self) -> impl Iterator<Item = &Visit> {
        let visits = self.log.under_way.iter().map(|it| &self.log.visits[*it]);
        visits.filter(|visit| visit.task == self.task)
    }

    /// Who works on the task or carries it when the run ends, if anybody does.
    fn work_under_way(&self) -> Option<String> {
        let has_passed = |time: &Nanos| *time <= self.log.ended_at;
        let working = self
            .present()
            .filter(|it| it.started.as_ref().is_some_and(has_passed));
        let working = working.collect_vec();
        let first = working.first()?;
        let (state, since) = match first.left.filter(has_passed) {
            Some(left) => ("being carried", left),
            None => ("being worked on", first.started?),
        };
        Some(format!(
            "{state} by {} since {}",
            self.names(&working.iter().map(|it| it.robot).collect_vec()),
            self.limits.moment(since)
        ))
    }

    /// Who is at the task when the run ends, if anybody is and its window is not yet open.
    fn wait_for_window(&self) -> Option<String> {
        let opens = self.briefing.tasks[self.task.index()].earliest;
        let waiting = self.present().map(|it| it.robot).collect_vec();
        if waiting.is_empty() || opens <= self.log.ended_at {
            return None;
        }
        Some(format!(
            "{} there for its window, which opens at {}",
            self.subject(&waiting, ["waits", "wait"]),
            self.limits.moment(opens)
        ))
    }

    fn name(&self, robot: ContainerId) -> &str {
        self.briefing.instance.container.name(robot)
    }

    fn names(&self, robots: &[ContainerId]) -> String {
        let names = robots.iter().map(|robot| self.name(*robot).to_owned());
        list(&at_most(MAX_NAMED, names, |more| {
            format!("{} more", count(more))
        }))
    }

    /// The names of robots, and the form of a verb that suits their number.
    fn subject(&self, robots: &[ContainerId], [singular, plural]: [&str; 2]) -> String {
        let verb = if robots.len() == 1 { singular } else { plural };
        format!("{} {verb}", self.names(robots))
    }

    fn in_words(&self, obstacle: Obstacle) -> &'static str {
        if obstacle == Obstacle::OutsideArea && self.briefing.is_on_map() {
            return "never discovered, and out of sight from the nodes that robots explore";
        }
        in_words(obstacle)
    }
}

fn in_words(obstacle: Obstacle) -> &'static str {
    match obstacle {
        Obstacle::NotAppeared => "had not appeared when the run ended",
        Obstacle::NoBid => {
            "no robot bids: its type, `only`, a condition, its capacity or resources rule it out, \
             or a formula needs an attribute that it lacks"
        }
        Obstacle::Worthless => "no robot bids more than 0, so there is no reward to gain",
        Obstacle::OutOfReach => "out of reach from the start, by a window, a shift or `max_length`",
        Obstacle::OutsideArea => "never discovered, and out of sight from `mission.area`",
        Obstacle::Undiscovered => "never discovered: no robot came within `mission.sensing`",
        Obstacle::Expired => "expired before a robot had done the work",
        Obstacle::Down => "the robots that could do the work are down",
        Obstacle::UsedUp => "no robot that is up has enough resources left",
        Obstacle::NoWayLeft => {
            "no way leads there from where the robots are that could do the work"
        }
        Obstacle::NoLongerInReach => "no longer in reach, by a window, a shift or `max_length`",
        Obstacle::NotTaken => "within reach, but no robot that could do the work has taken it on",
        Obstacle::Planned => "still on the route of a robot when the run ended",
    }
}

//! Says why each task of a mission is not done.

mod shifts;
mod team;

use huddle_missions::Briefing;
use huddle_missions::log::{MissionLog, Obstacle};
use huddle_problem::model::RequestId;
use huddle_problem::run::Run;
use indexmap::IndexMap;

use crate::routes::limits::RouteLimits;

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
        if obstacle == Obstacle::OutOfReach {
            let nodes = self.briefing.instance.container.nodes();
            let alone = nodes.filter_map(|it| Some((it, self.briefing.route_to(it, self.task)?)));
            if let Some(reason) = self.limits.why_infeasible(self.task, alone) {
                return reason;
            }
        }
        self.in_words(obstacle).to_owned()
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

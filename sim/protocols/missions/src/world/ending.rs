//! The outcome of a mission: its verdict, its log, and what the user should know about its end.

use huddle_model::ContainerId;
use huddle_model::time::{MILLISECOND, Nanos, SECOND};
use huddle_model::wording::{count, counted, milliseconds};
use huddle_problem::diagnostic::quoted;
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::Plan;
use huddle_runtime::Traffic;
use huddle_runtime::ending::{Ended, Ending};

use super::MissionWorld;
use crate::log::{
    GivenUp, MAX_CORNERS, MAX_WAYPOINTS, MissionLog, RadioLog, Standstill, VisitOutcome,
};
use crate::percept::TaskState;

/// A radio is overloaded if a message needs more beacons than this to leave. These are the beacons of
/// the scenario, which a slow radio does not prolong, and count as at least a second.
const OVERLOAD_BEACONS: u64 = 3;

impl MissionWorld {
    pub(super) fn outcome(&mut self, mut ended: Ended) -> Outcome {
        let plan = &ended.run.plan;
        let limits = plan.run.until;
        let is_out_of_time =
            ended.ending == Ending::Limit && ended.traffic.delivered < limits.messages;
        // The robots drive on between the last event and the time limit.
        let last_moment = if is_out_of_time {
            limits.time
        } else {
            ended.at
        };
        let mut log = self.close_log(last_moment, &mut ended.traffic);

        ended.at = log.ended_at;
        let is_final = ended.ending == Ending::Quiescent || log.given_up == Some(GivenUp::Stalled);
        let deadlock = warn_of_deadlock(&log.standstills, plan).filter(|_| is_final);
        let is_complete = log.given_up.is_none() && deadlock.is_none();
        let given_up = log.given_up.map(|cause| warning(cause, plan));
        ended.warnings.extend(deadlock.or(given_up));
        let overload = warn_of_overload(&log.radio, self.briefing.mission.beacon, plan);
        ended.warnings.extend(overload);
        let verdict = if ended.ending == Ending::Quiescent && is_complete {
            Verdict::Completed
        } else {
            Verdict::Exhausted
        };
        log.is_completed = verdict == Verdict::Completed;
        // The last task that an unfinished mission has done would make it look fast.
        if log.is_completed {
            let last_done = log.done().map(|visit| visit.ended).max();
            log.makespan = last_done.map(|at| at.max(self.homeward_until));
            ended.warnings.extend(warn_of_absence(&log.away, plan));
        }
        let mut outcome = ended.into_outcome(verdict);
        outcome.sections.insert(log);
        outcome
    }

    /// The trajectories, visits and routes as they would be if the run ended at a time before the next
    /// change.
    pub(super) fn log_until(&self, until: Nanos) -> MissionLog {
        // On live actors, the world can be a little ahead.
        let at = until.max(self.now);
        let mut log = MissionLog {
            ended_at: at,
            trajectories: self.log.trajectories.clone(),
            is_on_map: self.log.is_on_map,
            visits: self.log.visits.clone(),
            under_way: self.visits_under_way(),
            routes: self.log.routes.clone(),
            channel: self.medium.as_ref().map(|medium| medium.load_until(at)),
            ..MissionLog::default()
        };
        for (body, trajectory) in self.bodies.iter().zip(&mut log.trajectories) {
            if trajectory.last().is_some_and(|last| last.at < at) {
                body.status.leg.trace(at, trajectory);
            }
            if body.status.is_at_task() {
                let visit = &mut log.visits[body.visit];
                body.status.end_visit(visit, at, VisitOutcome::Interrupted);
            }
        }
        log
    }

    fn visits_under_way(&self) -> Vec<usize> {
        let present = self.bodies.iter().filter(|body| body.status.is_at_task());
        present.map(|body| body.visit).collect()
    }

    /// The log of a run whose last event was at this time, unless the world has ended it.
    fn close_log(&mut self, last_event: Nanos, traffic: &mut Traffic) -> MissionLog {
        self.advance_robots(last_event);
        self.now = self.ended_at.unwrap_or(last_event.max(self.changed_at));
        self.close_radio_log(traffic);
        self.log.undone = self.undone();
        for task in self.briefing.instance.request.ids() {
            if matches!(
                self.tasks[task.index()],
                TaskState::Hidden | TaskState::Open
            ) {
                self.note_shortage(task);
            }
        }
        self.log.standstills = self.standstills();
        self.log.under_way = self.visits_under_way();
        let nodes = self.briefing.instance.container.nodes();
        self.log.away = nodes.filter(|node| self.is_away(*node)).collect();
        for node in self.briefing.instance.container.nodes() {
            self.leave(node, VisitOutcome::Interrupted);
            self.add_waypoint(node);
            let next = self.bodies[node.index()].status.leg.turning_point(self.now);
            self.log.turning_points.push(next);
        }
        self.log.ended_at = self.now;
        std::mem::take(&mut self.log)
    }
}

fn warn_of_deadlock(standstills: &[Standstill], plan: &Plan) -> Option<String> {
    let first = standstills.first()?;
    Some(format!(
        "The mission ended in a deadlock, in which robots wait at {} for good. One is {}: {}.",
        counted(standstills.len() as u64, "task"),
        quoted(plan.instance.request.name(first.task)),
        first.describe(&plan.instance)
    ))
}

fn warn_of_overload(radio: &RadioLog, beacon: Nanos, plan: &Plan) -> Option<String> {
    let tolerable = beacon.max(SECOND).saturating_mul(OVERLOAD_BEACONS);
    if radio.dropped_frames == 0 && radio.longest_delay <= tolerable {
        return None;
    }
    let delay = milliseconds(radio.longest_delay as f64 / MILLISECOND as f64);
    let mut text =
        format!("The network is overloaded: a message spent {delay} waiting or on the air");
    if radio.dropped_frames > 0 {
        let frames = counted(radio.dropped_frames, "frame");
        text += &format!(", and full queues dropped {frames}");
    }
    let rate = match plan.network.impairment.channel {
        Some(_) => "`network.channel.rate`",
        None => "the `bandwidth`",
    };
    Some(format!(
        "{text}. Raise {rate}, or use a strategy that sends less."
    ))
}

fn warn_of_absence(away: &[ContainerId], plan: &Plan) -> Option<String> {
    let first = quoted(plan.instance.container.name(*away.first()?));
    let who = match away.len() - 1 {
        0 => format!("The robot {first} is not at its end point"),
        more => {
            let others = counted(more as u64, "other robot");
            format!("{first} and {others} are not at their end points")
        }
    };
    Some(format!(
        "{who}, so the makespan and the distances lack the rest of the way home."
    ))
}

fn warning(cause: GivenUp, plan: &Plan) -> String {
    match cause {
        GivenUp::Stalled => "The mission was given up, since no task had been found or done for \
                             long, and no robot was expected to change that."
            .to_owned(),
        GivenUp::Explored(robot) => format!(
            "The mission was given up, since the robot {} had explored {} waypoints, \
             which is the limit. Its `speed` and `mission.area` are in units of `x` and `y`.",
            quoted(plan.instance.container.name(robot)),
            count(MAX_WAYPOINTS)
        ),
        GivenUp::Roamed(robot) => format!(
            "The mission was given up, since the robot {} had passed {} nodes and bends of the \
             map, which is the limit for one that explores.",
            quoted(plan.instance.container.name(robot)),
            count(MAX_CORNERS as u64)
        ),
    }
}

//! Checks each statement in the reasons for the undone tasks of teams.

use huddle_sim::event::{Event, EventKind};
use itertools::Itertools;
use serde_json::Value;

use super::{EPSILON, Judge, Visit, apart};
use crate::missions::random::Task;

impl Judge<'_> {
    pub(super) fn reasons(&self, summary: &Value, events: &[Event]) {
        let mut expired = 0;
        for (number, task) in self.case.tasks.iter().enumerate() {
            let Some(reason) = summary["not_done"][format!("t{number:02}")].as_str() else {
                continue;
            };
            println!("t{number:02}: {reason}");
            // A robot that is at a task keeps it from expiring.
            let visits = self.visits.iter().filter(|it| it.task == number);
            let stays = visits.filter(|it| it.outcome == "interrupted");
            let left = stays.map(|it| it.ended).fold(0.0, f64::max);
            let is_held = left == self.ended && summary["verdict"] != "completed";
            let closes = task.window.map_or(f64::INFINITY, |(_, latest)| latest);
            let has_expired = closes < self.ended && !is_held;
            expired += u64::from(has_expired);
            assert!(has_expired || !reason.contains("expired"));
            if reason.starts_with("being worked on") {
                self.statement(reason, number, self.ended, events);
            }
            let visits = self.visits.iter().filter(|it| it.task == number);
            let mut work = visits.filter(|it| it.started.is_some_and(|at| at < self.ended));
            if is_held && work.any(|it| it.ended == self.ended) {
                assert!(!reason.contains("on the route"));
            }
            if task.team.size() == 1 {
                continue;
            }
            if reason.contains("shifts do not allow") {
                assert!(!self.can_meet(task));
            } else if !reason.contains("can do it:") {
                assert!(self.can_meet(task));
            }
            let at = if has_expired {
                closes.max(left)
            } else {
                self.ended
            };
            for statement in reason.split("; ").flat_map(|it| it.split(": ")) {
                self.statement(statement, number, at, events);
            }
        }
        assert_eq!(summary["tasks_expired"], expired);
    }

    /// When a robot that does nothing else can start a task, first and last; `None` if never.
    fn availability(&self, robot: usize, task: &Task) -> Option<(f64, f64)> {
        let robot = self.case.robots[robot];
        let (begins, ends) = robot.shift.unwrap_or((self.start(), f64::INFINITY));
        let (opens, closes) = task.window.unwrap_or((0.0, f64::INFINITY));
        let way = apart([robot.x, robot.y], [task.x, task.y]);
        let back = if self.case.returns { way } else { 0.0 };
        let first = (begins + way / robot.speed).max(opens).max(task.appears);
        let last = closes.min(ends - task.duration * robot.pace - back / robot.speed);
        let is_near = self.case.max_length.is_none_or(|max| way + back <= max);
        (is_near && first <= last + EPSILON).then_some((first, last))
    }

    /// Whether a whole team could start together, if its robots did nothing else.
    fn can_meet(&self, task: &Task) -> bool {
        let robots = self.case.robots.iter().enumerate();
        let able = robots.filter_map(|(it, robot)| Some((*robot, self.availability(it, task)?)));
        let able = able.collect_vec();
        able.iter().any(|(_, (moment, _))| {
            let present = able
                .iter()
                .filter(|(_, (first, last))| first <= moment && *moment <= last + EPSILON);
            task.team.is_among(&present.map(|it| it.0).collect_vec())
        })
    }

    /// When the earliest shift begins.
    fn start(&self) -> f64 {
        let shifts = self
            .case
            .robots
            .iter()
            .map(|it| it.shift.unwrap_or_default());
        shifts.map(|(from, _)| from).fold(f64::INFINITY, f64::min)
    }

    /// Checks one statement about a task, which was given up at some time.
    fn statement(&self, text: &str, number: usize, at: f64, events: &[Event]) {
        let task = &self.case.tasks[number];
        let robots = robots_in(text);
        let after = |words: &str| text.split_once(words).map(|(_, rest)| rest);
        let shift = |position: usize| self.case.robots[robots[position]].shift.unwrap();
        let visits = || self.visits.iter().filter(|it| it.task == number);

        if let Some(rest) = after("its window closed at ") {
            assert_time(rest, task.window.unwrap().1);
        }
        if text.contains("came in time") {
            let came = visits().filter(|it| it.outcome != "late");
            assert_eq!(
                robots,
                came.map(|it| it.robot).unique().take(4).collect_vec()
            );
        } else if text.starts_with("being worked on") {
            for robot in robots {
                let visit = visits().rfind(|it| it.robot == robot).unwrap();
                assert_time(after(" since ").unwrap(), visit.started.unwrap());
                assert!((visit.ended - self.ended).abs() < EPSILON);
            }
        } else if let Some(rest) = after("for its window, which opens at ") {
            let opens = task.window.unwrap().0.max(task.appears);
            assert_time(rest, opens);
            assert!(self.ended < opens);
            for robot in robots {
                let visit = visits().rfind(|it| it.robot == robot).unwrap();
                assert!(visit.started.is_none() && (visit.ended - self.ended).abs() < EPSILON);
            }
        } else if let Some(rest) = after(" busy with t") {
            let other: usize = rest.split(' ').next().unwrap().parse().unwrap();
            let is_told = |visit: &&Visit| {
                let started = visit.started.unwrap_or(f64::INFINITY);
                visit.task == other && started <= task.window.unwrap().1 + EPSILON
            };
            for robot in robots {
                let mut own = self.visits.iter().filter(|it| it.robot == robot);
                let visit = own.rfind(is_told).unwrap();
                assert_time(after(" from ").unwrap(), visit.started.unwrap());
                assert_time(after(" to ").unwrap(), visit.ended);
            }
        } else if text.ends_with("did not get there") {
            let mut came = visits().filter(|it| it.outcome != "late");
            assert!(came.all(|it| !robots.contains(&it.robot)));
        } else if text.contains(" was down ") && text.contains(" to ") {
            for span in text.split("from ").skip(1) {
                let until = span.split_once(" to ").unwrap().1;
                let own = events.iter().filter(|it| it.node.index() == robots[0]);
                let mut restarts = own.filter(|it| matches!(it.kind, EventKind::Restarted { .. }));
                assert!(restarts.any(|restart| {
                    let back = restart.at as f64 / 1e9;
                    let since = down_since(robots[0], back - EPSILON, events);
                    is_about(until, back) && is_about(span, since.unwrap_or_default())
                }));
            }
        } else if let Some(rest) = after("was interrupted at ") {
            for robot in &robots {
                let work = visits().rfind(|it| it.robot == *robot && it.started.is_some());
                assert_time(rest, work.unwrap().ended);
            }
        } else if let Some(rest) = after("but at ") {
            assert_time(rest, at);
            for robot in robots {
                assert!(self.availability(robot, task).is_some());
                assert!(
                    down_since(robot, at - EPSILON, events).is_none()
                        || down_since(robot, at + EPSILON, events).is_none()
                );
            }
        } else if text.ends_with("can do it") {
            assert!(!self.can_meet(task));
            assert!(
                robots
                    .iter()
                    .all(|it| self.availability(*it, task).is_some())
            );
        } else if let Some(rest) = after("went down at ") {
            let since = [-EPSILON, EPSILON].map(|it| down_since(robots[0], at + it, events));
            assert_time(rest, since[0].or(since[1]).unwrap());
            assert!(after("is back at ").is_none_or(|back| seconds(back) >= 0.995 * at - 0.5));
        } else if text.contains("too little `kg` left") {
            let own = self.visits.iter().filter(|it| it.robot == robots[0]);
            let work = own.filter(|it| it.started.is_some_and(|started| started <= at + EPSILON));
            let served = work.filter(|it| it.outcome == "done" || it.ended >= at);
            let carried: f64 = served.map(|it| self.case.tasks[it.task].weight).sum();
            assert!(carried + task.weight > self.case.payload.unwrap());
        } else if let Some(rest) = after(" ended at ") {
            assert_time(rest, shift(0).1);
            assert!(shift(0).1 <= at + EPSILON);
        } else if let Some(rest) = after(" begins at ") {
            assert_time(rest, shift(1).0);
            assert!(shift(0).1 < shift(1).0);
        } else if let Some(rest) = after("cannot be there before ") {
            let [late, early] = [0, 1].map(|it| self.availability(robots[it], task).unwrap());
            assert_time(rest, late.0);
            assert_time(after("must start by ").unwrap(), early.1);
            assert!(early.1 < late.0);
        } else if let Some(rest) = after("its shift ends at ") {
            assert_time(rest, shift(0).1);
            assert!(seconds(after("would be done at ").unwrap()) >= shift(0).1 - 0.5);
        } else if let Some(rest) = after("would be there at ") {
            assert!(seconds(rest) >= task.window.unwrap().1 - 0.5);
        } else if let Some(rest) = after(", and has ") {
            let robot = self.case.robots[robots[0]];
            let left = self.case.max_length.unwrap() - self.driven(robots[0], 0.0, at);
            let mut way = apart(self.place(robots[0], at), [task.x, task.y]);
            if self.case.returns {
                way += apart([task.x, task.y], [robot.x, robot.y]);
            }
            assert!((amount(rest) - left).abs() < 0.01 && left < way);
            assert!((amount(after("would travel ").unwrap()) - way).abs() < 0.01);
        } else if let Some(rest) = after("its `max_length` is ") {
            assert_eq!(Some(amount(rest)), self.case.max_length);
            assert!(self.availability(robots[0], task).is_none());
        }
    }
}

/// The numbers of the robots that a text names, in its order.
fn robots_in(text: &str) -> Vec<usize> {
    let words = text.split([' ', ',']);
    words
        .filter_map(|word| word.strip_prefix('r')?.parse().ok())
        .collect()
}

/// Since when a robot is down at a time, if it is.
fn down_since(robot: usize, time: f64, events: &[Event]) -> Option<f64> {
    let mut since = None;
    for event in events.iter().filter(|it| it.node.index() == robot) {
        let at = event.at as f64 / 1e9;
        match event.kind {
            EventKind::Stopped if at <= time => since = Some(at),
            EventKind::Restarted { .. } if at <= time => since = None,
            _ => {}
        }
    }
    since
}

/// The number with which a text begins.
fn amount(text: &str) -> f64 {
    let word = text.split(' ').next().unwrap();
    word.replace(',', "").parse().unwrap()
}

/// The time with which a text begins: a duration, or a reading of the clock.
fn seconds(text: &str) -> f64 {
    let mut words = text.split(' ').map(|word| word.trim_end_matches(','));
    let first = words.next().unwrap();
    if first.contains(':') {
        let parts = first.split(':').map(|part| part.parse::<f64>().unwrap());
        return parts.fold(0.0, |sum, part| sum * 60.0 + part);
    }
    let unit = match words.next().unwrap() {
        "ms" => 1e-3,
        "s" => 1.0,
        "min" => 60.0,
        "h" => 3600.0,
        unit => panic!("unknown unit {unit}"),
    };
    amount(first) * unit
}

/// Durations have three digits, and the clock whole seconds.
fn is_about(text: &str, expected: f64) -> bool {
    let tolerance = (0.005 * expected).max(0.5) + EPSILON;
    (seconds(text) - expected).abs() <= tolerance
}

fn assert_time(text: &str, expected: f64) {
    assert!(is_about(text, expected), "{text}, not {expected}");
}

//! Judges a mission by its scenario, `trajectories.csv`, `visits.csv` and its events alone. Times are
//! in seconds.

mod reasons;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use huddle_sim::event::{Event, EventKind};
use huddle_sim::plan::RecordLevel;
use huddle_sim::record::{EventFormat, Measured};
use huddle_sim::results::{RunWriter, summarise};
use serde_json::Value;

use super::random::{Case, Team};

const EPSILON: f64 = 1e-6;

struct Visit {
    task: usize,
    robot: usize,
    arrived: f64,
    started: Option<f64>,
    ended: f64,
    outcome: String,
}

/// Time, x and y.
type Trajectory = Vec<[f64; 3]>;

/// Runs a mission, and panics if it breaks a rule or its summary is wrong. Returns that summary.
pub fn confirm(case: &Case) -> Value {
    println!("{}", case.text());
    let plan = super::load(&case.text());
    let (outcome, events) = super::run(&plan);
    let folder = tempfile::tempdir().unwrap();
    let writer =
        RunWriter::begin(folder.path(), RecordLevel::Metrics, EventFormat::default()).unwrap();
    let summary = summarise(&plan, 1, &outcome, Measured::default());
    let summary = writer.finish(&plan, &outcome, summary).unwrap();
    assert_eq!(
        Vec::from_iter(summary.invariants.iter().map(|it| it.ok)),
        [Some(true); 3]
    );

    let number = |name: &str| name[1..].parse::<usize>().unwrap();
    let seconds = |cell: &str| cell.parse::<f64>().ok().map(|ms| ms / 1e3);
    let mut trajectories = vec![Trajectory::new(); case.robots.len()];
    for row in rows(&folder.path().join("trajectories.csv")) {
        let waypoint = [
            seconds(&row[1]).unwrap(),
            row[2].parse().unwrap(),
            row[3].parse().unwrap(),
        ];
        trajectories[number(&row[0])].push(waypoint);
    }
    let visit = |row: Vec<String>| Visit {
        task: number(&row[0]),
        robot: number(&row[1]),
        arrived: seconds(&row[2]).unwrap(),
        started: seconds(&row[3]),
        ended: seconds(&row[4]).unwrap(),
        outcome: row[5].clone(),
    };
    let visits = rows(&folder.path().join("visits.csv"))
        .into_iter()
        .map(visit)
        .collect();
    let judge = Judge {
        case,
        trajectories,
        visits,
        ended: summary.ended_at_ms / 1e3,
    };
    judge.motion();
    judge.visits();
    judge.payloads();
    judge.way_home(&events, &summary.verdict);
    judge.events(&events);
    let summary = serde_json::to_value(summary).unwrap();
    judge.metrics(&summary);
    judge.reasons(&summary, &events);
    summary
}

fn rows(path: &Path) -> Vec<Vec<String>> {
    let text = fs::read_to_string(path).unwrap();
    text.lines()
        .skip(1)
        .map(|line| line.split(',').map(str::to_owned).collect())
        .collect()
}

fn apart(one: [f64; 2], other: [f64; 2]) -> f64 {
    (one[0] - other[0]).hypot(one[1] - other[1])
}

struct Judge<'a> {
    case: &'a Case,
    trajectories: Vec<Trajectory>,
    visits: Vec<Visit>,
    ended: f64,
}

impl Judge<'_> {
    fn place(&self, robot: usize, time: f64) -> [f64; 2] {
        let trajectory = &self.trajectories[robot];
        let next = trajectory.partition_point(|it| it[0] <= time);
        let from = trajectory[next.max(1) - 1];
        let to = trajectory.get(next).unwrap_or(&from);
        let share = if to[0] > from[0] {
            (time - from[0]) / (to[0] - from[0])
        } else {
            0.0
        };
        [1, 2].map(|axis| from[axis] + share * (to[axis] - from[axis]))
    }

    fn driven(&self, robot: usize, from: f64, to: f64) -> f64 {
        let times = self.trajectories[robot]
            .iter()
            .map(|it| it[0].clamp(from, to));
        let places: Vec<_> = times.map(|time| self.place(robot, time)).collect();
        places.windows(2).map(|leg| apart(leg[0], leg[1])).sum()
    }

    fn motion(&self) {
        for (number, robot) in self.case.robots.iter().enumerate() {
            let trajectory = &self.trajectories[number];
            assert_eq!(trajectory[0], [0.0, robot.x, robot.y]);
            assert_eq!(trajectory[trajectory.len() - 1][0], self.ended);
            for leg in trajectory.windows(2) {
                let length = apart([leg[0][1], leg[0][2]], [leg[1][1], leg[1][2]]);
                let reach = robot.speed * (leg[1][0] - leg[0][0]);
                assert!(length == 0.0 || (length - reach).abs() < EPSILON, "{leg:?}");
            }
            let all = self.driven(number, 0.0, self.ended);
            assert!(all <= self.case.max_length.unwrap_or(all) + EPSILON);
            let (from, to) = robot.shift.unwrap_or((0.0, self.ended));
            assert!(all - self.driven(number, from, to) < EPSILON);
        }
    }

    fn visits(&self) {
        for (position, visit) in self.visits.iter().enumerate() {
            let task = self.case.tasks[visit.task];
            let (earliest, latest) = task.window.unwrap_or((0.0, f64::INFINITY));
            assert!(visit.arrived >= task.appears);
            assert!(apart(self.place(visit.robot, visit.arrived), [task.x, task.y]) < EPSILON);
            assert!(self.driven(visit.robot, visit.arrived, visit.ended) < EPSILON);
            let earlier = &self.visits[..position];
            assert!(
                earlier
                    .iter()
                    .all(|it| it.robot != visit.robot || it.ended <= visit.arrived)
            );
            if task.team.size() > 1 {
                self.team_visit(visit);
                continue;
            }
            assert!(task.team.is_among(&[self.case.robots[visit.robot]]));
            let mut others = earlier.iter().filter(|it| it.task == visit.task);
            let is_taken = others
                .clone()
                .any(|it| it.outcome == "done" || it.ended > visit.arrived);
            match visit.outcome.as_str() {
                "duplicate" => assert!(is_taken || others.any(|it| it.ended == visit.arrived)),
                "late" => assert!(!is_taken && visit.arrived > latest),
                _ => assert!(!is_taken && visit.arrived <= latest),
            }
            if visit.outcome == "done" {
                let started = visit.started.unwrap();
                assert!((started - visit.arrived.max(earliest)).abs() < EPSILON);
                let duration = task.duration * self.case.robots[visit.robot].pace;
                assert!((visit.ended - started - duration).abs() < EPSILON);
                assert!(
                    self.case.robots[visit.robot]
                        .shift
                        .is_none_or(|(from, to)| from <= started && visit.ended <= to)
                );
            }
        }
    }

    fn team_visit(&self, visit: &Visit) {
        let task = self.case.tasks[visit.task];
        let (earliest, latest) = task.window.unwrap_or((0.0, f64::INFINITY));
        let robot = |visit: &Visit| self.case.robots[visit.robot];
        let all = self.visits.iter().filter(|it| it.task == visit.task);
        let is_team = |visits: &[&Visit]| {
            task.team
                .is_among(&Vec::from_iter(visits.iter().map(|it| robot(it))))
        };
        let members = Vec::from_iter(all.clone().filter(|it| it.outcome == "done"));
        let complete_at = members.iter().map(|it| it.arrived).reduce(f64::max);

        // A whole team does not stand idle while the window is open.
        let now = visit.arrived.max(earliest);
        let present = Vec::from_iter(all.clone().filter(|it| it.arrived <= now && now < it.ended));
        assert!(
            !is_team(&present)
                || present
                    .iter()
                    .all(|it| it.started.is_some_and(|at| at <= now))
        );

        match visit.outcome.as_str() {
            "done" => {
                assert!(members.len() == task.team.size() && is_team(&members));
                let started = complete_at.unwrap().max(earliest);
                let paces = members.iter().map(|it| robot(it).pace);
                let ends = started + task.duration * paces.fold(0.0, f64::max);
                assert!(started <= latest);
                assert!((visit.started.unwrap() - started).abs() < EPSILON);
                assert!((visit.ended - ends).abs() < EPSILON);
                assert!(
                    robot(visit)
                        .shift
                        .is_none_or(|(from, to)| from <= started && visit.ended <= to)
                );
                // No robot that came sooner and was still there had to make way for it.
                let is_alike = |it: &Visit| {
                    matches!(task.team, Team::Any(_)) || robot(it).kind == robot(visit).kind
                };
                let mut spare = all.filter(|it| it.outcome == "duplicate" && is_alike(it));
                assert!(
                    spare.all(|it| it.arrived >= visit.arrived || it.ended < complete_at.unwrap())
                );
            }
            "duplicate" => {
                let there = all.filter(|it| it.arrived <= visit.ended && visit.ended <= it.ended);
                let others = Vec::from_iter(there.filter(|it| it.robot != visit.robot));
                assert!(is_team(&others) || complete_at.is_some_and(|at| at <= visit.arrived));
                assert!(visit.started.is_none());
            }
            "late" => assert!(visit.arrived > latest && members.is_empty()),
            "gave_up" => assert!(visit.started.is_none() && visit.ended <= latest + EPSILON),
            _ => assert_eq!(visit.outcome, "interrupted"),
        }
    }

    fn payloads(&self) {
        let mut carried = vec![0.0; self.case.robots.len()];
        for visit in self.visits.iter().filter(|it| it.outcome == "done") {
            carried[visit.robot] += self.case.tasks[visit.task].weight;
        }
        let payload = self.case.payload.unwrap_or(f64::INFINITY);
        assert!(carried.iter().all(|it| *it <= payload), "{carried:?}");
    }

    /// Robots that never went down have planned for their way home, so they get there.
    fn way_home(&self, events: &[Event], verdict: &str) {
        if !self.case.returns || verdict != "completed" {
            return;
        }
        for (number, robot) in self.case.robots.iter().enumerate() {
            let stops = |it: &Event| it.node.index() == number && it.kind == EventKind::Stopped;
            let is_home = apart(self.place(number, self.ended), [robot.x, robot.y]) < EPSILON;
            assert!(is_home || events.iter().any(stops), "r{number} is away");
        }
    }

    fn events(&self, events: &[Event]) {
        let seconds = |event: &Event| event.at as f64 / 1e9;
        for (position, event) in events.iter().enumerate() {
            let robot = event.node.index();
            let time = seconds(event);
            match event.kind {
                EventKind::Sent { to: other, .. } | EventKind::Delivered { from: other, .. } => {
                    assert!(
                        apart(self.place(robot, time), self.place(other.index(), time))
                            < self.case.range + EPSILON
                    );
                }
                EventKind::Stopped => {
                    let is_restart = |it: &&Event| {
                        it.node == event.node && matches!(it.kind, EventKind::Restarted { .. })
                    };
                    let until = events[position..]
                        .iter()
                        .find(is_restart)
                        .map_or(self.ended, seconds);
                    assert!(self.driven(robot, time, until) < EPSILON);
                    let mut own = self.visits.iter().filter(|it| it.robot == robot);
                    assert!(
                        own.all(|it| it.ended <= time + EPSILON || it.arrived >= until - EPSILON)
                    );
                }
                _ => {}
            }
        }
    }

    fn metrics(&self, summary: &Value) {
        let with = |outcome| self.visits.iter().filter(move |it| it.outcome == outcome);
        let ends = BTreeMap::from_iter(with("done").map(|it| (it.task, it.ended)));
        let done = ends.len() as f64;
        let members = with("done").filter(|it| self.case.tasks[it.task].team.size() > 1);
        let ready = |visit: &Visit| {
            let window = self.case.tasks[visit.task].window.unwrap_or_default();
            visit.arrived.max(window.0)
        };
        let window_waits = with("done").map(|it| ready(it) - it.arrived);
        let window_wait = window_waits.sum::<f64>() / with("done").count().max(1) as f64;
        let team_waits = Vec::from_iter(members.map(|it| it.started.unwrap() - ready(it)));
        let team_wait = team_waits.iter().sum::<f64>() / team_waits.len().max(1) as f64;
        let shifts = self
            .case
            .robots
            .iter()
            .map(|it| it.shift.unwrap_or_default());
        let start = shifts.map(|(from, _)| from).fold(f64::INFINITY, f64::min);
        let mut makespan = with("done").map(|it| it.ended).reduce(f64::max);
        for (robot, trajectory) in self.case.robots.iter().zip(&self.trajectories) {
            for leg in trajectory
                .windows(2)
                .filter(|leg| leg[0][1..] != leg[1][1..])
            {
                let [from, to] = [leg[0], leg[1]].map(|it| [it[1], it[2]]);
                let home = [robot.x, robot.y];
                let leads_to = |goal| apart(from, to) + apart(to, goal) - apart(from, goal) < 1e-9;
                // The tables do not tell the way home from that to a team which has then failed.
                let mut teams = self.case.tasks.iter().filter(|it| it.team.size() > 1);
                let stated = summary["makespan_ms"].as_f64().unwrap_or(0.0) / 1e3 + start;
                let is_in_vain =
                    teams.any(|it| leads_to([it.x, it.y])) && leg[1][0] > stated + EPSILON;
                if self.case.returns && leads_to(home) && !is_in_vain {
                    makespan = makespan.map(|it| it.max(leg[1][0]));
                }
            }
        }
        let makespan = makespan.filter(|_| summary["verdict"] == "completed");
        assert_eq!(summary["makespan_ms"].is_null(), makespan.is_none());
        let until = makespan.unwrap_or(self.ended);
        let distances = (0..self.case.robots.len()).map(|robot| self.driven(robot, 0.0, until));
        for task in 0..self.case.tasks.len() {
            let has_reason = summary["not_done"][format!("t{task:02}")].is_string();
            assert_eq!(has_reason, with("done").all(|it| it.task != task));
        }
        let due = self
            .case
            .tasks
            .iter()
            .filter(|it| summary["verdict"] == "completed" || it.appears <= self.ended)
            .count() as f64;
        let waited: f64 = ends
            .iter()
            .map(|(task, ended)| ended - self.case.tasks[*task].appears.max(start))
            .sum();
        for (key, expected) in [
            ("/tasks_done", done),
            ("/tasks_missed", due - done),
            ("/duplicate_visits", with("duplicate").count() as f64),
            ("/late_visits", with("late").count() as f64),
            ("/makespan_ms", makespan.map_or(0.0, |it| it - start) * 1e3),
            ("/distance", distances.clone().sum()),
            ("/longest_distance", distances.fold(0.0, f64::max)),
            ("/team_wait_ms", team_wait * 1e3),
            ("/window_wait_ms", window_wait * 1e3),
            ("/task_wait_ms/mean", waited * 1e3 / done.max(1.0)),
        ] {
            let found = summary.pointer(key).and_then(Value::as_f64).unwrap_or(0.0);
            assert!(
                (found - expected).abs() < 1e-4,
                "{key}: {found}, not {expected}"
            );
        }
    }
}

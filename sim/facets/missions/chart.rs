//! The charts of a mission: the trajectories, the progress, the schedule as it was driven, and the
//! load of a shared channel.

use huddle_chart::{Chart, heading};
use huddle_missions::log::VisitOutcome;
use huddle_record::Recording;
use itertools::Itertools;

use super::record::{ChannelRow, MissionRecord, Progress, RobotRecord};
use super::screen;
use crate::axis::Axis;
use crate::geometry::{Area, Point, point};
use crate::legend::Legend;
use crate::plot::{Plot, wide_panel};
use crate::routes::map::{draw_robot, draw_task, robot_color};
use crate::routes::map_plot::{self, MapPlot, add_keys, add_line, draw_destination};
use crate::routes::record::MapRecord;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::views::chart::stitching::labels::Labels;
use crate::wording::{count, counted, milliseconds};

pub const ALL: &[Chart] = &[
    Chart::new("trajectories", trajectories),
    Chart::new("progress", progress),
    Chart::new("visits", visits),
    Chart::new("channel", channel),
];

/// The most robots that get a row in the schedule.
const MAX_ROWS: usize = 100;

/// The most robots that are named on the map, and the most that its legend lists.
const MAX_NAMED: usize = 40;
const MAX_LISTED: usize = 12;

/// The record of a mission, and a scene with its heading.
fn begin<'a>(
    recording: &'a Recording,
    width: f64,
    reading: &str,
) -> Option<(&'a MissionRecord, Scene)> {
    let summary = &recording.summary;
    let mut title = screen::result(summary, &summary.sections.get()?);
    if !screen::is_completed(summary) {
        title.insert_str(0, "Stopped early: ");
    }
    let which = format!(
        "{} · {} · seed {} · {}",
        summary.scenario,
        summary.strategy_in_words(),
        summary.seed,
        counted(summary.nodes, "robot")
    );
    Some((
        recording.sections.get()?,
        heading::begin_at(width, &title, &which, reading),
    ))
}

fn time_axis(mission: &MissionRecord) -> Axis {
    let mut axis = Axis::time(mission.ended_ms);
    if mission.start_ms > 0.0 {
        axis.title = format!("time since the earliest shift, {}", axis.sign);
    }
    axis
}

fn draw_cross(scene: &mut Scene, at: Point, size: f64) {
    for slant in [size, -size] {
        scene.line(
            [at - point(size, slant), at + point(size, slant)],
            2.0,
            style::INK,
        );
    }
}

/// The wait for a team is a hollow bar, and work a solid one.
fn draw_wait(scene: &mut Scene, bar: Area) {
    let Area {
        left,
        top,
        right,
        bottom,
    } = bar;
    let corners = [
        (left, top),
        (right, top),
        (right, bottom),
        (left, bottom),
        (left, top),
    ];
    scene.line(corners.map(|(x, y)| point(x, y)), 1.0, style::FRAME);
}

fn draw_giving_up(scene: &mut Scene, at: Point) {
    let ends = [at - point(0.0, 8.0), at + point(0.0, 8.0)];
    scene.line(ends, 2.0, style::VERMILLION);
}

/// Starts the legend, with the mark of duplicate visits if there are any.
fn legend<'a>(scene: &'a mut Scene, mission: &MissionRecord) -> Legend<'a> {
    let above = scene.row(4.0);
    let mut legend = Legend::below(scene, above);
    if mission.duplicates().next().is_some() {
        legend.add("duplicate visit", 12.0, |scene, key| {
            draw_cross(scene, key.centre(), 4.5);
        });
    }
    legend
}

fn trajectories(recording: &Recording, width: f64) -> Option<Scene> {
    let reading =
        "Each robot starts at its square, drives along its line, and does the tasks of its colour.";
    let (mission, mut scene) = begin(recording, width, reading)?;
    let map = recording.sections.get::<MapRecord>();
    let plot = MapPlot::begin(&mut scene, mission.places().map(|(x, y)| point(x, y)), map);
    for (number, robot) in mission.robots.iter().enumerate() {
        let corners = robot.trajectory.iter().map(|[_, x, y, _]| plot.at(*x, *y));
        scene.line(corners.dedup().collect_vec(), 1.3, robot_color(number));
    }
    let tasks = mission.tasks.iter().enumerate();
    let tasks = tasks.filter(|(_, task)| task.appears_ms <= mission.ended_ms);
    for (number, task) in tasks.clone() {
        if let Some([x, y]) = map.and_then(|map| map.destinations.get(&number)) {
            // Many robots deliver to one place, so it has the colour of none.
            let color = task.done_by.map(|_| style::FRAME);
            draw_destination(&mut scene, plot.at(*x, *y), 3.0, color);
        }
    }
    for (_, task) in tasks {
        let color = task.done_by.map(robot_color);
        draw_task(&mut scene, plot.at(task.x, task.y), 3.0, color);
    }
    for (number, robot) in mission.robots.iter().enumerate() {
        let [_, x, y, _] = robot.trajectory[0];
        draw_robot(&mut scene, plot.at(x, y), 4.5, robot_color(number));
    }
    for task in mission.duplicates().map(|visit| &mission.tasks[visit.task]) {
        draw_cross(&mut scene, plot.at(task.x, task.y), 4.5);
    }
    let crashes = mission
        .robots
        .iter()
        .enumerate()
        .flat_map(|(number, robot)| {
            // A robot that joins later has not crashed.
            let outages = robot.outages.iter().filter(|(from, _)| *from > 0.0);
            outages.map(move |(from, _)| (number, place_at(robot, *from)))
        });
    let crashes = crashes
        .map(|(robot, at)| (robot, plot.at(at.x, at.y)))
        .collect_vec();
    for (robot, at) in &crashes {
        draw_crash(&mut scene, *at, robot_color(*robot));
    }
    draw_names(&mut scene, &plot, mission, &crashes);

    let mut legend = legend(&mut scene, mission);
    if !crashes.is_empty() {
        legend.add("robot goes down", 16.0, |scene, key| {
            draw_crash(scene, key.centre(), style::FRAME);
        });
    }
    legend.add("start of a robot", 12.0, |scene, key| {
        draw_robot(scene, key.centre(), 4.5, style::FRAME);
    });
    legend.add("task that is done", 12.0, |scene, key| {
        draw_task(scene, key.centre(), 4.0, Some(style::FRAME));
    });
    if mission.tasks.iter().any(|task| task.done_by.is_none()) {
        legend.add("task that is not", 12.0, |scene, key| {
            draw_task(scene, key.centre(), 4.0, None);
        });
    }
    add_keys(&mut legend, map);
    // Robots that share their start can only be told apart by their colours.
    let starts = mission
        .robots
        .iter()
        .map(|robot| &robot.trajectory[0][1..3]);
    if mission.robots.len() <= MAX_LISTED
        && starts.array_combinations().any(|[one, other]| one == other)
    {
        legend.break_line();
        for (number, robot) in mission.robots.iter().enumerate() {
            legend.add_color(&LABEL.shorten(&robot.name, 120.0), robot_color(number));
        }
    }
    Some(heading::end(scene, map_plot::note(map)))
}

/// Where a robot is that stands still at some time, as it does when it goes down.
fn place_at(robot: &RobotRecord, time_ms: f64) -> Point {
    let passed = robot.trajectory.partition_point(|[at, ..]| *at <= time_ms);
    let [_, x, y, _] = robot.trajectory[passed.saturating_sub(1)];
    point(x, y)
}

/// Draws a triangle in the colour of a robot.
fn draw_crash(scene: &mut Scene, at: Point, color: Color) {
    for (size, color) in [(9.0, style::INK), (6.0, color)] {
        let corners = [(0.0, -1.0), (0.87, 0.5), (-0.87, 0.5)];
        scene.polygon(corners.map(|(x, y)| at + point(x, y) * size), color);
    }
}

/// Names each robot where it goes down, and at its start unless it shares that.
fn draw_names(
    scene: &mut Scene,
    plot: &MapPlot,
    mission: &MissionRecord,
    crashes: &[(usize, Point)],
) {
    if mission.robots.len() > MAX_NAMED {
        return;
    }
    let start = |robot: &RobotRecord| plot.at(robot.trajectory[0][1], robot.trajectory[0][2]);
    let starts = mission.robots.iter().map(start).collect_vec();
    let mut names = Vec::new();
    for (robot, at) in mission.robots.iter().zip(&starts) {
        if starts.iter().filter(|other| *other == at).count() == 1 {
            names.push((LABEL.bold().shorten(&robot.name, 120.0), *at, LABEL.bold()));
        }
    }
    for (robot, at) in crashes.iter().take(MAX_NAMED) {
        let name = LABEL.shorten(&mission.robots[*robot].name, 120.0);
        names.push((format!("{name} goes down"), *at, LABEL));
    }
    let marks = starts.iter().chain(crashes.iter().map(|(_, at)| at));
    let tasks = mission.tasks.iter().map(|task| plot.at(task.x, task.y));
    let mut labels = Labels {
        bounds: plot.area,
        nodes: tasks.map(|at| Area::around(at, 4.5)).collect(),
        taken: marks.map(|at| Area::around(*at, 7.0)).collect(),
        stitches: Vec::new(),
        edges: Vec::new(),
        is_crowded: false,
    };
    for (name, at, face) in names {
        let size = point(face.width(&name) + 2.0, face.size + 2.0);
        let Some(label) = labels.find(at, 7.0, size, true) else {
            continue;
        };
        labels.take(at, &label);
        if label.is_far {
            scene.line([at, label.area.nearest(at)], 0.6, style::FRAME);
        }
        // Trajectories would cross the name.
        scene.fill(label.area, style::PAPER);
        scene.text(&name, label.area.centre(), face.centred());
    }
}

fn progress(recording: &Recording, width: f64) -> Option<Scene> {
    let tasks = &recording.sections.get::<MissionRecord>()?.tasks;
    let reading = if tasks.iter().any(|task| task.robots > 1) {
        "A task is held twice while it is on the routes of more robots than it needs."
    } else {
        "A task is held twice while it is on the routes of several robots."
    };
    let (mission, mut scene) = begin(recording, width, reading)?;
    let mut panel = |title: &str, value: fn(&Progress) -> u64, color: Color| {
        let area = wide_panel(&mut scene, title, 150.0);
        let samples = mission
            .progress
            .iter()
            .map(|row| (row.time_ms, value(row) as f64));
        let counts = Axis::whole(samples.clone().map(|(_, count)| count).chain([0.0, 1.0]));
        let plot = Plot::new(&mut scene, area, time_axis(mission), counts);
        scene.line(plot.steps(samples, mission.ended_ms), 1.8, color);
        scene.height = plot.draw_axis_below(&mut scene);
    };
    panel("Open tasks", |row| row.open, style::BLUE);
    panel("Tasks held twice", |row| row.held_twice, style::VERMILLION);
    Some(heading::end(scene, None::<&str>))
}

fn channel(recording: &Recording, width: f64) -> Option<Scene> {
    let reading = "The channel is busy for a robot while it hears or sends a frame.";
    let (mission, mut scene) = begin(recording, width, reading)?;
    let rows = &mission.channel;
    let interval = rows
        .get(1)
        .map_or(mission.ended_ms, |second| second.time_ms)
        - rows.first()?.time_ms;
    let series =
        |value: fn(&ChannelRow) -> f64| rows.iter().map(move |row| (row.time_ms, value(row)));
    let interval = milliseconds(interval);

    let title = format!("Busy share of each {interval}, in %");
    let area = wide_panel(&mut scene, &title, 150.0);
    let busiest = series(|row| 100.0 * row.busiest);
    let peak = busiest.clone().map(|(_, share)| share).fold(1.0, f64::max);
    // A channel that is nearly full is drawn against its limit.
    let shares = Axis::whole([0.0, if peak > 50.0 { 100.0 } else { peak }]);
    let plot = Plot::new(&mut scene, area, time_axis(mission), shares);
    scene.line(plot.steps(busiest, mission.ended_ms), 1.8, style::BLUE);
    let mean = series(|row| 100.0 * row.mean);
    scene.line(plot.steps(mean, mission.ended_ms), 1.2, style::INK);
    scene.height = plot.draw_axis_below(&mut scene);
    let above = scene.row(4.0);
    let mut legend = Legend::below(&mut scene, above);
    legend.add_color("busiest robot", style::BLUE);
    legend.add_color("mean of all robots", style::INK);

    let title = format!("Messages lost in collisions, in each {interval}");
    let area = wide_panel(&mut scene, &title, 150.0);
    let collisions = series(|row| row.collisions as f64);
    let counts = Axis::whole(collisions.clone().map(|(_, count)| count).chain([0.0, 1.0]));
    let plot = Plot::new(&mut scene, area, time_axis(mission), counts);
    scene.line(
        plot.steps(collisions, mission.ended_ms),
        1.8,
        style::VERMILLION,
    );
    scene.height = plot.draw_axis_below(&mut scene);
    Some(heading::end(scene, None::<&str>))
}

fn visits(recording: &Recording, width: f64) -> Option<Scene> {
    let (mission, mut scene) = begin(recording, width, "What each robot did, and when.")?;
    let robots = &mission.robots[..mission.robots.len().min(MAX_ROWS)];
    // The first robot is at the top.
    let names = robots
        .iter()
        .rev()
        .map(|robot| robot.name.clone())
        .collect_vec();
    let row = scene.row(20.0 * robots.len() as f64);
    let area = Area::new(row.left + 100.0, row.top, row.right - 12.0, row.bottom);
    let plot = Plot::new(&mut scene, area, time_axis(mission), Axis::names(&names));
    scene.height = plot.draw_axis_below(&mut scene);
    let at = |robot: usize, time: f64| plot.at(time, (robots.len() - 1 - robot) as f64);
    // A task that takes no time is still a mark.
    let bar = |from: Point, to: Point| {
        Area::new(from.x, from.y - 6.0, to.x.max(from.x + 1.5), to.y + 6.0)
    };

    let map = recording.sections.get::<MapRecord>();
    let is_on_map = map.is_some_and(|map| map.ground.is_some());
    for (number, robot) in robots.iter().enumerate() {
        for (from, to) in &robot.outages {
            scene.fill(
                bar(
                    at(number, *from),
                    at(number, to.unwrap_or(mission.ended_ms)),
                ),
                style::GRID,
            );
        }
        let pieces = robot.trajectory.array_windows();
        let drives = pieces.filter(|[from, to]| from[1..] != to[1..]);
        // On a map, a drive has thousands of corners.
        let drives = drives
            .map(|[from, to]| [from[0], to[0]])
            .coalesce(|one, next| {
                if is_on_map && one[1] == next[0] {
                    Ok([one[0], next[1]])
                } else {
                    Err((one, next))
                }
            });
        for drive in drives {
            scene.line(drive.map(|time| at(number, time)), 2.0, robot_color(number));
        }
    }
    for visit in mission
        .visits
        .iter()
        .filter(|visit| visit.robot < robots.len())
    {
        let work = bar(
            at(visit.robot, visit.started_ms.unwrap_or(visit.ended_ms)),
            at(visit.robot, visit.left_ms.unwrap_or(visit.ended_ms)),
        );
        if let Some(left_ms) = visit.left_ms {
            let color = match visit.outcome {
                VisitOutcome::Done => robot_color(visit.robot),
                _ => style::INK,
            };
            let ends = [left_ms, visit.ended_ms].map(|time| at(visit.robot, time));
            scene.line(ends, 6.0, color);
        }
        let [for_window, for_team] = mission.waits(visit);
        if !for_window.is_empty() {
            let ends = [for_window.start, for_window.end].map(|time| at(visit.robot, time));
            scene.dashes(ends, 2.0, 1.2, style::MUTED);
        }
        if !for_team.is_empty() {
            let [from, until] = [for_team.start, for_team.end].map(|time| at(visit.robot, time));
            draw_wait(
                &mut scene,
                Area::new(from.x, from.y - 6.0, until.x, until.y + 6.0),
            );
        }
        match visit.outcome {
            VisitOutcome::GaveUp => draw_giving_up(&mut scene, at(visit.robot, visit.ended_ms)),
            VisitOutcome::Done => scene.fill(work, robot_color(visit.robot)),
            VisitOutcome::Interrupted | VisitOutcome::Late => scene.fill(work, style::INK),
            VisitOutcome::Duplicate => {
                draw_cross(&mut scene, at(visit.robot, visit.ended_ms), 4.5);
            }
        }
    }

    let mut legend = legend(&mut scene, mission);
    legend.add("drives", 28.0, |scene, key| {
        scene.line(
            [key.left, key.right].map(|x| point(x, key.centre().y)),
            2.0,
            style::FRAME,
        );
    });
    let waits = || mission.visits.iter().map(|visit| mission.waits(visit));
    if waits().any(|[for_window, _]| !for_window.is_empty()) {
        legend.add("waits for the window", 28.0, |scene, key| {
            let ends = [key.left, key.right].map(|x| point(x, key.centre().y));
            scene.dashes(ends, 2.0, 1.2, style::MUTED);
        });
    }
    if waits().any(|[_, for_team]| !for_team.is_empty()) {
        legend.add("waits for its team", 28.0, |scene, key| {
            let middle = key.centre().y;
            draw_wait(
                scene,
                Area::new(key.left, middle - 6.0, key.right, middle + 6.0),
            );
        });
    }
    let mut outcomes = mission.visits.iter().map(|visit| visit.outcome);
    if outcomes.contains(&VisitOutcome::GaveUp) {
        legend.add("gives up", 12.0, |scene, key| {
            draw_giving_up(scene, key.centre());
        });
    }
    legend.add_color("does a task", style::FRAME);
    if mission.visits.iter().any(|visit| visit.left_ms.is_some()) {
        add_line(&mut legend, "carries a delivery", 6.0, style::FRAME);
    }
    if mission
        .visits
        .iter()
        .any(|it| matches!(it.outcome, VisitOutcome::Interrupted | VisitOutcome::Late))
    {
        legend.add_color("is interrupted, or late", style::INK);
    }
    if robots.iter().any(|robot| !robot.outages.is_empty()) {
        legend.add_color("is down", style::GRID);
    }
    let all = mission.robots.len();
    let note = (all > MAX_ROWS).then(|| {
        format!(
            "{} of {} are drawn.",
            count(MAX_ROWS),
            counted(all, "robot")
        )
    });
    Some(heading::end(scene, note))
}

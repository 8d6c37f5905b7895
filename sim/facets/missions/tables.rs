//! The tables of a mission: `trajectories.csv`, `visits.csv`, `progress.csv` and `channel.csv`.

use std::io;
use std::path::Path;

use huddle_missions::Briefing;
use huddle_missions::log::{MissionLog, Waypoint};
use huddle_record::file::write_rows;
use serde::Serialize;

use super::record::MissionRecord;
use crate::milliseconds;

#[derive(Default, Serialize)]
struct WaypointRow<'a> {
    robot: &'a str,
    time_ms: f64,
    x: f64,
    y: f64,
}

/// The column of a mission with heights.
#[derive(Default, Serialize)]
struct Height {
    z: f64,
}

/// The columns of a mission on a map.
#[derive(Default, Serialize)]
struct OnMap<'a> {
    /// The name of the node, unless the robot is on an edge.
    place: Option<&'a str>,
    /// How far the robot has driven.
    distance: f64,
}

/// The column of a mission with deliveries.
#[derive(Default, Serialize)]
struct Departure {
    left_ms: Option<f64>,
}

#[derive(Default, Serialize)]
struct VisitRow<'a> {
    task: &'a str,
    robot: &'a str,
    arrived_ms: f64,
    started_ms: Option<f64>,
    ended_ms: f64,
    outcome: &'a str,
}

pub fn write(
    folder: &Path,
    briefing: &Briefing,
    log: &MissionLog,
    record: &MissionRecord,
) -> io::Result<()> {
    write_trajectories(&folder.join("trajectories.csv"), briefing, log)?;
    write_visits(&folder.join("visits.csv"), briefing, log)?;
    if !record.channel.is_empty() {
        write_rows(&folder.join("channel.csv"), record.channel.iter().copied())?;
    }
    write_rows(
        &folder.join("progress.csv"),
        record.progress.iter().copied(),
    )
}

fn write_trajectories(path: &Path, briefing: &Briefing, log: &MissionLog) -> io::Result<()> {
    let container = &briefing.instance.container;
    let trajectories = container.nodes().zip(&log.trajectories);
    let rows = trajectories.flat_map(|(node, trajectory)| {
        trajectory
            .iter()
            .map(move |&Waypoint { at, place, driven }| {
                let row = WaypointRow {
                    robot: container.name(node),
                    time_ms: milliseconds(at),
                    x: place.x,
                    y: place.y,
                };
                let on_map = OnMap {
                    place: briefing.travel().name(place),
                    distance: driven,
                };
                (row, Height { z: place.z }, on_map)
            })
    });
    let mut tasks = briefing.instance.request.nodes.iter();
    let mut waypoints = log.trajectories.iter().flatten();
    let has_heights = container.column("z").is_some()
        || tasks.any(|task| task.attribute("z").is_some())
        || waypoints.any(|it| it.place.z != 0.0 && briefing.is_on_map())
        || briefing.tasks.iter().any(|it| it.last_place().z != 0.0);
    match (has_heights, briefing.is_on_map()) {
        (false, false) => write_rows(path, rows.map(|(row, ..)| row)),
        (true, false) => write_rows(path, rows.map(|(row, height, _)| (row, height))),
        (false, true) => write_rows(path, rows.map(|(row, _, on_map)| (row, on_map))),
        (true, true) => write_rows(path, rows),
    }
}

fn write_visits(path: &Path, briefing: &Briefing, log: &MissionLog) -> io::Result<()> {
    let rows = log.visits.iter().map(|visit| {
        let row = VisitRow {
            task: briefing.instance.request.name(visit.task),
            robot: briefing.instance.container.name(visit.robot),
            arrived_ms: milliseconds(visit.arrived),
            started_ms: visit.started.map(milliseconds),
            ended_ms: milliseconds(visit.ended),
            outcome: visit.outcome.name(),
        };
        let left_ms = visit.left.map(milliseconds);
        (row, Departure { left_ms })
    });
    if briefing.tasks.iter().any(|task| task.destination.is_some()) {
        write_rows(path, rows)
    } else {
        write_rows(path, rows.map(|(row, _)| row))
    }
}

//! The tables of a mission: `trajectories.csv`, `visits.csv`, `progress.csv` and `channel.csv`.

use std::io;
use std::path::Path;

use huddle_missions::Briefing;
use huddle_missions::log::MissionLog;
use huddle_record::file::write_rows;
use serde::Serialize;

use super::record::MissionRecord;
use crate::milliseconds;

#[derive(Default, Serialize)]
struct FlatRow<'a> {
    robot: &'a str,
    time_ms: f64,
    x: f64,
    y: f64,
}

#[derive(Default, Serialize)]
struct SpatialRow<'a> {
    robot: &'a str,
    time_ms: f64,
    x: f64,
    y: f64,
    z: f64,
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
    let container = &briefing.instance.container;
    let waypoints = container
        .nodes()
        .zip(&log.trajectories)
        .flat_map(|(node, trajectory)| {
            trajectory.iter().map(move |waypoint| SpatialRow {
                robot: container.name(node),
                time_ms: milliseconds(waypoint.at),
                x: waypoint.place.x,
                y: waypoint.place.y,
                z: waypoint.place.z,
            })
        });
    let path = folder.join("trajectories.csv");
    let tasks = &briefing.instance.request.nodes;
    if container.column("z").is_some() || tasks.iter().any(|task| task.attribute("z").is_some()) {
        write_rows(&path, waypoints)?;
    } else {
        write_rows(
            &path,
            waypoints.map(
                |SpatialRow {
                     robot,
                     time_ms,
                     x,
                     y,
                     ..
                 }| FlatRow {
                    robot,
                    time_ms,
                    x,
                    y,
                },
            ),
        )?;
    }
    let visits = log.visits.iter().map(|visit| VisitRow {
        task: briefing.instance.request.name(visit.task),
        robot: container.name(visit.robot),
        arrived_ms: milliseconds(visit.arrived),
        started_ms: visit.started.map(milliseconds),
        ended_ms: milliseconds(visit.ended),
        outcome: visit.outcome.name(),
    });
    write_rows(&folder.join("visits.csv"), visits)?;
    if !record.channel.is_empty() {
        write_rows(&folder.join("channel.csv"), record.channel.iter().copied())?;
    }
    write_rows(
        &folder.join("progress.csv"),
        record.progress.iter().copied(),
    )
}

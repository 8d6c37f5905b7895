//! `route_changes.csv`: the route that each robot planned for itself, and when. Only runs with routes
//! have this file.
//!
//! The columns are `time_ms`, `node`, `route` and `tasks`: from this time on, the node's own view gives it
//! this route. A route is the positions of its tasks among the request nodes, from 0, with spaces
//! between them; `tasks` has their names, with ` → ` between them. Until the robots agree, a task can be on several routes.

use std::io;
use std::path::Path;

use huddle_problem::model::Instance;
use huddle_problem::outcome::RouteChange;
use itertools::Itertools;

use crate::file::{CsvReader, MAX_WHOLE_BYTES, ReadError, read_file};
use crate::table::Columns;
use crate::timeline::{check_columns, milliseconds};
use crate::{FileError, FormatVersion};

const FILE_NAME: &str = "route_changes.csv";

/// The route that a robot plans for itself from some moment on.
#[derive(Clone, Debug, PartialEq)]
pub struct RouteChangeRecord {
    /// Milliseconds since the start of the run.
    pub at_ms: f64,
    /// The name of the robot.
    pub node: String,
    /// The positions of its tasks among the request nodes.
    pub route: Vec<usize>,
}

impl RouteChangeRecord {
    /// A change by names, as reading the file would give it.
    pub(crate) fn of(instance: &Instance, change: &RouteChange) -> Self {
        Self {
            at_ms: milliseconds(change.at),
            node: instance.container.name(change.node).to_owned(),
            route: change.route.iter().map(|task| task.index()).collect(),
        }
    }
}

pub(crate) fn write(folder: &Path, instance: &Instance, changes: &[RouteChange]) -> io::Result<()> {
    let mut columns = Columns::<RouteChange>::new();
    columns.number("time_ms", |change| milliseconds(change.at));
    columns.text("node", |change| instance.container.name(change.node));
    columns.text("route", |change| {
        change.route.iter().map(|task| task.0).join(" ")
    });
    columns.text("tasks", |change| {
        let mut names = change.route.iter().map(|task| instance.request.name(*task));
        names.join(" → ")
    });
    columns.csv(folder.join(FILE_NAME))?.write(changes)
}

/// Reads the file of a run with so many request nodes.
pub(crate) fn read(
    folder: &Path,
    requests: usize,
    version: FormatVersion,
) -> Result<Vec<RouteChangeRecord>, ReadError> {
    read_file(&folder.join(FILE_NAME), MAX_WHOLE_BYTES, |file| {
        let table = CsvReader::new(file)?;
        check_columns(&table, &["time_ms", "node", "route"])?;
        let mut changes: Vec<RouteChangeRecord> = Vec::new();
        table.for_each_row(|row| {
            let at_ms = row.finite(0)?;
            if changes.last().is_some_and(|last| at_ms < last.at_ms) {
                return Err(FileError::OutOfOrder);
            }
            let task = |text: &str| {
                let position = text.parse().ok().filter(|it| *it < requests);
                position.ok_or_else(|| FileError::UnknownTask(text.to_owned()))
            };
            let tasks = row.text(2).unwrap_or_default().split_whitespace();
            changes.push(RouteChangeRecord {
                at_ms,
                node: row.name(1, version).unwrap_or_default().into_owned(),
                route: tasks.map(task).try_collect()?,
            });
            Ok(())
        })?;
        Ok(changes)
    })
}

//! `map.json`: what pictures need to know of a map, a matrix or deliveries, so that a folder can be
//! drawn without their files. Its size is bounded, however large the map is.

mod legs;
mod polyline;
mod streets;
mod walls;

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use huddle_problem::model::route::{Map, Place, Task, Travel};
use huddle_problem::model::{Credits, Instance};
use huddle_record::file::{if_present, read_json, write_file};
use huddle_record::{ReadError, Recording};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

pub use self::legs::{Legs, LegsBuilder, Stop};
use crate::geometry::{Area, Point, point};

/// An `x` and a `y`.
pub type Corner = [f64; 2];

/// The record. Robots that travel in straight lines and deliver nothing need none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MapRecord {
    /// Whether places have coordinates. If not, there is nothing to draw.
    pub has_coordinates: bool,
    /// Whether trips come from a matrix, so that a line between two places is not the way.
    pub is_matrix: bool,
    /// The map, if there is one.
    pub ground: Option<Ground>,
    /// Where deliveries go, by their positions in the request.
    pub destinations: BTreeMap<usize, Corner>,
    /// The paths on the map between the stops of routes.
    pub legs: Legs,
}

/// A map as it is drawn behind the routes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ground {
    /// Its lowest `x` and `y`, and its highest.
    pub bounds: [Corner; 2],
    /// Whether it is a grid. Its `y` then points down, as the rows of its file do.
    pub is_grid: bool,
    /// The edges of a graph, joined to long lines.
    pub streets: Vec<Vec<Corner>>,
    /// The blocked cells of a grid, joined to rectangles.
    pub walls: Vec<Wall>,
    /// What is left out of a large map, as a sentence.
    pub note: Option<String>,
}

/// Two opposite corners of a rectangle, and the share of its cells that are blocked.
pub type Wall = (Corner, Corner, f64);

impl MapRecord {
    /// The name of its file.
    pub const FILE_NAME: &str = "map.json";

    /// The record of a problem, without legs; `None` if it needs none.
    pub fn of(problem: &Instance) -> Option<Self> {
        if !Self::is_needed(problem) {
            return None;
        }
        let has_coordinates = problem.has_coordinates();
        let map = problem.travel().map().filter(|map| map.has_coordinates());
        Some(Self {
            has_coordinates,
            is_matrix: matches!(problem.travel(), Travel::Matrix(_)),
            ground: map.map(|map| Ground::of(map)),
            destinations: destinations(problem).collect(),
            legs: Legs::default(),
        })
    }

    fn is_needed(problem: &Instance) -> bool {
        !problem.travel().is_euclidean() || destinations(problem).next().is_some()
    }

    /// Writes the file of a problem that needs one. A table that Python asks for skips it, and so
    /// must not pay for it.
    pub(crate) fn write(
        folder: &Path,
        problem: &Instance,
        record: impl FnOnce() -> Option<Self>,
    ) -> io::Result<()> {
        if !Self::is_needed(problem) {
            return Ok(());
        }
        write_file(&folder.join(Self::FILE_NAME), |file| {
            writeln!(file, "{}", serde_json::to_string(&record())?)
        })
    }

    /// Adds the file of a folder to its recording, if there is one.
    pub(crate) fn read(folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        let record: Option<Self> = if_present(&folder.join(Self::FILE_NAME), read_json)?;
        if let Some(record) = record {
            recording.sections.insert(record);
        }
        Ok(())
    }

    /// Adds the record of a problem to the recording of a run that begins.
    pub(crate) fn begin(problem: &Instance, recording: &mut Recording) {
        if let Some(record) = Self::of(problem) {
            recording.sections.insert(record);
        }
    }

    /// The places that a picture must hold, besides those of robots and tasks.
    pub(crate) fn extent(&self) -> impl Iterator<Item = Point> {
        let bounds = self.ground.iter().flat_map(|ground| &ground.bounds);
        bounds.chain(self.destinations.values()).map(as_point)
    }

    /// Whether `y` points down.
    pub(crate) fn is_flipped(&self) -> bool {
        self.ground.as_ref().is_some_and(|ground| ground.is_grid)
    }
}

impl Ground {
    fn of(map: &Map) -> Self {
        match map.grid() {
            Some(grid) => walls::ground(grid),
            None => streets::ground(map),
        }
    }
}

/// A corner as a point.
pub(crate) fn as_point(&[x, y]: &Corner) -> Point {
    point(x, y)
}

fn flat(place: &Place) -> Point {
    point(place.x, place.y)
}

/// The bounding box of the nodes of a map.
fn bounds_of(map: &Map) -> Area {
    Area::of(&map.places().iter().map(flat).collect_vec())
}

/// By request node; `None` for one that is no task.
fn tasks_of(problem: &Instance) -> impl Iterator<Item = Option<Task>> {
    let nodes = problem.request.ids().zip(&problem.request.nodes);
    nodes.map(|(id, node)| Task::read(problem.travel(), id, node, Credits::ZERO).ok())
}

fn destinations(problem: &Instance) -> impl Iterator<Item = (usize, Corner)> {
    let tasks = tasks_of(problem).enumerate();
    tasks.filter_map(|(position, task)| task?.destination.map(|to| (position, [to.x, to.y])))
}

//! The paths of the edges of a request. Only runs in which edges need paths have these files.
//!
//! `paths.csv` has the paths of the result, in the columns `from`, `to`, `path`, `hops`,
//! `latency_ms` and `cost`. A path is a [list of names](name_list) of container nodes.
//!
//! `path_changes.csv` has the columns `time_ms`, `edge`, `nodes` and `links`: from this time on, the
//! leading view gives the edge this path. All are positions in `graph.json`, from 0. Without nodes,
//! the edge has no path.

use std::io;
use std::path::Path;

use huddle_problem::model::Paths;
use huddle_problem::outcome::Sample;
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::FileError;
use crate::file::{CsvReader, MAX_WHOLE_BYTES, ReadError, read_file};
use crate::table::Columns;
use crate::text::name_list;
use crate::timeline::{check_columns, milliseconds};

const FILE_NAME: &str = "paths.csv";
const CHANGES_FILE_NAME: &str = "path_changes.csv";

/// The path of one edge of the request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PathSummary {
    /// The request node at the start of the edge.
    pub from: String,
    /// The request node at its end.
    pub to: String,
    /// The container nodes from the holder of the one to that of the other; only one if they have
    /// the same holder.
    pub path: Vec<String>,
    /// The position of the edge among those of the request, from 0.
    pub edge: usize,
    /// The positions of the links among the edges of the container, which tell parallel ones apart.
    pub links: Vec<u32>,
    /// What it takes of each link, by resource.
    pub demand: IndexMap<String, f64>,
    /// The sum of the longest latencies of its links, in milliseconds; `null` if they are unbounded.
    pub latency_ms: Option<f64>,
    /// What it costs, in credits.
    pub cost: f64,
}

/// What paths take of one resource of one link.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LinkLoadSummary {
    /// The container node at the start of the link.
    pub from: String,
    /// The container node at its end.
    pub to: String,
    /// Its position among the edges of the container, from 0.
    pub link: u32,
    /// The name of the resource.
    pub resource: String,
    /// The sum of the demands of the edges that use it.
    pub load: f64,
    /// What the link has; `null` if that is unlimited.
    pub capacity: Option<f64>,
}

impl LinkLoadSummary {
    /// The share of the capacity that is in use; 0 if it is unlimited.
    pub fn utilisation(&self) -> f64 {
        self.capacity.map_or(0.0, |capacity| self.load / capacity)
    }
}

/// The path that the leading view gives an edge from some moment on.
#[derive(Clone, Debug, PartialEq)]
pub struct PathChangeRecord {
    /// Milliseconds since the start of the run.
    pub at_ms: f64,
    /// The position of the edge in the request.
    pub edge: usize,
    /// The positions of the container nodes; none if the edge has no path.
    pub nodes: Vec<u32>,
    /// The positions of the container edges between them.
    pub links: Vec<u32>,
}

impl PathChangeRecord {
    /// The changes from each sample to the next.
    pub(crate) fn between(samples: &[Sample]) -> Vec<Self> {
        let mut changes = Vec::new();
        let mut before = &Paths::new();
        for sample in samples {
            for edge in before.keys().merge(sample.paths.keys()).dedup() {
                let path = sample.paths.get(edge);
                if path != before.get(edge) {
                    let path = path.iter();
                    let nodes = path.clone().flat_map(|path| &path.nodes);
                    let links = path.flat_map(|path| &path.links);
                    changes.push(Self {
                        at_ms: milliseconds(sample.at),
                        edge: *edge,
                        nodes: nodes.map(|node| node.0).collect(),
                        links: links.map(|link| link.0).collect(),
                    });
                }
            }
            before = &sample.paths;
        }
        changes
    }
}

/// Writes `paths.csv` for a request.
///
/// # Errors
/// When the file cannot be written; the error names it.
pub fn write_paths(folder: &Path, paths: &[PathSummary]) -> io::Result<()> {
    let mut columns = Columns::<PathSummary>::new();
    columns.text("from", |path| path.from.clone());
    columns.text("to", |path| path.to.clone());
    columns.text("path", |path| {
        name_list(path.path.iter().map(String::as_str))
    });
    columns.integer("hops", |path| path.links.len() as u64);
    columns.number("latency_ms", |path| path.latency_ms);
    columns.number("cost", |path| path.cost);
    columns.csv(folder.join(FILE_NAME))?.write(paths)
}

pub(crate) fn write_changes(folder: &Path, samples: &[Sample]) -> io::Result<()> {
    let mut columns = Columns::<PathChangeRecord>::new();
    columns.number("time_ms", |change| change.at_ms);
    columns.integer("edge", |change| change.edge as u64);
    columns.text("nodes", |change| change.nodes.iter().join(" "));
    columns.text("links", |change| change.links.iter().join(" "));
    columns
        .csv(folder.join(CHANGES_FILE_NAME))?
        .write(PathChangeRecord::between(samples))
}

/// Reads the changes of a run with so many container nodes and edges.
pub(crate) fn read_changes(
    folder: &Path,
    nodes: usize,
    links: usize,
) -> Result<Vec<PathChangeRecord>, ReadError> {
    read_file(&folder.join(CHANGES_FILE_NAME), MAX_WHOLE_BYTES, |file| {
        let table = CsvReader::new(file)?;
        check_columns(&table, &["time_ms", "edge", "nodes", "links"])?;
        let mut changes: Vec<PathChangeRecord> = Vec::new();
        table.for_each_row(|row| {
            let at_ms = row.finite(0)?;
            if changes.last().is_some_and(|last| at_ms < last.at_ms) {
                return Err(FileError::OutOfOrder);
            }
            let positions = |column: usize, count: usize| {
                let position = |text: &str| {
                    let position = text.parse().ok().filter(|it| (*it as usize) < count);
                    position.ok_or_else(|| FileError::UnknownPosition(text.to_owned()))
                };
                let texts = row.text(column).unwrap_or_default().split_whitespace();
                texts.map(position).collect::<Result<Vec<u32>, _>>()
            };
            changes.push(PathChangeRecord {
                at_ms,
                edge: row.number(1)?,
                nodes: positions(2, nodes)?,
                links: positions(3, links)?,
            });
            Ok(())
        })?;
        Ok(changes)
    })
}

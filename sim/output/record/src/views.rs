//! `views.csv` and `view_changes.csv`: what each node believed, and when.
//!
//! `view_changes.csv` has the columns `time_ms`, `node` and `view`: from this time on, the node
//! holds the view with this number. The cell is empty while the node is down, and 0 is the view
//! that stitches nothing. `views.csv` describes views in the columns `view`, `welfare`, `valid`
//! and, per request node, `holder[<name>]`. Each edge that needs a path adds `path[<from> → <to>]`,
//! with the names of the container nodes on it and spaces between them.

use std::io;
use std::path::Path;

use huddle_problem::model::Instance;
use huddle_problem::outcome::{NodeView, View, ViewHistory};
use indexmap::IndexSet;
use itertools::Itertools;

use crate::file::{CsvReader, MAX_WHOLE_BYTES, ReadError, read_file};
use crate::table::Columns;
use crate::text::name_list;
use crate::timeline::{boolean, check_columns, milliseconds};
use crate::{FileError, FormatVersion};

const VIEWS_FILE_NAME: &str = "views.csv";
const CHANGES_FILE_NAME: &str = "view_changes.csv";

/// The columns of `views.csv` before those of request nodes.
const VIEW_COLUMNS: [&str; 3] = ["view", "welfare", "valid"];

/// Which node held which view when; see [`ViewHistory`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ViewsRecord {
    /// The names of the nodes whose views were recorded: all, or a sample of a large container.
    pub nodes: IndexSet<String>,
    /// The changes in time order. Each of these nodes has one at time 0.
    pub changes: Vec<ViewChangeRecord>,
    /// The views in the order of their numbers. If there were very many, the rarest are missing.
    pub views: Vec<RecordedView>,
    /// The edges that need paths, such as `camera → store`.
    pub edges: Vec<String>,
}

/// The view that a node holds from some moment on.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ViewChangeRecord {
    /// Milliseconds since the start of the run.
    pub at_ms: f64,
    /// The position of the node in [`ViewsRecord::nodes`].
    pub node: usize,
    /// The number of its view; `None` if the node is down.
    pub view: Option<u32>,
}

/// A stitching that some node believed in.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordedView {
    /// Its number in [`ViewsRecord::changes`].
    pub number: u32,
    /// The name of the holder of each request node, in request order.
    pub holders: Vec<Option<String>>,
    /// The path of each of [`ViewsRecord::edges`], as in the file; empty if it has none.
    pub paths: Vec<String>,
    /// What these holders are worth, less their paths, in credits.
    pub welfare: f64,
    /// Whether they break no hard condition.
    pub valid: bool,
}

impl ViewsRecord {
    /// The description of the view with a number, if it was recorded.
    pub fn view(&self, number: u32) -> Option<&RecordedView> {
        let position = self
            .views
            .binary_search_by_key(&number, |view| view.number)
            .ok()?;
        Some(&self.views[position])
    }

    /// A history by names, as reading its files would give it.
    pub(crate) fn of(instance: &Instance, history: &ViewHistory) -> Self {
        let name = |node| instance.container.name(node);
        let edges = || instance.request.edges_with_paths().map(|(edge, _)| edge);
        let mut record = Self {
            edges: edges().map(|edge| instance.edge_name(edge)).collect(),
            ..Self::default()
        };
        for change in &history.changes {
            record.push(milliseconds(change.at), name(change.node), change.view);
        }
        for view in &history.views {
            let holders = view.stitching.entries().iter();
            record.views.push(RecordedView {
                number: view.number,
                holders: holders
                    .map(|holder| holder.map(|node| name(node).to_owned()))
                    .collect(),
                paths: edges().map(|it| path_text(instance, view, it)).collect(),
                welfare: view.welfare.to_f64(),
                valid: view.is_valid,
            });
        }
        record
    }

    /// Reads both files of a run with so many request nodes.
    pub(crate) fn read(
        folder: &Path,
        requests: usize,
        version: FormatVersion,
    ) -> Result<Self, ReadError> {
        let (views, edges) = read_file(&folder.join(VIEWS_FILE_NAME), MAX_WHOLE_BYTES, |file| {
            let table = CsvReader::new(file)?;
            check_columns(&table, &VIEW_COLUMNS)?;
            let edge = |name: &str| Some(name.strip_circumfix("path[", ']')?.to_owned());
            let edges = table
                .columns(version)
                .filter_map(|name| edge(&name))
                .collect_vec();
            let holders = VIEW_COLUMNS.len()..table.header.len() - edges.len();
            let paths = holders.end..table.header.len();
            if holders.len() != requests {
                let found = holders.len();
                return Err(FileError::RequestColumnCount {
                    found,
                    wanted: requests,
                });
            }
            let mut views = Vec::new();
            table.for_each_row(|row| {
                views.push(RecordedView {
                    number: row.number(0)?,
                    welfare: row.finite(1)?,
                    valid: boolean(row, 2)?,
                    holders: holders
                        .clone()
                        .map(|column| row.name(column, version).map(String::from))
                        .collect(),
                    paths: paths
                        .clone()
                        .map(|column| row.name(column, version).unwrap_or_default().into_owned())
                        .collect(),
                });
                Ok(())
            })?;
            Ok((views, edges))
        })?;
        read_file(&folder.join(CHANGES_FILE_NAME), MAX_WHOLE_BYTES, |file| {
            let table = CsvReader::new(file)?;
            check_columns(&table, &["time_ms", "node", "view"])?;
            let mut record = Self {
                views,
                edges,
                ..Self::default()
            };
            table.for_each_row(|row| {
                let at_ms = row.finite(0)?;
                if record.changes.last().is_some_and(|last| at_ms < last.at_ms) {
                    return Err(FileError::OutOfOrder);
                }
                record.push(
                    at_ms,
                    &row.name(1, version).unwrap_or_default(),
                    row.optional(2)?,
                );
                Ok(())
            })?;
            Ok(record)
        })
    }

    /// Adds a change, and its node if that is new.
    pub fn push(&mut self, at_ms: f64, node: &str, view: Option<u32>) {
        let node = match self.nodes.get_index_of(node) {
            Some(known) => known,
            None => self.nodes.insert_full(node.to_owned()).0,
        };
        self.changes.push(ViewChangeRecord { at_ms, node, view });
    }
}

fn path_text(instance: &Instance, view: &View, edge: usize) -> String {
    let nodes = view
        .stitching
        .path(edge)
        .into_iter()
        .flat_map(|it| &it.nodes);
    name_list(nodes.map(|node| instance.container.name(*node)))
}

pub(crate) fn write(folder: &Path, instance: &Instance, history: &ViewHistory) -> io::Result<()> {
    let mut columns = Columns::<View>::new();
    columns.integer("view", |view| u64::from(view.number));
    columns.text("welfare", |view| view.welfare);
    columns.boolean("valid", |view| view.is_valid);
    for request in instance.request.ids() {
        let name = instance.request.name(request);
        columns.text(&format!("holder[{name}]"), move |view| {
            view.stitching
                .get(request)
                .map_or("", |node| instance.container.name(node))
        });
    }
    for (edge, _) in instance.request.edges_with_paths() {
        let name = format!("path[{}]", instance.edge_name(edge));
        columns.text(&name, move |view| path_text(instance, view, edge));
    }
    columns
        .csv(folder.join(VIEWS_FILE_NAME))?
        .write(&history.views)?;

    let mut columns = Columns::<NodeView>::new();
    columns.number("time_ms", |change| milliseconds(change.at));
    columns.text("node", |change| instance.container.name(change.node));
    columns.integer("view", |change| change.view.map(u64::from));
    columns
        .csv(folder.join(CHANGES_FILE_NAME))?
        .write(&history.changes)
}

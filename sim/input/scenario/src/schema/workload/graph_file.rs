//! A stream of request graphs in JSON Lines: on each line, one graph as networkx writes it.
//!
//! ```json
//! {"graph": {"arrival": 6.0, "lifetime": 85.2}, "nodes": [{"id": 0, "cpu": 18}, {"id": 1, "cpu": 5}], "edges": [{"source": 0, "target": 1, "bw": 11}]}
//! ```
//!
//! Times are seconds or durations, and arrivals count from the start of the run.

use std::collections::BTreeSet;
use std::path::Path;

use huddle_problem::diagnostic::{Diagnostic, TextPosition};
use huddle_problem::model::order::OrderSlice;
use huddle_problem::workload::Listed;

use super::graph::{GraphError, GraphTerms};
use super::table::{JobList, MAX_BYTES};
use crate::generate::Limits;
use crate::import::{self, Format, Imported, Options};
use crate::schema::duration::{self, in_nanos};
use crate::schema::prelude::*;
use crate::schema::request::MAX_VALUES;
use crate::schema::request::file::{NESTED, misspelt_key_of_edge};
use crate::source;

/// Reading stops after so many lines with errors.
const MAX_INVALID_LINES: usize = 20;

/// Whether a file has this format, by its name.
pub fn has_extension(name: &str) -> bool {
    let name = name.to_lowercase();
    let name = name.trim_end_matches(".gz");
    [".jsonl", ".ndjson"].iter().any(|end| name.ends_with(end))
}

/// Reads the file that a workload names.
pub fn read(workload: &Cursor, name: &str) -> Option<JobList> {
    let at = workload.get("file")?;
    if let Some(columns) = workload.get("columns") {
        columns.refuse("`columns` applies only to CSV tables", None);
    }
    let path = at.context.file(name);
    let text = source::read_text_up_to(&path, MAX_BYTES)
        .map_err(|diagnostic| at.report(diagnostic))
        .ok()?;
    let mut reader = Reader {
        path: &path,
        terms: GraphTerms::of(workload)?,
        needs_arrivals: !workload.has("arrivals"),
        has_default_lifetime: workload.has("lifetime"),
        list: JobList::default(),
        warnings: BTreeSet::new(),
        size: Size::default(),
    };
    let mut invalid_lines = 0;
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
        if line.trim().is_empty() {
            continue;
        }
        let mut diagnostics = reader.read_line(line).err().unwrap_or_default();
        // Earlier releases had no such limits, and what they stored must open.
        let excess = reader
            .size
            .excess(at.context.limits)
            .filter(|_| !at.context.is_stored);
        if let Some(message) = &excess {
            diagnostics.extend(reader.error("", message, None));
        }
        if diagnostics.is_empty() {
            continue;
        }
        for mut diagnostic in diagnostics {
            diagnostic.place = Some(TextPosition {
                line: number,
                column: diagnostic.place.map_or(1, |place| place.column),
            });
            at.report(diagnostic);
        }
        invalid_lines += 1;
        if invalid_lines == MAX_INVALID_LINES || excess.is_some() {
            break;
        }
    }
    if invalid_lines > 0 {
        return None;
    }
    let mut list = reader.list;
    if list.jobs.is_empty() {
        return at.fail("the file has no request graphs", None);
    }
    if reader.needs_arrivals && !list.jobs.is_sorted_by_key(|job| job.arrives) {
        list.jobs.order_by_key(|job| job.arrives);
        let warning = "the requests are not in the order of their arrival, by which jobs are \
                       numbered; the `kind` of a job has the position of its request";
        reader.warnings.insert(warning.to_owned());
    }
    for warning in reader.warnings {
        at.context.warn(format!("{name}: {warning}"));
    }
    list.has_times = true;
    Some(list)
}

struct Reader<'a> {
    path: &'a Path,
    terms: GraphTerms<'a>,
    /// Unless the scenario says when jobs arrive.
    needs_arrivals: bool,
    has_default_lifetime: bool,
    list: JobList,
    warnings: BTreeSet<String>,
    size: Size,
}

/// The size of all graphs so far together.
#[derive(Default)]
struct Size {
    nodes: u64,
    edges: u64,
    /// The attributes of nodes, which their tasks keep.
    values: u64,
}

impl Size {
    fn add(&mut self, graph: &Container) {
        self.nodes += graph.len() as u64;
        self.edges += graph.edges().len() as u64;
        self.values += graph
            .attributes()
            .flat_map(|name| graph.values(name))
            .count() as u64;
    }

    /// The message about a limit that is exceeded.
    fn excess(&self, limits: Limits) -> Option<String> {
        let counts = [
            ("nodes", self.nodes, limits.nodes),
            ("edges", self.edges, limits.edges),
            ("attributes of nodes", self.values, MAX_VALUES as u64),
        ];
        let (what, _, max) = counts.into_iter().find(|(_, count, max)| count > max)?;
        Some(format!(
            "too many {what} in all graphs together: the limit is {max}"
        ))
    }
}

impl Reader<'_> {
    /// Adds the job on a line. Diagnostics have their places within that line.
    fn read_line(&mut self, line: &str) -> Result<(), Vec<Diagnostic>> {
        let options = Options {
            directed: true,
            nested: NESTED,
            of_graph: &["arrival", "lifetime"],
            is_request: true,
            ..Options::default()
        };
        let imported = import::parse(self.path, line, Format::NodeLinkJson, &options)?;
        self.size.add(&imported.builder);
        let arrives = self.time(&imported, "arrival")?;
        let runs = self.time(&imported, "lifetime")?;
        if arrives.is_none() && self.needs_arrivals {
            let hint = "write `\"graph\": {\"arrival\": 1.5}`, or give the workload `arrivals`";
            return Err(self.error("graph", "the request has no `arrival`", Some(hint)));
        }
        let kind = self
            .terms
            .add(&imported, &mut self.list)
            .map_err(|error| match &error {
                GraphError::Invalid { field, hint, .. } => {
                    self.error(field, &error, hint.as_deref())
                }
                _ => self.error("nodes", &error, None),
            })?;
        self.list.jobs.push(Listed {
            kind,
            arrives: arrives.unwrap_or(0),
            runs,
            ..Listed::default()
        });
        if runs.is_none() && !self.has_default_lifetime {
            let warning = "some requests have no `lifetime` under `graph`, so they run for ever";
            self.warnings.insert(warning.to_owned());
        }
        let edges = &self.list.kinds[kind as usize].request.edges;
        if !self.terms.link_resources.is_empty() && edges.iter().any(|it| !it.needs_path()) {
            let warning = "some request edges have no demand, so they get no path";
            self.warnings.insert(warning.to_owned());
        }
        for name in self.terms.unused_edge_attributes(&imported) {
            let resources = self.terms.link_resources.iter().map(|it| &*it.name);
            if let Some((message, hint)) = misspelt_key_of_edge(name, resources) {
                return Err(self.error("edges", message, Some(&hint)));
            }
            self.warnings.insert(format!(
                "the attribute {} of request edges is ignored, since no resource `of: edges` has \
                 that name",
                quoted(name)
            ));
        }
        self.warnings.extend(imported.warnings);
        Ok(())
    }

    /// A time among the attributes of a graph, if it has one.
    fn time(&self, imported: &Imported, key: &str) -> Result<Option<Nanos>, Vec<Diagnostic>> {
        let found = imported.graph.as_ref().and_then(|graph| graph.get(key));
        let Some(found) = found.filter(|it| !matches!(it.content, Content::Null)) else {
            return Ok(None);
        };
        let seconds = found.content.number();
        let time = seconds.and_then(|seconds| in_nanos(seconds * SECOND as f64));
        match time.or_else(|| duration::of(found)) {
            Some(time) => Ok(Some(time)),
            None => {
                let found = found.content.value().map_or_else(
                    || "a value of another kind".to_owned(),
                    |value| quoted(&value.to_string()),
                );
                let message = format!("found {found}, expected a duration in seconds, from 0");
                Err(self.error(&format!("graph.{key}"), message, None))
            }
        }
    }

    fn error(&self, field: &str, message: impl ToString, hint: Option<&str>) -> Vec<Diagnostic> {
        vec![Diagnostic {
            field: field.to_owned(),
            ..Diagnostic::new(self.path, None, message, hint.map(str::to_owned))
        }]
    }
}

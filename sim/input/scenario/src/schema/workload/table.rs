//! Lists of jobs: CSV tables, tables as `sacct -P` of Slurm prints them, and logs in the Standard
//! Workload Format.
//!
//! The format of logs is that of the Parallel Workloads Archive (D. Feitelson,
//! <https://www.cs.huji.ac.il/labs/parallel/workload/swf.html>). A job on p processors has p tasks
//! that each need 1 of `cpu`. Times count from the first job.

mod ambiguity;
mod units;

use std::collections::{HashMap, HashSet};

use encoding_rs::UTF_8;
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{
    Composition, CompositionCondition, Condition, Credits, Enforce, Expression, RequestId,
};
use huddle_problem::workload::{Demand, Kind, Listed, Resource, WHOLE, Worth, no_demand};

use super::kind::{self, MAX_WEIGHT, TooManyTasks};
use super::worth::{MAX_WORTH, is_market};
use crate::import::scanner::{ParseError, locator};
use crate::import::table::units::Unit;
use crate::import::table::words::{UNKNOWN, is_missing};
use crate::import::table::{Cell, CsvTable, check_closed, has_values};
use crate::schema::calendar::{self, CALENDAR, in_micros, lacks_date, seconds_since};
use crate::schema::duration::in_nanos;
use crate::schema::prelude::*;
use crate::schema::resources::find_resource;
use crate::source;

section! {
    /// The meaning of the columns of a table. Formulas refer to columns by name. Cells are numbers,
    /// or times and sizes as Slurm writes them, which are converted to seconds and bytes. A time that
    /// is just a column, such as `runtime_min`, has the unit in which its name ends.
    pub struct Columns("workload.columns") {
        /// a job's demand for each resource, as a formula
        demand: Vec<(usize, Expression)> = Map(&by("resources", Text, 1)).required()
            .such_as(&["{cpu: millicores / 1000}"]) => read_demands,
        /// attributes that a node must have, each with the column of allowed values, separated
        /// by `|`; an empty cell allows all nodes, and so does `NA` or `NULL` unless a node has
        /// that value
        r#where: Vec<(String, usize)> = Map(&by("attributes", Text, 0))
            .such_as(&["{model: gpu_spec}"]) => read_restrictions,
        /// a formula: rows are kinds of jobs, sampled by this weight
        weight: Option<Expression> = Text.such_as(&["count"]) => read_formula,
        /// a formula: what a job is worth to its owner
        worth: Option<Expression> = Text.such_as(&["priority"]) => read_formula,
        /// a formula: when a job arrives, in seconds; the run begins with the earliest job
        arrival: Option<Expression> = Text.such_as(&["start"]) => read_formula,
        /// a formula: how long a job runs, in seconds
        lifetime: Option<Expression> = Text.such_as(&["end - start"]) => read_formula,
        /// a formula: how long its user expects a job to run, in seconds; `when_full: backfill`
        /// plans with it
        estimate: Option<Expression> = Text.such_as(&["Timelimit"]) => read_formula,
        /// a formula: the longest wait of a job for its first start, in seconds
        patience: Option<Expression> = Text.such_as(&["due - start"]) => read_formula,
        /// the column with the name of the node at which a job arrives; an empty cell means any node
        entry: Option<usize> = Text.such_as(&["site"]) => |at| find_column(at, at.text()?),
        /// a formula: the number of identical tasks of a job, each with this demand
        parts: Option<Expression> = Text.such_as(&["NNodes"]) => read_formula,
        /// whether each of these tasks needs a node of its own
        apart: bool = Boolean.or("false"),
    }
    With("apart", &["parts"]);
    Without("weight", &["arrival", "lifetime", "estimate", "patience", "entry"]);
}

impl Columns {
    /// The formulas that give times, each with its key.
    fn times(&self) -> impl Iterator<Item = (&'static str, &Expression)> {
        let all = [
            ("arrival", &self.arrival),
            ("lifetime", &self.lifetime),
            ("estimate", &self.estimate),
            ("patience", &self.patience),
        ];
        all.into_iter()
            .filter_map(|(key, formula)| Some((key, formula.as_ref()?)))
    }
}

/// The largest list that is read, in bytes; for compressed ones after decompression.
pub const MAX_BYTES: u64 = 1 << 30;

/// Why jobs of logs and of tables are left out most often.
const UNKNOWN_RUN: &str = "of unknown run time or size";

/// The jobs of a file.
#[derive(Default)]
pub struct JobList {
    /// The kinds that occur.
    pub kinds: Vec<Kind>,
    /// The jobs, by time of arrival.
    pub jobs: Vec<Listed>,
    /// What the file calls each of them; empty if it has no column for that.
    pub ids: Vec<Box<str>>,
    /// Whether the rows are kinds to be sampled by weight.
    pub is_weighted: bool,
    /// Whether the list says when jobs arrive.
    pub has_times: bool,
    /// See [`Workload::date`](huddle_problem::workload::Workload::date).
    pub date: Option<f64>,
    /// The tasks of all kinds together.
    pub tasks: usize,
}

impl JobList {
    /// Adds a kind with so many tasks like its only one, and returns its position, or else what is
    /// wrong.
    fn add(&mut self, mut kind: Kind, tasks: usize) -> Result<u32, TooManyTasks> {
        kind::count_tasks(&mut self.tasks, tasks)?;
        kind::repeat(&mut kind, tasks, "");
        self.kinds.push(kind);
        Ok(self.kinds.len() as u32 - 1)
    }
}

/// Reads the file that a workload names.
pub fn read(workload: &Cursor, name: &str) -> Option<JobList> {
    let at = workload.get("file")?;
    let columns = workload.get("columns");
    let path = at.context.file(name);
    let is_log = [".swf", ".swf.gz"]
        .iter()
        .any(|end| name.to_lowercase().ends_with(end));
    let text = source::read_bytes(&path, MAX_BYTES).and_then(|bytes| {
        if is_log {
            // Logs name their authors in other encodings; only comments have such letters.
            Ok(UTF_8.decode(&bytes).0.into_owned())
        } else {
            source::decode(&path, bytes)
        }
    });
    let text = text.map_err(|diagnostic| at.report(diagnostic)).ok()?;
    if is_log {
        columns.inspect(|columns| columns.refuse("`columns` applies only to CSV tables", None));
        if let Some(apart) = workload.get("apart") {
            apart.refuse("`apart` applies only to request graphs", None);
        }
        return read_log(&at, &text, workload.get("arrivals").is_none());
    }
    let Some(columns) = columns else {
        return at.fail(
            "a CSV table requires `columns`",
            Some(Columns::FORM.section().example()),
        );
    };
    let wanted = named_columns(columns.node);
    let mut cells = CsvTable::new(&text, &wanted.iter().map(String::as_str).collect_vec());
    if check_closed(&cells.header).is_err() {
        return at.fail("unclosed quote in the header of the table", None);
    }
    // Formulas may spell a column in another case, unless they also use its own spelling.
    for name in &wanted {
        if let Ok(column) = cells.required_column(name)
            && !wanted.iter().any(|it| *it == cells.header[column].text)
        {
            cells.header[column].text = name.clone().into();
        }
    }
    let names = cells
        .header
        .iter()
        .map(|cell| cell.text.to_string())
        .collect_vec();
    let columns = Cursor {
        columns: &names,
        ..columns
    }
    .strictly(Columns::read)?;
    if let Err(error) = ambiguity::check(&cells, &columns) {
        at.report(ParseError::locate([error], &path, &text).remove(0));
        return None;
    }
    let of_nodes = |attribute: &str| {
        at.container()
            .into_iter()
            .flat_map(|container| container.values(attribute))
            .map(|(_, value)| value.to_string())
            .collect()
    };
    let labels = columns
        .r#where
        .iter()
        .map(|(attribute, _)| of_nodes(attribute))
        .collect();
    let units = columns
        .times()
        .filter_map(|(_, it)| Some((it.source().to_owned(), units::of(it)?)));
    let table = Table {
        units: units.collect(),
        at,
        cells: &cells,
        names: &names,
        resources: at.resources?,
        columns,
        labels,
    };
    let list = table.read(&text)?;
    let line = units::describe(&list, &table.columns, &names, table.resources);
    at.context.describe_table(&path, &line);
    Some(list)
}

/// The names that the formulas and restrictions under `columns` may refer to.
fn named_columns(node: &Node) -> Vec<String> {
    if let Some(text) = node.text() {
        return match Expression::parse(text) {
            Ok(formula) => formula.attributes().to_vec(),
            Err(_) => vec![text.to_owned()],
        };
    }
    let entries = node.entries().iter();
    entries
        .flat_map(|(_, value)| named_columns(value))
        .collect()
}

/// The numbers in a line of the Standard Workload Format.
const LOG_FIELDS: usize = 18;

/// Reads a log in the Standard Workload Format. Unless it `needs_times`, the scenario says when
/// jobs arrive.
fn read_log(at: &Cursor, text: &str, needs_times: bool) -> Option<JobList> {
    let resources = at.resources?;
    let needs: Demand = resources
        .iter()
        .map(|resource| if &*resource.name == "cpu" { WHOLE } else { 0 })
        .collect();
    if !needs.contains(&WHOLE) {
        return at.fail(
            "a log of this format needs the resource `cpu`",
            "resources: {cpu: {}}",
        );
    }
    let mut list = JobList {
        has_times: true,
        ..JobList::default()
    };
    let mut sizes = HashMap::new();
    let mut jobs = Vec::new();
    let mut left_out = Vec::new();
    let mut wholes = HashSet::new();
    let mut pieces = Vec::new();
    let mut first_width = None;
    let seconds = |seconds: f64| in_nanos((seconds * SECOND as f64).round());
    let lines = text.lines().flat_map(|line| line.trim_end().split('\r'));
    let lines = (1..).zip(lines.map(str::trim));
    for (number, line) in lines.filter(|(_, line)| !line.is_empty() && !line.starts_with(';')) {
        let fields = line.split_whitespace().collect_vec();
        let field = |position: usize| {
            fields
                .get(position)?
                .parse::<f64>()
                .ok()
                .filter(|it| it.is_finite())
        };
        let [Some(submitted), Some(ran), Some(allocated)] = [1, 3, 4].map(field) else {
            let message = format!("line {number} is not a valid job record: {}", quoted(line));
            return at.fail(message, "lines have 18 numbers; comments start with `;`");
        };
        // A line that was cut off, or joined with the next, would give wrong numbers. Logs that are
        // written by hand may leave out the last ones.
        let width = *first_width.get_or_insert(fields.len());
        if width >= LOG_FIELDS && fields.len() != width {
            let message = format!(
                "line {number} of the log has {} numbers, but the first job has {width}",
                fields.len()
            );
            return at.fail(
                message,
                "lines have 18 numbers; one that is not known is -1",
            );
        }
        // These are pieces of a job that was interrupted. It should have a line for the whole, too.
        if field(10).is_some_and(|status| (2.0..=4.0).contains(&status)) {
            pieces.push(fields[0]);
            continue;
        }
        wholes.insert(fields[0]);
        // A log has -1 for what is not known.
        let processors = if allocated > 0.0 {
            allocated
        } else {
            field(7).unwrap_or(-1.0)
        };
        let reasons = [
            (
                field(10) == Some(5.0) && ran <= 0.0 && allocated <= 0.0,
                "that were cancelled before they ran",
            ),
            (ran < 0.0 || processors <= 0.0, UNKNOWN_RUN),
            (submitted < 0.0 && needs_times, "of unknown submit time"),
            (
                processors > f64::from(u16::MAX),
                "on more than 65,535 processors",
            ),
        ];
        if let Some((_, reason)) = reasons.into_iter().find(|(holds, _)| *holds) {
            left_out.push((reason, fields[0].to_owned()));
            continue;
        }
        if processors.fract() != 0.0 {
            let message = format!("line {number} of the log: the job has {processors} processors");
            return at.fail(message, "expected an integer");
        }
        let Some(runs) = seconds(ran) else {
            let message = format!("line {number} of the log: the job runs for more than 100 years");
            return at.fail(message, "a run time that is not known is -1");
        };
        let add =
            |tasks: &usize| list.add(Kind::single(&format!("{tasks} cpu"), needs.clone()), *tasks);
        let kind = match sizes.entry(processors as usize).or_insert_with_key(add) {
            Ok(kind) => *kind,
            Err(why) => return at.fail(format!("line {number} of the log: {why}"), None),
        };
        // Some logs have 0 for users who gave no estimate.
        let estimate = field(8)
            .filter(|estimate| *estimate > 0.0)
            .and_then(seconds);
        jobs.push((
            Listed {
                kind,
                arrives: 0,
                runs: Some(runs),
                estimate,
                ..Listed::default()
            },
            submitted,
            number,
        ));
        list.ids.push(fields[0].into());
    }
    let alone = pieces
        .into_iter()
        .unique()
        .filter(|job| !wholes.contains(job));
    left_out.extend(alone.map(|job| ("that have only partial-execution records", job.to_owned())));
    let first = jobs
        .iter()
        .map(|(_, at, _)| *at)
        .fold(f64::INFINITY, f64::min);
    for (job, submitted, number) in jobs {
        let Some(arrives) = seconds(submitted - first) else {
            return at.fail(
                format!(
                    "line {number} of the log: the job arrives more than 100 years after the \
                     first one"
                ),
                None,
            );
        };
        list.jobs.push(Listed { arrives, ..job });
    }
    finish(at, list, "log", &left_out)
}

/// Orders the jobs of a log or table, and says which are left out. `left_out` has the reason and
/// the name of each.
fn finish(
    at: &Cursor,
    mut list: JobList,
    what: &str,
    left_out: &[(&str, String)],
) -> Option<JobList> {
    const MAX_NAMED: usize = 5;
    for reason in left_out.iter().map(|(reason, _)| reason).unique() {
        let jobs = left_out
            .iter()
            .filter(|(other, _)| other == reason)
            .collect_vec();
        let more = jobs.get(MAX_NAMED).map(|_| "...".to_owned());
        let named = jobs
            .iter()
            .take(MAX_NAMED)
            .map(|(_, job)| quoted(job))
            .chain(more)
            .join(", ");
        at.context.warn(format!(
            "{}: jobs {reason} are left out: {} ({named})",
            at.path(),
            jobs.len()
        ));
    }
    let named = list
        .ids
        .drain(..)
        .zip(&list.jobs)
        .ordered_by_key(|(_, job)| job.arrives);
    list.ids = named.map(|(id, _)| id).collect();
    list.jobs.order_by_key(|job| job.arrives);
    let hint = left_out
        .first()
        .map(|(reason, _)| format!("jobs {reason} are left out"));
    if list.kinds.is_empty() {
        at.fail(format!("the {what} has no jobs"), hint)
    } else {
        Some(list)
    }
}

/// A CSV table of jobs.
struct Table<'a> {
    at: Cursor<'a>,
    cells: &'a CsvTable<'a>,
    names: &'a [String],
    resources: &'a [Resource],
    columns: Columns,
    /// For each column of `where`, the values that nodes have. `NA` can be a region.
    labels: Vec<HashSet<String>>,
    /// The formulas of times that are just a column with a unit.
    units: Vec<(String, &'static Unit)>,
}

/// Whether a table is as `sacct -P` prints it.
fn is_of_slurm(table: &CsvTable) -> bool {
    table.separator == "|"
}

/// Why a row gives no job.
enum RowError {
    /// It has this error.
    Invalid(String),
    /// Nobody knows how long the job ran.
    Unknown,
    /// The job got nothing, for no time. Slurm lists jobs like this that were cancelled while they
    /// waited.
    Idle,
}

/// What tells kinds apart: the demand, the cells that restrict nodes, the bits of the worth, and
/// the number of tasks.
type KindKey = (Demand, Vec<String>, Option<u64>, usize);

impl Table<'_> {
    fn read(&self, text: &str) -> Option<JobList> {
        let cells = self.cells;
        let is_weighted = self.columns.weight.is_some();
        let has_times = self.columns.arrival.is_some();
        let mut list = JobList {
            is_weighted,
            has_times,
            ..JobList::default()
        };
        let mut known = HashMap::new();
        let mut left_out = Vec::new();
        let mut wrong = Vec::new();
        // Each job with the time of its arrival, and its line.
        let mut jobs = Vec::new();
        let is_id = |name: &String| name.to_lowercase().starts_with("jobid");
        let column = self.names.iter().position(is_id);
        let ids = column.iter().flat_map(|&column| {
            cells
                .rows()
                .filter_map(move |row| Some(row.get(column)?.text.to_string()))
        });
        // The row of a job may have been filtered out.
        let ids = ids.map(|id| {
            id.strip_suffix(".batch")
                .or(id.strip_suffix(".extern"))
                .unwrap_or(&id)
                .to_owned()
        });
        let ids: HashSet<String> = ids.collect();
        let place = locator(text);
        let is_of_slurm = is_of_slurm(cells);
        // Slurm quotes nothing, and the name of a job can hold a `|`.
        let ends_with_name = is_of_slurm && self.names.last().is_some_and(|name| name == "JobName");
        for mut row in cells.rows() {
            if ends_with_name && check_closed(&row).is_ok() {
                row.truncate(self.names.len());
            }
            let line = place(row[0].at).line;
            // Slurm lists the steps of a job below it, as `123.batch`.
            let id = column
                .and_then(|column| row.get(column))
                .map_or("", |cell| &cell.text);
            if id.split_once('.').is_some_and(|(job, _)| ids.contains(job)) {
                left_out
                    .extend((!is_of_slurm).then(|| ("that Slurm would call steps", id.to_owned())));
                continue;
            }
            let job = match cells.check_cells(&row) {
                Ok(()) => self.job(&row, &mut list, &mut known),
                Err(error) => Err(RowError::Invalid(error.message)),
            };
            let name = || {
                if id.is_empty() {
                    format!("line {line}")
                } else {
                    id.into()
                }
            };
            match job {
                Ok((job, arrives)) => {
                    jobs.push((job, arrives, line));
                    list.ids.extend(column.map(|_| id.into()));
                }
                Err(_) if !has_values(&row) => left_out.push(("without any value", name())),
                Err(RowError::Unknown) => left_out.push((UNKNOWN_RUN, name())),
                Err(RowError::Idle) => {
                    left_out.push(("that need nothing and take no time", name()));
                }
                Err(RowError::Invalid(why)) => {
                    wrong.extend((wrong.len() < MAX_REPORTED).then_some((line, why)));
                }
            }
        }
        let (first, earliest) = jobs
            .iter()
            .map(|(_, arrives, line)| (*arrives, *line))
            .min_by(|one, other| one.0.total_cmp(&other.0))
            .unwrap_or_default();
        list.date = Some(first).filter(|first| *first > CALENDAR);
        for (job, arrives, line) in jobs {
            let Some(arrives) = in_nanos(seconds_since(first, arrives) * SECOND as f64) else {
                // Either line may be the wrong one, and then all others would be named, too.
                wrong.push((
                    line,
                    format!("the job arrives more than 100 years after that of line {earliest}"),
                ));
                break;
            };
            list.jobs.push(Listed { arrives, ..job });
        }
        if let Some(remark) = lacks_date(list.jobs.iter().map(|job| job.arrives).max().unwrap_or(0))
        {
            self.at.context.warn(format!(
                "{}: {remark}, such as line {earliest}",
                self.at.path()
            ));
        }
        for (line, why) in &wrong {
            self.at
                .refuse(format!("line {line} of the table: {why}"), None);
        }
        list.kinds.retain(|kind| kind.weight > 0.0);
        finish(
            &self.at,
            wrong.is_empty().then_some(list)?,
            "table",
            &left_out,
        )
    }

    /// Reads a row: a job, and when it arrives in seconds. A kind that is not `known` is added.
    fn job(
        &self,
        row: &[Cell],
        list: &mut JobList,
        known: &mut HashMap<KindKey, Result<u32, TooManyTasks>>,
    ) -> Result<(Listed, f64), RowError> {
        let columns = &self.columns;
        let optional = |formula: &Option<Expression>| {
            formula
                .as_ref()
                .map(|formula| self.value(formula, row))
                .transpose()
        };
        let seconds = |formula: &Option<Expression>| {
            formula
                .as_ref()
                .map(|formula| self.seconds(formula, row))
                .transpose()
        };
        // A job that never ran may have no nodes, and so no demand for each.
        let (runs, tasks) = match (seconds(&columns.lifetime), optional(&columns.parts)) {
            (Err(RowError::Unknown), _) => return Err(RowError::Unknown),
            (Ok(Some(0.0)), Ok(Some(0.0))) => return Err(RowError::Idle),
            both => both,
        };
        let mut needs = no_demand(self.resources.len());
        for (position, formula) in &columns.demand {
            let amount = self.value(formula, row)?;
            let resource = &self.resources[*position];
            needs[*position] = resource.demand(amount).map_err(|why| {
                let is_size = formula
                    .attributes()
                    .iter()
                    .any(|name| cell_size(self.cell(name, row)).is_some());
                let advice = if is_size {
                    "; sizes are read as bytes, so write `/ 1048576` for MiB"
                } else {
                    ""
                };
                RowError::Invalid(format!(
                    "the job needs {amount} of {}, but {why}{advice}",
                    quoted(&resource.name)
                ))
            })?;
        }
        let cells = columns
            .r#where
            .iter()
            .zip(&self.labels)
            .map(|((_, column), labels)| {
                let cell = row
                    .get(*column)
                    .map(|cell| &*cell.text)
                    .filter(|cell| !is_missing(cell) || labels.contains(*cell));
                cell.unwrap_or_default().to_owned()
            });
        let worth = optional(&columns.worth)?;
        if let Some(worth) = worth.filter(|worth| !(0.0..=MAX_WORTH).contains(worth)) {
            return Err(RowError::Invalid(format!(
                "the job is worth {worth}, expected a number from 0 to {MAX_WORTH:e}"
            )));
        }
        let tasks = tasks?.unwrap_or(1.0);
        if !(1.0..=f64::from(u16::MAX)).contains(&tasks) || tasks.fract() != 0.0 {
            return Err(RowError::Invalid(format!(
                "the job has {tasks} tasks, expected an integer from 1 to {}",
                u16::MAX
            )));
        }
        let weight = optional(&columns.weight)?.unwrap_or(0.0);
        if !(0.0..=MAX_WEIGHT).contains(&weight) {
            return Err(RowError::Invalid(format!(
                "the weight is {weight:?}, expected a number from 0 to {MAX_WEIGHT:e}"
            )));
        }
        let runs = runs?.map(|runs| time(runs, "runs")).transpose()?;
        if runs == Some(0) && needs.iter().all(|amount| *amount == 0) {
            return Err(RowError::Idle);
        }
        // A job without a limit may run for ever. Slurm leaves the cell empty for a limit of 0.
        let has_empty_limit = || {
            let mut names = columns.estimate.iter().flat_map(Expression::attributes);
            names.any(|name| self.cell(name, row).is_empty())
        };
        let estimate = match seconds(&columns.estimate) {
            Err(RowError::Unknown) => Some(Nanos::MAX),
            Err(_) if has_empty_limit() => Some(Nanos::MAX),
            estimate => estimate?
                .map(|estimate| time(estimate, "should run"))
                .transpose()?,
        };
        let arrives = seconds(&columns.arrival)?.unwrap_or(0.0);
        let patience = seconds(&columns.patience)?.map(patience).transpose()?;
        let entry = self.entry(row)?;
        // In a market, each job may have another worth. A kind for each would make runs slow.
        let own_worth =
            worth.filter(|_| is_market(self.at.document().node) && columns.weight.is_none());
        // This comes last, so that a row that is left out adds no kind.
        let key = (
            needs,
            cells.collect(),
            worth.filter(|_| own_worth.is_none()).map(f64::to_bits),
            tasks as usize,
        );
        let kind = known
            .entry(key)
            .or_insert_with_key(|key| list.add(self.kind(key), tasks as usize));
        let kind = kind.map_err(|error| RowError::Invalid(error.to_string()))?;
        let added_to = &mut list.kinds[kind as usize];
        added_to.weight += weight;
        if let Some(worth) = own_worth {
            // The kind only tells their range.
            added_to.worth = Some(match added_to.worth {
                Some(Worth::Uniform(least, most)) => {
                    Worth::Uniform(least.min(worth), most.max(worth))
                }
                _ => Worth::Uniform(worth, worth),
            });
        }
        Ok((
            Listed {
                kind,
                arrives: 0,
                runs,
                estimate,
                worth: own_worth.map(Credits::rounded),
                entry,
                patience,
            },
            arrives,
        ))
    }

    /// The node at which the job of a row arrives, if the row names one.
    fn entry(&self, row: &[Cell]) -> Result<Option<ContainerId>, RowError> {
        let cell = self.columns.entry.and_then(|column| row.get(column));
        let (Some(cell), Some(container)) = (cell, self.at.container()) else {
            return Ok(None);
        };
        match container.find(&cell.text) {
            None if !is_missing(&cell.text) => Err(RowError::Invalid(format!(
                "the entry is {}, expected the name of a container node",
                quoted(&cell.text)
            ))),
            found => Ok(found),
        }
    }

    fn kind(&self, (needs, cells, worth, tasks): &KindKey) -> Kind {
        let needed = self
            .resources
            .iter()
            .zip(needs)
            .filter(|(_, amount)| **amount > 0);
        let given = self
            .columns
            .r#where
            .iter()
            .zip(cells)
            .filter(|(_, cell)| !cell.is_empty());
        let worth = worth.map(f64::from_bits);
        // The same value may stand in several columns.
        let is_clear = self.columns.r#where.len() == 1;
        let name = needed
            .map(|(resource, amount)| {
                format!("{} {}", *amount as f64 / WHOLE as f64, resource.name)
            })
            .chain(given.clone().map(|((attribute, _), cell)| {
                if is_clear {
                    cell.clone()
                } else {
                    format!("{attribute} {cell}")
                }
            }))
            .chain(worth.map(|worth| format!("worth {worth}")))
            .chain((*tasks > 1).then(|| format!("{tasks} parts")))
            .join(", ");
        let conditions = given.map(|((attribute, _), cell)| {
            kind::fits(attribute, cell.split('|').flat_map(cell_values).collect())
        });
        let composition = Composition::Diff;
        let enforce = Enforce::Hard;
        let nodes = (0..*tasks as u32).map(RequestId).collect();
        let apart = Condition::Composition(CompositionCondition {
            nodes,
            composition,
            enforce,
        });
        let conditions = conditions.chain((self.columns.apart && *tasks > 1).then_some(apart));
        let weight = if self.columns.weight.is_some() {
            0.0
        } else {
            1.0
        };
        Kind {
            weight,
            worth: worth.map(Worth::Constant),
            conditions: conditions.collect(),
            ..Kind::single(&name, needs.clone())
        }
    }

    /// The text in the column of that name; empty if the row is too short.
    fn cell<'r>(&self, name: &str, row: &'r [Cell]) -> &'r str {
        let column = self.names.iter().position(|known| known == name);
        column
            .and_then(|column| row.get(column))
            .map_or("", |cell| &cell.text)
    }

    /// The value of a formula for a time. A cell such as `00:15:00` has its own unit.
    fn seconds(&self, formula: &Expression, row: &[Cell]) -> Result<f64, RowError> {
        let value = self.value(formula, row)?;
        let Some((_, unit)) = self
            .units
            .iter()
            .find(|(source, _)| source == formula.source())
        else {
            return Ok(value);
        };
        let cell = self.cell(&formula.attributes()[0], row);
        let is_plain = self.cells.with_decimal_point(cell).parse::<f64>().is_ok();
        Ok(if is_plain { unit.convert(value) } else { value })
    }

    fn value(&self, formula: &Expression, row: &[Cell]) -> Result<f64, RowError> {
        let cell = |name: &str| self.cell(name, row);
        let names = formula.attributes();
        let numbers = names
            .iter()
            .map(|name| {
                (
                    name,
                    cell_number(&self.cells.with_decimal_point(cell(name))),
                )
            })
            .collect_vec();
        let without = || {
            numbers
                .iter()
                .filter(|(_, number)| number.is_none())
                .map(|(name, _)| *name)
        };
        // `or` replaces cells that are missing, but not those that cannot be read.
        let unread = without().find(|name| !is_missing(cell(name)));
        let value =
            formula.evaluate_with(0.0, |name| numbers.iter().find(|(own, _)| *own == name)?.1);
        let value = value.filter(|value| value.is_finite() && unread.is_none());
        // Dates are large numbers of seconds, and so are Unix times. Their fractions are not exact.
        let has_moments = names
            .iter()
            .any(|name| cell(name).contains(':') && calendar::begins_with_year(cell(name)))
            || numbers
                .iter()
                .any(|(_, number)| number.is_some_and(|it| it > CALENDAR && it.fract() != 0.0));
        let value = if has_moments {
            value.map(in_micros)
        } else {
            value
        };
        value.ok_or_else(|| match unread.or_else(|| without().next()) {
            _ if names.iter().any(|name| UNKNOWN.contains(&cell(name))) => RowError::Unknown,
            Some(name) if cell(name).is_empty() => {
                RowError::Invalid(format!("{} is empty", quoted(name)))
            }
            Some(name) if cell(name).replace(',', "").parse::<f64>().is_ok() => {
                RowError::Invalid(format!(
                    "{} is {}, expected a number with a decimal point and without commas",
                    quoted(name),
                    quoted(cell(name))
                ))
            }
            Some(name) if let Some(mistake) = calendar::mistake_in(cell(name)) => {
                let [name, cell] = [name, cell(name)].map(quoted);
                RowError::Invalid(format!("{name} is {cell}, which {mistake}"))
            }
            Some(name) => RowError::Invalid(format!(
                "{} is {}, expected a number, a size, a duration or a valid date such as \
                 `2024-05-01`",
                quoted(name),
                quoted(cell(name))
            )),
            None => RowError::Invalid(format!(
                "`{}` does not evaluate to a finite number",
                formula.source()
            )),
        })
    }
}

/// A time of a job in nanoseconds.
fn time(seconds: f64, verb: &str) -> Result<Nanos, RowError> {
    let advice = "; if clocks were set back meanwhile, export the times in UTC";
    let advice = if (-3_600.0..0.0).contains(&seconds) {
        advice
    } else {
        ""
    };
    let why = || format!("the job {verb} {seconds:?} s, expected 0 to 100 years{advice}");
    in_nanos(seconds * SECOND as f64).ok_or_else(|| RowError::Invalid(why()))
}

/// The patience of a job in nanoseconds.
fn patience(seconds: f64) -> Result<Nanos, RowError> {
    let why = || format!("the patience is {seconds:?} s, expected more than 0, up to 100 years");
    let nanos = in_nanos(seconds * SECOND as f64).filter(|nanos| *nanos > 0);
    nanos.ok_or_else(|| RowError::Invalid(why()))
}

/// The most wrong rows that are reported.
const MAX_REPORTED: usize = 20;

/// The number that a cell stands for: itself, a time as `2024-05-01T12:00:00` or `1-02:30:00` in
/// seconds, or a size as `16G` in bytes.
fn cell_number(text: &str) -> Option<f64> {
    text.parse()
        .ok()
        .filter(|number: &f64| !number.is_nan())
        .or_else(|| cell_size(text))
        .or_else(|| calendar::seconds(text))
}

fn cell_size(text: &str) -> Option<f64> {
    let power = "KMGTP".find(text.chars().next_back()?)? as i32 + 1;
    Some(text[..text.len() - 1].parse::<f64>().ok()? * 1_024_f64.powi(power))
}

/// The position of a column, or a diagnostic.
fn find_column(at: &Cursor, name: &str) -> Option<usize> {
    if let count @ 2.. = at.columns.iter().filter(|column| *column == name).count() {
        return at.fail(
            format!("the table has {count} columns named {}", quoted(name)),
            "give the columns distinct names",
        );
    }
    at.find(
        "the table has no column",
        name,
        at.columns.iter().map(String::as_str),
    )
}

/// A formula over columns.
fn read_formula(at: &Cursor) -> Option<Expression> {
    let is_column = |name: &str| at.columns.iter().any(|column| column == name);
    let reads_columns = |formula: Expression| formula.attributes().iter().all(|it| is_column(it));
    if let Some(heading) = at.node.text().filter(|text| is_column(text))
        && !Expression::parse(heading).is_ok_and(reads_columns)
    {
        let formula = crate::writing::text(&format!("{{{heading}}}"));
        return at.fail(
            format!("in a formula, the column {} needs braces", quoted(heading)),
            Some(format!("write `{}: {formula}`, with the quotes", at.key())),
        );
    }
    let formula = at.formula()?;
    if formula.uses_base() {
        return at.fail(
            "`base` stands for credits, and a table has none",
            "a column of this name is written `{base}`",
        );
    }
    for name in formula.attributes() {
        find_column(at, name);
    }
    Some(formula)
}

/// Resources by position, each with the formula of its amount.
fn read_demands(at: &Cursor) -> Option<Vec<(usize, Expression)>> {
    at.read_entries(|entry| find_resource(entry).zip(read_formula(entry)))
}

/// Attributes, each with the position of its column.
fn read_restrictions(at: &Cursor) -> Option<Vec<(String, usize)>> {
    at.read_entries(|entry| {
        entry.check_attribute(entry.key());
        Some((entry.key().to_owned(), find_column(entry, entry.text()?)?))
    })
}

/// The attribute values that a cell can stand for: a number or a boolean where it reads as one, and
/// its text.
fn cell_values(text: &str) -> impl Iterator<Item = Value> {
    let text = text.trim();
    let number = text
        .parse()
        .map(Value::Integer)
        .or(text.parse().map(Value::Float))
        .ok();
    number
        .or(text.to_lowercase().parse().ok().map(Value::Boolean))
        .into_iter()
        .chain([Value::text(text)])
}

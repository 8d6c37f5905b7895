//! Recorded trajectories: CSV tables, and the FCD export of SUMO
//! (<https://sumo.dlr.de/docs/Simulation/Output/FCDOutput.html>).
//!
//! Times count from the first one in the file. Files with dates keep their distance, and so do the
//! files of SUMO.

use std::cell::LazyCell;
use std::collections::HashMap;
use std::path::Path;
use std::sync::LazyLock;

use huddle_mobility::mobility::{Point, Waypoint};
use huddle_problem::diagnostic::{Diagnostic, TextPosition};
use huddle_problem::model::order::OrderItems;
use huddle_problem::wording::{count, counted};
use indexmap::{IndexMap, IndexSet};
use regex::Regex;

use super::{NamedTrajectory, Plane};
use huddle_scenario::import::scanner::ParseError;
use huddle_scenario::import::table::units::{self, Quantity};
use huddle_scenario::import::table::{CsvTable, check_closed, has_values, role_in};
use huddle_scenario::schema::calendar::{
    self, CALENDAR, check_short_time, lacks_date, may_be_serial_date, seconds_since, serial_dates,
};
use huddle_scenario::schema::duration::{UNITS, seconds_of};
use huddle_scenario::schema::prelude::*;
use huddle_scenario::{source, spelling};

section! {
    /// Recorded trajectories. A CSV table has one row per point, in any order, with the columns
    /// `time` (seconds or a date), `entity`, and `x` and `y` or `latitude` and `longitude`; without
    /// `entity` it describes a single entity.
    pub struct Trace("entities.trace") {
        /// the file, relative to the scenario
        file: String = Text.required().such_as(&["taxis.csv"]),
        /// column names that differ from the defaults
        columns: Columns = Columns::FORM.such_as(&["{time: timestamp, entity: cab}"]),
        /// the entity is absent during longer gaps between points; by default all gaps are
        /// interpolated
        gap: Option<Nanos> = Duration.such_as(&["10min"]),
    }
}

section! {
    /// The columns of a CSV table.
    pub struct Columns("entities.trace.columns") {
        /// a number since an arbitrary origin, or a date and time
        time: String = Text.or("time"),
        /// the unit of times that are numbers, by default the one in which the name of their column
        /// ends, or else `s`; `d` for a spreadsheet's serial dates
        time_unit: Option<f64> = Word(&UNITS) => read_unit,
        /// the id of the entity
        entity: String = Text.or("entity"),
        /// metres to the east, or the unit in which this name ends
        x: String = Text.or("x"),
        /// the same to the north
        y: String = Text.or("y"),
        /// degrees
        latitude: String = Text.or("latitude"),
        /// degrees
        longitude: String = Text.or("longitude"),
    }
}

/// Reads a unit of time as its seconds.
fn read_unit(at: &Cursor) -> Option<f64> {
    seconds_of(at.word()?)
}

/// The largest file that is read, in bytes.
const MAX_BYTES: u64 = 1 << 32;

/// Coordinates that fit, in metres. The mark of SUMO for no position is among them.
const METRES: Range = (-2e9, 2e9);

/// Latitudes and longitudes that fit. Some files count longitudes from 0 to 360.
const DEGREES: [Range; 2] = [(-90.0, 90.0), (-180.0, 360.0)];

/// A column with more different values is not taken for the names of entities.
const MAX_NAMES: usize = 20_000;

/// Seconds in a hundred years: no point may be farther from the first one in the file.
const CENTURY: f64 = 3_155_760_000.0;

/// A point is suspicious if its distance from the middle of all nodes exceeds their diagonal by
/// this many metres.
const FAR: f64 = 100_000.0;

/// What SUMO writes at the top of a file that has degrees. It keeps the user's spelling of the
/// value.
static IN_DEGREES: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"<fcd-output\.geo value="(?i:1|yes|true|on|x|t)""#)
        .expect("the pattern is correct")
});

/// What SUMO writes for both coordinates of something that is nowhere, such as a person who has not
/// set out yet.
const NOWHERE: f64 = -1_073_741_824.0;

impl Trace {
    /// The trajectory of each entity in the file; one without a name has an empty one. Also the
    /// date at which they begin, if there is one.
    pub fn trajectories(
        &self,
        at: &Cursor,
        plane: &Plane,
    ) -> Option<(Vec<NamedTrajectory>, Option<f64>)> {
        let path = at.context.file(&self.file);
        let file = at.get("file")?;
        let text = source::read_text_up_to(&path, MAX_BYTES)
            .map_err(|diagnostic| file.report(diagnostic))
            .ok()?;
        let is_fcd = self
            .file
            .to_lowercase()
            .trim_end_matches(".gz")
            .ends_with(".xml")
            || text.starts_with("<?xml");
        if let Some(columns) = at.get("columns").filter(|_| is_fcd) {
            return columns
                .on_key()
                .fail("the FCD export of SUMO has no columns", "remove `columns`");
        }
        let mut builder = TraceBuilder {
            path: &path,
            plane,
            first: None,
            by_entity: IndexMap::new(),
            unit: self.columns.time_unit.unwrap_or(1.0),
            returning: None,
        };
        let located = |diagnostic| ParseError::locate([diagnostic], &path, &text).remove(0);
        let read = if is_fcd {
            builder.read_fcd(&text)
        } else {
            let line = builder.read_table(&text, &self.columns).map_err(located);
            line.map(|line| at.context.describe_table(&path, &line))
        };
        read.map_err(|diagnostic| file.report(diagnostic)).ok()?;
        drop(text);
        let returning = builder
            .returning
            .take()
            .filter(|_| self.gap.is_none())
            .map(|name| {
                format!(
                    "{} is missing from some time steps, and its position is interpolated; set \
                     `gap` to treat it as absent",
                    quoted(&name)
                )
            });
        let start = builder.start();
        let (trajectories, dropped) = builder.trajectories(start);
        let names = trajectories.iter().map(|(name, _)| &**name);
        let lookalikes = spelling::warning("the entities", names);
        let dropped = (dropped > 0).then(|| {
            let advice = "; if they belong to several entities, name their column with `columns: \
                          {entity: NAME}`";
            let points = counted(dropped, "point");
            let advice = if is_fcd { "" } else { advice };
            format!(
                "{points} left out, since the same entity is somewhere else at that time{advice}"
            )
        });
        let last = trajectories
            .iter()
            .filter_map(|(_, way)| way.last())
            .map(|point| point.at)
            .max()
            .unwrap_or(0);
        let undated = lacks_date(last).map(str::to_owned);
        for remark in [
            lookalikes,
            dropped,
            returning,
            undated,
            outlier_warning(&trajectories, plane),
            self.absent_warning(&trajectories),
        ]
        .into_iter()
        .flatten()
        {
            at.context.warn(format!("{}: {remark}", file.path()));
        }
        Some((
            trajectories,
            Some(start).filter(|start| is_fcd || *start > CALENDAR),
        ))
    }

    /// Says so if entities never go from one point to the next.
    fn absent_warning(&self, trajectories: &[NamedTrajectory]) -> Option<String> {
        let is_leg = |[from, to]: &[Waypoint; 2]| self.gap.is_none_or(|gap| to.at - from.at <= gap);
        let absent = trajectories
            .iter()
            .filter(|(_, way)| !way.array_windows().any(is_leg))
            .count();
        let why = if self.gap.is_some() {
            "no two points within `gap` of each other"
        } else {
            "a single point"
        };
        (absent > 0).then(|| {
            format!(
                "entities with {why} are never present: {absent} of {}",
                trajectories.len()
            )
        })
    }
}

/// Says so if points are so far from all nodes that they are probably wrong, such as the `0,0` of a
/// receiver without a signal.
fn outlier_warning(
    trajectories: &[NamedTrajectory],
    Plane {
        corners: [low, high],
        ..
    }: &Plane,
) -> Option<String> {
    let middle = Point {
        x: low.x.midpoint(high.x),
        y: low.y.midpoint(high.y),
    };
    let most = FAR + low.distance(*high);
    let distances = trajectories
        .iter()
        .flat_map(|(_, way)| way)
        .map(|point| point.place.distance(middle));
    let far = distances.filter(|metres| *metres > most).collect_vec();
    let points = counted(far.len() as u64, "point");
    let farthest = far.into_iter().reduce(f64::max)? / 1e3;
    Some(format!(
        "the trajectories have {points} far from all nodes, up to {} km; check for placeholder \
         positions, and for swapped columns",
        count(farthest.round() as u64)
    ))
}

/// The lowest and the highest number that fits.
type Range = (f64, f64);

/// What a cell or an attribute should have been, in place of what was found.
#[derive(Debug, thiserror::Error)]
enum Expected {
    #[error("expected a number from {0} to {1}")]
    Number(f64, f64),
    #[error("expected a number from {0} to {1}, since nodes are placed in degrees")]
    Degrees(f64, f64),
    #[error("expected a date, or seconds from {0} to {1}")]
    Time(f64, f64),
}

fn parse(text: &str, (least, most): Range) -> Result<f64, Expected> {
    let number = text
        .parse::<f64>()
        .ok()
        .filter(|number| (least..=most).contains(number));
    number.ok_or(Expected::Number(least, most))
}

/// The seconds of a time as SUMO writes it with `--human-readable-time`: `07:30:00.50`, or
/// `1:07:30:00` on the second day.
fn parse_clock_time(text: &str) -> Option<f64> {
    let parts = text.rsplit(':').collect_vec();
    let seconds = |(part, unit): (&&str, f64)| Some(parse(part, (0.0, 10_000.0)).ok()? * unit);
    let sum = parts
        .iter()
        .zip([1.0, 60.0, 3_600.0, 86_400.0])
        .map(seconds)
        .sum::<Option<f64>>();
    sum.filter(|_| (3..=4).contains(&parts.len()))
}

/// Refuses a column of numbers whose heading seems to state a unit, but none that is known.
fn check_heading(table: &CsvTable, column: usize, quantity: Quantity) -> Result<(), ParseError> {
    let heading = &table.header[column];
    let first = table.rows().find(|row| has_values(row)).unwrap_or_default();
    let has_numbers = first
        .get(column)
        .is_some_and(|it| table.number(it).is_some());
    match units::doubt(&heading.text, quantity) {
        Some(doubt) if has_numbers => {
            let hint = match quantity {
                Quantity::Time => "state it with `time_unit` under `columns`".to_owned(),
                _ => format!(
                    "rename the column, so that it ends in one of {}",
                    quantity.listed()
                ),
            };
            Err(ParseError::new(heading.at, doubt.message).with_hint(hint))
        }
        _ => Ok(()),
    }
}

/// Refuses a column whose times may all be serial dates. Whole numbers are seconds, since no
/// trajectory has just a point a day.
fn check_serial_dates(table: &CsvTable, column: usize) -> Result<(), ParseError> {
    let cells = || {
        let cells = table.rows().filter_map(|row| row.into_iter().nth(column));
        cells.filter(|cell| !cell.text.is_empty())
    };
    if !cells().all(|cell| may_be_serial_date(&table.with_decimal_point(&cell.text))) {
        return Ok(());
    }
    let has_fraction = |text: &str| text.parse().is_ok_and(|time: f64| time.fract() != 0.0);
    let Some(cell) = cells().find(|cell| has_fraction(&table.with_decimal_point(&cell.text)))
    else {
        return Ok(());
    };
    let message = serial_dates(&table.header[column].text, &cell.text);
    let hint = "write `columns: {time_unit: d}` for days, or `columns: {time_unit: s}` for seconds";
    Err(ParseError::new(cell.at, message).with_hint(hint))
}

/// The metres of all trajectories, if each point belongs to the `entity` of its position in the
/// list.
fn length(points: &[(f64, Point)], entity: impl Fn(usize) -> usize) -> f64 {
    let mut last = HashMap::new();
    let in_order = points
        .iter()
        .enumerate()
        .ordered_by(|(_, one), (_, other)| one.0.total_cmp(&other.0));
    in_order
        .filter_map(|(point, (_, place))| {
            Some(last.insert(entity(point), *place)?.distance(*place))
        })
        .sum()
}

/// The points of a file, while it is read.
struct TraceBuilder<'a> {
    path: &'a Path,
    plane: &'a Plane,
    /// The first time in the file.
    first: Option<f64>,
    /// Seconds and positions.
    by_entity: IndexMap<String, Vec<(f64, Point)>>,
    /// The seconds in a unit of the times that are numbers.
    unit: f64,
    /// In an export of SUMO, the first entity that comes back after a step without it.
    returning: Option<String>,
}

impl TraceBuilder<'_> {
    /// Reads a time, in seconds.
    fn time(&self, text: &str) -> Result<f64, Expected> {
        let (least, most) = self
            .first
            .map_or((-1e12, 1e12), |first| (first - CENTURY, first + CENTURY));
        let time = text
            .parse()
            .ok()
            .map(|number: f64| number * self.unit)
            .or_else(|| calendar::seconds(text))
            .filter(|time| (least..=most).contains(time));
        time.ok_or(Expected::Time(least, most))
    }

    /// The earliest time.
    fn start(&self) -> f64 {
        self.by_entity
            .values()
            .flatten()
            .map(|(time, _)| *time)
            .fold(self.first.unwrap_or(f64::MAX), f64::min)
    }

    /// Reads a coordinate: the first or the second one, in the order of the columns.
    fn coordinate(&self, text: &str, axis: usize) -> Result<f64, Expected> {
        if self.plane.is_on_earth() && text.parse() != Ok(NOWHERE) {
            let (min, max) = DEGREES[axis];
            parse(text, (min, max)).map_err(|_| Expected::Degrees(min, max))
        } else {
            parse(text, METRES)
        }
    }

    /// Adds a point by its coordinates, in the order of the columns, unless it is nowhere.
    fn add(&mut self, entity: &str, time: f64, [x, y]: [f64; 2]) {
        if x != NOWHERE && y != NOWHERE {
            let place = self.plane.project([x, y]).unwrap_or(Point { x, y });
            self.by_entity
                .entry(entity.to_owned())
                .or_default()
                .push((time, place));
        }
    }

    /// Reads the points of a table, and returns how it was read.
    fn read_table(&mut self, text: &str, columns: &Columns) -> Result<String, ParseError> {
        let wanted = [
            &columns.time,
            &columns.entity,
            &columns.x,
            &columns.y,
            &columns.latitude,
            &columns.longitude,
        ];
        let table = CsvTable::new(text, &wanted.map(String::as_str));
        check_closed(&table.header)?;
        let header = table.header.iter().map(|cell| &*cell.text).collect_vec();
        let find = |name: &String| table.required_column(name);
        let time = find(&columns.time)?;
        let has_entities = columns.entity != "entity" || table.column("entity").is_some();
        let entity = has_entities.then(|| find(&columns.entity)).transpose()?;
        let [one, other] = if self.plane.is_on_earth() {
            [find(&columns.latitude)?, find(&columns.longitude)?]
        } else {
            [find(&columns.x)?, find(&columns.y)?]
        };
        let unit_of = |column: usize, quantity| Some(units::split(header[column], quantity)?.1);
        if columns.time_unit.is_none() {
            match unit_of(time, Quantity::Time) {
                Some(unit) => self.unit = unit.convert(1.0),
                None => {
                    check_heading(&table, time, Quantity::Time)?;
                    check_serial_dates(&table, time)?;
                }
            }
        }
        let is_on_earth = self.plane.is_on_earth();
        let lengths = [one, other].map(|it| unit_of(it, Quantity::Length).filter(|_| !is_on_earth));
        let in_metres = |axis: usize, number| lengths[axis].map_or(number, |it| it.convert(number));
        // Degrees are below a thousand.
        if !self.plane.is_on_earth() {
            table.check_decimal_mark(&[time, one, other])?;
            check_heading(&table, one, Quantity::Length)?;
            check_heading(&table, other, Quantity::Length)?;
        }
        // The other columns that may have names. Each has its different names, and the position
        // among them for each point.
        let others = (0..table.width())
            .filter(|column| !has_entities && ![time, one, other].contains(column));
        let mut others: Vec<(usize, IndexSet<String>, Vec<usize>)> = others
            .map(|column| (column, IndexSet::new(), Vec::new()))
            .collect();
        for row in table.records() {
            let row = row?;
            check_short_time(&row[time])?;
            let number = |column: usize, parse: &dyn Fn(&str) -> Result<f64, Expected>| {
                parse(&table.with_decimal_point(&row[column].text)).map_err(|expected| {
                    let [cell, name] = [&row[column].text, header[column]].map(quoted);
                    let message = match calendar::mistake_in(&row[column].text) {
                        Some(mistake) if column == time => {
                            format!("found {cell} in the column {name}, which {mistake}")
                        }
                        _ => format!("found {cell} in the column {name}, {expected}"),
                    };
                    ParseError::new(row[column].at, message)
                })
            };
            let time = number(time, &|cell| self.time(cell))?;
            self.first.get_or_insert(time);
            // SUMO writes such a row for a step without vehicles.
            if entity.is_some_and(|entity| {
                [entity, one, other]
                    .iter()
                    .all(|it| row[*it].text.is_empty())
            }) {
                continue;
            }
            let place = [
                in_metres(0, number(one, &|cell| self.coordinate(cell, 0))?),
                in_metres(1, number(other, &|cell| self.coordinate(cell, 1))?),
            ];
            if let Some(column) = entity.filter(|column| row[*column].text.is_empty()) {
                let message = format!(
                    "the cell in the column {} is empty, expected a name",
                    quoted(header[column])
                );
                return Err(ParseError::new(row[column].at, message));
            }
            self.add(entity.map_or("", |entity| &row[entity].text), time, place);
            others.retain_mut(|(column, names, numbers)| {
                let number = names.insert_full(row[*column].text.to_string()).0;
                numbers.resize(self.by_entity.values().map(Vec::len).sum(), number);
                names.len() <= MAX_NAMES
            });
        }
        if self.by_entity.is_empty() {
            return Err(ParseError::new(0, "the table has no row with a position"));
        }
        // A trajectory that jumps between entities is much longer than their trajectories together.
        // A column with a value for each point shortens any trajectory.
        let points = &self.by_entity[0];
        let others = others
            .iter()
            .filter(|(_, names, _)| (2..=points.len() / 2).contains(&names.len()));
        let whole = LazyCell::new(|| length(points, |_| 0));
        let shorter =
            others.filter(|(.., numbers)| 4.0 * length(points, |point| numbers[point]) < *whole);
        // A column of positions does that too, but mostly has more values.
        let Some((column, ..)) = shorter.min_by_key(|(_, names, _)| names.len()) else {
            let time_unit = UNITS.iter().find(|it| seconds_of(it) == Some(self.unit));
            let mut roles = vec![format!(
                "{} ({})",
                role_in("time", header[time]),
                time_unit.unwrap_or(&"s")
            )];
            roles.extend(entity.map(|column| role_in("entity", header[column])));
            for (axis, column) in [one, other].into_iter().enumerate() {
                roles.push(if is_on_earth {
                    role_in(["latitude", "longitude"][axis], header[column])
                } else {
                    let unit = lengths[axis].map_or("m", |unit| unit.name);
                    format!("{} ({unit})", role_in(["x", "y"][axis], header[column]))
                });
            }
            let points: usize = self.by_entity.values().map(Vec::len).sum();
            return Ok(format!(
                "{}; {}",
                counted(points as u64, "point"),
                roles.join(", ")
            ));
        };
        let name = header[*column];
        let message = format!(
            "the table has no column `entity`, but {} seems to tell several entities apart",
            quoted(name)
        );
        let hint = format!(
            "write `columns: {{entity: {name}}}`; if all points belong to one entity, remove this \
             column"
        );
        Err(ParseError::new(table.header[*column].at, message).with_hint(hint))
    }

    fn read_fcd(&mut self, text: &str) -> Result<(), Diagnostic> {
        let path = self.path;
        let diagnostic = |(line, column, message): (usize, usize, String)| {
            Diagnostic::new(path, Some(TextPosition { line, column }), message, None)
        };
        let document = roxmltree::Document::parse(text)
            .map_err(|error| diagnostic(source::xml_error(text, &error)))?;
        let number =
            |node: roxmltree::Node, name: &str, parse: &dyn Fn(&str) -> Result<f64, Expected>| {
                let value = node.attribute(name).unwrap_or_default();
                parse(value).map_err(|expected| {
                let place = document.text_pos_at(node.range().start);
                let tag = node.tag_name().name();
                let message = if node.has_attribute(name) {
                    format!("`{name}` of <{tag}> is {}, {expected}", quoted(value))
                } else {
                    format!(
                        "<{tag}> has no `{name}`; `--fcd-output.attributes` must not leave it out"
                    )
                };
                diagnostic((place.row as usize, place.col as usize, message))
            })
            };
        let steps = document
            .root_element()
            .children()
            .filter(|node| node.has_tag_name("timestep"));
        let top = &text[..steps.clone().next().map_or(0, |step| step.range().start)];
        if let Some(start) = IN_DEGREES.find(top).map(|found| found.start())
            && !self.plane.is_on_earth()
        {
            let place = document.text_pos_at(start);
            let hint = "run SUMO without `--fcd-output.geo`, or give nodes only `latitude` and \
                        `longitude`";
            let message =
                "the positions are in degrees, but the nodes have `x` and `y` in metres".to_owned();
            return Err(Diagnostic {
                hint: Some(hint.to_owned()),
                ..diagnostic((place.row as usize, place.col as usize, message))
            });
        }
        // A vehicle and a person can have the same id.
        let mut first_tags = HashMap::new();
        let mut before = f64::MIN;
        for step in steps {
            let time = number(step, "time", &|value| {
                parse_clock_time(value).map_or_else(|| self.time(value), Ok)
            })?;
            self.first.get_or_insert(time);
            for entity in step.children().filter(|node| node.is_element()) {
                // With `--fcd-output.geo`, x is the longitude.
                let names = if self.plane.is_on_earth() {
                    ["y", "x"]
                } else {
                    ["x", "y"]
                };
                let [one, other] = [0, 1]
                    .map(|axis| number(entity, names[axis], &|value| self.coordinate(value, axis)));
                let id = entity.attribute("id").unwrap_or_default();
                let tag = entity.tag_name().name();
                let apart =
                    (*first_tags.entry(id).or_insert(tag) != tag).then(|| format!("{tag}-{id}"));
                let name = apart.as_deref().unwrap_or(id);
                if self
                    .by_entity
                    .get(name)
                    .and_then(|way| way.last())
                    .is_some_and(|(last, _)| *last < before)
                {
                    self.returning.get_or_insert_with(|| name.to_owned());
                }
                self.add(name, time, [one?, other?]);
            }
            before = time;
        }
        if self.by_entity.is_empty() {
            let hint = Some("SUMO writes it with `--fcd-output FILE`".to_owned());
            return Err(Diagnostic {
                hint,
                ..diagnostic((1, 1, "no <timestep> has a vehicle".to_owned()))
            });
        }
        Ok(())
    }

    /// Orders the stops of each entity, with times from `first` on. Of several at one time, the
    /// first in the file counts. Also returns how many points were left out that had another place.
    fn trajectories(self, first: f64) -> (Vec<NamedTrajectory>, u64) {
        let mut dropped = 0;
        // A time is at most two centuries after the first one.
        let point = |(time, place): (f64, Point)| Waypoint {
            at: (seconds_since(first, time) * SECOND as f64).round() as Nanos,
            place,
        };
        let trajectories = self.by_entity.into_iter().map(|(name, builder)| {
            let points = builder
                .into_iter()
                .ordered_by(|one, other| one.0.total_cmp(&other.0))
                .map(point);
            let points = points.dedup_by(|one, other| {
                dropped += u64::from(one.at == other.at && one.place != other.place);
                one.at == other.at
            });
            (name, points.collect())
        });
        (trajectories.collect(), dropped)
    }
}

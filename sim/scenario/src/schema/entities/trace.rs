//! Recorded ways: CSV tables, and the FCD export of SUMO (<https://sumo.dlr.de/docs/Simulation/Output/FCDOutput.html>).
//!
//! Times count from the first one in the file.

use std::path::Path;

use csv::{ErrorKind, ReaderBuilder, StringRecord, Trim};
use huddle_problem::diagnostic::{Finding, TextPosition};
use huddle_problem::mobility::{Point, WayPoint};
use huddle_problem::wording::counted;
use indexmap::IndexMap;

use super::{NamedWay, Plane};
use crate::schema::duration::in_nanos;
use crate::schema::prelude::*;
use crate::source;

section! {
    /// Recorded ways. A CSV table has a row for each point, in any order, with the columns `time` (in seconds), `entity`, and `x` and `y` or
    /// `latitude` and `longitude`; without `entity` it is the way of one.
    pub struct Trace("entities.trace") {
        /// the file, relative to the scenario
        file: String = Text.required().such_as(&["taxis.csv"]),
        /// the names of columns that are called otherwise
        columns: Columns = Columns::FORM.such_as(&["{time: timestamp, entity: cab}"]),
        /// if there is no point for longer than this, the entity is away; by default it goes straight on
        gap: Option<Nanos> = Duration.such_as(&["10min"]),
    }
}

section! {
    /// The columns of a CSV table.
    pub struct Columns("entities.trace.columns") {
        /// seconds since any moment
        time: String = Text.or("time"),
        /// whose point this is
        entity: String = Text.or("entity"),
        /// metres to the east
        x: String = Text.or("x"),
        /// metres to the north
        y: String = Text.or("y"),
        /// degrees
        latitude: String = Text.or("latitude"),
        /// degrees
        longitude: String = Text.or("longitude"),
    }
}

/// The largest file that is read, in bytes.
const BYTES_MAX: u64 = 1 << 32;

/// Coordinates that fit, in metres. The mark of SUMO for no position is among them.
const METRES: Range = (-2e9, 2e9);

/// Latitudes and longitudes that fit. Some files count longitudes from 0 to 360.
const DEGREES: [Range; 2] = [(-90.0, 90.0), (-180.0, 360.0)];

/// Seconds in a hundred years: no point may be farther from the first one in the file.
const CENTURY: f64 = 3_155_760_000.0;

/// What SUMO writes for both coordinates of something that is nowhere, such as a person who has not set out yet.
const NOWHERE: f64 = -1_073_741_824.0;

impl Trace {
    /// The way of each entity in the file; one without a name has an empty one.
    pub fn ways(&self, at: &At, plane: &Plane) -> Option<Vec<NamedWay>> {
        let (path, file) = (at.findings.file(&self.file), at.get("file")?);
        let is_fcd = self.file.to_lowercase().trim_end_matches(".gz").ends_with(".xml");
        let mut stops = Stops { path: &path, plane, first: None, by_entity: IndexMap::new() };
        let text = source::read_text_up_to(&path, BYTES_MAX);
        let read = text.and_then(|text| {
            if is_fcd { stops.read_fcd(&text) } else { stops.read_table(&text, &self.columns) }
        });
        read.map_err(|finding| file.report(finding)).ok()?;
        let (ways, dropped) = stops.ways();
        if dropped > 0 {
            at.findings.notice(format!(
                "{}: {} left out, since the same entity is somewhere else at that time; if they belong to several entities, name their \
                 column with `columns: {{entity: NAME}}`",
                file.path(),
                counted(dropped, "point")
            ));
        }
        Some(ways)
    }
}

/// The lowest and the highest number that fits.
type Range = (f64, f64);

fn parse(text: &str, (least, most): Range) -> Result<f64, String> {
    let number = text.parse::<f64>().ok().filter(|number| (least..=most).contains(number));
    number.ok_or_else(|| format!("expected a number from {least} to {most}"))
}

/// The points of a file, while it is read.
struct Stops<'a> {
    path: &'a Path,
    plane: &'a Plane,
    /// The first time in the file.
    first: Option<f64>,
    /// Seconds and places.
    by_entity: IndexMap<String, Vec<(f64, Point)>>,
}

impl Stops<'_> {
    /// The times that fit.
    fn times(&self) -> Range {
        self.first.map_or((-1e12, 1e12), |first| (first - CENTURY, first + CENTURY))
    }

    /// Reads a coordinate: the first or the second one, in the order of the columns.
    fn coordinate(&self, text: &str, axis: usize) -> Result<f64, String> {
        match self.plane.is_on_earth() && text.parse() != Ok(NOWHERE) {
            true => parse(text, DEGREES[axis])
                .map_err(|expected| expected + ", since nodes are placed in degrees"),
            false => parse(text, METRES),
        }
    }

    /// Adds a point by its coordinates, in the order of the columns, unless it is nowhere.
    fn add(&mut self, entity: Option<&str>, time: f64, [x, y]: [f64; 2]) {
        if x != NOWHERE && y != NOWHERE {
            let place = self.plane.project([x, y]).unwrap_or(Point { x, y });
            self.by_entity.entry(entity.unwrap_or_default().to_owned()).or_default().push((time, place));
        }
    }

    fn read_table(&mut self, text: &str, columns: &Columns) -> Result<(), Finding> {
        let path = self.path;
        let mistake = |position: Option<&csv::Position>, column: usize, message: String, hint| {
            let line = source::line_of_row(text, position);
            Finding::new(path, Some(TextPosition { line, column }), message, hint)
        };
        let malformed = |error: csv::Error| {
            let message = match *error.kind() {
                ErrorKind::UnequalLengths { len, expected_len, .. } => {
                    format!("the row has {}, but there are {expected_len} columns", counted(len, "cell"))
                }
                _ => error.to_string(),
            };
            mistake(error.position(), 1, message, None)
        };
        let mut reader = ReaderBuilder::new().trim(Trim::All).from_reader(text.as_bytes());
        let heading = reader.headers().map_err(malformed)?.clone();
        let open_quote =
            |row: &StringRecord| mistake(row.position(), 1, "a quote is not closed".to_owned(), None);
        if source::has_open_quote(text, &heading, Some(reader.position())) {
            return Err(open_quote(&heading));
        }
        let find = |name: &String| {
            let found = heading.iter().positions(|known| known == name).collect_vec();
            let (message, hint) = match found[..] {
                [column] => return Ok(column),
                [] => ("no column".to_owned(), format!("it has {}", heading.iter().map(quoted).join(", "))),
                _ => (
                    format!("{} columns named", found.len()),
                    "rename all but the one that is meant".to_owned(),
                ),
            };
            Err(mistake(None, 1, format!("the table has {message} {}", quoted(name)), Some(hint)))
        };
        let time = find(&columns.time)?;
        let has_entities = columns.entity != "entity" || heading.iter().contains(&"entity");
        let entity = has_entities.then(|| find(&columns.entity)).transpose()?;
        let [one, other] = match self.plane.is_on_earth() {
            true => [find(&columns.latitude)?, find(&columns.longitude)?],
            false => [find(&columns.x)?, find(&columns.y)?],
        };
        let mut row = StringRecord::new();
        while reader.read_record(&mut row).map_err(malformed)? {
            if source::has_open_quote(text, &row, Some(reader.position())) {
                return Err(open_quote(&row));
            }
            let number = |column: usize, parse: &dyn Fn(&str) -> Result<f64, String>| {
                parse(&row[column]).map_err(|expected| {
                    let before: usize = row.iter().take(column).map(|cell| cell.chars().count() + 1).sum();
                    let [cell, name] = [&row[column], &heading[column]].map(quoted);
                    mistake(
                        row.position(),
                        1 + before,
                        format!("found {cell} in the column {name}, {expected}"),
                        None,
                    )
                })
            };
            let time = number(time, &|cell| parse(cell, self.times()))?;
            self.first.get_or_insert(time);
            let place = [
                number(one, &|cell| self.coordinate(cell, 0))?,
                number(other, &|cell| self.coordinate(cell, 1))?,
            ];
            self.add(entity.map(|entity| &row[entity]), time, place);
        }
        if self.by_entity.is_empty() {
            return Err(mistake(None, 1, "the table has no row with a position".to_owned(), None));
        }
        Ok(())
    }

    fn read_fcd(&mut self, text: &str) -> Result<(), Finding> {
        let path = self.path;
        let mistake = |(line, column, message): (usize, usize, String)| {
            Finding::new(path, Some(TextPosition { line, column }), message, None)
        };
        let document =
            roxmltree::Document::parse(text).map_err(|error| mistake(source::xml_mistake(text, &error)))?;
        let number = |node: roxmltree::Node, name: &str, parse: &dyn Fn(&str) -> Result<f64, String>| {
            let value = node.attribute(name).unwrap_or_default();
            parse(value).map_err(|expected| {
                let (place, tag) = (document.text_pos_at(node.range().start), node.tag_name().name());
                let message = format!("`{name}` of <{tag}> is {}, {expected}", quoted(value));
                mistake((place.row as usize, place.col as usize, message))
            })
        };
        for step in document.root_element().children().filter(|node| node.has_tag_name("timestep")) {
            let time = number(step, "time", &|value| parse(value, self.times()))?;
            self.first.get_or_insert(time);
            for entity in step.children().filter(|node| node.is_element()) {
                // With `--fcd-output.geo`, x is the longitude.
                let names = if self.plane.is_on_earth() { ["y", "x"] } else { ["x", "y"] };
                let [one, other] =
                    [0, 1].map(|axis| number(entity, names[axis], &|value| self.coordinate(value, axis)));
                self.add(entity.attribute("id"), time, [one?, other?]);
            }
        }
        if self.by_entity.is_empty() {
            let hint = Some("SUMO writes it with `--fcd-output FILE`".to_owned());
            return Err(Finding { hint, ..mistake((1, 1, "no <timestep> has a vehicle".to_owned())) });
        }
        Ok(())
    }

    /// Orders the stops of each entity. Of several at one time, the first in the file counts. Also returns how many points were left out that had another place.
    fn ways(self) -> (Vec<NamedWay>, u64) {
        let mut dropped = 0;
        let first = self
            .by_entity
            .values()
            .flatten()
            .map(|(time, _)| *time)
            .fold(self.first.unwrap_or(f64::MAX), f64::min);
        let point = |(time, place): (f64, Point)| {
            Some(WayPoint { at: in_nanos((time - first) * SECOND as f64)?, place })
        };
        let ways = self.by_entity.into_iter().map(|(name, stops)| {
            let points =
                stops.into_iter().sorted_by(|one, other| one.0.total_cmp(&other.0)).filter_map(point);
            let points = points.dedup_by(|one, other| {
                dropped += u64::from(one.at == other.at && one.place != other.place);
                one.at == other.at
            });
            (name, points.collect())
        });
        (ways.collect(), dropped)
    }
}

//! The keys that would give a column its meaning, for errors and warnings.
//!
//! Words in a heading only choose what is offered. They never decide how a table is read.

use std::collections::BTreeSet;

use super::NodeTable;
use crate::import::table::units::{self, Quantity};
use crate::import::table::words;
use crate::schema::overlay;
use crate::schema::prelude::*;

/// An attribute, and the words that the heading of its column may have.
type Clue = (&'static str, &'static [&'static str]);

/// The two ways of giving a place.
const PLACES: [[Clue; 2]; 2] = [
    [("x", &["x", "easting"]), ("y", &["y", "northing"])],
    [
        ("latitude", &["lat", "latitude"]),
        ("longitude", &["lon", "lng", "long", "longitude"]),
    ],
];

const SPEED: Clue = (
    "speed",
    &["speed", "velocity", "kmh", "kph", "mph", "knots"],
);

/// What a task weighs.
pub const DEMAND: Clue = (
    "demand",
    &[
        "demand", "weight", "load", "kg", "volume", "quantity", "qty", "size",
    ],
);

/// What robots and tasks may do without.
const OPTIONAL: [Clue; 3] = [
    (
        "earliest",
        &[
            "earliest", "start", "begin", "from", "open", "opens", "ready", "release",
        ],
    ),
    (
        "latest",
        &[
            "latest", "end", "until", "close", "closes", "due", "deadline",
        ],
    ),
    ("z", &["alt", "altitude", "elevation", "height"]),
];

const OF_ROBOTS: [Clue; 2] = [
    ("capacity", &["capacity", "payload", "load"]),
    ("max_length", &["range", "distance"]),
];

/// A table, with what `attributes` add to it.
struct Given<'a> {
    table: &'a NodeTable,
    overlaid: BTreeSet<String>,
}

impl Given<'_> {
    fn has(&self, attribute: &str) -> bool {
        self.table.has(attribute) || self.overlaid.contains(attribute)
    }

    /// The key that gives an attribute from the first column that has one of its words.
    fn key(&self, (attribute, clues): Clue) -> Option<String> {
        let mut columns = self.table.columns.iter();
        let has_unit_of_speed = |column: &str| {
            attribute == SPEED.0
                && column.contains('/')
                && units::split(column, Quantity::Speed).is_some()
        };
        let column =
            columns.find(|column| words::has_any(column, clues) || has_unit_of_speed(column))?;
        let key = overlay::copying(attribute, column, None);
        if attribute != SPEED.0 || units::split(column, Quantity::Speed).is_some() {
            return Some(key);
        }
        if let Some(doubt) = units::doubt(column, Quantity::Speed) {
            let unit = doubt.likely.map_or("km/h", |unit| unit.name);
            let key = overlay::copying(attribute, column, Some(unit));
            return Some(format!("{key} if its numbers are in `{unit}`"));
        }
        let in_kmh = overlay::copying(attribute, column, Some("km/h"));
        Some(format!(
            "{key} for a speed per second, or with a unit, {in_kmh}"
        ))
    }

    /// The keys that complete one way of giving a place; none if that is complete.
    fn keys_of_place(&self, ways: &[[Clue; 2]]) -> Option<Vec<String>> {
        ways.iter().find_map(|pair| {
            let missing = pair.iter().filter(|(name, _)| !self.has(name));
            missing.map(|clue| self.key(*clue)).collect()
        })
    }
}

/// A hint on how to give an attribute to the nodes of a `section`, if their table has no column for
/// it.
pub fn missing_column(at: &Cursor, section: &str, attribute: &str) -> Option<String> {
    let tables = at.context.tables.borrow();
    let given = Given {
        table: tables.get(section)?,
        overlaid: overlay::given(&at.document().get(section)?),
    };
    if given.has(attribute) {
        return None;
    }
    let keys = match attribute {
        "x" | "y" => given.keys_of_place(&PLACES),
        "latitude" | "longitude" => given.keys_of_place(&PLACES[1..]),
        "speed" => given.key(SPEED).map(|key| vec![key]),
        _ => None,
    };
    let Some(mut keys) = keys else {
        return Some(format!(
            "the table has no such column; under `{section}.attributes`, write `{attribute}: \
             {{attribute: COLUMN}}` or `{attribute}: {{constant: NUMBER}}`"
        ));
    };
    if keys.is_empty() {
        // The places are there in degrees, and the message says why they do not count.
        return None;
    }
    // The speed would be the next error.
    let is_robot = section == "container" && at.document().has("routes");
    if is_robot && attribute != SPEED.0 && !given.has(SPEED.0) {
        keys.extend(given.key(SPEED));
    }
    Some(format!(
        "under `{section}.attributes`, write {}",
        keys.join(" and ")
    ))
}

/// The end of a warning about an unread column of robots or tasks, if it may be one that they lack.
pub fn unread_column(at: &Cursor, section: &str, column: &str) -> Option<String> {
    let tables = at.context.tables.borrow();
    let given = Given {
        table: tables
            .get(section)
            .filter(|_| at.document().has("routes"))?,
        overlaid: overlay::given(&at.document().get(section)?),
    };
    let own: &[Clue] = if section == "container" {
        &OF_ROBOTS
    } else {
        &[DEMAND]
    };
    let mut clues = OPTIONAL.iter().chain(own);
    // A `Latest Start` is no `earliest`.
    let by_name = (clues.clone()).find(|(attribute, _)| words::has_any(column, &[attribute]));
    let by_words = by_name.or_else(|| clues.find(|(_, clues)| words::has_any(column, clues)));
    let is_duration = section == "request"
        && (units::split(column, Quantity::Time).is_some()
            && units::split(column, Quantity::Length).is_none()
            || words::has_any(column, &["duration", "service"]));
    let attribute = by_words
        .map(|(attribute, _)| *attribute)
        .or(is_duration.then_some("duration"));
    let key = overlay::copying(attribute.filter(|it| !given.has(it))?, column, None);
    Some(format!(
        "; {key} under `{section}.attributes` would read it"
    ))
}

//! The times of robots and tasks as people write them, and when routes begin.
//!
//! The model reads seconds on the user's clock: since midnight, since 1970, or since any other
//! origin.

use huddle_problem::model::route::AttributeError;
use huddle_problem::model::{ContainerBuilder, RequestNode};

use crate::import::untyped;
use crate::schema::calendar::{self, CALENDAR, DAY};
use crate::schema::duration;
use crate::schema::prelude::*;

/// The attributes that are moments.
const MOMENTS: [&str; 3] = ["earliest", "latest", "appears"];

const DURATION: &str = "duration";

/// The serial date that spreadsheets give to 1 January 1970.
const SERIAL_EPOCH: f64 = 25_569.0;

/// How the times of a scenario are written.
#[derive(Clone, Copy)]
pub struct Clock {
    /// The seconds in a unit of plain numbers, if the scenario names one.
    unit: Option<f64>,
}

impl Clock {
    /// The clock of the scenario around `at`.
    pub fn of(at: &Cursor) -> Self {
        let routes = at.document().node.get("routes");
        let unit = routes.and_then(|routes| routes.get("time_unit")?.text());
        Self {
            unit: unit.and_then(duration::seconds_of),
        }
    }

    /// Turns the shifts of robots into seconds. A value that is no time stays, and is refused once
    /// it is known which nodes are robots.
    pub fn convert_shifts(self, robots: &mut ContainerBuilder) {
        for name in ["earliest", "latest"] {
            let values = robots.values(name);
            let times = values.filter_map(|(node, it)| Some((node, self.read(name, it).ok()?)));
            for (node, seconds) in times.collect_vec() {
                robots.attribute(node, name, seconds);
            }
        }
    }

    /// Turns the times of a task into seconds, and also its other durations.
    pub fn convert_task(self, task: &mut RequestNode) -> Result<(), AttributeError> {
        for (name, value) in &mut task.attributes {
            if MOMENTS.contains(&&**name) || name == DURATION {
                *value = self.read(name, value)?;
            } else if value.as_text().is_some() {
                *value = duration::in_seconds(value.clone());
            }
        }
        Ok(())
    }

    /// A time in seconds. Other values stay as they are.
    fn read(self, name: &str, value: &Value) -> Result<Value, AttributeError> {
        let Some(text) = value.as_text() else {
            return Ok(match (value.number(), self.unit) {
                (Some(number), Some(unit)) => Value::Float(in_seconds(number, unit)),
                _ => value.clone(),
            });
        };
        if untyped::is_infinite(text) && !text.starts_with('-') {
            return Ok(Value::text(Value::UNLIMITED));
        }
        let seconds = if name != DURATION {
            calendar::time_of_day(text).or_else(|| calendar::seconds(text))
        } else if calendar::is_short_time(text) {
            return Err(AttributeError {
                name: name.to_owned(),
                expected: "written with hours, minutes and seconds, such as `00:15:00`: two numbers \
                           may be hours and minutes, or minutes and seconds",
            });
        } else {
            calendar::elapsed(text)
        };
        Ok(seconds.map_or_else(|| value.clone(), Value::Float))
    }

    /// When routes begin, in seconds: with the earliest shift. If times are dates and no robot has a
    /// shift, that is at midnight before the first of them. `None` after a diagnostic at `at`.
    pub fn start(self, at: &Cursor, tasks: &[RequestNode]) -> Option<f64> {
        let container = at.container()?;
        let is_robot = |node: &ContainerId| container.attribute(*node, "speed").is_some();
        let robots = container.nodes().filter(is_robot).collect_vec();
        let mut moments = Vec::new();
        for attribute in MOMENTS {
            let of_robots = robots
                .iter()
                .map(|node| (container.name(*node), container.attribute(*node, attribute)));
            let of_tasks = tasks.iter().map(|it| (&*it.name, it.attribute(attribute)));
            for (node, value) in of_robots.chain(of_tasks) {
                if let Some(seconds) = value.and_then(Value::number)
                    && !is_open_end(attribute, seconds)
                {
                    moments.push(Moment {
                        node,
                        attribute,
                        seconds,
                    });
                }
            }
        }
        if self.unit.is_none() {
            check_serial_dates(at, &moments)?;
        }

        let shift = |node: &ContainerId| container.attribute(*node, "earliest")?.number();
        let Some(first_date) = first_date(at, &moments)? else {
            let shifts = robots.iter().map(|node| shift(node).unwrap_or(0.0));
            return Some(shifts.reduce(f64::min).unwrap_or(0.0));
        };
        let midnight = (first_date / DAY).floor() * DAY;
        Some(
            robots
                .iter()
                .filter_map(shift)
                .reduce(f64::min)
                .unwrap_or(midnight),
        )
    }
}

/// A plain number in seconds.
fn in_seconds(number: f64, unit: f64) -> f64 {
    if unit == DAY && calendar::SERIAL_DATES.contains(&number) {
        // A spreadsheet keeps the time of day to about a millisecond.
        return ((number - SERIAL_EPOCH) * DAY * 1e3).round() / 1e3;
    }
    // So many minutes or hours would be centuries, so this is a Unix time.
    if unit > 1.0 && number > CALENDAR {
        return number;
    }
    number * unit
}

/// Whether a number leaves a window open, as routing tools write that: 0, or a huge `latest`.
fn is_open_end(attribute: &str, seconds: f64) -> bool {
    let is_round = (seconds + 1.0) % CALENDAR <= 1.0;
    let is_huge = seconds >= CALENDAR - 1.0 && (is_round || seconds == f64::from(i32::MAX));
    seconds <= 0.0 || attribute == "latest" && is_huge
}

/// A time of a robot or a task.
struct Moment<'a> {
    node: &'a str,
    attribute: &'static str,
    seconds: f64,
}

impl Moment<'_> {
    fn describe(&self) -> String {
        format!("the `{}` of {}", self.attribute, quoted(self.node))
    }
}

/// Refuses times that may all be serial dates. Whole numbers are seconds since midnight.
fn check_serial_dates(at: &Cursor, moments: &[Moment]) -> Option<()> {
    let is_in_range = |it: &Moment| calendar::SERIAL_DATES.contains(&it.seconds);
    match moments.iter().find(|it| it.seconds.fract() != 0.0) {
        Some(moment) if moments.iter().all(is_in_range) => at.fail(
            calendar::serial_dates(moment.attribute, &moment.seconds.to_string()),
            "under `routes`, write `time_unit: d` for days, or `time_unit: s` for seconds",
        ),
        _ => Some(()),
    }
}

/// The earliest of the times if they are dates. Refuses dates beside times of day.
fn first_date(at: &Cursor, moments: &[Moment]) -> Option<Option<f64>> {
    let dates = moments.iter().filter(|it| it.seconds > CALENDAR);
    let first = dates.min_by(|one, other| one.seconds.total_cmp(&other.seconds));
    let plain = moments.iter().find(|it| it.seconds <= CALENDAR);
    match (first, plain) {
        (Some(date), Some(plain)) => at.fail(
            format!(
                "{} is a date, but {} has none, so its day is not known",
                date.describe(),
                plain.describe()
            ),
            "give all times a date, or none; `attributes: {earliest: {constant: 2027-01-08T08:00}}` \
             replaces a column",
        ),
        _ => Some(first.map(|date| date.seconds)),
    }
}

/// Lets a task without a window open when routes begin, so that its discount counts from then.
pub fn open_at(start: f64, task: &mut RequestNode) {
    if start == 0.0 || task.attribute("earliest").is_some() {
        return;
    }
    // A task that has expired by then is left undone, like any other that cannot be reached.
    let latest = task.attribute("latest").and_then(Value::number);
    let opens = latest.map_or(start, |latest| latest.min(start));
    task.attributes
        .insert("earliest".to_owned(), Value::Float(opens));
}

//! The times of robots and tasks as people write them, and when routes begin.
//!
//! The model reads seconds on the user's clock: since midnight, since 1970, or since any other
//! origin.

use huddle_problem::model::route::{AttributeError, Robot, Routes, Task};
use huddle_problem::model::{ContainerBuilder, Request, RequestNode};

use std::cell::RefCell;

use super::places::OF_TASKS;
use super::start;
use crate::import::untyped;
use crate::schema::calendar::{self, CALENDAR, DAY};
use crate::schema::duration;
use crate::schema::prelude::*;

/// The attributes that are moments.
const MOMENTS: [&str; 3] = ["earliest", "latest", "appears"];

const DURATION: &str = "duration";

/// The serial date that spreadsheets give to 1 January 1970.
const SERIAL_EPOCH: f64 = 25_569.0;

/// The minutes of a day. As seconds, plain numbers up to this are all just after midnight.
const MAX_MINUTE: f64 = 1_440.0;

/// Plain durations up to this are more likely to be minutes than seconds.
const MAX_SHORT_DURATION: f64 = 60.0;

/// The ways of writing times that a scenario has used so far.
#[derive(Debug, Default)]
pub struct Notations {
    has_plain_moment: bool,
    /// The first time of day.
    time_of_day: Option<String>,
    /// The first plain number that may well be minutes or hours, with the name of its attribute.
    small_number: Option<(String, f64)>,
}

impl Notations {
    fn add(&mut self, name: &str, value: &Value) {
        let is_moment = name != DURATION;
        if let Some(number) = value.number().filter(|it| *it > 0.0 && *it < CALENDAR) {
            self.has_plain_moment |= is_moment;
            let max = if is_moment {
                MAX_MINUTE
            } else {
                MAX_SHORT_DURATION
            };
            if number <= max {
                self.small_number
                    .get_or_insert_with(|| (name.to_owned(), number));
            }
        } else if let Some(text) = value.as_text()
            && is_moment
            && self.time_of_day.is_none()
            && text.contains(':')
            && calendar::moment(text).is_none()
        {
            self.time_of_day = Some(text.to_owned());
        }
    }
}

/// How the times of a scenario are written.
#[derive(Clone, Copy)]
pub struct Clock<'a> {
    /// The seconds in a unit of plain numbers, if the scenario names one.
    unit: Option<f64>,
    notations: &'a RefCell<Notations>,
}

impl<'a> Clock<'a> {
    /// The clock of the scenario around `at`.
    pub fn of(at: &Cursor<'a>) -> Self {
        let routes = at.document().node.get("routes");
        let unit = routes.and_then(|routes| routes.get("time_unit")?.text());
        Self {
            unit: unit.and_then(duration::seconds_of),
            notations: &at.context.notations,
        }
    }

    /// The seconds in a unit of plain numbers.
    pub fn seconds_per_unit(self) -> f64 {
        self.unit.unwrap_or(1.0)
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
        // A node of a map may be called `5s`.
        let is_place = |name: &str| OF_TASKS.iter().any(|place| place.name == name);
        for (name, value) in &mut task.attributes {
            if MOMENTS.contains(&&**name) || name == DURATION {
                *value = self.read(name, value)?;
            } else if value.as_text().is_some() && !is_place(name) {
                *value = duration::in_seconds(value.clone());
            }
        }
        Ok(())
    }

    /// A time in seconds. Other values stay as they are.
    fn read(self, name: &str, value: &Value) -> Result<Value, AttributeError> {
        self.notations.borrow_mut().add(name, value);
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
            // A date before 1970 stays as it is written, for the message about it.
            let seconds = calendar::time_of_day(text).or_else(|| calendar::seconds(text));
            seconds.filter(|seconds| *seconds >= 0.0)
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
    /// shift, that is in time for all windows. `None` after a diagnostic at `at`.
    pub fn start(self, at: &Cursor, request: &Request) -> Option<f64> {
        let tasks = &request.nodes;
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
            if self.notations.borrow().has_plain_moment {
                check_serial_dates(at, &moments)?;
            }
            check_unix_unit(at, &moments)?;
        }

        let shift = |node: &ContainerId| container.attribute(*node, "earliest")?.number();
        let Some(first_date) = first_date(at, &moments)? else {
            self.check_small_numbers(at)?;
            let shifts = robots.iter().map(|node| shift(node).unwrap_or(0.0));
            return Some(shifts.reduce(f64::min).unwrap_or(0.0));
        };
        if let Some(first_shift) = robots.iter().filter_map(shift).reduce(f64::min) {
            return Some(first_shift);
        }
        // A deadline does not say when work may begin, and any number of tasks may share it.
        let at_the_latest = match first_date.attribute {
            "latest" => first_date.seconds - DAY,
            _ => first_date.seconds,
        };
        let in_time = start::in_time_for_windows(at, request);
        Some(in_time.map_or(at_the_latest, |it| it.min(at_the_latest)))
    }

    /// Refuses small plain numbers beside times of day, unless their unit is named.
    fn check_small_numbers(self, at: &Cursor) -> Option<()> {
        let notations = self.notations.borrow();
        match (self.unit, &notations.time_of_day, &notations.small_number) {
            (None, Some(time), Some((attribute, number))) => at.fail(
                format!(
                    "beside times of day such as {}, the `{attribute}` of {number} may be minutes \
                     or seconds",
                    quoted(time)
                ),
                "under `routes`, write `time_unit: min` or `time_unit: s`",
            ),
            _ => Some(()),
        }
    }

    /// Warns if plain numbers are seconds only by default, and no robot is in time for any task.
    pub fn warn_about_unit(self, at: &Cursor, routes: &Routes, tasks: &[Task]) {
        let Some(container) = at.container() else {
            return;
        };
        if self.unit.is_some() || !self.notations.borrow().has_plain_moment || tasks.is_empty() {
            return;
        }
        let is_in_time = |robot: &Robot| {
            let mut visits = tasks
                .iter()
                .map(|task| robot.visit(&routes.travel, None, *task));
            visits.any(|visit| !visit.is_late() && !robot.is_off_duty(visit.ends()))
        };
        if !start::robots(container, routes).iter().any(is_in_time) {
            at.context.warn(
                "routes: no robot is in time for any task; plain numbers are seconds, unless \
                 `time_unit` names another unit, such as `min`"
                    .to_owned(),
            );
        }
    }
}

/// The hint for a shift or a window that ends before it begins, if it may pass midnight.
pub fn after_midnight(earliest: Nanos, latest: Option<Nanos>) -> Option<String> {
    let day = DAY as Nanos * SECOND;
    let latest = latest.filter(|_| earliest < day)?;
    Some(format!(
        "if it ends on the next day, write `{}` for `{}`, and add 24 hours to all other times after \
         midnight; or give all times a date",
        hours_and_minutes(latest + day),
        hours_and_minutes(latest)
    ))
}

fn hours_and_minutes(time: Nanos) -> String {
    let minutes = time / SECOND / 60;
    format!("{:02}:{:02}", minutes / 60, minutes % 60)
}

/// Warns of a task whose times are all before a night shift, but would be open a day later.
pub fn warn_about_midnight(
    at: &Cursor,
    routes: &Routes,
    request: &Request,
    tasks: &[Task],
) -> Option<()> {
    let day = DAY as Nanos * SECOND;
    let robots = start::robots(at.container()?, routes);
    let end = robots.iter().filter_map(|robot| robot.latest).max()?;
    let last_time = |task: &Task| task.latest.unwrap_or(task.earliest);
    let is_of_next_day = |task: &&Task| {
        let has_window = task.latest.is_some() || task.earliest > 0;
        has_window && last_time(task) < routes.start && task.earliest + day <= end
    };
    let task = tasks
        .iter()
        .find(is_of_next_day)
        .filter(|_| routes.start < day)?;
    let verb = if task.latest.is_some() {
        "closes"
    } else {
        "opens"
    };
    at.context.warn(format!(
        "routes: the window of {} {verb} before the first shift begins; if it is on the next day, \
         write `{}` for `{}`",
        quoted(request.name(task.request)),
        hours_and_minutes(last_time(task) + day),
        hours_and_minutes(last_time(task))
    ));
    Some(())
}

/// A plain number in seconds.
pub fn in_seconds(number: f64, unit: f64) -> f64 {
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

/// Refuses Unix times in fractions of a second, which would lie thousands of years ahead.
fn check_unix_unit(at: &Cursor, moments: &[Moment]) -> Option<()> {
    for moment in moments {
        for (unit, per_second) in [("ms", 1e3), ("us", 1e6), ("ns", 1e9)] {
            if (CALENDAR..1e10).contains(&(moment.seconds / per_second)) {
                return at.fail(
                    format!("{} looks like a Unix time in `{unit}`", moment.describe()),
                    Some(format!(
                        "under `routes`, write `time_unit: {unit}`; a plain `duration` then has \
                         that unit, too"
                    )),
                );
            }
        }
    }
    Some(())
}

/// The earliest of the times if they are dates. Refuses dates beside times of day.
fn first_date<'m>(at: &Cursor, moments: &'m [Moment<'m>]) -> Option<Option<&'m Moment<'m>>> {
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
        _ => Some(first),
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

//! Times as tables have them, and when several files with dates begin in one run.
//!
//! A log of Monday and one of Tuesday begin a day apart. A log of another year begins with the run.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::wording::milliseconds;
use huddle_problem::workload::{Source, Workload};
use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::strtime;
use jiff::fmt::temporal::Pieces;
use jiff::tz::Offset;
use regex::Regex;

use super::duration;
use crate::context::Context;
use crate::import::scanner::ParseError;
use crate::import::table::Cell;

/// Larger times are taken to count from 1970. As floats, they are exact only to a microsecond.
pub const CALENDAR: f64 = 1e8;

/// The seconds of a day.
pub const DAY: f64 = 86_400.0;

/// The dates from 1990 to 2050 as spreadsheets keep them: in days since 1900.
pub const SERIAL_DATES: Range<f64> = 32_874.0..55_154.0;

/// The forms of a [`moment`] that tools write beside those of ISO 8601: without leading zeros, with a
/// space before the zone, or on a 12-hour clock. A space stands for any white space, or for none.
const LOOSE_FORMATS: [&str; 9] = [
    "%F %T%.f",
    "%F %T%.f Z",
    "%F %T%.f %:z",
    "%F %T%.f %z",
    "%F %T%.f %:::z",
    "%F %T%.f UTC",
    "%F %R",
    "%F %I:%M %p",
    "%F %I:%M:%S %p",
];

/// A date that does not begin with its year, such as `1/8/2027` or `08.01.27 08:30`, or has no dashes.
static LOCAL_DATE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^[0-9]{1,4}[./-][0-9]{1,2}[./-][0-9]{1,4}($|[ T,])")
        .expect("the pattern is correct")
});

/// A duration of ISO 8601. Months and years have no fixed length, so they are left out.
static ISO_DURATION: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = "^P(?:#D)?(?:T(?:#H)?(?:#M)?(?:#S)?)?$".replace('#', r"([0-9]+(?:\.[0-9]+)?)");
    Regex::new(&pattern).expect("the pattern is correct")
});

/// Whether a cell may be one of the [`SERIAL_DATES`].
pub fn may_be_serial_date(text: &str) -> bool {
    text.parse().is_ok_and(|days| SERIAL_DATES.contains(&days))
}

/// The message about a column all of whose cells [may be serial dates](may_be_serial_date).
pub fn serial_dates(column: &str, first: &str) -> String {
    format!(
        "the numbers in the column {}, such as {}, may be seconds or a spreadsheet's serial dates, \
         which count days",
        quoted(column),
        quoted(first)
    )
}

/// Rounds seconds to whole microseconds.
pub fn in_micros(seconds: f64) -> f64 {
    (seconds * 1e6).round() / 1e6
}

/// The seconds from the first time of a file to another one. Floats of several million seconds are
/// not exact to a nanosecond.
pub fn seconds_since(first: f64, time: f64) -> f64 {
    if first > 1e6 {
        in_micros(time - first)
    } else {
        time - first
    }
}

/// A remark if the times of a file span more than 30 years. A receiver without a signal writes the
/// time 0, or a day in 1980.
pub fn lacks_date(span: Nanos) -> Option<&'static str> {
    (span / SECOND > 30 * 365 * 86_400)
        .then_some("the times span decades; check for rows with a placeholder date")
}

/// Seconds since 1970 at a time such as `2024-05-01T12:00:00.5`, `2024-05-01 12:00` or, with a
/// zone, `2024-05-01 12:00:00+02:00` or `…+02`. A date alone means midnight.
pub fn moment(text: &str) -> Option<f64> {
    let (time, offset) = begins_with_year(text).then(|| parse_date(text).ok())??;
    // A `Timestamp` ends before 9999-12-31, which tables use for "never".
    let epoch = offset?.to_datetime(Timestamp::UNIX_EPOCH);
    let nanos = time.duration_since(epoch).as_nanos();
    Some(nanos.div_euclid(1_000) as f64 / 1e6)
}

/// Whether a text may be a [`moment`]. The parsers would also take `20240501` for a date, and
/// `30-04-24` for one in the year 30.
pub fn begins_with_year(text: &str) -> bool {
    text.find('-') == Some("2024".len())
}

/// A date with its offset, which is not known if it only names a zone such as `[Europe/Berlin]`.
fn parse_date(text: &str) -> Result<(DateTime, Option<Offset>), jiff::Error> {
    let text = with_plain_spaces(text.trim_end());
    let of_pieces = |pieces: Pieces| {
        let time = pieces.date().to_datetime(pieces.time().unwrap_or_default());
        let by_default = pieces
            .time_zone_annotation()
            .is_none()
            .then_some(Offset::UTC);
        (time, pieces.to_numeric_offset().or(by_default))
    };
    Pieces::parse(&*text).map(of_pieces).or_else(|error| {
        let text = text.replacen(['T', 't'], " ", usize::from(!text.contains(' ')));
        let mut formats = LOOSE_FORMATS.iter();
        let fields = formats
            .find_map(|it| strtime::parse(it, &text).ok())
            .ok_or(error)?;
        Ok((fields.to_datetime()?, fields.offset().or(Some(Offset::UTC))))
    })
}

/// Spreadsheets and browsers put a narrow space before `AM`.
fn with_plain_spaces(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        text.into()
    } else {
        text.replace(['\u{a0}', '\u{202f}'], " ").into()
    }
}

/// Whether a cell is written like a date or like a time on a clock, valid or not.
pub fn looks_like_time(text: &str) -> bool {
    let is_number = |part: &str| part.parse::<f64>().is_ok();
    LOCAL_DATE.is_match(text) || text.contains(':') && text.split(':').all(is_number)
}

/// What is wrong with a text that [looks like a time](looks_like_time), but is none that Huddle
/// takes. It completes a sentence about the text.
pub fn mistake_in(text: &str) -> Option<String> {
    if !looks_like_time(text) {
        return None;
    }
    let mistake = if !LOCAL_DATE.is_match(text) {
        let mut parts = text
            .split(':')
            .skip(1)
            .filter_map(|it| it.parse::<f64>().ok());
        parts.find(|part| *part >= 60.0)?;
        "has more than 59 minutes or seconds"
    } else if !begins_with_year(text) {
        "is not a valid date, which begins with its year and has dashes, as in `2027-01-31 08:30`"
    } else {
        let day = text.split([' ', 'T', 't', ',']).next()?;
        match parse_date(text) {
            Err(_) if Date::strptime("%F", day).is_err() => {
                "is not a valid date: the calendar has no such day"
            }
            Err(_) => {
                "is not a valid date: after the day, expected a time up to `23:59:59`, and perhaps \
                 an offset such as `+01:00`"
            }
            Ok((_, None)) => {
                "names a zone without its offset; add that, as in `2027-01-31T08:30+01:00`"
            }
            Ok((time, _)) if time.year() <= 1970 => {
                "is before 1970; if a spreadsheet has added this date to a time of day, write only \
                 that, such as `08:30`"
            }
            Ok(_) => "is after 2069, and so more than 100 years after 1970",
        }
    };
    Some(mistake.to_owned())
}

/// The seconds of a [date](moment), or of a [length of time](elapsed).
pub fn seconds(text: &str) -> Option<f64> {
    moment(text).or_else(|| elapsed(text))
}

/// The seconds of a duration such as `15min` or `PT15M`, or as a clock shows it.
pub fn elapsed(text: &str) -> Option<f64> {
    on_a_clock(text)
        .or_else(|| Some(duration::parse(text).ok()? as f64 / SECOND as f64))
        .or_else(|| iso_duration(text))
}

fn iso_duration(text: &str) -> Option<f64> {
    let parts = ISO_DURATION.captures(text)?;
    let parts = parts.iter().skip(1).zip([DAY, 3_600.0, 60.0, 1.0]);
    parts
        .filter_map(|(part, unit)| Some(part?.as_str().parse::<f64>().ok()? * unit))
        .reduce(|sum, seconds| sum + seconds)
}

/// Seconds in a time such as `1-02:30:00`, `1 days 02:30:00` or `1 day`: days, hours, minutes,
/// seconds. As in Slurm, `2:30` is minutes and seconds, but `1-2:30` is days, hours and minutes.
fn on_a_clock(text: &str) -> Option<f64> {
    let in_words = text.split_once(" day").map(|(days, rest)| {
        match rest.trim_start_matches(['s', ',', ' ']) {
            "" => (days, "00:00"),
            clock => (days, clock),
        }
    });
    let (days, clock) = in_words
        .or_else(|| text.split_once('-'))
        .unwrap_or(("0", text));
    let parts: Vec<f64> = clock
        .split(':')
        .map(|part| part.parse().ok().filter(|_| !part.starts_with('-')))
        .collect::<Option<_>>()?;
    let unit = if parts.len() == 2 && clock != text {
        60.0
    } else {
        1.0
    };
    let seconds = unit * parts.iter().fold(0.0, |sum, part| sum * 60.0 + part);
    let is_on_a_clock = (2..=3).contains(&parts.len()) && parts[1..].iter().all(|it| *it < 60.0);
    is_on_a_clock.then_some(days.parse::<f64>().ok()? * 86_400.0 + seconds)
}

/// The seconds since midnight at a time such as `08:30`, `25:00` or `8:30 PM`.
pub fn time_of_day(text: &str) -> Option<f64> {
    if is_short_time(text) {
        return Some(on_a_clock(text)? * 60.0);
    }
    let mut formats = ["%I:%M %p", "%I:%M:%S %p"].into_iter();
    let text = with_plain_spaces(text);
    let time = formats.find_map(|format| Time::strptime(format, &*text).ok())?;
    Some(time.duration_since(Time::midnight()).as_secs_f64())
}

/// A time on the clock of a scenario with shifts: `08:30:00`, or with its date in UTC.
pub fn clock_text(seconds: f64) -> String {
    let whole = seconds.round() as i64;
    match Timestamp::from_second(whole) {
        Ok(date) if seconds > CALENDAR => date.strftime("%F %T UTC").to_string(),
        _ => format!(
            "{:02}:{:02}:{:02}",
            whole / 3_600,
            whole / 60 % 60,
            whole % 60
        ),
    }
}

/// Whether a time has two numbers, such as `08:30`.
pub fn is_short_time(text: &str) -> bool {
    text.split_once(':')
        .is_some_and(|(one, other)| one.parse::<u32>().is_ok() && other.parse::<u32>().is_ok())
}

/// Refuses such a time in a column that need not have times of day.
pub fn check_short_time(cell: &Cell) -> Result<(), ParseError> {
    if !is_short_time(&cell.text) {
        return Ok(());
    }
    let message = format!(
        "the time {} may be hours and minutes, or minutes and seconds as in Slurm",
        quoted(&cell.text)
    );
    let hint = "write hours, minutes and seconds, such as `08:30:00` or `00:08:30`";
    Err(ParseError::new(cell.at, message).with_hint(hint))
}

/// A file with dates, as it was read.
pub struct Dated<'a> {
    /// The field that names it.
    pub field: String,
    /// Its first date, in seconds since 1970.
    pub date: f64,
    /// All its times, which count from that date.
    pub times: Vec<&'a mut Nanos>,
}

impl<'a> Dated<'a> {
    /// The table of a workload, if it has dates.
    pub fn jobs(field: String, workload: &'a mut Workload) -> Option<Self> {
        let Source::Listed(jobs) = &mut workload.source else {
            return None;
        };
        Some(Self {
            field,
            date: workload.date?,
            times: jobs.iter_mut().map(|job| &mut job.arrives).collect(),
        })
    }
}

/// Lets files begin when their dates say. They keep their distance, so that one log can be divided
/// among files. A file that begins more than a week after all earlier ones have ended is taken for
/// another log, and begins with the run.
pub fn align_clocks<'a>(files: impl Iterator<Item = Dated<'a>>, context: &Context) {
    const WEEK: f64 = 7.0 * 24.0 * 3_600.0;
    let mut first = 0.0;
    let mut last = f64::NEG_INFINITY;
    for Dated { field, date, times } in
        files.ordered_by(|one, other| one.date.total_cmp(&other.date))
    {
        if date > last + WEEK {
            first = date;
        }
        last = last.max(date + times.iter().map(|time| **time).max().unwrap_or(0) as f64 / 1e9);
        let delay = (((date - first) * 1e6).round() as Nanos).saturating_mul(1_000);
        for time in times {
            *time = time.saturating_add(delay);
        }
        if delay > 0 {
            let later = milliseconds(delay as f64 / 1e6);
            context.warn(format!(
                "{field}: by its times, the file begins {later} after the start of the run"
            ));
        }
    }
}

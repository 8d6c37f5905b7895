//! Units of times, lengths and speeds, and the headings that end in one, such as `speed_kmh` or
//! `Duration (min)`.
//!
//! A heading is only searched for a unit of the quantity that its column is known to have: `ms` is
//! milliseconds in a duration and metres per second in a speed, and `speed_min` has no unit.

use huddle_problem::diagnostic::quoted;

use super::words;

/// What a unit measures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Quantity {
    /// Counted in seconds.
    Time,
    /// Counted in metres.
    Length,
    /// Counted in metres per second.
    Speed,
}

impl Quantity {
    /// The quantity of an attribute of robots or tasks.
    pub fn of(attribute: &str) -> Option<Self> {
        match attribute {
            "earliest" | "latest" | "duration" | "appears" => Some(Self::Time),
            "x" | "y" | "z" | "end_x" | "end_y" | "end_z" | "max_length" => Some(Self::Length),
            "speed" => Some(Self::Speed),
            _ => None,
        }
    }

    /// All its units.
    pub fn units(self) -> impl Iterator<Item = &'static Unit> + Clone {
        UNITS.iter().filter(move |unit| unit.quantity == self)
    }
}

/// A unit of measurement.
#[derive(PartialEq, Debug)]
pub struct Unit {
    /// What a scenario calls it.
    pub name: &'static str,
    /// What it measures.
    pub quantity: Quantity,
    /// Its size in seconds, metres or metres per second, as a fraction: 36 km/h are exactly 10 m/s.
    size: (f64, f64),
    /// What headings call it, in lower case and without `/`, `_` or `per`.
    spellings: &'static str,
}

const fn unit(
    quantity: Quantity,
    name: &'static str,
    size: (f64, f64),
    spellings: &'static str,
) -> Unit {
    Unit {
        name,
        quantity,
        size,
        spellings,
    }
}

#[rustfmt::skip]
const UNITS: &[Unit] = {
    use Quantity::{Length, Speed, Time};
    &[
        unit(Time, "ns", (1.0, 1e9), "ns nanos nanoseconds"),
        unit(Time, "us", (1.0, 1e6), "us µs usec micros microseconds"),
        unit(Time, "ms", (1.0, 1e3), "ms msec millis milliseconds"),
        unit(Time, "s", (1.0, 1.0), "s sec secs second seconds"),
        unit(Time, "min", (60.0, 1.0), "m min mins minute minutes"),
        unit(Time, "h", (3_600.0, 1.0), "h hr hrs hour hours"),
        unit(Time, "d", (86_400.0, 1.0), "d day days"),
        unit(Length, "mm", (1.0, 1e3), "mm"),
        unit(Length, "cm", (1.0, 1e2), "cm"),
        unit(Length, "m", (1.0, 1.0), "m meter meters metre metres"),
        unit(Length, "km", (1e3, 1.0), "km kms kilometers kilometres"),
        unit(Length, "ft", (0.3048, 1.0), "ft feet"),
        unit(Length, "mi", (1_609.344, 1.0), "mi mile miles"),
        unit(Length, "nmi", (1_852.0, 1.0), "nm nmi"),
        unit(Speed, "mm/s", (1.0, 1e3), "mms mmps mmsec"),
        unit(Speed, "cm/s", (1.0, 1e2), "cms cmps cmsec"),
        unit(Speed, "m/s", (1.0, 1.0), "ms mps msec meterssecond metressecond"),
        unit(Speed, "m/min", (1.0, 60.0), "mmin mpm metersminute metresminute"),
        unit(Speed, "km/s", (1e3, 1.0), "kms kmsec"),
        unit(Speed, "km/min", (1e3, 60.0), "kmmin kmminute"),
        unit(Speed, "km/h", (1e3, 3_600.0), "kmh kph kmph kmhr kmhour"),
        unit(Speed, "ft/s", (0.3048, 1.0), "fts fps ftsec"),
        unit(Speed, "mph", (1_609.344, 3_600.0), "mph mih mileshour"),
        unit(Speed, "kn", (1_852.0, 3_600.0), "kn kt kts knot knots"),
    ]
};

impl Unit {
    /// The names of all units.
    pub const NAMES: [&str; UNITS.len()] = {
        let mut names = [""; UNITS.len()];
        let mut position = 0;
        while position < names.len() {
            names[position] = UNITS[position].name;
            position += 1;
        }
        names
    };

    /// The unit with one of the [names](Self::NAMES).
    pub fn named(name: &str) -> Option<&'static Self> {
        UNITS.iter().find(|unit| unit.name == name)
    }

    /// A number of this unit in seconds, metres or metres per second.
    pub fn convert(&self, number: f64) -> f64 {
        number * self.size.0 / self.size.1
    }
}

/// The unit in which a heading ends, and the words before it, joined by `_`.
pub fn split(heading: &str, quantity: Quantity) -> Option<(String, &'static Unit)> {
    let mut words = words::of(heading);
    words.retain(|word| word != "per");
    // Only a speed is written in two words, such as `km/h`.
    let longest = if quantity == Quantity::Speed { 2 } else { 1 };
    (1..=longest.min(words.len())).rev().find_map(|length| {
        let (stem, end) = words.split_at(words.len() - length);
        let end = end.concat();
        let is_spelling = |unit: &&Unit| unit.spellings.split(' ').any(|it| it == end);
        let unit = quantity.units().find(is_spelling)?;
        // A column `d` or `h` is rather short for a duration or a height.
        let is_letter = stem.is_empty() && end.len() == 1;
        (!is_letter).then(|| (stem.join("_").trim_end_matches("_in").to_owned(), unit))
    })
}

/// The one among `headings` that makes `min` at the end of a heading a minimum, if it does not stand
/// for minutes: `duration_max` for `duration_min`.
pub fn maximum_beside<'h>(
    heading: &str,
    mut headings: impl Iterator<Item = &'h str>,
) -> Option<&'h str> {
    let mut wanted = words::of(heading);
    wanted.pop_if(|last| last == "min")?;
    wanted.push("max".to_owned());
    headings.find(|other| words::of(other) == wanted)
}

/// The message about a column with a [maximum beside it](maximum_beside).
pub fn minutes_or_minimum(heading: &str, maximum: &str) -> String {
    format!(
        "beside {}, the column {} may be a minimum, or in minutes",
        quoted(maximum),
        quoted(heading)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heading_ends_only_in_a_unit_of_its_own_quantity() {
        use Quantity::{Length, Speed, Time};
        for (heading, quantity, expected) in [
            ("Speed [km/h]", Speed, Some(("speed", "km/h"))),
            ("speed_m_per_min", Speed, Some(("speed", "m/min"))),
            ("speed_ms", Speed, Some(("speed", "m/s"))),
            ("serviceTimeMs", Time, Some(("service_time", "ms"))),
            ("Duration in hours", Time, Some(("duration", "h"))),
            ("minutes", Time, Some(("", "min"))),
            ("speed_min", Speed, None),
            ("x_min", Length, None),
            ("admin", Time, None),
            ("d", Time, None),
        ] {
            let found = split(heading, quantity);
            let found = found.as_ref().map(|(stem, unit)| (&**stem, unit.name));
            assert_eq!(found, expected, "{heading}");
        }
    }
}

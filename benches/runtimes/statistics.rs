//! Medians, ranges, and ratios between measurements of the same round.

use super::session::Cell;
use super::setting::{Measurement, Subject};

/// The median and the range of some numbers.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Spread {
    pub min: f64,
    pub median: f64,
    pub max: f64,
    pub count: usize,
}

impl Spread {
    /// Ignores numbers that are not finite. `None` if no others are left.
    pub fn of(numbers: impl Iterator<Item = f64>) -> Option<Self> {
        let mut numbers: Vec<f64> = numbers.filter(|number| number.is_finite()).collect();
        numbers.sort_unstable_by(f64::total_cmp);
        let min = *numbers.first()?;
        let max = *numbers.last()?;
        let middle = numbers.len() / 2;
        let lower = if numbers.len().is_multiple_of(2) {
            numbers[middle - 1]
        } else {
            numbers[middle]
        };
        Some(Self {
            min,
            median: (lower + numbers[middle]) / 2.0,
            max,
            count: numbers.len(),
        })
    }

    /// As text: `0.52 (0.50–0.61)`, or without the range if there is only one number.
    pub fn format(&self, number: impl Fn(f64) -> String) -> String {
        match self.count {
            1 => number(self.median),
            _ => format!(
                "{} ({}–{})",
                number(self.median),
                number(self.min),
                number(self.max)
            ),
        }
    }
}

/// Median and range of a metric over all measurements of a subject.
pub fn spread(
    cell: &Cell,
    subject: Subject,
    metric: impl Fn(&Measurement) -> f64,
) -> Option<Spread> {
    Spread::of(cell.of(subject).iter().map(metric))
}

/// Time per delivery as a multiple of the floor's, which was measured in the same round.
pub fn ratio(cell: &Cell, subject: Subject) -> Option<Spread> {
    let rounds = cell.of(subject).iter().zip(cell.of(subject.floor()));
    Spread::of(rounds.map(|(own, floor)| per_delivery(own) / per_delivery(floor)))
}

/// Seconds per delivery.
fn per_delivery(measurement: &Measurement) -> f64 {
    measurement.seconds / measurement.deliveries as f64
}

/// Three significant digits and thousands separators: `3.21`, `12,345`.
pub fn digits(number: f64) -> String {
    let decimals = match number.abs() {
        size if size >= 100.0 => 0,
        size if size >= 10.0 => 1,
        size if size >= 1.0 => 2,
        _ => 3,
    };
    let text = format!("{number:.decimals$}");
    let (whole, fraction) = text
        .split_once('.')
        .map_or((&*text, None), |(whole, rest)| (whole, Some(rest)));
    let mut apart = String::new();
    for (position, digit) in whole.chars().enumerate() {
        if position > 0
            && (whole.len() - position) % 3 == 0
            && digit.is_ascii_digit()
            && !apart.ends_with('-')
        {
            apart.push(',');
        }
        apart.push(digit);
    }
    fraction.map_or(apart.clone(), |fraction| format!("{apart}.{fraction}"))
}

/// A rate in thousands or millions.
pub fn rate(number: f64) -> String {
    if number >= 1e6 {
        format!("{} M", digits(number / 1e6))
    } else {
        format!("{} k", digits(number / 1e3))
    }
}

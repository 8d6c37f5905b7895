//! Axes: they say where values are between two ends, and which of them get a label.
//!
//! Logarithms come from `libm`, which gives the same bits on every machine.

use crate::geometry::range;
use crate::style::NOTE;
use crate::wording::{exponent, number, power_of_ten, time_unit};

/// The largest exponent of a logarithmic axis. Values beyond it are at the ends.
const MAX_EXPONENT: f64 = 18.0;
/// Maximum width of a name on an axis.
const NAME_WIDTH: f64 = 90.0;
/// Names below an axis take turns in at most so many rows.
const MAX_ROWS: f64 = 4.0;

/// An axis of less than this length can do with two labels.
const SHORT: f64 = 110.0;

/// What the values of an axis are.
#[derive(Clone, PartialEq, Debug)]
pub enum Scale {
    /// Equal differences have equal lengths.
    Linear,
    /// A log scale. The ends of the axis are exponents.
    Logarithmic,
    /// Milliseconds since the start of a run.
    Time,
    /// Whole numbers.
    Counts,
    /// From 0 to 1, written in percent.
    Shares,
    /// Positions among these names.
    Names(Vec<String>),
}

/// An axis. Its range is finite and never empty.
#[derive(Clone, PartialEq, Debug)]
pub struct Axis {
    /// The lower end, in the unit of the labels.
    pub low: f64,
    high: f64,
    /// How values are spaced.
    pub scale: Scale,
    /// Values are divided by this for labels.
    pub unit: f64,
    /// The sign of the unit, if it is one of time.
    pub sign: &'static str,
    /// What is written below it.
    pub title: String,
}

impl Axis {
    /// A linear axis over all finite values. An empty range is widened.
    pub fn over(values: impl IntoIterator<Item = f64>) -> Self {
        let (low, high) = range(values).unwrap_or((0.0, 1.0));
        let low = low.clamp(-1e300, 1e300);
        let high = high.clamp(-1e300, 1e300);
        let is_empty = high - low < low.abs().max(high.abs()).max(1.0) * 1e-9;
        let wider = match low.abs() {
            _ if !is_empty => 0.0,
            ..1e-9 => 1.0,
            size => size / 2.0,
        };
        let low = low - wider;
        let high = high + wider;
        Self {
            low,
            high,
            scale: Scale::Linear,
            unit: 1.0,
            sign: "",
            title: String::new(),
        }
    }

    /// The same with ends that are round for about so many ticks. It starts at 0 unless that would
    /// waste half of it.
    pub fn rounded(values: impl IntoIterator<Item = f64>, ticks: usize) -> Self {
        let (low, high) = range(values).unwrap_or((0.0, 1.0));
        let is_near_zero =
            low == high || low.abs().min(high.abs()) < low.abs().max(high.abs()) / 2.0;
        let plain = Self::over([low, high, if is_near_zero { 0.0 } else { low }]);
        let step = plain.step(ticks);
        Self::over([
            (plain.low / step).floor() * step,
            (plain.high / step).ceil() * step,
        ])
    }

    /// An axis between the powers of ten around all positive values; from 1 to 10 if there are
    /// none.
    pub fn logarithmic(values: impl IntoIterator<Item = f64>) -> Self {
        let exponents = range(values.into_iter().map(libm::log10)).unwrap_or((0.0, 1.0));
        let [low, high] =
            [exponents.0, exponents.1].map(|end| end.clamp(-MAX_EXPONENT, MAX_EXPONENT));
        // Ignore rounding errors of powers of ten.
        let low = (low + 1e-9).floor();
        let high = (high - 1e-9).ceil();
        Self {
            scale: Scale::Logarithmic,
            ..Self::over([low, high.max(low + 1.0)])
        }
    }

    /// An axis for amounts, in a unit: linear from 0, or logarithmic if the lowest would otherwise
    /// be invisible beside the highest.
    pub fn amounts(amounts: impl IntoIterator<Item = f64>, unit: f64) -> Self {
        let positive = amounts
            .into_iter()
            .map(|amount| amount / unit)
            .filter(|amount| *amount > 0.0);
        let axis = match range(positive).unwrap_or((1.0, 1.0)) {
            (min, max) if is_far_apart(min, max) => Self::logarithmic([min, max]),
            // Slightly above the highest amount, so that it is not on the edge.
            (_, max) => Self::over([0.0, max * 1.04]),
        };
        Self { unit, ..axis }
    }

    /// From the start of a run to its end.
    pub fn time(end_ms: f64) -> Self {
        // Slightly longer than the run, so that events at its end are not on the edge.
        let end = if end_ms.is_finite() && end_ms > 0.0 {
            end_ms * 1.02
        } else {
            1.0
        };
        let (sign, unit) = time_unit(end);
        let title = format!("time since the start of the run, {sign}");
        Self {
            scale: Scale::Time,
            unit,
            sign,
            title,
            ..Self::over([0.0, end / unit])
        }
    }

    /// From 0 to a round number at or above the highest count.
    pub fn counts(counts: impl IntoIterator<Item = u64>) -> Self {
        let max = counts.into_iter().fold(1, u64::max);
        Self {
            scale: Scale::Counts,
            ..Self::rounded([0.0, max as f64], 2)
        }
    }

    /// An axis over whole numbers.
    pub fn whole(values: impl IntoIterator<Item = f64>) -> Self {
        Self {
            scale: Scale::Counts,
            ..Self::over(values)
        }
    }

    /// From 0 to 100%.
    pub fn shares() -> Self {
        Self {
            scale: Scale::Shares,
            unit: 0.01,
            ..Self::over([0.0, 100.0])
        }
    }

    /// Names side by side. Each one reaches from half a position before its own to half a position
    /// after it.
    pub fn names(names: &[String]) -> Self {
        Self {
            scale: Scale::Names(names.to_vec()),
            ..Self::over([-0.5, names.len() as f64 - 0.5])
        }
    }

    /// The same with a title.
    pub fn titled(self, title: &str) -> Self {
        Self {
            title: title.to_owned(),
            ..self
        }
    }

    /// How far along the axis a value is, limited to 0 and 1.
    pub fn share(&self, value: f64) -> f64 {
        let value = value / self.unit;
        let value = if matches!(self.scale, Scale::Logarithmic) {
            libm::log10(value)
        } else {
            value
        };
        // `max` also replaces NaN.
        (value.max(self.low).min(self.high) - self.low) / (self.high - self.low)
    }

    /// A round step (1, 2 or 5 times a power of ten) that gives about `ticks` ticks or fewer, in
    /// the unit of the labels.
    pub fn step(&self, ticks: usize) -> f64 {
        let raw = (self.high - self.low) / ticks.max(1) as f64;
        let power = power_of_ten(exponent(raw));
        power
            * [1.0, 2.0, 5.0]
                .into_iter()
                .find(|factor| power * factor >= raw * 0.999_999)
                .unwrap_or(10.0)
    }

    /// The values that get a label, and their labels, if the axis has this length in points.
    pub fn ticks(&self, length: f64, is_vertical: bool) -> Vec<(f64, String)> {
        let (pitch, max) = match self.scale {
            _ if is_vertical => (30.0, 5),
            Scale::Time => (56.0, 10),
            _ => (72.0, 10),
        };
        let fitting = ((length / pitch) as usize).max(1);
        let step = match &self.scale {
            Scale::Names(names) if is_vertical => {
                return name_ticks(names, length, NOTE.size * 1.5, NAME_WIDTH);
            }
            Scale::Names(names) => {
                // A name may take all the space up to its neighbours.
                let each = length / names.len() as f64 - 10.0;
                return name_ticks(
                    names,
                    length * self.rows(length) as f64,
                    width(names),
                    each.max(NAME_WIDTH),
                );
            }
            // Few powers of ten would leave most values without a label nearby.
            Scale::Logarithmic if self.has_room_within_decades(length, is_vertical) => {
                let powers = (self.low as i32..self.high as i32).map(power_of_ten);
                let values = powers.flat_map(|power| [power, 2.0 * power, 5.0 * power]);
                let values = values.chain([power_of_ten(self.high as i32)]);
                let tick = |value: f64| {
                    (
                        value * self.unit,
                        number(value, power_of_ten(exponent(value))),
                    )
                };
                return values.map(tick).collect();
            }
            Scale::Logarithmic => ((self.high - self.low) / fitting as f64).ceil(),
            Scale::Counts => self.step(fitting.min(max)).max(1.0),
            _ => self.step(fitting.min(max)),
        };
        let ends = |step: f64| {
            (
                (self.low / step - 1e-6).ceil() as i64,
                (self.high / step + 1e-6).floor() as i64,
            )
        };
        // Two numbers are hardly a scale, and one is none, so a finer step is taken if its labels fit.
        let is_linear = !matches!(self.scale, Scale::Logarithmic);
        let min = if matches!(self.scale, Scale::Counts) {
            1.0
        } else {
            0.0
        };
        let finer = (fitting.min(max)..=fitting + 4)
            .filter(|_| is_linear)
            .map(|ticks| self.step(ticks).max(min));
        let size = |step| {
            if is_vertical {
                NOTE.size
            } else {
                NOTE.width(&number(self.high, step))
            }
        };
        let fits = |step: &f64| size(*step) + 10.0 <= length * step / (self.high - self.low);
        let with_ticks = |wanted: i64| {
            let has_enough = |step: &f64| ends(*step).1 - ends(*step).0 + 1 >= wanted;
            finer.clone().find(has_enough).filter(fits)
        };
        let wanted = if length >= SHORT { 3 } else { 2 };
        let step = with_ticks(wanted).or_else(|| with_ticks(2)).unwrap_or(step);
        let tick = |at: f64| match self.scale {
            Scale::Logarithmic => (
                power_of_ten(at as i32),
                number(power_of_ten(at as i32), power_of_ten(at as i32)),
            ),
            Scale::Shares => (at, format!("{}%", number(at, step))),
            _ => (at, number(at, step)),
        };
        let (first, last) = ends(step);
        let ticks = (first..=last).map(|steps| tick(steps as f64 * step));
        ticks
            .map(|(value, label)| (value * self.unit, label))
            .collect()
    }

    /// Whether a log scale of this length spans few powers of ten, and labels at 2 and 5 times each
    /// would keep apart.
    fn has_room_within_decades(&self, length: f64, is_vertical: bool) -> bool {
        let decades = self.high - self.low;
        let size = if is_vertical {
            NOTE.size
        } else {
            let step = power_of_ten(self.low as i32);
            NOTE.width(&number(power_of_ten(self.high as i32), step))
        };
        decades <= 2.0 && size + 10.0 <= length / decades * std::f64::consts::LOG10_2
    }

    /// In how many rows the labels stand below an axis of this length. A reader can guess a number
    /// without a label, but not a name.
    pub fn rows(&self, length: f64) -> usize {
        match &self.scale {
            Scale::Names(names)
                if !names
                    .iter()
                    .all(|name| name.starts_with(|it: char| it.is_ascii_digit())) =>
            {
                (width(names) * names.len() as f64 / length)
                    .ceil()
                    .clamp(1.0, MAX_ROWS) as usize
            }
            _ => 1,
        }
    }

    /// The space that the labels need left of a plot of this height.
    pub fn label_width(&self, height: f64) -> f64 {
        NOTE.widest(self.ticks(height, true).iter().map(|(_, label)| label))
            .max(30.0)
            + 10.0
    }
}

/// Whether amounts in this range need a logarithmic scale.
pub fn is_far_apart(min: f64, max: f64) -> bool {
    min > 0.0 && max > 50.0 * min
}

/// The space that each of these names needs across.
fn width(names: &[String]) -> f64 {
    NOTE.widest(names).min(NAME_WIDTH) + 10.0
}

/// Labels for all names if there is as much space as each needs, else for every second, fourth,
/// sixth, ...
fn name_ticks(names: &[String], length: f64, need: f64, widest: f64) -> Vec<(f64, String)> {
    let every = (need * names.len() as f64 / length).ceil().clamp(1.0, 1e6) as usize;
    let every = if every == 1 {
        1
    } else {
        every.next_multiple_of(2)
    };
    let tick = |(position, name): (usize, &String)| {
        (position as f64, NOTE.shorten_among(name, names, widest))
    };
    names.iter().enumerate().step_by(every).map(tick).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticks(axis: &Axis, max: usize) -> Vec<f64> {
        axis.ticks(72.0 * max as f64, false)
            .into_iter()
            .map(|(value, _)| value)
            .collect()
    }

    #[test]
    fn ticks_are_round_and_inside_the_range() {
        assert_eq!(ticks(&Axis::over([0.0, 16.1]), 5), [0.0, 5.0, 10.0, 15.0]);
        assert_eq!(ticks(&Axis::over([-0.3, 0.3]), 3), [-0.2, 0.0, 0.2]);
        assert_eq!(ticks(&Axis::counts([0]), 5), [0.0, 1.0]);
    }

    #[test]
    fn an_axis_that_just_misses_a_round_end_has_more_than_two_ticks() {
        for high in [0.99, 1.9, 4.9, 9.9, 99.0] {
            for length in (150..400).step_by(10) {
                let ticks = Axis::over([0.0, high]).ticks(length.into(), false);
                assert!(ticks.len() >= 3, "{high} in {length}: {ticks:?}");
            }
        }
        assert_eq!(
            ticks(&Axis::logarithmic([12.0, 70.0]), 4),
            [10.0, 20.0, 50.0, 100.0]
        );
    }

    #[test]
    fn an_empty_range_is_widened() {
        for value in [0.0, -7.0, 1e300, 1e-300, f64::NAN, f64::INFINITY] {
            let axis = Axis::over([value, value]);
            assert!((0.0..=1.0).contains(&axis.share(value)));
            assert!(!ticks(&axis, 5).is_empty(), "{value}");
        }
    }

    #[test]
    fn on_a_log_scale_every_decade_has_the_same_length() {
        let axis = Axis::logarithmic([0.02, 350.0]);
        assert_eq!(ticks(&axis, 9), [0.01, 0.1, 1.0, 10.0, 100.0, 1_000.0]);
        for (value, share) in [
            (0.01, 0.0),
            (0.1, 0.2),
            (1.0, 0.4),
            (1_000.0, 1.0),
            (1e9, 1.0),
            (0.0, 0.0),
        ] {
            assert!(
                (axis.share(value) - share).abs() < 1e-9,
                "{value} at {}",
                axis.share(value)
            );
        }
    }

    #[test]
    fn a_logarithmic_axis_ends_at_powers_of_ten_and_is_never_empty() {
        let ends = |values: &[f64]| {
            let axis = Axis::logarithmic(values.iter().copied());
            (axis.low, axis.high)
        };
        assert_eq!(ends(&[1_000.0, 1_000_000.0]), (3.0, 6.0));
        assert_eq!(ends(&[100.0]), (2.0, 3.0));
        assert_eq!(ends(&[]), (0.0, 1.0));
        assert_eq!(ends(&[-1.0, 0.0, f64::NAN, f64::INFINITY]), (0.0, 1.0));
    }

    #[test]
    fn amounts_far_apart_get_a_logarithmic_scale_and_others_start_at_zero() {
        let axis = |amounts: &[f64]| Axis::amounts(amounts.iter().copied(), 1.0);
        let is_logarithmic = |amounts: &[f64]| axis(amounts).scale == Scale::Logarithmic;
        assert!(is_logarithmic(&[1.0, 51.0]) && !is_logarithmic(&[1.0, 49.0]));
        assert!(!is_logarithmic(&[]) && !is_logarithmic(&[0.0, 0.0]));
        assert!(
            !is_logarithmic(&[0.0, f64::NAN, 7.0]),
            "0 has no place on a logarithmic scale"
        );
        assert_eq!(axis(&[1.0, 49.0]).share(0.0), 0.0);
        assert!(axis(&[1.0, 49.0]).share(49.0) > 0.9);
    }
}

//! Numbers, times and sizes in words. Screens and charts write them alike.

/// A count with separators: `1,234,567`.
pub fn count(number: u64) -> String {
    match number {
        ..1_000 => number.to_string(),
        _ => format!("{},{:03}", count(number / 1_000), number % 1_000),
    }
}

/// A count with its noun: `1 node`, `2 nodes`, `3 entities`.
pub fn counted(number: u64, noun: &str) -> String {
    let (stem, ending) = match noun.strip_suffix('y') {
        _ if number == 1 => (noun, ""),
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => (stem, "ies"),
        _ => (noun, "s"),
    };
    format!("{} {stem}{ending}", count(number))
}

/// A number with at most `places` decimals, without trailing zeros.
pub fn decimal(number: f64, places: usize) -> String {
    let text = format!("{number:.places$}");
    let short = if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.')
    } else {
        &text
    };
    if short == "-0" {
        "0".to_owned()
    } else {
        short.to_owned()
    }
}

/// As [`decimal`], but with two digits of a number that would become 0.
pub fn figure(number: f64, places: usize) -> String {
    let first = (1..=6)
        .find(|places| number.abs() * 10_f64.powi(*places) >= 1.0)
        .unwrap_or(0) as usize;
    decimal(number, if first > places { first + 1 } else { places })
}

/// A quantity such as a welfare, with grouped thousands and six significant digits, but all digits
/// before the point and at most six after it: `1,234.57`, `0.000125`.
pub fn amount(number: f64) -> String {
    let whole_digits = (number.abs() as u64)
        .checked_ilog10()
        .map_or(0, |log| log + 1);
    grouped(number, 6_u32.saturating_sub(whole_digits))
}

/// A number with grouped thousands and at most `places` decimals. Halves are rounded away from
/// zero, as browsers do, so that pages show the same digits.
fn grouped(number: f64, places: u32) -> String {
    if !number.is_finite() || number.abs() >= 1e14 {
        return format!("{number:.2e}");
    }
    let scale = 10_u64.pow(places) as f64;
    // The nearest double to a half such as 4.145 may lie just below it.
    let scaled = number * scale * (1.0 + 2.0 * f64::EPSILON);
    let text = decimal(scaled.round() / scale, places as usize);
    let digits = text.trim_start_matches('-');
    let sign = &text[..text.len() - digits.len()];
    let (whole, fraction) = digits.split_at(digits.find('.').unwrap_or(digits.len()));
    format!(
        "{sign}{}{fraction}",
        count(whole.parse().unwrap_or_default())
    )
}

/// A duration in milliseconds, in a suitable unit and with three significant digits: `311 ms`,
/// `4.14 s`, `7.56 h`.
pub fn milliseconds(time: f64) -> String {
    let (value, unit) = match time.abs() {
        0.0 => (0.0, "ms"),
        ..1.0 => (time * 1e3, "µs"),
        ..1e3 => (time, "ms"),
        ..600e3 => (time / 1e3, "s"),
        ..7_200e3 => (time / 60e3, "min"),
        ..345_600e3 => (time / 3_600e3, "h"),
        _ => (time / 86_400e3, "days"),
    };
    let places = [100.0, 10.0, 1.0, 0.1, 0.01]
        .into_iter()
        .filter(|limit| value.abs() < *limit)
        .count();
    format!("{} {unit}", grouped(value, places as u32))
}

/// Bytes in a suitable unit, a power of 1,000.
pub fn bytes(number: u64) -> String {
    const UNITS: [&str; 4] = ["kB", "MB", "GB", "TB"];
    if number < 1000 {
        return counted(number, "byte");
    }
    let mut size = number as f64 / 1e3;
    let mut unit = 0;
    while size >= 999.95 && unit + 1 < UNITS.len() {
        size /= 1e3;
        unit += 1;
    }
    format!("{} {}", decimal(size, 1), UNITS[unit])
}

/// A share as a percentage with one decimal. Only 1 becomes 100%, and only 0 becomes 0%.
pub fn percent(share: f64) -> String {
    let tenths = (share * 1e3).round();
    let tenths = if share > 0.0 && share < 1.0 {
        tenths.clamp(1.0, 999.0)
    } else {
        tenths
    };
    format!("{}%", decimal(tenths / 10.0, 1))
}

/// A share as a whole percentage, without the sign. Only 1 becomes 100, and only 0 becomes 0.
pub fn whole_percent(share: f64) -> String {
    match share {
        share if share > 0.0 && share < 0.005 => "<1".to_owned(),
        share if (0.995..1.0).contains(&share) => ">99".to_owned(),
        share => format!("{:.0}", share * 100.0),
    }
}

/// A list in words: `a, b and c`.
pub fn list(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [rest @ .., last] => format!("{} and {last}", rest.join(", ")),
    }
}

/// The name of a node as the subject of a sentence: `edge-1`, but `node 12`, since `12 crashes`
/// would read as a count.
pub fn subject(name: &str) -> String {
    if name.parse::<u64>().is_ok() {
        format!("node {name}")
    } else {
        name.to_owned()
    }
}

/// A value with the ends of its interval, and the unit once: `311 [300–320] ms`.
pub fn with_interval(
    value: f64,
    ends: Option<(f64, f64)>,
    in_words: impl Fn(f64) -> String,
) -> String {
    let text = in_words(value);
    let Some((low, high)) = ends.map(|(low, high)| (in_words(low), in_words(high))) else {
        return text;
    };
    if low == text && high == text {
        return text;
    }
    // A dash would run into a minus sign.
    let to = if low.starts_with('-') { " to " } else { "–" };
    let unit = text
        .split_once(' ')
        .map_or(String::new(), |(_, unit)| format!(" {unit}"));
    match (
        text.strip_suffix(&unit),
        low.strip_suffix(&unit),
        high.strip_suffix(&unit),
    ) {
        (Some(text), Some(low), Some(high)) => format!("{text} [{low}{to}{high}]{unit}"),
        _ => format!("{text} [{low}{to}{high}]"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated() {
        let shown = [0, 999, 1000, 1_234_567].map(count);
        assert_eq!(shown, ["0", "999", "1,000", "1,234,567"]);
        assert_eq!(counted(1, "edge") + &counted(0, "edge"), "1 edge0 edges");
    }

    #[test]
    fn an_amount_has_six_significant_digits_and_all_whole_ones() {
        let shown = [43.0, -12.5, 1_234.567_89, 0.000_125, 12_345_678.9].map(amount);
        assert_eq!(shown, ["43", "-12.5", "1,234.57", "0.000125", "12,345,679"]);
    }

    #[test]
    fn no_dash_stands_beside_a_minus_sign() {
        assert_eq!(
            with_interval(-7.0, Some((-9.0, -5.0)), milliseconds),
            "-7 [-9 to -5] ms"
        );
    }

    #[test]
    fn units_fit_the_size() {
        let times = [0.0, 0.0005, 0.25, 12.34, 999.0, 61_000.0].map(milliseconds);
        assert_eq!(
            times,
            ["0 ms", "0.5 µs", "250 µs", "12.3 ms", "999 ms", "61 s"]
        );
        assert_eq!(
            [-0.0005, -18.92, -9_000.0].map(milliseconds),
            ["-0.5 µs", "-18.9 ms", "-9 s"]
        );
        let sizes = [1, 999, 1000, 999_999, 12_300_000_000].map(bytes);
        assert_eq!(sizes, ["1 byte", "999 bytes", "1 kB", "1 MB", "12.3 GB"]);
    }

    #[test]
    fn only_a_whole_share_is_100_percent_and_only_none_is_0() {
        let shown = [1.0, 0.999_99, 0.5, 0.000_01, 0.0].map(percent);
        assert_eq!(shown, ["100%", "99.9%", "50%", "0.1%", "0%"]);
        assert_eq!(
            [7.0 / 12.0, 3.0 / 12.0, 2.0 / 12.0].map(percent),
            ["58.3%", "25%", "16.7%"]
        );
    }

    #[test]
    fn decimals_have_no_trailing_zeros_and_zero_has_no_sign() {
        assert_eq!(
            [decimal(7.0, 6), decimal(0.5, 2), decimal(-0.000_000_1, 3)],
            ["7", "0.5", "0"]
        );
    }

    #[test]
    fn a_numbered_node_does_not_read_as_a_count() {
        assert_eq!(["12", "edge-1"].map(subject), ["node 12", "edge-1"]);
    }

    #[test]
    fn lists_end_with_and() {
        let items = ["a", "b", "c"].map(str::to_owned);
        assert_eq!(list(&items), "a, b and c");
        assert_eq!(list(&items[..1]), "a");
    }

    #[test]
    fn the_unit_of_an_interval_is_written_once_if_all_numbers_have_the_same() {
        assert_eq!(
            with_interval(311.0, Some((300.0, 320.0)), milliseconds),
            "311 [300–320] ms"
        );
        assert_eq!(
            with_interval(999.0, Some((900.0, 1_100.0)), milliseconds),
            "999 ms [900 ms–1.1 s]"
        );
        assert_eq!(with_interval(5.0, Some((5.0, 5.0)), milliseconds), "5 ms");
    }
}

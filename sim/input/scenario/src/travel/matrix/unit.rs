//! The unit that a matrix states in its title or in its corner, as in `Travel time (min)`.

use huddle_problem::diagnostic::quoted;

use crate::import::scanner::ParseError;
use crate::import::table::units::{self, Quantity, Unit};
use crate::import::table::{Cell, words};

const TIMES: [&str; 4] = ["time", "times", "duration", "durations"];
const LENGTHS: [&str; 5] = ["distance", "distances", "dist", "length", "lengths"];

/// The unit of plain numbers. The `title` is all text above the table.
pub fn stated(
    title: &str,
    corner: Option<&Cell>,
    quantity: Quantity,
) -> Result<Option<&'static Unit>, ParseError> {
    let mut labels = Vec::new();
    let mut at = 0;
    for line in title.split_inclusive(['\n', '\r']) {
        let is_filler = |it: char| it.is_whitespace() || ",;|\"#.:".contains(it);
        labels.push((at, line.trim_matches(is_filler)));
        at += line.len();
    }
    labels.extend(corner.map(|cell| (cell.at, &*cell.text)));

    let unit = labels.iter().find_map(|(_, it)| clear_unit(it, quantity));
    for (at, label) in labels {
        // After another word, a single letter counts as a unit, too.
        let at_end = units::split(&format!("in {label}"), quantity).map(|(_, unit)| unit);
        let doubt = units::doubt(label, quantity);
        let likely = at_end.or(doubt.as_ref().and_then(|doubt| doubt.likely));
        let problem = match (unit, likely) {
            (Some(unit), Some(other)) if unit != other => {
                format!(
                    "may mean `{}`, but the file also states `{}`",
                    other.name, unit.name
                )
            }
            (None, _) if at_end.is_some() || doubt.is_some() => {
                format!(
                    "may state a unit, but is no clear unit of {}",
                    noun(quantity)
                )
            }
            _ => continue,
        };
        let example = unit.or(likely).map_or(quantity.base(), |unit| unit.name);
        let hint = format!(
            "replace it by `{} ({example})` if the numbers are that; the units are {}",
            noun(quantity),
            quantity.listed()
        );
        return Err(ParseError::new(at, format!("{} {problem}", quoted(label))).with_hint(hint));
    }
    Ok(unit)
}

/// The unit in which a label ends, unless that may be chance, as in `Tours of 3 days`.
fn clear_unit(label: &str, quantity: Quantity) -> Option<&'static Unit> {
    let (stem, unit) = units::split(label, quantity)?;
    let (own, others) = match quantity {
        Quantity::Time => (&TIMES[..], &LENGTHS[..]),
        _ => (&LENGTHS[..], &TIMES[..]),
    };
    let is_announced = match &words::of(label)[..] {
        [.., word, _] => word == "in" || own.contains(&&**word) || label.ends_with([')', ']']),
        _ => true,
    };
    // `m` is metres in `distance (m)`, and `h` no time in `km/h`.
    let is_other = words::has_any(&stem, others) || units::split(&stem, Quantity::Length).is_some();
    (is_announced && !is_other).then_some(unit)
}

fn noun(quantity: Quantity) -> &'static str {
    match quantity {
        Quantity::Time => "time",
        _ => "distance",
    }
}

//! The key `network.latency`: sampled for each message, or fixed per link by an edge attribute or
//! by the distance of its ends. Shortcuts may have their own latency.

use std::collections::BTreeSet;
use std::fmt::Display;

use huddle_problem::model::{Edge, LinkId};
use huddle_problem::plan::Latency;
use huddle_problem::random::sample_distribution;

use super::distribution::{LEAST, RANDOM};
use super::duration::{self, DurationError};
use super::prelude::*;
use crate::import::table::words::is_missing;

/// The mean radius of the earth in kilometres (IUGG: (2a + b) / 3 of the GRS 80 ellipsoid).
const EARTH_RADIUS_KM: f64 = 6_371.008_8;

/// The valid values under the key.
pub const LATENCIES: Form = Form::Any(&[Form::Duration, LATENCY, ByAttribute::FORM]);

const ATTRIBUTE: Key = Form::Name("an edge attribute").named(
    "attribute",
    "the edge attribute that holds the latency: a duration, or a number in `unit`",
);

const LATENCY: Form = declare! {
    /// A latency that is sampled for every message, or that depends on the edge.
    ("network.latency") {
        "uniform" = RANDOM.keys[0],
        "normal" = RANDOM.keys[1],
        "log_normal" = RANDOM.keys[2],
        "exponential" = RANDOM.keys[3],
        "attribute" = ATTRIBUTE,
        /// for each edge from the great-circle distance of its ends
        "geographic" = Geographic::FORM.such_as(&["{latitude: Latitude, longitude: Longitude, per_km: 5us}"]),
    }
    Single;
};

section! {
    /// A latency from an attribute of each edge. Of several edges between two nodes, a message uses
    /// the fastest one in its direction, or else the fastest in the opposite direction.
    struct ByAttribute("network.latency.attribute") {
        attribute: String = ATTRIBUTE.required(),
        /// what the number 1 in the attribute stands for: a time unit, or a duration such as `5us`
        /// for a length in kilometres
        unit: Option<f64> = Any(&[Word(&duration::UNITS), Duration]) => read_unit,
        /// for edges without the attribute
        default: Option<Nanos> = Duration,
    }
}

section! {
    /// A latency proportional to the great-circle distance.
    struct Geographic("network.latency.geographic") {
        /// the attribute of nodes with their latitude in degrees
        latitude: String = NODE_ATTRIBUTE => |at| at.known_attribute(),
        /// the attribute of nodes with their longitude in degrees
        longitude: String = NODE_ATTRIBUTE => |at| at.known_attribute(),
        /// the latency per kilometre
        per_km: Nanos = Duration.required().such_as(&["5us"]),
        least: Nanos = LEAST,
        /// for links with an end that has no position
        default: Option<Nanos> = Duration,
    }
}

const NODE_ATTRIBUTE: Key = Form::Name("a node attribute").required();

/// Reads the key. Shortcuts may have a latency of their own.
pub fn read(at: &Cursor, shortcuts: Option<Distribution>) -> Option<Latency> {
    if at.has("attribute") {
        return from_attribute(at, shortcuts);
    }
    if at.is_mapping()
        && let ("geographic", at) = at.choice(LATENCY.section())?
    {
        return from_distance(&at, shortcuts);
    }
    Distribution::read(at).map(Latency::Sampled)
}

/// Reads `unit`, in nanoseconds. It is not rounded, since it is multiplied: `3.3ns` per metre.
fn read_unit(at: &Cursor) -> Option<f64> {
    let text = at.text()?;
    if text.starts_with(char::is_alphabetic) {
        return duration::nanos_of(at.word()?);
    }
    match duration::parse_unrounded(text) {
        Ok(nanos) if nanos > 0.0 && nanos.is_finite() => Some(nanos),
        Ok(_) => at.mismatch_with("a positive duration"),
        Err(error) => at.fail(error, None),
    }
}

fn from_attribute(at: &Cursor, shortcuts: Option<Distribution>) -> Option<Latency> {
    let ByAttribute {
        attribute,
        unit,
        default,
    } = at.strictly(ByAttribute::read)?;
    let name = quoted(&attribute);
    let has_shortcuts =
        |it: &Container| (0..it.directed_links() as LinkId).any(|link| it.is_shortcut(link));
    let overlay = at
        .sibling("overlay")
        .filter(|_| at.container().is_none_or(has_shortcuts));
    if let (Some(overlay), None, None) = (overlay, shortcuts, default) {
        let hint = "give `overlay` a `latency`, or `network.latency` a `default`";
        return overlay.fail(format!("shortcuts have no attribute {name}"), hint);
    }
    let container = at.container()?;
    let at = at.get("attribute")?;
    let known: BTreeSet<&String> = container
        .edges()
        .iter()
        .flat_map(|edge| edge.attributes.keys())
        .collect();
    at.find(
        "no edge has the attribute",
        &attribute,
        known.iter().map(|name| name.as_str()),
    )?;
    // For each link the fastest edge that leads its way, or else the fastest that only leads back,
    // which the flag tells.
    let mut fastest: Vec<Option<(bool, Nanos)>> = vec![None; container.directed_links()];
    let mut unusable = Vec::new();
    for edge in container.edges() {
        let nanos = edge
            .attributes
            .get(&attribute)
            .map(|value| as_duration(value, unit));
        let nanos = nanos
            .transpose()
            .map_err(|why| unusable.push(("edge", [edge.from, edge.to], why)));
        for (from, to, leads_back) in [
            (edge.from, edge.to, false),
            (edge.to, edge.from, edge.directed),
        ] {
            if let (Some(link), Some(nanos)) = (
                container.link(from, to),
                nanos.unwrap_or_default().or(default),
            ) {
                let known = &mut fastest[link as usize];
                *known = known.iter().copied().chain([(leads_back, nanos)]).min();
            }
        }
    }
    refuse_unusable(&at, &unusable)?;
    let lacking = format!("has no {name}, and there is no `default`");
    per_link(&at, shortcuts, &lacking, |link| {
        fastest[link as usize].map(|(_, nanos)| nanos).or(default)
    })
}

/// The latency of each edge, if the valid key at `at` takes it from an attribute. A message takes
/// the fastest of parallel edges, but a path can take any.
pub fn of_edges(at: &Cursor) -> Option<impl Fn(&Edge) -> Option<Nanos> + use<>> {
    let key = ByAttribute::read(Some(at).filter(|at| at.has("attribute"))?)?;
    Some(
        move |edge: &Edge| match edge.attributes.get(&key.attribute) {
            Some(value) => as_duration(value, key.unit).ok(),
            None => key.default,
        },
    )
}

/// Refuses edges and shortcuts without a usable latency, each given with its ends and the reason.
/// One diagnostic names the first and counts the others.
fn refuse_unusable(at: &Cursor, unusable: &[(&str, [ContainerId; 2], impl Display)]) -> Option<()> {
    let (Some(container), [(kind, ends, why), others @ ..]) = (at.container(), unusable) else {
        return Some(());
    };
    let [from, to] = ends.map(|node| quoted(container.name(node)));
    let others = match others.len() {
        0 => String::new(),
        1 => " (and so does 1 other)".to_owned(),
        others => format!(" (and so do {others} others)"),
    };
    at.fail(format!("the {kind} {from} - {to} {why}{others}"), None)
}

/// A number, also if a graph file has it as text.
fn number(value: &Value) -> Option<f64> {
    value.number().or_else(|| {
        value
            .as_text()?
            .trim()
            .parse()
            .ok()
            .filter(|number: &f64| number.is_finite())
    })
}

/// Why an edge attribute is not a latency. The message follows the name of the edge.
#[derive(Debug, thiserror::Error)]
enum LatencyError {
    #[error("has an invalid latency: {0}")]
    Duration(#[from] DurationError),
    #[error("has the latency {0}, which is out of range")]
    OutOfRange(Value),
    #[error("has the latency {0} without a unit: set `unit`")]
    MissingUnit(Value),
    #[error("has the latency {0}, which is not a duration")]
    WrongType(Value),
}

fn as_duration(value: &Value, unit: Option<f64>) -> Result<Nanos, LatencyError> {
    match (value, number(value), unit) {
        (Value::Text(text), None, _) => Ok(duration::parse(text)?),
        (_, Some(number), Some(unit)) => {
            duration::in_nanos(number * unit).ok_or_else(|| LatencyError::OutOfRange(value.clone()))
        }
        (_, Some(_), None) => Err(LatencyError::MissingUnit(value.clone())),
        _ => Err(LatencyError::WrongType(value.clone())),
    }
}

fn from_distance(at: &Cursor, shortcuts: Option<Distribution>) -> Option<Latency> {
    let Geographic {
        latitude,
        longitude,
        per_km,
        least,
        default,
    } = Geographic::read(at)?;
    if duration::in_nanos(distance_km((0.0, 0.0), (0.0, 180.0)) * per_km as f64).is_none() {
        let message = "a message to the other side of the globe would take more than 100 years";
        return at
            .get("per_km")?
            .fail(message, "light in a fibre takes about `5us`");
    }
    let container = at.container()?;
    for (key, attribute, most, hint) in [
        (
            "latitude",
            &latitude,
            90.0,
            "a latitude is in degrees, from -90 to 90",
        ),
        (
            "longitude",
            &longitude,
            f64::MAX,
            "a longitude is in degrees, such as 13.4",
        ),
    ] {
        let is_empty = |value: &Value| value.as_text().is_some_and(|text| is_missing(text.trim()));
        let fits = |value: &Value| {
            is_empty(value) || number(value).is_some_and(|degrees| degrees.abs() <= most)
        };
        if let Some((node, value)) = container.values(attribute).find(|(_, value)| !fits(value)) {
            let message = format!(
                "node {} has the {key} {value}",
                quoted(container.name(node))
            );
            return at.get(key).as_ref().unwrap_or(at).fail(message, hint);
        }
    }
    let position = |link: LinkId| {
        let degrees = |name: &str| number(container.attribute(container.target(link), name)?);
        degrees(&latitude).zip(degrees(&longitude))
    };
    per_link(
        at,
        shortcuts,
        "has an end without a position, and there is no `default`",
        |link| {
            let distance = position(container.reverse(link))
                .zip(position(link))
                .map(|(from, to)| distance_km(from, to));
            distance
                .map(|km| ((km * per_km as f64).round() as Nanos).max(least))
                .or(default)
        },
    )
}

/// One latency per link; `lacking` says what is wrong with a link that has none. Shortcuts with
/// their own latency get its median.
fn per_link(
    at: &Cursor,
    shortcuts: Option<Distribution>,
    lacking: &str,
    latency: impl Fn(LinkId) -> Option<Nanos>,
) -> Option<Latency> {
    let container = at.container()?;
    let median = shortcuts.map(|latency| sample_distribution(&latency, 1 << 63));
    let mut latencies = Vec::new();
    let mut unusable = Vec::new();
    for link in 0..container.directed_links() as LinkId {
        let (kind, own) = if container.is_shortcut(link) {
            ("shortcut", median)
        } else {
            ("edge", None)
        };
        let ends = [container.reverse(link), link].map(|link| container.target(link));
        match own.or_else(|| latency(link)) {
            Some(nanos) => latencies.push(nanos),
            // Each pair of nodes is seen from both ends, but reported once.
            None => unusable.extend(ends.is_sorted().then_some((kind, ends, lacking))),
        }
    }
    refuse_unusable(at, &unusable).map(|()| Latency::PerLink(latencies.into()))
}

/// Great-circle distance of two positions in degrees, by the haversine formula; `libm` gives the
/// same bits on every machine.
fn distance_km(from: (f64, f64), to: (f64, f64)) -> f64 {
    let [from_latitude, to_latitude] = [from.0, to.0].map(f64::to_radians);
    let north = to_latitude - from_latitude;
    let east = (to.1 - from.1).to_radians();
    let sin_north = libm::sin(north / 2.0);
    let sin_east = libm::sin(east / 2.0);
    let chord = sin_north * sin_north
        + libm::cos(from_latitude) * libm::cos(to_latitude) * sin_east * sin_east;
    2.0 * EARTH_RADIUS_KM * libm::asin(libm::sqrt(chord.clamp(0.0, 1.0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quarter_of_the_equator_is_ten_thousand_kilometres_long() {
        assert!((distance_km((0.0, 0.0), (0.0, 90.0)) - 10_007.5).abs() < 0.1);
        assert!((distance_km((0.0, 179.0), (0.0, -179.0)) - 222.4).abs() < 0.1);
        assert_eq!(distance_km((52.5, 13.4), (52.5, 13.4)), 0.0);
    }
}

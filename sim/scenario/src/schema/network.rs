//! The section `network`: how long messages take, how they are lost or delayed, and how nodes
//! detect that a neighbour is gone.

use std::collections::{BTreeMap, HashSet};

use huddle_problem::model::{Composition, Condition, LinkId};
use huddle_problem::plan::faults::{Detector, Impairment, LinkImpairment, Reordering};
use huddle_problem::plan::{Latency, Network};

use super::latency::{self, LATENCIES};
use super::lookup::{Built, NODES, read_nodes};
use super::prelude::*;
use crate::generate::{self, MAX_SHORTCUTS};

/// The section.
pub const NETWORK: Reader<Impairment> = reader! {
    /// How messages travel.
    Impairment("network") {
        /// how long a message takes; the live runtime delays messages only where it is given
        "latency" = LATENCIES.or("1ms")
            .such_as(&["{uniform: [1ms, 10ms]}", "{attribute: delay, unit: ms, default: 5ms}"]),
        /// shortcuts beside the edges
        "overlay" = Shortcuts::FORM.such_as(&["{topology: random_regular, degree: 2}"]),
        /// how long a node takes for a message
        "processing" = Distribution::FORM.or("0ms"),
        /// the chance that a message is lost
        loss = LOSS.or("0"),
        /// the chance that a message arrives twice
        duplication = SHARE.or("0"),
        /// messages that are held back
        reordering = Reordering::FORM,
        /// the bytes per second of every directed link, for which messages queue; unlimited by
        /// default
        bandwidth = BANDWIDTH.such_as(&["100kB/s"]) => read_bandwidth,
        /// links with settings of their own; where several entries are about one, the last one
        /// counts
        links = List(&LINKS.form, 0) => read_links,
        /// how nodes detect that a neighbour is gone
        "detector" = Detector::FORM,
    }
};

/// Units of bandwidth and their bytes per second; longer names first, so that `B/s` does not match
/// `kB/s`.
const BANDWIDTHS: [(&str, f64); 4] = [("GB/s", 1e9), ("MB/s", 1e6), ("kB/s", 1e3), ("B/s", 1.0)];

/// A chance of loss; some messages must get through.
const LOSS: Form = Form::Number(0.0, 0.99);

/// A share or a chance.
const SHARE: Form = Form::Number(0.0, 1.0);

/// Bytes per second.
const BANDWIDTH: Form = Form::Pattern(
    r"^\s*\+?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?\s*(B|kB|MB|GB)/s$",
    "bytes per second with a unit, such as `100kB/s`: B/s, kB/s, MB/s or GB/s",
);

const LINKS: Reader<LinkImpairment> = reader! {
    /// Links with settings of their own: all from some nodes to some others, in this direction.
    LinkImpairment("network.links") {
        /// where they start
        "from" = NODES.required().such_as(&["{site: factory}"]),
        /// where they end
        "to" = NODES.required().such_as(&["{site: cloud}"]),
        /// how long a message takes on them
        latency = Distribution::FORM,
        /// the chance that a message on them is lost
        loss = LOSS,
        /// the bytes per second of each
        bandwidth = BANDWIDTH => read_bandwidth,
    }
};

section! {
    /// Messages that are held back, so that later ones overtake them.
    Reordering("network.reordering") {
        /// the share of messages that are held back
        share = SHARE.required().such_as(&["0.1"]),
        /// how long they are held back
        delay = Distribution::FORM.required().such_as(&["{uniform: [0ms, 20ms]}"]),
    }
}

section! {
    /// How nodes detect that a neighbour is gone, while events are still to come; computed from the
    /// network by default.
    Detector("network.detector") {
        /// the time between two probes of a neighbour
        interval = DurationFrom("1ms").such_as(&["100ms"]),
        /// the silence after which a neighbour counts as lost; at least two intervals
        lost_after = DurationFrom("2ms").such_as(&["500ms"]),
    }
}

section! {
    /// Shortcuts: drawn links that carry gossip beside the container's edges, inside each of its
    /// components, so that news needs few hops on graphs of large diameter. They are no edges:
    /// validators do not count them.
    struct Shortcuts("network.overlay") {
        /// the kind of graph that they form
        topology: &'static str = Word(&["random_regular"]).or("random_regular"),
        /// how many shortcuts each node has; those that coincide with an edge or with each other
        /// are one link
        degree: u32 = Whole(0, MAX_SHORTCUTS as i128).required().such_as(&["2"]),
        /// their seed; by default `container.seed`, or else `run.seed`
        seed: Option<u64> = u64::FORM,
        /// how long a message takes on a shortcut; by default as `network.latency` says, where that
        /// needs no edge
        latency: Option<Distribution> = Distribution::FORM,
    }
}

/// Adds the shortcuts of a scenario to its container, drawn from their own seed or else from the
/// container's.
pub fn lay_shortcuts(scenario: &Cursor, built: Built) -> Built {
    let pairs = scenario.optional("network", |network| {
        let at = network.get("overlay")?;
        let Shortcuts { degree, seed, .. } = Shortcuts::read(&at)?;
        let count = built.container.len() as u64 * u64::from(degree) / 2;
        let most = at.context.limits.edges;
        if count > most {
            return at.fail(
                format!("{count} shortcuts are too many; at most {most} are drawn"),
                None,
            );
        }
        Some(generate::shortcuts(
            &built.container,
            degree,
            seed.unwrap_or(built.seed),
        ))
    });
    let Some(pairs) = pairs else { return built };
    Built {
        container: built.container.with_shortcuts(pairs),
        ..built
    }
}

/// Reads the section; the shortcuts have been laid before. Nodes find out by the detector that a
/// neighbour is gone.
pub fn read(at: &Cursor) -> Option<(Network, Detector)> {
    let impairment = (NETWORK.read)(at)?;
    let shortcuts = at
        .optional("overlay", Shortcuts::read)
        .and_then(|shortcuts| shortcuts.latency);
    let latency = match (
        at.field_by("latency", |at| latency::read(at, shortcuts))?,
        shortcuts.zip(at.container()),
    ) {
        // Latencies per link already include constant ones of shortcuts.
        (edges @ Latency::PerLink(_), Some((Distribution::Constant(_), _))) | (edges, None) => {
            edges
        }
        (edges, Some((shortcuts, container))) => {
            let is_shortcut = links(container)
                .map(|link| container.is_shortcut(link))
                .collect();
            Latency::Overlaid {
                edges: Box::new(edges),
                shortcuts,
                is_shortcut,
            }
        }
    };
    let network = Network {
        latency,
        processing: at.field("processing")?,
        injected: at.has("latency"),
        impairment,
    };
    Some((network, at.field_by("detector", read_detector)?))
}

fn links(container: &Container) -> std::ops::Range<LinkId> {
    0..container.directed_links() as LinkId
}

/// Whether a condition limits the latency between container nodes.
pub fn is_near(condition: &Condition) -> bool {
    matches!(condition, Condition::Composition(condition) if matches!(condition.composition, Composition::Near(_)))
}

/// Refuses latencies without a largest value, if a condition needs one.
pub fn check_latencies(at: &Cursor, network: &Network, conditions: &[Condition]) -> Option<()> {
    let container = at.container().filter(|_| conditions.iter().any(is_near))?;
    links(container)
        .find(|link| !container.is_shortcut(*link) && network.max_latency(*link).is_none())?;
    let message = "an edge of the request limits the latency, but here it has no largest value";
    at.fail(message, "such as `5ms` or `{uniform: [1ms, 10ms]}`")
}

/// The bytes per second of a text such as `100kB/s`; `None` if it is no bandwidth.
pub fn parse_bandwidth(text: &str) -> Option<f64> {
    BANDWIDTHS.iter().find_map(|(unit, bytes)| {
        Some(text.strip_suffix(unit)?.trim().parse::<f64>().ok()? * bytes)
    })
}

fn read_bandwidth(at: &Cursor) -> Option<u64> {
    let bytes = parse_bandwidth(at.text()?);
    bytes
        .filter(|bytes| (1.0..1e18).contains(bytes))
        .map(|bytes| bytes as u64)
        .or_else(|| at.unfit())
}

/// Directed links that differ, by the position of the link.
fn read_links(at: &Cursor) -> Option<BTreeMap<LinkId, LinkImpairment>> {
    let mut links = BTreeMap::new();
    for entry in at.list()? {
        let Some(differs) = (LINKS.read)(&entry) else {
            continue;
        };
        let ends = ["from", "to"].map(|key| entry.required(key, read_nodes));
        let ([Some(from), Some(to)], Some(container)) = (ends, at.container()) else {
            continue;
        };
        if let ([from], [to]) = (&from[..], &to[..]) {
            entry.link((*from, *to))?;
        }
        let to = HashSet::<ContainerId>::from_iter(to);
        let found = from.iter().flat_map(|from| container.links(*from));
        let found = found
            .filter(|link| to.contains(&container.target(*link)))
            .collect_vec();
        if found.is_empty() && !from.is_empty() && !to.is_empty() {
            entry.refuse(
                "there is no link from any of these nodes to any of those",
                None,
            );
        }
        links.extend(found.into_iter().map(|link| (link, differs)));
    }
    Some(links)
}

fn read_detector(at: &Cursor) -> Option<Detector> {
    let detector = Detector::read(at)?;
    if detector
        .interval
        .is_some_and(|interval| detector.lost_after < Some(2 * interval))
        && at.has("lost_after")
    {
        let message = "`lost_after` is below two times `interval`: neighbours would be lost \
                       between two probes";
        return at.get("lost_after")?.fail(message, None);
    }
    Some(detector)
}

//! The section `network`: how long messages take, how they are lost or delayed, and how nodes
//! detect that a neighbour is gone.

use std::collections::{BTreeMap, HashSet};

use huddle_problem::model::LinkId;
use huddle_problem::model::route::Place;
use huddle_problem::plan::faults::{
    Burst, Channel, Detector, Fading, Impairment, LinkImpairment, Reordering,
};
use huddle_problem::plan::{Latency, Nanos, Network, SECOND, Transport};

use super::latency::{self, LATENCIES};
use super::lookup::{BuiltContainer, NODES, read_nodes};
use super::prelude::*;
use crate::generate::{self, MAX_SHORTCUTS};

/// The section.
pub const NETWORK: Reader<Impairment> = reader! {
    /// How messages travel.
    Impairment("network") {
        /// the one-way latency; the live runtime adds it only if it is set explicitly, and rounds
        /// it up to a millisecond
        "latency" = LATENCIES.or("1ms")
            .such_as(&["{uniform: [1ms, 10ms]}", "{attribute: delay, unit: ms, default: 5ms}"]),
        /// an overlay network of additional gossip links
        "overlay" = Shortcuts::FORM.such_as(&["{topology: random_regular, degree: 2}"]),
        /// the processing time per message
        "processing" = Distribution::FORM.or("0ms"),
        /// the probability that a message is lost
        loss = LOSS.or("0"),
        /// losses in bursts; `loss` then applies between them
        burst = WrittenBurst::FORM
            .such_as(&["{mean_loss: 0.3, length: 5}", "{enter: 0.05, leave: 0.25}"]) => read_burst,
        /// losses that grow with the distance between the `x`, `y` and `z` of two nodes, besides
        /// all others
        fading = Fading::FORM.such_as(&["{range: 300, path_loss: 3}"]),
        /// the probability that a message is duplicated
        duplication = SHARE.or("0"),
        /// random extra delays, which reorder messages
        reordering = Reordering::FORM,
        /// the bandwidth of every directed link, for which messages queue; unlimited by
        /// default
        bandwidth = BANDWIDTH.such_as(&["100kB/s"]) => read_bandwidth,
        /// in a mission, one radio channel that all robots share, in place of a bandwidth for each
        /// link; `{}` is 802.11b at 1 Mbit/s
        channel = Any(&[WrittenChannel::FORM, Word(&["none"])]).or("none")
            .such_as(&["{}", "{rate: 690B/s, overhead: 13}"]) => read_channel,
        /// per-link overrides; if several entries match a link, the last one wins
        links = List(&LINKS.form, 0) => read_links,
        /// `raw`: a lost message stays lost, and nobody notices a failure; `reliable`:
        /// acknowledgements, retransmission and heartbeats. By default `reliable` if there is loss,
        /// duplication or `events`, and otherwise `raw`; a mission is always `raw`
        "transport" = Transport::FORM,
        /// the time until a reliable transport first retransmits a message; by default a long
        /// round trip
        "retransmit_after" = DurationFrom("1ms").such_as(&["20ms"]),
        /// the failure detector of a reliable transport
        "detector" = Detector::FORM,
        ..Impairment::default()
    }
};

words!(Transport { Raw, Reliable });

/// Units of bandwidth and their bytes per second; longer names first, so that `B/s` does not match
/// `kB/s`.
const BANDWIDTHS: [(&str, f64); 4] = [("GB/s", 1e9), ("MB/s", 1e6), ("kB/s", 1e3), ("B/s", 1.0)];

/// The longest slot of a channel. A back-off then stays far below the longest time of a run.
const MAX_SLOT: Nanos = 3_600 * SECOND;

/// A loss probability; some messages must get through.
const LOSS: Form = Form::Number(0.0, 0.99);

/// A fraction or a probability.
const SHARE: Form = Form::Number(0.0, 1.0);

/// Bytes per second.
const BANDWIDTH: Form = Form::Quantity(
    r"^\s*\+?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?\s*(B|kB|MB|GB)/s$",
    "at least 1 byte per second, with a unit, such as `100kB/s`: B/s, kB/s, MB/s or GB/s",
);

const LINKS: Reader<LinkImpairment> = reader! {
    /// Overrides for all directed links from one set of nodes to another.
    LinkImpairment("network.links") {
        /// the source nodes
        "from" = NODES.required().such_as(&["{site: factory}"]),
        /// the target nodes
        "to" = NODES.required().such_as(&["{site: cloud}"]),
        /// their latency
        latency = Distribution::FORM,
        /// their loss probability
        loss = LOSS,
        /// the bandwidth of each
        bandwidth = BANDWIDTH => read_bandwidth,
    }
};

section! {
    /// Losses in bursts (the Gilbert-Elliott model). Each directed link is in a burst or not, and can
    /// change that with each message.
    struct WrittenBurst("network.burst") {
        /// the share of all messages that bursts lose; at most `length` / (`length` + 1)
        mean_loss: Option<f64> = LOSS.such_as(&["0.3"]),
        /// the mean number of messages that one burst loses
        length: Option<f64> = Number(1.0, 100.0).such_as(&["5"]),
        /// in place of these two: the probability that a burst begins
        enter: Option<f64> = SHARE.such_as(&["0.05"]),
        /// the probability that it ends; it lasts 1 / `leave` messages on average
        leave: Option<f64> = Number(0.01, 1.0).such_as(&["0.25"]),
        /// the probability that a message in such a burst is lost
        loss: f64 = SHARE.or("1"),
    }
    One(&["mean_loss", "enter"]);
    With("mean_loss", &["length"]);
    With("length", &["mean_loss"]);
    With("enter", &["leave"]);
    With("leave", &["enter"]);
    Without("mean_loss", &["loss"]);
}

section! {
    /// A radio channel that the robots of a mission share. They listen before they send (CSMA/CA), and
    /// frames that overlap at a receiver collide.
    struct WrittenChannel("network.channel") {
        /// the bytes per second on the air
        rate: u64 = BANDWIDTH.or("125kB/s") => read_bandwidth,
        /// the bytes that a frame adds to its message, for preamble and headers
        overhead: u32 = Integer(0, 1_000_000).or("88"),
        /// the unit of back-offs, at most an hour; by default the time of 2.5 bytes
        slot: Option<Nanos> = DurationFrom("1ns").such_as(&["20us"]),
    }
}

section! {
    /// Rayleigh fading: over the distance d, a message is lost with the probability
    /// 1 − exp(−(d / `range`) ^ `path_loss`).
    Fading("network.fading") {
        /// the distance at which 37% of the messages arrive
        range = Number(1e-9, 1e12).required().such_as(&["300"]),
        /// the path-loss exponent: 2 in free space, and up to 6 indoors
        path_loss = Number(1.0, 100.0).or("2"),
    }
}

section! {
    /// Extra delays that let later messages overtake earlier ones.
    Reordering("network.reordering") {
        /// the fraction of messages that are delayed
        share = SHARE.required().such_as(&["0.1"]),
        /// the extra delay
        delay = Distribution::FORM.required().such_as(&["{uniform: [0ms, 20ms]}"]),
    }
}

section! {
    /// The failure detector. Defaults are derived from the container and the network.
    Detector("network.detector") {
        /// the time between two heartbeats to a neighbour
        interval = DurationFrom("1ms").such_as(&["100ms"]),
        /// the timeout after which a neighbour is considered down; at least two intervals. It
        /// doubles for a neighbour that turns out not to have crashed
        lost_after = DurationFrom("2ms").such_as(&["500ms"]),
    }
}

section! {
    /// An overlay of random links (shortcuts) that carry gossip within each connected component, to
    /// reduce its diameter. They are not edges: validators do not count them.
    struct Shortcuts("network.overlay") {
        /// the topology of the overlay
        topology: &'static str = Word(&["random_regular"]).or("random_regular"),
        /// the number of shortcuts per node; those that coincide with an edge or with each other
        /// are merged
        degree: u32 = Integer(0, MAX_SHORTCUTS as i128).required().such_as(&["2"]),
        /// their seed; by default `container.seed`, or else `run.seed`
        seed: Option<u64> = u64::FORM,
        /// the latency of shortcuts; by default `network.latency`, unless that is an edge attribute
        latency: Option<Distribution> = Distribution::FORM,
    }
}

/// Adds the shortcuts of a scenario to its container, sampled from their own seed or else from the
/// container's.
pub fn add_shortcuts(scenario: &Cursor, built: BuiltContainer) -> BuiltContainer {
    let pairs = scenario.optional("network", |network| {
        let at = network.get("overlay")?;
        let Shortcuts { degree, seed, .. } = Shortcuts::read(&at)?;
        let count = built.container.len() as u64 * u64::from(degree) / 2;
        let most = at.context.limits.edges;
        if count > most {
            return at.fail(
                format!("too many shortcuts: {count}, the limit is {most}"),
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
    BuiltContainer {
        container: built.container.with_shortcuts(pairs),
        ..built
    }
}

/// Reads the section; the shortcuts have been laid before. Nodes find out by the detector that a
/// neighbour is gone.
pub fn read(at: &Cursor) -> Option<(Network, Detector)> {
    let mut impairment = (NETWORK.read)(at)?;
    if impairment.channel.is_some() && impairment.min_bandwidth().is_some() {
        at.get("channel")?.on_key().refuse(
            "a shared `channel` cannot be combined with a `bandwidth` of links",
            "remove each `bandwidth`; the channel has one `rate` for all robots",
        );
    }
    if let Some((fading, key)) = impairment.fading.zip(at.get("fading")) {
        impairment.fading_losses = fading_losses(&key, fading).unwrap_or_default();
    }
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
        transport: at.field("transport")?,
        retransmit_after: at.field("retransmit_after")?,
    };
    Some((network, at.field_by("detector", read_detector)?))
}

fn read_burst(at: &Cursor) -> Option<Burst> {
    let written = WrittenBurst::read(at)?;
    let Some((mean_loss, length)) = written.mean_loss.zip(written.length) else {
        return Some(Burst {
            enter: written.enter?,
            leave: written.leave?,
            loss: written.loss,
        });
    };
    // The chain is in a burst for a share of enter / (enter + leave).
    let shortest = mean_loss / (1.0 - mean_loss);
    // Exactly at the limit, as with 0.9 and 9, rounding must not refuse it.
    if shortest > length * (1.0 + 1e-12) {
        let message = format!(
            "bursts of this length cannot lose {mean_loss} of all messages, since at least one \
             message passes between two of them"
        );
        let fitting = (shortest * 100.0 - 1e-9).ceil() / 100.0;
        let hint = format!("use a `length` of at least {fitting}");
        return at.get("length")?.fail(message, hint.as_str());
    }
    Some(Burst {
        enter: (shortest / length).min(1.0),
        leave: 1.0 / length,
        loss: 1.0,
    })
}

/// The inner `None` stands for `none`.
fn read_channel(at: &Cursor) -> Option<Option<Channel>> {
    // Elsewhere, nothing counts as an empty mapping. Here, that would turn on what was meant to be off.
    if at.is_null() {
        return at.fail(
            "an empty `channel` is ambiguous",
            "write `none` for no shared channel, or `{}` for the default one",
        );
    }
    if !at.is_mapping() {
        return match at.node.text() {
            Some("none") => Some(None),
            _ => at.mismatch(),
        };
    }
    let WrittenChannel {
        rate,
        overhead,
        slot,
    } = WrittenChannel::read(at)?;
    if slot.is_some_and(|slot| slot > MAX_SLOT) {
        return at.get("slot")?.fail("a slot lasts at most an hour", None);
    }
    Some(Some(Channel {
        rate,
        overhead,
        slot: slot.unwrap_or((5 * SECOND).div_ceil(2 * rate)),
    }))
}

/// What fading loses on each directed link.
fn fading_losses(at: &Cursor, fading: Fading) -> Option<Vec<f64>> {
    let container = at.container()?;
    let mut places = Vec::new();
    for node in container.nodes() {
        let Some(place) = Place::of(container.attributes_of(node)) else {
            let name = quoted(container.name(node));
            let message = format!("fading needs the position of every node, but {name} has none");
            return at.on_key().fail(message, "give it the numbers `x` and `y`");
        };
        places.push(place);
    }
    let loss = |link| {
        let [from, to] =
            [container.reverse(link), link].map(|it| places[container.target(it).index()]);
        fading.loss(from.distance(to))
    };
    Some(links(container).map(loss).collect())
}

fn links(container: &Container) -> std::ops::Range<LinkId> {
    0..container.directed_links() as LinkId
}

/// The bytes per second of a text such as `100kB/s`; `None` if it is no bandwidth.
pub fn parse_bandwidth(text: &str) -> Option<f64> {
    BANDWIDTHS.iter().find_map(|(unit, bytes)| {
        Some(text.strip_suffix(unit)?.trim().parse::<f64>().ok()? * bytes)
    })
}

fn read_bandwidth(at: &Cursor) -> Option<u64> {
    match parse_bandwidth(at.text()?) {
        Some(bytes @ 1.0..1e18) => Some(bytes as u64),
        Some(1e18..) => at.mismatch_with("less than `1e9GB/s`"),
        _ => at.mismatch(),
    }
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
                "no link leads from a node in `from` to a node in `to`",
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
        let message = "`lost_after` must be at least twice `interval`, or neighbours would time \
                       out between two probes";
        return at.get("lost_after")?.fail(message, None);
    }
    Some(detector)
}

//! The section `clusters`: cluster heads, and the handover policy of entities.

use huddle_mobility::mobility::{ClusterHeads, ElectionPolicy, HandoverPolicy, Mobility, Signal};
use huddle_problem::workload::Workload;

use super::entities::{self, Plane};
use huddle_scenario::schema::lookup::{NODE_LIST, read_listed};
use huddle_scenario::schema::prelude::*;

const METRES: Form = Form::Quantity(
    r"^[0-9]+(\.[0-9]+)?\s*(m|km)$",
    "a length, such as `400 m` or `1.5 km`",
);

const LENGTH_OR_LOSS: Form = Form::Quantity(
    r"^[0-9]+(\.[0-9]+)?\s*(m|km|dB)$",
    "a length or a number of dB, such as `200 m` or `3 dB`",
);

/// The section, read as a handover policy.
pub const CLUSTERS: Reader<HandoverPolicy> = reader! {
    /// Nodes form clusters around cluster heads. Each entity is attached to one cluster head.
    HandoverPolicy("clusters") {
        /// the cluster heads; every other node joins the nearest one. By default, they are elected
        "leaders" = Any(&[Word(&["all"]), NODE_LIST]).such_as(&["[west, east]"]),
        /// the maximum distance of a node from an elected cluster head, in hops
        "hops" = Integer(1, 32).or("2"),
        /// an attribute; nodes with higher values are elected first
        "prefer" = Name("an attribute").such_as(&["cpu"]),
        /// how entities compare nodes: by distance, or by path loss with this exponent
        signal = SignalModel::FORM.or("distance").such_as(&["{path_loss: 3.76}"])
            => |at| SignalModel::read(at).map(|model| model.0),
        /// the radio range between entities and nodes; unlimited by default
        range = METRES.such_as(&["2 km"]) => quantity,
        /// the radio range between entities; one that is out of range of all nodes attaches to the
        /// cluster head of an entity within this range
        relay = METRES.such_as(&["200 m"]) => quantity,
        /// the margin by which another cluster must be better for a handover: a length for
        /// `distance`, otherwise dB
        hysteresis = LENGTH_OR_LOSS.or("0 m").such_as(&["3 dB"]) => quantity,
        /// how long it must be better before the handover
        time_to_trigger = Duration.or("0ms").such_as(&["256ms"]),
        /// the minimum time between handovers, unless the cluster head is lost
        rest = Duration.or("0ms"),
        /// whether running jobs migrate at a handover
        "jobs" = Word(&["stay", "follow"]).or("stay"),
        /// metres per unit of the attributes `x` and `y`
        "scale" = Number(1e-3, 1e9).or("1"),
    }
    Without("leaders", &["hops", "prefer"]);
};

/// A [`Signal`] as a scenario has it.
struct SignalModel(Signal);

choice! {
    /// The signal model. All nodes transmit with the same power.
    SignalModel("clusters.signal") or Form::Word(&["distance"]) => |at| at.word().map(|_| SignalModel(Signal::Distance));
    /// the path loss exponent: 2 in free space, 3 to 4 in cities
    "path_loss" = Number(0.1, 20.0).required().such_as(&["3.76"]) => |at| at.number().map(Signal::PathLoss).map(SignalModel),
}

/// Reads the section `entities`, and the clusters that they move among. Trajectories are cut at the
/// limit on the time of the run.
pub fn read(
    entities: &Cursor,
    limit: Option<Nanos>,
    workload: Option<&mut Workload>,
) -> Option<Mobility> {
    let at = entities.sibling("clusters")?;
    let mut handover = (CLUSTERS.read)(&at)?;
    if !at.has("range") {
        handover.range = f64::INFINITY;
        if at.has("relay") {
            at.context.warn(
                "`clusters.relay` has no effect without `range`: all nodes are in range".to_owned(),
            );
        }
    }
    check_hysteresis(&at, &handover);
    let preference = ElectionPolicy {
        hops: at.field::<u32>("hops")? as u8,
        attribute: at.optional("prefer", Cursor::known_attribute),
    };
    if let (Some(name), Some(prefer), Some(container)) =
        (&preference.attribute, at.get("prefer"), at.container())
        && let Some((_, value)) = container
            .values(name)
            .find(|(_, value)| value.number().is_none())
    {
        prefer.refuse(
            format!(
                "this attribute of a node is {}, expected a number",
                huddle_scenario::schema::resources::described(value)
            ),
            None,
        );
    }
    let leaders = at
        .optional("leaders", read_leaders)
        .map_or(ClusterHeads::Elected(preference), ClusterHeads::Given);
    let jobs_follow = at.field("jobs") == Some("follow");
    let plane = Plane::of(at.field("scale")?, entities)?;
    let mut entities = entities.strictly(|at| entities::read(at, &plane, workload))?;
    let is_cut = limit.is_some_and(|limit| {
        entities
            .iter()
            .any(|entity| entity.trajectory.last().is_some_and(|last| last.at > limit))
    });
    if let Some(limit) = limit {
        entities.retain(|entity| entity.trajectory[0].at < limit);
        for entity in &mut entities {
            entity.stop(limit);
        }
    }
    Some(Mobility {
        entities,
        places: plane.places,
        heads: leaders,
        handover,
        jobs_follow,
        is_truncated: is_cut,
    })
}

fn check_hysteresis(at: &Cursor, handover: &HandoverPolicy) -> Option<()> {
    let at = at
        .get("hysteresis")
        .filter(|_| handover.hysteresis != 0.0)?;
    match (handover.signal, unit(at.text()?)) {
        (Signal::Distance, "dB") => at.fail(
            "`signal: distance` requires a hysteresis in `m` or `km`",
            "hysteresis: 200 m",
        ),
        (Signal::PathLoss(_), "m" | "km") => at.fail(
            "a path loss requires a hysteresis in `dB`",
            "hysteresis: 3 dB",
        ),
        _ => Some(()),
    }
}

fn read_leaders(at: &Cursor) -> Option<Vec<ContainerId>> {
    if at.is_list() {
        read_listed(at)
    } else {
        Some(at.word().and(at.container())?.nodes().collect())
    }
}

fn unit(text: &str) -> &str {
    text.trim_start_matches(|character: char| character.is_ascii_digit() || character == '.')
        .trim()
}

/// A length in metres, or a number of dB, as far as the key takes them.
fn quantity(at: &Cursor) -> Option<f64> {
    let text = at.text()?;
    let unit = unit(text);
    let number = text[..text.len() - unit.len()].trim().parse::<f64>().ok();
    match (number, unit) {
        (Some(number), "km") => Some(number * 1e3),
        (Some(_), "m") => number,
        (Some(_), "dB") if at.key() == "hysteresis" => number,
        _ => at.mismatch(),
    }
}

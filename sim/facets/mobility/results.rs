//! The metrics and files of mobile entities and their clusters.

use std::io;
use std::path::Path;

use huddle_mobility::mobility::{Clusters, Entity, Handover, Mobility, MobilityOutcome, Waypoint};
use huddle_problem::model::Container;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Nanos;
use huddle_record::file::{write_json, write_rows};
use itertools::Itertools;

use super::record::*;
use crate::milliseconds;

/// Waypoints that are nearer to each other than this share of the map's size are hard to tell
/// apart.
const NEAR: f64 = 1.0 / 400.0;

/// The most that this can be in metres, since one wrong point of a trace can make the map huge.
const MAX_NEAR: f64 = 30.0;

/// Summarises what became of entities.
pub fn summarise(
    container: &Container,
    mobility: &Mobility,
    outcome: &MobilityOutcome,
) -> MobilitySummary {
    let handovers = outcome.handovers(&mobility.entities);
    // An interrupted run has not followed all of them.
    let entities = &mobility.entities[..outcome.attachments.len()];
    let km = entities.iter().map(|entity| entity.metres()).sum::<f64>() / 1e3;
    // A large fleet travels for more nanoseconds than 64 bits can count.
    let attached: u128 = outcome
        .attachments
        .iter()
        .flatten()
        .map(|attachment| u128::from(attachment.to - attachment.from))
        .sum();
    let present: u128 = entities
        .iter()
        .map(|entity| u128::from(entity.travel_time()))
        .sum();
    let ping_pongs = handovers
        .windows(2)
        .filter(|pair| is_ping_pong(&pair[0], &pair[1]))
        .count();
    let head_of = container.nodes().zip(outcome.clusters[0].head_of.iter());
    let record = |handover: &Handover| HandoverRecord {
        entity: mobility.entities[handover.entity].name.to_string(),
        from: container.name(handover.from).to_owned(),
        to: container.name(handover.to).to_owned(),
        at_ms: milliseconds(handover.at),
        x: handover.place.x,
        y: handover.place.y,
    };
    MobilitySummary {
        entities: entities.len(),
        leaders: head_of
            .filter(|(node, leader)| **leader == Some(*node))
            .count(),
        km,
        handovers_per_km: (km > 0.0).then_some(handovers.len() as f64 / km),
        ping_pong_rate: (!handovers.is_empty())
            .then_some(ping_pongs as f64 / handovers.len() as f64),
        dead_leader_ms: milliseconds(outcome.under_dead_head),
        two_leaders_ms: milliseconds(outcome.under_two_heads),
        no_leader_ms: (present - attached) as f64 / 1e6,
        election_messages: outcome.messages,
        handovers: handovers.iter().map(record).collect(),
    }
}

fn is_ping_pong(one: &Handover, next: &Handover) -> bool {
    let is_soon = next.at.saturating_sub(one.at) <= MobilityOutcome::PING_PONG_WINDOW;
    one.entity == next.entity && (next.from, next.to) == (one.to, one.from) && is_soon
}

/// Writes the files of entities into the folder of a run.
///
/// # Errors
/// When a file cannot be written; the error names it.
pub fn write(
    folder: &Path,
    container: &Container,
    mobility: &Mobility,
    outcome: &MobilityOutcome,
) -> io::Result<()> {
    let terms = mobility
        .entities
        .iter()
        .zip(&outcome.attachments)
        .flat_map(|(entity, terms)| {
            terms.iter().map(|attachment| AttachmentRecord {
                entity: entity.name.to_string(),
                leader: container.name(attachment.head).to_owned(),
                from_ms: milliseconds(attachment.from),
                to_ms: milliseconds(attachment.to),
            })
        });
    write_rows(
        &folder.join(MobilityRecording::ATTACHMENTS_FILE_NAME),
        terms,
    )?;
    write_json(
        &folder.join(MobilityRecording::MAP_FILE_NAME),
        &map(container, mobility, outcome),
    )
}

/// The moment of the map: the median handover, or half of the time without any.
fn moment(mobility: &Mobility, outcome: &MobilityOutcome) -> Nanos {
    let times = outcome
        .handovers(&mobility.entities)
        .into_iter()
        .map(|handover| handover.at);
    let middle = times.len() / 2;
    let mut times = times.ordered();
    times.nth(middle).unwrap_or(mobility.ends() / 2)
}

fn map(container: &Container, mobility: &Mobility, outcome: &MobilityOutcome) -> MapRecord {
    let mut leads = vec![false; container.len()];
    let leaders = outcome
        .clusters
        .iter()
        .flat_map(|clusters| clusters.head_of.iter().flatten());
    for leader in leaders {
        leads[leader.index()] = true;
    }
    let mut nodes = Vec::new();
    let mut position = vec![None; container.len()];
    for (node, place) in container.nodes().zip(&mobility.places) {
        if place.is_some() || leads[node.index()] {
            position[node.index()] = Some(nodes.len());
            let (x, y) = place.map(|place| (place.x, place.y)).unzip();
            nodes.push(MapNode {
                name: container.name(node).to_owned(),
                x,
                y,
            });
        }
    }
    let ends = container
        .edges()
        .iter()
        .map(|edge| (position[edge.from.index()], position[edge.to.index()]));
    let (trajectories, drawn_every) = trajectories(&mobility.entities);
    MapRecord {
        at_ms: milliseconds(moment(mobility, outcome)),
        nodes,
        links: ends.filter_map(|(from, to)| Some((from?, to?))).collect(),
        trajectories,
        drawn_every,
        leaders: heads_over_time(outcome, &position),
    }
}

/// The trajectories of entities. If they have too many points, those near the one before are left
/// out. If that is not enough, only every second, third, ... entity has its trips; that number is
/// returned, too. To leave out more points would put entities where they never were.
fn trajectories(entities: &[Entity]) -> (Vec<Trajectory>, usize) {
    let points = || entities.iter().flat_map(|entity| &entity.trajectory);
    let size = |of: fn(&Waypoint) -> f64| {
        points()
            .map(of)
            .minmax()
            .into_option()
            .map_or(0.0, |(low, high)| high - low)
    };
    let is_thinned = points().count() > MapRecord::MAX_POINTS;
    let near = is_thinned
        .then(|| MAX_NEAR.min(NEAR * size(|point| point.place.x).max(size(|point| point.place.y))));
    let trajectory = |entity: &Entity| {
        let trips = entity
            .trajectory
            .chunk_by(|from, to| to.at - from.at <= entity.longest_leg);
        let trips = trips.filter(|trip| trip.len() > 1).map(|trip| {
            // Centimetres are enough.
            let rounded = |metres: f64| (metres * 100.0).round() / 100.0;
            let kept = thinned(trip, near).into_iter();
            kept.map(|point| {
                (
                    point.at / 1_000,
                    rounded(point.place.x),
                    rounded(point.place.y),
                )
            })
            .collect()
        });
        Trajectory {
            name: entity.name.to_string(),
            kind: entity.kind.to_string(),
            trips: trips.collect(),
        }
    };
    let mut trajectories = entities.iter().map(trajectory).collect_vec();
    let points: usize = trajectories
        .iter()
        .flat_map(|trajectory| &trajectory.trips)
        .map(Vec::len)
        .sum();
    let every = points
        .div_ceil(MapRecord::MAX_POINTS)
        .clamp(1, trajectories.len().max(1));
    for trajectory in trajectories
        .chunks_mut(every)
        .flat_map(|chunk| &mut chunk[1..])
    {
        trajectory.trips.clear();
    }
    (trajectories, every)
}

/// A trip without the points that are `near` the last one that is kept, unless the entity then
/// leaves for a farther one.
fn thinned(trip: &[Waypoint], near: Option<f64>) -> Vec<&Waypoint> {
    let mut kept = vec![&trip[0]];
    for (point, next) in trip[1..].iter().tuple_windows() {
        let last = kept[kept.len() - 1].place;
        if near.is_none_or(|near| last.distance(point.place).max(last.distance(next.place)) > near)
        {
            kept.push(point);
        }
    }
    kept.extend(trip.last());
    kept
}

/// Every change of a node's cluster head, by time. Both are positions on the map.
fn heads_over_time(
    outcome: &MobilityOutcome,
    position: &[Option<usize>],
) -> Vec<(u64, u32, Option<u32>)> {
    let mut known = vec![None; position.len()];
    let mut changes = Vec::new();
    for Clusters { from, head_of } in &outcome.clusters {
        for (node, leader) in head_of.iter().enumerate() {
            let (Some(place), true) = (position[node], known[node] != *leader) else {
                continue;
            };
            known[node] = *leader;
            let leader = leader.and_then(|leader| position[leader.index()]);
            changes.push((
                from / 1_000,
                place as u32,
                leader.map(|leader| leader as u32),
            ));
        }
    }
    changes
}

#[cfg(test)]
mod tests {
    use huddle_mobility::mobility::Point;

    use super::*;

    #[test]
    fn a_thinned_trip_keeps_its_turns_and_the_end_of_a_stop() {
        let points = [0.0, 1.0, 2.0, 1.0, 500.0, 0.0].into_iter().zip(0..);
        let trip = points
            .map(|(x, at)| Waypoint {
                at,
                place: Point { x, y: 0.0 },
            })
            .collect_vec();
        let kept = |near| {
            thinned(&trip, near)
                .iter()
                .map(|point| point.at)
                .collect_vec()
        };
        assert_eq!(kept(Some(10.0)), [0, 3, 4, 5]);
        assert_eq!(kept(None), [0, 1, 2, 3, 4, 5]);
    }
}

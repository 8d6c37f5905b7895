//! Figures and files of entities that move, and of the clusters that they obey.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use huddle_problem::mobility::{Clusters, Entity, HandOff, Mobility, MobilityOutcome, Signal};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::Nanos;
use huddle_record::file::{write_json, write_rows};
use huddle_record::mobility::*;
use itertools::Itertools;

use crate::milliseconds;

/// Clusters that an entity hears less strongly than this, compared with the best, are left out of the map: with few entities, and with
/// more than [`FEW`], whose lines would hide each other.
const FAINT: [f64; 2] = [0.05, 0.6];
const FEW: usize = 10;

/// Summarises what became of entities.
pub fn summarise(container: &Container, mobility: &Mobility, outcome: &MobilityOutcome) -> MobilitySummary {
    let hand_offs = outcome.hand_offs(&mobility.entities);
    // An interrupted run has not followed all of them.
    let entities = &mobility.entities[..outcome.terms.len()];
    let km = entities.iter().map(|entity| entity.metres()).sum::<f64>() / 1e3;
    let obeyed: Nanos = outcome.terms.iter().flatten().map(|term| term.to - term.from).sum();
    let on_the_way: Nanos = entities.iter().map(|entity| entity.takes()).sum();
    let undone = hand_offs.windows(2).filter(|pair| is_undone(&pair[0], &pair[1])).count();
    let leader_of = container.nodes().zip(outcome.clusters[0].leader_of.iter());
    let record = |hand_off: &HandOff| HandOffRecord {
        entity: mobility.entities[hand_off.entity].name.to_string(),
        from: container.name(hand_off.from).to_owned(),
        to: container.name(hand_off.to).to_owned(),
        at_ms: milliseconds(hand_off.at),
        x: hand_off.place.x,
        y: hand_off.place.y,
    };
    MobilitySummary {
        entities: entities.len(),
        leaders: leader_of.filter(|(node, leader)| **leader == Some(*node)).count(),
        km,
        hand_offs_per_km: (km > 0.0).then_some(hand_offs.len() as f64 / km),
        undone: (!hand_offs.is_empty()).then_some(undone as f64 / hand_offs.len() as f64),
        dead_leader_ms: milliseconds(outcome.under_dead_leader),
        two_leaders_ms: milliseconds(outcome.under_two_leaders),
        no_leader_ms: milliseconds(on_the_way - obeyed),
        election_messages: outcome.messages,
        hand_offs: hand_offs.iter().map(record).collect(),
    }
}

fn is_undone(one: &HandOff, next: &HandOff) -> bool {
    let is_soon = next.at.saturating_sub(one.at) <= MobilityOutcome::UNDONE_WITHIN;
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
    let terms = mobility.entities.iter().zip(&outcome.terms).flat_map(|(entity, terms)| {
        terms.iter().map(|term| TermRecord {
            entity: entity.name.to_string(),
            leader: container.name(term.leader).to_owned(),
            from_ms: milliseconds(term.from),
            to_ms: milliseconds(term.to),
        })
    });
    write_rows(&folder.join(MobilityRecording::TERMS_FILE_NAME), terms)?;
    write_json(&folder.join(MobilityRecording::MAP_FILE_NAME), &map(container, mobility, outcome))
}

/// The moment of the map: the hand-off in the middle of all, or half of the time without any.
fn moment(mobility: &Mobility, outcome: &MobilityOutcome) -> Nanos {
    let times = outcome.hand_offs(&mobility.entities).into_iter().map(|hand_off| hand_off.at);
    let (middle, mut times) = (times.len() / 2, times.sorted_unstable());
    times.nth(middle).unwrap_or(mobility.ends() / 2)
}

fn map(container: &Container, mobility: &Mobility, outcome: &MobilityOutcome) -> MapRecord {
    let at = moment(mobility, outcome);
    let clusters = outcome.clusters.partition_point(|clusters| clusters.from <= at);
    let leader_of = &outcome.clusters[clusters.max(1) - 1].leader_of;
    let spot = |name: &str, (x, y), leader: Option<ContainerId>| {
        let leader = leader.map(|leader| container.name(leader).to_owned());
        Spot { name: name.to_owned(), x, y, leader }
    };
    let placed = container.nodes().zip(&mobility.places);
    let placed: Vec<_> = placed.filter_map(|(node, place)| Some((node, (*place)?))).collect();
    let mut position = vec![None; container.len()];
    placed.iter().enumerate().for_each(|(number, (node, _))| position[node.index()] = Some(number));
    let mut map = MapRecord { at_ms: milliseconds(at), ..MapRecord::default() };
    for (node, place) in &placed {
        map.nodes.push(spot(container.name(*node), (place.x, place.y), leader_of[node.index()]));
    }
    map.ways = ways(&mobility.entities);
    map.leaders = leaders_over_time(outcome, &position);
    let ends = container.edges().iter().map(|edge| (position[edge.from.index()], position[edge.to.index()]));
    map.links = ends.filter_map(|(from, to)| Some((from?, to?))).collect();
    let faint = FAINT[usize::from(mobility.entities.len() > FEW)];
    for (entity, terms) in mobility.entities.iter().zip(&outcome.terms).filter(|(it, _)| it.is_there(at)) {
        let place = entity.place(at);
        let heard = placed.iter().enumerate().filter_map(|(number, (node, mast))| {
            let distance = place.distance(*mast);
            (distance <= mobility.obedience.range).then_some(())?;
            Some((leader_of[node.index()]?, number, distance.max(1.0)))
        });
        let heard: Vec<(ContainerId, usize, f64)> = heard.collect();
        let nearest = heard.iter().map(|(.., distance)| *distance).fold(f64::MAX, f64::min);
        // The best node of each cluster.
        let mut best: BTreeMap<ContainerId, (usize, f64)> = BTreeMap::new();
        for (leader, number, distance) in heard {
            let strength = match mobility.obedience.signal {
                Signal::Distance => nearest / distance,
                Signal::PathLoss(exponent) => libm::pow(nearest / distance, exponent),
            };
            if strength >= faint && best.get(&leader).is_none_or(|(_, known)| strength > *known) {
                best.insert(leader, (number, strength));
            }
        }
        let lines = best.into_values().map(|(node, strength)| (map.entities.len(), node, strength));
        map.affinities.extend(lines);
        let leader = terms.iter().find(|term| (term.from..term.to).contains(&at)).map(|term| term.leader);
        map.entities.push(spot(&entity.name, (place.x, place.y), leader));
    }
    map
}

/// The ways of entities. If they have too many points, of each trip only every second, third, ... and the last one.
fn ways(entities: &[Entity]) -> Vec<Way> {
    let points: usize = entities.iter().map(|entity| entity.way.len()).sum();
    let every = points.div_ceil(MapRecord::MOST_POINTS).max(1);
    let way = |entity: &Entity| {
        let near = entity.way.chunk_by(|from, to| to.at - from.at <= entity.longest_leg);
        let trips = near.filter(|trip| trip.len() > 1).map(|trip| {
            let kept =
                trip.iter().step_by(every).chain(trip.last().filter(|_| (trip.len() - 1) % every != 0));
            // Centimetres are enough.
            let rounded = |metres: f64| (metres * 100.0).round() / 100.0;
            kept.map(|point| (point.at / 1_000, rounded(point.place.x), rounded(point.place.y))).collect()
        });
        Way { name: entity.name.to_string(), kind: entity.kind.to_string(), trips: trips.collect() }
    };
    entities.iter().map(way).collect()
}

/// Every change of a node's leader, by time. Both are positions on the map.
fn leaders_over_time(outcome: &MobilityOutcome, position: &[Option<usize>]) -> Vec<(u64, u32, Option<u32>)> {
    let (mut known, mut changes) = (vec![None; position.len()], Vec::new());
    for Clusters { from, leader_of } in &outcome.clusters {
        for (node, leader) in leader_of.iter().enumerate() {
            let (Some(place), true) = (position[node], known[node] != *leader) else { continue };
            known[node] = *leader;
            let leader = leader.and_then(|leader| position[leader.index()]);
            changes.push((from / 1_000, place as u32, leader.map(|leader| leader as u32)));
        }
    }
    changes.truncate(MapRecord::MOST_CHANGES);
    changes
}

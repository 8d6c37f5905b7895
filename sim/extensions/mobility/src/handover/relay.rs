//! Entities that pass on what they hear: one that hears no cluster attaches to the cluster head of
//! another entity that is near.

use crate::mobility::{Attachment, Entity, Point, Waypoint};
use huddle_model::order::OrderSlice;
use huddle_problem::plan::Nanos;

use super::leg::{Leg, nanos};

/// Adds attachments to those that entities have by themselves. Two entities are linked up to a
/// distance in metres; what an entity hears from another one it does not pass on.
pub fn relay(entities: &[Entity], own: &[Vec<Attachment>], metres: f64) -> Vec<Vec<Attachment>> {
    let with_relays = |(number, (entity, attachments)): (usize, (&Entity, &Vec<Attachment>))| {
        let mut all = attachments.clone();
        for gap in gaps(entity, attachments) {
            let others = entities
                .iter()
                .zip(own)
                .enumerate()
                .filter(|(other, _)| *other != number);
            let mut heard: Vec<Attachment> = others
                .flat_map(|(_, (other, attachments))| {
                    contacts(entity, other, attachments, gap, metres)
                })
                .collect();
            heard.order_by_key(|attachment| (attachment.from, attachment.head));
            let mut now = gap.0;
            // An entity keeps a link as long as it lasts. Then it takes the oldest one that it
            // has, since it cannot know which will last longest.
            for link in heard {
                if link.to > now {
                    all.push(Attachment {
                        from: link.from.max(now),
                        ..link
                    });
                    now = link.to;
                }
            }
        }
        all.order_by_key(|attachment| attachment.from);
        joined(all)
    };
    entities
        .iter()
        .zip(own)
        .enumerate()
        .map(with_relays)
        .collect()
}

/// When an entity is travelling without a cluster head.
fn gaps(entity: &Entity, attachments: &[Attachment]) -> Vec<(Nanos, Nanos)> {
    let mut gaps: Vec<(Nanos, Nanos)> = Vec::new();
    for [from, to] in entity.legs() {
        let mut now = from.at;
        let first = attachments.partition_point(|attachment| attachment.to <= from.at);
        for attachment in attachments[first..]
            .iter()
            .take_while(|attachment| attachment.from < to.at)
        {
            gaps.push((now, attachment.from));
            now = attachment.to;
        }
        gaps.push((now, to.at));
    }
    gaps.retain(|(from, to)| from < to);
    // A point of the trajectory is no reason to choose another link.
    gaps.dedup_by(|next, last| {
        let goes_on = next.0 == last.1;
        last.1 = if goes_on { next.1 } else { last.1 };
        goes_on
    });
    gaps
}

/// When an entity hears another one that is attached, within a span of time.
fn contacts(
    entity: &Entity,
    other: &Entity,
    attachments: &[Attachment],
    (from, to): (Nanos, Nanos),
    metres: f64,
) -> Vec<Attachment> {
    let mut found = Vec::new();
    let first = attachments.partition_point(|attachment| attachment.to <= from);
    for attachment in attachments[first..]
        .iter()
        .take_while(|attachment| attachment.from < to)
    {
        let from = from.max(attachment.from);
        let to = to.min(attachment.to);
        for mine in legs(entity, from, to) {
            for its in legs(other, mine[0].at, mine[1].at) {
                let start = its[0].at;
                let end = its[1].at;
                // Their trajectory as one sees it from the other.
                let [there, later] = [start, end].map(|at| {
                    let one = entity.place(at);
                    let other = other.place(at);
                    Point {
                        x: one.x - other.x,
                        y: one.y - other.y,
                    }
                });
                let leg = Leg::between(there, later, end - start);
                for (from, to) in leg
                    .squared_distance(Point::default())
                    .within(metres, leg.seconds)
                {
                    found.push(Attachment {
                        from: start + nanos(from),
                        to: end.min(start + nanos(to)),
                        ..*attachment
                    });
                }
            }
        }
    }
    // A link can last over several legs.
    joined(found)
}

/// Attachments in time order, as one where the same cluster head goes on.
fn joined(mut attachments: Vec<Attachment>) -> Vec<Attachment> {
    attachments.dedup_by(|next, last| {
        let goes_on = next.head == last.head && next.from <= last.to + 1;
        last.to = if goes_on {
            next.to.max(last.to)
        } else {
            last.to
        };
        goes_on
    });
    attachments
}

/// The legs of an entity within a span of time, cut to it.
fn legs(entity: &Entity, from: Nanos, to: Nanos) -> Vec<[Waypoint; 2]> {
    let first = entity
        .trajectory
        .partition_point(|point| point.at <= from)
        .saturating_sub(1);
    let legs = entity.trajectory[first..]
        .windows(2)
        .take_while(|leg| leg[0].at < to);
    let legs = legs.filter(|leg| leg[1].at > from && leg[1].at - leg[0].at <= entity.longest_leg);
    let cut = |at: Nanos| Waypoint {
        at,
        place: entity.place(at),
    };
    legs.map(|leg| [cut(leg[0].at.max(from)), cut(leg[1].at.min(to))])
        .collect()
}

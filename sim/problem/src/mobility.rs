//! Entities that move among container nodes, and the clusters whose leaders they obey.
//!
//! An [`Entity`] follows a way from point to point; all ways are known before a run. Container
//! nodes that stand somewhere can be heard. Each node belongs to the cluster of one leader, and an
//! entity obeys the leader of one cluster.

use std::sync::Arc;

use crate::model::{ContainerId, Request, RequestNode, Value};
use crate::plan::{Nanos, SECOND};

/// A place on the plane, in metres.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    /// Metres to the east.
    pub x: f64,
    /// Metres to the north.
    pub y: f64,
}

impl Point {
    /// The distance to another place, in metres.
    pub fn distance(self, other: Self) -> f64 {
        ((self.x - other.x).powi(2) + (self.y - other.y).powi(2)).sqrt()
    }
}

/// Where an entity is at a time. Between two points it goes straight on at a constant speed.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct WayPoint {
    /// The time.
    pub at: Nanos,
    /// The place.
    pub place: Point,
}

/// Something that moves, such as a car. It is there from its first to its last point.
#[derive(Clone, PartialEq, Debug)]
pub struct Entity {
    /// Its name.
    pub name: Arc<str>,
    /// What it is.
    pub kind: Arc<str>,
    /// Where it goes, in order of time; not empty.
    pub way: Vec<WayPoint>,
    /// If two points are further apart in time, it is away in between.
    pub longest_leg: Nanos,
}

impl Entity {
    /// Where it is, or was last.
    pub fn place(&self, at: Nanos) -> Point {
        let next = self.way.partition_point(|point| point.at <= at);
        let (Some(from), Some(to)) = (
            next.checked_sub(1).map(|last| self.way[last]),
            self.way.get(next),
        ) else {
            return self.way[next.min(self.way.len() - 1)].place;
        };
        let share = (at - from.at) as f64 / (to.at - from.at) as f64;
        let between = |from: f64, to: f64| from + share * (to - from);
        Point {
            x: between(from.place.x, to.place.x),
            y: between(from.place.y, to.place.y),
        }
    }

    /// Lets its way end at a time, if it is longer.
    pub fn stop(&mut self, at: Nanos) {
        let place = self.place(at);
        let passed = self.way.partition_point(|point| point.at < at);
        if passed < self.way.len() && passed > 0 {
            // What is left of a time in which it is away must not become a leg.
            let is_there = self.is_there(at - 1);
            self.way.truncate(passed);
            self.way.extend(is_there.then_some(WayPoint { at, place }));
        }
    }

    /// The legs of its way, without those that take so long that it was away.
    pub fn legs(&self) -> impl Iterator<Item = [WayPoint; 2]> {
        let legs = self.way.windows(2).map(|leg| [leg[0], leg[1]]);
        legs.filter(|[from, to]| to.at - from.at <= self.longest_leg)
    }

    /// Whether it is on its way.
    pub fn is_there(&self, at: Nanos) -> bool {
        let next = self.way.partition_point(|point| point.at <= at);
        let leg = next
            .checked_sub(1)
            .map(|last| self.way[last])
            .zip(self.way.get(next));
        leg.is_some_and(|(from, to)| to.at - from.at <= self.longest_leg)
    }

    /// Whether it was away some time between two moments.
    fn was_away(&self, from: Nanos, to: Nanos) -> bool {
        let first = self.way.partition_point(|point| point.at < from);
        let points = self.way[first..].iter().take_while(|point| point.at <= to);
        points
            .clone()
            .zip(points.skip(1))
            .any(|(from, to)| to.at - from.at > self.longest_leg)
    }

    /// How long it is on its way.
    pub fn takes(&self) -> Nanos {
        self.legs().map(|[from, to]| to.at - from.at).sum()
    }

    /// How far it goes, in metres.
    pub fn metres(&self) -> f64 {
        self.legs()
            .map(|[from, to]| from.place.distance(to.place))
            .sum()
    }
}

/// By what an entity compares container nodes. All of them send with the same power.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Signal {
    /// By distance. The hysteresis is in metres.
    Distance,
    /// By the loss on the way, which grows with the distance to the power of this exponent. The
    /// hysteresis is in dB.
    PathLoss(f64),
}

/// Who leads.
#[derive(Clone, PartialEq, Debug)]
pub enum Leaders {
    /// These nodes.
    Given(Vec<ContainerId>),
    /// Whom the nodes elect. See [`Preference`].
    Elected(Preference),
}

/// How leaders are elected.
#[derive(Clone, PartialEq, Debug)]
pub struct Preference {
    /// How many hops from its leader a node can be.
    pub hops: u8,
    /// An attribute; nodes with more of it are preferred. Equal ones are preferred in the order of
    /// the container.
    pub attribute: Option<String>,
}

/// How entities choose the leader that they obey.
#[derive(Clone, PartialEq, Debug)]
pub struct Obedience {
    /// By what they compare nodes. Their affinity to a cluster is that to the best node of it.
    pub signal: Signal,
    /// How far they hear nodes, in metres.
    pub range: f64,
    /// How far entities hear each other, in metres. One that hears no cluster obeys the leader of
    /// an entity in that range.
    pub relay: Option<f64>,
    /// By how much another cluster must be better, in metres or dB.
    pub hysteresis: f64,
    /// For how long it must be better.
    pub time_to_trigger: Nanos,
    /// After changing leaders, an entity keeps the new one at least so long, unless it is lost.
    pub rest: Nanos,
}

/// Entities, and the clusters among which they move.
#[derive(Clone, PartialEq, Debug)]
pub struct Mobility {
    /// The entities.
    pub entities: Vec<Entity>,
    /// Where each container node stands; nodes without a place are not heard.
    pub places: Vec<Option<Point>>,
    /// Who leads.
    pub leaders: Leaders,
    /// How entities choose.
    pub obedience: Obedience,
    /// Whether running jobs move to the new leader with their entity.
    pub jobs_follow: bool,
    /// Whether ways would go on after the limit on the time of the run.
    pub is_cut: bool,
}

impl Mobility {
    /// What nodes elect each other for, as a request with one node. The plan's instance has this
    /// request.
    pub fn role() -> Request {
        let name = "leader".into();
        let kind = Value::text("leader");
        let role = RequestNode {
            name,
            kind,
            ..RequestNode::default()
        };
        Request {
            nodes: vec![role],
            edges: Vec::new(),
        }
    }

    /// When the last entity has arrived.
    pub fn ends(&self) -> Nanos {
        self.entities
            .iter()
            .filter_map(|entity| entity.way.last())
            .map(|point| point.at)
            .max()
            .unwrap_or(0)
    }
}

/// For how long a node is the leader of an entity.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Term {
    /// The leader.
    pub leader: ContainerId,
    /// When the entity begins to obey it.
    pub from: Nanos,
    /// When it no longer does.
    pub to: Nanos,
}

/// An entity changed its leader.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HandOff {
    /// The position of the entity.
    pub entity: usize,
    /// Whom it obeyed before.
    pub from: ContainerId,
    /// Whom it obeys now.
    pub to: ContainerId,
    /// When it changed.
    pub at: Nanos,
    /// Where it was.
    pub place: Point,
}

/// Which leader each node has from a moment on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Clusters {
    /// The moment.
    pub from: Nanos,
    /// The leader of each node; `None` if it has none, or cannot be heard.
    pub leader_of: Arc<[Option<ContainerId>]>,
}

/// What became of entities and clusters in a run.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct MobilityOutcome {
    /// Whom each entity obeyed, in order of time. In between it obeyed nobody.
    pub terms: Vec<Vec<Term>>,
    /// The clusters over time, as the nodes see them.
    pub clusters: Vec<Clusters>,
    /// For how long entities obeyed a leader that was down.
    pub under_dead_leader: Nanos,
    /// For how long entities obeyed one of two leaders that should have been one: linked, and too
    /// near to each other.
    pub under_two_leaders: Nanos,
    /// Jobs of entities that had no leader until the end.
    pub jobs_kept: usize,
    /// Messages of the election.
    pub messages: u64,
}

impl MobilityOutcome {
    /// A hand-off counts as undone if the entity goes back to its former leader within this time.
    pub const UNDONE_WITHIN: Nanos = 300 * SECOND;

    /// All hand-offs, by entity and time.
    pub fn hand_offs(&self, entities: &[Entity]) -> Vec<HandOff> {
        let of_entity = |(number, (terms, entity)): (usize, (&Vec<Term>, &Entity))| {
            let pairs = terms.windows(2).filter(|pair| {
                pair[0].leader != pair[1].leader && !entity.was_away(pair[0].to, pair[1].from)
            });
            let hand_offs = pairs.map(|pair| HandOff {
                entity: number,
                from: pair[0].leader,
                to: pair[1].leader,
                at: pair[1].from,
                place: entity.place(pair[1].from),
            });
            hand_offs.collect::<Vec<_>>()
        };
        self.terms
            .iter()
            .zip(entities)
            .enumerate()
            .flat_map(of_entity)
            .collect()
    }
}

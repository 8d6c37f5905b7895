//! Mobile entities, and the cluster heads that they attach to. An [`Entity`] follows a trajectory
//! of waypoints, which is known before the run. Container nodes with a position are in radio range
//! of nearby entities. Each node belongs to the cluster of one cluster head (`leaders` in
//! scenarios), and an entity is attached to one cluster head at a time. A change of cluster head is
//! a [`Handover`].

use std::sync::Arc;

use huddle_problem::model::{ContainerId, Request, RequestNode, Value};
use huddle_problem::plan::{Nanos, Plan, SECOND};

/// A position in the plane, in metres.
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

/// A point of a trajectory. Between two waypoints, an entity moves straight at a constant speed.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Waypoint {
    /// Nanoseconds since the start of the run.
    pub at: Nanos,
    /// Where the entity is at that time.
    pub place: Point,
}

/// Something that moves, such as a car. It is present from its first to its last waypoint.
#[derive(Clone, PartialEq, Debug)]
pub struct Entity {
    /// Its name in summaries and tables.
    pub name: Arc<str>,
    /// Its type, such as `car`.
    pub kind: Arc<str>,
    /// Its waypoints in time order; not empty.
    pub trajectory: Vec<Waypoint>,
    /// If two waypoints are further apart in time than this, it is absent in between.
    pub longest_leg: Nanos,
}

impl Entity {
    /// Where it is, or was last.
    pub fn place(&self, at: Nanos) -> Point {
        let next = self.trajectory.partition_point(|point| point.at <= at);
        let (Some(from), Some(to)) = (
            next.checked_sub(1).map(|last| self.trajectory[last]),
            self.trajectory.get(next),
        ) else {
            return self.trajectory[next.min(self.trajectory.len() - 1)].place;
        };
        let share = (at - from.at) as f64 / (to.at - from.at) as f64;
        let between = |from: f64, to: f64| from + share * (to - from);
        Point {
            x: between(from.place.x, to.place.x),
            y: between(from.place.y, to.place.y),
        }
    }

    /// Truncates its trajectory at a time.
    pub fn stop(&mut self, at: Nanos) {
        let place = self.place(at);
        let passed = self.trajectory.partition_point(|point| point.at < at);
        if passed < self.trajectory.len() && passed > 0 {
            // The remainder of an absence must not turn into a leg.
            let is_present = self.is_present(at - 1);
            self.trajectory.truncate(passed);
            self.trajectory
                .extend(is_present.then_some(Waypoint { at, place }));
        }
    }

    /// The legs of its trajectory, without the gaps in which it is absent.
    pub fn legs(&self) -> impl Iterator<Item = [Waypoint; 2]> {
        let legs = self.trajectory.windows(2).map(|leg| [leg[0], leg[1]]);
        legs.filter(|[from, to]| to.at - from.at <= self.longest_leg)
    }

    /// Whether it is on a leg of its trajectory at this time.
    pub fn is_present(&self, at: Nanos) -> bool {
        let next = self.trajectory.partition_point(|point| point.at <= at);
        let leg = next
            .checked_sub(1)
            .map(|last| self.trajectory[last])
            .zip(self.trajectory.get(next));
        leg.is_some_and(|(from, to)| to.at - from.at <= self.longest_leg)
    }

    /// Whether it was away some time between two moments.
    fn was_away(&self, from: Nanos, to: Nanos) -> bool {
        let first = self.trajectory.partition_point(|point| point.at < from);
        let points = self.trajectory[first..]
            .iter()
            .take_while(|point| point.at <= to);
        points
            .clone()
            .zip(points.skip(1))
            .any(|(from, to)| to.at - from.at > self.longest_leg)
    }

    /// The total duration of its legs.
    pub fn travel_time(&self) -> Nanos {
        self.legs().map(|[from, to]| to.at - from.at).sum()
    }

    /// The total length of its legs.
    pub fn metres(&self) -> f64 {
        self.legs()
            .map(|[from, to]| from.place.distance(to.place))
            .sum()
    }
}

/// The measure by which an entity ranks container nodes. All nodes transmit with the same power.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Signal {
    /// By distance. The hysteresis is in metres.
    #[default]
    Distance,
    /// By log-distance path loss with this exponent. The hysteresis is in dB.
    PathLoss(f64),
}

/// How cluster heads are chosen.
#[derive(Clone, PartialEq, Debug)]
pub enum ClusterHeads {
    /// The scenario names them.
    Given(Vec<ContainerId>),
    /// The nodes elect them.
    Elected(ElectionPolicy),
}

/// How cluster heads are elected.
#[derive(Clone, PartialEq, Debug)]
pub struct ElectionPolicy {
    /// The cluster radius: the maximum number of hops from a node to its cluster head.
    pub hops: u8,
    /// An attribute; nodes with more of it are preferred. Equal ones are preferred in the order of
    /// the container.
    pub attribute: Option<String>,
}

/// How entities choose the cluster head to attach to.
#[derive(Clone, PartialEq, Debug)]
pub struct HandoverPolicy {
    /// How they rank nodes. A cluster is as good as its best node.
    pub signal: Signal,
    /// The radio range between an entity and a node, in metres.
    pub range: f64,
    /// The radio range between entities, in metres. An entity without a node in range attaches to
    /// the cluster head of an entity within this range.
    pub relay: Option<f64>,
    /// By how much another cluster must be better, in metres or dB.
    pub hysteresis: f64,
    /// For how long it must be better.
    pub time_to_trigger: Nanos,
    /// After a handover, an entity stays attached for at least this long, unless it loses its
    /// cluster head.
    pub rest: Nanos,
}

/// Entities, and the clusters among which they move.
#[derive(Clone, PartialEq, Debug)]
pub struct Mobility {
    /// In the order of the scenario, which outcomes keep.
    pub entities: Vec<Entity>,
    /// The position of each container node. A node without one is in range of no entity.
    pub places: Vec<Option<Point>>,
    /// How cluster heads are chosen.
    pub heads: ClusterHeads,
    /// When entities change their cluster head.
    pub handover: HandoverPolicy,
    /// Whether the running jobs of an entity migrate with it at a handover.
    pub jobs_follow: bool,
    /// Whether trajectories were truncated at the time limit of the run.
    pub is_truncated: bool,
}

impl Mobility {
    /// The role of cluster head, as a request with one node. The plan's instance has this request.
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
            .filter_map(|entity| entity.trajectory.last())
            .map(|point| point.at)
            .max()
            .unwrap_or(0)
    }
}

/// The entities that move in a plan, if there are any.
pub fn mobility_of(plan: &Plan) -> Option<&Mobility> {
    plan.sections.get()
}

/// Lets entities move in a plan. Its jobs are then theirs.
pub fn add_mobility(plan: &mut Plan, mobility: Mobility) {
    // Entities hold jobs back and cut them, so that they lose the order of their list.
    plan.workload_mut().ids = Arc::default();
    Arc::make_mut(&mut plan.instance).request = Mobility::role();
    plan.work.jobs_mut().side_protocol = Some("election");
    plan.sections.insert(mobility);
}

/// An interval in which an entity is attached to one cluster head.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Attachment {
    /// The node that it is attached to.
    pub head: ContainerId,
    /// When the entity attaches.
    pub from: Nanos,
    /// When it detaches.
    pub to: Nanos,
}

/// An entity changes its cluster head.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Handover {
    /// An index into [`Mobility::entities`].
    pub entity: usize,
    /// The previous cluster head.
    pub from: ContainerId,
    /// The new cluster head.
    pub to: ContainerId,
    /// When it attached to the new one.
    pub at: Nanos,
    /// Where the entity was at that time.
    pub place: Point,
}

/// The cluster membership of all nodes, until it changes again.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Clusters {
    /// When it takes effect.
    pub from: Nanos,
    /// The cluster head of each node; `None` if it has none, or is unreachable.
    pub head_of: Arc<[Option<ContainerId>]>,
}

/// What became of entities and clusters in a run.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct MobilityOutcome {
    /// The attachments of each entity, in time order. In the gaps it was detached.
    pub attachments: Vec<Vec<Attachment>>,
    /// The clusters over time, as the nodes see them.
    pub clusters: Vec<Clusters>,
    /// The total time for which entities were attached to a cluster head that was down.
    pub under_dead_head: Nanos,
    /// The total time for which entities were attached to one of two cluster heads that should have
    /// merged: they were connected, and within the cluster radius.
    pub under_two_heads: Nanos,
    /// Jobs that were never submitted, since their entity had no cluster head until the end.
    pub jobs_kept: usize,
    /// Messages of the election.
    pub messages: u64,
}

impl MobilityOutcome {
    /// A handover is a ping-pong handover if the entity returns to its previous cluster head within
    /// this time.
    pub const PING_PONG_WINDOW: Nanos = 300 * SECOND;

    /// All handovers, by entity and time.
    pub fn handovers(&self, entities: &[Entity]) -> Vec<Handover> {
        let mut handovers = Vec::new();
        for (number, (attachments, entity)) in self.attachments.iter().zip(entities).enumerate() {
            for pair in attachments.windows(2) {
                let before = pair[0];
                let after = pair[1];
                // After an absence, an entity attaches anew. That is no handover.
                if before.head != after.head && !entity.was_away(before.to, after.from) {
                    handovers.push(Handover {
                        entity: number,
                        from: before.head,
                        to: after.head,
                        at: after.from,
                        place: entity.place(after.from),
                    });
                }
            }
        }
        handovers
    }
}

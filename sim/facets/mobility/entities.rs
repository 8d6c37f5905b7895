//! The section `entities`: mobile entities and their trajectories.

mod plane;
mod trace;

use std::sync::Arc;

use huddle_mobility::mobility::{Entity, Point, Waypoint};
use huddle_problem::random::{Purpose, draw, unit};
use huddle_problem::workload::Workload;

use huddle_scenario::schema::calendar::{Dated, align_clocks};
use huddle_scenario::schema::prelude::*;
pub use plane::Plane;
use trace::Trace;

/// The maximum number of entities of a scenario.
const MAX_ENTITIES: usize = 1_000_000;

/// The maximum number of points of all trajectories together; they take some hundred megabytes.
const MAX_POINTS: usize = 10_000_000;

/// Entities by name.
pub const ENTITIES: Form = Form::Map(&by("names of entities", EntityGroup::FORM, 1));

section! {
    /// A mobile entity, or a group of them. An entity is present from its first to its last
    /// waypoint.
    struct EntityGroup("entities") {
        /// the type of the entity
        r#type: Option<Arc<str>> = Name("a type").such_as(&["car"]),
        /// waypoints of time, x and y, in metres, interpolated linearly. If nodes have latitude and
        /// longitude, the origin is the centre of all nodes
        way: Vec<Waypoint> = List(&List(&Any(&[Duration, COORDINATE]), 3), 2)
            .such_as(&["[[0s, 0, 0], [16.667s, 500, 0]]"]) => read_waypoints,
        /// a file of recorded trajectories: a CSV table, or the FCD export of SUMO (`.xml`). The
        /// entities `a` and `b` of `taxi` are called `taxi-a` and `taxi-b`
        trace: Option<Trace> = Trace::FORM.such_as(&["{file: taxis.csv}"]),
        /// the random waypoint model (Johnson and Maltz 1996): straight to a random position at a
        /// random speed, then to the next
        walk: Option<Walk> = Walk::FORM.such_as(&["{speed: [3, 15], time: 60min}"]),
        /// the number of entities on random walks; those of `taxi` are called `taxi-0`, `taxi-1`,
        /// ..., and a single one without a count is `taxi`
        count: Option<u64> = Integer(1, MAX_ENTITIES as i128).such_as(&["40"]),
    }
    One(&["way", "trace", "walk"]);
    With("count", &["walk"]);
}

const COORDINATE: Form = Form::Number(-1e9, 1e9);

section! {
    /// Random waypoint movement within the bounding box of all container nodes.
    struct Walk("entities.walk") {
        /// the minimum and maximum speed, in metres per second
        speed: [f64; 2] = Pair(&Number(0.01, 1e5)).required().such_as(&["[3, 15]"]) => read_speeds,
        /// the duration of the walk
        time: Nanos = Duration.required().such_as(&["60min"]),
        /// its seed; by default `container.seed`, or else `run.seed`
        seed: Option<u64> = u64::FORM,
    }
}

/// Reads the section; what is invalid is left out. A table of jobs with dates keeps its distance
/// to traces with dates.
pub fn read(at: &Cursor, plane: &Plane, workload: Option<&mut Workload>) -> Option<Vec<Entity>> {
    let mut groups = Vec::new();
    let mut count = 0;
    let mut points = 0;
    for (number, entry) in at.entries()?.enumerate() {
        let Some(group) = EntityGroup::read(&entry) else {
            continue;
        };
        let kind = group.r#type.clone().unwrap_or_default();
        let longest_leg = group
            .trace
            .as_ref()
            .and_then(|trace| trace.gap)
            .unwrap_or(Nanos::MAX);
        let (trajectories, date) = group
            .trajectories(&entry, plane, (number as u64) << 32)
            .unwrap_or_default();
        count += trajectories.len();
        points += trajectories.iter().map(|(_, way)| way.len()).sum::<usize>();
        if count > MAX_ENTITIES || points > MAX_POINTS {
            let message = format!(
                "too many entities or waypoints: the limits are {MAX_ENTITIES} and {MAX_POINTS}"
            );
            return entry.fail(message, None);
        }
        let entities = trajectories.into_iter().map(|(name, way)| {
            let name = if name.is_empty() {
                entry.key().to_owned()
            } else {
                format!("{}-{name}", entry.key())
            };
            Entity {
                name: name.into(),
                kind: Arc::clone(&kind),
                trajectory: way,
                longest_leg,
            }
        });
        groups.push((entry.path().to_string(), date, entities.collect_vec()));
    }
    let traces = groups.iter_mut().filter_map(|(field, date, entities)| {
        let times = entities
            .iter_mut()
            .flat_map(|entity| &mut entity.trajectory)
            .map(|point| &mut point.at);
        Some(Dated {
            field: field.clone(),
            date: (*date)?,
            times: times.collect(),
        })
    });
    let jobs = workload.and_then(|workload| Dated::jobs("workload".to_owned(), workload));
    align_clocks(traces.chain(jobs), at.context);
    let entities = groups
        .into_iter()
        .flat_map(|(.., entities)| entities)
        .collect_vec();
    if let Some(name) = entities
        .iter()
        .map(|entity| &entity.name)
        .duplicates()
        .next()
    {
        return at.fail(
            format!("duplicate entity name {}", quoted(name)),
            "rename one of their groups",
        );
    }
    Some(entities)
}

/// A trajectory, and what is added to the name of its group.
type NamedTrajectory = (String, Vec<Waypoint>);

impl EntityGroup {
    /// The trajectories of its entities; random ones are numbered from `first` on. Also the date at
    /// which a trace begins.
    fn trajectories(
        self,
        at: &Cursor,
        plane: &Plane,
        first: u64,
    ) -> Option<(Vec<NamedTrajectory>, Option<f64>)> {
        if let Some(trace) = self.trace {
            return trace.trajectories(&at.get("trace")?, plane);
        }
        let Some(walk) = self.walk else {
            return Some((vec![(String::new(), self.way)], None));
        };
        if plane.corners[0] == plane.corners[1] {
            return at.fail(
                "a random walk needs an area, but all container nodes have the same position",
                None,
            );
        }
        let seed = walk.seed.unwrap_or(at.built?.seed);
        let mut points = 0;
        let trajectories = (0..self.count.unwrap_or(1)).map_while(|number| {
            let way =
                (points <= MAX_POINTS).then(|| walk.way(plane.corners, seed, first | number))?;
            points += way.len();
            Some((
                self.count.map_or(String::new(), |_| number.to_string()),
                way,
            ))
        });
        Some((trajectories.collect(), None))
    }
}

fn read_waypoints(at: &Cursor) -> Option<Vec<Waypoint>> {
    let mut way: Vec<Waypoint> = Vec::new();
    for point in at.list()? {
        let Some([time, x, y]) = point.list()?.collect_array() else {
            return point.fail("expected a waypoint of time, x and y", "[16.667s, 500, 0]");
        };
        let time_at = time.duration();
        let x = x.number();
        let y = y.number();
        let at = time_at?;
        let place = Point { x: x?, y: y? };
        if way.last().is_some_and(|last| last.at >= at) {
            return time.fail("the times of waypoints must be strictly increasing", None);
        }
        way.push(Waypoint { at, place });
    }
    Some(way)
}

fn read_speeds(at: &Cursor) -> Option<[f64; 2]> {
    let (min, max) = at.both(f64::read)?;
    if min > max {
        at.fail("the minimum speed exceeds the maximum", None)
    } else {
        Some([min, max])
    }
}

impl Walk {
    /// The trajectory of an entity between two corners.
    fn way(&self, [low, high]: [Point; 2], seed: u64, entity: u64) -> Vec<Waypoint> {
        let random = |number: u64, [min, max]: [f64; 2]| {
            min + unit(draw(seed, Purpose::Waypoints, entity, number)) * (max - min)
        };
        let place = |leg: u64| Point {
            x: random(3 * leg, [low.x, high.x]),
            y: random(3 * leg + 1, [low.y, high.y]),
        };
        let mut last = Waypoint {
            at: 0,
            place: place(0),
        };
        let mut way = vec![last];
        for leg in 1.. {
            let goal = place(leg);
            let speed = random(3 * leg + 2, self.speed);
            let takes = (last.place.distance(goal) / speed * SECOND as f64)
                .round()
                .max(1.0);
            let left = (self.time - last.at) as f64;
            if takes >= left || way.len() > MAX_POINTS {
                let between = |from: f64, to: f64| from + left / takes * (to - from);
                let place = Point {
                    x: between(last.place.x, goal.x),
                    y: between(last.place.y, goal.y),
                };
                way.push(Waypoint {
                    at: self.time,
                    place,
                });
                break;
            }
            last = Waypoint {
                at: last.at + takes as Nanos,
                place: goal,
            };
            way.push(last);
        }
        way
    }
}

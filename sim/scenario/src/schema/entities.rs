//! The section `entities`: what moves, and where.

mod plane;
mod trace;

use std::sync::Arc;

use huddle_problem::mobility::{Entity, Point, Waypoint};
use huddle_problem::random::{Purpose, draw, unit};
use huddle_problem::workload::Workload;

use super::calendar::{Dated, put_on_one_clock};
use super::prelude::*;
pub use plane::Plane;
use trace::Trace;

/// The most entities of a scenario.
const MAX_ENTITIES: usize = 1_000_000;

/// The most points of all ways together; they take some hundred megabytes.
const MAX_POINTS: usize = 10_000_000;

/// Entities by name.
pub const ENTITIES: Form = Form::Map(&by("names of entities", Movers::FORM, 1));

section! {
    /// Something that moves. It is there from the first to the last point of its way.
    struct Movers("entities") {
        /// what it is
        r#type: Option<Arc<str>> = Name("a type").such_as(&["car"]),
        /// a list of time, x and y, in metres; in between it goes straight on at a constant speed.
        /// If nodes have latitude and longitude, x and y count from the middle of all nodes
        way: Vec<Waypoint> = List(&List(&Any(&[Duration, COORDINATE]), 3), 2)
            .such_as(&["[[0s, 0, 0], [16.667s, 500, 0]]"]) => read_way,
        /// a file of recorded ways: a CSV table, or the FCD export of SUMO (`.xml`). The entities
        /// `a` and `b` of `taxi` are called `taxi-a` and `taxi-b`
        trace: Option<Trace> = Trace::FORM.such_as(&["{file: taxis.csv}"]),
        /// random ways: straight to a random place at a random speed, then to the next one (random
        /// waypoint, Johnson and Maltz 1996)
        walk: Option<Walk> = Walk::FORM.such_as(&["{speed: [3, 15], time: 60min}"]),
        /// how many go on random walks; those of `taxi` are called `taxi-0`, `taxi-1`, ..., and a
        /// single one without a count is `taxi`
        count: Option<u64> = Whole(1, MAX_ENTITIES as i128).such_as(&["40"]),
    }
    One(&["way", "trace", "walk"]);
    With("count", &["walk"]);
}

const COORDINATE: Form = Form::Number(-1e9, 1e9);

section! {
    /// A random walk within the rectangle around all container nodes. It depends on its seed.
    struct Walk("entities.walk") {
        /// the lowest and the highest speed, in metres per second
        speed: [f64; 2] = Pair(&Number(0.01, 1e5)).required().such_as(&["[3, 15]"]) => read_speeds,
        /// how long it takes
        time: Nanos = Duration.required().such_as(&["60min"]),
        /// its seed; by default `container.seed`, or else `run.seed`
        seed: Option<u64> = u64::FORM,
    }
}

/// Reads the section; what does not fit is left out. A table of jobs with dates keeps its distance
/// to traces with dates.
pub fn read(at: &Cursor, plane: &Plane, workload: Option<&mut Workload>) -> Option<Vec<Entity>> {
    let mut groups = Vec::new();
    let mut count = 0;
    let mut points = 0;
    for (number, entry) in at.entries()?.enumerate() {
        let Some(group) = Movers::read(&entry) else {
            continue;
        };
        let kind = group.r#type.clone().unwrap_or_default();
        let longest_leg = group
            .trace
            .as_ref()
            .and_then(|trace| trace.gap)
            .unwrap_or(Nanos::MAX);
        let (ways, date) = group
            .ways(&entry, plane, (number as u64) << 32)
            .unwrap_or_default();
        count += ways.len();
        points += ways.iter().map(|(_, way)| way.len()).sum::<usize>();
        if count > MAX_ENTITIES || points > MAX_POINTS {
            let message =
                format!("more than {MAX_ENTITIES} entities or {MAX_POINTS} points are too many");
            return entry.fail(message, None);
        }
        let entities = ways.into_iter().map(|(name, way)| {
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
    put_on_one_clock(traces.chain(jobs), at.context);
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
            format!("two entities are called {}", quoted(name)),
            "rename one of their groups",
        );
    }
    Some(entities)
}

/// A way, and what is added to the name of its group.
type NamedWay = (String, Vec<Waypoint>);

impl Movers {
    /// The ways of its entities; random ones are numbered from `first` on. Also the date at which a
    /// trace begins.
    fn ways(self, at: &Cursor, plane: &Plane, first: u64) -> Option<(Vec<NamedWay>, Option<f64>)> {
        if let Some(trace) = self.trace {
            return trace.ways(&at.get("trace")?, plane);
        }
        let Some(walk) = self.walk else {
            return Some((vec![(String::new(), self.way)], None));
        };
        if plane.corners[0] == plane.corners[1] {
            return at.fail(
                "there is nowhere to go: all container nodes stand at the same place",
                None,
            );
        }
        let seed = walk.seed.unwrap_or(at.built?.seed);
        let mut points = 0;
        let ways = (0..self.count.unwrap_or(1)).map_while(|number| {
            let way =
                (points <= MAX_POINTS).then(|| walk.way(plane.corners, seed, first | number))?;
            points += way.len();
            Some((
                self.count.map_or(String::new(), |_| number.to_string()),
                way,
            ))
        });
        Some((ways.collect(), None))
    }
}

fn read_way(at: &Cursor) -> Option<Vec<Waypoint>> {
    let mut way: Vec<Waypoint> = Vec::new();
    for point in at.list()? {
        let Some([time, x, y]) = point.list()?.collect_array() else {
            return point.fail("a point has a time, x and y", "[16.667s, 500, 0]");
        };
        let time_at = time.duration();
        let x = x.number();
        let y = y.number();
        let at = time_at?;
        let place = Point { x: x?, y: y? };
        if way.last().is_some_and(|last| last.at >= at) {
            return time.fail("the times of a way must rise", None);
        }
        way.push(Waypoint { at, place });
    }
    Some(way)
}

fn read_speeds(at: &Cursor) -> Option<[f64; 2]> {
    let (least, most) = at.both(f64::read)?;
    if least > most {
        at.fail("the first speed is the lowest", None)
    } else {
        Some([least, most])
    }
}

impl Walk {
    /// The way of an entity between two corners.
    fn way(&self, [low, high]: [Point; 2], seed: u64, entity: u64) -> Vec<Waypoint> {
        let random = |number: u64, [least, most]: [f64; 2]| {
            least + unit(draw(seed, Purpose::Way, entity, number)) * (most - least)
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

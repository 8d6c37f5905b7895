//! The key `mission.area`.

use huddle_missions::{Area, Idle};
use huddle_problem::model::route::{Map, Place};
use huddle_problem::wording::amount;
use huddle_scenario::schema::prelude::*;

const SIZE: Form = Form::Pair(&Form::Number(1e-3, 1e12));
const BOUNDS: Form = Form::Pair(&Form::Number(-1e12, 1e12));

section! {
    /// A rectangle, in the unit of `x` and `y`. With latitudes, these are metres east and north of
    /// the middle of the robots, or of their map.
    struct Rectangle("mission.area") {
        /// the lowest and the highest `x`
        x: (f64, f64) = BOUNDS.required().such_as(&["[-700, 700]"]) => read_bounds,
        /// the lowest and the highest `y`
        y: (f64, f64) = BOUNDS.required().such_as(&["[0, 1000]"]) => read_bounds,
    }
}

/// An area as a scenario gives it.
pub enum WrittenArea {
    /// A width and a height.
    Size((f64, f64)),
    Bounds(Area),
}

readable! {
    WrittenArea: Form::any(&[SIZE, Rectangle::FORM]) => |at| {
        if at.is_mapping() {
            Rectangle::read(at).map(|Rectangle { x, y }| WrittenArea::Bounds(Area { x, y }))
        } else {
            at.both(f64::read).map(WrittenArea::Size)
        }
    },
}

fn read_bounds(at: &Cursor) -> Option<(f64, f64)> {
    let (low, high) = at.both(f64::read)?;
    if high - low < 1e-3 {
        return at.fail(
            "the second bound must exceed the first by at least 0.001",
            "[-700, 700]",
        );
    }
    Some((low, high))
}

impl WrittenArea {
    /// Places the area at `at` on the map of the robots, and refuses it if they cannot explore it.
    pub fn locate(&self, at: &Cursor, idle: Idle) -> Area {
        let robots = robots(at);
        let area = match *self {
            Self::Bounds(area) => area,
            Self::Size(size) if at.built.is_some_and(|built| built.projection.is_some()) => {
                around(&robots, size)
            }
            Self::Size((width, height)) => Area {
                x: (0.0, width),
                y: (0.0, height),
            },
        };
        if let Some(map) = at.travel().map() {
            check_nodes(at, map, area);
            return area;
        }
        let diagonal = Place::diagonal(area.corners());
        let is_far = |robot: &Explorer| area.distance(robot.start.z, robot.start) > diagonal;
        if let Self::Size(size) = *self
            && idle == Idle::Explore
            && !robots.is_empty()
            && robots.iter().all(is_far)
        {
            let Area { x, y } = around(&robots, size);
            at.refuse(
                format!(
                    "every robot starts more than {} away from this area, which is its diagonal",
                    amount(diagonal)
                ),
                Some(format!(
                    "say where it is: `{{x: [{}, {}], y: [{}, {}]}}` lies around the robots",
                    x.0.floor(),
                    x.1.ceil(),
                    y.0.floor(),
                    y.1.ceil()
                )),
            );
        }
        check_speeds(at, &robots, area);
        area
    }
}

struct Explorer<'a> {
    name: &'a str,
    start: Place,
    speed: f64,
}

/// The container nodes that can move.
fn robots<'a>(at: &Cursor<'a>) -> Vec<Explorer<'a>> {
    let Some(container) = at.container() else {
        return Vec::new();
    };
    let robot = |node| {
        let speed = container.attribute(node, "speed")?.number()?;
        (speed > 0.0).then_some(Explorer {
            name: container.name(node),
            start: Place::of(container.attributes_of(node))?,
            speed,
        })
    };
    container.nodes().filter_map(robot).collect()
}

/// The area of this size whose centre is the middle of the robots.
fn around(robots: &[Explorer], (width, height): (f64, f64)) -> Area {
    let bounds = |axis: fn(Place) -> f64, length: f64| {
        let ends = robots.iter().map(|robot| axis(robot.start)).minmax();
        let middle = ends
            .into_option()
            .map_or(0.0, |(low, high)| low.midpoint(high));
        (middle - length / 2.0, middle + length / 2.0)
    };
    Area {
        x: bounds(|place| place.x, width),
        y: bounds(|place| place.y, height),
    }
}

/// Refuses an area in which a map has no waypoint.
fn check_nodes(at: &Cursor, map: &Map, area: Area) {
    if map.places().iter().any(|place| area.contains(*place)) {
        return;
    }
    let bounds = |axis: fn(&Place) -> f64| {
        let ends = map.places().iter().map(axis).minmax().into_option();
        let (low, high) = ends.unwrap_or_default();
        format!("[{}, {}]", low.floor(), high.ceil())
    };
    at.refuse(
        "no node of the map lies in this area",
        Some(format!(
            "without `area`, robots explore the whole map, which is `{{x: {}, y: {}}}`",
            bounds(|place| place.x),
            bounds(|place| place.y)
        )),
    );
}

/// Refuses a robot whose journey to a waypoint could outlast the longest run: its end cannot be
/// represented. The section `routes` does the same for the journeys to tasks.
fn check_speeds(at: &Cursor, robots: &[Explorer], area: Area) {
    const HUNDRED_YEARS: f64 = 100.0 * 365.0 * 86_400.0;
    let starts = robots.iter().map(|robot| robot.start);
    let least_speed = Place::diagonal(starts.chain(area.corners())) / HUNDRED_YEARS;
    if let Some(robot) = robots.iter().find(|robot| robot.speed < least_speed) {
        at.refuse(
            format!(
                "the robot {} needs more than 100 years to cross the area of the mission",
                quoted(robot.name)
            ),
            "`speed` is in units of `x` and `y` per second",
        );
    }
}

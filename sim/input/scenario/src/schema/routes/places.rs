//! Turns degrees into `x` and `y` in metres, as the model reads them.

use huddle_problem::model::route::AttributeError;
use huddle_problem::model::{ContainerBuilder, Request, RequestNode};

use crate::projection::{MAX_STRETCH, Projection};
use crate::schema::prelude::*;
use crate::schema::{BuiltContainer, node_table};

/// The names of degrees: those of a node's place, and of a robot's end point.
pub const DEGREES: [[&str; 2]; 2] = [["latitude", "longitude"], ["end_latitude", "end_longitude"]];

/// What they become.
const METRES: [[&str; 2]; 2] = [["x", "y"], ["end_x", "end_y"]];

/// Prepares the nodes of the container at `at` for routes. Returns the projection if they have
/// degrees and no `x`.
pub fn place_robots(at: &Cursor, robots: &mut ContainerBuilder) -> Option<Projection> {
    let has = |name| robots.values(name).next().is_some();
    if has("x") || !has("latitude") {
        let lacks_end_x = |(node, _)| Container::attribute(robots, node, "end_x").is_none();
        if robots.values("end_latitude").any(lacks_end_x) {
            at.refuse(
                "robots have `end_latitude`, but start at `x` and `y`",
                "use `end_x` and `end_y`",
            );
        }
        return None;
    }

    let mut places = Vec::new();
    for node in robots.nodes() {
        for (names, axes) in DEGREES.into_iter().zip(METRES) {
            let value = |name| Container::attribute(robots, node, name);
            if names.iter().all(|name| value(name).is_none()) {
                continue;
            }
            match degrees(names, names.map(value)) {
                Ok(degrees) => places.push((node, axes, degrees)),
                Err(error) => {
                    let name = quoted(robots.name(node));
                    return at.fail(
                        format!("the container node {name} is a robot, so its {error}"),
                        node_table::missing_column(at, "container", &error.name),
                    );
                }
            }
        }
    }
    let projection = Projection::around(&places.iter().map(|(.., it)| *it).collect_vec());
    for (node, axes, degrees) in places {
        for (axis, metres) in axes.into_iter().zip(projection.project(degrees)) {
            robots.attribute(node, axis, Value::Float(metres));
        }
    }
    Some(projection)
}

/// Puts a task on the map of the robots, if they have degrees.
pub fn place_task(at: &Cursor, task: &mut RequestNode) -> Result<(), AttributeError> {
    let Some(projection) = at.built.and_then(|built| built.projection) else {
        if task.attribute("x").is_none() && task.attribute("latitude").is_some() {
            return Err(AttributeError {
                name: "x".to_owned(),
                expected: "a number; `latitude` counts only if the robots have that instead of `x`, too",
            });
        }
        return Ok(());
    };
    let degrees = degrees(DEGREES[0], DEGREES[0].map(|name| task.attribute(name)))?;
    for (axis, metres) in METRES[0].into_iter().zip(projection.project(degrees)) {
        task.attributes
            .insert(axis.to_owned(), Value::Float(metres));
    }
    Ok(())
}

/// Refuses places that are too far apart for the map of the robots.
pub fn check_map(at: &Cursor, request: &Request) {
    let Some(BuiltContainer {
        container: robots,
        projection: Some(projection),
        ..
    }) = at.built
    else {
        return;
    };
    let mut owners = Vec::new();
    let mut places = Vec::new();
    let mut add = |owner, names, values| {
        if let Ok(place) = degrees(names, values) {
            owners.push(owner);
            places.push(place);
        }
    };
    for node in robots.nodes() {
        for names in DEGREES {
            add(
                robots.name(node),
                names,
                names.map(|name| robots.attribute(node, name)),
            );
        }
    }
    for task in &request.nodes {
        add(
            &task.name,
            DEGREES[0],
            DEGREES[0].map(|name| task.attribute(name)),
        );
    }
    let Some(pair) = projection.stretched_pair(&places) else {
        return;
    };
    let [one, other] = pair.map(|place| quoted(owners[place]));
    at.refuse(
        format!(
            "the places span too large an area for a flat map: between {one} and {other}, it may \
             be wrong by more than {}%",
            MAX_STRETCH * 100.0
        ),
        "places within 1,500 km of the middle of the robots always fit; split the problem into \
         regions, or give `x` and `y` on a map of your own",
    );
}

/// The values of a latitude and a longitude with these names.
fn degrees(names: [&str; 2], values: [Option<&Value>; 2]) -> Result<[f64; 2], AttributeError> {
    let within = |axis: usize, max: f64, expected| match values[axis].and_then(Value::number) {
        Some(degrees) if degrees.abs() <= max => Ok(degrees),
        _ => Err(AttributeError {
            name: names[axis].to_owned(),
            expected,
        }),
    };
    Ok([
        within(0, 90.0, "a number from -90 to 90, as places are in degrees")?,
        within(
            1,
            360.0,
            "a number from -360 to 360, as places are in degrees",
        )?,
    ])
}

//! Gives robots and tasks their places as the model reads them: degrees become `x` and `y` in
//! metres, and on a map or in a matrix, each place gets its node or its row.

use huddle_problem::model::route::{AttributeError, PlaceAttributes, Travel};
use huddle_problem::model::{ContainerBuilder, Request, RequestNode};

use super::locator::Locator;
use super::refuse_attribute;
use crate::projection::{MAX_STRETCH, Projection};
use crate::schema::prelude::*;
use crate::schema::{BuiltContainer, node_table};

/// The places that a robot may have.
pub const OF_ROBOTS: [PlaceAttributes; 2] = [PlaceAttributes::OWN, PlaceAttributes::END];

/// The places that a task may have.
pub const OF_TASKS: [PlaceAttributes; 2] = [PlaceAttributes::OWN, PlaceAttributes::DESTINATION];

/// The attributes of a robot or a task, by their names.
pub type Attributes<'a> = &'a dyn Fn(&str) -> Option<&'a Value>;

/// What is wrong with a place.
pub struct Misplaced {
    /// The attribute at which it is reported.
    pub attribute: String,
    /// The end of a sentence that says whose place it is.
    pub problem: String,
    pub hint: Option<String>,
}

impl From<AttributeError> for Misplaced {
    fn from(error: AttributeError) -> Self {
        Self {
            problem: format!("so its {error}"),
            attribute: error.name,
            hint: None,
        }
    }
}

impl Misplaced {
    /// Reports it for a task. `source` is the document, if that has the task as it is.
    pub fn refuse_task(self, at: &Cursor, source: Option<&Cursor>, task: &RequestNode) {
        let name = quoted(&task.name);
        let message = format!("the request node {name} is a task, {}", self.problem);
        let section = source.and_then(|document| document.get("request"));
        refuse_attribute(
            at,
            section,
            &task.name,
            &self.attribute,
            &message,
            self.hint,
        );
    }

    /// Reports it for a node of the container at `at`.
    fn refuse_robot(self, at: &Cursor, robot: &str) {
        let name = quoted(robot);
        let message = format!("the container node {name} is a robot, {}", self.problem);
        refuse_attribute(at, Some(*at), robot, &self.attribute, &message, self.hint);
    }

    /// That of a place with a name, where robots travel in straight lines.
    fn without_map(place: PlaceAttributes) -> Self {
        let [x, y, _] = place.axes;
        Self {
            attribute: place.name.to_owned(),
            problem: format!(
                "and has `{}`, but `routes` has no map and no matrix",
                place.name
            ),
            hint: Some(format!(
                "give `{x}` and `{y}`, or rename it if it means something else"
            )),
        }
    }
}

/// Prepares the nodes of the container at `at` for routes. Returns the projection, if their `x` and
/// `y` come from degrees; `None` if one of them has no node on the map, or no row in the matrix.
pub fn place_robots(
    at: &Cursor,
    locator: Option<&Locator>,
    robots: &mut ContainerBuilder,
) -> Option<Option<Projection>> {
    let Some(locator) = locator else {
        let end = PlaceAttributes::END;
        if let Some((node, _)) = robots.values(end.name).next()
            && robots
                .values(end.axes[0])
                .chain(robots.values(end.degrees[0]))
                .next()
                .is_none()
            && !at.context.is_stored
        {
            Misplaced::without_map(end).refuse_robot(at, robots.name(node));
        }
        return Some(project_robots(at, robots));
    };
    let projection = match locator.travel {
        Travel::Map(_) => locator.projection(),
        // Coordinates then serve the radio and the charts.
        _ => project_robots(at, robots),
    };
    for (node, place) in robots
        .nodes()
        .flat_map(|node| OF_ROBOTS.map(|it| (node, it)))
    {
        let attributes = |name: &str| Container::attribute(robots, node, name);
        let located = locator.locate(at, robots.name(node), &attributes, place);
        let located = located.map_err(|mistake| mistake.refuse_robot(at, robots.name(node)));
        for (name, value) in located.ok()? {
            robots.attribute(node, name, value);
        }
    }
    Some(projection)
}

/// Gives robots `x` and `y` if they have only degrees, and returns the projection.
fn project_robots(at: &Cursor, robots: &mut ContainerBuilder) -> Option<Projection> {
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
        for PlaceAttributes {
            degrees: names,
            axes,
            ..
        } in OF_ROBOTS
        {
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

/// Gives a task its places.
pub fn place_task(at: &Cursor, task: &mut RequestNode) -> Result<(), Misplaced> {
    let locator = at.built.and_then(|built| built.locator.as_ref());
    let document = at.document();
    let section = document.get("request").unwrap_or(*at);
    for place in OF_TASKS {
        if at.travel().map().is_none() {
            project_task(at, task, place)?;
        }
        let attributes = |name: &str| task.attribute(name);
        if let Some(locator) = locator {
            for (name, value) in locator.locate(&section, &task.name, &attributes, place)? {
                task.attributes.insert(name.to_owned(), value);
            }
        } else if attributes(place.name).is_some()
            && attributes(place.axes[0]).is_none()
            && !at.context.is_stored
        {
            return Err(Misplaced::without_map(place));
        }
    }
    Ok(())
}

/// Puts a place of a task into the projection of the robots, if they have degrees.
fn project_task(
    at: &Cursor,
    task: &mut RequestNode,
    place: PlaceAttributes,
) -> Result<(), AttributeError> {
    let has = |name: &&str| task.attribute(name).is_some();
    let has_degrees = place.degrees.iter().any(has);
    let needs_coordinates = at.travel().is_euclidean();
    let Some(projection) = at.built.and_then(|built| built.projection) else {
        if needs_coordinates && has_degrees && !has(&place.axes[0]) {
            return Err(AttributeError {
                name: place.axes[0].to_owned(),
                expected: "a number; `latitude` counts only if the robots have that instead of `x`, too",
            });
        }
        return Ok(());
    };
    let is_given = place == PlaceAttributes::OWN || place.axes.iter().any(has);
    if has_degrees || needs_coordinates && is_given {
        let degrees = degrees(
            place.degrees,
            place.degrees.map(|name| task.attribute(name)),
        )?;
        for (axis, metres) in place.axes.into_iter().zip(projection.project(degrees)) {
            task.attributes
                .insert(axis.to_owned(), Value::Float(metres));
        }
    }
    Ok(())
}

/// Refuses places that are too far apart for the map of the robots.
pub fn check_map(at: &Cursor, request: &Request) {
    let Some(BuiltContainer {
        container: robots,
        projection: Some(projection),
        locator: None,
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
        for names in OF_ROBOTS.map(|place| place.degrees) {
            add(
                robots.name(node),
                names,
                names.map(|name| robots.attribute(node, name)),
            );
        }
    }
    for task in &request.nodes {
        for names in OF_TASKS.map(|place| place.degrees) {
            add(&task.name, names, names.map(|name| task.attribute(name)));
        }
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
pub fn degrees(names: [&str; 2], values: [Option<&Value>; 2]) -> Result<[f64; 2], AttributeError> {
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

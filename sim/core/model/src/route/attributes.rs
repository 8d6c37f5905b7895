//! Reads robots and tasks from the attributes of nodes. Times are in seconds there.

use super::{MaxLength, Place, Robot, Routes, Task, Travel, nanos};
use crate::time::Nanos;
use crate::{AttributesRef, Credits, RequestId, RequestNode, Value};

/// The attributes of request nodes that routes read.
pub const TASK_ATTRIBUTES: [&str; 9] = [
    "x", "y", "z", "to_x", "to_y", "to_z", "earliest", "latest", "duration",
];

/// The attributes of container nodes that say where and when a route begins and ends.
pub const ROBOT_ATTRIBUTES: [&str; 8] = [
    "x", "y", "z", "end_x", "end_y", "end_z", "earliest", "latest",
];

/// The names of the attributes that give one place of a robot or a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PlaceAttributes {
    /// Its coordinates.
    pub axes: [&'static str; 3],
    /// Its latitude and longitude. A scenario turns these into coordinates.
    pub degrees: [&'static str; 2],
    /// The name of its node on a map, or of its row in a matrix. There, a scenario gives one to
    /// every place.
    pub name: &'static str,
}

impl PlaceAttributes {
    /// Where a task is, or where a robot sets off.
    pub const OWN: Self = Self {
        axes: ["x", "y", "z"],
        degrees: ["latitude", "longitude"],
        name: "place",
    };

    /// The end point of a robot.
    pub const END: Self = Self {
        axes: ["end_x", "end_y", "end_z"],
        degrees: ["end_latitude", "end_longitude"],
        name: "end_place",
    };

    /// The destination of a delivery.
    pub const DESTINATION: Self = Self {
        axes: ["to_x", "to_y", "to_z"],
        degrees: ["to_latitude", "to_longitude"],
        name: "to_place",
    };
}

/// The latest time in a window or a shift, and the longest duration: 100 years, in seconds.
const MAX_SECONDS: f64 = 100.0 * 365.25 * 86_400.0;

/// The largest coordinate. Squares of distances stay finite.
const MAX_COORDINATE: f64 = 1e100;

/// The lowest speed. A distance whose square vanishes then takes no time either.
const MIN_SPEED: f64 = 1e-100;

/// An attribute that routes need is missing, or has a value that does not fit.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("`{name}` must be {expected}")]
pub struct AttributeError {
    /// The name of the attribute.
    pub name: String,
    /// What would fit, in words.
    pub expected: &'static str,
}

impl Place {
    /// The coordinates of a container node, if it has them.
    pub fn of(attributes: AttributesRef) -> Option<Self> {
        Reader(|name: &str| attributes.get(name))
            .point(PlaceAttributes::OWN.axes, 0.0)
            .ok()
    }
}

impl Robot {
    /// The robot with the `speed` and the other [attributes](ROBOT_ATTRIBUTES) of a container node.
    ///
    /// # Errors
    /// The first attribute that is missing or does not fit.
    pub fn read(routes: &Routes, attributes: AttributesRef) -> Result<Self, AttributeError> {
        let node = Reader(|name: &str| attributes.get(name));
        let place = node.place(&routes.travel, PlaceAttributes::OWN, 0.0)?;
        let end = node.second_place(&routes.travel, PlaceAttributes::END, place)?;
        let end = end.or(routes.returns.then_some(place));
        let max_length = match &routes.max_length {
            Some(MaxLength::Uniform(length)) => Some(*length),
            Some(MaxLength::Attribute(name)) if node.is_limited(name) => {
                Some(node.number(name, "a number from 0", |length| length >= 0.0)?)
            }
            _ => None,
        };
        Ok(Self {
            place,
            end,
            has_set_off: false,
            earliest: node.time("earliest")?.unwrap_or(routes.start),
            latest: node.deadline()?,
            speed: node.speed()?,
            max_length,
            decay: routes.decay(),
        })
    }
}

impl Task {
    /// The task with the [attributes](TASK_ATTRIBUTES) of a request node.
    ///
    /// # Errors
    /// The first attribute that is missing or does not fit.
    pub fn read(
        travel: &Travel,
        request: RequestId,
        node: &RequestNode,
        credits: Credits,
    ) -> Result<Self, AttributeError> {
        let threshold = node.threshold();
        let node = Reader(|name: &str| node.attribute(name));
        let place = node.place(travel, PlaceAttributes::OWN, 0.0)?;
        Ok(Self {
            request,
            place,
            destination: node.second_place(travel, PlaceAttributes::DESTINATION, place)?,
            earliest: node.time("earliest")?.unwrap_or(0),
            latest: node.deadline()?,
            duration: node.time("duration")?.unwrap_or(0),
            credits,
            threshold,
        })
    }
}

/// The attributes of one node, by their names.
struct Reader<F>(F);

impl<'a, F: Fn(&str) -> Option<&'a Value>> Reader<F> {
    fn has(&self, name: &str) -> bool {
        self.0(name).is_some()
    }

    /// Whether the attribute sets a limit: it is there, and is not `unlimited`.
    fn is_limited(&self, name: &str) -> bool {
        self.0(name).is_some_and(|value| !value.is_unlimited())
    }

    fn speed(&self) -> Result<f64, AttributeError> {
        self.number("speed", "a number above 0", |speed| speed > 0.0)?;
        self.number("speed", "at least 1e-100", |speed| speed >= MIN_SPEED)
    }

    fn deadline(&self) -> Result<Option<Nanos>, AttributeError> {
        if !self.is_limited("latest") {
            return Ok(None);
        }
        self.time("latest")
    }

    /// The place that these attributes give. Without a third coordinate, it is at `height`.
    fn place(
        &self,
        travel: &Travel,
        names: PlaceAttributes,
        height: f64,
    ) -> Result<Place, AttributeError> {
        let expected = match travel {
            Travel::Straight => return self.point(names.axes, height),
            Travel::Map(_) => "the name of a node of the map, unless coordinates give the place",
            Travel::Matrix(_) => "the name of a row of the matrix",
        };
        let found = self.0(names.name).and_then(|name| travel.find(&name.to_string()));
        let mut place = found.ok_or_else(|| AttributeError {
            name: names.name.to_owned(),
            expected,
        })?;
        if matches!(travel, Travel::Matrix(_)) && self.has(names.axes[0]) {
            // Charts show it there.
            place = Place {
                node: place.node,
                ..self.point(names.axes, height)?
            };
        }
        Ok(place)
    }

    /// The end point or the destination after a `first` place, if the node has one.
    fn second_place(
        &self,
        travel: &Travel,
        names: PlaceAttributes,
        first: Place,
    ) -> Result<Option<Place>, AttributeError> {
        let is_named = !travel.is_euclidean() && self.has(names.name);
        if !is_named && !names.axes.iter().any(|name| self.has(name)) {
            return Ok(None);
        }
        self.place(travel, names, first.z).map(Some)
    }

    /// The point with the coordinates of these names. Without the last one, it is at `height`.
    fn point(&self, [x, y, z]: [&str; 3], height: f64) -> Result<Place, AttributeError> {
        let coordinate = |name| {
            self.number(name, "a number from -1e100 to 1e100", |it| {
                it.abs() <= MAX_COORDINATE
            })
        };
        Ok(Place {
            x: coordinate(x)?,
            y: coordinate(y)?,
            z: if self.has(z) { coordinate(z)? } else { height },
            node: None,
        })
    }

    fn time(&self, name: &str) -> Result<Option<Nanos>, AttributeError> {
        if !self.has(name) {
            return Ok(None);
        }
        let fits = |seconds| (0.0..=MAX_SECONDS).contains(&seconds);
        let expected = match name {
            "duration" => "a duration from 0 to 100 years, such as `30s` or `00:15:00`",
            _ => "a duration from 0 to 100 years, such as `30s`, `08:00` or `2027-01-08T08:00`",
        };
        Ok(Some(nanos(self.number(name, expected, fits)?)))
    }

    /// The value of an attribute as a finite number that `fits`.
    fn number(
        &self,
        name: &str,
        expected: &'static str,
        fits: impl Fn(f64) -> bool,
    ) -> Result<f64, AttributeError> {
        match self.0(name).and_then(Value::number) {
            Some(number) if number.is_finite() && fits(number) => Ok(number),
            _ => Err(AttributeError {
                name: name.to_owned(),
                expected,
            }),
        }
    }
}

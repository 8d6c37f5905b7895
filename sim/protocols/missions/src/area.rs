//! The rectangle that idle robots explore.

use huddle_model::route::Place;

/// The lowest and the highest coordinates of the waypoints of exploring robots.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Area {
    /// From west to east.
    pub x: (f64, f64),
    /// From south to north.
    pub y: (f64, f64),
}

impl Area {
    /// Two opposite corners, at the height 0.
    pub fn corners(&self) -> [Place; 2] {
        [
            Place::flat(self.x.0, self.y.0),
            Place::flat(self.x.1, self.y.1),
        ]
    }

    /// The point at some shares of its width and its height.
    pub(crate) fn point(&self, shares: [f64; 2], z: f64) -> Place {
        Place {
            x: self.x.0 + shares[0] * (self.x.1 - self.x.0),
            y: self.y.0 + shares[1] * (self.y.1 - self.y.0),
            z,
            node: None,
        }
    }

    /// Whether a place lies in it, at any height.
    pub fn contains(&self, place: Place) -> bool {
        self.distance(place.z, place) == 0.0
    }

    /// How close to a place a robot can come that explores at the height `z`.
    pub fn distance(&self, z: f64, place: Place) -> f64 {
        place.distance(Place {
            x: place.x.clamp(self.x.0, self.x.1),
            y: place.y.clamp(self.y.0, self.y.1),
            z,
            node: None,
        })
    }
}

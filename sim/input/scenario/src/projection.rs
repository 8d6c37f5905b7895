//! A flat map for places that are given by latitude and longitude.

/// The mean radius of the Earth, in metres.
const EARTH_RADIUS: f64 = 6_371_008.8;

/// The largest share by which a distance on the map may exceed that on the Earth.
pub const MAX_STRETCH: f64 = 0.01;

/// The most pairs of places whose distances are compared one by one.
const MAX_COMPARED: usize = 5_000_000;

/// The azimuthal equidistant projection around the middle of some places (Snyder, "Map Projections:
/// A Working Manual", 1987, section 25). Distances from the middle are those of great circles, and
/// no other is shorter. Places are a latitude and a longitude, in degrees.
#[derive(Clone, Copy, Debug)]
pub struct Projection {
    middle: [f64; 2],
}

impl Projection {
    /// The map of at least one place. It is centred on Greenwich, unless the places are closer
    /// together across the date line.
    pub fn around(places: &[[f64; 2]]) -> Self {
        let around = |middle| {
            corners(
                places
                    .iter()
                    .map(|[north, east]| [*north, near(*east, middle)]),
            )
        };
        let width = |[low, high]: [[f64; 2]; 2]| high[1] - low[1];
        let crosses_date_line = width(around(180.0)) < width(around(0.0));
        let [low, high] = around(if crosses_date_line { 180.0 } else { 0.0 });
        Self {
            middle: [0, 1].map(|axis| low[axis].midpoint(high[axis])),
        }
    }

    /// The `x` and `y` of a place, in metres east and north of the middle.
    pub fn project(&self, place: [f64; 2]) -> [f64; 2] {
        let [east, north, up] = direction(self.middle, place);
        let aside = libm::hypot(east, north);
        let metres = libm::atan2(aside, up) * EARTH_RADIUS;
        if aside == 0.0 {
            return [0.0, metres];
        }
        [east / aside * metres, north / aside * metres]
    }

    /// The positions of two places that may be more than [`MAX_STRETCH`] too far apart on the map.
    pub fn stretched_pair(&self, places: &[[f64; 2]]) -> Option<[usize; 2]> {
        // At the angle c from the middle, the map stretches by at most c / sin c.
        let is_remote = |place: &usize| {
            let angle = angle_between(self.middle, places[*place]);
            angle > (1.0 + MAX_STRETCH) * libm::sin(angle)
        };
        let is_stretched = |pair: [usize; 2]| {
            let [one, other] = pair.map(|place| places[place]);
            let [from, to] = [one, other].map(|place| self.project(place));
            let on_map = libm::hypot(to[0] - from[0], to[1] - from[1]);
            // A millimetre allows for rounding.
            on_map > (1.0 + MAX_STRETCH) * angle_between(one, other) * EARTH_RADIUS + 1e-3
        };
        let remote = (0..places.len()).filter(is_remote);
        let pairs = remote.flat_map(|one| (0..places.len()).map(move |other| [one, other]));
        for (compared, pair) in pairs.enumerate() {
            if pair[0] != pair[1] && (compared > MAX_COMPARED || is_stretched(pair)) {
                return Some(pair);
            }
        }
        None
    }
}

/// The unit vector from the centre of the Earth to a place, in the east, north and up of another.
fn direction(from: [f64; 2], to: [f64; 2]) -> [f64; 3] {
    let (sin_from, cos_from) = libm::sincos(from[0].to_radians());
    let (sin_to, cos_to) = libm::sincos(to[0].to_radians());
    let (sin_east, cos_east) = libm::sincos((to[1] - from[1]).to_radians());
    [
        cos_to * sin_east,
        cos_from * sin_to - sin_from * cos_to * cos_east,
        sin_from * sin_to + cos_from * cos_to * cos_east,
    ]
}

/// The angle between two places at the centre of the Earth, in radians.
fn angle_between(one: [f64; 2], other: [f64; 2]) -> f64 {
    let [east, north, up] = direction(one, other);
    libm::atan2(libm::hypot(east, north), up)
}

/// A longitude that means the same, and differs from another one by at most 180 degrees.
fn near(longitude: f64, other: f64) -> f64 {
    longitude - 360.0 * ((longitude - other) / 360.0).round()
}

/// The lowest and the highest coordinates of some positions.
pub fn corners(places: impl Iterator<Item = [f64; 2]>) -> [[f64; 2]; 2] {
    places.fold(
        [[f64::MAX; 2], [f64::MIN; 2]],
        |[low, high], [one, other]| {
            [
                [low[0].min(one), low[1].min(other)],
                [high[0].max(one), high[1].max(other)],
            ]
        },
    )
}

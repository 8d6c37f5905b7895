//! A flat map for places that are given by latitude and longitude.

/// The mean radius of the Earth, in metres.
const EARTH_RADIUS: f64 = 6_371_008.8;

/// A map that stretches distances by a larger share gets a warning.
const MAX_STRETCH: f64 = 0.02;

/// An equirectangular projection around the middle of some places. In a city it is wrong by less
/// than a metre per kilometre. Places are a latitude and a longitude, in degrees.
#[derive(Clone, Copy, Debug)]
pub struct Projection {
    corners: [[f64; 2]; 2],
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
        Self {
            corners: around(if crosses_date_line { 180.0 } else { 0.0 }),
        }
    }

    /// The `x` and `y` of a place, in metres east and north of the middle.
    pub fn project(&self, [latitude, longitude]: [f64; 2]) -> [f64; 2] {
        let [north, east] = self.middle();
        let metres = |degrees: f64| degrees.to_radians() * EARTH_RADIUS;
        let x = metres(near(longitude, east) - east) * libm::cos(north.to_radians());
        [x, metres(latitude - north)]
    }

    /// A warning if the map is too large to be flat, once it also has this place.
    pub fn warning_about(&self, [latitude, longitude]: [f64; 2]) -> Option<String> {
        let [north, east] = self.middle();
        // The middle stays where it is, so the map grows on both sides.
        let place = [latitude, near(longitude, east)];
        let opposite = [2.0 * north - place[0], 2.0 * east - place[1]];
        let [low, high] = corners(self.corners.into_iter().chain([place, opposite]));
        let percent = MAX_STRETCH * 100.0;
        (stretch(low, high) > MAX_STRETCH).then(|| {
            format!(
                "the nodes span too large an area for a flat map projection: some distances are \
                 wrong by more than {percent}%"
            )
        })
    }

    fn middle(&self) -> [f64; 2] {
        let [low, high] = self.corners;
        [0, 1].map(|axis| (low[axis] + high[axis]) / 2.0)
    }
}

/// The largest share by which a flat map gets distances wrong, between its corners in degrees.
fn stretch(low: [f64; 2], high: [f64; 2]) -> f64 {
    let [south, west] = low.map(f64::to_radians);
    let [north, east] = high.map(f64::to_radians);
    let error = |latitude| (libm::cos(south.midpoint(north)) / libm::cos(latitude) - 1.0).abs();
    // A line of latitude is longer than the great circle between its ends, by about this share.
    let detour = ((east - west) * libm::sin(north.abs().max(south.abs()))).powi(2) / 24.0;
    error(south).max(error(north)).max(detour)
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

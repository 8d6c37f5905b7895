//! The distances of TSPLIB that are no straight lines (G. Reinelt, "TSPLIB 95", sections 1 and 2).

use itertools::{Itertools, iproduct};

/// The distances between all cities, row by row.
pub type Distances = Vec<Vec<f64>>;

/// What `EDGE_WEIGHT_TYPE` says.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Weights {
    /// Straight lines between points with this many coordinates.
    Euclidean(usize),
    /// Kilometres on the Earth, between latitudes and longitudes.
    Geographical,
    /// That of the problems `att48` and `att532`.
    PseudoEuclidean,
    /// The file lists them.
    Explicit,
}

impl Weights {
    pub const EXPECTED: &str = "`EUC_2D`, `EUC_3D`, `CEIL_2D`, `GEO`, `ATT` or `EXPLICIT`";

    pub fn named(name: &str) -> Option<Self> {
        Some(match name {
            "EUC_2D" | "CEIL_2D" => Self::Euclidean(2),
            "EUC_3D" => Self::Euclidean(3),
            "GEO" => Self::Geographical,
            "ATT" => Self::PseudoEuclidean,
            "EXPLICIT" => Self::Explicit,
            _ => return None,
        })
    }

    /// The distances that follow from the coordinates of cities; `None` for straight lines, and for
    /// those that are listed.
    pub fn between(self, cities: &[Vec<f64>]) -> Option<Distances> {
        let distance = match self {
            Self::Geographical => geographical,
            Self::PseudoEuclidean => pseudo_euclidean,
            Self::Euclidean(_) | Self::Explicit => return None,
        };
        let row = |from: &Vec<f64>| cities.iter().map(|to| distance(from, to)).collect();
        Some(cities.iter().map(row).collect())
    }
}

/// Coordinates are degrees and minutes, as `DDD.MM`.
fn geographical(from: &[f64], to: &[f64]) -> f64 {
    #[expect(clippy::approx_constant, reason = "the published optima rest on it")]
    const PI: f64 = 3.141_592;
    const RADIUS: f64 = 6_378.388;
    let radians = |angle: f64| PI * (angle.trunc() + 5.0 * angle.fract() / 3.0) / 180.0;
    let [north, east, other_north, other_east] = [from[0], from[1], to[0], to[1]].map(radians);
    let along = libm::cos(east - other_east);
    let (apart, together) = (
        libm::cos(north - other_north),
        libm::cos(north + other_north),
    );
    let cosine = 0.5 * ((1.0 + along) * apart - (1.0 - along) * together);
    (RADIUS * libm::acos(cosine.clamp(-1.0, 1.0)) + 1.0).trunc()
}

fn pseudo_euclidean(from: &[f64], to: &[f64]) -> f64 {
    let (x, y) = (from[0] - to[0], from[1] - to[1]);
    ((x * x + y * y) / 10.0).sqrt().ceil()
}

/// What `EDGE_WEIGHT_FORMAT` says: the part of the matrix that is listed, row by row.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Layout {
    Full,
    Upper { has_diagonal: bool },
    Lower { has_diagonal: bool },
}

impl Layout {
    pub const EXPECTED: &str =
        "`FULL_MATRIX`, or a triangle such as `UPPER_ROW` or `LOWER_DIAG_ROW`";

    pub fn named(name: &str) -> Option<Self> {
        let has_diagonal = name.contains("_DIAG");
        // A triangle by columns is the other one by rows.
        Some(match &*name.replace("_DIAG", "") {
            "FULL_MATRIX" => Self::Full,
            "UPPER_ROW" | "LOWER_COL" => Self::Upper { has_diagonal },
            "LOWER_ROW" | "UPPER_COL" => Self::Lower { has_diagonal },
            _ => return None,
        })
    }

    /// The row and the column of each number that is listed for this many cities.
    pub fn cells(self, cities: usize) -> Vec<(usize, usize)> {
        let is_listed = |(row, column): &(usize, usize)| match self {
            Self::Full => true,
            Self::Upper { has_diagonal } => row < column || has_diagonal && row == column,
            Self::Lower { has_diagonal } => row > column || has_diagonal && row == column,
        };
        iproduct!(0..cities, 0..cities)
            .filter(is_listed)
            .collect_vec()
    }
}

//! How far it is from one place to another, and how long that takes.
//!
//! | form | a trip is | symmetric | triangle inequality | bounded by coordinates |
//! |---|---|---|---|---|
//! | [`Travel::Straight`] | a straight line | yes | yes | yes |
//! | [`Travel::Map`] | a shortest path | no | yes | no |
//! | [`Travel::Matrix`] | a cell of a table | no | no | no |
//!
//! Code that relies on one of these properties asks for it first. Radio range and sensing are not
//! travel: they use [`Place::distance`].

mod grid;
mod map;
mod matrix;

use std::sync::Arc;

use itertools::Itertools;

use super::{Place, Task, nanos};
use crate::time::Nanos;
pub use grid::Grid;
pub use map::{Map, MapBuilder, MapEdge};
pub use matrix::Matrix;

/// How robots get from place to place. Clones are cheap, and share their shortest paths.
///
/// On a map and in a matrix, all places must have a [`node`](Place::node); the methods panic
/// otherwise.
#[derive(Clone, Debug, Default)]
pub enum Travel {
    /// In straight lines.
    #[default]
    Straight,
    /// Along the edges of a graph.
    Map(Arc<Map>),
    /// Directly from one row of a table to another.
    Matrix(Arc<Matrix>),
}

/// The journey from one place to another. Where there is no way, its length is infinite, and its
/// time is the longest that there is.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Trip {
    /// How far it is.
    pub length: f64,
    /// How long it takes, rounded to whole nanoseconds.
    pub time: Nanos,
}

impl Travel {
    /// The length of the trip between two places; infinite if there is no way.
    #[inline(always)]
    pub fn distance(&self, from: Place, to: Place) -> f64 {
        if self.is_euclidean() {
            return from.distance(to);
        }
        self.look_up(from.node, to.node)
    }

    /// The length of the trip between two nodes or rows. It is not inlined, so that straight lines
    /// can be.
    #[inline(never)]
    fn look_up(&self, from: Option<u32>, to: Option<u32>) -> f64 {
        let [from, to] = [from, to].map(|node| node.expect("trips begin and end at nodes"));
        match self {
            Self::Map(map) => map.distance(from, to),
            Self::Matrix(matrix) => matrix.distance(from, to),
            Self::Straight => unreachable!("straight lines have no nodes"),
        }
    }

    /// The trip between two places for a robot of some speed.
    #[inline(always)]
    pub fn trip(&self, from: Place, to: Place, speed: f64) -> Trip {
        let length = self.distance(from, to);
        Trip {
            length,
            time: nanos(self.listed_time(from, to).unwrap_or(length / speed)),
        }
    }

    /// The seconds that it takes, not rounded; infinite if there is no way.
    pub fn seconds(&self, from: Place, to: Place, speed: f64) -> f64 {
        let listed = self.listed_time(from, to);
        listed.unwrap_or_else(|| self.distance(from, to) / speed)
    }

    /// The seconds of a trip, if they do not follow from the speed.
    #[inline]
    fn listed_time(&self, from: Place, to: Place) -> Option<f64> {
        match self {
            Self::Matrix(matrix) => matrix.seconds(node_of(from), node_of(to)),
            Self::Straight | Self::Map(_) => None,
        }
    }

    /// The length of the trip that is part of a task: that of a delivery, or else 0.
    #[inline]
    pub fn carried(&self, task: &Task) -> f64 {
        let destination = task.destination;
        destination.map_or(0.0, |to| self.distance(task.place, to))
    }

    /// What a task adds to the length of a route, which is negative only for a shortcut.
    pub fn detour(&self, without: f64, with: f64) -> f64 {
        if self.has_shortcuts() {
            with - without
        } else {
            // Anything less is a rounding error.
            (with - without).max(0.0)
        }
    }

    /// How near two tasks are: the shorter of the trips from the end of one to the other.
    #[inline]
    pub fn gap(&self, one: &Task, other: &Task) -> f64 {
        let there = self.distance(one.last_place(), other.place);
        if self.is_euclidean() && one.destination.is_none() && other.destination.is_none() {
            return there;
        }
        there.min(self.distance(other.last_place(), one.place))
    }

    /// Whether distances are those of the coordinates, and so the same in both directions.
    #[inline]
    pub fn is_euclidean(&self) -> bool {
        matches!(self, Self::Straight)
    }

    /// Whether the way by a third place can be shorter or faster than the direct trip. Otherwise
    /// the triangle inequality holds, and times are in proportion to distances.
    #[inline]
    pub fn has_shortcuts(&self) -> bool {
        matches!(self, Self::Matrix(_))
    }

    /// The map, if robots are on one.
    pub fn map(&self) -> Option<&Arc<Map>> {
        match self {
            Self::Map(map) => Some(map),
            Self::Straight | Self::Matrix(_) => None,
        }
    }

    /// The node of the map, or the row of the matrix, that has a name. A row lies at the origin.
    pub fn find(&self, name: &str) -> Option<Place> {
        match self {
            Self::Straight => None,
            Self::Map(map) => Some(map.place(map.find(name)?)),
            Self::Matrix(matrix) => Some(Place {
                node: Some(matrix.find(name)?),
                ..Place::flat(0.0, 0.0)
            }),
        }
    }

    /// The name of the node or the row of a place, if it has one.
    pub fn name(&self, place: Place) -> Option<&str> {
        match self {
            Self::Straight => None,
            Self::Map(map) => Some(map.name(place.node?)),
            Self::Matrix(matrix) => Some(matrix.name(place.node?)),
        }
    }

    /// The corners of a trip, with both its ends; none if a map has no way. Only a map has more
    /// than two.
    pub fn polyline(&self, from: Place, to: Place) -> Vec<Place> {
        let Self::Map(map) = self else {
            return vec![from, to];
        };
        let path = map.path(node_of(from), node_of(to));
        path.map_or_else(Vec::new, |path| map.polyline(&path))
    }

    /// No trip between two of these places is longer than this, unless there is no way at all.
    pub fn span(&self, places: &[Place]) -> f64 {
        if self.is_euclidean() {
            return Place::diagonal(places.iter().copied());
        }
        let places = places.iter().copied().unique_by(|place| place.node);
        let places = places.collect_vec();
        let mut span = 0.0;
        for to in &places {
            let lengths = places.iter().map(|from| self.distance(*from, *to));
            span = lengths.filter(|it| it.is_finite()).fold(span, f64::max);
        }
        span
    }
}

/// Maps and matrices are equal only to themselves.
impl PartialEq for Travel {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Straight, Self::Straight) => true,
            (Self::Map(one), Self::Map(other)) => Arc::ptr_eq(one, other),
            (Self::Matrix(one), Self::Matrix(other)) => Arc::ptr_eq(one, other),
            _ => false,
        }
    }
}

#[inline]
fn node_of(place: Place) -> u32 {
    place.node.expect("trips begin and end at nodes")
}

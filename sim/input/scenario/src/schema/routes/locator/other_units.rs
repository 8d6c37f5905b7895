//! Places in degrees or kilometres on a map in metres. If the origin of the map is in its middle,
//! they are close to some node, so the length of their moves does not give them away.

use huddle_problem::model::route::{Map, Place, PlaceAttributes};
use huddle_problem::wording::amount;

use super::{Move, Point, Snapping};
use crate::projection::corners;
use crate::schema::prelude::*;
use crate::schema::routes::places::Misplaced;
use crate::schema::routes::refuse_attribute;
use crate::travel::Degrees;

/// The lowest and the highest `x` and `y`.
type Area = [[f64; 2]; 2];

/// Places are a mere dot on a map that is this many times as wide. In kilometres, it is 1,000 times.
const DOT: f64 = 500.0;

/// The area of a map in the projection of its degrees, if its `x` and `y` are far larger than degrees.
pub fn area_in_degrees(map: &Map, degrees: Option<&Degrees>) -> Option<Area> {
    let degrees = degrees.filter(|it| !it.are_coordinates)?;
    let area = area_of(&degrees.places);
    (width(area_of(map.places())) > width(area) / 100.0).then_some(area)
}

impl Snapping {
    /// Refuses an `x` and a `y` that are the degrees of a spot on the map, in either order.
    pub(super) fn check_not_in_degrees(
        &self,
        point: Point,
        names: PlaceAttributes,
    ) -> Result<(), Misplaced> {
        let (Some(area), Some(degrees)) = (self.area_in_degrees, &self.degrees) else {
            return Ok(());
        };
        let [x, y] = point.flat.map(f64::from_bits);
        let is_on_map = |spot: &[f64; 2]| {
            spot[0].abs() <= 90.0
                && spot[1].abs() <= 180.0
                && contains(area, 0.0, degrees.projection.project(*spot))
        };
        match [[y, x], [x, y]].into_iter().find(is_on_map) {
            Some([latitude, longitude]) if !point.is_projected => Err(Misplaced {
                attribute: names.axes[0].to_owned(),
                problem: format!(
                    "but its `{}` and `{}` seem to be degrees, and those of the map are not",
                    names.axes[0], names.axes[1]
                ),
                hint: Some(format!(
                    "write `{}: {latitude}, {}: {longitude}` in their place",
                    names.degrees[0], names.degrees[1]
                )),
            }),
            _ => Ok(()),
        }
    }

    /// Refuses all places, or those of the tasks, if they are a mere dot on the map. Robots alone may
    /// well be parked side by side.
    pub(super) fn check_spread(&self, at: &Cursor) {
        let moves = self.moves.borrow();
        let all = moves.iter().collect_vec();
        let of_tasks = moves.iter().filter(|(_, it)| !it.is_robot).collect_vec();
        let has_names = !self.named.borrow().is_empty();
        let dot = if has_names { None } else { self.dot(&all) };
        let Some((spread, first)) = dot.or_else(|| self.dot(&of_tasks)) else {
            return;
        };
        let message = format!(
            "the places seem to be in other units than the map: {} and the others lie within {} of \
             each other, and all move to at most two nodes",
            quoted(&first.owner),
            amount(spread)
        );
        let hint = format!(
            "give places in the units of the map, {}; if they are meant, name their nodes, as in \
             `place: {:?}`",
            self.extent(),
            self.map.name(first.node)
        );
        let document = at.document();
        let section = document.get(if first.is_robot {
            "container"
        } else {
            "request"
        });
        refuse_attribute(
            at,
            section,
            &first.owner,
            first.attribute,
            &message,
            Some(hint),
        );
    }

    /// How far apart some places are, and the first one, if they seem to be in a larger unit.
    fn dot<'m>(&self, moves: &[(&Point, &'m Move)]) -> Option<(f64, &'m Move)> {
        let (_, first) = *moves.first()?;
        if moves
            .iter()
            .any(|(point, it)| point.is_projected || it.is_sampled)
            || moves.iter().map(|(_, it)| it.node).unique().count() > 2
        {
            return None;
        }
        let points = moves
            .iter()
            .map(|(point, _)| point.flat.map(f64::from_bits));
        let spread = width(corners(points.clone()));
        let area = area_of(self.map.places());
        let longest = moves.iter().map(|(_, it)| it.distance).fold(0.0, f64::max);
        if spread == 0.0 || spread * DOT > width(area) || longest <= self.tolerance() {
            return None;
        }
        let mut in_metres = points.map(|point| point.map(|it| it * 1e3));
        let fits_as_kilometres = in_metres.all(|it| contains(area, self.longest_edge, it));
        let moves_far = longest > 3.0 * spread && longest > self.longest_edge / 100.0;
        (fits_as_kilometres || moves_far).then_some((spread, first))
    }
}

fn area_of(places: &[Place]) -> Area {
    corners(places.iter().map(|it| [it.x, it.y]))
}

/// The longer side of an area.
fn width([low, high]: Area) -> f64 {
    (high[0] - low[0]).max(high[1] - low[1])
}

fn contains([low, high]: Area, margin: f64, point: [f64; 2]) -> bool {
    (0..2).all(|axis| (low[axis] - margin..=high[axis] + margin).contains(&point[axis]))
}

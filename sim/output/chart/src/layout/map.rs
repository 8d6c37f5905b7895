//! Places nodes by their own coordinates, as on a map, so that readers recognise their graph.

use huddle_problem::model::order::OrderItems;
use huddle_record::GraphNode;
use itertools::Itertools;

use super::Layout;
use crate::geometry::{Area, Point, point};

/// The attributes that hold coordinates: to the right, and upwards. Degrees come after the first
/// pair.
const COORDINATES: [[&str; 2]; 4] = [
    ["x", "y"],
    ["Longitude", "Latitude"],
    ["longitude", "latitude"],
    ["lon", "lat"],
];
/// The least distance between nodes, relative to that in a square grid of as many nodes.
const MIN_DISTANCE: f64 = 0.5;
/// The most rounds in which close nodes are pushed apart.
const ROUNDS: usize = 60;

/// The attributes with the coordinates of all nodes, and these places; `None` if some node has
/// none, or most share their place with others.
pub fn coordinates(nodes: &[&GraphNode]) -> Option<([&'static str; 2], Vec<Point>)> {
    COORDINATES.into_iter().find_map(|names| {
        let place = |node: &&GraphNode| {
            let [right, up] = names.map(|name| {
                node.attributes
                    .get(name)?
                    .as_f64()
                    .filter(|number| number.abs() < 1e12)
            });
            Some(point(right?, -up?))
        };
        let places: Vec<Point> = nodes.iter().map(place).collect::<Option<_>>()?;
        let different = places
            .iter()
            .unique_by(|place| (place.x.to_bits(), place.y.to_bits()))
            .count();
        (different > 1 && different * 2 >= places.len()).then_some((names, places))
    })
}

/// Lays nodes out by their coordinates; `None` if they have none.
pub fn arrange(nodes: &[&GraphNode]) -> Option<Layout> {
    let (names, mut places) = coordinates(nodes)?;
    let count = nodes.len() as f64;
    if names != COORDINATES[0] {
        // A degree to the east is shorter, the further it is from the equator.
        let latitude = places.iter().map(|place| place.y).sum::<f64>() / count;
        for place in &mut places {
            place.x *= libm::cos(latitude.to_radians()).max(0.1);
        }
    }
    let area = Area::of(&places);
    let width = area.width().max(area.height() / 20.0);
    let height = area.height().max(area.width() / 20.0);
    for place in &mut places {
        *place = *place * (count / (width * height).max(1e-300)).sqrt();
    }
    (0..ROUNDS).find(|_| !push_apart(&mut places));
    Some(Layout::shifted(&places))
}

/// Moves nodes apart that are too close; returns whether there were any.
fn push_apart(places: &mut [Point]) -> bool {
    let order = (0..places.len())
        .ordered_by(|one, other| places[*one].x.total_cmp(&places[*other].x))
        .collect_vec();
    let mut some = false;
    for (position, &one) in order.iter().enumerate() {
        for &other in &order[position + 1..] {
            let offset = places[other] - places[one];
            let distance = offset.length();
            if offset.x > MIN_DISTANCE {
                break;
            } else if distance <= MIN_DISTANCE - 1e-3 {
                let direction = if distance > 0.0 {
                    point(offset.x / distance, offset.y / distance)
                } else {
                    point(0.8, 0.6)
                };
                let push = direction * ((MIN_DISTANCE - distance) / 2.0);
                (places[one], places[other], some) =
                    (places[one] - push, places[other] + push, true);
            }
        }
    }
    some
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(names: [&str; 2], places: &[(f64, f64)]) -> Vec<GraphNode> {
        let node = |(right, up): &(f64, f64)| GraphNode {
            name: String::new(),
            kind: String::new(),
            rank: None,
            attributes: [
                (names[0].to_owned(), (*right).into()),
                (names[1].to_owned(), (*up).into()),
            ]
            .into(),
        };
        places.iter().map(node).collect()
    }

    #[test]
    fn the_north_is_above_and_degrees_are_shorter_away_from_the_equator() {
        let corners = [(10.0, 59.0), (12.0, 59.0), (10.0, 61.0), (12.0, 61.0)];
        let Layout {
            places,
            width,
            height,
        } = arrange(
            &nodes(["Longitude", "Latitude"], &corners)
                .iter()
                .collect_vec(),
        )
        .unwrap();
        assert!(places[0].y > places[2].y && places[1].x > places[0].x);
        // The cosine of 60 degrees is a half.
        assert!((width / height - 0.5).abs() < 1e-9, "{width} by {height}");
    }

    #[test]
    fn nodes_that_share_a_place_are_pushed_apart_unless_most_do() {
        let some = [(0.0, 0.0), (0.0, 0.0), (3.0, 0.0), (0.0, 3.0)];
        let places = arrange(&nodes(["x", "y"], &some).iter().collect_vec())
            .unwrap()
            .places;
        let dx = places[0].x - places[1].x;
        let dy = places[0].y - places[1].y;
        assert!((dx * dx + dy * dy).sqrt() > MIN_DISTANCE - 0.01);
        assert_eq!(
            arrange(&nodes(["x", "y"], &[(1.0, 1.0); 5]).iter().collect_vec()),
            None
        );
        assert_eq!(
            arrange(&nodes(["x", "z"], &some).iter().collect_vec()),
            None
        );
    }
}

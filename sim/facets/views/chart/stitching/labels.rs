//! Places labels beside their nodes. A label should not cover nodes, labels or stitches, and few
//! edges.

use crate::geometry::{Area, Point, point};

/// Cost of covering a label or a holder: more than everything else together.
const COVERING: f64 = 100_000.0;
/// Cost of covering another node: much more than crossing lines.
const COVERING_FREE: f64 = 1_000.0;
/// Distances from its node that are tried for a label; only the first if it may be left out.
const REACHES: [f64; 8] = [3.0, 14.0, 28.0, 44.0, 62.0, 84.0, 110.0, 140.0];

/// The place of a label beside its node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Label {
    /// Where it is.
    pub area: Area,
    /// Whether it is so far from its node that it needs a connecting line.
    pub is_far: bool,
    /// Whether it covers no other label and no node.
    pub is_clear: bool,
}

/// Finds places for labels, and remembers which are taken.
pub struct Labels {
    /// The area for labels.
    pub bounds: Area,
    /// Nodes that a label may cover only to avoid covering `taken`.
    pub nodes: Vec<Area>,
    /// Nodes and labels that no label should cover.
    pub taken: Vec<Area>,
    /// The ends of each stitch.
    pub stitches: Vec<[Point; 2]>,
    /// Edges of the container.
    pub edges: Vec<[Point; 2]>,
    /// Whether there are so many edges that labels cannot keep off them, and are hard to read on
    /// more than one.
    pub is_crowded: bool,
}

impl Labels {
    /// Finds the best place beside a node for a label of this width and height. One that is not
    /// needed only gets a place where it covers nothing and crosses few edges.
    pub fn find(&self, node: Point, radius: f64, size: Point, is_needed: bool) -> Option<Label> {
        let reaches = REACHES
            .iter()
            .enumerate()
            .take(if is_needed { REACHES.len() } else { 1 });
        let places = reaches.flat_map(|(order, reach)| {
            around(node, radius + reach, size)
                .enumerate()
                .filter_map(move |(turn, area)| {
                    let lead = if order > 0 {
                        self.cost_of_lead(node, &area)
                    } else {
                        0.0
                    };
                    let cost = self.cost(&area, node, is_needed)?
                        + lead
                        + order as f64 * 5.0
                        + turn as f64 * 0.1;
                    Some((
                        cost,
                        Label {
                            area,
                            is_far: order > 0,
                            is_clear: cost < COVERING_FREE,
                        },
                    ))
                })
        });
        places
            .min_by(|one, other| one.0.total_cmp(&other.0))
            .map(|(_, label)| label)
    }

    /// The cost of a place; `None` if it is not acceptable.
    fn cost(&self, area: &Area, node: Point, is_needed: bool) -> Option<f64> {
        let covered = |areas| {
            others(areas, node)
                .filter(|taken| taken.overlaps(area))
                .count() as f64
        };
        let met = |lines: &[[Point; 2]]| {
            lines
                .iter()
                .filter(|[from, to]| area.meets_line(*from, *to))
                .count() as f64
        };
        let outside = if self.bounds.contains(area) {
            0.0
        } else {
            20.0 * COVERING
        };
        let cost = outside
            + covered(&self.taken) * COVERING
            + covered(&self.nodes) * COVERING_FREE
            + met(&self.stitches) * 25.0;
        let edges = (is_needed || cost == 0.0).then(|| met(&self.edges))?;
        let (max_edges, edge_cost) = if self.is_crowded {
            (1.0, 0.1)
        } else {
            (3.0, 2.0)
        };
        (is_needed || edges <= max_edges).then_some(cost + edges * edge_cost)
    }

    /// The cost of the line from a node to its label. If it crosses another node or label, it seems
    /// to name that one.
    fn cost_of_lead(&self, node: Point, label: &Area) -> f64 {
        let end = label.nearest(node);
        let areas = others(&self.taken, node).chain(others(&self.nodes, node));
        areas.filter(|area| area.meets_line(node, end)).count() as f64 * COVERING_FREE
    }

    /// Marks a label and its connecting line as taken.
    pub fn take(&mut self, node: Point, label: &Label) {
        self.taken.push(label.area);
        self.stitches
            .extend(label.is_far.then(|| [node, label.area.nearest(node)]));
    }
}

/// The areas without the node's own.
fn others(areas: &[Area], node: Point) -> impl Iterator<Item = &Area> {
    areas.iter().filter(move |area| {
        (area.left + area.right - 2.0 * node.x).abs() > 0.02
            || (area.centre() - node).length() > 0.01
    })
}

/// Areas of a size around a node: right, left, below, above, at the corners, and between, so that a
/// label can avoid a neighbour.
fn around(node: Point, reach: f64, size: Point) -> impl Iterator<Item = Area> {
    let across = size.x / 2.0;
    let down = size.y / 2.0;
    let side = point(reach + across, 0.0);
    let below = point(0.0, reach + down);
    let slanted = [
        point(reach * 0.7 + across, reach * 0.7 + down),
        point(across / 2.0, reach + down),
        point(reach * 0.9 + across, reach * 0.4),
    ];
    let mirrored = |Point { x, y }| [point(x, y), point(-x, y), point(x, -y), point(-x, -y)];
    let offsets = [side, side * -1.0, below, below * -1.0]
        .into_iter()
        .chain(slanted.into_iter().flat_map(mirrored));
    offsets.map(move |offset| Area::of(&[node + offset - size * 0.5, node + offset + size * 0.5]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(nodes: &[Point], stitches: Vec<[Point; 2]>) -> Labels {
        Labels {
            bounds: Area::new(0.0, 0.0, 600.0, 400.0),
            nodes: nodes.iter().map(|node| Area::around(*node, 8.0)).collect(),
            taken: Vec::new(),
            stitches,
            edges: Vec::new(),
            is_crowded: false,
        }
    }

    #[test]
    fn a_label_crosses_stitches_rather_than_cover_a_node() {
        let node = point(300.0, 200.0);
        // Nodes on all sides but one, where five stitches pass.
        let around = [
            (-60.0, 0.0),
            (0.0, 30.0),
            (0.0, -30.0),
            (-50.0, 30.0),
            (-50.0, -30.0),
            (50.0, 30.0),
            (50.0, -30.0),
        ];
        let nodes: Vec<Point> = around
            .iter()
            .map(|(x, y)| point(node.x + x, node.y + y))
            .collect();
        let stitch = |x: f64| [point(node.x + x, 0.0), point(node.x + x, 400.0)];
        let labels = labels(
            &nodes,
            (0..5)
                .map(|line| stitch(20.0 + 10.0 * f64::from(line)))
                .collect(),
        );
        let place = labels.find(node, 7.0, point(70.0, 14.0), true).unwrap();
        assert!(
            !labels.nodes.iter().any(|other| other.overlaps(&place.area)),
            "{place:?}"
        );
        assert!(place.is_clear);
    }

    #[test]
    fn the_line_to_a_label_crosses_no_other_node() {
        let node = point(300.0, 200.0);
        // Everything nearby is taken except on the right, where there is a node.
        let mut labels = labels(&[point(330.0, 200.0)], Vec::new());
        labels.taken = vec![
            Area::new(200.0, 100.0, 290.0, 300.0),
            Area::new(290.0, 100.0, 420.0, 185.0),
            Area::new(290.0, 215.0, 420.0, 300.0),
        ];
        let place = labels.find(node, 7.0, point(40.0, 13.0), true).unwrap();
        let end = place.area.nearest(node);
        assert!(
            !place.is_far || !labels.nodes[0].meets_line(node, end),
            "{place:?}"
        );
    }

    #[test]
    fn labels_cover_neither_each_other_nor_a_node() {
        let nodes: Vec<Point> = (0..6)
            .map(|node| point(200.0 + 25.0 * f64::from(node), 200.0))
            .collect();
        let mut labels = labels(&nodes, Vec::new());
        let mut written: Vec<Area> = Vec::new();
        for node in &nodes {
            let place = labels.find(*node, 7.0, point(90.0, 14.0), true).unwrap();
            assert!(
                !written
                    .iter()
                    .chain(&labels.nodes)
                    .any(|other| other.overlaps(&place.area)),
                "{place:?}"
            );
            written.push(place.area);
            labels.take(*node, &place);
        }
    }
}

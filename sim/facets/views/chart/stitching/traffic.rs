//! The paths in the `stitching` chart: a coloured line along the links of each, and the load of
//! these links in numbers.

use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use huddle_record::{GraphRecord, LinkLoadSummary, PathSummary, RequestSummary};
use itertools::Itertools;
use plotters::style::Color as _;

use super::container::Drawing;
use super::labels::Labels;
use super::positions;
use crate::font::Face;
use crate::geometry::{Point, point};
use crate::legend::Legend;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::wording::{amount, count, counted};

/// The colours of paths. Vermillion is left to stitches.
const COLORS: &[Color] = style::KINDS.split_at(5).0;
/// The width of a path.
const WIDTH: f64 = 3.0;
/// The most that the paths on one link take together.
const MAX_WIDTH: f64 = 12.0;
/// Maximum number of links whose load is written, the fullest first.
const MAX_LOADS: usize = 24;
const LOAD: Face = Face::new(10.0);

/// The colour of the path with this rank among so many. If there are more paths than colours, all
/// look alike.
pub fn path_color(rank: usize, paths: usize) -> Color {
    COLORS[if paths <= COLORS.len() { rank } else { 0 }]
}

/// The paths of a stitching.
#[derive(Default)]
pub struct Traffic<'a> {
    /// Each with the positions of its container nodes.
    paths: Vec<(&'a PathSummary, Vec<usize>)>,
    /// The fullest resource of each link, with the positions of its ends; the fullest link first.
    loads: Vec<(&'a LinkLoadSummary, [usize; 2])>,
    /// Whether these are of several resources.
    is_mixed: bool,
}

impl<'a> Traffic<'a> {
    /// That of the outcome of a request.
    pub fn of(graph: &GraphRecord, summary: &'a RequestSummary) -> Self {
        let Some(paths) = &summary.paths else {
            return Self::default();
        };
        let positions = positions(graph);
        let position = |name: &String| positions.get(name.as_str()).copied();
        let paths = paths
            .iter()
            .map(|path| (path, path.path.iter().filter_map(position).collect()));
        let loads = summary
            .link_loads
            .iter()
            .ordered_by(|one, other| other.utilisation().total_cmp(&one.utilisation()))
            .unique_by(|load| load.link)
            .filter_map(|load| Some((load, [position(&load.from)?, position(&load.to)?])))
            .collect_vec();
        Self {
            paths: paths.collect(),
            is_mixed: !loads.iter().map(|(load, _)| &load.resource).all_equal(),
            loads,
        }
    }

    /// The container nodes on all paths.
    pub fn nodes(&self) -> impl Iterator<Item = usize> {
        self.paths.iter().flat_map(|(_, nodes)| nodes).copied()
    }

    /// The colour of the request edge at a position; `None` if it has no path.
    pub fn color_of(&self, edge: usize) -> Option<Color> {
        let rank = self.paths.iter().position(|(path, _)| path.edge == edge)?;
        Some(path_color(rank, self.paths.len()))
    }

    /// Draws the paths, which labels must then avoid. Those on one link run side by side.
    pub fn draw_paths(&self, scene: &mut Scene, drawing: &Drawing<'_>, labels: &mut Labels) {
        let mut lanes: BTreeMap<[usize; 2], Vec<Color>> = BTreeMap::new();
        for (rank, (_, nodes)) in self.paths.iter().enumerate() {
            for (from, to) in nodes.iter().copied().tuple_windows() {
                let colors = lanes.entry([from.min(to), from.max(to)]).or_default();
                colors.push(path_color(rank, self.paths.len()));
            }
        }
        for (ends, colors) in lanes {
            let Some([from, to]) = line_between(drawing, ends) else {
                continue;
            };
            let along = to - from;
            let aside = point(-along.y, along.x) * (1.0 / along.length().max(1e-9));
            let width = WIDTH.min(MAX_WIDTH / colors.len() as f64);
            for (lane, color) in colors.iter().enumerate() {
                let shift = aside * (width * (lane as f64 - (colors.len() - 1) as f64 / 2.0));
                scene.line([from + shift, to + shift], width, *color);
            }
            labels.stitches.push([from, to]);
        }
    }

    /// Writes the loads beside their links. Returns a note if some found no place.
    pub fn write_loads(
        &self,
        scene: &mut Scene,
        drawing: &Drawing<'_>,
        labels: &mut Labels,
    ) -> Option<String> {
        let mut written = 0;
        for (load, ends) in self.loads.iter().take(MAX_LOADS) {
            let Some([from, to]) = line_between(drawing, *ends) else {
                continue;
            };
            let text = self.load_text(load);
            let middle = (from + to) * 0.5;
            let size = point(LOAD.width(&text) + 4.0, LOAD.size + 2.0);
            let label = labels.find(middle, 2.0, size, true);
            let Some(label) = label.filter(|label| label.is_clear) else {
                continue;
            };
            labels.take(middle, &label);
            if label.is_far {
                scene.line([middle, label.area.nearest(middle)], 0.75, style::INK);
            }
            scene.fill(label.area, style::PAPER.mix(0.85));
            scene.text(&text, label.area.centre(), LOAD.centred());
            written += 1;
        }
        (written < self.loads.len()).then(|| {
            format!(
                "The load is written beside {} of the {} in use; summary.json has all.",
                count(written),
                counted(self.loads.len(), "link")
            )
        })
    }

    fn load_text(&self, load: &LinkLoadSummary) -> String {
        let mut text = amount(load.load);
        if let Some(capacity) = load.capacity {
            text += &format!("/{}", amount(capacity));
        }
        if self.is_mixed {
            text += &format!(" {}", LOAD.shorten(&load.resource, 60.0));
        }
        text
    }

    /// Adds a line with the keys of paths and loads to a legend.
    pub fn add_keys(&self, legend: &mut Legend<'_>) {
        let mut add = |meaning: &str, color: Color| {
            legend.add(meaning, 24.0, |scene, key| {
                let ends = [key.left, key.right].map(|x| point(x, key.centre().y));
                scene.line(ends, WIDTH, color);
            });
        };
        if self.paths.len() > COLORS.len() {
            add("path of a request edge", COLORS[0]);
        } else {
            for ((path, _), color) in self.paths.iter().zip(COLORS) {
                let [from, to] = [&path.from, &path.to].map(|end| LABEL.shorten(end, 110.0));
                let length = match path.links.len() {
                    0 => "on one node".to_owned(),
                    hops => counted(hops, "hop"),
                };
                add(&format!("{from} → {to}, {length}"), *color);
            }
        }
        if let Some((load, _)) = self.loads.first() {
            let text = self.load_text(load);
            let resource = if self.is_mixed {
                "the fullest resource".to_owned()
            } else {
                LABEL.shorten(&load.resource, 110.0)
            };
            let meaning = format!("load and capacity of a link ({resource})");
            legend.add(&meaning, LOAD.width(&text), |scene, key| {
                scene.text(&text, key.centre(), LOAD.centred());
            });
        }
        if !self.paths.is_empty() {
            legend.break_line();
        }
    }
}

/// The places of two container nodes; `None` if one is not in the excerpt.
fn line_between(drawing: &Drawing<'_>, [from, to]: [usize; 2]) -> Option<[Point; 2]> {
    Some([drawing.node(from)?.at, drawing.node(to)?.at])
}

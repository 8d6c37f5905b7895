//! A mission as an animated picture. It moves by SMIL, which browsers also play in an `<img>`, where
//! scripts do not run. A viewer that does not animate shows the end.

use std::collections::BTreeMap;
use std::fmt::Write;

use itertools::Itertools;

use super::record::{MissionRecord, RobotRecord};
use crate::geometry::{Area, Point, point};
use crate::routes::map::robot_color;
use crate::routes::map_plot::{STREET, wall_color};
use crate::routes::record::{Corner, Ground, MapRecord};
use crate::style::{self, css};

pub const FILE_NAME: &str = "animation.svg";

/// The length of one loop in seconds, and the share of it that the mission takes.
const DURATION: f64 = 16.0;
const RUNNING: f64 = 0.9;

/// The greatest size of the map, and the space around it.
const WIDTH: f64 = 760.0;
const HEIGHT: f64 = 440.0;
const MARGIN: f64 = 16.0;

struct Stage {
    places: Area,
    scale: f64,
    /// Whether `y` points down.
    is_flipped: bool,
    ended_ms: f64,
}

impl Stage {
    fn at(&self, x: f64, y: f64) -> Point {
        let down = if self.is_flipped {
            y - self.places.top
        } else {
            self.places.bottom - y
        };
        point(
            MARGIN + (x - self.places.left) * self.scale,
            MARGIN + down * self.scale,
        )
    }

    /// The map: one path for its streets, and one for each shade of its walls.
    fn ground(&self, ground: &Ground) -> String {
        let outline = |corners: &[Corner]| {
            let corners = corners.iter().map(|[x, y]| self.at(*x, *y));
            format!(
                "M{}",
                corners
                    .map(|at| format!("{:.1},{:.1}", at.x, at.y))
                    .dedup()
                    .join(" ")
            )
        };
        let rectangle = |[left, top]: Corner, [right, bottom]: Corner| {
            outline(&[[left, top], [right, top], [right, bottom], [left, bottom]]) + "z"
        };
        let mut lines: String = ground.streets.iter().map(|it| outline(it)).collect();
        if ground.is_grid {
            lines += &rectangle(ground.bounds[0], ground.bounds[1]);
        }
        let mut shades: BTreeMap<String, String> = BTreeMap::new();
        for (from, to, share) in &ground.walls {
            *shades.entry(css(wall_color(*share))).or_default() += &rectangle(*from, *to);
        }
        let mut svg = format!(
            r#"<path d="{lines}" fill="none" stroke="{}"/>"#,
            css(STREET)
        );
        for (color, walls) in shades {
            _ = write!(svg, r#"<path d="{walls}" fill="{color}"/>"#);
        }
        svg
    }

    /// The timing and the values of an animation, from values at times of the mission. The first must
    /// be at time 0, and the last one holds until the end of the loop.
    fn frames(&self, values: impl IntoIterator<Item = (f64, String)>) -> String {
        let share = |time: f64| RUNNING * (time / self.ended_ms).min(1.0);
        let mut frames = values
            .into_iter()
            .map(|(time, value)| (share(time), value))
            .collect_vec();
        frames.extend(frames.last().map(|(_, value)| (1.0, value.clone())));
        format!(
            r#"dur="{DURATION}s" repeatCount="indefinite" keyTimes="{}" values="{}""#,
            frames
                .iter()
                .map(|(share, _)| format!("{share:.4}"))
                .join(";"),
            frames.iter().map(|(_, value)| value).join(";")
        )
    }

    /// An attribute that jumps from value to value.
    fn switch<'a>(
        &self,
        attribute: &str,
        values: impl IntoIterator<Item = (f64, &'a str)>,
    ) -> String {
        let frames = self.frames(
            values
                .into_iter()
                .map(|(time, value)| (time, value.to_owned())),
        );
        format!(r#"<animate attributeName="{attribute}" calcMode="discrete" {frames}/>"#)
    }

    /// A robot with its radio range, and the trail that it leaves.
    fn robot(&self, robot: &RobotRecord, color: &str, range: Option<f64>) -> String {
        let corners = robot
            .trajectory
            .iter()
            .map(|[time, x, y, _]| (*time, self.at(*x, *y)))
            .collect_vec();
        let text = |at: Point| format!("{:.1},{:.1}", at.x, at.y);
        let mut driven = vec![0.0];
        for ((_, from), (_, to)) in corners.iter().tuple_windows() {
            driven.push(driven[driven.len() - 1] + (*to - *from).length());
        }
        let length = driven[driven.len() - 1];
        let hidden = corners
            .iter()
            .zip(&driven)
            .map(|((time, _), driven)| (*time, format!("{:.1}", length - driven)));
        let trail = format!(
            r#"<polyline points="{}" fill="none" stroke="{color}" stroke-width="1.4" stroke-dasharray="{length:.1}"><animate attributeName="stroke-dashoffset" {}/></polyline>"#,
            corners.iter().map(|(_, at)| text(*at)).join(" "),
            self.frames(hidden)
        );
        // Two robots hear each other while their discs overlap.
        let radius = range.map_or(0.0, |range| range * self.scale / 2.0);
        let outages = robot
            .outages
            .iter()
            .flat_map(|(from, to)| [Some((*from, "0.25")), to.map(|to| (to, "1"))]);
        format!(
            r#"{trail}<g transform="translate({})"><circle r="{radius:.1}" fill="{color}" opacity="0.1"/><rect x="-5" y="-5" width="10" height="10" fill="{color}" stroke="{}"/><animateTransform attributeName="transform" type="translate" {}/>{}</g>"#,
            text(corners[corners.len() - 1].1),
            css(style::INK),
            self.frames(corners.iter().map(|(time, at)| (*time, text(*at)))),
            self.switch("opacity", [(0.0, "1")].into_iter().chain(outages.flatten()))
        )
    }
}

pub fn svg(mission: &MissionRecord, map: Option<&MapRecord>) -> String {
    let places = mission.places().map(|(x, y)| point(x, y));
    let places = places.chain(map.into_iter().flat_map(MapRecord::extent));
    let places = Area::of(&places.collect_vec());
    let scale = (WIDTH / places.width()).min(HEIGHT / places.height());
    let stage = Stage {
        places,
        scale: if scale.is_finite() { scale } else { 1.0 },
        is_flipped: map.is_some_and(MapRecord::is_flipped),
        ended_ms: mission.ended_ms.max(1e-6),
    };
    let size = [places.width(), places.height()];
    let [right, bottom] = size.map(|length| MARGIN + length * stage.scale + MARGIN);
    let [paper, ink] = [style::PAPER, style::INK].map(css);
    let mut svg = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{right:.0}" height="{bottom:.0}" viewBox="0 0 {right:.0} {bottom:.0}"><title>Robots drive from task to task</title><rect width="100%" height="100%" fill="{paper}"/>"#
    );
    if let Some(ground) = map.and_then(|map| map.ground.as_ref()) {
        svg += &stage.ground(ground);
    }
    let tasks = mission.tasks.iter().enumerate();
    for (number, task) in tasks.filter(|(_, task)| task.appears_ms <= mission.ended_ms) {
        let Point { x, y } = stage.at(task.x, task.y);
        let closed = css(task.done_by.map_or(style::GRID, robot_color));
        // Chromium ignores an animation of colours that has `none` among them.
        let mut fills = vec![(0.0, "transparent"), (task.appears_ms, ink.as_str())];
        fills.extend(task.closed_ms.map(|at| (at, closed.as_str())));
        let last = fills[fills.len() - 1].1;
        if let Some([x, y]) = map.and_then(|map| map.destinations.get(&number)) {
            let Point { x, y } = stage.at(*x, *y);
            _ = writeln!(
                svg,
                r#"<path d="M{x:.1},{y:.1}m0,-5l5,5l-5,5l-5,-5z" fill="{last}">{}</path>"#,
                stage.switch("fill", fills.clone())
            );
        }
        _ = writeln!(
            svg,
            r#"<circle cx="{x:.1}" cy="{y:.1}" r="3" fill="{last}">{}</circle>"#,
            stage.switch("fill", fills)
        );
    }
    for (number, robot) in mission.robots.iter().enumerate() {
        _ = writeln!(
            svg,
            "{}",
            stage.robot(robot, &css(robot_color(number)), mission.range)
        );
    }
    for visit in mission.duplicates() {
        let task = &mission.tasks[visit.task];
        let Point { x, y } = stage.at(task.x, task.y);
        let shown = stage.switch("opacity", [(0.0, "0"), (visit.arrived_ms, "1")]);
        _ = writeln!(
            svg,
            r#"<path d="M{x:.1},{y:.1}m-5,-5l10,10m0,-10l-10,10" stroke="{ink}" stroke-width="2">{shown}</path>"#
        );
    }
    svg + "</svg>\n"
}

//! The `routes` chart: robots and tasks at their places, to scale, with the route of each robot in
//! its colour.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::metric::Unit;
use huddle_problem::model::route::RouteObjective;
use huddle_problem::wording::milliseconds;
use huddle_record::{GraphNode, GraphRecord, Recording, RequestSummary, Summary, Travel};
use itertools::Itertools;

use super::map_plot::{self, MapPlot, add_keys, add_line, draw_destination};
use super::record::{MapRecord, Stop};
use crate::adjacency::evenly_sampled;
use crate::geometry::{Area, Point, point};
use crate::legend::Legend;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::views::chart::heading;
use crate::views::chart::headline::flaw;
use crate::views::chart::stitching::labels::Labels;
use crate::views::chart::stitching::positions;
use crate::wording::{amount, count, counted};

/// Up to this number of robots, they are named where there is space.
const MAX_NAMED_ROBOTS: usize = 200;

/// Up to this number of tasks and of robots, marks are large and all are named.
const MAX_NAMED: usize = 40;

/// The most links that are drawn.
const MAX_LINKS: usize = 3_000;

/// The colour of a link, which stays behind the routes.
const LINK: Color = style::rgb(0xdcdcdc);

/// The place of a robot or a task, if it has one. `y` points up.
pub fn place(node: &GraphNode) -> Option<Point> {
    let coordinate = |name: &str| node.attributes.get(name)?.as_f64();
    Some(point(coordinate("x")?, coordinate("y")?))
}

/// The colour of the robot at a position of the container.
pub fn robot_color(position: usize) -> Color {
    // The last colour of the palette is too pale for a line.
    style::kind(position + usize::from(position >= style::MAX_SERIES))
}

/// How many robots do how many tasks, and how good that is by the objective.
pub fn title(summary: &Summary) -> String {
    let request = summary.request();
    let robots = request.routes.iter().flatten().count();
    let welfare = format!("a welfare of {}", amount(request.welfare));
    let distance = |travel: Travel| format!("a distance of {}", Unit::Number.text(travel.distance));
    let totals = match (request.travel, request.route_objective) {
        (None, _) => welfare,
        (Some(travel), Some(RouteObjective::Distance)) => distance(travel),
        (Some(travel), Some(RouteObjective::Makespan)) => match travel.makespan_ms {
            Some(time) => format!(
                "a makespan of {} and {}",
                milliseconds(time),
                distance(travel)
            ),
            None => distance(travel),
        },
        (Some(travel), _) => format!("{welfare} and {}", distance(travel)),
    };
    format!(
        "{} of {} on {}, with {totals}{}",
        count(visitors(request).len()),
        counted(request.request_nodes, "task"),
        counted(robots, "route"),
        flaw(request)
    )
}

/// For each task that is on a route, the robots that visit it.
fn visitors(request: &RequestSummary) -> BTreeMap<&String, Vec<&String>> {
    let mut visitors: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (robot, route) in request.routes.iter().flatten() {
        for task in route {
            visitors.entry(task).or_default().push(robot);
        }
    }
    visitors
}

/// The chart; `None` without routes or coordinates, or if the graphs were not recorded.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let summary = &recording.summary;
    let request = summary.request();
    let routes = request.routes.as_ref()?;
    let graph = recording.graph.as_ref()?;
    let map = recording.sections.get::<MapRecord>();
    if map.is_some_and(|map| !map.has_coordinates) {
        return None;
    }
    let reading = "Each robot starts at its square and visits the tasks of its colour in order.";
    let mut scene = heading::begin_run(summary, width, &title(summary), reading);

    let withdrawn = BTreeSet::from_iter(&request.withdrawn);
    let requested = graph
        .request
        .iter()
        .filter(|it| !withdrawn.contains(&it.name));
    let end_of = |robot: &String| request.trips.get(robot)?.end.map(|[x, y]| point(x, y));
    let places = graph
        .container
        .iter()
        .chain(requested.clone())
        .filter_map(place);
    let places = places.chain(routes.keys().filter_map(end_of));
    let plot = MapPlot::begin(&mut scene, places, map);
    let on_plot = |node: &GraphNode| place(node).map(|place| plot.at(place.x, place.y));
    let is_small = request.request_nodes.max(graph.container.len()) <= MAX_NAMED;
    let radius = if is_small { 5.0 } else { 3.0 };
    let mut labels = Labels {
        bounds: plot.area,
        nodes: Vec::new(),
        taken: Vec::new(),
        stitches: Vec::new(),
        edges: Vec::new(),
        is_crowded: false,
    };

    // Links would be taken for streets.
    let has_links = map.is_none_or(|map| map.ground.is_none());
    if has_links {
        draw_links(&mut scene, graph, on_plot);
    }
    let robots = positions(graph);
    let starts = graph.container.iter().filter_map(on_plot).collect_vec();
    let tasks: indexmap::IndexMap<&String, Point> = requested
        .filter_map(|task| Some((&task.name, on_plot(task)?)))
        .collect();
    let numbers: BTreeMap<_, _> = graph.request.iter().map(|it| &it.name).zip(0..).collect();
    let destination = |task: &String| {
        let [x, y] = map?.destinations.get(numbers.get(task)?)?;
        Some(plot.at(*x, *y))
    };
    for (robot, route) in routes {
        let end = end_of(robot).map(|end| plot.at(end.x, end.y));
        let Some(&robot) = robots.get(robot.as_str()) else {
            continue;
        };
        let start = on_plot(&graph.container[robot]);
        let mut stops = Vec::from_iter(start.map(|at| (Stop::Start(robot), at)));
        for task in route {
            if let Some((at, number)) = tasks.get(task).zip(numbers.get(task)) {
                stops.push((Stop::Task(*number), *at));
                stops.extend(destination(task).map(|at| (Stop::Destination(*number), at)));
            }
        }
        stops.extend(end.map(|at| (Stop::End(robot), at)));
        for [from, to] in stops.array_windows() {
            let path = map.and_then(|map| map.legs.get(from.0, to.0));
            let corners = path.map_or_else(|| vec![from.1, to.1], |path| plot.line(path));
            let is_loaded = matches!(to.0, Stop::Destination(_));
            draw_leg(&mut scene, &corners, radius, is_loaded, robot_color(robot));
            labels.stitches.extend(corners.array_windows::<2>());
        }
        if let Some(end) = end {
            // It frames the square of a robot that starts there.
            let size = radius + if starts.contains(&end) { 6.0 } else { 1.5 };
            draw_end(&mut scene, end, size, robot_color(robot));
            labels.taken.push(Area::around(end, size));
        }
    }

    let visitors = visitors(request);
    for (name, at) in &tasks {
        let color = match visitors.get(*name).map(Vec::as_slice) {
            None => None,
            Some([robot]) => robots.get(robot.as_str()).copied().map(robot_color),
            Some(_) => Some(style::INK),
        };
        if let Some(to) = destination(name) {
            if color.is_none() {
                scene.dashes([*at, to], 2.0, 0.8, style::MUTED);
            }
            draw_destination(&mut scene, to, radius, color);
            labels.taken.push(Area::around(to, radius + 2.5));
        }
        draw_task(&mut scene, *at, radius, color);
        labels.taken.push(Area::around(*at, radius));
    }
    let mut named = Vec::new();
    for (position, robot) in graph.container.iter().enumerate() {
        let Some(at) = on_plot(robot) else { continue };
        draw_robot(&mut scene, at, radius + 1.5, robot_color(position));
        labels.taken.push(Area::around(at, radius + 2.5));
        if graph.container.len() <= MAX_NAMED_ROBOTS {
            named.push((&robot.name, at, LABEL.bold()));
        }
    }
    if is_small {
        named.extend(tasks.iter().map(|(name, at)| (*name, *at, LABEL)));
    }
    for (name, at, face) in named {
        let name = face.shorten(name, 120.0);
        let size = point(face.width(&name), face.size + 2.0);
        let label = labels.find(at, radius + 2.5, size, is_small);
        let Some(label) = label.filter(|label| label.is_clear) else {
            continue;
        };
        labels.take(at, &label);
        if label.is_far {
            scene.line([at, label.area.nearest(at)], 0.6, style::FRAME);
        }
        scene.text(&name, label.area.centre(), face.centred());
    }

    draw_legend(&mut scene, request, map, has_links);
    Some(heading::end(scene, map_plot::note(map)))
}

fn draw_links(scene: &mut Scene, graph: &GraphRecord, at: impl Fn(&GraphNode) -> Option<Point>) {
    for &(from, to) in evenly_sampled(&graph.container_edges, MAX_LINKS) {
        let end = |node: u32| at(graph.container.get(node as usize)?);
        if let Some((from, to)) = end(from).zip(end(to)) {
            scene.line([from, to], 0.8, LINK);
        }
    }
}

/// Draws a line with an arrowhead, if it is long enough for one. That is past the middle, so that it
/// does not cover the one of a leg that leads straight back.
fn draw_leg(scene: &mut Scene, corners: &[Point], size: f64, is_loaded: bool, color: Color) {
    scene.line(corners, leg_width(size, is_loaded), color);
    let pieces = || {
        corners
            .array_windows()
            .map(|[from, to]| (*from, *to - *from))
    };
    let length: f64 = pieces().map(|(_, step)| step.length()).sum();
    if length <= 6.0 * size {
        return;
    }
    let mut share = 0.62;
    for (from, step) in pieces() {
        let own = step.length() / length;
        if share < own {
            let along = step * (size / step.length());
            let aside = point(-along.y, along.x) * if is_loaded { 1.2 } else { 0.85 };
            let middle = from + step * (share / own);
            let back = middle - along;
            return scene.polygon([middle + along, back + aside, back - aside], color);
        }
        share -= own;
    }
}

/// The leg of a delivery is twice as wide as others.
fn leg_width(size: f64, is_loaded: bool) -> f64 {
    size * if is_loaded { 0.9 } else { 0.45 }
}

/// Draws a disc in the colour of its robot, or a ring.
pub(crate) fn draw_task(scene: &mut Scene, at: Point, radius: f64, color: Option<Color>) {
    scene.disc(at, radius, color.unwrap_or(style::MUTED));
    if color.is_none() {
        scene.disc(at, radius - 1.2, style::PAPER);
    }
}

pub(crate) fn draw_robot(scene: &mut Scene, at: Point, radius: f64, color: Color) {
    scene.fill(Area::around(at, radius + 1.0), style::INK);
    scene.fill(Area::around(at, radius), color);
}

/// Draws a hollow square.
fn draw_end(scene: &mut Scene, at: Point, radius: f64, color: Color) {
    scene.fill(Area::around(at, radius), color);
    scene.fill(Area::around(at, radius - 1.8), style::PAPER);
}

fn draw_legend(
    scene: &mut Scene,
    request: &RequestSummary,
    map: Option<&MapRecord>,
    has_links: bool,
) {
    let above = scene.row(4.0);
    let mut legend = Legend::below(scene, above);
    legend.add("robot", 12.0, |scene, key| {
        draw_robot(scene, key.centre(), 5.0, style::FRAME);
    });
    legend.add("task", 12.0, |scene, key| {
        draw_task(scene, key.centre(), 5.0, Some(style::FRAME));
    });
    if request.trips.values().any(|trip| trip.end.is_some()) {
        legend.add("end point", 12.0, |scene, key| {
            draw_end(scene, key.centre(), 5.0, style::FRAME);
        });
    }
    let visitors = visitors(request);
    if visitors.values().any(|robots| robots.len() > 1) {
        legend.add("task on several routes", 12.0, |scene, key| {
            draw_task(scene, key.centre(), 5.0, Some(style::INK));
        });
    }
    if visitors.len() < request.request_nodes {
        legend.add("task that stays undone", 12.0, |scene, key| {
            draw_task(scene, key.centre(), 5.0, None);
        });
    }
    if map.is_some_and(|map| !map.destinations.is_empty()) {
        add_line(
            &mut legend,
            "carries a delivery",
            leg_width(4.0, true),
            style::FRAME,
        );
    }
    add_keys(&mut legend, map);
    if has_links {
        add_line(&mut legend, "link", 1.0, LINK);
    }
}

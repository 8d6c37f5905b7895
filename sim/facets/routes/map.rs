//! The `routes` chart: robots and tasks at their places, to scale, with the route of each robot in
//! its colour.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::metric::Unit;
use huddle_problem::model::route::RouteObjective;
use huddle_problem::wording::milliseconds;
use huddle_record::{GraphNode, GraphRecord, Recording, RequestSummary, Summary, Travel};
use itertools::Itertools;

use crate::adjacency::evenly_sampled;
use crate::axis::Axis;
use crate::geometry::{Area, Point, point};
use crate::legend::Legend;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::views::chart::heading;
use crate::views::chart::headline::flaw;
use crate::views::chart::stitching::labels::Labels;
use crate::views::chart::stitching::positions;
use crate::wording::{amount, count, counted};

/// The greatest height of the map.
const MAX_HEIGHT: f64 = 640.0;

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

/// The chart; `None` without routes, or if the graphs were not recorded.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let summary = &recording.summary;
    let request = summary.request();
    let routes = request.routes.as_ref()?;
    let graph = recording.graph.as_ref()?;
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
    let plot = begin_plot(&mut scene, places.chain(routes.keys().filter_map(end_of)));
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

    draw_links(&mut scene, graph, on_plot);
    let robots = positions(graph);
    let starts = graph.container.iter().filter_map(on_plot).collect_vec();
    let tasks: indexmap::IndexMap<&String, Point> = requested
        .filter_map(|task| Some((&task.name, on_plot(task)?)))
        .collect();
    for (robot, route) in routes {
        let end = end_of(robot).map(|end| plot.at(end.x, end.y));
        let Some(&robot) = robots.get(robot.as_str()) else {
            continue;
        };
        let stops = route.iter().filter_map(|task| tasks.get(task).copied());
        let corners = on_plot(&graph.container[robot]).into_iter().chain(stops);
        for (from, to) in corners.chain(end).tuple_windows() {
            draw_leg(&mut scene, [from, to], radius, robot_color(robot));
            labels.stitches.push([from, to]);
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

    draw_legend(&mut scene, request);
    Some(heading::end(scene, None::<&str>))
}

/// Adds a plot that holds these places, with the same scale on both axes.
pub(crate) fn begin_plot(scene: &mut Scene, places: impl Iterator<Item = Point>) -> Plot {
    let places = Area::of(&places.collect_vec());
    let extent = places.width().max(places.height());
    let places = places.grown(if extent > 0.0 { extent * 0.06 } else { 1.0 });
    let width = scene.inner_width() - 80.0;
    let scale = (width / places.width()).min(MAX_HEIGHT / places.height());

    let row = scene.row(places.height() * scale + 8.0);
    let left = row.left + 68.0 + (width - places.width() * scale) / 2.0;
    let right = left + places.width() * scale;
    let plot = Plot::new(
        scene,
        Area::new(left, row.top + 8.0, right, row.bottom),
        Axis::over([places.left, places.right]).titled("x"),
        Axis::over([places.top, places.bottom]),
    );
    scene.height = plot.draw_axis_below(scene);
    plot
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
fn draw_leg(scene: &mut Scene, [from, to]: [Point; 2], size: f64, color: Color) {
    scene.line([from, to], size * 0.45, color);
    let length = (to - from).length();
    if length > 6.0 * size {
        let along = (to - from) * (size / length);
        let aside = point(-along.y, along.x) * 0.85;
        let middle = from + (to - from) * 0.62;
        let back = middle - along;
        scene.polygon([middle + along, back + aside, back - aside], color);
    }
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

fn draw_legend(scene: &mut Scene, request: &RequestSummary) {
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
    legend.add("link", 28.0, |scene, key| {
        let y = key.centre().y;
        scene.line([point(key.left, y), point(key.right, y)], 1.0, LINK);
    });
}

//! The `schedule` chart: a Gantt chart with a row for each robot that has a route. It shows when the
//! robot travels, waits and works, and the time window of each task.

use huddle_record::{Recording, TripSummary, VisitSummary};
use itertools::Itertools;

use super::map::{robot_color, title};
use super::screen::{done_s, start_s};
use crate::axis::Axis;
use crate::geometry::{Area, greatest, point};
use crate::legend::Legend;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color, LABEL};
use crate::views::chart::heading;
use crate::views::chart::stitching::positions;
use crate::wording::{count, counted};

/// The most robots that get a row.
const MAX_ROWS: usize = 100;

/// Up to this number of rows, they are high enough for the names of tasks.
const MAX_NAMED_ROWS: usize = 16;

/// The chart; `None` if no robot has a route.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let summary = &recording.summary;
    let request = summary.request();
    let rows = request.schedules.iter().take(MAX_ROWS).collect_vec();
    if rows.is_empty() {
        return None;
    }
    let reading = "What each robot does, from the start of the routes.";
    let mut scene = heading::begin_run(summary, width, &title(summary), reading);

    let has_names = rows.len() <= MAX_NAMED_ROWS;
    let pitch = if has_names { 46.0 } else { 17.0 };
    let visits = || rows.iter().flat_map(|(_, visits)| *visits);
    let end_s = greatest(rows.iter().map(|(robot, _)| done_s(request, robot)));
    // A window that stays open for long would squeeze all else.
    let start_s = start_s(request);
    let closings = visits().filter_map(|visit| Some(visit.latest_s? - start_s));
    let closes_s = greatest(closings.filter(|latest_s| *latest_s <= 1.5 * end_s));
    let mut time = Axis::time(end_s.max(closes_s) * 1e3);
    time.title = format!("time since the robots set off, {}", time.sign);
    // The first robot is at the top.
    let names = rows.iter().rev().map(|(name, _)| (*name).clone());
    let row = scene.row(pitch * rows.len() as f64);
    let area = Area::new(row.left + 100.0, row.top, row.right - 12.0, row.bottom);
    let plot = Plot::new(&mut scene, area, time, Axis::names(&names.collect_vec()));
    scene.height = plot.draw_axis_below(&mut scene);

    let robots = recording.graph.as_ref().map(positions).unwrap_or_default();
    for (number, (name, visits)) in rows.iter().enumerate() {
        let row = Row {
            plot: &plot,
            start_s,
            y: plot.y((rows.len() - 1 - number) as f64),
            half_height: if has_names { 7.0 } else { 4.5 },
            color: robot_color(robots.get(name.as_str()).copied().unwrap_or(number)),
        };
        row.draw(&mut scene, visits, request.trips.get(*name));
        if has_names {
            row.write_names(&mut scene, visits);
        }
    }

    let waits = visits().any(|visit| visit.arrives_s < visit.starts_s);
    let has_windows = visits().any(|visit| visit.latest_s.is_some());
    let delivers = visits().any(|visit| visit.leaves_s.is_some());
    draw_legend(&mut scene, waits, delivers, has_windows);
    let all = request.schedules.len();
    let note = (all > MAX_ROWS).then(|| {
        format!(
            "{} of {} are drawn.",
            count(MAX_ROWS),
            counted(all, "route")
        )
    });
    Some(heading::end(scene, note))
}

/// The row of one robot.
struct Row<'a> {
    plot: &'a Plot,
    /// The time at the left end of the axis.
    start_s: f64,
    y: f64,
    half_height: f64,
    color: Color,
}

impl Row<'_> {
    fn x(&self, seconds: f64) -> f64 {
        // A window may open before the first shift.
        self.plot.x((seconds - self.start_s).max(0.0) * 1e3)
    }

    fn draw(&self, scene: &mut Scene, visits: &[VisitSummary], trip: Option<&TripSummary>) {
        let at = |seconds| point(self.x(seconds), self.y);
        let mut leaves_s = trip.map_or(0.0, |trip| trip.leaves_s);
        for visit in visits {
            scene.line([at(leaves_s), at(visit.arrives_s)], 2.5, self.color);
            let waiting = [at(visit.arrives_s), at(visit.starts_s)];
            scene.dashes(waiting, 2.0, 1.2, style::MUTED);
            leaves_s = visit.ends_s;
        }
        if let Some(trip) = trip
            && trip.end.is_some()
        {
            scene.line([at(leaves_s), at(trip.ends_s)], 2.5, self.color);
        }
        for visit in visits {
            // A task that takes no time is still a mark.
            let left = self.x(visit.starts_s);
            let right = self.x(visit.leaves_s.unwrap_or(visit.ends_s));
            let right = right.max(left + 3.0);
            if let Some(leaves_s) = visit.leaves_s {
                let ends = [at(leaves_s), at(visit.ends_s)];
                scene.line(ends, self.half_height, self.color);
            }
            let top = self.y - self.half_height;
            let bar = Area::new(left, top, right, self.y + self.half_height);
            scene.fill(bar, self.color);
            if let Some(latest_s) = visit.latest_s {
                let ends = [visit.earliest_s, latest_s].map(|seconds| self.x(seconds));
                let is_cut_off = ends[1] >= self.plot.area.right;
                draw_window(scene, ends, bar.bottom + self.half_height * 0.7, is_cut_off);
            }
        }
    }

    /// Writes the name of each task above its bar, as far as the next one leaves space.
    fn write_names(&self, scene: &mut Scene, visits: &[VisitSummary]) {
        let y = self.y - self.half_height - 8.0;
        for (position, visit) in visits.iter().enumerate() {
            let left = self.x(visit.starts_s);
            let next = visits.get(position + 1);
            let limit = next.map_or(left + 120.0, |next| self.x(next.starts_s) - 4.0);
            let name = LABEL.shorten(&visit.task, limit - left);
            let left = left.min(scene.width - 4.0 - LABEL.width(&name));
            scene.text(&name, point(left, y), LABEL);
        }
    }
}

/// Draws a bracket that opens upwards. One that is cut off has no right end.
fn draw_window(scene: &mut Scene, [left, right]: [f64; 2], y: f64, is_cut_off: bool) {
    let tip = if is_cut_off { y } else { y - 3.0 };
    let corners = [(left, y - 3.0), (left, y), (right, y), (right, tip)];
    scene.line(corners.map(|(x, y)| point(x, y)), 0.8, style::INK);
}

fn draw_legend(scene: &mut Scene, waits: bool, delivers: bool, has_windows: bool) {
    let across = |key: Area| [key.left, key.right].map(|x| point(x, key.centre().y));
    let above = scene.row(4.0);
    let mut legend = Legend::below(scene, above);
    legend.add("travels", 28.0, |scene, key| {
        scene.line(across(key), 2.5, style::FRAME);
    });
    if waits {
        legend.add("waits", 28.0, |scene, key| {
            scene.dashes(across(key), 2.0, 1.2, style::MUTED);
        });
    }
    legend.add_color("does a task", style::FRAME);
    if delivers {
        legend.add("carries a delivery", 28.0, |scene, key| {
            scene.line(across(key), 6.0, style::FRAME);
        });
    }
    if has_windows {
        legend.add("when the task may start", 28.0, |scene, key| {
            draw_window(scene, [key.left, key.right], key.centre().y + 2.0, false);
        });
    }
}

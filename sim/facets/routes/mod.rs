//! Routes: container nodes are robots, which visit their request nodes in some order.
//!
//! They are part of the problem, so [`huddle_scenario`] reads the key `routes` with the request.

pub mod explanation;
pub(crate) mod limits;
pub mod map;
pub(crate) mod map_plot;
mod metrics;
mod planned_legs;
pub mod record;
mod schedule;
mod screen;
pub mod summary;

use std::io;
use std::path::Path;

use huddle_chart::Chart;
use huddle_problem::metric::Section;
use huddle_problem::outcome::{Holdings, Outcome};
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_record::{ReadError, Recording, Summary};
use huddle_screen::table::Rows;

use self::planned_legs::legs_at_end;
pub use self::planned_legs::legs_so_far;
use self::record::MapRecord;
use crate::page::{Module, PageData, modules};
use crate::{Facet, Files, Keys, Presentation, Results, Shown};

/// A map of robots, tasks and routes.
pub const MAP: Chart = Chart::new("routes", map::compose);

/// A Gantt chart of when each robot travels, waits and works.
pub const SCHEDULE: Chart = Chart::new("schedule", schedule::compose);

/// The facet.
pub struct Routes;

impl Facet for Routes {
    fn name(&self) -> &'static str {
        "routes"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        plan.instance.routes.is_some() && plan.work.has_views()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.has_routes()
    }
}

impl Keys for Routes {}

impl Results for Routes {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn begin(&self, run: &Run, recording: &mut Recording) {
        let plan = &run.plan;
        let routes = summary::by_name(&plan.instance, &Holdings::default());
        recording.summary.request_mut().routes = routes;
        MapRecord::begin(&plan.instance, recording);
    }

    fn summarise(&self, _: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let request = outcome.request();
        let section = summary.request_mut();
        section.routes = summary::by_name(&request.problem, &request.holdings);
        section.schedules = summary::schedules(&request.problem, &request.holdings);
        section.trips = summary::trips(&request.problem, &request.holdings);
        section.route_objective = Some(request.problem.route_objective());
        section.travel = summary::travel(&request.problem, &request.holdings);
        // Routes that are still being planned may lack tasks, and would then look fast.
        if request.quiescent_at.is_none()
            && let Some(travel) = &mut section.travel
        {
            travel.makespan_ms = None;
        }
    }

    fn write(&self, _: &Plan, outcome: &Outcome, _: &Summary, files: &Files) -> io::Result<()> {
        let request = outcome.request();
        MapRecord::write(files.folder, &request.problem, || {
            let changes = &request.time_series.routes;
            Some(MapRecord {
                legs: legs_at_end(&request.problem, &request.holdings, changes),
                ..MapRecord::of(&request.problem)?
            })
        })
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        MapRecord::read(folder, recording)
    }
}

impl Presentation for Routes {
    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        let request = run.summary.request();
        rows.add("routes", screen::routes(request));
        rows.add("distance", request.travel.map(screen::travel));
    }

    fn charts(&self) -> &'static [Chart] {
        &[MAP, SCHEDULE]
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        if let Some(map) = recording.sections.get::<MapRecord>() {
            data.insert("map", map);
        }
    }

    fn modules(&self) -> &'static [Module] {
        modules!["ground.js", "routes.js", "schedule.js"]
    }
}

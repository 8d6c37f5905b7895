//! Missions: robots drive their routes while they bid, and are judged by what they do.
//!
//! The crate in the folder `simulation` runs them, and is compiled with optimisations.

mod animation;
mod area;
mod chart;
mod contacts;
mod duplicates;
pub(crate) mod explain;
mod invariants;
mod keys;
mod legs;
mod messages;
mod metrics;
pub mod record;
mod results;
mod screen;
mod tables;
mod undone;

use std::cell::LazyCell;
use std::io::{self, Write};
use std::path::Path;

use huddle_catalogue::Entry;
use huddle_chart::Chart;
use huddle_missions::log::MissionLog;
pub use huddle_missions::*;
use huddle_problem::metric::Section;
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{MILLISECOND, Nanos, Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_problem::wording::counted;
use huddle_record::file::{if_present, write_file, write_json};
use huddle_record::{ReadError, Recording, Summary};
use huddle_screen::table::Rows;
use itertools::Itertools;

pub use self::legs::legs;
use self::messages::Messages;
use self::record::{MissionRecord, MissionSummary};
use crate::page::{Module, PageData, micros, modules};
use crate::routes::map::robot_color;
use crate::routes::record::MapRecord;
use crate::{
    Allocation, Facet, FacetObserver, Facets, Files, Outline, Presentation, Registry, Results,
    Shown, style,
};

/// The names of the strategies that do not follow `routes.objective`. Scenarios are read without a
/// registry, so it hands them over as a section of its specs.
#[derive(Debug)]
pub(crate) struct IgnoreObjective(pub Vec<String>);

/// Adds a strategy for missions under the name in its spec, or replaces the one of that name. `make`
/// builds it for one run.
pub fn register<S: MissionStrategy>(
    registry: &mut Registry,
    spec: StrategySpec,
    make: impl Fn(&MissionSetup<'_>) -> S + Send + Sync + 'static,
) {
    let spec = StrategySpec {
        plans_routes: true,
        ..spec
    };
    let entry = Entry::new(spec, Steering::by_robots(make));
    registry.mission.table.add(entry);
}

/// What a page shows of a mission that has come as far as its log. Times count from the earliest shift.
pub fn record_so_far(run: &Run, log: &MissionLog) -> MissionRecord {
    results::record(Briefing::of(run), log, run).since_start()
}

/// The same for one that has ended, with the reasons for duplicate visits; `None` for other work.
pub fn record_at_end(outcome: &Outcome) -> Option<MissionRecord> {
    let log = outcome.sections.get()?;
    Some(explained_record(outcome, log).since_start())
}

fn explained_record(outcome: &Outcome, log: &MissionLog) -> MissionRecord {
    let mut record = results::record(Briefing::of(&outcome.run), log, &outcome.run);
    duplicates::explain(&mut record, log, outcome);
    record
}

/// The facet.
pub struct Missions;

impl Facet for Missions {
    fn name(&self) -> &'static str {
        "missions"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        mission_of(plan).is_some()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("tasks_done")
    }
}

impl Results for Missions {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn observer(&self, _: &Run) -> Option<Box<dyn FacetObserver>> {
        Some(Box::new(Messages::default()))
    }

    fn begin(&self, run: &Run, recording: &mut Recording) {
        let briefing = Briefing::of(run);
        let log = MissionLog::new(briefing);
        let summary = results::summarise(briefing, &log, run);
        recording.summary.sections.add(&summary);
        recording.sections.insert(record_so_far(run, &log));
        MapRecord::begin(&briefing.instance, recording);
    }

    fn summarise(&self, _: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let Some(log) = outcome.sections.get::<MissionLog>() else {
            return;
        };
        let briefing = Briefing::of(&outcome.run);
        summary
            .sections
            .add(&results::summarise(briefing, log, &outcome.run));
        summary
            .invariants
            .extend(invariants::check(briefing, log, outcome));
    }

    fn write(&self, _: &Plan, outcome: &Outcome, _: &Summary, files: &Files) -> io::Result<()> {
        let Some(log) = outcome.sections.get::<MissionLog>() else {
            return Ok(());
        };
        if files.level < RecordLevel::Metrics {
            return Ok(());
        }
        let briefing = Briefing::of(&outcome.run);
        let record = explained_record(outcome, log);
        tables::write(files.folder, briefing, log, &record)?;
        write_json(&files.folder.join(MissionRecord::FILE_NAME), &record)?;
        // Both files have the map, and a table that Python asks for needs neither.
        let map = LazyCell::new(|| MapRecord::of(&briefing.instance));
        MapRecord::write(files.folder, &briefing.instance, || {
            Some(MapRecord {
                legs: legs(briefing, log),
                ..(*map).clone()?
            })
        })?;
        write_file(&files.folder.join(animation::FILE_NAME), |file| {
            let animation = animation::svg(&record.since_start(), map.as_ref());
            file.write_all(animation.as_bytes())
        })
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        recording.summary.section::<MissionSummary>(folder)?;
        if let Some(record) =
            if_present(&folder.join(MissionRecord::FILE_NAME), MissionRecord::read)?
        {
            if let Some(deliveries) = &mut recording.deliveries {
                deliveries.start_at((record.start_ms as Nanos).saturating_mul(MILLISECOND));
            }
            recording.sections.insert(record.since_start());
        }
        MapRecord::read(folder, recording)
    }
}

impl Presentation for Missions {
    fn size(&self, plan: &Plan) -> Option<String> {
        Some(format!(
            "a mission of {}",
            counted(plan.instance.request.len() as u64, "task")
        ))
    }

    fn outline(&self, summary: &Summary, _: Facets, outline: &mut Outline) {
        let Some(mission) = summary.sections.get::<MissionSummary>() else {
            return;
        };
        outline.method.push(summary.strategy_in_words());
        outline.size.push(counted(mission.tasks, "task"));
        outline.result = screen::result(summary, &mission);
        outline.pending = screen::pending(summary, &mission);
    }

    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        if let Some(mission) = run.summary.sections.get() {
            screen::add_rows(rows, run.summary, &mission);
        }
    }

    fn allocation(&self, recording: &Recording) -> Option<Allocation> {
        let mission = recording.sections.get::<MissionRecord>()?;
        let holders = mission.tasks.iter().zip(mission.doers());
        let holders = holders.map(|(task, robots)| {
            let mut names = robots.iter().map(|robot| &mission.robots[*robot].name);
            let names = (!robots.is_empty()).then(|| names.join(", "));
            (task.name.clone(), names)
        });
        Some(Allocation {
            name: "allocation",
            noun: "task",
            verb: "done",
            holders: holders.collect(),
        })
    }

    fn charts(&self) -> &'static [Chart] {
        chart::ALL
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        let colors = (0..recording.summary.nodes).map(|robot| style::css(robot_color(robot)));
        let mission = recording.sections.get::<MissionRecord>();
        data.skip(mission.map_or(0, |mission| micros(mission.start_ms)));
        data.insert("mission", &mission);
        data.insert("map", &recording.sections.get::<MapRecord>());
        data.insert("robot_colors", &colors.collect::<Vec<_>>());
    }

    fn modules(&self) -> &'static [Module] {
        modules!["mission.js", "mission-map.js", "mission-page.js"]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/mission-page.js")
    }
}

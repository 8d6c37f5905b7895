//! Mobility: entities that move, and attach to the cluster heads that the nodes elect.
//!
//! The crate in the folder `simulation` runs them, and is compiled with optimisations.

mod cluster_heads;
mod clusters;
mod entities;
mod keys;
mod metrics;
mod page;
pub mod record;
mod results;
mod screen;
mod warnings;

use std::io;
use std::path::Path;

use huddle_catalogue::JobSource;
use huddle_mobility::EntityJobs;
pub use huddle_mobility::election;
pub use huddle_mobility::mobility::*;
use huddle_problem::metric::Section;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::wording::counted;
use huddle_record::jobs::LOAD_FILE_NAME;
use huddle_record::{ReadError, Recording, Summary};
use huddle_screen::table::Rows;

use self::record::{MobilityRecording, MobilitySummary};
use crate::jobs::JobRole;
use crate::page::{Module, PageData, micros, modules};
use crate::{Facet, Facets, Files, Outline, Presentation, Purpose, Results, Shown};

/// The facet.
pub struct MobilityFacet;

/// The entities of a run, and what became of them.
fn moved<'a>(plan: &'a Plan, outcome: &'a Outcome) -> Option<(&'a Mobility, &'a MobilityOutcome)> {
    mobility_of(plan).zip(outcome.sections.get())
}

/// Whether a run is only about entities.
fn has_no_jobs(summary: &Summary) -> bool {
    summary.jobs().counts.arrived == 0
}

impl Facet for MobilityFacet {
    fn name(&self) -> &'static str {
        "mobility"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        mobility_of(plan).is_some()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("hand_offs")
    }

    fn job_source(&self) -> Option<&'static dyn JobSource> {
        Some(&EntityJobs)
    }

    fn refusal(&self, plan: &Plan, purpose: Purpose) -> Option<&'static str> {
        let has_jobs = plan.workload().is_some_and(|it| !it.kinds.is_empty());
        match purpose {
            Purpose::Learning => {
                Some("has entities, which episodes leave out; learn from a scenario without them")
            }
            _ if has_jobs => None,
            Purpose::ComparingStrategies => Some(
                "entities without jobs move alike under every strategy; compare values of a field, \
                 as in --vary clusters.hysteresis=0m,200m",
            ),
            Purpose::RecordingEvents => Some(
                "entities without jobs have no events, since those of elections are not recorded",
            ),
        }
    }
}

impl Results for MobilityFacet {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let Some((mobility, moved)) = moved(plan, outcome) else {
            return;
        };
        let container = &plan.instance.container;
        summary
            .sections
            .add(&results::summarise(container, mobility, moved));
        summary
            .warnings
            .extend(warnings::all(mobility, moved, outcome.jobs()));
        if has_no_jobs(summary) {
            // Those of jobs hold trivially, and would suggest that the entities were checked.
            summary.invariants.clear();
        }
    }

    fn write(&self, plan: &Plan, outcome: &Outcome, _: &Summary, files: &Files) -> io::Result<()> {
        match moved(plan, outcome) {
            Some((mobility, moved)) if files.level >= RecordLevel::Metrics => {
                results::write(files.folder, &plan.instance.container, mobility, moved)
            }
            _ => Ok(()),
        }
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        recording.summary.section::<MobilitySummary>(folder)?;
        // Without the tables of jobs, the run recorded only its summary.
        if folder.join(LOAD_FILE_NAME).exists() {
            let section = MobilityRecording::read(folder, recording.summary.format_version)?;
            recording.sections.insert(section);
        }
        Ok(())
    }
}

impl Presentation for MobilityFacet {
    fn size(&self, plan: &Plan) -> Option<String> {
        Some(counted(mobility_of(plan)?.entities.len() as u64, "entity"))
    }

    fn outline(&self, summary: &Summary, _: Facets, outline: &mut Outline) {
        if has_no_jobs(summary)
            && let Some(moved) = summary.sections.get()
        {
            outline.result = screen::handovers(&moved);
        }
    }

    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        if let Some(moved) = run.summary.sections.get() {
            screen::add_entities(rows, &moved);
        }
    }

    fn job_role(&self, summary: &Summary) -> Option<JobRole> {
        has_no_jobs(summary).then_some(JobRole::Absent)
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        let moved = recording.sections.get::<MobilityRecording>();
        data.insert("mobility", &moved.map(page::Mobility::of));
        if let Some(moved) = moved
            && has_no_jobs(&recording.summary)
        {
            data.insert("shown", &micros(moved.map.at_ms));
        }
    }

    fn modules(&self) -> &'static [Module] {
        modules!["handovers-page.js", "plane.js"]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/handovers-page.js")
    }
}

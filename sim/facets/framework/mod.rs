//! Frameworks: job queues that acquire hosts from the cluster, and release them.
//!
//! The crate in the folder `simulation` runs them, and is compiled with optimisations.

mod keys;
mod metrics;
mod page;
pub mod record;
mod results;
mod screen;

use std::io;
use std::path::Path;

use huddle_catalogue::JobSource;
use huddle_framework::FrameworkHosts;
pub use huddle_framework::framework::*;
use huddle_problem::metric::Section;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_problem::wording::counted;
use huddle_problem::workload::Job;
use huddle_record::{ReadError, Recording, Summary};
use huddle_screen::table::Rows;
use indexmap::IndexMap;

use self::record::{FrameworksRecording, FrameworksSummary};
use crate::jobs::JobRole;
use crate::jobs::results::{detection_time, if_promised};
use crate::page::{Module, PageData, modules};
use crate::{Facet, Facets, Files, Outline, Presentation, Purpose, Results, Shown, invariant};

/// The facet.
pub struct Frameworks;

/// What became of each framework of a run, in the order of its plan.
pub fn outcomes_of(outcome: &Outcome) -> &[FrameworkOutcome] {
    let found = outcome.sections.get::<Vec<FrameworkOutcome>>();
    found.map_or(&[], Vec::as_slice)
}

impl Facet for Frameworks {
    fn name(&self) -> &'static str {
        "frameworks"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        !frameworks_of(plan).is_empty()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("frameworks")
    }

    fn job_source(&self) -> Option<&'static dyn JobSource> {
        Some(&FrameworkHosts)
    }

    fn refusal(&self, _: &Plan, purpose: Purpose) -> Option<&'static str> {
        (purpose == Purpose::Learning).then_some(
            "has frameworks; bids can only be learned for the jobs of a top-level `workload`",
        )
    }

    fn jobs(&self, plan: &Plan, seed: u64) -> Vec<Job> {
        let container = &plan.instance.container;
        let frameworks = frameworks_of(plan).iter().enumerate();
        let jobs = frameworks.flat_map(|(number, one)| one.jobs(number, container, seed));
        jobs.collect()
    }
}

impl Results for Frameworks {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&metrics::METRICS)
    }

    fn begin(&self, _: &Run, recording: &mut Recording) {
        recording
            .summary
            .sections
            .add(&FrameworksSummary::default());
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let frameworks = frameworks_of(plan);
        let found = outcomes_of(outcome);
        summary.sections.add(&FrameworksSummary {
            frameworks: results::summarise(frameworks, found, outcome.jobs()),
        });
        let patience = detection_time(&outcome.run);
        let own_hosts = results::jobs_on_own_hosts(frameworks, found, outcome.jobs(), patience);
        let statuses = [("jobs_on_own_hosts", if_promised(plan, own_hosts))];
        summary.invariants.extend(invariant::summarise(statuses));
        summary
            .warnings
            .extend(results::warnings(frameworks, found, outcome.verdict));
    }

    fn write(&self, plan: &Plan, outcome: &Outcome, _: &Summary, files: &Files) -> io::Result<()> {
        if files.level < RecordLevel::Metrics {
            return Ok(());
        }
        results::write(files.folder, frameworks_of(plan), outcomes_of(outcome))
    }

    fn read(&self, folder: &Path, recording: &mut Recording) -> Result<(), ReadError> {
        let section = FrameworksRecording::read(folder, &recording.summary)?;
        recording.sections.insert(section);
        Ok(())
    }
}

impl Presentation for Frameworks {
    fn size(&self, plan: &Plan) -> Option<String> {
        Some(counted(frameworks_of(plan).len() as u64, "framework"))
    }

    fn outline(&self, summary: &Summary, _: Facets, outline: &mut Outline) {
        outline.result = screen::line(&FrameworksSummary::of(summary));
    }

    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        screen::add(rows, &FrameworksSummary::of(run.summary));
    }

    fn job_role(&self, summary: &Summary) -> Option<JobRole> {
        let FrameworksSummary { frameworks } = FrameworksSummary::of(summary);
        let counts = || frameworks.values().map(|framework| framework.jobs);
        Some(JobRole::OfClients {
            noun: "host",
            waiting: counts().map(|jobs| jobs.waiting).sum(),
            failed: counts().map(|jobs| jobs.refused + jobs.lost).sum(),
        })
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        let recorded = recording.sections.get::<FrameworksRecording>();
        let series = recorded.into_iter().flat_map(|recorded| &recorded.0);
        let queues: IndexMap<_, _> = series.map(|(name, it)| (name, page::queue(it))).collect();
        data.insert("frameworks", &queues);
    }

    fn modules(&self) -> &'static [Module] {
        modules!["frameworks-page.js"]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/frameworks-page.js")
    }
}

//! Jobs that come and go: where and when each ran, and what that took. Every run without a request has
//! this facet.
//!
//! The keys under `workload` are read by [`huddle_scenario`], and the files that it writes are defined
//! in [`huddle_record::jobs`].

mod metrics;
mod page;
pub mod results;
pub(crate) mod screen;

use std::borrow::Cow;
use std::io;

use huddle_problem::metric::Section;
use huddle_problem::model::Request;
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::{Nanos, Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_problem::wording::counted;
use huddle_record::{GraphRecord, Recording, Summary};
use huddle_screen::table::Rows;

pub use self::metrics::METRICS;
use crate::page::{Module, PageData, modules};
use crate::{Facet, Facets, Files, Keys, Outline, Presentation, Results, Shown};

/// What the jobs of a summary are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobRole {
    /// Those of the user's workload.
    Own,
    /// None has arrived, and the run is about something else.
    Absent,
    /// [Clients](huddle_problem::plan::Clients) have submitted them, to serve jobs of their own.
    OfClients {
        /// What a client calls such a job.
        noun: &'static str,
        /// How many of the clients' own jobs wait at the end.
        waiting: u64,
        /// How many of those were refused or lost.
        failed: u64,
    },
}

impl JobRole {
    /// What texts call a job of the summary.
    pub fn noun(self) -> &'static str {
        match self {
            Self::OfClients { noun, .. } => noun,
            Self::Own | Self::Absent => "job",
        }
    }
}

/// The facet.
pub struct Jobs;

impl Facet for Jobs {
    fn name(&self) -> &'static str {
        "jobs"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        plan.jobs().is_some()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.has_jobs()
    }
}

impl Keys for Jobs {}

impl Results for Jobs {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&METRICS)
    }

    fn begin(&self, run: &Run, recording: &mut Recording) {
        let plan = &run.plan;
        recording.summary.jobs = plan.workload().map(|it| Box::new(results::planned(it)));
        recording.jobs.replay.stage = results::stage(run);
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let run = &outcome.run;
        let found = outcome.jobs();
        summary.jobs = Some(Box::new(results::summarise(run, found, outcome.messages)));
        let quiet_for = match outcome.verdict {
            _ if outcome.messages == 0 => Nanos::MAX,
            Verdict::Completed if plan.clients().is_none() => Nanos::MAX,
            // Clients may withdraw their last jobs just before the limit, and their run still counts
            // as completed.
            Verdict::Completed => plan.run.until.time.saturating_sub(outcome.ended_at),
            _ => 0,
        };
        let is_complete = outcome.verdict == Verdict::Completed;
        let invariants = results::invariants(run, found, quiet_for, is_complete);
        // Those of clients build on these.
        summary.invariants.splice(..0, invariants);
        summary
            .warnings
            .extend(results::warnings(run, outcome.verdict, found));
    }

    fn write(
        &self,
        plan: &Plan,
        outcome: &Outcome,
        summary: &Summary,
        files: &Files,
    ) -> io::Result<()> {
        let mut instance = Cow::Borrowed(&*plan.instance);
        if plan.side_protocol().is_some() {
            // The request is that protocol's own.
            instance.to_mut().request = Request::default();
        }
        GraphRecord::of(&instance)
            .map(|graph| graph.write(files.folder))
            .transpose()?;
        if files.level >= RecordLevel::Metrics {
            results::write(files.folder, outcome, summary)?;
        }
        Ok(())
    }
}

impl Presentation for Jobs {
    fn size(&self, plan: &Plan) -> Option<String> {
        let kinds = plan.workload()?.kinds.len() as u64;
        (kinds > 0 && plan.clients().is_none()).then(|| counted(kinds, "kind") + " of jobs")
    }

    fn outline(&self, summary: &Summary, facets: Facets, outline: &mut Outline) {
        let jobs = summary.jobs();
        let waiting = match facets.job_role(summary) {
            JobRole::Absent => return,
            JobRole::OfClients { waiting, .. } => waiting,
            JobRole::Own => {
                outline.result = screen::line(jobs);
                jobs.counts.waiting
            }
        };
        outline.method.push(summary.strategy.clone());
        outline.method.push(format!("credits {}", jobs.credits));
        if waiting > 0 {
            outline.pending = Some(counted(waiting, "job") + " waiting");
        }
    }

    fn detail_rows(&self, run: &Shown, rows: &mut Rows) {
        screen::add(rows, run.summary.jobs(), run.facets.job_role(run.summary));
    }

    fn page_data(&self, recording: &Recording, data: &mut PageData) {
        page::add_data(recording, data);
        let role = Facets::of(&recording.sections).job_role(&recording.summary);
        data.insert("job_noun", &role.noun());
    }

    fn modules(&self) -> &'static [Module] {
        modules![
            "auction.js",
            "cluster.js",
            "job-choice.js",
            "job.js",
            "jobs-page.js",
            "jobs.js",
            "network.js",
            "tiles.js"
        ]
    }

    fn entry_module(&self) -> Option<&'static str> {
        Some("huddle/jobs-page.js")
    }
}

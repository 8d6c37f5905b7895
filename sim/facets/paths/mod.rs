//! Paths: edges of a request take bandwidth and time on the links between the holders of their ends.
//!
//! What edges demand is part of the request, with which [`huddle_scenario`] reads it.

pub(crate) mod page;
mod screen;
pub mod summary;

use std::io;

use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_record::{Recording, Summary, write_paths};
use huddle_screen::table::Rows;

use crate::page::{Module, modules};
use crate::{Facet, Files, Keys, Presentation, Results, Shown};

/// The facet.
pub struct Paths;

impl Facet for Paths {
    fn name(&self) -> &'static str {
        "paths"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        // Events may add the first edge that needs a path.
        let mut later = plan.faults.requests();
        plan.instance.request.has_paths() || later.any(|change| change.request.has_paths())
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.has_paths()
    }
}

impl Keys for Paths {}

impl Results for Paths {
    fn begin(&self, run: &Run, recording: &mut Recording) {
        let plan = &run.plan;
        recording.summary.request_mut().paths = plan.instance.request.has_paths().then(Vec::new);
    }

    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary) {
        let request = outcome.request();
        let stitching = outcome.stitching();
        let section = summary.request_mut();
        section.paths = summary::paths_by_name(&request.problem, stitching);
        section.link_loads = summary::loads(&request.problem, stitching);
        summary
            .invariants
            .extend(summary::invariants(plan, request));
    }

    fn write(&self, _: &Plan, _: &Outcome, summary: &Summary, files: &Files) -> io::Result<()> {
        match &summary.request().paths {
            Some(paths) => write_paths(files.folder, paths),
            None => Ok(()),
        }
    }
}

impl Presentation for Paths {
    fn result_rows(&self, run: &Shown, rows: &mut Rows) {
        rows.add("paths", screen::paths(run.summary.request()));
        rows.add("links", screen::links(run.summary.request()));
    }

    fn modules(&self) -> &'static [Module] {
        modules!["paths.js"]
    }
}

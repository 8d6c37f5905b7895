//! What a facet implements: one trait for each stage of a run. Most methods do nothing by default.

use std::io;
use std::path::Path;

use huddle_catalogue::JobSource;
use huddle_chart::Chart;
use huddle_problem::event::Observer;
use huddle_problem::metric::Section;
use huddle_problem::model::Instance;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_problem::workload::Job;
use huddle_record::{ReadError, Recording, Summary};
pub use huddle_scenario::{AddedKey, Keys};
use huddle_screen::table::Rows;

use crate::Facets;
use crate::jobs::JobRole;
use crate::page::{Module, PageData};

/// One topic of a run.
///
/// [`Keys::read_keys`] is called for every scenario. All else is only called for the runs that have the
/// facet.
pub trait Facet: Keys + Results + Presentation {
    /// Its name.
    fn name(&self) -> &'static str;

    /// Whether the runs of a plan have it.
    fn is_used(&self, plan: &Plan) -> bool;

    /// Whether the run of a summary had it.
    fn is_in(&self, summary: &Summary) -> bool;

    /// What brings the jobs of the runs that have it, if they do not come from the workload alone.
    fn job_source(&self) -> Option<&'static dyn JobSource> {
        None
    }

    /// Why a plan cannot serve a purpose, if it cannot.
    fn refusal(&self, _plan: &Plan, _purpose: Purpose) -> Option<&'static str> {
        None
    }

    /// The jobs that it brings into a run, besides those of the workload.
    fn jobs(&self, _plan: &Plan, _seed: u64) -> Vec<Job> {
        Vec::new()
    }
}

/// What a command may want from a plan, besides running it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Purpose {
    /// To learn bids from its jobs. The refusal follows the name of its file.
    Learning,
    /// To compare strategies on it.
    ComparingStrategies,
    /// To choose which of its events are recorded, and how.
    RecordingEvents,
}

/// What a facet finds out about a run, and how that is stored.
pub trait Results {
    /// The declarations of its metrics, which are keys of the summary.
    fn metrics(&self) -> Option<&'static Section> {
        None
    }

    /// What observes the events of a run for it. Events slow a run down.
    fn observer(&self, _run: &Run) -> Option<Box<dyn FacetObserver>> {
        None
    }

    /// Adds what is known before a run begins, for a page that follows it.
    fn begin(&self, _run: &Run, _recording: &mut Recording) {}

    /// Adds its keys, its invariants and its warnings to the summary.
    fn summarise(&self, plan: &Plan, outcome: &Outcome, summary: &mut Summary);

    /// Writes its tables and other files.
    ///
    /// # Errors
    /// When a file cannot be written; the error names it.
    fn write(
        &self,
        _plan: &Plan,
        _outcome: &Outcome,
        _summary: &Summary,
        _files: &Files,
    ) -> io::Result<()> {
        Ok(())
    }

    /// Reads back what its charts and scripts need, as a section of the recording.
    ///
    /// # Errors
    /// When a file is damaged, or belongs to another run.
    fn read(&self, _folder: &Path, _recording: &mut Recording) -> Result<(), ReadError> {
        Ok(())
    }
}

/// Observes one run for a facet.
pub trait FacetObserver: Observer {
    /// Adds what it has seen to the sections of the outcome.
    fn finish(self: Box<Self>, outcome: &mut Outcome);
}

/// Where the files of a run go, and what they have.
#[derive(Clone, Copy)]
pub struct Files<'a> {
    /// The folder of the run.
    pub folder: &'a Path,
    /// How much is recorded.
    pub level: RecordLevel,
    /// The optimal welfare of the problem that the run ends with, if that is known.
    pub optimum: Option<f64>,
}

/// How a facet is shown to people.
pub trait Presentation {
    /// What a plan has of it, for `huddle validate`: `3 request nodes`.
    fn size(&self, _plan: &Plan) -> Option<String> {
        None
    }

    /// Adds to what the first lines of a screen say.
    fn outline(&self, _summary: &Summary, _facets: Facets, _outline: &mut Outline) {}

    /// Adds the rows of the screen that say what came out. They precede all details.
    fn result_rows(&self, _run: &Shown, _rows: &mut Rows) {}

    /// Adds the rows of the screen that say how good that is, and what it took.
    fn detail_rows(&self, _run: &Shown, _rows: &mut Rows) {}

    /// What the jobs of the summary are to it, unless they are the user's own.
    fn job_role(&self, _summary: &Summary) -> Option<JobRole> {
        None
    }

    /// Who has got which part of the work, for a comparison of runs.
    fn allocation(&self, _recording: &Recording) -> Option<Allocation> {
        None
    }

    /// Its charts, the most important first.
    fn charts(&self) -> &'static [Chart] {
        &[]
    }

    /// Adds the data that its scripts need to the page.
    fn page_data(&self, _recording: &Recording, _data: &mut PageData) {}

    /// Its scripts, which can import each other and those of other facets.
    fn modules(&self) -> &'static [Module] {
        &[]
    }

    /// The name of the one among them that a page loads. It can change the viewer with
    /// `extendViewer` of `huddle/run.js`.
    fn entry_module(&self) -> Option<&'static str> {
        None
    }
}

/// A recorded run, for its screen.
#[derive(Clone, Copy)]
pub struct Shown<'a> {
    /// Its summary.
    pub summary: &'a Summary,
    /// The problem at its end.
    pub problem: &'a Instance,
    /// The folder with its files.
    pub folder: &'a Path,
    /// The facets of its plan.
    pub facets: Facets,
}

/// Who has got which part of the work, and the words for that.
#[derive(Clone, Debug)]
pub struct Allocation {
    /// What the whole is called: `stitching`.
    pub name: &'static str,
    /// What a part is called: `request node`.
    pub noun: &'static str,
    /// What a part is once somebody has it: `stitched`.
    pub verb: &'static str,
    /// Each part by name, with those who have it.
    pub holders: Vec<(String, Option<String>)>,
}

/// A run in few words.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    /// How nodes bid: `coalition`, `credits best_fit`.
    pub method: Vec<String>,
    /// How large the problem is, besides the container: `3 request nodes`.
    pub size: Vec<String>,
    /// What is still to be done at the end: `2 jobs waiting`.
    pub pending: Option<String>,
    /// What is wrong with the outcome: `invalid`.
    pub flaw: Option<String>,
    /// The result in one line, for repeated runs.
    pub result: String,
}

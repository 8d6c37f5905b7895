//! `huddle merge`: merges the parts of a sweep, writes its tables and charts, and prints a summary.

use std::path::PathBuf;

use huddle_sim::record::RunFolder;
use huddle_sim::results::experiment::{Journal, MergedRuns, Results, StudySummary};

use crate::commands::study;
use crate::console::Console;
use crate::exit::{Exit, Failure};
use crate::options::ResultOptions;

/// The folder of results in the folder of the study.
pub const RESULTS: &str = "sweep";

/// Arguments of `huddle merge`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The journals of all parts of a sweep, or the folders that contain them
    #[arg(required = true, value_name = "JOURNAL")]
    journals: Vec<PathBuf>,
    #[command(flatten)]
    results: ResultOptions,
}

/// Merges the journals of all parts.
pub fn merge(arguments: &Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let file = |path: &PathBuf| {
        if path.is_dir() {
            path.join(Journal::FILE_NAME)
        } else {
            path.clone()
        }
    };
    let journals: Vec<PathBuf> = arguments.journals.iter().map(file).collect();
    finish(&journals, &arguments.results, console)
}

/// Writes and prints the results of a complete sweep.
pub fn finish(
    journals: &[PathBuf],
    options: &ResultOptions,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let runs = MergedRuns::open(journals).map_err(Failure::input)?;
    let known = StudySummary {
        about: runs.header().about.clone(),
        ..StudySummary::default()
    };
    let study = runs.header().study.clone();
    let folder = RunFolder::create(&options.output, &study.name, RESULTS)?;
    let results = Results::of(&study, runs, known, Some(folder.path()))?;
    study::finish(&results, folder, options, console)
}

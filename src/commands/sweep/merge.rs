//! `huddle sweep --merge`: merges the parts of a sweep, writes its tables and charts, and prints a summary.

use std::path::PathBuf;

use huddle_sim::record::RunFolder;
use huddle_sim::results::experiment::{Journal, MergedRuns, Recipe, Results, Study, StudySummary};

use crate::commands::study;
use crate::console::Console;
use crate::exit::{Exit, Failure};
use crate::options::ResultOptions;
use crate::own::Strategies;

/// The folder of results in the folder of the study.
pub const RESULTS: &str = "sweep";

/// Merges the journals of all parts, each given as its file or as the folder that contains it.
pub fn merge(
    parts: &[PathBuf],
    options: &ResultOptions,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let file = |path: &PathBuf| {
        if path.is_dir() {
            path.join(Journal::FILE_NAME)
        } else {
            path.clone()
        }
    };
    let journals: Vec<PathBuf> = parts.iter().map(file).collect();
    finish(&journals, None, options, strategies, console)
}

/// Writes and prints the results of a complete sweep. Journals have only the names of its files;
/// the `original` study, if it is known, has their paths.
pub fn finish(
    journals: &[PathBuf],
    original: Option<&Study>,
    options: &ResultOptions,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let runs = MergedRuns::open(journals).map_err(Failure::input)?;
    let mut about = runs.header().about.clone();
    if runs.header().is_of_earlier_release() {
        let warning =
            "An earlier release of Huddle made these runs; this one may give other results.";
        about.warnings.push(warning.to_owned());
    }
    let known = StudySummary {
        about,
        ..StudySummary::default()
    };
    let study = runs.header().study.clone();
    let runnable = original.unwrap_or(&study);
    let recipe = Recipe::new(runnable, &runs.header().scenarios, &known.about, strategies);
    let folder = RunFolder::create(&options.output, &study.name, RESULTS)?;
    let results = Results::of(&study, runs, known, Some(folder.path()))?;
    study::finish(&results, recipe, folder, options, console)
}

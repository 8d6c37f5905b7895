//! The page of one run of a study. A study keeps only a row of most runs, so these are simulated
//! again: the same scenario and seed give the same run.

use std::path::Path;
use std::sync::Arc;

use huddle_sim::Registry;
use huddle_sim::facets::Facets;
use huddle_sim::plan::RuntimeKind;
use huddle_sim::record::Recording;
use huddle_sim::recorder::Recorder;
use huddle_sim::report::page::{self, study::MAX_RUNS};
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::experiment::{Rerun, Run, StoredRun, StoredStudy};
use huddle_sim::runtime::Control;
use huddle_sim::scenario;
use serde_json::json;

use super::refusal::Refusal;

/// The page of the run with this number, of the study in a folder.
pub fn page(folder: &Path, number: u64) -> Result<String, Refusal> {
    let study = StoredStudy::read(folder, Facets::default(), MAX_RUNS).map_err(Refusal::invalid)?;
    let Some(row) = study.runs.iter().find(|row| row.run == number) else {
        return Err(Refusal::invalid(format!("The study has no run {number}.")));
    };
    let recipe = study.recipe.as_ref();
    let recorded = recipe.and_then(|recipe| recipe.folder(number));
    let recording = match recorded {
        Some(name) => Facets::default()
            .read(&folder.with_file_name(name))
            .map_err(Refusal::invalid)?,
        None => {
            let rerun = recipe.and_then(|recipe| recipe.rerun(number, row.seed));
            let Some(rerun) = rerun.filter(Rerun::is_built_in_strategy) else {
                return Err(Refusal::invalid(CANNOT_REPEAT));
            };
            record(&rerun, row.seed)?
        }
    };
    if !is_run_of(row, &study.metrics, &recording) {
        return Err(Refusal::invalid(
            "This is no longer the run of the study. Huddle, the scenario, or a file that it names \
             has changed since.",
        ));
    }
    Ok(page::html(&recording))
}

const CANNOT_REPEAT: &str =
    "The server can only repeat runs of built-in strategies in simulated time.";

fn record(rerun: &Rerun, seed: u64) -> Result<Recording, Refusal> {
    if !rerun.scenario.is_file() {
        return Err(Refusal::invalid(format!(
            "The scenario {} is not there. Start the server in the folder in which the study was \
             started.",
            rerun.scenario.display()
        )));
    }
    let registry = Registry::default();
    let mut plan = scenario::load(&rerun.scenario, &rerun.overrides(), &registry.specs())?;
    if plan.run.runtime != RuntimeKind::Virtual {
        return Err(Refusal::invalid(CANNOT_REPEAT));
    }
    let scratch = tempfile::tempdir().map_err(Refusal::system)?;
    let control = Control::default();
    let recorder = Recorder {
        charts: false,
        is_level_default: true,
        ..Recorder::new(
            &registry,
            &control,
            scratch.path(),
            registry.kind(&plan).default_level(&mut plan),
        )
    };
    let saved = registry
        .resolve(&plan, seed)
        .and_then(|run| recorder.run(run, &Arc::new(Judge::new(&plan))))
        .and_then(|finished| Ok(finished.save()?))
        .map_err(Refusal::invalid)?;
    Facets::default()
        .read(&saved.folder)
        .map_err(Refusal::system)
}

/// Whether a recording has the verdict and the metrics of a row. Only the row knows the optimum.
fn is_run_of(row: &StoredRun, metrics: &[String], recording: &Recording) -> bool {
    let again = Run::of(&json!(recording.summary), metrics, Facets::default());
    let mut pairs = row.values.iter().zip(again.values);
    again.verdict == row.verdict
        && pairs.all(|(before, now)| {
            // Earlier releases may have changed the last bit of a number in a table.
            let pair = before.zip(now);
            pair.is_none_or(|(before, now)| (before - now).abs() <= 1e-9 * before.abs())
        })
}

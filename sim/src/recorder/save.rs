//! Completes the folder of a run that has ended: its summary, its tables, its charts and its page.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use super::memory::MemoryWatch;
use crate::facets::Facets;
use crate::model::Instance;
use crate::outcome::Outcome;
use crate::plan::RecordLevel;
use crate::record::file::write_file;
use crate::record::{Measured, RunFolder, Summary};
use crate::report::{charts::draw_all, page};
use crate::results::expectation::Judge;
use crate::results::{RunWriter, summarise_by};

/// A run that has ended, but whose folder is not in place yet.
pub struct FinishedRun {
    pub(super) folder: RunFolder,
    pub(super) writer: RunWriter,
    /// The result of the run.
    pub outcome: Outcome,
    pub(super) measured: Measured,
    /// To save a run takes memory, too, which must not count for another one.
    pub(super) _memory: MemoryWatch,
    pub(super) judge: Arc<Judge>,
    /// Whether to draw charts and write the page; `huddle report` can do that later.
    pub charts: bool,
}

/// A run whose folder is complete.
pub struct SavedRun {
    /// The summary in its folder.
    pub summary: Summary,
    /// The problem at the end of the run.
    pub problem: Arc<Instance>,
    /// The folder of the run.
    pub folder: PathBuf,
    /// The files of its charts in that folder.
    pub charts: Vec<PathBuf>,
    /// Its page in that folder, unless charts were turned off.
    pub report: Option<PathBuf>,
    /// Whether it replaced that of an earlier run.
    pub has_replaced: bool,
}

impl FinishedRun {
    /// Writes the summary, draws the charts, and puts the folder in place.
    ///
    /// # Errors
    /// What the system refused; an earlier folder then stays.
    pub fn save(self) -> io::Result<SavedRun> {
        let Self {
            mut folder,
            mut writer,
            outcome,
            measured,
            _memory,
            judge,
            charts,
        } = self;
        let plan = &outcome.run.plan;
        let summary = summarise_by(&judge, plan, outcome.run.seed, &outcome, measured);
        // Only the time series shows the optimum.
        if let Some(request) = &outcome.request
            && writer.level() >= RecordLevel::Metrics
        {
            writer.optimum = judge.known_optimum(plan, request);
        }
        let summary = writer.finish(plan, &outcome, summary)?;
        if summary.partial {
            folder.mark_interrupted();
        }
        let drawn = if charts {
            draw(folder.path(), Facets::of(&plan.sections))?
        } else {
            Vec::new()
        };
        let problem = match &outcome.request {
            Some(request) => Arc::clone(&request.problem),
            None => Arc::clone(&plan.instance),
        };
        let has_replaced = folder.target().exists();
        let folder = folder.commit()?;
        Ok(SavedRun {
            summary,
            problem,
            charts: drawn
                .iter()
                .filter_map(|file| file.file_name())
                .map(|name| folder.join(name))
                .collect(),
            report: charts.then(|| folder.join(page::FILE_NAME)),
            folder,
            has_replaced,
        })
    }
}

/// Draws the charts and the page from the files just written, as `huddle report` does later.
/// Returns the files of the charts.
fn draw(folder: &Path, facets: Facets) -> io::Result<Vec<PathBuf>> {
    let started = Instant::now();
    let recording = facets.read(folder).map_err(io::Error::other)?;
    let charts = draw_all(&recording, folder).map_err(io::Error::other)?;
    tracing::info!(files = charts.len(), took = ?started.elapsed(), "charts drawn");
    let started = Instant::now();
    write_file(&folder.join(page::FILE_NAME), |file| {
        file.write_all(page::html(&recording).as_bytes())
    })?;
    tracing::info!(took = ?started.elapsed(), "page written");
    Ok(charts)
}

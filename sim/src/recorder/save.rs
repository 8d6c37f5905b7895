//! Completes the folder of a run that has ended: its summary, its tables, its charts and its page.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use super::memory::MemoryWatch;
use super::sink::{Destination, Sink};
use crate::event::Observer;
use crate::facets::{Facets, Files};
use crate::model::Instance;
use crate::outcome::Outcome;
use crate::plan::RecordLevel;
use crate::record::file::write_file;
use crate::record::memory::{self, Captured};
use crate::record::{EventLog, Measured, Summary};
use crate::report::{charts::draw_all, page};
use crate::results::expectation::Judge;
use crate::results::{RunWriter, summarise_by};

/// The name of the table of events.
const EVENTS: &str = "events";

/// A run that has ended, but whose folder is not in place yet.
pub struct FinishedRun {
    pub(super) sink: Sink,
    /// The result of the run.
    pub outcome: Outcome,
    pub(super) measured: Measured,
    /// Its summary, once that was asked for.
    pub(super) summary: Option<Summary>,
    /// To save a run takes memory, too, which must not count for another one.
    pub(super) _memory: Option<MemoryWatch>,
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
    /// What its folder will say of it.
    pub fn summary(&mut self) -> &Summary {
        let Self { outcome, judge, .. } = &*self;
        let run = &outcome.run;
        if self.summary.is_none() {
            let measured = self.measured.clone();
            let mut summary = summarise_by(judge, &run.plan, run.seed, outcome, measured);
            summary
                .warnings
                .extend(self.sink.warning.map(str::to_owned));
            self.summary = Some(summary);
        }
        self.summary.as_ref().expect("it was just made")
    }

    /// Whether it has no folder yet, so that all its tables can be [written to memory](Self::table).
    pub fn is_in_memory(&self) -> bool {
        self.sink.folder.is_none()
    }

    /// The table with this name, as its folder would have it.
    ///
    /// # Errors
    /// If it cannot be encoded.
    ///
    /// # Panics
    /// Unless the run [is in memory](Self::is_in_memory).
    pub fn table(&mut self, name: &str) -> io::Result<Captured> {
        assert!(self.is_in_memory(), "its events are in its folder");
        self.summary();
        let Destination { level, format, .. } = self.sink.destination;
        let files = Files {
            folder: Path::new(""),
            level,
            optimum: self.optimum(),
        };
        let summary = self.summary.as_ref().expect("it was just made");
        let has_events = level == RecordLevel::Events;
        let mut captured = memory::table(name, || {
            if has_events && name == EVENTS {
                let mut log = EventLog::create(files.folder, format)?;
                self.sink.events.iter().try_for_each(|it| log.observe(it))?;
                log.finish()?;
            }
            RunWriter::write_tables(&self.outcome.run.plan, &self.outcome, summary, &files)
        })?;
        captured.names.extend(has_events.then(|| EVENTS.to_owned()));
        Ok(captured)
    }

    /// The optimum, if the time series is recorded. Nothing else shows it.
    fn optimum(&self) -> Option<f64> {
        if self.sink.destination.level < RecordLevel::Metrics {
            return None;
        }
        self.judge.known_optimum(&self.outcome)
    }

    /// Writes the summary, draws the charts, and puts the folder in place.
    ///
    /// # Errors
    /// What the system refused; an earlier folder then stays.
    pub fn save(mut self) -> io::Result<SavedRun> {
        self.sink.begin_writer()?;
        self.summary();
        let optimum = self.optimum();
        let Self {
            sink,
            outcome,
            summary,
            _memory,
            charts,
            ..
        } = self;
        let (mut folder, mut writer) = sink.folder.zip(sink.writer).expect("both were just begun");
        let summary = summary.expect("it was just made");
        let plan = &outcome.run.plan;
        writer.optimum = optimum;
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

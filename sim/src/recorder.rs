//! Carries out a run and leaves its folder, with its charts and its page.
//!
//! `huddle run` does this once for each seed, `huddle serve` for each run that is started from its
//! page:
//!
//! ```text
//! Recorder::run ──▶ FinishedRun (the outcome is known) ──▶ FinishedRun::save ──▶ SavedRun (its folder is complete)
//! ```

mod memory;
mod names;
mod processes;
mod save;
mod sink;

use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use crate::Registry;
use crate::event::Observer;
use crate::plan::RecordLevel;
use crate::record::{EventFormat, Measured};
use crate::results::Scope;
use crate::results::expectation::Judge;
use crate::run::Run;
use crate::runtime::{Control, RuntimeError};

use memory::MemoryWatch;
pub use names::{folder_name, in_a_name, run_name, settings_name};
pub use save::{FinishedRun, SavedRun};
pub use sink::StoredPlan;
use sink::{Destination, Sink};

/// How a run is done, what is recorded of it, and where.
pub struct Recorder<'a> {
    /// The strategies.
    pub registry: &'a Registry,
    /// Stops the run early.
    pub control: &'a Control,
    /// The name of the run's folder, if it is not the [usual one](run_name).
    pub name: Option<String>,
    /// The folder that receives `SCENARIO/RUN/`.
    pub output: &'a Path,
    /// How much is recorded.
    pub level: RecordLevel,
    /// Whether nobody has chosen that level. Events are then left out if there are more than 500,000.
    pub is_level_default: bool,
    /// The format of recorded events.
    pub events: EventFormat,
    /// The nodes whose events are recorded; `None` for all nodes.
    pub scope: Option<Scope>,
    /// Whether to draw charts and write the page.
    pub charts: bool,
    /// Whether nothing is written until the run is saved, or has many events. `output` is then made
    /// for its user alone.
    pub is_deferred: bool,
    /// The plan whose text is stored, if it is not that of the run.
    pub stored_plan: Option<StoredPlan>,
}

impl<'a> Recorder<'a> {
    /// Records the events of all nodes as Parquet, if the level has events, and draws charts.
    pub fn new(
        registry: &'a Registry,
        control: &'a Control,
        output: &'a Path,
        level: RecordLevel,
    ) -> Self {
        let events = EventFormat::default();
        Self {
            registry,
            control,
            name: None,
            output,
            level,
            is_level_default: false,
            events,
            scope: None,
            charts: true,
            is_deferred: false,
            stored_plan: None,
        }
    }

    /// Carries out a run that the registry has resolved. An earlier folder of the same run stays until
    /// [`FinishedRun::save`] replaces it.
    ///
    /// # Errors
    /// If an agent fails, or the system refuses a file.
    pub fn run(self, mut run: Run, judge: &Arc<Judge>) -> Result<FinishedRun, RuntimeError> {
        let (scenario, seed) = (run.plan.name.clone(), run.seed);
        let name = self.name.unwrap_or_else(|| run_name(&run.plan, seed));
        let has_events = self.level == RecordLevel::Events;
        run.checks_events = has_events && self.scope.is_none();
        let plan = self.stored_plan.unwrap_or_else(|| {
            let plan = run.plan.clone();
            Arc::new(move || Ok(plan.clone()))
        });
        let destination = Destination {
            output: self.output.to_owned(),
            is_private: self.is_deferred,
            name,
            level: self.level,
            is_level_default: self.is_level_default,
            format: self.events,
            scope: self.scope,
            plan,
            protocol: run.protocol.clone(),
        };
        let mut sink = Sink::new(destination);
        if !self.is_deferred {
            sink.begin_folder()?;
        }
        let observer = has_events.then_some(&mut sink as &mut dyn Observer);

        let memory = MemoryWatch::begin();
        let started = Instant::now();
        tracing::info!(scenario, seed, "run begins");
        let outcome = self.registry.execute(run, observer, self.control)?;
        processes::end_together(self.control, &outcome)?;
        let mut measured = Measured::of(started.elapsed(), outcome.messages);
        if !memory.is_own(measured.peak_memory_bytes) {
            measured.peak_memory_bytes = None;
        }
        if outcome.bytes_per_node > 0.0 {
            measured
                .more
                .insert("bytes_per_node".to_owned(), outcome.bytes_per_node.into());
        }
        tracing::info!(scenario, seed, took = ?started.elapsed(), "run ended");
        Ok(FinishedRun {
            sink,
            outcome,
            measured,
            summary: None,
            _memory: (!self.is_deferred).then_some(memory),
            judge: Arc::clone(judge),
            charts: self.charts,
        })
    }
}

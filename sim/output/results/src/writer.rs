//! Records a run: [`RunWriter`] observes its events, and writes all files when it is over.
//!
//! ```
//! # use huddle_problem::plan::{Plan, RecordLevel};
//! # use huddle_record::{EventFormat, Measured, RunFolder};
//! # use huddle_problem::event::Observer;
//! # use huddle_problem::outcome::Outcome;
//! # use huddle_results::{RunWriter, summarise};
//! # fn record(
//! #     plan: Plan,
//! #     run: impl FnOnce(&Plan, &mut dyn Observer) -> std::io::Result<Outcome>,
//! # ) -> std::io::Result<()> {
//! let folder = RunFolder::create("output".as_ref(), &plan.name, "seed42-coalition-virtual")?;
//! let mut writer = RunWriter::begin(folder.path(), RecordLevel::Events, EventFormat::Parquet)?;
//! let outcome = run(&plan, &mut writer)?;
//! let summary = writer.finish(&plan, &outcome, summarise(&plan, 42, &outcome, Measured::default()))?;
//! // Charts can be drawn into folder.path() here. The folder appears under its final name only now:
//! folder.commit()?;
//! # Ok(())
//! # }
//! ```

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use huddle_facets::{Facets, Files};
use huddle_problem::event::{Event, Observer};
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::run::Characteristics;
use huddle_record::file::{write_file, write_json};
use huddle_record::{EventFormat, EventLog, GraphRecord, Summary};

use crate::Scope;

/// Writes the files of one run.
pub struct RunWriter {
    folder: PathBuf,
    level: RecordLevel,
    events: Option<EventLog>,
    /// If given, only events at these nodes are recorded, and messages from and to them. The
    /// summary names the nodes.
    pub scope: Option<Scope>,
    /// If given, the timeline has this welfare as the optimum from the last disruption on.
    pub optimum: Option<f64>,
}

impl RunWriter {
    /// How much it records.
    pub fn level(&self) -> RecordLevel {
        self.level
    }

    /// Name of the file with the scenario as run.
    pub const SCENARIO_FILE_NAME: &str = "scenario.yaml";

    /// Starts recording into a folder. At [`RecordLevel::Events`], opens the file of events.
    ///
    /// # Errors
    /// When that file cannot be created; the error names it.
    pub fn begin(folder: &Path, level: RecordLevel, format: EventFormat) -> io::Result<Self> {
        let events = (level >= RecordLevel::Events)
            .then(|| EventLog::create(folder, format))
            .transpose()?;
        Ok(Self {
            folder: folder.to_owned(),
            level,
            events,
            scope: None,
            optimum: None,
        })
    }

    /// Writes `scenario.yaml`, and copies the files that it names. [`finish`](Self::finish) does
    /// this unless it was done before, but a file may have changed by the end of a long run.
    ///
    /// # Errors
    /// When a file cannot be copied or written; the error names it.
    pub fn write_scenario(
        folder: &Path,
        plan: &Plan,
        protocol: &Characteristics,
    ) -> io::Result<()> {
        let settings = huddle_runtime::derived_settings(plan, protocol);
        let scenario = huddle_scenario::standalone(plan, settings, folder)?;
        write_file(&folder.join(Self::SCENARIO_FILE_NAME), |file| {
            file.write_all(scenario.as_bytes())
        })
    }

    /// Completes the events, and writes `scenario.yaml`, the files of the run's facets and
    /// `summary.json`. Interrupted runs are written too.
    /// Returns the summary with what the recording adds to it.
    ///
    /// # Errors
    /// When a file cannot be written; the error names it. The folder must not be committed then.
    pub fn finish(
        self,
        plan: &Plan,
        outcome: &Outcome,
        mut summary: Summary,
    ) -> io::Result<Summary> {
        let folder = &self.folder;
        let container = &plan.instance.container;
        self.events.map(EventLog::finish).transpose()?;
        summary
            .warnings
            .extend(GraphRecord::warning(container.len()));
        if let Some(scope) = &self.scope {
            let names: Vec<String> = scope
                .nodes()
                .iter()
                .map(|node| container.name(*node).to_owned())
                .collect();
            summary
                .warnings
                .push(warning_of_scope(&names, container.len()));
            summary.event_nodes = Some(names);
        }
        if !folder.join(Self::SCENARIO_FILE_NAME).is_file() {
            Self::write_scenario(folder, plan, &outcome.run.protocol)?;
        }
        let files = Files {
            folder,
            level: self.level,
            optimum: self.optimum,
        };
        Self::write_tables(plan, outcome, &summary, &files)?;
        write_json(&folder.join(Summary::FILE_NAME), &summary)?;
        Ok(summary)
    }

    /// Writes the files of the run's facets.
    ///
    /// # Errors
    /// When a file cannot be written; the error names it.
    pub fn write_tables(
        plan: &Plan,
        outcome: &Outcome,
        summary: &Summary,
        files: &Files,
    ) -> io::Result<()> {
        Facets::used_by(plan).try_for_each(|facet| facet.write(plan, outcome, summary, files))
    }
}

impl Observer for RunWriter {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        let is_recorded = self.scope.as_ref().is_none_or(|scope| scope.covers(event));
        if is_recorded {
            self.events.observe(event)
        } else {
            Ok(())
        }
    }

    fn wants(&self, node: ContainerId) -> bool {
        let is_recorded = self.scope.as_ref().is_none_or(|scope| scope.contains(node));
        self.events.is_some() && is_recorded
    }
}

/// Says which nodes' events were recorded; names up to five of them.
fn warning_of_scope(names: &[String], nodes: usize) -> String {
    let count = names.len();
    let listed = if (1..=5).contains(&count) {
        format!(": {}", names.join(", "))
    } else {
        String::new()
    };
    format!(
        "Events were recorded for {count} of {nodes} container nodes, with messages from and to \
         them{listed}."
    )
}

#[cfg(test)]
mod tests;

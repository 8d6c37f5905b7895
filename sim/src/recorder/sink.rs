//! Where the events of a run go. They stay in memory while they are few. Beyond that, they stream into
//! its folder if they were asked for, and are dropped otherwise.

use std::fs::DirBuilder;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use crate::event::{Event, Observer};
use crate::model::ContainerId;
use crate::plan::{Plan, RecordLevel};
use crate::record::{EventFormat, RunFolder};
use crate::results::{RunWriter, Scope};
use crate::run::Characteristics;

/// This many take some tens of megabytes. More take longer to write, and to read back for the page,
/// than most runs take.
const MAX_EVENTS_IN_MEMORY: usize = 500_000;

const TOO_MANY: &str = "Events are not recorded, as there are more than 500,000; `--record events` \
                        records them.";

/// Gives the plan whose text is stored with a run.
pub type StoredPlan = Arc<dyn Fn() -> io::Result<Plan> + Send + Sync>;

/// All that the folder of a run is begun with.
pub(super) struct Destination {
    pub output: PathBuf,
    /// Whether `output` is a temporary folder, which no other user may read.
    pub is_private: bool,
    pub name: String,
    pub level: RecordLevel,
    /// Whether the level falls to that of metrics if there are many events.
    pub is_level_default: bool,
    pub format: EventFormat,
    pub scope: Option<Scope>,
    pub plan: StoredPlan,
    pub protocol: Characteristics,
}

pub(super) struct Sink {
    pub destination: Destination,
    /// The events so far, unless there is a writer.
    pub events: Vec<Event>,
    pub folder: Option<RunFolder>,
    pub writer: Option<RunWriter>,
    /// What the summary must say about the recording.
    pub warning: Option<&'static str>,
}

impl Sink {
    pub fn new(destination: Destination) -> Self {
        Self {
            destination,
            events: Vec::new(),
            folder: None,
            writer: None,
            warning: None,
        }
    }

    /// Begins the folder with the scenario, unless that has been done.
    pub fn begin_folder(&mut self) -> io::Result<PathBuf> {
        if let Some(folder) = &self.folder {
            return Ok(folder.path().to_owned());
        }
        let to = &self.destination;
        if to.is_private {
            let mut builder = DirBuilder::new();
            #[cfg(unix)]
            std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
            builder.recursive(true).create(&to.output)?;
        }
        let plan = (to.plan)()?;
        let folder = RunFolder::create(&to.output, &plan.name, &to.name)?;
        RunWriter::write_scenario(folder.path(), &plan, &to.protocol)?;
        Ok(self.folder.insert(folder).path().to_owned())
    }

    /// Moves the events into the folder, unless that has been done.
    pub fn begin_writer(&mut self) -> io::Result<()> {
        if self.writer.is_some() {
            return Ok(());
        }
        let folder = self.begin_folder()?;
        let to = &self.destination;
        let mut writer = RunWriter::begin(&folder, to.level, to.format)?;
        writer.scope.clone_from(&to.scope);
        for event in std::mem::take(&mut self.events) {
            writer.observe(&event)?;
        }
        self.writer = Some(writer);
        Ok(())
    }
}

impl Observer for Sink {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let Some(writer) = &mut self.writer {
            return writer.observe(event);
        }
        let to = &mut self.destination;
        let is_covered = to.scope.as_ref().is_none_or(|scope| scope.covers(event));
        if to.level < RecordLevel::Events || !is_covered {
            return Ok(());
        }
        self.events.push(*event);
        if self.events.len() <= MAX_EVENTS_IN_MEMORY {
            return Ok(());
        }
        if !to.is_level_default {
            return self.begin_writer();
        }
        // The first events alone would look like a whole run.
        to.level = RecordLevel::Metrics;
        self.events = Vec::new();
        self.warning = Some(TOO_MANY);
        Ok(())
    }

    fn wants(&self, node: ContainerId) -> bool {
        let scope = self.destination.scope.as_ref();
        scope.is_none_or(|scope| scope.contains(node))
    }
}

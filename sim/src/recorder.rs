//! Runs a plan and leaves the folder of a recorded run, with its charts and its page.
//!
//! `huddle run` does this once for each seed, `huddle serve` for each run that is started from its
//! page:
//!
//! ```text
//! Recorder::run ──▶ FinishedRun (the outcome is known) ──▶ FinishedRun::save ──▶ SavedRun (its folder is complete)
//! ```

mod memory;
mod names;

use std::fmt::Debug;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use crate::Registry;
use crate::event::Observer;
use crate::facets::Facets;
use crate::facets::kinds::MAX_NODES_WITH_EVENTS;
use crate::facets::views::invariant::{self, Invariants};
use crate::model::Instance;
use crate::outcome::Outcome;
use crate::parameter::StrategySpec;
use crate::plan::{Plan, RecordLevel};
use crate::record::InvariantSummary;
use crate::record::file::write_file;
use crate::record::{Change, Disruption, EventFormat, Measured, RunFolder, Summary};
use crate::report::{charts::draw_all, page};
use crate::results::expectation::Judge;
use crate::results::{RunWriter, Scope, summarise_by};
use crate::runtime::schedule::{Replay, StepKind};
use crate::runtime::{Control, RuntimeError};

use memory::MemoryWatch;
pub use names::{folder_name, in_a_name, run_name, settings_name};

/// How a run is done, what is recorded of it, and where.
pub struct Recorder<'a> {
    /// The strategies.
    pub registry: &'a Registry,
    /// Stops the run early.
    pub control: &'a Control,
    /// Replays this schedule instead of drawing latencies; the name is that of the run's folder.
    pub schedule: Option<(&'a Replay, String)>,
    /// The folder that receives `SCENARIO/RUN/`.
    pub output: &'a Path,
    /// How much is recorded.
    pub level: RecordLevel,
    /// The format of recorded events.
    pub events: EventFormat,
    /// The nodes whose events are recorded; `None` for all nodes.
    pub scope: Option<Scope>,
    /// Whether to draw charts and write the page.
    pub charts: bool,
}

/// A run that has ended, but whose folder is not in place yet.
pub struct FinishedRun {
    folder: RunFolder,
    writer: RunWriter,
    /// The result of the run.
    pub outcome: Outcome,
    measured: Measured,
    /// To save a run takes memory, too, which must not count for another one.
    _memory: MemoryWatch,
    /// The crashes and restarts of a schedule.
    disruptions: Vec<Disruption>,
    /// The invariants of a request, if its events were not observed.
    not_checked: Vec<InvariantSummary>,
    judge: Arc<Judge>,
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
            schedule: None,
            output,
            level,
            events,
            scope: None,
            charts: true,
        }
    }

    /// Runs a plan once. An earlier folder of the same run stays until [`FinishedRun::save`]
    /// replaces it.
    ///
    /// # Errors
    /// If the plan cannot be run, an agent fails, or the system refuses a file.
    pub fn run(
        self,
        plan: &Plan,
        seed: u64,
        judge: &Arc<Judge>,
    ) -> Result<FinishedRun, RuntimeError> {
        let name = self
            .schedule
            .as_ref()
            .map_or_else(|| run_name(plan, seed), |(_, name)| name.clone());
        let run = self.registry.resolve(plan, seed)?;
        let folder = RunFolder::create(self.output, &plan.name, &name)?;
        RunWriter::write_scenario(folder.path(), plan, &run.protocol)?;
        let mut writer = RunWriter::begin(folder.path(), self.level, self.events)?;
        let has_events = self.level == RecordLevel::Events;
        let mut not_checked = Vec::new();
        if let Some(spec) = &strategy_of_request(self.registry, plan) {
            if has_events && self.scope.is_none() {
                writer.invariants = Some(Invariants::new(&run, spec));
            } else {
                not_checked = invariant::not_checked(spec, "not all events were recorded");
            }
        }
        if let (Some(invariants), Some((schedule, _))) = (&mut writer.invariants, &self.schedule) {
            invariants.judge_only(schedule.judged(&plan.instance).0);
        }
        writer.scope = self.scope;
        let observer = has_events.then_some(&mut writer as &mut dyn Observer);
        let memory = MemoryWatch::begin();
        let started = Instant::now();
        tracing::info!(scenario = plan.name, seed, "run begins");
        let outcome = match self.schedule {
            Some((schedule, _)) => self
                .registry
                .replay(plan, schedule, observer, self.control)?,
            None => self.registry.execute(run, observer, self.control)?,
        };
        let found = (
            outcome.verdict,
            outcome.messages,
            outcome.bytes,
            outcome.ended_at,
        );
        end_together(self.control, (!outcome.partial).then_some(&found))?;
        let mut measured = Measured::of(started.elapsed(), outcome.messages);
        if !memory.is_own(measured.peak_memory_bytes) {
            measured.peak_memory_bytes = None;
        }
        if outcome.bytes_per_node > 0.0 {
            measured
                .more
                .insert("bytes_per_node".to_owned(), outcome.bytes_per_node.into());
        }
        tracing::info!(scenario = plan.name, seed, took = ?started.elapsed(), "run ended");
        let disruptions = self
            .schedule
            .map_or_else(Vec::new, |(schedule, _)| disruptions(schedule, plan));
        Ok(FinishedRun {
            folder,
            writer,
            outcome,
            measured,
            _memory: memory,
            disruptions,
            not_checked,
            judge: Arc::clone(judge),
            charts: self.charts,
        })
    }
}

/// When nodes crash and restart in the replay of a schedule, which takes one step per millisecond.
fn disruptions(schedule: &Replay, plan: &Plan) -> Vec<Disruption> {
    let changes = schedule.steps.iter().zip(0..).filter_map(|(step, at)| {
        let what = match step.kind {
            StepKind::Crash => Change::Crashes,
            StepKind::Restart => Change::Starts,
            _ => return None,
        };
        let node = Some(plan.instance.container.name(step.node).to_owned());
        Some(Disruption {
            at_ms: f64::from(at),
            what,
            node,
            links: 0,
            partition: None,
            until_ms: None,
            recovery_ms: None,
        })
    });
    changes.collect()
}

/// If several processes simulate the run, waits until all have come to its end. So none leaves a
/// folder if another is lost. Also compares what they have found, unless the run was interrupted.
fn end_together(control: &Control, found: Option<&dyn Debug>) -> Result<(), RuntimeError> {
    let Some(peers) = control.peers() else {
        return Ok(());
    };
    let own = found.map_or_else(Vec::new, |found| format!("{found:?}").into_bytes());
    let all = peers
        .exchange(vec![own.clone(); peers.count()])
        .map_err(RuntimeError::Peer)?;
    let differs = |other: &Vec<u8>| !own.is_empty() && !other.is_empty() && *other != own;
    let Some(number) = all.iter().position(differs) else {
        return Ok(());
    };
    let [own, other] = [&own, &all[number]].map(|text| String::from_utf8_lossy(text));
    let message = format!(
        "this process and process {number} have come to different results, which is a bug: {own} \
         and {other}"
    );
    Err(io::Error::other(message).into())
}

impl FinishedRun {
    /// Writes the summary, draws the charts, and puts the folder in place.
    ///
    /// # Errors
    /// What the system refused; an earlier folder then stays.
    pub fn save(self, plan: &Plan, seed: u64) -> io::Result<SavedRun> {
        let Self {
            mut folder,
            mut writer,
            outcome,
            measured,
            _memory,
            disruptions,
            not_checked,
            judge,
            charts,
        } = self;
        let mut summary = summarise_by(&judge, plan, seed, &outcome, measured);
        summary.disruptions.extend(disruptions);
        summary.invariants.extend(not_checked);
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
        let problem = match outcome.request {
            Some(request) => request.problem,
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

/// The strategy of a plan with a request. `None` for jobs, whose invariants are checked on their
/// outcome and need no events.
fn strategy_of_request(registry: &Registry, plan: &Plan) -> Option<StrategySpec> {
    let mut specs = registry.kind(plan).specs().into_iter();
    specs.find(|spec| spec.name == plan.bidding.strategy && plan.work.has_views())
}

/// Runs a plan once without recording it. Its invariants are checked wherever a recording would
/// check them by default.
///
/// # Errors
/// If the plan cannot be run, or an agent fails.
pub fn run_unrecorded(
    registry: &Registry,
    plan: &Plan,
    seed: u64,
    judge: &Judge,
    control: &Control,
) -> Result<Summary, RuntimeError> {
    let run = registry.resolve(plan, seed)?;
    let is_checked = plan.instance.container.len() <= MAX_NODES_WITH_EVENTS;
    let spec = strategy_of_request(registry, plan);
    let spec = spec.as_ref();
    let mut invariants = match spec {
        Some(spec) if is_checked => Some(Invariants::new(&run, spec)),
        _ => None,
    };
    let outcome = registry.execute(
        run,
        invariants.as_mut().map(|it| it as &mut dyn Observer),
        control,
    )?;
    let mut summary = summarise_by(judge, plan, seed, &outcome, Measured::default());
    if let Some(invariants) = invariants {
        summary.invariants = invariants.verdicts(&outcome);
    } else if let Some(spec) = spec {
        summary.invariants =
            invariant::not_checked(spec, "the container is too large to observe all events");
    }
    Ok(summary)
}

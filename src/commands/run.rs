//! `huddle run`: runs scenarios, records them, and prints the results.

mod processes;
mod screen;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use huddle_sim::facets::{Facets, Purpose};
use huddle_sim::plan::{Plan, RecordLevel};
use huddle_sim::record::{EventFormat, RunFolder, Summary, TimeSeriesRecord};
use huddle_sim::recorder::{Recorder, SavedRun, folder_name, run_name, settings_name};
use huddle_sim::report::charts::{MAX_TIME_SERIES, draw_seeds};
use huddle_sim::results::Scope;
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::experiment::{Recipe, Repetition};
use huddle_sim::run::Run;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, source};
use itertools::izip;
use parking_lot::Mutex;

use super::study;
use crate::console::Console;
use crate::destination::open_in_browser;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::interrupt;
use crate::load::{load_all, refuse_clashes, replaying, resolve_all};
use crate::options::{ResultOptions, RunChanges, choice, positive};
use crate::own::Strategies;
use crate::pipeline::{Pipeline, last_seed};

use processes::{Division, ProcessGroup};

pub const HELP: &str = "\
Examples:
  huddle run --open scenarios/edge-city.yaml
      print a summary, write charts under output/, and open the report
  huddle run --runtime live scenarios/edge-city.yaml
      run it on live actors instead of in simulated time
  huddle run --seed 7 --seeds 20 --no-charts scenarios/edge-city.yaml
      20 runs with the seeds 7 to 26: one line each, then how they differ
  huddle run --strategy classic --set run.until.time=5s mine.yaml
      the same problem with another strategy, for at most 5 simulated seconds
  huddle run --record-sample 50 scenarios/networks/ten-thousand.yaml
      record the events of 50 random nodes, instead of all or none
  huddle run --processes 4 scenarios/networks/ten-thousand.yaml
      divide the run among four processes; the result is the same
  huddle run --format json *.yaml | jq -r '[.scenario, .verdict] | @tsv'
      one JSON object per run and line, for scripts

Output:
  Results go to standard output, progress and logs to standard error.
  If the reader of standard output exits (| head), the runs still finish.
  Each run writes a folder output/<scenario>/seed<N>-<strategy>-<runtime>/,
  with the settings that --set changes at the end of its name. Jobs, missions,
  routes and payments have files of their own. A request has these:
    scenario.yaml   the scenario as run, including the changes by options
    summary.json    what --format json prints; except for `measured`, it
                    depends on the scenario and the seed alone
    graph.json      the two graphs, for the charts (unless very large)
    timeline.csv    agreement, and holders and welfare of the leading view
    views.csv, view_changes.csv
                    what each node believed, and when
    messages.csv    messages sent per interval
    events.parquet  every event
    *.svg, *.png    the charts convergence, stability, stitching
    report.html     everything on one page, with a replay, for any browser
  Several seeds also write a folder repeat-.../, with runs.csv and a report.html
  of all of them.
  Another run with the same name replaces the results once it is complete, and
  says so.";

/// Arguments of `huddle run`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files
    ///
    /// Nothing is run unless all are valid.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    #[command(flatten)]
    results: ResultOptions,
    /// How much to record [default: events, or metrics if there are more than 500,000 events, or more
    /// than 20,000 container nodes, or 1,000 for jobs]
    #[arg(long, hide_short_help = true, value_name = "LEVEL", value_parser = choice([
        ("summary", "summary.json, graph.json and the stitching chart", RecordLevel::Summary),
        ("metrics", "Also timeline.csv, or the tables of jobs", RecordLevel::Metrics),
        ("events", "Also every event", RecordLevel::Events),
    ]))]
    record: Option<RecordLevel>,
    /// The file format of recorded events [default: parquet]
    #[arg(long, hide_short_help = true, value_name = "FORMAT", value_parser = choice([
        ("parquet", "Compact and typed", EventFormat::Parquet),
        ("csv", "Plain text", EventFormat::Csv),
    ]))]
    record_format: Option<EventFormat>,
    /// Record only events of this container node, and messages from and to it; can be given several
    /// times
    #[arg(long, hide_short_help = true, value_name = "NODE")]
    record_node: Vec<String>,
    /// Record only events of this many random container nodes, and messages from and to them
    #[arg(long, hide_short_help = true, value_name = "NUMBER", value_parser = positive())]
    record_sample: Option<u32>,
    /// Replay the events in this file, one per millisecond, instead of using latencies;
    /// `huddle check` writes such files
    #[arg(long, hide_short_help = true, value_name = "FILE", conflicts_with_all = ["seeds", "runtime", "processes", "hosts"])]
    schedule: Option<PathBuf>,
    #[command(flatten)]
    changes: RunChanges,
    #[command(flatten)]
    division: Division,
}

/// What all runs of the command share.
struct Session<'a> {
    arguments: &'a Arguments,
    pipeline: &'a Pipeline,
    /// Present if several processes simulate each run.
    group: Option<&'a ProcessGroup>,
    /// When the command began, or the last result was shown.
    waiting_since: Mutex<Instant>,
}

/// Runs all scenarios if all are valid. Stops when the system refuses something.
pub fn run(
    mut arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let started = Instant::now();
    let Arguments {
        record,
        record_format,
        record_node,
        record_sample,
        ..
    } = &mut arguments;
    let wants_events =
        record_format.is_some() || !record_node.is_empty() || record_sample.is_some();
    if wants_events {
        let has_events = *record.get_or_insert(RecordLevel::Events) == RecordLevel::Events;
        ensure!(
            has_events,
            "--record-format, --record-node and --record-sample only work with --record events"
        );
    }
    let overrides = arguments.changes.clone().into();
    let mut plans = load_all(&arguments.files, &overrides, strategies)?;
    refuse_clashes(
        &plans,
        share_a_folder,
        " and have the same seed, strategy and runtime",
    )?;
    for (file, plan) in &plans {
        if wants_events && let Some(why) = Facets::refusal(plan, Purpose::RecordingEvents) {
            bail!(
                "{}: {why}; leave out --record-format, --record-node and --record-sample",
                file.display()
            );
        }
        Scope::named(&plan.instance.container, &arguments.record_node)
            .map_err(|error| Failure::Input(format!("{}: {error}", file.display())))?;
    }
    let mut levels = Vec::new();
    for (_, plan) in &mut plans {
        let by_default = || strategies.kind(plan).default_level(plan);
        levels.push(arguments.record.unwrap_or_else(by_default));
    }
    let first_runs = match &arguments.schedule {
        Some(file) => vec![resolve_replay(file, &mut plans, &overrides, strategies)?],
        None => resolve_all(&plans, &overrides, strategies)?,
    };
    let mut pipeline = Pipeline::start(strategies, console.shows_progress())?;
    if !console.shows_progress() {
        pipeline.progress.hide();
    }
    let recorded = [
        (
            "--record",
            arguments
                .record
                .map(|level| format!("{level:?}").to_lowercase()),
        ),
        (
            "--record-node",
            Some(arguments.record_node.join(",")).filter(|nodes| !nodes.is_empty()),
        ),
        (
            "--record-sample",
            arguments.record_sample.map(|nodes| nodes.to_string()),
        ),
    ];
    let output = arguments.results.output.clone();
    let group = match arguments.division.gather(
        &plans,
        strategies,
        &recorded,
        &output,
        &mut pipeline.control,
    ) {
        Err(_) if pipeline.is_interrupted() => return Ok(Exit::Interrupted),
        group => group?,
    };
    if let Some(scratch) = group.as_ref().and_then(|group| group.scratch.as_ref()) {
        // All processes know the outcome, and process 0 records it.
        arguments.results.output = scratch.path().to_owned();
        arguments.results.no_charts = true;
        arguments.results.open = false;
        levels.fill(RecordLevel::Summary);
        console.is_muted = true;
    }
    let session = Session {
        arguments: &arguments,
        pipeline: &pipeline,
        group: group.as_ref(),
        waiting_since: Mutex::new(started),
    };
    let mut plans = izip!(plans, first_runs, levels).take_while(|_| !pipeline.is_over());
    let exit = plans.try_fold(Exit::Done, |exit, ((file, plan), first_run, level)| {
        Ok(exit.max(session.run(&file, &plan, first_run, level, console)?))
    });
    let exit = exit.map_err(|failure: Failure| failure.keep_schedule(&arguments.results.output));
    let exit = exit.map(|exit| pipeline.exit(exit));
    match group {
        Some(group) => group.finish(exit, &pipeline.control),
        None => exit,
    }
}

/// Whether two plans of one name have a run with the same settings and seed.
fn share_a_folder(plan: &Plan, other: &Plan) -> bool {
    let last = |plan: &Plan| plan.run.seed.saturating_add(u64::from(plan.run.repeat) - 1);
    settings_name(plan) == settings_name(other)
        && plan.run.seed <= last(other)
        && other.run.seed <= last(plan)
}

impl Session<'_> {
    /// Runs a plan as often as it says, virtual runs in parallel. Prints each result in the order
    /// of the seeds, then a summary of several.
    fn run(
        &self,
        file: &Path,
        plan: &Plan,
        first_run: Run,
        level: RecordLevel,
        console: &mut Console,
    ) -> Result<Exit, Failure> {
        let options = &self.arguments.results;
        let progress = &self.pipeline.progress;
        let printing = console.printing(options.format);
        let first = plan.run.seed;
        let count = u64::from(plan.run.repeat.max(1));
        let last = last_seed(first, count)?;
        let label = if count > 1 {
            plan.name.clone()
        } else {
            format!("{} seed {first}", plan.name)
        };
        progress.count(&label, 0, count);
        let judge = Arc::new(self.pipeline.judge(plan));
        let mut repetition = Repetition::new(plan, count);
        let mut all_series = BTreeMap::new();
        let mut runs = 0;
        let mut met = 0;
        let mut is_sound = true;
        let work = |number| {
            let seed = first + number;
            let record = |control: &Control| {
                let run = match number {
                    0 => first_run.clone(),
                    _ => self.pipeline.registry.resolve(plan, seed)?,
                };
                self.record(run, level, &judge, control)
            };
            match self.group {
                Some(group) => group.resume(plan, seed, &self.pipeline.control, record),
                None => record(&self.pipeline.control),
            }
        };
        // Several processes must do the same at the same time.
        self.pipeline.run(
            count,
            self.pipeline.threads(plan, count, self.group.map(|_| 1)),
            work,
            |saved| {
                progress.end();
                let since = std::mem::replace(&mut *self.waiting_since.lock(), Instant::now());
                let text = screen::text(plan, &saved, since.elapsed(), printing);
                console.show(options.format, &text)?;
                let SavedRun {
                    summary,
                    folder,
                    report,
                    ..
                } = saved;
                if let Some(report) = report
                    && options.open
                    && count == 1
                {
                    open_in_browser(report.as_os_str())?;
                }
                runs += 1;
                met += u64::from(summary.meets_expectations());
                is_sound &= summary.has_no_violations();
                progress.count(&label, runs, count);
                if count > 1 {
                    repetition.add(&summary);
                    if !options.no_charts && !summary.partial && all_series.len() < MAX_TIME_SERIES
                    {
                        let time_series =
                            TimeSeriesRecord::read(&folder, &summary).map_err(Failure::system)?;
                        all_series
                            .extend(time_series.map(|time_series| (summary.seed, time_series)));
                    }
                }
                Ok(())
            },
        )?;
        progress.end();
        if !repetition.is_empty() {
            let _saving = interrupt::saving();
            let settings = settings_name(plan);
            let name = folder_name(&format!("repeat-seed{first}to{last}-{settings}"));
            let folder = RunFolder::create(&options.output, repetition.name(), &name)?;
            let results = repetition.results(Some(folder.path()))?;
            if !options.no_charts {
                draw_seeds(&results, &all_series, folder.path()).map_err(Failure::system)?;
            }
            let overrides = self.arguments.changes.clone().into();
            let folders = (first..=last)
                .take(runs as usize)
                .map(|seed| run_name(plan, seed));
            let recipe = Recipe::of_seeds(&results.study, file, &overrides, folders.collect());
            study::finish(&results, recipe, folder, options, console)?;
        }
        Ok(if is_sound && plan.expect.runs.is_met(met, runs) {
            Exit::Done
        } else {
            Exit::Unmet
        })
    }

    /// Carries out a run and writes its folder.
    fn record(
        &self,
        run: Run,
        level: RecordLevel,
        judge: &Arc<Judge>,
        control: &Control,
    ) -> Result<SavedRun, Failure> {
        let Arguments {
            results,
            record,
            record_format,
            record_node,
            record_sample,
            schedule,
            ..
        } = self.arguments;
        let mut recorder = Recorder::new(&self.pipeline.registry, control, &results.output, level);
        recorder.name = schedule.as_ref().map(|file| {
            let stem = file.file_stem().unwrap_or_default();
            name_of_replay(&stem.to_string_lossy())
        });
        recorder.is_level_default = record.is_none();
        recorder.events = record_format.unwrap_or_default();
        if !record_node.is_empty() || record_sample.is_some() {
            let container = &run.plan.instance.container;
            let named = Scope::named(container, record_node).map_err(Failure::input)?;
            let drawn = Scope::sampled(container, record_sample.unwrap_or(0) as usize, run.seed);
            recorder.scope = Some(Scope::of(
                container,
                named.nodes().iter().chain(drawn.nodes()).copied(),
            ));
        }
        let mut finished = recorder.run(run, judge)?;
        let _saving = interrupt::saving();
        finished.charts = !results.no_charts && !control.is_cancelled();
        let saved = finished.save()?;
        if schedule.is_some() {
            warn_of_short_schedule(&saved.summary);
        }
        Ok(saved)
    }
}

/// The schedule of a check leads to the end of a run, a cycle or a broken invariant. Warns if it has
/// not.
pub fn warn_of_short_schedule(summary: &Summary) {
    if summary.verdict == "exhausted"
        && !summary.partial
        && !summary.invariants.iter().any(|it| it.is_violated())
    {
        crate::console::message(
            "warning: the schedule ends before the run does. If `huddle check` found it, it \
             does not fit the strategy as it is, with these options; check again\n",
        );
    }
}

/// The name of the folder of a run that follows the schedule with this name.
pub fn name_of_replay(schedule: &str) -> String {
    folder_name(&format!("schedule-{schedule}"))
}

/// The run in which the only plan follows the schedule in a file.
fn resolve_replay(
    file: &Path,
    plans: &mut [(PathBuf, Plan)],
    overrides: &Overrides,
    strategies: &Strategies,
) -> Result<Run, Failure> {
    let [(scenario, plan)] = plans else {
        bail!("--schedule works with a single scenario file")
    };
    let shown = file.display().to_string();
    let text = source::read_text(file).map_err(|found| {
        Failure::Input(format!(
            "cannot read the schedule {shown}: {}",
            found.title()
        ))
    })?;
    replaying(&text, &shown, (scenario, plan), overrides, strategies)
}

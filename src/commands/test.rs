//! `huddle test`: runs scenarios in parallel and compares the results with their expectations.

mod case;
mod report;

use std::ffi::OsStr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use huddle_sim::plan::{Plan, Quota, RuntimeKind};
use huddle_sim::record::Summary;
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::run_unrecorded;
use huddle_sim::scenario::Overrides;
use huddle_sim::scenario::files::find;
use huddle_sim::scenario::source::streams;
use indicatif::MultiProgress;

use crate::console::Console;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::files;
use crate::options::{Format, RunChanges, positive};
use crate::own::Strategies;
use crate::pipeline::Pipeline;
use crate::progress::with_line;
use crate::wording::{count, only_if};

use case::{Case, Ending};

pub const HELP: &str = "\
Examples:
  huddle test
      compare every scenario in scenarios/ with its expectations
  huddle test --filter city --seeds 20 scenarios/ more/two.yaml
      only scenarios with `city` in their path, each with 20 seeds
  huddle test --bless mine.yaml
      write the results into the scenario, and show what changed
  huddle test --junit report.xml --fail-fast
      for continuous integration

The expectations of a scenario are in its section `expect`. A scenario without
them is listed, but does not count as passed.

--bless changes a scenario in place. It only changes expectations that do not
hold, and keeps comments and layout. A scenario without expectations gets a new
section. This option is for people: it is refused if the environment variable CI
is set.

Exit codes of a test:
  0 every scenario meets its expectations; 1 some do not; 2 some file is not a
  valid scenario (the others are run anyway), or there was nothing to test";

/// Arguments of `huddle test`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files, or folders of them
    ///
    /// Folders are searched for *.yaml and *.yml, except for `output` and recorded runs in them.
    #[arg(value_name = "PATH", default_value = "scenarios")]
    paths: Vec<PathBuf>,
    /// Test only scenarios with this text in their path
    ///
    /// Can be given several times, to test those with any of the texts.
    #[arg(long, value_name = "TEXT")]
    filter: Vec<String>,
    /// How many runs are made at the same time [default: one per core]
    #[arg(short = 'j', long, value_name = "NUMBER", value_parser = positive(), hide_short_help = true)]
    parallel_runs: Option<u32>,
    /// Start no more runs after a scenario has failed
    #[arg(long, hide_short_help = true)]
    fail_fast: bool,
    /// Update the expectations that are not met
    #[arg(
        long,
        conflicts_with_all = ["seed", "runtime", "strategy", "threads_per_run", "seeds", "assignments", "fail_fast"]
    )]
    bless: bool,
    /// Also write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// How to print results
    #[arg(long, hide_short_help = true, value_enum, default_value_t)]
    format: Format,
    #[command(flatten)]
    changes: RunChanges,
}

/// Tests all valid scenarios, also if others have errors. Prints the results in the order of the
/// files, each as soon as possible.
pub fn test(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        paths,
        filter,
        parallel_runs,
        fail_fast,
        bless,
        junit,
        format,
        changes,
    } = arguments;
    let started = Instant::now();
    let overrides = Overrides::from(changes);
    ensure!(
        !bless || !is_set(std::env::var_os("CI").as_deref()),
        "--bless changes scenarios, which continuous integration must not do (the environment \
         variable CI is set); use it where you can review and commit the changes"
    );
    ensure!(
        !bless || !paths.iter().any(|file| streams::is_stream(file)),
        "--bless changes a scenario in place, so it needs a file and not a pipe"
    );
    if let Some(file) = &junit {
        files::check_replaces(file, "<testsuite", "a JUnit report")?;
    }
    let files = find(&paths, &filter).map_err(Failure::input)?;
    let pipeline = Pipeline::start(strategies, false)?;
    let (mut cases, plans): (Vec<Case>, Vec<_>) = files
        .into_iter()
        .map(|file| Case::load(file, &overrides, &pipeline, bless))
        .unzip();
    let lines = pipeline.progress.lines();
    if !console.shows_progress() {
        pipeline.progress.hide();
    }
    let printing = console.printing(format);
    let has_failed = AtomicBool::new(false);
    let mut printed = 0;
    let mut print = |cases: &[Case], is_over: bool| -> Result<(), Failure> {
        for case in cases[printed..]
            .iter()
            .take_while(|case| is_over || !case.is_open())
        {
            printed += 1;
            has_failed.fetch_or(case.ending.exit() == Exit::Unmet, Ordering::Relaxed);
            lines.suspend(|| {
                console.show(
                    format,
                    &report::text(case, printing, console.is_output_coloured()),
                )
            })?;
        }
        Ok(())
    };
    print(&cases, false)?;
    // Live runs come last and one by one, because each uses all cores.
    for runtime in [RuntimeKind::Virtual, RuntimeKind::Live] {
        let runs = runs_with(runtime, &plans);
        let all = runs.len() as u64;
        let threads = runs
            .iter()
            .filter(|run| run.number == 0)
            .map(|run| pipeline.threads(run.plan, all, parallel_runs))
            .min();
        let work = |number| {
            let is_wanted = !fail_fast || !has_failed.load(Ordering::Relaxed);
            let run = &runs[number as usize];
            Ok(is_wanted.then(|| (run, run.judged(&pipeline, &lines, &has_failed))))
        };
        pipeline.run(all, threads.unwrap_or(1), work, |judged| {
            let Some((run, (summary, wall))) = judged else {
                return Ok(());
            };
            pipeline.progress.end();
            cases[run.case].add(run.plan, summary, wall, &overrides, strategies);
            print(&cases, false)
        })?;
    }
    for case in &mut cases {
        case.give_up(pipeline.is_interrupted());
    }
    print(&cases, true)?;
    let wall = started.elapsed();
    console.show(format, &report::total(&cases, wall, printing))?;
    if let Some(file) = junit {
        files::write(&file, report::junit(&cases, wall))?;
    }
    if !pipeline.is_interrupted()
        && cases
            .iter()
            .all(|case| matches!(case.ending, Ending::NoExpectations))
    {
        let what = match &cases[..] {
            [case] => format!("{} has no expectations", case.file.display()),
            cases => format!("none of the {} scenarios has expectations", cases.len()),
        };
        bail!("{what}, so nothing was tested; --bless writes the results into a section `expect`");
    }
    Ok(pipeline.exit(
        cases
            .iter()
            .map(|case| case.ending.exit())
            .max()
            .unwrap_or(Exit::Done),
    ))
}

/// Whether an environment variable is on: neither empty nor `0` or `false`.
fn is_set(variable: Option<&OsStr>) -> bool {
    variable.is_some_and(|value| !["", "0", "false"].contains(&value.to_string_lossy().as_ref()))
}

/// One run of a scenario.
struct Run<'a> {
    /// The position of the scenario.
    case: usize,
    plan: &'a Plan,
    judge: &'a Judge,
    /// Counts the runs of the scenario from 0.
    number: u64,
}

/// All runs of the scenarios with this runtime.
fn runs_with(runtime: RuntimeKind, plans: &[Option<(Plan, Judge)>]) -> Vec<Run<'_>> {
    let mut runs = Vec::new();
    for (case, loaded) in plans.iter().enumerate() {
        if let Some((plan, judge)) = loaded
            .as_ref()
            .filter(|(plan, _)| plan.run.runtime == runtime)
        {
            runs.extend((0..plan.run.repeat.into()).map(|number| Run {
                case,
                plan,
                judge,
                number,
            }));
        }
    }
    runs
}

impl Run<'_> {
    /// Its summary, and how long it took. Sets `has_failed` if the scenario fails because of this
    /// run alone.
    fn judged(
        &self,
        pipeline: &Pipeline,
        lines: &MultiProgress,
        has_failed: &AtomicBool,
    ) -> (Result<Summary, Failure>, Duration) {
        let Self {
            plan,
            judge,
            number,
            ..
        } = *self;
        let started = Instant::now();
        let seed = plan.run.seed + number;
        let all = plan.run.repeat.into();
        let label = plan.name.clone()
            + &only_if(
                all > 1,
                format!(", run {} of {}", count(number + 1), count(all)),
            );
        tracing::info!(scenario = plan.name, seed, "run begins");
        let summary = with_line(lines, label, &pipeline.control, |control| {
            run_unrecorded(&pipeline.registry, plan, seed, judge, control)
        });
        tracing::info!(scenario = plan.name, seed, took = ?started.elapsed(), "run ended");
        let is_wrong = summary
            .as_ref()
            .is_ok_and(|summary| !summary.partial && !summary.passes());
        has_failed.fetch_or(
            is_wrong && plan.expect.runs == Quota::All,
            Ordering::Relaxed,
        );
        (summary.map_err(Failure::from), started.elapsed())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ci_counts_as_set_unless_it_is_empty_or_off() {
        let set = [
            None,
            Some(""),
            Some("0"),
            Some("false"),
            Some("true"),
            Some("1"),
            Some("woodpecker"),
        ];
        let set = set.map(|value| is_set(value.map(OsStr::new)));
        assert_eq!(set, [false, false, false, false, true, true, true]);
    }
}

//! `huddle sweep`: runs a scenario with many values of its fields and many seeds.
//!
//! Every run is appended to a journal when it ends. A sweep that starts again skips the runs in its
//! journal.

mod merge;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::ArgGroup;
use clap::builder::RangedI64ValueParser;
use huddle_sim::Registry;
use huddle_sim::record::RunFolder;
use huddle_sim::recorder::folder_name;
use huddle_sim::results::experiment::{
    CONTAINER_SEED, Design, Factor, Journal, JournalHeader, PendingRuns, Runner, Shard, Study,
    read_study,
};
use huddle_sim::solver::Limits;
use indicatif::ProgressBar;
use itertools::Itertools;
use parking_lot::Mutex;

use super::study::{NO_OPTIMUM, factor};
use crate::caller::Caller;
use crate::console::{self, Console};
use crate::exit::{Exit, Failure, ensure};
use crate::options::{Printing, ResultOptions, assignment, duration, positive, refuse_given};
use crate::own::{self, Strategies};
use crate::pipeline::Pipeline;
use crate::progress::style;
use crate::wording::{count, counted, only_if};

use merge::RESULTS;

pub const HELP: &str = "\
Examples:
  huddle sweep mine.yaml --vary network.latency=1ms,10ms --seeds 50
      50 runs with each of two latencies, and how they differ
  huddle sweep studies/boosts.yaml
      the study in this file
  huddle sweep scenarios/edge-city.yaml --vary network.loss=0,0.2 --problems 100
      100 random cities with each loss rate
  huddle sweep mine.yaml --set bidding.strategy=classic \\
      --vary bidding.assigned_boost=1..2/0.05 --seeds 100
      a parameter of the strategy
  huddle sweep mine.yaml --vary network.loss=0.0..0.5 --latin-hypercube 500
      500 points spread over the range
  huddle sweep study.yaml --shard 2/8
      the second of eight parts, on the second of eight machines
  huddle sweep --merge output/study/journal-*of8
      the results of all eight parts together

Values of --vary:
  1.0..2.0/0.05    from 1 to 2 in steps of 0.05; units work too: 1ms..9ms/2ms
  a,b,c            these values, as YAML; commas in brackets do not separate
  0.0..0.5         any value between, for --random-points and --latin-hypercube

Output:
  Every run is appended to output/NAME/journal/ when it ends. To resume an
  interrupted sweep, run the same command again; with more --seeds, only the new
  ones are run, unless it is a --shard. After the last run, the folder
  output/NAME/sweep/ contains:
    report.html              the results, and all runs with their commands
    runs.csv, runs.parquet   a row for each run, with the fields that vary
    variants.csv             means and 95% intervals of each combination
    study.json               what --format json prints
    study.svg, study.png     lines with 95% bands, or heat maps for two fields
    ecdf.svg, ecdf.png       for one field: the share of runs that have
                             converged over time
  Whether a run meets its expectations is a column, and does not affect the exit
  code.";

/// Arguments of `huddle sweep`.
#[derive(Debug, clap::Args)]
#[command(group = ArgGroup::new("design").args(["random_points", "latin_hypercube"]))]
pub struct Arguments {
    /// A study file, or scenarios with --vary
    ///
    /// With --merge: the journals of all parts, or the folders that contain them.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// A field of the scenario and its values
    ///
    /// Can be given several times, to run every combination.
    #[arg(long, value_name = "FIELD=VALUES", value_parser = factor)]
    vary: Vec<Factor>,
    /// Run each variant with this many seeds
    ///
    /// [default: 1, or the study's]
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    seeds: Option<u64>,
    /// The first seed [default: the scenario's]
    #[arg(long, hide_short_help = true, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Generate this many problems from the scenario
    ///
    /// Each variant is run on each of them.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    problems: Option<u64>,
    /// Run this many random points, with each value sampled independently
    #[arg(long, hide_short_help = true, value_name = "POINTS", requires = "vary", value_parser = points())]
    random_points: Option<u32>,
    /// Run this many random points, spread evenly over every range
    #[arg(long, hide_short_help = true, value_name = "POINTS", requires = "vary", value_parser = points())]
    latin_hypercube: Option<u32>,
    /// The seed of random points
    #[arg(
        long,
        hide_short_help = true,
        value_name = "NUMBER",
        default_value_t = 1,
        requires = "design"
    )]
    design_seed: u64,
    /// Set a field, such as network.latency=3ms
    ///
    /// The value is YAML. Can be given several times.
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = assignment)]
    assignments: Vec<(String, String)>,
    /// The name of the study [default: the study's, or the scenario's with the fields that vary]
    #[arg(long, hide_short_help = true, value_name = "NAME")]
    name: Option<String>,
    /// Also solve each problem exactly, within this wall-clock time, and show which runs are
    /// optimal
    #[arg(long, hide_short_help = true, value_name = "TIME", value_parser = duration)]
    exact_limit: Option<Duration>,
    /// Run only this part, such as 2/8
    ///
    /// Afterwards, --merge combines the parts.
    #[arg(long, value_name = "PART/PARTS", value_parser = shard, conflicts_with = "open")]
    shard: Option<Shard>,
    /// Combine the parts that --shard has written
    #[arg(long, conflicts_with_all = [
        "vary", "seeds", "seed", "problems", "design", "design_seed", "assignments", "name",
        "exact_limit", "shard", "fresh", "parallel_runs",
    ])]
    merge: bool,
    /// Start again instead of resuming
    ///
    /// This discards the runs of an earlier sweep of this name.
    #[arg(long)]
    fresh: bool,
    /// How many runs are made at the same time [default: one per core]
    #[arg(short = 'j', long, value_name = "NUMBER", value_parser = positive(), hide_short_help = true)]
    parallel_runs: Option<u32>,
    #[command(flatten)]
    results: ResultOptions,
}

/// How often the journal is flushed to disk.
const SYNC_INTERVAL: Duration = Duration::from_secs(1);

fn points() -> RangedI64ValueParser<u32> {
    clap::value_parser!(u32).range(1..=10_000_000)
}

pub fn shard(text: &str) -> Result<Shard, String> {
    let parts = text.split_once('/').and_then(|(part, of)| {
        let part: u32 = part.trim().parse().ok()?;
        let of: u32 = of.trim().parse().ok()?;
        ((1..=of).contains(&part) && of <= 10_000).then_some(Shard {
            index: part - 1,
            of,
        })
    });
    parts.ok_or_else(|| {
        "expected a part and the number of parts (at most 10,000), such as 2/8".to_owned()
    })
}

impl Arguments {
    /// The study in the file, or the one that the options describe.
    fn study(&self) -> Result<Study, Failure> {
        let mut study = if self.vary.is_empty() {
            ensure!(
                self.files.len() == 1,
                "give one study file, or scenarios with --vary"
            );
            read_study(&self.files[0])?
        } else {
            self.study_of_options()
        };
        study.set.extend(self.assignments.iter().cloned());
        study.seeds = self.seeds.unwrap_or(study.seeds);
        study.seed = self.seed;
        study.name = self.name.clone().unwrap_or(study.name);
        study.problems = self.problems.or(study.problems);
        study.check().map_err(Failure::input)?;
        Ok(study)
    }

    fn study_of_options(&self) -> Study {
        let keys = self
            .vary
            .iter()
            .filter_map(|factor| factor.field.rsplit('.').next())
            .join("-");
        let stem = self.files[0].file_stem().unwrap_or_default().display();
        let others = only_if(
            self.files.len() > 1,
            format!("-and-{}-more", self.files.len() - 1),
        );
        let seed = self.design_seed;
        Study {
            name: folder_name(&format!(
                "{stem}{others}-by-{}",
                keys.replace(['[', ']', '/'], "")
            )),
            scenarios: self.files.clone(),
            factors: self.vary.clone(),
            design: match (self.random_points, self.latin_hypercube) {
                (Some(points), _) => Design::Random { points, seed },
                (None, Some(points)) => Design::LatinHypercube { points, seed },
                (None, None) => Design::Grid,
            },
            draw: vec![CONTAINER_SEED.to_owned()],
            seeds: 1,
            ..Study::default()
        }
    }
}

/// Makes the runs of a study that are not in its journal yet. After the last one, writes and prints
/// the results.
pub fn sweep(
    arguments: &Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        exact_limit,
        results,
        ..
    } = arguments;
    if arguments.merge {
        return merge::merge(&arguments.files, results, strategies, console);
    }
    let varied_by = if arguments.vary.is_empty() {
        "vary"
    } else {
        "--vary"
    };
    let runner = Runner::new(
        arguments.study()?,
        varied_by,
        strategies,
        exact_limit.map(Limits::time),
    )?;
    refuse_given(
        !strategies.kind(&runner.first).has_optimum(),
        &[("--exact-limit", exact_limit.is_some())],
        NO_OPTIMUM,
    )?;
    let header = journal_header(
        &runner,
        strategies,
        *exact_limit,
        arguments.shard.unwrap_or(Shard::WHOLE),
    );
    let journaling = Journaling {
        strategies,
        shard: arguments.shard,
        fresh: arguments.fresh,
        parallel: arguments.parallel_runs,
        results,
    };
    run_with_journal(&runner, &header, &journaling, console)
}

/// Everything on which the runs of a study depend.
pub fn journal_header(
    runner: &Runner,
    registry: &Registry,
    exact_limit: Option<Duration>,
    shard: Shard,
) -> JournalHeader {
    JournalHeader::new(
        &runner.study,
        &runner.texts,
        runner.checksum() ^ own::checksum(registry),
        exact_limit.map(|limit| u64::try_from(limit.as_millis()).unwrap_or(u64::MAX)),
        shard,
        runner.about.clone(),
    )
}

/// How the runs of a study get into a journal.
pub struct Journaling<'a> {
    /// The strategies that runs may name.
    pub strategies: &'a Strategies,
    /// The only part to run. Its results are left to `huddle sweep --merge`.
    pub shard: Option<Shard>,
    /// Whether to discard the runs that the journal has.
    pub fresh: bool,
    pub parallel: Option<u32>,
    pub results: &'a ResultOptions,
}

/// Makes the runs that the journal lacks. Unless it is that of a shard, then writes and prints the
/// results.
pub fn run_with_journal(
    runner: &Runner,
    header: &JournalHeader,
    arguments: &Journaling,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let results = arguments.results;
    let study = &runner.study;
    let shard = header.shard;
    let part = shard.index + 1;
    let parts = shard.of;
    // Creates the folder of the study, and checks its name as for the results.
    let name = format!(
        "journal{}",
        only_if(arguments.shard.is_some(), format!("-{part}of{parts}"))
    );
    let folder = RunFolder::create(&results.output, &study.name, RESULTS)?
        .target()
        .with_file_name(name);
    fs::create_dir_all(&folder).map_err(|error| Failure::cannot("create", &folder, &error))?;
    let path = folder.join(Journal::FILE_NAME);
    let is_older = is_older_than_program(&path);
    let open = if arguments.fresh {
        Journal::open_fresh
    } else {
        Journal::open
    };
    let (mut journal, pending) = open(&folder, header)?;
    if let Some(kept) = &journal.set_aside {
        console::message(&format!(
            "note: the journal is from an earlier release of huddle, whose results may differ, so \
             its runs are repeated; it is kept as {}\n",
            console::printable_path(kept)
        ));
    }
    if is_older && pending.done() > 0 {
        let runs = counted(pending.done(), "run");
        let path = console::printable_path(&path);
        console::message(&format!(
            "warning: {path} has {runs} of an earlier build of this program; --fresh starts again\n"
        ));
    }
    let done = run(
        arguments.strategies,
        runner,
        &mut journal,
        &pending,
        arguments.parallel,
        console.shows_progress(),
    );
    let done = done.map_err(|failure| failure.keep_schedule(&results.output))?;
    let all = pending.done() + pending.missing();
    if done < all {
        let runs = format!("{} of {} runs", count(done), count(all));
        let without = only_if(arguments.fresh, " without --fresh".to_owned());
        let earlier = folder.with_file_name(RESULTS);
        let earlier = only_if(
            earlier.exists(),
            format!("; {} is from an earlier sweep", earlier.display()),
        );
        console::message(&format!(
            "{runs} are in {}; to resume, run the same command again{without}{earlier}\n",
            path.display()
        ));
        return Ok(Exit::Interrupted);
    }
    if arguments.shard.is_none() {
        // The lock keeps other sweeps from emptying the journal while it is read. On Windows, it
        // would also keep out this reader.
        let _lock = cfg!(not(windows)).then_some(journal);
        return merge::finish(&[path], Some(study), results, arguments.strategies, console);
    }
    if console.printing(results.format) == Printing::Screen {
        let runs = counted(shard.share_of(study.runs()), "run");
        console.note(&format!(
            "part {part} of {parts}: {runs} in {}\n",
            path.display()
        ))?;
    }
    Ok(Exit::Done)
}

/// Whether the program was built or installed after a file was last written. Builds of one version
/// can simulate differently.
fn is_older_than_program(file: &Path) -> bool {
    let written = fs::metadata(file).and_then(|it| it.modified());
    written.is_ok_and(|written| own::program_date().is_ok_and(|built| written < built))
}

/// Makes runs in parallel, and appends each to the journal as soon as it ends. Returns how many the
/// journal has then.
fn run(
    strategies: &Strategies,
    runner: &Runner,
    journal: &mut Journal,
    pending: &PendingRuns,
    parallel: Option<u32>,
    shows_progress: bool,
) -> Result<u64, Failure> {
    let pipeline = Pipeline::start(strategies, false)?;
    let journal = Mutex::new(journal);
    let caller = Caller::current();
    let all = pending.done() + pending.missing();
    let is_shown = shows_progress && caller.is_none();
    let bar = if is_shown {
        ProgressBar::new(all)
    } else {
        ProgressBar::hidden()
    };
    bar.set_style(style(
        "{msg} {bar:30} {human_pos} of {human_len} runs, {per_sec}, {eta} left",
    ));
    let bar = bar
        .with_position(pending.done())
        .with_message(runner.study.name.clone());
    bar.reset_eta();
    let work = |number| match runner.run(pending.run(number), &pipeline.control)? {
        Some(row) => Ok(journal.lock().append(&row).map(|()| 1)?),
        None => Ok(0),
    };
    let mut synced = Instant::now();
    let ran = pipeline.run(
        pending.missing(),
        pipeline.threads(&runner.heaviest, pending.missing(), parallel),
        work,
        |ended| {
            bar.inc(ended);
            if let Some(caller) = &caller {
                caller.tell(Some((bar.position(), all)), bar.message());
            }
            if synced.elapsed() >= SYNC_INTERVAL {
                synced = Instant::now();
                journal.lock().sync()?;
            }
            Ok(())
        },
    );
    let done = bar.position();
    bar.finish_and_clear();
    ran?;
    journal.lock().sync()?;
    Ok(done)
}

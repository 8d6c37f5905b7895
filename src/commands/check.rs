//! `huddle check`: explores every interleaving of small scenarios, and saves counterexamples as
//! schedules.

mod outcome;
mod payments;
mod screen;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use huddle_sim::plan::Plan;
use huddle_sim::record::Measured;
use huddle_sim::recorder::in_a_name;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{
    CheckResult, Conclusion, FaultBudget, LinkOrder, SearchStats, Settings,
};
use huddle_sim::scenario::Overrides;

use crate::console::Console;
use crate::exit::{Exit, Failure};
use crate::load::{load_all, refuse_clashes, report_all, resolve_all};
use crate::options::{Changes, Format, Printing, choice};
use crate::own::Strategies;
use crate::progress::ProgressLine;
use crate::wording::{count, milliseconds, only_if};
use crate::{files, interrupt, shell};

use outcome::Judgement;
use payments::Payments;
use screen::Screen;

pub const HELP: &str = "\
Examples:
  huddle check scenarios/web-and-db.yaml
      explore every interleaving: the result is a proof, or a shortest
      counterexample as a list of deliveries, saved as a schedule
  huddle check --strategy classic scenarios/strategies/triangle.yaml
  huddle run --strategy classic scenarios/strategies/triangle.yaml \\
      --schedule output/triangle/check-classic-1.yaml
      find a counterexample, and replay it with charts
  huddle check --losses 1 scenarios/strategies/triangle.yaml
      also lose any one message or acknowledgement
  huddle check --crashes 1 scenarios/strategies/path-of-four.yaml
      also crash any one node at any time, for good (with --restarts, the
      node comes back; this has many times as many states)
  huddle check --false-alarms 1 scenarios/strategies/first-node-cannot-bid.yaml
      also let any one node falsely suspect a neighbour, as when a link fails
      for some time, until it hears from that neighbour again (this has very
      many states: over a million for the triangle)
  huddle check --max-states 100000 --random-schedules 5000 --seed 7 large.yaml
      if there are more states, try 5,000 random schedules from seed 7; this
      is a search, not a proof

What may happen when:
  A message may arrive, and a timer may expire, at any time after it was sent
  or set, so latencies and gossip intervals do not matter. Nodes may start at
  any time. If bidding.start is one time for all nodes and every message takes
  time, they start before any message arrives, as in the virtual runtime. To
  check the live runtime, let them start at any time:
  bidding.start={uniform: [0ms, 1s]}.
  With --losses, a lost message is retransmitted at any later time. With
  --crashes, every set of surviving nodes must have a single outcome. A proof
  leaves out the runs in which a message of an earlier epoch arrives so late
  that its sender, which has crashed since, seems to be alive once more.

Payments:
  Where nodes pay their prices or standing bids, the check reports the least
  and the most that each holder pays, and the range of the revenue, over all
  runs in which no node is gone. Payments that differ fail it only if one of
  these runs misses `expect`.

Expectations:
  What `expect` says of the stitching, the welfare and the payments must hold
  at the end of every run in which no node is gone. A run that misses it is
  saved as a schedule.

Jobs:
  For a workload under contract_net, the check proves three invariants: no node
  exceeds its capacity, every job is placed whole and once or not at all, and
  no reservation leaks. The seed generates the jobs and their entries, so a
  proof is for one seed. All jobs arrive at the start. Messages take no time
  but arrive in any order, since reservations are leases. With --losses, a
  message is lost or arrives very late. If a crash partitions the network, each
  side may run a job until a lease after the partition heals, unless the job is
  at_most_once. A single crash may lose a job only at its entry, before that
  has handed it over, or on a node without neighbours. A proof covers crashes
  within half a lease of the start, and restarts within two leases. It follows
  a run until two leases after its last change, or five if a job waits. A
  counterexample is printed, but not saved. Use few nodes and reach: 1.

Clusters:
  For entities among nodes that elect cluster heads, the check explores the
  election.

Exit codes of a check:
  0 proven; 1 a counterexample, an outcome that is not valid or misses `expect`,
  or no result because there are too many states. With --random-schedules, a
  search that finds no counterexample also ends with 0, although it proves
  nothing. If there are cycles, or if a schedule does not end, it ends with 1.";

/// With fewer states, most of the memory of a check is the program itself.
const MIN_MEASURED_STATES: u64 = 10_000;

/// Arguments of `huddle check`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The folder for counterexamples, which go to SCENARIO/check-STRATEGY.yaml in it
    #[arg(
        short,
        long,
        value_name = "DIR",
        default_value = "output",
        hide_short_help = true,
        value_parser = crate::files::folder()
    )]
    output: PathBuf,
    /// How to print results
    #[arg(long, hide_short_help = true, value_enum, default_value_t)]
    format: Format,
    /// The order in which messages from one node to another may arrive
    #[arg(long, hide_short_help = true, value_name = "ORDER", default_value = "any", value_parser = choice([
        ("any", "Any: a later message may overtake", LinkOrder::Any),
        ("fifo", "As they were sent", LinkOrder::Fifo),
    ]))]
    delivery: LinkOrder,
    /// The most messages lost in a run
    ///
    /// Acknowledgements count too. Nodes then gossip as on a lossy network.
    #[arg(
        long,
        value_name = "NUMBER",
        default_value_t = 0,
        value_parser = clap::value_parser!(u8).range(..=16)
    )]
    losses: u8,
    /// The most crashes in a run
    ///
    /// Each happens at any time (with jobs: in the first half of a lease), and each neighbour
    /// notices it at any later time.
    #[arg(
        long,
        value_name = "NUMBER",
        default_value_t = 0,
        value_parser = clap::value_parser!(u8).range(..=16)
    )]
    crashes: u8,
    /// Crashed nodes restart at any later time, without memory; otherwise they stay away
    #[arg(long, hide_short_help = true, requires = "crashes")]
    restarts: bool,
    /// The most false suspicions of a neighbour in a run; each is revised at any later time
    #[arg(
        hide_short_help = true,
        long,
        value_name = "NUMBER",
        default_value_t = 0,
        value_parser = clap::value_parser!(u8).range(..=16)
    )]
    false_alarms: u8,
    /// The most states to explore
    ///
    /// Each takes from 100 bytes to a few kB.
    #[arg(
        long,
        value_name = "NUMBER",
        default_value_t = Settings::DEFAULT_STATES,
        value_parser = clap::value_parser!(u64).range(1..=1_000_000_000)
    )]
    max_states: u64,
    /// The number of random schedules to try if there are more states [default: 1000]; if given,
    /// finding no counterexample counts as success
    #[arg(
        hide_short_help = true,
        long,
        value_name = "NUMBER",
        value_parser = clap::value_parser!(u64).range(..=1_000_000_000)
    )]
    random_schedules: Option<u64>,
    #[command(flatten)]
    changes: Changes,
}

/// Checks all scenarios if all are valid.
pub fn check(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let faults = FaultBudget {
        losses: arguments.losses,
        crashes: arguments.crashes,
        restarts: arguments.restarts,
        false_alarms: arguments.false_alarms,
    };
    let control = Control::default();
    let overrides = Overrides::from(arguments.changes);
    let plans = load_all(&arguments.files, &overrides, strategies)?;
    resolve_all(&plans, &overrides, strategies)?;
    let is_same = |plan: &Plan, other: &Plan| screen::strategy(plan) == screen::strategy(other);
    refuse_clashes(&plans, is_same, " and have the same strategy")?;
    let settings = Settings {
        order: arguments.delivery,
        faults,
        states: arguments.max_states,
        schedules: arguments
            .random_schedules
            .unwrap_or(Settings::DEFAULT_SCHEDULES),
        ..Settings::default()
    };
    report_all(plans.iter().filter_map(|(file, plan)| {
        let error = strategies.can_check(plan, &settings).err()?;
        Some(Failure::Input(format!("{}: {error}", file.display())))
    }))?;
    interrupt::watch(control.cancel_flag())?;
    let memory_at_start = peak_memory();
    let mut worst = Exit::Done;
    for (file, plan) in &plans {
        let plan = &huddle_sim::facets::bidders::seated(plan)?;
        let progress = ProgressLine::new();
        progress.begin(plan.name.clone());
        let line = progress.clone();
        let started = Instant::now();
        let memory_before = peak_memory();
        let listener = Arc::new(move |stats: &SearchStats| {
            line.update(|label| {
                describe_progress(
                    label,
                    stats,
                    settings.states,
                    settings.schedules,
                    started.elapsed(),
                )
            });
        });
        let listener = console.shows_progress().then_some(listener as _);
        let settings = &Settings {
            seed: plan.run.seed,
            listener,
            ..settings
        };
        let mut result = strategies.check(plan, settings, &control)?;
        progress.end();
        let seconds = started.elapsed().as_secs_f64();
        // The peak tells nothing about a check that needed less than an earlier one.
        let peak = peak_memory();
        let found = result.stats.states;
        let is_measured = peak > memory_before && found >= MIN_MEASURED_STATES;
        let bytes_per_state = is_measured.then(|| (peak - memory_at_start) / found);
        let mut judgement = Judgement::default();
        // A search that proves nothing can still have seen a wrong outcome.
        let is_open = result.conclusion == Conclusion::Undecided && !result.interrupted;
        if result.conclusion.is_proof() || is_open {
            judgement = Judgement::of(plan, &result, strategies, &control)?;
        }
        result.schedules.extend(judgement.schedule.take());
        let result = &result;
        let can_replay = strategies.kind(plan).can_replay(plan).is_ok();
        let finding = if judgement.unmet.is_empty() {
            result.conclusion.name()
        } else {
            "an expectation is not met"
        };
        let saved = &save(&arguments.output, plan, result, finding, can_replay)?;
        let options = &shell::options(&overrides);
        let mut exit = exit(result, arguments.random_schedules.is_some());
        if judgement.objection().is_some() {
            exit = Exit::Unmet;
        }
        let screen = Screen {
            judgement: &judgement,
            payments: &Payments::of(plan, result, strategies),
            file,
            options,
            plan,
            result,
            settings,
            seconds,
            bytes_per_state,
            saved,
            can_replay,
        };
        match console.printing(arguments.format) {
            Printing::Json => console.result(&screen.json_line())?,
            Printing::Problems if exit == Exit::Done => {}
            Printing::Problems | Printing::Screen => {
                console.show(Format::Text, &screen.to_string())?;
            }
        }
        if control.is_cancelled() {
            return Ok(Exit::Interrupted);
        }
        worst = worst.max(exit);
    }
    Ok(worst)
}

/// The most bytes that this process has held so far; 0 if the system does not tell.
fn peak_memory() -> u64 {
    Measured::of(Duration::ZERO, 0)
        .peak_memory_bytes
        .unwrap_or(0)
}

/// The text of the progress line. The remaining time assumes that the limit of states is reached.
fn describe_progress(
    label: &str,
    stats: &SearchStats,
    max_states: u64,
    max_schedules: u64,
    elapsed: Duration,
) -> String {
    if stats.schedules > 0 {
        let tried = count(stats.schedules);
        let limit = count(max_schedules);
        return format!("{label}: {tried} of {limit} random schedules tried");
    }
    let ratio = max_states.saturating_sub(stats.states) as f64 / stats.states.max(1) as f64;
    let remaining = milliseconds(elapsed.mul_f64(ratio).as_secs_f64() * 1e3);
    let found = count(stats.states);
    let limit = count(max_states);
    let expanded = count(stats.expanded);
    format!(
        "{label}: {found} states of at most {limit}, {expanded} of them explored; at most \
         {remaining} more"
    )
}

/// Only a proof is a success, unless the user has asked for a random search: a pipeline that wants
/// a proof must not pass without one.
fn exit(result: &CheckResult, search_suffices: bool) -> Exit {
    let have_all_ended = result
        .random_search
        .is_some_and(|searched| searched.unfinished == 0);
    // A cycle that was neither shown to be fair nor ruled out may be a livelock.
    let found_nothing = have_all_ended && !result.interrupted && !result.unfair_cycles;
    match result.conclusion {
        conclusion if conclusion.is_proof() => Exit::Done,
        Conclusion::Undecided if search_suffices && found_nothing => Exit::Done,
        _ => Exit::Unmet,
    }
}

/// Writes the schedules of a counterexample, and returns their files.
fn save(
    output: &Path,
    plan: &Plan,
    result: &CheckResult,
    finding: &str,
    can_replay: bool,
) -> Result<Vec<PathBuf>, Failure> {
    if result.schedules.is_empty() {
        return Ok(Vec::new());
    }
    if Path::new(&plan.name).components().count() != 1 || plan.name.starts_with('.') {
        return Err(Failure::Input(format!(
            "`{}` cannot name a folder",
            plan.name.escape_debug()
        )));
    }
    let folder = output.join(&plan.name);
    fs::create_dir_all(&folder).map_err(|error| Failure::cannot("create", &folder, &error))?;
    let mut files = Vec::new();
    for (schedule, number) in result.schedules.iter().zip(1..) {
        let suffix = if result.schedules.len() > 1 {
            format!("-{number}")
        } else {
            String::new()
        };
        let file = folder.join(format!(
            "check-{}{suffix}.yaml",
            in_a_name(screen::strategy(plan))
        ));
        let deliveries = schedule.deliveries();
        let replay =
            "\nTo replay it, use the options of the check: huddle run SCENARIO --schedule FILE";
        let replay = only_if(can_replay, replay);
        let remark = format!(
            "A schedule found by `huddle check`: {finding}. {deliveries} deliveries.{replay}"
        );
        files::check_replaces(&file, "found by `huddle check`", "a schedule of a check")?;
        files::write(&file, schedule.write(&plan.instance.container, &remark))?;
        files.push(file);
    }
    Ok(files)
}

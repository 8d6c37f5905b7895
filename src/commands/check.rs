//! `huddle check`: explores every interleaving of small scenarios, and saves counterexamples as
//! schedules.

mod screen;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use huddle_sim::plan::Plan;
use huddle_sim::record::Measured;
use huddle_sim::recorder::in_a_name;
use huddle_sim::runtime::explore::{Checked, Explored, FaultBudget, Finding, LinkOrder, Settings};
use huddle_sim::runtime::{Control, Registry};
use huddle_sim::scenario::Overrides;

use crate::console::Console;
use crate::exit::{Exit, Failure};
use crate::load::{load_runnable, refuse_clashes, report_all};
use crate::options::{Changes, Format, Printing, choice};
use crate::own::registry;
use crate::progress::ProgressLine;
use crate::wording::{count, milliseconds, only_if};
use crate::{files, interrupt, shell};

use screen::Screen;

pub const HELP: &str = "\
Examples:
  huddle check scenarios/triangle.yaml
      explore every interleaving: the result is a proof, or a shortest
      counterexample as a list of deliveries, saved as a schedule
  huddle check --strategy classic scenarios/triangle.yaml
  huddle run --strategy classic scenarios/triangle.yaml \\
      --schedule output/triangle/check-classic-1.yaml
      find a counterexample, and replay it with charts
  huddle check --losses 1 scenarios/triangle.yaml
      also lose any one message or acknowledgement
  huddle check --crashes 1 scenarios/path-of-four.yaml
      also crash any one node at any time, for good (with --restarts, the
      node comes back; this has many times as many states)
  huddle check --false-alarms 1 scenarios/triangle.yaml
      also let any one node take a living neighbour for dead, as when a link
      fails for some time, until it hears from it again
  huddle check --states 100000 --random 5000 --seed 7 large.yaml
      if there are more states, try 5,000 random schedules from seed 7; this
      is a search, not a proof

What may happen when:
  A message may arrive, and a timer may expire, at any time after it was sent
  or set, so latencies and gossip intervals do not matter. Nodes may start at
  any time. If bidding.start is one time for all nodes and every message takes
  time, they start before any message arrives, as in the virtual runtime. To
  check the live runtime, let them start at any time:
  bidding.start={uniform: [0ms, 1s]}.
  With --losses, a lost message is sent again at any later time. With
  --crashes, every set of surviving nodes must have a single outcome.

Jobs:
  For a workload under contract_net, the check proves that no node ever gives
  more than it has, that every job is placed whole and once or not at all,
  and that nothing stays reserved. The seed draws the jobs and their entries,
  so a proof is for one seed. All jobs arrive at the start. Messages take
  no time but arrive in any order, since reservations last for a time. With
  --losses, a message is lost or arrives very late. If a crash splits the
  network, each side may run a job until a lease after the sides are joined,
  unless it is at_most_once. A single crash may lose a job only at its entry,
  before that has handed it over, or on a node without neighbours. A
  counterexample is printed, but not saved. Use few nodes and reach: 1.

Clusters:
  For entities among nodes that elect their leaders, the check explores the
  election.

Exit codes of a check:
  0 proven; 1 a counterexample, or no result because there are too many
  states. With --random, a search that finds no counterexample also ends
  with 0, although it proves nothing. If there are cycles, or if a schedule
  does not end, it ends with 1";

/// With fewer states, most of the memory of a check is the program itself.
const MIN_MEASURED_STATES: u64 = 10_000;

/// Arguments of `huddle check`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The folder for counterexamples, which go to SCENARIO/check-STRATEGY.yaml in it
    #[arg(short, long, value_name = "DIR", default_value = "output")]
    output: PathBuf,
    /// How to print results
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// The order in which messages from one node to another may arrive
    #[arg(long, default_value = "any", value_parser = choice([
        ("any", "Any: a later message may overtake", LinkOrder::Any),
        ("fifo", "As they were sent", LinkOrder::Fifo),
    ]))]
    links: LinkOrder,
    /// The most messages and acknowledgements that may be lost in a run; nodes then gossip as on a
    /// lossy network
    #[arg(long, value_name = "NUMBER", default_value_t = 0, value_parser = clap::value_parser!(u8).range(..=16))]
    losses: u8,
    /// The most crashes in a run, each at any time (with jobs: in the first half of a lease) and
    /// noticed by each neighbour at any later time
    #[arg(long, value_name = "NUMBER", default_value_t = 0, value_parser = clap::value_parser!(u8).range(..=16))]
    crashes: u8,
    /// Crashed nodes restart at any later time, without memory; otherwise they stay away
    #[arg(long, requires = "crashes")]
    restarts: bool,
    /// How often nodes may take a living neighbour for dead in a run; they find it again at any
    /// later time
    #[arg(long, value_name = "NUMBER", default_value_t = 0, value_parser = clap::value_parser!(u8).range(..=16))]
    false_alarms: u8,
    /// The most states to explore (each takes from 100 bytes to a few kB)
    #[arg(long, value_name = "NUMBER", default_value_t = Settings::STATES, value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    states: u64,
    /// The number of random schedules to try if there are more states [default: 1000]; if given,
    /// finding no counterexample counts as success
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(..=1_000_000_000))]
    random: Option<u64>,
    #[command(flatten)]
    changes: Changes,
}

/// Checks all scenarios if all are valid.
pub fn check(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments {
        losses,
        crashes,
        restarts,
        false_alarms,
        links: order,
        states,
        random,
        ..
    } = arguments;
    let faults = FaultBudget {
        losses,
        crashes,
        restarts,
        false_alarms,
    };
    let schedules = random.unwrap_or(Settings::SCHEDULES);
    let registry = registry();
    let control = Control::default();
    let overrides = Overrides::from(arguments.changes);
    let plans = load_runnable(&arguments.files, &overrides)?;
    let is_same = |plan: &Plan, other: &Plan| screen::strategy(plan) == screen::strategy(other);
    refuse_clashes(&plans, is_same, " and have the same strategy")?;
    let settings = Settings {
        order,
        faults,
        states,
        schedules,
        seed: 0,
        pruned: true,
        listener: None,
    };
    report_all(plans.iter().filter_map(|(file, plan)| {
        let refusal = Registry::can_check(plan, &settings).err()?;
        Some(Failure::Input(format!("{}: {refusal}", file.display())))
    }))?;
    interrupt::watch(control.cancel_flag())?;
    let memory_at_start = peak_memory();
    let mut worst = Exit::Done;
    for (file, plan) in &plans {
        let progress = ProgressLine::new();
        progress.begin(plan.name.clone());
        let line = progress.clone();
        let started = Instant::now();
        let memory_before = peak_memory();
        let listener = Arc::new(move |explored: &Explored| {
            line.update(|label| describe(label, explored, (states, schedules), started.elapsed()));
        });
        let listener = console.shows_progress().then_some(listener as _);
        let settings = &Settings {
            seed: plan.run.seed,
            listener,
            ..settings
        };
        let checked = &registry.check(plan, settings, &control)?;
        progress.end();
        let seconds = started.elapsed().as_secs_f64();
        // The peak tells nothing about a check that needed less than an earlier one.
        let peak = peak_memory();
        let found = checked.explored.states;
        let is_measured = peak > memory_before && found >= MIN_MEASURED_STATES;
        let bytes_per_state = is_measured.then(|| (peak - memory_at_start) / found);
        let saved = &save(&arguments.output, plan, checked)?;
        let options = &shell::options(&overrides);
        let screen = Screen {
            file,
            options,
            plan,
            checked,
            settings,
            seconds,
            bytes_per_state,
            saved,
        };
        let exit = exit(checked, random.is_some());
        match console.printing(arguments.format) {
            Printing::Json => console.result(&screen.json_line())?,
            Printing::Problems if exit == Exit::Done => {}
            Printing::Problems | Printing::Screen => console.result(&screen.to_string())?,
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

/// The progress of a check that ends at the latest after so many states, and then so many
/// schedules.
fn describe(
    label: &str,
    explored: &Explored,
    (states, schedules): (u64, u64),
    passed: Duration,
) -> String {
    if explored.schedules > 0 {
        let [tried, most] = [explored.schedules, schedules].map(count);
        return format!("{label}: {tried} of {most} random schedules tried");
    }
    let left = states.saturating_sub(explored.states) as f64 / explored.states.max(1) as f64;
    let left = milliseconds(passed.mul_f64(left).as_secs_f64() * 1e3);
    let [found, most, expanded] = [explored.states, states, explored.expanded].map(count);
    format!(
        "{label}: {found} states of at most {most}, {expanded} of them explored; at most {left} \
         more"
    )
}

fn exit(checked: &Checked, search_suffices: bool) -> Exit {
    let have_all_ended = checked
        .searched
        .is_some_and(|searched| searched.unfinished == 0);
    let searched = have_all_ended && !checked.interrupted && !checked.unfair_cycles;
    match checked.finding {
        finding if finding.is_proof() => Exit::Done,
        Finding::Undecided if search_suffices && searched => Exit::Done,
        _ => Exit::Unmet,
    }
}

/// Writes the schedules of a counterexample, and returns their files.
fn save(output: &Path, plan: &Plan, checked: &Checked) -> Result<Vec<PathBuf>, Failure> {
    if checked.schedules.is_empty() {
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
    for (schedule, number) in checked.schedules.iter().zip(1..) {
        let ending = if checked.schedules.len() > 1 {
            format!("-{number}")
        } else {
            String::new()
        };
        let file = folder.join(format!(
            "check-{}{ending}.yaml",
            in_a_name(screen::strategy(plan))
        ));
        let finding = checked.finding.name();
        let deliveries = schedule.deliveries();
        let replay =
            "\nTo replay it, use the options of the check: huddle run SCENARIO --schedule FILE";
        let replay = only_if(plan.mobility().is_none(), replay);
        let remark = format!(
            "A schedule found by `huddle check`: {finding}. {deliveries} deliveries.{replay}"
        );
        files::write(&file, schedule.write(&plan.instance.container, &remark))?;
        files.push(file);
    }
    Ok(files)
}

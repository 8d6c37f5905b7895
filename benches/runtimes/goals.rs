//! The work that has a goal for its speed, and the same work by other simulators.
//!
//! A round measures everything once, and ratios are taken within a round.

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use huddle_sim::Registry;
use huddle_sim::scenario::{self, Overrides};
use serde_json::Value;

use super::arguments::Arguments;
use super::figures::{Spread, digits};
use super::floor;
use super::session::in_own_process;
use super::setting::{Problem, Setting, Subject, Topology};
use super::table::Table;
use super::tables::Section;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const GPU_CLUSTER: &str = "scenarios/gpu-cluster.yaml";

/// How long something took, and how many messages or states it handled.
#[derive(Clone, Copy)]
struct Timed {
    seconds: f64,
    count: f64,
}

impl Timed {
    fn rate(self) -> f64 {
        self.count / self.seconds
    }
}

/// One measurement of everything. Other simulators are missing if they are not installed.
struct Round {
    gpu_cluster: Timed,
    gpu_floor: f64,
    /// A million nodes on one thread, on two, and the floor.
    million: [f64; 3],
    central: f64,
    two_threads: f64,
    two_processes: f64,
    check: Timed,
    /// Checks with a lost message and a crash: of a request, and of a job.
    checks_with_faults: [Timed; 2],
    /// On one thread, and on two.
    stateright: Option<[Timed; 2]>,
    first_fit: f64,
    dslab: Option<f64>,
}

/// Measures all rounds, and returns the table of goals and that of other simulators.
///
/// # Errors
/// If a run of Huddle fails, or one of DSLab that was asked for.
pub fn measure(arguments: &Arguments) -> Result<[Section; 2], String> {
    let round = |number: u32| {
        eprintln!("goals and other simulators, round {number}");
        Round::measure(arguments)
    };
    let rounds: Vec<Round> = (1..=arguments.repetitions).map(round).collect::<Result<_, _>>()?;
    Ok([goals(&rounds), others(&rounds)])
}

impl Round {
    fn measure(arguments: &Arguments) -> Result<Self, String> {
        let setting = |topology, nodes, problem, strategy: &str| Setting {
            topology,
            nodes,
            problem,
            strategy: strategy.to_owned(),
        };
        let own = |setting: &Setting, subject, deliveries| {
            in_own_process(setting, subject, deliveries, std::time::Duration::MAX)
        };
        let million = setting(Topology::BarabasiAlbert, 1_000_000, Problem::Groups30, "contract_net");
        let central = setting(Topology::RandomRegular, 10_000, Problem::Jobs, "central");
        let large = "scenarios/ten-thousand.yaml --set container.generate.nodes=300000 --set expect={}";
        let warm = |words: &str| run(words).and_then(|_| run(words)).map(|(timed, _)| timed.seconds);
        let (gpu_cluster, _) = run(GPU_CLUSTER)?;
        // A virtual machine may have given unused memory back to its host. The first large run would pay for fetching it.
        own(&million, Subject::Virtual2, 0)?;
        let one_thread = own(&million, Subject::Virtual1, 0)?;
        Ok(Self {
            gpu_cluster,
            gpu_floor: floor_of(GPU_CLUSTER, gpu_cluster.count as u64)?,
            million: [
                one_thread.seconds,
                own(&million, Subject::Virtual2, 0)?.seconds,
                own(&million, Subject::Floor, one_thread.deliveries)?.seconds,
            ],
            central: own(&central, Subject::Virtual1, 0)?.seconds,
            two_threads: warm(&format!("{large} --set run.threads=2"))?,
            two_processes: warm(&format!("{large} --set run.threads=1 --processes 2"))?,
            check: huddle("check --links fifo benches/check.yaml", "states")?.0,
            checks_with_faults: [
                huddle("check --losses 1 --crashes 1 scenarios/triangle.yaml", "states")?.0,
                huddle("check --losses 1 --crashes 1 benches/check-jobs.yaml", "states")?.0,
            ],
            stateright: stateright(1).zip(stateright(2)).map(Into::into),
            first_fit: run("benches/first-fit.yaml")?.1,
            dslab: arguments.dslab.as_deref().map(dslab).transpose()?,
        })
    }
}

/// What a program prints, and the seconds from its start to its end.
fn output(command: &mut Command) -> Result<(Vec<u8>, f64), String> {
    let begun = Instant::now();
    let ended = command.output().map_err(|error| format!("{command:?}: {error}"))?;
    match ended.status.success() {
        true => Ok((ended.stdout, begun.elapsed().as_secs_f64())),
        false => Err(format!("{command:?} failed: {}", String::from_utf8_lossy(&ended.stderr))),
    }
}

/// What a command of Huddle has measured itself and has `counted`, and the seconds of its whole process.
fn huddle(words: &str, counted: &str) -> Result<(Timed, f64), String> {
    let folder = tempfile::tempdir().map_err(|error| error.to_string())?;
    let mut command = Command::new(env!("CARGO_BIN_EXE_huddle"));
    command.args(words.split(' ')).args(["--format", "json", "--output"]).arg(folder.path());
    let (printed, whole) = output(command.current_dir(ROOT))?;
    let summary: Value = serde_json::from_slice(&printed).map_err(|error| format!("{words}: {error}"))?;
    let found = summary["measured"]["wall_seconds"].as_f64().zip(summary[counted].as_f64());
    let (seconds, count) = found.ok_or_else(|| format!("{words}: no time, or no {counted}"))?;
    Ok((Timed { seconds, count }, whole))
}

fn run(words: &str) -> Result<(Timed, f64), String> {
    huddle(&format!("run --no-charts --record summary {words}"), "messages")
}

/// The seconds of a bare event loop that delivers so many messages over the graph of a scenario.
fn floor_of(scenario: &str, messages: u64) -> Result<f64, String> {
    let (file, specs) = (Path::new(ROOT).join(scenario), Registry::default().specs());
    let plan = scenario::load(&file, &Overrides::default(), &specs).map_err(|found| found.to_string())?;
    let begun = Instant::now();
    floor::run(&plan.instance.container, messages);
    Ok(begun.elapsed().as_secs_f64())
}

/// `None` if it cannot be built, for example without a network.
fn stateright(threads: u32) -> Option<Timed> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--quiet", "--release", "--manifest-path", "benches/rivals/stateright/Cargo.toml"]);
    cargo.args(["--target-dir", "target/rivals", "--", &threads.to_string()]).current_dir(ROOT);
    let (printed, _) = output(&mut cargo).inspect_err(|reason| eprintln!("{reason}")).ok()?;
    let found: Value = serde_json::from_slice(&printed).ok()?;
    Some(Timed { seconds: found["seconds"].as_f64()?, count: found["states"].as_f64()? })
}

fn dslab(folder: &Path) -> Result<f64, String> {
    let folder = folder.canonicalize().map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut command = Command::new(folder.join("target/release/iaas-benchmark"));
    command.args(["--num-hosts", "1000", "--num-vms", "10000"]);
    Ok(output(command.current_dir(folder.join("examples/iaas-benchmark")))?.1)
}

/// A figure over all rounds that have it, as text.
fn told(rounds: &[Round], figure: impl Fn(&Round) -> Option<f64>) -> String {
    let spread = Spread::of(rounds.iter().filter_map(figure));
    spread.map_or("not installed".to_owned(), |spread| spread.told(digits))
}

/// A limit that a figure should keep.
enum Goal {
    AtMost(f64),
    AtLeast(f64),
}

fn goals(rounds: &[Round]) -> Section {
    let mut table = Table::new(&["work", "unit", "measured", "goal", "reached", "× floor"], 2);
    let mut row =
        |work: &str, unit: &str, goal, figure: fn(&Round) -> f64, ratio: Option<fn(&Round) -> f64>| {
            let median = Spread::of(rounds.iter().map(figure)).map_or(f64::NAN, |spread| spread.median);
            let (goal, is_reached) = match goal {
                Goal::AtMost(most) => (format!("≤ {most}"), median <= most),
                Goal::AtLeast(least) => (format!("≥ {least}"), median >= least),
            };
            let reached = if is_reached { "yes" } else { "no" };
            let ratio = ratio.map_or("–".to_owned(), |ratio| told(rounds, |round| Some(ratio(round))));
            let measured = told(rounds, |round| Some(figure(round)));
            table.row(vec![work.to_owned(), unit.to_owned(), measured, goal, reached.to_owned(), ratio]);
        };
    row(
        "the GPU cluster by bidding",
        "µs per message",
        Goal::AtMost(0.4),
        |round| 1e6 / round.gpu_cluster.rate(),
        Some(|round| round.gpu_cluster.seconds / round.gpu_floor),
    );
    row(
        "a million nodes agree on one request, one thread",
        "s",
        Goal::AtMost(2.5),
        |round| round.million[0],
        Some(|round| round.million[0] / round.million[2]),
    );
    row(
        "the same on two threads",
        "s",
        Goal::AtMost(1.4),
        |round| round.million[1],
        Some(|round| round.million[1] / round.million[2]),
    );
    row("`central`, 100,000 jobs on 10,000 nodes", "s", Goal::AtMost(1.0), |round| round.central, None);
    row(
        "two processes, one request on 300,000 nodes",
        "speed of two threads",
        Goal::AtLeast(0.9),
        |round| round.two_threads / round.two_processes,
        None,
    );
    let mut check = |work: &str, states| row(work, "1,000 states/s", Goal::AtLeast(500.0), states, None);
    check("`huddle check`, a ring of 17 nodes", |round| round.check.rate() / 1e3);
    check("the same with a loss and a crash, a triangle", |round| round.checks_with_faults[0].rate() / 1e3);
    check("the same for a job on three nodes", |round| round.checks_with_faults[1].rate() / 1e3);
    let reading = "Times leave out reading the scenario and writing results. Large requests run once before they are measured. \
        The floor is a bare event loop on one thread that delivers as many messages over the same graph. A check takes each step of a \
        node only once, so it is fast where many nodes have few states each, as in the ring, and slow where a few nodes have many.";
    Section { title: "Goals", reading, table }
}

fn others(rounds: &[Round]) -> Section {
    let mut table = Table::new(&["work", "other", "unit", "Huddle", "the other", "Huddle ÷ the other"], 3);
    let mut row = |words: [&str; 3], own: fn(&Round) -> f64, other: &dyn Fn(&Round) -> Option<f64>| {
        let ratio = told(rounds, |round| Some(own(round) / other(round)?));
        let figures = [told(rounds, |round| Some(own(round))), told(rounds, other), ratio];
        table.row(words.map(str::to_owned).into_iter().chain(figures).collect());
    };
    let first_fit = ["first fit, 10,000 machines on 1,000 hosts", "DSLab", "s, whole process"];
    row(first_fit, |round| round.first_fit, &|round| round.dslab);
    for (position, other) in ["stateright, one thread", "stateright, two threads"].into_iter().enumerate() {
        let words = ["all orders of messages", other, "1,000 states/s"];
        row(words, |round| round.check.rate() / 1e3, &|round| Some(round.stateright?[position].rate() / 1e3));
    }
    let reading = "All ran on this machine, in the same rounds. [DSLab](https://github.com/osukhoroslov/dslab) runs its example \
        `iaas-benchmark`, and Huddle runs `benches/first-fit.yaml`, with the same hosts and the same mix of machines. DSLab also \
        simulates the messages between its scheduler and the hosts; `central` sends none, but Huddle reads a scenario and writes its \
        results. [stateright](https://github.com/stateright/stateright) checks the model in `benches/rivals/stateright`, and Huddle \
        checks `benches/check.yaml`, with the same nodes, links and bids. stateright finds far more states there, since it tries all \
        orders of events that commute, and is stopped early. So only rates are compared. Huddle checks on one thread.";
    Section { title: "Other simulators", reading, table }
}

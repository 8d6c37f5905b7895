//! The command line, and the measurements that it selects.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};

use super::setting::{Problem, Setting, Subject, Topology};

/// Measures the runtimes, compares them with bare event loops and bare actors, and prints tables
/// with ratios and slopes. Each measurement runs in its own process. Without options, the whole
/// grid is measured for at most 15 minutes.
#[derive(Parser, Clone)]
#[command(name = "just bench", bin_name = "just bench")]
pub struct Arguments {
    /// Measure small sizes only, for at most two minutes
    #[arg(long)]
    pub quick: bool,
    /// Measure only these
    #[arg(long, value_delimiter = ',', value_name = "SUBJECT")]
    only: Vec<Subject>,
    /// Graphs to measure instead of those of the grid
    #[arg(long, value_delimiter = ',', value_name = "TOPOLOGY")]
    topologies: Vec<Topology>,
    /// Numbers of nodes to measure instead of those of the grid
    #[arg(long, value_delimiter = ',', value_name = "N", value_parser = clap::value_parser!(u32).range(10..=20_000_000))]
    nodes: Vec<u32>,
    /// Problems to measure instead of those of the grid
    #[arg(long, value_delimiter = ',', value_name = "PROBLEM")]
    problems: Vec<Problem>,
    /// Strategies to measure instead of those of the grid
    #[arg(long, value_delimiter = ',', value_name = "NAME")]
    strategies: Vec<String>,
    /// How often to repeat each measurement, if time permits
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub repetitions: u32,
    /// Start no measurement that would probably end later than this [default: 15, quick: 2]
    #[arg(long, value_name = "MINUTES", value_parser = positive)]
    minutes: Option<f64>,
    /// Measure only the work that has a goal, and the same work by other simulators
    #[arg(long, conflicts_with = "chart")]
    pub goals: bool,
    /// The build of `huddle` for the goals, such as that of `just train` [default: that of the
    /// profile `dist`]
    #[arg(long, value_name = "FILE")]
    pub program: Option<PathBuf>,
    /// An earlier build of `huddle`, to measure the goals with in the same rounds
    #[arg(long, value_name = "FILE")]
    pub before: Option<PathBuf>,
    /// A checkout of DSLab with the program target/release/iaas-benchmark, to compare with
    #[arg(long, value_name = "FOLDER")]
    pub dslab: Option<PathBuf>,
    /// Draw how the times grow with the number of nodes, into this SVG file
    #[arg(long, value_name = "FILE")]
    pub chart: Option<PathBuf>,

    /// In a measuring process: what to measure
    #[arg(long, hide = true)]
    pub measure: Option<Subject>,
    /// In a measuring process: how many messages to deliver
    #[arg(long, hide = true, default_value_t = 0)]
    pub deliveries: u64,
    /// Cargo passes it to every benchmark
    #[arg(long, hide = true)]
    bench: bool,
}

/// Sizes of the whole grid and of a quick one.
const SIZES: [u32; 4] = [1_000, 10_000, 100_000, 1_000_000];
const QUICK_SIZES: [u32; 3] = [1_000, 3_000, 10_000];

/// `classic` and `cbba` are measured at the smallest size only, because their state grows with the
/// container.
const STRATEGY_SIZE: u32 = 1_000;

/// Jobs are placed on containers of up to this many nodes.
const JOBS_SIZE: u32 = 100_000;

/// The strategies that are measured everywhere.
const MAIN: [&str; 2] = ["contract_net", "coalition"];

impl Arguments {
    /// Seconds in which to measure.
    pub fn seconds(&self) -> f64 {
        self.minutes.unwrap_or(if self.quick { 2.0 } else { 15.0 }) * 60.0
    }

    /// The settings to measure, smallest first, and for each size the most informative first.
    pub fn settings(&self) -> Vec<Setting> {
        let mut settings = Vec::new();
        let narrowed = !(self.problems.is_empty() && self.strategies.is_empty());
        let strategies = or(&self.strategies, &MAIN.map(str::to_owned));
        for problem in or(&self.problems, &[Problem::Groups30]) {
            for strategy in &strategies {
                for topology in or(&self.topologies, Topology::value_variants()) {
                    self.add(&mut settings, topology, problem, strategy, u32::MAX);
                }
            }
        }
        if !narrowed {
            let topology = *self.topologies.first().unwrap_or(&Topology::BarabasiAlbert);
            for strategy in ["cbba", "classic"] {
                self.add(
                    &mut settings,
                    topology,
                    Problem::Groups30,
                    strategy,
                    STRATEGY_SIZE,
                );
            }
            for strategy in ["central", "contract_net"] {
                self.add(
                    &mut settings,
                    Topology::RandomRegular,
                    Problem::Jobs,
                    strategy,
                    JOBS_SIZE,
                );
            }
        }
        settings.sort_by_key(|setting| setting.nodes);
        settings
    }

    /// Adds a setting for each size up to `most`.
    fn add(
        &self,
        settings: &mut Vec<Setting>,
        topology: Topology,
        problem: Problem,
        strategy: &str,
        most: u32,
    ) {
        let sizes = if self.quick { &QUICK_SIZES[..] } else { &SIZES };
        let sizes = match topology.own_size() {
            Some(size) => vec![size],
            None => or(&self.nodes, sizes),
        };
        let most = if self.nodes.is_empty() {
            most
        } else {
            u32::MAX
        };
        for nodes in sizes.into_iter().filter(|nodes| *nodes <= most) {
            settings.push(Setting {
                topology,
                nodes,
                problem,
                strategy: strategy.to_owned(),
            });
        }
    }

    /// The subjects to measure in a setting. Each comes after the one that it follows.
    pub fn subjects(&self, setting: &Setting) -> Vec<Subject> {
        let one_request = setting.problem != Problem::Jobs;
        let live = setting.problem == Problem::Groups30
            && MAIN.contains(&&*setting.strategy)
            && matches!(setting.topology, Topology::BarabasiAlbert | Topology::Kdl);
        let by_default = |subject: &Subject| match subject {
            Subject::Virtual1 => true,
            Subject::Floor => setting.strategy != "central",
            Subject::Virtual2 => one_request,
            Subject::Live | Subject::Actix => live,
        };
        let asked = |subject: &Subject| self.only.is_empty() || self.only.contains(subject);
        let asked: Vec<Subject> = Subject::ALL
            .into_iter()
            .filter(by_default)
            .filter(|subject| asked(subject))
            .collect();
        // Subjects that others follow must be measured too.
        let followed: Vec<Subject> = asked
            .iter()
            .filter_map(|subject| subject.follows())
            .collect();
        Subject::ALL
            .into_iter()
            .filter(|subject| asked.contains(subject) || followed.contains(subject))
            .collect()
    }
}

/// The given values, or else the defaults.
fn or<T: Clone>(asked: &[T], own: &[T]) -> Vec<T> {
    if asked.is_empty() {
        own.to_vec()
    } else {
        asked.to_vec()
    }
}

fn positive(text: &str) -> Result<f64, String> {
    let number: f64 = text.parse().map_err(|_| "it is not a number".to_owned())?;
    if number > 0.0 && number <= 1e6 {
        Ok(number)
    } else {
        Err("it is not between 0 and 1,000,000".to_owned())
    }
}

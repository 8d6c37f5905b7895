//! The study behind `docs/placement.md`: what jobs get of a real cluster without a scheduler, and
//! what that costs.
//!
//! `just placement FOLDER` writes the page and its chart anew. The folder has the lists of jobs
//! that were published with the cluster; the page tells where to get them. The same seeds give the
//! same bytes on every machine. A study that was stopped goes on from the results in
//! `target/placement`.

mod page;

use std::error::Error;
use std::io;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use huddle_sim::Registry;
use huddle_sim::learning::{Evolution, Learner, Training};
use huddle_sim::metric::Metrics;
use huddle_sim::plan::Plan;
use huddle_sim::report::study::{Lines, Panel, Places, Point, Series, StudyChart, Words};
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::experiment::Estimate;
use huddle_sim::results::parallel;
use huddle_sim::results::run_unrecorded;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::learned::{self, TrainedOn};
use huddle_sim::scenario::{Overrides, load};
use huddle_sim::workload::Rule;
use indexmap::IndexMap;

/// Runs the study of placement and writes its page and chart.
#[derive(Parser)]
struct Arguments {
    /// The folder with the published lists of jobs, such as openb_pod_list_default.csv
    folder: PathBuf,
    /// Sampled workloads for each result
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u64).range(2..=1_000))]
    draws: u64,
    /// Measure only what jobs of the published lists get, and leave on the page what it says of the
    /// price
    #[arg(long)]
    lists_only: bool,
    /// The folder that placement.md and images/ are written into
    #[arg(long, default_value = "docs")]
    output: PathBuf,
}

/// The scenario that all runs vary.
const SCENARIO: &str = "scenarios/jobs/gpu-cluster.yaml";

/// The share of all GPUs that jobs hold at the end.
pub const ALLOCATED: &str = "allocated.gpu";

/// Messages sent by jobs arrived.
pub const MESSAGES: &str = "messages_per_job";

/// The published lists of jobs.
pub const LISTS: [&str; 4] = ["default", "gpuspec33", "multigpu50", "cpu050"];

/// Means over all sampled workloads for one variant, by the keys of metrics.
pub type Means = IndexMap<String, Estimate>;

/// Several variants that place the same jobs.
pub struct Compared {
    /// The number of sampled workloads.
    pub draws: usize,
    /// The means of each variant.
    pub variants: Vec<Means>,
    /// The means of each variant minus those of the first, on the same jobs.
    pub differences: Vec<Means>,
}

impl Compared {
    /// From the metrics of each variant, for each sampled workload.
    fn of(runs: &[Vec<Metrics>]) -> Self {
        let means_of = |variant: usize, less: Option<usize>| -> Means {
            let keys = runs[0][variant].keys();
            let value = |draw: &Vec<Metrics>, variant: usize, key: &str| {
                draw[variant].get(key).copied().flatten()
            };
            let difference = |draw: &Vec<Metrics>, key: &str| {
                Some(
                    value(draw, variant, key)?
                        - less.map_or(Some(0.0), |less| value(draw, less, key))?,
                )
            };
            let mean = |key: &String| {
                let values: Vec<f64> = runs
                    .iter()
                    .filter_map(|draw| difference(draw, key))
                    .collect();
                Some((key.clone(), Estimate::mean(&values, true)?))
            };
            keys.filter_map(mean).collect()
        };
        let variants = 0..runs[0].len();
        Self {
            draws: runs.len(),
            differences: variants
                .clone()
                .map(|variant| means_of(variant, Some(0)))
                .collect(),
            variants: variants.map(|variant| means_of(variant, None)).collect(),
        }
    }
}

/// What changes from setting to setting, such as `("workload.arrivals.rate", "1000")`.
pub type Changes = Vec<(&'static str, String)>;

fn main() -> ExitCode {
    match run(&Arguments::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(3)
        }
    }
}

fn run(arguments: &Arguments) -> Result<(), Box<dyn Error>> {
    let study = Study {
        draws: arguments.draws,
        folder: std::path::absolute(&arguments.folder)?,
        kept: std::path::absolute("target/placement")?,
    };
    std::fs::create_dir_all(&study.kept)?;
    let lists = LISTS
        .iter()
        .map(|list| study.list(list))
        .collect::<Result<Vec<_>, _>>()?;
    let page = arguments.output.join("placement.md");
    let price = if arguments.lists_only {
        page::price_in(&std::fs::read_to_string(&page)?)
            .ok_or("the page does not say what changes the cost")?
    } else {
        let price = study.price()?;
        let images = arguments.output.join("images");
        std::fs::create_dir_all(&images)?;
        std::fs::write(
            images.join("placement.svg"),
            chart(&price).svg("placement")?,
        )?;
        page::price(&price)
    };
    std::fs::write(page, page::write(&lists, &price))?;
    Ok(std::fs::remove_dir_all(&study.kept)?)
}

struct Study {
    draws: u64,
    folder: PathBuf,
    /// Where results are kept until the study is complete, so that it goes on where it was stopped.
    kept: PathBuf,
}

/// How the jobs of a published list are placed.
pub struct List {
    /// By one scheduler: by least fragmentation, learned, at random, by best fit.
    pub central: Compared,
    /// Without one: by least fragmentation, learned.
    pub auctions: Compared,
}

/// One part of the price: what is varied, its unit, and the results by value.
pub struct Variation {
    /// What is varied.
    pub name: &'static str,
    /// Its values and their results.
    pub rows: Vec<(String, Means)>,
}

/// The price of having no scheduler.
pub struct Price {
    /// Sampled workloads for each result.
    pub draws: u64,
    /// One scheduler with the same rule, and one with the best fit.
    pub central: [Means; 2],
    /// Without one: by hops, by jobs per second, by latency, by loss, by topology.
    pub variations: Vec<Variation>,
}

impl Study {
    /// Places the same jobs in several variants, which differ from the scenario by these changes.
    fn compare(
        &self,
        name: &str,
        draws: u64,
        variants: Vec<Changes>,
    ) -> Result<Compared, Box<dyn Error>> {
        let file = self.kept.join(format!("{name}.json"));
        if let Ok(known) = std::fs::read(&file) {
            return Ok(Compared::of(&serde_json::from_slice::<Vec<Vec<Metrics>>>(
                &known,
            )?));
        }
        let registry = Registry::default();
        let plan = |changes: &Changes| {
            let set = changes
                .iter()
                .map(|(field, value)| ((*field).to_owned(), value.clone()))
                .collect();
            load(
                Path::new(SCENARIO),
                &Overrides {
                    set,
                    ..Overrides::default()
                },
                &registry.specs(),
            )
        };
        let plans = variants
            .iter()
            .map(plan)
            .collect::<Result<Vec<Plan>, _>>()?;
        let run = |seed| {
            let each = plans.iter().map(|plan| {
                run_unrecorded(
                    &registry,
                    plan,
                    seed,
                    &Judge::new(plan),
                    &Control::default(),
                )
            });
            each.map(|found| Ok(registry.facets().metrics().read(&serde_json::json!(found?))))
                .collect::<io::Result<Vec<Metrics>>>()
        };
        let runs = in_parallel(draws, run)?;
        std::fs::write(&file, serde_json::to_vec(&runs)?)?;
        eprintln!("{name}");
        Ok(Compared::of(&runs))
    }

    /// Learns the value of free capacity for these jobs, as `huddle learn --seed 1` does, and
    /// writes the table to a file.
    fn learn(&self, workload: &str, file: &Path) -> Result<(), Box<dyn Error>> {
        const PAIRS: usize = 10;
        const ROUNDS: u64 = 30;
        let set = vec![("workload".to_owned(), workload.to_owned())];
        let plan = load(
            Path::new(SCENARIO),
            &Overrides {
                set,
                ..Overrides::default()
            },
            &Registry::default().specs(),
        )?;
        let workload = plan.workload().ok_or("the scenario has no workload")?;
        let training = Training::new(&plan, workload.untrained_table(), 1);
        let mut learner = Evolution::new(training.settings(), PAIRS, 1);
        for round in 0..ROUNDS {
            let tries = learner.candidates();
            let episode = |number: u64| {
                let rule = Rule::Learned(training.table(&tries[number as usize]).into());
                Ok(training.episode(rule, round, &Control::default())?)
            };
            learner.learn(&in_parallel(tries.len() as u64, episode)?);
        }
        let trained_on = TrainedOn {
            scenario: plan.name.clone(),
            episodes: ROUNDS * 2 * PAIRS as u64,
            seed: 1,
            reward: String::new(),
            nodes: learned::largest(workload, &plan.instance.container),
        };
        Ok(std::fs::write(
            file,
            learned::write(&training.table(learner.settings()), workload, trained_on),
        )?)
    }

    /// Places the jobs of a published list by published rules and by a table that is learned for
    /// them.
    fn list(&self, list: &str) -> Result<List, Box<dyn Error>> {
        let file = self.folder.join(format!("openb_pod_list_{list}.csv"));
        // The jobs of this list accept any model of GPU.
        let models = if list == "multigpu50" {
            ""
        } else {
            ", where: {model: gpu_spec}"
        };
        let workload = format!(
            "{{file: {file:?}, columns: {{demand: {{cpu: cpu_milli / 1000, gpu: num_gpu * \
             gpu_milli / 1000}}{models}}}, order: shuffled, arrivals: {{rate: 100}}, until: \
             {{requested: {{gpu: 130%}}}}}}"
        );
        let table = self.kept.join(format!("{list}-table.json"));
        if !table.exists() {
            self.learn(&workload, &table)?;
        }
        let learned = format!("{{learned: {table:?}}}");
        let compare = |name: &str, strategy: &str, rules: &[&str]| {
            let variant = |rule: &&str| {
                vec![
                    ("workload", workload.clone()),
                    ("bidding.strategy", strategy.to_owned()),
                    ("credits", (*rule).to_owned()),
                ]
            };
            self.compare(
                &format!("{list}-{name}"),
                self.draws,
                rules.iter().map(variant).collect(),
            )
        };
        Ok(List {
            central: compare(
                "central",
                "central",
                &["fragmentation", &learned, "random", "best_fit"],
            )?,
            auctions: compare(
                "auctions",
                "{contract_net: {reach: 3}}",
                &["fragmentation", &learned],
            )?,
        })
    }

    /// What a setting changes. These runs take longest, so there are half as many samples.
    fn price(&self) -> Result<Price, Box<dyn Error>> {
        let draws = self.draws.div_ceil(2);
        let means = |name: &str, changes: Changes| {
            Ok::<_, Box<dyn Error>>(self.compare(name, draws, vec![changes])?.variants.remove(0))
        };
        let central = |rule: &str| {
            let changes = vec![
                ("bidding.strategy", "central".to_owned()),
                ("credits", rule.to_owned()),
            ];
            means(&format!("central-{rule}"), changes)
        };
        let vary = |name: &'static str, field: &'static str, values: &[(&str, &str)]| {
            let row = |(position, (value, setting)): (usize, &(&str, &str))| {
                let means = means(
                    &format!("{name}-{position}"),
                    vec![(field, (*setting).to_owned())],
                )?;
                Ok::<_, Box<dyn Error>>(((*value).to_owned(), means))
            };
            let rows = values
                .iter()
                .enumerate()
                .map(row)
                .collect::<Result<_, _>>()?;
            Ok::<_, Box<dyn Error>>(Variation { name, rows })
        };
        let reach =
            ["1", "2", "3", "4"].map(|hops| (hops, format!("{{contract_net: {{reach: {hops}}}}}")));
        let reach: Vec<(&str, &str)> = reach
            .iter()
            .map(|(hops, value)| (*hops, value.as_str()))
            .collect();
        Ok(Price {
            draws,
            central: [central("fragmentation")?, central("best_fit")?],
            variations: vec![
                vary("hops", "bidding.strategy", &reach)?,
                vary(
                    "jobs per second",
                    "workload.arrivals.rate",
                    &[("10", "10"), ("1,000", "1000"), ("10,000", "10000")],
                )?,
                vary(
                    "latency",
                    "network.latency",
                    &[("1 ms", "1ms"), ("100 ms", "100ms")],
                )?,
                vary("loss", "network.loss", &[("1%", "0.01"), ("10%", "0.1")])?,
                vary(
                    "links",
                    "container.generate",
                    &[
                        ("8 each, at random", "{topology: random_regular, degree: 8}"),
                        (
                            "Barabási–Albert, m = 2",
                            "{topology: barabasi_albert, m: 2}",
                        ),
                        (
                            "Watts–Strogatz, k = 4",
                            "{topology: watts_strogatz, k: 4, rewire: 0.1}",
                        ),
                    ],
                )?,
            ],
        })
    }
}

/// The results of so many runs, on all cores, in their order.
fn in_parallel<T: Send>(
    runs: u64,
    run: impl Fn(u64) -> io::Result<T> + Sync,
) -> io::Result<Vec<T>> {
    let threads = std::thread::available_parallelism()?.get();
    let mut results = Vec::new();
    parallel::in_order(
        runs,
        threads,
        || false,
        run,
        |result| {
            results.push(result);
            ControlFlow::Continue(())
        },
    );
    results.into_iter().collect()
}

/// GPUs that no job gets, and messages, by hops.
fn chart(price: &Price) -> Lines {
    let rows = &price.variations[0].rows;
    let idle = |means: &Means| {
        let Estimate {
            mean, low, high, ..
        } = means[ALLOCATED];
        let idle = |share: f64| (1.0 - share) * 100.0;
        Some(Point {
            mean: idle(mean),
            interval: high.map(idle).zip(low.map(idle)),
        })
    };
    let messages = |means: &Means| {
        let Estimate {
            mean, low, high, ..
        } = means[MESSAGES];
        Some(Point {
            mean,
            interval: low.zip(high),
        })
    };
    let own = |name: &str, of: &dyn Fn(&Means) -> Option<Point>| Series {
        name: name.to_owned(),
        points: rows.iter().map(|(_, means)| of(means)).collect(),
    };
    let flat = |name: &str, means: &Means| Series {
        name: name.to_owned(),
        points: rows
            .iter()
            .map(|_| {
                idle(means).map(|point| Point {
                    interval: None,
                    ..point
                })
            })
            .collect(),
    };
    Lines {
        words: Words {
            title: "Auctions in place of a scheduler".to_owned(),
            which: format!(
                "a cluster of 1,213 nodes; jobs ask for 130% of its GPUs; means of {} draws of \
                 jobs",
                price.draws
            ),
            reading: "Bands: 95% intervals.".to_owned(),
            notes: Vec::new(),
        },
        parameter: "hops that a job is announced".to_owned(),
        places: Places::Numbers(
            rows.iter()
                .filter_map(|(hops, _)| hops.parse().ok())
                .collect(),
        ),
        panels: vec![
            Panel {
                name: "GPUs that no job gets, %".to_owned(),
                is_share: false,
                series: vec![
                    own("auctions", &idle),
                    flat("scheduler", &price.central[0]),
                    flat("best fit", &price.central[1]),
                ],
            },
            Panel {
                name: "Messages per job".to_owned(),
                is_share: false,
                series: vec![own("auctions", &messages)],
            },
        ],
    }
}

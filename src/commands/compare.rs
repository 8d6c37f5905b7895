//! `huddle compare`: runs strategies, solvers or values of fields with many seeds or on many
//! problems, and says how they differ.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use clap::builder::TypedValueParser;
use huddle_sim::facets::{Facets, Purpose};
use huddle_sim::parameter::WorkKinds;
use huddle_sim::plan::{Expectations, Plan, RecordLevel, RuntimeKind};
use huddle_sim::record::RunFolder;
use huddle_sim::recorder::{Recorder, folder_name};
use huddle_sim::report::page::comparison::{self, Compared};
use huddle_sim::report::study::draw_candidates;
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::experiment::{
    CONTAINER_SEED, CONTENDER, Contender, Factor, Levels, MergedRuns, Recipe, Results, Run, Runner,
    Shard, Study, StudySummary,
};
use huddle_sim::scenario::{FieldDiff, Overrides, ScenarioDiff};
use huddle_sim::solver::Limits;
use itertools::Itertools;

use super::study::{NO_OPTIMUM, factor, finish};
use super::sweep::{self, Journaling};
use crate::console::Console;
use crate::exit::{Exit, Failure, bail, ensure};
use crate::load::{load_all, refuse_clashes, report_all};
use crate::options::{ResultOptions, assignment, duration, positive, refuse_given};
use crate::own::Strategies;
use crate::pipeline::{Pipeline, last_seed};
use crate::wording::only_if;
use crate::{files, interrupt};

pub const HELP: &str = "\
Examples:
  huddle compare scenarios/edge-city.yaml
      coalition, cbba and the solvers exact and greedy, with 20 seeds
  huddle compare --with coalition,classic --seeds 200 scenarios/stability/*.yaml
      two strategies with more seeds, for narrower intervals
  huddle compare --problems 30 scenarios/edge-city.yaml
      30 random problems of this kind, with one run of each contender on each:
      who is better in general, not only on one problem
  huddle compare --problems 1 a.yaml b.yaml c.yaml
      several scenarios together
  huddle compare --with classic:bid_boost=1,classic:bid_boost=2 mine.yaml
      two settings of one strategy
  huddle compare --with exhaustive --candidates 24 scenarios/web-and-db.yaml
      draw up to 24 possible stitchings of a small request, and say of each
      whether it is valid, which condition it breaks, and which validator fails
  huddle compare scenarios/jobs/gpu-cluster.yaml
      for jobs: one central scheduler, and contract_net with a reach of 1 to 3
  huddle compare --vary network.loss=0,0.2 scenarios/edge-city.yaml
      not strategies, but values of a field
  huddle compare scenarios/mobility/taxi-day.yaml --problems 20 \\
      --vary clusters.hysteresis=0m,200m --reseed entities.taxi.walk.seed
      two values on 20 days with other traffic in the same streets
  huddle compare --format json mine.yaml | jq '.study.contrasts[]'
      one JSON object per scenario and line, for scripts

Differences:
  Runs are compared in pairs, with the same problem and seed. A difference is
  claimed only if it is significant (paired t-test or signed-rank test for
  numbers, McNemar's test for proportions, Holm-adjusted), and if both variants
  have the metric in the same runs. Means include invalid runs, so read them
  beside the share that is valid. A run that never settles has no cost.
  With --seeds, an interval says how results vary with the order of messages on
  this one problem. With --problems, it says how they vary between problems.
  Jobs of a workload are generated anew for each seed, and are the same for all
  variants.

Output:
  A folder output/<scenario>/compare-.../:
    report.html     the results, and all runs with the commands that repeat them
    study.json      what --format json prints
    runs.csv        a row for each run; also as Parquet
    variants.csv    means and 95% intervals of each variant
    *.svg, *.png    the charts study and ecdf; with the solver exhaustive also
                    candidates and layers
    comparison.html for jobs: the first run of the first two, over time
  The same comparison replaces its results once it is complete.";

/// Arguments of `huddle compare`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files
    ///
    /// Nothing is run unless all are valid.
    #[arg(required = true, value_name = "SCENARIO")]
    files: Vec<PathBuf>,
    /// The strategies and solvers to compare
    #[arg(long, value_name = "NAME,...", value_parser = parser(Strategies::default()), long_help = contenders_help())]
    with: Vec<Contenders>,
    /// Compare these values of a field
    ///
    /// Can be given several times, and together with --with, for every combination.
    #[arg(long, value_name = "FIELD=VALUES", value_parser = listed_factor)]
    vary: Vec<Factor>,
    /// Run each variant with this many seeds
    ///
    /// [default: 20, or 1 on each of several problems]
    #[arg(long, value_name = "NUMBER", value_parser = positive())]
    seeds: Option<u32>,
    /// The first seed [default: the scenario's]
    #[arg(long, hide_short_help = true, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Generate this many problems from each scenario
    ///
    /// The comparison is then on all scenarios together.
    #[arg(long, value_name = "NUMBER", value_parser = positive())]
    problems: Option<u32>,
    /// The field that has a new seed for each problem, such as entities.taxi.walk.seed; can be
    /// given several times [default: container.seed]
    #[arg(
        long,
        hide_short_help = true,
        value_name = "FIELD",
        requires = "problems"
    )]
    reseed: Vec<String>,
    /// The most wall-clock time for the exact solver per problem; without a proof by then, runs have
    /// no share of the optimum [default: 60s]
    #[arg(long, hide_short_help = true, value_name = "TIME", value_parser = duration)]
    exact_limit: Option<Duration>,
    /// If no stitching is complete: the most wall-clock time to find the demands that conflict;
    /// after that, the demands found so far are shown [default: 10s]
    #[arg(long, hide_short_help = true, value_name = "TIME", value_parser = duration)]
    conflict_limit: Option<Duration>,
    /// The number of candidates of the solver exhaustive to list and draw, valid ones first
    /// [default: 12]
    #[arg(long, hide_short_help = true, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(..=60))]
    candidates: Option<u8>,
    /// How many runs are made at the same time [default: one per core]
    #[arg(short = 'j', long, value_name = "NUMBER", value_parser = positive(), hide_short_help = true)]
    parallel_runs: Option<u32>,
    /// Set a field, such as network.latency=3ms
    ///
    /// The value is YAML. Can be given several times.
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = assignment)]
    assignments: Vec<(String, String)>,
    // With these two, the Python package spreads a comparison over the workers of an executor.
    /// Run only this part, and write its journal
    #[arg(long, hide = true, value_name = "PART/PARTS", value_parser = sweep::shard)]
    shard: Option<Shard>,
    /// Take the runs from the journals of all parts
    #[arg(long, hide = true, conflicts_with = "shard")]
    journal: Vec<PathBuf>,
    #[command(flatten)]
    results: ResultOptions,
}

/// One `--with`.
#[derive(Clone, Debug)]
pub struct Contenders(Vec<Contender>);

/// Parses `--with`, which may name any of these strategies.
pub fn parser(strategies: Strategies) -> impl TypedValueParser<Value = Contenders> {
    move |text: &str| contenders(text, &strategies)
}

fn contenders(text: &str, strategies: &Strategies) -> Result<Contenders, String> {
    Contender::parse_list(text, strategies)
        .map(Contenders)
        .map_err(|error| error.to_string())
}

fn listed_factor(text: &str) -> Result<Factor, String> {
    let factor = factor(text)?;
    factor
        .levels
        .len()
        .map(|_| factor)
        .ok_or_else(|| "a range needs a step, as in 1..5/1".to_owned())
}

fn contenders_help() -> String {
    let registry = Strategies::default();
    let all = Contender::all(&registry).into_iter();
    let lines: Vec<String> = all
        .map(|(name, summary)| format!("- {name}: {summary}"))
        .collect();
    let [of_requests, of_jobs, of_missions] =
        [WorkKinds::Request, WorkKinds::Jobs, WorkKinds::World]
            .map(|kind| registry.kind_named(kind).default_contenders(0));
    format!(
        "The strategies and solvers to compare, separated by commas; can be given several \
         times.\n\nSettings follow the name: NAME:KEY=VALUE:KEY=VALUE. A strategy has its \
         parameters, auction, gossip_interval, payment and start; a solver has its parameters. \
         Values are YAML. KEY=1..4 stands for one contender with each number from 1 to 4.\n\n[default: \
         those of {of_requests} that can run the scenario, but classic only up to \
         200 pairs of a container node and a request node; for the jobs of a workload: \
         {of_jobs}; for a mission: {of_missions}]\n\n{}",
        lines.join("\n")
    )
}

/// Compares on each scenario if all are valid, or on all together. Stops when the system refuses
/// something.
pub fn compare(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        files,
        seed,
        seeds,
        problems,
        reseed,
        assignments: set,
        ..
    } = &arguments;
    let overrides = Overrides {
        seed: *seed,
        set: set.clone(),
        ..Overrides::default()
    };
    let plans = load_all(files, &overrides, strategies)?;
    let study = Study {
        set: overrides.set,
        seed: *seed,
        factors: arguments.factors(&plans, strategies)?,
        problems: problems.map(u64::from),
        draw: if reseed.is_empty() {
            vec![CONTAINER_SEED.to_owned()]
        } else {
            reseed.clone()
        },
        seeds: seeds
            .unwrap_or(if problems.is_some() { 1 } else { 20 })
            .into(),
        ..Study::default()
    };
    let groups = match &plans[..] {
        [(_, first), others @ ..] if problems.is_some() && !others.is_empty() => {
            vec![(
                format!("{}-and-{}-more", first.name, others.len()),
                files.clone(),
            )]
        }
        _ => {
            refuse_clashes(&plans, |_, _| true, "")?;
            plans
                .into_iter()
                .map(|(file, plan)| (plan.name, vec![file]))
                .collect()
        }
    };
    let pipeline = Pipeline::start(strategies, console.shows_progress())?;
    let mut worst = Exit::Done;
    for (name, scenarios) in groups
        .into_iter()
        .take_while(|_| !pipeline.is_interrupted())
    {
        let compared = arguments.run(
            Study {
                name,
                scenarios,
                ..study.clone()
            },
            &pipeline,
            console,
        );
        worst = worst
            .max(compared.map_err(|failure| failure.keep_schedule(&arguments.results.output))?);
    }
    Ok(pipeline.exit(worst))
}

impl Arguments {
    /// What varies: strategies and solvers, fields, or both. Refuses options that do not go with
    /// these plans.
    fn factors(
        &self,
        plans: &[(PathBuf, Plan)],
        strategies: &Strategies,
    ) -> Result<Vec<Factor>, Failure> {
        let plans = plans.iter().map(|(_, plan)| plan);
        let kinds = plans.clone().map(|plan| plan.work.kind());
        let kinds = kinds.sorted().dedup().collect_vec();
        let refusal = |plan| Facets::refusal(plan, Purpose::ComparingStrategies);
        if self.vary.is_empty()
            && let Some(why) = plans.clone().find_map(refusal)
        {
            bail!("{why}");
        }
        let mut with: Vec<Contender> = self.with.iter().flat_map(|list| list.0.clone()).collect();
        if with.is_empty() && self.vary.is_empty() {
            // Those of a mission include strategies for planned routes, but not the other way round.
            let last = strategies.kind_named(kinds[kinds.len() - 1]);
            let pairs = |plan: &Plan| plan.instance.container.len() * plan.instance.request.len();
            let pairs = plans.clone().map(pairs).max().unwrap_or(0);
            with = contenders(last.default_contenders(pairs), strategies)
                .map_err(Failure::Input)?
                .0;
            let can_run = |one: &Contender| plans.clone().all(|plan| one.can_run(plan, strategies));
            // If none can, they all stay, and are refused with their reasons.
            if with.iter().any(can_run) {
                with.retain(can_run);
            } else if kinds.len() > 1 {
                let kinds = kinds.iter().map(|it| it.noun()).join(", others ");
                bail!("some of these scenarios have {kinds}; compare them separately");
            }
        }
        let has_optimum = kinds
            .iter()
            .all(|it| strategies.kind_named(*it).has_optimum());
        refuse_given(
            has_optimum && plans.clone().all(|plan| plan.instance.routes.is_some()),
            &[("--conflict-limit", self.conflict_limit.is_some())],
            "with `routes` every task is optional, so no demands conflict",
        )?;
        for plan in plans {
            report_all(
                with.iter()
                    .filter_map(|one| one.check(plan, strategies).err())
                    .map(Failure::from),
            )?;
        }
        let names = with
            .iter()
            .map(|contender| contender.name().to_owned())
            .collect_vec();
        let contenders = Factor {
            field: CONTENDER.to_owned(),
            levels: Levels::List(names),
        };
        let mut factors = self.vary.clone();
        if !with.is_empty() {
            factors.insert(0, contenders);
        }
        self.refuse_unused(has_optimum, factors.iter().any(Factor::has_exhaustive))?;
        Ok(factors)
    }

    fn refuse_unused(&self, has_optimum: bool, has_exhaustive: bool) -> Result<(), Failure> {
        let has_several = self
            .problems
            .is_some_and(|problems| problems > 1 || self.files.len() > 1);
        let exact = ("--exact-limit", self.exact_limit.is_some());
        let conflict = ("--conflict-limit", self.conflict_limit.is_some());
        let candidates = ("--candidates", self.candidates.is_some());
        refuse_given(!has_optimum, &[exact, conflict, candidates], NO_OPTIMUM)?;
        refuse_given(
            has_several,
            &[conflict, candidates],
            "it is about a single problem",
        )?;
        refuse_given(
            !has_exhaustive,
            &[candidates],
            "it goes with --with exhaustive",
        )?;
        refuse_given(
            self.problems == Some(1),
            &[("--reseed", !self.reseed.is_empty())],
            "no problem is generated",
        )
    }

    /// Runs a study, writes its folder, and prints its results.
    fn run(
        &self,
        study: Study,
        pipeline: &Pipeline,
        console: &mut Console,
    ) -> Result<Exit, Failure> {
        study.check().map_err(Failure::input)?;
        let limit = |time: Option<Duration>, seconds| {
            Limits::time(time.unwrap_or(Duration::from_secs(seconds)))
        };
        let runner = Runner::new(
            study,
            "--vary",
            &pipeline.registry,
            Some(limit(self.exact_limit, 60)),
        )?;
        let study = &runner.study;
        let plan = &runner.first;
        last_seed(plan.run.seed, study.runs_each())?;
        let count = study.runs();
        let variants = study.variants();
        let header =
            |shard| sweep::journal_header(&runner, &pipeline.registry, self.exact_limit, shard);
        if let Some(shard) = self.shard {
            let journaling = Journaling {
                strategies: &pipeline.registry,
                shard: self.shard,
                fresh: true,
                parallel: self.parallel_runs,
                results: &self.results,
            };
            return sweep::run_with_journal(&runner, &header(shard), &journaling, console);
        }
        let mut folder = RunFolder::create(
            &self.results.output,
            &study.name,
            &self.folder_name(study, plan),
        )?;
        let mut runs: Vec<Run> = if self.journal.is_empty() {
            self.run_all(&runner, pipeline)?
        } else {
            let merged = MergedRuns::open(&self.journal)?;
            ensure!(
                *merged.header() == header(Shard::WHOLE),
                "the workers have other files, or another version of Huddle"
            );
            merged.try_collect()?
        };
        if runs.is_empty() {
            return Ok(Exit::Done);
        }
        runs.sort_by_key(|run| run.run);
        let _saving = interrupt::saving();
        let interrupted = count - runs.len() as u64;
        let candidates = self.candidates.unwrap_or(12).into();
        let conflict_limit = limit(self.conflict_limit, 10).until(pipeline.control.cancel_flag());
        let (problem, graph) = runner.problem(conflict_limit, candidates)?.unzip();
        let known = StudySummary {
            interrupted,
            problem,
            about: runner.about.clone(),
            ..StudySummary::default()
        };
        let results = Results::of(
            study,
            runs.into_iter().map(io::Result::Ok),
            known,
            Some(folder.path()),
        )?;
        if let Some(graph) = graph.flatten().filter(|_| !self.results.no_charts) {
            draw_candidates(&results.summary, &graph, folder.path()).map_err(Failure::system)?;
        }
        if pipeline.registry.kind(plan).is_compared_side_by_side()
            && variants > 1
            && !pipeline.is_interrupted()
            && !self.results.no_charts
        {
            write_page(&runner, pipeline, folder.path())?;
        }
        if pipeline.is_interrupted() {
            // The page or the search for a conflict may be missing, even if no run is.
            folder.mark_interrupted();
        }
        let recipe = Recipe::new(study, &runner.texts, &runner.about, &pipeline.registry);
        finish(&results, recipe, folder, &self.results, console)
    }

    /// The runs that have ended before an interrupt, in any order.
    fn run_all(&self, runner: &Runner, pipeline: &Pipeline) -> Result<Vec<Run>, Failure> {
        let study = &runner.study;
        let count = study.runs();
        let variants = study.variants();
        // All variants take turns, so that an interrupted comparison is about all of them.
        let number = |turn: u64| turn % variants * study.runs_each() + turn / variants;
        let work = |turn| Ok(runner.run(number(turn), &pipeline.control)?);
        let threads = pipeline.threads(&runner.heaviest, count, self.parallel_runs);
        let mut runs = Vec::new();
        pipeline.progress.count(&study.name, 0, count);
        pipeline.run(count, threads, work, |run| {
            runs.extend(run);
            pipeline
                .progress
                .count(&study.name, runs.len() as u64, count);
            Ok(())
        })?;
        pipeline.progress.end();
        Ok(runs)
    }

    /// The name of a comparison's folder. Comparisons of other runs have other names, so that none
    /// replaces another.
    fn folder_name(&self, study: &Study, plan: &Plan) -> String {
        let has_several = study.all_problems() > 1;
        let (what, count) = if has_several {
            ("problem", study.all_problems())
        } else {
            ("seed", study.seeds)
        };
        let first = plan.run.seed;
        let last = plan.run.seed + (count - 1);
        let seeds = only_if(
            has_several && study.seeds > 1,
            format!("-{}seeds", study.seeds),
        );
        let mut name = format!("compare-{what}{first}to{last}{seeds}");
        // Defaults are left out, to keep the name short.
        if !self.with.is_empty() || !self.vary.is_empty() {
            let fields = self.vary.iter().map(|factor| format!("{}=", factor.field));
            let values = (0..study.variants().min(1_000))
                .map(|variant| study.values(variant).join("+"))
                .join("-");
            name += &format!("-{}{values}", fields.format(""));
        }
        if plan.run.runtime != RuntimeKind::Virtual {
            name += &format!("-{}", plan.run.runtime.name());
        }
        if !plan.variant.is_empty() {
            name += &format!("-{}", plan.variant);
        }
        for field in &self.reseed {
            name += &format!("-reseed={field}");
        }
        for path in &study.scenarios[1..] {
            name += &format!("+{}", path.with_extension("").display());
        }
        folder_name(&name)
    }
}

/// Records the first run of the first two variants, and shows them side by side, unless they are
/// cut short.
fn write_page(runner: &Runner, pipeline: &Pipeline, folder: &Path) -> Result<(), Failure> {
    let study = &runner.study;
    let scratch = tempfile::tempdir_in(folder)?;
    let compared = |variant: u64| -> Result<Compared, Failure> {
        let mut plan = runner.plan(variant)?;
        plan.variant = format!("variant{variant}");
        plan.expect = Expectations::default();
        let recorder = Recorder::new(
            &pipeline.registry,
            &pipeline.control,
            scratch.path(),
            RecordLevel::Metrics,
        );
        let recorder = Recorder {
            charts: false,
            ..recorder
        };
        let run = pipeline.registry.resolve(&plan, plan.run.seed)?;
        let saved = recorder.run(run, &Arc::new(Judge::new(&plan)))?.save()?;
        let recording = Facets::default()
            .read_outline(&saved.folder)
            .map_err(Failure::system)?;
        Ok(Compared {
            name: study.values(variant).join(", "),
            recording,
        })
    };
    // The recorded scenarios do not name the contenders.
    let values = study
        .factors
        .iter()
        .zip(study.values(0).into_iter().zip(study.values(1)));
    let fields = values
        .filter(|(_, (one, other))| one != other)
        .map(|(factor, (one, other))| FieldDiff {
            field: factor.field.clone(),
            values: vec![Some(one), Some(other)],
        });
    let differing = ScenarioDiff {
        fields: fields.collect(),
        more: 0,
    };
    let page = comparison::html(&[compared(0)?, compared(1)?], Some(&differing));
    if pipeline.is_interrupted() {
        Ok(())
    } else {
        files::write(&folder.join(comparison::FILE_NAME), &page)
    }
}

//! Runs a study: from the number of a run to its row.

use std::collections::{BTreeMap, VecDeque};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use huddle_agent::control_plane::ControlPlane;
use huddle_facets::Registry;
use huddle_facets::views::summary::by_name;
use huddle_facets::{best_known, paths, routes};
use huddle_problem::diagnostic::{Diagnostic, Diagnostics};
use huddle_problem::model::Instance;
use huddle_problem::model::order::OrderItems;
use huddle_problem::outcome::Holdings;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Plan, RuntimeKind, Transport};
use huddle_problem::random::fingerprint;
use huddle_record::GraphRecord;
use huddle_record::file::located;
use huddle_runtime::{Control, RuntimeError};
use huddle_scenario::{Overrides, Specs, load_text, parameter, source};
use huddle_solver::{ExactMethod, Limits, Solved, Solver, Status, conflict, exact};
use itertools::Itertools;
use parking_lot::Mutex;
use serde_json::{Value as Json, json};

use super::results::{About, ConflictSummary, ProblemSummary, gist};
use super::study::{RunIndex, Study, metrics_of};
use super::{CandidatesSummary, Contender, Design, Factor, Levels, OptimumSummary, Run};
use crate::expectation::Judge;
use crate::run_unrecorded;

/// The field that varies if strategies and solvers are compared.
pub const CONTENDER: &str = "contender";

/// The most values per field that are checked before the first run.
const MAX_CHECKED: u64 = 1_000;

/// All variants of a grid are checked if they have no more container nodes than this together.
const MAX_CHECKED_NODES: u64 = 20_000;

/// The number of plans, and of optima, that are kept ready for further runs.
const PLANS_KEPT: usize = 16;
const OPTIMA_KEPT: usize = 10_000;

/// With this many equal problems in a row, none is random.
const PROBLEMS_COMPARED: u64 = 8;

/// Why a run failed.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The scenario is not valid with the values of this variant.
    #[error(transparent)]
    Input(#[from] Diagnostics),
    /// The run could not be carried out.
    #[error(transparent)]
    Runtime(#[from] RuntimeError),
    /// The seed of the run would be too large.
    #[error("a seed exceeds 64 bits")]
    SeedTooLarge,
}

/// A study and its scenarios, ready for any run.
pub struct Runner<'a> {
    /// The study, with the metrics that its runs may have.
    pub study: Study,
    varied_by: &'static str,
    /// The texts of the scenarios.
    pub texts: Vec<String>,
    /// The files that the scenarios name, with their checksums when they were first read.
    files: Mutex<Vec<(PathBuf, u32)>>,
    registry: &'a Registry,
    specs: Specs,
    /// The strategies by name, whatever the work of the scenarios turns out to be.
    strategies: Vec<StrategySpec>,
    exact: Option<Limits>,
    /// The plan of the first variant.
    pub first: Plan,
    /// Of the plans that were checked, the one that limits parallel runs most: a live one, or else
    /// the largest.
    pub heaviest: Plan,
    /// The transport of all variants that name none. If they did not share it, a loss of 0 and one
    /// of 1% would run different protocols.
    transport: Option<Transport>,
    /// The seed of the first problem, if there are several.
    first_seed: Option<u64>,
    tasks: Cache<(u64, u64), Result<Arc<Task>, Diagnostics>>,
    optima: Cache<u64, (Solved, f64)>,
    /// What all runs have in common.
    pub about: About,
    /// The gists of the warnings that runs have given, each with the lowest number of such a run.
    warnings: Mutex<BTreeMap<String, u64>>,
}

/// A variant on a problem: the plan, and the solver if it is not a strategy that is run.
struct Task {
    plan: Plan,
    solver: Option<Solver>,
    fingerprint: OnceLock<u64>,
    /// All seeds share the optimum that expectations ask for.
    judge: OnceLock<Judge>,
}

impl<'a> Runner<'a> {
    /// Reads the scenarios, and checks them with the values of the first variant, and with each
    /// value of each field.
    ///
    /// `varied_by` is the option or key that lists the fields, for diagnostics. With limits for the
    /// exact solver, runs are compared with the optimum.
    ///
    /// # Errors
    /// The diagnostics for the first values with which a scenario is not valid.
    pub fn new(
        study: Study,
        varied_by: &'static str,
        registry: &'a Registry,
        exact: Option<Limits>,
    ) -> Result<Self, Diagnostics> {
        let read =
            |path: &PathBuf| source::read_text(path).map_err(|found| Diagnostics::new(vec![found]));
        let texts = study.scenarios.iter().map(read).collect::<Result<_, _>>()?;
        let mut runner = Self {
            study: Study {
                facets: registry.facets(),
                ..study
            },
            varied_by,
            texts,
            files: Mutex::default(),
            registry,
            specs: registry.specs(),
            strategies: registry.specs().by_name(),
            exact,
            first: Plan::new("", Instance::default()),
            heaviest: Plan::new("", Instance::default()),
            transport: None,
            first_seed: None,
            tasks: Cache {
                capacity: PLANS_KEPT,
                kept: Mutex::default(),
            },
            optima: Cache {
                capacity: OPTIMA_KEPT,
                kept: Mutex::default(),
            },
            about: About::default(),
            warnings: Mutex::default(),
        };
        runner.list_contenders()?;
        runner.first = runner.task(0, 0)?.plan;
        runner.first_seed = (runner.study.all_problems() > 1).then_some(runner.first.run.seed);
        runner.about = About::of(&runner.first);
        runner.check()?;
        Ok(runner)
    }

    /// A checksum of the files that the scenarios name, in all variants that were checked. Ask for
    /// it before the first run.
    pub fn checksum(&self) -> u64 {
        fingerprint(
            &self
                .files
                .lock()
                .iter()
                .map(|(_, checksum)| *checksum)
                .collect_vec(),
        )
    }

    /// Refuses a file that has changed since it was first read. Some runs would have other data
    /// than the rest.
    fn refuse_changed(&self, path: &Path) -> Result<(), Diagnostics> {
        // A pipe was read once, and all runs get these bytes.
        if source::streams::is_stream(path) {
            return Ok(());
        }
        let refusal = |message: &str| {
            self.refusal(
                "",
                message,
                "files must stay as they are until the last run",
            )
        };
        let bytes =
            fs::read(path).map_err(|error| refusal(&located("read", path, error).to_string()))?;
        let checksum = crc32fast::hash(&bytes);
        let mut files = self.files.lock();
        match files.iter().find(|(known, _)| known == path) {
            None => files.push((path.to_owned(), checksum)),
            Some((_, first)) if *first == checksum => {}
            Some(_) => {
                return Err(refusal(&format!(
                    "{} has changed since the first run",
                    path.display()
                )));
            }
        }
        Ok(())
    }

    /// Checks every scenario and the values of every field, and enters the keys of all metrics into
    /// the study.
    fn check(&mut self) -> Result<(), Diagnostics> {
        let study = &self.study;
        let mut metrics = Vec::new();
        let mut has_faults = false;
        let mut is_any_raw = false;
        let mut keeps_at = false;
        let mut ratios_differ = false;
        for (variant, problem) in self.checked_tasks().collect_vec() {
            let Task { plan, solver, .. } = self.task(variant, problem)?;
            if let (None, Err(reason)) = (solver, self.registry.can_run(&plan)) {
                return Err(self.refusal(reason.field(), &reason.to_string(), ""));
            }
            let [first, own] = [&self.first, &plan].map(|plan| plan.work.kind());
            if own != first {
                let (first, own) = (first.noun(), own.noun());
                let message = format!("some runs of this study have {first}, others {own}");
                return Err(self.refusal("", &message, "make a study of each kind"));
            }
            metrics.extend(metrics_of(&plan, self.exact.is_some()));
            ratios_differ |= !best_known::has_same_metrics(&self.first, &plan);
            if plan.network.transport.is_none() {
                has_faults |= plan.has_faults();
                is_any_raw |= !plan.has_faults();
            }
            let is_bare = study.values(variant).contains(&plan.bidding.strategy);
            keeps_at |= is_bare && ControlPlane::is_selected(&plan.bidding.parameters);
            if plan.run.runtime != self.first.run.runtime {
                self.about.runtime = "virtual and live".to_owned();
            }
            let weight = |plan: &Plan| {
                (
                    plan.run.runtime == RuntimeKind::Live,
                    plan.instance.container.len(),
                )
            };
            if weight(&plan) > weight(&self.heaviest) {
                self.heaviest = plan;
            }
        }
        let has_seeds = study.runs_each() > 1 || study.design != Design::Grid;
        let varied_seed = study.factors.iter().find(|it| it.field == "run.seed");
        if has_seeds && varied_seed.is_some_and(|it| it.levels.len() != Some(1)) {
            let message = "varies, but each combination already runs with several seeds: some \
                           runs would count twice";
            let hint = "leave out `run.seed`, and say with `seeds` how many seeds to run";
            return Err(self.refusal("run.seed", message, hint));
        }
        if study.seed.is_some() && varied_seed.is_some() {
            return Err(self.refusal(
                "run.seed",
                "varies, but --seed would replace its values",
                "leave out --seed",
            ));
        }
        self.refuse_copies()?;
        let declared = self.study.facets.metrics().all();
        let position = |key: &String| {
            declared
                .iter()
                .position(|metric| metric.path(key).is_some())
        };
        self.study.metrics = metrics
            .into_iter()
            .unique()
            .ordered_by_key(position)
            .collect();
        if self.study.has_ratios() && !self.study.problem_seeds().is_empty() {
            let message = "holds for one problem, but the study draws several from the scenario";
            let hint =
                "ask for more seeds instead of problems, or list a scenario for each problem";
            return Err(self.refusal("best_known", message, hint));
        }
        self.study.ratios_differ = ratios_differ;
        self.about.warnings.extend(self.study.doubts_about_ratios());
        self.transport = Some(if has_faults {
            Transport::Reliable
        } else {
            Transport::Raw
        });
        if has_faults && is_any_raw {
            self.about.warnings.push(ALL_RELIABLE.to_owned());
            self.about.transport = Some("reliable".to_owned());
        }
        let varies_seed = |factor: &Factor| factor.is_seed() && factor.levels.len() != Some(1);
        let has_fixed_seeds = self.study.design == Design::Grid
            && self.study.factors.len() > 1
            && self.study.factors.iter().any(varies_seed);
        self.about
            .warnings
            .extend(has_fixed_seeds.then(|| FIXED_SEEDS.to_owned()));
        self.about
            .warnings
            .extend(keeps_at.then(|| huddle_scenario::KEEPS_AT.to_owned()));
        Ok(())
    }

    /// The variants and problems that are checked: the first variant in each scenario, and others
    /// in the first one of each folder, since they may name files beside the scenario.
    fn checked_tasks(&self) -> impl Iterator<Item = (u64, u64)> {
        let each = self.study.problems.unwrap_or(1);
        let scenarios =
            (0..self.study.scenarios.len() as u64).map(move |scenario| (0, scenario * each));
        let first_of_folders = self
            .study
            .scenarios
            .iter()
            .zip(0..)
            .unique_by(|(path, _)| path.parent());
        let others = first_of_folders.cartesian_product(self.checked_variants());
        scenarios.chain(others.map(move |((_, scenario), variant)| (variant, scenario * each)))
    }

    /// The other variants that are checked. Of a large grid, those that differ from the first in a
    /// single field.
    fn checked_variants(&self) -> Vec<u64> {
        let Study {
            design, factors, ..
        } = &self.study;
        let variants = self.study.variants();
        let nodes = self.first.instance.container.len() as u64;
        if *design != Design::Grid
            || (variants <= MAX_CHECKED && variants * nodes <= MAX_CHECKED_NODES)
        {
            return (1..variants.min(MAX_CHECKED)).collect();
        }
        let of_factor = |position: usize| {
            let levels = design.points(&factors[position..=position]);
            let step = design.points(&factors[position + 1..]);
            (1..levels.min(MAX_CHECKED + 1)).map(move |level| level.saturating_mul(step))
        };
        (0..factors.len()).flat_map(of_factor).collect()
    }

    /// Refuses a scenario that gives the same problem every time.
    fn refuse_copies(&self) -> Result<(), Diagnostics> {
        let Some(problems) = self.study.problems.filter(|problems| *problems > 1) else {
            return Ok(());
        };
        for (path, scenario) in self.study.scenarios.iter().zip(0..) {
            let generated = |number: u64| {
                let task = self.task(0, scenario * problems + number);
                task.map(|task| problem_fingerprint(&task.plan))
            };
            let first = generated(0)?;
            if (1..problems.min(PROBLEMS_COMPARED))
                .all(|other| generated(other).is_ok_and(|other| other == first))
            {
                let message = "nothing in `container` or `request` is random, so all problems \
                               would be the same";
                let hint = "repeat the same problem with --seeds, use `container.generate` or \
                            random attributes, name what else has a seed (`draw` in a study \
                            file, --reseed of `compare`), or compare several scenarios with \
                            --problems 1";
                let refusal = Diagnostic::new(path, None, message, Some(hint.to_owned()));
                return Err(Diagnostics::new(vec![refusal]));
            }
        }
        Ok(())
    }

    fn refusal(&self, field: &str, message: &str, hint: &str) -> Diagnostics {
        let file = self.study.scenarios.first().cloned().unwrap_or_default();
        Diagnostics::new(vec![Diagnostic {
            field: field.to_owned(),
            ..Diagnostic::new(
                &file,
                None,
                message,
                (!hint.is_empty()).then(|| hint.to_owned()),
            )
        }])
    }

    /// Adds to the mistakes of a generated problem which one it is: the scenario itself is valid.
    fn in_problem(&self, found: &Diagnostics, problem: u64) -> Diagnostics {
        let mut all = found.as_slice().to_vec();
        if let (Some(first_seed), [field, ..]) = (self.first_seed, self.study.problem_seeds()) {
            let seed = first_seed.wrapping_add(problem);
            for diagnostic in &mut all {
                diagnostic.message += &format!(" (in problem {problem}, with {field}={seed})");
            }
        }
        Diagnostics::new(all)
    }

    /// A variant on a problem.
    fn task(&self, variant: u64, problem: u64) -> Result<Task, Diagnostics> {
        let study = &self.study;
        let scenario = (problem / study.problems.unwrap_or(1)) as usize;
        let mut varied = study
            .factors
            .iter()
            .map(|factor| factor.field.clone())
            .zip(study.values(variant))
            .collect_vec();
        let contender = varied
            .iter()
            .position(|(field, _)| field == CONTENDER)
            .map(|at| varied.remove(at).1);
        let seed = self
            .first_seed
            .map(|first| first.wrapping_add(problem))
            .or(study.seed);
        if let Some(seed) = seed {
            varied.extend(
                study
                    .problem_seeds()
                    .iter()
                    .map(|field| (field.clone(), seed.to_string())),
            );
        }
        let set = study.set.clone();
        let varied_by = self.varied_by;
        let mut overrides = Overrides {
            set,
            varied,
            varied_by,
            seed,
            ..Overrides::default()
        };
        let contender = contender
            .map(|name| self.contenders(&name))
            .transpose()?
            .and_then(|mut all| all.pop());
        let variant = overrides.variant();
        if let Some(contender) = &contender {
            overrides =
                overrides.for_contender(contender.strategy(&self.strategies), &self.strategies);
        }
        let plan = load_text(
            &self.texts[scenario],
            &study.scenarios[scenario],
            &overrides,
            &self.specs,
        )?;
        let mut plan = Plan { variant, ..plan };
        plan.network.transport = plan.network.transport.or(self.transport);
        for path in &plan.files {
            self.refuse_changed(path)?;
        }
        let mut solver = None;
        if let Some(contender) = contender {
            (plan.bidding, solver) = contender.check(&plan, self.registry)?;
        }
        Ok(Task {
            plan,
            solver,
            fingerprint: OnceLock::new(),
            judge: OnceLock::new(),
        })
    }

    fn contenders(&self, list: &str) -> Result<Vec<Contender>, Diagnostics> {
        Contender::parse_list(list, self.registry).map_err(|error| {
            self.refusal(CONTENDER, &error.to_string(), "see `huddle compare --help`")
        })
    }

    /// Gives each contender a variant of its own. One value can stand for several, as
    /// `contract_net:reach=1..3` does.
    fn list_contenders(&mut self) -> Result<(), Diagnostics> {
        let Some(at) = self
            .study
            .factors
            .iter()
            .position(|it| it.field == CONTENDER)
        else {
            return Ok(());
        };
        let Some(lists) = self.study.factors[at].levels.listed() else {
            return Ok(());
        };
        let contenders = self.contenders(&lists.join(","))?;
        let is_had = |name| {
            contenders.iter().any(|it| {
                it.strategy(&self.strategies)
                    .and_then(|it| it.parameter(name))
                    .is_some()
            })
        };
        let is_unused =
            |field| parameter(field, &self.strategies).is_some_and(|name| !is_had(name));
        if let Some(varied) = self
            .study
            .factors
            .iter()
            .find(|factor| is_unused(&factor.field))
        {
            let message = "none of the strategies that are compared has this parameter";
            return Err(self.refusal(
                &varied.field,
                message,
                "leave it out, or compare a strategy that has it",
            ));
        }
        // Such a setting reaches no run, but must still fit the scenario's own strategy.
        if self.study.set.iter().any(|(field, _)| is_unused(field)) {
            let overrides = Overrides {
                set: self.study.set.clone(),
                ..Overrides::default()
            };
            load_text(
                &self.texts[0],
                &self.study.scenarios[0],
                &overrides,
                &self.specs,
            )?;
        }
        let names = contenders.iter().map(|it| it.name().to_owned()).collect();
        self.study.factors[at].levels = Levels::List(names);
        Ok(())
    }

    /// The plan of a variant on the first problem.
    ///
    /// # Errors
    /// When the scenario is not valid with the values of this variant.
    pub fn plan(&self, variant: u64) -> Result<Plan, Diagnostics> {
        Ok(self.task(variant, 0)?.plan)
    }

    /// Carries out a run; `None` if it was interrupted.
    ///
    /// # Errors
    /// When a scenario is not valid with the values of its variant, or the run cannot be carried
    /// out.
    pub fn run(&self, number: u64, control: &Control) -> Result<Option<Run>, RunError> {
        let index @ RunIndex {
            variant, problem, ..
        } = self.study.index(number);
        let task = self.tasks.get((variant, problem), || {
            let task = self.task(variant, problem);
            task.map(Arc::new)
                .map_err(|found| self.in_problem(&found, problem))
        })?;
        let plan = &task.plan;
        let solver = task.solver.as_ref();
        let too_large = || RunError::SeedTooLarge;
        let seed = plan
            .run
            .seed
            .checked_add(self.study.seed_offset(index))
            .ok_or_else(too_large)?;
        let problem = if self.registry.kind(plan).has_optimum() {
            Some(final_problem(plan, seed)?)
        } else {
            None
        };
        let is_exact =
            solver.is_some_and(|it| it.exact_method == Some(ExactMethod::BranchAndBound));
        let exact = match &problem {
            Some(problem) if self.exact.is_some() || is_exact => {
                Some(self.exact(&task, problem, control))
            }
            _ => None,
        };
        // The search for the optimum may have been cut short, and the run would lack its share.
        if control.is_cancelled() {
            return Ok(None);
        }
        let mut unfinished = None;
        let mut summary = match solver.zip(problem.as_ref()) {
            Some((solver, problem)) => {
                let found = match &exact {
                    Some(exact) if is_exact => exact.clone(),
                    _ => {
                        tracing::info!(name = solver.name, "solver begins");
                        let limits = Limits::NONE.until(control.cancel_flag());
                        timed(|| solver.solve(problem, seed, limits))
                    }
                };
                unfinished = Unfinished::of(solver, problem, &found.0);
                if unfinished.is_none_or(Unfinished::has_result) {
                    let mut summary = solved(problem, &found, seed);
                    if let Some(comparison) = best_known::compare(plan, &summary) {
                        summary[best_known::RATIOS] = json!(comparison.ratio_to_best_known);
                    }
                    summary
                } else {
                    let verdict = found.0.status().name();
                    json!({"seed": seed, "verdict": verdict, "measured": {"wall_seconds": found.1}})
                }
            }
            None => {
                let judge = task
                    .judge
                    .get_or_init(|| Judge::new(plan).until(control.cancel_flag()));
                json!(run_unrecorded(self.registry, plan, seed, judge, control)?)
            }
        };
        if summary["partial"] == true || (solver.is_some() && control.is_cancelled()) {
            return Ok(None);
        }
        let optimum = exact
            .zip(problem.as_ref())
            .and_then(|((exact, _), problem)| OptimumSummary::of(problem, &exact));
        if let Some((optimum, problem)) = optimum.zip(problem) {
            optimum.judge(&problem.request, &mut summary);
        }
        let is_unproven = optimum.is_some_and(|optimum| !optimum.proven);
        let warnings = summary["notices"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Json::as_str)
            .chain(is_unproven.then_some(NOT_PROVEN))
            .chain(unfinished.map(|unfinished| unfinished.warning()));
        // Runs end in any order. To report a warning only for the lowest run number so far keeps
        // the first one in the results the same.
        let new = warnings.filter(|warning| {
            let mut known = self.warnings.lock();
            let first = known.entry(gist(warning)).or_insert(u64::MAX);
            std::mem::replace(first, number.min(*first)) > number
        });
        let warnings = new
            .map(|warning| warning.replace(char::is_control, " "))
            .join("\t");
        // Random faults decide which problem a solver gets.
        let solver_is_random = |solver: &Solver| solver.is_random || !plan.faults.churn.is_empty();
        let is_random = self.study.all_problems() > 1
            || solver.map_or(plan.depends_on_seed(), solver_is_random);
        Ok(Some(Run {
            run: number,
            is_random,
            warnings,
            ..Run::of(&summary, &self.study.metrics, self.study.facets)
        }))
    }

    /// The exact solution of the problem that a run ends with, and the seconds that it took.
    fn exact(&self, task: &Task, problem: &Arc<Instance>, control: &Control) -> (Solved, f64) {
        let key = if Arc::ptr_eq(problem, &task.plan.instance) {
            *task.fingerprint.get_or_init(|| fingerprint(problem))
        } else {
            fingerprint(problem)
        };
        self.solve_exactly(key, problem, control)
    }

    fn solve_exactly(&self, key: u64, problem: &Instance, control: &Control) -> (Solved, f64) {
        let limits = self
            .exact
            .clone()
            .unwrap_or_default()
            .until(control.cancel_flag());
        self.optima.get(key, || {
            tracing::info!(
                nodes = problem.container.len(),
                "search for the optimum begins"
            );
            timed(|| exact::solve(problem, limits))
        })
    }

    /// What is known of the problem if all runs have the same: the optimum, why no stitching is
    /// complete, and, if the solver `exhaustive` takes part, its candidates, of which `shown` are
    /// listed.
    ///
    /// # Errors
    /// When the events leave no node to judge.
    pub fn problem(
        &self,
        conflict: Limits,
        shown: usize,
    ) -> Result<Option<(ProblemSummary, Option<GraphRecord>)>, RuntimeError> {
        let plan = &self.first;
        let has_optimum = self.registry.kind(plan).has_optimum();
        if self.exact.is_none() || !has_optimum || self.study.all_problems() > 1 {
            return Ok(None);
        }
        let first = plan.run.seed;
        let problem = final_problem(plan, plan.run.seed)?;
        let key = fingerprint(&problem);
        let is_same =
            |plan: Plan| final_problem(&plan, first).is_ok_and(|other| fingerprint(&other) == key);
        let varies_fields = self
            .study
            .factors
            .iter()
            .any(|factor| factor.field != CONTENDER);
        if varies_fields
            && !self
                .checked_variants()
                .iter()
                .all(|it| self.plan(*it).is_ok_and(is_same))
        {
            return Ok(None);
        }
        // Events may change the problem in another way for each seed.
        for seed in (first..first.saturating_add(self.study.seeds))
            .skip(1)
            .take_while(|_| !plan.faults.is_empty())
        {
            if fingerprint(&final_problem(plan, seed)?) != key {
                return Ok(None);
            }
        }
        let optimum = OptimumSummary::of(
            &problem,
            &self.solve_exactly(key, &problem, &Control::default()).0,
        );
        let is_short = optimum
            .is_some_and(|optimum| optimum.stitched < problem.request.non_optional().count());
        let conflict = match is_short.then(|| conflict::find(&problem, conflict)) {
            Some(conflict::Feasibility::Conflict(conflict)) => Some(ConflictSummary {
                demands: conflict
                    .demands
                    .iter()
                    .map(|demand| demand.describe(&problem))
                    .collect(),
                minimal: conflict.minimal,
                smallest: conflict.is_smallest(),
                at_least: conflict.at_least,
            }),
            _ => None,
        };
        let lists = self.study.factors.iter().any(Factor::has_exhaustive);
        let candidates = lists.then(|| CandidatesSummary::of(&problem, shown));
        let graph = lists.then(|| GraphRecord::of(&problem)).flatten();
        Ok(Some((
            ProblemSummary {
                optimum,
                conflict,
                candidates,
            },
            graph,
        )))
    }
}

/// The problem with which a run ends. Events may change it, and some changes depend on the seed.
/// Container nodes and links that are lost for good are no part of it. Fails if no node is left.
fn final_problem(plan: &Plan, seed: u64) -> Result<Arc<Instance>, RuntimeError> {
    if plan.faults.is_empty() {
        Ok(plan.instance.undivided())
    } else {
        let run = huddle_problem::run::Run::new(plan, seed)?;
        Ok(run.timeline().final_problem().undivided())
    }
}

/// The last `capacity` results of a slow computation. Whoever asks first computes a result, and
/// others wait for it.
struct Cache<K, V> {
    capacity: usize,
    kept: Mutex<VecDeque<(K, Arc<OnceLock<V>>)>>,
}

impl<K: PartialEq, V: Clone> Cache<K, V> {
    fn get(&self, key: K, compute: impl FnOnce() -> V) -> V {
        let mut kept = self.kept.lock();
        let known = kept
            .iter()
            .find(|(known, _)| *known == key)
            .map(|(_, slot)| Arc::clone(slot));
        let slot = known.unwrap_or_else(|| {
            kept.truncate(self.capacity - 1);
            kept.push_front((key, Arc::default()));
            Arc::clone(&kept[0].1)
        });
        drop(kept);
        slot.get_or_init(compute).clone()
    }
}

/// A number that differs between plans with other problems.
pub fn problem_fingerprint(plan: &Plan) -> u64 {
    let instance = &plan.instance;
    fingerprint(&(
        &instance.container,
        &instance.request,
        &plan.work,
        &plan.sections,
    ))
}

const FIXED_SEEDS: &str = "A seed varies like any other field, so the differences hold for these \
                           values of it only. To learn what holds for all seeds, leave that field \
                           out and use `--seeds` or `--problems`.";

const ALL_RELIABLE: &str = "Some runs have faults, so all use `network.transport: reliable`, also \
                            those without.";

const NOT_PROVEN: &str = "the exact solver reached its limit of time (--exact-limit) or size: where \
                          no optimum is proven, runs have no share of it";

/// How a solver ended that should have proven the optimum, and did not.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unfinished {
    /// `exact` has found a better stitching than that of `greedy`.
    Improved,
    /// `exact` has only the stitching of `greedy`, which is no result of its own.
    Greedy,
    /// `exhaustive` has not begun.
    NotTried,
}

impl Unfinished {
    fn of(solver: &Solver, problem: &Instance, solved: &Solved) -> Option<Self> {
        if !matches!(solved.status(), Status::Bounded(_)) {
            return None;
        }
        match solver.exact_method? {
            ExactMethod::Enumeration => Some(Self::NotTried),
            ExactMethod::BranchAndBound => {
                let greedy = huddle_solver::by_name("greedy")?.solve(problem, 0, Limits::NONE);
                if solved.objective() > greedy.objective() {
                    Some(Self::Improved)
                } else {
                    Some(Self::Greedy)
                }
            }
        }
    }

    fn has_result(self) -> bool {
        self == Self::Improved
    }

    fn warning(self) -> &'static str {
        match self {
            Self::Improved => {
                "where `exact` did not finish, it counts with the best stitching that it had found"
            }
            Self::Greedy => {
                "where `exact` did not finish and found nothing better than `greedy`, it has no \
                 result"
            }
            Self::NotTried => {
                "`exhaustive` did not search, because there are too many stitchings; it has no result"
            }
        }
    }
}

fn timed(solve: impl FnOnce() -> Solved) -> (Solved, f64) {
    let started = Instant::now();
    let solved = solve();
    (solved, started.elapsed().as_secs_f64())
}

/// What a solver found, with the keys of `summary.json`.
fn solved(problem: &Instance, (solved, wall_seconds): &(Solved, f64), seed: u64) -> Json {
    let stitching = solved.stitching();
    let holdings = Holdings::agreed(problem, stitching);
    let mut summary = json!({
        "seed": seed,
        "verdict": solved.status().name(),
        "complete": problem.request.is_complete(stitching),
        "valid": solved.status() != Status::Invalid,
        "stitching": by_name(problem, stitching),
        "held_twice": holdings.held_twice.len(),
        "routes": routes::summary::by_name(problem, &holdings),
        "paths": paths::summary::paths_by_name(problem, stitching),
        "welfare": solved.welfare().to_f64(),
        "measured": {"wall_seconds": wall_seconds},
    });
    if let Json::Object(travel) = json!(routes::summary::travel(problem, &holdings)) {
        for (key, value) in travel {
            summary[key] = value;
        }
    }
    summary
}

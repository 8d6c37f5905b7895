//! A scenario that another program keeps, and runs without a command line. It goes through the same
//! stages as `huddle run`.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use huddle_sim::plan::{Plan, RecordLevel};
use huddle_sim::recorder::{FinishedRun, Recorder};
use huddle_sim::results::experiment::{CONTAINER_SEED, problem_fingerprint};
use huddle_sim::runtime::Poll;
use huddle_sim::scenario::{Overrides, hint, load_text};

use crate::caller::Caller;
use crate::commands::run::{name_of_replay, warn_of_short_schedule};
use crate::exit::{Failure, bail, ensure};
use crate::load::{load, located, replaying};
use crate::options::Strategy;
use crate::own::{Registration, Sources, Strategies};
use crate::pipeline::Pipeline;

/// So many problems are compared to find out whether a scenario has any other.
const PROBLEMS_COMPARED: u64 = 8;

/// A scenario file that has been read.
#[derive(Clone)]
pub struct Scenario {
    file: PathBuf,
    overrides: Overrides,
    strategies: Strategies,
    /// What it says.
    pub plan: Plan,
}

/// In what a run differs from its scenario.
#[derive(Default)]
pub struct Variation {
    /// Strategies and bidders that it can name.
    pub own: Vec<Registration>,
    /// A strategy, as `--strategy` takes it.
    pub strategy: Option<String>,
    /// Fields with other values.
    pub set: Vec<(String, String)>,
    /// Its seed, if its stored text is needed at once. [`Settings::seed`] needs no reading.
    pub seed: Option<u64>,
    /// The number of a problem, as in a study of several.
    pub problem: Option<u64>,
}

/// How a run is done, and recorded.
pub struct Settings {
    /// Its seed, if it is not that of the scenario.
    pub seed: Option<u64>,
    /// The text of a schedule to follow.
    pub schedule: Option<String>,
    /// How much is recorded, if not the default.
    pub level: Option<RecordLevel>,
    /// The folder that receives `SCENARIO/RUN/`.
    pub output: PathBuf,
    /// See [`Recorder::is_deferred`].
    pub is_deferred: bool,
}

impl Scenario {
    /// Reads a scenario with these values in place of its own, by field.
    ///
    /// # Errors
    /// All diagnostics, or what is wrong with a class that it names.
    pub fn read(file: &Path, set: Vec<(String, String)>) -> Result<Self, Failure> {
        let overrides = Overrides {
            set,
            ..Overrides::default()
        };
        Self::read_with(file, overrides, Vec::new(), None)
    }

    fn read_with(
        file: &Path,
        mut overrides: Overrides,
        own: Vec<Registration>,
        strategy: Option<String>,
    ) -> Result<Self, Failure> {
        let values = overrides.set.iter().map(|(_, value)| value);
        let sources = Sources {
            values: values.chain(&strategy).cloned().collect(),
            files: vec![file.to_owned()],
            ..Sources::default()
        };
        let strategies = Strategies::load(own, &sources)?;
        if let Some(text) = strategy {
            let Some(strategy) = Strategy::parse(&text, &strategies)? else {
                let specs = strategies.specs().by_name();
                let hint = hint(&text, specs.iter().map(|spec| &*spec.name));
                bail!(
                    "there is no strategy `{text}`; {}",
                    hint.unwrap_or_default()
                );
            };
            overrides.strategy = Some(strategy.name);
            overrides.strategy_settings = strategy.settings;
        }
        Ok(Self {
            plan: load(file, &overrides, &strategies)?,
            file: file.to_owned(),
            overrides,
            strategies,
        })
    }

    /// Whether solvers can find an optimum for its work.
    pub fn has_optimum(&self) -> bool {
        self.strategies.kind(&self.plan).has_optimum()
    }

    /// The scenario as a run varies it. It is only read again if anything differs, or if it names
    /// classes, whose files may have changed.
    ///
    /// # Errors
    /// As for [`read`](Self::read).
    pub fn varied(&self, variation: Variation) -> Result<Self, Failure> {
        let Variation {
            own,
            strategy,
            set,
            seed,
            problem,
        } = variation;
        let is_same = strategy.is_none() && set.is_empty() && seed.or(problem).is_none();
        if is_same && !self.strategies.has_own {
            return Ok(self.clone());
        }
        let mut overrides = self.overrides.clone();
        overrides.set.extend(set);
        if let Some(problem) = problem {
            let seed = self.plan.run.seed.wrapping_add(problem);
            overrides.seed = Some(seed);
            overrides
                .set
                .push((CONTAINER_SEED.to_owned(), seed.to_string()));
        }
        overrides.seed = seed.or(overrides.seed);
        Self::read_with(&self.file, overrides, own, strategy)
    }

    /// Refuses a scenario that gives the same problem every time.
    ///
    /// # Errors
    /// If it does.
    pub fn refuse_copies(&self) -> Result<(), Failure> {
        let fingerprint = |problem| {
            let varied = self.varied(Variation {
                problem: Some(problem),
                ..Variation::default()
            });
            varied.ok().map(|it| problem_fingerprint(&it.plan))
        };
        let first = fingerprint(0);
        ensure!(
            (1..PROBLEMS_COMPARED).any(|other| fingerprint(other) != first),
            "nothing in `container` or `request` is random, so all problems would be the same; \
             `seed` repeats this one with other latencies and jobs"
        );
        Ok(())
    }

    /// Carries out one run on this thread. `poll` is called often, and may stop the `caller`.
    ///
    /// # Errors
    /// If the scenario cannot be run, a strategy or a bidder fails, or the system refuses a file.
    pub fn run(
        mut self,
        settings: &Settings,
        caller: &Caller,
        poll: Option<Poll>,
    ) -> Result<FinishedRun, Failure> {
        let by_default = || {
            self.strategies
                .kind(&self.plan)
                .default_level(&mut self.plan)
        };
        let level = settings.level.unwrap_or_else(by_default);
        let run = self.resolve(settings)?;
        let mut pipeline = caller.during(|| Pipeline::start(&self.strategies, true))?;
        pipeline.poll(poll);
        let plan = &self.plan;
        pipeline
            .progress
            .begin(format!("{} seed {}", plan.name, run.seed));
        let judge = Arc::new(pipeline.judge(plan));
        let mut recorder = Recorder::new(
            &pipeline.registry,
            &pipeline.control,
            &settings.output,
            level,
        );
        recorder.is_level_default = settings.level.is_none();
        recorder.charts = false;
        recorder.is_deferred = settings.is_deferred;
        recorder.name = settings
            .schedule
            .as_ref()
            .map(|_| name_of_replay("schedule"));
        if run.seed != plan.run.seed {
            // The stored text must give this run. Most runs never need it.
            let overrides = Overrides {
                seed: Some(run.seed),
                ..Overrides::default()
            };
            recorder.stored_plan = Some(Arc::new(move || {
                let specs = self.strategies.specs();
                load_text(&self.plan.source, &self.file, &overrides, &specs)
                    .map_err(io::Error::other)
            }));
        }
        let mut finished = recorder.run(run, &judge)?;
        let summary = finished.summary();
        if settings.schedule.is_some() {
            warn_of_short_schedule(summary);
        }
        Ok(finished)
    }

    fn resolve(&mut self, settings: &Settings) -> Result<huddle_sim::run::Run, Failure> {
        let Self {
            file,
            overrides,
            strategies,
            plan,
        } = self;
        if let Some(text) = &settings.schedule {
            plan.run.seed = settings.seed.unwrap_or(plan.run.seed);
            return replaying(text, "`schedule`", (&*file, plan), overrides, strategies);
        }
        let resolved = strategies.resolve(plan, settings.seed.unwrap_or(plan.run.seed));
        Ok(resolved.map_err(|error| located(&error, file, overrides, strategies))?)
    }
}

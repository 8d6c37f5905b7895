//! The kinds of work: a request, jobs, and a mission. Each owns its table of protocols, and knows how it
//! is run, checked, replayed and explained.
//!
//! ```text
//! plan ──▶ Kind::resolve ──▶ run ──▶ Kind::execute ──▶ engine ──▶ outcome
//! ```
//!
//! Commands ask [`Registry::kind`](crate::Registry::kind), and do not branch on what a plan holds. What
//! a kind reads of a scenario is in [`huddle_scenario::kinds`], since reading comes before all this.

mod explain;
mod jobs;
mod mission;
mod request;

use std::sync::Arc;

use huddle_check::{CheckResult, Settings};
use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Plan, RecordLevel};
use huddle_problem::run::Run;
use huddle_record::Summary;
use huddle_runtime::{Control, RuntimeError, Unsupported};

pub(crate) use self::explain::json_line;
pub use self::explain::{Answers, Question, StoredRun, Unexplained};
pub(crate) use self::jobs::JobsKind;
pub(crate) use self::mission::MissionKind;
pub(crate) use self::request::RequestKind;

/// Runs on larger containers make no events by default: these would take most of the time of the run,
/// and gigabytes.
pub const MAX_NODES_WITH_EVENTS: usize = 20_000;

/// One kind of work. Each method is only called with plans and runs of that kind, and the errors of
/// those named `can_…` give the first reason why not.
pub trait Kind: Send + Sync {
    /// The specs of its protocols, sorted by name.
    fn specs(&self) -> Vec<StrategySpec>;

    /// Whether the run of a summary had this kind of work.
    fn is_in(&self, summary: &Summary) -> bool;

    /// Whether the strategy and the runtime of a plan can do its work.
    fn can_run(&self, plan: &Plan) -> Result<(), Unsupported>;

    /// Derives all that follows from a seed and a plan that [can be run](Self::can_run).
    ///
    /// # Errors
    /// If its faults are impossible.
    fn resolve(&self, plan: &Plan, seed: u64) -> Result<Run, RuntimeError>;

    /// Carries out a run that it has resolved.
    ///
    /// # Errors
    /// If an agent or the observer fails, or another process is lost.
    fn execute(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError>;

    /// Whether several processes can simulate a run together, and keep checkpoints of it.
    fn can_divide(&self) -> Result<(), Unsupported>;

    /// Whether a schedule can take the place of the plan's latencies.
    fn can_replay(&self, plan: &Plan) -> Result<(), Unsupported>;

    /// Whether the model checker can explore a plan with these settings.
    fn can_check(&self, plan: &Plan, settings: &Settings) -> Result<(), Unsupported>;

    /// Explores every interleaving of a plan that [can be checked](Self::can_check).
    ///
    /// # Errors
    /// If its protocol turns out not to support the settings.
    fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, Unsupported>;

    /// Says why a recorded run came out as it did.
    ///
    /// # Errors
    /// If the question does not fit the run, or an answer cannot be shown.
    fn explain(
        &self,
        stored: &StoredRun,
        question: &Question,
        answers: &mut dyn Answers,
    ) -> Result<(), Unexplained>;

    /// The same for a plan that has not been run yet.
    ///
    /// # Errors
    /// Also if only recorded runs can be explained.
    fn explain_scenario(
        &self,
        _plan: &Plan,
        question: &Question,
        _answers: &mut dyn Answers,
    ) -> Result<(), Unexplained> {
        Err(Unexplained::Refused(format!(
            "{} has no workload; run the scenario first, then name the folder of the run",
            question.path.display()
        )))
    }

    /// Whether solvers can do it, so that runs can be compared with an optimum.
    fn has_optimum(&self) -> bool {
        false
    }

    /// What is compared if the user names nothing, as for `--with`.
    /// The largest problem has so many `pairs` of a container node and a request node.
    fn default_contenders(&self, pairs: usize) -> &'static str;

    /// Whether a comparison also records its first two variants, to show them side by side.
    fn is_compared_side_by_side(&self) -> bool {
        false
    }

    /// The level at which a plan is recorded if the user does not choose one. It may add a warning to
    /// the plan.
    fn default_level(&self, plan: &mut Plan) -> RecordLevel {
        if plan.instance.container.len() <= MAX_NODES_WITH_EVENTS {
            return RecordLevel::Events;
        }
        let warning = "events are not recorded, as the container has more than 20,000 nodes; \
                       `--record events` records them";
        plan.warnings.push(warning.to_owned());
        RecordLevel::Metrics
    }
}

/// Runs a plan again for an explanation, which needs no observer.
fn repeat(kind: &dyn Kind, plan: &Plan, seed: u64) -> Result<Outcome, RuntimeError> {
    kind.can_run(plan)?;
    let run = Arc::new(kind.resolve(plan, seed)?);
    kind.execute(&run, None, &Control::default())
}

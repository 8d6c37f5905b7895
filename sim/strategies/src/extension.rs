//! Extensions: sources of jobs that the core does not know.
//!
//! A plan [names](huddle_problem::plan::Work::extensions) those that it needs, as it names its
//! strategy. The registry hands it to the first of them, which makes
//! [clients](huddle_runtime::client) or a list of jobs from its section of the plan, lets the registry
//! place the jobs, and adds a section to the outcome.

use std::sync::Arc;

use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;

use huddle_check::{CheckResult, Settings};
use huddle_problem::run::Run;
use huddle_runtime::{Control, RuntimeError, Unsupported};

use crate::Registry;

/// Runs and checks the plans that name it. See [`Registry::register_extension`].
pub trait Extension: Send + Sync {
    /// Finds out whether it works with the strategy and the runtime of a plan.
    ///
    /// # Errors
    /// The first reason why not, as an [`Unsupported::Custom`].
    fn can_run(&self, plan: &Plan) -> Result<(), Unsupported>;

    /// Runs a plan once.
    ///
    /// # Errors
    /// As [`Registry::run`].
    fn run(
        &self,
        registry: &Registry,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError>;

    /// Finds out whether a plan has anything that the model checker can explore.
    ///
    /// # Errors
    /// The first reason why not.
    fn can_check(&self, plan: &Plan) -> Result<(), Unsupported>;

    /// Explores that.
    ///
    /// # Errors
    /// As [`can_check`](Self::can_check).
    fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, Unsupported>;
}

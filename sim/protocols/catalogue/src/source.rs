//! Sources of jobs that the core does not know, such as frameworks.
//!
//! A source makes [clients](huddle_runtime::client) or a list of jobs from its section of the plan,
//! has the jobs placed, and adds a section to the outcome.

use std::sync::Arc;

use huddle_check::{CheckResult, Settings};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_runtime::client::Client;
use huddle_runtime::jobs::Served;
use huddle_runtime::{Control, RuntimeError, Unsupported};

use crate::Scheduling;

/// Places the jobs that these clients submit, and returns the clients in the same order. Without
/// any, the jobs are those of the run's workload.
pub type PlaceJobs<'a> =
    dyn FnMut(&Arc<Run>, Vec<Box<dyn Client>>) -> Result<Served, RuntimeError> + 'a;

/// Brings the jobs of a run.
pub trait JobSource: Sync {
    /// Finds out whether it works with the runtime of a plan, and with the scheduling of its strategy.
    ///
    /// # Errors
    /// The first reason why not, as an [`Unsupported::Custom`].
    fn can_run(&self, plan: &Plan, scheduling: Scheduling) -> Result<(), Unsupported>;

    /// Carries out a run.
    ///
    /// # Errors
    /// Its own, and those of `place`.
    fn run(
        &self,
        run: &Arc<Run>,
        place: &mut PlaceJobs<'_>,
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

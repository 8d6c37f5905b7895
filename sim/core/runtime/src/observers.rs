//! What follows a run and makes its outcome, whichever driver runs it.

use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Nanos;

use crate::control::Control;
use crate::ending::Ended;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::follow::PausePoint;
use crate::jobs::JobLog;
use crate::tracker::{Decide, ViewTracker};
use crate::traffic::Traffic;

/// The observers that read the reports of nodes. A run has those for which its protocol reports
/// anything.
#[derive(Default)]
pub struct Observers {
    /// The views that nodes hold of a request.
    pub views: Option<ViewTracker>,
    /// What becomes of jobs.
    pub jobs: Option<JobLog>,
}

impl Observers {
    /// Shows the run to its follower, which may hold it here.
    pub fn show(&mut self, place: PausePoint, now: Nanos, traffic: Traffic, control: &Control) {
        if let Some(views) = &self.views {
            control.pass(place, now, views, traffic);
        }
        if let Some(log) = &mut self.jobs {
            log.show(place, now, control);
        }
    }

    /// Whether some view may have changed since the last sample.
    pub fn has_changed_views(&self) -> bool {
        self.views.as_ref().is_some_and(ViewTracker::has_changes)
    }

    /// Whether any job has no place.
    pub fn has_waiting_jobs(&self) -> bool {
        self.jobs.as_ref().is_some_and(JobLog::has_waiting_jobs)
    }

    /// When the patience of the last waiting job ends, if any has one.
    pub fn last_abandonment(&self) -> Option<Nanos> {
        self.jobs.as_ref()?.last_abandonment()
    }

    /// The outcome of the run.
    ///
    /// # Errors
    /// Those of `decide`, which is asked for the last views of a request.
    pub fn finish(
        self,
        ended: Ended,
        environment: &Environment,
        control: &Control,
        decide: Decide<'_>,
    ) -> Result<Outcome, RuntimeError> {
        match (self.views, self.jobs, &environment.world) {
            (Some(views), ..) => views.finish(ended, decide),
            (_, Some(log), _) => Ok(log.finish(ended, environment, control)),
            (.., Some(shared)) => Ok(shared.world.lock().finish(ended)),
            (None, None, None) => unreachable!("every run has views, jobs or a world"),
        }
    }
}

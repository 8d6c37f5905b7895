//! How browsers follow a run of each kind of work while it goes on.

mod jobs;
mod mission;
mod views;

use std::sync::Arc;

use huddle_sim::outcome::Outcome;
use huddle_sim::plan::Work;
use huddle_sim::record::Recording;
use huddle_sim::recorder::SavedRun;
use huddle_sim::run::Run;
use huddle_sim::runtime::follow::Follower;
use serde_json::json;
use tokio::sync::watch;

use super::run_status::RunStatus;

/// What the thread of a run tells its browsers.
pub type Status = watch::Sender<Arc<RunStatus>>;

/// Keeps the status of one run up to date.
pub trait LiveView: Send + Sync {
    /// The script of the page that shows this status.
    fn script(&self) -> &'static str;

    /// Whether the run is computed at once, so that there is nothing to follow before its end.
    fn only_moves(&self) -> bool {
        false
    }

    /// Where a step ends, in words.
    fn step(&self) -> &'static str;

    /// What shows the run at each sample, and can pause it there.
    fn follower(&self, is_paused: bool, status: Status) -> Follower;

    /// Shows how the run has ended, before it is saved.
    fn show_end(&self, outcome: &Outcome, status: &Status);

    /// Shows what its folder has. `id` names that folder in the list of runs.
    fn show_saved(&self, saved: &SavedRun, id: String, status: &Status) {
        update(status, |status| status.save(&saved.summary, json!({}), id));
    }
}

/// The view for a run, which is known as far as it has `begun`.
pub fn view(run: &mut Run, begun: &Recording) -> Box<dyn LiveView> {
    match &run.plan.work {
        Work::Request | Work::Role => Box::new(views::Views::new(run, begun)),
        Work::Mission => Box::new(mission::Mission::new(run)),
        Work::Jobs(work) => Box::new(jobs::Jobs::new(work, begun)),
    }
}

/// Changes a status, and wakes those who follow it.
pub fn update(status: &Status, change: impl FnOnce(&mut RunStatus)) {
    status.send_modify(|status| change(Arc::make_mut(status)));
}

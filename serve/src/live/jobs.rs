//! Follows jobs: where each of them is.

use std::sync::Arc;

use huddle_sim::outcome::Outcome;
use huddle_sim::plan;
use huddle_sim::record::Recording;
use huddle_sim::record::jobs::Stage;
use huddle_sim::runtime::follow::{Follower, JobsSnapshot};

use super::{LiveView, Status, update};
use crate::scene::Scene;

pub struct Jobs {
    stage: Arc<Stage>,
    /// Whether there are no jobs after all, but only the protocol beside them.
    only_moves: bool,
}

impl Jobs {
    pub fn new(work: &plan::Jobs, begun: &Recording) -> Self {
        Self {
            stage: Arc::new(begun.jobs.replay.stage.clone()),
            only_moves: work.side_protocol.is_some() && work.workload.kinds.is_empty(),
        }
    }
}

impl LiveView for Jobs {
    fn script(&self) -> &'static str {
        include_str!("../page/live-jobs.js")
    }

    fn only_moves(&self) -> bool {
        self.only_moves
    }

    fn step(&self) -> &'static str {
        "the next change of a job"
    }

    fn follower(&self, is_paused: bool, status: Status) -> Follower {
        let stage = Arc::clone(&self.stage);
        Follower::of_jobs(is_paused, move |snapshot, is_held| {
            let scene = Scene::new(&stage, snapshot);
            update(&status, |status| status.show(scene, is_held));
        })
    }

    fn show_end(&self, outcome: &Outcome, status: &Status) {
        let shown = Arc::clone(&status.borrow());
        let Some(scene) = &shown.scene else {
            return;
        };
        // Time may have passed since the last change of a job.
        let snapshot = JobsSnapshot {
            at: scene.snapshot.at.max(outcome.ended_at),
            ..scene.snapshot.clone()
        };
        let scene = Scene::new(&self.stage, snapshot);
        update(status, |status| status.show(scene, false));
    }
}

//! The status of a run that browsers follow: its latest state and its history, both of bounded
//! size.
//!
//! A message to a browser has the latest state, and the whole history unless the browser already
//! has it. So a browser that reconnects misses nothing. Times are in microseconds.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_sim::facets::views::chart::headline::Headline;
use huddle_sim::plan::Nanos;
use huddle_sim::record::Summary;
use serde::Serialize;
use serde_json::{Value as Json, json};

use super::run_list;
use super::scene::Scene;

/// The phase of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    #[default]
    Running,

    Paused,
    /// It has ended; its files and charts are being written.
    Recording,
    /// Its folder is complete.
    Recorded,
    /// It could not be run or recorded.
    Failed,
}

/// Everything that a browser is sent about a run.
#[derive(Clone, Debug, Default)]
pub struct RunStatus {
    pub phase: Phase,
    /// Whether someone has stopped it.
    pub is_stopping: bool,
    /// Simulated time per second, in nanoseconds; `None` for as fast as possible.
    pub pace: Option<Nanos>,
    /// The latest state of a run of jobs.
    pub scene: Option<Arc<Scene>>,
    /// The latest state; `None` before the run begins, and for runs of jobs.
    pub now: Option<Now>,
    /// What the page shows of a request or a mission over time.
    history: Option<Arc<Json>>,
    /// The result, and where it is recorded.
    ended: Option<Json>,
    /// Why it failed.
    pub failure: Option<String>,
}

/// The latest state of the run of a request or a mission.
#[derive(Clone, Debug, Serialize)]
pub struct Now {
    /// Simulated time.
    pub at: u64,
    /// The share of live nodes that hold the leading view of their component.
    pub agreement: Option<f64>,
    /// Messages sent.
    pub sent: u64,
}

/// What the page of a request shows once the run is over, as its report does.
#[derive(Debug, Serialize)]
pub struct Ending<'a> {
    pub summary: &'a Summary,
    pub headline: Headline,
    pub final_paths: Json,
    pub unstitched: BTreeMap<String, String>,
}

/// What a browser has received.
#[derive(Debug, Default)]
pub struct Received {
    history: Option<Arc<Json>>,
}

impl RunStatus {
    /// The status of a run that has not begun.
    pub fn new(pace: Option<Nanos>) -> Self {
        Self {
            pace,
            ..Self::default()
        }
    }

    /// Takes over the state of the run of a request or a mission.
    pub fn update(&mut self, now: Now, history: Option<Json>, is_held: bool) {
        self.phase = if is_held {
            Phase::Paused
        } else {
            Phase::Running
        };
        self.now = Some(now);
        if let Some(history) = history {
            self.set_history(history);
        }
    }

    /// Takes over the history of the run. One that has not changed is not sent again.
    pub fn set_history(&mut self, history: Json) {
        if self.history.as_deref() != Some(&history) {
            self.history = Some(Arc::new(history));
        }
    }

    /// Takes over the state of a run of jobs.
    pub fn show(&mut self, scene: Scene, is_held: bool) {
        self.phase = if is_held {
            Phase::Paused
        } else {
            Phase::Running
        };
        self.scene = Some(Arc::new(scene));
    }

    /// The folder of the run is complete; `run` is its id in the list of runs. The `ending` is an object
    /// with what the page of its kind of work shows besides its line.
    pub fn save(&mut self, summary: &Summary, ending: Json, run: String) {
        let mut ended = run_list::describe(summary);
        ended["run"] = run.into();
        for (key, value) in ending.as_object().into_iter().flatten() {
            ended[key] = value.clone();
        }
        self.phase = Phase::Recorded;
        self.ended = Some(ended);
    }

    /// Whether the status is final.
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Recorded | Phase::Failed)
    }

    /// The next message to a browser.
    pub fn message(&self, received: &mut Received) -> String {
        let is_known = |history: &&Arc<Json>| {
            received
                .history
                .as_ref()
                .is_some_and(|known| Arc::ptr_eq(known, history))
        };
        let history = self.history.as_ref().filter(|history| !is_known(history));
        let message = json!({
            "phase": self.phase,
            "is_stopping": self.is_stopping,
            // As text, because numbers in a script are not exact enough.
            "pace": self.pace.map(|pace| pace.to_string()),
            "scene": self.scene.as_deref().map(Scene::to_json),
            "now": self.now,
            "history": history.map(Arc::as_ref),
            "ended": self.ended,
            "failure": self.failure,
        });
        received.history.clone_from(&self.history);
        message.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_gets_each_history_once_and_one_that_connects_late_gets_the_latest() {
        let history = |status: &RunStatus, received: &mut Received| {
            let message: Json = serde_json::from_str(&status.message(received)).unwrap();
            message["history"].clone()
        };
        let mut status = RunStatus::default();
        let mut received = Received::default();
        for (state, sent) in [(1, json!(1)), (1, Json::Null), (2, json!(2))] {
            status.set_history(json!(state));
            assert_eq!(history(&status, &mut received), sent);
            assert_eq!(history(&status, &mut Received::default()), json!(state));
        }
    }
}

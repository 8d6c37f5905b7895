//! The status of a run that browsers follow: its latest state and a thinned history, both of
//! bounded size.
//!
//! A message to a browser has the latest state, and the part of the history that the browser lacks.
//! The first message on a connection contains everything, so a browser that reconnects misses
//! nothing. Times are in microseconds.

use std::sync::Arc;

use huddle_sim::model::{ContainerId, Instance};
use huddle_sim::outcome::{Outcome, RequestOutcome};
use huddle_sim::plan::Nanos;
use huddle_sim::record::{PlacedSummary, Summary};
use huddle_sim::runtime::follow::{Reassignments, Snapshot};
use serde::Serialize;
use serde_json::{Value as Json, json};

use super::scene::Scene;
use super::{micros, run_list};

/// Maximum number of request nodes whose holders are shown.
const MAX_REQUESTS: usize = 500;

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
    /// The thinned time series so far.
    trail: Vec<Point>,
    /// Grows when earlier points of the trail change, so that all have to be sent again.
    trail_version: u32,
    /// The latest ones; `reassignments_total` counts all.
    reassignments: Vec<Reassignment>,
    reassignments_total: u64,
    /// The result, and where it is recorded.
    ended: Option<Json>,
    /// Why it failed.
    pub failure: Option<String>,
}

/// A sample of the time series of a request.
#[derive(Clone, Debug, Default, Serialize)]
struct Point {
    at: u64,
    agreement: f64,
    welfare: f64,
    messages: u64,
    in_flight: u64,
    stitched: usize,
}

/// A request node, given by its index, passes to another holder or to none.
#[derive(Clone, Debug, Default, Serialize)]
struct Reassignment {
    at: u64,
    request: usize,
    from: Option<String>,
    to: Option<String>,
}

/// The latest state of the run of a request.
#[derive(Clone, Debug, Serialize)]
pub struct Now {
    /// Simulated time.
    pub at: u64,
    /// The share of live nodes with the most common view of their component.
    pub agreement: f64,
    welfare: f64,
    stitched: usize,
    /// The holder of each request node.
    holders: Vec<Option<String>>,
    /// Messages sent.
    pub sent: u64,
    in_flight: u64,
}

/// What a browser has received, so that the next message only has the difference.
#[derive(Debug, Default)]
pub struct Received {
    /// `None` before the first message.
    trail_version: Option<u32>,
    points: usize,
    reassignments: u64,
}

impl RunStatus {
    /// The status of a run that has not begun.
    pub fn new(pace: Option<Nanos>) -> Self {
        Self {
            pace,
            ..Self::default()
        }
    }

    /// Takes over the state of a run in progress.
    pub fn update(
        &mut self,
        Snapshot {
            glimpse,
            is_held,
            hands,
            trail,
        }: &Snapshot<'_>,
        problem: &Instance,
    ) {
        self.phase = if *is_held {
            Phase::Paused
        } else {
            Phase::Running
        };
        let points = trail.points().iter();
        let points = points.map(|it| Point {
            at: micros(it.at),
            agreement: it.agreement,
            welfare: it.welfare.to_f64(),
            messages: it.sent,
            in_flight: it.in_flight,
            stitched: it.stitched,
        });
        self.trail = points.collect();
        self.trail_version = trail.thinned();
        self.reassign(hands, problem);
        self.now = Some(Now {
            at: micros(glimpse.at),
            agreement: glimpse.agreement(),
            welfare: glimpse.welfare.to_f64(),
            stitched: glimpse.stitched,
            holders: holders(problem, &glimpse.holders),
            sent: glimpse.traffic.sent,
            in_flight: glimpse.traffic.in_flight(),
        });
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

    /// The run has ended: from now on, agreement is measured against the final stitching.
    pub fn finish(
        &mut self,
        outcome: &Outcome,
        request: &RequestOutcome,
        reassignments: &Reassignments,
    ) {
        self.reassign(reassignments, &request.problem);
        let points = request.time_series.samples.iter();
        let points = points.map(|it| Point {
            at: micros(it.at),
            agreement: it.agreement,
            welfare: it.welfare.to_f64(),
            messages: it.messages,
            in_flight: it.in_flight,
            stitched: it.stitched,
        });
        self.trail = points.collect();
        self.trail_version += 1;
        let last = request.time_series.samples.last();
        let best = request.headline_component();
        let in_flight = last
            .filter(|_| request.quiescent_at.is_none())
            .map_or(0, |last| last.in_flight);
        self.now = Some(Now {
            at: micros(outcome.ended_at),
            agreement: request.agreement,
            welfare: best.map_or(0.0, |best| best.welfare.to_f64()),
            stitched: best.map_or(0, |best| best.stitching.stitched()),
            holders: holders(
                &request.problem,
                best.map_or(&[], |best| best.stitching.entries()),
            ),
            sent: outcome.messages,
            in_flight,
        });
    }

    fn reassign(&mut self, all: &Reassignments, problem: &Instance) {
        let name = |node| name(problem, node);
        let last = all.last().map(|it| Reassignment {
            at: micros(it.at),
            request: it.request.index(),
            from: name(it.from),
            to: name(it.to),
        });
        self.reassignments = last.collect();
        self.reassignments_total = all.total();
    }

    /// The folder of the run is complete; `run` is its id in the list of runs.
    pub fn save(&mut self, summary: &Summary, run: String) {
        let mut ended = run_list::describe(summary);
        ended["run"] = run.into();
        ended["converged_at"] = match &summary.placed {
            PlacedSummary::Request(request) => request
                .converged_at_ms
                .map(|at| (at * 1e3).round() as u64)
                .into(),
            PlacedSummary::Jobs(_) => Json::Null,
        };
        self.phase = Phase::Recorded;
        self.ended = Some(ended);
    }

    /// Whether the status is final.
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Recorded | Phase::Failed)
    }

    /// The next message to a browser.
    pub fn message(&self, received: &mut Received) -> String {
        let Self {
            trail,
            reassignments: last,
            reassignments_total: total,
            ..
        } = self;
        let trail_version = Some(self.trail_version);
        // After thinning, the points that the browser has are obsolete.
        let from = if received.trail_version == trail_version {
            received.points.min(trail.len())
        } else {
            0
        };
        let new = total
            .saturating_sub(received.reassignments)
            .min(last.len() as u64) as usize;
        let message = json!({
            "phase": self.phase,
            "is_stopping": self.is_stopping,
            // As text, because numbers in a script are not exact enough.
            "pace": self.pace.map(|pace| pace.to_string()),
            "scene": self.scene.as_deref().map(Scene::to_json),
            "now": self.now,
            "trail": {"from": from, "points": trail[from..]},
            "reassignments": {"total": total, "last": last[last.len() - new..]},
            "ended": self.ended,
            "failure": self.failure,
        });
        *received = Received {
            trail_version,
            points: trail.len(),
            reassignments: *total,
        };
        message.to_string()
    }
}

fn holders(problem: &Instance, nodes: &[Option<ContainerId>]) -> Vec<Option<String>> {
    nodes
        .iter()
        .take(MAX_REQUESTS)
        .map(|node| name(problem, *node))
        .collect()
}

fn name(problem: &Instance, node: Option<ContainerId>) -> Option<String> {
    node.map(|node| problem.container.name(node).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(version: u32, points: u64, total: u64, kept: u64) -> RunStatus {
        RunStatus {
            trail_version: version,
            trail: (0..points)
                .map(|at| Point {
                    at,
                    ..Point::default()
                })
                .collect(),
            reassignments_total: total,
            reassignments: (total - kept..total)
                .map(|at| Reassignment {
                    at,
                    ..Reassignment::default()
                })
                .collect(),
            ..RunStatus::default()
        }
    }

    /// Applies a message as the page does.
    fn apply(message: &str, points: &mut Vec<Json>, changes: &mut Vec<Json>) {
        let message: Json = serde_json::from_str(message).unwrap();
        points.truncate(message["trail"]["from"].as_u64().unwrap() as usize);
        points.extend(
            message["trail"]["points"]
                .as_array()
                .unwrap()
                .iter()
                .cloned(),
        );
        changes.extend(
            message["reassignments"]["last"]
                .as_array()
                .unwrap()
                .iter()
                .cloned(),
        );
    }

    #[test]
    fn a_browser_that_skipped_states_and_one_that_connects_late_have_the_same_data() {
        let mut received = Received::default();
        let mut points = Vec::new();
        let mut changes = Vec::new();
        for state in [
            status(0, 3, 2, 2),
            status(0, 3, 2, 2),
            status(0, 9, 50, 20),
            status(1, 5, 51, 20),
        ] {
            apply(&state.message(&mut received), &mut points, &mut changes);
            let mut late_points = Vec::new();
            let mut late_changes = Vec::new();
            apply(
                &state.message(&mut Received::default()),
                &mut late_points,
                &mut late_changes,
            );
            assert_eq!(points, late_points);
            assert!(changes.ends_with(&late_changes), "{changes:?}");
        }
        assert_eq!(
            changes.len(),
            2 + 20 + 1,
            "20 of the 48 new changes were kept"
        );
    }
}

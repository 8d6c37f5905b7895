//! What the summary of a run takes from the schedule that it has replayed.

use huddle_problem::run::Run;
use huddle_record::{Change, Disruption};
use huddle_runtime::schedule::{Replay, StepKind};

/// When nodes crash and restart in the replay of a schedule, which takes one step per millisecond.
pub fn disruptions(run: &Run) -> Vec<Disruption> {
    let Some(schedule) = run.sections.get::<Replay>() else {
        return Vec::new();
    };
    let changes = schedule.steps.iter().zip(0..).filter_map(|(step, at)| {
        let what = match step.kind {
            StepKind::Crash => Change::Crashes,
            StepKind::Restart => Change::Starts,
            _ => return None,
        };
        let node = Some(run.plan.instance.container.name(step.node).to_owned());
        Some(Disruption {
            at_ms: f64::from(at),
            what,
            node,
            links: 0,
            partition: None,
            until_ms: None,
            recovery_ms: None,
            invalid_after_ms: None,
        })
    });
    changes.collect()
}

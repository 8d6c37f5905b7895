//! Why jobs of a run that nodes reported have no place at its end.

use std::sync::Arc;

use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Nodes, Refusal};
use huddle_problem::workload::{Scorer, Workload};

use crate::faults::{FaultTimeline, NodeStep, Step};

/// For each kind with jobs that have no place, what is wrong with all nodes.
pub fn refusals(
    workload: &Arc<Workload>,
    instance: &Arc<Instance>,
    schedule: Option<&FaultTimeline>,
    outcome: &JobsOutcome,
    is_complete: bool,
) -> Vec<Option<Refusal>> {
    let mut has_no_place = vec![false; workload.kinds.len()];
    let (mut waits, mut found_no_room) = (has_no_place.clone(), has_no_place.clone());
    for JobRecord { job, state, .. } in &outcome.jobs {
        has_no_place[job.kind as usize] |= !matches!(state, JobState::Running | JobState::Finished);
        waits[job.kind as usize] |= *state == JobState::Waiting;
        found_no_room[job.kind as usize] |= matches!(state, JobState::NoRoom | JobState::TooLarge);
    }
    if !has_no_place.contains(&true) {
        return Vec::new();
    }
    let at = outcome.quiet_at();
    let before = &instance.container;
    let instance = schedule.map_or(instance, |schedule| schedule.problem(at));
    let scorer = Scorer::new(workload, instance, 0);
    let mut tallies = scorer.affinities().tallies();
    for record in outcome.jobs.iter().filter(|record| record.state == JobState::Running) {
        if let [place] = &record.places[..] {
            scorer.affinities().count(&mut tallies, record.job.kind as usize, place.node, true);
        }
    }
    let nodes = Nodes {
        container: &instance.container,
        before,
        rooms: &outcome.rooms,
        is_up: &|node: ContainerId| schedule.is_none_or(|schedule| !schedule.is_down(node, at)),
    };
    let returns = |step: &NodeStep| step.at <= at && matches!(step.step, Step::Up { .. });
    let has_gained_room = outcome.jobs.iter().any(|record| record.state == JobState::Finished)
        || schedule.is_some_and(|schedule| schedule.steps().iter().any(returns));
    let total = |resource| workload.total(resource, before).max(workload.total(resource, nodes.container));
    let totals: Vec<u64> = (0..workload.resources.len()).map(total).collect();
    let refusal = |(kind, has_no_place): (usize, bool)| {
        let refusal = has_no_place.then(|| Refusal::new(workload, &scorer, kind, &nodes, &tallies[kind]))?;
        // Nobody has looked for a place since these jobs were lost or given up, so room at the end says nothing against the search.
        let is_late = !waits[kind] && (has_gained_room || !found_no_room[kind]);
        let is_too_large =
            (0..workload.resources.len()).any(|it| workload.kinds[kind].total(it) > totals[it]);
        Some(if is_too_large {
            refusal.with_open_nodes("with room for a task, but all nodes together are too small")
        } else if is_late || !is_complete {
            refusal.with_open_nodes(Refusal::ROOM_AT_THE_END)
        } else {
            refusal
        })
    };
    has_no_place.into_iter().enumerate().map(refusal).collect()
}

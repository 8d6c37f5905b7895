//! Which nodes `kubectl drain` cannot empty.

use std::collections::BTreeMap;

use huddle_problem::model::ContainerId;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};

use super::Cluster;
use crate::directory::{Doubt, NO_CONTROLLER};

/// Why a node has to stay.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Blocker {
    /// The eviction of one of its pods is refused, or would end that pod for good.
    Undrainable(String),
    /// A rule that is not simulated decides whether one of its pods can run elsewhere.
    Doubtful(String),
}

/// The nodes that have to stay, each with the first reason. `before` is a run without any change.
pub(super) fn blockers(cluster: &Cluster, before: &JobsOutcome) -> BTreeMap<ContainerId, Blocker> {
    let running = before
        .jobs
        .iter()
        .zip(cluster.positions(before))
        .filter(|(record, _)| record.state == JobState::Running)
        .map(|(record, position)| {
            let owner = cluster.owner(record.job.kind as usize);
            (record, owner, !owner.not_ready.contains(&position))
        });
    let mut healthy = BTreeMap::<&String, u64>::new();
    for (_, owner, is_ready) in running.clone() {
        for name in owner.budgets.keys() {
            *healthy.entry(name).or_default() += u64::from(is_ready);
        }
    }
    let mut blockers = BTreeMap::new();
    for (record, owner, is_ready) in running {
        let exhausted = owner.budgets.iter().find(|(name, budget)| {
            let healthy = healthy[name];
            if is_ready {
                budget.blocks_evictions || healthy <= budget.min_available
            } else {
                // Evicting an unhealthy pod takes nothing from the budget, which only has to hold.
                budget.keeps_unhealthy
                    && (budget.blocks_evictions || healthy < budget.min_available)
            }
        });
        let mut caveats = owner.caveats.iter();
        let doubt = caveats.find(|it| matches!(it.doubt, Some(Doubt::IfPlaced | Doubt::IfMoved)));
        let blocker = if let Some((name, _)) = exhausted {
            Blocker::Undrainable(format!(
                "the disruption budget of {name} allows no eviction"
            ))
        } else if owner.is_bare() {
            Blocker::Undrainable(format!("{owner}: {NO_CONTROLLER}"))
        } else if let Some(caveat) = doubt {
            Blocker::Doubtful(caveat.text.clone())
        } else {
            continue;
        };
        for place in &record.places {
            let known = blockers
                .entry(place.node)
                .or_insert_with(|| blocker.clone());
            if blocker < *known {
                known.clone_from(&blocker);
            }
        }
    }
    blockers
}

//! The orders in which the pods of lost nodes come back.
//!
//! The scheduler's queue sorts by priority, but it only has the pods that exist. Controllers
//! recreate lost pods one by one, and the scheduler is usually faster than they are. So a pod of a
//! low priority often gets its node before one of a high priority is even created.
//!
//! | order | pods come back |
//! |---|---|
//! | 0 | all at once, so that the queue sorts them by priority |
//! | 1 | by namespace and name, as `kubectl drain` evicts them |
//! | 2 | smallest first, which fragments free capacity most |
//! | 3 | lowest priority first |
//! | others | at random |

use std::sync::Arc;

use huddle_problem::plan::{MILLISECOND, Nanos};
use huddle_problem::random::{Purpose, draw};
use huddle_problem::workload::{Job, Workload};
use itertools::Itertools;

use super::Cluster;

/// For each job, how long after the loss of its node it is recreated; `None` for never.
pub(super) fn restart_delays(cluster: &Cluster, jobs: &[Job], order: u64) -> Arc<[Option<Nanos>]> {
    let workload = cluster.workload();
    let kind_of = |job: usize| jobs[job].kind as usize;
    let mut sequence = (0..jobs.len()).collect_vec();
    sequence.sort_by_cached_key(|job| draw(order, Purpose::JobOrder, *job as u64, 1));
    match order {
        1 => {
            let positions = positions(jobs.iter(), workload);
            sequence.sort_by_cached_key(|job| {
                let owner = cluster.owner(kind_of(*job));
                (
                    &owner.namespace,
                    owner.pods.get(positions[*job]).unwrap_or(&owner.name),
                )
            });
        }
        2 => {
            let shares = dominant_shares(cluster);
            sequence
                .sort_by(|one, other| shares[kind_of(*one)].total_cmp(&shares[kind_of(*other)]));
        }
        3 => sequence.sort_by_key(|job| workload.kinds[kind_of(*job)].priority),
        _ => {}
    }
    let interval = if order == 0 { 0 } else { MILLISECOND };
    let mut delays = vec![None; jobs.len()];
    for (turn, job) in (1..).zip(sequence) {
        delays[job] = (!cluster.owner(kind_of(job)).is_bare()).then_some(turn * interval);
    }
    delays.into()
}

/// For each kind, the largest share that one of its jobs needs of any resource of the cluster.
fn dominant_shares(cluster: &Cluster) -> Vec<f64> {
    let workload = cluster.workload();
    let totals = (0..workload.resources.len())
        .map(|resource| workload.total(resource, cluster.container()).max(1) as f64)
        .collect_vec();
    let shares = workload.kinds.iter().map(|kind| {
        let shares = totals
            .iter()
            .enumerate()
            .map(|(resource, total)| kind.total(resource) as f64 / total);
        shares.fold(0.0, f64::max)
    });
    shares.collect()
}

/// For each job, its position among those of its kind.
pub(super) fn positions<'j>(
    jobs: impl Iterator<Item = &'j Job>,
    workload: &Workload,
) -> Vec<usize> {
    let mut seen = vec![0; workload.kinds.len()];
    let mut positions = Vec::new();
    for job in jobs {
        positions.push(seen[job.kind as usize]);
        seen[job.kind as usize] += 1;
    }
    positions
}

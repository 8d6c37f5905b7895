//! Jobs that run already when a run starts.

use super::{FreeCapacity, Job, Place, Scorer, Workload};
use crate::model::order::OrderSlice;
use crate::model::{Container, ContainerId};

/// The jobs that run when the run starts, by position, and where: the first ones of each kind, on
/// the nodes that the kind names. No condition keeps them from there, since they started under
/// other circumstances. A job for which its node has no capacity is placed like any other.
pub fn initial_placements(
    workload: &Workload,
    jobs: &[Job],
    container: &Container,
    scorer: &Scorer,
) -> impl Iterator<Item = (u32, Place)> {
    let mut nodes: Vec<&[ContainerId]> = workload
        .kinds
        .iter()
        .map(|kind| &kind.running[..])
        .collect();
    let mut free_capacities: Vec<Option<FreeCapacity>> = vec![None; container.len()];
    let mut at_start: Vec<_> = jobs
        .iter()
        .enumerate()
        .take_while(|(_, job)| job.arrives == 0)
        .collect();
    // Which units jobs share must not depend on their order.
    at_start.order_by_key(|(number, job)| (job.kind, *number));
    let mut settled = Vec::new();
    for (job, Job { kind, .. }) in at_start {
        let kind = *kind as usize;
        let Some((node, others)) = nodes[kind].split_first() else {
            continue;
        };
        nodes[kind] = others;
        let capacity = free_capacities[node.index()]
            .get_or_insert_with(|| workload.capacity(container, *node));
        if capacity.fits(&workload.kinds[kind].demands[0]) {
            let held = scorer.take(kind, 0, *node, capacity);
            settled.push((job as u32, Place { node: *node, held }));
        }
    }
    settled.order_by_key(|(job, _)| *job);
    settled.into_iter()
}

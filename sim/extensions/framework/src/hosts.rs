//! Which hosts really work while nodes and links fail. Frameworks learn of a loss only after a
//! lease or two.

use std::sync::Arc;

use crate::framework::Framework;
use fixedbitset::FixedBitSet;
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::FreeCapacity;
use parking_lot::Mutex;
use rustc_hash::FxHashMap;

use huddle_problem::faults::{FaultTimeline, NodeStep, Step};

/// Which hosts of one framework work, and when.
pub struct WorkingHosts {
    /// Where the framework runs.
    entry: ContainerId,
    faults: Arc<FaultTimeline>,
    instance: Arc<Instance>,
    /// When each phase begins. Nothing fails or returns within a phase.
    phases: Vec<Nanos>,
    /// What events do to the capacity of each node.
    changes: FxHashMap<ContainerId, Vec<(Nanos, Change)>>,
    /// The phase that was looked at last. Without it, every job would search the whole container.
    latest: Mutex<Option<Phase>>,
}

struct Phase {
    from: Nanos,
    reached: FixedBitSet,
}

/// What an event does to the hosts on its node.
#[derive(Clone, Copy)]
enum Change {
    AllStay,
    SomeMayGo,
    AllGo,
}

impl WorkingHosts {
    pub fn new(
        framework: &Framework,
        instance: &Arc<Instance>,
        faults: &Arc<FaultTimeline>,
    ) -> Self {
        let times = faults
            .steps()
            .iter()
            .map(|step| step.at)
            .chain(faults.link_changes().into_keys());
        let mut phases: Vec<Nanos> = times.chain([0]).ordered().collect();
        phases.dedup();
        let resources = &framework.workload.resources;
        let mut changes = FxHashMap::<_, Vec<_>>::default();
        let mut free_capacities = FxHashMap::default();
        for &NodeStep { at, node, step, .. } in faults.steps() {
            let Step::ProblemChanged(problem) = step else {
                continue;
            };
            let free = FreeCapacity::of(
                resources,
                faults.problems()[problem as usize]
                    .container
                    .attributes_of(node),
            );
            let before = free_capacities
                .insert(node, free.clone())
                .unwrap_or_else(|| {
                    FreeCapacity::of(resources, instance.container.attributes_of(node))
                });
            let mut needed = (0..resources.len()).filter(|resource| framework.host[*resource] > 0);
            let has_less = needed.any(|resource| free.amount(resource) < before.amount(resource));
            let change = match (free.fits(&framework.host), has_less) {
                (false, _) => Change::AllGo,
                (true, true) => Change::SomeMayGo,
                (true, false) => Change::AllStay,
            };
            changes.entry(node).or_default().push((at, change));
        }
        let faults = Arc::clone(faults);
        let instance = Arc::clone(instance);
        Self {
            entry: framework.entry,
            faults,
            instance,
            phases,
            changes,
            latest: Mutex::default(),
        }
    }

    /// Whether a job cannot have run on a host from `started` to `ends`: the node has been down or
    /// without capacity for it since the host was `granted`, or was cut off all the time. If the
    /// node has shrunk and been cut off ever since, nobody knows which of its hosts are left.
    pub fn is_silent(&self, node: ContainerId, [granted, started, ends]: [Nanos; 3]) -> bool {
        let phase = |at| self.phases.partition_point(|from| *from <= at) - 1;
        let is_cut_off_from = |from| {
            (phase(from)..=phase(ends))
                .rev()
                .all(|phase| !self.reaches(phase, node))
        };
        let changes = self.changes.get(&node).map_or(&[][..], Vec::as_slice);
        // The last change before the grant counts too: it may have come while the grant was in
        // flight.
        let [first, end] =
            [granted, ends].map(|until| changes.partition_point(|(at, _)| *at <= until));
        let is_gone =
            changes[first.saturating_sub(1)..end]
                .iter()
                .any(|(at, change)| match change {
                    Change::AllStay => false,
                    Change::SomeMayGo => is_cut_off_from(*at),
                    Change::AllGo => true,
                });
        is_gone || self.faults.is_down_during(node, granted, ends) || is_cut_off_from(started)
    }

    /// Whether the framework's entry reaches a node in the phase at this position.
    fn reaches(&self, position: usize, node: ContainerId) -> bool {
        let from = self.phases[position];
        let container = &self.instance.container;
        let mut latest = self.latest.lock();
        latest.take_if(|phase| phase.from != from);
        let phase = latest.get_or_insert_with(|| {
            let is_open = |link| self.faults.carries(container, link, from);
            let reached = container
                .by_hops(self.entry, is_open)
                .map(|(node, _)| node.index());
            Phase {
                from,
                reached: reached.collect(),
            }
        });
        phase.reached.contains(node.index())
    }
}

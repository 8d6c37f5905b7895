//! Which hosts really work while nodes and links fail. Frameworks learn of a loss only after a lease or two.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_problem::framework::Framework;
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::order::Ordered;
use huddle_problem::plan::Nanos;
use parking_lot::Mutex;
use rustc_hash::FxHashMap;

use super::hosts_on;
use crate::faults::{FaultTimeline, NodeStep, Step};

/// Which hosts of one framework work, and when.
pub struct WorkingHosts {
    framework: Framework,
    faults: Arc<FaultTimeline>,
    instance: Arc<Instance>,
    /// When each phase begins. Nothing fails or returns within a phase.
    phases: Vec<Nanos>,
    /// When events change a node, each time with the number of hosts that fit there from then on.
    changes: FxHashMap<ContainerId, Vec<(Nanos, u32)>>,
    /// The phase that was looked at last. Without it, every job would search the whole container.
    latest: Mutex<Option<Phase>>,
}

struct Phase {
    from: Nanos,
    reached: FixedBitSet,
}

impl WorkingHosts {
    pub fn new(framework: &Framework, instance: &Arc<Instance>, faults: &Arc<FaultTimeline>) -> Self {
        let times = faults.steps().iter().map(|step| step.at).chain(faults.link_changes().into_keys());
        let mut phases: Vec<Nanos> = times.chain([0]).ordered().collect();
        phases.dedup();
        let mut changes = FxHashMap::<_, Vec<_>>::default();
        for &NodeStep { at, node, step, .. } in faults.steps() {
            if let Step::ProblemChanged(problem) = step {
                let hosts = hosts_on(framework, &faults.problems()[problem as usize].container, node);
                changes.entry(node).or_default().push((at, hosts));
            }
        }
        let (faults, instance) = (Arc::clone(faults), Arc::clone(instance));
        Self { framework: framework.clone(), faults, instance, phases, changes, latest: Mutex::default() }
    }

    /// Whether a job cannot have run on a host from `started` to `ends`: the node has been down since the host was `granted`, has been too
    /// small for all hosts that the framework has there, or was cut off all the time. `held` counts those that were granted up to a time.
    pub fn is_silent(
        &self,
        node: ContainerId,
        [granted, started, ends]: [Nanos; 3],
        held: impl Fn(Nanos) -> usize,
    ) -> bool {
        let changes = self.changes.get(&node).map_or(&[][..], Vec::as_slice);
        // The last change before the grant counts too: it may have come while the grant was on its way.
        let [first, end] = [granted, ends].map(|until| changes.partition_point(|(at, _)| *at <= until));
        let is_too_small = |(at, most): &(Nanos, u32)| held(granted.max(*at)) > *most as usize;
        let phase = |at| self.phases.partition_point(|from| *from <= at) - 1;
        self.faults.is_down_during(node, granted, ends)
            || changes[first.saturating_sub(1)..end].iter().any(is_too_small)
            || (phase(started)..=phase(ends)).rev().all(|phase| !self.reaches(phase, node))
    }

    /// Whether the framework's entry reaches a node in the phase at this position.
    fn reaches(&self, position: usize, node: ContainerId) -> bool {
        let (from, container, mut latest) =
            (self.phases[position], &self.instance.container, self.latest.lock());
        latest.take_if(|phase| phase.from != from);
        let phase = latest.get_or_insert_with(|| {
            let is_open = |link| {
                !self.faults.is_cut(container, link, from, from)
                    && !self.faults.is_down(container.target(link), from)
            };
            let reached = container.by_hops(self.framework.entry, is_open).map(|(node, _)| node.index());
            Phase { from, reached: reached.collect() }
        });
        phase.reached.contains(node.index())
    }
}

//! Which hosts really work while nodes and links fail. Frameworks learn of a loss only after a lease or two.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_problem::framework::Framework;
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::order::Ordered;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Room;
use parking_lot::Mutex;

use crate::faults::FaultTimeline;

/// Which hosts of one framework work, and when.
pub struct WorkingHosts {
    framework: Framework,
    faults: Arc<FaultTimeline>,
    instance: Arc<Instance>,
    /// When each phase begins. Nothing fails or returns within a phase.
    phases: Vec<Nanos>,
    /// The phase that was looked at last. Without it, every job would search the whole container.
    latest: Mutex<Option<Phase>>,
}

struct Phase {
    from: Nanos,
    reached: FixedBitSet,
    problem: Arc<Instance>,
}

impl WorkingHosts {
    pub fn new(framework: &Framework, instance: &Arc<Instance>, faults: &Arc<FaultTimeline>) -> Self {
        let changes = faults.steps().iter().map(|step| step.at).chain(faults.link_changes().into_keys());
        let mut phases: Vec<Nanos> = changes.chain([0]).ordered().collect();
        phases.dedup();
        let (faults, instance) = (Arc::clone(faults), Arc::clone(instance));
        Self { framework: framework.clone(), faults, instance, phases, latest: Mutex::default() }
    }

    /// Whether a job cannot have run on a host from `started` to `ends`: the node has been down since the host was `granted`, has no room for
    /// it any more, or was cut off all the time.
    pub fn is_silent(&self, node: ContainerId, [granted, started, ends]: [Nanos; 3]) -> bool {
        let Framework { host, workload, .. } = &self.framework;
        let [first, last] = [started, ends].map(|at| self.phases.partition_point(|from| *from <= at) - 1);
        let is_drained =
            |phase: &Phase| !Room::of(&workload.resources, &phase.problem.container, node).fits(host);
        let is_cut_off = |phase: &Phase| !phase.reached.contains(node.index());
        self.faults.is_down_during(node, granted, ends)
            || self.holds_in(last, is_drained)
            || (first..=last).rev().all(|phase| self.holds_in(phase, is_cut_off))
    }

    /// Whether something is true of the phase at this position.
    fn holds_in(&self, position: usize, holds: impl Fn(&Phase) -> bool) -> bool {
        let (from, container, mut latest) =
            (self.phases[position], &self.instance.container, self.latest.lock());
        latest.take_if(|phase| phase.from != from);
        holds(latest.get_or_insert_with(|| {
            let is_open = |link| {
                !self.faults.is_cut(container, link, from, from)
                    && !self.faults.is_down(container.target(link), from)
            };
            let reached = container.by_hops(self.framework.entry, is_open).map(|(node, _)| node.index());
            Phase { from, reached: reached.collect(), problem: Arc::clone(self.faults.problem(from)) }
        }))
    }
}

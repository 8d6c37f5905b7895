//! Everything about a run that is fixed before it begins, apart from the strategy.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_problem::model::{Attributes, Container, ContainerId, Local};
use huddle_problem::plan::{Nanos, Plan, Start, Transport, Work};
use huddle_protocol::Inspect;

use crate::durations::Durations;
use crate::jobs::JobTable;
use crate::nodes::Key;
use crate::quiescence::{EndRule, Silence};
use crate::timing::timing;
use crate::tracker::{ViewChange, ViewTracker};
use crate::world::SharedWorld;
use huddle_problem::faults::{FaultTimeline, NodeStep};
use huddle_problem::run::Run;

/// What all nodes of a run can read.
pub struct Environment {
    pub run: Arc<Run>,
    /// The plan of the run, which a driver may adapt.
    pub plan: Plan,
    pub seed: u64,
    /// `None` if nothing happens to nodes, links and messages.
    pub faults: Option<Arc<FaultTimeline>>,
    /// The nodes whose events are recorded, with the messages to and from them.
    pub observed: FixedBitSet,
    /// Whether nodes report their steps, so that a schedule can lead to a failure.
    pub reports_steps: bool,
    /// Whether nodes report their longest timers, since the run may have to wait for them.
    pub reports_timers: bool,
    /// What keeps the run going.
    pub end_rule: &'static dyn EndRule,
    /// Whether it goes on however quiet it is, until its world or a limit ends it.
    pub outlasts_silence: bool,
    pub slots: Slots,
    /// `None` in the run of a request.
    pub jobs: Option<JobTable>,
    /// What reacts to the nodes, if anything does. It alone changes during the run.
    pub(crate) world: Option<SharedWorld>,
}

/// Where nodes are kept. Those of a shard have consecutive slots. If the list is empty, the slot of
/// a node is its number.
#[derive(Clone, Default)]
pub struct Slots(pub Arc<[u32]>);

impl Slots {
    #[inline]
    pub fn of(&self, node: ContainerId) -> u32 {
        self.0.get(node.index()).copied().unwrap_or(node.0)
    }
}

impl Environment {
    pub fn new(run: &Arc<Run>) -> Self {
        Self {
            run: Arc::clone(run),
            plan: run.plan.clone(),
            seed: run.seed,
            faults: (!run.plan.is_fault_free()).then(|| Arc::clone(run.timeline())),
            observed: FixedBitSet::new(),
            reports_steps: false,
            reports_timers: false,
            end_rule: &Silence,
            outlasts_silence: matches!(run.plan.work, Work::Role),
            slots: Slots::default(),
            jobs: None,
            world: None,
        }
    }

    /// The key of the first event that a node causes itself.
    pub fn own_key(&self, at: Nanos, node: ContainerId) -> Key {
        Key::own(at, node, self.slots.of(node))
    }

    pub fn container(&self) -> &Container {
        &self.plan.instance.container
    }

    /// What a node knows about itself before any event.
    pub fn first_local(&self, node: ContainerId) -> Local {
        self.plan.network.local(self.container(), node)
    }

    /// What a node knows about itself when it comes back at a moment.
    pub fn local(&self, node: ContainerId, at: Nanos) -> Local {
        let problem = self
            .faults
            .as_ref()
            .map_or(&self.plan.instance, |faults| faults.problem(at));
        self.plan.network.local(&problem.container, node)
    }

    /// The attributes of a node in the problem at this position of the timeline.
    pub fn attributes(&self, node: ContainerId, problem: u32) -> Attributes {
        let faults = self
            .faults
            .as_ref()
            .expect("only faults change the problem");
        faults.problems()[problem as usize]
            .container
            .shared_attributes(node)
    }

    /// Whether a link of the container exists at present. Only a world can take it away.
    #[inline]
    pub fn is_linked(&self, from: ContainerId, to: ContainerId) -> bool {
        let world = self.world.as_ref();
        world.is_none_or(|shared| shared.world.lock().link_length(from, to).is_some())
    }

    /// Whether there is a world, and it has ended the run.
    pub fn is_world_over(&self) -> bool {
        let world = self.world.as_ref();
        world.is_some_and(|shared| shared.world.lock().is_over())
    }

    /// The jobs of a run that has some.
    pub fn job_table(&self) -> &JobTable {
        self.jobs.as_ref().expect("this is a run of jobs")
    }

    /// The attributes of a node at a moment, if any change of the problem has come before.
    pub fn changed_attributes(&self, node: ContainerId, at: Nanos) -> Option<Attributes> {
        let faults = self.faults.as_ref()?;
        let has_changed = faults
            .problem_changes()
            .first()
            .is_some_and(|first| *first <= at);
        has_changed.then(|| faults.problem(at).container.shared_attributes(node))
    }

    pub fn durations(&self) -> Durations<'_> {
        Durations::new(self.seed, &self.plan.network)
    }

    /// The nodes that start by themselves, and when.
    pub fn starts(&self) -> Vec<(ContainerId, Nanos)> {
        let start = &self.plan.bidding.start;
        let mut starts = self.durations().starts(self.container(), start);
        if let (Start::Nodes(_), Some(faults)) = (start, &self.faults)
            && self.plan.transport() == Transport::Reliable
        {
            // Whoever could have woken a node may be gone. So it also starts when it misses a
            // neighbour.
            let lost_after = timing(&self.plan).lost_after;
            for node in self.container().nodes() {
                let first = faults.first_outage_beside(self.container(), node);
                starts.extend(first.map(|at| (node, at.saturating_add(lost_after))));
            }
        }
        starts
    }

    /// What happens to nodes, in time order.
    pub fn node_faults(&self) -> &[NodeStep] {
        self.faults.as_deref().map_or(&[], FaultTimeline::steps)
    }

    /// Whether a node has yet to join when the run begins.
    pub fn is_absent(&self, node: ContainerId) -> bool {
        self.faults
            .as_ref()
            .is_some_and(|faults| !faults.is_present_at_start(node))
    }

    #[inline]
    pub fn observes(&self, node: ContainerId) -> bool {
        self.observed.contains(node.index())
    }

    /// A tracker for the beginning of the run of a request.
    pub fn view_tracker(&self, strategy: &impl Inspect) -> ViewTracker {
        let tracker = match &self.faults {
            None => ViewTracker::new(&self.plan.instance, self.container().division().clone()),
            Some(faults) => ViewTracker::new(faults.final_problem(), faults.judged().clone())
                .changing(faults, &self.plan),
        };
        let mut tracker = tracker.of_strategy(strategy);
        if self.plan.has_unrepaired_faults() {
            tracker = tracker.without_repair();
        }
        for node in self
            .container()
            .nodes()
            .filter(|node| self.is_absent(*node))
        {
            tracker.enter(0, node, ViewChange::Gone);
        }
        tracker
    }
}

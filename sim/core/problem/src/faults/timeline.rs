//! The faults of one run in time order, with overlapping faults resolved.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{Components, Container, ContainerId, Instance, LinkId};
use crate::plan::{Nanos, Plan};
use rustc_hash::FxHashMap;

use super::FaultError;
use super::outages::Outages;

/// Something that happens to a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NodeStep {
    /// Since the start of the run.
    pub at: Nanos,
    /// The node that is affected.
    pub node: ContainerId,
    /// Overlapping faults are resolved, so a node that is down never goes down again.
    pub step: Step,
}

/// What can happen to a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// It stops.
    Down {
        /// Whether it says goodbye to its neighbours first.
        leaves: bool,
    },
    /// It starts again.
    Up {
        /// Whether it keeps its memory.
        memory: bool,
    },
    /// From now on the problem at this position of [`FaultTimeline::problems`] applies to it.
    ProblemChanged(u32),
}

/// All faults of a run.
#[derive(Clone, Debug, Default)]
pub struct FaultTimeline {
    pub(super) steps: Vec<NodeStep>,
    pub(super) absent: BTreeSet<ContainerId>,
    pub(super) nodes: FxHashMap<ContainerId, Outages>,
    /// By the lower of the two directed links of a pair.
    pub(super) links: FxHashMap<LinkId, Outages>,
    /// When each partition began, and a node of the side that it names.
    pub(super) named_sides: Vec<(Nanos, ContainerId)>,
    pub(super) problems: Vec<Arc<Instance>>,
    /// When each problem after the first began.
    pub(super) changes: Vec<Nanos>,
    pub(super) told_at_start: BTreeSet<(Nanos, ContainerId)>,
    pub(super) last: Nanos,
    pub(super) judged: Components,
    pub(super) left: Arc<Instance>,
}

impl FaultTimeline {
    /// A moment at which only the faults are left that last for ever.
    pub const END: Nanos = Nanos::MAX - 1;

    /// Generates the faults of a run with this seed.
    ///
    /// # Errors
    /// If too many faults are generated, if listed faults leave no node to judge a
    /// request, or if the problem changes or a node restarts too often.
    pub(crate) fn new(plan: &Plan, seed: u64) -> Result<Self, FaultError> {
        super::builder::timeline(plan, seed).map_err(|error| {
            if plan.faults.churn.is_empty() {
                error
            } else {
                FaultError::WithSeed {
                    seed,
                    error: Box::new(error),
                }
            }
        })
    }

    /// What happens to nodes, in time order.
    pub fn steps(&self) -> &[NodeStep] {
        &self.steps
    }

    /// Whether the step at this position stops a node that does not return with its memory.
    pub fn loses_memory(&self, position: usize) -> bool {
        let step = self.steps()[position];
        let later = &self.steps()[position + 1..];
        let mut returns = later
            .iter()
            .filter(|it| it.node == step.node)
            .filter_map(|it| match it.step {
                Step::Up { memory } => Some(memory),
                _ => None,
            });
        matches!(step.step, Step::Down { .. }) && returns.next() != Some(true)
    }

    /// Whether a node is present from the start.
    pub fn is_present_at_start(&self, node: ContainerId) -> bool {
        !self.absent.contains(&node)
    }

    /// Whether a link is down at any time from `from` to `to`.
    pub fn is_cut(&self, container: &Container, link: LinkId, from: Nanos, to: Nanos) -> bool {
        let pair = link.min(container.reverse(link));
        self.links
            .get(&pair)
            .is_some_and(|outages| outages.overlap(from, to))
    }

    /// Whether a link works at a moment, and the node to which it leads is up.
    pub fn carries(&self, container: &Container, link: LinkId, at: Nanos) -> bool {
        !self.is_cut(container, link, at, at) && !self.is_down(container.target(link), at)
    }

    /// When a link is down.
    pub fn cuts(&self, container: &Container, link: LinkId) -> &[(Nanos, Nanos)] {
        self.links
            .get(&link.min(container.reverse(link)))
            .map_or(&[], Outages::spans)
    }

    /// When links fail and when they work again, with the numbers of both.
    pub fn link_changes(&self) -> BTreeMap<Nanos, (usize, usize)> {
        let mut changes: BTreeMap<Nanos, (usize, usize)> = BTreeMap::new();
        for (start, end) in self.links.values().flat_map(Outages::spans) {
            changes.entry(*start).or_default().0 += 1;
            if *end < Nanos::MAX {
                changes.entry(*end).or_default().1 += 1;
            }
        }
        changes
    }

    /// When the last of the links that fail at a moment works again; `None` if one never does.
    pub fn links_return(&self, at: Nanos) -> Option<Nanos> {
        let spans = self
            .links
            .values()
            .flat_map(Outages::spans)
            .filter(|(start, _)| *start == at);
        spans
            .map(|(_, end)| *end)
            .max()
            .filter(|end| *end < Nanos::MAX)
    }

    /// When a node is down.
    pub fn outages(&self, node: ContainerId) -> Vec<(Nanos, Nanos)> {
        self.nodes
            .get(&node)
            .map(|outages| outages.spans().to_vec())
            .unwrap_or_default()
    }

    /// When a link or a neighbour of a node is first down, if ever.
    pub fn first_outage_beside(&self, container: &Container, node: ContainerId) -> Option<Nanos> {
        let of_links = container.links(node).map(|link| self.cuts(container, link));
        let neighbours = container.neighbours(node).iter();
        let of_neighbours = neighbours.filter_map(|it| self.nodes.get(it).map(Outages::spans));
        let firsts = of_links.chain(of_neighbours).filter_map(<[_]>::first);
        firsts.map(|(from, _)| *from).min()
    }

    /// Whether a node is down at a moment.
    pub fn is_down(&self, node: ContainerId, at: Nanos) -> bool {
        self.is_down_during(node, at, at)
    }

    /// Whether a node is down at any time from `from` to `to`.
    pub fn is_down_during(&self, node: ContainerId, from: Nanos, to: Nanos) -> bool {
        self.nodes
            .get(&node)
            .is_some_and(|outages| outages.overlap(from, to))
    }

    /// The problem at the start, and after each change.
    pub fn problems(&self) -> &[Arc<Instance>] {
        &self.problems
    }

    /// When each of the [problems](Self::problems) gives way to the next one.
    pub fn problem_changes(&self) -> &[Nanos] {
        &self.changes
    }

    /// Whether a node that comes up at a moment hears of a changed problem right after that.
    pub fn tells_of_problem(&self, node: ContainerId, at: Nanos) -> bool {
        self.told_at_start.contains(&(at, node))
    }

    /// The problem as changes have left it at a moment.
    pub fn problem(&self, at: Nanos) -> &Arc<Instance> {
        &self.problems[self.changes.partition_point(|change| *change <= at)]
    }

    /// The problem that is left at the end of the run, by which it is judged. Its container has
    /// only the parts that [`FaultTimeline::judged`] has.
    pub fn final_problem(&self) -> &Arc<Instance> {
        &self.left
    }

    /// Whether any node or link is ever down.
    pub fn has_outages(&self) -> bool {
        !self.nodes.is_empty() || !self.links.is_empty()
    }

    /// When the last fault happens.
    pub fn last(&self) -> Nanos {
        self.last
    }

    /// The nodes whose views are judged.
    pub fn judged(&self) -> &Components {
        &self.judged
    }
}

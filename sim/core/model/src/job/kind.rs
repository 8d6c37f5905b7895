//! What a job needs: its tasks, their demands, and the conditions on their nodes.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Relation, Worth};
use crate::time::Distribution;
use crate::{
    AttributeCondition, AttributesRef, Composition, CompositionCondition, Condition, ContainerId,
    Credits, Demand, Enforce, HeldUnits, Request, RequestId, RequestNode, TYPE_ATTRIBUTE, Value,
};

/// A class of jobs with the same tasks, demands and conditions.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Kind {
    /// Its name in scenarios and tables.
    pub name: Arc<str>,
    /// Its sampling weight, relative to other kinds. A kind of weight 0 arrives once, at the start
    /// of the run.
    pub weight: f64,
    /// What its jobs are worth to their owners, if that is stated.
    pub worth: Option<Worth>,
    /// The tasks. A task without types that fit (`fits`) may run on a node of any type.
    pub request: Request,
    /// Constraints on the nodes of its tasks. A job is placed whole or not at all (gang
    /// scheduling).
    pub conditions: Vec<Condition>,
    /// What each task needs, by position in the request.
    pub demands: Vec<Demand>,
    /// How long its jobs run; `None` for as long as the workload says.
    pub lifetime: Option<Distribution>,
    /// How long its jobs wait for their first start; `None` for as long as the workload says.
    pub patience: Option<Distribution>,
    /// How many jobs arrive together each time the kind is sampled; at least 1.
    pub replicas: u32,
    /// Nodes that run one of its first jobs each when the run starts.
    pub running: Vec<ContainerId>,
    /// What must hold between its jobs and others that run. Only for jobs of one task.
    pub relations: Vec<Relation>,
    /// Why none of its jobs can be placed, if that is known in advance.
    pub held: Option<Arc<str>>,
    /// Jobs of a higher priority are placed first, and may preempt others.
    pub priority: i64,
    /// Whether its jobs may preempt those of a lower priority.
    pub preempts: bool,
    /// Its disruption budget: how many of its jobs should keep running when others preempt them.
    pub available: u32,
    /// What a job counts as in scores, if that is not what it needs.
    pub counts_as: Option<Demand>,
    /// Whether a job must never run twice at the same time, not even during a partition. It gives
    /// up availability for that.
    pub at_most_once: bool,
}

impl Kind {
    /// For each hard affinity, the indices of the kinds that it refers to.
    pub fn needs_nearby(&self) -> impl Iterator<Item = &[u32]> {
        let is_near = |Relation {
                           composition,
                           enforce,
                           ..
                       }: &&Relation| {
            matches!(
                (composition, enforce),
                (Composition::Same | Composition::Share(_), Enforce::Hard)
            )
        };
        self.relations
            .iter()
            .filter(is_near)
            .map(|relation| &relation.kinds[..])
    }

    /// The mean worth of its jobs, to compare it with other kinds; 1 if none is stated.
    pub fn mean_worth(&self) -> f64 {
        self.worth.map_or(1.0, Worth::mean)
    }

    /// The conditions that relate the tasks of one job.
    pub fn between_tasks(&self) -> impl Iterator<Item = &CompositionCondition> {
        self.conditions.iter().filter_map(Condition::as_composition)
    }

    /// Whether its jobs may need links: they have several tasks, and an edge that needs a path.
    pub fn needs_links(&self) -> bool {
        self.demands.len() > 1 && self.request.has_paths()
    }

    /// Whether the path of some edge has a cost: the edge states a demand, or has a `link_cost`.
    pub fn has_path_costs(&self) -> bool {
        let mut edges = self.request.edges.iter();
        edges.any(|edge| !edge.demand.is_empty() || edge.link_cost.is_some())
    }

    /// Jobs of one task that may run on any node.
    pub fn single(name: &str, demand: impl IntoIterator<Item = u64>) -> Self {
        let task = RequestNode {
            name: name.into(),
            kind: Value::text(""),
            ..RequestNode::default()
        };
        Self {
            name: name.into(),
            weight: 1.0,
            worth: None,
            request: Request {
                nodes: vec![task],
                edges: Vec::new(),
            },
            conditions: Vec::new(),
            demands: vec![demand.into_iter().collect()],
            lifetime: None,
            patience: None,
            replicas: 1,
            running: Vec::new(),
            relations: Vec::new(),
            held: None,
            priority: 0,
            preempts: true,
            available: 0,
            counts_as: None,
            at_most_once: false,
        }
    }

    /// The sum of its tasks' demands on a resource, in millionths.
    pub fn total(&self, resource: usize) -> u64 {
        self.demands
            .iter()
            .map(|demand| demand[resource])
            .fold(0, u64::saturating_add)
    }

    /// The base credits of a node for a task (1 and the terms of conditions), or `None` if its type
    /// or its attributes do not fit. Looks at no resource.
    pub fn base(&self, node: AttributesRef, task: RequestId) -> Option<f64> {
        if !self.request.fits_task(node, task) {
            return None;
        }
        Condition::base_credits(&self.conditions, task)(node, 1.0).ok()
    }

    /// The same without the terms of soft conditions, which are no money.
    pub fn base_in_market(&self, node: AttributesRef, task: RequestId) -> Option<f64> {
        let soft = self
            .attribute_conditions(task.index())
            .filter(|it| it.enforce != Enforce::Hard);
        let soft: f64 = soft.map(|it| it.term(node.get(&it.attribute))).sum();
        Some(self.base(node, task)? - soft)
    }

    /// In a market, what the soft conditions of a task count against a node: the weights of those
    /// that it does not meet, less the differences of ordered comparisons.
    pub fn penalty(&self, node: AttributesRef, task: usize) -> f64 {
        let penalty = |condition: &AttributeCondition| match condition.enforce {
            Enforce::Soft(weight) => {
                weight.to_f64() - condition.term(node.get(&condition.attribute))
            }
            Enforce::Hard => 0.0,
        };
        self.attribute_conditions(task).map(penalty).sum()
    }

    /// Whether some task has a soft condition on an attribute.
    pub fn has_preferences(&self) -> bool {
        let mut on_attributes = self.conditions.iter().filter_map(Condition::as_attribute);
        on_attributes.any(|condition| condition.enforce != Enforce::Hard)
    }

    /// Whether a node may run a task, however full it is.
    #[inline]
    pub fn may_run(&self, id: ContainerId, node: AttributesRef, task: usize) -> bool {
        let admits = |it: &AttributeCondition| it.admits(node.get(&it.attribute));
        self.held.is_none()
            && self.request.nodes[task].admits(id)
            && self.request.fits_task(node, RequestId::at(task))
            && self.attribute_conditions(task).all(admits)
    }

    /// The names of the attributes that its tasks ask for. Names may repeat.
    pub fn tested_attributes(&self) -> impl Iterator<Item = &str> {
        let has_types = self.request.nodes.iter().any(|task| !task.fits.is_empty());
        let tests = self.conditions.iter().filter_map(Condition::as_attribute);
        let names = tests.map(|condition| condition.attribute.as_str());
        names.chain(has_types.then_some(TYPE_ATTRIBUTE))
    }

    fn attribute_conditions(&self, task: usize) -> impl Iterator<Item = &AttributeCondition> {
        let all = self.conditions.iter().filter_map(Condition::as_attribute);
        all.filter(move |condition| condition.node.index() == task)
    }

    /// The soft conditions of a task on attributes, with their weights, unless these are 0.
    pub(super) fn soft_conditions(
        &self,
        task: usize,
    ) -> impl Iterator<Item = (&AttributeCondition, f64)> {
        self.attribute_conditions(task)
            .filter_map(|condition| match condition.enforce {
                Enforce::Soft(weight) if weight != Credits::ZERO => {
                    Some((condition, weight.to_f64()))
                }
                _ => None,
            })
    }

    /// The sum of the weights of a task's soft conditions that a node meets.
    pub(super) fn preference(&self, node: AttributesRef, task: usize) -> f64 {
        self.soft_conditions(task)
            .filter(|(condition, _)| condition.test.passes(node.get(&condition.attribute)))
            .map(|(_, weight)| weight)
            .sum()
    }
}

/// Where a task runs, and the units that it holds there.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Place {
    /// The node that runs the task.
    pub node: ContainerId,
    /// The indices of the units, such as GPUs, that the task holds.
    pub held: HeldUnits,
}

named! {
    /// What happens to a job for which there is no free capacity.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
    pub enum WhenFull {
        /// It is refused.
        #[default]
        Refuse = "refuse",
        /// It waits. A central scheduler serves its queue first come, first served, with
        /// head-of-line blocking. Without one, each job waits at its entry and is retried.
        Wait = "wait",
        /// It waits, and later jobs may start first if they do not delay it (EASY backfilling).
        Backfill = "backfill",
    }
}

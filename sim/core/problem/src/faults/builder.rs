//! Makes the [`FaultTimeline`] of a run from the faults that are listed and generated.
//!
//! A node can crash for a second time while it is down, and a partition can cut a link that has
//! already failed. Each outage therefore keeps track of the faults that cause it, and ends when
//! none of them is left.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::order::OrderSlice;
use crate::model::{
    Components, Composition, Condition, Container, ContainerId, Instance, LinkId, Value,
};
use crate::plan::Plan;
use crate::plan::faults::Fault;
use rustc_hash::{FxHashMap, FxHashSet};

use super::timeline::{FaultTimeline, NodeStep, Step};
use super::{FaultError, churn};

/// Most versions of the problem in one run.
const MAX_PROBLEMS: usize = 1_024;

/// Most container nodes in all versions together. Each version is a full copy; this many take some
/// gigabytes.
const MAX_PROBLEM_NODES: usize = 20_000_000;

/// In place of the number of a fault: the node has yet to join. So the end of a random crash does
/// not start it.
const ABSENT: usize = usize::MAX;

/// See [`FaultTimeline::new`].
pub fn timeline(plan: &Plan, seed: u64) -> Result<FaultTimeline, FaultError> {
    let mut events = plan.faults.events.clone();
    let mut allowance = churn::Allowance::default();
    for (entry, churn) in plan.faults.churn.iter().enumerate() {
        events.extend(churn::faults(
            churn,
            entry,
            &plan.instance.container,
            seed,
            &mut allowance,
        )?);
    }
    // When each fault begins and ends. At the same time, faults keep the order of the scenario.
    let mut moments = Vec::new();
    for (number, event) in events.iter().enumerate() {
        use Fault::{Crash, Drain, Leave, LinkDown, Partition, Pause};
        let can_last = matches!(
            event.fault,
            Crash(_) | Leave(_) | Pause(_) | Drain(_) | LinkDown(..) | Partition(_)
        );
        moments.push((event.at, number, false));
        moments.extend(
            event
                .lasts
                .filter(|_| can_last)
                .map(|lasts| (event.at.saturating_add(lasts), number, true)),
        );
    }
    moments.order_by_key(|(at, ..)| *at);
    let mut builder = Builder::new(plan);
    for (at, number, is_end) in moments {
        builder.timeline.last = at;
        let fault = &events[number].fault;
        if is_end {
            builder.end(number, fault)?;
        } else {
            builder.begin(number, fault)?;
        }
    }
    builder.finish()
}

/// What a fault can take down until it ends.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Outage {
    Node(ContainerId),
    /// What a node gives to jobs.
    Resources(ContainerId),
    /// The lower of the two directed links of a pair.
    Link(LinkId),
}

/// A timeline under construction, with the state of all nodes and links at its last moment.
struct Builder<'a> {
    plan: &'a Plan,
    container: &'a Container,
    timeline: FaultTimeline,
    /// The present outages, with the numbers of the faults that cause them, or [`ABSENT`].
    causes: FxHashMap<Outage, FxHashSet<usize>>,
    /// Nodes that are down, and whose memory was erased by a fault that has ended.
    erased: FxHashSet<ContainerId>,
    /// The links that each partition cuts.
    partitions: FxHashMap<usize, Vec<LinkId>>,
    /// What drained nodes will have of each resource afterwards.
    drained: FxHashMap<ContainerId, BTreeMap<String, Option<Value>>>,
    /// The nodes that were told of the problem since it changed last.
    notified: FxHashSet<ContainerId>,
}

impl<'a> Builder<'a> {
    /// The beginning of a run.
    fn new(plan: &'a Plan) -> Self {
        let mut timeline = FaultTimeline {
            problems: vec![Arc::clone(&plan.instance)],
            ..FaultTimeline::default()
        };
        for node in plan.faults.absent() {
            timeline.absent.insert(node);
            timeline.nodes.entry(node).or_default().begin(0);
        }
        Self {
            plan,
            container: &plan.instance.container,
            causes: timeline
                .absent
                .iter()
                .map(|node| (Outage::Node(*node), FxHashSet::from_iter([ABSENT])))
                .collect(),
            timeline,
            erased: FxHashSet::default(),
            partitions: FxHashMap::default(),
            drained: FxHashMap::default(),
            notified: FxHashSet::default(),
        }
    }

    fn begin(&mut self, number: usize, fault: &Fault) -> Result<(), FaultError> {
        match *fault {
            Fault::Crash(node) | Fault::Pause(node) | Fault::Leave(node) => {
                if self.add_cause(Outage::Node(node), number) {
                    self.timeline
                        .nodes
                        .entry(node)
                        .or_default()
                        .begin(self.timeline.last);
                    self.add_step(
                        node,
                        Step::Down {
                            leaves: matches!(fault, Fault::Leave(_)),
                        },
                    );
                }
            }
            Fault::Restart { node, memory } => self.start(node, memory),
            Fault::Join(node) => self.start(node, false),
            Fault::LinkDown(from, to) => {
                if let Some(pair) = self.pair(from, to) {
                    self.cut(pair, number);
                }
            }
            Fault::LinkUp(from, to) => {
                let Some(pair) = self.pair(from, to) else {
                    return Ok(());
                };
                for cause in self
                    .causes
                    .get(&Outage::Link(pair))
                    .cloned()
                    .unwrap_or_default()
                {
                    if !self.partitions.contains_key(&cause) {
                        self.restore(pair, cause);
                    }
                }
            }
            Fault::Partition(ref side) => {
                let named = side.first().map(|node| (self.timeline.last, *node));
                self.timeline.named_sides.extend(named);
                let container = self.container;
                let side = FxHashSet::from_iter(side);
                let links = side.iter().flat_map(|node| container.links(**node));
                let border = links.filter(|link| !side.contains(&container.target(*link)));
                let border: Vec<LinkId> = border
                    .map(|link| link.min(container.reverse(link)))
                    .collect();
                for pair in &border {
                    self.cut(*pair, number);
                }
                self.partitions.insert(number, border);
            }
            Fault::Heal => {
                for (number, border) in std::mem::take(&mut self.partitions) {
                    for pair in border {
                        self.restore(pair, number);
                    }
                }
            }
            Fault::Drain(node) if self.add_cause(Outage::Resources(node), number) => {
                self.drain(node)?;
            }
            Fault::Drain(_) => {}
            Fault::Attributes { node, ref values } => {
                for (attribute, value) in values {
                    // A drained node has its resources later.
                    match self
                        .drained
                        .get_mut(&node)
                        .and_then(|amounts| amounts.get_mut(attribute))
                    {
                        Some(kept) => kept.clone_from(value),
                        None => {
                            self.problem()?
                                .container
                                .set_attribute(node, attribute, value.clone());
                        }
                    }
                }
                self.notify(node);
                // Bids for a request do not say which places count for `spread`.
                let is_spread = |condition: &Condition| match condition {
                    Condition::Composition(it) => {
                        matches!(it.composition, Composition::Spread { .. })
                    }
                    _ => false,
                };
                let mut conditions = self
                    .timeline
                    .problems
                    .last()
                    .into_iter()
                    .flat_map(|it| &it.conditions);
                if conditions.any(is_spread) {
                    for node in self.container.nodes() {
                        self.notify(node);
                    }
                }
            }
            Fault::Request(ref change) => {
                let problem = self.problem()?;
                problem.request = change.request.clone();
                problem.conditions = change.conditions.clone();
                for node in self.container.nodes() {
                    self.notify(node);
                }
            }
        }
        Ok(())
    }

    /// Ends the outage of a fault, unless other faults still cause it, or it was ended earlier.
    fn end(&mut self, number: usize, fault: &Fault) -> Result<(), FaultError> {
        match *fault {
            Fault::Crash(node) | Fault::Pause(node) | Fault::Leave(node) => {
                let Some(causes) = self.causes.get_mut(&Outage::Node(node)) else {
                    return Ok(());
                };
                let is_cause = causes.remove(&number);
                if is_cause && !matches!(fault, Fault::Pause(_)) {
                    self.erased.insert(node);
                }
                if is_cause && causes.is_empty() {
                    self.start(node, !self.erased.contains(&node));
                }
            }
            Fault::Drain(node) if self.remove_cause(Outage::Resources(node), number) => {
                let amounts = self.drained.remove(&node).unwrap_or_default();
                let container = &mut self.problem()?.container;
                for (resource, amount) in amounts.into_iter().filter(|(_, amount)| amount.is_some())
                {
                    container.set_attribute(node, &resource, amount);
                }
                self.notify(node);
            }
            Fault::LinkDown(from, to) => {
                if let Some(pair) = self.pair(from, to) {
                    self.restore(pair, number);
                }
            }
            Fault::Partition(_) => {
                for pair in self.partitions.remove(&number).into_iter().flatten() {
                    self.restore(pair, number);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns whether the outage begins with this fault.
    fn add_cause(&mut self, outage: Outage, number: usize) -> bool {
        let is_new = !self.causes.contains_key(&outage);
        self.causes.entry(outage).or_default().insert(number);
        is_new
    }

    /// Returns whether the outage ends with this fault.
    fn remove_cause(&mut self, outage: Outage, number: usize) -> bool {
        let was_last = self
            .causes
            .get_mut(&outage)
            .is_some_and(|causes| causes.remove(&number) && causes.is_empty());
        was_last && self.causes.remove(&outage).is_some()
    }

    fn add_step(&mut self, node: ContainerId, step: Step) {
        self.timeline.steps.push(NodeStep {
            at: self.timeline.last,
            node,
            step,
        });
    }

    /// Brings up a node that is down, whatever keeps it down.
    fn start(&mut self, node: ContainerId, memory: bool) {
        if self.causes.remove(&Outage::Node(node)).is_some() {
            self.erased.remove(&node);
            self.timeline
                .nodes
                .entry(node)
                .or_default()
                .end(self.timeline.last);
            self.add_step(node, Step::Up { memory });
            self.notified.remove(&node);
            self.notify(node);
        }
    }

    /// The lower of the two directed links between two nodes, if they are neighbours.
    fn pair(&self, from: ContainerId, to: ContainerId) -> Option<LinkId> {
        self.container
            .link(from, to)
            .map(|link| link.min(self.container.reverse(link)))
    }

    fn cut(&mut self, pair: LinkId, number: usize) {
        if self.add_cause(Outage::Link(pair), number) {
            self.timeline
                .links
                .entry(pair)
                .or_default()
                .begin(self.timeline.last);
        }
    }

    fn restore(&mut self, pair: LinkId, number: usize) {
        if self.remove_cause(Outage::Link(pair), number) {
            self.timeline
                .links
                .entry(pair)
                .or_default()
                .end(self.timeline.last);
        }
    }

    /// Takes all resources from a node.
    fn drain(&mut self, node: ContainerId) -> Result<(), FaultError> {
        let resources = self
            .plan
            .workload()
            .into_iter()
            .flat_map(|workload| &workload.resources);
        let container = &mut self.problem()?.container;
        let mut amounts = BTreeMap::new();
        for resource in resources {
            let amount = container.attribute(node, &resource.name).cloned();
            if amount.is_some() {
                container.set_attribute(node, &resource.name, None);
            }
            amounts.insert(resource.name.to_string(), amount);
        }
        self.drained.insert(node, amounts);
        self.notify(node);
        Ok(())
    }

    /// The problem from now on. All changes at one moment make one version.
    fn problem(&mut self) -> Result<&mut Instance, FaultError> {
        let FaultTimeline {
            problems,
            changes,
            last: now,
            ..
        } = &mut self.timeline;
        if changes.last() != Some(now) {
            let nodes = self.container.len();
            // The first problem is not a change.
            let most = (MAX_PROBLEM_NODES / nodes.max(1)).clamp(2, MAX_PROBLEMS) - 1;
            if problems.len() > most {
                return Err(FaultError::TooManyChanges { limit: most, nodes });
            }
            self.notified.clear();
            changes.push(*now);
            problems.extend(problems.last().cloned());
        }
        Ok(Arc::make_mut(
            problems.last_mut().expect("a run starts with a problem"),
        ))
    }

    /// Tells a node that is up about the latest problem, once.
    fn notify(&mut self, node: ContainerId) {
        let problem = self.timeline.problems.len() as u32 - 1;
        if problem > 0
            && !self.causes.contains_key(&Outage::Node(node))
            && self.notified.insert(node)
        {
            self.add_step(node, Step::ProblemChanged(problem));
            let FaultTimeline {
                nodes,
                told_at_start,
                last: now,
                ..
            } = &mut self.timeline;
            if nodes
                .get(&node)
                .and_then(|outages| outages.spans().last())
                .is_some_and(|(_, end)| end == now)
            {
                told_at_start.insert((*now, node));
            }
        }
    }

    /// Finds out what is left at the end. Refuses timelines in which a node restarts more often
    /// than its incarnation number can count.
    fn finish(self) -> Result<FaultTimeline, FaultError> {
        let Self {
            plan,
            container,
            mut timeline,
            ..
        } = self;
        let mut restarts = FxHashMap::<ContainerId, usize>::default();
        let most = usize::from(u16::MAX);
        for step in timeline
            .steps
            .iter()
            .filter(|step| step.step == Step::Up { memory: false })
        {
            *restarts.entry(step.node).or_default() += 1;
        }
        if let Some((node, _)) = restarts
            .into_iter()
            .filter(|(_, count)| *count > most)
            .min()
        {
            return Err(FaultError::TooManyRestarts(container.name(node).to_owned()));
        }
        for problem in timeline.problems.iter_mut().skip(1) {
            Arc::make_mut(problem).find_places();
        }
        // Nothing happens after the time limit, so a request is judged by what is there then.
        let limit = plan.run.until.time;
        let is_judged_by_its_end = plan.work.is_one_request();
        let is_cut_short = limit < timeline.last && is_judged_by_its_end;
        let is_any_up = || container.nodes().any(|node| !timeline.is_down(node, limit));
        let end = if is_cut_short && is_any_up() {
            limit
        } else {
            FaultTimeline::END
        };
        let is_alive = |node| !timeline.is_down(node, end);
        let carries = |link: LinkId| !timeline.is_cut(container, link, end, end);
        let last = &timeline.problems[timeline.problems.len() - 1];
        let last = if is_cut_short {
            timeline.problem(limit)
        } else {
            last
        };
        let (judged, left) = surviving_problem(last, is_alive, carries);
        // What becomes of jobs and standing roles can be said even if no node is left. If that depends on
        // the seed, it is a result and not a mistake.
        let is_mistake = is_judged_by_its_end && plan.faults.churn.is_empty();
        if judged.all().is_empty() && !container.is_empty() && is_mistake {
            return Err(FaultError::NoSurvivor);
        }
        Ok(FaultTimeline {
            judged,
            left,
            ..timeline
        })
    }
}

/// The components of the nodes that are alive and of the links that carry messages, and the problem
/// that has only these.
pub fn surviving_problem(
    problem: &Arc<Instance>,
    is_alive: impl Fn(ContainerId) -> bool,
    carries: impl Fn(LinkId) -> bool,
) -> (Components, Arc<Instance>) {
    let container = &problem.container;
    let mut left = Arc::clone(problem);
    let judged = Components::survivors(container, &is_alive, &carries);
    if judged.all() != container.components() {
        let problem = Arc::make_mut(&mut left);
        problem.container = std::mem::take(&mut problem.container).reduced_to(judged.clone());
    }
    let is_left = |link| carries(link) && is_alive(container.target(link));
    if container.has_link_offers() && !(0..container.directed_links() as LinkId).all(is_left) {
        Arc::make_mut(&mut left)
            .container
            .retain_link_offers(is_left);
    }
    (judged, left)
}

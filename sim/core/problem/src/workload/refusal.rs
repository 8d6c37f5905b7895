//! Why a job is unschedulable: every node counts under the first filter that it fails, in the order
//! of the Kubernetes scheduler.
//!
//! ```text
//! up? ──▶ attributes? ──▶ capacity? ──▶ volumes? ──▶ other jobs?
//! ```

use std::cmp::Reverse;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::Shape;
use super::affinity::Tally;
use super::{FreeCapacity, JobRef, Kind, Relation, Rule, Scorer, WHOLE, Workload};
use crate::model::order::{OrderItems, OrderSlice};
use crate::model::{
    Composition, Condition, Container, ContainerId, Enforce, RequestId, Test, Value,
};
use crate::plan::Nanos;

/// The beginning of attributes that stand for volumes. Conditions on them are checked after those
/// on resources.
pub const VOLUMES: &str = "volume:";

/// The beginning of attributes that stand for taints.
pub const TAINT: &str = "taint:";

/// The beginnings of attributes that only nodes have which a certain kind allows, with what is
/// wrong with the others.
const ALLOWED: [(&str, &str); 4] = [
    (VOLUMES, "that cannot use its volumes"),
    ("fits:", "that its node affinity rules out"),
    ("beside:", "without pods that it needs nearby"),
    ("apart:", "violating its pod anti-affinity"),
];

/// The filters that a node must pass, in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Filter {
    /// Whether it is up.
    Up,
    /// Its type and its attributes.
    Attributes,
    /// What it has free.
    Capacity,
    /// Whether it can use the volumes of the job.
    Volumes,
    /// Where other jobs run, or should.
    Jobs,
    /// It passes all filters, but may be out of reach.
    Passed,
}

/// What is wrong with a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Obstacle {
    /// The first filter that it fails.
    pub filter: Filter,
    /// In words that follow a number of nodes, such as `with too little cpu`.
    pub what: String,
    /// The resources of which it has too little, such as `cpu and memory`, if nothing else is wrong.
    pub scarce: Option<String>,
}

/// A node that comes close to fitting a job.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NearMiss {
    /// The node that was filtered out.
    pub node: ContainerId,
    /// What is wrong with it.
    pub obstacle: Obstacle,
    /// What it lacks: positions of resources, with amounts in millionths.
    pub lacks: Vec<(usize, u64)>,
}

/// Why no node took the jobs of a kind.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Refusal {
    /// The moment whose nodes and links it describes, if it describes any.
    pub at: Option<Nanos>,
    /// Why its jobs get no place, if that does not depend on what nodes have free.
    pub held: Option<String>,
    /// Which link had too little free, if that was the reason although nodes had capacity.
    pub full_link: Option<String>,
    /// Whether the search ran out of steps, so that the job may fit after all.
    pub is_undecided: bool,
    /// The number of all nodes.
    pub nodes: u64,
    /// What is wrong with how many of them, most first.
    pub obstacles: Vec<(Obstacle, u64)>,
    /// The nodes that come closest, at most [`Refusal::MAX_MISSES`].
    pub nearest: Vec<NearMiss>,
}

/// The state of all nodes at one moment.
pub struct Nodes<'a> {
    /// The moment.
    pub at: Nanos,
    /// The nodes, as events have left them.
    pub container: &'a Container,
    /// The nodes as they were before any was drained.
    pub before: &'a Container,
    /// What each has free.
    pub free_capacities: &'a [FreeCapacity],
    /// Whether each is up.
    pub is_up: &'a dyn Fn(ContainerId) -> bool,
}

impl Refusal {
    /// How many of the nearest nodes are named.
    pub const MAX_MISSES: usize = 3;

    /// What a refusal says if it is undecided.
    pub const UNDECIDED: &str =
        "the search ran out of steps before it found a placement of all tasks; one may exist";

    /// Finds out why no node takes a job of a kind; of several tasks, for the one that fits the
    /// fewest nodes.
    pub fn new(
        workload: &Workload,
        scorer: &Scorer,
        kind: usize,
        nodes: &Nodes,
        tally: &Tally,
    ) -> Self {
        let number = kind;
        let kind = &workload.kinds[number];
        if let Some(held) = &kind.held {
            let nodes = nodes.container.len() as u64;
            return Self {
                held: Some(held.to_string()),
                nodes,
                ..Self::default()
            };
        }
        let view = scorer.affinities().view(number, tally, nodes.is_up);
        let without_bid = match &workload.rule {
            Rule::Learned(table) if table.price.is_some() => {
                Some("with capacity that is kept for more valuable jobs")
            }
            Rule::Formula(_) => Some("for which `credits` gives no number, or one beyond ±10⁹"),
            _ => None,
        };
        let bidders = scorer.scoring().bidders();
        let of_task = |task: usize| -> Vec<NearMiss> {
            let related = |node: ContainerId| {
                if let Some(relation) = view.closed_by(node).and_then(|it| kind.relations.get(it)) {
                    return Some(relation_text(relation, workload, nodes.container, node));
                }
                if bidders.is_some_and(|bidders| bidders.has_declined(node, kind)) {
                    return Some("whose bidder has declined such a job".to_owned());
                }
                let bid = || {
                    scorer.bid(
                        JobRef::ANY,
                        number,
                        &[task as u16],
                        node,
                        &nodes.free_capacities[node.index()],
                    )
                };
                without_bid.filter(|_| bid().is_none()).map(str::to_owned)
            };
            let obstacle = |node| obstacle((workload, kind, task), nodes, node, &related);
            nodes.container.nodes().map(obstacle).collect()
        };
        let open = |misses: &Vec<NearMiss>| {
            misses
                .iter()
                .filter(|it| it.obstacle.filter == Filter::Passed)
                .count()
        };
        let Shape { items, alike, .. } = Shape::of(kind);
        let unlike = items
            .iter()
            .enumerate()
            .filter(|(item, _)| alike[*item] == *item);
        let tasks = unlike
            .flat_map(|(_, tasks)| tasks)
            .map(|task| usize::from(*task));
        let misses = tasks.map(of_task).min_by_key(open).unwrap_or_default();
        let mut obstacles: IndexMap<&Obstacle, u64, FxBuildHasher> = IndexMap::default();
        for miss in &misses {
            *obstacles.entry(&miss.obstacle).or_default() += 1;
        }
        let obstacles = obstacles
            .into_iter()
            .ordered_by_key(|(obstacle, count)| (Reverse(*count), obstacle.filter));
        let obstacles = obstacles
            .map(|(obstacle, count)| (obstacle.clone(), count))
            .collect();
        let lack = |miss: &NearMiss| -> u64 {
            let share = |(resource, amount): &(usize, u64)| {
                let needed = kind
                    .demands
                    .iter()
                    .map(|demand| demand[*resource])
                    .max()
                    .unwrap_or(0)
                    .max(1);
                u128::from(*amount) * u128::from(WHOLE) / u128::from(needed)
            };
            miss.lacks.iter().map(share).sum::<u128>() as u64
        };
        let nearness = |(position, miss): (usize, &NearMiss)| match miss.obstacle.filter {
            // A node that cannot use the volumes is further away than one that only lacks capacity.
            Filter::Capacity | Filter::Volumes if miss.lacks.is_empty() => {
                (Reverse(Filter::Capacity), u64::MAX, position)
            }
            check => (Reverse(check), lack(miss), position),
        };
        let mut nearest: Vec<_> = misses.iter().enumerate().map(nearness).collect();
        if nearest.len() > Self::MAX_MISSES {
            nearest.select_nth_unstable(Self::MAX_MISSES);
            nearest.truncate(Self::MAX_MISSES);
        }
        nearest.order();
        let nearest = nearest
            .into_iter()
            .map(|(.., position)| misses[position].clone())
            .collect();
        Self {
            at: Some(nodes.at),
            held: None,
            full_link: None,
            is_undecided: false,
            nodes: nodes.container.len() as u64,
            obstacles,
            nearest,
        }
    }

    /// The same with other words for the nodes that pass all checks, where it is known why they
    /// took no job.
    #[must_use]
    pub fn with_open_nodes(mut self, what: &str) -> Self {
        let nearest = self.nearest.iter_mut().map(|miss| &mut miss.obstacle);
        let all = self
            .obstacles
            .iter_mut()
            .map(|(obstacle, _)| obstacle)
            .chain(nearest);
        for it in all.filter(|it| it.filter == Filter::Passed) {
            what.clone_into(&mut it.what);
        }
        self
    }

    /// The same if the search has neither found a placement, nor proven that there is none.
    #[must_use]
    pub fn undecided(mut self) -> Self {
        self.is_undecided = true;
        self.with_open_nodes("with capacity for a task, but the search ran out of steps")
    }
}

impl std::fmt::Display for Refusal {
    /// As `kubectl describe pod` says it: `0 of 5 nodes: 3 without the label disktype=nvme, 2 with
    /// a taint`.
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some(reason) = self.held.as_ref().or(self.full_link.as_ref()) {
            return formatter.write_str(reason);
        }
        if self.is_undecided {
            return formatter.write_str(Self::UNDECIDED);
        }
        let open = |(obstacle, _): &&(Obstacle, u64)| obstacle.filter == Filter::Passed;
        let open: u64 = self
            .obstacles
            .iter()
            .filter(open)
            .map(|(_, count)| count)
            .sum();
        write!(formatter, "{open} of {} nodes", self.nodes)?;
        for (position, (obstacle, count)) in self.obstacles.iter().enumerate() {
            write!(
                formatter,
                "{} {count} {}",
                if position == 0 { ":" } else { "," },
                obstacle.what
            )?;
        }
        Ok(())
    }
}

/// What is wrong with a node for a task.
fn obstacle(
    (workload, kind, task): (&Workload, &Kind, usize),
    nodes: &Nodes,
    node: ContainerId,
    related: &dyn Fn(ContainerId) -> Option<String>,
) -> NearMiss {
    let container = nodes.container;
    let capacity = &nodes.free_capacities[node.index()];
    let miss = |check, what: String, lacks| NearMiss {
        node,
        obstacle: Obstacle {
            filter: check,
            what,
            scarce: None,
        },
        lacks,
    };
    if !(nodes.is_up)(node) {
        return miss(Filter::Up, "down".to_owned(), Vec::new());
    }
    if !kind
        .request
        .fits_task(container.attributes_of(node), RequestId(task as u32))
    {
        return miss(Filter::Attributes, "of another type".to_owned(), Vec::new());
    }
    if !kind.request.nodes[task].admits(node) {
        return miss(
            Filter::Attributes,
            "not listed under `only`".to_owned(),
            Vec::new(),
        );
    }
    let unmet = |of_volumes: bool| {
        let conditions = kind
            .conditions
            .iter()
            .filter_map(Condition::as_attribute)
            .filter(|it| it.node.index() == task);
        let mut conditions =
            conditions.filter(|it| it.attribute.starts_with(VOLUMES) == of_volumes);
        let value = |attribute: &str| container.attribute(node, attribute);
        let unmet = conditions.find(|condition| !condition.admits(value(&condition.attribute)))?;
        Some(attribute_text(
            &unmet.attribute,
            &unmet.test,
            value(&unmet.attribute),
        ))
    };
    if let Some(what) = unmet(false) {
        return miss(Filter::Attributes, what, Vec::new());
    }
    let demand = &kind.demands[task];
    let lacking: Vec<usize> = capacity.lacking(std::iter::once(demand)).collect();
    if !lacking.is_empty() {
        let lacks = |resource: &usize| (*resource, capacity.shortage(*resource, demand[*resource]));
        let names: Vec<&str> = lacking
            .iter()
            .map(|resource| &*workload.resources[*resource].name)
            .collect();
        let is_drained = !workload.has_any(container, node) && workload.has_any(nodes.before, node);
        let scarce = (!is_drained).then(|| names.join(" and "));
        let what = match &scarce {
            Some(scarce) => format!("with too little {scarce}"),
            None => "drained".to_owned(),
        };
        // The scheduler looks at capacity first, but more of it would be no help.
        return match unmet(true) {
            Some(volumes) => miss(Filter::Capacity, format!("{volumes} ({what})"), Vec::new()),
            None => {
                let mut miss = miss(Filter::Capacity, what, lacking.iter().map(lacks).collect());
                miss.obstacle.scarce = scarce;
                miss
            }
        };
    }
    if let Some(what) = unmet(true) {
        return miss(Filter::Volumes, what, Vec::new());
    }
    match related(node) {
        Some(what) => miss(Filter::Jobs, what, Vec::new()),
        None if kind.at_most_once => miss(
            Filter::Passed,
            "with capacity, but without a quorum, out of reach or ruled out by conditions"
                .to_owned(),
            Vec::new(),
        ),
        None => miss(
            Filter::Passed,
            "with capacity, but out of reach or ruled out by conditions".to_owned(),
            Vec::new(),
        ),
    }
}

fn attribute_text(attribute: &str, test: &Test, found: Option<&Value>) -> String {
    if let Some(taint) = attribute.strip_prefix(TAINT) {
        return match found
            .map(Value::to_string)
            .filter(|value| !["NoSchedule", "NoExecute"].contains(&value.as_str()))
        {
            Some(value) => format!("with the taint {taint}={value}"),
            None => format!("with the taint {taint}"),
        };
    }
    if let Some((_, what)) = ALLOWED
        .iter()
        .find(|(beginning, _)| attribute.starts_with(beginning))
    {
        return (*what).to_owned();
    }
    match test {
        Test::Eq(value) => format!("without the label {attribute}={value}"),
        Test::In(values) => {
            let mut values: Vec<String> = values.iter().map(Value::to_string).collect();
            values.dedup();
            format!("without the label {attribute}={}", values.join("|"))
        }
        Test::Exists => format!("without the label {attribute}"),
        Test::NotExists | Test::Neq(_) | Test::NotIn(_) => match found {
            Some(found) => format!("with the label {attribute}={found}"),
            None => format!("with the label {attribute}"),
        },
        test => format!("where {attribute} is not {test}"),
    }
}

fn relation_text(
    relation: &Relation,
    workload: &Workload,
    container: &Container,
    node: ContainerId,
) -> String {
    let Relation {
        kinds,
        composition,
        enforce,
    } = relation;
    assert!(*enforce == Enforce::Hard, "soft conditions close no node");
    let others: Vec<&str> = kinds
        .iter()
        .take(3)
        .map(|kind| &*workload.kinds[*kind as usize].name)
        .collect();
    let others = match kinds.len() {
        0 => "the jobs that it needs nearby".to_owned(),
        1..=3 => others.join(", "),
        more => format!("{} and {} more", others.join(", "), more - 3),
    };
    if let Some(attribute) = composition.attribute()
        && composition.location(container, node).is_none()
    {
        return format!("without the label {attribute}");
    }
    let place = composition
        .attribute()
        .map_or(String::new(), |attribute| format!(" in their {attribute}"));
    match composition {
        Composition::Same | Composition::Share(_) => format!("without {others}{place}"),
        Composition::Diff | Composition::Nshare(_) => {
            format!("violating anti-affinity with {others}{place}")
        }
        Composition::AtMost { count, .. } => format!("with {count} of {others}{place}"),
        _ => format!("that would have too many of {others}{place}"),
    }
}

//! Kinds of jobs: what their tasks need, and where these may run.

use std::collections::BTreeMap;

use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Demand,
};
use huddle_problem::model::{Enforce, Host, Request, RequestId, RequestNode, Test, find_places};
use huddle_problem::workload::{Kind, Relation, Worth};
use indexmap::IndexSet;

use crate::schema::condition::{self, CONDITIONS};
use crate::schema::lookup::{NODE_LIST, NODES, SELECTOR, read_listed, read_nodes};
use crate::schema::prelude::*;
use crate::schema::request::{self, TASK_MAPPING, read_mapping};

/// A kind without its tasks and conditions.
pub const KIND: Reader<Kind> = reader! {
    /// A kind of job: one task with a `demand`, or a `request` with several.
    Kind("workload.jobs") {
        /// its sampling weight, relative to other kinds; with `running`, 0 means that no further
        /// jobs arrive
        weight = Number(0.0, MAX_WEIGHT).or("1"),
        /// what a job is worth to its owner. In a market, it is the most that the owner pays; a
        /// learned table can reserve capacity for more valuable kinds, and counts none as 1
        worth = Worth::FORM.such_as(&["10", "{uniform: [5, 15]}"]),
        /// a job's demand for each resource
        "demand" = Demand::FORM.such_as(&["{cpu: 4, gpu: 0.5}"]),
        /// the eligible nodes: attributes with their allowed values, or a list of conditions
        "where" = Any(&[SELECTOR, condition::OF_JOB])
            .such_as(&["{model: [V100, A10]}", "[{spread: {attribute: zone, skew: 1}}]"]),
        /// where its jobs arrive: a node, a list of nodes, or all nodes with certain attributes.
        /// Each arrival is at one of them, chosen at random; by default at any node. This does not
        /// restrict where jobs run, and those that are `running` from the start enter where they run
        "entry" = NODES.such_as(&["A", "[A, B]", "{region: north}"]),
        /// the tasks of a job
        "request" = TASKS,
        /// the compatible container types for each task type
        "mapping" = TASK_MAPPING,
        /// constraints on the nodes of the tasks
        "conditions" = CONDITIONS,
        /// the number of jobs that arrive together each time the kind is sampled
        replicas = Integer(1, request::MAX_REQUEST_NODES as i128).or("1"),
        /// gang scheduling: the replicas are the tasks of one job, and all start or none
        "together" = Boolean.or("false"),
        /// nodes that run one of the replicas each when the run starts; the kind arrives then,
        /// regardless of `arrivals`
        running = NODE_LIST => |at| at.list().and_then(|_| read_listed(at)),
        /// whether a job must never run twice concurrently; it may then be unavailable during a
        /// partition
        at_most_once = Boolean.or("false"),
        /// how long a job runs
        lifetime = Distribution::FORM,
        /// the longest wait of a job for its first start, after which it is abandoned
        patience = Distribution::FORM => super::read_patience,
        /// why its jobs cannot be placed; those that do not run from the start are refused, or wait
        held = Text.such_as(&["\"waits for the gate example.com/quota\""]),
        /// jobs preempt those of lower priority if free capacity is insufficient, unless they have
        /// several tasks; under `central` they are also placed first
        priority = Integer(-MAX_PRIORITY, MAX_PRIORITY).or("0"),
        /// whether its jobs may preempt others
        preempts = Boolean.or("true"),
        /// a disruption budget: how many of its jobs should survive preemption
        available = Integer(0, request::MAX_REQUEST_NODES as i128).or("0"),
        /// the demand used for scoring under `least_allocated` and `most_allocated`, if it differs
        /// from `demand`
        counts_as = Demand::FORM.such_as(&["{cpu: 0.1, memory: 200}"]),
        ..Kind::single("", [])
    }
    One(&["demand", "request"]);
    With("where", &["demand"]);
    With("mapping", &["request"]);
    With("conditions", &["request"]);
    With("together", &["replicas"]);
    With("together", &["demand"]);
    With("running", &["demand"]);
    Without("running", &["together"]);
};

/// The highest priority; the lowest is its negative.
const MAX_PRIORITY: i128 = 1 << 31;

const TASKS: Form = declare! {
    /// The tasks of a job.
    ("workload.jobs.request") {
        /// the tasks
        "nodes" = Map(&by("task names", TASK.form, 1)).required()
            .such_as(&["{web: {demand: {cpu: 2}}, db: {demand: {cpu: 4}}}"]),
        "edges" = request::EDGES,
    }
};

pub(crate) const TASK: Reader<RequestNode> = reader! {
    /// A task of a job. Any other key is an attribute, as for the nodes of a `request`.
    RequestNode("workload.jobs.request.nodes", others: Value) {
        /// a key of the mapping; without a type, the task may run on nodes of any type
        "type" = Value,
        /// its demand for each resource
        demand = Demand::FORM => Demand::read,
        "pos" = request::POS,
        "replicas" = request::REPLICAS,
        ..RequestNode::default()
    }
};

/// The largest weight of a kind.
pub const MAX_WEIGHT: f64 = 1e9;

/// The maximum number of tasks of all kinds together. Each takes more than a hundred bytes.
const MAX_TASKS: usize = 5_000_000;

/// The workload exceeds `MAX_TASKS`.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("all kinds of jobs together have more than 5,000,000 tasks")]
pub struct TooManyTasks;

/// Adds the tasks of a kind to the running total.
pub fn count_tasks(total: &mut usize, more: usize) -> Result<(), TooManyTasks> {
    *total += more;
    if *total > MAX_TASKS {
        return Err(TooManyTasks);
    }
    Ok(())
}

/// Reads all kinds; those with diagnostics are left out.
pub fn read_all(at: &Cursor) -> Option<Vec<Kind>> {
    let names: IndexSet<&str> = at.entries()?.map(|entry| entry.key()).collect();
    let mut tasks = 0;
    // One diagnostic is enough to say that there are too many tasks.
    let mut kinds: Vec<Kind> =
        at.read_entries(|entry| (tasks <= MAX_TASKS).then(|| read(entry, &names, &mut tasks))?)?;
    if kinds.len() == names.len() {
        for (entry, kind) in at.entries()?.zip(&kinds) {
            let mut others = kind
                .relations
                .iter()
                .flat_map(|it| &it.kinds)
                .map(|other| &kinds[*other as usize]);
            if let Some((other, at)) = others
                .find(|other| other.demands.len() > 1)
                .zip(entry.get("where"))
            {
                let message = format!(
                    "a job cannot depend on `{}`, which has several tasks",
                    other.name
                );
                at.refuse(
                    message,
                    "refer only to kinds with a `demand` and without `together`",
                );
            }
        }
        make_anti_affinity_symmetric(&mut kinds);
    }
    Some(kinds)
}

/// Reads where jobs arrive, by the position of their kind.
pub fn read_entry_nodes(at: &Cursor) -> Option<BTreeMap<u32, Vec<ContainerId>>> {
    let mut entries = BTreeMap::new();
    for (position, kind) in (0..).zip(at.each_entry()) {
        if let Some(nodes) = kind.optional("entry", read_nodes) {
            entries.insert(position, nodes.into_iter().unique().collect());
        }
    }
    Some(entries)
}

/// Refuses every `entry` in a workload whose jobs get their entries in another way.
pub fn refuse_entry_nodes(workload: &Cursor, why: &str, hint: &str) {
    if let Some(columns) = workload.get("columns")
        && let Some(entry) = columns.get("entry")
    {
        entry.on_key().refuse(why, hint);
    }
    let Some(kinds) = workload.get("jobs") else {
        return;
    };
    for kind in kinds.each_entry() {
        if let Some(entry) = kind.get("entry") {
            entry.on_key().refuse(why, hint);
        }
    }
}

/// A job that may not run beside others keeps those away, too.
fn make_anti_affinity_symmetric(kinds: &mut [Kind]) {
    let own = kinds
        .iter()
        .map(|kind| kind.relations.clone())
        .collect_vec();
    for (number, relations) in (0..).zip(own) {
        let keeps_away = |relation: &Relation| {
            matches!(
                relation.composition,
                Composition::Diff | Composition::Nshare(_)
            )
        };
        for relation in relations
            .iter()
            .filter(|relation| relation.enforce == Enforce::Hard && keeps_away(relation))
        {
            for other in relation.kinds.iter().filter(|other| **other != number) {
                kinds[*other as usize].relations.push(Relation {
                    kinds: vec![number],
                    ..relation.clone()
                });
            }
        }
    }
}

fn read(at: &Cursor, names: &IndexSet<&str>, tasks: &mut usize) -> Option<Kind> {
    let mut kind = Kind {
        name: at.key().into(),
        ..(KIND.read)(at)?
    };
    if kind.weight == 0.0 && kind.running.is_empty() {
        let hint =
            "give it a `weight` above 0, or say where its jobs are `running` when the run starts";
        at.refuse("no job of this kind would ever arrive", hint);
    }
    if let Some(running) = at
        .get("running")
        .filter(|_| kind.running.len() > kind.replicas as usize)
    {
        let nodes = kind.running.len();
        let jobs = kind.replicas;
        running.refuse(
            format!("this names {nodes} nodes, but `replicas` is {jobs}"),
            &*format!("replicas: {nodes}"),
        );
    }
    let mapping = at.field_by("mapping", read_mapping)?;
    let together = at.field("together")?;
    match at.optional("demand", Demand::read) {
        Some(demand) => read_single(at, demand, names, &mut kind),
        None => read_tasks(
            &Cursor {
                mapping: Some(&mapping),
                ..*at
            },
            &mut kind,
        )?,
    }
    let own = if together {
        kind.replicas as usize
    } else {
        kind.demands.len()
    };
    count_tasks(tasks, own)
        .map_err(|why| at.refuse(why, None))
        .ok()?;
    if together {
        join(at, names.get_index_of(at.key())? as u32, &mut kind)?;
    }
    if let Some(container) = at.container() {
        let fits = |node: Host, task| kind.request.fits_task(node.attributes, task);
        find_places(&mut kind.conditions, container, fits);
    }
    Some(kind)
}

/// Makes the replicas of a kind the tasks of one job.
fn join(at: &Cursor, position: u32, kind: &mut Kind) -> Option<()> {
    let tasks = (0..std::mem::replace(&mut kind.replicas, 1))
        .map(RequestId)
        .collect_vec();
    repeat(kind, tasks.len(), &format!("{}-", kind.name));
    for Relation {
        kinds,
        composition,
        enforce,
    } in kind.relations.drain(..)
    {
        if kinds != [position] {
            return at.fail(
                "the tasks of one job cannot depend on other jobs",
                "remove `together`",
            );
        }
        kind.conditions
            .push(Condition::Composition(CompositionCondition {
                nodes: tasks.clone(),
                composition,
                enforce,
            }));
    }
    Some(())
}

/// Gives a kind so many tasks like its first one, also in their conditions. Their names are numbers
/// behind a prefix.
pub fn repeat(kind: &mut Kind, tasks: usize, prefix: &str) {
    let task = |number| RequestNode {
        name: format!("{prefix}{number}").into(),
        ..kind.request.nodes[0].clone()
    };
    kind.request = Request {
        nodes: (1..=tasks).map(task).collect(),
        edges: Vec::new(),
    };
    kind.demands = vec![kind.demands[0].clone(); tasks];
    let on_each = |condition| match condition {
        Condition::Attribute(it) => {
            let on = |task| {
                Condition::Attribute(AttributeCondition {
                    node: RequestId(task),
                    ..it.clone()
                })
            };
            (0..tasks as u32).map(on).collect()
        }
        between_tasks => vec![between_tasks],
    };
    kind.conditions = kind.conditions.drain(..).flat_map(on_each).collect();
}

/// Reads the only task of a kind, and where it may run.
fn read_single(at: &Cursor, demand: Demand, names: &IndexSet<&str>, kind: &mut Kind) {
    Kind {
        request: kind.request,
        demands: kind.demands,
        ..
    } = Kind::single(at.key(), demand);
    let Some(at) = at.get("where") else { return };
    if at.is_list() {
        for item in at.items() {
            condition::read_of_job(&item, names, kind);
        }
        return;
    }
    for entry in at.each_entry() {
        entry.check_attribute(entry.key());
        let values = entry.one_or_more_values();
        crate::schema::comparable::check(
            entry.key(),
            &Test::In(values.clone()),
            Enforce::Hard,
            &entry,
        );
        kind.conditions.push(fits(entry.key(), values));
    }
}

/// The condition that an attribute of the node of the only task has one of these values.
pub fn fits(attribute: &str, values: Vec<Value>) -> Condition {
    let node = RequestId(0);
    let attribute = attribute.to_owned();
    let test = Test::In(values);
    Condition::Attribute(AttributeCondition {
        node,
        attribute,
        test,
        enforce: Enforce::Hard,
    })
}

/// Reads the tasks of a kind, each with what it needs, and their conditions.
fn read_tasks(at: &Cursor, kind: &mut Kind) -> Option<()> {
    let inner = at.get("request")?.declared_fields()?;
    let (mut nodes, names) = inner.required("nodes", |at| request::read_nodes(at, TASK))?;
    for task in &mut nodes {
        request::attributes::derive_demands(at, task);
    }
    kind.demands = nodes
        .iter_mut()
        .map(|node| std::mem::take(&mut node.demand).fixed().unwrap_or_default())
        .collect();
    for demand in &mut kind.demands {
        demand.resize(at.resources.map_or(0, <[_]>::len), 0);
    }
    kind.request = Request {
        nodes,
        edges: Vec::new(),
    };
    if let (Some(types), Some(mapping)) = (at.types(), at.get("mapping")) {
        types.check(&mapping, &kind.request);
    }
    let at = Cursor {
        requests: Some(&names),
        ..*at
    };
    kind.conditions = at
        .optional("conditions", condition::read_all)
        .unwrap_or_default();
    request::read_edges(&inner, &mut kind.request, &names);
    Some(())
}

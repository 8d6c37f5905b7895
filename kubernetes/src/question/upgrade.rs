//! What stays up while all nodes are upgraded, some at a time?

use std::cmp::Reverse;
use std::io;

use crate::directory::Budget;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, draw};
use huddle_problem::wording::{counted, list};
use huddle_problem::workload::outcome::{Execution, JobsOutcome};
use indexmap::IndexMap;
use itertools::Itertools;

use super::{Answer, CHANGE, Case, Cluster, Group, ORDERS, Variant, crash, worst};

/// The most nodes that are named in a reason.
const MAX_NAMED: usize = 4;

/// The copies of one owner, or those that one disruption budget covers.
#[derive(Clone, Default)]
struct Copies {
    is_owner: bool,
    /// How many have a node before the upgrade, and how many of these are ready.
    placed: u64,
    all: u64,
    budget: Option<Budget>,
    /// The fewest that were up at any time, and how many are at the end.
    least: u64,
    last: u64,
    /// How often its pods stop. If they are those of a Job that may not lose so many, the field
    /// that says so.
    stops: usize,
    fails_by: Option<&'static str>,
    /// The nodes of each copy before the upgrade.
    nodes: Vec<Vec<ContainerId>>,
}

impl Copies {
    /// A budget that was not met before is only broken if more copies stop.
    fn has_broken_budget(&self) -> bool {
        self.are_too_few(self.least) || self.is_stuck()
    }

    /// How many fewer are up after the upgrade.
    fn gone(&self) -> u64 {
        if self.fails_by.is_some() {
            self.all
        } else {
            self.all.saturating_sub(self.last)
        }
    }

    /// Whether no copy is ready, and a budget keeps them all where they are.
    fn is_stuck(&self) -> bool {
        self.all == 0 && self.budget.is_some_and(|budget| budget.keeps_unhealthy)
    }

    fn are_too_few(&self, up: u64) -> bool {
        self.budget
            .is_some_and(|budget| up < budget.least.min(self.all))
    }

    /// The nodes with most copies, and how many copies stay up if the upgrade begins with these.
    fn worst_start(&self, at_once: usize) -> (Vec<ContainerId>, u64) {
        let mut first = Vec::new();
        let mut up = self.nodes.iter().collect_vec();
        while first.len() < at_once {
            let counts = up.iter().copied().flatten().counts();
            let Some((node, _)) = counts
                .into_iter()
                .max_by_key(|(node, count)| (*count, Reverse(*node)))
            else {
                break;
            };
            first.push(*node);
            up.retain(|nodes| !nodes.contains(node));
        }
        (first, up.len() as u64)
    }

    /// What its budget asks for if that is broken, and which nodes must not go down together. Or
    /// else, how many do not run again.
    fn why(&self, cluster: &Cluster, at_once: usize) -> String {
        let Some(Budget { least: budget, .. }) = self.budget.filter(|_| self.has_broken_budget())
        else {
            return match (self.gone(), self.fails_by) {
                (0, _) => String::new(),
                (_, Some(field)) => {
                    format!(
                        "the Job fails if it still runs: it loses more pods than `{field}` allows"
                    )
                }
                (1, _) => "1 does not run again".to_owned(),
                (gone, _) => format!("{gone} do not run again"),
            };
        };
        if self.is_stuck() {
            return "its budget lets no pod go, unless it is the only one and says \
                    `unhealthyPodEvictionPolicy: AlwaysAllow`"
                .to_owned();
        }
        let (first, up) = self.worst_start(at_once);
        if !self.are_too_few(up) {
            return format!(
                "its budget asks for {budget}, which is broken once earlier steps have moved or \
                 stopped copies"
            );
        } else if first.len() > MAX_NAMED {
            return format!("its budget asks for {budget}");
        }
        let names = first
            .iter()
            .map(|node| cluster.container().name(*node).to_owned())
            .sorted();
        format!(
            "its budget asks for {budget}, which is broken without {}",
            list(&names.collect_vec())
        )
    }
}

/// Takes `at_once` nodes down at a time, until each was down once, and counts the copies that stay
/// up. The pods of a node stop together, and start elsewhere if there is room. Pods that waited
/// before count once they run; those that are not ready never do.
///
/// Each order of pods has another order of nodes. In a large cluster, these seldom bring the nodes
/// of one workload together. So the start with the nodes that have most of its copies counts, too.
///
/// # Errors
/// When the question was interrupted.
pub fn upgrade(cluster: &Cluster, at_once: usize) -> io::Result<Answer> {
    cluster.at_worst_moment(
        |cluster| at_one_moment(cluster, at_once),
        |answer| !answer.yes,
    )
}

fn at_one_moment(cluster: &Cluster, at_once: usize) -> io::Result<Answer> {
    let variant = |order: u64, first: &[ContainerId]| {
        let mut nodes: Vec<ContainerId> = cluster.container().nodes().collect();
        if order > 0 {
            nodes.sort_by_key(|node| draw(order, Purpose::JobOrder, u64::from(node.0), 1));
        }
        nodes.sort_by_key(|node| !first.contains(node));
        let groups = nodes.chunks(at_once).zip(0..);
        let events =
            groups.flat_map(|(group, step)| crash(group, CHANGE * (1 + 2 * step), Some(CHANGE)));
        Variant {
            events: events.collect(),
            keeps_nodes: true,
            order,
            ..Variant::default()
        }
    };
    let mut variants = (0..ORDERS).map(|order| variant(order, &[])).collect_vec();
    let see = |outcome: &JobsOutcome| Some(copies(cluster, outcome));
    let mut seen = cluster.in_orders(ORDERS, |order| variants[order as usize].clone(), see)?;
    // A no needs a run that shows it.
    let missed = (0..).zip(&seen).find_map(|(order, all)| {
        let mut kept = all.values().filter(|copies| !copies.has_broken_budget());
        kept.find_map(|copies| {
            let (first, up) = copies.worst_start(at_once);
            copies.are_too_few(up).then(|| variant(order, &first))
        })
    });
    if let Some(missed) = missed {
        seen.push(copies(cluster, &cluster.run(&missed)?));
        variants.push(missed);
    }
    let broken = |copies: &IndexMap<String, Copies>| {
        copies
            .values()
            .filter(|copies| copies.has_broken_budget() || copies.gone() > 0)
            .count()
    };
    let gone = |copies: &IndexMap<String, Copies>| -> u64 {
        copies
            .values()
            .filter(|copies| copies.is_owner)
            .map(Copies::gone)
            .sum()
    };
    let (order, worst) = worst(&seen, |copies| (gone(copies), broken(copies)));
    // The fewest that are up are those of any order.
    let mut all = worst.clone();
    for (owner, copies) in seen.iter().flatten() {
        if let Some(known) = all.get_mut(owner) {
            known.least = known
                .least
                .min(copies.least)
                .min(copies.worst_start(at_once).1);
        }
    }
    all.sort_by_cached_key(|_, copies| {
        (
            !copies.has_broken_budget(),
            copies.gone() == 0,
            copies.least,
            Reverse(copies.all),
        )
    });
    let budgets = all
        .values()
        .filter(|copies| copies.has_broken_budget())
        .count();
    let owners = || all.values().filter(|copies| copies.is_owner);
    let workloads = owners().count();
    let down = owners()
        .filter(|copies| copies.least == 0 && copies.all > 0)
        .count();
    let gone = gone(worst);
    let has_budgets = all.values().any(|copies| copies.budget.is_some());
    let well = if has_budgets {
        "no disruption budget is broken"
    } else {
        "all pods run again"
    };
    let mut sentence = match (budgets, gone) {
        (0, 0) if down == 0 => {
            format!("Yes: {well}, and every running workload always has a copy up.")
        }
        (0, 0) => {
            let workloads = counted(workloads as u64, "workload");
            let verb = if down == 1 { "has" } else { "have" };
            format!("Yes: {well}, but {down} of {workloads} {verb} no copy up for a moment.")
        }
        (0, 1) => "No: 1 pod does not run again.".to_owned(),
        (0, gone) => format!("No: {gone} pods do not run again."),
        (budgets, _) => {
            let (first, copies) = &all.first().expect("some budget is broken");
            let of = if copies.is_owner { "of " } else { "" };
            let more = if budgets == 1 {
                String::new()
            } else {
                format!(", and {} more", budgets - 1)
            };
            let least = copies.budget.unwrap_or_default().least;
            let up = copies.least;
            let all = counted(copies.all, "copy");
            let verb = if up == 1 || copies.all == 1 {
                "stays"
            } else {
                "stay"
            };
            let why = if copies.is_stuck() {
                "no copy is ready, so none may be evicted".to_owned()
            } else {
                format!("{up} of {all} {verb} up, and it asks for {least}")
            };
            format!("No: the disruption budget {of}{first} is broken{more}: {why}.")
        }
    };
    let placed: u64 = owners().map(|copies| copies.placed).sum();
    sentence += &match placed - owners().map(|copies| copies.all).sum::<u64>() {
        0 => String::new(),
        1 => " 1 pod is not ready, and does not count.".to_owned(),
        pods => format!(" {pods} pods are not ready, and do not count."),
    };
    sentence += &match cluster.jobs.len() as u64 - placed {
        0 => String::new(),
        1 => " 1 pod waits already.".to_owned(),
        pods => format!(" {pods} pods wait already."),
    };
    let yes = budgets == 0 && gone == 0;
    let group = |(owner, copies): (&String, &Copies)| {
        let why = copies.why(cluster, at_once);
        Group {
            of: owner.clone(),
            count: copies.least,
            total: copies.all,
            why,
            ..Group::default()
        }
    };
    let numbers = [
        ("workloads", workloads),
        ("broken_budgets", budgets),
        ("down", down),
    ];
    let groups = all.iter().map(group).collect();
    let case = Case::new(
        &format!("{at_once} at once"),
        yes,
        &numbers,
        groups,
        variants.swap_remove(order as usize),
    );
    let alike = seen
        .iter()
        .map(|copies| (broken(copies) == 0) == yes)
        .collect_vec();
    cluster.answer(["upgrade", "always up"], sentence, vec![case], &alike)
}

/// How many copies of each owner, and under each budget, were up.
fn copies(cluster: &Cluster, outcome: &JobsOutcome) -> IndexMap<String, Copies> {
    let kinds = &cluster.workload().kinds;
    let groups_of = |kind: usize| {
        let owner = cluster.owner(kind);
        let mut groups = IndexMap::from([(owner.to_string(), None)]);
        groups.extend(
            owner
                .budgets
                .iter()
                .map(|(about, budget)| (about.clone(), Some(*budget))),
        );
        groups
    };
    let groups = (0..kinds.len()).map(groups_of).collect_vec();
    let kind_of = |job: u32| outcome.jobs[job as usize].job.kind as usize;
    let mut all: IndexMap<String, Copies> = IndexMap::new();
    for (position, (name, budget)) in groups.iter().flat_map(|groups| groups.iter().enumerate()) {
        let copies = all.entry(name.clone()).or_default();
        (copies.is_owner, copies.budget) = (position == 0, budget.or(copies.budget));
    }
    // What stops at a moment stops before anything starts again.
    let mut turns: Vec<(Nanos, i64, u32)> = Vec::new();
    let (_, numbers) = cluster.copies(outcome);
    let is_ready = |job: u32| {
        !cluster
            .owner(kind_of(job))
            .not_ready
            .contains(&numbers[job as usize])
    };
    let executions = outcome
        .executions()
        .filter(|execution| execution.ended >= CHANGE && execution.ended > execution.started);
    for Execution {
        job,
        started,
        ended,
        places,
        ..
    } in executions.sorted_by_key(|execution| execution.job)
    {
        for name in groups[kind_of(job)].keys() {
            let copies = &mut all[name];
            copies.placed += u64::from(started < CHANGE);
            if started < CHANGE && is_ready(job) {
                copies.all += 1;
                copies
                    .nodes
                    .push(places.iter().map(|place| place.node).unique().collect());
                copies.least = copies.all;
                copies.last = copies.all;
            }
            copies.stops += usize::from(ended < Nanos::MAX);
            let retries = cluster
                .owner(kind_of(job))
                .retries
                .filter(|_| copies.is_owner);
            copies.fails_by = retries
                .filter(|it| it.is_exceeded(copies.stops))
                .map(|it| it.field);
        }
        turns.extend((started >= CHANGE && is_ready(job)).then_some((started, 1, job)));
        turns.extend((ended < Nanos::MAX && is_ready(job)).then_some((ended, -1, job)));
    }
    for (_, change, job) in turns.into_iter().sorted_unstable() {
        for name in groups[kind_of(job)].keys() {
            let copies = &mut all[name];
            copies.last = copies.last.saturating_add_signed(change);
            copies.least = copies.least.min(copies.last);
        }
    }
    // Pods on a node that is not ready have no node here, but their budget can still hold them
    // there.
    all.retain(|_, copies| copies.placed > 0 || copies.is_stuck());
    all
}

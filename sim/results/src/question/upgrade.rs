//! What stays up while all nodes are upgraded, some at a time?

use std::cmp::Reverse;
use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, draw};
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobsOutcome, Stay};
use indexmap::IndexMap;
use itertools::Itertools;

use super::{Answer, CHANGE, Case, Cluster, Group, ORDERS, Variant, crash, worst};
use crate::jobs::stays;

/// The copies of one owner, or those that one disruption budget covers.
#[derive(Clone, Default)]
struct Copies {
    is_owner: bool,
    all: u64,
    /// So many must stay up by a disruption budget.
    budget: Option<u64>,
    /// The fewest that were up at any time, and how many are at the end.
    least: u64,
    last: u64,
}

impl Copies {
    /// A budget that was not met before is only broken if more copies stop.
    fn has_broken_budget(&self) -> bool {
        self.budget.is_some_and(|budget| self.least < budget.min(self.all))
    }
}

/// Takes `at_once` nodes down at a time, until each was down once, and counts the copies that stay up. The pods of a node stop together, and
/// start elsewhere if there is room. Each order of nodes is another one. Pods that waited before count once they run.
///
/// # Errors
/// When all nodes would be down at once, or the question was interrupted.
pub fn upgrade(cluster: &Cluster, at_once: usize) -> io::Result<Answer> {
    let variant = |order: u64| {
        let mut nodes: Vec<ContainerId> = cluster.container().nodes().collect();
        if order > 0 {
            nodes.sort_by_key(|node| draw(order, Purpose::JobOrder, u64::from(node.0), 1));
        }
        let groups = nodes.chunks(at_once).zip(0..);
        let events = groups.flat_map(|(group, step)| crash(group, CHANGE * (1 + 2 * step), Some(CHANGE)));
        Variant { events: events.collect(), more: None, order }
    };
    let seen = cluster.in_orders(ORDERS, variant, |outcome| Some(copies(cluster, outcome)))?;
    let broken = |copies: &IndexMap<String, Copies>| {
        copies.values().filter(|copies| copies.has_broken_budget() || copies.last < copies.all).count()
    };
    let (order, worst) = worst(&seen, broken);
    // The fewest that are up are those of any order.
    let mut all = worst.clone();
    for (owner, copies) in seen.iter().flatten() {
        if let Some(known) = all.get_mut(owner) {
            (known.least, known.last) = (known.least.min(copies.least), known.last.min(copies.last));
        }
    }
    all.sort_by_cached_key(|_, copies| (!copies.has_broken_budget(), copies.least, Reverse(copies.all)));
    let budgets = all.values().filter(|copies| copies.has_broken_budget()).count();
    let owners = || all.values().filter(|copies| copies.is_owner);
    let workloads = owners().count();
    let down = owners().filter(|copies| copies.least == 0).count();
    let gone: u64 = owners().map(|copies| copies.all.saturating_sub(copies.last)).sum();
    let has_budgets = all.values().any(|copies| copies.budget.is_some());
    let well = if has_budgets { "no disruption budget is broken" } else { "all pods run again" };
    let sentence = match (budgets, gone) {
        (0, 0) if down == 0 => format!("Yes: {well}, and every workload always has a copy up."),
        (0, 0) => {
            let (workloads, verb) =
                (counted(workloads as u64, "workload"), if down == 1 { "has" } else { "have" });
            format!("Yes: {well}, but {down} of {workloads} {verb} no copy up for a moment.")
        }
        (0, 1) => "No: 1 pod does not run again.".to_owned(),
        (0, gone) => format!("No: {gone} pods do not run again."),
        (budgets, _) => {
            let (first, copies) = &all.first().expect("some budget is broken");
            let of = if copies.is_owner { "of " } else { "" };
            let more = if budgets == 1 { String::new() } else { format!(", and {} more", budgets - 1) };
            let least = copies.budget.unwrap_or(0);
            let (up, all) = (copies.least, counted(copies.all, "copy"));
            let verb = if up == 1 || copies.all == 1 { "stays" } else { "stay" };
            format!(
                "No: the disruption budget {of}{first} is broken{more}: {up} of {all} {verb} up, and it asks for {least}."
            )
        }
    };
    let yes = budgets == 0 && gone == 0;
    let group = |(owner, copies): (&String, &Copies)| {
        let budget = copies.budget.filter(|_| copies.has_broken_budget());
        let why = budget.map(|budget| format!("its budget asks for {budget}")).unwrap_or_default();
        Group { of: owner.clone(), count: copies.least, total: copies.all, why, ..Group::default() }
    };
    let numbers = [("workloads", workloads), ("broken_budgets", budgets), ("down", down)];
    let groups = all.iter().map(group).collect();
    let case = Case::new(&format!("{at_once} at once"), yes, &numbers, groups, variant(order));
    let alike = seen.iter().map(|copies| (broken(copies) == 0) == yes).collect_vec();
    Ok(cluster.answer(["upgrade", "always up"], sentence, vec![case], &alike))
}

/// How many copies of each owner, and under each budget, were up.
fn copies(cluster: &Cluster, outcome: &JobsOutcome) -> IndexMap<String, Copies> {
    let kinds = &cluster.workload().kinds;
    let groups_of = |kind: usize| {
        let owner = cluster.owner(kind);
        let mut groups = IndexMap::from([(owner.to_string(), None)]);
        groups.extend(owner.budgets.iter().map(|(about, least)| (about.clone(), Some(*least))));
        groups
    };
    let groups = (0..kinds.len()).map(groups_of).collect_vec();
    let kind_of = |job: u32| outcome.jobs[job as usize].job.kind as usize;
    let mut all: IndexMap<String, Copies> = IndexMap::new();
    // What stops at a moment stops before anything starts again.
    let mut turns: Vec<(Nanos, i64, u32)> = Vec::new();
    let stays = stays(outcome).filter(|stay| stay.ended >= CHANGE && stay.ended > stay.started);
    for Stay { job, started, ended, .. } in stays.sorted_by_key(|stay| stay.job) {
        for (position, (name, budget)) in groups[kind_of(job)].iter().enumerate().filter(|_| started < CHANGE)
        {
            let copies = all.entry(name.clone()).or_default();
            copies.all += 1;
            (copies.least, copies.last) = (copies.all, copies.all);
            (copies.is_owner, copies.budget) = (position == 0, *budget);
        }
        turns.extend((started >= CHANGE).then_some((started, 1, job)));
        turns.extend((ended < Nanos::MAX).then_some((ended, -1, job)));
    }
    for (_, change, job) in turns.into_iter().sorted_unstable() {
        for name in groups[kind_of(job)].keys() {
            let Some(copies) = all.get_mut(name) else { continue };
            copies.last = copies.last.saturating_add_signed(change);
            copies.least = copies.least.min(copies.last);
        }
    }
    all
}

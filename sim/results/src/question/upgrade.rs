//! What stays up while all nodes are upgraded, some at a time?

use std::cmp::Reverse;
use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, draw};
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use indexmap::IndexMap;
use itertools::Itertools;

use super::{Answer, CHANGE, Case, Cluster, Group, ORDERS, Variant, crash, worst};

/// The copies of one owner.
#[derive(Clone, Default)]
struct Copies {
    all: u64,
    /// So many can stop at once without breaking a disruption budget.
    spare: Option<u64>,
    /// The fewest that were up at any time, and how many are at the end.
    least: u64,
    last: u64,
    /// How many are down at the moment that is looked at.
    down: i64,
}

impl Copies {
    fn has_broken_budget(&self) -> bool {
        self.spare.is_some_and(|spare| self.all - self.least > spare)
    }
}

/// Takes `at_once` nodes down at a time, until each was down once, and counts the copies that stay up. The pods of a node stop together, and
/// start elsewhere if there is room. Each order of nodes is another one. Pods that waited before do not count.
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
    let down = all.values().filter(|copies| copies.least == 0).count();
    let gone: u64 = all.values().map(|copies| copies.all - copies.last).sum();
    let has_budgets = all.values().any(|copies| copies.spare.is_some());
    let well = if has_budgets { "no disruption budget is broken" } else { "all pods run again" };
    let sentence = match (budgets, gone) {
        (0, 0) if down == 0 => format!("Yes: {well}, and every workload always has a copy up."),
        (0, 0) => {
            format!("Yes: {well}, but {down} of {} workloads have no copy up for a moment.", all.len())
        }
        (0, gone) => format!("No: {gone} pods do not run again."),
        (budgets, _) => {
            let (first, copies) = &all.first().expect("some budget is broken");
            let more = if budgets == 1 { String::new() } else { format!(", and {} more", budgets - 1) };
            let least = copies.all - copies.spare.unwrap_or(0);
            format!(
                "No: the disruption budget of {first} is broken{more}: {} of {} copies stay up, and it asks for {least}.",
                copies.least, copies.all
            )
        }
    };
    let yes = budgets == 0 && gone == 0;
    let group = |(owner, copies): (&String, &Copies)| {
        let spare = copies.spare.filter(|_| copies.has_broken_budget());
        let why =
            spare.map(|spare| format!("its budget asks for {}", copies.all - spare)).unwrap_or_default();
        Group { of: owner.clone(), count: copies.least, total: copies.all, why, ..Group::default() }
    };
    let numbers = [("workloads", all.len()), ("broken_budgets", budgets), ("down", down)];
    let groups = all.iter().map(group).collect();
    let case = Case::new(&format!("{at_once} at once"), yes, &numbers, groups, variant(order));
    let alike = seen.iter().map(|copies| (broken(copies) == 0) == yes).collect_vec();
    Ok(cluster.answer(["upgrade", "always up"], sentence, vec![case], &alike))
}

/// How many copies of each owner were up.
fn copies(cluster: &Cluster, outcome: &JobsOutcome) -> IndexMap<String, Copies> {
    let kinds = &cluster.workload().kinds;
    let owners: Vec<String> = (0..kinds.len()).map(|kind| cluster.owner(kind).to_string()).collect();
    let mut all: IndexMap<String, Copies> = IndexMap::new();
    let owner_of = |job: usize| &owners[outcome.jobs[job].job.kind as usize];
    // What stops at a moment stops before anything starts again.
    let mut turns: Vec<(Nanos, bool, usize)> = Vec::new();
    let mut has_run = vec![false; outcome.jobs.len()];
    for stay in outcome.interrupted.iter().filter(|stay| stay.ended >= CHANGE) {
        let job = stay.job as usize;
        has_run[job] |= stay.started < CHANGE;
        turns.push((stay.ended, false, job));
        turns.extend(stay.settled.map(|at| (at, true, job)));
    }
    for (job, record) in outcome.jobs.iter().enumerate() {
        has_run[job] |= record.started.is_some_and(|started| started < CHANGE);
        if has_run[job] {
            let copies = all.entry(owner_of(job).clone()).or_default();
            copies.all += 1;
            copies.least += 1;
            copies.last += u64::from(record.state == JobState::Running);
        }
    }
    for (kind, owner) in kinds.iter().zip(&owners) {
        if let Some(copies) = all.get_mut(owner)
            && kind.available > 0
        {
            let spare = u64::from(kind.replicas.saturating_sub(kind.available));
            copies.spare = Some(copies.spare.unwrap_or(spare).min(spare));
        }
    }
    for (_, starts, job) in turns.into_iter().filter(|(.., job)| has_run[*job]).sorted_unstable() {
        let copies = &mut all[owner_of(job)];
        copies.down += if starts { -1 } else { 1 };
        copies.least = copies.least.min(copies.all.saturating_add_signed(-copies.down));
    }
    all
}

//! How many more copies fit, and what runs out first?

use std::cmp::Reverse;
use std::io;

use huddle_problem::model::{Enforce, RequestId};
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::placement::Place;
use huddle_problem::workload::refusal::{Filter, Refusal};
use huddle_problem::workload::{Demand, FreeCapacity, Kind};
use itertools::Itertools;

use super::{Answer, Case, Cluster, Group, ORDERS, Variant, answer, worst};

/// The most copies that are tried.
const MAX_COPIES: u64 = 1_000_000;

/// Adds copies of a kind until none fits any more. They take nobody's room, whatever their
/// priority.
///
/// # Errors
/// When the question was interrupted.
pub fn fit(cluster: &Cluster, kind: usize) -> io::Result<Answer> {
    let copies = |answer: &Answer| {
        answer.cases[0]
            .groups
            .first()
            .map_or(u64::MAX, |group| group.count)
    };
    cluster.at_worst_moment(
        |cluster| at_one_moment(cluster, kind),
        |answer| Reverse(copies(answer)),
    )
}

fn at_one_moment(cluster: &Cluster, kind: usize) -> io::Result<Answer> {
    let Kind {
        demands,
        relations,
        priority,
        preempts,
        ..
    } = &cluster.workload().kinds[kind];
    let before = cluster.run(&Variant::default())?;
    // No more than this fit if each node is filled by itself; the next one says what is missing.
    let resources = 0..cluster.workload().resources.len();
    let copies_of = |demand: &Demand| {
        let on_node = |room: &FreeCapacity| {
            let fit = resources
                .clone()
                .filter_map(|resource| room.amount(resource).checked_div(demand[resource]));
            fit.min().unwrap_or(MAX_COPIES)
        };
        before
            .free_capacities
            .iter()
            .map(on_node)
            .fold(0, u64::saturating_add)
    };
    let most = demands.iter().map(copies_of).min().unwrap_or(0);
    let variant = Variant {
        more: Some((kind, most.min(MAX_COPIES) + 1)),
        ..Variant::default()
    };
    let see = |outcome: &JobsOutcome| {
        let fit = outcome.jobs[cluster.jobs.len()..]
            .iter()
            .filter(|record| record.state == JobState::Running);
        Some((fit.count(), outcome.refusals[kind].clone()))
    };
    // Where one copy goes then decides where the next may go.
    let is_entangled = demands.len() > 1 || relations.iter().any(|it| it.enforce == Enforce::Hard);
    let orders = if is_entangled {
        ORDERS
    } else {
        cluster.orders(&before)
    };
    let seen = cluster.in_orders(orders, |_| variant.clone(), see)?;
    let (order, (copies, refusal)) = worst(&seen, |(fit, _)| usize::MAX - fit);
    let of = cluster.owner(kind).to_string();
    let refusal = refusal.clone().unwrap_or_default();
    let scarce = scarce(&refusal);
    let mut sentence = match copies {
        0 => format!("No: not one more copy of {of} fits: {scarce}."),
        copies if *copies as u64 > MAX_COPIES => {
            format!("Yes: more than {MAX_COPIES} copies of {of} fit.")
        }
        1 => format!("Yes: 1 more copy of {of} fits. Then {scarce}."),
        copies => format!("Yes: {copies} more copies of {of} fit. Then {scarce}."),
    };
    let may_run = |place: &Place| {
        cluster.workload().kinds[kind]
            .base(cluster.container(), place.node, RequestId(0))
            .is_some()
    };
    let is_lower = |record: &JobRecord| {
        record.state == JobState::Running
            && record.places.iter().any(may_run)
            && cluster.workload().kinds[record.job.kind as usize].priority < *priority
    };
    if *preempts
        && refusal
            .obstacles
            .iter()
            .any(|(it, _)| it.filter > Filter::Attributes)
        && before.jobs.iter().any(is_lower)
    {
        sentence += " More may fit by preempting pods of a lower priority.";
    }
    let total = cluster
        .jobs
        .iter()
        .filter(|job| cluster.owner(job.kind as usize).is(cluster.owner(kind)))
        .count()
        + copies;
    let group = Group {
        of: of.clone(),
        count: *copies as u64,
        total: total as u64,
        why: refusal.to_string(),
        nearest: answer::nearest(&refusal, cluster),
        names: Vec::new(),
    };
    let groups = Vec::from_iter((*copies as u64 <= MAX_COPIES).then_some(group));
    let case = Case::new(&of, *copies > 0, &[], groups, Variant { order, ..variant });
    let alike = seen.iter().map(|(fit, _)| fit == copies).collect_vec();
    cluster.answer(["fit", "new"], sentence, vec![case], &alike)
}

/// What is wrong with most of the nodes that could take a copy otherwise.
fn scarce(refusal: &Refusal) -> String {
    let found = refusal
        .obstacles
        .iter()
        .find_or_first(|(obstacle, _)| obstacle.filter > Filter::Attributes);
    let Some((obstacle, count)) = found else {
        return refusal.held.as_ref().map_or_else(
            || refusal.to_string(),
            |why| format!("the next one is held back ({why})"),
        );
    };
    match obstacle
        .what
        .strip_prefix("with ")
        .filter(|_| obstacle.filter == Filter::Capacity)
    {
        Some(too_little) => format!("there is {too_little}"),
        None => format!("no node is left: {count} {}", obstacle.what),
    }
}

//! How many more replicas fit, and what runs out first?

use std::cmp::Reverse;

use huddle_problem::model::{Enforce, RequestId};
use huddle_problem::workload::Demand;
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Filter, Refusal};
use itertools::Itertools;

use super::caveats::Caveats;
use super::{Answer, Case, Cluster, Error, Group, ORDERS, Variant, Verdict, answer, moment, worst};

/// The most copies that are tried.
const MAX_COPIES: u64 = 1_000_000;

/// Adds copies of a kind until none fits any more, or a ResourceQuota is used up. They preempt no
/// pod, unless not even one fits otherwise.
///
/// # Errors
/// When the question was interrupted.
pub fn fit(cluster: &Cluster, kind: usize) -> Result<Answer, Error> {
    let copies = |answer: &Answer| {
        let group = answer.cases[0].groups.first();
        Reverse(group.map_or(u64::MAX, |group| group.count))
    };
    cluster.at_worst_moment(|cluster| at_one_moment(cluster, kind), copies)
}

/// The new copies in one order.
struct Observed {
    copies: u64,
    /// Why the next one gets no node.
    refusal: Refusal,
    /// Whether none could run even on empty nodes.
    is_hopeless: bool,
    caveats: Caveats,
}

fn at_one_moment(cluster: &Cluster, kind: usize) -> Result<Answer, Error> {
    let owner = cluster.owner(kind);
    let before = cluster.run(&Variant::default())?;
    let allowed = owner.quota.as_ref().map_or(u64::MAX, |quota| quota.pods);
    // One more than can fit, so that its refusal says what runs out.
    let tried = (upper_bound(cluster, kind, &before) + 1).min(allowed);
    let mut variant = Variant {
        more: Some((kind, tried)),
        ..Variant::default()
    };
    let mut observed = try_copies(cluster, kind, &variant, &before)?;
    let could_preempt = {
        let fewest = worst(&observed, |it| Reverse(it.copies)).1;
        fewest.copies < allowed && could_preempt(cluster, kind, &fewest.refusal, &before)
    };
    let mut needs_preemption = false;
    if could_preempt && observed.iter().any(|it| it.copies == 0) {
        let preempting = Variant {
            more: Some((kind, 1)),
            more_preempt: true,
            ..Variant::default()
        };
        let with_preemption = try_copies(cluster, kind, &preempting, &before)?;
        needs_preemption = with_preemption.iter().all(|it| it.copies == 1);
        if needs_preemption {
            variant = preempting;
            observed = with_preemption;
        }
    }
    let (order, fewest) = worst(&observed, |it| Reverse(it.copies));
    let copies = fewest.copies;
    let mut caveats = Caveats::default();
    for order in &observed {
        caveats.extend(&order.caveats);
    }
    caveats
        .doubts
        .extend(cluster.contradiction(&before, |_| true));
    let verdict = caveats.verdict(copies > 0, allowed == 0 || fewest.is_hopeless);

    let of = owner.to_string();
    let quota = owner.quota.as_ref().filter(|_| copies == allowed);
    let limit = quota.map_or_else(|| scarce(&fewest.refusal), |quota| quota.reason.clone());
    let mut sentence = match copies {
        _ if verdict == Verdict::CannotTell => {
            format!(
                "Cannot tell how many more copies of {of} fit: {}.",
                caveats.reason()
            )
        }
        _ if needs_preemption => format!(
            "Yes: at least 1 more copy of {of} fits, but only by preempting pods of a lower \
             priority."
        ),
        0 => format!("No: not one more copy of {of} fits: {limit}."),
        1 => format!("Yes: 1 more copy of {of} fits. Then {limit}."),
        2..=MAX_COPIES => format!("Yes: {copies} more copies of {of} fit. Then {limit}."),
        _ => format!("Yes: more than {MAX_COPIES} copies of {of} fit."),
    };
    if verdict == Verdict::Yes && could_preempt && !needs_preemption {
        sentence += " More may fit by preempting pods of a lower priority.";
    }
    let jobs = cluster.jobs.iter();
    let present = jobs.filter(|job| cluster.owner(job.kind as usize).is(owner));
    let group = Group {
        of: of.clone(),
        count: copies,
        total: present.count() as u64 + copies,
        state: "new".to_owned(),
        why: match quota {
            Some(_) => limit,
            None if needs_preemption => String::new(),
            None => fewest.refusal.to_string(),
        },
        nearest: match quota {
            Some(_) => Vec::new(),
            None => answer::nearest(&fewest.refusal, cluster),
        },
        names: Vec::new(),
    };
    let groups = (copies <= MAX_COPIES)
        .then_some(group)
        .into_iter()
        .collect();
    let variant = Variant { order, ..variant };
    let case = Case::new(&of, verdict, &[], groups, caveats, variant);
    let alike = observed.iter().map(|it| it.copies == copies).collect_vec();
    cluster.answer("fit", sentence, vec![case], &alike)
}

/// How many copies would fit if only the free capacity of each node counted.
fn upper_bound(cluster: &Cluster, kind: usize, before: &JobsOutcome) -> u64 {
    let resources = 0..cluster.workload().resources.len();
    let copies_of = |demand: &Demand| {
        let on_each_node = before.free_capacities.iter().map(|free| {
            let by_resource = resources
                .clone()
                .filter_map(|resource| free.amount(resource).checked_div(demand[resource]));
            by_resource.min().unwrap_or(MAX_COPIES)
        });
        on_each_node.fold(0, u64::saturating_add)
    };
    let demands = &cluster.workload().kinds[kind].demands;
    let bound = demands.iter().map(copies_of).min().unwrap_or(0);
    bound.min(MAX_COPIES)
}

/// Runs a variant with more copies, in as many orders as can make a difference.
fn try_copies(
    cluster: &Cluster,
    kind: usize,
    variant: &Variant,
    before: &JobsOutcome,
) -> Result<Vec<Observed>, Error> {
    let own = &cluster.workload().kinds[kind];
    // Where one copy goes then decides where the next may go.
    let is_entangled =
        own.demands.len() > 1 || own.relations.iter().any(|it| it.enforce == Enforce::Hard);
    let orders = if is_entangled {
        ORDERS
    } else {
        cluster.orders(before)
    };
    cluster.in_orders(orders, variant, |outcome| {
        let new = cluster.jobs.len()..outcome.jobs.len();
        let running = new
            .clone()
            .filter(|job| outcome.jobs[*job].state == JobState::Running);
        let fits = moment::fits_empty_nodes(&cluster.plan, &[]);
        Observed {
            copies: running.count() as u64,
            refusal: outcome.refusals[kind].clone().unwrap_or_default(),
            is_hopeless: cluster.is_hopeless(outcome, kind, fits),
            caveats: cluster.caveats(outcome, new),
        }
    })
}

/// Whether pods of a lower priority run on nodes that a copy could use otherwise.
fn could_preempt(cluster: &Cluster, kind: usize, refusal: &Refusal, before: &JobsOutcome) -> bool {
    let kinds = &cluster.workload().kinds;
    let own = &kinds[kind];
    let may_run = |place: &Place| {
        own.base(cluster.container().attributes_of(place.node), RequestId(0))
            .is_some()
    };
    let is_victim = |record: &JobRecord| {
        record.state == JobState::Running
            && record.places.iter().any(may_run)
            && kinds[record.job.kind as usize].priority < own.priority
    };
    let mut obstacles = refusal.obstacles.iter();
    own.preempts
        && obstacles.any(|(obstacle, _)| obstacle.filter > Filter::Attributes)
        && before.jobs.iter().any(is_victim)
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
    match &obstacle.scarce {
        Some(resources) => format!("there is too little {resources}"),
        None => format!("no node is left: {count} {}", obstacle.what),
    }
}

//! Does everything run again without some nodes?

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use itertools::Itertools;

use super::{Answer, CHANGE, Case, Cluster, Group, ORDERS, Variant, worst};

/// Takes the nodes of one place after the other away, such as those of each zone, and sees which
/// pods do not run again. Pods that waited before do not count, but those on a lost node that was
/// not ready do. Lost nodes count as deleted; the answer also says what waits until they are.
///
/// # Errors
/// When the question was interrupted.
pub fn lose(cluster: &Cluster, places: &[(String, Vec<ContainerId>)]) -> io::Result<Answer> {
    // The orders that end alike are those of the place with the fewest.
    let mut cases = Vec::new();
    let mut alike = vec![true; ORDERS as usize];
    let mut most_preempted = 0;
    for (name, nodes) in places {
        let try_at = |(moment, cluster)| try_without(cluster, moment, name, nodes);
        let mut tried: Vec<_> = cluster.moments().enumerate().map(try_at).try_collect()?;
        let moment = worst(&tried, |(case, ..)| case.numbers["lost"]).0;
        let (case, here, preempted) = tried.swap_remove(moment as usize);
        most_preempted = most_preempted.max(preempted);
        alike = std::cmp::min_by_key(alike, here, |alike| alike.iter().filter(|is| **is).count());
        cases.push(case);
    }
    let first_named = cases
        .iter()
        .min_by_key(|case| Reverse(case.numbers["lost"]));
    let cluster = cluster.at(first_named.map_or(0, |case| case.variant.moment));
    let mut sentence = sentence(&cases);
    if cluster.jobs.len() > cluster.settled() {
        let before = cluster.run(&Variant::default())?;
        let counted: BTreeSet<_> = places
            .iter()
            .flat_map(|(_, nodes)| homeless(cluster, &before, nodes))
            .collect();
        let waiting = before
            .jobs
            .iter()
            .positions(|record| record.state != JobState::Running)
            .filter(|job| !counted.contains(job));
        sentence += &match waiting.count() {
            0 => String::new(),
            1 => " 1 pod waits already, and does not count.".to_owned(),
            pods => format!(" {pods} pods wait already, and do not count."),
        };
    }
    if most_preempted > 0 {
        let up_to = if cases.len() > 1 { "up to " } else { "" };
        sentence += &format!(
            " Pods of a higher priority preempt {up_to}{} on the other nodes.",
            counted(most_preempted, "pod")
        );
    }
    if let Some(most @ 1..) = cases
        .iter()
        .filter_map(|case| case.numbers.get(HELD).copied())
        .max()
    {
        let pods = counted(
            most,
            if cases.iter().all(|case| case.yes) {
                "pod"
            } else {
                "more pod"
            },
        );
        sentence += &format!(
            " Until the lost nodes are deleted, topology spread constraints hold back up to \
             {pods}."
        );
    }
    sentence.extend(
        places
            .iter()
            .find_map(|(name, nodes)| without_control_plane(cluster, name, nodes)),
    );
    sentence.extend(
        places
            .iter()
            .find_map(|(name, nodes)| without_daemons(cluster, name, nodes)),
    );
    let mut moments = cases
        .iter()
        .filter(|case| !case.yes)
        .map(|case| case.variant.moment)
        .unique();
    match (moments.next(), moments.next()) {
        (None, _) => {}
        (Some(_), None) => sentence.extend(cluster.when.as_deref()),
        (Some(_), Some(_)) => sentence += " These are at the peaks of different resources.",
    }
    cluster.answer(["lose", "lost"], sentence, cases, &alike)
}

/// The case of one place at one moment. With it come the orders that end alike, and how many pods
/// are preempted.
fn try_without(
    cluster: &Cluster,
    moment: usize,
    name: &str,
    nodes: &[ContainerId],
) -> io::Result<(Case, Vec<bool>, u64)> {
    let see = |outcome: &JobsOutcome| {
        let (mut displaced, mut gone) = cluster.displaced(outcome);
        for job in homeless(cluster, outcome, nodes) {
            if displaced.insert(job) && outcome.jobs[job].state != JobState::Running {
                gone.push(job);
            }
        }
        let preempted = outcome
            .interrupted
            .iter()
            .filter(|execution| execution.is_preempted && execution.ended >= CHANGE);
        Some((
            gone.len(),
            displaced.len(),
            preempted.unique_by(|execution| execution.job).count(),
            cluster.groups(outcome, gone),
        ))
    };
    let variant = Variant {
        moment,
        ..Variant::without(nodes)
    };
    let seen = cluster.in_orders(ORDERS, |_| variant.clone(), see)?;
    let (order, (gone, displaced, preempted, groups)) = worst(&seen, |(gone, ..)| *gone);
    let alike = seen.iter().map(|(other, ..)| other == gone).collect();
    // One job stands for each kind that comes at another time.
    let stranded = cluster.stranded(nodes).map(|kind| Group {
        of: cluster.owner(kind).to_string(),
        count: 1,
        total: 1,
        why: "comes at another time, and does not fit on the remaining nodes".to_owned(),
        ..Group::default()
    });
    let stranded = stranded.collect_vec();
    let pods = displaced + stranded.len();
    let lost = gone + stranded.len();
    let mut numbers = vec![("nodes", nodes.len()), ("pods", pods), ("lost", lost)];
    if cluster
        .directory()
        .owners
        .values()
        .any(|owner| owner.counts_lost_nodes)
    {
        numbers.push((HELD, held_back(cluster, nodes, order, groups)?));
    }
    let groups = [groups.clone(), stranded].concat();
    Ok((
        Case::new(
            name,
            lost == 0,
            &numbers,
            groups,
            Variant { order, ..variant },
        ),
        alike,
        *preempted as u64,
    ))
}

/// The jobs of pods that are bound to those of these nodes that are not ready.
fn homeless(cluster: &Cluster, outcome: &JobsOutcome, nodes: &[ContainerId]) -> Vec<usize> {
    let is_lost = |name: &str| {
        cluster
            .container()
            .find(name)
            .is_some_and(|node| nodes.contains(&node))
    };
    let is_homeless = |(record, number): (&JobRecord, usize)| {
        let owner = cluster.owner(record.job.kind as usize);
        owner
            .homeless
            .iter()
            .any(|(position, node)| *position == number && is_lost(node))
    };
    if !nodes
        .iter()
        .any(|node| cluster.directory.not_ready.contains(&node.index()))
    {
        return Vec::new();
    }
    outcome
        .jobs
        .iter()
        .zip(cluster.copies(outcome).1)
        .positions(is_homeless)
        .collect()
}

/// Says so if some DaemonSet has all its pods on these nodes.
pub(super) fn without_daemons(
    cluster: &Cluster,
    name: &str,
    nodes: &[ContainerId],
) -> Option<String> {
    let lost = nodes.iter().map(|node| node.index()).collect();
    let mut gone = cluster
        .directory
        .daemons
        .iter()
        .filter(|(_, nodes)| nodes.is_subset(&lost));
    let (first, _) = gone.next()?;
    let more = match gone.count() {
        0 => String::new(),
        more => format!(" or of {}", counted(more as u64, "other DaemonSet")),
    };
    Some(format!(" Without {name}, no pod of {first}{more} is left."))
}

/// Says so if the control plane stops without these nodes.
fn without_control_plane(cluster: &Cluster, name: &str, nodes: &[ContainerId]) -> Option<String> {
    cluster
        .directory
        .lacks_without(&nodes.iter().map(|node| node.index()).collect_vec())
        .map(|what| {
            format!(
                " This assumes that the control plane still works, although it has no {what} \
                 without {name}."
            )
        })
}

/// The name of the number that [`held_back`] finds.
const HELD: &str = "held_back";

/// How many more pods wait while the lost nodes are not deleted. Until then, a topology spread
/// constraint counts their places as empty ones.
pub(super) fn held_back(
    cluster: &Cluster,
    nodes: &[ContainerId],
    order: u64,
    lost: &[Group],
) -> io::Result<usize> {
    let outcome = cluster.run(&Variant {
        keeps_nodes: true,
        order,
        ..Variant::without(nodes)
    })?;
    let owners = cluster
        .displaced(&outcome)
        .1
        .into_iter()
        .map(|job| cluster.owner(outcome.jobs[job].job.kind as usize));
    let waiting = owners
        .filter(|owner| owner.counts_lost_nodes)
        .map(ToString::to_string)
        .counts();
    let lost = |of: &String| {
        lost.iter()
            .filter(|it| it.of == *of)
            .map(|it| it.count as usize)
            .sum()
    };
    Ok(waiting
        .iter()
        .map(|(of, count)| count.saturating_sub(lost(of)))
        .sum())
}

/// The most places that are named in a sentence.
const MAX_PLACES: usize = 3;

fn sentence(cases: &[Case]) -> String {
    let bad = cases
        .iter()
        .filter(|case| !case.yes)
        .sorted_by_key(|case| Reverse(case.numbers["lost"]));
    let is_lost = |case: &Case| {
        let verb = if case.about.starts_with("nodes ") {
            "are"
        } else {
            "is"
        };
        format!("if {} {verb} lost", case.about)
    };
    let Some((worst, others)) = bad.as_slice().split_first() else {
        return match cases {
            [case] if case.numbers["pods"] == 0 => {
                format!("Yes: {}, no pod has to move.", is_lost(case))
            }
            [case] if case.numbers["pods"] == 1 => {
                format!("Yes: {}, 1 pod stops and runs again.", is_lost(case))
            }
            [case] => format!(
                "Yes: {}, all {} pods run again.",
                is_lost(case),
                case.numbers["pods"]
            ),
            [case, ..] => {
                let label = case.about.split(' ').next().unwrap_or_default();
                format!("Yes: whichever {label} is lost, all pods run again.")
            }
            [] => "Yes: nothing is lost.".to_owned(),
        };
    };
    let counts = |case: &Case| format!("{} of {}", case.numbers["lost"], case.numbers["pods"]);
    let pods = if worst.numbers["pods"] == 1 {
        "pod"
    } else {
        "pods"
    };
    let verb = if worst.numbers["lost"] == 1 {
        "does"
    } else {
        "do"
    };
    let mut sentence = format!(
        "No: {}, {} {pods} {verb} not run again",
        is_lost(worst),
        counts(worst)
    );
    for case in others.iter().take(MAX_PLACES - 1) {
        sentence += &format!("; if {} is, {}", case.about, counts(case));
    }
    if others.len() >= MAX_PLACES {
        sentence += &format!(
            "; and {} more are not safe to lose",
            others.len() + 1 - MAX_PLACES
        );
    }
    sentence + "."
}

//! Does every workload stay up without some nodes?
//!
//! A lost node goes through two phases. While it is unreachable, it still counts for topology
//! spread constraints, its StatefulSet pods are not replaced, and its disks stay attached: such
//! pods are *held back*. Once it is deleted, whatever still has no node is *lost*. An [`Outage`] in
//! either phase is a no.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::wording::{counted, list};
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use itertools::{Itertools, chain};

use super::caveats::Caveats;
use super::outage::{Loss, workloads};
use super::{
    Answer, CHANGE, Case, Cluster, Domain, Error, Group, ORDERS, Outage, Variant, Verdict,
    map_while, worst,
};

const LOST: &str = "lost";
const HELD_BACK: &str = "held_back";

/// The most failure domains that a sentence names besides the worst one.
const MAX_NAMED: usize = 3;

/// Takes away one failure domain after the other, such as the nodes of each zone. Pods that were
/// pending before do not count, but those on a lost node that was not ready do.
///
/// # Errors
/// When the question was interrupted.
pub fn lose(cluster: &Cluster, domains: &[(Domain, Vec<ContainerId>)]) -> Result<Answer, Error> {
    let before = cluster.run(&Variant::default())?;
    let mut cases = Vec::new();
    // The orders that end alike are those of the domain with the fewest.
    let mut alike = vec![true; ORDERS as usize];
    let mut preempted = 0;
    for (domain, nodes) in domains {
        let trial = try_loss(cluster, &before, domain, &Variant::without(nodes))?;
        preempted = preempted.max(trial.preempted);
        alike = std::cmp::min_by_key(alike, trial.alike, |it| it.iter().filter(|is| **is).count());
        cases.push(trial.case);
    }
    let daemons = domains
        .iter()
        .find_map(|(domain, nodes)| without_daemons(cluster, &domain.to_string(), nodes));
    let mut sentence = verdict_in_words(&cases, daemons.is_some());
    if cases.iter().all(|case| case.doubts.is_empty()) {
        sentence += &consequences(&cases, preempted);
    }
    let stranded: BTreeSet<usize> = domains
        .iter()
        .flat_map(|(_, nodes)| stranded(cluster, &before, nodes))
        .collect();
    let stuck = stuck(cluster, &before);
    let pending = before
        .jobs
        .iter()
        .enumerate()
        .filter(|(job, record)| record.state != JobState::Running || stuck.contains(job))
        .filter(|(job, _)| !stranded.contains(job));
    sentence += &match pending.count() {
        0 => String::new(),
        1 => " 1 pod waits already, and does not count.".to_owned(),
        pods => format!(" {pods} pods wait already, and do not count."),
    };
    sentence.extend(daemons);
    let moments = cases
        .iter()
        .filter(|case| case.numbers[LOST] > 0)
        .map(|case| case.variant.moment);
    match moments.unique().collect_vec()[..] {
        [] => {}
        [moment] => sentence.extend(cluster.at(moment).when.as_deref()),
        _ => sentence += " These are at the peaks of different resources.",
    }
    cluster.answer("lose", sentence, cases, &alike)
}

/// The loss of one failure domain, in all orders.
pub(super) struct Trial {
    /// The order that ended worst.
    pub case: Case,
    /// Whether each order ends like it.
    alike: Vec<bool>,
    preempted: usize,
}

/// Tries a loss at each moment, and returns the worst. `before` is a run without any change.
pub(super) fn try_loss(
    cluster: &Cluster,
    before: &JobsOutcome,
    domain: &Domain,
    variant: &Variant,
) -> Result<Trial, Error> {
    let name = &domain.to_string();
    let mut doubts = Caveats::default();
    doubts.doubts.extend(chain(
        without_control_plane(cluster, name, &variant.lost),
        cluster.contradiction(before, |_| true),
    ));
    let mut trials = Vec::new();
    for (moment, cluster) in cluster.moments().enumerate() {
        let variant = Variant {
            moment,
            ..variant.clone()
        };
        trials.push(try_orders(cluster, name, variant, doubts.clone())?);
    }
    let severity = |Trial { case, .. }: &Trial| (workloads(&case.outages), case.numbers[LOST]);
    let moment = worst(&trials, severity).0;
    let mut trial = trials.swap_remove(moment as usize);
    trial.case.domain = Some(domain.clone());
    Ok(trial)
}

fn try_orders(
    cluster: &Cluster,
    name: &str,
    variant: Variant,
    mut caveats: Caveats,
) -> Result<Trial, Error> {
    let in_order = |order| Variant {
        order,
        ..variant.clone()
    };
    let orders = (0..ORDERS).collect_vec();
    let impacts = map_while(&orders, |order| {
        Impact::of(cluster, &in_order(*order)).map(Some)
    })?;
    let severity = |impact: &Impact| (workloads(&impact.outages), impact.lost, impact.held_back);
    let certain = |impact: &Impact| impact.outages.iter().any(|it| it.is_certain);
    let (order, impact) = worst(&impacts, |impact| (certain(impact), severity(impact)));
    for impact in &impacts {
        caveats.extend(&impact.caveats);
    }
    let mut outages = impact.outages.clone();
    let mut groups = impact.groups.clone();
    // One job stands for each kind of a scenario that comes at another time.
    let absent = cluster.absent_without(&variant.all_gone()).collect_vec();
    for kind in &absent {
        let of = cluster.owner(*kind).to_string();
        let why = "comes at another time, and does not fit on the remaining nodes".to_owned();
        outages.push(Outage {
            of: of.clone(),
            before: 1,
            left: 0,
            budget: None,
            cause: why.clone(),
            until_deleted: false,
            is_certain: true,
        });
        groups.push(Group {
            of,
            count: 1,
            total: 1,
            state: LOST.to_owned(),
            why,
            ..Group::default()
        });
    }
    let verdict = caveats.verdict(outages.is_empty(), outages.iter().any(|it| it.is_certain));
    if !caveats.doubts.is_empty() {
        outages.retain(|outage| outage.is_certain);
    }
    groups.order_by_key(|group| outages.iter().all(|outage| outage.of != group.of));
    let numbers = [
        ("nodes", variant.lost.len()),
        ("pods", impact.displaced + absent.len()),
        (LOST, impact.lost + absent.len()),
        (HELD_BACK, impact.held_back),
    ];
    let failing = impacts.iter().filter(|it| !it.outages.is_empty()).count();
    let case = Case {
        outages,
        failing_orders: if absent.is_empty() {
            failing as u64
        } else {
            ORDERS
        },
        ..Case::new(name, verdict, &numbers, groups, caveats, in_order(order))
    };
    Ok(Trial {
        case,
        alike: impacts
            .iter()
            .map(|other| severity(other) == severity(impact))
            .collect(),
        preempted: impact.preempted,
    })
}

/// What a loss does in one order.
struct Impact {
    /// The pods that have lost their node or were preempted.
    displaced: usize,
    lost: usize,
    held_back: usize,
    preempted: usize,
    groups: Vec<Group>,
    outages: Vec<Outage>,
    caveats: Caveats,
}

impl Impact {
    fn of(cluster: &Cluster, variant: &Variant) -> Result<Self, Error> {
        let nodes = &variant.all_gone();
        let outcome = &cluster.run(variant)?;
        let owner_of = |job: &usize| cluster.owner(outcome.jobs[*job].job.kind as usize);
        let stranded = &stranded(cluster, outcome, &variant.lost);
        let (mut displaced, mut lost) = cluster.displaced(outcome);
        // Only the simulation has moved the pods of another dead node onto the lost ones.
        let mut waiting = stuck(cluster, outcome);
        waiting.retain(|job| displaced.contains(job) && !stranded.contains(job));
        displaced.retain(|job| !waiting.contains(job));
        lost.retain(|job| !waiting.contains(job));
        for job in stranded {
            if displaced.insert(*job) && outcome.jobs[*job].state != JobState::Running {
                lost.push(*job);
            }
        }
        let (preempted, evicted): (Vec<_>, Vec<_>) = outcome
            .interrupted
            .iter()
            .filter(|execution| execution.ended >= CHANGE)
            .filter(|execution| !waiting.contains(&(execution.job as usize)))
            .partition(|execution| execution.is_preempted);

        let deleted = Loss {
            cluster,
            outcome,
            nodes,
            stranded,
            held: &BTreeSet::new(),
        };
        let mut outages = deleted.outages();
        let groups = cluster.groups_without(nodes, outcome, lost.iter().copied(), LOST);

        // The phase before the nodes are deleted only needs a run of its own for spread
        // constraints.
        let spread = displaced.iter().any(|job| owner_of(job).counts_lost_nodes);
        let kept = spread
            .then(|| cluster.run(&variant.keeping_nodes()))
            .transpose()?;
        let on_lost_nodes = evicted.iter().map(|execution| execution.job as usize);
        let held: BTreeSet<usize> = chain(on_lost_nodes, stranded.iter().copied())
            .filter(|job| owner_of(job).awaits_node_deletion.is_some() && !lost.contains(job))
            .collect();
        let mut held_groups = awaiting_deletion(cluster, outcome, &held);
        if let Some(kept) = &kept {
            let accounted = chain!(&lost, &held, &waiting).copied().collect_vec();
            held_groups.extend(held_by_spread(cluster, kept, &accounted));
        }
        if !held_groups.is_empty() {
            let unreachable = Loss {
                outcome: kept.as_ref().unwrap_or(outcome),
                held: &held,
                ..deleted
            };
            for outage in unreachable.outages() {
                let outage = Outage {
                    until_deleted: true,
                    ..outage
                };
                // A workload may fall further at first than for good, and then both are news.
                match outages.iter().position(|known| known.of == outage.of) {
                    None => outages.push(outage),
                    Some(known) if outage.left < outages[known].left => {
                        outages.insert(known, outage);
                    }
                    Some(_) => {}
                }
            }
        }

        // A pod that only the simulation has placed may really start on one of the lost nodes.
        let started = (cluster.settled()..outcome.jobs.len())
            .filter(|job| outcome.jobs[*job].state == JobState::Running);
        let mut caveats = cluster.caveats(outcome, displaced.iter().copied());
        caveats.extend(&cluster.caveats(outcome, started));
        Ok(Self {
            displaced: displaced.len(),
            lost: lost.len(),
            held_back: held_groups.iter().map(|it| it.count as usize).sum(),
            preempted: preempted
                .iter()
                .unique_by(|execution| execution.job)
                .count(),
            groups: [groups, held_groups].concat(),
            outages,
            caveats,
        })
    }
}

/// The groups of the jobs that are `held` back until their node is deleted.
fn awaiting_deletion(
    cluster: &Cluster,
    outcome: &JobsOutcome,
    held: &BTreeSet<usize>,
) -> Vec<Group> {
    let reason = |job: &usize| {
        let kind = outcome.jobs[*job].job.kind as usize;
        cluster.owner(kind).awaits_node_deletion
    };
    let mut groups = Vec::new();
    for why in held.iter().filter_map(reason).unique() {
        let jobs = held.iter().copied().filter(|job| reason(job) == Some(why));
        for mut group in cluster.groups(outcome, jobs, "held back") {
            group.why = format!("{why} until that node is deleted");
            groups.push(group);
        }
    }
    groups
}

/// The pods that topology spread constraints hold back in a run that has `kept` the lost nodes.
/// Replicas are interchangeable, so of each workload as many are left out as are `accounted` for.
pub(super) fn held_by_spread(
    cluster: &Cluster,
    kept: &JobsOutcome,
    accounted: &[usize],
) -> Vec<Group> {
    let owner_of = |job: &usize| cluster.owner(kept.jobs[*job].job.kind as usize);
    let mut pending = cluster.displaced(kept).1;
    pending.retain(|job| owner_of(job).counts_lost_nodes);
    for job in accounted {
        let own = pending.iter().position(|other| other == job);
        let replica = || pending.iter().position(|it| owner_of(it).is(owner_of(job)));
        if let Some(position) = own.or_else(replica) {
            pending.remove(position);
        }
    }
    let mut groups = cluster.groups(kept, pending, "held back");
    for group in &mut groups {
        "its topology spread constraint counts the lost nodes until they are deleted"
            .clone_into(&mut group.why);
        group.nearest.clear();
    }
    groups
}

/// The jobs of pods that are bound to those of these nodes that are not ready.
fn stranded(cluster: &Cluster, outcome: &JobsOutcome, nodes: &[ContainerId]) -> Vec<usize> {
    let names = nodes
        .iter()
        .filter(|node| cluster.directory.not_ready.contains(&node.index()))
        .map(|node| cluster.container().name(*node))
        .collect_vec();
    if names.is_empty() {
        return Vec::new();
    }
    let jobs = outcome.jobs.iter().zip(cluster.positions(outcome));
    jobs.positions(|(record, position)| {
        let mut stranded = cluster.owner(record.job.kind as usize).stranded.iter();
        stranded.any(|(own, node)| *own == position && names.contains(&node.as_str()))
    })
    .collect()
}

/// The jobs of pods that are down with their node already, and that no controller replaces yet.
fn stuck(cluster: &Cluster, outcome: &JobsOutcome) -> BTreeSet<usize> {
    let jobs = outcome.jobs.iter().zip(cluster.positions(outcome));
    jobs.positions(|(record, position)| {
        let owner = cluster.owner(record.job.kind as usize);
        owner.is_stranded(position) && owner.not_ready.contains(&position)
    })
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
    let nodes = nodes.iter().map(|node| node.index()).collect_vec();
    let what = cluster.directory.lacks_without(&nodes)?;
    Some(format!(
        "the control plane has no {what} without {name}, and replaces no pod until it is restored"
    ))
}

/// `if zone a is lost`.
fn if_lost(case: &Case) -> String {
    let is_plural = case.domain.as_ref().is_some_and(Domain::is_plural);
    let verb = if is_plural { "are" } else { "is" };
    format!("if {} {verb} lost", case.about)
}

/// The names of some cases, of which there may be hundreds.
fn named(cases: &[&Case]) -> String {
    let mut names = cases.iter().map(|case| case.about.clone()).collect_vec();
    if names.len() > MAX_NAMED + 1 {
        names.truncate(MAX_NAMED);
        names.push(format!("{} more", cases.len() - MAX_NAMED));
    }
    list(&names)
}

/// What a case does to the first of some of its outages.
pub(super) fn outage_in_words(case: &Case, outages: &[Outage]) -> String {
    let mut words = if_lost(case) + ", ";
    if case.failing_orders < ORDERS {
        words += &format!("in {} of {ORDERS} orders ", case.failing_orders);
    }
    words.extend(outages.first().map(ToString::to_string));
    match outages {
        [] | [_] => words,
        [_, other] => format!("{words}; {other}"),
        _ => match workloads(outages) - 1 {
            1 => format!("{words}; 1 more workload falls to zero or below its budget"),
            more => format!("{words}; {more} more workloads fall to zero or below their budget"),
        },
    }
}

/// Says of the first undecided case why it is, and names the others.
pub(super) fn undecided_in_words(cases: &[Case]) -> Option<String> {
    let undecided = cases
        .iter()
        .filter(|case| case.verdict == Verdict::CannotTell)
        .collect_vec();
    let (first, others) = undecided.split_first()?;
    let mut words = format!(
        "Cannot tell what happens {}: {}.",
        if_lost(first),
        first.doubts[0]
    );
    if !others.is_empty() {
        words += &format!(" Also undecided: {}.", named(others));
    }
    Some(words)
}

/// A DaemonSet serves its own nodes, so it is no outage if it ends with them. But a yes must not
/// claim that it runs.
fn verdict_in_words(cases: &[Case], ends_daemon_set: bool) -> String {
    let failing = cases
        .iter()
        .filter(|case| case.verdict == Verdict::No)
        .ordered_by_key(|case| Reverse((workloads(&case.outages), case.numbers[LOST])))
        .collect_vec();
    let undecided = undecided_in_words(cases);
    if let [worst, others @ ..] = &failing[..] {
        let mut words = format!("No: {}.", outage_in_words(worst, &worst.outages));
        if !others.is_empty() {
            words += &format!(" Also not safe to lose: {}.", named(others));
        }
        return chain([words], undecided).join(" ");
    }
    if let Some(undecided) = undecided {
        return undecided;
    }
    let condition = match cases {
        [] => return "Yes: nothing is lost.".to_owned(),
        [case] => if_lost(case),
        [case, ..] => {
            let noun = case.domain.as_ref().map_or("one", Domain::noun);
            format!("whichever {noun} is lost")
        }
    };
    let is_hit = |case: &Case| case.numbers[LOST] + case.numbers[HELD_BACK] > 0;
    let result = match cases {
        _ if cases.iter().any(is_hit) => {
            "no workload falls to zero or below its disruption budget".to_owned()
        }
        [case] => match case.numbers["pods"] {
            0 => "no pod has to move".to_owned(),
            1 => "1 pod stops and runs again".to_owned(),
            pods => format!("all {pods} pods run again"),
        },
        _ => "all pods run again".to_owned(),
    };
    let exception = if ends_daemon_set {
        ", except for DaemonSets"
    } else {
        ""
    };
    format!("Yes{exception}: {condition}, {result}.")
}

/// How many pods are lost, preempted and held back.
fn consequences(cases: &[Case], preempted: usize) -> String {
    let up_to = if cases.len() > 1 { "up to " } else { "" };
    let most = |key: &str| {
        let case = cases.iter().min_by_key(|case| Reverse(case.numbers[key]));
        case.filter(|case| case.numbers[key] > 0)
    };
    let mut words = String::new();
    if let Some(case) = most(LOST) {
        let lost = case.numbers[LOST];
        let verb = if lost == 1 { "does" } else { "do" };
        let pods = if cases.len() > 1 {
            format!("Up to {}", counted(lost, "pod"))
        } else {
            format!("{lost} of {}", counted(case.numbers["pods"], "pod"))
        };
        words += &format!(" {pods} {verb} not run again.");
    }
    if preempted > 0 {
        let pods = counted(preempted as u64, "pod");
        words += &format!(" Pods of a higher priority preempt {up_to}{pods} on the other nodes.");
    }
    if let Some(case) = most(HELD_BACK) {
        let held = case.numbers[HELD_BACK];
        let verb = if held == 1 { "is" } else { "are" };
        let groups = case.groups.iter().filter(|group| group.state != LOST);
        let owners = groups.map(|group| &group.of).unique().collect_vec();
        let more = if owners.len() > 1 { " and others" } else { "" };
        words += &format!(
            " Until the lost nodes are deleted, {up_to}{} of {}{more} {verb} held back.",
            counted(held, "pod"),
            owners[0]
        );
    }
    words
}

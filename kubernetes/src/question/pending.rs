//! Which pods are pending, and why?

use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use itertools::Itertools;

use super::caveats::Caveats;
use super::{Answer, Case, Cluster, Error, Group, Variant, Verdict, moment, worst};
use crate::directory::PodFilter;

/// The state of pods that get no node, and the name of their number.
pub(super) const WAITING: &str = "waiting";

/// Finds the selected pods that get no node, each with the reason.
///
/// # Errors
/// When the question was interrupted.
pub fn pending(cluster: &Cluster, filter: &PodFilter) -> Result<Answer, Error> {
    let waiting = |answer: &Answer| answer.cases[0].numbers[WAITING];
    cluster.at_worst_moment(|cluster| at_one_moment(cluster, filter), waiting)
}

/// The selected pods in one order.
struct Observed {
    waiting: usize,
    running: usize,
    /// Those of the running ones that have no node in the cluster yet.
    starting: usize,
    /// Whether some pod waits, whatever is not simulated.
    is_certain: bool,
    groups: Vec<Group>,
    caveats: Caveats,
}

fn at_one_moment(cluster: &Cluster, filter: &PodFilter) -> Result<Answer, Error> {
    let orders = cluster.orders(&cluster.run(&Variant::default())?);
    let observe = |outcome: &JobsOutcome| observe(cluster, outcome, filter);
    let observed = cluster.in_orders(orders, &Variant::default(), observe)?;
    let (order, worst) = worst(&observed, |it| it.waiting);
    let mut caveats = Caveats::default();
    for order in &observed {
        caveats.extend(&order.caveats);
    }
    // Pods of DaemonSets that have a node are no jobs, but belong to the totals.
    let directory = cluster.directory();
    let daemon_pods: usize = directory
        .node_bound
        .iter()
        .filter(|pods| filter.matches(&pods.namespace, &pods.labels))
        .map(|pods| pods.count)
        .sum();
    let mut groups = worst.groups.clone();
    for group in &mut groups {
        group.total += directory.daemons.get(&group.of).map_or(0, |it| it.len()) as u64;
    }
    let all = worst.waiting + worst.running + daemon_pods;
    let verdict = caveats.verdict(worst.waiting == 0, worst.is_certain);
    let sentence = if verdict == Verdict::CannotTell {
        format!("Cannot tell whether pods wait: {}.", caveats.reason())
    } else if caveats.doubts.is_empty() {
        sentence(worst.waiting, worst.starting, all)
    } else {
        format!(
            "Pods wait, but it is unclear how many: {}.",
            caveats.reason()
        )
    };
    let numbers = [("all", all), (WAITING, worst.waiting)];
    let variant = Variant {
        order,
        ..Variant::default()
    };
    let case = Case::new("pods", verdict, &numbers, groups, caveats, variant);
    let alike = observed.iter().map(|it| it.waiting == worst.waiting);
    cluster.answer("pending", sentence, vec![case], &alike.collect_vec())
}

fn observe(cluster: &Cluster, outcome: &JobsOutcome, filter: &PodFilter) -> Observed {
    let kind_of = |job: usize| outcome.jobs[job].job.kind as usize;
    let is_selected = |kind: usize| {
        let owner = cluster.owner(kind);
        filter.matches(&owner.namespace, &owner.labels)
    };
    let (running, waiting): (Vec<_>, Vec<_>) = (0..outcome.jobs.len())
        .filter(|job| is_selected(kind_of(*job)))
        .partition(|job| outcome.jobs[*job].state == JobState::Running);
    let settled = cluster.settled();
    let starting = running.iter().filter(|job| **job >= settled).collect_vec();
    let needing_a_node = starting.iter().copied().chain(&waiting).copied();
    let mut caveats = cluster.caveats(outcome, needing_a_node);
    caveats
        .doubts
        .extend(cluster.contradiction(outcome, is_selected));
    let fits = moment::fits_empty_nodes(&cluster.plan, &[]);
    let is_certain = waiting
        .iter()
        .map(|job| kind_of(*job))
        .unique()
        .any(|kind| {
            !cluster.owner(kind).unschedulable.is_empty()
                || cluster.is_hopeless(outcome, kind, &fits)
        });
    Observed {
        waiting: waiting.len(),
        running: running.len(),
        starting: starting.len(),
        is_certain,
        groups: cluster.groups(outcome, waiting, WAITING),
        caveats,
    }
}

fn sentence(waiting: usize, starting: usize, all: usize) -> String {
    let has = if starting == 1 { "has" } else { "have" };
    match (waiting, starting) {
        (0, 0) if all == 0 => "No pod waits: none needs a node.".to_owned(),
        (0, 0) if all == 1 => "No pod waits: the only one has a node.".to_owned(),
        (0, 0) => format!("No pod waits: all {all} have a node."),
        (0, _) => format!(
            "No pod has to wait: there is capacity for the {starting} of {all} that {has} no node \
             yet."
        ),
        _ => {
            let verb = if waiting == 1 { "waits" } else { "wait" };
            let mut sentence = format!("{waiting} of {} {verb}.", counted(all as u64, "pod"));
            if starting > 0 {
                let others = counted(starting as u64, "other pod");
                sentence += &format!(" {others} {has} no node yet, but will get one.");
            }
            sentence
        }
    }
}

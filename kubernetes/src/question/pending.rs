//! Which pods wait, and why?

use std::io;

use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use itertools::Itertools;

use super::{Answer, Case, Cluster, Variant, worst};

/// Finds the pods that have no place, each with the reason. `is_meant` says which owners were asked
/// about.
///
/// # Errors
/// When the question was interrupted.
pub fn pending(cluster: &Cluster, is_meant: impl Fn(usize) -> bool + Sync) -> io::Result<Answer> {
    let waiting = |answer: &Answer| answer.cases[0].numbers["waiting"];
    cluster.at_worst_moment(|cluster| at_one_moment(cluster, &is_meant), waiting)
}

fn at_one_moment(cluster: &Cluster, is_meant: impl Fn(usize) -> bool + Sync) -> io::Result<Answer> {
    let settled = cluster.settled();
    let orders = cluster.orders(&cluster.run(&Variant::default())?);
    let see = |outcome: &JobsOutcome| {
        let meant = outcome
            .jobs
            .iter()
            .positions(|record| is_meant(record.job.kind as usize));
        let (running, waiting): (Vec<_>, Vec<_>) =
            meant.partition(|job| outcome.jobs[*job].state == JobState::Running);
        let starts = running.iter().filter(|job| **job >= settled);
        let numbers = cluster.copies(outcome).1;
        let refused = starts.clone().find_map(|job| {
            let owner = cluster.owner(outcome.jobs[*job].job.kind as usize);
            let number = numbers[*job];
            let name = owner
                .pods
                .get(number)
                .filter(|_| owner.unschedulable.contains(&number))?;
            Some(format!("{name} -n {}", owner.namespace))
        });
        Some((
            waiting.len(),
            running.len(),
            starts.count(),
            cluster.groups(outcome, waiting),
            refused,
        ))
    };
    let seen = cluster.in_orders(orders, |_| Variant::default(), see)?;
    let (order, &(waiting, running, starts, ref groups, ref refused)) =
        worst(&seen, |(waiting, ..)| *waiting);
    let all = waiting + running;
    let mut sentence = match (waiting, starts) {
        (0, 0) if all == 0 => "No pod waits: none needs a node.".to_owned(),
        (0, 0) if all == 1 => "No pod waits: the only one has a node.".to_owned(),
        (0, 0) => format!("No pod waits: all {all} have a node."),
        (0, _) => {
            let verb = if starts == 1 { "has" } else { "have" };
            format!(
                "No pod has to wait: there is room for the {starts} of {all} that {verb} no node \
                 yet."
            )
        }
        (waiting, starts) => {
            let verb = if waiting == 1 { "waits" } else { "wait" };
            let pods = if all == 1 { "pod" } else { "pods" };
            let others = format!(" There is room for {starts} more without a node yet.");
            format!(
                "{waiting} of {all} {pods} {verb}.{}",
                if starts == 0 { "" } else { &others }
            )
        }
    };
    // Either nodes were added to the files, or the real scheduler has a reason that is not
    // simulated.
    sentence.extend(refused.iter().map(|pod| {
        format!(
            " In the cluster, the scheduler found no node for a pod that has room here: see \
             `kubectl describe pod {pod}`."
        )
    }));
    let numbers = [("all", all), ("waiting", waiting)];
    let variant = Variant {
        order,
        ..Variant::default()
    };
    let case = Case::new("pods", waiting == 0, &numbers, groups.clone(), variant);
    let alike = seen
        .iter()
        .map(|(count, ..)| *count == waiting)
        .collect_vec();
    cluster.answer(["pending", "waiting"], sentence, vec![case], &alike)
}

//! Does everything run again without some nodes?

use std::io;

use huddle_problem::model::ContainerId;
use huddle_problem::workload::outcome::JobsOutcome;
use itertools::Itertools;

use super::{Answer, Case, Cluster, ORDERS, Variant, displaced, worst};

/// Takes the nodes of one place after the other away, such as those of each zone, and sees which pods do not run again. Pods that waited
/// before do not count.
///
/// # Errors
/// When the question was interrupted.
pub fn lose(cluster: &Cluster, places: &[(String, Vec<ContainerId>)]) -> io::Result<Answer> {
    // The orders that end alike are those of the place with the fewest.
    let (mut cases, mut alike) = (Vec::new(), vec![true; ORDERS as usize]);
    let see = |outcome: &JobsOutcome| {
        let (displaced, gone) = displaced(outcome);
        Some((gone.len(), displaced.len(), cluster.groups(outcome, gone)))
    };
    for (name, nodes) in places {
        let variant = Variant::without(nodes);
        let seen = cluster.in_orders(ORDERS, |_| variant.clone(), see)?;
        let (order, (gone, displaced, groups)) = worst(&seen, |(gone, ..)| *gone);
        let here = seen.iter().map(|(other, ..)| (*other > 0) == (*gone > 0)).collect();
        alike = std::cmp::min_by_key(alike, here, |alike| alike.iter().filter(|is| **is).count());
        let numbers = [("nodes", nodes.len()), ("pods", *displaced), ("lost", *gone)];
        cases.push(Case::new(name, *gone == 0, &numbers, groups.clone(), Variant { order, ..variant }));
    }
    Ok(cluster.answer(["lose", "lost"], sentence(&cases), cases, &alike))
}

/// The most places that are named in a sentence.
const MOST_PLACES: usize = 3;

fn sentence(cases: &[Case]) -> String {
    let bad =
        cases.iter().filter(|case| !case.yes).sorted_by_key(|case| std::cmp::Reverse(case.numbers["lost"]));
    let is_lost = |case: &Case| {
        let verb = if case.about.starts_with("nodes ") { "are" } else { "is" };
        format!("if {} {verb} lost", case.about)
    };
    let Some((worst, others)) = bad.as_slice().split_first() else {
        return match cases {
            [case] if case.numbers["pods"] == 0 => format!("Yes: no pod runs on {}.", case.about),
            [case] => format!("Yes: {}, all {} pods run again.", is_lost(case), case.numbers["pods"]),
            [case, ..] => {
                let label = case.about.split(' ').next().unwrap_or_default();
                format!("Yes: whichever {label} is lost, all pods run again.")
            }
            [] => "Yes: nothing is lost.".to_owned(),
        };
    };
    let counts = |case: &Case| format!("{} of {}", case.numbers["lost"], case.numbers["pods"]);
    let verb = if worst.numbers["lost"] == 1 { "does" } else { "do" };
    let mut sentence = format!("No: {}, {} pods {verb} not run again", is_lost(worst), counts(worst));
    for case in others.iter().take(MOST_PLACES - 1) {
        sentence += &format!("; if {} is, {}", case.about, counts(case));
    }
    if others.len() >= MOST_PLACES {
        sentence += &format!("; and {} more are not safe to lose", others.len() + 1 - MOST_PLACES);
    }
    sentence + "."
}

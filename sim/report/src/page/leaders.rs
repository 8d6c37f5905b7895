//! Colours of the leaders that entities obey. There are more leaders than colours that all can tell
//! apart, so far ones can share one.

use std::collections::{BTreeMap, BTreeSet};

use huddle_record::mobility::MobilityRecording;
use itertools::Itertools;

use crate::style;

/// The colour of each node as a leader. Leaders get different colours if entities go from one to
/// the other, or if their clusters are linked. Those that are obeyed for the longest time come
/// first.
pub(super) fn colors(MobilityRecording { terms, map }: &MobilityRecording) -> Vec<String> {
    let mut led: Vec<BTreeSet<&str>> = vec![BTreeSet::new(); map.nodes.len()];
    for (_, node, leader) in &map.leaders {
        led[*node as usize].extend(leader.map(|leader| &*map.nodes[leader as usize].name));
    }
    let mut obeyed: BTreeMap<&str, f64> =
        led.iter().flatten().map(|leader| (*leader, 0.0)).collect();
    for term in terms {
        *obeyed.entry(&term.leader).or_default() += term.to_ms - term.from_ms;
    }
    let changes = terms
        .iter()
        .tuple_windows()
        .filter(|(term, next)| term.entity == next.entity);
    let mut near: BTreeSet<(&str, &str)> = changes
        .map(|(term, next)| (&*term.leader, &*next.leader))
        .collect();
    for (from, to) in &map.links {
        near.extend(
            led[*from]
                .iter()
                .copied()
                .cartesian_product(led[*to].iter().copied()),
        );
    }
    let mut chosen: BTreeMap<&str, usize> = BTreeMap::new();
    for (leader, _) in obeyed
        .into_iter()
        .sorted_by(|one, other| other.1.total_cmp(&one.1))
    {
        let clashes = |color: &usize| {
            let same = chosen
                .iter()
                .filter(|(_, other)| *other == color)
                .map(|(other, _)| *other);
            let is_near =
                |other: &&str| near.contains(&(leader, other)) || near.contains(&(other, leader));
            (same.clone().filter(is_near).count(), same.count())
        };
        chosen.insert(
            leader,
            (0..style::KINDS.len())
                .min_by_key(clashes)
                .unwrap_or_default(),
        );
    }
    let color = |name: &str| {
        chosen
            .get(name)
            .map_or(style::FRAME, |color| style::KINDS[*color])
    };
    map.nodes
        .iter()
        .map(|node| style::css(color(&node.name)))
        .collect()
}

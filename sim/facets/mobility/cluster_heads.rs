//! Colours of cluster heads. There are more of them than colours that can be told apart, so
//! distant ones may share one.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::model::order::OrderItems;
use itertools::Itertools;

use super::record::MobilityRecording;
use crate::style;

/// The colour of each node as a cluster head, by greedy graph colouring. Two heads conflict if
/// there is a handover between them, or if their clusters are linked. Those with the longest total
/// attachment time choose first.
pub fn colors(MobilityRecording { attachments, map }: &MobilityRecording) -> Vec<String> {
    let mut heads_of: Vec<BTreeSet<&str>> = vec![BTreeSet::new(); map.nodes.len()];
    for (_, node, head) in &map.leaders {
        heads_of[*node as usize].extend(head.map(|head| &*map.nodes[head as usize].name));
    }
    let mut attached_ms: BTreeMap<&str, f64> =
        heads_of.iter().flatten().map(|head| (*head, 0.0)).collect();
    for term in attachments {
        *attached_ms.entry(&term.leader).or_default() += term.to_ms - term.from_ms;
    }
    let handovers = attachments
        .iter()
        .tuple_windows()
        .filter(|(term, next)| term.entity == next.entity);
    let mut near: BTreeSet<(&str, &str)> = handovers
        .map(|(term, next)| (&*term.leader, &*next.leader))
        .collect();
    for (from, to) in &map.links {
        near.extend(
            heads_of[*from]
                .iter()
                .copied()
                .cartesian_product(heads_of[*to].iter().copied()),
        );
    }
    let mut chosen: BTreeMap<&str, usize> = BTreeMap::new();
    for (head, _) in attached_ms
        .into_iter()
        .ordered_by(|one, other| other.1.total_cmp(&one.1))
    {
        let clashes = |color: &usize| {
            let same = chosen
                .iter()
                .filter(|(_, other)| *other == color)
                .map(|(other, _)| *other);
            let is_near =
                |other: &&str| near.contains(&(head, other)) || near.contains(&(other, head));
            (same.clone().filter(is_near).count(), same.count())
        };
        chosen.insert(
            head,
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

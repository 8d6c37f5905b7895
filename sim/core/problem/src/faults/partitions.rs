//! Which nodes are cut off by links that are down.
//!
//! A partition has no side that is right. For a reader, though, the smaller side is the one that is
//! cut off, so that is how pages and summaries tell it. Of equal sides, it is the one that the
//! scenario names.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use itertools::Itertools;

use crate::model::{Container, ContainerId, LinkId};
use crate::plan::Nanos;

use super::timeline::FaultTimeline;

/// The most visits of nodes and links. Each change of links needs a search of the whole container.
const MAX_STEPS: usize = 20_000_000;

/// The nodes that are cut off, in ascending order, from each moment at which that changes. They are
/// those outside the largest part of their connected component. Nodes that are down still connect
/// their neighbours here.
///
/// Empty if links change so often in so large a container that it would take long to find out.
pub fn cut_off(
    timeline: &FaultTimeline,
    container: &Container,
) -> BTreeMap<Nanos, Vec<ContainerId>> {
    let moments = timeline.link_changes();
    let size = container.len() + 2 * container.edges().len();
    let mut changes = BTreeMap::new();
    if moments.is_empty() || moments.len().saturating_mul(size) > MAX_STEPS {
        return changes;
    }
    let whole = parts(container, |_| true);
    let mut before = Vec::new();
    let mut sides = timeline.named_sides.iter().peekable();
    let mut named_at = vec![None; container.len()];
    for at in moments.into_keys() {
        for (begun, node) in sides.peeking_take_while(|(begun, _)| *begun <= at) {
            named_at[node.index()] = Some(*begun);
        }
        let now = parts(container, |link| !timeline.is_cut(container, link, at, at));
        let mut sizes = vec![0_usize; container.len()];
        let mut part_named_at = vec![None; container.len()];
        for (part, named_at) in now.iter().zip(&named_at) {
            sizes[*part] += 1;
            part_named_at[*part] = part_named_at[*part].max(*named_at);
        }
        // The largest part of each component; of equal ones, that which was not named last, and
        // then that with the first node.
        let rank = |part: usize| Some((sizes[part], Reverse(part_named_at[part]), Reverse(part)));
        let mut largest = vec![None; container.len()];
        for (component, part) in whole.iter().zip(&now) {
            largest[*component] = largest[*component].max(rank(*part));
        }
        let is_cut_off =
            |node: &ContainerId| largest[whole[node.index()]] != rank(now[node.index()]);
        let nodes: Vec<ContainerId> = container.nodes().filter(is_cut_off).collect();
        if nodes != before {
            before.clone_from(&nodes);
            changes.insert(at, nodes);
        }
    }
    changes
}

/// For each node, the index of the first one that it reaches over links that work.
fn parts(container: &Container, works: impl Fn(LinkId) -> bool) -> Vec<usize> {
    let mut parts = vec![usize::MAX; container.len()];
    for first in container.nodes() {
        let mut open = vec![first];
        while let Some(node) = open.pop() {
            if parts[node.index()] == usize::MAX {
                parts[node.index()] = first.index();
                let links = container.links(node).filter(|link| works(*link));
                open.extend(links.map(|link| container.target(link)));
            }
        }
    }
    parts
}

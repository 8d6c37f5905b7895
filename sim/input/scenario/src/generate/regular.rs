//! Graphs in which nothing is random.

use huddle_problem::model::{ContainerBuilder, ContainerId, Value};
use itertools::{chain, iproduct};

use super::Edges;

/// Every two nodes, the lower one first.
pub(super) fn all_pairs(nodes: u32) -> impl Iterator<Item = (u32, u32)> {
    (0..nodes).flat_map(move |from| (from + 1..nodes).map(move |to| (from, to)))
}

/// A rectangle of nodes, row by row, whose opposite borders are joined if it `wraps`. Gives the
/// nodes their `row` and `column`.
pub(super) fn grid(rows: u32, columns: u32, wraps: bool, builder: &mut ContainerBuilder) -> Edges {
    let next = |position: u32, count: u32| {
        (wraps || position + 1 < count).then_some((position + 1) % count)
    };
    let mut edges = Vec::new();
    for (node, (row, column)) in (0..).zip(iproduct!(0..rows, 0..columns)) {
        builder.attribute(ContainerId(node), "row", i64::from(row));
        builder.attribute(ContainerId(node), "column", i64::from(column));
        edges.extend(next(column, columns).map(|right| (node, row * columns + right)));
        edges.extend(next(row, rows).map(|below| (node, below * columns + column)));
    }
    edges
}

/// The name, the layer and the pod of each node of a fat tree, layer by layer.
pub(super) fn fat_tree_nodes(k: u32) -> impl Iterator<Item = (String, &'static str, Option<u32>)> {
    let switches = iproduct!(0..k, 0..k / 2);
    chain!(
        (0..k * k / 4).map(|core| (format!("core{core}"), "core", None)),
        switches.clone().map(|(pod, switch)| (
            format!("agg{pod}_{switch}"),
            "aggregation",
            Some(pod)
        )),
        switches.map(|(pod, switch)| (format!("edge{pod}_{switch}"), "edge", Some(pod))),
        iproduct!(0..k, 0..k / 2, 0..k / 2).map(|(pod, edge, host)| (
            format!("host{pod}_{edge}_{host}"),
            "host",
            Some(pod)
        )),
    )
}

/// Fat trees of switches with k ports, over hosts (Al-Fares, Loukissas, Vahdat: "A scalable,
/// commodity data center network architecture", SIGCOMM 2008, section 2.2).
///
/// Let h = k / 2. There are h² core switches, and k pods, each of h aggregation switches, h edge
/// switches and h hosts under each of the latter. Core switch c is joined to aggregation switch c /
/// h of every pod; inside a pod every aggregation switch is joined to every edge switch. Names
/// carry the position: `core3`, `agg0_1` (pod 0, switch 1), `edge0_1`, `host0_1_2` (pod 0, under
/// edge switch 1, host 2).
pub(super) fn fat_tree(k: u32, builder: &mut ContainerBuilder) -> Edges {
    for (node, (_, layer, pod)) in (0..).map(ContainerId).zip(fat_tree_nodes(k)) {
        builder.attribute(node, "layer", Value::text(layer));
        if let Some(pod) = pod {
            builder.attribute(node, "pod", i64::from(pod));
        }
    }
    let half = k / 2;
    let mut edges = Vec::new();
    // The nodes are blocks of h: those of the core, and the switches of a layer of a pod, and the
    // hosts under a switch.
    let block = |number: u32| number * half..(number + 1) * half;
    for pod in 0..k {
        let edge_switches = block(half + k + pod);
        for (position, switch) in (0..).zip(block(half + pod)) {
            edges.extend(block(position).map(|core| (core, switch)));
            edges.extend(edge_switches.clone().map(|below| (switch, below)));
        }
        for (number, switch) in (half + 2 * k + pod * half..).zip(edge_switches) {
            edges.extend(block(number).map(|host| (switch, host)));
        }
    }
    edges
}

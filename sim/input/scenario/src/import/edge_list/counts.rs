//! Recognises files that begin with the numbers of nodes and edges, as those of Inet, METIS and
//! many benchmark collections do. Every line of such a file also passes for an edge.

use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::is_comment;
use crate::import::draft::MAX_KEYS;

/// The byte offset of the first line, if it holds counts that match the rest of the file.
pub(super) fn find(text: &str) -> Option<usize> {
    let mut offset = 0;
    let mut lines = text.split_inclusive(['\n', '\r']);
    let first = lines.find(|line| {
        offset += line.len();
        !is_comment(line)
    })?;
    let fields = first
        .split_whitespace()
        .take_while(|word| !word.starts_with('#'));
    let numbers: Vec<usize> = fields
        .take(MAX_KEYS)
        .map(|word| word.parse().ok())
        .collect::<Option<_>>()?;
    let rows = lines.filter(|line| !is_comment(line));
    let total = rows.clone().count();
    let matches = |nodes: usize, edges: usize| {
        if edges == 0 {
            false
        } else if total == edges
            || (edges.checked_mul(2) == Some(total) && is_symmetric(rows.clone()))
        {
            has_node_count(rows.clone(), nodes)
        } else {
            total.checked_sub(edges) == Some(nodes) && declares_nodes(rows.clone(), nodes)
        }
    };
    let has_counts = match numbers[..] {
        // A sparse matrix starts with its rows, columns and entries.
        [height, width, entries] if height == width && matches(height, entries) => true,
        [one, other, ..] => matches(one, other) || matches(other, one),
        _ => false,
    };
    has_counts.then_some(offset - first.len())
}

/// Whether a graph with these edges can have `count` nodes. Numbered nodes may be isolated.
fn has_node_count<'t>(edges: impl Iterator<Item = &'t str>, count: usize) -> bool {
    let names: FxHashSet<&str> = edges.flat_map(endpoints).collect();
    let is_in_range = |name: &&str| name.parse().is_ok_and(|number: usize| number <= count);
    names.len() == count || names.len() < count && names.iter().all(is_in_range)
}

/// Whether every edge is listed in both directions.
fn is_symmetric<'t>(edges: impl Iterator<Item = &'t str>) -> bool {
    let pairs: FxHashSet<(&str, &str)> = edges
        .filter_map(|row| endpoints(row).collect_tuple())
        .collect();
    pairs.iter().all(|&(from, to)| pairs.contains(&(to, from)))
}

/// Whether the first `count` rows each name another node, and the rest are edges between these.
fn declares_nodes<'t>(mut rows: impl Iterator<Item = &'t str>, count: usize) -> bool {
    let declared = rows.by_ref().take(count);
    let names: FxHashSet<&str> = declared.filter_map(|row| endpoints(row).next()).collect();
    names.len() == count && rows.flat_map(endpoints).all(|name| names.contains(name))
}

fn endpoints(row: &str) -> impl Iterator<Item = &str> {
    row.split_whitespace().take(2)
}

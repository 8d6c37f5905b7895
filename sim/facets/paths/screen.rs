//! The paths of edges on the screen of a run.

use huddle_record::{PathSummary, RequestSummary};
use huddle_screen::console::printable;
use huddle_screen::wording::{amount, at_most, count, counted, milliseconds};
use itertools::Itertools;

use crate::views::screen::{MAX_CHAIN, MAX_NAME_WIDTH, MAX_ROWS, first_rows};

/// One row per edge with a path: its container nodes, its latency and its cost.
pub fn paths(request: &RequestSummary) -> Vec<String> {
    let paths = request.paths.as_deref().unwrap_or_default();
    let edge = |path: &PathSummary| printable(&format!("{} → {}", path.from, path.to));
    let nodes = |path: &PathSummary| {
        let names = path.path.iter().map(|node| printable(node));
        at_most(MAX_CHAIN, names, |more| format!("{} more", count(more))).join("–")
    };
    let width = |text: &dyn Fn(&PathSummary) -> String| {
        let widths = paths
            .iter()
            .take(MAX_ROWS)
            .map(|it| text(it).chars().count());
        widths.max().unwrap_or(0).min(MAX_NAME_WIDTH)
    };
    let left = width(&edge);
    let middle = width(&nodes);
    first_rows(paths.iter().map(|path| {
        let facts = if path.links.is_empty() {
            "on one node".to_owned()
        } else {
            let hops = counted(path.links.len() as u64, "hop");
            let latency = path.latency_ms.map(|it| format!(", {}", milliseconds(it)));
            let latency = latency.unwrap_or_default();
            format!("{hops}{latency}, costs {}", amount(path.cost))
        };
        format!("{:<left$}  {:<middle$}  {facts}", edge(path), nodes(path))
    }))
}

/// How many links carry something, and the fullest of them.
pub fn links(request: &RequestSummary) -> Option<String> {
    let loads = &request.link_loads;
    let fullest = loads
        .iter()
        .rev()
        .max_by(|one, other| one.utilisation().total_cmp(&other.utilisation()))?;
    let used = count(loads.iter().map(|load| load.link).dedup().count() as u64);
    let Some(capacity) = fullest.capacity else {
        return Some(format!("{used} in use, with unlimited capacity"));
    };
    Some(printable(&format!(
        "{used} in use; the fullest is {}–{}, with {} {} of {}",
        fullest.from,
        fullest.to,
        fullest.resource,
        amount(fullest.load),
        amount(capacity)
    )))
}

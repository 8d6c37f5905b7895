//! The key `request.scores`: the scores of all request nodes, from a [table](crate::import::matrix).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{RequestNode, TYPE_ATTRIBUTE};
use huddle_problem::wording::counted;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{MAX_VALUES, file};
use crate::import::matrix::{Known, Layout, Matrix, Repeats};
use crate::import::scanner::ParseError;
use crate::import::table::Cell;
use crate::import::{MAX_FILE_BYTES, Totals};
use crate::schema::prelude::*;
use crate::source;

section! {
    /// How the table of scores is laid out, where it does not show that itself.
    Layout("request.layout") {
        /// whether the first line names the columns; if not, they are the request nodes in order
        header = Boolean,
        /// whether the first column names the rows; if not, they are the container nodes in order
        row_names = Boolean,
        /// whether the rows are request nodes, and the columns container nodes
        transposed = Boolean,
        /// for a table with one bid in each row: its columns of container nodes, request nodes and
        /// scores
        bids = List(&Text, 3).such_as(&["[firm, contract, offer]"]) => read_columns,
    }
    Without("bids", &["header", "row_names", "transposed"]);
}

words!(Repeats {
    Highest,
    Lowest,
    Last
});

fn read_columns(at: &Cursor) -> Option<[String; 3]> {
    match at.all::<String>()?.try_into() {
        Ok(columns) => Some(columns),
        Err(_) => at.mismatch_with("the names of three columns"),
    }
}

/// The `nodes` of a request that has only a table. `at` is the request.
pub fn nodes(at: &Cursor) -> Option<Node> {
    let table = at.get("scores")?;
    // `attributes.type` replaces this type later.
    let mapping = at.mapping?;
    let has_types = at
        .get("attributes")
        .is_some_and(|it| it.has(TYPE_ATTRIBUTE));
    if mapping.is_empty() || mapping.len() > 1 && !has_types {
        return table.fail(
            "the columns of the table need a type",
            "give `mapping` a single key, or add `attributes: {type: {constant: task}}` to `request`",
        );
    }
    let kind = Node::new(Content::Text(mapping.keys().next()?.clone()));
    let nodes = read(&table, &[], |matrix| {
        let names = lot_names(&matrix.lots()?, &[])?;
        let node = || Node::map([(TYPE_ATTRIBUTE, kind.clone())]);
        Ok(Node::map(names.into_iter().map(|name| (name, node()))))
    })?;
    let mut section = Node::map([("nodes", nodes)]);
    file::locate(&mut section, table.mark);
    Some(section)
}

/// Gives request nodes the scores of the table, where they have none of their own. Container
/// nodes without a score cannot take them. `at` names the table.
pub fn apply(at: &Cursor, nodes: &mut [RequestNode]) -> Option<()> {
    let container = at.container()?;
    let mut declared = Vec::new();
    if at.sibling("nodes").or(at.sibling("file")).is_some() {
        declared.extend(nodes.iter().map(|node| node.name.to_string()));
    }
    read(at, &declared, |matrix| {
        let scores = matrix.read()?;
        let bidders = bidders(at, &scores.bidders, matrix.is_list(), container)?;
        let is_renamed = |(name, node): (&Cell, &ContainerId)| name.text != container.name(*node);
        let mut line = matrix.describe(&scores);
        if scores.bidders.iter().zip(&bidders).any(is_renamed) {
            line += "; the bidders stand for the container nodes in order";
        }
        let file = at.context.folder().join(at.node.text().unwrap_or_default());
        at.context.describe_table(&file, &line);
        let names = lot_names(&scores.lots, &declared)?;
        let positions: FxHashMap<&str, usize> = names.iter().map(|it| &**it).zip(0..).collect();
        let lot_of = |node: &RequestNode| {
            let group = group_of(&node.name);
            positions.get(&*node.name).or(positions.get(group)).copied()
        };

        let used: Vec<usize> = nodes.iter().filter_map(lot_of).collect();
        let count: usize = used.iter().map(|lot| scores.bids[*lot].len()).sum();
        if count > MAX_VALUES {
            let message = format!("including replicas, there are more than {MAX_VALUES} scores");
            return Err(ParseError::new(None, message));
        }
        let used: BTreeSet<usize> = used.into_iter().collect();
        if let Some(unused) = (0..names.len()).find(|lot| !used.contains(lot)) {
            let name = &names[unused];
            let message = format!("unknown request node {}", quoted(name));
            let known = nodes.iter().map(|node| &*node.name);
            return Err(ParseError {
                hint: at.context.hint(name, known),
                ..ParseError::new(scores.lots[unused].at, message)
            });
        }

        for node in nodes {
            let bids = match lot_of(node) {
                Some(lot) => &scores.bids[lot][..],
                // Nobody has bid on what a list does not name.
                None if matrix.is_list() && node.scores.is_empty() => &[],
                None => continue,
            };
            let bids = bids.iter().map(|(row, score)| (bidders[*row], *score));
            set_scores(node, bids.collect(), container);
        }
        Ok(())
    })
}

/// Opens the table that `at` names, and reports what `take` finds wrong with it. The scenario has
/// `declared` some request nodes itself.
fn read<T>(
    at: &Cursor,
    declared: &[String],
    take: impl FnOnce(&Matrix) -> Result<T, ParseError>,
) -> Option<T> {
    let container = at.container()?;
    let layout = match at.sibling("layout") {
        Some(layout) => Layout::read(&layout)?,
        None => Layout::default(),
    };
    let path = at.context.file(at.text()?);
    let text = source::read_text_up_to(&path, MAX_FILE_BYTES);
    let text = text.map_err(|diagnostic| at.report(diagnostic)).ok()?;
    let names = declared.iter().flat_map(|name| [name, group_of(name)]);
    let names: FxHashSet<&str> = names.collect();
    let of_bidders = at
        .context
        .tables
        .borrow()
        .get("container")
        .and_then(|it| it.id.clone());
    let known = Known {
        is_bidder: &|name| container.find(name).is_some(),
        bidders: container.len(),
        bidders_heading: of_bidders.as_deref(),
        is_lot: &|name| names.contains(name),
        has_formula: at.document().has("credits"),
        totals: at.sibling("totals").and_then(|at| Totals::read(&at)),
        repeats: at.sibling("repeats").and_then(|at| Repeats::read(&at)),
        max_scores: MAX_VALUES,
    };
    match Matrix::new(&text, &layout, known).and_then(|matrix| take(&matrix)) {
        Ok(value) => Some(value),
        Err(error) => {
            for diagnostic in ParseError::locate([error], &path, &text) {
                at.report(diagnostic);
            }
            None
        }
    }
}

/// The name of the request node of each lot. Lots without names are the `declared` nodes in order,
/// or else numbered from 0, as in Python.
fn lot_names(lots: &[Cell], declared: &[String]) -> Result<Vec<String>, ParseError> {
    let numbers = (0..lots.len()).map(|lot| lot.to_string()).collect_vec();
    let is_numbered = lots.iter().map(|lot| &*lot.text).eq(&numbers)
        && !numbers.iter().any(|number| declared.contains(number));
    if is_numbered || lots.iter().all(|lot| lot.text.is_empty()) {
        if declared.is_empty() {
            return Ok(numbers);
        }
        if declared.len() == lots.len() {
            return Ok(declared.to_vec());
        }
        let message = format!(
            "the table has scores for {}, but the request has {}",
            counted(lots.len() as u64, "request node"),
            declared.len()
        );
        let hint = "request nodes without names stand for all of them, in order";
        return Err(ParseError::new(lots[0].at, message).with_hint(hint));
    }
    let mut seen = FxHashSet::default();
    for lot in lots {
        if lot.text.is_empty() {
            return Err(ParseError::new(lot.at, "the name of a node is missing"));
        }
        if !seen.insert(&lot.text) {
            let message = format!("duplicate row {}", quoted(&lot.text));
            return Err(ParseError::new(lot.at, message));
        }
    }
    Ok(lots.iter().map(|lot| lot.text.to_string()).collect())
}

/// The container node of each bidder: by its name or, if they have other names, by its position.
fn bidders(
    at: &Cursor,
    names: &[Cell],
    is_list: bool,
    container: &Container,
) -> Result<Vec<ContainerId>, ParseError> {
    let has_no_names = names.iter().all(|name| name.text.is_empty());
    // Nobody has chosen the names of generated nodes, nor the index that pandas adds.
    let is_generated = at
        .document()
        .get("container")
        .is_some_and(|it| it.has("generate") && !it.has("file"));
    let is_index = !is_list
        && names
            .iter()
            .zip(0..)
            .all(|(name, row)| name.text.parse() == Ok(row));
    let has_other_names = names
        .iter()
        .all(|name| container.find(&name.text).is_none());
    if has_no_names || has_other_names && (is_generated || is_index) {
        if names.len() != container.len() {
            let message = format!(
                "the table has {} for {}",
                counted(names.len() as u64, if is_list { "bidder" } else { "row" }),
                counted(container.len() as u64, "container node")
            );
            let hint = "bidders that do not name container nodes stand for all of them, in order; \
                        `layout` under `request` says if the table is transposed, has no header, \
                        or is a list of bids";
            return Err(ParseError::new(names[0].at, message).with_hint(hint));
        }
        let mut order = (0..names.len()).collect_vec();
        if is_list {
            // A list may mention the bidder 2 before the bidder 1.
            order.order_by_key(|bidder| names[*bidder].text.parse::<i64>().ok());
        }
        let mut bidders = container.nodes().collect_vec();
        for (bidder, node) in order.into_iter().zip(container.nodes()) {
            bidders[bidder] = node;
        }
        return Ok(bidders);
    }

    let mut bidders = Vec::with_capacity(names.len());
    let mut seen = BTreeSet::new();
    for name in names {
        let Some(node) = container.find(&name.text) else {
            let message = format!("unknown container node {}", quoted(&name.text));
            return Err(ParseError {
                hint: at.context.hint(&name.text, container.names().iter()),
                ..ParseError::new(name.at, message)
            });
        };
        if !seen.insert(node) {
            let message = format!("duplicate row {}", quoted(&name.text));
            return Err(ParseError::new(name.at, message));
        }
        bidders.push(node);
    }
    Ok(bidders)
}

/// `web` for the replica `web-2`; any other name stays.
fn group_of(name: &str) -> &str {
    match name.rsplit_once('-') {
        Some((group, copy)) if copy.parse::<u32>().is_ok() => group,
        _ => name,
    }
}

fn set_scores(
    node: &mut RequestNode,
    mut scores: BTreeMap<ContainerId, f64>,
    container: &Container,
) {
    scores.append(&mut node.scores);
    if scores.len() < container.len() {
        let allowed = scores.keys().copied().filter(|it| node.admits(*it));
        node.only = Some(Arc::new(allowed.collect()));
    }
    node.scores = scores;
}

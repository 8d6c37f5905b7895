//! The key `request.scores`: the scores of all request nodes, from a [table](crate::import::matrix).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::model::{RequestNode, TYPE_ATTRIBUTE};
use huddle_problem::wording::counted;
use rustc_hash::FxHashMap;

use super::{MAX_VALUES, file};
use crate::import::MAX_FILE_BYTES;
use crate::import::matrix::{Matrix, Row};
use crate::import::scanner::ParseError;
use crate::schema::prelude::*;
use crate::source;

/// The `nodes` of a request that has only a table: one for each column. `at` is the request.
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
    let nodes = read(&table, |matrix| {
        let columns = matrix.columns().iter();
        let node = || Node::map([(TYPE_ATTRIBUTE, kind.clone())]);
        Ok(Node::map(columns.map(|name| (&*name.text, node()))))
    })?;
    let mut section = Node::map([("nodes", nodes)]);
    file::locate(&mut section, table.mark);
    Some(section)
}

/// Gives request nodes the scores of their columns, where they have none of their own. Container
/// nodes without a score cannot take them. `at` names the table.
pub fn apply(at: &Cursor, nodes: &mut [RequestNode]) -> Option<()> {
    let container = at.container()?;
    read(at, |matrix| {
        let rows = matrix.rows(MAX_VALUES)?;
        let bidders = bidders(at, &rows, container)?;
        let columns = matrix.columns();
        let positions: FxHashMap<&str, usize> =
            columns.iter().map(|it| &*it.text).zip(0..).collect();
        let column_of = |node: &RequestNode| {
            let group = group_of(&node.name);
            positions.get(&*node.name).or(positions.get(group)).copied()
        };

        let used: Vec<usize> = nodes.iter().filter_map(column_of).collect();
        if used.len() * rows.len() > MAX_VALUES {
            let message = format!("including replicas, there are more than {MAX_VALUES} scores");
            return Err(ParseError::new(None, message));
        }
        let used: BTreeSet<usize> = used.into_iter().collect();
        if let Some(unused) = (0..columns.len()).find(|column| !used.contains(column)) {
            let name = &columns[unused];
            let message = format!("unknown request node {}", quoted(&name.text));
            let known = nodes.iter().map(|node| &*node.name);
            return Err(ParseError {
                hint: at.context.hint(&name.text, known),
                ..ParseError::new(name.at, message)
            });
        }

        for node in nodes {
            if let Some(column) = column_of(node) {
                let cells = bidders.iter().zip(&rows);
                let scores = cells.filter_map(|(bidder, row)| Some((*bidder, row.scores[column]?)));
                set_scores(node, scores.collect(), container);
            }
        }
        Ok(())
    })
}

/// Opens the table that `at` names, and reports what `take` finds wrong with it.
fn read<T>(at: &Cursor, take: impl FnOnce(&Matrix) -> Result<T, ParseError>) -> Option<T> {
    let path = at.context.file(at.text()?);
    let text = source::read_text_up_to(&path, MAX_FILE_BYTES);
    let text = text.map_err(|diagnostic| at.report(diagnostic)).ok()?;
    match Matrix::new(&text).and_then(|matrix| take(&matrix)) {
        Ok(value) => Some(value),
        Err(error) => {
            for diagnostic in ParseError::locate([error], &path, &text) {
                at.report(diagnostic);
            }
            None
        }
    }
}

/// The container node of each row: by its name or, if the rows have other names, by its position.
fn bidders(
    at: &Cursor,
    rows: &[Row],
    container: &Container,
) -> Result<Vec<ContainerId>, ParseError> {
    let has_no_names = rows.iter().all(|row| row.name.text.is_empty());
    // Nobody has chosen the names of generated nodes.
    let is_generated = at
        .document()
        .get("container")
        .is_some_and(|it| it.has("generate"));
    let has_other_names = rows
        .iter()
        .all(|row| container.find(&row.name.text).is_none());
    if has_no_names || is_generated && has_other_names {
        if rows.len() != container.len() {
            let message = format!(
                "the table has {} for {}",
                counted(rows.len() as u64, "row"),
                counted(container.len() as u64, "container node")
            );
            let hint = "rows that do not name container nodes stand for all of them, in order";
            return Err(ParseError::new(rows[0].name.at, message).with_hint(hint));
        }
        return Ok(container.nodes().collect());
    }

    let mut bidders = Vec::with_capacity(rows.len());
    let mut seen = BTreeSet::new();
    for Row { name, .. } in rows {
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

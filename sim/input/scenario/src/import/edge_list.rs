//! Edges line by line, as networkx writes them (`write_edgelist`, `write_weighted_edgelist`), and
//! as KONECT, SNAP and networkit publish them.
//!
//! ```text
//! # a comment
//! Aarhus Odense {'delay': 5, 'fibre': True}
//! Odense Slagelse 2.5
//! Slagelse Nyborg 2.5 1217567877
//! ```
//!
//! Spaces separate the two ends. If names have spaces, tabs must separate them. The ends may be
//! followed by the edge's attributes as a Python dictionary, or by one or two numbers: its `weight`
//! and its `time`. A line that starts with `#` or `%` is a comment, and so is what follows ` #`. A
//! comment at the start that begins with `asym` or `Directed` says that all edges are directed. One
//! that begins with `bip` says that each side of a bipartite graph has its own numbers: the nodes
//! are then called `left-1` and `right-1`. A node exists from its first mention; this form has no
//! nodes without edges and no node attributes.
//!
//! Any rows of numbers look like edges, so checks keep other formats from being misread: the first
//! line must not be a header or hold counts that match the file, and all rows must have as many
//! numbers.

mod counts;

use std::collections::BTreeMap;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::Value;

use super::csv_edges::END_COLUMNS;
use super::scanner::Scanner;
use super::{Draft, ParseError, literal, untyped};
use crate::tree::{Content, Mark};

const HINT: &str = "a line has two nodes and optional attributes, as in `a b`, `a b {'weight': \
                    2}`, `a b 2` or, with a time, `a b 2 1217567877`; for a table with a header, \
                    use the format `csv`";

/// The attributes that numbers behind the ends are.
const NUMBERS: [&str; 2] = ["weight", "time"];

type Attributes = BTreeMap<String, Value>;

/// A line with an edge.
struct Row<'t> {
    /// The byte offset of its first field.
    at: usize,
    ends: [&'t str; 2],
    attributes: Attributes,
    /// The number of fields; `None` if the attributes are a dictionary.
    width: Option<usize>,
}

/// Reads a text into a draft.
pub(super) fn read(text: &str, draft: &mut Draft) -> Result<(), ParseError> {
    if text.starts_with("%%MatrixMarket") {
        let hint =
            "remove the comments and the line with its size, or write an edge list with networkx";
        return Err(
            ParseError::new(0, "this is a Matrix Market file, not an edge list").with_hint(hint),
        );
    }
    // The checks below keep the names of all lines.
    let max = draft.max_edges();
    if let Some(surplus) = text
        .split(['\n', '\r'])
        .filter(|line| !is_comment(line))
        .nth(max)
    {
        draft.check_edges(max + 1, surplus.as_ptr().addr() - text.as_ptr().addr())?;
    }
    if let Some(at) = counts::find(text) {
        let message =
            "this line holds the numbers of nodes and edges, but an edge list has only edges";
        let hint = "remove it, and any lines that describe nodes; if it is an edge, add `{}` \
                    after its two nodes or move it down";
        return Err(ParseError::new(at, message).with_hint(hint));
    }
    if let Some(at) = header_above_numbers(text) {
        let message = "found a header (words above numbered nodes), but an edge list has none";
        let hint = "remove it; if it is an edge, add `{}` after its two nodes or move it down";
        return Err(ParseError::new(at, message).with_hint(hint));
    }
    // Some lists mix tabs and spaces. So names have spaces only if a line cannot be read otherwise.
    let is_unread =
        |text| read_line(Scanner { text, at: 0 }, false, &mut Draft::default()).is_err();
    let has_names = |line: &&str| {
        line.split_whitespace()
            .take(2)
            .any(|word| word.parse::<f64>().is_err())
    };
    let mut mixed = text
        .lines()
        .filter(|line| line.contains('\t') && line.contains(' '))
        .filter(has_names);
    let has_tabs = mixed.clone().any(is_unread);
    let has_tab = |line: &str| line.contains('\t') || is_comment(line);
    if !has_tabs
        && text.lines().all(has_tab)
        && let Some(name) = mixed.find_map(name_with_blank)
    {
        let at = name.as_ptr().addr() - text.as_ptr().addr();
        let message = format!(
            "{} may be one name or several fields, since both tabs and spaces separate fields",
            quoted(name)
        );
        let hint = "use only one of them; if names contain spaces, use `format: csv`, with a header \
                    that names `source` and `target`";
        return Err(ParseError::new(at, message).with_hint(hint));
    }
    let is_bipartite = text
        .trim_start()
        .strip_prefix('%')
        .and_then(|rest| rest.split_whitespace().next())
        == Some("bip");
    let mut at = 0;
    let mut first_width = None;
    let mut is_ragged = false;
    for line in text.split_inclusive(['\n', '\r']) {
        match read_line(
            Scanner {
                text: &text[..at + line.len()],
                at,
            },
            has_tabs,
            draft,
        ) {
            Ok(Some(row)) => {
                first_width = first_width.or(row.width);
                if let Some((expected, found)) = first_width.zip(row.width)
                    && found != expected
                    && !is_ragged
                {
                    // One report is enough: either kind of row may be the wrong one.
                    is_ragged = true;
                    draft.report(ragged(row.at, found, expected));
                }
                let [from, to] =
                    [("left", row.ends[0]), ("right", row.ends[1])].map(|(side, name)| {
                        if is_bipartite {
                            draft.node(&format!("{side}-{name}"), row.at)
                        } else {
                            draft.node(name, row.at)
                        }
                    });
                draft.edge([from?, to?], None, row.attributes, row.at)?;
            }
            Ok(None) => {}
            Err(error) => draft.report(error),
        }
        at += line.len();
    }
    Ok(())
}

fn ragged(at: usize, found: usize, expected: usize) -> ParseError {
    let message = format!("this line has {found} fields, but earlier lines have {expected}");
    let hint = "an edge list has only edges: remove counts and lines that describe nodes, and \
                write `nan` for a missing number";
    ParseError::new(at, message).with_hint(hint)
}

/// Whether a line is a comment, or empty.
fn is_comment(line: &str) -> bool {
    line.trim_start()
        .chars()
        .next()
        .is_none_or(|first| matches!(first, '#' | '%'))
}

/// The byte offset of the first line, if its ends are words and all later edges lead to numbers.
/// This finds headers with any names, and the problem line of DIMACS (`p sp 4 3`).
fn header_above_numbers(text: &str) -> Option<usize> {
    let is_number = |word: &str| word.parse::<u64>().is_ok();
    let mut offset = 0;
    let mut lines = text.split_inclusive(['\n', '\r']);
    let first = lines.find(|line| {
        offset += line.len();
        !is_comment(line)
    })?;
    if first.contains('{') || first.split_whitespace().take(2).any(is_number) {
        return None;
    }
    let name = first.split_whitespace().next()?;
    let mut rows = lines.filter(|line| !is_comment(line)).peekable();
    rows.peek()?;
    let is_header = rows.all(|row| {
        let mut words = row.split_whitespace();
        words.next() != Some(name) && words.next().is_some_and(is_number)
    });
    is_header.then_some(offset - first.len())
}

/// An end of an edge that would have a blank if only tabs separated words.
fn name_with_blank(line: &str) -> Option<&str> {
    let ends = line.split(" {").next().filter(|_| !is_comment(line))?;
    // `Rack #1` is more likely a name than a comment.
    let starts_comment =
        |at: &usize| !ends[at + 2..].starts_with(|next: char| next.is_ascii_digit());
    let end = ends
        .match_indices(" #")
        .map(|(at, _)| at)
        .find(starts_comment)
        .unwrap_or(ends.len());
    ends[..end]
        .split('\t')
        .take(2)
        .map(str::trim)
        .find(|name| name.contains(' '))
}

/// The edge of a line, if it has one. If the list `has_tabs`, only these separate words.
fn read_line<'t>(
    mut line: Scanner<'t>,
    has_tabs: bool,
    draft: &mut Draft,
) -> Result<Option<Row<'t>>, ParseError> {
    if let Some(comment) = line.rest().trim_start().strip_prefix(['#', '%']) {
        // The first line of KONECT (`% asym weighted`) or of SNAP (`# Directed graph: ...`).
        match &*comment
            .split_whitespace()
            .next()
            .unwrap_or_default()
            .to_ascii_lowercase()
        {
            "asym" | "directed" if draft.is_empty() => draft.directed = true,
            "sym" | "undirected" if draft.is_empty() => draft.directed = false,
            _ => {}
        }
        return Ok(None);
    }
    let text = line.text;
    // A `#` inside a word belongs to it, as in addresses.
    let mut words = std::iter::from_fn(|| {
        line.skip_space();
        let is_inside = |letter: char| !letter.is_whitespace() || has_tabs && letter == ' ';
        Some((line.at, line.take_while(is_inside).trim_end())).filter(|(_, word)| !word.is_empty())
    });
    let Some((at, from)) = words.next() else {
        return Ok(None);
    };
    let Some((to_at, to)) = words.next().filter(|(_, to)| !to.starts_with('{')) else {
        return Err(ParseError::new(
            at,
            format!("expected two nodes, found only {}", quoted(from)),
        )
        .with_hint(HINT));
    };
    if from.ends_with([',', ';'])
        || from.contains(",{")
        || from.contains(";{")
        || to.starts_with([',', ';'])
    {
        let message = format!(
            "found {}, but nodes must be separated by spaces or tabs",
            quoted(&text[at..to_at + to.len()])
        );
        return Err(ParseError::new(at, message).with_hint(HINT));
    }
    // R writes a header in quotes.
    let is_header = |name: &str| {
        END_COLUMNS
            .as_flattened()
            .iter()
            .any(|column| column.eq_ignore_ascii_case(name.trim_matches('"')))
    };
    if draft.is_empty() && (is_header(from) && is_header(to) || [from, to] == ["\"V1\"", "\"V2\""])
    {
        let (last_at, last) = words.last().unwrap_or((to_at, to));
        let header = quoted(&text[at..last_at + last.len()]);
        let message = format!("found a header, {header}, but an edge list has none");
        return Err(ParseError::new(at, message).with_hint(HINT));
    }
    let mut attributes = Attributes::new();
    let mut width = Some(2);
    for (position, (at, word)) in words.enumerate() {
        if position == 0 && word.starts_with('{') {
            attributes = dictionary(Scanner { text, at }, draft)?;
            width = None;
            break;
        }
        width = Some(position + 3);
        match (NUMBERS.get(position), untyped::value(word, draft)) {
            (Some(name), number @ (None | Some(Value::Integer(_) | Value::Float(_)))) => {
                attributes.extend(number.map(|number| ((*name).to_owned(), number)));
            }
            _ => {
                let expected = "attributes in braces, or a weight and a time";
                return Err(ParseError::unexpected(at, &quoted(word), expected).with_hint(HINT));
            }
        }
    }
    Ok(Some(Row {
        at,
        ends: [from, to],
        attributes,
        width,
    }))
}

/// The attributes in the dictionary that starts here. `None` is a missing one, and nested ones are
/// left out.
fn dictionary(scanner: Scanner, draft: &mut Draft) -> Result<Attributes, ParseError> {
    let dictionary = literal::parse(scanner, &|at| Mark {
        byte: at as u32,
        ..Mark::default()
    })?;
    let Content::Map(entries) = dictionary.content else {
        unreachable!("it starts with a brace")
    };
    let mut attributes = Attributes::new();
    for (key, node) in entries {
        let at = key.mark.byte as usize;
        let name = key.text;
        if let Some(found) = &key.scalar {
            return Err(ParseError::unexpected(
                at,
                literal::kind(found),
                "the name of an attribute",
            ));
        }
        if node.is_nested() {
            draft.leave_out(format!(
                "the edge attribute `{name}`, which is {},",
                literal::kind(&node.content)
            ));
        }
        let value = match &node.content {
            Content::Text(text) => Some(draft.text(text)),
            other => other.value(),
        };
        if value.is_some_and(|value| attributes.insert(name.clone(), value).is_some()) {
            return Err(ParseError::new(at, format!("duplicate attribute `{name}`")));
        }
    }
    Ok(attributes)
}

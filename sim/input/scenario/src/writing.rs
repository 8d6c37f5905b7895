//! Writes sections of a scenario as text to read and edit, for `huddle import` and
//! `huddle new --random`.
//!
//! The text reads back as the same values. Names and strings are in double quotes where YAML could
//! take them for something else.

use std::fmt::Display;
use std::path::Path;

use crate::Specs;
use huddle_problem::diagnostic::{Diagnostics, is_terminal_control};
use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Container, Credits, Edge,
    Enforce, Request, Test, Value,
};
use huddle_problem::plan::Plan;
use itertools::Itertools;

use crate::{Overrides, load_text};

/// The widest line where the writer has a choice, in characters.
pub const MAX_WIDTH: usize = 110;

/// Reads a scenario that was just written, so that none is handed out that cannot be run.
pub fn read_back(text: &str, specs: &Specs) -> Result<Plan, Diagnostics> {
    read_back_with(text, &Overrides::default(), specs)
}

/// The same with overrides.
pub fn read_back_with(
    text: &str,
    overrides: &Overrides,
    specs: &Specs,
) -> Result<Plan, Diagnostics> {
    let file = Path::new("the scenario made of these files");
    load_text(text, file, overrides, specs)
}

/// A string as a scalar: plain where nobody could read anything else in it, in double quotes
/// otherwise.
pub fn text(text: &str) -> String {
    let starts = |character: char| character.is_ascii_alphabetic() || character == '_';
    let goes_on = |character: char| character.is_ascii_alphanumeric() || "_.-".contains(character);
    // Some YAML readers take these words for something else than a string.
    let mut reserved = ["null", "true", "false", "yes", "no", "on", "off"].into_iter();
    let is_plain = text.starts_with(starts) && text.chars().all(goes_on);
    if is_plain && !reserved.any(|word| text.eq_ignore_ascii_case(word)) {
        text.to_owned()
    } else {
        quoted(text)
    }
}

fn quoted(text: &str) -> String {
    let mut shown = String::from("\"");
    for character in text.chars() {
        match character {
            '"' | '\\' => shown.extend(['\\', character]),
            '\n' => shown.push_str("\\n"),
            '\t' => shown.push_str("\\t"),
            // Characters that YAML does not print, takes for the end of a line, or that control the
            // direction of writing.
            _ if is_terminal_control(character) || character == '\u{feff}' => {
                shown.push_str(&format!("\\u{:04x}", u32::from(character)));
            }
            _ => shown.push(character),
        }
    }
    shown + "\""
}

/// The name of a node: as [`text`], but digits alone stay as they are, since the format takes them
/// for a name.
pub fn name(name: &str) -> String {
    let is_number = name.len() <= 18
        && name
            .parse()
            .is_ok_and(|number: u64| number.to_string() == name);
    if is_number {
        name.to_owned()
    } else {
        text(name)
    }
}

/// A value of an attribute. A float stays one, whatever its value.
pub fn value(value: &Value) -> String {
    match value {
        Value::Text(content) => text(content),
        Value::Float(number) => format!("{number:?}"),
        Value::Integer(_) | Value::Boolean(_) => value.to_string(),
    }
}

/// A list on one line.
pub fn brackets(items: impl IntoIterator<Item: Display>) -> String {
    format!("[{}]", items.into_iter().format(", "))
}

/// A mapping on one line; each entry is a key with its value.
pub fn braces(entries: impl IntoIterator<Item: Display>) -> String {
    format!("{{{}}}", entries.into_iter().format(", "))
}

/// A list of strings on one line.
pub fn texts<'t>(items: impl IntoIterator<Item = &'t String>) -> String {
    brackets(items.into_iter().map(|item| text(item)))
}

/// A line for each item, which starts with the prefix.
pub fn lines(prefix: &str, items: impl IntoIterator<Item: Display>) -> String {
    items
        .into_iter()
        .format_with("", |item, write| write(&format_args!("{prefix}{item}\n")))
        .to_string()
}

/// The key `edges` with a list in brackets, over as many lines as it takes; nothing if there are no
/// edges.
pub fn edges(edges: impl Iterator<Item = String>) -> String {
    const START: &str = "  edges: [";
    let indent = " ".repeat(START.len());
    let mut lines = edges.coalesce(|line, edge| {
        let fits = START.len() + line.chars().count() + edge.chars().count() + 3 <= MAX_WIDTH;
        if fits {
            Ok(line + ", " + &edge)
        } else {
            Err((line, edge))
        }
    });
    let list = lines.join(&format!(",\n{indent}"));
    if list.is_empty() {
        list
    } else {
        format!("{START}{list}]\n")
    }
}

/// The content of the section `container`. Edges are pairs where no edge is more than a pair;
/// otherwise each has a line.
pub(crate) fn container(container: &Container) -> String {
    let entry = |key: &str, found: &Value| format!("{}: {}", text(key), value(found));
    let nodes = container.nodes().map(|node| {
        let attributes = container
            .attributes()
            .filter_map(|key| Some(entry(key, container.attribute(node, key)?)));
        format!("{}: {}", name(container.name(node)), braces(attributes))
    });
    let is_pair = |edge: &Edge| !edge.directed && edge.attributes.is_empty();
    let shown = container.edges().iter().map(|edge| {
        let [from, to] = [edge.from, edge.to].map(|end| name(container.name(end)));
        let ends = format!(
            "from: {from}, to: {to}{}",
            if edge.directed {
                ", directed: true"
            } else {
                ""
            }
        );
        let attributes = edge.attributes.iter().map(|(key, found)| entry(key, found));
        if is_pair(edge) {
            brackets([from, to])
        } else {
            braces([ends].into_iter().chain(attributes))
        }
    });
    let are_pairs = container.edges().iter().all(is_pair);
    let edges = if are_pairs {
        edges(shown)
    } else {
        format!("  edges:\n{}", lines("    - ", shown))
    };
    format!("  nodes:\n{}{edges}", lines("    ", nodes))
}

/// The section `request`.
pub(crate) fn request(request: &Request) -> String {
    let nodes = request
        .nodes
        .iter()
        .map(|node| format!("{}: {{type: {}}}", name(&node.name), value(&node.kind)));
    let pairs = request
        .edges
        .iter()
        .map(|edge| brackets([edge.from, edge.to].map(|end| name(request.name(end)))));
    format!(
        "request:\n  nodes:\n{}{}",
        lines("    ", nodes),
        edges(pairs)
    )
}

/// The section `mapping`: a line for each request type, in the order of the request.
pub(crate) fn mapping(request: &Request) -> String {
    let entries = request.nodes.iter().map(|node| {
        let fits = if let [only] = &node.fits[..] {
            value(only)
        } else {
            brackets(node.fits.iter().map(value))
        };
        format!("{}: {fits}", name(&node.kind.to_string()))
    });
    format!("mapping:\n{}", lines("  ", entries.unique()))
}

/// The section `conditions` below an empty line and a comment; nothing if there are no conditions.
pub(crate) fn conditions(comment: &str, request: &Request, conditions: &[Condition]) -> String {
    let entries = lines(
        "  - ",
        conditions
            .iter()
            .filter_map(|entry| condition(request, entry)),
    );
    if conditions.is_empty() {
        entries
    } else {
        format!("\n{}conditions:\n{entries}", lines("# ", comment.lines()))
    }
}

/// One entry of the section `conditions`; `None` for what the section `request` says.
fn condition(request: &Request, condition: &Condition) -> Option<String> {
    let node = |node: &_| name(request.name(*node));
    let list = |values: &[Value]| brackets(values.iter().map(value));
    let (key, subject, attribute, argument, enforce) = match condition {
        Condition::Attribute(AttributeCondition {
            node: id,
            attribute,
            test,
            enforce,
        }) => {
            let wanted = match test {
                Test::Eq(wanted) | Test::Neq(wanted) => Some(value(wanted)),
                Test::Compare { threshold, .. } => Some(threshold.to_string()),
                Test::Regex(pattern) => Some(quoted(pattern.as_str())),
                Test::In(wanted) | Test::NotIn(wanted) => Some(list(wanted)),
                Test::Exists | Test::NotExists => None,
            };
            let argument = wanted.map(|wanted| format!("value: {wanted}"));
            (
                test.key(),
                format!("node: {}", node(id)),
                Some(attribute.as_str()),
                argument,
                enforce,
            )
        }
        Condition::Composition(CompositionCondition {
            nodes,
            composition,
            enforce,
        }) => {
            let argument = match composition {
                Composition::Together => return None,
                Composition::AtMost { count, .. } => Some(format!("count: {count}")),
                Composition::Spread { skew, values, .. } => Some(match &values[..] {
                    [] => format!("skew: {skew}"),
                    _ => format!("skew: {skew}, values: {}", list(values)),
                }),
                Composition::Same
                | Composition::Diff
                | Composition::Share(_)
                | Composition::Nshare(_) => None,
            };
            let subject = format!("nodes: {}", brackets(nodes.iter().map(node)));
            (
                composition.key(),
                subject,
                composition.attribute(),
                argument,
                enforce,
            )
        }
    };
    let enforce = match *enforce {
        Enforce::Hard => None,
        // An ordered comparison.
        Enforce::Soft(Credits::ZERO) => Some("enforce: soft".to_owned()),
        Enforce::Soft(weight) => Some(format!("enforce: soft, weight: {weight}")),
    };
    let fields = [
        Some(subject),
        attribute.map(|key| format!("attribute: {}", name(key))),
        argument,
        enforce,
    ];
    Some(format!("{key}: {}", braces(fields.iter().flatten())))
}

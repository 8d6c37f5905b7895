//! Finds ranges of bytes to replace so that a section says something else.

use std::fmt::Display;
use std::ops::Range;

use huddle_problem::model::order::OrderItems;
use itertools::Itertools;

use super::RewriteError;
use super::change::same;
use super::layout::{self, Extent, Layout, Style};
use crate::tree::{Content, Key, Node};

/// The text in which a section has the value `new` in place of `old`.
pub fn edited(
    text: &str,
    section: &str,
    old: Option<&Node>,
    new: Option<&Node>,
) -> Result<String, RewriteError> {
    let Layout { root, end, .. } = layout::read(text)?;
    let line_break = if text.find('\n').is_some_and(|at| text[..at].ends_with('\r')) {
        "\r\n"
    } else {
        "\n"
    };
    let mut editor = Editor {
        text,
        is_flow: root.is_flow,
        line_break,
        edits: Vec::new(),
    };
    match (
        root.inside
            .iter()
            .tuples()
            .find(|(key, _)| key.name() == section),
        old,
        new,
    ) {
        (Some((key, value)), Some(old), Some(new)) => editor.change(key, value, old, new)?,
        (None, _, Some(new)) if root.is_flow => {
            editor.insert(root.inner_end().unwrap_or(0), format!(", {section}: {new}"));
        }
        (
            None,
            _,
            Some(Node {
                content: Content::Map(entries),
                ..
            }),
        ) => {
            let start = if end == 0 || text[..end].ends_with('\n') {
                ""
            } else {
                line_break
            };
            editor.insert(
                end,
                format!(
                    "{start}{section}:{}{line_break}",
                    editor.lines("  ", entries.iter().map(entry))
                ),
            );
        }
        _ => return Err(RewriteError::SideEffect("the section is missing")),
    }
    // Edits do not overlap; of those at one place the earlier comes first.
    let mut new = text.to_owned();
    for (range, replacement) in editor
        .edits
        .into_iter()
        .ordered_by_key(|(range, _)| range.start)
        .rev()
    {
        new.replace_range(range, &replacement);
    }
    Ok(new)
}

fn entry((key, value): &(Key, Node)) -> String {
    format!("{key}: {value}")
}

struct Editor<'t> {
    text: &'t str,
    /// Whether the whole document is in braces.
    is_flow: bool,
    /// The file's own.
    line_break: &'static str,
    /// Bytes to replace, and their replacements.
    edits: Vec<(Range<usize>, String)>,
}

impl Editor<'_> {
    fn insert(&mut self, at: usize, text: String) {
        self.edits.push((at..at, text));
    }

    /// Changes the value of a key. What is the same stays as it is written.
    fn change(
        &mut self,
        key: &Extent,
        value: &Extent,
        old: &Node,
        new: &Node,
    ) -> Result<(), RewriteError> {
        let text = self.text;
        let Range { start, end } = value.range.clone();
        let refusal = |why| {
            let line = text[..key.range.start].matches('\n').count() + 1;
            RewriteError::Form {
                line,
                field: key.name().to_owned(),
                why,
            }
        };
        let own_indent = || {
            indent(before(text, start)).ok_or_else(|| refusal("does not begin a line of its own"))
        };
        match (&value.style, &old.content, &new.content) {
            _ if same(old, new) => {}
            (Style::Map, Content::Map(_), Content::Map(after))
                if let Some(last) = value.inner_end() =>
            {
                for (key, value) in value.inside.iter().tuples() {
                    let why = if key.name() == "<<" {
                        "takes values from elsewhere with `<<`"
                    } else {
                        "lacks a key"
                    };
                    let (old, new) = old
                        .get(key.name())
                        .zip(new.get(key.name()))
                        .ok_or_else(|| refusal(why))?;
                    self.change(key, value, old, new)?;
                }
                let more = after
                    .iter()
                    .filter(|(key, _)| old.get(&key.text).is_none())
                    .map(entry)
                    .collect_vec();
                match value.is_flow {
                    _ if more.is_empty() => {}
                    true => self.insert(last, format!(", {}", more.join(", "))),
                    false => self.add_lines(end, own_indent()?, more),
                }
            }
            // A list that only grows keeps its items as they are written. Any other is replaced.
            (Style::List, Content::List(known), Content::List(after))
                if known.len() < after.len()
                    && known.iter().zip(after).all(|(old, new)| same(old, new))
                    && let Some(last) = value.inner_end() =>
            {
                let more = &after[known.len()..];
                if value.is_flow {
                    self.insert(last, more.iter().map(|item| format!(", {item}")).collect());
                } else {
                    let dash = before(text, value.inside[0].range.start)
                        .trim_end_matches(' ')
                        .strip_suffix('-');
                    let indent = dash
                        .and_then(indent)
                        .ok_or_else(|| refusal("does not begin on the line of its dash"))?;
                    self.add_lines(last, &format!("{indent}- "), more);
                }
            }
            // The mapping becomes the first item of a list.
            (Style::Map, _, Content::List(after)) if let [first, more @ ..] = &after[..] => {
                self.insert(start, if value.is_flow { "[" } else { "- " }.to_owned());
                self.change(key, value, old, first)?;
                if value.is_flow {
                    self.insert(
                        end,
                        more.iter().map(|item| format!(", {item}")).join("") + "]",
                    );
                } else {
                    let lines = text[start..end]
                        .match_indices('\n')
                        .map(|(at, _)| start + at + 1);
                    for at in lines.filter(|at| !text[*at..].starts_with(['\n', '\r'])) {
                        self.insert(at, "  ".to_owned());
                    }
                    self.add_lines(end, &format!("{}- ", own_indent()?), more);
                }
            }
            (Style::Fixed, ..) => {
                return Err(refusal("has a tag or an anchor, or is a block scalar"));
            }
            (Style::Empty, _, Content::Map(after)) if !self.is_flow && key.name() == "expect" => {
                self.add_lines(key.range.end, "  ", after.iter().map(entry));
            }
            (Style::Empty, ..) => {
                let rest = text[key.range.end..]
                    .trim_start_matches([' ', '\t'])
                    .strip_prefix(':');
                let rest = rest.ok_or_else(|| refusal("has no value to replace"))?;
                self.insert(text.len() - rest.len(), format!(" {new}"));
            }
            _ => self.edits.push((start..end, new.to_string())),
        }
        Ok(())
    }

    /// Adds lines that start with a prefix below the line of a byte.
    fn add_lines(&mut self, at: usize, prefix: &str, items: impl IntoIterator<Item: Display>) {
        let rest = self.text[at..].split('\n').next().unwrap_or_default();
        self.insert(at + rest.trim_suffix('\r').len(), self.lines(prefix, items));
    }

    /// Lines that start with a prefix, each after a line break.
    fn lines(&self, prefix: &str, items: impl IntoIterator<Item: Display>) -> String {
        items
            .into_iter()
            .map(|item| format!("{}{prefix}{item}", self.line_break))
            .collect()
    }
}

/// The text before a byte in its line.
fn before(text: &str, at: usize) -> &str {
    text[..at].rsplit('\n').next().unwrap_or_default()
}

/// The beginning of a line, if it has only spaces.
fn indent(beginning: &str) -> Option<&str> {
    beginning
        .bytes()
        .all(|byte| byte == b' ')
        .then_some(beginning)
}

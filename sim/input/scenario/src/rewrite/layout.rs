//! Finds where the values of a text stand, by the events of a YAML parser.

use std::ops::Range;

use granit_parser::{Event, Parser, ScalarStyle, StructureStyle};

use super::RewriteError;
use crate::tree;

/// The layout of a text.
pub struct Layout {
    /// The document itself.
    pub root: Extent,
    /// Where its last line is: the end of the text, or a mark of the document's end.
    pub end: usize,
    /// All comments, without their `#`.
    pub comments: Vec<String>,
}

/// Where and how a value is written.
pub struct Extent {
    /// Its bytes; of a block from the first character to the end of the last value in it.
    pub range: Range<usize>,
    /// Whether it is in brackets or braces.
    pub is_flow: bool,
    pub style: Style,
    /// The items of a list; or the keys and values of a mapping, in turn.
    pub inside: Vec<Extent>,
}

/// How a value is written.
#[derive(PartialEq)]
pub enum Style {
    /// A scalar on its line, in quotes or not, with its text; or an alias, without one.
    Scalar(String),
    /// Nothing is written; the range is of no use.
    Empty,
    /// Something that cannot be changed: a scalar over several lines, or one with a tag or an
    /// anchor.
    Fixed,
    List,
    Map,
}

impl Extent {
    /// The text of a key.
    pub fn name(&self) -> &str {
        if let Style::Scalar(text) = &self.style {
            text
        } else {
            ""
        }
    }

    /// Where the last thing inside it ends. A value of which nothing is written ends with its key.
    pub fn inner_end(&self) -> Option<usize> {
        self.inside.iter().map(|inner| inner.range.end).max()
    }
}

/// Reads the layout of a text.
pub fn read(text: &str) -> Result<Layout, RewriteError> {
    let unreadable = |why: &str| RewriteError::Unreadable(why.to_owned());
    let mut options = tree::parser_options();
    options.emit_unresolved_aliases = true;
    // The lists and mappings that have not ended yet, the outermost first.
    let mut open: Vec<Extent> = Vec::new();
    let mut root = None;
    let mut end = text.len();
    let mut comments = Vec::new();
    for event in Parser::new_from_str_with_options(text, options) {
        let (event, span) = event.map_err(|error| unreadable(&error.to_string()))?;
        let range = span
            .byte_range()
            .ok_or_else(|| unreadable("a place is unknown"))?;
        let extent = |style, is_flow| Extent {
            range: range.clone(),
            is_flow,
            style,
            inside: Vec::new(),
        };
        let mut complete = None;
        match event {
            Event::Comment { value, .. } => comments.push(value.into_owned()),
            Event::DocumentEnd { .. } if !range.is_empty() => end = range.start,
            Event::SequenceStart { style, .. } => {
                open.push(extent(Style::List, style == StructureStyle::Flow));
            }
            Event::MappingStart { style, .. } => {
                open.push(extent(Style::Map, style == StructureStyle::Flow));
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. }
                if let Some(mut ended) = open.pop() =>
            {
                ended.range.end = ended
                    .inner_end()
                    .filter(|_| !ended.is_flow)
                    .unwrap_or(range.end);
                complete = Some(ended);
            }
            Event::Scalar {
                value,
                style,
                anchor_id,
                tag,
                ..
            } => {
                let style = match style {
                    ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. } => Style::Fixed,
                    _ if anchor_id > 0 || tag.is_some() => Style::Fixed,
                    ScalarStyle::Plain { .. } if range.is_empty() => Style::Empty,
                    _ => Style::Scalar(value.into_owned()),
                };
                complete = Some(extent(style, false));
            }
            Event::Alias { .. } | Event::UnresolvedAlias { .. } => {
                complete = Some(extent(Style::Scalar(String::new()), false));
            }
            _ => {}
        }
        match open.last_mut() {
            Some(outer) => outer.inside.extend(complete),
            None => root = root.or(complete),
        }
    }
    let root = root
        .filter(|root| root.style == Style::Map)
        .ok_or_else(|| unreadable("it is no mapping"))?;
    Ok(Layout {
        root,
        end,
        comments,
    })
}

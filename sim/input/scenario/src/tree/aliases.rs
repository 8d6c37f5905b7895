//! Refuses alias bombs before any alias is expanded.
//!
//! The size of a document follows from the sizes of its anchors, in one pass over its text. So the
//! limit on values can be the same with and without aliases, and a bomb costs only its own length.

use std::collections::HashMap;

use granit_parser::Event;

use super::{MAX_ANCHORED_COPIES, SyntaxError, events, start_of, too_many_values};

/// What the parser calls the anchor of a value that has none.
const NO_ANCHOR: usize = 0;

/// The values of a document so far, with its aliases expanded.
#[derive(Default)]
struct Size {
    values: usize,
    /// The same, but counted once for each anchor around them.
    anchored: usize,
    /// The lists and mappings that have not ended.
    open: Vec<Collection>,
    /// The values of each list and mapping that has an anchor.
    by_anchor: HashMap<usize, usize>,
}

struct Collection {
    anchor: usize,
    values_before: usize,
}

impl Size {
    fn enter(&mut self, event: &Event) {
        match *event {
            Event::Scalar { .. } => self.add(1),
            Event::SequenceStart { anchor_id, .. } | Event::MappingStart { anchor_id, .. } => {
                self.open.push(Collection {
                    anchor: anchor_id,
                    values_before: self.values,
                });
                self.add(1);
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                if let Some(ended) = self.open.pop() {
                    self.by_anchor
                        .insert(ended.anchor, self.values - ended.values_before);
                }
            }
            Event::Alias { anchor_id, .. } => {
                // Any other anchor is that of a scalar.
                self.add(self.by_anchor.get(&anchor_id).copied().unwrap_or(1));
            }
            _ => {}
        }
    }

    fn add(&mut self, values: usize) {
        let anchors = self.open.iter().filter(|it| it.anchor != NO_ANCHOR);
        self.anchored += values * anchors.count();
        self.values += values;
    }
}

/// Refuses a text whose aliases expand it to more than `max` values, or whose anchors would not fit
/// in memory. All other errors are left to the reader.
pub(super) fn check(text: &str, max: usize) -> Result<(), SyntaxError> {
    if !text.contains('&') {
        return Ok(());
    }
    let max_anchored = MAX_ANCHORED_COPIES * max;
    let mut size = Size::default();
    for (event, span) in events(text) {
        size.enter(&event);
        let is_too_large = size.values > max && !matches!(event, Event::Alias { .. });
        let message = if is_too_large {
            too_many_values(max)
        } else if size.values > max {
            format!("aliases expand the document to more than {max} values, as in an alias bomb")
        } else if size.anchored > max_anchored {
            format!(
                "anchors within anchors hold more than {max_anchored} values, counted once for \
                 each anchor; remove the outer ones"
            )
        } else {
            continue;
        };
        return Err(SyntaxError {
            place: Some(start_of(span)),
            message,
            is_too_large,
        });
    }
    Ok(())
}

//! Changes sections, such as `expect`, inside the text of a scenario. Everything else stays byte
//! for byte, including comments, layout and line endings.
//!
//! ```text
//! text ──▶ tree ──▶ changed tree ─┐
//!   └────▶ layout (spans) ────────┴──▶ edits (ranges) ──▶ new text ──▶ read again: it must be the changed tree
//! ```
//!
//! `layout` finds the values of the text, in block and flow style, and `edit` the bytes to replace
//! where the tree has changed. The new text must also have all comments. A text in which that fails
//! (because of anchors, tags or block scalars) is refused and stays as it is.

mod change;
mod edit;
pub(crate) mod layout;
mod written;

#[cfg(test)]
mod tests;

use thiserror::Error;

use crate::tree::{self, Node, SyntaxError};
pub use written::Written;

/// A change of the section `expect`; paths are keys below it.
#[derive(Clone, PartialEq, Debug)]
pub enum Change {
    /// The value becomes this one. In a mapping that takes the place of a mapping, entries are set
    /// one by one; those that are not named stay.
    Set {
        /// Where it stands.
        path: Vec<String>,
        /// The value.
        value: Written,
    },
    /// The value is one of these: a list gains those that it lacks, another value becomes the only
    /// one, or a list of them.
    OneOf {
        /// Where it stands.
        path: Vec<String>,
        /// The values, at least one.
        values: Vec<Written>,
    },
    /// The numbers from `least` to `most` fit: bounds that rule some out move, a number becomes
    /// another number or bounds.
    Bounds {
        /// Where it stands.
        path: Vec<String>,
        /// The least of them.
        least: f64,
        /// The most of them.
        most: f64,
    },
    /// Keys that are not there yet; the section is appended to a scenario without one.
    Add {
        /// Keys and values.
        entries: Vec<(String, Written)>,
    },
}

/// Why a text cannot be changed in place.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum RewriteError {
    /// The text is not a scenario.
    #[error("the text cannot be read: {0}")]
    Unreadable(String),
    /// A value is not written in a form that can be changed.
    #[error("line {line}: `{field}` {why}; change it by hand")]
    Form {
        /// The line of the text, from 1.
        line: usize,
        /// The field.
        field: String,
        /// What is in the way.
        why: &'static str,
    },
    /// The new text would mean something else, or lose a comment.
    #[error("the section `expect` cannot be updated without side effects ({0}); change it by hand")]
    SideEffect(&'static str),
}

/// Makes the changes in a text; a byte-order mark stays.
///
/// # Errors
/// When the text cannot be changed in place; it is then left as it is.
pub fn rewrite(text: &str, changes: &[Change]) -> Result<String, RewriteError> {
    let (mark, old) = text
        .strip_prefix('\u{feff}')
        .map_or(("", text), |rest| ("\u{feff}", rest));
    let unreadable = |error: SyntaxError| RewriteError::Unreadable(error.message);
    let mut new = old.to_owned();
    let mut root = tree::parse(old, 0).map_err(unreadable)?;
    // The layout is read again for each change, since the one before may have moved things.
    for change in changes {
        let before = root.get("expect").cloned();
        change::make(&mut root, change)?;
        new = edit::edited(&new, "expect", before.as_ref(), root.get("expect"))?;
    }
    verify(old, &new, &root)?;
    Ok(mark.to_owned() + &new)
}

/// Turns the text of the document `before` into one of `after`, which may have more sections.
///
/// # Errors
/// When the text cannot be changed in place.
pub(crate) fn rewrite_to(text: &str, before: &Node, after: &Node) -> Result<String, RewriteError> {
    let mut new = text.to_owned();
    for (section, value) in after.entries() {
        let old = before.get(&section.text);
        if !old.is_some_and(|old| change::same(old, value)) {
            new = edit::edited(&new, &section.text, old, Some(value))?;
        }
    }
    verify(text, &new, after)?;
    Ok(new)
}

/// Checks that the `new` text is the document `root`, and has all comments of the `old` one.
fn verify(old: &str, new: &str, root: &Node) -> Result<(), RewriteError> {
    let found = tree::parse(new, 0)
        .map_err(|_| RewriteError::SideEffect("the result would not be YAML"))?;
    if !change::same(root, &found) {
        return Err(RewriteError::SideEffect(
            "the result would mean something else",
        ));
    }
    if layout::read(old)?.comments != layout::read(new)?.comments {
        return Err(RewriteError::SideEffect("comments would be lost"));
    }
    Ok(())
}

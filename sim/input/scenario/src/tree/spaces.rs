//! Characters that look like a space, but are letters to YAML.
//!
//! Text that is copied from a web page or a chat has no-break spaces. With one, `[a, b]` is a list
//! of `a` and ` b`, and `cpu: 8` is a single word.

use std::borrow::Cow;

use granit_parser::{Event, ScalarStyle, Span};

use super::{SyntaxError, events, start_of};
use crate::writing;

fn is_lookalike(character: char) -> bool {
    character.is_whitespace() && !character.is_ascii()
}

fn describe(character: char) -> String {
    let name = match character {
        '\u{a0}' | '\u{2007}' | '\u{202f}' => "a no-break space",
        _ => "a special space",
    };
    let code = u32::from(character);
    format!("{name} (U+{code:04X}), which YAML does not take for a space")
}

/// The first such character in a scalar at whose place a real space would have a meaning.
fn misplaced(scalar: &str) -> Option<char> {
    let mut found = scalar.char_indices().filter(|(_, it)| is_lookalike(*it));
    let (_, character) = found.find(|(at, character)| {
        let before = &scalar[..*at];
        let after = &scalar[at + character.len_utf8()..];
        matches!(before, "" | "-")
            || before.ends_with(':')
            || after.is_empty()
            || after.starts_with('#')
    })?;
    Some(character)
}

/// The scalars of a document that have one in place of a space, and are written neither in quotes
/// nor as a block. Each comes with that character.
fn suspects(text: &str) -> impl Iterator<Item = (Cow<'_, str>, Span, char)> {
    // Only the parser knows how a scalar is written, but few texts need to be parsed again.
    let parsed = text.contains(is_lookalike).then(|| events(text));
    parsed
        .into_iter()
        .flatten()
        .filter_map(|(event, span)| match event {
            Event::Scalar {
                value,
                style: ScalarStyle::Plain { .. },
                ..
            } => misplaced(&value).map(|character| (value, span, character)),
            _ => None,
        })
}

/// Refuses a document that has one in place of a space.
pub(super) fn check(text: &str) -> Result<(), SyntaxError> {
    let Some((_, span, character)) = suspects(text).next() else {
        return Ok(());
    };
    Err(SyntaxError {
        place: Some(start_of(span)),
        message: format!(
            "found {}; replace it, or write the text in quotes",
            describe(character)
        ),
        is_too_large: false,
    })
}

/// A remark for a syntax error in a line, on the nearest line that has one outside a comment.
pub(super) fn near(text: &str, line: usize) -> Option<String> {
    let found = (1_usize..).zip(text.lines()).filter_map(|(number, line)| {
        let code = line.split('#').next()?;
        Some((number, code.chars().find(|it| is_lookalike(*it))?))
    });
    let (number, character) = found.min_by_key(|(number, _)| number.abs_diff(line))?;
    Some(format!("; line {number} has {}", describe(character)))
}

/// A document with quotes around the scalars that [`check`] refuses; `None` if it needs none.
pub fn quote_lookalikes(text: &str) -> Option<String> {
    let mut quoted = String::new();
    let mut copied = 0;
    for (scalar, span, _) in suspects(text) {
        let bytes = span.byte_range()?;
        quoted += &text[copied..bytes.start];
        quoted += &writing::text(&scalar);
        copied = bytes.end;
    }
    (copied > 0).then(|| quoted + &text[copied..])
}

//! What all readers of text share: a position that moves through the text, and errors at a
//! position.

use std::path::Path;

use huddle_problem::diagnostic::{Diagnostic, TextPosition};

/// The message for a quote that nothing closes.
pub(super) const NO_CLOSING_QUOTE: &str = "unterminated string";

/// An error at a byte offset of a text.
#[derive(Debug)]
pub struct ParseError {
    /// The byte at which it starts; `None` if it is about the whole file.
    pub at: Option<usize>,
    /// The path of the field; may be empty.
    pub field: String,
    /// What is wrong.
    pub message: String,
    /// How to fix it, if there is more to say.
    pub hint: Option<String>,
}

impl ParseError {
    /// An error at a byte of the text, if it has a place.
    pub fn new(at: impl Into<Option<usize>>, message: impl Into<String>) -> Self {
        Self {
            at: at.into(),
            field: String::new(),
            message: message.into(),
            hint: None,
        }
    }

    /// The error that something else stands at a byte than should.
    pub fn unexpected(at: usize, found: &str, expected: &str) -> Self {
        Self::new(at, format!("found {found}, expected {expected}"))
    }

    /// The same with a suggestion.
    pub fn with_hint(self, hint: impl Into<String>) -> Self {
        Self {
            hint: Some(hint.into()),
            ..self
        }
    }

    /// The same error in a longer text, of which so many bytes come before the part that was read.
    pub(super) fn moved_by(self, bytes: usize) -> Self {
        Self {
            at: self.at.map(|at| at + bytes),
            ..self
        }
    }

    /// Turns errors in the text of a file into diagnostics with line and column.
    pub fn locate(
        errors: impl IntoIterator<Item = Self>,
        file: &Path,
        text: &str,
    ) -> Vec<Diagnostic> {
        let place = locator(text);
        let diagnostic = |Self {
                              at,
                              field,
                              message,
                              hint,
                          }| {
            let place = at.map(&place);
            Diagnostic {
                file: file.to_owned(),
                place,
                field,
                message,
                hint,
            }
        };
        errors.into_iter().map(diagnostic).collect()
    }
}

/// A function that gives the line and column of a byte of this text.
pub fn locator(text: &str) -> impl Fn(usize) -> TextPosition {
    /// The place of every so many bytes is kept. Those of all lines could take more memory than the
    /// text.
    const STRIDE: usize = 128;
    // Old Macs, and spreadsheets that write for them, end lines with a carriage return alone.
    let end = if text.contains('\n') { '\n' } else { '\r' };
    let after = move |TextPosition { line, column }, passed: &str| match passed.rsplit_once(end) {
        Some((before, last)) => TextPosition {
            line: line + before.matches(end).count() + 1,
            column: last.chars().count() + 1,
        },
        None => TextPosition {
            line,
            column: column + passed.chars().count(),
        },
    };
    let start = move |block: usize| text.floor_char_boundary(block * STRIDE);
    let mut places = vec![TextPosition { line: 1, column: 1 }];
    for block in 0..text.len() / STRIDE {
        places.push(after(places[block], &text[start(block)..start(block + 1)]));
    }
    move |at| {
        let block = at.min(text.len()) / STRIDE;
        after(
            places[block],
            &text[start(block)..text.floor_char_boundary(at)],
        )
    }
}

/// A position in a text.
pub(crate) struct Scanner<'t> {
    pub text: &'t str,
    /// The next byte to read.
    pub at: usize,
}

impl<'t> Scanner<'t> {
    /// What has not been read yet.
    pub fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    /// The longest beginning of the rest whose characters all fit.
    pub fn peek_while(&self, mut fits: impl FnMut(char) -> bool) -> &'t str {
        let rest = self.rest();
        &rest[..rest
            .find(|character| !fits(character))
            .unwrap_or(rest.len())]
    }

    /// Reads this many bytes.
    pub fn advance(&mut self, bytes: usize) -> &'t str {
        self.at += bytes;
        &self.text[self.at - bytes..self.at]
    }

    /// Reads one character.
    pub fn take_char(&mut self) -> Option<char> {
        self.rest()
            .chars()
            .next()
            .inspect(|character| self.at += character.len_utf8())
    }

    /// Reads as long as characters fit.
    pub fn take_while(&mut self, fits: impl FnMut(char) -> bool) -> &'t str {
        self.advance(self.peek_while(fits).len())
    }

    /// Reads this text if it comes next.
    pub fn take(&mut self, expected: &str) -> bool {
        self.rest()
            .starts_with(expected)
            .then(|| self.at += expected.len())
            .is_some()
    }

    /// Skips spaces, and comments from `#` to the end of the line.
    pub fn skip_space(&mut self) {
        self.take_while(char::is_whitespace);
        while self.take("#") {
            self.take_while(|character| !matches!(character, '\n' | '\r'));
            self.take_while(char::is_whitespace);
        }
    }
}

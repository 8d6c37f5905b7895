//! Errors in a user's file: where they are, what is wrong, and what was expected.
//!
//! ```
//! use huddle_problem::diagnostic::{Diagnostic, Diagnostics, TextPosition};
//!
//! let diagnostic = Diagnostic {
//!     file: "city.yaml".into(),
//!     place: Some(TextPosition { line: 3, column: 7 }),
//!     field: "run.seed".to_owned(),
//!     message: "expected an integer, found `x`".to_owned(),
//!     hint: None,
//! };
//! let found = Diagnostics::new(vec![diagnostic]);
//! assert_eq!(
//!     found.to_string(),
//!     "city.yaml:3:7: run.seed: expected an integer, found `x`"
//! );
//! ```
//!
//! [`Diagnostics::render`] also shows the line in the file. Texts from files may contain control
//! characters; they are escaped wherever they are shown.

mod render;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use annotate_snippets::Renderer;

use crate::model::order::OrderSlice;

/// The maximum number of diagnostics to print; others are only counted.
pub const MAX_PRINTED: usize = 50;

/// The maximum number of characters of a quoted text.
const MAX_QUOTED: usize = 60;

/// A place in a file; lines and columns count from 1, columns in characters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct TextPosition {
    /// The line, starting at 1.
    pub line: usize,
    /// The column in characters, starting at 1.
    pub column: usize,
}

/// One error in an input file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Diagnostic {
    /// The file, as the user named it.
    pub file: PathBuf,
    /// The place in the file; `None` if it concerns the whole file.
    pub place: Option<TextPosition>,
    /// The path of the field, such as `conditions[2].gt.node`; empty for the document itself.
    pub field: String,
    /// What is wrong.
    pub message: String,
    /// How to fix it, such as the nearest name or all names.
    pub hint: Option<String>,
}

impl Diagnostic {
    /// A diagnostic about a file, at a place in it or as a whole, without a field.
    pub fn new(
        file: &Path,
        place: Option<TextPosition>,
        message: impl ToString,
        hint: Option<String>,
    ) -> Self {
        Self {
            file: file.to_owned(),
            place,
            field: String::new(),
            message: message.to_string(),
            hint,
        }
    }

    /// Field path and message, without file and place.
    pub fn title(&self) -> String {
        if self.field.is_empty() {
            return escaped(&self.message);
        }
        format!("{}: {}", escaped(&self.field), escaped(&self.message))
    }
}

/// One line: `file:line:column: field: message (hint)`.
impl fmt::Display for Diagnostic {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = self
            .place
            .map_or(String::new(), |TextPosition { line, column }| {
                format!(":{line}:{column}")
            });
        let hint = self
            .hint
            .as_ref()
            .map_or(String::new(), |hint| format!(" ({})", escaped(hint)));
        write!(
            formatter,
            "{}{place}: {}{hint}",
            escaped(&self.file.to_string_lossy()),
            self.title()
        )
    }
}

/// All errors that were found at once, ordered by file and place.
#[derive(Clone, Debug)]
pub struct Diagnostics {
    diagnostics: Vec<Diagnostic>,
    lines: BTreeMap<(PathBuf, usize), String>,
}

impl Diagnostics {
    /// Orders diagnostics by file and place, and removes duplicates: a YAML alias repeats the
    /// errors of its anchor.
    pub fn new(mut diagnostics: Vec<Diagnostic>) -> Self {
        fn key(diagnostic: &Diagnostic) -> impl Ord {
            (&diagnostic.file, diagnostic.place, &diagnostic.message)
        }
        diagnostics.order_by(|one, other| key(one).cmp(&key(other)));
        diagnostics.dedup_by(|later, earlier| key(later) == key(earlier));
        Self {
            diagnostics,
            lines: BTreeMap::new(),
        }
    }

    /// Adds the text of a file, so that [`render`](Self::render) can show the lines of its
    /// diagnostics.
    pub fn with_source(mut self, file: &Path, text: &str) -> Self {
        let printed = self
            .diagnostics
            .iter()
            .take(MAX_PRINTED)
            .filter(|diagnostic| diagnostic.file == file);
        let wanted: BTreeSet<usize> = printed
            .filter_map(|diagnostic| Some(diagnostic.place?.line))
            .collect();
        let lines = (1..)
            .zip(text.lines())
            .filter(|(number, _)| wanted.contains(number))
            .take(wanted.len());
        self.lines
            .extend(lines.map(|(number, line)| ((file.to_owned(), number), line.to_owned())));
        self
    }

    /// Adds the text of one line of a file that is too large to be held as a whole.
    pub fn with_line(mut self, file: &Path, number: usize, line: &str) -> Self {
        self.lines
            .insert((file.to_owned(), number), line.to_owned());
        self
    }

    /// The diagnostics in order.
    pub fn as_slice(&self) -> &[Diagnostic] {
        &self.diagnostics
    }

    /// Every diagnostic with its line in the file and a mark below the place, coloured for a
    /// terminal or plain.
    pub fn render(&self, coloured: bool) -> String {
        let renderer = if coloured {
            Renderer::styled()
        } else {
            Renderer::plain()
        };
        let printed = self.diagnostics.iter().take(MAX_PRINTED).map(|diagnostic| {
            let line = diagnostic
                .place
                .and_then(|place| self.lines.get(&(diagnostic.file.clone(), place.line)));
            render::render(&renderer, diagnostic, line.map(String::as_str))
        });
        printed
            .chain(self.rest())
            .map(|text| text + "\n")
            .collect::<Vec<_>>()
            .join("\n")
    }

    /// The line below the printed diagnostics if there are more.
    fn rest(&self) -> Option<String> {
        let rest = self
            .diagnostics
            .len()
            .checked_sub(MAX_PRINTED)
            .filter(|rest| *rest > 0)?;
        Some(format!("and {rest} more"))
    }
}

/// One line per diagnostic, at most 50.
impl fmt::Display for Diagnostics {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let printed = self
            .diagnostics
            .iter()
            .take(MAX_PRINTED)
            .map(Diagnostic::to_string);
        let lines: Vec<String> = printed.chain(self.rest()).collect();
        formatter.write_str(&lines.join("\n"))
    }
}

impl std::error::Error for Diagnostics {}

/// A user's text for a message: in backquotes, escaped, and shortened if it is long.
pub fn quoted(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED) {
        Some((end, _)) => format!("`{}...`", escaped(&text[..end])),
        None => format!("`{}`", escaped(text)),
    }
}

/// The text with control characters escaped, so that it is safe to print on a terminal.
pub fn escaped(text: &str) -> String {
    replaced(text, is_terminal_control, |character| {
        character.escape_default().to_string()
    })
}

fn replaced(text: &str, is_unsafe: fn(char) -> bool, escape: fn(char) -> String) -> String {
    text.chars()
        .fold(String::with_capacity(text.len()), |mut shown, character| {
            if is_unsafe(character) {
                shown += &escape(character);
            } else {
                shown.push(character);
            }
            shown
        })
}

/// Whether a character is not safe to print on a terminal: control characters, bidirectional
/// control characters, and line and paragraph separators, which some programs treat as the end of a
/// line.
pub fn is_terminal_control(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The same JSON, but safe to print on a terminal and valid in YAML: escapes characters that JSON
/// allows in strings, but terminals or YAML do not.
pub fn escaped_json(json: &str) -> Cow<'_, str> {
    let is_unsafe = |character: char| {
        (is_terminal_control(character) && !matches!(character, '\n' | '\t' | '\u{1b}'))
            || matches!(character, '\u{feff}' | '\u{fffe}' | '\u{ffff}')
    };
    if !json.contains(is_unsafe) {
        return Cow::Borrowed(json);
    }
    // All of them fit into 16 bits.
    Cow::Owned(replaced(json, is_unsafe, |character| {
        format!("\\u{:04x}", u32::from(character))
    }))
}

/// Adds to an error what failed and the path: `cannot create PATH: ...`.
pub fn located(doing: &str, path: &Path, error: io::Error) -> io::Error {
    io::Error::new(
        error.kind(),
        format!("cannot {doing} {}: {error}", path.display()),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn diagnostic(line: usize, message: &str) -> Diagnostic {
        let place = Some(TextPosition { line, column: 3 });
        Diagnostic {
            file: "a.yaml".into(),
            place,
            field: String::new(),
            message: message.into(),
            hint: None,
        }
    }

    #[test]
    fn diagnostics_are_ordered_by_place_without_duplicates() {
        let diagnostics = Diagnostics::new(vec![
            diagnostic(2, "b"),
            diagnostic(1, "a"),
            diagnostic(2, "b"),
        ]);
        assert_eq!(diagnostics.to_string(), "a.yaml:1:3: a\na.yaml:2:3: b");
    }

    #[test]
    fn fifty_diagnostics_are_printed_and_the_others_are_counted() {
        let diagnostics = Diagnostics::new((1..=80).map(|line| diagnostic(line, "x")).collect());
        assert_eq!(diagnostics.to_string().lines().count(), 51);
        assert!(diagnostics.to_string().ends_with("\nand 30 more"));
        assert!(diagnostics.render(false).ends_with("and 30 more\n"));
    }

    #[test]
    fn control_characters_of_a_scenario_never_reach_the_terminal() {
        let diagnostics = Diagnostics::new(vec![diagnostic(1, "unknown \u{1b}[31m\u{202e}name")])
            .with_source(Path::new("a.yaml"), "x: \u{1b}[31m\u{9b}2J");
        for text in [diagnostics.to_string(), diagnostics.render(false)] {
            assert!(
                !text.contains('\u{1b}') && !text.contains('\u{202e}') && !text.contains('\u{9b}'),
                "{text:?}"
            );
        }
    }

    #[test]
    fn json_is_safe_to_print_on_a_terminal() {
        let json = serde_json::to_string("a\u{9b}2J\u{202e}\u{7f}\u{1b}\\é").unwrap();
        let shown = escaped_json(&json);
        assert_eq!(shown, r#""a\u009b2J\u202e\u007f\u001b\\é""#);
        assert_eq!(
            serde_json::from_str::<String>(&shown).unwrap(),
            serde_json::from_str::<String>(&json).unwrap()
        );
        assert!(matches!(
            escaped_json("\u{1b}[1mplain\u{1b}[0m\n"),
            Cow::Borrowed(_)
        ));
    }

    #[test]
    fn a_diagnostic_in_a_long_line_shows_only_the_text_around_it() {
        let line = "x, ".repeat(100_000);
        let mut far = diagnostic(1, "here");
        far.place = Some(TextPosition {
            line: 1,
            column: 150_001,
        });
        let shown = Diagnostics::new(vec![far])
            .with_source(Path::new("a.yaml"), &line)
            .render(false);
        assert!(
            shown.len() < 1_000 && shown.contains("a.yaml:1:150001"),
            "{shown}"
        );
    }

    #[test]
    fn the_mark_is_below_the_place_even_if_the_line_is_shortened() {
        let mut far = diagnostic(1, "here");
        far.place = Some(TextPosition {
            line: 1,
            column: 101,
        });
        let line = "word ".repeat(40);
        let shown = Diagnostics::new(vec![far])
            .with_source(Path::new("a.yaml"), &line)
            .render(false);
        let drawn = [
            "error: here".to_owned(),
            " --> a.yaml:1:101".to_owned(),
            "  |".to_owned(),
            format!("1 | ...{}", &line[40..160]),
            format!("  | {}^^^^", " ".repeat(3 + 60)),
        ];
        assert_eq!(shown, drawn.join("\n") + "\n");
    }

    #[test]
    fn a_diagnostic_about_a_whole_file_names_it_in_its_title() {
        let mut missing = diagnostic(1, "no such file");
        missing.place = None;
        let shown = Diagnostics::new(vec![missing]).render(false);
        assert_eq!(shown, "error: a.yaml: no such file\n");
    }
}

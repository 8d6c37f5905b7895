//! Shows diagnostics with their lines in the file.

use annotate_snippets::{AnnotationKind, Group, Level, Origin, Renderer, Snippet};

use crate::diagnostic::{Diagnostic, TextPosition, escaped};

/// The number of characters to show before and after the place. Lines of data can be megabytes
/// long.
const SURROUNDINGS: usize = 60;

/// Replaces the start of a shortened line.
const CUT: &str = "...";

/// A diagnostic, with the text around its place if its line is given.
pub(super) fn render(renderer: &Renderer, diagnostic: &Diagnostic, line: Option<&str>) -> String {
    let file = escaped(&diagnostic.file.to_string_lossy());
    let help = diagnostic
        .hint
        .as_ref()
        .map(|hint| Level::HELP.message(escaped(hint)));
    let titled = |title: String| Group::with_title(Level::ERROR.primary_title(title));
    let Some(TextPosition {
        line: number,
        column,
    }) = diagnostic.place
    else {
        return renderer
            .render(&[titled(format!("{file}: {}", diagnostic.title())).elements(help)]);
    };
    let group = titled(diagnostic.title());
    let Some((line, before)) = line.zip(column.checked_sub(1)) else {
        let origin = Origin::path(&file).line(number).char_column(column);
        return renderer.render(&[group.element(origin).elements(help)]);
    };
    let (shown, at) = excerpt(line, before);
    let bytes = |to: usize| {
        shown
            .iter()
            .take(to)
            .map(|character| character.len_utf8())
            .sum()
    };
    let marked =
        AnnotationKind::Primary.span(bytes(at)..bytes(at + token_length(&shown[at..]).max(1)));
    let snippet = Snippet::source(String::from_iter(&shown))
        .path(&file)
        .line_start(number)
        .annotation(marked);
    // The renderer counts columns in the excerpt, not in the line.
    let [counted, right] = [at + 1, column].map(|column| format!("{file}:{number}:{column}"));
    renderer
        .render(&[group.element(snippet).elements(help)])
        .replacen(&counted, &right, 1)
}

/// The characters of a line around the one at a position, and the position of that one among them.
fn excerpt(line: &str, position: usize) -> (Vec<char>, usize) {
    let first = position.saturating_sub(SURROUNDINGS);
    let mark = if first > 0 { CUT } else { "" };
    let kept = line
        .chars()
        .skip(first)
        .take(2 * SURROUNDINGS)
        .map(printable);
    let shown: Vec<char> = mark.chars().chain(kept).collect();
    let position = (position - first + mark.len()).min(shown.len());
    (shown, position)
}

fn printable(character: char) -> char {
    match character {
        '\t' => ' ',
        _ if super::is_terminal_control(character) => '\u{fffd}',
        _ => character,
    }
}

/// The length of the key or value at the start, in characters.
fn token_length(rest: &[char]) -> usize {
    match rest.first() {
        Some(quote @ ('"' | '\'')) => rest[1..]
            .iter()
            .position(|character| character == quote)
            .map_or(rest.len(), |end| end + 2),
        _ => {
            let ends =
                |character: &char| character.is_whitespace() || ",:[]{}".contains(*character);
            rest.iter().position(ends).unwrap_or(rest.len())
        }
    }
}

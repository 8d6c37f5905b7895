//! Wraps text to the width of the screen.
//!
//! The console passes all text for people through [`fitted`], so a screen need not count columns.
//! What a user may copy stays usable: a word such as a path is never split, and a command
//! continues after a backslash.

use anstream::adapter::strip_str;

/// How much further than its first line the rest of a text is indented.
const HANGING_INDENT: &str = "  ";

/// A gap of two spaces within this many columns ends the label of a row.
const MAX_LABEL_WIDTH: usize = 16;

/// Wraps each line that is wider than `width` columns. Its rest stays to the right of its
/// indentation and its label.
pub fn fitted(text: &str, width: usize) -> String {
    let mut lines = Vec::new();
    for line in text.split('\n') {
        if columns(line) <= width || is_source_excerpt(line) {
            lines.push(line.to_owned());
            continue;
        }
        let (margin, content) = line.split_at(margin_length(line));
        let indent = columns(margin);
        let mut margin = margin.to_owned();
        for piece in broken(content, width.saturating_sub(indent)) {
            lines.push(margin + &piece);
            margin = " ".repeat(indent);
        }
    }
    lines.join("\n")
}

/// Whether a diagnostic quotes a file in this line, or marks a column of it: `12 | text`.
fn is_source_excerpt(line: &str) -> bool {
    let plain = strip_str(line).to_string();
    let after_number = plain.trim_start_matches(|it: char| it == ' ' || it.is_ascii_digit());
    after_number.starts_with('|')
}

/// The bytes of a line before its content: its indentation, and its label if it has one.
fn margin_length(line: &str) -> usize {
    let mut length = line.len() - line.trim_start_matches(' ').len();
    if let Some(gap) = line[length..].find("  ") {
        let content = line[length + gap..].trim_start_matches(' ');
        let labelled = line.len() - content.len();
        if columns(&line[..labelled]) <= MAX_LABEL_WIDTH {
            length = labelled;
        }
    }
    length
}

/// Breaks a text into lines of at most so many columns. All but the first line are indented.
pub fn broken(text: &str, width: usize) -> Vec<String> {
    if columns(text) <= width {
        return vec![text.to_owned()];
    }
    let is_command = strip_str(text).to_string().starts_with("huddle ");
    let (words, continuation) = if is_command {
        (shell_words(text), " \\")
    } else {
        (text.split(' ').collect(), "")
    };
    let mut lines = Vec::new();
    let mut line = words[0].to_owned();
    for word in &words[1..] {
        let fits = columns(&line) + 1 + columns(word) + continuation.len() <= width;
        if fits || line.trim().is_empty() {
            line += " ";
        } else {
            lines.push(line.trim_end().to_owned() + continuation);
            line = HANGING_INDENT.to_owned();
        }
        line += word;
    }
    lines.push(line);
    lines
}

/// Splits a command at the spaces outside of quotes. The words keep their quotes.
fn shell_words(command: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let mut is_escaped = false;
    let is_boundary = |character: char| {
        if character == '\'' && !is_escaped {
            is_quoted = !is_quoted;
        }
        is_escaped = character == '\\' && !is_escaped;
        character == ' ' && !is_quoted
    };
    command.split(is_boundary).collect()
}

/// How many columns a text takes; styles take none.
pub fn columns(text: &str) -> usize {
    strip_str(text).to_string().chars().count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rest_of_a_row_stays_beside_its_label() {
        assert_eq!(
            fitted("short\n  cost  one two three four\n", 20),
            "short\n  cost  one two\n          three four\n"
        );
    }

    #[test]
    fn a_command_can_still_be_pasted_into_a_shell() {
        assert_eq!(
            fitted("  replay  huddle run --set 'a={b: 1, c: 2}' it.yaml", 30),
            "  replay  huddle run --set \\\n            'a={b: 1, c: 2}' \\\n            it.yaml"
        );
    }

    #[test]
    fn paths_and_excerpts_of_files_stay_whole() {
        for line in ["output/a-long-name/seed0", "12 | a: {b: 1, c: 2, d: 3}"] {
            assert_eq!(fitted(line, 10), line);
        }
    }
}

//! Texts that fit the screen.

use anstream::adapter::strip_str;
pub use huddle_sim::wording::*;

use crate::console;
use crate::table::row_width;

/// The width of texts beside the labels of rows, on a screen of 100 columns.
const ROW_WIDTH: usize = 86;

/// A piece of a sentence that is only there if a condition holds.
pub fn only_if(condition: bool, text: impl Into<String>) -> String {
    if condition {
        text.into()
    } else {
        String::new()
    }
}

/// The first `most` items. If there are more, what `rest` says about their number follows.
pub fn at_most(
    most: usize,
    items: impl ExactSizeIterator<Item = String>,
    rest: impl FnOnce(u64) -> String,
) -> Vec<String> {
    let more = items.len().saturating_sub(most) as u64;
    items
        .take(most)
        .chain((more > 0).then(|| rest(more)))
        .collect()
}

/// Breaks a text into lines that fit the screen beside the labels of rows. All but the first line
/// are indented.
pub fn wrapped(text: &str) -> Vec<String> {
    broken(text, row_width().min(ROW_WIDTH))
}

/// Breaks a text that is longer than the terminal is wide.
pub fn fitted(text: &str) -> String {
    broken(text, console::width().unwrap_or(usize::MAX)).join("\n")
}

/// Breaks a text into lines of at most so many columns. All but the first line are indented.
pub fn broken(text: &str, width: usize) -> Vec<String> {
    if columns(text) <= width {
        return vec![text.to_owned()];
    }
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is always a line");
        if columns(line) + 1 + columns(word) > width && !line.trim().is_empty() {
            lines.push(format!("  {word}"));
        } else {
            line.push_str(if line.is_empty() { "" } else { " " });
            line.push_str(word);
        }
    }
    lines
}

/// How many columns a text takes; styles take none.
pub fn columns(text: &str) -> usize {
    strip_str(text).to_string().chars().count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_fit_the_width_of_the_screen() {
        let lines = wrapped(&"a notice of many words ".repeat(20));
        assert!(
            lines.len() > 3 && lines.iter().all(|line| line.chars().count() <= ROW_WIDTH),
            "{lines:?}"
        );
    }
}

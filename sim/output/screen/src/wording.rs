//! Texts that fit the screen.

pub use huddle_problem::wording::*;

use crate::table::row_width;
use crate::wrap::broken;

/// The most columns of a sentence, however wide the screen is.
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

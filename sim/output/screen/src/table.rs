//! Tables and labelled rows on a terminal.

use crate::console::{self, FAINT, styled};
use crate::wrap::{broken, columns};

/// The width of the labels of [`Rows`].
const LABEL_WIDTH: usize = 12;

/// How far rows stand from the left.
const INDENT: usize = 2;

/// What stands between columns.
const GAP: &str = "  ";

/// Labelled rows.
#[derive(Default)]
pub struct Rows {
    /// The rows so far.
    pub text: String,
}

impl Rows {
    /// Adds rows with one label; without rows, adds nothing. Rows that are too long for the
    /// terminal are broken.
    pub fn add(&mut self, label: &str, rows: impl IntoIterator<Item = String>) {
        for (position, row) in rows
            .into_iter()
            .flat_map(|row| broken(&row, row_width()))
            .enumerate()
        {
            let label = if position == 0 { label } else { "" };
            let gap = if label.len() < LABEL_WIDTH { "" } else { " " };
            let line = format!(
                "  {}{row}",
                styled(FAINT, format!("{label:<LABEL_WIDTH$}{gap}"))
            );
            self.text += if row.is_empty() && position > 0 {
                ""
            } else {
                &line
            };
            self.text += "\n";
        }
    }
}

/// The columns of the screen beside the labels of [`Rows`].
pub fn row_width() -> usize {
    console::width() - INDENT - LABEL_WIDTH
}

/// The first row of a table.
pub fn heads(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

/// Aligns cells in columns: the first `left` columns to the left, the others to the right. The
/// first row is the head.
pub fn aligned(table: &[Vec<String>], left: usize) -> String {
    aligned_within(table, left, console::width() - INDENT)
}

/// As [`aligned`], in `max_width` columns of the screen: numbers that do not fit continue in a
/// further table below, and texts at the end of rows are broken.
pub fn aligned_within(table: &[Vec<String>], left: usize, max_width: usize) -> String {
    let Some(head) = table.first() else {
        return String::new();
    };
    let width = |column: usize| {
        table
            .iter()
            .map(|row| columns(&row[column]))
            .max()
            .unwrap_or(0)
    };
    let mut widths: Vec<usize> = (0..head.len()).map(width).collect();
    // Each table has the columns on the left and at least one more.
    while widths.len() > left + 1
        && widths.iter().sum::<usize>() + GAP.len() * (widths.len() - 1) > max_width
    {
        widths.pop();
    }
    let mut text = with_widths(table, left, &widths, max_width);
    if widths.len() < head.len() {
        let rest: Vec<Vec<String>> = table
            .iter()
            .map(|row| [&row[..left], &row[widths.len()..]].concat())
            .collect();
        text += "\n";
        text += &aligned_within(&rest, left, max_width);
    }
    text
}

/// The first columns of a table, as many as there are widths.
fn with_widths(table: &[Vec<String>], left: usize, widths: &[usize], max_width: usize) -> String {
    let before = widths[..widths.len() - 1]
        .iter()
        .map(|width| width + GAP.len())
        .sum::<usize>();
    let ends_with_text = widths.len() <= left && max_width > before + LABEL_WIDTH;
    let mut text = String::new();
    for (position, row) in table.iter().enumerate() {
        let cell = |(column, (cell, width)): (usize, (&String, &usize))| {
            if column < left {
                format!("{cell:<width$}")
            } else {
                format!("{cell:>width$}")
            }
        };
        let mut cells: Vec<String> = row.iter().zip(widths).enumerate().map(cell).collect();
        let last = cells.pop().unwrap_or_default();
        let mut lines = broken(
            last.trim_end(),
            if ends_with_text {
                max_width - before
            } else {
                usize::MAX
            },
        );
        cells.push(lines.remove(0));
        let first = cells.join(GAP).trim_end().to_owned();
        text += &format!(
            "{:INDENT$}{}\n",
            "",
            if position == 0 {
                styled(FAINT, first)
            } else {
                first
            }
        );
        text.extend(
            lines
                .iter()
                .map(|line| format!("{:INDENT$}{:before$}{line}\n", "", "")),
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_that_do_not_fit_continue_below() {
        let table = [heads(&["", "mean", "median"]), heads(&["cpu", "1", "2"])];
        let text = aligned_within(&table, 1, 12);
        assert_eq!(
            anstream::adapter::strip_str(&text).to_string(),
            "       mean\n  cpu     1\n\n       median\n  cpu       2\n"
        );
    }
}

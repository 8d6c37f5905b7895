//! Markdown tables, aligned so that a terminal shows them well too.

/// Rows below a header.
pub struct Table {
    rows: Vec<Vec<String>>,
    /// Number of text columns, which come first; the others are numbers.
    words: usize,
}

impl Table {
    /// A table with these columns, of which the first `words` contain text.
    pub fn new(head: &[&str], words: usize) -> Self {
        Self {
            rows: vec![head.iter().map(|title| (*title).to_owned()).collect()],
            words,
        }
    }

    pub fn row(&mut self, row: Vec<String>) {
        assert_eq!(
            row.len(),
            self.rows[0].len(),
            "a row has as many cells as the head"
        );
        self.rows.push(row);
    }

    pub fn is_empty(&self) -> bool {
        self.rows.len() == 1
    }

    pub fn markdown(&self) -> String {
        let width = |column: usize| {
            self.rows
                .iter()
                .map(|row| row[column].chars().count())
                .max()
                .unwrap_or(0)
        };
        let widths: Vec<usize> = (0..self.rows[0].len())
            .map(|column| width(column).max(3))
            .collect();
        let line = |row: &Vec<String>| {
            let cells = row
                .iter()
                .zip(&widths)
                .enumerate()
                .map(|(column, (cell, width))| {
                    if column < self.words {
                        format!("{cell:<width$}")
                    } else {
                        format!("{cell:>width$}")
                    }
                });
            format!("| {} |\n", cells.collect::<Vec<_>>().join(" | "))
        };
        let rule = widths.iter().enumerate().map(|(column, width)| {
            if column < self.words {
                "-".repeat(width + 2)
            } else {
                format!("{}:", "-".repeat(width + 1))
            }
        });
        let rule = format!("|{}|\n", rule.collect::<Vec<_>>().join("|"));
        let head = line(&self.rows[0]);
        self.rows[1..]
            .iter()
            .fold(head + &rule, |table, row| table + &line(row))
    }
}

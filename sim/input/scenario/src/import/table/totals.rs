//! Rows and columns that sum up the others. They show by their label or, in any language, by their
//! numbers. Either may be chance, so the scenario has the last word.

use huddle_problem::diagnostic::quoted;

use super::{Cell, words};
use crate::import::scanner::ParseError;

/// With fewer terms, a sum is too likely to be chance.
const MIN_TERMS: usize = 3;

/// What a scenario does with a row or a column that may be a total.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Totals {
    /// Leaves it out.
    Skip,
    /// Reads it like any other.
    Keep,
}

impl Totals {
    /// The word for it in a scenario.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Skip => "skip",
            Self::Keep => "keep",
        }
    }
}

/// Whether a `row` or a `column` that may be a total is left out. Without a choice, it is refused.
pub fn is_skipped(choice: Option<Totals>, what: &str, label: &Cell) -> Result<bool, ParseError> {
    let hint = "beside the name of the file, write `totals: skip` to leave it out, or `totals: keep` \
                if it is no sum";
    match choice {
        Some(choice) => Ok(choice == Totals::Skip),
        None => Err(refusal(what, label).with_hint(hint)),
    }
}

/// The error about a `row` or a `column` that may be a total.
pub(super) fn refusal(what: &str, label: &Cell) -> ParseError {
    let message = format!(
        "the {what} {} may be the sum of the others",
        quoted(&label.text)
    );
    ParseError::new(label.at, message)
}

/// The numbers of a row or a column, of which the last may be the sum of the others.
#[derive(Clone, Copy, Default)]
pub struct Series {
    sum: f64,
    /// How many numbers before the last are not 0.
    terms: usize,
    last: Option<f64>,
}

impl Series {
    /// Appends a cell, which may have no number.
    pub fn push(&mut self, number: Option<f64>) {
        if let Some(term) = std::mem::replace(&mut self.last, number) {
            self.sum += term;
            self.terms += usize::from(term != 0.0);
        }
    }
}

impl FromIterator<Option<f64>> for Series {
    fn from_iter<I: IntoIterator<Item = Option<f64>>>(numbers: I) -> Self {
        let mut series = Self::default();
        for number in numbers {
            series.push(number);
        }
        series
    }
}

/// Whether the last row or column, which has this label, has the sums of the series that cross it.
/// It stops at the first that does not add up.
pub fn has_sums(label: &str, crossing: impl IntoIterator<Item = Series>) -> bool {
    // Small examples often add up, but are labelled `a, b, c` or `t1, t2, t3`.
    if label.chars().count() < 2 || label.contains(char::is_numeric) || words::is_missing(label) {
        return false;
    }
    let mut evidence = 0;
    for Series { sum, terms, last } in crossing {
        let Some(last) = last else {
            continue;
        };
        if (sum - last).abs() > 1e-9 * last.abs() {
            return false;
        }
        if terms > 1 {
            evidence += terms;
        }
    }
    evidence >= MIN_TERMS
}

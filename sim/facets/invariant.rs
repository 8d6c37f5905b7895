//! The verdict on an invariant, which any facet may check.

use huddle_record::InvariantSummary;

/// The result of checking one invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    /// It was checked, and holds.
    Holds,
    /// With the first counterexample.
    Violated(String),
    /// It applies to the run, but all or part of it cannot be decided, for this reason.
    NotChecked(&'static str),
    /// The run has nothing that the invariant is about.
    NotApplicable,
}

/// The entries of a summary for these invariants, without those that do not apply.
pub fn summarise(
    statuses: impl IntoIterator<Item = (&'static str, Status)>,
) -> Vec<InvariantSummary> {
    let mut summaries = Vec::new();
    for (name, status) in statuses {
        let (ok, message) = match status {
            Status::Holds => (Some(true), String::new()),
            Status::Violated(counterexample) => (Some(false), counterexample),
            Status::NotChecked(reason) => (None, reason.to_owned()),
            Status::NotApplicable => continue,
        };
        summaries.push(InvariantSummary {
            name: name.to_owned(),
            ok,
            message,
        });
    }
    summaries
}

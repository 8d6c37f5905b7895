//! Why jobs have no place. All of it looks back on a run that is over, and returns data.
//!
//! | module | finds |
//! |---|---|
//! | `kinds` | what was wrong with each node, for the jobs of a kind |
//! | `links` | which link was full, for a job with paths |
//! | `losses` | the jobs that a lost message has stranded |
//! | `moment` | the container just before one job was placed or refused, and all bids on it |
#![forbid(unsafe_code)]

mod kinds;
mod links;
mod losses;

use huddle_problem::run::Run;
use huddle_problem::workload::outcome::JobsOutcome;

pub use kinds::refusal_at;
pub use links::refusals_with_links;

/// Adds the reasons why jobs have no place to the outcome of a run. It is complete if no limit has
/// ended it.
///
/// # Panics
/// When the plan has no workload.
pub fn explain(run: &Run, outcome: &mut JobsOutcome, is_complete: bool) {
    // The oracle has noted its reasons when it refused the jobs.
    if !run.protocol.is_oracle {
        outcome.refusals = kinds::refusals(run, outcome, is_complete);
    }
    links::explain_links(run, outcome);
    let has_crashes = run.faults().is_some_and(|it| !it.steps().is_empty());
    losses::explain(outcome, has_crashes);
}

//! Experiments: many runs, and what they show.
//!
//! ```text
//! study file, --vary, --with ──▶ Study ──▶ Runner ──▶ Run ──▶ Journal (sweeps)
//!                          variants × problems × seeds  │         │
//!                                                       ▼         ▼ read back in the order of runs
//!                  study.json, runs.csv, variants.csv ◀── Results ──▶ contrasts, conclusions, charts
//! ```
//!
//! `huddle compare`, `huddle sweep` and `huddle run --seeds` are three views of the same table of
//! runs. An experiment does not know what it varies: strategies, fields of scenarios, whole
//! scenarios. Each run depends only on its number, so the caller may start as many at once as it
//! likes, resume a sweep from its journal, and merge the journals of several machines.

mod candidates;
mod conclusion;
mod contender;
mod contrast;
mod design;
mod error;
mod factor;
mod file;
mod journal;
mod means;
mod names;
mod optimum;
mod recipe;
mod repetition;
mod results;
mod run;
mod runner;
mod shareable;
mod statistics;
mod stored;
mod study;
mod table;
#[cfg(test)]
mod tests;

pub use candidates::{CandidateSummary, CandidatesSummary};
pub use conclusion::{change, effect_size, rank_of};
pub use contender::Contender;
pub use contrast::{Contrast, MetricContrast, paired_tests};
pub use design::Design;
pub use error::{ContenderError, LevelsError, StudyError};
pub use factor::{Factor, Levels};
pub use file::{STUDY, parse_study, read_study};
pub use journal::{Journal, JournalError, JournalHeader, MergedRuns, PendingRuns, Shard};
pub use means::MeansTable;
pub use names::short_names;
pub use optimum::{BestRoutes, OptimumSummary};
pub use recipe::{Recipe, Rerun};
pub use repetition::{OutcomeCount, Repetition};
pub use results::*;
pub use run::{Run, TRAFFIC};
pub use runner::{CONTENDER, RunError, Runner, problem_fingerprint};
pub use statistics::{CONFIDENCE, Difference, Estimate, Ratio, SIGNIFICANCE, Spread, Test, holm};
pub use stored::{StoredRun, StoredStudy, read_text};
pub use study::{CONTAINER_SEED, RunIndex, Study};

//! What the user should know about a run with entities.

use huddle_mobility::mobility::{Mobility, MobilityOutcome};
use huddle_problem::plan::SECOND;
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobRecord, JobsOutcome};
use itertools::chain;

/// One sentence for each.
pub fn all(mobility: &Mobility, moved: &MobilityOutcome, outcome: &JobsOutcome) -> Vec<String> {
    let kept = Some(moved.jobs_kept).filter(|kept| *kept > 0);
    let kept = kept.map(|kept| {
        format!(
            "{} never arrived: no entity was present, or it had no cluster head until the end.",
            counted(kept as u64, "job")
        )
    });
    let is_late = |job: &&JobRecord| job.started.is_none_or(|at| at > job.job.arrives + SECOND);
    let late = mobility
        .jobs_follow
        .then(|| outcome.jobs.iter().filter(is_late).count());
    let late = late.filter(|late| *late > 0).map(|late| {
        format!(
            "{} did not start within a second, or had to start again. Jobs are split at handovers \
             as if each ran from its arrival, so the rest of one may have run without it, or \
             beside it.",
            counted(late as u64, "job")
        )
    });
    chain!(kept, late).collect()
}

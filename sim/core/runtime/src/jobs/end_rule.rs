//! When a run of jobs is over. Its nodes retry waiting jobs for ever, so they never fall silent.

use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::run::Run;

use crate::quiescence::{EndRule, Standing};
use crate::timing::lease;
use crate::traffic::Traffic;

/// The quiet period of a protocol for jobs that states none, in leases.
const QUIET_LEASES: u64 = 8;

/// A run is over once no job is to come or to end, and none has changed for long.
pub struct NoChange;

impl EndRule for NoChange {
    fn quiet_period(&self, run: &Run) -> Nanos {
        let stated = run.protocol.quiet_period;
        stated.unwrap_or_else(|| lease(run).saturating_mul(QUIET_LEASES))
    }

    fn is_pending(&self, run: &Standing) -> bool {
        run.has_work_left()
    }

    /// A job that waits with a patience is sure to change once more.
    fn changed_at(&self, run: &Standing) -> Nanos {
        let changed = run.activity.last_change.map(|(at, _)| at);
        changed.max(run.last_abandonment).unwrap_or(0)
    }

    /// Fruitless retries do not count.
    fn counted_traffic(&self, run: &Standing) -> Traffic {
        let until_change = run.activity.last_change.map(|(_, traffic)| traffic);
        until_change.unwrap_or_default()
    }

    fn may_end_at_limit(&self) -> bool {
        false
    }

    /// The summary tells of it, since the jobs may all be done by then.
    fn time_limit_warning(&self, _: &Plan) -> Option<String> {
        None
    }
}

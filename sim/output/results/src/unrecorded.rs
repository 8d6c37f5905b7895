//! A run of which only the summary is kept, as in tests and studies.

use std::time::Instant;

use huddle_facets::Registry;
use huddle_facets::kinds::MAX_NODES_WITH_EVENTS;
use huddle_problem::plan::Plan;
use huddle_record::{Measured, Summary};
use huddle_runtime::{Control, RuntimeError};

use crate::expectation::Judge;
use crate::summarise_by;

/// Runs a plan once without recording it. Its invariants are checked wherever a recording would
/// check them by default.
///
/// # Errors
/// If the plan cannot be run, or an agent fails.
pub fn run_unrecorded(
    registry: &Registry,
    plan: &Plan,
    seed: u64,
    judge: &Judge,
    control: &Control,
) -> Result<Summary, RuntimeError> {
    let started = Instant::now();
    let mut run = registry.resolve(plan, seed)?;
    run.checks_events = plan.instance.container.len() <= MAX_NODES_WITH_EVENTS;
    let outcome = registry.execute(run, None, control)?;
    let measured = Measured::of(started.elapsed(), outcome.messages);
    let plan = &outcome.run.plan;
    Ok(summarise_by(judge, plan, seed, &outcome, measured))
}

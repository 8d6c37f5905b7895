//! Takes one measurement, in a process that does nothing else.

use std::time::Instant;

use huddle_sim::Registry;
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{MILLISECOND, Plan, RuntimeKind, SECOND};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;

use super::actors::{Bare, Forward};
use super::setting::{Kind, Measurement, Setting, Subject};
use super::{floor, machine};

/// Least number of messages that bare actors deliver. Shorter runs mostly measure how
/// threads wake up.
const MIN_FORWARDED: u64 = 1_000_000;

/// Measures a subject. `deliveries` is the number of messages that the subject it follows has
/// delivered.
///
/// # Errors
/// If the graph cannot be read or the run fails.
pub fn measure(
    setting: &Setting,
    subject: Subject,
    deliveries: u64,
) -> Result<Measurement, String> {
    let runtime = match subject.kind() {
        Kind::Live => RuntimeKind::Live,
        Kind::Virtual => RuntimeKind::Virtual,
    };
    let threads = if subject == Subject::Virtual2 { 2 } else { 1 };
    let plan = super::problem::plan(setting, runtime, threads)?;
    let container = &plan.instance.container;
    let found = match subject {
        Subject::Virtual1 | Subject::Virtual2 | Subject::Live => run(&plan)?,
        Subject::Floor => {
            let (seconds, _) = timed(|| floor::run(container, deliveries));
            Measurement {
                seconds,
                deliveries,
                ..Measurement::default()
            }
        }
        Subject::Actix => {
            let forward = Forward::spread(&plan.instance, deliveries.max(MIN_FORWARDED));
            let (seconds, deliveries) = Bare::assemble(forward).run();
            Measurement {
                seconds,
                deliveries,
                ..Measurement::default()
            }
        }
    };
    let peak_bytes = machine::peak_bytes();
    Ok(Measurement {
        nodes: container.len(),
        links: container.link_pairs(),
        peak_bytes,
        ..found
    })
}

/// A run as the command line does it, including the creation of the strategy.
fn run(plan: &Plan) -> Result<Measurement, String> {
    let registry = Registry::default();
    let control = Control::default();
    if plan.workload().is_some() {
        let (seconds, outcome) = timed(|| registry.run(plan, 1, None, &control));
        let outcome = outcome.map_err(|error| error.to_string())?;
        let summary = summarise(plan, 1, &outcome, Measured::default());
        return Ok(Measurement {
            seconds,
            deliveries: summary.messages,
            jobs: summary.jobs().counts.arrived,
            verdict: summary.verdict.clone(),
            agreed_ms: summary.jobs().time_to_place_ms.map(|times| times.median),
            ..Measurement::default()
        });
    }
    let (seconds, outcome) = timed(|| registry.run(plan, 1, None, &control));
    let outcome = outcome.map_err(|error| error.to_string())?;
    Ok(of_outcome(seconds, &outcome, plan))
}

/// Live runs are timed from the first message to the last, without creating and stopping the
/// actors.
fn of_outcome(seconds: f64, outcome: &Outcome, plan: &Plan) -> Measurement {
    let is_live = plan.run.runtime == RuntimeKind::Live;
    Measurement {
        seconds: if is_live {
            outcome.request().quiescent_at.unwrap_or(outcome.ended_at) as f64 / SECOND as f64
        } else {
            seconds
        },
        deliveries: outcome.messages,
        verdict: outcome.verdict.name().to_owned(),
        agreed_ms: outcome
            .request()
            .converged_at
            .map(|at| at as f64 / MILLISECOND as f64),
        ..Measurement::default()
    }
}

/// The seconds that something takes, and its result.
pub fn timed<T>(act: impl FnOnce() -> T) -> (f64, T) {
    let begun = Instant::now();
    let result = act();
    (begun.elapsed().as_secs_f64(), result)
}

//! The virtual runtime: a deterministic discrete-event simulation.
//!
//! ```text
//! engine ── turn ──▶ shards: Queue ──▶ Nodes ──▶ Queue, or the mailbox of another shard
//!    ▲                                   │
//!    ╰──────── simulator ◀────── report ─╯
//! ```
//!
//! The same plan and seed give the same events on any machine. Time is counted in whole
//! nanoseconds. Events are ordered by (time, receiver, sender, number). Every latency is a hash of
//! (seed, directed link, number of the message on it).
//!
//! A run goes on in *turns*, and its nodes are divided into *shards*. If there are several shards,
//! a turn is no longer than the shortest latency. So shards cannot affect each other within a turn,
//! and can be simulated on several threads and in several processes. Every node handles the same
//! events in the same order, however a run is divided. (R. M. Fujimoto, "Parallel discrete event
//! simulation", CACM 33(10), 1990: conservative windows.)
//!
//! Only `queue` and `shards` are compiled for each type of strategy.

mod cycle;
mod division;
mod engine;
mod partition;
mod process_group;
mod queue;
mod recording;
mod shards;
mod simulator;
mod workers;

use std::sync::Arc;

use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Plan, Transport};
use huddle_problem::run::Run;
use huddle_protocol::{Inspect, Protocol};

#[doc(hidden)]
pub use self::division::{Windows, obstacle};
use self::shards::Shards;
use crate::control::Control;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::nodes::{Driven, NumberedClient};
use crate::observers::Observers;

/// Runs a plan until it is quiescent, oscillates or reaches a limit.
///
/// Large runs use `run.threads` threads, which changes neither the outcome nor the events. Without
/// an observer no events are created, which is faster.
///
/// # Errors
/// Fails if the observer fails, the plan's faults are impossible, or the connection to another
/// process is lost.
pub fn run<S: Inspect>(
    strategy: &S,
    plan: &Plan,
    seed: u64,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    run_inspected(strategy, plan, seed, observer, control, |_| {})
}

/// Like [`run`], but passes the agents of this process to `inspect` at the end, in node order.
///
/// # Errors
/// As for [`run`].
pub fn run_inspected<S: Inspect>(
    strategy: &S,
    plan: &Plan,
    seed: u64,
    observer: Option<&mut dyn Observer>,
    control: &Control,
    mut inspect: impl FnMut(&[&S::Agent]),
) -> Result<Outcome, RuntimeError> {
    let run = Arc::new(Run::new(plan, seed)?);
    let windows = windows(strategy, plan, control);
    simulate(strategy, &run, windows, observer, control, &mut inspect)
}

/// Like [`run`], for a run that has been resolved.
///
/// # Errors
/// As for [`run`].
pub fn run_resolved<S: Inspect>(
    strategy: &S,
    run: &Arc<Run>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let windows = windows(strategy, &run.plan, control);
    simulate(strategy, run, windows, observer, control, &mut |_| {})
}

/// The windows in which a run goes on, unless its events must be handled one by one.
fn windows(protocol: &impl Protocol, plan: &Plan, control: &Control) -> Option<Windows> {
    let can_divide = obstacle(plan).is_none() && !protocol.can_fail();
    let windows = can_divide.then(|| Windows::of(plan));
    control.windows.unwrap_or(windows)
}

/// Like [`run_inspected`], but always handles events in time order and on one thread.
///
/// # Errors
/// As for [`run`].
pub fn run_event_by_event<S: Inspect>(
    strategy: &S,
    plan: &Plan,
    seed: u64,
    observer: Option<&mut dyn Observer>,
    control: &Control,
    mut inspect: impl FnMut(&[&S::Agent]),
) -> Result<Outcome, RuntimeError> {
    let run = Arc::new(Run::new(plan, seed)?);
    simulate(strategy, &run, None, observer, control, &mut inspect)
}

pub(crate) fn simulate<S: Inspect>(
    strategy: &S,
    run: &Arc<Run>,
    windows: Option<Windows>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
    inspect: &mut dyn FnMut(&[&S::Agent]),
) -> Result<Outcome, RuntimeError> {
    let plan = &run.plan;
    let mut environment = Environment::new(run);
    let division = engine::prepare(&mut environment, windows, observer.as_deref(), control)?;
    environment.reports_steps =
        strategy.can_fail() && !plan.has_faults() && plan.transport() == Transport::Raw;
    let driven = Driven::with_views(strategy);
    let shards = Shards::new(driven, &environment, &division, Vec::new()).serializable();
    let observers = Observers {
        views: Some(environment.view_tracker(strategy)),
        ..Observers::default()
    };
    let outcome = engine::run(
        &shards,
        &environment,
        &division,
        observers,
        observer,
        control,
    )?;
    shards.inspect(inspect);
    Ok(outcome)
}

/// Runs a protocol with clients, in time order, and gives the clients back.
pub(crate) fn drive<S: Protocol>(
    protocol: Driven<'_, S>,
    mut environment: Environment,
    observers: Observers,
    clients: Vec<NumberedClient>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<(Outcome, Vec<NumberedClient>), RuntimeError> {
    let division = engine::prepare(&mut environment, None, observer.as_deref(), control)?;
    let shards = Shards::new(protocol, &environment, &division, clients);
    let outcome = engine::run(
        &shards,
        &environment,
        &division,
        observers,
        observer,
        control,
    )?;
    Ok((outcome, shards.into_clients()))
}

//! The live runtime: every container node is an actix actor, in wall-clock time.
//!
//! ```text
//! arbiters, one thread per core                      caller's thread
//! Node ── Arrival ──▶ Node                             Recorder ──▶ observer
//!   ╰─────── what it did ───────▶ Log ── entries ──▶      ╰───────▶ tracker
//! ```
//!
//! Messages reach a node as an `Arrival` in its mailbox, and so do reminders of its start, faults
//! and timers. Before anything that a node sends leaves, the `Log` enters what the node did. So the
//! log has an order in which every message is sent before it arrives, and it knows when nothing is
//! left to do.
//!
//! Time counts nanoseconds from the moment at which all actors were ready. Delays have a resolution
//! of a millisecond. The default latency is not added, only one that the plan asks for
//! ([`huddle_problem::plan::Network::injected`]).
//!
//! What can go wrong:
//!
//! - An agent that panics ends the run with an error. A step that never returns blocks the run.
//! - Limits are checked at least every ten milliseconds, so more messages than `until.messages` may
//!   be delivered.

mod log;
mod node;
mod recorder;

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::channel;
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle, available_parallelism};
use std::time::{Duration, Instant};

use actix::clock::sleep;
use actix::{Actor, Addr, Arbiter, ArbiterHandle, System};
use huddle_problem::event::Observer;
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Distribution, Latency, Nanos, Plan};
use huddle_protocol::{AnyStrategy, Protocol};
use itertools::Itertools;

use self::log::Log;
use self::node::{Agenda, Arrival, Node, Task, add_task};
use self::recorder::Recorder;
use crate::control::Control;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::nodes::{Driven, NumberedClient, Pending, Scheduled};
use crate::observers::Observers;

/// Runs a plan until it is quiescent, reaches a limit or is cancelled.
///
/// This blocks the calling thread until all threads of the run have ended. Several runs can take
/// place at once, inside or outside a tokio runtime. The observer is called on the calling thread,
/// with events in time order. Without an observer no events are created, which is faster.
///
/// # Errors
/// Fails if the observer fails, the system refuses a thread, an agent panics, or the plan's faults
/// are impossible.
pub fn run(
    strategy: AnyStrategy,
    plan: &Plan,
    seed: u64,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let run = Arc::new(huddle_problem::run::Run::new(plan, seed)?);
    run_resolved(strategy, &run, observer, control)
}

/// As [`run`], for a run that has been resolved.
pub(crate) fn run_resolved(
    strategy: AnyStrategy,
    run: &Arc<huddle_problem::run::Run>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let environment = Environment::new(run);
    let observers = Observers {
        views: Some(environment.view_tracker(&strategy)),
        ..Observers::default()
    };
    let (outcome, _) = drive(
        strategy,
        |strategy| Driven::with_views(strategy),
        environment,
        observers,
        Vec::new(),
        observer,
        control,
    )?;
    Ok(outcome)
}

/// Runs a protocol with clients, each in the actor of its entry, and gives the clients back.
pub(crate) fn drive<S: Protocol>(
    strategy: S,
    driven: fn(&S) -> Driven<'_, S>,
    mut environment: Environment,
    observers: Observers,
    clients: Vec<NumberedClient>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<(Outcome, Vec<NumberedClient>), RuntimeError> {
    // Shortens the lifetime inside the trait object to that of the borrow.
    let observer = observer.map(|observer| observer as &mut dyn Observer);
    let nodes = environment.container().len();
    if observer.is_some() {
        environment.observed.extend(0..nodes);
    }
    let network = &mut environment.plan.network;
    if !network.injected {
        network.latency = Latency::Sampled(Distribution::Constant(0));
    }
    let horizons = environment
        .jobs
        .is_some()
        .then(|| (0..nodes).map(|_| AtomicU64::new(0)).collect());
    let run = Arc::new(Run {
        strategy,
        driven,
        environment,
        log: Log::default(),
        horizons,
        actors: OnceLock::new(),
    });
    let actors = Actors::start(&run, clients).map_err(RuntimeError::Spawn)?;
    let mut recorder = Recorder::new(&run, observers, observer);
    let ending = recorder.follow(control)?;
    drop(actors);
    let outcome = recorder.finish(ending, control)?;
    Ok((outcome, run.log.take_clients()))
}

/// What all nodes of a run share.
struct Run<S: Protocol> {
    strategy: S,
    driven: fn(&S) -> Driven<'_, S>,
    environment: Environment,
    log: Log,
    /// For each node, the time of the earliest step that it has begun or has on its agenda. Only
    /// runs of jobs need it.
    horizons: Option<Vec<AtomicU64>>,
    /// When the clock started, and the actors of all nodes.
    actors: OnceLock<(Instant, Vec<Addr<Node<S>>>)>,
}

impl<S: Protocol> Run<S> {
    fn driven(&self) -> Driven<'_, S> {
        (self.driven)(&self.strategy)
    }

    /// Time since the clock started.
    fn now(&self) -> Nanos {
        self.actors
            .get()
            .map_or(0, |(begun, _)| begun.elapsed().as_nanos() as Nanos)
    }

    /// No node will take a step before this moment any more.
    fn horizon(&self) -> Nanos {
        // The clock is read first: a node that begins a step unseen reads a later time.
        let now = self.now();
        self.horizons
            .iter()
            .flatten()
            .map(|horizon| horizon.load(Ordering::SeqCst))
            .fold(now, Nanos::min)
    }

    /// Lets something arrive at a node after a delay. Call this on a thread of the run.
    fn send(self: &Arc<Self>, to: ContainerId, arrival: Arrival<S::Message>, delay: Nanos) {
        if delay > 0 {
            let run = Arc::clone(self);
            actix::spawn(async move {
                sleep(Duration::from_nanos(delay)).await;
                run.send(to, arrival, 0);
            });
        } else if let Some((_, actors)) = self.actors.get() {
            actors[to.index()].do_send(arrival);
        }
    }

    /// Lets the agent of a node act. If it panics, the run ends with an error.
    fn guard<T>(&self, node: ContainerId, act: impl FnOnce() -> T) -> Option<T> {
        catch_unwind(AssertUnwindSafe(act))
            .map_err(|panic| {
                self.log
                    .panicked(self.environment.container().name(node), &*panic);
            })
            .ok()
    }

    /// The start and the faults of each node, and before these its clients.
    fn agendas(&self, clients: Vec<NumberedClient>) -> Vec<Agenda<S::Message>> {
        let start = |(node, at)| {
            let key = self.environment.own_key(at, node);
            (
                at,
                node,
                Task::Event(Scheduled {
                    key,
                    event: Pending::Start,
                }),
            )
        };
        let faults = self
            .environment
            .node_faults()
            .iter()
            .map(|it| (it.at, it.node, Task::Fault(it.step)));
        let mut agendas = self
            .environment
            .container()
            .nodes()
            .map(|_| Agenda::new())
            .collect::<Vec<_>>();
        if self.environment.jobs.is_some() {
            let mut by_entry = clients
                .into_iter()
                .into_group_map_by(|(_, client)| client.entry());
            for (node, agenda) in self.environment.container().nodes().zip(&mut agendas) {
                add_task(
                    agenda,
                    0,
                    Task::Jobs(by_entry.remove(&node).unwrap_or_default()),
                );
            }
        }
        // As in simulated time, faults come first at each moment.
        for (at, node, task) in faults.chain(self.environment.starts().into_iter().map(start)) {
            add_task(&mut agendas[node.index()], at, task);
        }
        agendas
    }
}

/// The threads of a run: an actix system, which must not be created inside a tokio runtime, and one
/// arbiter per core. Dropping this ends them.
struct Actors<S: Protocol> {
    run: Arc<Run<S>>,
    system: System,
    thread: Option<JoinHandle<()>>,
}

impl<S: Protocol> Actors<S> {
    /// Creates the actors of all nodes, starts the clock, and then the nodes.
    ///
    /// # Errors
    /// Fails if the system refuses a thread or an event loop.
    fn start(run: &Arc<Run<S>>, clients: Vec<NumberedClient>) -> io::Result<Self> {
        let cores = available_parallelism().map_or(1, usize::from);
        let count = cores.min(run.environment.container().len()).max(1);
        let (ready, started) = channel();
        let thread = thread::Builder::new()
            .name("huddle-live".to_owned())
            .spawn(move || {
                let runner = System::new();
                match (0..count)
                    .map(|_| Arbiter::try_new())
                    .collect::<io::Result<Vec<Arbiter>>>()
                {
                    Ok(arbiters) => {
                        let handles: Vec<ArbiterHandle> =
                            arbiters.iter().map(Arbiter::handle).collect();
                        let _ = ready.send(Ok((System::current(), handles)));
                        let _ = runner.run();
                        for arbiter in arbiters {
                            _ = arbiter.join();
                        }
                    }
                    Err(refusal) => drop(ready.send(Err(refusal))),
                }
            })?;
        let refused = |_| Err(io::Error::other("no event loop could be created"));
        let (system, arbiters) = started.recv().unwrap_or_else(refused)?;
        let actors = Self {
            run: Arc::clone(run),
            system,
            thread: Some(thread),
        };
        actors.begin(&arbiters, clients);
        Ok(actors)
    }

    /// An agent that cannot be created ends the run.
    fn begin(&self, arbiters: &[ArbiterHandle], clients: Vec<NumberedClient>) {
        let run = &self.run;
        let container = self.run.environment.container();
        let mut actors = Vec::with_capacity(container.len());
        let mut reminders = Vec::new();
        for (node, agenda) in container.nodes().zip(run.agendas(clients)) {
            reminders.extend(agenda.iter().map(|(at, _)| (node, *at)));
            let Some(actor) = run.guard(node, || Node::new(run, node, agenda)) else {
                return;
            };
            // Neighbours often have numbers close to each other, and messages within an arbiter are
            // faster.
            let arbiter = node.index() * arbiters.len() / container.len();
            actors.push(Node::start_in_arbiter(&arbiters[arbiter], move |_| actor));
        }
        let (ready, started) = channel::<()>();
        for arbiter in arbiters {
            let ready = ready.clone();
            arbiter.spawn_fn(move || drop(ready));
        }
        drop(ready);
        // This ends when the last arbiter has dropped its sender.
        let _ = started.recv();
        let _ = run.actors.set((Instant::now(), actors));
        let run = Arc::clone(run);
        let faults = run.environment.node_faults().len();
        run.log.expect(reminders.len() - faults, faults);
        arbiters[0].spawn_fn(move || {
            for (node, at) in reminders {
                run.send(node, Arrival(None), at);
            }
        });
    }
}

impl<S: Protocol> Drop for Actors<S> {
    fn drop(&mut self) {
        self.run.log.close();
        self.system.stop();
        if let Some(thread) = self.thread.take() {
            // The thread panics only if it gets no event loop, which was reported at the start.
            let _ = thread.join();
        }
    }
}

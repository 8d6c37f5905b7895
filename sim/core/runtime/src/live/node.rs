//! A container node as an actor: it handles whatever arrives as it would in simulated time, and
//! sends what that schedules.
//!
//! An actor always wakes up a little late. But jobs arrive, nodes fail and leases end at fixed
//! times, and agents rely on their order. So a node keeps an *agenda* of its start, its faults, the
//! timers of jobs and clients, and the ends of tasks and of the processing of messages. It handles
//! what is due there first, at the planned time.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use actix::{Actor, Context, Handler, Message};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_protocol::Protocol;

use super::Run;
use crate::error::AgentFailure;
use crate::nodes::{Key, Nodes, NumberedClient, Pending, Scheduled};
use huddle_problem::faults::{NodeStep, Step};

/// What arrives in the mailbox of a node: an event, or else a reminder that something on its agenda
/// is due.
pub struct Arrival<M>(pub Option<Scheduled<M>>);

/// What a node has to handle.
pub enum Task<M> {
    /// A run of jobs begins, with these clients at the node.
    Jobs(Vec<NumberedClient>),
    Event(Scheduled<M>),
    Fault(Step),
}

/// Tasks with their times, in ascending order.
pub type Agenda<M> = VecDeque<(Nanos, Task<M>)>;

/// Adds a task to an agenda, after all that are due at the same time.
pub fn add_task<M>(agenda: &mut Agenda<M>, at: Nanos, task: Task<M>) {
    agenda.insert(
        agenda.partition_point(|(other, _)| *other <= at),
        (at, task),
    );
}

impl<M> Message for Arrival<M> {
    type Result = ();
}

pub struct Node<S: Protocol> {
    run: Arc<Run<S>>,
    id: ContainerId,
    /// Only this node.
    nodes: Nodes<S>,
    agenda: Agenda<S::Message>,
}

// Actix asks for this, though nothing in a node is ever pinned.
impl<S: Protocol> Unpin for Node<S> {}

impl<S: Protocol> Node<S> {
    pub fn new(run: &Arc<Run<S>>, id: ContainerId, agenda: Agenda<S::Message>) -> Self {
        let nodes = Nodes::new(&run.strategy, &run.environment, &[id]);
        Self {
            run: Arc::clone(run),
            id,
            nodes,
            agenda,
        }
    }

    fn horizon(&self) -> Option<&AtomicU64> {
        self.run
            .horizons
            .as_ref()
            .map(|horizons| &horizons[self.id.index()])
    }

    /// Until something arrives, the next step is the first on the agenda.
    fn rest(&self) {
        if let Some(horizon) = self.horizon() {
            horizon.store(
                self.agenda.front().map_or(Nanos::MAX, |(at, _)| *at),
                Ordering::SeqCst,
            );
        }
    }

    /// Handles all tasks of the agenda that are due.
    fn catch_up(&mut self, now: Nanos) {
        while let Some((at, task)) = self.agenda.pop_front_if(|(at, _)| *at <= now) {
            self.take(task, at, now);
        }
    }

    /// Handles a task as of the time `at`. It is `now` by the clock.
    fn take(&mut self, task: Task<S::Message>, at: Nanos, now: Nanos) {
        let run = &self.run;
        let node = self.id;
        let nodes = &mut self.nodes;
        if run.log.is_closed() {
            return;
        }
        let Run {
            environment, log, ..
        } = &**run;
        let strategy = &run.driven();
        let goes_down = matches!(task, Task::Fault(Step::Down { .. }));
        let act = || {
            match task {
                Task::Jobs(clients) => nodes.begin_jobs(strategy, environment, &[node], clients),
                Task::Event(Scheduled { key, event }) => {
                    nodes.handle(
                        strategy,
                        environment,
                        Scheduled {
                            key: Key { at, ..key },
                            event,
                        },
                    );
                }
                Task::Fault(step) => {
                    nodes.apply(strategy, environment, NodeStep { at, node, step });
                }
            }
            let views = strategy.views.filter(|_| !nodes.report.changes.is_empty());
            views.map(|views| views.snapshot_of(nodes.agent(node.0)))
        };
        let Some(snapshot) = run.guard(node, act) else {
            return;
        };
        let mut report = std::mem::take(&mut nodes.report);
        if let Some((place, reason)) = report.failure.take() {
            log.fail(AgentFailure::error(&environment.plan, place, reason, None));
        }
        let has_voided_events = report.has_voided_events;
        log.enter(report, snapshot, nodes.scheduled.len());
        for scheduled in std::mem::take(&mut nodes.scheduled) {
            let Key {
                at: due, receiver, ..
            } = scheduled.key;
            // Timers of gossip wait in the mailbox, so that a busy node tells more news at once.
            let is_planned = match scheduled.event {
                Pending::Timer(..) => environment.jobs.is_some(),
                Pending::Processed(_) | Pending::TaskEnd | Pending::Client(_) => true,
                _ => false,
            };
            if is_planned {
                add_task(&mut self.agenda, due, Task::Event(scheduled));
                run.send(node, Arrival(None), due.saturating_sub(now));
            } else {
                run.send(receiver, Arrival(Some(scheduled)), due - at);
            }
        }
        if goes_down {
            self.drop_timers();
        }
        if has_voided_events {
            self.drop_events(Nodes::is_void);
        }
    }

    /// Removes events from the agenda, so that the run does not wait for them.
    fn drop_events(&mut self, is_dropped: impl Fn(&Nodes<S>, &Scheduled<S::Message>) -> bool) {
        let before = self.agenda.len();
        self.agenda.retain(
            |(_, task)| !matches!(task, Task::Event(event) if is_dropped(&self.nodes, event)),
        );
        if self.agenda.len() < before {
            self.run.log.cancel(before - self.agenda.len());
        }
    }

    /// Removes the timers of a node that is down, unless it returns with its memory. The run would
    /// wait for them, maybe for hours.
    fn drop_timers(&mut self) {
        let returns = self.agenda.iter().find_map(|(_, task)| match task {
            Task::Fault(Step::Up { memory }) => Some(*memory),
            _ => None,
        });
        if returns != Some(true) {
            self.drop_events(|_, scheduled| matches!(scheduled.event, Pending::Timer(..)));
        }
    }
}

impl<S: Protocol> Actor for Node<S> {
    type Context = Context<Self>;

    fn started(&mut self, _: &mut Context<Self>) {
        self.rest();
    }

    /// Called when the threads of the run end.
    fn stopped(&mut self, _: &mut Context<Self>) {
        let Self { run, id, nodes, .. } = self;
        run.log.return_clients(nodes.take_clients());
        if let Some(views) = run.driven().views
            && let Some(footprint) = run.guard(*id, || views.footprint_of(nodes.agent(id.0)))
        {
            run.log.leave(&footprint);
        }
    }
}

impl<S: Protocol> Handler<Arrival<S::Message>> for Node<S> {
    type Result = ();

    fn handle(&mut self, Arrival(event): Arrival<S::Message>, _: &mut Context<Self>) {
        if let Some(horizon) = self.horizon() {
            horizon.fetch_min(self.run.now(), Ordering::SeqCst);
        }
        let now = self.run.now();
        self.catch_up(now);
        if let Some(event) = event {
            self.take(Task::Event(event), now, now);
            self.catch_up(now);
        }
        self.rest();
    }
}

//! A container node as an actor: it handles whatever arrives as it would in simulated time, and
//! sends what that schedules.
//!
//! An actor always wakes up a little late. But jobs arrive, nodes fail and leases end at fixed
//! times, and agents rely on their order. So a node keeps an *agenda* of its start, its faults, the
//! timers of jobs, and the end of the processing of a message. It handles what is due there first,
//! at the planned time.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use actix::{Actor, Context, Handler, Message};
use huddle_agent::{AnyStrategy, AnyValue, Strategy};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;

use super::Run;
use crate::error::AgentFailure;
use crate::faults::{NodeStep, Step};
use crate::nodes::{Key, Nodes, Pending, Scheduled};

/// What arrives in the mailbox of a node: an event, or else a reminder that something on its agenda
/// is due.
pub struct Arrival(pub Option<Scheduled<AnyValue>>);

/// What a node has to handle.
pub enum Task {
    Event(Scheduled<AnyValue>),
    Fault(Step),
}

/// Tasks with their times, in ascending order.
pub type Agenda = VecDeque<(Nanos, Task)>;

/// Adds a task to an agenda, after all that are due at the same time.
pub fn add_task(agenda: &mut Agenda, at: Nanos, task: Task) {
    agenda.insert(
        agenda.partition_point(|(other, _)| *other <= at),
        (at, task),
    );
}

impl Message for Arrival {
    type Result = ();
}

pub struct Node {
    run: Arc<Run>,
    id: ContainerId,
    /// Only this node.
    nodes: Nodes<AnyStrategy>,
    agenda: Agenda,
}

impl Node {
    pub fn new(run: &Arc<Run>, id: ContainerId, agenda: Agenda) -> Self {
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
    fn take(&mut self, task: Task, at: Nanos, now: Nanos) {
        let run = &self.run;
        let node = self.id;
        let nodes = &mut self.nodes;
        if run.log.is_closed() {
            return;
        }
        let Run {
            strategy,
            environment,
            log,
            ..
        } = &**run;
        let goes_down = matches!(task, Task::Fault(Step::Down { .. }));
        let act = || {
            match task {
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
            (!nodes.report.changes.is_empty()).then(|| strategy.snapshot(nodes.agent(node.0)))
        };
        let Some(snapshot) = run.guard(node, act) else {
            return;
        };
        let mut report = std::mem::take(&mut nodes.report);
        if let Some((place, reason)) = report.failure.take() {
            log.fail(AgentFailure::error(&environment.plan, place, reason, None));
        }
        log.enter(report, snapshot, nodes.scheduled.len());
        for scheduled in std::mem::take(&mut nodes.scheduled) {
            let Key {
                at: due, receiver, ..
            } = scheduled.key;
            // Timers of gossip wait in the mailbox, so that a busy node tells more news at once.
            let is_planned = match scheduled.event {
                Pending::Timer(..) => environment.plan.workload().is_some(),
                Pending::Processed(_) => true,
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
    }

    /// Removes the timers of a node that is down, unless it returns with its memory. The run would
    /// wait for them, maybe for hours.
    fn drop_timers(&mut self) {
        let returns = self.agenda.iter().find_map(|(_, task)| match task {
            Task::Fault(Step::Up { memory }) => Some(*memory),
            _ => None,
        });
        if returns != Some(true) {
            let tasks = self.agenda.len();
            self.agenda.retain(|(_, task)| {
                !matches!(
                    task,
                    Task::Event(Scheduled {
                        event: Pending::Timer(..),
                        ..
                    })
                )
            });
            self.run.log.cancel(tasks - self.agenda.len());
        }
    }
}

impl Actor for Node {
    type Context = Context<Self>;

    fn started(&mut self, _: &mut Context<Self>) {
        self.rest();
    }

    /// Called when the threads of the run end.
    fn stopped(&mut self, _: &mut Context<Self>) {
        let Self { run, id, nodes, .. } = self;
        if let Some(footprint) = run.guard(*id, || run.strategy.footprint(nodes.agent(id.0))) {
            run.log.leave(&footprint);
        }
    }
}

impl Handler<Arrival> for Node {
    type Result = ();

    fn handle(&mut self, Arrival(event): Arrival, _: &mut Context<Self>) {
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

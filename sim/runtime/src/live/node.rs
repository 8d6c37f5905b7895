//! A container node as an actor: it handles whatever arrives as it would in simulated time, and sends what that schedules.

use std::sync::Arc;

use actix::{Actor, Context, Handler, Message};
use huddle_agent::{AnyStrategy, AnyValue, Strategy};
use huddle_problem::model::ContainerId;

use super::Run;
use crate::failure::AgentFailure;
use crate::faults::{NodeStep, Step};
use crate::nodes::{Key, Nodes, Pending, Scheduled};

/// What can arrive at a node.
pub enum Arrival {
    Event(Scheduled<AnyValue>),
    Fault(Step),
}

impl Message for Arrival {
    type Result = ();
}

pub struct Node {
    run: Arc<Run>,
    id: ContainerId,
    /// Only this node.
    nodes: Nodes<AnyStrategy>,
}

impl Node {
    pub fn new(run: &Arc<Run>, id: ContainerId) -> Self {
        let nodes = Nodes::new(&run.strategy, &run.environment, id.index()..id.index() + 1);
        Self { run: Arc::clone(run), id, nodes }
    }
}

impl Actor for Node {
    type Context = Context<Self>;

    /// Called when the threads of the run end.
    fn stopped(&mut self, _: &mut Context<Self>) {
        let Self { run, id, nodes } = self;
        if let Some(footprint) = run.guard(*id, || run.strategy.footprint(nodes.agent(*id))) {
            run.log.leave(&footprint);
        }
    }
}

impl Handler<Arrival> for Node {
    type Result = ();

    fn handle(&mut self, arrival: Arrival, _: &mut Context<Self>) {
        let (run, node, nodes) = (&self.run, self.id, &mut self.nodes);
        if run.log.is_closed() {
            return;
        }
        let Run { strategy, environment, log, .. } = &**run;
        // A node that started a little late would take the jobs of time 0 for those that came while it was away.
        let is_first =
            matches!(&arrival, Arrival::Event(it) if it.key.at == 0 && matches!(it.event, Pending::Start));
        let at = if is_first && environment.plan.workload().is_some() { 0 } else { run.now() };
        let act = || {
            match arrival {
                Arrival::Event(Scheduled { key, event }) => {
                    nodes.handle(strategy, environment, Scheduled { key: Key { at, ..key }, event });
                }
                Arrival::Fault(step) => nodes.apply(strategy, environment, NodeStep { at, node, step }),
            }
            (!nodes.report.changes.is_empty()).then(|| strategy.snapshot(nodes.agent(node)))
        };
        let Some(snapshot) = run.guard(node, act) else { return };
        let mut report = std::mem::take(&mut nodes.report);
        if let Some((place, reason)) = report.failure.take() {
            log.fail(AgentFailure::error(&environment.plan, place, reason, None));
        }
        log.enter(report, snapshot, nodes.scheduled.len());
        for scheduled in std::mem::take(&mut nodes.scheduled) {
            let Key { at: due, receiver, .. } = scheduled.key;
            run.send(receiver, Arrival::Event(scheduled), due - at);
        }
    }
}

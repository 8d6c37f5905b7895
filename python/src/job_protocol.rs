//! A `JobNode` in Python, as a protocol of the simulator.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_sim::agent::{Effects, Input, JobEvent, JobProtocol, JobSpec, Protocol};
use huddle_sim::model::job::{Bidder, Scoring};
use huddle_sim::model::{Attributes, Local, Resource, Tender};
use huddle_sim::plan::{Nanos, Payment, Plan};
use huddle_sim::runtime::{Describe, Unsupported};
use huddle_sim::workload::Workload;
use pyo3::prelude::*;

use crate::agent::{Agent, Class, Message};
use crate::job::{Allocations, Job, JobNode, change};
use crate::node::{Effect, Site};

/// A protocol for the jobs of one run.
pub struct PythonJobProtocol {
    class: Class,
    scoring: Arc<Scoring>,
    resources: Arc<[Resource]>,
    names: Arc<[String]>,
    /// It has the resources, and no request nodes.
    tender: Arc<Tender>,
}

/// The state of a node, with its capacity.
#[derive(Clone)]
pub struct Worker {
    agent: Agent,
    /// `None` while the object has them.
    allocations: Option<Allocations>,
}

/// Refuses the plans that need an input for which a `JobNode` has no method.
pub fn supports(plan: &Plan, _workload: &Workload) -> Result<(), Unsupported> {
    if plan.bidding.bidders().is_some() {
        let reason =
            "a `JobNode` decides by itself what it bids; a bidder needs a built-in strategy";
        return Err(Unsupported::at("bidding.bid", reason));
    }
    let Some(clients) = plan.clients() else {
        return Ok(());
    };
    Err(Unsupported::Custom {
        field: clients.field,
        reason: format!(
            "a class in Python is not told when a {} withdraws a job; use `contract_net`",
            clients.noun
        ),
    })
}

/// What every `JobNode` says about itself.
pub struct Description;

impl Describe for Description {
    fn payments(&self) -> &'static [Payment] {
        &[Payment::FirstPrice, Payment::Price]
    }

    fn heeds_patience(&self) -> bool {
        true
    }

    fn records_numbers(&self) -> bool {
        true
    }
}

impl PythonJobProtocol {
    pub fn new(class: Class, scoring: &Arc<Scoring>) -> Self {
        let tender = Tender {
            resources: scoring.resources().to_vec(),
            ..Tender::default()
        };
        Self {
            names: class.nodes.all.iter().map(ToString::to_string).collect(),
            class,
            scoring: Arc::clone(scoring),
            resources: scoring.resources().into(),
            tender: Arc::new(tender),
        }
    }

    fn job(&self, spec: Arc<JobSpec>) -> Job {
        Job {
            entry: self.names[spec.entry.index()].clone(),
            needs_worth: self.scoring.needs_worth(),
            fact_bytes: self.scoring.bytes_of_facts(),
            resources: Arc::clone(&self.resources),
            spec,
        }
    }

    fn show_site(&self, agent: &Agent, node: &Bound<'_, JobNode>) -> PyResult<()> {
        let site = Site::new(
            node.py(),
            &agent.local,
            &self.tender,
            &[],
            &self.class.nodes,
        )?;
        node.as_super().borrow_mut().site = Some(site);
        Ok(())
    }

    fn handle(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, JobNode>,
        input: Input<Message>,
    ) -> PyResult<()> {
        if node.as_super().borrow().site.is_none() {
            self.show_site(agent, node)?;
        }
        // The jobs that run from the start come first, so that `start` sees them.
        if let Input::Submit(spec) = &input
            && let Some(running) = &spec.running
        {
            if running.place.node == agent.local.id {
                let held = running.place.held.clone();
                change(node, |allocations, _| {
                    allocations.free.take_held(&spec.kind.demands[0], &held);
                    let tasks = std::iter::once((0, held)).collect();
                    allocations
                        .jobs
                        .insert(spec.id, (self.job(Arc::clone(spec)), tasks));
                })?;
            }
            return Ok(());
        }
        if !std::mem::replace(&mut agent.has_started, true) {
            node.call_method0("start")?;
        }
        match input {
            Input::Submit(spec) => {
                // The entry counts as its holder until it starts or is refused.
                change(node, |_, effects| {
                    effects.push(Effect::Report(spec.id, JobEvent::Pending));
                })?;
                node.call_method1("submit", (self.job(spec),))?;
            }
            Input::TaskEnded { job, .. } => {
                let ended = change(node, |allocations, effects| {
                    effects.push(Effect::Report(job, JobEvent::Finished));
                    allocations.release(job, effects)
                })?;
                if let Some(job) = ended {
                    node.call_method1("ended", (job,))?;
                }
            }
            Input::Resumed => {
                let stopped = change(node, |allocations, effects| {
                    let all: Vec<_> = allocations.jobs.keys().copied().collect();
                    all.into_iter()
                        .filter_map(|job| allocations.release(job, effects))
                        .collect()
                })?;
                interrupt(node, stopped)?;
            }
            Input::AttributesChanged(attributes) => self.adapt(agent, node, attributes)?,
            other => self.class.deliver(agent, node.as_super(), other)?,
        }
        Ok(())
    }

    /// The node has other attributes from now on. Jobs for which it has become too small must go.
    fn adapt(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, JobNode>,
        attributes: Attributes,
    ) -> PyResult<()> {
        let bidder = Bidder::new(&self.scoring, agent.local.id, attributes.clone());
        Arc::make_mut(&mut agent.local).attributes = attributes;
        self.show_site(agent, node)?;
        let stopped = change(node, |allocations, effects| {
            let mut free = bidder.capacity();
            let too_many = free.refill(allocations.jobs.iter().map(|(id, (job, tasks))| {
                let kind = &job.spec.kind;
                let tasks = tasks
                    .iter()
                    .map(|(task, held)| (&kind.demands[usize::from(*task)], held));
                (*id, kind.priority, tasks)
            }));
            let stopped = too_many
                .into_iter()
                .filter_map(|job| allocations.release(job, effects))
                .collect();
            allocations.free = free;
            allocations.bidder = bidder;
            stopped
        })?;
        interrupt(node, stopped)
    }
}

fn interrupt(node: &Bound<'_, JobNode>, jobs: Vec<Job>) -> PyResult<()> {
    for job in jobs {
        node.call_method1("interrupted", (job,))?;
    }
    Ok(())
}

impl Protocol for PythonJobProtocol {
    type Agent = Worker;
    type Message = Message;

    fn agent(&self, local: &Local, _incarnation: u16) -> Worker {
        let bidder = Bidder::new(&self.scoring, local.id, local.attributes.clone());
        let allocations = Allocations {
            free: bidder.capacity(),
            bidder,
            payment: self.scoring.payment(),
            names: Arc::clone(&self.names),
            resources: Arc::clone(&self.resources),
            now: 0,
            jobs: BTreeMap::new(),
        };
        Worker {
            agent: self.class.agent(local),
            allocations: Some(allocations),
        }
    }

    fn step<E: Effects<Message>>(
        &self,
        worker: &mut Worker,
        input: Input<Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        if let Some(allocations) = &mut worker.allocations {
            allocations.now = now;
        }
        self.class
            .step(&mut worker.agent, now, effects, |agent, node, _| {
                let node = node.cast::<JobNode>()?;
                node.borrow_mut().allocations = worker.allocations.take();
                let result = self.handle(agent, node, input);
                worker.allocations = node.borrow_mut().allocations.take();
                result
            });
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        message.bytes
    }

    fn summarise(&self, message: &Message) -> String {
        message.summary()
    }

    fn can_fail(&self) -> bool {
        true
    }

    fn failure(&self, worker: &Worker) -> Option<String> {
        worker.agent.failure.clone()
    }
}

impl JobProtocol for PythonJobProtocol {}

//! A `Node` in Python, as the strategy of a robot in a mission.

use std::sync::Arc;

use huddle_sim::agent::{Input, Outbox, Timer};
use huddle_sim::missions::{MissionEvent, MissionSetup, MissionStrategy, Onboard, Radio};
use huddle_sim::model::route::{Place, Task, Team};
use huddle_sim::model::{Instance, RequestId, Tender};
use huddle_sim::plan::{Nanos, SECOND};
use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::PyDict;

use crate::agent::{Agent, Class, Message};
use crate::node::{Effect, Node, Site};
use crate::strategy::FLUSH;
use crate::value::task_details;

/// A strategy for one mission.
pub struct PythonMissionStrategy {
    class: Class,
    tender: Arc<Tender>,
    instance: Arc<Instance>,
    /// `None` unless the class batches its gossip.
    gossip_interval: Option<Nanos>,
}

/// The state of a robot.
#[derive(Clone)]
pub struct Memory {
    agent: Agent,
    flush_pending: bool,
}

impl PythonMissionStrategy {
    pub fn new(class: Class, setup: &MissionSetup<'_>) -> Self {
        Self {
            gossip_interval: class
                .flag("batches_gossip")
                .then_some(setup.gossip_interval),
            class,
            tender: Arc::clone(&setup.briefing.as_bid),
            instance: Arc::clone(&setup.briefing.instance),
        }
    }

    /// Calls the method for an event.
    fn call(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, Node>,
        event: MissionEvent<Message>,
    ) -> PyResult<()> {
        let py = node.py();
        let link = |other| {
            agent
                .local
                .links
                .partition_point(|link| link.neighbour < other)
        };
        let name = |task: RequestId| (&self.class.requests.all[task.index()],);
        let input = match event {
            MissionEvent::Start if std::mem::replace(&mut agent.has_started, true) => return Ok(()),
            MissionEvent::Start => return node.call_method0(intern!(py, "start")).map(drop),
            MissionEvent::Timer(timer) if Timer(timer) == FLUSH => {
                return node.call_method0(intern!(py, "flush")).map(drop);
            }
            MissionEvent::TaskSeen(task) => {
                return node
                    .call_method1(intern!(py, "task_seen"), name(task))
                    .map(drop);
            }
            MissionEvent::TaskDone(task) => {
                return node
                    .call_method1(intern!(py, "task_done"), name(task))
                    .map(drop);
            }
            MissionEvent::Timer(timer) => Input::Timer(Timer(timer)),
            MissionEvent::Message { from, message } => Input::Message {
                neighbour: link(from),
                message,
            },
            MissionEvent::NeighbourUp(other) => Input::NeighbourUp(link(other)),
            MissionEvent::NeighbourDown(other) => Input::NeighbourDown(link(other)),
        };
        self.class.deliver(agent, node, input)
    }

    /// The route that `routes` gives to the robot itself.
    fn route(&self, node: &Bound<'_, Node>, robot: &Onboard) -> PyResult<Vec<RequestId>> {
        let given = node.call_method0(intern!(node.py(), "routes"))?;
        let Ok(given) = given.cast::<PyDict>() else {
            let found = given.get_type().name()?;
            return Err(PyTypeError::new_err(format!(
                "`routes` must return a dict, not {found}"
            )));
        };
        match given.get_item(&self.class.nodes.all[robot.id().index()])? {
            Some(tasks) => node.borrow().site()?.requests(&tasks),
            None => Ok(Vec::new()),
        }
    }

    /// Gives the node's messages to the radio, for which a broadcast is one transmission.
    fn transmit(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, Node>,
        robot: &Onboard,
        radio: &mut Radio<Message>,
    ) -> PyResult<()> {
        let effects = std::mem::take(&mut node.borrow_mut().effects);
        for effect in effects {
            match effect {
                Effect::Send(link, content) => {
                    radio.send(
                        robot.local().links[link].neighbour,
                        self.class.message(node.py(), content)?,
                    );
                }
                Effect::Broadcast(content) => {
                    radio.broadcast(self.class.message(node.py(), content)?);
                }
                Effect::WhenClear(content) => {
                    let Timer(timer) = agent.delay(self.class.message(node.py(), content)?);
                    radio.wake_when_clear(timer);
                }
                other => node.borrow_mut().effects.push(other),
            }
        }
        Ok(())
    }
}

impl MissionStrategy for PythonMissionStrategy {
    type Memory = Memory;
    type Message = Message;

    fn memory(&self, robot: &Onboard) -> Memory {
        Memory {
            agent: self.class.agent(robot.local()),
            flush_pending: false,
        }
    }

    fn step(
        &self,
        memory: &mut Memory,
        robot: &mut Onboard,
        event: MissionEvent<Message>,
        radio: &mut Radio<Message>,
    ) {
        if matches!(event, MissionEvent::Timer(timer) if Timer(timer) == FLUSH) {
            memory.flush_pending = false;
        } else if let Some(interval) = self.gossip_interval
            && !std::mem::replace(&mut memory.flush_pending, true)
        {
            radio.wake_after(interval, FLUSH.0);
        }
        let mut outbox = Outbox::default();
        self.class.step(
            &mut memory.agent,
            robot.now(),
            &mut outbox,
            |agent, node, _| {
                if node.borrow().site.is_none() {
                    let resources = self.instance.container.link_resources();
                    let site = Site::new(
                        node.py(),
                        &agent.local,
                        &self.tender,
                        resources,
                        &self.class.nodes,
                    )?;
                    node.borrow_mut().site = Some(site);
                }
                node.borrow_mut().robot = Some(robot.clone());
                self.call(agent, node, event)?;
                let route = self.route(node, robot)?;
                // It may have learned something.
                *robot = node.borrow().robot()?.clone();
                robot
                    .set_route(route)
                    .map_err(|error| PyValueError::new_err(format!("`routes`: {error}")))?;
                self.transmit(agent, node, robot, radio)
            },
        );
        for note in outbox.notes {
            radio.note(note);
        }
        for (delay, Timer(timer)) in outbox.timers {
            radio.wake_after(delay, timer);
        }
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        message.bytes
    }

    fn failure(&self, memory: &Memory) -> Option<String> {
        memory.agent.failure.clone()
    }
}

/// The places, the times and the team of a task.
pub fn details(py: Python<'_>, task: &Task, team: &Team) -> PyResult<Py<PyAny>> {
    let seconds = |time: Nanos| time as f64 / SECOND as f64;
    let details = PyDict::new(py);
    let point = |place: Place| (place.x, place.y, place.z);
    details.set_item(intern!(py, "position"), point(task.place))?;
    if let Some(destination) = task.destination {
        details.set_item(intern!(py, "destination"), point(destination))?;
    }
    details.set_item(intern!(py, "earliest"), seconds(task.earliest))?;
    details.set_item(intern!(py, "latest"), task.latest.map(seconds))?;
    details.set_item(intern!(py, "duration"), seconds(task.duration))?;
    details.set_item(intern!(py, "robots"), team.size())?;
    let types = PyDict::new(py);
    for role in &team.roles {
        if let Some(kind) = &role.kind {
            types.set_item(&**kind, role.robots)?;
        }
    }
    details.set_item(intern!(py, "types"), task_details(py)?.call1((types,))?)?;
    task_details(py)?.call1((details,)).map(Bound::unbind)
}

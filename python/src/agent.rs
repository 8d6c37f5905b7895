//! What strategies and protocols for jobs in Python have in common: each agent holds a `Node` of
//! its own, whose methods are called for its inputs.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use huddle_sim::agent::{Description, Effects, Input, Timer};
use huddle_sim::model::{ContainerId, Local, NodeNames, Request};
use huddle_sim::plan::{Nanos, SECOND};
use pyo3::exceptions::{PyKeyboardInterrupt, PyValueError};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::{PyDict, PyString};
use serde::de::Error as _;
use serde::ser::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::node::{Effect, Node};
use crate::value::{copied, describe, is_flat_dict, pickled, size, unpickled};

/// The longest text of a message in a story.
const MAX_SUMMARY: usize = 80;

/// The size of the header of a message, as under `coalition`, `classic` and `cbba`.
const HEADER_BYTES: usize = 16;

/// What the classes of one call hand back to the program that has made it.
#[derive(Clone, Default)]
pub struct Session {
    returned: Arc<Mutex<Returned>>,
    is_interrupted: Arc<AtomicBool>,
}

#[derive(Default)]
struct Returned {
    /// The first exception.
    raised: Option<PyErr>,
    /// By position, the latest object of each node.
    nodes: BTreeMap<u32, Py<PyAny>>,
}

thread_local! {
    /// That of the call which reads a scenario on this thread. Classes in files are loaded meanwhile.
    static READING: RefCell<Session> = RefCell::default();
}

impl Session {
    /// The one for which classes are being loaded on this thread.
    pub fn current() -> Self {
        READING.with_borrow(Clone::clone)
    }

    /// Makes it the current one during some work.
    pub fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = READING.replace(self.clone());
        let result = work();
        READING.set(before);
        result
    }

    /// Another thread of the run may have panicked while it held the lock; what is there is still good.
    fn returned(&self) -> MutexGuard<'_, Returned> {
        self.returned.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets [`check_interrupt`](Self::check_interrupt) fail from now on, on all threads.
    pub fn interrupt(&self) {
        self.is_interrupted.store(true, Ordering::Relaxed);
    }

    /// Raises `KeyboardInterrupt` if the call has been interrupted.
    pub fn check_interrupt(&self) -> PyResult<()> {
        if self.is_interrupted.load(Ordering::Relaxed) {
            return Err(PyKeyboardInterrupt::new_err(()));
        }
        Ok(())
    }

    /// An exception as text. The first one is kept.
    pub fn failure_of(&self, py: Python<'_>, error: PyErr) -> String {
        let traceback = error.traceback(py).and_then(|it| it.format().ok());
        let text = format!("{}{error}", traceback.unwrap_or_default());
        self.returned().raised.get_or_insert(error);
        text
    }

    pub fn take_exception(&self) -> Option<PyErr> {
        self.returned().raised.take()
    }

    pub fn take_nodes(&self) -> BTreeMap<u32, Py<PyAny>> {
        std::mem::take(&mut self.returned().nodes)
    }

    fn keep(&self, node: ContainerId, object: &Bound<'_, PyAny>) {
        let earlier = self
            .returned()
            .nodes
            .insert(node.0, object.clone().unbind());
        // To drop an object may run Python, so the lock must be free.
        drop(earlier);
    }
}

/// A class in Python, ready for a run.
pub struct Class {
    /// The object that every node gets a copy of, or a dict with that of each, or why there is none.
    prototype: PyResult<Py<PyAny>>,
    pub nodes: Names,
    pub requests: Names,
    session: Session,
    /// Whether any node has looked at the time.
    has_read_clock: AtomicBool,
}

/// The names of nodes as Python knows them.
pub struct Names {
    /// By position.
    pub all: Vec<Py<PyString>>,
    positions: Py<PyDict>,
}

/// The state of a node.
#[derive(Clone, Serialize, Deserialize)]
pub struct Agent {
    pub local: Arc<Local>,
    object: Object,
    pub has_started: bool,
    /// What the node has sent itself, by timer.
    delayed: BTreeMap<u32, Message>,
    pub failure: Option<String>,
}

impl Agent {
    /// Keeps a message of the node to itself, and returns the timer that delivers it.
    pub fn delay(&mut self, message: Message) -> Timer {
        let number = (0..)
            .find(|free| !self.delayed.contains_key(free))
            .expect("there are enough");
        self.delayed.insert(number, message);
        Timer(number)
    }
}

/// A `Node`. Copies are made when one of them changes.
#[derive(Clone)]
struct Object(Option<Arc<Py<PyAny>>>);

/// What nodes send each other. Nobody changes the object in it while it is shared.
#[derive(Clone)]
pub struct Message {
    pub content: Arc<Py<PyAny>>,
    pub bytes: u32,
    /// Whether it is a dict in which nothing else can change, so that a shallow copy will do.
    is_flat: bool,
}

impl Names {
    pub fn new(py: Python<'_>, names: impl Iterator<Item: AsRef<str>>) -> Self {
        let mut all = Vec::new();
        let positions = PyDict::new(py);
        for (position, name) in names.enumerate() {
            let name = PyString::intern(py, name.as_ref());
            positions
                .set_item(&name, position)
                .expect("a text can be a key");
            all.push(name.unbind());
        }
        Self {
            all,
            positions: positions.unbind(),
        }
    }

    /// The position of a name.
    pub fn find(&self, name: &Bound<'_, PyAny>) -> PyResult<Option<u32>> {
        self.positions
            .bind(name.py())
            .get_item(name)?
            .map(|position| position.extract())
            .transpose()
    }
}

/// The object itself, or the first of a dict by node.
pub fn representative<'py>(prototype: &Bound<'py, PyAny>) -> Bound<'py, PyAny> {
    let first = prototype
        .cast::<PyDict>()
        .ok()
        .and_then(|it| it.values().iter().next());
    first.unwrap_or_else(|| prototype.clone())
}

impl Class {
    /// `prototype` is the object that every node gets a copy of.
    pub fn new(
        py: Python<'_>,
        prototype: PyResult<Py<PyAny>>,
        nodes: &NodeNames,
        request: &Request,
        session: Session,
    ) -> Self {
        Self {
            prototype,
            nodes: Names::new(py, nodes.iter()),
            requests: Names::new(py, request.ids().map(|wanted| request.name(wanted))),
            session,
            has_read_clock: AtomicBool::new(false),
        }
    }

    /// Whether an attribute of the class, such as `restarts`, is true.
    pub fn flag(&self, name: &str) -> bool {
        let flag = |py: Python<'_>| {
            representative(&self.prototype(py)?)
                .getattr(name)?
                .is_truthy()
        };
        Python::attach(flag).unwrap_or(false)
    }

    /// An agent with a copy of the prototype.
    pub fn agent(&self, local: &Local) -> Agent {
        let (object, failure) = Python::attach(|py| match self.object(py, local.id) {
            Ok(object) => (object, None),
            Err(error) => (Object(None), Some(self.session.failure_of(py, error))),
        });
        Agent {
            local: Arc::new(local.clone()),
            object,
            has_started: false,
            delayed: BTreeMap::new(),
            failure,
        }
    }

    fn object(&self, py: Python<'_>, node: ContainerId) -> PyResult<Object> {
        let mut prototype = self.prototype(py)?;
        if let Ok(by_node) = prototype.cast::<PyDict>() {
            let name = &self.nodes.all[node.index()];
            let missing =
                || PyValueError::new_err(format!("`strategy` has no object for `{name}`"));
            prototype = by_node.get_item(name)?.ok_or_else(missing)?;
        }
        let copy = Node::duplicate(&prototype)?;
        // It may come from an earlier run.
        copy.cast::<Node>()?.borrow_mut().site = None;
        self.session.keep(node, &copy);
        Ok(Object(Some(Arc::new(copy.unbind()))))
    }

    fn prototype<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let prototype = self
            .prototype
            .as_ref()
            .map_err(|error| error.clone_ref(py))?;
        Ok(prototype.bind(py).clone())
    }

    /// One step: `act` calls methods of the object, and then the messages and timers that these
    /// have asked for take effect. An exception becomes the failure of the agent.
    pub fn step<E: Effects<Message>>(
        &self,
        agent: &mut Agent,
        now: Nanos,
        effects: &mut E,
        act: impl FnOnce(&mut Agent, &Bound<'_, Node>, &mut E) -> PyResult<()>,
    ) {
        if agent.failure.is_some() {
            return;
        }
        Python::attach(|py| {
            let result = self.own_node(py, agent, now).and_then(|node| {
                act(agent, &node, effects)?;
                self.apply(agent, &node, effects)
            });
            if let Err(error) = result {
                agent.failure = Some(self.session.failure_of(py, error));
            }
        });
    }

    /// The object of an agent, which no other state of a check shares.
    fn own_node<'py>(
        &self,
        py: Python<'py>,
        agent: &mut Agent,
        now: Nanos,
    ) -> PyResult<Bound<'py, Node>> {
        let shared = agent
            .object
            .0
            .as_mut()
            .expect("an agent without an object has failed");
        if Arc::get_mut(shared).is_none() {
            *shared = Arc::new(Node::duplicate(shared.bind(py))?.unbind());
            self.session.keep(agent.local.id, shared.bind(py));
        }
        let node = shared.bind(py).cast::<Node>()?.clone();
        node.borrow_mut().now = now as f64 / SECOND as f64;
        Ok(node)
    }

    /// Calls the method for a message, a timer, or news of a neighbour.
    pub fn deliver(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, Node>,
        input: Input<Message>,
    ) -> PyResult<()> {
        let py = node.py();
        let local = &agent.local;
        let name_of = |neighbour: usize| &self.nodes.all[local.links[neighbour].neighbour.index()];
        let receive = |sender: &Py<PyString>, message: Message| {
            let content = message.into_own(py)?;
            node.call_method1(intern!(py, "receive"), (sender, content))
        };
        match input {
            Input::Message { neighbour, message } => {
                receive(name_of(neighbour), message)?;
            }
            Input::Timer(Timer(number)) => {
                if let Some(message) = agent.delayed.remove(&number) {
                    receive(&self.nodes.all[local.id.index()], message)?;
                }
            }
            Input::NeighbourDown(neighbour) => {
                node.call_method1("neighbour_down", (name_of(neighbour),))?;
            }
            Input::NeighbourUp(neighbour) => {
                node.call_method1("neighbour_up", (name_of(neighbour),))?;
            }
            _ => {}
        }
        Ok(())
    }

    fn apply(
        &self,
        agent: &mut Agent,
        node: &Bound<'_, Node>,
        effects: &mut impl Effects<Message>,
    ) -> PyResult<()> {
        let py = node.py();
        if node.borrow().has_read_clock {
            self.has_read_clock.store(true, Ordering::Relaxed);
        }
        let asked = std::mem::take(&mut node.borrow_mut().effects);
        for effect in asked {
            match effect {
                Effect::Send(neighbour, content) => {
                    effects.send(neighbour, self.message(py, content)?);
                }
                Effect::Broadcast(content) => {
                    let message = self.message(py, content)?;
                    for neighbour in 0..agent.local.links.len() {
                        effects.send(neighbour, message.clone());
                    }
                }
                Effect::After(seconds, content) => {
                    let timer = agent.delay(self.message(py, content)?);
                    effects.wake_after((seconds * SECOND as f64).round() as Nanos, timer);
                }
                Effect::WhenClear(_) => unreachable!("a robot has given this to its radio"),
                Effect::Note(what) => effects.note(what),
                Effect::StartTask(job) => effects.start_task(job, 0),
                Effect::StopTask(job) => effects.stop_task(job, 0),
                Effect::Report(job, event) => effects.report(job, event),
            }
        }
        Ok(())
    }

    /// A message with its size on the wire, counted as for built-in strategies.
    pub fn message(&self, py: Python<'_>, content: Py<PyAny>) -> PyResult<Message> {
        let is_name = |text: &Bound<'_, PyAny>| {
            [&self.nodes, &self.requests]
                .iter()
                .any(|names| matches!(names.find(text), Ok(Some(_))))
        };
        let bytes = HEADER_BYTES + size(content.bind(py), &is_name)?;
        Ok(Message {
            is_flat: is_flat_dict(content.bind(py)),
            content: Arc::new(content),
            bytes: u32::try_from(bytes).unwrap_or(u32::MAX),
        })
    }

    /// Describes the state of an agent for the model checker. Returns `false` if that is not
    /// possible, or if the class reads the clock.
    pub fn describe(&self, agent: &Agent, state: &mut Description) -> bool {
        let Some(object) = &agent.object.0 else {
            return true;
        };
        state.word(u64::from(agent.has_started) << 1 | u64::from(agent.failure.is_some()));
        let described = Python::attach(|py| {
            describe(object.bind(py), state)?;
            for (number, message) in &agent.delayed {
                state.word(u64::from(*number));
                describe(message.content.bind(py), state)?;
            }
            PyResult::Ok(())
        });
        described.is_ok() && !self.has_read_clock.load(Ordering::Relaxed)
    }
}

impl Message {
    /// Its content, as an object that nobody else has.
    fn into_own(self, py: Python<'_>) -> PyResult<Bound<'_, PyAny>> {
        match Arc::try_unwrap(self.content) {
            // It was copied when it was sent, and no other receiver is left.
            Ok(content) => Ok(content.into_bound(py)),
            Err(shared) if self.is_flat => Ok(shared.bind(py).cast::<PyDict>()?.copy()?.into_any()),
            Err(shared) => copied(shared.bind(py)),
        }
    }

    /// Its `repr`, cut to a length for stories.
    pub fn summary(&self) -> String {
        let text = Python::attach(|py| self.content.bind(py).repr().map(|text| text.to_string()));
        let text = text.unwrap_or_default();
        match text.char_indices().nth(MAX_SUMMARY) {
            Some((end, _)) => format!("{}...", &text[..end]),
            None => text,
        }
    }
}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let bytes =
            Python::attach(|py| pickled(self.content.bind(py))).map_err(S::Error::custom)?;
        (self.bytes, serde_bytes::ByteBuf::from(bytes)).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (bytes, pickle): (u32, serde_bytes::ByteBuf) = Deserialize::deserialize(deserializer)?;
        let content = Python::attach(|py| unpickled(py, &pickle).map(Bound::unbind));
        Ok(Self {
            content: Arc::new(content.map_err(D::Error::custom)?),
            bytes,
            is_flat: false,
        })
    }
}

/// The class and the attributes. The node finds its place again when it acts.
impl Serialize for Object {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(object) = &self.0 else {
            return serde_bytes::serialize(&b""[..], serializer);
        };
        let bytes = Python::attach(|py| pickled(object.bind(py)));
        serde_bytes::serialize(&bytes.map_err(S::Error::custom)?, serializer)
    }
}

impl<'de> Deserialize<'de> for Object {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes: Vec<u8> = serde_bytes::deserialize(deserializer)?;
        if bytes.is_empty() {
            return Ok(Self(None));
        }
        let object = Python::attach(|py| unpickled(py, &bytes).map(Bound::unbind));
        Ok(Self(Some(Arc::new(object.map_err(D::Error::custom)?))))
    }
}

//! The one interface between a node and the world.
//!
//! ```text
//!                       Local: its name, attributes and links
//!                                     │
//! driver ── Input, time ──▶ Protocol::step ── Effects ──▶ driver
//! ```
//!
//! A protocol is chosen once per run, and holds the settings that all nodes share. Its agents, one
//! per node, are pure state machines: they have no clock, no random source, no channel and no log.
//! What an agent does depends only on those settings, on its [`Local`], and on the inputs that it
//! has had. So the same agents run in simulated time, as live actors and in the model checker.
//!
//! | work | what a protocol implements besides | a complete example |
//! |---|---|---|
//! | one request | [`Strategy`](crate::Strategy): the view of a node | `sim/examples/own_strategy.rs` |
//! | jobs | [`JobProtocol`](crate::JobProtocol) | `sim/examples/own_job_protocol.rs` |

use std::any::Any;
use std::sync::Arc;

use huddle_model::event::{AuctionStep, EventKind, Topic};
use huddle_model::time::Nanos;
use huddle_model::{Attributes, Local};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::job::{JobEvent, JobId, JobSpec};

/// The rules by which the nodes of a run act.
///
/// Register it in a `Registry` to use it by name in scenarios.
pub trait Protocol: Send + Sync + 'static {
    /// The state of one node.
    type Agent: Clone + Send + 'static;
    /// What nodes send each other.
    type Message: Serializable;

    /// The agent of a node before it starts. `incarnation` counts its restarts without memory; few
    /// protocols need it.
    fn agent(&self, local: &Local, incarnation: u16) -> Self::Agent;

    /// One step. This is the only way in which an agent changes.
    fn step<E: Effects<Self::Message>>(
        &self,
        agent: &mut Self::Agent,
        input: Input<Self::Message>,
        now: Nanos,
        effects: &mut E,
    ) where
        Self: Sized;

    /// Size of a message on the wire, in bytes.
    fn wire_bytes(&self, message: &Self::Message) -> u32;

    /// The kind and the subject of a message, for counts and profiles of traffic.
    fn topic(&self, message: &Self::Message) -> Topic {
        let _ = message;
        Topic::default()
    }

    /// The part that a message plays in the auction of the job that is its [topic](Self::topic).
    /// The page of a run replays a few auctions from these.
    fn auction_step(&self, message: &Self::Message) -> Option<AuctionStep> {
        let _ = message;
        None
    }

    /// A message in a few words, for people.
    fn summarise(&self, message: &Self::Message) -> String {
        let _ = message;
        String::new()
    }

    /// What the user should know about how this protocol reads the scenario, one sentence each.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// Whether agents can fail, as those of a protocol in another language do. The virtual runtime
    /// then handles events one by one, and remembers them for a schedule.
    fn can_fail(&self) -> bool {
        false
    }

    /// Why an agent cannot go on. This ends its run with an error, and is a counterexample for a
    /// check.
    fn failure(&self, agent: &Self::Agent) -> Option<String> {
        let _ = agent;
        None
    }
}

/// Something that happens to a node. A protocol ignores the inputs that it has no use for.
///
/// Neighbours are given by their position in [`Local::links`].
#[derive(Clone, Debug)]
pub enum Input<M> {
    /// The node starts by itself, or again after a crash. It may also follow
    /// [`Resumed`](Self::Resumed), in case the node paused before it had started.
    Start,
    /// A message arrives. An agent that has not started yet starts first.
    Message {
        /// The sender.
        neighbour: usize,
        /// What the sender passed to [`Effects::send`].
        message: M,
    },
    /// A timer that the agent set expires.
    Timer(Timer),
    /// The failure detector of the reliable transport has given up a neighbour. Until it is up
    /// again, messages to it are dropped. Only strategies that are not
    /// [restarted](crate::Inspect::restarts_after_faults) get this.
    NeighbourDown(usize),
    /// A neighbour that was given up answers again. It may have lost its memory; if it did so
    /// unnoticed, it goes down and up in the same moment.
    NeighbourUp(usize),
    /// A client submits a job here. One that is [running](JobSpec::running) from the start is
    /// submitted before [`Start`](Self::Start): where it runs, at the neighbours of that node, and
    /// at its entry.
    Submit(Arc<JobSpec>),
    /// The client that submitted a job here no longer needs it.
    Withdraw(JobId),
    /// A task that this node [started](Effects::start_task) has run to completion. This comes
    /// before anything else that happens to the node at that moment.
    TaskEnded {
        /// The job that it belongs to.
        job: JobId,
        /// Its position among the tasks of the job.
        task: u16,
    },
    /// The node has these attributes from now on.
    AttributesChanged(Attributes),
    /// The request or the bids on it have changed: the problem with this number applies from now
    /// on. [`Resilient`](crate::Resilient) handles this for the strategy inside it.
    ProblemChanged(u32),
    /// The node continues after a pause, with its memory. Its tasks have stopped, and messages sent
    /// to it during the pause are lost.
    Resumed,
    /// The node is about to stop and can say goodbye to its neighbours.
    Leaving,
    /// What the node perceives of a world that reacts to [actions](Effects::act). It comes before
    /// anything else that happens to the node at that moment.
    Percept(Signal),
}

impl<M> Input<M> {
    /// The same input, with another type of message.
    pub fn map<N>(self, convert: impl FnOnce(M) -> N) -> Input<N> {
        match self {
            Self::Start => Input::Start,
            Self::Message { neighbour, message } => Input::Message {
                neighbour,
                message: convert(message),
            },
            Self::Timer(timer) => Input::Timer(timer),
            Self::NeighbourDown(neighbour) => Input::NeighbourDown(neighbour),
            Self::NeighbourUp(neighbour) => Input::NeighbourUp(neighbour),
            Self::Submit(job) => Input::Submit(job),
            Self::Withdraw(job) => Input::Withdraw(job),
            Self::TaskEnded { job, task } => Input::TaskEnded { job, task },
            Self::AttributesChanged(attributes) => Input::AttributesChanged(attributes),
            Self::ProblemChanged(problem) => Input::ProblemChanged(problem),
            Self::Resumed => Input::Resumed,
            Self::Leaving => Input::Leaving,
            Self::Percept(percept) => Input::Percept(percept),
        }
    }
}

/// A percept or an action. Only a world and the protocols for it know its type.
#[derive(Clone, Debug)]
pub struct Signal(Arc<dyn Any + Send + Sync>);

impl Signal {
    /// Erases the type of a value.
    pub fn new(value: impl Any + Send + Sync) -> Self {
        Self(Arc::new(value))
    }

    /// The value, if it has this type.
    pub fn get<T: Any>(&self) -> Option<&T> {
        self.0.downcast_ref()
    }
}

/// Identifies a timer of an agent; the protocol gives it its meaning.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Timer(pub u32);

impl Timer {
    /// The timer for what a node does periodically and for ever. Like messages of the kind
    /// `Heartbeat`, it keeps no run going.
    pub const HEARTBEAT: Self = Self(u32::MAX - 1);
}

/// All that an agent can do to the world. Drivers implement it; [`Outbox`] collects effects for
/// those that apply them after the step.
pub trait Effects<M> {
    /// Sends a message to a neighbour, given by its position in [`Local::links`].
    fn send(&mut self, neighbour: usize, message: M);

    /// Sends a message to all these neighbours, which are those within range. In a run with a world,
    /// that is one transmission.
    fn broadcast(&mut self, neighbours: &[usize], message: M)
    where
        M: Clone,
    {
        for neighbour in neighbours {
            self.send(*neighbour, message.clone());
        }
    }

    /// Sets a timer, which comes back as [`Input::Timer`]. Timers cannot be cancelled.
    fn wake_after(&mut self, delay: Nanos, timer: Timer);

    /// Runs a task from its beginning. Only the driver knows how long it takes: it answers with
    /// [`Input::TaskEnded`], unless the task or the node stops first. All tasks of a job take
    /// equally long, so a node that starts them together need only run the first.
    fn start_task(&mut self, job: JobId, task: u16);

    /// Stops a task, if it runs here. Its progress is lost.
    fn stop_task(&mut self, job: JobId, task: u16);

    /// Reports an event for the recording. It has no effect on the run.
    fn note(&mut self, what: EventKind);

    /// Reports what became of a job, to the recording and to the client that submitted it here.
    fn report(&mut self, job: JobId, event: JobEvent);

    /// Acts on the world, which answers with [`Input::Percept`]. In a run without one, nothing
    /// happens.
    fn act(&mut self, action: Signal) {
        let _ = action;
    }

    /// When everything sent to a neighbour so far has left, if bandwidth is limited. A link that is
    /// free gives a time in the past.
    fn busy_until(&self, neighbour: usize) -> Nanos {
        let _ = neighbour;
        0
    }

    /// Whether a transport around this agent retransmits the messages that its links lose.
    fn is_reliable(&self) -> bool {
        false
    }

    /// Whether the [notes](Self::note) of this node are recorded. Otherwise they need not be made.
    fn is_recorded(&self) -> bool {
        true
    }
}

/// A step is compiled again for every type of effects. Type erasure gives it this one.
impl<M> Effects<M> for &mut dyn Effects<M> {
    fn send(&mut self, neighbour: usize, message: M) {
        (**self).send(neighbour, message);
    }

    fn broadcast(&mut self, neighbours: &[usize], message: M)
    where
        M: Clone,
    {
        (**self).broadcast(neighbours, message);
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        (**self).wake_after(delay, timer);
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        (**self).start_task(job, task);
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        (**self).stop_task(job, task);
    }

    fn note(&mut self, what: EventKind) {
        (**self).note(what);
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        (**self).report(job, event);
    }

    fn act(&mut self, action: Signal) {
        (**self).act(action);
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        (**self).busy_until(neighbour)
    }

    fn is_reliable(&self) -> bool {
        (**self).is_reliable()
    }

    fn is_recorded(&self) -> bool {
        (**self).is_recorded()
    }
}

/// The effects of a step, as lists in the order in which they were made.
#[derive(Clone, Debug)]
pub struct Outbox<M> {
    /// Messages, each with the position of the neighbour that it goes to.
    pub sent: Vec<(usize, M)>,
    /// Timers, each with its delay.
    pub timers: Vec<(Nanos, Timer)>,
    /// Tasks to start or stop, each with its job and its position in that.
    pub tasks: Vec<(TaskCommand, JobId, u16)>,
    /// Events for the recording.
    pub notes: Vec<EventKind>,
    /// What became of which job.
    pub reports: Vec<(JobId, JobEvent)>,
}

/// What an agent wants done with a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskCommand {
    /// See [`Effects::start_task`].
    Start,
    /// See [`Effects::stop_task`].
    Stop,
}

impl<M> Outbox<M> {
    /// The same effects, with another type of message. `convert` also gets the receiver.
    pub fn map<N>(self, mut convert: impl FnMut(usize, M) -> N) -> Outbox<N> {
        Outbox {
            sent: self
                .sent
                .into_iter()
                .map(|(neighbour, message)| (neighbour, convert(neighbour, message)))
                .collect(),
            timers: self.timers,
            tasks: self.tasks,
            notes: self.notes,
            reports: self.reports,
        }
    }
}

impl<M> Default for Outbox<M> {
    fn default() -> Self {
        Self {
            sent: Vec::new(),
            timers: Vec::new(),
            tasks: Vec::new(),
            notes: Vec::new(),
            reports: Vec::new(),
        }
    }
}

impl<M> Effects<M> for Outbox<M> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.sent.push((neighbour, message));
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.timers.push((delay, timer));
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        self.tasks.push((TaskCommand::Start, job, task));
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        self.tasks.push((TaskCommand::Stop, job, task));
    }

    fn note(&mut self, what: EventKind) {
        self.notes.push(what);
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        self.reports.push((job, event));
    }
}

/// What can go over a real network, or between the processes that simulate a run together. Derive
/// `Clone` and serde's `Serialize` and `Deserialize` for it.
pub trait Serializable: Clone + Send + Serialize + DeserializeOwned + 'static {}

impl<T: Clone + Send + Serialize + DeserializeOwned + 'static> Serializable for T {}

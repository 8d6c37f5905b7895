//! What a strategy for missions implements.

use huddle_model::event::EventKind;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use huddle_protocol::Serializable;

use crate::Onboard;

/// How the robots of a mission share their tasks. `missions::register` gives it a name.
///
/// `sim/examples/own_mission_strategy.rs` is a complete one.
pub trait MissionStrategy: Send + Sync + 'static {
    /// What a robot remembers, besides what is [`Onboard`]. A crash erases both.
    type Memory: Clone + Send + 'static;
    /// What robots send each other.
    type Message: Serializable;

    /// The memory of a robot that is switched on.
    fn memory(&self, robot: &Onboard) -> Self::Memory;

    /// One step. The robot drives the route that it has afterwards.
    fn step(
        &self,
        memory: &mut Self::Memory,
        robot: &mut Onboard,
        event: MissionEvent<Self::Message>,
        radio: &mut Radio<Self::Message>,
    );

    /// The size of a message in bytes.
    fn wire_bytes(&self, message: &Self::Message) -> u32;

    /// Why a robot cannot go on. This ends the run with an error.
    fn failure(&self, memory: &Self::Memory) -> Option<String> {
        let _ = memory;
        None
    }
}

/// Something that happens to a robot. [`Onboard`] already knows all that happens at that moment.
#[derive(Clone, Debug)]
pub enum MissionEvent<M> {
    /// The robot is switched on: at first, and after a crash or a pause.
    Start,
    /// A message arrives.
    Message {
        /// The sender.
        from: ContainerId,
        /// What it sent.
        message: M,
    },
    /// A [timer](Radio::wake_after) expires.
    Timer(u32),
    /// A task is announced or comes into view. One that another robot was working on is open again
    /// if that robot is seen to fail, or is not known to have finished in time. At a task for
    /// a team, this also comes whenever the robots that [wait](Onboard::waiting) there change.
    TaskSeen(RequestId),
    /// The robot has done a task, or sees that it is done, expired, or taken by another robot. It
    /// is no longer on the route.
    TaskDone(RequestId),
    /// Another node comes into range, or starts there.
    NeighbourUp(ContainerId),
    /// A neighbour leaves the range, or stops.
    NeighbourDown(ContainerId),
}

/// The messages and timers of one step.
#[derive(Debug)]
pub struct Radio<M> {
    /// Each message with its receiver; `None` stands for all neighbours.
    pub(crate) sent: Vec<(Option<ContainerId>, M)>,
    pub(crate) timers: Vec<(Nanos, u32)>,
    /// The timers that expire when the robot is clear to send.
    pub(crate) when_clear: Vec<u32>,
    /// For how long the robot holds a message back from now on. That counts as a delay of the radio.
    pub(crate) jitter: Option<Nanos>,
    pub(crate) notes: Vec<EventKind>,
}

impl<M> Radio<M> {
    /// Notes something for the recording, such as a [number](EventKind::Recorded). Nothing is sent.
    pub fn note(&mut self, what: EventKind) {
        self.notes.push(what);
    }

    /// Sends a message to a neighbour. To any other node, nothing is sent.
    pub fn send(&mut self, to: ContainerId, message: M) {
        self.sent.push((Some(to), message));
    }

    /// Sends a message to all neighbours, in one transmission.
    pub fn broadcast(&mut self, message: M) {
        self.sent.push((None, message));
    }

    /// Sets a timer with a number below 2³¹. Timers cannot be cancelled.
    pub fn wake_after(&mut self, delay: Nanos, timer: u32) {
        self.timers.push((delay, timer));
    }

    /// Sets a timer that expires when the robot is clear to send: all its messages have left, and it
    /// has won the shared channel if there is one. A message that it writes then leaves at once, so
    /// it does not grow stale in a queue. If the radio is clear already, no time passes; a robot that
    /// keeps asking then ends the run with an error.
    pub fn wake_when_clear(&mut self, timer: u32) {
        self.when_clear.push(timer);
    }
}

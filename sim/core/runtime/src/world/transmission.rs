//! What the engine and a world tell each other about the radio.

use std::any::Any;

use huddle_problem::event::Topic;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;

/// A message to one neighbour or to all of them, which a node hands to its radio.
#[derive(Clone, Copy, Debug)]
pub struct Transmission {
    /// Its number in the run, which its events have.
    pub number: u32,
    /// The node.
    pub sender: ContainerId,
    /// When the node handed it over.
    pub queued_at: Nanos,
    /// The size of the message.
    pub bytes: u32,
    /// The kind and the subject of the message.
    pub topic: Topic,
}

/// When a transmission leaves the queue of one link.
#[derive(Clone, Copy, Debug)]
pub struct Departure {
    /// When its first byte is due to leave.
    pub begins: Nanos,
    /// When its last byte is.
    pub ends: Nanos,
    /// Whether its sender goes down before that.
    pub is_stranded: bool,
}

/// A transmission on a shared channel.
pub struct Frame {
    /// Who sends how much.
    pub transmission: Transmission,
    /// Its only receiver; `None` for all that are in range when it goes on the air.
    pub to: Option<ContainerId>,
    /// The length of the causal chain that ends with it.
    pub(crate) hops: u32,
    /// Only the engine knows its type.
    pub(crate) message: Box<dyn Any + Send>,
}

/// What has become of a frame at one of its receivers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reception {
    /// It goes on over the link, which can still lose it.
    Intact,
    /// Another frame has destroyed it.
    Collided,
    /// The link was cut, or one of its ends went down.
    Missed,
}

/// Something that happens on a shared channel.
pub enum AirEvent {
    /// A frame goes on the air.
    Began {
        /// That of the frame.
        transmission: Transmission,
        /// The nodes in range that it is meant for.
        receivers: Vec<ContainerId>,
    },
    /// A frame ends.
    Ended {
        /// The frame.
        frame: Frame,
        /// When it went on the air.
        began: Nanos,
        /// One for each of its receivers.
        receptions: Vec<(ContainerId, Reception)>,
    },
}

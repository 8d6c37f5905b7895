//! The erased form of the contract for jobs.

use std::marker::PhantomData;
use std::sync::Arc;

use huddle_model::time::Nanos;

use super::{AnyAgent, AnyProtocol, AnyValue, Erased, Holds, Step};
use crate::JobProtocol;

/// A protocol for jobs of any type.
pub type AnyJobProtocol = AnyProtocol<dyn ForJobs>;

impl AnyJobProtocol {
    /// Erases the type of a protocol for jobs.
    pub fn new<P: JobProtocol>(protocol: P) -> Self {
        Self(Arc::new(Erased::<P, AnyAgent>(
            Arc::new(protocol),
            PhantomData,
        )))
    }
}

impl From<AnyJobProtocol> for AnyProtocol {
    fn from(protocol: AnyJobProtocol) -> Self {
        Self(protocol.0)
    }
}

/// The contract of an erased protocol for jobs.
pub trait ForJobs: Step<Agent = AnyAgent> + JobProtocol {}

impl<P: JobProtocol> ForJobs for Erased<P, AnyAgent> {}

impl<P: JobProtocol> JobProtocol for Erased<P, AnyAgent> {
    fn has_own_transport(&self) -> bool {
        self.0.has_own_transport()
    }

    fn hands_over_safely(&self) -> bool {
        self.0.hands_over_safely()
    }

    fn lease(&self) -> Nanos {
        self.0.lease()
    }

    fn digest(&self, agent: &AnyAgent) -> Option<u64> {
        self.0.digest(agent.held())
    }

    fn counters(&self, agent: &AnyAgent) -> u64 {
        self.0.counters(agent.held())
    }

    fn message_digest(&self, message: &AnyValue) -> u64 {
        self.0.message_digest(message.get())
    }

    fn normalise(&self, agent: &mut AnyAgent) {
        self.0.normalise(agent.held_mut());
    }

    fn is_routine(&self, receiver: &AnyAgent, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_routine(receiver.held(), neighbour, message.get())
    }

    fn is_void(&self, receiver: &AnyAgent, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_void(receiver.held(), neighbour, message.get())
    }
}

impl JobProtocol for AnyJobProtocol {
    fn has_own_transport(&self) -> bool {
        self.0.has_own_transport()
    }

    fn hands_over_safely(&self) -> bool {
        self.0.hands_over_safely()
    }

    fn lease(&self) -> Nanos {
        self.0.lease()
    }

    fn digest(&self, agent: &AnyAgent) -> Option<u64> {
        self.0.digest(agent)
    }

    fn counters(&self, agent: &AnyAgent) -> u64 {
        self.0.counters(agent)
    }

    fn message_digest(&self, message: &AnyValue) -> u64 {
        self.0.message_digest(message)
    }

    fn normalise(&self, agent: &mut AnyAgent) {
        self.0.normalise(agent);
    }

    fn is_routine(&self, receiver: &AnyAgent, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_routine(receiver, neighbour, message)
    }

    fn is_void(&self, receiver: &AnyAgent, neighbour: usize, message: &AnyValue) -> bool {
        self.0.is_void(receiver, neighbour, message)
    }
}

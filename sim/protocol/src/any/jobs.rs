//! The erased form of the contract for jobs.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use huddle_model::time::Nanos;

use super::{AnyProtocol, AnyValue, Erased, Holds, Step, WRONG_TYPE};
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

/// The contract of an erased protocol for jobs.
pub trait ForJobs: Step + JobProtocol<Agent = AnyAgent> {}

impl<P: JobProtocol> ForJobs for Erased<P, AnyAgent> {}

/// An agent of some protocol for jobs. It stays in one process, so it need not be serializable.
pub struct AnyAgent(Box<dyn State>);

trait State: Any + Send {
    fn duplicate(&self) -> AnyAgent;
}

impl<T: Clone + Send + 'static> State for T {
    fn duplicate(&self) -> AnyAgent {
        AnyAgent(Box::new(self.clone()))
    }
}

impl Clone for AnyAgent {
    fn clone(&self) -> Self {
        (*self.0).duplicate()
    }
}

impl<T: Clone + Send + 'static> Holds<T> for AnyAgent {
    fn hold(agent: T) -> Self {
        Self(Box::new(agent))
    }

    fn held(&self) -> &T {
        let agent: &dyn Any = &*self.0;
        agent.downcast_ref().expect(WRONG_TYPE)
    }

    fn held_mut(&mut self) -> &mut T {
        let agent: &mut dyn Any = &mut *self.0;
        agent.downcast_mut().expect(WRONG_TYPE)
    }
}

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

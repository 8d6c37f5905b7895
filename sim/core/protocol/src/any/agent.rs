//! The erased form of an agent.

use std::any::Any;

use super::{Holds, WRONG_TYPE};

/// An agent of some protocol. It stays in one process, so it need not be serializable.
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

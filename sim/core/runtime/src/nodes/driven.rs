//! What a driver needs from a protocol besides its steps.

use std::ops::Deref;

use huddle_problem::model::ContainerId;
use huddle_protocol::{AnyValue, Decision, Footprint, Inspect, Protocol};

/// A protocol, and what can be observed of it from outside.
pub struct Driven<'a, P: Protocol> {
    pub protocol: &'a P,
    /// The views of its nodes, if they have any.
    pub views: Option<&'a dyn Views<P::Agent, P::Message>>,
}

impl<'a, P: Protocol> Driven<'a, P> {
    /// A protocol whose nodes only tell what they do.
    pub fn without_views(protocol: &'a P) -> Self {
        Self {
            protocol,
            views: None,
        }
    }
}

impl<'a, S: Inspect> Driven<'a, S> {
    /// A strategy, whose views are observed.
    pub fn with_views(strategy: &'a S) -> Self {
        Self {
            protocol: strategy,
            views: Some(strategy),
        }
    }
}

impl<P: Protocol> Deref for Driven<'_, P> {
    type Target = P;

    #[inline]
    fn deref(&self) -> &P {
        self.protocol
    }
}

/// What drivers use of a strategy for requests: see [`huddle_protocol::Strategy`] and
/// [`huddle_protocol::Inspect`].
pub trait Views<A, M>: Sync {
    fn fingerprint_of(&self, agent: &A) -> u64;

    /// The present view of an agent.
    fn view_of(&self, agent: &A) -> Decision;

    /// A copy of what the view is decided from, for another thread.
    fn snapshot_of(&self, agent: &A) -> AnyValue;

    /// The view that follows from such a copy.
    fn view_from(&self, snapshot: &AnyValue) -> Decision;

    fn footprint_of(&self, agent: &A) -> Footprint;

    fn recurrence_of(&self, agents: &[&A], messages: &[(ContainerId, usize, &M)]) -> Option<u64>;
}

impl<S: Inspect> Views<S::Agent, S::Message> for S {
    #[inline]
    fn fingerprint_of(&self, agent: &S::Agent) -> u64 {
        self.fingerprint(agent)
    }

    fn view_of(&self, agent: &S::Agent) -> Decision {
        self.decide(&self.snapshot(agent))
    }

    fn snapshot_of(&self, agent: &S::Agent) -> AnyValue {
        AnyValue::new(self.snapshot(agent))
    }

    fn view_from(&self, snapshot: &AnyValue) -> Decision {
        self.decide(snapshot.get())
    }

    fn footprint_of(&self, agent: &S::Agent) -> Footprint {
        self.footprint(agent)
    }

    fn recurrence_of(
        &self,
        agents: &[&S::Agent],
        messages: &[(ContainerId, usize, &S::Message)],
    ) -> Option<u64> {
        self.recurrence(agents, messages)
    }
}

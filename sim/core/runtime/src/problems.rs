//! The versions of a problem that changes during a run, interned.
//!
//! A strategy is compiled for one request, and may intern the bids on it. So a change of the
//! request or of attributes needs another one. Inputs and packets name it by its number, where a
//! real network would carry the news itself. An agent only ever acts by the version that it was
//! told.

use huddle_problem::event::{EventKind, Topic};
use huddle_problem::model::Local;
use huddle_problem::plan::Nanos;
use huddle_problem::random::combine;
use huddle_protocol::{
    AnyStrategy, AnyValue, Decision, Effects, Footprint, Input, Inspect, JobEvent, JobId, Protocol,
    Strategy, Timer,
};
use serde::{Deserialize, Serialize};

/// One strategy for each of the [problems](huddle_problem::faults::FaultTimeline::problems) of a run.
///
/// It relies on a reliable transport around it, which makes a new agent for each problem, tells it
/// the problem before it starts, and passes on only messages about that problem.
pub struct Problems(pub Vec<AnyStrategy>);

/// An agent, a message or a snapshot, with the number of its problem.
#[derive(Clone, Serialize, Deserialize)]
pub struct Versioned {
    problem: u32,
    value: AnyValue,
}

/// An agent, and what it was made from.
#[derive(Clone, Serialize, Deserialize)]
pub struct Agent {
    local: Local,
    incarnation: u16,
    inner: Versioned,
}

impl Problems {
    fn of(&self, versioned: &Versioned) -> &AnyStrategy {
        &self.0[versioned.problem as usize]
    }
}

/// Marks the messages that an agent sends with its problem.
struct VersionedEffects<'a, E> {
    problem: u32,
    effects: &'a mut E,
}

impl<E: Effects<Versioned>> Effects<AnyValue> for VersionedEffects<'_, E> {
    fn send(&mut self, neighbour: usize, value: AnyValue) {
        let problem = self.problem;
        self.effects.send(neighbour, Versioned { problem, value });
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.effects.wake_after(delay, timer);
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        self.effects.busy_until(neighbour)
    }

    fn is_reliable(&self) -> bool {
        self.effects.is_reliable()
    }

    fn note(&mut self, what: EventKind) {
        self.effects.note(what);
    }

    // A request has no tasks and no jobs.
    fn start_task(&mut self, _job: JobId, _task: u16) {}

    fn stop_task(&mut self, _job: JobId, _task: u16) {}

    fn report(&mut self, _job: JobId, _event: JobEvent) {}
}

impl Protocol for Problems {
    type Agent = Agent;
    type Message = Versioned;

    fn agent(&self, local: &Local, incarnation: u16) -> Agent {
        let value = self.0[0].agent(local, incarnation);
        Agent {
            local: local.clone(),
            incarnation,
            inner: Versioned { problem: 0, value },
        }
    }

    fn step<E: Effects<Versioned>>(
        &self,
        agent: &mut Agent,
        input: Input<Versioned>,
        now: Nanos,
        effects: &mut E,
    ) {
        if let Input::ProblemChanged(problem) = input {
            let value = self.0[problem as usize].agent(&agent.local, agent.incarnation);
            agent.inner = Versioned { problem, value };
            return;
        }

        let problem = agent.inner.problem;
        let mut effects = VersionedEffects { problem, effects };
        let input = input.map(|message| message.value);
        self.of(&agent.inner)
            .step(&mut agent.inner.value, input, now, &mut effects);
    }

    fn wire_bytes(&self, message: &Versioned) -> u32 {
        self.of(message).wire_bytes(&message.value)
    }

    fn topic(&self, message: &Versioned) -> Topic {
        self.of(message).topic(&message.value)
    }

    fn warnings(&self) -> Vec<String> {
        self.0.last().map(Protocol::warnings).unwrap_or_default()
    }

    fn can_fail(&self) -> bool {
        self.0[0].can_fail()
    }

    fn failure(&self, Agent { inner, .. }: &Agent) -> Option<String> {
        self.of(inner).failure(&inner.value)
    }
}

impl Strategy for Problems {
    type Snapshot = Versioned;

    fn fingerprint(&self, Agent { inner, .. }: &Agent) -> u64 {
        // Equal states of different problems can give different views.
        let fingerprint = self.of(inner).fingerprint(&inner.value);
        match inner.problem {
            0 => fingerprint,
            problem => combine(fingerprint, problem.into()),
        }
    }

    fn snapshot(&self, Agent { inner, .. }: &Agent) -> Versioned {
        Versioned {
            problem: inner.problem,
            value: self.of(inner).snapshot(&inner.value),
        }
    }

    fn decide(&self, snapshot: &Versioned) -> Decision {
        self.of(snapshot).decide(&snapshot.value)
    }

    fn footprint(&self, Agent { inner, .. }: &Agent) -> Footprint {
        self.of(inner).footprint(&inner.value)
    }
}

impl Inspect for Problems {
    fn notes_assignments(&self) -> bool {
        self.0[0].notes_assignments()
    }

    fn restarts_after_faults(&self) -> bool {
        self.0[0].restarts_after_faults()
    }

    fn views_are_local(&self) -> bool {
        self.0[0].views_are_local()
    }
}

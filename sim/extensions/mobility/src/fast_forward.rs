//! Simulates an election only while something can happen in it.
//!
//! Nodes send heartbeats all the time. For 60 nodes and a day, those are hundreds of millions of
//! messages, and while nothing fails, none of them changes anything. So the simulator stops the
//! clocks of all nodes between faults, for a whole number of heartbeat intervals:
//!
//! ```text
//! simulated time   ─────────[ fault ]──────────────[ fault  fault ]─────────
//! time of nodes             [ fault ][ fault  fault ]
//! ```
//!
//! The nodes see one unbroken run, and learn nothing about the faults to come.

use crate::election::{Announcement, Election, Elector};
use huddle_agent::job::{JobEvent, JobId};
use huddle_agent::{Decision, Effects, Footprint, Input, Inspect, Protocol, Strategy, Timer};
use huddle_problem::event::{EventKind, Topic};
use huddle_problem::model::{ContainerId, Local};
use huddle_problem::plan::Nanos;

/// The spans of simulated time in which the clocks of nodes run.
pub struct Spans(Vec<Span>);

#[derive(Clone, Copy)]
struct Span {
    from: Nanos,
    to: Nanos,
    /// What the clocks show at `from`.
    clock: Nanos,
}

impl Spans {
    /// Clocks that never stop.
    pub fn always() -> Self {
        Self(vec![Span {
            from: 0,
            to: Nanos::MAX,
            clock: 0,
        }])
    }

    /// From `margin` before each of these ascending times to `margin` after it, widened to
    /// multiples of `interval`.
    pub fn around(times: &[Nanos], margin: Nanos, interval: Nanos) -> Self {
        let mut spans: Vec<Span> = Vec::new();
        for at in times {
            let from = at.saturating_sub(margin) / interval * interval;
            let to = at
                .saturating_add(margin)
                .div_ceil(interval)
                .saturating_mul(interval);
            match spans.last_mut() {
                Some(last) if from <= last.to => last.to = to,
                last => {
                    let clock = last.map_or(0, |last| last.clock_at(last.to));
                    spans.push(Span { from, to, clock });
                }
            }
        }
        Self(spans)
    }

    /// Whether the clocks never run.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// What the clocks show at a simulated time.
    fn clock_at(&self, at: Nanos) -> Nanos {
        let begun = self.0.partition_point(|span| span.from <= at);
        self.0[..begun].last().map_or(0, |span| span.clock_at(at))
    }

    /// The simulated time at which the clocks move on from a reading; `None` if they never do.
    fn time_of(&self, clock: Nanos) -> Option<Nanos> {
        let over = self
            .0
            .partition_point(|span| span.clock_at(span.to) <= clock);
        let span = self.0.get(over)?;
        Some(span.from + (clock - span.clock))
    }
}

impl Span {
    fn clock_at(&self, at: Nanos) -> Nanos {
        self.clock + (at.min(self.to) - self.from)
    }
}

/// An election whose nodes start with a memory, and whose clocks run only in some spans.
pub struct FastForward {
    pub election: Election,
    pub spans: Spans,
    /// By node, its own state at the end of an earlier run, if it took part.
    pub memory: Vec<Option<Elector>>,
}

impl Protocol for FastForward {
    type Agent = Elector;
    type Message = Announcement;

    fn agent(&self, local: &Local, incarnation: u16) -> Elector {
        match self.memory.get(local.id.index()) {
            Some(Some(elector)) if incarnation == 0 => elector.carried_over(),
            _ => self.election.agent(local, incarnation),
        }
    }

    fn step<E: Effects<Announcement>>(
        &self,
        elector: &mut Elector,
        input: Input<Announcement>,
        now: Nanos,
        effects: &mut E,
    ) {
        let clock = self.spans.clock_at(now);
        let mut effects = ClockEffects {
            effects,
            spans: &self.spans,
            now,
            clock,
        };
        self.election.step(elector, input, clock, &mut effects);
    }

    fn wire_bytes(&self, message: &Announcement) -> u32 {
        self.election.wire_bytes(message)
    }

    fn topic(&self, message: &Announcement) -> Topic {
        self.election.topic(message)
    }
}

impl Strategy for FastForward {
    type Snapshot = Option<ContainerId>;

    fn fingerprint(&self, elector: &Elector) -> u64 {
        self.election.fingerprint(elector)
    }

    fn snapshot(&self, elector: &Elector) -> Self::Snapshot {
        self.election.snapshot(elector)
    }

    fn decide(&self, snapshot: &Self::Snapshot) -> Decision {
        self.election.decide(snapshot)
    }

    fn footprint(&self, elector: &Elector) -> Footprint {
        self.election.footprint(elector)
    }
}

impl Inspect for FastForward {}

/// Effects whose times are those of the nodes' clocks.
struct ClockEffects<'a, E> {
    effects: &'a mut E,
    spans: &'a Spans,
    now: Nanos,
    clock: Nanos,
}

impl<M, E: Effects<M>> Effects<M> for ClockEffects<'_, E> {
    fn send(&mut self, neighbour: usize, message: M) {
        self.effects.send(neighbour, message);
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        if let Some(at) = self.spans.time_of(self.clock.saturating_add(delay)) {
            self.effects.wake_after(at - self.now, timer);
        }
    }

    fn start_task(&mut self, job: JobId, task: u16) {
        self.effects.start_task(job, task);
    }

    fn stop_task(&mut self, job: JobId, task: u16) {
        self.effects.stop_task(job, task);
    }

    fn note(&mut self, what: EventKind) {
        self.effects.note(what);
    }

    fn report(&mut self, job: JobId, event: JobEvent) {
        self.effects.report(job, event);
    }

    fn busy_until(&self, neighbour: usize) -> Nanos {
        let left = self.effects.busy_until(neighbour).saturating_sub(self.now);
        self.clock.saturating_add(left)
    }
}

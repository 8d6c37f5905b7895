//! Replays schedules: runs their steps in order, one per millisecond.

use std::io;

use huddle_agent::Insight;
use huddle_problem::event::{Event, EventKind, Observer, Topic};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{MILLISECOND, Nanos, Plan};
use rustc_hash::FxHashMap;

use super::{Replay, ScheduleError, Step, StepKind};
use crate::control::{Control, Progress};
use crate::durations::Durations;
use crate::ending::{Ended, Ending, Footprints};
use crate::explore::{
    Departure, Faults, InFlight, InFlightKind, Keys, LinkOrder, Local, Rules, position_at_target,
};
use crate::failure::AgentFailure;
use crate::faults::Judged;
use crate::tracker::{ChangedState, Tracker, ViewChange};
use crate::traffic::Traffic;

/// Runs a plan in the order of a schedule. After the last step the run is silent, oscillates (two rounds of the schedule begin in
/// equal states), or is unfinished.
///
/// # Errors
/// Errors of the observer, and `InvalidInput` if a step is not pending when its turn comes.
pub fn replay<S: Insight>(
    strategy: &S,
    plan: &Plan,
    schedule: &Replay,
    faults: Option<Faults<S::Message>>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> io::Result<Outcome> {
    let observer = observer.map(|observer| observer as &mut dyn Observer);
    let down = schedule.down_in_the_end();
    let container = &plan.instance.container;
    let judged = Judged::survivors(container, |node| !down.contains(&node), |_| true);
    let mut replay = Replayer::new(strategy, plan, Rules { pruned: false, faults }, judged, observer);
    for (position, step) in schedule.steps.iter().enumerate() {
        if control.is_cancelled() {
            return replay.finish(Ending::Cancelled);
        }
        replay.note_round(schedule, position);
        replay.take(*step, position)?;
        let (delivered, in_flight) = (replay.traffic.delivered, replay.traffic.in_flight());
        control.report(Progress { at: replay.now, delivered, in_flight });
    }
    replay.note_round(schedule, schedule.steps.len());
    let ending = replay.ending();
    replay.finish(ending)
}

struct Replayer<'a, S: Insight> {
    strategy: &'a S,
    plan: &'a Plan,
    container: &'a Container,
    locals: Vec<Local<S>>,
    tracker: Tracker,
    traffic: Traffic,
    /// Longest causal chain that has reached each node.
    hops: Vec<u32>,
    /// Bytes, hops and topic of each message in flight, by receiver, neighbour and number.
    on_the_way: FxHashMap<(ContainerId, u32, u32), (u32, u32, Topic)>,
    /// The key of the state at the beginning of each round.
    rounds: Vec<Option<u128>>,
    now: Nanos,
    observer: Option<&'a mut dyn Observer>,
}

impl<'a, S: Insight> Replayer<'a, S> {
    fn new(
        strategy: &'a S,
        plan: &'a Plan,
        rules: Rules<S::Message>,
        judged: Judged,
        observer: Option<&'a mut dyn Observer>,
    ) -> Self {
        let container = &plan.instance.container;
        let starts =
            Durations::new(plan.run.seed, &plan.network).starts(container, &plan.bidding.start, None);
        let starts_by_itself = |node: ContainerId| starts.iter().any(|(other, _)| *other == node);
        let locals = container
            .nodes()
            .map(|node| Local::new(strategy, container, node, starts_by_itself(node), rules));
        Self {
            strategy,
            plan,
            container,
            locals: locals.collect(),
            tracker: Tracker::new(&plan.instance, judged),
            traffic: Traffic::default(),
            hops: vec![0; container.len()],
            on_the_way: FxHashMap::default(),
            rounds: Vec::new(),
            now: 0,
            observer,
        }
    }

    fn take(&mut self, step: Step, position: usize) -> io::Result<()> {
        self.now = position as Nanos * MILLISECOND;
        let node = step.node;
        let Some(stepped) = self.locals[node.index()].step(self.strategy, step.kind, self.now) else {
            return Err(misfit(self.container, step, position));
        };
        match step.kind {
            StepKind::Delivery { neighbour, number } => self.deliver(node, neighbour, number)?,
            StepKind::Loss { neighbour, number } => self.lose(node, neighbour, number)?,
            StepKind::Crash => self.crash(node)?,
            StepKind::Restart => {
                let incarnation = stepped.local.incarnation;
                self.observe(node, EventKind::Restarted { incarnation })?;
            }
            _ => {}
        }
        for note in stepped.notes {
            self.observe(node, note)?;
        }
        for departure in stepped.sent {
            self.send(node, departure)?;
        }
        let local = &mut self.locals[node.index()];
        let before = self.strategy.fingerprint(&local.agent);
        // The messages sent above went to other nodes: a node is never its own neighbour.
        *local = stepped.local;
        let after = self.strategy.fingerprint(&local.agent);
        if let Some(reason) = self.strategy.failure(&local.agent) {
            return Err(AgentFailure::error(self.plan, (node, self.now), reason, None));
        }
        if before != after {
            self.tracker.enter(self.now, node, ViewChange::State(after));
            self.observe(node, EventKind::StateChanged { fingerprint: after })?;
        }
        if self.tracker.is_due(self.now, self.now + MILLISECOND) {
            let (strategy, locals) = (self.strategy, &self.locals);
            self.tracker
                .sample(self.now, self.traffic, &mut |states| Ok(decide(strategy, locals, states)))?;
            self.traffic.most_in_flight = self.traffic.in_flight();
        }
        Ok(())
    }

    fn deliver(&mut self, node: ContainerId, neighbour: u32, number: u32) -> io::Result<()> {
        let (bytes, hops, topic) = self.on_the_way.remove(&(node, neighbour, number)).unwrap_or_default();
        self.traffic.deliver(hops, &mut self.hops[node.index()]);
        let from = self.container.neighbours(node)[neighbour as usize];
        self.observe(node, EventKind::Delivered { from, bytes, hops, topic })
    }

    /// Loses a message in flight to a node.
    fn lose(&mut self, node: ContainerId, neighbour: u32, number: u32) -> io::Result<()> {
        let (bytes, ..) = self.on_the_way.remove(&(node, neighbour, number)).unwrap_or_default();
        self.traffic.lost += 1;
        let from = self.container.neighbours(node)[neighbour as usize];
        self.observe(from, EventKind::Lost { to: node, bytes })
    }

    /// Crashes a node, and loses the messages in flight to it.
    fn crash(&mut self, node: ContainerId) -> io::Result<()> {
        self.observe(node, EventKind::Stopped)?;
        let mut lost: Vec<_> = self.on_the_way.keys().filter(|(to, ..)| *to == node).copied().collect();
        lost.sort_unstable();
        lost.into_iter().try_for_each(|(node, neighbour, number)| self.lose(node, neighbour, number))
    }

    fn send(&mut self, node: ContainerId, departure: Departure<S::Message>) -> io::Result<()> {
        let Departure { neighbour, number, kind, message } = departure;
        let target = self.container.neighbours(node)[neighbour];
        let at_target = position_at_target(self.container, node, neighbour);
        if kind != InFlightKind::Message {
            let signal = InFlight { neighbour: at_target, number, kind, message };
            self.locals[target.index()].expect(self.strategy, signal);
            return Ok(());
        }
        let bytes = self.strategy.wire_bytes(&message);
        self.traffic.send(bytes);
        self.traffic.watch_in_flight();
        let (hops, topic) = (self.hops[node.index()] + 1, self.strategy.topic(&message));
        self.on_the_way.insert((target, at_target, number), (bytes, hops, topic));
        self.observe(node, EventKind::Sent { to: target, bytes })?;
        let receiver = &mut self.locals[target.index()];
        receiver.expect(self.strategy, InFlight { neighbour: at_target, number, kind, message });
        match receiver.inbox.is_empty() {
            // The receiver is down for good.
            true => self.lose(target, at_target, number),
            false => Ok(()),
        }
    }

    fn observe(&mut self, node: ContainerId, kind: EventKind) -> io::Result<()> {
        let at = self.now;
        self.observer.as_mut().map_or(Ok(()), |observer| observer.observe(&Event { at, node, kind }))
    }

    /// Records the key of the state where a round begins.
    fn note_round(&mut self, schedule: &Replay, position: usize) {
        if schedule.rounds.contains(&position) {
            let states: Option<Vec<_>> =
                self.locals.iter().map(|local| local.describe(self.strategy, LinkOrder::Any)).collect();
            let key = states.map(|states| {
                Keys::default().key(states.iter().map(|state| (state.plain(), state.readings())))
            });
            self.rounds.push(key);
        }
    }

    fn ending(&self) -> Ending {
        let recurs = |rounds: &[Option<u128>]| rounds[0].is_some() && rounds[0] == rounds[1];
        if self.locals.iter().all(Local::is_at_rest) {
            Ending::Silent
        } else if self.rounds.windows(2).any(recurs) {
            Ending::Oscillating
        } else {
            Ending::Limit
        }
    }

    fn finish(self, ending: Ending) -> io::Result<Outcome> {
        let (strategy, locals) = (self.strategy, &self.locals);
        let mut footprints = Footprints::default();
        locals.iter().for_each(|local| footprints.add(&strategy.footprint(&local.agent)));
        let (at, traffic) = (self.now, self.traffic);
        let ended = Ended { ending, at, traffic, footprints, cycle: None, notices: strategy.notices() };
        self.tracker.finish(ended, &mut |states| Ok(decide(strategy, locals, states)))
    }
}

/// The view that follows from the first of these states.
fn decide<S: Insight>(strategy: &S, locals: &[Local<S>], states: &[ChangedState]) -> huddle_agent::Decision {
    strategy.decide(&strategy.snapshot(&locals[states[0].node.index()].agent))
}

fn misfit(container: &Container, step: Step, position: usize) -> io::Error {
    let name = container.name(step.node);
    let message = match step.kind {
        StepKind::Start => format!("`{name}` does not start by itself, or has already started"),
        StepKind::Timer(timer) => format!("`{name}` has no pending timer {}", timer.0),
        StepKind::Delivery { neighbour, number } => {
            let from = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("no message {number} from `{from}` to `{name}` is in flight")
        }
        StepKind::Loss { neighbour, number } | StepKind::Unacknowledged { neighbour, number } => {
            let from = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("no message {number} from `{from}` to `{name}` is in flight that must be acknowledged")
        }
        StepKind::Timeout { neighbour, number } => {
            let to = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("`{name}` does not wait for `{to}` to acknowledge message {number}")
        }
        StepKind::Detection { neighbour, incarnation } => {
            let gone = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("incarnation {incarnation} of `{gone}` has not ended, or `{name}` has already noticed it")
        }
        StepKind::Suspicion { neighbour } => {
            let other = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("`{name}` already takes `{other}` for dead, or is down or has not started")
        }
        StepKind::Probe { neighbour } => {
            let other = container.name(container.neighbours(step.node)[neighbour as usize]);
            format!("`{other}` has not taken `{name}` for dead, or was already probed")
        }
        StepKind::Crash => format!("`{name}` is already down, or the schedule is not `resilient`"),
        StepKind::Restart => format!("`{name}` is not down"),
    };
    io::Error::new(io::ErrorKind::InvalidInput, ScheduleError::Step { step: position + 1, message })
}

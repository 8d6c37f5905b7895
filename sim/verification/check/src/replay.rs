//! Replays schedules: runs their steps in order, one per millisecond.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind, Observer, Topic};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{MILLISECOND, Nanos};
use huddle_protocol::{AnyStrategy, Protocol, Strategy};

use crate::{Faults, InFlight, Key, LinkOrder, Rules, Run, with_faults};
use huddle_runtime::AgentFailure;
use huddle_runtime::RuntimeError;
use huddle_runtime::Traffic;
use huddle_runtime::ending::{Ended, Ending, Footprints};
use huddle_runtime::schedule::{Replay, ScheduleError, Step, StepError, StepKind};
use huddle_runtime::tracker::{ChangedState, ViewChange, ViewTracker};
use huddle_runtime::{Control, Progress};

/// Runs a plan in the order of a schedule. After the last step the run is silent, oscillates (two
/// rounds of the schedule begin in equal states), or is unfinished.
///
/// # Errors
/// If the observer or an agent fails, or a step is not pending when its turn comes.
pub fn replay(
    strategy: AnyStrategy,
    run: &Arc<huddle_problem::run::Run>,
    schedule: &Replay,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    if !schedule.resilient {
        return replay_under(&strategy, run, schedule, None, observer, control);
    }
    let (strategy, faults) = with_faults(strategy, &run.plan.instance, schedule.faults());
    replay_under(&strategy, run, schedule, Some(faults), observer, control)
}

fn replay_under(
    strategy: &AnyStrategy,
    resolved: &Arc<huddle_problem::run::Run>,
    schedule: &Replay,
    faults: Option<Faults>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let plan = &resolved.plan;
    let rules = Rules {
        strategy,
        plan,
        order: LinkOrder::Any,
        faults,
    };
    let (judged, left) = schedule.judged(&plan.instance);
    let mut replay = Replayer {
        resolved: Arc::clone(resolved),
        run: Run::new(&rules),
        tracker: ViewTracker::new(&left, judged)
            .with_crashes()
            .of_strategy(strategy),
        traffic: Traffic::default(),
        hops: vec![0; rules.container().len()],
        in_flight: BTreeMap::new(),
        now: 0,
        observer: observer.map(|observer| observer as &mut dyn Observer),
    };
    // The key of the state at the beginning of each round.
    let mut rounds: Vec<Option<Key>> = Vec::new();
    for position in 0..=schedule.steps.len() {
        rounds.extend(
            schedule
                .rounds
                .contains(&position)
                .then(|| replay.run.key()),
        );
        let Some(step) = schedule.steps.get(position) else {
            break;
        };
        if control.is_cancelled() {
            return replay.finish(Ending::Cancelled);
        }
        replay.take(*step, position)?;
        let delivered = replay.traffic.delivered;
        let in_flight = replay.traffic.in_flight();
        control.report(Progress {
            at: replay.now,
            delivered,
            in_flight,
        });
    }
    let ending = if replay
        .run
        .locals
        .iter()
        .all(|local| local.is_quiescent(&rules))
    {
        Ending::Quiescent
    } else if rounds
        .windows(2)
        .any(|keys| keys[0].is_some() && keys[0] == keys[1])
    {
        Ending::Oscillating
    } else {
        Ending::Limit
    };
    replay.finish(ending)
}

/// A run, and everything that is recorded about it.
struct Replayer<'a> {
    resolved: Arc<huddle_problem::run::Run>,
    run: Run<'a>,
    tracker: ViewTracker,
    traffic: Traffic,
    /// Longest causal chain that has reached each node.
    hops: Vec<u32>,
    /// Sender, bytes, hops and topic of each message in flight, by its delivery.
    in_flight: BTreeMap<Step, (ContainerId, u32, u32, Topic)>,
    now: Nanos,
    observer: Option<&'a mut dyn Observer>,
}

impl Replayer<'_> {
    fn take(&mut self, step: Step, position: usize) -> Result<(), RuntimeError> {
        let &Rules { strategy, plan, .. } = self.run.agents.rules;
        let node = step.node;
        self.now = position as Nanos * MILLISECOND;
        let before = strategy.fingerprint(self.run.agent(node));
        // As in the check that found the schedule, no time passes for the nodes. It only does in
        // the record.
        let taken = self.run.take(step);
        let (sent, notes) =
            taken.ok_or_else(|| not_enabled(&plan.instance.container, step, position))?;
        match step.kind {
            StepKind::Delivery { .. } => self.deliver(step)?,
            StepKind::Loss { neighbour, number } => self.lose(Step {
                node,
                kind: StepKind::Delivery { neighbour, number },
            })?,
            StepKind::Crash => {
                self.observe(node, EventKind::Stopped)?;
                let lost: Vec<Step> = self
                    .in_flight
                    .keys()
                    .filter(|lost| lost.node == node)
                    .copied()
                    .collect();
                for delivery in lost {
                    self.lose(delivery)?;
                }
            }
            StepKind::Restart => {
                let incarnation = self.run.locals[node.index()].incarnation;
                self.observe(node, EventKind::Restarted { incarnation })?;
            }
            _ => {}
        }
        for note in notes {
            self.observe(node, note)?;
        }
        for message in sent.iter().filter(|sent| sent.is_message()) {
            self.send(node, message)?;
        }
        if let Some(reason) = strategy.failure(self.run.agent(node)) {
            return Err(AgentFailure::error(plan, (node, self.now), reason, None));
        }
        let fingerprint = strategy.fingerprint(self.run.agent(node));
        let change = match step.kind {
            StepKind::Crash => Some(ViewChange::Gone),
            StepKind::Restart => Some(ViewChange::Back(fingerprint)),
            _ => (fingerprint != before).then_some(ViewChange::State(fingerprint)),
        };
        if let Some(change) = change {
            self.tracker.enter(self.now, node, change);
        }
        if fingerprint != before {
            self.observe(node, EventKind::StateChanged { fingerprint })?;
        }
        let next = self.now + MILLISECOND;
        self.tracker
            .count_messages(self.now, next, self.traffic.sent);
        if self.tracker.is_due(self.now, next) {
            self.tracker.sample(self.now, self.traffic, &mut |states| {
                Ok(decide(&self.run, states))
            })?;
            self.traffic.peak_in_flight = self.traffic.in_flight();
        }
        Ok(())
    }

    fn send(&mut self, from: ContainerId, sent: &InFlight) -> Result<(), RuntimeError> {
        let rules = self.run.agents.rules;
        let to = sent.arrival.node;
        let bytes = rules.strategy.wire_bytes(&sent.message.value);
        let topic = rules.strategy.topic(&sent.message.value);
        let kind = topic.kind;
        self.traffic.send(kind, bytes);
        self.traffic.watch_in_flight();
        self.in_flight.insert(
            sent.arrival,
            (from, bytes, self.hops[from.index()] + 1, topic),
        );
        self.observe(
            from,
            EventKind::Sent {
                to,
                bytes,
                kind,
                transmission: None,
            },
        )?;
        if self.run.locals[to.index()].is_gone(rules) {
            self.lose(sent.arrival)
        } else {
            Ok(())
        }
    }

    fn deliver(&mut self, delivery: Step) -> Result<(), RuntimeError> {
        let (from, bytes, hops, topic) =
            self.in_flight.remove(&delivery).expect("it was in flight");
        self.traffic
            .deliver(topic.kind, hops, &mut self.hops[delivery.node.index()]);
        self.observe(
            delivery.node,
            EventKind::Delivered {
                from,
                bytes,
                hops,
                topic,
                transmission: None,
            },
        )
    }

    fn lose(&mut self, delivery: Step) -> Result<(), RuntimeError> {
        let (from, bytes, _, topic) = self.in_flight.remove(&delivery).expect("it was in flight");
        self.traffic.lose(topic.kind);
        self.observe(
            from,
            EventKind::Lost {
                to: delivery.node,
                bytes,
                kind: topic.kind,
                transmission: None,
                is_collision: false,
            },
        )
    }

    fn observe(&mut self, node: ContainerId, kind: EventKind) -> Result<(), RuntimeError> {
        let at = self.now;
        self.observer.as_mut().map_or(Ok(()), |observer| {
            observer
                .observe(&Event { at, node, kind })
                .map_err(RuntimeError::Observer)
        })
    }

    fn finish(self, ending: Ending) -> Result<Outcome, RuntimeError> {
        let Self {
            resolved,
            run,
            tracker,
            now: at,
            traffic,
            ..
        } = self;
        let strategy = run.agents.rules.strategy;
        let mut footprints = Footprints::default();
        for local in &run.locals {
            footprints.add(&strategy.footprint(&local.agent.value));
        }
        let ended = Ended {
            run: resolved,
            ending,
            at,
            traffic,
            heartbeats_per_second: traffic.heartbeats_per_second(at),
            has_work_left: false,
            footprints,
            cycle: None,
            warnings: strategy.warnings(),
        };
        tracker.finish(ended, &mut |states| Ok(decide(&run, states)))
    }
}

/// The view that follows from the first of these states.
fn decide(run: &Run<'_>, states: &[ChangedState]) -> huddle_protocol::Decision {
    let strategy = run.agents.rules.strategy;
    strategy.decide(&strategy.snapshot(run.agent(states[0].node)))
}

fn not_enabled(container: &Container, step: Step, position: usize) -> ScheduleError {
    let (name, other) = step.names(container);
    let number = step.kind.number();
    let message = match step.kind {
        StepKind::Start => format!("`{name}` does not start by itself, or has already started"),
        StepKind::Timer(_) => format!("`{name}` has no pending timer {number}"),
        StepKind::Delivery { .. } => {
            format!("no message {number} from `{other}` to `{name}` is in flight")
        }
        StepKind::Loss { .. } | StepKind::Unacknowledged { .. } => {
            format!(
                "no message {number} from `{other}` to `{name}` is in flight that must be \
                 acknowledged"
            )
        }
        StepKind::Timeout { .. } => {
            format!("`{name}` does not wait for `{other}` to acknowledge message {number}")
        }
        StepKind::Detection { .. } => {
            format!(
                "incarnation {number} of `{other}` has not ended, or `{name}` has already noticed \
                 it"
            )
        }
        StepKind::Suspicion { .. } => {
            format!("`{name}` already suspects `{other}`, or is down or has not started")
        }
        StepKind::Probe { .. } => {
            format!("`{other}` does not suspect `{name}`, or was already probed")
        }
        StepKind::Crash => format!("`{name}` is already down, or the schedule is not `resilient`"),
        StepKind::Restart => format!("`{name}` is not down"),
    };
    ScheduleError::Step {
        number: position + 1,
        error: StepError::NotEnabled {
            step,
            explanation: message,
        },
    }
}

//! Drives a run from turn to turn: decides how far the shards may go, enters what they report,
//! samples, and finds out when the run ends.
//!
//! A turn ends wherever the engine has to look at the whole run: at a sample, a fault, a limit, or
//! a comparison of states.

use std::thread;
use std::time::{Duration, Instant};

use fixedbitset::FixedBitSet;
use huddle_agent::Decision;
use huddle_problem::event::Observer;
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::{Cycle, Outcome, TimeSeries};
use huddle_problem::plan::{Nanos, Plan};

use super::cycle::{CycleWatch, Recurrence};
use super::division::{Division, Windows, obstacle};
use super::process_group::ProcessGroup;
use super::shards::{Simulation, Turn};
use super::workers::Workers;
use crate::control::{Control, Progress};
use crate::ending::{Ended, Ending};
use crate::environment::Environment;
use crate::error::AgentFailure;
use crate::error::RuntimeError;
use crate::faults::NodeStep;
use crate::follow::PausePoint;
use crate::nodes::{Key, Report};
use crate::peers::gather;
use crate::schedule;
use crate::tracker::{ChangedState, Tracker};
use crate::traffic::Traffic;

/// Most events in a turn of the only shard of a run, so that the run is soon cancelled when it is
/// asked to.
const EVENTS_PER_TURN: u64 = 256;

/// Events between two reports of progress, in such a run.
const EVENTS_PER_REPORT: u64 = 4096;

/// After more steps, a failing run gets no schedule: nobody could read it.
const MAX_REMEMBERED_STEPS: usize = 100_000;

/// What the shards of a run are made from.
pub fn prepare(
    plan: &Plan,
    seed: u64,
    windows: Option<Windows>,
    observer: Option<&(dyn Observer + '_)>,
    control: &Control,
) -> Result<(Environment, Division), RuntimeError> {
    let mut environment = Environment::new(plan.clone(), seed)?;
    let container = &plan.instance.container;
    if let Some(observer) = observer {
        let wanted = container
            .nodes()
            .filter(|node| windows.is_none() || observer.wants(*node));
        environment.observed.extend(wanted.map(ContainerId::index));
    }
    if let Some(peers) = control.peers() {
        let all: Vec<FixedBitSet> = gather(peers, || environment.observed.clone())?;
        for observed in &all {
            environment.observed.union_with(observed);
        }
    }
    let division = Division::new(container, windows, control.peers());
    environment.slots = division.slots.clone();
    Ok((environment, division))
}

/// Runs the shards to the end.
pub fn run(
    simulation: &dyn Simulation,
    environment: &Environment,
    division: &Division,
    observer: Option<&mut (dyn Observer + '_)>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let plan = &environment.plan;
    let is_exact =
        plan.instance.container.len() <= TimeSeries::EXACT_NODES && plan.workload().is_none();
    thread::scope(|scope| {
        let mut engine = Engine {
            simulation,
            environment,
            division,
            control,
            observer: observer.map(|observer| observer as &mut dyn Observer),
            workers: Workers::new(scope, division.own.len().min(plan.run.threads as usize)),
            group: control
                .peers()
                .map(|peers| ProcessGroup::new(peers, simulation, environment, division)),
            reports_moments: is_exact && control.peers().is_some() && division.windows.is_none(),
            tracker: environment.tracker(),
            recurrence: Recurrence::new(environment),
            watch: None,
            cycle: None,
            steps: environment.reports_steps.then(Vec::new),
            faults: environment.node_faults(),
            next: None,
            now: 0,
            traffic: Traffic::default(),
            last_window: Duration::MAX,
            unreported_events: EVENTS_PER_REPORT,
        };
        let ending = engine.drive()?;
        engine.finish(ending)
    })
}

struct Engine<'a> {
    simulation: &'a dyn Simulation,
    environment: &'a Environment,
    division: &'a Division,
    control: &'a Control,
    observer: Option<&'a mut dyn Observer>,
    workers: Workers<'a>,
    /// Present if several processes simulate the run, or if it is saved now and then.
    group: Option<ProcessGroup<'a>>,
    /// Small containers are sampled after every change. So that this needs no exchange, a team
    /// reports each moment of each node by itself, and the samples are taken afterwards.
    reports_moments: bool,
    tracker: Tracker,
    /// `None` if states are not compared, or not any more.
    recurrence: Option<Recurrence>,
    /// Records one period, once a state has recurred.
    watch: Option<CycleWatch>,
    cycle: Option<Cycle>,
    /// All steps so far, if agents can fail and there are few.
    steps: Option<Vec<schedule::Step>>,
    /// The faults of nodes that are still to come.
    faults: &'a [NodeStep],
    /// The next event of the whole run. In windows, the start of its window.
    next: Option<Key>,
    /// The time of the last event or fault.
    now: Nanos,
    traffic: Traffic,
    /// How long it took to simulate the last window.
    last_window: Duration,
    /// Number of events since progress was reported.
    unreported_events: u64,
}

impl Engine<'_> {
    fn drive(&mut self) -> Result<Ending, RuntimeError> {
        let limits = self.environment.plan.run.until;
        let mut is_cut_short = false;
        let simulation = self.simulation;
        let mut starts = self.environment.starts();
        starts.sort_unstable();
        self.workers.share(self.division.own.clone(), move |shard| {
            simulation.begin(shard, &starts);
        });
        self.end_turn(Vec::new())?;
        loop {
            self.report_progress();
            if self
                .group
                .as_ref()
                .map_or(self.control.is_cancelled(), |group| group.is_cancelled)
            {
                self.control.cancel();
                return Ok(Ending::Cancelled);
            }
            // Faults come before everything else at the same moment, so a node that comes back has
            // restarted before it hears anything.
            let fault = self
                .faults
                .first()
                .filter(|fault| self.next.is_none_or(|next| fault.at <= next.at));
            let Some(next) = fault.map(|fault| Key::first_at(fault.at)).or(self.next) else {
                return Ok(Ending::Silent);
            };
            if is_cut_short || next.at > limits.time || self.traffic.delivered >= limits.messages {
                return Ok(if self.watch.is_some() {
                    Ending::Oscillating
                } else {
                    Ending::Limit
                });
            }
            self.sample_before(next.at)?;
            if next.at > self.now && self.has_gone_round()? {
                return Ok(Ending::Oscillating);
            }
            let reports = match (fault, self.division.windows) {
                (Some(fault), _) => self.apply(*fault),
                (None, None) => self.advance(self.turn(next)?),
                (None, Some(windows)) => {
                    let end = next.at + windows.width;
                    is_cut_short = limits.time < end;
                    let turn = self.turn_until(Key::last_at(limits.time.min(end - 1)))?;
                    let began = Instant::now();
                    let reports = self.advance(turn);
                    self.last_window = began.elapsed();
                    reports
                }
            };
            self.end_turn(reports)?;
        }
    }

    fn report_progress(&mut self) {
        if self.unreported_events >= EVENTS_PER_REPORT
            || self.group.is_some()
            || self.division.windows.is_some()
        {
            self.unreported_events = 0;
            self.control.report(Progress::of(self.now, &self.traffic));
            self.control
                .pass(PausePoint::Between, self.now, &self.tracker, self.traffic);
        }
    }

    /// How many messages may still be delivered, and whether as many are in flight.
    fn messages_left(&self) -> (u64, bool) {
        let left = self.environment.plan.run.until.messages - self.traffic.delivered;
        (left, self.traffic.in_flight() >= left)
    }

    /// How far shards in time order may go from the next event.
    fn turn(&self, next: Key) -> Result<Turn, RuntimeError> {
        let plan = &self.environment.plan;
        let (left, is_limit_near) = self.messages_left();
        let lookahead = match &self.group {
            None => Nanos::MAX,
            // A message counts once it is processed. If that takes time, the queue does not tell
            // which will be the last.
            Some(group)
                if group.lookahead == 0 || is_limit_near && plan.network.has_processing() =>
            {
                return Ok(Turn {
                    last: next,
                    events_max: 1,
                });
            }
            Some(group) => group.lookahead,
        };
        let is_sampled = !self.reports_moments && plan.workload().is_none();
        let ends = [
            is_sampled.then(|| self.tracker.next_due(next.at)),
            // States are compared when all events of a moment are over.
            self.recurrence
                .as_ref()
                .map(|recurrence| recurrence.from.max(next.at + 1)),
            self.faults.first().map(|fault| fault.at),
        ];
        let last = ends
            .into_iter()
            .flatten()
            .fold(next.at.saturating_add(lookahead), Nanos::min)
            - 1;
        let last = Key::last_at(last.clamp(next.at, plan.run.until.time));
        match self.group {
            Some(_) => self.turn_until(last),
            None => Ok(Turn {
                last,
                events_max: left.min(EVENTS_PER_TURN),
            }),
        }
    }

    /// The turn that ends at `last`, or earlier with the last message that may be delivered. It
    /// must not be longer than the least latency.
    fn turn_until(&self, mut last: Key) -> Result<Turn, RuntimeError> {
        if let (left, true) = self.messages_left() {
            let own = || self.simulation.deliveries(last);
            let mut keys = match self.control.peers() {
                Some(peers) => gather(peers, own)?.concat(),
                None => own(),
            };
            if left <= keys.len() as u64 {
                last = *keys.select_nth_unstable(left as usize - 1).1;
            }
        }
        Ok(Turn {
            last,
            events_max: u64::MAX,
        })
    }

    /// The shards that this process simulates now. A run that is resumed first goes through its
    /// log.
    fn simulated(&self) -> std::ops::Range<usize> {
        if self.group.as_ref().is_some_and(ProcessGroup::is_replaying) {
            0..0
        } else {
            self.division.own.clone()
        }
    }

    fn apply(&mut self, fault: NodeStep) -> Vec<Report> {
        self.faults = &self.faults[1..];
        let shard = self.division.shard_of(fault.node);
        if !self.simulated().contains(&shard) {
            return Vec::new();
        }
        self.simulation.apply(shard, fault);
        vec![self.take_report(shard)]
    }

    fn advance(&mut self, turn: Turn) -> Vec<Report> {
        let simulation = self.simulation;
        let mut reports = Vec::new();
        let next = move |shard: usize| {
            simulation
                .next(shard..shard + 1)
                .filter(|next| *next <= turn.last)
        };
        if self
            .division
            .windows
            .is_some_and(|windows| self.last_window >= windows.quick)
        {
            self.workers.share(self.simulated(), move |shard| {
                if next(shard).is_some() {
                    simulation.advance(shard, turn);
                }
            });
            return self
                .simulated()
                .map(|shard| simulation.take_report(shard))
                .collect();
        }
        for shard in self.simulated() {
            while let Some(Key { at, receiver, .. }) = next(shard) {
                let moment = Key {
                    receiver,
                    ..Key::last_at(at)
                };
                let last = if self.reports_moments {
                    turn.last.min(moment)
                } else {
                    turn.last
                };
                simulation.advance(shard, Turn { last, ..turn });
                reports.push(self.take_report(shard));
                if last == turn.last {
                    break;
                }
            }
        }
        reports
    }

    fn take_report(&mut self, shard: usize) -> Report {
        let report = self.simulation.take_report(shard);
        if let Some(group) = self.group.as_mut().filter(|_| self.reports_moments) {
            group.decide_ahead(&report);
        }
        report
    }

    /// Enters what has happened in a turn, here and at other processes. The reports are in node
    /// order.
    fn end_turn(&mut self, mut reports: Vec<Report>) -> Result<(), RuntimeError> {
        let windows = self.division.windows;
        if let Some(steps) = &mut self.steps {
            for report in &mut reports {
                steps.append(&mut report.steps);
            }
            self.steps
                .take_if(|steps| steps.len() > MAX_REMEMBERED_STEPS);
        }
        let failure = reports.iter_mut().find_map(|report| report.failure.take());
        if windows.is_some() {
            reports = Vec::from_iter(reports.into_iter().reduce(Report::merge));
            // Whatever an event causes at the same moment happens at the same node. So this
            // restores the order of the run.
            for report in &mut reports {
                report.notes.sort_by_cached_key(|event| event.at);
            }
        }
        self.next = self.simulation.next(0..self.division.shards());
        if let Some(group) = &mut self.group {
            (self.next, reports) =
                group.exchange(self.next, reports, self.control.is_cancelled())?;
            if self.reports_moments {
                reports.sort_by_cached_key(|report| report.latest);
            } else {
                reports = Vec::from_iter(reports.into_iter().reduce(Report::merge));
                // This is the order that a single process has.
                let order = |(at, node, _): &(Nanos, ContainerId, _)| {
                    windows.map_or(*at, |_| node.0.into())
                };
                for report in &mut reports {
                    report.changes.sort_by_key(order);
                }
            }
        }
        if let (Some(windows), Some(next)) = (windows, &mut self.next) {
            *next = Key::first_at(next.at - next.at % windows.width);
        }
        for (position, report) in reports.into_iter().enumerate() {
            if position > 0 {
                self.sample_before(report.latest)?;
            }
            self.enter(report)?;
        }
        let Some((place, reason)) = failure else {
            return Ok(());
        };
        Err(AgentFailure::error(
            &self.environment.plan,
            place,
            reason,
            self.steps.take(),
        ))
    }

    fn enter(&mut self, report: Report) -> Result<(), RuntimeError> {
        self.now = self.now.max(report.latest);
        self.unreported_events += report.events;
        let peak = report.peak.map_or(0, |peak| {
            self.traffic.in_flight().saturating_add_signed(peak)
        });
        self.traffic.most_in_flight = self.traffic.most_in_flight.max(peak);
        self.traffic.add(&report.traffic);
        for (at, node, change) in report.changes {
            self.tracker.enter(at, node, change);
        }
        let Some(observer) = &mut self.observer else {
            return Ok(());
        };
        for event in &report.notes {
            observer.observe(event).map_err(RuntimeError::Observer)?;
        }
        Ok(())
    }

    /// Takes a sample, if one is due before the next event.
    fn sample_before(&mut self, next: Nanos) -> Result<(), RuntimeError> {
        self.tracker
            .count_messages(self.now, next, self.traffic.sent);
        if self.tracker.is_due(self.now, next) {
            self.sample()?;
            self.control
                .pass(PausePoint::Sample, self.now, &self.tracker, self.traffic);
        }
        Ok(())
    }

    fn sample(&mut self) -> Result<(), RuntimeError> {
        self.tracker.sample(
            self.now,
            self.traffic,
            &mut decider(self.simulation, &mut self.group),
        )?;
        self.traffic.most_in_flight = self.traffic.in_flight();
        Ok(())
    }

    /// Looks for a cycle at the end of a moment. Returns whether one period of it is over.
    fn has_gone_round(&mut self) -> Result<bool, RuntimeError> {
        let period = if self.watch.is_none() {
            self.period()?
        } else {
            None
        };
        if (self.watch.is_some() || period.is_some()) && self.tracker.has_changes() {
            self.sample()?;
        }
        let holders = self.tracker.holders();
        let view_changes = self.tracker.view_changes();
        let Some(watch) = &mut self.watch else {
            self.watch =
                period.map(|period| CycleWatch::new(self.now, period, view_changes, holders));
            return Ok(false);
        };
        watch.note(self.now, holders);
        let is_over = watch.is_over(self.now);
        self.cycle = self
            .watch
            .take_if(|_| is_over)
            .and_then(|watch| watch.cycle(view_changes));
        Ok(is_over)
    }

    /// The time since the run had the same state, if it is time to compare states and views have
    /// changed in between.
    fn period(&mut self) -> Result<Option<Nanos>, RuntimeError> {
        let now = self.now;
        let delivered = self.traffic.delivered;
        let Some(recurrence) = self
            .recurrence
            .as_mut()
            .filter(|it| it.is_due(now, delivered))
        else {
            return Ok(None);
        };
        let state = match &self.group {
            Some(group) => group.state(now)?,
            None => self.simulation.state(now, None)?,
        };
        let Some((state, pending)) = state else {
            self.recurrence = None;
            return Ok(None);
        };
        recurrence.put_off(delivered, self.environment.container().len() + pending);
        Ok(recurrence.enter(state, now, self.tracker.view_changes()))
    }

    fn finish(mut self, ending: Ending) -> Result<Outcome, RuntimeError> {
        let footprints = match &mut self.group {
            Some(group) => group.finish(self.now, self.observer)?,
            None => self.simulation.footprints(self.now),
        };
        let plan = &self.environment.plan;
        let mut warnings = self.simulation.warnings();
        if let (threads @ 2.., None, Some(obstacle)) =
            (plan.run.threads, self.division.windows, obstacle(plan))
            && plan.jobs().is_none()
        {
            warnings.push(format!(
                "The run used one thread instead of {threads}, because {obstacle}. The outcome is \
                 the same."
            ));
        }
        warnings.extend(ending.warnings(&self.traffic, footprints.backlog, plan));
        let ended = Ended {
            ending,
            at: self.now,
            traffic: self.traffic,
            footprints,
            cycle: self.cycle,
            warnings,
        };
        self.tracker
            .finish(ended, &mut decider(self.simulation, &mut self.group))
    }
}

/// Decides the view of any node, also if another process simulates it.
fn decider(
    simulation: &dyn Simulation,
    group: &mut Option<ProcessGroup<'_>>,
) -> impl FnMut(&[ChangedState]) -> Result<Decision, RuntimeError> {
    move |states: &[ChangedState]| match group {
        Some(group) => group.decide(states),
        None => Ok(simulation.decide(states[0].node)),
    }
}

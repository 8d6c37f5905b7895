//! Several processes that simulate a run together.
//!
//! ```text
//! process 0: own shards ──╮            ╭── own shards ──╮
//! process 1: own shards ──┴─ exchange ─┴── own shards ──┴─ exchange …
//!            ├────── turn ──────┤├────── turn ──────┤ simulated time
//! ```
//!
//! At the end of a turn, processes exchange their mail and tell each other what has happened. Each
//! enters all of it in the order of the whole run. So every process knows the same of the run, and
//! works out for itself when to sample, and when the run ends.

use std::ops::Range;

use huddle_problem::event::Observer;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::outcome::TimeSeries;
use huddle_problem::plan::Nanos;
use huddle_protocol::Decision;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::division::Division;
use super::recording::Segment;
use super::shards::{Simulation, Turn, merged, next_in_turn};
use super::simulator::Simulator;
use crate::checkpoints::Checkpoints;
use crate::control::Control;
use crate::ending::Footprints;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::nodes::{Key, Report};
use crate::peers::{PeerError, Peers, exchange_or_replay, gather, read, write};
use crate::tracker::{ChangedState, MAX_DECISIONS, SAMPLE_STEPS, ViewChange};

/// This process, as one of several.
pub struct ProcessGroup<'a> {
    peers: &'a dyn Peers,
    simulation: &'a dyn Simulation,
    division: &'a Division,
    control: &'a Control,
    /// For how long processes cannot affect each other; 0 if the order of all events matters at
    /// once.
    lookahead: Nanos,
    /// Small containers are sampled after every change. So that this needs no exchange, each moment
    /// of each node is reported by itself.
    reports_moments: bool,
    /// Whether any process was cancelled.
    is_cancelled: bool,
    segment: Segment,
    /// By fingerprint, the decisions that all processes have heard, and those that they will hear
    /// at the end of this turn.
    known: FxHashMap<u64, Decision>,
    unsent: FxHashMap<u64, Decision>,
}

/// What a process tells all others at the end of a turn.
#[derive(Serialize, Deserialize)]
struct TurnReport {
    /// Its next event, or the first message that it sends to others.
    next: Option<Key>,
    reports: Vec<Report>,
    decisions: FxHashMap<u64, Decision>,
    is_cancelled: bool,
    /// Whether it is time to save all nodes.
    is_saved: bool,
}

impl<'a> ProcessGroup<'a> {
    pub fn new(
        peers: &'a dyn Peers,
        simulation: &'a dyn Simulation,
        environment: &Environment,
        division: &'a Division,
        control: &'a Control,
    ) -> Self {
        let is_exact = environment.container().len() <= TimeSeries::EXACT_NODES;
        Self {
            peers,
            simulation,
            division,
            control,
            reports_moments: is_exact && division.windows.is_none(),
            lookahead: environment.durations().least(),
            is_cancelled: false,
            segment: Segment::new(peers.checkpoints()),
            known: FxHashMap::default(),
            unsent: FxHashMap::default(),
        }
    }

    /// Ends a turn. Returns the next event of all processes, and their reports in the order of the
    /// processes.
    fn exchange(
        &mut self,
        next: Option<Key>,
        mut reports: Vec<Report>,
        is_cancelled: bool,
    ) -> Result<(Option<Key>, Vec<Report>), RuntimeError> {
        self.segment.end_turn(
            reports
                .iter_mut()
                .flat_map(|report| report.notes.drain(..))
                .collect(),
        )?;
        let decisions = std::mem::take(&mut self.unsent);
        let is_saved = self.peers.checkpoints().is_some_and(Checkpoints::is_due);
        let own = write(&TurnReport {
            next,
            reports,
            decisions,
            is_cancelled,
            is_saved,
        });
        let mut next = None;
        let mut reports = Vec::new();
        let mut is_saved = false;
        for bytes in exchange_or_replay(self.peers, || self.exchange_with_mail(&own))? {
            let report: TurnReport = read(&mut &bytes[..])?;
            next = next.into_iter().chain(report.next).min();
            reports.extend(report.reports);
            is_saved |= report.is_saved;
            self.known.extend(report.decisions);
            self.is_cancelled |= report.is_cancelled;
        }
        // A run that resumes from a cancelled turn would replay it, and stop again.
        if let Some(checkpoints) = self
            .peers
            .checkpoints()
            .filter(|_| is_saved && !self.is_cancelled)
        {
            self.save_or_restore(checkpoints)?;
        }
        Ok((next, reports))
    }

    /// Gives every process its mail and the same report. Returns the reports of all.
    fn exchange_with_mail(&self, report: &[u8]) -> Result<Vec<Vec<u8>>, PeerError> {
        let give = |process| {
            let shards = if process == self.peers.own() {
                0..0
            } else {
                self.division.shards_of(process)
            };
            let mut bytes = self.simulation.take_mail(shards);
            bytes.extend_from_slice(report);
            bytes
        };
        let without_mail = |bytes: Vec<u8>| {
            let mut rest = &bytes[..];
            self.simulation.receive_mail(&mut rest)?;
            Ok(rest.to_vec())
        };
        self.peers
            .exchange((0..self.peers.count()).map(give).collect())?
            .into_iter()
            .map(without_mail)
            .collect()
    }

    /// Saves the shards and what was recorded so far, or goes on from what was saved after the same
    /// turn.
    fn save_or_restore(&mut self, checkpoints: &Checkpoints) -> Result<(), RuntimeError> {
        let shards = self.division.own.clone();
        if !checkpoints.is_replaying() {
            let recorded = write(&self.segment.log.save()?);
            checkpoints.save(
                [recorded]
                    .into_iter()
                    .chain(shards.map(|shard| self.simulation.save(shard))),
            )?;
            return Ok(());
        }
        let Some(mut saved) = checkpoints.restore()? else {
            return Ok(());
        };
        self.segment.log.resume(read(&mut &saved.read()?[..])?)?;
        // The events are not needed until the run is over. Damage should not wait that long to be
        // found.
        let mut events = self.segment.log.entries()?;
        while !events.is_over() {
            events.read()?;
        }
        for shard in shards {
            self.simulation.restore(shard, &saved.read()?)?;
        }
        Ok(())
    }

    /// Decides the view that a node has after this report, for a sample that is taken when the node
    /// has moved on.
    fn decide_ahead(&mut self, report: &Report) {
        if let Some(&(_, node, ViewChange::State(state) | ViewChange::Back(state))) =
            report.changes.last()
            && !self.known.contains_key(&state)
        {
            self.unsent
                .entry(state)
                .or_insert_with(|| self.simulation.decide(node));
        }
    }

    fn decide_own(&self, states: &[ChangedState]) -> FxHashMap<u64, Decision> {
        let mut decisions = FxHashMap::default();
        let mut steps = 0;
        for &ChangedState { node, fingerprint } in states
            .iter()
            .filter(|state| self.division.holds(state.node))
        {
            if steps <= SAMPLE_STEPS && !self.known.contains_key(&fingerprint) {
                decisions.entry(fingerprint).or_insert_with(|| {
                    let decision = self.simulation.decide(node);
                    steps += decision.steps;
                    decision
                });
            }
        }
        decisions
    }
}

impl Simulator for ProcessGroup<'_> {
    fn shards(&self) -> Range<usize> {
        // A run that is resumed first replays its log, and simulates nothing meanwhile.
        let checkpoints = self.peers.checkpoints();
        if checkpoints.is_some_and(Checkpoints::is_replaying) {
            0..0
        } else {
            self.division.own.clone()
        }
    }

    fn lookahead(&self) -> Option<Nanos> {
        Some(self.lookahead)
    }

    fn reports_moments(&self) -> bool {
        self.reports_moments
    }

    fn advance(&mut self, shard: usize, turn: Turn, reports: &mut Vec<Report>) {
        while let Some(next) = next_in_turn(self.simulation, shard, turn) {
            let mut last = turn.last;
            if self.reports_moments {
                // One report for what a single node does at a single moment.
                last = last.min(Key {
                    receiver: next.receiver,
                    ..Key::last_at(next.at)
                });
            }
            self.simulation.advance(shard, Turn { last, ..turn });
            reports.push(self.take_report(shard));
            if last == turn.last {
                break;
            }
        }
    }

    fn take_report(&mut self, shard: usize) -> Report {
        let report = self.simulation.take_report(shard);
        if self.reports_moments {
            self.decide_ahead(&report);
        }
        report
    }

    fn end_turn(&mut self, own: Vec<Report>) -> Result<(Option<Key>, Vec<Report>), RuntimeError> {
        let next = self.simulation.next(0..self.division.shards());
        let (next, mut reports) = self.exchange(next, own, self.control.is_cancelled())?;
        if self.is_cancelled {
            // The cancellation may have come from another process.
            self.control.cancel();
        }
        if self.reports_moments {
            reports.order_by_key(|report| report.latest);
            return Ok((next, reports));
        }
        let mut reports = merged(reports);
        for report in &mut reports {
            match self.division.windows {
                Some(_) => report.changes.order_by_key(|(_, node, _)| *node),
                None => report.changes.order_by_key(|(at, _, _)| *at),
            }
        }
        Ok((next, reports))
    }

    /// All processes must stop after the same turn, so only what they have exchanged counts.
    fn is_cancelled(&self) -> bool {
        self.is_cancelled
    }

    fn deliveries(&self, last: Key) -> Result<Vec<Key>, RuntimeError> {
        Ok(gather(self.peers, || self.simulation.deliveries(last))?.concat())
    }

    /// The view that follows from the first of these states. If it is new, every process decides as
    /// many of its own as a sample can use, and tells the others. So all must ask for the same
    /// states, as they do: their trackers are equal.
    fn decide(&mut self, states: &[ChangedState]) -> Result<Decision, RuntimeError> {
        if !self.known.contains_key(&states[0].fingerprint) {
            if self.known.len() > MAX_DECISIONS {
                self.known.clear();
            }
            let all = gather(self.peers, || self.decide_own(states))?;
            self.known.extend(all.into_iter().flatten());
        }
        let decision = self.known.get(&states[0].fingerprint).cloned();
        Ok(decision.ok_or(PeerError::Diverged)?)
    }

    /// See [`Simulation::state`]. States are large, so they are exchanged only if the strategy can
    /// run in cycles.
    fn state(&self, now: Nanos) -> Result<Option<(u64, usize)>, RuntimeError> {
        if !self.simulation.can_recur() {
            return Ok(None);
        }
        let save = || {
            self.division
                .own
                .clone()
                .map(|shard| self.simulation.save(shard))
                .collect::<Vec<_>>()
        };
        let saved = gather(self.peers, save)?.concat();
        Ok(self.simulation.state(now, Some(saved))?)
    }

    /// Tells the observer all events of the run, which is over. Returns the memory of all agents.
    fn finish(
        &mut self,
        now: Nanos,
        observer: Option<&mut (dyn Observer + '_)>,
    ) -> Result<Footprints, RuntimeError> {
        self.segment
            .merge(self.peers, self.division.windows.is_some(), observer)?;
        let all = gather(self.peers, || self.simulation.footprints(now))?;
        Ok(all
            .into_iter()
            .fold(Footprints::default(), Footprints::join))
    }
}

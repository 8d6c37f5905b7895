//! Who simulates the shards of a run: this process alone, or several together.
//!
//! The engine asks a [`Simulator`] whatever concerns all nodes, and gets the same answers either
//! way. Only [`ProcessGroup`] knows about exchanges, replays and checkpoints.

use std::ops::Range;

use fixedbitset::FixedBitSet;
use huddle_problem::event::Observer;
use huddle_problem::plan::Nanos;
use huddle_protocol::Decision;

use super::division::{Division, Windows};
use super::process_group::ProcessGroup;
use super::shards::{Simulation, Turn};
use crate::control::Control;
use crate::ending::Footprints;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::nodes::{Key, Report};
use crate::peers::gather;
use crate::tracker::ChangedState;

/// The whole run, wherever its shards are. With several processes, each must make the same calls
/// in the same order.
pub trait Simulator {
    /// The shards that are simulated here now.
    fn shards(&self) -> Range<usize>;

    /// For how long shards in time order cannot affect each other; `None` if there is no limit,
    /// since one shard has all nodes.
    fn lookahead(&self) -> Option<Nanos>;

    /// Whether each moment of each node gets a report of its own, so that samples can be taken
    /// after a turn and need not end it.
    fn reports_moments(&self) -> bool;

    /// Simulates a turn in a shard that has an event in it, and adds what has happened.
    fn advance(&mut self, shard: usize, turn: Turn, reports: &mut Vec<Report>);

    /// What has happened in a shard since its last report.
    fn take_report(&mut self, shard: usize) -> Report;

    /// Ends a turn, given the reports from here. Returns the next event of the whole run, and all
    /// reports in the order of the run.
    fn end_turn(&mut self, own: Vec<Report>) -> Result<(Option<Key>, Vec<Report>), RuntimeError>;

    /// Whether the run must stop after this turn.
    fn is_cancelled(&self) -> bool;

    /// All messages in flight that arrive up to `last`.
    fn deliveries(&self, last: Key) -> Result<Vec<Key>, RuntimeError>;

    /// The view that follows from the first of these states. The others may be asked for next.
    fn decide(&mut self, states: &[ChangedState]) -> Result<Decision, RuntimeError>;

    /// See [`Simulation::state`].
    fn state(&self, now: Nanos) -> Result<Option<(u64, usize)>, RuntimeError>;

    /// Tells the observer the events that it has not seen yet. Returns the memory of all agents.
    fn finish(
        &mut self,
        now: Nanos,
        observer: Option<&mut (dyn Observer + '_)>,
    ) -> Result<Footprints, RuntimeError>;
}

/// Divides the nodes among all who simulate the run. Each records the nodes that any observes.
pub fn divide(
    environment: &mut Environment,
    windows: Option<Windows>,
    control: &Control,
) -> Result<Division, RuntimeError> {
    if let Some(peers) = control.peers() {
        let all: Vec<FixedBitSet> = gather(peers, || environment.observed.clone())?;
        for observed in &all {
            environment.observed.union_with(observed);
        }
    }
    let division = Division::new(environment.container(), windows, control.peers());
    environment.slots = division.slots.clone();
    Ok(division)
}

/// The simulator that `control` asks for.
pub fn simulator<'a>(
    simulation: &'a dyn Simulation,
    environment: &Environment,
    division: &'a Division,
    control: &'a Control,
) -> Box<dyn Simulator + 'a> {
    match control.peers() {
        Some(peers) => Box::new(ProcessGroup::new(
            peers,
            simulation,
            environment,
            division,
            control,
        )),
        None => Box::new(SingleProcess {
            simulation,
            shards: division.shards(),
            control,
        }),
    }
}

struct SingleProcess<'a> {
    simulation: &'a dyn Simulation,
    shards: usize,
    control: &'a Control,
}

impl Simulator for SingleProcess<'_> {
    fn shards(&self) -> Range<usize> {
        0..self.shards
    }

    fn lookahead(&self) -> Option<Nanos> {
        None
    }

    fn reports_moments(&self) -> bool {
        false
    }

    fn advance(&mut self, shard: usize, turn: Turn, reports: &mut Vec<Report>) {
        self.simulation.advance(shard, turn);
        reports.push(self.take_report(shard));
    }

    fn take_report(&mut self, shard: usize) -> Report {
        self.simulation.take_report(shard)
    }

    fn end_turn(&mut self, own: Vec<Report>) -> Result<(Option<Key>, Vec<Report>), RuntimeError> {
        Ok((self.simulation.next(self.shards()), own))
    }

    fn is_cancelled(&self) -> bool {
        self.control.is_cancelled()
    }

    fn deliveries(&self, last: Key) -> Result<Vec<Key>, RuntimeError> {
        Ok(self.simulation.deliveries(last))
    }

    fn decide(&mut self, states: &[ChangedState]) -> Result<Decision, RuntimeError> {
        Ok(self.simulation.decide(states[0].node))
    }

    fn state(&self, now: Nanos) -> Result<Option<(u64, usize)>, RuntimeError> {
        Ok(self.simulation.state(now, None)?)
    }

    fn finish(
        &mut self,
        now: Nanos,
        _: Option<&mut (dyn Observer + '_)>,
    ) -> Result<Footprints, RuntimeError> {
        Ok(self.simulation.footprints(now))
    }
}

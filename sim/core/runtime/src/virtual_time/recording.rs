//! The recording of a run that several processes simulate together.
//!
//! ```text
//! process 0: turn 1 · turn 2 ·········· turn 4 ──╮
//! process 1: ········ turn 2 · turn 3 ···········┴─▶ observers, in the order of the run
//!            ├────── while the run goes on ──────┤
//! ```
//!
//! Each process keeps the events of its own nodes. When the run is over, these segments are put
//! together for those who observe it.

use std::collections::BTreeMap;

use huddle_problem::event::{Event, Observer};
use huddle_problem::model::order::OrderSlice;

use crate::checkpoints::Checkpoints;
use crate::error::RuntimeError;
use crate::log::{Entries, Log};
use crate::peers::{Peers, gather, read, write};

/// About how many bytes of its segment a process tells at a time.
const PAGE: usize = 1 << 20;

/// What this process has recorded.
pub struct Segment {
    /// The number and the events of each turn that had any.
    pub log: Log,
    turn: u64,
}

impl Segment {
    /// An empty segment. It is saved with the nodes, if these are.
    pub fn new(checkpoints: Option<&Checkpoints>) -> Self {
        Self {
            log: Log::new(checkpoints.map(Checkpoints::events)),
            turn: 0,
        }
    }

    /// Ends a turn, which had these events.
    pub fn end_turn(&mut self, events: Vec<Event>) -> Result<(), RuntimeError> {
        self.turn += 1;
        if !events.is_empty() {
            self.log.add(&write(&(self.turn, events)))?;
        }
        Ok(())
    }

    /// Puts the segments of all processes together, and tells the observer all events in the order
    /// of the run.
    pub fn merge(
        &mut self,
        peers: &dyn Peers,
        has_windows: bool,
        mut observer: Option<&mut (dyn Observer + '_)>,
    ) -> Result<(), RuntimeError> {
        let observing = gather(peers, || observer.is_some())?;
        let mut entries = self.log.entries()?;
        // By process, the last turn that it has told. By turn and process, the events that wait
        // until all have come as far.
        let mut told = vec![0; peers.count()];
        let mut waiting = BTreeMap::<u64, Vec<Vec<Event>>>::new();
        while let Some(least) = told.iter().copied().min().filter(|least| *least < u64::MAX) {
            // Only those that are behind go on, so that little has to wait.
            let own = told[peers.own()];
            let (until, turns) = if own == least {
                page(&mut entries)?
            } else {
                (own, Vec::new())
            };
            let give = |is_observing: &bool| {
                [
                    &write(&until)[..],
                    if *is_observing { &turns[..] } else { &[] },
                ]
                .concat()
            };
            for (process, bytes) in peers
                .exchange(observing.iter().map(give).collect())?
                .iter()
                .enumerate()
            {
                let bytes = &mut &bytes[..];
                told[process] = read(bytes)?;
                while !bytes.is_empty() {
                    let (turn, events) = read(bytes)?;
                    waiting
                        .entry(turn)
                        .or_insert_with(|| vec![Vec::new(); told.len()])[process] = events;
                }
            }
            let Some(observer) = &mut observer else {
                continue;
            };
            while let Some(turn) = waiting
                .first_entry()
                .filter(|turn| told.iter().all(|last| turn.key() <= last))
            {
                // With windows, a process can have any nodes. Without, processes are in node order
                // already, and sorting by node would misplace a loss, which is noted for its
                // sender.
                let mut events = turn.remove().concat();
                events.order_by_cached_key(|event| (event.at, has_windows.then_some(event.node)));
                for event in &events {
                    observer.observe(event).map_err(RuntimeError::Observer)?;
                }
            }
        }
        Ok(())
    }
}

/// The next turns of a segment, and the number of the last one; the highest number if the segment
/// is over.
fn page(entries: &mut Entries) -> Result<(u64, Vec<u8>), RuntimeError> {
    let mut until = 0;
    let mut turns = Vec::new();
    while turns.len() < PAGE && !entries.is_over() {
        let entry = entries.read()?;
        until = read(&mut &entry[..])?;
        turns.extend(entry);
    }
    Ok((if entries.is_over() { u64::MAX } else { until }, turns))
}

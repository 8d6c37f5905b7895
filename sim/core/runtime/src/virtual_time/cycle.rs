//! Finds out that a run goes in a cycle: its whole state recurs, whether or not views change on the
//! way.
//!
//! To describe the cycle, the run then continues for one more period, and every change of holders
//! is recorded.

use huddle_problem::model::{ContainerId, RequestId};
use huddle_problem::outcome::{Cycle, HolderChange};
use huddle_problem::plan::{Auction, Nanos};
use rustc_hash::FxHashMap;

use crate::environment::Environment;

/// Larger containers are not checked for recurrence.
pub const MAX_WATCHED_NODES: usize = 2_000;

/// States remembered to detect recurrence.
const MAX_STATES: usize = 100_000;

/// Most changes of holders recorded in one period. A cycle with more is not described.
const MAX_CHANGES: usize = 10_000;

/// Detects states that recur.
#[derive(Debug)]
pub struct Recurrence {
    /// When no start, no fault and no fall of a Dutch clock is to come any more. Before, they may
    /// end a recurrence.
    pub from: Nanos,
    /// The number of deliveries after which states are compared again.
    next_check: u64,
    /// When each state was first seen.
    seen: FxHashMap<u64, Nanos>,
}

impl Recurrence {
    /// `None` without views, if the container is too large, or if anything is random per message: the run
    /// may then continue differently from the same state.
    pub fn new(environment: &Environment) -> Option<Self> {
        let plan = &environment.plan;
        let is_fixed =
            environment.durations().are_constant() && plan.network.impairment.is_absent();
        if !is_fixed || !plan.work.has_views() || environment.container().len() > MAX_WATCHED_NODES
        {
            return None;
        }
        let clock = match plan.bidding.auction {
            Auction::English => 0,
            Auction::Dutch { duration, .. } => duration + 1,
        };
        let faults = environment
            .faults
            .as_ref()
            .map_or(0, |faults| faults.last() + 1);
        let starts = environment.starts().into_iter().map(|(_, at)| at);
        // The clock begins no later than the first node.
        let clock = starts.clone().min().unwrap_or(0) + clock;
        let from = starts.fold(clock.max(faults), Nanos::max);
        Some(Self {
            from,
            next_check: 1,
            seen: FxHashMap::default(),
        })
    }

    pub fn is_due(&self, now: Nanos, delivered: u64) -> bool {
        now >= self.from && delivered >= self.next_check
    }

    /// Schedules the next check after at least as many deliveries as there are nodes and pending
    /// events, and after more in long runs. So all checks together cost about as much as the run,
    /// and their number grows with the logarithm of its length.
    pub fn postpone(&mut self, delivered: u64, size: usize) {
        self.next_check = delivered + (size as u64).max(8) + delivered / 256;
    }

    /// The time since a state was first seen, if that was earlier.
    pub fn enter(&mut self, state: u64, now: Nanos) -> Option<Nanos> {
        if self.seen.len() >= MAX_STATES {
            self.seen.clear();
        }
        let since = *self.seen.entry(state).or_insert(now);
        (now > since).then(|| now - since)
    }
}

/// Records one period: which request nodes change holders, and when.
#[derive(Debug)]
pub struct CycleWatch {
    since: Nanos,
    period: Nanos,
    view_changes: u64,
    present: Vec<Option<ContainerId>>,
    changes: Vec<HolderChange>,
}

impl CycleWatch {
    /// Starts when a state has recurred after `period`, with the holders at that moment.
    pub fn new(
        now: Nanos,
        period: Nanos,
        view_changes: u64,
        holders: &[Option<ContainerId>],
    ) -> Self {
        Self {
            since: now,
            period,
            view_changes,
            present: holders.to_vec(),
            changes: Vec::new(),
        }
    }

    /// Records which holders have changed.
    pub fn note(&mut self, now: Nanos, holders: &[Option<ContainerId>]) {
        for (request, (from, to)) in self.present.iter().zip(holders).enumerate() {
            if from != to && self.changes.len() <= MAX_CHANGES {
                let from = *from;
                let to = *to;
                let at = now - self.since;
                self.changes.push(HolderChange {
                    at,
                    request: RequestId::at(request),
                    from,
                    to,
                });
            }
        }
        self.present.copy_from_slice(holders);
    }

    /// Whether the period is over, or has too many changes to be described.
    pub fn is_over(&self, now: Nanos) -> bool {
        now - self.since >= self.period || self.changes.len() > MAX_CHANGES
    }

    /// The recorded period; `None` if it has too many changes.
    pub fn cycle(mut self, view_changes: u64) -> Option<Cycle> {
        if self.changes.len() > MAX_CHANGES {
            return None;
        }
        let view_changes = view_changes - self.view_changes;
        let rounds = self.rounds(view_changes);
        self.changes.truncate(self.changes.len() / rounds);
        let rounds = rounds as u64;
        Some(Cycle {
            period: self.period / rounds,
            view_changes: view_changes / rounds,
            changes: self.changes,
        })
    }

    /// How often the same changes happen within the recorded period: a state is rarely compared
    /// after just one round.
    fn rounds(&self, view_changes: u64) -> usize {
        let all = self.changes.len();
        let divides = |rounds: &usize| {
            let parts = *rounds as u64;
            all.is_multiple_of(*rounds)
                && self.period.is_multiple_of(parts)
                && view_changes.is_multiple_of(parts)
        };
        let repeats = |rounds: &usize| {
            let first = all / rounds;
            let time = self.period / *rounds as u64;
            let later = self.changes.iter().map(|change| HolderChange {
                at: change.at + time,
                ..*change
            });
            later
                .zip(&self.changes[first..])
                .all(|(expected, found)| expected == *found)
        };
        (1..=all).rev().filter(divides).find(repeats).unwrap_or(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_that_was_recorded_three_times_over_is_told_once() {
        let holders = [Some(ContainerId(0)), Some(ContainerId(1))];
        let mut watch = CycleWatch::new(100, 90, 7, &holders[..1]);
        for round in 0..3 {
            watch.note(110 + round * 30, &holders[1..]);
            watch.note(125 + round * 30, &holders[..1]);
        }
        assert!(!watch.is_over(189) && watch.is_over(190));
        let cycle = watch.cycle(13).expect("it has few changes");
        assert_eq!((cycle.period, cycle.view_changes), (30, 2));
        let changes: Vec<_> = cycle
            .changes
            .iter()
            .map(|change| (change.at, change.to))
            .collect();
        assert_eq!(changes, [(10, holders[1]), (25, holders[0])]);
    }
}

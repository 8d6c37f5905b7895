//! How long the nodes take to recover from each event.
//!
//! They have *recovered* when all nodes that are up agree on a valid stitching, and keep it until
//! the next event or the end of the run. An event that changes no view takes no time, unless the
//! next one comes before the nodes can have noticed it.
//!
//! The time counts from the end of a fault, or from a lasting change, even if other events come in
//! between. A fault counts as a lasting change if the nodes recover while it lasts. Otherwise only
//! its end has a time to recover, so that this never measures how long a partition lasts.
//!
//! The time series of a long run is thinned out, so recoveries are followed as the samples come.

use std::collections::BTreeMap;

use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::{Container, LinkId, Stitching};
use huddle_problem::outcome::Recovery;
use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;

/// All nodes that are up have the same view.
#[derive(Clone, Copy)]
pub struct Agreement {
    pub since: Nanos,
    pub is_valid: bool,
}

/// The events of one moment.
struct Moment {
    at: Nanos,
    /// When all of them are undone. That is never, unless they only begin faults that end.
    until: Nanos,
}

#[derive(Default)]
pub struct Recoveries {
    moments: Vec<Moment>,
    /// How long nodes may need to notice a fault.
    time_to_detect: Nanos,
    /// The agreement just before each of the moments that have passed.
    before: Vec<Option<Agreement>>,
    /// The agreement at the last sample, and what it is about.
    present: Option<(Agreement, Stitching)>,
}

impl Recoveries {
    pub fn of(faults: &FaultTimeline, container: &Container, time_to_detect: Nanos) -> Self {
        let mut moments = BTreeMap::new();
        let mut add = |at: Nanos, until: Nanos| {
            let latest = moments.entry(at).or_default();
            *latest = until.max(*latest);
        };
        let mut restarts = FxHashMap::default();
        for step in faults.steps().iter().rev() {
            match step.step {
                Step::Up { .. } => {
                    restarts.insert(step.node, step.at);
                    add(step.at, Nanos::MAX);
                }
                Step::Down { .. } => {
                    add(step.at, restarts.remove(&step.node).unwrap_or(Nanos::MAX));
                }
                Step::ProblemChanged(_) => {}
            }
        }
        for link in 0..container.directed_links() as LinkId {
            for &(from, until) in faults.cuts(container, link) {
                add(from, until);
                if until < Nanos::MAX {
                    add(until, Nanos::MAX);
                }
            }
        }
        for at in faults.problem_changes() {
            add(*at, Nanos::MAX);
        }
        let moments = moments.into_iter().map(|(at, until)| Moment { at, until });
        Self {
            moments: moments.collect(),
            time_to_detect,
            ..Self::default()
        }
    }

    /// Whether the run has any events, without which samples need not be judged.
    pub fn are_needed(&self) -> bool {
        !self.moments.is_empty()
    }

    /// Takes a sample. `agreed` is the view that all nodes have, and whether it is valid.
    pub fn observe(&mut self, at: Nanos, agreed: Option<(&Stitching, bool)>) {
        self.pass_moments(at);
        let present = self.present.as_ref();
        if present.map(|(agreement, view)| (view, agreement.is_valid)) != agreed {
            self.present = agreed.map(|(view, is_valid)| {
                let since = at;
                (Agreement { since, is_valid }, view.clone())
            });
        }
    }

    fn pass_moments(&mut self, now: Nanos) {
        let passed = self.moments.partition_point(|moment| moment.at <= now);
        let agreement = self.present.as_ref().map(|(agreement, _)| *agreement);
        self.before.resize(passed.max(self.before.len()), agreement);
    }

    /// The recoveries of a run that ends at a time, with an agreement or without one.
    pub fn finish(mut self, ended_at: Nanos, last: Option<Agreement>) -> Vec<Recovery> {
        self.pass_moments(ended_at);
        self.before.push(last);
        let mut recoveries = Vec::new();
        // From the last event backwards, so that the next recovery is known.
        let mut recovered_at = None;
        let mut next_event = Nanos::MAX;
        for (moment, after) in self.moments.iter().zip(&self.before[1..]).rev() {
            let elapsed = |until: Nanos| until.saturating_sub(moment.at);
            let valid_since = after.filter(|it| it.is_valid).map(|it| it.since);
            let may_be_unnoticed = valid_since.is_some_and(|since| since <= moment.at)
                && next_event - moment.at < self.time_to_detect;
            if valid_since.is_some() && !may_be_unnoticed {
                recovered_at = valid_since;
            }
            let while_it_lasts = recovered_at.filter(|at| *at < moment.until);
            recoveries.push(Recovery {
                at: moment.at,
                took: while_it_lasts.or(valid_since).map(elapsed),
                invalid_after: after.filter(|it| !it.is_valid).map(|it| elapsed(it.since)),
            });
            next_event = moment.at;
        }
        recoveries.reverse();
        recoveries
    }
}

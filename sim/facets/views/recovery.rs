//! How long the nodes take to recover from each event.
//!
//! They have *recovered* when all nodes that are up agree on a valid stitching, and keep it until
//! the next event or the end of the run. An event that changes no view takes no time. While the
//! network is partitioned for a time, nodes do not agree, and so have not recovered.

use huddle_problem::outcome::{RequestOutcome, Sample};
use huddle_record::Disruption;

use crate::milliseconds;

/// Enters the time to recover into each of the events of a run, which are in time order. Returns
/// the longest time from an event to the next recovery, even if other events came in between.
pub(crate) fn measure(events: &mut [Disruption], outcome: &RequestOutcome) -> Option<f64> {
    let samples = &outcome.time_series.samples;
    let before = |at_ms: f64| samples.partition_point(|sample| milliseconds(sample.at) < at_ms);
    let mut moments: Vec<_> = events
        .chunk_by_mut(|one, other| one.at_ms == other.at_ms)
        .collect();

    // From the last event backwards, so that the next event and the next recovery are known.
    let mut next_event_ms = None;
    let mut next_recovery_ms = None;
    let mut longest: f64 = 0.0;
    let mut has_recovered = !moments.is_empty();
    for events in moments.iter_mut().rev() {
        let at_ms = events[0].at_ms;
        let settled_ms = match next_event_ms {
            Some(next_ms) => settled_at_ms(&samples[..before(next_ms)]),
            None => settled_at_ms(samples).and(outcome.converged_at.map(milliseconds)),
        };
        for event in events.iter_mut() {
            event.recovery_ms = settled_ms.map(|settled_ms| elapsed(at_ms, settled_ms));
        }
        next_event_ms = Some(at_ms);
        next_recovery_ms = settled_ms.or(next_recovery_ms);
        match next_recovery_ms {
            Some(recovered_ms) => longest = longest.max(elapsed(at_ms, recovered_ms)),
            None => has_recovered = false,
        }
    }
    has_recovered.then_some(longest)
}

/// Since when all nodes have agreed on the valid stitching of the last sample, if they do.
fn settled_at_ms(samples: &[Sample]) -> Option<f64> {
    let last = samples.last()?;
    let is_settled = |sample: &&Sample| {
        sample.agreement.is_none_or(|share| share == 1.0)
            && sample.is_valid
            && sample.holders == last.holders
            && sample.paths == last.paths
    };
    let first = samples.iter().rev().take_while(is_settled).last()?;
    Some(milliseconds(first.at))
}

/// The time between two moments in whole nanoseconds, or 0 if the second is earlier.
fn elapsed(from_ms: f64, to_ms: f64) -> f64 {
    ((to_ms - from_ms).max(0.0) * 1e6).round() / 1e6
}

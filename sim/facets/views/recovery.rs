//! The times to recover from events, in the summary and in words.

use huddle_problem::outcome::{Recovery, Verdict};
use huddle_record::{Disruption, Summary};
use huddle_screen::console::printable;
use huddle_screen::wording::{self, only_if};

use crate::milliseconds;

/// The longest time to recover; `None` unless the nodes have recovered from the last event.
pub(super) fn longest_ms(recoveries: &[Recovery]) -> Option<f64> {
    recoveries.last()?.took?;
    let longest = recoveries.iter().filter_map(|it| it.took).max();
    longest.map(milliseconds)
}

/// Enters what followed them into the events of a run.
pub(super) fn enter(events: &mut [Disruption], recoveries: &[Recovery]) {
    for event in events {
        let found = recoveries.binary_search_by(|it| milliseconds(it.at).total_cmp(&event.at_ms));
        if let Ok(position) = found {
            event.recovery_ms = recoveries[position].took.map(milliseconds);
            event.invalid_after_ms = recoveries[position].invalid_after.map(milliseconds);
        }
    }
}

/// A row for each moment with events.
pub(super) fn rows(summary: &Summary) -> Vec<String> {
    let all = &summary.disruptions;
    let mut rows = Vec::new();
    for events in all.chunk_by(|one, other| one.at_ms == other.at_ms) {
        let event = &events[0];
        let at = wording::milliseconds(event.at_ms);
        let what = printable(&event.to_string());
        let more = only_if(
            events.len() > 1,
            format!(" (and {} more)", events.len() - 1),
        );
        let is_last = all.last().is_some_and(|last| last.at_ms == event.at_ms);
        let result = words(event).unwrap_or_else(|| {
            let without_agreement = if !is_last {
                "no agreement before the next event"
            } else if summary.verdict == Verdict::Exhausted.name() {
                "the run was cut short, so no time to recover is known"
            } else {
                "no agreement afterwards"
            };
            without_agreement.to_owned()
        });
        rows.push(format!("at {at}, {what}{more}: {result}"));
    }
    rows
}

/// What the nodes have agreed on after an event, if anything. "Recovered" would suggest that nothing
/// was lost, but they may agree on fewer stitches.
fn words(event: &Disruption) -> Option<String> {
    let invalid = event.invalid_after_ms.map(|after_ms| {
        if after_ms == 0.0 {
            "still agreed, on an invalid stitching"
        } else {
            "agreed again, on an invalid stitching"
        }
    });
    let Some(recovery_ms) = event.recovery_ms else {
        return invalid.map(str::to_owned);
    };
    let time = wording::milliseconds(recovery_ms);
    Some(match invalid {
        Some(invalid) => format!("{invalid}; on a valid one after {time}"),
        None if recovery_ms == 0.0 => "no view changed".to_owned(),
        None => format!("agreed again after {time}"),
    })
}

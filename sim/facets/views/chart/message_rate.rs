//! Messages sent per interval, for the `convergence` chart and the pages.

use huddle_problem::outcome::MessageHistogram;
use huddle_problem::plan::MILLISECOND;
use serde::Serialize;

use crate::wording::milliseconds;

/// A run is divided into at most this many intervals.
const MAX_BARS: f64 = 100.0;

/// The bars of a histogram over time.
#[derive(Clone, Debug, Serialize)]
pub struct MessageRate {
    /// The length of an interval: 1, 2 or 5 times a power of ten.
    pub interval_ms: f64,
    /// The messages sent in each interval from the start of the run.
    pub sent: Vec<u64>,
    /// What the bars show, with the length of an interval.
    pub caption: String,
}

impl MessageRate {
    /// Joins recorded intervals into bars that are wide enough for a run of this length.
    pub fn of(histogram: &MessageHistogram, end_ms: f64) -> Self {
        let recorded_ms = histogram.width as f64 / MILLISECOND as f64;
        let round =
            (0..16).flat_map(|exponent| [1, 2, 5].map(|factor| factor * 10_u64.pow(exponent)));
        let joined = round
            .into_iter()
            .find(|joined| *joined as f64 * recorded_ms * MAX_BARS >= end_ms)
            .unwrap_or(1);
        let interval_ms = joined as f64 * recorded_ms;
        let bars = histogram
            .sent
            .chunks(usize::try_from(joined).unwrap_or(usize::MAX));
        let caption = if histogram.sent.iter().all(|sent| *sent == 0) {
            "Messages sent: none".to_owned()
        } else {
            format!("Messages sent per {}", milliseconds(interval_ms))
        };
        Self {
            interval_ms,
            sent: bars
                .map(|bins| bins.iter().copied().fold(0, u64::saturating_add))
                .collect(),
            caption,
        }
    }
}

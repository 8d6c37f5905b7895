//! The progress of an auction with standing bids. Its holders change until the end, so views and
//! reassignments alone look like an oscillation.

use huddle_problem::model::order::OrderSlice;
use huddle_record::{LastBids, PriceTable, Recording};

use crate::axis::Axis;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style;

/// The sum of the prices of all request nodes over time.
pub(super) struct RisingBids {
    /// Each with the time from which it holds, in milliseconds.
    sums: Vec<(f64, f64)>,
}

impl RisingBids {
    pub const HEADING: &str = "Progress: the sum of the holders' bids, in credits";

    /// `None` unless the prices of the run are standing bids.
    pub fn of(recording: &Recording) -> Option<Self> {
        recording.sections.get::<LastBids>()?;
        let table = recording.sections.get::<PriceTable>()?;
        // By how much the sum changes at each time. A price counts as its first until then.
        let mut changes = Vec::new();
        for rows in table.requests.values() {
            let mut before = None;
            for (at_ms, price) in rows.iter().filter_map(|it| Some((it.at_ms, it.price?))) {
                changes.push(match before.replace(price) {
                    None => (0.0, price),
                    Some(before) => (at_ms, price - before),
                });
            }
        }
        changes.order_by(|one, other| one.0.total_cmp(&other.0));

        let mut sums = Vec::new();
        let mut sum = 0.0;
        for at_once in changes.chunk_by(|one, next| one.0 == next.0) {
            sum += at_once.iter().map(|(_, change)| change).sum::<f64>();
            sums.push((at_once[0].0, sum));
        }
        Some(Self { sums })
    }

    pub fn axis(&self) -> Axis {
        Axis::rounded(self.sums.iter().map(|(_, sum)| *sum), 3)
    }

    pub fn draw(&self, scene: &mut Scene, plot: &Plot, end_ms: f64) {
        let corners = plot.steps(self.sums.iter().copied(), end_ms);
        scene.line(corners, 1.5, style::INK);
    }
}

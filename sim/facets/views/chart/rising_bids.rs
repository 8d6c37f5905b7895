//! The progress of an auction with standing bids. Its holders change until the end, so views and
//! reassignments alone look like an oscillation.

use huddle_problem::model::order::OrderSlice;
use huddle_problem::wording::figure;
use huddle_record::{LastBids, PriceTable, Recording};
use itertools::Itertools;

use crate::axis::Axis;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style;
use crate::wording::milliseconds;

/// The sum of the prices of all request nodes over time.
pub(super) struct RisingBids {
    /// Each with the time from which it holds, in milliseconds.
    sums: Vec<(f64, f64)>,
    /// Whether the bids are costs. They are then positive amounts here, which fall.
    is_purchase: bool,
}

impl RisingBids {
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
        let is_purchase = sum < 0.0;
        if is_purchase {
            for (_, sum) in &mut sums {
                *sum = 0.0 - *sum;
            }
        }
        Some(Self { sums, is_purchase })
    }

    pub fn heading(&self) -> &'static str {
        if self.is_purchase {
            "Progress: the sum of what the holders ask, in credits"
        } else {
            "Progress: the sum of the holders' bids, in credits"
        }
    }

    /// The times at which the sum changes.
    pub fn changes(&self) -> impl Iterator<Item = f64> {
        let steps = self.sums.iter().tuple_windows();
        steps.filter_map(|((_, before), (at_ms, sum))| (before != sum).then_some(*at_ms))
    }

    /// The sum at a time, in a few words.
    pub fn caption(&self, at_ms: f64) -> String {
        let sum = self.sums.iter().rfind(|(from_ms, _)| *from_ms <= at_ms);
        let noun = if self.is_purchase { "asks" } else { "bids" };
        format!("{noun}: {}", figure(sum.map_or(0.0, |(_, sum)| *sum), 1))
    }

    /// Why a run goes on although all nodes agree; `None` if no holder's bid has changed.
    pub fn note(&self) -> Option<String> {
        let last = milliseconds(self.changes().last()?);
        Some(format!(
            "Nodes can agree on the holders after each round of bids, so agreement does not mean that \
             the auction is over. The bids of holders last changed at {last}."
        ))
    }

    pub fn axis(&self) -> Axis {
        Axis::rounded(self.sums.iter().map(|(_, sum)| *sum), 3)
    }

    pub fn draw(&self, scene: &mut Scene, plot: &Plot, end_ms: f64) {
        let corners = plot.steps(self.sums.iter().copied(), end_ms);
        scene.line(corners, 1.5, style::INK);
    }
}

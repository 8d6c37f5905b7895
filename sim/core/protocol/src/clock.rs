//! The clock of a Dutch auction: the price falls, and a node announces its bid when the price
//! reaches its credits.

use huddle_model::Credits;
use huddle_model::bidding::{Auction, Bidding, Start};
use huddle_model::time::Nanos;
use huddle_model::wording::milliseconds;
use itertools::Itertools;

/// A price that falls linearly.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DutchClock {
    /// The price at the start.
    pub highest: Credits,
    /// The price at the end: the lowest possible bid.
    pub lowest: Credits,
    /// When it begins to fall: as soon as a node can start.
    pub begins: Nanos,
    /// Time from the highest to the lowest credits.
    pub duration: Nanos,
}

impl DutchClock {
    /// The clock of an auction in which bids of these credits are possible; `None` for an English
    /// auction.
    pub fn new(bidding: &Bidding, possible: impl Iterator<Item = Credits>) -> Option<Self> {
        let Auction::Dutch { duration, start } = bidding.auction else {
            return None;
        };
        let (lowest, highest_bid) = possible.minmax().into_option().unwrap_or_default();
        // A scenario may choose where the clock starts. The price must not rise, though.
        let highest = start
            .and_then(Credits::from_f64)
            .unwrap_or(highest_bid)
            .max(lowest);
        let begins = match &bidding.start {
            // If it fell before any node can start, the highest bids would all be made at once.
            Start::All(time) => time.least(),
            Start::Nodes(_) => 0,
        };
        Some(Self {
            highest,
            lowest,
            begins,
            duration,
        })
    }

    /// When the price reaches these credits: at the start if they are above the range, at the end
    /// if they are below it.
    pub fn reaches(&self, credits: Credits) -> Nanos {
        // If all bids are equal, the span is empty, and all are reached at the start.
        let span = (self.highest - self.lowest).micros().max(1) as u128;
        let fallen = (self.highest - credits).micros().max(0) as u128;
        self.begins + (u128::from(self.duration) * fallen.min(span) / span) as Nanos
    }

    /// Tells the user the range and duration, which are mostly computed and not in the scenario.
    pub fn warning(&self) -> String {
        let duration = milliseconds(self.duration as f64 / 1e6);
        format!(
            "The Dutch clock falls from {} to {} credits in {duration}.",
            self.highest, self.lowest
        )
    }
}

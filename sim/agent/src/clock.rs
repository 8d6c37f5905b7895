//! The clock of a Dutch auction: the price falls, and a node announces its bid when the price
//! reaches its credits.

use huddle_problem::model::Credits;
use huddle_problem::plan::{Auction, Bidding, Nanos, Start};

/// A price that falls linearly.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DutchClock {
    /// Credits at the start.
    pub highest: Credits,
    /// Credits at the end.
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
        let range = possible.fold(None, |range: Option<(Credits, Credits)>, credits| {
            let (lowest, highest) = range.unwrap_or((credits, credits));
            Some((lowest.min(credits), highest.max(credits)))
        });
        let (lowest, computed) = range.unwrap_or_default();
        let highest = start
            .and_then(Credits::from_f64)
            .unwrap_or(computed)
            .max(lowest);
        let begins = if let Start::All(time) = &bidding.start {
            time.least()
        } else {
            0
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
        let span = (self.highest - self.lowest).micros().max(1) as u128;
        let fallen = (self.highest - credits).micros().max(0) as u128;
        self.begins + (u128::from(self.duration) * fallen.min(span) / span) as Nanos
    }

    /// One sentence for the recording.
    pub fn warning(&self) -> String {
        let milliseconds = self.duration as f64 / 1e6;
        format!(
            "The Dutch clock falls from {} to {} credits in {milliseconds} ms.",
            self.highest, self.lowest
        )
    }
}

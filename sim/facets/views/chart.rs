//! The charts of a request, each composed as a scene.

pub mod captions;
pub mod convergence;
pub(crate) mod disruptions;
pub mod heading;
pub mod headline;
pub mod holders;
pub mod markers;
pub mod message_rate;
mod rising_bids;
pub mod stability;
pub mod stitching;
pub mod view_colors;

use huddle_chart::Chart;

/// Who agrees with whom over time, with the welfare of the leading view and the messages sent.
pub const CONVERGENCE: Chart = Chart::new("convergence", |recording, width| {
    convergence::compose(recording, width, &Panel::ALL)
});

/// The holder of each request node over time, and the number of reassignments.
pub const STABILITY: Chart = Chart::new("stability", stability::compose);

/// Both graphs and the stitches between them.
pub const STITCHING: Chart = Chart::new("stitching", stitching::compose);

/// A panel of the convergence chart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    /// The container at a few moments, each node in the colour of its view.
    Maps,
    /// The shares of the views over time, and the agreement.
    Agreement,
    /// The welfare of the leading view over time.
    Welfare,
    /// Messages sent per interval.
    Messages,
}

impl Panel {
    /// All panels, from the top down.
    pub const ALL: [Self; 4] = [Self::Maps, Self::Agreement, Self::Welfare, Self::Messages];

    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Maps => "maps",
            Self::Agreement => "agreement",
            Self::Welfare => "welfare",
            Self::Messages => "messages",
        }
    }
}

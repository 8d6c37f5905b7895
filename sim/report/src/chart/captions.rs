//! What the curves of a run show. The `convergence` chart, `report.html` and `comparison.html` draw
//! the same curves, each in its own way, and share these texts.

use huddle_record::Summary;
use serde::Serialize;

/// The name of a curve and its explanation.
pub type Caption = (&'static str, &'static str);

/// The captions of all curves.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Captions {
    /// Agreement over time.
    pub agreement: Caption,
    /// Welfare over time.
    pub welfare: Caption,
    /// Messages in flight over time.
    pub in_flight: Caption,
}

impl Captions {
    /// The captions for one run, or for several in one chart.
    pub fn of(runs: &[&Summary]) -> Self {
        let exact = runs
            .iter()
            .filter(|run| run.watches_all_in_flight())
            .count();
        let in_flight = match exact {
            0 => "at each sample; there may be more in between",
            exact if exact == runs.len() => "maximum since the previous sample",
            _ => {
                "at each sample; in virtual runs of up to 256 nodes, maximum since the previous \
                 sample"
            }
        };
        Self {
            agreement: (
                "Agreement",
                "share of live nodes that hold what their component settles on",
            ),
            welfare: ("Welfare", "of the view that most nodes hold, in credits"),
            in_flight: ("Messages in flight", in_flight),
        }
    }
}

//! What the curves of a run show. The `convergence` chart, `report.html` and `comparison.html` draw
//! the same curves, each in its own way, and share these texts.

use serde::Serialize;

/// The name of a curve and its explanation.
pub type Caption = (&'static str, &'static str);

/// The captions of all curves.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Captions {
    /// The shares of the views over time.
    pub views: Caption,
    /// Agreement over time.
    pub agreement: Caption,
    /// Welfare over time.
    pub welfare: Caption,
    /// The same if each node knows only its own part.
    pub welfare_of_holdings: Caption,
}

/// The texts.
pub const CAPTIONS: Captions = Captions {
    views: ("Agreement", "share of live nodes with each view"),
    agreement: (
        "Agreement",
        "share of the live nodes that hold the leading view of their component",
    ),
    welfare: ("Welfare", "of the leading view, in credits"),
    welfare_of_holdings: ("Welfare", "of what the nodes hold, in credits"),
};

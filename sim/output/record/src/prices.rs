//! What a run has recorded of its market. One facet writes and reads it, and others may show it.

use huddle_problem::model::Expression;
use huddle_problem::outcome::Verdict;
use indexmap::IndexMap;
use serde::{Deserialize, Serialize};

use crate::Summary;

/// What a summary says of a run whose nodes have recorded prices or other values.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct PriceSummary {
    /// How often a price or its holder has changed.
    pub price_changes: u64,
}

impl Summary {
    /// Whether nodes may still have been bidding when the run ended.
    pub fn is_bidding_open(&self) -> bool {
        let open = [Verdict::Exhausted, Verdict::Oscillating].map(Verdict::name);
        self.partial || open.contains(&self.verdict.as_str())
    }

    /// The formula by which nodes have bid, if not by their credits.
    pub fn bid_formula(&self) -> Option<Expression> {
        #[derive(Deserialize)]
        struct Key {
            bid_formula: Expression,
        }
        Some(self.sections.get::<Key>()?.bid_formula)
    }
}

/// `prices.csv` as it was read back, which is a section of a [`Recording`](crate::Recording).
#[derive(Clone, Debug, Default)]
pub struct PriceTable {
    /// The names of the further columns.
    pub value_names: Vec<String>,
    /// The rows of each request node by its name, in time order.
    pub requests: IndexMap<String, Vec<PriceRow>>,
}

/// A request node at one moment.
#[derive(Clone, Debug)]
pub struct PriceRow {
    /// Milliseconds since the start of the run.
    pub at_ms: f64,
    /// In credits; `None` if only other values were recorded so far.
    pub price: Option<f64>,
    /// The name of the node that holds it at this price.
    pub holder: Option<String>,
    /// In the order of [`PriceTable::value_names`].
    pub values: Vec<Option<f64>>,
}

impl PriceTable {
    /// The last price of a request node.
    pub fn final_price(&self, request: &str) -> Option<f64> {
        self.requests.get(request)?.last()?.price
    }
}

/// `last_bids.csv` as it was read back. A recording has this section if its prices are standing bids.
#[derive(Clone, Debug, Default)]
pub struct LastBids(pub Vec<LastBid>);

/// Where the standing bid of one node on one request node has stopped.
#[derive(Clone, Debug, Deserialize)]
pub struct LastBid {
    /// The name of the request node.
    pub request: String,
    /// The name of the bidder.
    pub node: String,
    /// In credits.
    pub bid: f64,
    /// When it was made, in milliseconds since the start of the run.
    pub time_ms: f64,
    /// Whether the node holds the request node in the end.
    pub holds: bool,
}

/// `drop_outs.csv` as it was read back. A recording has this section if its nodes have recorded
/// prices that are no standing bids.
#[derive(Clone, Debug, Default)]
pub struct DropOuts(pub Vec<DropOut>);

/// Where one node has left the bidding on one request node.
#[derive(Clone, Debug, Deserialize)]
pub struct DropOut {
    /// The name of the request node.
    pub request: String,
    /// The name of the bidder.
    pub node: String,
    /// The price that has beaten its last bid, in credits.
    pub price: f64,
}

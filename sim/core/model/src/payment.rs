//! What the payments for requests and for jobs have in common: why one is limited, and how gains
//! shrink.

use serde::{Deserialize, Serialize};

use crate::Credits;

/// Why a payment is not what its rule says. A node may then gain by lying.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Limit {
    /// The holder pays its bid. VCG asks more, since fewer request nodes would be stitched without
    /// it.
    Pivotal,
    /// The holder pays its bid. VCG asks more, since the outcome is not the best for the bids.
    NotOptimal,
    /// The holder pays its bid, which is less than its prices.
    PriceAboveBid,
    /// The holder pays its reserves, which are more than the rule asks.
    Reserve,
    /// The gain of the holder has shrunk, so that a group meets the sum of its reserves.
    GroupReserve,
}

impl Limit {
    /// Its name in `summary.json` and `payments.csv`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Pivotal => "pivotal",
            Self::NotOptimal => "not_optimal",
            Self::PriceAboveBid => "price_above_bid",
            Self::Reserve => "reserve",
            Self::GroupReserve => "group_reserve",
        }
    }

    /// In words that follow "limited".
    pub fn words(self) -> &'static str {
        match self {
            Self::Pivotal | Self::NotOptimal | Self::PriceAboveBid => "to the bid",
            Self::Reserve => "to the reserve",
            Self::GroupReserve => "by the reserves of the group",
        }
    }

    /// Why it applies, in words that follow "since".
    pub fn cause(self) -> &'static str {
        match self {
            Self::Pivotal => {
                "fewer request nodes would be stitched without the holder, which a `reserve` on \
                 each prevents"
            }
            Self::NotOptimal => "the outcome is not the best for the bids",
            Self::PriceAboveBid => "the price was higher",
            Self::Reserve => "the rule asked for less",
            Self::GroupReserve => "the payments together would have missed their sum",
        }
    }
}

/// Divides an amount in proportion to weights of at least 0, so that no millionth is lost. If all
/// weights are 0, the first part is the whole amount.
pub fn apportion(amount: Credits, weights: &[Credits]) -> Vec<Credits> {
    let total: i128 = weights.iter().map(|it| i128::from(it.micros())).sum();
    let mut parts = Vec::with_capacity(weights.len());
    let mut weight_so_far = 0;
    let mut given = Credits::ZERO;
    for weight in weights {
        weight_so_far += i128::from(weight.micros());
        let micros = (i128::from(amount.micros()) * weight_so_far).checked_div(total);
        let due = micros.map_or(amount, |micros| Credits::from_micros(micros as i64));
        parts.push(due - given);
        given = due;
    }
    parts
}

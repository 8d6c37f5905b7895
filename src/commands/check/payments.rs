//! The range of what holders pay over all orders of messages, where they pay the prices or the
//! standing bids that they set.
//!
//! Otherwise, payments follow from the stitching, so they are as certain as that is.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use huddle_sim::Registry;
use huddle_sim::facets::market;
use huddle_sim::model::{ContainerId, Credits};
use huddle_sim::outcome::Holdings;
use huddle_sim::plan::Plan;
use huddle_sim::runtime::explore::{CheckResult, Conclusion, PaymentBasis, Quote};
use itertools::Itertools;
use serde_json::{Value as Json, json};

use crate::wording::amount;

/// What a check can say about payments.
pub enum Payments {
    /// They follow from the stitching, the work is no request, or the check has found a counterexample.
    Irrelevant,
    /// Why there is no range.
    Unchecked(&'static str),
    Found(Ranges),
}

/// The lowest and the highest amounts in the runs in which no node is gone.
pub struct Ranges {
    /// By each node that holds anything in some run.
    holders: BTreeMap<ContainerId, Range>,
    revenue: Range,
    /// Whether all runs were explored.
    is_proven: bool,
}

#[derive(Clone, Copy)]
struct Range {
    lowest: Credits,
    highest: Credits,
}

impl Payments {
    pub fn of(plan: &Plan, result: &CheckResult, registry: &Registry) -> Self {
        let is_proven = result.conclusion.is_proof();
        let has_counterexample = !is_proven && result.conclusion != Conclusion::Undecided;
        // The check of jobs proves invariants, and does not collect the ends of runs.
        if has_counterexample || !registry.kind(plan).has_optimum() {
            return Self::Irrelevant;
        }
        let Ok(run) = registry.resolve(plan, plan.run.seed) else {
            return Self::Irrelevant;
        };
        if PaymentBasis::of(plan.bidding.payment, run.protocol.pricing).is_none() {
            return Self::Irrelevant;
        }
        let mut ends = BTreeSet::new();
        for end in &result.intact_ends {
            let holdings = Holdings::of(&plan.instance, end.views.survivors());
            let events = end.quotes.iter().flat_map(Quote::events);
            match market::pay_final_prices(&run, &holdings, events) {
                Ok(payments) => ends.insert(payments),
                Err(why) => return Self::Unchecked(why),
            };
        }

        let revenues = ends.iter().map(|end| end.values().copied().sum());
        let Some(revenue) = Range::of(revenues) else {
            return Self::Unchecked(if result.outcomes.is_empty() {
                "no run was followed to its end"
            } else {
                "a node is gone at the end of each run that was tried"
            });
        };
        let mut holders = BTreeMap::new();
        for &node in ends.iter().flat_map(BTreeMap::keys).unique() {
            let paid = ends
                .iter()
                .map(|end| end.get(&node).copied().unwrap_or_default());
            holders.extend(Range::of(paid).map(|range| (node, range)));
        }
        Self::Found(Ranges {
            holders,
            revenue,
            is_proven,
        })
    }

    /// Whether an outcome has prices besides its stitching.
    pub fn are_paid(&self) -> bool {
        !matches!(self, Self::Irrelevant)
    }

    /// Whether some holder pays more in one run than in another.
    pub fn vary(&self) -> bool {
        let Self::Found(ranges) = self else {
            return false;
        };
        ranges.holders.values().any(|it| it.lowest < it.highest)
    }

    /// The rows of the screen, each with its label. `may_lose_nodes` says whether some runs do.
    pub fn rows(&self, plan: &Plan, may_lose_nodes: bool) -> Vec<(&'static str, String)> {
        let ranges = match self {
            Self::Irrelevant => return Vec::new(),
            Self::Unchecked(why) => return vec![("unchecked", format!("the payments: {why}"))],
            Self::Found(ranges) => ranges,
        };
        let mut rows = Vec::new();
        for (node, range) in &ranges.holders {
            let name = plan.instance.container.name(*node);
            let label = if rows.is_empty() { "payments" } else { "" };
            let verb = if range.is_negative() {
                "is paid"
            } else {
                "pays"
            };
            rows.push((label, format!("{name} {verb} {range}")));
        }
        let runs = if ranges.is_proven {
            "all runs"
        } else {
            "the runs that were tried"
        };
        let which = if may_lose_nodes {
            " in which no node is gone"
        } else {
            ""
        };
        let label = if ranges.revenue.is_negative() {
            "spending"
        } else {
            "revenue"
        };
        rows.push((label, format!("{} in {runs}{which}", ranges.revenue)));
        rows
    }

    pub fn json(&self, plan: &Plan) -> Json {
        match self {
            Self::Irrelevant => Json::Null,
            Self::Unchecked(why) => json!({"not_checked": why}),
            Self::Found(ranges) => {
                let holders = ranges.holders.iter();
                let holders =
                    holders.map(|(node, it)| (plan.instance.container.name(*node), it.json()));
                json!({
                    "proven": ranges.is_proven,
                    "revenue": ranges.revenue.json(),
                    "holders": Json::from_iter(holders),
                })
            }
        }
    }
}

impl Range {
    fn of(amounts: impl Iterator<Item = Credits>) -> Option<Self> {
        let (lowest, highest) = amounts.minmax().into_option()?;
        Some(Self { lowest, highest })
    }

    /// Whether money only goes to the holders. It is then shown without its sign.
    fn is_negative(self) -> bool {
        self.lowest < Credits::ZERO && self.highest <= Credits::ZERO
    }

    fn json(self) -> Json {
        json!({"lowest": self.lowest.to_f64(), "highest": self.highest.to_f64()})
    }
}

impl fmt::Display for Range {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [mut from, mut to] = [self.lowest, self.highest].map(Credits::to_f64);
        if self.is_negative() {
            (from, to) = (to.abs(), from.abs());
        }
        if self.lowest == self.highest {
            write!(formatter, "{}", amount(from))
        } else {
            write!(formatter, "{} to {}", amount(from), amount(to))
        }
    }
}

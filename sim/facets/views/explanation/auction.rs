//! Reads bids and reassignments of a request node from the recording.

use std::collections::BTreeSet;
use std::fmt;

use huddle_problem::model::{RequestId, Value};
use huddle_problem::plan::Plan;
use huddle_problem::run::Pricing;
use huddle_problem::wording::decimal;
use huddle_record::{DropOuts, LastBids, PriceTable, Recording};
use itertools::{Itertools, izip};
use rustc_hash::FxHashMap;
use serde::Serialize;

use crate::views::chart::disruptions;

/// An announced bid.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Bid {
    /// Time, in milliseconds.
    pub at_ms: f64,
    /// The bid with its boosts; `null` for a withdrawal.
    pub credits: Option<f64>,
}

/// A request node gets another holder, or loses its holder.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Reassignment {
    /// Time, in milliseconds.
    pub at_ms: f64,
    /// The holder before; `null` if the leading view had none.
    pub from: Option<String>,
    /// The holder afterwards.
    pub to: Option<String>,
}

/// At which bid or price a node has given up on a request node, or stood when the run ended.
#[derive(Clone, Copy)]
pub struct DropOut {
    pub amount: f64,
    words: &'static str,
    /// Whether the node is gone, and the others still reckon with its bid.
    pub is_unnoticed: bool,
}

impl fmt::Display for DropOut {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.words, decimal(self.amount, 6))?;
        if self.is_unnoticed {
            formatter.write_str("; it is gone, but nobody has noticed, so its bid still counts")?;
        }
        Ok(())
    }
}

/// What a run has recorded of the bidding on each request node.
pub struct Auctions<'a> {
    prices: Option<&'a PriceTable>,
    has_standing_bids: bool,
    /// Whether the run was stopped while losers could still bid.
    is_open: bool,
    /// By the position of a request node, and the name of a bidder; in time order.
    bids: FxHashMap<(RequestId, &'a str), Vec<Bid>>,
    /// By the names of both, the last standing bid of a node, or else the price that has beaten it.
    /// `None` if neither was recorded.
    last_amounts: Option<FxHashMap<(&'a str, &'a str), f64>>,
    /// The container nodes that are down at the end.
    gone: BTreeSet<&'a str>,
}

impl<'a> Auctions<'a> {
    pub fn of(recording: &'a Recording) -> Self {
        let mut bids: FxHashMap<_, Vec<Bid>> = FxHashMap::default();
        for bid in recording.bids.iter().flat_map(|record| &record.bids) {
            let own = bids.entry((RequestId(bid.request), bid.bidder.as_str()));
            own.or_default().push(Bid {
                at_ms: crate::milliseconds(bid.at),
                credits: bid.credits,
            });
        }
        let standing = recording.sections.get::<LastBids>().map(|rows| {
            let rows = rows.0.iter();
            rows.map(|it| ((&*it.request, &*it.node), it.bid)).collect()
        });
        let beaten = recording.sections.get::<DropOuts>().map(|rows| {
            let rows = rows.0.iter();
            rows.map(|it| ((&*it.request, &*it.node), it.price))
                .collect()
        });
        Self {
            prices: recording.sections.get::<PriceTable>(),
            has_standing_bids: standing.is_some(),
            is_open: recording.summary.is_bidding_open(),
            bids,
            last_amounts: standing.or(beaten),
            gone: disruptions::stopped(&recording.summary.disruptions),
        }
    }

    /// The recorded bids of a container node on a request node, in time order.
    pub fn bids(&self, request: RequestId, bidder: &str) -> Vec<Bid> {
        self.bids
            .get(&(request, bidder))
            .cloned()
            .unwrap_or_default()
    }

    /// The pairs of a request node and a container node that is known to have bid on it, some of them
    /// twice. `names` are those of all request nodes.
    pub fn bidders(&self, names: &[&'a str]) -> impl Iterator<Item = (&'a str, &'a str)> {
        let announced = self.bids.keys();
        let announced =
            announced.filter_map(|(request, node)| Some((*names.get(request.index())?, *node)));
        let priced = self.last_amounts.iter().flat_map(FxHashMap::keys);
        announced.chain(priced.copied())
    }

    /// Where a node that does not hold a request node has given up on it; `None` without prices.
    pub fn drop_out(&self, request: &str, node: &str) -> Option<DropOut> {
        let amounts = self.last_amounts.as_ref();
        let own = amounts.and_then(|it| it.get(&(request, node)).copied());
        // Each has its words for an auction that is over, and for one that is not.
        let at = |[over, open]: [&'static str; 2], amount| {
            Some(DropOut {
                amount,
                words: if self.is_open { open } else { over },
                is_unnoticed: own.is_some() && self.gone.contains(node),
            })
        };
        if self.has_standing_bids {
            let words = ["stopped at a bid of", "when the run ended, it had bid"];
            return at(words, own?);
        }
        let last = self.prices?.requests.get(request)?.last()?;
        let last_price = last.price?;
        let words = match own {
            Some(price) if price <= last_price => {
                let words = ["dropped out at a price of", "was last outbid at a price of"];
                return at(words, price);
            }
            // That price was cut later, or had a subsidy that the last one has not.
            Some(_) => [
                "dropped out, and stayed out at a price of",
                "was outbid, and the run ended at a price of",
            ],
            None if last.holder.as_deref() == Some(node) => ["has made the last bid, of"; 2],
            None if amounts.is_none() => ["the bidding ended at", "the run ended at a price of"],
            None => [
                "never had the highest bid, and the bidding ended at",
                "had not yet had the highest bid, and the run ended at a price of",
            ],
        };
        at(words, last_price)
    }
}

/// The whole reason why a node does not hold a request node: where it gave up, and why that was right.
pub fn with_drop_out(drop_out: Option<DropOut>, why: Option<String>) -> String {
    drop_out
        .map(|it| it.to_string())
        .into_iter()
        .chain(why)
        .join("; ")
}

/// Whether a run has recorded prices that may have opened with a subsidy.
pub fn has_subsidies(plan: &Plan, recording: &Recording) -> bool {
    if recording.sections.get::<PriceTable>().is_none() {
        return false;
    }
    let run = crate::Registry::default().resolve(plan, recording.summary.seed);
    run.is_ok_and(|run| run.protocol.pricing == Pricing::Subsidised)
}

/// Leaves out the earlier bids that are above the last price. They were made with a subsidy that has
/// been bid away since, or before a cut, so they cannot be compared with it.
pub fn drop_above(bids: &mut Vec<Bid>, last_price: f64) {
    let last = bids.pop();
    bids.retain(|bid| bid.credits.is_none_or(|credits| credits <= last_price));
    bids.extend(last);
}

/// Whether the bids of a container node were recorded.
pub fn are_recorded(recording: &Recording, bidder: &str) -> bool {
    let nodes = recording.summary.event_nodes.as_ref();
    // A strategy of one's own need not report its bids.
    let has_bids = recording.bids.as_ref().is_some_and(|bids| bids.total > 0);
    has_bids && nodes.is_none_or(|nodes| nodes.iter().any(|node| node == bidder))
}

/// The reassignments of a request node; `None` if the time series was not recorded.
pub fn reassignments(recording: &Recording, request: &str) -> Option<Vec<Reassignment>> {
    let time_series = recording.time_series.as_ref()?;
    let of_request = time_series
        .requests
        .iter()
        .find(|time_series| time_series.name == request)?;
    let before = std::iter::once(&None).chain(&of_request.holder);
    let changes =
        izip!(&time_series.time_ms, before, &of_request.holder).filter(|(_, from, to)| from != to);
    Some(
        changes
            .map(|(&at_ms, from, to)| Reassignment {
                at_ms,
                from: from.clone(),
                to: to.clone(),
            })
            .collect(),
    )
}

/// The most boosts on one bid that are recognised.
const MAX_BOOSTS: usize = 4;

/// The factors by which a strategy raises bids: its parameters whose names end in `_boost`.
pub fn boosts(plan: &Plan) -> Vec<(&'static str, f64)> {
    let table = huddle_catalogue::builtin::for_requests();
    let entry = table.entry(plan).into_iter();
    let parameters = entry.flat_map(|entry| &entry.spec.parameters);
    let boosts = parameters
        .filter(|parameter| parameter.name.ends_with("_boost"))
        .filter_map(|parameter| {
            let set = plan
                .bidding
                .parameters
                .get(parameter.name)
                .or(parameter.default.as_ref());
            Some((parameter.name, set.and_then(Value::number)?))
        });
    boosts.collect()
}

/// The factor between the base credits and the last bid, with the fewest boosts that make it up.
/// `None` if there was no bid, or it equals the base credits.
pub fn boost(boosts: &[(&str, f64)], credits: f64, bids: &[Bid]) -> Option<String> {
    let factor = bids.iter().rev().find_map(|bid| bid.credits)? / credits;
    let is = |product: f64| (factor - product).abs() <= 1e-5 * product;
    if !factor.is_finite() || is(1.0) {
        return None;
    }
    let mut choices =
        (1..=MAX_BOOSTS).flat_map(|count| boosts.iter().combinations_with_replacement(count));
    let Some(chosen) = choices.find(|chosen| is(chosen.iter().map(|(_, boost)| boost).product()))
    else {
        return Some(decimal(factor, 4));
    };
    let mut names = chosen
        .into_iter()
        .dedup_with_count()
        .map(|(times, (name, _))| match times {
            1 => (*name).to_owned(),
            _ => format!("{name}, {times} times"),
        });
    Some(format!("{} ({})", decimal(factor, 4), names.join(" and ")))
}

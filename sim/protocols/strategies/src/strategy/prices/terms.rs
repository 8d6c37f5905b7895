//! The terms of an auction: what an operator announces before it begins.
//!
//! They are chosen from the orders of magnitude of all bids, and from whether the request can fit at
//! all. So they say next to nothing about any one node. They stay right if nodes fail.

use huddle_model::random::combine;
use huddle_model::{Credits, Host, Necessity};
use itertools::Itertools;

use super::items::{Candidate, Items};
use super::list::{Entry, Price};
use crate::strategy::knapsack::{Knapsack, Load};

/// One credit.
const CREDIT: Price = Credits::ONE.micros() as Price;

/// A bid that is so many spreads below the median stands for "never".
const OUTLIER: Price = 16;

/// Knapsacks begin to ration items when an offer has sunk by so many spreads. Where all items fit,
/// prices hardly ever get there.
const GLUT: Price = 80;

/// The spreads of its subsidy that count for a rationed request node. With fewer, nodes leave out
/// more than they must; with more, the steps of a price war drown the differences between bids.
const RATION: Price = 4;
const REQUIRED_RATION: Price = 4 * RATION;

/// What an operator finds out about the bidders.
pub struct Survey {
    /// All distinct bids in ascending order, in millionths of a credit.
    bids: Vec<i64>,
    /// The slots of all nodes that bid.
    pub slots: usize,
    /// Whether no node has to choose between items.
    is_unlimited: bool,
    /// Whether any two nodes bid on the same items or on no common one. Then no item is left over
    /// because nodes have taken the wrong ones.
    is_dense: bool,
    /// Whether the items that are not optional need more of something than all knapsacks have.
    is_overfull: bool,
}

impl Survey {
    pub fn of<'h>(items: &Items, hosts: impl Iterator<Item = Host<'h>>) -> Self {
        let mut survey = Self {
            bids: Vec::new(),
            slots: 0,
            is_unlimited: true,
            is_dense: true,
            is_overfull: false,
        };
        let mut balance = Balance::new(items);
        // By item, a hash of all that its first bidder bids on.
        let mut markets = vec![None; items.len()];
        for host in hosts {
            let candidates = items.candidates(host);
            let market = candidates
                .iter()
                .fold(1, |sum, it| combine(sum, it.item as u64));
            for candidate in &candidates {
                survey.bids.push(candidate.value);
                survey.is_dense &= *markets[candidate.item].get_or_insert(market) == market;
            }
            if !candidates.is_empty() {
                survey.slots += items.slots(host);
                survey.is_unlimited &= items.slots(host) >= candidates.len();
                if !items.are_alike() {
                    balance.add(&candidates, items.knapsack(host, &candidates));
                }
            }
        }
        survey.is_overfull = balance.runs_short(items);
        survey.bids.sort_unstable();
        survey.bids.dedup();
        survey
    }
}

/// What all knapsacks have together, and what the items need at least.
struct Balance {
    /// By limit.
    supply: Vec<u64>,
    /// By item, the least that it takes of each limit on any node; `None` if no node bids on it.
    needs: Vec<Option<Vec<Load>>>,
}

impl Balance {
    fn new(items: &Items) -> Self {
        Self {
            supply: Vec::new(),
            needs: vec![None; items.len()],
        }
    }

    fn add(&mut self, candidates: &[Candidate], knapsack: Knapsack) {
        self.supply.resize(knapsack.limits.len(), 0);
        for (sum, limit) in self.supply.iter_mut().zip(knapsack.limits) {
            *sum = sum.saturating_add(limit);
        }
        for (candidate, size) in candidates.iter().zip(knapsack.sizes) {
            // An item has its loads in the same order on every node.
            let needs = self.needs[candidate.item].get_or_insert_with(|| size.loads.clone());
            for (need, load) in needs.iter_mut().zip(size.loads) {
                need.amount = need.amount.min(load.amount);
            }
        }
    }

    fn runs_short(mut self, items: &Items) -> bool {
        for (item, needs) in self.needs.iter().enumerate() {
            if items.necessities(item).all(|it| it == Necessity::Optional) {
                continue;
            }
            for need in needs.iter().flatten() {
                match self.supply[need.limit].checked_sub(need.amount) {
                    Some(rest) => self.supply[need.limit] = rest,
                    None => return true,
                }
            }
        }
        false
    }
}

/// What all nodes know about prices.
#[derive(Clone, Debug)]
pub struct Terms {
    /// The smallest raise of a price.
    pub increment: Price,
    /// Whether a bidder also raises a price by its lead over what it would take otherwise.
    pub jumps: bool,
    /// By item, the lowest price. Below 0 it is a subsidy, which makes nodes take the item at a
    /// loss, or in place of one that is less necessary.
    pub reserves: Vec<Price>,
    /// By item, the first price.
    pub openings: Vec<Price>,
    /// Whether the items cannot all fit into the knapsacks, which then ration them from the start.
    pub is_overfull: bool,
    /// By item, what counts of its subsidy while knapsacks ration items.
    pub rations: Vec<Price>,
    /// How far bids are apart, to within a factor of two.
    pub spread: Price,
    /// More than twice the difference in welfare between any two stitchings. A subsidy of this size
    /// puts the number of request nodes before the welfare.
    offset: Price,
    /// How far below 0 differences between bids can take a price. Only an offset takes it further.
    depth: Price,
}

impl Terms {
    /// Without an `increment`, it follows from the bids.
    pub fn new(survey: &Survey, items: &Items, increment: Option<Credits>, jumps: bool) -> Self {
        let lowest = Price::from(survey.bids.first().copied().unwrap_or(0));
        let highest = Price::from(survey.bids.last().copied().unwrap_or(0));
        let spread: Price = 1 << typical_spread(&survey.bids).ilog2();
        let unit = power_of_ten_below(spread * 3 / 4);
        let below = |bid: Price| (bid - 1).div_euclid(unit) * unit;
        let below_bids = below(lowest);
        let increment = match increment {
            Some(given) => given.micros().into(),
            None if items.are_alike() => unit / 1_000,
            None => spread / 160,
        };
        let count = items.tender.request.len() as Price;
        let range = highest.max(0) - lowest.min(0) + increment;
        // The price of a rationed item may rise by its whole ration, which must not look like an offset.
        let headroom = if items.are_alike() { 1 } else { 100 };
        let offset = 2 * (count + 1) * 10 * headroom * power_of_ten_below(range);

        // With slots, a price makes up for a chain of nodes that each give way to the next.
        let chain = if items.are_alike() { count } else { 1 };
        let depth = (chain * range - below_bids.min(0)).min(offset / 2);

        // Often it is enough that every item is worth its reserve price. A whole offset would only
        // have to be bid away again. But where slots are scarce, nobody would bid a smaller subsidy
        // away, and unlike the offset, it could not be told from the price.
        let mut necessities = (0..items.len()).flat_map(|item| items.necessities(item));
        let is_plain = survey.is_dense
            && necessities.all_equal()
            && (lowest > 0 || survey.slots > items.len());
        let subsidy = |necessity: Necessity| match necessity {
            Necessity::Optional => 0,
            _ if items.are_alike() && (is_plain || survey.is_unlimited) => -below_bids.min(0),
            Necessity::Normal => offset,
            // One item takes the slot of one other, but the resources of many.
            Necessity::Required if items.are_alike() => 2 * offset,
            Necessity::Required => (count + 1) * offset,
        };
        let reserve = |item| -items.necessities(item).map(subsidy).sum::<Price>();
        let reserves: Vec<Price> = (0..items.len()).map(reserve).collect();

        let mut openings = reserves.clone();
        let mut rations = Vec::new();
        if !items.are_alike() {
            // These prices can fall, so they begin where every ordinary bid has some profit. From
            // below an outlier, their steps would never bring them up to the other bids.
            let start = below(lowest_ordinary(&survey.bids, spread));
            let opening = (start - 2 * spread).max(start.min(0));
            for price in &mut openings {
                *price = if *price == 0 { 0 } else { opening };
            }
            rations = self::rations(items, start, spread);
        }
        Self {
            increment: increment.max(1),
            jumps,
            reserves,
            openings,
            is_overfull: survey.is_overfull,
            rations,
            spread,
            offset,
            depth,
        }
    }

    /// Whether an offer at this price shows that the items do not all fit into the knapsacks.
    pub fn is_glut(&self, item: usize, price: Price) -> bool {
        price < self.openings[item] - GLUT * self.spread
    }

    /// A number above 0 that orders entries whose prices cannot be compared without their offsets.
    pub fn rank(&self, entry: &Entry) -> u64 {
        // With slots, prices within one version differ by a few offsets at most.
        let offsets = (entry.price - self.without_offset(entry.price)) / self.offset;
        u64::from(entry.version) << 4 | (offsets + 8).clamp(1, 15) as u64
    }

    /// A price without the multiple of the offset that it contains. If only a part of an offset has
    /// been bid away, that part is left, and can exceed the value of the holder.
    pub fn without_offset(&self, price: Price) -> Price {
        (price + self.depth).rem_euclid(self.offset) - self.depth
    }
}

/// By item, the subsidy that makes it worth some spreads, if ordinary bids begin at `start`.
fn rations(items: &Items, start: Price, spread: Price) -> Vec<Price> {
    // What all bids have in common would act like more subsidy, so it is taken off. But optional
    // items have no subsidy, and must not get ahead of the others.
    let mut necessities = (0..items.len()).flat_map(|item| items.necessities(item));
    let common = if necessities.contains(&Necessity::Optional) {
        start.min(0)
    } else {
        start
    };
    // What is not taken off widens the gap between one large item and several small ones.
    let spread = spread + (start - common) / 2;
    let spreads = |necessity: Necessity| match necessity {
        Necessity::Optional => 0,
        Necessity::Normal => RATION,
        Necessity::Required => REQUIRED_RATION,
    };
    let ration = |item: usize| match items.necessities(item).map(spreads).sum::<Price>() {
        0 => 0,
        spreads => spreads * spread - common,
    };
    (0..items.len()).map(ration).collect()
}

/// A price in credits. Like their sums, it saturates.
pub fn credits(price: Price) -> Credits {
    Credits::from_micros(price.clamp(i64::MIN.into(), i64::MAX.into()) as i64)
}

/// How far distinct, sorted bids would be apart if all gaps between them were the median one. Unlike
/// their range, this ignores a few huge bids, such as those that stand for "never".
fn typical_spread(bids: &[i64]) -> Price {
    let mut gaps: Vec<i64> = bids
        .windows(2)
        .map(|pair| pair[1].saturating_sub(pair[0]))
        .collect();
    if gaps.is_empty() {
        let only = bids.first().map_or(0, |bid| Price::from(*bid).abs());
        return if only == 0 { CREDIT } else { only };
    }
    let middle = (gaps.len() - 1) / 2;
    let (_, median, _) = gaps.select_nth_unstable(middle);
    Price::from(*median) * bids.len() as Price
}

/// The lowest of some sorted bids that is no outlier; 0 if there are none.
fn lowest_ordinary(bids: &[i64], spread: Price) -> Price {
    let Some(&median) = bids.get(bids.len() / 2) else {
        return 0;
    };
    let limit = Price::from(median) - OUTLIER * spread;
    bids[bids.partition_point(|bid| Price::from(*bid) < limit)].into()
}

/// The largest power of ten that is not above a number, and at least 1.
fn power_of_ten_below(number: Price) -> Price {
    Price::pow(10, number.max(1).ilog10())
}

//! What a node bids, and which bids are worth keeping on their way to the entry.

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_model::job::affinity::Peer;
use huddle_model::job::{Kind, Offer};
use huddle_model::order::OrderSlice;
use huddle_model::random::mix;
use huddle_model::{
    Composition, Condition, ContainerId, Credits, Enforce, FreeCapacity, LinkOffer, Value,
};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::links::offer_bytes;
use super::worker::{BEST_LAST_RESORT, last_resort};
use super::{ContractNet, ForMetrics, Job, Labels, Node, Route};
use crate::wire::{AMOUNT, capacity_bytes};

/// A bid of a node on an item of a job, or with its links.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct Bid {
    /// The item; of several that are alike, the first. [`Bid::LINKS`] if it offers links.
    pub item: u16,
    /// The node that bids.
    pub node: ContainerId,
    /// How often it has restarted without memory.
    pub incarnation: u16,
    /// What it bids. `None` if it cannot take the job, but counts for conditions between jobs.
    pub credits: Option<Credits>,
    /// What it bids in money, in a market.
    pub quote: Option<Quote>,
    /// The route to the node; the next step is last.
    pub route: Route,
    /// What the node has free; only for jobs with several tasks, which may share a node.
    pub free_capacity: Option<Arc<FreeCapacity>>,
    /// Only for jobs with conditions that compare nodes.
    pub labels: Option<Arc<Labels>>,
    /// What the links that the node owns have free.
    pub links: Option<Arc<Vec<LinkOffer>>>,
    /// On the first bid of an answer from which some were dropped: all nodes that have bid.
    pub merged: ForMetrics<Option<Arc<Vec<ContainerId>>>>,
}

/// A bid in a market.
#[derive(Clone, Copy, Hash, Debug, Serialize, Deserialize)]
pub struct Quote {
    /// The credits of the bid, unless these only rank it as a last resort.
    pub bid: Credits,
    /// What the soft conditions of the job on attributes count against the node.
    pub penalty: Credits,
    /// The true value, which the node tells no other.
    pub value: ForMetrics<Credits>,
}

/// The bids that a node has in an auction. Most nodes are the last on their route, and have only
/// their own.
pub(super) type Bids = SmallVec<Bid, 1>;

impl Bid {
    /// The item of a bid that offers links, and has no credits. It sorts after all others.
    pub const LINKS: u16 = u16::MAX;

    /// The bid, as seen from the next node on its route.
    pub(super) fn through(mut self, neighbour: u16) -> Self {
        self.route.push(neighbour);
        self
    }

    /// The node that bids, if the bid has its labels.
    pub(super) fn peer(&self) -> Option<Peer<'_>> {
        Some(self.labels.as_ref()?.of(self.node))
    }

    /// The value of one of the labels of that node.
    pub(super) fn label(&self, name: &str) -> Option<&Value> {
        self.labels.as_ref()?.get(name)
    }

    /// What it offers in a market, if it has credits.
    pub(super) fn offer(&self) -> Option<Offer> {
        let quote = self.quote?;
        Some(Offer {
            penalty: quote.penalty,
            preempts: self.is_last_resort(),
            ..Offer::new(self.node, quote.bid)
        })
    }

    /// Whether other jobs would have to leave its node.
    pub(super) fn is_last_resort(&self) -> bool {
        self.credits <= Some(BEST_LAST_RESORT)
    }

    pub(super) fn wire_bytes(&self) -> usize {
        16 + self.route.len() * 2
            + usize::from(self.quote.is_some() && self.is_last_resort()) * AMOUNT
            + usize::from(self.quote.is_some_and(|it| it.penalty != Credits::ZERO)) * AMOUNT
            + self.free_capacity.as_deref().map_or(0, capacity_bytes)
            + self.labels.as_deref().map_or(0, Labels::wire_bytes)
            + self
                .links
                .as_deref()
                .map_or(0, |links| links.iter().map(offer_bytes).sum())
    }
}

/// The nodes whose bids have reached a node, also those that were dropped for better ones. They are
/// only counted, and a node may be listed twice.
#[derive(Clone, Default)]
pub(super) struct Bidders(SmallVec<ContainerId, 4>);

impl Bidders {
    /// Notes the nodes behind bids that have just arrived.
    pub fn add(&mut self, bids: &mut [Bid]) {
        match bids.first_mut().and_then(|first| first.merged.0.take()) {
            Some(all) => self.0.extend(all.iter().copied()),
            None => self.0.extend(bidding_nodes(bids)),
        }
    }

    /// The bids that were kept, for an answer that tells of all these nodes.
    pub fn with(&self, kept: &[Bid]) -> Vec<Bid> {
        let mut bids = kept.to_vec();
        let are_dropped = self.0.len() > bidding_nodes(kept).count();
        if let Some(first) = bids.first_mut().filter(|_| are_dropped) {
            first.merged.0 = Some(Arc::new(self.0.to_vec()));
        }
        bids
    }

    /// Each of the nodes once, in ascending order.
    pub fn distinct(&self) -> Vec<ContainerId> {
        let mut nodes = self.0.to_vec();
        nodes.order();
        nodes.dedup();
        nodes
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// The node of each bid that has credits. Others only show links or labels.
fn bidding_nodes(bids: &[Bid]) -> impl Iterator<Item = ContainerId> {
    let with_credits = bids.iter().filter(|bid| bid.credits.is_some());
    with_credits.map(|bid| bid.node)
}

/// What a node bids on the items of a job. Unless it `may_bid`, it answers as if it had no capacity.
pub(super) fn own_bids(net: &ContractNet, node: &Node, job: &Job, may_bid: bool) -> Bids {
    let kind = &*job.kind;
    let terms = &*job.terms;
    let bidder = &node.own.bidder;
    let free_capacity = (!job.has_one_task()).then(|| Arc::new(node.free_capacity.clone()));
    let is_related = !terms.relations.is_plain();
    let counts_for_spread = || {
        let own = node.own.labels.of(node.id);
        terms.relations.spreads_over(kind, own).any(|counts| counts)
    };
    let mut bids = Bids::new();
    for (item, tasks) in terms.shape.items.iter().enumerate() {
        if terms.shape.alike[item] < item {
            continue;
        }
        let may_run = |task: &u16| bidder.may_run(kind, usize::from(*task));
        let is_suited = tasks.iter().all(may_run);
        let (credits, quote) = if is_suited && !may_bid {
            (None, None)
        } else if is_suited {
            bid_on(net, node, job, tasks).unzip()
        } else if is_related && counts_for_spread() {
            // It only shows that its place is still there.
            (None, None)
        } else {
            continue;
        };
        if credits.is_some() || is_related {
            bids.push(Bid {
                item: item as u16,
                node: node.id,
                incarnation: node.incarnation,
                credits,
                quote: quote.flatten(),
                route: Route::new(),
                free_capacity: free_capacity.clone(),
                labels: terms.needs_labels.then(|| Arc::clone(&node.own.labels)),
                links: None,
                merged: ForMetrics(None),
            });
        }
    }
    if terms.needs_links {
        bids.extend(node.bid_with_links());
    }
    bids
}

/// The credits of a node for tasks that it may run, and its quote if there is a market.
fn bid_on(
    net: &ContractNet,
    node: &Node,
    job: &Job,
    tasks: &[u16],
) -> Option<(Credits, Option<Quote>)> {
    let bidder = &node.own.bidder;
    let reference = job.reference();
    let bid = |capacity| bidder.bid(reference, &job.kind, tasks, capacity);
    let quote = |bid, capacity| {
        let value = ForMetrics(bidder.value(reference, &job.kind, tasks, capacity)?);
        let penalty = bidder.penalty(&job.kind, tasks);
        Some(Quote {
            bid,
            penalty,
            value,
        })
    };
    let is_market = net.scoring.is_market();
    if let Some(usual) = bid(&node.free_capacity) {
        let quote = is_market.then(|| quote(usual, &node.free_capacity));
        return Some((usual, quote.flatten()));
    }
    let victims = net.victims(node, job)?;
    if !is_market {
        return Some((last_resort(node, &victims), None));
    }
    let capacity = node.free_capacity_without(&victims);
    let quote = quote(bid(&capacity)?, &capacity)?;
    Some((last_resort(node, &victims), Some(quote)))
}

/// A random choice of the bids to keep.
#[derive(Clone, Copy)]
pub(super) struct Sampling {
    pub seed: u64,
    /// Whether it only decides between equal bids.
    pub is_for_ties: bool,
}

/// Keeps the bids that the best placement may need. Let R be the number of items: others can take
/// at most R − 1 nodes away, so the R best bids on an item are enough; of items that a condition
/// relates by an attribute the R best in each of its values, and of those with `nshare` alone the R
/// best in each of the R best values. One more is kept, for the case that a node refuses, and
/// another one if a rival sets the price. Where the node itself counts, all are kept.
///
/// With `sampling`, bids are kept at random, as in K. Ousterhout et al., "Sparrow:
/// distributed, low latency scheduling", SOSP 2013. Those for which other jobs would have to leave
/// still come last, and so do those that are too expensive.
pub(super) fn keep_best(net: &ContractNet, bids: &mut Bids, job: &Job, sampling: Option<Sampling>) {
    let spare = 1 + usize::from(net.pays_by_rivals());
    if !job.terms.relations.is_plain() {
        return keep_best_of_classes(net, bids, job, 1 + spare, sampling);
    }
    let kind = &*job.kind;
    let shape = &job.terms.shape;
    let most = shape.items.len() + spare;
    bids.order_by_key(|bid| (bid.item, bid.node));
    bids.dedup_by_key(|bid| (bid.item, bid.node));
    // With paths, it matters where a node lies, and only the holder sees enough to judge that.
    if job.terms.needs_links {
        return;
    }
    // If the preferred nodes are too expensive together, the job may need any of the others.
    if net.scoring.is_market()
        && !job.has_one_task()
        && job.worth.is_some()
        && kind.has_preferences()
    {
        return;
    }
    rank(net, bids, job, sampling);
    // Most jobs are a single task.
    if shape.items.len() == 1 && kind.conditions.is_empty() {
        return bids.truncate(most);
    }
    // For each value of the present item, how many bids there were.
    let mut values: SmallVec<(_, usize), 1> = SmallVec::new();
    let mut item = None;
    bids.retain(|bid| {
        if item.replace(bid.item) != Some(bid.item) {
            values.clear();
        }
        let Some((attributes, is_apart)) = grouping(kind, &shape.items[usize::from(bid.item)])
        else {
            return true;
        };
        let value: Vec<Option<Value>> = attributes
            .iter()
            .map(|attribute| bid.label(attribute).cloned())
            .collect();
        let position = values
            .iter()
            .position(|(known, _)| *known == value)
            .unwrap_or_else(|| {
                values.push((value, 0));
                values.len() - 1
            });
        values[position].1 += 1;
        values[position].1 <= most && !(is_apart && position >= most)
    });
}

/// For a job with conditions towards others: keeps the `most` best bids in each class of nodes, and of
/// those without capacity one.
fn keep_best_of_classes(
    net: &ContractNet,
    bids: &mut Bids,
    job: &Job,
    most: usize,
    sampling: Option<Sampling>,
) {
    rank(net, bids, job, sampling);
    let mut counts = FxHashMap::default();
    let mut known = FxHashSet::default();
    bids.retain(|bid| {
        let Some(peer) = bid.peer().filter(|_| known.insert(bid.node)) else {
            return false;
        };
        let class = job.terms.relations.class_of(&job.kind, peer);
        let count = counts.entry(class).or_insert(0);
        *count += 1;
        *count <= if bid.credits.is_some() { most } else { 1 }
    });
}

/// Orders the bids on each item, the best first, or at random.
#[inline]
fn rank(net: &ContractNet, bids: &mut Bids, job: &Job, sampling: Option<Sampling>) {
    if net.scoring.is_market() {
        return rank_in_market(net, bids, job, sampling);
    }
    match sampling {
        None => bids.sort_by_key(|bid| (bid.item, Reverse(bid.credits), bid.node)),
        Some(Sampling { seed, is_for_ties }) => bids.order_by_key(|bid| {
            let do_credits_count = is_for_ties || bid.is_last_resort();
            (
                bid.item,
                do_credits_count.then_some(Reverse(bid.credits)),
                mix(seed ^ u64::from(bid.node.0)),
            )
        }),
    }
}

/// The same as the auctioneer would choose: affordable bids with free capacity, affordable ones that
/// preempt, and then the cheapest of the rest. So no bid crowds out one that could win.
fn rank_in_market(net: &ContractNet, bids: &mut Bids, job: &Job, sampling: Option<Sampling>) {
    let auctioneer = net.scoring.auctioneer(job.reference());
    let is_at_random = sampling.is_some_and(|it| !it.is_for_ties);
    let key = |bid: &Bid| {
        let offer = bid.offer()?;
        // Of several tasks, only the sum of the bids must be affordable.
        let is_affordable = !job.has_one_task() || auctioneer.job.accepts(offer.bid);
        let amount = match is_affordable {
            true if is_at_random => Credits::ZERO,
            true => offer.score(),
            false => offer.bid,
        };
        let has_free_capacity = is_affordable && !offer.preempts;
        let preemption = bid.credits.filter(|_| is_affordable && offer.preempts);
        let lot = sampling.map(|it| Reverse(mix(it.seed ^ u64::from(bid.node.0))));
        Some((
            has_free_capacity,
            preemption,
            amount,
            lot,
            auctioneer.ties.rank(bid.node),
        ))
    };
    bids.order_by_key(|bid| (bid.item, Reverse(key(bid))));
}

/// The attributes by which conditions relate an item to others, and whether all of them ask for
/// different values. `None` if it matters which node it is.
fn grouping<'k>(kind: &'k Kind, tasks: &[u16]) -> Option<(Vec<&'k str>, bool)> {
    let mut attributes = Vec::new();
    let mut is_apart = true;
    for condition in &kind.conditions {
        let Condition::Composition(condition) = condition else {
            continue;
        };
        if !condition
            .nodes
            .iter()
            .any(|task| tasks.iter().any(|own| u32::from(*own) == task.0))
        {
            continue;
        }
        let is_hard = condition.enforce == Enforce::Hard;
        if condition.composition == Composition::Same && !is_hard {
            return None;
        }
        if let Some(attribute) = condition.composition.attribute() {
            is_apart &= is_hard && matches!(condition.composition, Composition::Nshare(_));
            attributes.push(attribute);
        }
    }
    let is_single = attributes.len() == 1;
    Some((attributes, is_apart && is_single))
}

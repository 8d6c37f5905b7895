//! The auctions of one run. After a fault, all bids are made anew, and only the last auction is paid
//! for. This finds the earlier ones, and what each would have raised.
//!
//! ```text
//!        auction 1           fault       auction 2
//! ──── bids ────┤  at rest     │  unnoticed  ├──── bids ────┤ ──▶ payments
//!                        its end is kept
//! ```
//!
//! Faults that follow each other before any node has reacted begin one auction together.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind};
use huddle_problem::faults::{FaultTimeline, surviving_problem};
use huddle_problem::model::{ContainerId, Instance, Stitching};
use huddle_problem::outcome::{Holdings, Outcome, ViewHistory};
use huddle_problem::plan::{Nanos, Payment, Transport};
use huddle_problem::run::{Pricing, Run};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::last_prices::LastPrices;
use super::noticed::epoch_of;
use super::settlement::AuctionEnd;
use super::vcg;
use crate::milliseconds;

/// The most earlier auctions that are settled, since each needs searches of its own.
const MAX_EARLIER: usize = 200;

/// Which auction the payments of a run belong to, if it has had several.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LastAuction {
    /// Counted from 1.
    pub number: usize,
    /// The time of the last fault or change before its first bid.
    pub after_ms: f64,
    /// The auctions before it that came to rest; the first 200 of them.
    pub earlier: Vec<EarlierAuction>,
}

/// An auction that came to rest, and was then replaced by another one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EarlierAuction {
    /// Counted from 1.
    pub number: usize,
    /// When a node last bid or changed its state.
    pub rest_ms: f64,
    /// The sum of its payments; `None` if it had none, as for an invalid outcome, or if they were
    /// not computed.
    pub revenue: Option<f64>,
    /// Why its payments were not computed, if they were not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_computed: Option<String>,
    /// Whether that is only an estimate.
    pub estimated: bool,
}

/// Follows the auctions of a run with faults.
#[derive(Clone, Debug)]
pub struct Restarts {
    /// The times of the faults to come, the next one last.
    faults: Vec<Nanos>,
    /// Those of the others, in time order.
    past_faults: Vec<Nanos>,
    /// For how long the strategy may be silent before it goes on.
    patience: Nanos,
    nodes: BTreeMap<ContainerId, NodeState>,
    /// The latest epoch of any price; `None` if prices do not show theirs.
    epoch: Option<u64>,
    current: Auction,
    /// The current auction as it was before the first fault that has met it.
    interrupted: Option<Interrupted>,
    /// The earlier auctions that may have come to rest.
    earlier: Vec<Interrupted>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Auction {
    number: usize,
    /// The time of the last fault before its first bid.
    after: Nanos,
    /// When a node last bid or changed its state; `None` before the first did.
    changed_at: Option<Nanos>,
    /// The longest time without such a change, after which it went on.
    longest_silence: Nanos,
}

#[derive(Clone, Copy, Debug, Default)]
struct NodeState {
    fingerprint: u64,
    changed_at: Nanos,
    bid_at: Option<Nanos>,
    is_down: bool,
}

#[derive(Clone, Debug)]
struct Interrupted {
    auction: Auction,
    fault_at: Nanos,
    epoch: Option<u64>,
    /// `None` if it was still going on.
    end: Option<(LastPrices, BTreeMap<ContainerId, NodeState>)>,
}

impl Restarts {
    /// `None` unless the run has payments, and faults that begin new auctions.
    pub fn of(run: &Run) -> Option<Self> {
        let plan = &run.plan;
        if plan.bidding.payment == Payment::None || plan.transport() != Transport::Reliable {
            return None;
        }
        let timeline = run.events()?;
        let mut faults: BTreeSet<Nanos> = timeline.steps().iter().map(|it| it.at).collect();
        faults.extend(timeline.link_changes().into_keys());
        faults.extend(timeline.problem_changes());

        let pricing = run.protocol.pricing;
        let mut patience = 0;
        if pricing == Pricing::Subsidised {
            // A phase ends once a bid and its answer could have crossed the network.
            let container = &plan.instance.container;
            let components = container.components().iter();
            let reached = components.flat_map(|nodes| container.by_hops(nodes[0], |_| true));
            let hops = reached.map(|(_, hops)| hops).max().unwrap_or(0).max(1);
            patience = plan.bidding.hop_time.saturating_mul(2 * u64::from(hops));
        }
        Some(Self {
            faults: faults.into_iter().rev().collect(),
            past_faults: Vec::new(),
            patience,
            nodes: BTreeMap::new(),
            epoch: (pricing != Pricing::Plain).then_some(0),
            current: Auction {
                number: 1,
                ..Auction::default()
            },
            interrupted: None,
            earlier: Vec::new(),
        })
    }

    /// `prices` are those before the event.
    pub fn observe(&mut self, event: &Event, prices: &LastPrices) {
        while let Some(fault_at) = self.faults.pop_if(|at| *at <= event.at) {
            self.past_faults.push(fault_at);
            // A fault before the first bid only shapes the first auction.
            if self.interrupted.is_none() && self.current.changed_at.is_some() {
                self.interrupted = Some(self.interrupt(fault_at, prices));
            }
        }
        match event.kind {
            EventKind::Bid { .. } => {
                self.nodes.entry(event.node).or_default().bid_at = Some(event.at);
            }
            EventKind::StateChanged { fingerprint } => {
                let node = self.nodes.entry(event.node).or_default();
                node.fingerprint = fingerprint;
                node.changed_at = event.at;
            }
            EventKind::Price { version, .. } => {
                self.epoch = self.epoch.map(|it| it.max(epoch_of(version)));
            }
            EventKind::Stopped | EventKind::Restarted { .. } => {
                let node = self.nodes.entry(event.node).or_default();
                node.is_down = event.kind == EventKind::Stopped;
                return;
            }
            _ => return,
        }

        // Old bids can go on until a fault is noticed. Only the epoch of a price tells them from new ones.
        let has_restarted = |before: &mut Interrupted| {
            before.end.is_some() || self.epoch.is_none() || self.epoch > before.epoch
        };
        if let Some(before) = self.interrupted.take_if(has_restarted) {
            // A price shows the new epoch only a turn after its node has opened its bids.
            let bid_at = self.nodes.get(&event.node).and_then(|it| it.bid_at);
            let began_at = bid_at.filter(|at| *at >= before.fault_at);
            let began_at = began_at.unwrap_or(event.at);
            let after = self.past_faults.iter().rfind(|at| **at <= began_at);
            self.current = Auction {
                number: before.auction.number + 1,
                after: after.copied().unwrap_or(before.fault_at),
                ..Auction::default()
            };
            if before.end.is_some() && self.earlier.len() < MAX_EARLIER {
                self.earlier.push(before);
            }
        }
        let auction = &mut self.current;
        let silence = event
            .at
            .saturating_sub(auction.changed_at.unwrap_or(event.at));
        auction.longest_silence = auction.longest_silence.max(silence);
        auction.changed_at = Some(event.at);
    }

    fn interrupt(&self, fault_at: Nanos, prices: &LastPrices) -> Interrupted {
        let auction = self.current;
        let is_quiet = if prices.are_standing_bids() {
            // Each node has taken a turn since its last raise, and has not raised again.
            let mut nodes = self.nodes.values();
            nodes.all(|it| it.is_down || it.bid_at < Some(it.changed_at))
        } else {
            // The timers of a strategy cannot be seen, but its earlier silences show how long they are.
            let silence = fault_at.saturating_sub(auction.changed_at.unwrap_or(fault_at));
            silence > self.patience.max(auction.longest_silence.saturating_mul(2))
        };
        Interrupted {
            auction,
            fault_at,
            epoch: self.epoch,
            end: is_quiet.then(|| (prices.clone(), self.nodes.clone())),
        }
    }

    /// What the summary says; `None` if the run has had one auction.
    pub fn last_auction(&self, outcome: &Outcome) -> Option<LastAuction> {
        let timeline = outcome.run.events()?;
        let work = vcg::WORK / self.earlier.len().max(1) as u64;
        let earlier = self.earlier.iter();
        (self.current.number > 1).then(|| LastAuction {
            number: self.current.number,
            after_ms: milliseconds(self.current.after),
            earlier: earlier
                .filter_map(|it| it.settle(outcome, timeline, work))
                .collect(),
        })
    }
}

impl Interrupted {
    /// `None` unless its nodes had agreed.
    fn settle(
        &self,
        outcome: &Outcome,
        timeline: &FaultTimeline,
        work: u64,
    ) -> Option<EarlierAuction> {
        let (prices, nodes) = self.end.as_ref()?;
        let at = self.fault_at.checked_sub(1)?;
        let problem = problem_at(timeline, at);
        let request = outcome.request();
        let views = views_at(&request.time_series.views, at);

        let mut own_views = Vec::new();
        for component in problem.container.components() {
            let seen = component.iter().map(|node| views.get(node).copied());
            let seen: Vec<&Stitching> = seen.collect::<Option<_>>()?;
            // Nodes that know only their own part have no view in common.
            if request.agreement.is_some() && !seen.iter().all_equal() {
                return None;
            }
            // A raise that is still on its way would change the views.
            let mut states = component.iter().map(|it| Some(nodes.get(it)?.fingerprint));
            if prices.are_standing_bids() && !states.all_equal() {
                return None;
            }
            own_views.extend(component.iter().copied().zip(seen));
        }

        let end = AuctionEnd {
            bidding: &outcome.run.plan.bidding,
            problem: &problem,
            as_noticed: prices.problem(&outcome.run, &problem, at),
            holdings: &Holdings::of(&problem, own_views),
            prices,
        };
        let (settlement, not_computed) = match end.is_valid().then(|| end.settle(work)) {
            None => (None, None),
            Some(Ok(settlement)) => (Some(settlement), None),
            Some(Err(why)) => (None, Some(why.to_owned())),
        };
        Some(EarlierAuction {
            number: self.auction.number,
            rest_ms: milliseconds(self.auction.changed_at?),
            revenue: settlement.as_ref().map(|it| it.revenue().to_f64()),
            not_computed,
            estimated: settlement.is_some_and(|it| it.shares.iter().any(|it| it.is_estimated)),
        })
    }
}

/// The problem of the nodes and links that work at a moment.
fn problem_at(timeline: &FaultTimeline, at: Nanos) -> Arc<Instance> {
    let problem = timeline.problem(at);
    let is_up = |node| !timeline.is_down(node, at);
    let carries = |link| timeline.carries(&problem.container, link, at);
    surviving_problem(problem, is_up, carries).1
}

/// The views at a moment, of the nodes for which they were recorded.
fn views_at(history: &ViewHistory, at: Nanos) -> BTreeMap<ContainerId, &Stitching> {
    let changes = history.changes.iter().take_while(|change| change.at <= at);
    let numbers: BTreeMap<_, _> = changes.map(|change| (change.node, change.view)).collect();
    let view = |number: u32| {
        let position = history.views.binary_search_by_key(&number, |it| it.number);
        Some(&history.views[position.ok()?].stitching)
    };
    let views = numbers.into_iter();
    views
        .filter_map(|(node, number)| Some((node, view(number?)?)))
        .collect()
}

//! Plans the routes of a group anew, and says what changes hands.

use huddle_model::order::OrderItems;
use huddle_model::random::combine;
use huddle_model::route::Bidder;
use huddle_model::route::planner::{self, Search};
use huddle_model::{ContainerId, RequestId, interruption};
use itertools::Itertools;

use super::Exchange;
use super::gain::Measure;
use super::ledger::{Claim, Entries, Ledger};
use super::message::Profile;

/// No trade leaves out a task that has been released so often. Groups that take the same free task
/// at once can undo each other's gains, and only a release lets that happen again.
const MAX_RELEASES: u32 = 16;

/// A robot in a trade.
#[derive(Clone, Copy)]
pub struct Party<'a> {
    pub profile: &'a Profile,
    pub route: &'a [RequestId],
}

/// What one robot plans with. The first party is that robot.
pub struct Situation<'a> {
    pub parties: Vec<Party<'a>>,
    pub ledger: &'a Ledger,
}

/// Better routes for the parties.
pub struct Trade {
    /// In the order of the parties.
    pub routes: Vec<Vec<RequestId>>,
    /// All that the first party writes for it: claims on free tasks, and what becomes of its own.
    pub entries: Entries,
}

impl Situation<'_> {
    /// Equal situations have equal fingerprints, so that none is planned twice.
    pub fn fingerprint(&self) -> u64 {
        let routes = self.parties.iter().map(|party| party.route);
        fingerprint(routes, self.ledger)
    }

    /// The fingerprint that the situation has after a trade.
    pub fn fingerprint_after(&self, trade: &Trade) -> u64 {
        let mut ledger = self.ledger.clone();
        let held = self.parties.iter().flat_map(|party| party.route);
        let left_out = held.filter(|task| !trade.routes.iter().any(|it| it.contains(task)));
        let releases = left_out.map(|task| (*task, self.ledger.of(*task).released()));
        for (task, entry) in releases.chain(trade.entries.iter().copied()) {
            ledger.merge(task, entry);
        }
        fingerprint(trade.routes.iter().map(Vec::as_slice), &ledger)
    }

    /// Routes that are better by more than the share `min_gain`, if a search finds any.
    pub fn plan(&self, strategy: &Exchange, search: Search, min_gain: f64) -> Option<Trade> {
        let objective = strategy.tender.route_objective();
        let travel = strategy.tender.travel();
        let held = self.parties.iter().flat_map(|party| party.route).copied();
        let held = held.collect_vec();
        if !held.iter().all_unique() {
            // One of them has lost a task, and has yet to hear that or to say so.
            return None;
        }
        let tasks = held.into_iter().chain(self.ledger.free());
        let tasks = tasks.ordered().dedup().collect_vec();
        let mut bidders = Vec::new();
        let mut routes = Vec::new();
        for party in &self.parties {
            let bidder = Bidder::new(&strategy.tender, party.profile.host(), &tasks)?;
            let position = |task| tasks.partition_point(|other| other < task);
            let route = party.route.iter().map(position).collect_vec();
            bidders.push(bidder);
            routes.push(route);
        }

        let may_go_on = || !interruption::is_requested();
        let better = planner::improve(travel, &bidders, &routes, search, may_go_on)?;
        let [before, after] =
            [&routes, &better].map(|it| Measure::of(&strategy.tender, &bidders, it));
        if !after.gains_on(&before, min_gain) {
            return None;
        }

        let author = self.parties[0].profile.node;
        let mut entries = Entries::new();
        let mut holders: Vec<Option<usize>> = vec![None; tasks.len()];
        for (party, route) in better.iter().enumerate() {
            for position in route {
                holders[*position] = Some(party);
            }
        }
        let is_released_too_often = |position: &usize| {
            holders[*position].is_none() && self.ledger.of(tasks[*position]).round >= MAX_RELEASES
        };
        if routes.iter().flatten().any(is_released_too_often) {
            return None;
        }
        for (position, (task, party)) in tasks.iter().zip(holders).enumerate() {
            let entry = self.ledger.of(*task);
            let is_own = entry.holder == Some(author);
            let is_free = entry.is_free() && !routes.iter().any(|it| it.contains(&position));
            let written = match party {
                Some(party) if is_free => {
                    let claim = Claim::new(objective, travel, &bidders[party], position, author);
                    entry.claimed(claim, self.node(party))
                }
                Some(party) if is_own && party > 0 => entry.handed_to(self.node(party)),
                None if is_own => entry.released(),
                _ => continue,
            };
            entries.push((*task, written));
        }
        let named = |route: Vec<usize>| route.into_iter().map(|it| tasks[it]).collect();
        Some(Trade {
            routes: better.into_iter().map(named).collect(),
            entries,
        })
    }

    fn node(&self, party: usize) -> ContainerId {
        self.parties[party].profile.node
    }
}

fn fingerprint<'a>(routes: impl Iterator<Item = &'a [RequestId]>, ledger: &Ledger) -> u64 {
    let mut hash = 0;
    for route in routes {
        let tasks = route.iter().map(|task| u64::from(task.0));
        hash = tasks.chain([u64::MAX]).fold(hash, combine);
    }
    ledger
        .free()
        .map(|task| u64::from(task.0))
        .fold(hash, combine)
}

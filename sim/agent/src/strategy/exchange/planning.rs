//! Plans the routes of two partners anew, or that of a robot without any, and says what changes
//! hands.
//!
//! A robot goes through *stages*. At first its routes change often, so it plans quickly. It plans
//! thoroughly only once that finds nothing more.

use huddle_model::random::combine;
use huddle_model::route::planner::{self, Search};
use huddle_model::route::{Bidder, RouteObjective};
use huddle_model::{ContainerId, RequestId, interruption};
use itertools::Itertools;

use super::Exchange;
use super::ledger::{Claim, Entries, Ledger};
use super::message::Profile;

/// How a robot plans for some time.
#[derive(Clone, Copy)]
struct Stage {
    /// The share of the strategy's effort.
    effort: f64,
    /// See [`Search::norm`].
    norm: Option<u8>,
}

impl Stage {
    const fn new(effort: f64, norm: Option<u8>) -> Self {
        Self { effort, norm }
    }

    /// The steps for a plan with so many tasks, of which some are `held`. A robot shares its effort
    /// among its `partners`.
    fn steps(self, strategy: &Exchange, tasks: usize, held: usize, partners: usize) -> u64 {
        let share = (3.0 / partners.max(1) as f64).max(0.3);
        // The work of a step grows with the length of the routes.
        let affordable = MAX_WORK / held.max(1) as f64;
        let mut per_effort = self.effort * share * affordable.min(tasks as f64);
        if strategy.tender.route_objective() == RouteObjective::Makespan {
            // Few changes shorten the longer route, so every plan needs many tries.
            per_effort = per_effort.max(0.5 * tasks.min(30) as f64);
        }
        (strategy.effort as f64 * per_effort).ceil() as u64
    }
}

/// The most steps for one unit of effort, times the number of tasks on the two routes.
const MAX_WORK: f64 = 3_000.0;

/// So many tasks need no stages.
const FEW_TASKS: usize = 4;

fn stages(objective: RouteObjective) -> &'static [Stage] {
    const SUM: [Stage; 2] = [Stage::new(0.1, None), Stage::new(1.0, None)];
    // If each pair only shortened its longer route, all routes would soon be equally long, and no
    // robot could take a task from the last one. Low norms keep them short enough for that.
    const MAX: [Stage; 4] = [
        Stage::new(0.3, Some(3)),
        Stage::new(0.3, Some(6)),
        Stage::new(0.3, Some(14)),
        Stage::new(1.0, None),
    ];
    match objective {
        RouteObjective::Reward | RouteObjective::Distance => &SUM,
        RouteObjective::Makespan => &MAX,
    }
}

/// The number of the first stage. Very few tasks are planned thoroughly at once: that costs little,
/// and spares `huddle check` all the orders in which robots could pass their stages.
pub fn first_stage(objective: RouteObjective, tasks: usize) -> u8 {
    if tasks <= FEW_TASKS {
        last_stage(objective)
    } else {
        0
    }
}

/// The number of the last stage.
pub fn last_stage(objective: RouteObjective) -> u8 {
    stages(objective).len() as u8 - 1
}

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
    pub stage: u8,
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
        fingerprint(self.stage, routes, self.ledger)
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
        fingerprint(self.stage, trade.routes.iter().map(Vec::as_slice), &ledger)
    }

    /// Better routes, if the robot finds any. It shares its effort among so many `partners`.
    pub fn plan(&self, strategy: &Exchange, partners: usize) -> Option<Trade> {
        let objective = strategy.tender.route_objective();
        let held = self.parties.iter().flat_map(|party| party.route).copied();
        let held = held.collect_vec();
        if !held.iter().all_unique() {
            // One of the two has lost a task, and has yet to hear that or to say so.
            return None;
        }
        let tasks = held.into_iter().chain(self.ledger.free());
        let tasks = tasks.sorted().dedup().collect_vec();
        let mut bidders = Vec::new();
        let mut routes = Vec::new();
        for party in &self.parties {
            let bidder = Bidder::new(&strategy.tender, party.profile.host(), &tasks)?;
            let position = |task| tasks.partition_point(|other| other < task);
            let route = party.route.iter().map(position).collect_vec();
            bidders.push(bidder);
            routes.push(route);
        }

        let stage = stages(objective)[usize::from(self.stage)];
        let held = routes.iter().map(Vec::len).sum();
        let steps = stage.steps(strategy, tasks.len(), held, partners);
        let search = Search {
            norm: stage.norm,
            start: strategy.tender.start_of_routes(),
            ..Search::new(objective, steps, self.fingerprint())
        };
        let may_go_on = || !interruption::is_requested();
        let better = planner::improve(&bidders, &routes, search, may_go_on)?;

        let author = self.parties[0].profile.node;
        let mut entries = Entries::new();
        let mut holders: Vec<Option<usize>> = vec![None; tasks.len()];
        for (party, route) in better.iter().enumerate() {
            for position in route {
                holders[*position] = Some(party);
            }
        }
        for (position, (task, party)) in tasks.iter().zip(holders).enumerate() {
            let entry = self.ledger.of(*task);
            let is_own = entry.holder == Some(author);
            let is_free = entry.is_free() && !routes.iter().any(|it| it.contains(&position));
            let written = match party {
                Some(party) if is_free => {
                    let claim = Claim::new(objective, &bidders[party], position, author);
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

fn fingerprint<'a>(
    stage: u8,
    routes: impl Iterator<Item = &'a [RequestId]>,
    ledger: &Ledger,
) -> u64 {
    let mut hash = u64::from(stage);
    for route in routes {
        let tasks = route.iter().map(|task| u64::from(task.0));
        hash = tasks.chain([u64::MAX]).fold(hash, combine);
    }
    ledger
        .free()
        .map(|task| u64::from(task.0))
        .fold(hash, combine)
}

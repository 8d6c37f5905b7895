//! The routes that a robot knows, and which of them have most to gain from a joint plan.

use std::collections::BTreeMap;

use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::route::{Place, Route, RouteObjective, Travel};
use huddle_model::{ContainerId, Tender};
use itertools::Itertools;

use super::planning::Party;

/// Groups of more than two are drawn from so many partners, those with the nearest routes.
const MAX_CANDIDATES: usize = 8;

/// Robots that are done early still need short routes, to be able to relieve the others.
const MIN_URGENCY: f64 = 0.2;

/// A robot and its higher partners.
pub struct Neighbourhood {
    travel: Travel,
    /// The first is the robot itself.
    robots: BTreeMap<ContainerId, Known>,
    /// The latest of their ends.
    last_end: f64,
}

struct Known {
    /// Those of its tasks; without any, its own.
    places: Vec<Place>,
    start: Place,
    /// How long after the start of all routes it is done; 0 unless the objective is `makespan`.
    end: f64,
}

impl Known {
    fn new(tender: &Tender, party: Party) -> Option<Self> {
        let host = party.profile.host();
        let tasks = party.route.iter().filter_map(|it| tender.task(host, *it));
        let route = Route::new(tender.travel(), tender.robot(host)?, tasks);
        let mut places = route
            .visits
            .iter()
            .flat_map(|it| it.task.places())
            .collect_vec();
        if places.is_empty() {
            places.push(route.robot.place);
        }
        let end = match tender.route_objective() {
            RouteObjective::Makespan => route.finish().ends,
            RouteObjective::Reward | RouteObjective::Distance => 0,
        };
        Some(Self {
            places,
            start: route.robot.place,
            end: end.saturating_sub(tender.start_of_routes()) as f64,
        })
    }

    /// How far its places are from another route, on average.
    fn distance_to(&self, travel: &Travel, other: &Self) -> f64 {
        let nearest = |place: &Place| {
            let distances = other.places.iter().map(|it| travel.distance(*it, *place));
            distances.fold(travel.distance(other.start, *place), f64::min)
        };
        self.places.iter().map(nearest).sum::<f64>() / self.places.len() as f64
    }
}

impl Neighbourhood {
    pub fn new<'a>(tender: &Tender, parties: impl Iterator<Item = Party<'a>>) -> Self {
        let robots = parties.filter_map(|it| Some((it.profile.node, Known::new(tender, it)?)));
        let robots: BTreeMap<_, _> = robots.collect();
        Self {
            travel: tender.travel().clone(),
            last_end: robots.values().map(|it| it.end).fold(0.0, f64::max),
            robots,
        }
    }

    /// The robot with each partner.
    pub fn pairs(&self) -> Vec<Vec<ContainerId>> {
        let mut nodes = self.robots.keys().copied();
        let Some(own) = nodes.next() else {
            return Vec::new();
        };
        nodes.map(|partner| vec![own, partner]).collect()
    }

    /// At most `count` groups of the robot and its partners, of some `size` unless there are fewer
    /// robots: those whose routes are closest, for their urgency.
    pub fn best_groups(&self, size: usize, count: usize) -> Vec<Vec<ContainerId>> {
        let mut pairs = self.pairs();
        pairs.order_by_cached_key(|pair| self.rank(pair));
        let Some(own) = pairs.first().map(|pair| pair[0]) else {
            return Vec::new();
        };
        let candidates = pairs.iter().take(MAX_CANDIDATES).map(|pair| pair[1]);
        let partners = candidates.ordered().combinations(pairs.len().min(size - 1));
        let mut groups = partners.map(|it| [vec![own], it].concat()).collect_vec();
        groups.order_by_cached_key(|members| self.rank(members));
        groups.truncate(count);
        groups
    }

    /// How much a better plan for some robots matters, from 0 to 1. Under `makespan`, it falls
    /// quickly if none of them is among the last to be done.
    pub fn urgency(&self, members: &[ContainerId]) -> f64 {
        if self.last_end == 0.0 {
            return 1.0;
        }
        let ends = members.iter().map(|node| self.robots[node].end);
        let share = ends.fold(0.0, f64::max) / self.last_end;
        (share * share * share * share).max(MIN_URGENCY)
    }

    /// The lower, the more some robots may gain together.
    fn rank(&self, members: &[ContainerId]) -> u64 {
        let pairs = members
            .iter()
            .map(|it| &self.robots[it])
            .array_combinations();
        let gaps = pairs.map(|[one, other]| {
            let there = one.distance_to(&self.travel, other);
            there.min(other.distance_to(&self.travel, one))
        });
        // The number is not negative, so its bits have the same order.
        (gaps.sum::<f64>() / self.urgency(members)).to_bits()
    }
}

//! A partial solution, to which copies are added and from which they are removed in any order.
//!
//! It never exceeds the limit of a row, and never violates a hard rule for good. But `spread` and
//! all-or-none rules may be violated for the time being, since further copies can fix them.
//!
//! An edge between placed tasks is charged with its distance. Whether all edges have paths together
//! is found out only for an incumbent.

use std::iter::repeat_n;

use huddle_model::order::OrderSlice;
use smallvec::SmallVec;

use crate::component::{
    Component, EdgeId, HostId, Membership, OfferId, Relation, RowId, RuleId, TaskId,
};
use crate::network::{Distances, NO_PATH, VertexId};
use crate::routing::Connection;
use crate::score::{Level, Score};

/// The steps for a look at an offer cover so many edges of its task. Each further one takes a step.
const EDGES_PER_LOOK: usize = 12;

/// The offers that are taken, and what follows from them.
#[derive(Clone)]
pub struct Assignment<'c> {
    pub component: &'c Component<'c>,
    /// By offer, the number of copies.
    taken: Vec<u32>,
    /// By task, the number of copies.
    placed: Vec<u32>,
    /// By task, where it is placed, if it has edges.
    vertices: Vec<Option<VertexId>>,
    /// By row.
    load: Vec<i64>,
    /// By host, the offers that are taken there, each once.
    occupants: Vec<SmallVec<OfferId, 2>>,
    /// By rule.
    tallies: Vec<Tally>,
    score: Score,
    /// What violations of soft rules cost. The score includes it.
    penalty: i128,
    /// The sum of the distances of edges between placed tasks. The score includes it.
    distance: i128,
    /// The number of hard rules that are violated.
    violated: usize,
}

/// What is placed of one rule.
#[derive(Clone, Default)]
struct Tally {
    /// The number of its request nodes.
    members: i64,
    violations: i64,
    /// For `Agree`, the number of domains in use.
    domains: i64,
    /// For `Spread`, the load of the emptiest domain, and whether all others have more.
    floor: i64,
    is_floor_unique: bool,
}

impl<'c> Assignment<'c> {
    /// Nothing is placed.
    pub fn new(component: &'c Component<'c>) -> Self {
        Self {
            component,
            taken: vec![0; component.offers.len()],
            placed: vec![0; component.tasks.len()],
            vertices: vec![None; component.tasks.len()],
            load: vec![0; component.rows.len()],
            occupants: vec![SmallVec::new(); component.hosts.len()],
            tallies: vec![Tally::default(); component.rules.len()],
            score: Score::default(),
            penalty: 0,
            distance: 0,
            violated: 0,
        }
    }

    /// One copy is placed on each of these offers, which must go together.
    pub fn of(component: &'c Component<'c>, offers: &[OfferId]) -> Self {
        let mut assignment = Self::new(component);
        for offer in offers {
            assignment.place(*offer);
        }
        assignment
    }

    pub fn score(&self) -> Score {
        self.score
    }

    /// The score if the paths of the edges have this cost, and not their distances.
    pub fn score_with(&self, cost: i128) -> Score {
        let mut score = self.score;
        score[Level::Welfare] += self.distance - cost;
        score
    }

    pub fn penalty(&self) -> i128 {
        self.penalty
    }

    pub fn distance(&self) -> i128 {
        self.distance
    }

    /// Whether it is a solution as it stands.
    pub fn is_valid(&self) -> bool {
        self.violated == 0
    }

    pub fn taken(&self, offer: OfferId) -> u32 {
        self.taken[offer]
    }

    /// The number of copies of a task that are not placed.
    pub fn unplaced(&self, task: TaskId) -> u32 {
        self.component.tasks[task].copies() - self.placed[task]
    }

    pub fn load(&self, row: RowId) -> i64 {
        self.load[row]
    }

    pub fn occupants(&self, host: HostId) -> &[OfferId] {
        &self.occupants[host]
    }

    /// The number of request nodes of a rule that are placed.
    pub fn members(&self, rule: RuleId) -> i64 {
        self.tallies[rule].members
    }

    /// How often a rule is violated, as `Composition::breaches` counts it.
    pub fn violations(&self, rule: RuleId) -> i64 {
        self.tallies[rule].violations
    }

    /// The offer of each placed copy.
    pub fn offers(&self) -> Vec<OfferId> {
        let copies = |offer: &OfferId| repeat_n(*offer, self.taken[*offer] as usize);
        self.occupants.iter().flatten().flat_map(copies).collect()
    }

    /// Whether one more copy may be placed on an offer. If not, placing others cannot change that.
    #[inline]
    pub fn admits(&self, offer: OfferId) -> bool {
        self.admits_regardless_of_edges(offer) && self.added_distance(offer).is_some()
    }

    /// Whether capacities and rules allow one more copy on an offer.
    #[inline]
    pub fn admits_regardless_of_edges(&self, offer: OfferId) -> bool {
        let component = self.component;
        let has_capacity = component
            .uses(offer)
            .iter()
            .all(|used| used.amount <= component.rows[used.row].limit - self.load[used.row]);
        let is_allowed = |membership: &Membership| {
            let rule = &component.rules[membership.rule];
            !rule.is_all_or_none() || self.added_violations(*membership, offer) == 0
        };
        has_capacity
            && component.task_of(offer).memberships.iter().all(is_allowed)
            && self.packs(offer)
    }

    /// The sum of the distances between an offer and the placed neighbours of its task; `None` if
    /// one of them cannot be reached.
    #[inline]
    pub fn added_distance(&self, offer: OfferId) -> Option<i128> {
        let mut total = 0;
        if self.component.edges.is_empty() {
            return Some(total);
        }
        let edges = self.component.task_of(offer).edges.len();
        self.component
            .network
            .spend(edges.saturating_sub(EDGES_PER_LOOK));
        for distances in self.distances_to_neighbours(self.component.offers[offer].task) {
            match distances.costs[self.component.vertex_of(offer)] {
                NO_PATH => return None,
                distance => total += i128::from(distance),
            }
        }
        Some(total)
    }

    /// The edges of a task whose other end is placed, each with the vertex of that end.
    #[inline]
    pub fn placed_neighbours(&self, task: TaskId) -> impl Iterator<Item = (EdgeId, VertexId)> {
        let edges = self.component.tasks[task].edges.iter();
        edges.filter_map(move |edge| {
            let other = self.component.edges[*edge].other_end(task);
            Some((*edge, self.vertices[other]?))
        })
    }

    /// For each of these edges, its distance by the vertex that the task would take.
    #[inline]
    pub fn distances_to_neighbours(&self, task: TaskId) -> impl Iterator<Item = &'c Distances> {
        let component = self.component;
        self.placed_neighbours(task).map(move |(edge, vertex)| {
            let edge = &component.edges[edge];
            let direction = edge.towards(task);
            component.network.distances(edge.traffic, vertex, direction)
        })
    }

    /// The edges whose ends are both placed.
    pub fn connected_edges(&self) -> impl Iterator<Item = EdgeId> {
        (0..self.component.edges.len()).filter(|edge| self.connection(*edge).is_some())
    }

    /// The same edges, for routing.
    pub fn connections(&self) -> Vec<Connection> {
        let edges = 0..self.component.edges.len();
        edges.filter_map(|edge| self.connection(edge)).collect()
    }

    fn connection(&self, edge: EdgeId) -> Option<Connection> {
        let edge = &self.component.edges[edge];
        let [start, end] = edge.ends;
        Some(Connection {
            traffic: edge.traffic,
            ends: [self.vertices[start]?, self.vertices[end]?],
        })
    }

    /// Whether the rows that two admitted offers have in common hold both.
    pub fn has_capacity_for_both(&self, first: OfferId, second: OfferId) -> bool {
        let component = self.component;
        let mut pairs = itertools::iproduct!(component.uses(first), component.uses(second));
        pairs.all(|(one, other)| {
            let left = component.rows[one.row].limit - self.load[one.row] - one.amount;
            one.row != other.row || other.amount <= left
        })
    }

    /// An upper bound on the further copies that an offer can take, and at most `wanted`.
    #[inline]
    pub fn room(&self, offer: OfferId, wanted: u32) -> u32 {
        if !self.admits(offer) {
            return 0;
        }
        if wanted == 1 {
            return 1;
        }
        let component = self.component;
        let mut room =
            i64::from(wanted.min(component.offers[offer].max_copies - self.taken[offer]));
        for used in component.uses(offer) {
            room = room.min((component.rows[used.row].limit - self.load[used.row]) / used.amount);
        }
        room as u32
    }

    /// Whether the parts of units that an offer wants fit beside those on its host.
    #[inline]
    fn packs(&self, offer: OfferId) -> bool {
        let offers = &self.component.offers;
        let host = offers[offer].host;
        let Some(capacity) = self.component.hosts[host].packing else {
            return true;
        };
        let copies = self.occupants[host]
            .iter()
            .flat_map(|other| repeat_n(*other, self.taken[*other] as usize));
        capacity.holds(copies.chain([offer]).flat_map(|copy| offers[copy].demands))
    }

    /// How the violations of a rule change if one more copy is placed on an offer.
    pub fn added_violations(&self, membership: Membership, offer: OfferId) -> i64 {
        let Membership { rule, size } = membership;
        let tally = &self.tallies[rule];
        let rule = &self.component.rules[rule];
        let Some(row) = rule.row_of[self.component.offers[offer].host] else {
            return 0;
        };
        let load = self.load[row];
        let added_beyond = |limit: i64| (load + size - limit).clamp(0, size);
        match rule.relation {
            Relation::Agree => i64::from(load == 0 && tally.domains > 0),
            Relation::AtMost(count) => added_beyond(count),
            Relation::Spread { skew, .. } if tally.is_floor_unique && load == tally.floor => {
                // The emptiest domain fills up, which relieves all others.
                let load_of = |other| self.load[other] + if other == row { size } else { 0 };
                let loads = rule.rows.clone().map(load_of);
                let floor = loads.clone().min().unwrap_or(0);
                excess(loads, floor + skew) - tally.violations
            }
            Relation::Spread { skew, .. } => added_beyond(tally.floor + skew),
        }
    }

    /// Places one copy on an offer that it [admits](Self::admits).
    pub fn place(&mut self, offer: OfferId) {
        let component = self.component;
        let chosen = &component.offers[offer];
        if self.taken[offer] == 0 {
            self.occupants[chosen.host].push(offer);
        }
        self.taken[offer] += 1;
        self.placed[chosen.task] += 1;
        self.score += component.score_of(offer);
        self.count(offer, 1);
    }

    /// Removes one copy from an offer.
    pub fn remove(&mut self, offer: OfferId) {
        let component = self.component;
        let chosen = &component.offers[offer];
        self.taken[offer] -= 1;
        if self.taken[offer] == 0 {
            self.occupants[chosen.host].retain(|other| *other != offer);
        }
        self.placed[chosen.task] -= 1;
        self.score -= component.score_of(offer);
        self.count(offer, -1);
    }

    /// Enters a copy in its rows, edges and rules with a `sign` of 1, or takes it out with −1.
    fn count(&mut self, offer: OfferId, sign: i64) {
        let component = self.component;
        for used in component.uses(offer) {
            self.load[used.row] += sign * used.amount;
        }
        if !component.task_of(offer).edges.is_empty() {
            let distance = self.added_distance(offer).expect("the offer is admitted");
            self.distance += i128::from(sign) * distance;
            self.score[Level::Welfare] -= i128::from(sign) * distance;
            let vertex = component.vertex_of(offer);
            self.vertices[component.offers[offer].task] = (sign > 0).then_some(vertex);
        }
        for membership in &component.task_of(offer).memberships {
            let was_violated = self.is_violated(membership.rule);
            let before = self.violations(membership.rule);
            self.recount(*membership, offer, sign);
            self.violated += usize::from(self.is_violated(membership.rule));
            self.violated -= usize::from(was_violated);

            let weight = component.rules[membership.rule].weight.unwrap_or(0);
            let cost = i128::from(weight) * i128::from(self.violations(membership.rule) - before);
            self.penalty += cost;
            self.score[Level::Welfare] -= cost;
        }
    }

    /// Updates the tally of a rule, after the loads have changed.
    fn recount(&mut self, membership: Membership, offer: OfferId, sign: i64) {
        let Membership { rule: id, size } = membership;
        let rule = &self.component.rules[id];
        self.tallies[id].members += sign * size;
        let Some(row) = rule.row_of[self.component.offers[offer].host] else {
            return;
        };
        let tally = &mut self.tallies[id];
        let after = self.load[row];
        let before = after - sign * size;
        match rule.relation {
            Relation::Agree => {
                tally.domains += i64::from(after > 0) - i64::from(before > 0);
                tally.violations = (tally.domains - 1).max(0);
            }
            Relation::AtMost(count) => {
                tally.violations += (after - count).max(0) - (before - count).max(0);
            }
            Relation::Spread {
                skew,
                has_empty_domain,
            } => {
                let loads = self.load[rule.rows.clone()].iter().copied();
                if !has_empty_domain {
                    tally.floor = loads.clone().min().unwrap_or(0);
                    tally.is_floor_unique =
                        loads.clone().filter(|load| *load == tally.floor).count() == 1;
                }
                tally.violations = excess(loads, tally.floor + skew);
            }
        }
    }

    /// Whether a rule is hard, and violated as the assignment stands.
    fn is_violated(&self, id: RuleId) -> bool {
        let rule = &self.component.rules[id];
        let tally = &self.tallies[id];
        let is_partial = rule.is_all_or_none() && 0 < tally.members && tally.members < rule.size;
        rule.is_hard() && (tally.violations > 0 || is_partial)
    }

    /// Removes copies until no hard rule is violated, and returns their offers.
    pub fn repair(&mut self) -> Vec<OfferId> {
        let mut removed = Vec::new();
        while !self.is_valid() {
            let mut offers = self.offers();
            offers.order_by_key(|offer| self.component.score_of(*offer));
            for offer in offers {
                if self.is_culprit(offer) {
                    self.remove(offer);
                    removed.push(offer);
                }
            }
        }
        removed
    }

    /// Whether a placed offer belongs to an incomplete all-or-none rule, or to a domain that has
    /// too many.
    fn is_culprit(&self, offer: OfferId) -> bool {
        let host = self.component.offers[offer].host;
        let memberships = &self.component.task_of(offer).memberships;
        memberships.iter().any(|&Membership { rule: id, .. }| {
            let rule = &self.component.rules[id];
            self.is_violated(id)
                && match rule.relation {
                    Relation::Spread { skew, .. } => rule.row_of[host]
                        .is_some_and(|row| self.load[row] > self.tallies[id].floor + skew),
                    _ => true,
                }
        })
    }
}

/// By how much loads exceed a limit, in sum.
pub fn excess(loads: impl Iterator<Item = i64>, limit: i64) -> i64 {
    loads.map(|load| (load - limit).max(0)).sum()
}

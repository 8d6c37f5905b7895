//! The random changes that the planner tries.

use itertools::Itertools;

use super::Random;
use super::plan::Plan;
use crate::order::OrderItems;
use crate::route::{Bidder, Task, Travel};

/// The most tasks that are removed from one route.
const MAX_STRING: usize = 10;

/// The most routes from which tasks are removed.
const MAX_RUINED: usize = 3;

/// A ruin reaches so many tasks around its centre.
const NEIGHBOURHOOD: usize = 100;

/// So many of these are tried that were on no route.
const MAX_FREE: usize = 20;

/// The probability that an insertion overlooks one of the robots.
const BLINK_RATE: f64 = 0.02;

/// Makes random changes to plans for the same bidders.
pub struct Moves<'a> {
    pub random: Random,
    travel: &'a Travel,
    /// The tasks that any robot bids on.
    sites: Vec<Site<'a>>,
    /// For each of these, the nearest ones, beginning with itself; empty until it is needed.
    neighbours: Vec<Vec<usize>>,
    /// By task, its position in `sites`.
    site_of: Vec<usize>,
}

struct Site<'a> {
    task: usize,
    /// The task for the robot that values it most.
    valued: &'a Task,
    /// The most that it is worth to any robot.
    credits: f64,
}

impl<'a> Moves<'a> {
    pub fn new(travel: &'a Travel, bidders: &'a [Bidder], seed: u64) -> Self {
        let mut sites = Vec::new();
        let mut site_of = Vec::new();
        for task in 0..bidders.first().map_or(0, |it| it.tasks.len()) {
            site_of.push(sites.len());
            let valued = bidders
                .iter()
                .filter_map(|bidder| bidder.tasks[task].as_ref());
            if let Some(best) = valued.max_by_key(|it| it.credits) {
                sites.push(Site {
                    task,
                    valued: best,
                    credits: (best.credits - best.threshold).to_f64(),
                });
            }
        }
        Self {
            random: Random { seed, drawn: 0 },
            travel,
            neighbours: vec![Vec::new(); sites.len()],
            sites,
            site_of,
        }
    }

    /// Inserts all tasks that fit and add anything, the most valuable first.
    pub fn fill(&self, plan: &mut Plan) {
        let free = self
            .sites
            .iter()
            .filter(|it| plan.holder(it.task).is_none());
        for site in free.ordered_by(|one, other| other.credits.total_cmp(&one.credits)) {
            plan.insert(site.task, None, std::iter::empty());
            if plan.is_feasible() {
                plan.keep();
            }
            // Rounding can make a route infeasible that just seemed to fit.
            plan.undo();
        }
    }

    /// Changes a plan, which may then be infeasible. Returns `false` if the change did not apply.
    pub fn make_one(&mut self, plan: &mut Plan) -> bool {
        if self.sites.is_empty() {
            return false;
        }
        match self.random.below(10) {
            0 => self.swap_tails(plan),
            1 => self.reverse(plan),
            _ => {
                self.ruin_and_recreate(plan);
                true
            }
        }
    }

    fn swap_tails(&mut self, plan: &mut Plan) -> bool {
        let one = self.random.below(plan.robots());
        let other = (one + 1 + self.random.below(plan.robots() - 1)) % plan.robots();
        let [(head, tail), (other_head, other_tail)] = [one, other].map(|robot| {
            let route = plan.route(robot);
            route.split_at(self.random.below(route.len() + 1))
        });
        let first = [head, other_tail].concat();
        let second = [other_head, tail].concat();
        if one == other || !plan.can_hold(one, &first) || !plan.can_hold(other, &second) {
            return false;
        }
        plan.set_route(one, first);
        plan.set_route(other, second);
        true
    }

    fn reverse(&mut self, plan: &mut Plan) -> bool {
        let robot = self.random.below(plan.robots());
        let mut route = plan.route(robot).to_vec();
        let one = self.random.below(route.len() + 1);
        // An open route often gains by ending somewhere else.
        let other = match self.random.below(3) {
            0 => route.len(),
            _ => self.random.below(route.len() + 1),
        };
        if one.abs_diff(other) < 2 {
            return false;
        }
        route[one.min(other)..one.max(other)].reverse();
        plan.set_route(robot, route);
        true
    }

    fn ruin_and_recreate(&mut self, plan: &mut Plan) {
        let centre = self.random.below(self.sites.len());
        self.find_neighbours(centre);
        let free = self.neighbours[centre].iter().copied();
        let free = free.filter(|site| plan.holder(self.sites[*site].task).is_none());
        let mut open = free.take(MAX_FREE).collect_vec();

        let mut ruined = Vec::new();
        let count = 1 + self.random.below(MAX_RUINED.min(plan.robots()));
        for site in &self.neighbours[centre] {
            let task = self.sites[*site].task;
            let Some(robot) = plan.holder(task) else {
                continue;
            };
            if ruined.contains(&robot) {
                continue;
            }
            let mut route = plan.route(robot).to_vec();
            let position = route.iter().position(|it| *it == task).unwrap_or(0);
            let length = 1 + self.random.below(route.len().min(MAX_STRING));
            let first = position.saturating_sub(self.random.below(length));
            let first = first.min(route.len() - length);
            let string = route.drain(first..first + length);
            open.extend(string.map(|task| self.site_of[task]));
            plan.set_route(robot, route);
            ruined.push(robot);
            if ruined.len() == count {
                break;
            }
        }

        for site in self.in_some_order(open, centre) {
            // The best insertion alone would never open some routes.
            let is_overlooked = plan.robots() > 1 && self.random.unit() < BLINK_RATE;
            let passed_over = is_overlooked.then(|| self.random.below(plan.robots()));
            self.find_neighbours(site);
            let nearby = self.neighbours[site].iter().map(|it| self.sites[*it].task);
            plan.insert(self.sites[site].task, passed_over, nearby);
        }
    }

    fn find_neighbours(&mut self, centre: usize) {
        if self.neighbours[centre].is_empty() {
            // Distances are not negative, so their bits have the same order.
            let distances = (0..self.sites.len()).map(|site| self.gap(centre, site).to_bits());
            let nearest = distances.zip(0..).k_smallest(NEIGHBOURHOOD);
            self.neighbours[centre] = nearest.map(|(_, site)| site).collect();
        }
    }

    /// How near two sites are.
    #[inline(always)]
    fn gap(&self, one: usize, other: usize) -> f64 {
        if one == other {
            // Even a delivery, which ends elsewhere, is nearest to itself.
            return 0.0;
        }
        let [one, other] = [one, other].map(|site| self.sites[site].valued);
        self.travel.gap(one, other)
    }

    /// Sorts sites at random, by their credits, by their distance from the centre, or by both.
    fn in_some_order(
        &mut self,
        sites: Vec<usize>,
        centre: usize,
    ) -> impl Iterator<Item = usize> + use<> {
        let order = self.random.below(4);
        let mut keyed = Vec::with_capacity(sites.len());
        for site in sites {
            let credits = self.sites[site].credits;
            let distance = self.gap(centre, site);
            let noise = 0.5 + self.random.unit();
            let key = match order {
                0 => -credits * noise,
                1 => distance / credits.max(1e-6) * noise,
                2 => distance,
                _ => noise,
            };
            keyed.push((key, site));
        }
        keyed.sort_by(|one, other| one.0.total_cmp(&other.0));
        keyed.into_iter().map(|(_, site)| site)
    }
}

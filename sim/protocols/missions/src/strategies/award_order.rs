//! `central` with teams: a search over the orders in which tasks are awarded.
//!
//! An order is a whole plan: each task in turn goes to the team that would win it in a round of the
//! [auction](super::auction), at the end of the routes of its members. So no order has a deadlock. The
//! search begins with that of `ssi`, and moves one task at a time (simulated annealing).

use huddle_model::random::{combine, unit};
use huddle_model::route::planner::Search;
use huddle_model::route::{Bidder, RouteObjective, Score, Task, Visit};
use huddle_model::{ContainerId, Credits, RequestId};
use itertools::Itertools;

use super::auction::{Bid, Formation, Offer, Rule, finish_of};
use super::planning::Party;
use super::scale::Scale;
use crate::Briefing;

/// The first temperature, as a share of the first cost. It falls linearly to 0.
const TEMPERATURE: f64 = 0.004;

/// A task moves by at most this many places in half of the steps, and anywhere in the others.
const NEARBY: usize = 8;

/// A step looks at each pair of a robot and a task. With more pairs, there are fewer steps, so that the
/// time only grows with the tasks.
const PAIRS_AT_FULL_EFFORT: u64 = 1000;

/// Robots and tasks are given by their positions here.
pub struct AwardOrder<'a> {
    briefing: &'a Briefing,
    rule: Rule,
    tasks: &'a [RequestId],
    bidders: Vec<Bidder>,
    /// By robot and task.
    roles: Vec<Vec<Option<usize>>>,
}

/// The routes after some awards.
struct Schedule {
    /// By robot, its tasks and their times.
    routes: Vec<Vec<usize>>,
    visits: Vec<Vec<Visit>>,
    awards: usize,
    worth: f64,
}

/// How good an order is.
#[derive(Clone, Copy)]
struct Quality {
    score: Score,
    /// What the search lowers. Unlike the makespan, it changes with most moves.
    cost: f64,
}

impl<'a> AwardOrder<'a> {
    /// The problem of giving some tasks, in ascending order, to some robots.
    pub fn new(
        briefing: &'a Briefing,
        scale: Scale,
        parties: &[Party],
        tasks: &'a [RequestId],
    ) -> Self {
        let bidder = |it: &Party| briefing.bidder(it.host, it.robot, &it.served, tasks);
        let roles = |party: &Party| {
            let role = |task: &RequestId| briefing.role(party.host.id, *task);
            tasks.iter().map(role).collect()
        };
        Self {
            briefing,
            rule: Rule::new(briefing, scale),
            tasks,
            bidders: parties.iter().map(bidder).collect(),
            roles: parties.iter().map(roles).collect(),
        }
    }

    /// Gives the robots the routes of the best order that it finds, and returns that order. It is no
    /// worse than the previous one with all new tasks at its end.
    pub fn improve(
        &self,
        parties: &mut [Party],
        previous: &[RequestId],
        search: Search,
        may_go_on: impl FnMut() -> bool,
    ) -> Vec<RequestId> {
        let auctioned = self.by_auction();
        let kept = previous.iter().flat_map(|it| self.tasks.binary_search(it));
        let extended = kept.chain(auctioned.iter().copied()).unique().collect_vec();
        let first = std::cmp::max_by_key(auctioned, extended, |order| self.quality(order).score);
        let best = self.anneal(first, search, may_go_on);

        let named = |tasks: &[usize]| tasks.iter().map(|task| self.tasks[*task]).collect();
        for (party, route) in parties.iter_mut().zip(&self.schedule(&best).routes) {
            party.route = named(route);
        }
        named(&best)
    }

    /// The order in which an auction awards the tasks, and then those that it leaves out.
    fn by_auction(&self) -> Vec<usize> {
        let mut schedule = self.schedule(&[]);
        let mut left = (0..self.tasks.len()).collect_vec();
        let mut order = Vec::new();
        let mut bids = Vec::new();
        loop {
            let ranks = left.iter().enumerate().filter_map(|(position, task)| {
                Some((position, self.form(&schedule, *task, &mut bids)?.rank))
            });
            let Some((position, _)) = ranks.max_by(|one, other| one.1.total_cmp(&other.1)) else {
                return [order, left].concat();
            };
            let task = left.remove(position);
            self.award(&mut schedule, task, &mut bids);
            order.push(task);
        }
    }

    fn anneal(
        &self,
        mut order: Vec<usize>,
        search: Search,
        mut may_go_on: impl FnMut() -> bool,
    ) -> Vec<usize> {
        let mut quality = self.quality(&order);
        let (mut best, mut best_score) = (order.clone(), quality.score);
        let first_temperature = TEMPERATURE * quality.cost.abs();
        let count = order.len();
        let pairs = (count * self.bidders.len()) as u64;
        let steps =
            search.steps.saturating_mul(PAIRS_AT_FULL_EFFORT) / pairs.max(PAIRS_AT_FULL_EFFORT);
        // Few tasks have few orders.
        let steps = steps.min((count as u64).saturating_pow(3) - count as u64);
        for step in (0..steps).take_while(|_| may_go_on()) {
            let random = |purpose| unit(combine(combine(search.seed, step), purpose));
            let from = (random(0) * count as f64) as usize;
            let reach = if step % 2 == 0 { NEARBY } else { count };
            let (low, high) = (from.saturating_sub(reach), count.min(from + reach + 1));
            let to = low + (random(1) * (high - low) as f64) as usize;
            let mut changed = order.clone();
            let task = changed.remove(from);
            changed.insert(to, task);

            let found = self.quality(&changed);
            if found.score > best_score {
                (best, best_score) = (changed.clone(), found.score);
            }
            let temperature = first_temperature * (1.0 - step as f64 / steps as f64);
            let is_tolerable = found.cost <= quality.cost + 2.0 * temperature * random(2);
            let is_accepted = match self.rule.objective {
                RouteObjective::Reward => is_tolerable,
                _ if found.score.credits == quality.score.credits => is_tolerable,
                _ => found.score.credits > quality.score.credits,
            };
            if is_accepted {
                (order, quality) = (changed, found);
            }
        }
        best
    }

    fn quality(&self, order: &[usize]) -> Quality {
        let schedule = self.schedule(order);
        let objective = self.rule.objective;
        let worth = Credits::rounded(schedule.worth);
        let mut score = objective.score_of(schedule.awards, worth, Default::default());
        let (mut ends, mut origin) = (0.0, u64::MAX);
        for (bidder, visits) in self.bidders.iter().zip(&schedule.visits) {
            let finish = finish_of(self.briefing.travel(), &bidder.robot, visits);
            score = score + objective.score_of(0, Credits::ZERO, finish);
            ends += finish.ends.saturating_sub(bidder.robot.earliest) as f64;
            origin = origin.min(bidder.robot.earliest);
        }
        let cost = match objective {
            RouteObjective::Reward => -schedule.worth,
            RouteObjective::Distance => score.distance as f64,
            RouteObjective::Makespan => {
                let mean = ends / self.bidders.len().max(1) as f64;
                mean + score.makespan.saturating_sub(origin) as f64
            }
        };
        Quality { score, cost }
    }

    fn schedule(&self, order: &[usize]) -> Schedule {
        let mut schedule = Schedule {
            routes: vec![Vec::new(); self.bidders.len()],
            visits: vec![Vec::new(); self.bidders.len()],
            awards: 0,
            worth: 0.0,
        };
        let mut bids = Vec::new();
        for task in order {
            self.award(&mut schedule, *task, &mut bids);
        }
        schedule
    }

    /// The team that would win a task next. Its bids are left in `bids`.
    fn form(&self, schedule: &Schedule, task: usize, bids: &mut Vec<Bid>) -> Option<Formation> {
        let team = &self.briefing.teams[self.tasks[task].index()];
        let size = team.size();
        let bid = |(number, bidder): (usize, &Bidder)| {
            let (robot, visits) = (&bidder.robot, &schedule.visits[number]);
            let travel = self.briefing.travel();
            let offer = Offer::at_the_end(
                self.rule.objective,
                travel,
                robot,
                visits,
                bidder.tasks[task]?,
            )?;
            let role = self.roles[number][task]?;
            let score = self.rule.score(travel, robot, &offer, size);
            let fits = bidder.holds(schedule.routes[number].iter().copied().chain([task]));
            fits.then(|| Bid::new(travel, ContainerId::at(number), robot, role, &offer, score))
        };
        bids.clear();
        bids.extend(self.bidders.iter().enumerate().filter_map(bid));
        self.rule.form(team, bids)
    }

    /// Adds a task to the routes of its team, if one can form.
    fn award(&self, schedule: &mut Schedule, task: usize, bids: &mut Vec<Bid>) {
        let Some(formation) = self.form(schedule, task, bids) else {
            return;
        };
        schedule.awards += 1;
        for bid in &*bids {
            let number = bid.robot.index();
            let Bidder { robot, tasks, .. } = &self.bidders[number];
            let own = tasks[task].expect("the robot has bid on it");
            let delay = formation.starts - own.earliest;
            let worth = own.credits.to_f64() * robot.discount_after(delay);
            schedule.worth += worth / bids.len() as f64;
            // A delivery has no team, and its trip is no part of its `duration`.
            let carries = robot.delivery(self.briefing.travel(), &own).time;
            let shared = Task {
                earliest: formation.starts,
                duration: formation.duration - carries,
                ..own
            };
            let visits = &mut schedule.visits[number];
            visits.push(robot.visit(self.briefing.travel(), visits.last(), shared));
            schedule.routes[number].push(task);
        }
    }
}

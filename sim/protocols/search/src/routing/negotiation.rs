//! Routing by negotiated congestion.
//!
//! Paths may overlap at first. Round after round, the connections on overloaded links look for new
//! paths, and these links get dearer, until those who have the best alternative give way: L.
//! McMurchie and C. Ebeling, "PathFinder: a negotiation-based performance-driven router for FPGAs",
//! FPGA 1995. Beside its cost, a connection pays three tolls for a link:
//!
//! | toll | is paid for | so that |
//! |---|---|---|
//! | the price | its demand | links that are scarce in any solution go to those who need them most |
//! | the history | its demand | others make way on a link that was recently overloaded |
//! | the penalty | the overload that it would cause | the paths fit in the end |
//!
//! Once all fit, history and penalties are lowered, in search of cheaper routes.

use huddle_model::Demand;
use huddle_model::order::OrderSlice;
use huddle_model::random::combine;

use super::prices::Prices;
use super::{Connection, Findings, Wanted};
use crate::budget::Budget;
use crate::network::{Fare, LinkId, Network, Residual, Route};

/// The lowest penalty until routes fit, the lowest one afterwards, and the highest.
const FIRST_PENALTY: f64 = 0.25;
const MIN_PENALTY: f64 = 0.05;
const MAX_PENALTY: f64 = 1e4;

/// The factors on the penalty of an overloaded link. Dense networks do best with a low one and
/// sparse networks with a high one, so each holds for some rounds.
const PENALTY_GROWTH: [f64; 3] = [1.35, 1.5, 1.9];
const ROUNDS_PER_GROWTH: u64 = 150;

/// The factor on the penalty of any other link.
const PENALTY_DECAY: f64 = 0.82;

/// Any overload counts as so many mean demands more. Otherwise, it would spread over many links.
const BASE_OVERLOAD: f64 = 5.0;

/// What a round adds to the history of an overloaded link, and the factor on that of any other.
const HISTORY_GROWTH: f64 = 0.15;
const HISTORY_DECAY: f64 = 0.9;

/// The factor on history and penalties after a round in which all routes fit.
const RELIEF: f64 = 0.5;

/// Every so many rounds, all connections are rerouted. That takes back needless detours.
const ROUNDS_PER_SWEEP: u64 = 25;

/// The rounds get so many times the steps of the prices, until these have settled.
const STEPS_PER_PRICING_STEP: u64 = 4;

/// Routes that may overload links, and what these links charge.
pub struct Negotiation {
    prices: Prices,
    /// By link and resource.
    congestion: Vec<Congestion>,
    /// By connection.
    routes: Vec<Route>,
    residual: Residual,
    /// Whether the next round reroutes all connections, and not only those on overloaded links.
    is_sweep: bool,
    round: u64,
    /// The steps that were spent on prices.
    pricing_steps: u64,
    /// The steps that were spent on rounds.
    routing_steps: u64,
}

/// What a link charges for the mean demand of a resource, in multiples of the mean cost of a link.
#[derive(Clone, Copy)]
struct Congestion {
    history: f64,
    penalty: f64,
}

impl Negotiation {
    /// No connection has a path yet.
    pub fn new(network: &Network, connections: &[Connection]) -> Self {
        let residual = network.residual();
        let congestion = Congestion {
            history: 0.0,
            penalty: FIRST_PENALTY,
        };
        Self {
            prices: Prices::new(network, connections),
            congestion: vec![congestion; residual.free().len()],
            routes: vec![Route::default(); connections.len()],
            residual,
            is_sweep: true,
            round: 0,
            pricing_steps: 0,
            routing_steps: 0,
        }
    }

    /// Goes on until the findings settle what is wanted, or the budget is exhausted.
    pub fn resume(
        &mut self,
        network: &Network,
        connections: &[Connection],
        wanted: Wanted,
        findings: &mut Findings,
        budget: &mut Budget,
    ) {
        while !findings.settle(wanted) && !budget.is_exhausted() {
            let before = budget.spent();
            let is_behind = STEPS_PER_PRICING_STEP * self.pricing_steps < self.routing_steps;
            let steps = if is_behind && !self.prices.have_settled() {
                self.prices.step(network, connections, findings);
                &mut self.pricing_steps
            } else {
                self.play_round(network, connections, findings);
                &mut self.routing_steps
            };
            network.charge(budget);
            *steps += budget.spent() - before;
        }
    }

    /// Reroutes connections in a random order, and adapts the tolls to the result.
    fn play_round(
        &mut self,
        network: &Network,
        connections: &[Connection],
        findings: &mut Findings,
    ) {
        self.round += 1;
        network.spend(4 * connections.len() + self.congestion.len() / 2);
        let mut order: Vec<usize> = (0..connections.len()).collect();
        order.order_by_cached_key(|position| combine(self.round, *position as u64));
        let mut all_have_paths = true;
        for position in order {
            let is_overloaded = |link: &u32| self.residual.overload(*link as usize).is_some();
            if self.is_sweep || self.routes[position].links.iter().any(is_overloaded) {
                all_have_paths &= self.reroute(network, connections[position], position);
            }
        }

        self.adapt_tolls(findings);
        let all_fit = self.residual.free().iter().all(|free| *free >= 0);
        self.is_sweep = all_fit || !all_have_paths || self.round.is_multiple_of(ROUNDS_PER_SWEEP);
        if all_fit && all_have_paths {
            self.shorten(network, connections);
            findings.consider(&self.routes);
            for congestion in &mut self.congestion {
                congestion.history *= RELIEF;
                congestion.penalty *= RELIEF;
            }
        }
    }

    /// Makes the overloaded links dearer, and the others cheaper.
    fn adapt_tolls(&mut self, findings: &Findings) {
        let growth =
            PENALTY_GROWTH[(self.round / ROUNDS_PER_GROWTH) as usize % PENALTY_GROWTH.len()];
        let min_penalty = if findings.cost.is_some() {
            MIN_PENALTY
        } else {
            FIRST_PENALTY
        };
        for (congestion, free) in self.congestion.iter_mut().zip(self.residual.free()) {
            if *free < 0 {
                congestion.history += HISTORY_GROWTH;
                congestion.penalty = (congestion.penalty * growth).min(MAX_PENALTY);
            } else {
                congestion.history *= HISTORY_DECAY;
                congestion.penalty = (congestion.penalty * PENALTY_DECAY).max(min_penalty);
            }
        }
    }

    /// Gives a connection the path with the lowest fare. Returns whether it has found one.
    fn reroute(&mut self, network: &Network, connection: Connection, position: usize) -> bool {
        let Connection { traffic, ends } = connection;
        let demand = &network.traffic[traffic].demand;
        self.residual.release(&self.routes[position], demand);
        let toll = |link| self.toll(link, demand);
        let found = network.tolled_route(traffic, ends, Fare::CostsAndTolls, toll);
        let is_found = found.is_some();
        self.routes[position] = found.map(|(route, _)| route).unwrap_or_default();
        self.residual.take(&self.routes[position], demand);
        is_found
    }

    /// What a link charges for a demand beside the other routes.
    fn toll(&self, link: LinkId, demand: &Demand) -> f64 {
        let prices = &self.prices;
        let mut toll = 0.0;
        for (resource, &amount) in demand.iter().enumerate() {
            let slot = link * demand.len() + resource;
            let Congestion { history, penalty } = self.congestion[slot];
            let rate = prices.link_cost / prices.scales[resource];
            toll += amount as f64 * (prices.best[slot] + history * rate);
            let lack = i128::from(amount) - self.residual.free()[slot];
            let overload = lack.clamp(0, amount.into()) as u64;
            if overload > 0 {
                toll += penalty * (overload as f64 * rate + BASE_OVERLOAD * prices.link_cost);
            }
        }
        toll
    }

    /// Gives each connection the cheapest path that the others leave. No link may be overloaded.
    fn shorten(&mut self, network: &Network, connections: &[Connection]) {
        for (route, &Connection { traffic, ends }) in self.routes.iter_mut().zip(connections) {
            let demand = &network.traffic[traffic].demand;
            self.residual.release(route, demand);
            let is_open = |link| self.residual.fits(link, demand);
            if let Some(shorter) = network.cheapest_route(traffic, ends, is_open)
                && shorter.cost < route.cost
            {
                *route = shorter;
            }
            self.residual.take(route, demand);
        }
    }
}

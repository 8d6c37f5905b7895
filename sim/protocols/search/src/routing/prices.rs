//! Prices on links: the Lagrangian relaxation of their capacities.
//!
//! Each connection takes the path that is cheapest with a toll for what it uses, as if the links had
//! no limits. What all of them pay, less the price of all capacity, is a lower bound on the cost of
//! routes that fit, whatever the prices are. The subgradient method raises it. If the tolls alone
//! must exceed the price of all capacity, no routes fit at all. See R. K. Ahuja, T. L. Magnanti and
//! J. B. Orlin, "Network Flows", 1993, section 17.4.

use super::{Connection, Findings, IMPOSSIBLE};
use crate::network::{Fare, LinkId, Network, Residual};
use crate::relaxation::StepSize;
use crate::score::gcd;

/// A generous limit on the rounding errors of a bound, relative to the size of its terms.
const ROUNDING: f64 = 1e-10;

/// The steps aim at a bound that is higher by this part, or at the cost of known routes.
const AMBITION: f64 = 0.01;

/// How much of its direction a step takes over from the one before. It damps the zigzag.
const MOMENTUM: f64 = 0.5;

/// The step size is halved after so many steps without a higher bound.
const PATIENCE: u32 = 8;

/// A link is dear if its price is over this part of the highest.
const DEAR: f64 = 0.03;

/// Below this step size, the prices have settled.
const MIN_FACTOR: f64 = 0.004;

/// A price for each resource of each link.
pub struct Prices {
    /// The links before any route takes from them.
    idle: Residual,
    /// By link and resource, for a millionth of it.
    current: Vec<f64>,
    /// Those with the highest bound so far.
    pub best: Vec<f64>,
    highest: f64,
    /// By link and resource, the mean of the recent subgradients.
    direction: Vec<f64>,
    /// By resource, the mean demand. It makes resources with different units comparable.
    pub scales: Vec<f64>,
    /// What a connection typically pays for a link; never 0.
    pub link_cost: f64,
    step_size: StepSize,
    /// A number that divides the cost of all routes.
    granularity: i128,
}

impl Prices {
    /// All links are free of charge.
    pub fn new(network: &Network, connections: &[Connection]) -> Self {
        let idle = network.residual();
        let count = connections.len() as f64;
        let mut scales = vec![0.0; network.resources];
        let mut link_cost = 0.0;
        let mut granularity = 0;
        for connection in connections {
            let traffic = &network.traffic[connection.traffic];
            for (scale, amount) in scales.iter_mut().zip(&traffic.demand) {
                *scale += *amount as f64 / count;
            }
            link_cost += traffic.mean_cost / count;
            granularity = gcd(traffic.granularity, granularity);
        }
        let zeros = vec![0.0; idle.free().len()];
        Self {
            idle,
            current: zeros.clone(),
            best: zeros.clone(),
            highest: f64::NEG_INFINITY,
            direction: zeros,
            scales: scales.into_iter().map(|it: f64| it.max(1.0)).collect(),
            // Tolls are whole numbers, and need some digits.
            link_cost: link_cost.max(1_000.0),
            step_size: StepSize::new(1.0, PATIENCE),
            granularity: granularity.max(1).into(),
        }
    }

    pub fn have_settled(&self) -> bool {
        self.step_size.factor() < MIN_FACTOR
    }

    /// Enters the bound at the current prices in the findings, and takes one subgradient step.
    pub fn step(&mut self, network: &Network, connections: &[Connection], findings: &mut Findings) {
        network.spend(2 * self.current.len());
        let Some((bound, residual)) =
            self.evaluate(network, connections, &self.current, Fare::CostsAndTolls)
        else {
            return self.step_size.record(false);
        };
        let whole = (bound.max(0.0).ceil() as u128).next_multiple_of(self.granularity as u128);
        findings.raise_least_cost(whole as i128);
        self.step_size.record(bound > self.highest);
        if bound > self.highest {
            self.highest = bound;
            self.best.clone_from(&self.current);
        }

        let is_proof = |prices: &[f64]| self.rules_out(network, connections, prices, &residual);
        if findings.cost.is_none() && (is_proof(&self.current) || is_proof(&self.rounded())) {
            return findings.raise_least_cost(IMPOSSIBLE);
        }

        let guess =
            self.highest + AMBITION * self.highest.max(self.link_cost * connections.len() as f64);
        let aim = findings.cost.map_or(guess, |cost| guess.min(cost as f64));
        self.ascend(&residual, self.step_size.factor() * (aim - bound));
    }

    /// Whether the tolls must exceed the price of all capacity. `residual` is what any paths leave.
    fn rules_out(
        &self,
        network: &Network,
        connections: &[Connection],
        prices: &[f64],
        residual: &Residual,
    ) -> bool {
        // The paths with the lowest tolls pay no more than these do, which mostly saves the search.
        if worth(prices, residual) >= 0.0 {
            return false;
        }
        let evaluated = self.evaluate(network, connections, prices, Fare::TollsOnly);
        evaluated.is_some_and(|(excess, _)| excess > 0.0)
    }

    /// The price 1 for the dear links, and 0 for the others. Where a cut is too narrow, that is the
    /// proof which the subgradient method only approaches.
    fn rounded(&self) -> Vec<f64> {
        let prices = self.current.iter().zip(self.scales.iter().cycle());
        let scaled = prices.map(|(price, scale)| price * scale);
        let threshold = DEAR * scaled.clone().fold(0.0, f64::max);
        scaled.map(|price| f64::from(price > threshold)).collect()
    }

    /// What the connections pay at least, less the price of all capacity; and what their paths leave.
    fn evaluate(
        &self,
        network: &Network,
        connections: &[Connection],
        prices: &[f64],
        fare: Fare,
    ) -> Option<(f64, Residual)> {
        let mut residual = self.idle.clone();
        let mut paid = 0;
        for &Connection { traffic, ends } in connections {
            let demand = &network.traffic[traffic].demand;
            let toll = |link: LinkId| {
                let prices = &prices[link * demand.len()..];
                demand
                    .iter()
                    .zip(prices)
                    .map(|(amount, price)| *amount as f64 * price)
                    .sum()
            };
            let (route, fare) = network.tolled_route(traffic, ends, fare, toll)?;
            residual.take(&route, demand);
            paid += i128::from(fare);
        }
        let capacity = worth(prices, &self.idle);
        let margin = ROUNDING * (paid as f64 + capacity);
        Some((paid as f64 - capacity - margin, residual))
    }

    /// Moves the prices so far that the bound would rise by `ascent` if it were linear.
    fn ascend(&mut self, residual: &Residual, ascent: f64) {
        let scales = self.scales.iter().cycle();
        let mut norm = 0.0;
        for (slot, (free, scale)) in residual.free().iter().zip(scales.clone()).enumerate() {
            let direction = &mut self.direction[slot];
            *direction = MOMENTUM * *direction - *free as f64 / scale;
            if self.current[slot] == 0.0 {
                *direction = direction.max(0.0);
            }
            norm += *direction * *direction;
        }
        if norm == 0.0 {
            return;
        }
        for ((price, direction), scale) in self.current.iter_mut().zip(&self.direction).zip(scales)
        {
            *price = (*price + ascent / norm * direction / scale).max(0.0);
        }
    }
}

/// The price of what links have left.
fn worth(prices: &[f64], residual: &Residual) -> f64 {
    let priced = prices
        .iter()
        .zip(residual.free())
        .filter(|(price, _)| **price > 0.0);
    priced.map(|(price, free)| price * *free as f64).sum()
}

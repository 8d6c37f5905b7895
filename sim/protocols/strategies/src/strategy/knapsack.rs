//! The best set of items that fits a node: a knapsack problem with several limits, solved by branch
//! and bound.
//!
//! The bound is Dantzig's, for one surrogate limit: the sum of the shares that an item takes of each
//! limit. The search counts its steps, and returns the best set that it has found when they are spent.

use huddle_model::{
    Composition, CompositionCondition, Demand, Enforce, FreeCapacity, Host, RequestId, Tender,
};
use huddle_search::gcd;
use serde::{Deserialize, Serialize};

/// Millionths of a credit. A sum over many items can exceed 64 bits.
pub type Gain = i128;

/// What an item takes of one limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Load {
    /// The position of the limit.
    pub limit: usize,
    pub amount: u64,
}

/// What an item takes of a node.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Size {
    /// At most one for each limit.
    pub loads: Vec<Load>,
    /// The demand of each of its request nodes, if a resource comes in units.
    pub demands: Vec<Demand>,
}

impl Size {
    pub fn add(&mut self, load: Load) {
        match self.loads.iter_mut().find(|it| it.limit == load.limit) {
            Some(known) => known.amount = known.amount.saturating_add(load.amount),
            None => self.loads.push(load),
        }
    }
}

/// The capacity of a node, and the sizes of the items on which it can bid.
#[derive(Debug, Serialize, Deserialize)]
pub struct Knapsack {
    /// Its resources and its slots, and how many request nodes of each composition it may hold.
    pub limits: Vec<u64>,
    /// Its capacity, if a resource comes in units. Amounts alone do not tell what fits into those.
    pub units: Option<FreeCapacity>,
    pub sizes: Vec<Size>,
}

/// A set of items that fit together.
#[derive(Clone, Debug, Default)]
pub struct Packing {
    /// Positions in [`Knapsack::sizes`].
    pub items: Vec<usize>,
    pub gain: Gain,
}

/// What a search for a better packing has found.
pub struct Search {
    pub best: Packing,
    /// Whether its steps have sufficed to prove that none is better.
    pub is_complete: bool,
}

/// How many of its request nodes a composition allows on one container node, whatever others hold.
fn limit_per_node(condition: &CompositionCondition) -> Option<u32> {
    if condition.enforce != Enforce::Hard {
        return None;
    }
    // A node has one value of an attribute, so a limit for each value is also one for the node.
    match condition.composition {
        Composition::Diff | Composition::Nshare(_) => Some(1),
        Composition::AtMost { count, .. } => Some(count),
        _ => None,
    }
}

impl Knapsack {
    /// What limits a node, and what some items take of it. Each item is given by its request nodes.
    pub fn new<'i>(
        tender: &Tender,
        host: Host,
        items: impl Iterator<Item = &'i [RequestId]>,
    ) -> Self {
        let capacity = tender.capacity(host);
        let mut limits: Vec<u64> = (0..capacity.resources())
            .map(|it| capacity.amount(it))
            .collect();
        // By request node, the limits that compositions put on it.
        let mut counted_in = vec![Vec::new(); tender.request.len()];
        for (_, condition) in tender.composition_conditions() {
            if let Some(count) = limit_per_node(condition) {
                for request in &condition.nodes {
                    counted_in[request.index()].push(limits.len());
                }
                limits.push(count.into());
            }
        }

        let has_units = tender.resources.iter().any(|resource| resource.in_units);
        let size = |members: &[RequestId]| {
            let mut size = Size::default();
            for request in members {
                let demand = tender.demand_on(host, *request);
                for (limit, &amount) in demand.iter().enumerate() {
                    size.add(Load { limit, amount });
                }
                for &limit in &counted_in[request.index()] {
                    size.add(Load { limit, amount: 1 });
                }
                if has_units {
                    size.demands.push(demand);
                }
            }
            size
        };
        Self {
            sizes: items.map(size).collect(),
            limits,
            units: has_units.then_some(capacity),
        }
    }

    /// Lowers each limit to a multiple of what all its loads have in common. No set takes more than
    /// that, but the bound would count on the rest.
    pub fn tighten(&mut self) {
        let mut divisors = vec![0; self.limits.len()];
        for load in self.sizes.iter().flat_map(|size| &size.loads) {
            divisors[load.limit] = gcd(divisors[load.limit], load.amount);
        }
        for (limit, divisor) in self.limits.iter_mut().zip(divisors) {
            *limit -= limit.checked_rem(divisor).unwrap_or(0);
        }
    }

    /// The set with the highest sum of `gains`, as far as so many steps find it. It is `known` unless
    /// another one is better.
    pub fn pack(&self, gains: &[Gain], known: Packing, steps: usize) -> Packing {
        self.search(gains, known, steps, false).best
    }

    /// The same for sets that gain more than `least`. If none is found, the best has no items.
    pub fn exceed(&self, gains: &[Gain], least: Gain, steps: usize) -> Search {
        let known = Packing {
            items: Vec::new(),
            gain: least,
        };
        self.search(gains, known, steps, true)
    }

    /// If it `must_prove` its result, it takes more time in each step to leave more branches out.
    fn search(&self, gains: &[Gain], known: Packing, steps: usize, must_prove: bool) -> Search {
        // Gains are whole numbers. Without a tolerance, a bound that is rounded up would keep all
        // equally good sets in the search, and it would rarely be complete.
        let tolerance = if must_prove { 0.5 } else { 0.0 };
        let ranking = Ranking::new(self, gains);
        let mut best = known;
        let mut free = self.limits.clone();
        let mut space = ranking.space;
        let mut current = Packing::default();
        // The places in the ranking of the items that are packed.
        let mut places: Vec<usize> = Vec::new();
        // The places of the items that this branch goes without, although they would fit.
        let mut left_out: Vec<usize> = Vec::new();
        let mut next = 0;
        // The first descent is the greedy packing, which is always completed.
        for _ in 0..=steps + ranking.items.len() {
            let is_promising = next < ranking.items.len()
                && ranking.bound(next, space) > (best.gain - current.gain) as f64 + tolerance;
            if is_promising {
                let Ranked { item, weight, .. } = ranking.items[next];
                // A set with this item is no better than the one that has its like instead. Without
                // this, all subsets of replicas would be tried.
                let is_dominated = left_out.iter().any(|place| {
                    let other = ranking.items[*place].item;
                    gains[other] >= gains[item] && self.sizes[other] == self.sizes[item]
                });
                if !is_dominated && self.fits(item, &current.items, &free) {
                    for load in &self.sizes[item].loads {
                        free[load.limit] -= load.amount;
                    }
                    space -= weight;
                    current.items.push(item);
                    current.gain += gains[item];
                    places.push(next);
                }
                next += 1;
                continue;
            }

            if current.gain > best.gain {
                best = current.clone();
            }
            // Go on without the item that was packed last.
            let Some(place) = places.pop() else {
                return Search {
                    best,
                    is_complete: true,
                };
            };
            let Ranked { item, weight, .. } = ranking.items[place];
            for load in &self.sizes[item].loads {
                free[load.limit] += load.amount;
            }
            space += weight;
            current.items.pop();
            current.gain -= gains[item];
            next = place + 1;
            if must_prove {
                left_out.retain(|earlier| *earlier < place);
                left_out.push(place);
            }
        }
        Search {
            best,
            is_complete: false,
        }
    }

    /// Whether an item fits besides others, which leave so much of each limit free.
    fn fits(&self, item: usize, others: &[usize], free: &[u64]) -> bool {
        let mut loads = self.sizes[item].loads.iter();
        if loads.any(|load| load.amount > free[load.limit]) {
            return false;
        }
        self.units.as_ref().is_none_or(|capacity| {
            let all = others.iter().copied().chain([item]);
            capacity.holds(all.flat_map(|item| &self.sizes[item].demands))
        })
    }
}

#[derive(Clone, Copy)]
struct Ranked {
    item: usize,
    gain: f64,
    /// What it takes of the surrogate limit.
    weight: f64,
}

/// The items with a positive gain, the most gain per weight first.
struct Ranking {
    items: Vec<Ranked>,
    /// The sums of the weights and of the gains before each place, and after the last.
    weights: Vec<f64>,
    gains: Vec<f64>,
    /// The surrogate limit.
    space: f64,
}

impl Ranking {
    fn new(knapsack: &Knapsack, gains: &[Gain]) -> Self {
        let wanted = || (0..gains.len()).filter(|item| gains[*item] > 0);
        let mut totals = vec![0_u64; knapsack.limits.len()];
        for load in wanted().flat_map(|item| &knapsack.sizes[item].loads) {
            totals[load.limit] = totals[load.limit].saturating_add(load.amount);
        }
        // A limit that all items together keep would only weaken the bound.
        let binds = |limit: usize| totals[limit] > knapsack.limits[limit];

        let mut items = Vec::new();
        for item in wanted() {
            let mut weight = 0.0;
            for load in &knapsack.sizes[item].loads {
                if binds(load.limit) {
                    weight += load.amount as f64 / knapsack.limits[load.limit].max(1) as f64;
                }
            }
            let gain = gains[item] as f64;
            items.push(Ranked { item, gain, weight });
        }
        items.sort_by(|one, other| (one.weight / one.gain).total_cmp(&(other.weight / other.gain)));

        let mut weights = vec![0.0];
        let mut gains = vec![0.0];
        for (place, item) in items.iter().enumerate() {
            weights.push(weights[place] + item.weight);
            gains.push(gains[place] + item.gain);
        }
        Self {
            items,
            weights,
            gains,
            space: (0..totals.len()).filter(|limit| binds(*limit)).count() as f64,
        }
    }

    /// The most that the items from a place on can gain in so much space, if the last may be cut.
    fn bound(&self, from: usize, space: f64) -> f64 {
        let end = self.weights[from] + space.max(0.0);
        let whole = self.weights.partition_point(|weight| *weight <= end) - 1;
        let part = self.items.get(whole).map_or(0.0, |item| {
            item.gain * (end - self.weights[whole]) / item.weight
        });
        self.gains[whole] - self.gains[from] + part
    }
}

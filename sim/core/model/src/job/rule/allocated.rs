//! The points that the Kubernetes scheduler gives a node for its `cpu` and `memory`.
//!
//! `NodeResourcesFit` gives up to 100 for what is left free, or in use, and
//! `NodeResourcesBalancedAllocation` up to 100 if both are used to the same extent. Rounded as in
//! kubernetes/pkg/scheduler/framework/plugins/noderesources, version 1.34.

use crate::job::{Rule, Scoring};
use crate::{Demand, FreeCapacity, Resource};

const MAX_SCORE: u64 = 100;

/// Which resources count.
pub struct Allocated {
    prefers_full: bool,
    /// The position of each, and of what jobs count as in its place, if that is kept apart.
    resources: Vec<(usize, Option<usize>)>,
}

impl Allocated {
    /// `None` under other rules.
    pub fn new(rule: &Rule, resources: &[Resource]) -> Option<Self> {
        let prefers_full = match rule {
            Rule::LeastAllocated => false,
            Rule::MostAllocated => true,
            _ => return None,
        };
        let position = |name: &str| {
            resources
                .iter()
                .position(|resource| *resource.name == *name)
        };
        let scored = Scoring::SCORED.iter();
        let resources =
            scored.filter_map(|[name, counted]| Some((position(name)?, position(counted))));
        Some(Self {
            prefers_full,
            resources: resources.collect(),
        })
    }

    /// The points of a node with these amounts for tasks that need this, once it has taken them.
    pub fn points<'d>(
        &self,
        amounts: &Demand,
        after: &FreeCapacity,
        demands: impl Iterator<Item = &'d Demand> + Clone,
    ) -> f64 {
        let mut sum = 0;
        let mut count = 0;
        let mut shares = [0.0; 2];
        let mut needs_any = false;
        for (resource, counted) in &self.resources {
            needs_any |= demands.clone().any(|demand| demand[*resource] > 0);
            let amount = amounts[*resource];
            if amount == 0 {
                continue;
            }
            let used = amount.saturating_sub(after.amount(*resource));
            shares[count] = (used as f64 / amount as f64).min(1.0);
            count += 1;
            let scored = counted.map_or(used, |counted| Scoring::UNLIMITED - after.amount(counted));
            let part = if self.prefers_full {
                scored.min(amount)
            } else {
                amount.saturating_sub(scored)
            };
            sum += (u128::from(part) * u128::from(MAX_SCORE) / u128::from(amount)) as u64;
        }
        let free = sum / count.max(1) as u64;
        // The scheduler leaves this out for pods without requests, which would all go to one node.
        let balance = match (needs_any, count) {
            (false, _) => 0.0,
            (true, 2) => ((1.0 - ((shares[0] - shares[1]) / 2.0).abs()) * MAX_SCORE as f64).trunc(),
            _ => MAX_SCORE as f64,
        };
        free as f64 + balance
    }
}

//! What a placement is worth, and the best value of all placements.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::problem::{
    Composition, Cpu, Domain, Filter, Formula, Necessity, Problem, Relation, Task,
};

/// The value of a placement, compared in the order of its fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Value {
    pub required: usize,
    pub non_optional: usize,
    pub welfare: i64,
}

impl Problem {
    /// The best value of all valid placements.
    pub fn best(&self) -> Value {
        self.best_without(None)
    }

    /// The same without the bids of a host. Its links and its zone stay.
    pub fn best_without(&self, absent: Option<usize>) -> Value {
        let choices = self.tasks.iter().map(|task| {
            let present = (0..self.hosts.len()).filter(|host| Some(*host) != absent);
            let bidders = present.filter(|host| self.bid(task, *host).is_some());
            bidders.map(Some).chain([None]).collect_vec()
        });
        let mut best = None;
        for hosts in choices.multi_cartesian_product() {
            // Paths add nothing, and take long to try.
            if self.value_without_paths(&hosts) > best {
                best = best.max(self.value(&hosts));
            }
        }
        best.expect("placing nothing is valid")
    }

    /// The value of a placement, which has the host of each task, with the cheapest paths; `None` if
    /// it is not valid.
    pub fn value(&self, hosts: &[Option<usize>]) -> Option<Value> {
        let mut value = self.value_without_paths(hosts)?;
        if let Some(network) = &self.network {
            value.welfare -= network.least_cost(hosts)?;
        }
        Some(value)
    }

    fn value_without_paths(&self, hosts: &[Option<usize>]) -> Option<Value> {
        let can_stay_out = |it: &Task| it.necessity == Necessity::Optional && it.reserve.is_none();
        let mut tasks = self.tasks.iter().zip(hosts);
        let is_complete = tasks.all(|(task, host)| host.is_some() || can_stay_out(task));
        if self.is_together && !is_complete && hosts.iter().any(Option::is_some) {
            return None;
        }
        let mut value = Value::default();
        for (position, (task, host)) in self.tasks.iter().zip(hosts).enumerate() {
            if let Some(host) = host {
                let bid = self.bid(task, *host)?;
                if task.reserve.is_some_and(|reserve| bid < reserve)
                    && !self.groups().iter().any(|it| it.contains(&position))
                {
                    return None;
                }
                value.required += usize::from(task.necessity == Necessity::Required);
                value.non_optional += usize::from(task.necessity != Necessity::Optional);
                value.welfare += bid - task.reserve.unwrap_or(0);
            }
        }
        if !(0..self.hosts.len()).all(|host| self.has_capacity(host, hosts)) {
            return None;
        }
        for limit in &self.limits {
            if let [Some(from), Some(to)] = limit.tasks.map(|task| hosts[task])
                && !self.is_within(from, to, limit.hops)
            {
                return None;
            }
        }
        for composition in &self.compositions {
            value.welfare -= self.cost(composition, hosts)?;
        }
        Some(value)
    }

    /// What the conditions on a task add to the bid of a host; `None` if they rule it out, or its
    /// type or `only` does.
    fn suitability(&self, task: &Task, position: usize) -> Option<i64> {
        let host = &self.hosts[position];
        let is_listed = task.only.as_ref().is_none_or(|it| it.contains(&position));
        if !is_listed || (task.is_heavy && !host.is_large) {
            return None;
        }
        match task.filter {
            None => Some(0),
            Some(Filter::RankAtLeast { least, is_soft }) => {
                (is_soft || host.rank >= least).then_some(host.rank - least)
            }
            Some(Filter::InZone { zone, weight }) if host.zone == Some(zone) => {
                Some(weight.unwrap_or(0))
            }
            Some(Filter::InZone { weight, .. }) => weight.map(|_| 0),
            Some(Filter::NotInZone(zone)) => (host.zone != Some(zone)).then_some(0),
        }
    }

    fn cpu(&self, task: &Task, host: usize) -> Option<i64> {
        match &task.cpu {
            Cpu::Fixed(amount) => Some(*amount),
            Cpu::Table(amounts) => amounts[host],
            Cpu::Formula => Some((task.size - self.hosts[host].rank).abs()),
        }
    }

    /// What a task is worth to a host; `None` if that cannot take it.
    pub fn bid(&self, task: &Task, host: usize) -> Option<i64> {
        let score = task.scores.get(host).copied().flatten().unwrap_or(1);
        let base = score + self.suitability(task, host)?;
        let cpu = self.cpu(task, host)?;
        let rank = self.hosts[host].rank;
        Some(match self.formula {
            Formula::Base => base,
            Formula::Distance => base - (rank - task.size).abs(),
            Formula::Demand => base + rank - cpu,
        })
    }

    fn has_capacity(&self, host: usize, hosts: &[Option<usize>]) -> bool {
        let positions = hosts.iter().positions(|it| *it == Some(host));
        let held = positions.map(|task| &self.tasks[task]).collect_vec();
        let cpu: i64 = held.iter().filter_map(|task| self.cpu(task, host)).sum();
        let quarters = held.iter().map(|task| task.gpu).filter(|it| *it > 0);
        let mut units = vec![4; self.hosts[host].gpu as usize];
        self.capacity.is_none_or(|most| held.len() <= most)
            && cpu <= self.hosts[host].cpu
            && can_pack(&quarters.collect_vec(), &mut units)
    }

    fn is_within(&self, from: usize, to: usize, hops: usize) -> bool {
        let is_linked = |next: &usize| {
            let later = &self.hosts[from.max(*next)];
            later.neighbours.contains(&from.min(*next))
        };
        let mut neighbours = (0..self.hosts.len()).filter(is_linked);
        from == to || (hops > 0 && neighbours.any(|next| self.is_within(next, to, hops - 1)))
    }

    /// What the violations of a composition cost; `None` if it is hard and violated.
    fn cost(&self, composition: &Composition, hosts: &[Option<usize>]) -> Option<i64> {
        let domain_of = |host: usize| match composition.domain {
            Domain::Host => Some(host as i64),
            Domain::Zone => self.hosts[host].zone,
        };
        let placed = composition.tasks.iter().filter_map(|task| hosts[*task]);
        let mut counts: BTreeMap<i64, usize> = BTreeMap::new();
        let mut violations = 0;
        for host in placed.clone() {
            match domain_of(host) {
                Some(domain) => *counts.entry(domain).or_default() += 1,
                None => violations += 1,
            }
        }
        let most = match composition.relation {
            Relation::Gather => {
                violations += counts.len().saturating_sub(1);
                usize::MAX
            }
            Relation::Separate => 1,
            Relation::AtMost(count) => count,
            Relation::Spread { skew } => {
                // Empty domains count too, if one of the tasks may be there.
                let is_eligible = |host: &usize| {
                    let mut tasks = composition.tasks.iter().map(|task| &self.tasks[*task]);
                    tasks.any(|task| self.suitability(task, *host).is_some())
                };
                let eligible = (0..self.hosts.len()).filter(is_eligible);
                let in_domains = eligible
                    .filter_map(domain_of)
                    .map(|domain| counts.get(&domain).copied().unwrap_or(0));
                in_domains.min().unwrap_or(0) + skew
            }
        };
        let excess = counts.values().map(|count| count.saturating_sub(most));
        violations += excess.sum::<usize>();

        if let Some(weight) = composition.weight {
            return Some(weight * violations as i64);
        }
        let is_partial = (1..composition.tasks.len()).contains(&placed.count());
        let is_broken = violations > 0 || (is_partial && composition.relation == Relation::Gather);
        (!is_broken).then_some(0)
    }
}

/// Whether each part fits into one of the units, of which these amounts are free.
fn can_pack(parts: &[i64], units: &mut [i64]) -> bool {
    let Some((part, others)) = parts.split_first() else {
        return true;
    };
    (0..units.len()).any(|unit| {
        units[unit] -= part;
        let fits = units[unit] >= 0 && can_pack(others, units);
        units[unit] += part;
        fits
    })
}

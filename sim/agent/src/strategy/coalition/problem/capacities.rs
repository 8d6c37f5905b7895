//! The capacities of the container nodes.

use huddle_problem::model::{ContainerId, Demand, FreeCapacity, Instance, RequestId};
use itertools::Itertools;
use rustc_hash::FxHashMap;

/// What nodes have, and what request nodes take. Empty if every node has capacity for the whole
/// request.
#[derive(Debug, Default)]
pub struct Capacities {
    /// By request node.
    demands: Vec<Demand>,
    /// The different capacities, each with whether it holds the whole request.
    capacities: Vec<(FreeCapacity, bool)>,
    /// By container node, the position of its capacity.
    of_node: Vec<u32>,
}

impl Capacities {
    pub fn new(instance: &Instance) -> Self {
        if !instance.has_capacity_limits() {
            return Self::default();
        }
        let demands = instance
            .request
            .ids()
            .map(|request| instance.demand(request))
            .collect_vec();
        let mut capacities = Vec::new();
        let mut known = FxHashMap::<FreeCapacity, u32>::default();
        let of_node = instance.container.nodes().map(|node| {
            *known
                .entry(instance.capacity(node))
                .or_insert_with_key(|capacity| {
                    capacities.push((capacity.clone(), capacity.holds(demands.iter())));
                    capacities.len() as u32 - 1
                })
        });
        Self {
            of_node: of_node.collect(),
            demands,
            capacities,
        }
    }

    /// Whether some node has no capacity for the whole request.
    pub fn are_limited(&self) -> bool {
        !self.capacities.is_empty()
    }

    /// Whether a node has capacity for the whole request.
    pub fn hold_all(&self, node: ContainerId) -> bool {
        self.of(node).is_none_or(|(_, holds_all)| *holds_all)
    }

    /// Whether a node has capacity for all these request nodes together.
    pub fn hold<'a>(
        &self,
        node: ContainerId,
        requests: impl Iterator<Item = &'a RequestId> + Clone,
    ) -> bool {
        let demands = requests.map(|request| &self.demands[request.index()]);
        self.of(node)
            .is_none_or(|(capacity, holds_all)| *holds_all || capacity.holds(demands))
    }

    /// For any node, how many of these items it has capacity for at most; `usize::MAX` where
    /// capacity is unlimited.
    pub fn capacity_for(
        &self,
        items: Vec<&[RequestId]>,
    ) -> impl Fn(ContainerId) -> usize + use<'_> {
        // The least of a resource that one of the items needs, that two need together, and so on.
        let least_needed = |resource: usize| {
            let demand = |request: &RequestId| self.demands[request.index()][resource];
            let needs = items
                .iter()
                .map(|item| item.iter().map(demand).fold(0, u64::saturating_add));
            let mut needs = needs.sorted().collect_vec();
            for nth in 1..needs.len() {
                needs[nth] = needs[nth].saturating_add(needs[nth - 1]);
            }
            needs
        };
        let needs = (0..self.demands.first().map_or(0, Demand::len))
            .map(least_needed)
            .collect_vec();
        move |node| {
            let Some((capacity, _)) = self.of(node) else {
                return usize::MAX;
            };
            let needs = needs.iter().enumerate();
            let fitting = needs.map(|(resource, needs)| {
                let amount = capacity.amount(resource);
                needs.partition_point(|needed| *needed <= amount)
            });
            fitting.min().unwrap_or(usize::MAX)
        }
    }

    fn of(&self, node: ContainerId) -> Option<&(FreeCapacity, bool)> {
        Some(&self.capacities[*self.of_node.get(node.index())? as usize])
    }
}

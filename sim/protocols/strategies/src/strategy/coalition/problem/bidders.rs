//! What bids say about their bidders: attribute values, capacities and demands.
//!
//! Equal ones are stored once. An entry is read only for a bid that a node holds, so the table
//! tells it nothing that the bid would not.

use std::fmt;
use std::hash::Hash;

use huddle_model::order::OrderItems;
use huddle_model::{
    Capacity, ContainerId, Demand, FreeCapacity, Host, Hosts, RequestId, Tender, Value,
};
use indexmap::IndexSet;
use itertools::Itertools;
use rustc_hash::FxBuildHasher;

use super::{AttributeId, Item, Symbol};
use crate::wire::AMOUNT;

/// The table of all bidders.
pub struct Bidders {
    /// The attributes that compositions compare, ascending, each with its values.
    attributes: Vec<(String, Interned<Option<Value>>)>,
    /// `None` if the tender limits no node.
    limits: Option<Limits>,
}

struct Limits {
    capacities: Interned<FreeCapacity>,
    /// What each request node takes, item by item.
    demands: Interned<Vec<Demand>>,
}

/// A value for each node, or one for all.
struct Interned<T> {
    values: IndexSet<T, FxBuildHasher>,
    positions: Vec<u32>,
}

impl<T: Hash + Eq> FromIterator<T> for Interned<T> {
    fn from_iter<I: IntoIterator<Item = T>>(all: I) -> Self {
        let mut values = IndexSet::default();
        let position = |value| values.insert_full(value).0 as u32;
        let positions = all.into_iter().map(position).collect();
        Self { values, positions }
    }
}

impl<T> Interned<T> {
    fn of(&self, node: ContainerId) -> &T {
        let position = self.positions.get(node.index()).copied().unwrap_or(0);
        &self.values[position as usize]
    }
}

impl Bidders {
    /// `hosts` are all nodes in order.
    pub fn new<'h>(
        tender: &Tender,
        items: &[Item],
        hosts: impl Iterator<Item = Host<'h>> + Clone,
    ) -> Self {
        let compositions = tender.composition_conditions();
        let names = compositions.filter_map(|(_, it)| it.composition.attribute());
        let attributes = names.ordered().dedup().map(|name| {
            let values = hosts.clone().map(|host| host.attributes.get(name).cloned());
            (name.to_owned(), values.collect())
        });
        let limits = is_limited(tender).then(|| {
            let requests = items.iter().flat_map(|item| &item.requests).collect_vec();
            let demands_on = |host| {
                let demand = |request: &&RequestId| tender.demand_on(host, **request);
                requests.iter().map(demand).collect()
            };
            let are_fixed = tender
                .request
                .nodes
                .iter()
                .all(|it| it.demand.fixed().is_some());
            let different = if are_fixed { 1 } else { usize::MAX };
            Limits {
                capacities: hosts.clone().map(|host| tender.capacity(host)).collect(),
                demands: hosts.clone().take(different).map(demands_on).collect(),
            }
        });
        Self {
            attributes: attributes.collect(),
            limits,
        }
    }

    /// The number of attributes that compositions compare.
    pub fn attributes(&self) -> usize {
        self.attributes.len()
    }

    /// The position of an attribute that compositions compare.
    pub fn find_attribute(&self, name: &str) -> Option<AttributeId> {
        self.attributes.iter().position(|(own, _)| own == name)
    }

    /// A node's value of an attribute, as a number that is only good for testing equality.
    #[inline]
    pub fn symbol(&self, node: ContainerId, attribute: AttributeId) -> Symbol {
        self.attributes[attribute].1.positions[node.index()]
    }

    pub fn has_attribute(&self, node: ContainerId, attribute: AttributeId) -> bool {
        self.attributes[attribute].1.of(node).is_some()
    }

    /// Whether items may compete for the capacity of a node.
    pub fn are_limited(&self) -> bool {
        self.limits.is_some()
    }

    /// `None` if it is unlimited.
    pub fn capacity(&self, node: ContainerId) -> Option<&FreeCapacity> {
        Some(self.limits.as_ref()?.capacities.of(node))
    }

    /// What each request node of an item takes of a node; nothing if capacity is unlimited.
    pub fn demands(&self, node: ContainerId, item: &Item) -> &[Demand] {
        match &self.limits {
            Some(limits) => &limits.demands.of(node)[item.requests_before..][..item.requests.len()],
            None => &[],
        }
    }

    /// The wire size of the capacity and the demands that a bid for an item tells. What the request
    /// says for all nodes alike, every node knows without being told.
    pub fn limit_bytes(&self, tender: &Tender, item: &Item) -> usize {
        if !self.are_limited() {
            return 0;
        }
        let requests = item.requests.iter();
        let demands = requests
            .filter(|request| {
                tender.request.nodes[request.index()]
                    .demand
                    .fixed()
                    .is_none()
            })
            .count();
        let amounts = (1 + demands) * tender.resources.len();
        (amounts + usize::from(has_own_slots(tender))) * AMOUNT
    }

    /// Whether a node has the capacity for an item alone.
    pub fn can_hold(&self, node: ContainerId, item: &Item) -> bool {
        let holds = |capacity: &FreeCapacity| capacity.holds(self.demands(node, item).iter());
        self.capacity(node).is_none_or(holds)
    }
}

impl Hosts for Bidders {
    fn attribute(&self, node: ContainerId, name: &str) -> Option<&Value> {
        self.attributes[self.find_attribute(name)?]
            .1
            .of(node)
            .as_ref()
    }
}

impl fmt::Debug for Bidders {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Bidders").finish_non_exhaustive()
    }
}

/// Whether the number of request nodes that a node may take depends on the node.
fn has_own_slots(tender: &Tender) -> bool {
    matches!(tender.capacity, Some(Capacity::Attribute(_)))
        || tender.validators.iter().any(|validator| validator.promote)
}

/// Whether some node might be unable to hold the whole request. Whether one really is, a node
/// cannot know before it has heard from all.
fn is_limited(tender: &Tender) -> bool {
    let has_few_slots = matches!(
        &tender.capacity,
        Some(Capacity::Uniform(slots)) if (*slots as usize) < tender.request.len()
    );
    has_few_slots
        || has_own_slots(tender)
        || tender
            .request
            .nodes
            .iter()
            .any(|node| !node.demand.is_zero())
}

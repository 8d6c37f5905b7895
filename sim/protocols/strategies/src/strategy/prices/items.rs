//! What is on sale: each request node, except that a hard `same` group is one item.

use std::sync::Arc;

use huddle_model::{
    Composition, CompositionCondition, Condition, Credits, Enforce, Host, Necessity, RequestId,
    Tender,
};
use serde::{Deserialize, Serialize};

use crate::strategy::knapsack::Knapsack;

/// Whether a node can keep a composition by its own choice, whatever the others hold.
pub fn is_local(condition: &CompositionCondition) -> bool {
    use Composition::{AtMost, Diff, Same};
    condition.enforce == Enforce::Hard
        && matches!(
            condition.composition,
            Same | Diff
                | AtMost {
                    attribute: None,
                    ..
                }
        )
}

/// An item on which a node can bid.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Candidate {
    pub item: usize,
    /// In millionths of a credit. Like prices, it counts from the reserve, if there is one.
    pub value: i64,
}

/// The items of a tender.
#[derive(Debug)]
pub struct Items {
    pub tender: Arc<Tender>,
    /// The request nodes of each item.
    members: Vec<Vec<RequestId>>,
    are_alike: bool,
}

impl Items {
    pub fn new(tender: Arc<Tender>) -> Self {
        let request = &tender.request;
        let is_same = |composition: &Composition| *composition == Composition::Same;
        let members = Condition::groups(&tender.conditions, request, is_same);
        let has_demands = request.nodes.iter().any(|node| !node.demand.is_zero());
        Self {
            are_alike: !has_demands && tender.composition_conditions().next().is_none(),
            members,
            tender,
        }
    }

    pub fn len(&self) -> usize {
        self.members.len()
    }

    /// Whether each item takes one slot and nothing else.
    pub fn are_alike(&self) -> bool {
        self.are_alike
    }

    pub fn members(&self, item: usize) -> &[RequestId] {
        &self.members[item]
    }

    /// The necessity of each request node of an item.
    pub fn necessities(&self, item: usize) -> impl Iterator<Item = Necessity> {
        let nodes = &self.tender.request.nodes;
        self.members[item]
            .iter()
            .map(|it| nodes[it.index()].necessity)
    }

    /// The items on all of whose request nodes a node bids.
    pub fn candidates(&self, host: Host) -> Vec<Candidate> {
        let candidate = |item: usize| {
            let members = self.members[item].iter();
            let bids = members.map(|request| self.tender.surplus(host, *request).ok());
            let value = bids.sum::<Option<Credits>>()?.micros();
            Some(Candidate { item, value })
        };
        (0..self.len()).filter_map(candidate).collect()
    }

    /// How many items a node may hold if they [are alike](Self::are_alike).
    pub fn slots(&self, host: Host) -> usize {
        let slots = self.tender.slots(host);
        slots.map_or(self.len(), |slots| self.len().min(slots as usize))
    }

    /// What limits a node, and what these items take of it.
    pub fn knapsack(&self, host: Host, candidates: &[Candidate]) -> Knapsack {
        let items = candidates.iter().map(|it| self.members(it.item));
        Knapsack::new(&self.tender, host, items)
    }
}

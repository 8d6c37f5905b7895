//! The complete problem, and whether a stitching is valid.

use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use super::{
    Bid, Container, ContainerId, Credits, Demand, FreeCapacity, NoBid, Objective, RequestId,
    RequestNode, Stitching, Tender, Validator, WHOLE, find_places,
};
use crate::model::order::OrderItems;

/// The name of the capacity rule in violations.
const CAPACITY: &str = "capacity";

/// A complete stitching problem.
#[derive(Clone, Debug, Default)]
pub struct Instance {
    /// The graph whose nodes bid.
    pub container: Container,
    /// What they bid on. An instance dereferences to it.
    pub tender: Tender,
}

impl Deref for Instance {
    type Target = Tender;

    fn deref(&self) -> &Tender {
        &self.tender
    }
}

impl DerefMut for Instance {
    fn deref_mut(&mut self) -> &mut Tender {
        &mut self.tender
    }
}

/// A rule that a stitching breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Position in [`Tender::conditions`]; `None` for a wrong type or a hard limit.
    pub condition: Option<usize>,
    /// The rule in the words of the scenario format, such as `share group`.
    pub rule: String,
    /// The request nodes involved.
    pub nodes: Vec<RequestId>,
    /// Why it is broken.
    pub message: String,
}

impl Violation {
    /// The name of the rule that a request node has one holder at most.
    pub const HELD_TWICE: &str = "held twice";
}

impl Instance {
    /// Finds where each `spread` counts ([`find_places`]). To be called when the
    /// container or the conditions change.
    pub fn find_places(&mut self) {
        let Tender {
            request,
            conditions,
            ..
        } = &mut self.tender;
        find_places(conditions, &self.container, |node, part| {
            request.fits(node, part)
        });
    }

    /// The same problem for a solver that may combine the nodes of all components, as the outcome of
    /// a run does. Solvers otherwise stitch each component by itself.
    pub fn undivided(self: &Arc<Self>) -> Arc<Self> {
        let mut problem = Arc::clone(self);
        if self.container.components().len() > 1 {
            let container = &mut Arc::make_mut(&mut problem).container;
            *container = std::mem::take(container).reduced_to(self.container.division().joined());
        }
        problem
    }

    /// The problem as its nodes present it, if they bid this way and not their credits.
    pub fn as_bid(self: &Arc<Self>, bid: Option<&Bid>) -> Arc<Self> {
        let mut problem = Arc::clone(self);
        if bid.is_some() {
            Arc::make_mut(&mut problem).bid = bid.cloned();
        }
        problem
    }

    /// What a container node bids on a request node: see [`Tender::base_credits`].
    ///
    /// # Errors
    /// The first reason not to bid.
    pub fn base_credits(&self, node: ContainerId, request: RequestId) -> Result<Credits, NoBid> {
        self.tender.base_credits(self.container.host(node), request)
    }

    /// [`base_credits`](Self::base_credits) as a function of the container node.
    pub fn base_credits_for(
        &self,
        request: RequestId,
    ) -> impl Fn(ContainerId) -> Result<Credits, NoBid> + '_ {
        let credits = self.tender.base_credits_for(request);
        move |node| credits(self.container.host(node))
    }

    /// What a request node is worth to a container node: see [`Tender::value`].
    ///
    /// # Errors
    /// The first reason not to bid, apart from the reserve.
    pub fn value(&self, node: ContainerId, request: RequestId) -> Result<Credits, NoBid> {
        self.tender.value(self.container.host(node), request)
    }

    /// What a bid counts for when stitchings are compared: see [`Tender::surplus`].
    ///
    /// # Errors
    /// The first reason not to bid.
    pub fn surplus(&self, node: ContainerId, request: RequestId) -> Result<Credits, NoBid> {
        self.tender.surplus(self.container.host(node), request)
    }

    /// What each request node that a node holds is worth there; `None` if it cannot take it. With
    /// routes, they are visited in this order.
    pub fn worths(
        &self,
        node: ContainerId,
        held: &[RequestId],
    ) -> BTreeMap<RequestId, Option<Credits>> {
        let mut worths = BTreeMap::new();
        if self.routes.is_none() {
            for request in held {
                worths.insert(*request, self.value(node, *request).ok());
            }
            return worths;
        }

        worths.extend(held.iter().map(|request| (*request, None)));
        let route = self.schedule(node, held);
        for visit in route.iter().flat_map(|route| &route.visits) {
            worths.insert(visit.task.request, Some(Credits::rounded(visit.worth)));
        }
        worths
    }

    /// The capacity of a container node: see [`Tender::capacity`].
    pub fn capacity(&self, node: ContainerId) -> FreeCapacity {
        self.tender.capacity(self.container.host(node))
    }

    /// What a request node takes of the capacity of a container node: see [`Tender::demand_on`].
    pub fn demand_on(&self, node: ContainerId, request: RequestId) -> Demand {
        self.tender.demand_on(self.container.host(node), request)
    }

    /// Whether a container node has the capacity for all these request nodes together.
    pub fn holds(&self, node: ContainerId, requests: impl IntoIterator<Item = RequestId>) -> bool {
        self.tender.holds(self.container.host(node), requests)
    }

    /// The number of request nodes that a container node may hold: see [`Tender::slots`].
    pub fn slots(&self, node: ContainerId) -> Option<u32> {
        self.tender.slots(self.container.host(node))
    }

    /// Whether any container node may be unable to hold all request nodes: because of a promoted
    /// validator, a capacity below their number, or a resource of which it has too little.
    pub fn has_capacity_limits(&self) -> bool {
        let is_short = |node| {
            self.capacity_of(self.container.host(node))
                .is_some_and(|max| (max as usize) < self.request.len())
        };
        let is_wanted = |request: &RequestNode| !request.demand.is_zero();
        self.validators.iter().any(|validator| validator.promote)
            || self.container.nodes().any(is_short)
            || self.request.nodes.iter().any(is_wanted)
                && self
                    .container
                    .nodes()
                    .any(|node| !self.holds(node, self.request.ids()))
    }

    /// The sum of the base credits of all stitches, less their reserves and what paths and breaches
    /// of soft compositions cost. With routes, the discounted credits count. Stitches without a bid
    /// count 0.
    pub fn welfare(&self, stitching: &Stitching) -> Credits {
        if self.routes.is_some() {
            let routes = self.scheduled(stitching).into_iter();
            return routes.map(|(_, route)| self.welfare_of_route(&route)).sum();
        }
        let stitches = stitching.stitches();
        let bids = stitches.map(|(request, node)| self.welfare_of_stitch(request, node));
        bids.sum::<Credits>() - self.costs(stitching)
    }

    /// What one stitch adds to the [welfare](Self::welfare) of a problem without routes.
    pub fn welfare_of_stitch(&self, request: RequestId, node: ContainerId) -> Credits {
        let reserve = self.request.reserve(request).unwrap_or_default();
        let value = self.value(node, request);
        value.map_or(Credits::ZERO, |value| value - reserve)
    }

    /// What the paths of a stitching and its breaches of soft compositions take from its welfare.
    pub fn costs(&self, stitching: &Stitching) -> Credits {
        let breaches = self
            .composition_conditions()
            .map(|(_, condition)| condition.cost(stitching, &self.container));
        breaches.sum::<Credits>() + self.cost_of_paths(stitching)
    }

    /// The value of a stitching, by which it is better or worse than another.
    pub fn objective(&self, stitching: &Stitching) -> Objective {
        self.request.objective(stitching, self.welfare(stitching))
    }

    /// The rules that a stitching breaks: stitches without a bid, then compositions, then hard
    /// limits, then paths, then routes, then reserves. Empty if it is valid.
    pub fn violations(&self, stitching: &Stitching) -> Vec<Violation> {
        let held = stitching.routes();
        let mut violations = self.violations_with(stitching, &held);
        violations.extend(self.reserve_violations(&held));
        violations
    }

    /// The same without [reserves](Self::reserve_violations). So it does not matter whether nodes
    /// have bid their credits.
    pub fn placement_violations(&self, stitching: &Stitching) -> Vec<Violation> {
        self.violations_with(stitching, &stitching.routes())
    }

    /// The same if the container nodes hold this, in the order of their routes. That can be more
    /// than the stitching gives them, since it names only one holder of each request node.
    pub(crate) fn violations_with(
        &self,
        stitching: &Stitching,
        held: &BTreeMap<ContainerId, Vec<RequestId>>,
    ) -> Vec<Violation> {
        let without_bid = held
            .iter()
            .flat_map(|(node, requests)| requests.iter().map(|request| (*request, *node)))
            .ordered()
            .filter_map(|(request, node)| self.missing_bid(request, node));
        let compositions = self
            .composition_conditions()
            .filter_map(|(position, condition)| {
                let message = condition.broken_by(stitching, &self.container)?;
                let rule = self.describe_condition(position);
                let nodes = condition.nodes.clone();
                Some(Violation {
                    condition: Some(position),
                    rule,
                    nodes,
                    message,
                })
            });
        let limits = held
            .iter()
            .flat_map(|(node, requests)| self.limits_broken(*node, requests));
        let routes = self.route_violations(held);
        without_bid
            .chain(compositions)
            .chain(self.orphan_violation(stitching))
            .chain(limits)
            .chain(self.path_violations(stitching))
            .chain(routes)
            .collect()
    }

    /// Whether a stitching breaks no rule.
    pub fn is_valid(&self, stitching: &Stitching) -> bool {
        self.violations(stitching).is_empty()
    }

    /// The first container node over the limit of a validator, in a sentence; `None` if the stitching passes.
    /// Nodes that have failed permanently do not count.
    pub fn limit_exceeded(&self, validator: &Validator, stitching: &Stitching) -> Option<String> {
        let container = &self.container;
        let mut incoming: Vec<u32> = container
            .nodes()
            .map(|node| container.incoming(node))
            .collect();
        for (_, node) in stitching.stitches() {
            incoming[node.index()] += 1;
        }
        let is_over = |node: &ContainerId| {
            incoming[node.index()] > validator.edges
                && validator.applies_to(container.attributes_of(*node))
        };
        let over = container
            .nodes()
            .filter(|node| container.component_of(*node).is_some())
            .find(is_over)?;
        let name = container.name(over);
        let count = incoming[over.index()];
        let max = validator.edges;
        let rank = validator.rank.map_or(String::new(), |rank| {
            format!(" while its rank is at least {rank}")
        });
        Some(format!(
            "node {name} has {count} incoming edges, at most {max} are allowed{rank}"
        ))
    }

    /// The violation of `together` by optional request nodes that are stitched alone.
    fn orphan_violation(&self, stitching: &Stitching) -> Option<Violation> {
        let position = self.orphans(stitching)?;
        Some(Violation {
            condition: Some(position),
            rule: self.describe_condition(position),
            nodes: stitching.stitches().map(|(request, _)| request).collect(),
            message: "only optional request nodes are stitched".to_owned(),
        })
    }

    /// The violation of a stitch to a container node that makes no bid.
    fn missing_bid(&self, request: RequestId, node: ContainerId) -> Option<Violation> {
        let name = self.container.name(node);
        let (condition, rule, message) = match self.base_credits(node, request).err()? {
            NoBid::Type => (
                None,
                "mapping".into(),
                format!("the type of {name} does not fit"),
            ),
            NoBid::NotListed => (None, "only".into(), format!("{name} is not listed")),
            NoBid::NoDemand(resource) | NoBid::InvalidDemand(resource, _) => {
                let resource = &self.resources[resource].name;
                let message = format!("the demand for {resource} is not defined on {name}");
                (None, "demand".into(), message)
            }
            NoBid::Condition(position) => (
                Some(position),
                self.describe_condition(position),
                format!("{name} does not meet the condition"),
            ),
            NoBid::MissingInExpression => (
                None,
                "credits".into(),
                format!("{name} lacks a number that `credits` needs"),
            ),
            NoBid::Declined => (None, "bid".into(), format!("{name} has made no bid")),
            NoBid::OutOfRange => (
                None,
                "credits".into(),
                format!("the credits of {name} are out of range"),
            ),
            // All that a node holds is judged together.
            NoBid::Insufficient(_)
            | NoBid::NoCapacity
            | NoBid::ValidatorLimit
            | NoBid::BelowReserve => return None,
        };
        Some(Violation {
            condition,
            rule,
            nodes: vec![request],
            message,
        })
    }

    /// A violation for each limit that a container node exceeds.
    fn limits_broken(&self, node: ContainerId, requests: &[RequestId]) -> Vec<Violation> {
        let name = self.container.name(node);
        let demands: Vec<Demand> = requests
            .iter()
            .map(|request| self.demand_on(node, *request))
            .collect();
        let host = self.container.host(node);
        let free = self.capacity(node);
        let lacking = free
            .lacking(demands.iter())
            .filter(|position| *position < self.resources.len());
        let is_over = |max: &u32| requests.len() > *max as usize;
        let violation = |rule: &str, message| {
            let nodes = requests.to_vec();
            Violation {
                condition: None,
                rule: rule.to_owned(),
                nodes,
                message,
            }
        };
        let capacity = self.capacity_of(host).filter(is_over).map(|max| {
            violation(
                CAPACITY,
                format!(
                    "{name} takes {} stitches, its capacity is {max}",
                    requests.len()
                ),
            )
        });
        let promoted = self.promoted_slots(host).filter(is_over).map(|_| {
            violation(
                "promoted validator",
                format!("{name} takes more stitches than its limit allows"),
            )
        });
        let resources = lacking.map(|position| {
            violation(
                &self.resources[position].name,
                self.excess(position, node, requests),
            )
        });
        resources.chain(capacity).chain(promoted).collect()
    }

    /// How request nodes exceed what a container node has of a resource.
    fn excess(&self, resource: usize, node: ContainerId, requests: &[RequestId]) -> String {
        let name = &self.resources[resource].name;
        let has = self.container.attributes_of(node).amount(name);
        let wanted = requests
            .iter()
            .map(|request| self.demand_on(node, *request)[resource]);
        let wanted: Vec<u64> = wanted.filter(|wanted| *wanted > 0).collect();
        let all = wanted.iter().copied().fold(0, u64::saturating_add);
        let in_words = |amount: u64| (amount as f64 / WHOLE as f64).to_string();
        let node = self.container.name(node);
        let has_in_words = in_words(has);
        if all > has {
            return format!(
                "{node} has {has_in_words} {name}, its stitches need {}",
                in_words(all)
            );
        }
        let wanted: Vec<String> = wanted.into_iter().map(in_words).collect();
        format!(
            "{node} has {has_in_words} units of {name}, too few for {}",
            wanted.join(" + ")
        )
    }
}

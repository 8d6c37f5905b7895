//! The complete problem, who may bid on what, and whether a stitching is valid.

use std::collections::BTreeMap;

use super::{
    AttributeCondition, Capacity, CompositionCondition, Condition, Container, ContainerId, Credits,
    Demand, Expression, FreeCapacity, Request, RequestId, RequestNode, Resource, Stitching,
    TYPE_ATTRIBUTE, Validator, WHOLE, amount,
};

/// The name of the capacity rule in violations.
const CAPACITY: &str = "capacity";

/// A complete stitching problem.
#[derive(Clone, Debug, Default)]
pub struct Instance {
    /// The graph whose nodes bid.
    pub container: Container,
    /// The graph whose nodes are to be placed.
    pub request: Request,
    /// All conditions, in the order of the scenario.
    pub conditions: Vec<Condition>,
    /// An expression that replaces the base credits.
    pub credits: Option<Expression>,
    /// What container nodes have a limited amount of.
    pub resources: Vec<Resource>,
    /// The number of request nodes that a container node may hold.
    pub capacity: Option<Capacity>,
    /// Limits on incoming edges.
    pub validators: Vec<Validator>,
}

/// Why a container node does not bid on a request node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoBid {
    /// Its type does not fit.
    Type,
    /// It fails the attribute condition at this position of [`Instance::conditions`].
    Condition(usize),
    /// The credits expression needs an attribute that it lacks or that is not a number.
    MissingInExpression,
    /// Its credits are not finite or exceed [`Credits::LIMIT`]. Users get a warning.
    OutOfRange,
    /// It has too little of the resource at this position of [`Instance::resources`].
    Insufficient(usize),
    /// Its capacity is 0.
    NoCapacity,
    /// A promoted validator allows it no further stitches.
    ValidatorLimit,
}

/// A rule that a stitching breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Position in [`Instance::conditions`]; `None` for a wrong type or a hard limit.
    pub condition: Option<usize>,
    /// The rule in the words of the scenario format, such as `share group`.
    pub rule: String,
    /// The request nodes involved.
    pub nodes: Vec<RequestId>,
    /// Why it is broken.
    pub message: String,
}

impl Instance {
    /// The attribute conditions with their positions in [`Instance::conditions`].
    pub fn attribute_conditions(&self) -> impl Iterator<Item = (usize, &AttributeCondition)> {
        self.conditions
            .iter()
            .enumerate()
            .filter_map(|(position, it)| Some((position, it.as_attribute()?)))
    }

    /// The composition conditions with their positions in [`Instance::conditions`].
    pub fn composition_conditions(&self) -> impl Iterator<Item = (usize, &CompositionCondition)> {
        self.conditions
            .iter()
            .enumerate()
            .filter_map(|(position, it)| Some((position, it.as_composition()?)))
    }

    /// Finds where each `spread` counts ([`Condition::find_places`]). To be called when the
    /// container or the conditions change.
    pub fn find_places(&mut self) {
        let Self {
            container,
            request,
            conditions,
            ..
        } = self;
        Condition::find_places(conditions, container, |node, part| {
            request.fits(container, node, part)
        });
    }

    /// What a container node bids on a request node: its score, or 1 credit without one, plus the
    /// term of each ordered comparison ([`AttributeCondition::term`]). The credits expression, if
    /// there is one, replaces this sum.
    ///
    /// Composition conditions do not matter here.
    ///
    /// # Errors
    /// The first reason not to bid, in this order: type, attribute conditions, resources, capacity,
    /// promoted validators, expression, range.
    pub fn base_credits(&self, node: ContainerId, request: RequestId) -> Result<Credits, NoBid> {
        self.base_credits_for(request)(node)
    }

    /// [`base_credits`](Self::base_credits) as a function of the container node. It looks up
    /// attributes by their names only once.
    pub fn base_credits_for(
        &self,
        request: RequestId,
    ) -> impl Fn(ContainerId) -> Result<Credits, NoBid> + '_ {
        let wanted = &self.request.nodes[request.index()];
        let kinds = self.container.column(TYPE_ATTRIBUTE);
        let base = Condition::base_credits(&self.conditions, &self.container, request);
        move |node| {
            if !wanted.fits_type(kinds.and_then(|kinds| kinds.get(node))) {
                return Err(NoBid::Type);
            }
            let base = base(node, wanted.scores.get(&node).copied().unwrap_or(1.0))
                .map_err(NoBid::Condition)?;
            let resources = self.resources.iter().zip(&wanted.demand);
            let mut lacks = resources.map(|(resource, wanted)| {
                // What a node has comes in whole units, so this also tells whether it has a unit of
                // which a part is wanted.
                *wanted > 0 && *wanted > amount(&self.container, node, &resource.name)
            });
            if let Some(position) = lacks.position(|lacks| lacks) {
                return Err(NoBid::Insufficient(position));
            }
            if self.capacity_of(node) == Some(0) {
                return Err(NoBid::NoCapacity);
            }
            if self.promoted_slots(node) == Some(0) {
                return Err(NoBid::ValidatorLimit);
            }
            let credits = self.credits.as_ref().map_or(Some(base), |formula| {
                formula.evaluate(&self.container, node, base)
            });
            Credits::from_f64(credits.ok_or(NoBid::MissingInExpression)?).ok_or(NoBid::OutOfRange)
        }
    }

    /// The capacity of a container node: its amount of each resource, and then as many request
    /// nodes as its capacity and the promoted validators allow, like one more resource of which
    /// each request node takes 1.
    pub fn capacity(&self, node: ContainerId) -> FreeCapacity {
        let mut free = FreeCapacity::of(&self.resources, &self.container, node);
        free.push(
            self.slots(node)
                .map_or(u64::MAX, |slots| u64::from(slots) * WHOLE),
        );
        free
    }

    /// What a request node takes of [`Instance::capacity`].
    pub fn demand(&self, request: RequestId) -> Demand {
        let mut demand = self.request.nodes[request.index()].demand.clone();
        demand.resize(self.resources.len(), 0);
        demand.push(WHOLE);
        demand
    }

    /// Whether a container node has the capacity for all these request nodes together.
    pub fn holds(&self, node: ContainerId, requests: impl IntoIterator<Item = RequestId>) -> bool {
        let demands: Vec<Demand> = requests
            .into_iter()
            .map(|request| self.demand(request))
            .collect();
        self.capacity(node).holds(demands.iter())
    }

    /// The number of request nodes that a container node may hold by its capacity and the promoted
    /// validators; `None` without a limit.
    pub fn slots(&self, node: ContainerId) -> Option<u32> {
        self.capacity_of(node)
            .into_iter()
            .chain(self.promoted_slots(node))
            .min()
    }

    fn capacity_of(&self, node: ContainerId) -> Option<u32> {
        self.capacity.as_ref()?.of(&self.container, node)
    }

    fn promoted_slots(&self, node: ContainerId) -> Option<u32> {
        let promoted = self.validators.iter().filter(|validator| validator.promote);
        promoted
            .filter_map(|validator| validator.slots(&self.container, node))
            .min()
    }

    /// Whether any container node may be unable to hold all request nodes: because of a promoted
    /// validator, a capacity below their number, or a resource of which it has too little.
    pub fn has_capacity_limits(&self) -> bool {
        let capacity = self.capacity.as_ref();
        let is_wanted = |request: &RequestNode| request.demand.iter().any(|wanted| *wanted > 0);
        self.validators.iter().any(|validator| validator.promote)
            || capacity.is_some_and(|capacity| capacity.binds(&self.container, self.request.len()))
            || self.request.nodes.iter().any(is_wanted)
                && self
                    .container
                    .nodes()
                    .any(|node| !self.holds(node, self.request.ids()))
    }

    /// The sum of the base credits of all stitches, less what breaches of soft compositions cost.
    /// Stitches without a bid count 0.
    pub fn welfare(&self, stitching: &Stitching) -> Credits {
        let bids = stitching
            .stitches()
            .filter_map(|(request, node)| self.base_credits(node, request).ok());
        let costs = self
            .composition_conditions()
            .map(|(_, condition)| condition.cost(stitching, &self.container));
        bids.sum::<Credits>() - costs.sum()
    }

    /// The rules that a stitching breaks: stitches without a bid, then compositions, then hard
    /// limits. Empty if it is valid.
    pub fn violations(&self, stitching: &Stitching) -> Vec<Violation> {
        let without_bid = stitching
            .stitches()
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
        let mut held: BTreeMap<ContainerId, Vec<RequestId>> = BTreeMap::new();
        for (request, node) in stitching.stitches() {
            held.entry(node).or_default().push(request);
        }
        let limits = held
            .into_iter()
            .flat_map(|(node, requests)| self.limits_broken(node, &requests));
        without_bid.chain(compositions).chain(limits).collect()
    }

    /// Whether a stitching breaks no rule.
    pub fn is_valid(&self, stitching: &Stitching) -> bool {
        self.violations(stitching).is_empty()
    }

    /// The condition at a position in the words of the scenario format.
    pub fn describe_condition(&self, position: usize) -> String {
        match &self.conditions[position] {
            Condition::Attribute(condition) => condition.to_string(),
            Condition::Composition(condition) => {
                format!("{}{}", condition.composition, condition.enforce)
            }
        }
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
            NoBid::OutOfRange => (
                None,
                "credits".into(),
                format!("the credits of {name} are out of range"),
            ),
            // All that a node holds is judged together.
            NoBid::Insufficient(_) | NoBid::NoCapacity | NoBid::ValidatorLimit => return None,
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
            .map(|request| self.demand(*request))
            .collect();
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
        let capacity = self.capacity_of(node).filter(is_over).map(|max| {
            violation(
                CAPACITY,
                format!(
                    "{name} takes {} stitches, its capacity is {max}",
                    requests.len()
                ),
            )
        });
        let promoted = self.promoted_slots(node).filter(is_over).map(|_| {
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
        let has = amount(&self.container, node, name);
        let wanted = requests
            .iter()
            .map(|request| self.demand(*request)[resource]);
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

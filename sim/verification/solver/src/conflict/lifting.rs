//! Lifts demands from an instance.
//!
//! Lifting a demand must not make any stitching invalid. That is why a lifted comparison becomes
//! soft instead of disappearing: a credits expression may need its term. For the same reason, a
//! lifted expression becomes the constant 0.
//!
//! A `spread` is the exception. It counts the places that its request nodes may be on, so lifting a
//! mapping or a condition can add empty ones.

use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Credits, DemandSpec, Enforce,
    Expression, Instance, RequestEdge, Test, Value, Variable,
};
use itertools::Itertools;

use super::Demand;

/// An instance, and a copy with lifted demands. The container is copied only once.
pub struct Lifting<'a> {
    instance: &'a Instance,
    /// All types of container nodes.
    kinds: Vec<Value>,
    lifted: Instance,
}

impl<'a> Lifting<'a> {
    pub fn new(instance: &'a Instance) -> Self {
        let kinds = instance
            .container
            .nodes()
            .filter_map(|node| instance.container.kind(node));
        Self {
            instance,
            kinds: kinds.unique().cloned().collect(),
            lifted: instance.clone(),
        }
    }

    /// Whether lifting demands only ever allows more: no hard `spread` gets more places.
    pub fn is_monotone(&mut self) -> bool {
        let spreads = |instance: &Instance| -> (Vec<Demand>, Vec<usize>) {
            let hard = instance
                .composition_conditions()
                .filter(|(_, it)| it.enforce == Enforce::Hard);
            hard.filter_map(|(position, it)| Some((Demand::Condition(position), places(it)?)))
                .unzip()
        };
        let (demands, places) = spreads(self.instance);
        demands.is_empty() || spreads(self.keeping(&demands)).1 == places
    }

    /// The instance with all but these demands lifted, which must be in ascending order.
    pub fn keeping(&mut self, demands: &[Demand]) -> &Instance {
        let instance = self.instance;
        let lifted = &mut self.lifted;
        let keeps = |demand| demands.binary_search(&demand).is_ok();
        for ((request, node), lifted) in instance
            .request
            .ids()
            .zip(&instance.request.nodes)
            .zip(&mut lifted.request.nodes)
        {
            // A request node without fitting types would not be requested.
            let is_kept =
                !node.is_requested() || self.kinds.is_empty() || keeps(Demand::Mapping(request));
            lifted
                .fits
                .clone_from(if is_kept { &node.fits } else { &self.kinds });
            lifted.only = node.only.clone().filter(|_| keeps(Demand::Only(request)));
            lifted.demand = DemandSpec::default();
            for resource in (0..instance.resources.len()).filter(|at| keeps(Demand::Resource(*at)))
            {
                if let Some(amount) = node.demand.get(resource) {
                    lifted.demand.set(resource, amount.clone());
                }
            }
        }
        for (position, edge) in instance.request.edges.iter().enumerate() {
            lifted.request.edges[position] = if keeps(Demand::Edge(position)) {
                edge.clone()
            } else {
                RequestEdge::plain(edge.from, edge.to)
            };
        }
        let conditions =
            instance
                .conditions
                .iter()
                .enumerate()
                .filter_map(|(position, condition)| {
                    if keeps(Demand::Condition(position)) {
                        Some(condition.clone())
                    } else {
                        softened(condition)
                    }
                });
        lifted.conditions = conditions.collect();
        for (position, validator) in lifted.validators.iter_mut().enumerate() {
            validator.promote =
                instance.validators[position].promote && keeps(Demand::Limit(position));
        }
        lifted.capacity = instance
            .capacity
            .clone()
            .filter(|_| keeps(Demand::Capacity));
        // A formula such as `1 / demand.cpu` has no value once that demand is lifted.
        let reads_lifted_demand = |name: &String| {
            instance.resources.iter().enumerate().any(|(at, resource)| {
                Variable::of(name) == Variable::Demand(&resource.name)
                    && !keeps(Demand::Resource(at))
            })
        };
        lifted.credits = instance.credits.as_ref().map(|credits| {
            if keeps(Demand::Expression) && !credits.attributes().iter().any(reads_lifted_demand) {
                credits.clone()
            } else {
                Expression::parse("0").expect("a number is an expression")
            }
        });
        lifted.find_places();
        // Request nodes that are left out of a question have no types here, but the places that
        // they fit still count.
        let kept = instance
            .composition_conditions()
            .filter(|(position, _)| keeps(Demand::Condition(*position)));
        let found = lifted
            .conditions
            .iter_mut()
            .filter(|condition| condition.as_composition().is_some());
        for ((_, kept), found) in kept.zip(found) {
            if found.as_composition().and_then(places) < places(kept) {
                *found = Condition::Composition(kept.clone());
            }
        }
        lifted
    }
}

/// How many places a `spread` counts.
fn places(condition: &CompositionCondition) -> Option<usize> {
    let Composition::Spread { among, .. } = &condition.composition else {
        return None;
    };
    Some(among.count)
}

/// A lifted condition: an ordered comparison becomes soft, other hard ones disappear.
fn softened(condition: &Condition) -> Option<Condition> {
    let Condition::Attribute(condition) = condition else {
        return None;
    };
    let enforce = match (condition.enforce, &condition.test) {
        (Enforce::Hard, Test::Compare { .. }) => Enforce::Soft(Credits::ZERO),
        (Enforce::Hard, _) => return None,
        (soft, _) => soft,
    };
    Some(Condition::Attribute(AttributeCondition {
        enforce,
        ..condition.clone()
    }))
}

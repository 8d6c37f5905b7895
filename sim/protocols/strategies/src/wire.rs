//! The sizes of what messages carry. A message is as large as what it tells: whatever its receiver
//! uses is counted. `docs/reference/messages.md` lists the sizes by strategy.

use huddle_model::job::Kind;
use huddle_model::route::RouteObjective;
use huddle_model::{Attributes, Condition, Free, FreeCapacity, Test, Value};

/// The header of a message about a request.
pub const HEADER: usize = 16;

/// A node, a link, a job or a version.
pub const ID: usize = 4;

/// Credits, an amount of a resource, a time or a hash.
pub const AMOUNT: usize = 8;

/// The name of an attribute. All nodes know the names, so a position stands for each.
pub const NAME: usize = 2;

/// A condition, without its values and the kinds that it names.
pub const CONDITION: usize = 16;

/// The position of a task on a route.
pub const STOP: usize = 2;

/// A robot's bid on a task: its detour, and its gain or the end of its route where these count.
pub fn bid_bytes(objective: RouteObjective) -> usize {
    match objective {
        RouteObjective::Distance => AMOUNT,
        RouteObjective::Reward | RouteObjective::Makespan => 2 * AMOUNT,
    }
}

/// A value, with a byte for its type.
pub fn value_bytes(value: &Value) -> usize {
    match value {
        Value::Integer(_) | Value::Float(_) => 1 + AMOUNT,
        Value::Text(text) => 2 + text.len(),
        Value::Boolean(_) => 1,
    }
}

/// Attributes, each with its name.
pub fn attribute_bytes(attributes: &Attributes) -> usize {
    let entries = attributes.as_ref().entries();
    entries
        .iter()
        .map(|(_, value)| NAME + value_bytes(value))
        .sum()
}

/// What a node has free: an amount for each resource, or the rest of each of its units.
pub fn capacity_bytes(capacity: &FreeCapacity) -> usize {
    const UNIT: usize = 4;
    let of_resource = |resource| match capacity.free(resource) {
        Free::Amount(_) => AMOUNT,
        Free::Units(units) => 1 + units.len() * UNIT,
    };
    (0..capacity.resources()).map(of_resource).sum()
}

/// A kind of job, without its conditions on other jobs.
pub fn kind_bytes(kind: &Kind) -> usize {
    // Its priority, its worth, its disruption budget and its flags.
    const KIND: usize = 4 + 4 + 4 + 1;
    // Its ends, and its limit on latency.
    const EDGE: usize = ID + AMOUNT;
    let demands = kind.demands.iter().chain(&kind.counts_as);
    let amounts: usize = demands.map(|demand| demand.len() * AMOUNT).sum();
    let types = kind.request.nodes.iter().flat_map(|task| &task.fits);
    let types: usize = types.map(value_bytes).sum();
    let listed = kind.request.nodes.iter().flat_map(|task| &task.only);
    let listed: usize = listed.map(|nodes| nodes.len() * ID).sum();
    let conditions: usize = kind.conditions.iter().map(condition_bytes).sum();
    let edges = kind.request.edges_with_paths();
    let edges: usize = edges.map(|(_, it)| EDGE + it.demand.len() * AMOUNT).sum();
    KIND + amounts + types + listed + conditions + edges
}

/// A condition between a job and the jobs of so many kinds.
pub fn relation_bytes(kinds: usize) -> usize {
    CONDITION + kinds * ID
}

fn condition_bytes(condition: &Condition) -> usize {
    let values = match condition.as_attribute().map(|it| &it.test) {
        Some(Test::Eq(value) | Test::Neq(value)) => value_bytes(value),
        Some(Test::In(values) | Test::NotIn(values)) => values.iter().map(value_bytes).sum(),
        Some(Test::Regex(pattern)) => pattern.as_str().len(),
        Some(Test::Compare { .. }) => AMOUNT,
        Some(Test::Exists | Test::NotExists) | None => 0,
    };
    CONDITION + values
}

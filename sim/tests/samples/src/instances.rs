//! Random instances for tests, with every kind of condition.
//!
//! The same seed and [`Mix`] give the same [`Instance`] on every machine. Container nodes are
//! called `n0`, `n1`, ..., request nodes `r0`, `r1`, ..., container types `a`, `b`, ..., and
//! request types `t0`, `t1`, ...
//!
//! ```
//! use huddle_samples::instances::{self, Mix};
//! use huddle_solver::exhaustive;
//!
//! let instance = instances::feasible(7, &Mix::small());
//! assert!(exhaustive::best(&instance).stitching().is_complete());
//! ```

mod conditions;
mod pairs;
mod paths;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use huddle_problem::model::{
    Capacity, Container, ContainerBuilder, ContainerId, Demand, Edge, Expression, Instance,
    Resource, TYPE_ATTRIBUTE, Tender, Validator, Value, WHOLE,
};
use huddle_problem::random::{Purpose, draw, stream};
use huddle_solver::exhaustive;
use huddle_solver::instances::{GROUPINGS, RANK, SLOTS, request, type_name};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The composition of random instances. Probabilities are from 0 to 1.
#[derive(Clone, PartialEq, Debug)]
pub struct Mix {
    /// Number of container nodes, at least 1.
    pub nodes: RangeInclusive<u32>,
    /// Number of request nodes, at least 1.
    pub requests: RangeInclusive<u32>,
    /// The probability of each edge beyond those that connect the container.
    pub edge_density: f64,
    /// The probability that the container has two or more parts.
    pub disconnected: f64,
    /// The probability that an edge is directed.
    pub directed: f64,
    /// Number of container types, and of request types.
    pub types: RangeInclusive<u32>,
    /// Number of values of `group` and `zone`.
    pub groupings: RangeInclusive<u32>,
    /// The probability that a node lacks an attribute other than its type.
    pub missing: f64,
    /// The probability that ranks are small whole numbers, so that many bids are equal.
    pub ties: f64,
    /// Number of attribute conditions.
    pub attribute_conditions: RangeInclusive<u32>,
    /// The probability that an attribute condition is a soft comparison.
    pub soft: f64,
    /// Number of composition conditions. Each is over two or more random request nodes, so they
    /// overlap.
    pub compositions: RangeInclusive<u32>,
    /// The frequency of each kind of composition.
    pub kinds: CompositionWeights,
    /// Number of further conditions: `not_in`, `not_exists`, `at_most`, `spread`, `together`,
    /// and soft ones with a weight.
    pub further: RangeInclusive<u32>,
    /// The probability of a promoted validator.
    pub promoted: f64,
    /// The probability of a capacity: the same for all nodes, or their attribute `slots`.
    pub capacity: f64,
    /// The probability that request nodes have demands on `cpu`, and on `gpu`, which comes in
    /// units.
    pub demands: f64,
    /// The probability of a credits expression.
    pub expression: f64,
    /// The probability that each request node has scores of its own for some container nodes.
    pub scores: f64,
    /// The probability that some request nodes have `only`.
    pub only: f64,
    /// The probability that some request nodes are required or optional, and some bids negative.
    pub necessities: f64,
    /// The probability that demands on `cpu`, if there are any, depend on the container node.
    pub pair_demands: f64,
    /// The probability that the credits are a formula over attributes of request nodes.
    pub task_attributes: f64,
    /// Whether links have the resource `bw`, and request edges have demands and limits on latency.
    pub paths: bool,
}

/// The relative frequency of each kind of composition. At least one must be above 0.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CompositionWeights {
    /// Weight of `same`.
    pub same: u32,
    /// Weight of `diff`.
    pub diff: u32,
    /// Weight of `share`.
    pub share: u32,
    /// Weight of `nshare`.
    pub nshare: u32,
}

impl Mix {
    /// 6 to 12 connected nodes, 2 to 4 request nodes, and every kind of condition, but no limits or
    /// credits expression.
    pub fn small() -> Self {
        Self {
            nodes: 6..=12,
            requests: 2..=4,
            edge_density: 0.15,
            disconnected: 0.0,
            directed: 0.2,
            types: 1..=3,
            groupings: 2..=4,
            missing: 0.1,
            ties: 0.5,
            attribute_conditions: 0..=3,
            soft: 0.6,
            compositions: 0..=4,
            kinds: CompositionWeights {
                same: 1,
                diff: 3,
                share: 3,
                nshare: 2,
            },
            further: 0..=0,
            promoted: 0.0,
            capacity: 0.0,
            demands: 0.0,
            expression: 0.0,
            scores: 0.0,
            only: 0.0,
            necessities: 0.0,
            pair_demands: 0.0,
            task_attributes: 0.0,
            paths: false,
        }
    }

    /// As [`Mix::small`], with 2 to 4 compositions over 3 or 4 request nodes, so that they overlap
    /// more.
    pub fn coupled() -> Self {
        Self {
            requests: 3..=4,
            compositions: 2..=4,
            attribute_conditions: 0..=2,
            ..Self::small()
        }
    }

    /// As [`Mix::small`], with up to 30 nodes and 6 request nodes, which is too much for brute
    /// force.
    pub fn medium() -> Self {
        Self {
            nodes: 6..=30,
            requests: 2..=6,
            ..Self::small()
        }
    }

    /// Up to 2,000 nodes and 20 request nodes, and attributes with up to 12 values.
    pub fn large() -> Self {
        Self {
            nodes: 100..=2000,
            requests: 4..=20,
            groupings: 2..=12,
            edge_density: 0.0,
            ..Self::small()
        }
    }

    /// As [`Mix::small`], and sometimes with capacities, demands, promoted validators, credits
    /// expressions, scores and several parts.
    pub fn everything() -> Self {
        Self {
            disconnected: 0.3,
            promoted: 0.3,
            capacity: 0.3,
            demands: 0.3,
            expression: 0.3,
            scores: 0.3,
            ..Self::small()
        }
    }

    /// As [`Mix::everything`], with fewer other conditions and up to 3 further ones.
    pub fn further() -> Self {
        Self {
            attribute_conditions: 0..=2,
            compositions: 0..=2,
            further: 1..=3,
            ..Self::everything()
        }
    }

    /// 3 to 6 nodes that compete for 2 to 6 request nodes, often with `only`, required and optional
    /// nodes, demands that depend on the container node, and formulas over both kinds of nodes.
    pub fn pairs() -> Self {
        Self {
            nodes: 3..=6,
            requests: 2..=6,
            types: 1..=2,
            attribute_conditions: 0..=1,
            compositions: 0..=2,
            further: 0..=1,
            disconnected: 0.1,
            promoted: 0.1,
            demands: 0.7,
            only: 0.5,
            necessities: 0.7,
            pair_demands: 0.8,
            task_attributes: 0.4,
            ..Self::everything()
        }
    }

    /// As [`Mix::pairs`], with up to 7 nodes, up to 4 request nodes, and edges that need paths.
    pub fn paths() -> Self {
        Self {
            nodes: 4..=7,
            requests: 2..=4,
            edge_density: 0.3,
            demands: 0.3,
            paths: true,
            ..Self::pairs()
        }
    }
}

/// The random instance of a seed.
///
/// # Panics
/// When the mix allows no node, no request node or no type, or a probability is not between 0 and
/// 1.
pub fn random(seed: u64, mix: &Mix) -> Instance {
    let mut source = stream(seed, Purpose::Sampling, 0);
    let types = source.random_range(mix.types.clone());
    let mut builder = container(&mut source, mix, types);
    let limits = Limits::sample(&mut builder, seed, mix);
    with_further(
        limits.apply(complete(&mut source, mix, types, builder.build())),
        seed,
        mix,
    )
}

/// A random instance with the nodes and edges of a given graph. Only attributes, request and
/// conditions are random.
///
/// # Panics
/// As [`random`].
pub fn over(seed: u64, mix: &Mix, mut graph: ContainerBuilder) -> Instance {
    let mut source = stream(seed, Purpose::Sampling, 0);
    let types = source.random_range(mix.types.clone());
    let attributes = AttributeSource::sample(&mut source, mix, types);
    for position in 0..graph.len() {
        attributes.assign(&mut graph, ContainerId::at(position), &mut source);
    }
    let limits = Limits::sample(&mut graph, seed, mix);
    with_further(
        limits.apply(complete(&mut source, mix, types, graph.build())),
        seed,
        mix,
    )
}

/// Adds what depends on pairs, and further conditions, from random streams of their own.
fn with_further(mut instance: Instance, seed: u64, mix: &Mix) -> Instance {
    pairs::add(&mut instance, seed, mix);
    let mut source = stream(seed, Purpose::Sampling, 3);
    let count = source.random_range(mix.further.clone());
    if count > 0 {
        let further = conditions::further(&mut source, count, instance.request.len() as u32);
        instance.conditions.extend(further);
        instance.find_places();
    }
    if mix.paths {
        paths::add(&mut instance, seed);
    }
    instance
}

/// What container nodes can take. Each has its own random stream, so that the rest of an instance
/// does not depend on it.
struct Limits {
    capacity: Option<Capacity>,
    demands: Option<ChaCha8Rng>,
}

impl Limits {
    /// Samples a capacity, and the attributes `slots`, `cpu` and `gpu`.
    fn sample(builder: &mut ContainerBuilder, seed: u64, mix: &Mix) -> Self {
        let mut source = stream(seed, Purpose::Sampling, 1);
        let capacity = source
            .random_bool(mix.capacity)
            .then(|| capacity(&mut source));
        if let Some(Capacity::Attribute(_)) = capacity {
            assign(builder, SLOTS, 3, mix.missing, &mut source);
        }
        let mut source = stream(seed, Purpose::Sampling, 2);
        let demands = source.random_bool(mix.demands).then(|| {
            assign(builder, "cpu", 6, mix.missing, &mut source);
            assign(builder, "gpu", 3, mix.missing, &mut source);
            source
        });
        Self { capacity, demands }
    }

    /// Limits what the nodes of an instance can take.
    fn apply(self, mut instance: Instance) -> Instance {
        instance.capacity = self.capacity;
        if let Some(mut source) = self.demands {
            let resource = |name: &str, in_units| Resource {
                name: name.into(),
                in_units,
            };
            instance.resources = vec![resource("cpu", false), resource("gpu", true)];
            // In steps of a twentieth, so that rests can be filled exactly.
            let mut part = |most: u64| source.random_range(0..=most) * WHOLE / 20;
            for node in &mut instance.request.nodes {
                let cpu = part(80);
                let gpu = part(40);
                node.demand = Demand::from([
                    cpu,
                    if gpu < WHOLE {
                        gpu
                    } else {
                        gpu / WHOLE * WHOLE
                    },
                ])
                .into();
            }
        }
        instance
    }
}

/// Gives nodes a whole number from 0 to `most` as an attribute.
fn assign(
    builder: &mut ContainerBuilder,
    attribute: &str,
    most: i64,
    missing: f64,
    source: &mut ChaCha8Rng,
) {
    for position in 0..builder.len() {
        if !source.random_bool(missing) {
            let value = Value::Integer(source.random_range(0..=most));
            builder.attribute(ContainerId::at(position), attribute, value);
        }
    }
}

/// Adds a request, conditions, an expression and validators to a container.
fn complete(source: &mut ChaCha8Rng, mix: &Mix, types: u32, container: Container) -> Instance {
    let requests = source.random_range(mix.requests.clone());
    let mut request = request(source, requests, types);
    let conditions = conditions::conditions(source, mix, request.len() as u32, types);
    let credits = source
        .random_bool(mix.expression)
        .then(|| expression(source));
    let validators = if source.random_bool(mix.promoted) {
        vec![promoted_validator(source, &container, types)]
    } else {
        Vec::new()
    };
    if source.random_bool(mix.scores) {
        for node in &mut request.nodes {
            node.scores = scores(source, &container);
        }
    }
    Instance {
        container,
        tender: Tender {
            request,
            conditions,
            credits,
            validators,
            ..Tender::default()
        },
    }
}

/// A random instance with a complete valid stitching: the first one in a sequence that depends on
/// the seed.
///
/// # Panics
/// As [`random`], and when 100,000 instances in a row have none.
pub fn feasible(seed: u64, mix: &Mix) -> Instance {
    (0..100_000)
        .map(|attempt| random(draw(seed, Purpose::Sampling, attempt, 1), mix))
        .find(|instance| {
            instance
                .request
                .is_complete(exhaustive::best(instance).stitching())
        })
        .unwrap_or_else(|| panic!("no feasible instance follows from seed {seed} and {mix:?}"))
}

fn capacity(source: &mut ChaCha8Rng) -> Capacity {
    if source.random_bool(0.4) {
        Capacity::Uniform(source.random_range(1..=2))
    } else {
        Capacity::Attribute(SLOTS.to_owned())
    }
}

/// Samples the attributes of the container nodes of one instance.
struct AttributeSource {
    types: u32,
    groupings: u32,
    ties: bool,
    missing: f64,
}

impl AttributeSource {
    fn sample(source: &mut ChaCha8Rng, mix: &Mix, types: u32) -> Self {
        let ties = source.random_bool(mix.ties);
        Self {
            types,
            groupings: source.random_range(mix.groupings.clone()),
            ties,
            missing: mix.missing,
        }
    }

    /// Sets the attributes of a node.
    fn assign(&self, builder: &mut ContainerBuilder, node: ContainerId, source: &mut ChaCha8Rng) {
        builder.attribute(
            node,
            TYPE_ATTRIBUTE,
            type_name(source.random_range(0..self.types)),
        );
        for grouping in GROUPINGS {
            if !source.random_bool(self.missing) {
                let value = source.random_range(0..self.groupings);
                builder.attribute(node, grouping, grouping_value(value, source));
            }
        }
        if !source.random_bool(self.missing) {
            builder.attribute(node, RANK, rank(source, self.ties));
        }
    }
}

fn container(source: &mut ChaCha8Rng, mix: &Mix, types: u32) -> ContainerBuilder {
    let count = source.random_range(mix.nodes.clone());
    let mut builder = ContainerBuilder::default();
    let attributes = AttributeSource::sample(source, mix, types);
    for position in 0..count {
        let node = builder.node(format!("n{position}"));
        attributes.assign(&mut builder, node, source);
    }
    for (from, to) in edges(source, mix, count) {
        let directed = source.random_bool(mix.directed);
        builder.edge(Edge {
            from,
            to,
            directed,
            attributes: Default::default(),
        });
    }
    builder
}

/// The edges of one, two or three random trees, and some more edges inside each.
fn edges(source: &mut ChaCha8Rng, mix: &Mix, count: u32) -> Vec<(ContainerId, ContainerId)> {
    let parts = if source.random_bool(mix.disconnected) {
        source.random_range(2..=3)
    } else {
        1
    };
    let component_of: Vec<u32> = (0..count).map(|_| source.random_range(0..parts)).collect();
    let mut edges = Vec::new();
    for node in 0..count {
        let earlier: Vec<u32> = (0..node)
            .filter(|other| component_of[*other as usize] == component_of[node as usize])
            .collect();
        if earlier.is_empty() {
            continue;
        }
        let parent = earlier[source.random_range(0..earlier.len() as u32) as usize];
        for other in earlier {
            if other == parent || source.random_bool(mix.edge_density) {
                edges.push((ContainerId(other), ContainerId(node)));
            }
        }
    }
    edges
}

/// What a request node is worth to about half of the container nodes.
fn scores(source: &mut ChaCha8Rng, container: &Container) -> BTreeMap<ContainerId, f64> {
    let scored = container.nodes().filter_map(|node| {
        let is_scored = source.random_bool(0.5);
        is_scored.then(|| (node, f64::from(source.random_range(0..8_u32)) / 2.0))
    });
    scored.collect()
}

fn promoted_validator(source: &mut ChaCha8Rng, container: &Container, types: u32) -> Validator {
    let most = container
        .nodes()
        .map(|node| container.incoming(node))
        .max()
        .unwrap_or(0);
    Validator {
        kind: type_name(source.random_range(0..types)),
        edges: source.random_range(1..=most + 2),
        rank: source
            .random_bool(0.3)
            .then(|| f64::from(source.random_range(0..4_u32))),
        promote: true,
    }
}

fn expression(source: &mut ChaCha8Rng) -> Expression {
    const SOURCES: [&str; 4] = [
        "base + 0.5 * rank",
        "2 * base - or(rank, 0)",
        "min(base, 3)",
        "base + 1 / (1 + abs(rank))",
    ];
    let text = SOURCES[source.random_range(0..SOURCES.len() as u32) as usize];
    Expression::parse(text).expect("the expressions above are well formed")
}

/// A value, sometimes written with a decimal point: 1 as 1.0.
fn grouping_value(value: u32, source: &mut ChaCha8Rng) -> Value {
    if source.random_bool(0.2) {
        Value::Float(f64::from(value))
    } else {
        Value::Integer(i64::from(value))
    }
}

fn rank(source: &mut ChaCha8Rng, ties: bool) -> Value {
    if ties {
        Value::Integer(i64::from(source.random_range(0..4_u32)))
    } else {
        Value::Float(f64::from(source.random_range(0..4000_u32)) / 1000.0)
    }
}

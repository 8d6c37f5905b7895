//! What depends on the pair of a container node and a request node, and how much each request node
//! matters. Each has its own random stream, so that the rest of an instance does not depend on it.

use std::sync::Arc;

use huddle_problem::model::{
    Amount, Container, ContainerId, Expression, Instance, Necessity, Value, WHOLE,
};
use huddle_problem::random::{Purpose, stream};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::Mix;

/// The position of `cpu` among the resources.
const CPU: usize = 0;

/// A random change to an instance.
type Step = fn(&mut Instance, &mut ChaCha8Rng);

/// Adds to an instance what the mix asks for.
pub(super) fn add(instance: &mut Instance, seed: u64, mix: &Mix) {
    let steps: [(f64, Step); 4] = [
        (mix.only, restrict),
        (mix.necessities, prioritise),
        (mix.pair_demands, vary_demands),
        (mix.task_attributes, read_attributes),
    ];
    for ((probability, step), number) in steps.into_iter().zip(5..) {
        let mut source = stream(seed, Purpose::Sampling, number);
        if source.random_bool(probability) {
            step(instance, &mut source);
        }
    }
}

/// About three in five container nodes.
fn some_nodes(container: &Container, source: &mut ChaCha8Rng) -> Vec<ContainerId> {
    let nodes = container.nodes();
    nodes.filter(|_| source.random_bool(0.6)).collect()
}

fn restrict(instance: &mut Instance, source: &mut ChaCha8Rng) {
    for node in &mut instance.tender.request.nodes {
        if source.random_bool(0.5) {
            let listed = some_nodes(&instance.container, source);
            node.only = Some(Arc::new(listed.into_iter().collect()));
        }
    }
}

/// Also gives scores around 0: only a loss tells an optional request node from the others.
fn prioritise(instance: &mut Instance, source: &mut ChaCha8Rng) {
    const NECESSITIES: [Necessity; 3] =
        [Necessity::Required, Necessity::Normal, Necessity::Optional];
    for node in &mut instance.tender.request.nodes {
        node.necessity = NECESSITIES[source.random_range(0..3_u32) as usize];
        if source.random_bool(0.5) {
            let highest = source.random_range(-1..=4_i32);
            for host in instance.container.nodes() {
                let score = source.random_range(-4..=highest);
                node.scores.insert(host, f64::from(score));
            }
        }
    }
}

/// Replaces demands for `cpu`, if there are any, by tables and formulas.
fn vary_demands(instance: &mut Instance, source: &mut ChaCha8Rng) {
    if instance.resources.is_empty() {
        return;
    }
    for node in &mut instance.tender.request.nodes {
        let amount = match source.random_range(0..3_u32) {
            0 => continue,
            1 => {
                let listed = some_nodes(&instance.container, source).into_iter();
                let table = listed.map(|host| (host, source.random_range(0..=8_u64) * WHOLE / 2));
                Amount::ByNode(Arc::new(table.collect()))
            }
            _ => {
                let work = Value::Integer(source.random_range(1..=6));
                node.attributes.insert("work".to_owned(), work);
                Amount::Formula(Arc::new(formula("request.work / (1 + floor(rank))")))
            }
        };
        node.demand.set(CPU, amount);
    }
}

/// Gives request nodes a position, and replaces the formula for credits by one that reads it.
fn read_attributes(instance: &mut Instance, source: &mut ChaCha8Rng) {
    for node in &mut instance.request.nodes {
        for axis in ["x", "y"] {
            let coordinate = Value::Integer(source.random_range(0..4));
            node.attributes.insert(axis.to_owned(), coordinate);
        }
    }
    let text = if !instance.resources.is_empty() && source.random_bool(0.5) {
        "base + request.x - demand.cpu"
    } else {
        "base + 2 - distance(or(rank, 0), or(zone, 0), request.x, request.y)"
    };
    instance.credits = Some(formula(text));
}

fn formula(text: &str) -> Expression {
    Expression::parse(text).expect("the formulas above are well formed")
}

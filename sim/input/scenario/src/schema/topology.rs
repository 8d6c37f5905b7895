//! The key `container.generate`: the kind of graph and its numbers.

use huddle_problem::model::ContainerBuilder;

use super::prelude::*;
use crate::generate::{self, Limits, Topology};

/// The maximum number of nodes, rows, columns or neighbours that can be asked for.
const COUNT: Form = Form::Integer(0, Limits::DEFAULT.nodes as i128);

const NUMBER: Form = Form::Number(0.0, f64::MAX);

section! {
    /// A generated graph; random ones depend on the seed. Nodes are named `n0`, `n1`, ...; those of
    /// a fat tree by their position: `core3`, `agg0_1`, `edge0_1`, `host0_1_2`.
    pub struct Generate("container.generate") {
        /// the kind of graph
        topology: &'static str = Word(&NAMES).required(),
        /// whether to connect the components of a random graph with extra edges
        connected: bool = Boolean.or("false"),
        /// the number of nodes, unless `container.pools` or `container.file` determines it
        nodes: Option<u32> = COUNT.such_as(&["100"]),
        /// the number of rows
        rows: Option<u32> = COUNT.such_as(&["10"]),
        /// the number of columns
        columns: Option<u32> = COUNT.such_as(&["10"]),
        /// the probability of each edge
        probability: Option<f64> = NUMBER.such_as(&["0.1"]),
        /// the number of existing nodes that each new node attaches to
        m: Option<u32> = COUNT.such_as(&["2"]),
        /// an even number: the ring neighbours of each node, or the ports of each switch in a fat
        /// tree
        k: Option<u32> = COUNT.such_as(&["4"]),
        /// the degree of every node
        degree: Option<u32> = COUNT.such_as(&["4"]),
        /// the probability that an edge is rewired
        rewire: Option<f64> = NUMBER.such_as(&["0.1"]),
        /// the connection radius in the unit square
        radius: Option<f64> = NUMBER.such_as(&["0.2"]),
        /// how slowly the probability of an edge falls with distance, relative to the largest one
        alpha: Option<f64> = NUMBER.such_as(&["0.2"]),
        /// the probability of an edge at distance 0
        beta: Option<f64> = NUMBER.such_as(&["0.5"]),
    }
    ByWord("topology", Topology::ALL, &["nodes"]);
}

const NAMES: [&str; Topology::ALL.len()] = {
    let mut names = [""; Topology::ALL.len()];
    let mut position = 0;
    while position < names.len() {
        names[position] = Topology::ALL[position].0;
        position += 1;
    }
    names
};

/// The names of all topologies.
pub fn names() -> impl Iterator<Item = &'static str> + Clone {
    NAMES.into_iter()
}

/// Generates the graph that `container.generate` asks for. `names` are those of its nodes; without
/// any, it says itself how many nodes there are.
pub fn generate(at: &Cursor, names: Vec<String>, seed: u64) -> Option<ContainerBuilder> {
    let Generate {
        topology,
        connected,
        nodes,
        ..
    } = at.strictly(Generate::read)?;
    let given = names.len();
    let (owner, has) = match at.sibling("file") {
        Some(_) => ("file", "the file has"),
        None => ("pools", "the pools have"),
    };
    let takes_nodes = Topology::ALL
        .iter()
        .any(|(name, keys)| *name == topology && keys.contains(&"nodes"));
    if let Some(nodes) = at.get("nodes").filter(|_| given > 0) {
        let message = format!("the number of nodes is already determined by `container.{owner}`");
        return nodes.fail(message, None);
    }
    // All numbers that the topology needs are there, except perhaps for the nodes.
    let number = |key: &str| {
        at.get(key)
            .and_then(|at| at.node.content.number())
            .unwrap_or(given as f64)
    };
    let topology = Topology::named(topology, number)?;
    if given > 0 && topology.nodes() != given as u64 {
        return at.fail(
            format!(
                "this graph has {} nodes, but {has} {given}",
                topology.nodes()
            ),
            None,
        );
    }
    if given == 0 && nodes.is_none() && takes_nodes {
        return at.fail("the number of nodes is missing", "nodes: 100");
    }
    topology
        .check_within(at.context.limits)
        .map_err(|error| at.refuse(error, None))
        .ok()?;
    Some(generate::generate_named(&topology, names, connected, seed))
}

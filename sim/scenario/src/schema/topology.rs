//! The key `container.generate`: the kind of graph and its numbers.

use huddle_problem::model::ContainerBuilder;

use super::prelude::*;
use crate::generate::{self, Limits, Topology};

/// The most nodes, rows, columns or neighbours that can be asked for.
const COUNT: Form = Form::Whole(0, Limits::DEFAULT.nodes as i128);

const NUMBER: Form = Form::Number(0.0, f64::MAX);

section! {
    /// A generated graph; random ones depend on the seed. Nodes are called `n0`, `n1`, ...; those
    /// of a fat tree by their place: `core3`, `agg0_1`, `edge0_1`, `host0_1_2`.
    pub struct Generate("container.generate") {
        /// the kind of graph
        topology: &'static str = Word(&NAMES).required(),
        /// whether the parts of a random graph are joined by extra edges
        connected: bool = Boolean.or("false"),
        /// how many nodes, unless `container.pools` says so
        nodes: Option<u32> = COUNT.such_as(&["100"]),
        /// how many rows
        rows: Option<u32> = COUNT.such_as(&["10"]),
        /// how many columns
        columns: Option<u32> = COUNT.such_as(&["10"]),
        /// the probability that two nodes are joined
        probability: Option<f64> = NUMBER.such_as(&["0.1"]),
        /// how many earlier nodes each new one joins
        m: Option<u32> = COUNT.such_as(&["2"]),
        /// near neighbours of each node; of a fat tree, ports of each switch; an even number
        k: Option<u32> = COUNT.such_as(&["4"]),
        /// how many neighbours each node has
        degree: Option<u32> = COUNT.such_as(&["4"]),
        /// the probability that an edge is rewired
        rewire: Option<f64> = NUMBER.such_as(&["0.1"]),
        /// the distance up to which points of the unit square are joined
        radius: Option<f64> = NUMBER.such_as(&["0.2"]),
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
    let takes_nodes = Topology::ALL
        .iter()
        .any(|(name, keys)| *name == topology && keys.contains(&"nodes"));
    if let Some(nodes) = at.get("nodes").filter(|_| given > 0) {
        return nodes.fail("`container.pools` says how many nodes there are", None);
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
                "this graph has {} nodes, but the pools have {given}",
                topology.nodes()
            ),
            None,
        );
    }
    if given == 0 && nodes.is_none() && takes_nodes {
        return at.fail("nothing says how many nodes there are", "nodes: 100");
    }
    topology
        .check_within(at.context.limits)
        .map_err(|error| at.refuse(error, None))
        .ok()?;
    Some(generate::generate_named(&topology, names, connected, seed))
}

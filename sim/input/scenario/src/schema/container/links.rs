//! The links that a scenario adds to the nodes of a file, and those that a table of nodes gets if
//! the scenario gives none. Without any, each bidder would win alone.

use huddle_problem::model::ContainerBuilder;

use crate::generate::{self, Topology};
use crate::schema::prelude::*;
use crate::schema::{mentions, topology};

/// The most nodes that are all linked with each other by default.
const MAX_COMPLETE: usize = 100;

/// The number of neighbours of each node in a larger table.
const DEGREE: u32 = 8;

/// How the rows of a table were linked, since the scenario does not say.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DefaultLinks {
    UnlimitedRange,
    Complete,
    Random,
}

impl DefaultLinks {
    /// The end of the line about the table.
    pub fn describe(self) -> String {
        let links = match self {
            Self::UnlimitedRange => "the range is unlimited".to_owned(),
            Self::Complete => "all are linked".to_owned(),
            Self::Random => format!("they form a connected random graph of degree {DEGREE}"),
        };
        format!("no links are given, so {links}")
    }
}

/// Adds the edges of a generated graph between the nodes, in their order.
pub fn add_generated(at: &Cursor, nodes: &mut ContainerBuilder, seed: u64) -> Option<()> {
    let names = nodes.names().iter().map(str::to_owned).collect();
    add_edges_of(&topology::generate(at, names, seed)?, nodes);
    Some(())
}

fn add_edges_of(graph: &ContainerBuilder, nodes: &mut ContainerBuilder) {
    for edge in graph.edges() {
        nodes.edge(edge.clone());
    }
}

/// Links the rows of a table if the section at `at` gives no links. `seed` is its own, so that all
/// seeds of a run have the same graph.
pub fn add_default(at: &Cursor, nodes: &mut ContainerBuilder, seed: u64) -> Option<DefaultLinks> {
    let is_table = at.context.tables.borrow().contains_key(at.key());
    let has_links = ["edges", "generate", "range"].iter().any(|key| at.has(key));
    if !is_table || has_links || nodes.len() < 2 {
        return None;
    }
    let scenario = at.document();
    if let Some(reason) = reader_of_links(&scenario) {
        return ask_for_links(at, &reason);
    }
    let count = nodes.len() as u32;
    let complete = Topology::Complete { nodes: count };
    let (links, topology) = if scenario.has("routes") {
        (DefaultLinks::UnlimitedRange, complete)
    } else if nodes.len() <= MAX_COMPLETE {
        (DefaultLinks::Complete, complete)
    } else {
        let random = Topology::RandomRegular {
            nodes: count,
            degree: DEGREE,
        };
        (DefaultLinks::Random, random)
    };
    if topology.check_within(at.context.limits).is_err() {
        let max = at.context.limits.edges;
        return ask_for_links(
            at,
            &format!("linking its {count} rows would take more than {max} edges"),
        );
    }
    add_edges_of(&generate::generate(&topology, true, seed), nodes);
    Some(links)
}

/// What in a scenario has results that depend on the very links, in words.
fn reader_of_links(scenario: &Cursor) -> Option<String> {
    let mut resources = scenario
        .node
        .get("resources")
        .into_iter()
        .flat_map(Node::entries);
    let is_of_edges = |resource: &Node| resource.get("of").and_then(Node::text) == Some("edges");
    if scenario.has("link_cost") || resources.any(|(_, it)| is_of_edges(it)) {
        return Some(NEEDS_PATHS.to_owned());
    }
    let mut variables = mentions::variables(scenario.node).into_iter();
    let variable = variables.find(|name| ["job.hops", "job.latency"].contains(&&**name))?;
    Some(format!("a formula reads {}", quoted(&variable)))
}

/// The usual reason to [ask for links](ask_for_links).
pub const NEEDS_PATHS: &str = "edges of requests need paths";

/// Refuses the container at `at`, whose table has no links, for this reason.
pub fn ask_for_links<T>(at: &Cursor, reason: &str) -> Option<T> {
    at.on_key().fail(
        format!("the table of nodes has no links, but {reason}"),
        "beside `file`, list them as in `edges: [[A, B]]`, generate them as in `generate: {topology: \
         ring}`, or give a `range`",
    )
}

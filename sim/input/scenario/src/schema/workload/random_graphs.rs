//! The key `workload.generate`: random request graphs, as studies of virtual network embedding use
//! them.
//!
//! Each graph depends only on the seed and on its position, so a longer stream begins with the
//! graphs of a shorter one.

use huddle_problem::random::{Purpose, draw, uniform_integer};
use huddle_problem::workload::{Listed, Resource};

use super::graph::GraphTerms;
use super::table::JobList;
use crate::attributes::{self, Overlay};
use crate::generate::{Topology, generate};
use crate::import::Imported;
use crate::schema::prelude::*;

/// The most nodes of a generated graph.
const MAX_NODES: i128 = 1_000;

/// The most nodes and edges that all graphs are expected to have together.
const MAX_ELEMENTS: f64 = 5e6;

const SIZE: Form = Form::Integer(1, MAX_NODES);

pub const GENERATE: Form = declare! {
    /// Random request graphs, as many as `until.jobs` says. Any two nodes of a request are joined
    /// with one probability; if that leaves several components, extra edges connect them. The
    /// graphs depend on the seed of the workload, or else on that of the container.
    ("workload.generate") {
        /// the number of nodes of a request, or the bounds of a uniform distribution, both inclusive
        "nodes" = Any(&[SIZE, Pair(&SIZE)]).required().such_as(&["[2, 10]"]),
        /// the probability of each edge
        "probability" = Number(0.0, 1.0).required().such_as(&["0.5"]),
        /// the demand of each node for a resource, or of each edge for a resource `of: edges`
        "demand" = Map(&by("resources", Any(&[f64::FORM, Overlay::FORM]), 1)).required()
            .such_as(&["{cpu: {uniform_int: [0, 20]}, bw: {uniform_int: [0, 50]}}"]),
    }
};

/// The distribution of the demands for one resource.
struct RandomDemand<'a> {
    at: Cursor<'a>,
    is_of_edges: bool,
    overlay: Overlay,
}

/// Generates the graphs of a workload; `at` is its key `generate`.
pub fn read(workload: &Cursor, at: &Cursor) -> Option<JobList> {
    let terms = GraphTerms::of(workload)?;
    let at = at.declared_fields()?;
    let sizes = at.required("nodes", read_sizes);
    let probability = at.required("probability", Cursor::number);
    let demands = at.get("demand");
    let demands: Option<Vec<RandomDemand>> = match &demands {
        Some(demands) => {
            let all = demands.entries()?.map(|it| read_demand(it, &terms));
            all.collect_vec().into_iter().collect()
        }
        None => at.required("demand", |_| None),
    };
    let count = workload.node.get("until").and_then(|it| it.get("jobs"));
    let Some(count) = count.and_then(|count| count.content.number()) else {
        return workload.fail(
            "the number of request graphs to generate is missing",
            "until: {jobs: 1000}",
        );
    };
    let (min, max) = sizes?;
    let probability = probability?;
    let demands = demands?;
    let mean = f64::from(min + max) / 2.0;
    let elements = count * mean * (2.0 + probability * (mean - 1.0) / 2.0);
    if elements > MAX_ELEMENTS {
        let message = format!(
            "too many nodes and edges in all requests: about {elements:.0}, the limit is \
             {MAX_ELEMENTS:.0}"
        );
        return at.fail(message, "lower `nodes`, `probability` or `until.jobs`");
    }

    let seed = workload.optional("seed", u64::read);
    let seed = seed.or(at.built.map(|built| built.seed))?;
    let mut list = JobList::default();
    for number in 0..count as u64 {
        let size = draw(seed, Purpose::RequestGraphs, number, 0);
        let seed = draw(seed, Purpose::RequestGraphs, number, 1);
        let nodes = uniform_integer(min.into(), max.into(), size) as u32;
        let mut graph = generate(&Topology::ErdosRenyi { nodes, probability }, true, seed);
        for demand in &demands {
            let lay = if demand.is_of_edges {
                attributes::lay_on_edges
            } else {
                attributes::lay
            };
            lay(&mut graph, demand.at.key(), &demand.overlay, seed)
                .map_err(|error| demand.at.refuse(error, None))
                .ok()?;
        }
        let graph = Imported {
            builder: graph,
            ..Imported::default()
        };
        let kind = terms
            .add(&graph, &mut list)
            .map_err(|error| at.refuse(format!("request {number}: {error}"), None))
            .ok()?;
        list.jobs.push(Listed {
            kind,
            arrives: 0,
            runs: None,
            ..Listed::default()
        });
    }
    Some(list)
}

fn read_sizes(at: &Cursor) -> Option<(u32, u32)> {
    if !at.is_list() {
        return at.integer().map(|nodes| (nodes, nodes));
    }
    match at.both(|end| end.integer())? {
        (min, max) if min > max => at.fail("the lower bound exceeds the upper bound", None),
        sizes => Some(sizes),
    }
}

fn read_demand<'a>(at: Cursor<'a>, terms: &GraphTerms) -> Option<RandomDemand<'a>> {
    let resources = terms.node_resources.iter().chain(&terms.link_resources);
    let names = resources.map(|Resource { name, .. }| &**name);
    let position = at.on_key().find("unknown resource", at.key(), names)?;
    let overlay = if at.is_mapping() {
        Overlay::read(&at)?
    } else {
        Overlay::Constant(Value::Float(at.number()?))
    };
    if matches!(overlay, Overlay::ByNode(_) | Overlay::Copy(_)) {
        return at.fail(
            "generated requests have no nodes or attributes to refer to",
            "{uniform_int: [0, 20]}",
        );
    }
    Some(RandomDemand {
        at,
        is_of_edges: position >= terms.node_resources.len(),
        overlay,
    })
}

//! The largest requests for strategies whose nodes keep tables. At these sizes, they fit into 4 GB.

use huddle_problem::plan::Plan;
use huddle_problem::wording::count;
use huddle_runtime::Unsupported;

use crate::support::requests;

const MAX_NODES_WITH_TABLES: u64 = 500_000;
const MAX_EDGES_WITH_TABLES: u64 = 1_500_000;
const MAX_ENTRIES: u64 = 4_000_000;
const MAX_ENTRIES_OF_EDGES: u64 = 5_000_000;
const MAX_NODES_WITH_ALL_BIDS: u64 = 1_000;
const MAX_BIDS_AND_LINKS: u64 = 20_000;
const MAX_BIDS_ON_EDGES: u64 = 20_000_000;

/// For a strategy whose nodes each keep an entry for every request node.
pub(crate) fn tables_fit(plan: &Plan) -> Result<(), Unsupported> {
    let nodes = plan.instance.container.len() as u64;
    at_most(plan, MAX_NODES_WITH_TABLES, nodes, "container nodes")?;
    at_most(plan, MAX_EDGES_WITH_TABLES, edges(plan), "edges")?;
    let what = "pairs of a container node and a request node";
    at_most(plan, MAX_ENTRIES, nodes * request_nodes(plan), what)
}

/// For a strategy whose nodes keep such a table for each neighbour.
pub(crate) fn tables_of_edges_fit(plan: &Plan) -> Result<(), Unsupported> {
    let what = "pairs of an edge of the container and a request node";
    at_most(
        plan,
        MAX_ENTRIES_OF_EDGES,
        edges(plan) * request_nodes(plan),
        what,
    )
}

/// For a strategy whose nodes each keep the bids of all others, and all links that paths can take.
pub(crate) fn all_bids_fit(plan: &Plan) -> Result<(), Unsupported> {
    let container = &plan.instance.container;
    let nodes = container.len() as u64;
    at_most(plan, MAX_NODES_WITH_ALL_BIDS, nodes, "container nodes")?;
    let bids = nodes * request_nodes(plan);
    let what = "pairs of a container node and a request node";
    at_most(plan, MAX_BIDS_AND_LINKS, bids, what)?;
    let links = container.link_offers().len() as u64;
    at_most(plan, MAX_BIDS_AND_LINKS, links, "links for paths")?;
    // In a dense container, nearly all of them are in flight on every edge at once.
    let what = "pairs of an edge of the container and a bid or link that crosses it";
    at_most(plan, MAX_BIDS_ON_EDGES, edges(plan) * (bids + links), what)
}

fn edges(plan: &Plan) -> u64 {
    plan.instance.container.directed_links() as u64 / 2
}

fn request_nodes(plan: &Plan) -> u64 {
    let sizes = requests(plan).map(|request| request.len() as u64);
    sizes.max().unwrap_or(0)
}

fn at_most(plan: &Plan, limit: u64, found: u64, what: &str) -> Result<(), Unsupported> {
    if found <= limit {
        return Ok(());
    }
    Err(Unsupported::by_strategy(format!(
        "too many {what} for `{}`: {}, the limit is {}",
        plan.bidding.strategy,
        count(found),
        count(limit)
    )))
}

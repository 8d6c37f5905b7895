//! The edges of a request in a program.
//!
//! An edge that needs a path is an item. It has a column for each pair of hosts that a path can
//! join, which costs as much as the cheapest such path would if the edge were alone:
//!
//! ```text
//! columns (a, *)  ≤  the start is on a        for each host a
//! columns (*, b)  ≤  the end is on b          for each host b
//! all columns     ≥  both ends are stitched
//! ```
//!
//! That is a relaxation, since edges can block each other. So the [`Router`] has the last word on
//! each choice: it may find no paths, or dearer ones.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use huddle_problem::model::{ContainerId, Instance, Objective, Paths, RequestEdge, RequestId};
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::program::{Column, NOWHERE, Program};
use crate::limits::Meter;
use crate::router::{Connection, Routed, Router, Routing, WORK_PER_HOP};

/// The most pairs of hosts for all edges together, and the most links that searches for their paths
/// may have to look at.
const MAX_PAIRS: usize = 1_000_000;
const MAX_VISITS: usize = 50_000_000;

/// The work to make the column of a pair of hosts.
const WORK_PER_PAIR: usize = 40;

/// Rows count the links of a host in this many parts.
const PARTS: u128 = 1_200;

/// The most routings that are remembered.
const MAX_KNOWN: usize = 10_000;

/// Finds the best paths for choices, and remembers them.
#[derive(Debug)]
pub struct PathOracle {
    pub router: Router,
    known: RefCell<FxHashMap<Vec<Connection>, Option<Routing>>>,
    is_unsure: Cell<bool>,
}

impl PathOracle {
    /// `None` if no edge needs a path.
    pub fn of(instance: &Instance, meter: &Meter) -> Option<Rc<Self>> {
        Some(Rc::new(Self {
            router: Router::of(instance)?.metered(meter),
            known: RefCell::default(),
            is_unsure: Cell::new(false),
        }))
    }

    /// The cheapest paths for these edges; `None` if none were found.
    pub fn route(&self, connections: Vec<Connection>) -> Option<Routing> {
        let mut known = self.known.borrow_mut();
        if known.len() >= MAX_KNOWN && !self.is_unsure() {
            known.clear();
        }
        let routing = known.entry(connections).or_insert_with_key(|connections| {
            let none = Paths::new();
            // Once nothing can be proven any more, a long search is not worth its time.
            match (!self.is_unsure()).then(|| self.router.best(connections, &none)) {
                Some(Routed::Best(routing)) => Some(routing),
                Some(Routed::Impossible) => None,
                Some(Routed::Unknown) | None => {
                    self.is_unsure.set(true);
                    let routing = self.router.one_by_one(connections, &none);
                    (routing.paths.len() == connections.len()).then_some(routing)
                }
            }
        });
        routing.clone()
    }

    /// Whether some answer was not proven. Then nothing is that the search has concluded.
    pub fn is_unsure(&self) -> bool {
        self.is_unsure.get()
    }
}

/// The edges of a problem have too many pairs of hosts, at least for the budget.
#[derive(Debug)]
pub struct TooLarge {
    /// No stitching is worth more, as paths never add anything.
    pub bound: Objective,
}

/// Adds the edges that need paths to a program that has the items of all request nodes.
pub fn add(
    instance: &Instance,
    oracle: &PathOracle,
    program: &mut Program,
) -> Result<(), TooLarge> {
    let mut item_of = vec![0; instance.request.len()];
    for (position, item) in program.items.iter().enumerate() {
        for member in &item.members {
            item_of[member.index()] = position;
        }
    }
    let ends = |edge: &RequestEdge| [edge.from, edge.to].map(|end: RequestId| item_of[end.index()]);

    let mut pairs = 0_usize;
    let mut searches = 0_usize;
    for (_, edge) in instance.request.edges_with_paths() {
        let [starts, goals] = ends(edge).map(|item| program.items[item].columns.len());
        pairs = pairs.saturating_add(starts.saturating_mul(goals));
        searches += starts;
    }
    let links = instance.container.link_offers().len();
    let visits = searches.saturating_mul(links);
    let meter = oracle.router.meter();
    if pairs > MAX_PAIRS
        || visits > MAX_VISITS
        || !meter.can_afford(pairs * WORK_PER_PAIR + visits * WORK_PER_HOP)
    {
        return Err(TooLarge {
            bound: program.most(),
        });
    }

    meter.charge(pairs * WORK_PER_PAIR);
    for (position, edge) in instance.request.edges_with_paths() {
        add_edge(&oracle.router, position, ends(edge), program);
    }
    limit_links_of_hosts(instance, program);
    Ok(())
}

/// Adds the item of an edge between two items, with its rows.
fn add_edge(router: &Router, edge: usize, [start, end]: [usize; 2], program: &mut Program) {
    let [starts, ends] = [start, end].map(|item| program.items[item].columns.clone());
    let mut row_for = |column: usize| {
        let node = program.columns[column].node;
        (node, program.add_row(0, [(column, -1)]))
    };
    let start_rows = starts.clone().map(&mut row_for).collect_vec();
    let end_rows = ends.clone().map(&mut row_for).collect_vec();
    let both = if start == end {
        program.add_row(0, starts.map(|column| (column, 1)))
    } else {
        program.add_row(1, starts.chain(ends).map(|column| (column, 1)))
    };

    let mut columns = Vec::new();
    for &(from, start_row) in &start_rows {
        let cost_to = router.costs_from(edge, from);
        for &(to, end_row) in &end_rows {
            if let Some(cost) = cost_to(to).filter(|_| start != end || from == to) {
                columns.push(Column {
                    item: 0,
                    node: NOWHERE,
                    connection: Some(Connection { edge, from, to }),
                    credits: -cost.micros(),
                    demands: Vec::new(),
                    rows: vec![(start_row, 1), (end_row, 1), (both, -1)],
                });
            }
        }
    }
    program.add_item(Vec::new(), Vec::new(), columns);
}

/// Adds rows by which the edges that leave a host take no more than its links have together.
/// Without them, the search would have to try all hosts of the other ends to find that out.
fn limit_links_of_hosts(instance: &Instance, program: &mut Program) {
    for resource in 0..instance.container.link_resources().len() {
        let mut capacities = vec![0_u128; instance.container.len()];
        for link in instance.container.link_offers() {
            for end in [link.from, link.to] {
                capacities[end.index()] += u128::from(link.free[resource]);
            }
        }

        // By host, the columns with their edges and their parts of the capacity, rounded down.
        let mut terms: BTreeMap<ContainerId, Vec<(usize, usize, i64)>> = BTreeMap::new();
        for (position, column) in program.columns.iter().enumerate() {
            let Some(Connection { edge, from, to }) = column.connection else {
                continue;
            };
            let demand = u128::from(instance.request.edges[edge].demand_of(resource));
            if from != to && demand > 0 {
                for host in [from, to] {
                    let parts = (demand * PARTS / capacities[host.index()]) as i64;
                    terms.entry(host).or_default().push((position, edge, parts));
                }
            }
        }
        for terms in terms.into_values() {
            let of_edges = terms.iter().dedup_by(|one, next| one.1 == next.1);
            if of_edges.map(|(.., parts)| parts).sum::<i64>() > PARTS as i64 {
                let terms = terms.iter().map(|(column, _, parts)| (*column, *parts));
                program.add_row(PARTS as i64, terms);
            }
        }
    }
}

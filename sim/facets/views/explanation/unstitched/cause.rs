//! Finds what keeps out request nodes that depend on others: through edges with paths, or since they are
//! stitched all or none. No single move explains these.
//!
//! The plain causes come first, since they need no search: a member that no node can hold, and an edge
//! that is wider than every path. Then a short search looks for an overloaded link, or for demands that
//! conflict.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::model::{
    Composition, Condition, ContainerId, Demand, Instance, LinkOffer, RequestId, WHOLE, link_loads,
};
use huddle_problem::wording::{amount, count, list};
use huddle_refusals::{Bottleneck, Placements};
use huddle_solver::conflict::{self, Feasibility};
use huddle_solver::{Budget, Limits, exact};
use itertools::Itertools;

use super::{Unstitched, tally};
use crate::views::explanation::rule_out;
use crate::views::explanation::shortfall::Narrowed;

/// The work of all searches together. Every run with such request nodes pays for it.
const WORK: u64 = Budget::SECOND / 20;

/// Causes are sought for this many groups.
const MAX_GROUPS: usize = 20;

/// A sentence lists at most this many demands of a conflict.
const MAX_DEMANDS: usize = 8;

/// Why some request nodes, which are stitched all or none, are unstitched.
pub struct Cause {
    pub group: Vec<RequestId>,
    /// A clause of its own.
    pub words: String,
}

impl Unstitched<'_> {
    /// The cause for a request node, if one is proven.
    pub(super) fn proven_cause(&self, request: RequestId) -> Option<&Cause> {
        // All are sought at once, so that no answer depends on which was asked for first.
        let causes = self.causes.get_or_init(|| self.find_causes());
        causes.get(&request).map(Arc::as_ref)
    }

    fn find_causes(&self) -> BTreeMap<RequestId, Arc<Cause>> {
        let problem = &*self.problem;
        let edges = problem.request.edges_with_paths();
        let ends: BTreeSet<_> = edges.flat_map(|(_, edge)| [edge.from, edge.to]).collect();
        let is_open = |it: &RequestId| {
            problem.request.nodes[it.index()].is_requested() && !self.stitched.contains(it)
        };
        let mut groups = Condition::groups(
            &problem.conditions,
            &problem.request,
            Composition::all_or_none,
        );
        groups.retain(|group| {
            (group.len() > 1 || ends.contains(&group[0])) && group.iter().all(is_open)
        });

        let budget = Budget::new(WORK);
        let mut causes = BTreeMap::new();
        for group in groups.into_iter().take(MAX_GROUPS) {
            let words = self
                .member_without_bidder(&group)
                .or_else(|| self.too_wide_edge(&group))
                .or_else(|| self.search(group[0], &budget));
            if let Some(words) = words {
                let cause = Arc::new(Cause { group, words });
                causes.extend(cause.group.iter().map(|it| (*it, Arc::clone(&cause))));
            }
        }
        causes
    }

    /// Whether a node is there at the end, and can hold these request nodes together.
    fn can_hold(&self, node: ContainerId, requests: &[RequestId]) -> bool {
        let problem = &*self.problem;
        let bids = |it: &RequestId| {
            self.as_bid()
                .base_credits(problem.container.host(node), *it)
                .is_ok()
        };
        problem.container.component_of(node).is_some()
            && requests.iter().all(bids)
            && problem.holds(node, requests.iter().copied())
    }

    fn member_without_bidder(&self, group: &[RequestId]) -> Option<String> {
        let problem = &*self.problem;
        let live = || problem.container.components().iter().flatten().copied();
        let has_bidder = |member: RequestId| live().any(|node| self.can_hold(node, &[member]));
        let member = group.iter().copied().find(|member| !has_bidder(*member))?;
        let (_, ruled_out) = rule_out(problem, self.as_bid.as_ref(), live(), member);
        let name = problem.request.name(member);
        Some(format!(
            "no container node can hold {name}: {}",
            tally(&ruled_out)
        ))
    }

    fn too_wide_edge(&self, group: &[RequestId]) -> Option<String> {
        let problem = &*self.problem;
        let placements = Placements {
            nodes: problem.container.len(),
            conditions: &problem.conditions,
            can_hold: &|node, requests| self.can_hold(node, requests),
        };
        let edges = problem.request.edges_with_paths().filter(|(_, edge)| {
            let ends = [edge.from, edge.to];
            ends.iter().any(|end| group.contains(end))
                && ends
                    .iter()
                    .all(|end| group.contains(end) || self.stitched.contains(end))
        });
        let Bottleneck { edge, link } =
            placements.bottleneck(edges, problem.container.link_offers())?;
        let (resource, _) = scarcest(link, &problem.request.edges[edge].demand)?;
        Some(format!(
            "no path is wide enough for {}: the widest has {}",
            problem.describe_edge(edge),
            describe_link(problem, link, resource)
        ))
    }

    /// Searches for a reason why a request node cannot be stitched in addition to the others.
    fn search(&self, request: RequestId, budget: &Budget) -> Option<String> {
        let problem = &*self.problem;
        let limits = || Limits::work(budget.part(2));
        // A solver stitches within one component, and the nodes may have done so in several.
        let is_split = problem.container.components().len() > 1 && !self.stitched.is_empty();
        if is_split || problem.routes.is_some() || !exact::can_begin(problem, &limits()) {
            return None;
        }
        let narrowed = Narrowed::to_add(problem, &self.stitched, request).problem;
        let Feasibility::Conflict(found) = conflict::find(&narrowed, limits()) else {
            return None;
        };
        let is_path = |demand: &conflict::Demand| matches!(demand, conflict::Demand::Edge(_));
        if found.demands.iter().any(is_path)
            && let Some(words) = overloaded_link(&narrowed, limits())
        {
            return Some(words);
        }
        let mut demands = found
            .demands
            .iter()
            .map(|it| it.describe(problem))
            .collect_vec();
        if demands.len() > MAX_DEMANDS {
            let more = demands.drain(MAX_DEMANDS - 1..).len();
            demands.push(format!("{} more", count(more as u64)));
        }
        (!demands.is_empty()).then(|| format!("these demands conflict: {}", list(&demands)))
    }
}

/// Names the link that is short even of what the most modest paths need, if wider links would help.
fn overloaded_link(problem: &Instance, limits: Limits) -> Option<String> {
    let stitching = conflict::least_overload(problem, limits)?;
    let loads = link_loads(&problem.request.edges, stitching.paths());
    let overloaded = loads.iter().filter_map(|(id, load)| {
        let link = problem.container.link_offer(*id)?;
        let (resource, factor) = scarcest(link, load)?;
        Some((link, resource, load[resource], factor))
    });
    let (link, resource, load, _) =
        overloaded.max_by(|(.., one), (.., other)| one.total_cmp(other))?;
    let paths = stitching.paths().iter();
    let on_link = paths.filter(|(_, path)| path.links.contains(&link.id));
    let edges = on_link.map(|(edge, _)| problem.edge_name(*edge));
    Some(format!(
        "every placement overloads a link: at best, {} would have to carry {}, for {}",
        describe_link(problem, link, resource),
        in_units(load),
        list(&edges.collect_vec())
    ))
}

/// The resource by which a load exceeds a link most, and the factor; `None` if it fits.
fn scarcest(link: &LinkOffer, load: &Demand) -> Option<(usize, f64)> {
    let amounts = load.iter().enumerate();
    let lacking = amounts.filter(|(resource, amount)| **amount > link.free_of(*resource));
    let factors = lacking
        .map(|(resource, amount)| (resource, *amount as f64 / link.free_of(resource) as f64));
    factors.max_by(|(_, one), (_, other)| one.total_cmp(other))
}

/// `the link A–B (bw 5)`.
fn describe_link(problem: &Instance, link: &LinkOffer, resource: usize) -> String {
    let container = &problem.container;
    let name = container.link_name(link.id);
    let free = in_units(link.free_of(resource));
    format!(
        "the link {name} ({} {free})",
        container.link_resources()[resource]
    )
}

fn in_units(millionths: u64) -> String {
    amount(millionths as f64 / WHOLE as f64)
}

//! Judges the paths of a stitching: whether they join their ends, keep their limits and fit the
//! links, and what they cost.

use std::time::Duration;

use itertools::Itertools;

use super::{
    Container, ContainerId, Credits, Instance, LinkOffer, Path, Request, RequestEdge, Stitching,
    Violation, WHOLE, link_loads,
};
use crate::plan::Nanos;

impl Violation {
    /// The name of the rule that an edge has a path.
    pub const PATH: &str = "path";
}

/// The name of the rule that limits the latency of a path, in violations.
const LATENCY: &str = "latency";

impl Container {
    /// An edge of a request or a job with what it asks of links, such as `camera → store (bw 8)`.
    pub fn describe_edge(&self, request: &Request, edge: &RequestEdge) -> String {
        let [from, to] = [edge.from, edge.to].map(|end| request.name(end));
        let mut terms = Vec::new();
        for (resource, amount) in self.link_resources().iter().zip(&edge.demand) {
            if *amount > 0 {
                terms.push(format!("{resource} {}", *amount as f64 / WHOLE as f64));
            }
        }
        if let Some(max) = edge.max_latency {
            terms.push(format!("latency at most {:?}", Duration::from_nanos(max)));
        }
        if terms.is_empty() {
            return format!("{from} → {to}");
        }
        format!("{from} → {to} ({})", terms.join(", "))
    }
}

impl Instance {
    /// What a path costs for an edge. Links that have failed or have no valid cost count 0.
    pub fn path_cost(&self, edge: &RequestEdge, path: &Path) -> Credits {
        let links = self.links_on(path);
        links
            .filter_map(|(start, link)| edge.cost_on(link, start).ok())
            .sum()
    }

    /// The sum of the latencies on a path. Links that have failed count 0.
    pub fn path_latency(&self, path: &Path) -> Nanos {
        let latencies = self
            .links_on(path)
            .map(|(start, link)| link.latency_from(start));
        latencies.fold(0, Nanos::saturating_add)
    }

    /// What all paths of a stitching cost.
    pub fn cost_of_paths(&self, stitching: &Stitching) -> Credits {
        let edges = self.request.edges_with_paths();
        edges
            .filter_map(|(position, edge)| Some(self.path_cost(edge, stitching.path(position)?)))
            .sum()
    }

    /// The edge at a position of the request by its ends, such as `camera → store`.
    pub fn edge_name(&self, position: usize) -> String {
        let edge = &self.request.edges[position];
        let [from, to] = [edge.from, edge.to].map(|end| self.request.name(end));
        format!("{from} → {to}")
    }

    /// The same with what it asks for, such as `camera → store (bw 8, latency at most 10ms)`.
    pub fn describe_edge(&self, position: usize) -> String {
        self.container
            .describe_edge(&self.request, &self.request.edges[position])
    }

    /// A violation for each edge without a valid path, and for each resource of a link that is
    /// overloaded.
    pub(super) fn path_violations(&self, stitching: &Stitching) -> Vec<Violation> {
        let mut violations = Vec::new();
        for (position, edge) in self.request.edges_with_paths() {
            let ends = stitching.get(edge.from).zip(stitching.get(edge.to));
            if let Some((rule, message)) = self.flaw(edge, ends, stitching.path(position)) {
                violations.push(Violation {
                    condition: None,
                    rule: rule.to_owned(),
                    nodes: vec![edge.from, edge.to],
                    message,
                });
            }
        }
        violations.extend(self.overloads(stitching));
        violations
    }

    /// The rule that the path of one edge violates, and why.
    fn flaw(
        &self,
        edge: &RequestEdge,
        ends: Option<(ContainerId, ContainerId)>,
        path: Option<&Path>,
    ) -> Option<(&'static str, String)> {
        let name = |node| self.container.name(node);
        let Some((start, end)) = ends else {
            let message = "the edge has a path, but one of its ends is not stitched";
            return path.map(|_| (Violation::PATH, message.to_owned()));
        };
        let joins_ends = |path: &&Path| {
            path.nodes.first() == Some(&start)
                && path.nodes.last() == Some(&end)
                && path.links.len() + 1 == path.nodes.len()
        };
        if start == end && path.is_none() {
            return None;
        }
        let Some(path) = path.filter(joins_ends) else {
            let message = format!("the edge has no path from {} to {}", name(start), name(end));
            return Some((Violation::PATH, message));
        };

        for (from, link, to) in path.hops() {
            let link = self.container.link_offer(link);
            let Some(link) = link.filter(|link| link.leads(from, to)) else {
                let message = format!("no link leads from {} to {}", name(from), name(to));
                return Some((Violation::PATH, message));
            };
            if let Err(why) = edge.cost_on(link, from) {
                return Some((
                    Violation::PATH,
                    format!("from {} to {}, {why}", name(from), name(to)),
                ));
            }
        }
        let latency = self.path_latency(path);
        let max = edge.max_latency.filter(|max| latency > *max)?;
        let message = format!(
            "the path from {} to {} takes {:?}, at most {:?} is allowed",
            name(start),
            name(end),
            Duration::from_nanos(latency),
            Duration::from_nanos(max)
        );
        Some((LATENCY, message))
    }

    fn overloads(&self, stitching: &Stitching) -> Vec<Violation> {
        let in_words = |amount: u64| amount as f64 / WHOLE as f64;
        let mut violations = Vec::new();
        for (id, load) in link_loads(&self.request.edges, stitching.paths()) {
            let Some(link) = self.container.link_offer(id) else {
                continue;
            };
            let resources = self.container.link_resources().iter().zip(load);
            for (resource, (name, wanted)) in resources.enumerate() {
                if wanted <= link.free_of(resource) {
                    continue;
                }
                let mut nodes = Vec::new();
                for (position, edge) in self.request.edges_with_paths() {
                    let path = stitching.path(position);
                    if path.is_some_and(|path| path.links.contains(&id)) {
                        nodes.extend([edge.from, edge.to]);
                    }
                }
                violations.push(Violation {
                    condition: None,
                    rule: name.to_string(),
                    nodes: nodes.into_iter().unique().collect(),
                    message: format!(
                        "the link from {} to {} has {} {name}, its paths need {}",
                        self.container.name(link.from),
                        self.container.name(link.to),
                        in_words(link.free_of(resource)),
                        in_words(wanted)
                    ),
                });
            }
        }
        violations
    }

    /// The links of a path that work, each after the node at which the path enters it.
    fn links_on(&self, path: &Path) -> impl Iterator<Item = (ContainerId, &LinkOffer)> {
        path.hops()
            .filter_map(|(start, link, _)| Some((start, self.container.link_offer(link)?)))
    }
}

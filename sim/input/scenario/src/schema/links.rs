//! Links as something that requests use: the resources `of: edges`, the key `link_cost`, and the
//! `demand` of request edges.

use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_problem::model::{
    Credits, Demand, Edge, Expression, LinkCost, LinkCostError, LinkId, LinkOffer, MAX_DEMAND,
    RequestEdge, Resource, UnknownResource, no_demand,
};
use huddle_problem::plan::{Network, Plan};

use super::comparable::{AS_A_NUMBER, looks_like_number};
use super::container::links::{NEEDS_PATHS, ask_for_links};
use super::latency;
use super::prelude::*;
use super::resources::{self, Quantity};

/// What a scenario says about links.
#[derive(Default)]
pub struct LinkTerms {
    /// The names of the resources of links.
    pub resources: Vec<Arc<str>>,
    /// The formula `link_cost`, which every request edge gets.
    pub cost: Option<Arc<LinkCost>>,
    /// Whether some container edge is directed.
    has_directed: bool,
    /// Whether the latency of some link differs by direction.
    has_asymmetric: bool,
}

impl LinkTerms {
    /// The edge that an undirected request edge needs beside itself, so that it does not matter
    /// which of its ends was written first.
    pub fn way_back(&self, edge: &RequestEdge) -> Option<RequestEdge> {
        if !edge.needs_path() || edge.from == edge.to {
            return None;
        }
        let back = RequestEdge {
            from: edge.to,
            to: edge.from,
            ..edge.clone()
        };
        if self.has_directed {
            Some(back)
        } else if self.has_asymmetric && edge.reads_latency() {
            // Both directions share a link's capacity, of which the edge has taken its demand.
            Some(RequestEdge {
                demand: Demand::new(),
                ..back
            })
        } else {
            None
        }
    }
}

/// The terms of a scenario that says nothing about links.
pub static NO_TERMS: LinkTerms = LinkTerms {
    resources: Vec::new(),
    cost: None,
    has_directed: false,
    has_asymmetric: false,
};

/// The `demand` of a request edge.
pub const DEMAND: Form = Form::Map(&by("resources of edges", Form::Number(0.0, MAX_DEMAND), 1));

/// Reads the resources of links and `link_cost` from the whole scenario.
pub fn read(scenario: &Cursor, network: &Network) -> LinkTerms {
    let mut terms = LinkTerms::default();
    if let Some(container) = scenario.container() {
        terms.has_directed = container.edges().iter().any(|edge| edge.directed);
        let is_asymmetric = |link: &LinkId| {
            network.max_latency(*link) != network.max_latency(container.reverse(*link))
        };
        terms.has_asymmetric = network.impairment.links.keys().any(is_asymmetric);
    }
    if let Some(section) = scenario.get("resources").filter(Cursor::is_mapping) {
        for (key, _) in section.node.entries() {
            if let Some(entry) = section.get(&key.text).filter(resources::is_of_edges) {
                check_capacities(&entry);
                terms.resources.push(entry.key().into());
            }
        }
    }
    terms.cost = scenario.optional("link_cost", |at| read_cost(at, &terms.resources));
    terms
}

/// Refuses a resource that no edge has, and the first value of it that is not an amount.
fn check_capacities(at: &Cursor) -> Option<()> {
    let name = at.key();
    let at = at.on_key();
    check_attribute(&at, name)?;
    let container = at.container()?;
    for edge in container.edges() {
        if let Some(value) = edge.attributes.get(name)
            && !Quantity::Amount.admits(value)
        {
            let message = format!(
                "{} of the container edge from {} to {} is {}, expected {}",
                quoted(name),
                quoted(container.name(edge.from)),
                quoted(container.name(edge.to)),
                resources::described(value),
                Quantity::Amount.expected()
            );
            return at.fail(message, None);
        }
    }
    Some(())
}

/// Refuses an attribute that no edge has, unless there are no edges.
fn check_attribute(at: &Cursor, name: &str) -> Option<()> {
    let edges = at.container()?.edges();
    if edges.is_empty() || edges.iter().any(|edge| edge.attributes.contains_key(name)) {
        return Some(());
    }
    let known = edges.iter().flat_map(|edge| edge.attributes.keys());
    let known: BTreeSet<&str> = known.map(String::as_str).collect();
    at.unknown(
        "no container edge has the attribute",
        name,
        known.iter().copied(),
    )
}

/// Refuses an attribute whose value on some edge is a number in quotes or with a unit. A formula
/// would take it for missing.
fn refuse_quoted_number(at: &Cursor, name: &str) -> Option<()> {
    let container = at.container()?;
    for edge in container.edges() {
        if let Some(value) = edge.attributes.get(name)
            && looks_like_number(value)
        {
            let message = format!(
                "{} of the container edge from {} to {} is the string {}, which a formula cannot \
                 read",
                quoted(name),
                quoted(container.name(edge.from)),
                quoted(container.name(edge.to)),
                quoted(&value.to_string())
            );
            return at.fail(message, AS_A_NUMBER);
        }
    }
    Some(())
}

fn read_cost(at: &Cursor, resources: &[Arc<str>]) -> Option<Arc<LinkCost>> {
    let formula = match at.node.content {
        Content::Integer(_) | Content::Float(_) => {
            Expression::parse(&at.number()?.to_string()).ok()?
        }
        _ => at.formula()?,
    };
    if formula.uses_base() {
        let hint = "it can read `demand.NAME`, `free.NAME`, `latency` and attributes of the link";
        return at.fail(
            "the formula for the cost of a link cannot read `base`",
            hint,
        );
    }
    match LinkCost::new(formula, resources) {
        Ok(cost) => {
            for name in cost.attributes() {
                check_attribute(at, name);
                refuse_quoted_number(at, name);
            }
            Some(Arc::new(cost))
        }
        Err(UnknownResource(name)) => unknown_resource(at, &name, resources),
    }
}

fn unknown_resource<T>(at: &Cursor, name: &str, resources: &[Arc<str>]) -> Option<T> {
    let mut of_nodes = at.resources.unwrap_or_default().iter();
    if of_nodes.any(|resource| *resource.name == *name) {
        return at.fail(
            format!("{} is a resource of nodes, not of edges", quoted(name)),
            "a resource of edges is declared with `{of: edges}`",
        );
    }
    if resources.is_empty() {
        let hint = format!("declare it: `resources: {{{name}: {{of: edges}}}}`");
        return at.fail(format!("unknown resource {}", quoted(name)), Some(hint));
    }
    let known = resources.iter().map(|name| &**name);
    at.unknown("unknown resource of edges", name, known)
}

/// Reads the demand of a request edge.
pub fn read_demand(at: &Cursor) -> Option<Demand> {
    let resources = &at.links?.resources;
    let mut demand = no_demand(resources.len());
    for entry in at.entries()? {
        let Some(position) = resources.iter().position(|name| **name == *entry.key()) else {
            unknown_resource::<()>(&entry.on_key(), entry.key(), resources);
            continue;
        };
        let resource = Resource {
            name: Arc::clone(&resources[position]),
            in_units: false,
        };
        if let Some(number) = entry.number() {
            demand[position] = resources::in_millionths(&entry, number, &resource).unwrap_or(0);
        }
    }
    Some(demand)
}

/// Gives the container of a finished plan its link offers, if anything needs them. `None` if
/// latencies or costs do not suit the edges of its requests and jobs, or if paths would lead over
/// links that the scenario has not given.
pub fn offer(
    scenario: &Cursor,
    terms: &LinkTerms,
    has_default_links: bool,
    plan: &mut Plan,
) -> Option<()> {
    let kinds = plan.workload().into_iter().flat_map(|it| &it.kinds);
    let requests = kinds
        .map(|kind| &kind.request)
        .chain([&plan.instance.request]);
    let edges = requests.flat_map(|request| &request.edges);
    // Only the demand and the limit differ from edge to edge.
    let edges: Vec<RequestEdge> = edges
        .filter(|edge| edge.needs_path())
        .unique_by(|edge| (&edge.demand, edge.max_latency.is_some()))
        .cloned()
        .collect();
    if !edges.is_empty() && has_default_links {
        return ask_for_links(&scenario.get("container")?, NEEDS_PATHS);
    }
    if edges.is_empty() && terms.resources.is_empty() && terms.cost.is_none() {
        return Some(());
    }

    let reader = if edges.iter().any(|edge| edge.max_latency.is_some()) {
        Some("an edge of the request limits the latency")
    } else if edges.iter().any(RequestEdge::reads_latency) {
        Some("`link_cost` reads the latency")
    } else {
        None
    };
    if let Some(reader) = reader {
        refuse_default_latency(scenario, plan, reader);
    }

    let attributes = terms.cost.iter().flat_map(|cost| cost.attributes());
    let container = &mut Arc::make_mut(&mut plan.instance).container;
    let of_edges = scenario.optional("network", |at| at.optional("latency", latency::of_edges));
    let max_latency = |edge: &Edge, link: LinkId| {
        let differs = plan.network.impairment.links.get(&link);
        let is_overridden = differs.is_some_and(|differs| differs.latency.is_some());
        let own = of_edges.as_ref().filter(|_| !is_overridden);
        own.and_then(|of_edge| of_edge(edge))
            .or_else(|| plan.network.max_latency(link))
            .unwrap_or(Nanos::MAX)
    };
    container.offer_links(
        terms.resources.clone(),
        &attributes.collect_vec(),
        max_latency,
    );

    let is_unbounded = |link: &LinkOffer| link.latency.max(link.reverse_latency) == Nanos::MAX;
    if let Some(reader) = reader
        && container.link_offers().iter().any(is_unbounded)
    {
        return scenario.get("network").unwrap_or(*scenario).fail(
            format!("{reader}, but this latency has no upper bound"),
            "use a bounded one, such as `5ms` or `{uniform: [1ms, 10ms]}`",
        );
    }
    match (scenario.get("link_cost"), &terms.cost) {
        (Some(at), Some(cost)) => check_costs(&at, cost, container, &edges),
        _ => Some(()),
    }
}

/// Refuses to judge paths by the default latency where links seem to have one of their own.
fn refuse_default_latency(scenario: &Cursor, plan: &Plan, reader: &str) -> Option<()> {
    if plan.network.injected {
        return None;
    }
    let container = &plan.instance.container;
    let has_default = |from, to| {
        container.link(from, to).is_some_and(|link| {
            let own = plan.network.impairment.links.get(&link);
            own.is_none_or(|own| own.latency.is_none())
        })
    };
    let edges = container.edges().iter().filter(|edge| {
        has_default(edge.from, edge.to) || !edge.directed && has_default(edge.to, edge.from)
    });
    let (name, value) = edges
        .flat_map(|edge| edge.attributes.iter())
        .find(|(name, _)| {
            let name = name.to_lowercase();
            let is_round_trip = name.split(['_', '-']).any(|word| word == "rtt");
            name.contains("delay") || name.contains("latency") || is_round_trip
        })?;
    let unit = if value.number().is_some() {
        ", unit: ms"
    } else {
        ""
    };
    let message = format!(
        "{reader}, and container edges have the attribute {}, but `network.latency` is left at its default",
        quoted(name)
    );
    let hint = format!(
        "read it with `network: {{latency: {{attribute: {name}{unit}}}}}`, or give all links one latency with `network: {{latency: 1ms}}`"
    );
    let at = scenario.get("network").or(scenario.get("container"))?;
    at.on_key().refuse(message, Some(hint));
    Some(())
}

/// Refuses a formula that is negative or too large on a link that can carry an edge, and warns if it is
/// undefined on one. Jobs also meet links that others have filled, so for them the formula is tried
/// at both ends of the range of `free`.
fn check_costs(
    at: &Cursor,
    cost: &LinkCost,
    container: &Container,
    edges: &[RequestEdge],
) -> Option<()> {
    let describe = |link: &LinkOffer, start: ContainerId| {
        let from = quoted(container.name(start));
        let to = quoted(container.name(link.other_end(start)));
        format!("the link from {from} to {to}")
    };
    if edges.is_empty() {
        let warning = "link_cost: this has no effect, since no request has edges";
        at.context.warn(warning.to_owned());
    }
    let mut undefined = None;
    let links = container.link_offers().iter();
    for (link, start) in links.flat_map(|link| link.starts().map(move |start| (link, start))) {
        let mut nearly_full = link.clone();
        for edge in edges.iter().filter(|edge| link.fits(&edge.demand)) {
            let mut when = "";
            let mut result = edge.cost_on(link, start);
            if let Err(why) = result {
                undefined.get_or_insert((link, start, why));
            } else if at.kind.meets_used_links() && cost.reads_free() {
                nearly_full.free.clone_from(&edge.demand);
                when = " when that is nearly full";
                result = edge.cost_on(&nearly_full, start);
            }
            if result == Err(LinkCostError::Negative) {
                return at.fail(
                    format!("the cost is negative on {}{when}", describe(link, start)),
                    "a cost is at least 0; `max(0, ...)` makes sure of that",
                );
            }
            if result == Err(LinkCostError::OutOfRange) {
                let link = describe(link, start);
                let message = format!("the cost is beyond {} on {link}{when}", Credits::LIMIT);
                at.refuse(message, "divide the formula by a constant");
                return Some(());
            }
        }
    }
    if let Some((link, start, why)) = undefined {
        let link = describe(link, start);
        let warning = format!("link_cost: paths avoid {link} and others like it, since {why}");
        at.context.warn(warning);
    }
    Some(())
}

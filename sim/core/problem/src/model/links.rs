//! What the edges of the container offer to paths.

use std::sync::Arc;

use super::{Container, ContainerId, Edge, EdgeId, LinkId, LinkOffer, Value};
use crate::grouping::group_by_index;
use crate::plan::Nanos;

/// The offers of all links, at full capacity.
#[derive(Debug)]
pub(super) struct LinkOffers {
    /// The names of the resources of links.
    pub resources: Vec<Arc<str>>,
    /// In ascending order of their ids.
    pub offers: Vec<LinkOffer>,
    /// By node, where its links begin in `incident`.
    starts: Vec<u32>,
    /// Positions in `offers`, node by node.
    incident: Vec<u32>,
}

impl LinkOffers {
    /// See [`Container::offer_links`].
    pub fn of(
        container: &Container,
        resources: Vec<Arc<str>>,
        attributes: &[&str],
        latency: impl Fn(&Edge, LinkId) -> Nanos,
    ) -> Self {
        let names: Vec<Arc<str>> = attributes.iter().map(|name| Arc::from(*name)).collect();
        let mut offers = Vec::with_capacity(container.edges().len());
        for (position, edge) in container.edges().iter().enumerate() {
            // The lower end owns an undirected edge.
            let (from, to) = if edge.directed || edge.from < edge.to {
                (edge.from, edge.to)
            } else {
                (edge.to, edge.from)
            };
            // A self-loop has no link.
            let Some(forwards) = container.link(from, to) else {
                continue;
            };
            let backwards = if edge.directed {
                forwards
            } else {
                container.reverse(forwards)
            };
            offers.push(LinkOffer {
                id: EdgeId::at(position),
                from,
                to,
                directed: edge.directed,
                latency: latency(edge, forwards),
                reverse_latency: latency(edge, backwards),
                free: resources
                    .iter()
                    .map(|name| edge.attributes.get(name).map_or(0, Value::amount))
                    .collect(),
                attributes: names
                    .iter()
                    .filter_map(|name| Some((name.clone(), edge.attributes.get(name)?.clone())))
                    .collect(),
            });
        }
        Self::new(container.len(), resources, offers)
    }

    /// `offers` must be in ascending order of their ids.
    pub fn new(nodes: usize, resources: Vec<Arc<str>>, offers: Vec<LinkOffer>) -> Self {
        let ends = offers
            .iter()
            .zip(0..offers.len() as u32)
            .flat_map(|(offer, position)| [(offer.from.0, position), (offer.to.0, position)]);
        let (starts, incident) = group_by_index(nodes, ends);
        Self {
            resources,
            offers,
            starts,
            incident,
        }
    }

    /// The links that have an end at a node.
    pub fn at(&self, node: ContainerId) -> impl Iterator<Item = &LinkOffer> {
        let first = self.starts[node.index()] as usize;
        let end = self.starts[node.index() + 1] as usize;
        self.incident[first..end]
            .iter()
            .map(|position| &self.offers[*position as usize])
    }
}

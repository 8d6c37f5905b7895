//! What the offers of links say, by their numbers.
//!
//! Messages name an offer by its number. This is only compression: an entry is read only by the
//! owner of the link, and by nodes that were sent its number.

use std::ops::Range;

use huddle_model::order::OrderSlice;
use huddle_model::{ContainerId, LinkOffer, Local, NodeNames, Request};
use itertools::Itertools;

/// The offers that can matter to a request.
#[derive(Debug, Default)]
pub struct LinkTable {
    /// By owner, then by id.
    offers: Vec<LinkOffer>,
    /// The wire size of each.
    bytes: usize,
}

impl LinkTable {
    /// Numbers offers. An owner does not offer a link that no edge of the request could take.
    pub fn new(request: &Request, offers: &[LinkOffer]) -> Self {
        let is_useful = |offer: &&LinkOffer| {
            request.edges_with_paths().any(|(_, edge)| {
                let can_enter = |start| {
                    edge.is_within_limit(offer, start) && edge.cost_on(offer, start).is_ok()
                };
                offer.fits(&edge.demand) && offer.starts().any(can_enter)
            })
        };
        let mut offers = offers.iter().filter(is_useful).cloned().collect_vec();
        offers.order_by_key(|offer| (offer.owner(), offer.id));

        // The link and its ends take 4 bytes each; its latency, each resource and each attribute
        // that the cost reads take 8. All of this follows from the request.
        let mut costs = request.edges.iter().filter_map(|it| it.link_cost.as_ref());
        let attributes = costs.next().map_or(0, |cost| cost.attributes().count());
        let resources = offers.first().map_or(0, |offer| offer.free.len());
        // Where directions differ, offers tell a second latency.
        let latencies = if offers.iter().all(LinkOffer::is_symmetric) {
            1
        } else {
            2
        };
        Self {
            offers,
            bytes: 12 + 8 * (latencies + resources + attributes),
        }
    }

    /// The number of offers.
    pub fn len(&self) -> usize {
        self.offers.len()
    }

    /// The offer with a number.
    pub fn offer(&self, number: usize) -> &LinkOffer {
        &self.offers[number]
    }

    /// The numbers of the links that a node owns.
    pub fn owned_by(&self, node: ContainerId) -> Range<usize> {
        let start = self.offers.partition_point(|offer| offer.owner() < node);
        start..self.offers.partition_point(|offer| offer.owner() <= node)
    }

    /// The same without the links to neighbours that the node has lost.
    pub fn offered_by(&self, local: &Local) -> impl Iterator<Item = usize> {
        self.owned_by(local.id).filter(|number| {
            let id = self.offers[*number].id;
            local.offers.binary_search_by_key(&id, |it| it.id).is_ok()
        })
    }

    /// The wire size of so many offers.
    pub fn wire_bytes(&self, offers: usize) -> usize {
        offers * self.bytes
    }
}

/// The end of the summary of a message, such as `; links: A–B, B→C`; empty without offers.
pub fn summarise<'a>(offers: impl Iterator<Item = &'a LinkOffer>, names: &NodeNames) -> String {
    let name = |offer: &LinkOffer| {
        let line = if offer.directed { '→' } else { '–' };
        format!("{}{line}{}", names.of(offer.from), names.of(offer.to))
    };
    let links = offers.map(name).join(", ");
    if links.is_empty() {
        links
    } else {
        format!("; links: {links}")
    }
}

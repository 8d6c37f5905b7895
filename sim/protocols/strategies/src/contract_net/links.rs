//! A link is a resource of one of its ends, its *owner*, and a path is a set of reservations.
//!
//! ```text
//! A ══ B ══ C     a job with tasks on A and C, and an edge between them
//!
//! A reserves   its task, and the link A–B
//! B reserves   the link B–C
//! C reserves   its task
//! ```
//!
//! For a job with paths, each node adds a bid that says what its links have free. That is all that
//! the holder knows of links. It then treats the owners as it treats the nodes of tasks: they
//! reserve, lease and release in the same messages.
//!
//! An owner takes a link for failed when the neighbour at its far end is lost. It no longer offers
//! the link, and tells the holders of the jobs on it, which place them again.

use std::sync::Arc;

use huddle_model::{ContainerId, Demand, EdgeId, LinkOffer, Local, Paths};

use super::heartbeat::Neighbour;
use super::{Bid, JobEvent, JobId, Node, Route, Step};
use crate::LinkLoads;
use crate::wire::{AMOUNT, ID, value_bytes};

/// The links that a node owns, by id, with what they have free. Bids share the list.
#[derive(Clone, Hash)]
pub struct OwnLinks(Arc<Vec<LinkOffer>>);

impl OwnLinks {
    pub fn new(local: &Local) -> Self {
        Self(Arc::new(local.owned_links().cloned().collect()))
    }

    fn position(&self, link: EdgeId) -> Option<usize> {
        self.0.binary_search_by_key(&link, |offer| offer.id).ok()
    }

    fn get(&self, link: EdgeId) -> Option<&LinkOffer> {
        Some(&self.0[self.position(link)?])
    }

    fn get_mut(&mut self, link: EdgeId) -> &mut LinkOffer {
        let position = self.position(link).expect("only own links are reserved");
        &mut Arc::make_mut(&mut self.0)[position]
    }

    /// Whether one of these links ends at a neighbour.
    pub fn leads_to(&self, loads: &LinkLoads, neighbour: ContainerId) -> bool {
        let mut offers = loads.iter().filter_map(|(link, _)| self.get(*link));
        offers.any(|offer| offer.to == neighbour)
    }
}

impl Node {
    /// Whether a link of its own works, as far as this node knows.
    fn works(&self, offer: &LinkOffer) -> bool {
        let links = &self.own.links;
        let position = links.partition_point(|link| link.neighbour < offer.to);
        let is_lost = self
            .neighbours
            .get(position)
            .is_some_and(Neighbour::is_lost);
        !is_lost && !self.auctions.is_gone(position)
    }

    /// The bid that offers its working links, if it has any.
    pub(super) fn bid_with_links(&self) -> Option<Bid> {
        let mut offers = Arc::clone(&self.links.0);
        if !offers.iter().all(|offer| self.works(offer)) {
            Arc::make_mut(&mut offers).retain(|offer| self.works(offer));
        }
        (!offers.is_empty()).then(|| Bid {
            item: Bid::LINKS,
            node: self.id,
            incarnation: self.incarnation,
            credits: None,
            quote: None,
            route: Route::new(),
            free_capacity: None,
            labels: None,
            links: Some(offers),
            merged: super::ForMetrics(None),
        })
    }

    /// Whether all of these links work, and have so much free.
    pub(super) fn can_carry(&self, loads: &LinkLoads) -> bool {
        loads.iter().all(|(link, load)| {
            let offer = self.links.get(*link);
            offer.is_some_and(|offer| offer.fits(load) && self.works(offer))
        })
    }
}

impl Step<'_> {
    /// Reserves capacity on links that [have it](Node::can_carry).
    pub(super) fn take_links(&mut self, job: JobId, loads: &LinkLoads) {
        if loads.is_empty() {
            return;
        }
        for (link, load) in loads {
            self.node.links.get_mut(*link).take(load);
        }
        self.effects
            .report(job, JobEvent::LinksReserved(loads.clone()));
    }

    /// Frees what a job held on links.
    pub(super) fn release_links(&mut self, job: JobId, loads: &LinkLoads) {
        if loads.is_empty() {
            return;
        }
        for (link, load) in loads {
            self.node.links.get_mut(*link).release(load);
        }
        self.effects.report(job, JobEvent::LinksReleased);
    }
}

/// The size of an offer on the wire: its id, its far end, its direction, its latency (two if they
/// differ by direction), what it has free, and its attributes.
pub(super) fn offer_bytes(offer: &LinkOffer) -> usize {
    let attributes = offer.attributes.iter();
    let attributes: usize = attributes.map(|(_, value)| 2 + value_bytes(value)).sum();
    let latencies = if offer.is_symmetric() { 1 } else { 2 };
    2 * ID + 1 + 8 * latencies + offer.free.len() * AMOUNT + attributes
}

pub(super) fn load_bytes(loads: &[(EdgeId, Demand)]) -> usize {
    loads.iter().map(|(_, load)| ID + load.len() * AMOUNT).sum()
}

pub(super) fn path_bytes(paths: &Paths) -> usize {
    let ids = paths.values().map(|it| it.nodes.len() + it.links.len());
    ids.map(|ids| 2 + ids * ID).sum()
}

//! The links as `central` sees them: what each has free, and whether it works.
//!
//! It knows of a failure at once. A job whose path leads over a link or through a node that has
//! failed is placed again, like one that has lost the node of a task.

use std::collections::{BTreeSet, VecDeque};

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Container, EdgeId, LinkOffer, Paths, RequestEdge, link_loads};
use huddle_problem::plan::Nanos;

use super::Central;
use huddle_problem::faults::FaultTimeline;

#[derive(Clone)]
pub(super) struct Links {
    /// What each link has free, by id.
    offers: Vec<LinkOffer>,
    /// Whether each of them is down.
    is_down: Vec<bool>,
    /// When the link at a position will fail (`true`) or work again, in time order.
    changes: VecDeque<(Nanos, usize, bool)>,
    /// The running jobs that have paths.
    tenants: BTreeSet<usize>,
}

impl Links {
    pub fn new(container: &Container, timeline: Option<&FaultTimeline>) -> Self {
        let offers = container.link_offers().to_vec();
        let mut changes = Vec::new();
        for (position, offer) in offers.iter().enumerate() {
            let Some((timeline, link)) = timeline.zip(container.link(offer.from, offer.to)) else {
                continue;
            };
            for &(fails, returns) in timeline.cuts(container, link) {
                changes.push((fails, position, true));
                if returns < Nanos::MAX {
                    changes.push((returns, position, false));
                }
            }
        }
        changes.order_by_key(|(at, ..)| *at);
        Self {
            is_down: vec![false; offers.len()],
            offers,
            changes: changes.into(),
            tenants: BTreeSet::new(),
        }
    }

    fn position(&self, link: EdgeId) -> usize {
        self.offers.partition_point(|offer| offer.id < link)
    }

    /// When a link fails or works again next.
    pub fn next_change(&self) -> Option<Nanos> {
        self.changes.front().map(|(at, ..)| *at)
    }

    /// The links that work, between nodes that are up, with what they have free.
    pub fn working(&self, is_up: &[bool]) -> Vec<LinkOffer> {
        usable(&self.offers, &self.is_down, is_up)
    }

    /// The links between these nodes that work or will work again, as if nothing ran.
    pub fn idle(&self, container: &Container, is_up: &[bool]) -> Vec<LinkOffer> {
        let mut is_gone = self.is_down.clone();
        for (_, position, fails) in &self.changes {
            is_gone[*position] &= fails;
        }
        usable(container.link_offers(), &is_gone, is_up)
    }

    pub fn take(&mut self, job: usize, edges: &[RequestEdge], paths: &Paths) {
        for (link, load) in link_loads(edges, paths) {
            let position = self.position(link);
            self.offers[position].take(&load);
            self.tenants.insert(job);
        }
    }

    pub fn release(&mut self, job: usize, edges: &[RequestEdge], paths: &Paths) {
        for (link, load) in link_loads(edges, paths) {
            let position = self.position(link);
            self.offers[position].release(&load);
            self.tenants.remove(&job);
        }
    }
}

fn usable(offers: &[LinkOffer], is_down: &[bool], is_up: &[bool]) -> Vec<LinkOffer> {
    let mut usable = Vec::with_capacity(offers.len());
    for (offer, is_down) in offers.iter().zip(is_down) {
        if !is_down && is_up[offer.from.index()] && is_up[offer.to.index()] {
            usable.push(offer.clone());
        }
    }
    usable
}

impl Central {
    /// Lets the links fail and return that do so now. Interrupts the jobs that have lost a path,
    /// and returns them.
    pub(super) fn change_links(&mut self, now: Nanos) -> Vec<usize> {
        let links = &mut self.links;
        while let Some((_, position, fails)) = links.changes.pop_front_if(|(at, ..)| *at == now) {
            links.is_down[position] = fails;
        }
        let is_broken = |job: &usize| {
            self.job_tracker.jobs[*job].paths.values().any(|path| {
                let mut positions = path.links.iter().map(|link| links.position(*link));
                positions.any(|position| links.is_down[position])
                    || path.nodes.iter().any(|node| !self.is_up[node.index()])
            })
        };
        let broken: Vec<usize> = links.tenants.iter().copied().filter(is_broken).collect();
        for job in &broken {
            self.release_capacity(*job);
            self.job_tracker.interrupt(*job);
        }
        broken
    }
}

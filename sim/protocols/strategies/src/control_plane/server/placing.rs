//! How the leader chooses a node for a job, and keeps count of what nodes have free.

use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_model::job::affinity::{Tally, TieBreak};
use huddle_model::job::{BidCache, NoDeal, Offer, Offers, ReceivedBids, Scorer};
use huddle_model::{ContainerId, Credits};
use itertools::Itertools;

use super::{Binding, Server, View};
use crate::control_plane::{ControlPlane, refill};
use crate::job::{JobId, JobSpec};

/// What the leader would otherwise work out from all views for each job. It makes runs on 3,000
/// nodes several times as fast.
#[derive(Clone)]
pub(super) struct Cache {
    /// For the nodes as they have described themselves.
    scorer: Arc<Scorer>,
    bids: BidCache,
    tallies: Vec<Tally>,
    /// Kinds that depend on no other jobs, and have found no node. They need no search until some
    /// node that changes has capacity for them.
    without_capacity: BTreeSet<usize>,
}

impl Cache {
    fn new(net: &ControlPlane, server: &Server) -> Self {
        let settings = &net.settings;
        let nodes = server
            .views
            .iter()
            .map(|view| view.attributes.clone())
            .collect_vec();
        let scorer = Scorer::new(&settings.scoring, &settings.kinds, &nodes);
        let free_capacities = server.views.iter().map(|view| &view.free_capacity);
        let mut cache = Self {
            bids: BidCache::new(&scorer, settings.kinds.len(), free_capacities),
            tallies: scorer.affinities().tallies(),
            without_capacity: BTreeSet::new(),
            scorer: Arc::new(scorer),
        };
        for (node, view) in server.views.iter().enumerate() {
            for job in view.jobs.keys() {
                let kind = server.records[job].job.kind_id as usize;
                cache.count(kind, ContainerId::at(node), true);
            }
        }
        cache
    }

    /// Counts a job that starts on a node, or leaves it.
    fn count(&mut self, kind: usize, node: ContainerId, starts: bool) {
        self.scorer
            .affinities()
            .count(&mut self.tallies, kind, node, starts);
    }
}

impl View {
    /// A node of which a new leader has not heard may be down, or may never have joined.
    fn takes_jobs(&self) -> bool {
        self.is_ready() && self.reported > 0
    }
}

/// The bids on a job that follow from what nodes have reported. None of them preempts.
struct Reported<'r> {
    cache: &'r mut Cache,
    views: &'r [View],
    job: &'r JobSpec,
}

impl ReceivedBids for Reported<'_> {
    fn with_free_capacity(&mut self) -> Offers {
        let kind = self.job.kind_id as usize;
        let is_there = |node: ContainerId| self.views[node.index()].takes_jobs();
        let cache = &mut *self.cache;
        let wanted = (self.job.reference(), kind);
        cache
            .bids
            .offers(&cache.scorer, wanted, &cache.tallies[kind], is_there)
    }

    fn value(&self, offer: &Offer) -> Credits {
        let wanted = (self.job.reference(), self.job.kind_id as usize);
        let capacity = &self.views[offer.node.index()].free_capacity;
        self.cache.scorer.value(wanted, offer.node, capacity)
    }
}

impl Server {
    /// Finds the best node for a job, and takes what it needs. The caller must order the job to
    /// start there.
    pub(super) fn find(&mut self, net: &ControlPlane, job: &JobSpec) -> Result<Binding, NoDeal> {
        let kind = job.kind_id as usize;
        if self.cache.is_none() {
            self.cache = Some(Cache::new(net, self));
        }
        let cache = self.cache.as_mut().expect("it was just made");
        if cache.without_capacity.contains(&kind) {
            return Err(NoDeal::NoPlacement);
        }
        let is_there = |node: ContainerId| self.views[node.index()].takes_jobs();
        let wanted = (job.reference(), kind);
        let found = if net.settings.scoring.is_market() {
            let auctioneer = net.settings.scoring.auctioneer(job.reference());
            let deal = auctioneer.award(&mut Reported {
                cache,
                views: &self.views,
                job,
            });
            deal.map(|deal| (deal.shares[0].node, Some(deal)))
        } else {
            let tally = &cache.tallies[kind];
            let all = self.views.len();
            let ties = TieBreak::default();
            let best = cache
                .bids
                .best(&cache.scorer, wanted, tally, is_there, all, ties);
            best.map(|node| (node, None)).ok_or(NoDeal::NoPlacement)
        };
        if found == Err(NoDeal::NoPlacement) && cache.scorer.affinities().is_plain(kind) {
            cache.without_capacity.insert(kind);
        }
        let (node, deal) = found?;
        cache.count(kind, node, true);
        let view = &mut self.views[node.index()];
        let place = Binding {
            node,
            held: cache.scorer.take(kind, 0, node, &mut view.free_capacity),
            attributes: view.attributes.clone(),
            deal,
        };
        self.update_cache(net, node);
        Ok(place)
    }

    /// The kinds that may find a node once a job of this kind has [found](Self::find) one.
    pub(super) fn watchers(&self, kind: usize) -> impl Iterator<Item = usize> {
        self.cache
            .iter()
            .flat_map(move |cache| cache.scorer.affinities().watchers(kind))
    }

    /// A node should no longer run a job.
    pub(super) fn remove(&mut self, net: &ControlPlane, node: ContainerId, job: JobId) {
        if self.views[node.index()].jobs.remove(&job).is_some()
            && let Some(cache) = &mut self.cache
        {
            cache.count(self.records[&job].job.kind_id as usize, node, false);
        }
        self.update_free_capacity(net, node);
    }

    /// Counts anew what a node has free. A job that does not fit any more takes nothing; the node
    /// will say that it has stopped.
    pub(super) fn update_free_capacity(&mut self, net: &ControlPlane, node: ContainerId) {
        let view = &mut self.views[node.index()];
        view.free_capacity = net.capacity(&view.attributes);
        let jobs = view.jobs.keys().filter_map(|job| {
            let record = &self.records[job];
            Some((&*record.job, &record.place.as_ref()?.held))
        });
        refill(&mut view.free_capacity, jobs);
        self.queue.priced_out.note_release();
        self.update_cache(net, node);
    }

    /// Call this when a node has become ready, or its capacity has changed.
    pub(super) fn update_cache(&mut self, net: &ControlPlane, node: ContainerId) {
        let free_capacity = &self.views[node.index()].free_capacity;
        if let Some(cache) = &mut self.cache {
            cache.bids.changed(node, free_capacity);
            cache
                .without_capacity
                .retain(|kind| !free_capacity.fits(&net.settings.kinds[*kind].demands[0]));
        }
    }
}

//! How the leader chooses a node for a job, and keeps count of what nodes have free.

use std::collections::BTreeSet;

use huddle_problem::model::ContainerId;
use huddle_problem::workload::affinity::{Tally, TieBreak};
use huddle_problem::workload::{BidCache, HeldUnits};

use super::{Server, View};
use crate::control_plane::ControlPlane;

/// What the leader would otherwise work out from all views for each job. It makes runs on 3,000
/// nodes several times as fast.
#[derive(Clone)]
pub(super) struct Cache {
    /// The latest problem that any node has reported.
    problem: u32,
    bids: BidCache,
    tallies: Vec<Tally>,
    /// Kinds that depend on no other jobs, and have found no node. They need no search until some
    /// node that changes has capacity for them.
    without_capacity: BTreeSet<usize>,
}

impl Cache {
    fn new(net: &ControlPlane, views: &[View]) -> Self {
        let problem = views.iter().map(|view| view.problem).max().unwrap_or(0);
        let scorer = &net.problems[problem as usize].1;
        let bids = BidCache::new(
            scorer,
            net.workload.kinds.len(),
            views.iter().map(|view| &view.free_capacity),
        );
        let mut cache = Self {
            problem,
            bids,
            tallies: scorer.affinities().tallies(),
            without_capacity: BTreeSet::new(),
        };
        for (node, view) in views.iter().enumerate() {
            for job in view.jobs.keys() {
                cache.count(net, *job, ContainerId::at(node), true);
            }
        }
        cache
    }

    /// Counts a job that starts on a node, or leaves it.
    fn count(&mut self, net: &ControlPlane, job: u32, node: ContainerId, starts: bool) {
        let affinities = net.problems[self.problem as usize].1.affinities();
        affinities.count(&mut self.tallies, net.job(job).kind as usize, node, starts);
    }
}

impl Server {
    /// Finds the best node for a job, and takes what it needs. The caller must order the job to
    /// start there.
    pub(super) fn find(
        &mut self,
        net: &ControlPlane,
        job: u32,
    ) -> Option<(ContainerId, HeldUnits)> {
        let kind = net.job(job).kind as usize;
        let views = &*self.views;
        let cache = self.cache.get_or_insert_with(|| Cache::new(net, views));
        if cache.without_capacity.contains(&kind) {
            return None;
        }
        let scorer = &net.problems[cache.problem as usize].1;
        let tally = &cache.tallies[kind];
        let mut best = |must_have_reported: bool| {
            let is_there = |node: ContainerId| {
                let view = &views[node.index()];
                view.is_ready() && (view.reported > 0 || !must_have_reported)
            };
            cache.bids.best(
                scorer,
                (job as usize, kind),
                tally,
                is_there,
                views.len(),
                TieBreak::default(),
            )
        };
        // A node of which a new leader has not heard may be down, or may never have joined.
        let Some(node) = best(true).or_else(|| best(false)) else {
            cache
                .without_capacity
                .extend(scorer.affinities().is_plain(kind).then_some(kind));
            return None;
        };
        cache.count(net, job, node, true);
        let held = scorer.take(kind, 0, node, &mut self.views[node.index()].free_capacity);
        self.update_cache(net, node);
        Some((node, held))
    }

    /// A node should no longer run a job.
    pub(super) fn remove(&mut self, net: &ControlPlane, node: ContainerId, job: u32) {
        if self.views[node.index()].jobs.remove(&job).is_some()
            && let Some(cache) = &mut self.cache
        {
            cache.count(net, job, node, false);
        }
        self.update_free_capacity(net, node);
    }

    /// Counts anew what a node has free. A job that does not fit any more takes nothing; the node
    /// will say that it has stopped.
    pub(super) fn update_free_capacity(&mut self, net: &ControlPlane, node: ContainerId) {
        let view = &mut self.views[node.index()];
        view.free_capacity = net.workload.capacity(net.container(view.problem), node);
        let jobs = view
            .jobs
            .keys()
            .filter_map(|job| Some((*job, &self.records[job].place.as_ref()?.1)));
        net.refill(&mut view.free_capacity, jobs);
        self.update_cache(net, node);
    }

    /// Call this when a node has become ready, or its capacity has changed.
    pub(super) fn update_cache(&mut self, net: &ControlPlane, node: ContainerId) {
        let View {
            problem,
            free_capacity,
            ..
        } = &self.views[node.index()];
        self.cache.take_if(|cache| cache.problem < *problem);
        if let Some(cache) = &mut self.cache {
            cache.bids.changed(node, free_capacity);
            cache
                .without_capacity
                .retain(|kind| !free_capacity.fits(&net.workload.kinds[*kind].demands[0]));
        }
    }
}

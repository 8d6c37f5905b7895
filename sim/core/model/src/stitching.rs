//! A stitching: which container node holds each request node, which path each edge takes and, with
//! routes, in which order request nodes are visited.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::order::OrderSlice;
use crate::{ContainerId, Objective, Path, Paths, Request, RequestId};

/// The container node of each request node; `None` if it is unstitched.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Stitching {
    holders: Vec<Option<ContainerId>>,
    /// See [`Stitching::order`].
    order: Vec<RequestId>,
    paths: Paths,
}

impl Stitching {
    /// A stitching in which all request nodes are unstitched.
    pub fn empty(requests: usize) -> Self {
        Self::from(vec![None; requests])
    }

    /// The stitching of so many request nodes in which container nodes have these routes. A request
    /// node that is on several of them goes to the last.
    pub fn from_routes(
        requests: usize,
        routes: impl IntoIterator<Item = (ContainerId, Vec<RequestId>)>,
    ) -> Self {
        let mut stitching = Self::empty(requests);
        let mut order = Vec::new();
        for (node, route) in routes {
            for request in route {
                stitching.set(request, Some(node));
                order.push(request);
            }
        }
        // Only the last mention of a request node counts.
        let mut order: Vec<RequestId> = order.into_iter().rev().unique().collect();
        order.reverse();
        stitching.set_order(order);
        stitching
    }

    /// With routes, the stitched request nodes: first the route of the lowest container node, then
    /// that of the next. Empty without routes.
    pub fn order(&self) -> &[RequestId] {
        &self.order
    }

    /// Sets the order in which each container node visits its request nodes. The list must name
    /// each request node at most once; the routes in it may be interleaved.
    pub fn set_order(&mut self, mut order: Vec<RequestId>) {
        order.retain(|request| self.get(*request).is_some());
        // Equal routes must give equal stitchings.
        order.order_by_key(|request| self.get(*request));
        self.order = order;
    }

    /// The request nodes of a container node in the order of its route. Those that have no place in
    /// [`order`](Self::order) come last, in the order of the request.
    pub fn route(&self, node: ContainerId) -> Vec<RequestId> {
        let ordered = self.order.iter().copied();
        let all = ordered.chain((0..self.holders.len()).map(RequestId::at));
        all.filter(|request| self.get(*request) == Some(node))
            .unique()
            .collect()
    }

    /// The [route](Self::route) of each container node that holds anything.
    pub fn routes(&self) -> BTreeMap<ContainerId, Vec<RequestId>> {
        let mut holders = self.holders.clone();
        let mut routes: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let ordered = self.order.iter().copied();
        for request in ordered.chain((0..holders.len()).map(RequestId::at)) {
            if let Some(node) = holders[request.index()].take() {
                routes.entry(node).or_default().push(request);
            }
        }
        routes
    }

    /// The paths of the edges.
    pub fn paths(&self) -> &Paths {
        &self.paths
    }

    /// The path of the edge at a position of [`Request::edges`](crate::Request::edges).
    pub fn path(&self, edge: usize) -> Option<&Path> {
        self.paths.get(&edge)
    }

    /// Replaces all paths. A stitching does not know the ends of edges, so [`set`](Self::set)
    /// leaves them alone.
    pub fn set_paths(&mut self, paths: Paths) {
        self.paths = paths;
    }

    /// Adds unstitched request nodes at the end, or removes the last ones.
    pub fn resize(&mut self, requests: usize) {
        self.holders.resize(requests, None);
        self.order.retain(|request| request.index() < requests);
    }

    /// The container node of a request node.
    pub fn get(&self, request: RequestId) -> Option<ContainerId> {
        self.holders[request.index()]
    }

    /// Stitches a request node, or unstitches it.
    pub fn set(&mut self, request: RequestId, node: Option<ContainerId>) {
        if std::mem::replace(&mut self.holders[request.index()], node) != node {
            self.order.retain(|other| *other != request);
        }
    }

    /// Unstitches some nodes of a request, and removes the paths of their edges.
    pub fn remove(&mut self, nodes: &[RequestId], request: &Request) {
        for node in nodes {
            self.set(*node, None);
        }
        self.paths.retain(|position, _| {
            let edge = &request.edges[*position];
            self.holders[edge.from.index()].is_some() && self.holders[edge.to.index()].is_some()
        });
    }

    /// Number of stitched request nodes.
    pub fn stitched(&self) -> usize {
        self.holders.iter().flatten().count()
    }

    /// Whether every request node is stitched, optional ones too.
    /// [`Request::is_complete`](crate::Request::is_complete) does without those.
    pub fn is_complete(&self) -> bool {
        self.holders.iter().all(Option::is_some)
    }

    /// One entry per request node.
    pub fn entries(&self) -> &[Option<ContainerId>] {
        &self.holders
    }

    /// Each stitched request node with its container node.
    pub fn stitches(&self) -> impl Iterator<Item = (RequestId, ContainerId)> + '_ {
        self.holders
            .iter()
            .enumerate()
            .filter_map(|(position, node)| Some((RequestId::at(position), (*node)?)))
    }

    /// A key by which the best stitching is the *smallest*: the greatest objective, then the fewest
    /// stitches, so that optional request nodes that add nothing stay out, then the lowest container
    /// positions in the order of request nodes, where unstitched counts as highest.
    pub fn rank(&self, objective: Objective) -> (Reverse<Objective>, usize, Vec<u32>) {
        let positions = self
            .holders
            .iter()
            .map(|node| node.map_or(u32::MAX, |node| node.0))
            .collect();
        (Reverse(objective), self.stitched(), positions)
    }
}

impl From<Vec<Option<ContainerId>>> for Stitching {
    fn from(entries: Vec<Option<ContainerId>>) -> Self {
        Self {
            holders: entries,
            order: Vec::new(),
            paths: Paths::new(),
        }
    }
}

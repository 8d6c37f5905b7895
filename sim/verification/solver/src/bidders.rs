//! The bids of one connected component, from which heuristic solvers build stitchings.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_problem::model::{
    CompositionCondition, ContainerId, Credits, Enforce, Instance, Necessity, Objective, Paths,
    RequestId, Stitching,
};
use huddle_problem::random::{Purpose, stream};
use itertools::Itertools;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::limits::{Limits, Meter};
use super::router::{Router, Routing};
use super::solved::{Solved, SolvedComponent};

/// Solves each connected component by a heuristic, which gets the bids of the component and random
/// numbers of its own.
pub fn solve_components(
    instance: &Instance,
    seed: u64,
    limits: Limits,
    heuristic: impl Fn(&Bidders<'_>, &mut ChaCha8Rng, &mut Meter) -> Stitching,
) -> Solved {
    let router = Router::of(instance);
    Solved::by_component(
        &instance.container,
        Meter::new(limits),
        |number, nodes, meter| {
            let mut source = stream(seed, Purpose::Solving, number);
            let bidders = Bidders::new(instance, nodes, router.as_ref());
            let mut stitching = heuristic(&bidders, &mut source, meter);
            bidders.drop_unprofitable(&mut stitching);
            bidders.add_paths(&mut stitching);
            SolvedComponent::judged(instance, stitching)
        },
    )
}

/// Those of some container nodes that bid on a request node, in the same order, each with the
/// surplus of its bid.
pub fn bids_on(
    instance: &Instance,
    nodes: &[ContainerId],
    request: RequestId,
) -> Vec<(ContainerId, Credits)> {
    nodes
        .iter()
        .filter_map(|node| Some((*node, instance.surplus(*node, request).ok()?)))
        .collect()
}

/// The bids of one component.
pub struct Bidders<'a> {
    instance: &'a Instance,
    /// Whether some container node has no capacity for the whole request.
    limited: bool,
    /// For each request node, the container nodes that bid on it: most credits first, then the
    /// lowest position.
    pub bids: Vec<Vec<(ContainerId, Credits)>>,
    compositions: Vec<&'a CompositionCondition>,
    /// The sets of several request nodes whose bids must meet the sum of their reserves.
    reserve_groups: Vec<Vec<RequestId>>,
    /// `None` if no edge needs a path.
    router: Option<&'a Router>,
}

/// The quality of a stitching; the smallest score is best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Score {
    /// Number of broken compositions, overfull container nodes, groups below their reserves and
    /// edges without a path.
    pub broken: usize,
    /// Its value.
    pub objective: Reverse<Objective>,
    /// Number of stitches. An optional request node that adds nothing is better left out.
    pub stitched: usize,
}

impl<'a> Bidders<'a> {
    /// The bids of these container nodes. The router is that of the instance.
    pub fn new(instance: &'a Instance, nodes: &[ContainerId], router: Option<&'a Router>) -> Self {
        let mut bids = instance
            .request
            .ids()
            .map(|request| bids_on(instance, nodes, request))
            .collect_vec();
        for bids in &mut bids {
            bids.sort_unstable_by_key(|(node, credits)| (Reverse(*credits), *node));
        }
        let compositions = instance
            .composition_conditions()
            .map(|(_, condition)| condition)
            .collect();
        let mut reserve_groups = instance.reserve_groups();
        reserve_groups.retain(|group| group.len() > 1);
        Self {
            instance,
            limited: instance.has_capacity_limits(),
            bids,
            compositions,
            reserve_groups,
            router,
        }
    }

    /// Gives a stitching the paths that its score counts.
    pub fn add_paths(&self, stitching: &mut Stitching) {
        let (routing, _) = self.route(stitching);
        stitching.set_paths(routing.paths);
    }

    /// Routes the edges of a stitching one by one. Also returns the ends of those without a path.
    fn route(&self, stitching: &Stitching) -> (Routing, Vec<Vec<RequestId>>) {
        let Some(router) = self.router else {
            return Default::default();
        };
        let connections = router.connections(stitching);
        let routing = router.one_by_one(&connections, &Paths::new());
        let mut blocked = Vec::new();
        for connection in connections {
            if !routing.paths.contains_key(&connection.edge) {
                let edge = &self.instance.request.edges[connection.edge];
                blocked.push(vec![edge.from, edge.to]);
            }
        }
        (routing, blocked)
    }

    /// How much it matters that a request node is stitched.
    pub fn necessity(&self, request: RequestId) -> Necessity {
        self.instance.request.nodes[request.index()].necessity
    }

    /// Whether a request node is worth stitching only for a bid with a surplus.
    pub fn needs_gain(&self, request: RequestId) -> bool {
        let mut groups = self.reserve_groups.iter();
        self.necessity(request) == Necessity::Optional && !groups.any(|it| it.contains(&request))
    }

    /// The surplus of a node's bid on a request node, if it has one.
    fn surplus(&self, request: RequestId, node: ContainerId) -> Option<Credits> {
        let bid = self.bids[request.index()].iter().find(|bid| bid.0 == node);
        bid.map(|(_, surplus)| *surplus)
    }

    /// The groups whose bids in a stitching miss the sum of their reserves.
    fn below_reserve(&self, stitching: &Stitching) -> Vec<Vec<RequestId>> {
        let surplus = |request: &RequestId| self.surplus(*request, stitching.get(*request)?);
        let groups = self.reserve_groups.iter();
        groups
            .filter(|group| group.iter().filter_map(surplus).sum::<Credits>() < Credits::ZERO)
            .cloned()
            .collect()
    }

    /// The number of request nodes that a complete stitching must have.
    pub fn non_optional(&self) -> usize {
        self.instance.request.non_optional().count()
    }

    /// Unstitches the groups that miss their reserves. Then the same for optional request nodes, one
    /// at a time, as long as that improves the score.
    fn drop_unprofitable(&self, stitching: &mut Stitching) {
        for group in self.below_reserve(stitching) {
            stitching.remove(&group, &self.instance.request);
        }
        loop {
            let before = stitching.stitched();
            for (request, node) in stitching.stitches().collect_vec() {
                if self.necessity(request) == Necessity::Optional {
                    let with = self.score(stitching);
                    stitching.set(request, None);
                    if self.score(stitching) > with {
                        stitching.set(request, Some(node));
                    }
                }
            }
            if stitching.stitched() == before {
                return;
            }
        }
    }

    /// A random bidder of a request node; `None` if there is none.
    pub fn sample(&self, request: RequestId, source: &mut ChaCha8Rng) -> Option<ContainerId> {
        let bids = &self.bids[request.index()];
        (!bids.is_empty()).then(|| bids[below(bids.len(), source)].0)
    }

    /// A random bidder of a request node, or `None`, which is as likely as each bidder.
    pub fn sample_or_leave_out(
        &self,
        request: RequestId,
        source: &mut ChaCha8Rng,
    ) -> Option<ContainerId> {
        let bids = &self.bids[request.index()];
        bids.get(below(bids.len() + 1, source))
            .map(|(bidder, _)| *bidder)
    }

    /// Stitches every request node to a random bidder, whatever that breaks.
    pub fn sample_all(&self, source: &mut ChaCha8Rng) -> Stitching {
        self.instance
            .request
            .ids()
            .map(|request| self.sample(request, source))
            .collect_vec()
            .into()
    }

    /// For a request node that a stitching leaves out: whether a container node can take it without
    /// a conflict with any other request node.
    pub fn allows(
        &self,
        stitching: &Stitching,
        request: RequestId,
    ) -> impl Fn(&ContainerId) -> bool {
        let listing = self
            .compositions
            .iter()
            .filter(|it| it.enforce == Enforce::Hard && it.nodes.contains(&request));
        let listing = listing.collect_vec();
        move |node| {
            let agrees = |condition: &CompositionCondition| {
                let held = condition
                    .nodes
                    .iter()
                    .filter_map(|other| stitching.get(*other))
                    .chain([*node]);
                condition
                    .composition
                    .breaches(&held.collect_vec(), &self.instance.container)
                    == 0
            };
            let beside = stitching
                .stitches()
                .filter(|(_, holder)| holder == node)
                .map(|(other, _)| other);
            let has_paths = || {
                let mut larger = stitching.clone();
                larger.set(request, Some(*node));
                let (_, blocked) = self.route(&larger);
                blocked.is_empty()
            };
            (!self.limited || self.instance.holds(*node, beside.chain([request])))
                && listing.iter().all(|it| agrees(it))
                && (self.router.is_none() || has_paths())
        }
    }

    /// The request nodes of each broken composition, then those of each overfull container node
    /// and of each group below its reserves, then the ends of each edge without a path.
    pub fn broken(&self, stitching: &Stitching) -> Vec<Vec<RequestId>> {
        let (_, blocked) = self.route(stitching);
        [self.misplaced(stitching), blocked].concat()
    }

    /// The same without edges.
    fn misplaced(&self, stitching: &Stitching) -> Vec<Vec<RequestId>> {
        let mut held: BTreeMap<ContainerId, Vec<RequestId>> = BTreeMap::new();
        for (request, node) in stitching.stitches().take_while(|_| self.limited) {
            held.entry(node).or_default().push(request);
        }
        held.retain(|node, requests| !self.instance.holds(*node, requests.iter().copied()));
        let broken = self
            .compositions
            .iter()
            .filter(|it| it.broken_by(stitching, &self.instance.container).is_some());
        let orphans = self.instance.orphans(stitching);
        let orphans = orphans.map(|_| self.instance.request.requested().collect());
        broken
            .map(|condition| condition.nodes.clone())
            .chain(orphans)
            .chain(held.into_values())
            .chain(self.below_reserve(stitching))
            .collect()
    }

    /// The score of a stitching of bids.
    pub fn score(&self, stitching: &Stitching) -> Score {
        let stitches = stitching.stitches();
        let bids = stitches.filter_map(|(request, node)| self.surplus(request, node));
        let costs = self
            .compositions
            .iter()
            .map(|condition| condition.cost(stitching, &self.instance.container));
        let (routing, blocked) = self.route(stitching);
        let credits: Credits = bids.sum();
        let welfare = credits - costs.sum() - routing.cost;
        Score {
            broken: self.misplaced(stitching).len() + blocked.len(),
            objective: Reverse(self.instance.request.objective(stitching, welfare)),
            stitched: stitching.stitched(),
        }
    }
}

/// A random position below `length`, which must not be 0.
pub fn below(length: usize, source: &mut ChaCha8Rng) -> usize {
    source.random_range(0..length as u32) as usize
}

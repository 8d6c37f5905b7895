//! A node's bundle: the request nodes that it claims, in the order in which it took them (the
//! bundle construction phase, algorithm 3 of the paper).
//!
//! The node repeatedly takes the request node with the highest marginal gain among those on which
//! it outbids the winner that it knows. Gains are ranked as stitchings are: required request nodes
//! come before all others, and optional ones last.

use std::cmp::Reverse;

use huddle_model::route::{
    Finish, GrowingRoute, OpenRoute, Robot, RouteObjective, Score, Task, Travel,
};
use huddle_model::{ContainerId, Demand, FreeCapacity, Host, Necessity, RequestId, Tender};
use serde::{Deserialize, Serialize};

use super::belief::{Beliefs, Claim};

/// What a node can bid on. This follows from the tender and its attributes, and never changes.
#[derive(Debug, Serialize, Deserialize)]
pub struct Bidder {
    pub node: ContainerId,
    /// Whether bids are capped by the previous bid of the bundle.
    warps: bool,
    capacity: FreeCapacity,
    /// `None` without routes.
    robot: Option<Robot>,
    objective: RouteObjective,
    /// Whether it cannot hold all candidates together.
    is_limited: bool,
    /// The highest ceiling first.
    candidates: Vec<Candidate>,
}

/// A request node on which a node can bid.
#[derive(Debug, Serialize, Deserialize)]
struct Candidate {
    request: RequestId,
    necessity: Necessity,
    demand: Demand,
    /// `None` without routes.
    task: Option<Task>,
    /// The most that the node bids on it, whatever its bundle.
    ceiling: Score,
}

impl Candidate {
    fn rank(&self, gain: Score) -> (Reverse<Necessity>, Score) {
        (Reverse(self.necessity), gain)
    }
}

/// The most that a robot with an `empty` route will bid on a task; `None` if it never bids on it.
fn ceiling(empty: &OpenRoute, objective: RouteObjective, task: Task) -> Option<Score> {
    if empty.route().travel.has_shortcuts() {
        // By way of other tasks, it may be reached in no time.
        let surplus = task.credits - task.threshold;
        return Some(objective.score_of(1, surplus, Finish::default()));
    }
    // A robot cannot get there sooner than directly, and no other task gains by a delay.
    let alone = empty.best_insertion(task, Score::NOTHING)?;
    Some(Score {
        distance: 0,
        ..alone.bid
    })
}

/// A request node in a bundle.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Pick {
    /// The request node.
    pub request: RequestId,
    /// What it added to the request nodes before it.
    pub gain: Score,
    /// What the node bids: the gain, or less by bid warping.
    pub bid: Score,
    /// Its position among the bidder's candidates.
    candidate: usize,
    /// Where it was inserted into the route of the request nodes before it.
    position: usize,
}

impl Bidder {
    pub fn new(tender: &Tender, host: Host, warps: bool) -> Self {
        let robot = tender.robot(host);
        let objective = tender.route_objective();
        let travel = tender.travel();
        let empty_route = robot.map(|robot| OpenRoute::new(objective, travel, robot, []));
        let candidate = |request: RequestId| {
            let (task, ceiling) = if tender.routes.is_some() {
                let task = tender.task(host, request)?;
                (Some(task), ceiling(empty_route.as_ref()?, objective, task)?)
            } else {
                (None, Score::of(tender.surplus(host, request).ok()?))
            };
            let necessity = tender.request.nodes[request.index()].necessity;
            // An optional request node must add something; any other is better than none.
            let is_wanted = necessity != Necessity::Optional || ceiling > Score::NOTHING;
            is_wanted.then(|| Candidate {
                request,
                necessity,
                demand: tender.demand_on(host, request),
                task,
                ceiling,
            })
        };
        let mut candidates: Vec<_> = tender.request.ids().filter_map(candidate).collect();
        candidates.sort_by_key(|candidate| Reverse(candidate.rank(candidate.ceiling)));
        let capacity = tender.capacity(host);
        Self {
            node: host.id,
            warps,
            is_limited: !capacity.holds(candidates.iter().map(|it| &it.demand)),
            capacity,
            robot,
            objective,
            candidates,
        }
    }

    /// The memory that it takes.
    pub fn bytes(&self) -> usize {
        size_of_val(self) + size_of_val(&*self.candidates)
    }

    /// How many picks of a bundle the node would make again, now that its beliefs have changed. The
    /// rest must be released, because their gains were computed with these before them.
    pub fn picks_to_keep(
        &self,
        travel: &Travel,
        bundle: &[Pick],
        before: &Beliefs,
        now: &Beliefs,
    ) -> usize {
        let stands = |pick: &&Pick| self.outbids(now, pick.request, pick.bid);
        let standing = &bundle[..bundle.iter().take_while(stands).count()];
        // A request node whose winner has retracted may be better than what the node took instead.
        let mut freed = self.candidates.iter().filter(|it| {
            self.rival(now, it.request) < self.rival(before, it.request)
                && self.outbids(now, it.request, it.ceiling)
        });
        let Some(robot) = self.robot else {
            let best_freed = freed.next().map(|it| it.rank(it.ceiling));
            let rank = |pick: &Pick| self.candidates[pick.candidate].rank(pick.gain);
            return standing.partition_point(|pick| Some(rank(pick)) > best_freed);
        };

        // The route is built again, but only the freed tasks compete with the picks.
        let empty = OpenRoute::new(self.objective, travel, robot, []);
        let mut route = GrowingRoute::new(empty, freed.filter_map(|it| it.task));
        for (kept, pick) in standing.iter().enumerate() {
            route.retain(|request| request != pick.request);
            let is_better = |request, gain| gain >= pick.gain && self.outbids(now, request, gain);
            if route.best(is_better).is_some() {
                return kept;
            }
            if let Some(task) = self.candidates[pick.candidate].task {
                route.insert(task, pick.position);
            }
        }
        standing.len()
    }

    /// Adds to a bundle, again and again, the request node with the highest gain of those that fit
    /// and that the node can win; of equal ones, the earliest in the request.
    pub fn extend(&self, travel: &Travel, bundle: &mut Vec<Pick>, beliefs: &Beliefs) {
        // By request node, its position among the candidates if the node may still take it.
        let mut open = vec![None; beliefs.claims().len()];
        for (index, candidate) in self.candidates.iter().enumerate() {
            if self.outbids(beliefs, candidate.request, candidate.ceiling) {
                open[candidate.request.index()] = Some(index);
            }
        }
        for pick in &*bundle {
            open[pick.request.index()] = None;
        }
        if let Some(robot) = self.robot {
            return self.extend_route(travel, robot, bundle, beliefs, &open);
        }

        // Gains are fixed, so the candidates are already in the right order.
        for (index, candidate) in self.candidates.iter().enumerate() {
            let gain = candidate.ceiling;
            if open[candidate.request.index()].is_some() && self.fits(bundle, index) {
                bundle.push(Pick {
                    request: candidate.request,
                    gain,
                    bid: gain,
                    candidate: index,
                    position: bundle.len(),
                });
            }
        }
    }

    fn extend_route(
        &self,
        travel: &Travel,
        robot: Robot,
        bundle: &mut Vec<Pick>,
        beliefs: &Beliefs,
        open: &[Option<usize>],
    ) {
        let task = |index: usize| self.candidates[index].task;
        let on_route = self.route(bundle).into_iter();
        let on_route = on_route.filter_map(|pick| task(pick.candidate));
        let mut route = GrowingRoute::new(
            OpenRoute::new(self.objective, travel, robot, on_route),
            open.iter().filter_map(|index| task((*index)?)),
        );
        loop {
            // With bid warping (Johnson et al., 2012), a bid is at most the previous one of the
            // bundle, so that to other nodes gains seem to diminish even where they do not.
            let cap = match bundle.last() {
                Some(previous) if self.warps => previous.bid,
                _ => Score::MAX,
            };
            // The cap only falls, and the bundle only grows.
            route.retain(|request| {
                let fits = open[request.index()].is_some_and(|index| self.fits(bundle, index));
                fits && self.outbids(beliefs, request, cap)
            });
            let wins = |request, gain| self.outbids(beliefs, request, gain);
            let Some((request, insertion)) = route.best(wins) else {
                return;
            };
            let candidate = open[request.index()].expect("only these are tried");
            route.insert(task(candidate).expect("it has a place"), insertion.position);
            // Times are rounded, so a detour can seem a nanosecond faster than none.
            let gain = insertion.bid.min(self.candidates[candidate].ceiling);
            bundle.push(Pick {
                request,
                gain,
                bid: gain.min(cap),
                candidate,
                position: insertion.position,
            });
        }
    }

    /// Whether the node has the capacity for a bundle and one more candidate.
    fn fits(&self, bundle: &[Pick], candidate: usize) -> bool {
        let together = bundle.iter().map(|pick| pick.candidate).chain([candidate]);
        let demands = together.map(|index| &self.candidates[index].demand);
        !self.is_limited || self.capacity.holds(demands)
    }

    /// The claims of a bundle.
    pub fn claims(&self, bundle: &[Pick]) -> impl Iterator<Item = (RequestId, Claim)> {
        (0..).zip(self.route(bundle)).map(|(stop, pick)| {
            let claim = Claim {
                node: self.node,
                bid: pick.bid,
                stop: self.robot.map(|_| stop),
            };
            (pick.request, claim)
        })
    }

    /// The picks of a bundle in the order of the route (the path p in the paper).
    fn route(&self, bundle: &[Pick]) -> Vec<Pick> {
        let mut route = Vec::with_capacity(bundle.len());
        for pick in bundle {
            route.insert(pick.position, *pick);
        }
        route
    }

    /// The winning claim on a request node, if it is another node's.
    fn rival(&self, beliefs: &Beliefs, request: RequestId) -> Option<Claim> {
        beliefs.of(request).filter(|claim| claim.node != self.node)
    }

    /// Whether a bid beats all that other nodes are known to bid on a request node.
    fn outbids(&self, beliefs: &Beliefs, request: RequestId, bid: Score) -> bool {
        let claim = Claim {
            node: self.node,
            bid,
            stop: None,
        };
        Some(claim) > self.rival(beliefs, request)
    }
}

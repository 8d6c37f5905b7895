//! `cbba` in a mission: the consensus-based bundle algorithm (Choi, Brunet and How, IEEE
//! Transactions on Robotics 25(4), 2009) with bundles of limited size.
//!
//! A robot adds the task with the highest marginal gain on which it outbids all others, until its
//! bundle is full. If it is outbid, it releases that task and all later ones. When a task appears
//! or a rival's bid falls, it builds its whole bundle anew; when a task of a full bundle is done, it
//! fills the gap.
//!
//! The winning bids follow from the latest known bundle of each robot, which takes the place of the
//! paper's table of rules and its time stamps.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_catalogue::Entry;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec};
use huddle_model::route::{GrowingRoute, OpenRoute, Robot, RouteObjective, Score};
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{Credits, RequestId};
use itertools::Itertools;

use super::board::Claim;
use super::gossip::{Gossip, Policy, Turn};
use super::planning::next_visit;
use crate::{MissionSetup, Onboard, Steering};

/// The size of a bundle, unless the scenario gives one or a `capacity`.
const BUNDLE: usize = 5;

pub fn entry() -> Entry<Steering> {
    let summary = "robots bid on bundles of limited size while they drive; `mission.beacon` and \
                   `mission.bundle` tune it";
    let warping = ParameterSpec::new(
        "warping",
        ParameterKind::Boolean,
        "whether a bid is at most the previous one of the bundle",
    );
    let steering = Steering::by_robots(|setup| Gossip::new(setup, Cbba::new(setup)));
    Entry::new(
        super::spec("cbba", summary, vec![warping.or(true)]),
        steering,
    )
}

pub struct Cbba {
    max_bundle: usize,
    /// Whether a bid is at most the previous one of the bundle.
    warps: bool,
    /// Whether a `capacity` may be what fills a bundle.
    has_slots: bool,
    beacon: Nanos,
}

#[derive(Clone, Default)]
pub struct State {
    bundle: Bundle,
    /// Where the robot was when it began to bid, and when that was. It bids from there for one
    /// beacon. Otherwise, two robots that approach a task would outbid each other in turns.
    origin: Option<(Nanos, Robot)>,
    /// The open tasks and the winning rivals at its last decision.
    open: Vec<RequestId>,
    winners: Winners,
}

#[derive(Clone, Default)]
struct Bundle {
    /// Tasks with their bids, in the order in which they were taken.
    picks: Vec<(RequestId, Score)>,
    route: Vec<RequestId>,
}

type Winners = BTreeMap<RequestId, Claim>;

/// The lesser one wins.
fn rank(claim: &Claim) -> impl Ord + use<> {
    (Reverse(claim.bid), claim.robot)
}

fn outbids(robot: &Onboard, winners: &Winners, task: RequestId, bid: Score) -> bool {
    let own = Claim {
        task,
        robot: robot.id(),
        ends: 0,
        bid: Some(bid),
    };
    winners
        .get(&task)
        .is_none_or(|rival| rank(&own) < rank(rival))
}

/// A bid in which the score of the robot's bidder replaces what the objective counts: the gain in
/// credits, or the negative of the seconds or the distance that the task adds.
fn own_bid(robot: &Onboard, task: RequestId, bid: Score) -> Score {
    /// Is added to the costs of all robots, so that a score may be above 0.
    const OFFSET: u64 = 1 << 62;
    let cost = |cost: u64, unit: f64| {
        let built_in = -(cost as f64) / unit;
        match robot.score(task, built_in) {
            same if same == built_in => OFFSET.saturating_add(cost),
            score => OFFSET.saturating_add_signed((-score * unit).round() as i64),
        }
    };
    match robot.objective() {
        RouteObjective::Reward => Score {
            credits: Credits::rounded(robot.score(task, bid.credits.to_f64())),
            ..bid
        },
        RouteObjective::Makespan => Score {
            makespan: cost(bid.makespan, SECOND as f64),
            ..bid
        },
        RouteObjective::Distance => Score {
            distance: cost(bid.distance, 1e6),
            ..bid
        },
    }
}

impl Bundle {
    fn bid(&self, task: RequestId) -> Option<Score> {
        self.picks
            .iter()
            .find(|(own, _)| *own == task)
            .map(|(_, bid)| *bid)
    }

    fn retain(&mut self, mut keeps: impl FnMut(RequestId, Score) -> bool) {
        self.picks.retain(|(task, bid)| keeps(*task, *bid));
        self.route
            .retain(|task| self.picks.iter().any(|(own, _)| own == task));
    }

    /// Gives an empty bundle a task that nobody bids on: a discount can make all gains round to
    /// nothing.
    fn or_leftover(mut self, robot: &Onboard, winners: &Winners) -> Self {
        if !self.picks.is_empty() {
            return self;
        }
        let free = robot
            .open_tasks()
            .filter(|task| outbids(robot, winners, *task, Score::NOTHING));
        let visits = free.filter_map(|task| next_visit(robot, task));
        if let Some(visit) = visits.min_by_key(|visit| visit.ends()) {
            self.picks.push((visit.task.request, Score::NOTHING));
            self.route.push(visit.task.request);
        }
        self
    }
}

impl Cbba {
    pub fn new(setup: &MissionSetup<'_>) -> Self {
        let mission = setup.mission;
        let has_slots = setup.has_capacity;
        let default = if has_slots { usize::MAX } else { BUNDLE };
        Self {
            max_bundle: mission.bundle.map_or(default, |bundle| bundle as usize),
            warps: parameter::boolean(setup.parameters, "warping", true),
            has_slots,
            beacon: setup.beacon(),
        }
    }

    /// Fills a bundle.
    fn extend(
        &self,
        mut bundle: Bundle,
        robot: &Onboard,
        origin: Robot,
        winners: &Winners,
    ) -> Bundle {
        if bundle.picks.len() >= self.max_bundle {
            return bundle;
        }
        let is_candidate =
            |task: &RequestId| !bundle.route.contains(task) && robot.working_on() != Some(*task);
        let candidates = robot
            .open_tasks()
            .filter(is_candidate)
            .filter_map(|task| robot.task(task));
        let on_route = bundle.route.iter().filter_map(|task| robot.task(*task));
        let mut route = GrowingRoute::new(
            OpenRoute::new(robot.objective(), robot.travel(), origin, on_route),
            candidates,
        );
        while bundle.picks.len() < self.max_bundle {
            let cap = match bundle.picks.last() {
                Some((_, bid)) if self.warps => *bid,
                _ => Score::MAX,
            };
            let wins = |task, gain: Score| outbids(robot, winners, task, gain.min(cap));
            let best = if robot.has_own_scores() {
                let mut all = route.insertions();
                for (task, insertion) in &mut all {
                    insertion.bid = own_bid(robot, *task, insertion.bid);
                }
                all.retain(|(task, it)| it.bid > Score::NOTHING && wins(*task, it.bid));
                all.into_iter()
                    .max_by_key(|(task, it)| (it.bid, Reverse(*task)))
            } else {
                route.best(wins)
            };
            let Some((task, insertion)) = best else {
                break;
            };
            if !robot.holds(bundle.route.iter().copied().chain([task])) {
                route.retain(|other| {
                    other != task && robot.holds(bundle.route.iter().copied().chain([other]))
                });
                continue;
            }
            route.insert(
                robot.task(task).expect("it is a candidate"),
                insertion.position,
            );
            bundle.picks.push((task, insertion.bid.min(cap)));
            bundle.route.insert(insertion.position, task);
        }
        bundle.or_leftover(robot, winners)
    }

    /// Whether the tasks that have left a bundle make way for others.
    ///
    /// One that the robot has served as planned does not, unless the bundle was full. Bidding again
    /// would only undo the warping of its earlier bids.
    fn has_gap(&self, robot: &Onboard, before: &Bundle, kept: &Bundle) -> bool {
        let was_full = self.has_slots || before.picks.len() >= self.max_bundle;
        let is_served = |task: &RequestId| {
            let place = robot.details(*task).map(|task| task.last_place());
            place == Some(robot.position()) || robot.working_on() == Some(*task)
        };
        let mut gone = before
            .route
            .iter()
            .filter(|task| kept.bid(**task).is_none());
        gone.any(|task| was_full || !is_served(task))
    }
}

impl Policy for Cbba {
    type State = State;
    type Unicast = ();

    fn decide(&self, state: &mut State, turn: &mut Turn) {
        let Turn { robot, board, .. } = turn;
        let Some(free) = robot.when_free() else {
            return;
        };
        let now = robot.now();
        let winners = board.winners(robot, rank);
        let open = robot.open_tasks().collect_vec();

        let mut kept = state.bundle.clone();
        kept.retain(|task, _| robot.is_open(task) && robot.working_on() != Some(task));
        let has_advanced = kept.picks.len() < state.bundle.picks.len();
        let has_gap = self.has_gap(robot, &state.bundle, &kept);
        let mut stands = robot.schedule(&kept.route).is_ok();
        kept.retain(|task, bid| {
            stands &= outbids(robot, &winners, task, bid);
            stands
        });
        let has_new_task = open
            .iter()
            .any(|task| state.open.binary_search(task).is_err());
        let has_fallen = |old: &Claim| {
            robot.is_open(old.task)
                && winners
                    .get(&old.task)
                    .is_none_or(|new| rank(new) > rank(old))
        };
        let starts_anew = has_new_task || state.winners.values().any(has_fallen);

        let recent = state
            .origin
            .filter(|(since, _)| now - since < self.beacon && !has_advanced);
        let (mut since, mut origin) = recent.unwrap_or((now, free));
        let mut bundle = kept.clone();
        if starts_anew {
            bundle = self.extend(Bundle::default(), robot, origin, &winners);
            // Bids that have only changed with its position are not worth another round.
            if recent.is_none() && bundle.route == kept.route {
                bundle = kept;
            }
        } else if has_gap || !stands {
            bundle = self.extend(kept, robot, origin, &winners);
        } else if has_advanced {
            bundle = kept.or_leftover(robot, &winners);
        }
        if robot.briefing.is_on_map() && robot.schedule(&bundle.route).is_err() {
            // It has entered an edge since its recent bids, and that can be a long detour.
            (since, origin) = (now, free);
            bundle = self.extend(Bundle::default(), robot, origin, &winners);
        }

        let has_changed = bundle.picks != state.bundle.picks;
        if has_changed {
            state.origin = Some((since, origin));
        }
        robot.set_ahead(&bundle.route);
        if has_changed || board.is_outdated(robot) {
            let mut intent = board.draft(robot);
            for claim in &mut intent.claims {
                // Nobody outbids a robot that has begun to work.
                claim.bid = Some(bundle.bid(claim.task).unwrap_or(Score::MAX));
            }
            board.publish(intent);
        }
        state.bundle = bundle;
        state.open = open;
        state.winners = winners;
    }
}

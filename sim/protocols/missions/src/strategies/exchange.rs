//! `exchange` in a mission: robots take what is free, and trade with their neighbours.
//!
//! 1. Of two robots that claim a task, the one that would be done later gives it up.
//! 2. A robot adds the tasks that nobody claims to its route, and those whose claim has lapsed if it
//!    sees that they are open. It leaves some to robots out of range (`restraint`).
//! 3. Two neighbours plan their routes together whenever one of them has changed. On a slow shared
//!    channel, the trades that gain most go first (`priority`).
//! 4. An idle robot looks after a task whose claim has lapsed, or helps another robot: it
//!    takes the nearest task that it can finish earlier.
//! 5. A robot revokes the plan of one that is evidently not following it (`absence`).
//!
//! ```text
//!  A (the lower node)                                    B
//!  plans both routes ── B's new route, A's next plan ──▶ accepts, if its plan is still the same
//!                                                        and it can drive the route
//!  adopts that plan  ◀───────── both new plans ────────
//! ```
//!
//! B publishes both plans in one bulletin, so nobody sees a task between two holders. If A has
//! changed its plan meanwhile, a task can be claimed twice or not at all, which 1 and 2 repair.
//!
//! Trading ends, since B accepts the same two routes only a few times before another task is closed.

mod absence;
mod priority;
mod reckoning;
mod restraint;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_catalogue::Entry;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec};
use huddle_model::random::{Purpose, combine, draw, unit};
use huddle_model::route::RouteObjective;
use huddle_model::route::planner::Search;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use self::priority::Scarcity;
use self::reckoning::reckon;
use super::board::{Board, Claim, Intent, Outset};
use super::gossip::{Gossip, Policy, Turn};
use super::planning::{self, Party, next_visit};
use crate::onboard::ID_BYTES;
use crate::setup::Bandwidth;
use crate::{MissionSetup, Onboard, Steering};

/// The default of the parameter `effort`, at which a plan has one step for each task.
const EFFORT: u64 = 100;

/// So many tasks are counted for the steps of a plan. Few still need some tries, and with many, each
/// step takes long.
const MIN_COUNTED_TASKS: usize = 30;
const MAX_COUNTED_TASKS: usize = 100;

/// Under `makespan`, two robots minimise this norm of their ends. The later end alone would not
/// reward a shorter route for the other robot, which could then help a third one.
const NORM: u8 = 3;

/// With so few tasks left, no such help will be needed, and nearly only the later end counts.
const FEW_TASKS: usize = 12;
const NORM_OF_FEW: u8 = 12;

/// How often a robot makes a proposal that gets no answer.
const MAX_ATTEMPTS: u32 = 20;

/// How often a robot accepts the same trade before another task is closed. Rules 1 and 4 may each undo
/// it once with good reason.
const MAX_REPETITIONS: u32 = 3;

pub fn entry() -> Entry<Steering> {
    let summary = "robots take the tasks that are free, and trade with their neighbours";
    let effort = ParameterSpec::new(
        "effort",
        ParameterKind::Integer(1, 100_000),
        "how thoroughly routes are planned anew, in steps of ruin and recreate per 100 tasks",
    );
    let spec = super::spec("exchange", summary, vec![effort.or(EFFORT as i64)]);
    let steering = Steering::by_robots(|setup| Gossip::new(setup, Exchange::new(setup)));
    Entry::new(spec, steering)
}

pub struct Exchange {
    seed: u64,
    effort: u64,
    round_trip: Nanos,
    bandwidth: Bandwidth,
    fixed_links: FixedBitSet,
}

/// What a robot says to a partner. It accepts a proposal by publishing both plans.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Trade {
    Propose(Proposal),
    /// It declines the proposal whose plan has this stamp.
    Decline(u64),
}

/// A trade that one robot offers to a neighbour.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Proposal {
    /// The next plan of the proposer, if the trade is accepted.
    intent: Arc<Intent>,
    /// The stamp of the receiver's plan that it builds on, and the receiver's new route.
    base: u64,
    route: Vec<RequestId>,
}

#[derive(Clone, Default)]
pub struct State {
    /// For each partner, the revisions of both plans at which they had nothing to trade.
    settled: BTreeMap<ContainerId, [u64; 2]>,
    /// The free tasks that did not fit, and the stamp of its plan at that time.
    unfit: (Vec<RequestId>, u64),
    /// The tasks that it has taken on while idle. It takes none from its holder twice, since a trade may
    /// have given it back.
    errands: BTreeSet<RequestId>,
    accepted: Accepted,
    /// On a scarce channel, what it would gain with each partner, and at which revisions of both plans.
    gains: BTreeMap<ContainerId, ([u64; 2], f64)>,
    /// When it next plans with a partner.
    trades_at: Option<Nanos>,
    /// Its last proposal, for as long as that can be accepted.
    pending: Option<Pending>,
}

/// The trades that a robot has accepted since it last learned that a task is closed.
#[derive(Clone, Default)]
struct Accepted {
    closed_tasks: usize,
    /// How often, by the proposer, its route, and that of this robot.
    trades: BTreeMap<(ContainerId, Vec<RequestId>, Vec<RequestId>), u32>,
}

impl Accepted {
    /// Counts a trade, and returns whether the robot may accept it once more.
    fn enter(&mut self, robot: &Onboard, from: ContainerId, proposal: &Proposal) -> bool {
        let closed_tasks = robot.closed_tasks().count();
        if std::mem::replace(&mut self.closed_tasks, closed_tasks) != closed_tasks {
            self.trades.clear();
        }
        let theirs = proposal.intent.tasks().collect();
        let trade = (from, theirs, proposal.route.clone());
        let count = self.trades.entry(trade).or_default();
        *count = count.saturating_add(1);
        *count <= MAX_REPETITIONS
    }
}

#[derive(Clone)]
struct Pending {
    to: ContainerId,
    proposal: Proposal,
    /// When the answer is overdue.
    until: Nanos,
    attempts: u32,
}

impl Exchange {
    pub fn new(setup: &MissionSetup<'_>) -> Self {
        Self {
            seed: setup.seed,
            effort: parameter::whole(setup.parameters, "effort", EFFORT),
            round_trip: setup.round_trip,
            bandwidth: setup.bandwidth,
            fixed_links: setup.briefing.fixed_links(),
        }
    }

    fn random(&self, robot: &Onboard) -> u64 {
        draw(
            self.seed,
            Purpose::Solving,
            robot.id().0.into(),
            robot.now(),
        )
    }

    fn improve(&self, robot: &Onboard, parties: &mut [Party], free: &[RequestId]) {
        let tasks = free.len() + parties.iter().map(|party| party.route.len()).sum::<usize>();
        let counted = tasks.clamp(MIN_COUNTED_TASKS, MAX_COUNTED_TASKS);
        let steps = (self.effort * counted as u64).div_ceil(EFFORT);
        let norm = if tasks <= FEW_TASKS {
            NORM_OF_FEW
        } else {
            NORM
        };
        let search = Search {
            norm: Some(norm),
            ..Search::new(robot.objective(), steps, self.random(robot))
        };
        planning::improve(&robot.briefing, parties, free, robot.now(), search, || true);
    }

    /// Rules 1, 2 and 4.
    fn revise_route(&self, state: &mut State, robot: &mut Onboard, board: &Board) {
        let now = robot.now();
        let winner = |task| board.winner(task, now, Claim::precedence);
        let own = board.own().into_iter().flat_map(|own| &own.claims);
        let is_lost = |own: &&Claim| {
            let is_beaten = |rival: &Claim| rival.precedence() < own.precedence();
            robot.is_open(own.task) && winner(own.task).is_some_and(is_beaten)
        };
        let lost: BTreeSet<RequestId> = own.filter(is_lost).map(|claim| claim.task).collect();
        let kept = robot
            .ahead()
            .iter()
            .copied()
            .filter(|task| !lost.contains(task))
            .collect_vec();
        robot.set_ahead(&kept);

        let unclaimed = board
            .unclaimed(now)
            .filter(|task| robot.is_open(*task) && !robot.route().contains(task))
            .collect_vec();
        // A task whose claims have lapsed is probably done.
        let is_free = |task: &RequestId| board.claims_on(*task).is_empty() || robot.sees(*task);
        let free = unclaimed.iter().copied().filter(is_free).collect_vec();
        let free = restraint::own_part(robot, board, free);

        let has_news = !free.is_empty()
            && (board.is_outdated(robot)
                || (&free, board.own_stamp()) != (&state.unfit.0, state.unfit.1));
        let is_late = board
            .own()
            .and_then(|own| own.claims.first())
            .is_some_and(|it| board.has_lapsed(it, robot.now()));
        if (has_news || is_late || !lost.is_empty())
            && let Some(party) = Party::of(robot)
        {
            let mut parties = [party];
            self.improve(robot, &mut parties, &free);
            let [Party { route, .. }] = parties;
            robot.set_ahead(&route);
            state.unfit = (free, board.own_stamp());
        }

        if robot.route().is_empty() {
            let claims = robot
                .open_tasks()
                .filter(|task| !state.errands.contains(task))
                .filter_map(winner);
            // The planner may just have dropped the last errand, which must not give way to a worse one.
            let errand = errand(robot, board, &[unclaimed, kept].concat(), claims);
            robot.set_ahead(errand.as_slice());
            state.errands.extend(errand);
        }
    }

    /// Rule 3: plans with one neighbour, if it is time for that.
    fn trade(&self, state: &mut State, turn: &mut Turn<Trade>) {
        let robot = &*turn.robot;
        let now = robot.now();
        let unsettled = |other: &ContainerId| {
            let revisions = revisions(turn.board, *other)?;
            (*other > robot.id() && state.settled.get(other) != Some(&revisions))
                .then_some((*other, revisions))
        };
        let partners = robot
            .neighbours()
            .iter()
            .filter_map(unsettled)
            .collect_vec();
        if partners.is_empty() {
            state.trades_at = None;
            return;
        }
        if let Some(scarcity) = Scarcity::of(robot, turn.board) {
            return self.trade_by_gain(state, turn, &partners, scarcity);
        }
        // Random pauses keep most trades with the same robot apart.
        let longest = self
            .round_trip
            .saturating_mul(4 * robot.neighbours().len() as u64);
        let after_pause =
            now.saturating_add(1 + (unit(self.random(robot)) * longest as f64) as Nanos);
        if *state.trades_at.get_or_insert(after_pause) <= now {
            let (partner, revisions) =
                partners[combine(self.random(robot), 1) as usize % partners.len()];
            state.settled.insert(partner, revisions);
            state.trades_at = Some(after_pause);
            if let Some(proposal) = self.propose(robot, turn.board, partner) {
                state.pending = Some(self.send(turn, partner, proposal, 1));
                return;
            }
        }
        turn.wakes_at = state.trades_at;
    }

    /// The same on a scarce channel, with the best of some partners.
    fn trade_by_gain(
        &self,
        state: &mut State,
        turn: &mut Turn<Trade>,
        partners: &[(ContainerId, [u64; 2])],
        scarcity: Scarcity,
    ) {
        let robot = &*turn.robot;
        let mut candidates = Vec::new();
        for &(partner, revisions) in partners {
            if priority::is_about_to_change(robot, turn.board, partner) {
                continue;
            }
            let known = state.gains.get(&partner).filter(|(at, _)| *at == revisions);
            let gain = known.map(|(_, gain)| *gain).or_else(|| {
                // The pause begins anew, since it depends on the best gain.
                state.trades_at = None;
                let (before, after) = self.plan_with(robot, turn.board, partner)?;
                scarcity.gain(robot, &before, &after)
            });
            if let Some(gain) = gain {
                state.gains.insert(partner, (revisions, gain));
                candidates.push((gain, partner, revisions));
            } else {
                state.settled.insert(partner, revisions);
            }
        }
        let best = candidates
            .into_iter()
            .max_by(|one, other| one.0.total_cmp(&other.0));
        let Some((gain, partner, revisions)) = best else {
            state.trades_at = None;
            return;
        };
        if turn.has_unsent_plan {
            // A proposal would go before that plan, which all neighbours need.
            state.trades_at.take_if(|at| *at <= robot.now());
        }
        let pause = scarcity.pause(gain, unit(self.random(robot)));
        let at = *state
            .trades_at
            .get_or_insert(robot.now().saturating_add(pause));
        turn.wakes_at = Some(at);
        if at <= robot.now() {
            state.trades_at = None;
            state.settled.insert(partner, revisions);
            if let Some(proposal) = self.propose(robot, turn.board, partner) {
                state.pending = Some(self.send(turn, partner, proposal, 1));
            }
        }
    }

    /// Sends a proposal, and wakes the robot when the answer is overdue.
    fn send(
        &self,
        turn: &mut Turn<Trade>,
        to: ContainerId,
        proposal: Proposal,
        attempts: u32,
    ) -> Pending {
        let until = self.answer_overdue_at(turn.robot, &proposal);
        turn.unicast = Some((to, Trade::Propose(proposal.clone())));
        turn.wakes_at = Some(until);
        Pending {
            to,
            proposal,
            until,
            attempts,
        }
    }

    /// When the answer is overdue to a proposal that leaves as soon as the radio is free.
    fn answer_overdue_at(&self, robot: &Onboard, proposal: &Proposal) -> Nanos {
        // The answer has both plans, and may have to wait for one other bulletin. On a shared
        // channel, the partner is taken to wait at most twice as long as this robot does.
        let sending = self.bandwidth.time_for(4 * proposal.bytes());
        let leaves = robot.now().max(robot.radio_free_at());
        leaves
            .saturating_add(sending)
            .saturating_add(self.round_trip)
            .saturating_add(robot.access_delay.saturating_mul(2))
    }

    /// The robot and a partner, before and after they plan together; `None` if that changes nothing.
    fn plan_with<'a>(
        &self,
        robot: &'a Onboard,
        board: &'a Board,
        partner: ContainerId,
    ) -> Option<([Party<'a>; 2], [Party<'a>; 2])> {
        let before = [
            Party::of(robot)?,
            reckon(robot, partner, board.of(partner)?)?.party,
        ];
        let mut after = before.clone();
        self.improve(robot, &mut after, &[]);
        let [old, new] = [&before, &after].map(|it| it.each_ref().map(|party| &party.route));
        // The planner drops a task whose worth has decayed to nothing, and an idle robot would take it again.
        let drops_task = old
            .into_iter()
            .flatten()
            .any(|task| !new.iter().any(|route| route.contains(task)));
        if drops_task || new == old {
            return None;
        }
        Some((before, after))
    }

    fn propose(&self, robot: &Onboard, board: &Board, partner: ContainerId) -> Option<Proposal> {
        let theirs = board.of(partner)?;
        let (_, [own, other]) = self.plan_with(robot, board, partner)?;
        // No two proposals have the same stamp, and the robot's next plan has a greater one.
        let stamp = board.own_stamp().max(robot.now()) + 1;
        let intent = Intent {
            outset: outset(robot),
            ..Intent::new(robot, &own.route, stamp)
        };
        Some(Proposal {
            intent: Arc::new(intent),
            base: theirs.stamp,
            route: other.route,
        })
    }
}

impl Proposal {
    fn bytes(&self) -> usize {
        self.intent.bytes() + 8 + self.route.len() * ID_BYTES
    }

    /// The route of its receiver. A trade drops no task: those that the proposer takes to be begun or
    /// done, and so has left out, stay at the front.
    fn route_for(&self, robot: &Onboard) -> Vec<RequestId> {
        let is_left_out =
            |task: &&RequestId| !self.route.contains(task) && !self.intent.tasks().contains(task);
        let kept = robot.ahead().iter().filter(is_left_out);
        kept.chain(&self.route).copied().collect()
    }
}

/// If a robot took a route and then dropped a task, the proposer would take that up again.
fn can_drive(robot: &Onboard, route: &[RequestId]) -> bool {
    route.iter().all(|task| robot.is_open(*task)) && robot.schedule(route).is_ok()
}

impl State {
    /// Whether the robot waits for an answer. Meanwhile it drives on, but keeps its plan.
    fn awaits_answer(&self, now: Nanos) -> bool {
        self.pending.as_ref().is_some_and(|it| now < it.until)
    }
}

impl Policy for Exchange {
    type State = State;
    type Unicast = Trade;

    fn decide(&self, state: &mut State, turn: &mut Turn<Trade>) {
        if state.awaits_answer(turn.robot.now()) {
            turn.wakes_at = state.pending.as_ref().map(|pending| pending.until);
            return;
        }
        // Others have revoked its plan, so it must say again what it does.
        let is_revoked = turn.board.own().is_some_and(|own| own.outset.is_none());
        if is_revoked && turn.robot.robot.is_some() {
            publish(turn.robot, turn.board);
            state.pending = None;
        }
        let checks_at = absence::revoke_broken_plans(turn.robot, turn.board, &self.fixed_links);
        self.revise_route(state, turn.robot, turn.board);
        let robot = &*turn.robot;
        let known = turn.board.own().and_then(|own| own.outset.as_ref());
        let has_turned =
            robot.route().is_empty() && known.is_some_and(|it| it.leg != robot.status.leg);
        if has_turned || turn.board.is_outdated(robot) {
            publish(robot, turn.board);
            state.pending = None;
        }
        let is_worth_repeating =
            |it: &mut Pending| it.attempts < MAX_ATTEMPTS && robot.neighbours().contains(&it.to);
        match state.pending.take_if(is_worth_repeating) {
            Some(it) => state.pending = Some(self.send(turn, it.to, it.proposal, it.attempts + 1)),
            None => self.trade(state, turn),
        }
        turn.wakes_at = turn.wakes_at.into_iter().chain(checks_at).min();
    }

    fn hear(
        &self,
        state: &mut State,
        turn: &mut Turn<Trade>,
        from: ContainerId,
        trade: Option<&Trade>,
    ) {
        let Turn { robot, board, .. } = turn;
        if let Some(Pending { to, proposal, .. }) = &state.pending {
            let stamp = proposal.intent.stamp;
            if board.own_stamp() == stamp {
                robot.set_ahead(&proposal.intent.tasks().collect_vec());
                state
                    .settled
                    .extend(revisions(board, *to).map(|it| (*to, it)));
                state.pending = None;
            } else if board
                .of(*to)
                .is_some_and(|theirs| theirs.stamp != proposal.base)
            {
                // The partner has another plan by now, so the two must plan again.
                state.settled.remove(to);
                state.pending = None;
            } else if matches!(trade, Some(Trade::Decline(declined)) if *declined == stamp) {
                // They plan again once either has changed its plan.
                state.pending = None;
                turn.wakes_at = Some(robot.now());
            }
        }
        let Some(Trade::Propose(proposal)) = trade else {
            return;
        };
        let route = proposal.route_for(robot);
        let is_accepted = proposal.base == board.own_stamp()
            && !state.awaits_answer(robot.now())
            && can_drive(robot, &route)
            && state.accepted.enter(robot, from, proposal);
        if !is_accepted {
            turn.unicast = Some((from, Trade::Decline(proposal.intent.stamp)));
            return;
        }
        robot.set_ahead(&route);
        board.merge(from, &proposal.intent);
        publish(robot, board);
        state.pending = None;
        turn.wakes_at = Some(robot.now());
    }

    fn depart(&self, state: &mut State, turn: &mut Turn<Trade>, to: ContainerId) {
        if let Some(pending) = state.pending.as_mut().filter(|it| it.to == to) {
            pending.until = self.answer_overdue_at(turn.robot, &pending.proposal);
            turn.wakes_at = Some(pending.until);
        }
    }

    fn meet(&self, state: &mut State, neighbour: ContainerId) {
        state.settled.remove(&neighbour);
    }

    fn part(&self, _: &mut State, turn: &mut Turn<Trade>, _: ContainerId) {
        // It may have crashed.
        turn.wakes_at = Some(turn.robot.now());
    }

    fn unicast_bytes(&self, trade: &Trade) -> usize {
        match trade {
            Trade::Propose(proposal) => proposal.bytes(),
            Trade::Decline(_) => 8,
        }
    }
}

/// Rule 4: the task that an idle robot finishes first, of those that it can help with.
fn errand<'a>(
    robot: &Onboard,
    board: &Board,
    unclaimed: &[RequestId],
    claims: impl Iterator<Item = &'a Claim>,
) -> Option<RequestId> {
    let is_urgent = match robot.objective() {
        RouteObjective::Makespan => true,
        RouteObjective::Reward => robot.robot?.decay > 0.0,
        RouteObjective::Distance => false,
    };
    let mut visits = unclaimed
        .iter()
        .filter_map(|task| next_visit(robot, *task))
        .collect_vec();
    if is_urgent {
        let free = robot.when_free()?;
        let earlier = |claim: &Claim| {
            let way = robot
                .travel()
                .distance(free.place, robot.details(claim.task)?.place);
            if free.earliest.saturating_add(free.travel_time(way)) >= claim.ends {
                // Most tasks are too far, and that is quick to see.
                return None;
            }
            let visit = next_visit(robot, claim.task)?;
            // A helper that gets home last would only prolong the mission.
            let is_home_too_late = robot.objective() == RouteObjective::Makespan
                && free.finish(robot.travel(), &visit).ends
                    >= end_of_plan(robot, board.of(claim.robot)?)?;
            (visit.ends() < claim.ends && !is_home_too_late).then_some(visit)
        };
        visits.extend(claims.filter_map(earlier));
    }
    let soonest = visits.iter().min_by_key(|visit| visit.ends())?;
    Some(soonest.task.request)
}

/// When another robot is done with its plan, and at its end point.
fn end_of_plan(robot: &Onboard, intent: &Intent) -> Option<Nanos> {
    let other = intent.outset.as_ref()?.robot;
    let last = intent.claims.last()?;
    let place = robot.details(last.task)?.last_place();
    Some(
        last.ends
            .saturating_add(other.way_home(robot.travel(), place).time),
    )
}

fn publish(robot: &Onboard, board: &mut Board) {
    board.publish(Intent {
        outset: outset(robot),
        ..board.draft(robot)
    });
}

fn outset(robot: &Onboard) -> Option<Outset> {
    let mut served = Vec::new();
    if !robot.briefing.instance.resources.is_empty() {
        served = robot.status.served_when_free(robot.now());
    }
    Some(Outset {
        robot: robot.when_free()?,
        is_working: robot.working_on().is_some(),
        served,
        leg: robot.status.leg.clone(),
        attributes: robot.local().attributes.clone(),
        incoming: robot.local().incoming,
    })
}

/// The revisions of the robot's own plan and of another one's, if both are known.
fn revisions(board: &Board, other: ContainerId) -> Option<[u64; 2]> {
    Some([board.own()?.revision, board.of(other)?.revision])
}

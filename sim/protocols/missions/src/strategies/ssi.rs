//! `ssi` in a mission: a sequential single-item auction (Lagoudakis et al., "Auction-Based Multi-Robot
//! Routing", Robotics: Science and Systems, 2005), in which a task can go to a team.
//!
//! There is no auctioneer. Each robot publishes a *sheet* with its awards, and with its bids on the
//! tasks that have none. Whoever has the sheets of its neighbours knows who wins the
//! [round](super::auction). The winners add the award to their routes and publish new sheets, which
//! begins the next round; all other bids still hold. A robot without an award
//! [sets off](errand) for its best bid.
//!
//! **`Ssi::score` is the number by which a robot ranks a task.** Others learn it only from its bids.
//!
//! | if | then |
//! |---|---|
//! | a member has missed the round | it accepts the award when it reads it in the sheet of another |
//! | a member refuses, gives up, or stays [silent](watch) | the award is void; its task and the later ones of its members are bid on again |
//! | robots with different awards of one task meet | the one that is done sooner stands |
//! | a robot is idle, and would do the task of another one better | it [takes that over](takeover) |
//! | a task would miss its window at the end of the routes | it goes before awards that have the [leeway] |
//! | nobody has heard that a task is done | its award lapses |
//! | the robots in touch cannot form any team | they look for others by [rendezvous](super::rendezvous) |

mod agenda;
mod decision;
mod errand;
mod failures;
mod leeway;
mod sheet;
mod takeover;
mod watch;

use fixedbitset::FixedBitSet;
use huddle_catalogue::Entry;
use huddle_model::order::OrderItems;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;

use self::decision::{Decision, View};
use self::failures::Failures;
pub use self::sheet::Sheet;
use self::sheet::{Award, Member};
use self::watch::Watch;
use super::auction::{Bid, Offer, Rule, time_in_work};
use super::board::Board;
use super::gossip::{Gossip, Policy, Turn};
use super::rendezvous::{Slot, can_join};
use super::scale::Scale;
use crate::{MissionSetup, Onboard, Steering};

/// An idle robot renews its bids after this part of a crossing, or after the grace of a claim if that is
/// longer. Others count them for twice as long, and a team waits four times as long for a member.
const RENEWALS_PER_CROSSING: u64 = 32;

pub fn entry() -> Entry<Steering> {
    let summary = "robots award one task after another to the best bid, or to the earliest team";
    let steering = Steering::by_robots(|setup| Gossip::new(setup, Ssi::new(setup)));
    Entry::new(super::spec("ssi", summary, Vec::new()), steering)
}

struct Ssi {
    beacon: Nanos,
    /// The nodes that do not only relay messages.
    robots: Vec<ContainerId>,
    fixed_links: FixedBitSet,
}

#[derive(Clone, Default)]
struct State {
    /// As it has published them.
    awards: Vec<Award>,
    watch: Watch,
    failures: Failures,
    /// Whether it has left the tasks for teams out of its bids.
    abstains: bool,
}

enum Round {
    /// It needs to hear from these robots, or from none if no task can be awarded.
    WaitsFor(Vec<ContainerId>),
    Won(Award),
}

impl Ssi {
    fn new(setup: &MissionSetup<'_>) -> Self {
        let briefing = setup.briefing;
        let nodes = briefing.instance.container.nodes();
        Self {
            beacon: setup.beacon(),
            robots: nodes.filter(|it| briefing.robot(*it).is_some()).collect(),
            fixed_links: briefing.fixed_links(),
        }
    }

    /// The number by which a robot ranks a task. Higher is better.
    fn score(decision: &Decision, offer: &Offer) -> f64 {
        let built_in = decision.built_in_score(offer);
        decision.robot.score(offer.visit.task.request, built_in)
    }

    /// Takes part in all rounds that need no further message.
    fn hold_rounds(&self, state: &mut State, board: &mut Board, decision: &Decision) -> View {
        let robot = decision.robot;
        // A task takes a few turns at most. The limit is for a bid that rounding keeps infeasible.
        for _ in 0..4 * robot.open_tasks().count() + 2 * self.robots.len() + 4 {
            let mut view = decision.view(state, board);
            if decision.must_publish(state, board, &view) {
                decision.publish(state, board, &view);
                continue;
            }
            let round = if view.pending.is_empty() {
                self.round(state, board, decision, &view.unawarded)
            } else {
                Round::WaitsFor(view.pending.clone())
            };
            let round = match (round, view.takeover) {
                // Nothing is left to be awarded.
                (Round::WaitsFor(others), Some(Offer { visit, .. })) if others.is_empty() => {
                    let (task, duration) = (visit.task.request, time_in_work(&visit));
                    Round::Won(Award::alone(robot.id(), task, visit.starts, duration))
                }
                (round, _) => round,
            };
            match round {
                Round::Won(award)
                    if award.is_shared() && robot.now() < state.failures.resumes_at =>
                {
                    return view;
                }
                Round::Won(award) => {
                    decision.take_up(&mut view, award, board);
                    decision.publish(state, board, &view);
                }
                Round::WaitsFor(others) if state.watch.wait_for(&others, board, robot.now()) => {}
                Round::WaitsFor(_) => return view,
            }
        }
        decision.view(state, board)
    }

    /// Who wins the next of some tasks, by the sheets on the board.
    fn round(
        &self,
        state: &State,
        board: &Board,
        decision: &Decision,
        tasks: &[RequestId],
    ) -> Round {
        let robot = decision.robot;
        let mut sheets = Vec::new();
        let mut missing = Vec::new();
        for node in self.robots.iter().filter(|_| !tasks.is_empty()) {
            let is_cut_off = *node != robot.id() && robot.neighbours().is_empty();
            if is_cut_off || state.watch.is_silent(*node) {
                continue;
            }
            let sheet = board.of(*node).and_then(|plan| plan.sheet.as_ref());
            match sheet.filter(|sheet| decision.is_current(sheet, tasks, 2)) {
                Some(sheet) => sheets.push(sheet.bids.iter().peekable()),
                None if robot.neighbours().binary_search(node).is_ok() => missing.push(*node),
                None => {}
            }
        }
        if !missing.is_empty() {
            return Round::WaitsFor(missing);
        }

        let mut best: Option<(f64, Award)> = None;
        let mut bids = Vec::new();
        for &task in tasks {
            bids.clear();
            for sheet in &mut sheets {
                while sheet.next_if(|bid| bid.task < task).is_some() {}
                bids.extend(sheet.next_if(|bid| bid.task == task));
            }
            let team = &robot.briefing.teams[task.index()];
            if let Some(formation) = decision.rule.form(team, &mut bids)
                && best.as_ref().is_none_or(|(rank, _)| formation.rank > *rank)
            {
                let member = |bid: &Bid| Member {
                    robot: bid.robot,
                    revision: board.of(bid.robot).map_or(0, |plan| plan.revision),
                };
                let award = Award {
                    task,
                    starts: formation.starts,
                    duration: formation.duration,
                    members: bids.iter().map(member).ordered().collect(),
                    score: None,
                };
                best = Some((formation.rank, award));
            }
        }
        match best {
            Some((_, award)) if award.member(robot.id()).is_some() => Round::Won(award),
            Some((_, award)) => Round::WaitsFor(award.members.iter().map(|it| it.robot).collect()),
            None => Round::WaitsFor(Vec::new()),
        }
    }

    /// Whether a robot that is no longer heard must have stopped: the part of its route on which it
    /// can be lies within range.
    fn has_stopped(&self, robot: &Onboard, other: ContainerId, sheet: &Sheet) -> bool {
        let briefing = &robot.briefing;
        let link = briefing.instance.container.link(robot.id(), other);
        if link.is_some_and(|link| self.fixed_links.contains(link as usize)) {
            return true;
        }
        // After its last award, a sheet does not say where the robot goes.
        let awards = &sheet.awards;
        let Some(next) = awards.iter().position(|it| robot.is_open(it.task)) else {
            return false;
        };
        // It may have done tasks of which this robot has not heard.
        let due = awards.iter().filter(|it| it.ends() <= robot.now()).count();
        let task = |award: &Award| &briefing.tasks[award.task.index()];
        let last = awards[..next].last();
        let from = last.map_or(sheet.place, |award| task(award).last_place());
        let ahead = awards.iter().take(due.max(next) + 1).skip(next);
        let stops = std::iter::once(from).chain(ahead.flat_map(|award| task(award).places()));
        let travel = briefing.travel();
        let trips = stops.tuple_windows();
        let mut way = trips
            .flat_map(|(from, to)| travel.polyline(from, to))
            .collect_vec();
        if let (Some(map), Some(node), None) = (travel.map(), from.node, last) {
            // It may still be on any edge to that node.
            let edges = map.edges_into(node);
            way.extend(edges.flat_map(|edge| map.polyline(&[edge.from, node])));
        }
        let range = briefing.mission.range.unwrap_or(0.0);
        way.iter()
            .all(|place| place.distance(robot.position()) < range)
    }
}

impl Policy for Ssi {
    type State = State;
    /// A bulletin to one neighbour asks it for what the sender lacks.
    type Unicast = ();

    fn decide(&self, state: &mut State, turn: &mut Turn) {
        let Turn { robot, board, .. } = turn;
        let Some(free) = robot.when_free() else {
            return;
        };
        state.failures.review(robot);
        state.watch.listen(board);
        let scale = Scale::known_to(robot);
        let renewal = board.grace().max(scale.crossing / RENEWALS_PER_CROSSING);
        let decision = Decision {
            robot,
            free,
            rule: Rule::new(&robot.briefing, scale),
            renewal,
            slack: renewal.saturating_mul(4),
        };
        let view = self.hold_rounds(state, board, &decision);

        let mut route = view.agenda.tasks().collect_vec();
        let mut alarms = vec![view.next_lapse, view.agenda.gives_up_at];
        if state.watch.is_waiting() {
            alarms.push(Some(robot.now().saturating_add(self.beacon)));
        }
        let resumes_at = Some(state.failures.resumes_at).filter(|at| *at > robot.now());
        alarms.push(resumes_at);
        // Over a bad radio, most awards are never confirmed. They must not break up a rendezvous.
        if route.iter().all(|task| view.unconfirmed.contains(task)) {
            route.clear();
        }
        // A round can take long. Meanwhile, the robot does what it would do without a radio.
        if route.is_empty() {
            route.extend(errand::choose(&decision, &view.unawarded));
        }
        let unsettled = view.unawarded.iter().chain(&view.unconfirmed).copied();
        if route.is_empty() && can_join(robot, unsettled.clone()) {
            let slot = Slot::of(robot, scale);
            let meeting = slot.meeting(robot, unsettled);
            route.extend(meeting.map(|it| it.task));
            alarms.push(Some(meeting.map_or(slot.ends, |it| it.until)));
        }
        robot.set_ahead(&route);
        let asked = state.watch.ask(robot, self.beacon);
        turn.unicast = asked.map(|neighbour| (neighbour, ()));
        turn.wakes_at = alarms.into_iter().flatten().min();
    }

    fn meet(&self, state: &mut State, neighbour: ContainerId) {
        state.watch.meet(neighbour);
    }

    fn part(&self, _: &mut State, turn: &mut Turn, neighbour: ContainerId) {
        let sheet = turn.board.of(neighbour).and_then(|it| it.sheet.as_ref());
        if sheet.is_some_and(|sheet| self.has_stopped(turn.robot, neighbour, sheet)) {
            turn.board.revoke(neighbour);
            turn.wakes_at = Some(turn.robot.now());
        }
    }
}

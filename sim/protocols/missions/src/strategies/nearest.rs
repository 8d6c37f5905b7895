//! `nearest`: a robot takes the nearest task that no neighbour is known to want, and keeps it until
//! it is done. If two neighbours want the same one, it goes to the robot that would be done first.
//!
//! Tasks for teams come after all others. A robot goes to the first one in the order of the
//! [rendezvous](super::rendezvous) whose team is not complete with robots that would be there sooner.
//! It stays with a complete team for as long as it has a place in it.

use fixedbitset::FixedBitSet;
use huddle_catalogue::Entry;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec};
use huddle_model::route::Visit;
use huddle_model::time::{Nanos, SECOND};
use huddle_model::{ContainerId, RequestId};
use itertools::Itertools;

use super::board::{Board, Claim};
use super::gossip::{Gossip, Policy, Relays, Turn};
use super::planning::next_visit;
use super::rendezvous::{Slot, can_join};
use super::scale::Scale;
use crate::{Onboard, Steering};

pub fn entry() -> Entry<Steering> {
    let summary = "each robot takes the nearest task that no neighbour is known to want";
    let relay = ParameterSpec::new(
        "relay",
        ParameterKind::Boolean,
        "whether robots pass on which tasks they have found and which are done; otherwise each \
         sends only its own claim",
    );
    let steering = Steering::by_robots(|setup| {
        let relays_tasks = parameter::boolean(setup.parameters, "relay", true);
        let policy = Nearest {
            relays_tasks,
            fixed_links: setup.briefing.fixed_links(),
        };
        Gossip::new(setup, policy)
    });
    Entry::new(
        super::spec("nearest", summary, vec![relay.or(true)]),
        steering,
    )
}

struct Nearest {
    relays_tasks: bool,
    fixed_links: FixedBitSet,
}

impl Nearest {
    /// Whether a robot that is no longer heard must have stopped: on its way to the task that it has
    /// claimed, it could not have left the range.
    fn has_stopped(&self, robot: &Onboard, claim: &Claim) -> bool {
        let briefing = &robot.briefing;
        let link = briefing.instance.container.link(robot.id(), claim.robot);
        if link.is_some_and(|link| self.fixed_links.contains(link as usize)) {
            return true;
        }
        let range = briefing.mission.range.unwrap_or(0.0);
        let place = briefing.tasks[claim.task.index()].place;
        let margin = range - place.distance(robot.position());
        if robot.status.leg.arrives <= robot.now() && briefing.travel().is_euclidean() {
            // A straight line between two places within range lies within range.
            return margin > 0.0;
        }
        let seconds_left = claim.ends.saturating_sub(robot.now()) as f64 / SECOND as f64;
        let other = briefing.robot(claim.robot);
        other.is_some_and(|other| briefing.fleet.displacement(other.speed * seconds_left) < margin)
    }
}

impl Policy for Nearest {
    type State = ();
    type Unicast = ();

    fn relays(&self) -> Relays {
        if self.relays_tasks {
            Relays::Tasks
        } else {
            Relays::Nothing
        }
    }

    fn decide(&self, (): &mut (), turn: &mut Turn) {
        let Turn { robot, board, .. } = turn;
        // A wish still counts when its robot has left the range. Otherwise, the loser would turn back
        // as soon as it has turned away.
        let is_heeded = |claim: &&Claim| !board.has_lapsed(claim, robot.now());
        let wanted: Vec<&Claim> = board.rival_claims(robot).filter(is_heeded).collect();
        let is_kept = |own: &Claim| {
            robot.route() == [own.task]
                && !robot.briefing.needs_team(own.task)
                && next_visit(robot, own.task).is_some()
                && wanted
                    .iter()
                    .all(|rival| rival.task != own.task || own.precedence() < rival.precedence())
        };
        let own = board.own().and_then(|own| own.claims.first());
        if robot.working_on().is_none() && !own.is_some_and(is_kept) {
            let free = robot
                .open_tasks()
                .filter(|task| !robot.briefing.needs_team(*task))
                .filter(|task| wanted.iter().all(|it| it.task != *task));
            let visits = free.filter_map(|task| next_visit(robot, task));
            let way = |visit: &Visit| visit.travelled - robot.travel().carried(&visit.task);
            let tasks = visits.map(|visit| (visit.task.request, way(&visit)));
            let scored = tasks.map(|(task, way)| (task, robot.score(task, -way)));
            let nearest = scored.min_by(|(_, one), (_, other)| other.total_cmp(one));
            robot.set_ahead(nearest.map(|(task, _)| task).as_slice());
        }
        if robot.open_tasks().any(|it| robot.briefing.needs_team(it)) {
            let until = join_team(robot, board);
            if !robot.route().is_empty() || can_join(robot, robot.open_tasks()) {
                turn.wakes_at = Some(until);
            }
        } else if board.is_outdated(robot) {
            board.publish(board.draft(robot));
        }
    }

    fn part(&self, (): &mut (), turn: &mut Turn, neighbour: ContainerId) {
        // A claim on a task for one robot lapses, but one on a place would count for the whole slot.
        let robot = &*turn.robot;
        let claim = turn.board.of(neighbour).and_then(|it| it.claims.first());
        let place = claim.filter(|it| robot.is_open(it.task) && robot.briefing.needs_team(it.task));
        if place.is_some_and(|claim| self.has_stopped(robot, claim)) {
            turn.board.forget(neighbour);
            turn.wakes_at = Some(robot.now());
        }
    }
}

/// Sends a robot without a task to a team, and publishes its plan. Returns when it must decide again.
///
/// Nobody knows when a team will be complete, so a claim on a place counts until its slot ends.
fn join_team(robot: &mut Onboard, board: &mut Board) -> Nanos {
    let slot = Slot::of(robot, Scale::known_to(robot));
    let mut until = slot.ends;
    let mut is_to_meet = false;
    if robot.route().is_empty() {
        let tasks = robot.open_tasks();
        let vacant = tasks.filter(|task| has_place(robot, board, slot, *task));
        // If it left a complete team for an earlier one, the robot that it displaces there would do the
        // same, and so on through the fleet, after every task.
        let held = claim_in(slot, board, robot.id()).map(|own| own.task);
        let held = held.filter(|task| {
            robot.is_open(*task)
                && has_place(robot, board, slot, *task)
                && is_complete(robot, board, slot, *task)
        });
        let kept = slot.meeting(robot, held.into_iter());
        if let Some(meeting) = kept.or_else(|| slot.meeting(robot, vacant)) {
            robot.set_ahead(&[meeting.task]);
            until = meeting.until;
            is_to_meet = true;
        }
    }
    let is_current = board.own().is_some_and(|own| {
        let is_same = own.tasks().eq(robot.route().iter().copied());
        let is_of_this_slot = own.stamp >= slot.begins || own.claims.is_empty();
        is_same && is_of_this_slot && (is_to_meet || !board.is_outdated(robot))
    });
    if !is_current {
        board.publish(board.draft(robot));
    }
    until
}

/// What a robot has claimed in a slot.
fn claim_in(slot: Slot, board: &Board, robot: ContainerId) -> Option<&Claim> {
    let plan = board.of(robot).filter(|plan| plan.stamp >= slot.begins)?;
    plan.claims.first()
}

/// Whether the robot and those that have claimed a task in this slot make a whole team.
fn is_complete(robot: &Onboard, board: &Board, slot: Slot, task: RequestId) -> bool {
    let rivals = board.claims_on(task).iter().map(|claim| claim.robot);
    let members = rivals.filter(|rival| claim_in(slot, board, *rival).is_some());
    let members = members.chain([robot.id()]);
    let counts = members
        .filter_map(|it| robot.briefing.role(it, task))
        .counts();
    let mut roles = robot.briefing.teams[task.index()].roles.iter().enumerate();
    roles.all(|(number, role)| counts.get(&number).is_some_and(|it| *it >= role.robots))
}

/// Whether a task needs a team, and too few others of the robot's type would be there before it.
fn has_place(robot: &Onboard, board: &Board, slot: Slot, task: RequestId) -> bool {
    let briefing = &robot.briefing;
    if !briefing.needs_team(task) {
        return false;
    }
    let (Some(role), Some(visit)) = (briefing.role(robot.id(), task), next_visit(robot, task))
    else {
        return false;
    };
    // A robot that waits keeps the time that it has claimed, and so its place.
    let claimed = claim_in(slot, board, robot.id()).filter(|own| own.task == task);
    let own = claimed.map_or((visit.ends(), robot.id()), Claim::precedence);
    let is_ahead = |rival: &&Claim| {
        claim_in(slot, board, rival.robot).is_some()
            && rival.precedence() < own
            && briefing.role(rival.robot, task) == Some(role)
    };
    let places = briefing.teams[task.index()].roles[role].robots;
    board.claims_on(task).iter().filter(is_ahead).count() < places
}

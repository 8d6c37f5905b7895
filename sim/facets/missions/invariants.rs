//! The invariants of a mission. They read its log and its events, and nothing of the world's state.

use huddle_missions::Briefing;
use huddle_missions::log::{MissionLog, Visit, Waypoint};
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::{Map, Place};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Nanos, RuntimeKind, SECOND};
use huddle_record::InvariantSummary;
use itertools::Itertools;

use super::messages::Messages;
use crate::invariant::{self, Status};
use crate::milliseconds;

/// Times are rounded to nanoseconds, so a robot can be off by what it drives in so many.
const ROUNDING: f64 = 4.0;

pub fn check(briefing: &Briefing, log: &MissionLog, outcome: &Outcome) -> Vec<InvariantSummary> {
    let nodes = briefing.instance.container.nodes();
    let checker = Checker {
        briefing,
        log,
        speeds: nodes.map(|node| top_speed(briefing, log, node)).collect(),
    };
    let on_map = briefing.travel().map();
    let on_map = on_map.map(|map| ("on_the_map", status(checker.off_the_map(map))));
    let always = [
        ("within_speed", status(checker.speeding())),
        ("tasks_done_properly", status(checker.improper_visit())),
        ("messages_within_range", checker.links(outcome)),
    ];
    invariant::summarise(always.into_iter().chain(on_map))
}

/// How fast the coordinates of a node change. An edge of a map can be shorter than it looks.
fn top_speed(briefing: &Briefing, log: &MissionLog, node: ContainerId) -> f64 {
    let speed = briefing.robot(node).map_or(0.0, |robot| robot.speed);
    if !briefing.is_on_map() {
        return speed;
    }
    let pieces = log.trajectories[node.index()].array_windows();
    let speeds = pieces
        .filter(|[from, to]| from.at < to.at)
        .map(|[from, to]| from.place.distance(to.place) * SECOND as f64 / (to.at - from.at) as f64);
    speeds.fold(speed, f64::max)
}

fn status(counterexample: Option<String>) -> Status {
    counterexample.map_or(Status::Holds, Status::Violated)
}

struct Checker<'a> {
    briefing: &'a Briefing,
    log: &'a MissionLog,
    speeds: Vec<f64>,
}

impl Checker<'_> {
    fn name(&self, node: ContainerId) -> &str {
        self.briefing.instance.container.name(node)
    }

    /// By how much rounding can move a node near a place.
    fn tolerance(&self, node: ContainerId, place: Place) -> f64 {
        self.speeds[node.index()] * ROUNDING / SECOND as f64
            + 1e-11 * place.distance(Place::flat(0.0, 0.0))
            + 1e-9
    }

    fn speeding(&self) -> Option<String> {
        for (node, trajectory) in self
            .briefing
            .instance
            .container
            .nodes()
            .zip(&self.log.trajectories)
        {
            let speed = self.briefing.robot(node).map_or(0.0, |robot| robot.speed);
            for (from, to) in trajectory.iter().tuple_windows() {
                let reach = speed * (to.at - from.at) as f64 / SECOND as f64;
                let length = if self.briefing.is_on_map() {
                    to.driven * (1.0 - 1e-11) - from.driven
                } else {
                    from.place.distance(to.place)
                };
                if length > reach * (1.0 + 1e-11) + self.tolerance(node, to.place) {
                    return Some(format!(
                        "{} is too fast after {} ms",
                        self.name(node),
                        milliseconds(from.at)
                    ));
                }
            }
        }
        None
    }

    /// A robot that gets from one node to the next by anything but the whole edge between them.
    fn off_the_map(&self, map: &Map) -> Option<String> {
        let nodes = self.briefing.instance.container.nodes();
        for (node, trajectory) in nodes.zip(&self.log.trajectories) {
            let passed = trajectory
                .iter()
                .filter_map(|it| Some((it.place.node?, it)));
            for ((from, before), (to, after)) in passed.tuple_windows() {
                let edge = map.edge(from, to).map(|edge| edge.length);
                let length = if from == to { Some(0.0) } else { edge };
                let tolerance = 1e-9 * after.driven;
                if length.is_none_or(|it| (after.driven - before.driven - it).abs() > tolerance) {
                    return Some(format!(
                        "{} does not follow an edge from {} to {} after {} ms",
                        self.name(node),
                        map.name(from),
                        map.name(to),
                        milliseconds(before.at)
                    ));
                }
            }
        }
        None
    }

    /// Where a node is at a moment. An edge of the length 0 takes it to several places at once.
    fn places(&self, node: ContainerId, at: Nanos) -> impl Iterator<Item = Place> + Clone {
        let mut passed: &[Waypoint] = &[];
        if self.briefing.is_on_map() {
            let trajectory = &self.log.trajectories[node.index()];
            passed = &trajectory[trajectory.partition_point(|it| it.at < at)..];
        }
        let passed = passed.iter().take_while(move |it| it.at == at);
        std::iter::once(self.log.place(node, at)).chain(passed.map(|it| it.place))
    }

    fn improper_visit(&self) -> Option<String> {
        let name = |visit: &Visit| self.briefing.instance.request.name(visit.task);
        let by_task = self.log.done().ordered_by_key(|it| it.task).collect_vec();
        for visits in by_task.chunk_by(|one, other| one.task == other.task) {
            if let Some(flaw) = self.flaw_of_team(visits) {
                return Some(format!("{} is done {flaw}", name(visits[0])));
            }
        }
        if let Some(overuse) = self.overuse() {
            return Some(overuse);
        }
        self.log.done().find_map(|visit| {
            Some(format!(
                "{} does {} {}",
                self.name(visit.robot),
                name(visit),
                self.flaw(visit)?
            ))
        })
    }

    /// What is wrong with all the visits in which one task is done.
    fn flaw_of_team(&self, visits: &[&Visit]) -> Option<&'static str> {
        let team = &self.briefing.teams[visits[0].task.index()];
        let container = &self.briefing.instance.container;
        let role = |visit: &&Visit| team.role_of(container.attributes_of(visit.robot));
        let filled = visits.iter().unique_by(|it| it.robot).counts_by(role);
        let mut roles = team.roles.iter().enumerate();
        if visits.len() > team.size() {
            Some("twice")
        } else if roles.any(|(position, role)| filled.get(&Some(position)) != Some(&role.robots)) {
            Some("without its whole team")
        } else if !visits.iter().map(|it| (it.started, it.ended)).all_equal() {
            Some("by robots that do not work at the same time")
        } else {
            None
        }
    }

    /// A robot whose tasks together need more of a resource than it has.
    fn overuse(&self) -> Option<String> {
        let instance = &self.briefing.instance;
        let mut demands = vec![Vec::new(); instance.container.len()];
        for visit in self.log.done() {
            demands[visit.robot.index()].push(instance.demand_on(visit.robot, visit.task));
        }
        instance.container.nodes().find_map(|node| {
            let mut capacity = instance.capacity(node);
            // `capacity` limits only what is planned at one time.
            capacity.truncate(instance.resources.len());
            let resource = capacity.lacking(demands[node.index()].iter()).next()?;
            let resource = &instance.resources[resource].name;
            Some(format!(
                "{} uses more {resource} than it has",
                self.name(node)
            ))
        })
    }

    fn flaw(&self, visit: &Visit) -> Option<&'static str> {
        let task = &self.briefing.tasks[visit.task.index()];
        let started = visit.started.unwrap_or(visit.ended);
        let host = self.briefing.instance.container.host(visit.robot);
        let duration = self.briefing.duration(host, visit.task);
        let is_away = |at, place: Place| {
            let mut places = self.places(visit.robot, at);
            places.all(|it| it.distance(place) > self.tolerance(visit.robot, place))
        };
        let left = visit.left.unwrap_or(visit.ended);
        if started < self.briefing.appearances[visit.task.index()] {
            Some("before it appears")
        } else if started < task.earliest || task.latest.is_some_and(|latest| started > latest) {
            Some("outside its window")
        } else if duration.is_none_or(|duration| left - started < duration) {
            Some("in less than its duration")
        } else if [started, started.midpoint(left), left]
            .into_iter()
            .any(|at| is_away(at, task.place))
        {
            Some("from another place")
        } else if is_away(visit.ended, task.last_place()) {
            Some("without going to its destination")
        } else {
            None
        }
    }

    fn links(&self, outcome: &Outcome) -> Status {
        let plan = &outcome.run.plan;
        let Some(range) = self.briefing.mission.range else {
            return Status::NotApplicable;
        };
        let Some(messages) = outcome.sections.get::<Messages>() else {
            return Status::NotChecked("the events were not observed");
        };
        if plan.run.runtime == RuntimeKind::Live || plan.network.has_processing() {
            return Status::NotChecked(
                "a message is recorded when it is processed, which is later than it arrives",
            );
        }
        let fixed = self.briefing.fixed_links();
        let is_out_of_range = |&(at, [from, to]): &(_, [ContainerId; 2])| {
            let link = plan.instance.container.link(from, to);
            let mut pairs = self.places(from, at).cartesian_product(self.places(to, at));
            let is_near = pairs.any(|(one, other)| {
                one.distance(other)
                    <= range * (1.0 + 1e-11) + self.tolerance(from, one) + self.tolerance(to, other)
            });
            !is_near && !link.is_some_and(|link| fixed.contains(link as usize))
        };
        if let Some((at, ends)) = messages.deliveries().filter(is_out_of_range).min() {
            let [from, to] = ends.map(|node| self.name(node));
            return Status::Violated(format!(
                "{to} hears {from} out of range at {} ms",
                milliseconds(at)
            ));
        }
        if messages.missing_from.is_some() {
            return Status::NotChecked(
                "it holds for the first five million messages, and no more are kept",
            );
        }
        Status::Holds
    }
}

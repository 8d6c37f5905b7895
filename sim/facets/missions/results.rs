//! From the log of a mission to its metrics and its record.

use std::collections::BTreeMap;

use huddle_missions::Briefing;
use huddle_missions::log::{MissionLog, Visit, VisitOutcome};
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::Team;
use huddle_problem::model::{ContainerId, RequestId};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_record::jobs::Quantiles;
use itertools::Itertools;

use super::record::{
    ChannelRow, Cut, MissionRecord, MissionSummary, Progress, RobotRecord, TaskRecord, VisitRecord,
};
use super::undone;
use crate::{milliseconds, percentile};

/// About so many tasks of all planned routes together are recorded for the replay.
const MAX_PLANNED: usize = 200_000;

pub fn summarise(briefing: &Briefing, log: &MissionLog, run: &Run) -> MissionSummary {
    let instance = &briefing.instance;
    let count = |outcome| {
        log.visits
            .iter()
            .filter(|visit| visit.outcome == outcome)
            .count() as u64
    };
    // A mission can be over before a task appears, if no robot is left for it.
    let due = briefing
        .appearances
        .iter()
        .filter(|at| log.is_completed || **at <= log.ended_at)
        .count() as u64;
    let until = log.makespan.unwrap_or(log.ended_at);
    let nodes = (0..log.trajectories.len()).map(ContainerId::at);
    let distances = nodes.map(|node| log.distance(node, until)).collect_vec();
    let reward = |visit: &Visit| {
        let credits = instance.base_credits(visit.robot, visit.task).ok()?;
        let delay = visit
            .started?
            .saturating_sub(briefing.tasks[visit.task.index()].earliest);
        let worth = credits.to_f64() * briefing.robot(visit.robot)?.discount_after(delay);
        Some(worth / briefing.teams[visit.task.index()].size() as f64)
    };
    let start = instance.start_of_routes();
    let wait = |visit: &Visit| {
        let since = briefing.appearances[visit.task.index()].max(start);
        milliseconds(visit.ended - since)
    };
    let waits = log.tasks_done().map(wait);
    let waits = waits.ordered_by(f64::total_cmp).collect_vec();
    let quantiles = percentile(&waits, 50).zip(percentile(&waits, 99));
    let done = waits.len() as u64;
    let closings = closings(briefing, log).into_iter().flatten();
    let expired = closings.filter(|it| it.done_by.is_none()).count();
    // A robot that comes early would wait for the window even with its whole team.
    let ready = |visit: &Visit| {
        visit
            .arrived
            .max(briefing.tasks[visit.task.index()].earliest)
    };
    let window_waits = log.done().map(|visit| ready(visit) - visit.arrived);
    let members = log.done().filter(|visit| briefing.needs_team(visit.task));
    let team_waits = members.filter_map(|visit| Some(visit.started? - ready(visit)));
    MissionSummary {
        tasks: briefing.tasks.len() as u64,
        tasks_done: done,
        tasks_missed: due.saturating_sub(done),
        tasks_expired: Some(expired as u64),
        not_done: undone::reasons(briefing, log, run),
        duplicate_visits: count(VisitOutcome::Duplicate),
        late_visits: count(VisitOutcome::Late),
        makespan_ms: log.makespan.map(|ends| milliseconds(ends - start)),
        distance: distances.iter().sum(),
        longest_distance: distances.iter().copied().fold(0.0, f64::max),
        // An empty sum would be −0.
        reward: log
            .done()
            .filter_map(reward)
            .fold(0.0, |sum, reward| sum + reward),
        task_wait_ms: quantiles.map(|(median, p99)| Quantiles {
            median,
            p99,
            mean: waits.iter().sum::<f64>() / waits.len() as f64,
        }),
        team_wait_ms: mean_ms(team_waits),
        window_wait_ms: mean_ms(window_waits),
        transmissions: log.transmissions,
        most_transmissions: log.radio.transmissions_by_node.iter().copied().max(),
        transmitted_bytes: Some(log.radio.transmitted_bytes),
        unsent_bytes: Some(log.radio.unsent_bytes),
        frame_collisions: log.channel.as_ref().map(|channel| channel.collisions),
        channel_busy: log.channel.as_ref().map(|channel| channel.busy),
    }
}

fn mean_ms(times: impl Iterator<Item = Nanos>) -> Option<f64> {
    let times = times.map(milliseconds).collect_vec();
    (!times.is_empty()).then(|| times.iter().sum::<f64>() / times.len() as f64)
}

pub fn record(briefing: &Briefing, log: &MissionLog, run: &Run) -> MissionRecord {
    let container = &briefing.instance.container;
    let closings = closings(briefing, log);
    let task = |(id, closing): (RequestId, &Option<Closing>)| TaskRecord {
        name: briefing.instance.request.name(id).to_owned(),
        x: briefing.tasks[id.index()].place.x,
        y: briefing.tasks[id.index()].place.y,
        to: briefing.tasks[id.index()]
            .destination
            .map(|to| (to.x, to.y)),
        robots: briefing.teams[id.index()].size(),
        types: types(&briefing.teams[id.index()]).collect(),
        appears_ms: milliseconds(briefing.appearances[id.index()]),
        opens_ms: milliseconds(briefing.tasks[id.index()].earliest),
        closed_ms: closing.map(|it| milliseconds(it.at)),
        done_by: closing.and_then(|it| it.done_by).map(ContainerId::index),
    };
    let visit = |(position, visit): (usize, &Visit)| VisitRecord {
        task: visit.task.index(),
        robot: visit.robot.index(),
        arrived_ms: milliseconds(visit.arrived),
        started_ms: visit.started.map(milliseconds),
        left_ms: visit.left.map(milliseconds),
        ended_ms: milliseconds(visit.ended),
        outcome: visit.outcome,
        is_under_way: log.under_way.contains(&position),
        duplicate: None,
    };
    let mut fixed_links = Vec::new();
    for link in briefing.fixed_links().ones().map(|link| link as u32) {
        let [from, to] = [container.reverse(link), link].map(|it| container.target(it).index());
        if from < to {
            fixed_links.push((from, to));
        }
    }
    MissionRecord {
        start_ms: milliseconds(briefing.instance.start_of_routes()),
        ended_ms: milliseconds(log.ended_at),
        range: briefing.mission.range,
        sensing: briefing.mission.sensing,
        fixed_links,
        cuts: cuts(run, log.ended_at),
        robots: robots(briefing, log, run),
        tasks: briefing
            .instance
            .request
            .ids()
            .zip(&closings)
            .map(task)
            .collect(),
        visits: log.visits.iter().enumerate().map(visit).collect(),
        progress: progress(briefing, log, &closings),
        channel: channel_load(log),
    }
}

fn channel_load(log: &MissionLog) -> Vec<ChannelRow> {
    let intervals = log.channel.iter().flat_map(|channel| &channel.load);
    let rows = intervals.map(|load| ChannelRow {
        time_ms: milliseconds(load.from),
        busiest: load.busiest,
        mean: load.mean,
        collisions: load.collisions,
    });
    rows.collect()
}

/// The links that have failed by a time, together if they are down for the same time.
fn cuts(run: &Run, until: Nanos) -> Vec<Cut> {
    let Some(faults) = run.events() else {
        return Vec::new();
    };
    let container = &run.plan.instance.container;
    let mut by_time: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for node in container.nodes() {
        for link in container.links(node) {
            let ends = (node.index(), container.target(link).index());
            let cuts = faults.cuts(container, link).iter();
            for time in cuts.filter(|(from, _)| *from <= until && ends.0 < ends.1) {
                by_time.entry(*time).or_default().push(ends);
            }
        }
    }
    let cut = |((from, to), links)| Cut {
        from_ms: milliseconds(from),
        until_ms: (to <= until).then(|| milliseconds(to)),
        links,
    };
    by_time.into_iter().map(cut).collect()
}

/// The number of robots of each type that a team asks for.
fn types(team: &Team) -> impl Iterator<Item = (String, usize)> {
    let roles = team.roles.iter();
    roles.filter_map(|role| Some((role.kind.as_deref()?.to_owned(), role.robots)))
}

fn robots(briefing: &Briefing, log: &MissionLog, run: &Run) -> Vec<RobotRecord> {
    let has_types = briefing.teams.iter().flat_map(types).next().is_some();
    let container = &run.plan.instance.container;
    let mut robots = Vec::new();
    for node in container.nodes() {
        let outages = run
            .events()
            .map(|events| events.outages(node))
            .unwrap_or_default();
        let outages = outages
            .into_iter()
            .filter(|(from, _)| *from <= log.ended_at);
        let outage = |(from, to)| {
            (
                milliseconds(from),
                (to <= log.ended_at).then(|| milliseconds(to)),
            )
        };
        let waypoints = log
            .corners(node)
            .into_iter()
            .map(|it| [milliseconds(it.at), it.place.x, it.place.y, it.place.z]);
        let kind = container.attributes_of(node).kind().filter(|_| has_types);
        robots.push(RobotRecord {
            kind: kind.map(ToString::to_string),
            name: container.name(node).to_owned(),
            trajectory: waypoints.collect(),
            outages: outages.map(outage).collect(),
            routes: Vec::new(),
        });
    }
    let planned: usize = log.routes.iter().map(|change| change.tasks().len()).sum();
    let longest = if planned <= MAX_PLANNED {
        usize::MAX
    } else {
        MAX_PLANNED.div_ceil(log.routes.len())
    };
    for change in &log.routes {
        let at = milliseconds(change.at);
        let routes = &mut robots[change.robot.index()].routes;
        routes.pop_if(|(since, _)| *since == at);
        routes.push((
            at,
            change
                .tasks()
                .iter()
                .take(longest)
                .map(|task| task.index())
                .collect(),
        ));
    }
    robots
}

/// A task is done, or expires.
#[derive(Clone, Copy)]
struct Closing {
    at: Nanos,
    done_by: Option<ContainerId>,
}

/// By task; `None` for one that is open at the end.
fn closings(briefing: &Briefing, log: &MissionLog) -> Vec<Option<Closing>> {
    let expiry = |latest: Option<Nanos>| {
        latest
            .filter(|at| *at < log.ended_at)
            .map(|at| Closing { at, done_by: None })
    };
    let mut closings = briefing
        .tasks
        .iter()
        .map(|task| expiry(task.latest))
        .collect_vec();
    for visit in &log.visits {
        let closing = &mut closings[visit.task.index()];
        match (visit.outcome, closing) {
            (VisitOutcome::Done, closing) => {
                *closing = Some(Closing {
                    at: visit.ended,
                    done_by: Some(visit.robot),
                });
            }
            // A task does not expire while a robot works on it.
            (VisitOutcome::Interrupted, Some(closing)) => closing.at = closing.at.max(visit.ended),
            _ => {}
        }
    }
    for visit in &log.under_way {
        closings[log.visits[*visit].task.index()] = None;
    }
    closings
}

/// What changes the counts of tasks.
enum Step<'a> {
    Appearance(usize),
    Closing(usize, Closing),
    Route(ContainerId, &'a [RequestId]),
}

fn progress(briefing: &Briefing, log: &MissionLog, closings: &[Option<Closing>]) -> Vec<Progress> {
    let appearances = briefing
        .appearances
        .iter()
        .zip(0..)
        .map(|(at, task)| (*at, Step::Appearance(task)));
    let closed = closings
        .iter()
        .zip(0..)
        .filter_map(|(it, task)| it.map(|it| (it.at, Step::Closing(task, it))));
    let planned = log
        .routes
        .iter()
        .map(|it| (it.at, Step::Route(it.robot, it.tasks())));
    let steps = appearances
        .chain(closed)
        .chain(planned)
        .filter(|(at, _)| *at <= log.ended_at);

    let mut routes: Vec<&[RequestId]> = vec![&[]; log.trajectories.len()];
    let mut holders = vec![0; closings.len()];
    let needed = |task: usize| briefing.teams[task].size();
    let mut is_open = vec![false; closings.len()];
    let mut now = Progress::default();
    let mut rows = vec![now];
    for (at, step) in steps.ordered_by_key(|(at, _)| *at) {
        match step {
            Step::Appearance(task) => {
                is_open[task] = true;
                now.open += 1;
            }
            Step::Closing(task, closing) => {
                is_open[task] = false;
                now.open -= 1;
                now.done += u64::from(closing.done_by.is_some());
                now.held_twice -= u64::from(holders[task] > needed(task));
            }
            Step::Route(robot, route) => {
                for task in std::mem::replace(&mut routes[robot.index()], route) {
                    holders[task.index()] -= 1;
                    let is_no_longer = holders[task.index()] == needed(task.index());
                    now.held_twice -= u64::from(is_open[task.index()] && is_no_longer);
                }
                for task in route {
                    holders[task.index()] += 1;
                    let is_newly = holders[task.index()] == needed(task.index()) + 1;
                    now.held_twice += u64::from(is_open[task.index()] && is_newly);
                }
            }
        }
        now.time_ms = milliseconds(at);
        rows.pop_if(|last| last.time_ms == now.time_ms);
        if rows.last().is_none_or(|last| {
            Progress {
                time_ms: now.time_ms,
                ..*last
            } != now
        }) {
            rows.push(now);
        }
    }
    rows
}

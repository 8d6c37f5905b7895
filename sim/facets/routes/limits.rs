//! Says which limit keeps robots from a task even if it is their only one: a shift, a window, a
//! length or a missing way. Planned routes and missions share these words.

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::{Infeasible, Place, Route, Task};
use huddle_problem::model::{ContainerId, Credits, Instance, RequestId};
use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::wording::{amount, counted, milliseconds};
use huddle_scenario::schema::calendar::clock_text;
use huddle_screen::wording::only_if;
use itertools::Itertools;

/// Words the limits of the routes of a problem.
pub(crate) struct RouteLimits<'a> {
    pub problem: &'a Instance,
}

impl RouteLimits<'_> {
    /// What rules out these routes, each of which has only this task; `None` if nothing does.
    pub fn why_infeasible(
        &self,
        task: RequestId,
        alone: impl Iterator<Item = (ContainerId, Route)>,
    ) -> Option<String> {
        let misses = alone.filter_map(|(node, route)| self.miss(node, &route));
        let by_limit = misses.into_group_map_by(|miss| miss.limit);
        let is_only = by_limit.len() == 1;
        let is_timed = by_limit.keys().any(|limit| !matches!(limit, Limit::Way(_)));
        let reasons = by_limit.into_iter().ordered_by_key(|(limit, _)| *limit);
        let reasons = reasons.filter_map(|(limit, misses)| {
            let robots = counted(misses.len() as u64, "robot");
            let nearest = misses
                .into_iter()
                .min_by(|one, other| one.excess.total_cmp(&other.excess))?;
            let (of_all, of_some) = limit.words();
            let expiry = if limit == Limit::Window {
                self.expiry()
            } else {
                ""
            };
            let example = only_if(!matches!(limit, Limit::Way(_)), "at best, ") + &nearest.words;
            Some(if is_only {
                format!("{of_all}{expiry}: {example}")
            } else {
                format!("{robots} {of_some}{expiry}: {example}")
            })
        });
        let reasons = reasons.collect_vec().join("; ");
        (!reasons.is_empty()).then(|| reasons + &only_if(is_timed, self.times_of(task)))
    }

    /// What rules out the route of one robot, which has only one task; `None` if nothing does.
    pub fn why_not(&self, node: ContainerId, route: &Route) -> Option<String> {
        Some(self.miss(node, route)?.words)
    }

    /// What a robot misses on a route with only one task; `None` if nothing.
    fn miss(&self, node: ContainerId, route: &Route) -> Option<Miss> {
        let name = self.problem.container.name(node);
        let robot = route.robot;
        let visit = route.visits[0];
        let finish = route.finish();
        let after = |time: Nanos, limit: Option<Nanos>| Some((time - limit?) as f64);
        let (limit, excess, words) = match route.check().err()? {
            Infeasible::NoWay => {
                let (trip, words) = missing_way(name, route);
                (Limit::Way(trip), 0.0, words)
            }
            Infeasible::Late(_) if visit.task.latest < Some(robot.earliest) => (
                Limit::ShiftBegins,
                after(robot.earliest, visit.task.latest)?,
                format!("{name} sets off at {}", self.moment(robot.earliest)),
            ),
            Infeasible::Late(_) => (
                Limit::Window,
                after(visit.starts, visit.task.latest)?,
                format!(
                    "{name} would be there at {}{}",
                    self.moment(visit.starts),
                    self.hidden_delay(visit.starts, visit.task.latest?)
                ),
            ),
            Infeasible::TooLong => (
                Limit::Length,
                finish.length - robot.max_length?,
                format!(
                    "{name} would travel {}, and its `max_length` is {}",
                    amount(finish.length),
                    amount(robot.max_length?)
                ),
            ),
            _ => (
                Limit::ShiftEnds,
                after(finish.ends, robot.latest)?,
                format!(
                    "{name} would be done at {}{}{}, and its shift ends at {}",
                    self.moment(finish.ends),
                    self.hidden_delay(finish.ends, robot.latest?),
                    last_trips(route).map_or_else(String::new, |trips| format!(", with {trips}")),
                    self.moment(robot.latest?)
                ),
            ),
        };
        Some(Miss {
            limit,
            excess,
            words,
        })
    }

    /// The duration and the window of a task, to follow a reason.
    pub fn times_of(&self, task: RequestId) -> String {
        let node = &self.problem.request.nodes[task.index()];
        let Ok(task) = Task::read(self.problem.travel(), task, node, Credits::ZERO) else {
            return String::new();
        };
        let duration = match task.duration {
            0 => "no time".to_owned(),
            duration => milliseconds(crate::milliseconds(duration)),
        };
        let opens = task.earliest.max(self.problem.start_of_routes());
        let window = match task.latest {
            Some(latest) if latest < opens => format!("until {}", self.moment(latest)),
            Some(latest) => format!("from {} to {}", self.moment(opens), self.moment(latest)),
            None if opens > self.problem.start_of_routes() => {
                format!("from {}", self.moment(opens))
            }
            None => "at any time".to_owned(),
        };
        format!("; it takes {duration}, and may start {window}")
    }

    /// A time on the clock of the scenario.
    pub fn moment(&self, time: Nanos) -> String {
        if self.problem.start_of_routes() > 0 {
            clock_text(time as f64 / SECOND as f64)
        } else if time == 0 {
            "0 s".to_owned()
        } else {
            milliseconds(crate::milliseconds(time))
        }
    }

    /// By how much a time is after its limit, if both are rounded to the same text.
    fn hidden_delay(&self, time: Nanos, limit: Nanos) -> String {
        if self.moment(time) != self.moment(limit) {
            return String::new();
        }
        let delay = milliseconds(crate::milliseconds(time - limit));
        format!(" ({delay} too late)")
    }

    /// What follows the words for being late, if a discount can take a bid below its reserve.
    pub fn expiry(&self) -> &'static str {
        let routes = self.problem.routes.as_ref();
        if routes.is_some_and(|it| it.discount < 1.0) && self.problem.request.has_reserves() {
            " (by a window or a reserve)"
        } else {
            ""
        }
    }
}

/// How long a robot with only one task drives after the work, if it does: `50 s for the way home`.
pub(crate) fn last_trips(route: &Route) -> Option<String> {
    let visit = route.visits[0];
    let trips = [
        (visit.carries, "the delivery"),
        (route.finish().ends - visit.ends(), "the way home"),
    ];
    let trips = trips.into_iter().filter(|(time, _)| *time > 0);
    let mut trips =
        trips.map(|(time, trip)| format!("{} for {trip}", milliseconds(crate::milliseconds(time))));
    let trips = trips.join(" and ");
    (!trips.is_empty()).then_some(trips)
}

/// The trip for which there is no way, on the route of a robot with only one task.
fn missing_way(robot: &str, route: &Route) -> (Trip, String) {
    let places = route.visits[0].task.places().chain(route.robot.end);
    let places = [route.robot.place].into_iter().chain(places).collect_vec();
    let is_missing = |[from, to]: &&[Place; 2]| route.travel.distance(*from, *to).is_infinite();
    let missing = places.array_windows().find_position(is_missing);
    let (position, ends) = missing.expect("the route is infinitely long");
    let trip = match position {
        0 => Trip::There,
        1 if route.visits[0].task.destination.is_some() => Trip::Delivery,
        _ => Trip::Home,
    };
    let [from, to] = ends.map(|place| route.travel.name(place).unwrap_or_default());
    (trip, format!("{robot} has no way from `{from}` to `{to}`"))
}

/// A part of a route with a single task.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Trip {
    There,
    Delivery,
    Home,
}

/// By how much a robot fails to do a task, even without any other.
struct Miss {
    limit: Limit,
    /// In the unit of the limit.
    excess: f64,
    words: String,
}

/// What rules out a route with a single task.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Limit {
    ShiftEnds,
    ShiftBegins,
    Window,
    Length,
    Way(Trip),
}

impl Limit {
    /// If it rules out all robots, and in words that follow a number of them.
    fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::ShiftEnds => ("it fits no shift", "would end after the shift"),
            Self::ShiftBegins => (
                "its window closes before any shift begins",
                "would begin the shift too late",
            ),
            Self::Window => ("no robot can reach it in time", "cannot reach it in time"),
            Self::Length => ("no robot can travel so far", "cannot travel so far"),
            Self::Way(Trip::There) => ("no robot can reach it", "cannot reach it"),
            Self::Way(Trip::Delivery) => ("no robot can deliver it", "cannot deliver it"),
            Self::Way(Trip::Home) => (
                "no robot can get to its end point afterwards",
                "cannot get to the end point afterwards",
            ),
        }
    }
}

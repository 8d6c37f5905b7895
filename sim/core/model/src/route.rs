//! Routes: container nodes are robots, request nodes are tasks at places, and what a robot takes
//! has an order.
//!
//! ```text
//!  0 s      travel       wait       work      travel      work
//!   ├──────────────────┼········┼━━━━━━━━━━┼──────────┼━━━━━━━━┤
//!                   arrives   starts      ends     arrives = starts
//!                           = earliest                 ≤ latest
//! ```
//!
//! A robot leaves its place when its shift begins, travels at its speed, and starts each task as soon
//! as it is there and the task's window is open. A delivery ends when the robot has driven on to its
//! destination. After the last task, the robot travels to its end point, if it has one.
//! A robot that never sets off stays where it is. A task is worth its
//! credits × discount ^ (seconds from `earliest` to its start): the time-discounted reward of Choi,
//! Brunet and How, IEEE Transactions on Robotics 25(4), 2009, section IV, with the time windows of
//! Ponda et al., American Control Conference, 2010.
//!
//! - [`Travel`]: how far it is from place to place, in straight lines, on a [`Map`] or by a [`Matrix`].
//! - [`RouteObjective`] and [`Score`]: which routes are better.
//! - [`OpenRoute`]: where a task fits best into a route. [`GrowingRoute`]: which of many does.
//! - [`planner`]: better routes for some [`Bidder`]s, by ruin and recreate.
//!
//! ```
//! use huddle_model::route::{Place, Robot, Route, Task, Travel};
//! use huddle_model::{Credits, RequestId};
//!
//! let robot = Robot {
//!     decay: std::f64::consts::LN_2,
//!     ..Robot::new(Place::flat(0.0, 0.0), 5.0)
//! };
//! let task = Task {
//!     request: RequestId(0),
//!     place: Place::flat(6.0, 8.0),
//!     destination: None,
//!     earliest: 0,
//!     latest: None,
//!     duration: 0,
//!     credits: Credits::ONE,
//!     threshold: Credits::ZERO,
//! };
//!
//! // The robot needs 2 s, and each halves the reward.
//! let route = Route::new(&Travel::Straight, robot, [task]);
//! assert_eq!(route.worth().to_f64(), 0.25);
//! assert_eq!(route.check(), Ok(()));
//! ```

mod attributes;
mod bidder;
mod growing;
mod insertion;
mod objective;
pub mod planner;
mod team;
#[cfg(test)]
mod tests;
mod travel;

use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::time::{Nanos, SECOND};
use crate::{Credits, Host, RequestId, Tender};

pub use attributes::{AttributeError, PlaceAttributes, ROBOT_ATTRIBUTES, TASK_ATTRIBUTES};
pub use bidder::{Bidder, Load};
pub use growing::GrowingRoute;
pub use insertion::{Insertion, OpenRoute};
pub use objective::{RouteObjective, Score};
pub use team::{Role, Team};
pub use travel::{Grid, Map, MapBuilder, MapEdge, Matrix, Travel, Trip};

/// The settings that all routes of a problem share.
#[derive(Clone, PartialEq, Debug)]
pub struct Routes {
    /// What makes routes better.
    pub objective: RouteObjective,
    /// The share of its worth that a task keeps for each second that it starts after `earliest`;
    /// above 0 and at most 1.
    pub discount: f64,
    /// How far a robot may travel; unlimited if absent.
    pub max_length: Option<MaxLength>,
    /// Whether robots without an end point of their own return to their start.
    pub returns: bool,
    /// When routes begin: with the earliest shift. The makespan counts from then, and a robot
    /// without a shift sets off then.
    pub start: Nanos,
    /// How robots get from place to place.
    pub travel: Travel,
}

impl Routes {
    /// See [`Robot::decay`].
    fn decay(&self) -> f64 {
        -libm::log(self.discount)
    }
}

impl Default for Routes {
    fn default() -> Self {
        Self {
            objective: RouteObjective::Reward,
            discount: 1.0,
            max_length: None,
            returns: false,
            start: 0,
            travel: Travel::Straight,
        }
    }
}

/// A limit on the length of a route, in the unit of `x` and `y`.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum MaxLength {
    /// The same for all robots.
    Uniform(f64),
    /// The robot's attribute of this name; a robot without it has no limit.
    Attribute(String),
}

/// A point in space.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Place {
    /// The attribute `x`.
    pub x: f64,
    /// The attribute `y`.
    pub y: f64,
    /// The attribute `z`, or 0.
    pub z: f64,
    /// The node of the map, or the row of the matrix, if the point is one.
    pub node: Option<u32>,
}

impl Place {
    /// A point at the height 0.
    pub const fn flat(x: f64, y: f64) -> Self {
        Self::new(x, y, 0.0)
    }

    /// A point that is no node.
    pub const fn new(x: f64, y: f64, z: f64) -> Self {
        Self {
            x,
            y,
            z,
            node: None,
        }
    }

    /// The point at some share of the straight line to another place.
    pub fn towards(self, other: Self, share: f64) -> Self {
        Self {
            x: self.x + share * (other.x - self.x),
            y: self.y + share * (other.y - self.y),
            z: self.z + share * (other.z - self.z),
            node: None,
        }
    }

    /// The length of the straight line to another place. For trips, see [`Travel`].
    #[inline]
    pub fn distance(self, other: Self) -> f64 {
        let x = other.x - self.x;
        let y = other.y - self.y;
        let z = other.z - self.z;
        (x * x + y * y + z * z).sqrt()
    }

    /// The diagonal of the bounding box of some places: no two of them are further apart.
    pub fn diagonal(places: impl IntoIterator<Item = Self>) -> f64 {
        let corner = |one: Self, other: Self, pick: fn(f64, f64) -> f64| Self {
            x: pick(one.x, other.x),
            y: pick(one.y, other.y),
            z: pick(one.z, other.z),
            node: None,
        };
        let mut corners = None;
        for place in places {
            let (low, high) = corners.unwrap_or((place, place));
            corners = Some((corner(low, place, f64::min), corner(high, place, f64::max)));
        }
        corners.map_or(0.0, |(low, high)| low.distance(high))
    }
}

/// A container node that travels.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Robot {
    /// Where it sets off.
    pub place: Place,
    /// Where it goes after its last task, if anywhere.
    pub end: Option<Place>,
    /// Whether it is under way in a mission. It then goes to its end point even without tasks.
    pub has_set_off: bool,
    /// When it sets off: the beginning of its shift.
    pub earliest: Nanos,
    /// When it must be done, and at its end point; never if absent.
    pub latest: Option<Nanos>,
    /// In the unit of `x` and `y` per second; above 0.
    pub speed: f64,
    /// How far it may travel; unlimited if absent.
    pub max_length: Option<f64>,
    /// The rate per second at which the worth of a task decays: −ln([`Routes::discount`]).
    pub decay: f64,
}

impl Robot {
    /// A robot that sets off at time 0, without an end point, limits or a discount.
    pub const fn new(place: Place, speed: f64) -> Self {
        Self {
            place,
            end: None,
            has_set_off: false,
            earliest: 0,
            latest: None,
            speed,
            max_length: None,
            decay: 0.0,
        }
    }

    /// How long the robot needs for a distance at its speed, rounded to whole nanoseconds. A matrix
    /// may have [other times](Travel::trip).
    #[inline]
    pub fn travel_time(&self, distance: f64) -> Nanos {
        nanos(distance / self.speed)
    }

    /// Whether the robot can travel so far. Rounding errors in a sum of distances do not count.
    #[inline]
    pub fn reaches(&self, length: f64) -> bool {
        let max_length = self.max_length.map(|it| it * (1.0 + 1e-12));
        length.is_finite() && max_length.is_none_or(|max_length| length <= max_length)
    }

    /// Whether its shift is over before this time.
    #[inline]
    pub fn is_off_duty(&self, time: Nanos) -> bool {
        self.latest.is_some_and(|latest| time > latest)
    }

    /// The share of its worth that a task keeps if it starts so much later.
    #[inline]
    pub fn discount_after(&self, delay: Nanos) -> f64 {
        if self.decay == 0.0 {
            return 1.0;
        }
        libm::exp(-self.decay * delay as f64 / SECOND as f64)
    }

    /// The visit of a task after another one, or at the beginning of a route. It may be too late.
    #[inline(always)]
    pub fn visit(&self, travel: &Travel, previous: Option<&Visit>, task: Task) -> Visit {
        let (from, leaves, travelled) = match previous {
            Some(visit) => (visit.task.last_place(), visit.ends(), visit.travelled),
            None => (self.place, self.earliest, 0.0),
        };
        let approach = travel.trip(from, task.place, self.speed);
        let arrives = leaves.saturating_add(approach.time);
        let starts = arrives.max(task.earliest);
        let delivery = self.delivery(travel, &task);
        Visit {
            task,
            arrives,
            starts,
            carries: delivery.time,
            travelled: travelled + approach.length + delivery.length,
            worth: task.credits.to_f64() * self.discount_after(starts - task.earliest),
        }
    }

    /// The trip from the place of a task to its destination; nothing if it is no delivery.
    #[inline(always)]
    pub fn delivery(&self, travel: &Travel, task: &Task) -> Trip {
        match task.destination {
            Some(to) => travel.trip(task.place, to, self.speed),
            None => Trip::default(),
        }
    }

    /// The trip from a place to its end point; nothing if it has none.
    #[inline(always)]
    pub fn way_home(&self, travel: &Travel, from: Place) -> Trip {
        match self.end {
            Some(end) => travel.trip(from, end, self.speed),
            None => Trip::default(),
        }
    }

    /// The end of a route whose last visit this is.
    #[inline(always)]
    pub fn finish(&self, travel: &Travel, last: &Visit) -> Finish {
        let way_home = self.way_home(travel, last.task.last_place());
        Finish {
            length: last.travelled + way_home.length,
            ends: last.ends().saturating_add(way_home.time),
        }
    }

    /// The end of a route without tasks.
    pub fn finish_without_tasks(&self, travel: &Travel) -> Finish {
        match self.end {
            Some(end) if self.has_set_off => {
                let Trip { length, time } = travel.trip(self.place, end, self.speed);
                let ends = self.earliest.saturating_add(time);
                Finish { length, ends }
            }
            _ => Finish::default(),
        }
    }

    /// Whether a route that ends like this is short enough, and within the robot's shift.
    #[inline]
    pub fn allows(&self, finish: Finish) -> bool {
        self.reaches(finish.length) && !self.is_off_duty(finish.ends)
    }
}

/// The end of a route, with the journey to the robot's end point.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Finish {
    /// The whole distance.
    pub length: f64,
    /// When the robot is done.
    pub ends: Nanos,
}

/// A request node at a place, as one robot values it.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Task {
    /// The request node.
    pub request: RequestId,
    /// Where it is.
    pub place: Place,
    /// If it is a delivery, where the robot drives after the `duration`. Only there is it done.
    pub destination: Option<Place>,
    /// It cannot start before this time.
    pub earliest: Nanos,
    /// It must start by this time, if there is one.
    pub latest: Option<Nanos>,
    /// How long the robot stays after the start.
    pub duration: Nanos,
    /// What it is worth if it starts at `earliest`: the robot's base credits.
    pub credits: Credits,
    /// What it must be worth to be a gain: see [`RequestNode::threshold`](crate::RequestNode::threshold).
    pub threshold: Credits,
}

impl Task {
    /// Where the robot is when the task is done.
    #[inline]
    pub fn last_place(&self) -> Place {
        self.destination.unwrap_or(self.place)
    }

    /// Its place, and its destination if it has one.
    pub fn places(&self) -> impl Iterator<Item = Place> + use<> {
        std::iter::once(self.place).chain(self.destination)
    }

    /// Closes the window before a discount at this rate takes the worth below the reserve.
    fn expire_at(&mut self, reserve: Credits, decay: f64) {
        if decay > 0.0 && reserve > Credits::ZERO {
            let seconds = libm::log(self.credits.to_f64() / reserve.to_f64()) / decay;
            let delay = (seconds * SECOND as f64) as Nanos;
            let expires = self.earliest.saturating_add(delay);
            self.latest = Some(self.latest.map_or(expires, |latest| latest.min(expires)));
        }
    }
}

/// A task on a route, with its times.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Visit {
    /// The task.
    pub task: Task,
    /// When the robot is at its place.
    pub arrives: Nanos,
    /// When it starts: on arrival, or when its window opens.
    pub starts: Nanos,
    /// How long the trip of a delivery to its destination takes; otherwise 0.
    pub carries: Nanos,
    /// The length of the route until the task is done.
    pub travelled: f64,
    /// Its discounted credits, not yet rounded.
    pub worth: f64,
}

impl Visit {
    /// When the robot leaves the place of the task.
    #[inline]
    pub fn leaves(&self) -> Nanos {
        self.starts.saturating_add(self.task.duration)
    }

    /// When the task is done, and the robot is free for the next one.
    #[inline]
    pub fn ends(&self) -> Nanos {
        self.leaves().saturating_add(self.carries)
    }

    /// Whether the task starts after its window has closed.
    #[inline]
    pub fn is_late(&self) -> bool {
        self.task.latest.is_some_and(|latest| self.starts > latest)
    }
}

/// The tasks of one robot in the order in which it visits them. A route need not be feasible.
#[derive(Clone, PartialEq, Debug)]
pub struct Route {
    /// How the robot gets from place to place.
    pub travel: Travel,
    /// Who travels.
    pub robot: Robot,
    /// In the order of time.
    pub visits: Vec<Visit>,
}

impl Route {
    /// Schedules tasks in this order, each as early as possible.
    pub fn new(travel: &Travel, robot: Robot, tasks: impl IntoIterator<Item = Task>) -> Self {
        let tasks = tasks.into_iter();
        let mut visits: Vec<Visit> = Vec::with_capacity(tasks.size_hint().0);
        for task in tasks {
            visits.push(robot.visit(travel, visits.last(), task));
        }
        Self {
            travel: travel.clone(),
            robot,
            visits,
        }
    }

    /// Its length and the time of its end; both are 0 if the robot never sets off.
    #[inline]
    pub fn finish(&self) -> Finish {
        match self.visits.last() {
            Some(last) => self.robot.finish(&self.travel, last),
            None => self.robot.finish_without_tasks(&self.travel),
        }
    }

    /// The distance from the robot's place through all tasks to its end point.
    pub fn length(&self) -> f64 {
        self.finish().length
    }

    /// The route up to the first trip for which there is no way.
    pub fn drivable(mut self) -> Self {
        let visits = self.visits.len();
        self.visits.retain(|visit| visit.travelled.is_finite());
        if self.visits.len() < visits || self.length().is_infinite() {
            self.robot.end = None;
        }
        self
    }

    /// The sum of the discounted credits of its tasks.
    pub fn worth(&self) -> Credits {
        Credits::rounded(self.visits.iter().map(|visit| visit.worth).sum())
    }

    /// Its worth less the thresholds of its tasks: what it counts for when routes are compared.
    pub fn surplus(&self) -> Credits {
        self.worth() - self.visits.iter().map(|visit| visit.task.threshold).sum()
    }

    /// Checks the time windows, the length and the shift.
    ///
    /// # Errors
    /// [`Infeasible::NoWay`], or else [`Infeasible::Late`] for the first task that is late, or else
    /// [`Infeasible::TooLong`], or else [`Infeasible::Overtime`].
    pub fn check(&self) -> Result<(), Infeasible> {
        if self.visits.is_empty() {
            // Even a stranded robot can go without tasks.
            return Ok(());
        }
        let finish = self.finish();
        if finish.length.is_infinite() {
            return Err(Infeasible::NoWay);
        }
        if let Some(visit) = self.visits.iter().find(|visit| visit.is_late()) {
            return Err(Infeasible::Late(visit.task.request));
        }
        if !self.robot.reaches(finish.length) {
            return Err(Infeasible::TooLong);
        }
        if self.robot.is_off_duty(finish.ends) {
            return Err(Infeasible::Overtime);
        }
        Ok(())
    }
}

/// Why a node cannot take some request nodes in some order.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Infeasible {
    /// The problem has no routes, or the node has no place or no speed.
    #[error("the node is not a robot")]
    NoRobot,
    /// The node does not bid on this request node, or that has no place.
    #[error("the node does not bid on one of the tasks")]
    NoBid(RequestId),
    /// This request node is on the route more than once.
    #[error("a task is on the route twice")]
    Repeated(RequestId),
    /// The node cannot hold all request nodes together.
    #[error("the node has insufficient capacity")]
    Capacity,
    /// The map or the matrix has no way for one of the trips.
    #[error("there is no way from one of its places to the next")]
    NoWay,
    /// This request node would start after its `latest`.
    #[error("a task would start too late")]
    Late(RequestId),
    /// The route is longer than the robot's maximum.
    #[error("the route is too long")]
    TooLong,
    /// The route ends after the robot's shift.
    #[error("the route would end after the shift")]
    Overtime,
}

impl Tender {
    /// What makes its routes better; `reward` if it has none.
    pub fn route_objective(&self) -> RouteObjective {
        let routes = self.routes.as_ref();
        routes.map_or(RouteObjective::Reward, |routes| routes.objective)
    }

    /// [When its routes begin](Routes::start); 0 if it has none.
    pub fn start_of_routes(&self) -> Nanos {
        self.routes.as_ref().map_or(0, |routes| routes.start)
    }

    /// How its robots get from place to place.
    pub fn travel(&self) -> &Travel {
        let routes = self.routes.as_ref();
        routes.map_or(&Travel::Straight, |routes| &routes.travel)
    }

    /// A container node as a robot; `None` if the problem has no routes, or the node has no place or
    /// no speed, as a relay need not.
    pub fn robot(&self, node: Host) -> Option<Robot> {
        Robot::read(self.routes.as_ref()?, node.attributes).ok()
    }

    /// A request node as a task of a container node; `None` if the node does not bid on it, or it
    /// has no place. With a reserve, its window ends when its discounted credits fall below that.
    pub fn task(&self, node: Host, request: RequestId) -> Option<Task> {
        let credits = self.base_credits(node, request).ok()?;
        let wanted = &self.request.nodes[request.index()];
        let mut task = Task::read(self.travel(), request, wanted, credits).ok()?;
        if let Some((reserve, routes)) = wanted.reserve().zip(self.routes.as_ref()) {
            task.expire_at(reserve, routes.decay());
        }
        Some(task)
    }

    /// The route on which a container node visits these request nodes in this order, if it is
    /// feasible. [`Route::worth`], less any reserves, is then what it adds to the welfare.
    ///
    /// # Errors
    /// The first reason why it is not, in the order of the variants of [`Infeasible`].
    pub fn route(&self, node: Host, requests: &[RequestId]) -> Result<Route, Infeasible> {
        let robot = self.robot(node).ok_or(Infeasible::NoRobot)?;
        let mut tasks = Vec::with_capacity(requests.len());
        for &request in requests {
            tasks.push(self.task(node, request).ok_or(Infeasible::NoBid(request))?);
        }
        if let Some(twice) = requests.iter().duplicates().next() {
            return Err(Infeasible::Repeated(*twice));
        }
        if !self.holds(node, requests.iter().copied()) {
            return Err(Infeasible::Capacity);
        }
        let route = Route::new(self.travel(), robot, tasks);
        route.check()?;
        Ok(route)
    }
}

/// Seconds as whole nanoseconds. The conversion saturates.
#[inline]
fn nanos(seconds: f64) -> Nanos {
    (seconds * SECOND as f64 + 0.5) as Nanos
}

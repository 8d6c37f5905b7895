//! The settings of a mission, and its tasks.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::route::{Bidder, Load, Place, Robot, Route, Task, Team, Travel};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Credits, Host, RequestId, RequestNode, Tender, Value};
use huddle_problem::model::{Instance, LinkId};
use huddle_problem::plan::faults::Channel;
use huddle_problem::plan::{Plan, SECOND};
use huddle_problem::run::Run;

use crate::Area;
use crate::strategies::scale::Fleet;
use crate::territory::Territory;

/// The section `mission` of a scenario.
#[derive(Clone, Debug)]
pub struct Mission {
    /// How robots learn of tasks.
    pub tasks: Discovery,
    /// Within this distance, a robot sees the state of tasks.
    pub sensing: f64,
    /// What a robot without a route does.
    pub idle: Idle,
    /// What idle robots explore. On a map, that is by default all of it.
    pub area: Option<Area>,
    /// The time after which the built-in strategies pass news on, or repeat what is not confirmed.
    pub beacon: Nanos,
    /// The most tasks in a bundle of `cbba`.
    pub bundle: Option<u32>,
    /// Robots within this distance are linked.
    pub range: Option<f64>,
    /// So many of the first edges of the container exist wherever their ends are.
    pub fixed_edges: usize,
    /// Whether it is given up once no task appears or is done any more.
    pub can_stall: bool,
}

named! {
    /// How robots learn of tasks.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Discovery {
        /// Every robot learns of a task when it appears.
        Announced = "announced",
        /// Only by sensing, or by message.
        Discovered = "discovered",
    }
}

named! {
    /// What a robot without a route does.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Idle {
        /// It stays where it is, or goes to its end point once it has set off.
        Wait = "wait",
        /// Once it has set off, it goes to its end point, or else to its start.
        Return = "return",
        /// It goes from one random waypoint to the next.
        Explore = "explore",
    }
}

impl Mission {
    /// When a task begins to exist; `None` if its attribute `appears` is no time from 0 to a century.
    pub fn appearance(task: &RequestNode) -> Option<Nanos> {
        let seconds = task.attribute("appears").map_or(Some(0.0), Value::number)?;
        let fits = (0.0..=100.0 * 365.25 * 86_400.0).contains(&seconds);
        fits.then(|| (seconds * SECOND as f64).round() as Nanos)
    }
}

/// The mission of a plan, if it has one.
pub fn mission_of(plan: &Plan) -> Option<&Mission> {
    plan.sections.get()
}

/// All robots and tasks of a mission, also those that no robot knows yet.
#[derive(Debug)]
pub struct Briefing {
    /// The settings.
    pub mission: Mission,
    /// The container and the request, with the true credits.
    pub instance: Arc<Instance>,
    /// What robots act on: the same, but with `bidding.bid`.
    pub as_bid: Arc<Tender>,
    /// The tasks in the order of the request, without credits. None has its `earliest` before it
    /// appears. A duration that depends on the robot is the longest.
    pub tasks: Vec<Task>,
    /// The robots that each of them needs at once.
    pub teams: Vec<Team>,
    /// When each of them appears.
    pub appearances: Vec<Nanos>,
    pub(crate) fleet: Fleet,
    /// What robots explore on a map, if they do.
    pub(crate) territory: Option<Territory>,
    pub(crate) channel: Option<Channel>,
}

impl Briefing {
    /// The briefing that a run has among its sections.
    ///
    /// # Panics
    /// When the run was not resolved as a mission.
    pub fn of(run: &Run) -> &Arc<Self> {
        run.sections.get().expect("the run is that of a mission")
    }

    /// Makes the briefing of a run.
    ///
    /// # Panics
    /// When its plan has no mission, or a request node is no task.
    pub fn new(run: &Run) -> Arc<Self> {
        let plan = &run.plan;
        let request = &plan.instance.request;
        let mut tasks = Vec::new();
        let mut appearances = Vec::new();
        for (id, node) in request.ids().zip(&request.nodes) {
            let appears = Mission::appearance(node).expect("the scenario has been checked");
            let mut task = Task::read(plan.instance.travel(), id, node, Credits::ZERO)
                .expect("the scenario has been checked");
            task.earliest = task.earliest.max(appears);
            tasks.push(task);
            appearances.push(appears);
        }
        // Only the scenario of a stored run can have a `robots` that is no team.
        let team = |task| Team::read(task).unwrap_or_default();
        let mission = mission_of(plan).expect("the plan has a mission");
        let container = &plan.instance.container;
        let robot = |node| plan.instance.robot(container.host(node));
        let travel = plan.instance.travel();
        let territory = match (travel.map(), mission.idle) {
            (Some(map), Idle::Explore) => Some(Territory::new(map, mission, tasks.len())),
            _ => None,
        };
        let robots = container.nodes().filter_map(robot);
        let fleet = match travel {
            Travel::Straight => Fleet::new(robots, mission.area),
            _ => Fleet::new(robots, None).on_map(travel, &tasks, territory.as_ref()),
        };
        Arc::new(Self {
            fleet,
            territory,
            channel: plan.network.impairment.channel,
            teams: request.nodes.iter().map(team).collect(),
            mission: mission.clone(),
            instance: Arc::clone(&plan.instance),
            as_bid: Arc::new(run.as_bid.tender.clone()),
            tasks,
            appearances,
        })
    }

    /// How robots get from place to place.
    pub fn travel(&self) -> &Travel {
        self.instance.travel()
    }

    /// Whether they follow the edges of a map.
    pub fn is_on_map(&self) -> bool {
        self.travel().map().is_some()
    }

    /// A node as a robot; `None` if it only relays messages.
    pub fn robot(&self, node: ContainerId) -> Option<Robot> {
        self.instance.robot(self.instance.container.host(node))
    }

    /// The bidders of the robots, if they have scores of their own.
    pub(crate) fn scorers(&self) -> Option<&Arc<huddle_model::bidder::Bidders>> {
        let bidders = self.as_bid.bid.as_ref()?.bidders();
        bidders.filter(|bidders| bidders.spec().scores)
    }

    /// Where a node is at first. One without a place is at the origin.
    pub fn start(&self, node: ContainerId) -> Place {
        if self.is_on_map()
            && let Some(robot) = self.robot(node)
        {
            return robot.place;
        }
        Place::of(self.instance.container.attributes_of(node)).unwrap_or(Place::flat(0.0, 0.0))
    }

    /// The directed links that exist wherever their ends are.
    pub fn fixed_links(&self) -> FixedBitSet {
        let container = &self.instance.container;
        let mut fixed = FixedBitSet::with_capacity(container.directed_links());
        if self.mission.range.is_none() {
            fixed.insert_range(..);
        }
        for edge in container.edges().iter().take(self.mission.fixed_edges) {
            let link = container.link(edge.from, edge.to).into_iter();
            let both = link.flat_map(|link: LinkId| [link, container.reverse(link)]);
            fixed.extend(both.map(|link| link as usize));
        }
        fixed
    }

    /// Whether a task needs several robots.
    pub fn needs_team(&self, task: RequestId) -> bool {
        self.teams[task.index()].is_needed()
    }

    /// The position of the role that a node can fill in the team of a task, if any.
    pub fn role(&self, node: ContainerId, task: RequestId) -> Option<usize> {
        self.teams[task.index()].role_of(self.instance.container.attributes_of(node))
    }

    /// How long a node needs for a task; `None` if the team has no place for its type, or it lacks an
    /// attribute for the formula.
    pub fn duration(&self, host: Host, task: RequestId) -> Option<Nanos> {
        self.teams[task.index()].role_of(host.attributes)?;
        let node = &self.instance.request.nodes[task.index()];
        if node.duration.is_none() {
            return Some(self.tasks[task.index()].duration);
        }
        let seconds = node.seconds_on(host.attributes)?;
        Some((seconds * SECOND as f64).round() as Nanos)
    }

    /// A task with the bid of a node as its credits, and with its duration; `None` if the node cannot
    /// do it.
    pub fn task(&self, host: Host, task: RequestId) -> Option<Task> {
        Some(Task {
            credits: self.as_bid.base_credits(host, task).ok()?,
            duration: self.duration(host, task)?,
            ..self.tasks[task.index()]
        })
    }

    /// The route of a node from its start to one task, which need not be feasible; `None` if it cannot
    /// do the task anywhere.
    pub fn route_to(&self, node: ContainerId, task: RequestId) -> Option<Route> {
        let task = self.task(self.instance.container.host(node), task)?;
        Some(Route::new(self.travel(), self.robot(node)?, [task]))
    }

    /// Whether a node that has served some tasks has the capacity to plan others.
    pub(crate) fn holds(&self, host: Host, served: &[RequestId], tasks: &[RequestId]) -> bool {
        Load::new(&self.instance, host, served, tasks).holds_all()
    }

    /// Takes the tasks off a route for which a node that has served others has no resources left.
    pub(crate) fn trim(&self, host: Host, served: &[RequestId], route: &mut Vec<RequestId>) {
        if self.instance.resources.is_empty() {
            return;
        }
        let mut served = [served, route].concat();
        if self.holds(host, &served, &[]) {
            return;
        }
        served.truncate(served.len() - route.len());
        route.retain(|task| {
            let fits = self.holds(host, &served, &[*task]);
            if fits {
                served.push(*task);
            }
            fits
        });
    }

    /// A node as a bidder on some tasks, which has served others and sets off as `robot` says.
    pub(crate) fn bidder(
        &self,
        host: Host,
        robot: Robot,
        served: &[RequestId],
        tasks: &[RequestId],
    ) -> Bidder {
        let mut bidder =
            Bidder::after(&self.as_bid, host, served, tasks).expect("the node is a robot");
        bidder.robot = robot;
        for task in &mut bidder.tasks {
            *task = task.and_then(|task| {
                Some(Task {
                    earliest: self.tasks[task.request.index()].earliest,
                    duration: self.duration(host, task.request)?,
                    ..task
                })
            });
        }
        bidder
    }
}

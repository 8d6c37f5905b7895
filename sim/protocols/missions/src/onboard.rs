//! What a robot knows: its own state, what it has sensed, and what it was told.

use std::collections::BTreeMap;
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::route::{Infeasible, Place, Robot, Route, RouteObjective, Task, Team, Travel};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Credits, Local, LocalLink, RequestId};
use huddle_problem::plan::faults::Channel;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::percept::{Status, TaskState};
use crate::{Briefing, Discovery, MissionEvent};

/// The bytes of a task's number in a message, and of its places, its window and its duration.
pub(crate) const ID_BYTES: usize = 4;
pub(crate) const TASK_BYTES: usize = 48;

/// What a robot knows, and the route that it drives.
#[derive(Clone, Debug)]
pub struct Onboard {
    pub(crate) briefing: Arc<Briefing>,
    local: Arc<Local>,
    /// `None` if it only relays messages.
    pub(crate) robot: Option<Robot>,
    /// By task; `None` if this robot cannot do it.
    terms: Arc<[Option<Terms>]>,
    pub(crate) now: Nanos,
    pub(crate) status: Status,
    pub(crate) neighbours: Vec<ContainerId>,
    pub(crate) radio_free_at: Nanos,
    pub(crate) queued_frames: usize,
    /// How long it has lately had to wait for the shared channel: a moving average.
    pub(crate) access_delay: Nanos,
    tasks: TaskNews,
    /// The tasks at which it has seen another robot, and until when it trusts that one.
    pub(crate) taken: BTreeMap<RequestId, Nanos>,
    pub(crate) route: Vec<RequestId>,
}

/// What a robot bids on a task, and how long it needs for it.
#[derive(Clone, Copy, Debug)]
struct Terms {
    credits: Credits,
    duration: Nanos,
}

/// The tasks that a robot knows of, and which of them are done or expired. Strategies pass this on
/// in their messages.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TaskNews {
    known: FixedBitSet,
    pub(crate) closed: FixedBitSet,
    is_announced: bool,
}

impl TaskNews {
    /// Its size in a message. Of a task that is closed, or that everybody knows, only the number is
    /// of use.
    pub fn bytes(&self) -> usize {
        let closed = self.closed.count_ones(..);
        let open = if self.is_announced {
            0
        } else {
            self.known.count_ones(..) - closed
        };
        closed * ID_BYTES + open * (ID_BYTES + TASK_BYTES)
    }

    /// Whether all robots learn of a task when it appears, so that none need tell of it.
    pub fn are_announced(&self) -> bool {
        self.is_announced
    }

    /// The open tasks that were not announced to everybody.
    pub(crate) fn discovered(&self) -> FixedBitSet {
        if self.is_announced {
            return FixedBitSet::new();
        }
        let mut open = self.known.clone();
        open.difference_with(&self.closed);
        open
    }
}

/// Why a robot cannot set out on a route.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum RouteError {
    /// It has not learned of the task with this name.
    #[error("the robot does not know of the task `{0}` yet")]
    Unknown(String),
    /// It does not bid on the task with this name.
    #[error("the robot cannot do the task `{0}`")]
    NoBid(String),
    /// The task with this name is there twice.
    #[error("the task `{0}` is on the route twice")]
    Repeated(String),
    /// The tasks that it has not begun exceed its `capacity`, or the resources that it has left.
    #[error("the robot has insufficient capacity for this route")]
    Capacity,
}

impl Onboard {
    pub(crate) fn new(briefing: &Arc<Briefing>, local: &Local) -> Self {
        let instance = &briefing.instance;
        let robot = briefing.robot(local.id);
        let terms = |task| {
            let Task {
                credits, duration, ..
            } = robot.and(briefing.task(local.host(), task))?;
            Some(Terms { credits, duration })
        };
        let none = FixedBitSet::with_capacity(briefing.tasks.len());
        // A robot knows of the radio only what it hears.
        let links = local
            .links
            .iter()
            .map(|link| LocalLink { loss: 0.0, ..*link });
        Self {
            briefing: Arc::clone(briefing),
            local: Arc::new(Local {
                links: links.collect(),
                ..local.clone()
            }),
            robot,
            terms: instance.request.ids().map(terms).collect(),
            now: 0,
            status: Status::at(briefing.start(local.id)),
            neighbours: Vec::new(),
            radio_free_at: 0,
            queued_frames: 0,
            access_delay: 0,
            tasks: TaskNews {
                known: none.clone(),
                closed: none,
                is_announced: briefing.mission.tasks == Discovery::Announced,
            },
            taken: BTreeMap::new(),
            route: Vec::new(),
        }
    }

    /// Its name, its attributes, and all links that it may ever have. Their `loss` is hidden, and
    /// reads as 0.
    pub fn local(&self) -> &Arc<Local> {
        &self.local
    }

    /// Its address in messages.
    pub fn id(&self) -> ContainerId {
        self.local.id
    }

    /// The name of a node.
    pub fn name_of(&self, node: ContainerId) -> &str {
        self.briefing.instance.container.name(node)
    }

    /// The time since the start of the mission.
    pub fn now(&self) -> Nanos {
        self.now
    }

    /// Where it is. On a map, that can be on an edge, so trips begin where it is
    /// [when free](Self::when_free).
    pub fn position(&self) -> Place {
        self.status.leg.place(self.now)
    }

    /// The nodes that it can hear, in ascending order.
    pub fn neighbours(&self) -> &[ContainerId] {
        &self.neighbours
    }

    /// The other nodes, which it cannot hear.
    pub(crate) fn out_of_range(&self) -> impl Iterator<Item = ContainerId> {
        let nodes = self.briefing.instance.container.nodes();
        nodes.filter(|node| *node != self.id() && self.neighbours.binary_search(node).is_err())
    }

    /// When all that it has sent to its neighbours before this step will have left; a time in the past
    /// if its radio is free. On a shared channel, other robots can delay that.
    pub fn radio_free_at(&self) -> Nanos {
        self.radio_free_at
    }

    /// The radio channel that it shares with the other robots; `None` if each pair has its own link.
    pub fn channel(&self) -> Option<Channel> {
        self.briefing.channel
    }

    /// How many of its messages from before this step wait for the shared channel, or are on the air.
    pub fn queued_frames(&self) -> usize {
        self.queued_frames
    }

    /// How far it is from place to place.
    pub fn travel(&self) -> &Travel {
        self.briefing.travel()
    }

    /// What makes routes better.
    pub fn objective(&self) -> RouteObjective {
        self.briefing.instance.route_objective()
    }

    /// The tasks that it knows of and believes to be open, with its own, in ascending order.
    pub fn open_tasks(&self) -> impl Iterator<Item = RequestId> {
        let unfinished = self.tasks.known.difference(&self.tasks.closed);
        unfinished
            .map(RequestId::at)
            .filter(|task| !self.taken.contains_key(task))
    }

    /// The tasks that it knows to be done or expired.
    pub fn closed_tasks(&self) -> impl Iterator<Item = RequestId> {
        self.tasks.closed.ones().map(RequestId::at)
    }

    /// Whether a task is among the [open](Self::open_tasks) ones.
    pub fn is_open(&self, task: RequestId) -> bool {
        self.knows(task)
            && !self.tasks.closed.contains(task.index())
            && !self.taken.contains_key(&task)
    }

    /// Whether it has learned of a task.
    pub fn knows(&self, task: RequestId) -> bool {
        self.tasks.known.contains(task.index())
    }

    /// Whether a task that it knows of is within its sensing radius.
    pub fn sees(&self, task: RequestId) -> bool {
        let place = self.briefing.tasks[task.index()].place;
        self.knows(task) && self.position().distance(place) <= self.briefing.mission.sensing
    }

    /// The place and the times of a task that it knows of, with its bid as the credits; these are 0
    /// if it cannot do the task.
    pub fn details(&self, task: RequestId) -> Option<Task> {
        let mut details = self.briefing.tasks[task.index()];
        if let Some(terms) = self.terms[task.index()] {
            details.credits = terms.credits;
            details.duration = terms.duration;
        }
        self.knows(task).then_some(details)
    }

    /// The same, but `None` if it cannot do the task.
    pub fn task(&self, task: RequestId) -> Option<Task> {
        self.terms[task.index()].and(self.details(task))
    }

    /// The robots that a task that it knows of needs at once.
    pub fn team(&self, task: RequestId) -> Option<&Team> {
        self.knows(task).then(|| &self.briefing.teams[task.index()])
    }

    /// The robots that wait at the task at which it waits for a team, in the order of their arrivals.
    /// It is one of them; if it does not wait, there are none.
    pub fn waiting(&self) -> &[ContainerId] {
        match self.working_on() {
            Some(_) => &[],
            None => &self.status.company,
        }
    }

    /// The tasks that it has learned of, also closed ones.
    pub(crate) fn known_tasks(&self) -> impl Iterator<Item = RequestId> {
        self.tasks.known.ones().map(RequestId::at)
    }

    /// Whether robots rank tasks by the [scores](Self::score) of their bidders.
    pub(crate) fn has_own_scores(&self) -> bool {
        self.briefing.scorers().is_some()
    }

    /// The number by which it ranks a task, higher being better: that of its bidder, or else this one.
    /// A strategy that calls this says so in `Describe::takes_scores`.
    pub fn score(&self, task: RequestId, built_in: f64) -> f64 {
        self.briefing.scorers().map_or(built_in, |bidders| {
            let instance = &self.briefing.instance;
            bidders.locate(self.id(), self.position(), &instance.request, &self.route);
            if let Some(free) = self.when_free() {
                bidders.move_origin(self.id(), free.place, self.rest_of_edge());
            }
            bidders.score(instance, self.local().host(), task, built_in)
        })
    }

    /// The task on which it works, or whose load it carries. It is the first of its route.
    pub fn working_on(&self) -> Option<RequestId> {
        self.status.work(self.now).map(|work| work.task)
    }

    /// Where and when it can set off anew, with what is left of its range: after its work, or at the
    /// end of its edge. `None` if it only relays messages.
    pub fn when_free(&self) -> Option<Robot> {
        Some(self.status.when_free(self.robot?, self.now))
    }

    /// How long it takes to finish the edge of a map on which it is; 0 if it is at a node, or at work.
    pub fn rest_of_edge(&self) -> Nanos {
        match self.working_on() {
            Some(_) => 0,
            None => self.status.leg.turning_point(self.now).at - self.now,
        }
    }

    /// Whether it has the capacity for these tasks together, when it is free. The tasks that it has
    /// done by then have used up their resources.
    pub fn holds(&self, tasks: impl IntoIterator<Item = RequestId>) -> bool {
        let work = self.working_on();
        let tasks = tasks.into_iter().filter(|task| Some(*task) != work);
        let served = self.status.served_when_free(self.now);
        self.briefing
            .holds(self.local.host(), &served, &tasks.collect_vec())
    }

    /// Its tasks in order. One that it knows not to be open is taken off.
    pub fn route(&self) -> &[RequestId] {
        &self.route
    }

    /// Its route without the task on which it works.
    pub fn ahead(&self) -> &[RequestId] {
        let work = self.working_on();
        self.route
            .strip_prefix(work.as_slice())
            .unwrap_or(&self.route)
    }

    /// The times of a route that begins [when it is free](Self::when_free). The task on which it
    /// works is left out.
    ///
    /// # Errors
    /// Why the route is not feasible.
    pub fn schedule(&self, route: &[RequestId]) -> Result<Route, Infeasible> {
        let robot = self.when_free().ok_or(Infeasible::NoRobot)?;
        let ahead = route
            .iter()
            .copied()
            .filter(|task| Some(*task) != self.working_on());
        let tasks = ahead
            .clone()
            .map(|task| self.task(task).ok_or(Infeasible::NoBid(task)));
        let tasks: Vec<Task> = tasks.try_collect()?;
        if let Some(twice) = route.iter().duplicates().next() {
            return Err(Infeasible::Repeated(*twice));
        }
        if !self.holds(ahead) {
            return Err(Infeasible::Capacity);
        }
        let route = Route::new(self.travel(), robot, tasks);
        route.check().map(|()| route)
    }

    /// Changes its course. Tasks that it knows not to be open are left out. If the task on which it
    /// works is not the first, that work is lost; but one whose load it carries stays the first.
    /// Windows, limits and ways are not checked: the robot would come late, or be stranded.
    ///
    /// # Errors
    /// Why it cannot set out on the route. It then keeps the old one.
    pub fn set_route(&mut self, mut route: Vec<RequestId>) -> Result<(), RouteError> {
        let name = |task: &RequestId| self.briefing.instance.request.name(*task).to_owned();
        if let Some(task) = route.iter().find(|task| !self.knows(**task)) {
            return Err(RouteError::Unknown(name(task)));
        }
        route.retain(|task| self.is_open(*task));
        if self.working_on().is_some_and(|task| self.is_open(task)) {
            self.status.keep_load(&mut route);
        }
        if route == self.route {
            return Ok(());
        }
        if let Some(task) = route.iter().find(|task| self.task(**task).is_none()) {
            return Err(RouteError::NoBid(name(task)));
        }
        if let Some(task) = route.iter().duplicates().next() {
            return Err(RouteError::Repeated(name(task)));
        }
        let is_within_capacity = if route.first().copied() == self.working_on() {
            self.holds(route.iter().copied())
        } else {
            // Work that it abandons uses nothing up.
            let host = self.local.host();
            self.briefing.holds(host, &self.status.served, &route)
        };
        if !is_within_capacity {
            return Err(RouteError::Capacity);
        }
        self.route = route;
        Ok(())
    }

    /// Goes on with these tasks after its work. They must be distinct, and within its `capacity`.
    pub(crate) fn set_ahead(&mut self, tasks: &[RequestId]) {
        let work = self.working_on();
        let is_left = |task: &&RequestId| self.is_open(**task) && Some(**task) != work;
        self.route = work
            .iter()
            .chain(tasks.iter().filter(is_left))
            .copied()
            .collect();
        // A partner can only estimate what the robot has used up.
        self.trim_route();
        if self.briefing.is_on_map() {
            self.drop_infeasible();
        }
    }

    /// Gives up the tasks that no longer fit. A plan that is a moment old can be far off on a map, where
    /// the robot may have entered a long one-way street since.
    fn drop_infeasible(&mut self) {
        let Some(free) = self.when_free() else {
            return;
        };
        let mut last = None;
        let mut route = std::mem::take(&mut self.route);
        route.retain(|id| {
            let Some(task) = self
                .task(*id)
                .filter(|it| self.working_on() != Some(it.request))
            else {
                return true;
            };
            let visit = free.visit(self.travel(), last.as_ref(), task);
            let fits = !visit.is_late() && free.allows(free.finish(self.travel(), &visit));
            if fits {
                last = Some(visit);
            }
            fits
        });
        self.route = route;
    }

    /// Gives up the tasks for which it has no resources left.
    pub(crate) fn trim_route(&mut self) {
        let host = self.local.host();
        self.briefing
            .trim(host, &self.status.served, &mut self.route);
    }

    /// What it can tell others about tasks.
    pub fn news(&self) -> &TaskNews {
        &self.tasks
    }

    /// Takes in what another robot knows. Returns whether any of it is new.
    pub fn learn(&mut self, news: &TaskNews) -> bool {
        if news.known.is_subset(&self.tasks.known) && news.closed.is_subset(&self.tasks.closed) {
            return false;
        }
        self.tasks.known.union_with(&news.known);
        self.tasks.closed.union_with(&news.closed);
        self.route
            .retain(|task| !news.closed.contains(task.index()));
        true
    }

    /// Takes in what it was told about one task. A task that has not appeared is ignored.
    pub fn learn_of(&mut self, task: RequestId, is_closed: bool) {
        if self.briefing.appearances[task.index()] > self.now {
            return;
        }
        self.tasks.known.insert(task.index());
        if is_closed {
            self.tasks.closed.insert(task.index());
            self.route.retain(|other| *other != task);
        }
    }

    /// Takes in what it sees. `grace` is how long it waits to hear that another robot has finished.
    pub(crate) fn observe<M>(
        &mut self,
        task: RequestId,
        state: TaskState,
        grace: Nanos,
    ) -> Option<MissionEvent<M>> {
        let was_open = self.is_open(task);
        let was_closed = self.tasks.closed.contains(task.index());
        self.tasks.known.insert(task.index());
        self.tasks.closed.set(task.index(), state.is_closed());
        self.taken.remove(&task);
        if let TaskState::InWork(ends) = state {
            self.taken.insert(task, ends.saturating_add(grace));
        }
        if self.is_open(task) {
            return (!was_open).then_some(MissionEvent::TaskSeen(task));
        }
        self.route.retain(|other| *other != task);
        (!was_closed).then_some(MissionEvent::TaskDone(task))
    }
}

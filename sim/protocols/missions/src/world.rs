//! The world of a mission: where the robots are, and what becomes of the tasks.
//!
//! There are no time steps. Whenever a robot changes its course, the world solves for what follows
//! from that, and puts it on an agenda. An entry is void once a robot that it concerns has changed
//! its course again.
//!
//! - `driving`: routes, visits, and what idle robots do.
//! - `exploring`: the waypoints of idle robots.
//! - `deliveries`: robots that carry a load.
//! - `teams`: robots that wait for each other at a task.
//! - `sensing`: which tasks a robot sees, and which robots it hears.
//! - `radio`, `medium`, `load`: what robots send, the channel that they may share, and how busy it is.
//! - `oracle`: the strategy `central`.
//! - `homecoming`: when the work is over, and the way home.
//! - `patience`: when a mission is given up.
//! - `obstacles`, `shortages`: why tasks are not done, and who is missing for a team.
//! - `ending`: the log so far, and the outcome.

mod deliveries;
mod driving;
mod ending;
mod exploring;
mod homecoming;
mod load;
mod medium;
mod obstacles;
mod oracle;
mod patience;
mod radio;
mod sensing;
mod shortages;
mod teams;

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::route::Robot;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::LinkId;
use huddle_problem::outcome::Outcome;
use huddle_problem::run::Run;
use huddle_problem::sections::Sections;
use huddle_protocol::Signal;
use huddle_runtime::ending::Ended;
use huddle_runtime::world::{AirEvent, Departure, Frame, Transmission, World};

use self::driving::Goal;
use self::homecoming::Phase;
use self::medium::Medium;
pub use self::oracle::Oracle;
use self::patience::Patience;
use self::radio::LinkQueues;
use crate::log::{GivenUp, Learned, MissionLog};
use crate::percept::{Action, Observation, Percept, Status, TaskState};
use crate::{Briefing, Discovery};

pub struct MissionWorld {
    briefing: Arc<Briefing>,
    seed: u64,
    now: Nanos,
    agenda: BinaryHeap<Reverse<(Nanos, Change)>>,
    bodies: Vec<Body>,
    tasks: Vec<TaskState>,
    /// By task that needs a team, the robots that wait or work there, in the order of their arrivals.
    gathered: Vec<Vec<ContainerId>>,
    /// How many tasks are neither done nor expired.
    unfinished: usize,
    /// The tasks that any robot has learned of.
    discovered: FixedBitSet,
    phase: Phase,
    /// When a robot last drove towards its end point.
    homeward_until: Nanos,
    /// The directed links that exist everywhere, and those that exist at present.
    fixed: FixedBitSet,
    linked: FixedBitSet,
    faults: Arc<FaultTimeline>,
    /// The shared channel. Without one, each link has a queue.
    medium: Option<Medium>,
    link_queues: LinkQueues,
    notified: Vec<ContainerId>,
    oracle: Option<Oracle>,
    patience: Patience,
    /// When something last happened, and when the mission ended.
    changed_at: Nanos,
    ended_at: Option<Nanos>,
    /// Whether a task has changed or been visited since a follower last asked.
    has_milestone: bool,
    log: MissionLog,
}

/// A node in the world.
struct Body {
    /// `None` if it only relays messages.
    robot: Option<Robot>,
    is_up: bool,
    /// When it is yet to come up. The faults of one moment happen one by one, so the clock cannot tell
    /// whether such a moment has passed.
    restarts: VecDeque<Nanos>,
    status: Status,
    /// Counts its changes of course.
    course: u64,
    /// What it drives to, or stays at.
    goal: Option<Goal>,
    /// Whether its leg leads to its end point.
    is_homeward: bool,
    route: Vec<RequestId>,
    /// The route that it set out on, which ends with `route`.
    planned: Arc<[RequestId]>,
    /// The position in the log of the visit at which it stays.
    visit: usize,
    /// How many random waypoints it has reached.
    waypoints: u64,
    /// Each task as it last saw it.
    seen: Vec<TaskState>,
    /// What it has not been told yet; `None` if not even its status has changed.
    untold: Option<Vec<Observation>>,
}

/// An entry of the agenda. Those of one moment happen in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    Appearance(RequestId),
    Expiry(RequestId),
    /// A robot's leg or stay is over, or its shift begins.
    Due {
        robot: ContainerId,
        course: u64,
    },
    /// A task comes into view.
    Sight {
        robot: ContainerId,
        course: u64,
        task: RequestId,
    },
    /// The ends of a link come into range, or leave it. `courses` is the sum of theirs.
    Range {
        link: LinkId,
        courses: u64,
    },
}

impl MissionWorld {
    pub fn new(run: &Run, oracle: Option<Oracle>) -> Self {
        let briefing = Briefing::of(run);
        let container = &run.plan.instance.container;
        let tasks = vec![TaskState::Hidden; briefing.tasks.len()];
        let body = |node| Body {
            robot: briefing.robot(node),
            is_up: false,
            restarts: restarts(run, node),
            status: Status::at(briefing.start(node)),
            course: 0,
            goal: None,
            is_homeward: false,
            route: Vec::new(),
            planned: Arc::default(),
            visit: 0,
            waypoints: 0,
            seen: tasks.clone(),
            untold: None,
        };
        let appearances = briefing.tasks.iter().zip(&briefing.appearances);
        let agenda = appearances.map(|(task, at)| Reverse((*at, Change::Appearance(task.request))));
        let start = briefing.instance.start_of_routes();
        let medium = |channel| Medium::new(channel, run.seed, container.len(), start);
        let mut world = Self {
            seed: run.seed,
            now: 0,
            agenda: agenda.collect(),
            bodies: container.nodes().map(body).collect(),
            gathered: vec![Vec::new(); tasks.len()],
            unfinished: tasks.len(),
            discovered: FixedBitSet::with_capacity(tasks.len()),
            phase: Phase::Working,
            homeward_until: 0,
            tasks,
            fixed: briefing.fixed_links(),
            linked: briefing.fixed_links(),
            faults: Arc::clone(run.timeline()),
            medium: run.plan.network.impairment.channel.map(medium),
            link_queues: LinkQueues::new(container.len()),
            notified: Vec::new(),
            oracle,
            patience: Patience::new(run, briefing),
            changed_at: 0,
            ended_at: None,
            has_milestone: false,
            log: MissionLog::new(briefing),
            briefing: Arc::clone(briefing),
        };
        for node in container.nodes() {
            world.watch_links(node);
        }
        for node in container.nodes() {
            if run
                .events()
                .is_none_or(|events| events.is_present_at_start(node))
            {
                world.switch_on(node, false);
            }
        }
        world
    }

    fn body(&mut self, node: ContainerId) -> &mut Body {
        &mut self.bodies[node.index()]
    }

    fn schedule(&mut self, at: Nanos, change: Change) {
        self.agenda.push(Reverse((at, change)));
    }

    /// Gives a node a percept with its status, to which observations can be added.
    fn notify(&mut self, node: ContainerId) -> &mut Vec<Observation> {
        self.bodies[node.index()].untold.get_or_insert_with(|| {
            self.notified.push(node);
            Vec::new()
        })
    }

    fn is_void(&self, change: Change) -> bool {
        match change {
            Change::Appearance(_) => false,
            Change::Expiry(task) => self.tasks[task.index()].is_closed(),
            Change::Due { robot, course } | Change::Sight { robot, course, .. } => {
                self.bodies[robot.index()].course != course
            }
            Change::Range { link, courses } => self.courses_at(link) != courses,
        }
    }

    fn apply(&mut self, change: Change) {
        match change {
            Change::Appearance(task) => self.appear(task),
            Change::Expiry(task) => {
                if self.tasks[task.index()] == TaskState::Open {
                    self.set_state(task, TaskState::Expired);
                }
            }
            Change::Due { robot, .. } => self.go_on(robot),
            Change::Sight { robot, task, .. } => self.watch_task(robot, task),
            Change::Range { link, .. } => self.watch_link(link),
        }
    }

    fn appear(&mut self, task: RequestId) {
        if self.briefing.mission.tasks == Discovery::Announced {
            for node in self.briefing.instance.container.nodes() {
                self.show(node, task, TaskState::Open);
            }
        }
        self.set_state(task, TaskState::Open);
        if let Some(latest) = self.briefing.tasks[task.index()].latest {
            self.schedule((latest + 1).max(self.now), Change::Expiry(task));
        }
    }

    fn set_state(&mut self, task: RequestId, state: TaskState) {
        self.tasks[task.index()] = state;
        self.has_milestone = true;
        if state.is_closed() {
            self.unfinished -= 1;
            self.doubt_the_rest();
        }
        if let Some(oracle) = &mut self.oracle {
            oracle.note_task(state);
        }
        for node in self.briefing.instance.container.nodes() {
            self.watch_task(node, task);
        }
        if state == TaskState::Expired {
            self.note_shortage(task);
            self.disperse(task);
        }
    }

    fn switch_on(&mut self, node: ContainerId, has_memory: bool) {
        let body = self.body(node);
        body.is_up = true;
        // It may have paused at the very moment at which it saw a task.
        let mut untold = body.untold.take().unwrap_or_default();
        untold.retain(|it| has_memory && matches!(it, Observation::Task(..)));
        if !has_memory {
            body.seen.fill(TaskState::Hidden);
        }
        self.notify(node).push(Observation::Started);
        self.notify(node).extend(untold);
        for task in self.briefing.instance.request.ids() {
            let is_announced = self.briefing.mission.tasks == Discovery::Announced
                && self.tasks[task.index()] != TaskState::Hidden;
            if is_announced && self.body(node).seen[task.index()] == TaskState::Hidden {
                self.show(node, task, TaskState::Open);
            }
        }
        self.tell_neighbours(node, Observation::NeighbourUp);
        self.doubt_the_rest();
        self.halt(node);
        self.steer(node);
    }

    fn switch_off(&mut self, node: ContainerId) {
        self.tell_neighbours(node, Observation::NeighbourDown);
        self.body(node).is_up = false;
        self.use_medium(|medium, _| medium.switch_off(node));
        self.doubt_the_rest();
        self.set_route(node, Vec::new());
    }

    /// Lets all happen that is due by this time, apart from what happens on the shared channel.
    fn advance_robots(&mut self, now: Nanos) {
        while self.ended_at.is_none() {
            // The oracle plans once all changes of a moment have happened.
            if self.next_on_agenda() != Some(self.now) {
                if !self.is_work_over() {
                    self.consult_oracle();
                } else if !self.is_anybody_due_home() && self.standstills().is_empty() {
                    self.ended_at = Some(self.now);
                    return;
                } else if self.phase != Phase::Recalled {
                    self.recall();
                    continue;
                }
            }
            let due = self.next_on_agenda().filter(|at| *at <= now);
            let stalls_at = self.patience.ends_at();
            if self.phase != Phase::Recalled && due.unwrap_or(now) > stalls_at {
                if self.is_search_promising() {
                    self.patience.note_progress(due.unwrap_or(now));
                } else if self.allow_for_blocked_teams() {
                    continue;
                } else {
                    self.log.given_up = Some(GivenUp::Stalled);
                    self.ended_at = Some(stalls_at);
                    return;
                }
            }
            if due.is_none() {
                self.now = self.now.max(now);
                return;
            }
            if let Some(Reverse((at, change))) = self.agenda.pop() {
                self.now = at;
                self.changed_at = at;
                self.apply(change);
            }
        }
    }

    fn next_on_agenda(&mut self) -> Option<Nanos> {
        while let Some(&Reverse((at, change))) = self.agenda.peek() {
            if !self.is_void(change) {
                return Some(at);
            }
            self.agenda.pop();
        }
        None
    }
}

impl World for MissionWorld {
    fn advance(&mut self, now: Nanos) {
        self.advance_robots(now);
        if !self.is_over() {
            self.use_medium(|medium, audience| medium.advance(now, audience));
        }
    }

    fn next_change(&mut self) -> Option<Nanos> {
        let on_air = self.medium.as_mut().and_then(Medium::next_change);
        self.next_on_agenda().into_iter().chain(on_air).min()
    }

    fn act(&mut self, node: ContainerId, action: &Signal) {
        let action: &Action = action.get().expect("only pilots act in a mission");
        if let Some(jitter) = action.jitter {
            self.use_medium(|medium, _| medium.note_jitter(node, jitter));
        }
        if action.asks_for_channel {
            self.use_medium(|medium, audience| medium.ask_for_channel(node, audience));
        }
        let learned = action.closed.iter().map(|task| Learned {
            at: self.now,
            robot: node,
            task: *task,
        });
        self.log.learned.extend(learned);
        if let Some(delay) = action.longest_timer {
            self.patience.note_wait(self.now, delay);
        }
        if let Some(route) = &action.route
            && self.phase != Phase::Recalled
            && !self.is_over()
        {
            // On live actors, a robot can have done a task since its last percept.
            let body = &self.bodies[node.index()];
            let mut route = route.clone();
            route.retain(|task| !body.seen[task.index()].is_closed());
            body.status.keep_load(&mut route);
            let host = self.briefing.instance.container.host(node);
            self.briefing.trim(host, &body.status.served, &mut route);
            let duration = self.time_for(node, &route);
            self.patience.note_wait(self.now, duration);
            self.set_route(node, route);
        }
    }

    fn apply_fault(&mut self, node: ContainerId, fault: Step) {
        match fault {
            Step::Down { .. } => self.switch_off(node),
            Step::Up { memory } => {
                self.body(node).restarts.pop_front();
                self.switch_on(node, memory);
            }
            Step::ProblemChanged(_) => return,
        }
        self.changed_at = self.now;
        if let Some(oracle) = &mut self.oracle {
            oracle.note_fault();
        }
        self.consult_oracle();
    }

    fn take_notified(&mut self) -> Vec<ContainerId> {
        std::mem::take(&mut self.notified)
    }

    fn take_percept(&mut self, node: ContainerId) -> Option<Signal> {
        let body = self.body(node);
        if !body.is_up {
            return None;
        }
        let observations = body.untold.take()?;
        Some(Signal::new(Percept {
            status: body.status.clone(),
            observations,
            queue: self.medium.as_mut().map(|medium| medium.take_queue(node)),
        }))
    }

    fn link_length(&self, from: ContainerId, to: ContainerId) -> Option<f64> {
        let link = self.briefing.instance.container.link(from, to)?;
        let place = |node: ContainerId| self.bodies[node.index()].status.leg.place(self.now);
        self.linked
            .contains(link as usize)
            .then(|| place(from).distance(place(to)))
    }

    fn note_transmission(&mut self, transmission: Transmission, departures: Vec<Departure>) {
        self.link_queues.enter(transmission, departures);
    }

    fn transmit(&mut self, frame: Frame) {
        self.use_medium(|medium, audience| medium.transmit(frame, audience));
    }

    fn take_air_events(&mut self) -> Vec<AirEvent> {
        self.medium
            .as_mut()
            .map(Medium::take_events)
            .unwrap_or_default()
    }

    fn take_milestone(&mut self) -> bool {
        std::mem::take(&mut self.has_milestone)
    }

    fn snapshot(&self, until: Nanos) -> Sections {
        let mut sections = Sections::default();
        sections.insert(self.log_until(until));
        sections
    }

    fn finish(&mut self, ended: Ended) -> Outcome {
        self.outcome(ended)
    }

    fn is_over(&self) -> bool {
        self.ended_at.is_some()
    }
}

fn restarts(run: &Run, node: ContainerId) -> VecDeque<Nanos> {
    let outages = run.events().map(|events| events.outages(node));
    let restarts = outages.into_iter().flatten().map(|(_, until)| until);
    restarts.filter(|at| *at < FaultTimeline::END).collect()
}

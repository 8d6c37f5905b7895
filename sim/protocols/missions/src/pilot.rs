//! The agent of a robot in the engine: it turns percepts into knowledge and events for a strategy,
//! and the route that the strategy sets into an action.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::time::Nanos;
use huddle_model::wording::count;
use huddle_model::{ContainerId, Local, RequestId};
use huddle_protocol::{Effects, Input, Protocol, Signal, Timer};
use itertools::Itertools;

use crate::percept::{Action, Observation, Percept, Queue};
use crate::{Briefing, MissionEvent, MissionStrategy, Onboard, Radio};

/// The timer after which a task that another robot had taken counts as open again.
const DOUBT: Timer = Timer(1 << 31);

/// For so many beacons, a robot waits to hear that another one has finished a task.
const GRACE_BEACONS: u64 = 3;

/// A robot that wakes itself more often than this at one moment is taken to do so for ever. No limit
/// on time or on delivered messages would end that.
const MAX_WAKE_UPS: u64 = 10_000;

pub struct Pilot<S> {
    strategy: S,
    briefing: Arc<Briefing>,
}

#[derive(Clone)]
pub struct Agent<M> {
    robot: Onboard,
    memory: M,
    /// The route that the world was last given.
    driven: Vec<RequestId>,
    /// The tasks that it knew to be closed after its last step.
    closed: FixedBitSet,
    /// When the timer [`DOUBT`] expires, if it is set.
    doubts_at: Option<Nanos>,
    /// The longest delay of the timers that its strategy has set.
    longest_timer: Nanos,
    /// The timers that wait until it is clear to send on the shared channel.
    when_clear: Vec<u32>,
    /// When it has asked for the channel, if it waits for that.
    asked_at: Option<Nanos>,
    /// In how many steps its timers have expired since time last passed, or a message came.
    wake_ups: u64,
}

impl<M> Agent<M> {
    /// Takes in the state of its radio on a shared channel. Returns the timers that expire.
    fn watch_queue(&mut self, queue: Queue) -> Vec<u32> {
        let robot = &mut self.robot;
        robot.queued_frames = queue.frames;
        robot.radio_free_at = queue.empty_at;
        let Some(asked_at) = self.asked_at.take_if(|_| queue.is_clear_to_send) else {
            return Vec::new();
        };
        robot.access_delay = robot.access_delay.midpoint(robot.now - asked_at);
        std::mem::take(&mut self.when_clear)
    }
}

impl<S: MissionStrategy> Pilot<S> {
    pub fn new(strategy: S, briefing: Arc<Briefing>) -> Self {
        Self { strategy, briefing }
    }

    fn perceive(
        &self,
        agent: &mut Agent<S::Memory>,
        percept: &Percept,
    ) -> Vec<MissionEvent<S::Message>> {
        let robot = &mut agent.robot;
        let grace = self.briefing.mission.beacon.saturating_mul(GRACE_BEACONS);
        robot.status = percept.status.clone();
        // On live actors, the world can be a little ahead.
        robot.now = robot.now.max(percept.status.leg.departs);
        let mut events = Vec::new();
        for observation in &percept.observations {
            match *observation {
                Observation::Started => {
                    agent.driven.clear();
                    // The radio has forgotten that over a pause.
                    agent.asked_at = None;
                    events.push(MissionEvent::Start);
                    events.extend(robot.neighbours.drain(..).map(MissionEvent::NeighbourDown));
                }
                Observation::Task(task, state) => events.extend(robot.observe(task, state, grace)),
                Observation::Company(task) => {
                    events.extend(robot.is_open(task).then_some(MissionEvent::TaskSeen(task)));
                }
                Observation::NeighbourUp(node) => {
                    let position = robot.neighbours.partition_point(|other| *other < node);
                    robot.neighbours.insert(position, node);
                    events.push(MissionEvent::NeighbourUp(node));
                }
                Observation::NeighbourDown(node) => {
                    robot.neighbours.retain(|other| *other != node);
                    events.push(MissionEvent::NeighbourDown(node));
                }
            }
        }
        // On live actors, it can have done a task that it had meant to give up.
        robot.trim_route();
        if let Some(queue) = percept.queue {
            events.extend(
                agent
                    .watch_queue(queue)
                    .into_iter()
                    .map(MissionEvent::Timer),
            );
        }
        events
    }
}

/// Opens the tasks again whose robots should have finished by now, and are not known to have.
fn doubt<M>(robot: &mut Onboard) -> Vec<MissionEvent<M>> {
    let now = robot.now;
    let overdue = robot
        .taken
        .extract_if(.., |_, until| *until <= now)
        .collect_vec();
    let open = overdue.into_iter().filter(|(task, _)| robot.is_open(*task));
    open.map(|(task, _)| MissionEvent::TaskSeen(task)).collect()
}

/// The position of the link to a node among those of a robot.
fn link_to(robot: &Onboard, node: ContainerId) -> usize {
    let links = &robot.local().links;
    links.partition_point(|link| link.neighbour < node)
}

/// When the links to all neighbours are free.
fn radio_free_at<M>(robot: &Onboard, effects: &impl Effects<M>) -> Nanos {
    let neighbours = robot.neighbours.iter();
    let times = neighbours.map(|node| effects.busy_until(link_to(robot, *node)));
    times.max().unwrap_or(0)
}

/// Sends messages to those of their receivers that are neighbours.
fn transmit<M: Clone>(
    robot: &mut Onboard,
    messages: Vec<(Option<ContainerId>, M)>,
    effects: &mut impl Effects<M>,
) {
    let mut has_sent = false;
    for (to, message) in messages {
        match to {
            Some(to) if robot.neighbours.contains(&to) => effects.send(link_to(robot, to), message),
            None if !robot.neighbours.is_empty() => {
                let links = robot.neighbours.iter().map(|node| link_to(robot, *node));
                effects.broadcast(&links.collect_vec(), message);
            }
            _ => continue,
        }
        has_sent = true;
    }
    // On a shared channel, the next percept tells.
    if has_sent && robot.channel().is_none() {
        robot.radio_free_at = radio_free_at(robot, effects);
    }
}

impl<S: MissionStrategy> Protocol for Pilot<S> {
    type Agent = Agent<S::Memory>;
    type Message = S::Message;

    fn agent(&self, local: &Local, _incarnation: u16) -> Self::Agent {
        let robot = Onboard::new(&self.briefing, local);
        Agent {
            memory: self.strategy.memory(&robot),
            closed: robot.news().closed.clone(),
            robot,
            driven: Vec::new(),
            doubts_at: None,
            longest_timer: 0,
            when_clear: Vec::new(),
            asked_at: None,
            wake_ups: 0,
        }
    }

    fn step<E: Effects<S::Message>>(
        &self,
        agent: &mut Self::Agent,
        input: Input<S::Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        if now > agent.robot.now || matches!(input, Input::Message { .. }) {
            agent.wake_ups = 0;
        }
        agent.robot.now = now.max(agent.robot.now);
        let events = match input {
            Input::Percept(percept) => {
                self.perceive(agent, percept.get().expect("only a mission has pilots"))
            }
            Input::Message { neighbour, message } => {
                let from = agent.robot.local().links[neighbour].neighbour;
                vec![MissionEvent::Message { from, message }]
            }
            Input::Timer(DOUBT) => {
                agent.doubts_at.take_if(|at| *at <= now);
                doubt(&mut agent.robot)
            }
            Input::Timer(Timer(timer)) => vec![MissionEvent::Timer(timer)],
            // The world says when the robot starts.
            _ => return,
        };
        agent.wake_ups += u64::from(events.iter().any(|it| matches!(it, MissionEvent::Timer(_))));
        let robot = &mut agent.robot;
        let mut radio = Radio {
            sent: Vec::new(),
            timers: Vec::new(),
            when_clear: Vec::new(),
            jitter: None,
            notes: Vec::new(),
        };
        for event in events {
            self.strategy
                .step(&mut agent.memory, robot, event, &mut radio);
        }

        transmit(robot, radio.sent, effects);
        if robot.channel().is_some() {
            agent.when_clear.extend(radio.when_clear);
        } else {
            let delay = robot.radio_free_at.saturating_sub(now);
            radio
                .timers
                .extend(radio.when_clear.iter().map(|timer| (delay, *timer)));
        }
        let asks_for_channel = !agent.when_clear.is_empty() && agent.asked_at.is_none();
        if asks_for_channel {
            agent.asked_at = Some(now);
        }
        for note in radio.notes {
            effects.note(note);
        }
        let mut longest_timer = None;
        for (delay, timer) in radio.timers {
            if delay > agent.longest_timer {
                agent.longest_timer = delay;
                longest_timer = Some(delay);
            }
            effects.wake_after(delay, Timer(timer));
        }
        if let Some(&until) = robot.taken.values().min()
            && agent.doubts_at.is_none_or(|at| until < at)
        {
            agent.doubts_at = Some(until);
            effects.wake_after(until.saturating_sub(now), DOUBT);
        }
        let mut route = None;
        if agent.driven != robot.route {
            route = Some(robot.route.clone());
            agent.driven.clone_from(&robot.route);
        }
        let mut closed = Vec::new();
        let known = &robot.news().closed;
        if agent.closed != *known {
            closed.extend(known.difference(&agent.closed).map(RequestId::at));
            agent.closed.clone_from(known);
        }
        let uses_channel = asks_for_channel || radio.jitter.is_some();
        if route.is_some() || uses_channel || !closed.is_empty() || longest_timer.is_some() {
            effects.act(Signal::new(Action {
                route,
                asks_for_channel,
                jitter: radio.jitter,
                closed,
                longest_timer,
            }));
        }
    }

    fn wire_bytes(&self, message: &S::Message) -> u32 {
        self.strategy.wire_bytes(message)
    }

    fn failure(&self, agent: &Self::Agent) -> Option<String> {
        let is_spinning = agent.wake_ups > MAX_WAKE_UPS;
        self.strategy.failure(&agent.memory).or_else(|| {
            is_spinning.then(|| {
                format!(
                    "the robot has woken itself {} times without any time passing. A radio is clear \
                     at once if nothing was sent, or if neither `network.channel` nor \
                     `network.bandwidth` limits it. Wait for a time above 0 before the next timer \
                     or `when_clear`",
                    count(MAX_WAKE_UPS)
                )
            })
        })
    }
}

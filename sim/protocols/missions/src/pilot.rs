//! The agent of a robot in the engine: it turns percepts into knowledge and events for a strategy,
//! and the route that the strategy sets into an action.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, RequestId};
use huddle_protocol::{Effects, Input, Protocol, Signal, Timer};
use itertools::Itertools;

use crate::percept::{Action, Observation, Percept};
use crate::{Briefing, MissionEvent, MissionStrategy, Onboard, Radio};

/// The timer after which a task that another robot had taken counts as open again.
const DOUBT: Timer = Timer(1 << 31);

/// For so many beacons, a robot waits to hear that another one has finished a task.
const GRACE_BEACONS: u64 = 3;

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

/// Sends messages to those of their receivers that are neighbours. Returns the number of
/// transmissions.
fn transmit<M: Clone>(robot: &Onboard, radio: &Radio<M>, effects: &mut impl Effects<M>) -> u64 {
    let mut transmissions = 0;
    for (to, message) in &radio.sent {
        let mut is_sent = false;
        for neighbour in &robot.neighbours {
            if to.is_none_or(|to| to == *neighbour) {
                effects.send(link_to(robot, *neighbour), message.clone());
                is_sent = true;
            }
        }
        transmissions += u64::from(is_sent);
    }
    transmissions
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
        }
    }

    fn step<E: Effects<S::Message>>(
        &self,
        agent: &mut Self::Agent,
        input: Input<S::Message>,
        now: Nanos,
        effects: &mut E,
    ) {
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
        let robot = &mut agent.robot;
        let mut radio = Radio {
            sent: Vec::new(),
            timers: Vec::new(),
            notes: Vec::new(),
        };
        for event in events {
            self.strategy
                .step(&mut agent.memory, robot, event, &mut radio);
        }

        let transmissions = transmit(robot, &radio, effects);
        if transmissions > 0 {
            robot.radio_free_at = radio_free_at(robot, effects);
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
        if route.is_some() || transmissions > 0 || !closed.is_empty() || longest_timer.is_some() {
            effects.act(Signal::new(Action {
                route,
                transmissions,
                closed,
                longest_timer,
            }));
        }
    }

    fn wire_bytes(&self, message: &S::Message) -> u32 {
        self.strategy.wire_bytes(message)
    }

    fn failure(&self, agent: &Self::Agent) -> Option<String> {
        self.strategy.failure(&agent.memory)
    }
}

//! How robots talk if their strategy is a [`Policy`].
//!
//! A robot broadcasts a *bulletin*: all that it knows of tasks, and the plans on its board. Each
//! bulletin replaces all earlier ones, so nothing is acknowledged.
//!
//! | when | a bulletin goes out |
//! |---|---|
//! | its own plan changes, or a neighbour comes | at once |
//! | it has other news | after one beacon |
//! | the radio is lossy | again after each beacon, until it has arrived with a probability of 99% |

use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::time::Nanos;
use huddle_protocol::{HEADER_BYTES, Serializable};
use serde::{Deserialize, Serialize};

use super::board::{Board, Intents};
use crate::{MissionEvent, MissionSetup, MissionStrategy, Onboard, Radio, TaskNews};

/// How a robot chooses its route from the plans of others. [`Gossip`] makes a strategy of it, and
/// does all the talking.
pub trait Policy: Send + Sync + 'static {
    /// What it remembers besides the board.
    type State: Clone + Default + Send + 'static;
    /// What it can say to one neighbour alone; `()` if there is nothing.
    type Unicast: Serializable + Sync;

    /// Whether robots pass on the plans of others.
    const RELAYS_PLANS: bool = true;

    /// Sets the route, and publishes the plan if it has changed.
    fn decide(&self, state: &mut Self::State, turn: &mut Turn<Self::Unicast>);

    /// A bulletin has been entered. If it was sent to this robot alone, it comes with a unicast.
    fn hear(
        &self,
        _state: &mut Self::State,
        _turn: &mut Turn<Self::Unicast>,
        _unicast: Option<&Self::Unicast>,
    ) {
    }

    /// A neighbour has come.
    fn meet(&self, _state: &mut Self::State, _neighbour: ContainerId) {}

    /// The bytes that a unicast adds to a bulletin.
    fn unicast_bytes(&self, _unicast: &Self::Unicast) -> usize {
        0
    }
}

/// What a policy works with, and what it asks for.
pub struct Turn<'a, U = ()> {
    /// What the robot knows, and its route.
    pub robot: &'a mut Onboard,
    /// The plans that it knows.
    pub board: &'a mut Board,
    /// What to send to one neighbour at once, together with a bulletin.
    pub unicast: Option<(ContainerId, U)>,
    /// When it wants to decide again, even without news.
    pub wakes_at: Option<Nanos>,
    /// Whether a bulletin must go out, even if the plan is the same.
    pub answers: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bulletin<U> {
    tasks: TaskNews,
    intents: Intents,
    unicast: Option<U>,
    bytes: u32,
}

/// A policy as a strategy. Each robot broadcasts what it knows of tasks and the plans on its [`Board`]:
/// at once if its own plan changes or a neighbour comes, and otherwise after `mission.beacon`.
pub struct Gossip<P> {
    policy: P,
    /// A robot waits so long for further messages before it decides.
    interval: Nanos,
    beacon: Nanos,
    repeats: u64,
    /// How long after its time a claim lapses.
    grace: Nanos,
}

#[derive(Clone)]
pub struct Memory<S> {
    state: S,
    board: Board,
    /// When each [`Alarm`] rings.
    alarms: [Option<Nanos>; ALARMS.len()],
    repeats_left: u64,
}

#[derive(Clone, Copy)]
enum Alarm {
    /// There is news to decide on.
    Decide,
    /// A claim lapses.
    Review,
    /// The policy has asked for it.
    Wake,
    Broadcast,
}

const ALARMS: [Alarm; 4] = [Alarm::Decide, Alarm::Review, Alarm::Wake, Alarm::Broadcast];

impl<S> Memory<S> {
    /// Sets an alarm, unless it rings by then anyway.
    fn set<M>(&mut self, alarm: Alarm, now: Nanos, delay: Nanos, radio: &mut Radio<M>) {
        let at = now.saturating_add(delay);
        if self.alarms[alarm as usize].is_none_or(|set| at < set) {
            self.alarms[alarm as usize] = Some(at);
            radio.wake_after(delay, alarm as u32);
        }
    }
}

impl<P: Policy> Gossip<P> {
    /// The strategy in which all robots follow this policy.
    pub fn new(setup: &MissionSetup<'_>, policy: P) -> Self {
        let beacon = setup.mission.beacon;
        let hop = setup.round_trip.saturating_add(setup.gossip_interval);
        Self {
            policy,
            interval: setup.gossip_interval,
            beacon,
            repeats: setup.repeats,
            grace: beacon.saturating_mul(3 + setup.repeats).saturating_add(hop),
        }
    }

    fn bulletin(
        &self,
        memory: &Memory<P::State>,
        robot: &Onboard,
        unicast: Option<P::Unicast>,
    ) -> Arc<Bulletin<P::Unicast>> {
        let mut intents = memory.board.all();
        intents.retain(|(node, _)| P::RELAYS_PLANS || *node == robot.id());
        let bytes = HEADER_BYTES as usize
            + robot.news().bytes()
            + intents
                .iter()
                .map(|(_, intent)| intent.bytes())
                .sum::<usize>()
            + unicast
                .as_ref()
                .map_or(0, |it| self.policy.unicast_bytes(it));
        let bytes = u32::try_from(bytes).unwrap_or(u32::MAX);
        Arc::new(Bulletin {
            tasks: robot.news().clone(),
            intents,
            unicast,
            bytes,
        })
    }

    fn tell(
        &self,
        memory: &mut Memory<P::State>,
        now: Nanos,
        delay: Nanos,
        radio: &mut Radio<Arc<Bulletin<P::Unicast>>>,
    ) {
        memory.repeats_left = self.repeats;
        memory.set(Alarm::Broadcast, now, delay, radio);
    }

    /// Lets the policy act, and does what it asks for.
    fn take_turn(
        &self,
        memory: &mut Memory<P::State>,
        robot: &mut Onboard,
        radio: &mut Radio<Arc<Bulletin<P::Unicast>>>,
        act: impl FnOnce(&mut P::State, &mut Turn<P::Unicast>),
    ) {
        let now = robot.now();
        let stamp = memory.board.own_stamp();
        let mut turn = Turn {
            robot,
            board: &mut memory.board,
            unicast: None,
            wakes_at: None,
            answers: false,
        };
        act(&mut memory.state, &mut turn);
        let Turn {
            unicast,
            wakes_at,
            answers,
            ..
        } = turn;
        if answers || memory.board.own_stamp() != stamp {
            self.tell(memory, now, 0, radio);
        }
        if let Some((to, unicast)) = unicast {
            radio.send(to, self.bulletin(memory, robot, Some(unicast)));
        }
        if let Some(at) = wakes_at {
            memory.set(Alarm::Wake, now, at.saturating_sub(now), radio);
        }
    }

    fn ring(
        &self,
        alarm: Alarm,
        memory: &mut Memory<P::State>,
        robot: &mut Onboard,
        radio: &mut Radio<Arc<Bulletin<P::Unicast>>>,
    ) {
        let now = robot.now();
        if memory.alarms[alarm as usize]
            .take_if(|at| *at <= now)
            .is_none()
        {
            // It was set anew, and has rung earlier.
            return;
        }
        if let Alarm::Broadcast = alarm {
            if !robot.neighbours().is_empty() {
                radio.broadcast(self.bulletin(memory, robot, None));
                if memory.repeats_left > 0 {
                    memory.repeats_left -= 1;
                    memory.set(Alarm::Broadcast, now, self.beacon, radio);
                }
            }
            return;
        }
        self.take_turn(memory, robot, radio, |state, turn| {
            self.policy.decide(state, turn);
        });
        if let Some(at) = memory.board.next_lapse(robot) {
            memory.set(Alarm::Review, now, at - now, radio);
        }
    }
}

impl<P: Policy> MissionStrategy for Gossip<P> {
    type Memory = Memory<P::State>;
    type Message = Arc<Bulletin<P::Unicast>>;

    fn memory(&self, robot: &Onboard) -> Self::Memory {
        Memory {
            state: P::State::default(),
            board: Board::new(robot, self.grace),
            alarms: [None; ALARMS.len()],
            repeats_left: 0,
        }
    }

    fn step(
        &self,
        memory: &mut Self::Memory,
        robot: &mut Onboard,
        event: MissionEvent<Arc<Bulletin<P::Unicast>>>,
        radio: &mut Radio<Arc<Bulletin<P::Unicast>>>,
    ) {
        let now = robot.now();
        match event {
            MissionEvent::Start | MissionEvent::TaskSeen(_) | MissionEvent::TaskDone(_) => {
                memory.set(Alarm::Decide, now, 0, radio);
                self.tell(memory, now, self.beacon, radio);
            }
            MissionEvent::NeighbourUp(neighbour) => {
                self.policy.meet(&mut memory.state, neighbour);
                memory.set(Alarm::Decide, now, self.interval, radio);
                self.tell(memory, now, 0, radio);
            }
            // Its claims stand until they lapse.
            MissionEvent::NeighbourDown(_) => {}
            MissionEvent::Message { message, .. } => {
                let has_tasks = robot.learn(&message.tasks);
                let has_plans = memory.board.merge(&message.intents);
                if has_tasks || has_plans {
                    memory.set(Alarm::Decide, now, self.interval, radio);
                }
                if has_tasks || has_plans && P::RELAYS_PLANS {
                    self.tell(memory, now, self.beacon, radio);
                }
                self.take_turn(memory, robot, radio, |state, turn| {
                    self.policy.hear(state, turn, message.unicast.as_ref());
                });
            }
            MissionEvent::Timer(timer) => self.ring(ALARMS[timer as usize], memory, robot, radio),
        }
    }

    fn wire_bytes(&self, bulletin: &Arc<Bulletin<P::Unicast>>) -> u32 {
        bulletin.bytes
    }
}

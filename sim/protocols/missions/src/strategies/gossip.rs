//! How robots talk if their strategy is a [`Policy`].
//!
//! Every message is a *bulletin*: the *summary* of its sender, which says which plans and tasks it
//! has, and those of them that a receiver lacks. So a summary is a greeting, an acknowledgement and
//! a request in one (anti-entropy, with suppression and back-off as in Trickle, RFC 6206).
//!
//! | when | a bulletin goes out |
//! |---|---|
//! | its own plan changes | at once |
//! | a neighbour comes | at once; if plans are not passed on, to that neighbour alone |
//! | a summary shows that a neighbour lacks something | within a few round trips, unless another robot is first |
//! | it has other news that a neighbour lacks | within a beacon, unless another robot is first |
//! | a summary shows that it lacks something | within a beacon |
//! | it has learned something | within a beacon for each neighbour, to confirm that |
//! | a neighbour has not confirmed in time | after each beacon, and then less and less often |
//!
//! A bulletin is written when the radio is free, so none waits behind one that it replaces. If
//! messages take time to process, a robot also pauses after each, so that no queue builds up. On a
//! shared channel, "at once" means after a jitter (`access`).

mod access;
mod bulletin;
mod neighbourhood;

use std::collections::BTreeMap;
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::ContainerId;
use huddle_model::random::{Purpose, combine, draw, unit};
use huddle_model::time::Nanos;
use huddle_protocol::Serializable;

use self::access::{Access, is_slow, max_jitter};
pub(super) use self::bulletin::set_bytes;
use self::bulletin::{Bulletin, Summary};
pub(crate) use self::neighbourhood::BACK_OFF_BEACONS;
use self::neighbourhood::{Clock, Neighbourhood};
use super::board::Board;
use crate::setup::Bandwidth;
use crate::{MissionEvent, MissionSetup, MissionStrategy, Onboard, Radio};

/// A claim lapses this many beacons and a hop after its time.
const GRACE_BEACONS: u64 = 6;

/// Robots that see each other can take turns at leaving the tasks at which they wait, each to take
/// that of the other, without any time passing. After this many rounds, a robot waits for a beacon.
const MAX_SIGHTINGS: u32 = 3;

/// If all robots talk as fast as they may, each spends one part in this many of its time on processing.
const PROCESSING_HEADROOM: u64 = 2;

/// How a robot chooses its route from the plans of others. [`Gossip`] makes a strategy of it, and
/// does all the talking.
pub trait Policy: Send + Sync + 'static {
    /// What it remembers besides the board.
    type State: Clone + Default + Send + 'static;
    /// What it can say to one neighbour alone; `()` if there is nothing.
    type Unicast: Serializable + Sync;

    /// Sets the route, and publishes the plan if it has changed.
    fn decide(&self, state: &mut Self::State, turn: &mut Turn<Self::Unicast>);

    /// What robots pass on besides their own plans.
    fn relays(&self) -> Relays {
        Relays::All
    }

    /// The bulletin of a neighbour has been entered. If it was sent to this robot alone, it comes
    /// with a unicast.
    fn hear(
        &self,
        _state: &mut Self::State,
        _turn: &mut Turn<Self::Unicast>,
        _from: ContainerId,
        _unicast: Option<&Self::Unicast>,
    ) {
    }

    /// Its unicast to a neighbour has waited for a shared channel, and leaves now. A time-out for the
    /// answer should begin here.
    fn depart(&self, _state: &mut Self::State, _turn: &mut Turn<Self::Unicast>, _to: ContainerId) {}

    /// A neighbour has come.
    fn meet(&self, _state: &mut Self::State, _neighbour: ContainerId) {}

    /// A neighbour has left the range, or stopped.
    fn part(
        &self,
        _state: &mut Self::State,
        _turn: &mut Turn<Self::Unicast>,
        _neighbour: ContainerId,
    ) {
    }

    /// The bytes that a unicast adds to a bulletin.
    fn unicast_bytes(&self, _unicast: &Self::Unicast) -> usize {
        0
    }
}

/// What robots pass on besides their own plans.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Relays {
    /// What they know of tasks, and the plans of others.
    All,
    /// What they know of tasks.
    Tasks,
    /// Nothing.
    Nothing,
}

/// What a policy works with, and what it asks for.
pub struct Turn<'a, U = ()> {
    /// What the robot knows, and its route.
    pub robot: &'a mut Onboard,
    /// The plans that it knows.
    pub board: &'a mut Board,
    /// What to send to one neighbour, once. While it waits for the radio, a later one to that
    /// neighbour replaces it, and a change of the robot's plan cancels it.
    pub unicast: Option<(ContainerId, U)>,
    /// When it wants to decide again, even without news.
    pub wakes_at: Option<Nanos>,
    /// Whether it has yet to send its plan to some neighbour.
    pub(crate) has_unsent_plan: bool,
}

/// A policy as a strategy. Robots send each other what they lack of tasks and of the plans on their
/// [`Board`]s, until each neighbour has confirmed it.
pub struct Gossip<P> {
    policy: P,
    seed: u64,
    /// A robot waits so long for further messages before it decides.
    interval: Nanos,
    beacon: Nanos,
    round_trip: Nanos,
    bandwidth: Bandwidth,
    processing: Nanos,
}

pub struct Memory<P: Policy> {
    state: P::State,
    board: Board,
    neighbourhood: Neighbourhood,
    /// By receiver, what waits for the radio.
    unicasts: BTreeMap<ContainerId, P::Unicast>,
    sightings: Sightings,
    /// When the pause after its last bulletin ends.
    quiet_until: Nanos,
    access: Access,
    /// When a neighbour last said something to this robot alone.
    addressed_at: Option<Nanos>,
    /// When each [`Alarm`] rings.
    alarms: [Option<Nanos>; ALARMS.len()],
}

/// How often a robot has had to decide anew at one moment, because it saw an open task.
#[derive(Clone, Copy, Default)]
struct Sightings {
    /// Whether it has seen one since its last decision.
    is_new: bool,
    at: Nanos,
    count: u32,
}

impl Sightings {
    /// Counts a decision, and returns whether it is one too many.
    fn are_too_many(&mut self, now: Nanos) -> bool {
        if std::mem::replace(&mut self.at, now) != now {
            self.count = 0;
        }
        self.count += u32::from(std::mem::take(&mut self.is_new));
        self.count > MAX_SIGHTINGS
    }
}

// A derived one would ask for a policy that can be cloned.
impl<P: Policy> Clone for Memory<P> {
    fn clone(&self) -> Self {
        Self {
            state: self.state.clone(),
            board: self.board.clone(),
            neighbourhood: self.neighbourhood.clone(),
            unicasts: self.unicasts.clone(),
            sightings: self.sightings,
            quiet_until: self.quiet_until,
            access: self.access,
            addressed_at: self.addressed_at,
            alarms: self.alarms,
        }
    }
}

type Message<P> = Arc<Bulletin<<P as Policy>::Unicast>>;

#[derive(Clone, Copy)]
enum Alarm {
    /// There is news to decide on.
    Decide,
    /// A claim lapses.
    Review,
    /// The policy has asked for it.
    Wake,
    /// A bulletin may be due.
    Speak,
}

const ALARMS: [Alarm; 4] = [Alarm::Decide, Alarm::Review, Alarm::Wake, Alarm::Speak];

/// The timer that expires when the robot is clear to send on a shared channel.
const CLEAR_TO_SEND: u32 = ALARMS.len() as u32;

impl<P: Policy> Memory<P> {
    /// Sets an alarm, unless it rings by then anyway.
    fn set(&mut self, alarm: Alarm, now: Nanos, at: Nanos, radio: &mut Radio<Message<P>>) {
        let at = at.max(now);
        if self.alarms[alarm as usize].is_none_or(|set| at < set) {
            self.alarms[alarm as usize] = Some(at);
            radio.wake_after(at - now, alarm as u32);
        }
    }

    /// When the next bulletin is due and the radio is free, if any is due.
    fn due_at(&self, robot: &Onboard) -> Option<Nanos> {
        let due = if self.unicasts.is_empty() {
            self.neighbourhood.speaks_at()?
        } else {
            robot.now()
        };
        Some(due.max(robot.radio_free_at()).max(self.quiet_until))
    }

    fn is_due(&self, robot: &Onboard) -> bool {
        self.due_at(robot).is_some_and(|at| at <= robot.now())
    }

    /// Whether it talks with a single neighbour. No other robot reacts to that, so it needs no jitter.
    fn is_in_dialogue(&self, robot: &Onboard) -> bool {
        !self.unicasts.is_empty() || self.addressed_at == Some(robot.now())
    }

    /// When it takes the next step towards a bulletin, unless it waits for the channel.
    fn speaks_at(&self, robot: &Onboard) -> Option<Nanos> {
        match self.access {
            Access::Asked => None,
            Access::Jitter(until) if !self.is_in_dialogue(robot) => Some(until),
            _ => self.due_at(robot),
        }
    }
}

impl<P: Policy> Gossip<P> {
    /// The strategy in which all robots follow this policy.
    pub fn new(setup: &MissionSetup<'_>, policy: P) -> Self {
        Self {
            policy,
            seed: setup.seed,
            interval: setup.gossip_interval,
            beacon: setup.beacon(),
            round_trip: setup.round_trip,
            bandwidth: setup.bandwidth,
            processing: setup.processing,
        }
    }

    fn clock(&self, robot: &Onboard) -> Clock {
        let bits = draw(self.seed, Purpose::Ties, robot.id().0.into(), robot.now());
        Clock {
            now: robot.now(),
            beacon: self.beacon,
            round_trip: self.round_trip,
            // Neighbours are taken to wait about as long as this robot does.
            queueing: max_jitter(robot).saturating_add(robot.access_delay),
            jitter: unit(combine(bits, 0)),
        }
    }

    /// Lets the neighbourhood know that the robot may have news.
    fn update(&self, memory: &mut Memory<P>, robot: &Onboard) {
        let summary = Summary::of(robot, &memory.board, self.policy.relays());
        memory.neighbourhood.update(summary, self.clock(robot));
    }

    /// Lets the policy act, and does what it asks for.
    fn take_turn(
        &self,
        memory: &mut Memory<P>,
        robot: &mut Onboard,
        radio: &mut Radio<Message<P>>,
        act: impl FnOnce(&mut P::State, &mut Turn<P::Unicast>),
    ) {
        let (stamp, changes) = (memory.board.own_stamp(), memory.board.changes());
        let mut turn = Turn {
            robot,
            board: &mut memory.board,
            unicast: None,
            wakes_at: None,
            has_unsent_plan: memory.neighbourhood.has_unsent_plan(),
        };
        act(&mut memory.state, &mut turn);
        let Turn {
            unicast, wakes_at, ..
        } = turn;
        if memory.board.own_stamp() != stamp {
            memory.unicasts.clear();
        }
        memory.unicasts.extend(unicast);
        if memory.board.changes() != changes {
            self.update(memory, robot);
        }
        if let Some(at) = wakes_at {
            memory.set(Alarm::Wake, robot.now(), at, radio);
        }
    }

    /// Takes the next step towards a bulletin.
    fn contend(&self, memory: &mut Memory<P>, robot: &mut Onboard, radio: &mut Radio<Message<P>>) {
        if memory.access == Access::Asked {
            return;
        }
        if !memory.is_due(robot) {
            // Another robot has said it meanwhile.
            memory.access = Access::Idle;
        } else if robot.channel().is_none() {
            self.speak(memory, robot, radio);
        } else if memory.access == Access::Idle && !memory.is_in_dialogue(robot) {
            let bits = draw(self.seed, Purpose::Jitter, robot.id().0.into(), robot.now());
            let delay = (unit(bits) * max_jitter(robot) as f64) as Nanos;
            memory.access = Access::Jitter(robot.now().saturating_add(delay));
            radio.jitter = Some(delay);
        } else {
            memory.access = Access::Asked;
            radio.wake_when_clear(CLEAR_TO_SEND);
        }
    }

    /// The robot has won the shared channel.
    fn use_channel(
        &self,
        memory: &mut Memory<P>,
        robot: &mut Onboard,
        radio: &mut Radio<Message<P>>,
    ) {
        memory.access = Access::Idle;
        if !memory.is_due(robot) {
            return;
        }
        let partner = memory.unicasts.keys().next().copied();
        self.speak(memory, robot, radio);
        if let Some(to) = partner {
            self.take_turn(memory, robot, radio, |state, turn| {
                self.policy.depart(state, turn, to);
            });
        }
    }

    /// Sends one bulletin: a unicast if any waits, or else to all neighbours.
    fn speak(&self, memory: &mut Memory<P>, robot: &Onboard, radio: &mut Radio<Message<P>>) {
        self.update(memory, robot);
        let neighbourhood = &mut memory.neighbourhood;
        let summary = neighbourhood.summary();
        let (to, unicast) = memory.unicasts.pop_first().unzip();
        let to = to.or_else(|| neighbourhood.take_newcomer(robot.now()));
        let (receivers, awaited) = match to {
            Some(to) => (FixedBitSet::from_iter([to.index()]), FixedBitSet::new()),
            None => (
                summary.neighbours.clone(),
                neighbourhood.take_overdue(robot.now(), is_slow(robot)),
            ),
        };
        let unicast = unicast.map(|it| {
            let bytes = self.policy.unicast_bytes(&it);
            (it, bytes)
        });
        let items = neighbourhood.items_for(&receivers);
        let is_for_all = to.is_none();
        let bulletin = Bulletin::new(summary, &memory.board, items, awaited, is_for_all, unicast);

        let mut clock = self.clock(robot);
        let takes = self.bandwidth.time_for(bulletin.bytes as usize);
        clock.now = clock.now.saturating_add(takes);
        neighbourhood.sent(&bulletin, &receivers, clock);
        radio.sent.push((to, Arc::new(bulletin)));

        // Each receiver hears about as many robots as this one does.
        let turns = PROCESSING_HEADROOM * robot.neighbours().len() as u64;
        let pause = self.processing.saturating_mul(turns);
        memory.quiet_until = robot.now().saturating_add(pause);
    }

    fn ring(
        &self,
        alarm: Alarm,
        memory: &mut Memory<P>,
        robot: &mut Onboard,
        radio: &mut Radio<Message<P>>,
    ) {
        let now = robot.now();
        if memory.alarms[alarm as usize]
            .take_if(|at| *at <= now)
            .is_none()
        {
            // It was set anew, and has rung earlier.
            return;
        }
        if let Alarm::Speak = alarm {
            return self.contend(memory, robot, radio);
        }
        if memory.sightings.are_too_many(now) {
            return memory.set(Alarm::Wake, now, now.saturating_add(self.beacon), radio);
        }
        self.take_turn(memory, robot, radio, |state, turn| {
            self.policy.decide(state, turn);
        });
        if let Some(at) = memory.board.next_lapse(robot) {
            memory.set(Alarm::Review, now, at, radio);
        }
    }
}

impl<P: Policy> MissionStrategy for Gossip<P> {
    type Memory = Memory<P>;
    type Message = Message<P>;

    fn memory(&self, robot: &Onboard) -> Memory<P> {
        let hop = self.round_trip.saturating_add(self.interval);
        let grace = self.beacon.saturating_mul(GRACE_BEACONS);
        Memory {
            state: P::State::default(),
            board: Board::new(robot, grace.saturating_add(hop)),
            neighbourhood: Neighbourhood::new(
                robot.id(),
                robot.briefing.instance.container.len(),
                self.policy.relays(),
            ),
            unicasts: BTreeMap::new(),
            sightings: Sightings::default(),
            quiet_until: 0,
            access: Access::Idle,
            addressed_at: None,
            alarms: [None; ALARMS.len()],
        }
    }

    fn step(
        &self,
        memory: &mut Memory<P>,
        robot: &mut Onboard,
        event: MissionEvent<Message<P>>,
        radio: &mut Radio<Message<P>>,
    ) {
        let now = robot.now();
        let after_interval = now.saturating_add(self.interval);
        match event {
            MissionEvent::Start | MissionEvent::TaskSeen(_) | MissionEvent::TaskDone(_) => {
                memory.sightings.is_new |= matches!(event, MissionEvent::TaskSeen(_));
                memory.set(Alarm::Decide, now, now, radio);
                self.update(memory, robot);
            }
            MissionEvent::NeighbourUp(neighbour) => {
                self.policy.meet(&mut memory.state, neighbour);
                memory.set(Alarm::Decide, now, after_interval, radio);
                memory.neighbourhood.meet(neighbour, self.clock(robot));
            }
            MissionEvent::NeighbourDown(neighbour) => {
                memory.neighbourhood.part(neighbour);
                memory.unicasts.remove(&neighbour);
                self.take_turn(memory, robot, radio, |state, turn| {
                    self.policy.part(state, turn, neighbour);
                });
            }
            MissionEvent::Message { from, message } => {
                if message.enter(robot, &mut memory.board) {
                    memory.set(Alarm::Decide, now, after_interval, radio);
                    self.update(memory, robot);
                }
                if message.unicast.is_some() {
                    memory.addressed_at = Some(now);
                }
                let took = self.bandwidth.time_for(message.bytes as usize);
                let clock = self.clock(robot);
                memory.neighbourhood.hear(from, &message, took, clock);
                self.take_turn(memory, robot, radio, |state, turn| {
                    self.policy
                        .hear(state, turn, from, message.unicast.as_ref());
                });
            }
            MissionEvent::Timer(CLEAR_TO_SEND) => self.use_channel(memory, robot, radio),
            MissionEvent::Timer(timer) => self.ring(ALARMS[timer as usize], memory, robot, radio),
        }
        if let Some(at) = memory.speaks_at(robot) {
            memory.set(Alarm::Speak, now, at, radio);
        }
    }

    fn wire_bytes(&self, bulletin: &Message<P>) -> u32 {
        bulletin.bytes
    }
}

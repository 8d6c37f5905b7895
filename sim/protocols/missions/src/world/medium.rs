//! A radio channel that all robots share: CSMA/CA without acknowledgements, as for the broadcasts of
//! IEEE 802.11.
//!
//! ```text
//!  A   ███ frame ███                                 ███ frame ███
//!  B      ▲ has a frame   gap  back-off ██ frame ██
//!  C          ▲ has one   gap  back-off   (frozen)   gap  the rest …
//! ```
//!
//! 1. A message is one frame, which every robot hears that is linked to the sender.
//! 2. A robot sends at once if it has neither heard nor sent anything for a gap of 2.5 slots.
//!    Otherwise it draws a back-off, which runs only after such a gap, and freezes while the channel
//!    is busy. It notices a frame after half a slot.
//! 3. A receiver keeps a frame that begins while it hears and sends nothing, and loses all that begin
//!    during another. Two frames that begin within half a slot are both lost.
//!
//! Who hears a frame is decided when it begins, and who has received it when it ends.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::ops::Range;

use huddle_model::ContainerId;
use huddle_model::random::{Purpose, draw};
use huddle_model::time::Nanos;
use huddle_problem::plan::faults::Channel;
use huddle_runtime::world::{AirEvent, Frame, Reception};

use super::load::LoadMeter;
use crate::log::{ChannelLog, RadioLog};
use crate::percept::Queue;

/// A back-off has fewer slots than this.
const CONTENTION_WINDOW: u64 = 32;

/// A robot that has this many frames waiting drops further ones.
const MAX_QUEUED_FRAMES: usize = 500;

/// A node that is up, and linked to a sender.
#[derive(Clone, Copy)]
pub struct Listener {
    pub node: ContainerId,
    /// Whether the sender's frame reaches it. It does not over a link that is cut.
    pub hears: bool,
}

/// The listeners of a sender at present.
pub type Audience<'a> = &'a dyn Fn(ContainerId) -> Vec<Listener>;

pub struct Medium {
    channel: Channel,
    seed: u64,
    now: Nanos,
    stations: Vec<Station>,
    agenda: BinaryHeap<Reverse<(Nanos, Step, ContainerId)>>,
    events: Vec<AirEvent>,
    /// The nodes whose [`Queue`] has changed.
    changed: Vec<ContainerId>,
    load: LoadMeter,
    log: RadioLog,
}

/// The radio of one node.
#[derive(Default)]
struct Station {
    queue: VecDeque<Frame>,
    /// The time that all of these will take on the air.
    queued_airtime: Nanos,
    /// When its robot has last held a message back: in a jitter, or until it was clear to send.
    held_back: Option<Range<Nanos>>,
    /// Since when its robot has had the message for which it waits to be clear to send.
    asks_since: Option<Nanos>,
    /// Whether the robot has yet to be told so.
    is_clear_to_send: bool,
    on_air: Option<OnAir>,
    /// The slots that are left of its back-off.
    back_off: Option<u64>,
    /// When they run out, unless the back-off is frozen.
    sends_at: Option<Nanos>,
    back_offs_drawn: u64,
    /// How many frames it hears or sends.
    signals: u32,
    /// When that number last rose from 0.
    busy_since: Nanos,
    /// When the gap after the last busy time ends.
    gap_ends: Nanos,
    /// The sender of the frame that it receives, as long as that is intact.
    receives: Option<ContainerId>,
}

struct OnAir {
    frame: Frame,
    /// Since when its robot has wanted to send it.
    ready_since: Nanos,
    began: Nanos,
    ends: Nanos,
    listeners: Vec<Listener>,
}

/// An entry of the agenda. A frame that begins when another one ends does not overlap it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    FrameEnds,
    BackOffEnds,
}

impl Medium {
    /// A silent channel. Its load is measured from `start` on.
    pub fn new(channel: Channel, seed: u64, nodes: usize, start: Nanos) -> Self {
        Self {
            channel,
            seed,
            now: 0,
            stations: (0..nodes).map(|_| Station::default()).collect(),
            agenda: BinaryHeap::new(),
            events: Vec::new(),
            changed: Vec::new(),
            load: LoadMeter::new(nodes, start),
            log: RadioLog::new(nodes),
        }
    }

    pub fn next_change(&mut self) -> Option<Nanos> {
        while let Some(&Reverse((at, step, node))) = self.agenda.peek() {
            let station = &self.stations[node.index()];
            let due = match step {
                Step::FrameEnds => station.on_air.as_ref().map(|it| it.ends),
                Step::BackOffEnds => station.sends_at,
            };
            if due == Some(at) {
                return due;
            }
            // The back-off was frozen, or the node went down.
            self.agenda.pop();
        }
        None
    }

    /// Lets everything happen that is due by now. The audience is that of this moment, so no change
    /// may be skipped.
    pub fn advance(&mut self, now: Nanos, audience: Audience) {
        self.now = now;
        while self.next_change().is_some_and(|at| at <= now)
            && let Some(Reverse((_, step, node))) = self.agenda.pop()
        {
            match step {
                Step::FrameEnds => {
                    self.end_frame(node);
                    self.contend(node, audience);
                }
                Step::BackOffEnds => self.access(node, audience),
            }
        }
    }

    /// Queues a frame, or drops it if the queue is full.
    pub fn transmit(&mut self, frame: Frame, audience: Audience) {
        let sender = frame.transmission.sender;
        let airtime = self.airtime(&frame);
        let station = &mut self.stations[sender.index()];
        if station.queue.len() == MAX_QUEUED_FRAMES {
            self.log.dropped_frames += 1;
            self.log.unsent_bytes += u64::from(frame.transmission.bytes);
            return;
        }
        station.queued_airtime = station.queued_airtime.saturating_add(airtime);
        station.queue.push_back(frame);
        self.changed.push(sender);
        self.contend(sender, audience);
    }

    /// Notes that a robot has something to send, and first waits for a jitter.
    pub fn note_jitter(&mut self, node: ContainerId, jitter: Nanos) {
        let since = self.take_ready_since(node, self.now);
        self.stations[node.index()].held_back = Some(since..self.now.saturating_add(jitter));
    }

    /// Lets a node contend as if it had one more frame. When that would begin, the node is told
    /// that it is clear to send.
    pub fn ask_for_channel(&mut self, node: ContainerId, audience: Audience) {
        let since = self.take_ready_since(node, self.now);
        self.stations[node.index()].asks_since.get_or_insert(since);
        self.contend(node, audience);
    }

    /// A node goes down. Its frames are lost, and it hears no more of those of others.
    pub fn switch_off(&mut self, node: ContainerId) {
        self.drop_queue(node);
        self.end_frame(node);
        for sender in 0..self.stations.len() {
            let on_air = self.stations[sender].on_air.iter_mut();
            let mut listeners = on_air.flat_map(|it| &mut it.listeners);
            if let Some(listener) = listeners.find(|it| it.node == node && it.hears) {
                listener.hears = false;
                self.lose_signal(node);
            }
        }
        self.stations[node.index()].receives = None;
    }

    pub fn take_events(&mut self) -> Vec<AirEvent> {
        std::mem::take(&mut self.events)
    }

    /// The nodes whose queues have changed since the last call.
    pub fn take_changed(&mut self) -> Vec<ContainerId> {
        std::mem::take(&mut self.changed)
    }

    /// What a node is told about its radio.
    pub fn take_queue(&mut self, node: ContainerId) -> Queue {
        let station = &mut self.stations[node.index()];
        let begins = station.on_air.as_ref().map_or(self.now, |it| it.ends);
        Queue {
            frames: station.queue.len() + usize::from(station.on_air.is_some()),
            empty_at: begins.saturating_add(station.queued_airtime),
            is_clear_to_send: std::mem::take(&mut station.is_clear_to_send),
        }
    }

    /// What the channel has carried, in a mission that ends at this time.
    pub fn finish(mut self, end: Nanos) -> (RadioLog, ChannelLog) {
        self.now = end;
        for node in (0..self.stations.len()).map(ContainerId::at) {
            self.drop_queue(node);
            let station = &self.stations[node.index()];
            if let Some(on_air) = &station.on_air {
                self.log.note_delay(end.saturating_sub(on_air.ready_since));
            }
        }
        let channel = self.load_until(end);
        (self.log, channel)
    }

    /// The use of the channel until a time before its next change.
    pub fn load_until(&self, end: Nanos) -> ChannelLog {
        let mut load = self.load.clone();
        for (node, station) in self.stations.iter().enumerate() {
            if station.signals > 0 {
                load.add_busy_time(ContainerId::at(node), station.busy_since..end);
            }
        }
        load.finish(end)
    }

    /// Since when a robot has had the message that it offers at some moment.
    fn take_ready_since(&mut self, node: ContainerId, at: Nanos) -> Nanos {
        match self.stations[node.index()].held_back.take() {
            Some(held) if at <= held.end => held.start.min(at),
            Some(held) => {
                // That message was given up.
                self.log.note_delay(held.end - held.start);
                at
            }
            None => at,
        }
    }

    fn airtime(&self, frame: &Frame) -> Nanos {
        self.channel.airtime(frame.transmission.bytes.into())
    }

    /// Whether one moment follows another too closely for a radio to react in between.
    fn is_within_half_a_slot(&self, earlier: Nanos, later: Nanos) -> bool {
        (later - earlier).saturating_mul(2) < self.channel.slot
    }

    /// Lets a node that has something to send do so, or begin a back-off.
    fn contend(&mut self, node: ContainerId, audience: Audience) {
        let station = &self.stations[node.index()];
        let has_demand = !station.queue.is_empty() || station.asks_since.is_some();
        if !has_demand || station.on_air.is_some() || station.back_off.is_some() {
            return;
        }
        let seems_free =
            station.signals == 0 || self.is_within_half_a_slot(station.busy_since, self.now);
        if seems_free && station.gap_ends <= self.now {
            return self.access(node, audience);
        }
        let station = &mut self.stations[node.index()];
        let bits = draw(
            self.seed,
            Purpose::BackOff,
            node.0.into(),
            station.back_offs_drawn,
        );
        station.back_offs_drawn += 1;
        station.back_off = Some(bits % CONTENTION_WINDOW);
        self.resume_back_off(node);
    }

    /// Lets the back-off of a node run, if it is frozen and the channel is free.
    fn resume_back_off(&mut self, node: ContainerId) {
        let station = &mut self.stations[node.index()];
        if let (Some(slots), None, 0) = (station.back_off, station.sends_at, station.signals) {
            let at = station.gap_ends.saturating_add(slots * self.channel.slot);
            station.sends_at = Some(at);
            self.agenda.push(Reverse((at, Step::BackOffEnds, node)));
        }
    }

    /// A node has won the channel. Its first frame begins, or else its robot is told.
    fn access(&mut self, node: ContainerId, audience: Audience) {
        let station = &mut self.stations[node.index()];
        station.back_off = None;
        station.sends_at = None;
        if let Some(frame) = station.queue.pop_front() {
            self.begin_frame(frame, audience(node));
        } else if let Some(since) = station.asks_since.take() {
            station.is_clear_to_send = true;
            station.held_back = Some(since..self.now);
            self.changed.push(node);
        }
    }

    fn begin_frame(&mut self, frame: Frame, listeners: Vec<Listener>) {
        let transmission = frame.transmission;
        let sender = transmission.sender;
        self.log.count(transmission);
        let ready_since = self.take_ready_since(sender, transmission.queued_at);
        if self.now > transmission.queued_at {
            self.log
                .queued_at
                .insert(transmission.number, transmission.queued_at);
        }
        let nodes = listeners.iter().map(|it| it.node);
        let receivers = nodes.filter(|node| is_meant_for(&frame, *node)).collect();
        self.events.push(AirEvent::Began {
            transmission,
            receivers,
        });

        for listener in listeners.iter().filter(|it| it.hears) {
            self.hear(listener.node, sender);
        }
        self.gain_signal(sender);
        let airtime = self.airtime(&frame);
        let ends = self.now.saturating_add(airtime);
        let station = &mut self.stations[sender.index()];
        // A radio cannot listen while it sends.
        station.receives = None;
        station.queued_airtime = station.queued_airtime.saturating_sub(airtime);
        station.on_air = Some(OnAir {
            frame,
            ready_since,
            began: self.now,
            ends,
            listeners,
        });
        self.agenda.push(Reverse((ends, Step::FrameEnds, sender)));
    }

    /// A frame of a sender begins at a node.
    fn hear(&mut self, node: ContainerId, sender: ContainerId) {
        let station = &self.stations[node.index()];
        let is_simultaneous = self.is_within_half_a_slot(station.busy_since, self.now);
        let notices_in_time = |at| !self.is_within_half_a_slot(self.now, at);
        let freezes = station.sends_at.is_some_and(notices_in_time);

        let station = &mut self.stations[node.index()];
        if station.signals == 0 {
            station.receives = Some(sender);
        } else if is_simultaneous {
            station.receives = None;
        }
        if freezes {
            let passed = self.now.saturating_sub(station.gap_ends) / self.channel.slot;
            station.back_off = station.back_off.map(|slots| slots.saturating_sub(passed));
            station.sends_at = None;
        }
        self.gain_signal(node);
    }

    /// Ends the frame of a node, if it sends one. Nobody receives a frame that ends before its time.
    fn end_frame(&mut self, sender: ContainerId) {
        let Some(on_air) = self.stations[sender.index()].on_air.take() else {
            return;
        };
        let OnAir {
            frame,
            ready_since,
            began,
            ends,
            listeners,
        } = on_air;
        self.log.note_delay(self.now.saturating_sub(ready_since));
        let mut receptions = Vec::new();
        for Listener { node, hears } in listeners {
            let receives = &mut self.stations[node.index()].receives;
            let is_intact = receives.take_if(|it| *it == sender).is_some();
            if hears {
                self.lose_signal(node);
            }
            if !is_meant_for(&frame, node) {
                continue;
            }
            let reception = if !hears || self.now < ends {
                Reception::Missed
            } else if is_intact {
                Reception::Intact
            } else {
                self.load.add_collision(self.now);
                Reception::Collided
            };
            receptions.push((node, reception));
        }
        self.lose_signal(sender);
        self.changed.push(sender);
        self.events.push(AirEvent::Ended {
            frame,
            began,
            receptions,
        });
    }

    fn gain_signal(&mut self, node: ContainerId) {
        let station = &mut self.stations[node.index()];
        if station.signals == 0 {
            station.busy_since = self.now;
        }
        station.signals += 1;
    }

    fn lose_signal(&mut self, node: ContainerId) {
        let station = &mut self.stations[node.index()];
        station.signals -= 1;
        if station.signals == 0 {
            station.gap_ends = self.now.saturating_add(self.channel.slot * 5 / 2);
            self.load.add_busy_time(node, station.busy_since..self.now);
            self.resume_back_off(node);
        }
    }

    /// Gives up all that a node waits to send.
    fn drop_queue(&mut self, node: ContainerId) {
        let since = self.take_ready_since(node, self.now);
        self.log.note_delay(self.now - since);
        let station = &mut self.stations[node.index()];
        for frame in station.queue.drain(..) {
            self.log.unsent_bytes += u64::from(frame.transmission.bytes);
            self.log
                .note_delay(self.now.saturating_sub(frame.transmission.queued_at));
        }
        if let Some(since) = station.asks_since.take() {
            self.log.note_delay(self.now.saturating_sub(since));
        }
        station.queued_airtime = 0;
        station.is_clear_to_send = false;
        station.back_off = None;
        station.sends_at = None;
    }
}

fn is_meant_for(frame: &Frame, node: ContainerId) -> bool {
    frame.to.is_none_or(|to| to == node)
}

//! Nodes elect cluster heads by gossip. In the end each node has a cluster head at most so many
//! hops away, and no two cluster heads are that near.
//!
//! After S. Basagni, "Distributed clustering for ad hoc networks", I-SPAN 1999: a node leads unless
//! it hears of a cluster head with more weight. There, a cluster has one hop; over several hops
//! this is G. Chen et al., "Connectivity based k-hop clustering in wireless networks",
//! HICSS-35, 2002. A node joins the nearest cluster head; of equally near ones, that with more
//! weight. So every cluster is connected.
//!
//! Nodes tell their neighbours which cluster heads they know, and how far away these are, whenever
//! that changes. There is one outcome: the node with the most weight leads, then the next one that
//! is too far from it, and so on. What nodes say of a cluster head that has gone dies out, since
//! distances are limited.
//!
//! Nodes also repeat at every [`Heartbeat`] what they know, which makes up for lost messages. A
//! neighbour that falls silent takes along what it said.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Credits, Local, NodeNames, RequestId, Stitching, Value};
use itertools::{EitherOrBoth, Itertools};
use serde::{Deserialize, Serialize};

use huddle_agent::description::{Description, counter};
use huddle_agent::strategy::{Decision, Footprint, Inspect, Strategy};
use huddle_agent::{Effects, Input, Protocol, Timer};

/// When nodes repeat what they know, and give up neighbours that do not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Heartbeat {
    /// The time between two messages. All nodes send at its multiples.
    pub interval: Nanos,
    /// A neighbour that was silent for so long is gone.
    pub lost_after: Nanos,
}

/// The settings of an election.
#[derive(Clone)]
pub struct Election {
    /// The cluster radius: the most hops from a node to its cluster head.
    pub hops: u8,
    /// The attribute that is the weight of a node. Of equal ones, that with the lower id counts
    /// more.
    pub weight: Option<String>,
    /// `None` if nodes say each thing once, and trust their neighbours to stay.
    pub heartbeat: Option<Heartbeat>,
    /// Only for the summaries of messages.
    pub names: NodeNames,
}

/// A number whose order is total, also on the wire.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct Weight(u64);

impl Weight {
    fn of(number: f64) -> Self {
        // Adding zero makes −0 equal to 0.
        let bits = (number + 0.0).to_bits();
        Self(if number < 0.0 { !bits } else { bits | 1 << 63 })
    }
}

/// A cluster head as some node knows it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct KnownHead {
    node: ContainerId,
    hops: u8,
    weight: Weight,
}

impl KnownHead {
    /// The lower rank leads.
    fn rank(&self) -> (Reverse<Weight>, ContainerId) {
        (Reverse(self.weight), self.node)
    }
}

/// In the order of nodes. All are nearer than `hops`, so they are in reach of the neighbours too.
type KnownHeads = Arc<[KnownHead]>;

/// What a node tells its neighbours.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Announcement {
    known: KnownHeads,
    /// How often the sender has restarted, and how often it said something since. Older news never
    /// replaces newer news.
    number: (u16, u32),
    occasion: Occasion,
}

/// Why a node speaks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum Occasion {
    Change,
    Heartbeat,
    Leaving,
}

/// The state of one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Elector {
    node: ContainerId,
    weight: Weight,
    neighbours: Vec<ContainerId>,
    has_started: bool,
    /// A node that starts late says nothing until it has heard one heartbeat. Otherwise it would
    /// lead for a moment, because it knows nobody.
    listens_until: Option<Nanos>,
    number: (u16, u32),
    /// The latest news of each neighbour, and when it came.
    heard: Vec<Option<(Announcement, Nanos)>>,
    mentions: Mentions,
    known: KnownHeads,
    head: Option<ContainerId>,
}

/// What all neighbours say together. Most messages only repeat what some neighbour has said, and
/// then the heads need no update. That saves more than half of the time of a first election on
/// 1,000 nodes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Mentions {
    /// For a cluster head and a distance, how many neighbours name them; never 0.
    counts: BTreeMap<KnownHead, u32>,
    /// Whether the keys are still those of the last update.
    is_seen: bool,
}

impl Mentions {
    /// Notes that a neighbour says something new. `None` says nothing.
    fn replace(&mut self, old: Option<&Announcement>, new: Option<&Announcement>) {
        let [old, new] = [old, new].map(|news| news.map_or(&[][..], |news| &news.known));
        for difference in old.iter().merge_join_by(new, Ord::cmp) {
            match difference {
                EitherOrBoth::Both(..) => {}
                EitherOrBoth::Left(gone) => match self.counts.get_mut(gone) {
                    Some(count @ 2..) => *count -= 1,
                    _ => {
                        self.counts.remove(gone);
                        self.is_seen = false;
                    }
                },
                EitherOrBoth::Right(added) => {
                    let count = self.counts.entry(*added).or_default();
                    self.is_seen &= *count > 0;
                    *count += 1;
                }
            }
        }
    }
}

/// The time to repeat what is known.
const SEND_HEARTBEAT: Timer = Timer(0);

/// The time to look for neighbours that are silent.
const DETECT_FAILURES: Timer = Timer(1);

/// The counter for the news of a node.
const NEWS: u64 = 30;

impl Election {
    /// The role that nodes elect each other for, as a request node.
    pub const ROLE: RequestId = RequestId(0);

    /// Concludes from what neighbours have said which cluster heads are in reach, and which one to
    /// join. Tells the neighbours if they must know.
    fn update(&self, elector: &mut Elector, now: Nanos, effects: &mut impl Effects<Announcement>) {
        if std::mem::replace(&mut elector.mentions.is_seen, true) {
            return;
        }
        let mut known = Vec::new();
        for head in elector.mentions.counts.keys() {
            if head.node != elector.node {
                known.push(KnownHead {
                    hops: head.hops + 1,
                    ..*head
                });
            }
        }
        // The least distance of each cluster head comes first.
        known.dedup_by_key(|head| head.node);
        let own = KnownHead {
            node: elector.node,
            hops: 0,
            weight: elector.weight,
        };
        if known.iter().all(|head| head.rank() > own.rank()) {
            known.insert(known.partition_point(|head| head.node < own.node), own);
        }
        let nearest = known.iter().min_by_key(|head| (head.hops, head.rank()));
        let head = nearest.map(|head| head.node);
        if head != std::mem::replace(&mut elector.head, head) {
            effects.note(EventKind::Assigned {
                request: Self::ROLE,
                holder: head,
                credits: Credits::ZERO,
            });
        }
        known.retain(|head| head.hops < self.hops);
        if *known != *elector.known {
            elector.known = known.into();
            elector.tell(Occasion::Change, now, effects);
        }
    }

    /// Sets the timers for the next heartbeat. All nodes keep time together, also after a restart.
    fn expect(&self, now: Nanos, timer: Timer, effects: &mut impl Effects<Announcement>) {
        let Some(heartbeat) = &self.heartbeat else {
            return;
        };
        let interval = heartbeat.interval;
        // They listen in the middle between two heartbeats. So they have elected a new cluster head
        // when its followers, who wait for the whole time of the detector, give up the old one.
        let shift = if timer == DETECT_FAILURES {
            interval / 2
        } else {
            0
        };
        let next = (now + interval - shift) / interval * interval + shift;
        effects.wake_after(next - now, timer);
    }

    fn drop_silent(&self, elector: &mut Elector, now: Nanos) {
        let Some(heartbeat) = &self.heartbeat else {
            return;
        };
        for heard in &mut elector.heard {
            if let Some((news, _)) =
                heard.take_if(|(_, at)| now - *at + heartbeat.interval > heartbeat.lost_after)
            {
                elector.mentions.replace(Some(&news), None);
            }
        }
    }
}

impl Elector {
    /// Its cluster head, once it has started.
    pub fn head(&self) -> Option<ContainerId> {
        self.head
    }

    /// The same node with what it knows, before the start of another run at time 0.
    pub fn carried_over(&self) -> Self {
        let mut elector = self.clone();
        elector.has_started = false;
        for (_, at) in elector.heard.iter_mut().flatten() {
            *at = 0;
        }
        elector
    }

    /// Tells its neighbours what it knows.
    fn tell(&mut self, occasion: Occasion, now: Nanos, effects: &mut impl Effects<Announcement>) {
        self.number.1 += 1;
        for neighbour in 0..self.heard.len() {
            // The queue of a busy link would grow for ever.
            if occasion == Occasion::Heartbeat && effects.busy_until(neighbour) > now {
                continue;
            }
            let announcement = Announcement {
                known: Arc::clone(&self.known),
                number: self.number,
                occasion,
            };
            effects.send(neighbour, announcement);
        }
    }

    fn is_old(&self, neighbour: usize, news: &Announcement) -> bool {
        self.heard[neighbour]
            .as_ref()
            .is_some_and(|(latest, _)| news.number <= latest.number)
    }
}

impl Protocol for Election {
    type Agent = Elector;
    type Message = Announcement;

    fn agent(&self, local: &Local, incarnation: u16) -> Elector {
        let attributes = local.attributes.as_ref();
        let weight = self.weight.as_deref().and_then(|name| attributes.get(name));
        Elector {
            node: local.id,
            weight: Weight::of(weight.and_then(Value::number).unwrap_or(f64::MIN)),
            neighbours: local.links.iter().map(|link| link.neighbour).collect(),
            has_started: false,
            listens_until: None,
            number: (incarnation, 0),
            heard: vec![None; local.links.len()],
            mentions: Mentions::default(),
            known: KnownHeads::default(),
            head: None,
        }
    }

    fn step<E: Effects<Announcement>>(
        &self,
        elector: &mut Elector,
        input: Input<Announcement>,
        now: Nanos,
        effects: &mut E,
    ) {
        if let Input::Leaving = input {
            elector.tell(Occasion::Leaving, now, effects);
            return;
        }
        if !std::mem::replace(&mut elector.has_started, true) {
            effects.note(EventKind::Started);
            if let Some(heartbeat) = self.heartbeat.as_ref().filter(|_| now > 0) {
                elector.listens_until = Some(now + heartbeat.interval / 2);
                effects.note(EventKind::Assigned {
                    request: Self::ROLE,
                    holder: None,
                    credits: Credits::ZERO,
                });
            }
            self.expect(now, SEND_HEARTBEAT, effects);
            self.expect(now, DETECT_FAILURES, effects);
        }
        match input {
            Input::Message { neighbour, message } if !elector.is_old(neighbour, &message) => {
                let heard = &mut elector.heard[neighbour];
                let news = (message.occasion != Occasion::Leaving).then_some(message);
                elector
                    .mentions
                    .replace(heard.as_ref().map(|(old, _)| old), news.as_ref());
                *heard = news.map(|news| (news, now));
            }
            Input::Timer(SEND_HEARTBEAT) => {
                if elector.listens_until.is_none() {
                    elector.tell(Occasion::Heartbeat, now, effects);
                }
                self.expect(now, SEND_HEARTBEAT, effects);
            }
            Input::Timer(_) => {
                elector.listens_until.take_if(|until| now >= *until);
                self.drop_silent(elector, now);
                self.expect(now, DETECT_FAILURES, effects);
            }
            // It has heard nobody during the pause, which says nothing about them.
            Input::Resumed => {
                for (_, at) in elector.heard.iter_mut().flatten() {
                    *at = now;
                }
            }
            _ => {}
        }
        if elector.listens_until.is_none() {
            self.update(elector, now, effects);
        }
    }

    fn wire_bytes(&self, news: &Announcement) -> u32 {
        // Each cluster head with its weight and its distance.
        8 + news.known.len() as u32 * 13
    }

    fn topic(&self, news: &Announcement) -> Topic {
        let kind = match news.occasion {
            Occasion::Heartbeat => MessageKind::Heartbeat,
            Occasion::Change | Occasion::Leaving => MessageKind::Message,
        };
        Topic { kind, about: None }
    }

    fn summarise(&self, news: &Announcement) -> String {
        let known = news.known.iter();
        let known: Vec<String> = known
            .map(|head| {
                format!(
                    "{} leads, {} hops away",
                    self.names.of(head.node),
                    head.hops
                )
            })
            .collect();
        if known.is_empty() {
            "knows no cluster head".to_owned()
        } else {
            known.join("; ")
        }
    }
}

impl Strategy for Election {
    type Snapshot = Option<ContainerId>;

    fn fingerprint(&self, elector: &Elector) -> u64 {
        elector.head.map_or(0, |head| u64::from(head.0) + 1)
    }

    fn snapshot(&self, elector: &Elector) -> Option<ContainerId> {
        elector.head
    }

    fn decide(&self, head: &Option<ContainerId>) -> Decision {
        Decision::of(Stitching::from(vec![*head]))
    }

    fn footprint(&self, elector: &Elector) -> Footprint {
        let heard = elector
            .heard
            .iter()
            .flatten()
            .map(|(news, _)| size_of_val(&*news.known))
            .sum::<usize>();
        let bytes = size_of_val(elector) + size_of_val(&*elector.heard) + heard;
        Footprint {
            bytes,
            ..Footprint::default()
        }
    }
}

impl Inspect for Election {
    /// This does not work with heartbeats, because steps then depend on the time.
    fn describe(&self, node: ContainerId, elector: &Elector, state: &mut Description) -> bool {
        state.word(u64::from(elector.has_started));
        state.reading(counter(NEWS, u64::from(node.0), 0), number(elector.number));
        for (heard, sender) in elector.heard.iter().zip(&elector.neighbours) {
            match heard {
                Some((news, _)) => news.describe(*sender, state),
                None => state.word(u64::MAX),
            }
        }
        self.heartbeat.is_none()
    }

    fn describe_message(
        &self,
        (_, receiver): (ContainerId, &Elector),
        neighbour: usize,
        news: &Announcement,
        state: &mut Description,
    ) {
        news.describe(receiver.neighbours[neighbour], state);
    }

    fn describe_content(
        &self,
        link: (ContainerId, ContainerId),
        news: &Announcement,
        state: &mut Description,
    ) {
        news.describe(link.0, state);
    }

    fn is_spent(&self, receiver: &Elector, neighbour: usize, news: &Announcement) -> bool {
        receiver.is_old(neighbour, news)
    }

    fn views_are_local(&self) -> bool {
        true
    }

    fn notes_assignments(&self) -> bool {
        true
    }
}

impl Announcement {
    fn describe(&self, sender: ContainerId, state: &mut Description) {
        state.word(self.known.len() as u64 * 2 + u64::from(self.occasion == Occasion::Leaving));
        // The weight follows from the node.
        for head in self.known.iter() {
            state.word(u64::from(head.node.0) << 8 | u64::from(head.hops));
        }
        state.reading(counter(NEWS, u64::from(sender.0), 0), number(self.number));
    }
}

fn number((incarnation, number): (u16, u32)) -> u64 {
    u64::from(incarnation) << 32 | u64::from(number)
}

//! What the network does to a message: it is delayed, and may be lost, reordered or duplicated.

use huddle_problem::event::{EventKind, Topic};
use huddle_problem::model::{ContainerId, LinkId};
use huddle_problem::plan::faults::either;
use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::random::{Purpose, draw, sample_distribution, unit};
use serde::{Deserialize, Serialize};

use super::Report;
use crate::environment::Environment;
use huddle_problem::faults::FaultTimeline;

/// What the network knows of a message.
#[derive(Clone, Copy)]
pub struct Envelope {
    pub topic: Topic,
    pub bytes: u32,
    /// Length of the causal chain that ends with this message.
    pub hops: u32,
    /// The number of its transmission, in a run with a world.
    pub transmission: Option<u32>,
    /// When it was sent. On a shared channel, its link carries it only once its frame has ended.
    pub sent_at: Nanos,
}

/// What becomes of a message, or of its copy.
#[derive(Clone, Copy)]
pub struct Arrival {
    /// When it arrives, or would have. A loss is only reported then: it may be due to a fault that
    /// is still to come.
    pub at: Nanos,
    pub is_lost: bool,
}

/// What becomes of a message, and of its copy if the network makes one.
type Arrivals = (Arrival, Option<Arrival>);

/// How long some bytes take to leave, at so many bytes per second.
pub fn sending_time(bytes: u64, bandwidth: u64) -> Nanos {
    (u128::from(bytes) * u128::from(SECOND) / u128::from(bandwidth.max(1))) as Nanos
}

/// A directed link. It repeats what the container knows, so that sending a message reads only one
/// place in memory.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Link {
    pub target: ContainerId,
    /// Position of the sender among the neighbours of the target.
    pub back: u32,
    /// Number of messages so far.
    pub sent: u32,
}

/// The outgoing links of some nodes. A link is given by its position among them.
#[derive(Default, Serialize, Deserialize)]
pub struct Links {
    links: Vec<Link>,
    /// The number of the first link in the container.
    first_id: LinkId,
    /// The number of each link in the container, and the slot of its target. Empty if slots are the
    /// numbers of the nodes.
    moved: Vec<(LinkId, u32)>,
    /// When each link is free to send again; empty if no bandwidth is limited.
    free_at: Vec<Nanos>,
    /// Whether the last message on each link fell into a burst of losses; empty without bursts.
    in_burst: Vec<Option<bool>>,
}

impl Links {
    /// The links of these nodes. There are `count` of them.
    pub fn new(environment: &Environment, nodes: &[ContainerId], count: usize) -> Self {
        let container = environment.container();
        let link = |link| {
            let target = container.target(link);
            Link {
                target,
                back: container.reverse(link) - container.links(target).start,
                sent: 0,
            }
        };
        let ids = nodes.iter().flat_map(|node| container.links(*node));
        let mut links = Vec::with_capacity(count);
        let first_id = container.links(nodes[0]).start;
        links.extend(ids.clone().map(link));
        let moved = if environment.slots.0.is_empty() {
            Vec::new()
        } else {
            ids.zip(&links)
                .map(|(id, link)| (id, environment.slots.of(link.target)))
                .collect()
        };
        let is_limited = environment
            .plan
            .network
            .impairment
            .min_bandwidth()
            .is_some();
        let has_bursts = environment.plan.network.impairment.burst.is_some();
        Self {
            in_burst: vec![None; if has_bursts { links.len() } else { 0 }],
            free_at: vec![0; if is_limited { links.len() } else { 0 }],
            links,
            first_id,
            moved,
        }
    }

    /// The number of a link in the container.
    #[inline]
    pub fn id(&self, position: u32) -> LinkId {
        self.moved
            .get(position as usize)
            .map_or(self.first_id + position, |(id, _)| *id)
    }

    /// The node that a link leads to.
    #[inline]
    pub fn target(&self, position: u32) -> ContainerId {
        self.links[position as usize].target
    }

    /// The [slot](Environment::slots) of the node that a link leads to.
    #[inline]
    pub fn slot_of_target(&self, position: u32) -> u32 {
        self.moved
            .get(position as usize)
            .map_or(self.links[position as usize].target.0, |(_, slot)| *slot)
    }

    /// Carries a message that has been reported as sent. Returns the link as it was before, and when
    /// the message arrives.
    #[inline]
    pub fn carry(
        &mut self,
        environment: &Environment,
        report: &mut Report,
        (node, now): (ContainerId, Nanos),
        position: u32,
        envelope: Envelope,
    ) -> (Link, Arrivals) {
        let Envelope {
            topic: Topic { kind, .. },
            bytes,
            transmission,
            sent_at,
            ..
        } = envelope;
        let link @ Link {
            target: to,
            sent: number,
            ..
        } = self.links[position as usize];
        self.links[position as usize].sent += 1;
        let is_missing = !environment.is_linked(node, to);
        let Some(faults) = &environment.faults else {
            let at = now + environment.durations().travel(self.id(position), number);
            return (
                link,
                (
                    Arrival {
                        at,
                        is_lost: is_missing,
                    },
                    None,
                ),
            );
        };

        let left = self.depart(environment, position, bytes, now);
        let loss = self.next_loss(environment, position, number);
        let loss = either(loss, self.fading_loss(environment, node, position));
        let (original, copy) = sample_arrivals(environment, self.id(position), number, left, loss);
        if copy.is_some() {
            report.traffic.duplicate(kind);
            report.peak = report.peak.max(Some(report.traffic.balance()));
            let duplicated = EventKind::Duplicated {
                to,
                bytes,
                kind,
                transmission,
            };
            report.note(environment, now, node, duplicated);
        }
        // An outage can hit the original, its copy, or both.
        let with_outages = |Arrival { at, is_lost }| Arrival {
            at,
            is_lost: is_lost
                || is_missing
                || !self.gets_through(environment, faults, position, sent_at, at),
        };
        (link, (with_outages(original), copy.map(with_outages)))
    }

    /// The probability that the message with this number is lost. With bursts, the link first takes
    /// a step of its Markov chain.
    fn next_loss(&mut self, environment: &Environment, position: u32, number: u32) -> f64 {
        let link = self.id(position);
        let impairment = &environment.plan.network.impairment;
        if let Some(burst) = impairment.burst {
            let state = &mut self.in_burst[position as usize];
            let bits = draw(environment.seed, Purpose::Burst, link.into(), number.into());
            *state = Some(unit(bits) < burst.probability_after(*state));
            if *state == Some(true) {
                return burst.loss;
            }
        }
        impairment.loss_between_bursts(link)
    }

    /// The probability that a message on a link of this node is lost by fading.
    fn fading_loss(&self, environment: &Environment, node: ContainerId, position: u32) -> f64 {
        let impairment = &environment.plan.network.impairment;
        match (impairment.fading, &environment.world) {
            (Some(fading), Some(shared)) => {
                let target = self.links[position as usize].target;
                let length = shared.world.lock().link_length(node, target);
                length.map_or(1.0, |length| fading.loss(length))
            }
            _ => impairment.fading_loss_on(self.id(position)),
        }
    }

    /// When the last byte has left, after all earlier messages on the link.
    fn depart(
        &mut self,
        environment: &Environment,
        position: u32,
        bytes: u32,
        now: Nanos,
    ) -> Nanos {
        let link = self.id(position);
        let Some(free_at) = self.free_at.get_mut(position as usize) else {
            return now;
        };
        let Some(bandwidth) = environment.plan.network.impairment.bandwidth_on(link) else {
            return now;
        };
        *free_at = now
            .max(*free_at)
            .saturating_add(sending_time(bytes.into(), bandwidth));
        *free_at
    }

    /// Whether no outage stops the last message on a link.
    fn gets_through(
        &self,
        environment: &Environment,
        faults: &FaultTimeline,
        position: u32,
        sent: Nanos,
        arrives: Nanos,
    ) -> bool {
        let link = self.id(position);
        let container = environment.container();
        !(self.is_stranded(environment, position, sent)
            || faults.is_cut(container, link, sent, arrives)
            || faults.is_down(container.target(link), arrives))
    }

    /// Whether the sender of the last message on a link goes down before that has left. What a node
    /// says as it leaves is not stranded.
    pub fn is_stranded(&self, environment: &Environment, position: u32, sent: Nanos) -> bool {
        let left = self.busy_until(position);
        let Some(faults) = environment.faults.as_ref().filter(|_| left > sent) else {
            return false;
        };
        let container = environment.container();
        let sender = container.target(container.reverse(self.id(position)));
        !faults.is_down(sender, sent) && faults.is_down_during(sender, sent, left)
    }

    /// When everything sent on a link so far has left. A time in the past, or 0, if the link is
    /// free.
    pub fn busy_until(&self, position: u32) -> Nanos {
        self.free_at.get(position as usize).copied().unwrap_or(0)
    }

    /// The same for all links.
    pub fn all_free_at(&self) -> Nanos {
        self.free_at.iter().copied().max().unwrap_or(0)
    }

    /// Frees links whose sender goes down.
    pub fn free(&mut self, first: u32, count: usize, at: Nanos) {
        let limited = self.free_at.iter_mut().skip(first as usize).take(count);
        for free_at in limited {
            *free_at = at.min(*free_at);
        }
    }
}

/// Samples when the message with this number arrives, which has `left` at this time and is lost
/// with the probability `loss`.
fn sample_arrivals(
    environment: &Environment,
    link: LinkId,
    number: u32,
    left: Nanos,
    loss: f64,
) -> Arrivals {
    let impairment = &environment.plan.network.impairment;
    let bits = |purpose, number: u32| draw(environment.seed, purpose, link.into(), number.into());
    let happens =
        |purpose, number, chance: f64| chance > 0.0 && unit(bits(purpose, number)) < chance;
    let arrives_at = |number| {
        let reordering = impairment
            .reordering
            .filter(|it| happens(Purpose::Reordering, number, it.share));
        let held_back = reordering.map_or(0, |it| {
            sample_distribution(&it.delay, bits(Purpose::Delay, number))
        });
        left + environment.durations().travel(link, number) + held_back
    };
    let is_lost = happens(Purpose::Loss, number, loss);
    let is_duplicated = !is_lost && happens(Purpose::Duplication, number, impairment.duplication);
    let arrival = |number| Arrival {
        at: arrives_at(number),
        is_lost,
    };
    // Copies use the upper half of the numbers.
    let copy = is_duplicated.then(|| arrival(number | 1 << 31));
    (arrival(number), copy)
}

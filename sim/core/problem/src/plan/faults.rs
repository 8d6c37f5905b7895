//! What can go wrong during a run: the `events` of a scenario, and the unreliable side of its
//! `network`.
//!
//! The runtime samples times and targets from the seed of each run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Distribution, Nanos, SECOND};
use crate::model::{Condition, ContainerId, LinkId, Request, Value};
use crate::random::sample_distribution;

/// Loss, duplication, reordering and bandwidth.
#[derive(Clone, Debug, Default)]
pub struct Impairment {
    /// The probability that a message is lost, at least 0 and below 1.
    pub loss: f64,
    /// Bursts, during which another probability of loss applies.
    pub burst: Option<Burst>,
    /// Losses that grow with the distance, besides all others.
    pub fading: Option<Fading>,
    /// By directed link, the probability of such a loss between the places of the container. Empty
    /// without fading.
    pub fading_losses: Vec<f64>,
    /// The probability that a message arrives twice, from 0 to 1.
    pub duplication: f64,
    /// Random additional delays, so that messages overtake each other.
    pub reordering: Option<Reordering>,
    /// Bytes per second on each directed link; messages wait until it is free. Unlimited if absent.
    pub bandwidth: Option<u64>,
    /// The radio channel that the robots of a mission share. No link then has a bandwidth.
    pub channel: Option<Channel>,
    /// Directed links with other values.
    pub links: BTreeMap<LinkId, LinkImpairment>,
}

/// A radio channel for which all nodes contend (CSMA/CA).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Channel {
    /// Bytes per second; above 0.
    pub rate: u64,
    /// The bytes that a frame adds to its message, for preamble and headers.
    pub overhead: u32,
    /// The unit of back-offs; above 0.
    pub slot: Nanos,
}

impl Channel {
    /// How long the frame for a message of this size is on the air; never 0.
    pub fn airtime(&self, bytes: u64) -> Nanos {
        let bytes = u128::from(bytes) + u128::from(self.overhead);
        let time = bytes * u128::from(SECOND) / u128::from(self.rate);
        Nanos::try_from(time).unwrap_or(Nanos::MAX).max(1)
    }
}

/// Losses in bursts: the Gilbert-Elliott model (E. N. Gilbert, 1960; E. O. Elliott, 1963). Each
/// directed link is a Markov chain with a good and a bad state, which takes one step per message.
///
/// ```text
///           enter
///   good ───────────▶ bad       A burst lasts 1 / leave messages on average, and a share of
///        ◀───────────           enter / (enter + leave) of all messages falls into one.
///           leave
/// ```
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Burst {
    /// The probability of going from the good to the bad state (p in the literature).
    pub enter: f64,
    /// The probability of going back (r); above 0.
    pub leave: f64,
    /// The probability that a message is lost in the bad state (1 − h). In the good state it is that
    /// of the link (1 − k).
    pub loss: f64,
}

impl Burst {
    /// The probability that a message falls into a burst, given whether the one before it did. The
    /// first message of a link has the stationary probability.
    pub fn probability_after(&self, was_in_burst: Option<bool>) -> f64 {
        match was_in_burst {
            None => self.enter / (self.enter + self.leave),
            Some(false) => self.enter,
            Some(true) => 1.0 - self.leave,
        }
    }

    /// The probability that this message is lost, on a link with some loss in the good state.
    fn loss_after(&self, was_in_burst: Option<bool>, good_loss: f64) -> f64 {
        let bad = self.probability_after(was_in_burst);
        bad * self.loss + (1.0 - bad) * good_loss
    }
}

/// Rayleigh fading: the received power is exponentially distributed around a mean that falls with
/// the distance, and a message is lost if that power is below the receiver's threshold.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Fading {
    /// The distance at which the mean power equals the threshold; above 0.
    pub range: f64,
    /// The path-loss exponent: 2 in free space.
    pub path_loss: f64,
}

impl Fading {
    /// The probability that a message is lost over a distance.
    pub fn loss(&self, distance: f64) -> f64 {
        -libm::expm1(-libm::pow(distance / self.range, self.path_loss))
    }
}

/// The probability that at least one of two independent things happens.
pub fn either(one: f64, other: f64) -> f64 {
    one + (1.0 - one) * other
}

/// Random additional delays.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Reordering {
    /// The probability that a message is delayed, from 0 to 1.
    pub share: f64,
    /// The additional delay.
    pub delay: Distribution,
}

/// The values of one directed link; absent ones are as on other links.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct LinkImpairment {
    /// Replaces `network.latency` on this link.
    pub latency: Option<Distribution>,
    /// The probability that a message is lost.
    pub loss: Option<f64>,
    /// Bytes per second.
    pub bandwidth: Option<u64>,
}

impl Impairment {
    /// The share of messages that are lost on a link in the long run, with those in bursts.
    pub fn loss_on(&self, link: LinkId) -> f64 {
        let loss = self.loss_between_bursts(link);
        let loss = self
            .burst
            .map_or(loss, |burst| burst.loss_after(None, loss));
        either(loss, self.fading_loss_on(link))
    }

    /// The probability that fading loses a message on a link whose ends stand still.
    pub fn fading_loss_on(&self, link: LinkId) -> f64 {
        self.fading_losses
            .get(link as usize)
            .copied()
            .unwrap_or(0.0)
    }

    /// The probability that a message is lost on a link while there is no burst.
    pub fn loss_between_bursts(&self, link: LinkId) -> f64 {
        self.links
            .get(&link)
            .and_then(|differs| differs.loss)
            .unwrap_or(self.loss)
    }

    /// Bytes per second on a link.
    pub fn bandwidth_on(&self, link: LinkId) -> Option<u64> {
        self.links
            .get(&link)
            .and_then(|differs| differs.bandwidth)
            .or(self.bandwidth)
    }

    /// The fewest bytes per second on any link; `None` if no bandwidth is limited.
    pub fn min_bandwidth(&self) -> Option<u64> {
        self.links
            .values()
            .filter_map(|differs| differs.bandwidth)
            .chain(self.bandwidth)
            .min()
    }

    /// The highest probability that a message is lost on any link, whatever happened to those before
    /// it. So its n-th power bounds the probability of n losses in a row. It is below 1.
    pub fn worst_loss(&self) -> f64 {
        let others = self.worst_loss_without_fading();
        let fading = self.fading_losses.iter().copied().fold(0.0, f64::max);
        // Time-outs cannot cater for a link that has faded away altogether.
        either(others, fading).min(0.99).max(others)
    }

    fn worst_loss_without_fading(&self) -> f64 {
        let losses = self.links.values().filter_map(|differs| differs.loss);
        let loss = losses.fold(self.loss, f64::max);
        let Some(burst) = self.burst.filter(|burst| burst.enter > 0.0) else {
            return loss;
        };
        let worst = f64::max(
            burst.loss_after(Some(true), loss),
            burst.loss_after(Some(false), loss),
        );
        // One message can be lost for certain, but bursts end.
        worst.min(0.99).max(loss)
    }

    /// Whether messages only have latency.
    pub fn is_absent(&self) -> bool {
        !self.is_unreliable()
            && self.reordering_delay().is_none()
            && self.min_bandwidth().is_none()
            && self.channel.is_none()
    }

    /// The extra delay of reordered messages, if there are any.
    pub fn reordering_delay(&self) -> Option<Distribution> {
        self.reordering
            .filter(|it| it.share > 0.0)
            .map(|it| it.delay)
    }

    /// Whether a message can be lost or arrive twice.
    pub fn is_unreliable(&self) -> bool {
        self.fading.is_some() || self.worst_loss() > 0.0 || self.duplication > 0.0
    }
}

/// Events that change nodes, links or the problem during a run.
#[derive(Clone, Debug, Default)]
pub struct Faults {
    /// Events at fixed times, in any order.
    pub events: Vec<FaultEvent>,
    /// Random events.
    pub churn: Vec<Churn>,
    /// How nodes detect that a neighbour is gone.
    pub detector: Detector,
    /// A sentence that names the events which the time limit cuts off, if there are any.
    pub cut_off: Option<String>,
}

impl Faults {
    /// The nodes that are not there at the start, since their first listed event is to join after
    /// time 0.
    pub fn absent(&self) -> BTreeSet<ContainerId> {
        use Fault::{Crash, Join, Leave, Pause, Restart};
        let mut first = BTreeMap::new();
        for event in &self.events {
            if let Join(node) | Crash(node) | Pause(node) | Leave(node) | Restart { node, .. } =
                event.fault
            {
                let known: &mut &FaultEvent = first.entry(node).or_insert(event);
                *known = std::cmp::min_by_key(*known, event, |event| event.at);
            }
        }
        first.retain(|_, event| event.at > 0 && matches!(event.fault, Join(_)));
        first.into_keys().collect()
    }

    /// The changes of the request, in the order of the events.
    pub fn requests(&self) -> impl Iterator<Item = &RequestChange> {
        self.events.iter().filter_map(|event| match &event.fault {
            Fault::Request(change) => Some(&**change),
            _ => None,
        })
    }

    /// A time after which nothing happens any more, with any seed. Recoveries count, too.
    pub fn end(&self) -> Nanos {
        let listed = self.events.iter().map(FaultEvent::end);
        let sampled = self.churn.iter().map(|churn| {
            // The highest bits give the longest sample, also of a distribution without a bound.
            let longest = sample_distribution(&churn.lasts.unwrap_or_default(), u64::MAX);
            churn.until.saturating_add(longest)
        });
        listed.chain(sampled).max().unwrap_or(0)
    }

    /// Whether nothing happens.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty() && self.churn.is_empty()
    }

    /// The values that events set for an attribute, of any node.
    pub fn values_set<'a>(&'a self, attribute: &'a str) -> impl Iterator<Item = &'a Value> {
        let of_events = self
            .events
            .iter()
            .filter_map(move |event| match &event.fault {
                Fault::Attributes { values, .. } => values.get(attribute)?.as_ref(),
                _ => None,
            });
        let of_churn = self
            .churn
            .iter()
            .filter_map(move |churn| match &churn.kind {
                ChurnKind::Attribute { name, values } if name == attribute => Some(values.iter()),
                _ => None,
            });
        of_events.chain(of_churn.flatten())
    }
}

/// An event at a fixed time.
#[derive(Clone, Debug)]
pub struct FaultEvent {
    /// Time since the start of the run.
    pub at: Nanos,
    /// What happens at that time.
    pub fault: Fault,
    /// The time after which it is undone: a crashed node restarts without memory, a node that left
    /// joins, a drained one takes jobs again, a link or partition is repaired. Never if absent.
    pub lasts: Option<Nanos>,
}

impl FaultEvent {
    /// When it is undone, or else when it happens.
    pub fn end(&self) -> Nanos {
        self.at.saturating_add(self.lasts.unwrap_or(0))
    }
}

/// An event that changes nodes, links or the problem.
#[derive(Clone, Debug)]
pub enum Fault {
    /// A node fails silently.
    Crash(ContainerId),
    /// A node fails silently, and keeps its state if it recovers.
    Pause(ContainerId),
    /// A stopped node starts again.
    Restart {
        /// The affected container node.
        node: ContainerId,
        /// Whether it still has its memory, as after a pause.
        memory: bool,
    },
    /// A node notifies its neighbours and stops (a graceful leave).
    Leave(ContainerId),
    /// A stopped node starts again without memory. If this is its first event, the node is absent
    /// until then.
    Join(ContainerId),
    /// A node accepts no more jobs, and its jobs are evicted and rescheduled. It stays up.
    Drain(ContainerId),
    /// The link between two nodes fails in both directions.
    LinkDown(ContainerId, ContainerId),
    /// The link works again.
    LinkUp(ContainerId, ContainerId),
    /// All links between these nodes and the others fail.
    Partition(Vec<ContainerId>),
    /// All partitions end.
    Heal,
    /// Attributes of a node change, and the node is notified.
    Attributes {
        /// The affected container node.
        node: ContainerId,
        /// The new values; `None` removes the attribute.
        values: BTreeMap<String, Option<Value>>,
    },
    /// The request changes, and every node is notified. Request nodes keep their positions: those
    /// added later exist from the start, but are not requested.
    Request(Arc<RequestChange>),
}

/// The request after a change.
#[derive(Clone, Debug)]
pub struct RequestChange {
    /// The request graph.
    pub request: Request,
    /// All conditions.
    pub conditions: Vec<Condition>,
}

/// Random events of one kind, as a Poisson process.
#[derive(Clone, Debug)]
pub struct Churn {
    /// Mean number of events per second, in the whole container.
    pub per_second: f64,
    /// Start of the process.
    pub from: Nanos,
    /// End of the process.
    pub until: Nanos,
    /// The kind of event.
    pub kind: ChurnKind,
    /// The time after which each event is undone; never if absent.
    pub lasts: Option<Distribution>,
    /// The nodes that can be hit, or one end of the links that can; all if empty. All are equally
    /// likely.
    pub nodes: Vec<ContainerId>,
}

/// The kind of a random event.
#[derive(Clone, Debug)]
pub enum ChurnKind {
    /// A node crashes.
    Crash {
        /// Whether it restarts with its memory.
        memory: bool,
    },
    /// A node leaves.
    Leave,
    /// A link at one of the nodes fails.
    Link,
    /// The link between these two nodes fails.
    OneLink(ContainerId, ContainerId),
    /// The nodes near a random node are cut off from the others.
    Partition {
        /// The greatest distance of these nodes from the random one.
        hops: u32,
    },
    /// An attribute changes to one of these values, all equally likely.
    Attribute {
        /// Its name.
        name: String,
        /// The values to sample from.
        values: Vec<Value>,
    },
}

/// The failure detector. Defaults follow from the network.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Detector {
    /// Time between two probes of a neighbour.
    pub interval: Option<Nanos>,
    /// Time without a message after which a neighbour counts as lost.
    pub lost_after: Option<Nanos>,
}

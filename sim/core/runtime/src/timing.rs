//! The time-outs of a reliable transport, and for how long the simulator waits before it ends a
//! run.
//!
//! Time-outs are settings of nodes. They are derived from the container and the network, as an
//! operator would choose them, and never from events, arrivals or the limits of a run.

use huddle_problem::plan::{MILLISECOND, Nanos, Plan, RuntimeKind, SECOND, Transport};
use huddle_problem::random::sample_distribution;
use huddle_problem::run::Run;
use huddle_protocol::{HEADER_BYTES, Timing};

use crate::durations::Durations;
use crate::nodes::sending_time;

/// Default time between two probes, unless a round trip takes longer.
const PROBE_INTERVAL: Nanos = 100 * MILLISECOND;

/// The chance, in each interval, that some node of the container declares a living neighbour lost
/// because all heartbeats within `lost_after` were lost.
const FALSE_ALARM_CHANCE: f64 = 1e-4;

/// The chance that two living neighbours have not found each other again when a run ends, or that a
/// message is not acknowledged within [`DELIVERY_TIME`].
const NEGLIGIBLE_CHANCE: f64 = 1e-9;

/// The back-off stops where so much time would no longer allow enough attempts.
const DELIVERY_TIME: Nanos = 30 * SECOND;

/// How much longer than its latencies a round trip can take in a live run: each delay ends up to
/// two milliseconds late.
const LATE_WHEN_LIVE: Nanos = 6 * MILLISECOND;

/// The most that the time between two attempts grows.
const MAX_BACKOFF: u64 = 16;

/// The most messages that are retransmitted at once on one link.
const MAX_RETRANSMITTED: usize = 16;

/// So many attempts more than loss explains, because nodes or links may be busy.
const SPARE_ATTEMPTS: u32 = 10;

/// The random bits that one sample in a thousand exceeds.
const RARE: u64 = u64::MAX / 1000 * 999;

/// The longest pause before a message is first retransmitted. Leases and other multiples of this
/// time then fit into 64 bits.
const MAX_RETRANSMIT_TIMEOUT: Nanos = 24 * 3_600 * SECOND;

/// A queue is long with so many messages for a link, or from each neighbour of a node.
const LONG_QUEUE: u64 = 32;

/// Bytes of one bid on the wire, about.
const BID_BYTES: u64 = 28;

/// A long time for a short message to reach a neighbour, also if it has to wait in a long queue for
/// the link or the node.
pub fn slow_hop(plan: &Plan) -> Nanos {
    let turn = processing(plan).saturating_add(sending(plan, HEADER_BYTES.into()));
    longest_travel_time(plan).saturating_add(turn.saturating_mul(LONG_QUEUE))
}

/// The time after which an answer is overdue, also over the slowest link.
pub fn long_round_trip(plan: &Plan) -> Nanos {
    if let Some(given) = plan.network.retransmit_after {
        return given.min(MAX_RETRANSMIT_TIMEOUT);
    }
    let round_trip = longest_travel_time(plan)
        .saturating_mul(2)
        .saturating_add(sending(plan, HEADER_BYTES.into()));
    let spare = if plan.run.runtime == RuntimeKind::Live {
        LATE_WHEN_LIVE
    } else {
        MILLISECOND
    };
    round_trip.saturating_add(spare).min(MAX_RETRANSMIT_TIMEOUT)
}

/// The time-outs of all agents of a run.
///
/// A message is retransmitted after a long round trip, once everything sent before has left: agents
/// know how long their own links are busy. The pauses grow, but only so far that enough attempts
/// fit into half a minute.
pub fn timing(plan: &Plan) -> Timing {
    let retry = long_round_trip(plan);
    let loss = plan.network.impairment.worst_loss();
    let attempts = rounds(1.0 - (1.0 - loss) * (1.0 - loss), NEGLIGIBLE_CHANCE);
    let max_timeout = (DELIVERY_TIME / attempts).clamp(retry, retry.saturating_mul(MAX_BACKOFF));
    let detector = plan.faults.detector;
    let silence = heartbeat_delay(plan);
    let longest = detector
        .lost_after
        .map_or(Nanos::MAX, |lost_after| lost_after / 2);
    let interval = detector
        .interval
        .unwrap_or(PROBE_INTERVAL.max(silence).min(longest));
    let links = plan.instance.container.directed_links().max(1) as f64;
    let patience = interval
        .saturating_mul(2 + rounds(loss, FALSE_ALARM_CHANCE / links))
        .saturating_add(silence);
    // After a fault, all nodes send their bids again, and probes wait behind these in the queue of
    // a node with many neighbours.
    let patience = patience.saturating_add(processing(plan).saturating_mul(LONG_QUEUE / 2));
    let lost_after = detector.lost_after.unwrap_or(patience);
    // On a slow link, every heartbeat may have to wait.
    let longest_silence = interval
        .max(silence)
        .saturating_mul(1 + rounds(loss, NEGLIGIBLE_CHANCE))
        .max(lost_after);
    // Nobody sees the queue of a busy neighbour. It would grow for ever if repeats took more time
    // than heartbeats leave, so they get half of that. One lossy link is no reason to send more.
    let busy = processing(plan).max(1) as f64;
    let spare = 1.0 - busy / interval as f64;
    let arriving = 1.0 - plan.network.impairment.loss;
    let repeats = retry as f64 * spare / 2.0 / busy / arriving / arriving;
    Timing {
        initial_timeout: retry,
        max_timeout,
        max_attempts: attempts as u32 + SPARE_ATTEMPTS,
        max_retransmissions: (repeats as usize).clamp(1, MAX_RETRANSMITTED),
        probe_interval: interval,
        lost_after,
        longest_silence,
    }
}

/// A long time for a heartbeat to arrive: it may have to wait behind a long message.
fn heartbeat_delay(plan: &Plan) -> Nanos {
    long_round_trip(plan).saturating_add(sending(plan, long_message(plan)))
}

/// A time in which the reliable transport detects any fault.
pub(crate) fn time_to_detect(plan: &Plan) -> Nanos {
    let timing = timing(plan);
    // After the longest silence, a node has missed a neighbour that failed, or heard one again that
    // it gave up by mistake. It looks once in an interval, and the last heartbeats of a node that
    // has failed are still on their way.
    timing
        .longest_silence
        .saturating_add(timing.probe_interval.saturating_mul(2))
        .saturating_add(heartbeat_delay(plan))
}

/// A lease lasts at least so many round trips: two nodes that lost each other need some tries to
/// meet again.
pub const ROUND_TRIPS_PER_LEASE: u64 = 256;
/// The lease of a protocol for jobs that states none.
const DEFAULT_LEASE: Nanos = 10 * SECOND;
/// Whether links or nodes are so slow that queues can add much to the time of a message.
pub fn has_queues(plan: &Plan) -> bool {
    let travel_time = longest_travel_time(plan);
    slow_hop(plan) - travel_time > travel_time / 10
}

/// Whether heartbeats or retransmissions can take all the time of a node or a link. The default
/// time-outs never let them.
pub fn is_overloaded(plan: &Plan) -> bool {
    let timing = timing(plan);
    let busy = processing(plan).max(sending(plan, HEADER_BYTES.into()));
    plan.transport() == Transport::Reliable && busy > timing.probe_interval.min(timing.max_timeout)
}

/// For how long a node may be silent in a run of jobs under the reliable transport.
pub fn lease(run: &Run) -> Nanos {
    let stated = run.protocol.lease.unwrap_or(DEFAULT_LEASE);
    stated.max(shortest_lease(&run.plan))
}

/// The shortest lease that the network allows, in whole seconds as scenarios give it.
pub fn shortest_lease(plan: &Plan) -> Nanos {
    (long_round_trip(plan) * ROUND_TRIPS_PER_LEASE).next_multiple_of(SECOND)
}

/// The longest time that a message can take, if nothing but its latency delays it.
pub fn longest_latency(plan: &Plan) -> Option<Nanos> {
    let is_known = plan.run.runtime == RuntimeKind::Virtual
        && plan.transport() == Transport::Raw
        && plan.network.impairment.is_absent()
        && !plan.network.has_processing();
    if !is_known {
        return None;
    }
    Durations::new(0, &plan.network).latencies(u64::MAX).max()
}

/// Number of messages of which all are lost with at most this chance.
pub fn rounds(loss: f64, chance: f64) -> u64 {
    if loss <= 0.0 {
        1
    } else {
        (libm::log(chance) / libm::log(loss)).ceil().clamp(1.0, 1e6) as u64
    }
}

/// How long some bytes take to leave on the slowest link, or on a free shared channel.
pub fn sending(plan: &Plan, bytes: u64) -> Nanos {
    let impairment = &plan.network.impairment;
    if let Some(channel) = impairment.channel {
        return channel.airtime(bytes);
    }
    impairment
        .min_bandwidth()
        .map_or(0, |least| sending_time(bytes, least))
}

/// The size of a long message: one bid for each request node from as many nodes as there are
/// request nodes.
fn long_message(plan: &Plan) -> u64 {
    let requests = plan.instance.request.requested().count() as u64;
    let bidders = requests.min(plan.instance.container.len() as u64);
    requests
        .saturating_mul(bidders)
        .saturating_mul(BID_BYTES)
        .saturating_add(HEADER_BYTES.into())
}

/// A long time for one message to arrive: latency, reordering delay, and the time in which a node
/// processes a message from each of its neighbours. One sampled time in a thousand is longer.
fn longest_travel_time(plan: &Plan) -> Nanos {
    let network = &plan.network;
    let latency = Durations::new(0, network)
        .latencies(RARE)
        .max()
        .unwrap_or(0);
    let held_back = network
        .impairment
        .reordering_delay()
        .map_or(0, |delay| sample_distribution(&delay, RARE));
    latency
        .saturating_add(processing(plan))
        .saturating_add(held_back)
}

/// A long time in which a node processes a message from each of its neighbours.
fn processing(plan: &Plan) -> Nanos {
    let container = &plan.instance.container;
    let most_links = container
        .nodes()
        .map(|node| container.neighbours(node).len())
        .max()
        .unwrap_or(0) as u64;
    sample_distribution(&plan.network.processing, RARE).saturating_mul(most_links)
}

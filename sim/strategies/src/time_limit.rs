//! The time limit of a request whose scenario has none.
//!
//! Such a limit is only there for runs that would go on for ever. So a run that is sure to end has
//! none, and for any other it grows with the request and with the time that messages take.

use huddle_problem::plan::{Limits, MAX_RUN_TIME, MILLISECOND, Nanos, Plan, Start, Transport};
use huddle_runtime::timing::{can_be_starved, long_round_trip, slow_hop};

/// The limit allows for this many hops, and for some more with each request node.
const HOPS: u64 = 1_000;
const HOPS_PER_REQUEST_NODE: u64 = 100;

/// The limit for a plan. `always_ends` is what its protocol [says](crate::Describe::always_ends).
pub(crate) fn default(plan: &Plan, always_ends: bool) -> Nanos {
    if always_ends && !can_be_starved(plan) {
        return MAX_RUN_TIME;
    }
    let hops = HOPS + HOPS_PER_REQUEST_NODE * plan.instance.request.len() as u64;
    let allowance = hop_time(plan).saturating_mul(hops);
    let last_start = match &plan.bidding.start {
        Start::All(time) => time.most().unwrap_or((10.0 * time.mean()) as Nanos),
        Start::Nodes(_) => 0,
    };
    let limit = allowance
        .saturating_add(last_start)
        .max(Limits::default().time);
    limit.saturating_add(plan.faults.end()).min(MAX_RUN_TIME)
}

/// A long time from a node's hearing of news to its neighbour's.
pub(crate) fn hop_time(plan: &Plan) -> Nanos {
    let mut time = slow_hop(plan).saturating_add(plan.bidding.gossip_interval);
    if plan.transport() == Transport::Reliable {
        // Several times the mean number of retransmissions, whose pauses grow.
        let loss = plan.network.impairment.worst_loss().min(0.9);
        let retransmissions = 4.0 * loss / ((1.0 - loss) * (1.0 - loss));
        time = time.saturating_add((retransmissions * long_round_trip(plan) as f64) as Nanos);
    }
    time.max(MILLISECOND)
}

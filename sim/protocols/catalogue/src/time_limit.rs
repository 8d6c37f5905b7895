//! The time limit of a request whose scenario has none.
//!
//! Such a limit is only there for runs that would go on for ever. So a run that is sure to end has
//! none, and for any other it grows with the request and with the time that messages take.

use huddle_problem::plan::{Limits, MAX_RUN_TIME, Nanos, Plan, Start, Transport};
use huddle_runtime::timing::{is_overloaded, slow_hop, timing};

/// The limit allows for this many hops, and for some more with each request node.
const HOPS: u64 = 1_000;
const HOPS_PER_REQUEST_NODE: u64 = 100;

/// It allows for at most this many heartbeats on a link, since the limit on messages leaves them out.
const MAX_HEARTBEATS: u64 = 50_000;

/// The most that `network.loss` can be. Under fading, a link can lose nearly everything.
const MAX_LOSS: f64 = 0.99;

/// Whether nobody has chosen the time limit of a plan.
pub fn is_open(plan: &Plan) -> bool {
    let unchosen = plan.faults.end().saturating_add(Limits::default().time);
    !plan.run.is_time_given && plan.run.until.time == unchosen
}

/// The limit for a plan. `always_ends` is what its protocol [says](crate::Describe::always_ends).
pub fn default(plan: &Plan, always_ends: bool) -> Nanos {
    let loss = plan.network.impairment.worst_loss();
    if always_ends && loss <= MAX_LOSS && !is_overloaded(plan) {
        return MAX_RUN_TIME;
    }
    let hops = HOPS + HOPS_PER_REQUEST_NODE * plan.instance.request.len() as u64;
    let hop = slow_hop(plan).saturating_add(plan.bidding.gossip_interval);
    // Even the worst link gets only ten attempts: gossip can go around it.
    let attempts = 1.0 / (1.0 - loss).max(0.1);
    let mut allowance = (hops as f64 * hop as f64 * attempts) as Nanos;
    if plan.transport() == Transport::Reliable {
        allowance = allowance.min(timing(plan).probe_interval.saturating_mul(MAX_HEARTBEATS));
    }
    let last_start = match &plan.bidding.start {
        Start::All(time) => time.most().unwrap_or((10.0 * time.mean()) as Nanos),
        Start::Nodes(_) => 0,
    };
    let limit = allowance
        .saturating_add(last_start)
        .max(Limits::default().time);
    limit.saturating_add(plan.faults.end()).min(MAX_RUN_TIME)
}

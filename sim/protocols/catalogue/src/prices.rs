//! The settings of `prices`, and what it says about itself.

use std::sync::Arc;

use huddle_agent::strategy::Prices;
use huddle_agent::strategy::prices::is_local;
use huddle_problem::model::{Condition, Instance};
use huddle_problem::plan::{Bidding, MILLISECOND, Nanos, Plan, Transport};
use huddle_problem::run::{Characteristics, Pricing, Run};
use huddle_runtime::Unsupported;
use huddle_runtime::timing::{long_round_trip, slow_hop};

use crate::{Describe, Entry, ForRequests, size, unused};

pub(crate) fn entry() -> Entry<ForRequests> {
    Entry::new(Prices::spec(), ForRequests::new(prices)).described(Market)
}

/// The strategy `prices` for a problem.
pub fn prices(instance: &Arc<Instance>, bidding: &Bidding) -> Prices {
    let container = &instance.container;
    let components = container.components().iter();
    let reached = components.flat_map(|nodes| container.by_hops(nodes[0], |_| true));
    Prices::new(
        Arc::new(instance.tender.clone()),
        bidding,
        container.names().clone(),
        container.nodes().map(|node| container.host(node)),
        reached.map(|(_, hops)| hops).max().unwrap_or(0),
    )
}

pub(crate) struct Market;

impl Describe for Market {
    fn supports(&self, plan: &Plan) -> Result<(), Unsupported> {
        size::tables_fit(plan)?;
        let later = plan.faults.requests().flat_map(|change| &change.conditions);
        let conditions = plan.instance.conditions.iter().chain(later);
        let mut compositions = conditions.filter_map(Condition::as_composition);
        match compositions.find(|condition| !is_local(condition)) {
            Some(condition) => Err(Unsupported::by_strategy(format!(
                "`prices` cannot enforce `{}{}`: each node chooses alone, which is only enough for \
                 a hard `same`, `diff`, or `at_most` per node; use `ascending`, whose \
                 bids rise under any condition, or `coalition`",
                condition.composition, condition.enforce
            ))),
            None => Ok(()),
        }
    }

    fn records_prices(&self) -> bool {
        true
    }

    fn complete(&self, plan: &mut Plan) {
        plan.bidding.hop_time = hop_time(plan);
    }

    fn always_ends(&self, _: &Plan) -> bool {
        true
    }

    fn characteristics(&self, run: &Run) -> Characteristics {
        Characteristics {
            pricing: Pricing::Subsidised,
            unused: unused(&run.plan, "", ["bidding.auction"]),
            ..Characteristics::default()
        }
    }
}

/// A long time from a node's hearing of a price to its neighbour's.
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

//! `exchange`: every task quickly gets a first holder, and then robots trade.
//!
//! ```text
//!  A (the lower node)                          B
//!  claims what is free    ◀─── claims ───▶     claims what is free     the better claim wins
//!                         ◀─── offer ─────     its route
//!  plans both routes anew ──── proposal ─▶     accepts, if its route is still the offered one
//!  takes its new route    ◀─── answer ────
//! ```
//!
//! Each robot knows only its own route, and those that its *partners* have offered: the robots that
//! are at most two hops away. It plans by [ruin and recreate](huddle_model::route::planner), which
//! also draws on the tasks that nobody has. Where pairs are stuck, it plans with several partners.
//!
//! - `ledger`: who holds each task. Of two entries, the greater wins.
//! - `message`: what neighbours tell each other, and its size.
//! - `agent`: the timers, the route and the claims of one node.
//! - `trading`: offers, proposals and answers.
//! - `groups`: with whom a robot plans, and how thoroughly. `neighbourhood`: whose routes are near.
//! - `planning`: plans the routes of a group, and says what changes hands.
//! - `gain`: the measure that every trade improves.
//! - `links`: what each neighbour lacks. `retransmission`: delivers it once over a lossy link.
//! - `inspect`: describes states for `huddle check`.
//!
//! # Its promises
//!
//! Let every message arrive in the end, in any order. The nodes and links of a component stay as
//! they are; after a fault, the reliable transport starts the strategy anew.
//!
//! 1. **No task vanishes.** A task leaves a route only for a greater entry. That is a claim of
//!    another robot, which has the task; or a handover, of which the new holder is told in the answer
//!    that it waits for; or a release, of which all are told. At rest, no robot can add a free task
//!    to its route at a gain.
//! 2. **At rest, no task has two holders, and all routes are feasible.** All nodes then know the
//!    greatest claim on each task, and have dropped what came from any other. Under one claim, only
//!    the holder writes a new version, and only one. A robot takes only feasible routes.
//! 3. **It comes to rest.** Every trade and every claim improves one measure of the whole fleet,
//!    which has finitely many values. Only a claim that is beaten makes it worse, and there are
//!    finitely many of these, since a task is released only so often. A proposal is declined only if
//!    something else has changed. A trade binds its robots in ascending order, so robots that wait
//!    form no cycle.

mod agent;
mod gain;
mod groups;
mod inspect;
mod ledger;
mod links;
mod message;
mod neighbourhood;
mod planning;
mod retransmission;
mod trading;

use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::event::{MessageKind, Topic};
use huddle_model::parameter::{self, ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::random::combine;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, Local, NodeNames, RequestId, Stitching, Tender};

use crate::{Decision, Effects, Footprint, Input, Protocol, Strategy};

pub use agent::ExchangeAgent;
pub use retransmission::Packet;

/// The default of the parameter `effort`.
const EFFORT: u64 = 100;

/// The `exchange` strategy for one tender.
#[derive(Debug)]
pub struct Exchange {
    tender: Arc<Tender>,
    /// Only for summaries of messages.
    names: NodeNames,
    gossip_interval: Nanos,
    retransmit_after: Option<Nanos>,
    /// The parameters `effort` and `reach`.
    effort: u64,
    reach: u64,
}

impl Exchange {
    /// Its name in scenarios.
    pub const NAME: &str = "exchange";

    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let effort = ParameterSpec::new(
            "effort",
            ParameterKind::Integer(1, 100_000),
            "how thoroughly routes are planned anew, in steps of ruin and recreate per task",
        );
        let reach = ParameterSpec::new(
            "reach",
            ParameterKind::Integer(1, 2),
            "how many hops apart two robots may be to trade",
        );
        StrategySpec {
            name: Self::NAME.to_owned(),
            summary: "robots claim the nearest tasks, and then trade with those nearby; only \
                      for routes"
                .to_owned(),
            parameters: vec![effort.or(EFFORT as i64), reach.or(2)],
            one_outcome: false,
            plans_routes: true,
            finds_paths: false,
            takes: WorkKinds::Request,
        }
    }

    /// The strategy for a tender with routes.
    pub fn new(tender: Arc<Tender>, bidding: &Bidding, names: NodeNames) -> Self {
        Self {
            tender,
            names,
            gossip_interval: bidding.gossip_interval,
            retransmit_after: bidding.retransmit_after,
            effort: parameter::whole(&bidding.parameters, "effort", EFFORT),
            reach: parameter::whole(&bidding.parameters, "reach", 2),
        }
    }
}

impl Protocol for Exchange {
    type Agent = ExchangeAgent;
    type Message = Packet;

    fn agent(&self, local: &Local, _incarnation: u16) -> ExchangeAgent {
        ExchangeAgent::new(self, local)
    }

    fn step<E: Effects<Packet>>(
        &self,
        agent: &mut ExchangeAgent,
        input: Input<Packet>,
        now: Nanos,
        effects: &mut E,
    ) {
        agent.step(self, input, now, effects);
    }

    fn wire_bytes(&self, packet: &Packet) -> u32 {
        packet.bytes(self.tender.route_objective()) as u32
    }

    fn topic(&self, packet: &Packet) -> Topic {
        let kind = match &packet.message {
            None => MessageKind::Acknowledgement,
            Some(_) if packet.is_repeated => MessageKind::Retransmission,
            Some(message) => message.kind(),
        };
        Topic { kind, about: None }
    }

    fn summarise(&self, packet: &Packet) -> String {
        match &packet.message {
            Some(message) => message.summary(&self.tender.request, &self.names),
            None => "acknowledgement".to_owned(),
        }
    }
}

impl Strategy for Exchange {
    /// A robot and its route.
    type Snapshot = (ContainerId, Vec<RequestId>);

    fn fingerprint(&self, agent: &ExchangeAgent) -> u64 {
        let tasks = agent.driven_route().iter().map(|task| u64::from(task.0));
        tasks.fold(u64::from(agent.node().0), combine)
    }

    fn snapshot(&self, agent: &ExchangeAgent) -> Self::Snapshot {
        (agent.node(), agent.driven_route().to_vec())
    }

    fn decide(&self, route: &Self::Snapshot) -> Decision {
        let tasks = self.tender.request.len();
        Decision::of(Stitching::from_routes(tasks, [route.clone()]))
    }

    fn footprint(&self, agent: &ExchangeAgent) -> Footprint {
        agent.footprint()
    }
}

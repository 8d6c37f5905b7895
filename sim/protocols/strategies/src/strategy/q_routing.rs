//! `q_routing`: every node learns its next hop towards a goal.
//!
//! After Boyan and Littman, "Packet routing in dynamically changing networks: a reinforcement
//! learning approach" (NIPS 1994), with the rule of Watkins' Q-learning: `Q(node, next) = reward +
//! discount * max Q(next, ...)`. Each node keeps its own row of Q, one entry for each neighbour.
//! Gossip brings it the rows of others, and it learns whenever that of a neighbour changes. The
//! reward is 1 at the goal and 0 elsewhere, and the route ends there.
//!
//! A request node stands for a step: that to the container node of the same name. Nodes bid what
//! the step is worth to them, so the recorded bids are the rows as they settle. The stitching is
//! the route from the start that follows the best entries; of several, the lowest node.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::event::EventKind;
use huddle_model::parameter::{ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::random::combine;
use huddle_model::time::Nanos;
use huddle_model::{
    ContainerId, Credits, Local, LocalLink, Necessity, NodeNames, Request, RequestId, Stitching,
    Value,
};
use serde::{Deserialize, Serialize};

use super::{Decision, Footprint, Inspect, Strategy};
use crate::{Effects, Input, Protocol};

/// The Q-values of a node: one for each next hop, in ascending order. Credits would be
/// too coarse: 60 steps from the goal, all would be equal.
type Row = Vec<(ContainerId, f64)>;

/// The rows that a node knows, each with its version.
pub type Rows = BTreeMap<ContainerId, (u32, Row)>;

/// The discount of the published example.
const DISCOUNT: f64 = 0.8;

/// The `q_routing` strategy for one problem.
#[derive(Debug)]
pub struct QRouting {
    /// The number of request nodes.
    requests: usize,
    discount: f64,
    start: ContainerId,
    goal: ContainerId,
    /// For each container node, the request node that stands for the step to it.
    steps: Vec<Option<RequestId>>,
}

/// The state of one node under `q_routing`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RoutingAgent {
    node: ContainerId,
    links: Vec<LocalLink>,
    rows: Arc<Rows>,
    /// For each neighbour, whether a message of it has come. A step to any other is worth nothing:
    /// it or the link may be down.
    heard: Vec<bool>,
}

/// The value of an action by the rule of Q-learning: its reward, and what the best next action is
/// worth, discounted.
pub fn q_value(reward: f64, discount: f64, next: impl IntoIterator<Item = f64>) -> f64 {
    reward + discount * next.into_iter().reduce(f64::max).unwrap_or(0.0)
}

impl QRouting {
    /// Its name in scenarios.
    pub const NAME: &str = "q_routing";

    /// The node at which routes end.
    pub fn goal(names: &NodeNames, bidding: &Bidding) -> ContainerId {
        let last = ContainerId::at(names.len().saturating_sub(1));
        Self::node(names, bidding, "goal").unwrap_or(last)
    }

    fn node(names: &NodeNames, bidding: &Bidding, parameter: &str) -> Option<ContainerId> {
        names.find(&bidding.parameters.get(parameter)?.to_string())
    }

    /// A key that a node of this request has, and that a route cannot honour.
    pub fn unsupported_key(request: &Request) -> Option<&'static str> {
        request.nodes.iter().find_map(|node| match node.necessity {
            _ if node.reserve().is_some() => Some("reserve"),
            Necessity::Required => Some("required"),
            Necessity::Optional => Some("optional"),
            Necessity::Normal if node.only.is_some() => Some("only"),
            Necessity::Normal => node.demand.fixed().is_none().then_some("demand"),
        })
    }

    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let node = |name, summary| ParameterSpec::new(name, ParameterKind::ContainerNode, summary);
        let discount = "what a reward is worth one step earlier, as a share";
        StrategySpec {
            name: Self::NAME.to_owned(),
            summary: "nodes learn a route to a goal; a request node is a step, named after the \
                      node to which it leads"
                .to_owned(),
            parameters: vec![
                node(
                    "start",
                    "where the route begins; by default at the first node",
                ),
                node("goal", "where it ends; by default at the last node"),
                ParameterSpec::new("discount", ParameterKind::Number(0.0, 0.999), discount)
                    .or(DISCOUNT),
            ],
            one_outcome: true,
            plans_routes: false,
            finds_paths: false,
            takes: WorkKinds::Request,
        }
    }

    /// Prepares the strategy for a problem.
    pub fn new(request: &Request, names: &NodeNames, bidding: &Bidding) -> Self {
        let discount = bidding
            .parameters
            .get("discount")
            .and_then(Value::number)
            .unwrap_or(DISCOUNT);
        let step = |name| request.requested().find(|step| request.name(*step) == name);
        Self {
            discount,
            start: Self::node(names, bidding, "start").unwrap_or(ContainerId(0)),
            goal: Self::goal(names, bidding),
            steps: names.iter().map(step).collect(),
            requests: request.len(),
        }
    }

    /// Computes a node's row from the rows of its neighbours.
    fn row(&self, agent: &RoutingAgent) -> Row {
        if agent.node == self.goal {
            // Routes end here, so the goal has no actions.
            return Row::new();
        }
        let value = |link: &LocalLink, is_heard: bool| {
            let next = link.neighbour;
            if !is_heard || link.is_shortcut {
                // A silent neighbour may be down, and shortcuts carry only gossip.
                0.0
            } else if next == self.goal {
                q_value(1.0, self.discount, [])
            } else {
                let after = agent.rows.get(&next).into_iter().flat_map(|(_, row)| row);
                q_value(0.0, self.discount, after.map(|(_, value)| *value))
            }
        };
        let links = agent.links.iter().zip(&agent.heard);
        links
            .map(|(link, is_heard)| (link.neighbour, value(link, *is_heard)))
            .collect()
    }

    /// Learns from what is known; returns whether the own row has changed.
    fn learn<E: Effects<Arc<Rows>>>(&self, agent: &mut RoutingAgent, effects: &mut E) -> bool {
        let row = self.row(agent);
        let before = agent.rows.get(&agent.node);
        if before.is_some_and(|(_, known)| *known == row) {
            return false;
        }
        let version = before.map_or(1, |(version, _)| version + 1);
        for (position, (next, value)) in row.iter().enumerate() {
            let is_new = before.is_none_or(|(_, known)| known[position].1 != *value);
            if let Some(request) = self.steps[next.index()].filter(|_| is_new) {
                let credits = Credits::from_f64(*value).unwrap_or_default();
                effects.note(EventKind::Bid {
                    request,
                    credits,
                    version,
                });
            }
        }
        Arc::make_mut(&mut agent.rows).insert(agent.node, (version, row));
        true
    }
}

impl Protocol for QRouting {
    type Agent = RoutingAgent;
    type Message = Arc<Rows>;

    fn agent(&self, local: &Local, _incarnation: u16) -> RoutingAgent {
        RoutingAgent {
            node: local.id,
            links: local.links.clone(),
            rows: Arc::default(),
            heard: vec![false; local.links.len()],
        }
    }

    fn step<E: Effects<Arc<Rows>>>(
        &self,
        agent: &mut RoutingAgent,
        input: Input<Arc<Rows>>,
        _now: Nanos,
        effects: &mut E,
    ) {
        let mut is_news = false;
        if let Input::Message { message, neighbour } = input {
            agent.heard[neighbour] = true;
            for (node, (version, row)) in message.iter() {
                // Only its owner changes a row, so the higher version is always the right one.
                let known = agent.rows.get(node);
                if known.is_none_or(|(known, _)| known < version) {
                    Arc::make_mut(&mut agent.rows).insert(*node, (*version, row.clone()));
                    is_news = true;
                }
            }
        }
        // The rows of others are passed on too, since every node needs the whole route as its view.
        if self.learn(agent, effects) || is_news {
            for neighbour in 0..agent.links.len() {
                effects.send(neighbour, Arc::clone(&agent.rows));
            }
        }
    }

    fn wire_bytes(&self, rows: &Arc<Rows>) -> u32 {
        rows.values()
            .map(|(_, row)| 8 + 12 * row.len() as u32)
            .sum()
    }
}

impl Strategy for QRouting {
    type Snapshot = Arc<Rows>;

    fn fingerprint(&self, agent: &RoutingAgent) -> u64 {
        let rows = agent.rows.iter();
        rows.fold(0, |hash, (node, (_, row))| {
            row.iter()
                .fold(combine(hash, node.0.into()), |hash, (_, value)| {
                    combine(hash, value.to_bits())
                })
        })
    }

    fn snapshot(&self, agent: &RoutingAgent) -> Arc<Rows> {
        Arc::clone(&agent.rows)
    }

    fn decide(&self, rows: &Arc<Rows>) -> Decision {
        let mut stitching = Stitching::empty(self.requests);
        let mut node = self.start;
        // Before the rows have settled, their best entries can form a cycle. Hence the limit.
        for _ in 0..self.steps.len() {
            let Some((_, row)) = rows.get(&node) else {
                // The rest of the route is not known here yet.
                break;
            };
            let next = row.iter().copied().filter(|(_, value)| *value > 0.0);
            let next =
                next.max_by(|one, other| one.1.total_cmp(&other.1).then(other.0.cmp(&one.0)));
            let Some((next, _)) = next else {
                // This is the goal, or no route from here to it is known.
                break;
            };
            if let Some(step) = self.steps[next.index()] {
                stitching.set(step, Some(node));
            }
            node = next;
        }
        Decision::of(stitching)
    }

    fn footprint(&self, agent: &RoutingAgent) -> Footprint {
        Footprint {
            bids: agent.rows.values().map(|(_, row)| row.len()).sum(),
            ..Footprint::default()
        }
    }
}

impl Inspect for QRouting {}

#[cfg(test)]
mod tests {
    use super::*;

    /// One slot. Each tick a job worth 1 or 4 arrives, with even odds, and holds the slot for 3
    /// ticks.
    #[test]
    fn refusing_small_jobs_is_worth_more_where_a_job_keeps_the_only_slot_from_better_ones() {
        const DISCOUNT: f64 = 0.95;
        let mut take_small = 0.0;
        let mut take_large = 0.0;
        let mut leave = 0.0;
        for _ in 0..2_000 {
            // What a free slot is worth before it is known which job comes.
            let free = |take_small: f64, take_large: f64, leave: f64| {
                (take_small.max(leave) + take_large.max(leave)) / 2.0
            };
            let next = free(take_small, take_large, leave);
            leave = q_value(0.0, DISCOUNT, [next]);
            take_small = q_value(1.0, DISCOUNT.powi(3), [next]);
            take_large = q_value(4.0, DISCOUNT.powi(3), [next]);
        }
        assert_eq!(format!("{take_small:.3} {leave:.3}"), "18.804 19.727");
    }
}

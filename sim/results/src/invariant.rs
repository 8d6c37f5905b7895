//! Checks invariants that every strategy must keep, from the events of a run alone.
//!
//! ```text
//! runtime ──▶ events ──▶ Properties ──(outcome)──▶ one verdict per property ──▶ summary.json, exit code
//! ```
//!
//! | property | invariant |
//! |---|---|
//! | `versions_rise` | the (incarnation, version) of a node's bids on a request node rises |
//! | `claims_are_bid` | a claim names a holder with credits that this node did bid on the request node |
//! | `silence_is_real` | in a quiescent run, every message was delivered or lost, and nothing happened afterwards |
//! | `one_outcome` | if the strategy promises it: in a quiescent run, all views of a part are equal |
//! | `shared_state_is_equal` | if the strategy promises it: in a quiescent run, the shared states of a part are equal |
//!
//! The first two imply that only its bidder changes a bid: another node that changed it would claim
//! credits that nobody bid.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind, Observer};
use huddle_problem::model::{Components, ContainerId, Credits, Instance, RequestId};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Nanos, Plan};
use huddle_record::InvariantSummary;
use huddle_runtime::faults::{FaultError, FaultTimeline};

/// A bidder, a request node, and the credits.
type Bid = (ContainerId, RequestId, Credits);

/// Observes a run, and checks each invariant with one function.
#[derive(Debug, Default)]
pub struct Invariants {
    /// The problem at the end, for its names.
    problem: Arc<Instance>,
    /// The nodes that must agree at the end, if the strategy promises that.
    must_agree: Option<Components>,
    incarnations: BTreeMap<ContainerId, u16>,
    /// The newest incarnation and version of every bid.
    versions: BTreeMap<(ContainerId, RequestId), (u16, u32)>,
    /// The first version or incarnation that did not rise.
    fallen: Option<String>,
    announced: BTreeSet<Bid>,
    /// Claims without a bid so far, with the node that first made each. A live run may report a
    /// claim before its bid if both happen at the same time on two cores.
    unfounded: BTreeMap<Bid, ContainerId>,
    /// The number of messages in flight on each directed link.
    in_flight: BTreeMap<(ContainerId, ContainerId), i64>,
    sent: u64,
    latest: Nanos,
    /// The last fingerprint of every node's shared state; `None` until it first changes.
    fingerprints: Vec<Option<u64>>,
}

impl Invariants {
    /// Checkers for a run of a plan with a seed. `spec` describes the plan's strategy.
    ///
    /// # Errors
    /// When the faults of the plan cannot be carried out.
    pub fn new(plan: &Plan, seed: u64, spec: &StrategySpec) -> Result<Self, FaultError> {
        let container = &plan.instance.container;
        let faults = (!plan.is_fault_free())
            .then(|| FaultTimeline::new(plan, seed))
            .transpose()?;
        let judged = faults.as_ref().map_or_else(
            || container.division().clone(),
            |faults| faults.judged().clone(),
        );
        let problem = Arc::clone(
            faults
                .as_ref()
                .map_or(&plan.instance, FaultTimeline::final_problem),
        );
        let fingerprints = vec![None; container.len()];
        Ok(Self {
            problem,
            must_agree: spec.one_outcome.then_some(judged),
            fingerprints,
            ..Self::default()
        })
    }

    /// Judges only these nodes, if faults come from a schedule and not from the plan.
    pub fn judge_only(&mut self, judged: Components) {
        self.must_agree = self.must_agree.as_ref().and(Some(judged));
    }

    /// The verdicts in the order of the table above, without properties that do not apply.
    pub fn verdicts(&self, outcome: &Outcome) -> Vec<InvariantSummary> {
        let mut broken = vec![
            ("versions_rise", self.fallen.clone()),
            ("claims_are_bid", self.claim_without_bid()),
        ];
        if matches!(outcome.verdict, Verdict::Converged | Verdict::Disagreement) {
            broken.push(("silence_is_real", self.false_silence(outcome)));
            if let Some(judged) = self.must_agree.as_ref().filter(|judged| judged.nodes() > 0) {
                let views = "nodes of one component end with different views".to_owned();
                broken.push((
                    "one_outcome",
                    (outcome.verdict == Verdict::Disagreement).then_some(views),
                ));
                broken.push(("shared_state_is_equal", self.different_states(judged)));
            }
        }
        broken
            .into_iter()
            .map(|(name, why)| InvariantSummary::new(name, why.map_or(Ok(()), Err)))
            .collect()
    }

    /// The name of a container node, or its number if a faulty strategy has made it up.
    fn node(&self, node: ContainerId) -> String {
        let container = &self.problem.container;
        if node.index() < container.len() {
            container.name(node).to_owned()
        } else {
            node.to_string()
        }
    }

    /// The same for a request node.
    fn request(&self, request: RequestId) -> String {
        let found = self.problem.request.nodes.get(request.index());
        found.map_or_else(|| request.to_string(), |found| found.name.to_string())
    }

    fn claim_without_bid(&self) -> Option<String> {
        let (&(holder, request, credits), &node) = self.unfounded.first_key_value()?;
        let node = self.node(node);
        let holder = self.node(holder);
        let request = self.request(request);
        Some(format!(
            "node {node} names {holder} for {request} with {credits} credits, which {holder} \
             never bid"
        ))
    }

    /// What contradicts the end of the run.
    fn false_silence(&self, outcome: &Outcome) -> Option<String> {
        if let Some(((from, to), count)) = self.in_flight.iter().find(|(_, count)| **count != 0) {
            let from = self.node(*from);
            let to = self.node(*to);
            return Some(format!(
                "from node {from} to {to}, {count} more messages were sent than arrived or were \
                 lost"
            ));
        }
        if self.sent != outcome.messages {
            return Some(format!(
                "{} messages were observed, {} were counted",
                self.sent, outcome.messages
            ));
        }
        let latest = self.latest;
        let end = outcome.request().quiescent_at?;
        (latest > end).then(|| {
            format!("something happened at {latest} ns, but the run was quiescent at {end} ns")
        })
    }

    /// Two nodes of one component whose shared states differ. Events only tell a state when it
    /// changes. Nodes whose state never changed are left out: others may have returned to that same
    /// state after a fault. Their views are still compared, in `one_outcome`.
    fn different_states(&self, judged: &Components) -> Option<String> {
        judged.all().iter().find_map(|nodes| {
            let mut states = nodes
                .iter()
                .filter_map(|node| Some((node, self.fingerprints[node.index()]?)));
            let (first, state) = states.next()?;
            let (other, _) = states.find(|(_, other)| *other != state)?;
            let first = self.node(*first);
            let other = self.node(*other);
            Some(format!(
                "nodes {first} and {other} of one component have different shared states"
            ))
        })
    }

    fn change_bid(&mut self, node: ContainerId, request: RequestId, version: u32) {
        let version = (self.incarnations.get(&node).copied().unwrap_or(0), version);
        if let Some(before) = self
            .versions
            .insert((node, request), version)
            .filter(|old| *old >= version)
        {
            let node = self.node(node);
            let request = self.request(request);
            self.fallen.get_or_insert(format!(
                "node {node} bids on {request} with version {version:?} after {before:?}"
            ));
        }
    }

    fn restart(&mut self, node: ContainerId, now: u16) {
        let before = self.incarnations.insert(node, now).unwrap_or(0);
        if now < before {
            let node = self.node(node);
            self.fallen.get_or_insert(format!(
                "the incarnation of node {node} falls from {before} to {now}"
            ));
        }
        // A new incarnation starts with an empty state.
        self.fingerprints[node.index()].take_if(|_| now != before);
    }
}

impl Observer for Invariants {
    fn observe(&mut self, &Event { at, node, kind }: &Event) -> io::Result<()> {
        self.latest = self.latest.max(at);
        match kind {
            EventKind::Bid {
                request,
                credits,
                version,
            } => {
                self.change_bid(node, request, version);
                self.announced.insert((node, request, credits));
                self.unfounded.remove(&(node, request, credits));
            }
            EventKind::BidWithdrawn { request, version } => self.change_bid(node, request, version),
            EventKind::Assigned {
                request,
                holder: Some(holder),
                credits,
            } if !self.announced.contains(&(holder, request, credits)) => {
                self.unfounded
                    .entry((holder, request, credits))
                    .or_insert(node);
            }
            EventKind::Sent { to, .. } | EventKind::Duplicated { to, .. } => {
                self.sent += u64::from(matches!(kind, EventKind::Sent { .. }));
                *self.in_flight.entry((node, to)).or_default() += 1;
            }
            EventKind::Lost { to, .. } => *self.in_flight.entry((node, to)).or_default() -= 1,
            EventKind::Delivered { from, .. } => {
                *self.in_flight.entry((from, node)).or_default() -= 1;
            }
            EventKind::StateChanged { fingerprint } => {
                self.fingerprints[node.index()] = Some(fingerprint);
            }
            EventKind::Restarted { incarnation } => self.restart(node, incarnation),
            _ => {}
        }
        Ok(())
    }
}

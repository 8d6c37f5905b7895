//! Checks invariants that every strategy must keep, from the events of a run alone.
//!
//! ```text
//! runtime ──▶ events ──▶ Invariants ──(outcome)──▶ verdicts ──▶ summary.json, exit code
//! ```
//!
//! | invariant | applies | what holds |
//! |---|---|---|
//! | `versions_rise` | if nodes report bids | the (incarnation, version) of a node's bids on a request node rises |
//! | `claims_are_bid` | if nodes report claims | a claim names a holder with credits that this node did bid on the request node; if no bids are reported, that it could bid |
//! | `silence_is_real` | unless the run oscillates | in a quiescent run, every message was delivered or lost, and nothing but heartbeats happened afterwards |
//! | `one_outcome` | if the strategy guarantees agreement, too | in a quiescent run, all views of a component are equal |
//! | `shared_state_is_equal` | if its nodes report their states, too | in a quiescent run, the shared states of a component are equal |
//!
//! The invariants about paths need no events, and are in the facet [`paths`](crate::paths).
//!
//! No strategy guarantees agreement if faults reach it through a raw transport.
//!
//! The first two imply that only its bidder changes a bid: another node that changed it would claim
//! credits that nobody bid.
//!
//! An invariant that does not apply is left out of the summary. One that applies but cannot be
//! decided, as in a run that a limit ends before it is quiescent, is reported as not checked.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind, MessageKind, Observer, TrafficClass};
use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::{Components, ContainerId, Credits, Instance, RequestId};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_record::InvariantSummary;
use huddle_runtime::schedule::Replay;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::FacetObserver;
use crate::invariant::{Status, summarise};

/// A bidder, a request node, and the credits.
type Bid = (ContainerId, RequestId, Credits);

/// The invariants of a request, in the order of the table above. The last two are only for
/// strategies that guarantee agreement.
const NAMES: [&str; 5] = [
    "versions_rise",
    "claims_are_bid",
    "silence_is_real",
    "one_outcome",
    "shared_state_is_equal",
];

const NOT_QUIESCENT: Status = Status::NotChecked("the run ended before it was quiescent");

/// What [`Invariants`] leaves among the sections of an outcome.
#[derive(Debug)]
struct Verdicts(Vec<InvariantSummary>);

/// The verdicts on a run. If [`Invariants`] did not observe it, none is checked.
pub(super) fn verdicts_of(outcome: &Outcome) -> Vec<InvariantSummary> {
    if let Some(Verdicts(verdicts)) = outcome.sections.get() {
        return verdicts.clone();
    }
    let names = if outcome.run.protocol.one_outcome {
        &NAMES[..]
    } else {
        &NAMES[..3]
    };
    let status = Status::NotChecked("not all events were recorded");
    summarise(names.iter().map(|name| (*name, status.clone())))
}

/// Observes a run, and checks each invariant with one function.
#[derive(Debug, Default)]
pub struct Invariants {
    /// The problem at the end, for its names.
    problem: Arc<Instance>,
    /// The problem at the start, and after each change, with the bids as its credits.
    problems: Vec<Arc<Instance>>,
    /// The nodes that must agree at the end, if the strategy guarantees that.
    must_agree: Option<Components>,
    incarnations: FxHashMap<ContainerId, u16>,
    /// The newest incarnation and version of every bid.
    versions: FxHashMap<(ContainerId, RequestId), (u16, u32)>,
    /// The first version or incarnation that did not rise.
    fallen: Option<String>,
    announced: FxHashSet<Bid>,
    has_claims: bool,
    /// Claims without a bid so far, with the node that first made each. A live run may report a
    /// claim before its bid if both happen at the same time on two cores.
    unfounded: BTreeMap<Bid, ContainerId>,
    /// The number of messages in flight on each directed link.
    in_flight: FxHashMap<(ContainerId, ContainerId), i64>,
    sent: u64,
    latest: Nanos,
    /// The last fingerprint of every node's shared state; `None` until it first changes.
    fingerprints: Vec<Option<u64>>,
}

impl Invariants {
    /// Checkers for a run.
    pub fn new(run: &Run) -> Self {
        let plan = &run.plan;
        let container = &plan.instance.container;
        let faults = (!plan.is_fault_free()).then(|| Arc::clone(run.timeline()));
        let judged = match (run.sections.get::<Replay>(), &faults) {
            (Some(schedule), _) => schedule.judged(&plan.instance).0,
            (None, Some(faults)) => faults.judged().clone(),
            (None, None) => container.division().clone(),
        };
        let problem = Arc::clone(
            faults
                .as_deref()
                .map_or(&plan.instance, FaultTimeline::final_problem),
        );
        let fingerprints = vec![None; container.len()];
        let is_exposed = plan.has_unrepaired_faults();
        Self {
            problem,
            problems: run.problems_as_bid(),
            must_agree: (run.protocol.one_outcome && !is_exposed).then_some(judged),
            fingerprints,
            ..Self::default()
        }
    }

    /// The verdicts in the order of the table above, without invariants that do not apply.
    fn verdicts(&self, outcome: &Outcome) -> Vec<InvariantSummary> {
        let statuses = [
            self.versions_rise(),
            self.claims_are_bid(),
            self.silence_is_real(outcome),
            self.one_outcome(outcome),
            self.shared_state_is_equal(outcome),
        ];
        summarise(NAMES.into_iter().zip(statuses))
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

    fn versions_rise(&self) -> Status {
        match &self.fallen {
            Some(counterexample) => Status::Violated(counterexample.clone()),
            None if self.versions.is_empty() => Status::NotApplicable,
            None => Status::Holds,
        }
    }

    fn claims_are_bid(&self) -> Status {
        if !self.has_claims {
            return Status::NotApplicable;
        }
        let mut unfounded = self.unfounded.iter();
        let is_silent = self.announced.is_empty();
        let found = unfounded.find(|(bid, _)| !(is_silent && self.is_possible(**bid)));
        let Some((&(holder, request, credits), &node)) = found else {
            return Status::Holds;
        };
        let node = self.node(node);
        let holder = self.node(holder);
        let request = self.request(request);
        Status::Violated(format!(
            "node {node} names {holder} for {request} with {credits} credits, which {holder} \
             never bid"
        ))
    }

    /// Whether the scenario gives a node these credits at any time.
    fn is_possible(&self, (node, request, credits): Bid) -> bool {
        self.problems.iter().any(|problem| {
            node.index() < problem.container.len()
                && request.index() < problem.request.len()
                && problem.base_credits(node, request) == Ok(credits)
        })
    }

    fn silence_is_real(&self, outcome: &Outcome) -> Status {
        if let Some(status) = without_quiescence(outcome) {
            return status;
        }
        let unbalanced = self.in_flight.iter().filter(|(_, count)| **count != 0);
        if let Some(((from, to), count)) = unbalanced.min() {
            let from = self.node(*from);
            let to = self.node(*to);
            return Status::Violated(format!(
                "from node {from} to {to}, {count} more messages were sent than arrived or were \
                 lost"
            ));
        }
        if self.sent != outcome.messages {
            return Status::Violated(format!(
                "{} messages were observed, {} were counted",
                self.sent, outcome.messages
            ));
        }
        let latest = self.latest;
        match outcome.request().quiescent_at {
            None => NOT_QUIESCENT,
            Some(end) if latest > end => Status::Violated(format!(
                "something happened at {latest} ns, but the run was quiescent at {end} ns"
            )),
            Some(_) => Status::Holds,
        }
    }

    /// The components whose nodes must agree; `None` if there is no such guarantee, or no node
    /// left.
    fn judged(&self) -> Option<&Components> {
        self.must_agree.as_ref().filter(|judged| judged.nodes() > 0)
    }

    fn one_outcome(&self, outcome: &Outcome) -> Status {
        if self.judged().is_none() {
            return Status::NotApplicable;
        }
        if outcome.verdict == Verdict::Disagreement {
            return Status::Violated("nodes of one component end with different views".to_owned());
        }
        without_quiescence(outcome).unwrap_or(Status::Holds)
    }

    /// Events only report a state when it changes. Nodes whose state never changed are left out:
    /// others may have returned to that same state after a fault. Their views are still compared,
    /// in `one_outcome`.
    fn shared_state_is_equal(&self, outcome: &Outcome) -> Status {
        let has_states = self.fingerprints.iter().any(Option::is_some);
        let Some(judged) = self.judged().filter(|_| has_states) else {
            return Status::NotApplicable;
        };
        if let Some(status) = without_quiescence(outcome) {
            return status;
        }
        for nodes in judged.all() {
            let mut states = nodes
                .iter()
                .filter_map(|node| Some((node, self.fingerprints[node.index()]?)));
            if let Some((first, state)) = states.next()
                && let Some((other, _)) = states.find(|(_, other)| *other != state)
            {
                let first = self.node(*first);
                let other = self.node(*other);
                return Status::Violated(format!(
                    "nodes {first} and {other} of one component have different shared states"
                ));
            }
        }
        Status::Holds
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

/// The status of every invariant about quiescent runs, if this run is not one.
fn without_quiescence(outcome: &Outcome) -> Option<Status> {
    match outcome.verdict {
        Verdict::Converged | Verdict::Disagreement => None,
        // It is proven never to become quiescent.
        Verdict::Oscillating => Some(Status::NotApplicable),
        _ => Some(NOT_QUIESCENT),
    }
}

impl FacetObserver for Invariants {
    fn finish(self: Box<Self>, outcome: &mut Outcome) {
        let verdicts = Verdicts(self.verdicts(outcome));
        outcome.sections.insert(verdicts);
    }
}

impl Observer for Invariants {
    fn observe(&mut self, &Event { at, node, kind }: &Event) -> io::Result<()> {
        let class = kind.message().map(MessageKind::class);
        if class == Some(TrafficClass::Heartbeat) {
            return Ok(());
        }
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
            } => {
                self.has_claims = true;
                if !self.announced.contains(&(holder, request, credits)) {
                    self.unfounded
                        .entry((holder, request, credits))
                        .or_insert(node);
                }
            }
            EventKind::Sent { to, .. } | EventKind::Duplicated { to, .. } => {
                let is_sent = matches!(kind, EventKind::Sent { .. });
                self.sent += u64::from(is_sent && class == Some(TrafficClass::Protocol));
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

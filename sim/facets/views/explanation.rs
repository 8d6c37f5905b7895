//! Explains for each request node which container node holds it, and why every other one does not.
//!
//! ```text
//! plan ──────▶ final problem ─────────────┐
//! recording ─▶ stitching, bids, holders ──┴──▶ Explainer ──▶ Explanation of one request node
//! ```
//!
//! The plan and the recording are enough; agents are not asked. For each container node:
//!
//! - `obstacle`: why it cannot bid at all.
//! - `swap`: which conditions would break, or be fixed, if it took the request node and those that
//!   `same` ties to it, and nothing else changed.
//! - `traffic`: which paths its edges would then take, and which link would be full.
//! - `alternative`: the best stitching in which it holds the request node.
//! - `why`: one sentence from the two above.
//!
//! `auction` lists bids, prices and changes of the holder. If a request node is unstitched,
//! `unstitched` names the cause, and `shortfall` finds the demands that conflict. `reasons` is the part
//! of all this that pages show.

mod alternative;
mod auction;
mod obstacle;
pub(crate) mod reasons;
mod reserve;
mod shortfall;
mod swap;
#[cfg(test)]
mod tests;
mod traffic;
mod unstitched;
mod why;

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{self, AtomicUsize};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use huddle_problem::faults::{FaultError, Step, surviving_problem};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{
    ContainerId, Credits, EdgeId, Instance, Path, Paths, RequestId, Stitching, Tender,
};
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_record::{PriceTable, Recording, ViolationSummary};
use huddle_solver::exact::PinnedOptima;
use huddle_solver::router::Router;
use huddle_solver::{Budget, Limits};
use itertools::Itertools;
use serde::Serialize;

use self::auction::Auctions;
use self::reserve::Reserves;
use self::swap::Baseline;

pub use alternative::Alternative;
pub use auction::{Bid, Reassignment};
pub use shortfall::Shortfall;
pub use traffic::EdgePath;
pub use unstitched::Unstitched;

/// How much to explain.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// Number of rivals to list, those with most credits first.
    pub rivals: usize,
    /// Number of listed rivals for which the best stitching with them as the holder is sought.
    pub alternatives: usize,
    /// Whether it is also sought for a rival that could simply take the request node, although
    /// [`Rival::why`] does not mention it then.
    pub after_valid_moves: bool,
    /// Limit of wall-clock time for each such search, and for each search for a conflict. Without
    /// it, all searches of an [`Explainer`] share budgets of work.
    pub time: Option<Duration>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            rivals: 10,
            alternatives: 5,
            after_valid_moves: true,
            time: None,
        }
    }
}

/// Why one request node is stitched as it is.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Explanation {
    /// The name of the request node.
    pub request: String,
    /// Whether the stitching as a whole is valid.
    pub valid: bool,
    /// The violations that involve this request node.
    pub violations: Vec<ViolationSummary>,
    /// Its holder; `None` if it is unstitched.
    pub holder: Option<Holder>,
    /// The paths of its edges.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub paths: Vec<EdgePath>,
    /// Number of all container nodes.
    pub nodes: usize,
    /// Number of those that could take it if nothing else were stitched.
    pub bidders: usize,
    /// Why the others cannot, the most frequent reason first.
    pub ruled_out: Vec<RuledOut>,
    /// Bidders that do not hold it, most credits first. Those that are gone unnoticed come last.
    pub rivals: Vec<Rival>,
    /// Number of rivals that are not listed.
    pub rivals_more: usize,
    /// Number of unlisted rivals with as many credits as the last listed one.
    pub rivals_more_equal: usize,
    /// Its holders over time, in the leading view; `None` if the time series was not recorded.
    #[serde(rename = "hands")]
    pub reassignments: Option<Vec<Reassignment>>,
    /// Why it is unstitched, in the sentence that the screen and the page of the run have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// Whether it could be stitched in addition to the others, if it is unstitched.
    pub shortfall: Option<Shortfall>,
}

/// The container node that holds a request node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Holder {
    /// Its name.
    pub node: String,
    /// Its base credits.
    pub credits: f64,
    /// Its announced bids; empty if bids were not recorded.
    pub bids: Vec<Bid>,
    /// The factor between its credits and its last bid, such as `1.5 (assigned_boost)`; `None` if
    /// they are equal.
    pub boost: Option<String>,
}

/// A reason that keeps container nodes from bidding.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RuledOut {
    /// The reason, such as `rank not above 5`.
    pub reason: String,
    /// Number of container nodes.
    pub nodes: usize,
    /// The first of them, at most [`RuledOut::MAX_NAMES`].
    pub names: Vec<String>,
}

impl RuledOut {
    /// Bound on the number of names.
    pub const MAX_NAMES: usize = 5;
}

/// A bidder that does not hold the request node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Rival {
    /// The container node.
    pub node: String,
    /// Its base credits.
    pub credits: f64,
    /// Its announced bids; empty if it announced none, or its bids were not recorded. Under
    /// `prices`, those above the last price are left out.
    pub bids: Vec<Bid>,
    /// Whether its bids were recorded.
    pub bids_recorded: bool,
    /// The factor between its credits and its last bid; `None` if they are equal.
    pub boost: Option<String>,
    /// Conditions that would break if it took the request node and those that `same` ties to it,
    /// and nothing else changed.
    pub breaks: Vec<String>,
    /// Broken conditions that this would fix.
    #[serde(rename = "mends")]
    pub fixes: Vec<String>,
    /// Whether the stitching would then be valid.
    pub valid: bool,
    /// Welfare that this would add, in credits; `None` if it breaks a condition.
    pub gain: Option<f64>,
    /// The best valid stitching in which no other node may hold the request node, if it was sought.
    pub alternative: Option<Alternative>,
    /// Why it does not hold the request node, in one sentence.
    pub why: String,
}

/// Splits container nodes into those that could take a request node if nothing else were stitched,
/// and those that cannot, by reason, the most frequent first. `as_bid` is the tender with the formula
/// of `bidding.bid`, if there is one.
pub fn rule_out(
    instance: &Instance,
    as_bid: Option<&Tender>,
    nodes: impl Iterator<Item = ContainerId>,
    request: RequestId,
) -> (Vec<ContainerId>, Vec<RuledOut>) {
    let mut obstacles: BTreeMap<String, Vec<ContainerId>> = BTreeMap::new();
    let mut bidders = Vec::new();
    let as_bid = as_bid.unwrap_or(&instance.tender);
    let together = obstacle::together(instance, request);
    for node in nodes {
        let of_bid = || obstacle::of_bid(instance, as_bid, node, request);
        match obstacle::of(instance, node, request, &together).or_else(of_bid) {
            Some(reason) => obstacles.entry(reason).or_default().push(node),
            None => bidders.push(node),
        }
    }
    let name = |node: &ContainerId| instance.container.name(*node).to_owned();
    let ruled_out = obstacles.into_iter().map(|(reason, nodes)| RuledOut {
        reason,
        nodes: nodes.len(),
        names: nodes.iter().take(RuledOut::MAX_NAMES).map(name).collect(),
    });
    (
        bidders,
        ruled_out
            .ordered_by_key(|ruled_out| Reverse(ruled_out.nodes))
            .collect(),
    )
}

/// Why a run cannot be explained.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ExplainError {
    /// The recording belongs to another plan.
    #[error("the scenario does not match the recorded run: it has {0}")]
    OtherPlan(#[from] Mismatch),
    /// The request node does not exist.
    #[error("no request node {name:?}; the request has {known}")]
    UnknownRequest {
        /// The name that was given.
        name: String,
        /// The names that exist.
        known: String,
    },
    /// The events of the scenario cannot be carried out.
    #[error(transparent)]
    Events(#[from] FaultError),
}

/// How a scenario differs from the one of a recorded run.
#[derive(Debug, thiserror::Error)]
pub enum Mismatch {
    /// The number of container nodes, in the scenario and in the run.
    #[error("{0} container nodes, the run had {1}")]
    NodeCount(usize, usize),
    /// It lacks this container node.
    #[error("no container node {0:?}")]
    ContainerNode(String),
    /// It lacks a request node that the run stitched.
    #[error("other request nodes")]
    RequestNodes,
    /// It lacks a link of a recorded path.
    #[error("other container edges")]
    Links,
    /// The recorded routes have other times in it, or another worth.
    #[error("other places, times or credits")]
    Routes,
    /// The welfare of the recorded stitching, in the scenario and in the run.
    #[error("credits that give a welfare of {0}, the run had {1}")]
    Welfare(f64, f64),
}

/// The work of all searches for the best stitching with a rival.
const WORK_FOR_ALTERNATIVES: u64 = 2 * Budget::SECOND;

/// The work of all searches for a conflict. It is more, as they answer the first question about a
/// request node that is unstitched.
const WORK_FOR_CONFLICTS: u64 = 4 * Budget::SECOND;

/// Explains the request nodes of one run.
pub struct Explainer<'a> {
    recording: &'a Recording,
    auctions: Auctions<'a>,
    instance: Arc<Instance>,
    /// `None` if nodes bid their credits.
    as_bid: Option<Tender>,
    reserves: Reserves,
    /// `None` if no edge needs a path.
    router: Option<Router>,
    stitching: Stitching,
    baseline: Baseline,
    unstitched: OnceLock<Unstitched<'a>>,
    /// One solution has all alternatives of a pure assignment; `None` for other problems.
    assignment: OnceLock<Option<Mutex<PinnedOptima>>>,
    is_valid: bool,
    boosts: Vec<(&'static str, f64)>,
    /// Whether early bids may have been made with a subsidy.
    has_subsidies: bool,
    /// When the problem changed last. Earlier bids were for other credits.
    changed_ms: f64,
    settings: Settings,
    for_alternatives: Budget,
    /// A budget of the same size for those after valid moves, so that no sentence depends on them.
    for_further_alternatives: Budget,
    for_conflicts: Budget,
    /// How many searches have reached their limit.
    cut_short: AtomicUsize,
}

impl<'a> Explainer<'a> {
    /// An explainer for a recorded run of a plan.
    ///
    /// # Errors
    /// When the recording does not belong to the plan, or the plan's events cannot be carried out.
    pub fn new(
        plan: &Plan,
        recording: &'a Recording,
        settings: Settings,
    ) -> Result<Self, ExplainError> {
        let run = Run::new(plan, recording.summary.seed)?;
        let faults = run.timeline();
        let mut instance = faults.final_problem().clone();
        // The crashes of a replayed schedule are only in the summary.
        if plan.faults.is_empty() && !recording.summary.disruptions.is_empty() {
            let last = |node| {
                let name = Some(instance.container.name(node));
                recording
                    .summary
                    .disruptions
                    .iter()
                    .rfind(|it| it.node.as_deref() == name)
            };
            instance = surviving_problem(
                &instance,
                |node| last(node).is_none_or(|it| !it.what.is_loss()),
                |_| true,
            )
            .1;
        }
        // Nodes only bid anew once one of them is told of a change. One that returns hears of
        // earlier changes late.
        let told = faults.steps().iter().filter_map(|it| match it.step {
            Step::ProblemChanged(problem) => Some((Reverse(problem), it.at)),
            _ => None,
        });
        let told = told.filter(|(_, at)| crate::milliseconds(*at) <= recording.summary.ended_at_ms);
        let changed_ms = told.min().map_or(0.0, |(_, at)| crate::milliseconds(at));
        let container = &instance.container;
        let found = recording.summary.request();

        let nodes = container.len();
        let ran = recording.summary.nodes;
        if nodes != ran {
            return Err(Mismatch::NodeCount(nodes, ran).into());
        }
        let ids: HashMap<_, _> = container
            .nodes()
            .map(|node| (container.name(node), node))
            .collect();
        let node_of = |name: &str| {
            ids.get(name)
                .ok_or_else(|| Mismatch::ContainerNode(name.to_owned()))
        };
        let mut stitching = Stitching::empty(instance.request.len());
        for (request, node) in &found.stitching {
            let request = instance
                .request
                .find(request)
                .ok_or(Mismatch::RequestNodes)?;
            stitching.set(request, Some(*node_of(node)?));
        }
        let mut paths = Paths::new();
        for path in found.paths.iter().flatten() {
            if path
                .links
                .iter()
                .any(|it| *it as usize >= container.edges().len())
            {
                return Err(Mismatch::Links.into());
            }
            let nodes = path.path.iter().map(|name| node_of(name).copied());
            let nodes = nodes.try_collect()?;
            let links = path.links.iter().copied().map(EdgeId).collect();
            paths.insert(path.edge, Path { nodes, links });
        }
        stitching.set_paths(paths);
        let welfare = instance.welfare(&stitching).to_f64();
        let ran = found.welfare;
        // The worth of routes depends on their order, which their own explainer checks.
        if instance.routes.is_none() && (welfare - ran).abs() > ran.abs() * 1e-12 {
            return Err(Mismatch::Welfare(welfare, ran).into());
        }
        let is_valid = found.is_valid();
        let boosts = auction::boosts(plan);
        Ok(Self {
            recording,
            auctions: Auctions::of(recording),
            baseline: Baseline::of(&instance, &stitching),
            unstitched: OnceLock::new(),
            assignment: OnceLock::new(),
            as_bid: obstacle::as_bid(&instance, plan.bidding.bid.as_ref()),
            reserves: Reserves::of(&instance),
            router: Router::of(&instance),
            instance,
            stitching,
            is_valid,
            boosts,
            has_subsidies: auction::has_subsidies(plan, recording),
            changed_ms,
            settings,
            for_alternatives: Budget::new(WORK_FOR_ALTERNATIVES),
            for_further_alternatives: Budget::new(WORK_FOR_ALTERNATIVES),
            for_conflicts: Budget::new(WORK_FOR_CONFLICTS),
            cut_short: AtomicUsize::new(0),
        })
    }

    /// The problem at the end of the run.
    pub fn problem(&self) -> &Instance {
        &self.instance
    }

    /// How many searches for a stitching or a conflict have ended without a proof so far.
    pub fn cut_short(&self) -> usize {
        self.cut_short.load(atomic::Ordering::Relaxed)
    }

    /// The limits of the next search. It gets only half of what is left of a budget, so that a hard one leaves
    /// something to the others.
    fn limits(&self, budget: &Budget) -> Limits {
        match self.settings.time {
            Some(time) => Limits::time(time),
            None => Limits::work(budget.part(2)),
        }
    }

    /// The request nodes at the end of the run, in order.
    pub fn requests(&self) -> impl Iterator<Item = RequestId> + '_ {
        self.instance.request.requested()
    }

    /// The request node with this name.
    ///
    /// # Errors
    /// When no request node has it.
    pub fn find(&self, name: &str) -> Result<RequestId, ExplainError> {
        let names = || {
            self.requests()
                .map(|request| self.instance.request.name(request))
        };
        let found = self
            .requests()
            .find(|request| self.instance.request.name(*request) == name);
        found.ok_or_else(|| ExplainError::UnknownRequest {
            name: name.to_owned(),
            known: names().join(", "),
        })
    }

    /// Explains one request node.
    pub fn explain(&self, request: RequestId) -> Explanation {
        let instance = &*self.instance;
        let name = instance.request.name(request).to_owned();
        let (rivals, bidders, mut ruled_out) = self.rivals(request);
        let nodes = instance.container.len();
        let unnoticed = self.unnoticed_rivals(request);
        if !unnoticed.is_empty() {
            let names = unnoticed.iter().map(|rival| rival.node.clone());
            ruled_out.push(RuledOut {
                reason: "gone, although nobody has noticed".to_owned(),
                nodes: unnoticed.len(),
                names: names.take(RuledOut::MAX_NAMES).collect(),
            });
        }
        let elsewhere = nodes
            - bidders
            - ruled_out
                .iter()
                .map(|ruled_out| ruled_out.nodes)
                .sum::<usize>();
        if elsewhere > 0 {
            let reason =
                "gone at the end of the run, or in another component of the container".to_owned();
            ruled_out.push(RuledOut {
                reason,
                nodes: elsewhere,
                names: Vec::new(),
            });
        }
        let holder = self.stitching.get(request);
        let shortfall = || {
            let as_bid = self.as_bid.as_ref().unwrap_or(&instance.tender);
            if let Some(why) = self.reserves.missed(instance, as_bid, request) {
                return Shortfall::Reserve { why };
            }
            if bidders > 0
                && let Some(full) = Shortfall::of_full_container(instance, &self.stitching, request)
            {
                return full;
            }
            let limits = self.limits(&self.for_conflicts);
            let shortfall =
                Shortfall::of(instance, &self.reserves, &self.stitching, request, limits);
            if shortfall == Shortfall::Unknown {
                self.cut_short.fetch_add(1, atomic::Ordering::Relaxed);
            }
            shortfall
        };
        let (listed, more) = rivals.split_at(rivals.len().min(self.settings.rivals));
        let last = listed.last().map(|node| self.credits(*node, request));
        let is_equal = |node: &&ContainerId| Some(self.credits(**node, request)) == last;
        let violations = self.recording.summary.request().violations.iter();
        Explanation {
            valid: self.is_valid,
            violations: violations
                .filter(|violation| violation.nodes.contains(&name))
                .cloned()
                .collect(),
            holder: holder.map(|node| self.holder(request, node)),
            paths: match &self.router {
                Some(router) => traffic::paths_at(instance, router, &self.stitching, request),
                None => Vec::new(),
            },
            nodes,
            bidders,
            ruled_out,
            rivals: listed
                .iter()
                .enumerate()
                .map(|(rank, node)| self.rival(request, *node, rank))
                .chain(unnoticed.into_iter().take(self.settings.rivals))
                .collect(),
            rivals_more: more.len(),
            rivals_more_equal: more.iter().take_while(is_equal).count(),
            // Holders are recorded for the whole container, so those of other components would be
            // among them.
            reassignments: if self.recording.summary.components > 1 {
                None
            } else {
                auction::reassignments(self.recording, &name)
            },
            why: holder.is_none().then(|| self.unstitched().why(request)),
            shortfall: holder.is_none().then(shortfall),
            request: name,
        }
    }

    /// The nodes that do not hold a request node, but could take it if nothing else were stitched,
    /// those with the most credits first. Also how many could with the holders, and why the others
    /// cannot. Nodes that cannot hear its holder are no rivals.
    fn rivals(&self, request: RequestId) -> (Vec<ContainerId>, usize, Vec<RuledOut>) {
        let container = &self.instance.container;
        let holder = self.stitching.get(request);
        let components = match holder.and_then(|holder| container.component_of(holder)) {
            Some(own) => &container.components()[own..=own],
            None => container.components(),
        };
        let nodes = components.iter().flatten().copied().ordered();
        let (bidders, ruled_out) = rule_out(&self.instance, self.as_bid.as_ref(), nodes, request);
        let held_twice = &self.recording.summary.request().held_elsewhere;
        let holders = held_twice.get(self.instance.request.name(request));
        let holds = |node: ContainerId| {
            let mut holders = holders.into_iter().flatten();
            Some(node) == holder || holders.any(|holder| holder == container.name(node))
        };
        let rivals = bidders.iter().copied().filter(|node| !holds(*node));
        let rivals =
            rivals.ordered_by_cached_key(|node| (Reverse(self.credits(*node, request)), *node));
        (rivals.collect(), bidders.len(), ruled_out)
    }

    /// The nodes that are gone at the end, but whose bids on a request node still set its price.
    fn unnoticed_rivals(&self, request: RequestId) -> Vec<Rival> {
        let container = &self.instance.container;
        let wanted = self.instance.request.name(request);
        let mut rivals = Vec::new();
        for node in container.nodes() {
            if container.component_of(node).is_none()
                && let Some(drop_out) = self.auctions.drop_out(wanted, container.name(node))
                && drop_out.is_unnoticed
            {
                let bidder = self.holder(request, node);
                rivals.push(Rival {
                    bids_recorded: auction::are_recorded(self.recording, &bidder.node),
                    node: bidder.node,
                    credits: bidder.credits,
                    bids: bidder.bids,
                    boost: bidder.boost,
                    breaks: Vec::new(),
                    fixes: Vec::new(),
                    valid: false,
                    gain: None,
                    alternative: None,
                    why: drop_out.to_string(),
                });
            }
        }
        rivals.order_by(|one, other| other.credits.total_cmp(&one.credits));
        rivals
    }

    fn unstitched(&self) -> &Unstitched<'a> {
        let problem = || Cow::Owned(Instance::clone(&self.instance));
        self.unstitched
            .get_or_init(|| Unstitched::of(problem(), &self.recording.summary))
    }

    fn credits(&self, node: ContainerId, request: RequestId) -> Credits {
        self.instance.value(node, request).unwrap_or(Credits::ZERO)
    }

    fn holder(&self, request: RequestId, node: ContainerId) -> Holder {
        let name = self.instance.container.name(node);
        let credits = self.credits(node, request).to_f64();
        let mut bids = self.auctions.bids(request, name);
        let boost = if let Some(prices) = self.recording.sections.get::<PriceTable>() {
            if self.has_subsidies
                && let Some(price) = prices.final_price(self.instance.request.name(request))
            {
                auction::drop_above(&mut bids, price);
            }
            // A price is no multiple of the credits.
            None
        } else {
            let latest = &bids[bids.partition_point(|bid| bid.at_ms < self.changed_ms)..];
            auction::boost(&self.boosts, credits, latest)
        };
        Holder {
            node: name.to_owned(),
            credits,
            bids,
            boost,
        }
    }

    fn rival(&self, request: RequestId, node: ContainerId, rank: usize) -> Rival {
        let swap = self.swap(request, node);
        let alternative = if rank >= self.settings.alternatives {
            None
        } else if !swap.is_valid() {
            self.best_with(request, node, &self.for_alternatives)
        } else if self.settings.after_valid_moves {
            self.best_with(request, node, &self.for_further_alternatives)
        } else {
            None
        };
        let wanted = self.instance.request.name(request);
        let name = self.instance.container.name(node);
        let why = auction::with_drop_out(
            self.auctions.drop_out(wanted, name),
            Some(self.why(request, node, &swap, alternative)),
        );
        let valid = swap.is_valid() && !self.recording.summary.request().is_any_held_twice();
        let Holder {
            node,
            credits,
            bids,
            boost,
        } = self.holder(request, node);
        let bids_recorded = auction::are_recorded(self.recording, &node);
        let breaks = swap.breaks;
        let fixes = swap.fixes;
        let gain = swap.gain.map(Credits::to_f64);
        Rival {
            node,
            credits,
            bids,
            bids_recorded,
            boost,
            breaks,
            fixes,
            valid,
            gain,
            alternative,
            why,
        }
    }
}

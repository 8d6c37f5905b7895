//! An explicit-state model checker: it explores every interleaving of a small scenario.
//!
//! One breadth-first `search` builds the state `graph` of a *model*, and tries random schedules if
//! there are too many states. Their number grows exponentially, so this works for a few nodes only.
//! There are two models:
//!
//! ```text
//! convergence      requests and elections: does every run end, and with the same views?
//!   ├─ state, key            a global state, and the hash by which states are compared
//!   ├─ pool                  interned local states, and the partial-order reduction
//!   ├─ local, agents         one node and what is pending there; memoised steps of agents
//!   ├─ endings               runs that end (safety)
//!   ├─ prices                what holders pay in these
//!   ├─ cycle, fairness       runs that do not (liveness)
//!   └─ run, sampling         single runs: counterexamples and random schedules
//! jobs             does a protocol for jobs keep its invariants?
//! ```
//!
//! For convergence, times play no role: a message may arrive at any time after it was sent (with
//! [`LinkOrder::Fifo`] after earlier ones on its link), a timer may expire at any time after it was
//! set, and a node may start at any time. Nodes that all start together do so before anything
//! arrives. So the check covers all latencies, gossip intervals and start times. Jobs need time for
//! their leases.
#![forbid(unsafe_code)]

mod agents;
mod claims;
mod convergence;
mod cycle;
mod endings;
mod fairness;
mod faults;
mod faulty;
mod graph;
mod interner;
mod jobs;
mod key;
mod local;
mod pool;
mod prices;
mod replay;
mod run;
mod sampling;
mod search;
mod state;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use huddle_problem::model::{Components, ContainerId, Instance, Stitching};
use huddle_problem::outcome::Holdings;
use huddle_problem::plan::Plan;
use huddle_problem::run::Pricing;
use huddle_protocol::AnyStrategy;

use huddle_runtime::Control;
use huddle_runtime::schedule::Replay;

pub use claims::Claims;
pub use faults::FaultBudget;
pub use prices::{PaymentBasis, Quote};

pub(crate) use agents::Rules;
pub(crate) use convergence::check;
pub(crate) use faults::Faults;
pub(crate) use faulty::with_faults;
pub use jobs::check as check_jobs;
pub(crate) use key::Key;
pub(crate) use local::InFlight;
pub use replay::replay;
pub(crate) use run::Run;

/// In which order messages on one link may arrive.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum LinkOrder {
    /// Later messages may overtake earlier ones.
    #[default]
    Any,
    /// In the order in which they were sent.
    Fifo,
}

/// Called with the progress of a check.
pub type Listener = Arc<dyn Fn(&SearchStats) + Send + Sync>;

/// Options of a check.
#[derive(Clone)]
pub struct Settings {
    /// In which order messages on one link may arrive.
    pub order: LinkOrder,
    /// The faults to explore.
    pub faults: FaultBudget,
    /// The exhaustive search stops at about this many states.
    pub states: u64,
    /// Number of random schedules to try if the graph is too big.
    pub schedules: u64,
    /// Seed of these schedules.
    pub seed: u64,
    /// Whether to use the partial-order reduction, and to drop messages without effect. Turning it
    /// off gives the same conclusion with more states, which tests compare.
    pub reduced: bool,
    /// What the prices of the strategy are. A registry sets this to what the strategy declares.
    pub pricing: Pricing,
    /// Called with the progress, if set.
    pub listener: Option<Listener>,
}

impl Settings {
    /// Default limit of states.
    pub const DEFAULT_STATES: u64 = 5_000_000;

    /// Default number of random schedules.
    pub const DEFAULT_SCHEDULES: u64 = 1_000;
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            order: LinkOrder::Any,
            faults: FaultBudget::default(),
            states: Self::DEFAULT_STATES,
            schedules: Self::DEFAULT_SCHEDULES,
            seed: 0,
            reduced: true,
            pricing: Pricing::Plain,
            listener: None,
        }
    }
}

/// The result of a check in one word.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Conclusion {
    /// Proven: every run ends, and all with the same outcome.
    Converges,
    /// A run ends while connected nodes hold different views.
    Disagreement,
    /// Two runs end in different outcomes.
    SeveralOutcomes,
    /// A fair run never ends.
    Livelock,
    /// An agent cannot go on.
    AgentFails,
    /// Proven for jobs: no node exceeds its capacity, no task is reserved twice, and every job is
    /// placed whole or not at all. For a request whose outcome may vary: every run ends, and no
    /// outcome has a [flaw](FinalViews::flaw).
    Holds,
    /// A run violates one of these invariants.
    Violated,
    /// Nothing was proven, and no counterexample was found.
    #[default]
    Undecided,
}

impl Conclusion {
    /// Whether it is a proof.
    pub fn is_proof(self) -> bool {
        matches!(self, Self::Converges | Self::Holds)
    }

    /// Its name in results and schedules.
    pub fn name(self) -> &'static str {
        match self {
            Self::Converges => "converges",
            Self::Disagreement => "disagreement",
            Self::SeveralOutcomes => "several_outcomes",
            Self::Livelock => "endless",
            Self::AgentFails => "fails",
            Self::Holds => "holds",
            Self::Violated => "broken",
            Self::Undecided => "undecided",
        }
    }
}

/// How much was explored.
#[derive(Clone, Copy, Default, Debug)]
pub struct SearchStats {
    /// States found.
    pub states: u64,
    /// States whose successors are all known.
    pub expanded: u64,
    /// Transitions between them.
    pub transitions: u64,
    /// Different states of single nodes, including what is pending there; 0 for jobs.
    pub local_states: u64,
    /// Whether all states were expanded.
    pub is_complete: bool,
    /// Random schedules tried so far.
    pub schedules: u64,
}

/// A search with random schedules.
#[derive(Clone, Copy, Default, Debug)]
pub struct RandomSearch {
    /// The same seed gives the same schedules.
    pub seed: u64,
    /// Schedules tried.
    pub schedules: u64,
    /// How many of them reached the limit of steps without ending or repeating themselves.
    pub unfinished: u64,
    /// In wall-clock time.
    pub duration: Duration,
}

/// The views of all nodes when a run is quiescent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FinalViews {
    /// The view of each node, in node order; `None` if it crashed and did not restart.
    pub views: Vec<Option<Stitching>>,
}

impl FinalViews {
    /// The nodes that crashed and did not restart.
    pub fn crashed(&self) -> impl Iterator<Item = ContainerId> + '_ {
        let nodes = self
            .views
            .iter()
            .enumerate()
            .filter(|(_, view)| view.is_none());
        nodes.map(|(node, _)| ContainerId::at(node))
    }

    /// The remaining nodes and their views.
    pub fn survivors(&self) -> impl Iterator<Item = (ContainerId, &Stitching)> + '_ {
        let views = self.views.iter().enumerate();
        views.filter_map(|(node, view)| Some((ContainerId::at(node), view.as_ref()?)))
    }

    /// What the remaining nodes hold, for each component that they form.
    pub fn holdings(&self, problem: &Instance) -> Vec<Holdings> {
        let view = |node: ContainerId| self.views[node.index()].as_ref();
        let left = Components::survivors(&problem.container, |node| view(node).is_some(), |_| true);
        let of_component = |nodes: &Vec<ContainerId>| {
            let views = nodes.iter().filter_map(|node| Some((*node, view(*node)?)));
            Holdings::of(problem, views)
        };
        left.all().iter().map(of_component).collect()
    }

    /// A rule that the holdings of some component break, or a task that is left out although a robot
    /// could add it at a gain.
    pub fn flaw(&self, problem: &Instance) -> Option<String> {
        let is_up = |node: ContainerId| self.views[node.index()].is_some();
        let left = Components::survivors(&problem.container, is_up, |_| true);
        for (nodes, holdings) in left.all().iter().zip(self.holdings(problem)) {
            if let Some(violation) = holdings.violations(problem).first() {
                return Some(format!("a run ends while {}", violation.message));
            }
            let requested = problem.request.requested();
            for task in requested.filter(|task| holdings.stitching.get(*task).is_none()) {
                let gains = |robot: &&ContainerId| {
                    let route = holdings.by_node.get(robot).map_or(&[][..], Vec::as_slice);
                    let addition = problem.best_addition(**robot, route, task);
                    addition.is_ok_and(|addition| addition.is_a_gain())
                };
                if let Some(robot) = nodes.iter().find(gains) {
                    let task = problem.request.name(task);
                    let robot = problem.container.name(*robot);
                    return Some(format!(
                        "a run ends without {task}, which {robot} could add"
                    ));
                }
            }
        }
        None
    }
}

/// One way in which runs end with all their nodes.
#[derive(Clone, Debug)]
pub struct IntactEnd {
    /// The views of all nodes.
    pub views: FinalViews,
    /// What payments depend on besides these; empty without a [`PaymentBasis`].
    pub quotes: Vec<Quote>,
    /// A run that ends like this, if the plan has expectations by which it can be judged.
    pub schedule: Option<Replay>,
}

/// The result of a check.
#[derive(Clone, Default, Debug)]
pub struct CheckResult {
    /// A proof, the kind of counterexample, or neither.
    pub conclusion: Conclusion,
    /// What it stands for.
    pub claims: Claims,
    /// The size of the state graph.
    pub stats: SearchStats,
    /// The search with random schedules, if there was one.
    pub random_search: Option<RandomSearch>,
    /// The ends that `conclusion` is about: those of the counterexample, or the one in which all
    /// runs converge (one for each set of nodes that can be gone).
    pub outcomes: Vec<FinalViews>,
    /// Whether each node knows only its own part, so that only what it holds counts in these.
    pub has_parts: bool,
    /// All ends that were found in which no node is gone, those of short runs first. They only
    /// count if there is no counterexample.
    pub intact_ends: Vec<IntactEnd>,
    /// The counterexample: two schedules if their outcomes differ, otherwise one.
    pub schedules: Vec<Replay>,
    /// A counterexample for jobs, step by step, and then the invariant that it violates. For an
    /// agent that cannot go on, why.
    pub trace: Vec<String>,
    /// Whether cycles were found, but no fair one. If the conclusion is a proof, it is certain that
    /// none is fair.
    pub unfair_cycles: bool,
    /// Whether a decision used up its search budget.
    pub budget_exhausted: bool,
    /// Whether the check was cancelled before it found anything.
    pub interrupted: bool,
    /// Limits of the result, such as a counterexample that may not be the shortest.
    pub warnings: Vec<String>,
}

/// Explores every interleaving of a strategy, with the faults that the settings allow.
pub fn check_all(
    strategy: AnyStrategy,
    plan: &Plan,
    settings: &Settings,
    control: &Control,
) -> CheckResult {
    let has_parts = endings::has_parts(&strategy, plan);
    let result = if settings.faults.is_empty() {
        check(&strategy, plan, settings, None, control)
    } else {
        let (strategy, faults) = with_faults(strategy, &plan.instance, settings.faults);
        check(&strategy, plan, settings, Some(faults), control)
    };
    CheckResult {
        has_parts,
        claims: Claims::of_views(plan, settings),
        ..result
    }
}

//! Judges the outcome on which the nodes agree. The model checker only shows that there is exactly
//! one; it may still break a hard condition, or not be what the scenario expects.

use huddle_sim::Registry;
use huddle_sim::facets::views::summary::violations;
use huddle_sim::model::Stitching;
use huddle_sim::outcome::Holdings;
use huddle_sim::plan::{self, Plan, RuntimeKind};
use huddle_sim::record::{ExpectationSummary, Measured, Summary};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{CheckResult, Conclusion, FinalViews};
use huddle_sim::solver::{Limits, exact};
use itertools::Itertools;

/// The expectations that the outcome decides. Others, such as `messages`, depend on the schedule.
const DECIDED_BY_OUTCOME: [&str; 13] = [
    "verdict",
    "converged",
    "agreement",
    "stitching",
    "routes",
    "paths",
    "stitched",
    "complete",
    "valid",
    "validators",
    "welfare",
    "optimal",
    "optimality",
];

/// Enough for the exact solver to find any stitching of a problem that can be checked.
const SOLVER_STEPS: u64 = 100_000;

/// The limits for a witness that those of the scenario have stopped: a year, and far more messages
/// than a problem that can be checked needs.
const WITNESS_LIMITS: plan::Limits = plan::Limits {
    time: 365 * 24 * 3_600 * 1_000_000_000,
    messages: 1_000_000,
};

/// What is wrong with the outcome of a check that has found no counterexample.
#[derive(Default)]
pub struct Judgement {
    is_invalid: bool,
    /// Whether nothing is stitched, though something could be. Nodes that never bid agree, too.
    is_vacuous: bool,
    /// Whether the outcome decides an expectation, but no run was found to judge it by.
    lacks_witness: bool,
    /// The expectations that the outcome does not meet.
    pub unmet: Vec<ExpectationSummary>,
    /// The keys of the expectations about which the check says nothing.
    pub unchecked: Vec<String>,
}

impl Judgement {
    /// Judges conditions in all outcomes, and expectations in the one without crashes.
    pub fn of(plan: &Plan, result: &CheckResult, registry: &Registry, control: &Control) -> Self {
        let expect = &plan.expect;
        let sections = [
            expect.verdict.as_ref().map(|_| "verdict"),
            expect.stitching.as_ref().map(|_| "stitching"),
            expect.routes.as_ref().map(|_| "routes"),
            expect.paths.as_ref().map(|_| "paths"),
            expect.validators.as_ref().map(|_| "validators"),
        ];
        let metrics = expect.metrics.iter().map(|(key, _)| key.as_str());
        let expected = sections.into_iter().flatten().chain(metrics);
        let mut judgement = Self {
            unchecked: expected.map(str::to_owned).collect(),
            ..Self::default()
        };
        // Checks of jobs and of protocols beside them prove invariants, and have no single outcome.
        if !registry.kind(plan).has_optimum() {
            return judgement;
        }

        let intact = result
            .outcomes
            .iter()
            .find(|end| end.crashed().next().is_none());
        judgement.is_invalid = result
            .outcomes
            .iter()
            .any(|end| !broken_conditions(plan, end).is_empty());
        judgement.is_vacuous = intact.is_some_and(|end| is_vacuous(plan, end));
        let without_crashes = result
            .outcomes
            .iter()
            .filter(|it| it.crashed().next().is_none());
        if result.conclusion != Conclusion::SeveralOutcomes && without_crashes.count() > 1 {
            // The strategy promises no single outcome, so no run can stand for all.
            return judgement;
        }
        let is_decided = |key: &str| DECIDED_BY_OUTCOME.contains(&key);
        let have_all_ended = result.conclusion.is_proof()
            || result.random_search.is_some_and(|it| it.unfinished == 0);
        // The check knows no limits, so its outcome may lie beyond those of the scenario. They are
        // only lifted for runs that end: a livelock of timers sends no messages, so nothing else
        // would stop it.
        let summary = [
            Some(plan.run.until),
            have_all_ended.then_some(WITNESS_LIMITS),
        ]
        .into_iter()
        .flatten()
        .find_map(|until| witness(plan, until, intact, registry, control));
        if let Some(summary) = summary {
            // Components that cannot hear each other may hold the same request nodes.
            judgement.is_invalid |= summary.components == 1 && !summary.request().is_valid();
            judgement.unchecked.retain(|key| !is_decided(key));
            judgement.unmet = summary.expectations;
            judgement.unmet.retain(|it| !it.ok && is_decided(&it.name));
        } else {
            // Where runs do not end, the check fails anyway, and for a better reason.
            judgement.lacks_witness =
                have_all_ended && judgement.unchecked.iter().any(|key| is_decided(key));
        }
        judgement
    }

    /// Why the check fails; `None` if it does not.
    pub fn objection(&self) -> Option<&'static str> {
        if self.is_invalid {
            Some("nodes agree on an outcome that is not valid")
        } else if !self.unmet.is_empty() {
            Some("nodes agree on an outcome that is not the expected one")
        } else if self.is_vacuous {
            Some("nodes agree to stitch nothing, although a stitching exists")
        } else if self.lacks_witness {
            Some("cannot tell whether the outcome is the expected one: a simulated run misses it")
        } else {
            None
        }
    }
}

/// The rules that the holdings of some component violate, in words.
pub fn broken_conditions(plan: &Plan, end: &FinalViews) -> Vec<String> {
    if !is_stitching(plan) {
        return Vec::new();
    }
    end.holdings(&plan.instance)
        .iter()
        .flat_map(|holdings| violations(&plan.instance, plan.bidding.bid.as_ref(), holdings))
        .map(|it| {
            format!(
                "{} on {}: {}",
                it.condition,
                it.nodes.join(", "),
                it.message
            )
        })
        .unique()
        .collect()
}

/// Whether the outcome is invalid only because components cannot hear each other. No strategy can
/// prevent that, so it does not fail a check.
pub fn is_invalid_by_split(plan: &Plan, end: &FinalViews) -> bool {
    let problem = &plan.instance;
    let is_valid = |holdings: &Holdings| holdings.violations(problem).is_empty();
    is_stitching(plan)
        && end.holdings(problem).iter().all(is_valid)
        && !is_valid(&Holdings::of(problem, end.survivors()))
}

/// Whether the views at the end of a check are stitchings, and not those of a protocol beside jobs.
fn is_stitching(plan: &Plan) -> bool {
    plan.side_protocol().is_none()
}

fn is_vacuous(plan: &Plan, end: &FinalViews) -> bool {
    let is_empty = |stitching: &Stitching| stitching.stitches().next().is_none();
    let best = || exact::solve(&plan.instance, Limits::steps(SOLVER_STEPS));
    end.survivors().all(|(_, view)| is_empty(view)) && !is_empty(best().stitching())
}

/// The summary of one simulated run that ends in the checked outcome, so that expectations are
/// judged exactly as by `huddle run`. `None` if the run stops at a limit, or goes where the check
/// has not: with `--delivery fifo`, a run may still reorder messages.
fn witness(
    plan: &Plan,
    until: plan::Limits,
    checked: Option<&FinalViews>,
    registry: &Registry,
    control: &Control,
) -> Option<Summary> {
    let mut plan = plan.clone();
    plan.run.runtime = RuntimeKind::Virtual;
    plan.run.until = until;
    let seed = plan.run.seed;
    let outcome = registry.run(&plan, seed, None, control).ok()?;
    let request = outcome.request();
    request.converged_at?;
    let found = request.components.iter().map(|it| &it.stitching);
    let is_checked = checked.is_none_or(|end| {
        let holdings = end.holdings(&plan.instance);
        holdings.iter().map(|it| &it.stitching).eq(found)
    });
    is_checked.then(|| summarise(&plan, seed, &outcome, Measured::default()))
}

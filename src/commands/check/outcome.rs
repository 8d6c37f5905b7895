//! Judges the outcomes on which the nodes agree. The model checker only shows that they agree; an
//! outcome may still break a hard condition, or not be what the scenario expects.

use huddle_sim::Registry;
use huddle_sim::facets::views::summary::violations;
use huddle_sim::model::Stitching;
use huddle_sim::outcome::Holdings;
use huddle_sim::plan::{Plan, Quota};
use huddle_sim::record::{ExpectationSummary, Measured};
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::summarise_by;
use huddle_sim::runtime::explore::{CheckResult, FinalViews};
use huddle_sim::runtime::schedule::Replay;
use huddle_sim::runtime::{Control, RuntimeError};
use huddle_sim::solver::{Limits, exact};
use itertools::Itertools;

/// The expectations that the end of a run decides, with all keys below them. Others, such as
/// `messages`, depend on how it got there.
const DECIDED_BY_OUTCOME: [&str; 16] = [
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
    "revenue",
    "revenue_gap",
    "utility",
];

/// Enough for the exact solver to find any stitching of a problem that can be checked.
const SOLVER_STEPS: u64 = 100_000;

/// What is wrong with the outcome of a check that has found no counterexample.
#[derive(Default)]
pub struct Judgement {
    is_invalid: bool,
    /// Whether nothing is stitched, though something could be. Nodes that never bid agree, too.
    is_vacuous: bool,
    /// Whether runs can end in several ways.
    has_several_ends: bool,
    /// The expectations that some run does not meet.
    pub unmet: Vec<ExpectationSummary>,
    /// That run.
    pub schedule: Option<Replay>,
    /// The keys of the expectations about which the check says nothing.
    pub unchecked: Vec<String>,
}

impl Judgement {
    /// Judges conditions in all outcomes, and expectations in those in which no node is gone.
    ///
    /// # Errors
    /// If an agent or a bidder fails in the replay of a run.
    pub fn of(
        plan: &Plan,
        result: &CheckResult,
        registry: &Registry,
        control: &Control,
    ) -> Result<Self, RuntimeError> {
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
            return Ok(judgement);
        }

        let intact = result
            .outcomes
            .iter()
            .find(|end| end.crashed().next().is_none());
        let intact_ends = result.intact_ends.iter().map(|end| &end.views);
        let mut ends = result.outcomes.iter().chain(intact_ends);
        judgement.is_invalid = ends.any(|end| !broken_conditions(plan, end).is_empty());
        judgement.is_vacuous = intact.is_some_and(|end| is_vacuous(plan, end));
        judgement.has_several_ends = result.intact_ends.len() > 1;
        if judgement.unchecked.iter().any(|key| is_decided(key)) {
            judgement.judge_expectations(plan, result, registry, control)?;
        }
        Ok(judgement)
    }

    /// Replays a run to each end, so that expectations are judged exactly as by `huddle run`.
    fn judge_expectations(
        &mut self,
        plan: &Plan,
        result: &CheckResult,
        registry: &Registry,
        control: &Control,
    ) -> Result<(), RuntimeError> {
        let judge = Judge::new(plan).until(control.cancel_flag());
        let needs_all = plan.expect.runs == Quota::All;
        let mut first_failure = None;
        let mut is_ever_met = false;
        for schedule in result.intact_ends.iter().flat_map(|it| &it.schedule) {
            let outcome = registry.replay(plan, schedule, None, control)?;
            let summary = summarise_by(&judge, plan, plan.run.seed, &outcome, Measured::default());
            if control.is_cancelled() {
                return Ok(());
            }
            let mut unmet = summary.expectations;
            unmet.retain(|it| !it.ok && is_decided(&it.name));
            if unmet.is_empty() {
                is_ever_met = true;
            } else {
                first_failure.get_or_insert((unmet, schedule));
                if needs_all {
                    break;
                }
            }
        }
        match first_failure {
            // Some runs may fail, and a check does not know how likely each end is.
            Some(_) if is_ever_met && !needs_all => return Ok(()),
            Some((unmet, schedule)) => {
                self.unmet = unmet;
                self.schedule = Some(schedule.clone());
            }
            None if !is_ever_met => return Ok(()),
            None => {}
        }
        self.unchecked.retain(|key| !is_decided(key));
        Ok(())
    }

    /// Why the check fails; `None` if it does not.
    pub fn objection(&self) -> Option<&'static str> {
        if self.is_invalid {
            Some("nodes agree on an outcome that is not valid")
        } else if !self.unmet.is_empty() && self.has_several_ends {
            Some("a run ends with an outcome that is not the expected one")
        } else if !self.unmet.is_empty() {
            Some("nodes agree on an outcome that is not the expected one")
        } else if self.is_vacuous {
            Some("nodes agree to stitch nothing, although a stitching exists")
        } else {
            None
        }
    }
}

fn is_decided(key: &str) -> bool {
    let section = key.split_once('.').map_or(key, |(section, _)| section);
    DECIDED_BY_OUTCOME.contains(&section)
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

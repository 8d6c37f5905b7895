//! Checks one run against every expectation of its plan.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Instant;

use huddle_facets::Facets;
use huddle_facets::jobs::results::time_to_place;
use huddle_facets::views::summary::names;
use huddle_problem::model::route::RouteObjective;
use huddle_problem::model::{ContainerId, Instance, RequestId};
use huddle_problem::outcome::{Outcome, RequestOutcome, Verdict};
use huddle_problem::plan::{Expected, ExpectedPaths, ExpectedStitching, ExpectedValidators, Plan};
use huddle_record::jobs::Quantiles;
use huddle_record::{ExpectationSummary, Summary, ValidatorSummary};
use huddle_solver::{Budget, Limits, exact};
use itertools::Itertools;
use parking_lot::Mutex;
use serde_json::{Map, Value as Json, json};

use crate::experiment::OptimumSummary;

/// The work after which the search for an optimum gives up, if an expectation needs it. Unlike a
/// time limit, this gives the same result on every machine.
const PROOF_WORK: u64 = 5 * Budget::SECOND;

/// The same if nobody has asked for the optimum, and it is only a line in a chart.
const CHART_WORK: u64 = Budget::SECOND / 30;

/// What an expectation finds in place of a metric that needs the optimum.
const NOT_PROVEN: &str = "not proven";

/// Checks runs of one plan against its expectations. All runs share the optimum, which is solved
/// when first needed.
pub struct Judge {
    problem: Arc<Instance>,
    /// `None` if it is not proven.
    optimum: OnceLock<Option<OptimumSummary>>,
    /// The same for the problems that events have left, for as long as their runs are in use.
    of_changed: Mutex<Vec<(Weak<Instance>, Option<OptimumSummary>)>>,
    cancelled: Arc<AtomicBool>,
    watcher: Option<Arc<dyn Fn(f64) + Send + Sync>>,
}

impl fmt::Debug for Judge {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = formatter.debug_struct("Judge");
        fields
            .field("optimum", &self.optimum)
            .finish_non_exhaustive()
    }
}

impl Judge {
    /// A judge for runs of this plan.
    pub fn new(plan: &Plan) -> Self {
        Self {
            problem: Arc::clone(&plan.instance),
            optimum: OnceLock::new(),
            of_changed: Mutex::default(),
            cancelled: Arc::default(),
            watcher: None,
        }
    }

    /// The same judge, which tells `watcher` what share of its budget a proof has spent.
    pub fn watched(self, watcher: Arc<dyn Fn(f64) + Send + Sync>) -> Self {
        Self {
            watcher: Some(watcher),
            ..self
        }
    }

    /// The same judge, which stops searching for the optimum once this flag is set.
    pub fn until(self, cancelled: Arc<AtomicBool>) -> Self {
        Self { cancelled, ..self }
    }

    /// The flag that stops its searches.
    pub(crate) fn cancel_flag(&self) -> Arc<AtomicBool> {
        Arc::clone(&self.cancelled)
    }

    /// Whether some verdicts for this plan may lack the optimum only because its search was
    /// cancelled.
    pub fn is_cut_short(&self, plan: &Plan) -> bool {
        self.cancelled.load(Ordering::Relaxed)
            && needs_optimum(plan)
            && self.optimum.get().is_none_or(Option::is_none)
    }

    /// One verdict per expectation, in the order of the scenario reference. `summary` summarises
    /// `outcome`.
    ///
    /// A number that a run does not have is outside all bounds: a run that did not converge has no
    /// `converged_at_ms`.
    pub fn judge(
        &self,
        plan: &Plan,
        outcome: &Outcome,
        summary: &Summary,
    ) -> Vec<ExpectationSummary> {
        let expect = &plan.expect;
        if expect.is_empty() {
            return Vec::new();
        }
        let mut found = json!(summary);
        let mut lacks_proof = false;
        if needs_optimum(plan) {
            match self.optimum(plan, outcome.request()) {
                Some(optimum) => optimum.judge(&outcome.request().problem.request, &mut found),
                None => lacks_proof = !outcome.request().components.is_empty(),
            }
        }
        let mut metrics = Facets::of(&plan.sections).metrics().read(&found);
        let is_any = |key: &str| metrics.get(key).is_some_and(|count| *count > Some(0.0));
        let has_no_interruptions = !is_any("disturbed.interrupted");
        let is_open = is_any("disturbed.waiting") || is_any("disturbed.lost");
        let is_split = is_any("held_twice");
        if let (Some(found), Verdict::Completed) = (&outcome.jobs, outcome.verdict)
            && summary.jobs().counts.waiting > 0
            && let Some(Quantiles { median, p99, mean }) =
                time_to_place(found, summary.jobs().running_at_start, None)
        {
            // The wait of a job that never starts is within no upper bound.
            for (key, wait) in [("median", median), ("p99", p99), ("mean", mean)] {
                let key = format!("time_to_place_ms.{key}");
                let is_lower_bound = |(own, expected): &(String, Expected)| {
                    *own == key && expected.is_met(Some(f64::MAX))
                };
                if !expect.metrics.iter().any(is_lower_bound) {
                    metrics.insert(key, wait.is_finite().then_some(wait));
                }
            }
        }
        let judged = |(key, expected): &(String, _)| {
            let judged = is_met(
                key,
                *expected,
                *metrics.get(key).unwrap_or(&None),
                has_no_interruptions,
            );
            // An outage that has not ended is within no bounds, and `null` does not fit it either.
            // Split brain that has not ended is only known to be longer than some time.
            let is_endless = match key.as_str() {
                "disturbed.longest_outage_ms" => is_open,
                "held_twice_ms" => is_split && !expected.is_met(Some(f64::MAX)),
                _ => false,
            };
            if is_endless {
                ExpectationSummary {
                    ok: false,
                    found: json!("one that has not ended"),
                    ..judged
                }
            } else if lacks_proof && !judged.ok && OF_OPTIMUM.contains(&key.as_str()) {
                ExpectationSummary {
                    found: json!(NOT_PROVEN),
                    ..judged
                }
            } else {
                judged
            }
        };
        let (booleans, numbers): (Vec<_>, Vec<_>) = expect
            .metrics
            .iter()
            .partition(|(_, expected)| matches!(expected, Expected::Is(_)));
        let verdict = expect.verdict.as_ref().map(|verdicts| {
            one_of(
                "verdict",
                verdicts.contains(&summary.verdict),
                verdicts,
                json!(summary.verdict),
            )
        });
        let mut all = verdict
            .into_iter()
            .chain(booleans.into_iter().map(judged))
            .collect_vec();
        if let Some(found) = &outcome.request {
            all.extend(
                expect
                    .stitching
                    .as_ref()
                    .map(|choices| stitched(&found.problem, choices, summary)),
            );
            all.extend(
                expect
                    .routes
                    .as_ref()
                    .map(|expected| routes(&found.problem, expected, summary)),
            );
            all.extend(
                expect
                    .paths
                    .as_ref()
                    .map(|expected| paths(&found.problem, expected, summary)),
            );
            all.extend(
                expect
                    .validators
                    .as_ref()
                    .map(|pass| validators(pass, &summary.request().validators)),
            );
        }
        all.extend(numbers.into_iter().map(judged));
        all
    }

    /// The optimal welfare of the problem that a run ends with, in credits, if an expectation needs
    /// it anyway or it is quick to prove.
    pub fn known_optimum(&self, outcome: &Outcome) -> Option<f64> {
        let run = &outcome.run;
        let (plan, outcome) = (&run.plan, outcome.request.as_ref()?);
        // Each component has an optimum of its own, and routing looks for a short route, not for
        // welfare.
        if outcome.components.len() > 1 || run.protocol.goal.is_some() {
            return None;
        }
        // The shortest routes need not have the highest welfare.
        if plan.instance.route_objective() != RouteObjective::Reward {
            return None;
        }
        Some(self.optimum(plan, outcome)?.welfare)
    }

    /// The proven optimum of the problem that a run ends with. Unless events have changed that
    /// problem, all runs share one search.
    fn optimum(&self, plan: &Plan, outcome: &RequestOutcome) -> Option<OptimumSummary> {
        outcome.components.first()?;
        let problem = &outcome.problem;
        if Arc::ptr_eq(problem, &self.problem) {
            return *self.optimum.get_or_init(|| self.solve(plan, problem));
        }
        let key = Arc::downgrade(problem);
        if let Some((_, known)) = self.of_changed.lock().iter().find(|it| it.0.ptr_eq(&key)) {
            return *known;
        }
        let optimum = self.solve(plan, problem);
        let mut of_changed = self.of_changed.lock();
        of_changed.retain(|(problem, _)| problem.strong_count() > 0);
        of_changed.push((key, optimum));
        optimum
    }

    fn solve(&self, plan: &Plan, problem: &Arc<Instance>) -> Option<OptimumSummary> {
        let budget = match &self.watcher {
            _ if !needs_optimum(plan) => Budget::new(CHART_WORK),
            Some(watcher) => Budget::new(PROOF_WORK).watched(Arc::clone(watcher)),
            None => Budget::new(PROOF_WORK),
        };
        tracing::info!("search for the optimum begins");
        let started = Instant::now();
        let limits = Limits::work(budget.clone()).until(Arc::clone(&self.cancelled));
        let solved = exact::any_optimum(&problem.undivided(), limits);
        tracing::info!(
            status = solved.status().name(),
            work = budget.spent(),
            took = ?started.elapsed(),
            "search for the optimum ends"
        );
        OptimumSummary::of(problem, &solved).filter(|optimum| optimum.proven)
    }
}

/// The metrics for which the optimum must be known.
pub(crate) const OF_OPTIMUM: [&str; 2] = ["optimal", "optimality"];

fn needs_optimum(plan: &Plan) -> bool {
    plan.expect
        .metrics
        .iter()
        .any(|(key, _)| OF_OPTIMUM.contains(&key.as_str()))
}

/// Several choices are shown as a list.
fn one_of(
    name: &str,
    ok: bool,
    choices: &[impl serde::Serialize],
    found: Json,
) -> ExpectationSummary {
    let expected = if let [only] = choices {
        json!(only)
    } else {
        json!(choices)
    };
    ExpectationSummary {
        name: name.to_owned(),
        ok,
        expected,
        found,
    }
}

/// Compares each choice on the request nodes that it names, and reports the holders of all request
/// nodes that any choice names; `null` means unstitched.
fn stitched(
    problem: &Instance,
    choices: &[ExpectedStitching],
    summary: &Summary,
) -> ExpectationSummary {
    let request = &problem.request;
    let container = &problem.container;
    let named = |choice: &ExpectedStitching| -> Map<String, Json> {
        let holder = |node: &Option<_>| json!(node.map(|node| container.name(node)));
        choice
            .iter()
            .map(|(id, node)| (request.name(*id).to_owned(), holder(node)))
            .collect()
    };
    let choices = choices.iter().map(named).collect_vec();
    let holder = |name: &String| (name.clone(), json!(summary.request().stitching.get(name)));
    let found: Json = choices.iter().flat_map(Map::keys).map(holder).collect();
    let ok = choices
        .iter()
        .any(|choice| choice.iter().all(|(name, node)| found[name] == *node));
    one_of("stitching", ok, &choices, found)
}

/// Compares the routes of the container nodes that are named.
fn routes(
    problem: &Instance,
    expected: &BTreeMap<ContainerId, Vec<RequestId>>,
    summary: &Summary,
) -> ExpectationSummary {
    let mut wanted = Map::new();
    let mut found = Map::new();
    for (node, route) in expected {
        let name = problem.container.name(*node);
        let routes = summary.request().routes.as_ref();
        let taken = routes.and_then(|routes| routes.get(name)).cloned();
        wanted.insert(name.to_owned(), json!(names(problem, route.clone())));
        found.insert(name.to_owned(), json!(taken.unwrap_or_default()));
    }
    ExpectationSummary {
        name: "routes".to_owned(),
        ok: wanted == found,
        expected: wanted.into(),
        found: found.into(),
    }
}

/// Compares the paths of the edges that are named. Of several edges between the same request nodes,
/// the first one with a path counts.
fn paths(problem: &Instance, expected: &ExpectedPaths, summary: &Summary) -> ExpectationSummary {
    let mut wanted = json!({});
    let mut found = json!({});
    for ((from, to), path) in expected {
        let [from, to] = [from, to].map(|end| problem.request.name(*end));
        let name = |node: &ContainerId| problem.container.name(*node);
        let mut all = summary.request().paths.iter().flatten();
        let taken = all.find(|path| path.from == from && path.to == to);
        wanted[from][to] = json!(path.as_ref().map(|it| it.iter().map(name).collect_vec()));
        found[from][to] = json!(taken.map(|taken| &taken.path));
    }
    ExpectationSummary {
        name: "paths".to_owned(),
        ok: wanted == found,
        expected: wanted,
        found,
    }
}

fn validators(expected: &ExpectedValidators, found: &[ValidatorSummary]) -> ExpectationSummary {
    let passes =
        |name: &String| json!(found.iter().find(|one| one.name == *name).map(|one| one.ok));
    let (expected, found) = match expected {
        ExpectedValidators::All(pass) => (
            json!(pass),
            json!(found.iter().all(|validator| validator.ok)),
        ),
        ExpectedValidators::Named(all) => (
            json!(all),
            all.keys().map(|name| (name, passes(name))).collect(),
        ),
    };
    ExpectationSummary {
        name: "validators".to_owned(),
        ok: expected == found,
        expected,
        found,
    }
}

fn is_met(
    name: &str,
    expected: Expected,
    found: Option<f64>,
    has_no_interruptions: bool,
) -> ExpectationSummary {
    // A run without disruptions has no such section, but all its counts and times are 0.
    let counts_as_zero = has_no_interruptions && found.is_none() && name.starts_with("disturbed.");
    let ok = expected.is_met(found) || (counts_as_zero && expected.is_met(Some(0.0)));
    let (expected, found) = match expected {
        Expected::Is(truth) => (
            json!(truth),
            found.map_or(Json::Null, |found| json!(found == 1.0)),
        ),
        Expected::Absent => (Json::Null, found.map_or(Json::Null, number)),
        Expected::Within(range) => {
            let bounds = [("at_least", range.at_least), ("at_most", range.at_most)];
            let given = bounds
                .into_iter()
                .filter_map(|(key, bound)| Some((key.to_owned(), number(bound?))));
            (
                Json::Object(given.collect()),
                found
                    .or(counts_as_zero.then_some(0.0))
                    .map_or(Json::Null, number),
            )
        }
    };
    ExpectationSummary {
        name: name.to_owned(),
        ok,
        expected,
        found,
    }
}

/// A number as a user would write it: 3, not 3.0.
fn number(number: f64) -> Json {
    const EXACT: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
    if number.fract() == 0.0 && number.abs() <= EXACT {
        json!(number as i64)
    } else {
        json!(number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::summarise;
    use huddle_problem::model::{ContainerId, RequestId, Stitching};
    use huddle_problem::plan::Expectations;
    use huddle_record::Measured;
    use huddle_samples as samples;

    /// The only verdict on the sample run, changed.
    fn judged(expect: Expectations, change: impl Fn(&mut Outcome)) -> ExpectationSummary {
        let plan = Plan {
            expect,
            ..samples::plan()
        };
        let mut outcome = samples::outcome();
        change(&mut outcome);
        let mut judged = summarise(&plan, 1, &outcome, Measured::default()).expectations;
        assert_eq!(judged.len(), 1);
        judged.remove(0)
    }

    fn optimality(change: impl Fn(&mut Outcome)) -> Json {
        let expect = Expectations {
            metrics: vec![("optimality".to_owned(), Expected::Absent)],
            ..Expectations::default()
        };
        judged(expect, change).found
    }

    #[test]
    fn matching_one_of_several_stitchings_on_the_nodes_it_names_is_enough() {
        let [x, y] = [RequestId(0), RequestId(1)];
        let choice =
            |stitches: &[(RequestId, Option<ContainerId>)]| stitches.iter().copied().collect();
        let expecting = |choices: Vec<ExpectedStitching>| {
            judged(
                Expectations {
                    stitching: Some(choices),
                    ..Expectations::default()
                },
                |_| {},
            )
        };
        // The run stitches x to A and y to C.
        let one = expecting(vec![
            choice(&[(x, Some(ContainerId(1)))]),
            choice(&[(y, Some(ContainerId(2)))]),
        ]);
        assert!(one.ok);
        assert_eq!(one.found, json!({"x": "A", "y": "C"}));
        let none = expecting(vec![
            choice(&[(x, Some(ContainerId(1)))]),
            choice(&[(x, None)]),
        ]);
        assert_eq!(
            (none.ok, none.expected),
            (false, json!([{"x": "B"}, {"x": null}]))
        );
    }

    #[test]
    fn a_run_has_no_optimality_when_the_optimum_stitches_more() {
        let found = optimality(|_| {});
        assert!(
            found
                .as_f64()
                .is_some_and(|share| share > 0.0 && share <= 1.0),
            "{found}"
        );
        assert_eq!(
            optimality(|outcome| samples::agree_on(outcome, &Stitching::empty(2))),
            Json::Null
        );
        assert_eq!(
            optimality(|outcome| outcome.request_mut().components.clear()),
            Json::Null
        );
    }

    #[test]
    fn validators_are_expected_to_pass_all_together_or_by_name() {
        let full = |outcome: &mut Outcome| {
            samples::agree_on(outcome, &Stitching::from(vec![Some(ContainerId(1)); 2]));
        };
        let expecting = |validators, change: &dyn Fn(&mut Outcome)| {
            judged(
                Expectations {
                    validators: Some(validators),
                    ..Expectations::default()
                },
                change,
            )
        };
        let name = samples::plan().instance.validators[0].name();
        assert!(expecting(ExpectedValidators::All(true), &|_| {}).ok);
        assert!(expecting(ExpectedValidators::All(false), &full).ok);
        let named = |passes| ExpectedValidators::Named([(name.clone(), passes)].into());
        assert!(expecting(named(true), &|_| {}).ok && !expecting(named(true), &full).ok);
        assert_eq!(
            expecting(named(true), &full).found,
            json!({ name.clone(): false })
        );
    }
}

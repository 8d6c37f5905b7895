//! Turns the outcome of a run into the [`Summary`] that users read: names instead of positions, and
//! a verdict on every condition, validator and expectation.

use std::cmp::Reverse;

use huddle_agent::strategy::QRouting;
use huddle_problem::faults::{FaultTimeline, Step, partitions};
use huddle_problem::model::{ContainerId, Instance, RequestId, Stitching, Violation};
use huddle_problem::outcome::{
    ComponentOutcome, Cycle, Holdings, Outcome, Placed, RequestOutcome, TimeSeries, Verdict,
};
use huddle_problem::plan::faults::Fault;
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::run::Run;
use huddle_record::*;
use huddle_scenario::{shareable_warnings, without_folders};
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use crate::conditions::judge_conditions;
use crate::expectation::Judge;
use crate::{jobs, milliseconds, paths, recovery, routes};

/// Summarises one run of a plan, with verdicts on what the nodes hold and on every expectation.
///
/// Only `measured` depends on the machine. For many runs of one plan, [`summarise_by`] with one
/// [`Judge`] solves for the optimum only once.
pub fn summarise(plan: &Plan, seed: u64, outcome: &Outcome, measured: Measured) -> Summary {
    summarise_by(&Judge::new(plan), plan, seed, outcome, measured)
}

/// As [`summarise`], with a judge that other runs of the plan share.
pub fn summarise_by(
    judge: &Judge,
    plan: &Plan,
    seed: u64,
    outcome: &Outcome,
    measured: Measured,
) -> Summary {
    let run = &outcome.run;
    let (placed, invariants, warnings) = match &outcome.placed {
        Placed::Request(request) => {
            let section = summarise_request(plan, request, outcome.messages);
            (
                PlacedSummary::Request(Box::new(section)),
                paths::invariants(plan, request),
                warnings_of(request, plan),
            )
        }
        Placed::Jobs(found) => {
            let section = jobs::summarise(run, found, outcome.messages);
            let quiet_for = match outcome.verdict {
                _ if outcome.messages == 0 => Nanos::MAX,
                Verdict::Completed if plan.frameworks().is_empty() => Nanos::MAX,
                // Frameworks may release their last hosts just before the limit, and their run
                // still counts as completed.
                Verdict::Completed => plan.run.until.time.saturating_sub(outcome.ended_at),
                _ => 0,
            };
            let invariants = if section.has_jobs() {
                let is_complete = outcome.verdict == Verdict::Completed;
                jobs::invariants(run, found, quiet_for, is_complete)
            } else {
                Vec::new()
            };
            let warnings = jobs::warnings(run, outcome.verdict, found);
            (PlacedSummary::Jobs(Box::new(section)), invariants, warnings)
        }
    };
    let mut summary = Summary {
        verdict: outcome.verdict.name().to_owned(),
        partial: outcome.partial,
        placed,
        messages: outcome.messages,
        acknowledgements: outcome.acknowledgements,
        heartbeats_per_node_s: outcome.heartbeats_per_second
            / plan.instance.container.len().max(1) as f64,
        messages_lost: outcome.lost,
        messages_duplicated: outcome.duplicated,
        bytes: outcome.bytes,
        ended_at_ms: milliseconds(outcome.ended_at),
        invariants,
        warnings: chain!(
            &plan.warnings,
            &run.protocol.unused,
            &outcome.warnings,
            &warnings
        )
        .unique()
        .map(|warning| without_folders(warning, plan))
        .collect(),
        measured,
        seed,
        ..planned(plan, run, outcome.ended_at)
    };
    if let Placed::Request(request) = &outcome.placed {
        summary.components = request.components.len();
        let longest = recovery::measure(&mut summary.disruptions, request);
        summary.request_mut().longest_recovery_ms = longest;
    }
    summary.expectations = judge.judge(plan, outcome, &summary);
    if judge.is_cut_short(plan) {
        summary.partial = true;
        summary
            .warnings
            .push("The search for the optimum was interrupted.".to_owned());
    }
    summary
}

/// The recording of a run that has not begun: its page can show this, and grow from there. All that
/// the run will find out is 0 or empty.
pub fn begun(run: &Run) -> Recording {
    let plan = &run.plan;
    let mut recording = Recording {
        summary: planned(plan, run, Nanos::MAX),
        ..Recording::default()
    };
    if let Some(workload) = plan.workload() {
        recording.summary.placed = PlacedSummary::Jobs(Box::new(jobs::planned(workload)));
        recording.jobs.replay.stage = jobs::stage(run);
        return recording;
    }
    let request = &plan.instance.request;
    let section = recording.summary.request_mut();
    section.auction = plan.bidding.auction.name().to_owned();
    section.request_nodes = request.len();
    section.routes = routes::by_name(&plan.instance, &Holdings::default());
    section.paths = request.has_paths().then(Vec::new);
    let time_series = TimeSeriesRecord::of(&plan.instance, &TimeSeries::default());
    let graph = crate::graph_with_cuts(run, &plan.instance, FaultTimeline::END);
    Recording {
        time_series: Some(time_series),
        graph,
        ..recording
    }
}

/// What follows from the plan and the seed alone, up to a time.
fn planned(plan: &Plan, run: &Run, until: Nanos) -> Summary {
    let container = &plan.instance.container;
    let is_oracle = run.protocol.is_oracle;
    Summary {
        scenario: plan.name.clone(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        seed: run.seed,
        runtime: plan.run.runtime.name().to_owned(),
        strategy: without_folders(&plan.bidding.strategy, plan),
        transport: (!is_oracle).then(|| plan.transport().name().to_owned()),
        nodes: container.len(),
        edges: container.edges().len(),
        shortcuts: container.shortcuts().count(),
        components: container.components().len(),
        disruptions: disruptions(run, until),
        warnings: shareable_warnings(plan),
        ..Summary::default()
    }
}

fn summarise_request(plan: &Plan, outcome: &RequestOutcome, messages: u64) -> RequestSummary {
    let instance = &*outcome.problem;
    let links = outcome.problem.container.link_pairs();
    let holdings = &outcome.holdings;
    let stitching = &holdings.stitching;
    let violations = violations(instance, holdings);
    let is_needed = |request: &RequestId| {
        plan.bidding.strategy != QRouting::NAME
            || QRouting::needs(
                &instance.request,
                instance.container.names(),
                &plan.bidding,
                *request,
            )
    };
    let unstitched = instance
        .request
        .requested()
        .filter(|request| stitching.get(*request).is_none());
    let unstitched = names(instance, unstitched.filter(is_needed));
    let complete = !instance.request.missing(stitching).any(|it| is_needed(&it));
    let is_withdrawn =
        |request: &RequestId| !instance.request.nodes[request.index()].is_requested();
    RequestSummary {
        auction: plan.bidding.auction.name().to_owned(),
        request_nodes: instance.request.requested().count(),
        withdrawn: names(instance, instance.request.ids().filter(is_withdrawn)),
        complete,
        valid: outcome.is_checked.then_some(violations.is_empty()),
        stitching: by_name(instance, stitching),
        routes: routes::by_name(instance, holdings),
        schedules: routes::schedules(instance, holdings),
        travel: routes::travel(instance, holdings),
        paths: paths::paths_by_name(instance, stitching),
        link_loads: paths::loads(instance, stitching),
        unstitched,
        welfare: holdings.welfare.to_f64(),
        conditions: judge_conditions(instance, stitching),
        violations,
        validators: validators(instance, stitching),
        messages_per_edge: (links > 0).then(|| messages as f64 / links as f64),
        hops: outcome.hops,
        reassignments: outcome.reassignments,
        held_twice: outcome.is_checked.then_some(holdings.held_twice.len()),
        held_elsewhere: held_elsewhere(instance, holdings),
        agreement: outcome.agreement,
        sampling_interval_ms: milliseconds(outcome.time_series.interval),
        sampled_nodes: outcome.time_series.watched,
        converged_at_ms: outcome.converged_at.map(milliseconds),
        quiescent_at_ms: outcome.quiescent_at.map(milliseconds),
        longest_recovery_ms: None,
        retained_max: outcome.retained_max,
        retention_capped: outcome.retention_capped,
        decision_budget_exhausted: outcome.decision_budget_exhausted,
        stitched_gap: outcome.gap.map(|gap| gap.required.max(gap.non_optional)),
        welfare_gap: outcome.gap.map(|gap| gap.welfare.to_f64()),
        cycle: outcome
            .cycle
            .as_ref()
            .map(|cycle| cycle_summary(instance, cycle)),
        parts: parts(instance, &outcome.components),
    }
}

/// What happened to nodes and links until the end of the run.
fn disruptions(run: &Run, ended_at: Nanos) -> Vec<Disruption> {
    let plan = &run.plan;
    let Some(schedule) = run.events() else {
        return Vec::new();
    };
    let nodes = schedule.steps().iter().filter_map(|step| {
        let what = match step.step {
            Step::Down { leaves: false } => Change::Crashes,
            Step::Down { leaves: true } => Change::Leaves,
            Step::Up { memory: false } => Change::Starts,
            Step::Up { memory: true } => Change::Continues,
            Step::ProblemChanged(_) => return None,
        };
        Some((step.at, what, Some(step.node), 0))
    });
    let links = schedule
        .link_changes()
        .into_iter()
        .flat_map(|(at, (failed, restored))| {
            [
                (at, Change::Fail, None, failed),
                (at, Change::Work, None, restored),
            ]
        });
    let problems = schedule
        .problem_changes()
        .iter()
        .filter(|_| plan.jobs().is_none());
    let problems = problems.map(|at| (*at, Change::Problem, None, 0));
    let all = nodes
        .chain(links.filter(|(.., links)| *links > 0))
        .chain(problems)
        .filter(|(at, ..)| *at <= ended_at);
    let name =
        |node: Option<ContainerId>| node.map(|node| plan.instance.container.name(node).to_owned());
    let resources = plan.workload().into_iter().flat_map(|it| &it.resources);
    let resources: Vec<&str> = resources.map(|resource| &*resource.name).collect();
    let partitions = partitions(schedule, &plan.instance.container, &resources);
    let named = |(at, what, node, links)| {
        let until = (what == Change::Fail)
            .then(|| schedule.links_return(at))
            .flatten();
        let until_ms = until.filter(|until| *until <= ended_at).map(milliseconds);
        Disruption {
            at_ms: milliseconds(at),
            what,
            node: name(node),
            links,
            partition: match what {
                Change::Fail => partitions.get(&at).cloned(),
                _ => None,
            },
            until_ms,
            recovery_ms: None,
        }
    };
    all.sorted_by_key(|(at, ..)| *at)
        .take(Summary::MAX_DISRUPTIONS)
        .map(named)
        .collect()
}

fn cycle_summary(instance: &Instance, cycle: &Cycle) -> CycleSummary {
    let name =
        |node: Option<ContainerId>| node.map(|node| instance.container.name(node).to_owned());
    let changes = cycle
        .changes
        .iter()
        .take(CycleSummary::MAX_CHANGES)
        .map(|change| CycleChange {
            at_ms: milliseconds(change.at),
            request: instance.request.name(change.request).to_owned(),
            from: name(change.from),
            to: name(change.to),
        });
    CycleSummary {
        period_ms: milliseconds(cycle.period),
        view_changes: cycle.view_changes,
        changes: changes.collect(),
        changes_total: cycle.changes.len(),
    }
}

/// The names of request nodes.
pub fn names(instance: &Instance, nodes: impl IntoIterator<Item = RequestId>) -> Vec<String> {
    nodes
        .into_iter()
        .map(|node| instance.request.name(node).to_owned())
        .collect()
}

/// The container node of each stitched request node, by name.
pub fn by_name(instance: &Instance, stitching: &Stitching) -> IndexMap<String, String> {
    let request = &instance.request;
    let container = &instance.container;
    stitching
        .stitches()
        .map(|(id, node)| (request.name(id).into(), container.name(node).into()))
        .collect()
}

/// The rules that holdings break, with the names of request nodes.
pub fn violations(instance: &Instance, holdings: &Holdings) -> Vec<ViolationSummary> {
    let named = |Violation {
                     rule,
                     nodes,
                     message,
                     ..
                 }| ViolationSummary {
        condition: rule,
        nodes: names(instance, nodes),
        message,
    };
    holdings
        .violations(instance)
        .into_iter()
        .map(named)
        .collect()
}

/// The verdict of each validator on a stitching.
pub fn validators(instance: &Instance, stitching: &Stitching) -> Vec<ValidatorSummary> {
    let verdicts = instance.validators.iter().map(|validator| {
        let broken = instance.limit_exceeded(validator, stitching);
        ValidatorSummary {
            name: validator.name(),
            ok: broken.is_none(),
            message: broken.unwrap_or_default(),
        }
    });
    verdicts.collect()
}

/// The request nodes that have several holders, with these.
fn held_elsewhere(instance: &Instance, holdings: &Holdings) -> IndexMap<String, Vec<String>> {
    let mut held = IndexMap::new();
    for (request, holders) in &holdings.held_twice {
        let holders = holders.iter().take(RequestSummary::MAX_PARTS);
        let holders = holders.map(|holder| instance.container.name(*holder).to_owned());
        held.insert(
            instance.request.name(*request).to_owned(),
            holders.collect(),
        );
    }
    held
}

/// The largest parts; of equal size, those with the lower lowest node first.
fn parts(instance: &Instance, parts: &[ComponentOutcome]) -> Vec<ComponentSummary> {
    let order = parts
        .iter()
        .sorted_by_key(|part| (Reverse(part.nodes), part.lowest));
    let summary = |part: &ComponentOutcome| ComponentSummary {
        lowest: instance.container.name(part.lowest).to_owned(),
        nodes: part.nodes,
        stitching: by_name(instance, &part.stitching),
        welfare: part.welfare.to_f64(),
        agreement: part.agreement,
    };
    order.take(RequestSummary::MAX_PARTS).map(summary).collect()
}

/// What the user should know about the result of a request.
fn warnings_of(outcome: &RequestOutcome, plan: &Plan) -> Vec<String> {
    let max_parts = RequestSummary::MAX_PARTS;
    let max_conditions = RequestSummary::MAX_CONDITIONS;
    let parts = outcome.components.len();
    let cut = (parts > max_parts)
        .then(|| format!("`parts` lists the {max_parts} largest of {parts} parts"));
    let conditions = outcome.problem.conditions.len();
    let few = (conditions > max_conditions).then(|| {
        format!("`conditions` lists the first {max_conditions} of {conditions} conditions")
    });
    let is_dead = parts == 0 && !outcome.problem.container.is_empty();
    let dead = is_dead
        .then(|| "No container node is alive at the end, so nothing is stitched.".to_owned());
    let is_exposed = plan.has_unrepaired_faults();
    let is_split = outcome.quiescent_at.is_some() && outcome.converged_at.is_none();
    let unrepaired = (is_exposed && is_split).then(|| {
        "The nodes fell silent without agreeing. Under `network.transport: raw`, nothing makes up \
         for lost messages or failed nodes."
            .to_owned()
    });
    let has_changes = plan
        .faults
        .events
        .iter()
        .any(|event| matches!(event.fault, Fault::Request(_) | Fault::Attributes { .. }));
    let unheeded = (is_exposed && has_changes).then(|| {
        "Under `network.transport: raw`, nodes are not restarted when the request or their \
         attributes change, and the built-in strategies keep their old bids."
            .to_owned()
    });
    chain!(cut, few, dead, unrepaired, unheeded).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use huddle_problem::model::{ContainerId, Credits};
    use huddle_samples as samples;

    fn expectation(summary: &Summary, name: &str) -> ExpectationSummary {
        let found = summary
            .expectations
            .iter()
            .find(|expectation| expectation.name == name);
        found.unwrap_or_else(|| panic!("{name} is judged")).clone()
    }

    #[test]
    fn the_summary_of_a_small_run_is_as_documented() {
        let summary = summarise(
            &samples::plan(),
            42,
            &samples::outcome(),
            Measured::default(),
        );
        insta::assert_snapshot!(serde_json::to_string_pretty(&summary).unwrap());
    }

    #[test]
    fn a_broken_condition_and_an_overfull_node_are_named() {
        let mut outcome = samples::outcome();
        samples::agree_on(
            &mut outcome,
            &Stitching::from(vec![Some(ContainerId(1)); 2]),
        );
        let summary = summarise(&samples::plan(), 42, &outcome, Measured::default());
        assert!(!summary.request().is_valid());
        assert_eq!(
            (
                &*summary.request().violations[0].condition,
                summary.request().violations[0].nodes.len()
            ),
            ("diff", 2)
        );
        assert!(
            !summary.request().validators[0].ok,
            "B has two edges and two stitches"
        );
        assert!(!expectation(&summary, "valid").ok);
        assert!(expectation(&summary, "stitching").ok, "y is at B");
    }

    #[test]
    fn a_request_node_expected_to_be_left_out_must_be_unstitched() {
        let mut plan = samples::plan();
        plan.expect.stitching = Some(vec![[(huddle_problem::model::RequestId(0), None)].into()]);
        let judged = |outcome: &Outcome| {
            expectation(
                &summarise(&plan, 42, outcome, Measured::default()),
                "stitching",
            )
        };
        let mut outcome = samples::outcome();
        assert_eq!(
            (judged(&outcome).ok, judged(&outcome).found),
            (false, json!({"x": "A"}))
        );
        samples::agree_on(&mut outcome, &Stitching::empty(2));
        assert_eq!(
            (judged(&outcome).ok, judged(&outcome).found),
            (true, json!({"x": null}))
        );
    }

    #[test]
    fn the_largest_parts_are_listed_and_ties_go_to_the_lowest_node() {
        let names: Vec<String> = (0..150).map(|node| format!("n{node}")).collect();
        let instance = samples::named_instance(&names, &[]);
        let part = |node: u32| ComponentOutcome {
            lowest: ContainerId(node),
            nodes: if node == 149 { 2 } else { 1 },
            stitching: Stitching::empty(0),
            welfare: Credits::ZERO,
            leading_view: Stitching::empty(0),
            agreement: Some(1.0),
        };
        let listed = parts(&instance, &(0..150).map(part).collect::<Vec<_>>());
        let lowest: Vec<&str> = listed.iter().map(|part| &*part.lowest).collect();
        assert_eq!(lowest.len(), RequestSummary::MAX_PARTS);
        assert_eq!(lowest[..3], ["n149", "n0", "n1"]);
    }

    #[test]
    fn an_outcome_without_parts_leaves_everything_unstitched() {
        let mut outcome = samples::outcome();
        outcome.request_mut().components.clear();
        samples::agree_on(&mut outcome, &Stitching::empty(2));
        let summary = summarise(&samples::plan(), 42, &outcome, Measured::default());
        assert_eq!(summary.request().unstitched, ["x", "y"]);
    }
}

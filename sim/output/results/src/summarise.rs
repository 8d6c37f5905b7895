//! Turns the outcome of a run into the [`Summary`] that users read: what every run has, what its
//! facets add, and a verdict on every expectation.

use huddle_facets::{Facets, milliseconds};
use huddle_problem::faults::{Step, partitions};
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{ContainerId, interruption};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::run::Run;
use huddle_record::*;
use huddle_scenario::{shareable_warnings, without_folders};
use itertools::{Itertools, chain};

use crate::expectation::Judge;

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
    let mut summary = Summary {
        verdict: outcome.verdict.name().to_owned(),
        partial: outcome.partial,
        messages: outcome.messages,
        acknowledgements: outcome.acknowledgements,
        heartbeats_per_node_s: outcome.heartbeats_per_second
            / plan.instance.container.len().max(1) as f64,
        messages_lost: outcome.lost,
        messages_duplicated: outcome.duplicated,
        bytes: outcome.bytes,
        ended_at_ms: milliseconds(outcome.ended_at),
        warnings: chain!(&plan.warnings, &run.protocol.unused, &outcome.warnings)
            .cloned()
            .collect(),
        measured,
        seed,
        ..planned(plan, run, outcome.ended_at)
    };
    // A facet may search for long, as for the payments of VCG.
    interruption::with_flag(Some(judge.cancel_flag()), || {
        for facet in Facets::used_by(plan) {
            facet.summarise(plan, outcome, &mut summary);
        }
    });
    let warnings = summary.warnings.iter().unique();
    summary.warnings = warnings.map(|it| without_folders(it, plan)).collect();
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
    recording.sections.insert(Facets::of(&plan.sections));
    for facet in Facets::used_by(plan) {
        facet.begin(run, &mut recording);
    }
    recording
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
        tables: plan.tables.clone(),
        warnings: shareable_warnings(plan),
        ..Summary::default()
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
            invalid_after_ms: None,
        }
    };
    all.ordered_by_key(|(at, ..)| *at)
        .take(Summary::MAX_DISRUPTIONS)
        .map(named)
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use huddle_problem::model::Stitching;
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
    fn an_outcome_without_parts_leaves_everything_unstitched() {
        let mut outcome = samples::outcome();
        outcome.request_mut().components.clear();
        samples::agree_on(&mut outcome, &Stitching::empty(2));
        let summary = summarise(&samples::plan(), 42, &outcome, Measured::default());
        assert_eq!(summary.request().unstitched, ["x", "y"]);
    }
}

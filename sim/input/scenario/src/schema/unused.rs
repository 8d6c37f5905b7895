//! Warnings about fields of a scenario that are valid, but have no effect with the other settings.
//!
//! These are not errors, since a comparison may well try the same jobs under a rule or a strategy
//! for which they matter.

use huddle_problem::model::{Composition, Condition, Credits, Enforce, Expression, Request, Test};
use huddle_problem::workload::{Kind, Relation, Resource, Rule, Scoring, Source, Workload};

use super::formula::check_request_attributes;
use super::prelude::*;
use super::workload::kind::TASK;
use super::workload::worth::is_market;

/// Adds the warnings for a workload; `at` is the whole scenario.
pub fn warning(at: &Cursor, workload: &Workload, bid: Option<&Expression>) {
    let Workload {
        rule,
        kinds,
        resources,
        ..
    } = workload;
    let is_scored = |resource: &Resource| {
        Scoring::SCORED
            .iter()
            .any(|[name, _]| *resource.name == **name)
    };
    if rule.is_kubernetes() && !resources.iter().any(is_scored) {
        let why = "this rule only looks at the resources `cpu` and `memory`, so full and empty \
                   nodes bid alike";
        at.context.warn(format!("credits: {why}"));
    }
    let formulas = rule.formula().into_iter().chain(bid);
    let tasks = kinds.iter().flat_map(|kind| &kind.request.nodes);
    check_request_attributes(at, "workload.jobs", TASK.form, tasks, formulas);
    at.get("workload")
        .inspect(|at| warn_about_arrivals(at, workload));
    let lowest = kinds.iter().map(|kind| kind.priority).min();
    let is_above = |kind: &&Kind| kind.preempts && Some(kind.priority) > lowest;
    if let Some(kind) = kinds
        .iter()
        .filter(is_above)
        .find(|kind| kind.demands.len() > 1)
    {
        let name = quoted(&kind.name);
        at.context.warn(format!(
            "priority: {name} has several tasks, so it cannot preempt other jobs"
        ));
    }
    if let Some((kind, what)) = kinds
        .iter()
        // In a market, they count apart from any formula.
        .filter(|_| !is_market(at.node))
        .find_map(|kind| Some((kind, ignored_preference(kind, rule)?)))
    {
        at.context
            .warn(format!("credits: {} has {what}", quoted(&kind.name)));
    }
}

/// Adds the warnings about which jobs arrive; `at` is the workload, which may be that of a
/// client.
pub fn warn_about_arrivals(at: &Cursor, workload: &Workload) {
    let Workload { kinds, source, .. } = workload;
    let field = at.path();
    let mut weights = kinds
        .iter()
        .map(|kind| kind.weight)
        .filter(|weight| *weight > 0.0);
    if at.has("jobs") && !matches!(source, Source::Kinds) && !weights.all_equal() {
        at.context.warn(format!(
            "{field}.order: all kinds arrive equally often, regardless of `weight`"
        ));
    }
    if let (Source::Listed(jobs), Some(limit), None) =
        (source, workload.until.time, workload.arrivals)
        && jobs.first().is_some_and(|first| first.arrives > limit)
    {
        at.context.warn(format!(
            "{field}.until.time: this is before the first job arrives"
        ));
    }
}

/// Adds a warning if the formula for the credits of a request leaves out what other fields give.
pub fn warn_about_base(
    at: &Cursor,
    formula: &Expression,
    request: &Request,
    conditions: &[Condition],
) {
    let has_preference = conditions
        .iter()
        .filter_map(Condition::as_attribute)
        .any(|it| it.enforce != Enforce::Hard);
    if !formula.uses_base()
        && (has_preference || request.nodes.iter().any(|node| !node.scores.is_empty()))
    {
        let why =
            "a formula only counts `scores` and soft conditions on one node as part of `base`";
        at.context.warn(format!("credits: {why}"));
    }
}

/// A soft condition of a kind that does not count under a rule, in words.
fn ignored_preference(kind: &Kind, rule: &Rule) -> Option<&'static str> {
    let on_nodes = || kind.conditions.iter().filter_map(Condition::as_attribute);
    let mut soft = on_nodes()
        .filter(|it| it.enforce != Enforce::Hard)
        .map(|it| &it.test);
    let is_limit = |it: &Relation| {
        it.enforce != Enforce::Hard && matches!(it.composition, Composition::AtMost { .. })
    };
    let mut weights = on_nodes()
        .map(|it| it.enforce)
        .chain(kind.relations.iter().map(|it| it.enforce));
    let is_tiny = |enforce| match enforce {
        Enforce::Soft(weight) => weight > Credits::ZERO && weight.to_f64() < 0.5,
        Enforce::Hard => false,
    };
    match rule {
        Rule::Formula(formula) if formula.uses_base() => None,
        Rule::Formula(_) => soft
            .next()
            .map(|_| "a soft condition on nodes, which a formula only counts as part of `base`"),
        _ if soft.any(|test| matches!(test, Test::Compare { .. })) => {
            Some("a soft `gt`, `gte`, `lt` or `lte`, which only counts in a formula with `base`")
        }
        _ if rule.is_kubernetes() && weights.any(is_tiny) => {
            Some("a soft `weight` below 0.5, which the scores of Kubernetes round to 0")
        }
        _ => (rule.is_kubernetes() && kind.relations.iter().any(is_limit))
            .then_some("a soft `at_most`, which the scores of Kubernetes ignore"),
    }
}

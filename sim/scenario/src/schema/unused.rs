//! Notices about fields of a scenario of jobs that are valid, but have no effect with the other settings.
//!
//! These are not errors, since a comparison may well try the same jobs under a rule or a strategy for which they matter.

use huddle_problem::model::{Composition, Condition, Enforce, Test};
use huddle_problem::workload::{Kind, Relation, Resource, Rule, Source, Workload};

use super::prelude::*;

/// Adds the notices for a workload; `at` is the whole scenario.
pub fn notice(at: &At, workload: &Workload) {
    let Workload { rule, kinds, resources, source, .. } = workload;
    let is_scored = |resource: &Resource| Workload::SCORED.iter().any(|[name, _]| *resource.name == **name);
    if rule.is_of_kubernetes() && !resources.iter().any(is_scored) {
        let why =
            "this rule only looks at the resources `cpu` and `memory`, so full and empty nodes bid alike";
        at.findings.notice(format!("credits: {why}"));
    }
    let mut weights = kinds.iter().map(|kind| kind.weight).filter(|weight| *weight > 0.0);
    let is_listed = at.get("workload").is_some_and(|at| at.has("jobs")) && !matches!(source, Source::Kinds);
    if is_listed && !weights.all_equal() {
        at.findings.notice(
            "workload.order: each kind comes as often as any other, whatever its `weight`".to_owned(),
        );
    }
    if let Some((kind, what)) = kinds.iter().find_map(|kind| Some((kind, ignored_wish(kind, rule)?))) {
        at.findings.notice(format!("credits: {} has {what}", quoted(&kind.name)));
    }
}

/// A soft condition of a kind that does not count under a rule, in words.
fn ignored_wish(kind: &Kind, rule: &Rule) -> Option<&'static str> {
    let mut soft = kind.conditions.iter().filter_map(|condition| match condition {
        Condition::Attribute(condition) if condition.enforce != Enforce::Hard => Some(&condition.test),
        _ => None,
    });
    let is_limit =
        |it: &Relation| it.enforce != Enforce::Hard && matches!(it.composition, Composition::AtMost { .. });
    match rule {
        Rule::Formula(formula) if formula.uses_base() => None,
        Rule::Formula(_) => {
            soft.next().map(|_| "a soft condition on nodes, which a formula only counts as part of `base`")
        }
        _ if soft.any(|test| matches!(test, Test::Compare { .. })) => {
            Some("a soft `gt`, `gte`, `lt` or `lte`, which only counts in a formula with `base`")
        }
        _ => (rule.is_of_kubernetes() && kind.relations.iter().any(is_limit))
            .then_some("a soft `at_most`, which the scores of Kubernetes do not know"),
    }
}

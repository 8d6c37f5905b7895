//! Judges every condition on the stitching that a run ends with, and names the values that decide.

use huddle_problem::model::{
    AttributeCondition, CompositionCondition, Condition, Credits, Enforce, Instance, Stitching,
    Test, Value,
};
use huddle_problem::wording::amount;
use huddle_record::{ConditionSummary, RequestSummary};
use itertools::Itertools;

use crate::views::summary::names;

/// Whether a condition is met (`None` if it does not apply), and the facts behind that.
type Verdict = (Option<bool>, String);

/// One verdict per condition, in the order of the scenario; at most
/// [`RequestSummary::MAX_CONDITIONS`].
pub fn judge_conditions(instance: &Instance, stitching: &Stitching) -> Vec<ConditionSummary> {
    let verdicts = instance
        .conditions
        .iter()
        .enumerate()
        .map(|(position, condition)| {
            let (nodes, (ok, message)) = match condition {
                Condition::Attribute(one) => (
                    names(instance, [one.node]),
                    attribute(instance, one, stitching),
                ),
                Condition::Composition(many) => (
                    names(instance, many.nodes.clone()),
                    composition(instance, many, stitching),
                ),
            };
            ConditionSummary {
                condition: instance.describe_condition(position),
                nodes,
                ok,
                message,
            }
        });
    verdicts.take(RequestSummary::MAX_CONDITIONS).collect()
}

/// Whether a condition on one request node is met, and the value that decides.
fn attribute(
    instance: &Instance,
    condition: &AttributeCondition,
    stitching: &Stitching,
) -> Verdict {
    let Some(holder) = stitching.get(condition.node) else {
        return (None, "it is not stitched".to_owned());
    };
    let name = instance.container.name(holder);
    let attribute = &condition.attribute;
    let value = instance.container.attribute(holder, attribute);
    let mut message = match value {
        Some(value) => format!("{name} has {attribute} {}", rounded(value, &condition.test)),
        None => format!("{name} has no {attribute}"),
    };
    if let Enforce::Soft(weight) = condition.enforce
        && weight != Credits::ZERO
        && instance
            .credits
            .as_ref()
            .is_none_or(|formula| formula.uses_base())
    {
        let adds = if condition.test.passes(value) {
            weight
        } else {
            Credits::ZERO
        };
        message += &credits("adds", adds);
    }
    (Some(condition.test.passes(value)), message)
}

/// A value as text. A long fraction is rounded, unless the test would judge that differently.
fn rounded(value: &Value, test: &Test) -> String {
    let exact = value.to_string();
    let Value::Float(number) = value else {
        return exact;
    };
    let short = amount(*number);
    let is_alike = short.replace(',', "").parse().is_ok_and(|shown: f64| {
        shown != 0.0 && test.passes(Some(&Value::Float(shown))) == test.passes(Some(value))
    });
    if is_alike && short.len() < exact.len() {
        short
    } else {
        exact
    }
}

fn credits(verb: &str, amount: Credits) -> String {
    format!(
        "; it {verb} {amount} credit{}",
        if amount == Credits::ONE { "" } else { "s" }
    )
}

/// Whether a condition over several request nodes is met, why not, and which container nodes hold
/// them.
fn composition(
    instance: &Instance,
    condition: &CompositionCondition,
    stitching: &Stitching,
) -> Verdict {
    let request = &instance.request;
    let container = &instance.container;
    let holder = |node| {
        Some(format!(
            "{} to {}",
            request.name(node),
            container.name(stitching.get(node)?)
        ))
    };
    let held = condition
        .nodes
        .iter()
        .copied()
        .filter_map(holder)
        .join(", ");
    if held.is_empty() {
        return (None, "none of them is stitched".to_owned());
    }
    if let Some(reason) = condition.broken_by(stitching, container) {
        return (Some(false), format!("{reason}: {held}"));
    }
    let cost = condition.cost(stitching, container);
    if cost == Credits::ZERO {
        (Some(true), held)
    } else {
        (Some(false), held + &credits("costs", cost))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_problem::model::{ContainerId, RequestId};
    use huddle_samples as samples;

    fn verdicts(stitching: Vec<Option<u32>>) -> Vec<(Option<bool>, String)> {
        let mut instance = samples::instance();
        let test = Test::Eq(Value::text("a"));
        let condition = AttributeCondition {
            node: RequestId(0),
            attribute: "type".to_owned(),
            test,
            enforce: Enforce::Hard,
        };
        instance.conditions.push(Condition::Attribute(condition));
        let stitching = stitching
            .into_iter()
            .map(|node| node.map(ContainerId))
            .collect::<Vec<_>>();
        let verdicts = judge_conditions(&instance, &Stitching::from(stitching));
        verdicts
            .into_iter()
            .map(|condition| (condition.ok, condition.message))
            .collect()
    }

    #[test]
    fn a_soft_condition_is_not_called_met_just_because_it_allows_every_node() {
        let test = Test::Eq(Value::text("other"));
        let enforce = Enforce::Soft(Credits::ONE);
        let condition = AttributeCondition {
            node: RequestId(0),
            attribute: "type".to_owned(),
            test,
            enforce,
        };
        let stitching = Stitching::from(vec![Some(ContainerId(0)), None]);
        assert_eq!(
            attribute(&samples::instance(), &condition, &stitching).0,
            Some(false)
        );
    }

    #[test]
    fn each_verdict_names_the_values_that_decide() {
        let kept = verdicts(vec![Some(0), Some(2)]);
        assert_eq!(kept[0], (Some(true), "x to A, y to C".to_owned()));
        assert_eq!(kept[1], (Some(true), "A has type a".to_owned()));
        let broken = verdicts(vec![Some(1), Some(1)]);
        assert_eq!(
            broken[0],
            (
                Some(false),
                "two are stitched to one container node: x to B, y to B".to_owned()
            )
        );
    }

    #[test]
    fn a_condition_on_unstitched_request_nodes_is_neither_met_nor_broken() {
        let open = verdicts(vec![None, None]);
        assert_eq!(open[0], (None, "none of them is stitched".to_owned()));
        assert_eq!(open[1], (None, "it is not stitched".to_owned()));
    }
}

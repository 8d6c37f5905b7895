//! The worth of jobs: a number, or a distribution.

use huddle_problem::model::Expression;
use huddle_problem::workload::{JOB_LIFETIME, JOB_WORTH, Workload, Worth};

use crate::schema::prelude::*;

/// The most that a job is worth.
pub const MAX_WORTH: f64 = 1e9;

const AMOUNT: Form = Form::Number(0.0, MAX_WORTH);

choice! {
    /// The worth of each job, sampled when the jobs are generated.
    Worth("workload.worth") or AMOUNT => |at| at.number().map(Worth::Constant);
    /// uniform between two numbers
    "uniform" = Pair(&AMOUNT).such_as(&["[5, 15]"]) => |at| {
        read_bounds(at).map(|(least, most)| Worth::Uniform(least, most))
    },
    /// a uniformly distributed integer; both bounds are inclusive
    "uniform_int" = Pair(&Integer(0, MAX_WORTH as i128)).such_as(&["[1, 9]"]) => |at| {
        at.both(i64::read)?;
        read_bounds(at).map(|(least, most)| Worth::UniformInt(least as i64, most as i64))
    },
    /// normally distributed with this mean and standard deviation; samples below 0 count as 0
    "normal" = Pair(&AMOUNT).such_as(&["[100, 15]"]) => |at| {
        at.both(|it| it.number()).map(|(mean, deviation)| Worth::Normal { mean, deviation })
    },
    /// exponentially distributed with this mean
    "exponential" = AMOUNT.such_as(&["10"]) => |at| Some(Worth::Exponential { mean: at.number()? }),
}

fn read_bounds(at: &Cursor) -> Option<(f64, f64)> {
    match at.both(|bound| bound.number())? {
        (least, most) if least > most => at.fail("the lower bound exceeds the upper bound", None),
        bounds => Some(bounds),
    }
}

/// Whether a scenario has a rule of payment.
pub fn is_market(scenario: &Node) -> bool {
    let payment = scenario.get("bidding").and_then(|it| it.get("payment"));
    payment.and_then(Node::text).is_some_and(|it| it != "none")
}

/// Refuses a market in which paths have their default cost. That is a sum of demands, and would be
/// weighed against money, so that prices would depend on the unit of bandwidth.
pub fn check_path_costs(scenario: &Cursor, workload: &Workload) -> Option<()> {
    if !is_market(scenario.node) || scenario.has("link_cost") {
        return Some(());
    }
    let kind = workload.kinds.iter().find(|kind| kind.has_path_costs())?;
    scenario.get("bidding")?.get("payment")?.fail(
        format!(
            "the jobs of {} have edges with a `demand`, so a market needs a `link_cost` in credits",
            quoted(&kind.name)
        ),
        "such as `link_cost: 0.01 * demand.bw`, or `link_cost: 0` if links are free",
    )
}

/// Refuses formulas that read `job.worth` or `job.lifetime` if some jobs have none: no node would bid
/// on these.
pub fn check_formulas(scenario: &Cursor, workload: &Workload, bid: Option<&Expression>) {
    let worthless = workload.kinds.iter().find(|kind| kind.worth.is_none());
    let lacks = [
        (JOB_WORTH, "worth", worthless),
        (JOB_LIFETIME, "lifetime", workload.endless_kind()),
    ];
    let bidding = scenario.get("bidding");
    let formulas = [
        scenario.get("credits").zip(workload.rule.formula()),
        bidding.as_ref().and_then(|it| it.get("bid")).zip(bid),
    ];
    for (at, formula) in formulas.into_iter().flatten() {
        for (name, key, kind) in lacks {
            if let Some(kind) = kind.filter(|_| formula.reads(name)) {
                let kind = quoted(&kind.name);
                at.refuse(
                    format!("the formula reads `{name}`, but the jobs of {kind} have no `{key}`"),
                    &*format!("give their kind a `{key}`, or all jobs one with `workload.{key}`"),
                );
            }
        }
    }
}

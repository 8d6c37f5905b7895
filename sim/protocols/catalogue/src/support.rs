//! What follows from the spec of a protocol, or holds for all: the plans that cannot be run or
//! checked.

use huddle_check::{LinkOrder, Settings};
use huddle_problem::model::Request;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::faults::{ChurnKind, Fault};
use huddle_problem::plan::{Bidding, Payment, Plan, Transport};
use huddle_problem::workload::{Rule, Workload};
use huddle_runtime::Unsupported;
use itertools::Itertools;

/// The time for the payments of one job grows faster than the square of its tasks.
const MAX_TASKS_UNDER_VCG: usize = 256;

/// The request of a plan, and those that its events bring.
pub fn requests(plan: &Plan) -> impl Iterator<Item = &Request> {
    let later = plan.faults.requests().map(|change| &change.request);
    [&plan.instance.request].into_iter().chain(later)
}

/// Whether the strategy of a plan can honour its request, also as events change it.
pub fn request_can_run<'a>(
    plan: &Plan,
    own: &StrategySpec,
    specs: impl Iterator<Item = &'a StrategySpec> + Clone,
) -> Result<(), Unsupported> {
    if !own.finds_paths && requests(plan).any(Request::has_paths) {
        let able = specs.filter(|spec| spec.finds_paths);
        return Err(Unsupported::StrategyWithoutPaths {
            strategy: own.name.clone(),
            able: able.map(|spec| format!("`{}`", spec.name)).join(", "),
        });
    }
    changes_are_heeded(plan)
}

/// It is the reliable transport that lets nodes bid again on a changed problem. Without it, they
/// would keep their old bids, and be judged by the new problem.
fn changes_are_heeded(plan: &Plan) -> Result<(), Unsupported> {
    if plan.transport() != Transport::Raw {
        return Ok(());
    }
    let mut faults = plan.faults.events.iter().map(|event| &event.fault);
    let mut churn = plan.faults.churn.iter().map(|churn| &churn.kind);
    let changed = if plan.faults.requests().next().is_some() {
        "the request"
    } else if faults.any(|it| matches!(it, Fault::Attributes { .. }))
        || churn.any(|it| matches!(it, ChurnKind::Attribute { .. }))
    {
        "attributes"
    } else {
        return Ok(());
    };
    let reason = format!(
        "`events` change {changed}, but under `raw` nothing makes nodes bid again, so the change \
         would be ignored; use `reliable`, or remove these events"
    );
    Err(Unsupported::at("network.transport", reason))
}

/// Whether the strategy of a plan provides what its payments need.
pub fn payment_can_run(plan: &Plan, records_prices: bool) -> Result<(), Unsupported> {
    if plan.bidding.payment == Payment::Price && !records_prices {
        let reason = format!(
            "`{}` sets no prices; use the strategy `ascending` or `prices`, or the payment \
             `first_price` or `vcg`",
            plan.bidding.strategy
        );
        return Err(Unsupported::at("bidding.payment", reason));
    }
    Ok(())
}

/// Whether the jobs of a plan can be bid on and paid for as it says, by a protocol that knows these
/// rules of payment.
pub fn market_can_run(
    plan: &Plan,
    workload: &Workload,
    rules: &[Payment],
) -> Result<(), Unsupported> {
    let Bidding {
        strategy,
        payment,
        bid,
        ..
    } = &plan.bidding;
    let key = match (payment, bid) {
        (Payment::None, None) => return Ok(()),
        (Payment::None, Some(_)) => "bidding.bid",
        _ => "bidding.payment",
    };
    if workload.rule.formula().is_none() {
        let rule = workload.rule.name().unwrap_or("learned");
        let reason = format!(
            "the scores of `{rule}` are no money; let `credits` be a formula for what a task is \
             truly worth to a node, such as `-cost * demand.cpu`"
        );
        return Err(Unsupported::at(key, reason));
    }
    if *payment != Payment::None && !rules.contains(payment) {
        let able = rules
            .iter()
            .map(|it| format!("`{}`", it.name()))
            .join(" or ");
        let reason = match payment {
            _ if rules.is_empty() => {
                format!("`{strategy}` makes no deals for its jobs; use `contract_net` or `central`")
            }
            Payment::Price => format!("`{strategy}` sets no prices; use {able}"),
            _ => format!("`{strategy}` does not say which bids it has received; use {able}"),
        };
        return Err(Unsupported::at(key, reason));
    }
    let too_large = workload
        .kinds
        .iter()
        .find(|it| it.demands.len() > MAX_TASKS_UNDER_VCG);
    if let Some(kind) = too_large.filter(|_| *payment == Payment::Vcg) {
        let reason = format!(
            "`vcg` searches again for each node of a job, so a job may have at most \
             {MAX_TASKS_UNDER_VCG} tasks, but `{}` has {}; use `first_price`",
            kind.name,
            kind.demands.len()
        );
        return Err(Unsupported::at(key, reason));
    }
    Ok(())
}

/// Refuses jobs with a patience under a protocol that would start them too late.
pub fn patience_is_heeded(
    plan: &Plan,
    workload: &Workload,
    heeds: bool,
) -> Result<(), Unsupported> {
    if heeds || !workload.has_patience() {
        return Ok(());
    }
    Err(Unsupported::by_strategy(format!(
        "`{}` might start a job after its `patience` has ended; use `contract_net` or `central`, or \
         let the protocol check `JobSpec::is_abandoned` and say so in `Describe::heeds_patience`",
        plan.bidding.strategy
    )))
}

/// What no protocol for jobs can do, or only one that finds paths.
pub fn jobs_can_run(workload: &Workload, spec: &StrategySpec) -> Result<(), Unsupported> {
    if matches!(workload.rule, Rule::Grc) {
        return Err(Unsupported::at(
            "credits",
            "`grc` ranks all nodes at once, which no node can do; use `central` without `at`",
        ));
    }
    if !spec.finds_paths && workload.needs_links() {
        return Err(Unsupported::by_strategy(format!(
            "the strategy `{}` finds no paths, but the edges of some jobs have a demand, a limit \
             or a cost; use `contract_net` or `central`",
            spec.name
        )));
    }
    Ok(())
}

/// For protocols whose messages carry their route: a list of positions among neighbours, of two
/// bytes each.
pub fn routes_fit(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    let container = &plan.instance.container;
    let is_hub = |node: &_| container.neighbours(*node).len() > usize::from(u16::MAX);
    if let Some(hub) = container.nodes().find(is_hub)
        && !workload.kinds.is_empty()
    {
        return Err(Unsupported::by_strategy(format!(
            "{} has more than 65,535 neighbours, too many for messages about jobs; use `central` \
             without `at`",
            container.name(hub)
        )));
    }
    Ok(())
}

/// Checks and replays have no time, so they would ignore the faults of a plan, and their result
/// would say nothing about it.
pub fn reject_timed_faults(plan: &Plan) -> Result<(), Unsupported> {
    if plan.has_faults() {
        return Err(Unsupported::TimedFaults(plan.name.clone()));
    }
    Ok(())
}

/// Whether the model checker can explore jobs with these settings.
pub fn jobs_can_be_checked(settings: &Settings) -> Result<(), Unsupported> {
    if settings.order == LinkOrder::Fifo {
        Err(Unsupported::CheckOfJobsWithFifo)
    } else if settings.faults.false_alarms > 0 {
        Err(Unsupported::CheckOfJobsWithFalseAlarms)
    } else {
        Ok(())
    }
}

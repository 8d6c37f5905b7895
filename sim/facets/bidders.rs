//! Bidders of one's own in a run: where they can take part, and what they learn at its end.

use huddle_missions::log::MissionLog;
use huddle_problem::diagnostic::quoted;
use huddle_problem::model::bidder::{Bidders, Won};
use huddle_problem::model::route::RouteObjective;
use huddle_problem::model::{ContainerId, Credits, Request, interruption};
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::WorkKinds;
use huddle_problem::plan::{Payment, Plan};
use huddle_problem::random::combine;
use huddle_problem::run::Run;
use huddle_record::Summary;
use huddle_runtime::{AgentFailure, Control, RuntimeError, Unsupported};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use crate::Registry;
use crate::market::Settled;

/// Refuses bids, payments and scores that would have no effect.
pub(crate) fn can_run(plan: &Plan, registry: &Registry) -> Result<(), Unsupported> {
    let strategy = registry.description(plan)?;
    let without_bids = |field| {
        let name = quoted(&plan.bidding.strategy);
        let reason = format!("under {name}, nodes do not compete, so bids have no effect");
        Err(Unsupported::at(field, reason))
    };
    let Some(bid) = &plan.bidding.bid else {
        if plan.bidding.payment != Payment::None && !strategy.reads_bids() {
            return without_bids("bidding.payment");
        }
        return Ok(());
    };
    if !strategy.reads_bids() {
        return without_bids("bidding.bid");
    }
    let spec = bid.bidders().map(|bidders| bidders.spec());
    let refuse = |reason: String| Err(Unsupported::at("bidding.bid", reason));
    let objective = plan.instance.route_objective();
    if spec.is_none_or(|spec| spec.bids)
        && plan.instance.routes.is_some()
        && objective != RouteObjective::Reward
    {
        return refuse(format!(
            "under the objective `{}`, every task counts alike, so a bid has no effect; bids \
             count under `routes: {{objective: reward, discount: 0.999}}`",
            objective.name()
        ));
    }
    // One description may serve a strategy both in missions and on planned routes.
    let takes_scores = strategy.takes_scores() && plan.work.kind() == WorkKinds::World;
    if let Some(spec) = spec.filter(|spec| spec.scores && !takes_scores) {
        let able = registry.mission.table.able_to(|it| it.takes_scores());
        return refuse(format!(
            "`{}` has a `score`, which only counts in a mission under one of {}",
            spec.name,
            able.into_iter().map(quoted).join(", ")
        ));
    }
    Ok(())
}

/// The first failure of a bidder of a resolved plan, as an error.
///
/// # Errors
/// If there is one.
pub fn check(plan: &Plan) -> Result<(), RuntimeError> {
    let Some((bidders, failure)) = plan
        .bidding
        .bidders()
        .and_then(|it| Some((it, it.failure()?)))
    else {
        return Ok(());
    };
    Err(RuntimeError::AgentFailed(Box::new(AgentFailure {
        scenario: plan.name.clone(),
        strategy: bidders.spec().name.clone(),
        node: plan.instance.container.name(failure.node).to_owned(),
        at: failure.at,
        reason: failure.reason,
        schedule: None,
    })))
}

/// The plan with the bids that its bidders make under its own seed, for what looks at bids without a run.
///
/// # Errors
/// If its faults are impossible, or a bidder fails.
pub fn seated(plan: &Plan) -> Result<Plan, RuntimeError> {
    if plan.bidding.bidders().is_none() {
        return Ok(plan.clone());
    }
    let seated = Run::new(plan, plan.run.seed)?.plan;
    check(&seated)?;
    Ok(seated)
}

/// Its key of the summary. `explain` asks new bidders, and must notice if they answer differently:
/// they may draw unseeded random numbers, or read a file that has changed.
#[derive(PartialEq, Serialize, Deserialize)]
pub(crate) struct Checksum {
    bids_checksum: String,
}

impl Checksum {
    /// That of all bids on a request; `None` for other work, or if nodes have no bidders.
    pub(crate) fn of(run: &Run) -> Option<Self> {
        if run.plan.bidding.bidders().is_none() || !run.plan.work.is_one_request() {
            return None;
        }
        let mut sum = 0;
        for problem in run.problems_as_bid() {
            for node in problem.container.nodes() {
                for request in problem.request.requested() {
                    let bid = problem.value(node, request);
                    sum = combine(sum, bid.map_or(i64::MIN, Credits::micros).cast_unsigned());
                }
            }
        }
        let bids_checksum = format!("{sum:016x}");
        Some(Self { bids_checksum })
    }
}

/// The plan with the bids of a recorded run of it.
///
/// # Errors
/// Why new bidders do not make these bids.
pub(crate) fn as_recorded(plan: &Plan, summary: &Summary) -> Result<Plan, String> {
    if plan.bidding.bidders().is_none() {
        return Ok(plan.clone());
    }
    let run = Run::new(plan, summary.seed).map_err(|error| error.to_string())?;
    check(&run.plan).map_err(|error| error.to_string())?;
    let recorded = summary.sections.get::<Checksum>();
    if recorded.is_some() && recorded != Checksum::of(&run) {
        let reason =
            "its bidders now make other bids; let them take random numbers from `self.random`";
        return Err(reason.to_owned());
    }
    Ok(run.plan)
}

/// Tells bidders how their open bids have ended.
pub(crate) fn conclude(bidders: &Bidders, outcome: &mut Outcome, control: &Control) {
    bidders.advance(outcome.ended_at);
    let mut won = Vec::new();
    let mut problem = &outcome.run.plan.instance;
    if let Some(log) = outcome.sections.get::<MissionLog>() {
        locate_at_end(bidders, log, &problem.request);
        let free = Won {
            payment: 0.0,
            discounted: None,
        };
        won.extend(log.done().map(|visit| (visit.robot, visit.task, free)));
    } else if let Some(request) = &outcome.request {
        let settled = interruption::with_flag(Some(control.cancel_flag()), || Settled::of(outcome));
        let payments = settled.by_request(outcome);
        problem = &request.problem;
        for (node, held) in &request.holdings.by_node {
            let worths = problem.routes.as_ref().map(|_| problem.worths(*node, held));
            won.extend(held.iter().filter_map(|request| {
                let discounted = worths.as_ref().and_then(|worths| worths[request]);
                let terms = Won {
                    payment: *payments.get(&(*node, *request))?,
                    discounted: discounted.map(Credits::to_f64),
                };
                Some((*node, *request, terms))
            }));
        }
        outcome.sections.insert(settled);
    }
    let won = won.into_iter();
    let won = won.map(|(node, request, won)| (problem.container.host(node), request, won));
    bidders.conclude(&problem.tender, won);
}

/// Tells the bidders of robots where these have ended, and what is left of their routes.
fn locate_at_end(bidders: &Bidders, log: &MissionLog, request: &Request) {
    let mut routes = vec![&[][..]; log.trajectories.len()];
    for change in &log.routes {
        routes[change.robot.index()] = change.tasks();
    }
    for (robot, (trajectory, route)) in log.trajectories.iter().zip(routes).enumerate() {
        if let Some(end) = trajectory.last() {
            bidders.locate(ContainerId::at(robot), end.place, request, route);
        }
    }
    for (robot, next) in log.turning_points.iter().enumerate() {
        bidders.move_origin(ContainerId::at(robot), next.place, next.at - log.ended_at);
    }
}

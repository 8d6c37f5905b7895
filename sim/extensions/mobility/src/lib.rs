//! Entities that move, and submit their jobs at the cluster heads that they are attached to.
//!
//! ```text
//! election ──▶ history ──────▶ hearing ───────▶ handover ───▶ entries ──▶ (jobs are placed)
//! (a run       the head of     what entities    attachments   where and when
//!  of its own) each node       know of it       of entities   their jobs arrive
//! ```
//!
//! The [`election`] is a protocol among the nodes. Entities are none: they
//! only listen, and a handover follows from the geometry of the radio. Neither depends on jobs. So
//! all attachments are known before the first job is placed, and to the cluster, entities are a
//! list of arrivals like any other. [`mobility`] has what scenarios and results say
//! about them.
#![forbid(unsafe_code)]

mod clusters;
pub mod election;
mod entries;
mod fast_forward;
mod handover;
mod hearing;
mod history;
pub mod mobility;

use std::sync::Arc;

use crate::mobility::{ClusterHeads, ElectionPolicy, Mobility, MobilityOutcome};
use huddle_agent::AnyStrategy;
use huddle_catalogue::{JobSource, PlaceJobs, Scheduling};
use huddle_check::{self as explore, CheckResult, Settings};
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::plan::faults::{ChurnKind, Fault};
use huddle_problem::plan::{Nanos, Plan, RuntimeKind};
use huddle_problem::run::Run;
use huddle_runtime::{Control, RuntimeError, Unsupported};

/// Runs plans that have [entities](mobility::mobility_of), and checks their elections. It adds a
/// [`MobilityOutcome`] to the sections of the outcome.
pub struct EntityJobs;

impl JobSource for EntityJobs {
    fn can_run(&self, plan: &Plan, scheduling: Scheduling) -> Result<(), Unsupported> {
        if !has_jobs(plan) && plan.run.runtime == RuntimeKind::Live {
            return Err(Unsupported::Custom {
                field: "run.runtime",
                reason: "entities and their elections only run in virtual time, and there are no \
                         jobs to run live; use --runtime virtual"
                    .to_owned(),
            });
        }
        let has_groups = plan
            .workload()
            .is_some_and(|workload| workload.groups().iter().any(Option::is_some));
        if has_groups && scheduling == Scheduling::AtEntry {
            return Err(Unsupported::Custom {
                field: "bidding.strategy",
                reason: format!(
                    "under `{}`, jobs that depend on where others run must enter at one node, but \
                     those of entities enter at their cluster heads; use `central`",
                    plan.bidding.strategy
                ),
            });
        }
        events_are_heeded(plan)
    }

    fn run(
        &self,
        run: &Arc<Run>,
        place: &mut PlaceJobs<'_>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let plan = &run.plan;
        let seed = run.seed;
        let mobility = mobility_of(plan);
        let moved = clusters::run(run, mobility, &control.unfollowed())?;

        // What remains is a run with a list of jobs.
        let mut listed = Run::clone(run);
        let workload = listed.plan.workload_mut();
        let (arrivals, jobs_kept) = entries::enter(
            workload,
            &plan.instance.container,
            (mobility, &moved),
            seed,
            plan.run.until.time,
        );
        let submitted = workload.jobs(&plan.instance.container, seed);
        workload.fixed_period = Some(workload.measurement_period(&submitted));
        workload.generated = Some(arrivals.into());
        let (mut outcome, _) = place(&Arc::new(listed), Vec::new())?;
        outcome.run = Arc::clone(run);

        extend_to_trajectories(&mut outcome, plan);
        if let Some(jobs) = &mut outcome.jobs {
            jobs.extend_to(outcome.ended_at);
        }
        outcome
            .sections
            .insert(MobilityOutcome { jobs_kept, ..moved });
        Ok(outcome)
    }

    fn can_check(&self, plan: &Plan) -> Result<(), Unsupported> {
        election_policy(plan).map(drop)
    }

    fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, Unsupported> {
        let election = clusters::election(plan, election_policy(plan)?, None);
        let plan = clusters::election_plan(plan, Nanos::MAX);
        let mut result = explore::check_all(AnyStrategy::new(election), &plan, settings, control);
        if !settings.faults.is_empty() {
            result.warnings.push(
                "After a crash or a false alarm, all nodes elect anew here, and lost messages are \
                 retransmitted. In runs, nodes repeat their state at each beat, and only those \
                 near a fault elect anew; that is not explored."
                    .to_owned(),
            );
        }
        Ok(result)
    }
}

fn mobility_of(plan: &Plan) -> &Mobility {
    mobility::mobility_of(plan).expect("only a plan with entities has this source")
}

fn has_jobs(plan: &Plan) -> bool {
    plan.workload()
        .is_some_and(|workload| !workload.kinds.is_empty())
}

fn election_policy(plan: &Plan) -> Result<&ElectionPolicy, Unsupported> {
    match &mobility_of(plan).heads {
        ClusterHeads::Elected(policy) => Ok(policy),
        ClusterHeads::Given(_) => Err(Unsupported::Custom {
            field: "clusters.leaders",
            reason: "there is no election to explore: `clusters.leaders` says who leads".to_owned(),
        }),
    }
}

/// A run lasts as long as entities move, also if its jobs are over earlier.
fn extend_to_trajectories(outcome: &mut Outcome, plan: &Plan) {
    let mobility = mobility_of(plan);
    // Nobody knows what would have become of the jobs after that.
    let is_stopped = outcome.partial
        || outcome.verdict == Verdict::Exhausted
            && outcome.has_reached_message_limit(plan.run.until.messages);
    if mobility.is_truncated || outcome.partial {
        outcome.verdict = Verdict::Exhausted;
    }
    let trajectories_end = if mobility.is_truncated {
        plan.run.until.time
    } else {
        mobility.ends()
    };
    if !is_stopped || !has_jobs(plan) {
        outcome.ended_at = outcome.ended_at.max(trajectories_end);
    } else if outcome.ended_at < trajectories_end {
        outcome.warnings.push(
            "The jobs stopped early, so the metrics of entities cover a longer time.".to_owned(),
        );
    }
}

/// Refuses events of which clusters and entities would take no notice.
fn events_are_heeded(plan: &Plan) -> Result<(), Unsupported> {
    let refuse = |reason| Err(Unsupported::at("events", reason));
    let is_set = |attribute: &&str| plan.faults.values_set(attribute).next().is_some();
    if let Some(coordinate) = ["x", "y", "latitude", "longitude"].into_iter().find(is_set) {
        return refuse(format!(
            "events change `{coordinate}`, but entities hear nodes where these start; to move a \
             node, let it `leave`, and another one `join`"
        ));
    }
    match &mobility_of(plan).heads {
        ClusterHeads::Elected(policy) if let Some(name) = policy.attribute.as_deref().filter(is_set) => refuse(format!(
            "events change `{name}`, but elections keep its first values; to accept that, let \
             `clusters.prefer` name a copy, such as `first: {{attribute: {name}}}` under \
             `container.attributes`"
        )),
        ClusterHeads::Given(_) if !has_jobs(plan) && has_link_faults(plan) => refuse(
            "failed links change nothing without jobs, since nodes know `clusters.leaders` without \
             messages; remove that key, so that cluster heads are elected"
                .to_owned(),
        ),
        _ => Ok(()),
    }
}

fn has_link_faults(plan: &Plan) -> bool {
    let mut faults = plan.faults.events.iter().map(|event| &event.fault);
    let mut churn = plan.faults.churn.iter().map(|churn| &churn.kind);
    faults.any(|it| matches!(it, Fault::LinkDown(..) | Fault::Partition(_)))
        || churn.any(|it| {
            matches!(
                it,
                ChurnKind::Link | ChurnKind::OneLink(..) | ChurnKind::Partition { .. }
            )
        })
}

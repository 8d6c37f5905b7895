//! `central`: one scheduler. With `at` it is a protocol that runs on some nodes, and without it the
//! oracle.

use huddle_agent::control_plane::{self, ControlPlane};
use huddle_problem::faults::FaultBudget;
use huddle_problem::model::{Composition, Condition, Enforce};
use huddle_problem::plan::{Payment, Plan, RuntimeKind, Transport};
use huddle_problem::run::{Characteristics, Run};
use huddle_problem::workload::{Kind, Rule, WhenFull, Workload};
use huddle_runtime::Unsupported;
use huddle_runtime::jobs::JobSetup;
use huddle_runtime::timing::shortest_lease;

use crate::support::routes_fit;
use crate::{Describe, Entry, ForJobs, Scheduling, unused};

/// Within so many leases, the jobs of a node that is lost are started elsewhere.
const LEASES_TO_REPLACE: u64 = 6;
/// So many leases after the last change every job runs again, or waits.
const QUIET_LEASES: u64 = LEASES_TO_REPLACE + 2;

pub(crate) fn entry() -> Entry<ForJobs> {
    Entry::new(
        huddle_central::spec(),
        ForJobs::new(supports, control_plane),
    )
    .described(Scheduler)
}

fn is_oracle(plan: &Plan) -> bool {
    !ControlPlane::is_selected(&plan.bidding.parameters)
}

fn supports(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    if is_oracle(plan) {
        oracle_can_run(plan, workload)
    } else {
        control_plane_can_run(plan, workload)
    }
}

/// `central` with `at`: a scheduler on a node.
fn control_plane(setup: &JobSetup<'_>) -> ControlPlane {
    let settings = control_plane::Settings {
        names: setup.container.names().clone(),
        scoring: setup.scoring(),
        kinds: setup.kinds.to_vec(),
        when_full: setup.when_full,
        running: setup.running.to_vec(),
        is_reliable: setup.transport == Transport::Reliable,
    };
    ControlPlane::new(settings, setup.parameters)
}

/// What `central` says about itself.
struct Scheduler;

impl Describe for Scheduler {
    fn payments(&self) -> &'static [Payment] {
        &[Payment::FirstPrice, Payment::Vcg]
    }

    fn heeds_patience(&self) -> bool {
        true
    }

    fn scheduling(&self, plan: &Plan) -> Scheduling {
        if is_oracle(plan) {
            Scheduling::Oracle
        } else {
            Scheduling::OnServer
        }
    }

    fn supports_check(&self, plan: &Plan, _: FaultBudget) -> Result<(), Unsupported> {
        if is_oracle(plan) {
            return Err(Unsupported::by_strategy(
                "`central` sends no messages, so there is nothing to check; use `contract_net`, or \
                 `at: NODE`",
            ));
        }
        Ok(())
    }

    fn characteristics(&self, run: &Run) -> Characteristics {
        let plan = &run.plan;
        if is_oracle(plan) {
            return Characteristics {
                unused: unused_keys(plan),
                ..huddle_central::characteristics()
            };
        }
        let parameters = &plan.bidding.parameters;
        let lease = ControlPlane::patience(parameters) / LEASES_TO_REPLACE;
        let lease = lease.max(shortest_lease(plan));
        Characteristics {
            quiet_period: Some(lease.saturating_mul(QUIET_LEASES)),
            lease: Some(lease),
            servers: ControlPlane::servers(parameters, plan.instance.container.names()),
            unused: unused_keys(plan),
            ..Characteristics::default()
        }
    }
}

fn unused_keys(plan: &Plan) -> Option<String> {
    let workload = plan.workload()?;
    let network = &plan.network;
    let has_network = network.injected
        || network.has_processing()
        || network.impairment.worst_loss() > 0.0
        || network.impairment.bandwidth.is_some();
    // A protocol beside the jobs and the latencies of paths need a network, even if jobs do not.
    let mut edges = workload.kinds.iter().flat_map(|kind| &kind.request.edges);
    let needs_network = plan.side_protocol().is_some() || edges.any(|edge| edge.reads_latency());

    let mut keys = Vec::new();
    if workload.guarded_over.is_some() {
        keys.push("workload.guards");
    }
    if is_oracle(plan) && has_network && !needs_network {
        keys.push("network");
    }
    let case = if keys == ["network"] {
        " without `at`"
    } else {
        ""
    };
    unused(plan, case, keys)
}

fn oracle_can_run(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    if let Some(parameter) = ControlPlane::given_time(&plan.bidding.parameters) {
        Err(Unsupported::by_strategy(format!(
            "`{parameter}` needs `at`: without it, `central` knows everything at once"
        )))
    } else if plan.run.runtime == RuntimeKind::Live {
        Err(Unsupported::at(
            "run.runtime",
            "`central` sends no messages, so there is nothing to run live; use --runtime virtual, \
             or `at: NODE`",
        ))
    } else if matches!(workload.rule, Rule::Grc) {
        grc_can_run(workload)
    } else if workload.when_full == WhenFull::Backfill && workload.needs_links() {
        Err(Unsupported::at(
            "workload.when_full",
            "backfilling does not plan ahead for links; use `when_full: wait`",
        ))
    } else {
        Ok(())
    }
}

fn grc_can_run(workload: &Workload) -> Result<(), Unsupported> {
    if workload.when_full != WhenFull::Refuse {
        return Err(Unsupported::at(
            "workload.when_full",
            "`grc` tries each job once, when it arrives; use `when_full: refuse`",
        ));
    }
    let is_honoured = |condition: &Condition| match condition {
        Condition::Attribute(it) => it.enforce == Enforce::Hard,
        Condition::Composition(it) => it.composition == Composition::Diff,
    };
    let asks_more =
        |kind: &&Kind| !kind.relations.is_empty() || !kind.conditions.iter().all(is_honoured);
    match workload.kinds.iter().find(asks_more) {
        Some(kind) => Err(Unsupported::at(
            "credits",
            format!(
                "`grc` gives each task a node of its own by rank alone, so it cannot honour the \
                 conditions of `{}`; only hard conditions on attributes and `diff` between tasks \
                 are possible",
                kind.name
            ),
        )),
        None => Ok(()),
    }
}

fn control_plane_can_run(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    routes_fit(plan, workload)?;
    if !ControlPlane::hears_in_time(&plan.bidding.parameters) {
        Err(Unsupported::by_strategy(
            "`not_ready_after` must be longer than `heartbeat`, or every node is given up between \
             two heartbeats",
        ))
    } else if workload.kinds.iter().any(|kind| kind.demands.len() > 1) {
        Err(Unsupported::by_strategy(
            "a scheduler on a node places jobs of one task, as Kubernetes places pods; or leave \
             out `at`",
        ))
    } else if workload.when_full == WhenFull::Backfill {
        Err(Unsupported::at(
            "workload.when_full",
            "a scheduler on a node does not plan ahead; use `when_full: wait`; or leave out `at`",
        ))
    } else {
        Ok(())
    }
}

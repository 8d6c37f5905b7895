//! Frameworks: job queues that acquire hosts from the cluster, whoever places jobs there.
//!
//! ```text
//!                      Order                   submit, withdraw
//! Controller ─ Scheduler ───▶ FrameworkClient ─────────────────▶ cluster
//!                  │     ◀───                 ◀─────────────────
//!                  │     granted, lost, refused
//!                  ╰─ Note ─▶ FrameworkTracker ──▶ FrameworkOutcome
//! ```
//!
//! To the cluster, a framework is a [client](huddle_runtime::client), and a host is a job that runs
//! until it is withdrawn. If the entry goes down, its hosts fall back to the cluster, and a new
//! scheduler starts with the node. [`framework`] has what scenarios and results say
//! about frameworks.
#![forbid(unsafe_code)]

mod client;
pub mod framework;
mod hosts;
mod scheduler;
mod setup;
mod tracker;

use std::any::Any;
use std::sync::Arc;

use huddle_catalogue::{JobSource, PlaceJobs, Scheduling};
use huddle_check::{CheckResult, Settings};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_runtime::client::Client;
use huddle_runtime::{Control, RuntimeError, Unsupported};

use client::FrameworkClient;
use setup::Frameworks;

/// Runs plans that have [frameworks](framework::frameworks_of). It adds a section to the
/// outcome: a `Vec` with one [`FrameworkOutcome`](framework::FrameworkOutcome) for each.
pub struct FrameworkHosts;

impl JobSource for FrameworkHosts {
    fn can_run(&self, _: &Plan, scheduling: Scheduling) -> Result<(), Unsupported> {
        if scheduling == Scheduling::OnServer {
            return Err(Unsupported::Custom {
                field: "bidding.strategy",
                reason: "frameworks take hosts from a scheduler that sees everything, or from \
                         `contract_net`; or leave out `at`"
                    .to_owned(),
            });
        }
        Ok(())
    }

    fn run(
        &self,
        run: &Arc<Run>,
        place: &mut PlaceJobs<'_>,
        _: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let timeline = run.faults();
        let is_oracle = run.protocol.is_oracle;
        let reach = (!is_oracle).then(|| run.protocol.reach.map_or(u8::MAX, |reach| reach.hops));
        let frameworks = Frameworks::new(&run.plan, run.seed, reach, timeline);
        let mut clients: Vec<Box<dyn Client>> = Vec::new();
        for number in 0..frameworks.all.len() {
            let client = FrameworkClient::new(&frameworks, number, timeline);
            clients.push(Box::new(client));
        }

        let (mut outcome, clients) = place(run, clients)?;

        let mut found = Vec::new();
        for client in clients {
            let client: Box<dyn Any> = client;
            let client = client
                .downcast::<FrameworkClient>()
                .expect("a run returns the clients that it was given");
            found.push(client.finish(outcome.jobs().ended_at));
        }
        outcome.sections.insert(found);
        Ok(outcome)
    }

    fn can_check(&self, _: &Plan) -> Result<(), Unsupported> {
        Err(not_explorable())
    }

    fn check(&self, _: &Plan, _: &Settings, _: &Control) -> Result<CheckResult, Unsupported> {
        Err(not_explorable())
    }
}

fn not_explorable() -> Unsupported {
    Unsupported::Custom {
        field: "frameworks",
        reason: "frameworks wait for their jobs, which takes too many steps to explore".to_owned(),
    }
}

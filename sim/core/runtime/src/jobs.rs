//! Runs of jobs under a [`JobProtocol`]. They take the same path as those of a request: the same
//! engine or actors, on the same network, with the same faults.
//!
//! ```text
//! JobSetup ──▶ protocol ─╮
//! JobTable ──────────────┼─▶ simulated time, or actors ── entries ──▶ JobLog ──▶ outcome
//! clients ───────────────╯
//! ```
//!
//! | | knows |
//! |---|---|
//! | [`JobSetup`] | what the settings of a protocol may be derived from |
//! | `JobTable` | what only the driver knows: all listed jobs, and their true run times |
//! | `Arrivals` | when the jobs of a plain workload arrive at one node: the simplest [`Client`] |
//! | `JobLog` | what nodes and clients have reported |

mod arrivals;
mod end_rule;
mod links;
mod log;
mod setup;
mod table;
mod trace;

use std::sync::Arc;

use huddle_problem::event::Observer;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Distribution, RuntimeKind, Start, Transport};
use huddle_problem::run::Run;
use huddle_protocol::{AnyJobProtocol, AnyProtocol, JobProtocol, Resilient};

use self::arrivals::Arrivals;
pub(crate) use self::log::{Dated, Entry, JobLog};
pub use self::setup::JobSetup;
#[doc(hidden)]
pub use self::table::JobTable;
use crate::client::Client;
use crate::environment::Environment;
use crate::error::RuntimeError;
use crate::nodes::{Driven, NumberedClient};
use crate::observers::Observers;
use crate::timing::timing;
use crate::{Control, live, virtual_time};

/// The outcome of a run, and its clients in the order in which they were given.
pub type Served = (Outcome, Vec<Box<dyn Client>>);

/// Places the jobs of these clients. Without any, the jobs are those of the plan's workload. `make`
/// builds the protocol.
///
/// # Errors
/// If an agent or the observer fails.
///
/// # Panics
/// When the plan has no workload.
pub fn run(
    make: &dyn Fn(&JobSetup<'_>) -> AnyJobProtocol,
    run: &Arc<Run>,
    clients: Vec<Box<dyn Client>>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Served, RuntimeError> {
    let (mut protocol, prepared) = prepare(make, run, clients, control)?;
    if run.plan.transport() == Transport::Reliable && !protocol.has_own_transport() {
        protocol = AnyJobProtocol::new(Resilient::for_jobs(protocol, timing(&run.plan)));
    }
    let protocol = AnyProtocol::from(protocol);
    match run.plan.run.runtime {
        RuntimeKind::Virtual => prepared.simulate(&protocol, observer, control),
        RuntimeKind::Live => prepared.run_live(protocol, observer, control),
    }
}

/// A run of jobs that is about to begin.
struct Prepared {
    environment: Environment,
    observers: Observers,
    clients: Vec<NumberedClient>,
    /// Whether the clients only submit the jobs of the workload.
    is_listed: bool,
}

fn prepare(
    make: &dyn Fn(&JobSetup<'_>) -> AnyJobProtocol,
    run: &Arc<Run>,
    clients: Vec<Box<dyn Client>>,
    control: &Control,
) -> Result<(AnyJobProtocol, Prepared), RuntimeError> {
    if control.peers().is_some() {
        return Err(crate::Unsupported::JobsInSeveralProcesses.into());
    }
    let Run { plan, seed, .. } = &**run;
    let mut environment = Environment::new(run);
    // A job can arrive anywhere, so no node waits to be woken by a message.
    environment.plan.bidding.start = Start::All(Distribution::Constant(0));
    environment.end_rule = &end_rule::NoChange;
    environment.reports_timers =
        run.protocol.quiet_period.is_none() || run.protocol.has_long_pauses;

    let workload = plan.workload().expect("the plan has a workload");
    let is_listed = clients.is_empty();
    let listed = if is_listed {
        workload.jobs(&plan.instance.container, *seed)
    } else {
        Vec::new()
    };
    let is_present = |node| !environment.is_absent(node);
    let table = JobTable::new(plan, *seed, listed, is_present, control.traced());
    let protocol = make(&JobSetup::new(plan, *seed, &table, None));
    let clients = if is_listed {
        Arrivals::of(&table)
    } else {
        clients
    };
    let observers = Observers {
        jobs: Some(JobLog::new(run, &table, protocol.hands_over_safely())),
        ..Observers::default()
    };
    environment.jobs = Some(table);
    let prepared = Prepared {
        environment,
        observers,
        clients: clients.into_iter().enumerate().collect(),
        is_listed,
    };
    Ok((protocol, prepared))
}

impl Prepared {
    fn simulate(
        self,
        protocol: &AnyProtocol,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Served, RuntimeError> {
        let (outcome, clients) = virtual_time::drive(
            Driven::without_views(protocol),
            self.environment,
            self.observers,
            self.clients,
            observer,
            control,
        )?;
        Ok((outcome, given_back(clients, self.is_listed)))
    }

    fn run_live(
        self,
        protocol: AnyProtocol,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Served, RuntimeError> {
        let (outcome, clients) = live::drive(
            protocol,
            |protocol| Driven::without_views(protocol),
            self.environment,
            self.observers,
            self.clients,
            observer,
            control,
        )?;
        Ok((outcome, given_back(clients, self.is_listed)))
    }
}

/// The clients that the caller has given, in their order.
fn given_back(mut clients: Vec<NumberedClient>, is_listed: bool) -> Vec<Box<dyn Client>> {
    if is_listed {
        return Vec::new();
    }
    clients.order_by_key(|(position, _)| *position);
    clients.into_iter().map(|(_, client)| client).collect()
}

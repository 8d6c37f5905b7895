//! Runs of a request under a [`Strategy`](huddle_protocol::Strategy): with the transport and the
//! driver that their plan names.

use std::sync::Arc;

use huddle_problem::event::Observer;
use huddle_problem::model::Instance;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Auction, Bidding, RuntimeKind, Transport};
use huddle_problem::run::Run;
use huddle_protocol::{AnyStrategy, Resilient};

use crate::problems::Problems;
use crate::timing::timing;
use crate::{Control, RuntimeError, live, virtual_time};

/// Stitches the request of a run. `make` builds the strategy for a problem as it is bid on; events
/// can bring more than one.
///
/// # Errors
/// If an agent or the observer fails, or the connection to another process is lost.
pub fn run(
    make: &dyn Fn(&Arc<Instance>, &Bidding) -> AnyStrategy,
    run: &Arc<Run>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    let plan = &run.plan;
    if plan.transport() == Transport::Raw {
        let strategy = make(&run.as_bid, &plan.bidding);
        return match plan.run.runtime {
            RuntimeKind::Virtual => virtual_time::run_resolved(&strategy, run, observer, control),
            RuntimeKind::Live => live::run_resolved(strategy, run, observer, control),
        };
    }
    // Where a Dutch clock starts is a setting, which events do not change.
    let mut bidding = plan.bidding.clone();
    if let Auction::Dutch { start, .. } = &mut bidding.auction {
        *start = start.or(run.protocol.dutch_start);
    }
    let problems = run.problems_as_bid();
    let strategies = problems.iter().map(|it| make(it, &bidding)).collect();
    let resilient = Resilient::new(Problems(strategies), timing(plan));
    match plan.run.runtime {
        RuntimeKind::Virtual => {
            virtual_time::simulate(&resilient, run, None, observer, control, &mut |_| {})
        }
        RuntimeKind::Live => {
            live::run_resolved(AnyStrategy::new(resilient), run, observer, control)
        }
    }
}

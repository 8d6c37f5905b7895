//! The strategies that only plan routes.

use std::sync::Arc;

use huddle_agent::strategy::{Exchange, Ssi};
use huddle_problem::plan::{Plan, Transport};
use huddle_problem::run::{Characteristics, Run};
use huddle_runtime::{Unsupported, timing};

use crate::{Describe, Entry, ForRequests, size, unused};

pub(crate) fn exchange_entry() -> Entry<ForRequests> {
    let maker = ForRequests::new(|instance, bidding| {
        let names = instance.container.names().clone();
        Exchange::new(Arc::new(instance.tender.clone()), bidding, names)
    });
    Entry::new(Exchange::spec(), maker).described(OnlyRoutes {
        has_tables_of_edges: false,
    })
}

pub(crate) fn ssi_entry() -> Entry<ForRequests> {
    let maker = ForRequests::new(|instance, bidding| {
        let names = instance.container.names().clone();
        Ssi::new(Arc::new(instance.tender.clone()), bidding, names)
    });
    Entry::new(Ssi::spec(), maker).described(OnlyRoutes {
        has_tables_of_edges: true,
    })
}

struct OnlyRoutes {
    has_tables_of_edges: bool,
}

impl Describe for OnlyRoutes {
    fn supports(&self, plan: &Plan) -> Result<(), Unsupported> {
        if self.has_tables_of_edges {
            size::tables_of_edges_fit(plan)?;
        }
        if plan.instance.routes.is_some() {
            return Ok(());
        }
        Err(Unsupported::by_strategy(format!(
            "`{}` plans the routes of robots, but the scenario has no `routes`; use `coalition`",
            plan.bidding.strategy
        )))
    }

    fn always_ends(&self, plan: &Plan) -> bool {
        // Nobody tells a robot under the raw transport that it retransmits in vain.
        plan.transport() == Transport::Reliable || plan.faults.is_empty()
    }

    fn complete(&self, plan: &mut Plan) {
        if plan.transport() == Transport::Raw {
            plan.bidding.retransmit_after = Some(timing::timing(plan).initial_timeout);
        }
    }

    fn characteristics(&self, run: &Run) -> Characteristics {
        Characteristics {
            unused: unused(&run.plan, "", ["bidding.auction"]),
            ..Characteristics::default()
        }
    }
}

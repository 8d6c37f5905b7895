//! The list of the strategies that come with Huddle.

use huddle_agent::contract_net::ContractNet;
use huddle_agent::strategy::{Ascending, Cbba, Classic, ClassicSync, Coalition, Prices, QRouting};

use crate::{Registry, ascending, central, contract_net, prices, requests, routes};

impl Default for Registry {
    /// The strategies that come with Huddle, and no extensions.
    fn default() -> Self {
        let mut registry = Self::empty();
        registry.register_fast(Coalition::spec(), requests::coalition);
        registry.describe(&Coalition::spec().name, requests::Coalitions);
        registry.register(Cbba::spec(), requests::cbba);
        registry.describe(&Cbba::spec().name, requests::Bundles);
        routes::register(&mut registry);
        registry.register(Classic::spec(), requests::classic);
        registry.register(ClassicSync::spec(), requests::classic_sync);
        registry.describe(&ClassicSync::spec().name, requests::Walk);
        registry.register(Prices::spec(), prices::prices);
        registry.describe(Prices::NAME, prices::Market);
        registry.register(Ascending::spec(), ascending::ascending);
        registry.describe(Ascending::NAME, ascending::EnglishAuction);
        registry.register(QRouting::spec(), requests::q_routing);
        registry.describe(QRouting::NAME, requests::Routing);

        registry.register_fast(ContractNet::spec(), requests::ask_all);
        registry.register_jobs_fast(ContractNet::spec(), contract_net::for_jobs);
        registry.describe(&ContractNet::spec().name, contract_net::Auctions);

        // Without `at`, this name stands for the oracle, which is no protocol.
        registry.register_jobs(
            huddle_central::spec(),
            |_, _| Ok(()),
            central::control_plane,
        );
        registry.describe(&huddle_central::spec().name, central::Scheduler);
        registry
    }
}

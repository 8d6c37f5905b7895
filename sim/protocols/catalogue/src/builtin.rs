//! The protocols that come with Huddle for a request and for jobs.

use huddle_problem::parameter::WorkKinds;

use crate::{
    ForJobs, ForRequests, Table, ascending, central, contract_net, prices, requests, routes,
};

/// Those for a request.
pub fn for_requests() -> Table<ForRequests> {
    let entries = [
        requests::coalition_entry(),
        requests::ask_all_entry(),
        requests::cbba_entry(),
        requests::classic_entry(),
        requests::classic_sync_entry(),
        requests::q_routing_entry(),
        prices::entry(),
        ascending::entry(),
        routes::exchange_entry(),
        routes::ssi_entry(),
    ];
    Table::new(WorkKinds::Request, entries)
}

/// Those for jobs.
pub fn for_jobs() -> Table<ForJobs> {
    Table::new(WorkKinds::Jobs, [central::entry(), contract_net::entry()])
}

//! `contract_net`: auctions among the nodes around the entry of each job. Its time-outs follow from
//! the container and the network, as an operator would choose them.

use huddle_agent::contract_net::{self, ContractNet, MAX_HOPS, Reliability};
use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::{ContainerId, Local};
use huddle_problem::plan::{MILLISECOND, Nanos, Parameters, Payment, Plan, SECOND, Transport};
use huddle_problem::run::{Characteristics, Reach, Run};
use huddle_problem::wording::milliseconds;
use huddle_problem::workload::{WhenFull, Workload};
use huddle_runtime::Unsupported;
use huddle_runtime::jobs::JobSetup;
use huddle_runtime::timing::{
    ROUND_TRIPS_PER_LEASE, has_queues, long_round_trip, longest_latency, rounds, sending,
    shortest_lease, slow_hop,
};

use crate::support::routes_fit;
use crate::{Describe, Entry, ForJobs, Scheduling};

/// The chance that a living neighbour counts as gone in an auction. Its bids are then missing.
const MISSED_BID_CHANCE: f64 = 1e-4;

/// So many leases after the last change every job runs again, or waits.
const LEASES_AFTER: u64 = 8;

/// The holder of a job may be gone together with all of its neighbours. It takes longer until somebody
/// asks for the job.
const LEASES_AFTER_LOSS: u64 = 42;

/// A run waits no longer for bids that are nearly always lost.
const MOST_LEASES_FOR_BIDS: u64 = 180;

/// In a check, a neighbour answers within so much of a lease.
const CHECKED_ROUND_TRIPS: u64 = 32;

pub(crate) fn entry() -> Entry<ForJobs> {
    Entry::new(ContractNet::spec(), ForJobs::new(supports, for_jobs)).described(Auctions)
}

fn supports(plan: &Plan, workload: &Workload) -> Result<(), Unsupported> {
    routes_fit(plan, workload)?;
    if workload.when_full == WhenFull::Backfill {
        return Err(Unsupported::at(
            "workload.when_full",
            "`contract_net` cannot plan ahead: there is no common queue; use `when_full: wait`",
        ));
    }
    Ok(())
}

/// The protocol for the jobs of one run.
pub fn for_jobs(setup: &JobSetup<'_>) -> ContractNet {
    let plan = setup.plan;
    let container = setup.container;
    let kinds = setup.kinds.to_vec();
    let mut settings = contract_net::Settings {
        when_full: setup.when_full,
        seed: setup.seed,
        zone_attribute: setup.workload.guarded_over(container).to_owned(),
        widest_reach: widest_reach(plan),
        size: contract_net::ContainerSize {
            nodes: container.len(),
            links: container.link_offers().len(),
        },
        names: container.names().clone(),
        ..contract_net::Settings::new(setup.scoring(), kinds, setup.parameters)
    };
    match setup.transport {
        // No route is longer than this. Under the reliable transport, nodes must also allow for the
        // route around a broken link.
        Transport::Raw => settings.reach = settings.reach.min(settings.widest_reach),
        Transport::Reliable => {
            let reliability = if let Some(budget) = setup.explored {
                Reliability {
                    round_trip: settings.lease / CHECKED_ROUND_TRIPS,
                    byte_time: 0,
                    attempts: u32::from(budget.losses) + 2,
                    has_duplicates: false,
                }
            } else {
                settings.lease = lease(plan);
                settings.pause = retry_pause(plan);
                reliability(plan)
            };
            let local = |node| setup.network.local(container, node);
            let nodes: Vec<Local> = container.nodes().map(local).collect();
            settings.make_reliable(reliability, &nodes);
        }
    }
    if setup.explored.is_none() {
        settings.memory = auction_memory(plan, &settings);
    }
    ContractNet::new(settings)
}

/// For how long announcements of an auction may be on their way.
fn auction_memory(plan: &Plan, settings: &contract_net::Settings) -> Nanos {
    let reach = settings.reach.max(settings.widest_reach);
    let across_reach = |hop: Nanos| hop.saturating_mul(reach.into());
    // A neighbour repeats its question if the answer gets lost.
    let repeats = settings.reliability.filter(Reliability::has_losses);
    let repeats = repeats.map_or(0, |it| {
        it.round_trip.saturating_mul(2 * u64::from(it.attempts))
    });
    let likely = settings
        .memory
        .max(across_reach(slow_hop(plan).max(repeats)));
    longest_latency(plan).map_or(likely, |longest| likely.min(across_reach(longest)))
}

/// What the nodes of `contract_net` must know of the network to retransmit.
fn reliability(plan: &Plan) -> Reliability {
    let impairment = &plan.network.impairment;
    let loss = impairment.worst_loss();
    Reliability {
        round_trip: long_round_trip(plan),
        byte_time: sending(plan, 1),
        attempts: 1 + rounds(1.0 - (1.0 - loss) * (1.0 - loss), MISSED_BID_CHANCE) as u32,
        has_duplicates: impairment.duplication > 0.0,
    }
}

/// For how long a node may be silent under the reliable transport.
fn lease(plan: &Plan) -> Nanos {
    ContractNet::lease(&plan.bidding.parameters).max(shortest_lease(plan))
}

/// How many hops `contract_net` announces a job in the end, if it finds no free capacity nearby: so
/// many that all connected nodes hear of it, as far as time-outs allow.
fn widest_reach(plan: &Plan) -> u8 {
    /// Messages count hops in a byte.
    const LIMIT: u64 = 250;
    let container = &plan.instance.container;
    let components = container.components();
    let reached = components
        .iter()
        .flat_map(|nodes| container.by_hops(nodes[0], |_| true));
    // No two nodes are further apart than twice the way from one node to the furthest.
    let across = reached.map(|(_, hops)| 2 * u64::from(hops)).max();
    let mut hops = across.unwrap_or(0);
    if plan.transport() == Transport::Reliable {
        // Routes around broken links are longer. An award must be answered within half a lease.
        let in_time = lease(plan) / 2 / long_round_trip(plan).max(1);
        hops = hops.max(MAX_HOPS.into()).min(in_time.saturating_sub(2));
    }
    let longest_path = container.len().saturating_sub(1) as u64;
    hops.min(longest_path).clamp(1, LIMIT) as u8
}

/// The first pause before `contract_net` announces a waiting job again, under the reliable
/// transport: a quarter of a lease.
///
/// A lease that slow links have stretched is no reason to let jobs wait longer than by default,
/// unless more auctions would lengthen queues. The lease that was asked for must not matter then,
/// since the recorded scenario holds the stretched one.
fn retry_pause(plan: &Plan) -> Nanos {
    let lease = lease(plan);
    if lease == shortest_lease(plan) && !has_queues(plan) {
        lease.min(ContractNet::lease(&Parameters::new())) / 4
    } else {
        lease / 4
    }
}

/// A warning if slow links make the leases of `contract_net` longer than the strategy says.
fn extended_lease_warning(plan: &Plan) -> Option<String> {
    let parameters = &plan.bidding.parameters;
    if plan.transport() == Transport::Raw {
        return None;
    }
    let lease = lease(plan);
    let round_trip = long_round_trip(plan);
    let asked = ContractNet::lease(parameters);
    if asked >= lease {
        return None;
    }
    let [lease, asked, round_trip] =
        [lease, asked, round_trip].map(|time| milliseconds(time as f64 / MILLISECOND as f64));
    Some(format!(
        "A lease lasts {lease} instead of {asked}: at least {ROUND_TRIPS_PER_LEASE} round trips \
         over the slowest link, which can take {round_trip} each."
    ))
}

/// What `contract_net` says about itself.
struct Auctions;

impl Describe for Auctions {
    fn payments(&self) -> &'static [Payment] {
        &[Payment::FirstPrice, Payment::Vcg]
    }

    fn heeds_patience(&self) -> bool {
        true
    }

    fn scheduling(&self, _: &Plan) -> Scheduling {
        Scheduling::AtEntry
    }

    fn characteristics(&self, run: &Run) -> Characteristics {
        let plan = &run.plan;
        let workload = plan.workload().expect("the plan has jobs");
        let lease = lease(plan);
        let hops = ContractNet::reach(&plan.bidding.parameters);
        let mut derived = Vec::new();
        if plan.transport() == Transport::Reliable {
            let key = "bidding.strategy.contract_net.lease";
            derived.push((key.to_owned(), (lease / SECOND).to_string()));
        }
        Characteristics {
            quiet_period: Some(lease.saturating_mul(quiet_leases(run)))
                .max(time_to_release(plan, workload)),
            quiet_period_while_jobs_wait: may_leave_jobs_to_coordinators(run, workload)
                .then(|| lease.saturating_mul(LEASES_AFTER_LOSS))
                .max(time_to_meet_deadline(plan)),
            deadline: ContractNet::deadline(&plan.bidding.parameters),
            has_long_pauses: do_prices_vary_by_job(run),
            lease: Some(lease),
            reach: Some(Reach {
                hops,
                widest: widest_reach(plan),
                is_greatest: hops == MAX_HOPS,
            }),
            promises_recovery: true,
            quorums: quorums(plan, workload),
            derived,
            warnings: extended_lease_warning(plan).into_iter().collect(),
            ..Characteristics::default()
        }
    }
}

/// How long a waiting job may go without a change if its auctions can miss their deadline by chance.
fn time_to_meet_deadline(plan: &Plan) -> Option<Nanos> {
    let parameters = &plan.bidding.parameters;
    let deadline = ContractNet::deadline(parameters).filter(|_| plan.has_faults())?;
    let for_retries = lease(plan).saturating_mul(LEASES_AFTER_LOSS);
    if plan.transport() == Transport::Reliable {
        return Some(for_retries);
    }
    // In each attempt, the auction and all repetitions of the award may last a whole deadline.
    let attempts = u64::from(ContractNet::attempts(parameters));
    let for_awards = deadline.saturating_mul(attempts * (attempts + 1));
    let for_bids = time_to_hear_farthest_bid(plan, deadline);
    Some(for_retries.max(for_bids).saturating_add(for_awards))
}

/// Under the raw transport, how long the nodes of a job may keep its capacity because releases get lost.
fn time_to_release(plan: &Plan, workload: &Workload) -> Option<Nanos> {
    let deadline = ContractNet::deadline(&plan.bidding.parameters)?;
    let has_workers = workload.kinds.iter().any(|kind| kind.demands.len() > 1);
    let is_lossy = plan.transport() == Transport::Raw && plan.network.impairment.worst_loss() > 0.0;
    (has_workers && is_lossy).then(|| time_to_hear_farthest_bid(plan, deadline))
}

/// How long a job must be announced again and again under the raw transport until a bid has almost
/// surely come along the longest route. Each message on the way there and back may be lost.
fn time_to_hear_farthest_bid(plan: &Plan, deadline: Nanos) -> Nanos {
    let delivery = 1.0 - plan.network.impairment.worst_loss();
    let messages = 0..2 * u16::from(widest_reach(plan));
    let chance: f64 = messages.map(|_| delivery).product();
    // A chance that rounds to nothing would look like certainty.
    let auctions = rounds(1.0 - chance.max(f64::EPSILON), MISSED_BID_CHANCE);
    let time = auctions.saturating_mul(deadline.saturating_add(retry_pause(plan)));
    time.min(lease(plan).saturating_mul(MOST_LEASES_FOR_BIDS))
}

/// Whether it is a market in which the price of one job says nothing about that of another.
fn do_prices_vary_by_job(run: &Run) -> bool {
    let plan = &run.plan;
    let is_market = plan.bidding.payment != Payment::None;
    plan.workload().filter(|_| is_market).is_some_and(|it| {
        let container = &plan.instance.container;
        let workload = it.with_counts();
        let kinds = workload.resolved_kinds(container);
        let scoring = workload.scoring(&kinds, container, plan, run.seed);
        scoring.varies_by_job()
    })
}

fn quiet_leases(run: &Run) -> u64 {
    let loses_nodes = run.faults().is_some_and(|timeline| {
        let mut nodes = run.plan.instance.container.nodes();
        nodes.any(|node| timeline.is_down(node, FaultTimeline::END))
    });
    if loses_nodes {
        LEASES_AFTER_LOSS
    } else {
        LEASES_AFTER
    }
}

/// Whether a job may be known to nobody but the coordinator of its group, since its holder has returned
/// without memory. The coordinator learns of that only when it asks for the job.
fn may_leave_jobs_to_coordinators(run: &Run, workload: &Workload) -> bool {
    let mut steps = run.faults().into_iter().flat_map(FaultTimeline::steps);
    steps.any(|it| it.step == Step::Up { memory: false })
        && workload.groups().iter().any(Option::is_some)
}

/// See [`Characteristics::quorums`].
fn quorums(plan: &Plan, workload: &Workload) -> Vec<Vec<ContainerId>> {
    if !plan.has_faults() || !workload.kinds.iter().any(|kind| kind.at_most_once) {
        return Vec::new();
    }
    let container = &plan.instance.container;
    let local = |node| plan.network.local(container, node);
    let nodes: Vec<Local> = container.nodes().map(local).collect();
    let quorums = contract_net::quorums(&nodes, workload.guarded_over(container));
    let members = |quorum: contract_net::NodeQuorum| quorum.iter().map(|(it, _)| *it).collect();
    quorums.into_values().map(members).collect()
}

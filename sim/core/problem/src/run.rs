//! A run, as it is resolved before it begins. The engine, the invariants and the results read this
//! value, which stays with the outcome.
//!
//! It follows from the plan and the seed, and is not stored. So whatever has no outcome at hand,
//! such as `huddle explain`, resolves the run again.

use std::fmt;
use std::sync::{Arc, OnceLock};

use crate::faults::{FaultError, FaultTimeline};
use crate::model::bidder::Bidders;
use crate::model::route::Place;
use crate::model::{Bid, ContainerId, Instance};
use crate::parameter::WorkKinds;
use crate::plan::{Nanos, Plan};
use crate::sections::Sections;

/// A plan, and all that follows from it and a seed.
#[derive(Clone, Default)]
pub struct Run {
    /// The problem and all settings.
    pub plan: Plan,
    /// The seed from which everything random is sampled.
    pub seed: u64,
    /// The problem of the plan as it is bid on: with `bidding.bid`, its credits are the bids.
    pub as_bid: Arc<Instance>,
    /// What its kind of work has derived besides.
    pub sections: Sections,
    /// Whether invariants are checked that need every event. That slows the run down.
    pub checks_events: bool,
    /// What the protocol says about itself under this plan.
    pub protocol: Characteristics,
    /// Most runs without faults never ask for theirs.
    timeline: OnceLock<Arc<FaultTimeline>>,
}

impl Run {
    /// Samples the faults of a plan, and gives its nodes new bidders, if they have any. The protocol has the default characteristics.
    ///
    /// # Errors
    /// If too many faults are generated, if listed faults leave no node to judge a request, or if
    /// the problem changes or a node restarts too often.
    pub fn new(plan: &Plan, seed: u64) -> Result<Self, FaultError> {
        let mut timeline = OnceLock::<Arc<FaultTimeline>>::new();
        if !plan.is_fault_free() {
            timeline = Arc::new(FaultTimeline::new(plan, seed)?).into();
        }
        let mut plan = plan.clone();
        if let Some(bidders) = plan.bidding.bidders() {
            let events = timeline.get().filter(|_| !plan.faults.is_empty());
            let problems = events.map_or(std::slice::from_ref(&plan.instance), |it| it.problems());
            let seated = seat(bidders, &plan, problems, seed);
            plan.bidding.bid = Some(Bid::Bidders(Arc::new(seated)));
        }
        Ok(Self {
            as_bid: plan.instance.as_bid(plan.bidding.bid.as_ref()),
            plan,
            seed,
            sections: Sections::default(),
            checks_events: false,
            protocol: Characteristics::default(),
            timeline,
        })
    }

    /// What fails when. Without faults, all nodes and links work throughout.
    pub fn timeline(&self) -> &Arc<FaultTimeline> {
        self.timeline.get_or_init(|| {
            let timeline = FaultTimeline::new(&self.plan, self.seed);
            Arc::new(timeline.expect("only faults can be impossible"))
        })
    }

    /// The problem at the start and after each change, as it is bid on.
    pub fn problems_as_bid(&self) -> Vec<Arc<Instance>> {
        let Some(events) = self.events() else {
            return vec![Arc::clone(&self.as_bid)];
        };
        let bid = self.plan.bidding.bid.as_ref();
        events.problems().iter().map(|it| it.as_bid(bid)).collect()
    }

    /// The timeline, if the plan [has faults](Plan::has_faults).
    pub fn faults(&self) -> Option<&FaultTimeline> {
        self.plan.has_faults().then(|| &**self.timeline())
    }

    /// The timeline, if the plan has events.
    pub fn events(&self) -> Option<&FaultTimeline> {
        (!self.plan.faults.is_empty()).then(|| &**self.timeline())
    }
}

/// New bidders for the nodes of a plan, which have bid on the request of each of its problems.
fn seat(bidders: &Bidders, plan: &Plan, problems: &[Arc<Instance>], seed: u64) -> Bidders {
    let container = &plan.instance.container;
    let nodes = container.nodes();
    let nodes = nodes.map(|node| (container.name(node), container.shared_attributes(node)));
    let resources = plan
        .workload()
        .map_or(&plan.instance.resources, |it| &it.resources);
    let mut seated = bidders.seated(nodes, resources, seed);
    if plan.instance.routes.is_some() {
        let hosts = container.nodes().map(|node| container.host(node));
        seated.place_robots(&plan.instance.tender, hosts);
    }
    if plan.work.kind() == WorkKinds::World {
        for node in container.nodes() {
            if let Some(start) = Place::of(container.attributes_of(node)) {
                seated.locate(node, start, &plan.instance.request, &[]);
            }
        }
    }
    for problem in problems {
        let container = &problem.container;
        for node in container.nodes() {
            let attributes = container.shared_attributes(node);
            seated.ask_for_bids(&problem.tender, container.host(node), &attributes);
        }
    }
    seated
}

impl fmt::Debug for Run {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} with seed {}", self.plan.name, self.seed)
    }
}

/// What a protocol says about itself under one plan. The end of a run, the invariants, the warnings
/// and the reasons why jobs have no place read this, and never the name of the protocol.
#[derive(Clone, Debug, Default)]
pub struct Characteristics {
    /// For how long nothing may change while it still has something to do. If it does not say, the
    /// run waits for the failure detector or some leases, and for the timers that its nodes set.
    pub quiet_period: Option<Nanos>,
    /// The same while any job has no place, if that is longer.
    pub quiet_period_while_jobs_wait: Option<Nanos>,
    /// Whether a job that could start may pause for longer than that. While any job has no place,
    /// the run then also waits for the timers that its nodes set.
    pub has_long_pauses: bool,
    /// For how long a node may be silent in a run of jobs before others act on it; by default ten
    /// seconds. Slow links can make that longer.
    pub lease: Option<Nanos>,
    /// Whether one scheduler sees all nodes at once, and no messages are sent.
    pub is_oracle: bool,
    /// The nodes on which a scheduler runs that places all jobs, if there is one.
    pub servers: Vec<ContainerId>,
    /// How far jobs are announced, if nodes auction them.
    pub reach: Option<Reach>,
    /// For how long an auction of a job stays open at most, if it has a deadline.
    pub deadline: Option<Nanos>,
    /// Whether it promises that jobs outlast faults as `docs/explanation/guarantees.md` says of
    /// auctions: no job is stranded, or lost while a neighbour of its node stays up.
    pub promises_recovery: bool,
    /// By node, the nodes of which a majority must allow it to run a job that may run at most once.
    /// Empty unless the plan has such jobs, and faults.
    pub quorums: Vec<Vec<ContainerId>>,
    /// Whether it guarantees that all nodes of a component agree once they are silent.
    pub one_outcome: bool,
    /// Whether its nodes note prices or other values, so that a run must be observed for them.
    pub records_prices: bool,
    /// Whether its nodes note [numbers](crate::event::EventKind::Recorded) whose means are metrics.
    pub records_numbers: bool,
    /// What these prices are.
    pub pricing: Pricing,
    /// If its nodes find a route instead of competing: the name of the request node that is the last
    /// step. No other step must be stitched.
    pub goal: Option<String>,
    /// Whether it has no Dutch clock, although the plan asks for one.
    pub lacks_dutch_clock: bool,
    /// The credits at which its Dutch clock starts, if the plan leaves that open.
    pub dutch_start: Option<f64>,
    /// Other fields of the scenario that it derives, with their values as for `--set`.
    pub derived: Vec<(String, String)>,
    /// A sentence that names the settings of the plan which it does not read.
    pub unused: Option<String>,
    /// What else the user should know, one sentence each.
    pub warnings: Vec<String>,
}

/// How the prices that a protocol records relate to its bids.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Pricing {
    /// They are what their holders would pay, and nothing else is known of them.
    #[default]
    Plain,
    /// They may open with a subsidy, which never shows in a payment. Nodes announce a bid before
    /// each price at which they hold a request node, and pay no more than that.
    Subsidised,
    /// Each node has a bid on all that it can take, which only rises. A price is that of the holder.
    StandingBids,
}

/// How many hops from its entry a job is announced.
#[derive(Clone, Copy, Debug)]
pub struct Reach {
    /// At first.
    pub hops: u8,
    /// In the end, if it waits and finds no free capacity nearby.
    pub widest: u8,
    /// Whether no setting could make `hops` larger.
    pub is_greatest: bool,
}

impl Characteristics {
    /// Whether a scheduler on a node places all jobs.
    pub fn has_servers(&self) -> bool {
        !self.servers.is_empty()
    }
}

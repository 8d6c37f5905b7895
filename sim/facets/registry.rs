//! All that a program knows: the kinds of work with their protocols, and the facets.

use std::io;
use std::sync::Arc;

use huddle_agent::{Inspect, JobProtocol};
use huddle_catalogue::{Describe, Entry, ForJobs, ForRequests, builtin};
use huddle_check::{CheckResult, Settings};
use huddle_problem::event::{Event, Observer};
use huddle_problem::model::bidder::BidderSpec;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::{Bidding, Plan};
use huddle_problem::run::Run;
use huddle_problem::sections::Sections;
use huddle_problem::workload::Workload;
use huddle_record::Summary;
use huddle_runtime::client::Client;
use huddle_runtime::jobs::{JobSetup, Served};
use huddle_runtime::schedule::Replay;
use huddle_runtime::{Control, RuntimeError, Unsupported};
use huddle_scenario::Specs;
use huddle_scenario::strategy_file::Unavailable;

use crate::kinds::{JobsKind, Kind, MissionKind, RequestKind};
use crate::missions::IgnoreObjective;
use crate::{Facet, FacetObserver, Facets, bidders};

/// The protocols that plans can name, by kind of work and name, and the facets. By default, it has
/// everything that comes with Huddle.
pub struct Registry {
    request: RequestKind,
    jobs: JobsKind,
    pub(crate) mission: MissionKind,
    bidders: Vec<BidderSpec>,
    unavailable: Vec<Unavailable>,
    facets: Facets,
}

impl Default for Registry {
    fn default() -> Self {
        Self {
            request: RequestKind {
                table: builtin::for_requests(),
            },
            jobs: JobsKind {
                table: builtin::for_jobs(),
            },
            mission: MissionKind {
                table: huddle_missions::built_in(),
            },
            bidders: Vec::new(),
            unavailable: Vec::new(),
            facets: Facets::default(),
        }
    }
}

impl Registry {
    /// Adds a strategy for requests under the name in its spec, or replaces the one of that name.
    /// `make` builds it for a problem; its parameters have been checked against the spec. With
    /// `bidding.bid`, the credits of that problem are the bids.
    pub fn register<S: Inspect>(
        &mut self,
        spec: StrategySpec,
        make: impl Fn(&Arc<Instance>, &Bidding) -> S + Send + Sync + 'static,
    ) {
        let entry = Entry::new(spec, ForRequests::new(make));
        self.request.table.add(entry);
    }

    /// Adds a protocol for jobs under the name in its spec, or replaces the one of that name.
    /// `supports` refuses the plans that it cannot run, and `make` builds it for one run or check.
    pub fn register_jobs<P: JobProtocol>(
        &mut self,
        spec: StrategySpec,
        supports: impl Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync + 'static,
        make: impl Fn(&JobSetup<'_>) -> P + Send + Sync + 'static,
    ) {
        let entry = Entry::new(spec, ForJobs::new(supports, make));
        self.jobs.table.add(entry);
    }

    /// Adds a bidder that scenarios can name, as in `bidding: {bid: {bidder: NAME}}`, or replaces the one
    /// of that name.
    pub fn register_bidder(&mut self, spec: BidderSpec) {
        self.bidders.retain(|other| other.name != spec.name);
        self.bidders.push(spec);
    }

    /// Notes why a class could not be added. A scenario that names it gets that as a diagnostic.
    pub fn register_unavailable(&mut self, class: Unavailable) {
        self.unavailable.push(class);
    }

    /// Lets the protocols that have this name so far say more about themselves than their specs do:
    /// what they support, how long they can be silent, and what they promise.
    pub fn describe(&mut self, name: &str, description: impl Describe + 'static) {
        let description: Arc<dyn Describe> = Arc::new(description);
        self.request.table.describe(name, &description);
        self.jobs.table.describe(name, &description);
        self.mission.table.describe(name, &description);
    }

    /// Adds a facet after all others. Plans that are read with [`specs`](Self::specs) from then on
    /// can use it.
    pub fn register_facet(&mut self, facet: &'static dyn Facet) {
        self.facets = self.facets.with(facet);
    }

    /// Its facets.
    pub fn facets(&self) -> Facets {
        self.facets
    }

    /// A kind of work, by its name.
    pub fn kind_named(&self, name: WorkKinds) -> &dyn Kind {
        match name {
            WorkKinds::Request => &self.request,
            WorkKinds::Jobs => &self.jobs,
            WorkKinds::World => &self.mission,
        }
    }

    /// The kind of a plan's work.
    pub fn kind(&self, plan: &Plan) -> &dyn Kind {
        self.kind_named(plan.work.kind())
    }

    /// What the strategy of a plan says about itself.
    pub(crate) fn description(&self, plan: &Plan) -> Result<&dyn Describe, Unsupported> {
        Ok(match plan.work.kind() {
            WorkKinds::Request => &*self.request.table.entry(plan)?.description,
            WorkKinds::Jobs => &*self.jobs.table.entry(plan)?.description,
            WorkKinds::World => &*self.mission.table.entry(plan)?.description,
        })
    }

    /// The kind of work that the run of a summary had.
    pub fn kind_of(&self, summary: &Summary) -> &dyn Kind {
        let found = self.kinds().into_iter().find(|kind| kind.is_in(summary));
        found.unwrap_or(&self.request)
    }

    fn kinds(&self) -> [&dyn Kind; 3] {
        [&self.request, &self.jobs, &self.mission]
    }

    /// What scenarios may use: its protocols, and the keys of its facets.
    pub fn specs(&self) -> Specs {
        let mut strategies = self.kinds().map(Kind::specs).concat();
        strategies.order_by(|one, other| one.name.cmp(&other.name));
        let mut sections = Sections::default();
        sections.insert(self.facets);
        let ignoring = self.mission.table.able_to(|it| !it.follows_objective());
        let ignoring = ignoring.into_iter().map(str::to_owned).collect();
        sections.insert(IgnoreObjective(ignoring));
        Specs {
            strategies,
            bidders: self.bidders.clone(),
            unavailable: self.unavailable.clone(),
            format: self.facets.format(),
            sections,
        }
    }

    /// Finds out whether the strategy and the runtime of a plan can do its work.
    ///
    /// # Errors
    /// The first reason why not.
    pub fn can_run(&self, plan: &Plan) -> Result<(), Unsupported> {
        bidders::can_run(plan, self)?;
        self.kind(plan).can_run(plan)
    }

    /// Runs a plan once, with the strategy and the runtime that it names.
    ///
    /// # Errors
    /// Those of [`resolve`](Self::resolve) and [`execute`](Self::execute).
    pub fn run(
        &self,
        plan: &Plan,
        seed: u64,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        self.execute(self.resolve(plan, seed)?, observer, control)
    }

    /// Replays a schedule on a plan, with the strategy that the plan names.
    ///
    /// # Errors
    /// Those of [`resolve_replay`](Self::resolve_replay) and [`execute`](Self::execute).
    pub fn replay(
        &self,
        plan: &Plan,
        schedule: &Replay,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let run = self.resolve_replay(plan, schedule.clone())?;
        self.execute(run, observer, control)
    }

    /// Checks that a plan can be run, samples its faults, and asks its protocol about itself.
    ///
    /// # Errors
    /// If the plan [cannot be run](Self::can_run), or its faults are impossible.
    pub fn resolve(&self, plan: &Plan, seed: u64) -> Result<Run, RuntimeError> {
        self.can_run(plan)?;
        self.kind(plan).resolve(plan, seed)
    }

    /// The same for a run that follows a schedule, which it has among its sections.
    ///
    /// # Errors
    /// Also if the plan [cannot be replayed](Kind::can_replay).
    pub fn resolve_replay(&self, plan: &Plan, schedule: Replay) -> Result<Run, RuntimeError> {
        self.kind(plan).can_replay(plan)?;
        let mut run = self.resolve(plan, plan.run.seed)?;
        // The check that has found the schedule derived no time-outs from the network.
        run.plan.bidding = Bidding {
            bid: run.plan.bidding.bid.take(),
            ..plan.bidding.clone()
        };
        run.sections.insert(schedule);
        Ok(run)
    }

    /// Carries out a run that this registry has resolved. Its facets observe it, too.
    ///
    /// # Errors
    /// If an agent or the observer fails, another process is lost, or a schedule does not fit.
    pub fn execute(
        &self,
        run: Run,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let run = Arc::new(run);
        bidders::check(&run.plan)?;
        let mut outcome = self.execute_observed(&run, observer, control);
        if let Some((bidders, outcome)) = run.plan.bidding.bidders().zip(outcome.as_mut().ok()) {
            bidders::conclude(bidders, outcome, control);
        }
        bidders::check(&run.plan)?;
        outcome
    }

    fn execute_observed(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let kind = self.kind(&run.plan);
        let observers = Facets::used_by(&run.plan).filter_map(|facet| facet.observer(run));
        let mut observers = Observers(observers.collect());
        if observers.0.is_empty() {
            // A run that nobody observes makes no events.
            return kind.execute(run, observer, control);
        }
        let mut outcome = kind.execute(run, Some(&mut (&mut observers, observer)), control)?;
        for observer in observers.0 {
            observer.finish(&mut outcome);
        }
        Ok(outcome)
    }

    /// Places the jobs that these clients submit, and returns the clients in the same order.
    /// Without any, the jobs are those of the plan's workload. The kinds of jobs are always those
    /// of the workload.
    ///
    /// # Errors
    /// As [`execute`](Self::execute).
    ///
    /// # Panics
    /// When the plan has no workload.
    pub fn run_with_clients(
        &self,
        run: Run,
        clients: Vec<Box<dyn Client>>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Served, RuntimeError> {
        self.jobs.place(&Arc::new(run), clients, observer, control)
    }

    /// Finds out whether the model checker can explore a plan with these settings.
    ///
    /// # Errors
    /// The first reason why not.
    pub fn can_check(&self, plan: &Plan, settings: &Settings) -> Result<(), Unsupported> {
        bidders::can_run(plan, self)?;
        self.kind(plan).can_check(plan, settings)
    }

    /// Explores every interleaving of a plan, with the strategy that it names.
    ///
    /// # Errors
    /// If the plan [cannot be checked](Self::can_check).
    pub fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, RuntimeError> {
        self.can_check(plan, settings)?;
        let plan = &bidders::seated(plan)?;
        Ok(self.kind(plan).check(plan, settings, control)?)
    }
}

/// The observers of a run's facets.
struct Observers(Vec<Box<dyn FacetObserver>>);

impl Observer for Observers {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        self.0.iter_mut().try_for_each(|one| one.observe(event))
    }

    fn wants(&self, node: ContainerId) -> bool {
        self.0.iter().any(|one| one.wants(node))
    }
}

//! Strategies by name. Every strategy has its own types for agents and messages; the registry hides
//! them, so that a plan can choose its strategy by name.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_agent::{AnyJobProtocol, AnyStrategy, Hints, Inspect, JobProtocol};
use huddle_check::{CheckResult, Settings};
use huddle_problem::event::Observer;
use huddle_problem::model::Instance;
use huddle_problem::model::interruption;
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Auction, Bidding, Plan, RuntimeKind, Transport};
use huddle_problem::run::Run;
use huddle_problem::workload::Workload;
use huddle_runtime::client::Client;
use huddle_runtime::jobs::{self, JobSetup, Served};
use huddle_runtime::schedule::Replay;
use huddle_runtime::{Control, RuntimeError, Unsupported, requests, virtual_time};
use itertools::Itertools;
use rustc_hash::FxHashMap;

use crate::{Describe, Extension, support};

/// Builds a strategy for a problem.
type Make = Box<dyn Fn(&Arc<Instance>, &Bidding) -> AnyStrategy + Send + Sync>;

/// Refuses the plans that a protocol for jobs cannot run.
type Supports = Box<dyn Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync>;

/// Simulates a run with an engine that is compiled for one type of protocol.
type FastPath = Box<
    dyn Fn(
            &Arc<Run>,
            Vec<Box<dyn Client>>,
            Option<&mut dyn Observer>,
            &Control,
        ) -> Result<Served, RuntimeError>
        + Send
        + Sync,
>;

/// Builds a protocol for a run with a world.
type MakeForWorld = Box<dyn Fn(&Run) -> AnyJobProtocol + Send + Sync>;

/// A strategy for requests.
struct ForRequests {
    make: Make,
    fast_path: Option<FastPath>,
}

/// A protocol for jobs.
struct ForJobs {
    supports: Supports,
    make: Box<dyn Fn(&JobSetup<'_>) -> AnyJobProtocol + Send + Sync>,
    fast_path: Option<FastPath>,
}

/// The strategies and extensions that plans can name.
pub struct Registry {
    specs: BTreeMap<String, StrategySpec>,
    /// One name can stand for a protocol in each of these.
    for_requests: FxHashMap<String, ForRequests>,
    for_jobs: FxHashMap<String, ForJobs>,
    for_worlds: BTreeMap<String, MakeForWorld>,
    descriptions: FxHashMap<String, Box<dyn Describe>>,
    extensions: FxHashMap<String, Box<dyn Extension>>,
}

impl Registry {
    pub(crate) fn empty() -> Self {
        Self {
            specs: BTreeMap::new(),
            for_requests: FxHashMap::default(),
            for_jobs: FxHashMap::default(),
            for_worlds: BTreeMap::new(),
            descriptions: FxHashMap::default(),
            extensions: FxHashMap::default(),
        }
    }

    /// Adds a strategy for requests under the name in its spec, or replaces the one of that name.
    /// `make` builds it for a problem; its parameters have been checked against the spec. With
    /// `bidding.bid`, the credits of that problem are the bids.
    pub fn register<S: Inspect>(
        &mut self,
        spec: StrategySpec,
        make: impl Fn(&Arc<Instance>, &Bidding) -> S + Send + Sync + 'static,
    ) {
        let make: Make = Box::new(move |instance, bidding| {
            AnyStrategy::new(make(&instance.as_bid(bidding.bid.as_ref()), bidding))
        });
        self.for_requests.insert(
            spec.name.clone(),
            ForRequests {
                make,
                fast_path: None,
            },
        );
        self.declare(spec);
    }

    /// Adds a protocol for jobs under the name in its spec, or replaces the one of that name.
    /// `supports` refuses the plans that it cannot run, and `make` builds it for one run or check.
    ///
    /// To place requests as well, [register](Self::register) a strategy with the same spec.
    pub fn register_jobs<P: JobProtocol>(
        &mut self,
        spec: StrategySpec,
        supports: impl Fn(&Plan, &Workload) -> Result<(), Unsupported> + Send + Sync + 'static,
        make: impl Fn(&JobSetup<'_>) -> P + Send + Sync + 'static,
    ) {
        let registered = ForJobs {
            supports: Box::new(supports),
            make: Box::new(move |setup| AnyJobProtocol::new(make(setup))),
            fast_path: None,
        };
        self.for_jobs.insert(spec.name.clone(), registered);
        self.declare(spec);
    }

    /// Adds a protocol whose nodes act on a [world](huddle_runtime::world). If a strategy for other
    /// work has the same name, its spec stays.
    pub fn register_for_world(
        &mut self,
        spec: StrategySpec,
        make: impl Fn(&Run) -> AnyJobProtocol + Send + Sync + 'static,
    ) {
        self.for_worlds.insert(spec.name.clone(), Box::new(make));
        self.specs.entry(spec.name.clone()).or_insert(spec);
    }

    /// The protocol of a run with a world.
    ///
    /// # Errors
    /// If its strategy has none.
    pub fn protocol_for_world(&self, run: &Run) -> Result<AnyJobProtocol, Unsupported> {
        Ok(self.registered_for_world(&run.plan)?(run))
    }

    fn registered_for_world(&self, plan: &Plan) -> Result<&MakeForWorld, Unsupported> {
        let name = &plan.bidding.strategy;
        self.for_worlds.get(name).ok_or_else(|| {
            let able = self
                .for_worlds
                .keys()
                .map(|name| format!("`{name}`"))
                .join(", ");
            Unsupported::by_strategy(format!(
                "`{name}` cannot steer nodes while they bid; these can: {able}"
            ))
        })
    }

    /// What another protocol of this name has said about itself does not hold for the new one.
    fn declare(&mut self, spec: StrategySpec) {
        self.descriptions.remove(&spec.name);
        self.specs.insert(spec.name.clone(), spec);
    }

    /// Lets a protocol that has been registered say more about itself than its spec does: what it
    /// supports, how long it can be silent, and what it promises.
    pub fn describe(&mut self, name: &str, description: impl Describe + 'static) {
        self.descriptions
            .insert(name.to_owned(), Box::new(description));
    }

    /// Like [`register`](Self::register), but also compiles the engine for this strategy alone. Runs
    /// in simulated time under the raw transport are then somewhat faster and can use [`Hints`], but
    /// the program takes much longer to build.
    pub(crate) fn register_fast<S: Hints>(
        &mut self,
        spec: StrategySpec,
        make: fn(&Arc<Instance>, &Bidding) -> S,
    ) {
        let name = spec.name.clone();
        self.register(spec, make);
        let fast_path: FastPath = Box::new(move |run, clients, observer, control| {
            let bidding = &run.plan.bidding;
            let strategy = make(&run.plan.instance.as_bid(bidding.bid.as_ref()), bidding);
            let outcome = virtual_time::run_resolved(&strategy, run, observer, control)?;
            Ok((outcome, clients))
        });
        let registered = self.for_requests.entry(name);
        registered.and_modify(|it| it.fast_path = Some(fast_path));
    }

    /// The same for a protocol for jobs that has its own transport.
    pub(crate) fn register_jobs_fast<P: JobProtocol>(
        &mut self,
        spec: StrategySpec,
        make: fn(&JobSetup<'_>) -> P,
    ) {
        let name = spec.name.clone();
        self.register_jobs(spec, |_, _| Ok(()), make);
        let fast_path: FastPath = Box::new(move |run, clients, observer, control| {
            jobs::simulate(&make, run, clients, observer, control)
        });
        let registered = self.for_jobs.entry(name);
        registered.and_modify(|it| it.fast_path = Some(fast_path));
    }

    /// Adds an extension under a name, or replaces the one of that name.
    pub fn register_extension(&mut self, name: &str, extension: Box<dyn Extension>) {
        self.extensions.insert(name.to_owned(), extension);
    }

    /// The specs of all strategies, sorted by name.
    pub fn specs(&self) -> Vec<StrategySpec> {
        self.specs.values().cloned().collect()
    }

    /// The spec of a strategy.
    pub fn spec(&self, name: &str) -> Option<&StrategySpec> {
        self.specs.get(name)
    }

    /// Runs a plan once, with the strategy and the runtime that it names.
    ///
    /// # Errors
    /// Any [`RuntimeError`] except [`Schedule`](RuntimeError::Schedule).
    pub fn run(
        &self,
        plan: &Plan,
        seed: u64,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        self.execute(&self.resolve(plan, seed)?, observer, control)
    }

    /// Checks that a plan can be run, samples its faults, and asks its protocol about itself.
    ///
    /// # Errors
    /// If the plan [cannot be run](Self::can_run), or its faults are impossible.
    pub fn resolve(&self, plan: &Plan, seed: u64) -> Result<Arc<Run>, RuntimeError> {
        self.can_run(plan)?;
        let mut run = Run::new(plan, seed)?;
        if let Some(description) = self.description(plan) {
            description.complete(&mut run.plan);
            run.protocol = description.characteristics(&run);
            run.protocol.records_prices = description.records_prices();
        }
        if plan.has_default_time_limit() {
            let always_ends = self
                .description(plan)
                .is_some_and(|it| it.always_ends(plan));
            run.plan.run.until.time = crate::time_limit::default(plan, always_ends);
        }
        if plan.work.has_views()
            && matches!(plan.bidding.auction, Auction::Dutch { start: None, .. })
        {
            let strategy = (self.registered(plan)?.make)(&plan.instance, &plan.bidding);
            run.protocol.dutch_start = strategy.dutch_clock().map(|it| it.highest.to_f64());
        }
        Ok(Arc::new(run))
    }

    /// Carries out a run that this registry has [resolved](Self::resolve).
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn execute(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let plan = &run.plan;
        if plan.jobs().is_some() && control.peers().is_some() {
            return Err(Unsupported::JobsInSeveralProcesses.into());
        }
        if let Some(extension) = self.outermost_extension(plan)? {
            // It may have made a run of its own for the jobs.
            let outcome = extension.run(self, run, observer, control)?;
            return Ok(Outcome {
                run: Arc::clone(run),
                ..outcome
            });
        }
        if plan.jobs().is_some() {
            let (outcome, _) = self.run_with_clients(run, Vec::new(), observer, control)?;
            return Ok(outcome);
        }
        if control.peers().is_some() {
            // Checkpoints and other processes rely on whole steps.
            return self.bid_on_request(run, observer, control);
        }
        let bid = || self.bid_on_request(run, observer, control);
        let mut outcome = interruption::with_flag(Some(control.cancel_flag()), bid)?;
        outcome.partial |= control.is_cancelled();
        Ok(outcome)
    }

    fn bid_on_request(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let plan = &run.plan;
        let ForRequests { make, fast_path } = self.registered(plan)?;
        if let Some(fast_path) = fast_path
            && plan.run.runtime == RuntimeKind::Virtual
            && plan.transport() == Transport::Raw
        {
            let (outcome, _) = fast_path(run, Vec::new(), observer, control)?;
            return Ok(outcome);
        }
        requests::run(make, run, observer, control)
    }

    /// Finds out whether the strategy and the runtime of a plan can do its work.
    ///
    /// # Errors
    /// The first reason why not.
    pub fn can_run(&self, plan: &Plan) -> Result<(), Unsupported> {
        for name in &plan.work.extensions {
            self.extension(name)?.can_run(plan)?;
        }
        if plan.work.has_world {
            return self.registered_for_world(plan).map(drop);
        }
        let supports = || {
            self.description(plan)
                .map_or(Ok(()), |it| it.supports(plan))
        };
        let Some(workload) = plan.workload() else {
            support::request_can_run(plan, self.specs.values())?;
            let records_prices = self.description(plan).is_some_and(|it| it.records_prices());
            support::payment_can_run(plan, records_prices)?;
            return supports();
        };
        (self.registered_for_jobs(plan)?.supports)(plan, workload)?;
        supports()?;
        if huddle_central::is_selected(plan) {
            return Ok(());
        }
        support::jobs_can_run(workload, &self.specs[&plan.bidding.strategy])
    }

    /// Places the jobs that these clients submit, and returns the clients in the same order.
    /// Without any, the jobs are those of the plan's workload. The kinds of jobs are always those
    /// of the workload.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    ///
    /// # Panics
    /// When the plan has no workload.
    pub fn run_with_clients(
        &self,
        run: &Arc<Run>,
        clients: Vec<Box<dyn Client>>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Served, RuntimeError> {
        let ForJobs {
            make, fast_path, ..
        } = self.registered_for_jobs(&run.plan)?;
        let (mut outcome, clients) = if run.protocol.is_oracle {
            consult_oracle(run, clients, observer, control)
        } else if let Some(fast_path) = fast_path
            && run.plan.run.runtime == RuntimeKind::Virtual
        {
            fast_path(run, clients, observer, control)
        } else {
            jobs::run(make, run, clients, observer, control)
        }?;
        let is_complete = outcome.verdict == Verdict::Completed;
        if let Some(jobs) = &mut outcome.jobs {
            huddle_refusals::explain(run, jobs, is_complete);
        }
        Ok((outcome, clients))
    }

    /// Replays a schedule on a plan, with the strategy that the plan names.
    ///
    /// # Errors
    /// If the schedule does not fit the plan, the plan has faults or jobs, its strategy is unknown,
    /// or an agent or the observer fails.
    pub fn replay(
        &self,
        plan: &Plan,
        timeline: &Replay,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        support::reject_timed_faults(plan)?;
        if plan.workload().is_some() {
            return Err(Unsupported::ReplayOfJobs.into());
        }
        if plan.work.has_world {
            return Err(Unsupported::ReplayInWorld.into());
        }
        let strategy = (self.registered(plan)?.make)(&plan.instance, &plan.bidding);
        let run = self.resolve(plan, plan.run.seed)?;
        huddle_check::replay(strategy, &run, timeline, observer, control)
    }

    /// Explores every interleaving of a plan, with the strategy that it names.
    ///
    /// # Errors
    /// If the plan [cannot be checked](Self::can_check), or no strategy
    /// of that name is registered.
    pub fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, RuntimeError> {
        self.can_check(plan, settings)?;
        if let Some(extension) = self.outermost_extension(plan)? {
            return Ok(extension.check(plan, settings, control)?);
        }
        if plan.workload().is_some() {
            let make = &self.registered_for_jobs(plan)?.make;
            return Ok(huddle_check::check_jobs(make, plan, settings, control));
        }
        let strategy = (self.registered(plan)?.make)(&plan.instance, &plan.bidding);
        if !settings.faults.is_empty() && !strategy.restarts_after_faults() {
            return Err(Unsupported::CheckOfOwnRecovery.into());
        }
        Ok(huddle_check::check_all(strategy, plan, settings, control))
    }

    /// Finds out whether the model checker can explore a plan with these settings.
    ///
    /// # Errors
    /// The first reason why not.
    pub fn can_check(&self, plan: &Plan, settings: &Settings) -> Result<(), Unsupported> {
        // No change of its faults would make a world fit for a check.
        if !plan.work.has_world {
            support::reject_timed_faults(plan)?;
        }
        if let Some(extension) = self.outermost_extension(plan)? {
            return extension.can_check(plan);
        }
        if let Some(description) = self.description(plan) {
            description.supports_check(plan, settings.faults)?;
        }
        if plan.workload().is_some() {
            support::jobs_can_be_checked(settings)?;
        }
        self.can_run(plan)
    }

    fn description(&self, plan: &Plan) -> Option<&dyn Describe> {
        if plan.work.has_world {
            // What a strategy of that name says about itself concerns other work.
            return None;
        }
        self.descriptions
            .get(&plan.bidding.strategy)
            .map(Box::as_ref)
    }

    fn outermost_extension(&self, plan: &Plan) -> Result<Option<&dyn Extension>, Unsupported> {
        let name = plan.work.extensions.first();
        name.map(|name| self.extension(name)).transpose()
    }

    fn extension(&self, name: &'static str) -> Result<&dyn Extension, Unsupported> {
        let extension = self.extensions.get(name).map(Box::as_ref);
        extension.ok_or(Unsupported::UnknownExtension(name))
    }

    fn registered_for_jobs(&self, plan: &Plan) -> Result<&ForJobs, Unsupported> {
        let name = &plan.bidding.strategy;
        let registered = self.for_jobs.get(name);
        registered.ok_or_else(|| Unsupported::StrategyWithoutJobs(name.clone()))
    }

    fn registered(&self, plan: &Plan) -> Result<&ForRequests, RuntimeError> {
        let name = &plan.bidding.strategy;
        self.for_requests
            .get(name)
            .ok_or_else(|| RuntimeError::UnknownStrategy(name.clone()))
    }
}

/// The oracle has no nodes that could report events, so these are made from its outcome.
fn consult_oracle(
    run: &Arc<Run>,
    clients: Vec<Box<dyn Client>>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Served, RuntimeError> {
    let (outcome, clients) = huddle_central::run_with_clients(run, clients, control);
    if let Some(observer) = observer {
        for event in huddle_central::events(outcome.jobs()) {
            observer.observe(&event).map_err(RuntimeError::Observer)?;
        }
    }
    Ok((outcome, clients))
}

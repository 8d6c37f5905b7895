//! Jobs that come and go: from the workload, or from a [source](JobSource) that a facet brings.

mod explain;
mod recorded;

use std::sync::Arc;

use huddle_catalogue::{ForJobs, JobSource, Scheduling, Table, support};
use huddle_check::{CheckResult, Settings};
use huddle_problem::event::Observer;
use huddle_problem::outcome::{Outcome, Verdict};
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Plan, RecordLevel, RuntimeKind};
use huddle_problem::run::Run;
use huddle_problem::workload::Workload;
use huddle_record::Summary;
use huddle_runtime::client::Client;
use huddle_runtime::jobs::{self, Served};
use huddle_runtime::{Control, RuntimeError, Unsupported};

use super::explain::{ENDS_DIFFERENTLY, ensure};
use super::{Answers, Kind, Question, StoredRun, Unexplained, repeat};
use crate::Facets;
use crate::jobs::results::repeats;
use crate::market::jobs::{Ledger, check_end_of_rent, is_market};

/// Jobs need many more messages than a request, so their events are recorded on fewer nodes.
const MAX_NODES_WITH_EVENTS: usize = 1_000;

pub struct JobsKind {
    pub table: Table<ForJobs>,
}

impl JobsKind {
    /// Places the jobs of these clients, or else those of the workload.
    pub fn place(
        &self,
        run: &Arc<Run>,
        clients: Vec<Box<dyn Client>>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Served, RuntimeError> {
        let maker = &self.table.entry(&run.plan)?.maker;
        let (mut outcome, clients) = if run.protocol.is_oracle {
            consult_oracle(run, clients, observer, control)
        } else {
            jobs::run(&maker.make, run, clients, observer, control)
        }?;
        let is_complete = outcome.verdict == Verdict::Completed;
        if let Some(jobs) = &mut outcome.jobs {
            check_count(jobs.jobs.len())?;
            huddle_refusals::explain(run, jobs, is_complete);
            if is_market(&run.plan) {
                outcome.sections.insert(Ledger::of(run, jobs, is_complete));
            }
        }
        Ok((outcome, clients))
    }
}

/// Refuses a run with too many jobs. If they are random, the reader knows only their mean number.
fn check_count(jobs: usize) -> Result<(), Unsupported> {
    let most = Workload::MAX_JOBS;
    if jobs as u64 <= most {
        return Ok(());
    }
    let reason = format!(
        "with this seed, more jobs arrive than the limit of {most}; end their arrivals earlier \
         with `workload.until.jobs`"
    );
    Err(Unsupported::at("workload.until", reason))
}

impl Kind for JobsKind {
    fn specs(&self) -> Vec<StrategySpec> {
        self.table.specs().cloned().collect()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.has_jobs()
    }

    fn can_run(&self, plan: &Plan) -> Result<(), Unsupported> {
        let entry = self.table.entry(plan)?;
        let scheduling = entry.description.scheduling(plan);
        if let Some(source) = source_of(plan) {
            source.can_run(plan, scheduling)?;
            if is_market(plan) {
                let reason = "only the jobs of a plain `workload` are paid for: those of frameworks \
                              and of entities that move have no owner who pays once";
                return Err(Unsupported::at("bidding.payment", reason));
            }
        }
        let workload = plan.workload().expect("the plan has jobs");
        (entry.maker.supports)(plan, workload)?;
        entry.description.supports(plan)?;
        support::market_can_run(plan, workload, entry.description.payments())?;
        check_end_of_rent(plan, workload)?;
        support::patience_is_heeded(plan, workload, entry.description.heeds_patience())?;
        if scheduling == Scheduling::Oracle {
            return Ok(());
        }
        support::jobs_can_run(workload, &entry.spec)
    }

    fn resolve(&self, plan: &Plan, seed: u64) -> Result<Run, RuntimeError> {
        self.table.entry(plan)?.resolve(plan, seed)
    }

    fn execute(
        &self,
        run: &Arc<Run>,
        mut observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        if control.peers().is_some() {
            self.can_divide()?;
        }
        let mut place =
            |run: &Arc<Run>, clients| self.place(run, clients, observer.take(), control);
        match source_of(&run.plan) {
            Some(source) => source.run(run, &mut place, control),
            None => place(run, Vec::new()).map(|(outcome, _)| outcome),
        }
    }

    fn can_divide(&self) -> Result<(), Unsupported> {
        Err(Unsupported::JobsInSeveralProcesses)
    }

    fn can_replay(&self, _: &Plan) -> Result<(), Unsupported> {
        let reason = "a schedule replays the bidding on a request, but no jobs";
        Err(Unsupported::at("workload", reason))
    }

    fn can_check(&self, plan: &Plan, settings: &Settings) -> Result<(), Unsupported> {
        support::reject_timed_faults(plan)?;
        if plan.bidding.bidders().is_some() {
            let reason = "bidders for jobs change as they bid, and a check cannot take that back; \
                          a formula can be checked";
            return Err(Unsupported::at("bidding.bid", reason));
        }
        if let Some(source) = source_of(plan) {
            return source.can_check(plan);
        }
        let description = &self.table.entry(plan)?.description;
        description.supports_check(plan, settings.faults)?;
        support::jobs_can_be_checked(settings)?;
        self.can_run(plan)
    }

    fn check(
        &self,
        plan: &Plan,
        settings: &Settings,
        control: &Control,
    ) -> Result<CheckResult, Unsupported> {
        if let Some(source) = source_of(plan) {
            return source.check(plan, settings, control);
        }
        let make = &self.table.entry(plan)?.maker.make;
        Ok(huddle_check::check_jobs(make, plan, settings, control))
    }

    fn explain(
        &self,
        stored: &StoredRun,
        question: &Question,
        answers: &mut dyn Answers,
    ) -> Result<(), Unexplained> {
        let summary = &stored.recording.summary;
        ensure!(
            !summary.partial,
            "this run was interrupted; only the jobs of a whole run can be explained"
        );
        let plan = match (stored.load)(Some(summary.seed)) {
            Ok(plan) => plan,
            Err(cause) => return recorded::explain(stored.folder, &cause, question, answers),
        };
        ensure!(
            plan.run.runtime != RuntimeKind::Live,
            "jobs are explained by running them again, and a live run never repeats; use a run \
             with --runtime virtual"
        );
        if let Err(cause) = self.can_run(&plan) {
            // An earlier release has run what this one refuses.
            return recorded::explain(stored.folder, &cause.to_string(), question, answers);
        }
        explain::check(&plan, question)?;
        let outcome = repeat(self, &plan, plan.run.seed)?;
        if !repeats(stored.recording, &outcome) {
            return recorded::explain(stored.folder, ENDS_DIFFERENTLY, question, answers);
        }
        explain::explain(&plan, &outcome, question, answers)
    }

    fn explain_scenario(
        &self,
        plan: &Plan,
        question: &Question,
        answers: &mut dyn Answers,
    ) -> Result<(), Unexplained> {
        explain::check(plan, question)?;
        let outcome = repeat(self, plan, plan.run.seed)?;
        explain::explain(plan, &outcome, question, answers)
    }

    fn default_contenders(&self, _: usize) -> &'static str {
        "central,contract_net:reach=1..3"
    }

    fn is_compared_side_by_side(&self) -> bool {
        true
    }

    fn default_level(&self, plan: &mut Plan) -> RecordLevel {
        if plan.instance.container.len() > MAX_NODES_WITH_EVENTS {
            RecordLevel::Metrics
        } else {
            RecordLevel::Events
        }
    }
}

fn source_of(plan: &Plan) -> Option<&'static dyn JobSource> {
    Facets::used_by(plan).find_map(|facet| facet.job_source())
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

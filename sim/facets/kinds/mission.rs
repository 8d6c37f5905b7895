//! A mission: robots drive their routes while they bid.

use std::sync::Arc;

use huddle_catalogue::Table;
use huddle_check::{CheckResult, Settings};
use huddle_missions::{Briefing, Steering};
use huddle_problem::event::Observer;
use huddle_problem::outcome::Outcome;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::{Plan, Transport};
use huddle_problem::run::Run;
use huddle_record::Summary;
use huddle_runtime::{Control, RuntimeError, Unsupported};

use super::{Answers, Kind, Question, StoredRun, Unexplained};
use crate::Facet;
use crate::missions::{self, Missions};

pub struct MissionKind {
    pub table: Table<Steering>,
}

impl Kind for MissionKind {
    fn specs(&self) -> Vec<StrategySpec> {
        self.table.specs().cloned().collect()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        Missions.is_in(summary)
    }

    fn can_run(&self, plan: &Plan) -> Result<(), Unsupported> {
        if plan.transport() == Transport::Reliable {
            return Err(Unsupported::at(
                "network.transport",
                "in a mission, strategies cope with loss by themselves; use `raw`",
            ));
        }
        huddle_runtime::world::can_run(plan)?;
        self.table.entry(plan)?.description.supports(plan)
    }

    fn resolve(&self, plan: &Plan, seed: u64) -> Result<Run, RuntimeError> {
        let mut run = self.table.entry(plan)?.resolve(plan, seed)?;
        run.sections.insert(Briefing::new(&run));
        Ok(run)
    }

    fn execute(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let steering = &self.table.entry(&run.plan)?.maker;
        steering.run(run, observer, control)
    }

    fn can_divide(&self) -> Result<(), Unsupported> {
        Err(Unsupported::WorldInSeveralProcesses)
    }

    fn can_replay(&self, _: &Plan) -> Result<(), Unsupported> {
        let reason = "a schedule has no times, so it cannot be replayed on nodes that move";
        Err(Unsupported::at("mission", reason))
    }

    fn can_check(&self, _: &Plan, _: &Settings) -> Result<(), Unsupported> {
        Err(cannot_be_checked())
    }

    fn check(&self, _: &Plan, _: &Settings, _: &Control) -> Result<CheckResult, Unsupported> {
        Err(cannot_be_checked())
    }

    fn explain(
        &self,
        stored: &StoredRun,
        question: &Question,
        answers: &mut dyn Answers,
    ) -> Result<(), Unexplained> {
        question.refuse_searches("a mission has no stitching")?;
        if question.rivals.is_some() {
            return Err(Unexplained::refused(
                "--rivals has no effect here: a mission is explained by its visits",
            ));
        }
        missions::explain::explain(stored, question, answers)
    }

    fn default_contenders(&self, _: usize) -> &'static str {
        "exchange,cbba,ssi,nearest,central"
    }
}

fn cannot_be_checked() -> Unsupported {
    Unsupported::at(
        "mission",
        "a check explores the orders of messages without a clock, but in a mission the time decides \
         where robots are and whom they hear; try `huddle run --seeds`, or remove `mission` to check \
         how routes are planned",
    )
}

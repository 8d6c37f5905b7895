//! Turns settings into tables, and plays episodes with them.

use huddle_central as central;
use huddle_problem::plan::Plan;
use huddle_problem::random::{Purpose, draw};
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::{Learned, Row, Rule, Workload};
use huddle_runtime::{Control, RuntimeError};

/// Episodes of a plan's workload, and the tables that are tried in them.
///
/// A table has a row for each popular kind of job, and one sampled workload says too little about
/// each single one. So learners do not set rows one by one. They set how the worth of a row follows
/// from what its jobs need, and what they are worth.
pub struct Training {
    plan: Plan,
    base: Learned,
    seed: u64,
    /// The position of the resource that the reward counts.
    scarcest: usize,
    /// For each row, what the worth of a row can depend on: what a job needs of each resource, and
    /// what it is worth. Multiples of the mean.
    features: Vec<Vec<f64>>,
}

/// What a step of 1 adds to the exponent of the number of jobs that fit.
const EXPONENT_STEP: f64 = 0.15;

/// What a step of 1 adds to the exponent of a feature.
const FEATURE_STEP: f64 = 0.5;

/// The least multiple of the mean, so that jobs that need nothing of a resource count, too.
const MIN_FEATURE: f64 = 0.1;

/// So many prices are tried at the start, each a tenth of the one before.
const PRICES: usize = 4;

impl Training {
    /// Learns on from a table. The plan must have a workload; its network does not matter, since
    /// one scheduler places the jobs of all episodes.
    ///
    /// # Panics
    /// When the plan has no workload.
    pub fn new(plan: &Plan, base: Learned, seed: u64) -> Self {
        let workload = plan.workload().expect("the plan has a workload");
        let worth = workload.relative_worth();
        let mut features: Vec<Vec<f64>> = vec![Vec::new(); base.rows.len()];
        for resource in 0..workload.resources.len() {
            let needs = |row: &Row| {
                workload.kinds[row.kind as usize].demands[usize::from(row.task)][resource] as f64
            };
            let mean = base.rows.iter().map(needs).sum::<f64>() / base.rows.len().max(1) as f64;
            let of_rows = features.iter_mut().zip(&base.rows);
            for (features, row) in of_rows {
                features.push((needs(row) / mean.max(1.0)).max(MIN_FEATURE));
            }
        }
        if workload.has_worth() {
            let of_rows = features.iter_mut().zip(&base.rows);
            for (features, row) in of_rows {
                features.push(worth[row.kind as usize].max(MIN_FEATURE));
            }
        }
        Self {
            plan: plan.clone(),
            base,
            seed,
            scarcest: scarcest(plan),
            features,
        }
    }

    /// How many settings a learner has to find.
    pub fn settings(&self) -> usize {
        let features = self.features.first().map_or(0, Vec::len);
        1 + features
            + self.base.together.iter().map(Vec::len).sum::<usize>()
            + usize::from(self.base.price.is_some())
    }

    /// Settings to start from: first those of 0, then the same with ever lower prices. Where the
    /// price is far too high, all candidates near it refuse the same jobs, and a learner sees no
    /// gradient.
    pub fn starts(&self) -> Vec<Vec<f64>> {
        let mut starts =
            vec![vec![0.0; self.settings()]; if self.base.price.is_some() { PRICES } else { 1 }];
        for (start, tenths) in starts.iter_mut().zip(0..) {
            start[self.settings() - 1] = f64::from(-tenths) * std::f64::consts::LN_10;
        }
        starts
    }

    /// The table that settings stand for. Settings of 0 give the one from which learning started.
    pub fn table(&self, settings: &[f64]) -> Learned {
        let (exponent, settings) = settings.split_at(1);
        let (features, settings) = settings.split_at(self.features.first().map_or(0, Vec::len));
        let mut table = self.base.clone();
        table.exponent = (table.exponent + EXPONENT_STEP * exponent[0]).clamp(0.0, 2.0);
        for (row, of_row) in table.rows.iter_mut().zip(&self.features) {
            let factors = of_row.iter().zip(features);
            row.worth *= factors
                .map(|(of_row, setting)| libm::pow(*of_row, FEATURE_STEP * setting))
                .product::<f64>();
        }
        let others = table.together.iter_mut().flatten().chain(&mut table.price);
        for (number, setting) in others.zip(settings) {
            *number *= libm::exp(*setting);
        }
        table
    }

    /// The reward of an episode in which nodes bid by this rule. All episodes of a round have the
    /// same jobs, and no other run has them.
    ///
    /// # Errors
    /// If the plan's faults are impossible.
    pub fn episode(&self, rule: Rule, round: u64, control: &Control) -> Result<f64, RuntimeError> {
        let mut plan = self.plan.clone();
        let workload = plan.workload().expect("the plan has a workload");
        let workload = Workload {
            seed: None,
            rule,
            ..Workload::clone(workload)
        };
        plan.work = workload.into();
        let outcome = central::run(&plan, draw(self.seed, Purpose::Learning, round, 0), control)?;
        // A rule must not gain from a shorter episode by refusing long jobs.
        let mut outcome = outcome.into_jobs();
        let possible = outcome
            .jobs
            .iter()
            .filter(|it| it.state != JobState::TooLarge);
        let ends = possible.map(|it| it.job.arrives.saturating_add(it.job.runs.unwrap_or(0)));
        outcome.extend_to(
            ends.max()
                .unwrap_or(0)
                .min(plan.run.until.time)
                .max(outcome.ended_at),
        );
        Ok(self.reward(&outcome))
    }

    /// What a learner tries to raise: the share of all worth that ran, or else the share of the
    /// scarcest resource that jobs hold: at the end if none has a run time, otherwise the mean over
    /// time.
    fn reward(&self, outcome: &JobsOutcome) -> f64 {
        let workload = self.plan.workload().expect("the plan has a workload");
        if workload.has_worth() {
            return outcome.earned(workload, false);
        }
        let Some(last) = outcome.time_series.last() else {
            return 0.0;
        };
        let totals = outcome.total_capacities(workload, &self.plan.instance.container);
        let allocated = if outcome.has_run_times() {
            outcome.mean_allocated[self.scarcest]
        } else {
            last.allocated[self.scarcest] as f64
        };
        totals[self.scarcest].share(allocated).unwrap_or(0.0)
    }
}

/// What the reward is, in words.
pub fn reward_in_words(plan: &Plan) -> String {
    let workload = plan.workload().expect("the plan has a workload");
    if workload.has_worth() {
        "worth that ran".to_owned()
    } else {
        format!("{} allocated", workload.resources[scarcest(plan)].name)
    }
}

/// The position of the resource that jobs need most of, compared with what all nodes have. If they
/// have run times, each counts for as long as it runs, but no longer than jobs keep arriving. All
/// episodes go by the same sampled workload.
fn scarcest(plan: &Plan) -> usize {
    let workload = plan.workload().expect("the plan has a workload");
    let jobs = Workload {
        seed: None,
        ..Workload::clone(workload)
    }
    .jobs(&plan.instance.container, 0);
    let mut shares = workload.shares();
    if let Some(longest) = jobs.iter().filter_map(|job| job.runs).max() {
        let last = jobs
            .iter()
            .map(|job| job.arrives)
            .max()
            .filter(|last| *last > 0)
            .unwrap_or(longest);
        shares.fill(0.0);
        for job in &jobs {
            shares[job.kind as usize] += job.runs.unwrap_or(last).min(last) as f64;
        }
    }
    let asked = |resource: &usize| {
        let wanted = workload
            .kinds
            .iter()
            .zip(&shares)
            .map(|(kind, share)| share * kind.total(*resource) as f64);
        match workload.total(*resource, &plan.instance.container) {
            0 => 0.0,
            total => wanted.sum::<f64>() / total as f64,
        }
    };
    let resources = 0..workload.resources.len();
    resources
        .rev()
        .max_by(|one, other| asked(one).total_cmp(&asked(other)))
        .unwrap_or(0)
}

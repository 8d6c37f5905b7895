//! A scenario during a test: its runs are added one by one, until it is known how the test ends.

use std::path::PathBuf;
use std::time::Duration;

use diffy::{DiffOptions, PatchFormatter};
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::plan::{Plan, Quota};
use huddle_sim::record::{ExpectationSummary, InvariantSummary, Summary};
use huddle_sim::results::expectation::{Judge, Tally, bless};
use huddle_sim::scenario::{Overrides, load_text, source};
use itertools::Itertools;
use serde::Serialize;

use crate::exit::{Exit, Failure, bail, ensure};
use crate::load::load;
use crate::own::Strategies;
use crate::pipeline::{Pipeline, last_seed};
use crate::{files, shell};

/// The most failed runs of a scenario that are shown in full.
const MAX_FAILURES: usize = 3;

/// A scenario during a test, and its result.
#[derive(Default)]
pub struct Case {
    /// The scenario file.
    pub file: PathBuf,
    /// The name of the scenario, if it is valid.
    pub scenario: Option<String>,
    /// How the test ended.
    pub ending: Ending,
    /// The number of its expectations.
    pub expectations: usize,
    /// How many runs have to meet them.
    pub quota: Quota,
    /// What was assumed or left out when it was read.
    pub warnings: Vec<String>,
    /// The one among these that names the events which its time limit cuts off.
    pub cut_off: Option<String>,
    /// The invariants that were not checked in some run, each with the reason in the first such
    /// run.
    pub not_checked: Vec<InvariantSummary>,
    /// The complete runs.
    pub tally: Tally,
    /// The first runs that did not meet the expectations.
    pub failures: Vec<FailedRun>,
    /// The wall-clock time of all runs together.
    pub wall: Duration,
    /// The bytes of the file before the test, if it is to be blessed.
    pub original: Option<Vec<u8>>,
}

/// How the test of a scenario ended.
#[derive(Default)]
pub enum Ending {
    /// The expectations are met.
    Passed,
    /// The expectations are not met.
    Failed,
    /// The file now expects the results; contains the difference, which is empty if nothing had to
    /// change.
    Blessed(String),
    /// The results could not be written into the file.
    NotBlessed(Failure),
    /// The scenario has no expectations.
    NoExpectations,
    /// The file has errors.
    Invalid(Diagnostics),
    /// The scenario cannot be run.
    Refused(Failure),
    /// The test was interrupted before the scenario was finished.
    Interrupted,
    /// Runs are missing: they are still to come, or were skipped after the failure of another
    /// scenario.
    #[default]
    NotRun,
}

/// A run that did not meet the expectations.
#[derive(Serialize)]
pub struct FailedRun {
    /// The seed.
    pub seed: u64,
    /// The verdict.
    pub verdict: String,
    /// All expectations, met or not.
    pub expectations: Vec<ExpectationSummary>,
    /// The command that repeats the run.
    pub replay: String,
}

impl Ending {
    /// The exit code that it causes.
    pub fn exit(&self) -> Exit {
        match self {
            Self::Passed | Self::Blessed(_) | Self::NoExpectations | Self::NotRun => Exit::Done,
            Self::Failed => Exit::Unmet,
            Self::Invalid(_) => Exit::BadInput,
            // The expectations are still not met.
            Self::NotBlessed(Failure::Input(_)) => Exit::Unmet,
            Self::NotBlessed(failure) | Self::Refused(failure) => failure.exit(),
            Self::Interrupted => Exit::Interrupted,
        }
    }
}

impl Case {
    /// Reads a file. If there is something to run, also returns the plan and what judges its runs.
    pub fn load(
        file: PathBuf,
        overrides: &Overrides,
        pipeline: &Pipeline,
        blesses: bool,
    ) -> (Self, Option<(Plan, Judge)>) {
        // A file to bless is read first, so that later changes are noticed. If that fails, so does
        // loading it.
        let original = blesses
            .then(|| source::read_bytes(&file, source::MAX_BYTES).ok())
            .flatten();
        let mut case = Self {
            file,
            original,
            ..Self::default()
        };
        case.ending = match load(&case.file, overrides, &pipeline.registry) {
            Err(diagnostics) => Ending::Invalid(diagnostics),
            Ok(plan) => {
                case.scenario = Some(plan.name.clone());
                case.warnings = plan.warnings.clone();
                case.cut_off = plan.faults.cut_off.clone();
                case.expectations = plan.expect.len();
                case.quota = plan.expect.runs;
                match last_seed(plan.run.seed, plan.run.repeat.into()) {
                    Err(failure) => Ending::Refused(failure),
                    Ok(_) if case.expectations == 0 && !blesses => Ending::NoExpectations,
                    Ok(_) => {
                        let judge = pipeline.judge(&plan);
                        return (case, Some((plan, judge)));
                    }
                }
            }
        };
        (case, None)
    }

    /// Whether its result depends on more runs.
    pub fn is_open(&self) -> bool {
        matches!(self.ending, Ending::NotRun)
    }

    /// Adds a run. The last one decides the result, and blesses the file if that is wanted and
    /// needed.
    pub fn add(
        &mut self,
        plan: &Plan,
        summary: Result<Summary, Failure>,
        wall: Duration,
        overrides: &Overrides,
        strategies: &Strategies,
    ) {
        self.wall += wall;
        let summary = match summary {
            Ok(summary) if !summary.partial => summary,
            Ok(_) => return,
            Err(failure) => return self.ending = Ending::Refused(failure),
        };
        self.tally.add(&summary);
        for invariant in summary.invariants.iter().filter(|it| !it.is_checked()) {
            if self
                .not_checked
                .iter()
                .all(|known| known.name != invariant.name)
            {
                self.not_checked.push(invariant.clone());
            }
        }
        if !summary.passes() && self.failures.len() < MAX_FAILURES {
            self.add_failure(plan, summary, overrides.clone());
        }
        let is_met = self.quota.is_met(self.tally.met(), self.tally.runs())
            && self.tally.has_no_violations();
        self.ending = match &self.original {
            _ if self.tally.runs() < plan.run.repeat.into() => return,
            Some(original) if !is_met || plan.expect.is_empty() => self
                .bless(original, plan, strategies)
                .map_or_else(Ending::NotBlessed, Ending::Blessed),
            _ if is_met => Ending::Passed,
            _ => Ending::Failed,
        };
    }

    fn add_failure(&mut self, plan: &Plan, summary: Summary, mut overrides: Overrides) {
        let Summary {
            seed,
            verdict,
            mut expectations,
            invariants,
            ..
        } = summary;
        // What must hold in every run is expected, too.
        for invariant in invariants.into_iter().filter(InvariantSummary::is_violated) {
            let name = invariant.name;
            let found = invariant.message.into();
            expectations.push(ExpectationSummary {
                name,
                ok: false,
                expected: true.into(),
                found,
            });
        }
        overrides.seed = (overrides.seed.is_some() || seed != plan.run.seed).then_some(seed);
        overrides.repeat = (plan.run.repeat > 1 || overrides.repeat.is_some()).then_some(1);
        let replay = format!(
            "huddle run{} {}",
            shell::options(&overrides),
            shell::path(&self.file)
        );
        self.failures.push(FailedRun {
            seed,
            verdict,
            expectations,
            replay,
        });
    }

    /// Decides the result when no more runs follow.
    pub fn give_up(&mut self, is_interrupted: bool) {
        let has_failed =
            self.quota == Quota::All && !self.failures.is_empty() && self.original.is_none();
        if self.is_open() && (is_interrupted || has_failed) {
            self.ending = if is_interrupted {
                Ending::Interrupted
            } else {
                Ending::Failed
            };
        }
    }

    /// Writes the results into the file. Returns the difference, which is empty if nothing had to
    /// change.
    ///
    /// # Errors
    /// When an expectation cannot express the results, the text cannot be changed in place, the
    /// file has changed since the runs began, or the system refuses. The file is then unchanged.
    fn bless(
        &self,
        original: &[u8],
        plan: &Plan,
        strategies: &Strategies,
    ) -> Result<String, Failure> {
        let text =
            str::from_utf8(original).map_err(|_| Failure::input("the file is not UTF-8 text"))?;
        let blessed = bless(text, plan, &self.tally).map_err(Failure::input)?;
        let Some(blessed) = blessed else {
            return Ok(String::new());
        };
        if let Err(all) = load_text(
            &blessed,
            &self.file,
            &Overrides::default(),
            &strategies.specs(),
        ) {
            let diagnostics = all
                .as_slice()
                .iter()
                .map(|it| format!("{}: {}", it.field, it.message))
                .join("; ");
            bail!("the new expectations would not be valid: {diagnostics}");
        }
        let is_unchanged = std::fs::read(&self.file).is_ok_and(|now| now == original);
        ensure!(
            is_unchanged,
            "the file has changed during the test; bless it again"
        );
        files::replace(&self.file, &blessed)?;
        Ok(difference(text, &blessed))
    }
}

/// The changed lines, with one unchanged line around them.
fn difference(old: &str, new: &str) -> String {
    let patch = DiffOptions::new().set_context_len(1).create_patch(old, new);
    let formatter = PatchFormatter::new()
        .missing_newline_message(false)
        .suppress_blank_empty(false);
    let text = formatter.fmt_patch(&patch).to_string();
    // The first two lines would name the files.
    text.lines()
        .skip(2)
        .map(|line| format!("{line}\n"))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_difference_shows_changed_lines_and_one_line_around_them() {
        let old = "a: 1\r\nb: 2\r\nc: 3\r\nd: 4\r\n";
        let shown = difference(old, &old.replace("c: 3", "c: 5"));
        assert_eq!(shown, "@@ -2,3 +2,3 @@\n b: 2\n-c: 3\n+c: 5\n d: 4\n");
    }
}

//! What a kind of work is asked by `huddle explain`, and how it answers.

use std::io;
use std::path::Path;
use std::time::Duration;

use huddle_problem::plan::Plan;
use huddle_record::Recording;
use huddle_runtime::RuntimeError;
use huddle_screen::console::printable;
use itertools::Itertools;
use serde::Serialize;

/// What is to be explained, and how.
pub struct Question<'a> {
    /// The folder of the run, or the scenario, as the user has named it.
    pub path: &'a Path,
    /// The request nodes or jobs.
    pub names: &'a [String],
    /// The most rivals for each, if the user says.
    pub rivals: Option<usize>,
    /// For how many of these the best other stitching is searched, if the user says.
    pub alternatives: Option<usize>,
    /// The time for each such search, if the user says.
    pub exact_limit: Option<Duration>,
    /// Whether each answer is a line of JSON, and not a text for people.
    pub is_json: bool,
}

impl Question<'_> {
    /// The most rivals that are shown.
    pub(super) fn max_rivals(&self) -> usize {
        self.rivals.unwrap_or(10)
    }

    /// Refuses the options about searches for other stitchings, where there are none for this reason.
    pub(super) fn refuse_searches(&self, reason: &str) -> Result<(), Unexplained> {
        let option = match (self.alternatives, self.exact_limit) {
            (Some(_), _) => "--alternatives",
            (_, Some(_)) => "--exact-limit",
            _ => return Ok(()),
        };
        Err(Unexplained::Refused(format!(
            "{option} has no effect here: {reason}"
        )))
    }
}

/// A run that was recorded earlier.
pub struct StoredRun<'a> {
    /// Its folder.
    pub folder: &'a Path,
    /// What that folder has.
    pub recording: &'a Recording,
    /// Reads its scenario, with another seed if one is given, or says why that cannot be done.
    pub load: &'a dyn Fn(Option<u64>) -> Result<Plan, String>,
}

/// Takes the answers as they are found, since each may take long.
pub trait Answers {
    /// Takes one answer.
    ///
    /// # Errors
    /// If it cannot be passed on.
    fn show(&mut self, text: &str) -> io::Result<()>;

    /// Takes a warning or a note, which is no part of the answers.
    fn remark(&mut self, text: &str);
}

/// Why there is no explanation.
#[derive(Debug, thiserror::Error)]
pub enum Unexplained {
    /// The question does not fit the run.
    #[error("{0}")]
    Refused(String),
    /// The run cannot be repeated.
    #[error(transparent)]
    Run(#[from] RuntimeError),
    /// An answer cannot be passed on.
    #[error(transparent)]
    Output(#[from] io::Error),
}

impl Unexplained {
    pub(crate) fn refused(reason: impl ToString) -> Self {
        Self::Refused(reason.to_string())
    }
}

/// Unless a condition holds, refuses with a message, which is written as for `format!`.
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => {
        if !$condition {
            return Err($crate::kinds::Unexplained::Refused(format!($($message)+)));
        }
    };
}
pub(super) use ensure;

/// One cause for [`only_recorded`].
pub(super) const ENDS_DIFFERENTLY: &str =
    "this run now ends differently: huddle has changed, or a file that the scenario names";

/// Says why no more can be shown than the reasons that were recorded with a run.
pub(super) fn only_recorded(cause: &str, answers: &mut dyn Answers) {
    let cause = cause.trim_end().split('\n').map(printable).join("\n");
    answers.remark(&format!(
        "warning: only the recorded reasons are shown, since {cause}\n"
    ));
}

pub(crate) fn json_line(answer: &impl Serialize) -> String {
    serde_json::to_string(answer).expect("answers have text keys and plain values only") + "\n"
}

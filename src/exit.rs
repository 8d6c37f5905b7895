//! How a command ends: its exit code, and the failure that it reports.

use std::io;
use std::path::{Path, PathBuf};

use huddle_problem::faults::FaultError;
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::recorder::in_a_name;
use huddle_sim::results::experiment::{JournalError, RunError};
use huddle_sim::runtime::{AgentFailure, RuntimeError};

use crate::console::{self, WRONG, printable_lines, styled};
use crate::shell;

/// How a command ended. Later variants take precedence over earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Exit {
    /// Success, and every expectation is met.
    Done = 0,
    /// An expectation does not hold.
    Unmet = 1,
    /// Wrong usage or input.
    BadInput = 2,
    /// The system refused something: disk, permission, port.
    Refused = 3,
    /// `huddle ask` cannot tell.
    Undecided = 4,
    /// Interrupted.
    Interrupted = 130,
}

impl Exit {
    /// The exit of a process with this code, as far as this program has one.
    pub fn of(code: u8) -> Self {
        let all = [
            Self::Done,
            Self::Unmet,
            Self::BadInput,
            Self::Refused,
            Self::Undecided,
            Self::Interrupted,
        ];
        all.into_iter()
            .find(|exit| exit.code() == code)
            .unwrap_or(Self::Refused)
    }

    /// The exit code.
    pub fn code(self) -> u8 {
        self as u8
    }
}

/// Returns [`Failure::Input`] with a message, which is written as for `format!`.
macro_rules! bail {
    ($($message:tt)+) => { return Err($crate::exit::Failure::Input(format!($($message)+))) };
}

/// Unless a condition holds, does the same as [`bail`].
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => { if !$condition { $crate::exit::bail!($($message)+) } };
}

pub(crate) use {bail, ensure};

/// Why a command cannot go on.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The arguments or the input are wrong.
    #[error("{0}")]
    Input(String),
    /// A file has errors, each with its place.
    #[error(transparent)]
    Diagnostics(#[from] Diagnostics),
    /// The system refused something.
    #[error("{0}")]
    System(String),
    /// A strategy that is not built in cannot go on. There may be a file with a schedule that leads
    /// to it.
    #[error("{0}{replay}", replay = .1.as_deref().map(replay).unwrap_or_default())]
    Strategy(Box<AgentFailure>, Option<PathBuf>),
}

fn replay(schedule: &Path) -> String {
    format!(
        "\nTo replay it, add to the options of `huddle run`: --schedule {}",
        shell::path(schedule)
    )
}

impl Failure {
    /// A failure that the user can fix by changing the input.
    pub fn input(error: impl std::fmt::Display) -> Self {
        Self::Input(error.to_string())
    }

    /// A failure of the system.
    pub fn system(error: impl std::fmt::Display) -> Self {
        Self::System(error.to_string())
    }

    /// The system refused to do something with a file: `cannot write FILE: ...`.
    pub fn cannot(action: &str, path: &Path, error: &io::Error) -> Self {
        Self::System(format!("cannot {action} {}: {error}", path.display()))
    }

    /// A file that the user named cannot be read.
    pub fn unreadable(path: &Path, error: impl std::fmt::Display) -> Self {
        Self::Input(format!("cannot read {}: {error}", path.display()))
    }

    /// The exit of a command that fails like this.
    pub fn exit(&self) -> Exit {
        match self {
            Self::Input(_) | Self::Diagnostics(_) => Exit::BadInput,
            Self::System(_) => Exit::Refused,
            Self::Strategy(..) => Exit::Unmet,
        }
    }

    /// Writes the failure to standard error.
    pub fn print(&self) {
        let text = match self {
            Self::Diagnostics(diagnostics) => diagnostics.render(console::is_error_coloured()),
            other => format!(
                "{}: {}\n",
                styled(WRONG, "error"),
                printable_lines(&other.to_string())
            ),
        };
        match self {
            // A traceback is laid out already.
            Self::Strategy(..) => console::verbatim_message(&text),
            _ => console::message(&text),
        }
    }

    /// Writes the schedule that leads to a failure of a strategy to a file in the folder for
    /// results.
    pub fn keep_schedule(self, output: &Path) -> Self {
        let Self::Strategy(failure, None) = self else {
            return self;
        };
        let folder = output.join(&failure.scenario);
        let file = folder.join(format!("failed-{}.yaml", in_a_name(&failure.strategy)));
        let write = |text| {
            crate::files::check_replaces(&file, "\nsteps:\n", "a schedule").ok()?;
            crate::files::write(&file, text).ok()
        };
        // Without the file, the failure itself is still reported.
        let is_written = failure.schedule.as_ref().and_then(write).is_some();
        Self::Strategy(failure, is_written.then_some(file))
    }
}

impl From<JournalError> for Failure {
    fn from(error: JournalError) -> Self {
        match error {
            JournalError::Io(error) => error.into(),
            JournalError::Locked(_)
            | JournalError::Damaged(..)
            | JournalError::UnexpectedLine(..) => Self::system(error),
            _ => Self::input(error),
        }
    }
}

/// A name that cannot be used is wrong input; the system refused everything else.
impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::InvalidInput => Self::input(error),
            _ => Self::system(error),
        }
    }
}

impl From<RuntimeError> for Failure {
    fn from(error: RuntimeError) -> Self {
        match error {
            RuntimeError::AgentFailed(failure) => Self::Strategy(failure, None),
            error if error.is_invalid_input() => Self::input(error),
            error => Self::system(error),
        }
    }
}

impl From<FaultError> for Failure {
    fn from(error: FaultError) -> Self {
        Self::input(error)
    }
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Input(diagnostics) => Self::Diagnostics(diagnostics),
            RunError::Runtime(error) => error.into(),
            RunError::SeedTooLarge => Self::input(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_graver_of_two_exits_takes_precedence() {
        assert_eq!(Exit::Unmet.max(Exit::Done), Exit::Unmet);
        assert_eq!(Exit::Unmet.max(Exit::Refused), Exit::Refused);
        assert_eq!(Exit::Interrupted.max(Exit::Unmet), Exit::Interrupted);
    }

    #[test]
    fn a_full_disk_is_a_refusal_of_the_system_and_an_unusable_name_is_bad_input() {
        let full = Failure::from(io::Error::from(io::ErrorKind::StorageFull));
        let name = Failure::from(io::Error::from(io::ErrorKind::InvalidInput));
        assert_eq!((full.exit().code(), name.exit().code()), (3, 2));
    }
}

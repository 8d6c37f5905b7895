//! Checkpoints of a run that several processes simulate together.
//!
//! ```text
//! log        what all processes told each other, turn by turn, without the messages of nodes
//! events     what this process has recorded
//! state-3    the nodes of this process when both had some length
//! ```
//!
//! A run that is resumed first goes through the log again. Nothing is simulated meanwhile, but
//! everything that all processes know of the run comes about as before, such as its time series and
//! what became of its jobs. Then the nodes go on from their state.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io};

use huddle_problem::diagnostic::located;
use itertools::Itertools;
use parking_lot::Mutex;

use crate::error::RuntimeError;
use crate::log::{Entries, Log};
use crate::peers::{PeerError, Peers, gather, read, write};

/// Writing checkpoints takes at most one part in this many of the run's time.
const SHARE_OF_TIME: u32 = 20;

/// The file with the log, and the one with the recording.
const LOG: &str = "log";
const EVENTS: &str = "events";

/// The file with a state that is being saved.
const UNFINISHED: &str = "unfinished";

/// Why a checkpoint cannot be written or resumed.
#[derive(Debug, thiserror::Error)]
pub enum CheckpointError {
    /// The file system refused an operation.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// A file is missing or truncated, or a checksum in it is wrong.
    #[error(
        "{} is missing or damaged; to start the run over, remove {} on all machines",
        .file.display(), .folder.display()
    )]
    Damaged {
        /// The file of this process.
        file: PathBuf,
        /// The folder with the checkpoints of all processes.
        folder: PathBuf,
    },
    /// The processes have no checkpoint in common. All of them report this.
    #[error(
        "{}; give each process the --output that it had before, or remove {} on all machines to \
         start over",
        describe_inconsistency(*.missing), .folder.display()
    )]
    Inconsistent {
        /// The first process without any checkpoint, if there is one.
        missing: Option<usize>,
        /// The folder with the checkpoints of all processes.
        folder: PathBuf,
    },
}

fn describe_inconsistency(missing: Option<usize>) -> String {
    match missing {
        Some(process) => format!("process {process} has no checkpoint, but others have"),
        None => "the checkpoints of the processes do not belong together".to_owned(),
    }
}

/// The checkpoints of one process.
pub struct Checkpoints {
    folder: PathBuf,
    interval: Duration,
    progress: Mutex<SavedSoFar>,
}

struct SavedSoFar {
    log: Log,
    /// What is left of the log, while a run replays it.
    replay: Option<Entries>,
    /// The number of the last state.
    number: u64,
    saved: Instant,
    took: Duration,
}

impl Checkpoints {
    /// The version of their format, and of the simulation whose state they hold. Checkpoints of
    /// another version are not resumed.
    pub const VERSION: u32 = 4;

    /// Resumes from the last checkpoint in a folder that all processes have, each in a folder of
    /// its own. Without one, the run begins anew. The folder must belong to this run alone. A state
    /// is saved after every `interval`, or less often if that takes long.
    ///
    /// # Errors
    /// If the folder cannot be used, or the connection to another process is lost, or the
    /// checkpoints of the processes are [inconsistent](CheckpointError::Inconsistent).
    pub fn open(
        folder: &Path,
        interval: Duration,
        peers: &dyn Peers,
    ) -> Result<Self, RuntimeError> {
        let own = if folder.exists() {
            states_in(folder).map_err(CheckpointError::Io)?
        } else {
            Vec::new()
        };
        // Nothing is removed before this. If the folder belongs to a run under way, another process
        // may be about to say so.
        let told = gather(peers, || own.clone())?;
        let all_have = |number: &u64| told.iter().all(|states| states.contains(number));
        let number = own.iter().copied().filter(all_have).max();
        let length = number
            .map(|number| open_state(folder, number))
            .transpose()?
            .map(|(length, _)| length);
        // Once any process has saved its second state, there is always one that all have saved.
        let is_lost = number.is_none() && told.iter().flatten().any(|number| *number > 1);
        if is_lost || !gather(peers, || length)?.iter().all_equal() {
            return Err(CheckpointError::Inconsistent {
                missing: told.iter().position(Vec::is_empty),
                folder: folder.parent().unwrap_or(folder).to_owned(),
            }
            .into());
        }
        if own.is_empty() && folder.exists() {
            Self::remove(folder)
                .map_err(|error| CheckpointError::Io(located("remove", folder, error)))?;
        }
        for other in own.iter().filter(|other| Some(**other) != number) {
            fs::remove_file(state_file(folder, *other)).map_err(CheckpointError::Io)?;
        }
        let mut log = Log::new(Some(folder.join(LOG)));
        let mut replay = None;
        if let Some(length) = length {
            log.resume(length)?;
            replay = Some(log.entries()?);
        }
        let progress = SavedSoFar {
            log,
            replay,
            number: number.unwrap_or(0),
            saved: Instant::now(),
            took: Duration::ZERO,
        };
        Ok(Self {
            folder: folder.to_owned(),
            interval,
            progress: Mutex::new(progress),
        })
    }

    /// Whether a process has saved its nodes in this folder.
    pub fn are_in(folder: &Path) -> bool {
        states_in(folder).is_ok_and(|states| !states.is_empty())
    }

    /// Removes the checkpoints of one process, and their folder unless it has other files.
    ///
    /// # Errors
    /// If the folder cannot be read, or a file cannot be removed.
    pub fn remove(folder: &Path) -> io::Result<()> {
        let states = states_in(folder)?.into_iter();
        let others = [LOG, EVENTS, UNFINISHED].map(|name| folder.join(name));
        for file in states
            .map(|number| state_file(folder, number))
            .chain(others)
        {
            match fs::remove_file(file) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        let _ = fs::remove_dir(folder);
        Ok(())
    }

    /// Whether the run replays the log, so that nothing must be simulated.
    pub fn is_replaying(&self) -> bool {
        self.progress.lock().replay.is_some()
    }

    /// Whether it is time to save the nodes.
    pub(crate) fn is_due(&self) -> bool {
        let progress = self.progress.lock();
        let least = self.interval.max(progress.took * SHARE_OF_TIME);
        progress.replay.is_none() && progress.saved.elapsed() >= least
    }

    /// What all `processes` tell now: from the log, or by asking them.
    pub(crate) fn replay_or_log(
        &self,
        processes: usize,
        ask: impl FnOnce() -> Result<Vec<Vec<u8>>, PeerError>,
    ) -> Result<Vec<Vec<u8>>, RuntimeError> {
        if let Some(entries) = &mut self.progress.lock().replay {
            return (0..processes).map(|_| Ok(entries.read()?)).collect();
        }
        let told = ask()?;
        for bytes in &told {
            self.progress.lock().log.add(bytes)?;
        }
        Ok(told)
    }

    /// The file for what this process records.
    pub(crate) fn events(&self) -> PathBuf {
        self.folder.join(EVENTS)
    }

    /// The state from which the nodes go on, if the run has come to the end of its log.
    pub(crate) fn restore(&self) -> Result<Option<Entries>, RuntimeError> {
        let mut progress = self.progress.lock();
        if progress
            .replay
            .take_if(|entries| entries.is_over())
            .is_none()
        {
            return Ok(None);
        }
        progress.saved = Instant::now();
        Ok(Some(open_state(&self.folder, progress.number)?.1))
    }

    /// Saves a state that consists of these entries. The state before stays until all processes
    /// have this one.
    pub(crate) fn save(
        &self,
        entries: impl Iterator<Item = Vec<u8>>,
    ) -> Result<(), CheckpointError> {
        let progress = &mut *self.progress.lock();
        let started = Instant::now();
        let number = progress.number + 1;
        let unfinished = self.folder.join(UNFINISHED);
        let mut state = Log::new(Some(unfinished.clone()));
        state.add(&write(&progress.log.save()?))?;
        for entry in entries {
            state.add(&entry)?;
        }
        state.save()?;
        fs::rename(unfinished, state_file(&self.folder, number))?;
        // All processes have the last state, since they have gone on from it.
        if let Some(former) = number.checked_sub(2).filter(|former| *former > 0) {
            let _ = fs::remove_file(state_file(&self.folder, former));
        }
        progress.number = number;
        progress.saved = Instant::now();
        progress.took = started.elapsed();
        Ok(())
    }
}

/// The numbers of the states in a folder.
fn states_in(folder: &Path) -> io::Result<Vec<u64>> {
    let mut numbers = Vec::new();
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        numbers.extend(
            name.to_str()
                .and_then(|name| name.strip_prefix("state-")?.parse::<u64>().ok()),
        );
    }
    Ok(numbers)
}

/// The length that the log had when a state was saved, and the entries of the state.
fn open_state(folder: &Path, number: u64) -> Result<(u64, Entries), RuntimeError> {
    let path = state_file(folder, number);
    let mut state = Log::new(Some(path.clone()));
    state.resume(fs::metadata(path).map_err(CheckpointError::Io)?.len())?;
    let mut entries = state.entries()?;
    Ok((read(&mut &entries.read()?[..])?, entries))
}

fn state_file(folder: &Path, number: u64) -> PathBuf {
    folder.join(format!("state-{number}"))
}

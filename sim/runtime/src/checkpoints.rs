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

use crate::log::{Entries, Log};
use crate::peers::{Peers, gather, read, write};

/// Writing checkpoints takes at most one part in this many of the run's time.
const SHARE_OF_TIME: u32 = 20;

/// The file with the log, and the one with the recording.
const LOG: &str = "log";
const EVENTS: &str = "events";

/// The checkpoints of one process.
pub struct Checkpoints {
    folder: PathBuf,
    interval: Duration,
    progress: Mutex<SavedSoFar>,
}

struct SavedSoFar {
    log: Log,
    /// What is left of the log, while a run goes through it again.
    replay: Option<Entries>,
    /// The number of the last state.
    number: u64,
    saved: Instant,
    took: Duration,
}

impl Checkpoints {
    /// Resumes from the last checkpoint in a folder that all processes have, each in a folder of
    /// its own. Without one, the run begins anew. The folder must belong to this run alone. A state
    /// is saved after every `interval`, or less often if that takes long.
    ///
    /// # Errors
    /// If the folder cannot be used, or the connection to another process is lost. `InvalidInput`
    /// in all processes if their checkpoints do not belong together.
    pub fn open(folder: &Path, interval: Duration, peers: &dyn Peers) -> io::Result<Self> {
        let own = if folder.exists() {
            states_in(folder)?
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
            let problem = match told.iter().position(Vec::is_empty) {
                Some(process) => format!("process {process} has no checkpoint, but others have"),
                None => "the checkpoints of the processes do not belong together".to_owned(),
            };
            let folder = folder.parent().unwrap_or(folder).display();
            let help = format!(
                "give each process the --output that it had before, or remove {folder} on all \
                 machines to start over"
            );
            return Err(io::Error::new(
                io::ErrorKind::InvalidInput,
                format!("{problem}; {help}"),
            ));
        }
        if own.is_empty() && folder.exists() {
            fs::remove_dir_all(folder).map_err(|error| located("remove", folder, error))?;
        }
        for other in own.iter().filter(|other| Some(**other) != number) {
            fs::remove_file(state_file(folder, *other))?;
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

    /// Whether the run goes through the log, so that nothing must be simulated.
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
    pub(crate) fn told(
        &self,
        processes: usize,
        ask: impl FnOnce() -> io::Result<Vec<Vec<u8>>>,
    ) -> io::Result<Vec<Vec<u8>>> {
        if let Some(entries) = &mut self.progress.lock().replay {
            return (0..processes).map(|_| entries.read()).collect();
        }
        let told = ask()?;
        told.iter()
            .try_for_each(|bytes| self.progress.lock().log.add(bytes))?;
        Ok(told)
    }

    /// The file for what this process records.
    pub(crate) fn events(&self) -> PathBuf {
        self.folder.join(EVENTS)
    }

    /// The state from which the nodes go on, if the run has come to the end of its log.
    pub(crate) fn restore(&self) -> io::Result<Option<Entries>> {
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
    pub(crate) fn save(&self, mut entries: impl Iterator<Item = Vec<u8>>) -> io::Result<()> {
        let progress = &mut *self.progress.lock();
        let started = Instant::now();
        let number = progress.number + 1;
        let unfinished = self.folder.join("unfinished");
        let mut state = Log::new(Some(unfinished.clone()));
        state.add(&write(&progress.log.save()?))?;
        entries.try_for_each(|entry| state.add(&entry))?;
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
fn open_state(folder: &Path, number: u64) -> io::Result<(u64, Entries)> {
    let path = state_file(folder, number);
    let mut state = Log::new(Some(path.clone()));
    state.resume(fs::metadata(path)?.len())?;
    let mut entries = state.entries()?;
    Ok((read(&mut &entries.read()?[..])?, entries))
}

fn state_file(folder: &Path, number: u64) -> PathBuf {
    folder.join(format!("state-{number}"))
}

//! The folder of a run, `output/<scenario>/<run>/`, which appears whole or not at all.
//!
//! ```text
//! output/<scenario>/.lock                      locked while folders are created, swapped or cleaned up
//! output/<scenario>/.writing-<random>/lock     locked by the writing process for as long as it lives
//! output/<scenario>/.writing-<random>/<run>/   everything is written here first, ...
//! output/<scenario>/<run>/                     ... and moved here in one step
//! ```
//!
//! On most file systems of Linux and macOS two directories can be exchanged in one step. A process
//! that is killed at any moment then leaves either the old or the new folder. Elsewhere the old
//! folder is first moved aside to `.writing-<random>/old`. If the process dies between the two
//! steps, the next run of the scenario restores the old folder. That run also removes the temporary
//! directories of dead processes, whose locks are free. Files are not forced to disk, so a power
//! failure may damage them.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::path::{Component, Path, PathBuf};

use tempfile::TempDir;

use crate::file::{create, located};

const TEMPORARY_PREFIX: &str = ".writing-";
const LOCK: &str = "lock";
const OLD: &str = "old";

/// A run's folder while it is being written. If it is dropped without [`RunFolder::commit`],
/// nothing remains.
#[derive(Debug)]
pub struct RunFolder {
    temporary: TempDir,
    /// Locked while this process lives, which distinguishes its directory from those of dead
    /// processes.
    _alive: Option<File>,
    content: PathBuf,
    target: PathBuf,
    scenario: PathBuf,
}

impl RunFolder {
    /// Starts a folder that will appear as `<output>/<scenario>/<run>`. Cleans up after dead
    /// processes first.
    ///
    /// # Errors
    /// When a name is not valid for a folder (`InvalidInput`), or the system reports an error; the
    /// error names the path.
    pub fn create(output: &Path, scenario: &str, run: &str) -> io::Result<Self> {
        let scenario = output.join(folder_name(scenario)?);
        let run = folder_name(run)?;
        fs::create_dir_all(&scenario).map_err(|error| located("create", &scenario, error))?;
        let _guard = lock_scenario(&scenario)?;
        clean_up(&scenario)?;
        let temporary = tempfile::Builder::new()
            .prefix(TEMPORARY_PREFIX)
            .tempdir_in(&scenario)
            .map_err(|error| located("create a temporary directory in", &scenario, error))?;
        let alive = lock_file(&temporary.path().join(LOCK))?;
        let content = temporary.path().join(run);
        fs::create_dir(&content).map_err(|error| located("create", &content, error))?;
        Ok(Self {
            temporary,
            _alive: alive,
            content,
            target: scenario.join(run),
            scenario,
        })
    }

    /// Removes what dead processes have left of runs of a scenario. Otherwise the next run does.
    ///
    /// # Errors
    /// When the system reports an error; the error names the path.
    pub fn clean_up(output: &Path, scenario: &str) -> io::Result<()> {
        let scenario = output.join(folder_name(scenario)?);
        let _guard = lock_scenario(&scenario)?;
        clean_up(&scenario)
    }

    /// The temporary folder for the run's files.
    pub fn path(&self) -> &Path {
        &self.content
    }

    /// Where the folder will be.
    pub fn target(&self) -> &Path {
        &self.target
    }

    /// Says that the results are incomplete. They then replace no earlier ones, but get the name
    /// `<run>-interrupted`. A second call changes nothing.
    pub fn mark_interrupted(&mut self) {
        if self.target.exists() && self.target.file_name() == self.content.file_name() {
            self.target.as_mut_os_string().push("-interrupted");
        }
    }

    /// Moves the folder to its target, where it replaces an earlier one, and returns the target.
    ///
    /// # Errors
    /// When the system reports an error. The earlier folder then remains, and this one is removed.
    pub fn commit(self) -> io::Result<PathBuf> {
        let _guard = lock_scenario(&self.scenario)?;
        swap_in(
            &self.content,
            &self.target,
            &self.temporary.path().join(OLD),
        )?;
        // The new folder is in place. If this fails, the next run removes what is left of the old
        // one.
        let _ = self.temporary.close();
        Ok(self.target)
    }
}

/// Checks that a name is a single component of a path, and cannot be that of a temporary directory.
fn folder_name(name: &str) -> io::Result<&str> {
    let mut components = Path::new(name).components();
    let plain = matches!(
        (components.next(), components.next()),
        (Some(Component::Normal(_)), None)
    );
    if plain && !name.starts_with('.') && !name.contains(['/', '\\', '\0']) {
        return Ok(name);
    }
    let message = format!("`{}` cannot name a folder", name.escape_debug());
    Err(io::Error::new(io::ErrorKind::InvalidInput, message))
}

/// Waits until no other run of the scenario creates, swaps or cleans up folders.
fn lock_scenario(scenario: &Path) -> io::Result<Option<File>> {
    lock_file(&scenario.join(".lock"))
}

/// Creates and locks a file; `None` if the file system has no locks.
fn lock_file(path: &Path) -> io::Result<Option<File>> {
    let file = create(path)?;
    match file.lock() {
        Ok(()) => Ok(Some(file)),
        Err(error) if error.kind() == io::ErrorKind::Unsupported => Ok(None),
        Err(error) => Err(located("lock", path, error)),
    }
}

/// Removes the temporary directories of dead processes, and restores the old folder that one had
/// moved aside.
fn clean_up(scenario: &Path) -> io::Result<()> {
    for name in names_in(scenario)? {
        let path = scenario.join(&name);
        if name.to_string_lossy().starts_with(TEMPORARY_PREFIX) && path.is_dir() && is_dead(&path) {
            put_back(&path, scenario)?;
            // Directories of other users may remain; they do no harm.
            let _ = fs::remove_dir_all(&path);
        }
    }
    Ok(())
}

fn names_in(folder: &Path) -> io::Result<Vec<OsString>> {
    let names = fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.file_name())).collect());
    names.map_err(|error| located("read", folder, error))
}

/// Whether the process that created a temporary directory is dead: its lock is free or missing. The
/// lock is created under the scenario's lock, which the caller holds, so a living process always
/// has one. In case of doubt the process is alive.
fn is_dead(temporary: &Path) -> bool {
    match File::open(temporary.join(LOCK)) {
        Ok(file) => file.try_lock().is_ok(),
        Err(error) => error.kind() == io::ErrorKind::NotFound,
    }
}

/// Restores the old folder if a process died after moving it aside and before moving the new one
/// in.
fn put_back(temporary: &Path, scenario: &Path) -> io::Result<()> {
    let old = temporary.join(OLD);
    if !old.is_dir() {
        return Ok(());
    }
    let runs = names_in(temporary)?
        .into_iter()
        .filter(|name| name != LOCK && name != OLD);
    let Some(target) = runs
        .map(|name| scenario.join(name))
        .find(|run| !run.exists())
    else {
        return Ok(());
    };
    fs::rename(&old, &target).map_err(|error| located("restore", &target, error))
}

/// Moves `content` to `target`, and an earlier `target` into the temporary directory.
fn swap_in(content: &Path, target: &Path, old: &Path) -> io::Result<()> {
    if fs::symlink_metadata(target).is_err() {
        return fs::rename(content, target).map_err(|error| located("create", target, error));
    }
    // Two directories are exchanged in one step where the system can.
    #[cfg(any(target_os = "linux", target_vendor = "apple"))]
    {
        use rustix::fs::{CWD, RenameFlags, renameat_with};
        if renameat_with(CWD, content, CWD, target, RenameFlags::EXCHANGE).is_ok() {
            return Ok(());
        }
    }
    move_aside_and_replace(content, target, old).map_err(|error| located("replace", target, error))
}

fn move_aside_and_replace(content: &Path, target: &Path, old: &Path) -> io::Result<()> {
    fs::rename(target, old)?;
    fs::rename(content, target).inspect_err(|_| _ = fs::rename(old, target))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entries(folder: &Path) -> Vec<String> {
        let entries = fs::read_dir(folder).unwrap();
        let mut names: Vec<String> = entries
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    }

    fn write_run(output: &Path, text: &str) -> PathBuf {
        let folder = RunFolder::create(output, "pair", "seed1").unwrap();
        fs::write(folder.path().join("summary.json"), text).unwrap();
        folder.commit().unwrap()
    }

    #[test]
    fn a_committed_folder_replaces_the_earlier_one_and_leaves_nothing_else() {
        let output = tempfile::tempdir().unwrap();
        let first = write_run(output.path(), "first");
        fs::write(first.join("only-in-first"), "").unwrap();
        let second = write_run(output.path(), "second");
        assert_eq!(first, second);
        assert_eq!(
            fs::read_to_string(second.join("summary.json")).unwrap(),
            "second"
        );
        assert_eq!(entries(&second), ["summary.json"]);
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed1"]);
    }

    #[test]
    fn a_dropped_folder_leaves_the_earlier_one_untouched() {
        let output = tempfile::tempdir().unwrap();
        let place = write_run(output.path(), "first");
        let folder = RunFolder::create(output.path(), "pair", "seed1").unwrap();
        fs::write(folder.path().join("summary.json"), "half").unwrap();
        drop(folder);
        assert_eq!(
            fs::read_to_string(place.join("summary.json")).unwrap(),
            "first"
        );
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed1"]);
    }

    #[test]
    fn concurrent_runs_of_one_scenario_do_not_clean_each_other_up() {
        let output = tempfile::tempdir().unwrap();
        let one = RunFolder::create(output.path(), "pair", "seed1").unwrap();
        let other = RunFolder::create(output.path(), "pair", "seed1").unwrap();
        fs::write(one.path().join("a"), "one").unwrap();
        fs::write(other.path().join("a"), "other").unwrap();
        other.commit().unwrap();
        let place = one.commit().unwrap();
        assert_eq!(fs::read_to_string(place.join("a")).unwrap(), "one");
    }

    #[test]
    fn many_threads_writing_one_run_leave_one_whole_folder() {
        let output = tempfile::tempdir().unwrap();
        std::thread::scope(|scope| {
            for thread in 0..4 {
                let output = output.path();
                scope.spawn(move || {
                    for _ in 0..5 {
                        write_run(output, &thread.to_string());
                    }
                });
            }
        });
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed1"]);
        assert_eq!(entries(&output.path().join("pair/seed1")), ["summary.json"]);
    }

    #[test]
    fn directories_of_a_dead_process_are_removed_and_its_old_folder_is_restored() {
        let output = tempfile::tempdir().unwrap();
        let dead = output.path().join("pair/.writing-dead");
        for folder in ["old", "seed7"] {
            fs::create_dir_all(dead.join(folder)).unwrap();
            fs::write(dead.join(folder).join("summary.json"), folder).unwrap();
        }
        fs::write(dead.join("lock"), "").unwrap();
        drop(RunFolder::create(output.path(), "pair", "seed1").unwrap());
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed7"]);
        let restored = fs::read_to_string(output.path().join("pair/seed7/summary.json")).unwrap();
        assert_eq!(restored, "old");
    }

    #[test]
    fn without_an_exchange_of_directories_the_old_one_is_restored_on_failure() {
        let place = tempfile::tempdir().unwrap();
        let [content, target, old] =
            ["content", "target", "old"].map(|name| place.path().join(name));
        for folder in [&content, &target] {
            fs::create_dir(folder).unwrap();
            fs::write(
                folder.join("a"),
                folder.file_name().unwrap().as_encoded_bytes(),
            )
            .unwrap();
        }
        move_aside_and_replace(&content, &target, &old).unwrap();
        assert_eq!(fs::read_to_string(target.join("a")).unwrap(), "content");
        assert_eq!(fs::read_to_string(old.join("a")).unwrap(), "target");
        fs::remove_dir_all(&old).unwrap();
        move_aside_and_replace(&content, &target, &old).unwrap_err();
        assert_eq!(fs::read_to_string(target.join("a")).unwrap(), "content");
    }

    #[test]
    fn names_that_would_leave_the_output_folder_are_refused() {
        let output = tempfile::tempdir().unwrap();
        for name in ["", ".", "..", "a/b", "/etc", "a\\b", ".writing-x", "nul\0"] {
            let error = RunFolder::create(output.path(), name, "seed1").unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::InvalidInput, "{name:?}");
        }
        assert_eq!(entries(output.path()), [""; 0]);
    }

    #[test]
    fn errors_name_the_path() {
        let output = tempfile::tempdir().unwrap();
        let file = output.path().join("file");
        fs::write(&file, "").unwrap();
        let error = RunFolder::create(&file, "pair", "seed1").unwrap_err();
        assert!(error.to_string().contains("file/pair"), "{error}");
    }
}

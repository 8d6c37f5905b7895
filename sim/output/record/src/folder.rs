//! The folder of a run, `output/<scenario>/<run>/`, which appears whole or not at all.
//!
//! ```text
//! output/<scenario>/.lock                      locked while folders are created, swapped or cleaned up
//! output/<scenario>/.writing-<random>/lock     locked by the writing process for as long as it lives
//! output/<scenario>/.writing-<random>/<run>/   everything is written here first, ...
//! output/<scenario>/<run>/                     ... and moved here in one step
//! output/<scenario>/.writing-<random>/.replaced/<run>/   the earlier folder, until it is dissolved
//! ```
//!
//! Of the earlier folder, only the files in its [`Manifest`] are removed. All others move to the new
//! folder.
//!
//! On most file systems of Linux and macOS two directories can be exchanged in one step. A process
//! that is killed at any moment then leaves either the old or the new folder. Elsewhere the old
//! folder is first moved aside. The next run of the scenario completes or undoes what a dead
//! process, whose lock is free, has begun. Files are not forced to disk, so a power failure may
//! damage them.

mod replaced;

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::path::{Component, Path, PathBuf};

use tempfile::TempDir;

use crate::Manifest;
use crate::file::located;

const TEMPORARY_PREFIX: &str = ".writing-";
const LOCK: &str = "lock";
const REPLACED: &str = ".replaced";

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
    /// When a name is not valid for a folder or is taken by something else (`InvalidInput`), or the
    /// system reports an error; the error names the path.
    pub fn create(output: &Path, scenario: &str, run: &str) -> io::Result<Self> {
        let scenario = output.join(folder_name(scenario)?);
        let run = folder_name(run)?;
        let target = scenario.join(run);
        if fs::symlink_metadata(&target).is_ok_and(|found| !found.is_dir()) {
            let message = format!(
                "{} is a file or a symbolic link, and the results need a folder of this name; move \
                 it, or choose another output folder",
                target.display()
            );
            return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
        }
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
            target,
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

    /// Moves the folder to its target, where it replaces the files that Huddle wrote before, and
    /// returns the target.
    ///
    /// # Errors
    /// When the system reports an error; the earlier folder then remains. Or when a file of the
    /// user's has the name of a result (`InvalidInput`); the error then says where the results are.
    pub fn commit(self) -> io::Result<PathBuf> {
        Manifest::create(&self.content)?;
        let _guard = lock_scenario(&self.scenario)?;
        let obstacle = replaced::obstacle(&self.target, &self.content)?;
        let mut target = self.target;
        // The results may have taken hours, so they are kept in any case.
        while replaced::obstacle(&target, &self.content)?.is_some() {
            target.as_mut_os_string().push("-new");
        }
        // From here on, the directory may hold files of the user's.
        let temporary = self.temporary.keep();
        let swapped = swap_in(&self.content, &target, &temporary.join(REPLACED));
        let removed = remove_temporary(&temporary, &self.scenario);
        swapped.and(removed)?;
        let Some(obstacle) = obstacle else {
            return Ok(target);
        };
        let message = format!(
            "huddle did not write {}, and does not replace it; the results are in {}",
            obstacle.display(),
            target.display()
        );
        Err(io::Error::new(io::ErrorKind::InvalidInput, message))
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
    let mut options = File::options();
    let file = options.write(true).create(true).truncate(false).open(path);
    let file = file.map_err(|error| located("create", path, error))?;
    match file.lock() {
        Ok(()) => Ok(Some(file)),
        Err(error) if error.kind() == io::ErrorKind::Unsupported => Ok(None),
        Err(error) => Err(located("lock", path, error)),
    }
}

/// Removes the temporary directories of dead processes.
fn clean_up(scenario: &Path) -> io::Result<()> {
    for name in names_in(scenario)? {
        let path = scenario.join(&name);
        if name.to_string_lossy().starts_with(TEMPORARY_PREFIX) && !path.is_symlink() {
            // Directories of other users may remain; they do no harm.
            let _ = if is_dead(&path) {
                remove_temporary(&path, scenario)
            } else {
                // It is empty if a process died before it had its lock.
                fs::remove_dir(&path)
            };
        }
    }
    Ok(())
}

fn names_in(folder: &Path) -> io::Result<Vec<OsString>> {
    let names = fs::read_dir(folder)
        .and_then(|entries| entries.map(|entry| Ok(entry?.file_name())).collect());
    names.map_err(|error| located("read", folder, error))
}

/// Whether the process that created a temporary directory is dead: its lock is free. In case of
/// doubt the process is alive.
fn is_dead(temporary: &Path) -> bool {
    File::open(temporary.join(LOCK)).is_ok_and(|file| file.try_lock().is_ok())
}

/// Removes a temporary directory. An earlier folder in it is dissolved, or restored if nothing has
/// taken its place.
fn remove_temporary(temporary: &Path, scenario: &Path) -> io::Result<()> {
    let aside = temporary.join(REPLACED);
    if aside.is_dir() {
        for name in names_in(&aside)? {
            let old = aside.join(&name);
            let target = scenario.join(&name);
            if target.exists() {
                replaced::dissolve(&old, &target)?;
            } else {
                fs::rename(&old, &target).map_err(|error| located("restore", &target, error))?;
            }
        }
    }
    // What cannot be removed yet is left to the next run, which needs the lock for that.
    for name in names_in(temporary)?.iter().filter(|name| *name != LOCK) {
        if fs::remove_dir_all(temporary.join(name)).is_err() {
            return Ok(());
        }
    }
    let _ = fs::remove_dir_all(temporary);
    Ok(())
}

/// Moves `content` to `target`, and an earlier `target` into the folder `aside`.
fn swap_in(content: &Path, target: &Path, aside: &Path) -> io::Result<()> {
    let Ok(earlier) = fs::symlink_metadata(target) else {
        return fs::rename(content, target).map_err(|error| located("create", target, error));
    };
    let old = aside.join(target.file_name().unwrap_or_default());
    let replace = || {
        fs::create_dir(aside)?;
        // A private folder stays private. Some file systems have no permissions.
        let _ = fs::set_permissions(content, earlier.permissions());
        // Two directories are exchanged in one step where the system can.
        #[cfg(any(target_os = "linux", target_vendor = "apple"))]
        {
            use rustix::fs::{CWD, RenameFlags, renameat_with};
            fs::rename(content, &old)?;
            if renameat_with(CWD, &old, CWD, target, RenameFlags::EXCHANGE).is_ok() {
                return Ok(());
            }
            fs::rename(&old, content)?;
        }
        fs::rename(target, &old)?;
        fs::rename(content, target)
    };
    replace().map_err(|error| located("replace", target, error))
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
        Manifest::add(&first, &[first.join("only-in-first")]).unwrap();
        let second = write_run(output.path(), "second");
        assert_eq!(first, second);
        assert_eq!(
            fs::read_to_string(second.join("summary.json")).unwrap(),
            "second"
        );
        assert_eq!(entries(&second), [Manifest::FILE_NAME, "summary.json"]);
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
        assert_eq!(
            entries(&output.path().join("pair/seed1")),
            [Manifest::FILE_NAME, "summary.json"]
        );
    }

    #[test]
    fn directories_of_a_dead_process_are_removed_and_its_old_folder_is_restored() {
        let output = tempfile::tempdir().unwrap();
        let dead = output.path().join("pair/.writing-dead");
        for folder in [".replaced/seed7", "seed7"] {
            fs::create_dir_all(dead.join(folder)).unwrap();
            fs::write(dead.join(folder).join("summary.json"), folder).unwrap();
        }
        fs::write(dead.join("lock"), "").unwrap();
        drop(RunFolder::create(output.path(), "pair", "seed1").unwrap());
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed7"]);
        let restored = fs::read_to_string(output.path().join("pair/seed7/summary.json")).unwrap();
        assert_eq!(restored, ".replaced/seed7");
    }

    #[test]
    fn files_of_the_user_come_back_if_a_process_dies_after_the_exchange() {
        let output = tempfile::tempdir().unwrap();
        let place = write_run(output.path(), "first");
        fs::write(place.join("notes.txt"), "mine").unwrap();
        let mut dying = RunFolder::create(output.path(), "pair", "seed1").unwrap();
        fs::write(dying.path().join("summary.json"), "second").unwrap();
        Manifest::create(dying.path()).unwrap();
        swap_in(dying.path(), &place, &dying.temporary.path().join(REPLACED)).unwrap();
        dying.temporary.disable_cleanup(true);
        drop(dying);

        RunFolder::clean_up(output.path(), "pair").unwrap();
        assert_eq!(entries(&output.path().join("pair")), [".lock", "seed1"]);
        let text = |name| fs::read_to_string(place.join(name)).unwrap();
        assert_eq!(
            [text("notes.txt"), text("summary.json")],
            ["mine", "second"]
        );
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

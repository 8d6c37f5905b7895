//! Files that a program holds in memory. Scenarios name them by paths at which there need not be
//! anything, and they are read like any other.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

fn files() -> MutexGuard<'static, BTreeMap<PathBuf, Arc<[u8]>>> {
    static FILES: Mutex<BTreeMap<PathBuf, Arc<[u8]>>> = Mutex::new(BTreeMap::new());
    FILES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A file that can be read until this is dropped.
#[derive(Debug)]
pub struct HeldFile(PathBuf);

impl HeldFile {
    /// Holds these bytes under an absolute path that no other has.
    pub fn new(path: PathBuf, content: &[u8]) -> Self {
        files().insert(path.clone(), content.into());
        Self(path)
    }
}

impl Drop for HeldFile {
    fn drop(&mut self) {
        files().remove(&self.0);
    }
}

/// The bytes that are held under a path, if any are.
pub fn content(path: &Path) -> Option<Arc<[u8]>> {
    files().get(path).cloned()
}

//! Standard input and pipes in place of files.
//!
//! A stream can be read only once, but a scenario is read again for each variant of a study, and to
//! quote its lines in diagnostics. So its bytes are kept until the process ends. Only what the
//! command line has [named](allow) is read: a pipe that a scenario names could block for ever.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::read_up_to;

/// The streams that may be read, each with its bytes once it has been.
type Streams = BTreeMap<PathBuf, Option<Vec<u8>>>;

fn streams() -> MutexGuard<'static, Streams> {
    static STREAMS: Mutex<Streams> = Mutex::new(BTreeMap::new());
    STREAMS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Lets a path be read in place of a file, if it is `-` or a pipe.
pub fn allow(path: &Path) {
    if is_standard_input(path) || is_pipe(path) {
        streams().entry(path.to_owned()).or_default();
    }
}

/// Whether a path is read as a stream.
pub fn is_stream(path: &Path) -> bool {
    streams().contains_key(path)
}

/// The folder to which the paths in a file are relative: for a stream, the working directory.
pub fn folder_of(file: &Path) -> &Path {
    match file.parent() {
        Some(folder) if !is_stream(file) => folder,
        _ => Path::new(""),
    }
}

/// The bytes of a stream, up to one beyond the limit.
pub(super) fn read(path: &Path, max: u64) -> io::Result<Vec<u8>> {
    let mut streams = streams();
    if let Some(Some(bytes)) = streams.get(path) {
        return Ok(bytes.clone());
    }
    let bytes = if is_standard_input(path) {
        read_up_to(io::stdin(), max)?
    } else {
        read_up_to(File::open(path)?, max)?
    };
    streams.insert(path.to_owned(), Some(bytes.clone()));
    Ok(bytes)
}

fn is_standard_input(path: &Path) -> bool {
    path == Path::new("-") || path == Path::new("/dev/stdin")
}

/// Whether a path leads to a pipe, such as the shell makes for `<(command)`.
pub fn is_pipe(path: &Path) -> bool {
    #[cfg(unix)]
    {
        use std::os::unix::fs::FileTypeExt;
        path.metadata().is_ok_and(|it| it.file_type().is_fifo())
    }
    #[cfg(not(unix))]
    {
        path.starts_with(r"\\.\pipe")
    }
}

//! One table of a run, written to memory in place of its folder.
//!
//! The same code writes a folder and a table that a program asks for. While [`table`] runs, all files
//! that this thread creates stay in memory, and all but those of the table are skipped.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Write};
use std::mem::DropGuard;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

thread_local! {
    static CAPTURE: RefCell<Option<Capture>> = const { RefCell::new(None) };
}

type Buffer = Arc<Mutex<Vec<u8>>>;

struct Capture {
    wanted: String,
    names: BTreeSet<String>,
    buffers: BTreeMap<String, Buffer>,
}

/// What was written in place of a folder.
#[derive(Debug)]
pub struct Captured {
    /// The names of all its tables.
    pub names: BTreeSet<String>,
    /// The files of the wanted table, by their endings: `csv`, `parquet` or both.
    pub files: BTreeMap<String, Vec<u8>>,
}

/// Lets `write` write the files of a run, and keeps those of the table with this name.
///
/// # Errors
/// Those of `write`.
pub fn table(name: &str, write: impl FnOnce() -> io::Result<()>) -> io::Result<Captured> {
    CAPTURE.set(Some(Capture {
        wanted: name.to_owned(),
        names: BTreeSet::new(),
        buffers: BTreeMap::new(),
    }));
    // Ends the capture, also after a panic.
    let _ending = DropGuard::new((), |()| drop(CAPTURE.take()));
    write()?;
    let Capture { names, buffers, .. } = CAPTURE.take().expect("it was just set");
    let content =
        |it: Buffer| std::mem::take(&mut *it.lock().unwrap_or_else(PoisonError::into_inner));
    let files = buffers
        .into_iter()
        .map(|(ending, it)| (ending, content(it)));
    Ok(Captured {
        names,
        files: files.collect(),
    })
}

/// A file that is being written.
pub struct Output(Target);

enum Target {
    File(File),
    Memory(Buffer),
    Skipped,
}

impl Output {
    pub(crate) fn create(path: &Path) -> io::Result<Self> {
        let captured = CAPTURE.with_borrow_mut(|it| Some(it.as_mut()?.target(path)));
        match captured {
            Some(target) => Ok(Self(target)),
            None => Ok(Self(Target::File(File::create(path)?))),
        }
    }

    /// Whether nobody will read it, so that it need not be filled.
    pub(crate) fn is_skipped(&self) -> bool {
        matches!(self.0, Target::Skipped)
    }
}

impl Capture {
    fn target(&mut self, path: &Path) -> Target {
        let [name, ending] = [path.file_stem(), path.extension()]
            .map(|part| part.unwrap_or_default().to_string_lossy().into_owned());
        if !matches!(&*ending, "csv" | "parquet") {
            return Target::Skipped;
        }
        let is_wanted = name == self.wanted;
        self.names.insert(name);
        if is_wanted {
            Target::Memory(Arc::clone(self.buffers.entry(ending).or_default()))
        } else {
            Target::Skipped
        }
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.0 {
            Target::File(file) => file.write(bytes),
            Target::Memory(it) => it
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .write(bytes),
            Target::Skipped => Ok(bytes.len()),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match &mut self.0 {
            Target::File(file) => file.flush(),
            Target::Memory(_) | Target::Skipped => Ok(()),
        }
    }
}

//! Traces of real programs, posted as `perf script` prints them, and kept as they came in the
//! folder `traces` beside the runs.
//!
//! A trace appears once it has arrived as a whole and can be read. Its file is named after the time
//! and the name that its sender gave it, in which all characters but letters, digits, `-` and `_`
//! are encoded. The number and the size of traces are limited; none is ever replaced.

use std::fs::{self, DirEntry, File};
use std::io::{self, BufReader, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use actix_web::http::StatusCode;
use actix_web::web::Payload;
use futures_util::StreamExt;
use huddle_sim::profile::perf::{self, Trace};
use huddle_sim::report::page::profile::{self, Shown};
use parking_lot::Mutex;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde::Serialize;
use tempfile::{Builder, NamedTempFile};

use super::milliseconds;
use super::refusal::Refusal;

/// Maximum number of traces that are kept.
const MAX_TRACES: usize = 100;

/// The largest trace, in bytes.
const MAX_TRACE_BYTES: u64 = 256 << 20;

/// Maximum length of a name in bytes. File names have up to 255, and each byte may be encoded with
/// three.
const MAX_NAME_BYTES: usize = 75;

/// The header with the name of a trace.
pub const NAME_HEADER: &str = "x-name";

const FOLDER: &str = "traces";
const SUFFIX: &str = ".txt";
/// Of traces that are still arriving. The list ignores them, as they have no time, but they count
/// towards the limit.
const TEMPORARY_PREFIX: &str = ".posted-";

/// An upload that has not grown for so long was abandoned.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(3_600);

/// Characters that are encoded in names of files.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');

/// The traces that are kept.
pub struct Traces {
    folder: PathBuf,
    /// Held while a trace reserves its slot, so that there are never too many.
    reserving: Mutex<()>,
    /// Held while a posted trace is read, as large ones take much memory.
    checking: Mutex<()>,
}

/// A trace as pages list it.
#[derive(Clone, Debug, Serialize)]
pub struct Listed {
    /// Its file name without the suffix.
    id: String,
    /// The name that its sender gave it.
    name: String,
    /// When it arrived, in milliseconds since the Unix epoch.
    when: u64,
    bytes: u64,
}

impl Traces {
    /// The traces beside the runs in a folder, which need not exist yet.
    pub fn new(runs: &Path) -> Self {
        Self {
            folder: runs.join(FOLDER),
            reserving: Mutex::default(),
            checking: Mutex::default(),
        }
    }

    /// All traces, the newest first.
    pub fn list(&self) -> Vec<Listed> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut traces: Vec<Listed> = entries.filter_map(|entry| listed(&entry)).collect();
        traces.sort_by(|one, other| other.id.cmp(&one.id));
        traces
    }

    /// Receives a trace into a temporary file, which [`Traces::keep`] then keeps.
    ///
    /// # Errors
    /// When it does not arrive as a whole, it is too large, too many are kept, or the system
    /// refuses.
    pub async fn receive(&self, mut body: Payload) -> Result<NamedTempFile, Refusal> {
        let mut file = self.reserve()?;
        let mut bytes = 0;
        let truncated = |error| format!("The trace did not arrive as a whole: {error}.");
        while let Some(chunk) = body.next().await {
            let chunk =
                chunk.map_err(|error| Refusal::new(StatusCode::BAD_REQUEST, truncated(error)))?;
            bytes += chunk.len() as u64;
            if bytes > MAX_TRACE_BYTES {
                let reason = format!(
                    "The trace is too large; the limit is {} MiB.",
                    MAX_TRACE_BYTES >> 20
                );
                return Err(Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, reason));
            }
            file.write_all(&chunk).map_err(storage_error)?;
        }
        Ok(file)
    }

    /// An empty file for a trace, if there are not too many, counting those that are still
    /// arriving.
    fn reserve(&self) -> Result<NamedTempFile, Refusal> {
        let _reserving = self.reserving.lock();
        fs::create_dir_all(&self.folder).map_err(storage_error)?;
        let entries = fs::read_dir(&self.folder).map_err(storage_error)?.flatten();
        if entries.filter(occupies_slot).count() >= MAX_TRACES {
            let folder = self.folder.display();
            let reason = format!(
                "{MAX_TRACES} traces are kept, and no more. To make room, delete files in \
                 {folder}."
            );
            return Err(Refusal::new(StatusCode::INSUFFICIENT_STORAGE, reason));
        }
        Builder::new()
            .prefix(TEMPORARY_PREFIX)
            .suffix(SUFFIX)
            .tempfile_in(&self.folder)
            .map_err(storage_error)
    }

    /// Keeps a trace under a name, if it can be read, and returns its id.
    ///
    /// # Errors
    /// When it is not a trace, or the system refuses. Nothing is left of it then.
    pub fn keep(&self, file: NamedTempFile, name: &str) -> Result<String, Refusal> {
        let shown = &name.trim()[..name.trim().floor_char_boundary(MAX_NAME_BYTES)];
        let shown = if shown.is_empty() { "trace" } else { shown };
        let _checking = self.checking.lock();
        read(file.path(), shown)?;
        let name = utf8_percent_encode(shown, ENCODED);
        let first = milliseconds(SystemTime::now());
        // Two traces of the same name may arrive in the same moment.
        let free = (first..)
            .map(|when| format!("{when}-{name}"))
            .find(|id| !self.file(id).exists());
        let id = free.expect("there are more moments than traces");
        file.persist_noclobber(self.file(&id))
            .map_err(|error| storage_error(error.error))?;
        Ok(id)
    }

    /// The page of one trace, or of two that are compared.
    ///
    /// # Errors
    /// When there is no such trace, or it cannot be read any more.
    pub fn page(&self, ids: &[String]) -> Result<String, Refusal> {
        if !(1..=2).contains(&ids.len()) {
            return Err(Refusal::new(
                StatusCode::BAD_REQUEST,
                "One trace can be shown, or two compared.",
            ));
        }
        let mut traces = Vec::new();
        for id in ids {
            let Listed { id, name, .. } = self.find(id)?;
            traces.push((read(&self.file(&id), &name)?, name));
        }
        let shown = traces
            .iter()
            .map(|(trace, name)| Shown::of_trace(name.clone(), trace));
        Ok(profile::html(&shown.collect::<Vec<_>>()))
    }

    /// A trace as it was posted.
    ///
    /// # Errors
    /// When there is no such trace, or the system refuses.
    pub fn posted(&self, id: &str) -> Result<Vec<u8>, Refusal> {
        fs::read(self.file(&self.find(id)?.id)).map_err(storage_error)
    }

    /// Looks a trace up among all, so that no path is made of what a browser sends.
    fn find(&self, id: &str) -> Result<Listed, Refusal> {
        let found = self.list().into_iter().find(|listed| listed.id == id);
        found.ok_or_else(|| {
            Refusal::new(
                StatusCode::NOT_FOUND,
                "There is no such trace. Traces are listed at /.",
            )
        })
    }

    fn file(&self, id: &str) -> PathBuf {
        self.folder.join(format!("{id}{SUFFIX}"))
    }
}

/// Whether a file is a trace, or one that is still arriving. Removes one whose upload was
/// abandoned, or whose server was ended.
fn occupies_slot(entry: &DirEntry) -> bool {
    if !entry
        .file_name()
        .to_string_lossy()
        .starts_with(TEMPORARY_PREFIX)
    {
        return listed(entry).is_some();
    }
    let age = entry
        .metadata()
        .and_then(|it| it.modified())
        .ok()
        .and_then(|time| time.elapsed().ok());
    age < Some(UPLOAD_TIMEOUT) || fs::remove_file(entry.path()).is_err()
}

/// A file as pages list it; `None` if it is not a trace.
fn listed(entry: &DirEntry) -> Option<Listed> {
    let file = entry.file_name().into_string().ok()?;
    let id = file.strip_suffix(SUFFIX)?;
    let (when, name) = id.split_once('-')?;
    let metadata = entry
        .metadata()
        .ok()
        .filter(|metadata| metadata.is_file())?;
    let name = percent_decode_str(name).decode_utf8_lossy().into_owned();
    Some(Listed {
        id: id.to_owned(),
        name,
        when: when.parse().ok()?,
        bytes: metadata.len(),
    })
}

fn read(file: &Path, name: &str) -> Result<Trace, Refusal> {
    let source = File::open(file).map_err(storage_error)?;
    Ok(perf::read(
        Path::new(name),
        BufReader::with_capacity(1 << 16, source),
        None,
    )?)
}

fn storage_error(error: io::Error) -> Refusal {
    Refusal::system(format!("The system refuses to keep the trace: {error}."))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn posted(traces: &Traces, text: &str) -> NamedTempFile {
        let mut file = traces.reserve().unwrap();
        file.write_all(text.as_bytes()).unwrap();
        file
    }

    #[test]
    fn a_trace_is_kept_as_it_came_under_any_name() {
        let place = tempfile::tempdir().unwrap();
        let traces = Traces::new(place.path());
        let text = "fn 1 [000] 1.5: cycles:\n\t1 main (/fn)\n";
        let long = "界".repeat(300);
        for name in ["../../etc/passwd", "<b>ü</b>", "a b", "", "a b", &long] {
            let id = traces.keep(posted(&traces, text), name).unwrap();
            assert_eq!(traces.posted(&id).unwrap(), text.as_bytes());
        }
        let names: Vec<String> = traces
            .list()
            .into_iter()
            .map(|listed| listed.name)
            .collect();
        assert_eq!(names.len(), 6);
        assert!(
            [
                "../../etc/passwd",
                "<b>ü</b>",
                "a b",
                "trace",
                &"界".repeat(25)
            ]
            .iter()
            .all(|name| names.contains(&(*name).to_owned())),
            "{names:?}"
        );
        assert_eq!(
            fs::read_dir(place.path()).unwrap().count(),
            1,
            "nothing is written elsewhere"
        );
    }

    #[test]
    fn what_is_no_trace_is_refused_and_leaves_nothing() {
        let place = tempfile::tempdir().unwrap();
        let traces = Traces::new(place.path());
        let Refusal { status, reason } = traces.keep(posted(&traces, "<html>"), "x").unwrap_err();
        assert_eq!(status, StatusCode::UNPROCESSABLE_ENTITY);
        assert!(reason.contains("x:1:1"), "{reason}");
        assert_eq!(fs::read_dir(&traces.folder).unwrap().count(), 0);
    }

    #[test]
    fn no_more_traces_are_accepted_than_the_limit_and_arriving_ones_count() {
        let place = tempfile::tempdir().unwrap();
        let traces = Traces::new(place.path());
        let text = "fn 1 [000] 1.5: cycles:\n";
        for _ in 1..MAX_TRACES {
            traces.keep(posted(&traces, text), "x").unwrap();
        }
        let arriving = posted(&traces, text);
        assert_eq!(
            traces.reserve().unwrap_err().status,
            StatusCode::INSUFFICIENT_STORAGE
        );
        traces.keep(arriving, "x").unwrap();
        assert_eq!(traces.list().len(), MAX_TRACES);
        assert_eq!(
            traces.reserve().unwrap_err().status,
            StatusCode::INSUFFICIENT_STORAGE
        );
    }

    #[test]
    fn uploads_that_were_given_up_long_ago_make_room() {
        let place = tempfile::tempdir().unwrap();
        let traces = Traces::new(place.path());
        let left: Vec<_> = (0..MAX_TRACES).map(|_| posted(&traces, "fn")).collect();
        assert!(traces.reserve().is_err());
        left[0]
            .as_file()
            .set_modified(SystemTime::now() - 2 * UPLOAD_TIMEOUT)
            .unwrap();
        assert!(traces.reserve().is_ok() && !left[0].path().exists());
    }
}

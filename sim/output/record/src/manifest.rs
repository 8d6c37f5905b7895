//! Which files in the folder of a run or a study are Huddle's own. Only these may be replaced.
//!
//! ```text
//! .huddle-files.json   {"graph.json": "297:8f3a09c1", "inputs/jobs.csv": "45:02b91d7e", ...}
//! ```
//!
//! Each file has its length and checksum there, which tell whether somebody has edited it.

mod inferred;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use flate2::CrcReader;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use walkdir::WalkDir;

use crate::Summary;
use crate::file::{located, read_json, write_json};

/// The files that Huddle has written into a folder.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Manifest(BTreeMap<String, Option<String>>);

/// Whose file something in a folder is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ownership {
    /// It is as Huddle wrote it.
    Own,
    /// Huddle wrote it, but it has changed since.
    Edited,
    /// Huddle did not write it.
    Foreign,
}

impl Manifest {
    /// Name of its file.
    pub const FILE_NAME: &str = ".huddle-files.json";

    /// The manifest of a folder. Without one, only files that are clearly Huddle's count as such.
    pub fn read(folder: &Path) -> Self {
        read_json(&folder.join(Self::FILE_NAME)).unwrap_or_else(|_| {
            let names = inferred::own_files(folder).into_iter();
            Self(names.map(|name| (name, None)).collect())
        })
    }

    /// Enters files that were written into a finished folder, such as its page.
    ///
    /// # Errors
    /// When a file cannot be read, or the manifest cannot be written; the error names the file.
    pub fn add(folder: &Path, files: &[PathBuf]) -> io::Result<()> {
        Self::read(folder).write_with(folder, files)
    }

    /// Writes the manifest of a new folder, in which all files are Huddle's.
    pub(crate) fn create(folder: &Path) -> io::Result<()> {
        let mut files = Vec::new();
        for entry in WalkDir::new(folder) {
            let entry = entry?;
            if entry.file_type().is_file() && entry.file_name() != Self::FILE_NAME {
                files.push(entry.into_path());
            }
        }
        Self::default().write_with(folder, &files)
    }

    fn write_with(mut self, folder: &Path, files: &[PathBuf]) -> io::Result<()> {
        for file in files {
            let name = key(file.strip_prefix(folder).map_err(io::Error::other)?);
            // The summary has wall-clock times, and equal runs must have equal manifests.
            let fingerprint = if name == Summary::FILE_NAME {
                None
            } else {
                Some(fingerprint(file).map_err(|error| located("read", file, error))?)
            };
            self.0.insert(name, fingerprint);
        }
        write_json(&folder.join(Self::FILE_NAME), &self)
    }

    /// Whose file `name` in the folder is. A symbolic link is never Huddle's own.
    pub fn ownership(&self, folder: &Path, name: &Path) -> Ownership {
        let Some(written) = self.0.get(&key(name)) else {
            return Ownership::Foreign;
        };
        let path = folder.join(name);
        let is_unchanged = |written: &String| fingerprint(&path).is_ok_and(|now| now == *written);
        if is_regular(&path) && written.as_ref().is_none_or(is_unchanged) {
            Ownership::Own
        } else {
            Ownership::Edited
        }
    }

    /// Whether Huddle has written a file of this name.
    pub fn lists(&self, name: &Path) -> bool {
        self.0.contains_key(&key(name))
    }

    /// Whether Huddle has written a file into this subfolder.
    pub(crate) fn has_files_in(&self, subfolder: &Path) -> bool {
        let prefix = key(subfolder) + "/";
        self.0.keys().any(|name| name.starts_with(&prefix))
    }
}

/// Whether two paths are regular files with the same contents.
pub(crate) fn are_copies(one: &Path, other: &Path) -> bool {
    is_regular(one)
        && is_regular(other)
        && matches!((fingerprint(one), fingerprint(other)), (Ok(one), Ok(other)) if one == other)
}

fn is_regular(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok_and(|metadata| metadata.is_file())
}

/// A relative path as it is written on every system.
fn key(name: &Path) -> String {
    name.iter().map(|part| part.to_string_lossy()).join("/")
}

fn fingerprint(file: &Path) -> io::Result<String> {
    let mut reader = CrcReader::new(File::open(file)?);
    let length = io::copy(&mut reader, &mut io::sink())?;
    Ok(format!("{length}:{:08x}", reader.crc().sum()))
}

//! A list of entries that grows. The latest are in memory, and the others in a file. Each entry
//! follows its length and its checksum.

use std::fs::{self, File};
use std::io::{BufReader, Cursor, Read, Write};
use std::path::{Path, PathBuf};

use huddle_problem::diagnostic::located;

use crate::checkpoints::CheckpointError;

/// No more bytes are held in memory. Runs that soon end leave no file.
const MAX_HELD: usize = 1 << 23;

/// Bytes of the length and the checksum of an entry.
const HEAD: u64 = 12;

pub struct Log {
    /// Without one, everything stays in memory.
    path: Option<PathBuf>,
    /// Number of bytes in the file.
    written: u64,
    held: Vec<u8>,
}

impl Log {
    /// An empty log.
    pub fn new(path: Option<PathBuf>) -> Self {
        Self {
            path,
            written: 0,
            held: Vec::new(),
        }
    }

    /// Goes on from when the file was saved with this length, and forgets what was added later.
    ///
    /// # Errors
    /// If it is not that long, or cannot be read.
    pub fn resume(&mut self, length: u64) -> Result<(), CheckpointError> {
        if let Some(path) = &self.path
            && !fs::metadata(path).is_ok_and(|file| file.len() >= length)
        {
            return Err(damaged(path));
        }
        self.written = length;
        self.held = Vec::new();
        Ok(())
    }

    pub fn add(&mut self, entry: &[u8]) -> Result<(), CheckpointError> {
        self.held.extend((entry.len() as u64).to_le_bytes());
        self.held.extend(crc32fast::hash(entry).to_le_bytes());
        self.held.extend_from_slice(entry);
        if self.held.len() > MAX_HELD {
            self.write().map(drop)
        } else {
            Ok(())
        }
    }

    /// Moves what is held to the file, if there is to be one.
    fn write(&mut self) -> Result<Option<File>, CheckpointError> {
        let Some(path) = &self.path else {
            return Ok(None);
        };
        let append = || {
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            let mut file = File::options().create(true).append(true).open(path)?;
            file.set_len(self.written)?;
            file.write_all(&self.held).map(|()| file)
        };
        let file = append().map_err(|error| located("write", path, error))?;
        self.written += self.held.len() as u64;
        self.held.clear();
        Ok(Some(file))
    }

    /// Makes sure that the file has all entries. Returns its length.
    pub fn save(&mut self) -> Result<u64, CheckpointError> {
        self.write()?.map_or(Ok(()), |file| file.sync_all())?;
        Ok(self.written)
    }

    /// All entries from the first one on. Those in memory are taken out.
    pub fn entries(&mut self) -> Result<Entries, CheckpointError> {
        let left = self.written + self.held.len() as u64;
        let held = Cursor::new(std::mem::take(&mut self.held));
        let bytes: Box<dyn Read + Send> = match self.path.as_ref().filter(|_| self.written > 0) {
            Some(path) => Box::new(
                BufReader::new(File::open(path)?)
                    .take(self.written)
                    .chain(held),
            ),
            None => Box::new(held),
        };
        Ok(Entries {
            path: self.path.clone().unwrap_or_default(),
            bytes,
            left,
        })
    }
}

/// Reads the entries of a log.
pub struct Entries {
    path: PathBuf,
    bytes: Box<dyn Read + Send>,
    /// How many bytes are left.
    left: u64,
}

impl Entries {
    pub fn is_over(&self) -> bool {
        self.left == 0
    }

    /// The next entry.
    ///
    /// # Errors
    /// If there is none, or the file is damaged.
    pub fn read(&mut self) -> Result<Vec<u8>, CheckpointError> {
        let mut length = [0; 8];
        let mut checksum = [0; 4];
        self.left = self
            .left
            .checked_sub(HEAD)
            .ok_or_else(|| damaged(&self.path))?;
        self.bytes.read_exact(&mut length)?;
        self.bytes.read_exact(&mut checksum)?;
        let length = u64::from_le_bytes(length);
        self.left = self
            .left
            .checked_sub(length)
            .ok_or_else(|| damaged(&self.path))?;
        let mut entry = vec![0; length as usize];
        self.bytes.read_exact(&mut entry)?;
        if crc32fast::hash(&entry).to_le_bytes() == checksum {
            Ok(entry)
        } else {
            Err(damaged(&self.path))
        }
    }
}

fn damaged(path: &Path) -> CheckpointError {
    // Each process has a folder of its own in that of the checkpoints, and they can only start over
    // together.
    CheckpointError::Damaged {
        file: path.to_owned(),
        folder: path.ancestors().nth(2).unwrap_or(path).to_owned(),
    }
}

//! What became of each job, as read back from `jobs.parquet`, which has the exact names.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::record::{Field, Row};

use crate::FileError;
use crate::file::{MAX_WHOLE_BYTES, ReadError, read_file};

/// A row of the table of jobs.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredJob {
    /// Its number, from 0 by time of arrival.
    pub job: usize,
    /// The name of its kind.
    pub kind: String,
    /// Its state at the end, in words.
    pub state: String,
    /// The nodes on which it ran last, as the table lists them.
    pub nodes: String,
    /// Why it found no node.
    pub why: Option<String>,
}

impl StoredJob {
    /// Name of the table in the folder of a run. At the record level `summary`, there is none.
    pub const FILE_NAME: &str = "jobs.parquet";

    /// Reads all jobs from the folder of a run.
    ///
    /// # Errors
    /// When the table is missing or damaged.
    pub fn read_all(folder: &Path) -> Result<Vec<Self>, ReadError> {
        read_file(&folder.join(Self::FILE_NAME), MAX_WHOLE_BYTES, |file| {
            let read = || -> Result<Vec<Self>, FileError> {
                let table = SerializedFileReader::new(file)?;
                let rows = table.get_row_iter(None)?.enumerate();
                rows.map(|(job, row)| Self::of(job, &row?)).collect()
            };
            catch_unwind(AssertUnwindSafe(read)).unwrap_or(Err(FileError::ParquetPanic))
        })
    }

    fn of(job: usize, row: &Row) -> Result<Self, FileError> {
        let text =
            |column: &'static str| match row.get_column_iter().find(|(name, _)| *name == column) {
                Some((_, Field::Str(text))) => Ok(text.clone()),
                Some((_, Field::Null)) => Ok(String::new()),
                _ => Err(FileError::MissingColumn(column)),
            };
        Ok(Self {
            job,
            kind: text("kind")?,
            state: text("state")?,
            nodes: text("nodes")?,
            why: Some(text("why")?).filter(|why| !why.is_empty()),
        })
    }
}

//! Reads the events of a run back, row by row.
//!
//! A damaged Parquet file may claim anything. So columns are found by name and their types are
//! checked, counts in the file only limit loops, and a page that claims too many values is refused
//! before it is decoded.

use std::fs::File;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::vec::IntoIter;

use huddle_problem::event::MessageKind;
use huddle_problem::model::Credits;
use huddle_problem::plan::Nanos;
use itertools::Itertools;
use parquet::column::page::{Page, PageMetadata, PageReader};
use parquet::column::reader::ColumnReaderImpl;
use parquet::data_type::{ByteArrayType, DataType, Int32Type, Int64Type};
use parquet::errors::{ParquetError, Result};
use parquet::file::reader::{FileReader, RowGroupReader, SerializedFileReader};

use super::{EventFormat, HEADER, READ_COLUMNS};
use crate::FileError;
use crate::file::{CsvReader, ReadError, if_present, read_file};
use crate::parquet::check_seal;

/// Rows decoded at a time.
const BATCH_ROWS: usize = 8192;

/// Maximum number of dictionary values, more than there are kinds of events. Limits the memory that
/// a damaged page header can claim.
const MAX_DICTIONARY_VALUES: u32 = 1024;

/// Maximum number of values in one page.
const MAX_PAGE_VALUES: u32 = 1 << 24;

/// The values of the column `kind`, the most frequent first.
const KINDS: [&str; 17] = [
    "sent",
    "delivered",
    "state_changed",
    "started",
    "bid",
    "bid_withdrawn",
    "assigned",
    "lost",
    "stopped",
    "restarted",
    "doubled",
    "job_arrived",
    "job_started",
    "job_interrupted",
    "job_finished",
    "job_refused",
    "job_abandoned",
];

/// The columns of an event that are read back.
#[derive(Clone, Copy, Debug)]
pub struct EventRow {
    pub at: Nanos,
    pub node: u32,
    /// Name of the kind of event.
    pub kind: &'static str,
    pub peer: Option<u32>,
    pub request: Option<u32>,
    pub credits: Option<Credits>,
    pub bytes: Option<u32>,
    pub message: Option<MessageKind>,
}

/// Receives each row, and may refuse it.
type Receiver<'a> = &'a mut dyn FnMut(&EventRow) -> Result<(), FileError>;

/// Passes all events in a run's folder on, in file order. Returns their file, if events were
/// recorded. If there are two files, the Parquet file is read.
///
/// # Errors
/// When the file is damaged or cut off, or belongs to another run.
pub fn read_events(folder: &Path, take: Receiver) -> Result<Option<PathBuf>, ReadError> {
    for format in EventFormat::ALL {
        let read = |file| match format {
            EventFormat::Csv => read_csv(file, take),
            // Some damage makes the Parquet library panic. What was taken until then is not used.
            EventFormat::Parquet => catch_unwind(AssertUnwindSafe(|| read_parquet(file, take)))
                .unwrap_or_else(|_| Err(FileError::ParquetPanic)),
        };
        let path = folder.join(format.file_name());
        if if_present(&path, |path| read_file(path, u64::MAX, read))?.is_some() {
            return Ok(Some(path));
        }
    }
    Ok(None)
}

fn event_kind(name: &[u8]) -> Result<&'static str, FileError> {
    let known = KINDS.iter().find(|kind| kind.as_bytes() == name);
    known
        .copied()
        .ok_or_else(|| FileError::UnknownEventKind(name.to_vec()))
}

fn message_kind(name: &[u8]) -> Result<MessageKind, FileError> {
    let known = MessageKind::ALL
        .iter()
        .find(|kind| kind.name().as_bytes() == name);
    known
        .copied()
        .ok_or_else(|| FileError::UnknownMessageKind(name.to_vec()))
}

fn read_csv(file: File, take: Receiver) -> Result<(), FileError> {
    let table = CsvReader::new(file)?;
    let columns = table.header.len().max(READ_COLUMNS);
    if !table.header.iter().eq(HEADER.split(',').take(columns)) {
        return Err(FileError::Header(HEADER));
    }
    table.for_each_row(|row| {
        let credits = row.text(5).map(|_| row.finite(5)).transpose()?;
        take(&EventRow {
            at: row.number(0)?,
            node: row.number(1)?,
            kind: event_kind(row.text(2).unwrap_or_default().as_bytes())?,
            peer: row.optional(3)?,
            request: row.optional(4)?,
            credits: credits.map(|credits| Credits::from_micros((credits * 1e6).round() as i64)),
            bytes: row.optional(7)?,
            message: row
                .text(10)
                .map(|name| message_kind(name.as_bytes()))
                .transpose()?,
        })
    })
}

fn read_parquet(file: File, take: Receiver) -> Result<(), FileError> {
    let reader = SerializedFileReader::new(file.try_clone()?)?;
    check_seal(&file, reader.metadata())?;
    for number in 0..reader.num_row_groups() {
        let group = reader.get_row_group(number).map_err(FileError::from);
        group
            .and_then(|group| read_group(&*group, take))
            .map_err(|reason| FileError::InRowGroup {
                number,
                reason: Box::new(reason),
            })?;
    }
    Ok(())
}

fn read_group(group: &dyn RowGroupReader, take: Receiver) -> Result<(), FileError> {
    let mut time = Column::<Int64Type>::open(group, "time_ns", false)?;
    let mut node = Column::<Int32Type>::open(group, "node", false)?;
    let mut kind = Column::<ByteArrayType>::open(group, "kind", false)?;
    let mut peer = Column::<Int32Type>::open(group, "peer", true)?;
    let mut request = Column::<Int32Type>::open(group, "request", true)?;
    let mut credits = Column::<Int64Type>::open(group, "credits", true)?;
    let mut bytes = Column::<Int32Type>::open(group, "bytes", true)?;
    let mut message = Column::<ByteArrayType>::open(group, "message", true)?;
    let rows = u64::try_from(group.metadata().num_rows()).map_err(|_| FileError::MissingRows)?;
    for _ in 0..rows {
        take(&EventRow {
            at: time.required()?.cast_unsigned(),
            node: node.required()?.cast_unsigned(),
            kind: event_kind(kind.required()?.data())?,
            peer: peer.next()?.map(i32::cast_unsigned),
            request: request.next()?.map(i32::cast_unsigned),
            credits: credits.next()?.map(Credits::from_micros),
            bytes: bytes.next()?.map(i32::cast_unsigned),
            message: message
                .next()?
                .map(|name| message_kind(name.data()))
                .transpose()?,
        })?;
    }
    Ok(())
}

/// A column of a row group, which is decoded a batch at a time.
struct Column<T: DataType> {
    reader: ColumnReaderImpl<T>,
    /// For each remaining row of the batch, 1 if it has a value.
    levels: IntoIter<i16>,
    values: IntoIter<T::T>,
}

impl<T: DataType> Column<T> {
    fn open(
        group: &dyn RowGroupReader,
        name: &'static str,
        nullable: bool,
    ) -> Result<Self, FileError> {
        let found = group
            .metadata()
            .schema_descr()
            .columns()
            .iter()
            .find_position(|column| {
                column.path().string() == name
                    && column.physical_type() == T::get_physical_type()
                    && (column.max_def_level(), column.max_rep_level()) == (nullable.into(), 0)
            });
        let (position, column) = found.ok_or(FileError::MissingColumn(name))?;
        let pages = GuardedPages(group.get_column_page_reader(position)?);
        let reader = ColumnReaderImpl::new(column.clone(), Box::new(pages));
        Ok(Self {
            reader,
            levels: IntoIter::default(),
            values: IntoIter::default(),
        })
    }

    /// The next cell; `None` if it is empty.
    fn next(&mut self) -> Result<Option<T::T>, FileError> {
        match self.levels.next() {
            Some(0) => Ok(None),
            Some(_) => Ok(self.values.next()),
            None => self.read_batch().and_then(|()| self.next()),
        }
    }

    fn read_batch(&mut self) -> Result<(), FileError> {
        let mut levels = Vec::new();
        let mut values = Vec::new();
        let (rows, ..) =
            self.reader
                .read_records(BATCH_ROWS, Some(&mut levels), None, &mut values)?;
        // A column that cannot be empty has no levels in the file.
        levels.resize(rows, 1);
        self.levels = levels.into_iter();
        self.values = values.into_iter();
        if rows == 0 {
            Err(FileError::MissingRows)
        } else {
            Ok(())
        }
    }

    fn required(&mut self) -> Result<T::T, FileError> {
        self.next()?.ok_or(FileError::MissingValue)
    }
}

/// Refuses pages that claim too many values, before memory is allocated for them.
struct GuardedPages(Box<dyn PageReader>);

impl Iterator for GuardedPages {
    type Item = Result<Page>;

    fn next(&mut self) -> Option<Self::Item> {
        self.get_next_page().transpose()
    }
}

impl PageReader for GuardedPages {
    fn get_next_page(&mut self) -> Result<Option<Page>> {
        let Some(page) = self.0.get_next_page()? else {
            return Ok(None);
        };
        let most = if page.is_dictionary_page() {
            MAX_DICTIONARY_VALUES
        } else {
            MAX_PAGE_VALUES
        };
        if page.num_values() > most {
            return Err(ParquetError::General(format!(
                "a page claims {} values",
                page.num_values()
            )));
        }
        Ok(Some(page))
    }

    fn peek_next_page(&mut self) -> Result<Option<PageMetadata>> {
        self.0.peek_next_page()
    }

    fn skip_next_page(&mut self) -> Result<()> {
        self.0.skip_next_page()
    }
}

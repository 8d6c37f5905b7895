//! Writes Parquet files row by row, for events and for all other tables. Memory is bounded, as rows
//! are written in groups.
//!
//! A file can have a *seal* in its footer: the number of rows, and the length and checksum (CRC-32)
//! of all bytes before the footer. The format's own checksums do not cover page headers, where a
//! single wrong bit changes what is read.

use std::fs::File;
use std::io::{self, Read, Seek};

use bytes::Bytes;
use flate2::CrcWriter;
use itertools::Itertools;
use parquet::basic::Compression;
use parquet::column::writer::{ColumnWriter, ColumnWriterImpl};
use parquet::data_type::{ByteArray, DataType};
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::{KeyValue, ParquetMetaData};
use parquet::file::properties::WriterPropertiesBuilder;
use parquet::file::writer::SerializedFileWriter;
use parquet::schema::types::Type;

use crate::FileError;
use crate::memory::Output;
use crate::table::Cell;

/// Key of the seal among the footer's metadata.
const SEAL_KEY: &str = "huddle.seal";

/// Writes rows to a Parquet file.
pub struct ParquetWriter {
    file: SerializedFileWriter<CrcWriter<Output>>,
    columns: Vec<Column>,
    rows: u64,
    group_rows: u64,
}

/// The cells of a column in the current group of rows.
#[derive(Clone, Default)]
struct Column {
    /// For each row, 1 if it has a value.
    levels: Vec<i16>,
    /// The bits of numbers and Booleans. The schema says how to read them.
    bits: Vec<u64>,
    texts: Vec<ByteArray>,
}

impl ParquetWriter {
    /// Begins a file with so many rows per group.
    pub fn new(
        file: Output,
        schema: Type,
        options: WriterPropertiesBuilder,
        group_rows: u64,
    ) -> io::Result<Self> {
        // With a fixed author, another version of the library writes the same bytes.
        let options = options
            .set_created_by("huddle".to_owned())
            .set_compression(Compression::SNAPPY);
        let columns = vec![Column::default(); schema.get_fields().len()];
        let file =
            SerializedFileWriter::new(CrcWriter::new(file), schema.into(), options.build().into());
        Ok(Self {
            file: file.map_err(into_io)?,
            columns,
            rows: 0,
            group_rows,
        })
    }

    /// Adds a row, with one cell per column.
    pub fn push(&mut self, cells: &[Cell]) -> io::Result<()> {
        for (position, column) in self.columns.iter_mut().enumerate() {
            column
                .levels
                .push(!matches!(cells[position], Cell::Empty) as i16);
            match &cells[position] {
                Cell::Empty => {}
                Cell::Integer(number) => column.bits.push(*number),
                Cell::Number(number) | Cell::Literal(number, _) => {
                    column.bits.push(number.to_bits());
                }
                Cell::Boolean(value) => column.bits.push(u64::from(*value)),
                Cell::Credits(credits) => column.bits.push(credits.micros().cast_unsigned()),
                Cell::Word(word) => column
                    .texts
                    .push(Bytes::from_static(word.as_bytes()).into()),
                Cell::Text(text) => column.texts.push(text.as_str().into()),
            }
        }
        self.rows += 1;
        if self.rows.is_multiple_of(self.group_rows) {
            self.write_group().map_err(into_io)
        } else {
            Ok(())
        }
    }

    /// Writes the last rows and the footer.
    pub fn finish(mut self, sealed: bool) -> io::Result<()> {
        if !self.rows.is_multiple_of(self.group_rows) {
            self.write_group().map_err(into_io)?;
        }
        if sealed {
            self.file.flush()?;
            let seal = format!(
                "{} {} {:08x}",
                self.rows,
                self.file.bytes_written(),
                self.file.inner().crc().sum()
            );
            self.file
                .append_key_value_metadata(KeyValue::new(SEAL_KEY.to_owned(), seal));
        }
        self.file.finish().map(drop).map_err(into_io)
    }

    fn write_group(&mut self) -> Result<()> {
        let mut group = self.file.next_row_group()?;
        for column in &mut self.columns {
            let mut writer = group.next_column()?.expect("the schema has this column");
            // Unsigned numbers keep their bits; the schema marks them as unsigned.
            match writer.untyped() {
                ColumnWriter::Int32ColumnWriter(writer) => column.write(writer, |bits| bits as i32),
                ColumnWriter::Int64ColumnWriter(writer) => column.write(writer, u64::cast_signed),
                ColumnWriter::DoubleColumnWriter(writer) => column.write(writer, f64::from_bits),
                ColumnWriter::BoolColumnWriter(writer) => column.write(writer, |bits| bits == 1),
                ColumnWriter::ByteArrayColumnWriter(writer) => {
                    writer.write_batch(&column.texts, Some(&column.levels), None)
                }
                _ => unreachable!("no table has other types"),
            }?;
            writer.close()?;
            column.levels.clear();
            column.bits.clear();
            column.texts.clear();
        }
        group.close().map(drop)
    }
}

impl Column {
    fn write<T: DataType>(
        &self,
        writer: &mut ColumnWriterImpl<T>,
        value: impl Fn(u64) -> T::T,
    ) -> Result<usize> {
        writer.write_batch(
            &self.bits.iter().map(|bits| value(*bits)).collect_vec(),
            Some(&self.levels),
            None,
        )
    }
}

/// Compares a file with its seal. A file without one was written by another program, and is
/// accepted.
pub fn check_seal(mut file: &File, metadata: &ParquetMetaData) -> Result<(), FileError> {
    let mut pairs = metadata
        .file_metadata()
        .key_value_metadata()
        .into_iter()
        .flatten();
    let Some(pair) = pairs.find(|pair| pair.key == SEAL_KEY) else {
        return Ok(());
    };
    let seal = pair.value.as_deref().and_then(|seal| {
        let (rows, bytes, checksum) = seal.split(' ').collect_tuple()?;
        Some((
            rows.parse().ok()?,
            bytes.parse().ok()?,
            u32::from_str_radix(checksum, 16).ok()?,
        ))
    });
    let (rows, bytes, checksum): (i128, u64, u32) = seal.ok_or(FileError::MalformedSeal)?;
    if metadata
        .row_groups()
        .iter()
        .map(|group| i128::from(group.num_rows()))
        .sum::<i128>()
        != rows
    {
        return Err(FileError::RowCount(rows));
    }
    file.rewind()?;
    let mut sealed = CrcWriter::new(io::sink());
    let fits =
        io::copy(&mut file.take(bytes), &mut sealed)? == bytes && sealed.crc().sum() == checksum;
    if fits {
        Ok(())
    } else {
        Err(FileError::Checksum)
    }
}

/// Returns the system's error if there is one inside, so that its kind is kept.
fn into_io(error: ParquetError) -> io::Error {
    match error {
        ParquetError::External(inner) => inner
            .downcast()
            .map_or_else(io::Error::other, |error| *error),
        other => io::Error::other(other),
    }
}

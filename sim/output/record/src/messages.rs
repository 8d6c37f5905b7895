//! `messages.csv`: how many messages were sent in each of some equal intervals.
//!
//! Columns: `from_ms` (included), `until_ms` (excluded) and `sent`.

use std::io;
use std::path::Path;

use huddle_problem::outcome::MessageHistogram;
use huddle_problem::plan::MILLISECOND;

use crate::file::{CsvReader, MAX_WHOLE_BYTES, ReadError, read_file};
use crate::summary::Summary;
use crate::table::Columns;
use crate::timeline::{check_columns, milliseconds};

const FILE_NAME: &str = "messages.csv";

pub(crate) fn write(folder: &Path, histogram: &MessageHistogram) -> io::Result<()> {
    let mut columns = Columns::<(u64, u64)>::new();
    columns.number("from_ms", |(bin, _)| milliseconds(bin * histogram.width));
    columns.number("until_ms", |(bin, _)| {
        milliseconds((bin + 1).saturating_mul(histogram.width))
    });
    columns.integer("sent", |(_, sent)| *sent);
    columns
        .csv(folder.join(FILE_NAME))?
        .write((0..).zip(histogram.sent.iter().copied()))
}

pub(crate) fn read(folder: &Path, summary: &Summary) -> Result<MessageHistogram, ReadError> {
    let path = folder.join(FILE_NAME);
    let histogram = read_file(&path, MAX_WHOLE_BYTES, |file| {
        let table = CsvReader::new(file)?;
        check_columns(&table, &["from_ms", "until_ms", "sent"])?;
        let mut histogram = MessageHistogram::default();
        table.for_each_row(|row| {
            if histogram.sent.is_empty() {
                let width = (row.finite(1)? * MILLISECOND as f64).round();
                histogram.width = (width as u64).max(1);
            }
            histogram.sent.push(row.number(2)?);
            Ok(())
        })?;
        Ok(histogram)
    })?;
    let sent = histogram.sent.iter().copied().fold(0, u64::saturating_add);
    summary.check_count(&path, "messages", sent, summary.messages)?;
    Ok(histogram)
}

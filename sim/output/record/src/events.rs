//! `events.parquet` (or `events.csv`): every event of a run in one table, written during the run.
//!
//! Both formats have the same columns, one row per event, in the order in which events were
//! observed:
//!
//! | column | type | content |
//! |---|---|---|
//! | `time_ns` | unsigned 64 bits | nanoseconds since the start of the run |
//! | `node` | unsigned 32 bits | position of the container node; `graph.json` names it |
//! | `kind` | string | [`EventKind::name`] |
//! | `peer` | unsigned 32 bits, nullable | receiver of `sent`, `doubled` and `lost`, sender of `delivered`, holder of `assigned` |
//! | `request` | unsigned 32 bits, nullable | position of the request node (`graph.json` names it) or of the job (in `jobs.csv`) |
//! | `credits` | decimal with 6 places, nullable | credits of `bid` and `assigned` |
//! | `version` | unsigned 32 bits, nullable | version of `bid` and `bid_withdrawn`; of `restarted`, the incarnation |
//! | `bytes` | unsigned 32 bits, nullable | size of a message on the wire |
//! | `hops` | unsigned 32 bits, nullable | length of the causal chain that ends in a `delivered` message |
//! | `fingerprint` | unsigned 64 bits, nullable | fingerprint of the shared state after `state_changed` |
//! | `message` | string, nullable | what a message says: [`MessageKind::name`](huddle_problem::event::MessageKind::name) |
//! | `transmission` | unsigned 32 bits, nullable | in a mission, the number that all rows of one transmission share |
//! | `cause` | string, nullable | `collision`, if that is why a message is `lost` |
//!
//! Nodes are given by position, not by name: that takes four bytes, and needs no quotes. The same
//! events give the same bytes. Memory is bounded, as rows are written in groups.

mod reader;
#[cfg(test)]
mod tests;

use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use huddle_problem::event::{Event, EventKind, Observer};
use parquet::basic::Encoding;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::schema::parser::parse_message_type;

use crate::background::Background;
use crate::file::{create, located};
use crate::memory::Output;
use crate::parquet::ParquetWriter;
use crate::table::Cell;

pub(crate) use reader::{EventRow, read_events};

/// Rows of one Parquet group.
const GROUP_ROWS: usize = 1 << 16;

/// The first line of the CSV file.
const HEADER: &str = "time_ns,node,kind,peer,request,credits,version,bytes,hops,fingerprint,message,transmission,cause";

const COLUMNS: usize = 13;

/// The columns up to `message`. Only these are read back, and tables of 0.3.0 have no others.
const READ_COLUMNS: usize = 11;

const SCHEMA: &str = "message events {
    REQUIRED INT64 time_ns (INTEGER(64, false));
    REQUIRED INT32 node (INTEGER(32, false));
    REQUIRED BYTE_ARRAY kind (STRING);
    OPTIONAL INT32 peer (INTEGER(32, false));
    OPTIONAL INT32 request (INTEGER(32, false));
    OPTIONAL INT64 credits (DECIMAL(18, 6));
    OPTIONAL INT32 version (INTEGER(32, false));
    OPTIONAL INT32 bytes (INTEGER(32, false));
    OPTIONAL INT32 hops (INTEGER(32, false));
    OPTIONAL INT64 fingerprint (INTEGER(64, false));
    OPTIONAL BYTE_ARRAY message (STRING);
    OPTIONAL INT32 transmission (INTEGER(32, false));
    OPTIONAL BYTE_ARRAY cause (STRING);
}";

/// How events are stored.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum EventFormat {
    /// `events.parquet`: compact, typed, read by every data tool.
    #[default]
    Parquet,
    /// `events.csv`: plain text, about four times as large.
    Csv,
}

impl EventFormat {
    /// All formats.
    pub const ALL: [Self; 2] = [Self::Parquet, Self::Csv];

    /// Name of the file in the run's folder.
    pub fn file_name(self) -> &'static str {
        match self {
            Self::Parquet => "events.parquet",
            Self::Csv => "events.csv",
        }
    }
}

/// Writes every observed event to a file, on a thread of its own. So an error shows a little later
/// than the event that caused it.
pub struct EventLog {
    path: PathBuf,
    writer: Background<Event, Writer>,
}

enum Writer {
    Parquet(Box<ParquetWriter>),
    Csv(BufWriter<Output>),
}

impl EventLog {
    /// Creates the file of that format in a folder.
    ///
    /// # Errors
    /// When it cannot be created or written; the error names the file.
    pub fn create(folder: &Path, format: EventFormat) -> io::Result<Self> {
        let path = folder.join(format.file_name());
        let writer = Writer::new(create(&path)?, format)
            .and_then(|writer| Background::start(writer, Writer::write));
        let writer = writer.map_err(|error| located("write", &path, error))?;
        Ok(Self { path, writer })
    }

    /// Writes the remaining rows and closes the file, which is incomplete without this call.
    ///
    /// # Errors
    /// When the file cannot be written; the error names it.
    pub fn finish(self) -> io::Result<()> {
        let finished = self.writer.finish().and_then(|writer| match writer {
            Writer::Parquet(writer) => writer.finish(true),
            Writer::Csv(mut writer) => writer.flush(),
        });
        finished.map_err(|error| located("write", &self.path, error))
    }
}

impl Observer for EventLog {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if matches!(
            event.kind,
            EventKind::Price { .. } | EventKind::Value { .. } | EventKind::Recorded { .. }
        ) {
            // They have a table of their own.
            return Ok(());
        }
        self.writer
            .push(*event)
            .map_err(|error| located("write", &self.path, error))
    }
}

impl Writer {
    fn new(mut file: Output, format: EventFormat) -> io::Result<Self> {
        if format == EventFormat::Csv {
            writeln!(file, "{HEADER}")?;
            return Ok(Self::Csv(BufWriter::new(file)));
        }
        // Cheap encodings: dictionaries only for the few kinds, and differences for the rising
        // times. The least and the greatest time of each group let data tools skip groups.
        let options = WriterProperties::builder()
            .set_dictionary_enabled(false)
            .set_statistics_enabled(EnabledStatistics::None)
            .set_offset_index_disabled(true)
            .set_data_page_row_count_limit(GROUP_ROWS)
            .set_write_batch_size(GROUP_ROWS)
            .set_column_encoding("time_ns".into(), Encoding::DELTA_BINARY_PACKED)
            .set_column_statistics_enabled("time_ns".into(), EnabledStatistics::Chunk)
            .set_column_dictionary_enabled("kind".into(), true)
            .set_column_dictionary_enabled("message".into(), true)
            .set_column_dictionary_enabled("cause".into(), true);
        let writer = ParquetWriter::new(
            file,
            parse_message_type(SCHEMA)?,
            options,
            GROUP_ROWS as u64,
        )?;
        Ok(Self::Parquet(Box::new(writer)))
    }

    fn write(&mut self, event: &Event) -> io::Result<()> {
        let cells = cells(event);
        match self {
            Self::Parquet(writer) => writer.push(&cells),
            Self::Csv(writer) => write_line(writer, &cells),
        }
    }
}

/// Writes a line of CSV. There are only numbers and fixed words, so no cell needs quotes.
fn write_line(writer: &mut impl Write, cells: &[Cell; COLUMNS]) -> io::Result<()> {
    let [
        at,
        node,
        kind,
        peer,
        request,
        credits,
        version,
        bytes,
        hops,
        state,
        message,
        transmission,
        cause,
    ] = cells;
    writeln!(
        writer,
        "{at},{node},{kind},{peer},{request},{credits},{version},{bytes},{hops},{state},{message},\
         {transmission},{cause}"
    )
}

/// An event as a row. All kinds share the same columns, most of which are empty.
fn cells(Event { at, node, kind }: &Event) -> [Cell; COLUMNS] {
    use EventKind::*;
    let integer = |number: u32| Cell::Integer(number as u64);
    let (peer, bytes) = match *kind {
        Sent { to, bytes, .. } | Duplicated { to, bytes, .. } | Lost { to, bytes, .. } => {
            (integer(to.0), integer(bytes))
        }
        Delivered { from, bytes, .. } => (integer(from.0), integer(bytes)),
        Assigned {
            holder: Some(holder),
            ..
        } => (integer(holder.0), Cell::Empty),
        _ => (Cell::Empty, Cell::Empty),
    };
    let (request, credits) = match *kind {
        Bid {
            request, credits, ..
        }
        | Assigned {
            request, credits, ..
        } => (integer(request.0), Cell::Credits(credits)),
        BidWithdrawn { request, .. } => (integer(request.0), Cell::Empty),
        Delivered { topic, .. } => (topic.about.map_or(Cell::Empty, integer), Cell::Empty),
        Job { job, .. } => (integer(job), Cell::Empty),
        _ => (Cell::Empty, Cell::Empty),
    };
    let [mut version, mut hops, mut fingerprint] = [const { Cell::Empty }; 3];
    let message = kind
        .message()
        .map_or(Cell::Empty, |kind| Cell::Word(kind.name()));
    match *kind {
        Bid {
            version: number, ..
        }
        | BidWithdrawn {
            version: number, ..
        } => version = integer(number),
        Restarted { incarnation } => version = integer(incarnation.into()),
        Delivered { hops: count, .. } => hops = integer(count),
        StateChanged { fingerprint: state } => fingerprint = Cell::Integer(state),
        _ => {}
    }
    let transmission = kind.transmission().map_or(Cell::Empty, integer);
    let cause = match kind {
        Lost {
            is_collision: true, ..
        } => Cell::Word("collision"),
        _ => Cell::Empty,
    };
    let at = Cell::Integer(*at);
    let node = integer(node.0);
    let kind = Cell::Word(kind.name());
    [
        at,
        node,
        kind,
        peer,
        request,
        credits,
        version,
        bytes,
        hops,
        fingerprint,
        message,
        transmission,
        cause,
    ]
}

//! What can be wrong with a file of a run's folder.

/// Why a file cannot be read. [`ReadError`](crate::ReadError) adds its path.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the messages explain the variants")]
pub enum FileError {
    // Errors of the system and of parsers.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    #[error(transparent)]
    Csv(#[from] csv::Error),
    #[error(transparent)]
    Parquet(#[from] ::parquet::errors::ParquetError),
    #[error("it is damaged in a way that the Parquet library does not expect")]
    ParquetPanic,

    // Where in the file another error is.
    #[error("line {line}: {reason}")]
    InLine { line: u64, reason: Box<Self> },
    #[error("row group {number}: {reason}")]
    InRowGroup { number: usize, reason: Box<Self> },

    // The file is damaged.
    #[error("its last line is cut off")]
    Truncated,
    #[error("its seal is damaged")]
    MalformedSeal,
    #[error("its content does not match its checksum")]
    Checksum,
    #[error("its row groups do not add up to {0} rows")]
    RowCount(i128),
    #[error("its columns are not {}", .0.replace(',', ", "))]
    Header(&'static str),
    #[error("its first columns are not {}", .0.join(", "))]
    LeadingColumns(&'static [&'static str]),
    #[error("its columns of request nodes are not pairs of `holder[..]` and `reassignments[..]`")]
    RequestColumnNames,
    #[error("column `{0}` is missing or has another type")]
    MissingColumn(&'static str),
    #[error("columns are missing")]
    MissingColumns,
    #[error("rows are missing")]
    MissingRows,
    #[error("a value is missing")]
    MissingValue,
    #[error("column `{}` holds `{}`, not a number", column.escape_debug(), cell.escape_debug())]
    NotANumber { column: String, cell: String },
    #[error("column `{column}` holds `{cell}`, not `true` or `false`")]
    NotABoolean { column: String, cell: String },
    #[error("its time is earlier than that of the line before")]
    OutOfOrder,
    #[error("`{}` is not the position of a request node", .0.escape_debug())]
    UnknownTask(String),
    /// A path names a node or a link that the container does not have.
    #[error("`{0}` is not a position in the container")]
    UnknownPosition(String),
    #[error("unknown kind `{}`", .0.escape_ascii())]
    UnknownEventKind(Vec<u8>),
    #[error("unknown kind of message `{}`", .0.escape_ascii())]
    UnknownMessageKind(Vec<u8>),
    #[error("{0}")]
    IncompleteEvent(&'static str),
    #[error("{kind} [{from}, {to}] names a node that does not exist")]
    DanglingEdge {
        kind: &'static str,
        from: u32,
        to: u32,
    },
    #[error("{0} names a node that it does not list")]
    UnlistedNode(&'static str),

    // The file contradicts the summary, so it probably belongs to another run.
    #[error("node {0}: no such node")]
    UnknownNode(u32),
    #[error("a bid of node {node} on request node {request}: no such node")]
    UnknownBidder { node: u32, request: u32 },
    #[error("it has {found} columns of request nodes, not {wanted}")]
    RequestColumnCount { found: usize, wanted: usize },
    #[error("it has {} container and {} request nodes, the run had {} and {}", found.0, found.1, expected.0, expected.1)]
    GraphSize {
        found: (usize, usize),
        expected: (usize, usize),
    },
    #[error(
        "it has {found} {what}, but the run had {expected}; it is cut off, or belongs to another \
         run"
    )]
    Count {
        what: &'static str,
        found: u64,
        expected: u64,
    },
    #[error(
        "it says that {node} did not get {request}, but it did; the file belongs to another run"
    )]
    ContradictsStitching { node: String, request: String },
}

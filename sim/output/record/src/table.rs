//! Writes a table as CSV and, if wanted, as Parquet. Each column is declared once, with its name,
//! its type and how to find its value. Memory does not grow with the number of rows.
//!
//! ```
//! use huddle_record::table::Columns;
//!
//! let folder = tempfile::tempdir()?;
//! let mut columns = Columns::<(u64, &str)>::new();
//! columns.seed(|(seed, _)| *seed);
//! columns.text("verdict", |(_, verdict)| *verdict);
//! columns
//!     .csv_and_parquet(folder.path(), "runs")?
//!     .write([(42, "converged")])?;
//! assert_eq!(
//!     std::fs::read_to_string(folder.path().join("runs.csv"))?,
//!     "seed,verdict\n42,converged\n"
//! );
//! # Ok::<(), std::io::Error>(())
//! ```

use std::borrow::Borrow;
use std::fmt::{self, Display};
use std::io;
use std::path::{Path, PathBuf};

use huddle_problem::model::Credits;
use itertools::Itertools;
use parquet::basic::{IntType, LogicalType, Type as Physical};
use parquet::file::properties::WriterProperties;
use parquet::schema::types::{Type, TypePtr};

use crate::file::{create, located};
use crate::memory::Output;
use crate::parquet::ParquetWriter;
use crate::text::write_record;

/// Number of rows per Parquet row group.
const GROUP_ROWS: u64 = 1 << 14;

/// One value of a row.
pub(crate) enum Cell {
    Empty,
    Integer(u64),
    Number(f64),
    /// A number, and how the user wrote it.
    Literal(f64, String),
    Boolean(bool),
    Credits(Credits),
    /// A text that needs no memory of its own.
    Word(&'static str),
    Text(String),
}

impl Display for Cell {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Empty => Ok(()),
            Self::Integer(number) => number.fmt(formatter),
            Self::Number(number) => number.fmt(formatter),
            Self::Boolean(value) => value.fmt(formatter),
            Self::Credits(credits) => credits.fmt(formatter),
            Self::Word(word) => word.fmt(formatter),
            Self::Literal(_, text) | Self::Text(text) => text.fmt(formatter),
        }
    }
}

/// The columns of a table whose rows are made from values of type `R`. A value of `None` gives an
/// empty cell.
pub struct Columns<'a, R>(Vec<(TypePtr, CellOf<'a, R>)>);

type CellOf<'a, R> = Box<dyn Fn(&R) -> Cell + 'a>;

impl<'a, R> Columns<'a, R> {
    /// No columns yet.
    #[expect(
        clippy::new_without_default,
        reason = "a table without columns is of no use"
    )]
    pub fn new() -> Self {
        Self(Vec::new())
    }

    /// Adds the column `seed`, which is unsigned in Parquet, since seeds use all 64 bits.
    pub fn seed(&mut self, of: impl Fn(&R) -> u64 + 'a) {
        let unsigned = LogicalType::Integer(IntType {
            bit_width: 64,
            is_signed: false,
        });
        self.add("seed", (Physical::INT64, Some(unsigned)), move |row| {
            Cell::Integer(of(row))
        });
    }

    /// Adds a column of counts. They are signed in Parquet, since differences of unsigned numbers
    /// wrap around in pandas.
    pub fn integer<V: Into<Option<u64>>>(&mut self, name: &str, of: impl Fn(&R) -> V + 'a) {
        self.add(name, (Physical::INT64, None), move |row| {
            of(row).into().map_or(Cell::Empty, Cell::Integer)
        });
    }

    /// Adds a column of floating-point numbers.
    pub fn number<V: Into<Option<f64>>>(&mut self, name: &str, of: impl Fn(&R) -> V + 'a) {
        self.add(name, (Physical::DOUBLE, None), move |row| {
            of(row).into().map_or(Cell::Empty, Cell::Number)
        });
    }

    /// Adds a column of numbers that the CSV file shows as they are written here.
    pub fn literal(&mut self, name: &str, of: impl Fn(&R) -> String + 'a) {
        let cell = |text: String| {
            text.parse()
                .map_or(Cell::Empty, |number| Cell::Literal(number, text))
        };
        self.add(name, (Physical::DOUBLE, None), move |row| cell(of(row)));
    }

    /// Adds a column of `true` and `false`.
    pub fn boolean<V: Into<Option<bool>>>(&mut self, name: &str, of: impl Fn(&R) -> V + 'a) {
        self.add(name, (Physical::BOOLEAN, None), move |row| {
            of(row).into().map_or(Cell::Empty, Cell::Boolean)
        });
    }

    /// Adds a column of text.
    pub fn text<V: ToString>(&mut self, name: &str, of: impl Fn(&R) -> V + 'a) {
        self.add(
            name,
            (Physical::BYTE_ARRAY, Some(LogicalType::String)),
            move |row| Cell::Text(of(row).to_string()),
        );
    }

    fn add(
        &mut self,
        name: &str,
        (physical, logical): (Physical, Option<LogicalType>),
        of: impl Fn(&R) -> Cell + 'a,
    ) {
        let field = Type::primitive_type_builder(name, physical)
            .with_logical_type(logical)
            .build();
        self.0
            .push((field.expect("these types go together").into(), Box::new(of)));
    }

    /// Creates a CSV file.
    ///
    /// # Errors
    /// When it cannot be created. This and all errors of the table name the file.
    pub fn csv(self, path: PathBuf) -> io::Result<Table<'a, R>> {
        let mut text = csv::Writer::from_writer(create(&path)?);
        write_record(&mut text, self.0.iter().map(|(field, _)| field.name()))?;
        Ok(Table {
            columns: self,
            text,
            typed: None,
            path,
        })
    }

    /// Creates `<name>.csv` and `<name>.parquet` in a folder.
    ///
    /// # Errors
    /// When a file cannot be created.
    pub fn csv_and_parquet(self, folder: &Path, name: &str) -> io::Result<Table<'a, R>> {
        let fields = self.0.iter().map(|(field, _)| field.clone()).collect();
        let schema = Type::group_type_builder(name).with_fields(fields).build()?;
        let table = self.csv(folder.join(format!("{name}.csv")))?;
        let file = create(&table.path.with_extension("parquet"))?;
        if file.is_skipped() {
            return Ok(table);
        }
        let typed = ParquetWriter::new(file, schema, WriterProperties::builder(), GROUP_ROWS)?;
        Ok(Table {
            typed: Some(typed),
            ..table
        })
    }
}

/// A table that is being written.
pub struct Table<'a, R> {
    columns: Columns<'a, R>,
    text: csv::Writer<Output>,
    typed: Option<ParquetWriter>,
    /// The CSV file.
    path: PathBuf,
}

impl<R> Table<'_, R> {
    /// Adds a row.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn push(&mut self, row: &R) -> io::Result<()> {
        if self.text.get_ref().is_skipped() {
            return Ok(());
        }
        let cells = self.columns.0.iter().map(|(_, of)| of(row)).collect_vec();
        let written = write_record(&mut self.text, cells.iter().map(Cell::to_string));
        written.map_err(|error| located("write", &self.path, error.into()))?;
        let written = self
            .typed
            .as_mut()
            .map_or(Ok(()), |typed| typed.push(&cells));
        written.map_err(|error| located("write", &self.path.with_extension("parquet"), error))
    }

    /// Adds rows, and completes the files.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn write(mut self, rows: impl IntoIterator<Item = impl Borrow<R>>) -> io::Result<()> {
        for row in rows {
            self.push(row.borrow())?;
        }
        self.finish()
    }

    /// Completes the files.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn finish(mut self) -> io::Result<()> {
        self.text
            .flush()
            .map_err(|error| located("write", &self.path, error))?;
        let finished = self.typed.map_or(Ok(()), |typed| typed.finish(false));
        finished.map_err(|error| located("write", &self.path.with_extension("parquet"), error))
    }
}

//! Reads the folder of a study back: its summary, its recipe and its table of runs.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use csv::StringRecord;
use huddle_facets::Facets;
use huddle_record::FormatVersion;
use huddle_record::file::{located, open_regular};
use huddle_record::text::unescaped;
use itertools::Itertools;

use super::{Recipe, StudySummary};

/// The largest JSON file or chart that is read, in bytes.
const MAX_FILE_BYTES: u64 = 256 << 20;

/// The table of runs.
const RUNS: &str = "runs.csv";

/// A study as its folder has it.
#[derive(Clone, Debug)]
pub struct StoredStudy {
    /// `study.json`.
    pub summary: StudySummary,
    /// `recipe.json`, which folders of format 1 lack.
    pub recipe: Option<Recipe>,
    /// The keys of the metrics of `runs.csv`.
    pub metrics: Vec<String>,
    /// Its first rows.
    pub runs: Vec<StoredRun>,
}

/// A row of `runs.csv`.
#[derive(Clone, Debug)]
pub struct StoredRun {
    /// Its number.
    pub run: u64,
    /// The values of the fields that vary.
    pub variant: Vec<String>,
    /// The number of its problem.
    pub problem: u64,
    /// Its seed.
    pub seed: u64,
    /// The verdict of a run, or the status of a solver.
    pub verdict: String,
    /// One for each metric; 1 and 0 for yes and no.
    pub values: Vec<Option<f64>>,
}

/// The positions of the columns of `runs.csv`.
struct Layout {
    run: usize,
    problem: usize,
    seed: usize,
    /// The fields that vary stand between the seed and the verdict, the metrics after it.
    verdict: usize,
    metrics: Vec<usize>,
}

impl StoredStudy {
    /// Reads a folder, with the metrics of these facets, and at most this many runs.
    ///
    /// # Errors
    /// When a file cannot be read or is damaged; the error names it.
    pub fn read(folder: &Path, facets: Facets, max_runs: usize) -> io::Result<Self> {
        let mut summary: StudySummary = read_text(&folder.join(StudySummary::FILE_NAME), |text| {
            FormatVersion::of_json(&text)?;
            Ok(serde_json::from_str(&text)?)
        })?;
        summary.facets = facets;
        if summary.format_version == FormatVersion::FIRST {
            summary.shorten_names();
        }
        let recipe = if_present(read_text(&folder.join(Recipe::FILE_NAME), |text| {
            Ok(serde_json::from_str(&text)?)
        }))?;
        let mut study = Self {
            summary,
            recipe,
            metrics: Vec::new(),
            runs: Vec::new(),
        };
        let path = folder.join(RUNS);
        let read = open_regular(&path, u64::MAX).and_then(|file| study.read_runs(file, max_runs));
        if_present(read.map_err(|error| located("read", &path, error)))?;
        Ok(study)
    }

    fn read_runs(&mut self, file: File, max_runs: usize) -> io::Result<()> {
        let mut table = csv::Reader::from_reader(file);
        let version = self.summary.format_version;
        let exact = |cells: &StringRecord| -> StringRecord {
            cells.iter().map(|cell| unescaped(cell, version)).collect()
        };
        let header = exact(table.headers()?);
        let layout = Layout::of(&header, self.summary.facets)?;
        let keys = layout.metrics.iter().map(|column| &header[*column]);
        self.metrics = keys.map(str::to_owned).collect();
        for row in table.records().take(max_runs) {
            let row = row?;
            let Some(run) = layout.read(&exact(&row), self.recipe.as_ref()) else {
                let line = row.position().map_or(0, csv::Position::line);
                return Err(damaged(format!("line {line} is not a run of this study")));
            };
            self.runs.push(run);
        }
        if self.runs.len() < max_runs && (self.runs.len() as u64) < self.summary.runs {
            let found = self.runs.len();
            return Err(damaged(format!(
                "it has {found} of {} runs",
                self.summary.runs
            )));
        }
        Ok(())
    }
}

impl Layout {
    fn of(header: &StringRecord, facets: Facets) -> io::Result<Self> {
        let column = |name: &str| {
            let found = header.iter().position(|it| it == name);
            found.ok_or_else(|| damaged(format!("it has no column `{name}`")))
        };
        let verdict = column("verdict")?;
        let is_metric = |column: &usize| facets.metrics().find(&header[*column]).is_some();
        Ok(Self {
            run: column("run")?,
            problem: column("problem")?,
            seed: column("seed")?,
            verdict,
            metrics: (verdict..header.len()).filter(is_metric).collect(),
        })
    }

    fn read(&self, row: &StringRecord, recipe: Option<&Recipe>) -> Option<StoredRun> {
        let run = row[self.run].parse().ok()?;
        let variant = match recipe {
            Some(Recipe { shown, .. }) if run >= shown.runs() => return None,
            Some(Recipe { shown, .. }) => shown.values(shown.index(run).variant),
            None => (self.seed + 1..self.verdict)
                .map(|column| row[column].to_owned())
                .collect(),
        };
        let values = self.metrics.iter().map(|column| match &row[*column] {
            "" => Ok(None),
            "true" => Ok(Some(1.0)),
            "false" => Ok(Some(0.0)),
            number => number.parse::<f64>().map(Some),
        });
        Some(StoredRun {
            run,
            variant,
            problem: row[self.problem].parse().ok()?,
            seed: row[self.seed].parse().ok()?,
            verdict: row[self.verdict].to_owned(),
            values: values.try_collect().ok()?,
        })
    }
}

/// Reads a text file of a study's folder, and passes it on.
///
/// # Errors
/// When it is no regular file, is too large, or `parse` refuses it; the error names the file.
pub fn read_text<T>(path: &Path, parse: impl FnOnce(String) -> io::Result<T>) -> io::Result<T> {
    let read = || {
        let mut text = String::new();
        open_regular(path, MAX_FILE_BYTES)?.read_to_string(&mut text)?;
        parse(text)
    };
    read().map_err(|error| located("read", path, error))
}

fn if_present<T>(read: io::Result<T>) -> io::Result<Option<T>> {
    match read {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

fn damaged(reason: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

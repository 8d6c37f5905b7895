//! The journal of a sweep: one line per finished run.
//!
//! ```text
//! 8f3a09c1 {"huddle_sweep":1,"study":{...},"scenario":"...","shard":{"index":0,"of":1}}
//! 02b91d7e 0,1,converged,true,...
//! 9910ac55 2,3,converged,true,...
//! ```
//!
//! A line is written by a single system call, as soon as the run ends, and starts with the checksum
//! of the rest. A process that is killed leaves at worst an incomplete last line, which the next
//! process removes. So only unfinished runs are lost.
//!
//! Lines are in the order in which runs end, and [`InOrder`] reads them in the order of run
//! numbers. It keeps only a few rows in memory, because runs start in order.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use huddle_record::file::{located, open_regular};
use serde::{Deserialize, Serialize};

use super::{About, Run, Study};

/// The version of the format.
const VERSION: u32 = 6;

/// The longest line to read, in bytes.
const MAX_LINE: u64 = 256 << 20;

/// A part of the runs of a sweep: those whose number modulo `of` is `index`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Shard {
    /// Number of the shard, from 0.
    pub index: u32,
    /// Number of shards.
    pub of: u32,
}

impl Shard {
    /// All runs.
    pub const WHOLE: Self = Self { index: 0, of: 1 };

    /// Number of runs in this shard if there are `runs` in total.
    pub fn share_of(self, runs: u64) -> u64 {
        (runs + u64::from(self.of) - 1 - u64::from(self.index)) / u64::from(self.of)
    }
}

/// The first line of a journal. Journals can be merged if their headings are equal except for the
/// shard.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Heading {
    pub(super) huddle_sweep: u32,
    /// The study.
    pub study: Study,
    /// The texts of its scenarios.
    pub scenarios: Vec<String>,
    /// What all runs have in common. Another version of Huddle may give other results.
    pub about: About,
    /// Checksum of the files that the scenarios name.
    pub problem: u64,
    /// Time limit of the exact solver per problem in milliseconds, if runs are compared with the
    /// optimum.
    pub exact_limit_ms: Option<u64>,
    /// The runs in this journal.
    pub shard: Shard,
}

impl Heading {
    /// The heading of a journal.
    pub fn new(
        study: &Study,
        scenarios: &[String],
        problem: u64,
        exact_limit_ms: Option<u64>,
        shard: Shard,
        about: About,
    ) -> Self {
        // The same scenario may be in another folder.
        let names = study
            .scenarios
            .iter()
            .filter_map(|path| path.file_name())
            .map(PathBuf::from);
        let study = Study {
            scenarios: names.collect(),
            ..study.clone()
        };
        let scenarios = scenarios.to_vec();
        Self {
            huddle_sweep: VERSION,
            study,
            scenarios,
            about,
            problem,
            exact_limit_ms,
            shard,
        }
    }

    /// Whether the two differ in their number of seeds, and in nothing else.
    fn differs_in_seeds(&self, other: &Self) -> bool {
        let study = Study {
            seeds: other.study.seeds,
            ..self.study.clone()
        };
        self.study.seeds != other.study.seeds
            && Self {
                study,
                ..self.clone()
            } == *other
    }

    /// The heading of the whole sweep.
    fn whole(&self) -> Self {
        Self {
            shard: Shard::WHOLE,
            ..self.clone()
        }
    }
}

/// The runs that are not in the journal yet. They are counted within the shard.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Todo {
    shard: Shard,
    count: u64,
    /// Missing runs before `next`.
    holes: Vec<u64>,
    next: u64,
}

impl Todo {
    /// Number of missing runs.
    pub fn missing(&self) -> u64 {
        self.holes.len() as u64 + self.count - self.next
    }

    /// Number of runs in the journal.
    pub fn done(&self) -> u64 {
        self.count - self.missing()
    }

    /// The run number of the n-th missing run, from 0.
    pub fn run(&self, n: u64) -> u64 {
        let local = self
            .holes
            .get(n as usize)
            .copied()
            .unwrap_or_else(|| self.next + n - self.holes.len() as u64);
        local * u64::from(self.shard.of) + u64::from(self.shard.index)
    }

    /// Reads the remaining lines of a journal, and finds out which runs it lacks.
    fn read(lines: &mut Lines, heading: &Heading) -> io::Result<Self> {
        let shard = heading.shard;
        let runs = heading.study.runs();
        let mut holes = BTreeSet::new();
        let mut next = 0;
        while let Some(Run { run, .. }) = lines.run()? {
            if run < runs && run % u64::from(shard.of) == u64::from(shard.index) {
                let local = run / u64::from(shard.of);
                holes.extend(next..local);
                holes.remove(&local);
                next = next.max(local + 1);
            }
        }
        Ok(Self {
            shard,
            count: shard.share_of(runs),
            holes: holes.into_iter().collect(),
            next,
        })
    }
}

fn refuse<T>(reason: String) -> io::Result<T> {
    Err(io::Error::new(ErrorKind::InvalidInput, reason))
}

/// A journal that is open for appending, and locked against other processes.
#[derive(Debug)]
pub struct Journal {
    file: File,
    path: PathBuf,
    end: u64,
}

impl Journal {
    /// Name of its file.
    pub const FILE_NAME: &str = "runs.journal";

    /// Opens or creates the journal in a folder, and finds the runs that are missing.
    ///
    /// # Errors
    /// When it belongs to another study (`InvalidInput`), is damaged before its last line
    /// (`InvalidData`), is in use by another process (`ResourceBusy`), or cannot be read or
    /// written. The error names the file.
    pub fn open(folder: &Path, heading: &Heading) -> io::Result<(Self, Todo)> {
        Self::lock(folder.join(Self::FILE_NAME))?.resume(heading)
    }

    /// Like [`open`](Self::open), but empties the journal first, so that all runs are missing.
    ///
    /// # Errors
    /// When it is in use by another process (`ResourceBusy`), or cannot be written.
    pub fn open_fresh(folder: &Path, heading: &Heading) -> io::Result<(Self, Todo)> {
        let mut journal = Self::lock(folder.join(Self::FILE_NAME))?;
        journal.cut(0)?;
        journal.resume(heading)
    }

    fn lock(path: PathBuf) -> io::Result<Self> {
        let file = File::options()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(&path);
        let file = file.map_err(|error| located("open", &path, error))?;
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => {
                let message = format!("another sweep is writing to {}", path.display());
                Err(io::Error::new(ErrorKind::ResourceBusy, message))
            }
            Err(TryLockError::Error(error)) if error.kind() != ErrorKind::Unsupported => {
                Err(located("lock", &path, error))
            }
            _ => Ok(Self { file, path, end: 0 }),
        }
    }

    /// Reads the journal, removes an incomplete last line, and writes the heading if the journal is
    /// empty.
    fn resume(mut self, heading: &Heading) -> io::Result<(Self, Todo)> {
        let reading = self.file.rewind().and_then(|()| self.file.try_clone());
        let mut lines = Lines::new(reading, &self.path)?;
        match lines.heading()? {
            Some(found) if found.differs_in_seeds(heading) => {
                let path = self.path.display();
                let seeds = found.study.seeds;
                // With more seeds, the runs of one shard would belong to others.
                if seeds < heading.study.seeds && heading.shard == Shard::WHOLE {
                    return self.add_seeds(lines, seeds, heading)?.resume(heading);
                }
                return refuse(format!(
                    "{path} has this study with {seeds} seeds; use --seeds {seeds} to go on, or \
                     --name or --fresh to start again"
                ));
            }
            Some(found) if found != *heading => {
                let advice = "use another --output, or --fresh to start again";
                let path = self.path.display();
                return refuse(format!(
                    "{path} has runs of another study, or of this one before it changed; {advice}"
                ));
            }
            _ => {}
        }
        let todo = Todo::read(&mut lines, heading)?;
        self.cut(lines.good)?;
        if self.end == 0 {
            self.write(&serde_json::to_vec(heading)?)?;
        }
        Ok((self, todo))
    }

    /// Numbers the runs of a journal with fewer seeds anew. The new journal replaces the old one in
    /// one step.
    fn add_seeds(self, mut lines: Lines, fewer: u64, heading: &Heading) -> io::Result<Self> {
        // Locked before it has its name, so that no other process can come first.
        let mut journal = Self::lock(self.path.with_extension("renumbered"))?;
        journal.cut(0)?;
        journal.write(&serde_json::to_vec(heading)?)?;
        while let Some(row) = lines.run()? {
            journal.append(&Run {
                run: row.run / fewer * heading.study.seeds + row.run % fewer,
                ..row
            })?;
        }
        journal.sync()?;
        fs::rename(&journal.path, &self.path)
            .map_err(|error| located("replace", &self.path, error))?;
        Ok(Self {
            path: self.path,
            ..journal
        })
    }

    /// Appends a run.
    ///
    /// # Errors
    /// When the file cannot be written; the journal then ends with the previous run.
    pub fn append(&mut self, row: &Run) -> io::Result<()> {
        let mut line = Vec::new();
        csv::WriterBuilder::new()
            .has_headers(false)
            .buffer_capacity(512)
            .from_writer(&mut line)
            .serialize(row)?;
        self.write(line.strip_suffix(b"\n").unwrap_or(&line))
    }

    /// Forces appended runs to disk, so that they survive a loss of power.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn sync(&self) -> io::Result<()> {
        self.file
            .sync_data()
            .map_err(|error| located("write", &self.path, error))
    }

    fn write(&mut self, rest: &[u8]) -> io::Result<()> {
        let line = [checksum(rest).as_bytes(), rest, b"\n"].concat();
        if let Err(error) = self.file.write_all(&line) {
            // Removes the incomplete line. If that fails too, the next process does it.
            let _ = self.cut(self.end);
            return Err(located("write", &self.path, error));
        }
        self.end += line.len() as u64;
        Ok(())
    }

    /// Removes all bytes from a position on.
    fn cut(&mut self, end: u64) -> io::Result<()> {
        let cut = self
            .file
            .set_len(end)
            .and_then(|()| self.file.seek(SeekFrom::Start(end)));
        self.end = cut.map_err(|error| located("write", &self.path, error))?;
        Ok(())
    }
}

/// How a line with this rest begins.
fn checksum(rest: &[u8]) -> String {
    format!("{:08x} ", crc32fast::hash(rest))
}

/// The lines of a journal, without an incomplete last one.
struct Lines {
    reader: BufReader<File>,
    path: PathBuf,
    number: u64,
    /// Length of all valid lines so far, in bytes.
    good: u64,
}

impl Lines {
    fn new(file: io::Result<File>, path: &Path) -> io::Result<Self> {
        let file = file.map_err(|error| located("open", path, error))?;
        Ok(Self {
            reader: BufReader::new(file),
            path: path.to_owned(),
            number: 0,
            good: 0,
        })
    }

    /// Reads the next line, which should be `what`; `None` if only an incomplete line is left, or
    /// nothing.
    fn next<T>(&mut self, what: &str, parse: impl Fn(&[u8]) -> Option<T>) -> io::Result<Option<T>> {
        let mut line = Vec::new();
        let unread = |error| located("read", &self.path, error);
        (&mut self.reader)
            .take(MAX_LINE)
            .read_until(b'\n', &mut line)
            .map_err(unread)?;
        self.number += 1;
        let pieces = line
            .strip_suffix(b"\n")
            .and_then(|line| line.split_at_checked(9));
        let found = match pieces.filter(|(sum, rest)| *sum == checksum(rest).as_bytes()) {
            Some((_, rest)) => parse(rest).ok_or_else(|| format!("is not {what}")),
            None if self.reader.fill_buf().map_err(unread)?.is_empty() => return Ok(None),
            None => Err("is damaged".to_owned()),
        };
        self.good += line.len() as u64;
        let place = |how| format!("line {} of {} {how}", self.number, self.path.display());
        found
            .map(Some)
            .map_err(|how| io::Error::new(ErrorKind::InvalidData, place(how)))
    }

    fn heading(&mut self) -> io::Result<Option<Heading>> {
        self.next("the heading of a sweep", |line| {
            serde_json::from_slice(line).ok()
        })
    }

    fn run(&mut self) -> io::Result<Option<Run>> {
        let mut builder = csv::ReaderBuilder::new();
        builder.has_headers(false).buffer_capacity(512);
        self.next("a run", |line| {
            builder.from_reader(line).deserialize().next()?.ok()
        })
    }
}

/// All runs of a sweep in the order of their numbers, from the journals of all its shards.
pub struct InOrder {
    heading: Heading,
    /// One journal per shard, in order.
    shards: Vec<Lines>,
    /// The rows that were read before their turn.
    early: BTreeMap<u64, Run>,
    next: u64,
}

impl InOrder {
    /// Opens the journals of all shards, in any order.
    ///
    /// # Errors
    /// When journals belong to different studies, or one is missing or given twice
    /// (`InvalidInput`), or cannot be read.
    pub fn open(journals: &[PathBuf]) -> io::Result<Self> {
        let mut first: Option<(&PathBuf, Heading)> = None;
        let mut shards: BTreeMap<u32, Lines> = BTreeMap::new();
        for path in journals {
            let mut lines = Lines::new(open_regular(path, u64::MAX), path)?;
            let this = path.display();
            let Some(heading) = lines.heading()? else {
                return refuse(format!("{this} is not the journal of a sweep"));
            };
            let (other, known) = first.get_or_insert_with(|| (path, heading.clone()));
            let other = other.display();
            let here = heading.shard.of;
            let there = known.shard.of;
            if heading.whole() != known.whole() {
                return refuse(format!("{other} and {this} belong to different studies"));
            }
            if here != there {
                return refuse(format!(
                    "{other} is one of {there} shards, {this} is one of {here}"
                ));
            }
            if let Some(other) = shards.insert(heading.shard.index, lines) {
                return refuse(format!(
                    "{} and {this} are the same shard",
                    other.path.display()
                ));
            }
        }
        let Some((_, first)) = first else {
            return refuse("no journal was given".to_owned());
        };
        if let Some(missing) = (0..first.shard.of).find(|index| !shards.contains_key(index)) {
            return refuse(format!(
                "shard {} of {} is missing",
                missing + 1,
                first.shard.of
            ));
        }
        Ok(Self {
            heading: first.whole(),
            shards: shards.into_values().collect(),
            early: BTreeMap::new(),
            next: 0,
        })
    }

    /// The heading of the whole sweep.
    pub fn heading(&self) -> &Heading {
        &self.heading
    }

    fn find(&mut self) -> io::Result<Run> {
        let run = self.next;
        let of = self.shards.len() as u64;
        let lines = &mut self.shards[(run % of) as usize];
        loop {
            if let Some(row) = self.early.remove(&run) {
                self.next += 1;
                return Ok(row);
            }
            let Some(row) = lines.run()? else {
                let runs = self.heading.study.runs();
                let path = lines.path.display();
                return refuse(format!(
                    "run {run} of {runs} is missing in {path}: its sweep has not finished"
                ));
            };
            self.early.insert(row.run, row);
        }
    }
}

impl Iterator for InOrder {
    type Item = io::Result<Run>;

    fn next(&mut self) -> Option<io::Result<Run>> {
        (self.next < self.heading.study.runs()).then(|| self.find())
    }
}

//! The journal of a sweep: one line per finished run.
//!
//! ```text
//! 8f3a09c1 {"huddle_sweep":9,"study":{...},"scenarios":[...],"shard":{"index":0,"of":1}}
//! 02b91d7e 0,1,converged,true,...
//! 9910ac55 2,3,converged,true,...
//! ```
//!
//! A line is written by a single system call, as soon as the run ends, and starts with the checksum
//! of the rest. A process that is killed leaves at worst an incomplete last line, which the next
//! process removes. So only unfinished runs are lost.
//!
//! Lines are in the order in which runs end, and [`MergedRuns`] reads them in the order of run
//! numbers. It keeps only a few rows in memory, because runs start in order.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use huddle_record::file::{located, open_regular};
use serde::{Deserialize, Serialize};

use super::{About, Run, Study};

/// The version of the format, and of the simulation. It rises with each release that changes a
/// result, so that the runs of two releases are never mixed.
const VERSION: u32 = 10;

/// The position of [`Run::recorded`] in a line.
const RECORDED: usize = 10;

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

/// The first line of a journal. Journals can be merged if their headers are equal except for the
/// shard.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct JournalHeader {
    pub(super) huddle_sweep: u32,
    /// The study, with only the names of its scenario files.
    pub study: Study,
    /// The texts of its scenarios, with names in place of absolute paths.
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

impl JournalHeader {
    /// Describes a study by what its results depend on, and not by where its files are.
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
            ..study.shareable()
        };
        let scenarios = scenarios
            .iter()
            .map(|text| huddle_scenario::shareable_text(text))
            .collect();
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

    /// Whether an earlier release of Huddle made the runs.
    pub fn is_of_earlier_release(&self) -> bool {
        self.huddle_sweep < VERSION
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

    /// The header of the whole sweep.
    fn whole(&self) -> Self {
        Self {
            shard: Shard::WHOLE,
            ..self.clone()
        }
    }
}

/// What the headers of all versions have.
#[derive(Deserialize)]
struct Version {
    huddle_sweep: u32,
}

/// The runs that are not in the journal yet. They are counted within the shard.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PendingRuns {
    shard: Shard,
    count: u64,
    /// Missing runs before `next`.
    holes: Vec<u64>,
    next: u64,
}

impl PendingRuns {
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
    fn read(lines: &mut Lines, header: &JournalHeader) -> Result<Self, JournalError> {
        let shard = header.shard;
        let runs = header.study.runs();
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

/// Why a journal cannot be resumed or merged.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum JournalError {
    /// The file cannot be read or written. The error names it.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// Another process holds the lock.
    #[error("another sweep is writing to {}", .0.display())]
    Locked(PathBuf),
    /// The line with this number has a wrong checksum, and is not the last one.
    #[error("line {line} of {} is damaged", .0.display(), line = .1)]
    Damaged(PathBuf, u64),
    /// The line with this number is intact, but not what the text says that it should be.
    #[error("line {line} of {} is not {expected}", .0.display(), line = .1, expected = .2)]
    UnexpectedLine(PathBuf, u64, &'static str),
    /// The file has no header.
    #[error("{} is not the journal of a sweep", .0.display())]
    NotAJournal(PathBuf),
    /// It has this version of the format.
    #[error(
        "{} is a journal of version {version}, from a later release of Huddle; this one reads up \
         to version {VERSION}, so upgrade it", .0.display(), version = .1
    )]
    LaterRelease(PathBuf, u32),
    /// Two journals cannot be merged, as their results are not comparable.
    #[error(
        "{} and {} come from different releases of Huddle; run the older part again",
        .0.display(), .1.display()
    )]
    DifferentReleases(PathBuf, PathBuf),
    /// It has the same study with this number of seeds, and cannot be extended.
    #[error(
        "{} has this study with {seeds} seeds; use --seeds {seeds} to go on, or --name or --fresh \
         to start again", .0.display(), seeds = .1
    )]
    OtherSeeds(PathBuf, u64),
    /// It cannot be resumed, as its header is not that of the study.
    #[error(
        "{} has runs of another study, or of this one before it changed; use another --output, or \
         --fresh to start again", .0.display()
    )]
    OtherStudy(PathBuf),
    /// Two journals cannot be merged, as their headers differ.
    #[error("{} and {} belong to different studies", .0.display(), .1.display())]
    DifferentStudies(PathBuf, PathBuf),
    /// Two journals, each with the number of shards into which its sweep was split.
    #[error(
        "{} is one of {first} shards, {} is one of {second}",
        .0.display(), .2.display(), first = .1, second = .3
    )]
    DifferentSharding(PathBuf, u32, PathBuf, u32),
    /// The runs of these two journals would count twice.
    #[error("{} and {} are the same shard", .0.display(), .1.display())]
    DuplicateShard(PathBuf, PathBuf),
    /// No journal has this shard.
    #[error("shard {} of {} is missing", .0.index + 1, .0.of)]
    MissingShard(Shard),
    /// The list of journals is empty.
    #[error("no journal was given")]
    NoJournal,
    /// A shard lacks one of its runs.
    #[error("run {run} of {runs} is missing in {}: its sweep has not finished", .path.display())]
    Unfinished {
        /// The journal of the shard.
        path: PathBuf,
        /// The first number that it lacks.
        run: u64,
        /// Number of runs of the whole study.
        runs: u64,
    },
}

/// A journal that is open for appending, and locked against other processes.
#[derive(Debug)]
pub struct Journal {
    file: File,
    path: PathBuf,
    end: u64,
    /// Where the journal of an earlier release was moved to, if there was one in its place.
    pub set_aside: Option<PathBuf>,
}

impl Journal {
    /// Name of its file.
    pub const FILE_NAME: &str = "runs.journal";

    /// Opens or creates the journal in a folder, and finds the runs that are missing. The journal
    /// of an earlier release gets another name, and its runs count as missing.
    ///
    /// # Errors
    /// When it belongs to another study, is damaged before its last line, is in use by another
    /// process, or cannot be read or written. The error names the file.
    pub fn open(
        folder: &Path,
        header: &JournalHeader,
    ) -> Result<(Self, PendingRuns), JournalError> {
        Self::lock_current(folder)?.resume(header)
    }

    /// Like [`open`](Self::open), but empties the journal first, so that all runs are missing.
    ///
    /// # Errors
    /// When it is in use by another process, or cannot be written.
    pub fn open_fresh(
        folder: &Path,
        header: &JournalHeader,
    ) -> Result<(Self, PendingRuns), JournalError> {
        let mut journal = Self::lock_current(folder)?;
        journal.truncate(0)?;
        journal.resume(header)
    }

    /// Locks the journal in a folder, which is then empty or of this release.
    fn lock_current(folder: &Path) -> Result<Self, JournalError> {
        let journal = Self::lock(folder.join(Self::FILE_NAME))?;
        let mut lines = Lines::new(journal.file.try_clone(), &journal.path)?;
        let unread = |error| located("read", &journal.path, error);
        // A header that was cut off begins with its checksum, or with zeros after a loss of power.
        let mut start = lines.reader.fill_buf().map_err(unread)?.iter().take(8);
        if !start.all(|byte| byte.is_ascii_hexdigit() || *byte == 0) {
            return Err(JournalError::NotAJournal(journal.path));
        }
        // Damage is reported when the journal is resumed.
        let found = lines.next("a header", |line| {
            serde_json::from_slice::<Version>(line).ok()
        });
        let version = found.ok().flatten().map_or(VERSION, |it| it.huddle_sweep);
        if version > VERSION {
            return Err(JournalError::LaterRelease(journal.path, version));
        }
        if version == VERSION {
            return Ok(journal);
        }
        let mut kept = folder.join(format!("runs-v{version}.journal"));
        while kept.exists() {
            kept.set_extension("old.journal");
        }
        fs::rename(&journal.path, &kept).map_err(|error| located("keep", &journal.path, error))?;
        Ok(Self {
            set_aside: Some(kept),
            ..Self::lock(journal.path)?
        })
    }

    fn lock(path: PathBuf) -> Result<Self, JournalError> {
        let file = File::options()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(&path);
        let file = file.map_err(|error| located("open", &path, error))?;
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => Err(JournalError::Locked(path)),
            Err(TryLockError::Error(error)) if error.kind() != ErrorKind::Unsupported => {
                Err(located("lock", &path, error).into())
            }
            _ => Ok(Self {
                file,
                path,
                end: 0,
                set_aside: None,
            }),
        }
    }

    /// Reads the journal, removes an incomplete last line, and writes the header if the journal is
    /// empty.
    fn resume(mut self, header: &JournalHeader) -> Result<(Self, PendingRuns), JournalError> {
        let reading = self.file.rewind().and_then(|()| self.file.try_clone());
        let mut lines = Lines::new(reading, &self.path)?;
        match lines.header()? {
            Some(found) if found.differs_in_seeds(header) => {
                let seeds = found.study.seeds;
                // With more seeds, the runs of one shard would belong to others.
                if seeds < header.study.seeds && header.shard == Shard::WHOLE {
                    return self.add_seeds(lines, seeds, header)?.resume(header);
                }
                return Err(JournalError::OtherSeeds(self.path, seeds));
            }
            Some(found) if found != *header => return Err(JournalError::OtherStudy(self.path)),
            _ => {}
        }
        let pending = PendingRuns::read(&mut lines, header)?;
        self.truncate(lines.good)?;
        if self.end == 0 {
            self.write(&serde_json::to_vec(header).map_err(io::Error::from)?)?;
        }
        Ok((self, pending))
    }

    /// Renumbers the runs of a journal with fewer seeds. The new journal replaces the old one in
    /// one step.
    fn add_seeds(
        self,
        mut lines: Lines,
        fewer: u64,
        header: &JournalHeader,
    ) -> Result<Self, JournalError> {
        // Locked before it has its name, so that no other process can come first.
        let mut journal = Self::lock(self.path.with_extension("renumbered"))?;
        journal.truncate(0)?;
        journal.write(&serde_json::to_vec(header).map_err(io::Error::from)?)?;
        while let Some(row) = lines.run()? {
            journal.append(&Run {
                run: row.run / fewer * header.study.seeds + row.run % fewer,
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
    pub fn append(&mut self, row: &Run) -> Result<(), JournalError> {
        let mut line = Vec::new();
        csv::WriterBuilder::new()
            .has_headers(false)
            .buffer_capacity(512)
            .from_writer(&mut line)
            .serialize(row)
            .map_err(io::Error::from)?;
        self.write(line.trim_suffix(b"\n"))
    }

    /// Forces appended runs to disk, so that they survive a loss of power.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn sync(&self) -> Result<(), JournalError> {
        self.file
            .sync_data()
            .map_err(|error| located("write", &self.path, error).into())
    }

    fn write(&mut self, rest: &[u8]) -> Result<(), JournalError> {
        let line = [checksum(rest).as_bytes(), rest, b"\n"].concat();
        if let Err(error) = self.file.write_all(&line) {
            // Removes the incomplete line. If that fails too, the next process does it.
            let _ = self.truncate(self.end);
            return Err(located("write", &self.path, error).into());
        }
        self.end += line.len() as u64;
        Ok(())
    }

    /// Removes all bytes from a position on.
    fn truncate(&mut self, end: u64) -> Result<(), JournalError> {
        let cut = self
            .file
            .set_len(end)
            .and_then(|()| self.file.seek(SeekFrom::Start(end)));
        self.end = cut.map_err(|error| located("write", &self.path, error))?;
        Ok(())
    }
}

/// The prefix of a line with this content.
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
    /// The version of the format, once the header is read.
    version: u32,
}

impl Lines {
    fn new(file: io::Result<File>, path: &Path) -> Result<Self, JournalError> {
        let file = file.map_err(|error| located("open", path, error))?;
        Ok(Self {
            reader: BufReader::new(file),
            path: path.to_owned(),
            number: 0,
            good: 0,
            version: VERSION,
        })
    }

    /// Reads the next line, which should be `what`; `None` if only an incomplete line is left, or
    /// nothing.
    fn next<T>(
        &mut self,
        what: &'static str,
        parse: impl Fn(&[u8]) -> Option<T>,
    ) -> Result<Option<T>, JournalError> {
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
        let Some((_, content)) = pieces.filter(|(sum, rest)| *sum == checksum(rest).as_bytes())
        else {
            // Only the last line can be incomplete: the process was killed while it wrote it.
            return if self.reader.fill_buf().map_err(unread)?.is_empty() {
                Ok(None)
            } else {
                Err(JournalError::Damaged(self.path.clone(), self.number))
            };
        };
        self.good += line.len() as u64;
        match parse(content) {
            Some(parsed) => Ok(Some(parsed)),
            None => Err(JournalError::UnexpectedLine(
                self.path.clone(),
                self.number,
                what,
            )),
        }
    }

    fn header(&mut self) -> Result<Option<JournalHeader>, JournalError> {
        let path = self.path.clone();
        let header =
            self.next(
                "the header of a sweep",
                |line| match serde_json::from_slice::<Version>(line).ok()?.huddle_sweep {
                    ..=VERSION => serde_json::from_slice(line).ok().map(Ok),
                    later => Some(Err(JournalError::LaterRelease(path.clone(), later))),
                },
            );
        let header: Option<JournalHeader> = header?.transpose()?;
        self.version = header.as_ref().map_or(VERSION, |it| it.huddle_sweep);
        Ok(header)
    }

    fn run(&mut self) -> Result<Option<Run>, JournalError> {
        let mut builder = csv::ReaderBuilder::new();
        builder.has_headers(false).buffer_capacity(512);
        let lacks_recorded = self.version < 9;
        self.next("a run", |line| {
            let mut cells = builder.from_reader(line).into_records().next()?.ok()?;
            if lacks_recorded {
                let (before, after) = (cells.iter().take(RECORDED), cells.iter().skip(RECORDED));
                cells = before.chain([""]).chain(after).collect();
            }
            cells.deserialize(None).ok()
        })
    }
}

/// All runs of a sweep in the order of their numbers, from the journals of all its shards.
pub struct MergedRuns {
    header: JournalHeader,
    /// One journal per shard, in order.
    shards: Vec<Lines>,
    /// The rows that were read before their turn.
    early: BTreeMap<u64, Run>,
    next: u64,
}

impl MergedRuns {
    /// Opens the journals of all shards, in any order.
    ///
    /// # Errors
    /// When journals belong to different studies, or one is missing or given twice
    ///, or cannot be read.
    pub fn open(journals: &[PathBuf]) -> Result<Self, JournalError> {
        let mut first: Option<(&PathBuf, JournalHeader)> = None;
        let mut shards: BTreeMap<u32, Lines> = BTreeMap::new();
        for path in journals {
            let mut lines = Lines::new(open_regular(path, u64::MAX), path)?;
            let Some(header) = lines.header()? else {
                return Err(JournalError::NotAJournal(path.clone()));
            };
            let (first_path, known) = first.get_or_insert_with(|| (path, header.clone()));
            if header.huddle_sweep != known.huddle_sweep {
                return Err(JournalError::DifferentReleases(
                    first_path.to_path_buf(),
                    path.clone(),
                ));
            }
            if header.whole() != known.whole() {
                return Err(JournalError::DifferentStudies(
                    first_path.to_path_buf(),
                    path.clone(),
                ));
            }
            if header.shard.of != known.shard.of {
                return Err(JournalError::DifferentSharding(
                    first_path.to_path_buf(),
                    known.shard.of,
                    path.clone(),
                    header.shard.of,
                ));
            }
            if let Some(other) = shards.insert(header.shard.index, lines) {
                return Err(JournalError::DuplicateShard(other.path, path.clone()));
            }
        }
        let (_, first) = first.ok_or(JournalError::NoJournal)?;
        if let Some(index) = (0..first.shard.of).find(|index| !shards.contains_key(index)) {
            return Err(JournalError::MissingShard(Shard {
                index,
                ..first.shard
            }));
        }
        Ok(Self {
            header: first.whole(),
            shards: shards.into_values().collect(),
            early: BTreeMap::new(),
            next: 0,
        })
    }

    /// The header of the whole sweep.
    pub fn header(&self) -> &JournalHeader {
        &self.header
    }

    fn find(&mut self) -> Result<Run, JournalError> {
        let run = self.next;
        let of = self.shards.len() as u64;
        let lines = &mut self.shards[(run % of) as usize];
        loop {
            if let Some(row) = self.early.remove(&run) {
                self.next += 1;
                return Ok(row);
            }
            let Some(row) = lines.run()? else {
                return Err(JournalError::Unfinished {
                    path: lines.path.clone(),
                    run,
                    runs: self.header.study.runs(),
                });
            };
            self.early.insert(row.run, row);
        }
    }
}

impl Iterator for MergedRuns {
    type Item = Result<Run, JournalError>;

    fn next(&mut self) -> Option<Result<Run, JournalError>> {
        (self.next < self.header.study.runs()).then(|| self.find())
    }
}

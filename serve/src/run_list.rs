//! The runs recorded in a folder and all folders below it, the newest first, with repetitions,
//! comparisons and sweeps.
//!
//! As for `huddle report`, a run is a folder with a `summary.json`; [`study`](super::study) knows
//! the others. A summary that cannot be read is listed with the reason. Summaries are cached until
//! their file changes.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use actix_web::http::StatusCode;
use huddle_sim::facets::{Facets, Outline};
use huddle_sim::record::Summary;
use huddle_sim::results::experiment::StudySummary;
use huddle_sim::screen::console::plain;
use parking_lot::Mutex;
use serde::Serialize;
use serde_json::{Value as Json, json};
use walkdir::{DirEntry, WalkDir};

use super::milliseconds;
use super::refusal::Refusal;
use super::study::Study;

/// Maximum number of runs that a page lists.
const MAX_LISTED: usize = 1_000;

/// How deep folders are searched; `huddle run` records two levels deep.
const MAX_DEPTH: usize = 32;

/// The runs under a folder.
pub struct RunList {
    folder: PathBuf,
    /// The lines of the last listing, by folder.
    cache: Mutex<HashMap<PathBuf, Listed>>,
}

/// One line of the list.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Listed {
    /// The path of its folder below the folder of the list.
    id: String,
    /// When it was recorded, in milliseconds since the Unix epoch.
    when: Option<u64>,
    /// The run, if it is one and its summary can be read: see [`describe`].
    pub run: Option<Json>,
    /// The repetition, comparison or sweep.
    pub study: Option<Study>,
    /// Why the summary cannot be read.
    error: Option<String>,
    /// The time and the size of the summary when it was read.
    #[serde(skip)]
    stamp: Option<(SystemTime, u64)>,
}

impl RunList {
    /// Lists the runs under a folder, which need not exist yet.
    pub fn new(folder: PathBuf) -> Self {
        Self {
            folder,
            cache: Mutex::default(),
        }
    }

    /// The list for a page: the folder, the newest runs, and the number of older ones.
    pub fn listing(&self) -> Json {
        let mut runs: Vec<Listed> = self.search().into_values().collect();
        runs.sort_by(|one, other| {
            (Reverse(one.when), &one.id).cmp(&(Reverse(other.when), &other.id))
        });
        let (newest, older) = runs.split_at(runs.len().min(MAX_LISTED));
        json!({"folder": self.folder.to_string_lossy(), "runs": newest, "more": older.len()})
    }

    /// The folder with this id, if it holds what is wanted.
    ///
    /// # Errors
    /// When there is none.
    pub fn find(&self, id: &str, is_wanted: impl Fn(&Listed) -> bool) -> Result<PathBuf, Refusal> {
        let found = self
            .search()
            .into_iter()
            .find(|(_, listed)| listed.id == id && is_wanted(listed));
        let reason = "There is no such run, or it cannot be read. The runs are listed at /.";
        found
            .map(|(folder, _)| folder)
            .ok_or_else(|| Refusal::new(StatusCode::NOT_FOUND, reason))
    }

    fn search(&self) -> HashMap<PathBuf, Listed> {
        let mut cache = self.cache.lock();
        let mut found = HashMap::new();
        let is_shown = |entry: &DirEntry| {
            entry.depth() == 0 || !entry.file_name().as_encoded_bytes().starts_with(b".")
        };
        let mut walk = WalkDir::new(&self.folder)
            .max_depth(MAX_DEPTH)
            .into_iter()
            .filter_entry(is_shown);
        while let Some(entry) = walk.next() {
            match entry {
                Ok(entry) if !entry.file_type().is_dir() => {}
                Ok(entry) => {
                    let Some(listed) = self.read(entry.path(), cache.remove(entry.path())) else {
                        continue;
                    };
                    // A file of that name may be somebody else's.
                    if listed.error.is_none() {
                        walk.skip_current_dir();
                    }
                    found.insert(entry.into_path(), listed);
                }
                Err(error) if error.depth() == 0 && !self.folder.exists() => {}
                Err(error) => {
                    let folder = error.path().unwrap_or(&self.folder);
                    let id = id(&self.folder, folder);
                    let error = Some(format!("cannot search it: {error}"));
                    found.insert(
                        folder.to_owned(),
                        Listed {
                            id,
                            error,
                            ..Listed::default()
                        },
                    );
                }
            }
        }
        cache.clone_from(&found);
        found
    }

    /// The line of a folder, which is the `cached` one unless its summary has changed; `None` if it
    /// has no summary.
    fn read(&self, folder: &Path, cached: Option<Listed>) -> Option<Listed> {
        let file = |name| {
            folder
                .join(name)
                .metadata()
                .ok()
                .filter(|metadata| metadata.is_file())
        };
        let run = file(Summary::FILE_NAME);
        let is_run = run.is_some();
        let metadata = run.or_else(|| file(StudySummary::FILE_NAME))?;
        let stamp = metadata.modified().ok().map(|time| (time, metadata.len()));
        if let Some(cached) = cached.filter(|cached| stamp.is_some() && cached.stamp == stamp) {
            return Some(cached);
        }
        let id = id(&self.folder, folder);
        let when = stamp.map(|(time, _)| milliseconds(time));
        let mut listed = Listed {
            id,
            when,
            stamp,
            ..Listed::default()
        };
        if is_run {
            match Summary::read(folder) {
                Ok(summary) => listed.run = Some(describe(&summary)),
                Err(error) => listed.error = Some(error.to_string()),
            }
        } else {
            match Study::read(folder) {
                Ok(study) => listed.study = Some(study),
                Err(error) => listed.error = Some(error.to_string()),
            }
        }
        Some(listed)
    }
}

/// The id of the run in a `folder` below that of `all` runs.
pub fn id(all: &Path, folder: &Path) -> String {
    let inside = folder.trim_prefix(all).to_string_lossy().into_owned();
    if inside.is_empty() {
        ".".to_owned()
    } else {
        inside
    }
}

/// A run and its result, as the list and the live page show them. The facets of the run supply the words,
/// as on the screen of `huddle run`.
pub fn describe(summary: &Summary) -> Json {
    let outline = Facets::default().outline(summary);
    let expectations = &summary.expectations;
    let met = expectations.iter().filter(|it| it.ok).count();
    let mut state = if summary.partial {
        "interrupted".to_owned()
    } else {
        summary.verdict.clone()
    };
    if let Some(pending) = &outline.pending {
        state += &format!(" with {pending}");
    }
    json!({
        "scenario": summary.scenario,
        // As text, because numbers in a script are not exact enough for all seeds.
        "seed": summary.seed.to_string(),
        "strategy": summary.strategy,
        "runtime": summary.runtime,
        "nodes": summary.nodes,
        "verdict": summary.verdict,
        "partial": summary.partial,
        "expectations": {"met": met, "all": expectations.len()},
        "state": state,
        "grade": Grade::of(summary, &outline),
        // The screen sets parts apart by spaces.
        "result": plain(&outline.result).replace("  ", "; "),
    })
}

/// How a run is marked.
#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum Grade {
    Good,
    /// It was stopped, has left work undone, or has a flaw that its scenario expects.
    Other,
    Bad,
}

impl Grade {
    fn of(summary: &Summary, outline: &Outline) -> Self {
        let expectations = &summary.expectations;
        let are_met = expectations.iter().all(|it| it.ok);
        let has_settled = matches!(&*summary.verdict, "converged" | "completed");
        let is_flawless = has_settled && outline.flaw.is_none() && summary.has_no_violations();
        let is_complete = summary.request.as_ref().is_none_or(|it| it.complete);
        if summary.partial {
            // Expectations and flaws are about an end that it has not reached.
            Self::Other
        } else if !are_met || !is_flawless && expectations.is_empty() {
            Self::Bad
        } else if is_flawless && is_complete && outline.pending.is_none() {
            Self::Good
        } else {
            Self::Other
        }
    }
}

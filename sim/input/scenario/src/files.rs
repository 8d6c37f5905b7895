//! Finds scenario files: paths of files are taken as they are, folders are searched for `*.yaml`
//! and `*.yml`.

use std::path::{Path, PathBuf};

use huddle_problem::model::order::OrderSlice;
use itertools::Itertools;
use walkdir::{DirEntry, WalkDir};

use crate::source::streams::is_stream;

/// Why no scenario was found.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FindError {
    /// A path does not exist.
    #[error("there is no file or folder {}", .0.display())]
    Missing(PathBuf),
    /// A folder cannot be read.
    #[error("cannot search for scenarios: {0}")]
    Search(#[from] walkdir::Error),
    /// The folders contain no scenario.
    #[error("no scenario (*.yaml) found in {0}")]
    Empty(String),
    /// No scenario matches a filter.
    #[error("no path contains `{filters}` (scenarios searched: {searched})")]
    Filtered {
        /// The filters, as a list in words.
        filters: String,
        /// How many scenarios there are without the filters.
        searched: usize,
    },
}

/// Finds scenario files, each once, those of a folder in alphabetical order. If there are filters,
/// only files whose path contains one of them. Symbolic links are followed. Within a folder, hidden
/// files, `output` and recorded runs are skipped.
///
/// # Errors
/// When a folder cannot be searched, or nothing is found.
pub fn find(paths: &[PathBuf], filters: &[String]) -> Result<Vec<PathBuf>, FindError> {
    let mut files = Vec::new();
    for path in paths {
        if path.is_dir() {
            files.extend(search(path)?);
        } else if !path.exists() && !is_yaml(path) && !is_stream(path) {
            return Err(FindError::Missing(path.clone()));
        } else {
            // A missing YAML file is reported when it is read, like any other error in a
            // scenario.
            files.push(path.clone());
        }
    }
    if files.is_empty() {
        return Err(FindError::Empty(
            paths.iter().map(|path| path.display()).join(", "),
        ));
    }
    // Links can give a file several paths, and a filter may match any of them.
    let identity = |file: &&PathBuf| file.canonicalize().unwrap_or_else(|_| file.to_path_buf());
    let fits = |path: &&PathBuf| {
        filters.is_empty()
            || filters
                .iter()
                .any(|filter| path.to_string_lossy().contains(filter))
    };
    let found = files
        .iter()
        .filter(fits)
        .unique_by(identity)
        .cloned()
        .collect_vec();
    if found.is_empty() {
        let searched = files.iter().unique_by(identity).count();
        return Err(FindError::Filtered {
            filters: filters.join("` or `"),
            searched,
        });
    }
    Ok(found)
}

/// Whether a path is named like a scenario: `*.yaml` or `*.yml`.
pub fn is_yaml(path: &Path) -> bool {
    path.extension()
        .is_some_and(|extension| extension == "yaml" || extension == "yml")
}

fn search(folder: &Path) -> Result<Vec<PathBuf>, walkdir::Error> {
    let is_hidden = |path: &Path| {
        path != folder
            && path
                .file_name()
                .is_some_and(|name| name.as_encoded_bytes().starts_with(b"."))
    };
    // Results include schedules, and copies of scenarios that must stay as they were run.
    let has_results = |path: &Path| {
        let is_run = || {
            ["summary.json", "scenario.yaml"]
                .iter()
                .all(|file| path.join(file).is_file())
        };
        path != folder && (path.ends_with("output") || is_run())
    };
    let entries = WalkDir::new(folder).follow_links(true).into_iter();
    let mut files = Vec::new();
    for entry in
        entries.filter_entry(|entry| !is_hidden(entry.path()) && !has_results(entry.path()))
    {
        let path = entry
            .map(DirEntry::into_path)
            .or_else(|error| broken_link(&error).ok_or(error))?;
        // Broken links come as errors, so the filter above has not seen them.
        if is_yaml(&path) && !path.is_dir() && !is_hidden(&path) {
            files.push(path);
        }
    }
    // The walk could not sort broken links among the rest.
    files.order();
    Ok(files)
}

/// The link that an error is about, if it leads nowhere or in a circle. It only matters if it is
/// named like a scenario. Reading it then says what is wrong.
fn broken_link(error: &walkdir::Error) -> Option<PathBuf> {
    let link = error.path().filter(|path| path.is_symlink())?;
    (error.loop_ancestor().is_some() || !link.exists()).then(|| link.to_owned())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn names(files: Vec<PathBuf>, folder: &Path) -> Vec<String> {
        files
            .iter()
            .map(|file| file.strip_prefix(folder).unwrap().display().to_string())
            .collect()
    }

    #[test]
    fn folders_are_searched_for_yaml_and_every_file_is_found_once() {
        let place = tempfile::tempdir().unwrap();
        let folder = place.path();
        for inner in ["b", ".hidden"] {
            fs::create_dir(folder.join(inner)).unwrap();
        }
        for file in [
            "b/z.yaml",
            "a.yaml",
            "b/y.yaml",
            "b/graph.json",
            ".hidden/x.yaml",
            "c.yml",
        ] {
            fs::write(folder.join(file), "").unwrap();
        }
        let all = find(&[folder.join("b/z.yaml"), folder.to_owned()], &[]).unwrap();
        assert_eq!(
            names(all, folder),
            ["b/z.yaml", "a.yaml", "b/y.yaml", "c.yml"]
        );
        let filtered = find(&[folder.to_owned()], &["/y".to_owned(), "z.y".to_owned()]).unwrap();
        assert_eq!(names(filtered, folder), ["b/y.yaml", "b/z.yaml"]);
        let none = find(&[folder.to_owned()], &["absent".to_owned()]).unwrap_err();
        assert_eq!(
            none.to_string(),
            "no path contains `absent` (scenarios searched: 4)"
        );
        let hidden = find(&[folder.join(".hidden")], &[]).unwrap();
        assert_eq!(
            names(hidden, folder),
            [".hidden/x.yaml"],
            "a hidden folder is searched when it is named"
        );
    }

    #[test]
    #[cfg(unix)]
    fn linked_folders_are_searched_and_broken_links_matter_only_as_scenarios() {
        let place = tempfile::tempdir().unwrap();
        let [folder, other] = ["own", "other"].map(|name| place.path().join(name));
        for folder in [&folder, &other] {
            fs::create_dir(folder).unwrap();
        }
        fs::write(other.join("a.yaml"), "").unwrap();
        let links = [
            ("linked", "../other"),
            ("same", "../other"),
            ("up", "."),
            ("data", "gone"),
            ("x.yaml", "gone"),
            (".#x.yaml", "gone"),
        ];
        for (link, target) in links {
            std::os::unix::fs::symlink(target, folder.join(link)).unwrap();
        }
        let found = |filters: &[String]| {
            names(
                find(std::slice::from_ref(&folder), filters).unwrap(),
                &folder,
            )
        };
        assert_eq!(found(&[]), ["linked/a.yaml", "x.yaml"]);
        assert_eq!(found(&["same/".to_owned()]), ["same/a.yaml"]);
    }
}

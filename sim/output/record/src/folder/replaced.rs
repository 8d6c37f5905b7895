//! What becomes of a folder that a new one replaces: Huddle's own files are removed, and all others
//! move to the new folder.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use huddle_problem::model::order::OrderSlice;
use walkdir::WalkDir;

use super::names_in;
use crate::file::located;
use crate::manifest::{Manifest, Ownership, are_copies};

/// Something of the user's in the `old` folder whose name the `new` one needs, if there is any.
pub fn obstacle(old: &Path, new: &Path) -> io::Result<Option<PathBuf>> {
    let manifest = Manifest::read(old);
    for entry in WalkDir::new(new).sort_by_file_name() {
        let entry = entry?;
        let name = entry.path().strip_prefix(new).map_err(io::Error::other)?;
        // `join` would add a slash to the folder itself, which follows a symbolic link.
        let path: PathBuf = old.components().chain(name.components()).collect();
        let Ok(found) = fs::symlink_metadata(&path) else {
            continue;
        };
        let is_free = if entry.file_type().is_dir() {
            found.is_dir()
        } else {
            name == Path::new(Manifest::FILE_NAME)
                || manifest.lists(name)
                || are_copies(&path, entry.path())
        };
        if !is_free {
            return Ok(Some(path));
        }
    }
    Ok(None)
}

/// Removes the `old` folder, once all that is not Huddle's has moved to the `new` one. If this is
/// interrupted, it can be done again.
pub fn dissolve(old: &Path, new: &Path) -> io::Result<()> {
    let manifest = Manifest::read(old);
    let mut own = Vec::new();
    rescue(old, new, Path::new(""), &manifest, &mut own)?;
    // Without a manifest, files are known by the summary beside them, so that goes last.
    own.order_by_key(|path| path.ends_with("summary.json") || path.ends_with("study.json"));
    for file in own {
        fs::remove_file(&file).map_err(|error| located("remove", &file, error))?;
    }
    fs::remove_dir_all(old).map_err(|error| located("remove", old, error))
}

/// Moves the user's files out of a subfolder of the `old` folder, and adds the others to `own`.
fn rescue(
    old: &Path,
    new: &Path,
    subfolder: &Path,
    manifest: &Manifest,
    own: &mut Vec<PathBuf>,
) -> io::Result<()> {
    for name in names_in(&old.join(subfolder))? {
        let name = subfolder.join(name);
        if name == Path::new(Manifest::FILE_NAME) {
            continue;
        }
        let from = old.join(&name);
        let to = new.join(&name);
        let is_folder = fs::symlink_metadata(&from).is_ok_and(|found| found.is_dir());
        if is_folder && (manifest.has_files_in(&name) || to.is_dir()) {
            rescue(old, new, &name, manifest, own)?;
            continue;
        }
        match manifest.ownership(old, &name) {
            Ownership::Own => own.push(from),
            // An edited file stays the user's, or the next run would replace the only copy.
            Ownership::Foreign if are_copies(&from, &to) => own.push(from),
            Ownership::Foreign if fs::symlink_metadata(&to).is_err() => move_to(&from, &to)?,
            // Under its own name, it would pass for a result of the new run.
            Ownership::Foreign | Ownership::Edited => {
                let kept = edited_name(&to);
                move_to(&from, &kept)?;
                tracing::warn!(
                    "{} was edited, and is kept as {}",
                    to.display(),
                    kept.display()
                );
            }
        }
    }
    Ok(())
}

fn move_to(from: &Path, to: &Path) -> io::Result<()> {
    to.parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::rename(from, to))
        .map_err(|error| located("keep", from, error))
}

/// The first free name of `a.edited.svg`, `a.edited-2.svg` and so on.
fn edited_name(file: &Path) -> PathBuf {
    let extension = file.extension().unwrap_or_default();
    let mut name = file
        .with_extension("edited")
        .with_added_extension(extension);
    let mut number = 1;
    while fs::symlink_metadata(&name).is_ok() {
        number += 1;
        name = file
            .with_extension(format!("edited-{number}"))
            .with_added_extension(extension);
    }
    name
}

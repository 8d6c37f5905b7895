//! Copies the files that a scenario names into the folder of its run, so that the folder works on
//! any machine, and reveals no path of this one.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use huddle_problem::diagnostic::located;
use huddle_problem::plan::Plan;
use walkdir::WalkDir;

use super::{absolute, file_names, parse};
use crate::source::held;
use crate::strategy_file::{self, SEPARATOR};
use crate::tree::Node;

/// The subfolder with the copies.
const INPUTS: &str = "inputs";

/// A text in which the files of a plan have no absolute paths, but only their names.
pub fn without_folders(text: &str, plan: &Plan) -> String {
    let bidder = plan.bidding.bidders().map(|it| &it.spec().name);
    let classes = [&plan.bidding.strategy].into_iter().chain(bidder);
    let classes: Vec<PathBuf> = classes.filter_map(|name| file_of_strategy(name)).collect();
    with_names_of(text, plan.files.iter().chain(&classes))
}

/// The text of a scenario, with the name of each file in place of its absolute path.
pub fn shareable_text(text: &str) -> String {
    let Some(mut root) = parse(text) else {
        return text.to_owned();
    };
    let classes = strategy_file::names_mut(&mut root).into_iter();
    let classes: Vec<PathBuf> = classes.filter_map(|name| file_of_strategy(name)).collect();
    let names = file_names(&mut root, "").into_iter();
    let files: Vec<PathBuf> = names.map(|name| PathBuf::from(&*name)).collect();
    with_names_of(text, files.iter().chain(&classes))
}

fn with_names_of<'f>(text: &str, files: impl Iterator<Item = &'f PathBuf>) -> String {
    let mut text = text.to_owned();
    for file in files {
        if let Some(name) = file.file_name()
            && file.is_absolute()
        {
            text = text.replace(&*file.to_string_lossy(), &name.to_string_lossy());
        }
    }
    text
}

/// The warnings of a plan, [without folders](without_folders).
pub fn shareable_warnings(plan: &Plan) -> Vec<String> {
    let warnings = plan.warnings.iter();
    warnings.map(|text| without_folders(text, plan)).collect()
}

/// Copies the files that the document of a plan names into the folder of a run, and makes the
/// document name the copies.
pub(super) fn copy(root: &mut Node, plan: &Plan, folder: &Path) -> io::Result<()> {
    let mut copies = Copies {
        folder,
        names: BTreeMap::new(),
    };
    for name in strategy_file::names_mut(root) {
        if let Some(file) = file_of_strategy(name).filter(|file| file.is_file()) {
            let class = &name[file.as_os_str().len()..];
            *name = copies.of_module(&file)? + class;
        }
    }
    let read: Vec<String> = plan.files.iter().map(|file| absolute(file)).collect();
    for name in file_names(root, "") {
        let file = PathBuf::from(&*name);
        // What came through a pipe cannot be read again.
        if read.contains(&absolute(&file)) && (held::content(&file).is_some() || file.is_file()) {
            *name = copies.of(&file, Path::new(file.file_name().unwrap_or_default()))?;
        }
    }
    Ok(())
}

/// `rules.py` of `rules.py:Auction`.
fn file_of_strategy(name: &str) -> Option<PathBuf> {
    let (stem, _) = name.split_once(SEPARATOR)?;
    Some(format!("{stem}.py").into())
}

/// The files that were copied into the folder of a run.
struct Copies<'a> {
    folder: &'a Path,
    /// The path of each copy from that folder, by its original.
    names: BTreeMap<PathBuf, String>,
}

impl Copies<'_> {
    /// Copies a file once, and returns the path of the copy.
    fn of(&mut self, file: &Path, name: &Path) -> io::Result<String> {
        if let Some(known) = self.names.get(file) {
            return Ok(known.clone());
        }
        // A name tells the format of its file, so files of the same name get other folders.
        let mut place = format!("{INPUTS}/{}", name.display());
        let mut number = 1;
        while self.folder.join(&place).exists() {
            number += 1;
            place = format!("{INPUTS}/{number}/{}", name.display());
        }
        let copy = self.folder.join(&place);
        copy.parent()
            .map_or(Ok(()), fs::create_dir_all)
            .and_then(|()| match held::content(file) {
                Some(content) => fs::write(&copy, content),
                None => fs::copy(file, &copy).map(drop),
            })
            .map_err(|error| located("copy", file, error))?;
        self.names.insert(file.to_owned(), place.clone());
        Ok(place)
    }

    /// Copies a Python file with the modules and packages beside it that it imports, directly or
    /// not.
    fn of_module(&mut self, module: &Path) -> io::Result<String> {
        let home = module.parent().unwrap_or(Path::new(""));
        let mut pending = vec![module.to_owned()];
        while let Some(file) = pending.pop() {
            if self.names.contains_key(&file) {
                continue;
            }
            self.of(&file, file.strip_prefix(home).map_err(io::Error::other)?)?;
            let source = fs::read(&file).map_err(|error| located("read", &file, error))?;
            for name in String::from_utf8_lossy(&source).lines().flat_map(imported) {
                pending.extend(python_files(&home.join(name)));
            }
        }
        Ok(self.names[module].clone())
    }
}

/// The top-level modules that a line of Python imports.
fn imported(line: &str) -> Vec<&str> {
    let list = match line.trim_start().split_once(' ') {
        Some(("import", list)) => list,
        Some(("from", rest)) => rest.split(" import").next().unwrap_or_default(),
        _ => return Vec::new(),
    };
    let ends_name = |character: char| !character.is_alphanumeric() && character != '_';
    list.split(',')
        .filter_map(|module| module.trim_start().split(ends_name).next())
        .filter(|name| !name.is_empty())
        .collect()
}

/// The file of a module, or those of a package; none if it is installed elsewhere.
fn python_files(module: &Path) -> Vec<PathBuf> {
    let single = module.with_extension("py");
    if single.is_file() {
        return vec![single];
    }
    if !module.join("__init__.py").is_file() {
        return Vec::new();
    }
    let entries = WalkDir::new(module).into_iter().flatten();
    entries
        .map(walkdir::DirEntry::into_path)
        .filter(|file| file.extension() == Some("py".as_ref()) && file.is_file())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_strategy_is_copied_with_what_it_imports_from_its_folder() {
        let place = tempfile::tempdir().unwrap();
        let files = [
            ("rules.py", "import os, prices as p\nfrom tools.a import b"),
            ("prices.py", "import rules\nfrom . import other"),
            ("tools/__init__.py", ""),
            ("tools/a.py", ""),
            ("other.py", ""),
        ];
        fs::create_dir(place.path().join("tools")).unwrap();
        for (name, text) in files {
            fs::write(place.path().join(name), text).unwrap();
        }
        let folder = place.path().join("run");
        let mut copies = Copies {
            folder: &folder,
            names: BTreeMap::new(),
        };
        let name = copies.of_module(&place.path().join("rules.py")).unwrap();
        assert_eq!(name, "inputs/rules.py");
        for (name, _) in files {
            let is_copied = folder.join(INPUTS).join(name).is_file();
            assert_eq!(is_copied, name != "other.py", "{name}");
        }
    }
}

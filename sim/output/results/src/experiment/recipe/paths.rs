//! Makes the paths of a recipe relative. People share the folders of studies, and absolute paths
//! would reveal who they are.

use std::path::{Component, Path, PathBuf};
use std::{env, iter, mem};

use huddle_scenario::strategy_file::SEPARATOR;
use itertools::{Itertools, chain};

use super::Recipe;
use crate::experiment::{Levels, Study};

impl Recipe {
    /// Rewrites absolute paths, so that commands work in this absolute folder.
    pub fn make_relative(&mut self, here: &Path) {
        let study = &mut self.study;
        let folders = study
            .scenarios
            .iter()
            .map(|file| here.join(file).with_file_name(""));
        let scenario_folder = folders.map(|it| it.canonicalize().ok()).all_equal_value();
        let scenario_folder = scenario_folder.ok().flatten();
        for file in &mut study.scenarios {
            *file = relative(file, here);
        }

        let mut is_ambiguous = false;
        let mut rewrite = |value: &mut String| {
            let text = value.trim_matches(['"', '\'']).to_owned();
            let path = Path::new(&text);
            // A strategy is found from the current folder, and any other file from its scenario.
            let base = if !path.is_absolute() {
                return;
            } else if text.contains(SEPARATOR) {
                Some(here)
            } else if path.is_file() {
                scenario_folder.as_deref()
            } else {
                return;
            };
            match base {
                Some(base) => {
                    *value = value.replace(&text, &relative(path, base).to_string_lossy());
                }
                None => is_ambiguous = true,
            }
        };
        let set = study.set.iter_mut().map(|(_, value)| value);
        let levels = study
            .factors
            .iter_mut()
            .flat_map(|it| match &mut it.levels {
                Levels::List(values) => values.as_mut_slice(),
                Levels::Between { .. } => &mut [],
            });
        for value in chain!(set, levels, &mut self.strategy) {
            rewrite(value);
        }
        for (mut name, mut contender) in mem::take(&mut self.contenders) {
            for value in chain!([&mut name], &mut contender.strategy) {
                rewrite(value);
            }
            self.contenders.insert(name, contender);
        }
        if is_ambiguous {
            // No relative path leads to the file from all scenarios.
            self.study = Study::default();
        }
    }
}

/// The path from a folder to a file. If that would name the user's home folder, it is only the name
/// of the file.
fn relative(file: &Path, folder: &Path) -> PathBuf {
    if !file.is_absolute() {
        return file.to_owned();
    }
    let pairs = file.components().zip(folder.components());
    let shared = pairs.take_while(|(one, other)| one == other).count();
    let names_home =
        env::home_dir().is_some_and(|home| file.starts_with(&home) && !folder.starts_with(&home));
    // On Windows, different drives share nothing.
    if names_home || shared == 0 {
        return file.file_name().unwrap_or_default().into();
    }
    let up = iter::repeat_n(Component::ParentDir, folder.components().count() - shared);
    up.chain(file.components().skip(shared)).collect()
}

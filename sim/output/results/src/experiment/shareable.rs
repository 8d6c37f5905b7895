//! A study as its results show it: without absolute paths, which reveal the folders of its user.

use std::path::{MAIN_SEPARATOR, Path, PathBuf};

use huddle_scenario::strategy_file::SEPARATOR;

use super::{Levels, Study};

impl Study {
    /// The same study, in which absolute paths keep only what tells them apart. It cannot be run.
    pub(super) fn shareable(&self) -> Self {
        let mut study = self.clone();
        let mut scenarios: Vec<String> = Vec::new();
        scenarios.extend(self.scenarios.iter().map(|it| it.display().to_string()));
        shorten(scenarios.iter_mut());
        study.scenarios = scenarios.into_iter().map(PathBuf::from).collect();
        for (field, value) in &mut study.set {
            if names_file(field, value) {
                shorten(std::iter::once(value));
            }
        }
        for factor in &mut study.factors {
            if let Levels::List(values) = &mut factor.levels {
                shorten(values.iter_mut().filter(|it| names_file(&factor.field, it)));
            }
        }
        study
    }
}

fn names_file(field: &str, value: &str) -> bool {
    field.ends_with(".file") || field.ends_with(".learned") || value.contains(SEPARATOR)
}

/// Removes the folder that all absolute paths have in common. A path may be in quotes.
fn shorten<'t>(texts: impl Iterator<Item = &'t mut String>) {
    let path = |text: &str| PathBuf::from(text.trim_matches(['"', '\'']));
    let absolute: Vec<&mut String> = texts.filter(|text| path(text).is_absolute()).collect();
    let Some(first) = absolute.first().map(|text| path(text)) else {
        return;
    };
    let has_all = |folder: &&Path| absolute.iter().all(|text| path(text).starts_with(folder));
    let Some(common) = first.ancestors().skip(1).find(has_all) else {
        return;
    };
    let common = common.display().to_string();
    let prefix = format!(
        "{}{MAIN_SEPARATOR}",
        common.trim_end_matches(MAIN_SEPARATOR)
    );
    for text in absolute {
        *text = text.replacen(&prefix, "", 1);
    }
}

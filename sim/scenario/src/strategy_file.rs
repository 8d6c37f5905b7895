//! Strategies that are classes in Python files, with names such as `rules.py:Auction`.
//!
//! A registry knows such a strategy by a path from the current folder, as the command line gives
//! it. In a scenario the path is relative to the scenario, like that of any other file, so it is
//! rewritten before anything else reads it.

use std::path::Path;

use super::tree::{self, Content, Node};

/// What stands between the stem of the file and the class.
pub const SEPARATOR: &str = ".py:";

/// The name of a strategy from the current folder, if a file in `folder` calls it `name`. Names of
/// built-in strategies stay as they are.
pub fn resolve(name: &str, folder: &Path) -> String {
    if name.contains(SEPARATOR) {
        folder.join(name).display().to_string()
    } else {
        name.to_owned()
    }
}

/// The class that a scenario names as its strategy, from the current folder. `None` for a built-in
/// strategy, and for a text that is not YAML.
pub fn named_in(text: &str, file: &Path) -> Option<String> {
    // Most scenarios need not be parsed twice.
    if !text.contains(SEPARATOR) {
        return None;
    }
    let mut root = tree::parse(text, 0).ok()?;
    Some(resolve(name_mut(&mut root)?, file.parent()?))
}

/// The name of the strategy of a scenario, if it is a class in a file.
pub(crate) fn name_mut(root: &mut Node) -> Option<&mut String> {
    let name = match &mut root.get_mut("bidding")?.get_mut("strategy")?.content {
        Content::Text(name) => name,
        // The name is the key of its parameters.
        Content::Map(entries) => &mut entries.first_mut()?.0.text,
        _ => return None,
    };
    name.contains(SEPARATOR).then_some(name)
}

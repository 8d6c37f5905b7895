//! Strategies and bidders that are classes in Python files, with names such as `rules.py:Auction`.
//!
//! A registry knows such a strategy by a path from the current folder, as the command line gives
//! it. In a scenario the path is relative to the scenario, like that of any other file, so it is
//! rewritten before anything else reads it.

use std::path::Path;

use super::tree::{self, Content, Node};

/// What stands between the stem of the file and the class.
pub const SEPARATOR: &str = ".py:";

/// A class that cannot be loaded. That is an error of each scenario that names it, and of no other.
#[derive(Clone, Debug)]
pub struct Unavailable {
    /// Its name from the current folder.
    pub name: String,
    /// Why it cannot be loaded, in one line.
    pub message: String,
    /// What would help, or where its file has failed.
    pub hint: Option<String>,
}

/// The name of a strategy from the current folder, if a file in `folder` calls it `name`. Names of
/// built-in strategies stay as they are.
pub fn resolve(name: &str, folder: &Path) -> String {
    if name.contains(SEPARATOR) {
        folder.join(name).display().to_string()
    } else {
        name.to_owned()
    }
}

/// The classes that a scenario names as its strategy and its bidder, from the current folder. A text
/// that is not YAML names none.
pub fn named_in(text: &str, file: &Path) -> Vec<String> {
    // Most scenarios need not be parsed twice.
    let root = text.contains(SEPARATOR).then(|| tree::parse(text, 0).ok());
    let Some((mut root, folder)) = root.flatten().zip(file.parent()) else {
        return Vec::new();
    };
    let names = names_mut(&mut root).into_iter();
    names.map(|name| resolve(name, folder)).collect()
}

/// The names of the strategy and the bidder of a scenario, as far as they are classes in files.
pub(crate) fn names_mut(root: &mut Node) -> Vec<&mut String> {
    let Some(Content::Map(bidding)) = root.get_mut("bidding").map(|it| &mut it.content) else {
        return Vec::new();
    };
    let names =
        bidding
            .iter_mut()
            .filter_map(|(key, value)| match (&*key.text, &mut value.content) {
                ("strategy" | "bid", Content::Text(name)) => Some(name),
                // The name is the key of its parameters.
                ("strategy", Content::Map(entries)) => Some(&mut entries.first_mut()?.0.text),
                _ => None,
            });
    names.filter(|name| name.contains(SEPARATOR)).collect()
}

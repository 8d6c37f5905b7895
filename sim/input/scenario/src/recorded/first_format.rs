//! Reads the scenario in a run folder of format 1.

use std::fs;
use std::path::Path;

use crate::tree;

/// The text of a file, migrated if it is such a scenario. Its names are as they were read from a
/// graph file or from quotes, but those with a no-break space have lost their quotes.
pub fn migrated(file: &Path, text: String) -> String {
    if !file.ends_with("scenario.yaml") {
        return text;
    }
    let quoted = tree::quote_lookalikes(&text);
    quoted.filter(|_| is_in_such_a_folder(file)).unwrap_or(text)
}

fn is_in_such_a_folder(file: &Path) -> bool {
    let Ok(summary) = fs::read(file.with_file_name("summary.json")) else {
        return false;
    };
    serde_json::from_slice::<serde_json::Value>(&summary)
        .is_ok_and(|summary| summary.get("format_version").is_none())
}

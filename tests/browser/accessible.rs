//! Checks the accessibility of pages with axe-core (<https://github.com/dequelabs/axe-core>).
//!
//! The checker is not part of this project: `.ci/run` downloads it to the build folder.
//! `HUDDLE_AXE` names another copy.

use std::path::{Path, PathBuf};
use std::{env, fs};

use serde_json::Value as Json;

use crate::browser::notice;
use crate::tab::Tab;

/// The rules of WCAG 2.2 up to level AA, and best practices.
const ALL_RULES: &str = "['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']";

/// Those of them that depend on colours.
const COLOUR_RULES: &str = "['color-contrast', 'link-in-text-block']";

/// Pages in frames are checked on their own: the checker cannot reach into them, and the browser
/// warns when it tries.
const CHECK: &str = "(runOnly => axe.run(document, {iframes: false, runOnly, resultTypes: \
                     ['violations']}).then(found => found.violations.map(one => one.id + ': ' + \
                     one.help + ' ' + one.nodes.map(node => node.target + ' ' + \
                     node.failureSummary).join('; '))))";

/// The checker, if it was downloaded.
fn checker() -> Option<String> {
    let beside = || {
        Path::new(env!("CARGO_TARGET_TMPDIR"))
            .parent()
            .map(|target| target.join("axe-core/axe.min.js"))
    };
    let path = env::var_os("HUDDLE_AXE")
        .map(PathBuf::from)
        .or_else(beside)?;
    match fs::read_to_string(&path) {
        Ok(text) => Some(text),
        Err(_) => {
            notice(&format!(
                "{} does not exist, so pages were not checked with axe-core",
                path.display()
            ));
            None
        }
    }
}

/// Checks a page in its light and its dark colours.
///
/// # Panics
/// When a rule is broken.
pub fn is_accessible(tab: &mut Tab) {
    let Some(checker) = checker() else { return };
    if tab.value("'axe' in window") == false {
        tab.value(&format!("{checker}; 1"));
    }
    for (scheme, rules) in [("dark", COLOUR_RULES), ("light", ALL_RULES)] {
        tab.prefer(scheme);
        let found: Json = tab.value(&format!("{CHECK}({rules})"));
        let found: Vec<String> = serde_json::from_value(found).expect("a list of texts");
        assert!(found.is_empty(), "in {scheme}: {found:#?}");
    }
}

//! Checks the accessibility of pages with axe-core (<https://github.com/dequelabs/axe-core>).
//!
//! The checker is not part of this project: `.ci/install browser` downloads it to the build folder.
//! `HUDDLE_AXE` names another copy.

use std::path::{Path, PathBuf};
use std::{env, fs};

use serde_json::Value as Json;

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

/// The source code of axe-core.
fn checker() -> String {
    let downloaded =
        || Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("axe-core/axe.min.js");
    let path = env::var_os("HUDDLE_AXE").map_or_else(downloaded, PathBuf::from);
    fs::read_to_string(&path).unwrap_or_else(|error| {
        panic!(
            "{}: {error}; run `.ci/install browser`, or set HUDDLE_AXE",
            path.display()
        )
    })
}

/// Checks a page in its light and its dark colours.
///
/// # Panics
/// When a rule is broken.
pub fn assert_accessible(tab: &mut Tab) {
    if tab.value("'axe' in window") == false {
        tab.value(&format!("{}; 1", checker()));
    }
    for (scheme, rules) in [("dark", COLOUR_RULES), ("light", ALL_RULES)] {
        tab.prefer(scheme);
        let found: Json = tab.value(&format!("{CHECK}({rules})"));
        let found: Vec<String> = serde_json::from_value(found).expect("a list of texts");
        assert!(found.is_empty(), "in {scheme}: {found:#?}");
    }
}

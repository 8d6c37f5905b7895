//! The ES modules of the pages, and how they get into a single file without a bundler.
//!
//! A page has one script of its own, which imports modules by names such as `huddle/charts.js`. An
//! import map resolves each name to a `data:` URL with the module's source. The names are bare
//! because a relative one cannot be resolved against a `data:` URL.

use std::collections::BTreeMap;

use huddle_facets::Facets;
pub use huddle_facets::page::Module;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use serde_json::json;

macro_rules! modules {
    ($($file:literal),* $(,)?) => {
        &[$(Module { name: concat!("huddle/", $file), source: include_str!($file) }),*]
    };
}

/// The modules that every page can import, besides those of facets.
/// A page only contains those that it does import.
const BUILT_IN: &[Module] = modules![
    // For all pages.
    "basics.js",
    "canvas.js",
    "charts.js",
    "format.js",
    "print.js",
    "profile.js",
    "shorten.js",
    "tables.js",
    // For the page of any run.
    "expectations.js",
    "folded.js",
    "frame.js",
    "run.js",
    "time.js",
    "zoom.js",
];

/// Characters that would be dropped from a URL, have a meaning in it, or end the script element.
const ESCAPED: &AsciiSet = &CONTROLS.add(b'%').add(b'#').add(b'<');

/// The import map, as JSON, with all modules that `script` imports directly or indirectly.
pub(super) fn import_map(script: &str, facets: Facets, additional: &[Module]) -> String {
    let known = known(facets);
    let mut imports = BTreeMap::new();
    let mut pending = vec![script];
    while let Some(importer) = pending.pop() {
        for module in known.iter().chain(additional) {
            let is_imported = importer.contains(&format!("\"{}\"", module.name));
            if is_imported && !imports.contains_key(module.name) {
                imports.insert(module.name, data_url(module));
                pending.push(module.source);
            }
        }
    }
    json!({"imports": imports}).to_string()
}

fn known(facets: Facets) -> Vec<Module> {
    let of_facets = facets.all().flat_map(|facet| facet.modules());
    BUILT_IN.iter().chain(of_facets).copied().collect()
}

fn data_url(Module { name, source }: &Module) -> String {
    // With `sourceURL`, stack traces and debuggers show the name in place of the whole URL.
    let source = format!("{source}//# sourceURL={name}");
    let encoded = utf8_percent_encode(&source, ESCAPED);
    format!("data:text/javascript;charset=utf-8,{encoded}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn imported_by(script: &str) -> Vec<String> {
        let map: serde_json::Value =
            serde_json::from_str(&import_map(script, Facets::default(), &[])).unwrap();
        map["imports"]
            .as_object()
            .unwrap()
            .keys()
            .cloned()
            .collect()
    }

    #[test]
    fn a_page_has_the_modules_that_it_imports_and_no_others() {
        assert_eq!(
            imported_by(r#"import { table } from "huddle/tables.js";"#),
            ["huddle/basics.js", "huddle/format.js", "huddle/tables.js"]
        );
    }

    #[test]
    fn every_import_names_a_module() {
        let known = known(Facets::default());
        for module in &known {
            for rest in module.source.split("} from \"").skip(1) {
                let (name, _) = rest.split_once('"').unwrap();
                let is_known = known.iter().any(|other| other.name == name);
                assert!(is_known, "{} imports {name}", module.name);
            }
        }
    }
}

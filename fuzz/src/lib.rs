//! Shared by the fuzz targets: problems to read inputs against, and checks on what is accepted or
//! refused.

use std::path::Path;

use huddle_sim::Registry;
use huddle_sim::diagnostic::{Diagnostic, Diagnostics, is_terminal_control};
use huddle_sim::model::Instance;
use huddle_sim::plan::Plan;
use huddle_sim::scenario::generate::Limits;
use huddle_sim::scenario::import::{self, Format};
use huddle_sim::scenario::{self, Overrides};

/// A file name for diagnostics.
pub const FILE: &str = "input";

/// Scenarios may generate small containers only, so that inputs stay fast.
pub const GENERATED: Limits = Limits {
    nodes: 300,
    edges: 3_000,
};

/// Reads a scenario as every command does.
pub fn load(text: &str) -> Result<Plan, Diagnostics> {
    let overrides = Overrides {
        generated: GENERATED,
        ..Overrides::default()
    };
    scenario::load_text(
        text,
        Path::new(FILE),
        &overrides,
        &Registry::default().specs(),
    )
}

/// The plan of a shipped scenario.
pub fn shipped(text: &str) -> Plan {
    load(text).expect("shipped scenarios are valid")
}

/// Reads and builds a graph, or checks the reasons for refusing it.
pub fn graph(text: &str, format: Format) {
    match import::parse(Path::new(FILE), text, format, &import::Options::default()) {
        Ok(imported) => {
            let container = imported.builder.build();
            let parts = container.components().iter().map(Vec::len).sum::<usize>();
            assert_eq!(parts, container.len(), "every node is in one part");
            for node in container.nodes() {
                assert_eq!(
                    container.find(container.name(node)),
                    Some(node),
                    "names are unique"
                );
            }
        }
        Err(found) => refused(found, text),
    }
}

/// Checks the diagnostics about a text.
pub fn refused(found: Vec<Diagnostic>, text: &str) {
    shown(&Diagnostics::new(found), text);
}

/// Most diagnostics to render with their source, because that takes longer than reading.
const MAX_DRAWN: usize = 3;

/// Checks that every diagnostic lies within the text, and that no output can control a terminal.
pub fn shown(diagnostics: &Diagnostics, text: &str) {
    let found = diagnostics.as_slice();
    assert!(!found.is_empty(), "there is a reason");
    // Parsers disagree on what ends a line, but none counts more lines than this.
    let ends =
        |character: &char| matches!(character, '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}');
    let lines = text.chars().filter(ends).count() + 1;
    for diagnostic in found
        .iter()
        .filter(|diagnostic| diagnostic.file == Path::new(FILE))
    {
        assert!(
            diagnostic
                .place
                .is_none_or(|place| (1..=lines).contains(&place.line)),
            "{diagnostic:?}"
        );
    }
    harmless(&diagnostics.to_string());
    let first = found.iter().take(MAX_DRAWN).cloned().collect();
    harmless(
        &Diagnostics::new(first)
            .with_source(Path::new(FILE), text)
            .render(false),
    );
}

/// Checks that a text has no control characters for terminals, bidirectional ones included.
pub fn harmless(text: &str) {
    let is_harmful = |character: char| character != '\n' && is_terminal_control(character);
    assert!(!text.contains(is_harmful), "{text:?}");
}

/// A problem for texts that name nodes and attributes.
pub fn instance() -> Instance {
    let plan = shipped(include_str!("../../scenarios/never-settles.yaml"));
    (*plan.instance).clone()
}

/// Adds a generated seed to the corpus, if `fuzz/run` names its folder.
pub fn seed(name: &str, bytes: &[u8]) {
    if let Some(folder) = std::env::var_os("HUDDLE_FUZZ_CORPUS") {
        std::fs::write(Path::new(&folder).join(name), bytes).expect("the corpus can be written to");
    }
}

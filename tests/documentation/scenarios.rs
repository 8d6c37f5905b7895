//! The index of `scenarios/` lists every scenario with its description.

use std::path::Path;

use crate::page::{files_below, pages_below, read, workspace};
use crate::reference::{expect_part, table};

/// The folders of `scenarios/` with their headings, in the order of the index.
const TOPICS: [(&str, &str); 13] = [
    ("", "Start here"),
    ("conditions", "Conditions, credits and resources"),
    ("paths", "Bandwidth and paths"),
    ("networks", "Networks"),
    ("faults", "Faults and changes"),
    ("strategies", "Strategies"),
    ("stability", "Failures of the published rule"),
    ("robots", "Robots"),
    ("missions", "Missions"),
    ("jobs", "Streams of jobs"),
    ("frameworks", "Autoscaling frameworks"),
    ("mobility", "Mobility and handover"),
    ("learning", "Learning"),
];

/// The paths of all scenarios within `scenarios/`.
fn scenarios() -> Vec<String> {
    let top = workspace().join("scenarios");
    let mut paths = Vec::new();
    for file in files_below(&top) {
        if file.extension() == Some("yaml".as_ref()) {
            let inside = file.strip_prefix(&top).expect("it is below");
            paths.push(inside.to_string_lossy().replace('\\', "/"));
        }
    }
    paths
}

fn row(scenario: &str) -> Vec<String> {
    let text = read(&workspace().join("scenarios").join(scenario));
    let description = text.lines().find_map(|it| it.strip_prefix("description: "));
    let description = description.expect("each scenario has a description");
    vec![
        format!("[`{scenario}`]({scenario})"),
        description.trim_matches('"').to_owned(),
    ]
}

#[test]
fn the_index_of_scenarios_is_current() {
    let mut unlisted = scenarios();
    let mut index = String::new();
    for (folder, heading) in TOPICS {
        let is_inside = |path: &mut String| Path::new(path).parent() == Some(Path::new(folder));
        let listed = unlisted.extract_if(.., is_inside);
        let rows: Vec<_> = listed.map(|scenario| row(&scenario)).collect();
        index += &format!("## {heading}\n\n");
        index += &table(&["Scenario", "What it shows"], &rows);
    }
    assert!(
        unlisted.is_empty(),
        "in a folder without a topic: {unlisted:?}"
    );
    expect_part("scenarios/README.md", "index", &index);
}

#[test]
fn the_scenarios_at_the_top_are_named_in_the_readme_or_a_tutorial() {
    let mut text = read(&workspace().join("README.md"));
    for page in pages_below("docs/tutorials") {
        text += &read(&page.path);
    }
    for scenario in scenarios().iter().filter(|path| !path.contains('/')) {
        assert!(
            text.contains(&format!("scenarios/{scenario}")),
            "{scenario} belongs in the folder of its topic"
        );
    }
}

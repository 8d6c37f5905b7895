//! The README is short, and what it shows is what a newcomer gets.

use std::fs;
use std::process::Command;

use crate::page::workspace;

fn read(file: &str) -> String {
    fs::read_to_string(workspace().join(file)).expect("the file is part of the project")
}

#[test]
fn it_has_at_most_700_words() {
    let words = read("README.md").split_whitespace().count();
    assert!(words <= 700, "{words}");
}

#[test]
fn its_scenario_is_the_shipped_one() {
    let readme = read("README.md");
    let shown = readme
        .split("```yaml\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next());
    assert!(read("scenarios/web-and-db.yaml").ends_with(shown.expect("it shows a scenario")));
}

#[test]
fn its_commands_succeed_except_for_the_test_that_is_meant_to_fail() {
    let folder = tempfile::tempdir().expect("a folder can be made");
    fs::create_dir(folder.path().join("scenarios")).expect("a folder can be made");
    for file in ["scenarios/edge-city.yaml", "scenarios/web-and-db.yaml"] {
        fs::write(folder.path().join(file), read(file)).expect("a file can be written");
    }
    let readme = read("README.md");
    let blocks = readme.lines().filter_map(|line| line.strip_prefix("    "));
    let spans = readme.split('`').filter(|span| span.ends_with(".yaml"));
    let commands = blocks.chain(spans).filter_map(|line| {
        line.strip_prefix("huddle ")
            .or(line.strip_prefix("cargo run -- "))
    });
    let mut failures = Vec::new();
    let mut count = 0;
    for command in commands {
        let ended = Command::new(env!("CARGO_BIN_EXE_huddle"))
            .args(command.split_whitespace())
            .current_dir(folder.path())
            .output()
            .expect("the program starts");
        count += 1;
        if !ended.status.success() {
            let screen = String::from_utf8_lossy(&ended.stdout);
            // The first line ends with a measured time.
            for line in screen.lines().skip(1).take(5) {
                assert!(readme.contains(line), "`huddle {command}` prints `{line}`");
            }
            failures.push((command, ended.status.code()));
        }
    }
    assert_eq!(count, 6);
    assert_eq!(
        failures,
        [(
            "test --set container.nodes.C.cores=16 scenarios/web-and-db.yaml",
            Some(1)
        )]
    );
    for file in [
        "convergence.svg",
        "stability.svg",
        "stitching.svg",
        "report.html",
    ] {
        assert!(
            folder
                .path()
                .join("output/edge-city/seed42-coalition-live")
                .join(file)
                .is_file(),
            "{file}"
        );
    }
}

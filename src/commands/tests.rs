//! Tests that the commands in the README and the guide are valid, and that their files exist.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Parser;

use super::Cli;

/// Pages with commands.
fn pages() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut pages = vec![root.join("README.md")];
    for folder in ["docs", "docs/guide"] {
        let entries = fs::read_dir(root.join(folder)).expect("the folder is there");
        let paths = entries.map(|entry| entry.expect("the folder can be read").path());
        pages.extend(paths.filter(|path| path.extension().is_some_and(|end| end == "md")));
    }
    pages
}

/// The commands in the code blocks of a page: lines that start with `huddle `, joined with the next
/// line after a backslash.
fn commands(text: &str) -> Vec<String> {
    let mut commands = Vec::new();
    let mut is_code = false;
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        if line.trim_start().starts_with("```") {
            is_code = !is_code;
        }
        let code = line.strip_prefix("    ").or(is_code.then_some(line));
        let Some(code) = code
            .map(str::trim_start)
            .filter(|code| code.starts_with("huddle "))
        else {
            continue;
        };
        let mut command = code.to_owned();
        while let Some(open) = command.strip_suffix('\\') {
            command = format!("{open} {}", lines.next().unwrap_or_default().trim());
        }
        // A class in a Python file needs the Python package, whose tests try it.
        if !command.contains(".py:") {
            commands.push(command);
        }
    }
    commands
}

/// Splits a command like a shell, up to a comment, a redirection or the next command.
fn words(command: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    for letter in command.chars() {
        match (quote, letter) {
            (Some(open), _) if open == letter => quote = None,
            (None, '"' | '\'') => quote = Some(letter),
            (None, '#') if word.is_empty() => break,
            (None, '>' | ';' | '|') => break,
            (None, ' ') => words.extend((!word.is_empty()).then(|| std::mem::take(&mut word))),
            _ => word.push(letter),
        }
    }
    words.extend((!word.is_empty()).then_some(word));
    words
}

#[test]
fn clap_accepts_the_definition_of_the_command_line() {
    <Cli as clap::CommandFactory>::command().debug_assert();
}

#[test]
fn every_command_in_the_documentation_parses() {
    let mut parsed = 0;
    for page in pages() {
        let text = fs::read_to_string(&page).expect("the page can be read");
        for command in commands(&text) {
            if let Err(error) = Cli::try_parse_from(words(&command)) {
                panic!("{}: `{command}`: {error}", page.display());
            }
            parsed += 1;
        }
    }
    assert!(parsed > 40, "only {parsed} commands were found");
}

#[test]
fn every_scenario_and_study_in_documented_commands_exists() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut found = 0;
    for page in pages() {
        let text = fs::read_to_string(&page).expect("the page can be read");
        for word in commands(&text).iter().flat_map(|command| words(command)) {
            let is_shipped = ["scenarios/", "studies/"]
                .iter()
                .any(|folder| word.starts_with(folder));
            if is_shipped && !word.contains('*') {
                assert!(
                    root.join(&word).exists(),
                    "{}: {word} does not exist",
                    page.display()
                );
                found += 1;
            }
        }
    }
    assert!(found > 20, "only {found} files were found");
}

#[test]
fn words_are_split_like_in_a_shell() {
    let command = "huddle run --set network.latency=\"{uniform: [1ms, 2ms]}\" a.yaml # comment > x";
    assert_eq!(
        words(command),
        [
            "huddle",
            "run",
            "--set",
            "network.latency={uniform: [1ms, 2ms]}",
            "a.yaml"
        ]
    );
    assert_eq!(words("huddle schema > x.json"), ["huddle", "schema"]);
}

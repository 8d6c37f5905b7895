//! The generated pages and tables are what the program says now. `just reference` updates them.

mod command_line;
mod kinds;
mod metrics;
mod support;

use std::fs;
use std::process::Command;

use crate::page::{is_updating, read, workspace};

/// Compares a page with what it should be, or updates it.
fn expect_page(page: &str, wanted: &str) {
    let path = workspace().join(page);
    if is_updating() {
        return fs::write(path, wanted).expect("the page can be written");
    }
    let kept = fs::read_to_string(path).unwrap_or_default();
    assert!(
        kept == wanted,
        "{page} is out of date; `just reference` updates it:\n{}",
        diffy::create_patch(&kept, wanted)
    );
}

/// The same for the part of a page between `<!-- generated: NAME -->` and `<!-- end generated -->`.
pub fn expect_part(page: &str, name: &str, wanted: &str) {
    let text = read(&workspace().join(page));
    let start = format!("<!-- generated: {name} -->");
    let end = "<!-- end generated -->";
    let (before, rest) = text.split_once(&start).expect("the page marks the part");
    let (_, after) = rest.split_once(end).expect("the part has an end");
    let wanted = wanted.trim();
    expect_page(
        page,
        &format!("{before}{start}\n\n{wanted}\n\n{end}{after}"),
    );
}

/// A table in Markdown, with a blank line after it.
pub fn table(head: &[&str], rows: &[Vec<String>]) -> String {
    let mut text = format!("| {} |\n|{}\n", head.join(" | "), "---|".repeat(head.len()));
    for row in rows {
        let cells: Vec<String> = row.iter().map(|cell| cell.replace('|', "\\|")).collect();
        text += &format!("| {} |\n", cells.join(" | "));
    }
    text + "\n"
}

#[test]
fn the_pages_of_the_formats_are_current() {
    for format in ["scenario", "study"] {
        let ended = Command::new(env!("CARGO_BIN_EXE_huddle"))
            .args(["schema", format, "--format", "markdown"])
            .output()
            .expect("the program starts");
        assert!(ended.status.success());
        let page = String::from_utf8(ended.stdout).expect("it is text");
        expect_page(&format!("docs/reference/{format}.md"), &page);
    }
}

#[test]
fn the_page_of_the_command_line_is_current() {
    expect_page("docs/reference/command-line.md", &command_line::page());
}

#[test]
fn the_tables_of_metrics_are_current() {
    expect_part("docs/reference/output.md", "metrics", &metrics::tables());
}

#[test]
fn the_tables_of_what_is_supported_are_current() {
    expect_part("docs/reference/support.md", "support", &support::tables());
}

#[test]
fn no_kind_of_work_ignores_a_key_and_the_table_of_kinds_is_current() {
    expect_part("docs/reference/support.md", "kinds", &kinds::tables());
}

//! Styles of text, and the width of the screen.

use std::io;

use anstyle::{AnsiColor, Style};
pub use huddle_problem::diagnostic::escaped as printable;

/// Headings and names.
pub const STRONG: Style = Style::new().bold();
/// Good news.
pub const GOOD: Style = AnsiColor::Green.on_default().bold();
/// Warnings and unusual results.
pub const REMARKABLE: Style = AnsiColor::Yellow.on_default().bold();
/// Problems.
pub const WRONG: Style = AnsiColor::Red.on_default().bold();
/// Labels and remarks.
pub const FAINT: Style = Style::new().dimmed();

/// The width of the screen if results go to a file or a pipe, and the most that help uses.
pub const DEFAULT_WIDTH: usize = 80;

/// Text is not fitted to even narrower terminals.
const NARROWEST: usize = 40;

/// A text in a style.
pub fn styled(style: Style, text: impl std::fmt::Display) -> String {
    format!("{style}{text}{style:#}")
}

/// A text without its styles.
pub fn plain(text: &str) -> String {
    anstream::adapter::strip_str(text).to_string()
}

/// A name from a scenario in a style. It is [`printable`], so it cannot control the terminal or
/// imitate a line of output.
pub fn styled_name(style: Style, name: &str) -> String {
    styled(style, printable(name))
}

/// The width of the terminal, or what `COLUMNS` says; otherwise [`DEFAULT_WIDTH`].
pub fn width() -> usize {
    let told = std::env::var("COLUMNS")
        .ok()
        .and_then(|columns| columns.parse().ok());
    let seen =
        || terminal_size::terminal_size_of(io::stdout()).map(|(columns, _)| usize::from(columns.0));
    told.or_else(seen).unwrap_or(DEFAULT_WIDTH).max(NARROWEST)
}

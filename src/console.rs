//! The two streams of a terminal: results on standard output, everything else on standard error.
//!
//! Text contains ANSI styles; they are removed if the stream is not a terminal or `NO_COLOR` is
//! set. Characters in names that control a terminal are escaped, also in JSON. Text for people
//! is wrapped to the [`width`] of the screen; data is written as it is.

use std::io::{self, Write};
use std::path::Path;

use anstream::{AutoStream, ColorChoice};
pub use huddle_screen::console::*;
use huddle_sim::diagnostic::escaped_json;
use itertools::Itertools;
use serde::Serialize;

use crate::exit::Failure;
use crate::options::{Format, Printing, Verbosity};
use crate::wrap::fitted;

/// As [`printable`], but keeps line ends.
pub fn printable_lines(text: &str) -> String {
    text.split('\n').map(printable).join("\n")
}

/// A path for the screen.
pub fn printable_path(path: &Path) -> String {
    printable(&path.to_string_lossy())
}

/// A value as one line of JSON.
pub fn json_line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("results have text keys and plain values only") + "\n"
}

/// A JSON object with one more key at its end, as one line: `output`, the folder with the files of
/// a result.
pub fn json_line_with_folder(result: &impl Serialize, folder: &Path) -> String {
    #[derive(Serialize)]
    struct Line<'a, T> {
        #[serde(flatten)]
        result: T,
        output: &'a str,
    }
    json_line(&Line {
        result,
        output: &folder.to_string_lossy(),
    })
}

/// Where the results of a command go.
#[derive(Default)]
pub struct Console {
    /// Results for a caller in this process, in place of standard output.
    pub kept: Option<String>,
    /// The reader of standard output has gone, or nobody is to read results.
    pub is_muted: bool,
    /// How much to print besides results.
    pub verbosity: Verbosity,
}

impl Console {
    /// Writes data to standard output and flushes it. If the reader has gone (`| head`),
    /// results are dropped, but the command goes on, because it also writes files.
    ///
    /// # Errors
    /// When standard output cannot be written for any other reason, such as a full disk.
    pub fn result(&mut self, text: &str) -> Result<(), Failure> {
        let mut output = AutoStream::auto(io::stdout());
        match &mut self.kept {
            _ if self.is_muted => {}
            Some(kept) => kept.push_str(text),
            None => match output
                .write_all(escaped_json(text).as_bytes())
                .and_then(|()| output.flush())
            {
                Ok(()) => {}
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => self.is_muted = true,
                Err(error) => {
                    return Err(Failure::System(format!(
                        "cannot write to standard output: {error}"
                    )));
                }
            },
        }
        Ok(())
    }

    /// As [`Console::result`], for what `--format` has selected: text is fitted to the screen.
    ///
    /// # Errors
    /// The same.
    pub fn show(&mut self, format: Format, text: &str) -> Result<(), Failure> {
        match format {
            Format::Text => self.result(&fitted(text, width())),
            Format::Json => self.result(text),
        }
    }

    /// Shows a text, unless only problems are wanted.
    ///
    /// # Errors
    /// The same.
    pub fn note(&mut self, text: &str) -> Result<(), Failure> {
        if self.verbosity.quiet {
            Ok(())
        } else {
            self.show(Format::Text, text)
        }
    }

    /// Whether to show progress, which would garble log lines.
    pub fn shows_progress(&self) -> bool {
        !self.verbosity.quiet && self.verbosity.verbose == 0
    }

    /// What to print to standard output.
    pub fn printing(&self, format: Format) -> Printing {
        match format {
            Format::Json => Printing::Json,
            Format::Text if self.verbosity.quiet => Printing::Problems,
            Format::Text => Printing::Screen,
        }
    }

    /// Whether results are shown with colours.
    pub fn is_output_coloured(&self) -> bool {
        self.kept.is_none() && AutoStream::choice(&io::stdout()) != ColorChoice::Never
    }
}

/// Whether standard error shows colours.
pub fn is_error_coloured() -> bool {
    AutoStream::choice(&io::stderr()) != ColorChoice::Never
}

/// Writes a message to standard error, if it is open, fitted to the screen.
pub fn message(text: &str) {
    verbatim_message(&fitted(text, width()));
}

/// As [`message`], but keeps the lines as they are.
pub fn verbatim_message(text: &str) {
    let _ = AutoStream::auto(io::stderr()).write_all(escaped_json(text).as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_control_a_terminal() {
        assert_eq!(
            printable("a\u{1b}[31mb\u{202e}c\u{9b}é\nd"),
            "a\\u{1b}[31mb\\u{202e}c\\u{9b}é\\nd"
        );
        assert_eq!(printable_lines("a\n\tb"), "a\n\\tb");
    }
}

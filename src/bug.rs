//! The message of a panic: it says that this is a bug, and what to report.

use std::io::{self, Write};
use std::panic::{self, PanicHookInfo};

/// Replaces the standard message of a panic. The exit code stays 101. If `RUST_BACKTRACE` is set,
/// the standard message with its backtrace comes first.
pub fn install_hook() {
    let standard = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if std::env::var_os("RUST_BACKTRACE").is_some_and(|value| value != "0") {
            standard(panic);
        }
        // If standard error is closed, there is nowhere to report this.
        let _ = io::stderr().write_all(report(panic).as_bytes());
    }));
}

fn report(panic: &PanicHookInfo<'_>) -> String {
    let message = panic.payload_as_str().unwrap_or("no message");
    let place = panic
        .location()
        .map_or_else(String::new, |place| format!(" at {place}"));
    format!(
        "\nThis is a bug in huddle {version}, not a mistake of yours:\n  {message}{place}\nPlease \
         report it with these lines, the command, and the scenario file. RUST_BACKTRACE=1 also \
         shows a backtrace.\nThe output folder of the unfinished run has not been changed.\n",
        version = env!("CARGO_PKG_VERSION"),
    )
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use parking_lot::Mutex;

    #[test]
    fn a_panic_is_reported_as_a_bug_with_version_message_and_place() {
        let reported = Arc::new(Mutex::new(String::new()));
        let listener = Arc::clone(&reported);
        let before = panic::take_hook();
        panic::set_hook(Box::new(move |panic| *listener.lock() = report(panic)));
        let result = std::thread::spawn(|| panic!("links are made in pairs")).join();
        panic::set_hook(before);
        assert!(result.is_err());
        let reported = reported.lock();
        for part in [
            "bug in huddle",
            env!("CARGO_PKG_VERSION"),
            "links are made in pairs at src",
            "report",
        ] {
            assert!(reported.contains(part), "{part} is missing from {reported}");
        }
    }
}

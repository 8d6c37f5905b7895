//! Logs on standard error: warnings by default, more with `-v`; `RUST_LOG` selects parts.

use std::io;

use tracing::level_filters::LevelFilter;
use tracing_subscriber::EnvFilter;

use crate::console;
use crate::options::Verbosity;

/// Logs malformed requests to the server as errors. Anyone can send them, and the server answers
/// them properly.
const MALFORMED_REQUESTS: &str = "actix_http::h1::dispatcher";

/// Starts logging: `-v` logs information, `-vv` debugging, `-vvv` everything. `RUST_LOG` takes
/// precedence.
pub fn start(Verbosity { verbose, quiet }: Verbosity) {
    let level = match verbose {
        0 if quiet => LevelFilter::ERROR,
        0 => LevelFilter::WARN,
        1 => LevelFilter::INFO,
        2 => LevelFilter::DEBUG,
        _ => LevelFilter::TRACE,
    };
    let builder = tracing_subscriber::fmt()
        .with_writer(io::stderr)
        .with_ansi(console::is_error_coloured());
    // Saying on standard error that it cannot be written to would panic.
    let builder = builder.log_internal_errors(false);
    if std::env::var_os(EnvFilter::DEFAULT_ENV).is_some_and(|filter| !filter.is_empty()) {
        builder
            .with_env_filter(EnvFilter::from_default_env())
            .init();
    } else if verbose == 0 {
        builder
            .with_env_filter(EnvFilter::new(format!("{level},{MALFORMED_REQUESTS}=off")))
            .init();
    } else {
        builder.with_max_level(level).init();
    }
}

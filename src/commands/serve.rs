//! `huddle serve`: serves a local page with recorded runs and runs in progress, until Ctrl-C.

use std::env;
use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use huddle_serve::{ServeError, Server, Settings, Token};
use huddle_sim::scenario::files::{find, is_yaml};
use tempfile::{Builder, NamedTempFile};

use crate::console::{self, Console};
use crate::destination::open_in_browser;
use crate::exit::{Exit, Failure, ensure};
use crate::interrupt;

pub const HELP: &str = "\
Examples:
  huddle serve
      list the runs under output/ with their reports; Ctrl-C stops the server
  huddle serve --open --scenario scenarios
      open the list in the browser, and also offer all scenarios in scenarios/:
      start them there, follow them live, pause, step and stop them
  huddle serve --open scenarios/jobs/zones-fail.yaml
      run this scenario now, and follow it live
  huddle serve --port 0 studies/output
      serve another folder, on any free port

The only line on standard output is a link with the server's token, printed as
soon as the server listens. Runs started from the page are recorded under DIR,
exactly as huddle run records them. A run that is stopped from the page or by
Ctrl-C is recorded as a partial result, like an interrupted huddle run.

/metrics has the metrics of runs started from the page, for Prometheus.

Every request needs the token. A browser keeps it from the link; programs such
as curl and Prometheus send the header `Authorization: Bearer TOKEN`. The server
only answers this machine, unless --bind says otherwise, and encrypts nothing.";

/// Arguments of `huddle serve`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The folder of the runs, searched with all folders in it; it need not exist yet. Or a
    /// scenario to run now
    #[arg(value_name = "DIR|SCENARIO", default_value = "output")]
    folder: PathBuf,
    /// Offer this scenario on the page, or all YAML files in this folder; can be given several
    /// times
    #[arg(long = "scenario", value_name = "PATH")]
    scenarios: Vec<PathBuf>,
    /// The address to listen on
    ///
    /// 0.0.0.0 also admits other machines.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1")]
    bind: String,
    /// The port to listen on; 0 takes any free one
    #[arg(long, value_name = "NUMBER", default_value_t = 8642)]
    port: u16,
    /// The token that every request needs [default: a random one]
    ///
    /// Prefer the variable HUDDLE_TOKEN, since other users of the machine can see options.
    #[arg(long, value_name = "TOKEN", env = "HUDDLE_TOKEN", hide_env = true)]
    token: Option<String>,
    /// Open the page in the browser
    ///
    /// The browser gets the link through a private file in your home folder, which is removed when
    /// the server stops.
    #[arg(long)]
    open: bool,
}

/// Serves until it is interrupted. Runs in progress are then stopped and recorded.
pub fn serve(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let Arguments {
        mut folder,
        mut scenarios,
        bind,
        port,
        token,
        open,
    } = arguments;
    let token = match token {
        Some(text) => Token::new(text)
            .map_err(|error| Failure::Input(format!("--token or HUDDLE_TOKEN: {error}")))?,
        None => Token::random()?,
    };
    let is_scenario = !folder.is_dir() && is_yaml(&folder);
    let run_now = is_scenario.then(|| std::mem::replace(&mut folder, PathBuf::from("output")));
    scenarios.splice(0..0, run_now.clone());
    let hint = "name a folder that contains runs, or a scenario (*.yaml)";
    ensure!(
        folder.is_dir() || !folder.exists(),
        "{} is not a folder; {hint}",
        folder.display()
    );
    if !scenarios.is_empty() {
        find(&scenarios, &[]).map_err(Failure::input)?;
    }
    let server = Server::bind(Settings {
        folder,
        scenarios,
        host: bind,
        port,
        token,
    })?;
    let interrupted = Arc::new(AtomicBool::new(false));
    interrupt::watch(Arc::clone(&interrupted))?;
    let link = run_now.map_or_else(|| Ok(server.link()), |scenario| server.start(&scenario))?;
    console.note(&format!("{link}\n"))?;
    if server.is_public() {
        console::message(
            "other machines can reach this port, and the token travels unencrypted; prefer an SSH \
             tunnel\n",
        );
    }
    let redirect = open.then(|| redirect_to(&link)).transpose();
    let redirect = redirect.map_err(|error| {
        Failure::System(format!(
            "--open cannot write a page into your home folder: {error}; open the link yourself"
        ))
    })?;
    if let Some(page) = &redirect {
        open_in_browser(page.path().as_os_str())?;
    }
    let _saving = interrupt::saving();
    server.run(&interrupted)?;
    Ok(Exit::Interrupted)
}

/// A page that leads to the link, and that only this user can read. As an argument of the browser,
/// the link would show its token to all users of the machine.
///
/// A browser that is a Snap sees neither the system's temporary folder nor hidden files, so the page
/// is a plain file in the home folder. It is removed when it is dropped.
fn redirect_to(link: &str) -> io::Result<NamedTempFile> {
    let home = env::home_dir().ok_or(io::ErrorKind::NotFound)?;
    let mut page = Builder::new()
        .prefix("huddle-serve-")
        .suffix(".html")
        .tempfile_in(home)?;
    writeln!(
        page,
        "<!doctype html><title>Huddle</title><meta http-equiv=\"refresh\" content=\"0; url={link}\">"
    )?;
    Ok(page)
}

impl From<ServeError> for Failure {
    fn from(error: ServeError) -> Self {
        match error {
            ServeError::UnknownHost { .. } | ServeError::Scenario(_) => Self::input(error),
            ServeError::Bind { .. }
            | ServeError::Start(_)
            | ServeError::Stopped
            | ServeError::System(_) => Self::system(error),
        }
    }
}

//! The server behind `huddle serve`: it lists recorded runs, shows their pages, and starts and
//! follows new runs.
//!
//! ```text
//!               ╭── run_list (runs found under a folder) ──▶ pages of huddle_sim::report
//! guard ──▶ routes ── runs ── run_handle: a thread that runs and records ──▶ the folder of the run
//!   ▲           │                 ╰──▶ run_status (its latest state) ──╮
//! browser ◀─────┼── socket ◀───────────────────────────────────────────┤
//! Prometheus ◀──┼── metrics ◀──────────────────────────────────────────╯
//! curl ─────────╯── traces (posted traces of real programs) ──▶ their pages
//! ```
//!
//! A run overwrites its latest status up to 20 times a second and never waits for a browser. Each
//! socket sends the latest status once its browser has acknowledged the previous one, so a slow
//! browser skips states and slows down nobody else. `scene` is the status of a run of jobs.
//!
//! Anyone who can open the page can start the offered scenarios and stop runs. So `guard` demands
//! the `token`, and accepts such requests only from pages of this server. No path is ever built
//! from what a browser sends: browsers name runs and scenarios that the server has found
//! itself.
#![forbid(unsafe_code)]

mod guard;
mod live;
mod metrics;
mod refusal;
mod rerun;
mod routes;
mod run_handle;
mod run_list;
mod run_status;
mod runs;
mod scene;
mod socket;
mod study;
mod token;
mod traces;

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use actix_web::middleware::from_fn;
use actix_web::rt::time::sleep;
use actix_web::rt::{System, spawn};
use actix_web::web::{Data, block};
use actix_web::{App, HttpServer};
use huddle_sim::Registry;
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::plan::Nanos;
use huddle_sim::scenario::files::{self, FindError};
use huddle_sim::scenario::{self, Overrides};
use tokio::sync::Semaphore;

use run_list::RunList;
use runs::Runs;
pub use runs::StartError;
pub use token::{InvalidToken, Token};
use traces::Traces;

/// Threads that answer requests. They only read files and forward what runs report.
const WORKERS: usize = 2;

/// Connections that each worker accepts at once; others wait.
const MAX_CONNECTIONS: usize = 128;

/// How long the server waits at the end for browsers to receive the results of their runs.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(2);

/// Time between two checks for an interrupt.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// What to serve, and where.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The folder of the runs; it need not exist yet.
    pub folder: PathBuf,
    /// Scenarios that can be started from the page: files, or folders of them.
    pub scenarios: Vec<PathBuf>,
    /// The name or address to listen on.
    pub host: String,
    /// The port to listen on; 0 takes any free one.
    pub port: u16,
    /// The secret that every request needs.
    pub token: Token,
}

/// Why the server cannot start or go on.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The host name cannot be resolved.
    #[error("--bind: cannot find an address for `{host}` ({error}); try 127.0.0.1")]
    UnknownHost {
        /// The name as it was given.
        host: String,
        /// The error of the resolver.
        error: io::Error,
    },
    /// No address of the host can be bound.
    #[error("cannot listen on {host} port {port}: {error}; {}", remedy(error))]
    Bind {
        /// The name or address as it was given.
        host: String,
        /// The port, or 0 for any.
        port: u16,
        /// The error for the last address that was tried.
        error: io::Error,
    },
    /// The scenario to start is invalid.
    #[error("{}", .0.render(false))]
    Scenario(#[from] Diagnostics),
    /// The run cannot be started.
    #[error(transparent)]
    Start(#[from] StartError),
    /// The server ended without an interrupt.
    #[error("the server stopped unexpectedly; start it again")]
    Stopped,
    /// Another operation of the system failed.
    #[error(transparent)]
    System(#[from] io::Error),
}

/// What the user can do about a port that cannot be listened on.
fn remedy(error: &io::Error) -> &'static str {
    match error.kind() {
        ErrorKind::AddrInUse => {
            "another program (or another huddle serve) uses this port; choose another with --port \
             NUMBER, or any free one with --port 0"
        }
        ErrorKind::PermissionDenied => {
            "ports below 1024 may need more privileges; choose another with --port NUMBER, or any \
             free one with --port 0"
        }
        ErrorKind::AddrNotAvailable => {
            "--bind must be an address of this machine; 127.0.0.1 always is"
        }
        _ => "choose another address with --bind and --port",
    }
}

/// A server that listens. Browsers that connect before [`Server::run`] wait for their answer.
pub struct Server {
    listener: TcpListener,
    bound: SocketAddr,
    shared: Data<Shared>,
}

impl Server {
    /// Listens on the first address of the host that is free.
    ///
    /// # Errors
    /// When the host has no address, or the system does not allow listening on any.
    pub fn bind(settings: Settings) -> Result<Self, ServeError> {
        let Settings {
            folder,
            scenarios,
            host,
            port,
            token,
        } = settings;
        let addresses =
            (&*host, port)
                .to_socket_addrs()
                .map_err(|error| ServeError::UnknownHost {
                    host: host.clone(),
                    error,
                })?;
        let listener =
            TcpListener::bind(addresses.as_slice()).map_err(|error| ServeError::Bind {
                host: host.clone(),
                port,
                error,
            })?;
        let shared = Shared {
            run_list: RunList::new(folder.clone()),
            traces: Traces::new(&folder),
            scenarios,
            runs: Runs::new(folder),
            host,
            token,
            page_permit: Arc::new(Semaphore::new(1)),
            rerun_permit: Arc::new(Semaphore::new(1)),
        };
        Ok(Self {
            bound: listener.local_addr()?,
            listener,
            shared: Data::new(shared),
        })
    }

    /// The link to the list of runs, with the token.
    pub fn link(&self) -> String {
        format!("{}?{}", self.address(), self.shared.token.parameter())
    }

    /// The address of the server for a browser on this machine.
    fn address(&self) -> String {
        let ip = match self.bound.ip() {
            IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(ip) if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
            ip => ip,
        };
        format!("http://{}/", SocketAddr::new(ip, self.bound.port()))
    }

    /// Runs one of the offered scenarios, slowly enough to be followed. Returns the link to its
    /// live page, with the token.
    ///
    /// # Errors
    /// When the scenario is invalid or cannot be run.
    pub fn start(&self, scenario: &Path) -> Result<String, ServeError> {
        let plan = scenario::load(
            scenario,
            &Overrides::default(),
            &Registry::default().specs(),
        )?;
        let run = self.shared.runs.start_watched(plan)?;
        let token = self.shared.token.parameter();
        Ok(format!("{}live?run={run}&{token}", self.address()))
    }

    /// Whether other machines may be able to reach the server.
    pub fn is_public(&self) -> bool {
        !self.bound.ip().is_loopback()
    }

    /// Serves until `interrupted` is set. Then stops the runs in progress and records what they
    /// reached.
    ///
    /// # Errors
    /// When the system refuses something, or the server stops without an interrupt.
    pub fn run(self, interrupted: &AtomicBool) -> Result<(), ServeError> {
        let Self {
            listener, shared, ..
        } = self;
        let data = Data::clone(&shared);
        let app = move || {
            App::new()
                .app_data(data.clone())
                .wrap(from_fn(guard::guard))
                .configure(routes::configure)
        };
        System::new().block_on(async {
            let server = HttpServer::new(app)
                .workers(WORKERS)
                .max_connections(MAX_CONNECTIONS);
            let serving = server.disable_signals().listen(listener)?.run();
            let handle = serving.handle();
            let serving = spawn(serving);
            while !interrupted.load(Ordering::Relaxed) && !serving.is_finished() {
                sleep(CHECK_INTERVAL).await;
            }
            let closing = Data::clone(&shared);
            block(move || closing.runs.close())
                .await
                .map_err(io::Error::other)?;
            // Browsers that follow a run still receive its result.
            let closed = Instant::now();
            while shared.runs.all().iter().any(|run| run.is_followed())
                && closed.elapsed() < SHUTDOWN_GRACE
            {
                sleep(CHECK_INTERVAL).await;
            }
            handle.stop(false).await;
            Ok::<(), io::Error>(())
        })?;
        if interrupted.load(Ordering::Relaxed) {
            Ok(())
        } else {
            Err(ServeError::Stopped)
        }
    }
}

/// What all requests share.
struct Shared {
    run_list: RunList,
    scenarios: Vec<PathBuf>,
    runs: Runs,
    traces: Traces,
    /// The name that the `Host` header may have, besides addresses and `localhost`.
    host: String,
    token: Token,
    /// Pages of large runs take time and memory, so only one is made at a time.
    page_permit: Arc<Semaphore>,
    /// Pages for which a scenario runs again take far longer, so others do not wait for them.
    rerun_permit: Arc<Semaphore>,
}

impl Shared {
    /// The scenarios that can be started. Pages show them by their paths.
    ///
    /// # Errors
    /// When none exists any more.
    fn scenarios(&self) -> Result<Vec<PathBuf>, FindError> {
        if self.scenarios.is_empty() {
            Ok(Vec::new())
        } else {
            files::find(&self.scenarios, &[])
        }
    }
}

/// Microseconds, the unit of time on pages.
fn micros(nanos: Nanos) -> u64 {
    nanos.saturating_add(500) / 1_000
}

/// Milliseconds since the Unix epoch.
fn milliseconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH)
        .map_or(0, |since| since.as_millis() as u64)
}

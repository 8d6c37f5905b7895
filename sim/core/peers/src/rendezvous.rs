//! How processes find each other and agree on what they run.
//!
//! ```text
//! process 0: listen ──▶ accept greetings ──▶ compare facts ──▶ answer all
//! others:    listen ──▶ greet process 0 ───▶ await answer ───▶ connect to lower numbers
//! ```

use std::net::{Ipv4Addr, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{io, thread};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use socket2::{SockRef, TcpKeepalive};

use crate::Connection;
use crate::listener::listen;
use crate::message::{receive, send};

/// How often a waiting process looks around.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// How long one attempt to connect may take.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// How long connections between the other processes may take once all have met.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// A machine that does not answer for this long is lost.
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Something that must be the same for all processes: what it is, and its value.
pub type Fact = (String, String);

/// Why the processes of a run do not get connected. Processes are named with number and address.
#[derive(Debug, thiserror::Error)]
pub enum RendezvousError {
    /// An address has no port.
    #[error("invalid address `{0}`: expected a host and a port, such as node1:7400")]
    InvalidAddress(String),
    /// The own address is in use, or belongs to another machine.
    #[error("cannot listen on {address}: {error}")]
    Listen {
        /// The address of this process.
        address: String,
        /// What the operating system said.
        error: io::Error,
    },
    /// Some processes have not contacted process 0 in time.
    #[error("{} did not connect within {wait:?}", .processes.join(", "))]
    Missing {
        /// Those that process 0 still waits for.
        processes: Vec<String>,
        /// How long it has waited.
        wait: Duration,
    },
    /// This process cannot connect to one with a lower number.
    #[error(
        "{process} cannot be reached{}: {error}",
        .wait.map_or(String::new(), |wait| format!(" within {wait:?}"))
    )]
    Unreachable {
        /// The other process.
        process: String,
        /// How long it was given to start listening.
        wait: Option<Duration>,
        /// The error of the last attempt.
        error: io::Error,
    },
    /// A process with a higher number cannot connect to this one.
    #[error("{0} cannot reach this one")]
    NotReachedBy(String),
    /// A process has ended during the rendezvous.
    #[error(
        "{process} ended before the run began{}",
        .status.as_ref().map_or(String::new(), |status| format!(" ({status})"))
    )]
    EndedEarly {
        /// The other process.
        process: String,
        /// Its exit status and last output, if it is a child of this one.
        status: Option<String>,
    },
    /// Two processes were started with the same number.
    #[error("two processes have the number {0}")]
    DuplicateNumber(usize),
    /// A process would run something else than process 0.
    #[error("processes 0 and {process} differ in {fact}: {expected} and {found}")]
    Mismatch {
        /// The number of the other process.
        process: usize,
        /// The name of the first [`Fact`] that differs.
        fact: String,
        /// Its value at process 0.
        expected: String,
        /// Its value at the other process.
        found: String,
    },
    /// Process 0 has aborted the rendezvous, and sent the message of its own error.
    #[error("{0}")]
    Aborted(String),
    /// Whatever listens at the address of process 0 does not speak this protocol.
    #[error("another program uses the port of {0}")]
    ForeignProgram(String),
    /// This process was cancelled.
    #[error("interrupted")]
    Interrupted,
    /// The operating system refused an operation on a socket, or a thread.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The processes that are to meet, as one of them knows them.
pub struct Rendezvous<'a> {
    /// The number of this process, from 0.
    pub own: usize,
    /// The addresses of all processes, `HOST:PORT`, in their order. Port 0 lets any process but the
    /// first choose a free one.
    pub addresses: Vec<String>,
    /// What must be the same for all.
    pub facts: Vec<Fact>,
    /// How long to wait for the others; `None` to wait until `on_poll` fails.
    pub wait: Option<Duration>,
    /// Ends the rendezvous, and later an exchange that waits for others. Is also set when a process
    /// is lost, so that the others stop what they do between two exchanges.
    pub cancelled: Arc<AtomicBool>,
    /// Is called several times per second while this process waits; an error ends the rendezvous.
    pub on_poll: &'a dyn Fn() -> Result<(), RendezvousError>,
}

/// What a process says to process 0.
#[derive(Serialize, Deserialize)]
struct Greeting {
    process: usize,
    /// The port where processes with higher numbers find this one.
    port: u16,
    facts: Vec<Fact>,
}

/// What process 0 answers.
#[derive(Serialize, Deserialize)]
enum Answer {
    /// Others are still missing.
    Wait,
    /// All are here: the ports of all processes, and a number that only they know.
    Begin { ports: Vec<u16>, secret: u64 },
    /// There will be no run.
    End { why: String },
}

/// What a process says to another one once all have met.
#[derive(Serialize, Deserialize)]
struct Introduction {
    process: usize,
    secret: u64,
}

/// A socket for each other process, with its name for messages.
pub type Sockets = Vec<Option<(TcpStream, String)>>;

impl Rendezvous<'_> {
    /// A socket where process 0 can listen on this machine, on a free port.
    ///
    /// # Errors
    /// What the system refused.
    pub fn listen_here() -> io::Result<TcpListener> {
        TcpListener::bind((Ipv4Addr::LOCALHOST, 0))
    }

    /// The port of an address such as `node1:7400`.
    ///
    /// # Errors
    /// If the address has no port.
    pub fn port(address: &str) -> Result<u16, RendezvousError> {
        address
            .rsplit_once(':')
            .and_then(|(_, port)| port.parse().ok())
            .ok_or_else(|| RendezvousError::InvalidAddress(address.to_owned()))
    }

    /// Waits for the other processes, and connects to them.
    ///
    /// # Errors
    /// If an address is invalid or in use, a process does not come
    /// or ends, or one runs something else.
    pub fn connect(self) -> Result<Connection, RendezvousError> {
        let address = &self.addresses[self.own];
        let port = Self::port(address)?;
        let listener = listen(address, port).map_err(|error| RendezvousError::Listen {
            address: address.clone(),
            error,
        })?;
        self.connect_from(&listener)
    }

    /// As [`Rendezvous::connect`], with a socket that listens already.
    ///
    /// # Errors
    /// As for [`Rendezvous::connect`].
    pub fn connect_from(self, listener: &TcpListener) -> Result<Connection, RendezvousError> {
        listener.set_nonblocking(true)?;
        let sockets = if self.own == 0 {
            self.host(listener)?
        } else {
            self.join(listener)?
        };
        for (socket, _) in sockets.iter().flatten() {
            enable_keepalive(socket)?;
        }
        Ok(Connection::new(self.own, sockets, self.cancelled)?)
    }

    /// The name of a process for messages.
    fn name(&self, number: usize) -> String {
        match self.addresses[number].as_str() {
            // It chose its port itself: that is of no interest.
            address if address.ends_with(":0") => format!("process {number}"),
            address => format!("process {number} ({address})"),
        }
    }

    fn poll(&self) -> Result<(), RendezvousError> {
        if self.cancelled.load(Ordering::Relaxed) {
            return Err(RendezvousError::Interrupted);
        }
        (self.on_poll)()
    }

    /// Process 0 waits for all others.
    fn host(&self, listener: &TcpListener) -> Result<Sockets, RendezvousError> {
        let mut sockets: Sockets = self.addresses.iter().map(|_| None).collect();
        let come = self.accept_greetings(listener, &mut sockets);
        let answer = match &come {
            Ok(ports) => Answer::Begin {
                ports: ports.clone(),
                secret: secret(),
            },
            Err(error) => Answer::End {
                why: error.to_string(),
            },
        };
        for (socket, _) in sockets.iter().flatten() {
            // If one is gone, the others notice as soon as they are connected.
            let _ = send(socket, &answer);
        }
        come.map(|_| sockets)
    }

    /// Fills in the sockets of all others, and returns their ports.
    fn accept_greetings(
        &self,
        listener: &TcpListener,
        sockets: &mut Sockets,
    ) -> Result<Vec<u16>, RendezvousError> {
        let until = self.wait.map(|wait| Instant::now() + wait);
        let mut ports = vec![0; sockets.len()];
        for _ in 1..sockets.len() {
            let Some((socket, greeting)) =
                self.accept_next::<Greeting>(listener, sockets, until)?
            else {
                let missing = (1..sockets.len()).filter(|number| sockets[*number].is_none());
                return Err(RendezvousError::Missing {
                    processes: missing.map(|number| self.name(number)).collect(),
                    wait: self.wait.unwrap_or_default(),
                });
            };
            send(&socket, &Answer::Wait)?;
            let number = greeting.process;
            let difference = self.difference(&greeting);
            if number == 0 || sockets.get(number).is_none_or(Option::is_some) {
                // It is told here, since it has no place among the others.
                let duplicate = RendezvousError::DuplicateNumber(number);
                let _ = send(
                    &socket,
                    &Answer::End {
                        why: duplicate.to_string(),
                    },
                );
                return Err(difference.unwrap_or(duplicate));
            }
            ports[number] = greeting.port;
            sockets[number] = Some((socket, self.name(number)));
            if let Some(difference) = difference {
                return Err(difference);
            }
        }
        Ok(ports)
    }

    /// The next process that connects, and what it says first; `None` if none does in time. Fails
    /// if one that is `here` already is gone.
    fn accept_next<T: DeserializeOwned>(
        &self,
        listener: &TcpListener,
        here: &Sockets,
        until: Option<Instant>,
    ) -> Result<Option<(TcpStream, T)>, RendezvousError> {
        loop {
            match listener.accept() {
                Ok((socket, _)) => {
                    socket.set_nonblocking(false)?;
                    // Whoever says something else is no process of a run, and is ignored.
                    let Ok(text) = receive(&socket) else { continue };
                    return Ok(Some((socket, text)));
                }
                Err(error) if is_transient(&error) => self.poll()?,
                Err(error) => return Err(error.into()),
            }
            if let Some((_, name)) = here.iter().flatten().find(|(socket, _)| is_closed(socket)) {
                return Err(ended_early(name));
            }
            if until.is_some_and(|until| Instant::now() >= until) {
                return Ok(None);
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// What another process would run differently.
    fn difference(&self, greeting: &Greeting) -> Option<RendezvousError> {
        let other = &greeting.facts;
        let position = (0..self.facts.len().max(other.len()))
            .find(|at| self.facts.get(*at) != other.get(*at))?;
        let value = |facts: &[Fact]| {
            facts
                .get(position)
                .map_or("none".to_owned(), |(_, value)| value.clone())
        };
        let (what, _) = self.facts.get(position).or(other.get(position))?;
        Some(RendezvousError::Mismatch {
            process: greeting.process,
            fact: what.clone(),
            expected: value(&self.facts),
            found: value(other),
        })
    }

    /// Any other process tells process 0 what it runs, and then connects to those between.
    fn join(&self, listener: &TcpListener) -> Result<Sockets, RendezvousError> {
        let first = self.reach(0, &self.addresses[0], self.wait)?;
        let port = listener.local_addr()?.port();
        send(
            &first,
            &Greeting {
                process: self.own,
                port,
                facts: self.facts.clone(),
            },
        )?;
        // Process 0 says at once that it has heard, and the rest when all are here.
        let mut until = Some(Instant::now() + self.wait.unwrap_or(HANDSHAKE_TIMEOUT));
        let (ports, secret) = loop {
            self.wait_for_answer(&first, until)?;
            match receive(&first).map_err(|_| RendezvousError::ForeignProgram(self.name(0)))? {
                Answer::Wait => until = None,
                Answer::Begin { ports, secret } => break (ports, secret),
                Answer::End { why } => return Err(RendezvousError::Aborted(why)),
            }
        };
        let mut sockets: Sockets = (0..self.addresses.len()).map(|_| None).collect();
        sockets[0] = Some((first, self.name(0)));
        for number in 1..self.own {
            let address = &self.addresses[number];
            let host = address
                .rsplit_once(':')
                .map_or(address.as_str(), |(host, _)| host);
            let socket = self.reach(number, &format!("{host}:{}", ports[number]), None)?;
            send(
                &socket,
                &Introduction {
                    process: self.own,
                    secret,
                },
            )?;
            sockets[number] = Some((socket, self.name(number)));
        }
        let until = Instant::now() + HANDSHAKE_TIMEOUT;
        while let Some(missing) =
            (self.own + 1..sockets.len()).find(|number| sockets[*number].is_none())
        {
            let caller = self.accept_next::<Introduction>(listener, &sockets, Some(until))?;
            let (socket, other) =
                caller.ok_or_else(|| RendezvousError::NotReachedBy(self.name(missing)))?;
            if other.secret == secret && other.process > self.own {
                sockets[other.process] = Some((socket, self.name(other.process)));
            }
        }
        Ok(sockets)
    }

    /// Waits until process 0 says something.
    fn wait_for_answer(
        &self,
        first: &TcpStream,
        until: Option<Instant>,
    ) -> Result<(), RendezvousError> {
        first.set_read_timeout(Some(POLL_INTERVAL))?;
        loop {
            self.poll()?;
            match first.peek(&mut [0]) {
                Ok(1..) => return Ok(()),
                Err(error) if is_transient(&error) => {
                    if until.is_some_and(|until| Instant::now() >= until) {
                        return Err(RendezvousError::ForeignProgram(self.name(0)));
                    }
                }
                _ => return Err(ended_early(&self.name(0))),
            }
        }
    }

    /// Connects to a process. With `wait`, it may not listen yet.
    fn reach(
        &self,
        number: usize,
        address: &str,
        wait: Option<Duration>,
    ) -> Result<TcpStream, RendezvousError> {
        let until = Instant::now() + wait.unwrap_or(HANDSHAKE_TIMEOUT);
        loop {
            self.poll()?;
            let error = match connect_once(address) {
                Ok(socket) => return Ok(socket),
                Err(error) => error,
            };
            // Without `wait`, the process is known to have listened before.
            if wait.is_none() && error.kind() == io::ErrorKind::ConnectionRefused {
                return Err(ended_early(&self.name(number)));
            }
            if Instant::now() >= until {
                return Err(RendezvousError::Unreachable {
                    process: self.name(number),
                    wait,
                    error,
                });
            }
            thread::sleep(POLL_INTERVAL * 5);
        }
    }
}

fn ended_early(name: &str) -> RendezvousError {
    RendezvousError::EndedEarly {
        process: name.to_owned(),
        status: None,
    }
}

fn connect_once(address: &str) -> io::Result<TcpStream> {
    let mut last = io::Error::new(io::ErrorKind::NotFound, "the host has no address");
    for address in address.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
            Ok(socket) => return Ok(socket),
            Err(error) => last = error,
        }
    }
    Err(last)
}

fn is_transient(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, Interrupted, TimedOut, WouldBlock};
    matches!(
        error.kind(),
        WouldBlock | TimedOut | Interrupted | ConnectionAborted
    )
}

/// Whether the other end is closed.
fn is_closed(socket: &TcpStream) -> bool {
    let peeked = socket
        .set_nonblocking(true)
        .and_then(|()| socket.peek(&mut [0]));
    let reset = socket.set_nonblocking(false);
    match peeked {
        Ok(read) => read == 0 || reset.is_err(),
        Err(error) => !is_transient(&error),
    }
}

/// Lets the system notice a machine that has vanished, also while nothing is sent.
fn enable_keepalive(socket: &TcpStream) -> io::Result<()> {
    socket.set_nodelay(true)?;
    socket.set_read_timeout(None)?;
    let socket = SockRef::from(socket);
    let pause = KEEPALIVE_TIMEOUT / 5;
    socket.set_tcp_keepalive(&TcpKeepalive::new().with_time(pause).with_interval(pause))?;
    #[cfg(target_os = "linux")]
    socket.set_tcp_user_timeout(Some(KEEPALIVE_TIMEOUT))?;
    Ok(())
}

/// A number that differs from run to run.
fn secret() -> u64 {
    use std::hash::{BuildHasher, RandomState};
    RandomState::new().hash_one(std::process::id())
}

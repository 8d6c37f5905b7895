//! How processes find each other and agree on what they run.
//!
//! ```text
//! process 0: listen ──▶ hear what each process runs ──▶ compare ──▶ tell all ──▶ Connection
//! others:    listen ──▶ tell process 0 what this one runs ────────▶ hear ──────▶ connect to those between ──▶ Connection
//! ```

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{io, thread};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use socket2::{SockRef, TcpKeepalive};

use crate::Connection;
use crate::message::{receive, send};

/// How often a waiting process looks around.
const LOOK: Duration = Duration::from_millis(10);

/// How long one attempt to connect may take.
const ATTEMPT: Duration = Duration::from_secs(2);

/// How long connections between the other processes may take once all have met.
const LAST_STEPS: Duration = Duration::from_secs(10);

/// A machine that does not answer for this long is lost.
const SILENCE: Duration = Duration::from_secs(10);

/// Something that must be the same for all processes: what it is, and its value.
pub type Fact = (String, String);

/// The processes that are to meet, as one of them knows them.
pub struct Meeting<'a> {
    /// The number of this process, from 0.
    pub own: usize,
    /// The addresses of all processes, `HOST:PORT`, in their order. Port 0 lets any process but the
    /// first choose a free one.
    pub addresses: Vec<String>,
    /// What must be the same for all.
    pub facts: Vec<Fact>,
    /// How long to wait for the others; `None` to wait until `look` fails.
    pub wait: Option<Duration>,
    /// Ends the meeting, and later an exchange that waits for others. Is also set when a process is
    /// lost, so that the others stop what they do between two exchanges.
    pub cancelled: Arc<AtomicBool>,
    /// Is called several times per second while this process waits; an error ends the meeting.
    pub look: &'a dyn Fn() -> io::Result<()>,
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

impl Meeting<'_> {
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
    /// `InvalidInput` if it is no address.
    pub fn port(address: &str) -> io::Result<u16> {
        address
            .rsplit_once(':')
            .and_then(|(_, port)| port.parse().ok())
            .ok_or_else(|| {
                let why = format!(
                    "`{address}` is no address: expected a host and a port, such as node1:7400"
                );
                io::Error::new(io::ErrorKind::InvalidInput, why)
            })
    }

    /// Waits for the other processes, and connects to them.
    ///
    /// # Errors
    /// `InvalidInput` if an address is none. Otherwise the port is in use, a process does not come
    /// or ends, or one runs something else.
    pub fn connect(self) -> io::Result<Connection> {
        let listener = listen(&self.addresses[self.own])?;
        self.connect_from(&listener)
    }

    /// As [`Meeting::connect`], with a socket that listens already.
    ///
    /// # Errors
    /// As for [`Meeting::connect`].
    pub fn connect_from(self, listener: &TcpListener) -> io::Result<Connection> {
        listener.set_nonblocking(true)?;
        let sockets = if self.own == 0 {
            self.host(listener)?
        } else {
            self.join(listener)?
        };
        for (socket, _) in sockets.iter().flatten() {
            watch(socket)?;
        }
        Connection::new(self.own, sockets, self.cancelled)
    }

    /// The name of a process for messages.
    fn name(&self, number: usize) -> String {
        match self.addresses[number].as_str() {
            // It chose its port itself: that is of no interest.
            address if address.ends_with(":0") => format!("process {number}"),
            address => format!("process {number} ({address})"),
        }
    }

    fn look_around(&self) -> io::Result<()> {
        if self.cancelled.load(Ordering::Relaxed) {
            return Err(io::Error::new(io::ErrorKind::Interrupted, "interrupted"));
        }
        (self.look)()
    }

    /// Process 0 waits for all others.
    fn host(&self, listener: &TcpListener) -> io::Result<Sockets> {
        let mut sockets: Sockets = self.addresses.iter().map(|_| None).collect();
        let come = self.hear_greetings(listener, &mut sockets);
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
    fn hear_greetings(
        &self,
        listener: &TcpListener,
        sockets: &mut Sockets,
    ) -> io::Result<Vec<u16>> {
        let until = self.wait.map(|wait| Instant::now() + wait);
        let mut ports = vec![0; sockets.len()];
        for _ in 1..sockets.len() {
            let Some((socket, greeting)) =
                self.next_caller::<Greeting>(listener, sockets, until)?
            else {
                let missing = (1..sockets.len()).filter(|number| sockets[*number].is_none());
                let missing = missing
                    .map(|number| self.name(number))
                    .collect::<Vec<_>>()
                    .join(", ");
                return Err(timed_out(format!(
                    "{missing} did not come within {:?}",
                    self.wait.unwrap_or_default()
                )));
            };
            send(&socket, &Answer::Wait)?;
            let number = greeting.process;
            let difference = self.difference(&greeting);
            if number == 0 || sockets.get(number).is_none_or(Option::is_some) {
                // It is told here, since it has no place among the others.
                let why = format!("two processes have the number {number}");
                let _ = send(&socket, &Answer::End { why: why.clone() });
                return Err(io::Error::other(difference.unwrap_or(why)));
            }
            ports[number] = greeting.port;
            sockets[number] = Some((socket, self.name(number)));
            difference.map_or(Ok(()), |difference| Err(io::Error::other(difference)))?;
        }
        Ok(ports)
    }

    /// The next process that connects, and what it says first; `None` if none does in time. Fails
    /// if one that is `here` already is gone.
    fn next_caller<T: DeserializeOwned>(
        &self,
        listener: &TcpListener,
        here: &Sockets,
        until: Option<Instant>,
    ) -> io::Result<Option<(TcpStream, T)>> {
        loop {
            match listener.accept() {
                Ok((socket, _)) => {
                    socket.set_nonblocking(false)?;
                    // Whoever says something else is no process of a run, and is ignored.
                    let Ok(text) = receive(&socket) else { continue };
                    return Ok(Some((socket, text)));
                }
                Err(error) if is_pause(&error) => self.look_around()?,
                Err(error) => return Err(error),
            }
            if let Some((_, name)) = here.iter().flatten().find(|(socket, _)| is_closed(socket)) {
                return Err(ended_early(name));
            }
            if until.is_some_and(|until| Instant::now() >= until) {
                return Ok(None);
            }
            thread::sleep(LOOK);
        }
    }

    /// What another process would run differently.
    fn difference(&self, greeting: &Greeting) -> Option<String> {
        let other = &greeting.facts;
        let position = (0..self.facts.len().max(other.len()))
            .find(|at| self.facts.get(*at) != other.get(*at))?;
        let value = |facts: &[Fact]| {
            facts
                .get(position)
                .map_or("none".to_owned(), |(_, value)| value.clone())
        };
        let (what, _) = self.facts.get(position).or(other.get(position))?;
        let [own, other] = [value(&self.facts), value(other)];
        Some(format!(
            "processes 0 and {} differ in {what}: {own} and {other}",
            greeting.process
        ))
    }

    /// Any other process tells process 0 what it runs, and then connects to those between.
    fn join(&self, listener: &TcpListener) -> io::Result<Sockets> {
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
        let mut until = Some(Instant::now() + self.wait.unwrap_or(LAST_STEPS));
        let (ports, secret) = loop {
            self.wait_for_text(&first, until)?;
            match receive(&first).map_err(|_| self.is_stranger())? {
                Answer::Wait => until = None,
                Answer::Begin { ports, secret } => break (ports, secret),
                Answer::End { why } => return Err(io::Error::other(why)),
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
        let until = Instant::now() + LAST_STEPS;
        while let Some(missing) =
            (self.own + 1..sockets.len()).find(|number| sockets[*number].is_none())
        {
            let caller = self.next_caller::<Introduction>(listener, &sockets, Some(until))?;
            let (socket, other) = caller.ok_or_else(|| {
                timed_out(format!("{} cannot reach this one", self.name(missing)))
            })?;
            if other.secret == secret && other.process > self.own {
                sockets[other.process] = Some((socket, self.name(other.process)));
            }
        }
        Ok(sockets)
    }

    fn is_stranger(&self) -> io::Error {
        let why = format!("another program uses the port of {}", self.name(0));
        io::Error::new(io::ErrorKind::InvalidData, why)
    }

    /// Waits until process 0 says something.
    fn wait_for_text(&self, first: &TcpStream, until: Option<Instant>) -> io::Result<()> {
        first.set_read_timeout(Some(LOOK))?;
        loop {
            self.look_around()?;
            match first.peek(&mut [0]) {
                Ok(1..) => return Ok(()),
                Err(error) if is_pause(&error) => {
                    if until.is_some_and(|until| Instant::now() >= until) {
                        return Err(self.is_stranger());
                    }
                }
                _ => return Err(ended_early(&self.name(0))),
            }
        }
    }

    /// Connects to a process. With `wait`, it may not listen yet.
    fn reach(&self, number: usize, address: &str, wait: Option<Duration>) -> io::Result<TcpStream> {
        let until = Instant::now() + wait.unwrap_or(LAST_STEPS);
        loop {
            self.look_around()?;
            let error = match connect_once(address) {
                Ok(socket) => return Ok(socket),
                Err(error) => error,
            };
            let why = match wait {
                None if error.kind() == io::ErrorKind::ConnectionRefused => {
                    return Err(ended_early(&self.name(number)));
                }
                Some(wait) => format!(
                    "{} cannot be reached within {wait:?}: {error}",
                    self.name(number)
                ),
                None => format!("{} cannot be reached: {error}", self.name(number)),
            };
            if Instant::now() >= until {
                return Err(timed_out(why));
            }
            thread::sleep(LOOK * 5);
        }
    }
}

fn timed_out(why: String) -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, why)
}

fn ended_early(name: &str) -> io::Error {
    io::Error::new(
        io::ErrorKind::ConnectionAborted,
        format!("{name} ended before the run began"),
    )
}

/// Listens on an address: on this address alone if it is a number, otherwise on all, since the own
/// name of a machine often stands for an address that others cannot reach.
fn listen(address: &str) -> io::Result<TcpListener> {
    let port = Meeting::port(address)?;
    let own = match address.parse::<SocketAddr>() {
        Ok(address) => vec![address],
        // The first one takes IPv4 as well, where the system has both.
        Err(_) => vec![
            (Ipv6Addr::UNSPECIFIED, port).into(),
            (Ipv4Addr::UNSPECIFIED, port).into(),
        ],
    };
    TcpListener::bind(&own[..]).map_err(|error| {
        io::Error::new(error.kind(), format!("cannot listen on {address}: {error}"))
    })
}

fn connect_once(address: &str) -> io::Result<TcpStream> {
    let mut last = io::Error::new(io::ErrorKind::NotFound, "the host has no address");
    for address in address.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, ATTEMPT) {
            Ok(socket) => return Ok(socket),
            Err(error) => last = error,
        }
    }
    Err(last)
}

fn is_pause(error: &io::Error) -> bool {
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
        Err(error) => !is_pause(&error),
    }
}

/// Lets the system notice a machine that has vanished, also while nothing is sent.
fn watch(socket: &TcpStream) -> io::Result<()> {
    socket.set_nodelay(true)?;
    socket.set_read_timeout(None)?;
    let socket = SockRef::from(socket);
    let pause = SILENCE / 5;
    socket.set_tcp_keepalive(&TcpKeepalive::new().with_time(pause).with_interval(pause))?;
    #[cfg(target_os = "linux")]
    socket.set_tcp_user_timeout(Some(SILENCE))?;
    Ok(())
}

/// A number that differs from run to run.
fn secret() -> u64 {
    use std::hash::{BuildHasher, RandomState};
    RandomState::new().hash_one(std::process::id())
}

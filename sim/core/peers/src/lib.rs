//! The connection between the processes that simulate one run together, over TCP with timely
//! dataflow.
//!
//! ```text
//! Rendezvous::connect ──────────────▶ Peers::exchange ─────▶ Connection::finish
//! (all find each other and agree)     (all-to-all, repeated)  (orderly shutdown)
//! ```
//!
//! A process that is gone is noticed within seconds, and every later exchange fails. Nothing here
//! knows what is simulated.
#![forbid(unsafe_code)]

mod flow;
mod link;
mod listener;
mod message;
mod rendezvous;
#[cfg(test)]
mod tests;

use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::Duration;
use std::{io, thread};

use huddle_runtime::{PeerError, Peers};
use parking_lot::Mutex;
use timely::communication::Hooks;
use timely::communication::allocator::ProcessBuilder;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;

use flow::Exchanged;
use link::{Link, LinkStatus};
use rendezvous::Sockets;

pub use rendezvous::{Fact, Rendezvous, RendezvousError};

/// How long a cancelled process waits for the others.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(1);

/// How long a process goes on after it has lost another one, so that all others notice that loss
/// too. Otherwise they might take this process for the lost one.
const LINGER: Duration = Duration::from_millis(500);

/// So many empty buffers of a megabyte are kept for each link. Without a limit, timely keeps as
/// many as the largest exchange took.
const SPARE_BUFFERS: usize = 2;

/// The processes of a run, as one of them sees them.
pub struct Connection {
    own: usize,
    count: usize,
    status: Arc<LinkStatus>,
    /// Locked during a call, so that calls of several threads take turns.
    carrier: Mutex<Carrier>,
}

/// The two ends of the thread that carries bytes.
struct Carrier {
    /// `None` once this process has closed the connection.
    calls: Option<Sender<Exchanged>>,
    /// `None` when a process is lost.
    answers: Receiver<Option<Exchanged>>,
}

impl Connection {
    /// A connection over sockets that are connected already: one for each process, and `None` for
    /// this one, whose number is `own`.
    fn new(own: usize, sockets: Sockets, cancelled: Arc<AtomicBool>) -> io::Result<Self> {
        let count = sockets.len();
        let (calls, taken) = mpsc::channel();
        let (answer, answers) = mpsc::channel();
        let status = Arc::new(LinkStatus::new(cancelled, answer.clone()));
        let link = |(number, socket): (usize, Option<(TcpStream, String)>)| {
            socket.map(|(socket, name)| Link::new(socket, number, name, Arc::clone(&status)))
        };
        let links = sockets.into_iter().enumerate().map(link).collect();
        let mut hooks = Hooks::default();
        hooks.refill.limit = Some(SPARE_BUFFERS);
        let inner = ProcessBuilder::new_typed_vector(1, hooks.refill.clone(), None);
        let (mut builders, threads) =
            initialize_networking_from_sockets(inner, links, own, 1, hooks)?;
        // Its end would wait for threads that read from a lost process.
        std::mem::forget(threads);
        let builder = builders.remove(0);
        let carrying = Arc::clone(&status);
        thread::Builder::new()
            .name("peers".to_owned())
            .spawn(move || flow::carry(builder, &taken, &answer, &carrying))?;
        let carrier = Mutex::new(Carrier {
            calls: Some(calls),
            answers,
        });
        Ok(Self {
            own,
            count,
            status,
            carrier,
        })
    }

    /// The number of the first lost process, and what happened to it. `None` if there is none, or
    /// if this process was cancelled before.
    pub fn lost(&self) -> Option<(usize, String)> {
        match self.status.lost()? {
            error @ PeerError::Lost { process, .. } => Some((process, error.to_string())),
            _ => None,
        }
    }

    /// Lets the others notice that this process is gone. Every later exchange fails.
    pub fn close(&self) {
        if self.lost().is_some() {
            thread::sleep(LINGER);
        }
        self.carrier.lock().calls = None;
    }

    /// Waits until all processes have come to their end, and says `last` to them. Returns what
    /// process 0 said.
    ///
    /// # Errors
    /// If a process is lost before. Every later exchange fails.
    pub fn finish(&self, last: u8) -> Result<u8, PeerError> {
        self.status.begin_shutdown();
        let said = self.exchange(vec![vec![last]; self.count])?;
        self.close();
        self.status.wait_until_closed(self.count - 1);
        said[0].first().copied().ok_or(PeerError::Diverged)
    }
}

impl Peers for Connection {
    fn own(&self) -> usize {
        self.own
    }

    fn count(&self) -> usize {
        self.count
    }

    fn exchange(&self, given: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, PeerError> {
        assert_eq!(
            given.len(),
            self.count,
            "there is one entry for each process"
        );
        let carrier = self.carrier.lock();
        if let Some(lost) = self.status.lost() {
            return Err(lost);
        }
        // The thread at the other end only stops if it panics.
        carrier
            .calls
            .as_ref()
            .ok_or(PeerError::Closed)?
            .send(given)
            .map_err(|_| PeerError::Closed)?;
        loop {
            match carrier.answers.recv_timeout(CANCEL_TIMEOUT) {
                Ok(Some(got)) => return Ok(got),
                Err(RecvTimeoutError::Timeout) if self.status.is_cancelled() => {
                    self.status.give_up();
                }
                Err(RecvTimeoutError::Timeout) if !self.status.is_overdue() => continue,
                _ => {}
            }
            return Err(self.status.lost().unwrap_or(PeerError::Closed));
        }
    }
}

//! The connection between the processes that simulate one run together, over TCP with timely
//! dataflow.
//!
//! ```text
//! Meeting::connect (all find each other, and agree on what they run) ──▶ Connection (they exchange bytes) ──▶ Connection::part
//! ```
//!
//! A process that is gone is noticed within seconds, and every later exchange fails. Nothing here
//! knows what is simulated.
#![forbid(unsafe_code)]

mod flow;
mod link;
mod meeting;
mod message;
#[cfg(test)]
mod tests;

use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};
use std::{io, thread};

use huddle_runtime::Peers;
use parking_lot::Mutex;
use timely::communication::Hooks;
use timely::communication::allocator::ProcessBuilder;
use timely::communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;

use flow::Exchanged;
use link::{Link, LinkStatus};
use meeting::Sockets;

pub use meeting::{Fact, Meeting};

/// How long a cancelled process waits for the others.
const PATIENCE: Duration = Duration::from_secs(1);

/// How long a process goes on after it has lost another one, so that all others notice that loss
/// too. Otherwise they might take this process for the lost one.
const NOTICE: Duration = Duration::from_millis(500);

/// The longest time that a process waits for an answer without sleeping.
const MAX_POLLING: Duration = Duration::from_millis(20);

/// If other threads keep the core for this long, it has enough to do. Then polling pauses.
const BUSY: Duration = Duration::from_millis(2);
const POLLING_PAUSE: Duration = Duration::from_millis(200);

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
    /// `None` once this process has parted.
    calls: Option<Sender<Exchanged>>,
    /// `None` when a process is lost.
    answers: Receiver<Option<Exchanged>>,
    /// When the last answer came. After the core was found busy, a time in the future.
    answered: Instant,
}

impl Carrier {
    /// Waits for an answer. It passes through several threads, and waking an idle core for each of
    /// them is slow. So this keeps the core awake at first, for as long as the process has worked
    /// since the last answer. Other threads can use the core meanwhile. That saves about a sixth of
    /// a run of 10,000 to 50,000 nodes in two processes. Much larger runs gain nothing.
    fn receive(&mut self) -> Result<Option<Exchanged>, RecvTimeoutError> {
        let began = Instant::now();
        let worked = self.answered.elapsed().min(MAX_POLLING);
        let mut answer = None;
        while answer.is_none() && self.answered <= began && began.elapsed() < worked {
            let yielded = Instant::now();
            thread::yield_now();
            // On a busy core, a thread that sleeps gets its turn sooner than one that yields.
            if yielded.elapsed() > BUSY {
                self.answered = yielded + POLLING_PAUSE;
            }
            answer = self.answers.try_recv().ok();
        }
        let answer = answer.map_or_else(|| self.answers.recv_timeout(PATIENCE), Ok);
        self.answered = self.answered.max(Instant::now());
        answer
    }
}

impl Connection {
    /// A connection over sockets that are connected already: one for each process, and `None` for
    /// this one, whose number is `own`.
    fn new(own: usize, sockets: Sockets, cancelled: Arc<AtomicBool>) -> io::Result<Self> {
        let count = sockets.len();
        let (calls, taken) = mpsc::channel();
        let (answer, answers) = mpsc::channel();
        let status = Arc::new(LinkStatus::new(own, cancelled, answer.clone()));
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
            answered: Instant::now(),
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
    pub fn lost(&self) -> Option<(usize, &str)> {
        self.status.lost_process()
    }

    /// Lets the others notice that this process is gone. Every later exchange fails.
    pub fn close(&self) {
        if self.lost().is_some() {
            thread::sleep(NOTICE);
        }
        self.carrier.lock().calls = None;
    }

    /// Waits until all processes have come to their end, and says `last` to them. Returns what
    /// process 0 said.
    ///
    /// # Errors
    /// If a process is lost before. Every later exchange fails.
    pub fn part(&self, last: u8) -> io::Result<u8> {
        self.status.begin_to_part();
        let said = self.exchange(vec![vec![last]; self.count])?;
        self.close();
        self.status.wait_until_closed(self.count - 1);
        said[0]
            .first()
            .copied()
            .ok_or_else(|| io::ErrorKind::InvalidData.into())
    }
}

impl Peers for Connection {
    fn own(&self) -> usize {
        self.own
    }

    fn count(&self) -> usize {
        self.count
    }

    fn exchange(&self, given: Vec<Vec<u8>>) -> io::Result<Vec<Vec<u8>>> {
        assert_eq!(
            given.len(),
            self.count,
            "there is one entry for each process"
        );
        let mut carrier = self.carrier.lock();
        if let Some(lost) = self.status.lost() {
            return Err(lost);
        }
        // The thread at the other end only stops if it panics.
        let stopped = || io::Error::other("the connection to the other processes is closed");
        carrier
            .calls
            .as_ref()
            .ok_or_else(stopped)?
            .send(given)
            .map_err(|_| stopped())?;
        loop {
            match carrier.receive() {
                Ok(Some(got)) => return Ok(got),
                Err(RecvTimeoutError::Timeout) if self.status.is_cancelled() => {
                    self.status.give_up();
                }
                Err(RecvTimeoutError::Timeout) if !self.status.is_overdue() => continue,
                _ => {}
            }
            return Err(self.status.lost().unwrap_or_else(stopped));
        }
    }
}

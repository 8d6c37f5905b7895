//! The socket to one other process, as timely's network layer uses it.
//!
//! Timely panics if a socket fails. So a failure is noted here, the waiting exchange is woken, and
//! the thread that reads or writes goes to sleep for good.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use huddle_runtime::PeerError;
use parking_lot::{Condvar, Mutex};
use timely::communication::allocator::zero_copy::stream::Stream;

use crate::flow::Exchanged;

/// How long the last words of processes may take, once all have come to their end.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// The length of the header that timely sends last. It consists of zeros.
const LAST_HEADER: usize = 48;

/// What all links of a process know together.
pub struct LinkStatus {
    /// Ends what this process does between two exchanges.
    cancelled: Arc<AtomicBool>,
    /// The first loss of a process, or the cancellation of this one.
    lost: OnceLock<PeerError>,
    /// Wakes the waiting exchange.
    waiting: Mutex<Sender<Option<Exchanged>>>,
    /// Whether the others may close their sockets.
    is_shutting_down: AtomicBool,
    /// The first process that closed its socket after this one came to its end, what it did, and
    /// when.
    gone: Mutex<Option<(PeerError, Instant)>>,
    /// How many directions of links are closed: both ends have sent everything, and this one has
    /// read it.
    closed: Mutex<usize>,
    has_closed: Condvar,
}

impl LinkStatus {
    pub fn new(cancelled: Arc<AtomicBool>, waiting: Sender<Option<Exchanged>>) -> Self {
        Self {
            cancelled,
            lost: OnceLock::new(),
            waiting: Mutex::new(waiting),
            is_shutting_down: AtomicBool::new(false),
            gone: Mutex::new(None),
            closed: Mutex::new(0),
            has_closed: Condvar::new(),
        }
    }

    /// The error of every exchange once a process is lost.
    pub fn lost(&self) -> Option<PeerError> {
        self.lost.get().cloned()
    }

    pub fn is_cancelled(&self) -> bool {
        self.cancelled.load(Ordering::SeqCst)
    }

    /// Gives up all others, because this process is to end.
    pub fn give_up(&self) {
        // If a process is lost already, that remains the reason.
        let _ = self.lost.set(PeerError::Interrupted);
    }

    pub fn begin_shutdown(&self) {
        self.is_shutting_down.store(true, Ordering::SeqCst);
    }

    /// Once all have come to their end, waits until `links` links are closed in both directions,
    /// unless that takes too long. A process that ended with something unread would reset its
    /// sockets, and others could lose its last words.
    pub fn wait_until_closed(&self, links: usize) {
        let mut closed = self.closed.lock();
        self.has_closed
            .wait_while_for(&mut closed, |closed| *closed < 2 * links, SHUTDOWN_TIMEOUT);
    }

    /// Whether a process has closed its socket at the end, but something is still missing a while
    /// later. Then it is lost.
    pub fn is_overdue(&self) -> bool {
        match &*self.gone.lock() {
            Some((loss, since)) if since.elapsed() >= SHUTDOWN_TIMEOUT => {
                self.note_loss(loss.clone());
                true
            }
            _ => false,
        }
    }

    fn note_loss(&self, loss: PeerError) {
        // Processes that are interrupted together need not end at the same moment.
        if self.is_cancelled() {
            self.give_up();
        } else {
            // Another one may have been lost before.
            let _ = self.lost.set(loss);
            self.cancelled.store(true, Ordering::SeqCst);
        }
    }

    fn close_direction(&self) {
        *self.closed.lock() += 1;
        self.has_closed.notify_all();
    }
}

/// The socket to one other process.
pub struct Link {
    socket: TcpStream,
    /// The number of the process at the other end.
    process: usize,
    /// Its name for messages.
    name: String,
    status: Arc<LinkStatus>,
    /// How many zeros came last.
    zeros: usize,
}

impl Link {
    pub fn new(socket: TcpStream, process: usize, name: String, status: Arc<LinkStatus>) -> Self {
        Self {
            socket,
            process,
            name,
            status,
            zeros: 0,
        }
    }

    /// Notes that the process is gone. That is a loss, unless all have come to their end.
    fn note_end(&self, error: Option<io::Error>) {
        let reason = match error {
            Some(error) if error.kind() == io::ErrorKind::TimedOut => {
                "it no longer answers".to_owned()
            }
            Some(error) if error.kind() != io::ErrorKind::ConnectionReset => error.to_string(),
            _ => "it has ended early".to_owned(),
        };
        let loss = PeerError::Lost {
            process: self.process,
            name: self.name.clone(),
            reason,
        };
        if self.status.is_shutting_down.load(Ordering::SeqCst) {
            self.status
                .gone
                .lock()
                .get_or_insert((loss, Instant::now()));
            self.status.close_direction();
        } else {
            self.status.note_loss(loss);
            // Nobody waits if the connection has been dropped.
            let _ = self.status.waiting.lock().send(None);
        }
    }

    /// Notes that the process is gone, and does not return: timely would panic.
    fn lose(&self, error: Option<io::Error>) -> ! {
        self.note_end(error);
        loop {
            thread::park();
        }
    }

    /// Whether timely at the other end has said that nothing more will come.
    fn is_complete(&self) -> bool {
        self.status.is_shutting_down.load(Ordering::SeqCst) && self.zeros >= LAST_HEADER
    }
}

impl Read for Link {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            match self.socket.read(buffer) {
                // Timely only hands on what came last when it has seen this end.
                Ok(0) if self.is_complete() => {
                    self.note_end(None);
                    return Ok(0);
                }
                Ok(0) => self.lose(None),
                Ok(read) => {
                    let zeros = buffer[..read]
                        .iter()
                        .rev()
                        .take_while(|byte| **byte == 0)
                        .count();
                    self.zeros = if zeros == read {
                        self.zeros + zeros
                    } else {
                        zeros
                    };
                    return Ok(read);
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => self.lose(Some(error)),
            }
        }
    }
}

impl Write for Link {
    fn write(&mut self, buffer: &[u8]) -> io::Result<usize> {
        loop {
            match self.socket.write(buffer) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => self.lose(None),
                Err(error) => self.lose(Some(error)),
                written => return written,
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Stream for Link {
    fn try_clone(&self) -> io::Result<Self> {
        let socket = self.socket.try_clone()?;
        Ok(Self::new(
            socket,
            self.process,
            self.name.clone(),
            Arc::clone(&self.status),
        ))
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.socket.set_nonblocking(nonblocking)
    }

    /// Timely calls this when everything is written.
    fn shutdown(&self, how: Shutdown) -> io::Result<()> {
        // The other process may have closed the socket before.
        let _ = self.socket.shutdown(how);
        self.status.close_direction();
        Ok(())
    }
}

//! Several processes that simulate the run of one request together.
//!
//! ```text
//! process 0: own nodes ──╮             ╭──▶ own nodes ──╮
//! process 1: own nodes ──┼─ exchange ──┼──▶ own nodes ──┼─ exchange ── …
//! process 2: own nodes ──╯             ╰──▶ own nodes ──╯
//! ```
//!
//! All processes run the same program on the same plan, and call [`Peers::exchange`] at the same
//! places. Each simulates its own share of the nodes. What concerns the whole run, such as when it
//! ends, every process works out for itself from what all have exchanged.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;

use huddle_protocol::serialize::sets_once;
use huddle_protocol::to_bytes;
use parking_lot::Mutex;
use postcard::{DeserializerError, UnexpectedEnd};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::checkpoints::Checkpoints;
use crate::error::RuntimeError;

/// Why an exchange between the processes of a run fails. Every later exchange fails, too.
#[derive(Clone, Debug, thiserror::Error)]
pub enum PeerError {
    /// Another process has ended, or cannot be reached any more.
    #[error("lost {name}: {reason}")]
    Lost {
        /// Its number, from 0.
        process: usize,
        /// Its name for messages, with its address.
        name: String,
        /// How the loss was detected.
        reason: String,
    },
    /// This process was cancelled, and has stopped waiting for the others.
    #[error("interrupted")]
    Interrupted,
    /// This process has closed its connection.
    #[error("the connection to the other processes is closed")]
    Closed,
    /// The bytes from another process cannot be decoded, so it runs another program.
    #[error("another process sent invalid data: {0}")]
    Malformed(DeserializerError<UnexpectedEnd, Infallible>),
    /// The processes are not at the same point of the run, which is a bug.
    #[error("the processes have diverged")]
    Diverged,
}

/// The processes of a run, as one of them sees them.
pub trait Peers: Send + Sync {
    /// The number of this process, from 0.
    fn own(&self) -> usize;

    /// How many processes there are.
    fn count(&self) -> usize;

    /// An all-to-all exchange: gives bytes to every process, one entry for each in their order, and
    /// returns what each of them gave to this one. Waits until all processes have called it as
    /// often as this one.
    ///
    /// # Errors
    /// If the connection to a process is lost. Every later call fails, too.
    fn exchange(&self, given: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, PeerError>;

    /// Where this process saves the run, if it does.
    fn checkpoints(&self) -> Option<&Checkpoints> {
        None
    }
}

/// What all processes send in the exchange `ask`. A run that is resumed reads it from its log.
pub(crate) fn exchange_or_replay(
    peers: &dyn Peers,
    ask: impl FnOnce() -> Result<Vec<Vec<u8>>, PeerError>,
) -> Result<Vec<Vec<u8>>, RuntimeError> {
    match peers.checkpoints() {
        Some(checkpoints) => checkpoints.replay_or_log(peers.count(), ask),
        None => Ok(ask()?),
    }
}

/// An all-gather: sends one value to all processes, and returns those of all in their order.
pub(crate) fn gather<T: Serialize + DeserializeOwned>(
    peers: &dyn Peers,
    own: impl FnOnce() -> T,
) -> Result<Vec<T>, RuntimeError> {
    let told = exchange_or_replay(peers, || peers.exchange(vec![write(&own()); peers.count()]))?;
    told.iter()
        .map(|bytes| Ok(read(&mut &bytes[..])?))
        .collect()
}

/// Serialises a value for another process.
pub(crate) fn write<T: Serialize>(value: &T) -> Vec<u8> {
    to_bytes(value).expect("memory takes every value")
}

/// Reads what another process wrote, from the front of these bytes.
///
/// # Errors
/// If it is something else: the processes do not run the same program.
pub(crate) fn read<T: DeserializeOwned>(bytes: &mut &[u8]) -> Result<T, PeerError> {
    let (value, rest) =
        sets_once(|| postcard::take_from_bytes(bytes)).map_err(PeerError::Malformed)?;
    *bytes = rest;
    Ok(value)
}

/// The same processes for a run that is checkpointed.
pub struct Checkpointed {
    /// The processes.
    pub peers: Arc<dyn Peers>,
    /// Where this one saves the run.
    pub checkpoints: Checkpoints,
}

impl Peers for Checkpointed {
    fn own(&self) -> usize {
        self.peers.own()
    }

    fn count(&self) -> usize {
        self.peers.count()
    }

    fn exchange(&self, given: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, PeerError> {
        self.peers.exchange(given)
    }

    fn checkpoints(&self) -> Option<&Checkpoints> {
        Some(&self.checkpoints)
    }
}

/// Threads of this process that take the place of processes, to try a strategy, or to test.
pub struct ThreadPeers {
    own: usize,
    to: Vec<Sender<Vec<u8>>>,
    from: Mutex<Vec<Receiver<Vec<u8>>>>,
}

impl ThreadPeers {
    /// Does the same work in so many threads, and returns what each of them got, in their order.
    ///
    /// # Panics
    /// If the work does.
    pub fn run<T: Send>(count: usize, work: impl Fn(Self) -> T + Sync) -> Vec<T> {
        let work = &work;
        thread::scope(|scope| {
            let start = |process| scope.spawn(move || work(process));
            let threads: Vec<_> = Self::new(count).into_iter().map(start).collect();
            threads
                .into_iter()
                .map(|thread| thread.join().expect("no thread panics"))
                .collect()
        })
    }

    fn new(count: usize) -> Vec<Self> {
        let own = |own| Self {
            own,
            to: Vec::new(),
            from: Mutex::default(),
        };
        let mut all: Vec<Self> = (0..count).map(own).collect();
        for sender in 0..count {
            for receiver in 0..count {
                let (to, from) = channel();
                all[sender].to.push(to);
                all[receiver].from.get_mut().push(from);
            }
        }
        all
    }
}

impl Peers for ThreadPeers {
    fn own(&self) -> usize {
        self.own
    }

    fn count(&self) -> usize {
        self.to.len()
    }

    fn exchange(&self, given: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, PeerError> {
        let lost = |process| PeerError::Lost {
            process,
            name: format!("thread {process}"),
            reason: "it has ended early".to_owned(),
        };
        for (process, (to, bytes)) in self.to.iter().zip(given).enumerate() {
            to.send(bytes).map_err(|_| lost(process))?;
        }
        self.from
            .lock()
            .iter()
            .enumerate()
            .map(|(process, from)| from.recv().map_err(|_| lost(process)))
            .collect()
    }
}
